//! Tab completion of commands, flags, resource types, object names and files.
//!
//! Models the bash completion that `kubectl completion` and `etcdctl completion` print. Objects are
//! listed per resource, as the real completion queries the server. Invariant: the completed line
//! starts with the typed line.
//!
//! Departure: the only kubeconfig that it reads is `~/.kube/config`.

use super::world;
use orrery_api::discovery;
use orrery_api::{Key, Resource, Str};
use orrery_etcdctl as etcdctl;
use orrery_kubectl::help;
use orrery_sim::SharedSort;

/// The source of completion candidates other than commands and flags.
pub trait CompletionSource {
    /// Returns the files and directories that start with `prefix`.
    fn files(&self, prefix: &str) -> Vec<String>;
    /// Returns the objects of a resource.
    fn objects(&self, resource: Resource) -> Vec<Key>;
    /// Returns the names of the kubeconfig contexts.
    fn contexts(&self) -> Vec<Str>;
    /// Returns the current namespace.
    fn namespace(&self) -> Str;
}

/// The result of completing a line.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Completion {
    /// The line, extended as far as it is unambiguous.
    pub line: String,
    /// The candidates for the last word, if there are several.
    pub options: Vec<String>,
}

/// Maximum number of candidates offered.
const OPTIONS_MAX: usize = 200;

/// Completes `line`, with the cursor at its end.
pub(crate) fn complete(line: &str, source: &dyn CompletionSource) -> Completion {
    // Only the last command of the line is completed.
    let start = line.rfind(['|', ';', '&', '(']).map_or(0, |at| at + 1);
    let tokens: Vec<&str> = line[start..].split_whitespace().collect();
    let is_new = line.is_empty() || line.ends_with([' ', '|', ';', '&', '(']);
    let last = if is_new { "" } else { tokens.last().copied().unwrap_or_default() };
    let before = if is_new { &tokens[..] } else { &tokens[..tokens.len() - 1] };
    let (prefix, mut options) = candidates(before, last, source);
    options.retain(|option| option.starts_with(prefix));
    options.shared_sort();
    options.dedup();
    let head = &line[..line.len() - prefix.len()];
    match &options[..] {
        [] => Completion { line: line.to_owned(), options },
        [one] => {
            let space = if one.ends_with(['=', '/', ',']) { "" } else { " " };
            Completion { line: format!("{head}{one}{space}"), options: Vec::new() }
        }
        many => {
            let line = format!("{head}{}", common_prefix(many));
            options.truncate(OPTIONS_MAX);
            Completion { line, options }
        }
    }
}

/// Returns the longest common prefix of `options`.
fn common_prefix(options: &[String]) -> &str {
    let first = options[0].as_str();
    let len = options.iter().map(|other| {
        let mut pairs = first.chars().zip(other.chars());
        pairs.by_ref().take_while(|(a, b)| a == b).map(|(c, _)| c.len_utf8()).sum::<usize>()
    });
    let len = len.min().unwrap_or(0);
    first.get(..len).unwrap_or_default()
}

/// Returns the part of the last word to replace, and the candidates for it.
fn candidates<'a>(
    before: &[&str],
    last: &'a str,
    source: &dyn CompletionSource,
) -> (&'a str, Vec<String>) {
    match before.split_first() {
        None => (last, world::names().map(str::to_owned).collect()),
        Some((&("kubectl" | "k"), tokens)) => kubectl(tokens, last, source),
        Some((program, tokens)) if etcdctl::is_program(program) => {
            (last, etcdctl::subcommand_names(program, tokens))
        }
        Some(_) => (last, source.files(last)),
    }
}

fn kubectl<'a>(
    tokens: &[&str],
    last: &'a str,
    source: &dyn CompletionSource,
) -> (&'a str, Vec<String>) {
    let (path, args) = command_of(tokens);
    let options = |names: Vec<Str>| names.iter().map(Str::to_string).collect::<Vec<_>>();
    if let Some(flag) = tokens.last().and_then(|token| flag_name(token, &path))
        && let Some(values) = values_of(flag, last, source)
    {
        return (last, values);
    }
    if let Some((flag, value)) = last.split_once('=').filter(|(flag, _)| flag.starts_with("--")) {
        return (value, values_of(&flag[2..], value, source).unwrap_or_default());
    }
    if last.starts_with('-') {
        let flags = help::flags_of(&path);
        return (last, flags.map(|flag| format!("--{}", flag.name)).collect());
    }
    let subcommands = help::subcommand_names(&path);
    if !subcommands.is_empty() && args.is_empty() {
        return (last, subcommands.into_iter().map(str::to_owned).collect());
    }
    let namespace = namespace_of(tokens, source);
    let names = |resource: Resource| {
        let all = source.objects(resource).into_iter();
        let here = all.filter(|key| !resource.info().namespaced || key.namespace() == namespace);
        here.map(|key| key.name().to_owned()).collect::<Vec<_>>()
    };
    let verb = path.split(' ').next().unwrap_or_default();
    match (verb, args.first()) {
        ("logs" | "exec" | "attach" | "port-forward" | "debug", None) => {
            (last, names(Resource::PODS))
        }
        ("cordon" | "uncordon" | "drain", _) => (last, names(Resource::NODES)),
        ("config", _) => (last, options(source.contexts())),
        ("kustomize", _) => (last, source.files(last)),
        (
            "explain" | "get" | "describe" | "delete" | "edit" | "label" | "annotate" | "patch"
            | "scale" | "autoscale" | "expose" | "wait" | "set" | "rollout" | "taint" | "apply",
            first,
        ) => {
            if let Some((kind, name)) = last.split_once('/') {
                return (name, Resource::named(kind).map(names).unwrap_or_default());
            }
            match first.and_then(|kind| Resource::named(kind)) {
                Some(resource) if verb != "explain" => (last, names(resource)),
                _ => (last, kinds()),
            }
        }
        _ => (last, Vec::new()),
    }
}

/// Splits kubectl's arguments into the subcommand path and the positional arguments.
fn command_of<'w>(tokens: &[&'w str]) -> (String, Vec<&'w str>) {
    let plain: Vec<&str> = tokens.iter().copied().filter(|token| !token.starts_with('-')).collect();
    let mut path = String::new();
    let mut taken = 0;
    for token in &plain {
        let subcommands = help::subcommand_names(&path);
        if !subcommands.contains(token) {
            break;
        }
        path = if path.is_empty() { (*token).to_owned() } else { format!("{path} {token}") };
        taken += 1;
    }
    let is_value = |at: usize| {
        let before = tokens.iter().position(|token| std::ptr::eq(*token, plain[at]));
        before
            .and_then(|at| at.checked_sub(1))
            .is_some_and(|at| flag_name(tokens[at], &path).is_some())
    };
    let args = (taken..plain.len()).filter(|at| !is_value(*at)).map(|at| plain[at]).collect();
    (path, args)
}

/// Returns the long name of the flag `token`, if it takes the next token as its value.
fn flag_name(token: &str, path: &str) -> Option<&'static str> {
    let takes = orrery_kubectl::flags::takes_next(help::tables_of(path), token);
    let mut all = help::flags_of(path);
    let found = all.find(|flag| match token.strip_prefix("--") {
        Some(name) => flag.name == name,
        None => {
            flag.short.is_some()
                && token.strip_prefix('-').map(str::chars).and_then(|mut c| c.next()) == flag.short
        }
    });
    found.filter(|_| takes).map(|flag| flag.name)
}

/// Returns the candidate values of a flag.
fn values_of(flag: &str, prefix: &str, source: &dyn CompletionSource) -> Option<Vec<String>> {
    let fixed = |all: &[&str]| Some(all.iter().map(|text| (*text).to_owned()).collect());
    match flag {
        "namespace" => {
            let all = source.objects(Resource::NAMESPACES);
            Some(all.iter().map(|key| key.name().to_owned()).collect())
        }
        "context" => Some(source.contexts().iter().map(Str::to_string).collect()),
        "filename" | "kustomize" | "from-file" | "from-env-file" | "patch-file" => {
            Some(source.files(prefix))
        }
        "output" => fixed(&[
            "json",
            "yaml",
            "kyaml",
            "name",
            "wide",
            "jsonpath=",
            "custom-columns=",
            "go-template=",
        ]),
        "dry-run" => fixed(&["none", "client", "server"]),
        "cascade" => fixed(&["background", "foreground", "orphan"]),
        "type" => fixed(&["json", "merge", "strategic"]),
        "restart" => fixed(&["Always", "OnFailure", "Never"]),
        _ => None,
    }
}

/// Returns the namespace from `-n` or `--namespace`, or else the current one.
fn namespace_of(tokens: &[&str], source: &dyn CompletionSource) -> Str {
    let given = tokens.iter().enumerate().find_map(|(at, token)| match *token {
        "-n" | "--namespace" => tokens.get(at + 1).copied(),
        token => token
            .strip_prefix("--namespace=")
            .or_else(|| token.strip_prefix("-n").filter(|n| !n.is_empty())),
    });
    given.map_or_else(|| source.namespace(), Str::from)
}

/// Returns the plural names of the served resources.
fn kinds() -> Vec<String> {
    let all = discovery::all().into_iter();
    all.filter(|kind| !kind.plural.contains('/')).map(|kind| kind.plural.to_string()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    struct FakeSource;

    impl CompletionSource for FakeSource {
        fn files(&self, _: &str) -> Vec<String> {
            vec!["pod.yaml".into(), "파드.yaml".into()]
        }
        fn objects(&self, resource: Resource) -> Vec<Key> {
            match resource {
                Resource::PODS => vec![
                    Key::new("default", "web-1"),
                    Key::new("default", "web-2"),
                    Key::new("dev", "db"),
                ],
                Resource::NODES => vec![Key::new("", "node-1")],
                Resource::NAMESPACES => vec![Key::new("", "default"), Key::new("", "dev")],
                _ => Vec::new(),
            }
        }
        fn contexts(&self) -> Vec<Str> {
            vec!["kubernetes-admin@kubernetes".into()]
        }
        fn namespace(&self) -> Str {
            "default".into()
        }
    }

    #[track_caller]
    fn check(line: &str, expected: &str, options: &[&str]) {
        let found = complete(line, &FakeSource);
        assert_eq!((found.line.as_str(), found.options), (expected, strings(options)), "{line}");
    }

    fn strings(tokens: &[&str]) -> Vec<String> {
        tokens.iter().map(|token| (*token).to_owned()).collect()
    }

    #[test]
    fn commands_and_resources_are_completed() {
        check("kubec", "kubectl ", &[]);
        check("kubectl desc", "kubectl describe ", &[]);
        check("kubectl ro", "kubectl rollout ", &[]);
        check("kubectl rollout re", "kubectl rollout res", &["restart", "resume"]);
        check("kubectl get deplo", "kubectl get deployments ", &[]);
        check(
            "kubectl config use-context k",
            "kubectl config use-context kubernetes-admin@kubernetes ",
            &[],
        );
    }

    #[test]
    fn object_names_come_from_the_namespace() {
        check("kubectl get pods w", "kubectl get pods web-", &["web-1", "web-2"]);
        check("kubectl get pods -n dev ", "kubectl get pods -n dev db ", &[]);
        check("kubectl delete pod/web-1", "kubectl delete pod/web-1 ", &[]);
        check("kubectl drain n", "kubectl drain node-1 ", &[]);
        check("kubectl logs web-1", "kubectl logs web-1 ", &[]);
        check(
            "kubectl get nodes | grep x; kubectl cordon no",
            "kubectl get nodes | grep x; kubectl cordon node-1 ",
            &[],
        );
    }

    #[test]
    fn flags_and_their_values_are_completed() {
        check("kubectl get pods --all-n", "kubectl get pods --all-namespaces ", &[]);
        check("kubectl get pods -n de", "kubectl get pods -n de", &["default", "dev"]);
        check("kubectl apply -f po", "kubectl apply -f pod.yaml ", &[]);
        check("kubectl apply -f 파", "kubectl apply -f 파드.yaml ", &[]);
        check("kubectl get pods -o js", "kubectl get pods -o json", &["json", "jsonpath="]);
        check("cat ", "cat ", &["pod.yaml", "파드.yaml"]);
        check("etcdctl member pro", "etcdctl member promote ", &[]);
        check("nothing", "nothing", &[]);
    }
}

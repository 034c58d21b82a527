//! What a command's text tells about how to run it.

use std::time::Duration;

pub(super) fn words(text: &str) -> impl Iterator<Item = &str> {
    // A here-document is data.
    let end = text.find("<<").and_then(|at| Some(at + text[at..].find('\n')?));
    let lines = text[..end.unwrap_or(text.len())].lines();
    let code = lines.map(|line| line.split(" # ").next().unwrap_or(line));
    let is_separator = |c: char| c.is_whitespace() || ";|&()`'\"".contains(c);
    code.flat_map(move |line| line.split(is_separator)).filter(|word| !word.is_empty())
}

pub(super) fn has(text: &str, any: &[&str]) -> bool {
    words(text).any(|word| any.contains(&word.strip_suffix("=true").unwrap_or(word)))
}

fn program(text: &str) -> &str {
    words(text).find(|word| *word != "sudo" && !word.contains('=')).unwrap_or_default()
}

pub(super) fn is_watch(text: &str) -> bool {
    let first = text.split('|').next().unwrap_or(text);
    program(text) == "watch"
        || has(first, &["get", "events"]) && has(first, &["-w", "-Aw", "--watch", "--watch-only"])
}

/// Returns whether a command only shows something, until it is stopped.
pub(super) fn only_observes(text: &str) -> bool {
    let follows = |part: &str| {
        has(part, &["logs", "tail", "journalctl"]) && has(part, &["-f", "-F", "-fu", "--follow"])
    };
    let pings = has(text, &["ping"]) && !words(text).any(|word| word.starts_with("-c"));
    let watches = is_watch(text) || program(text) == "etcdctl" && has(text, &["watch"]);
    !has(text, &["timeout"]) && (watches || pings || text.split(['|', ';', '&']).any(follows))
}

/// Returns whether a command is written to run until it is stopped.
pub(super) fn is_endless(text: &str) -> bool {
    let mut condition = words(text).skip_while(|word| *word != "while").skip(1);
    let loops = matches!(condition.find(|it| *it != "["), Some("true" | ":" | "sleep" | "1"));
    let serves = has(text, &["port-forward"])
        || matches!(words(text).nth(1), Some("proxy" | "tunnel" | "attach"));
    only_observes(text) || (serves || loops) && !has(text, &["timeout", "break"])
}

/// Returns whether a command passes although it was stopped.
pub(super) fn may_stop(text: &str) -> bool {
    is_endless(text) || is_exit(text)
}

/// Returns whether a command is an endless loop on the reader's machine that never sleeps.
pub(super) fn spins(text: &str) -> bool {
    program(text) == "while" && is_endless(text) && !has(text, &["sleep"])
}

/// Returns how long later commands wait for a command, before they go on beside it.
pub(super) fn patience(text: &str) -> Duration {
    let polls = has(text, &["until", "while"]);
    let states_wait =
        !polls && has(text, &["sleep", "wait", "--wait", "rollout"]) || text.contains("timeout");
    Duration::from_secs(match is_endless(text) {
        // A new pod has to start first.
        true if has(text, &["run", "debug"]) => 15,
        true => 2,
        // A rollout's progress deadline is 600 s, and a connection times out after about 130 s.
        false if states_wait => 660,
        false => 150,
    })
}

pub(super) fn calls_network(text: &str) -> bool {
    has(text, &["curl", "wget", "nc", "ping", "telnet", "nslookup", "dig", "ab", "traffic"])
}

/// Returns whether a command needs a running pod or an endpoint.
pub(super) fn needs_pods(text: &str) -> bool {
    let verbs = ["exec", "logs", "attach", "port-forward", "cp", "debug", "top"];
    calls_network(text)
        || is_for_host(text) && has(text, &verbs)
        || has(text, &["minikube"]) && has(text, &["service"])
        || opens_container(text)
        || text.contains(".podIP")
}

/// Returns whether a command shows something that may appear later, and changes no file.
pub(super) fn only_reads(text: &str) -> bool {
    let reads =
        has(text, &["get", "describe", "logs", "top", "wait", "events"]) && is_for_host(text);
    let writes = ["run", "create", "apply", "replace", "debug", "tee", "-X", "-d", "--data"];
    (reads || calls_network(text)) && !has(text, &writes) && !text.contains(">>")
}

/// Returns whether the author expects that a part of a command may fail.
pub(super) fn handles_errors(text: &str) -> bool {
    text.contains("||") || text.contains("2>") || has(text, &["if", "until", "while", "!"])
}

/// Returns the name of the pod that a command runs, and removes when its shell ends.
pub(super) fn temporary_pod(text: &str) -> Option<&str> {
    let mut arguments = words(text).skip_while(|word| *word != "run").skip(1);
    arguments.find(|word| !word.starts_with('-')).filter(|_| has(text, &["--rm"]))
}

/// Returns the value of `-n` or `--namespace`.
pub(super) fn namespace(text: &str) -> Option<&str> {
    let parts = words(text).flat_map(|word| word.split('='));
    parts.skip_while(|word| !matches!(*word, "-n" | "--namespace")).nth(1)
}

/// Returns the address at which a command serves on the workstation.
pub(super) fn served_address(text: &str) -> Option<String> {
    let mut arguments = words(text).flat_map(|word| word.split('='));
    let proxy = || arguments.find_map(|word| word.parse().ok()).unwrap_or(8001);
    let port =
        forwarded_port(text).or_else(|| (words(text).nth(1) == Some("proxy")).then(proxy))?;
    Some(format!("http://localhost:{port}/"))
}

/// Returns whether a command would undo or overtake what the commands up to `previous` have begun.
pub(super) fn overtakes(text: &str, previous: &str) -> bool {
    let is = |text: &str, verbs: &[&str]| is_for_host(text) && has(text, verbs);
    is(text, &["scale", "set", "undo", "taint", "drain"])
        || is(text, &["delete"]) && !is(previous, &["delete"])
        || is(text, &["apply"]) && is(previous, &["scale", "set"])
}

/// Returns whether a command is meant to meet a change while it is under way.
pub(super) fn follows_change(text: &str) -> bool {
    is_watch(text) || has(text, &["rollout"]) && has(text, &["status", "pause"])
}

/// Returns whether a command runs a program that belongs on the reader's machine.
pub(super) fn is_for_host(text: &str) -> bool {
    has(text, &["kubectl", "minikube"])
        || matches!(program(text), "k" | "helm" | "kind" | "docker" | "ssh" | "kubeadm")
}

pub(super) fn opens_container(text: &str) -> bool {
    has(text, &["exec", "run", "attach", "debug"])
        && has(text, &["-it", "-ti", "-i", "--stdin", "--tty"])
}

/// Returns whether a placeholder is left. The shell would take it literally or for redirections,
/// and the command could seem to succeed.
pub(super) fn lacks_value(text: &str) -> bool {
    let Some(blank) = crate::placeholder(text) else { return false };
    // `<in.txt>out.txt` is two redirections.
    blank.starts_with('<') && (!blank.contains('.') || text.contains(&format!("={blank}")))
}

pub(super) fn logs_in(text: &str) -> bool {
    has(text, &["ssh"])
}

/// Returns the part of a line before ` -- `, after which a container's command follows.
pub(super) fn outside_container(text: &str) -> &str {
    text.split(" -- ").next().unwrap_or_default()
}

pub(super) fn is_exit(text: &str) -> bool {
    matches!(program(text), "exit" | "logout" | "quit" | "\\q" | "^D")
}

/// Returns the local port of a `port-forward`.
fn forwarded_port(text: &str) -> Option<u16> {
    let mut arguments = words(text).skip_while(|word| *word != "port-forward");
    arguments.find_map(|word| word.split(':').next()?.parse().ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_commands_without_an_end_are_endless() {
        for text in [
            "kubectl get pods -w",
            "kubectl logs -f web | grep GET",
            "watch -n1 kubectl get pods",
            "kubectl -n a port-forward svc/web 8080:80",
            "while true; do curl web; done",
        ] {
            assert!(is_endless(text), "{text}");
        }
        for text in [
            "kubectl get pods | grep -w web",
            "kubectl apply -f a.yaml && kubectl logs web",
            "timeout 9 kubectl get pods -w",
            "while read a; do sleep 1; done < list",
            "ping -c3 web",
            "kubectl apply -f - <<EOF\nargs: while true\nEOF",
        ] {
            assert!(!is_endless(text), "{text}");
        }
    }
}

//! `kubectl run NAME --image=IMAGE`: creates a pod and, with `--expose`, a Service for it.
//!
//! Models kubectl/pkg/cmd/run/run.go. The `attached` module handles `--attach` and `-i`.

mod attached;

use super::command::{Invocation, Subcommand};
use super::create::generator;
use super::error::Error;
use super::flags::{Flag, FlagKind, Flags};
use super::options::{self, DryRun};
use super::output;
use super::step::CommandEnv;
use super::task::Task;
pub use attached::AttachedRun;
use orrery_api::{Fields, Resource, Value, patch, quote};
use orrery_manifest as manifest;

pub const COMMAND: Subcommand = Subcommand {
    path: "run",
    usage: "NAME --image=image [--env=\"key=value\"] [--port=port] [--dry-run=server|client] \
            [--overrides=inline-json] [--command] -- [COMMAND] [args...]",
    about: "Create and run an image in a pod",
    flags: &[
        options::FILES,
        options::DRY_RUN,
        &[options::field_manager("kubectl-run")],
        options::RECORD,
        output::FLAGS,
        &[
            Flag::text("annotations", "Annotations of the pod.").kind(FlagKind::Repeated),
            Flag::switch("attach", "Wait for the pod and follow what it prints."),
            Flag::text("cascade", "How the pod's dependents are deleted.")
                .kind(FlagKind::Optional("background"))
                .default("background"),
            Flag::text("detach-keys", "The key sequence for detaching.").default("ctrl-p,ctrl-q"),
            Flag::switch("force", "Delete at once."),
            Flag::int("grace-period", "-1", "Seconds the pod is given to terminate."),
            Flag::switch("leave-stdin-open", "Keep stdin open after detaching."),
            Flag::text("pod-running-timeout", "How long to wait until the pod runs.")
                .kind(FlagKind::Duration)
                .default("1m0s"),
            Flag::text("timeout", "How long to wait for the deletion.")
                .kind(FlagKind::Duration)
                .default("0s"),
            Flag::switch("wait", "Wait for the deletion."),
            Flag::switch("command", "What follows `--` is a command, not its arguments."),
            Flag::text("env", "Environment variables of the container.").kind(FlagKind::Repeated),
            Flag::switch("expose", "Create a service for the pod."),
            Flag::text("image", "The image of its container."),
            Flag::text("image-pull-policy", "When to pull the image."),
            Flag::text("labels", "Labels of the pod, with commas between them.").short('l'),
            Flag::text("override-type", "How --overrides are merged.").default("merge"),
            Flag::text("overrides", "JSON that is merged into the pod."),
            Flag::text("port", "The port its container listens on."),
            Flag::switch("privileged", "Run the container as privileged."),
            Flag::switch("quiet", "Suppress informational messages.").short('q'),
            Flag::text("restart", "The restart policy of the pod.").default("Always"),
            Flag::switch("rm", "Delete the pod on exit; only with --attach or -i."),
            Flag::switch("save-config", "Remember the configuration for kubectl apply."),
            Flag::switch("stdin", "Keep stdin open, and attach.").short('i'),
            Flag::switch("tty", "Allocate a TTY for the container.").short('t'),
        ],
    ],
    required: &["image"],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let Some((name, args)) = invocation.args.split_first() else {
        return Err(invocation.usage("NAME is required for run"));
    };
    if flags.text("image").is_empty() {
        return Err(Error::plain("--image is required"));
    }
    let attaches = match flags.is_given("attach") {
        true => flags.is_on("attach"),
        false => flags.is_on("stdin"),
    };
    if flags.is_on("tty") && !flags.is_on("stdin") {
        let text = "-i/--stdin is required for containers with -t/--tty=true";
        return Err(invocation.usage(text));
    }
    if flags.is_on("rm") && !attaches {
        return Err(invocation.usage("--rm should only be used for attached containers"));
    }
    if attaches && DryRun::of(flags)? != DryRun::None {
        return Err(invocation.usage(
            "--dry-run=[server|client] can't be used with attached containers options (--attach, \
             --stdin, or --tty)",
        ));
    }
    if !is_valid_image(flags.text("image")) {
        let image = quote(flags.text("image"));
        return Err(Error::plain(format!("Invalid image name {image}: invalid reference format")));
    }
    let policy = flags.text("image-pull-policy");
    if !matches!(policy, "" | "Always" | "IfNotPresent" | "Never") {
        return Err(invocation.usage(format!("invalid image pull policy: {policy}")));
    }
    let restart = flags.text("restart");
    if !matches!(restart, "" | "Always" | "OnFailure" | "Never") {
        return Err(invocation.usage(format!("invalid restart policy: {restart}")));
    }
    let port = match flags.text("port") {
        "" => None,
        text => Some(text.parse::<i64>().map_err(|_| {
            let text = orrery_api::quote(text);
            Error::plain(format!("strconv.Atoi: parsing {text}: invalid syntax"))
        })?),
    };
    if flags.is_on("expose") && port.is_none() {
        return Err(invocation.usage("--port must be set when exposing a service"));
    }
    let pod = pod(invocation, name, args, port)?;
    let service = port.filter(|_| flags.is_on("expose")).map(|port| {
        (Resource::SERVICES, service(&pod, name, port, !flags.text("labels").is_empty()))
    });
    let objects = [(Resource::PODS, pod)].into_iter().chain(service).collect();
    if attaches {
        return Ok(Task::from(AttachedRun::new(flags, env, objects)));
    }
    generator::create_all(invocation, env, objects, None)
}

fn pod(
    invocation: &Invocation,
    name: &str,
    args: &[String],
    port: Option<i64>,
) -> Result<Value, Error> {
    let flags = &invocation.flags;
    let mut container = Fields::new();
    container.insert("name", name.into());
    container.insert("image", flags.text("image").into());
    container.insert("resources", Fields::new().into());
    if !flags.text("image-pull-policy").is_empty() {
        container.insert("imagePullPolicy", flags.text("image-pull-policy").into());
    }
    if !args.is_empty() {
        let field = if flags.is_on("command") { "command" } else { "args" };
        container.insert(field, args.iter().map(|arg| arg.as_str().into()).collect());
    }
    let variables = flags.list("env").iter().map(|pair| parse_env_var(pair));
    let variables = variables.collect::<Result<Vec<_>, _>>()?;
    if !variables.is_empty() {
        container.insert("env", variables.into());
    }
    if let Some(port) = port {
        container.insert("ports", vec![Value::map([("containerPort", Value::Int(port))])].into());
    }
    for field in ["stdin", "tty"].into_iter().filter(|field| flags.is_on(field)) {
        container.insert(field, true.into());
    }
    if flags.is_on("stdin") && !flags.is_on("leave-stdin-open") {
        container.insert("stdinOnce", true.into());
    }
    if flags.is_on("privileged") {
        container.insert("securityContext", Value::map([("privileged", Value::Bool(true))]));
    }
    let labels = match flags.text("labels") {
        "" => Value::map([("run", name.into())]),
        text => parse_pairs(text.split(','), "label")?,
    };
    let mut meta = Value::map([("name", name.into()), ("labels", labels)]);
    let annotations = flags.list("annotations");
    if !annotations.is_empty() {
        *meta.entry("annotations") =
            parse_pairs(annotations.iter().map(String::as_str), "annotation")?;
    }
    let restart = match flags.text("restart") {
        "" => "Always",
        restart => restart,
    };
    let spec = Value::map([
        ("containers", vec![Value::from(container)].into()),
        ("dnsPolicy", "ClusterFirst".into()),
        ("restartPolicy", restart.into()),
    ]);
    let pod = Value::map([
        ("apiVersion", "v1".into()),
        ("kind", "Pod".into()),
        ("metadata", meta),
        ("spec", spec),
        ("status", Fields::new().into()),
    ]);
    apply_overrides(&invocation.flags, Resource::PODS, pod)
}

/// Applies `--overrides` to `object`. Models NewOverrider of kubectl/pkg/cmd/util.
pub fn apply_overrides(flags: &Flags, resource: Resource, object: Value) -> Result<Value, Error> {
    if !flags.is_given("overrides") {
        return Ok(object);
    }
    let text = flags.text("overrides");
    let change = manifest::parse_json(text).map_err(|_| Error::plain("Invalid JSON Patch"))?;
    let changed = match flags.text("override-type") {
        "merge" => Ok(patch::apply_merge(&object, &change)),
        "strategic" => patch::apply_strategic(resource, &object, &change),
        "json" => patch::apply_json(&object, &change),
        other => {
            return Err(Error::plain(format!("invalid override type: {other}")));
        }
    };
    changed.map_err(|error| Error::plain(error.to_string()))
}

/// Returns whether `name` is a valid image reference: an optional host, a lowercase path, and an
/// optional tag and digest. Models github.com/distribution/reference Parse.
pub fn is_valid_image(name: &str) -> bool {
    let (name, digest) = match name.split_once('@') {
        Some((name, digest)) => (name, Some(digest)),
        None => (name, None),
    };
    let is_digest = |digest: &str| {
        let hex = digest.split_once(':').map_or("", |(_, hex)| hex);
        hex.len() >= 32 && hex.bytes().all(|b| b.is_ascii_hexdigit())
    };
    let (path, tag) = match name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')) {
        Some((path, tag)) => (path, Some(tag)),
        None => (name, None),
    };
    let is_tag = |tag: &str| {
        let allowed = |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'_' | b'.' | b'-');
        !tag.is_empty()
            && tag.len() <= 128
            && !tag.starts_with(['.', '-'])
            && tag.bytes().all(allowed)
    };
    let is_component = |part: &str| {
        let is_valid_edge =
            |b: Option<u8>| b.is_some_and(|b| b.is_ascii_lowercase() || b.is_ascii_digit());
        let allowed =
            |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || matches!(b, b'_' | b'.' | b'-');
        is_valid_edge(part.bytes().next())
            && is_valid_edge(part.bytes().last())
            && part.bytes().all(allowed)
    };
    let path = match path.split_once('/') {
        // The first component may be a registry's host, which can have capitals and a port.
        Some((host, rest)) if host.contains(['.', ':']) || is_component(&host.to_lowercase()) => {
            rest
        }
        _ => path,
    };
    digest.is_none_or(is_digest) && tag.is_none_or(is_tag) && path.split('/').all(is_component)
}

fn parse_env_var(pair: &str) -> Result<Value, Error> {
    let invalid = || Error::plain(format!("invalid env: {pair}"));
    let (name, value) =
        pair.split_once('=').filter(|(name, _)| !name.is_empty()).ok_or_else(invalid)?;
    Ok(Value::map([("name", name.into()), ("value", value.into())]))
}

fn parse_pairs<'a>(specs: impl Iterator<Item = &'a str>, kind: &str) -> Result<Value, Error> {
    let mut fields = Fields::new();
    for spec in specs.map(str::trim) {
        let invalid = || Error::plain(format!("unexpected {kind} spec: {spec}"));
        let (key, value) = spec.split_once('=').ok_or_else(invalid)?;
        fields.insert(key, value.into());
    }
    Ok(fields.into())
}

fn service(pod: &Value, name: &str, port: i64, has_custom_labels: bool) -> Value {
    let ports = Value::map([
        ("port", Value::Int(port)),
        ("protocol", "TCP".into()),
        ("targetPort", Value::Int(port)),
    ]);
    // The Service selects the pod's labels (by default `run=NAME`). Labels from `--labels` are also
    // set on the Service itself.
    let selector = pod.at_path(&["metadata", "labels"]).clone();
    let mut meta = generator::metadata_with_name(name);
    if has_custom_labels {
        *meta.entry("labels") = selector.clone();
    }
    Value::map([
        ("metadata", meta),
        ("spec", Value::map([("ports", vec![ports].into()), ("selector", selector)])),
        ("status", Value::map([("loadBalancer", Fields::new().into())])),
    ])
}

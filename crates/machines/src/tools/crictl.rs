//! `crictl`: the container runtime's view of a node, independent of the API server.
//!
//! Models cri-tools v1.36 with containerd. It works whenever containerd runs, even without a
//! kubelet or API server.

use super::text::{ago, size, table};
use super::{Deed, Look, Outcome, pods};
use orrery_api::{Timestamp, Value, quote};
use orrery_kubelet::cri::Container;
use orrery_kubelet::{Kubelet, Seen};
use orrery_programs::getopt::{Args, Style, Syntax};
use orrery_programs::regex::Regex;
use orrery_sim::{SharedSort, Time};

/// The length of truncated IDs in tables.
const SHORT: usize = 13;

const SYNTAX: Syntax<'static> = Syntax::new(
    Style::Pflag,
    "image|label|last|n|name|namespace|output|o|pod|p|since|state|s|tail|timeout",
);
/// In `crictl exec`, the arguments after the container belong to the command.
const EXEC_SYNTAX: Syntax<'static> =
    Syntax { stops_at_operand: true, ..Syntax::new(Style::Pflag, "timeout") };

/// Runs `crictl COMMAND`.
pub fn crictl(args: &[&str], look: &Look<'_>) -> Outcome {
    let at = args.iter().position(|arg| !arg.starts_with('-'));
    let Some((command, rest)) = at.and_then(|at| args[at..].split_first()) else {
        return match args.contains(&"--version") {
            true => Outcome::said("crictl version v1.36.0\n"),
            false => Outcome::said(HELP),
        };
    };
    let args = Args::parse(rest, if *command == "exec" { EXEC_SYNTAX } else { SYNTAX });
    let Some(kubelet) = look.kubelet else { return Outcome::said("") };
    let engine = look.about.runtime;
    if let Some(why) = look.outage(engine.socket()) {
        return complaint(&why, look.now);
    }
    match *command {
        "ps" => ps(&args, kubelet, look.now),
        "info" => info(look),
        "pods" => pods(&args, kubelet, look.now),
        "images" | "image" | "img" => images(&args, kubelet),
        "logs" => logs(&args, kubelet, look.now),
        "inspect" => inspect(&args, kubelet, look.now),
        "exec" => exec(&args, kubelet, look.now),
        "stop" => stop(&args, kubelet, look.now),
        "version" => Outcome::said(format!(
            "Version:  0.1.0\nRuntimeName:  {}\nRuntimeVersion:  {}\nRuntimeApiVersion:  v1\n",
            engine.name(),
            engine.version()
        )),
        "pull" => match super::foreign::find(args.operands.first().unwrap_or(&"")) {
            Ok((name, digest)) => Outcome {
                deeds: vec![Deed::Pull(name)],
                ..Outcome::said(format!("Image is up to date for {digest}\n"))
            },
            Err(why) => complaint(&format!("pulling image: {why}"), look.now),
        },
        "inspecti" => pods::image(&args, kubelet, look.now),
        "inspectp" => pods::sandbox(&args, kubelet, look),
        "stats" => pods::stats(&args, kubelet, look.now),
        "attach" | "create" | "port-forward" | "rm" | "rmi" | "rmp" | "run" | "runp" | "start"
        | "statsp" | "stopp" | "update" => {
            let text = format!("crictl {command}: this command is not simulated\n");
            pods::refused(command, &args, kubelet, look.now)
                .unwrap_or_else(|| Outcome::failed(1, text))
        }
        other => Outcome::failed(3, format!("No help topic for '{other}'\n")),
    }
}

const HELP: &str = "NAME:\n   crictl - client for CRI\n\nUSAGE:\n   crictl [global options] command \
    [command options] [arguments...]\n\nCOMMANDS:\n   exec     Run a command in a running \
    container\n   images   List images\n   inspect  Display the status of one or more containers\n   \
    logs     Fetch the logs of a container\n   pods     List pods\n   ps       List containers\n   \
    stop     Stop one or more running containers\n   version  Display runtime version \
    information\n";

/// Returns a failure with an error line in crictl's log format.
pub fn complaint(text: &str, now: Time) -> Outcome {
    let time = Timestamp::at(now);
    let text = Value::from(text).to_json();
    Outcome::failed(1, format!("time=\"{time}\" level=error msg={text}\n"))
}

fn missing(id: &str, now: Time) -> Outcome {
    let why = format!(
        "get the status of containers: get container status: rpc error: code = NotFound desc = an \
         error occurred when try to find container {}: not found",
        quote(id)
    );
    complaint(&why, now)
}

/// Truncates an ID for display.
pub fn short(id: impl ToString) -> String {
    id.to_string().chars().take(SHORT).collect()
}

/// Returns the CRI state name of a container.
pub fn state(run: &Container) -> &'static str {
    match (run.is_running(), run.exited()) {
        (true, _) => "Running",
        (_, Some(_)) => "Exited",
        _ => "Created",
    }
}

/// Returns whether `text` matches the `--name` regular expression; an empty pattern matches all.
fn fits(text: &str, pattern: &str) -> bool {
    pattern.is_empty() || Regex::new(pattern, true, false).is_some_and(|regex| regex.is_in(text))
}

/// Returns the time shown as CREATED and used for sorting: the container's start, or else the
/// pod's.
fn since(seen: &Seen<'_>, run: &Container) -> Time {
    run.times().map_or(seen.since(), |(started, _)| started)
}

/// Strips everything up to `sha256:` from an image reference.
pub fn digest(image: &str) -> &str {
    image.rsplit_once("sha256:").map_or(image, |(_, digest)| digest)
}

fn ps(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> Outcome {
    let is_all = args.has("a|all");
    let wanted = args.value("state|s").map(str::to_ascii_lowercase);
    let id = args.operands.first().copied().unwrap_or_default();
    let name = args.value("name").unwrap_or_default();
    let pod = args.value("pod|p").unwrap_or_default();
    let mut found: Vec<(Seen<'_>, &Container)> = kubelet
        .containers_called(id)
        .filter(|(seen, run)| {
            let is_state = match &wanted {
                Some(wanted) => state(run).eq_ignore_ascii_case(wanted),
                None => is_all || run.is_running(),
            };
            let of_pod =
                seen.sandbox().is_some_and(|sandbox| sandbox.id.to_string().starts_with(pod));
            is_state && fits(&run.name, name) && (pod.is_empty() || of_pod)
        })
        .collect();
    found.shared_sort_by_key(|(seen, run)| std::cmp::Reverse((since(seen, run), run.attempt)));
    let last = args.value("last|n").and_then(|count| count.parse().ok());
    let last = if args.has("l|latest") { Some(1) } else { last };
    found.truncate(last.unwrap_or(usize::MAX));
    if args.has("q|quiet") {
        return Outcome::said(
            found.iter().map(|(_, run)| format!("{}\n", run.id)).collect::<String>(),
        );
    }
    let head =
        ["CONTAINER", "IMAGE", "CREATED", "STATE", "NAME", "ATTEMPT", "POD ID", "POD", "NAMESPACE"];
    let row = |(seen, run): &(Seen<'_>, &Container)| {
        vec![
            if args.has("no-trunc") { run.id.to_string() } else { short(run.id) },
            short(digest(&run.image.id)),
            ago(now.since(since(seen, run))),
            state(run).to_owned(),
            run.name.to_string(),
            run.attempt.to_string(),
            seen.sandbox().map(|sandbox| short(sandbox.id)).unwrap_or_default(),
            seen.key().name().to_owned(),
            seen.key().namespace().to_owned(),
        ]
    };
    let rows: Vec<_> =
        [head.map(str::to_owned).to_vec()].into_iter().chain(found.iter().map(row)).collect();
    Outcome::said(table(&rows))
}

fn pods(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> Outcome {
    let name = args.value("name").unwrap_or_default();
    let namespace = args.value("namespace");
    let label = args.value("label").and_then(|label| label.split_once('='));
    let mut found: Vec<Seen<'_>> = kubelet
        .seen()
        .filter(|seen| {
            let labels = &seen.pod().meta().labels;
            seen.sandbox().is_some()
                && fits(seen.key().name(), name)
                && namespace.is_none_or(|wanted| seen.key().namespace() == wanted)
                && label.is_none_or(|(key, value)| labels.get(key).is_some_and(|it| it == value))
        })
        .collect();
    found.shared_sort_by_key(|seen| std::cmp::Reverse(seen.since()));
    let id = |seen: &Seen<'_>| seen.sandbox().map(|it| it.id.to_string()).unwrap_or_default();
    if args.has("q|quiet") {
        return Outcome::said(found.iter().map(|seen| id(seen) + "\n").collect::<String>());
    }
    let head = ["POD ID", "CREATED", "STATE", "NAME", "NAMESPACE", "ATTEMPT", "RUNTIME"];
    let row = |seen: &Seen<'_>| {
        let sandbox = seen.sandbox();
        let state = if sandbox.is_some_and(|it| it.ready) { "Ready" } else { "NotReady" };
        vec![
            short(id(seen)),
            ago(now.since(seen.since())),
            state.to_owned(),
            seen.key().name().to_owned(),
            seen.key().namespace().to_owned(),
            sandbox.map_or(0, |it| it.attempt).to_string(),
            "(default)".to_owned(),
        ]
    };
    let rows: Vec<_> =
        [head.map(str::to_owned).to_vec()].into_iter().chain(found.iter().map(row)).collect();
    Outcome::said(table(&rows))
}

fn images(args: &Args<'_>, kubelet: &Kubelet) -> Outcome {
    let wanted = args.operands.first().copied().unwrap_or_default();
    let all = kubelet.runtime().images.list();
    let found: Vec<_> =
        all.iter().filter(|image| image.names.iter().any(|it| it.contains(wanted))).collect();
    let id = |names: &[orrery_api::Str]| {
        names.first().map(|it| digest(it).to_owned()).unwrap_or_default()
    };
    if args.has("q|quiet") {
        let ids = found.iter().map(|image| format!("sha256:{}\n", id(&image.names)));
        return Outcome::said(ids.collect::<String>());
    }
    let head = ["IMAGE", "TAG", "IMAGE ID", "SIZE"];
    let mut rows: Vec<Vec<String>> = found
        .iter()
        .map(|image| {
            let name = image.names.last().map_or("", |name| name.as_str());
            let (name, tag) = name.rsplit_once(':').unwrap_or((name, "latest"));
            let bytes = u64::try_from(image.size_bytes).unwrap_or_default();
            vec![name.to_owned(), tag.to_owned(), short(id(&image.names)), size(bytes)]
        })
        .collect();
    rows.shared_sort();
    rows.insert(0, head.map(str::to_owned).to_vec());
    Outcome::said(table(&rows))
}

/// Runs `crictl info`, which reports the RuntimeReady and NetworkReady conditions.
fn info(look: &Look<'_>) -> Outcome {
    let trouble = look.kubelet.and_then(|kubelet| kubelet.runtime().trouble(look.now));
    let condition = |kind: &str, trouble: Option<(&str, &str)>| {
        let (reason, message) = trouble.unwrap_or_default();
        Value::map([
            ("message", message.into()),
            ("reason", reason.into()),
            ("status", trouble.is_none().into()),
            ("type", kind.into()),
        ])
    };
    let why = "Network plugin returns error: cni plugin not initialized";
    let network = trouble.map(|_| ("NetworkPluginNotReady", why));
    let conditions = vec![condition("RuntimeReady", None), condition("NetworkReady", network)];
    let status = Value::map([("conditions", conditions.into())]);
    Outcome::said(Value::map([("status", status)]).to_json_pretty_from(&[]) + "\n")
}

fn logs(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> Outcome {
    let words = &args.operands;
    let Some(id) = words.first() else {
        return complaint("ID cannot be empty", now);
    };
    let Some((seen, run)) = kubelet.containers_called(id).next() else {
        let why = format!(
            "rpc error: code = NotFound desc = an error occurred when try to find container {}: not \
             found",
            quote(id)
        );
        return complaint(&why, now);
    };
    let lines = kubelet.lines_of(seen.uid(), run, now);
    let tail = args.value("tail").and_then(|count| count.parse::<usize>().ok());
    let from = lines.len().saturating_sub(tail.unwrap_or(lines.len()));
    let stream = |is_error| {
        if is_error { orrery_programs::Stream::Err } else { orrery_programs::Stream::Out }
    };
    let said = lines[from..].iter().map(|line| (stream(line.is_error), line.text.clone()));
    Outcome { said: said.collect(), ..Outcome::default() }
}

fn inspect(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> Outcome {
    let words = &args.operands;
    let mut text = String::new();
    for id in words {
        let Some((seen, run)) = kubelet.containers_called(id).next() else {
            return missing(id, now);
        };
        text += &status(&seen, run).to_json_pretty();
        text += "\n";
    }
    Outcome::said(text)
}

/// Returns the simulated subset of the `crictl inspect` output for a container.
fn status(seen: &Seen<'_>, run: &Container) -> Value {
    let (key, times) = (seen.key(), run.times());
    let time = |at: Option<Time>| {
        Value::from(
            at.map_or("0001-01-01T00:00:00Z".to_owned(), |at| Timestamp::at(at).to_string()),
        )
    };
    let labels = Value::map([
        ("io.kubernetes.container.name", run.name.clone().into()),
        ("io.kubernetes.pod.name", key.name().into()),
        ("io.kubernetes.pod.namespace", key.namespace().into()),
        ("io.kubernetes.pod.uid", seen.uid_text().into()),
    ]);
    let folder = format!("{}_{}_{}", key.namespace(), key.name(), seen.uid_text());
    let exited = run.exited();
    let status = Value::map([
        ("createdAt", time(times.map(|(started, _)| started))),
        ("exitCode", exited.map_or(0, |ending| i64::from(ending.code)).into()),
        ("finishedAt", time(times.and_then(|(_, ended)| ended))),
        ("id", run.id.to_string().into()),
        ("image", Value::map([("image", run.image.name.clone().into())])),
        ("imageRef", format!("sha256:{}", digest(&run.image.id)).into()),
        ("labels", labels),
        ("logPath", format!("/var/log/pods/{folder}/{}/{}.log", run.name, run.attempt).into()),
        ("message", run.note.message.clone().into()),
        (
            "metadata",
            Value::map([
                ("attempt", i64::from(run.attempt).into()),
                ("name", run.name.clone().into()),
            ]),
        ),
        ("reason", exited.map_or("", |ending| ending.reason()).into()),
        ("startedAt", time(times.map(|(started, _)| started))),
        ("state", format!("CONTAINER_{}", state(run).to_ascii_uppercase()).into()),
    ]);
    Value::map([("status", status)])
}

fn exec(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> Outcome {
    let words = &args.operands;
    let Some((id, command)) = words.split_first().filter(|(_, command)| !command.is_empty()) else {
        return complaint("crictl exec needs a container and a command", now);
    };
    let found = kubelet.containers_called(id).find(|(_, run)| run.is_running());
    let Some((seen, run)) = found else {
        let why = format!(
            "execing command in container {id}: rpc error: code = NotFound desc = failed to find \
             container {} in store: not found",
            quote(id)
        );
        return complaint(&why, now);
    };
    let command = command.iter().map(|word| (*word).into()).collect();
    Outcome::does(Deed::Exec(seen.uid(), run.name.clone(), command))
}

fn stop(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> Outcome {
    let mut outcome = Outcome::default();
    for id in &args.operands {
        let Some((seen, run)) = kubelet.containers_called(id).next() else {
            return missing(id, now);
        };
        outcome.said.push((orrery_programs::Stream::Out, format!("{}\n", run.id)));
        if run.is_running() {
            outcome.deeds.push(Deed::StopContainer(seen.uid(), run.name.clone()));
        }
    }
    outcome
}

//! `crictl`: the container runtime's view of a node, independent of the API server.
//!
//! Models cri-tools v1.36 with containerd. It works whenever containerd runs, even without a
//! kubelet or API server.

use super::text::{ago, size, table};
use super::{Effect, MachineContext, ToolResult, crictl_extra};
use orrery_api::{Timestamp, Value, quote};
use orrery_kubelet::cri::Container;
use orrery_kubelet::{Kubelet, Seen};
use orrery_programs::getopt::{Args, Style, Syntax};
use orrery_programs::regex::Regex;
use orrery_sim::{SharedSort, Time};

/// The length of truncated IDs in tables.
const SHORT_ID_LEN: usize = 13;

const SYNTAX: Syntax<'static> = Syntax::new(
    Style::Pflag,
    "image|label|last|n|name|namespace|output|o|pod|p|since|state|s|tail|timeout",
);
/// In `crictl exec`, the arguments after the container belong to the command.
const EXEC_SYNTAX: Syntax<'static> =
    Syntax { stops_at_operand: true, ..Syntax::new(Style::Pflag, "timeout") };

/// Runs `crictl COMMAND`.
pub fn crictl(args: &[&str], ctx: &MachineContext<'_>) -> ToolResult {
    let at = args.iter().position(|arg| !arg.starts_with('-'));
    let Some((command, rest)) = at.and_then(|at| args[at..].split_first()) else {
        return match args.contains(&"--version") {
            true => ToolResult::stdout("crictl version v1.36.0\n"),
            false => ToolResult::stdout(HELP),
        };
    };
    let args = Args::parse(rest, if *command == "exec" { EXEC_SYNTAX } else { SYNTAX });
    let Some(kubelet) = ctx.kubelet else { return ToolResult::stdout("") };
    let engine = ctx.info.runtime;
    if let Some(error) = ctx.cri_error(engine.socket()) {
        return error_result(&error, ctx.now);
    }
    match *command {
        "ps" => ps(&args, kubelet, ctx.now),
        "info" => info(ctx),
        "pods" => pods(&args, kubelet, ctx.now),
        "images" | "image" | "img" => images(&args, kubelet),
        "logs" => logs(&args, kubelet, ctx.now),
        "inspect" => inspect(&args, kubelet, ctx.now),
        "exec" => exec(&args, kubelet, ctx.now),
        "stop" => stop(&args, kubelet, ctx.now),
        "version" => ToolResult::stdout(format!(
            "Version:  0.1.0\nRuntimeName:  {}\nRuntimeVersion:  {}\nRuntimeApiVersion:  v1\n",
            engine.name(),
            engine.version()
        )),
        "pull" => match super::containers::resolve_image(args.operands.first().unwrap_or(&"")) {
            Ok((name, digest)) => ToolResult {
                effects: vec![Effect::PullImage(name)],
                ..ToolResult::stdout(format!("Image is up to date for {digest}\n"))
            },
            Err(error) => error_result(&format!("pulling image: {error}"), ctx.now),
        },
        "inspecti" => crictl_extra::inspect_image(&args, kubelet, ctx.now),
        "inspectp" => crictl_extra::sandbox(&args, kubelet, ctx),
        "stats" => crictl_extra::stats(&args, kubelet, ctx.now),
        "attach" | "create" | "port-forward" | "rm" | "rmi" | "rmp" | "run" | "runp" | "start"
        | "statsp" | "stopp" | "update" => {
            let text = format!("crictl {command}: this command is not simulated\n");
            crictl_extra::removal_error(command, &args, kubelet, ctx.now)
                .unwrap_or_else(|| ToolResult::failed(1, text))
        }
        other => ToolResult::failed(3, format!("No help topic for '{other}'\n")),
    }
}

const HELP: &str = "NAME:\n   crictl - client for CRI\n\nUSAGE:\n   crictl [global options] command \
    [command options] [arguments...]\n\nCOMMANDS:\n   exec     Run a command in a running \
    container\n   images   List images\n   inspect  Display the status of one or more containers\n   \
    logs     Fetch the logs of a container\n   pods     List pods\n   ps       List containers\n   \
    stop     Stop one or more running containers\n   version  Display runtime version \
    information\n";

/// Returns a failure with an error line in crictl's log format.
pub fn error_result(text: &str, now: Time) -> ToolResult {
    let time = Timestamp::at(now);
    let text = Value::from(text).to_json();
    ToolResult::failed(1, format!("time=\"{time}\" level=error msg={text}\n"))
}

fn container_not_found(id: &str, now: Time) -> ToolResult {
    let error = format!(
        "get the status of containers: get container status: rpc error: code = NotFound desc = an \
         error occurred when try to find container {}: not found",
        quote(id)
    );
    error_result(&error, now)
}

/// Truncates an ID for display.
pub fn short_id(id: impl ToString) -> String {
    id.to_string().chars().take(SHORT_ID_LEN).collect()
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
fn matches_pattern(text: &str, pattern: &str) -> bool {
    pattern.is_empty() || Regex::new(pattern, true, false).is_some_and(|regex| regex.is_match(text))
}

/// Returns the time shown as CREATED and used for sorting: the container's start, or else the
/// pod's.
fn created_at(record: &Seen<'_>, run: &Container) -> Time {
    run.times().map_or(record.since(), |(started, _)| started)
}

/// Strips everything up to `sha256:` from an image reference.
pub fn digest(image: &str) -> &str {
    image.rsplit_once("sha256:").map_or(image, |(_, digest)| digest)
}

fn ps(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> ToolResult {
    let is_all = args.has("a|all");
    let wanted = args.value("state|s").map(str::to_ascii_lowercase);
    let id = args.operands.first().copied().unwrap_or_default();
    let name = args.value("name").unwrap_or_default();
    let pod = args.value("pod|p").unwrap_or_default();
    let mut found: Vec<(Seen<'_>, &Container)> = kubelet
        .containers_called(id)
        .filter(|(record, run)| {
            let is_state = match &wanted {
                Some(wanted) => state(run).eq_ignore_ascii_case(wanted),
                None => is_all || run.is_running(),
            };
            let of_pod =
                record.sandbox().is_some_and(|sandbox| sandbox.id.to_string().starts_with(pod));
            is_state && matches_pattern(&run.name, name) && (pod.is_empty() || of_pod)
        })
        .collect();
    found.shared_sort_by_key(|(record, run)| {
        std::cmp::Reverse((created_at(record, run), run.attempt))
    });
    let last = args.value("last|n").and_then(|count| count.parse().ok());
    let last = if args.has("l|latest") { Some(1) } else { last };
    found.truncate(last.unwrap_or(usize::MAX));
    if args.has("q|quiet") {
        return ToolResult::stdout(
            found.iter().map(|(_, run)| format!("{}\n", run.id)).collect::<String>(),
        );
    }
    let header =
        ["CONTAINER", "IMAGE", "CREATED", "STATE", "NAME", "ATTEMPT", "POD ID", "POD", "NAMESPACE"];
    let row = |(record, run): &(Seen<'_>, &Container)| {
        vec![
            if args.has("no-trunc") { run.id.to_string() } else { short_id(run.id) },
            short_id(digest(&run.image.id)),
            ago(now.since(created_at(record, run))),
            state(run).to_owned(),
            run.name.to_string(),
            run.attempt.to_string(),
            record.sandbox().map(|sandbox| short_id(sandbox.id)).unwrap_or_default(),
            record.key().name().to_owned(),
            record.key().namespace().to_owned(),
        ]
    };
    let rows: Vec<_> =
        [header.map(str::to_owned).to_vec()].into_iter().chain(found.iter().map(row)).collect();
    ToolResult::stdout(table(&rows))
}

fn pods(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> ToolResult {
    let name = args.value("name").unwrap_or_default();
    let namespace = args.value("namespace");
    let label = args.value("label").and_then(|label| label.split_once('='));
    let mut found: Vec<Seen<'_>> = kubelet
        .seen()
        .filter(|record| {
            let labels = &record.pod().meta().labels;
            record.sandbox().is_some()
                && matches_pattern(record.key().name(), name)
                && namespace.is_none_or(|wanted| record.key().namespace() == wanted)
                && label.is_none_or(|(key, value)| labels.get(key).is_some_and(|it| it == value))
        })
        .collect();
    found.shared_sort_by_key(|record| std::cmp::Reverse(record.since()));
    let id = |record: &Seen<'_>| record.sandbox().map(|it| it.id.to_string()).unwrap_or_default();
    if args.has("q|quiet") {
        return ToolResult::stdout(
            found.iter().map(|record| id(record) + "\n").collect::<String>(),
        );
    }
    let header = ["POD ID", "CREATED", "STATE", "NAME", "NAMESPACE", "ATTEMPT", "RUNTIME"];
    let row = |record: &Seen<'_>| {
        let sandbox = record.sandbox();
        let state = if sandbox.is_some_and(|it| it.ready) { "Ready" } else { "NotReady" };
        vec![
            short_id(id(record)),
            ago(now.since(record.since())),
            state.to_owned(),
            record.key().name().to_owned(),
            record.key().namespace().to_owned(),
            sandbox.map_or(0, |it| it.attempt).to_string(),
            "(default)".to_owned(),
        ]
    };
    let rows: Vec<_> =
        [header.map(str::to_owned).to_vec()].into_iter().chain(found.iter().map(row)).collect();
    ToolResult::stdout(table(&rows))
}

fn images(args: &Args<'_>, kubelet: &Kubelet) -> ToolResult {
    let wanted = args.operands.first().copied().unwrap_or_default();
    let all = kubelet.runtime().images.list();
    let found: Vec<_> =
        all.iter().filter(|image| image.names.iter().any(|it| it.contains(wanted))).collect();
    let id = |names: &[orrery_api::Str]| {
        names.first().map(|it| digest(it).to_owned()).unwrap_or_default()
    };
    if args.has("q|quiet") {
        let ids = found.iter().map(|image| format!("sha256:{}\n", id(&image.names)));
        return ToolResult::stdout(ids.collect::<String>());
    }
    let header = ["IMAGE", "TAG", "IMAGE ID", "SIZE"];
    let mut rows: Vec<Vec<String>> = found
        .iter()
        .map(|image| {
            let name = image.names.last().map_or("", |name| name.as_str());
            let (name, tag) = name.rsplit_once(':').unwrap_or((name, "latest"));
            let bytes = u64::try_from(image.size_bytes).unwrap_or_default();
            vec![name.to_owned(), tag.to_owned(), short_id(id(&image.names)), size(bytes)]
        })
        .collect();
    rows.shared_sort();
    rows.insert(0, header.map(str::to_owned).to_vec());
    ToolResult::stdout(table(&rows))
}

/// Runs `crictl info`, which reports the RuntimeReady and NetworkReady conditions.
fn info(ctx: &MachineContext<'_>) -> ToolResult {
    let problem = ctx.kubelet.and_then(|kubelet| kubelet.runtime().not_ready_reason(ctx.now));
    let condition = |kind: &str, problem: Option<(&str, &str)>| {
        let (reason, message) = problem.unwrap_or_default();
        Value::map([
            ("message", message.into()),
            ("reason", reason.into()),
            ("status", problem.is_none().into()),
            ("type", kind.into()),
        ])
    };
    let error = "Network plugin returns error: cni plugin not initialized";
    let network = problem.map(|_| ("NetworkPluginNotReady", error));
    let conditions = vec![condition("RuntimeReady", None), condition("NetworkReady", network)];
    let status = Value::map([("conditions", conditions.into())]);
    ToolResult::stdout(Value::map([("status", status)]).to_json_pretty_from(&[]) + "\n")
}

fn logs(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> ToolResult {
    let positional = &args.operands;
    let Some(id) = positional.first() else {
        return error_result("ID cannot be empty", now);
    };
    let Some((record, run)) = kubelet.containers_called(id).next() else {
        let error = format!(
            "rpc error: code = NotFound desc = an error occurred when try to find container {}: not \
             found",
            quote(id)
        );
        return error_result(&error, now);
    };
    let lines = kubelet.lines_of(record.uid(), run, now);
    let tail = args.value("tail").and_then(|count| count.parse::<usize>().ok());
    let from = lines.len().saturating_sub(tail.unwrap_or(lines.len()));
    let stream = |is_error| {
        if is_error { orrery_programs::Stream::Err } else { orrery_programs::Stream::Out }
    };
    let output = lines[from..].iter().map(|line| (stream(line.is_error), line.text.clone()));
    ToolResult { output: output.collect(), ..ToolResult::default() }
}

fn inspect(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> ToolResult {
    let positional = &args.operands;
    let mut text = String::new();
    for id in positional {
        let Some((record, run)) = kubelet.containers_called(id).next() else {
            return container_not_found(id, now);
        };
        text += &status(&record, run).to_json_pretty();
        text += "\n";
    }
    ToolResult::stdout(text)
}

/// Returns the simulated subset of the `crictl inspect` output for a container.
fn status(record: &Seen<'_>, run: &Container) -> Value {
    let (key, times) = (record.key(), run.times());
    let time = |at: Option<Time>| {
        Value::from(
            at.map_or("0001-01-01T00:00:00Z".to_owned(), |at| Timestamp::at(at).to_string()),
        )
    };
    let labels = Value::map([
        ("io.kubernetes.container.name", run.name.clone().into()),
        ("io.kubernetes.pod.name", key.name().into()),
        ("io.kubernetes.pod.namespace", key.namespace().into()),
        ("io.kubernetes.pod.uid", record.uid_text().into()),
    ]);
    let dir = format!("{}_{}_{}", key.namespace(), key.name(), record.uid_text());
    let exited = run.exited();
    let status = Value::map([
        ("createdAt", time(times.map(|(started, _)| started))),
        ("exitCode", exited.map_or(0, |exit| i64::from(exit.code)).into()),
        ("finishedAt", time(times.and_then(|(_, ended)| ended))),
        ("id", run.id.to_string().into()),
        ("image", Value::map([("image", run.image.name.clone().into())])),
        ("imageRef", format!("sha256:{}", digest(&run.image.id)).into()),
        ("labels", labels),
        ("logPath", format!("/var/log/pods/{dir}/{}/{}.log", run.name, run.attempt).into()),
        ("message", run.note.message.clone().into()),
        (
            "metadata",
            Value::map([
                ("attempt", i64::from(run.attempt).into()),
                ("name", run.name.clone().into()),
            ]),
        ),
        ("reason", exited.map_or("", |exit| exit.reason()).into()),
        ("startedAt", time(times.map(|(started, _)| started))),
        ("state", format!("CONTAINER_{}", state(run).to_ascii_uppercase()).into()),
    ]);
    Value::map([("status", status)])
}

fn exec(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> ToolResult {
    let positional = &args.operands;
    let Some((id, command)) = positional.split_first().filter(|(_, command)| !command.is_empty())
    else {
        return error_result("crictl exec needs a container and a command", now);
    };
    let found = kubelet.containers_called(id).find(|(_, run)| run.is_running());
    let Some((record, run)) = found else {
        let error = format!(
            "execing command in container {id}: rpc error: code = NotFound desc = failed to find \
             container {} in store: not found",
            quote(id)
        );
        return error_result(&error, now);
    };
    let command = command.iter().map(|arg| (*arg).into()).collect();
    ToolResult::with_effect(Effect::Exec(record.uid(), run.name.clone(), command))
}

fn stop(args: &Args<'_>, kubelet: &Kubelet, now: Time) -> ToolResult {
    let mut result = ToolResult::default();
    for id in &args.operands {
        let Some((record, run)) = kubelet.containers_called(id).next() else {
            return container_not_found(id, now);
        };
        result.output.push((orrery_programs::Stream::Out, format!("{}\n", run.id)));
        if run.is_running() {
            result.effects.push(Effect::StopContainer(record.uid(), run.name.clone()));
        }
    }
    result
}

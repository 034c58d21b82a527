//! `crictl`: the container runtime's view of a node, independent of the API server.
//!
//! Models cri-tools v1.36 with containerd. It works whenever containerd runs, even without a
//! kubelet or API server.

use super::text::{ago, size, table};
use super::{Effect, MachineContext, ToolResult, crictl_extra};
use crate::runtime;
use orrery_api::{MicroTime, Timestamp, Value, parse_duration, parse_rfc3339, quote};
use orrery_kubelet::cri::{self, Container};
use orrery_kubelet::{Kubelet, Seen};
use orrery_manifest as manifest;
use orrery_sim::support::{Support, Table};
use orrery_sim::{SharedSort, Time};
use orrery_userland::Stream;
use orrery_userland::getopt::{Args, FlagError, Flags, Style};
use orrery_userland::regex::Regex;

/// The length of truncated IDs in tables.
const SHORT_ID_LEN: usize = 13;

const SUPPORT: &str = include_str!("crictl.support");

/// Parses the flags of `program`, which is `crictl` or one of its commands.
fn parse<'a>(program: &str, args: &[&'a str]) -> Result<Args<'a>, FlagError> {
    let tables = [Table::of(SUPPORT, program)];
    let flags = Flags::new(program, &tables, Style::Pflag);
    Flags { stops_at_operand: matches!(program, "crictl" | "crictl exec"), ..flags }.parse(args)
}

/// Runs `crictl COMMAND`.
pub(super) fn crictl(args: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, ToolResult> {
    let global = parse("crictl", args)?;
    let (typed, rest) = match global.operands.split_first() {
        _ if global.has("v") => return Ok(ToolResult::stdout("crictl version v1.36.0\n")),
        Some(split) if !global.has("h") && *split.0 != "help" => split,
        _ => return Ok(ToolResult::stdout(HELP)),
    };
    let command = match Table::of(SUPPORT, "crictl commands").get(typed) {
        None => return Err(ToolResult::failed(3, format!("No help topic for '{typed}'\n"))),
        Some(entry) if entry.support == Support::Honored => entry.name(),
        Some(_) => return Err(ToolResult::not_simulated(&format!("crictl {typed}"))),
    };
    let args = parse(&format!("crictl {command}"), rest)?;
    if let Some(format) =
        args.value("o").filter(|it| !matches!(*it, "json" | "yaml" | "go-template"))
    {
        return Err(ToolResult::not_simulated(&format!("crictl {command}: -o {format}")));
    }
    let engine = ctx.info.runtime;
    let config = manifest::read(&ctx.read("/etc/crictl.yaml").unwrap_or_default()).0;
    let configured = config.first().map_or("", |it| it.value.at("runtime-endpoint").text());
    let mut endpoints =
        [global.value("r").unwrap_or(configured)].into_iter().chain(global.value("i"));
    let is_wrong =
        |socket: &&str| !socket.is_empty() && socket.trim_start_matches("/var") != engine.socket();
    let wrong = endpoints.find_map(|it| Some(it.trim_start_matches("unix://")).filter(is_wrong));
    if let Some(error) = wrong.map(runtime::dial_error).or_else(|| ctx.cri_error(engine.socket())) {
        return Err(error_result(&error, ctx.now));
    }
    let Some(kubelet) = ctx.kubelet else { return Ok(ToolResult::default()) };
    Ok(match command {
        "ps" => ps(&args, kubelet, ctx),
        "info" => print(&args, &[info(ctx)], ctx),
        "pods" => pods(&args, kubelet, ctx.now),
        "images" => images(&args, kubelet),
        "logs" => logs(&args, kubelet, ctx)?,
        "inspect" => inspect(&args, kubelet, ctx)?,
        "exec" => exec(&args, kubelet, ctx.now),
        "stop" => stop(&args, kubelet, ctx)?,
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
        "inspecti" => crictl_extra::inspect_image(&args, kubelet, ctx),
        "inspectp" => crictl_extra::sandbox(&args, kubelet, ctx),
        "rm" => crictl_extra::remove(&args, kubelet, ctx)?,
        "rmi" => crictl_extra::remove_images(&args, kubelet, ctx.now)?,
        _ => crictl_extra::stats(&args, kubelet, ctx.now),
    })
}

/// Prints objects in the format of `--output`.
pub(super) fn print(args: &Args<'_>, objects: &[Value], ctx: &MachineContext<'_>) -> ToolResult {
    let template = args.value("template").unwrap_or_default();
    let text = |it: &Value| match args.value("o") {
        Some("yaml") => Some(manifest::to_yaml(it)),
        Some("go-template") => Some((ctx.render_template)(template, it)? + "\n"),
        _ => Some(it.to_json_pretty_from(&[]) + "\n"),
    };
    match objects.iter().map(text).collect::<Option<String>>() {
        Some(text) => ToolResult::stdout(text),
        // The real crictl has more fields and more functions, so the template may be right.
        None => ToolResult::not_simulated("crictl: a field or a function of this --template"),
    }
}

/// Returns the containers whose ID starts with `id`, except the removed ones.
pub(super) fn containers<'a>(
    id: &'a str,
    kubelet: &'a Kubelet,
    ctx: &MachineContext<'_>,
) -> Vec<(Seen<'a>, &'a Container)> {
    let exists =
        |run: &Container| run.is_running() || !ctx.removed_containers.contains(&run.id.to_string());
    kubelet.containers_called(id).filter(|(_, run)| exists(run)).collect()
}

/// Returns whether `labels` has every `--label`.
fn has_labels(args: &Args<'_>, labels: &Value) -> bool {
    let mut wanted = args.values("label").into_iter().filter_map(|it| it.split_once('='));
    wanted.all(|(key, value)| labels.at(key).as_str().is_some_and(|it| it == value))
}

/// Returns the labels that the kubelet puts on a pod's sandbox and containers.
pub(super) fn pod_labels(record: &Seen<'_>) -> Value {
    Value::map([
        ("io.kubernetes.pod.name", record.key().name().into()),
        ("io.kubernetes.pod.namespace", record.key().namespace().into()),
        ("io.kubernetes.pod.uid", record.uid_text().into()),
    ])
}

fn container_labels(record: &Seen<'_>, run: &Container) -> Value {
    let mut labels = pod_labels(record);
    *labels.entry("io.kubernetes.container.name") = run.name.clone().into();
    labels
}

/// Returns the number of rows that `--latest` and `--last` leave, if either is given.
fn row_limit(args: &Args<'_>) -> Option<usize> {
    if args.has("l") { Some(1) } else { args.value("n")?.parse().ok() }
}

const HELP: &str = "NAME:\n   crictl - client for CRI\n\nUSAGE:\n   crictl [global options] command \
    [command options] [arguments...]\n\nCOMMANDS:\n   exec     Run a command in a running \
    container\n   images   List images\n   inspect  Display the status of one or more containers\n   \
    logs     Fetch the logs of a container\n   pods     List pods\n   ps       List containers\n   \
    stop     Stop one or more running containers\n   version  Display runtime version \
    information\n";

/// Returns a failure with an error line in crictl's log format.
pub(super) fn error_result(text: &str, now: Time) -> ToolResult {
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
pub(super) fn short_id(id: impl ToString) -> String {
    id.to_string().chars().take(SHORT_ID_LEN).collect()
}

/// Returns the CRI state name of a container.
pub(super) fn state(run: &Container) -> &'static str {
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
pub(super) fn digest(image: &str) -> &str {
    image.rsplit_once("sha256:").map_or(image, |(_, digest)| digest)
}

/// Splits the name of a stored image into the repository and the tag, as tables show them.
pub(super) fn repository_and_tag(name: &str) -> (&str, &str) {
    match name.split_once('@') {
        Some((repository, _)) => (repository, "<none>"),
        None => name.rsplit_once(':').unwrap_or((name, "latest")),
    }
}

fn ps(args: &Args<'_>, kubelet: &Kubelet, ctx: &MachineContext<'_>) -> ToolResult {
    let now = ctx.now;
    let flag = |name| args.value(name).unwrap_or_default();
    let is_all = args.has("a") || row_limit(args).is_some();
    let image = super::containers::resolve_image(flag("image")).map(|(name, _)| name);
    let mut found = containers(flag("id"), kubelet, ctx);
    found.retain(|(record, run)| {
        let pod = record.sandbox().map(|sandbox| sandbox.id.to_string()).unwrap_or_default();
        args.value("s").map_or(is_all || run.is_running(), |it| state(run).eq_ignore_ascii_case(it))
            && matches_pattern(&run.name, flag("name"))
            && matches_pattern(record.key().namespace(), flag("namespace"))
            && pod.starts_with(flag("p"))
            && (digest(&run.image.id).starts_with(digest(flag("image")))
                || image.as_ref() == Ok(&run.image.name))
            && has_labels(args, &container_labels(record, run))
    });
    found.shared_sort_by_key(|(record, run)| {
        std::cmp::Reverse((created_at(record, run), run.attempt))
    });
    found.truncate(row_limit(args).unwrap_or(usize::MAX));
    if args.has("q") {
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
    let flag = |name| args.value(name).unwrap_or_default();
    let mut found: Vec<Seen<'_>> = kubelet.seen().collect();
    found.retain(|record| {
        let Some(sandbox) = record.sandbox() else { return false };
        let mut labels = pod_labels(record);
        for (key, value) in record.pod().meta().labels.iter() {
            *labels.entry(key) = value.clone().into();
        }
        args.value("s").is_none_or(|state| state.eq_ignore_ascii_case("ready") == sandbox.ready)
            && sandbox.id.to_string().starts_with(flag("id"))
            && matches_pattern(record.key().name(), flag("name"))
            && matches_pattern(record.key().namespace(), flag("namespace"))
            && has_labels(args, &labels)
    });
    found.shared_sort_by_key(|record| std::cmp::Reverse(record.since()));
    found.truncate(row_limit(args).unwrap_or(usize::MAX));
    let id = |record: &Seen<'_>| record.sandbox().map(|it| it.id.to_string()).unwrap_or_default();
    if args.has("q") {
        return ToolResult::stdout(
            found.iter().map(|record| id(record) + "\n").collect::<String>(),
        );
    }
    let header = ["POD ID", "CREATED", "STATE", "NAME", "NAMESPACE", "ATTEMPT", "RUNTIME"];
    let row = |record: &Seen<'_>| {
        let sandbox = record.sandbox();
        let state = if sandbox.is_some_and(|it| it.ready) { "Ready" } else { "NotReady" };
        vec![
            if args.has("no-trunc") { id(record) } else { short_id(id(record)) },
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
    if args.has("q") {
        let ids = found.iter().map(|image| format!("sha256:{}\n", id(&image.names)));
        return ToolResult::stdout(ids.collect::<String>());
    }
    let header = ["IMAGE", "TAG", "IMAGE ID", "SIZE"];
    let mut rows: Vec<Vec<String>> = found
        .iter()
        .map(|image| {
            let name = image.names.last().map_or("", |name| name.as_str());
            let (name, tag) = repository_and_tag(name);
            let bytes = u64::try_from(image.size_bytes).unwrap_or_default();
            let id = id(&image.names);
            let id = if args.has("no-trunc") { format!("sha256:{id}") } else { short_id(id) };
            vec![name.to_owned(), tag.to_owned(), id, size(bytes)]
        })
        .collect();
    rows.shared_sort();
    rows.insert(0, header.map(str::to_owned).to_vec());
    ToolResult::stdout(table(&rows))
}

/// Runs `crictl info`, which reports the RuntimeReady and NetworkReady conditions.
fn info(ctx: &MachineContext<'_>) -> Value {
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
    Value::map([("status", status)])
}

fn logs(
    args: &Args<'_>,
    kubelet: &Kubelet,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, ToolResult> {
    let failed = |text: &str| error_result(text, ctx.now);
    let id = args.operands.first().ok_or_else(|| failed("ID cannot be empty"))?;
    let &(record, mut run) = containers(id, kubelet, ctx).first().ok_or_else(|| {
        failed(&format!(
            "rpc error: code = NotFound desc = an error occurred when try to find container {}: not \
             found",
            quote(id)
        ))
    })?;
    if args.has("p") {
        let name = &run.name;
        let attempt = run.attempt;
        let previous = record.containers().find(|it| it.name == *name && it.attempt + 1 == attempt);
        run = previous
            .ok_or_else(|| failed(&format!("previous terminated container {name} not found")))?;
    }
    let mut lines = kubelet.lines_of(record.uid(), run, ctx.now);
    let tail = args.value("tail").and_then(|count| count.parse::<usize>().ok());
    lines.drain(..lines.len().saturating_sub(tail.unwrap_or(usize::MAX)));
    if let Some(since) = args.value("since") {
        match (parse_duration(since), parse_rfc3339(since)) {
            (Ok(age), _) => lines.retain(|line| ctx.now.since(line.time) <= age),
            (_, Some(micros)) => lines.retain(|line| line.time.as_micros() as i64 >= micros),
            (Err(error), None) => return Err(failed(&error)),
        }
    }
    let output = lines.into_iter().map(|line| {
        let time =
            if args.has("t") { format!("{} ", MicroTime::at(line.time)) } else { String::new() };
        (if line.is_error { Stream::Err } else { Stream::Out }, (time + &line.text).into())
    });
    Ok(ToolResult { output: output.collect(), ..ToolResult::default() })
}

/// Returns the containers that the operands name.
pub(super) fn named<'a>(
    args: &Args<'a>,
    kubelet: &'a Kubelet,
    ctx: &MachineContext<'_>,
) -> Result<Vec<(Seen<'a>, &'a Container)>, ToolResult> {
    if args.operands.is_empty() {
        return Err(error_result("ID cannot be empty", ctx.now));
    }
    let find = |id: &&'a str| {
        containers(id, kubelet, ctx)
            .first()
            .copied()
            .ok_or_else(|| container_not_found(id, ctx.now))
    };
    args.operands.iter().map(find).collect()
}

fn inspect(
    args: &Args<'_>,
    kubelet: &Kubelet,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, ToolResult> {
    let found = named(args, kubelet, ctx)?;
    let objects: Vec<Value> = found.iter().map(|(record, run)| status(record, run)).collect();
    Ok(print(args, &objects, ctx))
}

/// Returns the simulated subset of the `crictl inspect` output for a container.
fn status(record: &Seen<'_>, run: &Container) -> Value {
    let key = record.key();
    let times = run.times();
    let time = |at: Option<Time>| {
        Value::from(
            at.map_or("0001-01-01T00:00:00Z".to_owned(), |at| Timestamp::at(at).to_string()),
        )
    };
    let dir = format!("{}_{}_{}", key.namespace(), key.name(), record.uid_text());
    let exited = run.exited();
    let status = Value::map([
        ("createdAt", time(times.map(|(started, _)| started))),
        ("exitCode", exited.map_or(0, |exit| i64::from(exit.code)).into()),
        ("finishedAt", time(times.and_then(|(_, ended)| ended))),
        ("id", run.id.to_string().into()),
        ("image", Value::map([("image", run.image.name.clone().into())])),
        ("imageRef", format!("sha256:{}", digest(&run.image.id)).into()),
        ("labels", container_labels(record, run)),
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
    let started = times.filter(|_| run.is_running()).map(|(started, _)| started);
    let pid = started.map_or(0, |at| cri::pid(&run.id.to_string(), at));
    let command = super::processes::argv(record, run).into_iter().map(Value::Str).collect();
    let info = Value::map([
        ("pid", i64::from(pid).into()),
        ("runtimeSpec", Value::map([("process", Value::map([("args", command)]))])),
        ("runtimeType", "io.containerd.runc.v2".into()),
        ("sandboxID", record.sandbox().map(|it| it.id.to_string()).unwrap_or_default().into()),
    ]);
    Value::map([("info", info), ("status", status)])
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

fn stop(
    args: &Args<'_>,
    kubelet: &Kubelet,
    ctx: &MachineContext<'_>,
) -> Result<ToolResult, ToolResult> {
    let mut result = ToolResult::default();
    for (record, run) in named(args, kubelet, ctx)? {
        result.output.push((Stream::Out, format!("{}\n", run.id).into()));
        if run.is_running() {
            result.effects.push(Effect::StopContainer(record.uid(), run.name.clone()));
        }
    }
    Ok(result)
}

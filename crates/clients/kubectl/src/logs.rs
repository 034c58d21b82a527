//! `kubectl logs`: prints or follows container logs. Models kubectl/pkg/cmd/logs/logs.go and
//! kubectl/pkg/polymorphichelpers/logsforobject.go.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::options;
use super::pod_choice;
use super::resources;
use super::step::{CommandEnv, Ctx, Flow, InboundEvent, Next};
use super::task::Task;
use orrery_api::labels::Selector;
use orrery_api::rpc::Selection;
use orrery_api::{Connect, Key, LogOptions, Resource, Timestamp, Value, parse_rfc3339, quote};
use orrery_sim::{Duration, wrap};

pub const LOGS: Subcommand = Subcommand {
    path: "logs",
    usage: "[-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]",
    about: "Print the logs of a container",
    flags: &[
        options::SELECTOR,
        &[
            Flag::switch("all-containers", "Show the logs of all containers."),
            Flag::switch("all-pods", "Show the logs of all pods."),
            Flag::text("container", "The container name.").short('c'),
            Flag::switch("follow", "Stream new log lines.").short('f'),
            Flag::switch("ignore-errors", "Continue after an error."),
            Flag::switch("insecure-skip-tls-verify-backend", "Trust every kubelet."),
            Flag::int("limit-bytes", "0", "The maximum number of bytes to print."),
            Flag::int("max-log-requests", "5", "The maximum number of logs to follow at once."),
            Flag::text("pod-running-timeout", "How long to wait for a pod.")
                .kind(FlagKind::Duration)
                .default("20s"),
            Flag::switch("prefix", "Prefix each line with its pod and container."),
            Flag::switch("previous", "Show the previous container's logs.").short('p'),
            Flag::text("since", "The maximum age of lines.").kind(FlagKind::Duration).default("0s"),
            Flag::text("since-time", "Only lines after this RFC 3339 time."),
            Flag::int("tail", "-1", "The number of most recent lines to show."),
            Flag::switch("timestamps", "Begin each line with its time."),
        ],
    ],
    required: &[],
    start: logs,
};

/// The state of a running `kubectl logs`.
#[derive(Clone, Debug)]
pub struct Logs {
    /// `--pod-running-timeout`.
    pod_wait: orrery_sim::Duration,
    /// The target: `Ok` for a named object, `Err` for a pod label selector.
    target: Result<(Resource, Key), Selector>,
    options: LogOptions,
    all_containers: bool,
    all_pods: bool,
    prefix: bool,
    ignore_errors: bool,
    requests_max: i64,
    /// The containers to read; `None` before the first step.
    sources: Option<Vec<LogSource>>,
    /// The number of log streams opened so far; `ended` counts those that have finished.
    opened: usize,
    ended: usize,
}

/// A container whose log is printed.
#[derive(Clone, Debug)]
struct LogSource {
    pod: Key,
    container: String,
}

fn logs(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    const USAGE: &str = "expected 'logs [-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]'.\nPOD or \
                         TYPE/NAME is a required argument for the logs command";
    let flags = &invocation.flags;
    let selector = flags.text("selector");
    let (name, container) = match &invocation.args[..] {
        [] if !selector.is_empty() => ("", flags.text("container")),
        [_] if !selector.is_empty() => {
            return Err(invocation.usage("only a selector (-l) or a POD name is allowed"));
        }
        [name] => (name.as_str(), flags.text("container")),
        [name, container] => (name.as_str(), container.as_str()),
        _ => return Err(invocation.usage(USAGE)),
    };
    let selection = match name {
        "" if selector.is_empty() => return Err(Error::plain(resources::NO_RESOURCES_MESSAGE)),
        "" => Err(Selector::parse(selector).map_err(|error| Error::plain(error.to_string()))?),
        name => Ok(target(name, env)?),
    };
    let options = options_of(invocation, container)?;
    let all_pods = flags.is_on("all-pods");
    Ok(Task::from(Logs {
        pod_wait: invocation.flags.duration("pod-running-timeout"),
        target: selection,
        options,
        all_containers: flags.is_on("all-containers"),
        all_pods,
        prefix: flags.is_on("prefix") || all_pods,
        ignore_errors: flags.is_on("ignore-errors"),
        requests_max: flags.int("max-log-requests"),
        sources: None,
        opened: 0,
        ended: 0,
    }))
}

/// Builds the log options from the flags. Models ToLogOptions and Validate.
fn options_of(invocation: &Invocation, container: &str) -> Result<LogOptions, Error> {
    /// The default `--tail` when a selector is used.
    const SELECTOR_TAIL: i64 = 10;
    let flags = &invocation.flags;
    let since = flags.duration("since");
    let tail = flags.int("tail");
    let tail_lines = match tail {
        -1 if !flags.text("selector").is_empty() && !flags.is_given("tail") => Some(SELECTOR_TAIL),
        -1 => None,
        tail => Some(tail),
    };
    let since_text = flags.text("since-time");
    let since_time = match since_text {
        "" => None,
        since_text => {
            Some(parse_rfc3339(since_text).map(|micros| Timestamp(micros.div_euclid(1_000_000))))
                .map(|time| {
                    let layout = quote("2006-01-02T15:04:05Z07:00");
                    let quoted = quote(since_text);
                    let text = format!("parsing time {quoted} as {layout}: cannot parse it");
                    time.ok_or_else(|| Error::plain(text))
                })
                .transpose()?
        }
    };
    let fail = |text: String| Err(Error::plain(text));
    if !since_text.is_empty() && !since.is_zero() {
        return fail("at most one of `sinceTime` or `sinceSeconds` may be specified".to_owned());
    }
    if flags.is_on("all-containers") && !container.is_empty() {
        return fail(format!(
            "--all-containers=true should not be specified with container name {container}"
        ));
    }
    if flags.is_given("container") && invocation.args.len() == 2 {
        return fail("only one of -c or an inline [CONTAINER] arg is allowed".to_owned());
    }
    let limit = flags.int("limit-bytes");
    if limit < 0 {
        return fail("--limit-bytes must be greater than 0".to_owned());
    }
    if tail_lines.is_some_and(|tail| tail < -1) {
        return fail("--tail must be greater than or equal to -1".to_owned());
    }
    // `--since` is rounded to the nearest second.
    let secs = (since + Duration::from_millis(500)).as_secs() as i64;
    Ok(LogOptions {
        container: container.into(),
        follow: flags.is_on("follow"),
        previous: flags.is_on("previous"),
        since_seconds: (!since.is_zero()).then_some(secs),
        since_time,
        timestamps: flags.is_on("timestamps"),
        tail_lines,
        limit_bytes: (limit != 0).then_some(limit),
    })
}

/// Resolves `TYPE/NAME`; a name without a type is a pod.
pub fn target(name: &str, env: &CommandEnv) -> Result<(Resource, Key), Error> {
    let (resource, name) = match name.split_once('/') {
        Some((kind, name)) => (resources::resource(kind)?, name),
        None => (Resource::PODS, name),
    };
    Ok((resource, Key::new(&env.globals.namespace, name)))
}

impl Logs {
    /// Finds the containers, then prints their logs in turn or follows them all at once.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(sources) = &self.sources else {
            let sources = self.find(ctx)?;
            let count = sources.len();
            if self.options.follow && count > 1 && count as i64 > self.requests_max {
                return Err(Error::plain(format!(
                    "you are attempting to follow {count} log streams, but maximum allowed \
                     concurrency is {}, use --max-log-requests to increase the limit",
                    self.requests_max
                ))
                .into());
            }
            self.sources = Some(sources);
            return Ok(Next::Again);
        };
        if let Some(source) = sources.get(self.opened) {
            let options =
                LogOptions { container: source.container.as_str().into(), ..self.options.clone() };
            match ctx.connect(&source.pod, Connect::Log(options))? {
                Ok(response) => {
                    self.print(ctx, self.opened, &response.body);
                    self.ended += usize::from(!response.streams);
                }
                Err(error) if self.ignore_errors => {
                    ctx.println(format!("error: {}", error.message().as_str()));
                    self.ended += 1;
                }
                Err(error) => return Err(error.into()),
            }
            self.opened += 1;
            return Ok(Next::Again);
        }
        if self.ended >= sources.len() {
            return Ok(Next::Exit(0));
        }
        match ctx.events(None)? {
            InboundEvent::Text(number, text) => self.print(ctx, number as usize, &text),
            InboundEvent::StreamEnded => self.ended += 1,
            InboundEvent::Closed => return Err(Error::plain("unexpected EOF").into()),
            InboundEvent::Events(_) | InboundEvent::TimedOut => {}
        }
        Ok(Next::Again)
    }

    fn print(&self, ctx: &mut Ctx<'_>, number: usize, text: &str) {
        let source = self.sources.iter().flatten().nth(number).filter(|_| self.prefix);
        let Some(LogSource { pod, container }) = source else { return ctx.print(text) };
        for line in text.split_inclusive('\n') {
            ctx.print(format!("[pod/{}/{container}] {line}", pod.name()));
        }
    }

    /// Resolves the target to containers. Models logsForObjectWithClient.
    fn find(&self, ctx: &mut Ctx<'_>) -> Flow<Vec<LogSource>> {
        let pods = match &self.target {
            Ok((resource, key)) => {
                let object =
                    ctx.get(*resource, key)?.map_err(|error| not_found_error(error, key))?;
                let mut pods = match *resource {
                    Resource::PODS => vec![object],
                    _ => pod_choice::for_logs(ctx, &object, self.pod_wait)?,
                };
                if pods.len() > 1 && !self.all_pods {
                    let count = pods.len();
                    let first = pods[0].name();
                    ctx.notify(format!("Found {count} pods, using pod/{first}"));
                    pods.truncate(1);
                }
                pods
            }
            Err(labels) => {
                let namespace = ctx.env().globals.namespace.clone();
                let everything = Selection::all(Resource::PODS);
                let labels = labels.clone();
                let (pods, _) = ctx.list(Selection { namespace, labels, ..everything })??;
                if pods.iter().next().is_none() {
                    let namespace = &ctx.env().globals.namespace;
                    ctx.notify(format!("No resources found in {namespace} namespace."));
                }
                pods.iter().cloned().collect()
            }
        };
        let mut sources = Vec::new();
        for pod in pods {
            let value = pod.to_value();
            if self.all_containers {
                for field in ["initContainers", "containers", "ephemeralContainers"] {
                    let all = value.at_path(&["spec", field]).items().iter();
                    let names = all.map(|container| container.at("name").text().to_owned());
                    let pod = pod.key();
                    sources
                        .extend(names.map(|container| LogSource { pod: pod.clone(), container }));
                }
                continue;
            }
            let quiet = self.all_pods;
            let name = select_container(ctx, &value, pod.name(), &self.options.container, quiet)?;
            sources.push(LogSource { pod: pod.key(), container: name });
        }
        Ok(sources)
    }
}

/// Rewrites a NotFound error the way `kubectl logs` prints it.
fn not_found_error(error: Error, key: &Key) -> Error {
    if !error.is_not_found() {
        return error;
    }
    let message = error.message();
    let namespace = quote(key.namespace());
    Error::plain(wrap!(message, "error from server (NotFound): {message} in namespace {namespace}"))
}

/// Returns the requested container's name; by default the one in the default-container annotation,
/// or else the first.
fn select_container(
    ctx: &mut Ctx<'_>,
    pod: &Value,
    pod_name: &str,
    requested: &str,
    quiet: bool,
) -> Result<String, Error> {
    const DEFAULT: &str = "kubectl.kubernetes.io/default-container";
    let names = |field: &str, suffix: &str| -> Vec<(String, String)> {
        let all = pod.at_path(&["spec", field]).items().iter();
        let one = |container: &Value| {
            let name = container.at("name").text();
            (name.to_owned(), format!("{name}{suffix}"))
        };
        all.map(one).collect()
    };
    let mut all = names("containers", "");
    all.extend(names("ephemeralContainers", " (ephem)"));
    all.extend(names("initContainers", " (init)"));
    let labels: Vec<&str> = all.iter().map(|(_, labels)| labels.as_str()).collect();
    let labels = labels.join(", ");
    let annotated = pod.at_path(&["metadata", "annotations", DEFAULT]).text();
    let exists = |name: &str| all.iter().any(|(candidate, _)| candidate == name);
    if requested.is_empty() && !annotated.is_empty() {
        if exists(annotated) {
            return Ok(annotated.to_owned());
        }
        let quoted = quote(annotated);
        ctx.notify(format!("Default container name {quoted} not found in pod {pod_name}"));
    }
    if requested.is_empty() {
        let first = all.first().map_or("", |(name, _)| name);
        if all.len() > 1 && !quiet {
            let first = quote(first);
            ctx.notify(format!("Defaulted container {first} out of: {labels}"));
        }
        return Ok(first.to_owned());
    }
    if !exists(requested) {
        let text =
            format!("container {requested} is not valid for pod {pod_name} out of: {labels}");
        return Err(Error::plain(text));
    }
    Ok(requested.to_owned())
}

/// Returns the container to exec into; fails if the pod has completed.
pub fn container(
    ctx: &mut Ctx<'_>,
    pod: &Value,
    key: &Key,
    requested: &str,
) -> Result<String, Error> {
    let phase = pod.at_path(&["status", "phase"]).text();
    if matches!(phase, "Succeeded" | "Failed") {
        return Err(Error::plain(format!(
            "cannot exec into a container in a completed pod; current phase is {phase}"
        )));
    }
    select_container(ctx, pod, key.name(), requested, false)
}

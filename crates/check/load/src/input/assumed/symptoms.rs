//! Finds the commands of a container that have failed in a start, or would fail later.

use std::time::Duration;

use super::script::Script;
use super::{Container, PROBES, Part};
use crate::driver::Driver;
use crate::input::{Input, Item};
use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Str, Timestamp, Value};
use orrery_app::references::containers;
use orrery_diagnosis::failure::{self, ProbeFailure, StartFailure};
use orrery_diagnosis::shell::{namespace_flag, word};
use orrery_images::assumed::is_addon;
use orrery_images::{Cause, Decline, Stated};
use orrery_lang::Lang;

/// The age in seconds from which a pod that is not ready counts as stuck.
const STUCK_AFTER: i64 = 60;
/// The longest wait for a hook or a probe that is tried out.
const EXEC_MAX: Duration = Duration::from_secs(20);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Symptom {
    /// It has exited with an error, hangs or does not serve.
    Fails,
    /// It has exited with 0, and should have gone on.
    Ends,
    /// The script is that of an exec probe, which fails.
    Probe,
}

pub(super) struct Failure {
    pub part: Part,
    pub script: Script,
    pub symptom: Symptom,
    /// The last line of its output.
    pub last_line: String,
    /// Whether Orrery has declined a part of it.
    pub has_met_limit: bool,
    /// The cause that its last message states.
    pub cause: Option<Cause>,
    /// The programs that the runtime or its shell has missed.
    pub missed_programs: Vec<Str>,
    /// Whether the runtime could not execute it at all.
    pub is_unexecutable: bool,
    /// Whether a probe finds nothing listening at its port.
    pub is_port_closed: bool,
}

impl Failure {
    /// Creates the failure of a command that has stated these causes, the last one with its error.
    fn new(part: Part, script: Script, symptom: Symptom, stated: &Stated) -> Self {
        let missed = stated.causes.iter().filter_map(|it| match it {
            Cause::UnknownProgram(name) => Some(name.clone()),
            _ => None,
        });
        Self {
            part,
            script,
            symptom,
            last_line: String::new(),
            has_met_limit: stated.has_declined,
            cause: stated.causes.last().cloned(),
            missed_programs: missed.collect(),
            is_unexecutable: false,
            is_port_closed: false,
        }
    }

    /// Returns the same failure, for a program that the runtime could not execute.
    fn unexecutable(mut self) -> Self {
        let program = Str::from(self.script.words().next().unwrap_or_default());
        self.missed_programs.push(program.clone());
        Self { cause: Some(Cause::UnknownProgram(program)), is_unexecutable: true, ..self }
    }

    /// Returns whether its error is about a file at a path or below it.
    pub(super) fn is_about_file_in(&self, directory: &str) -> bool {
        use Cause::{File, MissingScript, UnknownProgram};
        let Some(File(path, _) | MissingScript(path) | UnknownProgram(path)) = &self.cause else {
            return false;
        };
        let rest = path.strip_prefix(directory.trim_end_matches('/'));
        rest.is_some_and(|it| it.is_empty() || it.starts_with('/'))
    }
}

/// The log of one instance of a container.
struct Log {
    last_line: String,
    /// Whether it has started a program whose behavior is assumed.
    is_assumed: bool,
    stated: Stated,
    /// The cause of its last line.
    cause: Option<Cause>,
}

/// Returns a scheduled pod of a workload, and one that is not ready if there is any.
pub(super) fn worst_pod<'a>(driver: &'a Driver, workload: &'a Item) -> Option<&'a Object> {
    let is_own = |pod: &&Object| {
        pod.meta().controller().is_some_and(|owner| match owner.name.rsplit_once('-') {
            Some((name, _)) if owner.kind == "ReplicaSet" => name == workload.name(),
            _ => owner.name == workload.name(),
        })
    };
    let pods = driver.list(Resource::PODS, workload.namespace()).filter(is_own);
    pods.min_by_key(|it| it.get::<Pod>().map(|it| (it.spec.node_name.is_empty(), it.is_ready())))
}

/// A container in one of the pods of a start.
pub(super) struct Seen<'a> {
    pub container: Container<'a>,
    driver: &'a Driver,
    pod: &'a Object,
    status: Value,
}

/// Returns whether any container of a pod has restarted.
pub(super) fn has_restarted(pod: &Object) -> bool {
    pod.get::<Pod>().is_some_and(|pod| {
        let status = &pod.status;
        let mut all = status.init_container_statuses.iter().chain(status.container_statuses.iter());
        all.any(|it| it.restart_count > 0)
    })
}

impl<'a> Seen<'a> {
    /// Returns the containers of a workload that have a status in its worst pod.
    pub(super) fn all(input: &'a Input, item: &'a Item, driver: &'a Driver) -> Vec<Self> {
        let Some(pod) = worst_pod(driver, item) else { return Vec::new() };
        let value = pod.to_value();
        let seen = |spec| {
            let container = Container { input, item, spec };
            let lists = ["initContainerStatuses", "containerStatuses"];
            let mut statuses = lists.into_iter().flat_map(|it| value.at("status").at(it).items());
            let status = statuses.find(|it| it.at("name").text() == container.name())?.clone();
            Some(Self { container, driver, pod, status })
        };
        containers(item.pod_spec()).filter_map(seen).collect()
    }

    pub(super) fn failures(&self) -> Vec<Failure> {
        match self.post_start() {
            Some(failure) => vec![failure],
            None => self.program().into_iter().chain(self.later_failures()).collect(),
        }
    }

    /// Returns whether it still runs commands that Orrery interprets, which can yet fail.
    pub(super) fn may_fail_later(&self) -> bool {
        let container = self.container;
        let script = container.program();
        let is_interpreted = !script.is_empty()
            && !script.is_trivial()
            && container.is_simulated()
            && !container.runs_default_program(&script)
            && !container.is_assumed(Part::Program)
            && !is_addon(&container.image());
        is_interpreted
            && !self.status.at("state").at("running").is_null()
            && self.log().is_some_and(|log| !log.is_assumed)
    }

    /// Returns whether it is not ready, and its program has met a limit of the simulation.
    pub(super) fn was_declined(&self) -> bool {
        !self.is_ready() && self.log().is_some_and(|log| log.stated.has_declined)
    }

    fn is_ready(&self) -> bool {
        self.status.at("ready").as_bool() == Some(true)
    }

    fn is_stuck(&self) -> bool {
        let now = Timestamp::at(self.driver.cluster.now());
        !self.is_ready()
            && self.pod.meta().creation_timestamp.is_some_and(|it| now.0 - it.0 > STUCK_AFTER)
    }

    /// Returns the log of the last instance that has exited, or else of the one that runs.
    fn log(&self) -> Option<Log> {
        let kubelet = self.driver.context(Lang::En).kubelet_of(self.pod.get::<Pod>()?)?;
        let runs = kubelet.containers_called("");
        let own = runs
            .filter(|(pod, run)| run.name == self.container.name() && *pod.key() == self.pod.key());
        let (_, run) = own.max_by_key(|(_, run)| (run.exited().is_some(), run.attempt))?;
        let lines = kubelet.lines_of(self.pod.uid(), run, self.driver.cluster.now());
        let has = |decline: Decline| lines.iter().any(|it| it.decline == Some(decline));
        let mut stated = Stated::default();
        stated.causes.extend(lines.iter().filter_map(|it| it.cause.clone()));
        stated.has_declined = has(Decline::Request);
        let last = lines.iter().rfind(|it| !it.text.trim().is_empty());
        Some(Log {
            last_line: last.map(|it| it.text.to_string()).unwrap_or_default(),
            is_assumed: has(Decline::Program),
            stated,
            cause: last.and_then(|it| it.cause.clone()),
        })
    }

    /// Returns the failure of an exec probe or hook; `None` if the handler is of another type.
    fn of_handler(&self, part: Part, handler: &Value, stated: &Stated) -> Option<Failure> {
        let argv = handler.at("exec").at("command").items();
        let symptom = if part == Part::Program { Symptom::Probe } else { Symptom::Fails };
        (!argv.is_empty()).then(|| Failure::new(part, self.container.script(argv), symptom, stated))
    }

    fn post_start(&self) -> Option<Failure> {
        let part = Part::Hook("postStart");
        let hook = self.container.spec.at("lifecycle").at("postStart");
        let failure = self.of_handler(part, hook, &Stated::default());
        let failure = failure.filter(|_| !self.container.is_assumed(part))?;
        let hangs = self.is_stuck()
            && self.status.at("state").at("running").is_null()
            && self.status.at("lastState").is_empty()
            && self.log().is_some();
        let mut events = self.driver.context(Lang::En).events(self.pod).into_iter();
        let has_failed = events
            .any(|it| it.reason == "FailedPostStartHook" && it.container == self.container.name());
        (hangs || has_failed).then_some(failure)
    }

    fn program(&self) -> Option<Failure> {
        let container = self.container;
        let ends = ["state", "lastState"].map(|it| self.status.at(it).at("terminated"));
        let end = ends.into_iter().find(|it| !it.is_null());
        let is_done = self.is_ready() && !ends[0].is_null();
        if is_done || end.is_some_and(|it| it.at("reason").text() == "OOMKilled") {
            return None;
        }
        let log = self.log()?;
        let script = container.program();
        let of_log = Failure {
            last_line: log.last_line.clone(),
            has_met_limit: log.is_assumed || log.stated.has_declined,
            cause: log.cause.clone(),
            ..Failure::new(Part::Program, script.clone(), Symptom::Fails, &log.stated)
        };
        let context = self.driver.context(Lang::En);
        let failures = || context.failures(self.pod).filter(|it| it.container == container.name());
        let is_killed = failures().any(|it| matches!(it.cause, failure::Cause::KilledByProbe(_)));
        let has_reached_program = log.is_assumed && !is_addon(&container.image());
        if let Some(end) = end.filter(|_| !is_killed) {
            let is_simulated = container.is_simulated() || !has_reached_program;
            let symptom =
                if end.at("exitCode").is_empty() { Symptom::Ends } else { Symptom::Fails };
            let failure = match failures().next().map(|it| &it.cause) {
                Some(failure::Cause::Start(StartFailure::NoExecutable(program))) => Failure {
                    cause: Some(Cause::UnknownProgram(program.clone())),
                    ..of_log.unexecutable()
                },
                Some(failure::Cause::Start(_)) => of_log.unexecutable(),
                _ => of_log,
            };
            return is_simulated.then_some(Failure { symptom, ..failure });
        }
        if !is_killed && !self.is_stuck() {
            return self.only_seems_to_work(&script, &log).then_some(of_log);
        }
        let probed = failures().find_map(|it| match &it.cause {
            failure::Cause::Probe(kind, cause) => Some((kind, cause)),
            _ => None,
        });
        let Some((kind, cause)) = probed else {
            let is_init = container.item.containers().iter().all(|it| it != container.spec);
            return (is_init && container.is_simulated()).then_some(of_log);
        };
        let kind = kind.name().to_ascii_lowercase();
        let probe = container.spec.at(&format!("{kind}Probe"));
        let of_exec = |stated: &Stated| self.of_handler(Part::Program, probe, stated);
        let of_exec = match cause {
            ProbeFailure::AssumedUnready => None,
            ProbeFailure::Output(output, stated) => {
                of_exec(stated).map(|it| Failure { last_line: output.to_string(), ..it })
            }
            ProbeFailure::CannotExec(_) => of_exec(&Stated::default()).map(Failure::unexecutable),
            _ => of_exec(&Stated::default()),
        };
        if let Some(mut failure) = of_exec {
            // A server's log says which of its settings are not simulated.
            failure.has_met_limit |= of_log.has_met_limit && !has_reached_program;
            return Some(failure);
        }
        // It runs, so the probe's error is later than its log's.
        (container.is_simulated() && !has_reached_program).then(|| Failure {
            last_line: String::new(),
            cause: None,
            has_met_limit: of_log.has_met_limit || *cause == ProbeFailure::OtherHost,
            is_port_closed: *cause == ProbeFailure::Refused,
            ..of_log
        })
    }

    /// Returns whether a container is ready, although it does not do what the real one would.
    fn only_seems_to_work(&self, script: &Script, log: &Log) -> bool {
        let container = self.container;
        let image = container.image();
        if log.is_assumed {
            // The first unknown program counts as the server, and the shell keeps SIGTERM from it.
            return script.before_exec().any(|it| !image.has(it, false));
        }
        let is_unprobed = PROBES.iter().all(|it| container.spec.at(it).is_null());
        let needs_hosts = is_unprobed && script.has_loop() || !container.upstreams().is_empty();
        container.cannot_forward() || needs_hosts && container.outside_host(script).is_some()
    }

    /// Tries out what a start does not reach: a late liveness probe, and the `preStop` hook.
    fn later_failures(&self) -> impl Iterator<Item = Failure> {
        let spec = self.container.spec;
        // The probes of any other image are assumed anyway.
        let probe =
            self.container.image().base().map(|_| (Part::Program, spec.at("livenessProbe")));
        let hook = (Part::Hook("preStop"), spec.at("lifecycle").at("preStop"));
        probe.into_iter().chain([hook]).filter_map(|(part, handler)| {
            let script = self.of_handler(part, handler, &Stated::default())?.script;
            if !self.is_ready() || script.is_trivial() || self.container.is_assumed(part) {
                return None;
            }
            let argv = handler.at("exec").at("command").items();
            let argv: Vec<String> = argv.iter().map(|it| word(it.text())).collect();
            let mut driver = self.driver.clone();
            driver.type_line(format!(
                "kubectl exec {}{} -c {} -- {}",
                word(self.pod.name()),
                namespace_flag(self.pod.namespace()),
                word(self.container.name()),
                argv.join(" ")
            ));
            driver.wait_until(EXEC_MAX, |it| !it.cluster.terminal().busy());
            let output = driver.result()?.err()?;
            let run = driver.cluster.terminal().latest().last_run()?;
            let kubelet = driver.context(Lang::En).kubelet_of(self.pod.get::<Pod>()?)?;
            let mut stated = kubelet.stated_by_exec(self.pod.uid(), self.container.name());
            stated.has_declined |= !run.results.declined().is_empty();
            let failure = Failure { last_line: output, ..self.of_handler(part, handler, &stated)? };
            // A hook that stops its server is killed with the container.
            (run.state != orrery_terminal::RunState::Exited(137)).then_some(failure)
        })
    }
}

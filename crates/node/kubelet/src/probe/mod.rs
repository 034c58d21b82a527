//! Startup, liveness and readiness probes.
//!
//! Models pkg/kubelet/prober/worker.go. A probe whose result cannot change before a known time is
//! not run until then, so a healthy container costs nothing.
//!
//! Probe periods are counted from the pod's first sync, across container restarts, and start over
//! whenever a probe is triggered manually.

mod handler;
mod history;

pub(crate) use self::handler::{Endpoint, Handler, ProbeResponse, http_request};
use self::history::History;
use super::cri::ContainerId;
use super::go_format::seconds;
use orrery_api::types::Container;
use orrery_images::{HttpProbe, Image};
use orrery_sim::{Duration, Time};

/// Returns the HTTP probes of a web server that started at `started`, which it logs.
pub(crate) fn logged_probes(container: &Container, started: Time) -> Vec<HttpProbe> {
    let is_web_server = |image: Image| matches!(image.like(), "nginx" | "httpd");
    let logged = |kind| {
        let probe = Probe::load(kind, container, false)?;
        let Handler::Http { endpoint, is_tls: false, request } = probe.handler else { return None };
        let is_logged =
            endpoint.host.is_empty() && Image::find(&container.image).is_some_and(is_web_server);
        let first = if kind == ProbeKind::Readiness { seconds(1) } else { probe.period };
        is_logged.then_some(HttpProbe {
            port: endpoint.port,
            request,
            next: started + probe.initial_delay.max(first),
            period: probe.period,
            is_startup: kind == ProbeKind::Startup,
        })
    };
    ProbeKind::ALL.into_iter().filter_map(logged).collect()
}

/// The type of a probe.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProbeKind {
    Startup,
    Liveness,
    Readiness,
}

/// The probes of one container instance.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Prober {
    container: ContainerId,
    /// The container's start time, truncated to seconds.
    started: Time,
    probes: Vec<Probe>,
}

/// One probe's configuration and state.
#[derive(Clone, PartialEq, Debug)]
struct Probe {
    kind: ProbeKind,
    handler: Handler,
    initial_delay: Duration,
    period: Duration,
    timeout: Duration,
    success_threshold: i64,
    failure_threshold: i64,
    grace: Option<i64>,
    /// The time from which periods are counted.
    anchor: Time,
    /// The effective result, which changes only when a threshold is reached.
    result: Option<bool>,
    /// The last attempt's result; `run` counts its consecutive occurrences.
    last: bool,
    run: i64,
    next: Option<Time>,
    /// The ID and deadline of an attempt that is blocked on a network call.
    pending: Option<(u32, Time)>,
    /// True if the result depends on something outside the container.
    depends_on_network: bool,
    history: History,
}

/// The outcome of one probe attempt.
enum ProbeOutcome {
    Success,
    /// The probe succeeded with this warning.
    Warning(String),
    /// The probe failed with this event message.
    Failed(String),
    /// The probe could not be run, for this reason.
    Error(String),
    /// The attempt is still blocked on a network call.
    Blocked,
}

/// A container that can be probed.
pub(crate) trait ProbeTarget {
    /// Runs one attempt of a probe.
    fn respond(&mut self, handler: &Handler, timeout: Duration) -> ProbeResponse;

    /// Polls an attempt that was blocked on a network call. `timed_out` kills it.
    fn poll(&mut self, handler: &Handler, id: u32, timed_out: bool) -> ProbeResponse;

    /// Returns the next time at which a response may change without outside influence.
    fn next_change(&self) -> Option<Time>;

    /// Returns the pod's IP address.
    fn address(&self) -> &str;

    /// Returns whether probe failures are being injected.
    fn has_injected_failure(&self) -> bool;
}

/// The results of running the probes that were due.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct ProbeRound {
    /// Failed probes, with the event message.
    pub failures: Vec<(ProbeKind, String)>,
    /// Probes that succeeded with a warning.
    pub warnings: Vec<(ProbeKind, String)>,
    /// Probes that could not be run, with the reason.
    pub errors: Vec<(ProbeKind, String)>,
    /// Effective results that changed.
    pub changes: Vec<(ProbeKind, bool)>,
}

impl ProbeKind {
    const ALL: [Self; 3] = [Self::Startup, Self::Liveness, Self::Readiness];

    /// Returns the name used in events.
    pub fn name(self) -> &'static str {
        match self {
            Self::Startup => "Startup",
            Self::Liveness => "Liveness",
            Self::Readiness => "Readiness",
        }
    }

    pub fn field(self) -> &'static str {
        match self {
            Self::Startup => "startupProbe",
            Self::Liveness => "livenessProbe",
            Self::Readiness => "readinessProbe",
        }
    }
}

impl Prober {
    /// Creates the prober of a container, or returns `None` if it has no probes. The pod has been
    /// probed since `since`; the container started at `started` and is first seen running at `now`.
    /// `was_ready` is the readiness reported before a kubelet restart.
    pub(crate) fn new(
        spec: &Container,
        container: ContainerId,
        (since, started, now): (Time, Time, Time),
        was_ready: bool,
    ) -> Option<Self> {
        let probe =
            |kind: ProbeKind| Some(Probe { anchor: since, ..Probe::load(kind, spec, was_ready)? });
        let probes: Vec<_> = ProbeKind::ALL.into_iter().filter_map(probe).collect();
        // Status timestamps have a resolution of one second.
        let started = Time::from_secs(started.as_secs());
        let mut prober = Self { container, started, probes };
        prober.schedule_all(now);
        for at in 0..prober.probes.len() {
            // Readiness is probed as soon as the container is seen running.
            if prober.probes[at].kind == ProbeKind::Readiness {
                prober.probes[at].anchor = now;
                prober.probes[at].next = prober.next_run(at, now, None);
            }
        }
        (!prober.probes.is_empty()).then_some(prober)
    }

    /// Returns the ID of the probed container instance.
    pub(crate) fn container(&self) -> ContainerId {
        self.container
    }

    /// Returns whether the startup probe has succeeded or is absent.
    pub(crate) fn is_started(&self) -> bool {
        self.result(ProbeKind::Startup).is_none_or(|result| result == Some(true))
    }

    /// Returns whether the readiness probe is succeeding or is absent.
    pub(crate) fn is_ready(&self) -> bool {
        self.result(ProbeKind::Readiness).is_none_or(|result| result == Some(true))
    }

    /// Returns the failed startup or liveness probe and its grace period in seconds.
    pub(crate) fn fatal_failure(&self) -> Option<(ProbeKind, Option<i64>)> {
        let fatal =
            |probe: &&Probe| probe.kind != ProbeKind::Readiness && probe.result == Some(false);
        self.probes.iter().find(fatal).map(|probe| (probe.kind, probe.grace))
    }

    /// Returns whether there is a startup or readiness probe.
    pub(crate) fn gates_readiness(&self) -> bool {
        self.probes.iter().any(|probe| probe.kind != ProbeKind::Liveness)
    }

    /// Returns the time at which the next probe is due.
    pub(crate) fn next(&self) -> Option<Time> {
        self.probes.iter().filter_map(|probe| probe.next).min()
    }

    /// Stops the startup and liveness probes because the pod is terminating.
    pub(crate) fn stop(&mut self) {
        self.probes.retain(|probe| probe.kind == ProbeKind::Readiness);
    }

    /// Reschedules idle probes from `now` because the container's state changed.
    pub(crate) fn wake(&mut self, now: Time) {
        self.schedule_all(now);
    }

    /// Triggers a failing readiness probe ahead of its period, on a pod sync. Models
    /// UpdatePodStatus.
    pub(crate) fn trigger_readiness(&mut self, now: Time) {
        let is_started = self.is_started();
        for probe in &mut self.probes {
            let is_unready = probe.kind == ProbeKind::Readiness && probe.result == Some(false);
            if is_unready && is_started {
                probe.anchor = now;
                probe.next = Some(probe.round_at(now.max(self.started + probe.initial_delay)));
            }
        }
    }

    /// Runs the probes that are due at `now`.
    pub(crate) fn run_due(&mut self, now: Time, target: &mut dyn ProbeTarget) -> ProbeRound {
        let mut round = ProbeRound::default();
        // An attempt that took a whole period is followed by the next at once, as with Go's ticker.
        let is_late =
            |it: &Probe| it.timeout >= it.period && it.pending.is_some_and(|it| it.1 <= now);
        let late: Vec<usize> =
            (0..self.probes.len()).filter(|at| is_late(&self.probes[*at])).collect();
        for probe in &mut self.probes {
            if probe.next.is_none_or(|next| next > now) {
                continue;
            }
            let outcome = probe.attempt(now, target);
            probe.remember(&outcome, now);
            let failure = match outcome {
                ProbeOutcome::Success => None,
                ProbeOutcome::Warning(text) => {
                    round.warnings.push((probe.kind, text));
                    None
                }
                ProbeOutcome::Failed(text) => Some(text),
                // An error does not count toward either threshold.
                ProbeOutcome::Error(error) => {
                    round.errors.push((probe.kind, error));
                    continue;
                }
                ProbeOutcome::Blocked => continue,
            };
            if let Some(change) = probe.record_attempt(failure.is_none()) {
                round.changes.push((probe.kind, change));
            }
            round.failures.extend(failure.map(|text| (probe.kind, text)));
        }
        let was_started = !round.changes.contains(&(ProbeKind::Startup, true));
        for at in 0..self.probes.len() {
            let is_due = self.probes[at].next.is_some_and(|next| next <= now);
            if is_due || !was_started {
                let next = self.next_run(at, now, Some(&*target));
                let at_once = now + Duration::from_micros(1);
                self.probes[at].next =
                    if late.contains(&at) { next.and(Some(at_once)) } else { next };
            }
        }
        round
    }

    fn result(&self, kind: ProbeKind) -> Option<Option<bool>> {
        self.probes.iter().find(|probe| probe.kind == kind).map(|probe| probe.result)
    }

    fn schedule_all(&mut self, now: Time) {
        for at in 0..self.probes.len() {
            // Include a period that begins exactly now.
            let just_before = now - Duration::from_micros(1);
            self.probes[at].next = self.next_run(at, just_before, None);
        }
    }

    /// Returns the next run of probe `at` after `now`.
    fn next_run(&self, at: usize, now: Time, target: Option<&dyn ProbeTarget>) -> Option<Time> {
        let probe = &self.probes[at];
        // A wake-up may bring the result, so poll immediately; otherwise wait for the timeout.
        if let Some((_, until)) = probe.pending {
            return Some(if target.is_some() { until } else { now + Duration::from_micros(1) });
        }
        // A fatal failure stands until the container is replaced, and a startup probe that
        // succeeded is done.
        let is_decided = match probe.kind {
            ProbeKind::Startup => probe.result.is_some(),
            ProbeKind::Liveness => probe.result == Some(false),
            ProbeKind::Readiness => false,
        };
        if is_decided || (probe.kind != ProbeKind::Startup && !self.is_started()) {
            return None;
        }
        let earliest = (now + Duration::from_micros(1)).max(self.started + probe.initial_delay);
        let steady = probe.result == Some(true) && probe.last && !probe.depends_on_network;
        match target.filter(|target| steady && !target.has_injected_failure()) {
            None => Some(probe.round_at(earliest)),
            Some(target) => Some(probe.round_at(earliest.max(target.next_change()?))),
        }
    }
}

impl Probe {
    /// Returns the first period boundary at or after `time`.
    fn round_at(&self, time: Time) -> Time {
        let elapsed = time.since(self.anchor).as_micros() as u64;
        let period = self.period.as_micros() as u64;
        self.anchor + Duration::from_micros(elapsed.div_ceil(period) * period)
    }

    fn load(kind: ProbeKind, container: &Container, was_ready: bool) -> Option<Self> {
        let spec = container.other(kind.field())?;
        let number = |field: &str, default: i64| {
            let number = spec.at(field).as_int().filter(|number| *number > 0);
            number.unwrap_or(default)
        };
        Some(Self {
            kind,
            handler: Handler::load(spec, container)?,
            initial_delay: seconds(number("initialDelaySeconds", 0)),
            period: seconds(number("periodSeconds", 10)),
            timeout: seconds(number("timeoutSeconds", 1)),
            success_threshold: number("successThreshold", 1),
            failure_threshold: number("failureThreshold", 3),
            grace: spec.at("terminationGracePeriodSeconds").as_int(),
            anchor: Time::default(),
            result: match kind {
                ProbeKind::Startup => was_ready.then_some(true),
                ProbeKind::Liveness => Some(true),
                ProbeKind::Readiness => Some(was_ready),
            },
            last: false,
            run: 0,
            next: None,
            pending: None,
            depends_on_network: false,
            history: History::default(),
        })
    }

    fn attempt(&mut self, now: Time, target: &mut dyn ProbeTarget) -> ProbeOutcome {
        let pending = self.pending.take();
        let response = match (&self.handler, target.has_injected_failure()) {
            (handler, false) => match pending {
                Some((id, until)) => target.poll(handler, id, now >= until),
                None => target.respond(handler, self.timeout),
            },
            (Handler::Http { .. }, true) => ProbeResponse::Status(503),
            (Handler::Tcp(_) | Handler::Grpc(_), true) => ProbeResponse::Refused,
            (Handler::Exec(_) | Handler::UnknownPort(_), true) => ProbeResponse::failed(""),
        };
        self.history.note_response(&response);
        let describe = |error| self.handler.describe(error, target.address(), self.timeout);
        match response {
            ProbeResponse::Success | ProbeResponse::Status(200..=399) => ProbeOutcome::Success,
            ProbeResponse::Status(code) => {
                ProbeOutcome::Failed(format!("HTTP probe failed with statuscode: {code}"))
            }
            ProbeResponse::Refused
            | ProbeResponse::TimedOut
            | ProbeResponse::WrongProtocol
            | ProbeResponse::UnknownHost => ProbeOutcome::Failed(describe(&response)),
            ProbeResponse::Redirected(body) => {
                ProbeOutcome::Warning(format!("Probe terminated redirects, Response body: {body}"))
            }
            ProbeResponse::Failed(_, text) => ProbeOutcome::Failed(text),
            ProbeResponse::Error(_, error) => ProbeOutcome::Error(error),
            ProbeResponse::Pending(channel) => {
                let until = pending.map_or(now + self.timeout, |(_, until)| until);
                (self.pending, self.depends_on_network) = (Some((channel, until)), true);
                ProbeOutcome::Blocked
            }
        }
    }

    /// Counts one attempt, and returns the effective result if it changed.
    fn record_attempt(&mut self, success: bool) -> Option<bool> {
        self.run = if self.last == success { self.run + 1 } else { 1 };
        self.last = success;
        let threshold = if success { self.success_threshold } else { self.failure_threshold };
        let changes = self.run >= threshold && self.result != Some(success);
        if changes {
            self.result = Some(success);
        }
        changes.then_some(success)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cri::Runtime;
    use orrery_api::Value;
    use orrery_api::types::ContainerSettings;

    /// A server that accepts connections from second `ready` on and serves only `/`.
    struct Server {
        ready: u64,
        now: Time,
        failing: bool,
    }

    impl ProbeTarget for Server {
        fn respond(&mut self, handler: &Handler, _: Duration) -> ProbeResponse {
            match handler {
                _ if self.now < at(self.ready) => ProbeResponse::Refused,
                Handler::Http { request, .. } if request.path != "/" => ProbeResponse::Status(404),
                Handler::Exec(_) => ProbeResponse::TimedOut,
                _ => ProbeResponse::Success,
            }
        }

        fn poll(&mut self, _: &Handler, _: u32, _: bool) -> ProbeResponse {
            ProbeResponse::TimedOut
        }

        fn next_change(&self) -> Option<Time> {
            Some(at(self.ready)).filter(|ready| *ready > self.now)
        }

        fn address(&self) -> &str {
            "10.244.1.2"
        }

        fn has_injected_failure(&self) -> bool {
            self.failing
        }
    }

    fn container(probes: &[(&str, Value)]) -> Container {
        let mut settings = ContainerSettings::default();
        for (field, probe) in probes {
            settings.rest.insert(*field, probe.clone());
        }
        Container { rest: settings.into(), ..Container::default() }
    }

    fn http(port: i64, path: &str, more: &[(&str, i64)]) -> Value {
        let get = Value::map([("port", Value::Int(port)), ("path", path.into())]);
        with(Value::map([("httpGet", get)]), more)
    }

    fn with(mut probe: Value, more: &[(&str, i64)]) -> Value {
        for (field, number) in more {
            probe.make_map().insert(*field, Value::Int(*number));
        }
        probe
    }

    fn at(secs: u64) -> Time {
        Time::from_secs(1000 + secs)
    }

    fn prober(container: &Container) -> Prober {
        let mut runtime = Runtime::new([10, 244, 1]);
        let id = runtime.run_sandbox(orrery_api::Uid(1), false).unwrap().id;
        Prober::new(container, id, (at(0), at(0), at(0)), false).expect("it has probes")
    }

    /// Runs the probes for `until` seconds and returns each non-empty round with its second.
    fn rounds(
        container: &Container,
        (ready, until): (u64, u64),
        failing_from: Option<u64>,
    ) -> Vec<(u64, ProbeRound)> {
        let mut prober = prober(container);
        let mut reported = Vec::new();
        let mut was_failing = false;
        loop {
            let next = prober.next().filter(|next| *next <= at(until));
            let failing_at = failing_from.filter(|_| !was_failing).map(at);
            let now = match (next, failing_at) {
                (Some(next), Some(failing)) if failing <= next => failing,
                (Some(next), _) => next,
                (None, Some(failing)) => failing,
                (None, None) => return reported,
            };
            let failing = failing_from.is_some_and(|from| now >= at(from));
            if failing && !was_failing {
                was_failing = true;
                prober.wake(now);
                continue;
            }
            let round = prober.run_due(now, &mut Server { ready, now, failing });
            if round != ProbeRound::default() {
                reported.push((now.since(at(0)).as_secs(), round));
            }
        }
    }

    fn changes(
        container: &Container,
        times: (u64, u64),
        failing_from: Option<u64>,
    ) -> Vec<(u64, ProbeKind, bool)> {
        let rounds = rounds(container, times, failing_from);
        let each = |(secs, round): (u64, ProbeRound)| {
            round.changes.into_iter().map(move |(kind, success)| (secs, kind, success))
        };
        rounds.into_iter().flat_map(each).collect()
    }

    #[test]
    fn a_container_becomes_ready_when_it_responds() {
        use ProbeKind::Readiness;
        let probe = http(80, "/", &[("periodSeconds", 5)]);
        let server = container(&[("readinessProbe", probe)]);
        assert_eq!(changes(&server, (1, 60), None), [(5, Readiness, true)]);
        let delayed = http(80, "/", &[("initialDelaySeconds", 7), ("successThreshold", 2)]);
        let server = container(&[("readinessProbe", delayed)]);
        assert_eq!(changes(&server, (1, 60), None), [(20, Readiness, true)]);
    }

    #[test]
    fn every_failure_is_reported_and_the_third_is_fatal() {
        let server = container(&[("livenessProbe", http(80, "/healthz", &[]))]);
        let rounds = rounds(&server, (1, 60), None);
        let refused = "Get \"http://10.244.1.2:80/healthz\": dial tcp 10.244.1.2:80: connect: \
                       connection refused";
        assert_eq!(rounds[0].1.failures, [(ProbeKind::Liveness, refused.to_owned())]);
        let missing = "HTTP probe failed with statuscode: 404";
        assert_eq!(rounds[1].1.failures, [(ProbeKind::Liveness, missing.to_owned())]);
        let secs: Vec<_> = rounds.iter().map(|(secs, _)| *secs).collect();
        assert_eq!(secs, [0, 10, 20], "probing stops after a fatal failure");
        assert_eq!(rounds[2].1.changes, [(ProbeKind::Liveness, false)]);
    }

    #[test]
    fn the_startup_probe_delays_the_other_probes() {
        use ProbeKind::{Readiness, Startup};
        let startup = http(3306, "/", &[("periodSeconds", 5), ("failureThreshold", 30)]);
        let probes = [("startupProbe", startup), ("readinessProbe", http(3306, "/", &[]))];
        let expected = [(15, Startup, true), (20, Readiness, true)];
        assert_eq!(changes(&container(&probes), (12, 60), None), expected);
    }

    #[test]
    fn a_healthy_container_is_not_probed_until_it_fails() {
        use ProbeKind::{Liveness, Readiness};
        let probes =
            [("livenessProbe", http(80, "/", &[])), ("readinessProbe", http(80, "/", &[]))];
        let server = container(&probes);
        let mut prober = prober(&server);
        let mut runs = 0;
        while let Some(now) = prober.next().filter(|next| *next < at(100_000)) {
            prober.run_due(now, &mut Server { ready: 1, now, failing: false });
            runs += 1;
        }
        assert_eq!(runs, 2, "once before the server is up and once after");
        let expected = [(10, Readiness, true), (60, Liveness, false), (60, Readiness, false)];
        assert_eq!(changes(&server, (1, 100), Some(33)), expected);
    }

    #[test]
    fn the_history_includes_the_attempts_that_were_skipped() {
        let mut prober = prober(&container(&[("livenessProbe", http(80, "/", &[]))]));
        prober.run_due(at(0), &mut Server { ready: 0, now: at(0), failing: false });
        assert_eq!(prober.next(), None);
        assert_eq!(prober.report(at(29))[0].results, [true; 3]);
        assert_eq!(prober.report(at(9000))[0].results, [true; 16]);
        prober.wake(at(33));
        assert_eq!(prober.report(at(40))[0].results, [true; 4], "the due attempt has not run");
        prober.run_due(at(40), &mut Server { ready: 0, now: at(40), failing: true });
        let report = &prober.report(at(49))[0];
        assert_eq!(report.results, [true, true, true, true, false]);
        assert_eq!(report.failures_to_threshold, 2);
    }

    #[test]
    fn a_sync_triggers_the_readiness_probe() {
        let server = container(&[("readinessProbe", http(80, "/", &[]))]);
        let mut prober = prober(&server);
        let run_at = |secs, prober: &mut Prober| {
            prober.run_due(at(secs), &mut Server { ready: 1, now: at(secs), failing: false });
            prober.is_ready()
        };
        assert!(!run_at(0, &mut prober));
        prober.trigger_readiness(at(2));
        assert_eq!(prober.next(), Some(at(2)));
        assert!(run_at(2, &mut prober));
    }

    #[test]
    fn a_slow_command_times_out() {
        let command = Value::from(vec![Value::from("sleep"), Value::from("5")]);
        let probe = Value::map([("exec", Value::map([("command", command)]))]);
        let server = container(&[("livenessProbe", with(probe, &[("failureThreshold", 1)]))]);
        let rounds = rounds(&server, (0, 30), None);
        let text = "command timed out: \"sleep 5\" timed out after 1s";
        assert_eq!(rounds[0].1.failures, [(ProbeKind::Liveness, text.to_owned())]);
    }
}

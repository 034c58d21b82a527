//! Startup, liveness and readiness probes.
//!
//! Models pkg/kubelet/prober/worker.go. A probe whose result cannot change before a known time is
//! not run until then, so a healthy container costs nothing.
//!
//! Probe periods are counted from the pod's first sync, across container restarts, and start over
//! whenever a probe is triggered manually.

use super::container::port_named;
use super::cri::ContainerId;
use super::text::seconds;
use orrery_api::types::Container;
use orrery_api::{Codec, Str, Value};
use orrery_sim::{Duration, Time};
use orrery_workload as workload;

/// The type of a probe.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProbeKind {
    Startup,
    Liveness,
    Readiness,
}

/// The probes of one container instance.
#[derive(Clone, PartialEq, Debug)]
pub struct Prober {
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
    /// The channel and deadline of an exec probe that is blocked on a network call.
    pending: Option<(u32, Time)>,
    /// True if the result depends on something outside the container.
    asks_others: bool,
}

#[derive(Clone, PartialEq, Debug)]
enum Handler {
    Http { port: u16, path: Str },
    Tcp(u16),
    Grpc(u16),
    Exec(Vec<Str>),
}

/// The outcome of one probe attempt.
enum Heard {
    Good,
    /// The probe failed with this event message.
    Failed(String),
    /// The probe could not be run, for this reason.
    Unclear(String),
    /// The exec probe is still blocked on a network call.
    Nothing,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Question<'a> {
    /// An HTTP GET of a port and path.
    Http(u16, &'a str),
    /// A TCP connection to a port.
    Port(u16),
    /// A command and its timeout.
    Exec(&'a [Str], Duration),
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Reply {
    Good,
    /// An HTTP status code.
    Status(u16),
    /// The connection was refused.
    Refused,
    /// The command failed with this output.
    Failed(String),
    Late,
    /// The command could not be run.
    Unclear(String),
    /// The command on this exec channel is blocked on a network call.
    Pending(u32),
}

impl Reply {
    /// Converts a command's exit code and output.
    pub fn of(code: i32, text: &str) -> Self {
        if code == 0 { Self::Good } else { Self::Failed(text.trim_end().to_owned()) }
    }
}

/// A container that can be probed.
pub trait Patient {
    fn reply(&mut self, question: Question<'_>) -> Reply;

    /// Polls an exec probe that was blocked on a network call. `timed_out` kills it.
    fn ended(&mut self, channel: u32, is_late: bool) -> Reply;

    /// Returns the next time at which a response may change without outside influence.
    fn next_change(&self) -> Option<Time>;

    /// Returns the pod's IP address.
    fn address(&self) -> &str;

    /// Returns whether probe failures are being injected.
    fn is_sick(&self) -> bool;
}

/// The results of running the probes that were due.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Round {
    /// Failed probes, with the event message.
    pub failures: Vec<(ProbeKind, String)>,
    /// Probes that could not be run, with the reason.
    pub unclear: Vec<(ProbeKind, String)>,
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

    fn field(self) -> &'static str {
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
    pub fn new(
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
                prober.probes[at].next = prober.next_of(at, now, None);
            }
        }
        (!prober.probes.is_empty()).then_some(prober)
    }

    /// Returns the ID of the probed container instance.
    pub fn container(&self) -> ContainerId {
        self.container
    }

    /// Returns whether the startup probe has succeeded or is absent.
    pub fn is_started(&self) -> bool {
        self.result(ProbeKind::Startup).is_none_or(|result| result == Some(true))
    }

    /// Returns whether the readiness probe is succeeding or is absent.
    pub fn is_ready(&self) -> bool {
        self.result(ProbeKind::Readiness).is_none_or(|result| result == Some(true))
    }

    /// Returns the failed startup or liveness probe and its grace period in seconds.
    pub fn verdict(&self) -> Option<(ProbeKind, Option<i64>)> {
        let fatal =
            |probe: &&Probe| probe.kind != ProbeKind::Readiness && probe.result == Some(false);
        self.probes.iter().find(fatal).map(|probe| (probe.kind, probe.grace))
    }

    /// Returns whether there is a startup or readiness probe.
    pub fn holds_back(&self) -> bool {
        self.probes.iter().any(|probe| probe.kind != ProbeKind::Liveness)
    }

    /// Returns the time at which the next probe is due.
    pub fn next(&self) -> Option<Time> {
        self.probes.iter().filter_map(|probe| probe.next).min()
    }

    /// Stops the startup and liveness probes because the pod is terminating.
    pub fn stop(&mut self) {
        self.probes.retain(|probe| probe.kind == ProbeKind::Readiness);
    }

    /// Reschedules idle probes from `now` because the container's state changed.
    pub fn wake(&mut self, now: Time) {
        self.schedule_all(now);
    }

    pub fn runs_programs(&self) -> bool {
        self.probes.iter().any(|probe| matches!(probe.handler, Handler::Exec(_)))
    }

    /// Triggers a failing readiness probe ahead of its period, on a pod sync. Models
    /// UpdatePodStatus.
    pub fn hurry(&mut self, now: Time) {
        let is_started = self.is_started();
        for probe in &mut self.probes {
            let is_meant = probe.kind == ProbeKind::Readiness && probe.result == Some(false);
            if is_meant && is_started {
                probe.anchor = now;
                probe.next = Some(probe.round_at(now.max(self.started + probe.initial_delay)));
            }
        }
    }

    /// Runs the probes that are due at `now`.
    pub fn ask(&mut self, now: Time, patient: &mut dyn Patient) -> Round {
        let mut round = Round::default();
        for probe in &mut self.probes {
            if probe.next.is_none_or(|next| next > now) {
                continue;
            }
            let failure = match probe.ask(now, patient) {
                Heard::Good => None,
                Heard::Failed(text) => Some(text),
                // An error does not count toward either threshold.
                Heard::Unclear(why) => {
                    round.unclear.push((probe.kind, why));
                    continue;
                }
                Heard::Nothing => continue,
            };
            if let Some(change) = probe.hear(failure.is_none()) {
                round.changes.push((probe.kind, change));
            }
            round.failures.extend(failure.map(|text| (probe.kind, text)));
        }
        let was_started = !round.changes.contains(&(ProbeKind::Startup, true));
        for at in 0..self.probes.len() {
            let is_due = self.probes[at].next.is_some_and(|next| next <= now);
            if is_due || !was_started {
                self.probes[at].next = self.next_of(at, now, Some(&*patient));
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
            self.probes[at].next = self.next_of(at, just_before, None);
        }
    }

    /// Returns the next run of probe `at` after `now`.
    fn next_of(&self, at: usize, now: Time, patient: Option<&dyn Patient>) -> Option<Time> {
        let probe = &self.probes[at];
        // A wake-up may bring the result, so poll immediately; otherwise wait for the timeout.
        if let Some((_, until)) = probe.pending {
            return Some(if patient.is_some() { until } else { now + Duration::from_micros(1) });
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
        let steady = probe.result == Some(true) && probe.last && !probe.asks_others;
        match patient.filter(|patient| steady && !patient.is_sick()) {
            None => Some(probe.round_at(earliest)),
            Some(patient) => Some(probe.round_at(earliest.max(patient.next_change()?))),
        }
    }
}

impl Probe {
    /// Returns the first period boundary at or after `time`.
    fn round_at(&self, time: Time) -> Time {
        let behind = time.since(self.anchor).as_micros() as u64;
        let period = self.period.as_micros() as u64;
        self.anchor + Duration::from_micros(behind.div_ceil(period) * period)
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
            asks_others: false,
        })
    }

    fn ask(&mut self, now: Time, patient: &mut dyn Patient) -> Heard {
        let pending = self.pending.take();
        let question = match &self.handler {
            Handler::Http { port, path } => Question::Http(*port, path),
            Handler::Tcp(port) | Handler::Grpc(port) => Question::Port(*port),
            Handler::Exec(argv) => Question::Exec(argv, self.timeout),
        };
        let reply = match (&question, patient.is_sick()) {
            (_, false) => match pending {
                Some((channel, until)) => patient.ended(channel, now >= until),
                None => patient.reply(question),
            },
            (Question::Http(..), true) => Reply::Status(503),
            (Question::Port(_), true) => Reply::Refused,
            (Question::Exec(..), true) => Reply::Failed(String::new()),
        };
        match reply {
            Reply::Good | Reply::Status(200..=399) => Heard::Good,
            Reply::Status(code) => {
                Heard::Failed(format!("HTTP probe failed with statuscode: {code}"))
            }
            Reply::Refused => Heard::Failed(self.handler.refused(patient.address())),
            Reply::Failed(text) => Heard::Failed(text),
            Reply::Late => {
                let (command, secs) = (self.handler.command(), self.timeout.as_secs());
                Heard::Failed(format!("command timed out: {command:?} timed out after {secs}s"))
            }
            Reply::Unclear(why) => Heard::Unclear(why),
            Reply::Pending(channel) => {
                let until = pending.map_or(now + self.timeout, |(_, until)| until);
                (self.pending, self.asks_others) = (Some((channel, until)), true);
                Heard::Nothing
            }
        }
    }

    /// Counts one attempt, and returns the effective result if it changed.
    fn hear(&mut self, good: bool) -> Option<bool> {
        self.run = if self.last == good { self.run + 1 } else { 1 };
        self.last = good;
        let threshold = if good { self.success_threshold } else { self.failure_threshold };
        let changes = self.run >= threshold && self.result != Some(good);
        if changes {
            self.result = Some(good);
        }
        changes.then_some(good)
    }
}

impl Handler {
    fn load(spec: &Value, container: &Container) -> Option<Self> {
        let port = |value: &Value| port_named(value, container);
        let http = spec.at("httpGet");
        if !http.is_null() {
            let path = Str::load(http.at("path"));
            return Some(Self::Http { port: port(http.at("port"))?, path });
        }
        if !spec.at("tcpSocket").is_null() {
            return Some(Self::Tcp(port(spec.at_path(&["tcpSocket", "port"]))?));
        }
        if !spec.at("grpc").is_null() {
            return Some(Self::Grpc(port(spec.at_path(&["grpc", "port"]))?));
        }
        let exec = spec.at_path(&["exec", "command"]);
        (!exec.is_null()).then(|| Self::Exec(workload::listed(exec)))
    }

    /// Returns Go's error message for a refused connection.
    fn refused(&self, address: &str) -> String {
        match self {
            Self::Http { port, path } => {
                let slash = if path.starts_with('/') { "" } else { "/" };
                format!(
                    "Get \"http://{address}:{port}{slash}{path}\": dial tcp {address}:{port}: \
                     connect: connection refused"
                )
            }
            Self::Tcp(port) => format!("dial tcp {address}:{port}: connect: connection refused"),
            Self::Grpc(port) => format!(
                "timeout: failed to connect service \"{address}:{port}\" within 1s: context \
                 deadline exceeded"
            ),
            Self::Exec(_) => String::new(),
        }
    }

    /// Returns the exec command line; empty for other handlers.
    fn command(&self) -> String {
        if let Self::Exec(argv) = self { argv.join(" ") } else { String::new() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cri::Runtime;
    use orrery_api::types::ContainerSettings;

    /// A server that accepts connections from second `ready` on and serves only `/`.
    struct Server {
        ready: u64,
        now: Time,
        sick: bool,
    }

    impl Patient for Server {
        fn reply(&mut self, question: Question<'_>) -> Reply {
            match question {
                _ if self.now < at(self.ready) => Reply::Refused,
                Question::Http(_, "/") | Question::Port(_) => Reply::Good,
                Question::Http(..) => Reply::Status(404),
                Question::Exec(..) => Reply::Late,
            }
        }

        fn ended(&mut self, _: u32, _: bool) -> Reply {
            Reply::Late
        }

        fn next_change(&self) -> Option<Time> {
            Some(at(self.ready)).filter(|ready| *ready > self.now)
        }

        fn address(&self) -> &str {
            "10.244.1.2"
        }

        fn is_sick(&self) -> bool {
            self.sick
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
        sick_from: Option<u64>,
    ) -> Vec<(u64, Round)> {
        let mut prober = prober(container);
        let mut told = Vec::new();
        let mut was_sick = false;
        loop {
            let next = prober.next().filter(|next| *next <= at(until));
            let sick_at = sick_from.filter(|_| !was_sick).map(at);
            let now = match (next, sick_at) {
                (Some(next), Some(sick)) if sick <= next => sick,
                (Some(next), _) => next,
                (None, Some(sick)) => sick,
                (None, None) => return told,
            };
            let sick = sick_from.is_some_and(|from| now >= at(from));
            if sick && !was_sick {
                was_sick = true;
                prober.wake(now);
                continue;
            }
            let round = prober.ask(now, &mut Server { ready, now, sick });
            if round != Round::default() {
                told.push((now.since(at(0)).as_secs(), round));
            }
        }
    }

    fn changes(
        container: &Container,
        times: (u64, u64),
        sick_from: Option<u64>,
    ) -> Vec<(u64, ProbeKind, bool)> {
        let rounds = rounds(container, times, sick_from);
        let each = |(secs, round): (u64, Round)| {
            round.changes.into_iter().map(move |(kind, good)| (secs, kind, good))
        };
        rounds.into_iter().flat_map(each).collect()
    }

    #[test]
    fn a_container_becomes_ready_when_it_answers() {
        use ProbeKind::Readiness;
        let probe = http(80, "/", &[("periodSeconds", 5)]);
        let server = container(&[("readinessProbe", probe)]);
        assert_eq!(changes(&server, (1, 60), None), [(5, Readiness, true)]);
        let delayed = http(80, "/", &[("initialDelaySeconds", 7), ("successThreshold", 2)]);
        let server = container(&[("readinessProbe", delayed)]);
        assert_eq!(changes(&server, (1, 60), None), [(20, Readiness, true)]);
    }

    #[test]
    fn failures_are_told_each_round_and_count_from_the_third() {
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
    fn the_startup_probe_holds_the_others_back() {
        use ProbeKind::{Readiness, Startup};
        let startup = http(3306, "/", &[("periodSeconds", 5), ("failureThreshold", 30)]);
        let probes = [("startupProbe", startup), ("readinessProbe", http(3306, "/", &[]))];
        let expected = [(15, Startup, true), (20, Readiness, true)];
        assert_eq!(changes(&container(&probes), (12, 60), None), expected);
    }

    #[test]
    fn a_healthy_container_is_left_alone_until_it_falls_sick() {
        use ProbeKind::{Liveness, Readiness};
        let probes =
            [("livenessProbe", http(80, "/", &[])), ("readinessProbe", http(80, "/", &[]))];
        let server = container(&probes);
        let mut prober = prober(&server);
        let mut asked = 0;
        while let Some(now) = prober.next().filter(|next| *next < at(100_000)) {
            prober.ask(now, &mut Server { ready: 1, now, sick: false });
            asked += 1;
        }
        assert_eq!(asked, 2, "once before the server is up and once after");
        let expected = [(10, Readiness, true), (60, Liveness, false), (60, Readiness, false)];
        assert_eq!(changes(&server, (1, 100), Some(33)), expected);
    }

    #[test]
    fn who_is_looked_at_is_asked_out_of_turn() {
        let server = container(&[("readinessProbe", http(80, "/", &[]))]);
        let mut prober = prober(&server);
        let ask = |secs, prober: &mut Prober| {
            prober.ask(at(secs), &mut Server { ready: 1, now: at(secs), sick: false });
            prober.is_ready()
        };
        assert!(!ask(0, &mut prober));
        prober.hurry(at(2));
        assert_eq!(prober.next(), Some(at(2)));
        assert!(ask(2, &mut prober));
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

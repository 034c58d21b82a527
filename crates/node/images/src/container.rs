//! The state of one container: its writable layer, listeners and log.
//!
//! Invariant: a log keeps only its newest [`LOG_MAX`] bytes.

use std::sync::Arc;

use super::assumed;
use super::cause::Cause;
use super::container_config::ContainerConfig;
use super::dependencies::{Dependencies, StartupGate};
use super::listeners::Listener;
use super::overrides::Overrides;
use super::probe_log::HttpProbe;
use super::profile::settings::Described;
use super::requests::Requests;
use super::shutdown::Drain;
use super::template::{Context, as_lines};
use super::usage::Meter;
use super::usage_history::UsageHistory;
use orrery_api::Str;
use orrery_sim::{Log, Map, Printout, Time};
use orrery_userland::files::Entry;
use orrery_userland::shell::{Dialect, Shell, Var};
use orrery_userland::{ExitStatus, Flavour, ProcessEnv, Stream};

/// Maximum bytes of log kept. A real kubelet keeps ten million.
const LOG_MAX: usize = 256 << 10;

/// What Orrery does not simulate of a container.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Decline {
    /// The log of its program.
    Log,
    /// Its program, whose behavior is assumed.
    Program,
    /// Something that a simulated program was asked to do.
    Request,
}

/// One write to a container's log.
#[derive(Clone, PartialEq, Debug)]
pub struct LogEntry {
    /// The time of the write.
    pub at: Time,
    /// Stdout or stderr.
    pub stream: Stream,
    pub text: Str,
    /// What was declined since the previous write.
    pub decline: Option<Decline>,
    /// The cause of the failure that it reports, if the program has stated one.
    pub cause: Option<Box<Cause>>,
}

/// One write to an exec channel.
#[derive(Clone, PartialEq, Debug)]
pub struct ExecOutput {
    pub channel: u32,
    pub stream: Stream,
    pub text: Str,
    /// What was declined since the previous write.
    pub decline: Option<Decline>,
}

/// The state of one attempt of a container.
#[derive(Clone, Debug)]
pub struct ContainerInstance {
    pub config: Arc<ContainerConfig>,
    /// The environment as seen by the process that is currently running.
    pub env: ProcessEnv,
    /// Changes to the image by path. `None` is a whiteout for a deleted file.
    pub writable_layer: Map<Str, Option<Entry>>,
    pub main_pid: u32,
    /// The attempt number, as in the CRI.
    pub attempt: u32,
    pub listeners: Vec<Listener>,
    /// The time from which a program whose health checks are assumed passes them.
    pub(super) assumed_ready_at: Option<Time>,
    /// True if its program listens on the target port of any Service that selects the pod.
    pub(super) follows_services: bool,
    /// True once its log says that its program is not simulated.
    pub(super) has_logged_notice: bool,
    /// The channel whose next write reports that something was declined.
    pub(super) declined: Option<(u32, Decline)>,
    /// The cause that goes with the next write to its log.
    pub(super) stated: Option<Box<Cause>>,
    /// What its latest exec process has stated.
    pub(super) stated_by_exec: crate::Stated,
    /// The current overrides, and the time at which those of memory were set.
    pub(super) overrides: (Overrides, Time),
    /// The time at which the overridden exit was set.
    exit_set_at: Time,
    /// The listeners of the `ports` override, which replace the program's own.
    overridden_listeners: Option<Vec<Listener>>,
    /// A scheduled exit of the main process.
    pub(super) exit: Option<(Time, ExitStatus)>,
    /// The exit that follows from its start-up, which no change of the overrides cancels.
    pub(super) own_exit: Option<(Time, ExitStatus)>,
    pub(super) startup_gate: StartupGate,
    pub(super) dependencies: Dependencies,
    /// The requests since its start, or since `fail-from-request` changed.
    pub(super) request_count: u64,
    pub(super) last_request_at: Time,
    /// The next time at which its server responds differently without outside influence.
    pub(super) changes_at: Option<Time>,
    /// The arguments its server was started with.
    pub(super) server_args: Vec<Str>,
    /// The probes whose requests are still to be logged.
    pub(super) probes: Vec<HttpProbe>,
    pub meter: Meter,
    /// `None` until its load first changes.
    pub(super) usage_history: Option<Arc<UsageHistory>>,
    pub(super) has_run_stress: bool,
    /// The millicores that its node can give it besides the other containers, once known.
    pub(super) cpu_share: Option<u64>,
    /// The `stress` processes, each with its ID and its number of busy workers.
    pub(super) stress: Vec<(u32, u32)>,
    pub(super) requests: Requests,
    pub(super) drain: Option<Drain>,
    /// The channels that have a TTY.
    pub tty_channels: Vec<u32>,
    /// The keys and values that its server holds in memory.
    pub(super) server_state: Map<Str, Str>,
    pub(super) log: Log<LogEntry>,
    pub(super) log_bytes: usize,
    /// True once SIGTERM has been scheduled.
    pub(super) is_terminating: bool,
    /// The bytes that it has written to memory-backed volumes, which count against its limit.
    pub(super) tmpfs_bytes: u64,
    /// True once the kernel has killed its processes for lack of memory.
    pub(super) is_oom_killed: bool,
    /// The number and log of the previous attempt.
    pub(super) previous: Option<(u32, Log<LogEntry>)>,
}

impl ContainerInstance {
    /// Creates a container that has not started its main process yet.
    pub(super) fn new(attempt: u32, config: ContainerConfig, previous: Option<Self>) -> Self {
        let overrides = config.overrides.clone();
        let started = config.started;
        let needs_calls =
            overrides.described.as_ref().is_some_and(|it| it.startup_needs_calls.is_some());
        let mut container = Self {
            env: config.place.clone(),
            writable_layer: Map::new(),
            main_pid: 0,
            attempt,
            listeners: Vec::new(),
            assumed_ready_at: None,
            follows_services: false,
            has_logged_notice: false,
            declined: None,
            stated: None,
            stated_by_exec: crate::Stated::default(),
            overrides: (Overrides::default(), started),
            exit_set_at: started,
            overridden_listeners: None,
            exit: None,
            own_exit: None,
            startup_gate: if needs_calls { StartupGate::Waiting(None) } else { StartupGate::Open },
            dependencies: Dependencies::default(),
            request_count: 0,
            last_request_at: started,
            changes_at: None,
            server_args: Vec::new(),
            probes: config.probes.clone(),
            meter: Meter::default(),
            usage_history: None,
            has_run_stress: false,
            cpu_share: None,
            stress: Vec::new(),
            requests: Requests::default(),
            drain: None,
            tty_channels: if config.place.has_terminal { vec![0] } else { Vec::new() },
            server_state: Map::new(),
            log: Log::default(),
            log_bytes: 0,
            is_terminating: false,
            tmpfs_bytes: 0,
            is_oom_killed: false,
            previous: previous.map(|container| (container.attempt, container.log)),
            config: Arc::new(config),
        };
        container.set_overrides(overrides, started);
        container
    }

    /// Changes the container's behavior from `now` on.
    pub(super) fn set_overrides(&mut self, new: Overrides, now: Time) {
        if new == self.overrides.0 {
            return;
        }
        self.record_usage(now);
        let described = new.described.clone().unwrap_or_default();
        if new.log != self.overrides.0.log && !new.log.is_empty() {
            let filled = described.fills_log.then(|| Context::new(self, now).fill(&new.log));
            self.log(now, Stream::Out, &as_lines(filled.as_deref().unwrap_or(&new.log)));
        }
        self.prepare_for(&described, now);
        // Without a server of its own, the container answers as an unknown program.
        let ready = self.config.started + assumed::TIMING.ready_after;
        let listen = |(port, protocol)| Listener { protocol, ..assumed::listener(port, ready) };
        // A server that has closed its ports to drain does not open them for an unrelated change.
        if new.ports != self.overrides.0.ports || self.drain.is_none() {
            self.overridden_listeners =
                new.ports.is_some().then(|| new.listeners().map(listen).collect());
        }
        let (old, since) = &self.overrides;
        let has_same_memory = (old.memory, old.leak) == (new.memory, new.leak);
        let since = if has_same_memory { *since } else { now };
        if old.exit() != new.exit() {
            self.exit_set_at = now;
        }
        let exit = new.exit().map(|(after, code)| {
            (self.exit_set_at + after, ExitStatus { code, is_oom_killed: false })
        });
        let idle = self.config.image.memory;
        let oom = self.config.memory.and_then(|limit| new.time_to_exceed(idle, limit));
        let oom = oom.map(|after| (since + after, ExitStatus { code: 137, is_oom_killed: true }));
        self.exit = [exit, oom, self.own_exit].into_iter().flatten().min_by_key(|(at, _)| *at);
        if old.hang_after != new.hang_after && !self.requests.is_hung(now) {
            self.requests.hangs_at = new.hang_after.map(|after| now + after);
            self.changes_at = self.changes_at.into_iter().chain(self.requests.hangs_at).min();
        }
        self.overrides = (new, since);
    }

    /// Brings its state in line with a profile that is about to apply.
    fn prepare_for(&mut self, new: &Described, now: Time) {
        if new.fail_from_request != self.described().and_then(|it| it.fail_from_request) {
            self.request_count = 0;
        }
        if new.tools != self.config.image.toolset {
            Arc::make_mut(&mut self.config).image.toolset = new.tools.clone();
        }
        if new.startup_needs_calls.is_none() {
            self.finish_startup(now);
        }
        self.dependencies.lacks_majority &= new.needs_majority;
        if !new.has_dependencies() {
            self.dependencies.failed_call = None;
        }
    }

    /// Returns what profiles say of it beyond the annotations' keys.
    pub(super) fn described(&self) -> Option<&Described> {
        self.overrides.0.described.as_deref()
    }

    /// Returns the bytes of memory that its processes use.
    pub(super) fn process_memory(&self, now: Time) -> u64 {
        let (overrides, since) = &self.overrides;
        overrides.memory_after(self.config.image.memory, now.since(*since))
    }

    /// Kills all its processes, as the kernel does with `memory.oom.group`.
    pub(super) fn kill_for_memory(&mut self, now: Time) {
        self.is_oom_killed = true;
        self.exit = Some((now, ExitStatus { code: 137, is_oom_killed: true }));
    }

    /// Accounts for a write that has changed the size of a tmpfs.
    pub(super) fn charge_tmpfs(&mut self, (before, after): (u64, u64), now: Time) {
        self.record_usage(now);
        self.tmpfs_bytes = self.tmpfs_bytes.saturating_add(after).saturating_sub(before);
        let used = self.tmpfs_bytes.saturating_add(self.process_memory(now));
        // The memory of a program is an estimate, which alone must not kill it at its first write.
        let is_over = |limit: u64| used > limit && self.tmpfs_bytes > limit / 10;
        if after > before && self.config.memory.is_some_and(is_over) {
            self.kill_for_memory(now);
        }
    }

    /// Returns the millicores that it can use; `None` if nothing limits them.
    pub(super) fn cpu_rate(&self) -> Option<u64> {
        self.config.cpu.filter(|limit| *limit > 0).into_iter().chain(self.cpu_share).min()
    }

    /// Stops listening.
    pub(super) fn close_ports(&mut self) {
        let ports: Vec<u16> = self.all_listeners().map(|listener| listener.port).collect();
        self.requests.closed_ports.extend(ports);
        self.listeners.clear();
        (self.overridden_listeners, self.follows_services) = (None, false);
    }

    /// Returns whether the start-up that an annotation or a profile describes is over.
    pub(super) fn has_started_up(&self, now: Time) -> bool {
        self.startup_gate == StartupGate::Open
            && self.config.started + self.overrides.0.startup <= now
    }

    /// Returns the listeners that accept connections at `now`.
    pub(super) fn active_listeners(&self, now: Time) -> impl Iterator<Item = &Listener> {
        self.all_listeners()
            .filter(move |listener| listener.since <= now && self.has_started_up(now))
    }

    /// Returns its listeners, including those that do not accept connections yet.
    pub(super) fn all_listeners(&self) -> impl Iterator<Item = &Listener> {
        self.overridden_listeners.as_ref().unwrap_or(&self.listeners).iter()
    }

    /// Returns the time of its next scheduled exit or change.
    pub(super) fn next_timer(&self) -> Option<Time> {
        [self.exit.map(|(at, _)| at), self.changes_at, self.next_drain_step()]
            .into_iter()
            .flatten()
            .min()
    }

    /// Closes its sockets and cancels its timers, because its processes have ended.
    pub(super) fn shut_down(&mut self) {
        self.close_ports();
        self.probes.clear();
        self.is_oom_killed = false;
        (self.exit, self.changes_at, self.drain, self.assumed_ready_at) = (None, None, None, None);
    }

    /// Appends to the log and drops the oldest entries beyond `LOG_MAX`.
    pub fn log(&mut self, at: Time, stream: Stream, text: &str) {
        let decline = self.take_declined(0);
        let text = Str::from(text);
        self.log_bytes += text.len();
        self.log.push(LogEntry { at, stream, text, decline, cause: self.stated.take() });
        while self.log_bytes > LOG_MAX
            && let Some(oldest) = self.log.get(self.log.start())
        {
            self.log_bytes -= oldest.text.len().min(self.log_bytes);
            self.log.cut_front(self.log.start() + 1);
        }
    }

    /// Appends an error to the log, with what it declines.
    pub(super) fn log_error(&mut self, at: Time, text: &Printout) {
        if text.is_declined() {
            self.declined = Some((0, Decline::Request));
        }
        self.log(at, Stream::Err, text.as_str());
    }

    /// Takes what a process has declined since the last write to its channel.
    pub(super) fn take_declined(&mut self, channel: u32) -> Option<Decline> {
        self.declined.take_if(|(of, _)| *of == channel).map(|(_, what)| what)
    }

    /// Returns a shell with the container's environment and working directory.
    pub(super) fn shell(config: &ContainerConfig) -> Shell {
        let mut shell = Shell {
            dialect: match config.place.flavour {
                Flavour::Busybox => Dialect::Ash,
                Flavour::Gnu => Dialect::Dash,
            },
            name: "sh".into(),
            cwd: if config.directory.is_empty() { "/".into() } else { config.directory.clone() },
            ..Shell::default()
        };
        for (name, value) in &config.env {
            shell.vars.insert(name.clone(), Var { is_exported: true, ..Var::from(value.as_str()) });
        }
        let cwd = shell.cwd.clone();
        shell.set("PWD", &cwd);
        shell
    }

    /// Returns the tail of the log: at most 80 lines and 2048 bytes.
    pub(super) fn log_tail(&self) -> Str {
        let text: String = self.log.iter().map(|entry| entry.text.as_str()).collect();
        let lines: Vec<&str> = text.split_inclusive('\n').collect();
        let mut text = lines[lines.len().saturating_sub(80)..].concat();
        let mut from = text.len().saturating_sub(2048);
        while !text.is_char_boundary(from) {
            from += 1;
        }
        text.split_off(from).into()
    }
}

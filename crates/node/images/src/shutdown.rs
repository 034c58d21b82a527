//! What a server does at SIGTERM: it exits, ignores the signal, or drains its requests.

use super::container::ContainerInstance;
use super::overrides::duration;
use super::view::View;
use orrery_sim::{Duration, Time};

/// The interval at which a draining proxy checks for the responses that it waits for.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// A server's reaction to SIGTERM.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum OnSigterm {
    /// It exits at once, which cuts its requests.
    Exit,
    Ignore,
    /// It keeps serving for this long. Then it closes its ports and its idle connections, finishes
    /// its requests and exits.
    Drain(Duration),
}

/// The progress of a server that drains.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Drain {
    process: u32,
    code: i32,
    /// The time at which it closes its ports; `None` once it has.
    closes_at: Option<Time>,
    /// The earliest time of its exit.
    exits_at: Time,
}

impl OnSigterm {
    /// Parses `exit`, `ignore`, `drain`, or the time to keep serving before the drain.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        match text {
            "exit" => Some(Self::Exit),
            "ignore" => Some(Self::Ignore),
            "drain" => Some(Self::Drain(Duration::ZERO)),
            _ => duration(text).map(Self::Drain),
        }
    }
}

/// Handles SIGTERM in a process whose program takes `after` to exit with `code`. Returns the time
/// until the exit, or `None` if the process keeps running.
pub(crate) fn begin(
    view: &mut View<'_>,
    process: u32,
    (after, code): (Duration, i32),
) -> Option<Duration> {
    let now = view.now;
    let is_main = view.attachment.channel == 0;
    let container = view.container_mut();
    let overridden = container.overrides.0.on_sigterm;
    let own = container.config.image.known().and_then(|image| image.server()?.on_sigterm);
    // A program without a handler ignores the signal only as PID 1.
    let has_init = ["tini", "dumb-init"].iter().any(|it| container.config.expected.names(it));
    let is_pid1 = process == container.main_pid && container.runs_init() && !has_init;
    let own = own.filter(|it| *it != OnSigterm::Ignore || is_pid1);
    let own = own.filter(|_| !container.listeners.is_empty());
    match overridden.or(own).filter(|_| is_main) {
        None => return Some(after),
        Some(OnSigterm::Exit) => return Some(Duration::ZERO),
        Some(OnSigterm::Ignore) => {}
        Some(OnSigterm::Drain(delay)) => {
            let (after, code) = if overridden.is_some() { (delay, 0) } else { (after, code) };
            let closes_at = Some(now + delay);
            let exits_at = now + after.max(delay);
            container.drain.get_or_insert(Drain { process, code, closes_at, exits_at });
        }
    }
    None
}

impl ContainerInstance {
    /// Returns the time of the next step of its drain, if one will come.
    pub(super) fn next_drain_step(&self) -> Option<Time> {
        let drain = self.drain?;
        let exit = || Some(drain.exits_at.max(self.requests.finished_at()?));
        drain.closes_at.or_else(exit)
    }

    /// Closes the ports of a draining server when that is due. Returns its process and exit code
    /// once its requests are finished, including those that it forwarded.
    pub(super) fn step_drain(&mut self, now: Time, is_forwarding: bool) -> Option<(u32, i32)> {
        if self.drain.as_mut()?.closes_at.take_if(|at| *at <= now).is_some() {
            self.close_ports();
        }
        self.next_drain_step().filter(|at| *at <= now)?;
        if is_forwarding || self.requests.held > 0 {
            self.drain.as_mut()?.exits_at = now + POLL_INTERVAL;
            return None;
        }
        self.drain.take().map(|drain| (drain.process, drain.code))
    }
}

//! Round-robin scheduling: runs a machine's processes in time slices, throttles busy ones and
//! fast-forwards steady loops.
//!
//! Invariant: work per simulated instant is bounded by [`STEPS_MAX`]. Beyond that, the machine is
//! throttled with exponential backoff.
//!
//! An endless loop is throttled at once, a loop that can end after 4 s, and any other command that
//! the user waits for after 1 s. The process still counts as using its CPU.

use super::Machine;
use crate::World;
use crate::process::{Flow, Kernel, Process};
use crate::shell::Dialect;
use orrery_sim::{Duration, Time};

/// Steps a process runs before the next one is scheduled.
const TIME_SLICE: u32 = 500;
/// Maximum number of steps per simulated instant.
const STEPS_MAX: u32 = 20_000;
/// Bytes expanded or written that count as one more step.
const STEP_BYTES: usize = 4 << 10;
/// Initial and maximum delay for throttling busy processes.
const BACKOFF: (Duration, Duration) = (Duration::from_millis(10), Duration::from_secs(3600));
/// Number of rounds after which the delay of a command that the user waits for starts to grow.
const FULL_SPEED_ROUNDS: u32 = 100;
/// The same for loops that have a way to end: enough for 100,000 iterations of several commands.
const FINITE_LOOP_ROUNDS: u32 = 400;
/// Maximum number of unreaped exit statuses kept.
const EXITED_MAX: usize = 1000;
/// Number of iterations of a steady loop that still run when fast-forwarding.
const ITERATIONS_KEPT: u32 = 2000;

impl Machine {
    /// Runs processes until all are blocked or the step budget for this instant is used up.
    pub fn run(&mut self, world: &mut dyn World) {
        let now = world.now();
        if self.backoff.is_some_and(|(until, _)| until > now) {
            return;
        }
        let mut left = STEPS_MAX;
        while let Some(at) = self.next_ready(now, world.version()) {
            let mut process = self.processes.remove(at);
            world.enter(process.attachment);
            process.shell.pid_offset = world.pid_offset();
            let mut kernel = self.kernel(world);
            let mut flow = Flow::Continue;
            let mut steps = 0;
            process.is_spinning = false;
            while matches!(flow, Flow::Continue) && steps < TIME_SLICE {
                flow = process.step(&mut kernel);
                steps += 1 + (std::mem::take(&mut kernel.bytes) / STEP_BYTES) as u32;
            }
            let Kernel { spawned, signals, .. } = kernel;
            if let Flow::Exited(status) = flow {
                self.pipes.release(process.id);
                self.exited.insert(process.id, status);
                while self.exited.len() > EXITED_MAX {
                    self.exited.pop_first();
                }
            } else {
                self.processes.push(process);
            }
            self.processes.extend(spawned);
            for (id, name) in signals {
                // Not even SIGKILL reaches PID 1 from inside its namespace.
                let is_init = world.is_init(id);
                if !(is_init && name == "KILL" || world.absorbs_signal(id, &name)) {
                    self.signal(id, &name, is_init);
                }
            }
            left = left.saturating_sub(steps);
            let is_spinning = steps >= TIME_SLICE && self.is_only_spinning(now, world.version());
            if left == 0 || is_spinning {
                return self.throttle(now, is_spinning);
            }
        }
        (self.backoff, self.busy_rounds) = (None, 0);
    }

    /// Returns whether a process is ready, and all ready ones repeat a loop without any effect.
    fn is_only_spinning(&self, now: Time, version: u64) -> bool {
        let is_ready = |it: &&Process| it.is_ready(now, &self.pipes, &self.exited, version);
        let mut ready = self.processes.iter().filter(is_ready).peekable();
        ready.peek().is_some() && ready.all(|process| process.is_spinning)
    }

    /// Delays the next round. A loop that can end and a command that the user waits for first run
    /// at full speed for a while.
    fn throttle(&mut self, now: Time, is_spinning: bool) {
        let (first, max) = BACKOFF;
        let is_awaited =
            |it: &Process| it.attachment.channel > 0 || it.shell.dialect == Dialect::Interactive;
        self.busy_rounds = self.busy_rounds.saturating_add(1);
        let full_speed_rounds = match () {
            () if is_spinning => 0,
            () if self.processes.iter().any(Process::is_in_finite_loop) => FINITE_LOOP_ROUNDS,
            () if self.processes.last().is_some_and(is_awaited) => FULL_SPEED_ROUNDS,
            () => 0,
        };
        let is_patient = self.busy_rounds <= full_speed_rounds;
        let doubled = self.backoff.filter(|_| !is_patient).map(|(_, before)| (before * 2).min(max));
        let backoff = doubled.unwrap_or(first);
        self.backoff = Some((now + backoff, backoff));
    }

    /// Returns whether busy processes wait for their next round.
    pub fn is_throttled(&self) -> bool {
        self.backoff.is_some()
    }

    /// Returns the number of busy-looping processes in an environment.
    pub fn busy_count(&self, env_id: u16) -> u32 {
        let in_env = self.processes.iter().filter(|process| process.attachment.env_id == env_id);
        in_env.filter(|process| self.is_throttled() && process.is_computing()).count() as u32
    }

    /// Counts a network call of a process. Returns the duration of an iteration if the call is part
    /// of a loop that repeats without changing anything.
    pub fn count_call(&mut self, id: u32) -> Option<Duration> {
        self.get_mut(id)?.count_call()
    }

    /// Lets the current iteration of a repeating loop stand for `repeats` further ones.
    pub fn set_repeats(&mut self, id: u32, repeats: u32) {
        if let Some(process) = self.get_mut(id) {
            process.set_repeats(repeats);
        }
    }

    /// Returns whether the timer at `time` belongs to a loop that calls the network in every
    /// iteration.
    pub fn repeats_at(&self, time: Time) -> bool {
        self.processes.iter().any(|it| it.is_repeating() && it.next_wakeup() == Some(time))
    }

    fn next_ready(&self, now: Time, version: u64) -> Option<usize> {
        let is_ready =
            |process: &Process| process.is_ready(now, &self.pipes, &self.exited, version);
        self.processes.iter().position(is_ready)
    }

    /// Returns the time of the next timer, if any.
    pub fn next_wakeup(&self) -> Option<Time> {
        if let Some((until, _)) = self.backoff {
            return Some(until);
        }
        self.processes.iter().filter_map(Process::next_wakeup).min()
    }

    /// Returns whether every process with a timer is in a loop that repeats identically until a
    /// file changes.
    pub fn is_steady(&self, version: u64) -> bool {
        let is_steady = |process: &Process| {
            process.next_wakeup().is_none()
                || process.steady_loop.is_some_and(|(_, then)| then == version)
        };
        self.backoff.is_none() && self.processes.iter().all(is_steady)
    }

    /// Skips the iterations of steady loops that are too far before `until` to matter.
    pub fn fast_forward(&mut self, now: Time, until: Time, version: u64) {
        if !self.is_steady(version) {
            return;
        }
        for process in &mut self.processes {
            let Some((period, _)) = process.steady_loop else { continue };
            let kept = period.saturating_mul(ITERATIONS_KEPT);
            let left = until.since(now).saturating_sub(kept);
            let iterations = left.as_micros() / period.as_micros().max(1);
            process
                .extend_sleep(period.saturating_mul(u32::try_from(iterations).unwrap_or(u32::MAX)));
        }
    }
}

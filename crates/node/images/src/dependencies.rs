//! What a program does while its required calls fail or it lacks a majority of its replicas.
//!
//! The cluster finds out and reports it. Only a profile makes a program depend on either.

use super::container::ContainerInstance;
use super::profile::settings::Startup;
use orrery_api::Str;
use orrery_sim::{Duration, Time};
use orrery_userland::{ExitStatus, Stream};

/// The time that a program takes to give up at its start.
const EXIT_DELAY: Duration = Duration::from_millis(500);

/// The state of what a container depends on.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Dependencies {
    /// A sentence on a required call that cannot connect.
    pub failed_call: Option<Str>,
    pub lacks_majority: bool,
}

/// The progress of a start-up that needs its calls.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum StartupGate {
    Open,
    /// The calls have not connected yet. A program that runs to completion has the run time and
    /// the exit code that follow once they do.
    Waiting(Option<(Duration, i32)>),
    /// The program is about to exit.
    Failed,
}

impl ContainerInstance {
    /// Takes a report of its dependencies, and returns whether anything changed.
    pub(super) fn set_dependencies(&mut self, mut state: Dependencies, now: Time) -> bool {
        let Some(described) = self.overrides.0.described.clone() else { return false };
        let gate = self.startup_gate;
        state.lacks_majority &= described.needs_majority;
        if gate == StartupGate::Open && !described.health_needs_calls() {
            state.failed_call = None;
        }
        if state.failed_call != self.dependencies.failed_call {
            let line = state.failed_call.as_deref().unwrap_or("the required calls connect");
            self.log(now, Stream::Err, &format!("{line}\n"));
        }
        if state.lacks_majority != self.dependencies.lacks_majority {
            let verb = if state.lacks_majority { "cannot reach" } else { "reaches" };
            self.log(now, Stream::Err, &format!("this replica {verb} a majority\n"));
        }
        if let StartupGate::Waiting(end) = gate {
            // A script cannot be held back, and must not succeed without its calls.
            let can_wait = end.is_some() || !self.config.expected.runs_to_completion;
            if state.failed_call.is_none() {
                self.finish_startup(now);
            } else if described.startup_needs_calls == Some(Startup::Exit) || !can_wait {
                self.startup_gate = StartupGate::Failed;
                self.plan_exit(now + EXIT_DELAY, 1);
            }
        }
        let has_changed = state != self.dependencies || gate != self.startup_gate;
        self.dependencies = state;
        has_changed
    }

    /// Lets a program go on that has waited for its calls.
    pub(super) fn finish_startup(&mut self, now: Time) {
        let StartupGate::Waiting(end) = self.startup_gate else { return };
        self.startup_gate = StartupGate::Open;
        if let Some((after, code)) = end {
            self.plan_exit(now + after, code);
        }
    }

    fn plan_exit(&mut self, at: Time, code: i32) {
        self.own_exit = Some((at, ExitStatus { code, is_oom_killed: false }));
        self.exit = self.exit.filter(|(sooner, _)| *sooner < at).or(self.own_exit);
    }
}

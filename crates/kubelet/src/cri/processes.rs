//! The processes in containers that live elsewhere: those of the control plane.
//!
//! A container of a static pod starts and ends one of them, as runc would; what it does then it
//! does outside the runtime. Invariant: whoever carries [`Processes::take_asked`] out says
//! afterwards what has come of it.

use std::sync::Arc;

use orrery_api::Str;
use orrery_sim::{Duration, Fingerprint, Time, VecMap};

/// How many logs are kept of processes that have failed.
const LOGS_MAX: usize = 16;

/// How a process is.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum State {
    /// It runs.
    Runs,
    /// It has been told to end.
    Ends,
    /// It runs as soon as its container is started.
    Waits,
}

/// Why a process ends by itself soon after its start.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Failure {
    /// After how long.
    pub after: Duration,
    /// With what code.
    pub code: i32,
    /// What it prints before, each after so long.
    pub lines: Vec<(Duration, String)>,
}

/// The processes that live elsewhere, by the names of their manifests.
#[derive(Clone, Default, Debug)]
pub struct Processes {
    all: VecMap<Str, State>,
    asked: Vec<(Str, bool)>,
    /// What those have printed that have failed, by the run of their container.
    logs: VecMap<(Str, u32), Arc<Failure>>,
}

impl Processes {
    /// A process runs now, or does so no longer. Says whether that was to be expected: otherwise it
    /// has failed, and nothing starts it but whoever has stopped it.
    pub fn set(&mut self, name: &Str, runs: bool) -> bool {
        let before = self.all.get(name).copied();
        match (runs, before) {
            (true, _) => _ = self.all.insert(name.clone(), State::Runs),
            (false, Some(State::Ends | State::Waits)) => {
                self.all.insert(name.clone(), State::Waits);
                return true;
            }
            (false, _) => _ = self.all.remove(name),
        }
        runs
    }

    /// Whether a process runs.
    pub fn runs(&self, name: &str) -> bool {
        self.all.get(name) == Some(&State::Runs)
    }

    /// Whether a process runs as soon as its container is started.
    pub fn waits(&self, name: &str) -> bool {
        matches!(self.all.get(name), Some(State::Ends | State::Waits))
    }

    /// A manifest is there for a process that has had none.
    pub fn expect(&mut self, name: &Str) {
        self.all.entry(name.clone()).or_insert(State::Waits);
    }

    /// A process ends by itself: it runs again when its container is started again.
    pub fn wait(&mut self, name: &Str) {
        self.all.insert(name.clone(), State::Waits);
    }

    /// The container of a process has been started.
    pub fn begin(&mut self, name: &Str) {
        self.asked.push((name.clone(), true));
    }

    /// The container of a process is told to end.
    pub fn end(&mut self, name: &Str) {
        if self.runs(name) {
            self.all.insert(name.clone(), State::Ends);
            self.asked.push((name.clone(), false));
        }
    }

    /// What is to be done since this was last taken: which are to start (`true`) and which to end.
    pub fn take_asked(&mut self) -> Vec<(Str, bool)> {
        std::mem::take(&mut self.asked)
    }

    /// Whether there is anything to be done.
    pub fn has_asked(&self) -> bool {
        !self.asked.is_empty()
    }

    /// The run of a container has failed so.
    pub fn fail(&mut self, name: &Str, attempt: u32, failure: Arc<Failure>) {
        self.logs.insert((name.clone(), attempt), failure);
        while self.logs.len() > LOGS_MAX {
            self.logs.pop_first();
        }
    }

    /// How the run of a container has failed, if it has.
    pub fn failure(&self, name: &str, attempt: u32) -> Option<&Arc<Failure>> {
        self.logs.get(&(Str::from(name), attempt))
    }

    /// The machine has lost its power.
    pub fn clear(&mut self) {
        self.all.clear();
        self.asked.clear();
    }
}

/// The number that its machine knows a process by. `name` is that of a service, or the identity of
/// a container.
pub fn pid(name: &str, since: Time) -> u32 {
    let mut hash = Fingerprint::new();
    hash.str(name);
    hash.u64(since.as_micros());
    400 + (hash.finish() % 30_000) as u32
}

//! External processes: the control plane components, which run in static pods but are simulated
//! outside the runtime.
//!
//! A static pod's container starts and stops its process, as runc would. Invariant: the caller that
//! executes the requests from [`Processes::take_process_requests`] reports each result back.

use std::sync::Arc;

use orrery_api::Str;
use orrery_sim::{Duration, Fingerprint, Time, VecMap};

/// The maximum number of logs kept for failed processes.
const LOGS_MAX: usize = 16;
/// The maximum number of notes kept.
const NOTES_MAX: usize = 64;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum ProcessState {
    Running,
    /// The process has been signaled to stop.
    Stopping,
    /// The process will run as soon as its container starts.
    AwaitingStart,
}

/// The failure of a process shortly after its start.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Failure {
    /// The time from start to exit.
    pub after: Duration,
    /// The exit code.
    pub code: i32,
    /// The log lines, each with its offset from the start.
    pub lines: Vec<(Duration, String)>,
}

/// The external processes, by manifest name.
#[derive(Clone, Default, Debug)]
pub struct Processes {
    all: VecMap<Str, ProcessState>,
    requests: Vec<(Str, bool)>,
    /// The logs of failed processes, by name and container attempt.
    logs: VecMap<(Str, u32), Arc<Failure>>,
    /// The log lines that the processes have printed since their startup, with name and time.
    notes: Vec<(&'static str, Time, Str)>,
    /// The running processes that have logged that they hold their lease.
    pub leaders: Vec<&'static str>,
    /// The mode of the kube-proxy that started last.
    pub proxy_mode: Option<&'static str>,
}

impl Processes {
    /// Appends a line to the log of a process.
    pub fn note(&mut self, name: &'static str, at: Time, line: String) {
        self.notes.drain(..self.notes.len().saturating_sub(NOTES_MAX - 1));
        self.notes.push((name, at, line.into()));
    }

    /// Returns the lines appended to the log of a process, with their times.
    pub fn notes(&self, name: &str) -> impl Iterator<Item = (Time, &str)> {
        self.notes.iter().filter(move |it| it.0 == name).map(|(_, at, line)| (*at, line.as_str()))
    }

    /// Records that a process started or stopped, and returns whether that was expected. After an
    /// unexpected stop, the kubelet cannot restart the process; only the user who stopped it can.
    pub fn set(&mut self, name: &Str, runs: bool) -> bool {
        let before = self.all.get(name).copied();
        self.leaders.retain(|leader| runs || *leader != name.as_str());
        match (runs, before) {
            (true, _) => _ = self.all.insert(name.clone(), ProcessState::Running),
            (false, Some(ProcessState::Stopping | ProcessState::AwaitingStart)) => {
                self.all.insert(name.clone(), ProcessState::AwaitingStart);
                return true;
            }
            (false, _) => _ = self.all.remove(name),
        }
        runs
    }

    /// Returns whether a process is running.
    pub fn runs(&self, name: &str) -> bool {
        self.all.get(name) == Some(&ProcessState::Running)
    }

    /// Returns whether a process will run as soon as its container starts.
    pub fn waits(&self, name: &str) -> bool {
        matches!(self.all.get(name), Some(ProcessState::Stopping | ProcessState::AwaitingStart))
    }

    /// Registers the process of a new manifest, unless it is already known.
    pub fn expect(&mut self, name: &Str) {
        self.all.entry(name.clone()).or_insert(ProcessState::AwaitingStart);
    }

    /// Marks a process as exiting on its own, to run again when its container restarts.
    pub fn wait(&mut self, name: &Str) {
        self.all.insert(name.clone(), ProcessState::AwaitingStart);
    }

    /// Requests the start of a process whose container has started.
    pub fn begin(&mut self, name: &Str) {
        self.requests.push((name.clone(), true));
    }

    /// Requests that a running process stop.
    pub fn end(&mut self, name: &Str) {
        if self.runs(name) {
            self.all.insert(name.clone(), ProcessState::Stopping);
            self.requests.push((name.clone(), false));
        }
    }

    /// Takes the pending requests to start (`true`) or stop processes.
    pub fn take_process_requests(&mut self) -> Vec<(Str, bool)> {
        std::mem::take(&mut self.requests)
    }

    /// Returns whether there are pending requests.
    pub fn has_process_requests(&self) -> bool {
        !self.requests.is_empty()
    }

    /// Stores the failure of one container attempt.
    pub fn fail(&mut self, name: &Str, attempt: u32, failure: Arc<Failure>) {
        self.logs.insert((name.clone(), attempt), failure);
        while self.logs.len() > LOGS_MAX {
            self.logs.pop_first();
        }
    }

    /// Returns the failure of one container attempt, if any.
    pub fn failure(&self, name: &str, attempt: u32) -> Option<&Arc<Failure>> {
        self.logs.get(&(Str::from(name), attempt))
    }

    /// Forgets all processes and requests, as after a power loss.
    pub fn clear(&mut self) {
        self.all.clear();
        self.requests.clear();
    }
}

/// Derives a host PID from a service name or container ID and its start time.
pub fn pid(name: &str, since: Time) -> u32 {
    let mut hash = Fingerprint::new();
    hash.str(name);
    hash.u64(since.as_micros());
    400 + (hash.finish() % 30_000) as u32
}

//! External processes: the control plane components, which run in static pods but are simulated
//! outside the runtime.
//!
//! A static pod's container starts, signals and kills its process, as runc would, and its probes
//! get the answers that the caller has read off the process. Invariant: the caller that executes
//! the requests from [`Processes::take_process_requests`] reports each result back.

use std::fmt::Debug;
use std::sync::Arc;

use orrery_api::{HttpRequest, Str};
use orrery_sim::{Duration, Fingerprint, Time, VecMap};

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

/// What a probe asks of a process.
#[derive(Clone, PartialEq, Debug)]
pub struct HealthCheck {
    /// The manifest name.
    pub process: Str,
    pub port: u16,
    pub is_tls: bool,
    /// The request; `None` for a probe that only connects.
    pub request: Option<Arc<HttpRequest>>,
}

/// What a process answers to a [`HealthCheck`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Health {
    Refused,
    /// It accepts the connection, and never answers.
    Silent,
    /// It speaks plain HTTP to a client that expects TLS.
    Unencrypted,
    /// The HTTP status; 200 for a probe that only connects.
    Status(u16),
}

/// What the processes of a machine have done, as far as their logs tell of it.
pub trait ProcessLog: Debug + Send + Sync {
    /// Returns when the process began that was running at `at`. One that a kubelet has adopted is
    /// older than its container.
    fn start_of(&self, process: &str, at: Time) -> Option<Time>;

    /// Returns the lines that a process wrote from `since` to `until`, with their times.
    fn lines(&self, process: &str, since: Time, until: Time) -> Vec<(Time, String)>;
}

/// The external processes, by manifest name.
#[derive(Clone, Default, Debug)]
pub struct Processes {
    all: VecMap<Str, ProcessState>,
    requests: Vec<(Str, bool)>,
    /// The processes whose containers have ended under them.
    kills: Vec<Str>,
    /// What the processes answer to their probes at present.
    pub health: Vec<(HealthCheck, Health)>,
    pub log: Option<Arc<dyn ProcessLog>>,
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

    /// Returns whether a process has not exited yet, even if it has been asked to.
    pub(crate) fn is_alive(&self, name: &str) -> bool {
        matches!(self.all.get(name), Some(ProcessState::Running | ProcessState::Stopping))
    }

    /// Requests that a process be killed at once.
    pub(crate) fn kill(&mut self, name: &Str) {
        if self.is_alive(name) {
            self.all.insert(name.clone(), ProcessState::Stopping);
            self.kills.push(name.clone());
        }
    }

    /// Takes the names of the processes to kill.
    pub(crate) fn take_kills(&mut self) -> Vec<Str> {
        std::mem::take(&mut self.kills)
    }

    /// Requests that a running process stop, as SIGTERM does.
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
        !self.requests.is_empty() || !self.kills.is_empty()
    }

    /// Stores the failure of one container attempt.
    pub fn fail(&mut self, name: &Str, attempt: u32, failure: Arc<Failure>) {
        self.forget_failures(name, attempt);
        self.logs.insert((name.clone(), attempt), failure);
    }

    /// Forgets the failures of a process that is at `attempt`, except that of the attempt before.
    /// A new pod counts its attempts from 0 again.
    pub(crate) fn forget_failures(&mut self, name: &Str, attempt: u32) {
        self.logs.retain(|(other, earlier), _| other != name || *earlier + 1 == attempt);
    }

    /// Returns the failure of one container attempt, if any.
    pub fn failure(&self, name: &str, attempt: u32) -> Option<&Arc<Failure>> {
        self.logs.get(&(Str::from(name), attempt))
    }

    /// Forgets all processes and requests, as after a power loss.
    pub fn clear(&mut self) {
        self.all.clear();
        self.requests.clear();
        self.kills.clear();
    }
}

/// Derives a host PID from a service name or container ID and its start time.
pub fn pid(name: &str, since: Time) -> u32 {
    let mut hash = Fingerprint::new();
    hash.str(name);
    hash.u64(since.as_micros());
    400 + (hash.finish() % 30_000) as u32
}

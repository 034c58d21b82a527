//! Blocking calls by replay: whenever a wait completes, the command's current step is rerun from
//! the start and given the recorded results of its earlier waits.
//!
//! A command therefore reads like blocking code while its state is plain data. Models no part of
//! etcdctl; it replaces goroutines. Invariant: a step is a pure function of its [`CommandEnv`], its
//! [`StepState`] and the completions so far.

use std::sync::Arc;

use super::command::Format;
use super::snapshot::registry::{Database, SnapshotRegistry};
use crate::io::SavedFile;
use crate::tls::TlsOptions;
use orrery_api::{Stored, Str};
use orrery_cli_runtime::files::Files;
use orrery_cli_runtime::flags::Flags;
use orrery_cli_runtime::screen::OutputChunk;
use orrery_etcd::rpc::{Cancelled, Events, Reply, Request, Response};
use orrery_sim::{Address, Duration, Time};

/// Exit codes. Models pkg/cobrautl/error.go.
pub(crate) mod exit {
    /// A general failure.
    pub(crate) const ERROR: i32 = 1;
    /// A connection or RPC failure.
    pub(crate) const BAD_CONNECTION: i32 = 2;
    /// Invalid input on stdin.
    pub(crate) const INVALID_INPUT: i32 = 3;
    /// An unsupported flag value or output format.
    pub(crate) const BAD_FEATURE: i32 = 4;
    /// A failure to fetch or to store a snapshot.
    pub(crate) const INTERRUPTED: i32 = 5;
    /// Invalid arguments.
    pub(crate) const BAD_ARGS: i32 = 128;
}

/// The reason a step returns early.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Stop {
    /// The step is blocked on a wait.
    Waiting,
    /// The command failed, with this message and exit code.
    Failed(String, i32),
}

/// The result of an operation that may block or fail.
pub(crate) type Flow<T> = Result<T, Stop>;

/// The action after a step completes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Next {
    /// Runs another step.
    Again,
    /// Exits with this code.
    Exit(i32),
}

/// The state a command keeps between steps.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct StepState {
    /// The number of completed steps.
    pub steps: u32,
}

/// An etcd endpoint.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Endpoint {
    /// The endpoint as the user wrote it.
    pub name: String,
    /// The resolved address; `None` if the endpoint is unreachable.
    pub address: Option<Address>,
}

/// A command's immutable inputs.
#[derive(Clone, Debug)]
pub struct CommandEnv {
    pub flags: Flags,
    /// The positional arguments.
    pub args: Vec<String>,
    pub endpoints: Vec<Endpoint>,
    pub format: Format,
    /// `--command-timeout`.
    pub timeout: Duration,
    pub stdin: Option<Str>,
    pub files: Files,
    /// The snapshots behind the snapshot files.
    pub snapshots: SnapshotRegistry,
    pub hosts: super::Hosts,
    /// The certificates, if the members check them.
    pub tls: Option<TlsOptions>,
    /// Whether a snapshot needs no directory, and a restore no consistent flags.
    pub is_lenient: bool,
}

/// The event a step is blocked on.
#[derive(Clone, Debug)]
pub enum WaitFor {
    /// Responses to a request sent concurrently to one endpoint of each set. The flag is true if
    /// the command timeout applies.
    Responses(Vec<Arc<[Endpoint]>>, Arc<Request<Stored>>, bool),
    /// The next watch response.
    Events,
    /// A sleep.
    Pause(Duration),
}

/// The recorded result of a wait.
#[derive(Clone, Debug)]
pub enum Completion {
    /// A response, with the request's index in its batch.
    Responded(usize, Arc<Response<Stored>>),
    /// A request that got no response: its index in its batch, and the error.
    NoResponse(usize, &'static str),
    /// Watch events, or the watch's cancellation.
    Events(Result<Events<Stored>, Cancelled>),
    /// The sleep ended.
    Paused,
}

/// etcd's response header.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Header {
    /// The cluster ID.
    pub cluster: u64,
    /// The member ID.
    pub member: u64,
    pub revision: u64,
    /// The Raft term.
    pub term: u64,
}

/// The result of a request: a response or an error message.
pub(crate) type RpcResult = Result<(Header, Reply<Stored>), String>;

/// The context of one run of a step.
#[derive(Debug)]
pub struct StepContext<'a> {
    pub env: &'a CommandEnv,
    pub state: StepState,
    completions: std::slice::Iter<'a, (Time, Completion)>,
    now: Time,
    wait_for: Option<WaitFor>,
    output: Vec<OutputChunk>,
    saved: Vec<SavedFile>,
}

/// The effects of one run of a step.
#[derive(Debug)]
pub struct StepOutcome {
    /// The event the step is blocked on, if any.
    pub wait_for: Option<WaitFor>,
    /// Everything the step printed.
    pub output: Vec<OutputChunk>,
    /// The files the step wrote.
    pub saved: Vec<SavedFile>,
    pub state: StepState,
    /// The time at which the run ended.
    pub now: Time,
}

impl<'a> StepContext<'a> {
    /// Creates the context for a step that started at `now`, replaying `completions`.
    pub fn new(
        env: &'a CommandEnv,
        state: StepState,
        now: Time,
        completions: &'a [(Time, Completion)],
    ) -> Self {
        let completions = completions.iter();
        Self { env, state, completions, now, wait_for: None, output: Vec::new(), saved: Vec::new() }
    }

    pub fn finish(self) -> StepOutcome {
        let Self { wait_for, output, saved, state, now, .. } = self;
        StepOutcome { wait_for, output, saved, state, now }
    }

    /// Returns the time of the last replayed completion, or else the step's start time.
    pub fn now(&self) -> Time {
        self.now
    }

    /// Prints text to stdout.
    pub fn print(&mut self, text: impl Into<String>) {
        let text: String = text.into();
        if !text.is_empty() {
            self.output.push(OutputChunk::out(text));
        }
    }

    /// Prints a line to stdout.
    pub fn println(&mut self, line: impl std::fmt::Display) {
        self.print(format!("{line}\n"));
    }

    /// Prints a line to stderr.
    pub fn eprintln(&mut self, line: impl std::fmt::Display) {
        self.output.push(OutputChunk::err(format!("{line}\n")));
    }

    /// Writes a file that holds `database`, or an empty one.
    pub fn save(&mut self, name: &str, database: Option<Database>) {
        self.saved.push((self.env.files.path(name).into(), database));
    }

    /// Sleeps for `duration`.
    pub fn pause(&mut self, duration: Duration) -> Flow<()> {
        self.await_completion(WaitFor::Pause(duration)).map(drop)
    }

    /// Sends a request to any endpoint, and fails the command on an error or timeout.
    pub fn call(&mut self, request: Request<Stored>) -> Flow<(Header, Reply<Stored>)> {
        self.request(request)?.map_err(failed)
    }

    /// Sends a request to one specific endpoint.
    pub fn request_at(&mut self, endpoint: &Endpoint, request: Request<Stored>) -> Flow<RpcResult> {
        let wait_for = WaitFor::Responses(vec![[endpoint.clone()].into()], Arc::new(request), true);
        Ok(self.await_response(wait_for)?.1)
    }

    /// Sends a request to all `endpoints` concurrently. Returns the results in arrival order, each
    /// with its endpoint's index and arrival time.
    pub fn request_each(
        &mut self,
        endpoints: &[Endpoint],
        request: Request<Stored>,
    ) -> Flow<Vec<(usize, Time, RpcResult)>> {
        let each = endpoints.iter().map(|endpoint| [endpoint.clone()].into()).collect();
        let wait_for = WaitFor::Responses(each, Arc::new(request), true);
        let mut results = Vec::with_capacity(endpoints.len());
        for _ in endpoints {
            let (index, result) = self.await_response(wait_for.clone())?;
            results.push((index, self.now, result));
        }
        Ok(results)
    }

    /// Sends a request to any endpoint.
    pub fn request(&mut self, request: Request<Stored>) -> Flow<RpcResult> {
        let is_streaming = matches!(request, Request::Watch { .. } | Request::Snapshot);
        let any = vec![self.env.endpoints.as_slice().into()];
        Ok(self.await_response(WaitFor::Responses(any, Arc::new(request), !is_streaming))?.1)
    }

    fn await_response(&mut self, wait_for: WaitFor) -> Flow<(usize, RpcResult)> {
        match self.await_completion(wait_for)? {
            Completion::Responded(index, response) => {
                let Response { cluster, member, term, revision, .. } = *response;
                let header = Header { cluster, member, revision, term };
                let result = response.result.clone().map(|reply| (header, reply));
                Ok((index, result.map_err(|error| error.to_string())))
            }
            Completion::NoResponse(index, reason) => Ok((index, Err(reason.to_owned()))),
            Completion::Events(_) | Completion::Paused => {
                unreachable!("a request yields a response")
            }
        }
    }

    /// Waits for the next watch response.
    pub fn events(&mut self) -> Flow<Result<Events<Stored>, Cancelled>> {
        match self.await_completion(WaitFor::Events)? {
            Completion::Events(events) => Ok(events),
            _ => unreachable!("the completion matches the wait"),
        }
    }

    fn await_completion(&mut self, wait_for: WaitFor) -> Flow<Completion> {
        match self.completions.next() {
            Some((at, completion)) => {
                self.now = *at;
                Ok(completion.clone())
            }
            None => {
                self.wait_for = Some(wait_for);
                Err(Stop::Waiting)
            }
        }
    }
}

/// Fails with the exit code for invalid arguments.
pub(crate) fn bad_args<T>(text: impl Into<String>) -> Flow<T> {
    Err(Stop::Failed(text.into(), exit::BAD_ARGS))
}

/// Returns a general failure with message `text`.
pub(crate) fn failed(text: String) -> Stop {
    Stop::Failed(text, exit::ERROR)
}

/// Fails because the reply type does not match the request.
pub(crate) fn unexpected<T>() -> Flow<T> {
    Err(Stop::Failed("unexpected response".to_owned(), exit::ERROR))
}

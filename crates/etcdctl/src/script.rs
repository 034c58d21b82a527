//! Blocking calls by replay: whenever a wait completes, the command's current step is rerun from
//! the start and given the recorded results of its earlier waits.
//!
//! A command therefore reads like blocking code while its state is plain data. Models no part of
//! etcdctl; it replaces goroutines. Invariant: a step is a pure function of its [`CommandEnv`], its
//! [`StepState`] and the completions so far.

use std::sync::Arc;

use super::command::Format;
use super::snapshot::copies::Copies;
use orrery_api::{Stored, Str};
use orrery_cli_runtime::Saved;
use orrery_cli_runtime::files::Files;
use orrery_cli_runtime::flags::Flags;
use orrery_cli_runtime::screen::Piece;
use orrery_etcd::rpc::{Cancelled, Events, Reply, Request, Response};
use orrery_sim::{Address, Duration, Time};

/// Exit codes. Models pkg/cobrautl/error.go.
pub mod exit {
    /// A general failure.
    pub const ERROR: i32 = 1;
    /// A connection or RPC failure.
    pub const BAD_CONNECTION: i32 = 2;
    /// Invalid input on stdin.
    pub const INVALID_INPUT: i32 = 3;
    /// An unsupported flag value or output format.
    pub const BAD_FEATURE: i32 = 4;
    /// Invalid arguments.
    pub const BAD_ARGS: i32 = 128;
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
pub type Flow<T> = Result<T, Stop>;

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
pub struct Memory {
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
pub struct Env {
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
    pub copies: Copies,
    pub hosts: super::Hosts,
}

/// The event a step is blocked on.
#[derive(Clone, Debug)]
pub enum Want {
    /// Responses to a request sent concurrently to one endpoint of each set. The flag is true if
    /// the command timeout applies.
    Answers(Vec<Arc<[Endpoint]>>, Arc<Request<Stored>>, bool),
    /// The next watch response.
    Events,
    /// A sleep.
    Pause(Duration),
}

/// The recorded result of a wait.
#[derive(Clone, Debug)]
pub enum Heard {
    /// A response, with the request's index in its batch.
    Answer(usize, Arc<Response<Stored>>),
    /// A request that got no response: its index in its batch, and the error.
    Silence(usize, &'static str),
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
pub type Answer = Result<(Header, Reply<Stored>), String>;

/// The context of one run of a step.
#[derive(Debug)]
pub struct Ctx<'a> {
    pub env: &'a Env,
    pub memory: Memory,
    replies: std::slice::Iter<'a, (Time, Heard)>,
    now: Time,
    want: Option<Want>,
    shown: Vec<Piece>,
    saved: Vec<Saved>,
}

/// The effects of one run of a step.
#[derive(Debug)]
pub struct Outcome {
    /// The event the step is blocked on, if any.
    pub want: Option<Want>,
    /// Everything the step printed.
    pub shown: Vec<Piece>,
    /// The files the step wrote.
    pub saved: Vec<Saved>,
    pub memory: Memory,
    /// The time at which the run ended.
    pub now: Time,
}

impl<'a> Ctx<'a> {
    /// Creates the context for a step that started at `now`, replaying `completions`.
    pub fn new(env: &'a Env, memory: Memory, now: Time, replies: &'a [(Time, Heard)]) -> Self {
        let replies = replies.iter();
        Self { env, memory, replies, now, want: None, shown: Vec::new(), saved: Vec::new() }
    }

    pub fn finish(self) -> Outcome {
        let Self { want, shown, saved, memory, now, .. } = self;
        Outcome { want, shown, saved, memory, now }
    }

    /// Returns the time of the last replayed completion, or else the step's start time.
    pub fn now(&self) -> Time {
        self.now
    }

    /// Prints text to stdout.
    pub fn print(&mut self, text: impl Into<String>) {
        let text: String = text.into();
        if !text.is_empty() {
            self.shown.push(Piece::out(text));
        }
    }

    /// Prints a line to stdout.
    pub fn say(&mut self, line: impl std::fmt::Display) {
        self.print(format!("{line}\n"));
    }

    /// Prints a line to stderr.
    pub fn complain(&mut self, line: impl std::fmt::Display) {
        self.shown.push(Piece::err(format!("{line}\n")));
    }

    /// Writes a snapshot file.
    pub fn save(&mut self, saved: Saved) {
        self.saved.push(saved);
    }

    /// Sleeps for `duration`.
    pub fn pause(&mut self, duration: Duration) -> Flow<()> {
        self.hear(Want::Pause(duration)).map(drop)
    }

    /// Sends a request to any endpoint, and fails the command on an error or timeout.
    pub fn call(&mut self, request: Request<Stored>) -> Flow<(Header, Reply<Stored>)> {
        self.ask(request)?.map_err(failed)
    }

    /// Sends a request to one specific endpoint.
    pub fn ask_at(&mut self, endpoint: &Endpoint, request: Request<Stored>) -> Flow<Answer> {
        let want = Want::Answers(vec![[endpoint.clone()].into()], Arc::new(request), true);
        Ok(self.hear_answer(want)?.1)
    }

    /// Sends a request to all `endpoints` concurrently. Returns the results in arrival order, each
    /// with its endpoint's index and arrival time.
    pub fn ask_each(
        &mut self,
        endpoints: &[Endpoint],
        request: Request<Stored>,
    ) -> Flow<Vec<(usize, Time, Answer)>> {
        let each = endpoints.iter().map(|endpoint| [endpoint.clone()].into()).collect();
        let want = Want::Answers(each, Arc::new(request), true);
        let mut answers = Vec::with_capacity(endpoints.len());
        for _ in endpoints {
            let (place, answer) = self.hear_answer(want.clone())?;
            answers.push((place, self.now, answer));
        }
        Ok(answers)
    }

    /// Sends a request to any endpoint.
    pub fn ask(&mut self, request: Request<Stored>) -> Flow<Answer> {
        let lasts = matches!(request, Request::Watch { .. } | Request::Snapshot);
        let any = vec![self.env.endpoints.as_slice().into()];
        Ok(self.hear_answer(Want::Answers(any, Arc::new(request), !lasts))?.1)
    }

    fn hear_answer(&mut self, want: Want) -> Flow<(usize, Answer)> {
        match self.hear(want)? {
            Heard::Answer(place, response) => {
                let Response { cluster, member, term, revision, .. } = *response;
                let header = Header { cluster, member, revision, term };
                let result = response.result.clone().map(|reply| (header, reply));
                Ok((place, result.map_err(|error| error.to_string())))
            }
            Heard::Silence(place, why) => Ok((place, Err(why.to_owned()))),
            Heard::Events(_) | Heard::Paused => unreachable!("a request yields a response"),
        }
    }

    /// Waits for the next watch response.
    pub fn events(&mut self) -> Flow<Result<Events<Stored>, Cancelled>> {
        match self.hear(Want::Events)? {
            Heard::Events(events) => Ok(events),
            _ => unreachable!("the completion matches the wait"),
        }
    }

    fn hear(&mut self, want: Want) -> Flow<Heard> {
        match self.replies.next() {
            Some((at, heard)) => {
                self.now = *at;
                Ok(heard.clone())
            }
            None => {
                self.want = Some(want);
                Err(Stop::Waiting)
            }
        }
    }
}

/// Fails with the exit code for invalid arguments.
pub fn bad_args<T>(text: impl Into<String>) -> Flow<T> {
    Err(Stop::Failed(text.into(), exit::BAD_ARGS))
}

/// Returns a general failure with message `text`.
pub fn failed(text: String) -> Stop {
    Stop::Failed(text, exit::ERROR)
}

/// Fails because the reply type does not match the request.
pub fn unexpected<T>() -> Flow<T> {
    Err(Stop::Failed("unexpected response".to_owned(), exit::ERROR))
}

//! The step runtime, which stands in for kubectl's goroutines. A step that has to wait is rerun
//! from its start when the result arrives, and its earlier replies are replayed to it.
//!
//! A command therefore reads like blocking code, yet is plain data that can be cloned, rewound and
//! replayed at any time. Models no part of kubectl.
//!
//! Invariant: a step is a pure function of its task, the [`CommandEnv`] and the replies so far.
//! Every rerun prints the same output, and output that was already shown is not repeated.

use std::sync::{Arc, OnceLock};

use super::config::KubeConfig;
use super::error::{Error, Unreachable};
use super::exec::Exec;
use super::globals::Globals;
use super::url;
use orrery_api::rpc::{
    Answer, Call, FieldValidation, Part, Request, Response, Selection, Table, WatchEvent,
};
use orrery_api::{
    Collection, Connect, HttpResponse, Key, List, Object, Resource, Served, Str, Value, quote,
};
use orrery_cli_runtime::files::Files;
use orrery_cli_runtime::screen::Piece;
use orrery_cli_runtime::text::Text;
use orrery_sim::{Duration, Time};

/// The reason why a step returned early.
#[derive(Clone, PartialEq, Debug)]
pub enum Stop {
    /// The step is suspended until a reply arrives.
    Waiting,
    /// The step failed, which fails the command.
    Failed(Error),
}

/// The result of an operation that may suspend or fail the step.
pub type Flow<T> = Result<T, Stop>;

/// The action to take after a step completes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Next {
    /// Run another step with the updated task.
    Again,
    /// Exit with this code.
    Exit(i32),
}

impl From<Error> for Stop {
    fn from(error: Error) -> Self {
        Self::Failed(error)
    }
}

/// The inputs of a command, which stay fixed while it runs.
#[derive(Clone, Debug)]
pub struct Env {
    pub files: Files,
    /// Piped input, if any.
    pub stdin: Option<Str>,
    pub config: Arc<KubeConfig>,
    /// The `curl` request being relayed, if any. Every response is then printed, including errors.
    pub curls: Option<Arc<orrery_programs::net::Fetch>>,
    /// Local ports that other processes have bound.
    pub taken: Vec<u16>,
    /// The parsed global flags.
    pub globals: Globals,
    pub manager: Str,
    /// The resources that the server offers beyond the built-in ones; `None` before discovery.
    pub served: Option<List<Served>>,
    /// A warning to print before the command runs: an ambiguous short name, or deprecated
    /// kustomization fields.
    pub warning: OnceLock<String>,
}

impl Env {
    /// Resolves a user-supplied resource name. Models the shortcut expander of
    /// client-go/restmapper.
    ///
    /// # Errors
    ///
    /// Fails if the resource does not exist, or if discovery has to run first.
    pub fn resource(&self, name: &str) -> Result<Resource, Error> {
        let known = Resource::named(name);
        let is_short = |it: &Resource| it.info().short_names.contains(&name);
        let mut called = Resource::served().filter(is_short).map(Resource::qualified);
        if let Some(first) = called.next()
            && let Some(other) = called.find(|other| *other != first)
        {
            self.warning.get_or_init(|| {
                let name = quote(name);
                format!(
                    "Warning: short name {name} could also match lower priority resource {other}\n"
                )
            });
        }
        let custom = || self.custom().find(|served| served.is_called(name));
        known
            .or_else(|| custom().map(|served| served.resource))
            .ok_or_else(|| self.unknown(Error::no_resource(name)))
    }

    /// Returns the custom resources found by discovery.
    pub fn custom(&self) -> impl Iterator<Item = &Served> {
        self.served.iter().flat_map(|served| served.iter())
    }

    /// Wraps an unknown-resource error so that it triggers discovery, unless discovery has already
    /// run.
    pub fn unknown(&self, error: Error) -> Error {
        if self.served.is_none() { Error::Undiscovered(Box::new(error)) } else { error }
    }
}

/// A port on the user's machine that a running process listens on.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Serving {
    /// `kubectl proxy` on this port.
    Proxy(u16),
    /// `kubectl port-forward`: the local port, the pod and the pod's port.
    Forward(u16, Key, u16),
}

impl Serving {
    /// Returns the local port.
    pub fn port(&self) -> u16 {
        match self {
            Self::Proxy(port) | Self::Forward(port, ..) => *port,
        }
    }
}

/// The operation that a suspended step waits for.
#[derive(Clone, Debug)]
pub enum Want {
    /// The response to a request. A watch stays open afterwards.
    Answer(Arc<Request>),
    /// Watch or stream events, with an optional deadline.
    Events(Option<Time>),
    /// A delay.
    Pause(Duration),
    /// The user editing this text.
    Edit(Str),
    /// Nothing: the process serves until it is interrupted.
    Serve(Serving),
}

/// The result of a [`WaitFor`].
#[derive(Clone, Debug)]
pub enum Reply {
    Answer(Arc<Response>),
    /// The connection was refused or lost, or the request timed out.
    NoAnswer {
        timed_out: bool,
    },
    Events(Heard),
    /// The delay has elapsed.
    Paused,
    /// The edited text, or the editor's error.
    Edited(Result<Str, Str>),
}

/// An event from a watch or a container stream.
#[derive(Clone, Debug)]
pub enum Heard {
    /// A batch of watch events.
    Events(List<WatchEvent>),
    /// Output from a container stream. Streams are numbered in the order they were opened.
    Text(u32, Str),
    /// A container stream ended.
    Ended,
    /// The watch closed or the connection was lost.
    Closed,
    /// The deadline passed without an event.
    Nothing,
}

/// Per-request options.
#[derive(Clone, Copy, Debug, Default)]
pub struct How {
    /// True for a server-side dry run.
    pub dry_run: bool,
    /// The handling of unknown fields.
    pub validation: FieldValidation,
    /// True to request a `Table` response.
    pub as_table: bool,
    /// A field manager that overrides the command's.
    pub manager: Option<&'static str>,
}

/// A step's interface for output, API requests and waiting.
#[derive(Debug)]
pub struct Ctx<'a> {
    env: &'a Env,
    replies: std::slice::Iter<'a, (Time, Reply)>,
    now: Time,
    want: Option<Want>,
    shown: Vec<Piece>,
    warned: Vec<Str>,
    config: Option<Arc<KubeConfig>>,
    exec: Option<Arc<Exec>>,
    served: Option<List<Served>>,
}

/// The effects of running a step.
#[derive(Debug)]
pub struct Outcome {
    /// The operation to wait for, if the step was suspended.
    pub want: Option<Want>,
    /// All output since the start of the step.
    pub shown: Vec<Piece>,
    /// The warnings printed so far.
    pub warned: Vec<Str>,
    /// The new kubeconfig, if the step changed it.
    pub config: Option<Arc<KubeConfig>>,
    /// The container program that replaces this process, if any.
    pub exec: Option<Arc<Exec>>,
    /// The discovery result, if discovery ran. The command then restarts.
    pub served: Option<List<Served>>,
    /// The time at the end of the step.
    pub now: Time,
}

impl<'a> Ctx<'a> {
    /// Creates the context for a step that started at `now` and has received `replies`.
    pub fn new(env: &'a Env, now: Time, replies: &'a [(Time, Reply)], warned: Vec<Str>) -> Self {
        let replies = replies.iter();
        let shown = Vec::new();
        let (config, exec, served) = (None, None, None);
        Self { env, replies, now, want: None, shown, warned, config, exec, served }
    }

    pub fn finish(self) -> Outcome {
        let Self { want, shown, warned, config, exec, served, now, .. } = self;
        Outcome { want, shown, warned, config, exec, served, now }
    }

    /// Returns the time of the last replayed reply, or of the start of the step.
    pub fn now(&self) -> Time {
        self.now
    }

    pub fn env(&self) -> &'a Env {
        self.env
    }

    /// Prints a line to stdout.
    pub fn say(&mut self, line: impl Into<Text>) {
        self.shown.push(Piece::out(line.into().with("\n")));
    }

    /// Prints text to stdout without adding a newline.
    pub fn print(&mut self, text: impl Into<Text>) {
        let text = text.into();
        if !text.is_empty() {
            self.shown.push(Piece::out(text));
        }
    }

    /// Prints a line to stderr.
    pub fn complain(&mut self, line: impl Into<Text>) {
        self.shown.push(Piece::err(line.into().with("\n")));
    }

    /// Prints text to stderr without adding a newline.
    pub fn complain_raw(&mut self, text: impl Into<Text>) {
        self.shown.push(Piece::err(text));
    }

    /// Prints a warning unless the same one was already printed.
    pub fn warn(&mut self, warning: &str) {
        if !self.warned.iter().any(|known| known == warning) {
            self.warned.push(warning.into());
            self.complain(format!("Warning: {warning}"));
        }
    }

    /// Sets the kubeconfig to save when the command exits.
    pub fn configure(&mut self, config: KubeConfig) {
        self.config = Some(Arc::new(config));
    }

    /// Records the discovery result, which restarts the command.
    pub fn discover(&mut self, served: List<Served>) {
        self.served = Some(served);
    }

    /// Replaces this process with a program in a container.
    pub fn exec(&mut self, exec: Exec) {
        self.exec = Some(Arc::new(exec));
    }

    /// Sleeps for `duration`.
    pub fn pause(&mut self, duration: Duration) -> Flow<()> {
        self.hear(Want::Pause(duration)).map(drop)
    }

    /// Opens `text` in the user's editor and waits for the result.
    pub fn edit(&mut self, text: &str) -> Flow<Result<Str, Error>> {
        match self.hear(Want::Edit(text.into()))? {
            Reply::Edited(edited) => Ok(edited.map_err(|why| Error::plain(why.as_str()))),
            _ => unreachable!("the reply matches the wait"),
        }
    }

    /// Serves until interrupted.
    pub fn serve(&mut self, serving: Serving) -> Flow<Next> {
        self.hear(Want::Serve(serving)).map(|_| Next::Again)
    }

    /// Sends an API request and waits for the response.
    pub fn ask(&mut self, call: Call, how: How) -> Flow<Result<Answer, Error>> {
        let globals = &self.env.globals;
        let unreachable = |timed_out| {
            let (verb, url) = (url::verb(&call), url::of(&globals.server, &call));
            let host = url::host(&globals.server);
            let distrust = globals.distrust.clone();
            Error::Unreachable(Box::new(Unreachable { verb, url, host, timed_out, distrust }))
        };
        if globals.address.is_none() || globals.distrust.is_some() {
            return Ok(Err(unreachable(false)));
        }
        let request = Request {
            user: globals.user.clone(),
            groups: globals.groups.clone().into(),
            acts_as: globals.acts_as.clone(),
            agent: Str::new_static("kubectl"),
            manager: how.manager.unwrap_or(&self.env.manager).into(),
            call: call.clone(),
            dry_run: how.dry_run,
            field_validation: how.validation,
            as_table: how.as_table,
        };
        match self.hear(Want::Answer(Arc::new(request)))? {
            Reply::Answer(response) => {
                response.warnings.iter().for_each(|warning| self.warn(warning));
                Ok(response.result.clone().map_err(Error::from))
            }
            Reply::NoAnswer { timed_out } => Ok(Err(unreachable(timed_out))),
            Reply::Events(_) | Reply::Paused | Reply::Edited(_) => {
                unreachable!("the reply to a request is a response")
            }
        }
    }

    /// Gets an object.
    pub fn get(&mut self, resource: Resource, key: &Key) -> Flow<Result<Object, Error>> {
        let call = Call::Get { resource, key: key.clone(), part: Part::Main };
        match self.ask(call, How::default())?.and_then(object) {
            Err(error) => Ok(Err(self.missing(error, key)?)),
            found => Ok(found),
        }
    }

    /// Replaces a NotFound error with that of the namespace if the namespace is missing too. Models
    /// Info.Get, which checks every namespace except `default`.
    pub fn missing(&mut self, error: Error, key: &Key) -> Flow<Error> {
        let namespace = key.namespace();
        if !error.is_not_found() || matches!(namespace, "" | "default") {
            return Ok(error);
        }
        let (resource, key) = (Resource::NAMESPACES, Key::new("", namespace));
        let call = Call::Get { resource, key, part: Part::Main };
        Ok(match self.ask(call, How::default())? {
            Err(gone) if gone.is_not_found() => gone,
            _ => error,
        })
    }

    /// Lists the selected objects, and returns them with the list's revision.
    pub fn list(&mut self, selection: Selection) -> Flow<Result<(Collection, u64), Error>> {
        let answer = self.ask(Call::List(selection), How::default())?;
        Ok(answer.and_then(|answer| match answer {
            Answer::List(_, objects, meta) => Ok((objects, meta.revision)),
            _ => Err(unexpected()),
        }))
    }

    /// Sends a request for a `Table`.
    pub fn table(&mut self, call: Call) -> Flow<Result<Arc<Table>, Error>> {
        let answer = self.ask(call, How { as_table: true, ..How::default() })?;
        Ok(answer.and_then(|answer| match answer {
            Answer::Table(table) => Ok(table),
            _ => Err(unexpected()),
        }))
    }

    /// Calls a pod subresource that the API server proxies to the node. Streamed output arrives as
    /// [`InboundEvent::Text`].
    pub fn connect(&mut self, key: &Key, how: Connect) -> Flow<Result<Arc<HttpResponse>, Error>> {
        let call = Call::Connect { resource: Resource::PODS, key: key.clone(), how: how.into() };
        Ok(self.ask(call, How::default())?.and_then(|answer| match answer {
            Answer::Http(answer) => Ok(answer),
            _ => Err(unexpected()),
        }))
    }

    /// Opens a watch, replacing any that is open.
    pub fn watch(&mut self, selection: Selection, from: u64, how: How) -> Flow<Result<(), Error>> {
        let call = Call::Watch { selection, from, bookmarks: false };
        Ok(self.ask(call, how)?.map(drop))
    }

    /// Waits for watch or stream events, at most until `deadline`.
    pub fn events(&mut self, until: Option<Time>) -> Flow<Heard> {
        match self.hear(Want::Events(until))? {
            Reply::Events(heard) => Ok(heard),
            _ => unreachable!("the reply matches the wait"),
        }
    }

    fn hear(&mut self, want: Want) -> Flow<Reply> {
        match self.replies.next() {
            Some((at, reply)) => {
                self.now = *at;
                Ok(reply.clone())
            }
            None => {
                self.want = Some(want);
                Err(Stop::Waiting)
            }
        }
    }
}

/// Extracts the object from a response.
pub fn object(answer: Answer) -> Result<Object, Error> {
    match answer {
        Answer::Object(object) => Ok(object),
        _ => Err(unexpected()),
    }
}

/// Extracts the body of a response as a printable value.
pub fn value(answer: &Answer) -> Result<Value, Error> {
    match answer {
        Answer::Object(object) => Ok(object.to_value()),
        Answer::Value(value) => Ok(value.clone()),
        _ => Err(unexpected()),
    }
}

fn unexpected() -> Error {
    Error::plain("unexpected response from the server")
}

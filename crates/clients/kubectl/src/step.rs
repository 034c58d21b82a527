//! The step runtime, which stands in for kubectl's goroutines. A step that has to wait is rerun
//! from its start when the result arrives, and its earlier replies are replayed to it.
//!
//! A command therefore reads like blocking code, yet is plain data that can be cloned, rewound and
//! replayed at any time. Models no part of kubectl.
//!
//! Invariant: a step is a pure function of its task, the [`CommandEnv`] and the replies so far.
//! Every rerun prints the same output, and output that was already shown is not repeated.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Arc, OnceLock};

use super::config::KubeConfig;
use super::config::files::ConfigFiles;
use super::create::unstored;
use super::error::{ConnectionFailure, Error, Unreachable};
use super::exec::Exec;
use super::globals::Globals;
use super::manifests::Download;
use super::{url, verbosity};
use orrery_api::discovery::rank;
use orrery_api::rpc::{
    Call, FieldValidation, Part, Request, Response, ResponseBody, Selection, Table, WatchEvent,
};
use orrery_api::{
    Collection, Connect, HttpResponse, Key, List, Object, Resource, Served, Str, Value, quote,
};
use orrery_cli_runtime::files::Files;
use orrery_cli_runtime::screen::OutputChunk;
use orrery_cli_runtime::text::Text;
use orrery_sim::{Duration, Printout, Time, wrap};
use orrery_userland::net::NetRequest;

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
pub struct CommandEnv {
    pub files: Files,
    /// Piped input, if any.
    pub stdin: Option<Str>,
    pub downloads: Vec<Download>,
    pub config: Arc<KubeConfig>,
    /// The files that `config` comes from.
    pub config_files: ConfigFiles,
    /// `$PATH`, in which plugins are found.
    pub search_path: Str,
    /// The request to relay, if this process is a copy of `kubectl proxy`.
    pub curl_fetch: Option<Arc<orrery_userland::net::Fetch>>,
    /// Local ports that other processes have bound.
    pub ports_in_use: Vec<u16>,
    /// The parsed global flags.
    pub globals: Globals,
    pub field_manager: Str,
    /// The resources that the server offers beyond the built-in ones; `None` before discovery.
    pub discovered: Option<List<Served>>,
    /// A warning to print before the command runs: an ambiguous short name, or deprecated
    /// kustomization fields.
    pub warning: OnceLock<String>,
}

impl CommandEnv {
    /// Resolves a user-supplied resource name. Models the shortcut expander of
    /// client-go/restmapper.
    ///
    /// # Errors
    ///
    /// Fails if the resource does not exist, or if discovery has to run first.
    pub fn resource(&self, name: &str) -> Result<Resource, Error> {
        let built_in = Resource::named(name);
        let is_short = |it: &Resource| it.info().short_names.contains(&name);
        let mut matches = Resource::served().filter(is_short).map(Resource::qualified);
        if let Some(first) = matches.next()
            && let Some(other) = matches.find(|other| *other != first)
        {
            self.warning.get_or_init(|| {
                let name = quote(name);
                format!(
                    "Warning: short name {name} could also match lower priority resource {other}\n"
                )
            });
        }
        let find_custom = || {
            let mut all = self.preferred_resources().chain(self.custom_resources());
            all.find(|served| served.is_called(name))
        };
        // The beginning of a group's name is enough, as in `deployment.app`.
        let find_by_prefix = || {
            let (resource, prefix) = name.split_once('.').filter(|it| !it.1.is_empty())?;
            Resource::named(resource).filter(|it| it.info().group.starts_with(prefix))
        };
        built_in
            .or_else(|| find_custom().map(|served| served.resource))
            .or_else(find_by_prefix)
            .ok_or_else(|| self.needs_discovery(Error::no_resource(name)))
    }

    /// Returns the custom resources found by discovery.
    pub fn custom_resources(&self) -> impl Iterator<Item = &Served> {
        self.discovered.iter().flat_map(|served| served.iter())
    }

    /// Returns each custom resource in its highest version only.
    pub fn preferred_resources(&self) -> impl Iterator<Item = &Served> {
        self.custom_resources().filter(|served| {
            let info = served.resource.info();
            let mut others = self.custom_resources().map(|other| other.resource.info());
            !others.any(|it| it.storage == info.storage && rank(it.version) > rank(info.version))
        })
    }

    /// Wraps an unknown-resource error so that it triggers discovery, unless discovery has already
    /// run.
    pub fn needs_discovery(&self, error: Error) -> Error {
        if self.discovered.is_none() { Error::NeedsDiscovery(Box::new(error)) } else { error }
    }
}

/// The ports on the user's machine that a running process listens on.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum LocalListener {
    /// `kubectl proxy`.
    Proxy {
        address: IpAddr,
        port: u16,
        /// Whether a flag says which paths or methods it serves.
        filters_paths: bool,
    },
    /// `kubectl port-forward`.
    Forward {
        addresses: Vec<IpAddr>,
        /// Each local port with the pod's port.
        ports: Vec<(u16, u16)>,
    },
}

impl LocalListener {
    /// Returns the local ports.
    pub fn ports(&self) -> Vec<u16> {
        match self {
            Self::Proxy { port, .. } => vec![*port],
            Self::Forward { ports, .. } => ports.iter().map(|(local, _)| *local).collect(),
        }
    }

    /// Returns whether the process takes a request to `ip`, an address of this machine.
    pub fn forwards(&self, ip: Ipv4Addr, request: &NetRequest) -> bool {
        let addresses = match self {
            Self::Proxy { address, .. } => std::slice::from_ref(address),
            Self::Forward { addresses, .. } => addresses.as_slice(),
        };
        !request.is_udp()
            && addresses.iter().any(|address| address.is_unspecified() || *address == ip)
            && request.port().is_some_and(|port| self.ports().contains(&port))
    }
}

/// The operation that a suspended step waits for.
#[derive(Clone, Debug)]
pub enum WaitFor {
    /// The response to a request. A watch stays open afterwards.
    ApiResponse(Arc<Request>),
    /// Watch or stream events, with an optional deadline.
    Events(Option<Time>),
    /// A delay.
    Pause(Duration),
    /// The user editing this text.
    Edit(Str),
    /// A stream event, while the process serves its ports.
    Serve(LocalListener),
}

/// The result of a [`WaitFor`].
#[derive(Clone, Debug)]
pub enum Reply {
    ApiResponse(Arc<Response>),
    /// The connection was refused or lost, or the request timed out.
    NoResponse(ConnectionFailure),
    Events(InboundEvent),
    /// The delay has elapsed.
    Paused,
    /// The edited text, or the editor's error.
    Edited(Result<Str, Str>),
}

/// An event from a watch or a container stream.
#[derive(Clone, Debug)]
pub enum InboundEvent {
    /// A batch of watch events.
    Events(List<WatchEvent>),
    /// Output from a container stream. Streams are numbered in the order they were opened.
    Text(u32, Str),
    /// A container stream ended.
    StreamEnded,
    /// The watch closed or the connection was lost.
    Closed,
    /// The deadline passed without an event.
    TimedOut,
}

/// Per-request options.
#[derive(Clone, Copy, Debug, Default)]
pub struct RequestOptions {
    /// True for a server-side dry run.
    pub dry_run: bool,
    /// The handling of unknown fields.
    pub validation: FieldValidation,
    /// True to request a `Table` response.
    pub as_table: bool,
    /// A field manager that overrides the command's.
    pub field_manager: Option<&'static str>,
}

/// A step's interface for output, API requests and waiting.
#[derive(Debug)]
pub struct Ctx<'a> {
    env: &'a CommandEnv,
    replies: std::slice::Iter<'a, (Time, Reply)>,
    now: Time,
    wait_for: Option<WaitFor>,
    output: Vec<OutputChunk>,
    warned: Vec<Str>,
    config: Option<Arc<KubeConfig>>,
    exec: Option<Arc<Exec>>,
    discovered: Option<List<Served>>,
    unchanged: Vec<Object>,
}

/// The effects of running a step.
#[derive(Debug)]
pub struct StepOutcome {
    /// The operation to wait for, if the step was suspended.
    pub wait_for: Option<WaitFor>,
    /// All output since the start of the step.
    pub output: Vec<OutputChunk>,
    /// The warnings printed so far.
    pub warned: Vec<Str>,
    /// The new kubeconfig, if the step changed it.
    pub config: Option<Arc<KubeConfig>>,
    /// The container program that replaces this process, if any.
    pub exec: Option<Arc<Exec>>,
    /// The discovery result, if discovery ran. The command then restarts.
    pub discovered: Option<List<Served>>,
    /// The objects that needed no write.
    pub unchanged: Vec<Object>,
    /// The time at the end of the step.
    pub now: Time,
}

impl<'a> Ctx<'a> {
    /// Creates the context for a step that started at `now` and has received `replies`.
    pub fn new(
        env: &'a CommandEnv,
        now: Time,
        replies: &'a [(Time, Reply)],
        warned: Vec<Str>,
    ) -> Self {
        Self {
            env,
            replies: replies.iter(),
            now,
            wait_for: None,
            output: Vec::new(),
            warned,
            config: None,
            exec: None,
            discovered: None,
            unchanged: Vec::new(),
        }
    }

    pub fn finish(self) -> StepOutcome {
        let Self { wait_for, output, warned, config, exec, discovered, unchanged, now, .. } = self;
        StepOutcome { wait_for, output, warned, config, exec, discovered, unchanged, now }
    }

    /// Returns the time of the last replayed reply, or of the start of the step.
    pub fn now(&self) -> Time {
        self.now
    }

    pub fn env(&self) -> &'a CommandEnv {
        self.env
    }

    /// Prints a line to stdout.
    pub fn println(&mut self, line: impl Into<Text>) {
        self.output.push(OutputChunk::out(line.into().with("\n")));
    }

    /// Prints text to stdout without adding a newline.
    pub fn print(&mut self, text: impl Into<Text>) {
        let text = text.into();
        if !text.is_empty() {
            self.output.push(OutputChunk::out(text));
        }
    }

    /// Prints a line to stderr.
    pub fn eprintln(&mut self, line: impl Into<Text>) {
        self.output.push(OutputChunk::err(line.into().with("\n")));
    }

    /// Prints text to stderr without adding a newline.
    pub fn eprint(&mut self, text: impl Into<Text>) {
        self.output.push(OutputChunk::err(text));
    }

    /// Prints a line to stderr that is no error.
    pub fn notify(&mut self, line: impl Into<Text>) {
        self.eprintln(line.into().into_notice());
    }

    /// Prints a warning unless the same one was already printed.
    pub fn warn(&mut self, warning: impl Into<Printout>) {
        let warning: Printout = warning.into();
        if !self.warned.iter().any(|earlier| earlier == warning.as_str()) {
            self.warned.push(warning.as_str().into());
            self.notify(wrap!(warning, "Warning: {warning}"));
        }
    }

    /// Sets the kubeconfig to save when the command exits.
    pub fn set_config(&mut self, config: KubeConfig) {
        self.config = Some(Arc::new(config));
    }

    /// Records the discovery result, which restarts the command.
    pub fn set_discovered(&mut self, discovered: List<Served>) {
        self.discovered = Some(discovered);
    }

    /// Records that an object needs no write.
    pub fn note_unchanged(&mut self, object: Object) {
        self.unchanged.push(object);
    }

    /// Replaces this process with a program in a container.
    pub fn exec(&mut self, exec: Exec) {
        self.exec = Some(Arc::new(exec));
    }

    /// Sleeps for `duration`.
    pub fn pause(&mut self, duration: Duration) -> Flow<()> {
        self.next_reply(WaitFor::Pause(duration)).map(drop)
    }

    /// Opens `text` in the user's editor and waits for the result.
    pub fn edit(&mut self, text: &str) -> Flow<Result<Str, Error>> {
        match self.next_reply(WaitFor::Edit(text.into()))? {
            Reply::Edited(edited) => Ok(edited.map_err(|reason| Error::plain(reason.as_str()))),
            _ => unreachable!("the reply matches the wait"),
        }
    }

    /// Serves until a stream fails or ends, and returns that event.
    pub fn serve(&mut self, listener: LocalListener) -> Flow<InboundEvent> {
        match self.next_reply(WaitFor::Serve(listener))? {
            Reply::Events(event) => Ok(event),
            _ => unreachable!("the reply matches the wait"),
        }
    }

    /// Sends an API request and waits for the response.
    pub fn request(
        &mut self,
        call: Call,
        options: RequestOptions,
    ) -> Flow<Result<ResponseBody, Error>> {
        if let Some(post) = unstored::post(&call, options.dry_run) {
            return Ok(self.request(post, options)?.and_then(unstored::decode));
        }
        let globals = &self.env.globals;
        if globals.lacks_user {
            // The prompt reads nothing, as if stdin were empty.
            self.print("Please enter Username: ");
            return Err(Error::plain("EOF").into());
        }
        if let Some(reason) = &globals.key_error {
            return Err(Error::plain(reason.as_str()).into());
        }
        let manager = options.field_manager.unwrap_or(&self.env.field_manager);
        let unreachable = |failure| {
            let verb = url::verb(&call);
            let url = url::of(&globals.server, &call) + &url::write_query(&call, manager, &options);
            let host = url::host(&globals.server);
            let tls_error = globals.tls_error.clone();
            Error::Unreachable(Box::new(Unreachable { verb, url, host, failure, tls_error }))
        };
        if globals.address.is_none() || globals.tls_error.is_some() {
            return Ok(Err(unreachable(ConnectionFailure::Refused)));
        }
        let request = Request {
            user: globals.user.clone(),
            groups: globals.groups.clone().into(),
            acts_as: globals.impersonate.clone(),
            agent: Str::new_static("kubectl"),
            manager: manager.into(),
            call: call.clone(),
            dry_run: options.dry_run,
            field_validation: options.validation,
            as_table: options.as_table,
        };
        let request = Arc::new(request);
        let sent = self.now;
        let reply = self.next_reply(WaitFor::ApiResponse(request.clone()))?;
        if globals.verbosity >= verbosity::REQUESTS {
            let response = if let Reply::ApiResponse(it) = &reply { Some(&**it) } else { None };
            let received = (response, self.now);
            self.eprint(verbosity::response_line(&globals.server, (&request, sent), received));
        }
        match reply {
            Reply::ApiResponse(response) => {
                response.warnings.iter().for_each(|warning| self.warn(warning.as_str()));
                Ok(response.result.clone().map_err(Error::from))
            }
            Reply::NoResponse(failure) => Ok(Err(unreachable(failure))),
            Reply::Events(_) | Reply::Paused | Reply::Edited(_) => {
                unreachable!("the reply to a request is a response")
            }
        }
    }

    /// Gets an object.
    pub fn get(&mut self, resource: Resource, key: &Key) -> Flow<Result<Object, Error>> {
        let call = Call::Get { resource, key: key.clone(), part: Part::Main };
        match self.request(call, RequestOptions::default())?.and_then(response_object) {
            Err(error) => Ok(Err(self.check_namespace(error, key)?)),
            found => Ok(found),
        }
    }

    /// Replaces a NotFound error with that of the namespace if the namespace is missing too. Models
    /// Info.Get, which checks every namespace except `default`.
    pub fn check_namespace(&mut self, error: Error, key: &Key) -> Flow<Error> {
        let namespace = key.namespace();
        if !error.is_not_found() || matches!(namespace, "" | "default") {
            return Ok(error);
        }
        let resource = Resource::NAMESPACES;
        let key = Key::new("", namespace);
        let call = Call::Get { resource, key, part: Part::Main };
        Ok(match self.request(call, RequestOptions::default())? {
            Err(not_found) if not_found.is_not_found() => not_found,
            _ => error,
        })
    }

    /// Lists the selected objects, and returns them with the list's revision.
    pub fn list(&mut self, selection: Selection) -> Flow<Result<(Collection, u64), Error>> {
        let response = self.request(Call::List(selection), RequestOptions::default())?;
        Ok(response.and_then(|response| match response {
            ResponseBody::List(_, objects, meta) => Ok((objects, meta.revision)),
            _ => Err(unexpected_response()),
        }))
    }

    /// Sends a request for a `Table`.
    pub fn table(&mut self, call: Call) -> Flow<Result<Arc<Table>, Error>> {
        let response =
            self.request(call, RequestOptions { as_table: true, ..RequestOptions::default() })?;
        Ok(response.and_then(|response| match response {
            ResponseBody::Table(table) => Ok(table),
            _ => Err(unexpected_response()),
        }))
    }

    /// Calls a pod subresource that the API server proxies to the node. Streamed output arrives as
    /// [`InboundEvent::Text`].
    pub fn connect(
        &mut self,
        key: &Key,
        options: Connect,
    ) -> Flow<Result<Arc<HttpResponse>, Error>> {
        let call =
            Call::Connect { resource: Resource::PODS, key: key.clone(), how: options.into() };
        Ok(self.request(call, RequestOptions::default())?.and_then(|response| match response {
            ResponseBody::Http(response) => Ok(response),
            _ => Err(unexpected_response()),
        }))
    }

    /// Opens a watch, replacing any that is open.
    pub fn watch(
        &mut self,
        selection: Selection,
        from: u64,
        options: RequestOptions,
    ) -> Flow<Result<(), Error>> {
        let call = Call::Watch { selection, from, bookmarks: false };
        Ok(self.request(call, options)?.map(drop))
    }

    /// Waits for watch or stream events, at most until `deadline`.
    pub fn events(&mut self, deadline: Option<Time>) -> Flow<InboundEvent> {
        match self.next_reply(WaitFor::Events(deadline))? {
            Reply::Events(event) => Ok(event),
            _ => unreachable!("the reply matches the wait"),
        }
    }

    fn next_reply(&mut self, wait_for: WaitFor) -> Flow<Reply> {
        match self.replies.next() {
            Some((at, reply)) => {
                self.now = *at;
                Ok(reply.clone())
            }
            None => {
                self.wait_for = Some(wait_for);
                Err(Stop::Waiting)
            }
        }
    }
}

/// Extracts the object from a response.
pub fn response_object(response: ResponseBody) -> Result<Object, Error> {
    match response {
        ResponseBody::Object(object) => Ok(object),
        _ => Err(unexpected_response()),
    }
}

/// Extracts the body of a response as a printable value.
pub fn response_value(response: &ResponseBody) -> Result<Value, Error> {
    match response {
        ResponseBody::Object(object) => Ok(object.to_value()),
        ResponseBody::Value(value) => Ok(value.clone()),
        _ => Err(unexpected_response()),
    }
}

fn unexpected_response() -> Error {
    Error::plain("unexpected response from the server")
}

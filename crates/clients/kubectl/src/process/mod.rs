//! A running kubectl process: sends its task's requests, waits for the results and resumes the
//! task.
//!
//! Models one kubectl process and its client: sequential requests over its own connection, at 50
//! QPS with a burst of 300. Invariant: a response that arrives after the process has exited never
//! reaches the next process.

mod recorder;
mod tunnel;

use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};

use self::recorder::Recorder;
use super::command::{self, Invocation, ResolvedCommand};
use super::config::KubeConfig;
use super::config::files::ConfigFiles;
use super::error::{ConnectionFailure, Error};
use super::globals::Globals;
use super::guest::Guest;
use super::manifests::{self, Download};
use super::options::DryRun;
use super::output;
use super::rediscover::Rediscover;
use super::step::{CommandEnv, Ctx, InboundEvent, LocalListener, Next, Reply, Stop, WaitFor};
use super::task::{Local, Task};
use super::tty::TtySession;
use super::{support, url, verbosity};
use orrery_api::rpc::{Call, ToClient};
use orrery_api::{Connect, List, Served, Str};
use orrery_cli_runtime::files::Files;
use orrery_cli_runtime::results::Results;
use orrery_cli_runtime::screen::OutputChunk;
use orrery_cli_runtime::{Out, Timer};
use orrery_cli_runtime::{ProcessEvent, ProcessStep};
use orrery_client::{Client, Identity, Inbound};
use orrery_sim::{Address, Duration, HostId, Time};
use orrery_userland::net::Fetch;

/// The client's QPS and burst. Models cli-runtime's defaults.
const RATE_LIMIT: (u32, u32) = (50, 300);
/// How often a read is repeated after the server closed the connection, and the delay before each
/// repetition. Models maxRetries and retryAfterResponse of client-go/rest.
const RETRIES_MAX: u32 = 10;
const RETRY_DELAY: Duration = Duration::from_secs(1);

/// The inputs of a new process.
#[derive(Clone, Debug)]
pub struct ProcessSpec {
    /// The arguments after `kubectl`.
    pub args: Vec<String>,
    /// Piped input, if any.
    pub stdin: Option<Str>,
    pub downloads: Vec<Download>,
    pub files: Files,
    /// `$PATH`, in which plugins are found.
    pub search_path: Str,
    /// The kubeconfig files to merge, unless `--kubeconfig` names another.
    pub kubeconfigs: Vec<String>,
    /// The configuration of a process for which no file is named.
    pub config: Arc<KubeConfig>,
    /// API server addresses, by their URL in a kubeconfig.
    pub servers: Arc<[(Str, Address)]>,
    /// API server certificates, by host, that may differ from those kubeadm generated.
    pub certificates: Arc<[(HostId, Str)]>,
    /// The process number, which keeps its timers and requests apart from those of other processes.
    pub number: u32,
    /// The delay before the first step.
    pub startup: Duration,
    /// The request to relay, if this process is a copy of `kubectl proxy`.
    pub curl_fetch: Option<Arc<Fetch>>,
    /// Local ports that other processes have bound.
    pub ports_in_use: Vec<u16>,
}

#[derive(Clone, Debug)]
pub struct Process {
    /// The inputs, kept to restart the command after discovery.
    start: Arc<ProcessSpec>,
    env: Arc<CommandEnv>,
    task: Box<Task>,
    client: Client<Token>,
    step_started_at: Time,
    /// The replies that the current step has received.
    replies: Vec<(Time, Reply)>,
    /// The number of output pieces of the current step that were already printed.
    printed_len: usize,
    /// Warnings to print before the first step.
    startup_warnings: Vec<OutputChunk>,
    /// The warnings that earlier steps printed.
    warned: Vec<Str>,
    /// The current wait; `None` before the first step.
    waiting: Option<WaitState>,
    /// Watch and stream events that no step has consumed yet.
    pending_events: VecDeque<InboundEvent>,
    /// How often the current request has been repeated.
    retries: u32,
    /// The ID of the current timer. Older timers are ignored.
    timer: u64,
    config: Option<Arc<KubeConfig>>,
    listener: Option<LocalListener>,
    connections: tunnel::Connections,
    /// The number of streams opened so far.
    stream_count: u32,
    /// The interactive terminal session with a container, if any.
    tty: Option<TtySession>,
    recorder: Box<Recorder>,
    /// Whether stdout goes to a pipe or a file.
    pub is_redirected: bool,
}

/// The tag that matches incoming messages to their request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Token {
    Response,
    Watch,
    /// A container stream, by index.
    Stream(u32),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum WaitState {
    Response,
    /// The delay before a read is repeated.
    Retry,
    Events,
    Pause,
    Edit,
    Serve,
}

impl Process {
    /// Starts a process. Its first step runs after the startup delay.
    pub fn start(spec: ProcessSpec, now: Time, out: &mut Out) -> Self {
        let (env, task, startup_warnings) = prepare_command(&spec, None);
        let identity =
            Identity { user: env.globals.user.clone(), agent: Str::new_static("kubectl") };
        let timer = u64::from(spec.number) << 32;
        out.timer(spec.startup, Timer(timer));
        let address = env.globals.address.unwrap_or_default();
        Self {
            client: Client::new(address, identity, RATE_LIMIT, (spec.number % 256) as u8),
            recorder: Box::new(Recorder::new(&spec, &env)),
            start: Arc::new(spec),
            env: Arc::new(env),
            task: Box::new(task),
            step_started_at: now,
            replies: Vec::new(),
            printed_len: 0,
            startup_warnings,
            warned: Vec::new(),
            waiting: None,
            pending_events: VecDeque::new(),
            retries: 0,
            timer,
            config: None,
            listener: None,
            connections: tunnel::Connections::default(),
            stream_count: 0,
            tty: None,
            is_redirected: false,
        }
    }

    /// Starts another program. The arguments of `spec` are the global flags for its client.
    pub fn start_guest(
        mut spec: ProcessSpec,
        guest: Box<dyn Guest>,
        now: Time,
        out: &mut Out,
    ) -> Self {
        // Any command without flags of its own resolves the client's configuration.
        spec.args.insert(0, "api-versions".into());
        let mut process = Self::start(spec, now, out);
        *process.recorder = Recorder::default();
        // If the configuration is invalid, the task stays the one that says so.
        if !process.env.globals.server.is_empty() {
            *process.task = Task::Guest(guest);
        }
        process
    }

    pub fn guest(&mut self) -> Option<&mut dyn Guest> {
        if let Task::Guest(guest) = &mut *self.task { Some(&mut **guest) } else { None }
    }

    /// Handles an event, and resumes the task if it was waiting for that event.
    pub fn handle(&mut self, now: Time, event: ProcessEvent, out: &mut Out) -> ProcessStep {
        let can_resume = match event {
            ProcessEvent::Message(message) => self.on_message(now, message),
            ProcessEvent::Disconnected => self.on_disconnected(ConnectionFailure::Refused, out),
            ProcessEvent::Closed => self.on_disconnected(ConnectionFailure::Closed, out),
            ProcessEvent::Timer(timer) => timer == self.timer && self.on_timer(now, out),
            ProcessEvent::Edited(text) => self.on_edited(now, Ok(text)),
            ProcessEvent::EditorFailed(reason) => self.on_edited(now, Err(reason)),
        };
        let mut step = ProcessStep::default();
        if can_resume {
            self.run(now, out, &mut step);
        }
        if step.exit.is_some() {
            self.disconnect(out);
        }
        step
    }

    /// Takes the results that are new since the last call.
    pub fn take_results(&mut self) -> Results {
        std::mem::take(&mut self.recorder.results)
    }

    /// Closes the connection.
    pub fn disconnect(&mut self, out: &mut Out) {
        self.client.cancel_all(out);
        self.close_ports();
    }

    /// Returns whether a process with this number would use the same request IDs.
    pub fn shares_request_ids(&self, number: u32) -> bool {
        self.start.number % 256 == number % 256
    }

    /// Returns whether the program in the container is waiting for input, or `None` if it has never
    /// prompted.
    pub fn awaits_input(&self) -> Option<bool> {
        self.tty.as_ref()?.awaits_input()
    }

    /// Returns the prompt of the program in the container while it waits for input.
    pub fn prompt(&self) -> Option<&Str> {
        self.tty.as_ref()?.prompt()
    }

    /// Sends a line of input to the container. `None` is Ctrl+D.
    pub fn type_line(&mut self, line: Option<&str>, out: &mut Out) {
        if let Some(tty) = &mut self.tty {
            let input = tty.line(line);
            self.client.send_stdin(out, |token| matches!(token, Token::Stream(_)), &input);
        }
    }

    /// Handles Ctrl+C. Returns whether it was forwarded to the container.
    pub fn interrupt(&mut self, out: &mut Out) -> bool {
        let input = self.tty.as_mut().and_then(TtySession::interrupt);
        if let Some(input) = &input {
            self.client.send_stdin(out, |token| matches!(token, Token::Stream(_)), input);
        }
        input.is_some()
    }

    /// Returns the name and text of each file that `-f` selects.
    pub fn manifests(&self) -> Vec<(Str, Str)> {
        manifests::texts(&self.start.args, &self.env)
    }

    pub fn stdin(&self) -> Option<Str> {
        self.env.stdin.clone()
    }

    /// Returns the local listener of `kubectl proxy` or `port-forward`, if any.
    pub fn listener(&self) -> Option<&LocalListener> {
        self.listener.as_ref()
    }

    /// Returns the path and the new text of each kubeconfig file that the command changed.
    pub fn changed_kubeconfigs(&self) -> Vec<(String, Str)> {
        self.config.as_ref().map(|new| self.env.config_files.changes(new)).unwrap_or_default()
    }

    /// Returns the new kubeconfig if the command changed it.
    pub fn config(&self) -> Option<&Arc<KubeConfig>> {
        self.config.as_ref()
    }

    /// Handles a server message. Like the other `on_*` methods, returns whether the step can
    /// resume.
    fn on_message(&mut self, now: Time, message: ToClient) -> bool {
        let declines = matches!(message, ToClient::Declining(..));
        match self.client.receive(message) {
            Some(Inbound::Response(_, response)) if self.waiting == Some(WaitState::Response) => {
                self.recorder.on_response(&response);
                self.reply(now, Reply::ApiResponse(response))
            }
            Some(Inbound::Events(_, events)) => {
                self.recorder.on_events(&events);
                self.enqueue_event(now, InboundEvent::Events(events))
            }
            Some(Inbound::Text(_, text)) if self.listener.is_some() => {
                self.on_tunnel_message(now, &text)
            }
            Some(Inbound::Text(Token::Stream(number), text)) => {
                if declines {
                    self.recorder.on_declining(&text);
                }
                let visible = match &mut self.tty {
                    Some(tty) => tty.filter_output(text),
                    None => text,
                };
                self.enqueue_event(now, InboundEvent::Text(number, visible))
            }
            Some(Inbound::WatchClosed(Token::Stream(_), _)) => {
                self.enqueue_event(now, InboundEvent::StreamEnded)
            }
            Some(Inbound::WatchClosed(..)) => self.enqueue_event(now, InboundEvent::Closed),
            Some(Inbound::Response(..) | Inbound::Text(..)) | None => false,
        }
    }

    fn on_disconnected(&mut self, failure: ConnectionFailure, out: &mut Out) -> bool {
        let now = out.now();
        let lost = self.client.disconnected(now);
        // A request that is still held by the rate limiter goes out on the next connection.
        if self.waiting == Some(WaitState::Response) && self.client.open_len() == 0 {
            let request = self.recorder.request.as_ref();
            let is_read = request.is_some_and(|request| url::verb(&request.call) == "Get");
            if failure != ConnectionFailure::Closed || !is_read || self.retries == RETRIES_MAX {
                return self.reply(now, Reply::NoResponse(failure));
            }
            self.retries += 1;
            self.waiting = Some(WaitState::Retry);
            self.timer += 1;
            out.timer(RETRY_DELAY, Timer(self.timer));
            return false;
        }
        let is_stream = |token: &Token| *token != Token::Response;
        lost.iter().any(is_stream) && self.enqueue_event(now, InboundEvent::Closed)
    }

    fn on_timer(&mut self, now: Time, out: &mut Out) -> bool {
        match self.waiting {
            None => {
                self.step_started_at = now;
                true
            }
            Some(WaitState::Response) => {
                self.disconnect(out);
                self.reply(now, Reply::NoResponse(ConnectionFailure::TimedOut))
            }
            Some(WaitState::Retry) => {
                let request = self.recorder.request.clone();
                request.is_some_and(|it| self.start_wait(now, WaitFor::ApiResponse(it), out))
            }
            Some(WaitState::Events) => self.reply(now, Reply::Events(InboundEvent::TimedOut)),
            Some(WaitState::Pause) => self.reply(now, Reply::Paused),
            Some(WaitState::Edit | WaitState::Serve) => false,
        }
    }

    fn on_edited(&mut self, now: Time, edited: Result<Str, Str>) -> bool {
        self.waiting == Some(WaitState::Edit) && self.reply(now, Reply::Edited(edited))
    }

    fn enqueue_event(&mut self, now: Time, event: InboundEvent) -> bool {
        self.pending_events.push_back(event);
        matches!(self.waiting, Some(WaitState::Events | WaitState::Serve))
            && self.deliver_event(now)
    }

    /// Delivers the oldest pending event to the step. Returns whether there was one.
    fn deliver_event(&mut self, now: Time) -> bool {
        let event = self.pending_events.pop_front();
        event.is_some_and(|event| self.reply(now, Reply::Events(event)))
    }

    fn reply(&mut self, now: Time, reply: Reply) -> bool {
        self.replies.push((now, reply));
        self.retries = 0;
        self.waiting = None;
        self.timer += 1;
        true
    }

    fn run(&mut self, now: Time, out: &mut Out, step: &mut ProcessStep) {
        step.printed.append(&mut self.startup_warnings);
        loop {
            let mut task = self.task.clone();
            let mut ctx =
                Ctx::new(&self.env, self.step_started_at, &self.replies, self.warned.clone());
            let flow = task.step(&mut ctx);
            let outcome = ctx.finish();
            step.printed.extend(outcome.output.iter().skip(self.printed_len).cloned());
            self.printed_len = outcome.output.len();
            if let Err(Stop::Failed(Error::NeedsDiscovery(_))) = flow
                && self.env.discovered.is_none()
            {
                *self.task = Rediscover.into();
                self.replies.clear();
                self.printed_len = 0;
                continue;
            }
            match flow {
                Ok(Next::Again) => {
                    self.task = task;
                    outcome.unchanged.into_iter().for_each(|it| self.recorder.on_unchanged(it));
                    if let Some(discovered) = outcome.discovered {
                        let (env, task, _) = prepare_command(&self.start, Some(discovered));
                        (self.env, self.task) = (Arc::new(env), Box::new(task));
                    }
                    self.step_started_at = outcome.now;
                    self.replies.clear();
                    self.printed_len = 0;
                    self.warned = outcome.warned;
                }
                Ok(Next::Exit(code)) => {
                    self.config = outcome.config;
                    step.exec = outcome.exec;
                    let count = outcome.warned.len();
                    let fails = code == 0 && count > 0 && self.env.globals.warnings_as_errors;
                    let plural = if count == 1 { "" } else { "s" };
                    let error = || format!("error: {count} warning{plural} received\n");
                    step.printed.extend(fails.then(error).map(OutputChunk::err));
                    step.exit = Some(if fails { 1 } else { code });
                    if code != 0 {
                        self.recorder.on_failure(None, &self.env.globals.namespace);
                    }
                    return;
                }
                Err(Stop::Failed(error)) => {
                    if let Error::WithOutput(printed, _) = &error {
                        step.printed.push(OutputChunk::out(printed.clone()));
                    }
                    self.recorder.on_failure(Some(&error), &self.env.globals.namespace);
                    let report = error.report();
                    step.printed.extend((!report.is_empty()).then(|| OutputChunk::err(report)));
                    step.exit = Some(1);
                    return;
                }
                Err(Stop::Waiting) => {
                    let wait_for =
                        outcome.wait_for.expect("a suspended step records what it waits for");
                    if let WaitFor::Edit(text) = &wait_for {
                        let name = format!("kubectl-edit-{}.yaml", self.timer >> 32);
                        step.edits = Some((name.into(), text.clone()));
                    }
                    if !self.start_wait(now, wait_for, out) {
                        return;
                    }
                }
            }
        }
    }

    /// Starts the operation that the step waits for. Returns whether its result is already
    /// available.
    fn start_wait(&mut self, now: Time, wait_for: WaitFor, out: &mut Out) -> bool {
        match wait_for {
            WaitFor::ApiResponse(request) => {
                let is_watch = matches!(request.call, Call::Watch { .. });
                if is_watch {
                    self.client.abandon(out, |token| *token == Token::Watch);
                    self.pending_events.clear();
                }
                let token = match &request.call {
                    Call::Connect { how, .. } => {
                        self.tty = match &**how {
                            Connect::Exec(options) | Connect::Attach(options) if options.tty => {
                                // The real kubectl asks for a terminal only with both -i and -t.
                                let has_both = options.stdin && !options.stderr;
                                let is_attached = has_both && matches!(&**how, Connect::Attach(_));
                                Some(TtySession::new(has_both && self.is_redirected, is_attached))
                            }
                            _ => None,
                        };
                        self.stream_count += 1;
                        Token::Stream(self.stream_count - 1)
                    }
                    Call::Watch { .. } => Token::Watch,
                    _ => Token::Response,
                };
                self.client.send(out, (*request).clone(), token);
                self.recorder.request = Some(request);
                self.waiting = Some(WaitState::Response);
                if let Some(timeout) = self.env.globals.request_timeout {
                    out.timer(timeout, Timer(self.timer));
                }
            }
            WaitFor::Events(until) => {
                if self.deliver_event(now) {
                    return true;
                }
                self.waiting = Some(WaitState::Events);
                if let Some(until) = until {
                    out.timer_at(until, Timer(self.timer));
                }
            }
            WaitFor::Edit(_) => self.waiting = Some(WaitState::Edit),
            WaitFor::Serve(listener) => {
                self.waiting = Some(WaitState::Serve);
                self.listener = Some(listener);
            }
            WaitFor::Pause(duration) => {
                self.waiting = Some(WaitState::Pause);
                out.timer(duration, Timer(self.timer));
            }
        }
        false
    }
}

/// Returns whether a command shows or edits the kubeconfig, rather than using it.
fn is_about_config(invocation: &Invocation) -> bool {
    invocation.command.path.starts_with("config ")
}

/// Reads and merges the kubeconfig files of a command.
fn load_config(
    invocation: &Invocation,
    spec: &ProcessSpec,
) -> Result<(ConfigFiles, Arc<KubeConfig>), Error> {
    let files = match invocation.flags.text("kubeconfig") {
        "" if spec.kubeconfigs.is_empty() => {
            return Ok((ConfigFiles::default(), spec.config.clone()));
        }
        "" => ConfigFiles::load(&spec.kubeconfigs, &spec.files)?,
        file if spec.files.get(file).is_none() && !is_about_config(invocation) => {
            return Err(Error::plain(format!("stat {file}: no such file or directory")));
        }
        file => ConfigFiles::load(&[file.to_owned()], &spec.files)?,
    };
    let keeps_paths = is_about_config(invocation) && !invocation.flags.is_on("flatten");
    let config = if keeps_paths { files.merged() } else { files.resolved() };
    Ok((files, Arc::new(config)))
}

/// Parses the command line into an environment, a task and initial warnings. Invalid arguments
/// yield a task that fails when it runs.
fn prepare_command(
    spec: &ProcessSpec,
    discovered: Option<List<Served>>,
) -> (CommandEnv, Task, Vec<OutputChunk>) {
    let found = command::find(&spec.args);
    let loaded = match &found {
        Ok(ResolvedCommand::Command(invocation)) => load_config(invocation, spec),
        _ => Ok(Default::default()),
    };
    let (config_files, kubeconfig) = loaded.clone().unwrap_or_default();
    let env = |globals| CommandEnv {
        files: spec.files.clone(),
        stdin: spec.stdin.clone(),
        downloads: spec.downloads.clone(),
        config: kubeconfig.clone(),
        config_files: config_files.clone(),
        search_path: spec.search_path.clone(),
        curl_fetch: spec.curl_fetch.clone(),
        ports_in_use: spec.ports_in_use.clone(),
        globals,
        field_manager: Str::default(),
        discovered: discovered.clone(),
        warning: OnceLock::new(),
    };
    let without_cluster = |task| (env(Globals::default()), task, Vec::new());
    let invocation = match found {
        Ok(ResolvedCommand::Command(invocation)) => invocation,
        Ok(ResolvedCommand::Help(text, code)) => {
            return without_cluster(Local::print(text, Next::Exit(code)));
        }
        Err(error) => return without_cluster(Local::fail(error)),
    };
    let mut invocation = invocation;
    let flags = &invocation.flags;
    let read = |file: &str| spec.files.get(file).cloned();
    match output::inline_template_file(flags.text("output"), flags.text("template"), read) {
        Ok(Some(format)) => invocation.flags.put("output", format),
        Ok(None) => {}
        Err(error) => return without_cluster(Local::fail(error)),
    }
    let startup_warnings =
        invocation.flags.deprecations().iter().map(|note| OutputChunk::err(format!("{note}\n")));
    let mut startup_warnings: Vec<OutputChunk> = startup_warnings.collect();
    let dry_run = DryRun::deprecation(&invocation.flags, spec.files.now);
    startup_warnings.extend(dry_run.map(OutputChunk::err));
    let globals = loaded.and_then(|(files, config)| {
        startup_warnings.extend(support::check(&invocation)?.into_iter().map(OutputChunk::err));
        let mut globals = Globals::of(&invocation.flags, &config, &spec.servers)?;
        startup_warnings.extend(verbosity::preamble(&invocation.flags, &files, spec.files.now));
        if !is_about_config(&invocation) {
            globals.tls_handshake(&invocation.flags, &config, spec)?;
        }
        Ok(globals)
    });
    match globals {
        Ok(globals) => {
            let env =
                CommandEnv { field_manager: command::field_manager(&invocation), ..env(globals) };
            let task = (invocation.command.start)(&invocation, &env);
            startup_warnings
                .extend(env.warning.get().map(|warning| OutputChunk::notice(warning.clone())));
            (env, task.unwrap_or_else(Local::fail), startup_warnings)
        }
        Err(error) => (env(Globals::default()), Local::fail(error), startup_warnings),
    }
}

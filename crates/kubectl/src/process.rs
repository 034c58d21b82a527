//! A running kubectl process: sends its task's requests, waits for the results and resumes the
//! task.
//!
//! Models one kubectl process and its client: sequential requests over its own connection, at 50
//! QPS with a burst of 300. Invariant: a response that arrives after the process has exited never
//! reaches the next process.

use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};

use super::command::{self, Found};
use super::config::{self, KubeConfig};
use super::error::Error;
use super::globals::Globals;
use super::output;
use super::rediscover::Rediscover;
use super::script::{Ctx, Env, Heard, Next, Reply, Serving, Stop, Want};
use super::task::{Local, Task};
use super::typing::Typing;
use orrery_api::rpc::{Call, ToClient};
use orrery_api::{Connect, List, Served, Str};
use orrery_cli_runtime::files::Files;
use orrery_cli_runtime::screen::Piece;
use orrery_cli_runtime::{Event, Step};
use orrery_cli_runtime::{Out, Timer};
use orrery_client::{Client, Identity, Inbound};
use orrery_programs::net::Fetch;
use orrery_sim::{Address, Duration, HostId, Time};

/// The client's QPS and burst. Models cli-runtime's defaults.
const RATE: (u32, u32) = (50, 300);

/// The inputs of a new process.
#[derive(Clone, Debug)]
pub struct Start {
    /// The arguments after `kubectl`.
    pub args: Vec<String>,
    /// Piped input, if any.
    pub stdin: Option<Str>,
    pub files: Files,
    pub config: Arc<KubeConfig>,
    /// API server addresses, by their URL in a kubeconfig.
    pub servers: Arc<[(Str, Address)]>,
    /// API server certificates, by host, that may differ from those kubeadm generated.
    pub certificates: Arc<[(HostId, Str)]>,
    /// The process number, which keeps its timers and requests apart from those of other processes.
    pub number: u32,
    /// The delay before the first step.
    pub startup: Duration,
    /// The `curl` request to relay, if this process runs on behalf of a proxy or port forward.
    pub curls: Option<Arc<Fetch>>,
    /// Local ports that other processes have bound.
    pub taken: Vec<u16>,
}

#[derive(Clone, Debug)]
pub struct Process {
    /// The inputs, kept to restart the command after discovery.
    start: Arc<Start>,
    env: Arc<Env>,
    task: Box<Task>,
    client: Client<Token>,
    since: Time,
    /// The replies that the current step has received.
    replies: Vec<(Time, Reply)>,
    /// The number of output pieces of the current step that were already printed.
    shown: usize,
    /// Warnings to print before the first step.
    notes: Vec<Piece>,
    /// The warnings that earlier steps printed.
    warned: Vec<Str>,
    /// The current wait; `None` before the first step.
    waiting: Option<Waiting>,
    /// Watch and stream events that no step has consumed yet.
    heard: VecDeque<Heard>,
    /// The ID of the current timer. Older timers are ignored.
    timer: u64,
    config: Option<Arc<KubeConfig>>,
    serving: Option<Serving>,
    /// The number of streams opened so far.
    streams: u32,
    /// The interactive terminal session with a container, if any.
    typing: Option<Typing>,
}

/// The tag that matches incoming messages to their request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Token {
    Answer,
    Watch,
    /// A container stream, by index.
    Stream(u32),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Waiting {
    Answer,
    Events,
    Pause,
    Edit,
    Serve,
}

impl Process {
    /// Starts a process. Its first step runs after the startup delay.
    pub fn start(start: Start, now: Time, out: &mut Out) -> Self {
        let (env, task, notes) = begin(&start, None);
        let identity =
            Identity { user: env.globals.user.clone(), agent: Str::new_static("kubectl") };
        let timer = u64::from(start.number) << 32;
        out.timer(start.startup, Timer(timer));
        let address = env.globals.address.unwrap_or_default();
        Self {
            client: Client::new(address, identity, RATE, (start.number % 256) as u8),
            start: Arc::new(start),
            env: Arc::new(env),
            task: Box::new(task),
            since: now,
            replies: Vec::new(),
            shown: 0,
            notes,
            warned: Vec::new(),
            waiting: None,
            heard: VecDeque::new(),
            timer,
            config: None,
            serving: None,
            streams: 0,
            typing: None,
        }
    }

    /// Handles an event, and resumes the task if it was waiting for that event.
    pub fn handle(&mut self, now: Time, event: Event, out: &mut Out) -> Step {
        let goes_on = match event {
            Event::Message(message) => self.on_message(now, message),
            Event::Disconnected => self.on_disconnected(now),
            Event::Timer(timer) => timer == self.timer && self.on_timer(now, out),
            Event::Edited(text) => self.on_edited(now, Ok(text)),
            Event::EditorFailed(why) => self.on_edited(now, Err(why)),
            Event::Answer(..) | Event::Changes(..) | Event::StoreGone(_) => false,
        };
        let mut step = Step::default();
        if goes_on {
            self.run(now, out, &mut step);
        }
        if step.exit.is_some() {
            self.hang_up(out);
        }
        step
    }

    /// Closes the connection.
    pub fn hang_up(&mut self, out: &mut Out) {
        self.client.abandon(out, |_| true);
    }

    /// Returns whether the program in the container is waiting for input, or `None` if it has never
    /// prompted.
    pub fn waits(&self) -> Option<bool> {
        self.typing.as_ref()?.waits()
    }

    /// Returns the prompt of the program in the container while it waits for input.
    pub fn prompt(&self) -> Option<&Str> {
        self.typing.as_ref()?.prompt()
    }

    /// Sends a line of input to the container. `None` is Ctrl+D.
    pub fn type_line(&mut self, line: Option<&str>, out: &mut Out) {
        if let Some(typing) = &mut self.typing {
            let said = typing.line(line);
            self.client.say(out, |token| matches!(token, Token::Stream(_)), &said);
        }
    }

    /// Handles Ctrl+C. Returns whether it was forwarded to the container.
    pub fn interrupt(&mut self, out: &mut Out) -> bool {
        let said = self.typing.as_mut().and_then(Typing::interrupt);
        if let Some(said) = &said {
            self.client.say(out, |token| matches!(token, Token::Stream(_)), said);
        }
        said.is_some()
    }

    pub fn stdin(&self) -> Option<Str> {
        self.env.stdin.clone()
    }

    /// Returns the local listener of `kubectl proxy` or `port-forward`, if any.
    pub fn serving(&self) -> Option<&Serving> {
        self.serving.as_ref()
    }

    /// Returns the new kubeconfig if the command changed it.
    pub fn config(&self) -> Option<&Arc<KubeConfig>> {
        self.config.as_ref()
    }

    /// Handles a server message. Like the other `on_*` methods, returns whether the step can
    /// resume.
    fn on_message(&mut self, now: Time, message: ToClient) -> bool {
        match self.client.receive(message) {
            Some(Inbound::Response(_, response)) if self.waiting == Some(Waiting::Answer) => {
                self.reply(now, Reply::Answer(response))
            }
            Some(Inbound::Events(_, events)) => self.hear(now, Heard::Events(events)),
            Some(Inbound::Text(Token::Stream(number), text)) => {
                let shown = match &mut self.typing {
                    Some(typing) => typing.hear(text),
                    None => text,
                };
                self.hear(now, Heard::Text(number, shown))
            }
            Some(Inbound::WatchClosed(Token::Stream(_), _)) => self.hear(now, Heard::Ended),
            Some(Inbound::WatchClosed(..)) => self.hear(now, Heard::Closed),
            Some(Inbound::Response(..) | Inbound::Text(..)) | None => false,
        }
    }

    fn on_disconnected(&mut self, now: Time) -> bool {
        let lost = self.client.disconnected(now);
        // A request that is still held by the rate limiter goes out on the next connection.
        if self.waiting == Some(Waiting::Answer) && self.client.open_len() == 0 {
            return self.reply(now, Reply::NoAnswer { timed_out: false });
        }
        let streams = |token: &Token| *token != Token::Answer;
        lost.iter().any(streams) && self.hear(now, Heard::Closed)
    }

    fn on_timer(&mut self, now: Time, out: &mut Out) -> bool {
        match self.waiting {
            None => {
                self.since = now;
                true
            }
            Some(Waiting::Answer) => {
                self.hang_up(out);
                self.reply(now, Reply::NoAnswer { timed_out: true })
            }
            Some(Waiting::Events) => self.reply(now, Reply::Events(Heard::Nothing)),
            Some(Waiting::Pause) => self.reply(now, Reply::Paused),
            Some(Waiting::Edit | Waiting::Serve) => false,
        }
    }

    fn on_edited(&mut self, now: Time, edited: Result<Str, Str>) -> bool {
        self.waiting == Some(Waiting::Edit) && self.reply(now, Reply::Edited(edited))
    }

    fn hear(&mut self, now: Time, heard: Heard) -> bool {
        self.heard.push_back(heard);
        self.waiting == Some(Waiting::Events) && self.tell(now)
    }

    /// Delivers the oldest pending event to the step. Returns whether there was one.
    fn tell(&mut self, now: Time) -> bool {
        let heard = self.heard.pop_front();
        heard.is_some_and(|heard| self.reply(now, Reply::Events(heard)))
    }

    fn reply(&mut self, now: Time, reply: Reply) -> bool {
        self.replies.push((now, reply));
        self.waiting = None;
        self.timer += 1;
        true
    }

    fn run(&mut self, now: Time, out: &mut Out, step: &mut Step) {
        step.printed.append(&mut self.notes);
        loop {
            let mut task = self.task.clone();
            let mut ctx = Ctx::new(&self.env, self.since, &self.replies, self.warned.clone());
            let flow = task.step(&mut ctx);
            let outcome = ctx.finish();
            step.printed.extend(outcome.shown.iter().skip(self.shown).cloned());
            self.shown = outcome.shown.len();
            if let Err(Stop::Failed(Error::Undiscovered(_))) = flow
                && self.env.served.is_none()
            {
                *self.task = Rediscover.into();
                self.replies.clear();
                self.shown = 0;
                continue;
            }
            match flow {
                Ok(Next::Again) => {
                    self.task = task;
                    if let Some(served) = outcome.served {
                        let (env, task, _) = begin(&self.start, Some(served));
                        (self.env, self.task) = (Arc::new(env), Box::new(task));
                    }
                    self.since = outcome.now;
                    self.replies.clear();
                    self.shown = 0;
                    self.warned = outcome.warned;
                }
                Ok(Next::Exit(code)) => {
                    self.config = outcome.config;
                    step.exec = outcome.exec;
                    step.exit = Some(code);
                    return;
                }
                Err(Stop::Failed(error)) => {
                    if let Error::Halfway(printed, _) = &error {
                        step.printed.push(Piece::out(printed.clone()));
                    }
                    let report = error.report();
                    step.printed.extend((!report.is_empty()).then(|| Piece::err(report)));
                    step.exit = Some(1);
                    return;
                }
                Err(Stop::Waiting) => {
                    let want = outcome.want.expect("a suspended step records what it waits for");
                    if let Want::Edit(text) = &want {
                        let name = format!("kubectl-edit-{}.yaml", self.timer >> 32);
                        step.edits = Some((name.into(), text.clone()));
                    }
                    if !self.wait(now, want, out) {
                        return;
                    }
                }
            }
        }
    }

    /// Starts the operation that the step waits for. Returns whether its result is already
    /// available.
    fn wait(&mut self, now: Time, want: Want, out: &mut Out) -> bool {
        match want {
            Want::Answer(request) => {
                let watches = matches!(request.call, Call::Watch { .. });
                if watches {
                    self.client.abandon(out, |token| *token == Token::Watch);
                    self.heard.clear();
                }
                let token = match &request.call {
                    Call::Connect { how, .. } => {
                        let has_terminal = match &**how {
                            Connect::Exec(options) | Connect::Attach(options) => options.tty,
                            _ => false,
                        };
                        self.typing = has_terminal.then(Typing::default);
                        self.streams += 1;
                        Token::Stream(self.streams - 1)
                    }
                    Call::Watch { .. } => Token::Watch,
                    _ => Token::Answer,
                };
                self.client.send(out, (*request).clone(), token);
                self.waiting = Some(Waiting::Answer);
                if let Some(timeout) = self.env.globals.request_timeout {
                    out.timer(timeout, Timer(self.timer));
                }
            }
            Want::Events(until) => {
                if self.tell(now) {
                    return true;
                }
                self.waiting = Some(Waiting::Events);
                if let Some(until) = until {
                    out.timer_at(until, Timer(self.timer));
                }
            }
            Want::Edit(_) => self.waiting = Some(Waiting::Edit),
            Want::Serve(serving) => {
                self.waiting = Some(Waiting::Serve);
                self.serving = Some(serving);
            }
            Want::Pause(duration) => {
                self.waiting = Some(Waiting::Pause);
                out.timer(duration, Timer(self.timer));
            }
        }
        false
    }
}

/// Parses the command line into an environment, a task and initial warnings. Invalid arguments
/// yield a task that fails when it runs.
fn begin(start: &Start, served: Option<List<Served>>) -> (Env, Task, Vec<Piece>) {
    let mut config = Ok(start.config.clone());
    let found = command::find(&start.args);
    if let Ok(Found::Command(invocation)) = &found {
        config =
            config::read::named(invocation.flags.text("kubeconfig"), &start.files, &start.config);
    }
    let known = config.clone().unwrap_or_default();
    let env = |globals| Env {
        files: start.files.clone(),
        stdin: start.stdin.clone(),
        config: known.clone(),
        curls: start.curls.clone(),
        taken: start.taken.clone(),
        globals,
        manager: Str::default(),
        served: served.clone(),
        warning: OnceLock::new(),
    };
    let nowhere = |task| (env(Globals::default()), task, Vec::new());
    let invocation = match found {
        Ok(Found::Command(invocation)) => invocation,
        Ok(Found::Help(text, code)) => return nowhere(Local::print(text, Next::Exit(code))),
        Err(error) => return nowhere(Local::fail(error)),
    };
    let mut invocation = invocation;
    let flags = &invocation.flags;
    let read = |file: &str| start.files.get(file).cloned();
    match output::with_file(flags.text("output"), flags.text("template"), read) {
        Ok(Some(format)) => invocation.flags.put("output", format),
        Ok(None) => {}
        Err(error) => return nowhere(Local::fail(error)),
    }
    let notes = invocation.flags.deprecations().iter().map(|note| Piece::err(format!("{note}\n")));
    let mut notes: Vec<Piece> = notes.collect();
    let globals = config.and_then(|config| {
        let mut globals = Globals::of(&invocation.flags, &config, &start.servers)?;
        globals.show_certificates(&invocation.flags, &config, start)?;
        Ok(globals)
    });
    match globals {
        Ok(globals) => {
            let env = Env { manager: command::manager(&invocation), ..env(globals) };
            let task = (invocation.command.start)(&invocation, &env);
            notes.extend(env.warning.get().map(|warning| Piece::err(warning.clone())));
            (env, task.unwrap_or_else(Local::fail), notes)
        }
        Err(error) => (env(Globals::default()), Local::fail(error), notes),
    }
}

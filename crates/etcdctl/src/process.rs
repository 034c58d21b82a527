//! A running etcdctl process: sends its command's requests, waits, and resumes the command.
//!
//! Models one process with its clientv3: a request goes to a connected endpoint, and is retried
//! after a transient failure if that is safe. Invariant: a response that arrives after the process
//! exits is never delivered to the next one.

use std::collections::VecDeque;
use std::sync::Arc;

use super::Hosts;
use super::command::{self, Command, Found};
use super::connections::Connections;
use super::open_watch::OpenWatch;
use super::script::{Ctx, Endpoint, Env, Heard, Memory, Next, Outcome, Stop, Want};
use super::snapshot::copies::Copies;
use orrery_api::{Stored, Str};
use orrery_cli_runtime::files::Files;
use orrery_cli_runtime::screen::Piece;
use orrery_cli_runtime::{Event, Step};
use orrery_cli_runtime::{Message, Out, Timer};
use orrery_etcd::rpc::{Cancelled, Events, Request, Response};
use orrery_sim::{Address, Duration, HostId, Map, Time};

/// The program's startup time.
const STARTUP: Duration = Duration::from_millis(20);
/// The delay before redialing. Models gRPC's minimum backoff.
const RECONNECT: Duration = Duration::from_secs(1);
/// The delay before retrying a request. Models defaultBackoffWaitBetween.
const RETRY: Duration = Duration::from_millis(25);
/// The error for a request that times out.
const LATE: &str = "context deadline exceeded";
/// The error for a request whose connection breaks, leaving the outcome unknown.
const CUT_OFF: &str = "rpc error: code = Unavailable desc = error reading from server: EOF";

/// The inputs for starting a process.
#[derive(Clone, Debug)]
pub struct Start {
    /// The program name and its arguments.
    pub words: Vec<String>,
    /// The host the process runs on, if known.
    pub host: Option<HostId>,
    /// Environment variables.
    pub variables: Map<Str, Str>,
    pub files: Files,
    /// The snapshots behind the snapshot files.
    pub copies: Copies,
    pub hosts: Hosts,
    pub stdin: Option<Str>,
    /// The process number, which keeps its request numbers and timers distinct.
    pub number: u32,
    /// True if members require a client certificate.
    pub needs_certificates: bool,
    /// The host whose container runs the process under `kubectl exec`, if any. kubectl then reports
    /// a nonzero exit code.
    pub inside: Option<Str>,
}

/// A running etcdctl or etcdutl process.
#[derive(Clone, Debug)]
pub struct Process {
    found: Result<(&'static Command, Arc<Env>), (Piece, i32)>,
    inside: Option<Str>,
    memory: Memory,
    /// The start time of the current step.
    since: Time,
    replies: Vec<(Time, Heard)>,
    /// The number of the step's output pieces already printed.
    shown: usize,
    waiting: Option<Waiting>,
    connections: Connections,
    watch: Option<OpenWatch>,
    heard: VecDeque<Result<Events<Stored>, Cancelled>>,
    next_request: u32,
    /// The ID of the current timer; older timers are ignored.
    timer: u64,
}

#[derive(Clone, Debug)]
enum Waiting {
    /// In-flight requests and their deadline, if any.
    Answers(Vec<Asked>, Option<Time>),
    Events,
    Pause,
}

/// An in-flight request.
#[derive(Clone, Debug)]
struct Asked {
    /// The index within its batch of concurrent requests.
    place: usize,
    request: Arc<Request<Stored>>,
    /// The endpoints that may serve the request.
    endpoints: Arc<[Endpoint]>,
    /// The member it was sent to; `None` while unsent.
    with: Option<Address>,
    number: u32,
}

impl Process {
    /// Starts a process, which runs its first step after the startup delay.
    pub fn start(start: Start, now: Time, out: &mut Out) -> Self {
        let timer = u64::from(start.number) << 32;
        out.timer(STARTUP, Timer(timer));
        let found = match command::find(&start) {
            Ok(Found::Command(command, env)) => Ok((command, Arc::from(env))),
            Ok(Found::Help(text)) => Err((Piece::out(text), 0)),
            Err((text, code)) => Err((Piece::err(format!("Error: {text}\n")), code)),
        };
        Self {
            found,
            inside: start.inside,
            memory: Memory::default(),
            since: now,
            replies: Vec::new(),
            shown: 0,
            waiting: None,
            connections: Connections::default(),
            watch: None,
            heard: VecDeque::new(),
            next_request: (start.number % 256) << 24 | 1,
            timer,
        }
    }

    /// Handles an event and resumes the command if its wait is over.
    pub fn handle(&mut self, now: Time, event: Event, out: &mut Out) -> Step {
        let goes_on = match event {
            Event::Answer(number, response) => self.on_answer(now, number, *response, out),
            Event::Changes(number, changes) => self.on_changes(now, number, changes),
            Event::StoreGone(member) => self.on_gone(now, member, out),
            Event::Timer(timer) => timer == self.timer && self.on_timer(now, out),
            Event::Message(_) | Event::Disconnected | Event::Edited(_) | Event::EditorFailed(_) => {
                false
            }
        };
        let mut step = Step::default();
        if goes_on {
            self.run(now, out, &mut step);
        }
        if let Some(code) = step.exit {
            self.hang_up(out);
            if self.inside.is_some() && code != 0 {
                let text = format!("command terminated with exit code {code}\n");
                step.printed.push(Piece::err(text));
            }
        }
        step
    }

    /// Returns the host whose container runs the process, if any.
    pub fn inside(&self) -> Option<&Str> {
        self.inside.as_ref()
    }

    /// Cancels the open watch, if any.
    pub fn hang_up(&mut self, out: &mut Out) {
        if let Some(OpenWatch { number, with: Some(member), .. }) = self.watch.take() {
            out.send(member, Message::CancelStore(number));
        }
    }

    /// Handles a response. Like the other `on_*` handlers, returns whether the step can resume.
    fn on_answer(
        &mut self,
        now: Time,
        number: u32,
        response: Response<Stored>,
        out: &mut Out,
    ) -> bool {
        if self.connections.opened(number, now) {
            self.go_on(now, out);
            return false;
        }
        if let Some(watch) = self.watch.as_mut().filter(|watch| watch.number == number) {
            watch.opened(response.revision);
        }
        let Some(Waiting::Answers(asked, _)) = &mut self.waiting else { return false };
        let Some(at) = asked.iter().position(|asked| asked.number == number) else { return false };
        let refusal = response.result.as_ref().err();
        if refusal.is_some_and(|error| error.is_passing()) && asked[at].request.is_repeatable() {
            asked[at].with = None;
            self.wake(now + RETRY, out);
            return false;
        }
        let place = asked.remove(at).place;
        self.answered(now, Heard::Answer(place, Arc::new(response)))
    }

    fn on_changes(
        &mut self,
        now: Time,
        number: u32,
        changes: Result<Events<Stored>, Cancelled>,
    ) -> bool {
        let Some(watch) = self.watch.as_mut().filter(|watch| watch.number == number) else {
            return false;
        };
        if let Ok(events) = &changes {
            watch.told(events.revision);
        }
        self.heard.push_back(changes);
        matches!(self.waiting, Some(Waiting::Events)) && self.tell(now)
    }

    /// Handles a lost connection. Its requests move to another member, except those unsafe to
    /// retry, which fail.
    fn on_gone(&mut self, now: Time, member: Address, out: &mut Out) -> bool {
        self.connections.lost(member);
        if let Some(watch) = self.watch.as_mut().filter(|watch| watch.with == Some(member)) {
            watch.with = None;
        }
        let mut cut_off = Vec::new();
        if let Some(Waiting::Answers(asked, _)) = &mut self.waiting {
            for asked in asked.iter_mut().filter(|asked| asked.with == Some(member)) {
                asked.with = None;
                cut_off.extend((!asked.request.is_repeatable()).then_some(asked.place));
            }
            asked.retain(|asked| !cut_off.contains(&asked.place));
        }
        let mut is_over = false;
        for place in cut_off {
            is_over |= self.answered(now, Heard::Silence(place, CUT_OFF));
        }
        if !is_over {
            self.go_on(now, out);
        }
        is_over
    }

    fn on_timer(&mut self, now: Time, out: &mut Out) -> bool {
        match &mut self.waiting {
            None => {
                self.since = now;
                true
            }
            Some(Waiting::Answers(asked, Some(deadline))) if now >= *deadline => {
                let mut is_over = false;
                for Asked { place, with, number, .. } in std::mem::take(asked) {
                    if let Some(member) = with {
                        out.send(member, Message::CancelStore(number));
                    }
                    is_over |= self.answered(now, Heard::Silence(place, LATE));
                }
                is_over
            }
            Some(Waiting::Pause) => self.reply(now, Heard::Paused),
            Some(Waiting::Answers(..) | Waiting::Events) => {
                self.connections.forget_lost();
                self.go_on(now, out);
                false
            }
        }
    }

    /// Sends unsent requests over open connections, and dials where there is none.
    fn go_on(&mut self, now: Time, out: &mut Out) {
        let (links, next) = (&mut self.connections, &mut self.next_request);
        let mut deadline = None;
        let mut waits = false;
        match &mut self.waiting {
            Some(Waiting::Answers(all, until)) => {
                deadline = *until;
                for asked in all.iter_mut().filter(|asked| asked.with.is_none()) {
                    asked.with = links.reached(&asked.endpoints, now);
                    let Asked { request, endpoints, with, number, .. } = asked;
                    let Some(member) = *with else {
                        links.connect(endpoints, next, out);
                        waits = true;
                        continue;
                    };
                    if matches!(**request, Request::Watch { .. }) {
                        let (request, endpoints) = (request.clone(), endpoints.clone());
                        let (number, with) = (*number, Some(member));
                        self.watch = Some(OpenWatch { number, with, endpoints, request });
                    }
                    out.send(member, Message::Store(*number, request.clone()));
                }
            }
            Some(Waiting::Events) => {
                let Some(watch) = self.watch.as_mut().filter(|watch| watch.with.is_none()) else {
                    return;
                };
                watch.with = links.reached(&watch.endpoints, now);
                match watch.with {
                    Some(with) => {
                        out.send(with, Message::Store(watch.number, watch.request.clone()));
                    }
                    None => {
                        links.connect(&watch.endpoints, next, out);
                        waits = true;
                    }
                }
            }
            _ => return,
        }
        let again = links.any_lost().then_some(now + RECONNECT);
        let settled = links.settled.filter(|settled| *settled > now);
        let again = [again, settled].into_iter().flatten().filter(|_| waits);
        if let Some(at) = again.chain(deadline).min() {
            self.wake(at, out);
        }
    }

    /// Sets the process's only timer, superseding the previous one.
    fn wake(&mut self, at: Time, out: &mut Out) {
        self.timer += 1;
        out.timer_at(at, Timer(self.timer));
    }

    /// Records one request's result. Returns whether its whole batch is complete.
    fn answered(&mut self, now: Time, heard: Heard) -> bool {
        self.replies.push((now, heard));
        let is_over = matches!(&self.waiting, Some(Waiting::Answers(left, _)) if left.is_empty());
        if is_over {
            self.waiting = None;
            self.timer += 1;
        }
        is_over
    }

    /// Delivers the oldest buffered watch response to the step. Returns whether there was one.
    fn tell(&mut self, now: Time) -> bool {
        let heard = self.heard.pop_front();
        heard.is_some_and(|heard| self.reply(now, Heard::Events(heard)))
    }

    fn reply(&mut self, now: Time, heard: Heard) -> bool {
        self.replies.push((now, heard));
        self.waiting = None;
        self.timer += 1;
        true
    }

    fn run(&mut self, now: Time, out: &mut Out, step: &mut Step) {
        let (command, env) = match &self.found {
            Ok((command, env)) => (*command, env.clone()),
            Err((piece, code)) => {
                step.printed.push(piece.clone());
                step.exit = Some(*code);
                return;
            }
        };
        loop {
            let mut ctx = Ctx::new(&env, self.memory, self.since, &self.replies);
            let flow = (command.step)(&mut ctx);
            let Outcome { want, shown, saved, mut memory, now: ended } = ctx.finish();
            step.printed.extend(shown.iter().skip(self.shown).cloned());
            self.shown = shown.len();
            match flow {
                Ok(Next::Again) => {
                    memory.steps += 1;
                    (self.memory, self.since, self.shown) = (memory, ended, 0);
                    self.replies.clear();
                }
                Ok(Next::Exit(code)) => {
                    (step.exit, step.saved) = (Some(code), saved);
                    return;
                }
                Err(Stop::Failed(text, code)) => {
                    let text = format!("Error: {text}\n");
                    step.printed.extend((text.len() > 8).then(|| Piece::err(text)));
                    step.exit = Some(code);
                    return;
                }
                Err(Stop::Waiting) => {
                    let want = want.expect("a waiting step sets `wait_for`");
                    if !self.wait(now, want, &env, out) {
                        return;
                    }
                }
            }
        }
    }

    /// Starts the wait that a step requested. Returns whether it is already over.
    fn wait(&mut self, now: Time, want: Want, env: &Env, out: &mut Out) -> bool {
        match want {
            Want::Answers(of, request, is_bounded) => {
                if of.iter().any(|endpoints| endpoints.is_empty()) {
                    let nobody = "etcdclient: no available endpoints";
                    return self.reply(now, Heard::Silence(0, nobody));
                }
                let first = self.next_request;
                self.next_request += of.len() as u32;
                let ask = |(place, endpoints): (usize, Arc<[Endpoint]>)| {
                    let (request, number) = (request.clone(), first + place as u32);
                    Asked { place, request, endpoints, with: None, number }
                };
                let asked = of.into_iter().enumerate().map(ask).collect();
                let deadline = is_bounded.then(|| now + env.timeout);
                self.waiting = Some(Waiting::Answers(asked, deadline));
                self.connections.forget_lost();
                self.go_on(now, out);
                false
            }
            Want::Events => {
                if self.tell(now) {
                    return true;
                }
                self.waiting = Some(Waiting::Events);
                false
            }
            Want::Pause(duration) => {
                self.waiting = Some(Waiting::Pause);
                out.timer(duration, Timer(self.timer));
                false
            }
        }
    }
}

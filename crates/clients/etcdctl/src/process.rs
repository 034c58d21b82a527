//! A running etcdctl process: sends its command's requests, waits, and resumes the command.
//!
//! Models one process with its clientv3: a request goes to a connected endpoint, and is retried
//! after a transient failure if that is safe. Invariant: a response that arrives after the process
//! exits is never delivered to the next one.

use std::collections::VecDeque;
use std::sync::Arc;

use super::Hosts;
use super::command::{self, Invocation, Subcommand};
use super::connections::Connections;
use super::open_watch::OpenWatch;
use super::replay::{
    CommandEnv, Completion, Endpoint, Next, StepContext, StepOutcome, StepState, Stop, WaitFor,
};
use super::snapshot::registry::SnapshotRegistry;
use crate::io::{Event, Message, Out, SavedFile};
use crate::replay::exit;
use crate::tls::Certificates;
use orrery_api::{MicroTime, Stored, Str, quote};
use orrery_cli_runtime::ProcessStep;
use orrery_cli_runtime::Timer;
use orrery_cli_runtime::files::Files;
use orrery_cli_runtime::screen::OutputChunk;
use orrery_etcd::rpc::{Cancelled, Events, Reply, Request, Response};
use orrery_sim::{Address, Duration, HostId, Map, Time, wrap};

/// The program's startup time.
const STARTUP: Duration = Duration::from_millis(20);
/// The delay before redialing. Models gRPC's minimum backoff.
const RECONNECT: Duration = Duration::from_secs(1);
/// The delay before retrying a request. Models defaultBackoffWaitBetween.
const RETRY: Duration = Duration::from_millis(25);
/// The error for a request that times out.
const DEADLINE_EXCEEDED: &str = "context deadline exceeded";
/// The error for a request whose connection breaks, leaving the outcome unknown.
const CONNECTION_LOST: &str = "rpc error: code = Unavailable desc = error reading from server: EOF";

/// The inputs for starting a process.
#[derive(Clone, Debug)]
pub struct ProcessSpec {
    /// The program name and its arguments.
    pub args: Vec<String>,
    /// The host the process runs on, if known.
    pub host: Option<HostId>,
    /// Environment variables.
    pub variables: Map<Str, Str>,
    pub files: Files,
    /// The snapshots behind the snapshot files.
    pub snapshots: SnapshotRegistry,
    pub hosts: Hosts,
    pub stdin: Option<Str>,
    /// The process number, which keeps its request numbers and timers distinct.
    pub number: u32,
    pub certificates: Certificates,
    /// Whether a snapshot needs no directory, and a restore no consistent flags.
    pub is_lenient: bool,
    /// The host whose container runs the process under `kubectl exec`, if any. kubectl then reports
    /// a nonzero exit code.
    pub inside: Option<Str>,
}

/// A running etcdctl or etcdutl process.
#[derive(Clone, Debug)]
pub struct Process {
    invocation: Result<(&'static Subcommand, Arc<CommandEnv>), (OutputChunk, i32)>,
    inside: Option<Str>,
    memory: StepState,
    /// The start time of the current step.
    since: Time,
    completions: Vec<(Time, Completion)>,
    /// The number of the step's output pieces already printed.
    printed_count: usize,
    waiting: Option<WaitState>,
    connections: Connections,
    watch: Option<OpenWatch>,
    watch_buffer: VecDeque<Result<Events<Stored>, Cancelled>>,
    next_request: u32,
    /// The ID of the current timer; older timers are ignored.
    timer: u64,
    /// The files that the command has written, and how many of them were taken.
    saved: Vec<SavedFile>,
    taken_count: usize,
    /// Whether the certificates were wrong, until the terminal has asked.
    has_certificate_error: bool,
}

#[derive(Clone, Debug)]
enum WaitState {
    /// In-flight requests and their deadline, if any.
    Responses(Vec<InflightRequest>, Option<Time>),
    Events,
    Pause,
}

/// An in-flight request.
#[derive(Clone, Debug)]
struct InflightRequest {
    /// The index within its batch of concurrent requests.
    index: usize,
    request: Arc<Request<Stored>>,
    /// The endpoints that may serve the request.
    endpoints: Arc<[Endpoint]>,
    /// The member it was sent to; `None` while unsent.
    member: Option<Address>,
    number: u32,
}

impl Process {
    /// Starts a process, which runs its first step after the startup delay.
    pub fn start(start: ProcessSpec, now: Time, out: &mut Out) -> Self {
        let timer = u64::from(start.number) << 32;
        out.timer(STARTUP, Timer(timer));
        let invocation = match command::parse(&start) {
            Ok(Invocation::Command(command, env)) => Ok((command, Arc::from(env))),
            Ok(Invocation::Help(text)) => Err((OutputChunk::out(text), 0)),
            Err((text, code)) => Err((OutputChunk::err(wrap!(text, "Error: {text}\n")), code)),
        };
        Self {
            invocation,
            inside: start.inside,
            memory: StepState::default(),
            since: now,
            completions: Vec::new(),
            printed_count: 0,
            waiting: None,
            connections: Connections::default(),
            watch: None,
            watch_buffer: VecDeque::new(),
            next_request: (start.number % 256) << 24 | 1,
            timer,
            saved: Vec::new(),
            taken_count: 0,
            has_certificate_error: false,
        }
    }

    /// Handles an event and resumes the command if its wait is over.
    pub fn handle(&mut self, now: Time, event: Event, out: &mut Out) -> ProcessStep {
        let was_waiting = self.waiting.is_some();
        let is_timer = matches!(event, Event::Timer(_));
        let can_resume = match event {
            Event::Response(number, response) => self.on_response(now, number, *response, out),
            Event::Watch(number, changes) => self.on_changes(now, number, changes),
            Event::Disconnected(member) => self.on_member_lost(now, member, out),
            Event::Timer(timer) => timer == self.timer && self.on_timer(now, out),
        };
        let mut step = ProcessStep::default();
        if can_resume {
            if was_waiting && is_timer {
                step.printed.extend(self.handshake_warning(now));
            }
            self.run(now, out, &mut step);
        }
        if let Some(code) = step.exit {
            self.close_connections(out);
            if self.inside.is_some() && code != 0 {
                let text = format!("command terminated with exit code {code}\n");
                step.printed.push(OutputChunk::err(text));
            }
        }
        step
    }

    /// Takes the files that the process has written since the last call.
    pub fn take_saved(&mut self) -> Vec<SavedFile> {
        let first = std::mem::replace(&mut self.taken_count, self.saved.len());
        self.saved.iter().skip(first).cloned().collect()
    }

    /// Returns whether its certificates have turned out wrong since the last call.
    pub fn take_certificate_error(&mut self) -> bool {
        std::mem::take(&mut self.has_certificate_error)
    }

    /// Replaces the files of a process that has yet to run its first step.
    pub fn set_files(&mut self, files: Files, snapshots: SnapshotRegistry) {
        if let Ok((_, env)) = &mut self.invocation {
            let env = Arc::make_mut(env);
            env.files = files;
            env.snapshots = snapshots;
        }
    }

    /// Returns clientv3's warning about a request that timed out after a failed handshake.
    fn handshake_warning(&self, now: Time) -> Option<OutputChunk> {
        let reason = quote(self.connections.handshake_error.as_ref()?);
        let (_, env) = self.invocation.as_ref().ok()?;
        let endpoint = &env.endpoints.first()?.name;
        let address = endpoint.rsplit("://").next().unwrap_or_default();
        let target = quote(&format!("etcd-endpoints://0xc0000f6000/{address}"));
        let error = quote(&format!(
            "rpc error: code = DeadlineExceeded desc = latest balancer error: last connection \
             error: connection error: desc = {reason}"
        ));
        Some(OutputChunk::err(format!(
            "{{\"level\":\"warn\",\"ts\":\"{}\",\"logger\":\"etcd-client\",\"caller\":\
             \"v3/retry_interceptor.go:65\",\"msg\":\"retrying of unary invoker failed\",\
             \"target\":{target},\"attempt\":0,\"error\":{error}}}\n",
            MicroTime::at(now)
        )))
    }

    /// Handles a failed handshake. Only a step that waits for the connection itself learns of it;
    /// any other request waits until it times out.
    fn on_rejected(&mut self, now: Time) -> bool {
        self.has_certificate_error = true;
        let Some(WaitState::Responses(inflight, _)) = &mut self.waiting else { return false };
        let connects = |it: &mut InflightRequest| matches!(*it.request, Request::Connect);
        let Some(request) = inflight.pop_if(connects) else { return false };
        self.complete_request(now, Completion::NoResponse(request.index, DEADLINE_EXCEEDED))
    }

    /// Reads the certificates before the first connection.
    fn load_certificates(&mut self, env: &CommandEnv) -> Result<(), String> {
        let Some(tls) = env.tls.as_ref().filter(|_| self.connections.hello.is_none()) else {
            return Ok(());
        };
        let hello = tls.load(&env.files).inspect_err(|_| self.has_certificate_error = true)?;
        self.connections.hello = Some(hello);
        Ok(())
    }

    /// Returns the host whose container runs the process, if any.
    pub fn inside(&self) -> Option<&Str> {
        self.inside.as_ref()
    }

    /// Cancels the open watch, if any.
    pub fn close_connections(&mut self, out: &mut Out) {
        if let Some(OpenWatch { number, member: Some(member), .. }) = self.watch.take() {
            out.send(member, Message::Cancel(number));
        }
    }

    /// Handles a response. Like the other `on_*` handlers, returns whether the step can resume.
    fn on_response(
        &mut self,
        now: Time,
        number: u32,
        response: Response<Stored>,
        out: &mut Out,
    ) -> bool {
        if let Ok(Reply::NotConnected(reason)) = &response.result {
            return self.connections.on_rejected(number, reason) && self.on_rejected(now);
        }
        if self.connections.on_response(number, now) {
            self.send_pending(now, out);
            return false;
        }
        if let Some(watch) = self.watch.as_mut().filter(|watch| watch.number == number) {
            watch.on_created(response.revision);
        }
        let Some(WaitState::Responses(inflight, _)) = &mut self.waiting else { return false };
        let Some(at) = inflight.iter().position(|inflight| inflight.number == number) else {
            return false;
        };
        let rejection = response.result.as_ref().err();
        if rejection.is_some_and(|error| error.is_transient())
            && inflight[at].request.is_safe_to_retry()
        {
            inflight[at].member = None;
            self.set_timer(now + RETRY, out);
            return false;
        }
        let index = inflight.remove(at).index;
        self.complete_request(now, Completion::Responded(index, Arc::new(response)))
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
            watch.advance(events.revision);
        }
        self.watch_buffer.push_back(changes);
        matches!(self.waiting, Some(WaitState::Events)) && self.deliver_watch_response(now)
    }

    /// Handles a lost connection. Its requests move to another member, except those unsafe to
    /// retry, which fail.
    fn on_member_lost(&mut self, now: Time, member: Address, out: &mut Out) -> bool {
        self.connections.mark_lost(member);
        if let Some(watch) = self.watch.as_mut().filter(|watch| watch.member == Some(member)) {
            watch.member = None;
        }
        let mut failed = Vec::new();
        if let Some(WaitState::Responses(inflight, _)) = &mut self.waiting {
            for inflight in inflight.iter_mut().filter(|inflight| inflight.member == Some(member)) {
                inflight.member = None;
                failed.extend((!inflight.request.is_safe_to_retry()).then_some(inflight.index));
            }
            inflight.retain(|inflight| !failed.contains(&inflight.index));
        }
        let mut is_complete = false;
        for index in failed {
            is_complete |=
                self.complete_request(now, Completion::NoResponse(index, CONNECTION_LOST));
        }
        if !is_complete {
            self.send_pending(now, out);
        }
        is_complete
    }

    fn on_timer(&mut self, now: Time, out: &mut Out) -> bool {
        match &mut self.waiting {
            None => {
                self.since = now;
                true
            }
            Some(WaitState::Responses(inflight, Some(deadline))) if now >= *deadline => {
                let mut is_complete = false;
                for InflightRequest { index, member: target, number, .. } in
                    std::mem::take(inflight)
                {
                    if let Some(member) = target {
                        out.send(member, Message::Cancel(number));
                    }
                    is_complete |= self
                        .complete_request(now, Completion::NoResponse(index, DEADLINE_EXCEEDED));
                }
                is_complete
            }
            Some(WaitState::Pause) => self.complete_wait(now, Completion::Paused),
            Some(WaitState::Responses(..) | WaitState::Events) => {
                self.connections.forget_lost();
                self.send_pending(now, out);
                false
            }
        }
    }

    /// Sends unsent requests over open connections, and dials where there is none.
    fn send_pending(&mut self, now: Time, out: &mut Out) {
        let links = &mut self.connections;
        let next = &mut self.next_request;
        let mut deadline = None;
        let mut is_dialing = false;
        match &mut self.waiting {
            Some(WaitState::Responses(all, until)) => {
                deadline = *until;
                for inflight in all.iter_mut().filter(|inflight| inflight.member.is_none()) {
                    inflight.member = links.pick(&inflight.endpoints, now);
                    let InflightRequest { request, endpoints, member: target, number, .. } =
                        inflight;
                    let Some(member) = *target else {
                        links.connect(endpoints, next, out);
                        is_dialing = true;
                        continue;
                    };
                    if matches!(**request, Request::Watch { .. }) {
                        let request = request.clone();
                        let endpoints = endpoints.clone();
                        let number = *number;
                        let target = Some(member);
                        self.watch = Some(OpenWatch { number, member: target, endpoints, request });
                    }
                    out.send(member, Message::Request(*number, request.clone()));
                }
            }
            Some(WaitState::Events) => {
                let Some(watch) = self.watch.as_mut().filter(|watch| watch.member.is_none()) else {
                    return;
                };
                watch.member = links.pick(&watch.endpoints, now);
                match watch.member {
                    Some(target) => {
                        out.send(target, Message::Request(watch.number, watch.request.clone()));
                    }
                    None => {
                        links.connect(&watch.endpoints, next, out);
                        is_dialing = true;
                    }
                }
            }
            _ => return,
        }
        let again = links.any_lost().then_some(now + RECONNECT);
        let settled = links.settled.filter(|settled| *settled > now);
        let again = [again, settled].into_iter().flatten().filter(|_| is_dialing);
        if let Some(at) = again.chain(deadline).min() {
            self.set_timer(at, out);
        }
    }

    /// Sets the process's only timer, superseding the previous one.
    fn set_timer(&mut self, at: Time, out: &mut Out) {
        self.timer += 1;
        out.timer_at(at, Timer(self.timer));
    }

    /// Records one request's result. Returns whether its whole batch is complete.
    fn complete_request(&mut self, now: Time, completion: Completion) -> bool {
        self.completions.push((now, completion));
        let is_complete = matches!(
            &self.waiting,
            Some(WaitState::Responses(remaining, _)) if remaining.is_empty()
        );
        if is_complete {
            self.waiting = None;
            self.timer += 1;
        }
        is_complete
    }

    /// Delivers the oldest buffered watch response to the step. Returns whether there was one.
    fn deliver_watch_response(&mut self, now: Time) -> bool {
        let response = self.watch_buffer.pop_front();
        response.is_some_and(|response| self.complete_wait(now, Completion::Events(response)))
    }

    fn complete_wait(&mut self, now: Time, completion: Completion) -> bool {
        self.completions.push((now, completion));
        self.waiting = None;
        self.timer += 1;
        true
    }

    fn run(&mut self, now: Time, out: &mut Out, step: &mut ProcessStep) {
        let (command, env) = match &self.invocation {
            Ok((command, env)) => (*command, env.clone()),
            Err((piece, code)) => {
                step.printed.push(piece.clone());
                step.exit = Some(*code);
                return;
            }
        };
        loop {
            let mut ctx = StepContext::new(&env, self.memory, self.since, &self.completions);
            let flow = (command.step)(&mut ctx);
            let StepOutcome { wait_for, output, saved, state: mut memory, now: ended } =
                ctx.finish();
            step.printed.extend(output.iter().skip(self.printed_count).cloned());
            self.printed_count = output.len();
            self.saved = saved;
            let flow = match &wait_for {
                Some(WaitFor::Responses(..)) => self
                    .load_certificates(&env)
                    .map_or_else(|text| Err(Stop::Failed(text, exit::BAD_ARGS)), |()| flow),
                _ => flow,
            };
            match flow {
                Ok(Next::Again) => {
                    memory.steps += 1;
                    (self.memory, self.since, self.printed_count) = (memory, ended, 0);
                    self.completions.clear();
                }
                Ok(Next::Exit(code)) => {
                    step.exit = Some(code);
                    return;
                }
                Err(Stop::Failed(text, code)) => {
                    let text = format!("Error: {text}\n");
                    step.printed.extend((text.len() > 8).then(|| OutputChunk::err(text)));
                    step.exit = Some(code);
                    return;
                }
                Err(Stop::Waiting) => {
                    let wait_for = wait_for.expect("a waiting step sets `wait_for`");
                    if !self.wait(now, wait_for, &env, out) {
                        return;
                    }
                }
            }
        }
    }

    /// Starts the wait that a step requested. Returns whether it is already over.
    fn wait(&mut self, now: Time, wait_for: WaitFor, env: &CommandEnv, out: &mut Out) -> bool {
        match wait_for {
            WaitFor::Responses(endpoint_sets, request, has_timeout) => {
                if endpoint_sets.iter().any(|endpoints| endpoints.is_empty()) {
                    let message = "etcdclient: no available endpoints";
                    return self.complete_wait(now, Completion::NoResponse(0, message));
                }
                let first = self.next_request;
                self.next_request += endpoint_sets.len() as u32;
                let new_request = |(index, endpoints): (usize, Arc<[Endpoint]>)| {
                    let request = request.clone();
                    let number = first + index as u32;
                    InflightRequest { index, request, endpoints, member: None, number }
                };
                let inflight = endpoint_sets.into_iter().enumerate().map(new_request).collect();
                let deadline = has_timeout.then(|| now + env.timeout);
                self.waiting = Some(WaitState::Responses(inflight, deadline));
                self.connections.forget_lost();
                self.send_pending(now, out);
                false
            }
            WaitFor::Events => {
                if self.deliver_watch_response(now) {
                    return true;
                }
                self.waiting = Some(WaitState::Events);
                false
            }
            WaitFor::Pause(duration) => {
                self.waiting = Some(WaitState::Pause);
                out.timer(duration, Timer(self.timer));
                false
            }
        }
    }
}

//! The engines that play one stress test together.
//!
//! Invariant: the pool keeps every outcome, so it can lose any engine, and a new one catches up
//! without playing a run again.

use std::collections::VecDeque;
use std::time::Duration;

use super::schedule::Schedule;
use super::{Input, Outcome, Request, Response, Status};
use crate::remote::{self, decode, encode};
use crate::worker::Port;
use orrery_report::{Options, Progress};

/// The most workers of a test. Each has a memory of its own.
const WORKERS_MAX: usize = 4;
/// The requests that a worker has at a time, so that it never waits for the page between runs.
const WORKER_DEPTH: usize = 2;
/// The silence after which an engine counts as lost, if another waits for it.
const SILENCE_MAX: Duration = Duration::from_secs(60);
/// The silence after which any engine counts as lost.
const LONE_SILENCE_MAX: Duration = Duration::from_secs(300);

/// Returns the number of workers to start for a test.
pub fn worker_count(cores: usize, options: &Options) -> usize {
    cores.min(options.seeds as usize).clamp(1, WORKERS_MAX)
}

struct Engine {
    id: usize,
    port: Box<dyn Port>,
    /// The most runs that it is given at a time.
    depth: usize,
    /// The requests without a response.
    pending: VecDeque<Request>,
    /// The number of the pool's outcomes that it has been sent.
    sent: usize,
    /// `None` until it has started.
    status: Option<Status>,
    /// The time for which it has owed a response.
    silence: Duration,
}

impl Engine {
    fn post(&mut self, request: Request) {
        self.port.post(&encode(&remote::Request::Stress(request.clone())));
        self.pending.push_back(request);
    }

    fn milestones(&self) -> Option<usize> {
        Some(self.status?.milestones)
    }
}

/// A test in progress. Dropping it stops its engines.
pub struct Pool {
    start: Request,
    engines: Vec<Engine>,
    /// The number of engines so far, with those that are gone.
    added: usize,
    schedule: Schedule,
    outcomes: Vec<Outcome>,
    /// The requests that wait for an engine that is up to date.
    questions: VecDeque<Request>,
    progress: Progress,
    /// The most milestones that an engine has reached.
    milestones: Option<usize>,
    /// Whether they have grown since the results were asked for.
    has_news: bool,
    /// Whether the test has ended or has been canceled.
    is_stopped: bool,
}

impl Pool {
    /// Creates a pool without engines.
    pub fn new(input: Input, options: Options) -> Self {
        Self {
            start: Request::Start(input, Box::new(options)),
            engines: Vec::new(),
            added: 0,
            schedule: Schedule::default(),
            outcomes: Vec::new(),
            questions: VecDeque::new(),
            progress: Progress::default(),
            milestones: None,
            has_news: false,
            is_stopped: false,
        }
    }

    pub fn add_worker(&mut self, port: Box<dyn Port>) {
        self.add(port, WORKER_DEPTH);
    }

    /// Adds an engine on the caller's thread. It plays at most one run for each `poll`.
    pub fn add_local(&mut self, port: Box<dyn Port>) {
        self.add(port, 1);
    }

    fn add(&mut self, port: Box<dyn Port>, depth: usize) {
        let mut engine = Engine {
            id: self.added,
            port,
            depth,
            pending: VecDeque::new(),
            sent: 0,
            status: None,
            silence: Duration::ZERO,
        };
        engine.post(self.start.clone());
        self.engines.push(engine);
        self.added += 1;
    }

    pub fn progress(&self) -> Progress {
        self.progress
    }

    /// Returns whether a further `poll` is needed.
    pub fn is_busy(&self) -> bool {
        !self.is_stopped
            || !self.questions.is_empty()
            || self.engines.iter().any(|it| !it.pending.is_empty())
    }

    /// Returns whether it has work, and no engine for it.
    pub fn needs_engine(&self) -> bool {
        self.engines.is_empty() && self.is_busy()
    }

    /// Queues a request that any one engine can answer.
    pub fn ask(&mut self, request: Request) {
        self.questions.push_back(request);
    }

    /// Gives out no more runs, and drops all engines but one, which writes the scripts.
    pub fn stop(&mut self) {
        self.is_stopped = true;
        let kept = self.engines.iter().max_by_key(|it| it.milestones()).map(|it| it.id);
        self.drop_engines(&|it| Some(it.id) != kept);
    }

    /// Reads the engines' responses and gives them work. Returns the responses for the page.
    /// `elapsed` is added to the silence of each engine that owes a response.
    pub fn poll(&mut self, elapsed: Duration) -> Vec<Response> {
        let mut responses = Vec::new();
        for at in 0..self.engines.len() {
            self.read(at, elapsed, &mut responses);
        }
        if let Some(refusal) = responses.pop_if(|it| matches!(it, Response::Refused(_))) {
            self.is_stopped = true;
            self.engines.clear();
            return vec![refusal];
        }
        if self.progress.is_finished {
            self.stop();
        }
        let is_any_idle =
            self.engines.iter().any(|it| it.pending.is_empty() && !it.port.has_failed());
        let patience = if is_any_idle { SILENCE_MAX } else { LONE_SILENCE_MAX };
        self.drop_engines(&|it| it.port.has_failed() || it.silence >= patience);
        self.ask_for_news();
        (0..self.engines.len()).for_each(|at| self.give_work(at));
        responses
    }

    fn read(&mut self, at: usize, elapsed: Duration, responses: &mut Vec<Response>) {
        let engine = &mut self.engines[at];
        if !engine.pending.is_empty() {
            engine.silence += elapsed;
        }
        // After a panic, an engine's responses mean nothing.
        while !engine.port.has_failed()
            && let Some(bytes) = engine.port.receive()
        {
            engine.pending.pop_front();
            engine.silence = Duration::ZERO;
            let response = decode(&bytes);
            let Response::Worked(status, outcome) = response else {
                responses.push(response);
                continue;
            };
            engine.status = Some(status);
            self.outcomes.extend(outcome);
            if let Some(trial) = status.trial.filter(|it| it.number > self.schedule.trial.number) {
                self.schedule = Schedule::new(trial);
            }
            let has_news = engine.milestones() > self.milestones;
            if has_news || status.progress.done > self.progress.done && !self.progress.is_finished {
                self.progress = status.progress;
            }
            self.has_news |= has_news;
            self.milestones = self.milestones.max(engine.milestones());
        }
    }

    /// Drops some engines, and takes back what they had to do.
    fn drop_engines(&mut self, is_dropped: &dyn Fn(&Engine) -> bool) {
        for engine in self.engines.extract_if(.., |it| is_dropped(it)) {
            self.schedule.release(engine.id);
            for request in engine.pending.into_iter().rev() {
                match request {
                    Request::Work(_, Some(task)) => self.schedule.put_back(task),
                    Request::Start(..) | Request::Work(..) => {}
                    question => self.questions.push_front(question),
                }
            }
        }
    }

    /// Asks for results, one request at a time, so that older ones never follow newer ones.
    fn ask_for_news(&mut self) {
        let mut open = self.engines.iter().flat_map(|it| &it.pending).chain(&self.questions);
        if !open.any(|it| matches!(it, Request::Results)) && std::mem::take(&mut self.has_news) {
            self.ask(Request::Results);
        }
    }

    fn give_work(&mut self, at: usize) {
        let engine = &mut self.engines[at];
        let Some(status) = engine.status else { return };
        if engine.milestones() == self.milestones {
            self.questions.drain(..).for_each(|it| engine.post(it));
            if self.is_stopped {
                return;
            }
        }
        let is_in_trial = status.trial.is_some_and(|it| it.number == self.schedule.trial.number);
        while engine.pending.len() < engine.depth {
            let may_play = is_in_trial && !self.is_stopped;
            let task = if may_play { self.schedule.take(engine.id) } else { None };
            let unsent = &self.outcomes[engine.sent..];
            let has_own_work = status.trial.is_none() && engine.pending.is_empty();
            if task.is_none() && unsent.is_empty() && !has_own_work {
                break;
            }
            engine.sent = self.outcomes.len();
            engine.post(Request::Work(unsent.to_vec(), task));
        }
    }
}

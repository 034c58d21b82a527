//! The controller runtime of one add-on: its informers, work queue, API client and event recorder.
//!
//! Invariant: an item is reconciled again only after all of its requests have received a response.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::caches::{Caches, Heard};
use super::http::error_page;
use super::installed::Installed;
use super::machine::{Ask, Out, Timer, Wake};
use super::program::{Place, Reply, Subject, Tasks, Work};
use super::record::{Record, What};
use super::verdict::Verdict;
use orrery_api::rpc::{Response, ToClient};
use orrery_api::{HttpRequest, Status, Str, volumes};
use orrery_client::{Client, DELAYS, Delta, Identity, Inbound, Recorder, Source, Told, WorkQueue};
use orrery_cloud::{Delivery, Order};
use orrery_sim::{Address, Causes, Duration, RecordId, Rng, VecMap, VecSet};

/// Maximum number of items in progress at once.
const WORKERS: usize = 5;
/// Client rate limit: QPS and burst.
const RATE: (u32, u32) = (20, 30);
/// Delay between an input and the requests that it causes.
const WORK: Duration = Duration::from_micros(500);

/// The purpose of an API request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Token {
    /// The informer at this index.
    Cache(usize),
    /// The reconcile of this item.
    Task(Subject),
    /// Recording an event.
    Event,
}

/// The outstanding API requests of one item.
#[derive(Clone, Debug)]
struct Asked {
    /// Number of responses still expected.
    missing: usize,
    /// The first error, if a request failed.
    why: Option<Str>,
    /// The cloud request to send once all API requests have succeeded.
    order: Option<Order>,
}

/// A running program.
#[derive(Clone, Debug)]
pub struct Runner {
    pub place: Arc<Place>,
    program: Installed,
    /// The ID that distinguishes its requests and timers from those of other programs on the
    /// machine.
    space: u8,
    caches: Caches,
    client: Client<Token>,
    tasks: WorkQueue<Subject>,
    asked: VecMap<Subject, Asked>,
    recorder: Recorder,
    /// The addresses that it announces on the node network.
    claimed: VecSet<Ipv4Addr>,
    /// The CSI driver that it has registered with the kubelet.
    driver: Option<volumes::Driver>,
    /// Effects that the `Addons` component has not collected yet.
    pub asks: Vec<Ask>,
    has_begun: bool,
    rng: Rng,
}

impl Runner {
    /// Creates the runner for a program in a newly started container.
    pub fn begin(
        program: Installed,
        place: Arc<Place>,
        (server, space): (Address, u8),
        rng: Rng,
    ) -> Self {
        let source = program.program().source();
        let identity = Identity { user: place.account(), agent: source.clone() };
        let (component, host) = (source, Str::default());
        Self {
            caches: Caches::new(program.program().watches()),
            program,
            space,
            client: Client::new(server, identity, RATE, space),
            tasks: WorkQueue::new(WORKERS, DELAYS),
            asked: VecMap::new(),
            recorder: Recorder::new(Source { component, host, series: false }),
            claimed: VecSet::new(),
            driver: None,
            asks: Vec::new(),
            has_begun: false,
            rng,
            place,
        }
    }

    /// Starts the informers. A program that has none starts reconciling at once.
    pub fn start(&mut self, out: &mut Out) {
        self.caches.start(&mut self.client, out);
        self.on_changes(&[], out);
        self.work(out);
    }

    /// Stops the program with its container: abandons pending requests, withdraws its addresses and
    /// deregisters its driver.
    pub fn end(mut self, out: &mut Out) -> Vec<Ask> {
        self.client.abandon(out, |_| true);
        self.asks.extend(self.claimed.into_iter().map(|ip| Ask::Claim(ip, false)));
        self.asks.extend(self.driver.map(|driver| Ask::Driver(driver, false)));
        self.asks
    }

    /// Returns whether the program announces an address on the node network.
    pub fn claims(&self, ip: Ipv4Addr) -> bool {
        self.claimed.contains(&ip)
    }

    /// Returns whether the program serves a port itself.
    pub fn answers_at(&self, port: u16) -> bool {
        self.program.program().ports().contains(&port)
    }

    /// Serves an HTTP request. Responds with 404 until the caches have synced.
    pub fn answer(&mut self, port: u16, request: &HttpRequest, out: &mut Out) -> Reply {
        let reply = match self.has_begun {
            true => self.program.program_mut().answer(port, request, &self.caches),
            false => error_page(404, Verdict::Starting),
        };
        let (Reply::Answer(_, verdict) | Reply::HandOn(_, _, verdict)) = &reply;
        let causes = Causes::one(out.current());
        out.record_now(causes, self.tells(What::Answers(verdict.clone())));
        reply
    }

    /// Handles a message for the API client.
    pub fn receive(&mut self, message: ToClient, out: &mut Out) {
        let Some(inbound) = self.client.receive(message) else { return };
        match inbound {
            Inbound::Response(Token::Event, response) => self.recorder.on_response(&response),
            Inbound::Response(Token::Task(subject), response) => {
                self.on_answer(&subject, &response, out);
            }
            Inbound::Response(Token::Cache(at), _)
            | Inbound::Events(Token::Cache(at), _)
            | Inbound::WatchClosed(Token::Cache(at), _) => {
                let with = (&mut self.client, &mut self.rng);
                let heard = self.caches.receive(at, inbound, with, out);
                self.on_heard(at, heard, out);
            }
            _ => {}
        }
        self.work(out);
    }

    /// Handles a lost connection, which fails all pending requests.
    pub fn disconnected(&mut self, out: &mut Out) {
        let status = Status::unavailable("the connection to the server was lost");
        let lost = Response::refused(status);
        for token in self.client.disconnected(out.now()) {
            match token {
                Token::Cache(at) => {
                    let heard = self.caches.on_lost(at, &mut self.rng);
                    self.on_heard(at, heard, out);
                }
                Token::Task(subject) => self.on_answer(&subject, &lost, out),
                Token::Event => {}
            }
        }
        self.work(out);
    }

    /// Handles a timer.
    pub fn wake(&mut self, wake: Wake, out: &mut Out) {
        match wake {
            Wake::Cache(at) => self.caches.start_one(at, &mut self.client, out),
            Wake::Tasks => self.tasks.wake(out.now()),
        }
        self.work(out);
    }

    fn tells(&self, what: What) -> Record {
        Record { pod: self.place.pod.key(), what }
    }

    /// Emits a record and also prints it to the container's log.
    fn print(&mut self, what: What, out: &mut Out) -> RecordId {
        let line = what.line(&self.program.program().source(), out.now());
        self.asks.push(Ask::Print(self.place.clone(), line));
        out.record(self.tells(what))
    }

    fn on_heard(&mut self, at: usize, heard: Heard, out: &mut Out) {
        match heard {
            Heard::Changes(deltas) => self.on_changes(&deltas, out),
            Heard::Again(after) => {
                out.timer(after, Timer::Wake(self.space, Wake::Cache(at)));
            }
            Heard::Nothing => {}
        }
    }

    fn on_changes(&mut self, deltas: &[Delta], out: &mut Out) {
        if self.has_begun {
            let program = self.program.program_mut();
            let mut tasks = Tasks::new(&mut self.tasks, out.current());
            for delta in deltas {
                program.on_change(delta, &self.caches, &mut tasks);
            }
        } else if self.caches.are_synced() {
            self.has_begun = true;
            let record = self.print(What::Started, out);
            let program = self.program.program_mut();
            program.on_synced(&self.caches, &mut Tasks::new(&mut self.tasks, record));
        }
    }

    /// Reconciles queued items until none is ready.
    fn work(&mut self, out: &mut Out) {
        while let Some((subject, causes)) = self.tasks.take() {
            self.look_after(subject, causes, None, out);
        }
        self.tasks.arm(out, Timer::Wake(self.space, Wake::Tasks));
        if let Some(code) = self.program.program().end() {
            self.asks.push(Ask::End(self.place.pod.key(), code));
        }
    }

    /// Reconciles an item with the result of its cloud request.
    pub fn deliver(&mut self, subject: Subject, delivered: Result<Delivery, Str>, out: &mut Out) {
        self.look_after(subject, Causes::one(out.current()), Some(delivered), out);
        self.work(out);
    }

    fn look_after(
        &mut self,
        subject: Subject,
        causes: Causes,
        delivered: Option<Result<Delivery, Str>>,
        out: &mut Out,
    ) {
        let mut work = Work { delivered, ..Work::new(out.now(), &self.caches) };
        self.program.program_mut().look_after(&subject, &mut work);
        let Work { calls, told, claims, driver, order, others, again, logs_to, .. } = work;
        self.asks.extend(logs_to.map(Ask::Logs));
        let is_idle = calls.is_empty()
            && told.is_empty()
            && claims.is_empty()
            && order.as_ref().is_none_or(Order::is_question);
        let reason = causes.trigger;
        let before = match is_idle {
            // A reconcile that did nothing leaves no record.
            true => out.resume(reason),
            false => out.record_now(causes, self.tells(What::Synced(subject.clone()))),
        };
        let current = out.current();
        for other in others {
            self.tasks.add(other, current);
        }
        if let Some(after) = again {
            self.tasks.add_at(subject.clone(), out.now() + after, current);
        }
        if let Some(driver) = driver {
            self.asks.push(Ask::Driver(driver.clone(), true));
            self.driver = Some(driver);
        }
        for (ip, is_ours) in claims {
            match is_ours {
                true => self.claimed.insert(ip),
                false => self.claimed.remove(&ip),
            };
            self.asks.push(Ask::Claim(ip, is_ours));
        }
        match order {
            order if !calls.is_empty() => {
                let asked = Asked { missing: calls.len(), why: None, order };
                self.asked.insert(subject.clone(), asked);
            }
            Some(order) => self.asks.push(Ask::Order(self.space, subject.clone(), order, current)),
            None => {
                self.tasks.forget(&subject);
                self.tasks.done(&subject);
            }
        }
        for call in calls {
            self.client.call_after(WORK, out, call, Token::Task(subject.clone()));
        }
        for told in told {
            self.tell(told, out);
        }
        out.resume(before);
    }

    fn tell(&mut self, told: Told, out: &mut Out) {
        let record = self.print(What::Event(told.clone()), out);
        let before = out.resume(record);
        self.recorder.record(&mut self.client, out, &told, Token::Event);
        out.resume(before);
    }

    /// Handles the response to one of an item's API requests.
    fn on_answer(&mut self, subject: &Subject, response: &Response, out: &mut Out) {
        match &response.result {
            Ok(answer) => self.program.program_mut().on_answer(subject, answer),
            Err(status) => self.program.program_mut().on_refusal(subject, &status.message),
        }
        let Some(Asked { missing, why, .. }) = self.asked.get_mut(subject) else { return };
        *missing -= 1;
        // AlreadyExists counts as a successful create.
        if let Err(status) = &response.result
            && !status.is_already_exists()
        {
            why.get_or_insert_with(|| status.message.clone());
        }
        if *missing > 0 {
            return;
        }
        match self.asked.remove(subject) {
            Some(Asked { why: Some(why), .. }) => {
                let record = self.print(What::Failed(subject.clone(), why), out);
                self.tasks.retry(subject.clone(), out.now(), record);
            }
            Some(Asked { order: Some(order), .. }) => {
                let ask = Ask::Order(self.space, subject.clone(), order, out.current());
                return self.asks.push(ask);
            }
            _ => {
                self.tasks.forget(subject);
                self.program.program_mut().on_granted(subject);
            }
        }
        self.tasks.done(subject);
    }
}

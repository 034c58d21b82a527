//! The bridge between real connections and the simulation: feeds requests in, routes responses out,
//! and advances simulated time.
//!
//! Invariant: one thread owns the cluster. It falls behind the wall clock instead of making clients
//! wait for a backlog of simulated time.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::Duration as WallTime;

use tokio::sync::mpsc::Sender;

use orrery_api::{self as api, HttpRequest, HttpResponse, Str};
use orrery_cluster::{Cluster, Command, Word};
use orrery_sim::{Duration, Time};

/// A message to the simulation thread.
#[derive(Debug)]
pub enum Ask {
    /// An HTTP request.
    Request {
        /// The line number, which identifies the connection in the simulation.
        line: u16,
        /// The user that the connection is authenticated as.
        user: &'static str,
        request: Arc<HttpRequest>,
        /// The channel that receives the response.
        reply: Sender<Piece>,
    },
    /// More input for the current request on a line, such as a WebSocket message.
    Input(u16, String),
    /// The connection on this line has closed.
    HangUp(u16),
    /// A user command, such as an injected fault.
    Do(Command),
}

/// One part of a response.
#[derive(Debug)]
pub enum Piece {
    /// The response. More chunks follow if its `streams` flag is set.
    Answer(Arc<HttpResponse>),
    /// More of a streamed body.
    Frames(Str),
    /// The end of a streamed body.
    End,
}

/// The maximum number of queued chunks per response. A watcher that stops reading is disconnected.
pub const PIECES_MAX: usize = 1024;
/// The maximum number of simulation events processed between two polls of the inbox.
const SLICE_EVENTS: u64 = 5000;
/// The longest time to block on the inbox.
const NAP: WallTime = WallTime::from_millis(5);
/// The maximum simulated time to catch up on; any excess is skipped.
const BACKLOG_MAX: Duration = Duration::from_millis(500);

/// The cluster, the clock that drives it, and the requests in flight.
pub struct Carrier {
    cluster: Cluster,
    clock: Clock,
    /// The mapping between the clients' clock and the cluster's, attached to each request.
    theirs: api::Clock,
    asks: Receiver<Ask>,
    /// The number and response channel of the request in flight, by line.
    waiting: BTreeMap<u16, (u32, Sender<Piece>)>,
    next: u32,
    heard: u64,
}

impl Carrier {
    /// Creates a bridge that runs `cluster` at the given speed, starting now.
    pub fn new(cluster: Cluster, speed_thousandths: u32, asks: Receiver<Ask>) -> Self {
        let clock = Clock::new(cluster.now(), speed_thousandths);
        let heard = cluster.outside().kept().end;
        let theirs = api::Clock::new(cluster.now(), speed_thousandths);
        Self { cluster, clock, theirs, asks, waiting: BTreeMap::new(), next: 1, heard }
    }

    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// Runs the event loop until `stop` is set.
    pub fn run(&mut self, stop: &AtomicBool) {
        while !stop.load(Ordering::Relaxed) {
            match self.asks.recv_timeout(self.nap()) {
                Ok(ask) => {
                    self.pass();
                    self.take(ask);
                    // All other queued messages are handled at the same simulated time.
                    while let Ok(ask) = self.asks.try_recv() {
                        self.take(ask);
                    }
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return,
            }
            self.pass();
            self.carry_out();
        }
    }

    /// Returns the wall time until the next simulation event, capped at `POLL_INTERVAL`.
    fn nap(&self) -> WallTime {
        match self.cluster.next_event() {
            Some(next) => self.clock.until(next).min(NAP),
            None => NAP,
        }
    }

    /// Advances the simulation toward the clock's time, by at most `SLICE_EVENTS` events.
    fn pass(&mut self) {
        let target = self.clock.now();
        if self.cluster.run_until(target, SLICE_EVENTS, &mut ()) < SLICE_EVENTS {
            return;
        }
        let behind = target.since(self.cluster.now());
        if behind > BACKLOG_MAX {
            self.clock.set(self.cluster.now() + BACKLOG_MAX);
        }
    }

    fn take(&mut self, ask: Ask) {
        let command = match ask {
            Ask::Request { line, user, mut request, reply } => {
                Arc::make_mut(&mut request).clock = self.theirs;
                let number = self.next;
                self.next = self.next.wrapping_add(1);
                self.waiting.insert(line, (number, reply));
                Command::Http { line, number, user: user.to_owned(), request }
            }
            Ask::Input(line, text) => {
                let Some((number, _)) = self.waiting.get(&line) else { return };
                Command::Input { line, number: *number, text }
            }
            Ask::HangUp(line) => {
                self.waiting.remove(&line);
                Command::HangUp { line }
            }
            Ask::Do(command) => command,
        };
        self.cluster.execute(&Arc::new(command), &mut ());
    }

    /// Forwards new simulation output to the connections that wait for it.
    fn carry_out(&mut self) {
        let outside = self.cluster.outside();
        let kept = outside.kept();
        let mut cut: Vec<u16> = Vec::new();
        if self.heard < kept.start {
            // The buffer overflowed and the recipients of the lost output are unknown, so all are
            // cut.
            cut.extend(self.waiting.keys());
        }
        for heard in outside.since(self.heard) {
            let Some((number, reply)) = self.waiting.get(&heard.line) else { continue };
            let (of, piece, ends) = match &heard.what {
                Word::Answer(of, answer) => (*of, Piece::Answer(answer.clone()), !answer.streams),
                Word::Frames(of, text) => (*of, Piece::Frames(text.clone()), false),
                Word::End(of) => (*of, Piece::End, true),
                Word::Cut => {
                    cut.push(heard.line);
                    continue;
                }
            };
            if of != *number {
                continue;
            }
            let sent = reply.try_send(piece);
            if sent.is_err() && !ends {
                cut.push(heard.line);
            }
            if ends {
                self.waiting.remove(&heard.line);
            }
        }
        self.heard = kept.end;
        for line in cut {
            // Dropping the sender makes the connection's receiver see a closed channel.
            self.waiting.remove(&line);
            self.cluster.execute(&Arc::new(Command::HangUp { line }), &mut ());
        }
    }
}

/// A clock that derives simulated time from the wall clock.
struct Clock {
    speed_thousandths: u32,
    /// A wall-clock instant and the simulated time at that instant.
    since: (Moment, Time),
}

#[expect(clippy::disallowed_types, reason = "simulated time follows the wall clock here")]
type Moment = std::time::Instant;

impl Clock {
    fn new(time: Time, speed_thousandths: u32) -> Self {
        Self { speed_thousandths: speed_thousandths.max(1), since: (Moment::now(), time) }
    }

    fn now(&self) -> Time {
        let passed = u64::try_from(self.since.0.elapsed().as_micros()).unwrap_or(u64::MAX);
        let scaled = u128::from(passed) * u128::from(self.speed_thousandths) / 1000;
        self.since.1 + Duration::from_micros(u64::try_from(scaled).unwrap_or(u64::MAX))
    }

    fn set(&mut self, time: Time) {
        self.since = (Moment::now(), time);
    }

    /// Returns the wall time left until the simulated `time`.
    fn until(&self, time: Time) -> WallTime {
        let left = time.since(self.now()).as_micros();
        let micros = left * 1000 / u128::from(self.speed_thousandths);
        WallTime::from_micros(u64::try_from(micros).unwrap_or(u64::MAX))
    }
}

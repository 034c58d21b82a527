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
use orrery_cluster::{Cluster, Command, ExternalPayload};
use orrery_sim::{Duration, Time};

/// A message to the simulation thread.
#[derive(Debug)]
pub(super) enum BridgeMessage {
    /// An HTTP request.
    Request {
        /// The line number, which identifies the connection in the simulation.
        line: u16,
        /// The user that the connection is authenticated as.
        user: &'static str,
        request: Arc<HttpRequest>,
        /// The channel that receives the response.
        reply: Sender<ResponseChunk>,
    },
    /// More input for the current request on a line, such as a WebSocket message.
    Input(u16, String),
    /// The connection on this line has closed.
    HangUp(u16),
    /// A user command, such as an injected fault.
    Execute(Command),
}

/// One part of a response.
#[derive(Debug)]
pub(super) enum ResponseChunk {
    /// The response. More chunks follow if its `streams` flag is set.
    Response(Arc<HttpResponse>),
    /// More of a streamed body.
    Frames(Str),
    /// The end of a streamed body.
    End,
}

/// The maximum number of queued chunks per response. A watcher that stops reading is disconnected.
pub(super) const CHUNKS_MAX: usize = 1024;
/// The maximum number of simulation events processed between two polls of the inbox.
const SLICE_EVENTS: u64 = 5000;
/// The longest time to block on the inbox.
const POLL_INTERVAL: WallTime = WallTime::from_millis(5);
/// The maximum simulated time to catch up on; any excess is skipped.
const BACKLOG_MAX: Duration = Duration::from_millis(500);

/// The cluster, the clock that drives it, and the requests in flight.
pub(super) struct Bridge {
    cluster: Cluster,
    clock: ScaledClock,
    /// The mapping between the clients' clock and the cluster's, attached to each request.
    client_clock: api::Clock,
    inbox: Receiver<BridgeMessage>,
    /// The number and response channel of the request in flight, by line.
    in_flight: BTreeMap<u16, (u32, Sender<ResponseChunk>)>,
    next_request: u32,
    cursor: u64,
}

impl Bridge {
    /// Creates a bridge that runs `cluster` at the given speed, starting now.
    pub(super) fn new(
        cluster: Cluster,
        speed_thousandths: u32,
        inbox: Receiver<BridgeMessage>,
    ) -> Self {
        let clock = ScaledClock::new(cluster.now(), speed_thousandths);
        let cursor = cluster.outside().kept().end;
        let client_clock = api::Clock::new(cluster.now(), speed_thousandths);
        Self {
            cluster,
            clock,
            client_clock,
            inbox,
            in_flight: BTreeMap::new(),
            next_request: 1,
            cursor,
        }
    }

    pub(super) fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    /// Runs the event loop until `stop` is set.
    pub(super) fn run(&mut self, stop: &AtomicBool) {
        while !stop.load(Ordering::Relaxed) {
            match self.inbox.recv_timeout(self.poll_timeout()) {
                Ok(message) => {
                    self.advance();
                    self.handle(message);
                    // All other queued messages are handled at the same simulated time.
                    while let Ok(message) = self.inbox.try_recv() {
                        self.handle(message);
                    }
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return,
            }
            self.advance();
            self.forward_output();
        }
    }

    /// Returns the wall time until the next simulation event, capped at `POLL_INTERVAL`.
    fn poll_timeout(&self) -> WallTime {
        match self.cluster.next_event() {
            Some(next_request) => self.clock.until(next_request).min(POLL_INTERVAL),
            None => POLL_INTERVAL,
        }
    }

    /// Advances the simulation toward the clock's time, by at most `SLICE_EVENTS` events.
    fn advance(&mut self) {
        let target = self.clock.now();
        if self.cluster.run_until(target, SLICE_EVENTS, &mut ()) < SLICE_EVENTS {
            return;
        }
        let lag = target.since(self.cluster.now());
        if lag > BACKLOG_MAX {
            self.clock.set(self.cluster.now() + BACKLOG_MAX);
        }
    }

    fn handle(&mut self, message: BridgeMessage) {
        let command = match message {
            BridgeMessage::Request { line, user, mut request, reply } => {
                Arc::make_mut(&mut request).clock = self.client_clock;
                let number = self.next_request;
                self.next_request = self.next_request.wrapping_add(1);
                self.in_flight.insert(line, (number, reply));
                Command::Http { line, number, user: user.to_owned(), request }
            }
            BridgeMessage::Input(line, text) => {
                let Some((number, _)) = self.in_flight.get(&line) else { return };
                Command::Input { line, number: *number, text }
            }
            BridgeMessage::HangUp(line) => {
                self.in_flight.remove(&line);
                Command::HangUp { line }
            }
            BridgeMessage::Execute(command) => command,
        };
        self.cluster.execute(&Arc::new(command), &mut ());
    }

    /// Forwards new simulation output to the connections that wait for it.
    fn forward_output(&mut self) {
        let outside = self.cluster.outside();
        let kept = outside.kept();
        let mut cut: Vec<u16> = Vec::new();
        if self.cursor < kept.start {
            // The buffer overflowed and the recipients of the lost output are unknown, so all are
            // cut.
            cut.extend(self.in_flight.keys());
        }
        for output in outside.since(self.cursor) {
            let Some((number, reply)) = self.in_flight.get(&output.line) else { continue };
            let (request_number, chunk, is_last) = match &output.what {
                ExternalPayload::Answer(request_number, response) => {
                    (*request_number, ResponseChunk::Response(response.clone()), !response.streams)
                }
                ExternalPayload::Frames(request_number, text) => {
                    (*request_number, ResponseChunk::Frames(text.clone()), false)
                }
                ExternalPayload::End(request_number) => (*request_number, ResponseChunk::End, true),
                ExternalPayload::Cut => {
                    cut.push(output.line);
                    continue;
                }
            };
            if request_number != *number {
                continue;
            }
            let sent = reply.try_send(chunk);
            if sent.is_err() && !is_last {
                cut.push(output.line);
            }
            if is_last {
                self.in_flight.remove(&output.line);
            }
        }
        self.cursor = kept.end;
        for line in cut {
            // Dropping the sender makes the connection's receiver see a closed channel.
            self.in_flight.remove(&line);
            self.cluster.execute(&Arc::new(Command::HangUp { line }), &mut ());
        }
    }
}

/// A clock that derives simulated time from the wall clock.
struct ScaledClock {
    speed_thousandths: u32,
    /// A wall-clock instant and the simulated time at that instant.
    origin: (WallInstant, Time),
}

#[expect(clippy::disallowed_types, reason = "simulated time follows the wall clock here")]
type WallInstant = std::time::Instant;

impl ScaledClock {
    fn new(time: Time, speed_thousandths: u32) -> Self {
        Self { speed_thousandths: speed_thousandths.max(1), origin: (WallInstant::now(), time) }
    }

    fn now(&self) -> Time {
        let elapsed = u64::try_from(self.origin.0.elapsed().as_micros()).unwrap_or(u64::MAX);
        let scaled = u128::from(elapsed) * u128::from(self.speed_thousandths) / 1000;
        self.origin.1 + Duration::from_micros(u64::try_from(scaled).unwrap_or(u64::MAX))
    }

    fn set(&mut self, time: Time) {
        self.origin = (WallInstant::now(), time);
    }

    /// Returns the wall time left until the simulated `time`.
    fn until(&self, time: Time) -> WallTime {
        let left = time.since(self.now()).as_micros();
        let micros = left * 1000 / u128::from(self.speed_thousandths);
        WallTime::from_micros(u64::try_from(micros).unwrap_or(u64::MAX))
    }
}

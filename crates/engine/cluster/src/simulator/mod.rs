//! The discrete-event simulator under the components: the clock, the event queue, the network and
//! the record hash.
//!
//! `effects` applies a component's outbox, `packets` sends packets, and `throttled` holds requests
//! that wait for a rate limiter.
//!
//! Invariant: the simulator passes no input to a component; it only schedules events for them.

mod effects;
mod packets;
mod throttled;

pub(crate) use effects::EffectAdapter;

use self::effects::PacketBuffer;
use self::throttled::Throttled;
use crate::balancer::LoadBalancer;
use crate::event::{Event, Payload, Process, Timer};
use crate::{AnySink, Component, Record, Sink};
use orrery_network::{Broken, Network};
use orrery_sim::{Address, Causes, Fingerprint, Queue, RecordId, Shared, Time, unshared};
use orrery_timeline::{self as timeline, Moment};

/// The part of a cluster's state that lies between its components.
#[derive(Clone, Debug)]
pub(crate) struct Simulator {
    pub now: Time,
    /// The number of events handled.
    pub position: u64,
    next_record: RecordId,
    hash: Fingerprint,
    pub queue: Queue<Event>,
    pub network: Network<Payload>,
    pub packets: PacketBuffer,
    throttled: Throttled,
    /// Broken streams whose ends have not been notified yet.
    pub pending_breaks: Vec<Broken>,
    /// The records of the current event that the cluster has yet to follow.
    pub followed: Vec<(RecordId, Record)>,
    /// The load balancer in front of the apiservers.
    pub balancer: Shared<LoadBalancer>,
    pub balancer_address: Address,
    /// The address that the terminal called last, and the load balancer's last choice for it.
    pub terminal_server: Option<Address>,
    pub terminal_backend: Option<Address>,
    /// Whether the cluster has just been created, and no apiserver has been found healthy yet.
    pub is_coming_up: bool,
}

impl Simulator {
    pub(crate) fn new(
        now: Time,
        network: Network<Payload>,
        balancer: LoadBalancer,
        balancer_address: Address,
    ) -> Self {
        Self {
            now,
            position: 0,
            next_record: RecordId(1),
            hash: Fingerprint::new(),
            queue: Queue::new(),
            network,
            packets: PacketBuffer::default(),
            throttled: Throttled::new(),
            pending_breaks: Vec::new(),
            followed: Vec::new(),
            balancer: Shared::new(balancer),
            balancer_address,
            terminal_server: None,
            terminal_backend: None,
            is_coming_up: false,
        }
    }

    pub(crate) fn moment(&self) -> Moment {
        Moment { position: self.position, time: self.now }
    }

    pub(crate) fn next_record(&self) -> RecordId {
        self.next_record
    }

    pub(crate) fn record_hash(&self) -> u64 {
        self.hash.finish()
    }

    /// Advances the clock over an interval that has no events.
    pub(crate) fn advance_clock(&mut self, until: Time) {
        debug_assert!(self.queue.next_time().is_none_or(|next| next >= until), "an event is due");
        self.now = self.now.max(until);
    }

    pub(crate) fn balancer_mut(&mut self) -> &mut LoadBalancer {
        unshared(&mut self.balancer)
    }

    /// Emits a record and adds it to the record hash.
    #[inline(never)]
    pub(crate) fn record(
        &mut self,
        causes: Causes,
        payload: Record,
        sink: &mut AnySink,
    ) -> RecordId {
        let id = self.next_record;
        self.next_record = RecordId(id.0 + 1);
        let Moment { time, position } = self.moment();
        timeline::hash_record(self.moment(), &causes, &payload, &mut self.hash);
        if payload.is_followed() {
            self.followed.push((id, payload.clone()));
        }
        // Each arm builds its own record, so that the timeline's can be built where it is stored.
        match sink {
            AnySink::Discard => {}
            AnySink::Timeline(sink) => {
                Sink::push(*sink, id, timeline::Record { time, position, causes, payload });
            }
            AnySink::Custom(sink) => {
                sink.push(id, timeline::Record { time, position, causes, payload });
            }
        }
        id
    }

    /// Wakes the terminal at `at`, when a result that one of its programs waits for is due.
    pub(crate) fn wake_terminal(&mut self, at: Time, cause: RecordId) {
        // The terminal never restarts.
        let process = Process { component: Component::Terminal, incarnation: 0 };
        let timer = Timer::Terminal(orrery_terminal::MACHINE);
        self.queue.push(at, Event::Timer(process, timer, cause));
    }
}

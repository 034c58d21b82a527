//! etcd benchmarks: commit throughput and idle cost of members alone on a lossless network.

use std::sync::Arc;
use std::time::Duration;

use super::Meter;
use orrery_apiserver::Stored;
use orrery_cluster::Time;
use orrery_etcd::mvcc::{Op, Txn};
use orrery_etcd::raft::Role;
use orrery_etcd::rpc::Request;
use orrery_etcd::{
    Disk, Identity, Input, Member, MemberInfo, Message, Record, RecordWatermark, Settings, Timer,
};
use orrery_sim::{Address, Effect, HostId, Outbox, Queue, RecordId, Rng};

/// The one-way latency between hosts.
const LATENCY: Duration = Duration::from_micros(250);
/// The total number of proposals; `CONCURRENCY` of them are in flight at once.
const PROPOSALS: u32 = 20_000;
const CONCURRENCY: u32 = 64;
/// The number of distinct keys written.
const KEYS: u32 = 1_000;
const CLIENT: Address = Address::new(HostId(u16::MAX), 1);
const PEER_PORT: u16 = 2380;

/// An etcd cluster and its event queue.
struct EtcdCluster {
    now: Time,
    members: Vec<Member<Stored>>,
    queue: Queue<(usize, Input<Stored>)>,
    out: Outbox<Message<Stored>, Timer, Record>,
    watermark: RecordWatermark,
    completed: u32,
}

/// Returns the proposals that `count` members commit per wall-clock second.
pub(crate) fn proposals_per_second(meter: Meter, count: u16) -> f64 {
    let mut members = EtcdCluster::new(count);
    let leader = members.elect();
    let ((), seconds) = meter.time(|| {
        let mut sent = 0;
        while members.completed < PROPOSALS {
            while sent < PROPOSALS && sent - members.completed < CONCURRENCY {
                members.put(leader, sent);
                sent += 1;
            }
            assert!(members.step(), "ran out of events with proposals pending");
        }
    });
    f64::from(PROPOSALS) / seconds
}

/// Returns simulated seconds per wall-clock second while `count` members only exchange heartbeats.
pub(crate) fn idle(meter: Meter, count: u16) -> f64 {
    let mut members = EtcdCluster::new(count);
    members.elect();
    let span = Duration::from_secs(3600);
    let until = members.now + span;
    let ((), seconds) = meter.time(|| while members.now < until && members.step() {});
    span.as_secs_f64() / seconds
}

impl EtcdCluster {
    fn new(count: u16) -> Self {
        let member_info = |host: u16| {
            Arc::new(MemberInfo {
                id: u64::from(host) + 1,
                name: format!("master-{host}").into(),
                peer_urls: vec![format!("https://10.0.0.{host}:2380").into()],
                client_urls: Vec::new(),
                address: Some(Address::new(HostId(host), PEER_PORT)),
                is_learner: false,
            })
        };
        let initial_members: Arc<[_]> = (0..count).map(member_info).collect();
        let member = |info: &Arc<MemberInfo>| {
            let identity = Identity { name: info.name.clone(), client_urls: Vec::new() };
            let settings = Settings::default();
            let rng = Rng::new(info.id);
            Member::new((info.id, identity), settings, initial_members.clone(), Disk::new(), rng)
        };
        let mut members = Self {
            now: Time::from_secs(1),
            members: initial_members.iter().map(member).collect(),
            queue: Queue::new(),
            out: Outbox::new(),
            watermark: RecordWatermark::default(),
            completed: 0,
        };
        for at in 0..usize::from(count) {
            members.queue.push(members.now, (at, Input::Start));
        }
        members
    }

    /// Runs until a leader is elected and returns its index.
    fn elect(&mut self) -> usize {
        let is_leader = |member: &Member<Stored>| member.node().role() == Role::Leader;
        loop {
            if let Some(leader) = self.members.iter().position(is_leader) {
                return leader;
            }
            assert!(self.step(), "ran out of events before an election");
        }
    }

    fn put(&mut self, at: usize, number: u32) {
        let key = format!("/bench/{}", number % KEYS).into();
        let put = Op::Put { key, value: Stored::Text("a value of some length".into()), lease: 0 };
        let request = Arc::new(Request::Txn(Txn::of(vec![put])));
        self.queue.push(self.now, (at, Input::Request(CLIENT, number, request)));
    }

    /// Handles the next event; returns `false` if there is none.
    fn step(&mut self) -> bool {
        let Some((now, _, (at, input))) = self.queue.pop() else { return false };
        self.now = now;
        self.out.open(now, RecordId(1));
        self.members[at].handle(input, &mut self.watermark, &mut self.out);
        for effect in self.out.drain() {
            match effect {
                Effect::Send { to, after, message: Message::Peer(peer), .. } => {
                    let arrival = now + after + LATENCY;
                    self.queue.push(arrival, (to.host.0.into(), Input::Peer(peer)));
                }
                Effect::Send { message: Message::Response(..), .. } => self.completed += 1,
                Effect::Timer { at: time, token, .. } => {
                    self.queue.push(time, (at, Input::Timer(token)));
                }
                Effect::Send { .. } | Effect::Record { .. } => {}
            }
        }
        true
    }
}

//! Test harness: a few members and one client on a lossless network.

mod leases;
mod maintenance;
mod membership;
mod service;

use std::sync::Arc;

use super::{Disk, Fault, Identity, Input, Member, Message, Out, Settings};
use crate::membership::MemberInfo;
use crate::mvcc::{KeyRange, Op, RangeError, Txn};
use crate::record::RecordWatermark;
use crate::rpc::{Cancelled, Error, Events, Reply, Request, Response, WatchOptions};
use orrery_raft::Role;
use orrery_sim::{Address, Duration, Effect, HostId, Outbox, Queue, RecordId, Rng, Time};

const CLIENT: Address = Address::new(HostId(99), 1);
const LATENCY: Duration = Duration::from_micros(250);

fn member_info(host: u16) -> MemberInfo {
    MemberInfo {
        id: u64::from(host) + 1,
        name: format!("m{host}").into(),
        peer_urls: vec![format!("https://10.0.0.{host}:2380").into()],
        client_urls: Vec::new(),
        address: Some(Address::new(HostId(host), 2380)),
        is_learner: false,
    }
}

fn watch(prefix: &str, from: u64) -> Request<String> {
    Request::Watch { range: KeyRange::prefix(prefix), from, options: WatchOptions::default() }
}

fn put(key: &str, value: &str, lease: i64) -> Request<String> {
    let put = Op::Put { key: key.into(), value: value.into(), lease };
    Request::Txn(Txn::of(vec![put]))
}

fn range(key: &str, revision: u64, serializable: bool) -> Request<String> {
    Request::Range { range: KeyRange::one(key), revision, limit: 0, serializable }
}

struct TestCluster {
    now: Time,
    members: Vec<Result<Member<String>, Box<Disk<String>>>>,
    initial_members: Arc<[Arc<MemberInfo>]>,
    settings: Settings,
    records: Vec<super::Record>,
    cancelled: Vec<Cancelled>,
    queue: Queue<(usize, u32, Input<String>)>,
    incarnations: Vec<u32>,
    out: Out<String>,
    next_record: u64,
    watermark: RecordWatermark,
    responses: Vec<(u32, Response<String>)>,
    events: Vec<Events<String>>,
    request_count: u32,
}

impl TestCluster {
    fn new(n: u16) -> Self {
        let initial_members = (0..n).map(|host| Arc::new(member_info(host)));
        let mut cluster = Self {
            now: Time::from_secs(1),
            members: (0..n).map(|_| Err(Box::default())).collect(),
            initial_members: initial_members.collect(),
            settings: Settings::default(),
            records: Vec::new(),
            cancelled: Vec::new(),
            queue: Queue::new(),
            incarnations: vec![0; n.into()],
            out: Outbox::new(),
            next_record: 1,
            watermark: RecordWatermark::default(),
            responses: Vec::new(),
            events: Vec::new(),
            request_count: 0,
        };
        (0..n.into()).for_each(|at| cluster.start(at));
        cluster
    }

    fn start(&mut self, at: usize) {
        let Err(disk) = &self.members[at] else { panic!("member is running") };
        let id = if disk.id() == 0 { at as u64 + 1 } else { disk.id() };
        let rng = Rng::new(id + u64::from(self.incarnations[at]) * 100);
        let disk = (**disk).clone();
        let client_urls = vec![format!("https://10.0.0.{at}:2379").into()];
        let identity = Identity { name: format!("m{at}").into(), client_urls };
        let settings = self.settings.clone();
        let initial_members = self.initial_members.clone();
        self.members[at] = Ok(Member::new((id, identity), settings, initial_members, disk, rng));
        self.push(Duration::ZERO, at, Input::Start);
    }

    fn stop(&mut self, at: usize) {
        let Ok(member) = &self.members[at] else { panic!("member is stopped") };
        self.members[at] = Err(Box::new(member.clone().stop(true)));
        self.incarnations[at] += 1;
    }

    fn push(&mut self, after: Duration, at: usize, input: Input<String>) {
        // A member that was added but never started has no host.
        let Some(incarnation) = self.incarnations.get(at).copied() else { return };
        self.queue.push(self.now + after, (at, incarnation, input));
    }

    fn send(&mut self, at: usize, number: u32, request: Request<String>) {
        self.push(LATENCY, at, Input::Request(CLIENT, number, Arc::new(request)));
    }

    fn put(&mut self, at: usize, number: u32, key: &str, value: &str) {
        self.send(at, number, put(key, value, 0));
    }

    fn run(&mut self, time: Duration) {
        let until = self.now + time;
        while self.queue.next_time().is_some_and(|next| next <= until) {
            let Some((now, _, (at, incarnation, input))) = self.queue.pop() else { break };
            self.now = now;
            if incarnation != self.incarnations[at] {
                continue;
            }
            let Ok(member) = &mut self.members[at] else { continue };
            self.out.open(now, RecordId(self.next_record));
            self.next_record += 10;
            member.handle(input, &mut self.watermark, &mut self.out);
            let effects: Vec<_> = self.out.drain().collect();
            for effect in effects {
                self.deliver(at, effect);
            }
        }
        self.now = until;
    }

    fn deliver(
        &mut self,
        from: usize,
        effect: Effect<Message<String>, super::Timer, super::Record>,
    ) {
        match effect {
            Effect::Send { to, after, message: Message::Peer(peer), .. } => {
                self.push(after + LATENCY, to.host.0.into(), Input::Peer(peer));
            }
            Effect::Send { to, after, message: Message::Forward(number, request), .. } => {
                let sender = Address::new(HostId(from as u16), 2380);
                let input = Input::Request(sender, number, request);
                self.push(after + LATENCY, to.host.0.into(), input);
            }
            Effect::Send { to, after, message: Message::Response(number, response), .. } => {
                if to == CLIENT {
                    self.responses.push((number, *response));
                } else {
                    let at = to.host.0.into();
                    self.push(after + LATENCY, at, Input::Response(number, response));
                }
            }
            Effect::Send { message: Message::Events(_, events), .. } => match events {
                Ok(events) => self.events.push(events),
                Err(cancelled) => self.cancelled.push(cancelled),
            },
            Effect::Timer { at, token, .. } => {
                let incarnation = self.incarnations[from];
                self.queue.push(at, (from, incarnation, Input::Timer(token)));
            }
            Effect::Record { payload, .. } => self.records.push(payload),
        }
    }

    fn leader(&self) -> Option<usize> {
        let is_leader = |m: &Result<Member<String>, _>| {
            m.as_ref().is_ok_and(|m| m.node().role() == Role::Leader)
        };
        self.members.iter().position(is_leader)
    }

    fn hashes(&self) -> Vec<(u64, u64)> {
        let running = self.members.iter().filter_map(|m| m.as_ref().ok());
        running.map(|m| (m.state().store.revision(), m.state().store.hash())).collect()
    }

    /// Sends a request, runs for 200 ms and returns the result.
    fn call(&mut self, at: usize, request: Request<String>) -> Result<Reply<String>, Error> {
        self.request_count += 1;
        let number = 1000 + self.request_count;
        self.send(at, number, request);
        self.run(Duration::from_millis(200));
        self.result(number).expect("a response arrives").clone()
    }

    /// Like `call`, but panics on an error.
    fn call_ok(&mut self, at: usize, request: Request<String>) -> Reply<String> {
        self.call(at, request).expect("the request succeeds")
    }

    fn member(&self, at: usize) -> &Member<String> {
        self.members[at].as_ref().expect("member is running")
    }

    fn result(&self, number: u32) -> Option<&Result<Reply<String>, Error>> {
        self.responses.iter().find(|(n, _)| *n == number).map(|(_, response)| &response.result)
    }
}

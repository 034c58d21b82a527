//! A fake cluster for this crate's tests: schedulers, and an apiserver one millisecond away that
//! stores, watches and rejects like the real one.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{Config, Input, Record, Scheduler, Timer};
use orrery_api::rpc::{
    Call, ListMeta, Patch, Payload, Request, Response, ResponseBody, Selection, ToClient, ToServer,
    WatchEvent,
};
use orrery_api::types::{Event, Pod};
use orrery_api::{Change, Collection, Key, Object, Resource, Status, Str, Typed, Uid};
use orrery_sim::{Address, Duration, Effect, Outbox, Queue, RecordId, Rng, Time};

const LATENCY: Duration = Duration::from_millis(1);

/// A fake apiserver and its schedulers.
#[derive(Clone)]
pub(crate) struct FakeCluster {
    pub now: Time,
    pub schedulers: Vec<Scheduler>,
    /// All records, each with its time and the index of its scheduler.
    pub records: Vec<(Time, usize, Record)>,
    /// If set, the error returned for every binding.
    pub binding_error: Option<Status>,
    /// The schedulers that are partitioned from the apiserver.
    pub partitioned: BTreeSet<usize>,
    queue: Queue<Delivery>,
    objects: BTreeMap<Resource, Collection>,
    watches: Vec<(usize, u32, Selection)>,
    changes: Vec<Arc<Change>>,
    revision: u64,
    request_count: usize,
}

#[derive(Clone)]
enum Delivery {
    ToApiserver(usize, ToServer),
    ToScheduler(usize, Input),
}

impl FakeCluster {
    /// Creates a cluster and starts `schedulers` schedulers.
    pub(crate) fn new(schedulers: usize) -> Self {
        let rng = Rng::new(42);
        let start = |n| {
            let config = Config::on(format!("master-{n}"));
            Scheduler::new(config, Address::default(), rng.split(&format!("scheduler-{n}")))
        };
        let mut cluster = Self {
            now: Time::from_secs(1_000_000),
            schedulers: (0..schedulers).map(start).collect(),
            records: Vec::new(),
            binding_error: None,
            partitioned: BTreeSet::new(),
            queue: Queue::new(),
            objects: BTreeMap::new(),
            watches: Vec::new(),
            changes: Vec::new(),
            revision: 1,
            request_count: 0,
        };
        (0..schedulers).for_each(|n| {
            _ = cluster.queue.push(cluster.now, Delivery::ToScheduler(n, Input::Start))
        });
        cluster
    }

    /// Advances the simulation by `time`.
    pub(crate) fn run(&mut self, time: Duration) {
        let until = self.now + time;
        while self.queue.next_time().is_some_and(|at| at <= until) {
            let Some((at, _, delivery)) = self.queue.pop() else { break };
            self.now = at;
            match delivery {
                Delivery::ToApiserver(n, message) => self.on_server_message(n, message),
                Delivery::ToScheduler(n, input) => self.on_scheduler_input(n, input),
            }
        }
        self.now = until;
    }

    /// Drops a scheduler's connection; its in-flight requests may still take effect.
    pub(crate) fn disconnect(&mut self, n: usize) {
        self.watches.retain(|(watcher, ..)| *watcher != n);
        self.queue.push(self.now, Delivery::ToScheduler(n, Input::Disconnected));
    }

    /// Creates or replaces an object.
    pub(crate) fn put(&mut self, object: impl Into<Object>) {
        let object = object.into();
        let before = self.get(object.resource(), &object.key());
        self.write(before, Some(object));
    }

    pub(crate) fn remove(&mut self, resource: Resource, key: &Key) {
        let before = self.get(resource, key);
        self.write(before, None);
    }

    /// Returns the pod `name` in the `default` namespace.
    pub(crate) fn pod(&self, name: &str) -> Option<Typed<Pod>> {
        self.get(Resource::PODS, &Key::new("default", name))?.typed()
    }

    /// Returns the node of the pod `name`; empty if it is unassigned.
    pub(crate) fn node_of(&self, name: &str) -> Str {
        self.pod(name).map(|pod| pod.spec.node_name.clone()).unwrap_or_default()
    }

    /// Returns the reason and message of each event about the pod `name`.
    pub(crate) fn events(&self, name: &str) -> Vec<(Str, Str)> {
        let objects = self.objects.get(&Resource::EVENTS).into_iter().flat_map(|o| o.iter());
        let bodies = objects.filter_map(|object| Some(&object.get::<Event>()?.body));
        let matching = bodies.filter(|event| event.involved_object.name == name);
        matching.map(|event| (event.reason.clone(), event.message.clone())).collect()
    }

    /// Returns the log lines of scheduler `n`.
    pub(crate) fn log(&self, n: usize) -> Vec<String> {
        let records = self.records.iter().filter(|(_, scheduler, _)| *scheduler == n);
        records.map(|(_, _, record)| record.to_string()).collect()
    }

    /// Returns the number of messages sent to the apiserver.
    pub(crate) fn request_count(&self) -> usize {
        self.request_count
    }

    fn get(&self, resource: Resource, key: &Key) -> Option<Object> {
        self.objects.get(&resource)?.get(key).cloned()
    }

    fn on_scheduler_input(&mut self, n: usize, input: Input) {
        if self.partitioned.contains(&n) && matches!(input, Input::Message(_)) {
            return;
        }
        let mut out = Outbox::new();
        out.open(self.now, RecordId(self.records.len() as u64 * 1000 + 1));
        self.schedulers[n].handle(self.now, input, &mut out);
        for effect in out.drain() {
            match effect {
                Effect::Send { after, message, .. } => {
                    self.queue.push(self.now + after + LATENCY, Delivery::ToApiserver(n, message));
                }
                Effect::Timer { at, token, .. } => {
                    let token: Timer = token;
                    self.queue.push(at, Delivery::ToScheduler(n, Input::Timer(token)));
                }
                Effect::Record { payload, .. } => self.records.push((self.now, n, payload)),
            }
        }
    }

    fn on_server_message(&mut self, n: usize, message: ToServer) {
        self.request_count += 1;
        match message {
            _ if self.partitioned.contains(&n) => {}
            ToServer::Input(..) => {}
            ToServer::Cancel(id) => {
                self.watches.retain(|(scheduler, watch, _)| (*scheduler, *watch) != (n, id))
            }
            ToServer::Request(id, request) => {
                let result = self.serve(n, id, &request);
                let response = Response { result, warnings: [].into() };
                self.send(n, ToClient::Response(id, response.into()));
            }
        }
    }

    fn serve(&mut self, n: usize, id: u32, request: &Request) -> Result<ResponseBody, Status> {
        let resource = request.call.resource();
        let find = |cluster: &Self, key: &Key| {
            cluster.get(resource, key).ok_or_else(|| Status::not_found(resource, key.name()))
        };
        match &request.call {
            Call::Get { key, .. } => Ok(ResponseBody::Object(find(self, key)?)),
            Call::List(_) => {
                let objects = self.objects.get(&resource).cloned().unwrap_or_default();
                Ok(ResponseBody::List(resource, objects, ListMeta::complete(self.revision)))
            }
            Call::Watch { selection, from, .. } => {
                self.watches.push((n, id, selection.clone()));
                let missed = self.changes.iter().filter(|change| change.revision > *from);
                let events: Vec<_> =
                    missed.filter_map(|c| watch_message(id, c, selection)).collect();
                events.into_iter().for_each(|event| self.send(n, event));
                Ok(ResponseBody::Watching)
            }
            Call::Create { body: Payload::Object(object), .. } => {
                if self.get(resource, &object.key()).is_some() {
                    return Err(Status::already_exists(resource, object.name()));
                }
                Ok(ResponseBody::Object(self.write(None, Some(object.clone()))))
            }
            Call::Update { key, body: Payload::Object(object), .. } => {
                let before = find(self, key)?;
                if object.revision != before.revision {
                    return Err(Status::modified(resource, key.name()));
                }
                Ok(ResponseBody::Object(self.write(Some(before), Some(object.clone()))))
            }
            Call::Patch { key, patch: Patch::Status(object), .. } => {
                let before = find(self, key)?;
                let status = object.get::<Pod>().map(|pod| pod.status.clone());
                let pod = before.typed::<Pod>().expect("only pods have their status patched");
                let after = pod.with(|pod| pod.status = status.expect("the patch is a pod"));
                Ok(ResponseBody::Object(self.write(Some(before), Some(after.into()))))
            }
            Call::Patch { key, .. } => Ok(ResponseBody::Object(find(self, key)?)),
            Call::Delete { key, .. } => {
                let before = find(self, key)?;
                Ok(ResponseBody::Object(self.write(Some(before), None)))
            }
            Call::Bind { key, uid, node } => self.bind(find(self, key)?, *uid, node),
            other => unreachable!("a scheduler does not send {other:?}"),
        }
    }

    fn bind(&mut self, before: Object, uid: Uid, node: &Str) -> Result<ResponseBody, Status> {
        if let Some(status) = &self.binding_error {
            return Err(status.clone());
        }
        let pod = before.typed::<Pod>().expect("only pods are bound");
        assert_eq!(pod.uid(), uid, "the binding is for another pod of that name");
        if pod.is_assigned() {
            let reason = format!("pod {} is already assigned to a node", pod.name());
            return Err(Status::conflict(Resource::PODS, pod.name(), &reason));
        }
        let after = pod.with(|pod| Arc::make_mut(&mut pod.spec).node_name = node.clone());
        self.write(Some(before), Some(after.into()));
        Ok(ResponseBody::Done)
    }

    fn write(&mut self, before: Option<Object>, after: Option<Object>) -> Object {
        self.revision += 1;
        let after = after.map(|object| object.at_revision(self.revision));
        let object = after.clone().or(before.clone()).expect("`before` or `after` is set");
        let objects = self.objects.entry(object.resource()).or_default();
        match &after {
            Some(object) => _ = objects.insert(object.clone()),
            None => _ = objects.remove(&object.key()),
        }
        let change = Change::new(self.revision, before, after);
        self.changes.push(change.clone());
        for (n, id, selection) in self.watches.clone() {
            if let Some(event) = watch_message(id, &change, &selection) {
                self.send(n, event);
            }
        }
        object
    }

    fn send(&mut self, n: usize, message: ToClient) {
        let delivery = Delivery::ToScheduler(n, Input::Message(message));
        self.queue.push(self.now + LATENCY, delivery);
    }
}

/// Returns the watch event for `change`, if the watch selects it.
fn watch_message(id: u32, change: &Arc<Change>, selection: &Selection) -> Option<ToClient> {
    let same_resource = change.object().resource() == selection.resource;
    let event = WatchEvent::of(change, selection).filter(|_| same_resource)?;
    Some(ToClient::Events(id, [event].into()))
}

//! Test harness: a controller manager connected to a minimal fake apiserver, scheduler and kubelet.
//!
//! The fakes implement only what this crate's tests need. Everything runs in simulated time, with
//! separate latencies for requests and watch events.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{Config, Input, Manager, Record};
use orrery_api::rpc::*;
use orrery_api::types::*;
use orrery_api::{Body, Change, Key, Kind, Object, Resource, Status, Str, Timestamp, Typed, Value};
use orrery_sim::{Address, Duration, Effect, Outbox, Queue, RecordId, Rng, SharedSort, Time};

/// The simulation's start time.
pub(super) const START: Time = Time::from_secs(1_767_225_600);

enum WorldEvent {
    ToServer(ToServer),
    ToManager(Input),
    PodRuns(Key),
}

/// The simulated cluster of a test.
pub(super) struct World {
    pub(super) now: Time,
    pub(super) manager: Manager,
    /// The manager's records, formatted as log lines.
    pub(super) log: Vec<String>,
    /// Request counts by verb and resource, such as `create pods`.
    pub(super) requests: BTreeMap<String, usize>,
    /// Requests to fail: verb, resource and the error to return.
    pub(super) injected_errors: Vec<(&'static str, Resource, Status)>,
    /// Delivery delay of watch events.
    pub(super) watch_lag: Duration,
    /// Nodes whose kubelets are unresponsive.
    pub(super) unresponsive_nodes: BTreeSet<Str>,
    /// If true, pods are scheduled and running 500 ms after creation.
    pub(super) pods_run: bool,
    /// The number of inputs that the manager has handled.
    pub(super) inputs: u64,
    queue: Queue<WorldEvent>,
    out: super::Out,
    records: u64,
    revision: u64,
    store: BTreeMap<(Resource, Key), Object>,
    watches: BTreeMap<u32, Selection>,
    history: Vec<Arc<Change>>,
    rng: Rng,
}

impl World {
    /// Creates a world with a newly started manager and an empty store.
    pub(super) fn new() -> Self {
        Self::with_config(Config::default())
    }

    pub(super) fn with_config(config: Config) -> Self {
        let manager = Manager::new(config.into(), "master", Address::default(), Rng::new(1));
        let mut world = Self {
            now: START,
            manager,
            log: Vec::new(),
            requests: BTreeMap::new(),
            injected_errors: Vec::new(),
            watch_lag: Duration::from_millis(2),
            unresponsive_nodes: BTreeSet::new(),
            pods_run: true,
            inputs: 0,
            queue: Queue::new(),
            out: Outbox::new(),
            records: 0,
            revision: 1,
            store: BTreeMap::new(),
            watches: BTreeMap::new(),
            history: Vec::new(),
            rng: Rng::new(2),
        };
        world.queue.push(START, WorldEvent::ToManager(Input::Start));
        world
    }

    /// Advances simulated time by `millis` milliseconds.
    pub(super) fn run(&mut self, millis: u64) {
        let end = self.now + Duration::from_millis(millis);
        while self.queue.next_time().is_some_and(|time| time <= end)
            && let Some((time, _, event)) = self.queue.pop()
        {
            self.now = time;
            match event {
                WorldEvent::ToServer(message) => self.serve(message),
                WorldEvent::ToManager(input) => self.deliver_to_manager(input),
                WorldEvent::PodRuns(key) => self.run_pod(&key),
            }
        }
        self.now = end;
    }

    /// Returns the object of kind `K` named `name`, in `default` or cluster-scoped.
    pub(super) fn get<K: Kind>(&self, name: &str) -> Option<Typed<K>> {
        let keys = [Key::new("default", name), Key::new("", name)];
        let mut found = keys.into_iter().filter_map(|key| self.store.get(&(K::RESOURCE, key)));
        found.next()?.typed()
    }

    /// Returns the stored object of `resource` at `key`.
    pub(super) fn stored(&self, resource: Resource, key: &Key) -> Option<&Object> {
        self.store.get(&(resource, key.clone()))
    }

    /// Returns all stored objects of kind `K`.
    pub(super) fn all<K: Kind>(&self) -> Vec<Typed<K>> {
        self.store.values().filter_map(Object::typed).collect()
    }

    /// Returns the sorted messages of all events with this reason.
    pub(super) fn events(&self, reason: &str) -> Vec<Str> {
        let events = self.all::<Event>();
        let matching = events.iter().filter(|event| event.body.reason == reason);
        let mut messages: Vec<Str> = matching.map(|event| event.body.message.clone()).collect();
        messages.shared_sort();
        messages
    }

    /// Returns the number of requests received for a verb and resource, such as `create pods`.
    pub(super) fn request_count(&self, verb_resource: &str) -> usize {
        self.requests.get(verb_resource).copied().unwrap_or_default()
    }

    /// Creates an object, as a user would.
    pub(super) fn create(&mut self, object: Object) {
        let created = self.with_system_fields(&object);
        self.put(created);
    }

    /// Updates an object's spec and status, as a user would.
    pub(super) fn change<K: Kind>(&mut self, name: &str, change: impl FnOnce(&mut K)) {
        let old = self.get::<K>(name).expect("the object to change");
        let new = old.with(change);
        let merged = merge(old.object(), new.object(), Part::Main);
        let merged = merge(&merged, new.object(), Part::Status);
        self.put(merged);
    }

    /// Overwrites the stored object of the same name.
    pub(super) fn replace(&mut self, object: Object) {
        self.put(object);
    }

    /// Breaks the connection between the manager and the apiserver.
    pub(super) fn disconnect(&mut self) {
        self.watches.clear();
        self.queue.push(self.now, WorldEvent::ToManager(Input::Disconnected));
    }

    /// Deletes an object, as a user would.
    pub(super) fn delete<K: Kind>(&mut self, name: &str, options: &DeleteOptions) {
        let key = self.get::<K>(name).expect("the object to delete").key();
        self.remove(K::RESOURCE, &key, options).expect("it can be deleted");
    }

    /// Adds a Ready node with a freshly renewed lease.
    pub(super) fn add_node(&mut self, name: &str) {
        let condition = |kind: &str, status: &str| NodeCondition {
            kind: kind.into(),
            status: status.into(),
            last_heartbeat_time: Some(Timestamp::at(self.now)),
            ..NodeCondition::default()
        };
        let kinds = ["MemoryPressure", "DiskPressure", "PIDPressure"];
        let healthy = kinds.map(|kind| condition(kind, "False"));
        let conditions = healthy.into_iter().chain([condition("Ready", "True")]).collect();
        let status = NodeStatus { conditions, ..NodeStatus::default() };
        let node = Node { status: status.into(), ..Node::default() };
        let meta = ObjectMeta { name: name.into(), ..ObjectMeta::default() };
        self.create(Object::new(meta, node));
        self.renew(name);
    }

    /// Renews a node's lease, as its kubelet would.
    pub(super) fn renew(&mut self, name: &str) {
        let renew_time = Some(orrery_api::MicroTime::at(self.now));
        let spec = LeaseSpec { renew_time, ..LeaseSpec::default() };
        let name = name.into();
        let namespace = "kube-node-lease".into();
        let meta = ObjectMeta { name, namespace, ..ObjectMeta::default() };
        self.create(Object::new(meta, Lease { spec: spec.into() }));
    }

    fn deliver_to_manager(&mut self, input: Input) {
        self.inputs += 1;
        self.records += 1;
        self.out.open(self.now, RecordId(self.records));
        self.manager.handle(self.now, input, &mut self.out);
        let effects: Vec<_> = self.out.drain().collect();
        for effect in effects {
            match effect {
                Effect::Send { after, message, .. } => {
                    let latency = after + Duration::from_millis(1);
                    self.queue.push(self.now + latency, WorldEvent::ToServer(message));
                }
                Effect::Timer { at, token, .. } => {
                    _ = self.queue.push(at, WorldEvent::ToManager(Input::Timer(token)));
                }
                Effect::Record { payload, .. } => {
                    self.records += 1;
                    assert!(payload.subject().is_some() || !matches!(payload, Record::Line(_)));
                    self.log.push(payload.to_string());
                }
            }
        }
    }

    fn serve(&mut self, message: ToServer) {
        let (id, request) = match message {
            ToServer::Request(id, request) => (id, request),
            ToServer::Cancel(id) => {
                self.watches.remove(&id);
                return;
            }
            ToServer::Input(..) => return,
        };
        let call = &request.call;
        let verb_resource = format!("{} {}", call.verb(), call.resource().info().plural);
        *self.requests.entry(verb_resource).or_default() += 1;
        let injected = self
            .injected_errors
            .iter()
            .find(|(verb, resource, _)| (*verb, *resource) == (call.verb(), call.resource()));
        let result = match injected {
            Some((_, _, status)) => Err(status.clone()),
            None => self.handle_call(id, call),
        };
        let response = Response { result, warnings: [].into() };
        let message = Input::Message(ToClient::Response(id, Arc::new(response)));
        let at = self.now + Duration::from_millis(1);
        self.queue.push(at, WorldEvent::ToManager(message));
    }

    fn handle_call(&mut self, id: u32, call: &Call) -> Result<ResponseBody, Status> {
        match call {
            Call::Get { resource, key, .. } => Ok(ResponseBody::Object(self.find(*resource, key)?)),
            Call::List(selection) => {
                let found = self.store.values().filter(|o| o.resource() == selection.resource);
                let found = found.filter(|o| selection.matches(o)).cloned().collect();
                Ok(ResponseBody::List(selection.resource, found, ListMeta::complete(self.revision)))
            }
            Call::Discover => Ok(ResponseBody::Served([].into(), [].into())),
            Call::Watch { selection, from, .. } => {
                self.watches.insert(id, selection.clone());
                for change in self.history.clone().iter().filter(|change| change.revision > *from) {
                    self.notify_watch(id, selection, change);
                }
                Ok(ResponseBody::Watching)
            }
            Call::Create { body: Payload::Object(object), .. } => {
                let created = self.with_system_fields(object);
                if self.store.contains_key(&(created.resource(), created.key())) {
                    return Err(Status::already_exists(created.resource(), created.name()));
                }
                Ok(ResponseBody::Object(self.put(created)))
            }
            Call::Update { resource, key, part, body: Payload::Object(new) } => {
                let old = self.find(*resource, key)?;
                if new.revision != 0 && new.revision != old.revision {
                    return Err(Status::modified(*resource, key.name()));
                }
                Ok(ResponseBody::Object(self.put(merge(&old, new, *part))))
            }
            Call::Patch { resource, key, patch, .. } => {
                let old = self.find(*resource, key)?;
                Ok(ResponseBody::Object(self.put(patched(&old, patch))))
            }
            Call::Delete { resource, key, options } => self.remove(*resource, key, options),
            Call::DeleteCollection { selection, options } => {
                let found = self.store.values().filter(|o| o.resource() == selection.resource);
                let found = found.filter(|o| selection.matches(o)).map(Object::key);
                for key in found.collect::<Vec<_>>() {
                    self.remove(selection.resource, &key, options)?;
                }
                Ok(ResponseBody::Done)
            }
            _ => Err(Status::bad_request("not here")),
        }
    }

    fn find(&self, resource: Resource, key: &Key) -> Result<Object, Status> {
        let found = self.store.get(&(resource, key.clone())).cloned();
        found.ok_or_else(|| Status::not_found(resource, key.name()))
    }

    fn with_system_fields(&mut self, object: &Object) -> Object {
        let high = self.rng.next_u64();
        let low = self.rng.next_u64();
        object.with_meta(|meta| {
            if meta.name.is_empty() {
                meta.name = format!("{}{:05}", meta.generate_name, low % 100_000).into();
            }
            meta.uid = Uid::random(high, low);
            meta.generation = 1;
            meta.creation_timestamp = Some(Timestamp::at(self.now));
        })
    }

    /// Stores an object, or removes it if its last finalizer is gone, and notifies the watches.
    fn put(&mut self, object: Object) -> Object {
        self.revision += 1;
        let object = object.at_revision(self.revision);
        let key = (object.resource(), object.key());
        let meta = object.meta();
        let in_use = object.get::<Pod>().is_some()
            || object
                .get::<Namespace>()
                .is_some_and(|namespace| !namespace.spec.finalizers.is_empty());
        let gone = meta.is_deleting() && meta.finalizers.is_empty() && !in_use;
        let before = match gone {
            true => self.store.remove(&key),
            false => self.store.insert(key.clone(), object.clone()),
        };
        if before.is_none() && self.pods_run && key.0 == Resource::PODS {
            let at = self.now + Duration::from_millis(500);
            self.queue.push(at, WorldEvent::PodRuns(key.1));
        }
        self.publish(before, (!gone).then(|| object.clone()));
        object
    }

    fn publish(&mut self, before: Option<Object>, after: Option<Object>) {
        let change = Change::new(self.revision, before, after);
        for (id, selection) in &self.watches.clone() {
            self.notify_watch(*id, selection, &change);
        }
        self.history.push(change);
    }

    /// Sends a change to a watch if it matches the watch's selection.
    fn notify_watch(&mut self, id: u32, selection: &Selection, change: &Arc<Change>) {
        if change.object().resource() == selection.resource
            && let Some(event) = WatchEvent::of(change, selection)
        {
            let message = ToClient::Events(id, [event].into());
            let at = self.now + self.watch_lag;
            self.queue.push(at, WorldEvent::ToManager(Input::Message(message)));
        }
    }

    /// Deletes an object according to `options`.
    pub(super) fn remove(
        &mut self,
        resource: Resource,
        key: &Key,
        options: &DeleteOptions,
    ) -> Result<ResponseBody, Status> {
        let old = self.find(resource, key)?;
        if options.uid.is_some_and(|uid| uid != old.uid()) {
            return Err(Status::conflict(resource, key.name(), "Precondition failed: UID"));
        }
        let finalizer = match options.propagation {
            Some(Propagation::Foreground) => Some("foregroundDeletion"),
            Some(Propagation::Orphan) => Some("orphan"),
            _ => None,
        };
        let marked = old.with_meta(|meta| {
            meta.deletion_timestamp.get_or_insert(Timestamp::at(self.now));
            let mut finalizers = meta.finalizers.to_vec();
            finalizers.extend(finalizer.map(Str::from));
            finalizers.dedup();
            meta.finalizers = finalizers.into();
        });
        let stays = old.get::<Pod>().is_some_and(|pod| {
            self.unresponsive_nodes.contains(&pod.spec.node_name)
                && options.grace_period_seconds != Some(0)
        });
        let is_namespace = old.get::<Namespace>().is_some();
        if stays || is_namespace || !marked.meta().finalizers.is_empty() {
            return Ok(ResponseBody::Object(self.put(marked)));
        }
        self.revision += 1;
        let before = self.store.remove(&(resource, key.clone()));
        self.publish(before, None);
        Ok(ResponseBody::Object(marked))
    }

    /// Binds a pod to the ready, untainted node with the fewest pods and marks it running.
    fn run_pod(&mut self, key: &Key) {
        let Ok(object) = self.find(Resource::PODS, key) else { return };
        let Some(pod) = object.typed::<Pod>() else { return };
        let on = |name: &str| self.all::<Pod>().iter().filter(|p| p.spec.node_name == name).count();
        let nodes = self.all::<Node>();
        let feasible = nodes.iter().filter(|n| n.is_ready() && n.spec.taints.is_empty());
        let feasible = feasible.min_by_key(|node| (on(node.name()), node.name().to_owned()));
        let Some(node) = feasible.map(|node| Str::from(node.name())) else { return };
        let now = Timestamp::at(self.now);
        let ready = PodCondition {
            kind: "Ready".into(),
            status: "True".into(),
            last_transition_time: Some(now),
            ..PodCondition::default()
        };
        let number = self.rng.below(250);
        let pod = pod.with(|pod| {
            let mut spec = (*pod.spec).clone();
            spec.node_name = node;
            pod.spec = spec.into();
            let ip: Str = format!("10.244.1.{number}").into();
            pod.status = Arc::new(PodStatus {
                phase: "Running".into(),
                conditions: [ready].into(),
                pod_ip: ip.clone(),
                pod_ips: [HostIp { ip, ..HostIp::default() }].into(),
                ..PodStatus::default()
            });
        });
        self.put(pod.into());
    }
}

/// Returns `old` updated with the given part (main resource or subresource) of `new`.
fn merge(old: &Object, new: &Object, part: Part) -> Object {
    macro_rules! split {
        ($($kind:ident),*) => {
            match (old.body(), new.body()) {
                $((Body::$kind(old), Body::$kind(new)) => match part {
                    Part::Status => $kind { status: new.status.clone(), ..old.clone() }.into(),
                    _ => $kind { spec: new.spec.clone(), ..old.clone() }.into(),
                },)*
                (_, new) => new.clone(),
            }
        };
    }
    let body: Body =
        split!(Deployment, ReplicaSet, ReplicationController, Node, Pod, Namespace, ResourceQuota);
    let spec_changed = part != Part::Status && body != *old.body();
    let merged = old.with_body(body);
    merged.with_meta(|meta| {
        meta.annotations = new.meta().annotations.clone();
        if part == Part::Main {
            meta.labels = new.meta().labels.clone();
            meta.owner_references = new.meta().owner_references.clone();
            meta.finalizers = new.meta().finalizers.clone();
        }
        meta.generation += i64::from(spec_changed);
    })
}

fn patched(old: &Object, patch: &Patch) -> Object {
    match patch {
        Patch::Status(new) => merge(old, new, Part::Status),
        Patch::Metadata { to, .. } => old.with_meta(|meta| {
            meta.labels = to.labels.clone();
            meta.annotations = to.annotations.clone();
            meta.owner_references = to.owner_references.clone();
            meta.finalizers = to.finalizers.clone();
        }),
        Patch::Merge(patch) => {
            let mut value = old.to_value();
            apply(&mut value, patch);
            Object::load(old.resource(), &value)
        }
        _ => old.clone(),
    }
}

fn apply(value: &mut Value, patch: &Value) {
    let Some(fields) = patch.as_map() else { return *value = patch.clone() };
    for (key, patch) in fields.iter() {
        apply(value.entry(key), patch);
    }
}

//! Pod lifecycle tests: a kubelet against a fake apiserver.

mod chaos;
mod failing;
mod nodes;
mod pods;
mod termination;

use std::sync::Arc;

use super::cri::Runtime;
use super::*;
use orrery_api::rpc::{Call, DeleteOptions, Patch, Payload, ToClient, ToServer};
use orrery_api::types::{ContainerStatus, Event, EventBody, Pod, PodStatus};
use orrery_api::{Key, Object, Quantity, Resource, Str, StrMap, Value};
use orrery_sim::{Address, Duration, Effect, Outbox, Queue, RecordId, Rng, SharedSort, Time};
use orrery_testkit::FakeServer;

/// Returns the configuration of a node with 4 CPUs and 8 GiB.
pub(crate) fn config(name: &str) -> Config {
    let amounts =
        [("cpu", "4"), ("ephemeral-storage", "100Gi"), ("memory", "8Gi"), ("pods", "110")];
    let quantity = |(name, text): (&str, &str)| (Str::from(name), Quantity::parse(text).unwrap());
    Config {
        is_external: false,
        restarts: crate::Waits::USUAL,
        options: crate::Options::default(),
        name: name.into(),
        address: "192.168.1.101".into(),
        pod_network: [10, 244, 1],
        labels: StrMap::default(),
        annotations: StrMap::default(),
        taints: [].into(),
        capacity: amounts.map(quantity).into_iter().collect(),
        static_pods: [].into(),
        processes: &["etcd"],
        version: "1.36.2".into(),
        root_ca: Str::default(),
        costs: Costs { registry_jitter: Duration::ZERO, ..Costs::default() },
    }
}

/// A kubelet, a fake apiserver and the event queue that connects them.
struct Harness {
    now: Time,
    kubelet: Kubelet,
    server: FakeServer,
    queue: Queue<QueuedEvent>,
    out: Outbox<Message, Timer, Record>,
    next_record: u64,
    /// The trace records, with seconds since the start.
    records: Vec<(f64, Record)>,
    /// The number of inputs that the kubelet has handled.
    inputs: u64,
    /// The pod status patches that reached the server, in order.
    statuses: Vec<(f64, Key, Arc<PodStatus>)>,
}

enum QueuedEvent {
    ToServer(ToServer),
    ToKubelet(ToClient),
    Timer(Timer),
}

const START: Time = Time::from_secs(1_000_000);
const LATENCY: Duration = Duration::from_millis(1);

impl Harness {
    fn new(config: Config) -> Self {
        let mut runtime = Runtime::new(config.pod_network);
        runtime.images.preload("nginx:1.25");
        Self::with(config, runtime)
    }

    fn with(config: Config, runtime: Runtime) -> Self {
        let kubelet = Kubelet::new(config, Address::default(), Rng::new(1), runtime);
        Self {
            now: START,
            kubelet,
            server: FakeServer::default(),
            queue: Queue::new(),
            out: Outbox::new(),
            next_record: 1,
            records: Vec::new(),
            inputs: 0,
            statuses: Vec::new(),
        }
    }

    /// Creates a harness whose node has become ready.
    fn ready() -> Self {
        let mut harness = Self::new(config("node-1"));
        harness.input(Input::Start);
        harness.run_until(10.0);
        harness
    }

    fn secs(&self) -> f64 {
        self.now.since(START).as_micros() as f64 / 1e6
    }

    fn input(&mut self, input: Input) {
        self.inputs += 1;
        self.out.open(self.now, RecordId(self.next_record));
        self.next_record += 1;
        self.kubelet.handle(self.now, input, &mut self.out);
        let secs = self.secs();
        for effect in self.out.drain() {
            match effect {
                Effect::Send { after, message: Message::Server(message), .. } => {
                    self.queue.push(self.now + after + LATENCY, QueuedEvent::ToServer(message));
                }
                // These tests send no requests to the kubelet's server.
                Effect::Send { .. } => {}
                Effect::Timer { at, token, .. } => {
                    self.queue.push(at, QueuedEvent::Timer(token));
                }
                Effect::Record { payload, .. } => {
                    self.next_record += 1;
                    self.records.push((secs, payload));
                }
            }
        }
    }

    fn run_until(&mut self, secs: f64) {
        let until = START + Duration::from_micros((secs * 1e6) as u64);
        while self.queue.next_time().is_some_and(|time| time <= until) {
            let (time, _, event) = self.queue.pop().expect("the queue is not empty");
            self.now = time;
            match event {
                QueuedEvent::Timer(timer) => self.input(Input::Timer(timer)),
                QueuedEvent::ToKubelet(message) => self.input(Input::Message(message)),
                QueuedEvent::ToServer(message) => {
                    self.record_status(&message);
                    self.server.handle(time, message);
                }
            }
            self.deliver();
        }
        self.now = until;
    }

    fn deliver(&mut self) {
        for message in self.server.take_messages() {
            self.queue.push(self.now + LATENCY, QueuedEvent::ToKubelet(message));
        }
    }

    fn record_status(&mut self, message: &ToServer) {
        let ToServer::Request(_, request) = message else { return };
        if let Call::Patch { patch: Patch::Status(object), .. } = &request.call
            && let Some(pod) = object.get::<Pod>()
        {
            self.statuses.push((self.secs(), object.key(), pod.status.clone()));
        }
    }

    /// Restarts the kubelet on the same runtime, dropping in-flight messages and timers.
    fn restart(&mut self, change: impl FnOnce(&mut Runtime, Time)) {
        let config = self.kubelet.config().clone();
        let old = std::mem::replace(
            &mut self.kubelet,
            Kubelet::new(config.clone(), Address::default(), Rng::new(1), Runtime::new([0; 3])),
        );
        let mut runtime = old.stop();
        change(&mut runtime, self.now);
        self.kubelet = Kubelet::new(config, Address::default(), Rng::new(2), runtime);
        self.queue = Queue::new();
        self.server.disconnect();
        self.input(Input::Start);
    }

    /// Breaks the connection, dropping in-flight messages but not timers.
    fn disconnect(&mut self) {
        let mut kept = Queue::new();
        while let Some((time, _, event)) = self.queue.pop() {
            if matches!(event, QueuedEvent::Timer(_)) {
                kept.push(time, event);
            }
        }
        self.queue = kept;
        self.server.disconnect();
        self.input(Input::Disconnected);
    }

    fn call(&mut self, call: Call) {
        self.server.execute(self.now, u32::MAX, &call).expect("the test's request succeeds");
        self.deliver();
    }

    /// Creates a pod and binds it to the node.
    fn create(&mut self, pod: Object) {
        let key = pod.key();
        let resource = Resource::PODS;
        let namespace = Str::from(pod.namespace());
        self.call(Call::Create { resource, namespace, body: Payload::Object(pod) });
        let uid = self.server.get(Resource::PODS, &key).unwrap().uid();
        self.call(Call::Bind { key, uid, node: "node-1".into() });
    }

    fn delete(&mut self, name: &str, grace: Option<i64>) {
        let options = DeleteOptions { grace_period_seconds: grace, ..DeleteOptions::default() };
        let resource = Resource::PODS;
        let key = Key::new("default", name);
        self.call(Call::Delete { resource, key, options });
    }

    fn status(&self, name: &str) -> Arc<PodStatus> {
        let object = self.server.get(Resource::PODS, &Key::new("default", name)).expect(name);
        object.get::<Pod>().unwrap().status.clone()
    }

    fn uid(&self, name: &str) -> orrery_api::Uid {
        self.server.get(Resource::PODS, &Key::new("default", name)).expect(name).uid()
    }

    fn exists(&self, name: &str) -> bool {
        self.server.get(Resource::PODS, &Key::new("default", name)).is_some()
    }

    /// Returns an object's events, each as type, reason, count, field path and message.
    fn events(&self, name: &str) -> Vec<String> {
        let events = self.server.objects(Resource::EVENTS);
        let mut matching: Vec<_> = events
            .iter()
            .filter_map(|object| Some((object.revision, object.get::<Event>()?.body.clone())))
            .filter(|(_, event)| event.involved_object.name == name)
            .collect();
        // Sort by creation time, since a repeated event is rewritten with a later revision.
        matching.shared_sort_by_key(|(revision, event)| (event.first_timestamp, *revision));
        let line = |(_, event): &(u64, Arc<EventBody>)| {
            let field = match event.involved_object.field_path.as_str() {
                "" => String::new(),
                field => format!("{field}: "),
            };
            let times = if event.count > 1 { format!(" x{}", event.count) } else { String::new() };
            format!("{} {}{times} {field}{}", event.kind, event.reason, event.message)
        };
        matching.iter().map(line).collect()
    }

    /// Returns the phases and container states reported for a pod, each with its time in seconds.
    fn status_history(&self, name: &str) -> Vec<String> {
        let of_pod = self.statuses.iter().filter(|(_, key, _)| key.name() == name);
        let states = |status: &PodStatus| {
            let all = status.init_container_statuses.iter().chain(&*status.container_statuses);
            all.map(state).collect::<Vec<_>>().join(", ")
        };
        of_pod.map(|(at, _, s)| format!("{at:.1} {}: {}", s.phase, states(s))).collect()
    }

    /// Returns the trace records from second `from` on, one line each.
    fn records_since(&self, from: f64) -> Vec<String> {
        let since = self.records.iter().filter(|(at, _)| *at >= from);
        since.map(|(at, record)| format!("{:.3} {record}", at - from)).collect()
    }
}

/// Builds a pod in the default namespace from `key: value` lines. A key with a leading dot sets a
/// pod field, any other a field of the current container; `+ NAME` begins another container and
/// `* NAME` an init container.
fn pod(name: &str, notation: &str) -> Object {
    let new = |name: &str| Value::map([("name", name.into()), ("image", "nginx:1.25".into())]);
    let mut spec = Value::map([
        ("restartPolicy", "Always".into()),
        ("terminationGracePeriodSeconds", Value::Int(30)),
    ]);
    let mut containers = vec![new("c")];
    let mut inits = Vec::new();
    let mut is_init = false;
    for line in notation.lines().map(str::trim).filter(|line| !line.is_empty()) {
        if let Some((mark @ ("+" | "*"), name)) = line.split_once(' ') {
            is_init = mark == "*";
            if is_init { &mut inits } else { &mut containers }.push(new(name));
            continue;
        }
        let (path, text) = line.split_once(": ").expect("key: value");
        let value = match text.parse::<i64>() {
            _ if path.ends_with("command") => text.split('|').map(Value::from).collect(),
            Ok(number) => Value::Int(number),
            Err(_) => Value::from(text),
        };
        let list = if is_init { &mut inits } else { &mut containers };
        let (target, path) = match path.strip_prefix('.') {
            Some(path) => (&mut spec, path),
            None => (list.last_mut().expect("there is a container"), path),
        };
        *target.entry_path(&path.split('.').collect::<Vec<_>>()) = value;
    }
    *spec.entry("containers") = Value::from(containers);
    *spec.entry("initContainers") = Value::from(inits);
    let meta = Value::map([("name", name.into()), ("namespace", "default".into())]);
    Object::load(Resource::PODS, &Value::map([("metadata", meta), ("spec", spec)]))
}

fn state(status: &ContainerStatus) -> String {
    let state = &status.state;
    match (&state.running, &state.terminated, &state.waiting) {
        (Some(_), _, _) => "Running".to_owned(),
        (_, Some(terminated), _) => format!("{} {}", terminated.reason, terminated.exit_code),
        (_, _, Some(waiting)) => waiting.reason.to_string(),
        _ => "nothing".to_owned(),
    }
}

//! Tests of two stand-in kubelets against a fake apiserver.

use super::*;
use orrery_api::rpc::{DeleteOptions, Payload};
use orrery_api::types::{
    Container, ContainerSettings, Node, ObjectMeta, Pod, PodSettings, PodSpec, PodStatus,
};
use orrery_api::{Object, Quantity};
use orrery_sim::{Effect, Queue, RecordId};
use orrery_testkit::FakeServer;

struct Harness {
    now: Time,
    nodes: StandIns,
    server: FakeServer,
    queue: Queue<QueuedEvent>,
    records: Vec<String>,
    inputs: u64,
}

enum QueuedEvent {
    ToServer(ToServer),
    ToNodes(ToClient),
    Timer(Timer),
}

const ZERO: Time = Time::from_secs(1_000_000);

fn profile(number: u32) -> Profile {
    let amounts =
        [("cpu", "4"), ("ephemeral-storage", "100Gi"), ("memory", "8Gi"), ("pods", "110")];
    let quantity = |(name, text): (&str, &str)| (Str::from(name), Quantity::parse(text).unwrap());
    let ip = format!("192.168.1.{}", 100 + number).into();
    Profile {
        name: format!("node-{number}").into(),
        number,
        host_ips: [HostIp { ip, ..HostIp::default() }].into(),
        labels: StrMap::default(),
        taints: [].into(),
        allocatable: amounts.map(quantity).into_iter().collect(),
    }
}

impl Harness {
    fn new() -> Self {
        let nodes = StandIns::new(vec![profile(1), profile(2)], Address::default(), Rng::new(1));
        let mut harness = Self {
            now: ZERO,
            nodes,
            server: FakeServer::default(),
            queue: Queue::new(),
            records: Vec::new(),
            inputs: 0,
        };
        harness.input(Input::Start);
        harness.run_until(1);
        harness
    }

    fn input(&mut self, input: Input) {
        self.inputs += 1;
        let mut out = Outbox::new();
        out.open(self.now, RecordId(self.inputs * 100));
        self.nodes.handle(self.now, input, &mut out);
        for effect in out.drain() {
            match effect {
                Effect::Send { after, message, .. } => {
                    _ = self.queue.push(self.now + after, QueuedEvent::ToServer(message));
                }
                Effect::Timer { at, token, .. } => {
                    _ = self.queue.push(at, QueuedEvent::Timer(token));
                }
                Effect::Record { payload, .. } => self.records.push(payload.to_string()),
            }
        }
    }

    fn run_until(&mut self, secs: u64) {
        let until = ZERO + Duration::from_secs(secs);
        while self.queue.next_time().is_some_and(|time| time <= until) {
            let (time, _, event) = self.queue.pop().expect("the queue is not empty");
            self.now = time;
            match event {
                QueuedEvent::Timer(timer) => self.input(Input::Timer(timer)),
                QueuedEvent::ToNodes(message) => self.input(Input::Message(message)),
                QueuedEvent::ToServer(message) => self.server.handle(time, message),
            }
            self.deliver();
        }
        self.now = until;
    }

    fn deliver(&mut self) {
        for message in self.server.take_messages() {
            self.queue.push(self.now, QueuedEvent::ToNodes(message));
        }
    }

    fn call(&mut self, call: Call) {
        self.server.execute(self.now, u32::MAX, &call).expect("the test's request succeeds");
        self.deliver();
    }

    fn create(&mut self, name: &str, node: &str, policy: &str) {
        let meta =
            ObjectMeta { name: name.into(), namespace: "default".into(), ..ObjectMeta::default() };
        let settings = ContainerSettings { image: "nginx".into(), ..ContainerSettings::default() };
        let container =
            Container { name: "c".into(), rest: settings.into(), ..Container::default() };
        let settings = PodSettings {
            restart_policy: policy.into(),
            termination_grace_period_seconds: Some(30),
            ..PodSettings::default()
        };
        let containers = [container].into();
        let spec = PodSpec { containers, rest: settings.into(), ..PodSpec::default() };
        let pod = Object::new(meta, Pod { spec: spec.into(), ..Pod::default() });
        let resource = Resource::PODS;
        let namespace = "default".into();
        self.call(Call::Create { resource, namespace, body: Payload::Object(pod) });
        let key = Key::new("default", name);
        let uid = self.server.get(Resource::PODS, &key).unwrap().uid();
        self.call(Call::Bind { key, uid, node: node.into() });
    }

    fn delete(&mut self, name: &str) {
        let resource = Resource::PODS;
        let key = Key::new("default", name);
        self.call(Call::Delete { resource, key, options: DeleteOptions::default() });
    }

    fn status(&self, name: &str) -> Option<Arc<PodStatus>> {
        let object = self.server.get(Resource::PODS, &Key::new("default", name))?;
        Some(object.get::<Pod>()?.status.clone())
    }

    fn phase(&self, name: &str) -> String {
        self.status(name).map_or("gone".to_owned(), |status| status.phase.to_string())
    }

    fn renewed(&self, node: &str) -> Time {
        let lease = self.server.get(Resource::LEASES, &Key::new("kube-node-lease", node)).unwrap();
        lease.get::<Lease>().unwrap().spec.renew_time.unwrap().time()
    }

    /// Sets a node's conditions to Unknown, as the node lifecycle controller does without
    /// heartbeats.
    fn mark_unknown(&mut self, node: &str) {
        let key = Key::new("", node);
        let object = self.server.get(Resource::NODES, &key).unwrap();
        let mut body = object.get::<Node>().unwrap().clone();
        let status = Arc::make_mut(&mut body.status);
        let mut conditions = status.conditions.to_vec();
        conditions.iter_mut().for_each(|condition| condition.status = "Unknown".into());
        status.conditions = conditions.into();
        let patch = orrery_api::rpc::Patch::Status(object.with_body(body));
        let resource = Resource::NODES;
        let part = Default::default();
        self.call(Call::Patch { resource, key, part, patch });
    }

    fn is_ready(&self, node: &str) -> bool {
        let object = self.server.get(Resource::NODES, &Key::new("", node)).unwrap();
        object.get::<Node>().unwrap().is_ready()
    }
}

#[test]
fn nodes_register_and_renew_their_leases() {
    let mut harness = Harness::new();
    let node = harness.server.get(Resource::NODES, &Key::new("", "node-2")).unwrap();
    assert_eq!(node.meta().label("kubernetes.io/hostname"), Some("node-2"));
    let status = node.get::<Node>().unwrap().status.clone();
    let conditions: Vec<_> = status
        .conditions
        .iter()
        .map(|c| format!("{}={} {}: {}", c.kind, c.status, c.reason, c.message))
        .collect();
    assert_eq!(
        conditions,
        [
            "MemoryPressure=False KubeletHasSufficientMemory: kubelet has sufficient memory \
             available",
            "DiskPressure=False KubeletHasNoDiskPressure: kubelet has no disk pressure",
            "PIDPressure=False KubeletHasSufficientPID: kubelet has sufficient PID available",
            "Ready=True KubeletReady: kubelet is posting ready status",
        ]
    );
    let addresses: Vec<_> = status.addresses.iter().map(|a| format!("{a:?}")).collect();
    assert!(addresses[0].contains("192.168.1.102") && addresses[1].contains("node-2"));
    harness.run_until(60);
    assert!(harness.now.since(harness.renewed("node-1")) <= Duration::from_secs(10));
}

#[test]
fn pods_run_half_a_second_after_they_are_bound() {
    let mut harness = Harness::new();
    harness.create("web", "node-2", "Always");
    harness.create("web-2", "node-2", "Always");
    harness.run_until(2);
    let status = harness.status("web").unwrap();
    assert_eq!((status.phase.as_str(), status.pod_ip.as_str()), ("Running", "10.244.2.2"));
    assert_eq!(harness.status("web-2").unwrap().pod_ip, "10.244.2.3");
    assert_eq!(status.host_ip, "192.168.1.102");
    let kinds: Vec<_> =
        status.conditions.iter().map(|c| format!("{} {}", c.kind, c.status)).collect();
    assert_eq!(
        kinds,
        [
            "PodReadyToStartContainers True",
            "Initialized True",
            "Ready True",
            "ContainersReady True",
            "PodScheduled True",
        ]
    );
    let container = &status.container_statuses[0];
    assert_eq!(
        (container.container_id.as_str(), container.image.as_str()),
        ("containerd://x", "nginx")
    );
    assert!(container.image_id.is_empty() && container.ready);
    let other = harness.status("web-2").unwrap();
    assert!(Arc::ptr_eq(&status.conditions, &other.conditions), "equal lists are shared");
    assert!(Arc::ptr_eq(&status.container_statuses, &other.container_statuses));
    assert!(harness.server.objects(Resource::EVENTS).is_empty());
}

#[test]
fn deleted_pods_are_removed_at_once_and_release_their_ips() {
    let mut harness = Harness::new();
    harness.create("web", "node-1", "Always");
    harness.run_until(2);
    harness.delete("web");
    harness.run_until(3);
    assert_eq!(harness.phase("web"), "gone");
    assert_eq!(harness.nodes.nodes.get(&0).unwrap().used, [0; 4]);
    assert_eq!(
        harness.records[2..],
        ["Pod default/web is Running", "Pod default/web fully terminated and removed from etcd"]
    );
}

#[test]
fn finish_exits_containers_with_the_given_code() {
    let mut harness = Harness::new();
    for (name, policy) in [("job-a", "Never"), ("job-b", "OnFailure"), ("web", "Always")] {
        harness.create(name, "node-1", policy);
    }
    harness.run_until(2);
    harness.input(Input::Finish { prefix: "job-a".into(), code: 1 });
    harness.input(Input::Finish { prefix: "job-b".into(), code: 0 });
    harness.input(Input::Finish { prefix: "web".into(), code: 2 });
    harness.run_until(3);
    let of = |name: &str| {
        let status = harness.status(name).unwrap();
        let container = &status.container_statuses[0];
        let last = container.last_state.terminated.clone().or(container.state.terminated.clone());
        let last = last.unwrap();
        let ready = status.conditions.iter().find(|c| c.kind == "Ready").unwrap();
        format!(
            "{} {} {} x{} ready {} {}",
            status.phase,
            last.reason,
            last.exit_code,
            container.restart_count,
            ready.status,
            ready.reason
        )
    };
    assert_eq!(of("job-a"), "Failed Error 1 x0 ready False PodFailed");
    assert_eq!(of("job-b"), "Succeeded Completed 0 x0 ready False PodCompleted");
    assert_eq!(of("web"), "Running Error 2 x1 ready True ");
}

#[test]
fn a_stopped_node_does_nothing_until_it_starts() {
    let mut harness = Harness::new();
    harness.create("old", "node-1", "Always");
    harness.run_until(2);
    harness.input(Input::StopNode("node-1".into()));
    let stopped_at = harness.now;
    harness.create("new", "node-1", "Always");
    harness.create("elsewhere", "node-2", "Always");
    harness.delete("old");
    harness.run_until(60);
    assert!(harness.renewed("node-1") <= stopped_at);
    assert_eq!([harness.phase("old"), harness.phase("new")], ["Running", "Pending"]);
    assert_eq!(harness.phase("elsewhere"), "Running");
    harness.mark_unknown("node-1");
    harness.run_until(61);
    assert!(!harness.is_ready("node-1"));
    harness.input(Input::StartNode("node-1".into()));
    harness.run_until(62);
    assert!(harness.is_ready("node-1"));
    assert_eq!([harness.phase("old"), harness.phase("new")], ["gone", "Running"]);
    assert!(harness.renewed("node-1") > stopped_at);
}

#[test]
fn a_running_node_marked_unknown_reports_ready() {
    let mut harness = Harness::new();
    harness.mark_unknown("node-2");
    harness.run_until(2);
    assert!(harness.is_ready("node-2"));
}

#[test]
fn pods_start_after_an_outage_or_a_disconnect() {
    let mut harness = Harness::new();
    harness.server.is_down = true;
    harness.create("web", "node-1", "Always");
    harness.run_until(3);
    assert_eq!(harness.phase("web"), "Pending");
    harness.server.is_down = false;
    harness.run_until(5);
    assert_eq!(harness.phase("web"), "Running");
    assert_eq!(harness.status("web").unwrap().pod_ip, "10.244.1.4", "IPs are round-robin");
    harness.create("late", "node-1", "Always");
    harness.run_until(5);
    harness.server.disconnect();
    harness.input(Input::Disconnected);
    harness.run_until(10);
    assert_eq!(harness.phase("late"), "Running");
}

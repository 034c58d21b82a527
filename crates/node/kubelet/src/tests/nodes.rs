//! Node tests: registration, heartbeats, kubelet and machine restarts, and static pods.

use super::*;
use orrery_api::Typed;
use orrery_api::types::{Lease, Node, ObjectMeta};

impl Harness {
    fn node(&self) -> Node {
        let node = self.server.get(Resource::NODES, &Key::new("", "node-1")).unwrap();
        node.get::<Node>().unwrap().clone()
    }
}

#[test]
fn a_node_registers_and_becomes_ready() {
    let mut harness = Harness::new(config("node-1"));
    harness.input(Input::Start);
    harness.run_until(1.0);
    let ready = harness.node().condition("Ready").unwrap().clone();
    assert_eq!((ready.status.as_str(), ready.reason.as_str()), ("False", "KubeletNotReady"));
    assert_eq!(
        ready.message,
        "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady \
         message:Network plugin returns error: cni plugin not initialized"
    );
    harness.run_until(10.0);
    let ready = harness.node().condition("Ready").unwrap().clone();
    assert_eq!((ready.status.as_str(), ready.reason.as_str()), ("True", "KubeletReady"));
    assert_eq!(
        harness.events("node-1"),
        [
            "Normal Starting Starting kubelet.",
            "Normal NodeHasSufficientMemory Node node-1 status is now: NodeHasSufficientMemory",
            "Normal NodeHasNoDiskPressure Node node-1 status is now: NodeHasNoDiskPressure",
            "Normal NodeHasSufficientPID Node node-1 status is now: NodeHasSufficientPID",
            "Normal NodeAllocatableEnforced Updated Node Allocatable limit across pods",
            "Normal NodeReady Node node-1 status is now: NodeReady",
        ]
    );
    let lease =
        harness.server.get(Resource::LEASES, &Key::new("kube-node-lease", "node-1")).unwrap();
    let lease = lease.get::<Lease>().unwrap().spec.clone();
    assert_eq!(lease.holder_identity.as_deref(), Some("node-1"));
    assert_eq!(lease.lease_duration_seconds, Some(40));
}

#[test]
fn an_idle_node_only_renews_its_lease() {
    let mut harness = Harness::ready();
    harness.create(pod("web", "livenessProbe.tcpSocket.port: 80\nreadinessProbe.httpGet.port: 80"));
    harness.run_until(100.0);
    let before = harness.inputs;
    let lease =
        harness.server.get(Resource::LEASES, &Key::new("kube-node-lease", "node-1")).unwrap();
    assert_eq!(lease.meta().owner_references[0].kind, "Node");
    harness.run_until(1100.0);
    // The inputs are a heartbeat and its response every ten seconds, and a status report's response
    // and watch event every few minutes.
    assert!(harness.inputs - before <= 220, "{}", harness.inputs - before);
    let renewed =
        harness.server.get(Resource::LEASES, &Key::new("kube-node-lease", "node-1")).unwrap();
    let renewed = renewed.get::<Lease>().unwrap().spec.renew_time.unwrap().time();
    assert!(harness.now.since(renewed) <= Duration::from_millis(10_400));
    let heartbeat = harness.node().condition("Ready").unwrap().last_heartbeat_time.unwrap();
    assert!(harness.now.since(heartbeat.time()) <= Duration::from_secs(460));
}

#[test]
fn images_are_listed_by_the_node() {
    let mut harness = Harness::ready();
    harness.create(pod("web", "image: redis:7"));
    harness.run_until(30.0);
    let names: Vec<_> =
        harness.node().status.images.iter().map(|i| i.names[1].to_string()).collect();
    assert_eq!(names, ["docker.io/library/nginx:1.25", "docker.io/library/redis:7"]);
}

#[test]
fn a_restarted_kubelet_adopts_its_running_pods() {
    let mut harness = Harness::ready();
    harness.create(pod("web", "readinessProbe.httpGet.port: 80"));
    harness.create(pod("job", "image: busybox\ncommand: sleep|60\n.restartPolicy: Never"));
    harness.create(pod("gone", ""));
    harness.run_until(30.0);
    let before = harness.status("web");
    let sent = harness.statuses.len();
    let gone = harness.uid("gone");
    harness.delete("gone", Some(0));
    harness.now = START + Duration::from_secs(100);
    harness.restart(|_, _| {});
    harness.run_until(120.0);
    assert_eq!(*harness.status("web"), *before, "the status is unchanged");
    let since: Vec<_> = harness.statuses[sent..].iter().map(|(_, key, _)| key.name()).collect();
    assert_eq!(since, ["job", "job"], "the job exited while the kubelet was down");
    assert_eq!(harness.status("job").phase, "Succeeded");
    assert!(harness.kubelet.runtime().pod(gone).is_none(), "orphans are cleaned up");
    assert!(harness.events("web").iter().all(|event| !event.contains("Unhealthy")));
}

#[test]
fn pods_restart_after_a_power_loss() {
    let mut harness = Harness::ready();
    harness.create(pod("web", "* setup\ncommand: sleep|1"));
    harness.run_until(30.0);
    assert_eq!(harness.status("web").phase, "Running");
    harness.restart(|runtime, now| runtime.power_off(now));
    harness.run_until(60.0);
    let status = harness.status("web");
    let container = &status.container_statuses[0];
    assert_eq!((container.restart_count, state(container).as_str()), (1, "Running"));
    let last = container.last_state.terminated.clone().unwrap();
    assert_eq!((last.exit_code, last.reason.as_str()), (255, "Unknown"));
    assert_eq!(status.init_container_statuses[0].restart_count, 1, "init containers run again");
    let changed = "Normal SandboxChanged Pod sandbox changed, it will be killed and re-created.";
    assert!(harness.events("web").contains(&changed.to_owned()));
    assert_eq!(status.pod_ip, "10.244.1.3");
}

#[test]
fn an_existing_node_is_adopted() {
    let mut harness = Harness::ready();
    let mut config = harness.kubelet.config().clone();
    config.labels = config.labels.with("zone", "far");
    harness.restart(|_, _| {});
    let runtime = std::mem::replace(
        &mut harness.kubelet,
        Kubelet::new(config.clone(), Address::default(), Rng::new(1), Runtime::new([0; 3])),
    );
    harness.kubelet = Kubelet::new(config, Address::default(), Rng::new(3), runtime.stop());
    harness.queue = Queue::new();
    harness.input(Input::Start);
    harness.run_until(15.0);
    let node = harness.server.get(Resource::NODES, &Key::new("", "node-1")).unwrap();
    assert_eq!(node.meta().label("zone"), Some("far"));
    let trace = harness.records_since(10.0).join("\n");
    assert!(trace.contains("Node node-1 was previously registered"), "{trace}");
}

#[test]
fn registration_is_retried_while_the_server_is_down() {
    let mut harness = Harness::new(config("node-1"));
    harness.server.is_down = true;
    harness.input(Input::Start);
    harness.run_until(20.0);
    assert!(harness.server.objects(Resource::NODES).is_empty());
    harness.server.is_down = false;
    harness.run_until(40.0);
    assert!(harness.node().is_ready());
    assert_eq!(harness.server.objects(Resource::LEASES).len(), 1);
}

/// Creates a control plane node with one static pod.
fn master() -> Harness {
    let meta = ObjectMeta {
        name: "etcd".into(),
        namespace: "kube-system".into(),
        ..ObjectMeta::default()
    };
    let spec = pod("x", ".hostNetwork: true\nimage: registry.k8s.io/etcd:3.6.8-0");
    let mut body = spec.get::<Pod>().unwrap().clone();
    Arc::make_mut(&mut body.spec).host_network = true;
    let manifest = Typed::new(meta, body);
    let config = Config { static_pods: [manifest].into(), ..config("node-1") };
    let mut runtime = Runtime::new(config.pod_network);
    runtime.images.preload("registry.k8s.io/etcd:3.6.8-0");
    let mut harness = Harness::with(config, runtime);
    harness.input(Input::Process { name: "etcd".into(), running: true });
    harness.input(Input::Start);
    harness.run_until(10.0);
    harness
}

fn mirror(harness: &Harness) -> Object {
    let key = Key::new("kube-system", "etcd-node-1");
    harness.server.get(Resource::PODS, &key).expect("the mirror pod exists")
}

#[test]
fn a_deleted_mirror_pod_is_recreated() {
    let mut harness = master();
    let first = mirror(&harness);
    let status = first.get::<Pod>().unwrap().status.clone();
    assert_eq!((status.phase.as_str(), status.pod_ip.as_str()), ("Running", "192.168.1.101"));
    assert_eq!(first.meta().annotation("kubernetes.io/config.source"), Some("file"));
    assert_eq!(
        first.meta().annotation("kubernetes.io/config.mirror"),
        first.meta().annotation("kubernetes.io/config.hash")
    );
    assert_eq!(first.meta().owner_references[0].kind, "Node");
    let resource = Resource::PODS;
    let key = first.key();
    harness.call(Call::Delete { resource, key, options: DeleteOptions::default() });
    harness.run_until(12.0);
    let second = mirror(&harness);
    assert_ne!(first.uid(), second.uid());
    let again = second.get::<Pod>().unwrap().status.clone();
    assert_eq!(again.phase, "Running");
    assert_eq!(again.container_statuses[0].restart_count, 0, "deleting a mirror stops nothing");
}

#[test]
fn a_static_pod_follows_its_process() {
    let mut harness = master();
    harness.input(Input::Process { name: "etcd".into(), running: false });
    harness.run_until(15.0);
    let status = mirror(&harness).get::<Pod>().unwrap().status.clone();
    assert_eq!(state(&status.container_statuses[0]), "Error 137");
    assert!(!status.container_statuses[0].ready);
    harness.input(Input::Process { name: "etcd".into(), running: true });
    harness.run_until(18.0);
    let status = mirror(&harness).get::<Pod>().unwrap().status.clone();
    assert_eq!(state(&status.container_statuses[0]), "Running");
    assert_eq!(status.container_statuses[0].restart_count, 1);
    assert_eq!(status.phase, "Running");
}

#[test]
fn a_process_exit_while_the_kubelet_was_down_is_detected() {
    let mut harness = master();
    harness.restart(|runtime, _| _ = runtime.processes.set(&"etcd".into(), false));
    harness.run_until(15.0);
    let status = mirror(&harness).get::<Pod>().unwrap().status.clone();
    assert_eq!(state(&status.container_statuses[0]), "Error 137");
}

//! Tests of node failure and recovery, with taint-based eviction, against a fake apiserver.

use crate::testing::World;
use orrery_api::codec::StrMap;
use orrery_api::types::*;
use orrery_api::{Object, Str, Timestamp};
use orrery_sim::{Duration, SharedSort};

/// Builds a pod with the default tolerations that admission adds.
fn pod(name: &str) -> Object {
    let toleration = |key: &str| Toleration {
        key: format!("node.kubernetes.io/{key}").into(),
        operator: "Exists".into(),
        effect: "NoExecute".into(),
        toleration_seconds: Some(300),
        ..Toleration::default()
    };
    let tolerations = [toleration("not-ready"), toleration("unreachable")].into();
    let settings = PodSettings { tolerations, ..PodSettings::default() };
    let spec = PodSpec { rest: settings.into(), ..PodSpec::default() };
    let meta =
        ObjectMeta { name: name.into(), namespace: "default".into(), ..ObjectMeta::default() };
    Object::new(meta, Pod { spec: spec.into(), ..Pod::default() })
}

fn taints(world: &World, node: &str) -> Vec<String> {
    let node = world.get::<Node>(node).unwrap();
    let taints = node.spec.taints.iter();
    let mut taints: Vec<_> =
        taints.map(|taint| format!("{}:{}", taint.key, taint.effect)).collect();
    taints.shared_sort();
    taints
}

/// Runs for `secs` seconds while `nodes` renew their leases every ten seconds.
fn run_with_heartbeats(world: &mut World, secs: u64, nodes: &[&str]) {
    for second in 0..secs {
        if second % 10 == 0 {
            nodes.iter().for_each(|node| world.renew(node));
        }
        world.run(1000);
    }
}

fn world(nodes: &[&str]) -> World {
    let mut world = World::new();
    world.run(3000);
    nodes.iter().for_each(|node| world.add_node(node));
    world
}

#[test]
fn an_unresponsive_node_is_tainted_and_its_pods_evicted() {
    let mut world = world(&["node-1", "node-2"]);
    world.create(pod("a"));
    world.create(pod("b"));
    run_with_heartbeats(&mut world, 20, &["node-1", "node-2"]);
    assert_eq!(world.events("RegisteredNode").len(), 2);
    world.unresponsive_nodes.insert("node-1".into());
    let since = world.now;
    // The last renewal was up to ten seconds ago and is observed on a five-second tick.
    run_with_heartbeats(&mut world, 35, &["node-2"]);
    assert!(taints(&world, "node-1").is_empty());
    run_with_heartbeats(&mut world, 20, &["node-2"]);
    let both =
        ["node.kubernetes.io/unreachable:NoExecute", "node.kubernetes.io/unreachable:NoSchedule"];
    assert_eq!(taints(&world, "node-1"), both);
    let node = world.get::<Node>("node-1").unwrap();
    for kind in ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"] {
        let condition = node.condition(kind).unwrap();
        let value = (condition.status.as_str(), condition.reason.as_str());
        assert_eq!(value, ("Unknown", "NodeStatusUnknown"));
    }
    let ready = node.condition("Ready").unwrap().last_transition_time.unwrap();
    let silence = ready.time().since(since);
    assert!((Duration::from_secs(40)..=Duration::from_secs(55)).contains(&silence), "{silence:?}");
    let value = ["Node is not ready", "Node node-1 status is now: NodeNotReady"].map(Str::from);
    assert_eq!(world.events("NodeNotReady"), value);
    let pods = world.all::<Pod>();
    let lost = pods.iter().find(|pod| pod.spec.node_name == "node-1").unwrap();
    assert!(!lost.is_ready() && !lost.meta().is_deleting());
    run_with_heartbeats(&mut world, 280, &["node-2"]);
    assert!(!world.get::<Pod>(lost.name()).unwrap().meta().is_deleting());
    run_with_heartbeats(&mut world, 30, &["node-2"]);
    let pod = world.get::<Pod>(lost.name()).unwrap();
    let tainted = node.spec.taints.iter().find_map(|taint| taint.time_added).unwrap();
    assert!(pod.meta().deletion_timestamp.unwrap().time().since(tainted.time()).as_secs() <= 302);
    assert_eq!(pod.condition("DisruptionTarget").unwrap().reason, "DeletionByTaintManager");
    let marked = format!("Marking for deletion Pod default/{}", lost.name());
    assert_eq!(world.events("TaintManagerEviction"), [Str::from(marked)]);
}

#[test]
fn a_recovered_node_keeps_its_pods() {
    let mut world = world(&["node-1", "node-2"]);
    world.create(pod("a"));
    run_with_heartbeats(&mut world, 10, &["node-1", "node-2"]);
    run_with_heartbeats(&mut world, 80, &["node-2"]);
    assert_eq!(taints(&world, "node-1").len(), 2);
    let now = Timestamp::at(world.now);
    world.change::<Node>("node-1", |node| {
        let mut status = (*node.status).clone();
        let ready = |condition: &NodeCondition| NodeCondition {
            status: if condition.kind == "Ready" { "True" } else { "False" }.into(),
            last_heartbeat_time: Some(now),
            ..condition.clone()
        };
        status.conditions = status.conditions.iter().map(ready).collect();
        node.status = status.into();
    });
    run_with_heartbeats(&mut world, 10, &["node-1", "node-2"]);
    assert!(taints(&world, "node-1").is_empty());
    let cancelled = [Str::from("Cancelling deletion of Pod default/a")];
    assert_eq!(world.events("TaintManagerEviction"), cancelled);
    run_with_heartbeats(&mut world, 400, &["node-1", "node-2"]);
    assert!(!world.get::<Pod>("a").unwrap().meta().is_deleting());
}

#[test]
fn no_pods_are_evicted_when_all_nodes_are_down() {
    let mut world = world(&["node-1", "node-2", "node-3"]);
    world.create(pod("a"));
    run_with_heartbeats(&mut world, 10, &["node-1", "node-2", "node-3"]);
    world.run(400_000);
    for node in ["node-1", "node-2", "node-3"] {
        assert_eq!(taints(&world, node), ["node.kubernetes.io/unreachable:NoSchedule"]);
    }
    assert!(!world.get::<Pod>("a").unwrap().meta().is_deleting());
}

#[test]
fn no_execute_tainting_is_rate_limited() {
    let names = ["n1", "n2", "n3", "n4", "n5", "n6", "n7"];
    let mut world = world(&names);
    run_with_heartbeats(&mut world, 10, &names);
    // With two of seven nodes down the zone is healthy, so one node is tainted every ten seconds.
    let evicting = |world: &World| {
        let taints = names.iter().flat_map(|node| taints(world, node));
        taints.filter(|taint| taint.ends_with("NoExecute")).count()
    };
    run_with_heartbeats(&mut world, 36, &names[2..]);
    let mut seen = vec![evicting(&world)];
    for _ in 0..26 {
        run_with_heartbeats(&mut world, 1, &names[2..]);
        seen.push(evicting(&world));
    }
    seen.dedup();
    assert_eq!(seen, [0, 1, 2]);
}

#[test]
fn cordon_taint_and_beta_labels_are_reconciled() {
    let mut world = world(&["node-1"]);
    run_with_heartbeats(&mut world, 10, &["node-1"]);
    let node = world.get::<Node>("node-1").unwrap();
    let labels = StrMap::from([("kubernetes.io/os", "linux"), ("kubernetes.io/arch", "amd64")]);
    let node = node.with_meta(|meta| meta.labels = labels);
    let node = node.with(|node| {
        let mut spec = (*node.spec).clone();
        spec.unschedulable = true;
        node.spec = spec.into();
    });
    world.replace(node.into());
    run_with_heartbeats(&mut world, 2, &["node-1"]);
    assert_eq!(taints(&world, "node-1"), ["node.kubernetes.io/unschedulable:NoSchedule"]);
    let node = world.get::<Node>("node-1").unwrap();
    assert_eq!(node.meta().label("beta.kubernetes.io/os"), Some("linux"));
}

#[test]
fn a_deleted_node_emits_a_removing_node_event() {
    let mut world = world(&["node-1", "node-2"]);
    run_with_heartbeats(&mut world, 10, &["node-1", "node-2"]);
    world.delete::<Node>("node-2", &Default::default());
    run_with_heartbeats(&mut world, 10, &["node-1"]);
    let events = [Str::from("Node node-2 event: Removing Node node-2 from Controller")];
    assert_eq!(world.events("RemovingNode"), events);
}

#[test]
fn idle_nodes_cause_no_controller_activity() {
    let mut world = world(&["node-1", "node-2"]);
    run_with_heartbeats(&mut world, 10, &["node-1", "node-2"]);
    let log_len = world.log.len();
    run_with_heartbeats(&mut world, 1000, &["node-1", "node-2"]);
    assert_eq!(world.log.len(), log_len, "{:?}", &world.log[log_len..]);
}

//! End-to-end tests of the scheduler against a fake apiserver.

use super::fake::FakeCluster;
use super::testing::{plain_node, pod};
use super::{Record, Scheduler};
use orrery_api::{Key, Resource, Status, Str};
use orrery_sim::Duration;

const SECOND: Duration = Duration::from_secs(1);

/// Builds a pod for the default scheduler with the given spec fields.
fn pending_pod(name: &str, spec: &str) -> orrery_api::Typed<orrery_api::types::Pod> {
    let spec = format!("schedulerName: default-scheduler, {spec}");
    pod(&format!("{{metadata: {{name: {name}, generation: 1}}, spec: {{{spec}}}}}"))
}

fn pod_with_cpu(name: &str, cores: u32) -> orrery_api::Typed<orrery_api::types::Pod> {
    pending_pod(name, &format!("containers: [{{resources: {{requests: {{cpu: '{cores}'}}}}}}]"))
}

/// Starts a cluster with one elected scheduler and nodes of 4 CPUs each.
fn cluster(nodes: &[&str]) -> FakeCluster {
    let mut world = FakeCluster::new(1);
    nodes.iter().for_each(|name| world.put(plain_node(name, "")));
    world.run(SECOND);
    assert!(world.schedulers[0].is_leading());
    world
}

fn message(world: &FakeCluster, name: &str) -> Str {
    let pod = world.pod(name).expect("the pod is there");
    pod.condition("PodScheduled").map(|c| c.message.clone()).unwrap_or_default()
}

#[test]
fn binds_and_emits_scheduled() {
    let mut world = cluster(&["n"]);
    world.put(pod_with_cpu("p", 1));
    world.run(SECOND);
    assert_eq!(world.node_of("p"), "n");
    let assigned = ("Scheduled".into(), "Successfully assigned default/p to n".into());
    assert_eq!(world.events("p"), [assigned]);
    let lines = world.log(0);
    assert_eq!(
        lines[1..],
        [
            r#"Attempting to bind pod to node pod="default/p" node="n" evaluatedNodes=1 feasibleNodes=1"#,
            r#"Successfully bound pod to node pod="default/p" node="n""#,
        ],
    );
}

#[test]
fn reports_unschedulable_and_retries_on_a_relevant_event() {
    let mut world = cluster(&["n"]);
    world.put(pending_pod("p", "nodeSelector: {disk: ssd}"));
    world.run(10 * SECOND);
    let expected = "0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector. \
                    no new claims to deallocate, preemption: 0/1 nodes are available: 1 \
                    Preemption is not helpful for scheduling.";
    assert_eq!(message(&world, "p"), expected);
    assert_eq!(world.events("p"), [("FailedScheduling".into(), expected.into())]);
    let revision = world.pod("p").unwrap().object().revision;
    // A node that does not match triggers no retry.
    world.put(plain_node("m", ""));
    world.run(10 * SECOND);
    assert_eq!(world.pod("p").unwrap().object().revision, revision);
    world.put(plain_node("n", "").with_meta(|m| m.labels = m.labels.with("disk", "ssd")));
    world.run(SECOND);
    assert_eq!(world.node_of("p"), "n");
    let moved = r#"Pod moved to an internal scheduling queue pod="default/p" event="NodeUpdate" queue="Active""#;
    assert!(world.log(0).iter().any(|line| line == moved), "{:#?}", world.log(0));
}

#[test]
fn backs_off_when_there_are_no_nodes() {
    let mut world = cluster(&[]);
    world.put(pod_with_cpu("p", 1));
    world.run(30 * SECOND);
    assert_eq!(message(&world, "p"), "no nodes available to schedule pods");
    let tries = world.records.iter().filter(|(.., record)| record.is_action()).count();
    assert_eq!(tries, 6, "at 0, 1, 3, 7, 15 and 25 seconds");
    // Writing the condition creates a new version of the pod, which gets its own event.
    let event = ("FailedScheduling".into(), "no nodes available to schedule pods".into());
    assert_eq!(world.events("p"), [event.clone(), event]);
}

#[test]
fn failed_binding_releases_assumed_resources() {
    let mut world = cluster(&["n"]);
    world.binding_error = Some(Status::timeout("the server is slow"));
    world.put(pod_with_cpu("p", 4));
    world.run(SECOND / 2);
    let error = r#"running Bind plugin "DefaultBinder": the server is slow"#;
    assert_eq!(message(&world, "p"), error);
    assert_eq!(world.pod("p").unwrap().condition("PodScheduled").unwrap().reason, "SchedulerError");
    let node = |scheduler: &Scheduler| {
        let info = scheduler.work().unwrap().cache.node("n").cloned();
        info.map(|info| info.requested.milli_cpu)
    };
    assert_eq!(node(&world.schedulers[0]), Some(0));
    world.binding_error = None;
    world.run(2 * SECOND);
    assert_eq!((world.node_of("p"), node(&world.schedulers[0])), ("n".into(), Some(4000)));
}

#[test]
fn cycles_are_serial_and_bindings_concurrent() {
    let mut world = cluster(&["a", "b", "c"]);
    (0..30).for_each(|n| world.put(pending_pod(&format!("p{n:02}"), "containers: [{}]")));
    world.run(SECOND);
    let times = |predicate: fn(&Record) -> bool| {
        let matching = world.records.iter().filter(move |(.., record)| predicate(record));
        matching.map(|(at, ..)| *at).collect::<Vec<_>>()
    };
    let decided = times(|record| matches!(record, Record::Decided(_)));
    let bound = times(|record| matches!(record, Record::Bound(_)));
    assert_eq!((decided.len(), bound.len()), (30, 30));
    let cycle = Duration::from_micros(200 + 3 * 2);
    assert!(decided.windows(2).all(|pair| pair[1].since(pair[0]) == cycle));
    assert!(bound[0].since(decided[0]) > 5 * cycle, "several bindings are in flight");
    let counts = ["a", "b", "c"]
        .map(|node| (0..30).filter(|n| world.node_of(&format!("p{n:02}")) == node).count());
    assert_eq!(counts, [10, 10, 10], "{counts:?}");
}

#[test]
fn skips_foreign_gated_and_terminal_pods() {
    let mut world = cluster(&["n"]);
    world.put(pod("{metadata: {name: other}, spec: {schedulerName: another}}"));
    world.put(pending_pod("gated", "schedulingGates: [{name: x}]"));
    world.put(pending_pod("ended", "").with(|pod| {
        let status = orrery_api::types::PodStatus { phase: "Failed".into(), ..Default::default() };
        pod.status = status.into();
    }));
    world.run(SECOND);
    for name in ["other", "gated", "ended"] {
        assert_eq!((world.node_of(name), world.events(name)), ("".into(), vec![]), "{name}");
    }
    world.put(pending_pod("gated", ""));
    world.run(SECOND);
    assert_eq!(world.node_of("gated"), "n");
}

#[test]
fn skips_terminating_pods() {
    let mut world = cluster(&["n"]);
    world.put(
        pending_pod("p", "").with_meta(|meta| meta.deletion_timestamp = Some(Default::default())),
    );
    world.run(SECOND);
    assert_eq!(world.node_of("p"), "");
    let skipped = ("FailedScheduling".into(), "skip schedule deleting pod: default/p".into());
    assert_eq!(world.events("p"), [skipped]);
}

#[test]
fn preempts_lower_priority_pods() {
    let mut world = cluster(&["a", "b"]);
    let low = |name: &str, node: &str| {
        let spec = "containers: [{resources: {requests: {cpu: '3'}}}]";
        pending_pod(name, &format!("{spec}, priority: 1, nodeName: {node}"))
    };
    world.put(low("low-a", "a"));
    world.put(low("low-b", "b").with(|pod| {
        let mut spec = (*pod.spec).clone();
        spec.priority = Some(5);
        pod.spec = spec.into();
    }));
    world.run(SECOND);
    let spec = "priority: 100, containers: [{resources: {requests: {cpu: '2'}}}]";
    world.put(pending_pod("vip", spec));
    world.run(Duration::from_millis(20));
    assert!(world.pod("low-a").is_none() && world.pod("low-b").is_some());
    let preempted = world.events("low-a");
    assert_eq!(preempted[0].0, "Preempted");
    assert!(preempted[0].1.ends_with(" on node a"), "{preempted:?}");
    assert_eq!(message(&world, "vip"), "0/2 nodes are available: 2 Insufficient cpu.");
    assert_eq!(world.pod("vip").unwrap().status.nominated_node_name, "a");
    world.run(2 * SECOND);
    assert_eq!(world.node_of("vip"), "a");
}

#[test]
fn a_lost_connection_loses_no_pod() {
    let mut world = cluster(&["n"]);
    world.put(pod_with_cpu("p", 1));
    // The connection drops while the binding's response is in flight.
    world.run(Duration::from_micros(3300));
    assert_eq!(world.node_of("p"), "n");
    world.disconnect(0);
    world.put(pod_with_cpu("q", 1));
    world.run(30 * SECOND);
    assert_eq!((world.node_of("p"), world.node_of("q")), ("n".into(), "n".into()));
    let work = world.schedulers[0].work().unwrap();
    assert_eq!(work.cache.node("n").map(|node| node.requested.milli_cpu), Some(2000));
    assert!(work.queue.is_empty() && work.binding().next().is_none());
}

#[test]
fn standby_takes_over_from_a_partitioned_leader() {
    let mut world = FakeCluster::new(3);
    world.put(plain_node("n", ""));
    world.run(5 * SECOND);
    let leader = |world: &FakeCluster| {
        let leading: Vec<_> = (0..3).filter(|n| world.schedulers[*n].is_leading()).collect();
        leading.try_into().map(|[n]: [usize; 1]| n).expect("exactly one leader")
    };
    let first = leader(&world);
    for n in (0..3).filter(|n| *n != first) {
        assert!(world.schedulers[n].work().is_none(), "a standby builds no cache");
    }
    world.put(pod_with_cpu("p", 1));
    world.run(SECOND);
    world.partitioned.insert(first);
    world.put(pod_with_cpu("q", 1));
    world.run(9 * SECOND);
    assert_eq!((world.node_of("p"), world.node_of("q")), ("n".into(), "".into()));
    world.run(20 * SECOND);
    let second = leader(&world);
    assert_ne!(second, first);
    assert_eq!(world.node_of("q"), "n");
    let work = world.schedulers[second].work().unwrap();
    assert_eq!(work.cache.node("n").map(|node| node.requested.milli_cpu), Some(2000));
    let end = world.log(first);
    assert_eq!(end[end.len() - 2..], ["Leaderelection lost", "Starting Kubernetes Scheduler"]);
    world.partitioned.clear();
    world.run(60 * SECOND);
    assert_eq!(leader(&world), second, "the old leader returns as a standby");
    assert!(world.schedulers[first].work().is_none());
}

#[test]
fn an_idle_scheduler_only_renews_its_lease() {
    let mut world = cluster(&["n"]);
    world.put(pod_with_cpu("p", 1));
    world.put(pod_with_cpu("large", 9));
    world.run(10 * SECOND);
    let before = (world.records.len(), world.request_count());
    world.run(60 * SECOND);
    assert_eq!((world.records.len(), world.request_count()), (before.0, before.1 + 30));
}

#[test]
fn a_clone_behaves_identically() {
    let mut world = cluster(&["a", "b", "c", "d"]);
    (0..20).for_each(|n| world.put(pending_pod(&format!("p{n}"), "containers: [{}]")));
    world.run(Duration::from_millis(4));
    let mut copy = world.clone();
    for world in [&mut world, &mut copy] {
        world.remove(Resource::PODS, &Key::new("default", "p3"));
        world.run(5 * SECOND);
    }
    assert_eq!(world.log(0), copy.log(0));
    assert!(world.records.len() > 40);
}

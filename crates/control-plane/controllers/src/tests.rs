//! Tests of the manager process: leader election, restarts, disconnects, determinism and rate
//! limits.

use super::testing::World;
use super::{Config, NAMES};
use orrery_api::codec::StrMap;
use orrery_api::types::*;
use orrery_api::{MicroTime, Object, Resource, Status};
use orrery_sim::Duration;

fn set(replicas: i32) -> Object {
    let match_labels = StrMap::from([("app", "web")]);
    let metadata = ObjectMeta { labels: match_labels.clone(), ..ObjectMeta::default() };
    let spec = ReplicaSetSpec {
        replicas: Some(replicas),
        selector: LabelSelector { match_labels, ..LabelSelector::default() },
        template: PodTemplateSpec { metadata, ..PodTemplateSpec::default() },
        ..ReplicaSetSpec::default()
    };
    let meta =
        ObjectMeta { name: "web".into(), namespace: "default".into(), ..ObjectMeta::default() };
    Object::new(meta, ReplicaSet { spec: spec.into(), ..ReplicaSet::default() })
}

fn count(world: &World, line: &str) -> usize {
    world.log.iter().filter(|logged| *logged == line).count()
}

const LEADING: &str = "successfully acquired lease kube-system/kube-controller-manager";

#[test]
fn standby_reads_only_the_lease() {
    let mut world = World::new();
    let spec = LeaseSpec {
        holder_identity: Some("other".into()),
        lease_duration_seconds: Some(15),
        renew_time: Some(MicroTime::at(world.now)),
        ..LeaseSpec::default()
    };
    let name = "kube-controller-manager".into();
    let namespace = "kube-system".into();
    let meta = ObjectMeta { name, namespace, ..ObjectMeta::default() };
    world.create(Object::new(meta, Lease { spec: spec.into() }));
    world.run(14_000);
    assert!(world.log.is_empty() && !world.manager.is_leading());
    assert!(world.requests.keys().all(|request| request == "get leases"), "{:?}", world.requests);
    // The other holder's lease expires without an observed renewal.
    world.run(10_000);
    assert!(world.manager.is_leading());
    let started = world.log.iter().filter(|line| line.starts_with("Started controller")).count();
    assert_eq!((count(&world, LEADING), started), (1, NAMES.len()));
}

#[test]
fn manager_restarts_after_losing_the_lease() {
    let mut world = World::new();
    world.run(5000);
    world.add_node("node-1");
    world.create(set(2));
    world.run(3000);
    let error = Status::unavailable("etcdserver: no leader");
    world.injected_errors.push(("update", Resource::LEASES, error));
    world.run(14_000);
    assert_eq!(count(&world, "leaderelection lost"), 1);
    assert!(!world.manager.is_leading());
    let pods = world.request_count("create pods");
    world.injected_errors.clear();
    world.change::<ReplicaSet>("web", |set| {
        let mut spec = (*set.spec).clone();
        spec.replicas = Some(3);
        set.spec = spec.into();
    });
    world.run(30_000);
    assert_eq!((count(&world, LEADING), world.all::<Pod>().len()), (2, 3));
    assert_eq!(world.request_count("create pods"), pods + 1);
}

#[test]
fn manager_recovers_from_a_disconnect() {
    let mut world = World::new();
    world.run(5000);
    world.add_node("node-1");
    world.create(set(5));
    // The connection breaks while pods are being created, so some responses are lost.
    world.run(6);
    world.disconnect();
    world.run(30_000);
    assert!(world.manager.is_leading());
    assert_eq!(world.all::<Pod>().len(), 5);
    assert_eq!(world.get::<ReplicaSet>("web").unwrap().status.ready_replicas, 5);
}

#[test]
fn runs_are_deterministic() {
    let run_log = || {
        let mut world = World::new();
        world.run(5000);
        world.add_node("node-1");
        world.create(set(20));
        world.run(60_000);
        world.log
    };
    assert_eq!(run_log(), run_log());
}

#[test]
fn clones_are_independent() {
    let mut world = World::new();
    world.run(5000);
    world.add_node("node-1");
    world.create(set(3));
    world.run(5000);
    let before = world.manager.clone();
    world.create(set(3).with_meta(|meta| meta.name = "other".into()));
    world.run(5000);
    let sets = |manager: &super::Manager| manager.caches().objects::<ReplicaSet>().len();
    assert_eq!((sets(&before), sets(&world.manager)), (1, 2));
}

#[test]
fn requests_are_delayed_by_reconcile_cost_and_rate_limit() {
    let costs = super::Costs { reconcile: Duration::from_secs(1), ..super::Costs::default() };
    let mut world = World::with_config(Config { costs, ..Config::default() });
    world.run(5000);
    world.create(set(1));
    world.run(900);
    assert_eq!(world.request_count("create pods"), 0);
    world.run(200);
    assert_eq!(world.request_count("create pods"), 1);
    // With a burst of 30 and 20 QPS, the slow-start batches (1, 2, 4, …) take a while to reach 100.
    let mut world = World::new();
    world.run(5000);
    world.create(set(100));
    world.run(2000);
    let early = world.request_count("create pods");
    assert!((30..80).contains(&early), "{early}");
    world.run(10_000);
    assert_eq!(world.request_count("create pods"), 100);
}

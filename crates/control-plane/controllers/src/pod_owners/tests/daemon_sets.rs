//! Tests of the DaemonSet controller against a fake apiserver.

use super::*;
use orrery_api::types::{Node, NodeCondition};

#[test]
fn every_eligible_node_gets_a_pod() {
    let mut world = world(3);
    let strategy = r#""updateStrategy":{"type":"RollingUpdate"},"#;
    world.create(object(Resource::DAEMONSETS, &with_template("ds", strategy)));
    world.run(3000);
    let count = |world: &World, field: &str| {
        status(world, Resource::DAEMONSETS, "ds", field).as_int().unwrap_or(0)
    };
    assert_eq!((world.all::<Pod>().len(), count(&world, "desiredNumberScheduled")), (3, 3));
    world.change::<Node>("node-2", |node| {
        let taint = Value::map([("effect", Value::from("NoExecute")), ("key", "x".into())]);
        let spec = Value::map([("spec", Value::map([("taints", vec![taint].into())]))]);
        let tainted = Object::load(Resource::NODES, &spec);
        node.spec = tainted.get::<Node>().expect("a node").spec.clone();
    });
    world.run(3000);
    assert_eq!((world.all::<Pod>().len(), count(&world, "desiredNumberScheduled")), (2, 2));
    world.add_node("node-4");
    world.run(3000);
    assert_eq!(world.all::<Pod>().len(), 3);
}

/// Builds a cluster of `nodes` nodes with a running DaemonSet; `spec` holds extra JSON fields.
fn with_daemons(nodes: usize, spec: &str) -> World {
    let mut world = world(nodes);
    world.pods_run = false;
    world.create(object(Resource::DAEMONSETS, &with_template("ds", spec)));
    world.run(2000);
    run_all(&mut world);
    assert_eq!(world.all::<Pod>().len(), nodes);
    world
}

#[test]
fn an_unready_pod_counts_toward_max_unavailable() {
    let strategy = r#""updateStrategy":{"type":"RollingUpdate","rollingUpdate":
        {"maxUnavailable":1,"maxSurge":0}},"#;
    let mut world = with_daemons(3, strategy);
    let before = names(&world);
    run(&mut world, &before[1], "Running", false);
    world.run(1000);
    change_image(&mut world, Resource::DAEMONSETS, "ds", "two");
    world.run(5000);
    let after = names(&world);
    let remains = |name: &&String| after.contains(name);
    assert_eq!(before.iter().filter(remains).collect::<Vec<_>>(), [&before[0], &before[2]]);
    run_all(&mut world);
    run_all(&mut world);
    assert!(before.iter().all(|name| !names(&world).contains(name)));
}

#[test]
fn max_surge_runs_a_new_pod_next_to_the_old_one() {
    let strategy = r#""updateStrategy":{"type":"RollingUpdate","rollingUpdate":
        {"maxUnavailable":0,"maxSurge":1}},"#;
    let mut world = with_daemons(2, strategy);
    let before = names(&world);
    change_image(&mut world, Resource::DAEMONSETS, "ds", "two");
    world.run(3000);
    assert_eq!(names(&world).len(), 3);
    assert!(before.iter().all(|name| names(&world).contains(name)));
    run_all(&mut world);
    let after = names(&world);
    assert!(after.len() == 2 && before.iter().all(|name| !after.contains(name)), "{after:?}");
}

#[test]
fn failed_pods_are_deleted_with_exponential_backoff() {
    let mut world = with_daemons(1, "");
    let mut deleted = Vec::new();
    for _ in 0..4 {
        let name = names(&world).remove(0);
        run(&mut world, &name, "Failed", false);
        let failed = world.now;
        while names(&world).first() == Some(&name) {
            world.run(100);
        }
        deleted.push(world.now.since(failed).as_secs());
        world.run(200);
    }
    // The first pod is deleted immediately; the backoffs that follow are 1, 2 and 4 seconds.
    assert_eq!(deleted[0], 0);
    assert!(deleted[2] >= 1 && deleted[3] >= 3, "{deleted:?}");
    assert_eq!(world.events("FailedDaemonPod").len(), 4);
}

#[test]
fn pods_get_node_affinity_and_default_tolerations() {
    let mut world = world(2);
    world.pods_run = false;
    // The node lifecycle controller turns this condition into a taint.
    world.change::<Node>("node-2", |node| {
        let mut status = (*node.status).clone();
        let offline = NodeCondition {
            kind: "NetworkUnavailable".into(),
            status: "True".into(),
            ..NodeCondition::default()
        };
        status.conditions = status.conditions.iter().cloned().chain([offline]).collect();
        node.status = status.into();
    });
    world.run(2000);
    let plain = with_template("ds", "");
    let template = r#""spec":{"hostNetwork":true,"affinity":{"nodeAffinity":
        {"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[
        {"matchExpressions":[{"key":"gone","operator":"DoesNotExist"}]}]}}},"containers""#;
    world.create(object(Resource::DAEMONSETS, &plain));
    world.run(2000);
    assert_eq!(names(&world).len(), 1);
    let host = plain.replace(r#""spec":{"containers""#, template).replace(r#""ds""#, r#""host""#);
    world.create(object(Resource::DAEMONSETS, &host));
    world.run(2000);
    let pods = world.all::<Pod>();
    let on_host: Vec<Value> = pods
        .iter()
        .filter(|pod| pod.name().starts_with("host-"))
        .map(|pod| pod.object().to_value())
        .collect();
    assert_eq!(on_host.len(), 2);
    let only = r#"{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":
        [{"matchFields":[{"key":"metadata.name","operator":"In","values":["node-2"]}]}]}}"#;
    let only = testkit::json(only);
    let is_on_second = |pod: &&Value| *pod.at_path(&["spec", "affinity", "nodeAffinity"]) == only;
    let pod = on_host.iter().find(is_on_second).expect("a pod for the second node");
    assert_eq!(pod.at_path(&["spec", "tolerations"]).items().len(), 7);
}

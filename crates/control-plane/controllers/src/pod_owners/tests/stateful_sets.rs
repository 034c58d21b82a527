//! Tests of the StatefulSet controller against a fake apiserver.

use super::*;
use orrery_api::rpc::DeleteOptions;

const SETS: Resource = Resource::STATEFULSETS;

#[test]
fn pods_are_created_and_deleted_in_order() {
    let mut world = world(2);
    let spec = r#""replicas":3,"serviceName":"s",
        "updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"partition":0}},"#;
    world.create(object(Resource::STATEFULSETS, &with_template("web", spec)));
    world.run(200);
    assert_eq!(names(&world), ["web-0"]);
    world.run(5000);
    assert_eq!(names(&world), ["web-0", "web-1", "web-2"]);
    assert_eq!(status(&world, Resource::STATEFULSETS, "web", "readyReplicas"), Value::Int(3));
    let mut value = world
        .stored(Resource::STATEFULSETS, &Key::new("default", "web"))
        .expect("the set")
        .to_value();
    *value.entry_path(&["spec", "replicas"]) = Value::Int(1);
    world.replace(Object::load(Resource::STATEFULSETS, &value));
    world.run(5000);
    assert_eq!(names(&world), ["web-0"]);
    let deleted = world.events("SuccessfulDelete");
    assert_eq!(deleted.len(), 2);
}

#[test]
fn scale_down_waits_for_a_lower_unready_pod() {
    let mut world = world(2);
    world.create(object(SETS, &with_template("web", r#""replicas":4,"serviceName":"s","#)));
    world.run(10_000);
    assert_eq!(names(&world).len(), 4);
    run(&mut world, "web-3", "Running", false);
    run(&mut world, "web-2", "Running", false);
    edit(&mut world, SETS, "web", &["spec", "replicas"], 1.into());
    world.run(5000);
    assert_eq!(names(&world).len(), 4);
    // web-3 becomes the first unready pod and is deleted; the others follow.
    run(&mut world, "web-2", "Running", true);
    world.run(5000);
    assert_eq!(names(&world), ["web-0"]);
}

#[test]
fn the_partition_is_relative_to_the_start_ordinal() {
    let mut world = world(2);
    let spec = r#""replicas":3,"serviceName":"s","ordinals":{"start":5},
        "updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"partition":2}},"#;
    world.create(object(SETS, &with_template("web", spec)));
    world.run(10_000);
    assert_eq!(names(&world), ["web-5", "web-6", "web-7"]);
    change_image(&mut world, SETS, "web", "two");
    world.run(10_000);
    let image = |pod: &Pod| pod.spec.containers[0].image.to_string();
    let images: Vec<String> = world.all::<Pod>().iter().map(|pod| image(pod)).collect();
    assert_eq!(images, ["one", "one", "two"]);
    assert_eq!(status(&world, SETS, "web", "updatedReplicas"), Value::Int(1));
}

#[test]
fn an_update_of_no_pods_is_complete() {
    let mut world = world(1);
    world.create(object(SETS, &with_template("web", r#""replicas":0,"serviceName":"s","#)));
    world.run(2000);
    change_image(&mut world, SETS, "web", "two");
    world.run(2000);
    let [current, update] =
        ["currentRevision", "updateRevision"].map(|field| status(&world, SETS, "web", field));
    assert_eq!(current, update);
}

#[test]
fn a_huge_replica_count_is_created_in_batches() {
    let mut world = world(1);
    let spec = r#""replicas":2000000000,"serviceName":"s","podManagementPolicy":"Parallel","#;
    world.create(object(SETS, &with_template("web", spec)));
    world.run(1000);
    assert!((1..=100).contains(&names(&world).len()));
}

#[test]
fn an_immediately_recreated_set_gets_its_pods() {
    let mut world = world(1);
    let set = object(SETS, &with_template("web", r#""replicas":2,"serviceName":"s","#));
    world.create(set.clone());
    world.run(5000);
    let options = DeleteOptions::default();
    world.remove(SETS, &Key::new("default", "web"), &options).expect("the object can be deleted");
    world.create(set);
    let uid = world.stored(SETS, &Key::new("default", "web")).expect("the set").uid();
    world.run(30_000);
    let pods = world.all::<Pod>();
    let owner = |pod: &Object| pod.meta().controller().map(|owner| owner.uid);
    let is_new = pods.iter().filter(|pod| owner(pod.object()) == Some(uid));
    assert_eq!(is_new.count(), 2);
}

fn set_with_a_claim() -> Object {
    let spec = r#""replicas":1,"serviceName":"s","volumeClaimTemplates":[{"metadata":
        {"name":"data"},"spec":{"accessModes":["ReadWriteOnce"]}}],"#;
    object(SETS, &with_template("web", spec))
}

#[test]
fn a_pod_is_not_created_while_its_claim_is_terminating() {
    let mut world = world(1);
    world.create(set_with_a_claim());
    world.run(2000);
    let key = Key::new("default", "data-web-0");
    let claim = world.stored(Resource::PERSISTENTVOLUMECLAIMS, &key).expect("the claim").clone();
    world.replace(claim.with_meta(|meta| meta.finalizers = ["example.com/held".into()].into()));
    let options = DeleteOptions::default();
    world
        .remove(Resource::PERSISTENTVOLUMECLAIMS, &key, &options)
        .expect("the object can be deleted");
    world.delete::<Pod>("web-0", &options);
    world.run(2000);
    assert_eq!(names(&world).len(), 0);
    let message =
        "Create Pod web-0 in StatefulSet web failed error: pvc data-web-0 is being deleted";
    assert_eq!(world.events("FailedCreate").first().map(|event| event.as_str()), Some(message));
}

#[test]
fn the_deleted_claim_of_a_pending_pod_is_created_again() {
    let mut world = world(0);
    world.create(set_with_a_claim());
    let claims = Resource::PERSISTENTVOLUMECLAIMS;
    let key = Key::new("default", "data-web-0");
    let sync = |world: &mut World| {
        world.run(1000);
        run(world, "web-0", "Pending", false);
        world.run(100);
        world.stored(claims, &key).cloned().expect("the claim")
    };
    let first = sync(&mut world);
    world.replace(first.with_meta(|meta| meta.finalizers = [].into()));
    world.remove(claims, &key, &DeleteOptions::default()).expect("the claim can be deleted");
    assert_ne!(sync(&mut world).uid(), first.uid());
}

#[test]
fn a_pod_of_another_name_is_not_adopted() {
    let mut world = world(1);
    let pod = r#"{"metadata":{"name":"other","labels":{"a":"b"}},"spec":{"containers":[]}}"#;
    world.create(object(Resource::PODS, pod));
    world.create(object(SETS, &with_template("web", r#""replicas":1,"serviceName":"s","#)));
    world.run(3000);
    let other = world.stored(Resource::PODS, &Key::new("default", "other")).expect("the pod");
    assert!(other.meta().controller().is_none());
}

#[test]
fn a_pod_is_released_and_adopted_as_its_labels_change() {
    let mut world = world(1);
    world.create(object(SETS, &with_template("web", r#""replicas":2,"serviceName":"s","#)));
    world.run(5000);
    let mut is_owned_with = |label: &str| {
        edit(&mut world, Resource::PODS, "web-0", &["metadata", "labels", "a"], label.into());
        world.run(5000);
        let pod = world.stored(Resource::PODS, &Key::new("default", "web-0")).expect("the pod");
        pod.meta().controller().is_some()
    };
    assert!(!is_owned_with("other"));
    assert!(is_owned_with("b"));
}

#[test]
fn a_partition_counts_ordinals_of_two_digits_as_higher() {
    let mut world = world(2);
    let spec = r#""replicas":12,"serviceName":"s",
        "updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"partition":9}},"#;
    world.create(object(SETS, &with_template("web", spec)));
    world.run(30_000);
    change_image(&mut world, SETS, "web", "two");
    world.run(30_000);
    let updated = ["web-10", "web-11", "web-9"];
    let deleted = updated.map(|pod| format!("Delete Pod {pod} in StatefulSet web successful"));
    assert_eq!(world.events("SuccessfulDelete"), deleted);
}

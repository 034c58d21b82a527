//! Tests of the garbage collector, with the workload controllers, against a fake apiserver.

use crate::ownership::controller_ref;
use crate::testing::World;
use orrery_api::codec::StrMap;
use orrery_api::rpc::{DeleteOptions, Propagation};
use orrery_api::types::*;
use orrery_api::{Key, Object, Resource, Str, Uid};
use orrery_testkit::json;

fn meta(name: &str) -> ObjectMeta {
    ObjectMeta { name: name.into(), namespace: "default".into(), ..ObjectMeta::default() }
}

fn set() -> Object {
    let labels = StrMap::from([("app", "web")]);
    let metadata = ObjectMeta { labels: labels.clone(), ..ObjectMeta::default() };
    let spec = ReplicaSetSpec {
        replicas: Some(3),
        selector: LabelSelector { match_labels: labels, ..LabelSelector::default() },
        template: PodTemplateSpec { metadata, ..PodTemplateSpec::default() },
        ..ReplicaSetSpec::default()
    };
    Object::new(meta("web"), ReplicaSet { spec: spec.into(), ..ReplicaSet::default() })
}

fn owned(name: &str, owner: Uid) -> Object {
    let owner = OwnerReference {
        api_version: "apps/v1".into(),
        kind: "ReplicaSet".into(),
        name: "web".into(),
        uid: owner,
        ..OwnerReference::default()
    };
    Object::new(ObjectMeta { owner_references: [owner].into(), ..meta(name) }, ConfigMap::default())
}

fn world() -> World {
    let mut world = World::new();
    world.run(5000);
    world.add_node("node-1");
    world.create(set());
    world.run(3000);
    assert_eq!(world.all::<Pod>().len(), 3);
    world
}

fn delete(world: &mut World, propagation: Propagation) {
    let options = DeleteOptions { propagation: Some(propagation), ..DeleteOptions::default() };
    world.delete::<ReplicaSet>("web", &options);
}

#[test]
fn background_deletion_deletes_the_owner_first() {
    let mut world = world();
    delete(&mut world, Propagation::Background);
    assert!(world.get::<ReplicaSet>("web").is_none());
    world.run(5000);
    assert!(world.all::<Pod>().is_empty());
}

#[test]
fn foreground_deletion_deletes_dependents_first() {
    let mut world = world();
    world.unresponsive_nodes.insert("node-1".into());
    delete(&mut world, Propagation::Foreground);
    world.run(5000);
    assert!(world.all::<Pod>().iter().all(|pod| pod.meta().is_deleting()));
    assert!(world.get::<ReplicaSet>("web").unwrap().meta().is_deleting());
    let now = DeleteOptions { grace_period_seconds: Some(0), ..DeleteOptions::default() };
    let names: Vec<Str> = world.all::<Pod>().iter().map(|pod| pod.name().into()).collect();
    names.iter().for_each(|name| world.delete::<Pod>(name, &now));
    world.run(5000);
    assert!(world.get::<ReplicaSet>("web").is_none() && world.all::<Pod>().is_empty());
}

#[test]
fn orphan_deletion_keeps_dependents() {
    let mut world = world();
    delete(&mut world, Propagation::Orphan);
    world.run(5000);
    assert!(world.get::<ReplicaSet>("web").is_none());
    let pods = world.all::<Pod>();
    assert_eq!(pods.len(), 3);
    assert!(pods.iter().all(|pod| pod.meta().owner_references.is_empty()));
}

#[test]
fn a_dependent_of_a_nonexistent_owner_is_deleted() {
    let mut world = world();
    let owner = world.get::<ReplicaSet>("web").unwrap().uid();
    world.create(owned("kept", owner));
    world.create(owned("left", Uid(7)));
    world.run(3000);
    assert!(world.get::<ConfigMap>("kept").is_some());
    assert!(world.get::<ConfigMap>("left").is_none());
}

#[test]
fn one_existing_owner_keeps_a_dependent() {
    let mut world = world();
    let owner = world.get::<ReplicaSet>("web").unwrap().uid();
    let both = owned("both", owner).with_meta(|meta| {
        let second = OwnerReference { uid: Uid(7), ..meta.owner_references[0].clone() };
        meta.owner_references = [meta.owner_references[0].clone(), second].into();
    });
    world.create(both);
    world.run(3000);
    let both = world.get::<ConfigMap>("both").unwrap();
    let owners: Vec<Uid> = both.meta().owner_references.iter().map(|owner| owner.uid).collect();
    assert_eq!(owners, [owner]);
}

/// Builds the CustomResourceDefinition `tabs.example.com`.
fn definition() -> Object {
    let definition = r#"{"metadata":{"name":"tabs.example.com"},
        "spec":{"group":"example.com","scope":"Namespaced","names":{"kind":"Tab","plural":"tabs"},
        "versions":[{"name":"v1","served":true,"storage":true},{"name":"v1beta1","served":true}]},
        "status":{"conditions":[{"type":"Established","status":"True"}]}}"#;
    Object::load(Resource::CUSTOMRESOURCEDEFINITIONS, &json(definition))
}

fn tabs() -> Resource {
    Resource::custom(("example.com", "v1"), ("Tab", "tabs"), true)
}

/// Creates an object with these owners and returns the stored object.
fn create(world: &mut World, object: &Object, owners: &[OwnerReference]) -> Object {
    world.create(object.with_meta(|meta| meta.owner_references = owners.into()));
    world.stored(object.resource(), &object.key()).unwrap().clone()
}

fn tab(name: &str) -> Object {
    let text = format!(r#"{{"metadata":{{"name":"{name}","namespace":"default"}}}}"#);
    Object::load(tabs(), &json(&text))
}

fn config_map(name: &str) -> Object {
    Object::new(meta(name), ConfigMap::default())
}

fn delete_tab(world: &mut World, name: &str, propagation: Propagation) {
    let options = DeleteOptions { propagation: Some(propagation), ..DeleteOptions::default() };
    world.remove(tabs(), &Key::new("default", name), &options).unwrap();
}

#[test]
fn custom_resources_own_and_are_owned() {
    for propagation in [Propagation::Background, Propagation::Foreground, Propagation::Orphan] {
        let mut world = World::new();
        world.run(5000);
        world.create(definition());
        world.run(1000);
        let first = create(&mut world, &tab("first"), &[]);
        let by_old_version =
            OwnerReference { api_version: "example.com/v1beta1".into(), ..controller_ref(&first) };
        let second = create(&mut world, &config_map("second"), &[by_old_version]);
        create(&mut world, &tab("third"), &[controller_ref(&second)]);
        world.run(1000);
        assert!(world.stored(tabs(), &Key::new("default", "third")).is_some());
        delete_tab(&mut world, "first", propagation);
        world.run(3000);
        let left = world.stored(tabs(), &Key::new("default", "first"));
        assert!(left.is_none(), "{propagation:?}");
        let stays = propagation == Propagation::Orphan;
        assert_eq!(world.get::<ConfigMap>("second").is_some(), stays, "{propagation:?}");
        let third = world.stored(tabs(), &Key::new("default", "third"));
        assert_eq!(third.is_some(), stays, "{propagation:?}");
    }
}

#[test]
fn an_owner_of_an_unknown_kind_is_checked_once_served() {
    let mut world = World::new();
    world.run(5000);
    let owner = OwnerReference { uid: Uid(7), ..controller_ref(&tab("gone")) };
    create(&mut world, &config_map("left"), &[owner]);
    world.run(3000);
    assert!(world.get::<ConfigMap>("left").is_some());
    world.create(definition());
    world.run(8000);
    assert!(world.get::<ConfigMap>("left").is_none());
}

#[test]
fn cross_namespace_owner_references_are_invalid() {
    let mut world = World::new();
    world.run(5000);
    for name in ["default", "other"] {
        let meta = ObjectMeta { name: name.into(), ..ObjectMeta::default() };
        world.create(Object::new(meta, Namespace::default()));
    }
    let elsewhere = config_map("owner").with_meta(|meta| meta.namespace = "other".into());
    let owner = create(&mut world, &elsewhere, &[]);
    create(&mut world, &config_map("left"), &[controller_ref(&owner)]);
    // A cluster-scoped object cannot have a namespaced owner, but is never deleted for that.
    let meta = ObjectMeta { name: "machine".into(), ..ObjectMeta::default() };
    create(&mut world, &Object::new(meta, Node::default()), &[controller_ref(&owner)]);
    world.run(3000);
    assert!(world.get::<ConfigMap>("left").is_none());
    assert!(world.get::<Node>("machine").is_some());
    let uid = owner.uid();
    let message = |namespace: &str| -> Str {
        format!(
            "ownerRef [v1/ConfigMap, namespace: {namespace}, name: owner, uid: {uid}] does not \
             exist in namespace \"{namespace}\""
        )
        .into()
    };
    assert_eq!(world.events("OwnerRefInvalidNamespace"), [message(""), message("default")]);
}

#[test]
fn an_invalid_reference_does_not_affect_valid_ones() {
    let mut world = World::new();
    world.run(5000);
    let owner = create(&mut world, &config_map("owner"), &[]);
    let right = controller_ref(&owner);
    let wrong = OwnerReference { name: "other".into(), ..right.clone() };
    let gone = OwnerReference { uid: Uid(7), ..wrong.clone() };
    create(&mut world, &config_map("wrong"), &[wrong]);
    world.run(1000);
    create(&mut world, &config_map("right"), &[right, gone]);
    world.run(3000);
    assert!(world.get::<ConfigMap>("wrong").is_none());
    assert!(world.get::<ConfigMap>("right").is_some());
}

#[test]
fn ownership_cycles_are_eventually_deleted() {
    let mut world = World::new();
    world.run(5000);
    let first = create(&mut world, &config_map("first"), &[]);
    let second = create(&mut world, &config_map("second"), &[controller_ref(&first)]);
    world.replace(first.with_meta(|meta| {
        meta.owner_references = [controller_ref(&second)].into();
    }));
    world.run(1000);
    let propagation = Some(Propagation::Foreground);
    let options = DeleteOptions { propagation, ..DeleteOptions::default() };
    world.delete::<ConfigMap>("first", &options);
    world.run(5000);
    assert!(world.all::<ConfigMap>().is_empty());
}

//! Tests of the DaemonSet, StatefulSet and Job controllers against a fake apiserver.

mod daemon_sets;
mod jobs;
mod stateful_sets;

use crate::testing::World;
use orrery_api::types::{Pod, PodCondition};
use orrery_api::{Key, Object, Resource, Timestamp, Value};
use orrery_testkit as testkit;

use super::placement;

fn object(resource: Resource, json: &str) -> Object {
    let mut value = testkit::json(json);
    *value.entry_path(&["metadata", "namespace"]) = "default".into();
    Object::load(resource, &value)
}

fn with_template(kind: &str, spec: &str) -> String {
    format!(
        r#"{{"metadata":{{"name":"{kind}"}},"spec":{{{spec}"selector":{{"matchLabels":{{"a":"b"}}}},
        "template":{{"metadata":{{"labels":{{"a":"b"}}}},
        "spec":{{"containers":[{{"name":"c","image":"one"}}]}}}}}}}}"#
    )
}

fn world(nodes: usize) -> World {
    let mut world = World::new();
    world.run(5000);
    for node in 1..=nodes {
        world.add_node(&format!("node-{node}"));
    }
    world
}

fn status(world: &World, resource: Resource, name: &str, field: &str) -> Value {
    let object = world.stored(resource, &Key::new("default", name));
    object.map(|object| object.to_value().at_path(&["status", field]).clone()).unwrap_or_default()
}

fn names(world: &World) -> Vec<String> {
    world.all::<Pod>().iter().map(|pod| pod.name().to_owned()).collect()
}

/// Sets the field at `path` of an owner and increments its generation, like a user's edit.
fn edit(world: &mut World, resource: Resource, name: &str, path: &[&str], to: Value) {
    let object = world.stored(resource, &Key::new("default", name)).expect("the owner");
    let mut value = object.to_value();
    *value.entry_path(path) = to;
    let object = Object::load(resource, &value).with_meta(|meta| meta.generation += 1);
    world.replace(object);
}

/// Changes the image in an owner's pod template.
fn change_image(world: &mut World, resource: Resource, name: &str, image: &str) {
    let container = testkit::json(&format!(r#"[{{"name":"c","image":"{image}"}}]"#));
    edit(world, resource, name, &["spec", "template", "spec", "containers"], container);
}

/// Binds a pod to its target node and sets its phase and readiness.
fn run(world: &mut World, name: &str, phase: &str, is_ready: bool) {
    let now = Some(Timestamp::at(world.now));
    world.change::<Pod>(name, |pod| {
        let mut spec = (*pod.spec).clone();
        spec.node_name = placement::target_node_name(&spec).unwrap_or("node-1").into();
        pod.spec = spec.into();
        let mut status = (*pod.status).clone();
        status.phase = phase.into();
        let ready = PodCondition {
            kind: "Ready".into(),
            status: if is_ready { "True" } else { "False" }.into(),
            last_transition_time: now,
            ..PodCondition::default()
        };
        status.conditions = [ready].into();
        pod.status = status.into();
    });
}

/// Starts all new pods as ready, in several rounds so that their successors start too.
fn run_all(world: &mut World) {
    for _ in 0..4 {
        let waiting = world.all::<Pod>();
        let waiting = waiting.iter().filter(|pod| pod.status.phase.is_empty());
        let names: Vec<String> = waiting.map(|pod| pod.name().to_owned()).collect();
        names.iter().for_each(|name| run(world, name, "Running", true));
        world.run(2000);
    }
}

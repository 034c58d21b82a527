//! Test fixtures, built from YAML.

use crate::cache::Cache;
use crate::framework::{Ctx, Listers};
use crate::pod::PodInfo;
use orrery_api::types::{Node, Pod};
use orrery_api::{Object, Resource, Typed, Uid, Value};
use orrery_sim::Fingerprint;

/// Parses YAML into a value.
pub(crate) fn yaml(text: &str) -> Value {
    let document: serde_yaml::Value = serde_yaml::from_str(text).expect("well-formed YAML");
    convert(&document)
}

/// Parses a pod. The namespace defaults to `default`, and the UID to one derived from the name.
pub(crate) fn pod(text: &str) -> Typed<Pod> {
    let object = Object::load(Resource::PODS, &yaml(text)).with_meta(|meta| {
        if meta.namespace.is_empty() {
            meta.namespace = "default".into();
        }
        if meta.uid.is_none() {
            let name = [meta.namespace.as_str(), "/", meta.name.as_str()].concat();
            meta.uid = Uid::random(Fingerprint::of_str(&name), 1);
        }
    });
    object.typed().expect("it was loaded as a pod")
}

/// Parses a node.
pub(crate) fn node(text: &str) -> Typed<Node> {
    Object::load(Resource::NODES, &yaml(text)).typed().expect("it was loaded as a node")
}

/// Parses an object of any resource.
pub(crate) fn object(resource: Resource, text: &str) -> Object {
    Object::load(resource, &yaml(text))
}

/// Builds a node with 4 CPUs, 8 GiB and a limit of 110 pods; `more` holds extra YAML fields.
pub(crate) fn plain_node(name: &str, more: &str) -> Typed<Node> {
    node(&format!(
        "{{metadata: {{name: {name}, labels: {{kubernetes.io/hostname: {name}}}}},
           status: {{allocatable: {{cpu: '4', memory: 8Gi, pods: '110'}}}}, {more}}}"
    ))
}

/// Builds a cache from nodes and assigned pods.
pub(crate) fn cache(nodes: &[Typed<Node>], pods: &[Typed<Pod>]) -> Cache {
    let mut cache = Cache::default();
    nodes.iter().for_each(|node| cache.set_node(node.clone()));
    pods.iter().for_each(|pod| cache.add_pod(pod));
    cache.arrange();
    cache
}

/// Calls `run` with a plugin context for `pod` and `cache`, with empty listers.
pub(crate) fn with_ctx<R>(pod: &Typed<Pod>, cache: &Cache, run: impl FnOnce(&Ctx<'_>) -> R) -> R {
    let empty = orrery_api::Collection::default();
    let listers = Listers::of(&empty);
    let pod = PodInfo::new(pod.clone());
    run(&Ctx { pod: &pod, cache, listers })
}

fn convert(value: &serde_yaml::Value) -> Value {
    match value {
        serde_yaml::Value::Null => Value::Null,
        serde_yaml::Value::Bool(flag) => Value::Bool(*flag),
        serde_yaml::Value::Number(number) => number
            .as_i64()
            .map_or_else(|| Value::Float(number.as_f64().unwrap_or_default()), Value::Int),
        serde_yaml::Value::String(text) => text.as_str().into(),
        serde_yaml::Value::Sequence(items) => items.iter().map(convert).collect(),
        serde_yaml::Value::Mapping(map) => {
            let mut fields = orrery_api::Fields::new();
            for (key, value) in map {
                fields.insert(key.as_str().expect("keys are text"), convert(value));
            }
            fields.into()
        }
        serde_yaml::Value::Tagged(tagged) => convert(&tagged.value),
    }
}

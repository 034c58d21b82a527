//! The ConfigMaps, Secrets and claims that a pod spec refers to.

use orrery_api::types::ConfigMap;
use orrery_api::{Object, Resource, Value};

/// A pod spec's reference to another object of its namespace.
pub struct Reference<'a> {
    pub resource: Resource,
    pub name: &'a str,
    /// The keys that it names.
    pub keys: Vec<&'a str>,
    /// The keys that containers mount by `subPath`, which the kubelet does not require.
    pub mounted_keys: Vec<&'a str>,
    pub is_optional: bool,
    /// The path of the field that has the name, from the pod's root.
    pub field: String,
}

/// The fields by which a pod refers to a ConfigMap or to a Secret.
pub(crate) struct ConfigKind {
    pub resource: Resource,
    pub in_env_from: &'static str,
    pub in_value_from: &'static str,
    pub in_volume: &'static str,
}

pub(crate) const CONFIG_KINDS: [ConfigKind; 2] = [
    ConfigKind {
        resource: Resource::CONFIGMAPS,
        in_env_from: "configMapRef",
        in_value_from: "configMapKeyRef",
        in_volume: "configMap",
    },
    ConfigKind {
        resource: Resource::SECRETS,
        in_env_from: "secretRef",
        in_value_from: "secretKeyRef",
        in_volume: "secret",
    },
];

/// Returns the init containers and containers of a pod spec.
pub fn containers(spec: &Value) -> impl Iterator<Item = &Value> {
    spec.at("initContainers").items().iter().chain(spec.at("containers").items())
}

/// Returns the field in which a reference has its object's name.
pub(crate) fn name_field(source: &Value) -> &'static str {
    ["secretName", "claimName"].into_iter().find(|it| !source.at(it).is_null()).unwrap_or("name")
}

fn reference<'a>(
    resource: Resource,
    source: &'a Value,
    path: std::fmt::Arguments<'_>,
) -> Option<Reference<'a>> {
    let name = source.at(name_field(source)).text();
    let items = source.at("items").items().iter().chain([source]);
    // The root CA's ConfigMap appears by itself in every namespace.
    (!name.is_empty() && name != "kube-root-ca.crt").then(|| Reference {
        resource,
        name,
        keys: items.filter_map(|item| item.at("key").as_str()).collect(),
        mounted_keys: Vec::new(),
        is_optional: source.at("optional").as_bool() == Some(true),
        field: format!("spec.{path}.{}", name_field(source)),
    })
}

/// Returns the references to ConfigMaps, then those to Secrets, then those to claims.
pub fn all(spec: &Value) -> Vec<Reference<'_>> {
    let mut all = Vec::new();
    for kind in &CONFIG_KINDS {
        in_containers(spec, kind.resource, "envFrom", &[kind.in_env_from], &mut all);
        in_containers(spec, kind.resource, "env", &["valueFrom", kind.in_value_from], &mut all);
        in_volumes(spec, kind.resource, kind.in_volume, &mut all);
    }
    in_volumes(spec, Resource::PERSISTENTVOLUMECLAIMS, "persistentVolumeClaim", &mut all);
    all
}

/// Returns the references to ConfigMaps and Secrets without which a pod cannot start.
pub fn required_config(spec: &Value) -> Vec<Reference<'_>> {
    let mut found = all(spec);
    found.retain(|it| !it.is_optional && it.resource != Resource::PERSISTENTVOLUMECLAIMS);
    found
}

fn in_containers<'a>(
    spec: &'a Value,
    resource: Resource,
    list: &str,
    fields: &[&str],
    all: &mut Vec<Reference<'a>>,
) {
    let field = fields.join(".");
    for group in ["initContainers", "containers"] {
        for (at, container) in spec.at(group).items().iter().enumerate() {
            for (index, item) in container.at(list).items().iter().enumerate() {
                let path = format_args!("{group}[{at}].{list}[{index}].{field}");
                all.extend(reference(resource, item.at_path(fields), path));
            }
        }
    }
}

fn in_volumes<'a>(spec: &'a Value, resource: Resource, field: &str, all: &mut Vec<Reference<'a>>) {
    for (at, volume) in spec.at("volumes").items().iter().enumerate() {
        let path = format_args!("volumes[{at}].{field}");
        if let Some(mut found) = reference(resource, volume.at(field), path) {
            if found.keys.is_empty() {
                let mounts = containers(spec).flat_map(|it| it.at("volumeMounts").items());
                let mounts = mounts.filter(|it| it.at("name") == volume.at("name"));
                found.mounted_keys = mounts.filter_map(|it| it.at("subPath").as_str()).collect();
            }
            all.push(found);
        }
        for (index, part) in volume.at("projected").at("sources").items().iter().enumerate() {
            let path = format_args!("volumes[{at}].projected.sources[{index}].{field}");
            all.extend(reference(resource, part.at(field), path));
        }
    }
}

/// Returns whether a ConfigMap or Secret has a key.
pub fn has_key(object: &Object, key: &str) -> bool {
    match object.get::<ConfigMap>() {
        Some(map) => map.body.data.contains_key(key) || map.body.binary_data.contains_key(key),
        None => ["data", "stringData"].iter().any(|part| !object.part(part).at(key).is_null()),
    }
}

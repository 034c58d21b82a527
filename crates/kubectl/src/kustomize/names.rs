//! The `namePrefix`, `nameSuffix` and `namespace` transformers, and the hash suffix of generated
//! objects.
//!
//! Models kustomize/api/internal/builtins {Prefix,Suffix,Namespace,Hash}Transformer. Each records
//! an object's previous ID, so that name references to it can be updated.

use super::config::Config;
use super::id::Gvk;
use super::place::{self, Made};
use super::resource::{Resource, scalar};
use super::resources::Resources;
use crate::create::hash;
use orrery_api::Value;

/// The groups and kinds that never get a prefix or suffix.
const UNNAMED: [(&str, &str); 3] =
    [("", "CustomResourceDefinition"), ("apiregistration.k8s.io", "APIService"), ("", "Namespace")];

/// The end of a name that is extended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum End {
    Prefix,
    Suffix,
}

/// Adds a prefix or suffix to the names of all resources.
pub fn affix(
    resources: &mut Resources,
    config: &Config,
    end: End,
    affix: &str,
) -> Result<(), String> {
    let section = if end == End::Prefix { "namePrefix" } else { "nameSuffix" };
    for resource in &mut resources.0 {
        let gvk = resource.original().gvk;
        let stays = |(group, kind): &(&str, &str)| {
            let selector = Gvk { group: (*group).into(), kind: (*kind).into(), ..Gvk::default() };
            gvk.is_meant_by(&selector)
        };
        if UNNAMED.iter().any(stays) {
            continue;
        }
        for place in config.of(section).iter().filter(|place| gvk.is_meant_by(&place.gvk)) {
            if place.path == "metadata/name" {
                resource.affixes[end as usize].push(affix.into());
                resource.remember();
            }
            place.visit(&mut resource.value, Made::Scalar, &mut |name| {
                let old = scalar(name);
                let new =
                    if end == End::Prefix { [affix, old.as_str()] } else { [old.as_str(), affix] };
                place::write(name, new.concat().into())
            })?;
        }
    }
    Ok(())
}

/// Moves all resources to the namespace `name`.
pub fn namespace(resources: &mut Resources, config: &Config, name: &str) -> Result<(), String> {
    for at in 0..resources.0.len() {
        let resource = &mut resources.0[at];
        resource.remember();
        let id = resource.id();
        if !id.is_global {
            *resource.value.entry_path(&["metadata", "namespace"]) = name.into();
        }
        if matches!(id.gvk.kind.as_str(), "RoleBinding" | "ClusterRoleBinding") {
            place_subjects(&mut resource.value, name)?;
        }
        let is_core = resource.value.at("apiVersion").text() == "v1";
        for place in config.of("namespace") {
            let is_done = match place.path.as_str() {
                "metadata/namespace" => true,
                "metadata/name" => !is_core,
                "subjects/namespace" => place.gvk.kind.ends_with("RoleBinding"),
                _ => false,
            };
            if !is_done {
                let change = &mut |field: &mut Value| match field {
                    Value::Map(_) | Value::List(_) => Err(format!(
                        "namespace field specs must target scalar nodes: {}",
                        place::wrong_kind("ScalarNode", field)
                    )),
                    _ => place::write(field, name.into()),
                };
                place.visit(&mut resource.value, Made::Scalar, change)?;
            }
        }
        let id = resource.id();
        let is_same = |at: &usize| resources.0[*at].id().is_same(&id);
        let found: Vec<usize> = (0..resources.0.len()).filter(is_same).collect();
        if found.len() > 1 {
            let found = resources.printed(&found);
            return Err(format!("namespace transformation produces ID conflict: {found}"));
        }
    }
    Ok(())
}

/// Sets the namespace of a binding's subjects that are named `default` (the default
/// ServiceAccount).
fn place_subjects(binding: &mut Value, namespace: &str) -> Result<(), String> {
    if binding.at("subjects").items().is_empty() {
        return Ok(());
    }
    for subject in binding.entry("subjects").make_list() {
        if subject.at("name").text() == "default" {
            place::put(subject, "namespace", &namespace.into())?;
        }
    }
    Ok(())
}

/// Appends a content hash to the name of each resource that needs one.
pub fn add_hashes(resources: &mut Resources) {
    for resource in resources.0.iter_mut().filter(|resource| resource.is_hashed) {
        let name = format!("{}-{}", resource.id().name, digest(resource));
        resource.remember();
        resource.rename(name);
    }
}

/// Hashes a ConfigMap or Secret. The name is not included, because upstream reads it from a path
/// that never exists. Models api/hasher.
fn digest(resource: &Resource) -> String {
    let kind = resource.id().gvk.kind;
    let is_secret = kind == "Secret";
    let field = |name: &str| match resource.value.at(name) {
        Value::Null => Value::from(""),
        value => value.clone(),
    };
    let mut content = Value::map([("data", field("data")), ("name", "".into())]);
    *content.entry("kind") = kind.into();
    if is_secret {
        *content.entry("type") = field("type");
    }
    let more = if is_secret { "stringData" } else { "binaryData" };
    if let more_data @ Value::Map(_) = resource.value.at(more) {
        *content.entry(more) = more_data.clone();
    }
    hash::digest(&content)
}

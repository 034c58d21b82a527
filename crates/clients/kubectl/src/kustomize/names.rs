//! The `namePrefix`, `nameSuffix` and `namespace` transformers, and the hash suffix of generated
//! objects.
//!
//! Models kustomize/api/internal/builtins {Prefix,Suffix,Namespace,Hash}Transformer. Each records
//! an object's previous ID, so that name references to it can be updated.

use super::config::TransformerConfig;
use super::field_spec::{self, CreateKind};
use super::id::Gvk;
use super::resmap::ResMap;
use super::resource::{Resource, scalar};
use crate::create::hash;
use orrery_api::Value;

/// The groups and kinds that never get a prefix or suffix.
const SKIPPED_KINDS: [(&str, &str); 3] =
    [("", "CustomResourceDefinition"), ("apiregistration.k8s.io", "APIService"), ("", "Namespace")];

/// The end of a name that is extended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum AffixKind {
    Prefix,
    Suffix,
}

/// Adds a prefix or suffix to the names of all resources.
pub(super) fn affix(
    resources: &mut ResMap,
    config: &TransformerConfig,
    affix_kind: AffixKind,
    affix: &str,
) -> Result<(), String> {
    let section = if affix_kind == AffixKind::Prefix { "namePrefix" } else { "nameSuffix" };
    for resource in &mut resources.0 {
        let gvk = resource.original().gvk;
        let is_skipped = |(group, kind): &(&str, &str)| {
            let selector = Gvk { group: (*group).into(), kind: (*kind).into(), ..Gvk::default() };
            gvk.is_selected_by(&selector)
        };
        if SKIPPED_KINDS.iter().any(is_skipped) {
            continue;
        }
        for spec in config.section(section).iter().filter(|spec| gvk.is_selected_by(&spec.gvk)) {
            if spec.path == "metadata/name" {
                resource.affixes[affix_kind as usize].push(affix.into());
                resource.store_previous_id();
            }
            spec.visit(&mut resource.value, CreateKind::Scalar, &mut |name| {
                let old = scalar(name);
                let new = if affix_kind == AffixKind::Prefix {
                    [affix, old.as_str()]
                } else {
                    [old.as_str(), affix]
                };
                field_spec::set_scalar(name, new.concat().into())
            })?;
        }
    }
    Ok(())
}

/// Moves all resources to the namespace `name`, unless it is empty. `options` are those of a
/// NamespaceTransformer.
pub(super) fn namespace(
    resources: &mut ResMap,
    config: &TransformerConfig,
    name: &str,
    options: &Value,
) -> Result<(), String> {
    if name.is_empty() {
        return Ok(());
    }
    for at in 0..resources.0.len() {
        let resource = &mut resources.0[at];
        resource.store_previous_id();
        let id = resource.id();
        if !id.is_cluster_scoped && !is_kept(&id.namespace, options) {
            *resource.value.entry_path(&["metadata", "namespace"]) = name.into();
        }
        if matches!(id.gvk.kind.as_str(), "RoleBinding" | "ClusterRoleBinding") {
            set_subject_namespaces(&mut resource.value, name, options)?;
        }
        let is_core = resource.value.at("apiVersion").text() == "v1";
        for spec in config.section("namespace") {
            let skip = match spec.path.as_str() {
                "metadata/namespace" => true,
                "metadata/name" => !is_core,
                "subjects/namespace" => spec.gvk.kind.ends_with("RoleBinding"),
                _ => false,
            };
            if !skip {
                let change = &mut |field: &mut Value| match field {
                    Value::Map(_) | Value::List(_) => Err(format!(
                        "namespace field specs must target scalar nodes: {}",
                        field_spec::wrong_kind("ScalarNode", field)
                    )),
                    _ if is_kept(field.text(), options) => Ok(()),
                    _ => field_spec::set_scalar(field, name.into()),
                };
                spec.visit(&mut resource.value, CreateKind::Scalar, change)?;
            }
        }
        let id = resource.id();
        let is_same = |at: &usize| resources.0[*at].id().is_same(&id);
        let found: Vec<usize> = (0..resources.0.len()).filter(is_same).collect();
        if found.len() > 1 {
            let found = resources.format_json(&found);
            return Err(format!("namespace transformation produces ID conflict: {found}"));
        }
    }
    Ok(())
}

fn is_kept(namespace: &str, options: &Value) -> bool {
    !namespace.is_empty() && options.at("unsetOnly").as_bool() == Some(true)
}

/// Sets the namespace of a binding's subjects: by default, of those that are named `default`.
fn set_subject_namespaces(
    binding: &mut Value,
    namespace: &str,
    options: &Value,
) -> Result<(), String> {
    if binding.at("subjects").items().is_empty() {
        return Ok(());
    }
    for subject in binding.entry("subjects").make_list() {
        let is_selected = match options.at("setRoleBindingSubjects").text() {
            "" | "defaultOnly" => subject.at("name").text() == "default",
            "allServiceAccounts" => subject.at("kind").text() == "ServiceAccount",
            "none" => false,
            other => return Err(format!("invalid value {other:?} for setRoleBindingSubjects")),
        };
        if is_selected && !is_kept(subject.at("namespace").text(), options) {
            field_spec::set_entry(subject, "namespace", &namespace.into())?;
        }
    }
    Ok(())
}

/// Appends a content hash to the name of each resource that needs one.
pub(super) fn add_hashes(resources: &mut ResMap) {
    for resource in resources.0.iter_mut().filter(|resource| resource.needs_hash_suffix) {
        let name = format!("{}-{}", resource.id().name, digest(resource));
        resource.store_previous_id();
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
    let extra_field = if is_secret { "stringData" } else { "binaryData" };
    if let extra_data @ Value::Map(_) = resource.value.at(extra_field) {
        *content.entry(extra_field) = extra_data.clone();
    }
    hash::digest(&content)
}

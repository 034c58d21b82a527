//! Rendered manifests: split into documents, separated from hooks, and sorted by kind.
//!
//! Models helm/pkg/release/v1/util.

use crate::values;
use orrery_api::Value;
use orrery_sim::{SharedSort, VecMap};

const INSTALL_ORDER: &str = "PriorityClass Namespace NetworkPolicy ResourceQuota LimitRange \
    PodSecurityPolicy PodDisruptionBudget ServiceAccount Secret SecretList ConfigMap StorageClass \
    PersistentVolume PersistentVolumeClaim CustomResourceDefinition ClusterRole ClusterRoleList \
    ClusterRoleBinding ClusterRoleBindingList Role RoleList RoleBinding RoleBindingList Service \
    DaemonSet Pod ReplicationController ReplicaSet Deployment HorizontalPodAutoscaler StatefulSet \
    Job CronJob IngressClass Ingress APIService MutatingWebhookConfiguration \
    ValidatingWebhookConfiguration";
const EVENTS: &str = "pre-install post-install pre-delete post-delete pre-upgrade post-upgrade \
    pre-rollback post-rollback test";

/// One YAML document of a rendered template.
#[derive(Clone, Debug)]
pub(crate) struct Manifest {
    pub path: String,
    pub text: String,
    pub value: Value,
}

/// Formats a document with its source, as a release stores it.
pub(crate) fn with_source(path: &str, text: &str) -> String {
    format!("---\n# Source: {path}\n{text}\n")
}

/// Formats the hooks of a release.
pub(crate) fn hooks_text(hooks: &[Value]) -> String {
    hooks.iter().map(|it| with_source(it.at("path").text(), it.at("manifest").text())).collect()
}

/// Splits a text at the lines that start with `---`. Models SplitManifests.
pub(crate) fn split(text: &str) -> Vec<&str> {
    let mut all = Vec::new();
    let mut rest = text.trim_start();
    rest = rest.strip_prefix("---").unwrap_or(rest).trim_start();
    while let Some((document, after)) = rest.split_once("\n---") {
        all.push(document.trim_end());
        rest = after.trim_start();
    }
    all.push(rest);
    all.retain(|document| !document.is_empty());
    all
}

/// Parses a document, which must be a map or empty.
pub(crate) fn parse(text: &str, go_type: &str) -> Result<Value, String> {
    match values::parse_yaml(text)? {
        value @ (Value::Null | Value::Map(_)) => Ok(value),
        other => Err(values::unmarshal_error(&other, go_type)),
    }
}

/// Returns where a kind comes in an installation. Unknown kinds come last.
pub(crate) fn rank(kind: &str) -> (usize, &str) {
    (INSTALL_ORDER.split_whitespace().position(|it| it == kind).unwrap_or(usize::MAX), kind)
}

/// Returns the manifests in the order of installation, and the hooks as a release stores them.
pub(crate) fn sort(files: &VecMap<String, String>) -> Result<(Vec<Manifest>, Vec<Value>), String> {
    let mut all = Vec::new();
    for (path, text) in files {
        for text in split(text) {
            let value = parse(text, "util.SimpleHead");
            let value = value.map_err(|error| format!("YAML parse error on {path}: {error}"))?;
            all.push(Manifest { path: path.clone(), text: text.into(), value });
        }
    }
    all.shared_sort_by(|a, b| {
        rank(a.value.at("kind").text()).cmp(&rank(b.value.at("kind").text()))
    });
    let is_hook =
        |it: &Manifest| !it.value.at_path(&["metadata", "annotations", "helm.sh/hook"]).is_null();
    let hooks = all.iter().filter(|it| is_hook(it)).filter_map(hook).collect();
    all.retain(|it| !is_hook(it));
    Ok((all, hooks))
}

/// Describes a hook; `None` if it names an unknown event.
fn hook(manifest: &Manifest) -> Option<Value> {
    let metadata = manifest.value.at("metadata");
    let annotation = |name: &str| metadata.at("annotations").at(name);
    let words = |name| -> Value {
        let all = annotation(name).as_str().into_iter().flat_map(|text| text.split(','));
        all.map(|it| it.trim().to_lowercase().replace("test-success", "test").into()).collect()
    };
    let events = words("helm.sh/hook");
    let is_known = |event: &Value| EVENTS.split_whitespace().any(|it| it == event.text());
    let weight = annotation("helm.sh/hook-weight");
    let mut hook = Value::map([
        ("name", metadata.at("name").clone()),
        ("kind", manifest.value.at("kind").clone()),
        ("path", manifest.path.as_str().into()),
        ("manifest", manifest.text.as_str().into()),
        ("events", events.clone()),
        ("last_run", Value::map([("phase", "".into())])),
        ("weight", weight.as_int().or(weight.text().parse().ok()).unwrap_or(0).into()),
        ("delete_policies", words("helm.sh/hook-delete-policy")),
        ("output_log_policies", words("helm.sh/hook-output-log-policy")),
    ]);
    hook.make_map().retain(|_, value| !value.is_empty());
    events.items().iter().all(is_known).then_some(hook)
}

/// Returns whether a hook's list `field` has `word`.
pub(crate) fn has(hook: &Value, field: &str, word: &str) -> bool {
    hook.at(field).items().iter().any(|it| it.text() == word)
}

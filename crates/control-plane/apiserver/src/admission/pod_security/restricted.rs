//! The restricted Pod Security Standard, which enforces pod hardening.
//!
//! Models pod-security-admission/policy: the restricted checks, ordered by name.

use super::baseline::{added_capabilities, proc_mount, unconfined};
use super::{
    LevelVersion, Violation, bad_containers, pluralized, quoted, security_context, setters,
};
use orrery_api::Value;
use orrery_sim::SharedSort;

/// The allowed volume types, which expose nothing of the host.
const VOLUMES: [&str; 9] = [
    "configMap",
    "csi",
    "downwardAPI",
    "emptyDir",
    "ephemeral",
    "image",
    "persistentVolumeClaim",
    "projected",
    "secret",
];

/// Returns the restricted violations of a pod spec.
pub(super) fn violations(spec: &Value, level: &LevelVersion) -> Vec<Violation> {
    let is_windows = spec.at_path(&["os", "name"]).text() == "windows" && level.is_at_least(25);
    let has_user_namespace = level.exempts_user_namespace(spec);
    let mut found = Vec::new();
    let mut add = |reason, detail: Option<String>| {
        found.extend(detail.map(|detail| Violation { reason, detail }));
    };
    if !is_windows && level.is_at_least(8) {
        add("allowPrivilegeEscalation != false", escalation(spec));
    }
    if !is_windows && level.is_at_least(22) {
        add("unrestricted capabilities", capabilities(spec));
    }
    if level.is_at_least(35) {
        add("procMount", proc_mount(spec));
    }
    add("restricted volume types", volumes(spec));
    if !has_user_namespace {
        add("runAsNonRoot != true", non_root(spec));
    }
    if !has_user_namespace && level.is_at_least(23) {
        let is_root = |item: &Value| security_context(item, &["runAsUser"]).as_int() == Some(0);
        let offenders = setters(is_root(spec), &bad_containers(spec, is_root));
        add(
            "runAsUser=0",
            offenders.map(|offenders| format!("{offenders} must not set runAsUser=0")),
        );
    }
    if !is_windows && level.is_at_least(19) {
        add("seccompProfile", unconfined(spec).or_else(|| missing_seccomp(spec)));
    }
    found
}

fn escalation(spec: &Value) -> Option<String> {
    let allows_escalation =
        |c: &Value| security_context(c, &["allowPrivilegeEscalation"]).as_bool() != Some(false);
    setters(false, &bad_containers(spec, allows_escalation)).map(|offenders| {
        format!("{offenders} must set securityContext.allowPrivilegeEscalation=false")
    })
}

fn capabilities(spec: &Value) -> Option<String> {
    let lacks_drop_all = |container: &Value| {
        let dropped = security_context(container, &["capabilities", "drop"]).items();
        !dropped.iter().any(|capability| capability.text() == "ALL")
    };
    let drop_error = setters(false, &bad_containers(spec, lacks_drop_all)).map(|offenders| {
        format!("{offenders} must set securityContext.capabilities.drop=[\"ALL\"]")
    });
    let add = added_capabilities(spec, &["NET_BIND_SERVICE"]);
    let both: Vec<String> = drop_error.into_iter().chain(add).collect();
    (!both.is_empty()).then(|| both.join("; "))
}

fn volumes(spec: &Value) -> Option<String> {
    let kind = |volume: &Value| -> String {
        let fields = volume.as_map().into_iter().flat_map(|fields| fields.iter());
        let mut kinds = fields.map(|(key, _)| key.to_string()).filter(|key| key != "name");
        kinds.next().unwrap_or_else(|| "unknown".to_owned())
    };
    let bad = spec.at("volumes").items().iter();
    let bad: Vec<&Value> = bad.filter(|volume| !VOLUMES.contains(&kind(volume).as_str())).collect();
    let names: Vec<String> = bad.iter().map(|v| v.at("name").text().to_owned()).collect();
    let mut kinds: Vec<String> = bad.iter().map(|volume| kind(volume)).collect();
    kinds.shared_sort();
    kinds.dedup();
    (!names.is_empty()).then(|| {
        let verb = if names.len() == 1 { "uses" } else { "use" };
        let noun = if kinds.len() == 1 { "type" } else { "types" };
        let volumes = pluralized("volume", "volumes", &names);
        format!("{volumes} {verb} restricted volume {noun} {}", quoted(&kinds))
    })
}

fn non_root(spec: &Value) -> Option<String> {
    let run_as_non_root = |item: &Value| security_context(item, &["runAsNonRoot"]).as_bool();
    let is_false = |item: &Value| run_as_non_root(item) == Some(false);
    if let Some(offenders) = setters(is_false(spec), &bad_containers(spec, is_false)) {
        return Some(format!("{offenders} must not set securityContext.runAsNonRoot=false"));
    }
    if run_as_non_root(spec) == Some(true) {
        return None;
    }
    let unset = bad_containers(spec, |container| run_as_non_root(container).is_none());
    (!unset.is_empty()).then(|| {
        let containers = pluralized("container", "containers", &unset);
        format!("pod or {containers} must set securityContext.runAsNonRoot=true")
    })
}

/// Describes the containers that have no seccomp profile, neither their own nor the pod's.
fn missing_seccomp(spec: &Value) -> Option<String> {
    let is_unset =
        |item: &Value| security_context(item, &["seccompProfile", "type"]).text().is_empty();
    if !is_unset(spec) {
        return None;
    }
    let unset = bad_containers(spec, is_unset);
    (!unset.is_empty()).then(|| {
        let containers = pluralized("container", "containers", &unset);
        format!(
            "pod or {containers} must set securityContext.seccompProfile.type to \
             \"RuntimeDefault\" or \"Localhost\""
        )
    })
}

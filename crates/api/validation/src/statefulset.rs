//! Validation of StatefulSets. Models pkg/apis/apps/validation/validation.go ValidateStatefulSet.

use super::common::{at_most_100_percent, int_or_percent, int_or_percent_value, one_of};
use super::errors::Json;
use super::meta::not_negative;
use super::{
    Errors, Field, Rules, go, meta, persistentvolume, pod, replicaset, selector, semantically_equal,
};
use orrery_api::formats as text;
use orrery_api::{Fields, Value};

pub(super) const RULES: Rules = Rules { create, update, status };

fn create(set: &Field, errors: &mut Errors) {
    // The name must be a DNS label, since pod names and hostnames derive from it.
    meta::create(&set.at("metadata"), true, text::name_is_label, errors);
    spec(&set.at("spec"), SpecOptions { is_create: true, check_pod_spec: true }, errors);
}

/// Options that select which parts of a spec are validated.
#[derive(Clone, Copy)]
struct SpecOptions {
    /// Whether to validate the immutable `volumeClaimTemplates` and `serviceName`.
    is_create: bool,
    /// Whether to validate the template's pod spec as well as its metadata.
    check_pod_spec: bool,
}

/// Spec fields that an update may change.
const MUTABLE_FIELDS: [&str; 7] = [
    "replicas",
    "ordinals",
    "template",
    "updateStrategy",
    "revisionHistoryLimit",
    "persistentVolumeClaimRetentionPolicy",
    "minReadySeconds",
];

/// Models ValidateStatefulSetUpdate.
fn update(set: &Field, old: &Field, errors: &mut Errors) {
    let mut old_errors = Errors::default();
    spec(&old.at("spec"), SpecOptions { is_create: false, check_pod_spec: true }, &mut old_errors);
    // A StatefulSet that was already invalid must remain scalable and deletable.
    spec(
        &set.at("spec"),
        SpecOptions { is_create: false, check_pod_spec: old_errors.is_empty() },
        errors,
    );
    meta::update(&set.at("metadata"), &old.at("metadata"), errors);
    let immutable = |spec: &Value| {
        let fields = spec.as_map().into_iter().flat_map(Fields::iter);
        let immutable = fields.filter(|(name, _)| !MUTABLE_FIELDS.contains(&name.as_str()));
        Value::from(
            immutable.map(|(name, value)| (name.clone(), value.clone())).collect::<Fields>(),
        )
    };
    let spec = set.at("spec");
    if !semantically_equal(&immutable(spec.value), &immutable(old.value.at("spec"))) {
        let detail = "updates to statefulset spec for fields other than 'replicas', 'ordinals', \
                      'template', 'updateStrategy', 'revisionHistoryLimit', \
                      'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden";
        errors.forbidden(&spec, detail);
    }
}

/// Models ValidateStatefulSetStatusUpdate.
fn status(set: &Field, old: &Field, errors: &mut Errors) {
    let status = set.at("status");
    const COUNTS: [&str; 7] = [
        "replicas",
        "readyReplicas",
        "currentReplicas",
        "updatedReplicas",
        "availableReplicas",
        "observedGeneration",
        "collisionCount",
    ];
    COUNTS.iter().for_each(|name| not_negative(&status.at(name), errors));
    let count = |name| status.at(name).int().unwrap_or(0);
    for name in ["readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas"] {
        if count(name) > count("replicas") {
            let field = status.at(name);
            errors.invalid(&field, count(name), "cannot be greater than status.replicas");
        }
    }
    meta::update(&set.at("metadata"), &old.at("metadata"), errors);
}

/// Models ValidateStatefulSetSpec.
fn spec(spec: &Field, options: SpecOptions, errors: &mut Errors) {
    let policy = spec.at("podManagementPolicy");
    match policy.text() {
        "OrderedReady" | "Parallel" => {}
        "" => errors.required(&policy, ""),
        other => errors.invalid(&policy, other, "must be 'OrderedReady' or 'Parallel'"),
    }
    strategy(&spec.at("updateStrategy"), errors);
    let retention = spec.at("persistentVolumeClaimRetentionPolicy");
    for name in ["whenDeleted", "whenScaled"] {
        one_of(&retention.at(name), &["Retain", "Delete"], errors);
    }
    if options.is_create {
        for claim in spec.at("volumeClaimTemplates").items() {
            persistentvolume::claim_spec(&claim.at("spec"), errors);
        }
    }
    not_negative(&spec.at("replicas"), errors);
    not_negative(&spec.at("minReadySeconds"), errors);
    not_negative(&spec.at("ordinals").at("start"), errors);
    let service = spec.at("serviceName");
    if options.is_create && !service.is_empty() {
        errors.each(&service, text::dns1123_label(service.text()));
    }
    let selector = spec.at("selector");
    let template = spec.at("template");
    if !selector.is_set() {
        errors.required(&selector, "");
    }
    let before = errors.len();
    selector::label_selector(&selector, errors);
    let is_selector_valid = errors.len() == before;
    selector::not_empty(&selector, "empty selector is invalid for statefulset", errors);
    if is_selector_valid {
        selector::matches_template(&selector, &template, errors);
        if options.check_pod_spec {
            pod::template(&spec.called("template", &effective_template(spec)), errors);
        } else {
            pod::template_metadata(&template, errors);
        }
    } else {
        errors.invalid(&selector, selector::to_json(&selector), "");
    }
    replicaset::long_running_pod_spec(&template.at("spec"), "StatefulSet", errors);
}

/// Returns the template as the controller will use it: with a volume for each claim template, and
/// without `hostname` and `subdomain`, which the controller sets.
fn effective_template(spec: &Field) -> Value {
    let mut template = spec.value.at("template").clone();
    let claims = spec.value.at("volumeClaimTemplates").items();
    let pod = template.entry("spec").make_map();
    pod.remove("subdomain");
    pod.remove("hostname");
    if !claims.is_empty() {
        let name_of = |claim: &Value| claim.at_path(&["metadata", "name"]).clone();
        let volume_for = |claim: &Value| {
            let source = Value::map([("claimName", name_of(claim))]);
            Value::map([("name", name_of(claim)), ("persistentVolumeClaim", source)])
        };
        let volumes = pod.entry("volumes").make_list();
        volumes.retain(|volume| claims.iter().all(|claim| name_of(claim) != *volume.at("name")));
        let is_first = |at: usize| !claims[..at].iter().any(|c| name_of(c) == name_of(&claims[at]));
        let claim_volumes =
            (0..claims.len()).filter(|at| is_first(*at)).map(|at| volume_for(&claims[at]));
        volumes.splice(0..0, claim_volumes);
    }
    template
}

fn strategy(strategy: &Field, errors: &mut Errors) {
    let rolling = strategy.at("rollingUpdate");
    match strategy.at("type").text() {
        "" => errors.required(strategy, ""),
        "OnDelete" if rolling.is_set() => {
            let bad_value = Json(go::compact(&go::ROLLING_STATEFUL_SET, rolling.value));
            errors.invalid(&rolling, bad_value, "only allowed for updateStrategy 'RollingUpdate'");
        }
        "OnDelete" => {}
        "RollingUpdate" => {
            not_negative(&rolling.at("partition"), errors);
            let unavailable = rolling.at("maxUnavailable");
            if unavailable.is_set() {
                int_or_percent(&unavailable, errors);
                if int_or_percent_value(unavailable.value) == 0 {
                    errors.invalid(&unavailable, &unavailable, "cannot be 0");
                }
                at_most_100_percent(&unavailable, errors);
            }
        }
        _ => {
            let bad_value = Json(go::compact(&go::STATEFUL_SET_STRATEGY, strategy.value));
            errors.invalid(strategy, bad_value, "must be 'RollingUpdate' or 'OnDelete'");
        }
    }
}

//! Pod validation, including the pod spec of templates.
//!
//! Models pkg/apis/core/validation/validation.go ValidatePodCreate, ValidatePodSpec and their
//! callees, with one submodule per topic.

mod affinity;
mod container;
mod containers;
mod env;
mod probe;
mod resize;
mod resources;
mod scheduling;
mod security;
mod spec;
mod status;
mod storage;
mod update;
mod volume;
mod volume_source;
mod windows;

pub(crate) use affinity::node_selector;
pub(crate) use container::protocol;
pub(crate) use probe::port_number_or_name;
pub(crate) use resize::resize;
pub(crate) use resources::overhead;
pub(crate) use scheduling::{taint_effect, tolerations};
pub(crate) use security::app_armor as app_armor_profile;
pub(crate) use update::ephemeral as ephemeral_update;
pub(crate) use volume::descending_path;
pub(crate) use volume_source::check as volume_source;

use super::{Errors, Field, Rules, meta, profiles};
use orrery_api::Value;
use orrery_api::formats as text;
use orrery_sim::{SharedSort, VecMap};

pub(super) const RULES: Rules = Rules { create, update: update::update, status: status::update };

/// The container lists of a pod spec, in the order in which upstream visits them.
pub(crate) const CONTAINER_LISTS: [&str; 3] =
    ["initContainers", "containers", "ephemeralContainers"];

/// Pod-level settings that container validation depends on.
struct PodContext<'a> {
    /// The volumes that passed validation, by name.
    volumes: VecMap<&'a str, &'a Value>,
    /// The names of the pod's resource claims, sorted.
    claims: Vec<&'a str>,
    /// The termination grace period in seconds, if set.
    grace_period: Option<i64>,
    /// True if the pod runs in the host's user namespace.
    host_users: bool,
    /// The pod-level restart policy.
    restart_policy: &'a str,
}

impl PodContext<'_> {
    fn volume(&self, name: &str) -> Option<&Value> {
        self.volumes.get(name).copied()
    }
}

/// Validates a new pod. Models ValidatePodCreate.
fn create(pod: &Field, errors: &mut Errors) {
    metadata_and_spec(pod, errors);
    let spec = pod.at("spec");
    if !spec.at("ephemeralContainers").is_empty() {
        errors.forbidden(&spec.at("ephemeralContainers"), "cannot be set on create");
    }
    if !spec.at("nodeName").is_empty() && !spec.at("schedulingGates").is_empty() {
        let detail = "cannot be set until all schedulingGates have been cleared";
        errors.forbidden(&spec.at("nodeName"), detail);
    }
    profiles::validate_agreement(pod, errors);
}

/// Models validatePodMetadataAndSpec.
fn metadata_and_spec(pod: &Field, errors: &mut Errors) {
    let metadata = pod.at("metadata");
    let spec = pod.at("spec");
    meta::create(&metadata, true, text::name_is_subdomain, errors);
    annotations(&metadata.at("annotations"), &spec, errors);
    let name = metadata.at("name");
    pod_spec(&spec, Some(name.text()).filter(|name| !name.is_empty()), true, errors);
    if spec.at("serviceAccountName").is_empty() {
        forbid_token_projections(&spec, errors);
    }
    for list in ["containers", "initContainers"] {
        for container in spec.at(list).items() {
            image_whitespace(&container, errors);
        }
    }
}

/// Validates a pod template. Models ValidatePodTemplateSpec.
pub(crate) fn template(template: &Field, errors: &mut Errors) {
    template_metadata(template, errors);
    let spec = template.at("spec");
    pod_spec(&spec, None, false, errors);
    profiles::validate_agreement(template, errors);
    if !spec.at("ephemeralContainers").is_empty() {
        let detail = "ephemeral containers not allowed in pod template";
        errors.forbidden(&spec.at("ephemeralContainers"), detail);
    }
}

/// Validates the labels and annotations of a pod template.
pub(crate) fn template_metadata(template: &Field, errors: &mut Errors) {
    let metadata = template.value.at("metadata");
    let labels = template.called("labels", metadata.at("labels"));
    meta::labels(&labels, errors);
    let annotations = template.called("annotations", metadata.at("annotations"));
    meta::annotations(&annotations, errors);
    self::annotations(&annotations, &template.at("spec"), errors);
}

/// Validates the spec of a pod or a template. Models ValidatePodSpec.
fn pod_spec(spec: &Field, pod_name: Option<&str>, is_pod: bool, errors: &mut Errors) {
    let grace = spec.at("terminationGracePeriodSeconds");
    if !grace.is_set() {
        errors.required(&grace, "");
    }
    let volumes = spec.at("volumes");
    let claims = spec.at("resourceClaims");
    let mut context = PodContext {
        volumes: volume::validate(&volumes, pod_name, errors),
        claims: claims.value.items().iter().map(|claim| claim.at("name").text()).collect(),
        grace_period: grace.int(),
        host_users: spec.at("hostUsers").value.as_bool() != Some(false),
        restart_policy: spec.at("restartPolicy").text(),
    };
    context.claims.retain(|name| !name.is_empty());
    context.claims.shared_sort();
    spec::resource_claims(&claims, errors);
    containers::regular(spec, &context, errors);
    containers::init(spec, &context, errors);
    containers::ephemeral(spec, &context, errors);
    resources::pod_level(spec, &context, errors);
    spec::host_network_ports(spec, is_pod, errors);
    spec::policies(spec, errors);
    meta::labels(&spec.at("nodeSelector"), errors);
    security::pod_context(&spec.at("securityContext"), spec, errors);
    affinity::validate(&spec.at("affinity"), errors);
    spec::dns_config(spec, errors);
    for gate in spec.at("readinessGates").items() {
        let kind = gate.at("conditionType");
        errors.each(&kind, text::qualified_name(kind.text()));
    }
    scheduling::gates(&spec.at("schedulingGates"), errors);
    scheduling::topology_spread(&spec.at("topologySpreadConstraints"), errors);
    windows::host_processes(spec, errors);
    spec::host_users(spec, &context, errors);
    spec::remaining_fields(spec, errors);
    windows::operating_system(spec, errors);
    env::file_volumes(spec, errors);
}

/// Requires a DNS-1123 label. Models ValidateDNS1123Label.
fn dns_label(field: &Field, errors: &mut Errors) {
    errors.each(field, text::dns1123_label(field.text()));
}

/// Validates the mirror pod, deletion cost and profile annotations. Models
/// ValidatePodSpecificAnnotations.
fn annotations(annotations: &Field, spec: &Field, errors: &mut Errors) {
    if annotations.is_empty() {
        return;
    }
    let mirror = annotations.key("kubernetes.io/config.mirror");
    if mirror.is_set() && spec.at("nodeName").is_empty() {
        let detail = "must set spec.nodeName if mirror pod annotation is set";
        errors.invalid(&mirror, mirror.text(), detail);
    }
    let cost = annotations.key("controller.kubernetes.io/pod-deletion-cost");
    if cost.is_set() && !is_deletion_cost(cost.text()) {
        errors.invalid(&cost, cost.text(), "must be a 32bit integer");
    }
    profiles::validate_values(annotations, spec, errors);
}

/// Models helper.GetDeletionCostFromPodAnnotations.
fn is_deletion_cost(text: &str) -> bool {
    let is_canonical = !text.starts_with('+') && (text == "0" || !text.starts_with('0'));
    is_canonical && text.parse::<i32>().is_ok()
}

/// Forbids projected service account tokens, for a pod without a service account.
fn forbid_token_projections(spec: &Field, errors: &mut Errors) {
    for volume in spec.at("volumes").items() {
        let projected = volume.at("projected");
        for source in projected.at("sources").items() {
            let token = source.at("serviceAccountToken");
            if token.is_set() {
                let detail = "must not be specified when serviceAccountName is not set";
                errors.forbidden(&token, detail);
            }
        }
    }
}

/// Rejects whitespace around the image name. Models validateContainerOnlyForPod.
fn image_whitespace(container: &Field, errors: &mut Errors) {
    let image = container.at("image");
    if image.text().trim() != image.text() {
        let detail = "must not have leading or trailing whitespace";
        errors.invalid(&image, image.text(), detail);
    }
}

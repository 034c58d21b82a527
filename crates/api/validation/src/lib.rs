//! API validation, defaulting and warnings, with upstream's error messages.
//!
//! Models pkg/apis/*/validation and apimachinery's validation packages. Validators are plain
//! functions over [`Field`], a cursor that tracks its field path; errors are collected in
//! upstream's order. Objects must already be decoded (type-checked) and defaulted.
//!
//! Invariant: validators read only the object and, on update, the old object. Checks that depend on
//! other objects belong to admission or allocation.

mod admissionpolicy;
mod admissionregistration;
mod certificates;
mod common;
mod configmap;
mod cronjob;
mod customresourcedefinition;
mod daemonset;
pub mod defaults;
mod deployment;
mod embedded;
mod endpoints;
mod endpointslice;
mod errors;
mod event;
mod field;
mod flowcontrol;
mod go;
mod horizontalpodautoscaler;
mod ingress;
mod ip;
mod job;
mod lease;
mod limitrange;
mod meta;
mod misc;
mod namespace;
mod networkpolicy;
mod node;
mod persistentvolume;
mod pod;
mod poddisruptionbudget;
mod priorityclass;
pub mod profiles;
mod quantity;
mod rbac;
mod regexp;
mod released;
mod replicaset;
mod replicationcontroller;
mod resourcequota;
mod schema;
mod secret;
mod selector;
mod service;
mod servicecidr;
mod statefulset;
mod storage;
mod storageclass;
mod structural;
#[cfg(test)]
mod testkit;
pub mod warnings;
mod webhook;

pub use customresourcedefinition::{schemas, shown_rule};
pub use embedded::embedded;
pub use errors::{Errors, Json, Shown};
pub use event::{is_plain_valid_event, validate_strict_event};
pub use field::{Field, semantically_equal};
pub use orrery_api::formats::RESERVED_IN_CEL;
pub use orrery_api::formats::{
    config_map_key, dns1123_label, dns1123_subdomain, label_value, qualified_name,
};
pub use orrery_diff::unified as unified_diff;
pub use priorityclass::SYSTEM as SYSTEM_PRIORITY_CLASSES;

use orrery_api::{Cause, Resource, Value};

/// The validators of one kind.
struct Rules {
    /// Validator for a create request.
    create: fn(object: &Field, errors: &mut Errors),
    /// Validator for an update request.
    update: fn(object: &Field, old: &Field, errors: &mut Errors),
    /// Validator for an update of the `status` subresource.
    status: fn(object: &Field, old: &Field, errors: &mut Errors),
}

/// Returns the validators for `resource`. Kinds without their own get metadata validation only.
fn rules(resource: Resource) -> &'static Rules {
    match resource {
        Resource::APISERVICES => &misc::API_SERVICE_RULES,
        Resource::CERTIFICATESIGNINGREQUESTS => &certificates::RULES,
        Resource::CLUSTERROLEBINDINGS | Resource::ROLEBINDINGS => &rbac::BINDING_RULES,
        Resource::CLUSTERROLES | Resource::ROLES => &rbac::ROLE_RULES,
        Resource::CONFIGMAPS => &configmap::RULES,
        Resource::CONTROLLERREVISIONS => &misc::CONTROLLER_REVISION_RULES,
        Resource::CRONJOBS => &cronjob::RULES,
        Resource::CSIDRIVERS => &storage::DRIVER_RULES,
        Resource::CSINODES => &storage::NODE_RULES,
        Resource::CSISTORAGECAPACITIES => &storage::CAPACITY_RULES,
        Resource::CUSTOMRESOURCEDEFINITIONS => &customresourcedefinition::RULES,
        Resource::DAEMONSETS => &daemonset::RULES,
        Resource::DEPLOYMENTS => &deployment::RULES,
        Resource::ENDPOINTS => &endpoints::RULES,
        Resource::ENDPOINTSLICES => &endpointslice::RULES,
        Resource::EVENTS => &event::RULES,
        Resource::FLOWSCHEMAS => &flowcontrol::SCHEMA_RULES,
        Resource::HORIZONTALPODAUTOSCALERS => &horizontalpodautoscaler::RULES,
        Resource::INGRESSCLASSES => &ingress::CLASS_RULES,
        Resource::INGRESSES => &ingress::RULES,
        Resource::IPADDRESSES => &servicecidr::ADDRESS_RULES,
        Resource::JOBS => &job::RULES,
        Resource::LEASES => &lease::RULES,
        Resource::LIMITRANGES => &limitrange::RULES,
        Resource::MUTATINGADMISSIONPOLICIES | Resource::VALIDATINGADMISSIONPOLICIES => {
            &admissionpolicy::RULES
        }
        Resource::MUTATINGADMISSIONPOLICYBINDINGS | Resource::VALIDATINGADMISSIONPOLICYBINDINGS => {
            &admissionpolicy::BINDING_RULES
        }
        Resource::MUTATINGWEBHOOKCONFIGURATIONS | Resource::VALIDATINGWEBHOOKCONFIGURATIONS => {
            &admissionregistration::WEBHOOK_RULES
        }
        Resource::NAMESPACES => &namespace::RULES,
        Resource::NETWORKPOLICIES => &networkpolicy::RULES,
        Resource::NODES => &node::RULES,
        Resource::PERSISTENTVOLUMECLAIMS => &persistentvolume::CLAIM_RULES,
        Resource::PERSISTENTVOLUMES => &persistentvolume::RULES,
        Resource::PODDISRUPTIONBUDGETS => &poddisruptionbudget::RULES,
        Resource::PODS => &pod::RULES,
        Resource::PODTEMPLATES => &misc::POD_TEMPLATE_RULES,
        Resource::PRIORITYLEVELCONFIGURATIONS => &flowcontrol::LEVEL_RULES,
        Resource::PRIORITYCLASSES => &priorityclass::RULES,
        Resource::REPLICASETS => &replicaset::RULES,
        Resource::REPLICATIONCONTROLLERS => &replicationcontroller::RULES,
        Resource::RESOURCEQUOTAS => &resourcequota::RULES,
        Resource::RUNTIMECLASSES => &misc::RUNTIME_CLASS_RULES,
        Resource::SECRETS => &secret::RULES,
        Resource::SERVICECIDRS => &servicecidr::RULES,
        Resource::SERVICES => &service::RULES,
        Resource::STATEFULSETS => &statefulset::RULES,
        Resource::STORAGECLASSES => &storageclass::RULES,
        Resource::VOLUMEATTACHMENTS => &storage::ATTACHMENT_RULES,
        Resource::VOLUMEATTRIBUTESCLASSES => &storageclass::ATTRIBUTES_RULES,
        _ => &misc::RULES,
    }
}

/// Returns an empty error list for `resource`. Only kinds that use pkg/apis/core's metadata
/// validation upstream require finalizer names to be standard or fully qualified.
fn new_errors(resource: Resource) -> Errors {
    const ANY_FINALIZER_RESOURCES: [Resource; 13] = [
        Resource::APISERVICES,
        Resource::CLUSTERROLEBINDINGS,
        Resource::CLUSTERROLES,
        Resource::CUSTOMRESOURCEDEFINITIONS,
        Resource::LEASES,
        Resource::MUTATINGADMISSIONPOLICIES,
        Resource::MUTATINGADMISSIONPOLICYBINDINGS,
        Resource::MUTATINGWEBHOOKCONFIGURATIONS,
        Resource::ROLEBINDINGS,
        Resource::ROLES,
        Resource::VALIDATINGADMISSIONPOLICIES,
        Resource::VALIDATINGADMISSIONPOLICYBINDINGS,
        Resource::VALIDATINGWEBHOOKCONFIGURATIONS,
    ];
    let mut errors = Errors::default();
    errors.any_finalizer = resource.is_custom() || ANY_FINALIZER_RESOURCES.contains(&resource);
    errors
}

/// Validates an object on create; an empty result means it is valid. The name must already be
/// generated and the namespace set.
pub fn validate_create(resource: Resource, object: &Value) -> Vec<Cause> {
    let mut errors = new_errors(resource);
    (rules(resource).create)(&Field::root(object), &mut errors);
    errors.into_causes()
}

/// Validates an update from `old` to `object`.
pub fn validate_update(resource: Resource, object: &Value, old: &Value) -> Vec<Cause> {
    let mut errors = new_errors(resource);
    (rules(resource).update)(&Field::root(object), &Field::root(old), &mut errors);
    errors.into_causes()
}

/// Validates an update of the `ephemeralcontainers` subresource; `old` is the stored pod.
pub fn validate_ephemeral_update(pod: &Value, old: &Value) -> Vec<Cause> {
    let mut errors = Errors::default();
    pod::ephemeral_update(&Field::root(pod), &Field::root(old), &mut errors);
    errors.into_causes()
}

/// Validates an update of the `resize` subresource; `old` is the stored pod.
pub fn validate_resize_update(pod: &Value, old: &Value) -> Vec<Cause> {
    let mut errors = Errors::default();
    pod::resize(&Field::root(pod), &Field::root(old), &mut errors);
    errors.into_causes()
}

/// Validates the Scale of a built-in workload. Models ValidateScale.
pub fn validate_scale(scale: &Value) -> Vec<Cause> {
    let mut errors = Errors::default();
    let scale = Field::root(scale);
    meta::create(&scale.at("metadata"), true, orrery_api::formats::name_is_subdomain, &mut errors);
    meta::not_negative(&scale.at("spec").at("replicas"), &mut errors);
    errors.into_causes()
}

/// Validates an update of the `status` subresource.
pub fn validate_status_update(resource: Resource, object: &Value, old: &Value) -> Vec<Cause> {
    let mut errors = new_errors(resource);
    (rules(resource).status)(&Field::root(object), &Field::root(old), &mut errors);
    errors.into_causes()
}

#[cfg(test)]
mod tests;

//! What the API refuses, in Kubernetes' words.
//!
//! Models pkg/apis/*/validation and apimachinery's validation packages. Rules are plain functions
//! over [`Field`], a cursor that knows its path; complaints are collected in upstream's order.
//! Objects come here decoded and defaulted: types have been checked, and what the API fills in is
//! filled in.
//!
//! Invariant: rules look at nothing but the object (and, for an update, the one it replaces): what
//! depends on others is admission's or allocation's work.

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
mod namespace;
mod networkpolicy;
mod node;
mod pattern;
mod persistentvolume;
mod plain;
mod pod;
mod poddisruptionbudget;
mod priorityclass;
mod quantity;
mod rbac;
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
pub use field::{Field, semantically_equal};
pub use orrery_api::diff::unified as unified_diff;
pub use orrery_api::formats::RESERVED_IN_CEL;
pub use orrery_api::formats::{
    config_map_key, dns1123_label, dns1123_subdomain, label_value, qualified_name,
};
pub use priorityclass::SYSTEM as SYSTEM_PRIORITY_CLASSES;

use orrery_api::{Cause, Resource, Value};

/// The rules of a kind.
struct Rules {
    /// For an object to be created.
    create: fn(object: &Field, errors: &mut Errors),
    /// For an object that is to replace another.
    update: fn(object: &Field, old: &Field, errors: &mut Errors),
    /// For an object whose status is to replace another's.
    status: fn(object: &Field, old: &Field, errors: &mut Errors),
}

/// The rules of `resource`; kinds that have none of their own obey those of metadata.
fn rules(resource: Resource) -> &'static Rules {
    match resource {
        Resource::APISERVICES => &plain::API_RULES,
        Resource::CERTIFICATESIGNINGREQUESTS => &certificates::RULES,
        Resource::CLUSTERROLEBINDINGS | Resource::ROLEBINDINGS => &rbac::BINDING_RULES,
        Resource::CLUSTERROLES | Resource::ROLES => &rbac::ROLE_RULES,
        Resource::CONFIGMAPS => &configmap::RULES,
        Resource::CONTROLLERREVISIONS => &plain::REVISION_RULES,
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
        Resource::PODTEMPLATES => &plain::POD_TEMPLATE_RULES,
        Resource::PRIORITYLEVELCONFIGURATIONS => &flowcontrol::LEVEL_RULES,
        Resource::PRIORITYCLASSES => &priorityclass::RULES,
        Resource::REPLICASETS => &replicaset::RULES,
        Resource::REPLICATIONCONTROLLERS => &replicationcontroller::RULES,
        Resource::RESOURCEQUOTAS => &resourcequota::RULES,
        Resource::RUNTIMECLASSES => &plain::RUNTIME_CLASS_RULES,
        Resource::SECRETS => &secret::RULES,
        Resource::SERVICECIDRS => &servicecidr::RULES,
        Resource::SERVICES => &service::RULES,
        Resource::STATEFULSETS => &statefulset::RULES,
        Resource::STORAGECLASSES => &storageclass::RULES,
        Resource::VOLUMEATTACHMENTS => &storage::ATTACHMENT_RULES,
        Resource::VOLUMEATTRIBUTESCLASSES => &storageclass::ATTRIBUTES_RULES,
        _ => &plain::RULES,
    }
}

/// No complaints yet about an object of `resource`. Only those kinds are held to finalizers with a
/// path whose rules upstream keeps in pkg/apis/core, or takes from there.
fn complaints(resource: Resource) -> Errors {
    const OTHERS: [Resource; 13] = [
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
    errors.any_finalizer = resource.is_custom() || OTHERS.contains(&resource);
    errors
}

/// What is wrong with an object that is to be created; nothing when it may be. The name has been
/// generated by now, the namespace filled in.
pub fn validate_create(resource: Resource, object: &Value) -> Vec<Cause> {
    let mut errors = complaints(resource);
    (rules(resource).create)(&Field::root(object), &mut errors);
    errors.into_causes()
}

/// What is wrong with an object that is to replace `old`.
pub fn validate_update(resource: Resource, object: &Value, old: &Value) -> Vec<Cause> {
    let mut errors = complaints(resource);
    (rules(resource).update)(&Field::root(object), &Field::root(old), &mut errors);
    errors.into_causes()
}

/// What is wrong with a pod that is to get containers while it runs; `old` is as it runs.
pub fn validate_ephemeral_update(pod: &Value, old: &Value) -> Vec<Cause> {
    let mut errors = Errors::default();
    pod::ephemeral_update(&Field::root(pod), &Field::root(old), &mut errors);
    errors.into_causes()
}

/// What is wrong with a pod whose containers are to get other resources; `old` is as it runs.
pub fn validate_resize_update(pod: &Value, old: &Value) -> Vec<Cause> {
    let mut errors = Errors::default();
    pod::resize(&Field::root(pod), &Field::root(old), &mut errors);
    errors.into_causes()
}

/// What is wrong with an object whose status is to replace the status of `old`.
pub fn validate_status_update(resource: Resource, object: &Value, old: &Value) -> Vec<Cause> {
    let mut errors = complaints(resource);
    (rules(resource).status)(&Field::root(object), &Field::root(old), &mut errors);
    errors.into_causes()
}

#[cfg(test)]
mod tests;

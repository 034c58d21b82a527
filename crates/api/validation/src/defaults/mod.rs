//! API defaulting: fills in the fields that a client omits.
//!
//! Models pkg/apis/*/v1/defaults.go and the generated zz_generated.defaults.go, plus the few
//! conversions that copy one field to another. Defaulting is pure: values that depend on other
//! objects (IP addresses, service accounts, priorities) are set by admission and allocation.
//!
//! Invariant: defaulting is idempotent and does not change values the client set, except that
//! resource quantities are rounded up to milli precision.

mod admissionregistration;
mod customresourcedefinition;
mod daemonset;
mod deployment;
mod endpointslice;
mod flowcontrol;
mod horizontalpodautoscaler;
mod job;
mod limitrange;
mod namespace;
mod networking;
mod node;
mod persistentvolume;
mod pod;
mod pod_spec;
mod rbac;
mod replicaset;
mod replicationcontroller;
mod resource;
mod resourcequota;
mod secret;
mod service;
mod statefulset;
mod storage;
mod strategy;
mod volume;

pub(crate) use job::LABELS as JOB_LABELS;
pub use pod_spec::image_tag;
pub(crate) use service::is_externally_accessible;
pub(crate) use strategy::needs_health_check;
pub use strategy::{
    prepare_create, prepare_ephemeral_update, prepare_resize_update, prepare_status_update,
    prepare_update,
};

use orrery_api::{Quantity, Resource, Value};

/// Applies the defaults of `resource` to an object that has already been type-checked.
pub fn apply(resource: Resource, object: &mut Value) {
    let apply: fn(&mut Value) = match resource {
        Resource::APISERVICES => |api| within(api, "spec", admissionregistration::service_port),
        Resource::CLUSTERROLEBINDINGS | Resource::ROLEBINDINGS => rbac::apply,
        Resource::CRONJOBS => job::cron,
        Resource::CSIDRIVERS => storage::driver,
        Resource::CUSTOMRESOURCEDEFINITIONS => customresourcedefinition::apply,
        Resource::DAEMONSETS => daemonset::apply,
        Resource::DEPLOYMENTS => deployment::apply,
        Resource::ENDPOINTS => |endpoints| {
            each(endpoints, "subsets", |subset| {
                each(subset, "ports", |port| set_if_empty(port, "protocol", "TCP"));
            });
        },
        Resource::ENDPOINTSLICES => endpointslice::apply,
        Resource::FLOWSCHEMAS => flowcontrol::schema,
        Resource::HORIZONTALPODAUTOSCALERS => horizontalpodautoscaler::apply,
        Resource::INGRESSCLASSES => networking::ingress_class,
        Resource::JOBS => job::apply,
        Resource::LIMITRANGES => limitrange::apply,
        Resource::MUTATINGADMISSIONPOLICIES | Resource::VALIDATINGADMISSIONPOLICIES => {
            admissionregistration::policy
        }
        Resource::MUTATINGADMISSIONPOLICYBINDINGS | Resource::VALIDATINGADMISSIONPOLICYBINDINGS => {
            admissionregistration::binding
        }
        Resource::MUTATINGWEBHOOKCONFIGURATIONS | Resource::VALIDATINGWEBHOOKCONFIGURATIONS => {
            admissionregistration::webhooks
        }
        Resource::NAMESPACES => namespace::apply,
        Resource::NETWORKPOLICIES => networking::policy,
        Resource::NODES => node::apply,
        Resource::PERSISTENTVOLUMECLAIMS => persistentvolume::claim,
        Resource::PERSISTENTVOLUMES => persistentvolume::apply,
        Resource::PODS => pod::apply,
        Resource::PODTEMPLATES => |template| pod_spec::template(template.entry("template")),
        Resource::PRIORITYCLASSES => {
            |class| set_if_unset(class, "preemptionPolicy", "PreemptLowerPriority")
        }
        Resource::PRIORITYLEVELCONFIGURATIONS => flowcontrol::level,
        Resource::REPLICASETS => replicaset::apply,
        Resource::REPLICATIONCONTROLLERS => replicationcontroller::apply,
        Resource::RESOURCECLAIMS => resource::claim,
        Resource::RESOURCECLAIMTEMPLATES => resource::template,
        Resource::RESOURCEQUOTAS => resourcequota::apply,
        Resource::SECRETS => secret::apply,
        Resource::SERVICES => service::apply,
        Resource::STATEFULSETS => statefulset::apply,
        Resource::STORAGECLASSES => storage::class,
        // The remaining kinds have no defaults.
        _ => return,
    };
    apply(object);
}

/// Sets `key` to `default` if it is absent, like defaulting a Go pointer field.
fn set_if_unset(value: &mut Value, key: &'static str, default: impl Into<Value>) {
    if value.at(key).is_null() {
        *value.entry(key) = default.into();
    }
}

/// Sets `key` to `default` if it is absent or zero, like defaulting a Go non-pointer field.
fn set_if_empty(value: &mut Value, key: &'static str, default: impl Into<Value>) {
    if value.at(key).is_empty() {
        *value.entry(key) = default.into();
    }
}

/// Applies `change` to the value at `key`, if present.
fn within(value: &mut Value, key: &str, change: impl FnOnce(&mut Value)) {
    if !value.at(key).is_null() {
        change(value.entry(key));
    }
}

/// Applies `change` to each item of the list at `key`, if present.
fn each(value: &mut Value, key: &str, change: impl Fn(&mut Value)) {
    if !value.at(key).items().is_empty() {
        value.entry(key).make_list().iter_mut().for_each(change);
    }
}

/// Syncs a legacy `singular` field with the newer `list` field; if they disagree, the legacy field
/// wins. Each list item holds the value at `key`, or is the value if `key` is `None`. Models
/// pkg/apis/core/v1/conversion.go, whose internal type has only the list.
fn sync_singular_with_list(
    value: &mut Value,
    singular: &'static str,
    list: &'static str,
    key: Option<&'static str>,
) {
    let first = value.at(list).items().first();
    let first = first.map(|item| key.map_or(item, |key| item.at(key)).clone());
    match (value.at(singular), first) {
        (singular, Some(first)) if *singular == first => {}
        (unset, Some(first)) if unset.is_empty() => *value.entry(singular) = first,
        (unset, None) if unset.is_empty() => {}
        (legacy, _) => {
            let item = match key {
                Some(key) => Value::map([(key, legacy.clone())]),
                None => legacy.clone(),
            };
            *value.entry(list) = vec![item].into();
        }
    }
}

/// Rounds the quantities in the resource list at `key` up to milli precision. Models
/// pkg/apis/core/v1/defaults.go SetDefaults_ResourceList.
fn round_up(value: &mut Value, key: &str) {
    let rounded = |amount: &Value| {
        let quantity = Quantity::parse(amount.text())?;
        let milli = quantity.round_up_to_milli();
        (milli != quantity).then(|| Value::from(milli.to_string()))
    };
    let list = value.at(key).as_map();
    if list.is_none_or(|list| list.iter().all(|(_, amount)| rounded(amount).is_none())) {
        return;
    }
    for (_, amount) in value.entry(key).make_map().iter_mut() {
        if let Some(rounded) = rounded(amount) {
            *amount = rounded;
        }
    }
}

#[cfg(test)]
mod tests;

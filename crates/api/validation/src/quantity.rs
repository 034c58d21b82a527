//! Validation of resource quantities and resource names.
//!
//! Models pkg/apis/core/validation/validation.go and pkg/apis/core/helper/helpers.go.

use super::meta::NEGATIVE;
use super::{Errors, Field};
use orrery_api::Quantity;
use orrery_api::formats as text;

/// A validator for the resource names allowed in some context.
pub(crate) type ResourceNameCheck = fn(field: &Field, name: &str, errors: &mut Errors);

/// Standard resource names.
const STANDARD_RESOURCES: [&str; 20] = [
    "cpu",
    "memory",
    "ephemeral-storage",
    "requests.cpu",
    "requests.memory",
    "requests.ephemeral-storage",
    "limits.cpu",
    "limits.memory",
    "limits.ephemeral-storage",
    "pods",
    "resourcequotas",
    "services",
    "replicationcontrollers",
    "secrets",
    "configmaps",
    "persistentvolumeclaims",
    "storage",
    "requests.storage",
    "services.nodeports",
    "services.loadbalancers",
];

/// Standard resources whose quantities must be integers.
const INTEGER_RESOURCES: [&str; 9] = [
    "pods",
    "resourcequotas",
    "services",
    "replicationcontrollers",
    "secrets",
    "configmaps",
    "persistentvolumeclaims",
    "services.nodeports",
    "services.loadbalancers",
];

/// Parses the field as a quantity. Returns `None` if it is absent or malformed.
pub(crate) fn parse(field: &Field) -> Option<Quantity> {
    Quantity::parse(field.text())
}

/// Requires a non-negative quantity, and an integer for countable resources. Models
/// ValidateResourceQuantityValue.
pub(crate) fn resource_quantity(field: &Field, resource: &str, errors: &mut Errors) {
    let Some(quantity) = parse(field) else {
        return;
    };
    not_negative(field, quantity, errors);
    if is_integer(resource) && !quantity.is_whole() {
        errors.invalid(field, quantity, "must be an integer");
    }
}

/// Models ValidateNonnegativeQuantity.
pub(crate) fn not_negative(field: &Field, quantity: Quantity, errors: &mut Errors) {
    if quantity.is_negative() {
        errors.invalid(field, quantity, NEGATIVE);
    }
}

/// Models validateContainerResourceName.
pub(crate) fn container_resource_name(field: &Field, name: &str, errors: &mut Errors) {
    resource_name(field, name, errors);
    if !name.contains('/') {
        let standard = matches!(name, "cpu" | "memory" | "ephemeral-storage");
        if !standard && !is_huge_page(name) {
            errors.invalid(field, name, "must be a standard resource for containers");
        }
    } else if !is_native(name) && !is_extended(name) {
        errors.invalid(field, name, "doesn't follow extended resource name standard");
    }
}

/// Models validatePodResourceName.
pub(crate) fn pod_resource_name(field: &Field, name: &str, errors: &mut Errors) {
    let before = errors.len();
    resource_name(field, name, errors);
    if errors.len() == before && !orrery_api::resources::is_pod_level_resource(name) {
        errors.not_supported(field, name, &["cpu", "hugepages-", "memory"]);
    }
}

/// Models ValidateResourceQuotaResourceName.
pub(crate) fn quota_resource_name(field: &Field, name: &str, errors: &mut Errors) {
    resource_name(field, name, errors);
    if !name.contains('/') && !is_standard_quota(name) {
        errors.invalid(field, name, "must be a standard resource for quota");
    }
}

/// Returns whether a ResourceQuota can limit the resource. Models IsStandardQuotaResourceName.
pub(crate) fn is_standard_quota(name: &str) -> bool {
    is_standard(name) && name != "storage"
}

/// Models IsOvercommitAllowed.
pub(crate) fn is_overcommit_allowed(name: &str) -> bool {
    is_native(name) && !is_huge_page(name)
}

/// Models IsHugePageResourceName.
pub(crate) fn is_huge_page(name: &str) -> bool {
    name.starts_with("hugepages-")
}

/// Returns whether `quantity` is a multiple of the page size in `name`. Models
/// IsHugePageResourceValueDivisible.
pub(crate) fn is_page_size_multiple(name: &str, quantity: Quantity) -> bool {
    let size = name.strip_prefix("hugepages-").and_then(Quantity::parse).map_or(0, Quantity::value);
    size > 0 && quantity.is_whole() && quantity.value() % size == 0
}

/// Models validateResourceName.
pub(crate) fn resource_name(field: &Field, name: &str, errors: &mut Errors) {
    let messages = text::qualified_name(name);
    if !messages.is_empty() {
        return errors.each_of(field, name, messages);
    }
    if !name.contains('/') && !is_standard(name) {
        errors.invalid(field, name, "must be a standard resource type or fully qualified");
    }
}

fn is_standard(name: &str) -> bool {
    let standard = STANDARD_RESOURCES.contains(&name);
    standard || is_huge_page(name) || name.starts_with("requests.hugepages-")
}

/// Models IsIntegerResourceName.
fn is_integer(name: &str) -> bool {
    INTEGER_RESOURCES.contains(&name) || is_extended(name)
}

/// Models IsNativeResource.
fn is_native(name: &str) -> bool {
    !name.contains('/') || name.contains("kubernetes.io/")
}

/// Models IsExtendedResourceName.
fn is_extended(name: &str) -> bool {
    !is_native(name)
        && !name.starts_with("requests.")
        && text::qualified_name(&format!("requests.{name}")).is_empty()
}

//! Validation of resource requests and limits. Models pkg/apis/core/validation/validation.go
//! validateResourceRequirements.

use super::super::quantity::{
    self, ResourceNameCheck, container_resource_name, is_huge_page, is_overcommit_allowed, parse,
};
use super::{Errors, Field, PodContext, dns_label};
use orrery_api::resources::aggregate_container_requests;
use orrery_api::{Quantity, Value};
use orrery_sim::VecSet;

/// Validates a container's requests and limits. Models ValidateContainerResourceRequirements.
pub(super) fn requirements(resources: &Field, context: &PodContext, errors: &mut Errors) {
    if !resources.is_empty() {
        check(resources, container_resource_name, context, errors);
    }
}

/// Validates pod overhead like the limits of a container. Models validateOverhead.
pub(crate) fn overhead(overhead: &Field, errors: &mut Errors) {
    let limits = overhead.called("limits", overhead.value);
    for (name, field) in limits.entries() {
        limit(&field, name, container_resource_name, errors);
    }
}

/// Validates pod-level resources. Models validatePodResources.
pub(super) fn pod_level(spec: &Field, context: &PodContext, errors: &mut Errors) {
    let resources = spec.at("resources");
    if !resources.is_set() {
        return;
    }
    if resources.at("claims").is_set() {
        let detail = "claims cannot be set for Resources at pod-level";
        errors.forbidden(&resources.at("claims"), detail);
    }
    check(&resources, quantity::pod_resource_name, context, errors);
    let requests = resources.at("requests");
    for (name, sum) in aggregate_container_requests(spec.value).iter() {
        let request_field = requests.key(name);
        let requested = parse(&request_field).unwrap_or_default();
        if sum > requested {
            let detail =
                format!("must be greater than or equal to aggregate container requests of {sum}");
            errors.invalid(&request_field, requested, detail);
        }
    }
    let containers = spec.at("containers");
    for (index, container) in containers.value.items().iter().enumerate() {
        container_limits(&resources, index, container, errors);
    }
}

/// Rejects container limits above the pod-level limits.
fn container_limits(resources: &Field, index: usize, container: &Value, errors: &mut Errors) {
    let containers = resources.at("containers");
    let list = container.at_path(&["resources", "limits"]);
    for (name, limit) in list.as_map().into_iter().flat_map(|fields| fields.iter()) {
        let pod_limit = Quantity::parse(resources.value.at_path(&["limits", name]).text());
        let container_limit = Quantity::parse(limit.text()).unwrap_or_default();
        if let Some(pod_limit) = pod_limit.filter(|pod_limit| container_limit > *pod_limit) {
            let item = containers.index(index);
            let path = item.key(name);
            let detail = format!("must be less than or equal to pod limits of {pod_limit}");
            errors.invalid(&path.at("limits"), container_limit, detail);
        }
    }
}

fn check(
    resources: &Field,
    name_check: ResourceNameCheck,
    context: &PodContext,
    errors: &mut Errors,
) {
    let limits = resources.at("limits");
    let requests = resources.at("requests");
    for (name, field) in limits.entries() {
        limit(&field, name, name_check, errors);
    }
    for (name, field) in requests.entries() {
        limit(&field, name, name_check, errors);
        request(&requests, &limits, name, errors);
    }
    let any_name =
        |list: &Field, test: fn(&str) -> bool| list.entries().any(|(name, _)| test(name));
    let any_in_either =
        |test: fn(&str) -> bool| any_name(&limits, test) || any_name(&requests, test);
    if any_in_either(is_huge_page) && !any_in_either(|name| matches!(name, "cpu" | "memory")) {
        errors.forbidden(resources, "HugePages require cpu or memory");
    }
    claims(&resources.at("claims"), context, errors);
}

fn limit(field: &Field, name: &str, name_check: ResourceNameCheck, errors: &mut Errors) {
    name_check(field, name, errors);
    quantity::resource_quantity(field, name, errors);
    let amount = parse(field).unwrap_or_default();
    if is_huge_page(name) && !quantity::is_page_size_multiple(name, amount) {
        let detail = format!("{amount} is not positive integer multiple of {name}");
        errors.invalid(field, amount, detail);
    }
}

/// Validates a request against its limit.
fn request(requests: &Field, limits: &Field, name: &str, errors: &mut Errors) {
    let requested = parse(&requests.key(name)).unwrap_or_default();
    match parse(&limits.key(name)) {
        Some(limit) if requested != limit && !is_overcommit_allowed(name) => {
            errors.invalid(
                requests,
                requested,
                format!("must be equal to {name} limit of {limit}"),
            );
        }
        Some(limit) if requested > limit => {
            let detail = format!("must be less than or equal to {name} limit of {limit}");
            errors.invalid(requests, requested, detail);
        }
        None if !is_overcommit_allowed(name) => {
            errors.required(limits, "Limit must be set for non overcommitable resources");
        }
        _ => {}
    }
}

/// Models validateResourceClaimNames.
fn claims(claims: &Field, context: &PodContext, errors: &mut Errors) {
    let mut seen = VecSet::new();
    for claim in claims.items() {
        let name = claim.at("name").text();
        let request = claim.at("request");
        if name.is_empty() {
            errors.required(&claim, "");
            continue;
        }
        if seen.contains(name) {
            errors.duplicate(&claim, name, "");
        } else {
            claim_reference(&claim, name, &request, &mut seen, errors);
        }
        if context.claims.binary_search(&name).is_err() && !errors.is_full() {
            let suffix = match context.claims.is_empty() {
                true => " which is empty".to_owned(),
                false => format!(": {}", context.claims.join(", ")),
            };
            let detail = format!("must be one of the names in pod.spec.resourceClaims{suffix}");
            errors.not_found(&claim, name, &detail);
        }
    }
}

/// Validates a reference to a claim that no earlier entry uses in full. `seen` holds the earlier
/// entries, as `claim` or `claim/request`.
fn claim_reference(
    claim: &Field,
    name: &str,
    request: &Field,
    seen: &mut VecSet<String>,
    errors: &mut Errors,
) {
    let prefix = format!("{name}/");
    if request.is_empty() {
        if seen.range(prefix.clone()..).next().is_some_and(|other| other.starts_with(&prefix)) {
            errors.duplicate(claim, name, "");
        }
        seen.insert(name.to_owned());
        return;
    }
    dns_label(request, errors);
    let key = prefix + request.text();
    if seen.contains(&key) {
        errors.duplicate(claim, &key, "");
    }
    seen.insert(key);
}

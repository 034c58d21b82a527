//! Validation of a Service's cluster IPs and IP families. Models
//! pkg/apis/core/validation/validation.go ValidateServiceClusterIPsRelatedFields.

use super::super::{Errors, Field, ip};
use super::is_headless;
use orrery_api::Value;

/// Validates `clusterIP`, `clusterIPs`, `ipFamilies` and `ipFamilyPolicy`.
pub(super) fn check(spec: &Field, errors: &mut Errors) {
    if spec.at("type").text() == "ExternalName" {
        return;
    }
    let list = spec.at("clusterIPs");
    let cluster_ip = spec.at("clusterIP").text();
    match (cluster_ip, list.value.items().first()) {
        ("", None) => {}
        ("", Some(_)) => {
            errors.invalid(&list, &list, "must be empty when `clusterIP` is not specified");
        }
        (_, None) => errors.required(&list, ""),
        (cluster_ip, Some(first)) if first.text() != cluster_ip => {
            errors.invalid(&list, &list, "first value must match `clusterIP`");
        }
        _ => {}
    }
    families(spec, errors);
    let all_valid = valid_addresses(&list, errors);
    if list.len() > 2 {
        errors.invalid(&list, &list, "may only hold up to 2 values");
    }
    if !all_valid {
        return;
    }
    let ips = list.value.items().iter().map(Value::text);
    if list.len() > 1 && !ip::is_dual_stack(ips) {
        errors.invalid(&list, &list, "may specify no more than one IP for each IP family");
    }
    if !is_headless(spec.value) {
        matching_families(spec, &list, errors);
    }
}

/// Validates an update: existing cluster IPs and families are immutable, but a secondary one may be
/// added or released. Models validateUpgradeDowngradeClusterIPs and
/// validateUpgradeDowngradeIPFamilies.
pub(super) fn check_update(spec: &Field, old: &Field, errors: &mut Errors) {
    let external = |spec: &Field| spec.at("type").text() == "ExternalName";
    if external(spec) || external(old) {
        return;
    }
    let headless = is_headless(spec.value);
    let was_headless = is_headless(old.value);
    if !(headless && was_headless) {
        list_update(spec, old, "clusterIPs", "clusterIP", errors);
    }
    if !headless && !was_headless {
        list_update(spec, old, "ipFamilies", "ipFamily", errors);
    }
}

fn list_update(spec: &Field, old: &Field, name: &str, singular: &str, errors: &mut Errors) {
    let list = spec.at(name);
    let new_items = list.value.items();
    let old_items = old.value.at(name).items();
    let first_changed =
        !new_items.is_empty() && !old_items.is_empty() && new_items[0] != old_items[0];
    if new_items.len() == old_items.len() {
        for index in (0..new_items.len()).filter(|index| new_items[*index] != old_items[*index]) {
            // Upstream reports index 0, whichever family changed.
            let index = if name == "ipFamilies" { 0 } else { index };
            errors.invalid(&list.index(index), &list, "may not change once set");
        }
        return;
    }
    let first = list.index(0);
    if new_items.is_empty() {
        errors.invalid(&first, &list, format!("primary {singular} can not be unset"));
    }
    if first_changed {
        let bad_value = if name == "ipFamilies" { spec.at("clusterIPs") } else { list };
        errors.invalid(&first, &bad_value, "may not change once set");
    }
    let policy = spec.at("ipFamilyPolicy");
    if new_items.len() == 1 && old_items.len() > 1 && policy.text() != "SingleStack" {
        let detail =
            format!("must be set to 'SingleStack' when releasing the secondary {singular}");
        errors.invalid(&policy, &policy, detail);
    }
}

fn families(spec: &Field, errors: &mut Errors) {
    const FAMILIES: [&str; 2] = ["IPv4", "IPv6"];
    const POLICIES: [&str; 3] = ["PreferDualStack", "RequireDualStack", "SingleStack"];
    let families = spec.at("ipFamilies");
    for (index, family) in families.value.items().iter().enumerate() {
        let field = families.index(index);
        if !FAMILIES.contains(&family.text()) {
            errors.not_supported(&field, family.text(), &FAMILIES);
        }
        if families.value.items()[..index].contains(family) {
            errors.duplicate(&field, family.text(), "");
        }
    }
    let policy = spec.at("ipFamilyPolicy");
    if policy.is_set() && !POLICIES.contains(&policy.text()) {
        errors.not_supported(&policy, policy.text(), &POLICIES);
    }
}

fn valid_addresses(list: &Field, errors: &mut Errors) -> bool {
    let mut valid = true;
    for (index, address) in list.items().enumerate() {
        if index == 0 && address.text() == "None" {
            if list.len() > 1 {
                valid = false;
                errors.invalid(list, list, "'None' must be the first and only value");
            }
        } else if ip::parse(address.text()).is_none() {
            valid = false;
            ip::check(&address, errors);
        }
    }
    valid
}

fn matching_families(spec: &Field, list: &Field, errors: &mut Errors) {
    let families = spec.value.at("ipFamilies").items();
    for (index, (address, family)) in list.items().zip(families).enumerate() {
        let is_v6 = ip::is_v6(address.text());
        if family.text() == if is_v6 { "IPv4" } else { "IPv6" } {
            let family = family.text();
            let detail =
                format!("expected an {family} value as indicated by `ipFamilies[{index}]`");
            errors.invalid(&address, address.text(), detail);
        }
    }
}

//! Validation of ServiceCIDRs and the IPAddresses allocated from them. Models
//! pkg/apis/networking/validation/validation.go.

use super::common::path_segment;
use super::errors::Json;
use super::meta::IMMUTABLE;
use super::{Errors, Field, Rules, go, ip, meta, semantically_equal};
use orrery_api::formats as text;
use orrery_api::formats::Messages;

/// Validators for ServiceCIDRs.
pub(super) const RULES: Rules = Rules { create, update, status: update_metadata };
/// Validators for IPAddresses.
pub(super) const ADDRESS_RULES: Rules =
    Rules { create: address, update: update_address, status: update_metadata };

fn update_metadata(object: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&object.at("metadata"), &old.at("metadata"), errors);
}

/// Models ValidateServiceCIDR.
fn create(range: &Field, errors: &mut Errors) {
    meta::create(&range.at("metadata"), false, text::name_is_subdomain, errors);
    let spec = range.at("spec");
    let ranges = spec.at("cidrs");
    match ranges.value.items() {
        [] => errors.required(&ranges, "at least one CIDR required"),
        [_, _, _, ..] => {
            let shown = Json(format!("{{\"CIDRs\":{}}}", ranges.value.to_json()));
            errors.invalid(&ranges, shown, "may only hold up to 2 values");
        }
        _ => families(&ranges, errors),
    }
}

/// Requires canonical CIDRs, at most one per IP family.
fn families(ranges: &Field, errors: &mut Errors) {
    for range in ranges.items() {
        ip::check_canonical_range(&range, errors);
    }
    let family = |range: &Field| ip::range(range.text()).map(|(start, _)| start.is_ipv6());
    let first = family(&ranges.index(0));
    if ranges.len() == 2 && first.is_some() && first == family(&ranges.index(1)) {
        let detail = "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and \
                      2001:db8::/64";
        errors.invalid(ranges, ranges, detail);
    }
}

/// Models ValidateServiceCIDRUpdate. The only allowed change is appending a second CIDR.
fn update(range: &Field, old: &Field, errors: &mut Errors) {
    update_metadata(range, old, errors);
    create(range, errors);
    let spec = range.at("spec");
    let (ranges, before) = (spec.at("cidrs"), old.value.at_path(&["spec", "cidrs"]).items());
    let extended = before.len() == 1 && ranges.len() == 2;
    if ranges.len() != before.len() && !extended {
        return errors.invalid(&ranges, &ranges, IMMUTABLE);
    }
    for (range, before) in ranges.items().zip(before) {
        if range.value != before {
            errors.invalid(&range, &range, IMMUTABLE);
        }
    }
}

/// Models ValidateIPAddress.
fn address(address: &Field, errors: &mut Errors) {
    meta::create(&address.at("metadata"), false, name_is_address, errors);
    let spec = address.at("spec");
    let parent = spec.at("parentRef");
    if !parent.is_set() {
        return errors.required(&parent, "");
    }
    let group = parent.at("group");
    if !group.is_empty() {
        errors.each(&group, text::dns1123_subdomain(group.text()));
    }
    path_segment(&parent.at("resource"), errors);
    path_segment(&parent.at("name"), errors);
    let namespace = parent.at("namespace");
    if !namespace.is_empty() {
        path_segment(&namespace, errors);
    }
}

/// Models ValidateIPAddressName.
fn name_is_address(name: &str, _prefix: bool) -> Messages {
    ip::canonical_problem(name).into_iter().collect()
}

fn update_address(address: &Field, old: &Field, errors: &mut Errors) {
    update_metadata(address, old, errors);
    self::address(address, errors);
    let spec = address.at("spec");
    let parent = spec.at("parentRef");
    if !semantically_equal(parent.value, old.value.at_path(&["spec", "parentRef"])) {
        let shown = Json(go::compact(&go::PARENT_REFERENCE, parent.value));
        errors.invalid(&parent, shown, IMMUTABLE);
    }
}

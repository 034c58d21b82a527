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
fn create(service_cidr: &Field, errors: &mut Errors) {
    meta::create(&service_cidr.at("metadata"), false, text::name_is_subdomain, errors);
    let spec = service_cidr.at("spec");
    let cidrs = spec.at("cidrs");
    match cidrs.value.items() {
        [] => errors.required(&cidrs, "at least one CIDR required"),
        [_, _, _, ..] => {
            let bad_value = Json(format!("{{\"CIDRs\":{}}}", cidrs.value.to_json()));
            errors.invalid(&cidrs, bad_value, "may only hold up to 2 values");
        }
        _ => cidr_list(&cidrs, errors),
    }
}

/// Requires canonical CIDRs, at most one per IP family.
fn cidr_list(cidrs: &Field, errors: &mut Errors) {
    for cidr in cidrs.items() {
        ip::check_canonical_cidr(&cidr, errors);
    }
    let family = |cidr: &Field| ip::parse_cidr(cidr.text()).map(|it| it.address.is_ipv6());
    let first = family(&cidrs.index(0));
    if cidrs.len() == 2 && first.is_some() && first == family(&cidrs.index(1)) {
        let detail = "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and \
                      2001:db8::/64";
        errors.invalid(cidrs, cidrs, detail);
    }
}

/// Models ValidateServiceCIDRUpdate. The only allowed change is appending a second CIDR.
fn update(range: &Field, old: &Field, errors: &mut Errors) {
    update_metadata(range, old, errors);
    create(range, errors);
    let spec = range.at("spec");
    let cidrs = spec.at("cidrs");
    let before = old.value.at_path(&["spec", "cidrs"]).items();
    let extended = before.len() == 1 && cidrs.len() == 2;
    if cidrs.len() != before.len() && !extended {
        return errors.invalid(&cidrs, &cidrs, IMMUTABLE);
    }
    for (range, before) in cidrs.items().zip(before) {
        if range.value != before {
            errors.invalid(&range, &range, IMMUTABLE);
        }
    }
}

/// Models ValidateIPAddress.
fn address(address: &Field, errors: &mut Errors) {
    meta::create(&address.at("metadata"), false, name_is_ip, errors);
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
fn name_is_ip(name: &str, _prefix: bool) -> Messages {
    ip::canonical_ip_error(name).into_iter().collect()
}

fn update_address(address: &Field, old: &Field, errors: &mut Errors) {
    update_metadata(address, old, errors);
    self::address(address, errors);
    let spec = address.at("spec");
    let parent = spec.at("parentRef");
    if !semantically_equal(parent.value, old.value.at_path(&["spec", "parentRef"])) {
        let bad_value = Json(go::compact(&go::PARENT_REFERENCE, parent.value));
        errors.invalid(&parent, bad_value, IMMUTABLE);
    }
}

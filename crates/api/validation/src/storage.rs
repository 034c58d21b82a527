//! Validation of CSIDrivers, CSINodes, CSIStorageCapacities and VolumeAttachments. Models
//! pkg/apis/storage/validation/validation.go.

use super::common::{csi_driver_name, distinct, one_of, require_immutable};
use super::errors::Json;
use super::meta::{IMMUTABLE, not_negative};
use super::{
    Errors, Field, Rules, go, meta, persistentvolume, quantity, selector, semantically_equal,
};
use orrery_api::Value;
use orrery_api::formats as text;
use orrery_sim::{VecMap, VecSet};

/// Validators for CSIDrivers.
pub(super) const DRIVER_RULES: Rules =
    Rules { create: driver, update: update_driver, status: update_driver };
/// Validators for CSINodes.
pub(super) const NODE_RULES: Rules =
    Rules { create: node, update: update_node, status: update_node };
/// Validators for CSIStorageCapacities.
pub(super) const CAPACITY_RULES: Rules =
    Rules { create: capacity, update: update_capacity, status: update_capacity };
/// Validators for VolumeAttachments.
pub(super) const ATTACHMENT_RULES: Rules =
    Rules { create: attachment, update: update_attachment, status: update_attachment };

/// Bounds on a token request's `expirationSeconds`.
const TOKEN_SECONDS_MIN: i64 = 600;
const TOKEN_SECONDS_MAX: i64 = 1 << 32;
/// Minimum `nodeAllocatableUpdatePeriodSeconds`.
const UPDATE_SECONDS_MIN: i64 = 10;
const NODE_ID_BYTES_MAX: usize = 256;
const ATTACHMENT_BYTES_MAX: usize = 256 * 1024;
const MESSAGE_BYTES_MAX: usize = 1024;

/// Models ValidateCSIDriver.
fn driver(driver: &Field, errors: &mut Errors) {
    meta::create(&driver.at("metadata"), false, text::name_is_subdomain, errors);
    driver_spec(&driver.at("spec"), errors);
}

/// Models ValidateCSIDriverUpdate.
fn update_driver(driver: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&driver.at("metadata"), &old.at("metadata"), errors);
    let spec = driver.at("spec");
    let old_spec = old.at("spec");
    driver_spec(&spec, errors);
    let attach = spec.at("attachRequired");
    if !semantically_equal(attach.value, old_spec.value.at("attachRequired")) {
        // Upstream misspells the field in the error path.
        errors.invalid(&spec.at("attachedRequired"), &attach, IMMUTABLE);
    }
    require_immutable(&spec, &old_spec, &["volumeLifecycleModes"], errors);
}

/// Models validateCSIDriverSpec, without its checks for required fields, which are all defaulted.
fn driver_spec(spec: &Field, errors: &mut Errors) {
    let policy = spec.at("fsGroupPolicy");
    one_of(&policy, &["File", "None", "ReadWriteOnceWithFSType"], errors);
    let requests = spec.at("tokenRequests");
    token_requests(&requests, errors);
    let modes = spec.at("volumeLifecycleModes");
    for mode in modes.value.items() {
        const MODES: [&str; 2] = ["Persistent", "Ephemeral"];
        if !MODES.contains(&mode.text()) {
            errors.not_supported(&modes, mode.text(), &MODES);
        }
    }
    let period = spec.at("nodeAllocatableUpdatePeriodSeconds");
    if let Some(seconds) = period.int().filter(|seconds| *seconds < UPDATE_SECONDS_MIN) {
        errors.invalid(&period, seconds, "must be greater than or equal to 10 seconds");
    }
    let in_secrets = spec.at("serviceAccountTokenInSecrets");
    if in_secrets.is_set() && requests.is_empty() {
        let detail = "serviceAccountTokenInSecrets is set but no tokenRequests are specified";
        errors.invalid(&in_secrets, &in_secrets, detail);
    }
}

/// Models validateTokenRequests.
fn token_requests(requests: &Field, errors: &mut Errors) {
    let mut seen = VecSet::new();
    for request in requests.items() {
        let audience = request.at("audience");
        let seconds = request.at("expirationSeconds");
        if !seen.insert(audience.text().to_owned()) {
            errors.duplicate(&audience, audience.text(), "");
            continue;
        }
        let Some(requested) = seconds.int() else { continue };
        if requested < TOKEN_SECONDS_MIN {
            errors.invalid(&seconds, requested, "may not specify a duration less than 10 minutes");
        }
        if requested > TOKEN_SECONDS_MAX {
            let detail = "may not specify a duration larger than 2^32 seconds";
            errors.invalid(&seconds, requested, detail);
        }
    }
}

/// Models ValidateCSINode.
fn node(node: &Field, errors: &mut Errors) {
    meta::create(&node.at("metadata"), false, text::name_is_subdomain, errors);
    let mut seen = VecSet::new();
    for driver in node.at("spec").at("drivers").items() {
        let name = driver.at("name");
        let id = driver.at("nodeID");
        csi_driver_name(&name, errors);
        if id.is_empty() {
            errors.required(&id, "");
        }
        if id.text().len() > NODE_ID_BYTES_MAX {
            let detail = format!("must be {NODE_ID_BYTES_MAX} characters or less");
            errors.invalid(&id, id.text(), detail);
        }
        not_negative(&driver.at("allocatable").at("count"), errors);
        distinct(&name, &mut seen, errors);
        topology_keys(&driver, errors);
    }
}

/// Validates a driver's `topologyKeys`. Errors use the path of the driver.
fn topology_keys(driver: &Field, errors: &mut Errors) {
    let mut seen = VecSet::new();
    for key in driver.value.at("topologyKeys").items().iter().map(Value::text) {
        if key.is_empty() {
            errors.required(driver, "");
        }
        if !seen.insert(key) {
            errors.duplicate(driver, key, "");
        }
        errors.each_of(driver, key, text::qualified_name(key));
    }
}

/// Models ValidateCSINodeUpdate. A driver's entry is immutable except for `allocatable`.
fn update_node(node: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&node.at("metadata"), &old.at("metadata"), errors);
    self::node(node, errors);
    let spec = node.at("spec");
    let old_spec = old.value.at("spec");
    let before = old_spec.at("drivers").items().iter();
    let before: VecMap<_, _> =
        before.map(|driver| (driver.at("name").text(), without_allocatable(driver))).collect();
    let drivers = spec.at("drivers");
    for driver in drivers.value.items() {
        let driver = without_allocatable(driver);
        if before.get(driver.at("name").text()).is_some_and(|old| *old != driver) {
            errors.invalid(&drivers, Json(go::compact(&go::NODE_DRIVER, &driver)), IMMUTABLE);
        }
    }
}

fn without_allocatable(driver: &Value) -> Value {
    let mut driver = driver.clone();
    driver.make_map().remove("allocatable");
    driver
}

/// Models ValidateCSIStorageCapacity.
fn capacity(capacity: &Field, errors: &mut Errors) {
    meta::create(&capacity.at("metadata"), true, text::name_is_subdomain, errors);
    selector::label_selector(&capacity.at("nodeTopology"), errors);
    let class = capacity.at("storageClassName");
    errors.each(&class, text::dns1123_subdomain(class.text()));
    let total = capacity.at("capacity");
    if let Some(amount) = quantity::parse(&total) {
        quantity::not_negative(&total, amount, errors);
    }
}

/// Models ValidateCSIStorageCapacityUpdate.
fn update_capacity(capacity: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&capacity.at("metadata"), &old.at("metadata"), errors);
    self::capacity(capacity, errors);
    require_immutable(capacity, old, &["nodeTopology", "storageClassName"], errors);
}

/// Models ValidateVolumeAttachment.
fn attachment(attachment: &Field, errors: &mut Errors) {
    meta::create(&attachment.at("metadata"), false, text::name_is_subdomain, errors);
    let spec = attachment.at("spec");
    csi_driver_name(&spec.at("attacher"), errors);
    let source = spec.at("source");
    attachment_source(&source, errors);
    let node = spec.at("nodeName");
    errors.each(&node, text::dns1123_subdomain(node.text()));
    attachment_status(&attachment.at("status"), errors);
    let volume = source.at("persistentVolumeName");
    if volume.is_set() {
        errors.each(&volume, text::dns1123_subdomain(volume.text()));
    }
}

/// Models validateVolumeAttachmentSource.
fn attachment_source(source: &Field, errors: &mut Errors) {
    const EXACTLY_ONE: &str =
        "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
    let inline = source.at("inlineVolumeSpec");
    let name = source.at("persistentVolumeName");
    match (inline.is_set(), name.is_set()) {
        (false, false) => errors.required(source, EXACTLY_ONE),
        (true, true) => errors.forbidden(source, EXACTLY_ONE),
        (true, false) => persistentvolume::spec(&inline, true, errors),
        (false, true) if name.is_empty() => {
            errors.required(&name, "must specify non empty persistentVolumeName");
        }
        (false, true) => {}
    }
}

/// Models validateVolumeAttachmentStatus.
fn attachment_status(status: &Field, errors: &mut Errors) {
    let metadata = status.at("attachmentMetadata");
    let bytes: usize = metadata.entries().map(|(key, value)| key.len() + value.text().len()).sum();
    if bytes > ATTACHMENT_BYTES_MAX {
        errors.too_long(&metadata, ATTACHMENT_BYTES_MAX);
    }
    for failure in [status.at("attachError"), status.at("detachError")] {
        let message = failure.at("message");
        let code = failure.at("errorCode");
        if message.text().len() > MESSAGE_BYTES_MAX {
            errors.too_long(&message, MESSAGE_BYTES_MAX);
        }
        for detail in text::in_range(code.int().unwrap_or(0), 0, i32::MAX.into()) {
            errors.invalid(&code, &code, detail);
        }
    }
}

/// Models ValidateVolumeAttachmentUpdate.
fn update_attachment(attachment: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&attachment.at("metadata"), &old.at("metadata"), errors);
    self::attachment(attachment, errors);
    let spec = attachment.at("spec");
    if !semantically_equal(spec.value, old.value.at("spec")) {
        let bad_value = Json(go::compact(&go::ATTACHMENT_SPEC, spec.value));
        errors.invalid(&spec, bad_value, IMMUTABLE);
    }
}

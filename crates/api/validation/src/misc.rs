//! Validation of PodTemplates, ControllerRevisions, RuntimeClasses and APIServices, and the
//! metadata-only fallback for kinds without their own validators.

use super::common::require_fields;
use super::errors::Json;
use super::meta::not_negative;
use super::{Errors, Field, Rules, go, meta, pod};
use orrery_api::formats as text;
use orrery_api::{base64, quote};
use orrery_sim::VecSet;

/// Metadata-only validators. Models rest.BeforeCreate and BeforeUpdate.
pub(super) const RULES: Rules = Rules { create, update, status: update };
pub(super) const POD_TEMPLATE_RULES: Rules =
    Rules { create: pod_template, update: update_pod_template, status: update };
pub(super) const CONTROLLER_REVISION_RULES: Rules =
    Rules { create: revision, update: update_revision, status: update };
pub(super) const RUNTIME_CLASS_RULES: Rules =
    Rules { create: runtime_class, update: update_runtime_class, status: update };
pub(super) const API_SERVICE_RULES: Rules =
    Rules { create: api, update: update_api, status: update };

fn create(object: &Field, errors: &mut Errors) {
    let metadata = object.at("metadata");
    let namespaced = metadata.at("namespace").is_set();
    meta::create(&metadata, namespaced, text::name_is_subdomain, errors);
}

fn update(object: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&object.at("metadata"), &old.at("metadata"), errors);
}

fn pod_template(template: &Field, errors: &mut Errors) {
    create(template, errors);
    pod::template(&template.at("template"), errors);
}

fn update_pod_template(template: &Field, old: &Field, errors: &mut Errors) {
    update(template, old, errors);
    pod::template(&template.at("template"), errors);
}

fn revision(revision: &Field, errors: &mut Errors) {
    create(revision, errors);
    not_negative(&revision.at("revision"), errors);
    let data = revision.at("data");
    if !data.is_set() {
        errors.required(&data, "data is mandatory");
    } else if data.value.as_map().is_none() {
        errors.required(&data, "data must be a valid JSON object");
    }
}

fn update_revision(revision: &Field, old: &Field, errors: &mut Errors) {
    update(revision, old, errors);
    not_negative(&revision.at("revision"), errors);
    super::common::require_immutable(revision, old, &["data"], errors);
}

/// Models pkg/apis/node/validation/validation.go ValidateRuntimeClass.
fn runtime_class(class: &Field, errors: &mut Errors) {
    create(class, errors);
    let handler = class.at("handler");
    errors.each(&handler, text::dns1123_label(handler.text()));
    pod::overhead(
        &class.called("overhead", class.value.at_path(&["overhead", "podFixed"])),
        errors,
    );
    let scheduling = class.at("scheduling");
    meta::labels(&scheduling.at("nodeSelector"), errors);
    let tolerations = scheduling.at("tolerations");
    // Upstream's error path repeats `tolerations`.
    pod::tolerations(&tolerations.called("tolerations", tolerations.value), errors);
    let mut seen = VecSet::new();
    for toleration in tolerations.items() {
        let parts = ["key", "operator", "value", "effect"];
        if !seen.insert(parts.map(|name| toleration.value.at(name).text())) {
            let bad_value = Json(go::compact(&go::TOLERATION, toleration.value));
            errors.duplicate(&toleration, bad_value, "");
        }
    }
}

fn update_runtime_class(class: &Field, old: &Field, errors: &mut Errors) {
    update(class, old, errors);
    runtime_class(class, errors);
    super::common::require_immutable(class, old, &["handler"], errors);
}

/// Models kube-aggregator/pkg/apis/apiregistration/validation/validation.go ValidateAPIService.
fn api(api: &Field, errors: &mut Errors) {
    let metadata = api.at("metadata");
    let spec = api.at("spec");
    meta::create(&metadata, false, text::name_is_path_segment, errors);
    let group = spec.at("group");
    let version = spec.at("version");
    let name = metadata.at("name");
    let required = format!("{}.{}", version.text(), group.text());
    let is_segment = text::name_is_path_segment(name.text(), false).is_empty();
    if !name.is_empty() && is_segment && name.text() != required {
        let detail = format!("must be `spec.version+\".\"+spec.group`: {}", quote(&required));
        errors.invalid(&name, name.text(), detail);
    }
    match group.is_empty() {
        true if version.text() != "v1" => {
            let detail = "only v1 may have an empty group and it better be legacy kube";
            errors.required(&group, detail);
        }
        true => {}
        false => errors.each(&group, text::dns1123_subdomain(group.text())),
    }
    errors.each(&version, text::dns1035_label(version.text()));
    for (field, max) in [("groupPriorityMinimum", 20_000), ("versionPriority", 1000)] {
        let field = spec.at(field);
        let number = field.int().unwrap_or(0);
        if number <= 0 || number > max {
            let detail = format!("must be positive and less than {max}");
            errors.invalid(&field, number, detail);
        }
    }
    api_backend(&spec, errors);
}

/// Validates the backend of an APIService: either a Service with its TLS settings, or the apiserver
/// itself, for which TLS settings are not allowed.
fn api_backend(spec: &Field, errors: &mut Errors) {
    let service = spec.at("service");
    let bundle = spec.at("caBundle");
    let insecure = spec.at("insecureSkipTLSVerify");
    if service.is_set() {
        require_fields(&service, &["namespace", "name"], errors);
        let port = service.at("port");
        for message in text::port_number(port.int().unwrap_or(0)) {
            errors.invalid(&port, &port, format!("port is not valid: {message}"));
        }
        if insecure.is_true() && !bundle.is_empty() {
            errors.invalid(&insecure, true, "may not be true if caBundle is present");
        }
        return;
    }
    if !bundle.is_empty() {
        let bytes = base64::decode(bundle.text()).map_or(0, |bytes| bytes.len());
        let detail = "local APIServices may not have a caBundle";
        errors.invalid(&bundle, &format!("{bytes} bytes"), detail);
    }
    if insecure.is_true() {
        let detail = "local APIServices may not have insecureSkipTLSVerify";
        errors.invalid(&insecure, true, detail);
    }
}

fn update_api(api: &Field, old: &Field, errors: &mut Errors) {
    update(api, old, errors);
    self::api(api, errors);
}

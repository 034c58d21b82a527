//! Validation of core/v1 Events. Models pkg/apis/core/validation/events.go legacyValidateEvent.

use super::{Errors, Field, Rules, meta};
use orrery_api::formats as text;
use orrery_api::types::{EventBody, ObjectMeta};

pub(super) const RULES: Rules = Rules { create, update, status: update };

/// Maximum length of `reportingInstance`, `action` and `reason`.
const SHORT_BYTES_MAX: usize = 128;

const MESSAGE_BYTES_MAX: usize = 1024;

/// Returns whether a new Event is valid, and has only a name and a namespace in its metadata.
pub fn is_plain_valid_event(meta: &ObjectMeta, event: &EventBody) -> bool {
    let name = meta.name.clone();
    let namespace = meta.namespace.clone();
    let has_event_time = event.event_time.is_some();
    let has_valid_new_fields = || {
        let short = [&event.reporting_instance, &event.action, &event.reason];
        text::qualified_name(&event.reporting_component).is_empty()
            && short.iter().all(|text| (1..=SHORT_BYTES_MAX).contains(&text.len()))
            && event.message.len() <= MESSAGE_BYTES_MAX
    };
    !name.is_empty()
        && text::name_is_path_segment(&name, false).is_empty()
        && text::dns1123_label(&namespace).is_empty()
        && is_in_right_namespace(&namespace, &event.involved_object.namespace, has_event_time)
        && (!has_event_time || has_valid_new_fields())
        && *meta == ObjectMeta { name, namespace, ..ObjectMeta::default() }
}

fn is_in_right_namespace(namespace: &str, involved_namespace: &str, has_event_time: bool) -> bool {
    match (has_event_time, involved_namespace) {
        (false, "") => matches!(namespace, "" | "default"),
        (false, _) => involved_namespace == namespace,
        (true, "") => matches!(namespace, "default" | "kube-system"),
        (true, _) => true,
    }
}

fn create(event: &Field, errors: &mut Errors) {
    legacy(event, errors);
    meta::create(&event.at("metadata"), true, text::name_is_path_segment, errors);
}

fn update(event: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&event.at("metadata"), &old.at("metadata"), errors);
    legacy(event, errors);
}

fn legacy(event: &Field, errors: &mut Errors) {
    let involved = event.at("involvedObject");
    let namespace = event.value.at_path(&["metadata", "namespace"]);
    let involved_namespace = involved.at("namespace");
    let has_event_time = event.at("eventTime").is_set();
    if !is_in_right_namespace(namespace.text(), involved_namespace.text(), has_event_time) {
        errors.invalid(
            &involved_namespace,
            involved_namespace.text(),
            "does not match event.namespace",
        );
    }
    if has_event_time {
        new_fields(event, errors);
    }
    let field = event.called("namespace", namespace);
    errors.each(&field, text::dns1123_subdomain(namespace.text()));
}

/// Validates the fields required of events that have an `eventTime`.
fn new_fields(event: &Field, errors: &mut Errors) {
    let controller = event.at("reportingComponent");
    if controller.is_empty() {
        errors.required(&controller, "");
    }
    errors.each(&controller, text::qualified_name(controller.text()));
    for name in ["reportingInstance", "action", "reason"] {
        let field = event.at(name);
        if field.is_empty() {
            errors.required(&field, "");
        }
        at_most(&field, SHORT_BYTES_MAX, errors);
    }
    at_most(&event.at("message"), MESSAGE_BYTES_MAX, errors);
}

fn at_most(field: &Field, bytes_max: usize, errors: &mut Errors) {
    if field.text().len() > bytes_max {
        errors.invalid(field, "", format!("can have at most {bytes_max} characters"));
    }
}

//! Validation of Events. Models pkg/apis/core/validation/events.go.

use super::errors::Json;
use super::{Errors, Field, Rules, go, meta};
use orrery_api::formats as text;
use orrery_api::types::{EventBody, ObjectMeta};
use orrery_api::{Cause, Value};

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

/// Validates what `events.k8s.io` requires beyond the core group. Both Events have the core group's
/// field names. Models ValidateEventCreate and ValidateEventUpdate.
pub fn validate_strict_event(event: &Value, old: Option<&Value>) -> Vec<Cause> {
    let mut errors = Errors::default();
    let event = Field::root(event);
    match old {
        None => strict_create(&event, &mut errors),
        Some(old) => strict_update(&event, old, &mut errors),
    }
    errors.into_causes()
}

fn strict_create(event: &Field, errors: &mut Errors) {
    meta::create(&event.at("metadata"), true, text::name_is_subdomain, errors);
    series(&event.at("series"), errors);
    if !event.at("eventTime").is_set() {
        errors.required(&event.at("eventTime"), "");
    }
    let kind = event.at("type");
    if !matches!(kind.text(), "Normal" | "Warning") {
        errors.invalid(&kind, "", format!("has invalid value: {}", kind.text()));
    }
    for name in ["firstTimestamp", "lastTimestamp", "count", "source"] {
        if !is_same(event.value.at(name), Value::null()) {
            errors.invalid(&event.at(name), "", "needs to be unset");
        }
    }
}

fn strict_update(event: &Field, old: &Value, errors: &mut Errors) {
    if !is_same(event.value.at("series"), old.at("series")) {
        series(&event.at("series"), errors);
    }
    for name in [
        "involvedObject",
        "reason",
        "message",
        "source",
        "firstTimestamp",
        "lastTimestamp",
        "count",
        "type",
        "eventTime",
        "action",
        "related",
        "reportingComponent",
        "reportingInstance",
    ] {
        let value = event.value.at(name);
        if is_same(value, old.at(name)) {
            continue;
        }
        let shown = match name {
            "involvedObject" | "related" => go::compact(&go::OBJECT_REFERENCE, value),
            "source" => go::compact(&go::EVENT_SOURCE, value),
            _ => value.to_json(),
        };
        // This one error has the field's name in `events.k8s.io`.
        let path = if name == "reportingComponent" { "reportingController" } else { name };
        errors.invalid(&event.called(path, value), Json(shown), meta::IMMUTABLE);
    }
}

fn series(series: &Field, errors: &mut Errors) {
    if !series.is_set() {
        return;
    }
    if series.at("count").int().unwrap_or(0) < 2 {
        errors.invalid(&series.at("count"), "", "should be at least 2");
    }
    if !series.at("lastObservedTime").is_set() {
        errors.required(&series.at("lastObservedTime"), "");
    }
}

/// Returns whether two values are equal in Go, where an absent field has its zero value.
fn is_same(a: &Value, b: &Value) -> bool {
    if a.as_map().is_none() && b.as_map().is_none() {
        return a == b || a.is_empty() && b.is_empty();
    }
    let mut fields = [a, b].into_iter().filter_map(Value::as_map).flat_map(|map| map.iter());
    fields.all(|(name, _)| is_same(a.at(name), b.at(name)))
}

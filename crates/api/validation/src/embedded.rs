//! Validation of embedded resources (`x-kubernetes-embedded-resource`) in custom resources. Models
//! apiextensions-apiserver/pkg/apiserver/schema/objectmeta/validation.go.

use super::{Errors, Field, admissionpolicy, meta};
use orrery_api::formats as text;

/// Validates the `apiVersion`, `kind` and `metadata` of an embedded resource of any kind.
pub fn embedded(object: &Field, errors: &mut Errors) {
    let version = object.at("apiVersion");
    let kind = object.at("kind");
    for field in [&version, &kind] {
        match field.value.as_str() {
            None if field.is_set() => errors.invalid(field, field, "must be a string"),
            None => errors.required(field, ""),
            Some("") => errors.invalid(field, "", "must not be empty"),
            Some(_) => {}
        }
    }
    if version.text().matches('/').count() > 1 {
        let detail = format!("unexpected GroupVersion string: {}", version.text());
        errors.invalid(&version, version.text(), detail);
    }
    if !kind.text().is_empty() {
        admissionpolicy::kind_name(&kind, errors);
    }
    let metadata = object.at("metadata");
    if metadata.value.as_map().is_none() {
        return;
    }
    // The name is optional, so a placeholder stands in for a missing one.
    let mut value = metadata.value.clone();
    if metadata.at("name").text().is_empty() {
        *value.entry("name") = "fakename".into();
    }
    let namespaced = !metadata.at("namespace").text().is_empty();
    let name = |name: &str, prefix: bool| text::name_is_path_segment(name, prefix);
    meta::create(&object.called("metadata", &value), namespaced, name, errors);
}

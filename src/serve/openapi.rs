//! Adds the API reference descriptions to the OpenAPI documents served to real clients.
//!
//! Models kube-openapi. Simulated clients do not read descriptions and the page may not have loaded
//! them, so they are added only to outgoing responses.

use orrery_api::Value;
use orrery_manifest::{descriptions, parse_json};

/// Returns whether `path` is that of an OpenAPI document.
pub(super) fn is_document_path(path: &str) -> bool {
    path == "/openapi/v2" || path.starts_with("/openapi/v3/")
}

/// Parses a document and adds the descriptions of its types and fields.
pub(super) fn with_descriptions(document: &str) -> Value {
    let mut document = parse_json(document).unwrap_or_default();
    let path = match document.at("definitions").is_null() {
        true => &["components", "schemas"][..],
        false => &["definitions"],
    };
    for (name, schema) in document.entry_path(path).make_map().iter_mut() {
        let (text, fields) = descriptions::of_definition(name);
        set_description(schema, text);
        describe_common_fields(schema);
        for (field, text) in fields {
            set_description(schema.entry_path(&["properties", field]), text);
        }
    }
    document
}

/// Describes the fields that every object has, which a custom resource's schema leaves out.
fn describe_common_fields(schema: &mut Value) {
    if schema.at("x-kubernetes-group-version-kind").is_null() {
        return;
    }
    for (field, text) in descriptions::of_definition("io.k8s.api.core.v1.ConfigMap").1 {
        let is_common = ["apiVersion", "kind", "metadata"].contains(&field);
        if is_common && !schema.at_path(&["properties", field]).is_null() {
            set_description(schema.entry_path(&["properties", field]), text);
        }
    }
}

fn set_description(schema: &mut Value, text: String) {
    if !text.is_empty() {
        *schema.entry("description") = text.into();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn types_and_fields_are_described() {
        let schemas = r#"{"io.k8s.api.core.v1.PodSpec":{"properties":{"containers":{}}},"x.Y":{}}"#;
        let check = |document: String, path: &[&str]| {
            let document = with_descriptions(&document);
            let schemas = document.at_path(path);
            let spec = schemas.at("io.k8s.api.core.v1.PodSpec");
            assert_eq!(spec.at("description").text(), "PodSpec is a description of a pod.");
            let containers = spec.at_path(&["properties", "containers", "description"]);
            assert!(containers.text().starts_with("List of containers belonging to the pod."));
            assert_eq!(schemas.at("x.Y").to_json(), "{}");
        };
        check(format!(r#"{{"definitions":{schemas}}}"#), &["definitions"]);
        check(format!(r#"{{"components":{{"schemas":{schemas}}}}}"#), &["components", "schemas"]);
    }
}

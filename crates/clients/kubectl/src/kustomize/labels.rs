//! The `labels`, `commonLabels` and `commonAnnotations` transformers.
//!
//! Models kustomize/api/internal/builtins {Label,Annotations}Transformer.

use super::config::{self, TransformerConfig};
use super::field_spec::{self, CreateKind, FieldSpec};
use super::id::Gvk;
use super::resmap::ResMap;
use orrery_api::{Fields, Str, Value};

/// Adds the kustomization's labels and annotations to all resources.
pub(super) fn add(
    resources: &mut ResMap,
    config: &TransformerConfig,
    kustomization: &Value,
) -> Result<(), String> {
    for labels in kustomization.at("labels").items() {
        let wrap_error = |error| format!("failed to merge labels: {error}");
        let mut specs: Vec<FieldSpec> =
            labels.at("fields").items().iter().map(FieldSpec::read).collect();
        config::merge(&mut specs, config.section("labels")).map_err(wrap_error)?;
        let is_on = |name: &str| labels.at(name).as_bool() == Some(true);
        if is_on("includeSelectors") {
            config::merge(&mut specs, config.section("commonLabels")).map_err(wrap_error)?;
        } else {
            if is_on("includeTemplates") {
                config::merge(&mut specs, config.section("templateLabels")).map_err(wrap_error)?;
            }
            let path = Str::new_static("metadata/labels");
            let metadata_labels = FieldSpec { gvk: Gvk::default(), path, create: true };
            config::merge(&mut specs, &[metadata_labels]).map_err(wrap_error)?;
        }
        set_entries(resources, &specs, labels.at("pairs"))?;
    }
    set_entries(resources, config.section("commonLabels"), kustomization.at("commonLabels"))?;
    set_entries(
        resources,
        config.section("commonAnnotations"),
        kustomization.at("commonAnnotations"),
    )
}

fn set_entries(resources: &mut ResMap, specs: &[FieldSpec], pairs: &Value) -> Result<(), String> {
    for resource in &mut resources.0 {
        for (key, value) in pairs.as_map().into_iter().flat_map(Fields::iter) {
            for spec in specs {
                let change = &mut |map: &mut Value| field_spec::set_entry(map, key, value);
                spec.visit(&mut resource.value, CreateKind::Map, change)?;
            }
        }
    }
    Ok(())
}

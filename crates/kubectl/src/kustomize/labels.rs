//! The `labels`, `commonLabels` and `commonAnnotations` transformers.
//!
//! Models kustomize/api/internal/builtins {Label,Annotations}Transformer.

use super::config::{self, Config};
use super::id::Gvk;
use super::place::{self, Made, Place};
use super::resources::Resources;
use orrery_api::{Fields, Str, Value};

/// Adds the kustomization's labels and annotations to all resources.
pub fn add(resources: &mut Resources, config: &Config, settings: &Value) -> Result<(), String> {
    for labels in settings.at("labels").items() {
        let failed = |why| format!("failed to merge labels: {why}");
        let mut places: Vec<Place> = labels.at("fields").items().iter().map(Place::read).collect();
        config::merge(&mut places, config.of("labels")).map_err(failed)?;
        let is_on = |name: &str| labels.at(name).as_bool() == Some(true);
        if is_on("includeSelectors") {
            config::merge(&mut places, config.of("commonLabels")).map_err(failed)?;
        } else {
            if is_on("includeTemplates") {
                config::merge(&mut places, config.of("templateLabels")).map_err(failed)?;
            }
            let path = Str::new_static("metadata/labels");
            let own = Place { gvk: Gvk::default(), path, is_made: true };
            config::merge(&mut places, &[own]).map_err(failed)?;
        }
        put_all(resources, &places, labels.at("pairs"))?;
    }
    put_all(resources, config.of("commonLabels"), settings.at("commonLabels"))?;
    put_all(resources, config.of("commonAnnotations"), settings.at("commonAnnotations"))
}

fn put_all(resources: &mut Resources, places: &[Place], pairs: &Value) -> Result<(), String> {
    for resource in &mut resources.0 {
        for (key, value) in pairs.as_map().into_iter().flat_map(Fields::iter) {
            for place in places {
                let change = &mut |map: &mut Value| place::put(map, key, value);
                place.visit(&mut resource.value, Made::Map, change)?;
            }
        }
    }
    Ok(())
}

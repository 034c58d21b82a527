//! The `patches`, `patchesStrategicMerge` and `patchesJson6902` transformers.
//!
//! Models kustomize/api/internal/builtins {Patch,PatchStrategicMerge,PatchJson6902}Transformer. All
//! patches are loaded before the first is applied.

use super::loader::Loader;
use super::merge;
use super::resmap::ResMap;
use super::resource::{self, Resource};
use super::target::plugin_config_error;
use orrery_api::{Fields, Str, Value, patch};
use orrery_manifest as manifest;
use orrery_sim::{Printout, wrap};

/// A parsed patch entry.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Patch {
    body: PatchBody,
    /// The target selector. If `None`, each patch applies to the object that it names.
    target: Option<Value>,
    /// The patch's path or inline text, for error messages.
    source: String,
    /// The `allowNameChange` and `allowKindChange` options.
    allowed_changes: (bool, bool),
    /// True if it comes from the deprecated `patchesStrategicMerge` or `patchesJson6902`.
    is_deprecated: bool,
}

#[derive(Clone, PartialEq, Debug)]
enum PatchBody {
    StrategicMerge(Vec<Resource>),
    Json(Value),
}

/// Loads `patchesStrategicMerge`.
pub(super) fn read_strategic_merge(
    kustomization: &Value,
    loader: &Loader<'_>,
) -> Result<Vec<Patch>, Printout> {
    let paths = kustomization.at("patchesStrategicMerge");
    if paths.items().is_empty() {
        return Ok(Vec::new());
    }
    let read = |item: &Value| match resource::read(item.text()) {
        Ok(patches) => Ok(patches),
        Err(_) => {
            let text = loader.read(item.text())?;
            resource::read(&text).map_err(|error| with_file_name(&error, item.text()).into())
        }
    };
    let all = paths.items().iter().map(read).collect::<Result<Vec<_>, Printout>>();
    let config = || Value::map([("paths", paths.clone())]);
    let all = all.map(|all| all.concat()).and_then(|all| match all.is_empty() {
        true => {
            let paths: Vec<&str> = paths.items().iter().map(Value::text).collect();
            Err(format!("patch appears to be empty; files=[{}], Patch=", paths.join(" ")).into())
        }
        false => Ok(all),
    });
    let all = all.map_err(|error| {
        plugin_config_error("PatchStrategicMergeTransformer", &config(), &error)
    })?;
    let patch = Patch {
        body: PatchBody::StrategicMerge(all),
        target: None,
        source: String::new(),
        allowed_changes: (false, false),
        is_deprecated: true,
    };
    Ok(vec![patch])
}

/// Adds the file name to a malformed YAML error. Models kusterr.Handler.
pub(super) fn with_file_name(error: &str, file: &str) -> String {
    match error.contains("MalformedYAMLError") {
        true => format!("{error} in File: {file}"),
        false => error.to_owned(),
    }
}

/// Loads `patches`.
pub(super) fn read(kustomization: &Value, loader: &Loader<'_>) -> Result<Vec<Patch>, Printout> {
    let read = |item: &Value| {
        read_one(item, loader)
            .map_err(|error| plugin_config_error("PatchTransformer", item, &error))
    };
    kustomization.at("patches").items().iter().map(read).collect()
}

fn read_one(item: &Value, loader: &Loader<'_>) -> Result<Patch, Printout> {
    let text = item.at("patch").text().trim();
    let path = item.at("path").text();
    let config = || manifest::to_yaml(item);
    let (text, source) = match (text, path) {
        ("", "") => {
            return Err(format!("must specify one of patch and path in\n{}", config()).into());
        }
        (text, "") => (Str::from(text), format!("[patch: {text:?}]")),
        ("", path) => {
            let text = loader.read(path).map_err(|error| {
                wrap!(error, "failed to get the patch file from path({path}): {error}")
            })?;
            (text, format!("[path: {path:?}]"))
        }
        _ => {
            return Err(
                format!("patch and path can't be set at the same time\n{}", config()).into()
            );
        }
    };
    let body = match (resource::read(&text), operations(&text)) {
        (Ok(merge), Ok(json)) if !merge.is_empty() && !json.items().is_empty() => {
            return Err(
                format!("illegally qualifies as both an SM and JSON patch: {source}").into()
            );
        }
        (Ok(patches), _) => PatchBody::StrategicMerge(patches),
        (Err(_), Ok(operations)) => PatchBody::Json(operations),
        (Err(_), Err(_)) => {
            return Err(format!("unable to parse SM or JSON patch from {source}").into());
        }
    };
    let is_on = |name: &str| item.at("options").at(name).as_bool() == Some(true);
    let target = item.at("target");
    Ok(Patch {
        body,
        target: (!target.is_null()).then(|| target.clone()),
        source,
        allowed_changes: (is_on("allowNameChange"), is_on("allowKindChange")),
        is_deprecated: false,
    })
}

/// Parses a JSON patch: as JSON if it starts with `[`, otherwise as YAML.
fn operations(text: &str) -> Result<Value, String> {
    let value = if text.starts_with('[') {
        manifest::parse_json(text).map_err(|error| error.message)?
    } else {
        let (documents, error) = manifest::read_as(text, manifest::Dialect::UNMARSHAL);
        match (documents.into_iter().next(), error) {
            (_, Some(error)) => return Err(resource::yaml_error_message(&error).to_owned()),
            (document, None) => document.map(|document| document.value).unwrap_or_default(),
        }
    };
    let is_operation = |item: &Value| matches!(item, Value::Map(_));
    match &value {
        Value::Null if !text.is_empty() => Ok(value),
        Value::List(items) if items.iter().all(is_operation) => Ok(value),
        _ => Err("empty json patch operations".to_owned()),
    }
}

/// Loads `patchesJson6902`.
pub(super) fn read_json(
    kustomization: &Value,
    loader: &Loader<'_>,
) -> Result<Vec<Patch>, Printout> {
    let read = |item: &Value| {
        let config = [("jsonOp", "patch"), ("path", "path"), ("target", "target")];
        let present = config.into_iter().filter(|(_, field)| !item.at(field).is_empty());
        let config: Fields =
            present.map(|(name, field)| (name.into(), item.at(field).clone())).collect();
        read_one_json(item, loader).map_err(|error| {
            plugin_config_error("PatchJson6902Transformer", &config.into(), &error)
        })
    };
    kustomization.at("patchesJson6902").items().iter().map(read).collect()
}

fn read_one_json(item: &Value, loader: &Loader<'_>) -> Result<Patch, Printout> {
    let target = item.at("target");
    let text = item.at("patch").text();
    let path = item.at("path").text();
    if target.at("name").text().is_empty() {
        return Err("must specify the target name".into());
    }
    let text = match (text, path) {
        ("", "") => return Err("empty file path and empty jsonOp".into()),
        (text, "") => Str::from(text),
        ("", path) => loader.read(path)?,
        _ => return Err("must specify a file path or jsonOp, not both".into()),
    };
    if text.is_empty() {
        return Err(format!("patch file '{path}' empty seems to be empty").into());
    }
    let operations = operations(&text).map_err(|error| format!("decoding {text}: {error}"))?;
    if operations.items().is_empty() {
        return Err(format!("patch appears to be empty; file={path}, JsonOp={text}").into());
    }
    Ok(Patch {
        body: PatchBody::Json(operations),
        target: Some(target.clone()),
        source: String::new(),
        allowed_changes: (false, false),
        is_deprecated: true,
    })
}

impl Patch {
    /// Applies the patch to its targets.
    pub(super) fn apply(&self, resources: &mut ResMap) -> Result<(), String> {
        match (&self.body, &self.target) {
            (PatchBody::Json(_), None) => {
                Err(format!("must specify a target for JSON patch {}", self.source))
            }
            (PatchBody::Json(operations), Some(target)) => {
                for at in resources.select(target)? {
                    self.apply_json(&mut resources.0[at], operations)?;
                }
                Ok(())
            }
            (PatchBody::StrategicMerge(patches), Some(_)) if patches.len() > 1 => Err(format!(
                "Multiple Strategic-Merge Patches in one `patches` entry is not allowed to set \
                 `patches.target` field: {}",
                self.source
            )),
            (PatchBody::StrategicMerge(patches), Some(target)) => {
                let selected = resources.select(target)?;
                patches.iter().try_for_each(|patch| self.merge(resources, &selected, patch))
            }
            (PatchBody::StrategicMerge(patches), None) => patches.iter().try_for_each(|patch| {
                let id = patch.original();
                let at = resources.find(&id).map_err(|error| match self.is_deprecated {
                    true => error,
                    false => format!("no resource matches strategic merge patch \"{id}\": {error}"),
                })?;
                self.merge(resources, &[at], patch)
            }),
        }
    }

    fn apply_json(&self, resource: &mut Resource, operations: &Value) -> Result<(), String> {
        if !self.is_deprecated {
            resource.store_previous_id();
        }
        let path = ["metadata", "annotations"];
        if resource.has_build_metadata() && resource.value.at_path(&path).is_null() {
            // Upstream's internal annotations make this map exist, so patches can rely on it.
            resource.value.entry_path(&path).make_map();
        }
        resource.styles.marshal(&mut resource.value);
        resource.value =
            patch::apply_json(&resource.value, operations).map_err(|e| e.to_string())?;
        Ok(())
    }

    /// Merges one patch into the resources at the indexes `selected`, dropping those that it
    /// deletes.
    fn merge(
        &self,
        resources: &mut ResMap,
        selected: &[usize],
        patch: &Resource,
    ) -> Result<(), String> {
        let before = std::mem::take(&mut resources.0);
        for (at, mut resource) in before.into_iter().enumerate() {
            if selected.contains(&at) {
                let id = resource.id();
                let (allow_name_change, allow_kind_change) = self.allowed_changes;
                if allow_name_change || allow_kind_change {
                    resource.store_previous_id();
                }
                let schema = merge::Schema::of(&resource.value);
                resource.styles.merge(&mut resource.value, Some(&patch.styles), schema);
                let mut patch = patch.value.clone();
                *patch.entry("apiVersion") = resource.value.at("apiVersion").clone();
                let Some(mut merged) = merge::apply(&resource.value, &patch)? else { continue };
                if !allow_kind_change {
                    *merged.entry("kind") = id.gvk.kind.clone().into();
                }
                resource.value = merged;
                if !allow_name_change {
                    resource.rename(id.name);
                }
                let meta = resource.value.entry("metadata").make_map();
                match id.namespace.as_str() {
                    "" => _ = meta.remove("namespace"),
                    namespace => _ = meta.insert("namespace", namespace.into()),
                }
            }
            resources.append(resource)?;
        }
        Ok(())
    }
}

//! Reads a kustomization with the files that it and its bases name, and renders it.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::files::{self, Collected, identity, name};
use crate::failure::{Failure, FailureKind};
use crate::platform::shell_word;
use crate::{chart, gitignore};
use orrery_api::Value;
use orrery_load::{GapKind, KUSTOMIZATIONS, Rendered};
use orrery_manifest as manifest;
use orrery_report::{Recipe, Tool};

/// The fields that hold paths, in a kustomization or in the configuration of a built-in plugin.
const PATH_FIELDS: &str = "resources bases components crds configurations generators transformers \
    validators patches patchesStrategicMerge path paths files envs env targetFilePath valuesFile \
    additionalValuesFiles";
/// The fields whose keys the user chooses.
const MAP_FIELDS: &str = "annotations commonAnnotations commonLabels labels metadata valuesInline";
/// The most kustomizations that include each other in a chain.
const DEPTH_MAX: usize = 100;

/// Returns the files that make a folder a kustomization. kustomize refuses more than one.
pub(super) fn indexes(folder: &Path) -> impl Iterator<Item = PathBuf> {
    KUSTOMIZATIONS.into_iter().map(|name| folder.join(name)).filter(|it| it.is_file())
}

pub(super) fn is_component(folder: &Path) -> bool {
    let texts = indexes(folder).filter_map(|it| files::text(&it).ok());
    texts.flat_map(|it| manifest::read(&it).0).any(|it| it.value.at("kind").text() == "Component")
}

/// Returns the identity of each file and folder that a kustomization reads, also of its own.
pub(super) fn included(folder: &Path) -> BTreeSet<PathBuf> {
    let mut reader = Reader::default();
    // Rendering reports the error.
    _ = reader.add(folder);
    reader.seen.iter().map(|it| identity(Path::new(it))).collect()
}

pub(super) fn collect(folder: &Path) -> Result<Collected, String> {
    let mut reader = Reader::default();
    reader.add(folder)?;
    Ok(reader.files)
}

pub(super) fn render(folder: &Path, given: Recipe) -> Result<Rendered, Failure> {
    let recipe = collect(folder).map(|it| it.recipe(Tool::Kustomize, folder, given));
    recipe.and_then(files::render).map(with_ignored_files).map_err(|reason| {
        let is_restricted = reason.contains("security; file");
        let flag = if is_restricted { " --load-restrictor LoadRestrictionsNone" } else { "" };
        let line =
            format!("kubectl kustomize {}{flag} | orrery check -", shell_word(&name(folder)));
        let cause = cause(reason.trim_start_matches("error: ")).to_owned();
        Failure { unit: name(folder), cause, kind: FailureKind::Unrendered(line) }
    })
}

fn with_ignored_files(mut rendered: Rendered) -> Rendered {
    for gap in &mut rendered.gaps {
        if matches!(&gap.kind, GapKind::MissingFile(path) if gitignore::is_ignored(path.as_ref())) {
            gap.kind = GapKind::IgnoredFile;
        }
    }
    rendered
}

/// Returns kustomize's error without the chain of bases that leads to it.
pub(super) fn cause(error: &str) -> &str {
    // kustomize tries each resource as a file, and then as a folder.
    let inner = error.rsplit("must resolve to a file': ").next().unwrap_or(error);
    let inner = inner.split("': must build at directory").next().unwrap_or(inner);
    match inner.rsplit_once("accumulating resources from ") {
        Some((_, own)) => own.rfind("lstat ").map_or(own, |at| &own[at..]),
        None => inner.trim_start_matches("recursed accumulation of path "),
    }
}

#[derive(Default)]
struct Reader {
    files: Collected,
    seen: BTreeSet<String>,
    /// The identities of the kustomizations that led to the current one.
    ancestors: Vec<PathBuf>,
}

impl Reader {
    /// Adds a file or a kustomization. Returns the paths that the plugins in it name, which start
    /// at the kustomization that uses them.
    fn add(&mut self, path: &Path) -> Result<BTreeSet<String>, String> {
        let id = identity(path);
        if self.ancestors.contains(&id) {
            return Err(format!("cycle detected: {} includes itself", name(path)));
        }
        if self.ancestors.len() > DEPTH_MAX {
            return Err(format!("more than {DEPTH_MAX} kustomizations lead to {}", name(path)));
        }
        if !self.seen.insert(name(path)) {
            return Ok(BTreeSet::new());
        }
        if path.is_file() {
            return Ok(plugin_paths(self.files.add(path)?).into_iter().collect());
        }
        self.ancestors.push(id);
        let mut of_plugins = BTreeSet::new();
        for index in indexes(path) {
            self.seen.insert(name(&index));
            let documents = manifest::read(self.files.add(&index)?).0;
            for named in documents.iter().flat_map(|it| paths(&it.value, "")) {
                of_plugins.extend(self.add(&path.join(named))?);
            }
            documents.iter().try_for_each(|it| self.add_charts(path, &it.value))?;
        }
        for file in of_plugins.iter().map(|it| path.join(it)).filter(|it| it.is_file()) {
            self.add(&file)?;
        }
        self.ancestors.pop();
        Ok(of_plugins)
    }

    /// Adds the charts of `helmCharts` that are on the disk.
    fn add_charts(&mut self, folder: &Path, fields: &Value) -> Result<(), String> {
        let home = fields.at("helmGlobals").at("chartHome").as_str().unwrap_or("charts");
        for entry in fields.at("helmCharts").items() {
            let chart = Path::new(home).join(entry.at("name").text());
            let path = folder.join(&chart);
            if chart.is_relative() && chart::is_chart(&path) && self.seen.insert(name(&path)) {
                for file in chart::collect(&path)?.files {
                    self.seen.insert(file.name.clone());
                    self.files.push(file)?;
                }
            }
        }
        Ok(())
    }
}

/// Returns the paths in the configurations of built-in plugins, and of ksops.
fn plugin_paths(text: &str) -> Vec<String> {
    const VERSIONS: [&str; 2] = ["builtin", "viaduct.ai/v1"];
    let has_any = VERSIONS.iter().any(|it| text.contains(it));
    let documents = if has_any { manifest::read(text).0 } else { Vec::new() };
    let plugins =
        documents.iter().filter(|it| VERSIONS.contains(&it.value.at("apiVersion").text()));
    plugins.flat_map(|it| paths(&it.value, "")).collect()
}

/// Returns the relative paths in the value of a field.
fn paths(value: &Value, field: &str) -> Vec<String> {
    let is_among = |all: &str| all.split_whitespace().any(|it| it.eq_ignore_ascii_case(field));
    match value {
        _ if is_among(MAP_FIELDS) => Vec::new(),
        Value::Map(fields) => fields.iter().flat_map(|(key, it)| paths(it, key)).collect(),
        Value::List(items) => items.iter().flat_map(|it| paths(it, field)).collect(),
        Value::Str(text) if text.contains('\n') => plugin_paths(text),
        Value::Str(text) if is_among(PATH_FIELDS) => {
            // A generator names a file as `KEY=PATH`.
            let path = text.rsplit('=').next().filter(|_| field == "files").unwrap_or(text);
            let is_local = !path.is_empty() && Path::new(path).is_relative();
            is_local.then(|| path.to_owned()).into_iter().collect()
        }
        _ => Vec::new(),
    }
}

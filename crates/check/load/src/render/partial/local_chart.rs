//! An entry of `helmCharts` whose chart is among the files, rendered as `--enable-helm` would.

use super::{file_from, path_from};
use crate::render::render_partly;
use orrery_api::Value;
use orrery_manifest::to_yaml;
use orrery_report::{Recipe, Source};

/// The fields of an entry that are honored, or that make no difference to a test.
const FIELDS: [&str; 9] = [
    "name",
    "version",
    "releaseName",
    "namespace",
    "valuesFile",
    "valuesInline",
    "additionalValuesFiles",
    "includeCRDs",
    "skipTests",
];

/// Returns the chart's manifests; `None` unless all of it can be rendered.
pub(super) fn render(
    recipe: &Recipe,
    index: &Source,
    entry: &Value,
    fields: &Value,
) -> Option<String> {
    if entry.as_map()?.iter().any(|(key, _)| !FIELDS.contains(&key.as_str())) {
        return None;
    }
    let home = fields.at("helmGlobals").at("chartHome").as_str().unwrap_or("charts");
    let directory = path_from(index, &format!("{home}/{}", entry.at("name").text()));
    let file = |path: &Value| file_from(recipe, index, path.text()).cloned();
    let mut values = Vec::new();
    if !entry.at("valuesFile").is_null() {
        values.push(file(entry.at("valuesFile"))?);
    }
    values.push(Source::new(&index.name, to_yaml(entry.at("valuesInline"))));
    for path in entry.at("additionalValuesFiles").items() {
        values.push(file(path)?);
    }
    let namespace = entry.at("namespace").as_str().or(fields.at("namespace").as_str());
    let chart = Recipe {
        files: recipe.files.iter().filter(|it| it.name.starts_with(&directory)).cloned().collect(),
        directory,
        working_directory: recipe.working_directory.clone(),
        release: entry.at("releaseName").as_str().unwrap_or("release-name").to_owned(),
        values,
        flags: namespace.iter().map(|it| format!("--namespace={it}")).collect(),
        ..Recipe::default()
    };
    let rendered = render_partly(chart).ok().filter(|it| it.gaps.is_empty())?;
    Some(rendered.sources.iter().map(|it| format!("---\n{}", it.text)).collect())
}

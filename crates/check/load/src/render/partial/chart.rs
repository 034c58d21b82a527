//! A chart without the subcharts that `helm dependency build` would fetch.

use super::{Gap, GapKind, parse, retain};
use orrery_api::Value;
use orrery_finding_texts::stress as texts;
use orrery_manifest::to_yaml;
use orrery_report::{Recipe, Source};

/// Removes the dependencies that `charts/` lacks.
pub(in crate::render) fn reduce(recipe: &mut Recipe) -> Vec<Gap> {
    let mut gaps = Vec::new();
    for index in ["Chart.yaml", "requirements.yaml"].map(|it| recipe.path(it)) {
        let Some(at) = recipe.files.iter().position(|it| it.name == index) else { continue };
        let written = parse(&recipe.files[at]);
        let mut reduced = written.clone();
        retain(&mut reduced, "dependencies", |dependency| {
            let is_present = has_subchart(recipe, dependency.at("name").text());
            if !is_present {
                gaps.extend(gap_of(recipe, dependency));
            }
            is_present
        });
        if reduced != written {
            recipe.files[at].text = to_yaml(&reduced);
        }
    }
    gaps
}

fn has_subchart(recipe: &Recipe, name: &str) -> bool {
    let folder = recipe.path("charts/");
    recipe.files.iter().any(|file| {
        file.name.strip_prefix(&folder).is_some_and(|path| match path.split_once('/') {
            Some((_, inner)) => inner == "Chart.yaml" && parse(file).at("name").text() == name,
            None => path.starts_with(name),
        })
    })
}

/// Returns `None` if the values turn the subchart off.
fn gap_of(recipe: &Recipe, dependency: &Value) -> Option<Gap> {
    let name = dependency.at("name").text();
    let key = dependency.at("alias").as_str().unwrap_or(name);
    let is_defaults = |it: &&Source| it.name == recipe.path("values.yaml");
    let files = recipe.files.iter().filter(is_defaults).chain(&recipe.values);
    let values: Vec<Value> = files.map(parse).collect();
    let condition = dependency.at("condition").text();
    let path: Vec<&str> = condition.split('.').collect();
    let is_enabled = values.iter().rev().find_map(|it| it.at_path(&path).as_bool());
    if is_enabled == Some(false) && recipe.flags.iter().all(|it| !it.contains(condition)) {
        return None;
    }
    let own = values.iter().flat_map(|it| [it.at(key), it.at("global"), it.at("tags")]);
    let mut inputs: String = own.chain([dependency]).map(Value::to_json).collect();
    inputs.extend(recipe.flags.iter().filter(|it| it.contains(key)).cloned());
    let lock = recipe.files.iter().find(|it| it.name == recipe.path("Chart.lock"));
    inputs.extend(lock.map(|it| parse(it).at("dependencies").to_json()));
    Some(Gap {
        reason: texts::missing_subchart(name, &recipe.directory),
        inputs,
        kind: GapKind::Objects,
    })
}

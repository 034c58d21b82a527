//! The Applications of an ApplicationSet, for its generators of lists and of Git directories.

use std::path::{Path, PathBuf};

use crate::files;
use crate::walk::matches;
use orrery_api::Value;

/// The most Applications of one set.
const APPLICATIONS_MAX: usize = 1000;

/// Returns the template with each set of parameters. `roots` may be the top of the repository.
pub(super) fn expand(set: &Value, roots: &[PathBuf]) -> Vec<Value> {
    let mut parameters = Vec::new();
    for generator in set.at("spec").at("generators").items() {
        parameters.extend_from_slice(generator.at("list").at("elements").items());
        let patterns = generator.at("git").at("directories").items();
        let found = roots.iter().map(|it| directories(patterns, it)).find(|it| !it.is_empty());
        parameters.extend(found.iter().flatten().map(|it| of_directory(it)));
    }
    if parameters.is_empty() {
        // Other generators often vary only the cluster.
        parameters.push(Value::Null);
    }
    let template = set.at("spec").at("template");
    let filled = parameters.iter().take(APPLICATIONS_MAX).map(|it| fill(template, it));
    let has_variables = |it: &Value| {
        ["source", "sources"].iter().any(|field| it.at("spec").at(field).to_json().contains("{{"))
    };
    filled.filter(|it| !has_variables(it)).collect()
}

fn directories(patterns: &[Value], root: &Path) -> Vec<String> {
    let (excluded, included): (Vec<&Value>, Vec<&Value>) =
        patterns.iter().partition(|it| it.at("exclude").as_bool() == Some(true));
    let mut all = Vec::new();
    for pattern in included {
        let mut folders = vec![root.to_owned()];
        for step in pattern.at("path").text().split('/') {
            let is_match = |path: &PathBuf| {
                let own = path.file_name().unwrap_or_default().to_string_lossy();
                path.is_dir() && !own.starts_with('.') && matches(step, &own)
            };
            let below = folders.iter().flat_map(|it| files::list(it)).flatten();
            folders = below.filter(is_match).take(APPLICATIONS_MAX).collect();
        }
        all.extend(folders.iter().map(|it| files::name(&files::relative_to(root, it))));
    }
    all.retain(|path| excluded.iter().all(|it| !matches(it.at("path").text(), path)));
    all
}

/// Returns the parameters of a directory, in both of Argo CD's syntaxes.
fn of_directory(path: &str) -> Value {
    let base = path.rsplit('/').next().unwrap_or(path);
    let mut parameters = Value::map([
        ("path", path.into()),
        ("path.path", path.into()),
        ("path.basename", base.into()),
        ("path.basenameNormalized", base.replace('_', "-").into()),
    ]);
    for (at, segment) in path.split('/').enumerate() {
        *parameters.entry(&format!("path[{at}]")) = segment.into();
        *parameters.entry(&format!("index .path.segments {at}")) = segment.into();
    }
    parameters
}

fn fill(template: &Value, parameters: &Value) -> Value {
    let mut filled = template.clone();
    match template {
        Value::Map(_) => {
            filled.make_map().iter_mut().for_each(|(_, it)| *it = fill(it, parameters))
        }
        Value::List(_) => filled.make_list().iter_mut().for_each(|it| *it = fill(it, parameters)),
        Value::Str(text) => filled = fill_text(text, parameters).into(),
        _ => {}
    }
    filled
}

fn fill_text(text: &str, parameters: &Value) -> String {
    let mut pieces = text.split("{{");
    let mut filled = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let (key, rest) = piece.split_once("}}").unwrap_or_default();
        match parameters.at(key.trim().trim_start_matches('.')).as_str() {
            Some(value) => filled.extend([value, rest]),
            None => filled.extend(["{{", piece]),
        }
    }
    filled
}

//! The patches of a kustomization whose targets may be in a part that was not rendered.

use super::{Gap, documents, documents_of, file_from, is_index, parse, path_from, retain};
use orrery_api::Value;
use orrery_manifest::to_yaml;
use orrery_view::stress::{Recipe, Source};

const LISTS: [&str; 3] = ["patchesStrategicMerge", "patches", "patchesJson6902"];
const GENERATORS: [&str; 2] = ["configMapGenerator", "secretGenerator"];
/// The other fields that change the objects of a missing part.
const TRANSFORMERS: [&str; 6] =
    ["namespace", "namePrefix", "nameSuffix", "commonLabels", "labels", "replacements"];

/// Returns each patch of a kustomization with its text and a target; `None` if one is unreadable.
fn all(recipe: &Recipe, index: &Source) -> Option<Vec<Value>> {
    let fields = parse(index);
    let mut patches = Vec::new();
    for entry in LISTS.iter().flat_map(|it| fields.at(it).items()) {
        let named =
            [entry, entry.at("path"), entry.at("patch")].into_iter().find_map(Value::as_str);
        let documents = documents_of(recipe, index, named?);
        if documents.first()?.as_str().is_some() {
            return None;
        }
        for patch in documents {
            let name = patch.at("metadata").at("name").clone();
            let target = match entry.at("target") {
                Value::Null => Value::map([("kind", patch.at("kind").clone()), ("name", name)]),
                target => target.clone(),
            };
            patches.push(Value::map([("patch", to_yaml(&patch).into()), ("target", target)]));
        }
    }
    Some(patches)
}

/// Returns whether a generator merges into an object that no file defines.
fn lacks_base(recipe: &Recipe, generator: &Value) -> bool {
    let merges = |it: &Value| matches!(it.at("behavior").text(), "merge" | "replace");
    let name = generator.at("name");
    let defines = |object: Value| {
        let mut generators = GENERATORS.iter().flat_map(|it| object.at(it).items());
        let is_plain = matches!(object.at("kind").text(), "ConfigMap" | "Secret");
        is_plain && object.at("metadata").at("name") == name
            || generators.any(|it| it.at("name") == name && !merges(it))
    };
    let is_resource = |file: &Source| {
        recipe.files.iter().filter(|it| is_index(it)).any(|index| {
            parse(index)
                .at("resources")
                .items()
                .iter()
                .any(|it| path_from(index, it.text()) == file.name)
        })
    };
    let files = recipe.files.iter().filter(|it| it.text.contains(name.text()));
    let files = files.filter(|it| is_index(it) || is_resource(it));
    merges(generator) && !files.flat_map(|it| documents(&it.text)).any(defines)
}

/// Gives each patch a target, with which kustomize does not demand a match, and removes the
/// generators that have nothing to merge into.
pub(in crate::render) fn make_optional(recipe: &mut Recipe) {
    let original = recipe.clone();
    for index in recipe.files.iter_mut().filter(|it| is_index(it)) {
        let mut fields = parse(index);
        if let Some(patches) = all(&original, index).filter(|_| fields.as_map().is_some()) {
            fields.make_map().retain(|key, _| !LISTS.contains(&key));
            *fields.entry("patches") = patches.into();
            GENERATORS
                .iter()
                .for_each(|list| retain(&mut fields, list, |it| !lacks_base(&original, it)));
            index.text = to_yaml(&fields);
        }
    }
}

/// Adds what may apply to the missing parts to their inputs.
pub(in crate::render) fn add_unused(recipe: &Recipe, output: &str, gaps: &mut [Gap]) {
    if gaps.is_empty() {
        return;
    }
    let objects = documents(output);
    let mut unused = Vec::new();
    for index in recipe.files.iter().filter(|it| is_index(it)) {
        let has_target = |patch: &Value| {
            let target = patch.at("target");
            objects.iter().any(|it| {
                it.at("kind") == target.at("kind")
                    && it.at("metadata").at("name") == target.at("name")
            })
        };
        unused.extend(all(recipe, index).into_iter().flatten().filter(|it| !has_target(it)));
        let fields = parse(index);
        let generators = GENERATORS.iter().flat_map(|it| fields.at(it).items());
        for generator in generators.filter(|it| lacks_base(recipe, it)) {
            let paths = ["files", "envs"].iter().flat_map(|it| generator.at(it).items());
            let files =
                paths.filter_map(|it| file_from(recipe, index, it.text().rsplit('=').next()?));
            unused.extend(files.map(|it| it.text.as_str().into()).chain([generator.clone()]));
        }
        let is_shown = |it: &&Value| {
            output.contains(it.at("newName").as_str().unwrap_or(it.at("name").text()))
        };
        unused.extend(fields.at("images").items().iter().filter(|it| !is_shown(it)).cloned());
        unused
            .extend(TRANSFORMERS.iter().map(|it| fields.at(it).clone()).filter(|it| !it.is_null()));
    }
    for gap in gaps.iter_mut().filter(|it| !it.is_supplied) {
        gap.inputs.extend(unused.iter().map(Value::to_json));
    }
}

//! The patches of a kustomization whose targets may be in a part that was not rendered.

use super::{Gap, GapKind, documents, documents_of, file_from, is_index, parse, retain};
use orrery_api::Value;
use orrery_finding_texts::stress as texts;
use orrery_manifest::to_yaml;
use orrery_report::{Recipe, Source};
use orrery_rules::references::has_text;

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

/// Returns whether a file among the resources has an object of this name and of one of the kinds.
fn is_defined(recipe: &Recipe, kinds: &[&str], name: &Value) -> bool {
    recipe.files.iter().filter(|it| is_index(it)).any(|index| {
        let fields = parse(index);
        let resources = fields.at("resources").items().iter();
        let files = resources.filter_map(|it| file_from(recipe, index, it.text()));
        let mut objects =
            files.filter(|it| it.text.contains(name.text())).flat_map(|it| documents(&it.text));
        objects
            .any(|it| kinds.contains(&it.at("kind").text()) && it.at("metadata").at("name") == name)
    })
}

fn generators(fields: &Value) -> impl Iterator<Item = &Value> {
    GENERATORS.iter().flat_map(|it| fields.at(it).items())
}

/// Returns whether a generator merges into an object that no file defines.
fn lacks_base(recipe: &Recipe, generator: &Value) -> bool {
    let merges = |it: &Value| matches!(it.at("behavior").text(), "merge" | "replace");
    let name = generator.at("name");
    let generates =
        |fields: Value| generators(&fields).any(|it| it.at("name") == name && !merges(it));
    merges(generator)
        && !is_defined(recipe, &["ConfigMap", "Secret"], name)
        && !recipe.files.iter().filter(|it| is_index(it)).map(parse).any(generates)
}

/// Returns whether an entry of `replicas` is for a workload that no file defines.
fn lacks_workload(recipe: &Recipe, entry: &Value) -> bool {
    !is_defined(recipe, &["Deployment", "StatefulSet"], entry.at("name"))
}

/// Gives each patch a target, with which kustomize does not demand a match, and removes the
/// generators and the counts of replicas that have nothing to apply to.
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
            retain(&mut fields, "replicas", |it| !lacks_workload(&original, it));
            index.text = to_yaml(&fields);
        }
    }
}

/// Removes the replacements that copy a field from an object that no file defines.
pub(in crate::render) fn drop_replacements(recipe: &mut Recipe) -> Vec<Gap> {
    let original = recipe.clone();
    let lacks_source = |replacement: &Value| {
        let source = replacement.at("source");
        let is_named = !source.at("kind").is_null() && !source.at("name").is_null();
        is_named && !is_defined(&original, &[source.at("kind").text()], source.at("name"))
    };
    let mut gaps = Vec::new();
    for index in recipe.files.iter_mut().filter(|it| is_index(it)) {
        let mut fields = parse(index);
        let mut all = Vec::new();
        for entry in fields.at("replacements").items() {
            let file = file_from(&original, index, entry.at("path").text());
            match file.map_or_else(|| entry.clone(), parse) {
                Value::List(listed) => all.extend(listed.iter().cloned()),
                single => all.push(single),
            }
        }
        let (dropped, kept): (Vec<Value>, Vec<Value>) = all.into_iter().partition(lacks_source);
        if dropped.is_empty() {
            continue;
        }
        let reason = texts::unknown_replacements(&index.name);
        gaps.push(Gap { reason, inputs: Value::from(dropped).to_json(), kind: GapKind::Edits });
        *fields.entry("replacements") = kept.into();
        index.text = to_yaml(&fields);
    }
    gaps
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
        for generator in generators(&fields).filter(|it| lacks_base(recipe, it)) {
            let paths = ["files", "envs"].iter().flat_map(|it| generator.at(it).items());
            let files =
                paths.filter_map(|it| file_from(recipe, index, it.text().rsplit('=').next()?));
            unused.extend(files.map(|it| it.text.as_str().into()).chain([generator.clone()]));
        }
        unused.extend(
            fields.at("replicas").items().iter().filter(|it| lacks_workload(recipe, it)).cloned(),
        );
        let is_shown = |it: &&Value| {
            let image = it.at("newName").as_str().unwrap_or(it.at("name").text());
            objects.iter().any(|object| has_text(object, &|text| text.contains(image)))
        };
        unused.extend(fields.at("images").items().iter().filter(|it| !is_shown(it)).cloned());
        unused
            .extend(TRANSFORMERS.iter().map(|it| fields.at(it).clone()).filter(|it| !it.is_null()));
    }
    for gap in gaps.iter_mut().filter(|it| !it.is_supplied()) {
        gap.inputs.extend(unused.iter().map(Value::to_json));
    }
}

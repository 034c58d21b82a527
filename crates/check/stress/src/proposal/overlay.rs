//! Turns a candidate into a patch of a kustomization, or into an edit of a base that several
//! tested overlays share.
//!
//! Invariant: a patch is returned only if the kustomization renders the candidate with it.

use super::{Applied, Edit, Goal, Rewrite, counterpart, id, objects, parse};
use orrery_api::{Path, Step, Value};
use orrery_edit::value_at;
use orrery_finding_texts::stress::advice as texts;
use orrery_load::input::{Line, Place};
use orrery_load::render;
use orrery_manifest::to_yaml;
use orrery_report::{Recipe, Source};

/// Makes a candidate in the shared base that defines its object at `origin`.
pub(super) fn edit_base(goal: &Goal<'_>, recipe: &Recipe, origin: &Line) -> Option<Applied> {
    let mut shared = recipe.files.iter().filter(|it| recipe.shared_files.contains(&it.name));
    let file = shared.find(|it| it.name == origin.file)?;
    let documents = orrery_manifest::read(&file.text).0;
    let document = documents.iter().rposition(|it| it.spot.span.from.line <= origin.number)?;
    let base = &documents[document].value;
    let selector = base.at("spec").at("selector");
    let mut candidate = goal.candidate.clone();
    // The labels and the name that one overlay gives would not fit the others.
    if super::has_labels(&candidate.edits) && selector != goal.object.at("spec").at("selector") {
        return None;
    }
    if let Some(budget) = &mut candidate.budget {
        *budget.entry("metadata") = inner_metadata(base, Value::null());
        *budget.entry_path(&["spec", "selector"]) = selector.as_map().map(|_| selector.clone())?;
    }
    let edited =
        candidate.made_in(&file.text, &Place { source: 0, document, prefix: Vec::new() })?;
    let sources = render(with_file(recipe, Source::new(&file.name, &edited))).ok()?;
    let after = objects(&sources);
    let is_made = *counterpart(&after, &goal.wanted) == goal.wanted
        && (candidate.budget.is_none() || goal.new_budget(&after).is_some());
    let rewrite = Rewrite { file: file.clone(), edited, directions: vec![texts::IN_BASE.into()] };
    is_made.then_some((rewrite, sources))
}

/// Makes a candidate in the kustomization whose file is called `index`.
pub(super) fn patch(goal: &Goal<'_>, recipe: &Recipe, index: &str) -> Option<Applied> {
    let file = recipe.files.iter().find(|it| it.name == index)?;
    let kustomization = parse(&file.text);
    let meta = inner_metadata(goal.object, &kustomization);
    if let Some(budget) = &goal.candidate.budget {
        return add_budget(goal, recipe, file, budget, meta);
    }
    let edits = &goal.candidate.edits;
    let mut attempts = Vec::new();
    if let [edit] = &edits[..]
        && edit.path == Path::parse("spec.replicas").0
    {
        for (at, entry) in kustomization.at("replicas").items().iter().enumerate() {
            if id(goal.object)[2].contains(entry.at("name").text()) {
                let path = Path::parse(&format!("replicas[{at}].count")).0;
                let edited = orrery_edit::set(&file.text, 0, &path, &edit.value);
                attempts.push((edited, texts::edit_count(index)));
            }
        }
    }
    let mut target = meta.clone();
    *target.entry("kind") = goal.object.at("kind").clone();
    for patch in [merge_patch(goal, meta), Some(json_patch(goal))].into_iter().flatten() {
        // A list in flow style takes only a patch of one line.
        let edited = [to_yaml(&patch), patch.to_json()].into_iter().find_map(|text| {
            let entry = Value::map([("patch", text.into()), ("target", target.clone())]);
            with_item(&file.text, "patches", &entry)
        });
        attempts.push((edited, texts::add_patch(index)));
    }
    attempts.into_iter().find_map(|(edited, direction)| {
        let edited = edited?;
        let sources = render(with_file(recipe, Source::new(index, &edited))).ok()?;
        let after = objects(&sources);
        let is_made = *counterpart(&after, &goal.wanted) == goal.wanted;
        let rewrite = Rewrite { file: file.clone(), edited, directions: vec![direction] };
        (is_made && goal.spares_others(&after)).then_some((rewrite, sources))
    })
}

/// Returns a recipe in which a file is replaced or added.
pub(super) fn with_file(recipe: &Recipe, file: Source) -> Recipe {
    let mut recipe = recipe.clone();
    recipe.files.retain(|it| it.name != file.name);
    recipe.files.push(file);
    recipe
}

fn with_item(text: &str, list: &str, item: &Value) -> Option<String> {
    let count = parse(text).at(list).items().len();
    orrery_edit::set(text, 0, &[Step::Key(list.into()), Step::Index(count)], item)
}

/// Returns the name and the namespace that an object has before the kustomization changes them.
fn inner_metadata(object: &Value, kustomization: &Value) -> Value {
    let [_, namespace, name] = id(object);
    let name = name.strip_prefix(kustomization.at("namePrefix").text()).unwrap_or(name);
    let name = name.strip_suffix(kustomization.at("nameSuffix").text()).unwrap_or(name);
    let mut meta = Value::map([("name", name.into())]);
    if !namespace.is_empty() && kustomization.at("namespace").is_empty() {
        *meta.entry("namespace") = namespace.into();
    }
    meta
}

/// No patch can add an object, so a budget gets a file.
fn add_budget(
    goal: &Goal<'_>,
    recipe: &Recipe,
    index: &Source,
    budget: &Value,
    meta: Value,
) -> Option<Applied> {
    let name = format!("{}-pdb.yaml", meta.at("name").text());
    let path = recipe.path(&name);
    let mut budget = budget.clone();
    *budget.entry("metadata") = meta;
    let edited = to_yaml(&budget);
    let listed = with_item(&index.text, "resources", &name.into())?;
    let recipe = with_file(recipe, Source::new(&index.name, listed));
    let sources = render(with_file(&recipe, Source::new(&path, &edited))).ok()?;
    goal.new_budget(&objects(&sources))?;
    let directions = vec![texts::add_resource(&path, &index.name)];
    Some((Rewrite { file: Source::new(path, ""), edited, directions }, sources))
}

/// Returns a strategic merge patch; `None` if an edit is in a list whose items have no name.
fn merge_patch(goal: &Goal<'_>, meta: Value) -> Option<Value> {
    let mut patch = Value::map(["apiVersion", "kind"].map(|it| (it, goal.object.at(it).clone())));
    *patch.entry("metadata") = meta;
    for Edit { path, value } in &goal.candidate.edits {
        let mut part = &mut patch;
        for (depth, step) in path.iter().enumerate() {
            part = match step {
                Step::Key(key) => part.entry(key),
                Step::Index(_) => {
                    let name = value_at(goal.object, &path[..=depth]).at("name").as_str()?;
                    let items = part.make_list();
                    if items.last().is_none_or(|it| it.at("name").text() != name) {
                        items.push(Value::map([("name", name.into())]));
                    }
                    items.last_mut()?
                }
            };
        }
        *part = value.clone();
    }
    Some(patch)
}

fn json_patch(goal: &Goal<'_>) -> Value {
    let operation = |Edit { path, value }: &Edit| {
        let missing = (1..=path.len()).find(|it| value_at(goal.object, &path[..*it]).is_null());
        let path = &path[..missing.unwrap_or(path.len())];
        let steps = path.iter().map(|step| match step {
            Step::Key(key) => format!("/{}", key.replace('~', "~0").replace('/', "~1")),
            Step::Index(index) => format!("/{index}"),
        });
        let pointer = ("path", steps.collect::<String>().into());
        if value.is_null() {
            return Value::map([("op", "remove".into()), pointer]);
        }
        let name = if missing.is_some() { "add" } else { "replace" };
        Value::map([("op", name.into()), pointer, ("value", value_at(&goal.wanted, path).clone())])
    };
    let mut operations: Vec<Value> = goal.candidate.edits.iter().map(operation).collect();
    operations.dedup();
    operations.into()
}

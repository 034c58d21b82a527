//! Turns a candidate into values of a chart. `knobs` guesses which, and rendering decides.
//!
//! Invariant: values are returned only if the chart renders the candidate with the edited file.

mod knobs;

use super::overlay::with_file;
use super::{Applied, Edit, Goal, Rewrite, counterpart, has_labels, id, objects};
use knobs::Knobs;
use orrery_api::{Path, Step, Value};
use orrery_edit::value_at;
use orrery_finding_texts::stress::advice as texts;
use orrery_load::input::{Input, Place};
use orrery_load::render;
use orrery_report::{Recipe, Source};
use orrery_sim::SharedSort;

/// The most sets of values that are rendered for one edit.
const GUESSES_MAX: usize = 8;

/// Makes a candidate in the last values file, or else in the chart's own.
pub(super) fn set_values(
    goal: &Goal<'_>,
    recipe: &Recipe,
    input: &Input,
    place: &Place,
) -> Option<Applied> {
    let knobs = Knobs::new(recipe, &input.sources[place.source], id(goal.object)[2]);
    let attempt = |values: &[Edit]| {
        let applied = render_with(recipe, values)?;
        let after = objects(&applied.1);
        goal.spares_others(&after).then_some((applied, after))
    };
    if goal.candidate.budget.is_some() {
        return budget_guesses(&knobs).iter().take(GUESSES_MAX).find_map(|values| {
            let (applied, after) = attempt(values)?;
            let spec = goal.new_budget(&after)?;
            (spec.at("minAvailable").is_null() != spec.at("maxUnavailable").is_null())
                .then_some(applied)
        });
    }
    let edits = &goal.candidate.edits;
    let mut values = Vec::new();
    let mut object = goal.object.clone();
    let mut result = None;
    for (at, edit) in edits.iter().enumerate() {
        if is_met(goal, edit, &object) {
            continue;
        }
        let lines = input.template_lines(place, &edit.path);
        let mut guesses = guesses(goal, edit, &knobs, &lines).into_iter().take(GUESSES_MAX);
        (values, object, result) = guesses.find_map(|guess| {
            let values = [&values[..], &guess].concat();
            let (applied, after) = attempt(&values)?;
            let object = counterpart(&after, goal.object);
            let are_met = edits[..=at].iter().all(|it| is_met(goal, it, object));
            are_met.then(|| (values, object.clone(), Some(applied)))
        })?;
    }
    result
}

/// Returns whether an object has an edit. A chart's own probe stands for a new one.
fn is_met(goal: &Goal<'_>, edit: &Edit, object: &Value) -> bool {
    // Helm sends an empty `replicas:` as null, which resets it too.
    if *edit == Edit::remove("spec.replicas") {
        return object.at("spec").as_map().is_some_and(|it| !it.contains_key("replicas"));
    }
    let is_new_probe = edit.path.last() == Some(&Step::Key("readinessProbe".into()))
        && value_at(goal.object, &edit.path).is_empty();
    let has_action = |(key, action): (&orrery_api::Str, &Value)| {
        action.as_map().is_some() && !value_at(object, &edit.path).at(key).is_null()
    };
    edit.is_made_in(object)
        || is_new_probe && edit.value.as_map().is_some_and(|it| it.iter().any(has_action))
}

fn budget_guesses(knobs: &Knobs) -> Vec<Vec<Edit>> {
    let mut guesses = Vec::new();
    for (_, knob) in knobs.like("podDisruptionBudget", "") {
        let set = |key: &str, value: Value| Edit { path: Path(knob.clone()).key(key).0, value };
        let switch: Vec<Edit> = knobs.switch(&knob).into_iter().collect();
        let mut limit = vec![set("maxUnavailable", 1.into()), set("minAvailable", Value::Null)];
        limit.retain(|it| knobs.would_change(it));
        let mut own = [[&switch[..], &limit].concat(), switch];
        // The template may ignore a limit that the chart does not name.
        if !knobs.has(&limit[0].path) {
            own.reverse();
        }
        guesses.extend(own);
    }
    guesses.retain(|it| !it.is_empty());
    guesses
}

/// Returns the sets of values that may make an edit, the likeliest first. A value can stand for
/// the field or for any of its parents. `lines` are those of the template that write the field.
fn guesses(goal: &Goal<'_>, edit: &Edit, knobs: &Knobs, lines: &str) -> Vec<Vec<Edit>> {
    let mut ranked = Vec::new();
    for (depth, step) in edit.path.iter().enumerate() {
        let Step::Key(key) = step else { continue };
        if !matches!(key.as_str(), "spec" | "template" | "containers" | "metadata") {
            let like = knobs.like(key, lines).into_iter();
            ranked.extend(like.map(|(score, knob)| (score, depth, knob)));
        }
    }
    ranked.shared_sort_by_key(|it| -it.0);
    let mut guesses = Vec::new();
    for (_, depth, knob) in ranked {
        let switch: Vec<Edit> = knobs.switch(&knob).into_iter().collect();
        let values = values_at(goal, &edit.path[..=depth], &knob, knobs);
        for guess in [switch.clone(), [switch, values].concat()] {
            if !guess.is_empty() {
                orrery_load::words::push_new(&mut guesses, guess);
            }
        }
    }
    guesses
}

/// Returns the values that make the edits in and beside `field`, if `knob` stands for that field.
fn values_at(goal: &Goal<'_>, field: &[Step], knob: &[Step], knobs: &Knobs) -> Vec<Edit> {
    let whole = Edit { path: knob.to_vec(), value: value_at(&goal.wanted, field).clone() };
    let present = knobs.value(knob);
    let is_scalar = |it: &Value| !matches!(it, Value::Map(_) | Value::List(_));
    if !present.is_empty() && is_scalar(present) != is_scalar(&whole.value) {
        return Vec::new();
    }
    let mut values = Vec::new();
    for Edit { path, value } in &goal.candidate.edits {
        let edit = |path: [&[Step]; 2]| Edit { path: path.concat(), value: value.clone() };
        if let Some(rest) = path.strip_prefix(field) {
            // Helm merges maps, and replaces lists.
            let merges = !present.is_empty() && rest.iter().all(|it| matches!(it, Step::Key(_)));
            values.push(if merges { edit([knob, rest]) } else { whole.clone() });
        } else if let Some(rest) = path.strip_prefix(&field[..field.len() - 1]) {
            let sibling = edit([&knob[..knob.len() - 1], rest]);
            values.extend((!knobs.value(&sibling.path).is_null()).then_some(sibling));
        }
    }
    values.dedup();
    values.retain(|it| knobs.would_change(it));
    values
}

/// Writes values into the user's file, and renders the chart with it.
fn render_with(recipe: &Recipe, values: &[Edit]) -> Option<Applied> {
    let own = recipe.files.iter().find(|it| it.name == recipe.path("values.yaml"));
    let new = Source::new("my-values.yaml", "");
    let file = recipe.values.last().or(own).unwrap_or(&new);
    let mut edited = file.text.clone();
    for Edit { path, value } in values {
        edited = orrery_edit::set(&edited, 0, path, value)?;
    }
    let mut changed = recipe.clone();
    if changed.values.pop().is_some() || own.is_none() {
        changed.values.push(Source::new(&file.name, &edited));
    }
    if recipe.files.iter().any(|it| it.name == file.name) {
        changed = with_file(&changed, Source::new(&file.name, &edited));
    }
    let mut shown = Vec::new();
    for Edit { path, value } in values {
        let name = Path(path.clone()).to_string();
        let text = value.as_str().map_or_else(|| value.to_json(), str::to_owned);
        let is_in =
            |flag: &String| ['=', ','].iter().any(|it| flag.contains(&format!("{it}{name}=")));
        if recipe.flags.iter().any(is_in) {
            changed.flags.push(format!("--set={name}={text}"));
        }
        shown.push(match value {
            Value::Map(_) | Value::List(_) => name,
            _ => format!("{name}={text}"),
        });
    }
    let mut directions = vec![texts::set_values(&shown.join(", "))];
    directions.extend((changed.flags != recipe.flags).then(|| texts::ALSO_IN_FLAGS.into()));
    directions.extend(has_labels(values).then(|| texts::OWN_LABELS.into()));
    Some((Rewrite { file: file.clone(), edited, directions }, render(changed).ok()?))
}

//! A proposal: an edit of one object, and how it gets into the user's files.
//!
//! `place` finds the field that a cause points to, and `candidates` the edits that may remove the
//! cause; `stopping` has those of a pod's end, and `copies` says whether a further pod is safe.
//! `text` makes an edit in a manifest, `chart` turns it into values, and `overlay` into a patch.
//!
//! It is only a candidate here. Its runs decide whether it is proposed.

mod candidates;
mod chart;
mod copies;
mod overlay;
mod place;
mod stopping;
mod text;

use std::sync::Arc;

use orrery_api::{Path, Step, Value};
use orrery_edit::value_at;
use orrery_finding_texts::stress::advice::{self as texts, ProposalText};
use orrery_lang::{Message, Texts};
use orrery_load::input::{Input, Item, Place, Placeholders};
use orrery_manifest::read;
use orrery_report::{Source, Tool};
use orrery_rules::references::has_field;

pub(crate) use place::in_container;
pub(crate) use text::apply_together;

const POD: &str = "spec.template.spec";

/// A new value for a field. Null removes the field.
#[derive(Clone, PartialEq)]
struct Edit {
    path: Vec<Step>,
    value: Value,
}

impl Edit {
    fn set(field: &str, value: impl Into<Value>) -> Self {
        Self { path: Path::parse(field).0, value: value.into() }
    }

    fn remove(field: &str) -> Self {
        Self::set(field, Value::Null)
    }

    /// Splits the replacement of one of an object's maps into edits of the keys that differ.
    fn by_key(self, object: &Value) -> Vec<Self> {
        let old = value_at(object, &self.path).as_map();
        let Some((old, new)) = old.zip(self.value.as_map()) else { return vec![self] };
        let removed = old.iter().filter(|(key, _)| !new.contains_key(key));
        let changed = new.iter().filter(|(key, value)| old.at(key) != *value).chain(removed);
        let path = Path(self.path.clone());
        changed
            .map(|(key, _)| Self { path: path.key(key.clone()).0, value: new.at(key).clone() })
            .collect()
    }

    /// Returns the edit that makes it in a text.
    fn of_text(&self) -> orrery_edit::Edit {
        let path = Path(self.path.clone());
        match &self.value {
            Value::Null => orrery_edit::Edit::Remove(vec![path]),
            value => orrery_edit::Edit::Set(path, value.clone()),
        }
    }

    fn is_made_in(&self, object: &Value) -> bool {
        covers(value_at(object, &self.path), &self.value)
    }
}

/// Returns whether `value` has every field of `wanted`.
fn covers(value: &Value, wanted: &Value) -> bool {
    match wanted.as_map() {
        Some(fields) => fields.iter().all(|(key, it)| covers(value.at(key), it)),
        None => value == wanted,
    }
}

/// What a candidate is for, which decides how it is judged.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Aim {
    /// No result may be worse on the whole.
    Improve,
    /// As `Improve`, by a second pod, for which a chart must have a value.
    SecondPod,
    /// It lets something work that never did, which can then show faults of its own.
    Unblock,
}

#[derive(Clone)]
pub(crate) struct Candidate {
    pub text: ProposalText,
    pub aim: Aim,
    /// Whether it needs no knowledge of the program, so that `--fix` applies it.
    pub is_automatic: bool,
    /// Whether it can harm the program in a way that no run shows, so that it gets no patch.
    pub is_advice: bool,
    place: Option<Place>,
    edits: Vec<Edit>,
    /// A PodDisruptionBudget to add beside the object.
    budget: Option<Value>,
}

/// A candidate as the user makes it.
pub(crate) struct Rewrite {
    /// The file as it was. A new one is empty.
    pub file: Source,
    pub edited: String,
    /// Where the candidate goes, unless that is the manifest itself.
    pub directions: Vec<Message>,
}

/// A rewrite, and the sources that it results in.
type Applied = (Rewrite, Vec<Source>);

impl Candidate {
    fn new(text: ProposalText, item: &Item, edits: Vec<Edit>) -> Self {
        let place = item.place_of(edits.first().map_or(&[], |it| &it.path)).cloned();
        Self {
            text,
            aim: Aim::Improve,
            is_automatic: false,
            is_advice: false,
            place,
            edits,
            budget: None,
        }
    }

    fn aim(self, aim: Aim) -> Self {
        Self { aim, ..self }
    }

    fn automatic(self) -> Self {
        Self { is_automatic: true, ..self }
    }

    /// Makes the candidate in the user's files, or returns what to say in its place.
    pub(crate) fn apply(&self, input: &Input) -> Result<Applied, Texts> {
        let place = self.place.as_ref().ok_or(texts::NO_CHANGE)?;
        let source = &input.sources[place.source];
        let mut values = self.edits.iter().map(|it| &it.value).chain(&self.budget);
        if values.any(|it| Placeholders::is_any_in(&it.to_json(), &source.text)) {
            return Err(texts::CANNOT_EDIT);
        }
        let in_text = || self.edit_text(&input.sources, place).ok_or(texts::CANNOT_EDIT);
        let Some(recipe) = &source.recipe else { return in_text() };
        let is_own = |it: &Source| it.recipe.as_ref().is_some_and(|it| Arc::ptr_eq(it, recipe));
        let (own, mut sources): (Vec<_>, Vec<_>) = input.sources.iter().cloned().partition(is_own);
        let goal = Goal::new(self, input.written(place), &own);
        let (rewrite, rendered) = if recipe.tool == Tool::Kustomize {
            let in_base = overlay::edit_base(&goal, recipe, &input.written_at(place, "kind"));
            in_base
                .or_else(|| overlay::patch(&goal, recipe, &source.name))
                .ok_or(texts::CANNOT_EDIT)?
        } else if let Some(applied) = chart::set_values(&goal, recipe, input, place) {
            applied
        } else if self.aim == Aim::SecondPod {
            return Err(texts::CHART_RUNS_ONCE);
        } else {
            let (mut rewrite, sources) = in_text()?;
            rewrite.directions.push(texts::edit_template(&source.name));
            let has_labels = self.budget.is_some() || has_labels(&self.edits);
            rewrite.directions.extend(has_labels.then(|| texts::OWN_LABELS.into()));
            return Ok((rewrite, sources));
        };
        let first = input.sources.iter().position(is_own).unwrap_or_default();
        sources.splice(first..first, rendered);
        Ok((rewrite, sources))
    }

    fn edit_text(&self, sources: &[Source], place: &Place) -> Option<Applied> {
        let file = &sources[place.source];
        let text = self.made_in(&file.text, place)?;
        let mut sources = sources.to_vec();
        sources[place.source].text.clone_from(&text);
        Some((Rewrite { file: file.clone(), edited: text, directions: Vec::new() }, sources))
    }
}

fn has_labels(edits: &[Edit]) -> bool {
    edits.iter().any(|it| has_field(&it.value, &|key, _| key == "matchLabels"))
}

/// What a chart or an overlay must render for a candidate.
struct Goal<'a> {
    candidate: &'a Candidate,
    object: &'a Value,
    /// The object with the candidate's edits.
    wanted: Value,
    /// All that is rendered without the candidate.
    before: Vec<Value>,
}

impl<'a> Goal<'a> {
    fn new(candidate: &'a Candidate, object: &'a Value, rendered: &[Source]) -> Self {
        let mut wanted = object.clone();
        for edit in &candidate.edits {
            // The removal of a field that is not there changes nothing.
            _ = edit.of_text().apply_to(&mut wanted);
        }
        Self { candidate, object, wanted, before: objects(rendered) }
    }

    /// Returns whether every object is still there, and no other one has got its edits too.
    fn spares_others(&self, after: &[Value]) -> bool {
        self.before.iter().all(|old| {
            let new = counterpart(after, old);
            let is_kept = |it: &Edit| value_at(old, &it.path) == value_at(new, &it.path);
            let has_name_of_content = matches!(old.at("kind").text(), "Job" | "ConfigMap" | "Pod");
            has_name_of_content
                || !new.is_null()
                    && (id(old) == id(self.object) || self.candidate.edits.iter().all(is_kept))
        })
    }

    /// Returns the spec of the only new budget, if that selects the object's pods.
    fn new_budget<'b>(&self, after: &'b [Value]) -> Option<&'b Value> {
        let budgets = after.iter().filter(|it| it.at("kind").text() == "PodDisruptionBudget");
        let mut new = budgets.filter(|it| counterpart(&self.before, it).is_null());
        let spec = new.next().filter(|_| new.next().is_none())?.at("spec");
        let labels = self.object.at_path(&["spec", "template", "metadata", "labels"]);
        let selected = spec.at("selector").at("matchLabels");
        (selected.is_null() || covers(labels, selected)).then_some(spec)
    }
}

fn objects(sources: &[Source]) -> Vec<Value> {
    sources.iter().flat_map(|it| read(&it.text).0).map(|it| it.value).collect()
}

/// Returns the first document of a text; null if it has none.
fn parse(text: &str) -> Value {
    read(text).0.into_iter().next().map(|it| it.value).unwrap_or_default()
}

fn id(object: &Value) -> [&str; 3] {
    let meta = object.at("metadata");
    [object.at("kind"), meta.at("namespace"), meta.at("name")].map(Value::text)
}

/// Returns the same object in another rendering; null if that lacks it.
fn counterpart<'a>(objects: &'a [Value], object: &Value) -> &'a Value {
    objects.iter().find(|it| id(it) == id(object)).unwrap_or(Value::null())
}

//! Edits for labels that change: pods get them before any selector asks for them.

use super::draft::Edit;
use super::plan::{Situation, StepEdit, TemporaryEdit};
use orrery_api::{Str, Value};
use orrery_finding_texts::stress::steps as texts;
use orrery_load::input::Item;

const LABELS: &str = "spec.template.metadata.labels";

fn labels(workload: &Item) -> &Value {
    workload.template().at("metadata").at("labels")
}

fn entries(map: &Value) -> impl Iterator<Item = (&Str, &Value)> {
    map.as_map().into_iter().flat_map(|it| it.iter())
}

pub(super) fn selects(selector: &Value, workload: &Item) -> bool {
    entries(selector).all(|(key, value)| labels(workload).at(key) == value)
}

impl Situation<'_> {
    /// Gives the new pods the labels of a selector too; `None` if one has another value there.
    fn also_labelled(self, selector: &Value) -> Option<Vec<Edit>> {
        let missing = entries(selector).filter(|(key, value)| labels(self.to).at(key) != *value);
        let edits = missing.map(|(key, value)| {
            let edit = Edit::set(self.to, &format!("{LABELS}[\"{key}\"]"), value.clone());
            labels(self.to).at(key).is_null().then_some(edit)
        });
        edits.collect()
    }

    /// Leaves the workload's own selector, which is immutable, as it was.
    pub(super) fn kept_selector(self) -> Option<StepEdit> {
        let selector = self.from.spec().at("selector");
        if self.from.id() != self.to.id() || selector == self.to.spec().at("selector") {
            return None;
        }
        let mut edits = self.also_labelled(selector.at("matchLabels"))?;
        edits.push(Edit::set(self.to, "spec.selector", selector.clone()));
        Some(StepEdit::new(texts::keep_own_selector(&self.to.label()), edits))
    }

    /// Lets each Service select the old pods until the new ones are there.
    pub(super) fn held_selectors(self) -> impl Iterator<Item = TemporaryEdit> {
        self.services().filter_map(move |[old, new]| {
            if selects(new.spec().at("selector"), self.from) {
                return None;
            }
            let selector = old.spec().at("selector");
            let set = |selector: Value| Edit::set(new, "spec.selector", selector);
            let step_edit = if self.from.id() != self.to.id() || selects(selector, self.to) {
                StepEdit::new(texts::hold_selector(new.name()), vec![set(selector.clone())])
            } else if let Some(mut edits) = self.also_labelled(selector) {
                edits.push(set(selector.clone()));
                let step_edit = StepEdit::new(texts::hold_labels(new.name()), edits);
                let end = texts::drop_labels(new.name());
                return Some(step_edit.costs(texts::REPLACED_TWICE).until(end));
            } else {
                StepEdit::new(texts::widen_selector(new.name()), vec![set(self.shared_labels()?)])
            };
            Some(step_edit.until(texts::switch_selector(new.name())))
        })
    }

    /// Returns the labels that old and new pods share, unless other pods have them too.
    fn shared_labels(self) -> Option<Value> {
        let mut shared = labels(self.from).clone();
        shared.make_map().retain(|key, value| labels(self.to).at(key) == value);
        let mut others = self.new.items.iter().filter(|it| {
            it.has_pods() && it.namespace() == self.to.namespace() && it.id() != self.to.id()
        });
        (!shared.is_empty() && !others.any(|it| selects(&shared, it))).then_some(shared)
    }
}

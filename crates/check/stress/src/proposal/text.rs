//! Makes changes in the text of manifests, alone or together.

use super::{Candidate, Edit, id};
use orrery_edit::value_at;
use orrery_load::input::Place;
use orrery_manifest::read;
use orrery_report::Source;

/// Makes each candidate that is for a plain manifest and does not conflict with an earlier one.
/// Returns the indexes of those.
pub(crate) fn apply_together(sources: &mut [Source], candidates: &[&Candidate]) -> Vec<usize> {
    let mut applied: Vec<usize> = Vec::new();
    // A budget can turn its file into a List, which moves the places of the other changes.
    let (budgets, others): (Vec<usize>, Vec<usize>) =
        (0..candidates.len()).partition(|at| candidates[*at].adds_budget());
    for at in others.into_iter().chain(budgets) {
        let candidate = candidates[at];
        let Some(place) = &candidate.place else { continue };
        let source = &mut sources[place.source];
        if source.is_rendered || applied.iter().any(|it| candidates[*it].conflicts_with(candidate))
        {
            continue;
        }
        if let Some(text) = candidate.made_in(&source.text, place) {
            source.text = text;
            applied.push(at);
        }
    }
    applied
}

impl Candidate {
    /// Returns the index of the source that has the object.
    pub(crate) fn source(&self) -> Option<usize> {
        self.place.as_ref().map(|it| it.source)
    }

    pub(crate) fn adds_budget(&self) -> bool {
        self.budget.is_some()
    }

    fn conflicts_with(&self, other: &Self) -> bool {
        if let Some((own, its)) = self.budget.as_ref().zip(other.budget.as_ref()) {
            return id(own) == id(its)
                || id(own)[1] == id(its)[1] && own.at("spec") == its.at("spec");
        }
        let overlap =
            |a: &Edit, b: &Edit| a != b && a.path.iter().zip(&b.path).all(|(a, b)| a == b);
        self.place == other.place
            && self.edits.iter().any(|own| other.edits.iter().any(|its| overlap(own, its)))
    }

    /// Returns a text with the candidate, or `None` if that place of it cannot be edited.
    pub(super) fn made_in(&self, text: &str, place: &Place) -> Option<String> {
        let documents = read(text).0;
        let object = value_at(&documents.get(place.document)?.value, &place.prefix);
        let needed = self.edits.iter().filter(|it| *value_at(object, &it.path) != it.value);
        let edits: Vec<_> = needed.map(|it| it.of_text().below(&place.prefix)).collect();
        let text = orrery_edit::apply(text, place.document, &edits)?;
        match &self.budget {
            Some(budget) => orrery_edit::add_object(&text, place.document, budget),
            None => Some(text),
        }
    }
}

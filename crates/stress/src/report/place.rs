//! The line that a finding names: in the test of a change, a changed line if one fits.

use super::excerpt;
use crate::StressTest;
use crate::cause::Cause;
use crate::trial::Trial;
use orrery_i18n::Lang;
use orrery_view::stress::Excerpt;

pub(super) struct Place {
    pub file: String,
    pub line: u32,
    pub is_rendered: bool,
    pub excerpt: Option<Excerpt>,
    /// What the change does there; it may be empty.
    pub changed: String,
}

pub(super) fn build(
    test: &StressTest,
    trial: &Trial,
    cause: Cause,
    evidence: &str,
    lang: Lang,
) -> Option<Place> {
    let mut transitions = test.trials.iter().filter_map(|it| it.transition.as_ref());
    let own = trial.transition.as_ref();
    let transition =
        own.or_else(|| transitions.find(|it| it.pair.new == Some(trial.subject.index)));
    let blame = transition.and_then(|it| it.blame(cause, evidence));
    let (file, line, is_rendered) = match &blame {
        Some(blame) => blame.line.clone(),
        None => trial.place_of(cause)?,
    };
    // A workload that is gone has its line in the old version.
    let new = own.filter(|it| it.pair.new.is_some() || blame.is_some()).map(|it| &it.versions.new);
    let mut inputs = new.into_iter().chain([&trial.subject.input]);
    let excerpt = inputs.find_map(|it| excerpt::build(it, &file, line, is_rendered));
    let excerpt = excerpt.filter(|_| blame.as_ref().is_none_or(|it| !it.is_private));
    let changed = blame.map(|it| it.sentence.text(lang)).unwrap_or_default();
    Some(Place { file, line, is_rendered, excerpt, changed })
}

//! The line that a finding names: in the test of a change, a changed line if one fits.

use super::excerpt;
use crate::StressTest;
use crate::cause::Cause;
use crate::table::RunTable;
use orrery_lang::Lang;
use orrery_load::input::Line;
use orrery_report::Excerpt;

pub(super) struct Place {
    pub line: Line,
    pub excerpt: Option<Excerpt>,
    /// What the change does there; it may be empty.
    pub changed: String,
}

pub(super) fn build(
    test: &StressTest,
    table: &RunTable,
    cause: Cause,
    about: &crate::observer::About,
    lang: Lang,
) -> Option<Place> {
    let mut changes = test.tables.iter().filter_map(|it| it.change.as_ref());
    let own = table.change.as_ref();
    let change = own.or_else(|| changes.find(|it| it.pair.new == Some(table.tested.index)));
    let blame = change.and_then(|it| it.blame(cause, about));
    let line = match &blame {
        Some(blame) => blame.line.clone(),
        None => table.line_of(cause)?,
    };
    // A workload that is gone has its line in the old version.
    let new = own.filter(|it| it.pair.new.is_some() || blame.is_some()).map(|it| &it.versions.new);
    let mut inputs = new.into_iter().chain([&table.tested.input]);
    let excerpt = inputs.find_map(|it| excerpt::build(it, &line));
    let excerpt = excerpt.filter(|_| blame.as_ref().is_none_or(|it| !it.is_private));
    let changed = blame.map(|it| it.sentence.text(lang)).unwrap_or_default();
    Some(Place { line, excerpt, changed })
}

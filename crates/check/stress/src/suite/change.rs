//! Tests each unit of a repository against its old version.
//!
//! Invariant: what one version cannot read is never taken for new or for removed.

use std::path::Path;

use super::{Repository, Suite, Unit, lacks_workloads, pairs};
use crate::StressTest;
use crate::change::{Versions, is_chart};
use crate::names::Name;
use crate::report::Tally;
use orrery_finding_texts::stress::since as texts;
use orrery_load::input::Input;
use orrery_load::words::{Error, Words, both, in_each, push_new, say};
use orrery_load::{Duplicate, Gap, GapKind};
use orrery_report::Source;

/// A unit whose files differ. Either version may have none.
pub(super) struct Changed {
    old: Vec<Source>,
    pub new: Unit,
    /// Whether other units have the same old version.
    is_shared: bool,
}

/// Returns the object that splits a folder into alternatives, if the old version has it as a whole.
fn new_duplicate<'a>(unit: &'a Unit, new: &Repository, old: &Repository) -> Option<&'a Duplicate> {
    let duplicate = unit.duplicate.as_ref()?;
    let folder = Path::new(new.below_root(&duplicate.folder));
    let is_inside = |file: &Source| Path::new(old.below_root(&file.name)).parent() == Some(folder);
    let mut before = old.units.iter().filter(|it| it.sources.iter().any(is_inside)).peekable();
    before.peek()?;
    before.all(|it| it.duplicate.is_none()).then_some(duplicate)
}

/// Returns a file that has an error only in `own`.
fn newly_refused<'a>(own: &'a Unit, other: &Unit) -> Option<&'a Source> {
    let others = || other.refused.iter().chain(&other.sources);
    own.refused.iter().find(|file| others().all(|it| it.text != file.text))
}

/// Returns whether `other` could not read the path at which `own` has a unit or one of its files.
fn is_unread(unit: &Unit, own: &Repository, other: &Repository) -> bool {
    let mut paths = unit.sources.iter().map(|it| &it.name).chain([&unit.name]);
    paths.any(|path| {
        let path = Path::new(own.below_root(path));
        other.unread_paths.iter().any(|it| path.starts_with(other.below_root(it)))
    })
}

impl Changed {
    /// Removes the plain file that an error names from both versions, if it is the same in both.
    fn remove_file(&mut self, error: &Error) -> bool {
        let is_named = |it: &&Source| super::is_refused(it, error);
        let Some(file) = self.new.sources.iter().chain(&self.old).find(is_named).cloned() else {
            return false;
        };
        let has = |all: &[Source]| all.iter().any(|it| it.text == file.text);
        let is_unchanged = has(&self.old) && has(&self.new.sources);
        if is_unchanged {
            self.old.retain(|it| it.text != file.text);
            self.new.sources.retain(|it| it.text != file.text);
        }
        is_unchanged
    }
}

impl Suite {
    /// Sorts the units into unchanged, changed, new and gone ones.
    pub(super) fn add_versions(&mut self, old: &Repository, new: &Repository) {
        let mut tally = Tally::default();
        tally.unchanged_units = new.unchanged;
        tally.caveats.clone_from(&new.caveats);
        for reason in old.unread.iter().filter(|it| !new.unread.contains(it)) {
            self.note_old_error(&both(reason.clone()));
        }
        let pairs = pairs::of(old, new, &self.options.namespace);
        let uses = |at: usize| pairs.iter().filter(|it| it.contains(&at)).count();
        for (unit, own) in new.units.iter().zip(&pairs) {
            let mut before = Unit::default();
            for part in own.iter().map(|at| &old.units[*at]) {
                before.sources.extend(part.sources.clone());
                before.refused.extend(part.refused.clone());
                before.gaps.extend(part.gaps.clone());
                before.namespace.clone_from(&part.namespace);
            }
            self.compare_unrendered(&before, unit);
            let is_plain = unit.sources.iter().all(|it| !it.is_rendered);
            if let Some(duplicate) = new_duplicate(unit, new, old) {
                push_new(&mut self.not_tested, both(duplicate.sentence.clone()));
            } else if before.has_texts_of(unit) {
                tally.unchanged_units += 1;
                let input = Input::load(unit.sources.clone(), &unit.options(&self.options));
                self.names.extend(input.iter().flat_map(|it| Name::all(it, &unit.name)));
            } else if (own.is_empty() || is_plain) && is_unread(unit, new, old) {
                self.not_tested.push(both(texts::old_unreadable(&unit.name)));
            } else if own.is_empty() && pairs::has_workloads(unit) {
                self.add(unit.clone());
                tally.new_units.push(unit.name.clone());
            } else if newly_refused(unit, &before).is_some()
                || is_plain && own.iter().any(|at| is_unread(&old.units[*at], old, new))
            {
                self.not_tested.push(both(texts::new_unreadable(&unit.name)));
            } else {
                before.sources.extend(newly_refused(&before, unit).cloned());
                self.add_changed(unit.clone(), before.sources, own.iter().any(|at| uses(*at) > 1));
            }
        }
        for (_, unit) in old.units.iter().enumerate().filter(|(at, _)| uses(*at) == 0) {
            // A file with an error is a unit of its own, until it is fixed.
            let mut files = new.units.iter().flat_map(|it| &it.sources);
            let is_fixed = files.any(|it| new.below_root(&it.name) == old.below_root(&unit.name));
            if !is_fixed && !is_unread(unit, old, new) {
                tally.gone_units.push(unit.name.clone());
                self.add_deleted(unit);
            }
        }
        self.tally = Some(tally);
    }

    /// Tests the removal of an old unit, if its files are gone.
    fn add_deleted(&mut self, old: &Unit) {
        if !old.is_deleted {
            return;
        }
        let mut gone =
            Unit { name: old.name.clone(), namespace: old.namespace.clone(), ..Unit::default() };
        gone.surroundings.storage_classes.clone_from(&old.surroundings.storage_classes);
        self.compare_unrendered(old, &gone);
        // A file that is no YAML was never deployed.
        if old.sources.iter().all(|it| orrery_manifest::read(&it.text).1.is_none()) {
            self.add_changed(gone, old.sources.clone(), false);
        }
    }

    /// Names the changes of a unit that its manifests do not show.
    fn compare_unrendered(&mut self, old: &Unit, new: &Unit) {
        let lacks = |unit: &Unit, gap: &Gap| unit.gaps.iter().all(|it| it.inputs != gap.inputs);
        for gap in &new.gaps {
            let is_harmless = matches!(gap.kind, GapKind::IgnoredFile | GapKind::RandomWords)
                || gap.is_supplied() && old.sources.is_empty();
            self.note_gap(&new.name, gap, lacks(old, gap) && !is_harmless);
        }
        if old.gaps.len() > new.gaps.len() {
            for gap in old.gaps.iter().filter(|it| !it.is_supplied() && lacks(new, it)) {
                self.note_old_error(&Error::new(gap.reason.clone()).at(&new.name).0);
            }
        }
        if let Some((from, to)) = old.namespace.as_ref().zip(new.namespace.as_ref())
            && from != to
        {
            self.not_tested.push(both(texts::new_namespace(&new.name, from, to)));
        }
    }

    fn note_old_error(&mut self, reason: &Words) {
        // The line that pipes in the real tool would render the new version.
        let first = |reason: &str| reason.lines().next().unwrap_or_default().to_owned();
        let words =
            in_each(|lang| say(lang, texts::in_old_version(&first(lang.pick(reason).as_str()))));
        push_new(&mut self.not_tested, words);
    }

    /// Finds the workloads of both versions of a unit.
    fn add_changed(&mut self, mut new: Unit, old: Vec<Source>, is_shared: bool) {
        if !self.admit_change(&mut new, &old) {
            return;
        }
        let mut changed = Changed { old, new, is_shared };
        let Some(versions) = self.load_versions(&mut changed) else { return };
        let unit = &changed.new;
        self.report_rules(unit, &versions);
        let touched = versions.touched();
        // What stays of the old version, such as the rest of a dump, follows the unit's sources.
        let is_bystander = |at: usize| {
            let place = versions.new.items[at].place.as_ref();
            place.is_some_and(|it| it.source >= unit.sources.len())
                && touched.iter().all(|it| it.new != Some(at))
        };
        for name in Name::of_versions(&versions, &unit.name) {
            let index = name.find(&versions.new);
            let input = if index.is_some() { &versions.new } else { &versions.old };
            if super::is_companion(unit, &name, input) || index.is_some_and(is_bystander) {
                continue;
            }
            match super::refused::obstacle(input, &name, &unit.refused) {
                Some(reason) => self.not_tested.push(both(reason)),
                None => self.names.push(name),
            }
        }
        // Helm deletes what a release no longer has, whatever the options say.
        let is_chart = is_chart(&versions.old) || is_chart(&versions.new);
        if is_shared && !is_chart && self.options.prunes {
            self.skipped.push(both(texts::not_pruned(&unit.name)));
        }
        self.changed.push(changed);
    }

    fn options_of(&self, unit: &Changed) -> crate::Options {
        let mut options = unit.new.options(&self.options);
        options.prunes &= !unit.is_shared;
        options
    }

    fn load_versions(&mut self, unit: &mut Changed) -> Option<Versions> {
        loop {
            let options = self.options_of(unit);
            let error = match Versions::load(unit.old.clone(), unit.new.sources.clone(), &options) {
                Ok(versions) => return Some(versions),
                Err(error) => error,
            };
            let error_of = |sources: &[Source]| {
                Input::load(sources.to_vec(), &options).err().filter(|it| !lacks_workloads(it))
            };
            let error = match (error_of(&unit.new.sources), error_of(&unit.old)) {
                (None, Some(error)) => {
                    self.note_old_error(&error.0);
                    self.not_tested.push(both(texts::old_unreadable(&unit.new.name)));
                    return None;
                }
                (own, _) => own.unwrap_or(error),
            };
            push_new(&mut self.not_tested, error.0.clone());
            if !unit.remove_file(&error) {
                return None;
            }
        }
    }

    /// Creates the test of a unit, without the unchanged files that the API server refuses.
    pub(super) fn start_change(&mut self, unit: &mut Changed) -> Option<StressTest> {
        loop {
            let versions = self.load_versions(unit)?;
            let names = self.names_in(&unit.new.name);
            let test = StressTest::compare(versions, self.options_of(unit), &names);
            let error = match &test {
                Ok(test) => test.baseline.as_ref().and_then(|it| it.refusal.as_ref()),
                Err(error) => Some(error),
            };
            match error.filter(|it| unit.remove_file(it)) {
                Some(error) => push_new(&mut self.not_tested, error.0.clone()),
                None => {
                    return test.map_err(|it| self.not_tested.push(it.at(&unit.new.name).0)).ok();
                }
            }
        }
    }
}

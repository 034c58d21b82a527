//! The test of a repository: its units are tested one after another, and share one report.
//!
//! Invariant: a unit or a file that cannot be tested is named in the report, and ends no other.

mod change;
mod objects;
mod pairs;
mod refused;

use super::accept::{self, Usage};
use super::names::{self, Name};
use super::report::{Joined, Tally};
use super::{StressTest, baseline, checked};
use change::Changed;
use orrery_finding_texts::stress as texts;
use orrery_lang::Lang;
use orrery_load::input::Input;
use orrery_load::words::{Error, Words, both, in_each, push_new};
use orrery_load::{Gap, Repository, Unit};
use orrery_report::{Disruption, Options, Report, Source};

/// Returns whether another unit tests a workload of this one.
fn is_companion(unit: &Unit, name: &Name, input: &Input) -> bool {
    let place = name.find(input).and_then(|at| input.items[at].place.as_ref());
    place.is_some_and(|it| unit.companions.contains(&input.sources[it.source].name))
}

/// The tests of all units.
pub struct Suite {
    options: Options,
    /// The units that have no old version.
    units: Vec<Unit>,
    changed: Vec<Changed>,
    /// `None` unless a change is tested.
    tally: Option<Tally>,
    is_partial: bool,
    /// The workloads to test.
    names: Vec<Name>,
    objects: Vec<objects::ObjectFinding>,
    /// The other objects that the options may name.
    object_names: Vec<Name>,
    not_tested: Vec<Words>,
    skipped: Vec<Words>,
    usage: Usage,
}

impl Suite {
    /// Reads each unit, and chooses the workloads.
    ///
    /// # Errors
    ///
    /// Fails if an option is invalid, or no workload is left to test.
    pub fn new(repository: Repository, options: Options) -> Result<Self, Error> {
        let first: &[_] = if repository.old.is_some() { &Disruption::OF_CHANGE } else { &[] };
        let mut suite = Self::empty(&repository, checked(options, first)?);
        let mut has_objects = false;
        let mut is_compared = false;
        if let Some(old) = &repository.old {
            suite.add_versions(old, &repository);
            is_compared = repository.unchanged > 0
                || !old.units.is_empty()
                || !repository.units.is_empty()
                || !suite.not_tested.is_empty();
        } else {
            has_objects = suite.add_all(repository.units);
        }
        if suite.names.is_empty() && suite.objects.is_empty() && !is_compared {
            let reason = if has_objects { texts::NO_WORKLOAD } else { texts::EMPTY };
            let reason = suite.not_tested.is_empty().then(|| both(reason));
            return Err(Error::lines(reason.iter().chain(&suite.not_tested).chain(&suite.skipped)));
        }
        names::qualify(&mut suite.names, suite.is_partial);
        suite.usage = Usage::new(suite.names.clone());
        suite.choose(&repository.excluded_paths)?;
        Ok(suite)
    }

    /// Returns the names of the workloads that will be tested.
    pub fn workloads(&self) -> Vec<&str> {
        self.names.iter().map(|it| it.shown.as_str()).collect()
    }

    /// Returns what cannot be tested of a repository, as far as that is known without a run.
    pub fn obstacles(repository: Repository, options: Options, lang: Lang) -> Vec<String> {
        let mut suite = Self::empty(&repository, options);
        suite.add_all(repository.units);
        let refused = suite.objects.iter().map(|it| it.worded(&suite.options, lang));
        let refused =
            refused.filter(|it| it.is_broken).map(|it| format!("{}: {}", it.file, it.evidence));
        let mut all = Vec::new();
        for line in suite.not_tested.iter().map(|it| it[lang].clone()).chain(refused) {
            push_new(&mut all, line);
        }
        all
    }

    fn empty(repository: &Repository, options: Options) -> Self {
        Self {
            options,
            changed: Vec::new(),
            tally: repository.old.as_ref().map(|_| Tally::default()),
            is_partial: repository.is_partial,
            units: Vec::new(),
            names: Vec::new(),
            objects: Vec::new(),
            object_names: Vec::new(),
            usage: Usage::default(),
            not_tested: repository.unread.iter().cloned().map(both).collect(),
            skipped: repository.skipped.iter().cloned().map(both).collect(),
        }
    }

    /// Adds the units of a single version. Returns whether they have any object.
    fn add_all(&mut self, units: Vec<Unit>) -> bool {
        let mut has_objects = false;
        for unit in units {
            unit.gaps.iter().for_each(|it| self.note_gap(&unit.name, it, !it.is_supplied()));
            has_objects |= self.add(unit);
        }
        has_objects
    }

    /// Spares the runs of the proposals for fragile workloads.
    pub fn skip_fragile_proposals(&mut self) {
        self.options.skips_fragile_proposals = true;
    }

    /// Has `simulate` finish the test of each unit, and joins their reports.
    ///
    /// # Errors
    ///
    /// Fails if no unit could be tested.
    pub fn run(
        mut self,
        lang: Lang,
        simulate: &mut dyn FnMut(&mut StressTest),
    ) -> Result<Report, Error> {
        let mut joined = Joined::new(lang);
        for mut unit in std::mem::take(&mut self.changed) {
            if !self.options.workloads.is_empty() && self.names_in(&unit.new.name).is_empty() {
                self.tally.iter_mut().for_each(|it| it.has_changes = true);
                continue;
            }
            if let Some(mut test) = self.start_change(&mut unit) {
                simulate(&mut test);
                self.tally.iter_mut().for_each(|it| it.add(&test));
                if test.baseline.iter().any(|it| !it.changed.is_empty()) || !test.tables.is_empty()
                {
                    joined.add(unit.new.name, &test);
                }
            }
        }
        for mut unit in std::mem::take(&mut self.units) {
            let names = self.names_in(&unit.name);
            if names.is_empty() {
                continue;
            }
            let Some(options) = baseline::usual(&unit.options(&self.options)) else {
                self.not_tested.push(both(texts::since::only_usual(&unit.name)));
                continue;
            };
            let start = |input, unit: &Unit| start(input, unit, &options, names.clone());
            if let Some(mut test) = self.load(&mut unit, &start) {
                simulate(&mut test);
                self.usage.add(&test);
                joined.add(unit.name, &test);
            }
        }
        for object in &self.objects {
            self.usage.used.extend(accept::matching(&self.options, &object.name, object.cause));
            joined.add_object(object.name.clone(), object.worded(&self.options, lang));
        }
        if joined.is_empty() && self.tally.is_none() {
            return Err(Error::lines(self.not_tested.iter()));
        }
        let mut report = joined.finish(self.options, &self.not_tested, &self.skipped);
        report.change = self.tally.map(|it| it.finish(report.not_tested.is_empty(), lang));
        let is_whole = report.change.is_none() && !self.is_partial;
        report.unused_acceptances = if is_whole { self.usage.unused(lang) } else { Vec::new() };
        Ok(report)
    }

    fn names_in(&self, unit: &str) -> Vec<Name> {
        self.names.iter().filter(|it| it.unit == unit).cloned().collect()
    }

    /// Names a part of a unit that was not rendered, as untested or only as not covered.
    fn note_gap(&mut self, unit: &str, gap: &Gap, is_untested: bool) {
        let list = if is_untested { &mut self.not_tested } else { &mut self.skipped };
        push_new(list, Error::new(gap.reason.clone()).at(unit).0);
    }

    /// Finds the workloads of a unit. Returns whether it has any object.
    fn add(&mut self, mut unit: Unit) -> bool {
        self.admit(&mut unit);
        let Some(input) = self.load(&mut unit, &|input, _| Ok(input)) else {
            return unit.sources.iter().any(|it| it.text.contains("apiVersion"));
        };
        let mut names = Name::all(&input, &unit.name);
        if names.is_empty() {
            let notes = in_each(|lang| input.notes.not_covered(lang).join(" "));
            let word = |lang: Lang| texts::without_workload(&unit.name, lang.pick(&notes).as_str());
            self.skipped.push(in_each(|lang| word(lang).text(lang).trim_end().to_owned()));
        }
        if self.tally.is_some() {
            let unjudged = crate::change::unjudged::custom_resources(&Input::default(), &input);
            self.not_tested.extend(unjudged.into_iter().map(both));
        }
        names.retain(|name| !is_companion(&unit, name, &input));
        self.names.extend(names);
        self.units.push(unit);
        true
    }

    /// Loads a unit and passes it to `then`. A plain file that either of them refuses is noted and
    /// removed, and the others are tried again.
    fn load<T>(
        &mut self,
        unit: &mut Unit,
        then: &dyn Fn(Input, &Unit) -> Result<T, Error>,
    ) -> Option<T> {
        let mut is_whole = true;
        loop {
            let error = match Input::load(unit.sources.clone(), &unit.options(&self.options))
                .and_then(|it| then(it, unit))
            {
                Ok(loaded) => return Some(loaded),
                Err(error) => error,
            };
            if lacks_workloads(&error) {
                self.skipped
                    .extend(is_whole.then(|| both(texts::without_workload(&unit.name, ""))));
                return None;
            }
            let count = unit.sources.len();
            unit.refused.extend(unit.sources.extract_if(.., |it| is_refused(it, &error)));
            is_whole = unit.sources.len() == count;
            let is_placed = !is_whole || unit.name == "." || error.is_in(&unit.name);
            let error = if is_placed { error } else { error.at(&unit.name) };
            push_new(&mut self.not_tested, error.0);
            if is_whole {
                return None;
            }
        }
    }

    fn choose(&mut self, excluded_paths: &[String]) -> Result<(), Error> {
        // An unknown workload may be one of a part that was not read.
        let is_complete = self.not_tested.is_empty() && !self.is_partial;
        let exempted = names::exempted(&self.options)
            .filter(|name| is_complete && excluded_paths.iter().all(|it| it != name));
        let known = [&self.names[..], &self.object_names].concat();
        for wanted in self.options.workloads.iter().map(String::as_str).chain(exempted) {
            names::check(&known, wanted)
                .map_err(|error| Error::lines([&error.0].into_iter().chain(&self.not_tested)))?;
        }
        let excluded = self.names.iter().filter(|it| it.is_excluded(&self.options));
        self.skipped.extend(excluded.map(|it| both(texts::excluded(&it.shown))));
        self.names.retain(|it| it.is_chosen(&self.options));
        if self.names.is_empty() && self.objects.is_empty() && self.tally.is_none() {
            Err(Error::new(texts::ALL_EXCLUDED))
        } else {
            Ok(())
        }
    }
}

fn lacks_workloads(error: &Error) -> bool {
    [texts::EMPTY, texts::NO_WORKLOAD].map(Error::new).contains(error)
}

/// Returns whether an error is in a plain file that its unit can do without.
fn is_refused(file: &Source, error: &Error) -> bool {
    // Without an image profile, the other files would get wrong results.
    !file.is_rendered && !file.text.contains("ImageProfile") && error.is_in(&file.name)
}

/// Creates the test of those workloads of a unit that need none of its refused files.
fn start(
    input: Input,
    unit: &Unit,
    options: &Options,
    mut names: Vec<Name>,
) -> Result<StressTest, Error> {
    let mut reasons = Vec::new();
    names.retain(|name| {
        let reason = refused::obstacle(&input, name, &unit.refused);
        reasons.extend(reason.clone().map(both));
        reason.is_none()
    });
    if !reasons.is_empty() && names.iter().all(|it| it.find(&input).is_none()) {
        return Err(Error::lines(reasons.iter()));
    }
    let mut test = StressTest::of(input, options.clone(), &names)?;
    reasons.into_iter().for_each(|it| test.notes.not_tested_words(it));
    Ok(test)
}

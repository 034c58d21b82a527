//! The test of a repository: its units are tested one after another, and share one report.
//!
//! Invariant: a unit or a file that cannot be tested is named in the report, and ends no other.

mod refused;

use std::collections::BTreeMap;

use super::accept::Usage;
use super::input::Input;
use super::names::{self, Name};
use super::report::Joined;
use super::words::{Error, Words, both, in_each};
use super::{StressTest, checked};
use orrery_i18n::{Lang, Message, stress as texts};
use orrery_view::stress::{Options, Report, Source};

/// What is deployed together: a chart, an overlay, or the manifests of an environment.
#[derive(Default)]
pub struct Unit {
    /// Its path.
    pub name: String,
    pub sources: Vec<Source>,
    /// The names of the sources whose workloads another unit tests.
    pub companions: Vec<String>,
    /// The files that may belong to it, but have an error.
    pub refused: Vec<Source>,
}

/// What was found below the paths of a test.
#[derive(Default)]
pub struct Repository {
    pub units: Vec<Unit>,
    /// The parts that could not be read, each with the reason.
    pub unread: Vec<Message>,
    /// What was passed over, which is only listed.
    pub skipped: Vec<Message>,
    /// Those of [`Options::excluded`] that are paths, and so need not name a workload.
    pub excluded_paths: Vec<String>,
}

/// The tests of all units.
pub struct Suite {
    options: Options,
    units: Vec<Unit>,
    /// The workloads to test.
    names: Vec<Name>,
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
        let mut suite = Self {
            options: checked(options)?,
            units: Vec::new(),
            names: Vec::new(),
            usage: Usage::default(),
            not_tested: repository.unread.into_iter().map(both).collect(),
            skipped: repository.skipped.into_iter().map(both).collect(),
        };
        let mut has_objects = false;
        for unit in repository.units {
            has_objects |= suite.add(unit);
        }
        if suite.names.is_empty() {
            let reason = if has_objects { texts::NO_WORKLOAD } else { texts::EMPTY };
            let reason = suite.not_tested.is_empty().then(|| both(reason));
            return Err(Error::lines(reason.iter().chain(&suite.not_tested).chain(&suite.skipped)));
        }
        suite.qualify_namesakes();
        names::qualify_stable(&mut suite.names);
        suite.usage = Usage::new(suite.names.clone());
        suite.choose(&repository.excluded_paths)?;
        Ok(suite)
    }

    /// Returns the names of the workloads that will be tested.
    pub fn workloads(&self) -> Vec<&str> {
        self.names.iter().map(|it| it.shown.as_str()).collect()
    }

    /// Has `play` finish the test of each unit, and joins their reports.
    ///
    /// # Errors
    ///
    /// Fails if no unit could be tested.
    pub fn run(
        mut self,
        lang: Lang,
        play: &mut dyn FnMut(&mut StressTest),
    ) -> Result<Report, Error> {
        let mut joined = Joined::new(lang);
        let options = self.options.clone();
        for mut unit in std::mem::take(&mut self.units) {
            let names: Vec<Name> =
                self.names.iter().filter(|it| it.unit == unit.name).cloned().collect();
            if names.is_empty() {
                continue;
            }
            let start = |input, unit: &Unit| start(input, unit, &options, names.clone());
            if let Some(mut test) = self.load(&mut unit, &start) {
                play(&mut test);
                self.usage.add(&test);
                joined.add(unit.name, &test);
            }
        }
        let report = joined.finish(&self.not_tested, &self.skipped);
        let mut report = report.ok_or_else(|| Error::lines(self.not_tested.iter()))?;
        report.unused_acceptances = self.usage.unused(lang);
        Ok(report)
    }

    /// Finds the workloads of a unit. Returns whether it has any object.
    fn add(&mut self, mut unit: Unit) -> bool {
        let Some(input) = self.load(&mut unit, &|input, _| Ok(input)) else {
            return unit.sources.iter().any(|it| it.text.contains("apiVersion"));
        };
        let mut names = Name::all(&input, &unit.name);
        if names.is_empty() {
            let notes = in_each(|lang| input.notes.not_covered(lang).join(" "));
            let word = |lang: Lang| texts::without_workload(&unit.name, lang.pick(&notes).as_str());
            self.skipped.push(in_each(|lang| word(lang).text(lang).trim_end().to_owned()));
        }
        names.retain(|name| {
            let place = name.find(&input).and_then(|at| input.items[at].place.as_ref());
            !place.is_some_and(|it| unit.companions.contains(&input.sources[it.source].name))
        });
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
            let error = match Input::load(unit.sources.clone(), &self.options.namespace)
                .and_then(|it| then(it, unit))
            {
                Ok(loaded) => return Some(loaded),
                Err(error) => error,
            };
            if [texts::EMPTY, texts::NO_WORKLOAD].map(Error::new).contains(&error) {
                self.skipped
                    .extend(is_whole.then(|| both(texts::without_workload(&unit.name, ""))));
                return None;
            }
            let message = error.to_string();
            let count = unit.sources.len();
            // Without an image profile, the other files would get wrong results.
            unit.refused.extend(unit.sources.extract_if(.., |it| {
                !it.is_rendered
                    && !it.text.contains("ImageProfile")
                    && message.starts_with(&format!("{}:", it.name))
            }));
            is_whole = unit.sources.len() == count;
            let is_placed = !is_whole || unit.name == "." || message.starts_with(&unit.name);
            let error = if is_placed { error } else { error.at(&unit.name) };
            super::words::push_new(&mut self.not_tested, error.0);
            if is_whole {
                return None;
            }
        }
    }

    /// Adds its unit to each name that several units have.
    fn qualify_namesakes(&mut self) {
        let mut units: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for name in &self.names {
            units.entry(name.bare.clone()).or_default().push(name.unit.clone());
        }
        for name in &mut self.names {
            if units[&name.bare].iter().any(|it| *it != name.unit) {
                name.shown = format!("{}@{}", name.shown, name.unit);
            }
        }
    }

    fn choose(&mut self, excluded_paths: &[String]) -> Result<(), Error> {
        // An unknown workload may be one of a part that was not read.
        let is_complete = self.not_tested.is_empty();
        let exempted = names::exempted(&self.options)
            .filter(|name| is_complete && excluded_paths.iter().all(|it| it != name));
        for wanted in self.options.workloads.iter().map(String::as_str).chain(exempted) {
            names::check(&self.names, wanted)
                .map_err(|error| Error::lines([&error.0].into_iter().chain(&self.not_tested)))?;
        }
        let excluded = self.names.iter().filter(|it| it.is_excluded(&self.options));
        self.skipped.extend(excluded.map(|it| both(texts::excluded(&it.shown))));
        self.names.retain(|it| it.is_chosen(&self.options));
        if self.names.is_empty() { Err(Error::new(texts::ALL_EXCLUDED)) } else { Ok(()) }
    }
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

//! Fixes a repository: applies the proposals that need no knowledge of the program, in rounds.
//!
//! A round runs the proposals of one `unit` together, in every unit that has one of their files.
//!
//! Invariant: the resulting files have been run as they are, and a test of them leads to no round.

mod unit;

use crate::proposal::apply_together;
use crate::{StressTest, Suite};
use orrery_api::Value;
use orrery_finding_texts::stress::fix as texts;
use orrery_lang::{Lang, Texts};
use orrery_load::words::{Error, say};
use orrery_report::{Report, Source};
use unit::{AutomaticFix, TestedUnit};

/// The most rounds of one unit.
const ROUNDS_MAX: usize = 10;

/// The number that all names of a file share, or why a source must not be edited.
pub type FileId = Result<usize, Texts>;

/// Returns the name of a file outside the test that has a budget for a workload of a source.
type FindBudget<'a> = &'a mut dyn FnMut(&Source, &Value) -> Option<String>;

/// Simulates a test to its end.
type Simulate<'a> = &'a dyn Fn(&mut StressTest);

/// What was done about a finding, or why nothing was.
pub struct Note {
    pub file: String,
    /// Its name in a report.
    pub finding: String,
    pub text: String,
}

/// The new text of a file.
pub struct Edited {
    pub file: usize,
    pub text: String,
}

pub struct Fixes {
    /// The report of the files as they were.
    pub report: Report,
    pub edited: Vec<Edited>,
    pub applied: Vec<Note>,
    /// The findings that the edited files still have, except for accepted ones.
    pub left: Vec<Note>,
}

/// Finds the fixes of a suite. It writes nothing.
///
/// # Errors
///
/// Fails if no unit could be tested.
pub fn run(
    suite: Suite,
    lang: Lang,
    identify: &mut dyn FnMut(&Source) -> FileId,
    find_budget: FindBudget<'_>,
    simulate: Simulate<'_>,
) -> Result<Fixes, Error> {
    let mut units = Vec::new();
    let report = suite.run(lang, &mut |test| {
        simulate(test);
        let sources = test.tables.iter().take(1).flat_map(|it| &it.tested.input.sources);
        let file =
            |it: &Source| if it.is_rendered { Err(texts::IS_RENDERED) } else { identify(it) };
        let files = sources.map(file).collect();
        units.push(TestedUnit::new(test, files, simulate));
    })?;
    let mut fixes = Fixes { report, edited: Vec::new(), applied: Vec::new(), left: Vec::new() };
    let mut reason = texts::NO_ROUND_LEFT;
    for _ in 0..ROUNDS_MAX {
        let count = fixes.applied.len();
        for at in 0..units.len() {
            units[at].drop_second_budgets(find_budget);
            if let Some(round) = Round::largest(&units, at, simulate) {
                let applied = round.applied.iter().map(|it| &units[at].candidates[*it]);
                fixes.applied.extend(applied.map(|it| note_of(it, &units[at], lang)));
                round.keep(&mut units, &mut fixes.edited, simulate);
            }
        }
        if fixes.applied.len() == count {
            reason = texts::FAILS_TOGETHER;
            break;
        }
    }
    for open in units.into_iter().flat_map(|it| it.findings) {
        let text = say(lang, open.obstacle.unwrap_or_else(|| reason.into()));
        fixes.left.push(Note { file: open.file, finding: open.name, text });
    }
    Ok(fixes)
}

fn note_of(candidate: &AutomaticFix, unit: &TestedUnit, lang: Lang) -> Note {
    let text = &candidate.proposal.text;
    Note {
        file: unit.sources[candidate.source].name.clone(),
        finding: unit.findings[candidate.finding].name.clone(),
        text: format!("{} {}", text.summary.text(lang), text.cost.text(lang)),
    }
}

/// Candidates of one unit that have passed together.
struct Round {
    /// Their indexes.
    applied: Vec<usize>,
    edited: Vec<Edited>,
    /// The index and the new test of each unit that has one of those files.
    tests: Vec<(usize, StressTest)>,
}

impl Round {
    /// Tries all candidates of a unit. If they fail, adds them one at a time.
    fn largest(units: &[TestedUnit], at: usize, simulate: Simulate<'_>) -> Option<Self> {
        let all: Vec<usize> = (0..units[at].candidates.len()).collect();
        let mut best = Self::attempt(units, at, &all, simulate);
        if best.is_none() {
            for next in &all {
                let mut chosen = best.as_ref().map(|it| it.applied.clone()).unwrap_or_default();
                chosen.push(*next);
                if chosen != all {
                    best = Self::attempt(units, at, &chosen, simulate).or(best);
                }
            }
        }
        best
    }

    /// Runs some candidates. They pass if each still helps, and no workload gets worse.
    fn attempt(
        units: &[TestedUnit],
        at: usize,
        chosen: &[usize],
        simulate: Simulate<'_>,
    ) -> Option<Self> {
        let own = &units[at];
        let proposal: Vec<_> = chosen.iter().map(|it| &own.candidates[*it].proposal).collect();
        let mut sources = own.sources.clone();
        let applied = apply_together(&mut sources, &proposal);
        let applied: Vec<usize> = applied.into_iter().map(|it| chosen[it]).collect();
        let mut edited = Vec::new();
        for (index, source) in sources.into_iter().enumerate() {
            if source.text != own.sources[index].text {
                edited.push(Edited { file: own.files[index].ok()?, text: source.text });
            }
        }
        let mut tests = Vec::new();
        for (index, unit) in units.iter().enumerate().filter(|(_, it)| it.has_any(&edited)) {
            let test = unit.retest(&edited, simulate)?;
            if index == at && !applied.iter().all(|it| own.is_helped(*it, &test)) {
                return None;
            }
            tests.push((index, test));
        }
        (!edited.is_empty()).then_some(Self { applied, edited, tests })
    }

    fn keep(self, units: &mut [TestedUnit], edited: &mut Vec<Edited>, simulate: Simulate<'_>) {
        edited.retain(|old| self.edited.iter().all(|it| it.file != old.file));
        edited.extend(self.edited);
        for (at, mut test) in self.tests {
            units[at] = TestedUnit::new(&mut test, units[at].files.clone(), simulate);
        }
    }
}

//! What fixing keeps of a unit's test: its results, and the candidates that it may apply.

use super::{Edited, FileId, FindBudget, Simulate};
use crate::StressTest;
use crate::cause::Cause;
use crate::names::Name;
use crate::proposal::Candidate;
use crate::score::Score;
use crate::search::Search;
use orrery_api::Value;
use orrery_finding_texts::stress::advice::NO_CHANGE;
use orrery_finding_texts::stress::fix as texts;
use orrery_lang::{Message, Texts};
use orrery_load::input::Input;
use orrery_report::{Options, Source};

/// A finding that is not accepted.
pub(super) struct OpenFinding {
    workload: usize,
    cause: Cause,
    pub name: String,
    pub file: String,
    /// Why it has no candidate.
    pub obstacle: Option<Message>,
}

/// An automatic proposal that has helped when it ran alone.
pub(super) struct AutomaticFix {
    /// The index of its finding.
    pub finding: usize,
    /// The index of the source that it edits.
    pub source: usize,
    pub proposal: Candidate,
    workload: Value,
}

pub(super) struct TestedUnit {
    pub sources: Vec<Source>,
    /// One for each source.
    pub files: Vec<FileId>,
    options: Options,
    names: Vec<Name>,
    /// One for each name.
    scores: Vec<Score>,
    pub findings: Vec<OpenFinding>,
    pub candidates: Vec<AutomaticFix>,
}

impl TestedUnit {
    /// Searches for the automatic proposals of a test that has ended.
    pub(super) fn new(test: &mut StressTest, files: Vec<FileId>, simulate: Simulate<'_>) -> Self {
        let sources = test.tables.first().map(|it| it.tested.input.sources.clone());
        let mut unit = Self {
            sources: sources.unwrap_or_default(),
            files,
            options: (*test.options).clone(),
            names: test.names.clone(),
            scores: test.tables.iter().map(Score::of).collect(),
            findings: Vec::new(),
            candidates: Vec::new(),
        };
        for (workload, cause) in test.findings() {
            if test.is_accepted(workload, cause) {
                continue;
            }
            let candidate = unit.search(test, workload, cause, simulate);
            let line = test.tables[workload].line_of(cause);
            unit.findings.push(OpenFinding {
                workload,
                cause,
                name: format!("{}:{}", cause.name(), test.names[workload].stable),
                file: line.map(|it| it.file).unwrap_or_default(),
                obstacle: candidate.as_ref().err().map(|it| (*it).into()),
            });
            unit.candidates.extend(candidate);
        }
        unit
    }

    /// Returns the candidate that a report proposes for the next finding, or why it is not applied.
    fn search(
        &self,
        test: &mut StressTest,
        workload: usize,
        cause: Cause,
        simulate: Simulate<'_>,
    ) -> Result<AutomaticFix, Texts> {
        let tested = &test.tables[workload].tested_for(cause).into_owned();
        let candidates = tested.candidates_for(cause);
        let first = candidates.iter().find(|it| it.is_automatic).or(candidates.first());
        self.source_of(first.ok_or_else(|| tested.advice_for(cause).unwrap_or(NO_CHANGE))?)?;
        test.searches = Some(vec![Search::new(workload, tested, cause)]);
        simulate(test);
        let search = test.searches.as_mut().and_then(Vec::pop).ok_or(texts::NEEDS_KNOWLEDGE)?;
        let proposal = search.best.ok_or(search.advice)?.candidate;
        let workload = test.tables[workload].tested.workload().value.clone();
        Ok(AutomaticFix {
            finding: self.findings.len(),
            source: self.source_of(&proposal)?,
            proposal,
            workload,
        })
    }

    /// Drops each new budget for a workload that may have one outside the test.
    pub(super) fn drop_second_budgets(&mut self, find_budget: FindBudget<'_>) {
        self.candidates.retain(|it| {
            if it.proposal.adds_budget()
                && let Some(file) = find_budget(&self.sources[it.source], &it.workload)
            {
                self.findings[it.finding].obstacle = Some(texts::has_budget(&file));
                return false;
            }
            true
        });
    }

    /// Returns the index of the source that a candidate edits, if it may be applied.
    fn source_of(&self, proposal: &Candidate) -> Result<usize, Texts> {
        let source =
            proposal.source().filter(|_| proposal.is_automatic).ok_or(texts::NEEDS_KNOWLEDGE)?;
        self.files[source].map(|_| source)
    }

    pub(super) fn has_any(&self, edited: &[Edited]) -> bool {
        edited.iter().any(|it| self.files.contains(&Ok(it.file)))
    }

    /// Tests the unit with edited files. Returns `None` if they are refused or harm a workload.
    pub(super) fn retest(&self, edited: &[Edited], simulate: Simulate<'_>) -> Option<StressTest> {
        let mut sources = self.sources.clone();
        for (source, file) in sources.iter_mut().zip(&self.files) {
            if let Some(new) = edited.iter().find(|it| Ok(it.file) == *file) {
                source.text.clone_from(&new.text);
            }
        }
        let input = Input::load(sources, &self.options).ok()?;
        let mut test = StressTest::of(input, self.options.clone(), &self.names).ok()?;
        simulate(&mut test);
        let mut scores = test.tables.iter().map(Score::of).zip(&self.scores);
        let is_harmed = scores.any(|(new, old)| new.breaks(old) || new.is_worse_than(old));
        (test.tables.len() == self.scores.len() && !is_harmed).then_some(test)
    }

    /// Returns whether fewer runs of a new test have the finding of a candidate.
    pub(super) fn is_helped(&self, candidate: usize, test: &StressTest) -> bool {
        let OpenFinding { workload, cause, .. } = self.findings[self.candidates[candidate].finding];
        test.tables[workload].runs_with(cause) < self.scores[workload].runs_with(cause)
    }
}

//! The parts of a finding below its source lines. What an earlier finding has said about another
//! workload is not said again.

use std::collections::BTreeMap;

use super::{diff, marks, title, word, workload};
use orrery_finding_texts::stress::{self as texts, output};
use orrery_lang::{Lang, Message};
use orrery_load::words::say;
use orrery_report::{Finding, Proposal, ProposalStep, Report, Row, RunId};
use orrery_stress::Cause;
use orrery_stress::weight;

pub(super) enum Part {
    Sentence(String),
    Field {
        label: String,
        text: String,
    },
    /// Changed lines. The caption names their file, unless that is the finding's.
    Diff {
        caption: String,
        lines: String,
    },
    Command(String),
}

pub(super) struct Parts<'a> {
    report: &'a Report,
    lang: Lang,
    is_verbose: bool,
    /// The first workload that each text was said of, by its cause and its other words.
    said: BTreeMap<String, &'a str>,
    list: Vec<Part>,
}

impl<'a> Parts<'a> {
    pub(super) fn new(report: &'a Report, lang: Lang, is_verbose: bool) -> Self {
        Self { report, lang, is_verbose, said: BTreeMap::new(), list: Vec::new() }
    }

    /// Returns the parts of the next finding.
    pub(super) fn of(&mut self, finding: &Finding) -> Vec<Part> {
        if !finding.explanation.is_empty() && self.said_of(finding, &finding.explanation).is_none()
        {
            self.list.push(Part::Sentence(finding.explanation.clone()));
        }
        self.field(output::ENVIRONMENTS, &finding.environments.join(", "));
        self.field(output::CHANGED, &finding.changed);
        self.result(finding);
        self.field(texts::SEEN, &finding.evidence);
        if self.is_verbose && finding.runs > 0 {
            self.field(texts::ASSUMED, &finding.drawn);
        }
        match self.said_of(finding, &finding.advice).filter(|_| !finding.advice.is_empty()) {
            Some(first) => self.field(output::ADVICE, &say(self.lang, output::same_as(first))),
            None => self.field(output::ADVICE, &finding.advice),
        }
        if let Some(proposal) = &finding.proposal {
            self.proposal(finding, proposal);
            self.consequences(finding, proposal);
        }
        std::mem::take(&mut self.list)
    }

    fn field(&mut self, label: impl Into<Message>, text: &str) {
        if !text.is_empty() {
            self.list.push(Part::Field { label: say(self.lang, label), text: text.to_owned() });
        }
    }

    /// Returns the earlier workload that a text was said of, or else remembers the text.
    fn said_of(&mut self, finding: &Finding, text: &str) -> Option<&'a str> {
        let own = workload(self.report, finding);
        let bare = own.split('@').next().and_then(|it| it.rsplit('/').next()).unwrap_or(own);
        let words = text.split(['`', ' ', '\n']).filter(|it| !["", own, bare].contains(it));
        let key = words.fold(finding.cause.clone(), |key, word| key + " " + word);
        Some(*self.said.entry(key).or_insert(own)).filter(|first| *first != own)
    }

    /// Returns the row of the worst run. A fault at rest may have no failing run.
    fn row(&self, finding: &Finding) -> Option<&'a Row> {
        self.report.row_of(finding.worst).filter(|_| finding.runs > 0)
    }

    fn result(&mut self, finding: &Finding) {
        let Some(row) = self.row(finding) else { return };
        let mut text = format!("{}: {}.", title(self.lang, row.disruption), row.verdict);
        let causes = row.findings.iter().filter_map(|at| self.report.findings.get(*at));
        // A lost claim need not fail any request.
        let causes = causes.filter(|it| it.cause != Cause::DataLost.name());
        let causes: Vec<&str> =
            causes.map(|it| it.cause.as_str()).filter(|it| *it != finding.cause).collect();
        if !causes.is_empty() {
            text += &format!(" {}", say(self.lang, output::shared_with(&causes.join(", "))));
        }
        let others = finding.disruptions.iter().filter(|it| **it != row.disruption);
        let others: Vec<&str> = others.map(|it| it.name()).collect();
        if !others.is_empty() {
            text += &format!(" {}", say(self.lang, output::also_in(&others.join(", "))));
        }
        self.field(output::RESULT, &text);
    }

    fn proposal(&mut self, finding: &Finding, proposal: &Proposal) {
        let changed: Vec<_> = proposal.diff.iter().filter(|it| it.sign != ' ').cloned().collect();
        let other_file = if proposal.file == finding.file { "" } else { &proposal.file };
        let whole = format!("{} {other_file} {}", proposal.summary, diff(&changed));
        if let Some(first) = self.said_of(finding, &whole)
            && proposal.steps.is_empty()
            && !self.is_verbose
        {
            return self.field(output::FIX, &say(self.lang, output::same_as(first)));
        }
        self.field(output::FIX, &proposal.summary);
        if !proposal.diff.is_empty() {
            let caption = match other_file {
                "" => String::new(),
                file => say(self.lang, output::in_file(&format!("{file}:{}", proposal.line))),
            };
            self.list.push(Part::Diff { caption, lines: diff(&proposal.diff) });
        }
        for (at, step) in proposal.steps.iter().enumerate() {
            self.field(output::step(at + 1), &step.summary);
            self.step(finding, step);
        }
    }

    fn step(&mut self, finding: &Finding, step: &ProposalStep) {
        for file in step.files.iter().filter(|it| !it.diff.is_empty()) {
            let caption = match file.is_rendered {
                true => say(self.lang, output::rendered_file(&file.name)),
                false if step.files.len() == 1 && file.name == finding.file => String::new(),
                false => say(self.lang, output::in_file(&file.name)),
            };
            self.list.push(Part::Diff { caption, lines: diff(&file.diff) });
        }
        self.list.extend(step.command.lines().map(|it| Part::Command(it.to_owned())));
    }

    fn consequences(&mut self, finding: &Finding, proposal: &Proposal) {
        let after = proposal.rows.iter().find(|it| it.disruption == finding.worst.disruption);
        if let Some((before, after)) = self.row(finding).zip(after).filter(|_| self.is_verbose) {
            let result = |row: &Row, worded: &str| {
                format!("{} {}", marks(row), if worded.is_empty() { &row.verdict } else { worded })
            };
            self.field(texts::BEFORE, &result(before, &proposal.before));
            self.field(texts::AFTER, &result(after, &proposal.after));
        }
        self.field(texts::EFFECT, &proposal.effect);
        if self.is_verbose || proposal.rows.iter().any(|it| self.is_worse(it)) {
            self.field(texts::ALSO, &proposal.also);
        }
        if self.said_of(finding, &proposal.cost).is_none() {
            self.field(texts::COST, &proposal.cost);
        }
        if self.is_verbose || self.leaves_unlisted_cause(finding, proposal) {
            self.field(texts::REMAINS, &proposal.remains);
        }
    }

    /// Returns whether a cause remains with a proposal that is no finding of the report.
    fn leaves_unlisted_cause(&self, finding: &Finding, proposal: &Proposal) -> bool {
        let is_listed = |cause: &Cause| {
            let mut all = self.report.findings.iter();
            all.any(|it| it.worst.workload == finding.worst.workload && it.cause == cause.name())
        };
        let remains = |cause: &Cause| proposal.remains.contains(word(self.lang, cause.title()));
        Cause::ALL.iter().any(|it| remains(it) && !is_listed(it))
    }

    /// Returns whether a row is worse with a proposal than without.
    fn is_worse(&self, after: &Row) -> bool {
        let harm = |row: &Row| row.runs.iter().map(|it| weight(it.mark)).sum::<u32>();
        let before = self.report.row_of(RunId::new(after.workload, after.disruption, 1));
        before.is_some_and(|before| harm(after) > harm(before))
    }
}

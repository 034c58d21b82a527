//! Joins the reports of a repository's units into one.

use super::{ClusterSize, setup, sort_findings, summary};
use crate::StressTest;
use crate::names::Name;
use orrery_finding_texts::stress as texts;
use orrery_lang::Lang;
use orrery_load::words::{Words, push_new, say};
use orrery_report::{Finding, Options, Progress, Report, RowState};
use orrery_sim::SharedSort;

/// The most units that a note names.
const UNITS_MAX: usize = 3;

pub(crate) struct Joined {
    lang: Lang,
    /// The name and the report of each unit.
    units: Vec<(String, Report)>,
    sizes: Vec<ClusterSize>,
    /// The name of each workload of those reports.
    names: Vec<Name>,
    /// The findings that no run has.
    objects: Vec<(Name, Finding)>,
}

impl Joined {
    pub(crate) fn new(lang: Lang) -> Self {
        Self { lang, units: Vec::new(), sizes: Vec::new(), names: Vec::new(), objects: Vec::new() }
    }

    pub(crate) fn add(&mut self, unit: String, test: &StressTest) {
        self.units.push((unit, test.report(self.lang)));
        let firsts = (0..test.tables.len()).filter(|at| test.first_table(*at) == *at);
        self.names.extend(firsts.map(|at| test.names[at].clone()));
        self.sizes.extend(ClusterSize::of(test));
    }

    pub(crate) fn add_object(&mut self, name: Name, finding: Finding) {
        self.objects.push((name, finding));
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.units.is_empty() && self.objects.is_empty()
    }

    /// Returns the report with the repository's own notes.
    pub(crate) fn finish(
        self,
        options: Options,
        not_tested: &[Words],
        skipped: &[Words],
    ) -> Report {
        let lang = self.lang;
        let pick = |all: &[Words]| all.iter().map(|it| lang.pick(it).clone()).collect();
        let mut reports = self.units.iter().map(|(_, report)| report.clone());
        let finished = filled!(Progress { has_rows: true, is_finished: true });
        let mut all = reports.next().unwrap_or(filled!(Report { progress: finished }));
        reports.for_each(|report| append(&mut all, report));
        all.options = options;
        all.rows
            .shared_sort_by_key(|it| (!it.disruption.is_of_change(), it.disruption, it.workload));
        all.setup = setup(&all.options, all.workloads.len(), &self.sizes, lang);
        let mut names = self.names.clone();
        for (name, mut finding) in self.objects.iter().cloned() {
            finding.worst.workload = all.workloads.len();
            all.workloads.push(name.shown.clone());
            all.findings.push(finding);
            names.push(name);
        }
        sort_findings(&mut all);
        super::environments::merge(&mut all, &names);
        all.summary = summary(&all.rows, lang);
        all.added = self.notes(|it| &it.added);
        all.guesses = self.notes(|it| &it.guesses);
        all.not_covered = [self.notes(|it| &it.not_covered), pick(skipped)].concat();
        all.not_tested = [pick(not_tested), self.notes(|it| &it.not_tested)].concat();
        let tested = self.units.iter().filter(|(_, report)| !report.rows.is_empty());
        let names: Vec<&str> = tested.map(|(name, _)| name.as_str()).collect();
        if names.len() > 1 {
            all.not_covered.insert(0, say(lang, texts::units_apart(&names.join(", "))));
        }
        if !names.is_empty()
            && all.not_tested.is_empty()
            && all.rows.iter().all(|it| it.state != RowState::Tested)
        {
            all.not_tested.push(say(lang, texts::NOTHING_APPLIES));
        }
        all
    }

    /// Returns each note once, after the names of its units unless all have it.
    fn notes(&self, list: fn(&Report) -> &Vec<String>) -> Vec<String> {
        let mut notes = Vec::new();
        self.units.iter().flat_map(|it| list(&it.1)).for_each(|it| push_new(&mut notes, it));
        let with_units = |note: &String| {
            let units = self.units.iter().filter(|(_, report)| list(report).contains(note));
            let names: Vec<&str> = units.map(|(name, _)| name.as_str()).collect();
            match names.len() == self.units.len() {
                true => note.clone(),
                false => format!("{}: {note}", texts::some_of(&names, UNITS_MAX)),
            }
        };
        notes.into_iter().map(with_units).collect()
    }
}

fn append(all: &mut Report, mut next: Report) {
    for row in &mut next.rows {
        row.workload += all.workloads.len();
        row.findings.iter_mut().for_each(|it| *it += all.findings.len());
    }
    for finding in &mut next.findings {
        finding.worst.workload += all.workloads.len();
        let rows = finding.proposal.iter_mut().flat_map(|it| &mut it.rows);
        rows.for_each(|it| it.workload += all.workloads.len());
    }
    all.combined = None;
    all.progress.done += next.progress.done;
    all.progress.total += next.progress.total;
    all.workloads.extend(next.workloads);
    all.rows.extend(next.rows);
    all.findings.extend(next.findings);
}

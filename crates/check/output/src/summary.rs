//! The summary of a report: its verdict, what qualifies that, and its lists of notes.

use super::{name, open_findings, title, word};
use orrery_finding_texts::stress::{self as texts, output};
use orrery_lang::{Lang, Texts};
use orrery_load::words::{push_new, say};
use orrery_report::{Disruption, Finding, Report, Row, RowState, Severity};

/// The most workloads that a sentence names.
const NAMES_MAX: usize = 5;

pub(super) struct List {
    pub heading: Texts,
    pub items: Vec<String>,
}

/// Returns the result on one line.
pub(super) fn verdict(report: &Report, lang: Lang) -> String {
    let open = report.open_findings();
    let of_change = |findings: &str| say(lang, output::change_result(findings));
    let mut result = match &report.change {
        Some(_) if open == 0 && report.rows.is_empty() => {
            of_change(word(lang, output::NOTHING_RAN))
        }
        _ if !report.progress.has_rows => {
            return orrery_finding_texts::stress::page::incomplete(open).text(lang);
        }
        Some(_) if open == 0 => of_change(word(lang, output::NOTHING_NEW)),
        Some(_) => of_change(&texts::count(lang, open, output::findings)),
        None => orrery_finding_texts::stress::page::result(open).text(lang),
    };
    let mut counts = Vec::new();
    for severity in Severity::ALL {
        let count = open_findings(report).filter(|(_, it)| it.severity == severity).count();
        counts.extend((count > 0).then(|| match severity {
            Severity::Error => texts::count(lang, count, output::errors),
            Severity::Warning => texts::count(lang, count, output::warnings),
            _ => say(lang, output::infos(count)),
        }));
    }
    if open > 0 {
        let broken = match open_findings(report).filter(|(_, it)| it.is_broken).count() {
            0 => say(lang, output::NOTHING_BROKEN),
            count => say(lang, output::broken(count)),
        };
        result += &format!(" ({}), {broken}", counts.join(", "));
    }
    if open < report.findings.len() {
        result += &format!(", {}", say(lang, output::accepted(report.findings.len() - open)));
    }
    if report.not_tested.is_empty() { result } else { say(lang, texts::partly_tested(&result)) }
}

/// Returns the sentences on the tested change and its rollback, or says that there is none.
pub(super) fn change(report: &Report, lang: Lang) -> Vec<String> {
    let is_shown = |row: &&Row| match row.disruption {
        Disruption::Change => row.state == RowState::NotTested,
        Disruption::Rollback => row.state != RowState::Pending,
        _ => false,
    };
    if report.change.is_none() && !report.rows.iter().any(|it| it.disruption.is_of_change()) {
        return vec![say(lang, output::NO_CHANGE)];
    }
    let summary = report.change.iter().map(|it| it.summary.clone()).filter(|it| !it.is_empty());
    let rows: Vec<&Row> = report.rows.iter().filter(is_shown).collect();
    summary.chain(results(report, &rows, lang)).collect()
}

/// Words rows, with one sentence for all workloads that have the same result.
fn results(report: &Report, rows: &[&Row], lang: Lang) -> Vec<String> {
    let result = |row: &Row| {
        let remark = row.remark.trim_end_matches('.');
        let title = title(lang, row.disruption);
        match row.state {
            _ if remark.is_empty() => format!("{title}: {}.", row.verdict),
            RowState::Tested => format!("{remark}."),
            _ => say(lang, output::row_not_tested(title)) + &format!(" {remark}."),
        }
    };
    let results: Vec<String> = rows.iter().map(|it| result(it)).collect();
    let mut sentences = Vec::new();
    for result in &results {
        let same = rows.iter().zip(&results).filter(|(_, it)| *it == result);
        let names: Vec<&str> = same.map(|(it, _)| report.workloads[it.workload].as_str()).collect();
        push_new(&mut sentences, format!("{}: {result}", texts::some_of(&names, NAMES_MAX)));
    }
    sentences
}

/// Returns how much was run, and that the app was not.
pub(super) fn scope(report: &Report, lang: Lang) -> Option<String> {
    let count = report.rows.iter().map(|it| it.runs.len()).sum();
    let runs = texts::count(lang, count, texts::runs);
    let tested = report.rows.iter().map(|it| it.workload + 1).max().unwrap_or(0);
    let workloads = texts::count(lang, tested, texts::workloads);
    (count > 0).then(|| say(lang, output::scope(&runs, &workloads)))
}

/// Returns the hint at `--fix`, which takes a single version.
pub(super) fn fixable(report: &Report, lang: Lang) -> Option<String> {
    let proposals = open_findings(report).filter_map(|(_, it)| it.proposal.as_ref());
    let count = proposals.filter(|it| it.is_automatic).count();
    (count > 0 && report.change.is_none())
        .then(|| say(lang, output::fixable(&texts::count(lang, count, output::findings))))
}

/// Lists the accepted findings with their reasons.
pub(super) fn accepted(report: &Report) -> List {
    let item = |it: &Finding| match it.reason.as_str() {
        "" => format!("`{}`", name(report, it)),
        reason => format!("`{}`: {reason}", name(report, it)),
    };
    let items = report.findings.iter().filter(|it| it.is_accepted).map(item).collect();
    List { heading: output::ACCEPTED, items }
}

/// Lists what the result does not cover, with the disruptions that do not apply.
pub(super) fn not_covered(report: &Report, lang: Lang) -> List {
    let rows: Vec<&Row> = report.rows.iter().filter(|it| it.state == RowState::NotTested).collect();
    let items = [report.not_covered.clone(), results(report, &rows, lang)].concat();
    List { heading: texts::NOT_COVERED, items }
}

/// Returns the lists that a short report leaves out.
pub(super) fn notes(report: &Report, lang: Lang) -> Vec<List> {
    let added = List { heading: texts::ADDED, items: report.added.clone() };
    let mut lists = vec![not_covered(report, lang), added];
    if let Some(change) = &report.change {
        lists.push(List { heading: output::OLD, items: change.old.clone() });
        lists.push(List { heading: output::FIXED, items: change.fixed.clone() });
    }
    lists
}

//! The table of the workloads that work, with the fields that would protect them.

use std::collections::BTreeSet;

use super::{open_findings, workload};
use orrery_finding_texts::stress::output;
use orrery_lang::Texts;
use orrery_load::words::push_new;
use orrery_report::{Finding, Report};

pub(super) struct FragileRow<'a> {
    pub workload: &'a str,
    pub missing: Vec<&'a str>,
    /// Its file, and the units that have it if that does not tell them.
    pub place: String,
}

/// Returns whether a short report of this many workloads leaves out the details of the table.
pub fn is_folded(workloads: usize, is_of_change: bool) -> bool {
    workloads > 1 || is_of_change
}

/// Returns the heading under which a finding stands that is not in the table.
pub(super) fn heading(finding: &Finding) -> Texts {
    if finding.is_broken { output::BROKEN } else { output::DOUBTFUL }
}

pub(super) fn rows(report: &Report) -> Vec<FragileRow<'_>> {
    let mut rows: Vec<FragileRow<'_>> = Vec::new();
    for (_, finding) in open_findings(report).filter(|(_, it)| it.is_fragile()) {
        let name = workload(report, finding);
        let (workload, unit) = name.split_once('@').unwrap_or((name, ""));
        let mut units: BTreeSet<&str> = finding.environments.iter().map(String::as_str).collect();
        if units.is_empty() && !finding.file.trim_start_matches("./").starts_with(unit) {
            units.insert(unit);
        }
        let place = match units.is_empty() {
            true => finding.file.clone(),
            false => format!("{} ({})", finding.file, Vec::from_iter(units).join(", ")),
        };
        match rows.iter_mut().find(|it| it.workload == workload && it.place == place) {
            Some(row) => push_new(&mut row.missing, &finding.missing),
            None => rows.push(FragileRow { workload, missing: vec![&finding.missing], place }),
        }
    }
    rows
}

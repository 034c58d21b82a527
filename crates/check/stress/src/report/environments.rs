//! Joins the findings that several environments have from one line of a base or a chart.

use crate::names::Name;
use orrery_report::{Finding, Report};

fn is_alike(one: &Finding, other: &Finding) -> bool {
    one.cause == other.cause
        && one.file == other.file
        && one.line == other.line
        && one.is_broken == other.is_broken
        && one.is_accepted == other.is_accepted
}

/// Keeps the first of such findings, and gives it the environments of all. `names` are those of the
/// report's workloads.
pub(super) fn merge(report: &mut Report, names: &[Name]) {
    let all = std::mem::take(&mut report.findings);
    let name = |at: usize| &names[all[at].worst.workload];
    // One template can make several workloads, which only their names tell apart.
    let is_alone = |own: usize| {
        (0..all.len()).all(|at| {
            at == own || name(at).unit != name(own).unit || !is_alike(&all[at], &all[own])
        })
    };
    let mut groups: Vec<Vec<usize>> = Vec::new();
    for own in 0..all.len() {
        let fits = |group: &&mut Vec<usize>| {
            let first = group[0];
            is_alike(&all[first], &all[own])
                && group.iter().all(|at| name(*at).unit != name(own).unit)
                && (name(first).bare == name(own).bare || is_alone(first) && is_alone(own))
        };
        match groups.iter_mut().find(fits) {
            Some(group) => group.push(own),
            None => groups.push(vec![own]),
        }
    }
    for row in &mut report.rows {
        let moved = |old: &usize| groups.iter().position(|it| it.contains(old));
        row.findings = row.findings.iter().filter_map(moved).collect();
    }
    for group in groups {
        let mut finding = all[group[0]].clone();
        if group.len() > 1 {
            finding.environments = group.iter().map(|at| name(*at).unit.clone()).collect();
            let bare = &name(group[0]).bare;
            if group.iter().all(|at| name(*at).bare == *bare) {
                finding.name = format!("{}:{bare}", finding.cause);
            }
        }
        report.findings.push(finding);
    }
}

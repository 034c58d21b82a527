//! The verdict and the remark of a row.

use std::time::Duration;

use crate::cause::Cause;
use crate::change::wording;
use crate::observer::Outcome;
use crate::table::RunTable;
use orrery_api::Resource;
use orrery_finding_texts::stress as texts;
use orrery_lang::Lang;
use orrery_load::words::say;
use orrery_report::{Disruption, Mark, Row, RowState};
use orrery_sim::SharedSort;

/// Returns a row without its findings, and the causes of its failures, the main one first.
pub(super) fn build(
    table: &RunTable,
    workload: usize,
    disruption: Disruption,
    lang: Lang,
) -> (Row, Vec<Cause>) {
    let mut row = filled!(Row { disruption: disruption, workload: workload });
    let mut causes = Vec::new();
    match table.row(disruption) {
        None => {}
        Some(Err(reason)) => {
            row.state = RowState::NotTested;
            (row.verdict, row.remark) = (say(lang, texts::NOT_TESTED), say(lang, reason));
        }
        Some(Ok(outcomes)) => {
            causes = main_causes(&outcomes);
            row.state = RowState::Tested;
            row.runs = outcomes.iter().map(|it| it.run).collect();
            row.verdict = wording::verdict(&outcomes, disruption, lang)
                .unwrap_or_else(|| verdict_of(&outcomes, disruption, lang));
            row.remark = match causes.first() {
                Some(cause) => say(lang, cause.title()),
                None if disruption.is_of_change() => wording::remark(&outcomes, lang),
                None => remark_of(table, &outcomes, disruption, lang),
            };
        }
    }
    (row, causes)
}

/// Returns every row of a table, without its findings.
pub(super) fn all(table: &RunTable, workload: usize, lang: Lang) -> Vec<Row> {
    table.tested.options.disruptions.iter().map(|it| build(table, workload, *it, lang).0).collect()
}

/// Returns the causes of the outcomes: first those of the worst runs, which the verdict is about.
fn main_causes(outcomes: &[&Outcome]) -> Vec<Cause> {
    let worst = outcomes.iter().map(|it| it.run.mark).max();
    let mut causes = Cause::ALL.to_vec();
    causes.retain(|cause| outcomes.iter().any(|it| it.incident(*cause).is_some()));
    causes.shared_sort_by_key(|cause| {
        let of_worst = outcomes.iter().filter(|it| Some(it.run.mark) == worst);
        std::cmp::Reverse(of_worst.filter(|it| it.incident(*cause).is_some()).count())
    });
    causes
}

fn verdict_of(outcomes: &[&Outcome], disruption: Disruption, lang: Lang) -> String {
    let mark = outcomes.iter().map(|it| it.run.mark).max().unwrap_or(Mark::NoFailure);
    let worst = || outcomes.iter().filter(|it| it.run.mark == mark);
    let count = worst().count().to_string();
    let all = texts::count(lang, outcomes.len(), texts::runs);
    let longest = |length: fn(&Outcome) -> Duration| {
        texts::duration(lang, worst().map(|it| length(it)).max().unwrap_or_default())
    };
    let most = worst().map(|it| it.run.failed).max().unwrap_or(0).to_string();
    let stays_down = worst().all(|it| it.stays_down);
    let shortages = outcomes.iter().filter(|it| !it.incidents.is_empty()).count();
    match mark {
        Mark::NoFailure if shortages > 0 => {
            say(lang, texts::most_stop(&shortages.to_string(), &all))
        }
        Mark::NoFailure => say(lang, texts::no_failure(&all)),
        Mark::Unavoidable if disruption != Disruption::Crash => {
            say(lang, texts::times_out(&longest(|it| it.unavoidable)))
        }
        Mark::Unavoidable | Mark::Dropped => say(lang, texts::drops(&count, &all, &most)),
        Mark::Stuck => say(lang, texts::never_ends(&count, &all)),
        Mark::Down if stays_down && disruption == Disruption::BrokenRelease => {
            say(lang, texts::down_until_rollback(&count, &all))
        }
        Mark::Down if stays_down => say(lang, texts::stays_down(&count, &all)),
        Mark::Down => say(lang, texts::down(&count, &all, &longest(|it| it.run.outage))),
        _ => say(lang, texts::fails_undisturbed(&count, &all)),
    }
}

/// Returns what qualifies the verdict of a row without findings.
fn remark_of(
    table: &RunTable,
    outcomes: &[&Outcome],
    disruption: Disruption,
    lang: Lang,
) -> String {
    let unrecovered = outcomes.iter().filter(|it| !it.is_recovered).count();
    let is_daemon_set = table.tested.workload().resource == Resource::DAEMONSETS;
    let runs = texts::count(lang, unrecovered, texts::runs);
    let mut remarks = Vec::new();
    if outcomes.iter().any(|it| it.run.mark == Mark::Unavoidable) {
        remarks.push(if disruption == Disruption::Crash {
            texts::UNTIL_REMOVED.into()
        } else {
            texts::UNTIL_NOTICED.into()
        });
    }
    match disruption {
        Disruption::BrokenRelease => remarks.push(texts::STALLS.into()),
        Disruption::Drain if is_daemon_set => remarks.push(texts::NOT_EVICTED.into()),
        _ if unrecovered == 0 => {}
        Disruption::RollingUpdate => remarks.push(texts::unfinished(&runs)),
        _ => remarks.push(texts::unrecovered(&runs)),
    }
    remarks.extend(table.tested.service().is_none().then(|| texts::BY_READY_PODS.into()));
    remarks.into_iter().map(|it| say(lang, it)).collect::<Vec<_>>().join(". ")
}

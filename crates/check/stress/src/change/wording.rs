//! The verdicts and the remarks in which the rows of a change differ from the others.

use crate::cause::Cause;
use crate::observer::Outcome;
use crate::table::RunTable;
use orrery_finding_texts::stress::{self as report, transition as texts};
use orrery_lang::Lang;
use orrery_load::words::say;
use orrery_report::{Disruption, Mark};

/// Returns the verdict of a row; `None` if the usual one is true.
pub(crate) fn verdict(outcomes: &[&Outcome], disruption: Disruption, lang: Lang) -> Option<String> {
    let mark = outcomes.iter().map(|it| it.run.mark).max().filter(|_| disruption.is_of_change())?;
    let all = report::count(lang, outcomes.len(), report::runs);
    let count = |holds: &dyn Fn(&Outcome) -> bool| {
        let count = outcomes.iter().filter(|it| holds(it)).count();
        (count > 0).then(|| count.to_string())
    };
    let with = |cause: Cause| count(&|it| it.incident(cause).is_some());
    let message = match mark {
        Mark::Stuck if disruption == Disruption::Rollback => {
            texts::fails_in(&count(&|it| it.run.mark == mark)?, &all)
        }
        Mark::Stuck => texts::refused_in(&with(Cause::ApplyRefused)?, &all),
        Mark::NoFailure => texts::loses_data_in(&with(Cause::DataLost)?, &all),
        _ => return None,
    };
    Some(say(lang, message))
}

/// Returns what qualifies the verdict of a row without findings.
pub(crate) fn remark(outcomes: &[&Outcome], lang: Lang) -> String {
    let Some(worst) = outcomes.iter().max_by_key(|it| (!it.is_recovered, it.run.mark)) else {
        return String::new();
    };
    let unfinished = outcomes.iter().filter(|it| !it.is_recovered).count();
    match lang.pick(&worst.remark) {
        own if !own.is_empty() => own.clone(),
        _ if unfinished > 0 => {
            say(lang, report::unfinished(&report::count(lang, unfinished, report::runs)))
        }
        _ if worst.run.mark == Mark::Dropped => say(lang, texts::USUAL_FAILURES),
        _ => String::new(),
    }
}

/// Says whether a rollback works, once that is known.
pub(crate) fn rollback(table: &RunTable, lang: Lang) -> Option<String> {
    Some(remark(&table.row(Disruption::Rollback)?.ok()?, lang))
}

//! Words a task's checks, for the player and for grades: their names, and what each one found.

use orrery_i18n::{Message, Texts, in_each, player as texts};
use orrery_scenario::{Check, CheckResult, Condition, Goal, LessonStep, Reading};
use orrery_view::player::CheckView;

/// Maximum length of a field's value that is shown.
const VALUE_MAX: usize = 40;
/// The same for a field that had to stay as it was, such as a UID, whose new value says little.
const KEPT_MAX: usize = 16;

/// Returns the name of each of a step's checks, and then perhaps that of the check for added
/// annotations. A check without a name is named by its line, so that nothing is checked in secret.
pub(crate) fn goal_names(step: &LessonStep, language: usize, has_last: bool) -> Vec<String> {
    let names = &step.words[language].exercise.goals;
    let name = |(at, check): (usize, &Check)| {
        names.get(at).cloned().unwrap_or_else(|| format!("`{}`", check.source))
    };
    let checks = step.task.iter().flat_map(|task| &task.checks).enumerate();
    checks.map(name).chain(has_last.then(|| texts::NO_ANNOTATIONS[language].to_owned())).collect()
}

/// Returns what a check found.
pub(crate) fn check_view(check: &Check, result: &CheckResult) -> CheckView {
    let is_kept_field = check.is_kept && !matches!(check.condition, Condition::Command(_));
    // A status omits its replica counts while they are zero.
    let is_count = check.source.contains(" status.") && check.source.contains("Replicas ");
    let goal = if let Condition::State(goal) = &check.condition { Some(goal) } else { None };
    let is_existence = goal.is_some_and(Goal::is_existence);
    let is_of_members = goal.is_some_and(Goal::is_of_members);
    let fixed = |texts: Texts| texts.map(str::to_owned);
    let worded = |message: Message| in_each(|lang| message.text(lang));
    let verbatim = |text: &str| [text.to_owned(), text.to_owned()];
    let value = match (&result.reading, result.holds) {
        _ if result.is_brief => fixed(texts::DOES_NOT_LAST),
        (Reading::Unavailable, _) => fixed(texts::NO_API_SERVER),
        (Reading::Missing, _) => fixed(texts::NOT_FOUND),
        (Reading::Output(line), false) if line.contains("(NotFound)") => fixed(texts::NOT_FOUND),
        (_, true) if is_kept_field => fixed(texts::KEPT),
        (Reading::Value(value), _) if is_kept_field && value.len() > KEPT_MAX => {
            fixed(texts::DIFFERS)
        }
        (Reading::Count(0, _), _) if is_existence => fixed(texts::NOT_FOUND),
        (Reading::Count(..), _) if is_existence => fixed(texts::EXISTS),
        // The check's name is a statement, which a bare `false` may confirm as well as deny.
        (Reading::Value(value) | Reading::Output(value), holds)
            if value.parse::<bool>().is_ok() =>
        {
            fixed(if holds { texts::YES } else { texts::NO })
        }
        (Reading::Value(value), _) if value.is_empty() && is_count => verbatim("0"),
        (Reading::Value(value), true) if value.is_empty() => fixed(texts::YES),
        (Reading::Value(value), _) if value.is_empty() => fixed(texts::NOT_SET),
        (Reading::Value(value), _) if value.len() <= VALUE_MAX => verbatim(value),
        (Reading::Value(_), true) => fixed(texts::AS_REQUIRED),
        (Reading::Value(_), false) => fixed(texts::DIFFERS),
        (Reading::Count(_, None | Some(0)), holds) if is_of_members => {
            fixed(if holds { texts::YES } else { texts::NO })
        }
        (Reading::Count(found, Some(wanted @ 1..)), _) if found <= wanted => {
            worded(texts::found_of(*found, *wanted))
        }
        (Reading::Count(found, _), _) => worded(texts::found(*found)),
        (Reading::Output(_), true) => fixed(texts::YES),
        (Reading::Output(line), false) if line.is_empty() => fixed(texts::NO),
        (Reading::Output(line), false) => verbatim(line),
    };
    CheckView { is_broken: false, holds: result.holds, value, reason: Default::default() }
}

//! The rules that the course's own lessons follow, beyond working.

use crate::{LessonStep, Script, ScriptError};
use orrery_bundle::LANGUAGES;

/// The most steps in a row that the learner only watches.
const WATCHED_MAX: usize = 2;

/// Returns an error for each step that is watched after too many others, and for each check of a
/// task that has no sentence for its failure.
pub fn strict_errors(script: &Script) -> Vec<ScriptError> {
    let mut errors = Vec::new();
    let mut watched = 0;
    for step in &script.beats {
        watched = if step.task.is_some() { 0 } else { watched + 1 };
        let mut messages = unexplained_checks(step);
        if watched > WATCHED_MAX {
            messages.push(format!("the learner only watches {watched} steps; make one an action"));
        }
        let error =
            |message| ScriptError { file: String::new(), line: step.line, column: 1, message };
        errors.extend(messages.into_iter().map(error));
    }
    errors
}

fn unexplained_checks(step: &LessonStep) -> Vec<String> {
    let checks = step.task.as_ref().filter(|_| step.is_graded()).map_or(0, |it| it.checks.len());
    let mut messages = Vec::new();
    for (language, words) in LANGUAGES.iter().zip(&step.words) {
        for check in (0..checks).filter(|at| !words.exercise.failures.contains_key(at)) {
            let number = check + 1;
            messages.push(format!(
                "the {language} text needs ### Fails {number}, to explain that check"
            ));
        }
    }
    messages
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the errors of a lesson whose steps have these directives and texts.
    fn messages(steps: &[(&str, &str)]) -> Vec<(usize, String)> {
        let directives: String = steps.iter().map(|it| it.0).collect();
        let sections: String = steps.iter().map(|it| ["## A\n\nB\n\n", it.1].concat()).collect();
        let text = format!("{directives}text en <<EOF\n# T\n\n{sections}EOF\n");
        let (script, errors) = Script::parse(&text);
        assert_eq!(errors, []);
        strict_errors(&script).into_iter().map(|it| (it.line, it.message)).collect()
    }

    #[test]
    fn a_third_watched_step_and_an_unexplained_check_are_errors() {
        let beat = ("beat\n", "");
        let action = ("action\n$ kubectl create ns a\ngoal namespace/a\n", "### Goals\n\n- A\n\n");
        assert_eq!(messages(&[beat, beat, action, beat, beat]), []);
        let watched = "the learner only watches 3 steps; make one an action".to_owned();
        assert_eq!(messages(&[beat, beat, beat, action]), [(3, watched)]);
        let task = "task\n$ kubectl create ns a\ngoal namespace/a\ngoal namespace/default\n";
        let found = messages(&[(task, "### Goals\n\n- A\n- B\n\n### Fails 1\n\nNone.\n")]);
        assert!(
            !found.is_empty() && found.iter().all(|it| it.1.contains("### Fails 2")),
            "{found:?}"
        );
    }
}

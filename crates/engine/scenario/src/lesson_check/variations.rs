//! Tries each task's solution with one of its values changed, to find what its checks miss.

use super::{WRONG_MARGIN, is_solved};
use crate::task::{CHECKS_MAX, chosen_values};
use crate::{Action, Script, ScriptError, ScriptRunner, addons};
use orrery_bundle::picture::find_words;
use orrery_cluster::Command;

/// Returns a warning for each value of a solution that could be another, and still solve its task.
pub fn unchecked_values(script: &Script) -> Vec<ScriptError> {
    let mut warnings = Vec::new();
    let mut runner = ScriptRunner::new(script);
    let mut start = None;
    let mut solution = Vec::new();
    for step in &script.steps {
        runner.play(step);
        match &step.action {
            Action::Beat(_) => {
                let is_graded = runner.task().is_some_and(|task| !task.is_action);
                start = is_graded.then(|| (step.line, runner.clone()));
                solution.clear();
            }
            Action::Conclude => {
                let Some((line, start)) = start.take() else { continue };
                let warning =
                    |message| ScriptError { file: String::new(), line, column: 1, message };
                warnings.extend(vary(&start, &runner, &solution).into_iter().map(warning));
            }
            Action::Tell => {}
            action => solution.push(action.clone()),
        }
    }
    warnings
}

/// Describes each variation of `solution` that solves the task which begins at `start`.
fn vary(start: &ScriptRunner, solved: &ScriptRunner, solution: &[Action]) -> Vec<String> {
    let Some(task) = start.task() else { return Vec::new() };
    let before = start.session().cluster();
    let after = solved.session().cluster();
    let limit = after.now().since(before.now()) + WRONG_MARGIN;
    let mut messages = Vec::new();
    let mut tried = 0;
    for value in chosen_values(before, solved.session()) {
        let other = another(&value);
        let varied: Vec<Action> = solution.iter().map(|it| replaced(it, &value, &other)).collect();
        if varied == solution {
            continue;
        }
        if tried == CHECKS_MAX {
            messages.push(format!("only the first {CHECKS_MAX} values of the solution were tried"));
            break;
        }
        tried += 1;
        let mut runner = start.clone();
        varied.into_iter().for_each(|action| _ = runner.play(&addons::step(action)));
        if is_solved(runner, task, limit) {
            messages.push(format!(
                "the task is also solved with {other:?} in place of {value:?}; \
                 add a goal if that value matters"
            ));
        }
    }
    messages
}

/// Returns a value of the same form: with its last number one higher, or else one letter longer.
fn another(value: &str) -> String {
    let is_digit = |c: char| c.is_ascii_digit();
    let end = value.rfind(is_digit).map_or(0, |at| at + 1);
    let before = value[..end].trim_end_matches(is_digit);
    match value[before.len()..end].parse::<u32>() {
        Ok(number) => format!("{before}{}{}", u64::from(number) + 1, &value[end..]),
        Err(_) => format!("{value}x"),
    }
}

/// Returns an action with `other` for each whole `value` in its command line or its file.
fn replaced(action: &Action, value: &str, other: &str) -> Action {
    let replace = |mut rest: &str| {
        let mut text = String::new();
        while let Some(found) = find_words(rest, value) {
            text.extend([&rest[..found.start], other]);
            rest = &rest[found.end..];
        }
        text + rest
    };
    let mut action = action.clone();
    match &mut action {
        Action::Run { line: text, .. } | Action::Do(Command::Write { text, .. }) => {
            *text = replace(text);
        }
        _ => {}
    }
    action
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_that_no_goal_checks_gets_a_warning() {
        let lesson = "cluster bare\nnodes 1\ntask A\n\
            $ kubectl create deployment web --image=nginx:1.27 --replicas=3\n\
            goal deployment/default/web status.readyReplicas is 3\n";
        let warnings = unchecked_values(&Script::parse(lesson).0);
        let [ScriptError { line: 3, message, .. }] = &warnings[..] else { panic!("{warnings:?}") };
        assert!(message.contains(r#""nginx:1.28" in place of "nginx:1.27""#), "{message}");
        let image =
            "goal deployment/default/web spec.template.spec.containers[0].image is nginx:1.27";
        assert_eq!(unchecked_values(&Script::parse(&format!("{lesson}{image}\n")).0), []);
    }

    #[test]
    fn another_value_keeps_the_form() {
        assert_eq!(["128Mi", "9", "blue", "값1"].map(another), ["129Mi", "10", "bluex", "값2"]);
    }
}

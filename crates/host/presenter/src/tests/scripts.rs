//! Plays scripts without a page.

use orrery_scenario::{Script, ScriptRunner};

/// Plays the steps of `text` that follow `before`, which `runner` has played.
pub(crate) fn play(runner: &mut ScriptRunner, before: &str, text: &str) {
    let (script, errors) = Script::parse(&format!("{before}\n{text}"));
    assert_eq!(errors, []);
    let played = Script::parse(before).0.steps.len();
    script.steps[played..].iter().for_each(|step| _ = runner.play(step));
}

pub(crate) fn run(text: &str) -> ScriptRunner {
    let (script, errors) = Script::parse(text);
    assert_eq!(errors, []);
    let mut runner = ScriptRunner::new(&script);
    script.steps.iter().for_each(|step| _ = runner.play(step));
    runner
}

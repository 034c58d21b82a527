//! `orrery lesson try`: prints what a learner is told after an attempt at a task.

use std::path::PathBuf;

use orrery::scenario::{self, Action, Script, Step};
use orrery_player::{Origin, Rehearsal};
use orrery_view::player::PlayerStep;

use crate::CommandResult;
use crate::script_file::ScriptFile;

/// Make attempts at a task, and print its checks as the learner sees them 15 s later
#[derive(clap::Args)]
pub(crate) struct Flags {
    /// The lesson
    file: PathBuf,
    /// The number of the step, from 1
    step: usize,
    /// Lines of a script, such as '$ kubectl delete pod web'. Each attempt starts afresh
    #[arg(value_name = "ATTEMPT", required = true)]
    attempts: Vec<String>,
    /// Print the Korean texts
    #[arg(long)]
    korean: bool,
    /// Keep the planted fault hidden, as a challenge does
    #[arg(long)]
    challenge: bool,
}

pub(crate) fn run(flags: &Flags) -> CommandResult {
    let lesson = ScriptFile::read(&flags.file)?;
    let (script, errors) = Script::parse(&lesson.text);
    if let Some(error) = errors.first() {
        return Err(lesson.describe(error).trim_end().to_owned());
    }
    let origin = Origin { is_challenge: flags.challenge, ..Origin::default() };
    let rehearsal = flags.step.checked_sub(1).and_then(|at| Rehearsal::new(origin, &script, at));
    let mut rehearsal =
        rehearsal.ok_or_else(|| format!("step {} is not a task or an action", flags.step))?;
    for attempt in &flags.attempts {
        let (output, step) = rehearsal.attempt(&actions(&script, attempt)?);
        println!("{}\n{output}{}", attempt.trim_end(), checks(&step, flags.korean.into()));
    }
    Ok(true)
}

/// Parses an attempt for the lesson's cluster.
fn actions(lesson: &Script, attempt: &str) -> Result<Vec<Step>, String> {
    let setup = scenario::cluster(&lesson.config);
    let (script, errors) = Script::parse(&format!("{setup}{attempt}\n"));
    if let Some(error) = errors.first() {
        return Err(format!("{attempt:?}: {}", error.message));
    }
    let is_own = |it: &Step| it.line > setup.lines().count() && it.action != Action::Tell;
    Ok(script.steps.into_iter().filter(is_own).collect())
}

fn checks(step: &PlayerStep, language: usize) -> String {
    let mut text = String::new();
    for (goal, check) in step.texts[language].goals.iter().zip(step.checks.iter().flatten()) {
        let mark = if check.holds { 'x' } else { ' ' };
        text += &format!("[{mark}] {goal} ({})\n", check.value[language]);
        if !check.reason[language].is_empty() {
            text += &format!("    {}\n", check.reason[language]);
        }
    }
    text
}

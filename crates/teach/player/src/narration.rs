//! Narrated lessons: those without a question or a task.
//!
//! Such a lesson has nothing to hide, so it is played to its end when it opens. Every step is then
//! a moment of the session, and the player shows the step at the moment that the reader sees.

use smol_str::SmolStr;

use super::{Origin, Player, Position, Record, choices};
use orrery_cluster::{Branch, BranchId, Command, Moment, Session};
use orrery_scenario::{LessonStep, Script, ScriptRunner};
use orrery_view::clock;
use orrery_view::focus::Focus;
use orrery_view::player::PlayerAction;
use orrery_view::walkthrough::{Step, StepContent};

impl Player {
    /// Creates the player of a script that `runner` has played; `None` if it has no steps.
    pub fn narrated(id: SmolStr, script: &Script, runner: &ScriptRunner) -> Option<Self> {
        let ends = runner.ends(script);
        let placed = |(step, at): (&LessonStep, &(BranchId, Moment))| LessonStep {
            at: Some(*at),
            ..step.clone()
        };
        let beats: Vec<LessonStep> = script.beats.iter().zip(&ends).map(placed).collect();
        if beats.is_empty() {
            return None;
        }
        let records = ends.iter().take(beats.len()).map(|at| record(runner.session(), *at));
        let records = records.collect();
        let script = Script { beats, steps: Vec::new(), ..script.clone() };
        let origin = Origin { id, ..Origin::default() };
        Some(Self { records, is_narrated: true, ..Self::new(origin, script) })
    }

    pub fn is_narrated(&self) -> bool {
        self.is_narrated
    }

    /// Returns the steps of a narrated lesson for the time bar. Each names its branch.
    pub fn outline(&self, session: &Session) -> Option<Vec<Step>> {
        let start = session.cluster().config().start;
        let step = |((step, record), choice): ((&LessonStep, &Record), usize)| {
            let Position { branch, moment, .. } = record.start;
            let heading = step.words.each_ref().map(|it| it.heading.as_str().into());
            let content = StepContent::Lesson(heading);
            let step = Step::new(moment.time.since(start), moment.position, content);
            Step { branch: Some(clock::BranchId(branch as u32)), choice, ..step }
        };
        let numbers = choices::numbers(&self.focuses());
        let steps = self.script.beats.iter().zip(&self.records).zip(numbers).map(step);
        self.is_narrated.then(|| steps.collect())
    }

    /// Returns what each step chooses to show.
    pub fn focuses(&self) -> Vec<Focus> {
        let mut focus = Focus::default();
        let enter = |step: &LessonStep| {
            focus.enter_step(&step.show);
            focus.clone()
        };
        self.script.beats.iter().map(enter).collect()
    }

    /// Returns the step of a narrated lesson to which an action leads.
    pub fn target_of(&self, action: &PlayerAction) -> Option<usize> {
        match action {
            PlayerAction::Next if self.is_narrated => {
                let path = choices::view(&self.focuses(), self.current).map(|(path, _)| path);
                let ends_choice = path.is_some_and(|it| it.last() == Some(&self.current));
                Some(if ends_choice { self.records.len() } else { self.current + 1 })
            }
            PlayerAction::GoTo(step) if self.is_narrated => Some(*step),
            _ => None,
        }
    }

    /// Shows the step of a narrated lesson whose moment the reader has come to.
    pub fn follow_reader(&mut self, step: usize) {
        if self.is_narrated && step != self.current && step < self.records.len() {
            self.current = step;
            self.is_changed = true;
        }
    }
}

/// Returns the record of a step that is shown at this moment.
fn record(session: &Session, (branch, moment): (BranchId, Moment)) -> Record {
    let issued = session.branches().get(branch).map_or(&[][..], Branch::commands);
    let earlier = issued.iter().take_while(|it| it.at.position < moment.position);
    let at = Position { branch, moment, commands: earlier.clone().count() };
    let follows_command = earlier.into_iter().any(|it| matches!(*it.command, Command::Type { .. }));
    Record { end: Some(at), is_over: true, follows_command, ..Record::new(at) }
}

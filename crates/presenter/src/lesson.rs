//! Lessons: the narrated steps of a script, each tied to a moment in the session.

use orrery_cluster::{Branch, BranchId, Command, Session, Style};
use orrery_scenario::{self as scenario, LessonStep, Script, ScriptRunner};
use orrery_view::Bilingual;
use orrery_view::clock;
use orrery_view::clock::SeekTo;
use orrery_view::focus::{Focus, is_setting};
use orrery_view::inspector::WalkthroughView;
use orrery_view::walkthrough::{LessonText, Step, StepContent};

use super::document::parse_subject;
use super::names::instant;

/// The title and steps of a lesson.
#[derive(Clone, Debug)]
pub(crate) struct Lesson {
    titles: Bilingual,
    steps: Vec<LessonStep>,
}

impl Lesson {
    /// Takes the texts of `both`, if it has one of their languages. Returns whether it did.
    pub(crate) fn add_translation(&mut self, both: &Script) -> bool {
        scenario::add_translation(&mut self.titles, &mut self.steps, both)
    }

    /// Returns the lesson of a replayed script; `None` if the script has no lesson steps.
    pub(crate) fn of(script: &Script, runner: &ScriptRunner) -> Option<Self> {
        let ends = runner.ends(script).into_iter();
        let steps = script.beats.iter().cloned().zip(ends);
        let steps: Vec<LessonStep> =
            steps.map(|(lesson_step, at)| LessonStep { at: Some(at), ..lesson_step }).collect();
        (!steps.is_empty()).then(|| Self { titles: script.titles.clone(), steps })
    }

    /// Returns the seek target of the first step.
    pub(crate) fn start(&self) -> Option<SeekTo> {
        let (branch, at) = self.steps.first()?.at?;
        Some(SeekTo::OnBranch(clock::BranchId(branch as u32), at.position))
    }

    /// Copies the lesson into a workspace that is being saved.
    pub(crate) fn write(&self, workspace: &mut scenario::Workspace) {
        workspace.titles.clone_from(&self.titles);
        workspace.beats.clone_from(&self.steps);
    }

    /// Returns the lesson as a walkthrough. Some steps may lie on other branches.
    pub(crate) fn view(&self, session: &Session) -> WalkthroughView {
        let narrated =
            self.steps.iter().filter_map(|lesson_step| Some((lesson_step, lesson_step.at?)));
        let mut focus = Focus::default();
        let steps = narrated.enumerate().map(|(number, (lesson_step, (branch, at)))| {
            let issued = session.branches().get(branch).map_or(&[][..], Branch::commands);
            // The output of a command may arrive several steps later.
            let has_commands = issued.iter().any(|it| {
                it.at.position < at.position && matches!(*it.command, Command::Type { .. })
            });
            focus.enter_step(&lesson_step.show);
            let mut text = narration(lesson_step, has_commands, focus.clone());
            if number == 0 && text.view.is_empty() {
                text.view = default_view(session).into();
            }
            let narrated = StepContent::Lesson(Box::new(text));
            let step = Step::new(instant(session.cluster(), at.time), at.position, narrated);
            let elsewhere = !is_on_active_branch(session, branch, at.position);
            Step { branch: elsewhere.then_some(clock::BranchId(branch as u32)), ..step }
        });
        let title = self.titles.each_ref().map(|title| title.as_str().into());
        WalkthroughView { title, steps: steps.collect(), is_ongoing: false }
    }
}

/// Returns the view of a lesson that names none, so that it does not play over the last one.
fn default_view(session: &Session) -> &'static str {
    if session.cluster().config().style == Style::Etcd { "raft" } else { "placement" }
}

/// Returns whether `position` on `branch` is part of the displayed branch's history.
fn is_on_active_branch(session: &Session, branch: BranchId, position: u64) -> bool {
    Branch::ancestry(session.branches(), session.active())
        .any(|(on, until)| on == branch && position <= until.position)
}

fn narration(lesson_step: &LessonStep, has_commands: bool, focus: Focus) -> LessonText {
    let [en, ko] = &lesson_step.words;
    let is_view = |show: &&String| !show.contains('/');
    let shown = lesson_step.show.iter().filter(|show| !is_setting(show));
    LessonText {
        focus,
        has_commands: has_commands || lesson_step.show.iter().any(|it| it == "terminal"),
        heading: [en.heading.as_str().into(), ko.heading.as_str().into()],
        text: [en.text.as_str().into(), ko.text.as_str().into()],
        view: shown.clone().find(is_view).map(|view| view.as_str().into()).unwrap_or_default(),
        highlighted: shown
            .filter(|show| !is_view(show))
            .filter_map(|show| parse_subject(show))
            .collect(),
    }
}

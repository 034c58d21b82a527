//! The lesson player: plays a lesson one step at a time.
//!
//! - `actions`: what the learner's actions do; `playback`: plays a step and evaluates a task.
//! - `monitoring`: what one moment decides for good; `files`: keeps the editor's files in step.
//! - `progress`: saves and restores the player; `view`: what the page shows; `drill`: drills.
//! - `hand_in`: reads a learner's saved attempts; `grading`: replays them against the lesson.
//! - `narration`: lessons without a question or a task; `sheets`: the fields that a step shows.
//! - `mistakes`: the sentence below a check that fails; `rehearsal`: reads it without a page.
//! - `introduction`: stored challenges that have a step before their task.
//!
//! A lesson with predictions or tasks plays one step at a time, so the learner cannot seek ahead to
//! an answer. A narrated one is played whole when it opens, and the time bar steps through it. The
//! player returns `Effect`s for the presenter to apply. `losses` finds what the learner deleted or
//! turned off by mistake. Grading uses the teacher's own copy of a lesson, or, if a library lesson
//! has since changed, the frozen copy that the hand-in was made with.
//!
//! Invariant: a step plays from the end of the step before it, as the script wrote it. Whatever the
//! learner changed in between remains on a branch of its own, except in a challenge.

mod actions;
mod check_texts;
mod choices;
mod drill;
mod files;
mod grading;
mod hand_in;
mod introduction;
mod losses;
mod mistakes;
mod monitoring;
mod narration;
mod playback;
mod progress;
mod rehearsal;
mod sheets;
mod view;

use std::ops::Range;
use std::sync::Arc;

use smol_str::SmolStr;

use mistakes::Mistakes;
use monitoring::Decision;
use orrery_cluster::{Branch, BranchId, Cluster, Command, IssuedCommand, Moment, Session, Time};
use orrery_scenario::{
    Action, Check, CheckResult, Control, Evaluation, FinalResult, LessonStep, Monitor,
    ObjectFields, Script,
};
use orrery_sim::HostId;
use orrery_view::Bilingual;
use orrery_view::editor::FileView;
use orrery_view::player::{Outcome, Phase, Sheets};
use playback::Playback;

pub use grading::{Grader, describe};
pub use hand_in::{Budget, SavedWork, lesson_of};
pub use progress::{learner_line, learner_of};
pub use rehearsal::Rehearsal;

/// The lesson that is being taken, and the learner's progress in it.
pub struct Player {
    origin: Origin,
    script: Arc<Script>,
    /// One record for each step reached.
    records: Vec<Record>,
    /// The index of the step shown.
    current: usize,
    /// The step that is playing.
    playback: Option<Box<Playback>>,
    /// The evaluation of the present task that is under way.
    evaluation: Option<Box<Evaluation>>,
    /// The position of the last evaluation.
    evaluated: Option<Position>,
    /// The time at which the results of the goals about objects were read.
    states_read: Option<Time>,
    /// The last result of each of the present task's checks.
    results: Vec<Option<CheckResult>>,
    /// Whether the learner had changed anything when those results were read.
    has_tried: bool,
    /// The number of such changes at the start of the last evaluation, and of the last that ended.
    changes_checked: (usize, usize),
    /// Whether the learner has changed something since, so that those results may be wrong.
    is_outdated: bool,
    /// Whether the learner had, in an action, run something other than its own commands.
    has_strayed: bool,
    /// The sentence on what the learner had deleted or turned off by then.
    loss: Option<Bilingual>,
    /// What else had gone wrong by then.
    mistakes: Mistakes,
    /// The cluster at the start of the task whose mistakes were last looked for.
    task_start: Option<(Position, Cluster)>,
    /// The shown files at the start of the last evaluation.
    files: Option<files::Snapshot>,
    monitor: Monitor,
    /// The position at which the monitor last looked.
    monitored: Option<Position>,
    /// The final results that the last evaluation knew.
    known: Vec<FinalResult>,
    /// The check that follows those of every task.
    annotation_check: Check,
    /// The control of each step.
    controls: Vec<Option<Control>>,
    /// The value of the present step's control, as last read.
    control_value: String,
    /// The present step's fields, as last read.
    sheets: Sheets,
    /// The step, whether its fields were hidden, and the position at which they were read.
    sheets_inputs: Option<(usize, bool, Position)>,
    /// Whether the lesson has no question and no task, so that all its steps have been played.
    is_narrated: bool,
    /// The simulated time that plays quickly, at the learner's request.
    fast_forward: Range<Time>,
    /// The description of a drill's fault, which follows its explanation.
    fault: Bilingual,
    /// Whether this is a task of an exam, which is not evaluated and offers no help.
    is_exam: bool,
    /// The name of the learner whose hand-in this is; empty for the user's own attempt.
    learner: String,
    /// Whether the page lacks the present view.
    is_changed: bool,
    /// The effects that the caller has not taken yet.
    effects: Vec<Effect>,
}

/// What the player asks of whoever shows the session.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Effect {
    /// Lets time play.
    Play,
    Pause,
    /// Stops showing the last step that the user took through time.
    HideStep,
    /// Opens a file in the editor, in place of any other version of it.
    Open(FileView),
    /// Notifies the learner that the lesson goes on from the task's solution.
    ContinuedFromSolution,
    /// The active branch was truncated or forked, so anything read from it is stale.
    BranchRewritten,
}

/// Where a lesson comes from.
#[derive(Clone, Debug, Default)]
pub struct Origin {
    /// The lesson's name in the library; empty for any other lesson.
    pub id: SmolStr,
    /// Whether the learner must find a fault, so that the page must not name it.
    pub is_challenge: bool,
    /// The script's text.
    pub source: String,
}

/// What happened in one step.
#[derive(Clone, Debug)]
struct Record {
    start: Position,
    /// Where the step's own actions ended, or its solution.
    end: Option<Position>,
    /// The branch of the learner's last attempt at a task.
    attempt: Option<BranchId>,
    guess: Option<String>,
    answer: Option<String>,
    outcome: Option<Outcome>,
    /// Where the learner first solved the task. Sessions of earlier versions do not say.
    solved_at: Option<Position>,
    /// Whether a task is over. *Reset* reopens it and keeps its outcome.
    is_over: bool,
    /// The indices of the hints shown, in that order.
    hints: Vec<usize>,
    /// The checks that were decided for good, on any branch.
    decisions: Vec<Decision>,
    /// The values that the task must keep, and then the annotations with which it began.
    baseline: Vec<String>,
    /// The line at which the task's file opens. It is not saved.
    line_to_edit: Option<u32>,
    /// The machines that were off at its start. They are not saved.
    stopped_hosts: Option<Vec<HostId>>,
    /// The fields that the step shows, as they were at its start. They are not saved.
    fields: Vec<ObjectFields>,
    /// Whether a narrated lesson has typed a command by then. Its output may come steps later.
    follows_command: bool,
    /// Why the step failed to play.
    error: Option<String>,
}

/// An exact place in a session.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Position {
    branch: BranchId,
    moment: Moment,
    /// The number of commands applied, since several may share a moment.
    commands: usize,
}

impl Position {
    fn of(session: &Session) -> Self {
        let moment = session.cluster().moment();
        Self { branch: session.active(), moment, commands: session.done().len() }
    }

    /// Moves `session` here.
    fn seek(self, session: &mut Session) {
        let issued = session.branches().get(self.branch).map_or(0, |it| it.issued_by(self.moment));
        session.seek_exact(self.branch, self.moment, issued.saturating_sub(self.commands));
        session.settle();
    }

    /// Returns whether the present moment of `session` follows from this position.
    fn leads_to(self, session: &Session) -> bool {
        let time = self.moment.time;
        let mut ancestry = Branch::ancestry(session.branches(), session.active());
        session.cluster().now() >= time
            && session.done().len() >= self.commands
            && ancestry.any(|(branch, until)| branch == self.branch && until.time >= time)
    }
}

impl Record {
    const fn new(start: Position) -> Self {
        Self {
            start,
            end: None,
            attempt: None,
            guess: None,
            answer: None,
            outcome: None,
            solved_at: None,
            is_over: false,
            hints: Vec::new(),
            decisions: Vec::new(),
            baseline: Vec::new(),
            line_to_edit: None,
            stopped_hosts: None,
            fields: Vec::new(),
            follows_command: false,
            error: None,
        }
    }
}

impl Player {
    /// Returns the number of a script's steps that set its lesson up, or `None` if the lesson is
    /// narrated, and so is played whole.
    pub fn setup_length(script: &Script) -> Option<usize> {
        let is_played = script.beats.iter().any(LessonStep::is_exercise)
            && script.beats.iter().all(|step| step.at.is_none());
        Some(beats(script).next().filter(|_| is_played)? + 1)
    }

    /// Creates a player that has reached no step yet.
    pub fn new(origin: Origin, script: Script) -> Self {
        Self {
            origin,
            annotation_check: Check::no_added_annotations(&script),
            controls: script.beats.iter().map(|step| Control::of(&script, step)).collect(),
            control_value: String::new(),
            sheets: Sheets::default(),
            sheets_inputs: None,
            is_narrated: false,
            script: Arc::new(script),
            records: Vec::new(),
            current: 0,
            playback: None,
            evaluation: None,
            evaluated: None,
            states_read: None,
            results: Vec::new(),
            has_tried: false,
            changes_checked: (0, 0),
            is_outdated: false,
            has_strayed: false,
            loss: None,
            mistakes: Mistakes::default(),
            task_start: None,
            files: None,
            monitor: Monitor::default(),
            monitored: None,
            known: Vec::new(),
            fast_forward: Range::default(),
            fault: Default::default(),
            is_exam: false,
            learner: String::new(),
            is_changed: true,
            effects: Vec::new(),
        }
    }

    /// Takes the effects of the calls so far, in order.
    pub fn take_effects(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.effects)
    }

    /// Gives a lesson that has one language the texts of `both`, if one of those is its own.
    pub fn add_translation(&mut self, both: &Script) {
        let Script { titles, beats, .. } = Arc::make_mut(&mut self.script);
        self.is_changed |= orrery_scenario::add_translation(titles, beats, both);
    }

    pub fn is_exam(&self) -> bool {
        self.is_exam
    }

    fn step(&self) -> &LessonStep {
        &self.script.beats[self.current]
    }

    fn is_action(&self) -> bool {
        self.step().task.as_ref().is_some_and(|task| task.is_action)
    }

    /// Returns the commands since the step's start that may have changed something.
    fn changes<'s>(&self, session: &'s Session) -> impl Iterator<Item = &'s Command> + use<'s> {
        let issued = session.done().iter().skip(self.record().start.commands);
        issued.filter(|it| !is_reading(it)).map(|it| &*it.command)
    }

    /// Returns the script's own actions in a step.
    fn actions_of(&self, step: usize) -> impl Iterator<Item = &Action> {
        let line = |at: usize| self.script.beats.get(at).map_or(usize::MAX, |it| it.line);
        let lines = line(step)..line(step + 1);
        self.script.steps.iter().filter(move |it| lines.contains(&it.line)).map(|it| &it.action)
    }

    fn record(&self) -> &Record {
        &self.records[self.current]
    }

    fn record_mut(&mut self) -> &mut Record {
        self.is_changed = true;
        &mut self.records[self.current]
    }

    fn phase(&self) -> Phase {
        let step = self.step();
        let record = self.record();
        match (&step.task, record.end) {
            _ if self.playback.is_some() => Phase::Playing,
            (Some(_), _) if !record.is_over => Phase::Working,
            (None, None) => Phase::Predicting,
            _ => Phase::Done,
        }
    }

    /// Returns where the lesson comes from; `None` for a drill.
    pub fn origin(&self) -> Option<&Origin> {
        (!self.is_drill()).then_some(&self.origin)
    }

    /// Returns whether the page must not name the cluster's faults: a challenge is still open.
    pub fn hides_causes(&self) -> bool {
        let mut steps = self.script.beats.iter().zip(&self.records);
        self.origin.is_challenge
            && !steps.any(|(step, it)| step.is_graded() && it.outcome.is_some())
    }

    /// Returns whether this step or the next is an unsolved task, which a warning in the picture
    /// would give away.
    pub fn poses_task(&self) -> bool {
        let is_open = |at: usize| self.records.get(at).is_none_or(|it| it.outcome.is_none());
        let mut steps = self.script.beats.iter().enumerate().skip(self.current).take(2);
        steps.any(|(at, step)| step.is_graded() && is_open(at))
    }

    /// Returns the position from which the picture tells what happened: the start of the step, or
    /// in a task the learner's last command that may have changed something.
    pub fn told_since(&self, session: &Session) -> Option<u64> {
        let start = self.records.get(self.current)?.start;
        let issued = session.done().iter().skip(start.commands).rfind(|it| !is_reading(it));
        let own = issued.filter(|_| self.is_graded_attempt());
        Some(own.map_or(start.moment.position, |it| it.at.position))
    }

    /// Returns the number of commands before the lesson's first step, and before the present one.
    pub fn commands_before(&self) -> Option<[usize; 2]> {
        let before = |step: usize| Some(self.records.get(step)?.start.commands);
        Some([before(0)?, before(self.current)?])
    }

    fn is_graded_attempt(&self) -> bool {
        self.step().is_graded() && self.playback.is_none() && self.record().end.is_none()
    }

    /// Returns the set-up's command lines that the terminal hides: those before `show terminal`.
    pub fn hidden_lines<'s>(&self, session: &'s Session) -> Vec<&'s IssuedCommand> {
        let first = self.records.first().filter(|_| !self.is_drill());
        let setup = session.commands().iter().take(first.map_or(0, |it| it.start.commands));
        let lines = setup.filter(|issued| matches!(*issued.command, Command::Type { .. }));
        lines.take(lines_before_terminal(&self.script).unwrap_or(usize::MAX)).collect()
    }
}

/// Returns the index in `script.steps` of each `beat` and `task`.
fn beats(script: &Script) -> impl Iterator<Item = usize> {
    let steps = script.steps.iter().enumerate();
    steps.filter(|(_, step)| matches!(step.action, Action::Beat(_))).map(|(at, _)| at)
}

/// Returns the number of command lines before the set-up's `show terminal`, if it has one.
fn lines_before_terminal(script: &Script) -> Option<usize> {
    let setup = &script.steps[..beats(script).next()?];
    let end = setup.iter().position(|it| it.source.split_whitespace().eq(["show", "terminal"]))?;
    let lines = setup[..end]
        .iter()
        .filter(|it| matches!(it.action, Action::Run { .. } | Action::Do(Command::Type { .. })));
    Some(lines.count())
}

/// Returns whether a command only looks at the cluster, so that nothing is lost if it is dropped.
fn is_reading(issued: &IssuedCommand) -> bool {
    match &*issued.command {
        Command::Type { line } => orrery_view::player::is_reading(line),
        other => matches!(other, Command::Interrupt | Command::Shell(_)),
    }
}

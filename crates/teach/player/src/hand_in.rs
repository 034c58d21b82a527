//! Reads a hand-in: the learner's name, and the commands of the attempt at each task.
//!
//! Invariant: a session of this version is read without being simulated.

use super::progress::{learner_line, learner_of};
use super::{Player, Position, is_reading};
use orrery_cluster::{Branch, BranchId, IssuedCommand, Moment, Session};
use orrery_scenario::{Action, Script, ScriptRunner, Verdict, link};
use orrery_sim::Duration;
use orrery_view::grading::GradeError;
use orrery_view::player::Outcome;

/// The number of events in one slice of a replay.
const SLICE: u64 = 128;
/// Maximum number of events for one hand-in: some hours of a lesson's cluster.
const EVENTS_MAX: u64 = 2_500_000;
/// Maximum number of lines with a directive in a hand-in.
const STEPS_MAX: usize = 50_000;
/// The longest time after an attempt's last command that is replayed.
const IDLE_MAX: Duration = Duration::from_secs(600);

/// The work that one hand-in may still cause.
pub struct Budget {
    events: u64,
}

impl Default for Budget {
    fn default() -> Self {
        Self { events: EVENTS_MAX }
    }
}

impl Budget {
    /// Calls `work` with a number of events, until it says that it has finished.
    pub fn spend(&mut self, mut work: impl FnMut(u64) -> bool) -> Result<(), GradeError> {
        while !work(SLICE) {
            self.events = self.events.checked_sub(SLICE).ok_or(GradeError::Endless)?;
        }
        Ok(())
    }

    /// Runs the work that a runner has begun to its end.
    pub(crate) fn run(&mut self, runner: &mut ScriptRunner) -> Result<(), GradeError> {
        self.spend(|events| runner.go_on(events))
    }
}

/// The session of a hand-in, for a lesson or a lab.
pub struct SavedWork {
    pub text: String,
    pub script: Script,
    /// It has its commands, but has not run them.
    pub session: Session,
    /// What the learner had on the screen.
    shown: Option<Position>,
}

/// A hand-in for a lesson.
pub(crate) struct Work {
    saved: SavedWork,
    pub player: Player,
}

/// What a learner did in one task.
pub(crate) struct Attempt<'a> {
    pub commands: &'a [IssuedCommand],
    /// The start of the task in the learner's session.
    pub began: Moment,
    pub length: Duration,
    /// Whether the learner asked for the solution before solving the task.
    pub is_shown: bool,
    end: Position,
}

impl SavedWork {
    /// Reads a script or a link.
    pub fn read(text: &str, budget: &mut Budget) -> Result<Self, GradeError> {
        let text = script_text(text)?;
        let (script, errors) = Script::parse(&text);
        if !script.title.starts_with("Orrery ") {
            return Err(GradeError::NotAHandIn);
        }
        if let Some(error) = errors.first() {
            return Err(GradeError::Damaged(error.to_string()));
        }
        if script.steps.len() > STEPS_MAX {
            return Err(GradeError::Endless);
        }
        if script.desk.progress.is_empty() {
            return Err(GradeError::NoLesson);
        }
        let mut runner = ScriptRunner::switched_on(&script);
        let mut here = None;
        for step in &script.steps {
            match step.action {
                Action::Stand { branch, moment, undone, .. } => {
                    here = Some((branch, moment, undone))
                }
                Action::At { .. } | Action::Branch { .. } => {
                    // A session of another version is converted by replaying it.
                    while !runner.begin(step) {
                        budget.run(&mut runner)?;
                    }
                    if matches!(runner.played(step).verdict, Verdict::Differs { .. }) {
                        return Err(GradeError::Endless);
                    }
                }
                _ => {}
            }
        }
        let session = runner.into_session();
        let shown = here.and_then(|(branch, moment, undone)| match script.other_version() {
            // The conversion has moved the commands, so the saved moment may precede the last one.
            Some(_) => head(&session, branch),
            None => {
                let commands = session.branches().get(branch)?.issued_by(moment);
                Some(Position { branch, moment, commands: commands.saturating_sub(undone) })
            }
        });
        Ok(Self { text, script, session, shown })
    }

    pub fn learner(&self) -> String {
        learner_of(&self.script.desk)
    }

    fn end(&self) -> Option<Position> {
        self.shown.or_else(|| head(&self.session, 0))
    }

    /// Returns the commands that led to what the learner had on the screen.
    pub fn commands(&self) -> &[IssuedCommand] {
        let commands =
            |end: Position| self.session.branches()[end.branch].commands().get(..end.commands);
        self.end().and_then(commands).unwrap_or_default()
    }

    /// Returns a copy of the session before one of [`Self::commands`], or else at their end.
    pub fn before(&mut self, index: usize, budget: &mut Budget) -> Result<Session, GradeError> {
        let end = self.end().ok_or(GradeError::NoLesson)?;
        let idle = self.commands().last().map_or(end.moment.time, |it| it.at.time + IDLE_MAX);
        let moment = match self.commands().get(index) {
            Some(issued) => issued.at,
            None if idle < end.moment.time => Moment { position: u64::MAX, time: idle },
            None => end.moment,
        };
        let issued = self.session.branches()[end.branch].issued_by(moment);
        let undone = issued.saturating_sub(index.min(end.commands));
        self.session.seek_exact(end.branch, moment, undone);
        budget.spend(|events| self.session.seek_on(events))?;
        Ok(self.session.clone())
    }
}

impl Work {
    pub(crate) fn read(text: &str, budget: &mut Budget) -> Result<Self, GradeError> {
        let saved = SavedWork::read(text, budget)?;
        let player = Player::restore(&saved.script.desk, &saved.session);
        Ok(Self { player: player.ok_or(GradeError::NoLesson)?, saved })
    }

    pub(crate) fn has_lenient_etcd(&self) -> bool {
        self.saved.script.config.lenient_etcd
    }

    /// Returns the attempt that solved the task of a step, or else the last one; `None` if the
    /// learner has not reached that step.
    pub(crate) fn attempt(&self, step: usize) -> Option<Attempt<'_>> {
        let record = self.player.records.get(step)?;
        let last = match step == self.player.current {
            true => self.saved.shown,
            false => record.attempt.and_then(|branch| head(&self.saved.session, branch)),
        };
        let is_shown = record.outcome == Some(Outcome::Shown);
        Some(Attempt { is_shown, ..self.attempt_between(record.start, record.solved_at.or(last)) })
    }

    /// Returns what the learner changed in the introduction to the task of a step, if anything.
    pub(crate) fn attempt_in_introduction(&self, step: usize) -> Option<Attempt<'_>> {
        let start = self.player.introduction_end(step)?;
        let on_screen = self.saved.shown.filter(|_| self.player.current < step);
        // A task that began on another branch has left those changes behind.
        let task = self.player.records.get(step).filter(|it| it.start.branch != start.branch);
        let left_behind = task.and_then(|_| head(&self.saved.session, start.branch));
        let attempts = [on_screen, left_behind].map(|end| self.attempt_between(start, end));
        attempts.into_iter().find(|attempt| !attempt.commands.iter().all(is_reading))
    }

    /// Returns what the learner did from `start` to `end`.
    fn attempt_between(&self, start: Position, end: Option<Position>) -> Attempt<'_> {
        // What the learner did after rewinding to before the task is no attempt at it.
        let follows_start = |end: &Position| {
            let mut ancestry = Branch::ancestry(self.saved.session.branches(), end.branch);
            end.moment.time >= start.moment.time
                && ancestry.any(|(id, until)| id == start.branch && until.time >= start.moment.time)
        };
        let end = end.filter(follows_start).unwrap_or(start);
        let all = self.saved.session.branches()[end.branch].commands();
        let commands = all.get(start.commands..end.commands.min(all.len())).unwrap_or_default();
        let began = start.moment;
        let acted = commands.last().map_or(began.time, |issued| issued.at.time.max(began.time));
        let length = end.moment.time.clamp(acted, acted + IDLE_MAX).since(began.time);
        Attempt { commands, began, length, is_shown: false, end }
    }

    /// Returns the learner's session so that it opens at the end of an attempt, as a hand-in.
    pub(crate) fn document(&self, step: usize, attempt: &Attempt<'_>, learner: &str) -> String {
        let Position { branch, moment, commands } = attempt.end;
        let micros = moment.time.since(self.saved.script.config.start).as_micros();
        let undone =
            self.saved.session.branches()[branch].issued_by(moment).saturating_sub(commands);
        let position = match moment.position {
            u64::MAX => String::new(),
            position => format!("#{position}"),
        };
        let mut lines: Vec<String> = self.saved.text.lines().map(str::to_owned).collect();
        for directive in &self.saved.script.steps {
            let Some(line) = directive.line.checked_sub(1).and_then(|at| lines.get_mut(at)) else {
                continue;
            };
            if matches!(directive.action, Action::Stand { .. }) {
                *line = format!("here {branch} {micros}us{position} undone={undone}");
            } else if line.starts_with("progress lesson ") {
                // Of two fields with one name, the last counts.
                *line += &format!(" current={step}");
            }
        }
        lines.push(format!("progress {}\n", learner_line(learner)));
        lines.join("\n")
    }
}

fn head(session: &Session, id: BranchId) -> Option<Position> {
    let branch = session.branches().get(id)?;
    Some(Position { branch: id, moment: branch.head(), commands: branch.commands().len() })
}

/// Returns the script of a hand-in that may be a link.
fn script_text(text: &str) -> Result<String, GradeError> {
    if text.is_empty() {
        return Err(GradeError::Unread);
    }
    if text.len() > link::TEXT_MAX {
        return Err(GradeError::Endless);
    }
    if !text.starts_with("s1.") {
        return Ok(text.to_owned());
    }
    match link::read(text) {
        Ok(read) if read.is_whole => Ok(read.text),
        Err(link::Unreadable::TooLong) => Err(GradeError::Endless),
        _ => Err(GradeError::Truncated),
    }
}

/// Returns the name in the library and the title of the lesson that a hand-in is for.
pub fn lesson_of(text: &str) -> Option<(String, String)> {
    let player = Work::read(text, &mut Budget::default()).ok()?.player;
    Some((player.origin.id.to_string(), player.script.titles[0].clone()))
}

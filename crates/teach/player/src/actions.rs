//! The learner's actions in the player.

use std::ops::Range;

use super::playback::Playback;
use super::{Effect, Player, Position, Record, is_reading};
use orrery_cluster::{Cluster, Command, Session};
use orrery_scenario::Action;
use orrery_sim::Duration;
use orrery_terminal::RunState;
use orrery_view::editor::FileView;
use orrery_view::player::{GUESS_MAX, Outcome, Phase, PlayerAction};

/// The simulated time that one press of the fast-forward button covers.
const FAST_FORWARD: Duration = Duration::from_secs(60);

impl Player {
    /// Starts a lesson whose set-up has just been played, or resumes a restored one.
    pub fn start(&mut self, session: &mut Session) {
        if self.records.is_empty() {
            self.enter_step(session);
        } else if self.phase() == Phase::Predicting && self.is_decided() {
            // The session was saved while this step played.
            self.play_step(session, true);
        }
        if self.is_drill() {
            self.fault = self.describe_fault(session);
        }
    }

    /// Performs an action of the learner's, once no step is playing. One that does not fit the
    /// step's phase does nothing, and leaving is up to the caller.
    pub fn act(&mut self, session: &mut Session, action: PlayerAction) {
        let is_task = self.step().task.is_some();
        match (action, self.phase()) {
            _ if self.is_narrated => {}
            (PlayerAction::SetExam(is_exam), _) => {
                self.is_exam = is_exam;
                self.forget_results();
            }
            (PlayerAction::Hint | PlayerAction::ShowSolution, _) if self.is_exam => {}
            (PlayerAction::Next, _) if self.current + 1 < self.records.len() => {
                let next = self.current + 1;
                self.return_to_step(session, next);
            }
            (PlayerAction::Next, Phase::Done) if self.records.len() < self.script.beats.len() => {
                self.leave_done_step(session);
            }
            (PlayerAction::GoTo(step), _) if step < self.records.len() => {
                self.return_to_step(session, step);
            }
            (PlayerAction::Predict(guess), Phase::Predicting) => {
                self.record_mut().guess = Some(guess.trim().chars().take(GUESS_MAX).collect());
                self.play_step(session, true);
            }
            (PlayerAction::Hint, Phase::Working) => {
                let hint = self.next_hint();
                self.record_mut().hints.extend(hint);
            }
            (PlayerAction::FastForward, Phase::Working) => {
                let now = session.cluster().now();
                self.fast_forward = now..self.fast_forward.end.max(now) + FAST_FORWARD;
                self.effects.extend([Effect::Play, Effect::HideStep]);
            }
            (PlayerAction::Reset, _) if is_task => {
                let files = [self.written_files(session), self.shown_files()].concat();
                self.restart_at(session, self.record().start);
                self.open_files(session, &files);
                self.record_mut().is_over = false;
                self.forget_results();
                self.effects.push(Effect::Play);
            }
            (PlayerAction::ShowSolution, _) if is_task => {
                self.record_mut().outcome.get_or_insert(Outcome::Shown);
                self.play_step(session, true);
            }
            _ => {}
        }
    }

    /// Chooses among the unseen hints: one for a failing check, a general one, and then the rest.
    fn next_hint(&self) -> Option<usize> {
        let checks = &self.step().words[0].exercise.hint_checks;
        let fails = |check: usize| matches!(self.results.get(check), Some(Some(it)) if !it.holds);
        let unseen = (0..checks.len()).filter(|at| !self.record().hints.contains(at));
        unseen.min_by_key(|at| match checks[*at] {
            Some(check) if fails(check) => 0,
            None => 1,
            Some(_) => 2,
        })
    }

    /// Returns whether the learner has changed nothing that the solution does not change too.
    pub(super) fn follows_solution(&self, session: &Session) -> bool {
        self.changes(session).all(|command| {
            self.actions_of(self.current).any(|action| match (action, command) {
                (Action::Run { line, .. }, Command::Type { line: typed }) => line == typed.trim(),
                (Action::Do(own), _) => own == command,
                _ => false,
            })
        })
    }

    /// Returns whether a line must wait for the one that runs, as it does in the step's solution.
    pub fn waits_for_shell(&self, cluster: &Cluster, line: &str) -> bool {
        let Some(running) = cluster.terminal().runs().newest_first().next() else { return false };
        if !matches!(running.state, RunState::Running | RunState::Waiting) {
            return false;
        }
        let mut lines = self.actions_of(self.current).filter_map(|action| match action {
            Action::Run { line, .. } => Some(line.as_str()),
            _ => None,
        });
        lines.any(|it| it == running.line.trim()) && lines.any(|it| it == line)
    }

    /// Goes on after the last step reached. A task's solution plays first, unseen.
    fn leave_done_step(&mut self, session: &mut Session) {
        match self.record().end {
            Some(end) if self.has_worked_in_introduction(session) => {
                self.enter_task_with_work(session, end);
            }
            Some(end) => {
                self.restart_at(session, end);
                self.enter_step(session);
            }
            None => {
                self.record_mut().attempt = Some(session.active());
                if !(self.is_action() && self.follows_solution(session)) {
                    self.effects.push(Effect::ContinuedFromSolution);
                }
                self.play_step(session, false);
            }
        }
    }

    /// Begins the next step at the present moment.
    pub(super) fn enter_step(&mut self, session: &mut Session) {
        self.current = self.records.len();
        let mut record = Record::new(Position::of(session));
        record.fields = self.read_fields(session.cluster()).0;
        let step = self.step();
        if let Some(task) = &step.task {
            record.stopped_hosts = Some(super::losses::stopped_hosts(session.cluster()));
            record.baseline = task.baseline(session.cluster());
            record.baseline.extend(orrery_scenario::simulation_annotations(session.cluster()));
        }
        let mut effects = vec![if step.task.is_some() { Effect::Play } else { Effect::Pause }];
        for name in step.show.iter().filter_map(|show| show.strip_prefix("files ")) {
            let text = session.cluster().terminal().file(name).map(ToString::to_string);
            let file = FileView { name: name.into(), text: text.unwrap_or_default() };
            record.line_to_edit = self.line_to_edit(session, &file);
            effects.push(Effect::Open(file));
        }
        let plays = !step.is_exercise();
        self.effects.extend(effects);
        self.records.push(record);
        self.forget_results();
        // An action's goal must be seen unmet before it can be reached.
        self.monitor_task(session);
        if plays {
            self.play_step(session, true);
        }
    }

    /// Shows a step that was reached before: its end, or the learner's attempt at its task.
    fn return_to_step(&mut self, session: &mut Session, step: usize) {
        if self.step().task.is_some() && self.record().start.leads_to(session) {
            self.record_mut().attempt = Some(session.active());
        }
        self.current = step;
        self.forget_results();
        let record = self.record();
        match record.attempt {
            Some(branch) if !record.is_over || record.end.is_none() => {
                session.switch(branch);
                session.settle();
            }
            _ => record.end.unwrap_or(record.start).seek(session),
        }
        self.effects.extend([Effect::Pause, Effect::HideStep]);
    }

    /// Starts playing the present step's own actions from its start.
    fn play_step(&mut self, session: &mut Session, is_watched: bool) {
        let edited =
            if self.step().task.is_some() { self.written_files(session) } else { Vec::new() };
        self.restart_at(session, self.record().start);
        self.playback = Some(Box::new(Playback::new(self, session, is_watched, edited)));
        self.forget_results();
        self.effects.extend([Effect::Play, Effect::HideStep]);
    }

    /// Moves to `position` and makes it the head of a branch. What followed it is dropped if the
    /// learner only looked around, and kept as a branch otherwise.
    fn restart_at(&mut self, session: &mut Session, position: Position) {
        position.seek(session);
        if session.is_at_head() {
            return;
        }
        let is_later = |it: &Position| it.branch == position.branch && it.moment > position.moment;
        let is_needed =
            self.records.iter().any(|it| is_later(&it.start) || it.end.iter().any(is_later));
        match session.commands()[session.done().len()..].iter().all(is_reading) {
            true if !is_needed => session.truncate(),
            _ => session.fork(),
        }
        // What was decided in the time that is dropped goes with it.
        if session.active() == position.branch {
            self.record_mut().decisions.retain(|it| !is_later(&it.at));
        }
        self.effects.push(Effect::BranchRewritten);
    }

    /// Returns whether the present step needs nothing more from the learner to play.
    fn is_decided(&self) -> bool {
        self.step().question.is_none() || self.record().guess.is_some()
    }

    fn forget_results(&mut self) {
        (self.evaluation, self.evaluated, self.is_changed) = (None, None, true);
        self.monitored = None;
        self.changes_checked = (0, 0);
        self.is_outdated = false;
        self.states_read = None;
        self.files = None;
        self.fast_forward = Range::default();
        self.results = vec![None; self.step().task.as_ref().map_or(0, |task| task.checks.len())];
    }
}

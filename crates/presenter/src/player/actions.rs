//! The learner's actions in the player.

use std::ops::Range;

use super::playback::Playback;
use super::{Player, Position, Record, is_reading};
use crate::history::History;
use crate::host::EngineHost;
use crate::work::Work;
use orrery_cluster::Command;
use orrery_protocol::host::{Change, Notice};
use orrery_sim::Duration;
use orrery_view::editor::FileView;
use orrery_view::player::{GUESS_MAX, Outcome, Phase, PlayerAction};

/// The simulated time that one press of the fast-forward button covers.
const FAST_FORWARD: Duration = Duration::from_secs(60);

impl EngineHost {
    /// Starts a lesson whose set-up has just been played.
    pub(crate) fn start_player(&mut self, mut player: Player) {
        if player.records.is_empty() {
            self.enter_step(&mut player);
        } else if player.phase() == Phase::Predicting && player.is_decided() {
            // The session was saved while this step played.
            self.play_step(&mut player, true);
        }
        if player.is_drill() {
            player.fault = player.describe_fault(&self.session);
        }
        let setup = self.session.commands().iter().take(player.setup_commands());
        let lines = setup.filter(|issued| matches!(*issued.command, Command::Type { .. }));
        self.console.hide(lines.count() as u64);
        self.player = Some(Box::new(player));
    }

    /// Performs an action of the learner's. One that does not fit the step's phase does nothing.
    pub(crate) fn act_in_player(&mut self, action: PlayerAction) {
        if action == PlayerAction::Next && self.skip_playback() {
            return;
        }
        self.finish_playback();
        let Some(mut player) = self.player.take() else { return };
        let is_task = player.step().task.is_some();
        match (action, player.phase()) {
            (PlayerAction::Leave, _) => return self.out.push(Change::Player(None)),
            (PlayerAction::Next, _) if player.current + 1 < player.records.len() => {
                let next = player.current + 1;
                self.return_to_step(&mut player, next);
            }
            (PlayerAction::Next, Phase::Done)
                if player.records.len() < player.script.beats.len() =>
            {
                self.leave_done_step(&mut player);
            }
            (PlayerAction::GoTo(step), _) if step < player.records.len() => {
                self.return_to_step(&mut player, step);
            }
            (PlayerAction::Predict(guess), Phase::Predicting) => {
                player.record_mut().guess = Some(guess.trim().chars().take(GUESS_MAX).collect());
                self.play_step(&mut player, true);
            }
            (PlayerAction::Hint, Phase::Working) => {
                let hints = player.step().words[0].exercise.hints.len();
                player.record_mut().hints = hints.min(player.record().hints + 1);
            }
            (PlayerAction::FastForward, Phase::Working) => {
                let now = self.session.cluster().now();
                player.fast_forward = now..player.fast_forward.end.max(now) + FAST_FORWARD;
                (self.work, self.step_from) = (Work::Play, None);
            }
            (PlayerAction::Reset, _) if is_task => {
                self.restart_at(player.record().start, &player);
                player.record_mut().is_over = false;
                player.forget_results();
                self.work = Work::Play;
            }
            (PlayerAction::ShowSolution, _) if is_task => {
                player.record_mut().outcome.get_or_insert(Outcome::Shown);
                self.play_step(&mut player, true);
            }
            _ => {}
        }
        self.player = Some(player);
    }

    /// Goes on after the last step reached. A task's solution plays first, unseen.
    fn leave_done_step(&mut self, player: &mut Player) {
        match player.record().end {
            Some(end) => {
                self.restart_at(end, player);
                self.enter_step(player);
            }
            None => {
                player.record_mut().attempt = Some(self.session.active());
                self.out.push(Change::Notice(Notice::ContinuedFromSolution));
                self.play_step(player, false);
            }
        }
    }

    /// Begins the next step at the present moment.
    pub(super) fn enter_step(&mut self, player: &mut Player) {
        player.current = player.records.len();
        let mut record = Record::new(Position::of(&self.session));
        let step = player.step();
        record.baseline.extend(step.task.iter().flat_map(|it| it.baseline(self.session.cluster())));
        self.work = if step.task.is_some() { Work::Play } else { Work::Idle };
        for name in step.show.iter().filter_map(|show| show.strip_prefix("files ")) {
            let text = self.session.cluster().terminal().file(name).map(ToString::to_string);
            let file = FileView { name: name.into(), text: text.unwrap_or_default() };
            self.out.push(Change::Open(file));
        }
        let plays = !step.is_exercise();
        player.records.push(record);
        player.forget_results();
        if plays {
            self.play_step(player, true);
        }
    }

    /// Shows a step that was reached before: its end, or the learner's attempt at its task.
    fn return_to_step(&mut self, player: &mut Player, step: usize) {
        if player.step().task.is_some() && player.record().start.leads_to(&self.session) {
            player.record_mut().attempt = Some(self.session.active());
        }
        player.current = step;
        player.forget_results();
        let record = player.record();
        match record.attempt {
            Some(branch) if !record.is_over || record.end.is_none() => {
                self.session.switch(branch);
                self.session.settle();
            }
            _ => record.end.unwrap_or(record.start).seek(&mut self.session),
        }
        (self.work, self.step_from) = (Work::Idle, None);
    }

    /// Starts playing the present step's own actions from its start.
    fn play_step(&mut self, player: &mut Player, is_watched: bool) {
        self.restart_at(player.record().start, player);
        player.playback = Some(Box::new(Playback::new(player, &self.session, is_watched)));
        player.forget_results();
        (self.work, self.step_from) = (Work::Play, None);
    }

    /// Moves to `position` and makes it the head of a branch. What followed it is dropped if the
    /// learner only looked around, and kept as a branch otherwise.
    fn restart_at(&mut self, position: Position, player: &Player) {
        position.seek(&mut self.session);
        if self.session.is_at_head() {
            return;
        }
        let is_later = |it: &Position| it.branch == position.branch && it.moment > position.moment;
        let is_needed =
            player.records.iter().any(|it| is_later(&it.start) || it.end.iter().any(is_later));
        match self.session.commands()[self.session.done().len()..].iter().all(is_reading) {
            true if !is_needed => self.session.truncate(),
            _ => self.session.fork(),
        }
        // These views assume that a branch only grows.
        (self.history, self.branches) = (History::default(), 0);
        self.activity.reset();
    }
}

impl Player {
    /// Returns whether the present step needs nothing more from the learner to play.
    fn is_decided(&self) -> bool {
        self.step().question.is_none() || self.record().guess.is_some()
    }

    fn forget_results(&mut self) {
        (self.evaluation, self.evaluated, self.is_changed) = (None, None, true);
        self.fast_forward = Range::default();
        self.results = vec![None; self.step().task.as_ref().map_or(0, |task| task.checks.len())];
    }
}

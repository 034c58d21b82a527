//! Connects the lesson player (`orrery_player`) to the page: its share of each frame, the intents
//! that must wait for a step, and its effects.

use orrery_cluster::Session;
use orrery_player::{Effect, Player};
use orrery_protocol::host::{Change, Notice, Slice};
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::shells::ShellInput;
use orrery_view::player::PlayerAction;

use super::activity::ActivityLog;
use super::console::Console;
use super::context::Refresh;
use super::playhead::{Playhead, moves};
use super::timebar::History;
use super::work::Work;

/// Maximum number of intents that wait for the end of a step. One more finishes the step at once.
const DEFERRED_MAX: usize = 1000;

/// Returns whether an intent would mix with the actions of a step that is playing.
pub(crate) fn interrupts(intent: &Intent) -> bool {
    match intent {
        Intent::Interrupt | Intent::Shell(_, ShellInput::Interrupt) | Intent::Save { .. } => true,
        Intent::Player(action) => !matches!(action, PlayerAction::Next | PlayerAction::SetExam(_)),
        _ => moves(intent) || intent.is_command(),
    }
}

/// The player, with what its effects change.
pub(crate) struct PlayerHandler<'a> {
    pub player: &'a mut Option<Box<Player>>,
    pub deferred: &'a mut Vec<Intent>,
    pub playhead: Playhead<'a>,
    pub console: &'a mut Console,
    pub history: &'a mut History,
    pub activity: &'a mut ActivityLog,
    pub branches: &'a mut usize,
    pub is_large: bool,
}

impl PlayerHandler<'_> {
    /// Starts a lesson whose set-up has just been played.
    pub(super) fn start(&mut self, player: Player) {
        *self.player = Some(Box::new(player));
        self.with_player(Player::start);
        let lines = self.player.iter().flat_map(|it| it.hidden_lines(self.playhead.session));
        let starts =
            lines.filter_map(|issued| self.playhead.session.run_of(&issued.command)?.start);
        starts.for_each(|start| self.console.hide_through(start));
    }

    /// Opens the player for a drill that has just begun, or closes it for one that has ended or
    /// whose fault was revealed. An open lesson stays.
    pub(super) fn follow_drill(&mut self) {
        if self.player.as_ref().is_some_and(|player| !player.is_drill()) {
            return;
        }
        self.close();
        if self.playhead.session.cluster().exercise().is_some_and(|drill| !drill.is_revealed) {
            self.start(Player::for_drill());
        }
    }

    pub(super) fn close(&mut self) {
        self.playhead.out.extend(self.player.take().map(|_| Change::Player(None)));
    }

    /// Makes the moment shown the end of the branch, so that the lesson's later commands never run.
    pub(super) fn drop_future(&mut self) {
        self.playhead.session.settle();
        self.playhead.session.truncate();
        self.apply_effect(Effect::BranchRewritten);
    }

    /// Performs an action of the learner's.
    pub(super) fn act(&mut self, action: PlayerAction) {
        if action == PlayerAction::Next && self.skip_playback() {
            return;
        }
        if !matches!(action, PlayerAction::SetExam(_)) {
            self.finish_playback();
        }
        match action {
            PlayerAction::Leave => self.close(),
            action => _ = self.with_player(|player, session| player.act(session, action)),
        }
    }

    /// Plays one slice of the step that is playing; `None` if there is none.
    pub(super) fn run_playback(&mut self, budget: Duration) -> Option<Slice> {
        let is_paced = self.player.as_ref().filter(|player| player.is_playing())?.is_paced();
        if is_paced && (budget.is_zero() || *self.playhead.work != Work::Play) {
            return Some(Slice::default());
        }
        let before = self.playhead.session.cluster().now();
        self.playhead.refresh.request(Refresh::Due);
        self.with_player(Player::play_slice);
        let now = self.playhead.session.cluster().now();
        let simulated = now.since(before.min(now));
        // Skipping a large cluster's step takes seconds, so it gets the long frames of loading.
        let is_loading = !is_paced && self.is_large;
        let busy = !is_paced || simulated.is_zero();
        Some(Slice { simulated, busy, is_loading, ..Slice::default() })
    }

    /// Finishes the step that is playing before an intent that [`interrupts`] it. In a large
    /// cluster that takes seconds, so the intent is deferred. Returns whether it was.
    pub(super) fn finish_or_defer(&mut self, intent: &Intent) -> bool {
        if self.is_large && self.skip_playback() {
            // Dragging the timeline sends many seeks, of which only the last matters.
            self.deferred.pop_if(|last| moves(intent) && matches!(last, Intent::Seek(_)));
            if self.deferred.len() < DEFERRED_MAX {
                self.deferred.push(intent.clone());
                return true;
            }
        }
        self.finish_playback();
        false
    }

    /// Returns the deferred intents once the step has ended.
    pub(super) fn take_deferred(&mut self) -> Vec<Intent> {
        if self.is_playing_step() { Vec::new() } else { std::mem::take(self.deferred) }
    }

    /// Evaluates the present task for one slice. Returns whether that work goes on.
    pub(super) fn evaluate_task(&mut self) -> bool {
        let is_waiting = crate::raft::manual::awaits_answer(self.playhead.session.cluster());
        let is_playing = *self.playhead.work != Work::Idle && !is_waiting;
        self.with_player(|player, session| player.evaluate_task(session, is_playing)) == Some(true)
    }

    fn is_playing_step(&self) -> bool {
        self.player.as_ref().is_some_and(|player| player.is_playing())
    }

    pub(super) fn finish_playback(&mut self) {
        if self.is_playing_step() {
            self.playhead.refresh.request(Refresh::Due);
        }
        self.with_player(Player::finish_playback);
    }

    fn skip_playback(&mut self) -> bool {
        self.with_player(|player, _| player.skip_playback()) == Some(true)
    }

    /// Calls `act` on the player, if there is one, and applies its effects.
    fn with_player<T>(&mut self, act: impl FnOnce(&mut Player, &mut Session) -> T) -> Option<T> {
        let player = self.player.as_mut()?;
        let result = act(player, self.playhead.session);
        player.take_effects().into_iter().for_each(|effect| self.apply_effect(effect));
        Some(result)
    }

    fn apply_effect(&mut self, effect: Effect) {
        match effect {
            Effect::Play => *self.playhead.work = Work::Play,
            Effect::Pause => *self.playhead.work = Work::Idle,
            Effect::HideStep => self.playhead.stepping.from = None,
            // The lesson's next commands read this file, so a copy beside it would mislead.
            Effect::Open(file) => self.playhead.out.push(Change::Edited(file)),
            Effect::ContinuedFromSolution => {
                self.playhead.out.push(Change::Notice(Notice::ContinuedFromSolution));
            }
            // These views assume that a branch only grows.
            Effect::BranchRewritten => {
                *self.history = History::default();
                *self.branches = 0;
                self.activity.reset();
            }
        }
    }
}

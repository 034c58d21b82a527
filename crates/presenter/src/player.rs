//! Connects the lesson player (`orrery_player`) to the page: its share of each frame, the intents
//! that must wait for a step, and its effects.

use orrery_cluster::Session;
use orrery_player::{Effect, Player};
use orrery_protocol::host::{Change, Host, Notice, Slice};
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::shells::ShellInput;
use orrery_view::clock::Speed;
use orrery_view::player::PlayerAction;

use super::presenter::Presenter;
use super::timebar::History;
use super::work::Work;

/// Maximum number of intents that wait for the end of a step. One more finishes the step at once.
const DEFERRED_MAX: usize = 1000;

impl Presenter {
    /// Starts a lesson whose set-up has just been played.
    pub(super) fn start_player(&mut self, player: Player) {
        self.derived.player = Some(Box::new(player));
        self.with_player(Player::start);
        let lines = self.derived.player.iter().flat_map(|it| it.hidden_lines(&self.session));
        let starts = lines.filter_map(|issued| self.session.run_of(&issued.command)?.start);
        starts.for_each(|start| self.console.hide_through(start));
    }

    /// Opens the player for a drill that has just begun, or closes it for one that has ended or
    /// whose fault was revealed. An open lesson stays.
    pub(super) fn follow_drill(&mut self) {
        if self.derived.player.as_ref().is_some_and(|player| !player.is_drill()) {
            return;
        }
        self.close_player();
        if self.session.cluster().exercise().is_some_and(|drill| !drill.is_revealed) {
            self.start_player(Player::for_drill());
        }
    }

    pub(super) fn close_player(&mut self) {
        self.out.extend(self.derived.player.take().map(|_| Change::Player(None)));
    }

    /// Performs an action of the learner's.
    pub(super) fn act_in_player(&mut self, action: PlayerAction) {
        if let (PlayerAction::SetExam(is_exam), Some(loader)) = (&action, &mut self.loader) {
            loader.is_exam = Some(*is_exam);
            return;
        }
        if action == PlayerAction::Next && self.skip_playback() {
            return;
        }
        if !matches!(action, PlayerAction::SetExam(_)) {
            self.finish_playback();
        }
        match action {
            PlayerAction::Leave => self.close_player(),
            action => _ = self.with_player(|player, session| player.act(session, action)),
        }
    }

    /// Returns the speed that the player asks for, if any.
    pub(super) fn playback_speed(&self) -> Option<Speed> {
        self.derived.player.as_ref()?.speed(self.session.cluster().now())
    }

    /// Plays one slice of the step that is playing; `None` if there is none.
    pub(super) fn run_playback(&mut self, budget: Duration) -> Option<Slice> {
        let is_paced =
            self.derived.player.as_ref().filter(|player| player.is_playing())?.is_paced();
        if is_paced && (budget.is_zero() || self.work != Work::Play) {
            return Some(Slice::default());
        }
        let before = self.session.cluster().now();
        self.dirty = true;
        self.with_player(Player::play_slice);
        let simulated =
            self.session.cluster().now().since(before.min(self.session.cluster().now()));
        // Skipping a large cluster's step takes seconds, so it gets the long frames of loading.
        let is_loading = !is_paced && self.pictures.loads().is_some();
        let busy = !is_paced || simulated.is_zero();
        Some(Slice { simulated, busy, is_loading, ..Slice::default() })
    }

    /// Finishes the step that is playing before an intent that would mix with its actions. In a
    /// large cluster that takes seconds, so the intent is deferred instead of returned.
    pub(super) fn interrupt_playback(&mut self, intent: Intent) -> Option<Intent> {
        let moves = matches!(intent, Intent::Seek(_) | Intent::Step { .. } | Intent::Branch(_));
        let writes = matches!(
            intent,
            Intent::Interrupt | Intent::Shell(_, ShellInput::Interrupt) | Intent::Save { .. }
        );
        let leaves = matches!(&intent, Intent::Player(action)
            if !matches!(action, PlayerAction::Next | PlayerAction::SetExam(_)));
        if moves || writes || leaves || intent.is_command() {
            if self.pictures.loads().is_some() && self.skip_playback() {
                // Dragging the timeline sends many seeks, of which only the last matters.
                self.derived.deferred.pop_if(|last| moves && matches!(last, Intent::Seek(_)));
                if self.derived.deferred.len() < DEFERRED_MAX {
                    self.derived.deferred.push(intent);
                    return None;
                }
            }
            self.finish_playback();
            self.send_deferred();
        }
        Some(intent)
    }

    /// Sends the deferred intents once the step has ended. Returns whether there were any.
    pub(super) fn send_deferred(&mut self) -> bool {
        let intents = if self.is_playing_step() {
            Vec::new()
        } else {
            std::mem::take(&mut self.derived.deferred)
        };
        let has_intents = !intents.is_empty();
        intents.into_iter().for_each(|intent| self.send(intent));
        has_intents
    }

    /// Evaluates the present task for one slice. Returns whether that work goes on.
    pub(super) fn evaluate_task(&mut self) -> bool {
        let is_playing = self.work != Work::Idle;
        self.with_player(|player, session| player.evaluate_task(session, is_playing)) == Some(true)
    }

    fn is_playing_step(&self) -> bool {
        self.derived.player.as_ref().is_some_and(|player| player.is_playing())
    }

    pub(super) fn finish_playback(&mut self) {
        self.dirty |= self.is_playing_step();
        self.with_player(Player::finish_playback);
    }

    fn skip_playback(&mut self) -> bool {
        self.with_player(|player, _| player.skip_playback()) == Some(true)
    }

    /// Calls `act` on the player, if there is one, and applies its effects.
    fn with_player<T>(&mut self, act: impl FnOnce(&mut Player, &mut Session) -> T) -> Option<T> {
        let player = self.derived.player.as_mut()?;
        let result = act(player, &mut self.session);
        player.take_effects().into_iter().for_each(|effect| self.apply_effect(effect));
        Some(result)
    }

    fn apply_effect(&mut self, effect: Effect) {
        match effect {
            Effect::Play => self.work = Work::Play,
            Effect::Pause => self.work = Work::Idle,
            Effect::HideStep => self.derived.step_from = None,
            // The lesson's next commands read this file, so a copy beside it would mislead.
            Effect::Open(file) => self.out.push(Change::Edited(file)),
            Effect::ContinuedFromSolution => {
                self.out.push(Change::Notice(Notice::ContinuedFromSolution));
            }
            // These views assume that a branch only grows.
            Effect::BranchRewritten => {
                (self.derived.history, self.derived.branches) = (History::default(), 0);
                self.activity.reset();
            }
        }
    }
}

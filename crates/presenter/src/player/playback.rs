//! The player's share of each frame: playing a step's actions, and evaluating a task.

use std::ops::Range;

use super::{Player, Position, beats};
use crate::host::EngineHost;
use crate::work::Work;
use orrery_cluster::{Cluster, Command, Session, Time};
use orrery_protocol::host::{Change, Host, Slice};
use orrery_scenario::{Evaluation, ScriptRunner, step_failure};
use orrery_sim::Duration;
use orrery_view::clock::Speed;
use orrery_view::editor::FileView;
use orrery_view::player::{Outcome, Phase, PlayerAction};
use orrery_widgets::intent::Intent;
use orrery_widgets::panel::is_on_machine;

/// Maximum number of events per slice while the learner watches, and otherwise.
const SLICE: (u64, u64) = (16, 128);
/// Maximum number of slices that are played at once: about 20 minutes of a small cluster.
const FINISH_SLICES: u32 = 8000;
/// Maximum number of intents that wait for the end of a step. One more finishes the step at once.
const DEFERRED_MAX: usize = 1000;
/// The simulated time between two evaluations of a task while time plays.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The time for which a running command delays the evaluation of a task.
const COMMAND_GRACE: Duration = Duration::from_secs(3);
/// The speed at which a task is fast-forwarded.
const FAST_FORWARD_SPEED: Speed = Speed { thousandths: 30_000 };

/// A step whose own actions are being played.
pub struct Playback {
    runner: ScriptRunner,
    /// The indices of the script's steps that have not begun.
    steps: Range<usize>,
    /// The index of the step that began last.
    begun: Option<usize>,
    started: Time,
    /// Whether the learner watches. If not, the next step follows at once.
    is_watched: bool,
    /// Whether it plays at a pace that the learner can follow.
    is_paced: bool,
    /// Whether it must end now.
    is_cut_short: bool,
}

impl Playback {
    /// Prepares the present step, at whose start `session` is.
    pub(super) fn new(player: &Player, session: &Session, is_watched: bool) -> Self {
        let script = &player.script;
        let reached = player.records[..=player.current].iter();
        let starts = reached.map(|record| (record.start.branch, record.start.moment)).collect();
        let mut runner = ScriptRunner::resume(script, session.clone(), starts);
        runner.enter(player.step());
        // The next `beat` is included, because it lets this step's last action take effect.
        let mut bounds = beats(script).skip(player.current).map(|at| at + 1);
        let mut next = || bounds.next().unwrap_or(script.steps.len());
        let started = session.cluster().now();
        Self {
            runner,
            steps: next()..next(),
            begun: None,
            started,
            is_watched,
            is_paced: is_watched,
            is_cut_short: false,
        }
    }
}

impl Player {
    /// Plays at most `events_max` events of the step. Returns whether it has ended.
    fn play(&mut self, session: &mut Session, events_max: u64) -> bool {
        let Some(playback) = &mut self.playback else { return true };
        if playback.is_cut_short {
            let line = self.script.beats[self.current].line;
            self.records[self.current].error = Some(format!("{line}: the step was interrupted"));
            return true;
        }
        let Playback { runner, steps, begun, .. } = &mut **playback;
        runner.swap_session(session);
        let is_idle = runner.go_on(events_max);
        let has_ended = is_idle && Range::is_empty(steps);
        if let Some(step) = begun.take_if(|_| is_idle).map(|at| &self.script.steps[at]) {
            let error = step_failure(step, &runner.played(step).verdict);
            let record = &mut self.records[self.current];
            record.error = record.error.take().or(error.map(|it| format!("{}: {it}", step.line)));
        }
        if is_idle && !has_ended && runner.begin(&self.script.steps[steps.start]) {
            *begun = steps.next();
        }
        runner.swap_session(session);
        has_ended
    }

    /// Continues or starts an evaluation of the task. Returns whether one is under way.
    fn evaluate(&mut self, session: &Session, is_playing: bool) -> bool {
        let here = Position::of(session);
        let Some(evaluation) = &mut self.evaluation else {
            let is_stale = self.evaluated.is_none_or(|last| match is_playing {
                true => {
                    last.branch != here.branch
                        || here.moment.time >= last.moment.time + CHECK_INTERVAL
                }
                false => last != here,
            });
            // A moment before the task, or before its fault, must not solve it.
            let is_valid = !session.is_seeking() && self.record().start.leads_to(session);
            let is_valid = is_valid && !is_mid_command(session.cluster());
            let Some(task) = self.step().task.as_ref().filter(|_| is_stale && is_valid) else {
                return false;
            };
            let task = task.with_baseline(&self.record().baseline);
            self.evaluation = Some(Box::new(Evaluation::start(&task, session, true)));
            self.evaluated = Some(here);
            return true;
        };
        let Some(is_solved) = evaluation.go_on(SLICE.0 * 2) else { return true };
        self.is_changed |= self.results != evaluation.results();
        self.results = evaluation.results().to_vec();
        self.evaluation = None;
        if is_solved && self.phase() == Phase::Working {
            let record = self.record_mut();
            record.outcome.get_or_insert(Outcome::Solved);
            record.is_over = true;
        }
        // The cluster may have changed meanwhile.
        !is_playing
    }
}

/// Returns whether a command has just begun, so that the rest of its line may undo what its start
/// has achieved. One that runs for longer, such as a watch, must not hold the checks up.
fn is_mid_command(cluster: &Cluster) -> bool {
    let screen = cluster.terminal().screen();
    let last = screen.commands_end().checked_sub(1).and_then(|last| screen.command(last));
    cluster.terminal().busy() && last.is_some_and(|it| cluster.now() < it.started + COMMAND_GRACE)
}

impl EngineHost {
    /// Returns the speed of a step that plays. It rises with the time that has passed, so that a
    /// short step can be followed and five minutes take a few seconds. A task has a speed of
    /// its own only while it is fast-forwarded.
    pub(crate) fn playback_speed(&self) -> Option<Speed> {
        let (player, now) = (self.player.as_ref()?, self.session.cluster().now());
        if player.fast_forward.contains(&now) && player.phase() == Phase::Working {
            return Some(FAST_FORWARD_SPEED);
        }
        let elapsed = now.since(player.playback.as_ref()?.started);
        Some(Speed { thousandths: 1000 + elapsed.as_millis().min(600_000) as u32 })
    }

    /// Plays one slice of the step that is playing; `None` if there is none.
    pub(crate) fn run_playback(&mut self, budget: Duration) -> Option<Slice> {
        let playback = self.player.as_ref()?.playback.as_ref()?;
        let is_paced = playback.is_paced;
        if is_paced && (budget.is_zero() || self.work != Work::Play) {
            return Some(Slice::default());
        }
        let before = self.session.cluster().now();
        self.continue_playback(if is_paced { SLICE.0 } else { SLICE.1 });
        let simulated =
            self.session.cluster().now().since(before.min(self.session.cluster().now()));
        // Skipping a large cluster's step takes seconds, so it gets the long frames of loading.
        let is_loading = !is_paced && self.pictures.loads().is_some();
        let busy = !is_paced || simulated.is_zero();
        Some(Slice { simulated, busy, is_loading, ..Slice::default() })
    }

    /// Finishes the step that is playing before an intent that would mix with its actions. In a
    /// large cluster that takes seconds, so the intent is deferred instead of returned.
    pub(crate) fn interrupt_playback(&mut self, intent: Intent) -> Option<Intent> {
        let moves = matches!(intent, Intent::Seek(_) | Intent::Step { .. } | Intent::Branch(_));
        let writes = matches!(intent, Intent::Interrupt | Intent::Save { .. });
        let leaves = matches!(&intent, Intent::Player(action) if *action != PlayerAction::Next);
        if moves || writes || leaves || intent.is_command() {
            if self.pictures.loads().is_some() && self.skip_playback() {
                // Dragging the timeline sends many seeks, of which only the last matters.
                self.deferred.pop_if(|last| moves && matches!(last, Intent::Seek(_)));
                if self.deferred.len() < DEFERRED_MAX {
                    self.deferred.push(intent);
                    return None;
                }
            }
            self.finish_playback();
            self.send_deferred();
        }
        Some(intent)
    }

    /// Sends the deferred intents once the step has ended. Returns whether there were any.
    pub(crate) fn send_deferred(&mut self) -> bool {
        let is_playing = self.player.as_ref().is_some_and(|player| player.playback.is_some());
        let intents = if is_playing { Vec::new() } else { std::mem::take(&mut self.deferred) };
        let has_intents = !intents.is_empty();
        intents.into_iter().for_each(|intent| self.send(intent));
        has_intents
    }

    /// Plays the rest of the step that is playing at once. A step of hours would freeze the page,
    /// so it ends where it is after `FINISH_SLICES`.
    pub(crate) fn finish_playback(&mut self) {
        for slice in 0.. {
            let Some(playback) = self.player.as_mut().and_then(|it| it.playback.as_mut()) else {
                return;
            };
            playback.is_cut_short = slice >= FINISH_SLICES;
            self.continue_playback(SLICE.1);
        }
    }

    /// Lets the step that is playing run as fast as it can. Returns whether there is one.
    pub(crate) fn skip_playback(&mut self) -> bool {
        let Some(playback) = self.player.as_mut().and_then(|it| it.playback.as_mut()) else {
            return false;
        };
        (playback.is_paced, self.work) = (false, Work::Play);
        true
    }

    fn continue_playback(&mut self, events_max: u64) {
        let Some(mut player) = self.player.take() else { return };
        self.dirty = true;
        let has_ended = player.play(&mut self.session, events_max);
        if let Some(playback) = player.playback.take_if(|_| has_ended) {
            let record = player.record_mut();
            record.answer = playback.runner.answer().map(str::to_owned);
            // Later steps continue from the first end, so showing a solution again must keep it.
            record.end.get_or_insert(Position::of(&self.session));
            record.is_over = true;
            self.work = Work::Idle;
            if playback.is_watched {
                self.open_files_since(player.record().start);
            } else {
                self.enter_step(&mut player);
            }
        }
        self.player = Some(player);
    }

    /// Opens the workstation's files that a step has written since `start`, and has not removed.
    fn open_files_since(&mut self, start: Position) {
        let terminal = self.session.cluster().terminal();
        for issued in self.session.done().iter().skip(start.commands) {
            if let Command::Write { name, text } = &*issued.command
                && !is_on_machine(name)
                && terminal.file(name).is_some()
            {
                self.out.push(Change::Open(FileView { name: name.into(), text: text.clone() }));
            }
        }
    }

    /// Evaluates the present task for one slice. Returns whether that work goes on.
    pub(crate) fn evaluate_task(&mut self) -> bool {
        let is_playing = self.work != Work::Idle;
        let player = self.player.as_mut().filter(|player| player.playback.is_none());
        // A solved task keeps the results that solved it.
        let player = player.filter(|it| it.phase() == Phase::Working || it.results.contains(&None));
        player.is_some_and(|player| player.evaluate(&self.session, is_playing))
    }
}

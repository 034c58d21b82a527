//! The player's share of each frame: playing a step's actions, and evaluating a task.

use std::ops::Range;

use super::{Decision, Effect, Player, Position, beats};
use orrery_cluster::{Cluster, Command, Session, Time};
use orrery_scenario::{CheckResult, Condition, Evaluation, ScriptRunner, step_failure};
use orrery_sim::Duration;
use orrery_view::clock::Speed;
use orrery_view::player::{Outcome, Phase, is_reading};

/// Maximum number of events per slice while the learner watches, and otherwise.
const SLICE: (u64, u64) = (16, 128);
/// Maximum number of slices that are played at once: about 20 minutes of a small cluster.
const FINISH_SLICES: u32 = 8000;
/// The simulated time between two evaluations of a task while time plays.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The time for which a running command delays the evaluation of a task.
const COMMAND_GRACE: Duration = Duration::from_secs(3);
/// The speed at which a task is fast-forwarded.
const FAST_FORWARD_SPEED: Speed = Speed { thousandths: 30_000 };

/// A step whose own actions are being played.
pub(crate) struct Playback {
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
    /// The files of the learner's attempt, which the solution's replace.
    edited: Vec<String>,
}

impl Playback {
    /// Prepares the present step, at whose start `session` is.
    pub(super) fn new(
        player: &Player,
        session: &Session,
        is_watched: bool,
        edited: Vec<String>,
    ) -> Self {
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
            edited,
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
            let mut task = task.with_baseline(&self.record().baseline);
            // A drill runs in the user's own cluster, whatever annotations that has.
            if !self.is_drill() && !task.is_action {
                task.checks.push(self.annotation_check.allowing(&self.record().baseline));
            }
            self.changes_checked.0 = self.tries(session);
            self.follow_files(session);
            self.known = self.final_results(session);
            let evaluation = Evaluation::start(&task, session, true).knowing(&self.known);
            self.evaluation = Some(Box::new(evaluation));
            self.evaluated = Some(here);
            self.states_read.get_or_insert(here.moment.time);
            return true;
        };
        let Some(is_solved) = evaluation.go_on(SLICE.0 * 2) else {
            self.update_states(session);
            return true;
        };
        self.is_changed |= self.results != evaluation.results();
        self.results = evaluation.results().to_vec();
        self.evaluation = None;
        self.states_read = self.evaluated.map(|it| it.moment.time);
        if !is_solved {
            self.update_states(session);
        }
        self.changes_checked.1 = self.changes_checked.0;
        self.note_outdated(session);
        let has_tried = self.tries(session) > 0;
        self.is_changed |= has_tried != self.has_tried || !self.known.is_empty();
        self.has_tried = has_tried;
        let has_strayed = has_tried && self.is_action() && !self.follows_solution(session);
        self.is_changed |= has_strayed != self.has_strayed;
        self.has_strayed = has_strayed;
        let loss = self.find_loss(session);
        self.is_changed |= loss != self.loss;
        self.loss = loss;
        let mistakes = self.find_mistakes(session);
        self.is_changed |= mistakes != self.mistakes;
        self.mistakes = mistakes;
        if is_solved && self.phase() == Phase::Working {
            let evaluated = self.evaluated;
            let record = self.record_mut();
            if record.outcome.is_none() {
                record.outcome = Some(Outcome::Solved);
                record.solved_at = evaluated;
            }
            record.is_over = true;
        }
        // The cluster may have changed meanwhile.
        !is_playing
    }

    /// Returns the number of the learner's commands that may have changed the cluster.
    fn tries(&self, session: &Session) -> usize {
        self.changes(session).filter(|it| !matches!(it, Command::Write { .. })).count()
    }

    fn note_outdated(&mut self, session: &Session) {
        let is_outdated =
            self.phase() == Phase::Working && self.tries(session) > self.changes_checked.1;
        self.is_changed |= is_outdated != self.is_outdated;
        self.is_outdated = is_outdated;
    }

    /// Reads the goals about objects again if they are old. A slow command of the evaluation would
    /// otherwise keep them behind the picture.
    fn update_states(&mut self, session: &Session) {
        let cluster = session.cluster();
        if self.states_read.is_none_or(|read| cluster.now() < read + CHECK_INTERVAL) {
            return;
        }
        self.states_read = Some(cluster.now());
        let checks = self.script.beats[self.current].task.iter().flat_map(|task| &task.checks);
        for (at, (check, result)) in checks.zip(&mut self.results).enumerate() {
            let is_open = !check.is_kept && self.known.iter().all(|it| it.check != at);
            if let (Condition::State(goal), Some(result), true) =
                (&check.condition, result, is_open)
                && !result.is_brief
            {
                let holds = goal.is_met(cluster);
                let fresh = CheckResult { holds, reading: goal.reading(cluster), is_brief: false };
                self.is_changed |= fresh != *result;
                *result = fresh;
            }
        }
    }
}

/// Returns whether a command has just begun, so that the rest of its line may undo what its start
/// has achieved. One that runs for longer, such as a watch, must not hold the checks up.
fn is_mid_command(cluster: &Cluster) -> bool {
    let busy = cluster.terminal().shells().filter(|shell| shell.is_busy());
    busy.filter_map(|shell| shell.last_command())
        .any(|it| cluster.now() < it.started + COMMAND_GRACE && !is_reading(&it.typed))
}

impl Player {
    /// Returns the speed of a step that plays. It rises with the time that has passed, so that a
    /// short step can be followed and five minutes take a few seconds. A task has a speed of
    /// its own only while it is fast-forwarded.
    pub fn speed(&self, now: Time) -> Option<Speed> {
        if self.fast_forward.contains(&now) && self.phase() == Phase::Working {
            return Some(FAST_FORWARD_SPEED);
        }
        let elapsed = now.since(self.playback.as_ref()?.started);
        Some(Speed { thousandths: 1000 + elapsed.as_millis().min(600_000) as u32 })
    }

    /// Returns the time at which the present step began, unless the learner does that step.
    pub fn watched_since(&self) -> Option<Time> {
        let record = self.records.get(self.current).filter(|_| self.step().task.is_none())?;
        Some(record.start.moment.time)
    }

    /// Returns whether a step's own actions are being played.
    pub fn is_playing(&self) -> bool {
        self.playback.is_some()
    }

    /// Returns whether a step plays at a pace that the learner can follow.
    pub fn is_paced(&self) -> bool {
        self.playback.as_ref().is_some_and(|playback| playback.is_paced)
    }

    /// Plays one slice of the step that is playing.
    pub fn play_slice(&mut self, session: &mut Session) {
        self.continue_playback(session, if self.is_paced() { SLICE.0 } else { SLICE.1 });
    }

    /// Plays the rest of the step that is playing at once. A step of hours would freeze the page,
    /// so it ends where it is after `FINISH_SLICES`.
    pub fn finish_playback(&mut self, session: &mut Session) {
        for slice in 0.. {
            let Some(playback) = &mut self.playback else { return };
            playback.is_cut_short = slice >= FINISH_SLICES;
            self.continue_playback(session, SLICE.1);
        }
    }

    /// Lets the step that is playing run as fast as it can. Returns whether there is one.
    pub fn skip_playback(&mut self) -> bool {
        let Some(playback) = &mut self.playback else { return false };
        playback.is_paced = false;
        self.effects.push(Effect::Play);
        true
    }

    fn continue_playback(&mut self, session: &mut Session, events_max: u64) {
        let has_ended = self.play(session, events_max);
        let Some(playback) = self.playback.take_if(|_| has_ended) else { return };
        let record = self.record_mut();
        record.answer = playback.runner.answer().map(str::to_owned);
        // Later steps continue from the first end, so showing a solution again must keep it.
        record.end.get_or_insert(Position::of(session));
        record.is_over = true;
        let at = Position::of(session);
        let results = playback.runner.final_results().iter().cloned();
        record.decisions.extend(results.map(|found| Decision { at, found }));
        self.effects.push(Effect::Pause);
        let files = [playback.edited, self.written_files(session)].concat();
        self.open_files(session, &files);
        if !playback.is_watched {
            self.enter_step(session);
        }
    }

    /// Reads the present control, and evaluates the present task for one slice. Returns whether
    /// that work goes on.
    pub fn evaluate_task(&mut self, session: &Session, is_playing: bool) -> bool {
        if let Some(control) = &self.controls[self.current] {
            let value = control.value(session.cluster());
            self.is_changed |= value != self.control_value;
            self.control_value = value;
        }
        if self.is_exam {
            return false;
        }
        self.note_outdated(session);
        if self.monitor_task(session) {
            return true;
        }
        // A solved task keeps the results that solved it.
        let is_open = self.phase() == Phase::Working || self.results.contains(&None);
        self.playback.is_none() && is_open && self.evaluate(session, is_playing)
    }
}

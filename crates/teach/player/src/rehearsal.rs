//! Plays a lesson without a page, to show what a learner would be told after an attempt.

use orrery_cluster::Session;
use orrery_scenario::{Script, ScriptRunner, Step};
use orrery_sim::Duration;
use orrery_view::player::{Phase, PlayerAction, PlayerStep};

use super::{Origin, Player};

/// The time for which an attempt takes effect before its checks are read.
const SETTLE: Duration = Duration::from_secs(15);
/// The time between two samples of the checks that one moment decides.
const SAMPLE: Duration = Duration::from_millis(100);

/// A lesson at the start of one of its tasks.
pub struct Rehearsal {
    player: Player,
    session: Session,
}

impl Rehearsal {
    /// Plays a lesson up to the step with this index; `None` unless that is a task or an action.
    pub fn new(origin: Origin, script: &Script, step: usize) -> Option<Self> {
        script.beats.get(step)?.task.as_ref()?;
        let mut runner = ScriptRunner::new(script);
        for setup in &script.steps[..Player::setup_length(script)?] {
            runner.play(setup);
        }
        let mut session = runner.into_session();
        let mut player = Player::new(origin, script.clone());
        player.start(&mut session);
        while player.current < step {
            let action = match player.phase() {
                Phase::Predicting => PlayerAction::Predict(String::new()),
                Phase::Working => PlayerAction::ShowSolution,
                Phase::Playing | Phase::Done => PlayerAction::Next,
            };
            player.act(&mut session, action);
            player.finish_playback(&mut session);
        }
        Some(Self { player, session })
    }

    /// Plays a learner's actions from the start of the task. Returns their output, and the step as
    /// the learner then sees it.
    pub fn attempt(&mut self, actions: &[Step]) -> (String, PlayerStep) {
        let Self { player, session } = self;
        player.act(session, PlayerAction::Reset);
        player.monitor_task(session);
        let mut runner = ScriptRunner::resume(&player.script, session.clone(), Vec::new());
        let mut output = String::new();
        for action in actions {
            output.extend(runner.play(action).output.map(|it| it.trim_end().to_owned() + "\n"));
            while player.monitor_task(runner.session()) {}
        }
        *session = runner.into_session();
        let end = session.cluster().now() + SETTLE;
        while session.cluster().now() < end {
            session.play(session.cluster().now() + SAMPLE, u64::MAX);
            while player.monitor_task(session) {}
        }
        while player.evaluate_task(session, false) {}
        (output, player.step_view())
    }
}

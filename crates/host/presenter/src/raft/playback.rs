//! Play in the Raft view, which takes one captioned step after another at reading speed.
//!
//! Invariant: it stops at the same positions as the Next button.

use orrery_cluster::Cluster;
use orrery_i18n::{Lang, story};
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_view::story::{ActivityEvent, WriteStage, plain};

use crate::work::Work;

/// The time in which a reader finds the sentence, and the time for each of its words.
const GLANCE: Duration = Duration::from_millis(600);
const WORD: Duration = Duration::from_millis(220);
/// The further time for which playback rests on a won election, or on a commit.
const REST: Duration = Duration::from_millis(2500);
/// How long the caption of a command is shown.
const COMMAND_DURATION: Duration = Duration::from_millis(1600);

#[derive(Default)]
pub(crate) struct StepPlayback {
    /// How much longer the present step is shown; `None` unless playing.
    remaining: Option<Duration>,
    /// The position from which the present step began.
    from: Option<u64>,
    /// How long the present caption stays when playback starts.
    delay: Duration,
    /// Whether `remaining` has been fitted to the present step's sentence.
    is_fitted: bool,
    /// The leader's term and commit index before the present step.
    leader: Option<(u64, u64)>,
}

/// What playback asks for next.
pub(crate) enum Due {
    Wait,
    Step,
    /// The last step found nothing, so playback has ended.
    End,
}

impl StepPlayback {
    pub(crate) const fn is_playing(&self) -> bool {
        self.remaining.is_some()
    }

    /// Stops when the user pauses or moves, and gives a command's caption its full time.
    pub(crate) fn follow(&mut self, intent: &Intent) {
        match intent {
            Intent::Pause
            | Intent::Step { .. }
            | Intent::Beat { .. }
            | Intent::Seek(_)
            | Intent::Branch(_) => *self = Self::default(),
            _ if intent.is_command() => {
                let remaining = self.remaining.and(Some(COMMAND_DURATION));
                *self = Self { remaining, delay: COMMAND_DURATION, ..Self::default() };
            }
            _ => {}
        }
    }

    /// Takes over from playing in real time if `applies`, and otherwise hands back to it.
    pub(crate) fn take_over(&mut self, applies: bool, work: &mut Work) {
        if applies && *work == Work::Play {
            *work = Work::Idle;
            self.remaining.get_or_insert(self.delay);
        } else if !applies && self.is_playing() && matches!(work, Work::Idle | Work::Play) {
            *work = Work::Play;
            *self = Self::default();
        }
    }

    /// Returns whether a step has been taken whose sentence [`Self::fit`] has yet to get.
    pub(crate) const fn needs_sentence(&self) -> bool {
        self.from.is_some() && !self.is_fitted
    }

    /// Gives the present step the time that its sentence takes to read.
    pub(crate) fn fit(&mut self, event: Option<&ActivityEvent>, cluster: &Cluster) {
        let words =
            event.map_or(0, |it| plain(&story::event(it, Lang::En)).split_whitespace().count());
        let leader = leader_state(cluster);
        let has_won = leader.map(|it| it.0) > self.leader.map(|it| it.0);
        // A cluster's own entries are committed several times a second.
        let is_users = matches!(event, Some(ActivityEvent::Explained(Some(WriteStage::Commit), _)));
        let rest = if has_won || is_users && leader > self.leader { REST } else { Duration::ZERO };
        self.remaining = self.remaining.and(Some(GLANCE + WORD * words as u32 + rest));
        self.is_fitted = true;
    }

    /// Spends up to `budget` on the cluster's last step. Returns what is due, and the time spent.
    pub(crate) fn advance(
        &mut self,
        budget: Duration,
        cluster: &Cluster,
    ) -> Option<(Due, Duration)> {
        let remaining = self.remaining?;
        let position = cluster.moment().position;
        if self.from == Some(position) {
            *self = Self::default();
            return Some((Due::End, Duration::ZERO));
        }
        if remaining > budget {
            self.remaining = Some(remaining - budget);
            return Some((Due::Wait, budget));
        }
        self.from = Some(position);
        self.is_fitted = false;
        self.leader = leader_state(cluster);
        Some((Due::Step, remaining))
    }
}

fn leader_state(cluster: &Cluster) -> Option<(u64, u64)> {
    super::leader(cluster).map(|it| (it.node().term(), it.node().commit_index()))
}

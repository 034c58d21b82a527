//! Play in the Raft view, which takes one captioned step after another at reading speed.
//!
//! Invariant: it stops at the same positions as the Next button.

use orrery_cluster::Cluster;
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;

use crate::work::Work;

/// How long a step is shown at normal speed.
const STEP_DURATION: Duration = Duration::from_millis(1200);
/// How long the step is shown in which a member wins an election.
const WIN_DURATION: Duration = Duration::from_millis(4800);

#[derive(Default)]
pub(crate) struct StepPlayback {
    /// How much longer the present step is shown; `None` unless playing.
    remaining: Option<Duration>,
    /// The position from which the present step began.
    from: Option<u64>,
    /// How long the present caption stays when playback starts.
    delay: Duration,
    /// The leader's term in the last frame.
    leader_term: Option<u64>,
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
                let remaining = self.remaining.and(Some(STEP_DURATION));
                *self = Self { remaining, delay: STEP_DURATION, ..Self::default() };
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

    /// Spends up to `budget` on the cluster's last step. Returns what is due, and the time spent.
    pub(crate) fn advance(
        &mut self,
        budget: Duration,
        cluster: &Cluster,
    ) -> Option<(Due, Duration)> {
        let mut remaining = self.remaining?;
        let position = cluster.moment().position;
        let leader_term = super::leader(cluster).map(|it| it.node().term());
        if self.from.is_some() && leader_term > self.leader_term {
            remaining = WIN_DURATION;
        }
        self.leader_term = leader_term;
        if self.from == Some(position) {
            *self = Self::default();
            return Some((Due::End, Duration::ZERO));
        }
        if remaining > budget {
            self.remaining = Some(remaining - budget);
            return Some((Due::Wait, budget));
        }
        self.remaining = Some(STEP_DURATION);
        self.from = Some(position);
        Some((Due::Step, remaining))
    }
}

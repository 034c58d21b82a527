//! Advancing a session to a target: handles events, replays logged commands and takes checkpoints.

use super::branch::checkpoints_max;
use super::{IssuedCommand, RECORD_BYTES_MAX, REPLAY_BATCH, Session, Target, stored};
use crate::AnySink;
use orrery_sim::Time;

impl Session {
    /// Handles at most `events_max` events on the way to `target`. Returns their number, and
    /// whether the target was reached.
    pub(super) fn handle_events(&mut self, target: Target, events_max: u64) -> (u64, bool) {
        let mut handled = 0;
        let mut replayed = 0;
        loop {
            if self.replay_next_command(target) {
                replayed += 1;
                if replayed >= events_max.max(REPLAY_BATCH) {
                    return (handled, false);
                }
                continue;
            }
            // An exact target is reached by its time, even if its event count is too low.
            let is_early = target.applied.is_some() && self.has_event_before(target.moment.time);
            if self.cluster.moment().position >= target.moment.position && !is_early {
                self.arrive(target);
                return (handled, true);
            }
            if handled == events_max {
                return (handled, false);
            }
            let branch = &mut self.branches[self.active];
            // Events run in a batch up to the target or the next checkpoint. A logged command may
            // be due after any of them.
            let is_replaying = self.applied < branch.commands.len();
            let stop = if is_replaying { 0 } else { target.moment.position };
            let stop = stop.min(branch.next_checkpoint(&self.cluster));
            let batch =
                stop.saturating_sub(self.cluster.sim.position).clamp(1, events_max - handled);
            let sink = &mut AnySink::Timeline(&mut branch.timeline);
            let stepped = self.cluster.step_until(target.moment.time, batch, sink);
            if stepped == 0 {
                self.cluster.sim.advance_clock(target.moment.time);
                self.arrive(target);
                return (handled, true);
            }
            branch.advance_head(self.cluster.moment());
            if branch.checkpoint(&self.cluster, self.applied) {
                let hosts = self.cluster.topology().hosts().count();
                self.evict_branches(RECORD_BYTES_MAX, checkpoints_max(hosts));
            }
            handled += stepped;
        }
    }

    /// Finishes advancing once all events before `target` are handled.
    fn arrive(&mut self, target: Target) {
        if target.applied.is_some() {
            self.advance_clock(target.moment.time);
        }
        let here = self.cluster.moment();
        let head_target = self.head_target();
        let branch = &mut self.branches[self.active];
        if target.moment == head_target.moment && target.applied == head_target.applied {
            // A loaded head may have been inexact.
            branch.head = here;
        } else {
            branch.advance_head(here);
        }
    }

    fn has_event_before(&self, time: Time) -> bool {
        self.cluster.next_event().is_some_and(|next| next < time)
    }

    /// Advances the clock to `time` or to the next event, whichever comes first.
    fn advance_clock(&mut self, time: Time) {
        self.cluster
            .sim
            .advance_clock(self.cluster.next_event().map_or(time, |next| next.min(time)));
    }

    /// Replays the next command if it is due here and before `target`. Returns whether it did.
    fn replay_next_command(&mut self, target: Target) -> bool {
        let here = self.cluster.moment();
        let Some(IssuedCommand { at, .. }) = self.commands().get(self.applied) else {
            return false;
        };
        let (at, is_wanted) = match target.applied {
            Some(applied) => (*at, self.applied < applied),
            None => (*at, here.position < target.moment.position),
        };
        let happens_later = || self.cluster.next_event().is_none_or(|next| next > at.time);
        let is_due =
            || here.position >= at.position && !self.has_event_before(at.time) || happens_later();
        if !is_wanted || at.time > target.moment.time || !is_due() {
            return false;
        }
        self.advance_clock(at.time);
        let branch = &mut self.branches[self.active];
        let applied = &mut branch.commands[self.applied];
        applied.at = self.cluster.moment();
        applied.context = stored(self.cluster.context_of(&applied.command));
        self.applied += 1;
        self.cluster.execute(&applied.command.clone(), &mut branch.timeline);
        true
    }
}

//! Membership changes: switching configuration by applying a change or restoring a snapshot.
//!
//! Models etcd-io/raft `raft.go` applyConfChange, switchToConfig, handleSnapshot, restore.
//! Invariant: a configuration takes effect when it is applied, and a snapshot replaces the log only
//! if the log lacks its last entry.

use std::sync::Arc;

use super::confchange::{ChangeError, Changer, ConfChangeV2, ConfState, restore};
use super::entry::EntryData;
use super::log_line::Store;
use super::machine::{Raft, Role};
use super::message::{Message, NONE};
use super::storage::Snapshot;
use super::tracker::{Config, ProgressMap, Tracker};

impl<D: EntryData> Raft<D> {
    /// Applies `change` and returns the resulting configuration.
    ///
    /// Does nothing while a snapshot is pending, because the snapshot's newer configuration is
    /// already active. etcd would revert it.
    pub(crate) fn apply_conf_change(
        &mut self,
        change: &ConfChangeV2<D>,
    ) -> Result<ConfState, ChangeError> {
        if self.log.unstable.snapshot().is_some() {
            return Ok(self.tracker.config.conf_state());
        }
        let changer = Changer {
            config: Config::clone(&self.tracker.config),
            progress: self.tracker.progress.clone(),
            limits: self.tracker.limits,
            last_index: self.log.last_index(),
        };
        let (config, progress) = if change.leaves_joint() {
            changer.leave_joint()?
        } else if let Some(auto_leave) = change.enters_joint() {
            changer.enter_joint(auto_leave, &change.changes)?
        } else {
            changer.simple(&change.changes)?
        };
        Ok(self.switch_to_config(config, progress))
    }

    /// Activates a configuration. A leader then commits what the new quorum allows and sends new
    /// members their missing entries.
    pub(crate) fn switch_to_config(&mut self, config: Config, progress: ProgressMap) -> ConfState {
        self.tracker.switch_to(self.config.id, config, progress);
        let config = Arc::clone(&self.tracker.config);
        self.logger.log(Store::SwitchedConfig { config: Arc::clone(&config) });
        let conf_state = config.conf_state();
        if self.role != Role::Leader {
            return conf_state;
        }
        let self_progress = self.tracker.progress.get(&self.config.id);
        if self_progress.is_none_or(|self_progress| self_progress.is_learner) {
            if self.config.step_down_on_removal {
                self.become_follower(self.term, NONE);
            }
            return conf_state;
        }
        if conf_state.voters.is_empty() {
            return conf_state;
        }
        if self.maybe_commit() {
            self.broadcast_append();
        } else {
            self.broadcast_missing();
        }
        if !config.voters.contains(self.lead_transferee) {
            self.lead_transferee = NONE;
        }
        conf_state
    }

    /// Handles a leader's snapshot and responds with the index to continue from.
    pub(crate) fn on_snapshot(&mut self, message: &Message<D>) {
        let Some(snapshot) = &message.snapshot else {
            return self.acknowledge(message.from, self.log.committed);
        };
        let restored = self.restore(snapshot);
        self.logger.log(Store::Snapshot {
            restored,
            commit: self.log.committed,
            snapshot: snapshot.last,
        });
        let index = match restored {
            true => self.log.last_index(),
            false => self.log.committed,
        };
        self.acknowledge(message.from, index);
    }

    /// Replaces the log and configuration with `snapshot`, and returns whether it did. Stale
    /// snapshots and those already covered by the log are not restored.
    fn restore(&mut self, snapshot: &Arc<Snapshot<D>>) -> bool {
        if snapshot.last.index <= self.log.committed {
            return false;
        }
        if self.role != Role::Follower {
            self.logger.log(Store::SnapshotAsLeader);
            self.become_follower(self.term + 1, NONE);
            return false;
        }
        if !snapshot.conf_state.contains(self.config.id) {
            self.logger
                .log(Store::NotInConfState { conf_state: Box::new(snapshot.conf_state.clone()) });
            return false;
        }
        if self.log.matches(snapshot.last) {
            self.logger.log(Store::FastForwarded {
                commit: self.log.committed,
                last: self.log.last_id(),
                snapshot: snapshot.last,
            });
            self.log.committed = snapshot.last.index;
            return false;
        }
        self.log.restore(Arc::clone(snapshot), &mut self.logger);
        let last = self.log.last_id();
        self.tracker = Tracker::new(self.tracker.limits);
        let restored = restore(&snapshot.conf_state, self.tracker.limits, last.index);
        let (config, progress) = restored.expect("a snapshot's configuration is valid");
        self.switch_to_config(config, progress);
        self.logger.log(Store::Restored {
            commit: self.log.committed,
            last,
            snapshot: snapshot.last,
        });
        true
    }
}

//! Fault injection for a member: SIGSTOP, a slow or full disk, corruption and early timers.
//!
//! These faults are not part of etcd. Invariant: no fault makes a member violate its guarantees,
//! except disk corruption, which hash checks exist to detect, and a user's wrong answer.

use std::collections::VecDeque;
use std::sync::Arc;

use super::{Input, Member, Out, Timer};
use crate::mvcc::StoredValue;
use crate::tuning::Tuning;
use orrery_sim::{Duration, Time};

/// Maximum number of inputs queued for a paused process, standing in for its socket buffers.
const BACKLOG_MAX: usize = 4096;

/// A fault injected into a member.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fault {
    /// Suspends the process (SIGSTOP).
    Pause,
    /// Resumes the process (SIGCONT).
    Resume,
    /// Fires the election timer.
    TimeOut,
    /// Adds this latency to every fsync.
    SlowDisk(Duration),
    /// Marks the disk as full or not full.
    FullDisk(bool),
    /// Corrupts one stored value.
    CorruptData,
    /// Switches to new flags.
    Tune(Tuning),
    /// Schedules the next tick for this time and restarts the election timer with this many ticks.
    Timers(Time, u64),
    /// Sets whether a user answers the member's vote requests and entries.
    Manual(bool),
    /// Grants or refuses the oldest of those.
    Answer(bool),
}

/// The faults currently affecting a member's disk.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct DiskFaults {
    pub extra_fsync_latency: Duration,
    pub is_full: bool,
}

impl<V: StoredValue> Member<V> {
    pub(super) fn on_fault(&mut self, fault: Fault, out: &mut Out<V>) {
        match fault {
            Fault::Pause => self.backlog = Some(VecDeque::new()),
            Fault::Resume => {}
            // Raft itself logs why a leader or an ineligible member does not campaign.
            Fault::TimeOut => _ = self.node.campaign(),
            Fault::SlowDisk(latency) => self.disk_faults.extra_fsync_latency = latency,
            Fault::FullDisk(is_full) => self.disk_faults.is_full = is_full,
            Fault::CorruptData => {
                if self.state.store.corrupt() {
                    // Healthy members must not reuse results memoized from the corrupted state.
                    self.state.corruption_nonce = self.rng.next_u64() | 1 << 63;
                }
            }
            Fault::Tune(tuning) => {
                self.settings = Arc::new((*self.settings).clone().tuned(&tuning));
                self.node.tune(&self.settings.raft_config(self.node.id()));
                self.tick_at(out.now() + self.settings.heartbeat, out);
            }
            Fault::Timers(at, ticks) => {
                self.node.restart_election_timer(ticks);
                self.tick_at(at, out);
            }
            Fault::Manual(is_manual) => self.set_manual(is_manual),
            Fault::Answer(is_granted) => self.answer_oldest(is_granted),
        }
    }
}

/// Queues an input for a paused process. Ticks are coalesced, network input beyond `BACKLOG_MAX` is
/// dropped, and a second pause is ignored.
pub(super) fn defer<V: StoredValue>(backlog: &mut VecDeque<Input<V>>, input: Input<V>) {
    let is_tick = |input: &Input<V>| matches!(input, Input::Timer(Timer::Tick));
    let is_local = matches!(input, Input::Timer(_) | Input::Fault(_) | Input::Terminate);
    let is_redundant = is_tick(&input) && backlog.iter().any(is_tick);
    let is_redundant = is_redundant || matches!(input, Input::Fault(Fault::Pause));
    if !is_redundant && (is_local || backlog.len() < BACKLOG_MAX) {
        backlog.push_back(input);
    }
}

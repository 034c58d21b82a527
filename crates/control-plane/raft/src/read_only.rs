//! ReadIndex: linearizable reads that wait for a quorum to confirm leadership.
//!
//! Models etcd-io/raft v3.7 `read_only.go`. Invariant: reads are numbered in arrival order, and
//! confirming one read confirms all earlier ones.

use std::collections::{BTreeMap, VecDeque};

use super::message::Context;
use super::quorum::JointConfig;

/// The way a leader confirms its leadership before serving a read.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ReadOnlyOption {
    /// A round of heartbeats acknowledged by a quorum.
    #[default]
    Safe,
    /// The leader lease: no other leader can be elected while a quorum is active. Safe only if
    /// clock drift is bounded.
    LeaseBased,
}

/// The response to a read request. The read may be served once the log is applied up to `index`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ReadState {
    pub index: u64,
    /// The application's request ID.
    pub request: u64,
}

/// A read request waiting for confirmation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PendingRead {
    /// The requesting node. Local requests have 0 or the leader's own ID.
    pub from: u64,
    /// The application's request ID.
    pub request: u64,
    /// The commit index when the request arrived.
    pub index: u64,
}

/// The read requests of one leader in one term.
#[derive(Clone, Debug)]
pub(super) struct ReadOnly {
    pub option: ReadOnlyOption,
    /// The highest read position acknowledged by each node.
    acks: BTreeMap<u64, u64>,
    unconfirmed: VecDeque<PendingRead>,
    /// The number of reads confirmed and removed from `unconfirmed`.
    confirmed: u64,
}

impl ReadOnly {
    pub(crate) const fn new(option: ReadOnlyOption) -> Self {
        Self { option, acks: BTreeMap::new(), unconfirmed: VecDeque::new(), confirmed: 0 }
    }

    pub(crate) fn add(&mut self, read: PendingRead) {
        self.unconfirmed.push_back(read);
    }

    /// Records that `from` has acknowledged all reads up to the position in `context`.
    pub(crate) fn receive_ack(&mut self, from: u64, context: Context) {
        if let Context::Read(position) = context {
            let ack = self.acks.entry(from).or_default();
            *ack = position.max(*ack);
        }
    }

    /// Removes and returns the reads that a quorum has confirmed.
    pub(crate) fn advance(&mut self, voters: &JointConfig) -> Vec<PendingRead> {
        let position = voters.committed_index(|id| self.acks.get(&id).copied());
        let count = position.saturating_sub(self.confirmed);
        let count = count.min(self.unconfirmed.len() as u64);
        self.confirmed += count;
        self.unconfirmed.drain(..count as usize).collect()
    }

    /// Returns the heartbeat context that confirms all waiting reads.
    pub(crate) fn heartbeat_context(&self) -> Context {
        match self.unconfirmed.len() as u64 {
            0 => Context::None,
            waiting => Context::Read(self.confirmed + waiting),
        }
    }

    /// Iterates over the unconfirmed reads.
    pub(crate) fn waiting(&self) -> impl Iterator<Item = &PendingRead> {
        self.unconfirmed.iter()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quorum_ack_confirms_all_earlier_reads() {
        let voters =
            JointConfig { incoming: [1, 2, 3].into_iter().collect(), ..JointConfig::default() };
        let mut reads = ReadOnly::new(ReadOnlyOption::Safe);
        assert_eq!(reads.heartbeat_context(), Context::None);
        let mut check = |add: &[u64], acks: &[(u64, u64)], confirmed: &[u64], expected_context| {
            for &request in add {
                reads.add(PendingRead { from: 0, request, index: 7 });
            }
            for &(from, position) in acks {
                reads.receive_ack(from, Context::Read(position));
            }
            reads.receive_ack(3, Context::None);
            let found = reads.advance(&voters);
            let found: Vec<u64> = found.iter().map(|read| read.request).collect();
            assert_eq!(found, confirmed);
            assert_eq!(reads.heartbeat_context(), expected_context);
        };
        check(&[10], &[(1, 1)], &[], Context::Read(1));
        check(&[11, 12], &[(1, 3), (2, 1)], &[10], Context::Read(3));
        check(&[13], &[(3, 3)], &[11, 12], Context::Read(4));
        check(&[], &[(2, 3), (3, 2)], &[], Context::Read(4));
        check(&[], &[(2, 4), (1, 4)], &[13], Context::None);
        check(&[14], &[(1, 5)], &[], Context::Read(5));
    }
}

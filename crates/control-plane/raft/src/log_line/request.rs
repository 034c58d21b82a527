//! Log messages about requests: proposals, configuration changes, leadership transfers and reads.
//!
//! Models the log calls of etcd-io/raft `raft.go` stepLeader, stepCandidate, stepFollower.

use std::fmt;
use std::sync::Arc;

use super::Level;
use crate::confchange::{ConfChangeSingle, ConfChangeTransition};
use crate::entry::{EntryData, Payload};
use crate::machine::{Role, StepError};
use crate::tracker::Config;

/// A log message about a request from the application or another node. `term` is the logging node's
/// term.
#[derive(Clone, Debug)]
pub enum Request {
    /// A proposal was dropped because there is no leader.
    NoLeaderForProposal {
        term: u64,
    },
    /// A proposal was dropped because forwarding is disabled.
    NotForwarding {
        leader: u64,
        term: u64,
    },
    /// A proposal was dropped because a leadership transfer is in progress.
    TransferInProgress {
        term: u64,
        to: u64,
    },
    /// A proposal was dropped because it would exceed the uncommitted size limit.
    TooMuchUncommitted,
    /// An invalid configuration change was ignored.
    ConfChangeIgnored(Box<ChangeRefusal>),
    /// The leader tried to leave a joint configuration automatically.
    LeavingJoint {
        /// The joint configuration.
        config: Arc<Config>,
        /// The error, if the proposal was dropped.
        refused: Option<StepError>,
    },
    /// A leadership transfer was dropped because there is no leader.
    NoLeaderForTransfer {
        term: u64,
    },
    /// A transfer to a learner was ignored.
    TransferToLearner,
    /// A transfer was ignored because one to the same node is in progress.
    TransferRepeated {
        term: u64,
        to: u64,
    },
    /// A transfer was aborted in favor of a new one.
    TransferAborted {
        term: u64,
        /// The target of the aborted transfer.
        to: u64,
    },
    /// A transfer to the leader itself was ignored.
    TransferToSelf,
    TransferStarted {
        term: u64,
        to: u64,
    },
    /// The leader sent `MsgTimeoutNow` immediately, because the transferee was up to date.
    TimeoutNowAtOnce {
        to: u64,
    },
    /// The leader sent `MsgTimeoutNow` after the transferee caught up.
    TimeoutNowCaughtUp {
        to: u64,
    },
    /// The node received `MsgTimeoutNow` and starts an election.
    TimeoutNow {
        term: u64,
        from: u64,
    },
    /// The node ignored `MsgTimeoutNow` because it is already campaigning.
    TimeoutNowIgnored {
        term: u64,
        role: Role,
        from: u64,
    },
    /// The node forgot its leader on `MsgForgetLeader`.
    ForgettingLeader {
        leader: u64,
        term: u64,
    },
    /// The node ignored `MsgForgetLeader` because reads are lease-based.
    NotForgettingLeader,
    /// A read request was dropped because there is no leader.
    NoLeaderForRead {
        term: u64,
    },
    /// A `MsgReadIndexResp` had no request ID.
    InvalidReadResponse {
        from: u64,
    },
}

/// A rejected configuration change.
#[derive(Clone, Debug)]
pub struct ChangeRefusal {
    pub change: ChangeText,
    /// The active configuration.
    pub config: Arc<Config>,
    pub reason: ChangeRefusalReason,
}

/// The reason a configuration change was rejected.
#[derive(Clone, Debug)]
pub enum ChangeRefusalReason {
    /// An earlier change may still be unapplied.
    Pending {
        /// An upper bound on the earlier change's index.
        index: u64,
        /// The applied index.
        applied: u64,
    },
    /// The configuration is joint, and the change does not leave it.
    IsJoint,
    /// The change leaves a joint configuration, but the current one is not joint.
    NotJoint,
}

/// A printable configuration change, without its application context.
#[derive(Clone, Debug)]
pub struct ChangeText {
    /// The transition, or `None` for V1 changes and the empty auto-leave change.
    transition: Option<ConfChangeTransition>,
    changes: Vec<ConfChangeSingle>,
    /// The application's ID for the change. Only V1 changes have one.
    id: u64,
}

impl ChangeText {
    /// Extracts the configuration change from `payload`.
    pub(crate) fn of<D: EntryData>(payload: &Payload<D>) -> Self {
        let (transition, changes, id) = match payload {
            Payload::ConfChange(change) => (None, vec![change.change], change.id),
            Payload::ConfChangeV2(Some(change)) => {
                (Some(change.transition), change.changes.clone(), 0)
            }
            _ => (None, Vec::new(), 0),
        };
        Self { transition, changes, id }
    }
}

impl Request {
    pub(super) const fn level(&self) -> Level {
        match self {
            Self::TooMuchUncommitted => Level::Warn,
            Self::TransferInProgress { .. }
            | Self::LeavingJoint { refused: Some(_), .. }
            | Self::TransferToLearner
            | Self::TransferToSelf
            | Self::TimeoutNowIgnored { .. } => Level::Debug,
            Self::NotForgettingLeader | Self::InvalidReadResponse { .. } => Level::Error,
            _ => Level::Info,
        }
    }

    pub(super) fn write(&self, node: u64, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoLeaderForProposal { term } => {
                write!(f, "{node:x} no leader at term {term}; dropping proposal")
            }
            Self::NotForwarding { leader, term } => write!(
                f,
                "{node:x} not forwarding to leader {leader:x} at term {term}; dropping proposal"
            ),
            Self::TooMuchUncommitted => write!(
                f,
                "{node:x} appending new entries to log would exceed uncommitted entry size limit; \
                 dropping proposal"
            ),
            Self::ConfChangeIgnored(refusal) => write!(
                f,
                "{node:x} ignoring conf change {} at config {}: {}",
                refusal.change, refusal.config, refusal.reason
            ),
            Self::LeavingJoint { config, refused: None } => {
                write!(f, "initiating automatic transition out of joint configuration {config}")
            }
            Self::LeavingJoint { config, refused: Some(error) } => write!(
                f,
                "not initiating automatic transition out of joint configuration {config}: {error}"
            ),
            Self::ForgettingLeader { leader, term } => {
                write!(f, "{node:x} forgetting leader {leader:x} at term {term}")
            }
            Self::NotForgettingLeader => {
                f.write_str("ignoring MsgForgetLeader due to ReadOnlyLeaseBased")
            }
            Self::NoLeaderForRead { term } => {
                write!(f, "{node:x} no leader at term {term}; dropping index reading msg")
            }
            Self::InvalidReadResponse { from } => write!(
                f,
                "{node:x} invalid format of MsgReadIndexResp from {from:x}, entries count: 0"
            ),
            _ => self.write_transfer(node, f),
        }
    }

    fn write_transfer(&self, node: u64, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{node:x} ")?;
        match self {
            Self::TransferInProgress { term, to } => write!(
                f,
                "[term {term}] transfer leadership to {to:x} is in progress; dropping proposal"
            ),
            Self::NoLeaderForTransfer { term } => {
                write!(f, "no leader at term {term}; dropping leader transfer msg")
            }
            Self::TransferToLearner => f.write_str("is learner. Ignored transferring leadership"),
            Self::TransferRepeated { term, to } => write!(
                f,
                "[term {term}] transfer leadership to {to:x} is in progress, ignores request to \
                 same node {to:x}"
            ),
            Self::TransferAborted { term, to } => {
                write!(f, "[term {term}] abort previous transferring leadership to {to:x}")
            }
            Self::TransferToSelf => {
                f.write_str("is already leader. Ignored transferring leadership to self")
            }
            Self::TransferStarted { term, to } => {
                write!(f, "[term {term}] starts to transfer leadership to {to:x}")
            }
            Self::TimeoutNowAtOnce { to } => write!(
                f,
                "sends MsgTimeoutNow to {to:x} immediately as {to:x} already has up-to-date log"
            ),
            Self::TimeoutNowCaughtUp { to } => {
                write!(f, "sent MsgTimeoutNow to {to:x} after received MsgAppResp")
            }
            Self::TimeoutNow { term, from } => write!(
                f,
                "[term {term}] received MsgTimeoutNow from {from:x} and starts an election to get \
                 leadership."
            ),
            Self::TimeoutNowIgnored { term, role, from } => {
                write!(f, "[term {term} state {role}] ignored MsgTimeoutNow from {from:x}")
            }
            _ => unreachable!("other variants are formatted by the caller"),
        }
    }
}

impl fmt::Display for ChangeRefusalReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Pending { index, applied } => {
                write!(f, "possible unapplied conf change at index {index} (applied to {applied})")
            }
            Self::IsJoint => f.write_str("must transition out of joint config first"),
            Self::NotJoint => f.write_str("not in joint state; refusing empty conf change"),
        }
    }
}

/// Formats the change as Go prints the protobuf message.
impl fmt::Display for ChangeText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let single =
            |change: &ConfChangeSingle| format!("type:{} node_id:{}", change.kind, change.node_id);
        let Some(transition) = self.transition else {
            let mut fields: Vec<String> = self.changes.iter().map(single).collect();
            if self.id != 0 {
                fields.push(format!("id:{}", self.id));
            }
            return f.write_str(&fields.join(" "));
        };
        write!(f, "transition:{transition}")?;
        for change in &self.changes {
            write!(f, " changes:{{{}}}", single(change))?;
        }
        Ok(())
    }
}

//! Configuration changes: `ConfChange`, `ConfChangeV2` and the resulting `ConfState`.
//!
//! Models raftpb `ConfChange`, `ConfChangeV2` and `ConfState`; the submodules model etcd-io/raft
//! `confchange/`. Invariant: a change takes effect when it is applied, not when it is appended, and
//! at most one is pending.

mod changer;
mod restore;

use std::fmt;
use std::str::FromStr;

use super::entry::{EntryData, bytes_len, uint_len};
use orrery_sim::{Fingerprint, SharedSort};

pub use changer::ChangeError;
pub(crate) use changer::Changer;
pub(super) use restore::restore;

/// The operation applied to a member.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ConfChangeType {
    /// Adds a voter, or promotes a learner.
    AddNode,
    RemoveNode,
    /// Carries an update for the application. Raft ignores it.
    UpdateNode,
    /// Makes the node a learner, which receives the log but does not vote.
    AddLearnerNode,
}

/// An operation on one member.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ConfChangeSingle {
    pub kind: ConfChangeType,
    /// The target node. The application sets it to 0 to cancel the change.
    pub node_id: u64,
}

/// A single-member change in the V1 format.
#[derive(Clone, Debug)]
pub struct ConfChange<D> {
    pub change: ConfChangeSingle,
    /// Opaque application data.
    pub context: Option<D>,
    /// An ID by which the application recognizes the change.
    pub id: u64,
}

/// The way a change uses joint consensus.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ConfChangeTransition {
    /// Uses joint consensus only for more than one operation, and leaves it automatically.
    #[default]
    Auto,
    /// Always uses joint consensus, and leaves it automatically.
    JointImplicit,
    /// Always uses joint consensus, and leaves it when the application proposes an empty change.
    JointExplicit,
}

/// A change of any number of members. An empty change leaves a joint configuration.
#[derive(Clone, Debug)]
pub struct ConfChangeV2<D> {
    pub transition: ConfChangeTransition,
    /// The operations, applied in order.
    pub changes: Vec<ConfChangeSingle>,
    /// Opaque application data.
    pub context: Option<D>,
}

/// A configuration in the form stored in snapshots. All lists are sorted.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ConfState {
    /// The voters, or the incoming voters of a joint configuration.
    pub voters: Vec<u64>,
    pub learners: Vec<u64>,
    /// The outgoing voters. Empty unless the configuration is joint.
    pub voters_outgoing: Vec<u64>,
    /// Outgoing voters that will be learners once the joint configuration is left.
    pub learners_next: Vec<u64>,
    /// True if the joint configuration is left automatically.
    pub auto_leave: bool,
}

impl ConfState {
    /// Creates a configuration that has only voters.
    pub fn of_voters(voters: impl IntoIterator<Item = u64>) -> Self {
        let mut voters: Vec<u64> = voters.into_iter().collect();
        voters.shared_sort();
        Self { voters, ..Self::default() }
    }

    /// Returns whether `id` is a learner or a voter in either half. `learners_next` is a subset of
    /// the outgoing voters.
    pub fn contains(&self, id: u64) -> bool {
        [&self.voters, &self.learners, &self.voters_outgoing].iter().any(|set| set.contains(&id))
    }
}

impl<D: EntryData> ConfChange<D> {
    pub fn to_v2(&self) -> ConfChangeV2<D> {
        ConfChangeV2 {
            transition: ConfChangeTransition::Auto,
            changes: vec![self.change],
            context: self.context.clone(),
        }
    }

    /// Returns the protobuf-encoded size in bytes.
    pub fn encoded_len(&self) -> u64 {
        uint_len(self.id) + self.change.encoded_len() + context_len(self.context.as_ref())
    }
}

impl<D: EntryData> ConfChangeV2<D> {
    /// Returns whether this change leaves a joint configuration.
    pub fn leaves_joint(&self) -> bool {
        self.transition == ConfChangeTransition::Auto && self.changes.is_empty()
    }

    /// Returns `Some(auto_leave)` if this change enters a joint configuration.
    pub fn enters_joint(&self) -> Option<bool> {
        match self.transition {
            ConfChangeTransition::Auto if self.changes.len() <= 1 => None,
            ConfChangeTransition::Auto | ConfChangeTransition::JointImplicit => Some(true),
            ConfChangeTransition::JointExplicit => Some(false),
        }
    }

    /// Returns the protobuf-encoded size in bytes.
    pub fn encoded_len(&self) -> u64 {
        let changes = self.changes.iter();
        let changes: u64 = changes.map(|change| bytes_len(change.encoded_len())).sum();
        uint_len(self.transition as u64) + changes + context_len(self.context.as_ref())
    }

    /// Adds the change to a hash.
    pub fn fingerprint(&self, hash: &mut Fingerprint) {
        hash.u64(self.transition as u64);
        for change in &self.changes {
            hash.u64(change.kind as u64);
            hash.u64(change.node_id);
        }
        if let Some(context) = &self.context {
            context.fingerprint(hash);
        }
    }
}

impl<D> Default for ConfChangeV2<D> {
    fn default() -> Self {
        Self { transition: ConfChangeTransition::default(), changes: Vec::new(), context: None }
    }
}

fn context_len<D: EntryData>(context: Option<&D>) -> u64 {
    context.map_or(0, |context| bytes_len(context.encoded_len()))
}

impl ConfChangeSingle {
    const fn encoded_len(self) -> u64 {
        uint_len(self.kind as u64) + uint_len(self.node_id)
    }
}

/// Formats the short form: `v1` makes node 1 a voter, `l1` a learner, `r1` removes it, `u1` updates
/// it.
impl fmt::Display for ConfChangeSingle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let letter = match self.kind {
            ConfChangeType::AddNode => 'v',
            ConfChangeType::AddLearnerNode => 'l',
            ConfChangeType::RemoveNode => 'r',
            ConfChangeType::UpdateNode => 'u',
        };
        write!(f, "{letter}{}", self.node_id)
    }
}

/// Parses the short form. The error is a human-readable message.
impl FromStr for ConfChangeSingle {
    type Err = String;

    fn from_str(token: &str) -> Result<Self, String> {
        let mut chars = token.chars();
        let kind = match (chars.next(), token.len()) {
            (_, ..2) => return Err(format!("unknown token {token}")),
            (Some('v'), _) => ConfChangeType::AddNode,
            (Some('l'), _) => ConfChangeType::AddLearnerNode,
            (Some('r'), _) => ConfChangeType::RemoveNode,
            (Some('u'), _) => ConfChangeType::UpdateNode,
            _ => return Err(format!("unknown input: {token}")),
        };
        let number = chars.as_str();
        let node_id = number
            .parse()
            .map_err(|_| format!("strconv.ParseUint: parsing \"{number}\": invalid syntax"))?;
        Ok(Self { kind, node_id })
    }
}

impl fmt::Display for ConfChangeType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ConfChange{self:?}")
    }
}

impl fmt::Display for ConfChangeTransition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ConfChangeTransition{self:?}")
    }
}

#[cfg(test)]
mod tests {
    use super::super::Bytes;
    use super::*;

    /// Checks which transitions enter or leave a joint configuration, by number of operations.
    #[test]
    fn transitions() {
        use ConfChangeTransition::{Auto, JointExplicit, JointImplicit};
        let check = |transition, count, enters, leaves| {
            let change = ConfChangeV2::<Bytes> {
                transition,
                changes: vec!["v1".parse().unwrap(); count],
                context: None,
            };
            let found = (change.enters_joint(), change.leaves_joint());
            assert_eq!(found, (enters, leaves), "{transition} {count}");
        };
        check(Auto, 0, None, true);
        check(Auto, 1, None, false);
        check(Auto, 2, Some(true), false);
        check(JointImplicit, 0, Some(true), false);
        check(JointImplicit, 1, Some(true), false);
        check(JointExplicit, 1, Some(false), false);
        check(JointExplicit, 3, Some(false), false);
    }

    #[test]
    fn short_form_round_trips() {
        for text in ["v1", "l22", "r3", "u18446744073709551615"] {
            let change: ConfChangeSingle = text.parse().unwrap();
            assert_eq!(change.to_string(), text);
        }
        let error = |text: &str| text.parse::<ConfChangeSingle>().unwrap_err();
        assert_eq!(error("v"), "unknown token v");
        assert_eq!(error("x1"), "unknown input: x1");
        assert!(error("v1x").ends_with("invalid syntax"));
    }
}

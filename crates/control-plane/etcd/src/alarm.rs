//! etcd alarms: cluster-wide NOSPACE and CORRUPT conditions.
//!
//! Models etcd's server/etcdserver/api/v3alarm. Invariant: an alarm stays active until a user
//! disarms it, even if its cause is gone.

use std::fmt;

/// An alarm raised for one member.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Alarm {
    /// The member ID.
    pub member: u64,
    pub kind: AlarmKind,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum AlarmKind {
    /// The database reached its quota; puts and lease grants are rejected.
    NoSpace,
    /// The member's data differs from the leader's; reads and writes are rejected.
    Corrupt,
}

impl AlarmKind {
    /// Returns etcd's name for the alarm type.
    pub const fn name(self) -> &'static str {
        match self {
            Self::NoSpace => "NOSPACE",
            Self::Corrupt => "CORRUPT",
        }
    }
}

/// Formats the alarm as etcdctl prints it.
impl fmt::Display for Alarm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "memberID:{} alarm:{} ", self.member, self.kind.name())
    }
}

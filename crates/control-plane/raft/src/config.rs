//! Raft node configuration.
//!
//! Models etcd-io/raft `raft.go` Config, with the defaults of the etcd server v3.6.

use std::fmt;

use super::log_line::Level;
use super::message::{NONE, is_storage};
use super::read_only::ReadOnlyOption;
use super::tracker::Limits;

/// The value that disables a size limit.
pub const UNLIMITED: u64 = u64::MAX;

/// The parameters of a node. Sizes are in bytes and times in ticks.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Config {
    /// The node ID, which must not be 0.
    pub id: u64,
    /// The minimum election timeout. By default, the randomized timeout is at most
    /// `2 * election_tick - 1`.
    pub election_tick: u64,
    /// The interval between a leader's heartbeats.
    pub heartbeat_tick: u64,
    /// The exclusive upper bound of the random ticks added to `election_tick`. `None` means
    /// `election_tick`, which is the only behavior in etcd-io/raft.
    pub election_spread: Option<u64>,
    /// The last applied index before a restart. Later entries are returned for applying again.
    pub applied: u64,
    /// True to request appends and applies through messages, which may overlap, instead of through
    /// `Ready` and `advance`.
    pub async_storage_writes: bool,
    /// Maximum size of the entries in one `MsgApp`. At least one entry is always sent.
    pub size_per_msg_max: u64,
    /// Maximum size of the committed entries being applied at once. At least one entry is always
    /// returned.
    pub committed_size_per_ready_max: u64,
    /// Maximum payload size of a leader's uncommitted entries. Proposals beyond it are dropped.
    pub uncommitted_size_max: u64,
    /// The in-flight limits per follower.
    pub limits: Limits,
    /// CheckQuorum: a leader steps down when it loses contact with a quorum, and followers with an
    /// active leader ignore vote requests.
    pub check_quorum: bool,
    /// PreVote: a node checks that it could win before starting a disruptive election.
    pub pre_vote: bool,
    /// The way a leader confirms its leadership before serving a read.
    pub read_only: ReadOnlyOption,
    /// True if followers drop proposals instead of forwarding them to the leader.
    pub disable_proposal_forwarding: bool,
    /// True if a leader appends configuration changes without validating them.
    pub disable_conf_change_validation: bool,
    /// True if a leader steps down when it is no longer a voter.
    pub step_down_on_removal: bool,
    /// The minimum level of logged lines.
    pub log_level: Level,
}

/// An error in a node's configuration or persisted state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ConfigError {
    /// The ID is 0.
    IdIsNone,
    /// The ID is reserved for a storage thread.
    IdIsStorage,
    /// `heartbeat_tick` is 0.
    HeartbeatTick,
    /// `election_tick` is not greater than `heartbeat_tick`.
    ElectionTick,
    /// The in-flight message limit is 0.
    InflightMsgs,
    /// The in-flight byte limit is below the maximum message size.
    InflightBytes,
    /// Lease-based reads are enabled without `check_quorum`, which they rely on.
    LeaseWithoutCheckQuorum,
    /// The stored commit index is beyond the last entry or below the compacted index.
    CommitOutOfRange {
        /// The node ID.
        id: u64,
        /// The stored commit index.
        commit: u64,
        min: u64,
        max: u64,
    },
    /// The stored `ConfState` is inconsistent.
    ConfState,
}

impl Config {
    /// Returns etcd's defaults, which assume 100 ms ticks: PreVote, CheckQuorum and ReadIndex
    /// reads.
    pub const fn new(id: u64) -> Self {
        Self {
            id,
            election_tick: 10,
            heartbeat_tick: 1,
            election_spread: None,
            applied: 0,
            async_storage_writes: false,
            size_per_msg_max: 1024 * 1024,
            committed_size_per_ready_max: 1024 * 1024,
            uncommitted_size_max: UNLIMITED,
            limits: Limits { inflight_msgs_max: 512, inflight_bytes_max: 0 },
            check_quorum: true,
            pre_vote: true,
            read_only: ReadOnlyOption::Safe,
            disable_proposal_forwarding: false,
            disable_conf_change_validation: false,
            step_down_on_removal: false,
            log_level: Level::Info,
        }
    }

    /// Validates the configuration.
    pub const fn check(&self) -> Result<(), ConfigError> {
        let bytes_max = self.limits.inflight_bytes_max;
        if self.id == NONE {
            Err(ConfigError::IdIsNone)
        } else if is_storage(self.id) {
            Err(ConfigError::IdIsStorage)
        } else if self.heartbeat_tick == 0 {
            Err(ConfigError::HeartbeatTick)
        } else if self.election_tick <= self.heartbeat_tick {
            Err(ConfigError::ElectionTick)
        } else if self.limits.inflight_msgs_max == 0 {
            Err(ConfigError::InflightMsgs)
        } else if bytes_max != 0 && bytes_max < self.size_per_msg_max {
            Err(ConfigError::InflightBytes)
        } else if matches!(self.read_only, ReadOnlyOption::LeaseBased) && !self.check_quorum {
            Err(ConfigError::LeaseWithoutCheckQuorum)
        } else {
            Ok(())
        }
    }
}

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::IdIsNone => "cannot use none as id",
            Self::IdIsStorage => "cannot use local target as id",
            Self::HeartbeatTick => "heartbeat tick must be greater than 0",
            Self::ElectionTick => "election tick must be greater than heartbeat tick",
            Self::InflightMsgs => "max inflight messages must be greater than 0",
            Self::InflightBytes => "max inflight bytes must be >= max message size",
            Self::LeaseWithoutCheckQuorum => {
                "CheckQuorum must be enabled when ReadOnlyOption is ReadOnlyLeaseBased"
            }
            Self::CommitOutOfRange { id, commit, min, max } => {
                return write!(f, "{id:x} state.commit {commit} is out of range [{min}, {max}]");
            }
            Self::ConfState => "the stored configuration is not consistent",
        })
    }
}

impl std::error::Error for ConfigError {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_configs_are_rejected() {
        let check = |change: fn(&mut Config), expected| {
            let mut config = Config::new(1);
            change(&mut config);
            assert_eq!(config.check(), expected);
        };
        check(|_| {}, Ok(()));
        check(|c| c.id = NONE, Err(ConfigError::IdIsNone));
        check(|c| c.id = u64::MAX, Err(ConfigError::IdIsStorage));
        check(|c| c.heartbeat_tick = 0, Err(ConfigError::HeartbeatTick));
        check(|c| c.election_tick = 1, Err(ConfigError::ElectionTick));
        let no_messages = |c: &mut Config| c.limits.inflight_msgs_max = 0;
        check(no_messages, Err(ConfigError::InflightMsgs));
        let few_bytes = |c: &mut Config| c.limits.inflight_bytes_max = 7;
        check(few_bytes, Err(ConfigError::InflightBytes));
        let lease = |c: &mut Config| {
            c.read_only = ReadOnlyOption::LeaseBased;
            c.check_quorum = false;
        };
        check(lease, Err(ConfigError::LeaseWithoutCheckQuorum));
    }
}

//! etcd's gRPC API: the requests and responses between clients and members.
//!
//! Models etcd's api/etcdserverpb/rpc.proto.

mod error;

use std::sync::Arc;

pub use error::{Cancelled, Error};

use super::alarm::Alarm;
use super::membership::MemberInfo;
use super::mvcc::{EventList, KeyHash, KeyRange, Ranged, StoredValue, Txn, TxnResult};
use super::snapshot::Backup;
use orrery_sim::Address;

/// A client request to a member.
#[derive(Clone, Debug)]
pub enum Request<V> {
    /// Opens the connection; sent before any other request.
    Connect,
    /// Opens the connection to a member that checks its clients. The member's host answers a
    /// handshake that fails, and passes any other on as `Connect`.
    Handshake(Box<ClientHello>),
    /// Reads keys.
    Range {
        range: KeyRange,
        /// The revision to read at; 0 for the latest.
        revision: u64,
        /// Maximum number of keys; 0 for no limit.
        limit: usize,
        /// Serves the read from the member's local, possibly stale, state.
        serializable: bool,
    },
    /// A transaction. A read-only one is served like a linearizable range.
    Txn(Txn<V>),
    /// Discards history.
    Compact {
        /// Up to and including this revision.
        revision: u64,
    },
    LeaseGrant {
        ttl_secs: u64,
    },
    /// Revokes a lease and deletes its attached keys.
    LeaseRevoke {
        id: i64,
    },
    /// Renews a lease. Followers forward this to the leader.
    LeaseKeepAlive {
        id: i64,
    },
    /// Gets a lease's remaining TTL. Followers forward this to the leader.
    LeaseTimeToLive {
        id: i64,
        /// Includes the attached keys in the reply.
        keys: bool,
    },
    /// Lists the leases.
    Leases,
    /// Starts a watch.
    Watch {
        range: KeyRange,
        /// The start revision; 0 for the next one.
        from: u64,
        options: WatchOptions,
    },
    /// Requests a progress notification on a watch's event stream.
    WatchProgress {
        /// The number of the request that created the watch.
        watch: u32,
    },
    /// Gets the member's status.
    Status,
    /// Gets a hash of all keys and their history.
    HashKv {
        /// The last revision to hash; 0 for the latest.
        revision: u64,
    },
    /// Lists the active alarms.
    Alarms,
    /// Deactivates alarms.
    Disarm(Vec<Alarm>),
    /// Returns the space freed by compaction to the file system.
    Defragment,
    /// Gets a snapshot of the database.
    Snapshot,
    /// Lists the members.
    Members {
        /// Uses a linearizable read instead of the member's local state.
        linearizable: bool,
    },
    MemberAdd {
        peer_urls: Vec<Text>,
        /// The network address of the first peer URL; `None` if it does not resolve.
        address: Option<Address>,
        is_learner: bool,
    },
    /// Promotes a learner to a voter.
    MemberPromote {
        id: u64,
    },
    MemberRemove {
        id: u64,
    },
    /// Changes a member's peer URLs.
    MemberUpdate {
        id: u64,
        peer_urls: Vec<Text>,
        /// The network address of the first peer URL.
        address: Option<Address>,
    },
    /// Transfers leadership.
    MoveLeader {
        /// The transferee's member ID.
        to: u64,
    },
}

impl<V> Request<V> {
    /// Returns whether the request is safe to retry when its outcome is unknown. Models the retry
    /// policies of client/v3/retry.go.
    pub fn is_safe_to_retry(&self) -> bool {
        match self {
            Self::Txn(txn) => !txn.is_write(),
            Self::Compact { .. }
            | Self::Defragment
            | Self::MemberAdd { .. }
            | Self::MemberPromote { .. }
            | Self::MemberRemove { .. }
            | Self::MemberUpdate { .. } => false,
            _ => true,
        }
    }
}

/// What a client brings to the TLS handshake. Certificates are in PEM form.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ClientHello {
    /// Whether the client speaks TLS at all.
    pub is_tls: bool,
    /// The host name or address that the client dialed.
    pub server_name: String,
    /// The authorities that the client trusts; `None` if it does not verify the server.
    pub authorities: Option<String>,
    pub certificate: Option<String>,
}

/// A short string, such as a name or a URL.
pub type Text = smol_str::SmolStr;

/// Options of a watch. There is no `prev_kv` option: every event carries the previous key-value,
/// and clients may ignore it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct WatchOptions {
    /// Filters out put events.
    pub no_put: bool,
    /// Filters out delete events.
    pub no_delete: bool,
    /// Sends periodic progress notifications while there are no events.
    pub progress_notify: bool,
    /// Cancels the watch when the member loses its leader, so that the client can try another.
    pub requires_leader: bool,
}

/// The body of a successful response.
#[derive(Clone, Debug)]
pub enum Reply<V: StoredValue> {
    Connected,
    /// The handshake failed, with gRPC's description of the error.
    NotConnected(Text),
    Ranged(Ranged<V>),
    Txn(TxnResult<V>),
    Compacted,
    /// A lease was granted.
    Granted {
        id: i64,
        /// The effective TTL.
        ttl_secs: u64,
    },
    /// The lease was revoked.
    Revoked,
    /// The watch was created; events follow.
    Watching,
    /// The renewed TTL in seconds; `None` if the lease does not exist.
    KeptAlive(Option<u64>),
    /// The lease's status; `None` if the lease does not exist.
    TimeToLive(Option<LeaseStatus>),
    /// The lease IDs.
    Leases(Vec<i64>),
    Status(Box<Status>),
    HashKv(KeyHash),
    /// The active alarms, or the ones just disarmed.
    Alarms(Vec<Alarm>),
    Defragmented,
    Snapshot(Box<Backup<V>>),
    /// The member list, after any requested change.
    Members {
        members: Vec<Arc<MemberInfo>>,
        /// The ID of the added member, for `MemberAdd`.
        added: Option<u64>,
    },
    /// Leadership was transferred.
    Moved {
        /// The old leader's ID.
        from: u64,
        /// The new leader's ID.
        to: u64,
    },
}

/// A lease's TTL and attached keys.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LeaseStatus {
    /// The granted TTL, which each keep-alive restores.
    pub granted_secs: u64,
    /// The remaining TTL.
    pub left_secs: u64,
    /// The attached keys, if requested.
    pub keys: Vec<super::mvcc::Key>,
}

/// A member's status, as shown by `etcdctl endpoint status`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Status {
    /// The database size on disk.
    pub db_bytes: u64,
    /// The part of `db_bytes` that is in use.
    pub db_bytes_in_use: u64,
    /// The maximum database size.
    pub quota_bytes: u64,
    /// The leader ID; 0 if unknown.
    pub leader: u64,
    pub is_learner: bool,
    /// The Raft term.
    pub term: u64,
    /// The Raft commit index.
    pub index: u64,
    /// The applied index.
    pub applied: u64,
    /// Active alarms, and a "no leader" error if there is no leader.
    pub errors: Vec<String>,
}

/// A response: etcd's response header plus the result.
#[derive(Clone, Debug)]
pub struct Response<V: StoredValue> {
    /// The cluster ID.
    pub cluster: u64,
    /// The responding member's ID.
    pub member: u64,
    /// The Raft term.
    pub term: u64,
    /// The revision of the member's store.
    pub revision: u64,
    pub result: Result<Reply<V>, Error>,
}

/// A batch of watch events.
#[derive(Clone, Debug)]
pub struct Events<V: StoredValue> {
    /// The events in order. A revision is never split across batches.
    pub events: EventList<V>,
    /// The revision up to which all events have been delivered.
    pub revision: u64,
}

//! The etcd server: persists, sends and applies the Raft core's output, and serves clients.
//!
//! Models etcd's server/etcdserver/raft.go and server.go. The three stages are asynchronous: disk
//! writes complete later, entries are applied some time after they commit, and messages keep
//! arriving meanwhile.
//!
//! Invariant: a member changes only in [`Member::handle`], and its replicated state changes only by
//! applying entries and snapshots.

mod apply;
mod causes;
mod clients;
mod corrupt_check;
mod disk;
mod faults;
mod leader;
mod maintenance;
mod manual;
mod reads;
mod ready_loop;
mod reconfigure;
mod shutdown;
#[cfg(test)]
mod tests;
mod write_reports;

use std::collections::VecDeque;
use std::sync::Arc;

use super::command::{Proposal, State};
use super::membership::MemberInfo;
use super::mvcc::{KeyHash, StoredValue};
use super::record::{Record, RecordWatermark};
use super::rpc::{Cancelled, Events, Request, Response, Text};
use super::watch::WatchHub;
use causes::EntryCauses;
use corrupt_check::HashCheckKind;
pub use disk::Disk;
use faults::DiskFaults;
pub use faults::Fault;
use leader::LeaderState;
use orrery_raft::{Config, Entry, Level, Message as RaftMessage, RawNode, Ready, Role};
use orrery_sim::{Address, Duration, HostId, Outbox, RecordId, Rng, Time, VecMap};
use reads::PendingRead;
pub use write_reports::{ProposalId, WriteReport};

/// Simulated latencies of etcd's operations.
#[derive(Clone, PartialEq, Debug)]
pub struct Costs {
    /// The time to write and fsync the WAL. A data center SSD takes 1 to 2 ms; etcd warns from 10
    /// ms.
    pub fsync: Duration,
    /// The maximum random addition to `fsync`.
    pub fsync_jitter: Duration,
    /// The time to apply a batch of entries to the store, which is in memory until its next commit.
    pub apply: Duration,
    /// The time to serve a request that needs no consensus.
    pub request: Duration,
}

impl Default for Costs {
    fn default() -> Self {
        Self {
            fsync: Duration::from_micros(1500),
            fsync_jitter: Duration::from_micros(500),
            apply: Duration::from_micros(60),
            request: Duration::from_micros(40),
        }
    }
}

/// A member's configuration. The defaults are etcd's.
#[derive(Clone, PartialEq, Debug)]
pub struct Settings {
    /// The heartbeat interval, which is also one Raft tick.
    pub heartbeat: Duration,
    /// Ticks without a leader before a member campaigns.
    pub election_ticks: u64,
    /// The maximum random addition to `election_ticks`. With identical timeouts, votes split
    /// forever.
    pub spread_ticks: u64,
    /// Enables a pre-vote round before a candidate increments its term. Models --pre-vote.
    pub pre_vote: bool,
    /// Makes a leader step down when it loses contact with a quorum. etcd has no flag for this.
    pub check_quorum: bool,
    /// Maximum size of a multi-entry message, in bytes. Models maxSizePerMsg.
    pub size_per_msg_max: u64,
    /// Entries applied between two snapshots.
    pub snapshot_count: u64,
    /// Entries kept in the log after a snapshot, for lagging followers.
    pub catch_up_entries: u64,
    /// Maximum database size. Models --quota-backend-bytes.
    pub quota_bytes: u64,
    /// Maximum request size. Models --max-request-bytes.
    pub request_bytes_max: u64,
    /// The idle time after which a watcher that opted in gets a progress notification.
    pub progress_interval: Duration,
    /// Rejects membership changes unless enough members are healthy. Models
    /// --strict-reconfig-check.
    pub strict_reconfig: bool,
    /// Compares hashes with the peers at startup. Models the feature gate InitialCorruptCheck.
    pub initial_corrupt_check: bool,
    /// The interval between the leader's hash checks; `None` disables them. Models
    /// --corrupt-check-time.
    pub corrupt_check: Option<Duration>,
    /// Simulated latencies.
    pub costs: Costs,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            heartbeat: Duration::from_millis(100),
            election_ticks: 10,
            spread_ticks: 10,
            pre_vote: true,
            check_quorum: true,
            size_per_msg_max: 1024 * 1024,
            snapshot_count: 10_000,
            catch_up_entries: 5_000,
            quota_bytes: 2 << 30,
            request_bytes_max: 3 << 19,
            progress_interval: Duration::from_secs(600),
            strict_reconfig: true,
            initial_corrupt_check: false,
            corrupt_check: None,
            costs: Costs::default(),
        }
    }
}

impl Settings {
    /// Returns the minimum time without a leader before a member campaigns.
    pub fn election_timeout(&self) -> Duration {
        self.heartbeat * self.election_ticks as u32
    }

    /// Returns the Raft configuration for member `id`.
    pub(super) fn raft_config(&self, id: u64) -> Config {
        Config {
            election_tick: self.election_ticks,
            election_spread: Some(self.spread_ticks),
            check_quorum: self.check_quorum,
            pre_vote: self.pre_vote,
            size_per_msg_max: self.size_per_msg_max,
            log_level: Level::Info,
            ..Config::new(id)
        }
    }

    /// Returns the request timeout. Models ReqTimeout: 5 s plus two election timeouts.
    pub fn request_timeout(&self) -> Duration {
        Duration::from_secs(5) + self.election_timeout() * 2
    }
}

/// The attributes a member publishes to its cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Identity {
    pub name: Text,
    pub client_urls: Vec<Text>,
}

/// The reason a process exits on its own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Exit {
    /// The member was removed from its cluster.
    Removed,
    /// The leader's messages contradict the member's stored log.
    Halted,
    /// The data directory is unreadable.
    Unreadable,
    /// The member's data differs from its peers'.
    Inconsistent,
    /// The member was asked to stop.
    Terminated,
}

/// A peer message: a Raft message plus the trace records that caused its entries. Causes are
/// carried outside the Raft core's messages.
#[derive(Clone, Debug)]
pub struct Peer<V: StoredValue> {
    pub message: RaftMessage<Proposal<V>>,
    /// The causing record of each entry.
    pub causes: Vec<RecordId>,
    /// The sender's cluster ID; members of other clusters drop the message.
    pub cluster: u64,
    /// The sender's address, for a receiver that does not yet know it as a member. Models
    /// rafthttp's X-PeerURLs header.
    pub sender: Option<Address>,
}

/// An input to a member.
#[derive(Clone, Debug)]
pub enum Input<V: StoredValue> {
    /// The process starts.
    Start,
    /// A message from another member.
    Peer(Box<Peer<V>>),
    /// A client request, with the client's address and request number.
    Request(Address, u32, Arc<Request<V>>),
    /// The response to a request that this member sent to a peer.
    Response(u32, Box<Response<V>>),
    /// A client cancels a request or a watch.
    Cancel(Address, u32),
    /// The connection to a client or to another member broke.
    Disconnected(Address),
    Timer(Timer),
    /// SIGTERM.
    Terminate,
    /// A fault injected by the user.
    Fault(Fault),
}

/// A member's timers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Timer {
    /// The next Raft tick.
    Tick,
    /// The disk write completed.
    Persisted,
    /// A batch of entries has been applied.
    Applied,
    /// A removed member's grace period ended.
    Removed,
}

/// An outgoing message from a member.
#[derive(Clone, Debug)]
pub enum Message<V: StoredValue> {
    /// A Raft message to another member.
    Peer(Box<Peer<V>>),
    /// A request to a peer: a leader-only client request, or a hash check.
    Forward(u32, Arc<Request<V>>),
    /// A response to a client.
    Response(u32, Box<Response<V>>),
    /// Events for a watching client.
    Events(u32, Result<Events<V>, Cancelled>),
}

/// A member's outbox.
pub(crate) type Out<V> = Outbox<Message<V>, Timer, Record>;

/// One member of the cluster.
#[derive(Clone, Debug)]
pub struct Member<V: StoredValue> {
    identity: Arc<Identity>,
    settings: Arc<Settings>,
    cluster: u64,
    /// True if the member joined an existing cluster.
    joins: bool,
    /// The number of process starts from this disk, including this one.
    starts: u32,
    /// The members at first start, used to address peers until the replicated state has them.
    initial_members: Arc<[Arc<MemberInfo>]>,
    /// Addresses of peers known only from their messages.
    remotes: VecMap<u64, Address>,
    node: RawNode<Proposal<V>>,
    state: State<V>,
    /// The database size, which only defragmentation reduces.
    db_bytes: u64,
    disk_faults: DiskFaults,
    /// Inputs queued while the process is paused; `None` while it runs.
    backlog: Option<VecDeque<Input<V>>>,
    /// The requests that wait for a user's answer; `None` while Raft answers.
    unanswered: Option<Vec<RaftMessage<Proposal<V>>>>,
    exit: Option<Exit>,
    /// The time from which the member exits, once it has been asked to.
    stops_at: Option<Time>,
    /// The time at which each member of another cluster was last reported.
    strangers: VecMap<u64, Time>,
    rng: Rng,
    role: (Role, u64, u64),
    next_tick: Time,
    /// The `Ready` being persisted.
    persisting: Option<Ready<Proposal<V>>>,
    committed: VecDeque<Entry<Proposal<V>>>,
    applying: bool,
    /// A ring buffer of (entry index, revision after it) for the latest applied entries.
    revisions: [(u64, u64); REVISIONS],
    causes: EntryCauses,
    next_number: u64,
    /// This member's in-flight proposals, by number.
    pending: VecMap<u64, PendingProposal>,
    /// Proposals waiting for a leader.
    awaiting_leader: VecDeque<Proposal<V>>,
    /// The number of the member's publish proposal; `None` once it is applied.
    publishing: Option<u64>,
    reads: VecMap<u64, PendingRead<V>>,
    /// The in-flight ReadIndex request: the highest read number it covers, and its last send time.
    read_index_request: Option<(u64, Time)>,
    watches: WatchHub,
    leader_state: LeaderState<V>,
    /// Outstanding hash checks, by request number.
    hash_checks: VecMap<u32, (HashCheckKind, KeyHash)>,
    /// The time of the leader's last hash check.
    last_hash_check: Time,
    /// The host on whose writes the member reports.
    reported_host: Option<HostId>,
    write_reports: Vec<WriteReport>,
    /// Received messages, whose allocations the next ones to be sent take over.
    #[expect(clippy::vec_box, reason = "the allocations are what is kept")]
    spare_peers: Vec<Box<Peer<V>>>,
}

/// An in-flight proposal and the client waiting for it, if any.
#[derive(Clone, Debug)]
struct PendingProposal {
    client: Option<(Address, u32)>,
    since: Time,
    cause: RecordId,
}

/// The number of recent entries whose revision is kept for display.
const REVISIONS: usize = 16;
/// Maximum number of spare messages; enough for the broadcasts that a leader has in flight.
const SPARE_PEERS_MAX: usize = 4;

impl<V: StoredValue> Member<V> {
    /// Creates member `id` from its disk. With an empty disk it bootstraps a new cluster of
    /// `initial_members`, unless the disk is marked as joining an existing one.
    pub fn new(
        (id, identity): (u64, Identity),
        settings: Settings,
        initial_members: Arc<[Arc<MemberInfo>]>,
        disk: Disk<V>,
        rng: Rng,
    ) -> Self {
        let bootstraps = disk.is_empty();
        let Disk { cluster, joins, starts, storage, mut state, db_bytes, is_corrupt, .. } = disk;
        let starts = starts.wrapping_add(1);
        let config = Config { applied: state.applied, ..settings.raft_config(id) };
        let node = RawNode::new(config, storage, rng.split("raft"));
        let mut node = node.expect("the settings of a member are valid");
        if bootstraps {
            reconfigure::bootstrap(&mut node, &mut state, &initial_members);
        }
        reconfigure::restore_configuration(&mut node, state.applied);
        let was_removed = state.membership.is_removed(id).then_some(Exit::Removed);
        let exit = is_corrupt.then_some(Exit::Unreadable).or(was_removed);
        Self {
            identity: Arc::new(identity),
            settings: Arc::new(settings),
            cluster: if bootstraps { disk::derive_cluster_id(&initial_members) } else { cluster },
            joins,
            starts,
            initial_members,
            remotes: VecMap::new(),
            role: (node.role(), node.term(), node.leader()),
            node,
            state,
            db_bytes,
            disk_faults: DiskFaults::default(),
            backlog: None,
            unanswered: None,
            exit,
            stops_at: None,
            strangers: VecMap::new(),
            rng,
            next_tick: Time::default(),
            persisting: None,
            committed: VecDeque::new(),
            applying: false,
            revisions: [(0, 0); REVISIONS],
            causes: EntryCauses::default(),
            // Proposals of an earlier process may still be applied and must not match this one's.
            // Models pkg/idutil, whose IDs begin with the start time.
            next_number: u64::from(starts) << 32 | 1,
            pending: VecMap::new(),
            awaiting_leader: VecDeque::new(),
            publishing: Some(0),
            reads: VecMap::new(),
            read_index_request: None,
            watches: WatchHub::default(),
            leader_state: LeaderState::default(),
            hash_checks: VecMap::new(),
            last_hash_check: Time::default(),
            reported_host: None,
            write_reports: Vec::new(),
            spare_peers: Vec::new(),
        }
    }

    /// Stops the process and returns its disk. Unsynced writes are lost only on power loss
    /// (`loses_unsynced`).
    pub fn stop(mut self, loses_unsynced: bool) -> Disk<V> {
        if let Some(ready) = self.persisting.take().filter(|_| !loses_unsynced) {
            self.persist(&ready);
        }
        self.into_disk()
    }

    /// Returns the Raft node, for inspection.
    pub fn node(&self) -> &RawNode<Proposal<V>> {
        &self.node
    }

    /// Returns the applied state.
    pub fn state(&self) -> &State<V> {
        &self.state
    }

    /// Returns the cluster ID.
    pub fn cluster(&self) -> u64 {
        self.cluster
    }

    /// Returns the exit reason if the process must exit now.
    pub fn exit(&self) -> Option<Exit> {
        self.exit.or_else(|| self.node.halted().map(|_| Exit::Halted))
    }

    /// Returns whether the member has been asked to stop.
    #[doc(hidden)]
    pub fn is_terminating(&self) -> bool {
        self.stops_at.is_some()
    }

    pub fn is_paused(&self) -> bool {
        self.backlog.is_some()
    }

    /// Returns the record that caused the entry (term, index), if still known.
    pub fn cause(&self, id: (u64, u64)) -> Option<RecordId> {
        self.causes.get(id)
    }

    /// Returns the revision that entry `index` created, if it was applied recently and changed a
    /// key.
    pub fn revision_of(&self, index: u64) -> Option<u64> {
        let after = |index: u64| {
            let (entry, revision) = self.revisions[index as usize % REVISIONS];
            (entry == index).then_some(revision)
        };
        let revision = after(index)?;
        (after(index.checked_sub(1)?)? < revision).then_some(revision)
    }

    /// Returns whether the member is (persisting, applying).
    pub fn phases(&self) -> (bool, bool) {
        (self.persisting.is_some(), self.applying)
    }

    /// Handles one input. All members share `watermark`, so only the first to apply an entry
    /// records it.
    #[inline]
    pub fn handle(&mut self, input: Input<V>, watermark: &mut RecordWatermark, out: &mut Out<V>) {
        match self.is_paused() {
            true => self.handle_paused(input, watermark, out),
            false => self.handle_unpaused(input, watermark, out),
        }
    }

    #[cold]
    fn handle_paused(
        &mut self,
        input: Input<V>,
        watermark: &mut RecordWatermark,
        out: &mut Out<V>,
    ) {
        let Some(backlog) = &mut self.backlog else { return };
        if let Input::Fault(Fault::Resume) = input {
            let backlog = std::mem::take(backlog);
            self.backlog = None;
            backlog.into_iter().for_each(|input| self.handle_unpaused(input, watermark, out));
        } else {
            faults::defer(backlog, input);
        }
    }

    /// Exits the process.
    fn exit_with(&mut self, reason: Exit, out: &mut Out<V>) {
        self.exit = Some(reason);
        out.record(Record::Exited { member: self.node.id(), why: reason });
    }

    fn handle_unpaused(
        &mut self,
        input: Input<V>,
        watermark: &mut RecordWatermark,
        out: &mut Out<V>,
    ) {
        match input {
            Input::Start => {
                // A random phase keeps the members' tickers from running in lockstep.
                let phase = self.rng.up_to(self.settings.heartbeat);
                self.tick_at(out.now() + phase, out);
                if let Some(reason) = self.exit {
                    self.exit_with(reason, out);
                } else if self.settings.initial_corrupt_check && self.state.applied > 0 {
                    self.request_hashes(HashCheckKind::Initial, out);
                }
            }
            Input::Peer(peer) => {
                self.on_peer(&peer, out);
                if self.spare_peers.len() < SPARE_PEERS_MAX && peer.message.snapshot.is_none() {
                    self.spare_peers.push(peer);
                }
            }
            Input::Request(client, number, request) => {
                self.on_request((client, number), request, out);
            }
            Input::Response(number, response) => self.on_peer_response(number, *response, out),
            Input::Cancel(client, number) => self.on_cancel((client, number)),
            Input::Disconnected(other) => self.on_disconnected(other),
            Input::Timer(Timer::Tick) => self.on_tick(out),
            Input::Timer(Timer::Persisted) => self.on_persisted(out),
            Input::Timer(Timer::Applied) => self.on_applied(watermark, out),
            Input::Timer(Timer::Removed) => self.exit_with(Exit::Removed, out),
            Input::Terminate => self.on_terminate(out),
            Input::Fault(fault) => self.on_fault(fault, out),
        }
        self.poll(out);
    }
}

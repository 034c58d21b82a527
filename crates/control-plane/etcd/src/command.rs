//! The apply layer: Raft log commands and the state machine they are applied to.
//!
//! Models etcd's server/etcdserver/apply. Invariant: the state after entry `n` is identical on
//! every member that has applied `n`.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use super::alarm::{Alarm, AlarmKind};
use super::lease::{Lessor, TTL_SECS_MAX};
use super::membership::{MemberChange, Membership};
use super::mvcc::{EventList, Op, Store, StoredValue, Txn};
use super::rpc::{Error, Reply, Text};
use orrery_raft::EntryData;
use orrery_sim::{Fingerprint, Memo};

/// A replicated command, applied by every member.
#[derive(Clone, PartialEq, Debug)]
pub enum Command<V> {
    Txn(Txn<V>),
    /// Discards history up to and including a revision.
    Compact(u64),
    LeaseGrant {
        id: i64,
        ttl_secs: u64,
    },
    LeaseRevoke {
        id: i64,
    },
    /// Activates an alarm.
    Alarm(Alarm),
    /// Deactivates alarms.
    Disarm(Vec<Alarm>),
    /// Publishes a member's name and client URLs.
    Publish {
        id: u64,
        name: Text,
        client_urls: Vec<Text>,
    },
    /// A membership change, carried as the context of a Raft conf change and applied with it.
    Member(MemberChange),
}

/// A command proposed to the Raft log. Clones share one allocation.
#[derive(Clone, Debug)]
pub struct Proposal<V: StoredValue>(Arc<Inner<V>>);

#[derive(Debug)]
struct Inner<V: StoredValue> {
    member: u64,
    number: u64,
    command: Command<V>,
    /// The encoded size, which Raft asks for about a dozen times.
    encoded_len: u64,
    memo: Memo<Arc<Applied<V>>>,
}

/// The replicated state: keys, leases, alarms and membership. Clones in constant time.
#[derive(Clone, Debug)]
pub struct State<V: StoredValue> {
    pub store: Store<V>,
    pub lessor: Lessor,
    /// The active alarms.
    pub alarms: Arc<BTreeSet<Alarm>>,
    pub membership: Arc<Membership>,
    /// The index of the last applied entry.
    pub applied: u64,
    /// Nonzero after simulated disk corruption, so that memoized results are not shared.
    pub(super) corruption_nonce: u64,
}

/// The outcome of applying a command.
#[derive(Debug)]
pub struct Applied<V: StoredValue> {
    /// The resulting state.
    pub state: State<V>,
    /// The response for the proposing client.
    pub result: Result<Reply<V>, Error>,
    /// The resulting key events.
    pub events: EventList<V>,
}

impl<V: StoredValue> Proposal<V> {
    /// Creates `member`'s proposal of `command`, with sequence number `number`.
    pub fn new(member: u64, number: u64, command: Command<V>) -> Self {
        // The request header takes about this many bytes.
        const HEADER: usize = 16;
        let body = match &command {
            Command::Txn(txn) => txn.encoded_len(),
            _ => 16,
        };
        let encoded_len = (HEADER + body) as u64;
        Self(Arc::new(Inner { member, number, command, encoded_len, memo: Memo::new() }))
    }

    /// Returns the ID of the proposing member.
    pub fn member(&self) -> u64 {
        self.0.member
    }

    /// Returns the proposal's sequence number on the proposing member.
    pub fn number(&self) -> u64 {
        self.0.number
    }

    #[doc(hidden)]
    pub fn id(&self) -> crate::ProposalId {
        (self.0.member, self.0.number)
    }

    pub fn command(&self) -> &Command<V> {
        &self.0.command
    }

    /// Applies the command to `state` as entry `index`. The outcome is memoized across members that
    /// apply the same entry to the same state.
    pub fn apply(&self, state: &State<V>, index: u64, members: u32) -> Arc<Applied<V>> {
        self.0.memo.follow(state.applied ^ state.corruption_nonce, members, || {
            Arc::new(self.apply_alone(state.clone(), index))
        })
    }

    /// Applies the command without memoizing the outcome. An unshared `state` is updated in place.
    pub(crate) fn apply_alone(&self, mut state: State<V>, index: u64) -> Applied<V> {
        state.applied = index;
        state.run(&self.0.command)
    }

    /// Drops the memoized outcome; a member that applies the entry later recomputes it.
    pub fn forget_applied(&self) {
        self.0.memo.forget();
    }
}

impl<V: StoredValue> State<V> {
    /// Creates an empty state.
    pub fn new() -> Self {
        Self {
            store: Store::new(),
            lessor: Lessor::default(),
            alarms: Arc::default(),
            membership: Arc::default(),
            applied: 0,
            corruption_nonce: 0,
        }
    }

    /// Returns whether any member has an active alarm of this kind.
    pub fn is_raised(&self, kind: AlarmKind) -> bool {
        self.alarms.iter().any(|alarm| alarm.kind == kind)
    }

    fn run(mut self, command: &Command<V>) -> Applied<V> {
        let none = EventList::default();
        if let Err(error) = self.check_alarms(command) {
            return Applied { state: self, result: Err(error), events: none };
        }
        let (result, events) = match command {
            Command::Txn(txn) => match self.check_leases(txn) {
                Err(error) => (Err(error), none),
                Ok(()) => match self.store.apply(txn) {
                    Ok((result, events)) => (Ok(Reply::Txn(result)), events),
                    Err(error) => (Err(Error::Txn(error)), none),
                },
            },
            Command::LeaseRevoke { id } => match self.lessor.revoke(*id) {
                None => (Err(Error::LeaseNotFound), none),
                Some(keys) => (Ok(Reply::Revoked), self.store.delete_keys(&keys)),
            },
            other => (self.run_without_events(other), none),
        };
        events.iter().for_each(|event| self.lessor.observe(event));
        Applied { state: self, result, events }
    }

    /// Applies a command that changes no key.
    fn run_without_events(&mut self, command: &Command<V>) -> Result<Reply<V>, Error> {
        match command {
            Command::Compact(revision) => {
                self.store.compact(*revision).map(|()| Reply::Compacted).map_err(Error::Range)
            }
            Command::LeaseGrant { ttl_secs, .. } if *ttl_secs > TTL_SECS_MAX => {
                Err(Error::LeaseTtlTooLarge)
            }
            Command::LeaseGrant { id, ttl_secs } => {
                let ttl_secs = self.lessor.grant(*id, *ttl_secs);
                Ok(Reply::Granted { id: *id, ttl_secs })
            }
            Command::Alarm(alarm) => {
                Arc::make_mut(&mut self.alarms).insert(*alarm);
                Ok(Reply::Alarms(vec![*alarm]))
            }
            Command::Disarm(requested) => {
                let alarms = Arc::make_mut(&mut self.alarms);
                let raised = requested.iter().copied().filter(|alarm| alarms.remove(alarm));
                Ok(Reply::Alarms(raised.collect()))
            }
            Command::Publish { id, name, client_urls } => {
                Arc::make_mut(&mut self.membership).publish(*id, name, client_urls);
                Ok(self.members_reply(None))
            }
            Command::Member(change) => {
                self.membership.check(change)?;
                Ok(self.change_members(change))
            }
            Command::Txn(_) | Command::LeaseRevoke { .. } => unreachable!("these change keys"),
        }
    }

    /// Applies an already validated membership change.
    pub(super) fn change_members(&mut self, change: &MemberChange) -> Reply<V> {
        Arc::make_mut(&mut self.membership).apply(change);
        self.members_reply(matches!(change, MemberChange::Add(_)).then(|| change.id()))
    }

    /// Builds the member list reply.
    pub(super) fn members_reply(&self, added: Option<u64>) -> Reply<V> {
        Reply::Members { members: self.membership.iter().cloned().collect(), added }
    }

    /// Rejects commands that an active alarm forbids. Models applierV3Capped and applierV3Corrupt.
    fn check_alarms(&self, command: &Command<V>) -> Result<(), Error> {
        let adds = match command {
            Command::Txn(txn) => txn.has_puts(),
            Command::LeaseGrant { .. } => true,
            _ => false,
        };
        let is_client_request = matches!(
            command,
            Command::Txn(_)
                | Command::LeaseGrant { .. }
                | Command::LeaseRevoke { .. }
                | Command::Compact(_)
        );
        if is_client_request && self.is_raised(AlarmKind::Corrupt) {
            return Err(Error::Corrupt);
        }
        if adds && self.is_raised(AlarmKind::NoSpace) {
            return Err(Error::NoSpace);
        }
        Ok(())
    }

    fn check_leases(&self, txn: &Txn<V>) -> Result<(), Error> {
        let ops = txn.success.iter().chain(&txn.failure);
        let mut leases = ops.map(Op::lease).filter(|lease| *lease != 0);
        let all_exist = leases.all(|lease| self.lessor.exists(lease));
        all_exist.then_some(()).ok_or(Error::LeaseNotFound)
    }
}

impl<V: StoredValue> Default for State<V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<V: StoredValue> EntryData for Proposal<V> {
    type Snapshot = State<V>;

    fn encoded_len(&self) -> u64 {
        self.0.encoded_len
    }

    fn quote(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The high half is the process start count, the low half that process's sequence number.
        let start = self.0.number >> 32;
        let number = self.0.number as u32;
        write!(f, "\"{}/{start}.{number}\"", self.0.member)
    }

    fn fingerprint(&self, hash: &mut Fingerprint) {
        hash.u64(self.0.member);
        hash.u64(self.0.number);
    }
}

//! Goals on etcd members. A member that is not running never matches.
//!
//! ```text
//! goal etcd/master-2 role is leader            or follower, candidate, pre-candidate
//! goal etcd/master-1 leader is master-2        its leader; its own name if it is the leader
//! goal 2 etcd term is 3
//! goal etcd/m4 learner is true                 a non-voting member
//! goal etcd/m1 votes[from=m3].granted is false a vote that it received as a candidate
//! goal etcd/m1 log.last is 12                  the index of its last entry; also log.committed
//! goal 3 etcd log[key=seat].stored is true     the last entry with this key=, value= or term=
//!                                              is on disk (stored) or committed
//! goal etcd/m1 log[term=3].copies is 2         members that the leader knows to have the entry
//! goal etcd/m1 sends is MsgSnap                a message from it is in flight
//! goal etcd/m1 unanswered is m2                its oldest request that waits for the user; or none
//! ```
//!
//! Invariant: only the tail of a log is read, so that a goal can be checked after every event.

use super::take_is;
use crate::ScriptError;
use crate::tokens::{Token, Tokens};
use orrery_api::{Stored, Str};
use orrery_bundle::escape;
use orrery_cluster::{Cluster, Payload as Packed, Topology};
use orrery_etcd::mvcc::Op;
use orrery_etcd::raft::{Entry, MessageType, Payload, Role};
use orrery_etcd::{self as etcd, Command, Disk, Proposal};

type Member = etcd::Member<Stored>;

/// Maximum number of entries searched, from the end of a log.
const ENTRIES_MAX: u64 = 200;

/// A filter on etcd members.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct MemberFilter {
    /// The 0-based index of the master; `None` matches any.
    master: Option<u8>,
    condition: Option<MemberCondition>,
}

/// A condition on a member. Other members are identified by master index.
#[derive(Clone, PartialEq, Eq, Debug)]
enum MemberCondition {
    Role(Role),
    Leader(u8),
    Term(u64),
    Learner(bool),
    Vote { from: u8, granted: bool },
    Last(u64),
    Committed(u64),
    Entry(EntrySelector, EntryCondition),
    Sends(MessageType),
    Unanswered(Option<u8>),
}

/// A selector for a log entry.
#[derive(Clone, PartialEq, Eq, Debug)]
enum EntrySelector {
    Key(Str),
    Value(Str),
    Term(u64),
}

/// A condition on a log entry.
#[derive(Clone, PartialEq, Eq, Debug)]
enum EntryCondition {
    Stored(bool),
    Committed(bool),
    Copies(usize),
}

impl MemberFilter {
    /// Parses `etcd/MASTER FIELD is VALUE`, whose first token is `token`.
    pub(super) fn parse(
        token: Token<'_>,
        tokens: &mut Tokens<'_>,
        topology: &Topology,
    ) -> Result<Self, ScriptError> {
        let name = token.text.strip_prefix("etcd/");
        let master = name.map(|name| master(name, token, topology)).transpose()?;
        let condition = tokens
            .next()
            .map(|field| MemberCondition::parse(field, tokens, topology))
            .transpose()?;
        Ok(Self { master, condition })
    }

    /// Counts the running members that match.
    pub(super) fn count(&self, cluster: &Cluster) -> usize {
        let masters = match self.master {
            Some(master) => master..master + 1,
            None => 0..cluster.topology().masters(),
        };
        let members = masters.filter_map(|at| cluster.etcd(at));
        members
            .filter(|it| {
                self.condition.as_ref().is_none_or(|condition| condition.matches(it, cluster))
            })
            .count()
    }
}

impl MemberCondition {
    /// Parses `FIELD is VALUE`, whose first token is `field`.
    fn parse(
        field: Token<'_>,
        tokens: &mut Tokens<'_>,
        topology: &Topology,
    ) -> Result<Self, ScriptError> {
        let (path, part) = field.text.rsplit_once('.').unwrap_or((field.text, ""));
        let (list, chosen) = path.split_once('[').unwrap_or((path, ""));
        let chosen = chosen.strip_suffix(']').and_then(|chosen| chosen.split_once('='));
        take_is(tokens)?;
        let value = tokens.require("a value")?;
        Ok(match (list, chosen, part) {
            ("role", None, "") => Self::Role(role(value)?),
            ("leader", None, "") => Self::Leader(master(value.text, value, topology)?),
            ("term", None, "") => Self::Term(value.number()?),
            ("learner", None, "") => Self::Learner(parse_bool(value)?),
            ("votes", Some(("from", name)), "granted") => {
                Self::Vote { from: master(name, field, topology)?, granted: parse_bool(value)? }
            }
            ("log", None, "last") => Self::Last(value.number()?),
            ("log", None, "committed") => Self::Committed(value.number()?),
            ("log", Some((selector, wanted)), part) => Self::Entry(
                EntrySelector::parse(selector, wanted, field)?,
                EntryCondition::parse(part, field, value)?,
            ),
            ("sends", None, "") => Self::Sends(message(value)?),
            ("unanswered", None, "") if value.text == "none" => Self::Unanswered(None),
            ("unanswered", None, "") => {
                Self::Unanswered(Some(master(value.text, value, topology)?))
            }
            _ => {
                return Err(field.error(
                    "a member of etcd has role, leader, term, learner, votes[from=NAME].granted, \
                     log.last, log.committed, log[key=KEY].stored, sends and unanswered",
                ));
            }
        })
    }

    fn matches(&self, member: &Member, cluster: &Cluster) -> bool {
        let node = member.node();
        match self {
            Self::Role(role) => node.role() == *role,
            Self::Leader(at) => member_id(cluster, *at) == Some(node.leader()),
            Self::Term(term) => node.term() == *term,
            Self::Learner(expected) => node.members().learners.contains(&node.id()) == *expected,
            Self::Vote { from, granted } => {
                let id = member_id(cluster, *from);
                node.votes().any(|(from, vote)| Some(from) == id && vote == *granted)
            }
            Self::Unanswered(from) => {
                let waiting = member.unanswered().map(|it| Some(it.from));
                waiting == from.map(|at| member_id(cluster, at))
            }
            Self::Last(index) => node.last_index() == *index,
            Self::Committed(index) => node.commit_index() == *index,
            Self::Entry(selector, entry_condition) => {
                let last = node.last_index();
                let entries = (last.saturating_sub(ENTRIES_MAX) + 1..=last).rev();
                let mut entries = entries.filter_map(|index| node.entry(index));
                let found = entries.find(|entry| selector.matches(entry));
                found.is_some_and(|entry| entry_condition.matches(entry.index, member))
            }
            Self::Sends(kind) => {
                let sent = cluster.in_flight().filter(|(.., packet)| packet.sent <= cluster.now());
                { sent }.any(|(.., packet)| match &packet.payload {
                    Packed::Peer(peer) => {
                        (peer.message.kind, peer.message.from) == (*kind, node.id())
                    }
                    _ => false,
                })
            }
        }
    }
}

impl EntrySelector {
    fn parse(selector: &str, wanted: &str, field: Token<'_>) -> Result<Self, ScriptError> {
        Ok(match selector {
            "key" => Self::Key(wanted.into()),
            "value" => Self::Value(wanted.into()),
            "term" => Self::Term(Token { text: wanted, ..field }.number()?),
            _ => return Err(field.error("select an entry by key=, value= or term=")),
        })
    }

    fn matches(&self, entry: &Entry<Proposal<Stored>>) -> bool {
        if let Self::Term(term) = self {
            return entry.term == *term;
        }
        let Payload::Data(proposal) = &entry.payload else { return false };
        let Command::Txn(txn) = proposal.command() else { return false };
        txn.success.iter().any(|op| match (op, self) {
            (Op::Put { key, .. }, Self::Key(wanted)) => key == wanted,
            (Op::Put { value: Stored::Text(text), .. }, Self::Value(wanted)) => text == wanted,
            _ => false,
        })
    }
}

impl EntryCondition {
    fn parse(part: &str, field: Token<'_>, value: Token<'_>) -> Result<Self, ScriptError> {
        Ok(match part {
            "stored" => Self::Stored(parse_bool(value)?),
            "committed" => Self::Committed(parse_bool(value)?),
            "copies" => Self::Copies(value.number()?),
            _ => return Err(field.error("expected stored, committed or copies")),
        })
    }

    fn matches(&self, index: u64, member: &Member) -> bool {
        let node = member.node();
        match self {
            Self::Stored(expected) => (index <= node.stable_index()) == *expected,
            Self::Committed(expected) => (index <= node.commit_index()) == *expected,
            Self::Copies(count) => {
                let has = node.progress().filter(|(_, progress)| progress.matched >= index);
                node.role() == Role::Leader && has.count() == *count
            }
        }
    }
}

/// Returns the index of the master called `name`; errors point at `token`.
fn master(name: &str, token: Token<'_>, topology: &Topology) -> Result<u8, ScriptError> {
    let host = topology.host(&escape::unescape(name)).filter(|host| topology.is_master(*host));
    let at = host.and_then(|host| u8::try_from(host.0).ok());
    at.ok_or_else(|| token.error("there is no such master"))
}

/// Returns the ID of the member on a master, running or not.
fn member_id(cluster: &Cluster, at: u8) -> Option<u64> {
    let running = cluster.etcd(at).map(|member| member.node().id());
    running.or_else(|| cluster.etcd_disk(at).map(Disk::id))
}

fn role(value: Token<'_>) -> Result<Role, ScriptError> {
    Ok(match value.text {
        "leader" => Role::Leader,
        "follower" => Role::Follower,
        "candidate" => Role::Candidate,
        "pre-candidate" => Role::PreCandidate,
        _ => {
            return Err(value.error("a role is leader, follower, candidate or pre-candidate"));
        }
    })
}

/// The Raft message types that `sends` accepts.
const MESSAGES: [MessageType; 10] = [
    MessageType::MsgPreVote,
    MessageType::MsgPreVoteResp,
    MessageType::MsgVote,
    MessageType::MsgVoteResp,
    MessageType::MsgHeartbeat,
    MessageType::MsgHeartbeatResp,
    MessageType::MsgApp,
    MessageType::MsgAppResp,
    MessageType::MsgSnap,
    MessageType::MsgTimeoutNow,
];

fn message(value: Token<'_>) -> Result<MessageType, ScriptError> {
    let found = MESSAGES.into_iter().find(|kind| kind.to_string() == value.text);
    found.ok_or_else(|| {
        let names = MESSAGES.map(|kind| kind.to_string()).join(", ");
        value.error(format!("members send {names}"))
    })
}

fn parse_bool(value: Token<'_>) -> Result<bool, ScriptError> {
    value.text.parse().map_err(|_| value.error("expected true or false"))
}

//! Packet summaries, used for records, link labels and hashes.

use std::fmt;
use std::sync::Arc;

use super::event::Payload;
use orrery_api::rpc::{FromNode, ResponseBody, ToClient, ToNode, ToServer};
use orrery_api::{Key, Resource};
use orrery_apiserver::{RequestInfo, Stored};
use orrery_etcd::mvcc::{self, Op, Txn};
use orrery_etcd::raft::MessageType;
use orrery_etcd::rpc;
use orrery_sim::{Address, Fingerprint};

/// A packet's sender, receiver and summarized payload.
#[derive(Clone, PartialEq, Debug)]
pub struct Summary {
    /// The sender.
    pub from: Address,
    /// The receiver.
    pub to: Address,
    /// The summarized payload.
    pub said: PayloadSummary,
}

/// A summary of a packet's payload.
#[derive(Clone, PartialEq, Debug)]
pub enum PayloadSummary {
    /// A Raft message between etcd members.
    Raft {
        kind: MessageType,
        /// The sender's term.
        term: u64,
        /// A log index.
        index: u64,
        /// The number of entries in the message.
        entries: u32,
        /// Whether the message is a rejection.
        reject: bool,
    },
    /// A client request to an etcd member.
    Store(StoreVerb, mvcc::Key),
    /// An etcd response: the revision and whether the request succeeded.
    Stored(u64, bool),
    /// etcd watch events: their count and the revision they reach.
    Changes(u32, u64),
    /// A request to an apiserver or a kubelet.
    Request(Arc<RequestInfo>),
    /// A client's cancellation of a watch.
    Cancel,
    /// A response with its HTTP status code.
    Response(u16),
    /// Watch events: their count, the resource, and the first event's object and revision.
    Events(u32, Resource, Key, u64),
    /// A watch bookmark with its revision.
    Bookmark(u64),
    WatchClosed,
    /// Streamed data between a client and a container.
    More,
    /// A health check with its path.
    Probe(&'static str),
    /// A health check response: whether the component is healthy.
    Probed(bool),
}

/// The kind of an etcd request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StoreVerb {
    Range,
    Put,
    Delete,
    Compact,
    /// A lease operation, such as grant or revoke.
    Lease,
    Watch,
    Status,
    /// Maintenance: alarms, hashes, defragmentation and snapshots.
    Maintain,
    /// Listing or changing members, or transferring leadership.
    Members,
}

impl PayloadSummary {
    /// Summarizes `payload`.
    pub fn of(payload: &Payload) -> Self {
        match payload {
            Payload::Peer(peer) => {
                let message = &peer.message;
                Self::Raft {
                    kind: message.kind,
                    term: message.term,
                    index: message.index,
                    entries: message.entries.len() as u32,
                    reject: message.reject,
                }
            }
            Payload::StoreRequest(_, request) => Self::of_store(request),
            Payload::StoreResponse(_, response) => {
                Self::Stored(response.revision, response.result.is_ok())
            }
            Payload::StoreEvents(_, Ok(events)) => {
                Self::Changes(events.events.len() as u32, events.revision)
            }
            Payload::StoreEvents(_, Err(_)) => Self::Changes(0, 0),
            Payload::ToServer(ToServer::Request(_, request)) => {
                Self::Request(RequestInfo::of(&request.call).into())
            }
            Payload::ToServer(ToServer::Cancel(_)) | Payload::StoreCancel(_) => Self::Cancel,
            Payload::ToClient(ToClient::Response(_, response)) => match &response.result {
                Ok(ResponseBody::Http(response)) => Self::Response(response.code),
                Ok(_) => Self::Response(200),
                Err(status) => Self::Response(status.code),
            },
            Payload::ToNode(ToNode::Ask(_, request)) => {
                let what = RequestInfo {
                    verb: request.how.verb(),
                    resource: Resource::PODS,
                    part: request.how.part(),
                    key: request.pod.clone(),
                    path: None,
                };
                Self::Request(what.into())
            }
            Payload::ToNode(ToNode::Cancel(_)) => Self::Cancel,
            Payload::FromNode(FromNode::Answer(_, http)) => Self::Response(http.code),
            Payload::FromNode(FromNode::Refused(_)) => Self::Response(503),
            Payload::FromNode(FromNode::End(_)) => Self::WatchClosed,
            Payload::ToServer(ToServer::Input(..))
            | Payload::ToNode(ToNode::Input(..))
            | Payload::ToClient(ToClient::Declining(..))
            | Payload::FromNode(FromNode::More(..) | FromNode::Declining(..)) => Self::More,
            Payload::ToClient(ToClient::Frames(_, events, _)) if events.is_empty() => Self::More,
            Payload::ToClient(ToClient::Events(_, events) | ToClient::Frames(_, events, _)) => {
                Self::of_events(events)
            }
            Payload::ToClient(ToClient::WatchClosed(..)) => Self::WatchClosed,
            Payload::Probe(path) => Self::Probe(path),
            Payload::Probed(ready) => Self::Probed(*ready),
        }
    }

    fn of_store(request: &rpc::Request<Stored>) -> Self {
        let none = mvcc::Key::default;
        match request {
            rpc::Request::Range { range, .. } => Self::Store(StoreVerb::Range, range.start.clone()),
            rpc::Request::Txn(txn) => Self::of_txn(txn),
            rpc::Request::Compact { .. } => Self::Store(StoreVerb::Compact, none()),
            rpc::Request::Watch { range, .. } => Self::Store(StoreVerb::Watch, range.start.clone()),
            rpc::Request::WatchProgress { .. } => Self::Store(StoreVerb::Watch, none()),
            rpc::Request::LeaseGrant { .. }
            | rpc::Request::LeaseRevoke { .. }
            | rpc::Request::LeaseKeepAlive { .. }
            | rpc::Request::LeaseTimeToLive { .. }
            | rpc::Request::Leases => Self::Store(StoreVerb::Lease, none()),
            rpc::Request::Connect | rpc::Request::Handshake(_) | rpc::Request::Status => {
                Self::Store(StoreVerb::Status, none())
            }
            rpc::Request::HashKv { .. }
            | rpc::Request::Alarms
            | rpc::Request::Disarm(_)
            | rpc::Request::Defragment
            | rpc::Request::Snapshot => Self::Store(StoreVerb::Maintain, none()),
            rpc::Request::Members { .. }
            | rpc::Request::MemberAdd { .. }
            | rpc::Request::MemberPromote { .. }
            | rpc::Request::MemberRemove { .. }
            | rpc::Request::MemberUpdate { .. }
            | rpc::Request::MoveLeader { .. } => Self::Store(StoreVerb::Members, none()),
        }
    }

    /// Summarizes a transaction by its last operation; earlier ones are bookkeeping.
    fn of_txn(txn: &Txn<Stored>) -> Self {
        match txn.success.last() {
            Some(Op::Put { key, .. } | Op::Rewrite { key, .. }) => {
                Self::Store(StoreVerb::Put, key.clone())
            }
            Some(Op::Delete { range }) => Self::Store(StoreVerb::Delete, range.start.clone()),
            Some(Op::Range { range, .. }) => Self::Store(StoreVerb::Range, range.start.clone()),
            None => Self::Store(StoreVerb::Range, mvcc::Key::default()),
        }
    }

    fn of_events(events: &[orrery_api::rpc::WatchEvent]) -> Self {
        let Some(first) = events.first() else { return Self::Bookmark(0) };
        match first.change() {
            Some(change) => {
                let object = change.object();
                let count = events.len() as u32;
                Self::Events(count, object.resource(), object.key(), change.revision)
            }
            None => Self::Bookmark(first.revision()),
        }
    }

    #[inline(always)]
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        match self {
            Self::Raft { kind, term, index, entries, reject } => {
                hash.u64(*kind as u64 | u64::from(*reject) << 8 | u64::from(*entries) << 16);
                hash.u64(*term);
                hash.u64(*index);
            }
            Self::Store(verb, key) => {
                hash.u64(*verb as u64);
                hash.str(key);
            }
            Self::Stored(revision, ok) => hash.u64(revision << 1 | u64::from(*ok)),
            Self::Changes(count, revision) => {
                hash.u64((*count).into());
                hash.u64(*revision);
            }
            Self::Request(what) => {
                hash.str(what.verb);
                hash.str(what.key.as_str());
                what.path.iter().for_each(|path| hash.str(path));
            }
            Self::Response(code) => hash.u64((*code).into()),
            Self::Events(count, _, key, _) => {
                hash.u64((*count).into());
                hash.str(key.as_str());
            }
            Self::Bookmark(revision) => hash.u64(*revision),
            Self::Cancel => hash.u64(1),
            Self::WatchClosed => hash.u64(2),
            Self::Probe(_) => hash.u64(3),
            Self::Probed(ready) => hash.u64(4 + u64::from(*ready)),
            Self::More => hash.u64(6),
        }
    }

    /// Returns the object that the payload is about, if any.
    pub fn subject(&self) -> Option<(Resource, Key)> {
        match self {
            Self::Request(what) if !what.key.name().is_empty() => {
                Some((what.resource, what.key.clone()))
            }
            Self::Events(_, resource, key, _) => Some((*resource, key.clone())),
            _ => None,
        }
    }
}

impl Summary {
    #[inline(always)]
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        for address in [self.from, self.to] {
            hash.u64(u64::from(address.host.0) << 16 | u64::from(address.port));
        }
        self.said.hash_into(hash);
    }
}

/// Formats the summary briefly enough to label a link.
impl fmt::Display for PayloadSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Raft { kind, entries: 0, reject, .. } => {
                write!(f, "{kind}{}", if *reject { " (rejected)" } else { "" })
            }
            Self::Raft { kind, entries, .. } => write!(f, "{kind} ×{entries}"),
            Self::Store(verb, key) => {
                let verb = format!("{verb:?}").to_lowercase();
                write!(f, "{verb} {}", key.strip_prefix("/registry/").unwrap_or(key))
            }
            Self::Stored(revision, true) => write!(f, "rev {revision}"),
            Self::Stored(_, false) => f.write_str("refused"),
            Self::Changes(count, revision) => write!(f, "{count} changes, rev {revision}"),
            Self::Request(what) => what.fmt(f),
            Self::Cancel => f.write_str("cancel watch"),
            Self::Response(code) => write!(f, "{code}"),
            Self::Events(1, resource, key, _) => write!(f, "{} {key}", resource.info().kind),
            Self::Events(count, resource, ..) => write!(f, "{count} {}", resource.info().plural),
            Self::Bookmark(revision) => write!(f, "bookmark {revision}"),
            Self::WatchClosed => f.write_str("watch closed"),
            Self::More => f.write_str("stream"),
            Self::Probe(path) => write!(f, "GET /{path}"),
            Self::Probed(true) => f.write_str("ok"),
            Self::Probed(false) => f.write_str("not ready"),
        }
    }
}

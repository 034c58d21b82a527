//! Converts timeline records into the page's events (`ActivityEvent`).
//!
//! Text produced by Kubernetes itself is passed through verbatim; everything else becomes a
//! structured event that the page translates.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use orrery_cluster::{
    Component, Origin, PayloadSummary, Record, Session, StoreVerb, Topology, Writer, run_of,
};
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_etcd::KeyChange;
use orrery_etcd::raft::MessageType;
use orrery_etcd::raft::Role;
use orrery_kubelet::{self as kubelet, ContainerRecord};
use orrery_scheduler as scheduler;
use orrery_scheduler::explain::{Decided, Decision};
use orrery_timeline::{self as timeline, Payload};
use orrery_view::geometry::label::short_name;
use orrery_view::story::{ActivityEvent, Actor};
use orrery_view::stream::RecordKind;
use orrery_view::subject::{Location, ObjectId, Part, Subject};

use super::command_events::{command_event, run_event};
use super::names::{
    address_location, component_location, hop_location, id_from_store_key, object_id,
};
use super::records::{Entry, written_key};
use super::wake_reasons;

/// The most characters of a name in a message's label.
const NAME_MAX: usize = 14;

/// A record prepared for display.
pub(crate) struct RecordView {
    pub kind: RecordKind,
    /// The component that reported it; `None` for the user.
    pub location: Option<Location>,
    pub event: ActivityEvent,
    /// The subject that a click selects.
    pub subject: Option<Subject>,
}

/// Prepares `record` for display.
pub(crate) fn describe(record: &Entry, session: &Session) -> RecordView {
    let cluster = session.cluster();
    let location = reporter(record, cluster.topology());
    let run = match &record.payload {
        Record::Command(command) => run_of(command, cluster.terminal().runs(), session.timeline()),
        _ => None,
    };
    let event = run.map_or_else(|| event(record, location.as_ref(), session), run_event);
    let subject = match (written_key(record), record.payload.subject()) {
        (Some(key), _) => id_from_store_key(key).map(Subject::Object),
        (_, Some((resource, key))) if !key.name().is_empty() => {
            Some(object_id(resource, &key).into())
        }
        _ => location.clone().map(Subject::Place),
    };
    RecordView { kind: kind(&record.payload), location, event, subject }
}

/// Like [`describe`], but a command line has its result even if that lies after the present moment.
pub(crate) fn describe_in_hindsight(record: &Entry, session: &Session) -> RecordView {
    let mut view = describe(record, session);
    if let Record::Command(command) = &record.payload
        && let Some(run) = session.run_of(command)
    {
        view.event = run_event(run);
    }
    view
}

/// Returns the category of a record.
pub(crate) fn kind(record: &Record) -> RecordKind {
    match record {
        Record::Command(_) => RecordKind::Command,
        Record::Message(_) | Record::Lost(_) | Record::Timer(..) | Record::Broken { .. } => {
            RecordKind::Message
        }
        Record::Apiserver(..) => RecordKind::Message,
        // Leases and Events are written constantly, so they are classed with messages.
        Record::Etcd(_, etcd::Record::Written { .. }) if !record.is_of_story() => {
            RecordKind::Message
        }
        Record::Etcd(_, etcd::Record::Written { .. }) => RecordKind::Write,
        Record::Etcd(..) => RecordKind::Raft,
        _ => RecordKind::Action,
    }
}

/// Returns the component that reported a record; `None` for a user command.
fn reporter(record: &Entry, topology: &Topology) -> Option<Location> {
    let component = match &record.payload {
        Record::Command(_) => return None,
        Record::Message(summary) | Record::Lost(summary) => {
            return Some(address_location(summary.to, topology));
        }
        Record::Broken { end, .. } => return Some(address_location(*end, topology)),
        Record::Timer(component, _) | Record::Started(component) | Record::Stopped(component) => {
            *component
        }
        Record::Hop(host, hop) => return Some(hop_location(*host, hop, topology)),
        Record::Power(host, _) => return Some(Location::part(topology.name(*host), Part::Host)),
        Record::Kubelet(host, _) => Component::Kubelet(*host),
        Record::Proxy(host, _) => Component::Proxy(*host),
        Record::Addon(host, _) => Component::Addons(*host),
        Record::Apiserver(at, _) => Component::Apiserver(*at),
        Record::Scheduler(at, _) => Component::Scheduler(*at),
        Record::Controllers(at, _) => Component::ControllerManager(*at),
        Record::LoadBalancer(_) => Component::LoadBalancer,
        Record::Terminal(_) => Component::Terminal,
        Record::Etcd(at, _) => Component::Etcd(*at),
    };
    Some(component_location(component, topology))
}

fn event(record: &Entry, location: Option<&Location>, session: &Session) -> ActivityEvent {
    let topology = session.cluster().topology();
    let at = |address| address_location(address, topology);
    let here = || location.cloned().unwrap_or(Location::Terminal);
    let verbatim = |text: SmolStr| ActivityEvent::Said(actor_at(location), text);
    let text = || record.payload.to_smolstr();
    match &record.payload {
        Record::Command(command) => command_event(command, topology),
        Record::Message(it) => ActivityEvent::Arrived(at(it.from), at(it.to), label(&it.said)),
        Record::Lost(it) => ActivityEvent::Lost(at(it.from), at(it.to), label(&it.said)),
        Record::Timer(_, timer) => ActivityEvent::Woke(here(), wake_reasons::of(timer)),
        Record::Broken { peer, .. } => ActivityEvent::Broke(here(), at(*peer)),
        Record::Started(_) => ActivityEvent::Began(here()),
        Record::Stopped(_) => ActivityEvent::Ended(here()),
        Record::Power(host, on) => ActivityEvent::Powered(topology.name(*host).clone(), *on),
        Record::Etcd(at, etcd::Record::Role { role, term, leader_name, .. }) => {
            role_event(*role, *term, leader_name, topology.name(topology.master(*at)).clone())
        }
        Record::Etcd(_, etcd::Record::Written { key, change, .. }) => {
            match (id_from_store_key(key), writer(record, session)) {
                // The apiserver allocates a Service's address within the client's request.
                (Some(id), _) if id.kind == "IPAddress" => {
                    write_event(Actor::Client("kube-apiserver".into()), id, *change)
                }
                (Some(id), actor) => write_event(actor, id, *change),
                (None, _) => verbatim(key.clone()),
            }
        }
        Record::Etcd(_, etcd::Record::Committed { term, index }) => {
            ActivityEvent::Committed(*index, *term)
        }
        Record::Scheduler(_, scheduler::Record::Decided(decision)) => decision_event(decision),
        Record::Kubelet(_, kubelet::Record::Container(about, at, record)) => match record {
            ContainerRecord::Pulling(image) => {
                ActivityEvent::Pulling(about.node.clone(), image.to_smolstr())
            }
            ContainerRecord::Started => {
                let name = about.containers.get(usize::from(*at)).cloned();
                ActivityEvent::Started(about.node.clone(), name.unwrap_or_default())
            }
            _ => verbatim(text()),
        },
        Record::Controllers(_, controllers::Record::Synced { controller, .. }) => {
            // The line is prefixed with the controller's name.
            let text = text();
            let line = text.split_once(": ").map_or(text.as_str(), |(_, line)| line);
            ActivityEvent::Said(controller_actor(controller.as_str()), line.into())
        }
        Record::Addon(_, record) => {
            ActivityEvent::Said(Actor::Client(record.pod.name().into()), record.kind.to_smolstr())
        }
        _ => verbatim(text()),
    }
}

/// Returns the actor for a component; `None` stands for the user.
pub(crate) fn actor_at(location: Option<&Location>) -> Actor {
    match location {
        None => Actor::Person,
        Some(Location::Balancer) => Actor::Balancer,
        Some(Location::Terminal) => Actor::Client("kubectl".into()),
        Some(Location::Part(host, part)) => match part {
            Part::Etcd => Actor::Etcd(host.clone()),
            Part::Apiserver => Actor::Apiserver(host.clone()),
            Part::Scheduler => Actor::Scheduler,
            Part::Controllers => Actor::Client("kube-controller-manager".into()),
            Part::Kubelet | Part::Runtime | Part::Host => Actor::Kubelet(host.clone()),
            Part::Proxy => Actor::Client(Location::part(host, *part).label().into()),
        },
    }
}

/// Returns the actor for a controller, named without its `-controller` suffix.
fn controller_actor(name: &str) -> Actor {
    let short = name.strip_suffix("-controller").unwrap_or(name);
    Actor::Controller(short.into())
}

/// Returns the event for a write to an object.
pub(crate) fn write_event(actor: Actor, id: ObjectId, change: KeyChange) -> ActivityEvent {
    match change {
        KeyChange::Created => ActivityEvent::Created(actor, id, None),
        KeyChange::Updated => ActivityEvent::Updated(actor, id),
        KeyChange::Deleted => ActivityEvent::Deleted(actor, id),
    }
}

/// Returns the client that requested a write, or the etcd member if none did.
pub(crate) fn writer(record: &Entry, session: &Session) -> Actor {
    let records = session.timeline();
    let topology = session.cluster().topology();
    let revisions = record.payload.written_revision().into_iter();
    let mut writes = revisions.flat_map(|revision| records.writes(revision));
    // A restored store reuses revisions, so the position must match too.
    let is_match = |write: &&timeline::Write<Origin>| {
        records.get(write.record).is_some_and(|other| other.position == record.position)
    };
    match writes.find(is_match).and_then(|write| write.origin.writer) {
        Some(writer) => writing_actor(writer, topology),
        None => actor_at(reporter(record, topology).as_ref()),
    }
}

pub(crate) fn writing_actor(writer: Writer, topology: &Topology) -> Actor {
    match writer {
        Writer::Controller(name) => controller_actor(name.as_str()),
        // The stand-ins share one address, so their actor names no node.
        Writer::At(address) if topology.component(address) == Some(Component::StandIns) => {
            Actor::Kubelet(SmolStr::default())
        }
        Writer::At(address) => actor_at(Some(&address_location(address, topology))),
    }
}

fn role_event(role: Role, term: u64, leader: &SmolStr, host: SmolStr) -> ActivityEvent {
    match role {
        Role::Leader => ActivityEvent::BecameLeader(host, term),
        Role::Candidate => ActivityEvent::Campaigned(host, term),
        Role::PreCandidate => ActivityEvent::AskedFirst(host, term),
        Role::Follower => {
            let leader = (!leader.is_empty()).then(|| leader.clone());
            ActivityEvent::Follows(host, leader, term)
        }
    }
}

/// Returns the event for a scheduling decision.
pub(crate) fn decision_event(decision: &Decision) -> ActivityEvent {
    match &decision.result {
        Decided::Chosen(node) => ActivityEvent::Scheduled(decision.feasible, node.clone()),
        Decided::Unschedulable(message, _) => ActivityEvent::NotScheduled(message.clone()),
    }
}

/// Returns a label of about a dozen characters for a message.
pub(crate) fn label(content: &PayloadSummary) -> SmolStr {
    match content {
        PayloadSummary::Raft { kind, index, entries, reject, term } => {
            raft_label(*kind, *index, *entries, *reject, *term)
        }
        PayloadSummary::Store(verb, key) => {
            let verb = match verb {
                StoreVerb::Range => "read",
                StoreVerb::Put => "put",
                StoreVerb::Delete => "delete",
                StoreVerb::Compact => "compact",
                StoreVerb::Lease => "lease",
                StoreVerb::Watch => "watch",
                StoreVerb::Status => "status",
                StoreVerb::Maintain => "maintain",
                StoreVerb::Members => "members",
            };
            match id_from_store_key(key) {
                Some(id) => format_smolstr!("{verb} {}", object_label(&id)),
                None => SmolStr::new_static(verb),
            }
        }
        PayloadSummary::Request(request) if request.key.name().is_empty() => {
            format_smolstr!("{} {}", request.verb, request.resource.info().plural)
        }
        PayloadSummary::Request(request) => {
            let id = object_id(request.resource, &request.key);
            format_smolstr!("{} {}", request.verb, object_label(&id))
        }
        PayloadSummary::Stored(revision, true) => format_smolstr!("revision {revision}"),
        PayloadSummary::Changes(_, revision) => format_smolstr!("up to {revision}"),
        PayloadSummary::Events(1, resource, key, _) => {
            format_smolstr!("watch {}", object_label(&object_id(*resource, key)))
        }
        PayloadSummary::Events(count, resource, ..) => {
            format_smolstr!("{count} {}", resource.info().plural)
        }
        PayloadSummary::Bookmark(_) => SmolStr::new_static("bookmark"),
        PayloadSummary::Cancel => SmolStr::new_static("cancel"),
        PayloadSummary::WatchClosed => SmolStr::new_static("watch ends"),
        PayloadSummary::Probe(path) => format_smolstr!("{path}?"),
        PayloadSummary::Probed(true) => SmolStr::new_static("ready"),
        other => other.to_smolstr(),
    }
}

/// Returns a one-word label for an object. Event and Lease names are uninformative.
fn object_label(id: &ObjectId) -> SmolStr {
    match id.kind.as_str() {
        "Event" => "event".into(),
        "Lease" => "lease".into(),
        _ => short_name(&id.name, NAME_MAX).into(),
    }
}

fn raft_label(kind: MessageType, index: u64, entries: u32, reject: bool, term: u64) -> SmolStr {
    use MessageType::*;
    let verdict = if reject { "no" } else { "yes" };
    match kind {
        MsgHeartbeat => "heartbeat".into(),
        MsgHeartbeatResp => "heartbeat ok".into(),
        MsgApp if entries == 0 => format_smolstr!("commit {index}"),
        MsgApp => format_smolstr!("append {}", index + u64::from(entries)),
        MsgAppResp if reject => format_smolstr!("reject {index}"),
        // This is how a member answers a leader of an earlier term.
        MsgAppResp if index == 0 => format_smolstr!("term {term}"),
        MsgAppResp => format_smolstr!("ok {index}"),
        MsgVote => format_smolstr!("vote? {term}"),
        MsgVoteResp => format_smolstr!("{verdict} {term}"),
        MsgPreVote => format_smolstr!("pre-vote? {term}"),
        MsgPreVoteResp => format_smolstr!("pre-{verdict} {term}"),
        MsgProp => "propose".into(),
        MsgReadIndex => "read index?".into(),
        MsgReadIndexResp => format_smolstr!("read {index}"),
        MsgSnap => "snapshot".into(),
        other => other.to_smolstr(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_marks_the_part_of_a_name_that_it_leaves_out() {
        let label = |name| object_label(&ObjectId::pod("default", name));
        assert_eq!(label("adopted-by-web"), "adopted-by-web");
        assert_eq!(label("web-7957885594-2xk7p"), "…-2xk7p");
    }
}

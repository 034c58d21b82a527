//! Converts timeline records into the page's events (`Deed`).
//!
//! Text produced by Kubernetes itself is passed through verbatim; everything else becomes a
//! structured event that the page translates.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use orrery_cluster::{
    Cluster, Command, Component, Origin, Places, Record, Said, StoreVerb, Writer,
};
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_etcd::KeyChange;
use orrery_etcd::raft::MessageType;
use orrery_etcd::raft::Role;
use orrery_kubelet::{self as kubelet, ContainerRecord};
use orrery_scheduler as scheduler;
use orrery_scheduler::explain::{Decided, Decision};
use orrery_timeline::{self as timeline, Payload, Timeline};
use orrery_view::story::{Actor, Deed, Fault};
use orrery_view::stream::RecordKind;
use orrery_view::subject::{ObjectId, Place, Subject};

use super::errands;
use super::names::{object_id, place_at, place_of, stored_at, subject};

/// The timeline of a session.
pub type Records = Timeline<Record>;

/// A record prepared for display.
pub struct Told {
    pub kind: RecordKind,
    /// The component that reported it; `None` for the user.
    pub place: Option<Place>,
    pub deed: Deed,
    /// The subject that a click selects.
    pub subject: Option<Subject>,
}

/// Prepares `record` for display.
pub fn tell(record: &timeline::Record<Record>, records: &Records, cluster: &Cluster) -> Told {
    let places = cluster.places();
    let place = teller(record, places);
    let deed = deed(record, place.as_ref(), records, places);
    let subject = match &record.payload {
        Record::Etcd(_, etcd::Record::Written { key, .. }) => stored_at(key).map(Subject::Object),
        other => subject(other.subject(), place.as_ref()),
    };
    Told { kind: kind(&record.payload), place, deed, subject }
}

/// Returns the category of a record.
pub fn kind(record: &Record) -> RecordKind {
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
fn teller(record: &timeline::Record<Record>, places: &Places) -> Option<Place> {
    let component = match &record.payload {
        Record::Command(_) => return None,
        Record::Message(summary) | Record::Lost(summary) => {
            return Some(place_at(summary.to, places));
        }
        Record::Broken { end, .. } => return Some(place_at(*end, places)),
        Record::Timer(component, _) | Record::Started(component) | Record::Stopped(component) => {
            *component
        }
        Record::Hop(host, _) if *host == places.person() => Component::Terminal,
        Record::Power(host, _) | Record::Kubelet(host, _) | Record::Hop(host, _) => {
            Component::Kubelet(*host)
        }
        Record::Proxy(host, _) => Component::Proxy(*host),
        Record::Addon(host, _) => Component::Addons(*host),
        Record::Apiserver(at, _) => Component::Apiserver(*at),
        Record::Scheduler(at, _) => Component::Scheduler(*at),
        Record::Controllers(at, _) => Component::ControllerManager(*at),
        Record::LoadBalancer(_) => Component::LoadBalancer,
        Record::Terminal(_) => Component::Terminal,
        Record::Etcd(at, _) => Component::Etcd(*at),
    };
    Some(place_of(component, places))
}

fn deed(
    record: &timeline::Record<Record>,
    place: Option<&Place>,
    records: &Records,
    places: &Places,
) -> Deed {
    let here = || place.cloned().unwrap_or(Place::Terminal);
    let said = |text: SmolStr| Deed::Said(speaker(place), text);
    let text = || record.payload.to_smolstr();
    match &record.payload {
        Record::Command(command) => command_deed(command, places),
        Record::Message(summary) => {
            let (from, to) = (place_at(summary.from, places), place_at(summary.to, places));
            Deed::Arrived(from, to, label(&summary.said))
        }
        Record::Lost(summary) => {
            let (from, to) = (place_at(summary.from, places), place_at(summary.to, places));
            Deed::Lost(from, to, label(&summary.said))
        }
        Record::Timer(_, timer) => Deed::Woke(here(), errands::of(timer)),
        Record::Broken { peer, .. } => Deed::Broke(here(), place_at(*peer, places)),
        Record::Started(_) => Deed::Began(here()),
        Record::Stopped(_) => Deed::Ended(here()),
        Record::Power(host, on) => Deed::Powered(places.name(*host).clone(), *on),
        Record::Etcd(at, etcd::Record::Role { role, term, leader_name, .. }) => {
            role_deed(*role, *term, leader_name, places.name(places.master(*at)).clone())
        }
        Record::Etcd(_, etcd::Record::Written { key, change, .. }) => {
            match (stored_at(key), writer(record, records, places)) {
                (Some(id), actor) => written(actor, id, *change),
                (None, _) => said(key.clone()),
            }
        }
        Record::Etcd(_, etcd::Record::Committed { term, index }) => Deed::Committed(*index, *term),
        Record::Scheduler(_, scheduler::Record::Decided(decision)) => decided(decision),
        Record::Kubelet(_, kubelet::Record::Container(about, at, record)) => match record {
            ContainerRecord::Pulling(image) => {
                Deed::Pulling(about.node.clone(), image.to_smolstr())
            }
            ContainerRecord::Started => {
                let name = about.containers.get(usize::from(*at)).cloned();
                Deed::Started(about.node.clone(), name.unwrap_or_default())
            }
            _ => said(text()),
        },
        Record::Controllers(_, controllers::Record::Synced { controller, .. }) => {
            // The line is prefixed with the controller's name.
            let text = text();
            let line = text.split_once(": ").map_or(text.as_str(), |(_, line)| line);
            Deed::Said(controller_actor(controller.as_str()), line.into())
        }
        _ => said(text()),
    }
}

/// Returns the actor for a component; `None` stands for the user.
pub fn speaker(place: Option<&Place>) -> Actor {
    use orrery_view::subject::Part;
    match place {
        None => Actor::Person,
        Some(Place::Balancer) => Actor::Balancer,
        Some(Place::Terminal) => Actor::Client("kubectl".into()),
        Some(Place::Part(host, part)) => match part {
            Part::Etcd => Actor::Etcd(host.clone()),
            Part::Apiserver => Actor::Apiserver(host.clone()),
            Part::Scheduler => Actor::Scheduler,
            Part::Controllers => Actor::Client("kube-controller-manager".into()),
            Part::Kubelet => Actor::Kubelet(host.clone()),
        },
    }
}

/// Returns the actor for a controller, named without its `-controller` suffix.
pub fn controller_actor(name: &str) -> Actor {
    let short = name.strip_suffix("-controller").unwrap_or(name);
    Actor::Controller(short.into())
}

/// Returns the event for a write to an object.
pub fn written(actor: Actor, id: ObjectId, change: KeyChange) -> Deed {
    match change {
        KeyChange::Created => Deed::Created(actor, id, None),
        KeyChange::Updated => Deed::Updated(actor, id),
        KeyChange::Deleted => Deed::Deleted(actor, id),
    }
}

/// Returns the client that requested a write, or the etcd member if none did.
pub fn writer(record: &timeline::Record<Record>, records: &Records, places: &Places) -> Actor {
    let written = record.payload.written_revision().into_iter();
    let mut writes = written.flat_map(|revision| records.writes(revision));
    // A restored store reuses revisions, so the position must match too.
    let is_it = |write: &&timeline::Write<Origin>| {
        records.get(write.record).is_some_and(|told| told.position == record.position)
    };
    match writes.find(is_it).and_then(|write| write.origin.writer) {
        Some(Writer::Controller(name)) => controller_actor(name.as_str()),
        Some(Writer::At(address)) => speaker(Some(&place_at(address, places))),
        None => speaker(teller(record, places).as_ref()),
    }
}

fn role_deed(role: Role, term: u64, leader: &SmolStr, host: SmolStr) -> Deed {
    match role {
        Role::Leader => Deed::BecameLeader(host, term),
        Role::Candidate => Deed::Campaigned(host, term),
        Role::PreCandidate => Deed::AskedFirst(host, term),
        Role::Follower => {
            let leader = (!leader.is_empty()).then(|| leader.clone());
            Deed::Follows(host, leader, term)
        }
    }
}

/// Returns the event for a scheduling decision.
pub fn decided(decision: &Decision) -> Deed {
    match &decision.result {
        Decided::Chosen(node) => Deed::Scheduled(decision.feasible, node.clone()),
        Decided::Unschedulable(message, _) => Deed::NotScheduled(message.clone()),
    }
}

/// Returns the event for a user command.
pub fn command_deed(command: &Command, places: &Places) -> Deed {
    let name = |host: &str| SmolStr::from(host);
    match command {
        Command::Type { line } => match line.strip_prefix("kubectl apply -f ") {
            Some(file) if !file.contains(' ') => Deed::Applied(file.into()),
            _ => Deed::Ran(line.into()),
        },
        Command::Write { name, .. } => Deed::Wrote(name.into()),
        Command::Interrupt => Deed::Ran("^C".into()),
        Command::PowerOff { host } => Deed::Fault(Fault::StopHost(name(host))),
        Command::PowerOn { host } => Deed::Fault(Fault::StartHost(name(host))),
        Command::Stop { component } => Deed::Fault(Fault::StopPart(place_of(*component, places))),
        Command::Start { component } => Deed::Fault(Fault::StartPart(place_of(*component, places))),
        Command::Cut { a, b } => Deed::Fault(Fault::CutLink(name(a), name(b))),
        Command::Mend { a, b } => Deed::Fault(Fault::HealLink(name(a), name(b))),
        Command::Isolate { host } => Deed::Fault(Fault::Isolate(name(host))),
        Command::MendAll => Deed::Fault(Fault::HealAll),
        Command::Finish { .. }
        | Command::Drill { .. }
        | Command::CutOneWay { .. }
        | Command::Worsen { .. }
        | Command::Partition { .. }
        | Command::Member { .. }
        | Command::Timers { .. }
        | Command::Tune { .. }
        | Command::Restore { .. }
        | Command::Message { .. }
        | Command::Http { .. }
        | Command::Input { .. }
        | Command::HangUp { .. } => Deed::Ran(command.to_smolstr()),
    }
}

/// Returns a label of about a dozen characters for a message.
pub fn label(said: &Said) -> SmolStr {
    let word = |verb: &'static str| SmolStr::new_static(verb);
    match said {
        Said::Raft { kind, index, entries, reject, term } => {
            raft_label(*kind, *index, *entries, *reject, *term)
        }
        Said::Store(verb, key) => {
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
            match stored_at(key) {
                Some(id) => format_smolstr!("{verb} {}", named(&id)),
                None => word(verb),
            }
        }
        Said::Request(what) if what.key.name().is_empty() => {
            format_smolstr!("{} {}", what.verb, what.resource.info().plural)
        }
        Said::Request(what) => {
            format_smolstr!("{} {}", what.verb, named(&object_id(what.resource, &what.key)))
        }
        Said::Stored(revision, true) => format_smolstr!("revision {revision}"),
        Said::Changes(_, revision) => format_smolstr!("up to {revision}"),
        Said::Events(1, resource, key, _) => {
            format_smolstr!("watch {}", named(&object_id(*resource, key)))
        }
        Said::Events(count, resource, ..) => {
            format_smolstr!("{count} {}", resource.info().plural)
        }
        Said::Bookmark(_) => word("bookmark"),
        Said::Cancel => word("cancel"),
        Said::WatchClosed => word("watch ends"),
        Said::Probe(page) => format_smolstr!("{page}?"),
        Said::Probed(true) => word("ready"),
        other => other.to_smolstr(),
    }
}

/// Returns a one-word label for an object. Event and Lease names are uninformative.
fn named(id: &ObjectId) -> SmolStr {
    match id.kind.as_str() {
        "Event" => "event".into(),
        "Lease" => "lease".into(),
        _ => short(&id.name).into(),
    }
}

/// Shortens a generated name to its random suffix, and any other name to 14 characters.
fn short(name: &str) -> &str {
    match name.rsplit_once('-') {
        Some((_, end)) if name.len() > 12 && end.len() >= 3 => end,
        _ => name.char_indices().nth(14).map_or(name, |(at, _)| &name[..at]),
    }
}

fn raft_label(kind: MessageType, index: u64, entries: u32, reject: bool, term: u64) -> SmolStr {
    use MessageType::*;
    let no = if reject { "no" } else { "yes" };
    match kind {
        MsgHeartbeat => "heartbeat".into(),
        MsgHeartbeatResp => "heartbeat ok".into(),
        MsgApp if entries == 0 => format_smolstr!("commit {index}"),
        MsgApp => format_smolstr!("append {}", index + u64::from(entries)),
        MsgAppResp if reject => format_smolstr!("reject {index}"),
        MsgAppResp => format_smolstr!("ok {index}"),
        MsgVote => format_smolstr!("vote? {term}"),
        MsgVoteResp => format_smolstr!("{no} {term}"),
        MsgPreVote => format_smolstr!("pre-vote? {term}"),
        MsgPreVoteResp => format_smolstr!("{no} {term}"),
        MsgProp => "propose".into(),
        MsgReadIndex => "read index?".into(),
        MsgReadIndexResp => format_smolstr!("read {index}"),
        MsgSnap => "snapshot".into(),
        other => other.to_smolstr(),
    }
}

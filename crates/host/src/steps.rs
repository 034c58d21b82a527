//! Summarizes the last step: its caption, the components involved and the objects changed.

use orrery_cluster::{Cluster, Record, Said};
use orrery_etcd as etcd;
use orrery_etcd::raft::MessageType;
use orrery_sim::RecordId;
use orrery_timeline as timeline;
use orrery_view::clock::Grain;
use orrery_view::flight::StepView;
use orrery_view::story::{Deed, Errand};
use orrery_view::stream::RecordKind;
use orrery_view::subject::{Place, Subject};

use super::deeds::{Records, kind, tell};
use super::names::{place_at, stored_at};

/// Maximum number of records searched for a caption while playing.
const LATEST_MAX: usize = 200;

type Entry = timeline::Record<Record>;

/// Summarizes a step of `step_size` whose first record is `from`.
pub fn step(from: RecordId, grain: Grain, records: &Records, cluster: &Cluster) -> StepView {
    let made = || {
        let made = records.from(from).take_while(|(id, _)| *id < cluster.next_record());
        made.map(|(_, record)| record)
    };
    // A step by message is one event; a longer step is summarized by its last event.
    let last = made().last().map(|record| record.position);
    let event = || made().filter(|record| Some(record.position) == last);
    let wakes = event().next().is_some_and(|record| matches!(record.payload, Record::Timer(..)));
    let wanted = |record: &&Entry| match grain {
        // A timer's effect is more informative than its firing.
        Grain::Message | Grain::Phase if wakes => is_outcome(&record.payload),
        Grain::Message | Grain::Tick | Grain::Phase => true,
        Grain::Term => matches!(record.payload, Record::Etcd(_, etcd::Record::Role { .. })),
        Grain::Write => is_write(&record.payload),
        Grain::Commit => is_commit(&record.payload),
        Grain::Action | Grain::Beat => record.payload.is_action(),
    };
    let main = event().find(wanted).or_else(|| event().next());
    let mut step = StepView::default();
    if let Some(main) = main {
        let told = tell(main, records, cluster);
        step.parts = match &told.deed {
            Deed::Arrived(from, to, _) => vec![from.clone(), to.clone()],
            _ => told.place.into_iter().collect(),
        };
        let outside = |place: &Place| !is_master(place, cluster);
        if step.parts.len() == 2 && step.parts.iter().any(outside) {
            step.parts.push(Place::Balancer);
        }
        step.deed = match told.deed {
            // A command that resumes is not worth a caption.
            Deed::Woke(_, Errand::GoOn) => None,
            Deed::Woke(place, Errand::Tick) if sends_heartbeats(&place, cluster) => {
                Some(Deed::Woke(place, Errand::SendHeartbeats))
            }
            deed => Some(deed),
        };
    }
    step.changed = event().filter_map(|record| changed(record, records, cluster)).collect();
    step
}

/// Returns whether the etcd member at `place` has just sent a heartbeat.
fn sends_heartbeats(place: &Place, cluster: &Cluster) -> bool {
    cluster.in_flight().any(|(_, _, packet)| {
        let said = Said::of(&packet.payload);
        packet.sent >= cluster.now()
            && matches!(said, Said::Raft { kind: MessageType::MsgHeartbeat, .. })
            && place_at(packet.from, cluster.places()) == *place
    })
}

/// Returns whether a record reports a committed etcd log entry.
fn is_commit(record: &Record) -> bool {
    is_write(record) || matches!(record, Record::Etcd(_, etcd::Record::Committed { .. }))
}

fn is_write(record: &Record) -> bool {
    matches!(record, Record::Etcd(_, etcd::Record::Written { .. }))
}

/// Returns whether a record is the result of an event: a commit, a role change or an action.
fn is_outcome(record: &Record) -> bool {
    is_commit(record)
        || matches!(record, Record::Etcd(_, etcd::Record::Role { .. }))
        || record.is_action()
}

/// Summarizes the last event.
pub fn last(records: &Records, cluster: &Cluster) -> StepView {
    match cluster.moment().position.checked_sub(1) {
        Some(position) => step(records.first_at(position), Grain::Message, records, cluster),
        None => StepView::default(),
    }
}

/// Summarizes the latest notable record, for use while playing.
pub fn latest(records: &Records, cluster: &Cluster) -> StepView {
    let last = RecordId(cluster.next_record().0.saturating_sub(1));
    let recent = records.back_from(last).take(LATEST_MAX).map(|(_, record)| record);
    let worth = |record: &&Entry| match kind(&record.payload) {
        RecordKind::Command | RecordKind::Action => record.payload.is_action(),
        RecordKind::Write => changed(record, records, cluster).is_some(),
        RecordKind::Raft | RecordKind::Message => false,
    };
    let deed = { recent }.find(worth).map(|record| tell(record, records, cluster).deed);
    StepView { deed, ..StepView::default() }
}

/// Returns the object or etcd member that a record visibly changes.
fn changed(record: &Entry, records: &Records, cluster: &Cluster) -> Option<Subject> {
    match &record.payload {
        Record::Etcd(_, etcd::Record::Written { key, .. }) => {
            let id = stored_at(key)?;
            (id.kind != "Lease" && id.kind != "Event").then(|| id.into())
        }
        Record::Etcd(_, etcd::Record::Role { .. }) => {
            tell(record, records, cluster).place.map(Subject::Place)
        }
        _ => None,
    }
}

fn is_master(place: &Place, cluster: &Cluster) -> bool {
    let Place::Part(host, _) = place else { return false };
    cluster.places().host(host).is_some_and(|host| cluster.places().is_master(host))
}

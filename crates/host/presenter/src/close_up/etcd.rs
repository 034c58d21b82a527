//! etcd's latest writes, its size and its members.

use orrery_cluster::{Record, Session};
use orrery_etcd as etcd;
use orrery_view::close_up::{Database, Inside, KeyChange, KeyWrite};

const WRITES_MAX: usize = 6;
/// Maximum number of writes among which those are sought.
const SEARCHED_MAX: usize = 20_000;
/// The keys that are written all the time.
const ROUTINE: [&str; 3] = ["/registry/leases/", "/registry/masterleases/", "/registry/events/"];

pub(super) fn inside(session: &Session) -> (bool, Inside) {
    let cluster = session.cluster();
    let topology = cluster.topology();
    let members = || (0..topology.masters()).filter_map(|at| Some((at, cluster.etcd(at)?)));
    let furthest = members().map(|(_, it)| it).max_by_key(|it| it.state().store.revision());
    let database = furthest.map(|member| {
        let state = member.state();
        let status = member.status();
        let term = members().map(|(_, it)| it.node().term()).max();
        let members = members().map(|(at, it)| {
            let node = it.node();
            let leads = node.leader() == node.id() && Some(node.term()) == term;
            (topology.name(topology.master(at)).clone(), leads)
        });
        Database {
            revision: state.store.revision(),
            keys: state.store.len() as u32,
            bytes: status.db_bytes,
            quota: status.quota_bytes,
            alarms: state.alarms.iter().map(|it| it.kind.name().into()).collect(),
            writes: writes(session, state.store.revision()),
            members: members.collect(),
        }
    });
    (database.is_some(), Inside::Etcd(database))
}

/// Returns the latest writes that led to the revision `current`, newest first.
fn writes(session: &Session, current: u64) -> Vec<KeyWrite> {
    let records = session.timeline();
    let latest = records.writes_before(session.cluster().next_record()).take(SEARCHED_MAX);
    // Revisions only rise, so a higher one before a lower one was discarded by a restore.
    let mut highest = current;
    let mut lowest_kept = u64::MAX;
    let kept = latest.filter(|write| {
        if write.revision > highest {
            highest = highest.min(lowest_kept.saturating_sub(1));
            return false;
        }
        highest = write.revision;
        lowest_kept = write.revision;
        true
    });
    let all = kept.filter_map(|write| {
        let Record::Etcd(_, etcd::Record::Written { revision, key, change }) =
            &records.get(write.record)?.payload
        else {
            return None;
        };
        let change = match change {
            etcd::KeyChange::Created => KeyChange::Created,
            etcd::KeyChange::Updated => KeyChange::Updated,
            etcd::KeyChange::Deleted => KeyChange::Deleted,
        };
        let is_routine = ROUTINE.iter().any(|it| key.as_str().starts_with(it));
        (!is_routine).then(|| KeyWrite { revision: *revision, key: key.as_str().into(), change })
    });
    all.take(WRITES_MAX).collect()
}

//! The writes of the user's objects, with the objects before and after them.

use std::sync::Arc;

use orrery_api::{Key, Object, Resource};
use orrery_apiserver::{PREFIX, Stored, key_of};
use orrery_cluster::{Cluster, Component, Origin, Record, Session, Writer, is_high_churn};
use orrery_etcd as etcd;
use orrery_etcd::mvcc::{KeyRange, KeyValue};
use orrery_sim::{RecordId, Time};
use orrery_view::close_up::KeyChange;
use orrery_view::subject::ObjectId;

use crate::names::{custom_id, id_from_store_key, key, resource_of};

/// Maximum number of writes that are searched.
const SEARCHED_MAX: usize = 20_000;

type Version<'a> = Option<&'a Arc<KeyValue<Stored>>>;

pub(super) struct Write<'a> {
    pub record: RecordId,
    pub time: Time,
    pub position: u64,
    pub revision: u64,
    pub key: &'a str,
    pub id: ObjectId,
    pub change: KeyChange,
    pub origin: Origin,
}

impl Write<'_> {
    /// Returns the key's versions before and after; `None` if etcd has compacted the revision.
    pub(super) fn versions<'a>(&self, cluster: &'a Cluster) -> Option<[Version<'a>; 2]> {
        let events = cluster.store()?.since(self.revision - 1).ok()?.next()?;
        let event = events.iter().find(|it| it.key().as_str() == self.key)?;
        Some([event.before.as_ref(), event.now.as_ref()])
    }

    /// Like [`Self::versions`], but returns the objects.
    pub(super) fn objects<'a>(&self, cluster: &'a Cluster) -> Option<[Option<&'a Object>; 2]> {
        Some(self.versions(cluster)?.map(|it| it?.value.object()))
    }
}

/// Returns the write that a record reports: its key and its kind.
fn written(record: &Record) -> Option<(&str, KeyChange)> {
    let Record::Etcd(_, etcd::Record::Written { key, change, .. }) = record else { return None };
    let change = match change {
        etcd::KeyChange::Created => KeyChange::Created,
        etcd::KeyChange::Updated => KeyChange::Updated,
        etcd::KeyChange::Deleted => KeyChange::Deleted,
    };
    Some((key.as_str(), change))
}

/// Returns the writes that led to the moment shown, newest first. Those of the system's own objects
/// are left out, unless the user made them.
pub(super) fn latest(session: &Session) -> impl Iterator<Item = Write<'_>> {
    let start = session.done().first().map_or(u64::MAX, |it| it.at.position);
    let terminal = Writer::At(session.cluster().topology().address(Component::Terminal));
    let own = since(session, RecordId::default()).take_while(move |it| it.position >= start);
    own.filter(move |it| {
        let is_users = !it.id.is_system() && !it.id.namespace.is_empty();
        is_users || it.origin.writer == Some(terminal)
    })
}

/// Returns the writes from a record up to the moment shown, newest first, but no Lease or Event.
pub(super) fn since(session: &Session, first: RecordId) -> impl Iterator<Item = Write<'_>> {
    let cluster = session.cluster();
    let records = session.timeline();
    let all = records.writes_before(cluster.next_record()).take(SEARCHED_MAX);
    let all = all.take_while(move |write| write.record >= first);
    // Revisions only rise, so a higher one before a lower one was discarded by a restore.
    let mut highest = cluster.store().map_or(0, |it| it.revision());
    let mut lowest_kept = u64::MAX;
    let kept = all.filter(move |write| {
        if write.revision > highest {
            highest = highest.min(lowest_kept.saturating_sub(1));
            return false;
        }
        highest = write.revision;
        lowest_kept = write.revision;
        true
    });
    let entries = kept.filter_map(|write| Some((write, records.get(write.record)?)));
    entries.filter_map(move |(write, entry)| {
        let (key, change) = written(&entry.payload).filter(|(key, _)| !is_high_churn(key))?;
        let id = id_from_store_key(key).or_else(|| custom_id(cluster.store()?.keys(), key));
        // A key that `etcdctl` wrote need not be an object's.
        let id = id.unwrap_or_else(|| ObjectId::new("", "", key));
        Some(Write {
            record: write.record,
            time: entry.time,
            position: entry.position,
            revision: write.revision,
            key,
            id,
            change,
            origin: write.origin,
        })
    })
}

/// Returns an object as etcd had it at a revision. 0 stands for the present.
pub(super) fn object_at(cluster: &Cluster, id: &ObjectId, revision: u64) -> Option<Object> {
    let range = KeyRange::one(key_of(resource_of(&id.kind)?, &key(id)));
    cluster.store()?.range(&range, revision, 1).ok()?.kvs.first()?.value.object().cloned()
}

/// Returns the revision of an object's latest write. The stored object itself has none.
pub(super) fn last_revision(cluster: &Cluster, object: &Object) -> u64 {
    let key = key_of(object.resource(), &object.key());
    cluster.store().and_then(|it| it.get(&key)).map_or(0, |it| it.mod_revision)
}

/// Returns the objects of a resource in a namespace as etcd had them at a revision.
pub(super) fn objects_at(
    cluster: &Cluster,
    resource: Resource,
    namespace: &str,
    revision: u64,
) -> Vec<Object> {
    let range = KeyRange::prefix(&format!("{PREFIX}{}/{namespace}/", resource.info().storage));
    let found = cluster.store().and_then(|it| it.range(&range, revision, 0).ok());
    found.iter().flat_map(|it| &it.kvs).filter_map(|it| it.value.object().cloned()).collect()
}

/// Returns the object that controls another.
pub(super) fn controller_of(object: &Object) -> Option<ObjectId> {
    object.meta().controller().map(|it| ObjectId::new(&it.kind, object.namespace(), &it.name))
}

/// Returns the object of a kind that an object is, or that is among its owners.
pub(super) fn owner_of_kind(cluster: &Cluster, id: &ObjectId, kind: &str) -> Option<ObjectId> {
    /// A CronJob's pod has the most owners above it.
    const CHAIN_MAX: usize = 3;
    let above = |it: &ObjectId| controller_of(&object_at(cluster, it, 0)?);
    std::iter::successors(Some(id.clone()), above).take(CHAIN_MAX).find(|it| it.kind == kind)
}

/// Returns the ID of a pod.
pub(super) fn pod_id(key: &Key) -> ObjectId {
    ObjectId::pod(key.namespace(), key.name())
}

//! The user's keys that were written last, with their writers and watchers.

use orrery_api::types::{Pod, Service};
use orrery_api::{Object, Value};
use orrery_apiserver::{PREFIX, Stored};
use orrery_cluster::{Component, PayloadSummary, Record, Writer, etcd_client_for};
use orrery_etcd::mvcc;
use orrery_sim::{RecordId, SharedSort};
use orrery_view::close_up::{
    Database, Inside, KeyChange, KeyRow, KeyValue, Transfer, TransferKind,
};
use orrery_view::subject::{Location, Part};
use smol_str::{SmolStr, format_smolstr};

use super::writes::{self, Write};
use super::{Contents, Source};
use crate::map::pods::{status, workload};
use crate::names::{address_location, resource_of};
use crate::records::with_ids_since;

const ROWS_MAX: usize = 4;
/// Maximum number of writes whose way is shown.
const WRITES_MAX: usize = 6;
/// Maximum number of records between a write and the delivery of its watch event.
const DELIVERY_MAX: usize = 3000;

pub(super) fn inside(source: Source<'_>) -> Contents {
    let cluster = source.cluster();
    let members = (0..cluster.topology().masters()).filter_map(|at| cluster.etcd(at));
    let member = members.max_by_key(|it| it.state().store.revision())?;
    let state = member.state();
    let (latest, recent) = select(source);
    let row_of = |write: &Write<'_>| latest.iter().position(|it| it.key == write.key).unwrap_or(0);
    let mut transfers = Vec::new();
    for write in &recent {
        let value = match (write.change, write.versions(cluster)) {
            (KeyChange::Deleted, _) => KeyValue::Deleted,
            (_, Some([_, Some(now)])) => gist(now),
            _ => state
                .store
                .get(write.key)
                .filter(|it| it.mod_revision == write.revision)
                .map_or(KeyValue::Compacted, |it| gist(it)),
        };
        let sent = Transfer {
            record: write.record.0,
            revision: write.revision,
            row: row_of(write),
            program: writer(source, write),
            is_direct: is_direct(source, write),
            kind: TransferKind::Write(value),
        };
        transfers.extend(deliveries(source, write).into_iter().map(|(record, watcher)| Transfer {
            record: record.0,
            program: Some(watcher),
            kind: TransferKind::WatchEvent,
            ..sent.clone()
        }));
        transfers.push(sent);
    }
    // One message can carry several watch events.
    transfers.shared_sort_by_key(|it| (it.record, it.revision));
    let prefix = if latest.iter().all(|it| it.key.starts_with(PREFIX)) { PREFIX } else { "" };
    let row = |write: &Write<'_>| {
        let first = match recent.iter().rfind(|it| it.key == write.key) {
            Some(first) => first.versions(cluster).and_then(|[before, _]| before),
            None => state.store.get(write.key),
        };
        let object = state.store.get(write.key).or(first).and_then(|it| it.value.object());
        let pictures = source.cx.pictures;
        let has_color =
            matches!(write.id.kind.as_str(), "Pod" | "ReplicaSet") || write.id.keeps_pods();
        let owner = |it: &Object| match it.meta().controller() {
            Some(_) => workload(it, pictures.keys()),
            None => write.id.clone(),
        };
        KeyRow {
            key: write.key[prefix.len()..].into(),
            slot: object.filter(|_| has_color).map(|it| pictures.color_of(&owner(it))),
            first: first.map(|it| (gist(it), it.mod_revision)),
        }
    };
    let status = member.status();
    let record = RecordId(transfers.last().map_or(0, |it| it.record));
    let database = Database {
        revision: state.store.revision(),
        keys: state.store.len() as u32,
        bytes: status.db_bytes,
        bytes_in_use: status.db_bytes_in_use,
        quota: status.quota_bytes,
        alarms: state.alarms.iter().map(|it| it.kind.name().into()).collect(),
        prefix: prefix.into(),
        rows: latest.iter().map(row).collect(),
        transfers,
    };
    Some((record, Inside::Etcd(database)))
}

/// Returns the last write of each key that gets a row, and the recent writes, newest first.
fn select(source: Source<'_>) -> (Vec<Write<'_>>, Vec<Write<'_>>) {
    let session = source.cx.session;
    let cluster = source.cluster();
    let mut latest: Vec<Write<'_>> = Vec::new();
    for (at, write) in writes::latest(session).enumerate() {
        let stored = cluster.store().and_then(|it| it.get(write.key));
        // A restore takes writes back without a record.
        let stands = match write.change {
            KeyChange::Deleted => stored.is_none() && at < WRITES_MAX,
            _ => stored.is_some_and(|it| it.mod_revision == write.revision),
        };
        if stands && latest.iter().all(|it| it.key != write.key) {
            latest.push(write);
        }
        if latest.len() == ROWS_MAX {
            break;
        }
    }
    let has_row = |write: &Write<'_>| latest.iter().any(|it| it.key == write.key);
    let recent = writes::latest(session).take(WRITES_MAX).take_while(has_row).collect();
    latest.shared_sort_by_key(|write| {
        let present = cluster.store().and_then(|it| it.get(write.key));
        let known = present.or_else(|| write.versions(cluster)?[0]);
        known.map_or(write.revision, |it| it.create_revision)
    });
    (latest, recent)
}

fn gist(stored: &mvcc::KeyValue<Stored>) -> KeyValue {
    let Some(object) = stored.value.object() else { return KeyValue::Version(stored.version) };
    let number = |value: &Value| value.as_int().and_then(|it| u32::try_from(it).ok());
    if let Some(pod) = object.get::<Pod>() {
        return KeyValue::Pod(pod.spec.node_name.clone(), status(object, pod).0);
    }
    let body = object.body_value();
    if let Some(wanted) = number(body.at("spec").at("replicas")) {
        let ready = number(body.at("status").at("readyReplicas")).unwrap_or(0);
        KeyValue::Replicas { wanted, ready }
    } else if let Some(service) = object.get::<Service>() {
        KeyValue::Text(format_smolstr!("{} {}", service.spec.kind, service.spec.cluster_ip))
    } else {
        entry_of(object).map_or(KeyValue::Version(stored.version), KeyValue::Text)
    }
}

/// Returns the only entry of a ConfigMap, if it is short.
fn entry_of(object: &Object) -> Option<SmolStr> {
    const LENGTH_MAX: usize = 24;
    let body = object.body_value();
    let data = body.at("data");
    let mut entries =
        data.as_map().filter(|_| object.resource() == orrery_api::Resource::CONFIGMAPS)?.iter();
    let (key, value) = entries.next()?;
    let is_short = key.len() + value.text().len() <= LENGTH_MAX;
    (is_short && entries.next().is_none()).then(|| format_smolstr!("{key}: {}", value.text()))
}

/// Returns whether a write reached etcd without an API server.
fn is_direct(source: Source<'_>, write: &Write<'_>) -> bool {
    let records = source.cx.session.timeline();
    let client = records.get(write.record).and_then(|it| etcd_client_for(it, records));
    let component = client.and_then(|it| source.cluster().topology().component(it));
    component.is_some_and(|it| !matches!(it, Component::Apiserver(_)))
}

fn writer(source: Source<'_>, write: &Write<'_>) -> Option<Location> {
    Some(match write.origin.writer? {
        Writer::At(address) => address_location(address, source.cluster().topology()),
        Writer::Controller(_) => Location::part("", Part::Controllers),
    })
}

/// Returns the programs that have received the watch event of a write, each with its record.
fn deliveries(source: Source<'_>, write: &Write<'_>) -> Vec<(RecordId, Location)> {
    let cluster = source.cluster();
    let objects = write.objects(cluster).unwrap_or_default();
    let node =
        objects.iter().flatten().last().and_then(|it| Some(&it.get::<Pod>()?.spec.node_name));
    let mut found: Vec<(RecordId, Location)> = Vec::new();
    for (id, record) in with_ids_since(source.cx.session, write.record).take(DELIVERY_MAX) {
        let Record::Message(message) = &record.payload else { continue };
        let PayloadSummary::Events(count, resource, _, first) = message.said else { continue };
        let watcher = address_location(message.to, cluster.topology());
        // A summary names only its first event. A kubelet gets only those of its own pods.
        let is_own = !matches!(&watcher, Location::Part(host, Part::Kubelet) if Some(host) != node);
        let has_event = first == write.revision || first < write.revision && count > 1 && is_own;
        let is_first_of_its_kind = found.iter().all(|(_, other)| match (other, &watcher) {
            (Location::Part(_, one), Location::Part(_, other)) => one != other,
            (one, other) => one != other,
        });
        if has_event && is_first_of_its_kind && resource_of(&write.id.kind) == Some(resource) {
            found.push((id, watcher));
        }
    }
    found
}

//! The entries of a Raft log, as the Raft view labels them.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use orrery_apiserver::Stored;
use orrery_cluster::{Cluster, is_high_churn};
use orrery_etcd::mvcc::Op;
use orrery_etcd::raft::{Entry, Payload as EntryPayload, RawNode};
use orrery_etcd::{self as etcd, Proposal};
use orrery_sim::VecSet;
use orrery_view::geometry::label::short_name;
use orrery_view::raft::{LogCell, LogColumn};
use orrery_view::subject::{ObjectId, is_system_namespace};

use crate::names::{id_from_store_key, resource_of};

/// Maximum number of characters in a cell.
const LABEL_MAX: usize = 10;
/// Maximum number of a cluster's entries that are read, and of those that are shown by name.
const FOLDED_MAX: usize = 2000;
const NAMED_MAX: usize = 4;

/// Returns the index at which the last founder published its name, if every entry before it is
/// part of the start-up too; otherwise 0.
pub(crate) fn startup_end(cluster: &Cluster) -> u64 {
    let views = cluster.raft_views();
    let Some(log) = views.iter().map(|it| it.storage()).max_by_key(|it| it.last_index()) else {
        return 0;
    };
    let mut published = VecSet::new();
    for entry in (1..).map_while(|index| log.entry(index)) {
        let EntryPayload::Data(proposal) = &entry.payload else { continue };
        let etcd::Command::Publish { name, .. } = proposal.command() else { break };
        published.insert(name);
        if published.len() == usize::from(cluster.config().founders()) {
            return entry.index;
        }
    }
    0
}

/// Returns the key that an entry puts or deletes.
pub(crate) fn written_key(entry: &Entry<Proposal<Stored>>) -> Option<&str> {
    let EntryPayload::Data(proposal) = &entry.payload else { return None };
    let etcd::Command::Txn(txn) = proposal.command() else { return None };
    match txn.success.first()? {
        Op::Put { key, .. } => Some(key),
        Op::Delete { range, .. } => Some(&range.start),
        _ => None,
    }
}

/// Returns whether an entry is the cluster's own housekeeping: a Lease's renewal, an Event, a write
/// in a system namespace, a compaction, or one of etcd's own leases.
pub(crate) fn is_routine(entry: &Entry<Proposal<Stored>>) -> bool {
    let EntryPayload::Data(proposal) = &entry.payload else { return false };
    match proposal.command() {
        etcd::Command::Txn(_) => written_key(entry).is_none_or(|key| {
            let is_system = key.rsplit('/').nth(1).is_some_and(is_system_namespace);
            is_high_churn(key) || is_system || key == "compact_rev_key"
        }),
        etcd::Command::Compact(_)
        | etcd::Command::LeaseGrant { .. }
        | etcd::Command::LeaseRevoke { .. } => true,
        _ => false,
    }
}

/// Returns the object that an entry writes.
pub(crate) fn written_object(entry: &Entry<Proposal<Stored>>) -> Option<ObjectId> {
    let key = written_key(entry)?;
    id_from_store_key(key).or_else(|| {
        let mut parts = key.strip_prefix(orrery_apiserver::PREFIX)?.rsplit('/');
        // A custom resource's key begins with its group and its plural.
        Some(ObjectId::new(parts.clone().nth_back(1)?, "", parts.next()?))
    })
}

/// Returns the last columns of a cluster's log, in which routine entries are folded.
pub(crate) fn columns(node: &RawNode<Proposal<Stored>>) -> Vec<LogColumn> {
    let mut columns: Vec<LogColumn> = Vec::new();
    let mut named = 0;
    for entry in (1..=node.last_index()).rev().take(FOLDED_MAX).map_while(|index| node.entry(index))
    {
        let is_routine = is_routine(entry);
        named += usize::from(!is_routine);
        match columns.last_mut().filter(|it| it.is_routine && is_routine) {
            _ if named > NAMED_MAX => break,
            Some(run) => run.first = entry.index,
            None => columns.push(LogColumn { first: entry.index, last: entry.index, is_routine }),
        }
    }
    columns.reverse();
    columns
}

/// Returns the cell of the column whose first entry this is.
pub(crate) fn column_cell(
    entry: &Entry<Proposal<Stored>>,
    column: LogColumn,
    revision: Option<u64>,
) -> LogCell {
    let cell = cell(entry, revision);
    if column.is_routine {
        let tells =
            format_smolstr!("{}–{}: leases, events, system objects", column.first, column.last);
        return LogCell { label: SmolStr::default(), tells, ..cell };
    }
    let name = written_object(entry)
        .map(|it| format_smolstr!("{}\n{}", cell.label, short_name(&it.name, LABEL_MAX)));
    LogCell { label: name.unwrap_or_else(|| cell.label.clone()), ..cell }
}

/// Returns the label of an entry's cell.
pub(crate) fn entry_label(entry: &Entry<Proposal<Stored>>) -> SmolStr {
    cell(entry, None).label
}

/// Returns the view of a log entry. `revision` is the revision it produced, if known.
pub(crate) fn cell(entry: &Entry<Proposal<Stored>>, revision: Option<u64>) -> LogCell {
    let (label, description) = match &entry.payload {
        EntryPayload::Empty => ("no-op".into(), "the first entry of a term".into()),
        EntryPayload::Data(proposal) => describe_command(proposal.command()),
        EntryPayload::ConfChange(_) | EntryPayload::ConfChangeV2(_) => {
            ("conf".into(), "membership change".into())
        }
    };
    let description = match revision {
        Some(revision) => format_smolstr!("{description} rv {revision}"),
        None => description,
    };
    LogCell { index: entry.index, term: entry.term, label, tells: description }
}

/// Returns a short label and a one-line description of an etcd command.
fn describe_command(command: &etcd::Command<Stored>) -> (SmolStr, SmolStr) {
    let key_op =
        |verb: &str, key: &str| (truncate_label(&kind_label(key)), format_smolstr!("{verb} {key}"));
    match command {
        etcd::Command::Txn(txn) => match txn.success.first() {
            Some(Op::Put { key, value: Stored::Text(value), .. })
                if key.len() + value.len() < LABEL_MAX =>
            {
                (format_smolstr!("{key}={value}"), format_smolstr!("put {key} {value}"))
            }
            Some(Op::Put { key, .. }) => key_op("put", key),
            Some(Op::Delete { range, .. }) => key_op("delete", &range.start),
            _ => ("txn".into(), "a transaction that writes nothing".into()),
        },
        etcd::Command::Compact(revision) => {
            ("compact".into(), format_smolstr!("compact up to revision {revision}"))
        }
        etcd::Command::LeaseGrant { ttl_secs, .. } => {
            ("grant".into(), format_smolstr!("grant a lease of {ttl_secs} s"))
        }
        etcd::Command::LeaseRevoke { .. } => ("revoke".into(), "revoke a lease".into()),
        etcd::Command::Alarm(_) => ("alarm".into(), "raise an alarm".into()),
        etcd::Command::Disarm(_) => ("disarm".into(), "disarm alarms".into()),
        etcd::Command::Publish { name, .. } => (
            format_smolstr!("{name} up"),
            format_smolstr!("member {name} publishes its attributes"),
        ),
        etcd::Command::Member(_) => ("conf".into(), "membership change".into()),
    }
}

/// Truncates a label to fit a log cell.
fn truncate_label(label: &str) -> SmolStr {
    match label.char_indices().nth(LABEL_MAX) {
        None => label.into(),
        Some(_) => label.chars().take(LABEL_MAX - 1).chain(['…']).collect(),
    }
}

/// Returns a short name for the kind of object at `key`.
fn kind_label(key: &str) -> SmolStr {
    const CHARS_MAX: usize = 6;
    let Some(id) = id_from_store_key(key) else {
        return key.rsplit('/').next().unwrap_or_default().to_smolstr();
    };
    let short = resource_of(&id.kind).and_then(|r| r.info().short_names.first().copied());
    match (id.kind.len() <= CHARS_MAX, short) {
        (false, Some(short)) => short.into(),
        // The last word of a kind says the most: EndpointSlice, RoleBinding.
        _ => id.kind[id.kind.rfind(char::is_uppercase).unwrap_or(0)..].to_lowercase().into(),
    }
}

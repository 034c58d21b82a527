//! What the ReplicaSet controller compares, and the heartbeats that the node controller counts.

use orrery_api::types::{Lease, Node, Pod, ReplicaSet};
use orrery_api::{Key, Object, Resource};
use orrery_cluster::{Cluster, Record, Session};
use orrery_controllers::{self as controllers, Manager};
use orrery_diagnosis::Context;
use orrery_diagnosis::outlook::seconds_left;
use orrery_i18n::Lang;
use orrery_sim::{RecordId, SharedSort};
use orrery_view::close_up::{Heartbeat, Heartbeats, Inside, Replicas};
use orrery_view::subject::is_system_namespace;

use super::newest_first;
use crate::names::{id_of, instant};

/// Maximum number of records that are searched for a ReplicaSet or its last action.
const SEARCHED_MAX: usize = 500;
const PODS_MAX: usize = 12;
const NODES_MAX: usize = 6;
/// A kubelet that runs renews its Lease within this many seconds.
const SILENCE_USUAL: u64 = 12;

fn leader(cluster: &Cluster) -> Option<&Manager> {
    let all = 0..cluster.topology().masters();
    all.filter_map(|at| cluster.controller_manager(at)).find(|it| it.is_leading())
}

fn objects(session: &Session) -> Context<'_> {
    Context { cluster: session.cluster(), session: None, lang: Lang::En, is_brief: true }
}

/// Returns the user's ReplicaSet that a controller's record is about.
fn replica_set(record: &Record) -> Option<&Key> {
    let (resource, key) = match record {
        Record::Controllers(_, controllers::Record::Synced { resource, key, .. }) => {
            (resource, key)
        }
        Record::Controllers(_, controllers::Record::Line(line)) => (&line.about.0, &line.about.1),
        _ => return None,
    };
    (*resource == Resource::REPLICASETS && !is_system_namespace(key.namespace())).then_some(key)
}

pub(super) fn needs(record: &Record, _: &Session) -> bool {
    replica_set(record).is_some()
}

/// Returns how many pods a log line of the controller creates, or deletes if that is negative.
fn action(record: &Record) -> Option<i64> {
    let Record::Controllers(_, controllers::Record::Line(line)) = record else { return None };
    line.numbers.iter().find_map(|(name, count)| match *name {
        "creating" => Some(*count),
        "deleting" => Some(-count),
        _ => None,
    })
}

pub(super) fn replicas(session: &Session, ids: &[RecordId]) -> (bool, Inside) {
    let ctx = objects(session);
    let records = newest_first(session, ids).take(SEARCHED_MAX).map(|(_, it)| it);
    let wanted =
        |set: &Object| set.get::<ReplicaSet>().and_then(|it| it.spec.replicas).unwrap_or(1);
    let keys = records.clone().filter_map(|it| replica_set(&it.payload));
    let mut sets = keys.filter_map(|it| ctx.get(Resource::REPLICASETS, it.namespace(), it.name()));
    // After a rollout, the old and empty ReplicaSet is the last one to change.
    let set = sets.clone().find(|it| wanted(it) > 0).or_else(|| sets.next());
    let replicas = set.map(|set| {
        let is_own = |pod: &&Object| {
            pod.meta().controller().is_some_and(|it| it.uid == set.uid())
                && !pod.meta().is_deleting()
                && pod.get::<Pod>().is_some_and(|it| !it.is_terminal())
        };
        let pods: Vec<&Object> = ctx.list(Resource::PODS, set.namespace()).filter(is_own).collect();
        let is_ready = |pod: &Object| pod.get::<Pod>().is_some_and(Pod::is_ready);
        let mut own = records.filter(|it| replica_set(&it.payload) == Some(&set.key()));
        Replicas {
            owner: id_of(set),
            wanted: wanted(set).max(0).cast_unsigned(),
            present: pods.len() as u32,
            pods: pods.iter().take(PODS_MAX).map(|it| (it.name().into(), is_ready(it))).collect(),
            last_action: own
                .find_map(|it| Some((instant(ctx.cluster, it.time), action(&it.payload)?))),
        }
    });
    (leader(ctx.cluster).is_some(), Inside::ReplicaSet(replicas))
}

pub(super) fn nodes(session: &Session) -> (bool, Inside) {
    let ctx = objects(session);
    let topology = ctx.cluster.topology();
    let silence = |node: &Object| {
        let lease = ctx.get(Resource::LEASES, "kube-node-lease", node.name())?.get::<Lease>()?;
        Some(ctx.cluster.now().since(lease.spec.renew_time?.time()).as_secs())
    };
    let mut all: Vec<&Object> = ctx.list(Resource::NODES, "").collect();
    let total = all.len() as u32;
    let is_master = |it: &Object| topology.host(it.name()).is_some_and(|it| topology.is_master(it));
    if all.len() > NODES_MAX {
        let is_well = |it: &Object| it.get::<Node>().is_some_and(Node::is_ready);
        all.shared_sort_by_key(|it| {
            (is_well(it), silence(it) < Some(SILENCE_USUAL), is_master(it))
        });
        all.truncate(NODES_MAX);
    }
    all.shared_sort_by_key(|it| is_master(it));
    let manager = leader(ctx.cluster);
    let heartbeats = Heartbeats {
        grace: manager.map_or(0, |it| it.config().node_monitor_grace_period.as_secs()),
        nodes: all.into_iter().filter_map(|it| heartbeat(ctx, it, silence(it))).collect(),
        total,
    };
    (manager.is_some(), Inside::Nodes(heartbeats))
}

fn heartbeat(ctx: Context<'_>, object: &Object, silence: Option<u64>) -> Option<Heartbeat> {
    let node = object.get::<Node>()?;
    let mut taints = node.spec.taints.iter();
    let taint = taints.find(|it| it.effect == "NoExecute" && it.key.starts_with("node.kubernetes"));
    let mut eviction = None;
    let mut evicted = 0;
    if let Some(taint) = taint {
        let is_here =
            |pod: &&Object| pod.get::<Pod>().is_some_and(|it| it.spec.node_name == object.name());
        let pods = ctx.list(Resource::PODS, "").filter(is_here);
        let (going, staying): (Vec<_>, Vec<_>) = pods.partition(|it| it.meta().is_deleting());
        eviction = staying.into_iter().filter_map(|pod| seconds_left(ctx, pod, taint)).min();
        evicted = going.len() as u32;
    }
    let is_ready = node.is_ready();
    Some(Heartbeat { node: object.name().into(), silence, is_ready, eviction, evicted })
}

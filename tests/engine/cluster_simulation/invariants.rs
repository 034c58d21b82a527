//! Cluster invariants and convergence conditions.

use std::collections::BTreeMap;

use orrery::api::resources::pod_requests;
use orrery::api::types::{Deployment, Node, Pod, ReplicaSet};
use orrery::api::{HttpRequest, Kind, Object, Quantity, Resource, Typed};
use orrery::apiserver::{PREFIX, Stored};
use orrery::cluster::Cluster;
use orrery::etcd::mvcc::{KeyRange, Store};
use orrery::etcd::raft::invariants::{History, Scope, check};

use super::simulation::CheckResult;

/// Number of trailing Raft log entries compared.
const DEPTH: u64 = 20;

/// Invariant checker. Called after every event; skips the checks whose inputs have not changed.
#[derive(Default)]
pub(super) struct Invariants {
    history: History,
    /// Each member's (running, term, commit index, last index) at the previous check.
    raft_states: Vec<(bool, u64, u64, u64)>,
    revision: u64,
}

impl Invariants {
    pub(super) fn check(&mut self, cluster: &Cluster) -> CheckResult {
        self.check_raft(cluster)?;
        let Some(store) = cluster.store().filter(|store| store.revision() > self.revision) else {
            return Ok(());
        };
        self.revision = store.revision();
        check_pods(store)
    }

    /// Models the invariants of etcd's own Raft specification and of the Raft paper.
    fn check_raft(&mut self, cluster: &Cluster) -> CheckResult {
        let views = cluster.raft_views();
        // Each member bootstraps with the full configuration in its log. Until all have persisted
        // it, the checks would report it missing.
        let are_bootstrapped = views.iter().all(|view| view.storage().last_index() > 0);
        if views.len() < usize::from(cluster.topology().masters()) || !are_bootstrapped {
            return Ok(());
        }
        let raft_states: Vec<_> = views
            .iter()
            .map(|view| {
                let term = view.node().map_or(0, |node| node.term());
                (view.node().is_some(), term, view.commit(), view.last().index)
            })
            .collect();
        if raft_states == self.raft_states {
            return Ok(());
        }
        for (at, (is_running, ..)) in raft_states.iter().enumerate() {
            if *is_running && self.raft_states.get(at).is_some_and(|(was_running, ..)| !was_running)
            {
                self.history.restarted(views[at].id());
            }
        }
        self.raft_states = raft_states;
        // etcd persists and sends in parallel, so a leader may reach quorum before its own write
        // completes.
        let scope = Scope { depth: DEPTH, leaders_store_first: false };
        match check(&mut self.history, &views, scope).first() {
            Some(violation) => Err(violation.to_string()),
            None => Ok(()),
        }
    }
}

/// Checks that pod UIDs are unique and that no node exceeds its allocatable pods or CPU.
fn check_pods(store: &Store<Stored>) -> CheckResult {
    let mut uids = BTreeMap::new();
    let mut usage: BTreeMap<String, (i64, i64)> = BTreeMap::new();
    for pod in objects(store, Resource::PODS) {
        if let Some(other) = uids.insert(pod.uid(), pod.key()) {
            return Err(format!("{other} and {} share the UID {:?}", pod.key(), pod.uid()));
        }
        let Some(pod) = pod.typed::<Pod>() else { continue };
        let ended = ["Succeeded", "Failed"].contains(&pod.status.phase.as_str());
        if ended || pod.spec.node_name.is_empty() {
            continue;
        }
        let requests = pod_requests(&pod.spec);
        let cpu = requests.get("cpu").map_or(0, Quantity::milli_value);
        let sum = usage.entry(pod.spec.node_name.to_string()).or_default();
        *sum = (sum.0 + 1, sum.1 + cpu);
    }
    for node in objects(store, Resource::NODES) {
        let Some(node) = node.typed::<Node>() else { continue };
        let allocatable = |name: &str| node.status.allocatable.get(name).unwrap_or_default();
        let (pods, cpu) = usage.get(node.name()).copied().unwrap_or_default();
        if pods > allocatable("pods").value() || cpu > allocatable("cpu").milli_value() {
            return Err(format!("{} has {pods} pods and {cpu}m of cpu on it", node.name()));
        }
    }
    Ok(())
}

/// Describes the first unmet convergence condition. Returns `None` once every API server and node
/// is ready, every ReplicaSet has its replicas and every Deployment is rolled out.
pub(super) fn unmet_condition(cluster: &Cluster) -> Option<String> {
    if cluster.terminal().busy() {
        return Some("a command still runs".to_owned());
    }
    let readyz = HttpRequest::get("/readyz");
    let is_ready = |at| cluster.apiserver(at).is_some_and(|it| it.anonymous_status(&readyz) == 200);
    let is_routed = cluster.balancer().backends().all(|(_, is_up)| is_up);
    if !is_routed || !(0..cluster.topology().masters()).all(is_ready) {
        return Some("an API server is not ready".to_owned());
    }
    let store = cluster.store()?;
    let nodes = typed::<Node>(store, Resource::NODES);
    let workers = cluster.config().workers.len();
    if nodes.len() < workers {
        return Some(format!("{} of {workers} nodes exist", nodes.len()));
    }
    if let Some(node) = nodes.iter().find(|node| !node.is_ready()) {
        return Some(format!("{} is not ready", node.name()));
    }
    for set in typed::<ReplicaSet>(store, Resource::REPLICASETS) {
        let desired = set.spec.replicas.unwrap_or(1);
        if set.status.replicas != desired || set.status.ready_replicas != desired {
            let status = (set.status.replicas, set.status.ready_replicas);
            return Some(format!("{} has {status:?} replicas of {desired}", set.name()));
        }
    }
    for deployment in typed::<Deployment>(store, Resource::DEPLOYMENTS) {
        let desired = deployment.spec.replicas.unwrap_or(1);
        let status = &deployment.status;
        if status.updated_replicas != desired || status.available_replicas != desired {
            return Some(format!("{} is not rolled out", deployment.name()));
        }
    }
    None
}

/// Returns whether every apiserver's cache has reached the store's revision. Fails if they all have
/// but their contents differ from the store.
pub(super) fn are_caches_equal(cluster: &Cluster) -> Result<bool, String> {
    let Some(store) = cluster.store() else { return Ok(false) };
    let servers: Vec<_> =
        (0..cluster.topology().masters()).filter_map(|at| cluster.apiserver(at)).collect();
    if servers.iter().any(|server| server.revision() != store.revision()) {
        return Ok(false);
    }
    for resource in Resource::all() {
        let stored = objects(store, resource);
        for server in &servers {
            let cached = server.collection(resource);
            if cached.map_or(0, |cached| cached.len()) != stored.len() {
                return Err(format!("a cache has the wrong number of {resource:?}"));
            }
            let is_same = |object: &Object| {
                let cached = cached.and_then(|cached| cached.get(&object.key()));
                cached.is_some_and(|cached| cached.revision == object.revision)
            };
            if let Some(object) = stored.iter().find(|object| !is_same(object)) {
                return Err(format!("a cache has a stale {resource:?} {}", object.key()));
            }
        }
    }
    Ok(true)
}

pub(super) fn typed<K: Kind>(store: &Store<Stored>, resource: Resource) -> Vec<Typed<K>> {
    objects(store, resource).iter().filter_map(Object::typed).collect()
}

/// Reads all objects of a resource directly from the etcd store.
pub(super) fn objects(store: &Store<Stored>, resource: Resource) -> Vec<Object> {
    let prefix = format!("{PREFIX}{}/", resource.info().storage);
    let found = store.range(&KeyRange::prefix(&prefix), 0, 0).expect("a readable revision");
    let object = |kv: &std::sync::Arc<orrery::etcd::mvcc::KeyValue<Stored>>| {
        Some(kv.value.object()?.at_revision(kv.mod_revision))
    };
    found.kvs.iter().filter_map(object).filter(|object| object.resource() == resource).collect()
}

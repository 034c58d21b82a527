//! View models of hosts: machine state combined with the Node objects in the API.

use smol_str::SmolStr;

use orrery_api::types::{Node, Pod};
use orrery_api::{Key, Resource};
use orrery_cluster::Cluster;
use orrery_diagnosis::Context;
use orrery_etcd::raft::Role;
use orrery_i18n::Lang;
use orrery_machines::tools::Unit;
use orrery_network::{Action, Ends};
use orrery_sim::{HostId, SharedSort};
use orrery_view::node::{
    BalancerView, Bar, ComponentState, Duty, EtcdView, MasterView, NodeComponents, NodeCondition,
    Power, RaftRole, WorkerView,
};
use orrery_view::picture::Cut;
use orrery_view::pod::PodDisplayState;

use super::picture::{Keys, objects_with_prefix};
use super::pods;
use crate::lookup::stored;

const MASTER_TAINT: &str = "node-role.kubernetes.io/control-plane";

/// Returns the view of the master with index `at`, with empty resource bars.
pub(crate) fn master_view(cluster: &Cluster, keys: &Keys, at: u8) -> MasterView {
    let host = cluster.topology().master(at);
    let name = cluster.topology().name(host).clone();
    let duty = |leads: bool| if leads { Duty::Active } else { Duty::Standby };
    let is_untainted = |node: &Node| node.spec.taints.iter().all(|it| it.key != MASTER_TAINT);
    let is_worker = cluster.has_kubelet(host)
        && (cluster.config().workers.is_empty() || node_at(keys, &name).is_some_and(is_untainted));
    MasterView {
        as_worker: is_worker.then(|| worker_view(cluster, keys, host).into()),
        power: power(cluster, host),
        condition: node_at(keys, &name).map_or(NodeCondition::NotReady, condition),
        has_node: node_at(keys, &name).is_some(),
        etcd: cluster.etcd(at).map(|member| EtcdView {
            role: role(member.node().role()),
            term: member.node().term(),
            commit: member.node().commit_index(),
        }),
        apiserver: cluster.apiserver(at).map(|apiserver| apiserver.revision()),
        scheduler: cluster.scheduler(at).map(|scheduler| duty(scheduler.is_leading())),
        controllers: cluster.controller_manager(at).map(|manager| duty(manager.is_leading())),
        name,
    }
}

/// Converts a Raft role to the page's type.
pub(crate) fn role(role: Role) -> RaftRole {
    match role {
        Role::Follower => RaftRole::Follower,
        Role::PreCandidate => RaftRole::PreCandidate,
        Role::Candidate => RaftRole::Candidate,
        Role::Leader => RaftRole::Leader,
    }
}

/// Returns the view of a worker, with empty resource bars.
pub(crate) fn worker_view(cluster: &Cluster, keys: &Keys, host: HostId) -> WorkerView {
    let name = cluster.topology().name(host).clone();
    let empty = Node::default();
    let stored = node_at(keys, &name);
    let node = stored.unwrap_or(&empty);
    let allocatable = |resource: &str| allocatable_milli(node, resource);
    let bar = |capacity| Bar { capacity, shares: Vec::new() };
    WorkerView {
        power: power(cluster, host),
        condition: stored.map_or(NodeCondition::NotReady, condition),
        has_node: stored.is_some(),
        cordoned: node.spec.unschedulable,
        zone: zone(keys, &name).unwrap_or_default(),
        taints: node.spec.taints.iter().map(orrery_diagnosis::taint).collect(),
        cpu: bar(allocatable("cpu")),
        memory: bar(allocatable("memory") / 1000),
        pods_max: (allocatable("pods") / 1000) as u32,
        components: components(cluster, host),
        name,
    }
}

/// Returns a node's allocatable amount of a resource, in thousandths.
pub(crate) fn allocatable_milli(node: &Node, resource: &str) -> u64 {
    let amount = node.status.allocatable.get(resource);
    amount.map_or(0, |amount| amount.milli_value().max(0).cast_unsigned())
}

/// Returns the states of a host's kubelet, container runtime and kube-proxy; `None` if it has none.
pub(crate) fn components(cluster: &Cluster, host: HostId) -> Option<NodeComponents> {
    use ComponentState::{Failed, Hidden, NoApi, NoCri, NoPod, Running, Starting, Stopped};
    if !cluster.has_kubelet(host) {
        return None;
    }
    let unit = cluster.runtime_unit(host);
    let is_booting = cluster.is_booting(host);
    let down = |unit| if cluster.is_failing(host, unit) { Failed } else { Stopped };
    let kubelet = match cluster.kubelet(host) {
        Some(kubelet) if kubelet.cut_off().is_some() => NoApi,
        Some(_) => Running,
        None if is_booting => Starting,
        None => down(Unit::Kubelet),
    };
    let runtime = match cluster.serves_cri(host) {
        Some(true) => Running,
        Some(false) => NoCri,
        None => down(unit),
    };
    let proxy = match cluster.proxy(host) {
        Some(proxy) if proxy.is_ready() => Running,
        Some(_) => Starting,
        None if is_booting => Starting,
        None if cluster.has_proxy_container(host) => Stopped,
        None => match proxy_pod(cluster, host) {
            None => NoPod,
            Some(_) if [kubelet, runtime] != [Running; 2] => Stopped,
            Some(PodDisplayState::Failed) => Failed,
            Some(_) => Starting,
        },
    };
    let is_drilled = cluster.exercise().is_some_and(|it| it.host == host && !it.is_revealed);
    let states = match [kubelet, runtime, proxy] {
        _ if !cluster.network().is_up(host) => [Stopped; 3],
        states if is_drilled && states != [Running; 3] => [Hidden; 3],
        states => states,
    };
    Some(NodeComponents { runtime: SmolStr::new_static(unit.name()), states })
}

/// Returns the state of the kube-proxy pod that is bound to a host, if there is one.
fn proxy_pod(cluster: &Cluster, host: HostId) -> Option<PodDisplayState> {
    let keys = cluster.store()?.keys();
    let name = cluster.topology().name(host);
    objects_with_prefix(keys, Resource::PODS, "kube-system/kube-proxy-").find_map(|object| {
        let pod = object.get::<Pod>().filter(|pod| pod.spec.node_name == *name)?;
        Some(pods::status(&object, pod).0)
    })
}

/// Returns the icon for the state of a worker's component.
pub(crate) const fn display_state(state: ComponentState) -> PodDisplayState {
    match state {
        ComponentState::Running => PodDisplayState::Ready,
        ComponentState::Starting => PodDisplayState::Waiting,
        ComponentState::NoApi | ComponentState::NoCri => PodDisplayState::NotReady,
        ComponentState::Stopped | ComponentState::Failed | ComponentState::NoPod => {
            PodDisplayState::Failed
        }
        ComponentState::Hidden => PodDisplayState::Unknown,
    }
}

fn zone(keys: &Keys, name: &str) -> Option<SmolStr> {
    let node = stored(keys, Resource::NODES, &Key::new("", name))?;
    node.meta().labels.get(orrery_diagnosis::ZONE).cloned()
}

/// Returns the stored Node called `name`.
pub(crate) fn node_at<'a>(keys: &'a Keys, name: &str) -> Option<&'a Node> {
    stored(keys, Resource::NODES, &Key::new("", name))?.get()
}

/// Returns the state of a node's `Ready` condition.
pub(crate) fn condition(node: &Node) -> NodeCondition {
    match node.condition("Ready").map(|ready| ready.status.as_str()) {
        Some("True") => NodeCondition::Ready,
        Some("Unknown") => NodeCondition::Unreachable,
        _ => NodeCondition::NotReady,
    }
}

pub(crate) fn balancer_view(cluster: &Cluster) -> BalancerView {
    let topology = cluster.topology();
    let backends = cluster.balancer().backends();
    BalancerView {
        backends: backends.map(|(at, up)| (topology.name(at.host).clone(), up)).collect(),
    }
}

/// Returns the cut links, sorted.
pub(crate) fn cuts(cluster: &Cluster) -> Vec<Cut> {
    let topology = cluster.topology();
    let mut cuts = Vec::new();
    for (_, rule) in cluster.network().rules().iter().filter(|(_, r)| r.action == Action::Cut) {
        match rule.ends {
            Ends::OneWay(a, b) | Ends::Between(a, b) => {
                cuts.push(Cut::between(topology.name(a), topology.name(b)));
            }
            Ends::Around(a) => {
                let others = topology.hosts().filter(|b| *b != a && *b != topology.user_host());
                cuts.extend(others.map(|b| Cut::between(topology.name(a), topology.name(b))));
            }
        }
    }
    cuts.shared_sort();
    cuts.dedup();
    cuts
}

/// Returns whether a node's reports do not reach the API, even if it still reads Ready.
pub(crate) fn is_silent(cluster: &Cluster, keys: &Keys, name: &str) -> bool {
    let Some(host) = cluster.topology().host(name) else { return false };
    let kubelet_reports = cluster.kubelet(host).is_some_and(|it| it.cut_off().is_none());
    let context = Context { cluster, session: None, lang: Lang::En, is_brief: true };
    !cluster.network().is_up(host)
        || (cluster.has_kubelet(host) && !kubelet_reports)
        || orrery_diagnosis::is_cut_off(context, host)
        || node_at(keys, name).map(condition) == Some(NodeCondition::Unreachable)
}

pub(crate) fn power(cluster: &Cluster, host: HostId) -> Power {
    if !cluster.is_powered(host) {
        return Power::Off;
    }
    if cluster.is_booting(host) { Power::Starting } else { Power::On }
}

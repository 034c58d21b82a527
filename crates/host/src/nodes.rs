//! View models of hosts: machine state combined with the Node objects in the API.

use smol_str::{SmolStr, format_smolstr};

use orrery_api::types::{Node, Taint};
use orrery_api::{Key, Resource};
use orrery_apiserver::{Stored, key_of};
use orrery_cluster::{Cluster, Component};
use orrery_etcd::raft::Role;
use orrery_network::{Action, Ends};
use orrery_sim::{HostId, SharedSort};
use orrery_view::node::{
    BalancerView, Bar, Duty, EtcdView, MasterView, NodeCondition, Power, RaftRole, WorkerView,
};
use orrery_view::picture::Cut;

use super::picture::Keys;

/// Returns the view of the master with index `at`.
pub fn master_view(cluster: &Cluster, keys: &Keys, at: u8) -> MasterView {
    let host = cluster.topology().master(at);
    let name = cluster.topology().name(host).clone();
    let duty = |leads: bool| if leads { Duty::Active } else { Duty::Standby };
    MasterView {
        power: power(cluster, host),
        condition: node_at(keys, &name).map_or(NodeCondition::NotReady, condition),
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
pub fn role(role: Role) -> RaftRole {
    match role {
        Role::Follower => RaftRole::Follower,
        Role::PreCandidate => RaftRole::PreCandidate,
        Role::Candidate => RaftRole::Candidate,
        Role::Leader => RaftRole::Leader,
    }
}

/// Returns the view of a worker, with empty resource bars.
pub fn worker_view(cluster: &Cluster, keys: &Keys, host: HostId) -> WorkerView {
    let name = cluster.topology().name(host).clone();
    let empty = Node::default();
    let stored = node_at(keys, &name);
    let node = stored.unwrap_or(&empty);
    let allocatable = |resource: &str| {
        let amount = node.status.allocatable.get(resource);
        amount.map_or(0, |amount| amount.milli_value().max(0).cast_unsigned())
    };
    let bar = |capacity| Bar { capacity, shares: Vec::new() };
    WorkerView {
        power: power(cluster, host),
        condition: stored.map_or(NodeCondition::NotReady, condition),
        cordoned: node.spec.unschedulable,
        taints: node.spec.taints.iter().map(taint).collect(),
        cpu: bar(allocatable("cpu")),
        memory: bar(allocatable("memory") / 1000),
        pods_max: (allocatable("pods") / 1000) as u32,
        name,
    }
}

/// Returns the stored Node called `name`.
pub fn node_at<'a>(keys: &'a Keys, name: &str) -> Option<&'a Node> {
    match &keys.get(&key_of(Resource::NODES, &Key::new("", name)))?.value {
        Stored::Object(object) => object.get(),
        Stored::Text(_) => None,
    }
}

/// Returns the state of a node's `Ready` condition.
pub fn condition(node: &Node) -> NodeCondition {
    match node.condition("Ready").map(|ready| ready.status.as_str()) {
        Some("True") => NodeCondition::Ready,
        Some("Unknown") => NodeCondition::Unreachable,
        _ => NodeCondition::NotReady,
    }
}

/// Formats a taint as `kubectl describe` does.
pub fn taint(taint: &Taint) -> SmolStr {
    match taint.value.as_str() {
        "" => format_smolstr!("{}:{}", taint.key, taint.effect),
        value => format_smolstr!("{}={value}:{}", taint.key, taint.effect),
    }
}

pub fn balancer_view(cluster: &Cluster) -> BalancerView {
    let topology = cluster.topology();
    let backends = cluster.balancer().backends();
    BalancerView {
        backends: backends.map(|(at, up)| (topology.name(at.host).clone(), up)).collect(),
    }
}

/// Returns the cut links, sorted.
pub fn cuts(cluster: &Cluster) -> Vec<Cut> {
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

fn power(cluster: &Cluster, host: HostId) -> Power {
    if !cluster.network().is_up(host) {
        return Power::Off;
    }
    // The kubelet starts last during boot; hosts of bare clusters have none.
    let component = Component::Kubelet(host);
    let is_starting = cluster.has_kubelet(host) && !cluster.is_running(component);
    if is_starting { Power::Starting } else { Power::On }
}

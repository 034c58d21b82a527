//! Fault injection: converts the user's faults and repairs into commands.

use smol_str::SmolStr;

use orrery_cluster::{self as cluster, Cluster, Command, Component, Machine};
use orrery_sim::{HostId, VecSet};
use orrery_view::node::ComponentState;
use orrery_view::story::Fault;
use orrery_view::subject::{Location, Part};

use super::map::nodes;
use super::names::component_at;

/// Returns the commands that inject or clear a fault.
pub(crate) fn commands(cluster: &Cluster, fault: &Fault) -> Vec<Command> {
    let component = |location: &Location| component_at(location, cluster.topology());
    let command = match fault {
        Fault::StopPart(Location::Part(name, Part::Runtime)) => {
            control_runtime(cluster, "stop", name)
        }
        Fault::StartPart(Location::Part(name, Part::Runtime)) => {
            control_runtime(cluster, "start", name)
        }
        Fault::StopPart(at) => component(at).map(|component| Command::Stop { component }),
        Fault::StartPart(at) => component(at).map(|component| Command::Start { component }),
        Fault::HealAll => return heal_all_commands(cluster),
        _ => return host_commands(fault),
    };
    command.into_iter().collect()
}

/// Returns the line that starts or stops a container runtime, which only systemd controls.
fn control_runtime(cluster: &Cluster, verb: &str, name: &str) -> Option<Command> {
    let unit = cluster.runtime_unit(cluster.topology().host(name)?).name();
    Some(Command::Type { line: format!("ssh {name} sudo systemctl {verb} {unit}") })
}

/// Returns every stopped container runtime and kube-proxy.
pub(crate) fn stopped_components(cluster: &Cluster) -> Vec<Location> {
    let mut stopped = Vec::new();
    for host in cluster.topology().workers().filter(|host| cluster.network().is_up(*host)) {
        let Some(components) = nodes::components(cluster, host) else { continue };
        for part in [Part::Runtime, Part::Proxy] {
            if components.state(part) == ComponentState::Stopped {
                stopped.push(Location::part(cluster.topology().name(host), part));
            }
        }
    }
    stopped
}

/// Returns the commands that clear all faults: links, hosts, processes, disks and held
/// messages.
fn heal_all_commands(cluster: &Cluster) -> Vec<Command> {
    let topology = cluster.topology();
    let machines = topology.hosts().take_while(|host| *host < topology.balancer());
    let off = machines.filter(|host| !cluster.is_powered(*host) && cluster.is_there(*host));
    let mut off: VecSet<HostId> = off.collect();
    // A lost zone returns with one command.
    let mut targets = Vec::new();
    let zones: VecSet<&str> = cluster.config().workers.iter().filter_map(Machine::zone).collect();
    for target in zones.iter().map(|zone| format!("zone/{zone}")) {
        let hosts = cluster.hosts_named(&target);
        if hosts.len() > 1 && hosts.iter().all(|host| off.contains(host)) {
            hosts.iter().for_each(|host| _ = off.remove(host));
            targets.push(target);
        }
    }
    targets.extend(off.iter().map(|host| topology.name(*host).to_string()));
    let on = targets.into_iter().map(|host| Command::PowerOn { host });
    // A spare machine's etcd has never been a member.
    let slots = super::raft::member_slots(cluster);
    let is_spare = |it: &Component| matches!(it, Component::Etcd(at) if *at >= slots);
    let stopped =
        cluster.stopped().filter(|it| !is_spare(it)).map(|component| Command::Start { component });
    let held = cluster
        .held()
        .map(|(number, _)| Command::Message { number, deed: cluster::MessageAction::Deliver });
    let members = cluster.member_fault_fixes().map(|(host, action)| Command::Member {
        host: topology.name(host).to_string(),
        deed: action,
    });
    let all = std::iter::once(Command::MendAll).chain(on).chain(stopped);
    all.chain(members).chain(held).collect()
}

/// Returns the commands of a fault that only names hosts; none for any other fault.
pub(crate) fn host_commands(fault: &Fault) -> Vec<Command> {
    let host = |name: &SmolStr| name.to_string();
    match fault {
        Fault::StopHost(name) => vec![Command::PowerOff { host: host(name) }],
        Fault::StartHost(name) => vec![Command::PowerOn { host: host(name) }],
        Fault::RestartHost(name) => {
            vec![Command::PowerOff { host: host(name) }, Command::PowerOn { host: host(name) }]
        }
        Fault::Isolate(name) => vec![Command::Isolate { host: host(name) }],
        Fault::CutLink(a, b) => vec![Command::Cut { a: host(a), b: host(b) }],
        Fault::HealLink(a, b) => vec![Command::Mend { a: host(a), b: host(b) }],
        Fault::StopPart(_) | Fault::StartPart(_) | Fault::HealAll => Vec::new(),
    }
}

//! Fault injection: converts the user's faults and repairs into commands.

use smol_str::SmolStr;

use orrery_cluster::{self as cluster, Command, Component, DrillAction, Machine};
use orrery_sim::{HostId, VecSet};
use orrery_view::node::ComponentState;
use orrery_view::story::Fault;
use orrery_view::subject::{Location, Part};

use super::names::component_at;
use super::nodes;
use super::presenter::Presenter;
use super::work::Work;

impl Presenter {
    /// Injects or clears a fault.
    pub(super) fn fault(&mut self, fault: &Fault) {
        let topology = self.session.cluster().topology().clone();
        let commands = match fault {
            Fault::StopPart(Location::Part(name, Part::Runtime)) => {
                return self.control_runtime("stop", name);
            }
            Fault::StartPart(Location::Part(name, Part::Runtime)) => {
                return self.control_runtime("start", name);
            }
            Fault::StopPart(location) => {
                let component = component_at(location, &topology);
                component.map(|component| Command::Stop { component }).into_iter().collect()
            }
            Fault::StartPart(location) => {
                let component = component_at(location, &topology);
                component.map(|component| Command::Start { component }).into_iter().collect()
            }
            Fault::HealAll => self.heal_all_commands(),
            _ => host_commands(fault),
        };
        commands.into_iter().for_each(|command| self.execute(command));
        if *fault == Fault::HealAll {
            self.start_stopped_components();
        }
    }

    /// Starts or stops a host's container runtime, which only systemd controls.
    fn control_runtime(&mut self, verb: &str, name: &str) {
        let cluster = self.session.cluster();
        if let Some(host) = cluster.topology().host(name) {
            let unit = cluster.runtime_unit(host).name();
            self.run_line(format!("ssh {name} sudo systemctl {verb} {unit}"));
        }
    }

    /// Starts every stopped container runtime and kube-proxy.
    fn start_stopped_components(&mut self) {
        let cluster = self.session.cluster();
        let mut stopped = Vec::new();
        for host in cluster.topology().workers().filter(|host| cluster.network().is_up(*host)) {
            let Some(components) = nodes::components(cluster, host) else { continue };
            for part in [Part::Runtime, Part::Proxy] {
                if components.state(part) == ComponentState::Stopped {
                    stopped.push(Location::part(cluster.topology().name(host), part));
                }
            }
        }
        stopped.into_iter().for_each(|location| self.fault(&Fault::StartPart(location)));
    }

    /// Starts, reveals or ends a drill. Except on reveal, playback starts so that the effect shows.
    pub(super) fn drill(&mut self, name: &str) {
        let Ok(action) = name.parse() else { return };
        if action != DrillAction::Reveal {
            (self.work, self.derived.step_from) = (Work::Play, None);
        }
        self.execute(Command::Drill { deed: action });
        self.follow_drill();
    }

    /// Returns the commands that clear all faults: links, hosts, processes, disks and held
    /// messages.
    fn heal_all_commands(&self) -> Vec<Command> {
        let cluster = self.session.cluster();
        let topology = cluster.topology();
        let machines = topology.hosts().take_while(|host| *host < topology.balancer());
        let off = machines.filter(|host| !cluster.is_powered(*host) && cluster.is_there(*host));
        let mut off: VecSet<HostId> = off.collect();
        // A lost zone returns with one command.
        let mut targets = Vec::new();
        let zones: VecSet<&str> =
            cluster.config().workers.iter().filter_map(Machine::zone).collect();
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
        let stopped = cluster
            .stopped()
            .filter(|it| !is_spare(it))
            .map(|component| Command::Start { component });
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

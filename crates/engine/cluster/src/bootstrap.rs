//! Cluster bootstrap: creates the hosts, configures each component and orders their startup.
//!
//! Models the state after `kubeadm init` and `kubeadm join`.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::addons::cloud_manager;
use super::balancer::LoadBalancer;
use super::cloud::CloudState;
use super::config::{Config, Ground, Machine, Packages, Style};
use super::event::Event;
use super::external_clients::Outside;
use super::hosts::{Hosts, Master};
use super::process::Slot;
use super::run::Outboxes;
use super::simulator::Simulator;
use super::topology::{Component, Topology, port};
use super::traffic::Traffic;
use super::{AnySink, Cluster, Engine, Installer, Sink, addons, static_pods};
use orrery_api::types::{HostIp, ResourceList, Taint};
use orrery_api::{Format, List, Quantity, Str, StrMap, Value};
use orrery_apiserver as apiserver;
use orrery_cidr::Cidr;
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_kubelet as kubelet;
use orrery_kubelet::cri::{Plugins, Runtime};
use orrery_kubelet::standin::Profile;
use orrery_machines::{self as machines, MachineInfo};
use orrery_network::Network;
use orrery_proxy as proxy;
use orrery_scheduler as scheduler;
use orrery_sim::{Address, Duration, HostId, Map, RecordId, Rng, VecMap};
use orrery_terminal as terminal;
use orrery_terminal::Terminal;

const CONTROL_PLANE: &str = "node-role.kubernetes.io/control-plane";

impl Cluster {
    /// Creates the machines of `config` and powers them on.
    pub fn new(config: Config, sink: &mut impl Sink) -> Self {
        Self::create(config, &mut sink.as_any_sink())
    }

    fn create(config: Config, sink: &mut AnySink) -> Self {
        let mut topology = Topology::new(&config);
        if (config.pod_range, config.service_range) != (Config::POD_RANGE, Config::SERVICE_RANGE) {
            let master = machine_info(&config, &topology, topology.master(0));
            let [pods, services] =
                [config.pod_range, config.service_range].map(|it| it.to_string());
            let installation = machines::Installation::with_subnets(&master, &pods, &services);
            topology.installation = Some(Arc::new(installation));
        }
        let rng = Rng::new(config.seed);
        let mut network = Network::new(config.costs.network.clone());
        for host in topology.hosts() {
            network.add_host(rng.split(&format!("wires of {}", topology.name(host))));
        }
        let backends = (0..config.masters).map(|at| topology.address(Component::Apiserver(at)));
        let balancer = LoadBalancer::new(backends.collect::<Vec<_>>());
        let balancer_address = Address::new(topology.balancer(), port::APISERVER);
        let mut terminal = Terminal::new(topology.endpoint(), hosts_file(&topology));
        if config.lenient_etcd || config.style == Style::Etcd {
            terminal.make_etcd_lenient();
        }
        let machines = config.master_machines.iter().chain(&config.workers);
        terminal.set_mapped_ports(machines.flat_map(|it| &it.ports).map(|it| it.0).collect());
        if config.style == Style::Kubeadm {
            terminal.trust(&root_ca(&config, &topology));
        }
        if let Some((name, url)) = &config.context {
            let master = machine_info(&config, &topology, topology.master(0));
            let mut files = machines::files(&master);
            let admin = files.find(|(path, _)| path == "/etc/kubernetes/admin.conf");
            let text = admin.as_ref().and_then(|(_, entry)| entry.kind.text());
            text.into_iter().for_each(|text| terminal.adopt_kubeconfig(text, name, url));
        }
        let mut cluster = Self {
            rng,
            sim: Simulator::new(config.start, network, balancer, balancer_address),
            watermarks: Vec::new(),
            etcd_writes: Default::default(),
            held: VecMap::new(),
            masters: (0..config.masters).map(|at| Master::new(at >= config.founders())).collect(),
            hosts: Hosts::new(topology.hosts().count()),
            traffic: Traffic::default(),
            profiles: Default::default(),
            files_version: 0,
            has_other_history: false,
            awaits_installation: config.installer == Installer::NotInstalled,
            has_blank_store: false,
            tuning: etcd::Tuning::default(),
            cloud_state: CloudState::new(&config, &topology),
            volumes: Map::new(),
            exercise: None,
            logs: super::LogStore::default(),
            stand_ins: Slot::empty(),
            terminal: Arc::new(terminal),
            creations: orrery_apiserver::Creations::default(),
            drills_started: 0,
            addon_cache: Default::default(),
            event_causes: Default::default(),
            outside: Outside::default(),
            outboxes: Outboxes::default(),
            wanted: None,
            topology: Arc::new(topology),
            config: Arc::new(config),
        };
        cluster.sim.is_coming_up = !cluster.awaits_installation;
        cluster.schedule_startup(sink);
        cluster
    }

    /// Schedules every component's start, with jitter because machines do not boot simultaneously.
    fn schedule_startup(&mut self, sink: &mut AnySink) {
        // The order of these draws decides the first etcd leader. Add new ones at the end.
        let mut rng = self.rng.split("switching on");
        let mut jittered =
            |millis: u64| Duration::from_millis(millis) + rng.up_to(Duration::from_millis(300));
        let topology = self.topology.clone();
        let config = self.config.clone();
        let start = self.sim.now;
        let mut schedule =
            |component, after| _ = self.sim.queue.push(start + after, Event::Start(component));
        if config.style == Style::Etcd {
            (0..config.founders())
                .for_each(|master| schedule(Component::Etcd(master), jittered(0)));
            return self.start(Component::Terminal, RecordId::NONE, sink);
        }
        for master in (0..config.masters).filter(|_| config.installer != Installer::NotInstalled) {
            schedule(Component::Etcd(master), jittered(0));
            schedule(Component::Apiserver(master), jittered(600));
            schedule(Component::Scheduler(master), jittered(1000));
            schedule(Component::ControllerManager(master), jittered(1000));
        }
        let is_node = |host: &HostId| {
            has_kubelet(&config, &topology, *host)
                && has_joined(&config, &topology, *host)
                && !is_spare(&config, &topology, *host)
        };
        for host in topology.hosts().filter(is_node) {
            // The kubelet starts after the control plane, so it finds those processes running and
            // does not start them itself.
            schedule(Component::Kubelet(host), jittered(1400));
        }
        if config.style == Style::Bare {
            schedule(Component::StandIns, jittered(500));
        }
        if config.ground == Ground::Managed && !cloud_manager::runs_in_pods(&config) {
            schedule(Component::Addons(topology.master(0)), jittered(1600));
        }
        for host in topology.hosts().filter(|host| is_spare(&config, &topology, *host)) {
            self.sim.network.set_up(host, false);
        }
        self.start(Component::LoadBalancer, RecordId::NONE, sink);
        self.start(Component::Terminal, RecordId::NONE, sink);
    }
}

/// Returns the host names and addresses known to the user's machine.
fn hosts_file(topology: &Topology) -> terminal::Hosts {
    let host = |host| (topology.name(host).clone(), topology.ip(host).clone(), host);
    let members = (0..topology.masters()).map(|at| topology.ip(topology.master(at)).clone());
    terminal::Hosts {
        own: topology.user_host(),
        all: topology.hosts().map(host).collect(),
        members: members.collect(),
    }
}

/// Returns whether a host has a full kubelet, as opposed to a stand-in or none.
pub(crate) fn has_kubelet(config: &Config, topology: &Topology, host: HostId) -> bool {
    let worker = !topology.is_master(host) && host.0 < topology.balancer().0;
    match config.style {
        Style::Kubeadm => worker || topology.is_master(host),
        Style::BareControlPlane => worker,
        Style::Bare | Style::Etcd => false,
    }
}

/// Returns whether a host starts out joined, without needing `kubeadm join`.
pub(crate) fn has_joined(config: &Config, topology: &Topology, host: HostId) -> bool {
    config.installer != Installer::NotInstalled
        && worker(config, topology, host)
            .is_none_or(|worker| worker.has_joined || config.style != Style::Kubeadm)
}

/// Returns whether a host is a cloud instance that is not provisioned initially.
pub(crate) fn is_spare(config: &Config, topology: &Topology, host: HostId) -> bool {
    config.ground != Ground::Own
        && worker(config, topology, host).is_some_and(|worker| worker.is_spare)
}

/// Returns the size of a host's disk in bytes.
pub(crate) fn disk_size(config: &Config, host: HostId) -> u64 {
    let size = config.machine(host).map_or(Machine::new("").disk, |it| it.disk.clone());
    Quantity::parse(&size).map_or(0, |size| size.value().unsigned_abs())
}

/// Returns a host's container runtime.
pub(crate) fn engine(config: &Config, topology: &Topology, host: HostId) -> Engine {
    worker(config, topology, host).map(|worker| worker.runtime).unwrap_or_default()
}

/// Returns the worker configuration of a host, if it is a worker.
fn worker<'a>(config: &'a Config, topology: &Topology, host: HostId) -> Option<&'a Machine> {
    let at = usize::from(host.0).checked_sub(usize::from(topology.masters()))?;
    config.workers.get(at)
}

/// Returns the control-plane endpoint URL. With several masters this is the load balancer, as
/// configured for kubeadm.
fn control_plane_endpoint(topology: &Topology) -> String {
    format!("https://{}:{}", topology.ip(topology.endpoint().host), port::APISERVER)
}

/// Returns the version of the Kubernetes packages that the machines start with.
pub(crate) fn package_version(config: &Config) -> Str {
    newest_if(config.packages == Packages::Newest, config)
}

/// Returns the newest version or the cluster's. Empty machines install the cluster's.
fn newest_if(is_newest: bool, config: &Config) -> Str {
    match is_newest && config.installer != Installer::NotInstalled {
        true => Str::new_static(machines::VERSION),
        false => config.version.clone(),
    }
}

/// Returns the description from which a machine's files are generated.
pub(crate) fn machine_info(config: &Config, topology: &Topology, host: HostId) -> MachineInfo {
    let masters: Vec<HostId> = (0..topology.masters()).map(|at| topology.master(at)).collect();
    let info = MachineInfo {
        name: topology.name(host).clone(),
        ip: topology.ip(host).clone(),
        master_index: masters.iter().position(|master| *master == host),
        masters: masters
            .iter()
            .map(|it| (topology.name(*it).clone(), topology.ip(*it).clone()))
            .collect(),
        server_url: control_plane_endpoint(topology).into(),
        balancer_ip: topology.ip(topology.balancer()).clone(),
        pod_prefix: [10, 244, host.0 as u8],
        installed_at: config.start,
        version: config.version.clone(),
        package_version: package_version(config),
        kubeadm_version: match config.packages {
            Packages::NewKubeadm => newest_if(topology.is_master(host), config),
            _ => package_version(config),
        },
        has_joined: has_joined(config, topology, host),
        is_prepared: config.is_prepared,
        installation: None,
        has_network: config.has_network,
        is_cloud_instance: config.ground != Ground::Own,
        installer: config.installer,
        runtime: engine(config, topology, host),
        rng: Rng::new(config.seed).split("keys"),
    };
    topology.installation.clone().map(|it| info.with_installation(it)).unwrap_or(info)
}

/// Returns the cluster CA's certificate as PEM.
pub(crate) fn root_ca(config: &Config, topology: &Topology) -> Str {
    machines::Authority::of_cluster(&machine_info(config, topology, topology.master(0)))
        .own()
        .into()
}

/// Returns the settings of an etcd member.
pub(crate) fn etcd(config: &Config) -> etcd::Settings {
    let costs = config.costs.etcd.clone();
    // kubeadm enables the initial corruption check, in which a starting member compares its data
    // with its peers.
    etcd::Settings { costs, initial_corrupt_check: true, ..etcd::Settings::default() }
}

/// Returns the settings of a master's apiserver.
pub(crate) fn apiserver(
    config: &Config,
    topology: &Topology,
    at: u8,
    addons: &mut addons::AddonCache,
) -> apiserver::Settings {
    let advertised =
        (0..config.masters).map(|at| topology.ip(topology.master(at)).clone()).collect();
    let costs = config.costs.apiserver.clone();
    let etcd = topology.address(Component::Etcd(at));
    let kubelet = |host| {
        let address = Address::new(host, port::KUBELET_API);
        (topology.ip(host).clone(), address)
    };
    let nodes = topology.hosts().filter(|host| *host < topology.balancer()).map(kubelet).collect();
    let own = topology.master(at);
    let host = (topology.name(own).clone(), topology.ip(own).clone());
    let neighbors = [
        ("controller-manager", Component::ControllerManager(at)),
        ("scheduler", Component::Scheduler(at)),
    ];
    let neighbors =
        neighbors.map(|(name, component)| (Str::new_static(name), topology.address(component)));
    let mut own = apiserver::Settings::new(etcd, advertised);
    if config.service_range != Config::SERVICE_RANGE
        && let Some(range) = apiserver::Range::parse(&config.service_range.to_string())
    {
        Arc::make_mut(&mut own.options).services = range;
    }
    let master = || machine_info(config, topology, topology.master(0));
    let addons = if config.has_dns { addons.all(config, &master()) } else { List::default() };
    apiserver::Settings { host, costs, nodes, neighbours: neighbors.into(), addons, ..own }
}

/// Returns the configuration of a master's scheduler.
pub(crate) fn scheduler(config: &Config, topology: &Topology, at: u8) -> scheduler::Config {
    let host = topology.name(topology.master(at)).clone();
    let costs = config.costs.scheduler.clone();
    scheduler::Config { costs, ..scheduler::Config::on(host) }
}

/// Returns the configuration of a controller manager.
pub(crate) fn controllers(config: &Config) -> controllers::Config {
    controllers::Config {
        // The stand-in kubelets of a bare cluster pick their own pod CIDRs.
        node_cidrs: (config.style == Style::Kubeadm
            || config.ground != Ground::Own
            || !config.has_network)
            .then(|| config.pod_range.to_string().into()),
        costs: config.costs.controllers.clone(),
        ..controllers::Config::default()
    }
}

/// Returns the configuration of a host's kubelet.
pub(crate) fn kubelet(config: &Config, topology: &Topology, host: HostId) -> kubelet::Config {
    let master = topology.is_master(host);
    let machine = config.machine(host).cloned().unwrap_or_else(|| Machine::master(""));
    let [a, b, c, _] = config.pod_range.address().octets();
    let dns = Ipv4Addr::from_bits(config.service_range.address().to_bits() | 10);
    let mut labels: StrMap = machine.labels.iter().cloned().collect();
    let mut taints = taints(&machine);
    if master {
        labels = labels
            .with(CONTROL_PLANE, "")
            .with("node.kubernetes.io/exclude-from-external-load-balancers", "");
        taints.extend(master_taints(topology, host).into_iter().filter(|_| config.taints_masters));
    }
    kubelet::Config {
        name: topology.name(host).clone(),
        address: topology.ip(host).clone(),
        pod_network: [a, b, c | host.0 as u8],
        labels,
        annotations: StrMap::default(),
        taints: taints.into(),
        capacity: capacity(&machine),
        static_pods: if master {
            static_pods::for_master(config, topology, host)
        } else {
            List::default()
        },
        processes: if master { &static_pods::PROCESSES } else { &[] },
        is_external: config.ground != Ground::Own,
        restarts: kubelet::Waits::USUAL,
        options: kubelet::Options {
            single_process_oom_kill: config.has_cgroup_v1(),
            cluster_dns: dns.to_string().into(),
            ..kubelet::Options::default()
        },
        version: config.version.clone(),
        root_ca: root_ca(config, topology),
        costs: config.costs.kubelet.clone(),
    }
}

/// Returns the taints that a master registers with. The first one's may be configured.
fn master_taints(topology: &Topology, host: HostId) -> Vec<Taint> {
    let taint = |[key, value, effect]: [&str; 3]| Taint {
        key: key.into(),
        value: value.into(),
        effect: effect.into(),
        ..Taint::default()
    };
    let installation = topology.installation.as_ref().filter(|_| host == topology.master(0));
    match installation.map(|it| it.init.at("nodeRegistration").at("taints")) {
        Some(Value::List(all)) => all
            .iter()
            .map(|it| taint(["key", "value", "effect"].map(|key| it.at(key).text())))
            .collect(),
        _ => vec![taint([CONTROL_PLANE, "", "NoSchedule"])],
    }
}

/// Returns the node information for a host's kube-proxy.
pub(crate) fn proxy_node(topology: &Topology, host: HostId) -> proxy::Node {
    let subnets = topology.installation.as_ref().map(|it| (it.pod_subnet(), it.service_subnet()));
    let (pods, services) = subnets.unwrap_or(("10.244.0.0/16", "10.96.0.0/12"));
    proxy::Node {
        name: topology.name(host).clone(),
        ip: topology.ipv4(host).unwrap_or(Ipv4Addr::UNSPECIFIED),
        zone: Str::default(),
        pods: Cidr::parse(pods),
        services: Cidr::parse(services).unwrap_or(Cidr::ALL),
    }
}

/// The time from power-on within which every node that has joined gets its pod CIDR.
const POD_CIDR_WAIT: orrery_sim::Duration = orrery_sim::Duration::from_secs(60);

/// Returns a machine's container runtime as installed. kubeadm pre-pulls the control-plane images.
pub(crate) fn runtime(config: &kubelet::Config, cluster: &Config) -> Runtime {
    let mut runtime = Runtime::new(config.pod_network);
    if !config.static_pods.is_empty() {
        let needed = machines::images(&config.version, "registry.k8s.io");
        needed.iter().for_each(|image| runtime.images.preload(image));
        if cloud_manager::runs_in_pods(cluster) {
            runtime.images.preload(cloud_manager::IMAGE);
        }
    }
    cluster.images.iter().for_each(|image| runtime.images.preload(image));
    if !cluster.has_network {
        runtime.plugins = Plugins::Missing;
    } else if cluster.ground != Ground::Own {
        // The cloud routes pod traffic, so no network agent has to start.
        runtime.set_up_network(cluster.start);
    }
    if cluster.has_network && cluster.style == Style::Kubeadm {
        runtime.awaits_pod_cidr_until = Some(cluster.start + POD_CIDR_WAIT);
    }
    runtime
}

/// Returns the node profiles of a bare cluster.
pub(crate) fn profiles(config: &Config, topology: &Topology) -> Vec<Profile> {
    let workers = config.workers.iter().zip(topology.workers()).zip(1..);
    let profile = |((machine, host), number): ((&Machine, HostId), u32)| Profile {
        name: machine.name.clone(),
        number,
        host_ips: [HostIp { ip: topology.ip(host).clone(), ..HostIp::default() }].into(),
        labels: machine.labels.iter().cloned().collect(),
        taints: taints(machine).into(),
        allocatable: capacity(machine),
    };
    workers.map(profile).collect()
}

fn taints(machine: &Machine) -> Vec<Taint> {
    let taint = |(key, value, effect): &(Str, Str, Str)| Taint {
        key: key.clone(),
        value: value.clone(),
        effect: effect.clone(),
        ..Taint::default()
    };
    machine.taints.iter().map(taint).collect()
}

fn capacity(machine: &Machine) -> ResourceList {
    let amount = |text: &str| Quantity::parse(text).unwrap_or_default();
    [
        ("cpu", amount(&machine.cpu)),
        ("memory", amount(&machine.memory)),
        ("ephemeral-storage", amount(&machine.disk)),
        ("pods", Quantity::new(machine.pods.into(), Format::DecimalSi)),
    ]
    .into_iter()
    .map(|(name, amount)| (Str::new_static(name), amount))
    .collect()
}

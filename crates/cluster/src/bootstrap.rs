//! Cluster bootstrap: creates the hosts, configures each component and orders their startup.
//!
//! Models the state after `kubeadm init` and `kubeadm join`.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::balancer::LoadBalancer;
use super::cloud::Tenancy;
use super::config::{Config, Ground, Machine, Style};
use super::etcd_hosts::StoreHost;
use super::event::Event;
use super::outside::Outside;
use super::place::{Component, Places, port};
use super::process::Slot;
use super::run::Outboxes;
use super::throttled::Throttled;
use super::{Cluster, Engine, Installer, Sink, addons, static_pods};
use orrery_api::types::{HostIp, ResourceList, Taint};
use orrery_api::{Format, List, Quantity, Str, StrMap};
use orrery_apiserver as apiserver;
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_kubelet as kubelet;
use orrery_kubelet::cri::{Plugins, Runtime};
use orrery_kubelet::standin::Profile;
use orrery_machines::{self as machines, About};
use orrery_network::{Cidr, Network};
use orrery_proxy as proxy;
use orrery_scheduler as scheduler;
use orrery_sim::{Address, Duration, Fingerprint, HostId, Map, Queue, RecordId, Rng, VecMap};
use orrery_terminal as terminal;
use orrery_terminal::Terminal;

const CONTROL_PLANE: &str = "node-role.kubernetes.io/control-plane";

impl Cluster {
    /// Creates the machines of `config` and powers them on.
    pub fn new(config: Config, sink: &mut impl Sink) -> Self {
        let places = Places::new(&config);
        let rng = Rng::new(config.seed);
        let mut network = Network::new(config.costs.network.clone());
        for host in places.hosts() {
            network.add_host(rng.split(&format!("wires of {}", places.name(host))));
        }
        let masters = usize::from(config.masters);
        let hosts = places.hosts().count();
        let backends = (0..config.masters).map(|at| places.address(Component::Apiserver(at)));
        let balancer = LoadBalancer::new(backends.collect::<Vec<_>>());
        let balancer_address = Address::new(places.balancer(), port::APISERVER);
        let terminal = Terminal::new(balancer_address, hosts_file(&places));
        let mut cluster = Self {
            now: config.start,
            rng,
            position: 0,
            next_record: RecordId(1),
            hash: Fingerprint::new(),
            queue: Queue::new(),
            network,
            throttled: Throttled::new(),
            told: etcd::Told::default(),
            breaking: Vec::new(),
            held: VecMap::new(),
            etcd: vec![Slot::empty(); masters],
            disks: vec![None; masters],
            stores: stores(&config),
            left_data: VecMap::new(),
            tuning: etcd::Tuning::default(),
            apiservers: vec![Slot::empty(); masters],
            schedulers: vec![Slot::empty(); masters],
            managers: vec![Slot::empty(); masters],
            kubelets: vec![Slot::empty(); hosts],
            proxies: vec![Slot::empty(); hosts],
            proxy_pods: VecMap::new(),
            left_rules: vec![None; hosts],
            addons: vec![Slot::empty(); hosts],
            claimed: VecMap::new(),
            tenancy: Tenancy::begin(&config, &places),
            waiting: Default::default(),
            rested: vec![None; hosts],
            volumes: Map::new(),
            heeded: VecMap::new(),
            exercise: None,
            logs: super::LogStore::default(),
            stand_ins: Slot::empty(),
            balancer: Arc::new(balancer),
            balancer_address,
            terminal: Arc::new(terminal),
            outside: Outside::default(),
            outboxes: Outboxes::default(),
            places: Arc::new(places),
            config: Arc::new(config),
        };
        cluster.switch_on(sink);
        cluster
    }

    /// Schedules every component's start, with jitter because machines do not boot simultaneously.
    fn switch_on(&mut self, sink: &mut impl Sink) {
        let mut luck = self.rng.split("switching on");
        let mut later =
            |millis: u64| Duration::from_millis(millis) + luck.up_to(Duration::from_millis(300));
        let (places, config) = (self.places.clone(), self.config.clone());
        let start = self.now;
        let mut at = |component, after| _ = self.queue.push(start + after, Event::Start(component));
        if config.style == Style::Etcd {
            (0..config.founders()).for_each(|master| at(Component::Etcd(master), later(0)));
            return self.start(Component::Terminal, RecordId::NONE, sink);
        }
        for master in (0..config.masters).filter(|_| config.installer != Installer::Nobody) {
            at(Component::Etcd(master), later(0));
            at(Component::Apiserver(master), later(600));
            at(Component::Scheduler(master), later(1000));
            at(Component::ControllerManager(master), later(1000));
        }
        let is_node = |host: &HostId| {
            has_kubelet(&config, &places, *host)
                && has_joined(&config, &places, *host)
                && !is_spare(&config, &places, *host)
        };
        for host in places.hosts().filter(is_node) {
            // The kubelet starts after the control plane, so it finds those processes running and
            // does not start them itself.
            at(Component::Kubelet(host), later(1400));
        }
        if config.style == Style::Bare {
            at(Component::StandIns, later(500));
        }
        if config.ground == Ground::Managed {
            at(Component::Addons(places.master(0)), later(1600));
        }
        for host in places.hosts().filter(|host| is_spare(&config, &places, *host)) {
            self.network.set_up(host, false);
        }
        self.start(Component::LoadBalancer, RecordId::NONE, sink);
        self.start(Component::Terminal, RecordId::NONE, sink);
    }
}

/// Returns the initial host state of each etcd member. Members on spare machines join the existing
/// cluster.
fn stores(config: &Config) -> Vec<StoreHost> {
    let store = |at| StoreHost { joins: at >= config.founders(), ..StoreHost::default() };
    (0..config.masters).map(store).collect()
}

/// Returns the host names and addresses known to the user's machine.
fn hosts_file(places: &Places) -> terminal::Hosts {
    let host = |host| (places.name(host).clone(), places.ip(host).clone(), host);
    let members = (0..places.masters()).map(|at| places.ip(places.master(at)).clone());
    terminal::Hosts {
        own: places.person(),
        all: places.hosts().map(host).collect(),
        members: members.collect(),
    }
}

/// Returns whether a host has a full kubelet, as opposed to a stand-in or none.
pub fn has_kubelet(config: &Config, places: &Places, host: HostId) -> bool {
    let worker = !places.is_master(host) && host.0 < places.balancer().0;
    match config.style {
        Style::Kubeadm => worker || places.is_master(host),
        Style::BareControlPlane => worker,
        Style::Bare | Style::Etcd => false,
    }
}

/// Returns whether a host starts out joined, without needing `kubeadm join`.
pub fn has_joined(config: &Config, places: &Places, host: HostId) -> bool {
    config.installer != Installer::Nobody
        && worker(config, places, host)
            .is_none_or(|worker| worker.has_joined || config.style != Style::Kubeadm)
}

/// Returns whether a host is a cloud instance that is not provisioned initially.
pub fn is_spare(config: &Config, places: &Places, host: HostId) -> bool {
    config.ground != Ground::Own
        && worker(config, places, host).is_some_and(|worker| worker.is_spare)
}

/// Returns the size of a host's disk in bytes.
pub fn disk(config: &Config, places: &Places, host: HostId) -> u64 {
    let size =
        worker(config, places, host).map_or(Machine::new("").disk, |worker| worker.disk.clone());
    Quantity::parse(&size).map_or(0, |size| size.value().unsigned_abs())
}

/// Returns a host's container runtime.
pub fn engine(config: &Config, places: &Places, host: HostId) -> Engine {
    worker(config, places, host).map(|worker| worker.runtime).unwrap_or_default()
}

/// Returns the worker configuration of a host, if it is a worker.
fn worker<'a>(config: &'a Config, places: &Places, host: HostId) -> Option<&'a Machine> {
    let at = usize::from(host.0).checked_sub(usize::from(places.masters()))?;
    config.workers.get(at)
}

/// Returns the control-plane endpoint URL. With several masters this is the load balancer, as
/// configured for kubeadm.
fn server(places: &Places) -> String {
    let host = if places.masters() > 1 { places.balancer() } else { places.master(0) };
    format!("https://{}:{}", places.ip(host), port::APISERVER)
}

/// Returns the description from which a machine's files are generated.
pub fn about(config: &Config, places: &Places, host: HostId) -> About {
    let masters: Vec<HostId> = (0..places.masters()).map(|at| places.master(at)).collect();
    About {
        name: places.name(host).clone(),
        ip: places.ip(host).clone(),
        master: masters.iter().position(|master| *master == host),
        masters: masters
            .iter()
            .map(|it| (places.name(*it).clone(), places.ip(*it).clone()))
            .collect(),
        server: server(places).into(),
        pods: [10, 244, host.0 as u8],
        installed: config.start,
        version: config.version.clone(),
        has_joined: has_joined(config, places, host),
        has_network: config.has_network,
        is_rented: config.ground != Ground::Own,
        installer: config.installer,
        runtime: engine(config, places, host),
        luck: Rng::new(config.seed).split("keys"),
    }
}

/// Returns the settings of an etcd member.
pub fn etcd(config: &Config) -> etcd::Settings {
    let costs = config.costs.etcd.clone();
    // kubeadm enables the initial corruption check, in which a starting member compares its data
    // with its peers.
    etcd::Settings { costs, initial_corrupt_check: true, ..etcd::Settings::default() }
}

/// Returns the settings of a master's apiserver.
pub fn apiserver(config: &Config, places: &Places, at: u8) -> apiserver::Settings {
    let advertised = (0..config.masters).map(|at| places.ip(places.master(at)).clone()).collect();
    let costs = config.costs.apiserver.clone();
    let etcd = places.address(Component::Etcd(at));
    let kubelet = |host| {
        let address = Address::new(host, port::KUBELET_API);
        (places.ip(host).clone(), address)
    };
    let nodes = places.hosts().filter(|host| *host < places.balancer()).map(kubelet).collect();
    let own = places.master(at);
    let host = (places.name(own).clone(), places.ip(own).clone());
    let neighbours = [
        ("controller-manager", Component::ControllerManager(at)),
        ("scheduler", Component::Scheduler(at)),
    ];
    let neighbours =
        neighbours.map(|(name, component)| (Str::new_static(name), places.address(component)));
    let own = apiserver::Settings::new(etcd, advertised);
    let master = || about(config, places, places.master(0));
    let addons = if config.has_dns { addons::all(&master()) } else { List::default() };
    apiserver::Settings { host, costs, nodes, neighbours: neighbours.into(), addons, ..own }
}

/// Returns the configuration of a master's scheduler.
pub fn scheduler(config: &Config, places: &Places, at: u8) -> scheduler::Config {
    let host = places.name(places.master(at)).clone();
    let costs = config.costs.scheduler.clone();
    scheduler::Config { costs, ..scheduler::Config::on(host) }
}

/// Returns the configuration of a controller manager.
pub fn controllers(config: &Config) -> controllers::Config {
    controllers::Config {
        // The stand-in kubelets of a bare cluster pick their own pod CIDRs.
        node_cidrs: (config.style == Style::Kubeadm || config.ground != Ground::Own)
            .then(|| Str::new_static("10.244")),
        costs: config.costs.controllers.clone(),
        ..controllers::Config::default()
    }
}

/// Returns the configuration of a host's kubelet.
pub fn kubelet(config: &Config, places: &Places, host: HostId) -> kubelet::Config {
    let master = places.is_master(host);
    let machine = match master {
        true => Machine { cpu: "2".into(), memory: "4Gi".into(), ..Machine::new("") },
        false => config.workers[usize::from(host.0) - usize::from(config.masters)].clone(),
    };
    let mut labels: StrMap = machine.labels.iter().cloned().collect();
    let mut taints = taints(&machine);
    if master {
        labels = labels
            .with(CONTROL_PLANE, "")
            .with("node.kubernetes.io/exclude-from-external-load-balancers", "");
        taints.push(Taint {
            key: CONTROL_PLANE.into(),
            effect: Str::new_static("NoSchedule"),
            ..Taint::default()
        });
    }
    kubelet::Config {
        name: places.name(host).clone(),
        address: places.ip(host).clone(),
        pod_network: [10, 244, host.0 as u8],
        labels,
        annotations: StrMap::default(),
        taints: taints.into(),
        capacity: capacity(&machine),
        static_pods: if master { static_pods::on(config, places, host) } else { List::default() },
        processes: if master { &static_pods::PROCESSES } else { &[] },
        is_external: config.ground != Ground::Own,
        restarts: kubelet::Waits::USUAL,
        version: config.version.clone(),
        costs: config.costs.kubelet.clone(),
    }
}

/// Returns the node information for a host's kube-proxy.
pub fn proxied(places: &Places, host: HostId) -> proxy::Node {
    proxy::Node {
        name: places.name(host).clone(),
        ip: places.ip(host).parse().unwrap_or(Ipv4Addr::UNSPECIFIED),
        zone: Str::default(),
        pods: Some(Cidr::new([10, 244, 0, 0].into(), 16)),
        services: Cidr::new([10, 96, 0, 0].into(), 12),
    }
}

/// Returns a machine's container runtime as installed. kubeadm pre-pulls the control-plane images.
pub fn runtime(config: &kubelet::Config, cluster: &Config) -> Runtime {
    let mut runtime = Runtime::new(config.pod_network);
    if !config.static_pods.is_empty() {
        let needed = machines::images(&config.version, "registry.k8s.io");
        needed.iter().for_each(|image| runtime.images.preload(image));
    }
    cluster.images.iter().for_each(|image| runtime.images.preload(image));
    if !cluster.has_network {
        runtime.plugins = Plugins::Missing;
    } else if cluster.ground != Ground::Own {
        // The cloud routes pod traffic, so no network agent has to start.
        runtime.set_up_network(cluster.start);
    }
    runtime
}

/// Returns the node profiles of a bare cluster.
pub fn profiles(config: &Config, places: &Places) -> Vec<Profile> {
    let workers = config.workers.iter().zip(places.workers()).zip(1..);
    let profile = |((machine, host), number): ((&Machine, HostId), u32)| Profile {
        name: machine.name.clone(),
        number,
        host_ips: [HostIp { ip: places.ip(host).clone(), ..HostIp::default() }].into(),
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

//! Cluster configuration. Together with its seed and the commands issued, it determines the entire
//! run.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::{Engine, Installer};
use orrery_api::Str;
use orrery_apiserver as apiserver;
use orrery_cidr::Cidr;
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_kubelet as kubelet;
use orrery_machines as machines;
use orrery_network as network;
use orrery_scheduler as scheduler;
use orrery_sim::{HostId, Time};

/// The hosts, installation and timing of a cluster.
#[derive(Clone, Debug)]
pub struct Config {
    /// The seed for all randomness.
    pub seed: u64,
    /// The simulated start time.
    pub start: Time,
    /// The number of masters: 1, 3 or 5, or up to 9 in an etcd-only cluster.
    pub masters: u8,
    /// The master names; empty for the defaults.
    pub named: Vec<Str>,
    /// The machines of the first masters, for those that differ from [`Machine::master`].
    pub master_machines: Vec<Machine>,
    /// The number of masters, counted from the end, that have no etcd member yet and are reserved
    /// for added members.
    pub spares: u8,
    pub workers: Vec<Machine>,
    /// The images preloaded on every node.
    pub images: Vec<Str>,
    /// The ranges of pod and Service addresses with which kubeadm installed the cluster.
    pub pod_range: Cidr,
    pub service_range: Cidr,
    /// Whether the masters register with the taint that keeps pods away.
    pub taints_masters: bool,
    /// The add-ons that were installed with the cluster.
    pub preinstalled: Vec<Preinstalled>,
    /// The name of the workstation's context and the URL of its server, if its kubeconfig is a
    /// copy of the first master's.
    pub context: Option<(Str, Str)>,
    /// Whether CoreDNS is installed, as kubeadm does.
    pub has_dns: bool,
    /// Whether a CNI plugin is installed. Without one, nodes stay NotReady.
    pub has_network: bool,
    /// Whether the machines have their kernel settings and packages from the start.
    pub is_prepared: bool,
    /// Whether servers make the calls that their manifests suggest or the catalog knows, besides
    /// those that an annotation or a profile declares.
    pub assumes_calls: bool,
    /// Whether steady traffic enters by the way that the manifest declares. Otherwise a node sends
    /// HTTP requests to the cluster IP, and to the first rule of an Ingress.
    pub has_outside_users: bool,
    /// Whether etcd is as lenient as it was before version 0.10: it checks no certificate, and
    /// takes that version's ways to restore a snapshot. Sessions from then rely on it.
    pub lenient_etcd: bool,
    /// The Kubernetes version that kubeadm installed, such as `1.36.2`.
    pub version: Str,
    /// The packages that the machines have if `version` is not the newest.
    pub packages: Packages,
    /// The infrastructure: on premises or in a cloud.
    pub ground: Ground,
    /// The method used to install Kubernetes.
    pub installer: Installer,
    /// The level of detail of the control plane and the kubelets.
    pub style: Style,
    /// The simulated latencies of each component.
    pub costs: Costs,
}

/// An add-on that a cluster can have from its start.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Preinstalled {
    Calico,
    /// local-path-provisioner, whose StorageClass is the default one.
    LocalPath,
}

impl Preinstalled {
    pub const ALL: [Self; 2] = [Self::Calico, Self::LocalPath];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Calico => "calico",
            Self::LocalPath => "local-path",
        }
    }

    pub(crate) fn manifest(self) -> String {
        match self {
            Self::Calico => include_str!("../../../../examples/calico.yaml").to_owned(),
            Self::LocalPath => include_str!("../../../../examples/local-path.yaml").replace(
                "{name: local-path}",
                "{name: local-path, annotations: \
                 {storageclass.kubernetes.io/is-default-class: 'true'}}",
            ),
        }
    }
}

/// The images on the machines where the drills were recorded.
const DRILL_IMAGES: [&str; 3] = [
    "busybox:1.37",
    "registry.k8s.io/coredns/coredns:v1.14.2",
    "registry.k8s.io/kube-proxy:v1.36.2",
];

/// The images on the node of [`Config::real`].
const RECORDED_IMAGES: [&str; 3] = ["busybox:1.37", "nginx:1.22", "redis:7"];

/// The level of detail of a cluster's control plane and kubelets.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Style {
    /// A kubeadm cluster: masters are nodes, the control plane runs as static pods, and every node
    /// has a full kubelet.
    Kubeadm,
    /// The control plane runs but has no Nodes or pods of its own; the kubelets are stand-ins.
    Bare,
    /// The control plane of [`Style::Bare`] with full kubelets.
    BareControlPlane,
    /// etcd only; the user is the only client.
    Etcd,
}

/// The infrastructure that a cluster runs on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ground {
    /// The user's own machines, on premises.
    Own,
    /// Cloud instances.
    Cloud,
    /// Cloud instances, with cloud-controller-manager: in pods on the masters if they are nodes,
    /// and otherwise run by the provider.
    Managed,
}

/// A machine of the cluster.
#[derive(Clone, PartialEq, Debug)]
pub struct Machine {
    pub name: Str,
    /// The IP address; empty for the default.
    pub ip: Str,
    /// The ports of the workstation's loopback address that lead here, each with its own port.
    pub ports: Vec<(u16, u16)>,
    /// The CPU capacity, such as `4`.
    pub cpu: Str,
    /// The memory capacity, such as `8Gi`.
    pub memory: Str,
    /// The ephemeral storage capacity, such as `100Gi`.
    pub disk: Str,
    /// Maximum number of pods.
    pub pods: u32,
    /// Whether the machine starts out joined, without needing `kubeadm join`.
    pub has_joined: bool,
    /// Whether the machine is a cloud instance that is not provisioned yet.
    pub is_spare: bool,
    /// The container runtime.
    pub runtime: Engine,
    /// Labels in addition to the default node labels.
    pub labels: Vec<(Str, Str)>,
    /// Taints as key, value and effect.
    pub taints: Vec<(Str, Str, Str)>,
}

/// The simulated latencies of each component.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Costs {
    pub network: network::Costs,
    pub etcd: etcd::Costs,
    pub apiserver: apiserver::Costs,
    pub scheduler: scheduler::Costs,
    pub controllers: controllers::Costs,
    pub kubelet: kubelet::Costs,
}

impl Machine {
    pub const SSH_PORT: u16 = 22;

    /// Creates a master with 2 CPUs and 4 GiB of memory.
    pub fn master(name: impl Into<Str>) -> Self {
        Self { cpu: Str::new_static("2"), memory: Str::new_static("4Gi"), ..Self::new(name) }
    }

    /// Creates a worker with 4 CPUs and 8 GiB of memory.
    pub fn new(name: impl Into<Str>) -> Self {
        Self {
            name: name.into(),
            ip: Str::default(),
            ports: Vec::new(),
            cpu: Str::new_static("4"),
            memory: Str::new_static("8Gi"),
            disk: Str::new_static("100Gi"),
            pods: 110,
            has_joined: true,
            is_spare: false,
            runtime: Engine::Containerd,
            labels: Vec::new(),
            taints: Vec::new(),
        }
    }
}

/// The Kubernetes packages on the machines of a cluster that can be upgraded.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Packages {
    /// Those of the cluster's version, from its repository.
    Same,
    /// The same, but the masters have the newest kubeadm, so that `kubeadm upgrade apply` can run.
    NewKubeadm,
    /// The newest, from their repository.
    Newest,
}

impl Config {
    /// The usual ranges of pod and Service addresses.
    pub const POD_RANGE: Cidr = Cidr::new(Ipv4Addr::new(10, 244, 0, 0), 16);
    pub const SERVICE_RANGE: Cidr = Cidr::new(Ipv4Addr::new(10, 96, 0, 0), 12);

    /// Returns the machine of a host, by its place among the masters and then the workers; `None`
    /// for a usual master.
    pub(crate) fn machine(&self, host: HostId) -> Option<&Machine> {
        match usize::from(host.0).checked_sub(self.masters.into()) {
            Some(at) => self.workers.get(at),
            None => self.master_machines.get(usize::from(host.0)),
        }
    }

    /// Returns the host and the port to which a port of the workstation's loopback address leads.
    pub(crate) fn mapped_port(&self, port: u16) -> Option<(HostId, u16)> {
        let mut hosts = (0..u16::from(self.masters) + self.workers.len() as u16).map(HostId);
        let target = |host| self.machine(host)?.ports.iter().find(|it| it.0 == port);
        hosts.find_map(|host| Some((host, target(host)?.1)))
    }

    /// Returns the playground's default: a kubeadm cluster with 3 masters and 3 workers.
    pub fn teaching(seed: u64) -> Self {
        let small =
            |name: String| Machine { cpu: "2".into(), memory: "4Gi".into(), ..Machine::new(name) };
        let workers = (1..=3).map(|n| small(format!("node-{n}"))).collect();
        Self { workers, ..Self::new(seed, 3, Style::Kubeadm) }
    }

    /// Returns a bare cluster with one master and `workers` workers, as used for the recordings.
    pub fn bare(seed: u64, workers: usize) -> Self {
        let workers = (1..=workers).map(|n| Machine::new(format!("node-{n}"))).collect();
        Self { workers, ..Self::new(seed, 1, Style::Bare) }
    }

    /// Returns the cluster on which pods running real programs were recorded: one worker with the
    /// images they need, and a control plane that is not a node.
    pub fn real(seed: u64) -> Self {
        let worker = Machine { cpu: "2".into(), memory: "24Gi".into(), ..Machine::new("node-1") };
        Self {
            named: vec!["master-1".into()],
            workers: vec![worker],
            has_dns: true,
            images: RECORDED_IMAGES.map(Str::new_static).into(),
            ..Self::new(seed, 1, Style::BareControlPlane)
        }
    }

    /// Returns whether the nodes are those of [`Self::real`], whose machine had cgroup v1.
    pub(crate) fn has_cgroup_v1(&self) -> bool {
        let has_image = |name: &&str| self.images.iter().any(|it| it == name);
        self.style == Style::BareControlPlane && RECORDED_IMAGES.iter().all(has_image)
    }

    /// Returns three machines that still need `kubeadm init`, `kubeadm join` and a pod network.
    pub fn empty(seed: u64) -> Self {
        let mut config = Self::teaching(seed);
        config.workers.truncate(2);
        Self { masters: 1, has_network: false, installer: Installer::NotInstalled, ..config }
    }

    /// Returns a manually installed cluster: the control plane runs as systemd services on machines
    /// that are not nodes.
    pub fn hard_way(seed: u64) -> Self {
        Self {
            style: Style::BareControlPlane,
            installer: Installer::Manual,
            ..Self::teaching(seed)
        }
    }

    /// Returns the cluster on which the troubleshooting drills were recorded.
    pub fn drill(seed: u64) -> Self {
        let cpu = "2".into();
        let memory = "24Gi".into();
        let ip = "192.168.1.21".into();
        let worker = Machine { cpu, memory, ip, ..Machine::new("worker-1") };
        Self {
            named: vec!["master-1".into()],
            workers: vec![worker],
            // The recorded machines already had every image they needed.
            images: DRILL_IMAGES.map(Str::new_static).into(),
            // The recorded machines were installed at 2026-12-23T17:02:20Z.
            start: Time::from_secs(1_798_045_340),
            ..Self::new(seed, 1, Style::Kubeadm)
        }
    }

    /// Creates a configuration without workers.
    pub fn new(seed: u64, masters: u8, style: Style) -> Self {
        // 2026-01-05T09:00:00Z, a Monday morning.
        let start = Time::from_secs(1_767_603_600);
        let workers = Vec::new();
        let costs = Costs::default();
        Self {
            seed,
            start,
            masters,
            named: Vec::new(),
            master_machines: Vec::new(),
            pod_range: Self::POD_RANGE,
            service_range: Self::SERVICE_RANGE,
            taints_masters: true,
            preinstalled: Vec::new(),
            context: None,
            spares: 0,
            workers,
            images: Vec::new(),
            has_dns: style == Style::Kubeadm,
            has_network: true,
            is_prepared: true,
            assumes_calls: true,
            has_outside_users: true,
            lenient_etcd: false,
            version: Str::new_static(machines::VERSION),
            packages: Packages::NewKubeadm,
            ground: Ground::Own,
            installer: Installer::Kubeadm,
            style,
            costs,
        }
    }

    /// Returns an etcd-only cluster with `founders` initial members and machines for `spares` more.
    pub fn etcd(seed: u64, founders: u8, spares: u8) -> Self {
        Self { spares, ..Self::new(seed, founders + spares, Style::Etcd) }
    }

    /// Adds an unprovisioned cloud instance, sized like the first worker, unless a machine with
    /// this name exists.
    pub fn keep_spare(&mut self, name: Str) {
        if self.workers.iter().all(|worker| worker.name != name)
            && !self.master_names().contains(&name)
        {
            let Machine { cpu, memory, .. } =
                self.workers.first().cloned().unwrap_or_else(|| Machine::new(""));
            self.workers.push(Machine { cpu, memory, is_spare: true, ..Machine::new(name) });
        }
    }

    /// Returns the number of masters that have an etcd member from the start.
    pub fn founders(&self) -> u8 {
        if self.installer == Installer::NotInstalled {
            return 1;
        }
        self.masters.saturating_sub(self.spares).max(1)
    }

    pub fn master_names(&self) -> Arc<[Str]> {
        if self.named.len() == usize::from(self.masters) {
            return self.named.clone().into();
        }
        if self.installer == Installer::Manual {
            return (0..self.masters).map(|n| format!("controller-{n}").into()).collect();
        }
        let name = match self.style {
            Style::Etcd => "m",
            _ if self.masters == 1 => return [Str::new_static("master")].into(),
            _ => "master-",
        };
        (1..=self.masters).map(|n| format!("{name}{n}").into()).collect()
    }
}

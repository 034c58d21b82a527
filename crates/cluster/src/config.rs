//! What a cluster is made of. From this, a seed and the commands given, everything follows.

use std::sync::Arc;

use super::{Engine, Installer};
use orrery_api::Str;
use orrery_apiserver as apiserver;
use orrery_controllers as controllers;
use orrery_etcd as etcd;
use orrery_kubelet as kubelet;
use orrery_machines as machines;
use orrery_network as network;
use orrery_scheduler as scheduler;
use orrery_sim::Time;

/// What a cluster is made of.
#[derive(Clone, Debug)]
pub struct Config {
    /// Where all luck comes from.
    pub seed: u64,
    /// When the simulation starts.
    pub start: Time,
    /// How many masters there are: 1, 3 or 5; where etcd is alone, up to 9.
    pub masters: u8,
    /// Their names; the usual ones where there are none.
    pub named: Vec<Str>,
    /// How many of these, the last ones, have no member of etcd yet: machines kept for members that
    /// are added.
    pub spares: u8,
    /// The workers.
    pub workers: Vec<Machine>,
    /// The images that every node has from the start.
    pub images: Vec<Str>,
    /// Whether CoreDNS is installed, as kubeadm does it.
    pub has_dns: bool,
    /// Whether a plugin connects the pods; without one, nodes are not ready until it is installed.
    pub has_network: bool,
    /// The version of Kubernetes that kubeadm installed, such as `1.36.2`.
    pub version: Str,
    /// On whose machines it stands.
    pub ground: Ground,
    /// Who has put Kubernetes on them.
    pub installer: Installer,
    /// How much of the cluster is represented in itself.
    pub style: Style,
    /// How long everything takes, room by room.
    pub costs: Costs,
}

/// The images that the machines had which were broken and mended.
const DRILLED: [&str; 3] = [
    "busybox:1.37",
    "registry.k8s.io/coredns/coredns:v1.14.2",
    "registry.k8s.io/kube-proxy:v1.36.2",
];

/// How much of a cluster is represented in itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Style {
    /// As kubeadm makes it: masters are nodes, their components are static pods, and every node has
    /// a whole kubelet.
    Kubeadm,
    /// The control plane does all the work and is not represented; the kubelets are stand-ins.
    Bare,
    /// The control plane as in [`Style::Bare`], with whole kubelets.
    BareControlPlane,
    /// etcd alone: nobody writes but the person.
    Etcd,
}

/// On whose machines a cluster stands.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ground {
    /// On the person's own.
    Own,
    /// On machines that are rented in a cloud.
    Cloud,
    /// The same, and the provider runs cloud-controller-manager beside the control plane.
    Managed,
}

/// A worker.
#[derive(Clone, PartialEq, Debug)]
pub struct Machine {
    /// Its name.
    pub name: Str,
    /// Its address; empty for the usual one.
    pub ip: Str,
    /// Its processors, such as `4`.
    pub cpu: Str,
    /// Its memory, such as `8Gi`.
    pub memory: Str,
    /// How much room its disk has for pods, such as `100Gi`.
    pub disk: Str,
    /// How many pods it takes.
    pub pods: u32,
    /// Whether it has joined the cluster from the start, and does not wait for `kubeadm join`.
    pub has_joined: bool,
    /// Whether nobody has rented it yet, in a cloud.
    pub is_spare: bool,
    /// What runs its containers.
    pub runtime: Engine,
    /// Labels beside those every node has.
    pub labels: Vec<(Str, Str)>,
    /// Taints: key, value and effect.
    pub taints: Vec<(Str, Str, Str)>,
}

/// How long everything takes, room by room.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Costs {
    /// The wires.
    pub network: network::Costs,
    /// The store.
    pub etcd: etcd::Costs,
    /// The apiservers.
    pub apiserver: apiserver::Costs,
    /// The scheduler.
    pub scheduler: scheduler::Costs,
    /// The controllers.
    pub controllers: controllers::Costs,
    /// The kubelets.
    pub kubelet: kubelet::Costs,
}

impl Machine {
    /// A worker with 4 processors and 8 GiB.
    pub fn new(name: impl Into<Str>) -> Self {
        Self {
            name: name.into(),
            ip: Str::default(),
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

impl Config {
    /// The playground's own: 3 masters and 3 workers, as kubeadm makes them.
    pub fn teaching(seed: u64) -> Self {
        let small =
            |name: String| Machine { cpu: "2".into(), memory: "4Gi".into(), ..Machine::new(name) };
        let workers = (1..=3).map(|n| small(format!("node-{n}"))).collect();
        Self { workers, ..Self::new(seed, 3, Style::Kubeadm) }
    }

    /// A bare cluster of one master and `workers` workers, as the recordings have it.
    pub fn bare(seed: u64, workers: usize) -> Self {
        let workers = (1..=workers).map(|n| Machine::new(format!("node-{n}"))).collect();
        Self { workers, ..Self::new(seed, 1, Style::Bare) }
    }

    /// The cluster on which pods of real programs were recorded: a worker with the images they
    /// need, and a control plane that is no node.
    pub fn real(seed: u64) -> Self {
        let worker = Machine { cpu: "2".into(), memory: "24Gi".into(), ..Machine::new("node-1") };
        Self {
            named: vec!["master-1".into()],
            workers: vec![worker],
            has_dns: true,
            images: ["busybox:1.37", "nginx:1.22", "redis:7"].map(Str::new_static).into(),
            ..Self::new(seed, 1, Style::BareControlPlane)
        }
    }

    /// Three machines that wait for `kubeadm init`, `kubeadm join` and a pod network.
    pub fn empty(seed: u64) -> Self {
        let mut config = Self::teaching(seed);
        config.workers.truncate(2);
        Self { masters: 1, has_network: false, installer: Installer::Nobody, ..config }
    }

    /// A cluster that was installed by hand: its control plane is services, on machines that are no
    /// nodes.
    pub fn hard_way(seed: u64) -> Self {
        Self { style: Style::BareControlPlane, installer: Installer::Hand, ..Self::teaching(seed) }
    }

    /// The cluster on which machines were broken and mended for the recordings.
    pub fn drill(seed: u64) -> Self {
        let (cpu, memory, ip) = ("2".into(), "24Gi".into(), "192.168.1.21".into());
        let worker = Machine { cpu, memory, ip, ..Machine::new("worker-1") };
        Self {
            named: vec!["master-1".into()],
            workers: vec![worker],
            // All that they needed was there.
            images: DRILLED.map(Str::new_static).into(),
            // When they were installed: 2026-12-23T17:02:20Z.
            start: Time::from_secs(1_798_045_340),
            ..Self::new(seed, 1, Style::Kubeadm)
        }
    }

    /// A cluster without workers.
    pub fn new(seed: u64, masters: u8, style: Style) -> Self {
        // 2026-01-05T09:00:00Z, a Monday morning.
        let start = Time::from_secs(1_767_603_600);
        let (workers, costs) = (Vec::new(), Costs::default());
        Self {
            seed,
            start,
            masters,
            named: Vec::new(),
            spares: 0,
            workers,
            images: Vec::new(),
            has_dns: style == Style::Kubeadm,
            has_network: true,
            version: Str::new_static(machines::VERSION),
            ground: Ground::Own,
            installer: Installer::Kubeadm,
            style,
            costs,
        }
    }

    /// Members of etcd without Kubernetes: `founders` of them, and machines for `spares` more.
    pub fn etcd(seed: u64, founders: u8, spares: u8) -> Self {
        Self { spares, ..Self::new(seed, founders + spares, Style::Etcd) }
    }

    /// The cloud has a machine of this name to rent out, as large as the first worker, unless there
    /// is such a machine.
    pub fn keep_spare(&mut self, name: Str) {
        if self.workers.iter().all(|worker| worker.name != name)
            && !self.master_names().contains(&name)
        {
            let Machine { cpu, memory, .. } =
                self.workers.first().cloned().unwrap_or_else(|| Machine::new(""));
            self.workers.push(Machine { cpu, memory, is_spare: true, ..Machine::new(name) });
        }
    }

    /// How many masters have a member of etcd from the start.
    pub fn founders(&self) -> u8 {
        if self.installer == Installer::Nobody {
            return 1;
        }
        self.masters.saturating_sub(self.spares).max(1)
    }

    /// The names of the masters.
    pub fn master_names(&self) -> Arc<[Str]> {
        if self.named.len() == usize::from(self.masters) {
            return self.named.clone().into();
        }
        if self.installer == Installer::Hand {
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

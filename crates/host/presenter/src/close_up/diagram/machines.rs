//! The services, pods and files of each machine, compared with the start of the window.
//!
//! Invariant: a machine's pods are its kubelet's and its runtime's, so they need no API server.

use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource};
use orrery_apiserver::printers;
use orrery_cloud::tool::MANAGER;
use orrery_cluster::{Cluster, Component};
use orrery_kubelet::Seen;
use orrery_machines::diagnosis::{ProblemKind, diagnose};
use orrery_machines::tools::{MachineContext, Unit};
use orrery_machines::{kernel, manifest, network, packages};
use orrery_sim::{HostId, SharedSort, Time};
use orrery_view::close_up::machines::{
    CloudAccount, Daemon, LocalPod, Machine, Machines, PodNetwork, Setting,
};
use orrery_view::close_up::{Diagram, Presence, is_named};
use orrery_view::masters::PodMark;
use orrery_view::owners::SYSTEM_COLOUR;
use orrery_view::pod::{OwnerSlot, PodDisplayState};
use orrery_view::subject::is_system;
use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use super::timeline::short_name;
use crate::close_up::Source;
use crate::lookup::{all_served, stored};

/// Maximum number of machines, and of the pods, containers and files of each.
const MACHINES_MAX: usize = 4;
const ITEMS_MAX: usize = 24;
/// The system's own color is a grey, which would read as stopped.
const STATIC_COLOR: OwnerSlot = 4;

pub(super) fn of(
    source: Source<'_>,
    diagram: &Diagram,
    start: Option<&Cluster>,
) -> Option<Machines> {
    let cluster = source.cluster();
    let topology = cluster.topology();
    let names = diagram.values("node:");
    let is_wanted = |host: &HostId| {
        let exists = cluster.is_shown(*host) || start.is_some_and(|it| it.is_there(*host));
        let is_listed = names.iter().any(|it| is_named(topology.name(*host), it));
        exists && (names.is_empty() || is_listed)
    };
    let masters = (0..topology.masters()).map(|at| topology.master(at));
    let mut wanted = masters.chain(topology.workers()).filter(is_wanted);
    let hosts: Vec<HostId> = wanted.by_ref().take(MACHINES_MAX).collect();
    let now = cluster.with_files_of(&hosts);
    let before = start.map(|it| it.with_files_of(&hosts));
    let machine = |host: &HostId| {
        let read = |cluster: &Cluster| Reader { source, diagram, cluster, host: *host }.machine();
        let mut machine = read(&now)?;
        before.iter().filter_map(read).for_each(|old| compare(&mut machine, &old));
        Some(machine)
    };
    let all: Vec<Machine> = hosts.iter().filter_map(machine).collect();
    (!all.is_empty()).then(|| Machines {
        all,
        hidden: wanted.count(),
        has_apiserver: has_apiserver(cluster),
        cloud: diagram.has("cloud").then(|| cloud(cluster)).flatten(),
    })
}

fn has_apiserver(cluster: &Cluster) -> bool {
    (0..cluster.topology().masters()).any(|at| cluster.apiserver(at).is_some())
}

fn cloud(cluster: &Cluster) -> Option<CloudAccount> {
    let balancers = cluster.cloud()?.balancers();
    let services = all_served(cluster, Resource::SERVICES);
    let asking =
        services.filter(|it| it.body_value().at("spec").at("type").text() == "LoadBalancer");
    let entry = |service: &Object| {
        let own = balancers.iter().find(|it| it.spec.service == service.key().as_str());
        (service.name().into(), own.map(|it| it.ip.to_smolstr()))
    };
    let balancers = asking.take(ITEMS_MAX).map(entry).collect();
    Some(CloudAccount { has_manager: cluster.is_managed(MANAGER), balancers })
}

#[derive(Clone, Copy)]
struct Reader<'a> {
    source: Source<'a>,
    diagram: &'a Diagram,
    cluster: &'a Cluster,
    host: HostId,
}

impl<'a> Reader<'a> {
    fn node(self) -> Option<&'a Object> {
        let name = self.cluster.topology().name(self.host);
        stored(self.cluster.store()?.keys(), Resource::NODES, &Key::new("", name))
    }

    fn is_on(self) -> bool {
        self.cluster.network().is_up(self.host)
    }

    fn machine(self) -> Option<Machine> {
        let Self { cluster, diagram, host, .. } = self;
        let cloud = cluster.cloud().filter(|_| diagram.has("cloud"));
        let status = |node: &Object| printers::row(node, cluster.now()).cells.swap_remove(1);
        cluster.inspect_machine(host, |ctx| Machine {
            name: ctx.hostname.clone(),
            address: cloud
                .and_then(|it| it.instance(ctx.hostname))
                .map_or(ctx.ip, |it| &it.id)
                .clone(),
            presence: if cluster.is_there(host) { Presence::Kept } else { Presence::Gone },
            is_on: self.is_on(),
            status: cluster.store().map(|_| self.node().map(status).unwrap_or_default()),
            is_connected: self.is_connected(ctx),
            services: self.services(ctx),
            static_pod_dir: ctx.static_pod_dir.into(),
            pods: self.pods(ctx),
            containers: (ctx.containers.iter().take(ITEMS_MAX))
                .map(|it| (it.name.clone(), it.ended.is_none()))
                .collect(),
            settings: self.settings(ctx),
            directory: diagram.values("dir:").first().map(|dir| {
                let entries = ctx.files.list(dir).unwrap_or_default().into_iter();
                let own = entries.filter(|(name, _)| !name.starts_with("kube-system_"));
                (
                    (*dir).into(),
                    own.take(ITEMS_MAX).map(|(name, _)| (name, Presence::Kept)).collect(),
                )
            }),
            network: diagram.has("network").then(|| PodNetwork {
                plugin: network::plugin(ctx.files).unwrap_or_default(),
                range: self
                    .node()
                    .map(|it| it.body_value().at("spec").at("podCIDR").text().into())
                    .unwrap_or_default(),
            }),
            route: cloud.and_then(|it| it.route_to(ctx.hostname)).cloned().unwrap_or_default(),
            is_changed: false,
        })
    }

    fn is_connected(self, ctx: &MachineContext<'_>) -> Option<bool> {
        let Self { cluster, host, .. } = self;
        let findings = diagnose(ctx);
        let has = |kind| findings.iter().any(|it| it.kind == kind && it.program == "kubelet");
        let reaches = |at: u8| {
            let master = cluster.topology().master(at);
            cluster.apiserver(at).is_some() && cluster.network().is_reachable(host, None, master)
        };
        (!has(ProblemKind::NotJoined)).then(|| {
            cluster.kubelet(host).is_some()
                && !has(ProblemKind::WrongServer)
                && !has(ProblemKind::ExpiredCertificate)
                && (0..cluster.topology().masters()).any(reaches)
        })
    }

    fn services(self, ctx: &MachineContext<'_>) -> Vec<Daemon> {
        let mut units: Vec<Unit> = Unit::for_runtime(ctx.info.runtime).collect();
        // Docker's adapter comes between the kubelet and Docker, and containerd below Docker.
        if units.len() > 1 {
            units.swap(0, 1);
            units.truncate(if self.diagram.has("oci") { 3 } else { 2 });
        }
        units.insert(0, Unit::Kubelet);
        let reported =
            self.node().map(|it| it.body_value().at_path(&["status", "nodeInfo"]).clone());
        let daemon = |unit: Unit| {
            let service = ctx.services.iter().find(|it| it.unit == unit)?;
            let version =
                reported.as_ref().filter(|_| unit == Unit::Kubelet && self.diagram.has("versions"));
            Some(Daemon {
                name: unit.name().into(),
                is_unit: true,
                version: version.map_or("", |it| it.at("kubeletVersion").text()).into(),
                is_running: self.is_on() && service.stopped.is_none() && service.failure.is_none(),
                is_changed: false,
            })
        };
        let mut all: Vec<Daemon> = units.into_iter().filter_map(daemon).collect();
        // The OCI runtime is no service: the runtime starts it for each container.
        if let Some(last) = all.last().filter(|_| self.diagram.has("oci")) {
            let name = ctx.info.runtime.chain().last().copied().unwrap_or_default().into();
            all.push(Daemon { name, is_unit: false, ..last.clone() });
        }
        all
    }

    fn pods(self, ctx: &MachineContext<'_>) -> Vec<LocalPod> {
        let files = manifest::read_text_files(ctx.static_pod_dir, ctx.files);
        let named = |(file, text, modified): &(SmolStr, SmolStr, Time)| {
            (manifest::parse(text).map_or(file.clone(), |it| it.name().into()), *modified)
        };
        let manifests: Vec<(SmolStr, Time)> = files.iter().map(named).collect();
        let seen = ctx.kubelet.into_iter().flat_map(|it| it.seen());
        let mut all: Vec<LocalPod> = seen.filter_map(|it| self.pod(it, ctx, &manifests)).collect();
        let is_new = |all: &[LocalPod], key: &str| !all.iter().any(|it| it.key == key);
        for (name, _) in &manifests {
            if is_new(&all, name) {
                let idle = local_pod(name, system_mark(name, PodDisplayState::Unknown));
                all.push(LocalPod { has_manifest: Some(true), ..idle });
            }
        }
        for pod in &mut all {
            let file = manifests.iter().find(|(name, _)| *name == pod.key);
            pod.manifest_time = file.map_or(0, |(_, modified)| modified.as_micros());
        }
        // The runtime knows nothing of a pod that has no sandbox yet.
        let bound = all_served(self.cluster, Resource::PODS).filter(|it| {
            let pod = it.get::<Pod>().filter(|_| !is_system(it.namespace(), it.name()));
            pod.is_some_and(|it| it.spec.node_name == *ctx.hostname && it.status.phase == "Pending")
        });
        for pod in bound.take(ITEMS_MAX) {
            let is_mirror = pod.meta().controller().is_some_and(|it| it.kind == "Node");
            if is_new(&all, pod.key().as_str()) && !is_mirror {
                let mark = PodMark { name: short_name(self.source, pod), ..self.source.mark(pod) };
                all.push(LocalPod {
                    note: "Pending".into(),
                    ..local_pod(pod.key().as_str(), mark)
                });
            }
        }
        // A cloud's picture has no room for the control plane.
        all.retain(|it| it.has_manifest.is_none() || !self.diagram.has("cloud"));
        all.shared_sort_by_key(|it| it.key.clone());
        all.truncate(ITEMS_MAX);
        all
    }

    fn pod(
        self,
        seen: Seen<'_>,
        ctx: &MachineContext<'_>,
        manifests: &[(SmolStr, Time)],
    ) -> Option<LocalPod> {
        let object = seen.pod().object();
        let pod: &Pod = seen.pod();
        let is_static = object.meta().annotation("kubernetes.io/config.source") == Some("file");
        let is_systems = is_system(object.namespace(), object.name());
        let suffix = format!("-{}", ctx.hostname);
        let stem = object.name().strip_suffix(&suffix).filter(|_| is_static);
        // A component that is still starting, or already stopping, does no work.
        let component = stem.and_then(|it| self.component(it));
        let is_running = self.is_on()
            && seen.containers().any(|it| it.is_running())
            && component.is_none_or(|it| self.cluster.is_running(it));
        let is_known = ctx.kubelet?.pod(seen.key()).is_some_and(|it| !it.meta().is_deleting());
        let is_wanted = is_static || !is_systems || self.diagram.has("system");
        if !is_wanted || !is_known && !is_running {
            return None;
        }
        let look = match seen.containers().filter_map(|it| it.exited()).last() {
            _ if is_running => PodDisplayState::Ready,
            _ if !self.is_on() => PodDisplayState::Unknown,
            Some(ending) if ending.code == 0 && pod.spec.restart_policy != "Always" => {
                PodDisplayState::Succeeded
            }
            Some(_) => PodDisplayState::Failed,
            None => PodDisplayState::Waiting,
        };
        let mark = match stem {
            Some(stem) => system_mark(stem, look),
            None if is_systems => {
                let name = pod.spec.containers.first().map(|it| it.name.clone());
                PodMark { name: name.unwrap_or_default(), slot: SYSTEM_COLOUR, look }
            }
            None => {
                PodMark { name: short_name(self.source, object), look, ..self.source.mark(object) }
            }
        };
        let [a, b, c] = ctx.pod_prefix;
        let address = match seen.sandbox().filter(|it| it.ready) {
            Some(_) if pod.spec.host_network => ctx.ip.clone(),
            sandbox => sandbox
                .and_then(|it| it.octet)
                .map(|d| format_smolstr!("{a}.{b}.{c}.{d}"))
                .unwrap_or_default(),
        };
        let tag = pod.spec.containers.first().and_then(|it| it.image.rsplit_once(':'));
        let restarts = seen.containers().map(|it| it.attempt).max().unwrap_or(0);
        Some(LocalPod {
            is_bridged: !pod.spec.host_network && !address.is_empty(),
            note: match tag {
                Some((_, tag)) if self.diagram.has("versions") && is_systems => tag.into(),
                _ if self.diagram.has("network") && !is_static => address,
                _ if restarts > 0 && !is_systems => format_smolstr!("↻ {restarts}"),
                _ => SmolStr::default(),
            },
            has_manifest: stem.map(|stem| manifests.iter().any(|(name, _)| name == stem)),
            ..local_pod(stem.unwrap_or(object.key().as_str()), mark)
        })
    }

    /// Returns the component of the control plane that runs in a static pod of this name.
    fn component(self, pod: &str) -> Option<Component> {
        let at = u8::try_from(self.host.0)
            .ok()
            .filter(|_| self.cluster.topology().is_master(self.host))?;
        let all = [
            Component::Etcd,
            Component::Apiserver,
            Component::Scheduler,
            Component::ControllerManager,
        ];
        all.map(|it| it(at)).into_iter().find(|it| it.static_pod() == Some(pod))
    }

    fn settings(self, ctx: &MachineContext<'_>) -> Vec<Setting> {
        let mut all: Vec<(String, bool)> = Vec::new();
        if self.diagram.has("versions") {
            all.push((format!("kubeadm v{}", packages::version("kubeadm", ctx.files)), false));
        }
        if self.diagram.has("kernel") && !self.source.cx.hides_causes {
            let has_swap = kernel::has_swap(ctx.files);
            let forward = kernel::parameter("net.ipv4.ip_forward", ctx.files).unwrap_or_default();
            all.push((format!("swap {}", if has_swap { "on" } else { "off" }), has_swap));
            let has_module = kernel::modules(ctx.files).iter().any(|it| it == "br_netfilter");
            all.extend(has_module.then(|| ("br_netfilter".to_owned(), false)));
            all.push((format!("ip_forward={}", forward.trim()), forward.trim() != "1"));
        }
        if let Some(node) = self.node().filter(|_| self.diagram.has("cloud")) {
            all.extend(node.meta().label(orrery_cluster::ZONE_LABEL).map(|it| (it.into(), false)));
        }
        if let Some(node) = self.node().filter(|_| self.diagram.has("taints")) {
            for taint in node.body_value().at("spec").at("taints").items() {
                let key = taint.at("key").text().rsplit('/').next().unwrap_or_default();
                all.push((format!("taint: {key}"), true));
            }
        }
        let setting = |(text, is_obstacle): (String, bool)| Setting {
            text: text.into(),
            is_obstacle,
            is_changed: false,
        };
        all.into_iter().map(setting).collect()
    }
}

fn local_pod(key: &str, mark: PodMark) -> LocalPod {
    LocalPod {
        key: key.into(),
        mark,
        note: SmolStr::default(),
        presence: Presence::Kept,
        is_changed: false,
        has_manifest: None,
        manifest_time: 0,
        is_bridged: false,
    }
}

/// Returns the mark of a static pod. Those of the control plane lose their common prefix.
fn system_mark(name: &str, look: PodDisplayState) -> PodMark {
    PodMark { name: name.trim_start_matches("kube-").into(), slot: STATIC_COLOR, look }
}

/// Marks what differs from an earlier moment, and adds what is gone since.
fn compare(machine: &mut Machine, old: &Machine) {
    machine.is_changed = machine != old;
    if (old.presence, machine.presence) == (Presence::Gone, Presence::Kept) {
        machine.presence = Presence::New;
    }
    for service in &mut machine.services {
        service.is_changed = !old.services.contains(service);
    }
    for setting in &mut machine.settings {
        setting.is_changed = !old.settings.contains(setting);
    }
    for pod in &mut machine.pods {
        pod.is_changed = !old.pods.contains(pod);
        if !old.pods.iter().any(|it| it.key == pod.key) {
            pod.presence = Presence::New;
        }
    }
    let is_gone = |pod: &&LocalPod| !machine.pods.iter().any(|it| it.key == pod.key);
    let gone: Vec<LocalPod> = old.pods.iter().filter(is_gone).cloned().collect();
    for pod in gone {
        let has_manifest = pod.has_manifest.map(|_| false);
        machine.pods.push(LocalPod { presence: Presence::Gone, has_manifest, ..pod });
    }
    machine.pods.shared_sort_by_key(|it| it.key.clone());
    if let (Some((_, entries)), Some((_, earlier))) = (&mut machine.directory, &old.directory) {
        let gone: Vec<SmolStr> =
            earlier.iter().filter(|it| !entries.contains(it)).map(|it| it.0.clone()).collect();
        let new = entries.iter_mut().filter(|it| !earlier.contains(it));
        new.for_each(|it| it.1 = Presence::New);
        entries.extend(gone.into_iter().map(|name| (name, Presence::Gone)));
    }
}

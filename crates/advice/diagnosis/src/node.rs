//! Diagnosis of a node, its machine and the control plane.

use orrery_api::types::Node;
use orrery_api::{Object, Resource};
use orrery_cluster::Component;
use orrery_machines::diagnosis::{Finding, ProblemKind};
use orrery_sim::HostId;

use super::texts::{self, Fault};
use super::{Context, Diagnosis, ObjectRef, Remedy, machine, shell};

pub(crate) fn diagnose(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let name = object.name();
    let node = object.get::<Node>()?;
    let pressure = |kind: &str, fault: fn(&str) -> Fault| {
        let mut conditions = node.status.conditions.iter();
        let condition = conditions.find(|it| it.kind == kind && it.status == "True")?;
        Some(ctx.diagnosis(fault(name)).evidence(&condition.message))
    };
    let cordon = || {
        let uncordon = Remedy::Run(format!("kubectl uncordon {}", shell::word(name)));
        let uncordon = Some((ctx.format(texts::uncordon(name)), uncordon));
        node.spec.unschedulable.then(|| ctx.diagnosis(texts::cordoned(name)).remedy(uncordon))
    };
    outage(ctx, name)
        .or_else(|| machine_fault(ctx, name, None))
        .or_else(|| not_ready(ctx, name))
        .or_else(|| pressure("DiskPressure", texts::disk_pressure))
        .or_else(|| pressure("MemoryPressure", texts::memory_pressure))
        .or_else(|| pressure("NetworkUnavailable", texts::no_route))
        .or_else(cordon)
}

/// Returns the fault that keeps a node's kubelet from running pods or reporting on them.
pub(crate) fn outage(ctx: Context<'_>, name: &str) -> Option<Diagnosis> {
    let cluster = ctx.cluster;
    let Some(host) = cluster.topology().host(name) else {
        return Some(ctx.diagnosis(texts::no_machine(name)));
    };
    let is_silent = |it: &Finding| !is_one_program(it) && it.kind != ProblemKind::NoNetwork;
    let found = if !cluster.network().is_up(host) {
        let start = Some((ctx.format(texts::start_node(name)), Remedy::StartHost(name.into())));
        ctx.diagnosis(texts::powered_off(name)).remedy(start)
    } else if is_cut_off(ctx, host) {
        ctx.diagnosis(texts::cut_off(name)).remedy(ctx.offer(texts::HEAL, Remedy::HealAll))
    } else if let Some(found) = finding(ctx, host, &is_silent) {
        found
    } else if cluster.has_kubelet(host) && cluster.kubelet(host).is_none() {
        let start = Remedy::StartKubelet(name.into());
        ctx.diagnosis(texts::kubelet_stopped(name)).remedy(ctx.offer(texts::START_KUBELET, start))
    } else {
        let message = ready_message(ctx, name, "Unknown")?;
        ctx.diagnosis(texts::no_heartbeat(name)).evidence(message)
    };
    Some(Diagnosis { origin: Some(ObjectRef::new(Resource::NODES, "", name)), ..found })
}

/// Returns the fault that a node's kubelet reports in its Ready condition.
pub(crate) fn not_ready(ctx: Context<'_>, name: &str) -> Option<Diagnosis> {
    let message = ready_message(ctx, name, "False")?;
    let kubelet = ctx.cluster.topology().host(name).and_then(|host| ctx.cluster.kubelet(host));
    let lacks_network = kubelet.is_some_and(|it| it.lacks_network(ctx.cluster.now()));
    let text = if lacks_network { texts::no_cni } else { texts::not_ready };
    let found = ctx.diagnosis(text(name)).evidence(message);
    Some(Diagnosis { origin: Some(ObjectRef::new(Resource::NODES, "", name)), ..found })
}

/// Returns a fault in a machine's files or services: any, or that of one static pod.
pub(crate) fn machine_fault(ctx: Context<'_>, name: &str, pod: Option<&str>) -> Option<Diagnosis> {
    let host = ctx.cluster.topology().host(name)?;
    finding(ctx, host, &|it| pod.is_none_or(|pod| pod.starts_with(it.program.as_str())))
}

/// Returns the fault that keeps a control plane component from working on every master.
pub(crate) fn control_plane(ctx: Context<'_>, component: fn(u8) -> Component) -> Option<Diagnosis> {
    let cluster = ctx.cluster;
    let masters = ctx.cluster.topology().masters();
    let works = |it: &Component| cluster.is_running(*it) && !cluster.is_paused(*it);
    let running = |of: fn(u8) -> Component| (0..masters).map(of).filter(works).count();
    let members = running(Component::Etcd);
    let founders = usize::from(cluster.config().founders());
    let found = if 2 * members <= founders {
        ctx.diagnosis(texts::no_quorum(members, founders))
    } else if running(Component::Apiserver) == 0 {
        ctx.diagnosis(texts::no_component("kube-apiserver"))
    } else if running(component) == 0 {
        let is_scheduler = component(0) == Component::Scheduler(0);
        let program = if is_scheduler { "kube-scheduler" } else { "kube-controller-manager" };
        ctx.diagnosis(texts::no_component(program))
    } else {
        return None;
    };
    let name = cluster.topology().name(cluster.topology().master(0));
    let master = ctx.get(Resource::NODES, "", name).filter(|_| masters == 1);
    Some(Diagnosis { origin: master.map(ObjectRef::of), ..found })
}

/// Returns whether cut links leave a worker without a route to any master and back.
pub fn is_cut_off(ctx: Context<'_>, host: HostId) -> bool {
    let topology = ctx.cluster.topology();
    let network = ctx.cluster.network();
    let connects = |a, b| network.passes(a, b) && network.passes(b, a);
    let mut masters = (0..topology.masters()).map(|at| topology.master(at));
    if topology.is_master(host) {
        // A master needs a majority of the masters, itself included.
        let reachable = masters.filter(|other| *other == host || connects(host, *other)).count();
        return 2 * reachable <= usize::from(topology.masters());
    }
    let endpoint = topology.endpoint().host;
    !connects(host, endpoint) || !masters.any(|it| it == endpoint || connects(endpoint, it))
}

pub(crate) fn is_master(node: &Object) -> bool {
    node.meta().labels.contains_key("node-role.kubernetes.io/control-plane")
}

fn is_one_program(finding: &Finding) -> bool {
    finding.program == "etcd" || finding.program.starts_with("kube-")
}

fn finding(
    ctx: Context<'_>,
    host: HostId,
    is_wanted: &dyn Fn(&Finding) -> bool,
) -> Option<Diagnosis> {
    let findings = ctx.cluster.findings(host);
    // Disk pressure is diagnosed from the node's condition.
    let is_fault = |kind| !matches!(kind, ProblemKind::IgnoredFlag | ProblemKind::DiskPressure);
    let finding = findings.iter().find(|it| is_fault(it.kind) && is_wanted(it))?;
    let head = machine::describe(ctx.cluster, host, finding, ctx.lang);
    let name = ctx.cluster.topology().name(host);
    let found = ctx.diagnosis(match finding.kind {
        ProblemKind::Stopped => texts::unit_stopped(&head.title, name, &finding.program),
        _ => texts::machine(&head.title, name),
    });
    let evidence = format!("{} {}", head.text, head.message);
    Some(Diagnosis { remedies: head.remedy.into_iter().collect(), ..found.evidence(&evidence) })
}

/// Returns the message of a node's Ready condition, if it has this status.
fn ready_message<'a>(ctx: Context<'a>, name: &str, status: &str) -> Option<&'a str> {
    let node = ctx.get(Resource::NODES, "", name)?.get::<Node>()?;
    Some(&node.condition("Ready").filter(|it| it.status == status)?.message)
}

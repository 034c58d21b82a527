//! The faults of machines, links and programs, each as a sentence, the gravest first.

use orrery_cluster::{Cluster, Component};
use orrery_i18n::{Message, Texts, caption as texts};
use orrery_view::map::masters::working;
use orrery_view::node::{ComponentState, MasterView, NodeCondition, Power, WorkerView};
use orrery_view::picture::Picture;
use orrery_view::subject::Part;

/// A fault that stops a duty of the control plane, and what follows from it.
pub(super) struct Outage {
    pub fault: Message,
    pub effect: Texts,
}

pub(super) fn outage(cluster: &Cluster, picture: &Picture) -> Option<Outage> {
    let masters: Vec<MasterView> = picture.masters.values().cloned().collect();
    let lacks = |part: Part| !masters.is_empty() && working(&masters, part).is_none();
    let voters = (0..cluster.topology().masters()).filter_map(|at| cluster.etcd(at));
    let voters = voters.map(|it| it.state().membership.iter().filter(|it| !it.is_learner).count());
    let voters = voters.max().unwrap_or(cluster.config().founders().into());
    let runs = |it: &Component| cluster.is_running(*it) && !cluster.is_paused(*it);
    let running = (0..cluster.topology().masters()).map(Component::Etcd).filter(runs).count();
    let (fault, effect) = if lacks(Part::Apiserver) {
        (texts::NO_API_SERVER.into(), texts::NOTHING_CHANGES)
    } else if !masters.is_empty() && 2 * running <= voters {
        (texts::no_majority(running, voters), texts::NOTHING_CHANGES)
    } else if lacks(Part::Etcd) {
        (texts::NO_ETCD_LEADER.into(), texts::NOTHING_CHANGES)
    } else if cluster.stopped().any(|it| it == Component::LoadBalancer) {
        (texts::NO_BALANCER.into(), texts::NOTHING_CHANGES)
    } else if lacks(Part::Controllers) {
        (texts::NO_CONTROLLERS.into(), texts::NOTHING_IS_REPLACED)
    } else if lacks(Part::Scheduler) {
        (texts::NO_SCHEDULER.into(), texts::NOTHING_IS_PLACED)
    } else {
        return None;
    };
    Some(Outage { fault, effect })
}

/// Returns the gravest fault with which the control plane still works.
pub(super) fn impairment(cluster: &Cluster, picture: &Picture) -> Option<Message> {
    let masters = || picture.masters.values();
    let workers = || picture.workers.values();
    let powers =
        masters().map(|it| (&it.name, it.power)).chain(workers().map(|it| (&it.name, it.power)));
    let off: Vec<&str> = powers.filter(|it| it.1 == Power::Off).map(|it| it.0.as_str()).collect();
    let cuts = Vec::from_iter(&picture.cuts);
    let of_power = || match off[..] {
        [] => None,
        [host] => Some(texts::is_off(host)),
        _ => Some(texts::are_off(off.len())),
    };
    let of_links = || match cuts[..] {
        [] => None,
        [cut] => Some(texts::link_is_cut(&cut.a, &cut.b)),
        _ => Some(texts::links_are_cut(cuts.len())),
    };
    let of_member = || {
        let (host, _) = cluster.member_fault_fixes().next()?;
        Some(texts::is_impaired("etcd", cluster.topology().name(host)))
    };
    of_power()
        .or_else(of_links)
        .or_else(|| masters().find_map(of_master))
        .or_else(|| masters().filter_map(|it| it.as_worker.as_deref()).find_map(of_worker))
        .or_else(|| workers().find_map(of_worker))
        .or_else(of_member)
}

fn of_master(master: &MasterView) -> Option<Message> {
    let runs = [
        master.etcd.is_some(),
        master.apiserver.is_some(),
        master.scheduler.is_some(),
        master.controllers.is_some(),
    ];
    // A machine that has not joined runs nothing, and is no fault.
    if !master.has_node && !runs.contains(&true) {
        return None;
    }
    let stopped = Part::MASTER.into_iter().zip(runs).find(|(_, runs)| !runs);
    let is_not_ready = master.has_node && master.condition != NodeCondition::Ready;
    let stopped = stopped.map(|(part, _)| texts::is_stopped(part.program(), &master.name));
    stopped.or_else(|| is_not_ready.then(|| texts::is_not_ready(&master.name)))
}

fn of_worker(worker: &WorkerView) -> Option<Message> {
    if !worker.has_node {
        return None;
    }
    let of_part = |part: Part| match worker.components.as_ref()?.state(part) {
        ComponentState::Running | ComponentState::Starting => None,
        ComponentState::Stopped => Some(texts::is_stopped(part.program(), &worker.name)),
        _ => Some(texts::is_impaired(part.program(), &worker.name)),
    };
    let is_not_ready = worker.condition != NodeCondition::Ready;
    let of_parts = Part::WORKER.into_iter().find_map(of_part);
    of_parts.or_else(|| is_not_ready.then(|| texts::is_not_ready(&worker.name)))
}

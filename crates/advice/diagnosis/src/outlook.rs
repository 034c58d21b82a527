//! What the control plane waits for: the countdown for a silent node, and a drain that a disruption
//! budget holds up.

use std::collections::BTreeMap;

use orrery_api::types::{Lease, Node, Pod, ReplicaSet, Taint};
use orrery_api::{Object, Reason, Resource};
use orrery_cluster::Component;
use orrery_lang::Message;
use orrery_sim::{Duration, HostId};
use orrery_terminal::results::{Effect, Write};
use orrery_terminal::{Run, RunState};

use super::{Context, is_drill_unsolved, node, texts};

/// Time for a controller's decision to reach the store.
const MARGIN: Duration = Duration::from_secs(1);

/// A sentence, and what the user can do about it.
pub struct Outlook {
    pub text: String,
    pub shortcut: Option<Shortcut>,
}

/// A way not to wait.
#[derive(Clone, Copy)]
pub enum Shortcut {
    /// Skips the time after which what is announced will have happened.
    Skip(Duration),
    /// Interrupts the command of the shell with this number.
    Interrupt(u8),
}

/// Returns a drain that waits, or the nearest countdown, or else what has happened.
pub fn outlook(ctx: Context<'_>) -> Option<Outlook> {
    blocked_drain(ctx).or_else(|| of_control_plane(ctx))
}

/// Reports a drain whose last eviction was refused, which it retries without end.
fn blocked_drain(ctx: Context<'_>) -> Option<Outlook> {
    let is_held_up = |write: &Write| match &write.effect {
        Effect::Refused(it) => write.command == "drain" && it.reason == Reason::TooManyRequests,
        _ => false,
    };
    let waits =
        |run: &Run| run.state == RunState::Running && run.results.writes().iter().any(is_held_up);
    let shell = ctx.cluster.terminal().shells().find(|it| it.last_run().is_some_and(waits))?;
    let shortcut = Some(Shortcut::Interrupt(shell.number()));
    Some(Outlook { text: ctx.format(texts::DRAIN_BLOCKED), shortcut })
}

fn of_control_plane(ctx: Context<'_>) -> Option<Outlook> {
    let cluster = ctx.cluster;
    let is_silent = |host: &HostId| {
        cluster.is_there(*host)
            && (!cluster.network().is_up(*host)
                || cluster.has_kubelet(*host)
                    && cluster.kubelet(*host).is_none()
                    && !cluster.is_booting(*host)
                || node::is_cut_off(ctx, *host))
    };
    let silent = cluster.topology().workers().filter(is_silent);
    let mut silent: BTreeMap<&str, Vec<&Object>> =
        silent.map(|host| (cluster.topology().name(host).as_str(), Vec::new())).collect();
    if !silent.is_empty() {
        for pod in ctx.list(Resource::PODS, "") {
            let here = pod.get::<Pod>().and_then(|it| silent.get_mut(it.spec.node_name.as_str()));
            here.into_iter().for_each(|pods| pods.push(pod));
        }
    }
    let countdowns = silent.iter().filter_map(|(name, pods)| countdown(ctx, name, pods));
    let nearest = countdowns.min_by_key(|it| match it.shortcut {
        Some(Shortcut::Skip(wait)) => wait,
        _ => Duration::MAX,
    });
    nearest.filter(|_| {
        !is_drill_unsolved(cluster)
            && node::control_plane(ctx, Component::ControllerManager).is_none()
    })
}

/// Returns what happens next to a silent node with these pods.
fn countdown(ctx: Context<'_>, name: &str, pods: &[&Object]) -> Option<Outlook> {
    let cluster = ctx.cluster;
    let node = ctx.get(Resource::NODES, "", name)?.get::<Node>()?;
    let timed = |text: fn(&str, &str) -> Message, left: Duration, slack: Duration| {
        let seconds = left.as_secs().max(1);
        let left_text = format!("{}:{:02}", seconds / 60, seconds % 60);
        Outlook {
            text: ctx.format(text(name, &left_text)),
            shortcut: Some(Shortcut::Skip(left + slack)),
        }
    };
    let untimed =
        |text: fn(&str) -> Message| Outlook { text: ctx.format(text(name)), shortcut: None };
    if node.is_ready() {
        let mut managers =
            (0..cluster.topology().masters()).filter_map(|at| cluster.controller_manager(at));
        let config = managers.find(|it| it.is_leading())?.config();
        let lease = ctx.get(Resource::LEASES, "kube-node-lease", name)?.get::<Lease>()?;
        // The controller sees both the last renewal and its expiry up to one period late.
        let period = config.node_monitor_period;
        let due = lease.spec.renew_time?.time() + config.node_monitor_grace_period + period;
        // A new leader starts the grace period again, at a time that the store does not hold.
        let is_overdue = cluster.now() > due + period + MARGIN;
        return (!is_overdue)
            .then(|| timed(texts::until_not_ready, due.since(cluster.now()), period + MARGIN));
    }
    let evicts =
        |it: &&Taint| it.effect == "NoExecute" && it.key.starts_with("node.kubernetes.io/");
    let Some(taint) = node.spec.taints.iter().find(evicts) else {
        return Some(untimed(texts::awaits_taint));
    };
    let (evicted, staying): (Vec<&Object>, Vec<&Object>) =
        pods.iter().partition(|it| it.meta().deletion_timestamp.is_some());
    match staying.into_iter().filter_map(|pod| seconds_left(ctx, pod, taint)).min() {
        Some(seconds) => {
            Some(timed(texts::until_eviction, Duration::from_secs(seconds), MARGIN * 2))
        }
        None if evicted.is_empty() => None,
        None if evicted.iter().all(|pod| is_replaced(ctx, pod)) => {
            Some(untimed(texts::replaced_from))
        }
        None => Some(untimed(texts::evicted_from)),
    }
}

/// Returns whether the ReplicaSet of an evicted pod has all of its pods ready again.
fn is_replaced(ctx: Context<'_>, pod: &Object) -> bool {
    let owner = pod.meta().controller().filter(|it| it.kind == "ReplicaSet");
    let set = owner.and_then(|it| ctx.get(Resource::REPLICASETS, pod.namespace(), &it.name));
    let Some(set) = set.and_then(|it| it.get::<ReplicaSet>()) else { return false };
    set.status.ready_replicas >= set.spec.replicas.unwrap_or(1).max(1)
}

/// Returns how long a pod still tolerates a taint; `None` for longer than a day.
pub fn seconds_left(ctx: Context<'_>, pod: &Object, taint: &Taint) -> Option<u64> {
    const DAY: i64 = 86_400;
    let toleration = pod.get::<Pod>()?.spec.tolerations.iter().find(|it| it.tolerates(taint));
    let seconds = toleration.map_or(Some(0), |it| it.toleration_seconds).filter(|it| *it <= DAY)?;
    let since = taint.time_added.max(pod.meta().creation_timestamp);
    Some(seconds.saturating_sub(ctx.seconds_since(since)).max(0).cast_unsigned())
}

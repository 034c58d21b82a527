//! cluster-autoscaler: provisions instances for unschedulable pods, and terminates those that have
//! been unneeded for ten minutes.
//!
//! Models kubernetes/autoscaler with a single node group.

use super::snapshot::{ClusterSnapshot, WATCHED, is_daemon_or_mirror, is_safe_to_evict};
use super::{
    TO_BE_DELETED, UNINITIALIZED, has_taint, periodic_item, taints_without, update, with_taints,
};
use crate::{Caches, Enqueuer, Program, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, DeleteOptions, Selection};
use orrery_api::types::{Node, Pod, Taint};
use orrery_api::{Key, Resource, Str, Typed};
use orrery_client::Delta;
use orrery_cloud::{CloudReply, CloudRequest, NodeGroup};
use orrery_sim::{Duration, Rng, Time, VecMap, VecSet};

/// `--scan-interval`.
const SCAN_INTERVAL: Duration = Duration::from_secs(10);
/// `--scale-down-unneeded-time` and `--scale-down-delay-after-add`.
const UNNEEDED_TIME: Duration = Duration::from_secs(600);
/// `--initial-node-group-backoff-duration`.
const BACKOFF: Duration = Duration::from_secs(300);
/// `--max-node-provision-time`.
const MAX_PROVISION_TIME: Duration = Duration::from_secs(900);
/// `--max-pod-eviction-time`.
const MAX_EVICTION_TIME: Duration = Duration::from_secs(120);
/// Maximum number of pods per scan that get a scale-up event of each kind.
const EVENTS_MAX: usize = 20;

#[derive(Clone, Debug, Default)]
pub struct Autoscaler {
    /// Provisioned instances that do not accept pods yet, with the time of provisioning.
    upcoming: VecMap<Str, Time>,
    /// The scale-up in progress: the pods that triggered it, and the size change as events print
    /// it.
    pending_scale_up: Option<(Vec<Typed<Pod>>, String)>,
    /// Times of the last successful and the last failed scale-up.
    last_scale_up: Option<Time>,
    last_failure: Option<Time>,
    /// The time since which each node has been unneeded.
    unneeded: VecMap<Str, Time>,
    /// Nodes being drained, with the time the drain started.
    draining: VecMap<Key, Time>,
}

impl Autoscaler {
    /// Creates the program for a newly started container.
    pub fn begin(_: &ProgramContext, _: Rng) -> Self {
        Self::default()
    }

    fn scan(&mut self, group: &NodeGroup, work: &mut ReconcileContext<'_>) {
        let (caches, now) = (work.caches, work.now);
        let takes_pods = |node: Typed<Node>| node.is_ready() && !has_taint(&node, UNINITIALIZED);
        self.upcoming.retain(|name, since| {
            let has_joined = caches.typed(&Key::new("", name)).is_some_and(takes_pods);
            !has_joined
                && group.members.iter().any(|it| it.0 == *name)
                && now.since(*since) < MAX_PROVISION_TIME
        });
        let mut snapshot = ClusterSnapshot::of(caches);
        let upcoming = group.members.iter().filter(|(name, _)| self.upcoming.contains_key(name));
        upcoming.for_each(|machine| snapshot.add(machine));
        let is_unschedulable = |pod: &Typed<Pod>| {
            let scheduled = pod.condition("PodScheduled");
            !pod.is_assigned() && scheduled.is_some_and(|it| it.reason == "Unschedulable")
        };
        let pods = caches.all(Resource::PODS).iter().filter_map(|pod| pod.typed::<Pod>());
        let unschedulable: Vec<_> = pods
            .filter(is_unschedulable)
            .filter(|pod| snapshot.schedule(pod, None).is_err())
            .collect();
        self.scale_up(group, snapshot.clone(), unschedulable, work);
        if self.pending_scale_up.is_none() {
            self.scale_down(group, snapshot, work);
        }
    }

    /// Requests as many instances as the unschedulable pods need.
    fn scale_up(
        &mut self,
        group: &NodeGroup,
        mut snapshot: ClusterSnapshot<'_>,
        unschedulable: Vec<Typed<Pod>>,
        work: &mut ReconcileContext<'_>,
    ) {
        let in_backoff = self.last_failure.is_some_and(|at| work.now.since(at) < BACKOFF);
        let mut offers = group.available.clone();
        let (mut new, mut helped, mut event_count) = (Vec::new(), Vec::new(), 0);
        for pod in unschedulable {
            let placed = snapshot.schedule(&pod, None).or_else(|_| {
                if in_backoff && !offers.is_empty() {
                    return Err("in backoff after failed scale-up".into());
                }
                let at = snapshot.add_node_for(&pod, &offers)?;
                new.push(offers.remove(at).0);
                Ok::<(), Str>(())
            });
            match placed {
                Ok(()) if helped.len() < EVENTS_MAX => helped.push(pod),
                Err(reason) if event_count < EVENTS_MAX => {
                    event_count += 1;
                    let message = format!("pod didn't trigger scale-up: 1 {reason}");
                    work.normal(pod.object(), "NotTriggerScaleUp", message);
                }
                _ => {}
            }
        }
        if !new.is_empty() {
            let size = group.members.len();
            let max_size = size + group.available.len();
            let change = format!("{{workers {size}->{} (max: {max_size})}}", size + new.len());
            self.pending_scale_up = Some((helped, change));
            work.cloud_request(CloudRequest::ProvisionInstances(new));
        }
    }

    /// Handles the cloud's response to a scale-up.
    fn on_scale_up_result(
        &mut self,
        provisioned: Result<Vec<Str>, Str>,
        work: &mut ReconcileContext<'_>,
    ) {
        let Some((pods, change)) = self.pending_scale_up.take() else { return };
        for pod in pods.iter().map(Typed::object) {
            match &provisioned {
                Ok(_) => work.normal(
                    pod,
                    "TriggeredScaleUp",
                    format!("pod triggered scale-up: [{change}]"),
                ),
                Err(reason) => work.warning(
                    pod,
                    "FailedToScaleUpGroup",
                    format!("Scale-up failed for group workers: {reason}"),
                ),
            }
        }
        match provisioned {
            Ok(names) => {
                self.last_scale_up = Some(work.now);
                self.upcoming.extend(names.into_iter().map(|name| (name, work.now)));
            }
            Err(_) => self.last_failure = Some(work.now),
        }
    }

    /// Tracks which nodes are unneeded, and starts draining one that has been unneeded long enough.
    fn scale_down(
        &mut self,
        group: &NodeGroup,
        mut left: ClusterSnapshot<'_>,
        work: &mut ReconcileContext<'_>,
    ) {
        let (now, mut spare) = (work.now, VecSet::new());
        for (name, _) in group.members.iter().rev() {
            let mut others = left.clone();
            let Some(pods) = others.remove_if_underutilized(name) else { continue };
            let mut moved = pods.iter().filter(|pod| !is_daemon_or_mirror(pod));
            if moved.all(|pod| is_safe_to_evict(pod) && others.schedule(pod, None).is_ok()) {
                left = others;
                spare.insert(name);
                self.unneeded.entry(name.clone()).or_insert(now);
            }
        }
        self.unneeded.retain(|name, _| spare.contains(name));
        let is_cooled_down = self.last_scale_up.is_none_or(|at| now.since(at) >= UNNEEDED_TIME);
        let may_shrink =
            is_cooled_down && self.draining.is_empty() && group.members.len() > group.min_size;
        let due = self.unneeded.iter().rev().find(|(_, since)| now.since(**since) >= UNNEEDED_TIME);
        if let Some((name, _)) = due.filter(|_| may_shrink) {
            self.draining.insert(Key::new("", name), now);
            work.add(Resource::NODES, Key::new("", name));
        }
    }

    /// Taints a node, evicts its pods and terminates its instance.
    fn drain(&mut self, key: &Key, work: &mut ReconcileContext<'_>) {
        let node = work.caches.typed::<Node>(key);
        let cloud_result = work.cloud_result.take();
        let Some(node) = node.filter(|_| !matches!(cloud_result, Some(Ok(_)))) else {
            self.draining.remove(key);
            return;
        };
        let is_timed_out =
            self.draining.get(key).is_none_or(|since| work.now.since(*since) > MAX_EVICTION_TIME);
        if is_timed_out {
            if self.draining.remove(key).is_some() {
                self.unneeded.remove(key.name());
                let message = "failed to drain the node, aborting ScaleDown";
                work.warning(node.object(), "ScaleDownFailed", message);
            }
            if has_taint(&node, TO_BE_DELETED) {
                work.request(update(with_taints(
                    &node,
                    taints_without(&node, TO_BE_DELETED).to_vec(),
                )));
            }
            return;
        }
        if !has_taint(&node, TO_BE_DELETED) {
            let (value, effect) = (work.now.as_secs().to_string().into(), "NoSchedule".into());
            let taint = Taint { key: TO_BE_DELETED.into(), value, effect, ..Taint::default() };
            let taints = node.spec.taints.iter().cloned().chain([taint]).collect();
            work.normal(node.object(), "ScaleDown", "marked the node as toBeDeleted/unschedulable");
            work.request(update(with_taints(&node, taints)));
            return work.requeue_after(SCAN_INTERVAL / 2);
        }
        let pods = work.caches.all(Resource::PODS).iter().filter_map(|pod| pod.typed::<Pod>());
        let must_evict = |pod: &Typed<Pod>| {
            pod.spec.node_name == key.name() && !pod.is_terminal() && !is_daemon_or_mirror(pod)
        };
        let pods: Vec<_> = pods.filter(must_evict).collect();
        if pods.is_empty() {
            return work.cloud_request(CloudRequest::TerminateInstance(key.name().into()));
        }
        for pod in pods.iter().filter(|pod| !pod.meta().is_deleting()) {
            work.normal(pod.object(), "ScaleDown", "deleting pod for node scale down");
            let options = DeleteOptions { evicts: true, ..DeleteOptions::default() };
            work.request(Call::Delete { resource: Resource::PODS, key: pod.key(), options });
        }
        work.requeue_after(SCAN_INTERVAL / 2);
    }
}

impl Program for Autoscaler {
    fn source(&self) -> Str {
        Str::new_static("cluster-autoscaler")
    }

    fn watches(&self) -> Vec<Selection> {
        WATCHED.map(Selection::all).into()
    }

    fn on_change(&mut self, _: &Delta, _: &Caches, _: &mut Enqueuer<'_>) {}

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        let (resource, key) = periodic_item();
        tasks.add(resource, key);
        // Reconciling every node removes taints left by an earlier run.
        tasks.add_all(Resource::NODES, caches);
    }

    fn reconcile(&mut self, item: &WorkItem, work: &mut ReconcileContext<'_>) {
        if *item != periodic_item() {
            return self.drain(&item.1, work);
        }
        match work.cloud_result.take() {
            None => return work.cloud_request(CloudRequest::GetNodeGroup),
            Some(Ok(CloudReply::NodeGroup(group))) => self.scan(&group, work),
            Some(Ok(CloudReply::Provisioned(names))) => self.on_scale_up_result(Ok(names), work),
            Some(Err(reason)) => self.on_scale_up_result(Err(reason), work),
            Some(Ok(_)) => {}
        }
        if self.pending_scale_up.is_none() {
            work.requeue_after(SCAN_INTERVAL);
        }
    }
}

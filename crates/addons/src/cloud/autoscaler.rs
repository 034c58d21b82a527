//! cluster-autoscaler: provisions instances for unschedulable pods, and terminates those that have
//! been unneeded for ten minutes.
//!
//! Models kubernetes/autoscaler with a single node group.

use super::snapshot::{Snapshot, WATCHED, is_movable, stays_with_its_node};
use super::{LEAVING, UNINITIALIZED, everything, has_taint, taints_without, update, with_taints};
use crate::{Caches, Place, Program, Subject, Tasks, Work};
use orrery_api::rpc::{Call, DeleteOptions, Selection};
use orrery_api::types::{Node, Pod, Taint};
use orrery_api::{Key, Resource, Str, Typed};
use orrery_client::Delta;
use orrery_cloud::{Delivery, Group, Order};
use orrery_sim::{Duration, Rng, Time, VecMap, VecSet};

/// `--scan-interval`.
const SCAN: Duration = Duration::from_secs(10);
/// `--scale-down-unneeded-time` and `--scale-down-delay-after-add`.
const UNNEEDED: Duration = Duration::from_secs(600);
/// `--initial-node-group-backoff-duration`.
const BACKOFF: Duration = Duration::from_secs(300);
/// `--max-node-provision-time`.
const PROVISION: Duration = Duration::from_secs(900);
/// `--max-pod-eviction-time`.
const EVICTION: Duration = Duration::from_secs(120);
/// Maximum number of pods per scan that get a scale-up event of each kind.
const TOLD_MAX: usize = 20;

#[derive(Clone, Debug, Default)]
pub struct Autoscaler {
    /// Provisioned instances that do not accept pods yet, with the time of provisioning.
    coming: VecMap<Str, Time>,
    /// The scale-up in progress: the pods that triggered it, and the size change as events print
    /// it.
    asked: Option<(Vec<Typed<Pod>>, String)>,
    /// Times of the last successful and the last failed scale-up.
    grown: Option<Time>,
    failed: Option<Time>,
    /// The time since which each node has been unneeded.
    unneeded: VecMap<Str, Time>,
    /// Nodes being drained, with the time the drain started.
    leaving: VecMap<Key, Time>,
}

impl Autoscaler {
    /// Creates the program for a newly started container.
    pub fn begin(_: &Place, _: Rng) -> Self {
        Self::default()
    }

    fn scan(&mut self, group: &Group, work: &mut Work<'_>) {
        let (caches, now) = (work.caches, work.now);
        let takes_pods = |node: Typed<Node>| node.is_ready() && !has_taint(&node, UNINITIALIZED);
        self.coming.retain(|name, since| {
            let is_there = caches.typed(&Key::new("", name)).is_some_and(takes_pods);
            !is_there
                && group.members.iter().any(|it| it.0 == *name)
                && now.since(*since) < PROVISION
        });
        let mut snapshot = Snapshot::of(caches);
        let coming = group.members.iter().filter(|(name, _)| self.coming.contains_key(name));
        coming.for_each(|machine| snapshot.add(machine));
        let is_refused = |pod: &Typed<Pod>| {
            let scheduled = pod.condition("PodScheduled");
            !pod.is_assigned() && scheduled.is_some_and(|it| it.reason == "Unschedulable")
        };
        let pods = caches.all(Resource::PODS).iter().filter_map(|pod| pod.typed::<Pod>());
        let homeless: Vec<_> =
            pods.filter(is_refused).filter(|pod| snapshot.place(pod, None).is_err()).collect();
        self.grow(group, snapshot.clone(), homeless, work);
        if self.asked.is_none() {
            self.shrink(group, snapshot, work);
        }
    }

    /// Requests as many instances as the unschedulable pods need.
    fn grow(
        &mut self,
        group: &Group,
        mut snapshot: Snapshot<'_>,
        homeless: Vec<Typed<Pod>>,
        work: &mut Work<'_>,
    ) {
        let rests = self.failed.is_some_and(|at| work.now.since(at) < BACKOFF);
        let mut offers = group.offers.clone();
        let (mut new, mut helped, mut told) = (Vec::new(), Vec::new(), 0);
        for pod in homeless {
            let placed = snapshot.place(&pod, None).or_else(|_| {
                if rests && !offers.is_empty() {
                    return Err("in backoff after failed scale-up".into());
                }
                let at = snapshot.grow_for(&pod, &offers)?;
                new.push(offers.remove(at).0);
                Ok::<(), Str>(())
            });
            match placed {
                Ok(()) if helped.len() < TOLD_MAX => helped.push(pod),
                Err(why) if told < TOLD_MAX => {
                    told += 1;
                    let message = format!("pod didn't trigger scale-up: 1 {why}");
                    work.normal(pod.object(), "NotTriggerScaleUp", message);
                }
                _ => {}
            }
        }
        if !new.is_empty() {
            let size = group.members.len();
            let most = size + group.offers.len();
            let change = format!("{{workers {size}->{} (max: {most})}}", size + new.len());
            self.asked = Some((helped, change));
            work.order(Order::Grow(new));
        }
    }

    /// Handles the cloud's response to a scale-up.
    fn on_grown(&mut self, rented: Result<Vec<Str>, Str>, work: &mut Work<'_>) {
        let Some((pods, change)) = self.asked.take() else { return };
        for pod in pods.iter().map(Typed::object) {
            match &rented {
                Ok(_) => work.normal(
                    pod,
                    "TriggeredScaleUp",
                    format!("pod triggered scale-up: [{change}]"),
                ),
                Err(why) => work.warning(
                    pod,
                    "FailedToScaleUpGroup",
                    format!("Scale-up failed for group workers: {why}"),
                ),
            }
        }
        match rented {
            Ok(names) => {
                self.grown = Some(work.now);
                self.coming.extend(names.into_iter().map(|name| (name, work.now)));
            }
            Err(_) => self.failed = Some(work.now),
        }
    }

    /// Tracks which nodes are unneeded, and starts draining one that has been unneeded long enough.
    fn shrink(&mut self, group: &Group, mut left: Snapshot<'_>, work: &mut Work<'_>) {
        let (now, mut spare) = (work.now, VecSet::new());
        for (name, _) in group.members.iter().rev() {
            let mut others = left.clone();
            let Some(pods) = others.remove_if_half_empty(name) else { continue };
            let mut moved = pods.iter().filter(|pod| !stays_with_its_node(pod));
            if moved.all(|pod| is_movable(pod) && others.place(pod, None).is_ok()) {
                left = others;
                spare.insert(name);
                self.unneeded.entry(name.clone()).or_insert(now);
            }
        }
        self.unneeded.retain(|name, _| spare.contains(name));
        let is_calm = self.grown.is_none_or(|at| now.since(at) >= UNNEEDED);
        let may_shrink = is_calm && self.leaving.is_empty() && group.members.len() > group.least;
        let due = self.unneeded.iter().rev().find(|(_, since)| now.since(**since) >= UNNEEDED);
        if let Some((name, _)) = due.filter(|_| may_shrink) {
            self.leaving.insert(Key::new("", name), now);
            work.add(Resource::NODES, Key::new("", name));
        }
    }

    /// Taints a node, evicts its pods and terminates its instance.
    fn empty(&mut self, key: &Key, work: &mut Work<'_>) {
        let node = work.caches.typed::<Node>(key);
        let delivered = work.delivered.take();
        let Some(node) = node.filter(|_| !matches!(delivered, Some(Ok(_)))) else {
            self.leaving.remove(key);
            return;
        };
        let is_late = self.leaving.get(key).is_none_or(|since| work.now.since(*since) > EVICTION);
        if is_late {
            if self.leaving.remove(key).is_some() {
                self.unneeded.remove(key.name());
                let message = "failed to drain the node, aborting ScaleDown";
                work.warning(node.object(), "ScaleDownFailed", message);
            }
            if has_taint(&node, LEAVING) {
                work.ask(update(with_taints(&node, taints_without(&node, LEAVING).to_vec())));
            }
            return;
        }
        if !has_taint(&node, LEAVING) {
            let (value, effect) = (work.now.as_secs().to_string().into(), "NoSchedule".into());
            let taint = Taint { key: LEAVING.into(), value, effect, ..Taint::default() };
            let taints = node.spec.taints.iter().cloned().chain([taint]).collect();
            work.normal(node.object(), "ScaleDown", "marked the node as toBeDeleted/unschedulable");
            work.ask(update(with_taints(&node, taints)));
            return work.again_after(SCAN / 2);
        }
        let pods = work.caches.all(Resource::PODS).iter().filter_map(|pod| pod.typed::<Pod>());
        let goes = |pod: &Typed<Pod>| {
            pod.spec.node_name == key.name() && !pod.is_terminal() && !stays_with_its_node(pod)
        };
        let pods: Vec<_> = pods.filter(goes).collect();
        if pods.is_empty() {
            return work.order(Order::GiveBack(key.name().into()));
        }
        for pod in pods.iter().filter(|pod| !pod.meta().is_deleting()) {
            work.normal(pod.object(), "ScaleDown", "deleting pod for node scale down");
            let options = DeleteOptions { evicts: true, ..DeleteOptions::default() };
            work.ask(Call::Delete { resource: Resource::PODS, key: pod.key(), options });
        }
        work.again_after(SCAN / 2);
    }
}

impl Program for Autoscaler {
    fn source(&self) -> Str {
        Str::new_static("cluster-autoscaler")
    }

    fn watches(&self) -> Vec<Selection> {
        WATCHED.map(Selection::all).into()
    }

    fn on_change(&mut self, _: &Delta, _: &Caches, _: &mut Tasks<'_>) {}

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Tasks<'_>) {
        let (resource, key) = everything();
        tasks.add(resource, key);
        // Reconciling every node removes taints left by an earlier run.
        tasks.add_all(Resource::NODES, caches);
    }

    fn look_after(&mut self, subject: &Subject, work: &mut Work<'_>) {
        if *subject != everything() {
            return self.empty(&subject.1, work);
        }
        match work.delivered.take() {
            None => return work.order(Order::Group),
            Some(Ok(Delivery::Group(group))) => self.scan(&group, work),
            Some(Ok(Delivery::Rented(names))) => self.on_grown(Ok(names), work),
            Some(Err(why)) => self.on_grown(Err(why), work),
            Some(Ok(_)) => {}
        }
        if self.asked.is_none() {
            work.again_after(SCAN);
        }
    }
}

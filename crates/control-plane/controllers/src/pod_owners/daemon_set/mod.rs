//! The DaemonSet controller: runs one pod on every eligible node.
//!
//! Models pkg/controller/daemon/daemon_controller.go; `update` implements rolling updates.

mod pods;
mod update;

use std::sync::Arc;

use super::placement;
use super::pod_cache::PodCache;
use super::revisions::{HASH_LABEL, Revisions, hash_of};
use super::{Action, Owner, OwnerView, Plan, body, pod_from_template};
use crate::Caches;
use crate::controller::Profile;
use orrery_api::types::{Pod, PodTemplateSpec};
use orrery_api::{Codec, Object, Resource, Str, Timestamp, Value};
use orrery_sim::{Duration, Map, Time};
use pods::{DaemonPod, PodState};

/// The [`Owner`] implementation for DaemonSets.
#[derive(Clone, Debug)]
pub(crate) enum DaemonSetKind {}

/// The annotation that holds the template generation.
const GENERATION: &str = "deprecated.daemonset.template.generation";
const GENERATION_LABEL: &str = "pod-template-generation";

/// Maximum number of pod creations, and of deletions, per sync. Models BurstReplicas.
const BURST_MAX: usize = 250;

/// The initial and maximum backoff between deletions of failed pods on one node.
const BACKOFF_RANGE: [Duration; 2] = [Duration::from_secs(1), Duration::from_secs(15 * 60)];

/// The backoff for deleting failed pods on a node, whose kubelet may reject every pod. Models
/// client-go/util/flowcontrol Backoff.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FailedPodBackoff {
    /// The DaemonSet's observed generation at the last deletion.
    generation: i64,
    at: Time,
    /// The delay before the next failed pod may be deleted.
    delay: Duration,
}

impl Owner for DaemonSetKind {
    /// The failed-pod backoff by node name, and the pods.
    type Memory = (Map<Str, FailedPodBackoff>, PodCache<PodState>);

    const PROFILE: Profile = Profile {
        workers: 2,
        source: "daemonset-controller",
        awaits: &[Resource::PODS, Resource::DAEMONSETS],
        ..Profile::named("daemon-set-controller")
    };
    const RESOURCE: Resource = Resource::DAEMONSETS;
    const EXTRA_WATCHES: &'static [Resource] = &[Resource::NODES, Resource::CONTROLLERREVISIONS];

    /// Returns true only if the node needs a pod created or deleted, or has a pod while the status
    /// counts misscheduled ones. Otherwise the status is not refreshed, even if it is now stale.
    /// Models syncNodeUpdate.
    fn is_affected_by_node(owner: &Object, node: &Object, caches: &Caches) -> bool {
        let value = owner.body_value();
        let template = PodTemplateSpec::load(value.at_path(&["spec", "template"]));
        let (should_run, may_stay) =
            placement::should_run_on(&placement::with_daemon_tolerations(&template.spec), node);
        let is_owned = |pod: &Object| pod.meta().controller().is_some_and(|o| o.uid == owner.uid());
        let misscheduled = value.at_path(&["status", "numberMisscheduled"]).as_int().unwrap_or(0);
        match caches.of(Resource::PODS).on_node(node.name()).any(is_owned) {
            true => !may_stay || misscheduled > 0,
            false => should_run,
        }
    }

    fn plan(view: &OwnerView<'_>, (failures, cache): &mut Self::Memory) -> Plan {
        // A terminating DaemonSet's revisions may be deleted before its pods.
        if view.owner.meta().is_deleting() {
            return Plan::default();
        }
        let revisions = Revisions::of(view);
        let newest = match revisions.newest(view) {
            Ok(newest) => newest,
            Err(first) => return Plan { prerequisite: Some(*first), ..Plan::default() },
        };
        let pods = cache.refresh(view.pods, |_| false, PodState::of);
        let set = DaemonSetSync::of(view, pods, hash_of(newest));
        let mut plan =
            Plan { status: set.status(), requeue_after: view.next_available(), ..Plan::default() };
        if view.expectations_met {
            set.manage(failures, &mut plan);
            if plan.actions.is_empty() {
                plan.actions = set.rolling_update();
            }
            plan.calls = revisions.truncate_history(view, &[newest.name()]);
        }
        plan
    }
}

/// A DaemonSet's nodes and pods during one sync.
struct DaemonSetSync<'a> {
    view: &'a OwnerView<'a>,
    /// The hash of the newest revision.
    hash: &'a str,
    may_surge: bool,
    /// Every node, and every deleted node that still has pods, in the order of their names.
    targets: Vec<Target<'a>>,
}

/// A node with the pods that are bound or pinned to it.
#[derive(Default)]
struct Target<'a> {
    name: &'a str,
    /// `None` if the node is deleted.
    node: Option<&'a Object>,
    should_run: bool,
    /// Whether an existing pod may keep running.
    may_stay: bool,
    /// Bound pods first, then oldest first.
    pods: Vec<DaemonPod<'a>>,
}

/// Returns the position of the node `name`, after adding it as a deleted node if it is missing.
fn find_or_insert<'a>(targets: &mut Vec<Target<'a>>, name: &'a str) -> usize {
    targets.binary_search_by(|it| it.name.cmp(name)).unwrap_or_else(|at| {
        targets.insert(at, Target { name, ..Target::default() });
        at
    })
}

impl<'a> DaemonSetSync<'a> {
    fn of(view: &'a OwnerView<'a>, pods: &'a mut [(Object, PodState)], hash: &'a str) -> Self {
        let template = PodTemplateSpec::load(view.value.at_path(&["spec", "template"]));
        let spec = placement::with_daemon_tolerations(&template.spec);
        let evaluate = |node: &'a Object| {
            let (should_run, may_stay) = placement::should_run_on(&spec, node);
            let pods = Vec::with_capacity(1);
            Target { name: node.name(), node: Some(node), should_run, may_stay, pods }
        };
        let nodes = view.caches.of(Resource::NODES).objects();
        let mut targets: Vec<Target<'a>> = nodes.iter().map(evaluate).collect();
        let order = |pod: &Object| (!body(pod).is_assigned(), pod.meta().creation_timestamp);
        let newest = Str::from(hash);
        let now = Timestamp::at(view.now);
        let min_ready_seconds = view.min_ready_seconds();
        for (object, state) in pods {
            let object: &'a Object = object;
            // A pod that is both terminal and terminating is ignored.
            if object.meta().is_deleting() && body(object).is_terminal() {
                continue;
            }
            let Some(name) = placement::target_node_name(&body(object).spec) else { continue };
            if targets.get(state.target_hint).is_none_or(|it| it.name != name) {
                state.target_hint = find_or_insert(&mut targets, name);
            }
            let pod = DaemonPod {
                object,
                is_new: state.revision == newest,
                is_ready: state.readiness.is_ready(),
                is_available: state.readiness.is_available(min_ready_seconds, now),
            };
            let pods = &mut targets[state.target_hint].pods;
            pods.insert(pods.partition_point(|other| order(other) <= order(&pod)), pod);
        }
        let set = Self { view, hash, may_surge: false, targets };
        Self { may_surge: set.surge_max(1) > 0, ..set }
    }

    /// Creates and deletes pods so that every eligible node runs one. Models podsShouldBeOnNode.
    fn manage(&self, failures: &mut Map<Str, FailedPodBackoff>, plan: &mut Plan) {
        let mut missing = Vec::new();
        let mut surplus = Vec::new();
        for &Target { name, node, should_run, may_stay, ref pods } in &self.targets {
            let Some(node) = node else { continue };
            if pods.is_empty() {
                missing.extend(should_run.then_some(node));
                continue;
            }
            let is_live = |pod: &Object| !body(pod).is_terminal() && !pod.meta().is_deleting();
            if may_stay && matches!(pods[..], [only] if is_live(&only)) {
                continue;
            }
            let staying = pods.iter().copied().filter(|pod| !pod.meta().is_deleting());
            if !may_stay {
                surplus.extend(staying);
                continue;
            }
            let (terminal, running): (Vec<_>, Vec<_>) =
                staying.partition(|pod| body(pod).is_terminal());
            surplus.extend(
                terminal.into_iter().filter(|pod| self.may_delete(pod, name, failures, plan)),
            );
            if running.is_empty() && should_run && self.may_surge {
                missing.push(node);
            }
            surplus.extend(self.excess_pods(running));
        }
        // No other controller deletes unscheduled pods that are pinned to a deleted node.
        let is_unscheduled =
            |pod: &&DaemonPod<'_>| !body(pod).is_assigned() && !pod.meta().is_deleting();
        for deleted in self.targets.iter().filter(|it| it.node.is_none()) {
            surplus.extend(deleted.pods.iter().filter(is_unscheduled));
        }
        plan.actions = self.sync_nodes(surplus, missing);
    }

    /// Deletes the `surplus` pods and creates a pod for each `missing` node, up to the burst limit.
    /// Models syncNodes.
    fn sync_nodes(&self, surplus: Vec<DaemonPod<'_>>, missing: Vec<&Object>) -> Vec<Action> {
        let deletions =
            surplus.into_iter().take(BURST_MAX).map(|pod| Action::Delete(pod.object.clone()));
        let mut actions: Vec<Action> = deletions.collect();
        if missing.is_empty() {
            return actions;
        }
        let template = self.view.value.at_path(&["spec", "template"]);
        let generation = self.view.owner.meta().annotation(GENERATION).unwrap_or("1");
        let labels = [(HASH_LABEL, self.hash.into()), (GENERATION_LABEL, generation.into())];
        let pod = pod_from_template(self.view.owner, template, "", &labels);
        let spec = placement::with_daemon_tolerations(&body(&pod).spec);
        let create = |node: &Object| {
            let mut spec = spec.clone();
            spec.affinity = Some(placement::pinned(spec.affinity.as_deref(), node.name()).into());
            Action::Create(pod.with_body(Pod { spec: Arc::new(spec), ..Pod::default() }))
        };
        actions.extend(missing.into_iter().take(BURST_MAX).map(create));
        actions
    }

    /// Returns whether a terminal pod may be deleted now, and if so adds an event.
    fn may_delete(
        &self,
        pod: &Object,
        node: &str,
        failures: &mut Map<Str, FailedPodBackoff>,
        plan: &mut Plan,
    ) -> bool {
        let has_failed = body(pod).status.phase == "Failed";
        if has_failed && let Some(delay) = self.check_backoff(node, failures) {
            plan.requeue_after = Some(plan.requeue_after.map_or(delay, |again| again.min(delay)));
            return false;
        }
        let (reason, outcome, verb) = match has_failed {
            true => ("FailedDaemonPod", "failed", "kill"),
            false => ("SucceededDaemonPod", "succeeded", "delete"),
        };
        let pod = pod.key();
        let message =
            format!("Found {outcome} daemon pod {pod} on node {node}, will try to {verb} it");
        plan.events.push((has_failed, reason, message.into()));
        true
    }

    /// Returns the backoff duration if the node is still backing off; otherwise starts the next
    /// backoff and returns `None`.
    fn check_backoff(
        &self,
        node: &str,
        failures: &mut Map<Str, FailedPodBackoff>,
    ) -> Option<Duration> {
        let now = self.view.now;
        let [first, longest] = BACKOFF_RANGE;
        let generation =
            self.view.value.at_path(&["status", "observedGeneration"]).as_int().unwrap_or(0);
        let is_fresh = |last: &&FailedPodBackoff| {
            last.generation == generation && now.since(last.at) <= 2 * longest
        };
        let last = failures.get(node).filter(is_fresh).copied();
        if let Some(last) = last.filter(|last| now.since(last.at) < last.delay) {
            return Some(last.delay);
        }
        let delay = last.map_or(first, |last| (2 * last.delay).min(longest));
        failures.insert(node.into(), FailedPodBackoff { generation, at: now, delay });
        None
    }

    /// Returns a node's excess running pods: all but the oldest. With surge, one old and one new
    /// pod are kept until the new one is available or the old one is not ready.
    fn excess_pods(&self, running: Vec<DaemonPod<'a>>) -> Vec<DaemonPod<'a>> {
        if !self.may_surge {
            return running.into_iter().skip(1).collect();
        }
        let (new, old): (Vec<_>, Vec<_>) = running.into_iter().partition(|pod| pod.is_new);
        let is_replaced = match (new.first(), old.first()) {
            (Some(new), Some(old)) => !old.is_ready || new.is_available,
            _ => false,
        };
        let kept = usize::from(!is_replaced);
        new.into_iter().skip(1).chain(old.into_iter().skip(kept)).collect()
    }

    /// Computes the status. Models updateDaemonSetStatus.
    fn status(&self) -> Value {
        let [mut desired, mut current, mut misscheduled] = [0i64; 3];
        let [mut ready, mut updated, mut available] = [0i64; 3];
        for target in self.targets.iter().filter(|it| it.node.is_some()) {
            let pod = target.pods.first();
            if !target.should_run {
                misscheduled += i64::from(pod.is_some());
                continue;
            }
            desired += 1;
            let Some(pod) = pod else { continue };
            current += 1;
            ready += i64::from(pod.is_ready);
            available += i64::from(pod.is_available);
            updated += i64::from(pod.is_new);
        }
        let mut status = self.view.value.at("status").clone();
        let observed = match self.view.expectations_met {
            true => self.view.owner.meta().generation,
            // The latest spec has not been acted on yet.
            false => status.at("observedGeneration").as_int().unwrap_or(0),
        };
        let counts = [
            ("currentNumberScheduled", current, true),
            ("desiredNumberScheduled", desired, true),
            ("numberMisscheduled", misscheduled, true),
            ("numberReady", ready, true),
            ("numberAvailable", available, false),
            ("numberUnavailable", desired - available, false),
            ("updatedNumberScheduled", updated, false),
            ("observedGeneration", observed, false),
        ];
        for (field, count, always) in counts {
            if always || count != 0 {
                *status.entry(field) = count.into();
            } else {
                status.make_map().remove(field);
            }
        }
        status
    }
}

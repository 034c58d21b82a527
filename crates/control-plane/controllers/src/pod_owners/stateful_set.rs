//! The StatefulSet controller: creates, deletes and updates pods with stable identities, in ordinal
//! order.
//!
//! Models pkg/controller/statefulset/stateful_set_control.go.

use super::pod_cache::PodCache;
use super::replicas::{NAME_LABEL, ReplicaState, ordinal};
use super::revisions::{HASH_LABEL, Revisions};
use super::{Action, Owner, OwnerView, Plan, body, claims, pod_from_template};
use crate::controller::Profile;
use crate::ownership::metadata_update;
use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Str, Timestamp, Value};
use orrery_sim::SharedSort;

/// The [`Owner`] implementation for StatefulSets.
#[derive(Clone, Debug)]
pub(crate) enum StatefulSetKind {}

impl Owner for StatefulSetKind {
    type Memory = PodCache<ReplicaState>;

    const PROFILE: Profile = Profile {
        awaits: &[Resource::PODS, Resource::PERSISTENTVOLUMECLAIMS, Resource::STATEFULSETS],
        ..Profile::named("statefulset-controller")
    };
    const RESOURCE: Resource = Resource::STATEFULSETS;
    const EXTRA_WATCHES: &'static [Resource] =
        &[Resource::CONTROLLERREVISIONS, Resource::PERSISTENTVOLUMECLAIMS];
    const FORGETS_ON_DELETION_OF: Option<Resource> = Some(Resource::PERSISTENTVOLUMECLAIMS);

    fn plan(view: &OwnerView<'_>, cache: &mut Self::Memory) -> Plan {
        let revisions = Revisions::of(view);
        let update = match revisions.newest(view) {
            Ok(newest) => newest.name().to_owned(),
            Err(first) => return Plan { prerequisite: Some(*first), ..Plan::default() },
        };
        let current = view.value.at_path(&["status", "currentRevision"]).text();
        let current = if revisions.has(current) { current.to_owned() } else { update.clone() };
        let pods = cache.refresh(view.pods, |it| it.lacks_claims, |it| ReplicaState::of(view, it));
        let set = StatefulSetSync::of(view, pods, current, update);
        let mut plan = Plan {
            calls: revisions.truncate_history(view, &[&set.current, &set.update]),
            requeue_after: view.next_available(),
            ..Plan::default()
        };
        let replaced = set.plan_actions(view, &revisions, &mut plan);
        plan.status = set.status(view, replaced);
        plan
    }

    fn can_adopt(owner: &Object, pod: &Object) -> bool {
        ordinal(owner, pod).is_some()
    }

    fn success_message(owner: &Object, object: &Object, is_create: bool) -> String {
        let end = if object.resource() == Resource::PODS { "successful" } else { "success" };
        format!("{} {end}", describe_action(owner, object, is_create, ""))
    }

    fn failure_message(owner: &Object, object: &Object, is_create: bool, error: &str) -> String {
        format!("{} failed error: {error}", describe_action(owner, object, is_create, "for "))
    }
}

/// The label that holds a pod's ordinal.
const INDEX_LABEL: &str = "apps.kubernetes.io/pod-index";

/// Maximum number of creations and deletions planned at once under the `Parallel` policy. Models
/// MaxBatchSize.
const BATCH_MAX: usize = 500;

/// Describes an operation on a pod or claim for an event message. Models
/// StatefulPodControl.recordPodEvent and recordClaimEvent.
fn describe_action(owner: &Object, object: &Object, is_create: bool, preposition: &str) -> String {
    let verb = if is_create { "Create" } else { "Delete" };
    let set = owner.name();
    let name = object.name();
    if object.resource() == Resource::PODS {
        return format!("{verb} Pod {name} in StatefulSet {set}");
    }
    let number = name.rsplit('-').next().unwrap_or_default();
    format!("{verb} Claim {name} {preposition}Pod {set}-{number} in StatefulSet {set}")
}

/// A StatefulSet's revisions and pods during one sync.
struct StatefulSetSync<'a> {
    current: String,
    update: String,
    /// The first ordinal.
    start: i64,
    /// The desired number of pods.
    desired: i64,
    /// The existing pods in the desired range, sorted by their offset from `start`.
    replicas: Vec<(i64, Replica<'a>)>,
    /// The pods outside the desired range, highest ordinal first.
    condemned: Vec<Replica<'a>>,
    min_ready_seconds: i32,
    /// Whether each pod waits for its predecessor (`OrderedReady`).
    monotonic: bool,
    claim_owners: claims::ClaimOwners<'a>,
}

/// A pod, and what was read from it.
type Replica<'a> = (&'a Object, &'a ReplicaState);

/// Returns the pods that have an ordinal, with it. Names with equally long ordinals are in numeric
/// order, so this sorts `pods`, except for ordinals with leading zeros.
fn by_ordinal(pods: &[(Object, ReplicaState)]) -> Vec<(i64, Replica<'_>)> {
    let mut by_digits: [Vec<_>; 10] = Default::default();
    for (object, state) in pods {
        let Some(number) = state.ordinal else { continue };
        let digits = (number as u32).checked_ilog10().unwrap_or(0);
        by_digits[digits as usize].push((number, (object, state)));
    }
    by_digits.concat()
}

/// Inserts or replaces an entry, which usually belongs at the end.
fn insert_sorted<T>(entries: &mut Vec<(i64, T)>, entry: (i64, T)) {
    if entries.last().is_none_or(|last| last.0 < entry.0) {
        return entries.push(entry);
    }
    match entries.binary_search_by_key(&entry.0, |other| other.0) {
        Ok(at) => entries[at] = entry,
        Err(at) => entries.insert(at, entry),
    }
}

impl<'a> StatefulSetSync<'a> {
    fn of(
        view: &OwnerView<'a>,
        pods: &'a [(Object, ReplicaState)],
        current: String,
        update: String,
    ) -> Self {
        let spec = view.value.at("spec");
        let start = spec.at_path(&["ordinals", "start"]).as_int().unwrap_or(0);
        let desired = spec.at("replicas").as_int().unwrap_or(1).max(0);
        let mut replicas = Vec::with_capacity(pods.len());
        let mut condemned = Vec::new();
        for (number, pod) in by_ordinal(pods) {
            if (start..start + desired).contains(&number) {
                insert_sorted(&mut replicas, (number - start, pod));
            } else {
                condemned.push((number, pod));
            }
        }
        condemned.shared_sort_by_key(|(number, _)| -number);
        let condemned = condemned.into_iter().map(|(_, pod)| pod).collect();
        let min_ready_seconds = view.min_ready_seconds();
        let monotonic = spec.at("podManagementPolicy").text() != "Parallel";
        let claim_owners = claims::ClaimOwners::of(view);
        Self {
            current,
            update,
            start,
            desired,
            replicas,
            condemned,
            min_ready_seconds,
            monotonic,
            claim_owners,
        }
    }

    /// Returns all pods: those in the desired range, then the condemned ones, each by ascending
    /// ordinal.
    fn pods(&self) -> impl Iterator<Item = Replica<'a>> {
        self.replicas.iter().map(|(_, pod)| pod).chain(self.condemned.iter().rev()).copied()
    }

    fn is_healthy(&self, view: &OwnerView<'_>, state: &ReplicaState) -> bool {
        !state.is_deleting
            && state.readiness.is_available(self.min_ready_seconds, Timestamp::at(view.now))
    }

    /// Creates missing pods, scales down, then rolls out. Returns the number of pods deleted for
    /// the update. Models updateStatefulSet.
    fn plan_actions(&self, view: &OwnerView<'_>, revisions: &Revisions, plan: &mut Plan) -> i64 {
        if view.owner.meta().is_deleting() || !self.process_replicas(view, revisions, plan) {
            return 0;
        }
        let updates =
            self.condemned.iter().flat_map(|(pod, _)| claims::owner_ref_updates(view, pod, true));
        plan.calls.extend(updates);
        if !self.process_condemned(view, plan) || !plan.actions.is_empty() || !self.is_rolling(view)
        {
            return 0;
        }
        self.rolling_update(view, plan)
    }

    /// Creates missing pods and deletes terminal ones. Returns whether the sync may continue.
    /// Models processReplica.
    fn process_replicas(
        &self,
        view: &OwnerView<'_>,
        revisions: &Revisions,
        plan: &mut Plan,
    ) -> bool {
        let mut replicas = self.replicas.iter().peekable();
        let mut healthy = 0;
        for at in 0..self.desired {
            let is_healthy = match replicas.next_if(|(it, _)| *it == at).map(|(_, pod)| *pod) {
                None => {
                    self.create_pod(view, revisions, at, plan);
                    false
                }
                Some((pod, state)) if state.is_terminal => {
                    if !state.is_deleting {
                        plan.actions.push(Action::Delete(pod.clone()));
                    }
                    false
                }
                Some(replica) => self.repair_pod(view, replica, plan),
            };
            healthy += i64::from(is_healthy);
            if self.monotonic && !is_healthy || plan.actions.len() >= BATCH_MAX {
                break;
            }
        }
        // Claims are created before pods.
        plan.actions.shared_sort_by_key(Action::creates_pod);
        !self.monotonic || plan.actions.is_empty() && healthy == self.desired
    }

    /// Creates the pod at offset `at` and its claims, unless a claim is stale or terminating.
    /// Models CreateStatefulPod.
    fn create_pod(&self, view: &OwnerView<'_>, revisions: &Revisions, at: i64, plan: &mut Plan) {
        let pod = self.pod(view, revisions, at);
        if claims::are_stale(view, pod.name()) {
            return;
        }
        if let Some(claim) = claims::terminating(view, pod.name()) {
            let error = format!("pvc {claim} is being deleted");
            let message = StatefulSetKind::failure_message(view.owner, &pod, true, &error);
            plan.events.push((true, "FailedCreate", message.into()));
            plan.failure = Some(error.into());
            return;
        }
        plan.actions.extend(claims::missing(view, pod.name()).into_iter().map(Action::Create));
        plan.actions.push(Action::Create(pod));
    }

    /// Repairs an existing pod's claims and identity labels. Returns whether the pod is healthy.
    fn repair_pod(&self, view: &OwnerView<'_>, (pod, state): Replica<'_>, plan: &mut Plan) -> bool {
        let is_healthy = self.is_healthy(view, state);
        if state.lacks_claims {
            let missing = claims::missing(view, pod.name());
            plan.actions.extend(missing.into_iter().map(Action::Create));
        }
        if state.is_pending || is_healthy {
            let mut calls = match self.claim_owners.may_change(pod) {
                true => claims::owner_ref_updates(view, pod, false),
                false => Vec::new(),
            };
            if !state.has_name_label {
                let number = state.ordinal.unwrap_or(0);
                calls.push(metadata_update(pod, |meta| {
                    let labels = meta.labels.with(NAME_LABEL, pod.name());
                    meta.labels = labels.with(INDEX_LABEL, number.to_string());
                }));
            }
            if !calls.is_empty() && is_healthy {
                let set = view.owner.name();
                let pod = pod.name();
                let message = format!("Update Pod {pod} in StatefulSet {set} successful");
                plan.events.push((false, "SuccessfulUpdate", message.into()));
            }
            plan.calls.extend(calls);
        }
        is_healthy
    }

    /// Deletes condemned pods and returns whether the sync may continue. Under `OrderedReady`, an
    /// unhealthy pod is deleted only if it is the first unhealthy one. Models processCondemned.
    fn process_condemned(&self, view: &OwnerView<'_>, plan: &mut Plan) -> bool {
        let is_unhealthy = |(_, state): &Replica<'_>| !self.is_healthy(view, state);
        if self.condemned.is_empty() {
            return true;
        }
        let first_unhealthy = self.pods().find(is_unhealthy).map(|(pod, _)| pod.uid());
        for replica @ (pod, _) in &self.condemned {
            let is_blocked = is_unhealthy(replica) && first_unhealthy != Some(pod.uid());
            let waits = self.monotonic && is_blocked;
            if !pod.meta().is_deleting() && !waits {
                plan.actions.push(Action::Delete((*pod).clone()));
            }
            if self.monotonic {
                return false;
            }
        }
        true
    }

    /// Deletes the next outdated pod, from the highest ordinal down to the partition. Models the
    /// update strategy part of updateStatefulSet.
    fn rolling_update(&self, view: &OwnerView<'_>, plan: &mut Plan) -> i64 {
        let mut replicas = self.replicas.iter().rev();
        for at in (self.partition(view).unwrap_or(0)..self.desired).rev() {
            let Some(&(_, (pod, state))) = replicas.next().filter(|it| it.0 == at) else {
                return 0;
            };
            if state.revision != self.update && !state.is_deleting {
                plan.actions.push(Action::Delete(pod.clone()));
                return 1;
            }
            if !self.is_healthy(view, state) {
                return 0;
            }
        }
        0
    }

    fn is_rolling(&self, view: &OwnerView<'_>) -> bool {
        view.value.at_path(&["spec", "updateStrategy", "type"]).text() != "OnDelete"
    }

    fn partition(&self, view: &OwnerView<'_>) -> Option<i64> {
        let rolling = view.value.at_path(&["spec", "updateStrategy", "rollingUpdate"]);
        (!rolling.is_null()).then(|| rolling.at("partition").as_int().unwrap_or(0))
    }

    /// Builds the pod at offset `at`. Models newVersionedStatefulSetPod.
    fn pod(&self, view: &OwnerView<'_>, revisions: &Revisions, at: i64) -> Object {
        let number = self.start + at;
        let uses_current = match self.partition(view) {
            Some(partition) => at < partition,
            // With `OnDelete`, a recreated pod always gets the new template.
            None if !self.is_rolling(view) => false,
            None => at < view.value.at_path(&["status", "currentReplicas"]).as_int().unwrap_or(0),
        };
        let revision = if uses_current { &self.current } else { &self.update };
        let template = revisions.template(revision, view);
        let name = format!("{}-{number}", view.owner.name());
        let labels = [
            (NAME_LABEL, Str::from(name.as_str())),
            (INDEX_LABEL, number.to_string().into()),
            (HASH_LABEL, revision.as_str().into()),
        ];
        let pod = pod_from_template(view.owner, template, &name, &labels);
        let mut spec = (*body(&pod).spec).clone();
        spec.hostname = name.into();
        spec.subdomain = view.value.at_path(&["spec", "serviceName"]).text().into();
        claims::with_claim_volumes(view, pod.with_body(Pod { spec: spec.into(), ..Pod::default() }))
    }

    /// Computes the status, given the number of pods just deleted for the update. Models
    /// updateStatus and completeRollingUpdate.
    fn status(&self, view: &OwnerView<'_>, replaced: i64) -> Value {
        let now = Timestamp::at(view.now);
        let [mut replicas, mut ready, mut available, mut current, mut updated] = [0i64; 5];
        for (_, state) in self.pods() {
            replicas += 1;
            ready += i64::from(state.readiness.is_ready());
            available += i64::from(state.readiness.is_available(self.min_ready_seconds, now));
            if !state.is_deleting {
                current += i64::from(state.revision == self.current);
                updated += i64::from(state.revision == self.update);
            }
        }
        let is_done = self.is_rolling(view) && [updated, ready, replicas] == [self.desired; 3];
        let (current, revision) =
            if is_done { (updated, &self.update) } else { (current - replaced, &self.current) };
        let mut status = view.value.at("status").clone();
        let counts = [
            ("replicas", replicas, true),
            ("availableReplicas", available, true),
            ("collisionCount", status.at("collisionCount").as_int().unwrap_or(0), true),
            ("currentReplicas", current, false),
            ("observedGeneration", view.owner.meta().generation, false),
            ("readyReplicas", ready, false),
            ("updatedReplicas", updated, false),
        ];
        for (field, count, always) in counts {
            if always || count != 0 {
                *status.entry(field) = count.into();
            } else {
                status.make_map().remove(field);
            }
        }
        *status.entry("currentRevision") = revision.as_str().into();
        *status.entry("updateRevision") = self.update.as_str().into();
        status
    }
}

//! The StatefulSet controller: creates, deletes and updates pods with stable identities, in ordinal
//! order.
//!
//! Models pkg/controller/statefulset/stateful_set_control.go.

use super::revisions::{HASH_LABEL, Revisions};
use super::{Action, Owner, Plan, Sight, body, claims, pod_of};
use crate::controller::Profile;
use crate::ownership::metadata_update;
use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Str, Timestamp, Value};
use orrery_sim::{SharedSort, VecMap};

/// The [`Owner`] implementation for StatefulSets.
#[derive(Clone, Debug)]
pub enum StatefulSetKind {}

impl Owner for StatefulSetKind {
    type Memory = ();

    const PROFILE: Profile = Profile {
        awaits: &[Resource::PODS, Resource::PERSISTENTVOLUMECLAIMS, Resource::STATEFULSETS],
        ..Profile::named("statefulset-controller")
    };
    const RESOURCE: Resource = Resource::STATEFULSETS;
    const LOOKS_AT: &'static [Resource] =
        &[Resource::CONTROLLERREVISIONS, Resource::PERSISTENTVOLUMECLAIMS];

    fn plan(sight: &Sight<'_>, (): &mut ()) -> Plan {
        let revisions = Revisions::of(sight);
        let update = match revisions.newest(sight) {
            Ok(newest) => newest.name().to_owned(),
            Err(first) => return Plan { first: Some(*first), ..Plan::default() },
        };
        let current = sight.value.at_path(&["status", "currentRevision"]).text();
        let current = if revisions.has(current) { current.to_owned() } else { update.clone() };
        let set = Set::of(sight, current, update);
        let mut plan = Plan {
            calls: revisions.surplus(sight, &[&set.current, &set.update]),
            again: sight.next_available(),
            ..Plan::default()
        };
        let replaced = set.act(sight, &revisions, &mut plan);
        plan.status = set.status(sight, replaced);
        plan
    }

    fn could_own(owner: &Object, pod: &Object) -> bool {
        ordinal(owner, pod).is_some()
    }

    fn told(owner: &Object, object: &Object, made: bool) -> String {
        let end = if object.resource() == Resource::PODS { "successful" } else { "success" };
        format!("{} {end}", deed(owner, object, made, ""))
    }

    fn refused(owner: &Object, object: &Object, made: bool, why: &str) -> String {
        format!("{} failed error: {why}", deed(owner, object, made, "for "))
    }
}

/// The labels that hold a pod's name and its ordinal.
const NAME_LABEL: &str = "statefulset.kubernetes.io/pod-name";
const INDEX_LABEL: &str = "apps.kubernetes.io/pod-index";

/// Maximum number of creations and deletions planned at once under the `Parallel` policy. Models
/// MaxBatchSize.
const BATCH_MAX: usize = 500;

/// Describes an operation on a pod or claim for an event message. Models
/// StatefulPodControl.recordPodEvent and recordClaimEvent.
fn deed(owner: &Object, object: &Object, made: bool, link: &str) -> String {
    let (what, set, name) = (if made { "Create" } else { "Delete" }, owner.name(), object.name());
    if object.resource() == Resource::PODS {
        return format!("{what} Pod {name} in StatefulSet {set}");
    }
    let number = name.rsplit('-').next().unwrap_or_default();
    format!("{what} Claim {name} {link}Pod {set}-{number} in StatefulSet {set}")
}

/// A StatefulSet's revisions and pods during one sync.
struct Set<'a> {
    current: String,
    update: String,
    /// The first ordinal.
    start: i64,
    /// The desired number of pods.
    wanted: i64,
    /// The existing pods in the desired range, by offset from `start`.
    places: VecMap<i64, &'a Object>,
    /// The pods outside the desired range, highest ordinal first.
    condemned: Vec<&'a Object>,
    min_ready_seconds: i32,
    /// Whether each pod waits for its predecessor (`OrderedReady`).
    one_by_one: bool,
}

/// Parses the ordinal from a pod's name; `None` if the name does not belong to the set.
fn ordinal(owner: &Object, pod: &Object) -> Option<i64> {
    let (name, number) = pod.name().rsplit_once('-')?;
    let is_number = number.bytes().all(|byte| byte.is_ascii_digit());
    (name == owner.name() && is_number).then(|| number.parse::<i32>().ok())?.map(i64::from)
}

impl<'a> Set<'a> {
    fn of(sight: &Sight<'a>, current: String, update: String) -> Self {
        let spec = sight.value.at("spec");
        let start = spec.at_path(&["ordinals", "start"]).as_int().unwrap_or(0);
        let wanted = spec.at("replicas").as_int().unwrap_or(1).max(0);
        let (mut places, mut condemned) = (VecMap::new(), Vec::new());
        for pod in sight.pods {
            let Some(number) = ordinal(sight.owner, pod) else { continue };
            if (start..start + wanted).contains(&number) {
                places.insert(number - start, pod);
            } else {
                condemned.push((number, pod));
            }
        }
        condemned.shared_sort_by_key(|(number, _)| -number);
        let condemned = condemned.into_iter().map(|(_, pod)| pod).collect();
        let min_ready_seconds = sight.min_ready_seconds();
        let one_by_one = spec.at("podManagementPolicy").text() != "Parallel";
        Self { current, update, start, wanted, places, condemned, min_ready_seconds, one_by_one }
    }

    /// Returns all pods: those in the desired range, then the condemned ones, each by ascending
    /// ordinal.
    fn pods(&self) -> impl Iterator<Item = &'a Object> {
        self.places.values().copied().chain(self.condemned.iter().rev().copied())
    }

    fn is_healthy(&self, sight: &Sight<'_>, pod: &Object) -> bool {
        let available = body(pod).is_available(self.min_ready_seconds, Timestamp::at(sight.now));
        available && body(pod).status.phase == "Running" && !pod.meta().is_deleting()
    }

    /// Creates missing pods, scales down, then rolls out. Returns the number of pods deleted for
    /// the update. Models updateStatefulSet.
    fn act(&self, sight: &Sight<'_>, revisions: &Revisions, plan: &mut Plan) -> i64 {
        if sight.owner.meta().is_deleting() || !self.fill(sight, revisions, plan) {
            return 0;
        }
        let entrusted = self.condemned.iter().flat_map(|pod| claims::entrusted(sight, pod, true));
        plan.calls.extend(entrusted);
        if !self.shrink(sight, plan) || !plan.actions.is_empty() || !self.rolls(sight) {
            return 0;
        }
        self.roll(sight, plan)
    }

    /// Creates missing pods and deletes terminal ones. Returns whether the sync may continue.
    /// Models processReplica.
    fn fill(&self, sight: &Sight<'_>, revisions: &Revisions, plan: &mut Plan) -> bool {
        for at in 0..self.wanted {
            let is_well = match self.places.get(&at) {
                None => {
                    self.make(sight, revisions, at, plan);
                    false
                }
                Some(pod) if body(pod).is_terminal() => {
                    if !pod.meta().is_deleting() {
                        plan.actions.push(Action::Delete((*pod).clone()));
                    }
                    false
                }
                Some(pod) => self.keep(sight, pod, plan),
            };
            if self.one_by_one && !is_well || plan.actions.len() >= BATCH_MAX {
                break;
            }
        }
        // Claims are created before pods.
        plan.actions.shared_sort_by_key(Action::makes_pod);
        let is_well = |at| self.places.get(&at).is_some_and(|pod| self.is_healthy(sight, pod));
        !self.one_by_one || plan.actions.is_empty() && (0..self.wanted).all(is_well)
    }

    /// Creates the pod at offset `at` and its claims, unless a claim is stale or terminating.
    /// Models CreateStatefulPod.
    fn make(&self, sight: &Sight<'_>, revisions: &Revisions, at: i64, plan: &mut Plan) {
        let pod = self.pod(sight, revisions, at);
        if claims::are_stale(sight, pod.name()) {
            return;
        }
        if let Some(claim) = claims::leaving(sight, pod.name()) {
            let why = format!("pvc {claim} is being deleted");
            let message = StatefulSetKind::refused(sight.owner, &pod, true, &why);
            plan.events.push((true, "FailedCreate", message.into()));
            plan.failure = Some(why.into());
            return;
        }
        plan.actions.extend(claims::missing(sight, pod.name()).into_iter().map(Action::Create));
        plan.actions.push(Action::Create(pod));
    }

    /// Repairs an existing pod's claims and identity labels. Returns whether the pod is healthy.
    fn keep(&self, sight: &Sight<'_>, pod: &Object, plan: &mut Plan) -> bool {
        let (is_pending, is_well) =
            (body(pod).status.phase == "Pending", self.is_healthy(sight, pod));
        if is_pending {
            let missing = claims::missing(sight, pod.name());
            plan.actions.extend(missing.into_iter().map(Action::Create));
        }
        if is_pending || is_well {
            let mut calls = claims::entrusted(sight, pod, false);
            if pod.meta().label(NAME_LABEL) != Some(pod.name()) {
                let number = ordinal(sight.owner, pod).unwrap_or(0);
                calls.push(metadata_update(pod, |meta| {
                    let labels = meta.labels.with(NAME_LABEL, pod.name());
                    meta.labels = labels.with(INDEX_LABEL, number.to_string());
                }));
            }
            if !calls.is_empty() && is_well {
                let (set, pod) = (sight.owner.name(), pod.name());
                let message = format!("Update Pod {pod} in StatefulSet {set} successful");
                plan.events.push((false, "SuccessfulUpdate", message.into()));
            }
            plan.calls.extend(calls);
        }
        is_well
    }

    /// Deletes condemned pods and returns whether the sync may continue. Under `OrderedReady`, an
    /// unhealthy pod is deleted only if it is the first unhealthy one. Models processCondemned.
    fn shrink(&self, sight: &Sight<'_>, plan: &mut Plan) -> bool {
        let is_ill = |pod: &&Object| !self.is_healthy(sight, pod);
        let first_ill = self.pods().find(is_ill).map(Object::uid);
        for pod in &self.condemned {
            let is_held_up = is_ill(pod) && first_ill != Some(pod.uid());
            let waits = self.one_by_one && is_held_up;
            if !pod.meta().is_deleting() && !waits {
                plan.actions.push(Action::Delete((*pod).clone()));
            }
            if self.one_by_one {
                return false;
            }
        }
        true
    }

    /// Deletes the next outdated pod, from the highest ordinal down to the partition. Models the
    /// update strategy part of updateStatefulSet.
    fn roll(&self, sight: &Sight<'_>, plan: &mut Plan) -> i64 {
        for at in (self.partition(sight).unwrap_or(0)..self.wanted).rev() {
            let Some(pod) = self.places.get(&at) else { return 0 };
            if self.revision(pod) != self.update && !pod.meta().is_deleting() {
                plan.actions.push(Action::Delete((*pod).clone()));
                return 1;
            }
            if !self.is_healthy(sight, pod) {
                return 0;
            }
        }
        0
    }

    fn rolls(&self, sight: &Sight<'_>) -> bool {
        sight.value.at_path(&["spec", "updateStrategy", "type"]).text() != "OnDelete"
    }

    fn partition(&self, sight: &Sight<'_>) -> Option<i64> {
        let rolling = sight.value.at_path(&["spec", "updateStrategy", "rollingUpdate"]);
        (!rolling.is_null()).then(|| rolling.at("partition").as_int().unwrap_or(0))
    }

    fn revision<'b>(&self, pod: &'b Object) -> &'b str {
        pod.meta().label(HASH_LABEL).unwrap_or_default()
    }

    /// Builds the pod at offset `at`. Models newVersionedStatefulSetPod.
    fn pod(&self, sight: &Sight<'_>, revisions: &Revisions, at: i64) -> Object {
        let number = self.start + at;
        let kept = match self.partition(sight) {
            Some(partition) => at < partition,
            // With `OnDelete`, a recreated pod always gets the new template.
            None if !self.rolls(sight) => false,
            None => at < sight.value.at_path(&["status", "currentReplicas"]).as_int().unwrap_or(0),
        };
        let revision = if kept { &self.current } else { &self.update };
        let template = revisions.template(revision, sight);
        let name = format!("{}-{number}", sight.owner.name());
        let labels = [
            (NAME_LABEL, Str::from(name.as_str())),
            (INDEX_LABEL, number.to_string().into()),
            (HASH_LABEL, revision.as_str().into()),
        ];
        let pod = pod_of(sight.owner, template, &name, &labels);
        let mut spec = (*body(&pod).spec).clone();
        spec.hostname = name.into();
        spec.subdomain = sight.value.at_path(&["spec", "serviceName"]).text().into();
        claims::mounted(sight, pod.with_body(Pod { spec: spec.into(), ..Pod::default() }))
    }

    /// Computes the status, given the number of pods just deleted for the update. Models
    /// updateStatus and completeRollingUpdate.
    fn status(&self, sight: &Sight<'_>, replaced: i64) -> Value {
        let now = Timestamp::at(sight.now);
        let [mut replicas, mut ready, mut available, mut current, mut updated] = [0i64; 5];
        for pod in self.pods() {
            let is_running = body(pod).status.phase == "Running";
            replicas += 1;
            ready += i64::from(is_running && body(pod).is_ready());
            available +=
                i64::from(is_running && body(pod).is_available(self.min_ready_seconds, now));
            if !pod.meta().is_deleting() {
                current += i64::from(self.revision(pod) == self.current);
                updated += i64::from(self.revision(pod) == self.update);
            }
        }
        let is_done = self.rolls(sight) && [updated, ready, replicas] == [self.wanted; 3];
        let (current, revision) =
            if is_done { (updated, &self.update) } else { (current - replaced, &self.current) };
        let mut status = sight.value.at("status").clone();
        let counts = [
            ("replicas", replicas, true),
            ("availableReplicas", available, true),
            ("collisionCount", status.at("collisionCount").as_int().unwrap_or(0), true),
            ("currentReplicas", current, false),
            ("observedGeneration", sight.owner.meta().generation, false),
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

//! StatefulSets: pods with names and places of their own, one after another.
//!
//! Models pkg/controller/statefulset/stateful_set_control.go.

use super::revisions::{HASH_LABEL, Revisions};
use super::{Action, Owner, Plan, Sight, body, claims, pod_of};
use crate::controller::Profile;
use crate::ownership::metadata_update;
use orrery_api::types::Pod;
use orrery_api::{Object, Resource, Str, Timestamp, Value};
use orrery_sim::{SharedSort, VecMap};

/// The controller of StatefulSets.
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

/// The labels by which a pod tells its name and its number.
const NAME_LABEL: &str = "statefulset.kubernetes.io/pod-name";
const INDEX_LABEL: &str = "apps.kubernetes.io/pod-index";

/// How many pods are made at once where none waits for another. Models MaxBatchSize.
const BATCH_MAX: usize = 500;

/// What is done to a pod, or to the claim of one, in the words of events.
/// Models StatefulPodControl.recordPodEvent and recordClaimEvent.
fn deed(owner: &Object, object: &Object, made: bool, link: &str) -> String {
    let (what, set, name) = (if made { "Create" } else { "Delete" }, owner.name(), object.name());
    if object.resource() == Resource::PODS {
        return format!("{what} Pod {name} in StatefulSet {set}");
    }
    let number = name.rsplit('-').next().unwrap_or_default();
    format!("{what} Claim {name} {link}Pod {set}-{number} in StatefulSet {set}")
}

/// A set with its pods in their places.
struct Set<'a> {
    current: String,
    update: String,
    /// The first number.
    start: i64,
    /// How many pods there are to be, numbered from the first on.
    wanted: i64,
    /// Those that are there, by place.
    places: VecMap<i64, &'a Object>,
    /// Pods with other numbers, the highest first.
    condemned: Vec<&'a Object>,
    min_ready_seconds: i32,
    /// Whether each pod waits for the one before.
    one_by_one: bool,
}

/// The number at the end of a pod's name, if it is one of the set's.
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

    /// All pods, the lowest number first.
    fn pods(&self) -> impl Iterator<Item = &'a Object> {
        self.places.values().copied().chain(self.condemned.iter().rev().copied())
    }

    fn is_healthy(&self, sight: &Sight<'_>, pod: &Object) -> bool {
        let available = body(pod).is_available(self.min_ready_seconds, Timestamp::at(sight.now));
        available && body(pod).status.phase == "Running" && !pod.meta().is_deleting()
    }

    /// Makes, takes away and replaces pods, in this order; how many it replaces.
    /// Models updateStatefulSet.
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

    /// Makes the pods that are missing, and deletes those that have ended; whether anything else
    /// may be done. Models processReplica.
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
        // What a pod claims is there before it.
        plan.actions.shared_sort_by_key(Action::makes_pod);
        let is_well = |at| self.places.get(&at).is_some_and(|pod| self.is_healthy(sight, pod));
        !self.one_by_one || plan.actions.is_empty() && (0..self.wanted).all(is_well)
    }

    /// Makes the pod of a place, unless a claim of it is only just going.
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

    /// Has a pod be what one of the set is; whether it is well.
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

    /// Deletes pods the set has become too small for; whether anything else may be done. One by
    /// one, a pod that is not well holds up all others but itself, and of several the lowest does.
    /// Models processCondemned.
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

    /// Replaces pods of the old template, the highest first, but not so many at the beginning as
    /// the partition says. Models updateStatefulSet from where it looks at the strategy.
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

    /// The pod of a place. Models newVersionedStatefulSetPod.
    fn pod(&self, sight: &Sight<'_>, revisions: &Revisions, at: i64) -> Object {
        let number = self.start + at;
        let kept = match self.partition(sight) {
            Some(partition) => at < partition,
            // Who replaces pods himself gets the new template at once.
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

    /// The status, after so many pods have been `replaced`.
    /// Models updateStatus and completeRollingUpdate.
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

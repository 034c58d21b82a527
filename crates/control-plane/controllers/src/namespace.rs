//! The namespace controller: empties a terminating namespace, pods first, and then finalizes it.
//!
//! Invariant: the finalizer is removed only after listing every resource has found no objects.
//!
//! Models pkg/controller/namespace and its deletion/namespaced_resources_deleter.go.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload, Propagation, ResponseBody, Selection};
use orrery_api::types::{Condition, Namespace, Pod};
use orrery_api::{Collection, Key, Kind, Object, Resource, Str, Timestamp, Typed};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng, SharedSort, Time, VecMap};

/// Delay before a deleted namespace is processed, so that all caches have observed the deletion.
/// Models namespaceDeletionGracePeriod.
const DELETION_GRACE_PERIOD: Duration = Duration::from_secs(5);
/// Estimated time to delete objects that have finalizers. Models finalizerEstimateSeconds.
const FINALIZER_ESTIMATE_SECS: u64 = 15;
/// The finalizer that keeps a namespace until this controller has emptied it.
const FINALIZER: &str = "kubernetes";

/// The deletion conditions, in order: type, and the reason and message on success.
const CONDITIONS: [(&str, &str, &str); 5] = [
    (
        "NamespaceDeletionDiscoveryFailure",
        "ResourcesDiscovered",
        "All resources successfully discovered",
    ),
    (
        "NamespaceDeletionGroupVersionParsingFailure",
        "ParsedGroupVersions",
        "All legacy kube types successfully parsed",
    ),
    (
        "NamespaceDeletionContentFailure",
        "ContentDeleted",
        "All content successfully deleted, may be waiting on finalization",
    ),
    ("NamespaceContentRemaining", "ContentRemoved", "All content successfully removed"),
    (
        "NamespaceFinalizersRemaining",
        "ContentHasNoFinalizers",
        "All content-preserving finalizers finished",
    ),
];

/// The namespace controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct Namespaces;

/// The requests in flight for a namespace.
#[derive(Clone, Debug)]
pub(crate) enum Progress {
    /// Getting the live namespace.
    Getting,
    /// Setting the phase to Terminating.
    Terminating(DeletionAttempt),
    /// Discovering the resources served in addition to the built-in ones.
    Discovering(DeletionAttempt),
    /// Listing the pods to estimate their graceful termination.
    Estimating(DeletionAttempt),
    /// Deleting all objects of these resources.
    Deleting(DeletionAttempt, Vec<Resource>),
    /// Listing the remaining objects of these resources.
    Counting(DeletionAttempt, Vec<Resource>),
    /// Updating the status conditions.
    UpdatingConditions(DeletionAttempt),
    /// Removing the finalizer.
    Finalizing,
}

/// The state of one attempt to empty a namespace.
#[derive(Clone, Debug)]
pub(crate) struct DeletionAttempt {
    namespace: Typed<Namespace>,
    /// The resources other than pods whose deletion has not been requested yet.
    content: Vec<Resource>,
    /// The longest termination grace period of the pods, read before deleting them.
    grace_secs: u64,
    /// Number of remaining objects per resource.
    left: VecMap<Resource, usize>,
    /// Number of remaining objects per finalizer.
    finalizers: VecMap<Str, usize>,
    /// Estimated time until the remaining objects are gone.
    estimate_secs: u64,
    discovery_error: Option<Str>,
    /// Errors from deleting content.
    errors: Vec<Str>,
}

impl Controller for Namespaces {
    type Key = Key;
    type Progress = Progress;

    // Emptying a namespace takes many requests, so upstream allows twenty times the default QPS.
    // Backoff is capped at one minute. Models nsControllerRateLimiter.
    const PROFILE: Profile = Profile {
        workers: 10,
        rate: (400, 3000),
        delays: (Duration::from_millis(5), Duration::from_secs(60)),
        ..Profile::named("namespace-controller")
    };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::NAMESPACES]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        let terminating = delta.after.as_ref().filter(|namespace| namespace.meta().is_deleting());
        terminating
            .into_iter()
            .for_each(|namespace| queue.add_after(namespace.key(), DELETION_GRACE_PERIOD));
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(Progress, Replies)>,
    ) -> Next<Progress> {
        let Some((progress, replies)) = resume else {
            if ctx.caches.get::<Namespace>(key).is_none() {
                return Next::Done;
            }
            let call =
                Call::Get { resource: Namespace::RESOURCE, key: key.clone(), part: Part::Main };
            return Next::Call(vec![call], Progress::Getting);
        };
        match progress {
            Progress::Getting => match replies.object() {
                Ok(live) => live.and_then(Object::typed).map_or(Next::Done, begin),
                Err(status) if status.is_not_found() => Next::Done,
                Err(status) => Next::refused(status),
            },
            Progress::Terminating(attempt) => match replies.object() {
                Ok(live) => attempt.with_live(live).discover(),
                Err(status) if status.is_not_found() => Next::Done,
                Err(status) => Next::refused(status),
            },
            Progress::Discovering(attempt) => on_discovered(attempt, &replies),
            Progress::Estimating(attempt) => on_estimated(ctx, attempt, &replies),
            Progress::Deleting(attempt, resources) => on_deleted(ctx, attempt, resources, &replies),
            Progress::Counting(attempt, resources) => {
                on_counted(ctx, attempt, &resources, &replies)
            }
            // A failed status update is ignored; only the remaining content matters.
            Progress::UpdatingConditions(attempt) => {
                finalize_or_requeue(attempt.with_live(replies.object().ok().flatten()))
            }
            Progress::Finalizing => match replies.object() {
                Err(status) if !status.is_not_found() => Next::refused(status),
                _ => Next::Done,
            },
        }
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(Resource::NAMESPACES, key.clone())
    }
}

impl DeletionAttempt {
    fn new(namespace: Typed<Namespace>) -> Self {
        Self {
            namespace,
            content: Vec::new(),
            grace_secs: 0,
            left: VecMap::new(),
            finalizers: VecMap::new(),
            estimate_secs: 0,
            discovery_error: None,
            errors: Vec::new(),
        }
    }

    /// Replaces the namespace with the one from a response, if any.
    fn with_live(self, live: Option<&Object>) -> Self {
        let namespace = live.and_then(Object::typed).unwrap_or_else(|| self.namespace.clone());
        Self { namespace, ..self }
    }

    fn discover(self) -> Next<Progress> {
        Next::Call(vec![Call::Discover], Progress::Discovering(self))
    }

    /// Records the remaining objects of one resource. Models
    /// deleteAllContentForGroupVersionResource.
    fn count(&mut self, resource: Resource, left: &Collection) {
        if left.is_empty() {
            return;
        }
        self.left.insert(resource, left.len());
        for finalizer in left.iter().flat_map(|object| object.meta().finalizers.iter()) {
            *self.finalizers.entry(finalizer.clone()).or_default() += 1;
        }
        let has_finalizers = left.iter().any(|object| !object.meta().finalizers.is_empty());
        let estimate = match resource {
            Resource::PODS if self.grace_secs > 0 => self.grace_secs,
            _ if has_finalizers => FINALIZER_ESTIMATE_SECS,
            _ => {
                let namespace = self.namespace.name();
                let info = resource.info();
                let group = info.group;
                let version = info.version;
                let plural = info.plural;
                let text = format!(
                    "unexpected items still remain in namespace: {namespace} for gvr: \
                     {group}/{version}, Resource={plural}"
                );
                self.errors.push(text.into());
                0
            }
        };
        self.estimate_secs = self.estimate_secs.max(estimate);
    }

    /// Returns the reason and message of each failing condition, in the order of [`CONDITIONS`].
    fn failures(&self) -> [Option<(&'static str, String)>; 5] {
        let joined = |mut texts: Vec<String>| {
            texts.shared_sort();
            texts.join(", ")
        };
        let remaining = self.left.iter().map(|(resource, count)| {
            let info = resource.info();
            format!("{}.{} has {count} resource instances", info.plural, info.group)
        });
        let finalizers = self.finalizers.iter();
        let finalizers = finalizers.map(|(name, n)| format!("{name} in {n} resource instances"));
        [
            self.discovery_error.as_ref().map(|error| ("DiscoveryFailed", error.to_string())),
            None,
            (!self.errors.is_empty()).then(|| {
                let errors = joined(self.errors.iter().map(Str::to_string).collect());
                let count = self.errors.len();
                let text =
                    format!("Failed to delete all resource types, {count} remaining: {errors}");
                ("ContentDeletionFailed", text)
            }),
            (!self.left.is_empty()).then(|| {
                let text = joined(remaining.collect());
                ("SomeResourcesRemain", format!("Some resources are remaining: {text}"))
            }),
            (!self.finalizers.is_empty()).then(|| {
                let text = joined(finalizers.collect());
                let text =
                    format!("Some content in the namespace has finalizers remaining: {text}");
                ("SomeFinalizersRemain", text)
            }),
        ]
    }

    /// Returns the namespace's conditions, updated for this attempt. Models updateConditions.
    fn conditions(&self, now: Time) -> Vec<Condition> {
        let mut conditions = self.namespace.status.conditions.to_vec();
        for ((kind, ok_reason, text), failure) in CONDITIONS.into_iter().zip(self.failures()) {
            let (status, reason, message) = match failure {
                Some((reason, text)) => ("True", reason, Str::from(text)),
                None => ("False", ok_reason, Str::new_static(text)),
            };
            let status = Str::new_static(status);
            let reason = Str::new_static(reason);
            let last_transition_time = Some(Timestamp::at(now));
            let desired = Condition { status, reason, message, ..Condition::default() };
            match conditions.iter_mut().find(|condition| condition.kind == kind) {
                Some(existing) => {
                    let same = existing.status == desired.status;
                    let since =
                        if same { existing.last_transition_time } else { last_transition_time };
                    let kind = existing.kind.clone();
                    *existing = Condition { kind, last_transition_time: since, ..desired };
                }
                None => {
                    let kind = Str::new_static(kind);
                    conditions.push(Condition { kind, last_transition_time, ..desired });
                }
            }
        }
        conditions
    }
}

fn begin(namespace: Typed<Namespace>) -> Next<Progress> {
    if !namespace.meta().is_deleting() {
        return Next::Done;
    }
    if namespace.status.phase != "Terminating" {
        let marked =
            with_status(&namespace, |status| status.phase = Str::new_static("Terminating"));
        let call = write(marked, Part::Status);
        return Next::Call(vec![call], Progress::Terminating(DeletionAttempt::new(namespace)));
    }
    if namespace.spec.finalizers.is_empty() {
        return Next::Done;
    }
    DeletionAttempt::new(namespace).discover()
}

/// Records the discovered resources and starts with the pods, which are deleted first so that their
/// dependencies outlive them. Models OrderedNamespaceDeletion.
fn on_discovered(mut attempt: DeletionAttempt, replies: &Replies) -> Next<Progress> {
    attempt.content = content().collect();
    match replies.iter().next() {
        Some(Ok(ResponseBody::Served(served, stale))) => {
            attempt.discovery_error = (!stale.is_empty()).then(|| partial_discovery_error(stale));
            // All versions of a custom resource serve the same objects, so one version is enough.
            for resource in served.iter().map(|served| served.resource) {
                let is_same_resource =
                    |existing: &Resource| existing.qualified() == resource.qualified();
                let info = resource.info();
                let is_deletable = info.namespaced && info.verbs.contains(&"deletecollection");
                if is_deletable && !attempt.content.iter().any(is_same_resource) {
                    attempt.content.push(resource);
                }
            }
        }
        Some(Err(status)) => attempt.discovery_error = Some(status.message.clone()),
        _ => {}
    }
    let pods = Call::List(all_in(&attempt.namespace, Resource::PODS));
    Next::Call(vec![pods], Progress::Estimating(attempt))
}

/// Returns the error for unavailable aggregated APIs, which may hold objects in the namespace.
/// Models ProcessDiscoverResourcesErr and client-go's ErrGroupDiscoveryFailed.
fn partial_discovery_error(stale: &[Str]) -> Str {
    let describe = |api: &Str| format!("{api}: stale GroupVersion discovery: {api}");
    let mut all: Vec<String> = stale.iter().map(describe).collect();
    all.shared_sort();
    let count = all.len();
    let all = all.join(", ");
    format!(
        "Discovery failed for some groups, {count} failing: unable to retrieve the complete list \
         of server APIs: {all}"
    )
    .into()
}

/// Estimates the pods' termination time, then deletes them. Models estimateGracefulTermination.
fn on_estimated(
    ctx: &Ctx<'_, Key>,
    mut attempt: DeletionAttempt,
    replies: &Replies,
) -> Next<Progress> {
    let since = attempt.namespace.meta().deletion_timestamp.unwrap_or_default().time();
    if let Some(Ok(ResponseBody::List(_, pods, _))) = replies.iter().next() {
        let grace = pods.iter().filter_map(grace_secs).max().unwrap_or_default();
        let has_elapsed = ctx.now.since(since) >= Duration::from_secs(grace);
        attempt.grace_secs = if has_elapsed { 0 } else { grace };
    }
    delete_all(attempt, vec![Resource::PODS])
}

fn delete_all(attempt: DeletionAttempt, resources: Vec<Resource>) -> Next<Progress> {
    let propagation = Some(Propagation::Background);
    let options = DeleteOptions { propagation, ..DeleteOptions::default() };
    let delete = |resource: &Resource| Call::DeleteCollection {
        selection: all_in(&attempt.namespace, *resource),
        options: options.clone(),
    };
    Next::Call(resources.iter().map(delete).collect(), Progress::Deleting(attempt, resources))
}

/// Records deletion errors and lists the remaining objects of the resources that had none.
fn on_deleted(
    ctx: &Ctx<'_, Key>,
    mut attempt: DeletionAttempt,
    mut resources: Vec<Resource>,
    replies: &Replies,
) -> Next<Progress> {
    let mut replies = replies.iter();
    resources.retain(|_| match replies.next() {
        Some(Err(status)) if status.code != 404 && status.code != 405 => {
            attempt.errors.push(status.message.clone());
            false
        }
        _ => true,
    });
    if resources.is_empty() {
        return advance(ctx, attempt);
    }
    let list = |resource: &Resource| Call::List(all_in(&attempt.namespace, *resource));
    Next::Call(resources.iter().map(list).collect(), Progress::Counting(attempt, resources))
}

fn on_counted(
    ctx: &Ctx<'_, Key>,
    mut attempt: DeletionAttempt,
    resources: &[Resource],
    replies: &Replies,
) -> Next<Progress> {
    for (resource, reply) in resources.iter().zip(replies.iter()) {
        match reply {
            Ok(ResponseBody::List(_, left, _)) => attempt.count(*resource, left),
            Err(status) if status.code != 404 && status.code != 405 => {
                attempt.errors.push(status.message.clone());
            }
            _ => {}
        }
    }
    advance(ctx, attempt)
}

/// Deletes the other content once no pods remain; otherwise, or after that, updates the conditions.
fn advance(ctx: &Ctx<'_, Key>, mut attempt: DeletionAttempt) -> Next<Progress> {
    let content = std::mem::take(&mut attempt.content);
    if !content.is_empty() {
        if attempt.left.is_empty() {
            return delete_all(attempt, content);
        }
        // Remaining content is reported only after every resource has been checked.
        (attempt.left, attempt.finalizers) = (VecMap::new(), VecMap::new());
    }
    let conditions = attempt.conditions(ctx.now);
    if *conditions == *attempt.namespace.status.conditions {
        return finalize_or_requeue(attempt);
    }
    let updated = with_status(&attempt.namespace, |status| status.conditions = conditions.into());
    Next::Call(vec![write(updated, Part::Status)], Progress::UpdatingConditions(attempt))
}

/// Finalizes the namespace if it is empty; otherwise fails, or requeues after half the estimate.
fn finalize_or_requeue(attempt: DeletionAttempt) -> Next<Progress> {
    if let Some(error) = attempt.discovery_error.into_iter().chain(attempt.errors).next() {
        return Next::Failed(error);
    }
    if attempt.estimate_secs > 0 {
        return Next::Requeue(Duration::from_secs(attempt.estimate_secs / 2 + 1));
    }
    let namespace = attempt.namespace.with(|namespace| {
        let mut spec = (*namespace.spec).clone();
        let others = spec.finalizers.iter().filter(|finalizer| *finalizer != FINALIZER).cloned();
        spec.finalizers = others.collect();
        namespace.spec = spec.into();
    });
    Next::Call(vec![write(namespace, Part::Finalize)], Progress::Finalizing)
}

/// Returns the built-in namespaced resources, except pods, that support list and delete.
fn content() -> impl Iterator<Item = Resource> {
    let deletable = |resource: &Resource| {
        let info = resource.info();
        let can = |verb| info.verbs.contains(&verb);
        info.namespaced && can("delete") && can("list") && *resource != Resource::PODS
    };
    Resource::all().filter(deletable)
}

fn all_in(namespace: &Typed<Namespace>, resource: Resource) -> Selection {
    Selection { namespace: namespace.name().into(), ..Selection::all(resource) }
}

/// Returns a non-terminal pod's termination grace period. Models
/// estimateGracefulTerminationForPods.
fn grace_secs(object: &Object) -> Option<u64> {
    let pod = object.get::<Pod>().filter(|pod| !pod.is_terminal())?;
    pod.spec.termination_grace_period_seconds.map(|grace| grace.max(0) as u64)
}

fn with_status(
    namespace: &Typed<Namespace>,
    change: impl FnOnce(&mut orrery_api::types::NamespaceStatus),
) -> Typed<Namespace> {
    namespace.with(|namespace| {
        let mut status = (*namespace.status).clone();
        change(&mut status);
        namespace.status = status.into();
    })
}

fn write(namespace: Typed<Namespace>, part: Part) -> Call {
    let resource = Namespace::RESOURCE;
    let key = namespace.key();
    Call::Update { resource, key, part, body: Payload::Object(namespace.into()) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;
    use orrery_api::types::{
        ConfigMap, NamespaceSpec, NamespaceStatus, ObjectMeta, PodSettings, PodSpec,
    };

    fn namespace() -> Object {
        let spec = NamespaceSpec { finalizers: [FINALIZER.into()].into(), ..Default::default() };
        let status = NamespaceStatus { phase: "Active".into(), ..NamespaceStatus::default() };
        let meta = ObjectMeta { name: "default".into(), ..ObjectMeta::default() };
        Object::new(meta, Namespace { spec: spec.into(), status: status.into() })
    }

    fn config_map(name: &str, finalizers: &[&str]) -> Object {
        let meta = ObjectMeta {
            name: name.into(),
            namespace: "default".into(),
            finalizers: finalizers.iter().map(|name| Str::from(*name)).collect(),
            ..ObjectMeta::default()
        };
        Object::new(meta, ConfigMap::default())
    }

    #[test]
    fn reports_remaining_content_and_is_deleted_once_empty() {
        let mut world = World::new();
        world.run(4000);
        world.create(namespace());
        world.run(1000);
        world.create(config_map("plain", &[]));
        world.create(config_map("held", &["example.com/hold"]));
        world.delete::<Namespace>("default", &DeleteOptions::default());
        world.run(4000);
        assert!(world.get::<ConfigMap>("plain").is_some());
        world.run(3000);
        assert!(world.get::<ConfigMap>("plain").is_none());
        let namespace = world.get::<Namespace>("default").unwrap();
        assert_eq!(namespace.status.phase, "Terminating");
        let conditions: Vec<(&str, &str)> =
            namespace.status.conditions.iter().map(|c| (&*c.status, &*c.message)).collect();
        let finalizers = "Some content in the namespace has finalizers remaining: \
                          example.com/hold in 1 resource instances";
        assert_eq!(
            conditions[3],
            ("True", "Some resources are remaining: configmaps. has 1 resource instances",)
        );
        assert_eq!(conditions[4], ("True", finalizers));
        let held = world.get::<ConfigMap>("held").unwrap();
        world.replace(held.with_meta(|meta| meta.finalizers = [].into()).into());
        world.run(14_000);
        assert!(world.get::<Namespace>("default").is_none());
    }

    #[test]
    fn waits_for_its_pods() {
        let mut world = World::new();
        world.run(4000);
        world.add_node("node-1");
        world.create(namespace());
        let pod = |name: &str, grace: i64| {
            let termination_grace_period_seconds = Some(grace);
            let rest = PodSettings { termination_grace_period_seconds, ..PodSettings::default() };
            let spec = PodSpec { rest: rest.into(), ..PodSpec::default() };
            let meta = config_map(name, &[]).meta().clone();
            Object::new(meta, Pod { spec: spec.into(), ..Pod::default() })
        };
        world.create(pod("a", 30));
        world.create(config_map("plain", &[]));
        world.run(2000);
        world.unresponsive_nodes.insert("node-1".into());
        world.delete::<Namespace>("default", &DeleteOptions::default());
        world.run(7000);
        // Nothing else is deleted before the pod is, and no condition reports the wait.
        assert!(world.get::<Pod>("a").unwrap().meta().is_deleting());
        assert!(world.get::<ConfigMap>("plain").is_some());
        let conditions = world.get::<Namespace>("default").unwrap().status.conditions.clone();
        assert!(conditions.iter().all(|condition| condition.status == "False"));
        let now = DeleteOptions { grace_period_seconds: Some(0), ..DeleteOptions::default() };
        world.delete::<Pod>("a", &now);
        // The earlier status update requeued the namespace.
        world.run(5000);
        assert!(world.get::<ConfigMap>("plain").is_none());
        assert!(world.get::<Namespace>("default").is_none());
    }

    #[test]
    fn deletion_errors_are_reported_and_retried() {
        let mut world = World::new();
        world.run(4000);
        world.create(namespace());
        world.create(config_map("plain", &[]));
        let injected = (
            "deletecollection",
            Resource::CONFIGMAPS,
            orrery_api::Status::bad_request("not today"),
        );
        world.injected_errors.push(injected);
        world.delete::<Namespace>("default", &DeleteOptions::default());
        world.run(7000);
        let content_failure = |world: &World| {
            let conditions = &world.get::<Namespace>("default").unwrap().status.conditions;
            let content_failure =
                conditions.iter().find(|c| c.kind == "NamespaceDeletionContentFailure");
            content_failure.map(|c| (c.message.clone(), c.last_transition_time)).unwrap()
        };
        let (message, since) = content_failure(&world);
        assert_eq!(message, "Failed to delete all resource types, 1 remaining: not today");
        world.injected_errors[0].2 = orrery_api::Status::bad_request("nor now");
        world.run(60_000);
        let (message, still_since) = content_failure(&world);
        assert!(message.ends_with("nor now") && still_since == since);
        world.injected_errors.clear();
        world.run(60_000);
        assert!(world.get::<Namespace>("default").is_none());
    }
}

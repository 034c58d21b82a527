//! The disruption controller: computes how many evictions each PodDisruptionBudget allows.
//!
//! Models pkg/controller/disruption/disruption.go. Invariant: `disruptionsAllowed` never exceeds
//! the number of healthy pods above `desiredHealthy`.

use crate::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use crate::record::Subject;
use crate::taint_eviction::{disruption_target, status_patch};
use crate::{Caches, Config};
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::types::{Deployment, OwnerReference, Pod, ReplicaSet, ReplicationController, Uid};
use orrery_api::{Codec, Fields, IntOrString, Key, Object, Resource, Timestamp, Value, budget};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng, Time};

/// The disruption controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct Disruption;

/// A work queue key.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum DisruptionKey {
    /// A PodDisruptionBudget.
    Budget(Key),
    /// A pod that matches several budgets.
    MultipleBudgets(Key),
    /// A pod whose `DisruptionTarget` condition may be stale.
    StaleCondition(Key),
}

const BUDGETS: Resource = Resource::PODDISRUPTIONBUDGETS;
/// The built-in resources that own pods directly and have a scale.
const SCALED: [Resource; 3] =
    [Resource::REPLICASETS, Resource::REPLICATIONCONTROLLERS, Resource::STATEFULSETS];
/// Time after an approved eviction, or after `DisruptionTarget` was set, at which a pod that still
/// exists is assumed to stay. Models DeletionTimeout and stalePodDisruptionTimeout.
const DELETION_TIMEOUT: Duration = Duration::from_secs(120);

impl Controller for Disruption {
    type Key = DisruptionKey;
    /// A status write is in flight; holds the requeue delay to apply afterwards.
    type Progress = Option<Duration>;

    const PROFILE: Profile = Profile {
        workers: 1,
        source: "controllermanager",
        ..Profile::named("disruption-controller")
    };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![
            Resource::PODS,
            BUDGETS,
            Resource::DEPLOYMENTS,
            Resource::REPLICASETS,
            Resource::REPLICATIONCONTROLLERS,
            Resource::STATEFULSETS,
        ]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, DisruptionKey>) {
        let object = delta.object();
        match object.resource() {
            BUDGETS => queue.add(DisruptionKey::Budget(object.key())),
            Resource::PODS => {
                let budgets = budgets_of(caches, object);
                if delta.after.is_some() && budgets.len() > 1 {
                    queue.add(DisruptionKey::MultipleBudgets(object.key()));
                }
                budgets.into_iter().for_each(|budget| queue.add(DisruptionKey::Budget(budget)));
                if let Some(at) = delta.after.as_ref().and_then(stale_at) {
                    queue.add_at(DisruptionKey::StaleCondition(object.key()), at);
                }
            }
            // Workloads are watched only so that their scale can be read during a sync.
            _ => {}
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, DisruptionKey>,
        item: &DisruptionKey,
        resume: Option<(Option<Duration>, Replies)>,
    ) -> Next<Option<Duration>> {
        if let Some((requeue_after, replies)) = resume {
            return match replies.object() {
                Ok(_) => requeue_after.map_or(Next::Done, Next::Requeue),
                Err(status) => Next::refused(status),
            };
        }
        match item {
            DisruptionKey::Budget(key) => match ctx.caches.of(BUDGETS).get(key).cloned() {
                Some(budget) => sync(ctx, &budget),
                None => Next::Done,
            },
            DisruptionKey::MultipleBudgets(key) => {
                let Some(pod) = ctx.caches.of(Resource::PODS).get(key) else { return Next::Done };
                if let [chosen, _, ..] = budgets_of(ctx.caches, pod).as_slice() {
                    let namespace = key.namespace();
                    let name = key.name();
                    let chosen = chosen.name();
                    let message = format!(
                        "Pod \"{namespace}\"/\"{name}\" matches multiple PodDisruptionBudgets.  \
                         Chose \"{chosen}\" arbitrarily."
                    );
                    ctx.warning(pod, "MultiplePodDisruptionBudgets", message);
                }
                Next::Done
            }
            DisruptionKey::StaleCondition(key) => match ctx.caches.of(Resource::PODS).get(key) {
                Some(pod) => sync_stale_condition(pod, ctx.now),
                None => Next::Done,
            },
        }
    }

    fn subject(&self, item: &DisruptionKey) -> Subject {
        match item {
            DisruptionKey::Budget(key) => Subject(BUDGETS, key.clone()),
            DisruptionKey::MultipleBudgets(key) | DisruptionKey::StaleCondition(key) => {
                Subject(Resource::PODS, key.clone())
            }
        }
    }
}

/// Returns the budgets that select a pod. Models getPdbForPod, which picks one at random, so that
/// each is eventually synced.
fn budgets_of(caches: &Caches, pod: &Object) -> Vec<Key> {
    let budgets = caches.of(BUDGETS).objects().in_namespace(pod.namespace());
    let selects_pod =
        |other: &&Object| budget::selector(&other.to_value()).matches(&pod.meta().labels);
    budgets.filter(selects_pod).map(Object::key).collect()
}

/// Returns when a pod's `DisruptionTarget` condition becomes stale. A condition set by the kubelet
/// never does, as that termination may take longer. Models
/// nonTerminatingPodHasStaleDisruptionCondition.
fn stale_at(object: &Object) -> Option<Time> {
    let pod =
        object.get::<Pod>().filter(|pod| !object.meta().is_deleting() && !pod.is_terminal())?;
    let target = pod.condition("DisruptionTarget")?;
    let is_stale = target.status == "True" && target.reason != "TerminationByKubelet";
    is_stale.then(|| target.last_transition_time.unwrap_or_default().time() + DELETION_TIMEOUT)
}

/// Sets a stale `DisruptionTarget` condition to False. Models syncStalePodDisruption.
fn sync_stale_condition(pod: &Object, now: Time) -> Next<Option<Duration>> {
    match stale_at(pod) {
        Some(at) if at > now => Next::Requeue(at.since(now)),
        Some(_) => match disruption_target(pod, ("False", "", ""), now) {
            Some(pod) => Next::Call(vec![status_patch(&pod)], None),
            None => Next::Done,
        },
        None => Next::Done,
    }
}

fn sync(ctx: &mut Ctx<'_, DisruptionKey>, budget: &Object) -> Next<Option<Duration>> {
    let mut value = budget.to_value();
    let (status, requeue_after) = status(ctx, budget, &value);
    if *value.at("status") == status {
        return requeue_after.map_or(Next::Done, Next::Requeue);
    }
    *value.entry("status") = status;
    let body = Payload::Object(Object::load(BUDGETS, &value).at_revision(budget.revision));
    let call = Call::Update { resource: BUDGETS, key: budget.key(), part: Part::Status, body };
    Next::Call(vec![call], requeue_after)
}

/// Returns the pods with an approved eviction that are not yet being deleted (they do not count as
/// healthy), and the earliest deletion deadline among them. Models buildDisruptedPodMap.
fn disrupted_pods(
    ctx: &mut Ctx<'_, DisruptionKey>,
    budget: (&Object, &Value),
    pods: &[&Object],
) -> (Fields, Option<Time>) {
    let (budget, value) = budget;
    let recorded = value.at_path(&["status", "disruptedPods"]);
    let mut disrupted_pods = Fields::default();
    let mut recheck_at = None;
    for pod in pods.iter().filter(|pod| !pod.meta().is_deleting()) {
        let Some(since) = recorded.as_map().and_then(|recorded| recorded.get(pod.name())) else {
            continue;
        };
        let deadline = Timestamp::load(since).time() + DELETION_TIMEOUT;
        if deadline < ctx.now {
            let namespace = budget.namespace();
            let message = format!(
                "Pod was expected by PDB {namespace}/{namespace} to be deleted but it wasn't"
            );
            ctx.warning(pod, "NotDeleted", message);
            continue;
        }
        recheck_at = recheck_at.into_iter().chain([deadline]).min();
        disrupted_pods.insert(pod.name(), since.clone());
    }
    (disrupted_pods, recheck_at)
}

/// Computes a budget's status and requeue delay. Models trySync, updatePdbStatus and failSafe.
fn status(
    ctx: &mut Ctx<'_, DisruptionKey>,
    budget: &Object,
    value: &Value,
) -> (Value, Option<Duration>) {
    let selector = budget::selector(value);
    let caches = ctx.caches;
    let pods = caches.of(Resource::PODS).objects().in_namespace(budget.namespace());
    let pods: Vec<&Object> = pods.filter(|pod| selector.matches(&pod.meta().labels)).collect();
    if pods.is_empty() {
        ctx.normal(budget, "NoPods", "No matching pods found");
    }
    let mut status = value.at("status").clone();
    let pod_counts = match pod_counts(caches, value.at("spec"), &pods) {
        Ok(pod_counts) => pod_counts,
        Err(error) => {
            let text = format!("Failed to calculate the number of expected pods: {error}");
            ctx.warning(budget, "CalculateExpectedPodCountFailed", text);
            *status.entry("disruptionsAllowed") = 0.into();
            budget::set_condition(&mut status, ("False", "SyncFailed", &error), ctx.now);
            return (status, None);
        }
    };
    if pod_counts.unmanaged {
        ctx.warning(budget, "UnmanagedPods", unmanaged(value.at_path(&["spec", "selector"])));
    }
    let (disrupted_pods, recheck_at) = disrupted_pods(ctx, (budget, value), &pods);
    let is_healthy = |pod: &&&Object| {
        let is_ready = pod.get::<Pod>().is_some_and(Pod::is_ready);
        is_ready && !pod.meta().is_deleting() && !disrupted_pods.contains_key(pod.name())
    };
    let healthy = pods.iter().filter(is_healthy).count() as i64;
    let PodCounts { expected, desired_healthy: desired, .. } = pod_counts;
    let allowed = if expected > 0 { (healthy - desired).max(0) } else { 0 };
    let counts = [
        ("currentHealthy", healthy),
        ("desiredHealthy", desired),
        ("disruptionsAllowed", allowed),
        ("expectedPods", expected),
        ("observedGeneration", budget.meta().generation),
    ];
    for (field, count) in counts {
        *status.entry(field) = count.into();
    }
    match disrupted_pods.is_empty() {
        true => _ = status.make_map().remove("disruptedPods"),
        false => *status.entry("disruptedPods") = disrupted_pods.into(),
    }
    budget::update_disruption_allowed_condition(&mut status, ctx.now);
    // The extra 5 ms puts the recheck just after the deadline.
    (status, recheck_at.map(|at| at.since(ctx.now) + Duration::from_millis(5)))
}

/// Returns the warning for pods without a controller, whose expected count is unknown.
fn unmanaged(selector: &Value) -> String {
    let selector = go_selector(selector);
    format!(
        "Pods selected by this PodDisruptionBudget (selector: {selector}) were found to be \
         unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may \
         result in undefined behavior. To account for these pods please set \".spec.minAvailable\" \
         field of the PDB to an integer value."
    )
}

/// Formats a selector as Go prints a `*LabelSelector`. Models LabelSelector.String.
pub(super) fn go_selector(selector: &Value) -> String {
    if selector.is_null() {
        return "nil".into();
    }
    let labels = selector.at("matchLabels").as_map().into_iter().flat_map(Fields::iter);
    let labels: String = labels.map(|(key, value)| format!("{key}: {},", value.text())).collect();
    let format_requirement = |rule: &Value| {
        let values: Vec<&str> = rule.at("values").items().iter().map(Value::text).collect();
        let key = rule.at("key").text();
        let operator = rule.at("operator").text();
        let values = values.join(" ");
        format!("LabelSelectorRequirement{{Key:{key},Operator:{operator},Values:[{values}],}},")
    };
    let rules: String =
        selector.at("matchExpressions").items().iter().map(format_requirement).collect();
    format!(
        "&LabelSelector{{MatchLabels:map[string]string{{{labels}}},\
         MatchExpressions:[]LabelSelectorRequirement{{{rules}}},}}"
    )
}

/// The pod counts that a budget expects.
#[derive(Default)]
struct PodCounts {
    expected: i64,
    /// Minimum number of healthy pods.
    desired_healthy: i64,
    /// True if some pods have no controller.
    unmanaged: bool,
}

/// Computes the expected and desired healthy pod counts. Models getExpectedPodCount.
fn pod_counts(caches: &Caches, spec: &Value, pods: &[&Object]) -> Result<PodCounts, String> {
    let scaled = |value: &Value, of: i64| {
        let amount = IntOrString::load(value).scaled(of as i32, true);
        i64::from(amount.unwrap_or(0))
    };
    let min = spec.at("minAvailable");
    let max = spec.at("maxUnavailable");
    if let Some(desired_healthy) = min.as_int() {
        return Ok(PodCounts { expected: pods.len() as i64, desired_healthy, unmanaged: false });
    }
    if min.is_null() && max.is_null() {
        return Ok(PodCounts::default());
    }
    let (expected, unmanaged) = expected_scale(caches, pods)?;
    let desired_healthy = match max {
        Value::Null => scaled(min, expected),
        max => (expected - scaled(max, expected)).max(0),
    };
    Ok(PodCounts { expected, desired_healthy, unmanaged })
}

/// Returns the summed scale of the pods' workloads, and whether any pod is unmanaged. Models
/// getExpectedScale.
fn expected_scale(caches: &Caches, pods: &[&Object]) -> Result<(i64, bool), String> {
    let mut owners: Vec<(Uid, i64)> = Vec::new();
    let mut unmanaged: bool = false;
    for pod in pods {
        let Some(owner) = pod.meta().controller() else {
            unmanaged = true;
            continue;
        };
        let find = |resource| caches.owner(resource, pod.namespace(), owner).cloned();
        let Some(mut found) = SCALED.into_iter().find_map(find) else {
            if !owners.iter().any(|(uid, _)| *uid == owner.uid) {
                owners.push((owner.uid, subresource_scale(caches, pod, owner)?));
            }
            continue;
        };
        if let Some(parent) = found.meta().controller()
            && let Some(deployment) = caches.owner(Resource::DEPLOYMENTS, pod.namespace(), parent)
        {
            found = deployment.clone();
        }
        if !owners.iter().any(|(uid, _)| *uid == found.uid()) {
            owners.push((found.uid(), desired_scale(&found)));
        }
    }
    Ok((owners.iter().map(|(_, desired_scale)| desired_scale).sum(), unmanaged))
}

/// Returns the replicas that the `scale` subresource of a pod's owner shows, which may be a custom
/// resource. Models getScaleController.
fn subresource_scale(caches: &Caches, pod: &Object, owner: &OwnerReference) -> Result<i64, String> {
    let kind = &owner.kind;
    let version = &owner.api_version;
    let Some(resource) = caches.resource_of(version, kind) else {
        return Err(format!("no matches for kind \"{kind}\" in version \"{version}\""));
    };
    let Some(path) = replicas_path(caches, resource) else {
        return Err(format!("{} does not implement the scale subresource", resource.qualified()));
    };
    let Some(found) = caches.owner(resource, pod.namespace(), owner) else {
        return Err(format!("found no controllers for pod \"{}\"", pod.name()));
    };
    let steps: Vec<&str> = path.split('.').skip(1).collect();
    Ok(found.to_value().at_path(&steps).as_int().unwrap_or(0))
}

/// Returns the field that backs a resource's `scale` subresource, if it has one.
fn replicas_path(caches: &Caches, resource: Resource) -> Option<String> {
    if resource == Resource::DEPLOYMENTS || SCALED.contains(&resource) {
        return Some(".spec.replicas".to_owned());
    }
    let definitions = caches.find(Resource::CUSTOMRESOURCEDEFINITIONS)?;
    let definition = definitions.get(&Key::new("", &resource.qualified()))?.to_value();
    let versions = definition.at_path(&["spec", "versions"]).items();
    let stored = versions.iter().find(|version| version.at("storage").as_bool() == Some(true))?;
    stored.at_path(&["subresources", "scale", "specReplicasPath"]).as_str().map(str::to_owned)
}

/// Returns a workload's `spec.replicas` (default 1).
pub(super) fn desired_scale(workload: &Object) -> i64 {
    let typed = workload
        .get::<Deployment>()
        .map(|deployment| deployment.spec.replicas)
        .or_else(|| workload.get::<ReplicaSet>().map(|set| set.spec.replicas))
        .or_else(|| workload.get::<ReplicationController>().map(|set| set.spec.replicas));
    let desired_scale = match typed {
        Some(replicas) => replicas.map(i64::from),
        None => workload.to_value().at_path(&["spec", "replicas"]).as_int(),
    };
    desired_scale.unwrap_or(1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;
    use orrery_api::{Str, Typed};
    use orrery_testkit::document;

    fn load(resource: Resource, text: &str) -> Object {
        Object::load(resource, &document(text))
    }

    /// Returns a world with a ready pod `a` and, for each name, a budget that selects it.
    fn world(budgets: &[&str]) -> World {
        let mut world = World::new();
        world.pods_run = false;
        world.run(3000);
        let pod = "{metadata: {name: a, namespace: default, labels: {app: web}}, \
                   status: {phase: Running, conditions: [{type: Ready, status: 'True'}]}}";
        world.create(load(Resource::PODS, pod));
        for name in budgets {
            let budget = format!(
                "{{metadata: {{name: {name}, namespace: default}}, \
                 spec: {{minAvailable: 0, selector: {{matchLabels: {{app: web}}}}}}}}"
            );
            world.create(load(BUDGETS, &budget));
        }
        world.run(1000);
        world
    }

    fn status(world: &World, field: &str) -> Value {
        let budget = world.stored(BUDGETS, &Key::new("default", "b")).unwrap();
        budget.to_value().at_path(&["status", field]).clone()
    }

    #[test]
    fn undeleted_pod_counts_as_healthy_after_the_timeout() {
        let mut world = world(&["b"]);
        assert_eq!(status(&world, "disruptionsAllowed"), 1.into());
        let budget = world.stored(BUDGETS, &Key::new("default", "b")).unwrap();
        let mut value = budget.to_value();
        let now = Timestamp::at(world.now).to_string();
        *value.entry_path(&["status", "disruptedPods", "a"]) = now.into();
        world.replace(Object::load(BUDGETS, &value));
        world.run(118_000);
        assert_eq!(status(&world, "disruptionsAllowed"), 0.into());
        world.run(3000);
        assert_eq!(status(&world, "disruptionsAllowed"), 1.into());
        assert!(status(&world, "disruptedPods").is_null());
        let message = "Pod was expected by PDB default/default to be deleted but it wasn't";
        assert_eq!(world.events("NotDeleted"), [Str::from(message)]);
    }

    #[test]
    fn stale_disruption_condition_is_reset() {
        let mut world = world(&[]);
        let pod: Typed<Pod> = world.get("a").unwrap();
        let condition_fields = ("True", "PreemptionByScheduler", "");
        let marked = disruption_target(pod.object(), condition_fields, world.now).unwrap();
        world.replace(marked.into());
        let target = |world: &World| {
            let pod: Typed<Pod> = world.get("a").unwrap();
            pod.condition("DisruptionTarget").map(|condition| condition.status.clone())
        };
        world.run(118_000);
        assert_eq!(target(&world), Some("True".into()));
        world.run(4000);
        assert_eq!(target(&world), Some("False".into()));
    }

    #[test]
    fn pod_matching_two_budgets_gets_a_warning() {
        let message = "Pod \"default\"/\"a\" matches multiple PodDisruptionBudgets.  Chose \"b\" \
                    arbitrarily.";
        let mut world = world(&["b", "c"]);
        assert!(world.events("MultiplePodDisruptionBudgets").is_empty());
        world.change::<Pod>("a", |pod| {
            let mut status = (*pod.status).clone();
            status.phase = "Pending".into();
            pod.status = status.into();
        });
        world.run(1000);
        assert_eq!(world.events("MultiplePodDisruptionBudgets"), [Str::from(message)]);
    }
}

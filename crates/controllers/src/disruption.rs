//! PodDisruptionBudgets: how many of their pods may be taken away just now.
//!
//! Models pkg/controller/disruption/disruption.go. Invariant: what is allowed never exceeds the
//! healthy pods beyond those that have to be there.

use crate::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use crate::record::Subject;
use crate::taint_eviction::{disruption_target, status_patch};
use crate::{Caches, Config};
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::types::{Deployment, Pod, ReplicaSet, ReplicationController, Uid};
use orrery_api::{Codec, Fields, IntOrString, Key, Object, Resource, Timestamp, Value, budget};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng, Time};

/// The controller; it remembers nothing.
#[derive(Clone, Debug)]
pub struct Disruption;

/// What is worked on.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Item {
    /// A budget.
    Budget(Key),
    /// A pod that several budgets are about.
    Contested(Key),
    /// A pod that was said to be disrupted and may have been spared.
    Spared(Key),
}

const BUDGETS: Resource = Resource::PODDISRUPTIONBUDGETS;
/// A pod that is still there this long after its eviction was allowed, or after it was said to be
/// disrupted, stays. Models DeletionTimeout and stalePodDisruptionTimeout.
const PATIENCE: Duration = Duration::from_secs(120);

impl Controller for Disruption {
    type Key = Item;
    /// A status is being written; then the budget comes again after this while.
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

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Item>) {
        let object = delta.object();
        match object.resource() {
            BUDGETS => queue.add(Item::Budget(object.key())),
            Resource::PODS => {
                let budgets = budgets_of(caches, object);
                if delta.after.is_some() && budgets.len() > 1 {
                    queue.add(Item::Contested(object.key()));
                }
                budgets.into_iter().for_each(|budget| queue.add(Item::Budget(budget)));
                if let Some(at) = delta.after.as_ref().and_then(spared_at) {
                    queue.add_at(Item::Spared(object.key()), at);
                }
            }
            // The sizes of workloads are read when it is about their pods.
            _ => {}
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Item>,
        item: &Item,
        resume: Option<(Option<Duration>, Replies)>,
    ) -> Next<Option<Duration>> {
        if let Some((again, replies)) = resume {
            return match replies.object() {
                Ok(_) => again.map_or(Next::Done, Next::Requeue),
                Err(status) => Next::refused(status),
            };
        }
        match item {
            Item::Budget(key) => match ctx.caches.of(BUDGETS).get(key).cloned() {
                Some(budget) => sync(ctx, &budget),
                None => Next::Done,
            },
            Item::Contested(key) => {
                let Some(pod) = ctx.caches.of(Resource::PODS).get(key) else { return Next::Done };
                if let [chosen, _, ..] = budgets_of(ctx.caches, pod).as_slice() {
                    let (namespace, name, chosen) = (key.namespace(), key.name(), chosen.name());
                    let message = format!(
                        "Pod \"{namespace}\"/\"{name}\" matches multiple PodDisruptionBudgets.  \
                         Chose \"{chosen}\" arbitrarily."
                    );
                    ctx.warning(pod, "MultiplePodDisruptionBudgets", message);
                }
                Next::Done
            }
            Item::Spared(key) => match ctx.caches.of(Resource::PODS).get(key) {
                Some(pod) => spare(pod, ctx.now),
                None => Next::Done,
            },
        }
    }

    fn subject(&self, item: &Item) -> Subject {
        match item {
            Item::Budget(key) => Subject(BUDGETS, key.clone()),
            Item::Contested(key) | Item::Spared(key) => Subject(Resource::PODS, key.clone()),
        }
    }
}

/// The budgets that are about a pod. Models getPdbForPod, which takes one of them at random, so
/// that each has its turn.
fn budgets_of(caches: &Caches, pod: &Object) -> Vec<Key> {
    let budgets = caches.of(BUDGETS).objects().in_namespace(pod.namespace());
    let about = |other: &&Object| budget::selector(&other.to_value()).matches(&pod.meta().labels);
    budgets.filter(about).map(Object::key).collect()
}

/// When it is certain that a pod will not be deleted though it was said to be disrupted. What a
/// kubelet ends may take longer. Models nonTerminatingPodHasStaleDisruptionCondition.
fn spared_at(object: &Object) -> Option<Time> {
    let pod =
        object.get::<Pod>().filter(|pod| !object.meta().is_deleting() && !pod.is_terminal())?;
    let target = pod.condition("DisruptionTarget")?;
    let is_stale = target.status == "True" && target.reason != "TerminationByKubelet";
    is_stale.then(|| target.last_transition_time.unwrap_or_default().time() + PATIENCE)
}

/// Says of a pod that it is not disrupted after all. Models syncStalePodDisruption.
fn spare(pod: &Object, now: Time) -> Next<Option<Duration>> {
    match spared_at(pod) {
        Some(at) if at > now => Next::Requeue(at.since(now)),
        Some(_) => match disruption_target(pod, ("False", "", ""), now) {
            Some(pod) => Next::Call(vec![status_patch(&pod)], None),
            None => Next::Done,
        },
        None => Next::Done,
    }
}

fn sync(ctx: &mut Ctx<'_, Item>, budget: &Object) -> Next<Option<Duration>> {
    let mut value = budget.to_value();
    let (status, again) = status(ctx, budget, &value);
    if *value.at("status") == status {
        return again.map_or(Next::Done, Next::Requeue);
    }
    *value.entry("status") = status;
    let body = Payload::Object(Object::load(BUDGETS, &value).at_revision(budget.revision));
    let call = Call::Update { resource: BUDGETS, key: budget.key(), part: Part::Status, body };
    Next::Call(vec![call], again)
}

/// The pods that are about to go because their eviction was allowed: they count no more. And when
/// the first of them should have gone. Models buildDisruptedPodMap.
fn evicted(
    ctx: &mut Ctx<'_, Item>,
    budget: (&Object, &Value),
    pods: &[&Object],
) -> (Fields, Option<Time>) {
    let (budget, value) = budget;
    let known = value.at_path(&["status", "disruptedPods"]);
    let (mut evicted, mut first) = (Fields::default(), None);
    for pod in pods.iter().filter(|pod| !pod.meta().is_deleting()) {
        let Some(since) = known.as_map().and_then(|known| known.get(pod.name())) else { continue };
        let end = Timestamp::load(since).time() + PATIENCE;
        if end < ctx.now {
            let namespace = budget.namespace();
            let message = format!(
                "Pod was expected by PDB {namespace}/{namespace} to be deleted but it wasn't"
            );
            ctx.warning(pod, "NotDeleted", message);
            continue;
        }
        first = first.into_iter().chain([end]).min();
        evicted.insert(pod.name(), since.clone());
    }
    (evicted, first)
}

/// The status as it should be, and after which while to look again.
/// Models trySync, updatePdbStatus and failSafe.
fn status(ctx: &mut Ctx<'_, Item>, budget: &Object, value: &Value) -> (Value, Option<Duration>) {
    let (selector, caches) = (budget::selector(value), ctx.caches);
    let pods = caches.of(Resource::PODS).objects().in_namespace(budget.namespace());
    let pods: Vec<&Object> = pods.filter(|pod| selector.matches(&pod.meta().labels)).collect();
    if pods.is_empty() {
        ctx.normal(budget, "NoPods", "No matching pods found");
    }
    let mut status = value.at("status").clone();
    let wanted = match wanted(caches, value.at("spec"), &pods) {
        Ok(wanted) => wanted,
        Err(why) => {
            let text = format!("Failed to calculate the number of expected pods: {why}");
            ctx.warning(budget, "CalculateExpectedPodCountFailed", text);
            *status.entry("disruptionsAllowed") = 0.into();
            budget::note(&mut status, ("False", "SyncFailed", &why), ctx.now);
            return (status, None);
        }
    };
    if wanted.unmanaged {
        ctx.warning(budget, "UnmanagedPods", unmanaged(value.at_path(&["spec", "selector"])));
    }
    let (evicted, first) = evicted(ctx, (budget, value), &pods);
    let is_healthy = |pod: &&&Object| {
        let is_ready = pod.get::<Pod>().is_some_and(Pod::is_ready);
        is_ready && !pod.meta().is_deleting() && !evicted.contains_key(pod.name())
    };
    let healthy = pods.iter().filter(is_healthy).count() as i64;
    let Wanted { expected, healthy: desired, .. } = wanted;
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
    match evicted.is_empty() {
        true => _ = status.make_map().remove("disruptedPods"),
        false => *status.entry("disruptedPods") = evicted.into(),
    }
    budget::note_allowed(&mut status, ctx.now);
    // Just after the moment it has passed.
    (status, first.map(|at| at.since(ctx.now) + Duration::from_millis(5)))
}

/// What is said of pods without a controller, whose full number nobody knows.
fn unmanaged(selector: &Value) -> String {
    let selector = go_selector(selector);
    format!(
        "Pods selected by this PodDisruptionBudget (selector: {selector}) were found to be \
         unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may \
         result in undefined behavior. To account for these pods please set \".spec.minAvailable\" \
         field of the PDB to an integer value."
    )
}

/// A selector as Go writes a pointer to one. Models LabelSelector.String.
pub(super) fn go_selector(selector: &Value) -> String {
    if selector.is_null() {
        return "nil".into();
    }
    let labels = selector.at("matchLabels").as_map().into_iter().flat_map(Fields::iter);
    let labels: String = labels.map(|(key, value)| format!("{key}: {},", value.text())).collect();
    let one = |rule: &Value| {
        let values: Vec<&str> = rule.at("values").items().iter().map(Value::text).collect();
        let (key, operator) = (rule.at("key").text(), rule.at("operator").text());
        let values = values.join(" ");
        format!("LabelSelectorRequirement{{Key:{key},Operator:{operator},Values:[{values}],}},")
    };
    let rules: String = selector.at("matchExpressions").items().iter().map(one).collect();
    format!(
        "&LabelSelector{{MatchLabels:map[string]string{{{labels}}},\
         MatchExpressions:[]LabelSelectorRequirement{{{rules}}},}}"
    )
}

/// How many pods there should be.
#[derive(Default)]
struct Wanted {
    expected: i64,
    /// How many of them have to be healthy.
    healthy: i64,
    /// Whether some have no controller.
    unmanaged: bool,
}

/// Models getExpectedPodCount.
fn wanted(caches: &Caches, spec: &Value, pods: &[&Object]) -> Result<Wanted, String> {
    let scaled = |value: &Value, of: i64| {
        let amount = IntOrString::load(value).scaled(of as i32, true);
        i64::from(amount.unwrap_or(0))
    };
    let (min, max) = (spec.at("minAvailable"), spec.at("maxUnavailable"));
    if let Some(healthy) = min.as_int() {
        return Ok(Wanted { expected: pods.len() as i64, healthy, unmanaged: false });
    }
    if min.is_null() && max.is_null() {
        return Ok(Wanted::default());
    }
    let (expected, unmanaged) = expected_scale(caches, pods)?;
    let healthy = match max {
        Value::Null => scaled(min, expected),
        max => (expected - scaled(max, expected)).max(0),
    };
    Ok(Wanted { expected, healthy, unmanaged })
}

/// The sizes of the workloads that the pods are of, added up, and whether some are of none.
/// Models getExpectedScale.
fn expected_scale(caches: &Caches, pods: &[&Object]) -> Result<(i64, bool), String> {
    const SCALED: [Resource; 3] =
        [Resource::REPLICASETS, Resource::REPLICATIONCONTROLLERS, Resource::STATEFULSETS];
    let (mut owners, mut unmanaged): (Vec<(Uid, i64)>, bool) = (Vec::new(), false);
    for pod in pods {
        let Some(owner) = pod.meta().controller() else {
            unmanaged = true;
            continue;
        };
        let find = |resource| caches.owner(resource, pod.namespace(), owner).cloned();
        let Some(mut found) = SCALED.into_iter().find_map(find) else {
            let resource = Resource::of_kind(&owner.api_version, &owner.kind);
            let other = resource.filter(|resource| !SCALED.contains(resource));
            return Err(match (resource, other) {
                (_, Some(other)) => {
                    format!("{} does not implement the scale subresource", other.qualified())
                }
                (Some(_), None) => format!("found no controllers for pod \"{}\"", pod.name()),
                (None, None) => {
                    let (kind, version) = (&owner.kind, &owner.api_version);
                    format!("no matches for kind \"{kind}\" in version \"{version}\"")
                }
            });
        };
        if let Some(above) = found.meta().controller()
            && let Some(deployment) = caches.owner(Resource::DEPLOYMENTS, pod.namespace(), above)
        {
            found = deployment.clone();
        }
        if !owners.iter().any(|(uid, _)| *uid == found.uid()) {
            owners.push((found.uid(), size(&found)));
        }
    }
    Ok((owners.iter().map(|(_, size)| size).sum(), unmanaged))
}

/// How many pods a workload wants.
pub(super) fn size(workload: &Object) -> i64 {
    let typed = workload
        .get::<Deployment>()
        .map(|deployment| deployment.spec.replicas)
        .or_else(|| workload.get::<ReplicaSet>().map(|set| set.spec.replicas))
        .or_else(|| workload.get::<ReplicationController>().map(|set| set.spec.replicas));
    let size = match typed {
        Some(replicas) => replicas.map(i64::from),
        None => workload.to_value().at_path(&["spec", "replicas"]).as_int(),
    };
    size.unwrap_or(1)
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

    /// A world with a ready pod `a`, and a budget of each of these names about it.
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
    fn a_pod_that_was_not_evicted_after_all_counts_again() {
        let mut world = world(&["b"]);
        assert_eq!(status(&world, "disruptionsAllowed"), 1.into());
        let budget = world.stored(BUDGETS, &Key::new("default", "b")).unwrap();
        let mut value = budget.to_value();
        let moment = Timestamp::at(world.now).to_string();
        *value.entry_path(&["status", "disruptedPods", "a"]) = moment.into();
        world.replace(Object::load(BUDGETS, &value));
        world.run(118_000);
        assert_eq!(status(&world, "disruptionsAllowed"), 0.into());
        world.run(3000);
        assert_eq!(status(&world, "disruptionsAllowed"), 1.into());
        assert!(status(&world, "disruptedPods").is_null());
        let told = "Pod was expected by PDB default/default to be deleted but it wasn't";
        assert_eq!(world.events("NotDeleted"), [Str::from(told)]);
    }

    #[test]
    fn a_pod_that_is_spared_says_so() {
        let mut world = world(&[]);
        let pod: Typed<Pod> = world.get("a").unwrap();
        let why = ("True", "PreemptionByScheduler", "");
        let marked = disruption_target(pod.object(), why, world.now).unwrap();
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
    fn a_pod_with_two_budgets_is_told_of() {
        let told = "Pod \"default\"/\"a\" matches multiple PodDisruptionBudgets.  Chose \"b\" \
                    arbitrarily.";
        let mut world = world(&["b", "c"]);
        assert!(world.events("MultiplePodDisruptionBudgets").is_empty());
        world.change::<Pod>("a", |pod| {
            let mut status = (*pod.status).clone();
            status.phase = "Pending".into();
            pod.status = status.into();
        });
        world.run(1000);
        assert_eq!(world.events("MultiplePodDisruptionBudgets"), [Str::from(told)]);
    }
}

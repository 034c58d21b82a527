//! The ResourceQuota controller: keeps each quota's `status.used` up to date.
//!
//! Admission charges new objects and rejects those over quota. This controller replenishes quota
//! when usage drops and recalculates it periodically. It does not recalculate on creation, which
//! would undo the charges for objects that the caches do not show yet.
//!
//! Models pkg/controller/resourcequota.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::types::{Pod, ResourceList, ResourceQuota};
use orrery_api::{Key, Object, Quantity, Resource, Str, Typed, quota};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng, Time};

/// Interval between full recalculations. Models --resource-quota-sync-period.
const SYNC_PERIOD: Duration = Duration::from_secs(300);

/// The ResourceQuota controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct ResourceQuotas;

/// The status update is in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct UpdatingQuotaStatus;

impl Controller for ResourceQuotas {
    type Key = Key;
    type Progress = UpdatingQuotaStatus;

    const PROFILE: Profile = Profile::named("resourcequota-controller");

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    /// Returns all quotable resources, plus CustomResourceDefinitions to discover custom ones.
    fn watches() -> Vec<Resource> {
        let definitions = Resource::CUSTOMRESOURCEDEFINITIONS;
        Resource::all()
            .filter(|resource| is_quotable(*resource) || *resource == definitions)
            .collect()
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Key>) {
        let object = delta.object();
        let hard = |quota: &Object| Some(quota.get::<ResourceQuota>()?.spec.hard.clone());
        if let Some(new_hard) = delta.after.as_ref().and_then(hard)
            && delta.before.as_ref().and_then(hard) != Some(new_hard)
        {
            queue.add(object.key());
        }
        if needs_replenishment(delta, queue.now) {
            let resource = object.resource();
            let tracks_resource = |quota: &&Object| {
                let quota = quota.get::<ResourceQuota>();
                quota.is_some_and(|q| q.status.hard.iter().any(|(n, _)| quota::counts(resource, n)))
            };
            let quotas = caches.objects::<ResourceQuota>().in_namespace(object.namespace());
            quotas.filter(tracks_resource).for_each(|quota| queue.add(quota.key()));
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(UpdatingQuotaStatus, Replies)>,
    ) -> Next<UpdatingQuotaStatus> {
        if let Some((UpdatingQuotaStatus, replies)) = resume {
            return match replies.object() {
                Err(status) if !status.is_not_found() => Next::refused(status),
                _ => Next::Requeue(SYNC_PERIOD),
            };
        }
        let Some(quota) = ctx.caches.get::<ResourceQuota>(key) else { return Next::Done };
        // Usage is not calculated while a new custom resource's cache is syncing.
        if !ctx.caches.are_synced(&[Resource::CUSTOMRESOURCEDEFINITIONS]) {
            return Next::Requeue(Duration::from_millis(100));
        }
        let hard = &quota.spec.hard;
        let used = used(ctx.caches, &quota, ctx.now);
        if quota.status.hard == *hard && quota.status.used == used {
            return Next::Requeue(SYNC_PERIOD);
        }
        let quota = quota.with(|quota| {
            let mut status = (*quota.status).clone();
            (status.hard, status.used) = (quota.spec.hard.clone(), used);
            quota.status = status.into();
        });
        let body = Payload::Object(quota.into());
        let resource = Resource::RESOURCEQUOTAS;
        let part = Part::Status;
        Next::Call(
            vec![Call::Update { resource, key: key.clone(), part, body }],
            UpdatingQuotaStatus,
        )
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(Resource::RESOURCEQUOTAS, key.clone())
    }
}

/// Returns whether quotas can count objects of `resource`. Models GetQuotableResources and
/// ignoredResources.
fn is_quotable(resource: Resource) -> bool {
    let info = resource.info();
    let can = |verb: &&str| info.verbs.contains(verb);
    resource != Resource::EVENTS
        && info.namespaced
        && ["create", "list", "watch", "delete"].iter().all(can)
}

/// Returns whether a change may lower usage: a deletion, a pod that finished, or an update that
/// changes what an object uses. Models DefaultUpdateFilter.
fn needs_replenishment(delta: &Delta, now: Time) -> bool {
    let Some(after) = &delta.after else { return true };
    let Some(before) = &delta.before else { return false };
    match after.resource() {
        Resource::PODS => {
            let is_terminating =
                |o: &Object| o.get::<Pod>().is_some_and(|p| quota::is_terminating(&p.spec));
            is_terminating(before) != is_terminating(after)
                || quota::is_charged(before, now) && !quota::is_charged(after, now)
        }
        Resource::SERVICES => {
            let [before, after] = [before, after].map(|service| {
                let value = service.to_value();
                let kind = Str::from(value.at_path(&["spec", "type"]).text());
                ["NodePort", "LoadBalancer"].contains(&kind.as_str()).then_some(kind)
            });
            before != after
        }
        // Upstream compares the quantities by pointer, so they always differ.
        Resource::PERSISTENTVOLUMECLAIMS => true,
        _ => false,
    }
}

/// Computes the usage of each limited resource. Resources without an evaluator keep their previous
/// value. Models CalculateUsage.
fn used(caches: &Caches, quota: &Typed<ResourceQuota>, now: Time) -> ResourceList {
    let mut used: Vec<(Str, Quantity)> = Vec::new();
    let hard = || quota.spec.hard.iter().map(|(name, _)| name);
    for informer in caches.all().filter(|informer| is_quotable(informer.resource())) {
        let names = hard().filter(|name| quota::counts(informer.resource(), name));
        let names: Vec<&Str> = names.collect();
        if names.is_empty() {
            continue;
        }
        let mut sums = vec![Quantity::default(); names.len()];
        let objects = informer.objects().in_namespace(quota.namespace());
        for object in objects.filter(|object| quota::is_counted(&quota.spec, object)) {
            let usage = quota::usage(object, names.iter().map(|name| name.as_str()), now);
            sums.iter_mut().zip(usage).for_each(|(sum, usage)| *sum = sum.plus(usage));
        }
        used.extend(names.into_iter().cloned().zip(sums));
    }
    let others = hard().filter(|name| used.iter().all(|(counted, _)| counted != *name));
    let others = others.filter_map(|name| Some((name.clone(), quota.status.used.get(name)?)));
    let others: Vec<(Str, Quantity)> = others.collect();
    used.into_iter().chain(others).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::World;
    use orrery_api::Format;
    use orrery_api::types::{
        Container, ContainerSettings, ObjectMeta, PodSpec, ResourceQuotaSpec, ResourceRequirements,
    };

    fn meta(name: &str) -> ObjectMeta {
        ObjectMeta { name: name.into(), namespace: "default".into(), ..ObjectMeta::default() }
    }

    fn pod(name: &str) -> Object {
        let requests = [("cpu".into(), Quantity::milli(250))].into_iter().collect();
        let resources = ResourceRequirements { requests, ..ResourceRequirements::default() };
        let settings = ContainerSettings { resources, ..ContainerSettings::default() };
        let container = Container { rest: settings.into(), ..Container::default() };
        let spec = PodSpec { containers: [container].into(), ..PodSpec::default() };
        Object::new(meta(name), Pod { spec: spec.into(), ..Pod::default() })
    }

    #[test]
    fn usage_is_recalculated_on_deletion() {
        let mut world = World::new();
        world.run(4000);
        let names = ["pods", "requests.cpu", "count/configmaps", "services"];
        let amount = |name: &str| (Str::from(name), Quantity::new(9, Format::DecimalSi));
        let spec = ResourceQuotaSpec {
            hard: names.map(amount).into_iter().collect(),
            ..Default::default()
        };
        let quota = ResourceQuota { spec: spec.into(), ..ResourceQuota::default() };
        world.create(Object::new(meta("q"), quota));
        let used = |world: &World| {
            let quota = world.get::<ResourceQuota>("q").unwrap();
            names.map(|name| quota.status.used.get(name).unwrap().to_string())
        };
        world.run(1000);
        assert_eq!(used(&world), ["0", "0", "0", "0"]);
        world.create(pod("a"));
        world.create(pod("b"));
        world.run(1000);
        assert_eq!(used(&world), ["0", "0", "0", "0"], "only admission charges new pods");
        world.delete::<Pod>("a", &Default::default());
        world.run(1000);
        assert_eq!(used(&world), ["1", "250m", "0", "0"]);
    }

    #[test]
    fn custom_resources_count() {
        use orrery_testkit::json;
        let mut world = World::new();
        world.run(4000);
        let definition = r#"{"metadata":{"name":"tabs.example.com"},"spec":{"group":"example.com",
            "scope":"Namespaced","names":{"kind":"Tab","plural":"tabs"},"versions":[{"name":"v1",
            "served":true,"storage":true}]},"status":{"conditions":[{"type":"Established",
            "status":"True"}]}}"#;
        world.create(Object::load(Resource::CUSTOMRESOURCEDEFINITIONS, &json(definition)));
        let tabs = Resource::custom(("example.com", "v1"), ("Tab", "tabs"), true);
        for name in ["a", "b"] {
            world
                .create(Object::new(meta(name), orrery_api::Body::Other(tabs, Default::default())));
        }
        let hard = [("count/tabs.example.com".into(), Quantity::new(9, Format::DecimalSi))];
        let spec = ResourceQuotaSpec { hard: hard.into_iter().collect(), ..Default::default() };
        let quota = ResourceQuota { spec: spec.into(), ..ResourceQuota::default() };
        world.create(Object::new(meta("q"), quota));
        let used = |world: &World| {
            let quota = world.get::<ResourceQuota>("q").unwrap();
            quota.status.used.get("count/tabs.example.com").unwrap().to_string()
        };
        world.run(1000);
        assert_eq!(used(&world), "2");
        world.remove(tabs, &Key::new("default", "a"), &Default::default()).unwrap();
        world.run(1000);
        assert_eq!(used(&world), "1");
    }
}

//! The EndpointSlice controller: maintains the slices of each Service that has a selector.
//!
//! Invariant: no slice of a Service is written until the informer cache reflects the previous
//! writes, so a stale cache never causes duplicate slices.
//!
//! Models pkg/controller/endpointslice and staging/src/k8s.io/endpointslice.

mod endpoints;
mod hints;
mod packing;
#[cfg(test)]
mod tests;
mod tracker;

use self::endpoints::{Family, endpoint, is_endpoint};
pub(super) use self::endpoints::{is_headless, ports, sort_by_hash, sort_ports};
use self::hints::{HintEvent, TopologyCache, affects_zone_ratios};
use self::packing::{Group, MANAGER, Plan, plan};
pub(super) use self::packing::{MANAGED_BY, SERVICE_NAME};
use self::tracker::Tracker;
use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::trigger_time::{TRIGGER_TIME, TriggerTimes};
use super::{Caches, Config};
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload, ResponseBody};
use orrery_api::types::{Endpoint, EndpointPort, EndpointSlice, Node, Pod, Service};
use orrery_api::{Key, Object, Resource, Status, Str, Timestamp, Typed};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng};

/// The delay before syncing a Service whose slice another client changed, to batch such changes.
/// Models endpointSliceChangeMinSyncDelay.
const MIN_SYNC_DELAY: Duration = Duration::from_secs(1);

/// The EndpointSlice controller.
#[derive(Clone, Debug)]
pub(crate) struct EndpointSlices {
    tracker: Tracker,
    trigger_times: TriggerTimes,
    topology: TopologyCache,
}

/// The state of a sync that is waiting for the responses to its writes.
#[derive(Clone, Debug)]
pub(crate) struct PendingSliceWrites {
    service: Typed<Service>,
    /// The slices being deleted; their requests come last.
    deleted: Vec<Object>,
    /// An error found while planning, reported after the writes.
    error: Option<Str>,
}

impl Controller for EndpointSlices {
    type Key = Key;
    type Progress = PendingSliceWrites;

    const PROFILE: Profile = Profile {
        source: "endpoint-slice-controller",
        retries_max: 15,
        delays: (Duration::from_secs(1), Duration::from_secs(1000)),
        ..Profile::named("endpointslice-controller")
    };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self {
            tracker: Tracker::default(),
            trigger_times: TriggerTimes::default(),
            topology: TopologyCache::default(),
        }
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::SERVICES, Resource::PODS, Resource::NODES, Resource::ENDPOINTSLICES]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Key>) {
        match delta.object().resource() {
            Resource::SERVICES => queue.add(delta.object().key()),
            Resource::PODS => on_pod(delta, caches, queue),
            Resource::ENDPOINTSLICES => {
                let services = self.tracker.externally_changed(delta);
                services.into_iter().for_each(|service| queue.add_after(service, MIN_SYNC_DELAY));
            }
            Resource::NODES if affects_zone_ratios(delta.before.as_ref(), delta.after.as_ref()) => {
                self.topology.overloaded(caches).into_iter().for_each(|key| queue.add(key));
            }
            _ => {}
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(PendingSliceWrites, Replies)>,
    ) -> Next<PendingSliceWrites> {
        if let Some((pending, replies)) = resume {
            return self.on_written(ctx, pending, &replies);
        }
        let Some(service) = ctx.caches.get::<Service>(key) else {
            self.trigger_times.forget(key);
            self.tracker.forget(key);
            self.topology.forget(key);
            return Next::Done;
        };
        // The endpoints of a Service without a selector are managed by the user.
        if service.spec.kind == "ExternalName" || service.spec.selector.is_empty() {
            return Next::Done;
        }
        let slices = slices_of(ctx.caches, &service);
        if self.tracker.is_cache_stale(key, &slices) {
            return Next::Failed(Str::new_static("EndpointSlice informer cache is out of date"));
        }
        let pods = ctx.caches.pods_of(service.object());
        let trigger_time = self.trigger_times.compute(&service, &pods);
        let (plan, error, trigger_times) = self.plan_all(ctx.caches, &service, &slices, &pods);
        for (is_warning, text) in trigger_times {
            let reason = match is_warning {
                true => "TopologyAwareHintsDisabled",
                false => "TopologyAwareHintsEnabled",
            };
            ctx.emit_event(service.object().reference(), (is_warning, reason), text.into());
        }
        write(service, plan, trigger_time, error)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(Resource::SERVICES, key.clone())
    }
}

impl EndpointSlices {
    /// Plans the writes for all address families. Also returns the first pod error and the events
    /// to emit. Models Reconcile.
    fn plan_all(
        &mut self,
        caches: &Caches,
        service: &Typed<Service>,
        slices: &[Typed<EndpointSlice>],
        pods: &[&Object],
    ) -> (Plan, Option<Str>, Vec<HintEvent>) {
        let families = Family::all_of(service);
        let has_family = |slice: &Typed<EndpointSlice>, family: &Family| {
            slice.body.address_type == family.as_str()
        };
        let mut all = Plan::default();
        let unsupported =
            slices.iter().filter(|slice| !families.iter().any(|f| has_family(slice, f)));
        all.delete.extend(unsupported.cloned());
        let mut error = None;
        let mut trigger_times = Vec::new();
        for family in families {
            let existing: Vec<_> =
                slices.iter().filter(|slice| has_family(slice, &family)).cloned().collect();
            let groups = group(caches, service, pods, family, &mut error);
            let mut plan = plan(service, &existing, groups, family);
            trigger_times.extend(self.topology.apply_hints(
                caches,
                service,
                (family, &existing),
                &mut plan,
            ));
            all.create.extend(plan.create);
            all.update.extend(plan.update);
            all.delete.extend(plan.delete);
        }
        (all, error, trigger_times)
    }

    fn on_written(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        pending: PendingSliceWrites,
        replies: &Replies,
    ) -> Next<PendingSliceWrites> {
        let PendingSliceWrites { service, deleted, error } = pending;
        let kept = replies.iter().count() - deleted.len();
        for reply in replies.iter().take(kept) {
            if let Ok(ResponseBody::Object(slice)) = reply {
                self.tracker.record(&service.key(), slice.uid(), Some(slice.revision));
            }
        }
        for (slice, reply) in deleted.iter().zip(replies.iter().skip(kept)) {
            if reply.is_ok() {
                self.tracker.record(&service.key(), slice.uid(), None);
            }
        }
        let is_error = |status: &Status| {
            let is_terminating =
                status.causes.iter().any(|cause| cause.reason == "NamespaceTerminating");
            !is_terminating && !status.is_not_found()
        };
        let rejected = replies.first_error(is_error).map(|status| status.message.clone());
        let Some(error) = rejected.or(error) else { return Next::Done };
        let key = service.key();
        let message = format!("Error updating Endpoint Slices for Service {key}: {error}");
        ctx.warning(service.object(), "FailedToUpdateEndpointSlices", message);
        Next::Failed(error)
    }
}

/// Enqueues the Services that select the pod before or after the change. Models
/// endpointslice/util/controller_utils.go GetServicesToUpdateOnPodChange.
pub(super) fn on_pod(delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Key>) {
    if let (Some(before), Some(after)) = (&delta.before, &delta.after)
        && !endpoint_changed(before, after)
    {
        return;
    }
    for service in caches.services_of(delta) {
        match sync_duration(caches, service) {
            Some(duration) => queue.add_after(service.key(), duration),
            None => queue.add(service.key()),
        }
    }
}

/// Returns how long a Service with a full slice waits for its next sync.
///
/// Departure: a sync takes no simulated time, whereas upstream's takes longer the more endpoints it
/// lists, and so covers several changes. Without this delay the work would grow quadratically.
fn sync_duration(caches: &Caches, service: &Object) -> Option<Duration> {
    const PER_SLICE: Duration = Duration::from_millis(200);
    let slices = caches.of(Resource::ENDPOINTSLICES).owned_by(service.uid());
    let full = slices.filter_map(Object::get::<EndpointSlice>);
    let full = full.filter(|slice| slice.body.endpoints.len() >= 100).count() as u32;
    (full > 0).then(|| PER_SLICE * full)
}

/// Returns whether a pod update affects its endpoint. Models podEndpointsChanged.
fn endpoint_changed(before: &Object, after: &Object) -> bool {
    let (Some(old), Some(new)) = (before.get::<Pod>(), after.get::<Pod>()) else { return true };
    before.meta().is_deleting() != after.meta().is_deleting()
        || before.meta().labels != after.meta().labels
        || before.uid() != after.uid()
        || old.is_ready() != new.is_ready()
        || is_endpoint(old) != is_endpoint(new)
        || old.status.pod_ips != new.status.pod_ips
        || old.spec.node_name != new.spec.node_name
        || old.spec.hostname != new.spec.hostname
        || old.spec.subdomain != new.spec.subdomain
}

/// Returns the Service's slices that this controller manages, except terminating ones.
fn slices_of(caches: &Caches, service: &Typed<Service>) -> Vec<Typed<EndpointSlice>> {
    let owned = caches.of(Resource::ENDPOINTSLICES).owned_by(service.uid());
    let managed = owned.filter(|slice| {
        slice.meta().label(MANAGED_BY) == Some(MANAGER) && !slice.meta().is_deleting()
    });
    managed.filter_map(Object::typed).collect()
}

/// Builds the IPv4 slices for a Service that has none yet from these pods, ignoring nodes.
pub fn slices(service: &Typed<Service>, pods: &[&Object]) -> Vec<Object> {
    let mut groups = Vec::new();
    for object in pods {
        if let Some(pod) = object.get::<Pod>().filter(|pod| is_endpoint(pod)) {
            let endpoint = endpoint(object, None, service, Family::IPv4);
            add(&mut groups, ports(service, pod), endpoint);
        }
    }
    let created = plan(service, &[], groups, Family::IPv4).create.into_iter().enumerate();
    let named = created.map(|(number, slice)| {
        slice.with_meta(|meta| meta.name = format!("{}{number}", meta.generate_name).into())
    });
    named.map(Object::from).collect()
}

/// Groups the endpoints of one address family by their ports.
fn group(
    caches: &Caches,
    service: &Typed<Service>,
    pods: &[&Object],
    family: Family,
    error: &mut Option<Str>,
) -> Vec<Group> {
    let mut groups: Vec<Group> = Vec::new();
    for object in pods {
        let Some(pod) = object.get::<Pod>().filter(|pod| is_endpoint(pod)) else { continue };
        let node = caches.get::<Node>(&Key::new("", &pod.spec.node_name));
        if node.is_none() && !service.spec.publish_not_ready_addresses {
            // The pod may be left over from a deleted node; that must not block the other
            // endpoints.
            let name = object.name();
            let key = service.key();
            let node = &pod.spec.node_name;
            let text = format!("skipping Pod {name} for Service {key}: Node {node} Not Found");
            error.get_or_insert(text.into());
            continue;
        }
        add(&mut groups, ports(service, pod), endpoint(object, node.as_ref(), service, family));
    }
    groups
}

/// Adds the endpoint, if any, to the group with these ports, creating the group if needed.
fn add(groups: &mut Vec<Group>, ports: Vec<EndpointPort>, endpoint: Option<Endpoint>) {
    let existing = groups.iter().position(|(existing, _)| **existing == *ports);
    let at = existing.unwrap_or_else(|| {
        groups.push((ports.into(), Vec::new()));
        groups.len() - 1
    });
    groups[at].1.extend(endpoint);
}

/// Sends the planned writes. No slices are created for a terminating Service.
fn write(
    service: Typed<Service>,
    plan: Plan,
    trigger_time: Option<Timestamp>,
    error: Option<Str>,
) -> Next<PendingSliceWrites> {
    let with_trigger_time = |slice: &Typed<EndpointSlice>| {
        let slice = slice.with_meta(|meta| {
            meta.annotations = match trigger_time {
                Some(trigger_time) => meta.annotations.with(TRIGGER_TIME, trigger_time.to_string()),
                None => meta.annotations.without(TRIGGER_TIME),
            };
        });
        Payload::Object(slice.into())
    };
    let resource = Resource::ENDPOINTSLICES;
    let mut calls: Vec<Call> = Vec::new();
    if !service.meta().is_deleting() {
        let namespace = &service.meta().namespace;
        calls.extend(plan.create.iter().map(|slice| Call::Create {
            resource,
            namespace: namespace.clone(),
            body: with_trigger_time(slice),
        }));
    }
    calls.extend(plan.update.iter().map(|slice| Call::Update {
        resource,
        key: slice.key(),
        part: Part::Main,
        body: with_trigger_time(slice),
    }));
    calls.extend(plan.delete.iter().map(|slice| Call::Delete {
        resource,
        key: slice.key(),
        options: DeleteOptions::default(),
    }));
    if calls.is_empty() {
        return error.map_or(Next::Done, Next::Failed);
    }
    let deleted = plan.delete.iter().map(|slice| slice.object().clone()).collect();
    Next::Call(calls, PendingSliceWrites { service, deleted, error })
}

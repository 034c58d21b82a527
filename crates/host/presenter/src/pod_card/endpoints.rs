//! The Services that select a pod, and whether their EndpointSlices list it as ready.
//!
//! The time since a pod joined or left comes from its Ready condition. It is left out if labels or
//! the selector may have changed since.

use smol_str::SmolStr;

use orrery_api::types::{Endpoint, EndpointSlice, Service};
use orrery_api::{Codec, Object, Resource, Timestamp};
use orrery_view::pod_card::{Membership, Moment};

use super::source::Source;
use crate::map::picture::objects_with_prefix;

/// Returns the memberships of a pod that may have begun to stop at `stop_began`.
pub(super) fn memberships(source: &Source<'_>, stop_began: Option<Moment>) -> Vec<Membership> {
    let namespace = [source.pod.namespace(), "/"].concat();
    let slices = objects_with_prefix(source.keys, Resource::ENDPOINTSLICES, &namespace);
    let ready_in: Vec<SmolStr> = slices.filter_map(|it| service_listing(source, &it)).collect();
    let labels = &source.pod.meta().labels;
    let membership = |service: Object| {
        let spec = &service.get::<Service>()?.spec;
        let selects = spec.kind != "ExternalName"
            && !spec.selector.is_empty()
            && spec.selector.iter().all(|(key, value)| labels.get(key) == Some(value));
        let is_in = ready_in.iter().any(|name| name == service.name());
        if !selects && !is_in {
            return None;
        }
        let since = since(source, &service, is_in, stop_began);
        let since = since.filter(|_| !spec.publish_not_ready_addresses);
        Some(Membership { service: service.name().into(), is_in, since })
    };
    objects_with_prefix(source.keys, Resource::SERVICES, &namespace)
        .filter_map(membership)
        .collect()
}

/// Returns the Service of an EndpointSlice that lists the pod as ready.
fn service_listing(source: &Source<'_>, slice: &Object) -> Option<SmolStr> {
    let is_pod =
        |it: &&Endpoint| it.target_ref.as_ref().is_some_and(|it| it.uid == source.pod.uid());
    let endpoint = slice.get::<EndpointSlice>()?.body.endpoints.iter().find(is_pod)?;
    let service = slice.meta().labels.get("kubernetes.io/service-name");
    service.filter(|_| endpoint.conditions.ready != Some(false)).cloned()
}

/// Returns the time of the change that the membership follows from. EndpointSlices keep no times,
/// so it is unknown while they lag, and if the labels or the selector may have changed later.
fn since(
    source: &Source<'_>,
    service: &Object,
    is_in: bool,
    stop_began: Option<Moment>,
) -> Option<Moment> {
    let pod = &source.pod;
    let turned = source.moment_of(pod.condition("Ready")?.last_transition_time);
    let changed = match stop_began.filter(|_| pod.meta().is_deleting()) {
        Some(_) if is_in => return None,
        Some(began) if pod.is_ready() => began,
        Some(began) => began.min(turned),
        None if is_in == pod.is_ready() => turned,
        None => return None,
    };
    let since = changed.max(source.moment_of(service.meta().creation_timestamp));
    let relabeled = last_write(pod.object(), ["f:metadata", "f:labels"]);
    let reselected = last_write(service, ["f:spec", "f:selector"]);
    (source.moment_of(relabeled.max(reselected)) <= since).then_some(since)
}

/// Returns the last write of the users who manage a field.
fn last_write(object: &Object, field: [&str; 2]) -> Option<Timestamp> {
    let managers = object.meta().rest.get("managedFields")?.items().iter();
    let owners = managers.filter(|it| !it.at("fieldsV1").at_path(&field).is_null());
    owners.map(|it| Timestamp::load(it.at("time"))).max()
}

//! The EndpointSlice mirroring controller: mirrors user-managed Endpoints to EndpointSlices, for
//! consumers that read only slices.
//!
//! Invariant: only the Endpoints of Services without a selector are mirrored; other Services get
//! their slices from the EndpointSlice controller.
//!
//! Models pkg/controller/endpointslicemirroring.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::endpointslice::{MANAGED_BY, SERVICE_NAME, sort_ports};
use super::record::Subject;
use super::trigger_time::TRIGGER_TIME;
use super::{Caches, Config};
use orrery_api::managed::LAST_APPLIED;
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload, ResponseBody};
use orrery_api::types::{
    Endpoint, EndpointConditions, EndpointPort, EndpointSlice, EndpointSliceBody, ObjectMeta,
    ObjectReference, OwnerReference, Service,
};
use orrery_api::{Body, Codec, Key, List, Object, Resource, Str, Typed, Value};
use orrery_client::Delta;
use orrery_sim::{Duration, Map, Rng};

/// The managed-by label value of mirrored slices.
const CONTROLLER_NAME: &str = "endpointslicemirroring-controller.k8s.io";
/// The label that opts an Endpoints object out of mirroring.
const SKIP_MIRROR: &str = "endpointslice.kubernetes.io/skip-mirror";
/// Maximum number of addresses mirrored per subset. Models mirroringMaxEndpointsPerSubset.
const ADDRESSES_MAX: usize = 1000;

/// The mirroring controller. It tracks the revision of the last slice written for each Endpoints
/// object, and writes no more until the cache has reached that revision.
#[derive(Clone, Debug)]
pub(crate) struct EndpointSliceMirroring {
    written: Map<Key, u64>,
}

/// EndpointSlice writes are in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WritingSlices;

impl Controller for EndpointSliceMirroring {
    type Key = Key;
    type Progress = WritingSlices;

    const PROFILE: Profile = Profile {
        source: "endpoint-slice-mirroring-controller",
        retries_max: 15,
        delays: (Duration::from_secs(1), Duration::from_secs(100)),
        ..Profile::named("endpointslice-mirroring-controller")
    };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self { written: Map::new() }
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::SERVICES, Resource::ENDPOINTS, Resource::ENDPOINTSLICES]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        let object = delta.object();
        if object.resource() != Resource::ENDPOINTSLICES {
            return queue.add(object.key());
        }
        let ours = object.meta().label(MANAGED_BY) == Some(CONTROLLER_NAME);
        if let Some(service) = object.meta().label(SERVICE_NAME).filter(|_| ours) {
            queue.add(Key::new(object.namespace(), service));
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(WritingSlices, Replies)>,
    ) -> Next<WritingSlices> {
        if let Some((WritingSlices, replies)) = resume {
            for body in replies.iter().filter_map(Result::ok) {
                if let ResponseBody::Object(slice) = body {
                    self.written.insert(key.clone(), slice.revision);
                }
            }
            let error = replies.first_error(|status| !status.is_not_found());
            return error.map_or(Next::Done, Next::refused);
        }
        let slices = ctx.caches.of(Resource::ENDPOINTSLICES);
        if self.written.get(key).is_some_and(|written| slices.revision() < *written) {
            return Next::Failed(Str::new_static("EndpointSlice informer cache is out of date"));
        }
        let ours = slices.of_service(key).filter(|slice| {
            slice.meta().label(MANAGED_BY) == Some(CONTROLLER_NAME) && !slice.meta().is_deleting()
        });
        let existing: Vec<Typed<EndpointSlice>> = ours.filter_map(Object::typed).collect();
        let endpoints = ctx.caches.of(Resource::ENDPOINTS).get(key);
        let service = ctx.caches.get::<Service>(key);
        let is_mirrored = service.is_some_and(|service| service.spec.selector.is_empty());
        let desired = match endpoints.filter(|endpoints| is_mirrored && should_mirror(endpoints)) {
            Some(endpoints) => mirrors(endpoints),
            None => Vec::new(),
        };
        let calls = calls(key, endpoints, existing, desired);
        if calls.is_empty() { Next::Done } else { Next::Call(calls, WritingSlices) }
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(Resource::ENDPOINTS, key.clone())
    }
}

/// Returns whether the Endpoints are eligible for mirroring. Models shouldMirror.
fn should_mirror(endpoints: &Object) -> bool {
    endpoints.meta().label(SKIP_MIRROR) != Some("true")
        && !endpoints.meta().annotations.contains_key("control-plane.alpha.kubernetes.io/leader")
}

/// Returns the requests that turn the existing slices into the desired ones: updates slices with
/// the same address type and ports, creates missing ones and deletes the rest.
fn calls(
    key: &Key,
    endpoints: Option<&Object>,
    mut existing: Vec<Typed<EndpointSlice>>,
    desired: Vec<EndpointSliceBody>,
) -> Vec<Call> {
    let resource = Resource::ENDPOINTSLICES;
    let mut calls = Vec::new();
    for body in desired {
        let has_same_ports = |slice: &Typed<EndpointSlice>| {
            slice.body.address_type == body.address_type && slice.body.ports == body.ports
        };
        let Some(endpoints) = endpoints else { continue };
        let meta = mirror_meta(key, endpoints);
        let Some(at) = existing.iter().position(has_same_ports) else {
            let slice = EndpointSlice { body: body.into() };
            let namespace = Str::from(key.namespace());
            let body = Payload::Object(Object::new(meta, slice));
            calls.push(Call::Create { resource, namespace, body });
            continue;
        };
        let slice = existing.swap_remove(at);
        let is_same =
            slice.meta().labels == meta.labels && slice.meta().annotations == meta.annotations;
        if *slice.body != body || !is_same {
            let key = slice.key();
            let slice = slice.with(|slice| slice.body = body.into()).with_meta(|slice_meta| {
                (slice_meta.labels, slice_meta.annotations) = (meta.labels, meta.annotations);
            });
            let body = Payload::Object(slice.into());
            calls.push(Call::Update { resource, key, part: Part::Main, body });
        }
    }
    let options = DeleteOptions::default();
    calls.extend(existing.iter().map(|slice| {
        let options = options.clone();
        Call::Delete { resource, key: slice.key(), options }
    }));
    calls
}

fn mirror_meta(key: &Key, endpoints: &Object) -> ObjectMeta {
    let labels =
        endpoints.meta().labels.with(MANAGED_BY, CONTROLLER_NAME).with(SERVICE_NAME, key.name());
    let owner = OwnerReference {
        api_version: Str::new_static("v1"),
        kind: Str::new_static("Endpoints"),
        name: key.name().into(),
        uid: endpoints.uid(),
        controller: Some(true),
        block_owner_deletion: Some(true),
        ..OwnerReference::default()
    };
    let annotations = endpoints.meta().annotations.without(TRIGGER_TIME).without(LAST_APPLIED);
    ObjectMeta {
        generate_name: format!("{}-", key.name()).into(),
        namespace: key.namespace().into(),
        labels,
        annotations,
        owner_references: [owner].into(),
        ..ObjectMeta::default()
    }
}

/// Returns the desired slices for an Endpoints object: one per subset and address family.
fn mirrors(endpoints: &Object) -> Vec<EndpointSliceBody> {
    let Body::Other(_, fields) = endpoints.body() else { return Vec::new() };
    let mut mirrors = Vec::new();
    for subset in fields.get("subsets").map_or(&[][..], Value::items) {
        let mut ports: Vec<EndpointPort> = subset.at("ports").items().iter().map(port).collect();
        sort_ports(&mut ports);
        let ports: List<EndpointPort> = ports.into();
        let lists = [("addresses", true), ("notReadyAddresses", false)];
        let all = lists.iter().flat_map(|(list, ready)| {
            subset.at(list).items().iter().map(move |address| (address, *ready))
        });
        let all: Vec<(&Value, bool)> = all.take(ADDRESSES_MAX).collect();
        for family in ["IPv4", "IPv6"] {
            let is_in_family =
                |address: &Value| address.at("ip").text().contains(':') == (family == "IPv6");
            let ours = all.iter().filter(|(address, _)| is_in_family(address));
            let ours: List<Endpoint> = ours.map(|(value, ready)| endpoint(value, *ready)).collect();
            if !ours.is_empty() {
                mirrors.push(EndpointSliceBody {
                    address_type: Str::new_static(family),
                    endpoints: ours,
                    ports: ports.clone(),
                    ..EndpointSliceBody::default()
                });
            }
        }
    }
    mirrors
}

/// Converts an EndpointAddress to an Endpoint. Models addressToEndpoint.
fn endpoint(address: &Value, ready: bool) -> Endpoint {
    let text = |key: &str| address.at(key).as_str().map(Str::from);
    let target = address.at("targetRef");
    Endpoint {
        addresses: [Str::from(address.at("ip").text())].into(),
        conditions: EndpointConditions { ready: Some(ready), ..EndpointConditions::default() },
        hostname: text("hostname"),
        node_name: text("nodeName"),
        target_ref: (!target.is_null()).then(|| ObjectReference::load(target)),
        ..Endpoint::default()
    }
}

fn port(port: &Value) -> EndpointPort {
    EndpointPort {
        name: Some(port.at("name").text().into()),
        port: port.at("port").as_int().and_then(|number| number.try_into().ok()),
        protocol: Some(port.at("protocol").text().into()),
        app_protocol: port.at("appProtocol").as_str().map(Str::from),
        ..EndpointPort::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::document;

    fn endpoints(subsets: &str) -> Object {
        let text = format!("{{metadata: {{name: db, namespace: d}}, subsets: {subsets}}}");
        Object::load(Resource::ENDPOINTS, &document(&text))
    }

    #[test]
    fn a_slice_for_every_subset_and_family() {
        let subsets = "[{addresses: [{ip: 10.0.0.1}, {ip: '::1'}], notReadyAddresses: [{ip: \
                       10.0.0.2}], ports: [{name: a, port: 3306, protocol: TCP}]}]";
        let actual: Vec<_> = mirrors(&endpoints(subsets))
            .iter()
            .map(|mirror| {
                let ready = mirror.endpoints.iter().map(|it| it.conditions.ready.unwrap());
                (mirror.address_type.clone(), ready.collect::<Vec<_>>())
            })
            .collect();
        assert_eq!(actual, [("IPv4".into(), vec![true, false]), ("IPv6".into(), vec![true])]);
    }

    #[test]
    fn creates_updates_and_deletes_slices() {
        let verbs = |existing: Vec<EndpointSliceBody>, desired: Vec<EndpointSliceBody>| {
            let key = Key::new("d", "db");
            let endpoints = endpoints("[]");
            let slice = |body: EndpointSliceBody| {
                Typed::new(mirror_meta(&key, &endpoints), EndpointSlice { body: body.into() })
            };
            let existing = existing.into_iter().map(slice).collect();
            let calls = calls(&key, Some(&endpoints), existing, desired);
            let verb = |call: &Call| match call {
                Call::Create { .. } => 'c',
                Call::Update { .. } => 'u',
                _ => 'd',
            };
            calls.iter().map(verb).collect::<String>()
        };
        let one = |ip: &str| mirrors(&endpoints(&format!("[{{addresses: [{{ip: {ip}}}]}}]")));
        assert_eq!(verbs(Vec::new(), one("10.0.0.1")), "c");
        assert_eq!(verbs(one("10.0.0.1"), one("10.0.0.1")), "");
        assert_eq!(verbs(one("10.0.0.1"), one("10.0.0.2")), "u");
        assert_eq!(verbs(one("10.0.0.1"), Vec::new()), "d");
    }
}

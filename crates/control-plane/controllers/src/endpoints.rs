//! The Endpoints controller: maintains the legacy Endpoints object of each Service with a selector.
//!
//! Invariant: the Endpoints of a Service without a selector are user-managed and are not touched
//! until the Service is deleted.
//!
//! Models pkg/controller/endpoint/endpoints_controller.go.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::endpointslice::{is_headless, on_pod, ports, sort_by_hash};
use super::record::Subject;
use super::trigger_time::{TRIGGER_TIME, TriggerTimes};
use super::{Caches, Config};
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload};
use orrery_api::types::{EndpointPort, ObjectMeta, ObjectReference, Pod, Service};
use orrery_api::{Body, Fields, Key, Object, Resource, Status, Str, StrMap, Typed, Value};
use orrery_client::Delta;
use orrery_sim::{Rng, SharedSort, VecMap};

/// Maximum number of addresses in one Endpoints object. Models maxCapacity.
const ADDRESSES_MAX: usize = 1000;
const OVER_CAPACITY: &str = "endpoints.kubernetes.io/over-capacity";
/// Labels that the controller adds to the Service's labels.
const HEADLESS: &str = "service.kubernetes.io/headless";
const MANAGED_BY: &str = "endpoints.kubernetes.io/managed-by";

/// The Endpoints controller.
#[derive(Clone, Debug)]
pub(crate) struct EndpointsController {
    trigger_times: TriggerTimes,
}

/// The Endpoints request in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) enum EndpointsWrite {
    Creating,
    Updating,
    /// The Service no longer exists.
    Deleting,
}

impl Controller for EndpointsController {
    type Key = Key;
    type Progress = EndpointsWrite;

    const PROFILE: Profile = Profile {
        source: "endpoint-controller",
        retries_max: 15,
        // A cache that lacks the last write would make the next one fail. Upstream retries such a
        // sync without an event (staleEndpointsTracker).
        awaits: &[Resource::ENDPOINTS],
        ..Profile::named("endpoints-controller")
    };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self { trigger_times: TriggerTimes::default() }
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::SERVICES, Resource::PODS, Resource::ENDPOINTS]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Key>) {
        match delta.object().resource() {
            Resource::SERVICES => queue.add(delta.object().key()),
            Resource::PODS => on_pod(delta, caches, queue),
            Resource::ENDPOINTS if delta.after.is_none() => queue.add(delta.object().key()),
            _ => {}
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(EndpointsWrite, Replies)>,
    ) -> Next<EndpointsWrite> {
        if let Some((operation, replies)) = resume {
            return on_written(ctx, key, operation, &replies);
        }
        let existing = ctx.caches.of(Resource::ENDPOINTS).get(key);
        let Some(service) = ctx.caches.get::<Service>(key) else {
            self.trigger_times.forget(key);
            return existing.map_or(Next::Done, |_| {
                let resource = Resource::ENDPOINTS;
                let key = key.clone();
                let options = DeleteOptions::default();
                let call = Call::Delete { resource, key, options };
                Next::Call(vec![call], EndpointsWrite::Deleting)
            });
        };
        if service.spec.kind == "ExternalName" || service.spec.selector.is_empty() {
            return Next::Done;
        }
        let pods = ctx.caches.pods_of(service.object());
        let trigger_time = self.trigger_times.compute(&service, &pods);
        let (subsets, is_over_capacity) = subsets(&service, &pods);
        let labels = labels(&service);
        let same = |existing: &&Object| {
            let current_subsets = match existing.body() {
                Body::Other(_, fields) => fields.get("subsets").cloned().unwrap_or_default(),
                _ => Value::Null,
            };
            current_subsets.items() == subsets.items()
                && existing.meta().labels == labels
                && existing.meta().annotations.contains_key(OVER_CAPACITY) == is_over_capacity
        };
        if existing.filter(same).is_some() {
            return Next::Done;
        }
        let mut meta =
            existing.map_or_else(ObjectMeta::default, |existing| existing.meta().clone());
        (meta.name, meta.namespace) = (key.name().into(), key.namespace().into());
        meta.labels = labels;
        meta.annotations = match trigger_time {
            Some(trigger_time) => meta.annotations.with(TRIGGER_TIME, trigger_time.to_string()),
            None => meta.annotations.without(TRIGGER_TIME),
        };
        meta.annotations = match is_over_capacity {
            true => meta.annotations.with(OVER_CAPACITY, "truncated"),
            false => meta.annotations.without(OVER_CAPACITY),
        };
        write(key, existing, meta, subsets)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(Resource::SERVICES, key.clone())
    }
}

fn write(
    key: &Key,
    existing: Option<&Object>,
    meta: ObjectMeta,
    subsets: Value,
) -> Next<EndpointsWrite> {
    let mut fields = Fields::new();
    if !subsets.items().is_empty() {
        fields.insert("subsets", subsets);
    }
    let resource = Resource::ENDPOINTS;
    let endpoints = Object::new(meta, Body::Other(resource, fields.into()));
    let key = key.clone();
    match existing {
        None => {
            let namespace = key.namespace().into();
            let body = Payload::Object(endpoints);
            Next::Call(vec![Call::Create { resource, namespace, body }], EndpointsWrite::Creating)
        }
        Some(existing) => {
            let body = Payload::Object(endpoints.at_revision(existing.revision));
            let call = Call::Update { resource, key, part: Part::Main, body };
            Next::Call(vec![call], EndpointsWrite::Updating)
        }
    }
}

fn on_written(
    ctx: &mut Ctx<'_, Key>,
    key: &Key,
    operation: EndpointsWrite,
    replies: &Replies,
) -> Next<EndpointsWrite> {
    let is_namespace_terminating =
        |status: &Status| status.causes.iter().any(|cause| cause.reason == "NamespaceTerminating");
    let Err(status) = replies.object() else { return Next::Done };
    let (reason, verb) = match operation {
        // A terminating namespace needs no Endpoints.
        EndpointsWrite::Creating if is_namespace_terminating(status) => return Next::Done,
        EndpointsWrite::Deleting if status.is_not_found() => return Next::Done,
        EndpointsWrite::Deleting => return Next::refused(status),
        EndpointsWrite::Creating => ("FailedToCreateEndpoint", "create"),
        EndpointsWrite::Updating => ("FailedToUpdateEndpoint", "update"),
    };
    // The event refers to the Endpoints object, which has no UID if it does not exist.
    let existing = ctx.caches.of(Resource::ENDPOINTS).get(key).map(Object::reference);
    let about = existing.unwrap_or_else(|| ObjectReference {
        api_version: "v1".into(),
        kind: "Endpoints".into(),
        name: key.name().into(),
        namespace: key.namespace().into(),
        ..ObjectReference::default()
    });
    let text = format!("Failed to {verb} endpoint for service {key}: {}", status.message);
    ctx.emit_event(about, (true, reason), text.into());
    Next::refused(status)
}

/// Returns the Service's labels plus the managed-by label and, if it applies, the headless label.
fn labels(service: &Typed<Service>) -> StrMap {
    let labels = service.meta().labels.with(MANAGED_BY, "endpoint-controller");
    match is_headless(service) {
        true => labels.with(HEADLESS, ""),
        false => labels,
    }
}

/// Returns a Service's addresses grouped by port set, and whether they were truncated. Models
/// syncService, RepackSubsets and truncateEndpoints.
fn subsets(service: &Typed<Service>, pods: &[&Object]) -> (Value, bool) {
    let publish_not_ready = service.spec.publish_not_ready_addresses;
    let mut groups: VecMap<String, SubsetBuilder> = VecMap::new();
    let mut remaining = ADDRESSES_MAX;
    let mut is_over_capacity = false;
    for object in pods {
        let Some(pod) = object.get::<Pod>() else { continue };
        let has_address = !pod.status.pod_ip.is_empty() && !pod.is_terminal();
        if !has_address || (object.meta().is_deleting() && !publish_not_ready) {
            continue;
        }
        let mut ports = ports(service, pod);
        if ports.is_empty() && !(service.spec.ports.is_empty() && is_headless(service)) {
            continue;
        }
        if remaining == 0 {
            is_over_capacity = true;
            continue;
        }
        remaining -= 1;
        sort_by_hash(&mut ports, |[name, port, protocol, app_protocol]| {
            format!(
                "(v1.EndpointPort){{Name:(string){name} Port:(int32){port} \
                 Protocol:(v1.Protocol){protocol} AppProtocol:(*string){app_protocol}}}"
            )
        });
        let ports: Vec<Value> = ports.iter().map(port).collect();
        let group = groups.entry(Value::from(ports.clone()).to_json()).or_default();
        group.ports = ports;
        let list = if publish_not_ready || pod.is_ready() {
            &mut group.ready
        } else {
            &mut group.not_ready
        };
        list.push((pod.status.pod_ip.clone(), address(object, pod, service)));
    }
    (groups.into_values().map(SubsetBuilder::subset).collect(), is_over_capacity)
}

/// Addresses that share the same ports.
#[derive(Default)]
struct SubsetBuilder {
    ports: Vec<Value>,
    ready: Vec<(Str, Value)>,
    not_ready: Vec<(Str, Value)>,
}

impl SubsetBuilder {
    fn subset(self) -> Value {
        let mut subset = Fields::new();
        for (name, mut list) in [("addresses", self.ready), ("notReadyAddresses", self.not_ready)] {
            list.shared_sort_by(|a, b| a.0.cmp(&b.0));
            if !list.is_empty() {
                let addresses: Value = list.into_iter().map(|(_, address)| address).collect();
                subset.insert(name, addresses);
            }
        }
        if !self.ports.is_empty() {
            subset.insert("ports", self.ports.into());
        }
        subset.into()
    }
}

/// Builds a pod's EndpointAddress. Models podToEndpointAddressForService.
fn address(object: &Object, pod: &Pod, service: &Typed<Service>) -> Value {
    let meta = object.meta();
    let target = Value::map([
        ("kind", Value::from("Pod")),
        ("name", meta.name.clone().into()),
        ("namespace", meta.namespace.clone().into()),
        ("uid", meta.uid.to_string().into()),
    ]);
    let mut address = Value::map([("ip", pod.status.pod_ip.clone().into()), ("targetRef", target)]);
    if !pod.spec.node_name.is_empty() {
        *address.entry("nodeName") = pod.spec.node_name.clone().into();
    }
    if !pod.spec.hostname.is_empty() && pod.spec.subdomain == service.name() {
        *address.entry("hostname") = pod.spec.hostname.clone().into();
    }
    address
}

fn port(port: &EndpointPort) -> Value {
    let mut fields = Value::map([
        ("port", Value::from(port.port.unwrap_or(0))),
        ("protocol", port.protocol.clone().unwrap_or_default().into()),
    ]);
    for (key, text) in [("name", &port.name), ("appProtocol", &port.app_protocol)] {
        if let Some(text) = text.as_ref().filter(|text| !text.is_empty()) {
            *fields.entry(key) = text.clone().into();
        }
    }
    fields
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::document;

    #[track_caller]
    fn check(service: &str, pods: &[&str], expected: &str) {
        let load = |resource, text: &str| Object::load(resource, &document(text));
        let service = load(Resource::SERVICES, service).typed().expect("a Service");
        let pods: Vec<Object> = pods.iter().map(|text| load(Resource::PODS, text)).collect();
        let (subsets, is_over_capacity) = subsets(&service, &pods.iter().collect::<Vec<_>>());
        assert!(!is_over_capacity);
        assert_eq!(subsets.to_json(), document(expected).to_json());
    }

    const WEB: &str = "{metadata: {name: web}, spec: {clusterIP: 10.96.0.7, selector: {a: b}, \
                       ports: [{port: 80, targetPort: http, protocol: TCP}]}}";

    fn pod(name: &str, ip: &str, port: u16, ready: &str) -> String {
        format!(
            "{{metadata: {{name: {name}, namespace: d}}, spec: {{nodeName: n, containers: [{{name: \
             c, ports: [{{name: http, containerPort: {port}, protocol: TCP}}]}}]}}, status: \
             {{podIP: {ip}, conditions: [{{type: Ready, status: '{ready}'}}]}}}}"
        )
    }

    #[test]
    fn addresses_are_grouped_by_ports() {
        let target = |name: &str| {
            format!(
                "{{kind: Pod, name: {name}, namespace: d, uid: \
                 00000000-0000-0000-0000-000000000000}}"
            )
        };
        let address = |name: &str, ip: &str| {
            format!("{{ip: {ip}, nodeName: n, targetRef: {}}}", target(name))
        };
        let [a, b, c] =
            [("a", "10.0.0.2"), ("b", "10.0.0.1"), ("c", "10.0.0.3")].map(|(n, ip)| address(n, ip));
        check(
            WEB,
            &[
                &pod("a", "10.0.0.2", 8080, "True"),
                &pod("b", "10.0.0.1", 8080, "True"),
                &pod("c", "10.0.0.3", 8080, "False"),
            ],
            &format!(
                "[{{addresses: [{b}, {a}], notReadyAddresses: [{c}], ports: [{{port: 8080, \
                 protocol: TCP}}]}}]"
            ),
        );
        check(WEB, &["{metadata: {name: new}, spec: {}, status: {}}"], "[]");
    }
}

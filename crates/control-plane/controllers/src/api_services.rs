//! The APIService availability controller: sets the `Available` condition of aggregated APIs.
//!
//! Models kube-aggregator's available_controller.go, which runs in the apiserver. Here it is an
//! ordinary controller, and it trusts the EndpointSlices without probing the server.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Call, Part, Patch};
use orrery_api::types::EndpointSlice;
use orrery_api::{Key, Object, Resource, Timestamp, Value};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng};

const API_SERVICES: Resource = Resource::APISERVICES;
/// Requeue interval for an unavailable APIService.
const RETRY_PERIOD: Duration = Duration::from_secs(5);

/// The APIService availability controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct ApiServices;

impl Controller for ApiServices {
    type Key = Key;
    type Progress = ();

    const PROFILE: Profile = Profile::named("apiservice-availability-controller");

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![API_SERVICES, Resource::SERVICES, Resource::ENDPOINTSLICES]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Key>) {
        let object = delta.object();
        if object.resource() == API_SERVICES {
            return queue.add(object.key());
        }
        for service in caches.of(API_SERVICES).objects().iter() {
            let target = service.part("spec").at("service");
            if target.at("namespace").text() == object.namespace() {
                queue.add(service.key());
            }
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<((), Replies)>,
    ) -> Next<()> {
        if resume.is_some() {
            return Next::Done;
        }
        let Some(object) = ctx.caches.of(API_SERVICES).get(key) else { return Next::Done };
        let value = object.to_value();
        let (condition_status, reason, message) =
            availability(ctx.caches, value.at_path(&["spec", "service"]));
        let existing = value.at_path(&["status", "conditions"]).items();
        let existing = existing.iter().find(|it| it.at("type").text() == "Available");
        let is_same = |it: &&Value| {
            it.at("status").text() == condition_status
                && it.at("reason").text() == reason
                && it.at("message").text() == message
        };
        if existing.filter(is_same).is_some() {
            return if condition_status == "True" {
                Next::Done
            } else {
                Next::Requeue(RETRY_PERIOD)
            };
        }
        let condition = Value::map([
            ("lastTransitionTime", Timestamp::at(ctx.now).to_string().into()),
            ("message", message.into()),
            ("reason", reason.into()),
            ("status", condition_status.into()),
            ("type", "Available".into()),
        ]);
        let status = Value::map([("conditions", vec![condition].into())]);
        let patch = Patch::Merge(Value::map([("status", status)]));
        let call =
            Call::Patch { resource: API_SERVICES, key: key.clone(), part: Part::Status, patch };
        Next::Call(vec![call], ())
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(API_SERVICES, key.clone())
    }
}

/// Returns the status, reason and message of the `Available` condition for a backing Service.
fn availability(caches: &Caches, service: &Value) -> (&'static str, &'static str, String) {
    if service.is_null() {
        return ("True", "Local", "Local APIServices are always available".to_owned());
    }
    let namespace = service.at("namespace").text();
    let name = service.at("name").text();
    let key = Key::new(namespace, name);
    let Some(found) = caches.of(Resource::SERVICES).get(&key).map(Object::to_value) else {
        let message = format!("service/{name} in \"{namespace}\" is not present");
        return ("False", "ServiceNotFound", message);
    };
    let port_number = service.at("port").as_int().unwrap_or(443);
    let ports = found.at_path(&["spec", "ports"]).items();
    let port = ports.iter().find(|port| port.at("port").as_int() == Some(port_number));
    let port = port.map_or("", |port| port.at("name").text());
    let slices = caches.of(Resource::ENDPOINTSLICES).objects().in_namespace(namespace);
    let belongs_to_service = |slice: &&Object| {
        slice.meta().labels.get("kubernetes.io/service-name").is_some_and(|it| it == name)
    };
    let mut ready = slices
        .filter(belongs_to_service)
        .filter_map(Object::get::<EndpointSlice>)
        .flat_map(|slice| {
            slice.body.endpoints.iter().filter(|endpoint| endpoint.conditions.ready != Some(false))
        });
    if ready.next().is_none() {
        let message = format!(
            "endpoints for service/{name} in \"{namespace}\" have no addresses with port name \
             \"{port}\""
        );
        return ("False", "MissingEndpoints", message);
    }
    ("True", "Passed", "all checks passed".to_owned())
}

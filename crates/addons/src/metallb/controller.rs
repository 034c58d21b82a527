//! The MetalLB controller: assigns addresses from pools to Services of type LoadBalancer.
//!
//! Models controller/service.go and controller/main.go. A Service's status is the source of truth;
//! the in-memory allocations only prevent conflicts.

use std::net::Ipv4Addr;

use super::allocation::{Allocations, Needs};
use super::pools::Pool;
use super::{given, is_ours, own, pools};
use crate::{Caches, Place, Program, Subject, Tasks, Work};
use orrery_api::rpc::{Call, Part, Payload, Selection};
use orrery_api::types::{LoadBalancerStatus, Service, ServiceStatus};
use orrery_api::{Key, Object, Resource, Str, Typed, Value, base64};
use orrery_client::Delta;
use orrery_sim::{Rng, Set, SharedSort};

/// Name of the Secret with which speakers authenticate each other.
const MEMBERLIST: &str = "memberlist";
/// Annotation that names the pool of a Service's address.
const FROM_POOL: &str = "metallb.io/ip-allocated-from-pool";

#[derive(Clone, Debug)]
pub struct Controller {
    pod: Object,
    pools: Vec<Pool>,
    allocations: Allocations,
    /// Services whose allocation failed.
    waiting: Set<Key>,
}

/// Returns a MetalLB annotation of a Service, under the current or the legacy prefix.
pub fn annotation(service: &Typed<Service>, name: &str) -> Str {
    let said = |prefix: &str| service.meta().annotation(&format!("{prefix}/{name}"));
    said("metallb.io").or_else(|| said("metallb.universe.tf")).unwrap_or_default().into()
}

impl Controller {
    /// Creates the controller for a newly started container.
    pub fn begin(place: &Place, _: Rng) -> Self {
        Self {
            pod: place.pod.clone(),
            pools: Vec::new(),
            allocations: Allocations::default(),
            waiting: Set::new(),
        }
    }

    /// Allocates an address for a Service and returns it with its pool, or an error message.
    fn allocate(
        &mut self,
        service: &Typed<Service>,
        caches: &Caches,
    ) -> Result<(Ipv4Addr, Str), String> {
        let (key, needs) = (service.key(), Needs::of(service));
        let pool = annotation(service, "address-pool");
        if let Some(ip) = wanted(service)? {
            let found = self.allocations.assign(&key, ip, needs, &self.pools)?;
            if !pool.is_empty() && found != pool {
                self.allocations.release(&key);
                return Err(format!(
                    "requested loadBalancer IP(s) [\"{ip}\"] is not compatible with requested address \
                     pool {pool}"
                ));
            }
            return Ok((ip, found));
        }
        if !pool.is_empty() {
            let known = self.pools.iter().find(|known| known.name == pool);
            let known = known.ok_or_else(|| format!("unknown pool \"{pool}\""))?;
            let ip = self.allocations.assign_any(&key, &needs, known);
            let ip = ip.ok_or_else(|| format!("no available IPs in pool \"{pool}\""))?;
            return Ok((ip, pool));
        }
        let turn = |pool| Pool::turn(pool, service, caches).map(|turn| (turn, pool));
        let mut all: Vec<(i64, &Pool)> = self.pools.iter().filter_map(turn).collect();
        all.shared_sort_by_key(|(turn, _)| *turn);
        let mut tried = all.into_iter().map(|(_, pool)| pool);
        let found = tried.find_map(|pool| {
            Some((self.allocations.assign_any(&key, &needs, pool)?, pool.name.clone()))
        });
        found.ok_or_else(|| "no available IPs".to_owned())
    }

    /// Returns the pool if a Service can keep its address, `None` if it now requests another
    /// address or pool, or an error to report as an event.
    fn keeps(&mut self, service: &Typed<Service>, ip: Ipv4Addr) -> Result<Option<Str>, String> {
        let needs = Needs::of(service);
        let pool = self.allocations.assign(&service.key(), ip, needs, &self.pools)?;
        let asked = annotation(service, "address-pool");
        let has_other = !asked.is_empty() && asked != pool;
        let wants_other = wanted(service)?.is_some_and(|wanted| wanted != ip);
        Ok((!has_other && !wants_other).then_some(pool))
    }

    fn on_service(&mut self, key: &Key, work: &mut Work<'_>) {
        let service = work.caches.typed::<Service>(key);
        let ours = service.filter(|service| is_ours(service) && !self.pools.is_empty());
        let Some(service) = ours else {
            self.release(key, work);
            if let Some(service) = work.caches.typed::<Service>(key)
                && given(&service).is_some()
                && service.meta().annotation(FROM_POOL).is_some()
            {
                work.ask(update(&service, None));
            }
            return;
        };
        let before = given(&service);
        if let Some(ip) = before {
            if let Err(why) = wanted(&service) {
                let why = format!("invalid requested loadbalancer IPs: {why}");
                return work.warning(service.object(), "LoadBalancerFailed", why);
            }
            match self.keeps(&service, ip) {
                Ok(Some(pool)) => {
                    if service.meta().annotation(FROM_POOL) != Some(&*pool) {
                        work.ask(update(&service, Some((ip, pool))));
                    }
                    return;
                }
                Ok(None) => {}
                Err(why) => work.normal(
                    service.object(),
                    "ClearAssignment",
                    format!(
                        "current IP for \"{key}\" not allowed by config, will attempt for new IP \
                         assignment: {why}"
                    ),
                ),
            }
        }
        self.release(key, work);
        match self.allocate(&service, work.caches) {
            Ok((ip, pool)) => {
                work.normal(service.object(), "IPAllocated", format!("Assigned IP [\"{ip}\"]"));
                work.ask(update(&service, Some((ip, pool))));
            }
            Err(why) => {
                let why = format!("Failed to allocate IP for \"{key}\": {why}");
                work.warning(service.object(), "AllocationFailed", why);
                self.waiting.add(key.clone());
                if before.is_some() {
                    work.ask(update(&service, None));
                }
            }
        }
    }

    /// Releases a Service's address and requeues the Services that are waiting for one.
    fn release(&mut self, key: &Key, work: &mut Work<'_>) {
        self.waiting.remove(key);
        if self.allocations.release(key) {
            let waiting = std::mem::take(&mut self.waiting);
            waiting.keys().for_each(|key| work.add(Resource::SERVICES, key.clone()));
        }
    }
}

impl Program for Controller {
    fn source(&self) -> Str {
        Str::new_static("metallb-controller")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![
            Selection::all(Resource::SERVICES),
            Selection::all(Resource::NAMESPACES),
            own(Resource::SECRETS, &self.pod),
            own(pools(), &self.pod),
        ]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Tasks<'_>) {
        let object = delta.object();
        match object.resource() {
            Resource::SERVICES => tasks.add(Resource::SERVICES, object.key()),
            resource if resource == pools() => {
                self.pools = Pool::all(caches);
                tasks.add_all(Resource::SERVICES, caches);
            }
            _ => {}
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Tasks<'_>) {
        self.pools = Pool::all(caches);
        tasks.add(Resource::SECRETS, Key::new(self.pod.namespace(), MEMBERLIST));
        let services = caches.all(Resource::SERVICES);
        // Services that have an address are processed first, so that they keep it.
        let has_one =
            |object: &&Object| object.get::<Service>().is_some_and(|it| given(it).is_some());
        let (first, others): (Vec<&Object>, Vec<&Object>) = services.iter().partition(has_one);
        for service in first.into_iter().chain(others) {
            tasks.add(Resource::SERVICES, service.key());
        }
    }

    fn look_after(&mut self, (resource, key): &Subject, work: &mut Work<'_>) {
        match *resource {
            Resource::SECRETS if work.caches.get(*resource, key).is_none() => {
                work.ask(secret(&self.pod));
            }
            Resource::SERVICES => self.on_service(key, work),
            _ => {}
        }
    }
}

/// Returns the specific address that a Service requests, if any.
fn wanted(service: &Typed<Service>) -> Result<Option<Ipv4Addr>, String> {
    let said = annotation(service, "loadBalancerIPs");
    let field = service.spec.other("loadBalancerIP").map(Value::text).unwrap_or_default();
    let (what, text) = match said.as_str() {
        "" => ("spec.loadBalancerIP", field),
        said => ("metallb.io/loadBalancerIPs", said),
    };
    match text {
        "" => Ok(None),
        text => text.parse().map(Some).map_err(|_| format!("invalid {what} \"{text}\"")),
    }
}

/// Returns the request that sets or clears a Service's address and pool annotation.
fn update(service: &Typed<Service>, given: Option<(Ipv4Addr, Str)>) -> Call {
    let ingress = given
        .iter()
        .map(|(ip, _)| Value::map([("ip", ip.to_string().into()), ("ipMode", Value::from("VIP"))]));
    let load_balancer = LoadBalancerStatus { ingress: ingress.collect(), ..Default::default() };
    let new = service.with(|it| {
        it.status = ServiceStatus { load_balancer, ..(*it.status).clone() }.into();
    });
    let new = new.with_meta(|meta| {
        meta.annotations = match &given {
            Some((_, pool)) => meta.annotations.with(FROM_POOL, pool.clone()),
            None => meta.annotations.without(FROM_POOL),
        };
    });
    let (resource, key) = (Resource::SERVICES, service.key());
    Call::Update { resource, key, part: Part::Status, body: Payload::Object(new.object().clone()) }
}

/// Returns the request that creates the memberlist Secret.
fn secret(pod: &Object) -> Call {
    let key = base64::encode(pod.uid().to_string().as_bytes());
    let metadata = Value::map([
        ("name", Value::from(MEMBERLIST)),
        ("namespace", Value::from(pod.namespace())),
    ]);
    let body = Value::map([
        ("apiVersion", Value::from("v1")),
        ("kind", Value::from("Secret")),
        ("metadata", metadata),
        ("type", Value::from("Opaque")),
        ("data", Value::map([("secretkey", key.into())])),
    ]);
    let (resource, namespace) = (Resource::SECRETS, pod.namespace().into());
    Call::Create { resource, namespace, body: Payload::Text(body) }
}

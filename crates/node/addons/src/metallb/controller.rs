//! The MetalLB controller: assigns addresses from pools to Services of type LoadBalancer.
//!
//! Models controller/service.go and controller/main.go. A Service's status is the source of truth;
//! the in-memory allocations only prevent conflicts.

use std::net::Ipv4Addr;

use super::allocation::{Allocations, Requirements};
use super::pools::{Pool, invalid_range};
use super::{assigned_ip, in_pod_namespace, is_ours, pools};
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, Part, Payload, Selection};
use orrery_api::types::{LoadBalancerStatus, Service, ServiceStatus};
use orrery_api::{Key, Object, Resource, Str, Typed, Value, base64};
use orrery_client::Delta;
use orrery_sim::{Rng, Set, SharedSort};

/// Name of the Secret with which speakers authenticate each other.
const MEMBERLIST: &str = "memberlist";
/// Annotation that names the pool of a Service's address.
const FROM_POOL: &str = "metallb.io/ip-allocated-from-pool";
/// The deprecated prefix of annotations.
const OLD_PREFIX: &str = "metallb.universe.tf";

#[derive(Clone, Debug)]
pub(crate) struct MetalLbController {
    pod: Object,
    /// The `loadBalancerClass` of the Services that it serves.
    class: Str,
    pools: Vec<Pool>,
    allocations: Allocations,
    /// Services whose allocation failed.
    waiting: Set<Key>,
}

/// Returns a MetalLB annotation of a Service, under the current or the legacy prefix.
pub(super) fn annotation(service: &Typed<Service>, name: &str) -> Str {
    let with_prefix = |prefix: &str| service.meta().annotation(&format!("{prefix}/{name}"));
    with_prefix("metallb.io").or_else(|| with_prefix(OLD_PREFIX)).unwrap_or_default().into()
}

impl MetalLbController {
    /// Creates the controller for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        Self {
            pod: ctx.pod.clone(),
            class: ctx.flags().text("lb-class", ""),
            pools: Vec::new(),
            allocations: Allocations::default(),
            waiting: Set::new(),
        }
    }

    /// Assigns a specific address to a Service and returns its pool, or an error message.
    fn assign(
        &mut self,
        service: &Typed<Service>,
        ip: Ipv4Addr,
        caches: &Caches,
    ) -> Result<Str, String> {
        if let Some(pool) = self.pools.iter().find(|pool| pool.contains(ip)) {
            check_admission(pool, service, caches)?;
        }
        self.allocations.assign(&service.key(), ip, Requirements::of(service), &self.pools)
    }

    /// Allocates an address for a Service and returns it with its pool, or an error message.
    fn allocate(
        &mut self,
        service: &Typed<Service>,
        caches: &Caches,
    ) -> Result<(Ipv4Addr, Str), String> {
        let key = service.key();
        let requirements = Requirements::of(service);
        let pool = annotation(service, "address-pool");
        if let Some(ip) = requested_ip(service)? {
            let found = self.assign(service, ip, caches)?;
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
            let named = self.pools.iter().find(|named| named.name == pool);
            let named = named.ok_or_else(|| format!("unknown pool \"{pool}\""))?;
            check_admission(named, service, caches)?;
            let ip = self.allocations.assign_any(&key, &requirements, named);
            let ip = ip.ok_or_else(|| format!("no available IPs in pool \"{pool}\""))?;
            return Ok((ip, pool));
        }
        let priority =
            |pool| Pool::priority_for(pool, service, caches).map(|priority| (priority, pool));
        let mut all: Vec<(i64, &Pool)> = self.pools.iter().filter_map(priority).collect();
        all.shared_sort_by_key(|(priority, _)| *priority);
        let mut tried = all.into_iter().map(|(_, pool)| pool);
        let found = tried.find_map(|pool| {
            Some((self.allocations.assign_any(&key, &requirements, pool)?, pool.name.clone()))
        });
        found.ok_or_else(|| "no available IPs".to_owned())
    }

    /// Returns the pool if a Service can keep its address, `None` if it now requests another
    /// address or pool, or an error to report as an event.
    fn revalidate(
        &mut self,
        service: &Typed<Service>,
        ip: Ipv4Addr,
        caches: &Caches,
    ) -> Result<Option<Str>, String> {
        let pool = self.assign(service, ip, caches)?;
        let requested_pool = annotation(service, "address-pool");
        let has_other = !requested_pool.is_empty() && requested_pool != pool;
        let wants_other = requested_ip(service)?.is_some_and(|requested| requested != ip);
        Ok((!has_other && !wants_other).then_some(pool))
    }

    fn on_service(&mut self, key: &Key, work: &mut ReconcileContext<'_>) {
        let service = work.caches.typed::<Service>(key);
        let ours =
            service.filter(|service| is_ours(service, &self.class) && !self.pools.is_empty());
        let Some(service) = ours else {
            self.release(key, work);
            if let Some(service) = work.caches.typed::<Service>(key)
                && assigned_ip(&service).is_some()
                && service.meta().annotation(FROM_POOL).is_some()
            {
                work.request(update(&service, None));
            }
            return;
        };
        let before = assigned_ip(&service);
        if let Some(ip) = before {
            if let Err(error) = requested_ip(&service) {
                let error = format!("invalid requested loadbalancer IPs: {error}");
                return work.warning(service.object(), "LoadBalancerFailed", error);
            }
            match self.revalidate(&service, ip, work.caches) {
                Ok(Some(pool)) => {
                    if service.meta().annotation(FROM_POOL) != Some(&*pool) {
                        work.request(update(&service, Some((ip, pool))));
                    }
                    return;
                }
                Ok(None) => {}
                Err(error) => work.normal(
                    service.object(),
                    "ClearAssignment",
                    format!(
                        "current IP for \"{key}\" not allowed by config, will attempt for new IP \
                         assignment: {error}"
                    ),
                ),
            }
        }
        self.release(key, work);
        match self.allocate(&service, work.caches) {
            Ok((ip, pool)) => {
                work.normal(service.object(), "IPAllocated", format!("Assigned IP [\"{ip}\"]"));
                for (key, _) in
                    service.meta().annotations.iter().filter(|it| it.0.starts_with(OLD_PREFIX))
                {
                    let message = format!("Service uses deprecated annotation {key}");
                    work.warning(service.object(), "deprecatedAnnotation", message);
                }
                work.request(update(&service, Some((ip, pool))));
            }
            Err(error) => {
                let error = format!("Failed to allocate IP for \"{key}\": {error}");
                work.warning(service.object(), "AllocationFailed", error);
                self.waiting.add(key.clone());
                if before.is_some() {
                    work.request(update(&service, None));
                }
            }
        }
    }

    /// Releases a Service's address and requeues the Services that are waiting for one.
    fn release(&mut self, key: &Key, work: &mut ReconcileContext<'_>) {
        self.waiting.remove(key);
        if self.allocations.release(key) {
            let waiting = std::mem::take(&mut self.waiting);
            waiting.keys().for_each(|key| work.add(Resource::SERVICES, key.clone()));
        }
    }
}

impl Addon for MetalLbController {
    fn source(&self) -> Str {
        Str::new_static("metallb-controller")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![
            Selection::all(Resource::SERVICES),
            Selection::all(Resource::NAMESPACES),
            in_pod_namespace(Resource::SECRETS, &self.pod),
            in_pod_namespace(pools(), &self.pod),
        ]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        let object = delta.object();
        match object.resource() {
            Resource::SERVICES => tasks.add(Resource::SERVICES, object.key()),
            resource if resource == pools() => {
                self.pools = Pool::all(caches);
                tasks.add(resource, object.key());
                tasks.add_all(Resource::SERVICES, caches);
            }
            _ => {}
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        self.pools = Pool::all(caches);
        tasks.add_all(pools(), caches);
        tasks.add(Resource::SECRETS, Key::new(self.pod.namespace(), MEMBERLIST));
        let services = caches.all(Resource::SERVICES);
        // Services that have an address are processed first, so that they keep it.
        let has_ip =
            |object: &&Object| object.get::<Service>().is_some_and(|it| assigned_ip(it).is_some());
        let (first, others): (Vec<&Object>, Vec<&Object>) = services.iter().partition(has_ip);
        for service in first.into_iter().chain(others) {
            tasks.add(Resource::SERVICES, service.key());
        }
    }

    fn reconcile(&mut self, (resource, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        match *resource {
            Resource::SECRETS if work.caches.get(*resource, key).is_none() => {
                work.request(secret(&self.pod));
            }
            Resource::SERVICES => self.on_service(key, work),
            _ => {
                let Some(pool) = work.caches.get(pools(), key) else { return };
                work.warn_of_unsimulated(pool);
                // Upstream's webhook refuses such a pool.
                if let Some(error) = invalid_range(pool) {
                    work.warning(pool, "InvalidConfiguration", error);
                }
            }
        }
    }
}

fn check_admission(pool: &Pool, service: &Typed<Service>, caches: &Caches) -> Result<(), String> {
    match pool.admits(service, caches) {
        true => Ok(()),
        false => Err(format!("pool {} not compatible for ip assignment", pool.name)),
    }
}

/// Returns the specific address that a Service requests, if any.
fn requested_ip(service: &Typed<Service>) -> Result<Option<Ipv4Addr>, String> {
    let annotated = annotation(service, "loadBalancerIPs");
    let field = service.spec.other("loadBalancerIP").map(Value::text).unwrap_or_default();
    let (source, text) = match annotated.as_str() {
        "" => ("spec.loadBalancerIP", field),
        annotated if field.is_empty() => ("metallb.io/loadBalancerIPs", annotated.trim()),
        _ => {
            let both = "metallb.io/loadBalancerIPs and svc.Spec.LoadBalancerIP";
            return Err(format!("service can not have both {both}"));
        }
    };
    match text {
        "" => Ok(None),
        text => text.parse().map(Some).map_err(|_| format!("invalid {source} \"{text}\"")),
    }
}

/// Returns the request that sets or clears a Service's address and pool annotation.
fn update(service: &Typed<Service>, assignment: Option<(Ipv4Addr, Str)>) -> Call {
    let ingress = assignment
        .iter()
        .map(|(ip, _)| Value::map([("ip", ip.to_string().into()), ("ipMode", Value::from("VIP"))]));
    let load_balancer = LoadBalancerStatus { ingress: ingress.collect(), ..Default::default() };
    let new = service.with(|it| {
        it.status = ServiceStatus { load_balancer, ..(*it.status).clone() }.into();
    });
    let new = new.with_meta(|meta| {
        meta.annotations = match &assignment {
            Some((_, pool)) => meta.annotations.with(FROM_POOL, pool.clone()),
            None => meta.annotations.without(FROM_POOL),
        };
    });
    let resource = Resource::SERVICES;
    let key = service.key();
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
    let resource = Resource::SECRETS;
    let namespace = pod.namespace().into();
    Call::Create { resource, namespace, body: Payload::Text(body) }
}

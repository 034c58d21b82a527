//! The service controller: creates and deletes a cloud load balancer for each Service of type
//! LoadBalancer.
//!
//! Models service/controller.go.

use super::{TO_BE_DELETED, has_taint};
use crate::csi::without_finalizer;
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, Part, Patch, Selection};
use orrery_api::types::{Node, Service, ServicePort};
use orrery_api::{Key, Object, Resource, Str, StrMap, Typed, Uid, Value};
use orrery_client::Delta;
use orrery_cloud::{BalancerSpec, CloudReply, CloudRequest, Port};
use orrery_sim::{Duration, Rng, VecMap};

/// Finalizer that holds a Service until its load balancer is deleted.
const FINALIZER: &str = "service.kubernetes.io/load-balancer-cleanup";
/// Label that excludes a node from load balancers.
const EXCLUDED: &str = "node.kubernetes.io/exclude-from-external-load-balancers";

/// Initial and maximum delay of the exponential retry backoff.
const RETRY: (Duration, Duration) = (Duration::from_secs(5), Duration::from_secs(300));
/// Maximum length of the node list in an event.
const NAMES_MAX: usize = 1024;

#[derive(Clone, Debug)]
pub(crate) struct ServiceController {
    /// The backend nodes of all load balancers: name and provider ID.
    nodes: Vec<(Str, Str)>,
    cached: VecMap<Key, CachedService>,
}

/// The cached state of a Service that has or needs a load balancer.
#[derive(Clone, Debug)]
struct CachedService {
    /// The Service as last synced.
    service: Typed<Service>,
    /// Whether the load balancer matches `service`.
    is_ensured: bool,
    operation: CloudOperation,
    /// The load balancer's backend nodes.
    nodes: Vec<Str>,
    failures: u32,
}

/// The cloud operation in progress for a Service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum CloudOperation {
    Idle,
    Ensuring,
    UpdatingHosts,
    Getting,
    Deleting,
}

/// The fields of a Service that its load balancer depends on. Models needsUpdate.
#[derive(PartialEq)]
struct BalancerInputs {
    uid: Uid,
    annotations: StrMap,
    ports: Vec<(Str, Str, i32, i32)>,
    external_ips: Vec<Str>,
    others: Vec<Value>,
}

impl ServiceController {
    /// Creates the controller for a newly started container.
    pub(crate) fn begin(_: &ProgramContext, _: Rng) -> Self {
        Self { nodes: Vec::new(), cached: VecMap::new() }
    }

    /// Recomputes the backend nodes and, if they changed, enqueues every ensured Service.
    fn on_nodes(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        let nodes = caches.all(Resource::NODES).iter().filter_map(|node| node.typed::<Node>());
        let nodes = nodes.filter(|node| {
            let meta = node.meta();
            !meta.is_deleting()
                && meta
                    .label(EXCLUDED)
                    .is_none_or(|value| orrery_api::parse_bool(value) == Ok(false))
                && !has_taint(node, TO_BE_DELETED)
        });
        let nodes: Vec<_> =
            nodes.map(|node| (node.name().into(), node.spec.provider_id.clone())).collect();
        if nodes != self.nodes {
            self.nodes = nodes;
            let ensured = self.cached.iter().filter(|(_, cached)| cached.is_ensured);
            ensured.for_each(|(key, _)| tasks.add(Resource::SERVICES, key.clone()));
        }
    }

    fn names(&self) -> Vec<Str> {
        self.nodes.iter().map(|(name, _)| name.clone()).collect()
    }

    /// Starts the cloud operation that a Service needs, if any.
    fn sync(
        &mut self,
        key: &Key,
        service: Option<Typed<Service>>,
        work: &mut ReconcileContext<'_>,
    ) {
        let names = self.names();
        let is_same = |cached: &CachedService| {
            service.as_ref().is_some_and(|service| service.uid() == cached.service.uid())
        };
        if let Some(cached) = self.cached.get_mut(key).filter(|cached| !is_same(cached)) {
            // The Service was deleted before its load balancer was.
            cached.operation = CloudOperation::Deleting;
            work.normal(cached.service.object(), "DeletingLoadBalancer", "Deleting load balancer");
            return work.cloud_request(CloudRequest::DeleteLoadBalancer(cached.service.uid()));
        }
        let Some(service) = service else { return };
        if !wants_load_balancer(&service) || service.meta().is_deleting() {
            if has_finalizer(&service) {
                let cached =
                    self.cached.entry(key.clone()).or_insert_with(|| CachedService::of(&service));
                cached.operation = CloudOperation::Getting;
                return work.cloud_request(CloudRequest::GetLoadBalancer(service.uid()));
            }
            self.cached.remove(key);
            return;
        }
        let cached = self.cached.entry(key.clone()).or_insert_with(|| CachedService::of(&service));
        if cached.is_ensured && BalancerInputs::of(&cached.service) == BalancerInputs::of(&service)
        {
            if cached.nodes != names {
                cached.nodes.clone_from(&names);
                cached.operation = CloudOperation::UpdatingHosts;
                work.cloud_request(CloudRequest::UpdateLoadBalancer(service.uid(), names));
            }
            return;
        }
        work.normal(service.object(), "EnsuringLoadBalancer", "Ensuring load balancer");
        if names.is_empty() {
            let message = "There are no available nodes for LoadBalancer";
            work.warning(service.object(), "UnAvailableLoadBalancer", message);
        }
        if !has_finalizer(&service) {
            work.request(with_finalizer(service.object()));
        }
        let order =
            CloudRequest::EnsureLoadBalancer(service.uid(), desired_balancer(&service, &names));
        (cached.is_ensured, cached.nodes, cached.operation) =
            (false, names, CloudOperation::Ensuring);
        cached.service = service;
        work.cloud_request(order);
    }

    /// Handles the result of a cloud operation.
    fn on_cloud_result(
        &mut self,
        key: &Key,
        result: Result<CloudReply, Str>,
        work: &mut ReconcileContext<'_>,
    ) {
        let Some(cached) = self.cached.get_mut(key) else { return };
        let operation = std::mem::replace(&mut cached.operation, CloudOperation::Idle);
        let service = work.caches.typed::<Service>(key);
        let service = service.filter(|it| it.uid() == cached.service.uid());
        let object = service.as_ref().unwrap_or(&cached.service).object().clone();
        match (operation, result) {
            (CloudOperation::Ensuring, Ok(CloudReply::Balancer(Some(ip)))) => {
                (cached.is_ensured, cached.failures) = (true, 0);
                work.normal(&object, "EnsuredLoadBalancer", "Ensured load balancer");
                let ingress = Value::map([("ip", ip.to_string().into()), ("ipMode", "VIP".into())]);
                let ingress = vec![ingress];
                if service.is_some_and(|it| *it.status.load_balancer.ingress != *ingress) {
                    work.request(with_ingress(key, ingress.into()));
                }
            }
            (CloudOperation::UpdatingHosts, Ok(_)) => {
                let message = "Updated load balancer with new hosts";
                work.normal(&object, "UpdatedLoadBalancer", message);
            }
            (CloudOperation::UpdatingHosts, Err(error)) => {
                cached.is_ensured = false;
                let message = format!(
                    "Error updating load balancer with new hosts {} [node names limited, total \
                     number of nodes: {}], error: {error}",
                    names_in_event(&cached.nodes),
                    cached.nodes.len()
                );
                work.warning(&object, "UpdateLoadBalancerFailed", message);
                work.requeue_after(cached.next_retry_delay());
            }
            (CloudOperation::Getting, Ok(CloudReply::Balancer(Some(_)))) => {
                cached.operation = CloudOperation::Deleting;
                work.normal(&object, "DeletingLoadBalancer", "Deleting load balancer");
                work.cloud_request(CloudRequest::DeleteLoadBalancer(cached.service.uid()));
            }
            (CloudOperation::Getting | CloudOperation::Deleting, Ok(_)) => {
                self.cached.remove(key);
                work.normal(&object, "DeletedLoadBalancer", "Deleted load balancer");
                let Some(service) = service else {
                    // A new Service with the same name may exist by now.
                    return work.add(Resource::SERVICES, key.clone());
                };
                let is_deleting = service.meta().is_deleting();
                if !is_deleting && !service.status.load_balancer.ingress.is_empty() {
                    work.request(with_ingress(key, Value::Null));
                }
                without_finalizer(service.object(), FINALIZER)
                    .into_iter()
                    .for_each(|it| work.request(it));
            }
            (_, Err(error)) => {
                let verb = if operation == CloudOperation::Ensuring { "ensure" } else { "delete" };
                let message =
                    format!("Error syncing load balancer: failed to {verb} load balancer: {error}");
                work.warning(&object, "SyncLoadBalancerFailed", message);
                work.requeue_after(cached.next_retry_delay());
            }
            _ => {}
        }
    }
}

impl CachedService {
    fn of(service: &Typed<Service>) -> Self {
        let operation = CloudOperation::Idle;
        let nodes = Vec::new();
        Self { service: service.clone(), is_ensured: false, operation, nodes, failures: 0 }
    }

    /// Counts a failure and returns the delay before the retry.
    fn next_retry_delay(&mut self) -> Duration {
        let next_retry_delay = RETRY.0.saturating_mul(1 << self.failures.min(9)).min(RETRY.1);
        self.failures += 1;
        next_retry_delay
    }
}

impl Addon for ServiceController {
    fn source(&self) -> Str {
        Str::new_static("service-controller")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection::all(Resource::SERVICES), Selection::all(Resource::NODES)]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        if delta.object().resource() == Resource::NODES {
            return self.on_nodes(caches, tasks);
        }
        let typed = |object: &Option<Object>| object.as_ref()?.typed::<Service>();
        let before = typed(&delta.before);
        let after = typed(&delta.after);
        let needs_cleanup = |service: &Typed<Service>| {
            has_finalizer(service)
                && (service.meta().is_deleting() || !wants_load_balancer(service))
        };
        let inputs = |service: &Option<Typed<Service>>| {
            Some(BalancerInputs::of(service.as_ref().filter(|it| wants_load_balancer(it))?))
        };
        if inputs(&before) != inputs(&after) || after.as_ref().is_some_and(needs_cleanup) {
            tasks.add(Resource::SERVICES, delta.object().key());
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        self.on_nodes(caches, tasks);
        tasks.add_all(Resource::SERVICES, caches);
    }

    fn reconcile(&mut self, (_, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        match work.cloud_result.take() {
            Some(result) => self.on_cloud_result(key, result, work),
            None => self.sync(key, work.caches.typed(key), work),
        }
    }
}

impl BalancerInputs {
    fn of(service: &Typed<Service>) -> Self {
        const OTHERS: [&str; 6] = [
            "externalTrafficPolicy",
            "healthCheckNodePort",
            "loadBalancerIP",
            "loadBalancerSourceRanges",
            "sessionAffinity",
            "sessionAffinityConfig",
        ];
        let port = |port: &ServicePort| {
            (port.name.clone(), port.protocol.clone(), port.port, port.node_port)
        };
        Self {
            uid: service.uid(),
            annotations: service.meta().annotations.clone(),
            ports: service.spec.ports.iter().map(port).collect(),
            external_ips: service.spec.external_ips.to_vec(),
            others: OTHERS.iter().filter_map(|name| service.spec.other(name).cloned()).collect(),
        }
    }
}

/// Returns whether a Service is of type LoadBalancer and has no `loadBalancerClass`.
fn wants_load_balancer(service: &Service) -> bool {
    let class = service.spec.other("loadBalancerClass").map(Value::text).unwrap_or_default();
    service.spec.kind == "LoadBalancer" && class.is_empty()
}

fn has_finalizer(service: &Typed<Service>) -> bool {
    service.meta().finalizers.iter().any(|finalizer| finalizer == FINALIZER)
}

fn with_finalizer(service: &Object) -> Call {
    let from = service.meta().clone();
    let mut to = from.clone();
    to.finalizers = to.finalizers.iter().cloned().chain([FINALIZER.into()]).collect();
    let patch = Patch::Metadata { from: from.into(), to: to.into() };
    Call::Patch { resource: Resource::SERVICES, key: service.key(), part: Part::Main, patch }
}

/// Returns the patch that sets a Service's `status.loadBalancer.ingress`.
fn with_ingress(key: &Key, ingress: Value) -> Call {
    let balancer = Value::map([("ingress", ingress)]);
    let status = Value::map([("loadBalancer", balancer)]);
    let patch = Patch::Merge(Value::map([("status", status)]));
    Call::Patch { resource: Resource::SERVICES, key: key.clone(), part: Part::Status, patch }
}

fn desired_balancer(service: &Typed<Service>, nodes: &[Str]) -> BalancerSpec {
    let port = |port: &ServicePort| Port {
        protocol: port.protocol.clone(),
        port: port.port,
        node_port: port.node_port,
    };
    BalancerSpec {
        service: service.key().as_str().into(),
        ports: service.spec.ports.iter().map(port).collect(),
        nodes: nodes.to_vec(),
        health_port: service
            .spec
            .other("healthCheckNodePort")
            .and_then(|it| it.as_int()?.try_into().ok()),
    }
}

/// Formats node names for an event, truncated to `NAMES_MAX`.
fn names_in_event(names: &[Str]) -> String {
    let mut text = String::new();
    for name in names {
        if text.len() + name.len() > NAMES_MAX {
            break;
        }
        text += if text.is_empty() { "" } else { " " };
        text += name;
    }
    format!("[{text}]")
}

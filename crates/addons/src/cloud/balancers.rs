//! The service controller: creates and deletes a cloud load balancer for each Service of type
//! LoadBalancer.
//!
//! Models service/controller.go.

use super::{LEAVING, has_taint};
use crate::csi::without_finalizer;
use crate::{Caches, Place, Program, Subject, Tasks, Work};
use orrery_api::rpc::{Call, Part, Patch, Selection};
use orrery_api::types::{Node, Service, ServicePort};
use orrery_api::{Key, Object, Resource, Str, StrMap, Typed, Uid, Value};
use orrery_client::Delta;
use orrery_cloud::{Delivery, Order, Port, Wanted};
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
pub struct Balancers {
    /// The backend nodes of all load balancers: name and provider ID.
    nodes: Vec<(Str, Str)>,
    known: VecMap<Key, Known>,
}

/// The cached state of a Service that has or needs a load balancer.
#[derive(Clone, Debug)]
struct Known {
    /// The Service as last synced.
    service: Typed<Service>,
    /// Whether the load balancer matches `service`.
    is_ensured: bool,
    doing: Doing,
    /// The load balancer's backend nodes.
    nodes: Vec<Str>,
    failures: u32,
}

/// The cloud operation in progress for a Service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Doing {
    Nothing,
    Making,
    Redirecting,
    Looking,
    Deleting,
}

/// The fields of a Service that its load balancer depends on. Models needsUpdate.
#[derive(PartialEq)]
struct Wishes {
    uid: Uid,
    annotations: StrMap,
    ports: Vec<(Str, Str, i32, i32)>,
    external: Vec<Str>,
    others: Vec<Value>,
}

impl Balancers {
    /// Creates the controller for a newly started container.
    pub fn begin(_: &Place, _: Rng) -> Self {
        Self { nodes: Vec::new(), known: VecMap::new() }
    }

    /// Recomputes the backend nodes and, if they changed, enqueues every ensured Service.
    fn on_nodes(&mut self, caches: &Caches, tasks: &mut Tasks<'_>) {
        let nodes = caches.all(Resource::NODES).iter().filter_map(|node| node.typed::<Node>());
        let nodes = nodes.filter(|node| {
            let meta = node.meta();
            !meta.is_deleting() && !meta.labels.contains_key(EXCLUDED) && !has_taint(node, LEAVING)
        });
        let nodes: Vec<_> =
            nodes.map(|node| (node.name().into(), node.spec.provider_id.clone())).collect();
        if nodes != self.nodes {
            self.nodes = nodes;
            let ensured = self.known.iter().filter(|(_, known)| known.is_ensured);
            ensured.for_each(|(key, _)| tasks.add(Resource::SERVICES, key.clone()));
        }
    }

    fn names(&self) -> Vec<Str> {
        self.nodes.iter().map(|(name, _)| name.clone()).collect()
    }

    /// Starts the cloud operation that a Service needs, if any.
    fn sync(&mut self, key: &Key, service: Option<Typed<Service>>, work: &mut Work<'_>) {
        let names = self.names();
        let is_same = |known: &Known| {
            service.as_ref().is_some_and(|service| service.uid() == known.service.uid())
        };
        if let Some(known) = self.known.get_mut(key).filter(|known| !is_same(known)) {
            // The Service was deleted before its load balancer was.
            known.doing = Doing::Deleting;
            work.normal(known.service.object(), "DeletingLoadBalancer", "Deleting load balancer");
            return work.order(Order::Unbalance(known.service.uid()));
        }
        let Some(service) = service else { return };
        if !wants_one(&service) || service.meta().is_deleting() {
            if has_finalizer(&service) {
                let known = self.known.entry(key.clone()).or_insert_with(|| Known::of(&service));
                known.doing = Doing::Looking;
                return work.order(Order::Seek(service.uid()));
            }
            self.known.remove(key);
            return;
        }
        let known = self.known.entry(key.clone()).or_insert_with(|| Known::of(&service));
        if known.is_ensured && Wishes::of(&known.service) == Wishes::of(&service) {
            if known.nodes != names {
                known.nodes.clone_from(&names);
                known.doing = Doing::Redirecting;
                work.order(Order::Redirect(service.uid(), names));
            }
            return;
        }
        work.normal(service.object(), "EnsuringLoadBalancer", "Ensuring load balancer");
        if names.is_empty() {
            let message = "There are no available nodes for LoadBalancer";
            work.warning(service.object(), "UnAvailableLoadBalancer", message);
        }
        if !has_finalizer(&service) {
            work.ask(with_finalizer(service.object()));
        }
        let order = Order::Balance(service.uid(), wanted(&service, &names));
        (known.is_ensured, known.nodes, known.doing) = (false, names, Doing::Making);
        known.service = service;
        work.order(order);
    }

    /// Handles the result of a cloud operation.
    fn on_delivery(&mut self, key: &Key, delivered: Result<Delivery, Str>, work: &mut Work<'_>) {
        let Some(known) = self.known.get_mut(key) else { return };
        let doing = std::mem::replace(&mut known.doing, Doing::Nothing);
        let service = work.caches.typed::<Service>(key);
        let service = service.filter(|it| it.uid() == known.service.uid());
        let about = service.as_ref().unwrap_or(&known.service).object().clone();
        match (doing, delivered) {
            (Doing::Making, Ok(Delivery::Balancer(Some(ip)))) => {
                (known.is_ensured, known.failures) = (true, 0);
                work.normal(&about, "EnsuredLoadBalancer", "Ensured load balancer");
                let ingress = Value::map([("ip", ip.to_string().into()), ("ipMode", "VIP".into())]);
                let ingress = vec![ingress];
                if service.is_some_and(|it| *it.status.load_balancer.ingress != *ingress) {
                    work.ask(with_ingress(key, ingress.into()));
                }
            }
            (Doing::Redirecting, Ok(_)) => {
                let message = "Updated load balancer with new hosts";
                work.normal(&about, "UpdatedLoadBalancer", message);
            }
            (Doing::Redirecting, Err(why)) => {
                known.is_ensured = false;
                let message = format!(
                    "Error updating load balancer with new hosts {} [node names limited, total \
                     number of nodes: {}], error: {why}",
                    names_in_event(&known.nodes),
                    known.nodes.len()
                );
                work.warning(&about, "UpdateLoadBalancerFailed", message);
                work.again_after(known.wait());
            }
            (Doing::Looking, Ok(Delivery::Balancer(Some(_)))) => {
                known.doing = Doing::Deleting;
                work.normal(&about, "DeletingLoadBalancer", "Deleting load balancer");
                work.order(Order::Unbalance(known.service.uid()));
            }
            (Doing::Looking | Doing::Deleting, Ok(_)) => {
                self.known.remove(key);
                work.normal(&about, "DeletedLoadBalancer", "Deleted load balancer");
                let Some(service) = service else {
                    // A new Service with the same name may exist by now.
                    return work.add(Resource::SERVICES, key.clone());
                };
                let is_going = service.meta().is_deleting();
                if !is_going && !service.status.load_balancer.ingress.is_empty() {
                    work.ask(with_ingress(key, Value::Null));
                }
                without_finalizer(service.object(), FINALIZER)
                    .into_iter()
                    .for_each(|it| work.ask(it));
            }
            (_, Err(why)) => {
                let what = if doing == Doing::Making { "ensure" } else { "delete" };
                let message =
                    format!("Error syncing load balancer: failed to {what} load balancer: {why}");
                work.warning(&about, "SyncLoadBalancerFailed", message);
                work.again_after(known.wait());
            }
            _ => {}
        }
    }
}

impl Known {
    fn of(service: &Typed<Service>) -> Self {
        let (doing, nodes) = (Doing::Nothing, Vec::new());
        Self { service: service.clone(), is_ensured: false, doing, nodes, failures: 0 }
    }

    /// Counts a failure and returns the delay before the retry.
    fn wait(&mut self) -> Duration {
        let wait = RETRY.0.saturating_mul(1 << self.failures.min(9)).min(RETRY.1);
        self.failures += 1;
        wait
    }
}

impl Program for Balancers {
    fn source(&self) -> Str {
        Str::new_static("service-controller")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection::all(Resource::SERVICES), Selection::all(Resource::NODES)]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Tasks<'_>) {
        if delta.object().resource() == Resource::NODES {
            return self.on_nodes(caches, tasks);
        }
        let typed = |object: &Option<Object>| object.as_ref()?.typed::<Service>();
        let (before, after) = (typed(&delta.before), typed(&delta.after));
        let needs_care = |service: &Typed<Service>| {
            has_finalizer(service) && (service.meta().is_deleting() || !wants_one(service))
        };
        let wishes = |service: &Option<Typed<Service>>| {
            Some(Wishes::of(service.as_ref().filter(|it| wants_one(it))?))
        };
        if wishes(&before) != wishes(&after) || after.as_ref().is_some_and(needs_care) {
            tasks.add(Resource::SERVICES, delta.object().key());
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Tasks<'_>) {
        self.on_nodes(caches, tasks);
        tasks.add_all(Resource::SERVICES, caches);
    }

    fn look_after(&mut self, (_, key): &Subject, work: &mut Work<'_>) {
        match work.delivered.take() {
            Some(delivered) => self.on_delivery(key, delivered, work),
            None => self.sync(key, work.caches.typed(key), work),
        }
    }
}

impl Wishes {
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
            external: service.spec.external_ips.to_vec(),
            others: OTHERS.iter().filter_map(|name| service.spec.other(name).cloned()).collect(),
        }
    }
}

/// Returns whether a Service is of type LoadBalancer and has no `loadBalancerClass`.
fn wants_one(service: &Service) -> bool {
    let class = service.spec.other("loadBalancerClass").map(Value::text).unwrap_or_default();
    service.spec.kind == "LoadBalancer" && class.is_empty()
}

fn has_finalizer(service: &Typed<Service>) -> bool {
    service.meta().finalizers.iter().any(|known| known == FINALIZER)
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

fn wanted(service: &Typed<Service>, nodes: &[Str]) -> Wanted {
    let port = |port: &ServicePort| Port {
        protocol: port.protocol.clone(),
        port: port.port,
        node_port: port.node_port,
    };
    Wanted {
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

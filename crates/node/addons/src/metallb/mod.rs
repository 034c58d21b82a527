//! MetalLB in layer 2 mode: a controller that assigns Services addresses from pools, and a speaker
//! on every node, one of which announces each address.
//!
//! Models metallb/metallb v0.15: controller, speaker and internal/allocator. BGP, IPv6 and
//! MetalLB's status resources are omitted.

mod allocation;
mod controller;
mod election;
mod pools;
mod speaker;

pub(crate) use controller::MetalLbController;
pub(crate) use speaker::Speaker;

use std::net::Ipv4Addr;

use orrery_api::rpc::Selection;
use orrery_api::types::Service;
use orrery_api::{Object, Resource, Value};

pub(crate) const NAME: &str = "MetalLB";
pub(crate) const SUPPORT: &str = include_str!("metallb.support");

/// Returns the IPAddressPool resource.
fn pools() -> Resource {
    Resource::custom(("metallb.io", "v1beta1"), ("IPAddressPool", "ipaddresspools"), true)
}

/// Returns the L2Advertisement resource.
fn advertisements() -> Resource {
    Resource::custom(("metallb.io", "v1beta1"), ("L2Advertisement", "l2advertisements"), true)
}

/// Selects the objects of a resource in the pod's namespace.
fn in_pod_namespace(resource: Resource, pod: &Object) -> Selection {
    Selection { namespace: pod.namespace().into(), ..Selection::all(resource) }
}

/// Returns the load balancer IP in a Service's status.
fn assigned_ip(service: &Service) -> Option<Ipv4Addr> {
    let mut all = service.status.load_balancer.ingress.iter();
    all.find_map(|ingress| ingress.at("ip").text().parse().ok())
}

/// Returns whether a Service is of type LoadBalancer and has this `loadBalancerClass`.
fn is_ours(service: &Service, class: &str) -> bool {
    service.spec.kind == "LoadBalancer"
        && service.spec.other("loadBalancerClass").map_or("", Value::text) == class
}

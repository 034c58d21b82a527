//! MetalLB in layer 2 mode: a controller that gives Services addresses out of pools, and a speaker
//! on every node, one of which answers for each address.
//!
//! Models metallb/metallb v0.15: controller, speaker and internal/allocator. BGP, IPv6 and the
//! objects that tell of its own state are left out.

mod allocation;
mod controller;
mod election;
mod pools;
mod speaker;

pub use controller::Controller;
pub use speaker::Speaker;

use std::net::Ipv4Addr;

use orrery_api::rpc::Selection;
use orrery_api::types::Service;
use orrery_api::{Object, Resource};

/// The IPAddressPools.
fn pools() -> Resource {
    Resource::custom(("metallb.io", "v1beta1"), ("IPAddressPool", "ipaddresspools"), true)
}

/// The L2Advertisements.
fn advertisements() -> Resource {
    Resource::custom(("metallb.io", "v1beta1"), ("L2Advertisement", "l2advertisements"), true)
}

/// The objects of a resource in the program's own namespace.
fn own(resource: Resource, pod: &Object) -> Selection {
    Selection { namespace: pod.namespace().into(), ..Selection::all(resource) }
}

/// The address that a balancer has given a Service.
fn given(service: &Service) -> Option<Ipv4Addr> {
    let mut all = service.status.load_balancer.ingress.iter();
    all.find_map(|ingress| ingress.at("ip").text().parse().ok())
}

/// Whether a Service wants an address of the balancer that serves those without a class.
fn is_ours(service: &Service) -> bool {
    let class = service.spec.other("loadBalancerClass");
    service.spec.kind == "LoadBalancer" && class.is_none_or(|class| class.is_empty())
}

//! NGINX Gateway Fabric: answers for the HTTPRoutes that are attached to the Gateway of its class.
//!
//! Models nginx/nginx-gateway-fabric v1.6, in which one program serves one Gateway with the nginx
//! beside it in its pod, and the rules of Gateway API v1.2 for which route a request falls to.
//! Routes of other kinds and policies are left out.

mod attachment;
mod conditions;
mod controller;
mod route;

pub use controller::Gateways;

use orrery_api::Resource;

const GROUP: (&str, &str) = ("gateway.networking.k8s.io", "v1");

/// The GatewayClasses.
fn classes() -> Resource {
    Resource::custom(GROUP, ("GatewayClass", "gatewayclasses"), false)
}

/// The Gateways.
fn gateways() -> Resource {
    Resource::custom(GROUP, ("Gateway", "gateways"), true)
}

/// The HTTPRoutes.
fn routes() -> Resource {
    Resource::custom(GROUP, ("HTTPRoute", "httproutes"), true)
}

/// The ReferenceGrants.
fn grants() -> Resource {
    Resource::custom((GROUP.0, "v1beta1"), ("ReferenceGrant", "referencegrants"), true)
}

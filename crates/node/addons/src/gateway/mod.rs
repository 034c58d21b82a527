//! NGINX Gateway Fabric: serves the HTTPRoutes attached to the Gateway of its class.
//!
//! Models nginx/nginx-gateway-fabric v1.6, in which one controller serves one Gateway through the
//! nginx in its pod, and the route matching rules of Gateway API v1.2. Other route kinds and
//! policies are omitted.

mod attachment;
mod conditions;
mod controller;
mod proxy;
mod route;
mod validation;

pub(crate) use controller::{GatewayController, takes};

use orrery_api::Resource;

pub(crate) const NAME: &str = "NGINX Gateway Fabric";
pub(crate) const SUPPORT: &str = include_str!("gateway.support");
const GROUP: (&str, &str) = ("gateway.networking.k8s.io", "v1");

/// Returns the GatewayClass resource.
fn classes() -> Resource {
    Resource::custom(GROUP, ("GatewayClass", "gatewayclasses"), false)
}

/// Returns the Gateway resource.
fn gateways() -> Resource {
    Resource::custom(GROUP, ("Gateway", "gateways"), true)
}

/// Returns the HTTPRoute resource.
fn routes() -> Resource {
    Resource::custom(GROUP, ("HTTPRoute", "httproutes"), true)
}

/// Returns the ReferenceGrant resource.
fn grants() -> Resource {
    Resource::custom((GROUP.0, "v1beta1"), ("ReferenceGrant", "referencegrants"), true)
}

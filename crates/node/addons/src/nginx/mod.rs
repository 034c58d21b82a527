//! ingress-nginx: serves the hosts and paths of Ingresses and publishes their addresses.
//!
//! Models kubernetes/ingress-nginx v1.14. `ingress-nginx.support` lists its annotations, ConfigMap
//! keys and flags. Routing is computed from the caches on each request.
//!
//! Endpoints are read once a second, and a request tries up to three of them.

mod access;
mod admission;
mod balancer;
mod controller;
mod headers;
mod locations;
mod password;
mod server;
mod settings;

pub(crate) use controller::{IngressController, takes};
pub(crate) use settings::{Config, unsimulated_annotations};

pub(crate) const NAME: &str = "ingress-nginx";
pub(crate) const SUPPORT: &str = include_str!("ingress-nginx.support");

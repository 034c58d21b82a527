//! ingress-nginx: serves the hosts and paths of Ingresses and publishes their addresses.
//!
//! Models kubernetes/ingress-nginx v1.14: ingress classes, nginx locations, and the annotations
//! common in tutorials: `rewrite-target`, `use-regex`, `ssl-redirect` and canaries. Routing is
//! computed from the caches on each request.

mod controller;
mod locations;

pub use controller::IngressController;

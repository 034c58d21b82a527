//! ingress-nginx: answers for the hosts and paths of Ingresses, and fills in their addresses.
//!
//! Models kubernetes/ingress-nginx v1.14: its classes, the locations that its nginx has, and the
//! annotations that people learn with: `rewrite-target`, `use-regex`, `ssl-redirect` and canaries.
//! What its nginx serves is worked out of the caches for each request.

mod controller;
mod locations;

pub use controller::Ingress;

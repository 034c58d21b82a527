//! kube-proxy: turns Services and their endpoints into node rules, and evaluates those rules on
//! packets.
//!
//! Models pkg/proxy of Kubernetes, and the parts of iptables and nftables that it uses.
//! [`ServicePort`] is extracted from a Service and [`Endpoint`] from EndpointSlices; [`Reachable`]
//! holds the endpoints that a node may use. From these, [`iptables`] and [`nftables`] generate the
//! rules, print them as the real tools do, and evaluate them. [`Agent`] is the per-node process,
//! with its own informer caches.
//!
//! Invariant: the printed rules alone decide where a packet goes.

mod agent;
mod endpoint;
mod health;
mod index;
pub mod iptables;
mod kernel;
mod names;
pub mod nftables;
mod node;
mod released;
mod service;

pub use agent::{Agent, DELAY_ANNOTATION, DELAY_MAX, Input, Out, Record, Timer};
pub use endpoint::{Endpoint, Reachable, endpoints};
pub use kernel::{Fate, Hit, Kernel, Passage};
pub use node::{Mode, Node, Portal, Rules};
pub use service::ServicePort;

//! kube-proxy: how a node turns Services and their endpoints into rules, and what these rules do
//! with a packet.
//!
//! Models pkg/proxy of Kubernetes, and those parts of iptables and nftables that it uses.
//! [`ServicePort`] is what kube-proxy reads off a Service, [`Endpoint`] what it reads off slices,
//! [`Reachable`] which of them a node may use. From these, [`iptables`] and [`nftables`] make the
//! rules, print them as the programs of that name do, and walk them. [`Agent`] is the process on
//! a node, with a view of its own.
//!
//! Invariant: where a packet goes is decided by the rules that are printed, and by nothing else.

mod agent;
mod directory;
mod endpoint;
mod health;
pub mod iptables;
mod kernel;
mod names;
pub mod nftables;
mod node;
mod service;

pub use agent::{Agent, Input, Out, Record, Timer};
pub use endpoint::{Endpoint, Reachable, endpoints};
pub use kernel::{Fate, Hit, Kernel, Passage};
pub use node::{Mode, Node, Portal, Rules};
pub use service::ServicePort;

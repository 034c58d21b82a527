//! Pod networking: routes each call from a program and records it hop by hop.
//!
//! The name is resolved, the node's kube-proxy rules pick an endpoint, NetworkPolicies allow or
//! deny the packet, the network carries it, and the listener responds. A failed call ends with a
//! one-sentence diagnosis.
//!
//! Only `entry` sees the whole cluster. It lends parts of it to a [`DataPlane`], which moves
//! traffic, or to a [`View`], which only reads. A call passes through `calls`, `dns`, `request` and
//! `routing`, and reaches its server in `delivery`, `apiserver` or `local_endpoints`. On the way,
//! `lookup`, `tls` and `diagnosis` answer questions from a `View`. A server may make calls of
//! its own for a request (`server_calls`), and `spans` keeps the hops that belong together.
//!
//! Invariant: this module makes no decisions: CoreDNS resolves names, the rules pick endpoints, and
//! the policies give verdicts. A pod that makes no calls costs nothing.

mod apiserver;
mod assumed_ports;
mod calls;
mod connections;
mod connectivity;
mod context;
mod delivery;
mod dependencies;
mod diagnosis;
mod dns;
mod entry;
mod error;
mod hop;
mod kubectl;
mod local_endpoints;
mod lookup;
mod pod_calls;
mod queries;
mod repeats;
mod request;
mod routing;
mod server_calls;
mod spans;
mod state;
pub mod steady;
mod tls;
mod trace;
mod ways;

pub use error::CallError;
pub use hop::Hop;
pub use queries::DnsQuery;
pub(crate) use request::RequestId;
pub(crate) use state::Traffic;
pub use ways::Way;

use self::context::{DataPlane, View};
use self::trace::CallTrace;
use orrery_sim::Duration;

/// The duration of a DNS query.
const LOOKUP_DURATION: Duration = Duration::from_micros(600);
/// The default TCP connect timeout: a SYN and its six retransmissions.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(127);

//! The view models of steady traffic: its controls, its picture, its lane and one of its failures.

pub mod failure;
pub mod lane;
pub mod layout;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::pod::{PodId, PodView};
use crate::rollout::Revision;
use crate::subject::ObjectId;

/// The rates that the page offers, in requests per second.
pub const RATES: [u32; 5] = [1, 5, 25, 100, 1000];
/// The number of keep-alive connections that the page opens.
pub const CONNECTIONS: u32 = 4;

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct TrafficView {
    pub targets: Vec<Target>,
    /// The latest stream that runs.
    pub stream: Option<StreamView>,
}

/// An Ingress, a Service, or a workload that has no Service.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Target {
    pub id: ObjectId,
    /// The command line that starts traffic to it, after it has created any Service.
    pub start: String,
    pub needs_service: bool,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct StreamView {
    /// The Service or the Ingress that is called.
    pub target: ObjectId,
    /// The command that starts it, without the flags of the next two fields.
    pub command: String,
    pub rate: u32,
    pub connections: u32,
    /// The node whose rules choose the pods, and whether they differ from the ready endpoints.
    /// `None` behind an Ingress.
    pub rules: Option<(SmolStr, bool)>,
    pub ready_endpoints: usize,
    /// The pods that the Service selects; empty in a large cluster.
    pub backends: Vec<BackendView>,
    /// The deleted pods among them, which still get requests or have just lost some.
    pub gone: Vec<(PodView, Option<Revision>)>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct BackendView {
    pub pod: PodId,
    pub is_endpoint: bool,
    /// Whether new connections can go to it.
    pub is_in_rules: bool,
    pub answered: u64,
}

/// The part of the picture that changes in every frame.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct RequestsView {
    pub answered: u64,
    pub failed: u64,
    /// The answered requests in which an optional call failed.
    pub degraded: u64,
    /// The number of the latest failure of any stream.
    pub last_failure: u64,
    pub dots: Vec<Dot>,
}

/// A request on its wire. An answered one moves to its pod, and a failed one back to the users.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Dot {
    /// `None` if it reached no pod that still exists.
    pub pod: Option<PodId>,
    /// The share of its way that it has covered.
    pub progress: f64,
    pub has_failed: bool,
}

impl StreamView {
    /// Returns the command that starts this stream again with another rate or other connections.
    pub fn restart(&self, rate: u32, connections: u32) -> String {
        match connections {
            0 => format!("{} --rate {rate}", self.command),
            _ => format!("{} --rate {rate} --keep-alive {connections}", self.command),
        }
    }

    pub fn backend(&self, pod: &PodId) -> Option<&BackendView> {
        self.backends.iter().find(|backend| backend.pod == *pod)
    }
}

//! The view models of steady traffic: its controls, its picture, its lane and one of its failures.

pub mod failure;
pub mod lane;
pub mod plot;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::Bilingual;
use crate::pod::{PodId, PodView};
use crate::subject::ObjectId;

/// The rates that the page offers below the highest, in requests per second.
pub const RATES: [u32; 5] = [1, 5, 25, 100, 1000];
/// The number of keep-alive connections that the page opens.
pub const CONNECTIONS: u32 = 4;

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct TrafficView {
    pub targets: Vec<Target>,
    /// The latest stream that runs, or else one that the present step of a lesson has played.
    pub stream: Option<StreamView>,
}

/// An Ingress, an HTTPRoute, a Service, or a workload that has no Service.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Target {
    pub id: ObjectId,
    /// The command line that starts traffic to it, after it has created any Service.
    pub start: String,
    /// The workloads whose pods get its requests.
    pub workloads: Vec<ObjectId>,
    pub needs_service: bool,
    /// Whether its server has no HTTP, so that a request only connects.
    pub only_connects: bool,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct StreamView {
    /// The Service, the Ingress or the HTTPRoute that is called.
    pub target: ObjectId,
    pub is_running: bool,
    /// How the users reach it, in English and Korean.
    pub way: Bilingual<SmolStr>,
    pub is_from_outside: bool,
    /// The Services whose pods get its requests.
    pub services: Vec<ObjectId>,
    pub autoscalers: Vec<AutoscalerView>,
    /// The number of requests for which a call was left out because of a limit.
    pub truncated: u64,
    /// The last seconds, oldest first.
    pub samples: Vec<plot::Sample>,
    /// The nodes that got requests in the last of them; empty in a large cluster.
    pub nodes: Vec<NodeRate>,
    /// The highest rate that `traffic start` takes.
    pub rate_max: u32,
    /// The command that starts it, without the flags of the next two fields.
    pub command: String,
    pub rate: u32,
    pub connections: u32,
    /// The node whose rules choose the pods, and whether they differ from the ready endpoints.
    /// `None` behind an Ingress. The name is empty if the node only stands in for the users.
    pub rules: Option<(SmolStr, bool)>,
    /// The pods that the Services select; empty in a large cluster.
    pub backends: Vec<BackendView>,
    /// The deleted pods among them, which still get requests or have just lost some.
    pub gone: Vec<PodView>,
}

/// A HorizontalPodAutoscaler with a target for the CPU.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct AutoscalerView {
    pub id: ObjectId,
    /// The load as it last measured it, in `unit`; `None` without metrics.
    pub load: Option<i64>,
    pub target: i64,
    /// `%` of the pods' requests, or `m` for millicores.
    pub unit: char,
    pub replicas: i64,
    pub replicas_max: i64,
    /// A higher rate at which the load crosses the target. It may be above the highest rate.
    pub crossing_rate: Option<u32>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct BackendView {
    pub pod: PodId,
    /// The index of its Service among the stream's.
    pub route: usize,
    pub is_endpoint: bool,
    /// Whether new connections can go to it.
    pub is_in_rules: bool,
    pub answered: u64,
    pub failed: u64,
}

/// The requests to the pods of one node that ended in one second.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct NodeRate {
    pub node: SmolStr,
    pub sent: u32,
    pub failed: u32,
    /// The failures that were timeouts.
    pub timed_out: u32,
}

/// The part of the picture that changes in every frame.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct RequestsView {
    pub answered: u64,
    pub failed: u64,
    /// The requests that got a response although an optional call failed. `answered` omits them.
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
    /// The index of its Service among the stream's, if its pod does not tell.
    pub route: Option<usize>,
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

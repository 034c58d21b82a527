//! The close-up of a Service: its clients, its endpoints, recent requests and the kube-proxy rules
//! that they matched.
//!
//! Each node is a column, with its rules above its pods. One request is drawn at a time. It passes
//! through the rules of a node, never "through the Service", because a Service is not a machine.

mod command;
mod grid;
mod journey;

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::pod::{OwnerSlot, PodDisplayState, PodView};
use super::subject::ObjectId;
use crate::Bilingual;

pub use command::{REQUEST_COUNT, send_command};
pub use grid::columns;
pub use journey::{Entry, Journey, Rewrite, Users};

/// The content of the close-up.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct NetworkView {
    pub columns: Vec<Column>,
    /// The client pods, by column.
    pub clients: Vec<Cell>,
    /// The Service's pods, by column. Without a Service, these are the user's other pods.
    pub endpoints: Vec<Cell>,
    /// The Service that is shown.
    pub service: Option<ServiceSheet>,
    /// The Services to choose from, the user's first.
    pub services: Vec<ObjectId>,
    /// Recent requests, newest first.
    pub requests: Vec<RequestRow>,
    /// The rules to show: those that the selected request passed through, and those of the node
    /// that the user chose.
    pub rules: Vec<NodeRules>,
    /// The selected request, or else the latest one.
    pub journey: Option<Journey>,
    pub users: Option<Users>,
}

/// A node, or the overflow column for all remaining nodes.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Column {
    /// The node's name; empty for the overflow column.
    pub name: SmolStr,
    /// The number of nodes in the column.
    pub nodes: usize,
    /// Whether the nodes are ready.
    pub is_ready: bool,
    pub rules: RulesSync,
    /// Whether kube-proxy runs on none of the nodes. Its rules outlast it.
    pub lacks_proxy: bool,
    pub address: SmolStr,
    /// The range of its pods' addresses.
    pub pod_range: SmolStr,
    /// The addresses to which its rules send the Service's first port; `None` if they lack it.
    pub targets: Option<Vec<SmolStr>>,
}

/// The sync state of a node's kube-proxy rules, best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum RulesSync {
    /// The rules match the cluster.
    UpToDate,
    /// The rules are stale by this long.
    Stale(Duration),
    /// The node has no rules.
    Missing,
}

/// The pods of one Service, or the clients, on one node.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Cell {
    pub pods: Vec<GridPod>,
    /// The number of pods not drawn.
    pub more: usize,
}

/// A pod in the grid.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct GridPod {
    pub pod: PodView,
    /// The number of the Service's recent requests that this pod received.
    pub received: u32,
    /// The client that a NetworkPolicy blocked from reaching this pod.
    pub blocked_client: Option<SmolStr>,
}

/// What the close-up says of its Service.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ServiceSheet {
    pub id: ObjectId,
    /// `ClusterIP`, `NodePort`, `LoadBalancer` or `ExternalName`.
    pub kind: SmolStr,
    /// The cluster IP, `None` for a headless Service, or the external name.
    pub address: SmolStr,
    /// The addresses of its load balancer.
    pub external: Vec<SmolStr>,
    /// Each port with its target: `80 → 8080, nodePort 30080`.
    pub ports: Vec<SmolStr>,
    /// The ports on which every node accepts its connections.
    pub node_ports: Vec<u16>,
    /// Its first port.
    pub port: u16,
    /// The selector: `app=web`.
    pub selector: SmolStr,
    /// The number of addresses in its EndpointSlices.
    pub endpoints: usize,
    /// The number of those that are ready.
    pub ready: usize,
    /// The color of the Service's pods.
    pub slot: Option<OwnerSlot>,
    /// The reason that the Service has no endpoints, if it has none.
    pub no_endpoints: Option<NoEndpoints>,
    /// The NetworkPolicies that restrict ingress to the pods; empty allows all clients.
    pub policies: Vec<IngressPolicy>,
    /// The command line that sends the Service test requests.
    pub send_command: String,
    /// Whether its server has no HTTP, so that the test only connects.
    pub only_connects: bool,
}

/// The reason that a Service has no endpoints.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum NoEndpoints {
    /// No pod matches this selector.
    NoMatchingPods(SmolStr),
    /// The matching pods are not running yet.
    PodsNotRunning,
    /// The Service has no selector.
    NoSelector,
    /// A challenge hides the reason.
    Hidden,
}

/// A NetworkPolicy that restricts ingress to pods.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct IngressPolicy {
    pub policy: ObjectId,
    /// The allowed peers: labels, namespaces, addresses. Empty denies all, unless `allows_all` is
    /// set.
    pub allowed_peers: Vec<SmolStr>,
    /// Whether the policy allows every peer.
    pub allows_all: bool,
}

/// Consecutive requests from one program to the same destination.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct RequestRow {
    /// The representative request: the last one, or the last that failed.
    pub id: u64,
    /// The client; empty for the user's own machine.
    pub from: SmolStr,
    /// The destination.
    pub to: SmolStr,
    pub count: usize,
    /// The number of requests with no response or an error response.
    pub failed: usize,
    /// The outcomes of those, each with its count, most frequent first.
    pub reasons: Vec<(RequestOutcome, usize)>,
    /// The outcome of the representative request.
    pub outcome: RequestOutcome,
    /// The start time of the representative request.
    pub at: Duration,
    /// Whether that is after the time shown.
    pub is_future: bool,
    /// Whether this row's request is the one drawn.
    pub is_selected: bool,
}

/// The outcome of a request.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum RequestOutcome {
    InFlight,
    /// Succeeded after this long.
    Succeeded(Duration),
    /// Reached an open port, and sent no HTTP request.
    Connected,
    /// Received this error status code.
    ErrorStatus(u16),
    /// Received no response; holds the reason in English and Korean.
    Failed(Bilingual<SmolStr>),
}

/// A node's kube-proxy rules for the Services shown.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct NodeRules {
    pub node: SmolStr,
    /// The chains, in the order a packet traverses them.
    pub chains: Vec<Chain>,
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Chain {
    pub name: SmolStr,
    pub rules: Vec<Rule>,
}

/// A summary of one rule.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Rule {
    pub condition: RuleMatch,
    /// The target: a Service or an endpoint address.
    pub to: SmolStr,
    /// Whether the selected request matched this rule.
    pub is_matched: bool,
    /// The rule's verbatim text.
    pub text: SmolStr,
}

/// The packets that a rule matches.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum RuleMatch {
    /// Packets to this address and port.
    To(SmolStr, u16),
    /// One in N packets, at random.
    OneIn(u32),
    /// One in N of the remaining packets.
    OneInOfRest(u32),
    /// All remaining packets.
    Rest,
    /// All packets.
    Always,
}

impl RequestRow {
    /// Returns whether the representative request succeeded.
    pub const fn is_success(&self) -> bool {
        matches!(self.outcome, RequestOutcome::Succeeded(_) | RequestOutcome::Connected)
    }

    /// Returns the icon for the outcome.
    pub const fn display_state(&self) -> PodDisplayState {
        match self.outcome {
            RequestOutcome::InFlight => PodDisplayState::Waiting,
            RequestOutcome::Succeeded(_) | RequestOutcome::Connected => PodDisplayState::Ready,
            RequestOutcome::ErrorStatus(_) | RequestOutcome::Failed(_) => PodDisplayState::Failed,
        }
    }
}

impl NetworkView {
    /// Returns a node's rules, if the view includes them.
    pub fn rules_of(&self, node: &str) -> Option<&NodeRules> {
        self.rules.iter().find(|rules| rules.node == node)
    }
}

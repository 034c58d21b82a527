//! Who asked whom for what, in order, and with which result.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::masters::PodMark;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Sequence {
    /// Whether they are requests to the API server, and no lookups and connections.
    pub is_of_api: bool,
    pub exchanges: Vec<Exchange>,
    /// The number of exchanges before these that are left out.
    pub earlier: usize,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Party {
    /// The terminal, with the administrator's credentials or without any need of them.
    You,
    /// Another user of the API. The name is empty if authentication failed.
    User(SmolStr),
    Account(SmolStr),
    Apiserver,
    Scheduler,
    /// A controller, by its name in kube-controller-manager.
    Controller(SmolStr),
    /// The kubelets of all nodes.
    Kubelet,
    Dns,
    /// A pod, with its namespace.
    Pod(PodMark, SmolStr),
    /// A Service that has passed the connection to no pod.
    Service(SmolStr),
    /// A machine, or an address at which nothing answered.
    Host(SmolStr),
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Exchange {
    pub record: u64,
    pub from: Party,
    pub to: Party,
    /// Whether a watch event led to it.
    pub is_reaction: bool,
    /// In the words of the API, or of the network.
    pub request: SmolStr,
    pub outcome: Outcome,
    /// The server's reason for a refusal; may be empty.
    pub message: SmolStr,
    /// The number of like exchanges that it stands for.
    pub count: usize,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Outcome {
    /// With a status or an address.
    Answered(SmolStr),
    /// The API server has written to etcd, and answered with this status.
    Stored(SmolStr),
    Connected,
    /// With a status.
    Refused(SmolStr),
    /// Nothing listens, or no pod is behind the Service.
    Closed,
    Unanswered,
    /// These NetworkPolicies isolate the sender, or else the receiver.
    Blocked {
        policies: SmolStr,
        is_egress: bool,
    },
}

impl Outcome {
    pub const fn is_good(&self) -> bool {
        matches!(self, Self::Answered(_) | Self::Stored(_) | Self::Connected)
    }
}

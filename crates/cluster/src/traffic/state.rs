//! What the cluster keeps about pod traffic between two events.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::PendingRequests;
use super::kubectl::PodClients;
use orrery_sim::{HostId, VecMap};

/// The state of the traffic between pods.
#[derive(Clone, Default, Debug)]
pub(crate) struct Traffic {
    /// Node-network IPs that add-ons announce, and from which hosts. Several hosts may briefly
    /// announce the same IP; the latest wins.
    pub announced_ips: VecMap<Ipv4Addr, Vec<HostId>>,
    pub pending_requests: PendingRequests,
    pub pod_clients: PodClients,
    /// The NetworkPolicies as of the last packet that was checked.
    pub(super) policies: Arc<orrery_network_policy::Policies>,
}

//! The wires of the map. Each points from a caller, and only the API server calls etcd.

use smol_str::SmolStr;

use crate::flight::StepView;
use crate::subject::{Location, Part};

/// A wire, named for its end that is not the API server.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Wire {
    Kubectl,
    Scheduler,
    Controllers,
    Etcd,
    /// Between the etcd members.
    Raft,
    /// To a node's kubelet, kube-proxy or pods.
    Host(SmolStr),
}

impl Wire {
    /// Returns the wire of a message, but none between the load balancer and an API server.
    pub fn between(from: &Location, to: &Location) -> Option<Self> {
        let of = |end: &Location| match end {
            Location::Terminal => Some(Self::Kubectl),
            Location::Balancer | Location::Part(_, Part::Apiserver) => None,
            Location::Part(_, Part::Scheduler) => Some(Self::Scheduler),
            Location::Part(_, Part::Controllers) => Some(Self::Controllers),
            Location::Part(_, Part::Etcd) => Some(Self::Etcd),
            Location::Part(host, _) => Some(Self::Host(host.clone())),
        };
        match (of(from), of(to)) {
            // Members and etcdctl bypass the API server.
            (Some(Self::Etcd), Some(_)) | (Some(_), Some(Self::Etcd)) => Some(Self::Raft),
            (sender, receiver) => receiver.or(sender),
        }
    }
}

/// Returns whether a node's kubelet or kube-proxy talks to the control plane in a step.
pub fn is_reporting(step: &StepView, node: &str) -> bool {
    let is_server = |it: &Location| matches!(it, Location::Part(_, Part::Apiserver | Part::Etcd));
    matches!(step.part_of(node), Some(Part::Kubelet | Part::Proxy))
        && step.parts.iter().any(is_server)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_and_its_response_share_a_wire() {
        let server = Location::part("master-1", Part::Apiserver);
        let callers = [
            (Location::Terminal, Wire::Kubectl),
            (Location::part("master-2", Part::Scheduler), Wire::Scheduler),
            (Location::part("master-1", Part::Etcd), Wire::Etcd),
            (Location::part("node-1", Part::Kubelet), Wire::Host("node-1".into())),
        ];
        for (caller, wire) in callers {
            assert_eq!(Wire::between(&caller, &server), Some(wire.clone()));
            assert_eq!(Wire::between(&server, &caller), Some(wire));
        }
    }

    #[test]
    fn a_raft_message_stays_in_etcd() {
        let [from, to] = ["master-1", "master-2"].map(|host| Location::part(host, Part::Etcd));
        assert_eq!(Wire::between(&from, &to), Some(Wire::Raft));
    }
}

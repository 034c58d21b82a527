//! cloud-controller-manager: what a cluster learns of its cloud, and what it has done there.
//!
//! Models staging/src/k8s.io/cloud-provider/controllers. Upstream's four controllers share one
//! process; here each is a program of its own in the same container, under its own name. Beside
//! them is cluster-autoscaler, which rents machines.

mod autoscaler;
mod balancers;
mod lifecycle;
mod nodes;
mod routes;
mod snapshot;

pub use autoscaler::Autoscaler;
pub use balancers::Balancers;
pub use lifecycle::Lifecycle;
pub use nodes::Nodes;
pub use routes::Routes;

use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::types::{Node, Taint};
use orrery_api::{Key, List, Resource, Typed};
use orrery_cloud::Order;

/// Keeps pods away from a node until the cloud has said what it is.
const UNINITIALIZED: &str = "node.cloudprovider.kubernetes.io/uninitialized";
/// Keeps pods away from a node whose machine is switched off.
const SHUTDOWN: &str = "node.cloudprovider.kubernetes.io/shutdown";
/// Keeps pods and balancers away from a node that the autoscaler is about to remove.
const LEAVING: &str = "ToBeDeletedByClusterAutoscaler";

/// What a controller looks after that goes over everything now and then.
fn everything() -> (Resource, Key) {
    (Resource::NODES, Key::default())
}

/// Asks the cloud for the machine of a node.
fn find(node: &Typed<Node>) -> Order {
    Order::Find { id: node.spec.provider_id.clone(), name: node.name().into() }
}

/// Whether a node has this taint.
fn has_taint(node: &Node, key: &str) -> bool {
    node.spec.taints.iter().any(|taint| taint.key == key)
}

/// The taints of a node but this one.
fn taints_without(node: &Node, key: &str) -> List<Taint> {
    node.spec.taints.iter().filter(|taint| taint.key != key).cloned().collect()
}

/// Replaces a node by one that has been changed.
fn update(node: Typed<Node>) -> Call {
    let (resource, key) = (Resource::NODES, node.key());
    Call::Update { resource, key, part: Part::Main, body: Payload::Object(node.object().clone()) }
}

/// A node with other taints.
fn with_taints(node: &Typed<Node>, taints: Vec<Taint>) -> Typed<Node> {
    node.with(|node| std::sync::Arc::make_mut(&mut node.spec).taints = taints.into())
}

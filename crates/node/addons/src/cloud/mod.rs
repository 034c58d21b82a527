//! cloud-controller-manager and cluster-autoscaler: the controllers that connect a cluster to its
//! cloud provider.
//!
//! Models staging/src/k8s.io/cloud-provider/controllers. Upstream's four controllers share one
//! process; here each is a separate program, with its own name, in the same container. They
//! start when its `manager` wins the election.

mod autoscaler;
mod lifecycle;
mod manager;
mod nodes;
mod options;
mod routes;
mod service;
mod snapshot;
mod status;

pub(crate) use autoscaler::Autoscaler;
pub(crate) use lifecycle::CloudNodeLifecycleController;
pub(crate) use manager::{Candidate, flag_warning, is_manager, needs_lease};
pub(crate) use nodes::CloudNodeController;
pub(crate) use routes::RouteController;
pub(crate) use service::ServiceController;

use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::types::{Node, Taint};
use orrery_api::{Key, List, Resource, Typed};
use orrery_cloud::CloudRequest;

pub(crate) const AUTOSCALER: &str = orrery_cloud::tool::AUTOSCALER;
pub(crate) const SUPPORT: &str = include_str!("autoscaler.support");
/// The prefix of cluster-autoscaler's annotations.
pub(crate) const ANNOTATION_PREFIX: &str = "cluster-autoscaler.kubernetes.io/";
/// Taint that keeps pods off a node until the cloud node controller has initialized it.
const UNINITIALIZED: &str = "node.cloudprovider.kubernetes.io/uninitialized";
/// Taint that keeps pods off a node whose instance is shut down.
const SHUTDOWN: &str = "node.cloudprovider.kubernetes.io/shutdown";
/// Taint that keeps pods and load balancers off a node that the autoscaler is about to remove.
const TO_BE_DELETED: &str = "ToBeDeletedByClusterAutoscaler";

/// Returns the sentinel work item that stands for a periodic pass over all nodes.
fn periodic_item() -> (Resource, Key) {
    (Resource::NODES, Key::default())
}

/// Returns the cloud request that finds a node's instance.
fn find_instance(node: &Typed<Node>) -> CloudRequest {
    CloudRequest::GetInstance { id: node.spec.provider_id.clone(), name: node.name().into() }
}

fn has_taint(node: &Node, key: &str) -> bool {
    node.spec.taints.iter().any(|taint| taint.key == key)
}

/// Returns a node's taints except those with this key.
fn taints_without(node: &Node, key: &str) -> List<Taint> {
    node.spec.taints.iter().filter(|taint| taint.key != key).cloned().collect()
}

/// Returns the request that updates a node.
fn update(node: Typed<Node>) -> Call {
    let resource = Resource::NODES;
    let key = node.key();
    Call::Update { resource, key, part: Part::Main, body: Payload::Object(node.object().clone()) }
}

/// Returns a copy of a node with its taints replaced.
fn with_taints(node: &Typed<Node>, taints: Vec<Taint>) -> Typed<Node> {
    node.with(|node| std::sync::Arc::make_mut(&mut node.spec).taints = taints.into())
}

//! The NodeRestriction admission plugin: a kubelet may write only its own Node, Lease and pods.
//!
//! Models plugin/pkg/admission/noderestriction/admission.go, for the checks that the Node
//! authorizer leaves to it. Simulated kubelets never violate them, but a user acting as a kubelet
//! can.

use crate::cache::WatchCache;
use orrery_api::rpc::Call;
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource, Status, quote};

/// Returns the error for a write that `node` may not make, or `None` if it is allowed.
pub(crate) fn check(cache: &WatchCache, node: &str, call: &Call) -> Option<Status> {
    let resource = call.resource();
    let name = call.name();
    let forbidden = |reason: String| Some(Status::forbidden(resource, name, &reason));
    if !call.is_write() {
        return None;
    }
    match resource {
        Resource::NODES if name != node => {
            let verb = if matches!(call, Call::Create { .. }) { "create" } else { "modify" };
            forbidden(format!("node {} is not allowed to {verb} node {}", quote(node), quote(name)))
        }
        Resource::PODS => {
            let key = Key::new(call.namespace(), name);
            let pod = cache.get(Resource::PODS, &key).and_then(Object::get::<Pod>);
            let bound = pod.map(|pod| &pod.spec.node_name);
            match call {
                Call::Create { body, .. } => {
                    let body = match body {
                        orrery_api::rpc::Payload::Object(object) => object.to_value(),
                        orrery_api::rpc::Payload::Text(value) => value.clone(),
                    };
                    const MIRROR: &str = "kubernetes.io/config.mirror";
                    let is_mirror = !body.at_path(&["metadata", "annotations", MIRROR]).is_null();
                    let quoted = quote(node);
                    match body.at_path(&["spec", "nodeName"]).text() {
                        _ if !is_mirror => forbidden(format!(
                            "pod does not have {} annotation, node {quoted} can only create mirror \
                             pods",
                            quote(MIRROR)
                        )),
                        node_name if node_name != node => forbidden(format!(
                            "node {quoted} can only create pods with spec.nodeName set to itself"
                        )),
                        _ => None,
                    }
                }
                Call::Delete { .. } if bound.is_some_and(|bound| bound != node) => {
                    forbidden(format!(
                        "node {} can only delete pods with spec.nodeName set to itself",
                        quote(node)
                    ))
                }
                Call::Update { .. } | Call::Patch { .. }
                    if bound.is_some_and(|bound| bound != node) =>
                {
                    forbidden(format!(
                        "node {} can only update pod status for pods with spec.nodeName set to \
                         itself",
                        quote(node)
                    ))
                }
                _ => None,
            }
        }
        Resource::LEASES if name != node => {
            forbidden("can only access node lease with the same name as the requesting node".into())
        }
        _ => None,
    }
}

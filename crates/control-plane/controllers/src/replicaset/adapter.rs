//! Adapts ReplicaSets and ReplicationControllers to one interface, so that they share a reconcile
//! loop.
//!
//! Models pkg/controller/replication/conversion.go.

use std::fmt::Debug;
use std::sync::Arc;

use crate::controller::Profile;
use orrery_api::labels::Selector;
use orrery_api::types::{PodTemplateSpec, ReplicaSet, ReplicaSetStatus, ReplicationController};
use orrery_api::{Kind, Object, Resource};

/// A kind of object that maintains a number of identical pods.
pub(crate) trait Replicated: Clone + Debug {
    /// The controller's static configuration.
    const PROFILE: Profile;
    const RESOURCE: Resource;
    /// Whether the status has `terminatingReplicas`.
    const REPORTS_TERMINATING: bool;

    /// Returns the fields that the loop reads; `None` for an object of another kind.
    fn view(object: &Object) -> Option<ReplicaSetView<'_>>;

    /// Returns the object with its status replaced.
    fn with_status(object: &Object, status: ReplicaSetStatus) -> Object;
}

/// The fields common to a ReplicaSet and a ReplicationController.
#[derive(Debug)]
pub(crate) struct ReplicaSetView<'a> {
    pub object: &'a Object,
    /// The desired number of pods.
    pub replicas: i32,
    pub selector: Selector,
    pub template: Option<&'a PodTemplateSpec>,
    pub min_ready_seconds: i32,
    pub status: &'a ReplicaSetStatus,
}

/// The [`Replicated`] implementation for ReplicaSets.
#[derive(Clone, Debug)]
pub(crate) enum ReplicaSetKind {}

/// The [`Replicated`] implementation for ReplicationControllers.
#[derive(Clone, Debug)]
pub(crate) enum ReplicationControllerKind {}

impl Replicated for ReplicaSetKind {
    const PROFILE: Profile = Profile {
        awaits: &[Resource::PODS, Resource::REPLICASETS],
        ..Profile::named("replicaset-controller")
    };
    const RESOURCE: Resource = ReplicaSet::RESOURCE;
    const REPORTS_TERMINATING: bool = true;

    fn view(object: &Object) -> Option<ReplicaSetView<'_>> {
        let set = object.get::<ReplicaSet>()?;
        Some(ReplicaSetView {
            object,
            replicas: set.spec.replicas.unwrap_or(1),
            selector: Selector::from(&set.spec.selector),
            template: Some(&set.spec.template),
            min_ready_seconds: set.spec.min_ready_seconds,
            status: &set.status,
        })
    }

    fn with_status(object: &Object, status: ReplicaSetStatus) -> Object {
        match object.get::<ReplicaSet>() {
            Some(set) => object.with_body(ReplicaSet { status: Arc::new(status), ..set.clone() }),
            None => object.clone(),
        }
    }
}

impl Replicated for ReplicationControllerKind {
    const PROFILE: Profile =
        Profile { source: "replication-controller", ..Profile::named("replication-controller") };
    const RESOURCE: Resource = ReplicationController::RESOURCE;
    const REPORTS_TERMINATING: bool = false;

    fn view(object: &Object) -> Option<ReplicaSetView<'_>> {
        let controller = object.get::<ReplicationController>()?;
        let spec = &controller.spec;
        Some(ReplicaSetView {
            object,
            replicas: spec.replicas.unwrap_or(1),
            selector: Selector::from_map(&spec.selector),
            template: spec.template.as_ref(),
            min_ready_seconds: spec.min_ready_seconds,
            status: &controller.status,
        })
    }

    fn with_status(object: &Object, status: ReplicaSetStatus) -> Object {
        match object.get::<ReplicationController>() {
            Some(controller) => {
                let status = Arc::new(status);
                object.with_body(ReplicationController { status, ..controller.clone() })
            }
            None => object.clone(),
        }
    }
}

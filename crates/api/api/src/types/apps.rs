//! Workload API types. Models staging/src/k8s.io/api/apps/v1/types.go and core/v1
//! ReplicationController.

use std::sync::Arc;

use super::{Condition, LabelSelector, PodTemplateSpec};
use crate::codec::{List, StrMap, object};
use crate::{IntOrString, Str};

/// A workload that rolls out new pods when its template changes.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Deployment {
    pub spec: Arc<DeploymentSpec>,
    pub status: Arc<DeploymentStatus>,
}

/// A workload that maintains a number of identical pods.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ReplicaSet {
    pub spec: Arc<ReplicaSetSpec>,
    pub status: Arc<ReplicaSetStatus>,
}

/// The predecessor of ReplicaSet.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ReplicationController {
    pub spec: Arc<ReplicationControllerSpec>,
    pub status: Arc<ReplicaSetStatus>,
}

object! {
    /// The desired state of a Deployment.
    DeploymentSpec {
        "minReadySeconds" min_ready_seconds: i32,
        "paused" paused: bool,
        "progressDeadlineSeconds" progress_deadline_seconds: Option<i32>,
        "replicas" replicas: Option<i32>,
        "revisionHistoryLimit" revision_history_limit: Option<i32>,
        "selector"! selector: LabelSelector,
        "strategy"! strategy: DeploymentStrategy,
        "template"! template: PodTemplateSpec,
    }

    /// The strategy for replacing old pods with new ones.
    DeploymentStrategy {
        "rollingUpdate" rolling_update: Option<RollingUpdateDeployment>,
        "type" kind: Str,
    }

    /// The surge and unavailability limits of a rolling update.
    RollingUpdateDeployment {
        "maxSurge" max_surge: Option<IntOrString>,
        "maxUnavailable" max_unavailable: Option<IntOrString>,
    }

    /// The observed state of a Deployment.
    DeploymentStatus {
        "availableReplicas" available_replicas: i32,
        "collisionCount" collision_count: Option<i32>,
        "conditions" conditions: List<Condition>,
        "observedGeneration" observed_generation: i64,
        "readyReplicas" ready_replicas: i32,
        "replicas" replicas: i32,
        "terminatingReplicas" terminating_replicas: Option<i32>,
        "unavailableReplicas" unavailable_replicas: i32,
        "updatedReplicas" updated_replicas: i32,
    }

    /// The desired state of a ReplicaSet.
    ReplicaSetSpec {
        "minReadySeconds" min_ready_seconds: i32,
        "replicas" replicas: Option<i32>,
        "selector"! selector: LabelSelector,
        "template" template: PodTemplateSpec,
    }

    /// The desired state of a ReplicationController.
    ReplicationControllerSpec {
        "minReadySeconds" min_ready_seconds: i32,
        "replicas" replicas: Option<i32>,
        "selector" selector: StrMap,
        "template" template: Option<PodTemplateSpec>,
    }

    /// The observed state of a ReplicaSet or ReplicationController.
    ReplicaSetStatus {
        "availableReplicas" available_replicas: i32,
        "conditions" conditions: List<Condition>,
        "fullyLabeledReplicas" fully_labeled_replicas: i32,
        "observedGeneration" observed_generation: i64,
        "readyReplicas" ready_replicas: i32,
        "replicas"! replicas: i32,
        "terminatingReplicas" terminating_replicas: Option<i32>,
    }
}

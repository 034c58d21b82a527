//! Object metadata types. Models apimachinery/pkg/apis/meta/v1/types.go.

use super::Uid;
use crate::codec::{List, StrMap, object};
use crate::{Str, Timestamp};

object! {
    /// The metadata of an object, without `resourceVersion`: that is the storage revision of the
    /// last write, and is kept in the [handle](crate::Object).
    ObjectMeta {
        "name" name: Str,
        "generateName" generate_name: Str,
        "namespace" namespace: Str,
        "uid" uid: Uid,
        "generation" generation: i64,
        "creationTimestamp" creation_timestamp: Option<Timestamp>,
        "deletionTimestamp" deletion_timestamp: Option<Timestamp>,
        "deletionGracePeriodSeconds" deletion_grace_period_seconds: Option<i64>,
        "labels" labels: StrMap,
        "annotations" annotations: StrMap,
        "ownerReferences" owner_references: List<OwnerReference>,
        "finalizers" finalizers: List<Str>,
    }

    /// A reference to an object's owner.
    OwnerReference {
        "apiVersion"! api_version: Str,
        "kind"! kind: Str,
        "name"! name: Str,
        "uid"! uid: Uid,
        "controller" controller: Option<bool>,
        "blockOwnerDeletion" block_owner_deletion: Option<bool>,
    }

    /// A label query over objects.
    LabelSelector {
        "matchLabels" match_labels: StrMap,
        "matchExpressions" match_expressions: List<LabelSelectorRequirement>,
    }

    /// One `matchExpressions` entry of a label selector.
    LabelSelectorRequirement {
        "key"! key: Str,
        "operator"! operator: Str,
        "values" values: List<Str>,
    }

    /// The status condition type shared by most kinds.
    Condition {
        "type"! kind: Str,
        "status"! status: Str,
        "observedGeneration" observed_generation: i64,
        "reason" reason: Str,
        "message" message: Str,
        "lastUpdateTime" last_update_time: Option<Timestamp>,
        "lastTransitionTime"! last_transition_time: Option<Timestamp>,
    }

    /// A reference to an object, such as an event's `involvedObject`.
    ObjectReference {
        "kind" kind: Str,
        "namespace" namespace: Str,
        "name" name: Str,
        "uid" uid: Uid,
        "apiVersion" api_version: Str,
        "resourceVersion" resource_version: Str,
        "fieldPath" field_path: Str,
    }
}

impl ObjectMeta {
    /// Returns whether `deletionTimestamp` is set.
    pub fn is_deleting(&self) -> bool {
        self.deletion_timestamp.is_some()
    }

    /// Returns the controlling owner reference. Models apimachinery/pkg/apis/meta/v1
    /// GetControllerOf.
    pub fn controller(&self) -> Option<&OwnerReference> {
        self.owner_references.iter().find(|owner| owner.controller == Some(true))
    }

    pub fn label(&self, key: &str) -> Option<&str> {
        self.labels.get(key).map(Str::as_str)
    }

    pub fn annotation(&self, key: &str) -> Option<&str> {
        self.annotations.get(key).map(Str::as_str)
    }
}

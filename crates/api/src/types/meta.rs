//! What every object has. Models apimachinery/pkg/apis/meta/v1/types.go.

use super::Uid;
use crate::codec::{List, StrMap, object};
use crate::{Str, Timestamp};

object! {
    /// Metadata of an object. `resourceVersion` is not in here: it is the revision at which the
    /// store wrote the object, and belongs to the [handle](crate::Object).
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

    /// Who owns an object.
    OwnerReference {
        "apiVersion"! api_version: Str,
        "kind"! kind: Str,
        "name"! name: Str,
        "uid"! uid: Uid,
        "controller" controller: Option<bool>,
        "blockOwnerDeletion" block_owner_deletion: Option<bool>,
    }

    /// Which objects are meant, by label.
    LabelSelector {
        "matchLabels" match_labels: StrMap,
        "matchExpressions" match_expressions: List<LabelSelectorRequirement>,
    }

    /// One requirement of a selector.
    LabelSelectorRequirement {
        "key"! key: Str,
        "operator"! operator: Str,
        "values" values: List<Str>,
    }

    /// A condition as most kinds have them.
    Condition {
        "type"! kind: Str,
        "status"! status: Str,
        "observedGeneration" observed_generation: i64,
        "reason" reason: Str,
        "message" message: Str,
        "lastUpdateTime" last_update_time: Option<Timestamp>,
        "lastTransitionTime"! last_transition_time: Option<Timestamp>,
    }

    /// An object pointed at, as events do.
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
    /// Whether the object is being deleted.
    pub fn is_deleting(&self) -> bool {
        self.deletion_timestamp.is_some()
    }

    /// The owner that manages the object. Models apimachinery/pkg/apis/meta/v1 GetControllerOf.
    pub fn controller(&self) -> Option<&OwnerReference> {
        self.owner_references.iter().find(|owner| owner.controller == Some(true))
    }

    /// The value of a label.
    pub fn label(&self, key: &str) -> Option<&str> {
        self.labels.get(key).map(Str::as_str)
    }

    /// The value of an annotation.
    pub fn annotation(&self, key: &str) -> Option<&str> {
        self.annotations.get(key).map(Str::as_str)
    }
}

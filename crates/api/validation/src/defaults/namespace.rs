//! Namespace defaults: the name label and the `Active` phase. Models pkg/apis/core/v1/defaults.go
//! SetDefaults_Namespace and SetDefaults_NamespaceStatus.

use super::{Value, set_if_empty};

/// Label set on every namespace, with the namespace's name as its value.
const NAME_LABEL: &str = "kubernetes.io/metadata.name";

pub(super) fn apply(namespace: &mut Value) {
    let name = namespace.at_path(&["metadata", "name"]).clone();
    let label = namespace.at_path(&["metadata", "labels", NAME_LABEL]);
    if !name.is_empty() && *label != name {
        *namespace.entry_path(&["metadata", "labels", NAME_LABEL]) = name;
    }
    set_if_empty(namespace.entry("status"), "phase", "Active");
}

//! RoleBinding and ClusterRoleBinding defaults. Models pkg/apis/rbac/v1/defaults.go.

use super::{Value, each, set_if_empty};

/// API group of role references and of User and Group subjects.
const GROUP: &str = "rbac.authorization.k8s.io";

pub(super) fn apply(binding: &mut Value) {
    set_if_empty(binding.entry("roleRef"), "apiGroup", GROUP);
    each(binding, "subjects", |subject| {
        if matches!(subject.at("kind").text(), "User" | "Group") {
            set_if_empty(subject, "apiGroup", GROUP);
        }
    });
}

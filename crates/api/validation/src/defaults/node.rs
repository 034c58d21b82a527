//! Node defaults. Models pkg/apis/core/v1/defaults.go SetDefaults_NodeStatus and
//! pkg/apis/core/v1/conversion.go Convert_v1_NodeSpec_To_core_NodeSpec.

use super::{Value, round_up, set_if_unset, sync_singular_with_list, within};

pub(super) fn apply(node: &mut Value) {
    within(node, "spec", |spec| sync_singular_with_list(spec, "podCIDR", "podCIDRs", None));
    within(node, "status", |status| {
        let capacity = status.at("capacity").clone();
        if !capacity.is_null() {
            set_if_unset(status, "allocatable", capacity);
        }
        round_up(status, "capacity");
        round_up(status, "allocatable");
    });
}

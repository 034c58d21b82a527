//! StorageClass and CSIDriver defaults. Models pkg/apis/storage/v1/defaults.go.

use super::{Value, set_if_empty, set_if_unset};

/// Applies SetDefaults_StorageClass.
pub(super) fn class(class: &mut Value) {
    set_if_unset(class, "reclaimPolicy", "Delete");
    set_if_unset(class, "volumeBindingMode", "Immediate");
}

/// Applies SetDefaults_CSIDriver.
pub(super) fn driver(driver: &mut Value) {
    let spec = driver.entry("spec");
    set_if_unset(spec, "attachRequired", true);
    set_if_unset(spec, "fsGroupPolicy", "ReadWriteOnceWithFSType");
    for name in ["podInfoOnMount", "requiresRepublish", "seLinuxMount", "storageCapacity"] {
        set_if_unset(spec, name, false);
    }
    set_if_empty(spec, "volumeLifecycleModes", vec!["Persistent".into()]);
}

//! The StorageObjectInUseProtection admission plugin: adds the protection finalizer to volumes and
//! claims. Models plugin/pkg/admission/storage/storageobjectinuseprotection.

use orrery_api::{Resource, Value};

pub(super) fn admit(resource: Resource, object: &mut Value) {
    let finalizer = match resource {
        Resource::PERSISTENTVOLUMES => "kubernetes.io/pv-protection",
        _ => "kubernetes.io/pvc-protection",
    };
    let finalizers = object.entry_path(&["metadata", "finalizers"]).make_list();
    if !finalizers.iter().any(|other| other.text() == finalizer) {
        finalizers.push(finalizer.into());
    }
}

//! What the volume provisioners share about PersistentVolumeClaims.

use orrery_api::{Object, Value};

/// Returns the `claimRef` that pre-binds a new volume to `claim`.
pub(crate) fn claim_ref(claim: &Object) -> Value {
    Value::map([
        ("apiVersion", "v1".into()),
        ("kind", "PersistentVolumeClaim".into()),
        ("name", claim.name().into()),
        ("namespace", claim.namespace().into()),
        ("resourceVersion", claim.revision.to_string().into()),
        ("uid", claim.uid().to_string().into()),
    ])
}

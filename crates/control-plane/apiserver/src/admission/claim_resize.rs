//! The PersistentVolumeClaimResize admission plugin. Models
//! plugin/pkg/admission/storage/persistentvolume/resize.

use crate::plan::{PlanError, WriteContext};
use orrery_api::{Key, Object, Quantity, Resource, Status, Value, volumes};

/// Rejects a larger storage request unless the claim is bound and its class allows expansion.
pub(super) fn validate(
    claim: &Object,
    value: &Value,
    old: &Value,
    ctx: &WriteContext<'_>,
) -> Result<(), PlanError> {
    let requested = |claim: &Value| {
        let amount = claim.at_path(&["spec", "resources", "requests", "storage"]);
        Quantity::parse(amount.text()).unwrap_or_default()
    };
    if requested(value) <= requested(old) {
        return Ok(());
    }
    let forbid =
        |reason: &str| Err(Status::forbidden(claim.resource(), claim.name(), reason).into());
    if old.at_path(&["status", "phase"]).text() != "Bound" {
        return forbid("Only bound persistent volume claims can be expanded");
    }
    let classes = ctx.cache.collection(Resource::STORAGECLASSES);
    let key = Key::new("", volumes::class_of(value));
    let class = classes.and_then(|classes| classes.get(&key)).map(Object::to_value);
    let allows_expansion =
        class.is_some_and(|it| it.at("allowVolumeExpansion").as_bool() == Some(true));
    if allows_expansion && volumes::class_of(value) == volumes::class_of(old) {
        return Ok(());
    }
    forbid(
        "only dynamically provisioned pvc can be resized and the storageclass that provisions the \
         pvc must support resize",
    )
}

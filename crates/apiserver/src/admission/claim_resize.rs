//! The PersistentVolumeClaimResize admission plugin. Models
//! plugin/pkg/admission/storage/persistentvolume/resize.

use crate::plan::{Ctx, Refusal};
use orrery_api::{Key, Object, Quantity, Resource, Status, Value, volumes};

/// Rejects a larger storage request unless the claim is bound and its class allows expansion.
pub fn validate(claim: &Object, value: &Value, old: &Value, ctx: &Ctx<'_>) -> Result<(), Refusal> {
    let wanted = |claim: &Value| {
        let amount = claim.at_path(&["spec", "resources", "requests", "storage"]);
        Quantity::parse(amount.text()).unwrap_or_default()
    };
    if wanted(value) <= wanted(old) {
        return Ok(());
    }
    let refuse = |why: &str| Err(Status::forbidden(claim.resource(), claim.name(), why).into());
    if old.at_path(&["status", "phase"]).text() != "Bound" {
        return refuse("Only bound persistent volume claims can be expanded");
    }
    let classes = ctx.cache.collection(Resource::STORAGECLASSES);
    let key = Key::new("", volumes::class_of(value));
    let class = classes.and_then(|classes| classes.get(&key)).map(Object::to_value);
    let may_grow = class.is_some_and(|it| it.at("allowVolumeExpansion").as_bool() == Some(true));
    if may_grow && volumes::class_of(value) == volumes::class_of(old) {
        return Ok(());
    }
    refuse(
        "only dynamically provisioned pvc can be resized and the storageclass that provisions the \
         pvc must support resize",
    )
}

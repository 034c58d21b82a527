//! The DefaultStorageClass and DefaultIngressClass admission plugins. Models
//! plugin/pkg/admission/storage/storageclass/setdefault and
//! plugin/pkg/admission/network/defaultingressclass.

use crate::plan::WriteContext;
use orrery_api::{Resource, Str, Value, volumes};

/// Sets the default StorageClass, if any, on a claim that specifies no class.
pub(super) fn admit_claim(claim: &mut Value, ctx: &WriteContext<'_>) {
    if volumes::has_class(claim) {
        return;
    }
    if let Some(class) = default_class(Resource::STORAGECLASSES, &volumes::DEFAULT_CLASS, ctx) {
        *claim.entry_path(&["spec", "storageClassName"]) = class.into();
    }
}

/// Sets the default IngressClass, if any, on an Ingress that specifies no class.
pub(super) fn admit_ingress(ingress: &mut Value, ctx: &WriteContext<'_>) {
    const LEGACY_ANNOTATION: [&str; 3] = ["metadata", "annotations", "kubernetes.io/ingress.class"];
    if !ingress.at_path(&["spec", "ingressClassName"]).is_null()
        || !ingress.at_path(&LEGACY_ANNOTATION).is_null()
    {
        return;
    }
    let annotations = ["ingressclass.kubernetes.io/is-default-class"];
    if let Some(class) = default_class(Resource::INGRESSCLASSES, &annotations, ctx) {
        *ingress.entry_path(&["spec", "ingressClassName"]) = class.into();
    }
}

fn default_class(resource: Resource, annotations: &[&str], ctx: &WriteContext<'_>) -> Option<Str> {
    let classes = ctx.cache.collection(resource).into_iter().flat_map(|all| all.iter());
    volumes::default_class(classes, annotations)
}

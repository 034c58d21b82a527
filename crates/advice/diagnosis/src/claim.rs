//! Diagnosis of a PersistentVolumeClaim that has no volume.

use orrery_api::{Object, Resource, volumes};

use super::placeholders::{Placeholders, REPLICAS_MAX};
use super::{Context, Diagnosis, texts};

/// The provisioner of a StorageClass whose volumes are created by hand.
pub(crate) const NO_PROVISIONER: &str = "kubernetes.io/no-provisioner";
/// Seconds that binding or provisioning may take before it counts as a fault.
const BINDING_SECONDS: i64 = 20;

pub(crate) fn diagnose(ctx: Context<'_>, claim: &Object) -> Option<Diagnosis> {
    let value = claim.to_value();
    let name = claim.name();
    let volume = value.at("spec").at("volumeName").text();
    match value.at("status").at("phase").text() {
        "Bound" => return None,
        "Lost" => return Some(ctx.diagnosis(texts::volume_lost(name, volume))),
        _ => {}
    }
    let reasons = ["ProvisioningFailed", "FailedBinding", "VolumeMismatch", "ExternalProvisioning"];
    let events = ctx.events(claim);
    let event = reasons.iter().find_map(|reason| events.iter().find(|it| it.reason == *reason));
    let class_name = volumes::class_of(&value);
    let class = ctx.get(Resource::STORAGECLASSES, "", class_name).map(Object::to_value);
    let provisioner = class.as_ref().map_or("", |class| class.at("provisioner").text());
    let is_new = ctx.seconds_since(claim.meta().creation_timestamp) < BINDING_SECONDS;
    let has_driver = ctx.get(Resource::CSIDRIVERS, "", provisioner).is_some();
    let is_selected = claim.meta().annotation("volume.kubernetes.io/selected-node").is_some();
    // A class that was missing then may exist by now.
    let failure = event.filter(|it| it.is_warning && it.cause.is_none());
    let found = if !volume.is_empty() {
        let is_binding = is_new && ctx.get(Resource::PERSISTENTVOLUMES, "", volume).is_some();
        match is_binding {
            true => ctx.diagnosis(texts::claim_binding()),
            false => {
                ctx.diagnosis(texts::named_volume(name, volume)).remedy(match_class(ctx, claim))
            }
        }
    } else if volumes::waits_for_consumer(class.as_ref()) && user(ctx, claim).is_none() {
        ctx.diagnosis(texts::no_consumer(name))
    } else if has_volume(ctx, &value) {
        ctx.diagnosis(texts::claim_binding())
    } else if class_name.is_empty() {
        ctx.diagnosis(texts::no_class(name)).fix(texts::ADVICE_NO_CLASS[ctx.lang])
    } else if class.is_none() {
        ctx.diagnosis(texts::class_missing(class_name)).fix(texts::ADVICE_NO_CLASS[ctx.lang])
    } else if provisioner == NO_PROVISIONER {
        ctx.diagnosis(texts::no_volume(name, class_name))
    } else if failure.is_some() {
        ctx.diagnosis(texts::provisioning(name, provisioner)).fix(texts::ADVICE_NO_DISK[ctx.lang])
    } else if is_new && (has_driver || event.is_none())
        || volumes::waits_for_consumer(class.as_ref()) && !is_selected
    {
        ctx.diagnosis(texts::claim_binding())
    } else {
        let found = ctx.diagnosis(texts::no_driver(name, provisioner));
        let found = found.fix(texts::ADVICE_NO_PROVISIONER[ctx.lang]);
        if has_driver { found } else { with_volumes(ctx, claim, found) }
    };
    let needs_volume = volume.is_empty() && (class.is_none() || provisioner == NO_PROVISIONER);
    let found =
        if needs_volume && found.is_fault() { with_misfit(ctx, claim, found) } else { found };
    let message = event.filter(|_| found.is_fault()).map(|event| event.message.clone());
    Some(found.evidence(message.unwrap_or_default()))
}

/// Offers volumes in place of those that an absent driver would create: for a claim, and for the
/// claims of its StatefulSet's later replicas.
fn with_volumes(ctx: Context<'_>, claim: &Object, found: Diagnosis) -> Diagnosis {
    let owner = user(ctx, claim).map(|pod| ctx.top_owner(pod));
    let set = owner.filter(|it| it.resource() == Resource::STATEFULSETS);
    let replicas = set.map_or(0, |it| super::workload::pod_counts(it).1.min(REPLICAS_MAX));
    let mut names = vec![claim.name().to_owned()];
    if let Some((stem, ordinal)) = claim.name().rsplit_once('-') {
        let next = ordinal.parse::<i64>().map_or(replicas, |it| it.saturating_add(1));
        names.extend((next..replicas).map(|ordinal| format!("{stem}-{ordinal}")));
    }
    let mut missing = Placeholders::new(ctx, &[]);
    for name in names {
        missing.add_volume(&claim.to_value(), claim.namespace(), &name, true);
    }
    missing.offer(found, &[])
}

/// Offers to change the class of the volume that a claim names. A claim's own cannot change.
fn match_class(ctx: Context<'_>, claim: &Object) -> Option<(String, super::Remedy)> {
    let volume = ctx.get(Resource::PERSISTENTVOLUMES, "", volumes::bound_volume(claim)?.name())?;
    let class = volumes::class_name(claim);
    if volumes::class_name(volume) == class {
        return None;
    }
    let path = "spec.storageClassName".to_owned();
    let line = super::shell::patch_fields(volume, "add", vec![(path.clone(), class.into())]);
    let edit = super::FileEdit::set(volume, path, &class.into());
    ctx.offer(texts::MATCH_CLASS, edit.remedy(line))
}

/// Says why a free volume does not fit a claim, if there is one, and offers a volume that does.
fn with_misfit(ctx: Context<'_>, claim: &Object, found: Diagnosis) -> Diagnosis {
    let value = claim.to_value();
    let all = ctx.list(Resource::PERSISTENTVOLUMES, "").map(Object::to_value);
    let mut free = all.filter(|it| it.at("spec").at("claimRef").is_null());
    let misfit = free.find_map(|volume| {
        let reason = volumes::mismatch(&volume, &value)?;
        Some(texts::free_volume_differs(volume.at("metadata").at("name").text(), reason))
    });
    let Some(misfit) = misfit else { return found };
    let mut missing = Placeholders::new(ctx, &[]);
    missing.add_volume(&value, claim.namespace(), claim.name(), false);
    missing.offer(found.fix(&ctx.format(misfit)), &[])
}

/// Returns whether a free PersistentVolume fits a claim.
pub(crate) fn has_volume(ctx: Context<'_>, claim: &orrery_api::Value) -> bool {
    ctx.list(Resource::PERSISTENTVOLUMES, "").map(Object::to_value).any(|volume| {
        let holder = volume.at("spec").at("claimRef");
        let is_free = holder.is_null()
            || holder.at("name") == claim.at("metadata").at("name")
                && volume.at("status").at("phase").text() != "Released";
        is_free && volumes::mismatch(&volume, claim).is_none()
    })
}

/// Returns a pod that uses `claim`; `None` if there is none, or if the object is not a claim.
pub(crate) fn user<'a>(ctx: Context<'a>, claim: &Object) -> Option<&'a Object> {
    if claim.resource() != Resource::PERSISTENTVOLUMECLAIMS {
        return None;
    }
    let mut pods = ctx.list(Resource::PODS, claim.namespace());
    pods.find(|pod| volumes::claims_of(pod).any(|it| it.name() == claim.name()))
}

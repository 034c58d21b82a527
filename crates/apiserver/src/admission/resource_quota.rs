//! The ResourceQuota admission plugin: rejects creates and updates that would exceed a quota.
//!
//! Models apiserver/pkg/admission/plugin/resourcequota and pkg/quota/v1/evaluator/core. Usage is
//! charged in the transaction that writes the object, so concurrent creates cannot both take the
//! last unit; the quota controller corrects usage after deletions.

use crate::plan::{Ctx, Extra, Refusal};
use crate::storage::{key_of, put};
use orrery_api::quota::{counts, is_counted, is_terminating, usage};
use orrery_api::resources::is_pod_level_resource;
use orrery_api::rpc::Part;
use orrery_api::types::{Container, Pod, PodSpec, ResourceQuota, ResourceQuotaStatus};
use orrery_api::{Key, Object, Quantity, Resource, Status, Str, Typed};
use orrery_sim::SharedSort;

/// The quota resources that every container must specify.
const COMPUTE: [&str; 6] =
    ["cpu", "limits.cpu", "limits.memory", "memory", "requests.cpu", "requests.memory"];

/// Charges `object` to every matching quota: its full usage on create, and the increase over `old`
/// on an update of the given subresource. Models CheckRequest.
pub fn charge(
    object: &Object,
    old: Option<(&Object, Part)>,
    ctx: &Ctx<'_>,
    extra: &mut Extra,
) -> Result<(), Refusal> {
    let (resource, namespace) = (object.resource(), object.namespace());
    if namespace.is_empty()
        || resource == Resource::EVENTS
        || !ctx.cache.options.admits_by("ResourceQuota")
        || !may_use_more(object, old)
    {
        return Ok(());
    }
    let quotas = ctx.cache.collection(Resource::RESOURCEQUOTAS);
    let cached = quotas.into_iter().flat_map(|quotas| quotas.in_namespace(namespace));
    let keys: Vec<Key> = cached.map(Object::key).collect();
    let mut relevant = Vec::new();
    for key in keys {
        let Some(found) = ctx.find_again(Resource::RESOURCEQUOTAS, &key)? else { continue };
        let Some(quota) = found.typed::<ResourceQuota>() else { continue };
        let names = quota.status.hard.iter().map(|(name, _)| name);
        let names: Vec<Str> = names.filter(|name| counts(resource, name)).cloned().collect();
        if !names.is_empty() && is_counted(&quota.spec, object) {
            check(&quota, object, &names)?;
            relevant.push((quota, found.revision, names));
        }
    }
    for (quota, revision, names) in relevant {
        if let Some(charged) = charged(&quota, object, old, (&names, ctx))? {
            let key = key_of(Resource::RESOURCEQUOTAS, &quota.key());
            extra.unchanged.push((key.clone(), revision));
            extra.ops.push(put(key, &charged, 0));
        }
    }
    Ok(())
}

/// Returns whether the write can increase usage. Models the evaluators' Handles.
fn may_use_more(object: &Object, old: Option<(&Object, Part)>) -> bool {
    let Some((old, part)) = old else { return true };
    match object.resource() {
        // Changing `activeDeadlineSeconds` can move a pod into a Terminating or NotTerminating
        // scope.
        Resource::PODS => {
            let ends = |pod: &Object| pod.get::<Pod>().is_some_and(|pod| is_terminating(&pod.spec));
            part == Part::Resize || part == Part::Main && ends(object) != ends(old)
        }
        Resource::SERVICES | Resource::RESOURCECLAIMS => part == Part::Main,
        Resource::PERSISTENTVOLUMECLAIMS => matches!(part, Part::Main | Part::Status),
        _ => false,
    }
}

/// Rejects a pod that omits resources the quota requires, and any object while the controller has
/// not computed the quota's usage.
fn check(quota: &Typed<ResourceQuota>, object: &Object, names: &[Str]) -> Result<(), Status> {
    let forbidden = |why: String| Status::forbidden(object.resource(), object.name(), &why);
    if let Some(pod) = object.get::<Pod>() {
        let missing = missing(&pod.spec, names);
        if !missing.is_empty() {
            let why = format!("failed quota: {}: must specify {missing}", quota.name());
            return Err(forbidden(why));
        }
    }
    if names.iter().any(|name| quota.status.used.get(name).is_none()) {
        let (name, names) = (quota.name(), names.join(","));
        return Err(forbidden(format!("status unknown for quota: {name}, resources: {names}")));
    }
    Ok(())
}

/// Returns the quota with the usage increase for `names` added, or `None` if there is no increase.
/// Fails if a hard limit is exceeded.
fn charged(
    quota: &Typed<ResourceQuota>,
    object: &Object,
    old: Option<(&Object, Part)>,
    (names, ctx): (&[Str], &Ctx<'_>),
) -> Result<Option<Object>, Status> {
    let amounts = |object| usage(object, names.iter().map(Str::as_str), ctx.now);
    let mut more = amounts(object);
    if let Some((old, _)) = old.filter(|(old, _)| is_counted(&quota.spec, old)) {
        let before = amounts(old);
        more.iter_mut().zip(before).for_each(|(amount, before)| *amount = amount.minus(before));
    }
    let wanted = names.iter().zip(more).filter(|(_, amount)| *amount > Quantity::default());
    let wanted: Vec<(&Str, Quantity)> = wanted.collect();
    if wanted.is_empty() {
        return Ok(None);
    }
    let (hard, used) = (&quota.status.hard, &quota.status.used);
    let used = |name: &str| used.get(name).unwrap_or_default();
    let too_much = |(name, amount): &&(&Str, Quantity)| {
        hard.get(name).is_some_and(|most| used(name).plus(*amount) > most)
    };
    let exceeded: Vec<&(&Str, Quantity)> = wanted.iter().filter(too_much).collect();
    // A claim's status update reports a change that already happened, so it is charged even over
    // the limit.
    if !exceeded.is_empty() && old.is_none_or(|(_, part)| part != Part::Status) {
        let list = |of: &dyn Fn(&(&Str, Quantity)) -> Quantity| {
            let texts = exceeded.iter().map(|one| format!("{}={}", one.0, of(one)));
            texts.collect::<Vec<_>>().join(",")
        };
        let requested = list(&|one| one.1);
        let before = list(&|one| used(one.0));
        let limited = list(&|one| hard.get(one.0).unwrap_or_default());
        let name = quota.name();
        let why = format!(
            "exceeded quota: {name}, requested: {requested}, used: {before}, limited: {limited}"
        );
        return Err(Status::forbidden(object.resource(), object.name(), &why));
    }
    let now = quota.status.used.iter().map(|(name, before)| {
        let more = wanted.iter().find(|(known, _)| *known == name);
        (name.clone(), more.map_or(before, |(_, more)| before.plus(*more)))
    });
    let status = ResourceQuotaStatus { used: now.collect(), ..(*quota.status).clone() };
    Ok(Some(quota.with(|quota| quota.status = status.into()).into()))
}

/// Lists the required resources that containers omit, as `limits.cpu for: a,b; …`. Pod-level
/// resources lift the requirement. Models podEvaluator Constraints.
fn missing(spec: &PodSpec, names: &[Str]) -> String {
    let own = spec.resources.as_ref();
    let mut own = own.into_iter().flat_map(|own| own.requests.iter().chain(own.limits.iter()));
    if own.any(|(name, _)| is_pod_level_resource(name)) {
        return String::new();
    }
    let mut complaints = Vec::new();
    for name in COMPUTE.iter().filter(|name| names.iter().any(|own| own == *name)) {
        let lacks = |container: &&Container| {
            let resources = &container.resources;
            match (name.strip_prefix("limits."), name.strip_prefix("requests.")) {
                (Some(amount), _) => resources.limits.get(amount).is_none(),
                (_, Some(amount)) => resources.requests.get(amount).is_none(),
                _ => resources.requests.get(name).is_none(),
            }
        };
        let all = spec.containers.iter().chain(spec.init_containers.iter());
        let mut names: Vec<&str> =
            all.filter(lacks).map(|container| container.name.as_str()).collect();
        names.shared_sort();
        if !names.is_empty() {
            complaints.push(format!("{name} for: {}", names.join(",")));
        }
    }
    complaints.join("; ")
}

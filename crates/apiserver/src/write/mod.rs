//! Write planning: computes the outcome of a write from one version of the object, without storing
//! it.
//!
//! Invariant: a plan depends only on its arguments, so it can be recomputed after a storage
//! conflict.

mod apply;
mod bind;
mod create;
mod delete;
mod evict;
mod gated;
mod managers;
mod patch;
mod scale;
mod update;

use super::admission;
use super::custom::Definition;
use super::plan::{Ctx, Extra, Plan, Refusal};
use super::stages::Stage;
use orrery_api::rpc::{Call, FieldValidation, Part, Patch, Payload, Request};
use orrery_api::{Object, Resource, Status, Str, Value, decode};

impl Ctx<'_> {
    /// Decodes a request body, handling unknown fields according to `fieldValidation`.
    fn decode(
        &mut self,
        resource: Resource,
        value: &Value,
        request: &Request,
    ) -> Result<Value, Status> {
        let bad_request = |why| Status::bad_request(why);
        let decoded = match Definition::of(self.cache, resource) {
            Some(definition) => definition.decode(resource, value)?,
            None => decode::decode(resource, value).map_err(bad_request)?,
        };
        match request.field_validation {
            FieldValidation::Strict => {
                if let Some(why) = decoded.strict() {
                    return Err(bad_request(decode::cannot_be_handled(resource, &why)));
                }
            }
            FieldValidation::Warn => {
                self.warnings.extend(decoded.warnings().into_iter().map(Str::from));
            }
            FieldValidation::Ignore => {}
        }
        Ok(decoded.value)
    }
}

/// Plans the effect of `call` on `current`, the stored object if there is one.
pub fn plan(
    call: &Call,
    request: &Request,
    current: Option<&Object>,
    ctx: &mut Ctx<'_>,
) -> Result<Plan, Refusal> {
    ctx.stages.reached = Stage::Validation;
    if let Call::Create { resource, namespace, body } = call {
        return create::plan(*resource, namespace, body, request, ctx);
    }
    if let Call::Patch { resource, key, part, patch: Patch::Apply(config, force) } = call {
        return apply::plan((*resource, key, *part), (config, *force), current, request, ctx);
    }
    let Some(current) = current else {
        // An undecodable body is reported before NotFound.
        if let Call::Update { part: Part::Main, body: Payload::Text(value), .. } = call {
            ctx.decode(request.call.resource(), value, request)?;
        }
        return Err(Status::not_found(call.resource(), call.name()).into());
    };
    match call {
        Call::Bind { uid, node, .. } => bind::plan(current, *uid, node, request, ctx),
        Call::Update { part, body, .. } => update::plan(current, *part, body, request, ctx),
        Call::Patch { part, patch, .. } => patch::plan(current, *part, patch, request, ctx),
        Call::Delete { options, .. } => delete::plan(current, options, request, ctx),
        Call::Create { .. } | Call::Get { .. } | Call::List(_) | Call::Watch { .. } => {
            Ok(Plan::Keep(current.clone()))
        }
        Call::DeleteCollection { .. }
        | Call::Connect { .. }
        | Call::Review(_)
        | Call::Token { .. }
        | Call::Discover
        | Call::Http(_) => Ok(Plan::Keep(current.clone())),
    }
}

/// Runs admission policies and webhooks, then [`replace`].
fn replace_seen(
    current: &Object,
    new: Object,
    part: Part,
    request: &Request,
    ctx: &mut Ctx<'_>,
) -> Result<Plan, Refusal> {
    let as_value = || new.to_value();
    admission::see(("UPDATE", part.name()), Some(&as_value), Some(current), request, ctx)?;
    Ok(replace(current, new))
}

/// Plans replacing `current` with `new`: a no-op if they are equal, and removal if a terminating
/// object has lost its last finalizer. Models apiserver/pkg/registry/generic/registry
/// ShouldDeleteDuringUpdate.
fn replace(current: &Object, new: Object) -> Plan {
    if new == *current {
        return Plan::Keep(current.clone());
    }
    let meta = new.meta();
    let grace_is_over = meta.deletion_grace_period_seconds.is_none_or(|grace| grace == 0);
    let held = match new.get::<orrery_api::types::Namespace>() {
        Some(namespace) => !namespace.spec.finalizers.is_empty(),
        None => false,
    };
    if meta.is_deleting() && meta.finalizers.is_empty() && grace_is_over && !held {
        return Plan::Remove(new, Extra::default());
    }
    Plan::Store(new, Extra::default())
}

//! The MutatingAdmissionPolicy plugin.
//!
//! Models apiserver/pkg/admission/plugin/policy/mutating. Invariant: a policy that fails rejects
//! the request, unless its `failurePolicy` is `Ignore`.

use super::{Use, compose, conditions_hold, evaluated, scope, uses};
use crate::admission::matching::Attributes;
use crate::custom::Definition;
use crate::plan::{Ctx, Refusal};
use orrery_api::managed::{self, Versions};
use orrery_api::patch::{PatchError, apply_json};
use orrery_api::{Cause, Reason, Resource, Status, Str, Value, decode};
use orrery_cel::{Program, Scope, Val};
use orrery_validation::defaults;

const KINDS: (Resource, Resource) =
    (Resource::MUTATINGADMISSIONPOLICIES, Resource::MUTATINGADMISSIONPOLICYBINDINGS);

/// One run of a policy: (policy name, binding name, parameter index).
pub type Invocation = (Str, Str, usize);

/// The error from applying a mutation.
enum Failure {
    /// A policy error, subject to `failurePolicy`.
    OfPolicy(String),
    /// An error that always fails the request.
    OfRequest(Status),
}

impl From<String> for Failure {
    fn from(why: String) -> Self {
        Self::OfPolicy(why)
    }
}

/// Applies all matching policies to `object`; `attributes` describe the rest of the request. If
/// `reinvoke` is set, only those invocations run. Returns the invocations that request
/// reinvocation, or `None` if no mutation was applied.
pub fn mutate(
    object: &mut Value,
    attributes: Attributes<'_>,
    again: Option<&[Invocation]>,
    ctx: &Ctx<'_>,
) -> Result<Option<Vec<Invocation>>, Refusal> {
    let uses = uses(KINDS, Attributes { object: Some(object), ..attributes }, ctx);
    let mut refusals = Vec::new();
    for one in &uses {
        if let Err(why) = &one.params {
            refusals.extend(refusal(
                one,
                Reason::Forbidden,
                &format!("failed to configure binding: {why}"),
            ));
        }
    }
    let (mut is_changed, mut waiting) = (false, Vec::new());
    for one in &uses {
        for (at, params) in one.params.iter().flatten().enumerate() {
            let (policy, binding) = one.names.clone();
            let invocation = (policy, binding, at);
            if again.is_some_and(|again| !again.contains(&invocation)) {
                continue;
            }
            let mut mistakes = Vec::new();
            let done = carry_out(one, params, object, attributes, &mut mistakes, ctx)?;
            if let Some(changed) = done {
                is_changed |= changed;
                let wants_more = one.spec.at("reinvocationPolicy").text() == "IfNeeded";
                waiting.extend(wants_more.then_some(invocation));
            }
            refusals.extend(mistakes.iter().filter_map(|why| refusal(one, Reason::Invalid, why)));
        }
    }
    let Some((reason, message)) = refusals.first().cloned() else {
        return Ok(is_changed.then_some(waiting));
    };
    let name = Attributes { object: Some(object), ..attributes }.name();
    let cause = |(_, message)| Cause { reason: Str::default(), message, field: Str::default() };
    let causes = refusals.into_iter().map(cause).collect();
    let status = Status::forbidden(attributes.resource, &name, "");
    Err(Status { message, reason, causes, ..status }.into())
}

/// Returns the rejection for a policy error, unless `failurePolicy` is `Ignore`.
fn refusal(one: &Use, reason: Reason, why: &str) -> Option<(Reason, Str)> {
    let (policy, binding) = &one.names;
    let message = format!("policy '{policy}' with binding '{binding}' denied request: {why}");
    (one.spec.at("failurePolicy").text() != "Ignore").then(|| (reason, message.into()))
}

/// Applies one policy to `object`, collecting its errors. Returns whether a mutation was applied,
/// or `None` if the policy's conditions do not match.
fn carry_out(
    one: &Use,
    params: &Val,
    object: &mut Value,
    attributes: Attributes<'_>,
    mistakes: &mut Vec<String>,
    ctx: &Ctx<'_>,
) -> Result<Option<bool>, Refusal> {
    let seen = |object: &Value| {
        scope(Attributes { object: Some(object), ..attributes }, one.resource, params.clone(), ctx)
    };
    match conditions_hold(one.spec.at("matchConditions"), &mut seen(object)) {
        Ok(true) => {}
        Ok(false) => return Ok(None),
        Err(why) => {
            mistakes.push(why);
            return Ok(None);
        }
    }
    let mut is_changed = false;
    for mutation in one.spec.at("mutations").items() {
        let mut scope = seen(object);
        compose(one.spec.at("variables"), &mut scope);
        match mutated(mutation, object, one.resource, &mut scope, ctx) {
            Ok(mutated) => {
                *object = mutated;
                is_changed = true;
            }
            Err(Failure::OfPolicy(why)) => mistakes.push(why),
            Err(Failure::OfRequest(status)) => return Err(status.into()),
        }
    }
    Ok(Some(is_changed))
}

/// Applies one mutation to an object, converted to the version of `resource`.
fn mutated(
    mutation: &Value,
    object: &Value,
    resource: Resource,
    scope: &mut Scope<'_>,
    ctx: &Ctx<'_>,
) -> Result<Value, Failure> {
    let definition = Definition::of(ctx.cache, resource);
    let versions = Versions::new(resource, definition.as_ref().map(Definition::value));
    let seen = versions.shown(object.clone(), &versions.asked());
    let read = |value: &Value| read(resource, definition.as_ref(), value);
    let value = if mutation.at("patchType").text() == "JSONPatch" {
        let patch = made(mutation.at_path(&["jsonPatch", "expression"]).text(), scope)?;
        match apply_json(&seen, &patch) {
            Ok(patched) => {
                read(&patched).map_err(|why| Failure::OfRequest(Status::internal_error(&why)))?
            }
            // A failed JSON Patch `test` operation leaves the object unchanged.
            Err(PatchError::Inapplicable(why)) if why.ends_with("test failed") => seen,
            Err(why) => return Err(format!("JSON Patch: {why}").into()),
        }
    } else {
        let config = made(mutation.at_path(&["applyConfiguration", "expression"]).text(), scope)?;
        managed::overlaid(versions, &seen, &config)
            .and_then(|merged| {
                read(&merged)
                    .map_err(|why| format!("failed to convert typed object to object: {why}"))
            })
            .map_err(|why| format!("error applying patch: {why}"))?
    };
    let mut value = versions.shown(value, object.at("apiVersion").text());
    defaults::apply(resource.stored(), &mut value);
    Ok(value)
}

/// Evaluates a patch expression to JSON, checking the type names of its object literals.
fn made(expression: &str, scope: &mut Scope<'_>) -> Result<Value, String> {
    let value = evaluated(expression, scope)?;
    if let Some(why) = Program::compile(expression, &super::VARIABLES)?.misnamed() {
        return Err(format!("type mismatch: {why}"));
    }
    value.to_value().ok_or_else(|| "evaluated to a type that could not marshal to JSON".to_owned())
}

/// Decodes an object; for built-in types, decoding is strict.
fn read(
    resource: Resource,
    definition: Option<&Definition>,
    value: &Value,
) -> Result<Value, String> {
    if let Some(definition) = definition {
        let decoded = definition.decode(resource, value);
        return decoded.map(|decoded| decoded.value).map_err(|status| status.message.to_string());
    }
    let decoded = decode::decode(resource, value).map_err(|why| why.to_string())?;
    decoded.strict().map_or(Ok(decoded.value), |why| Err(why.to_string()))
}

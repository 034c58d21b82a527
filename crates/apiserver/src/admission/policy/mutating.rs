//! Policies that change what is written.
//!
//! Models apiserver/pkg/admission/plugin/policy/mutating. Invariant: a policy that cannot be
//! carried out refuses the request, unless it says otherwise.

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

/// A policy that was carried out: its name, its binding's, and which of the parameters it had.
pub type Invocation = (Str, Str, usize);

/// Why a mutation came to nothing.
enum Failure {
    /// The policy is to blame, and says itself whether that matters.
    OfPolicy(String),
    /// The request ends with this.
    OfRequest(Status),
}

impl From<String> for Failure {
    fn from(why: String) -> Self {
        Self::OfPolicy(why)
    }
}

/// Lets every policy that is bound change `object`, which `attributes` tell of otherwise; `again`
/// are those that have had their turn and want another. If any policy had something to do, these
/// are given back.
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

/// What is said of a policy that cannot be carried out, if that matters.
fn refusal(one: &Use, reason: Reason, why: &str) -> Option<(Reason, Str)> {
    let (policy, binding) = &one.names;
    let message = format!("policy '{policy}' with binding '{binding}' denied request: {why}");
    (one.spec.at("failurePolicy").text() != "Ignore").then(|| (reason, message.into()))
}

/// Makes of `object` what one policy wants, and notes what went wrong. Says whether anything was
/// done; nothing if the policy is not for this object.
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

/// What one mutation makes of an object, which it sees in the form of `resource`.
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
            // What is tested for and not so leaves the object as it is.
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

/// What an expression makes that names the types of what it makes.
fn made(expression: &str, scope: &mut Scope<'_>) -> Result<Value, String> {
    let value = evaluated(expression, scope)?;
    if let Some(why) = Program::compile(expression, &super::VARIABLES)?.misnamed() {
        return Err(format!("type mismatch: {why}"));
    }
    value.to_value().ok_or_else(|| "evaluated to a type that could not marshal to JSON".to_owned())
}

/// An object as the server reads it.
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

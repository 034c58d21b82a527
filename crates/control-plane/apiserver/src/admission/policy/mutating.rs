//! The MutatingAdmissionPolicy plugin.
//!
//! Models apiserver/pkg/admission/plugin/policy/mutating. Invariant: a policy that fails rejects
//! the request, unless its `failurePolicy` is `Ignore`.

use super::{
    BoundPolicy, evaluate, evaluate_variables, match_conditions, matching_policies, scope,
};
use crate::admission::matching::Attributes;
use crate::custom::Definition;
use crate::plan::{PlanError, WriteContext};
use orrery_api::managed::{self, Versions};
use orrery_api::patch::{PatchError, apply_json};
use orrery_api::{Cause, Reason, Resource, Status, Str, Value, decode};
use orrery_cel::{CompiledExpression, Scope, Val};
use orrery_validation::defaults;

const KINDS: (Resource, Resource) =
    (Resource::MUTATINGADMISSIONPOLICIES, Resource::MUTATINGADMISSIONPOLICYBINDINGS);

/// One run of a policy: (policy name, binding name, parameter index).
pub(super) type Invocation = (Str, Str, usize);

/// The error from applying a mutation.
enum MutationError {
    /// A policy error, subject to `failurePolicy`.
    Policy(String),
    /// An error that always fails the request.
    Request(Status),
}

impl From<String> for MutationError {
    fn from(error: String) -> Self {
        Self::Policy(error)
    }
}

/// Applies all matching policies to `object`; `attributes` describe the rest of the request. If
/// `reinvoke` is set, only those invocations run. Returns the invocations that request
/// reinvocation, or `None` if no mutation was applied.
pub(crate) fn mutate(
    object: &mut Value,
    attributes: Attributes<'_>,
    reinvoke: Option<&[Invocation]>,
    ctx: &WriteContext<'_>,
) -> Result<Option<Vec<Invocation>>, PlanError> {
    let policies = matching_policies(KINDS, Attributes { object: Some(object), ..attributes }, ctx);
    let mut rejections = Vec::new();
    for bound in &policies {
        if let Err(error) = &bound.params {
            rejections.extend(rejection(
                bound,
                Reason::Forbidden,
                &format!("failed to configure binding: {error}"),
            ));
        }
    }
    let mut is_changed = false;
    let mut reinvocations = Vec::new();
    for bound in &policies {
        for (at, params) in bound.params.iter().flatten().enumerate() {
            let (policy, binding) = bound.names.clone();
            let invocation = (policy, binding, at);
            if reinvoke.is_some_and(|reinvoke| !reinvoke.contains(&invocation)) {
                continue;
            }
            let mut errors = Vec::new();
            let result = apply_policy(bound, params, object, attributes, &mut errors, ctx)?;
            if let Some(changed) = result {
                is_changed |= changed;
                let needs_reinvocation = bound.spec.at("reinvocationPolicy").text() == "IfNeeded";
                reinvocations.extend(needs_reinvocation.then_some(invocation));
            }
            rejections
                .extend(errors.iter().filter_map(|error| rejection(bound, Reason::Invalid, error)));
        }
    }
    let Some((reason, message)) = rejections.first().cloned() else {
        return Ok(is_changed.then_some(reinvocations));
    };
    let name = Attributes { object: Some(object), ..attributes }.name();
    let cause = |(_, message)| Cause { reason: Str::default(), message, field: Str::default() };
    let causes = rejections.into_iter().map(cause).collect();
    let status = Status::forbidden(attributes.resource, &name, "");
    Err(Status { message, reason, causes, ..status }.into())
}

/// Returns the rejection for a policy error, unless `failurePolicy` is `Ignore`.
fn rejection(bound: &BoundPolicy, reason: Reason, error: &str) -> Option<(Reason, Str)> {
    let (policy, binding) = &bound.names;
    let message = format!("policy '{policy}' with binding '{binding}' denied request: {error}");
    (bound.spec.at("failurePolicy").text() != "Ignore").then(|| (reason, message.into()))
}

/// Applies one policy to `object`, collecting its errors. Returns whether a mutation was applied,
/// or `None` if the policy's conditions do not match.
fn apply_policy(
    bound: &BoundPolicy,
    params: &Val,
    object: &mut Value,
    attributes: Attributes<'_>,
    errors: &mut Vec<String>,
    ctx: &WriteContext<'_>,
) -> Result<Option<bool>, PlanError> {
    let scope_for = |object: &Value| {
        scope(
            Attributes { object: Some(object), ..attributes },
            bound.resource,
            params.clone(),
            ctx,
        )
    };
    match match_conditions(bound.spec.at("matchConditions"), &mut scope_for(object)) {
        Ok(true) => {}
        Ok(false) => return Ok(None),
        Err(error) => {
            errors.push(error);
            return Ok(None);
        }
    }
    let mut is_changed = false;
    for mutation in bound.spec.at("mutations").items() {
        let mut scope = scope_for(object);
        evaluate_variables(bound.spec.at("variables"), &mut scope);
        match apply_mutation(mutation, object, bound.resource, &mut scope, ctx) {
            Ok(patched) => {
                *object = patched;
                is_changed = true;
            }
            Err(MutationError::Policy(error)) => errors.push(error),
            Err(MutationError::Request(status)) => return Err(status.into()),
        }
    }
    Ok(Some(is_changed))
}

/// Applies one mutation to an object, converted to the version of `resource`.
fn apply_mutation(
    mutation: &Value,
    object: &Value,
    resource: Resource,
    scope: &mut Scope<'_>,
    ctx: &WriteContext<'_>,
) -> Result<Value, MutationError> {
    let definition = Definition::of(ctx.cache, resource);
    let versions = Versions::new(resource, definition.as_ref().map(Definition::value));
    let converted = versions.convert(object.clone(), &versions.requested());
    let redecode = |value: &Value| decode_object(resource, definition.as_ref(), value);
    let value = if mutation.at("patchType").text() == "JSONPatch" {
        let patch = evaluate_patch(mutation.at_path(&["jsonPatch", "expression"]).text(), scope)?;
        match apply_json(&converted, &patch) {
            Ok(patched) => redecode(&patched)
                .map_err(|error| MutationError::Request(Status::internal_error(&error)))?,
            // A failed JSON Patch `test` operation leaves the object unchanged.
            Err(PatchError::Inapplicable(error)) if error.ends_with("test failed") => converted,
            Err(error) => return Err(format!("JSON Patch: {error}").into()),
        }
    } else {
        let config =
            evaluate_patch(mutation.at_path(&["applyConfiguration", "expression"]).text(), scope)?;
        managed::overlaid(versions, &converted, &config)
            .and_then(|merged| {
                redecode(&merged)
                    .map_err(|error| format!("failed to convert typed object to object: {error}"))
            })
            .map_err(|error| format!("error applying patch: {error}"))?
    };
    let mut value = versions.convert(value, object.at("apiVersion").text());
    defaults::apply(resource.stored(), &mut value);
    Ok(value)
}

/// Evaluates a patch expression to JSON, checking the type names of its object literals.
fn evaluate_patch(expression: &str, scope: &mut Scope<'_>) -> Result<Value, String> {
    let value = evaluate(expression, scope)?;
    if let Some(error) =
        CompiledExpression::compile(expression, &super::VARIABLES)?.find_type_name_mismatch()
    {
        return Err(format!("type mismatch: {error}"));
    }
    value.to_value().ok_or_else(|| "evaluated to a type that could not marshal to JSON".to_owned())
}

/// Decodes an object; for built-in types, decoding is strict.
fn decode_object(
    resource: Resource,
    definition: Option<&Definition>,
    value: &Value,
) -> Result<Value, String> {
    if let Some(definition) = definition {
        let decoded = definition.decode(resource, value);
        return decoded.map(|decoded| decoded.value).map_err(|status| status.message.to_string());
    }
    let decoded = decode::decode(resource, value).map_err(|error| error.to_string())?;
    decoded.strict().map_or(Ok(decoded.value), |error| Err(error.to_string()))
}

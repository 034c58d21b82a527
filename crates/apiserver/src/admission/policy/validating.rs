//! The ValidatingAdmissionPolicy plugin.
//!
//! Models apiserver/pkg/admission/plugin/policy/validating. Invariant: an expression that fails to
//! evaluate denies the request, unless `failurePolicy` is `Ignore`.

use super::{Use, compose, conditions_hold, evaluated, scope, uses};
use crate::admission::matching::Attributes;
use crate::plan::{Ctx, Refusal};
use orrery_api::{Cause, Reason, Resource, Status, Str, Value};
use orrery_cel::{Scope, Val};

const KINDS: (Resource, Resource) =
    (Resource::VALIDATINGADMISSIONPOLICIES, Resource::VALIDATINGADMISSIONPOLICYBINDINGS);
/// Maximum length of a `messageExpression` result, in bytes.
const MESSAGE_MAX: usize = 5 * 1024;

/// A failed validation.
struct Denial {
    message: String,
    reason: Str,
}

/// Evaluates all matching policies, which may reject the request or add warnings.
pub fn validate(attributes: Attributes<'_>, ctx: &mut Ctx<'_>) -> Result<(), Refusal> {
    let mut refusal = None;
    for one in uses(KINDS, attributes, ctx) {
        let fails = one.spec.at("failurePolicy").text() != "Ignore";
        let params = match &one.params {
            Ok(params) => params.clone(),
            // A misconfigured binding rejects the request regardless of its `validationActions`.
            Err(why) if fails => {
                let why = format!("failed to configure binding: {why}");
                refusal = refusal.or_else(|| Some(denied(&one, &why, "", attributes)));
                continue;
            }
            Err(_) => continue,
        };
        for params in params {
            for denial in denials(&one, params, attributes, ctx) {
                refusal = refusal.or(act(&one, &denial, attributes, ctx));
            }
        }
    }
    refusal.map_or(Ok(()), |status| Err(status.into()))
}

/// Applies a binding's `validationActions` to a denial. Returns the error if they include `Deny`.
fn act(
    one: &Use,
    Denial { message, reason }: &Denial,
    attributes: Attributes<'_>,
    ctx: &mut Ctx<'_>,
) -> Option<Status> {
    let actions = one.binding.at("validationActions").items();
    let wants = |action: &str| actions.iter().any(|own| own.text() == action);
    if wants("Warn") {
        let (policy, binding) = &one.names;
        let head = format!("Validation failed for ValidatingAdmissionPolicy '{policy}'");
        ctx.warnings.push(format!("{head} with binding '{binding}': {message}").into());
    }
    wants("Deny").then(|| denied(one, message, reason, attributes))
}

fn denied(one: &Use, why: &str, reason: &str, attributes: Attributes<'_>) -> Status {
    let (policy, binding) = &one.names;
    let head = format!("ValidatingAdmissionPolicy '{policy}' with binding '{binding}'");
    let message = format!("{head} denied request: {why}");
    let status = Status::forbidden(attributes.resource, &attributes.name(), &message);
    let (code, reason) = match reason {
        "Unauthorized" => (401, Reason::Unauthorized),
        "Forbidden" => (403, Reason::Forbidden),
        "RequestEntityTooLarge" => (413, Reason::RequestEntityTooLarge),
        _ => (422, Reason::Invalid),
    };
    let cause = Cause { reason: Str::default(), message: message.into(), field: Str::default() };
    Status { code, reason, causes: [cause].into(), ..status }
}

/// Evaluates a policy with one parameter object and returns its denials. Models validator.Validate.
fn denials(one: &Use, params: Val, attributes: Attributes<'_>, ctx: &Ctx<'_>) -> Vec<Denial> {
    let spec = &one.spec;
    let fails = spec.at("failurePolicy").text() != "Ignore";
    let failed = |message: String| fails.then(|| Denial { message, reason: Str::default() });
    let mut scope = scope(attributes, one.resource, params, ctx);
    match conditions_hold(spec.at("matchConditions"), &mut scope) {
        Ok(true) => {}
        Ok(false) => return Vec::new(),
        Err(why) => return failed(why).into_iter().collect(),
    }
    compose(spec.at("variables"), &mut scope);
    let mut denials = Vec::new();
    for validation in spec.at("validations").items() {
        match outcome(validation, &mut scope) {
            Ok(denial) => denials.extend(denial),
            Err(why) => denials.extend(failed(why)),
        }
    }
    for annotation in spec.at("auditAnnotations").items() {
        let note = evaluated(annotation.at("valueExpression").text(), &mut scope);
        denials.extend(note.err().and_then(failed));
    }
    denials
}

/// Evaluates one validation and returns its denial, if any.
fn outcome(validation: &Value, scope: &mut Scope<'_>) -> Result<Option<Denial>, String> {
    let expression = validation.at("expression").text();
    if evaluated(expression, scope)? == Val::Bool(true) {
        return Ok(None);
    }
    let told = match validation.at("messageExpression").text() {
        "" => None,
        text => match evaluated(text, scope) {
            Ok(Val::Text(message)) => Some(message.trim().to_owned()),
            _ => None,
        },
    };
    let is_fit =
        |told: &String| !told.is_empty() && told.len() <= MESSAGE_MAX && !told.contains('\n');
    let message =
        told.filter(is_fit).unwrap_or_else(|| match validation.at("message").text().trim() {
            "" => format!("failed expression: {}", expression.trim()),
            message => message.to_owned(),
        });
    Ok(Some(Denial { message, reason: validation.at("reason").text().into() }))
}

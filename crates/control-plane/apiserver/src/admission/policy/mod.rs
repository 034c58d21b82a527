//! CEL admission policies: the code shared by validating and mutating policies.
//!
//! Models apiserver/pkg/admission/plugin/policy. A policy defines what to match and what to
//! validate or mutate; a binding activates it.

mod compile;
mod mutating;
mod validating;

pub(super) use compile::{check_policy_expressions, check_webhook_expressions};
pub(super) use mutating::mutate;
pub(super) use validating::validate;

use super::matching::{Attributes, match_resources};
use crate::custom;
use crate::plan::WriteContext;
use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Key, Object, Resource, Str, Value, convert, quote};
use orrery_cel::{CompiledExpression, Scope, Val};

/// The variables available to expressions.
const VARIABLES: [&str; 6] =
    ["object", "oldObject", "request", "params", "namespaceObject", "variables"];

/// A policy and one of its bindings, both matching a request.
struct BoundPolicy {
    /// (policy name, binding name).
    names: (Str, Str),
    /// The policy's spec.
    spec: Value,
    /// The binding's spec.
    binding: Value,
    /// The matched resource, in whose version the policy sees the object.
    resource: Resource,
    /// The parameter objects, each evaluated separately, or the error from resolving them.
    params: Result<Vec<Val>, String>,
}

/// Returns whether any admission policy exists.
pub(super) fn any_configured(ctx: &WriteContext<'_>) -> bool {
    [Resource::MUTATINGADMISSIONPOLICIES, Resource::VALIDATINGADMISSIONPOLICIES]
        .into_iter()
        .any(|all| ctx.cache.collection(all).is_some_and(|all| !all.is_empty()))
}

/// Returns the policy and binding pairs that match a request, ordered by name.
fn matching_policies(
    (policies, bindings): (Resource, Resource),
    attributes: Attributes<'_>,
    ctx: &WriteContext<'_>,
) -> Vec<BoundPolicy> {
    let all = |resource| ctx.cache.collection(resource).filter(|all| !all.is_empty());
    let (Some(policies), false) = (all(policies), attributes.is_exempt()) else {
        return Vec::new();
    };
    let bindings = all(bindings).into_iter().flat_map(|all| all.iter().map(Object::to_value));
    let bindings: Vec<Value> = bindings.collect();
    let mut policies_found = Vec::new();
    for policy in policies.iter() {
        let spec = policy.to_value().at("spec").clone();
        let Some(resource) = match_resources(spec.at("matchConstraints"), attributes, ctx) else {
            continue;
        };
        for binding in &bindings {
            let binding_spec = binding.at("spec");
            if binding_spec.at("policyName").text() != policy.name()
                || match_resources(binding_spec.at("matchResources"), attributes, ctx).is_none()
            {
                continue;
            }
            let names =
                (policy.name().into(), binding.at_path(&["metadata", "name"]).text().into());
            let params = params(spec.at("paramKind"), binding_spec.at("paramRef"), attributes, ctx);
            let spec = spec.clone();
            let binding = binding_spec.clone();
            policies_found.push(BoundPolicy { names, spec, binding, resource, params });
        }
    }
    policies_found
}

/// Evaluates an expression, quoting it in the error.
fn evaluate(expression: &str, scope: &mut Scope<'_>) -> Result<Val, String> {
    run(expression, scope)
        .map_err(|error| format!("expression '{expression}' resulted in error: {error}"))
}

fn run(expression: &str, scope: &mut Scope<'_>) -> Result<Val, String> {
    CompiledExpression::compile(expression, &VARIABLES).and_then(|program| program.evaluate(scope))
}

/// Returns whether all `matchConditions` hold. A false condition takes precedence over errors in
/// the others. Models plugin/webhook/matchconditions.
pub(super) fn match_conditions(conditions: &Value, scope: &mut Scope<'_>) -> Result<bool, String> {
    let mut errors = Vec::new();
    for condition in conditions.items() {
        match evaluate(condition.at("expression").text(), scope) {
            Ok(Val::Bool(false)) => return Ok(false),
            Ok(_) => {}
            Err(error) => errors.push(error),
        }
    }
    match &errors[..] {
        [] => Ok(true),
        [one] => Err(one.clone()),
        many => Err(format!("[{}]", many.join(", "))),
    }
}

/// Evaluates a policy's `variables` in order; each may use the earlier ones. A variable that fails
/// to evaluate is an error only when referenced.
fn evaluate_variables(variables: &Value, scope: &mut Scope<'_>) {
    let mut values = Vec::new();
    for variable in variables.items() {
        let name = variable.at("name").text();
        let value = run(variable.at("expression").text(), scope).unwrap_or_else(|error| {
            let prefix = format!("composited variable {}", quote(name));
            Val::Error(format!("{prefix} fails to evaluate: {error}").into())
        });
        values.push((Val::text(name), value));
        scope.set("variables", Val::Entries(values.clone().into()));
    }
}

/// Builds the CEL scope for a request, with the objects converted to `resource`.
pub(super) fn scope<'a>(
    attributes: Attributes<'_>,
    resource: Resource,
    params: Val,
    ctx: &WriteContext<'_>,
) -> Scope<'a> {
    let to_val = |object: Option<&Value>| {
        object.map_or(Val::Null, |object| Val::of(&convert_to(resource, object)))
    };
    let is_namespaced = attributes.resource.info().namespaced;
    let namespace = is_namespaced.then(|| Key::new("", &attributes.namespace()));
    let namespace = namespace.and_then(|key| ctx.cache.get(Resource::NAMESPACES, &key));
    let namespace = namespace.map_or(Val::Null, |namespace| Val::of(&namespace.to_value()));
    Scope::new([
        ("object", to_val(attributes.object)),
        ("oldObject", to_val(attributes.old)),
        ("request", Val::of(&request_of(ctx, attributes, resource))),
        ("params", params),
        ("namespaceObject", namespace),
        ("variables", Val::Entries(Vec::new().into())),
    ])
}

/// Converts an object to the API version of `resource`.
pub(super) fn convert_to(resource: Resource, object: &Value) -> Value {
    let version = resource.api_version();
    if object.at("apiVersion").text() == version || object.at("apiVersion").is_null() {
        return object.clone();
    }
    let mut object = convert::from_stored(resource, object.clone());
    *object.entry("apiVersion") = version.into();
    object
}

/// Builds the `request` variable. Models admission/v1 AdmissionRequest.
pub(super) fn request_of(
    ctx: &WriteContext<'_>,
    attributes: Attributes<'_>,
    matched: Resource,
) -> Value {
    let request = attributes.request;
    let identifier = |resource: Resource, key: &'static str| {
        let info = resource.info();
        let name = match (key, attributes.operation, attributes.object) {
            ("kind", "CONNECT", Some(options)) => options.at("kind").text(),
            ("kind", ..) => info.kind,
            _ => info.plural,
        };
        Value::map([
            ("group", Value::from(info.group)),
            ("version", info.version.into()),
            (key, name.into()),
        ])
    };
    Value::map([
        ("kind", identifier(matched, "kind")),
        ("resource", identifier(matched, "resource")),
        ("subResource", attributes.subresource.into()),
        ("requestKind", identifier(attributes.resource, "kind")),
        ("requestResource", identifier(attributes.resource, "resource")),
        ("requestSubResource", attributes.subresource.into()),
        ("name", attributes.name().into()),
        ("namespace", attributes.namespace().into()),
        ("operation", attributes.operation.into()),
        ("dryRun", request.dry_run.into()),
        ("userInfo", crate::authentication::user_info(ctx.cache, (ctx.received, request), ctx.now)),
    ])
}

/// Resolves a binding's `paramRef`; returns a single `null` if the policy takes no parameters.
fn params(
    kind: &Value,
    param_ref: &Value,
    attributes: Attributes<'_>,
    ctx: &WriteContext<'_>,
) -> Result<Vec<Val>, String> {
    if kind.is_null() || param_ref.is_null() {
        return Ok(vec![Val::Null]);
    }
    let version = kind.at("apiVersion").text();
    let name = kind.at("kind").text();
    let custom = || {
        let served = custom::served(ctx.cache);
        let mut resources = served.iter().map(|served| served.resource);
        resources.find(|r| r.api_version() == version && r.info().kind == name)
    };
    let Some(resource) = Resource::of_kind(version, name).or_else(custom) else {
        return Err(format!(
            "failed to find resource referenced by paramKind: '{version}, Kind={name}'"
        ));
    };
    let namespace = match param_ref.at("namespace").text() {
        _ if !resource.info().namespaced => Str::default(),
        "" => attributes.namespace(),
        explicit => explicit.into(),
    };
    let all = ctx.cache.collection(resource);
    let all = all.into_iter().flat_map(|all| all.in_namespace(&namespace));
    let selector = Selector::from(&LabelSelector::load(param_ref.at("selector")));
    let is_selected = |object: &&Object| match param_ref.at("name").text() {
        "" => selector.matches(&object.meta().labels),
        name => object.name() == name,
    };
    let found: Vec<Val> =
        all.filter(is_selected).map(|object| Val::of(&object.to_value())).collect();
    if found.is_empty() && param_ref.at("parameterNotFoundAction").text() != "Allow" {
        return Err("no params found for policy binding with `Deny` parameterNotFoundAction".into());
    }
    Ok(found)
}

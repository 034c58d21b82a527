//! CEL admission policies: the code shared by validating and mutating policies.
//!
//! Models apiserver/pkg/admission/plugin/policy. A policy defines what to match and what to
//! validate or mutate; a binding activates it.

mod mistakes;
mod mutating;
mod validating;

pub use mistakes::{mistakes, webhook_mistakes};
pub use mutating::mutate;
pub use validating::validate;

use super::matching::{Attributes, matched};
use crate::custom;
use crate::plan::Ctx;
use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Key, Object, Resource, Str, Value, convert, quote};
use orrery_cel::{Program, Scope, Val};

/// The variables available to expressions.
const VARIABLES: [&str; 6] =
    ["object", "oldObject", "request", "params", "namespaceObject", "variables"];

/// A policy and one of its bindings, both matching a request.
struct Use {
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
pub fn are_any(ctx: &Ctx<'_>) -> bool {
    [Resource::MUTATINGADMISSIONPOLICIES, Resource::VALIDATINGADMISSIONPOLICIES]
        .into_iter()
        .any(|all| ctx.cache.collection(all).is_some_and(|all| !all.is_empty()))
}

/// Returns the policy and binding pairs that match a request, ordered by name.
fn uses(
    (policies, bindings): (Resource, Resource),
    attributes: Attributes<'_>,
    ctx: &Ctx<'_>,
) -> Vec<Use> {
    let all = |resource| ctx.cache.collection(resource).filter(|all| !all.is_empty());
    let (Some(policies), false) = (all(policies), attributes.is_exempt()) else {
        return Vec::new();
    };
    let bindings = all(bindings).into_iter().flat_map(|all| all.iter().map(Object::to_value));
    let bindings: Vec<Value> = bindings.collect();
    let mut uses = Vec::new();
    for policy in policies.iter() {
        let spec = policy.to_value().at("spec").clone();
        let Some(resource) = matched(spec.at("matchConstraints"), attributes, ctx) else {
            continue;
        };
        for binding in &bindings {
            let own = binding.at("spec");
            if own.at("policyName").text() != policy.name()
                || matched(own.at("matchResources"), attributes, ctx).is_none()
            {
                continue;
            }
            let names =
                (policy.name().into(), binding.at_path(&["metadata", "name"]).text().into());
            let params = params(spec.at("paramKind"), own.at("paramRef"), attributes, ctx);
            let (spec, binding) = (spec.clone(), own.clone());
            uses.push(Use { names, spec, binding, resource, params });
        }
    }
    uses
}

/// Evaluates an expression, quoting it in the error.
fn evaluated(expression: &str, scope: &mut Scope<'_>) -> Result<Val, String> {
    run(expression, scope)
        .map_err(|why| format!("expression '{expression}' resulted in error: {why}"))
}

fn run(expression: &str, scope: &mut Scope<'_>) -> Result<Val, String> {
    Program::compile(expression, &VARIABLES).and_then(|program| program.evaluate(scope))
}

/// Returns whether all `matchConditions` hold. A false condition takes precedence over errors in
/// the others. Models plugin/webhook/matchconditions.
pub fn conditions_hold(conditions: &Value, scope: &mut Scope<'_>) -> Result<bool, String> {
    let mut mistakes = Vec::new();
    for condition in conditions.items() {
        match evaluated(condition.at("expression").text(), scope) {
            Ok(Val::Bool(false)) => return Ok(false),
            Ok(_) => {}
            Err(why) => mistakes.push(why),
        }
    }
    match &mistakes[..] {
        [] => Ok(true),
        [one] => Err(one.clone()),
        many => Err(format!("[{}]", many.join(", "))),
    }
}

/// Evaluates a policy's `variables` in order; each may use the earlier ones. A variable that fails
/// to evaluate is an error only when referenced.
fn compose(variables: &Value, scope: &mut Scope<'_>) {
    let mut made = Vec::new();
    for variable in variables.items() {
        let name = variable.at("name").text();
        let value = run(variable.at("expression").text(), scope).unwrap_or_else(|why| {
            let head = format!("composited variable {}", quote(name));
            Val::Failed(format!("{head} fails to evaluate: {why}").into())
        });
        made.push((Val::text(name), value));
        scope.set("variables", Val::Made(made.clone().into()));
    }
}

/// Builds the CEL scope for a request, with the objects converted to `resource`.
pub fn scope<'a>(
    attributes: Attributes<'_>,
    resource: Resource,
    params: Val,
    ctx: &Ctx<'_>,
) -> Scope<'a> {
    let seen = |object: Option<&Value>| {
        object.map_or(Val::Null, |object| Val::of(&in_form_of(resource, object)))
    };
    let is_inside = attributes.resource.info().namespaced;
    let namespace = is_inside.then(|| Key::new("", &attributes.namespace()));
    let namespace = namespace.and_then(|key| ctx.cache.get(Resource::NAMESPACES, &key));
    let namespace = namespace.map_or(Val::Null, |namespace| Val::of(&namespace.to_value()));
    Scope::new([
        ("object", seen(attributes.object)),
        ("oldObject", seen(attributes.old)),
        ("request", Val::of(&request_of(attributes, resource))),
        ("params", params),
        ("namespaceObject", namespace),
        ("variables", Val::Made(Vec::new().into())),
    ])
}

/// Converts an object to the API version of `resource`.
fn in_form_of(resource: Resource, object: &Value) -> Value {
    let version = resource.api_version();
    if object.at("apiVersion").text() == version || object.at("apiVersion").is_null() {
        return object.clone();
    }
    let mut object = convert::from_stored(resource, object.clone());
    *object.entry("apiVersion") = version.into();
    object
}

/// Builds the `request` variable. Models admission/v1 AdmissionRequest.
fn request_of(attributes: Attributes<'_>, matched: Resource) -> Value {
    let request = attributes.request;
    let of = |resource: Resource, key: &'static str| {
        let info = resource.info();
        let name = if key == "kind" { info.kind } else { info.plural };
        Value::map([
            ("group", Value::from(info.group)),
            ("version", info.version.into()),
            (key, name.into()),
        ])
    };
    let groups: Value = request.groups.iter().map(|group| Value::Str(group.clone())).collect();
    Value::map([
        ("kind", of(matched, "kind")),
        ("resource", of(matched, "resource")),
        ("subResource", attributes.subresource.into()),
        ("requestKind", of(attributes.resource, "kind")),
        ("requestResource", of(attributes.resource, "resource")),
        ("requestSubResource", attributes.subresource.into()),
        ("name", attributes.name().into()),
        ("namespace", attributes.namespace().into()),
        ("operation", attributes.operation.into()),
        ("dryRun", request.dry_run.into()),
        ("userInfo", Value::map([("groups", groups), ("username", request.user.clone().into())])),
    ])
}

/// Resolves a binding's `paramRef`; returns a single `null` if the policy takes no parameters.
fn params(
    kind: &Value,
    wanted: &Value,
    attributes: Attributes<'_>,
    ctx: &Ctx<'_>,
) -> Result<Vec<Val>, String> {
    if kind.is_null() || wanted.is_null() {
        return Ok(vec![Val::Null]);
    }
    let (version, name) = (kind.at("apiVersion").text(), kind.at("kind").text());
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
    let namespace = match wanted.at("namespace").text() {
        _ if !resource.info().namespaced => Str::default(),
        "" => attributes.namespace(),
        own => own.into(),
    };
    let all = ctx.cache.collection(resource);
    let all = all.into_iter().flat_map(|all| all.in_namespace(&namespace));
    let selector = Selector::from(&LabelSelector::load(wanted.at("selector")));
    let is_meant = |object: &&Object| match wanted.at("name").text() {
        "" => selector.matches(&object.meta().labels),
        name => object.name() == name,
    };
    let found: Vec<Val> = all.filter(is_meant).map(|object| Val::of(&object.to_value())).collect();
    if found.is_empty() && wanted.at("parameterNotFoundAction").text() != "Allow" {
        return Err("no params found for policy binding with `Deny` parameterNotFoundAction".into());
    }
    Ok(found)
}

//! Compile-time validation of the CEL expressions in admission policies and webhook configurations.
//!
//! Models the parts of pkg/apis/admissionregistration/validation that compile expressions.

use orrery_api::{Cause, Value};
use orrery_cel::{Type, Variables, typed};
use orrery_validation::{Errors, Field};

/// Returns the errors in a policy's expressions.
pub fn mistakes(policy: &Value) -> Vec<Cause> {
    let mut errors = Errors::default();
    let root = Field::root(policy);
    let spec = root.at("spec");
    let mut known = variables();
    if spec.at("paramKind").is_set() {
        known.push(("params", Type::Dyn));
    }
    check_conditions(&spec.at("matchConditions"), &known, &mut errors);
    let given = policy.at_path(&["spec", "variables"]).items();
    let with = |made: &Vec<_>| {
        let mut known = known.clone();
        if !given.is_empty() {
            known.push(("variables", Type::Object(made.clone())));
        }
        known
    };
    let mut made = Vec::new();
    for (variable, given) in spec.at("variables").items().zip(given) {
        let found = check(&variable.at("expression"), with(&made), &[], &mut errors);
        made.extend(found.map(|found| (given.at("name").text(), Type::named(&found))));
    }
    for validation in spec.at("validations").items() {
        check(&validation.at("expression"), with(&made), &["bool"], &mut errors);
        check(&validation.at("messageExpression"), with(&made), &["string"], &mut errors);
    }
    for annotation in spec.at("auditAnnotations").items() {
        let kinds = ["string", "null_type"];
        check(&annotation.at("valueExpression"), with(&made), &kinds, &mut errors);
    }
    for mutation in spec.at("mutations").items() {
        let (patch, config) = (mutation.at("jsonPatch"), mutation.at("applyConfiguration"));
        check(&patch.at("expression"), with(&made), &["list(JSONPatch)"], &mut errors);
        check(&config.at("expression"), with(&made), &["Object"], &mut errors);
    }
    errors.into_causes()
}

/// Returns the errors in a webhook configuration's `matchConditions`.
pub fn webhook_mistakes(configuration: &Value) -> Vec<Cause> {
    let mut errors = Errors::default();
    let mut known = variables();
    known.push(("authorizer", Type::Unknown));
    for webhook in Field::root(configuration).at("webhooks").items() {
        check_conditions(&webhook.at("matchConditions"), &known, &mut errors);
    }
    errors.into_causes()
}

fn check_conditions(conditions: &Field, known: &Variables<'_>, errors: &mut Errors) {
    for condition in conditions.items() {
        check(&condition.at("expression"), known.clone(), &["bool"], errors);
    }
}

/// Reports an expression that does not compile or has none of the `expected` types. Returns its
/// type (empty if unknown), or `None` if there is no expression.
fn check(
    field: &Field,
    known: Variables<'_>,
    wanted: &[&str],
    errors: &mut Errors,
) -> Option<String> {
    let text = field.text();
    if text.trim().is_empty() {
        return None;
    }
    let found = match typed(text, known) {
        Ok(found) => found.replace("null", "null_type"),
        Err(why) => {
            errors.invalid(field, text, format!("compilation failed: {why}"));
            return Some(String::new());
        }
    };
    if !(wanted.is_empty() || found.is_empty() || wanted.contains(&found.as_str())) {
        let wanted = match wanted {
            [one] => (*one).to_owned(),
            all => format!("one of [{}]", all.join(" ")),
        };
        errors.invalid(field, text, format!("must evaluate to {wanted} but got {found}"));
    }
    Some(found)
}

/// Returns the variables available to every expression, with their types. Models
/// apiserver/pkg/admission/plugin/cel/compile.go BuildRequestType.
fn variables() -> Variables<'static> {
    let texts = |names: &[&'static str]| names.iter().map(|name| (*name, text())).collect();
    fn text() -> Type<'static> {
        Type::named("string")
    }
    let kind: Vec<_> = texts(&["group", "version", "kind"]);
    let resource: Vec<_> = texts(&["group", "version", "resource"]);
    let mut user: Vec<_> = texts(&["username", "uid"]);
    user.push(("groups", Type::List(Box::new(text()))));
    user.push(("extra", Type::Map(Box::new(Type::List(Box::new(text()))))));
    let mut request: Vec<_> =
        texts(&["subResource", "requestSubResource", "name", "namespace", "operation"]);
    request.extend([
        ("kind", Type::Object(kind.clone())),
        ("requestKind", Type::Object(kind)),
        ("resource", Type::Object(resource.clone())),
        ("requestResource", Type::Object(resource)),
        ("userInfo", Type::Object(user)),
        ("dryRun", Type::named("bool")),
        ("options", Type::Dyn),
    ]);
    vec![
        ("object", Type::Dyn),
        ("oldObject", Type::Dyn),
        ("request", Type::Object(request)),
        ("namespaceObject", Type::Unknown),
    ]
}

//! Compile-time validation of the CEL expressions in admission policies and webhook configurations.
//!
//! Models the parts of pkg/apis/admissionregistration/validation that compile expressions.

use orrery_api::{Cause, Value};
use orrery_cel::{Type, Variables, type_check};
use orrery_validation::{Errors, Field};

/// Returns the errors in a policy's expressions.
pub(crate) fn check_policy_expressions(policy: &Value) -> Vec<Cause> {
    let mut errors = Errors::default();
    let root = Field::root(policy);
    let spec = root.at("spec");
    let mut declared = variables();
    if spec.at("paramKind").is_set() {
        declared.push(("params", Type::Dyn));
    }
    check_conditions(&spec.at("matchConditions"), &declared, &mut errors);
    let definitions = policy.at_path(&["spec", "variables"]).items();
    let env_with = |composed: &Vec<_>| {
        let mut declared = declared.clone();
        if !definitions.is_empty() {
            declared.push(("variables", Type::Object(composed.clone())));
        }
        declared
    };
    let mut composed = Vec::new();
    for (variable, definitions) in spec.at("variables").items().zip(definitions) {
        let found = check(&variable.at("expression"), env_with(&composed), &[], &mut errors);
        composed.extend(found.map(|found| (definitions.at("name").text(), Type::named(&found))));
    }
    for validation in spec.at("validations").items() {
        check(&validation.at("expression"), env_with(&composed), &["bool"], &mut errors);
        check(&validation.at("messageExpression"), env_with(&composed), &["string"], &mut errors);
    }
    for annotation in spec.at("auditAnnotations").items() {
        let kinds = ["string", "null_type"];
        check(&annotation.at("valueExpression"), env_with(&composed), &kinds, &mut errors);
    }
    for mutation in spec.at("mutations").items() {
        let patch = mutation.at("jsonPatch");
        let config = mutation.at("applyConfiguration");
        check(&patch.at("expression"), env_with(&composed), &["list(JSONPatch)"], &mut errors);
        check(&config.at("expression"), env_with(&composed), &["Object"], &mut errors);
    }
    errors.into_causes()
}

/// Returns the errors in a webhook configuration's `matchConditions`.
pub(crate) fn check_webhook_expressions(configuration: &Value) -> Vec<Cause> {
    let mut errors = Errors::default();
    let mut declared = variables();
    declared.push(("authorizer", Type::Unknown));
    for webhook in Field::root(configuration).at("webhooks").items() {
        check_conditions(&webhook.at("matchConditions"), &declared, &mut errors);
    }
    errors.into_causes()
}

fn check_conditions(conditions: &Field, declared: &Variables<'_>, errors: &mut Errors) {
    for condition in conditions.items() {
        check(&condition.at("expression"), declared.clone(), &["bool"], errors);
    }
}

/// Reports an expression that does not compile or has none of the `expected` types. Returns its
/// type (empty if unknown), or `None` if there is no expression.
fn check(
    field: &Field,
    declared: Variables<'_>,
    expected: &[&str],
    errors: &mut Errors,
) -> Option<String> {
    let text = field.text();
    if text.trim().is_empty() {
        return None;
    }
    let found = match type_check(text, declared) {
        Ok(found) => found.replace("null", "null_type"),
        Err(error) => {
            errors.invalid(field, text, format!("compilation failed: {error}"));
            return Some(String::new());
        }
    };
    if !(expected.is_empty() || found.is_empty() || expected.contains(&found.as_str())) {
        let expected = match expected {
            [one] => (*one).to_owned(),
            all => format!("one of [{}]", all.join(" ")),
        };
        errors.invalid(field, text, format!("must evaluate to {expected} but got {found}"));
    }
    Some(found)
}

/// Returns the variables available to every expression, with their types. Models
/// apiserver/pkg/admission/plugin/cel/compile.go BuildRequestType.
fn variables() -> Variables<'static> {
    let string_fields = |names: &[&'static str]| names.iter().map(|name| (*name, text())).collect();
    fn text() -> Type<'static> {
        Type::named("string")
    }
    let kind: Vec<_> = string_fields(&["group", "version", "kind"]);
    let resource: Vec<_> = string_fields(&["group", "version", "resource"]);
    let mut user: Vec<_> = string_fields(&["username", "uid"]);
    user.push(("groups", Type::List(Box::new(text()))));
    user.push(("extra", Type::Map(Box::new(Type::List(Box::new(text()))))));
    let mut request: Vec<_> =
        string_fields(&["subResource", "requestSubResource", "name", "namespace", "operation"]);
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

//! CRD validation rules: compiles and evaluates the CEL in `x-kubernetes-validations`.
//!
//! Models apiextensions-apiserver/pkg/apiserver/schema/cel/validation.go. A transition rule (one
//! that uses `oldSelf`) is skipped when there is no old value, unless it sets `optionalOldSelf`.

use super::costs::{self, RuleCosts};
use super::schema::{DEPTH_MAX, prune};
use super::validate::{old_item, validate_value};
use orrery_api::{Cause, Fields, Str, Value};
use orrery_cel::{CompiledExpression, Scope, Type, Val, type_check};
use orrery_validation::{Errors, Field, Json, schemas, shown_rule};

const RULES: &str = "x-kubernetes-validations";
const VARIABLES: [&str; 2] = ["self", "oldSelf"];

/// Evaluates a schema's rules against `object`, which replaces `old` on update. Failures on
/// unchanged values are ratcheted: they go to `warnings` instead.
pub(crate) fn evaluate_rules(
    schema: &Value,
    object: &Value,
    old: Option<&Value>,
    warnings: &mut Vec<Str>,
) -> Vec<Cause> {
    let mut validator = RuleValidator { errors: Errors::default(), warnings };
    validator.check(schema, &Field::root(object), (old, false), 0);
    validator.errors.into_causes()
}

/// Returns whether a schema at nesting level `depth`, or any schema below it, has rules.
pub(crate) fn has_rules(schema: &Value, depth: usize) -> bool {
    let mut parts = schema.at("properties").as_map().into_iter().flat_map(Fields::iter);
    depth <= DEPTH_MAX
        && (!schema.at(RULES).items().is_empty()
            || ["items", "additionalProperties"].iter().any(|below| {
                schema.at(below).as_map().is_some() && has_rules(schema.at(below), depth + 1)
            })
            || parts.any(|(_, part)| has_rules(part, depth + 1)))
}

struct RuleValidator<'w> {
    errors: Errors,
    warnings: &'w mut Vec<Str>,
}

impl RuleValidator<'_> {
    /// Evaluates the rules of a value and its children. `old` is the correlated old value;
    /// `parent_unchanged` is whether the nearest correlated ancestor equals its old value.
    fn check(
        &mut self,
        schema: &Value,
        field: &Field,
        (old, parent_unchanged): (Option<&Value>, bool),
        depth: usize,
    ) {
        if depth > DEPTH_MAX || field.value.is_null() || schema.as_map().is_none() {
            return;
        }
        let rules = schema.at(RULES).items();
        let is_unchanged = match old {
            Some(old) => old == field.value,
            None => parent_unchanged,
        };
        rules.iter().for_each(|rule| self.evaluate_rule(rule, schema, field, (old, is_unchanged)));
        for item in field.items() {
            let before = old.and_then(|old| old_item(schema, old, item.value));
            self.check(schema.at("items"), &item, (before, is_unchanged), depth + 1);
        }
        let properties = schema.at("properties");
        let additional = schema.at("additionalProperties");
        for (name, _) in field.value.as_map().into_iter().flat_map(Fields::iter) {
            let before = old.map(|old| old.at(name)).filter(|old| !old.is_null());
            match properties.at(name) {
                Value::Null => {
                    self.check(additional, &field.key(name), (before, is_unchanged), depth + 1);
                }
                below => self.check(below, &field.at(name), (before, is_unchanged), depth + 1),
            }
        }
    }

    fn evaluate_rule(
        &mut self,
        rule: &Value,
        schema: &Value,
        field: &Field,
        (old, is_unchanged): (Option<&Value>, bool),
    ) {
        let text = rule.at("rule").text();
        let optional_old_self = rule.at("optionalOldSelf").as_bool() == Some(true);
        let uses_old_self = text.contains("oldSelf");
        if uses_old_self && old.is_none() && !optional_old_self {
            return;
        }
        let before = match (old, optional_old_self) {
            (Some(old), true) => Val::Optional(Some(Box::new(Val::of(old)))),
            (None, true) => Val::Optional(None),
            (old, false) => old.map_or(Val::Null, Val::of),
        };
        let mut scope = Scope::new([("self", Val::of(field.value)), ("oldSelf", before)]);
        let run = |text: &str, scope: &mut Scope<'_>| {
            CompiledExpression::compile(text, &VARIABLES)
                .and_then(|program| program.evaluate(scope))
        };
        // Errors identify a rule by its message, if it has one.
        let kind = schema.at("type").text();
        let message = rule.at("message").text().trim();
        let label = if message.is_empty() { text.trim() } else { message };
        match run(text, &mut scope) {
            Ok(Val::Bool(true)) => {}
            Ok(_) => {
                let computed = match run(rule.at("messageExpression").text(), &mut scope) {
                    Ok(Val::Text(computed)) => computed.trim().to_owned(),
                    _ => String::new(),
                };
                let message = match (computed.as_str(), message) {
                    (computed, _) if is_valid_message(computed) => computed.to_owned(),
                    (_, "") => format!("failed rule: {label}"),
                    (_, message) => message.to_owned(),
                };
                let mut errors = Errors::default();
                report_failure(rule, field, field, kind, &message, &mut errors);
                match is_unchanged && !uses_old_self {
                    true => {
                        let texts =
                            errors.into_causes().into_iter().map(|it| it.to_string().into());
                        self.warnings.extend(texts);
                    }
                    false => self.errors.append(errors),
                }
            }
            Err(error) => self.errors.invalid(field, kind, evaluation_error(&error, label)),
        }
    }
}

/// Returns whether a `messageExpression` result is usable: one short, non-empty line.
fn is_valid_message(text: &str) -> bool {
    !text.is_empty() && text.len() <= MESSAGE_MAX && !text.contains('\n')
}

const MESSAGE_MAX: usize = 5 * 1024;

/// Formats the error for a rule that failed to evaluate.
fn evaluation_error(error: &str, label: &str) -> String {
    if error.starts_with("no such overload") {
        let what = "call arguments did not match a supported operator, function or macro \
                    signature for rule";
        return format!("'{error}': {what}: {label}");
    }
    if error.starts_with("operation cancelled") {
        let what =
            "no further validation rules will be run due to call cost exceeds limit for rule";
        return format!("'{error}': {what}: {label}");
    }
    format!("{error} evaluating rule: {label}")
}

/// Reports a failed rule on `subject`, at the rule's `fieldPath` below it.
fn report_failure(
    rule: &Value,
    subject: &Field,
    field: &Field,
    kind: &str,
    message: &str,
    errors: &mut Errors,
) {
    let path = rule.at("fieldPath").text().trim_start_matches('.').to_owned();
    let steps: Vec<&str> = path.split('.').filter(|step| !step.is_empty()).collect();
    if let [step, rest @ ..] = &steps[..] {
        let inner = field.at(step);
        let path = rest.join(".");
        let rule = Value::map([("reason", rule.at("reason").clone()), ("fieldPath", path.into())]);
        return report_failure(&rule, subject, &inner, kind, message, errors);
    }
    // Errors omit list and object values.
    let is_composite = matches!(kind, "object" | "array");
    match rule.at("reason").text() {
        "FieldValueForbidden" => errors.forbidden(field, message),
        "FieldValueRequired" => errors.required(field, message),
        "FieldValueDuplicate" if is_composite => errors.duplicate(field, Json(String::new()), ""),
        "FieldValueDuplicate" => errors.duplicate(field, subject, ""),
        _ if is_composite => errors.omitted(field, message),
        _ => errors.invalid(field, subject, message),
    }
}

/// Validates the defaults and rules of a CRD before it is stored.
pub(crate) fn validate_definition(definition: &Value) -> Vec<Cause> {
    let mut causes = Vec::new();
    let root = Field::root(definition);
    schemas(&root.at("spec"), &mut |schema| {
        let mut costs = RuleCosts::default();
        validate_schema(schema, (0, None, Some(1)), &mut costs, &mut causes);
        causes.extend(costs.into_errors(schema));
    });
    causes
}

/// Validates the defaults and rules of a schema at nesting level `depth` that applies to at most
/// `cardinality` values (`None` if unbounded). Below `uncorrelatable`, new values cannot be matched
/// with old ones.
fn validate_schema(
    schema: &Field,
    (depth, uncorrelatable, cardinality): (usize, Option<&Field>, Option<u64>),
    costs: &mut RuleCosts,
    causes: &mut Vec<Cause>,
) {
    if depth > DEPTH_MAX {
        return;
    }
    validate_default(schema, causes);
    let rules = schema.at(RULES);
    if !rules.is_empty() {
        let self_type = match depth {
            0 => Type::of_root(schema.value),
            _ => Type::of(schema.value),
        };
        let mut errors = Errors::default();
        costs.enter(schema.value, depth == 0, cardinality);
        for rule in rules.items() {
            costs.add(&rule.at("rule"), "estimated rule cost", &mut errors);
            validate_rule(&rule, &self_type, uncorrelatable, &mut errors);
            costs.add(
                &rule.at("messageExpression"),
                "estimated messageExpression cost",
                &mut errors,
            );
        }
        causes.extend(errors.into_causes());
    }
    let cardinality = costs::child_cardinality(schema.value, cardinality);
    for (_, property) in schema.at("properties").entries() {
        validate_schema(&property, (depth + 1, uncorrelatable, cardinality), costs, causes);
    }
    let is_map = schema.at("x-kubernetes-list-type").text() == "map";
    let inside = uncorrelatable.or((!is_map).then_some(schema));
    for below in ["items", "additionalProperties"] {
        if schema.value.at(below).as_map().is_some() {
            let uncorrelatable = if below == "items" { inside } else { uncorrelatable };
            validate_schema(
                &schema.at(below),
                (depth + 1, uncorrelatable, cardinality),
                costs,
                causes,
            );
        }
    }
}

/// Type-checks a rule and its `messageExpression`, with `self` of type `self_type`.
fn validate_rule(
    rule: &Field,
    self_type: &Type,
    uncorrelatable: Option<&Field>,
    errors: &mut Errors,
) {
    let field = rule.at("rule");
    let message = rule.at("messageExpression");
    let optional_old_self = rule.at("optionalOldSelf");
    let old = if optional_old_self.is_true() { Type::Unknown } else { self_type.clone() };
    let variables = || vec![("self", self_type.clone()), ("oldSelf", old.clone())];
    let uses_old_self = field.text().contains("oldSelf");
    let bad_value = || shown_rule(rule.value);
    match (type_check(field.text(), variables()), uncorrelatable) {
        (Err(error), _) => {
            errors.invalid(&field, bad_value(), format!("compilation failed: {error}"))
        }
        (Ok(found), _) if !matches!(found.as_str(), "" | "bool" | "dyn") => {
            errors.invalid(&field, bad_value(), "cel expression must evaluate to a bool");
        }
        (Ok(_), Some(uncorrelatable)) if uses_old_self => {
            let detail =
                "oldSelf cannot be used on the uncorrelatable portion of the schema within";
            errors.invalid(&field, field.text(), format!("{detail} {uncorrelatable}"));
        }
        _ => {}
    }
    if optional_old_self.is_set() && !uses_old_self {
        let detail = "may not be set if oldSelf is not used in rule";
        errors.invalid(&optional_old_self, &optional_old_self, detail);
    }
    if message.text().is_empty() {
        return;
    }
    if message.text().trim().is_empty() {
        return errors.required(&message, "messageExpression must be non-empty if specified");
    }
    match type_check(message.text(), variables()) {
        Ok(found) if matches!(found.as_str(), "" | "string" | "dyn") => {}
        Ok(_) => {
            errors.invalid(&message, bad_value(), "messageExpression must evaluate to a string");
        }
        Err(error) => {
            let detail = format!("messageExpression compilation failed: {error}");
            errors.invalid(&message, bad_value(), detail);
        }
    }
}

/// Checks that a default matches its schema and has no unknown fields. Models
/// schema/defaulting/validation.go ValidateDefaults.
fn validate_default(schema: &Field, causes: &mut Vec<Cause>) {
    let default = schema.at("default");
    if !default.is_set() {
        return;
    }
    if !prune(schema.value, &mut default.value.clone()).is_empty() {
        let mut errors = Errors::default();
        errors.invalid(&default, &default, "must not have unknown fields");
        return causes.extend(errors.into_causes());
    }
    for cause in validate_value(schema.value, default.value) {
        let field = match cause.field.as_str() {
            "" => default.to_string(),
            below => format!("{default}.{below}"),
        };
        causes.push(Cause { field: field.into(), ..cause });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::document;

    #[test]
    fn failed_rules_are_reported() {
        let schema = document(
            "type: object
properties:
  spec:
    type: object
    x-kubernetes-validations:
    - {rule: 'self.min <= self.max', message: min must not exceed max}
    - {rule: 'self.max < 100', messageExpression: \"'%d is too many'.format([self.max])\"}
    properties:
      min: {type: integer}
      max: {type: integer}
      name: {type: string, x-kubernetes-validations: [{rule: self == oldSelf, message: it is fixed}]}
      host: {type: string, x-kubernetes-validations: [{rule: \"self != 'x'\", reason: FieldValueForbidden}]}
",
        );
        let check = |object: &str, old: Option<&str>, expected: &[&str]| {
            let old = old.map(document);
            let found = evaluate_rules(&schema, &document(object), old.as_ref(), &mut Vec::new());
            let found: Vec<String> = found.iter().map(Cause::to_string).collect();
            assert_eq!(found, expected, "{object}");
        };
        check("{spec: {min: 1, max: 2, name: a}}", None, &[]);
        check("{spec: {min: 3, max: 2}}", None, &["spec: Invalid value: min must not exceed max"]);
        check("{spec: {min: 3, max: 200}}", None, &["spec: Invalid value: 200 is too many"]);
        check(
            "{spec: {min: 3}}",
            None,
            &[
                "spec: Invalid value: \"object\": no such key: max evaluating rule: min must not exceed max",
                "spec: Invalid value: \"object\": no such key: max evaluating rule: self.max < 100",
            ],
        );
        check(
            "{spec: {min: 1, max: 2, name: b}}",
            Some("{spec: {name: a}}"),
            &["spec.name: Invalid value: \"b\": it is fixed"],
        );
        check(
            "{spec: {min: 1, max: 2, host: x}}",
            None,
            &["spec.host: Forbidden: failed rule: self != 'x'"],
        );
    }

    #[test]
    fn rules_that_do_not_compile_are_rejected() {
        let definition = document(
            "spec: {versions: [{schema: {openAPIV3Schema: {type: object, properties: {spec: {type: \
             integer, x-kubernetes-validations: [{rule: foo > 1}]}}}}}]}",
        );
        let texts: Vec<String> =
            validate_definition(&definition).iter().map(Cause::to_string).collect();
        assert_eq!(
            texts,
            ["spec.validation.openAPIV3Schema.properties[spec].x-kubernetes-validations[0].rule: \
             Invalid value: {\"Rule\":\"foo \\u003e 1\",\"Message\":\"\",\"MessageExpression\":\"\",\
             \"Reason\":null,\"FieldPath\":\"\",\"OptionalOldSelf\":null}: \
             compilation failed: ERROR: <input>:1:1: undeclared reference to 'foo' \
             (in container '')\n | foo > 1\n | ^"]
        );
    }

    #[test]
    fn defaults_must_match_the_schema() {
        let check = |schema: &str, expected: Option<&str>| {
            let definition = document(&format!(
                "spec: {{versions: [{{schema: {{openAPIV3Schema: {{type: object, properties: {{a: \
                 {schema}}}}}}}}}]}}"
            ));
            let found: Vec<String> =
                validate_definition(&definition).iter().map(Cause::to_string).collect();
            const PATH: &str = "spec.validation.openAPIV3Schema.properties[a].default";
            let expected: Vec<_> = expected.iter().map(|error| format!("{PATH}{error}")).collect();
            assert_eq!(found, expected, "{schema}");
        };
        check("{type: boolean, default: false}", None);
        check(
            "{type: string, default: 1}",
            Some(": Invalid value: \"integer\":  in body must be of type string: \"integer\""),
        );
        check(
            "{type: object, default: {b: 1}}",
            Some(": Invalid value: {\"b\":1}: must not have unknown fields"),
        );
        check(
            "{type: object, default: {b: 1}, properties: {b: {type: string}}}",
            Some(".b: Invalid value: \"integer\": b in body must be of type string: \"integer\""),
        );
    }
}

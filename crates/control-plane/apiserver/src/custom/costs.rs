//! CEL cost estimation for CRD validation rules: a CRD whose worst case exceeds the budget is
//! rejected.
//!
//! Models apiextensions-apiserver/pkg/apis/apiextensions/validation/cel_validation.go and the cost
//! checks of validation.go in the same package.

use orrery_api::{Cause, Value};
use orrery_cel::{Bounds, estimate_max_cost};
use orrery_sim::SharedSort;
use orrery_validation::{Errors, Field};

/// The cost limit for one expression.
const RULE_MAX: u64 = 10_000_000;
/// The cost limit for all expressions in a schema.
const SCHEMA_MAX: u64 = 100_000_000;
/// Maximum number of expensive rules named in the error.
const NAMED_MAX: usize = 4;

/// The accumulated rule costs of one schema.
#[derive(Default)]
pub(super) struct RuleCosts {
    total: u64,
    /// The most expensive rules, as (cost, field path).
    expensive: Vec<(u64, String)>,
    /// The size bounds and maximum cardinality of the current schema node.
    bounds: Option<(Bounds, u64)>,
}

impl RuleCosts {
    /// Moves to a schema node that matches at most `count` values; `None` means unbounded.
    pub(super) fn enter(&mut self, schema: &Value, is_root: bool, count: Option<u64>) {
        let is_object =
            is_root || schema.at("x-kubernetes-embedded-resource").as_bool() == Some(true);
        let bounds = Bounds::of(schema, is_object);
        let count = count.unwrap_or_else(|| bounds.max_cardinality());
        self.bounds = Some((bounds, count));
    }

    /// Adds an expression's cost, and reports an error if it alone exceeds the limit.
    pub(super) fn add(&mut self, expression: &Field, label: &str, errors: &mut Errors) {
        let Some((bounds, count)) = &self.bounds else { return };
        let cost = estimate_max_cost(expression.text(), bounds).saturating_mul(*count);
        if cost > RULE_MAX {
            errors.forbidden(expression, &cost_error_message(label, cost, RULE_MAX));
        }
        self.total = self.total.saturating_add(cost);
        if cost >= SCHEMA_MAX / 100 {
            self.expensive.push((cost, expression.to_string()));
        }
    }

    /// Returns the errors if the total cost of `schema` exceeds the limit.
    pub(super) fn into_errors(mut self, schema: &Field) -> Vec<Cause> {
        if self.total <= SCHEMA_MAX {
            return Vec::new();
        }
        self.expensive.shared_sort_by_key(|(cost, _)| std::cmp::Reverse(*cost));
        self.expensive.truncate(NAMED_MAX);
        let forbidden = |field: String, detail: &str| Cause {
            reason: "FieldValueForbidden".into(),
            message: format!("Forbidden: {detail}").into(),
            field: field.into(),
        };
        const CONTRIBUTOR: &str = "contributed to estimated rule cost total exceeding cost limit for \
                            entire OpenAPIv3 schema";
        const TOTAL: &str = "x-kubernetes-validations estimated rule cost total for entire \
                             OpenAPIv3 schema";
        let named = self.expensive.into_iter().map(|(_, field)| forbidden(field, CONTRIBUTOR));
        let total =
            forbidden(schema.to_string(), &cost_error_message(TOTAL, self.total, SCHEMA_MAX));
        named.chain([total]).collect()
    }
}

/// Models getCostErrorMessage.
fn cost_error_message(label: &str, cost: u64, max: u64) -> String {
    let factor = cost as f64 / max as f64;
    let factor = match factor {
        _ if factor > 100.0 => "more than 100x".to_owned(),
        _ if factor < 1.5 => format!("{factor:.6}x"),
        _ => format!("{factor:.1}x"),
    };
    format!(
        "{label} exceeds budget by factor of {factor} (try simplifying the rule, or adding maxItems, \
         maxProperties, and maxLength where arrays, maps, and strings are declared)"
    )
}

/// Returns the maximum cardinality of a schema's children, given its own `count`; `None` means
/// unbounded. Models extractMaxElements.
pub(super) fn child_cardinality(schema: &Value, count: Option<u64>) -> Option<u64> {
    let is_map = !schema.at("additionalProperties").is_null();
    let max = match schema.at("type").text() {
        "object" if is_map => schema.at("maxProperties").as_int(),
        "array" => schema.at("maxItems").as_int(),
        _ => Some(1),
    };
    Some(count?.saturating_mul(max?.max(0).unsigned_abs()))
}

#[cfg(test)]
mod tests {
    use super::super::rules::validate_definition;
    use super::*;
    use orrery_testkit::document;

    #[track_caller]
    fn check(schema: &str, expected: &[&str]) {
        let definition = document(&format!(
            "spec: {{versions: [{{schema: {{openAPIV3Schema: {{type: object, properties: {{a: \
             {schema}}}}}}}}}]}}"
        ));
        let found: Vec<String> =
            validate_definition(&definition).iter().map(Cause::to_string).collect();
        const PATH: &str = "spec.validation.openAPIV3Schema";
        const ADVICE: &str = "(try simplifying the rule, or adding maxItems, maxProperties, and \
                              maxLength where arrays, maps, and strings are declared)";
        let expand = |text: &&str| format!("{PATH}{}", text.replace("ADVICE", ADVICE));
        assert_eq!(found, expected.iter().map(expand).collect::<Vec<_>>(), "{schema}");
    }

    #[test]
    fn rules_over_the_cost_budget_are_rejected() {
        const RULE: &str = "x-kubernetes-validations: [{rule: 'self.all(x, self.all(y, x == y))'}]";
        let list = |max: &str| format!("{{type: array, items: {{type: string}}, {max}{RULE}}}");
        check(
            &list("maxItems: 10, "),
            &[".properties[a].x-kubernetes-validations[0].rule: Forbidden: estimated rule cost \
             exceeds budget by factor of 3.1x ADVICE"],
        );
        check(
            &list(""),
            &[
                ".properties[a].x-kubernetes-validations[0].rule: Forbidden: estimated rule cost \
             exceeds budget by factor of more than 100x ADVICE",
                ".properties[a].x-kubernetes-validations[0].rule: Forbidden: contributed to estimated \
             rule cost total exceeding cost limit for entire OpenAPIv3 schema",
                ": Forbidden: x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 \
             schema exceeds budget by factor of more than 100x ADVICE",
            ],
        );
        let short =
            list("maxItems: 10, ").replace("{type: string}", "{type: string, maxLength: 9}");
        check(&short, &[]);
    }
}

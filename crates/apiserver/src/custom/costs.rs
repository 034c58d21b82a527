//! CEL cost estimation for CRD validation rules: a CRD whose worst case exceeds the budget is
//! rejected.
//!
//! Models apiextensions-apiserver/pkg/apis/apiextensions/validation/cel_validation.go and the cost
//! checks of validation.go in the same package.

use orrery_api::{Cause, Value};
use orrery_cel::{Bounds, worst};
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
pub struct Costs {
    total: u64,
    /// The most expensive rules, as (cost, field path).
    expensive: Vec<(u64, String)>,
    /// The size bounds and maximum cardinality of the current schema node.
    bounds: Option<(Bounds, u64)>,
}

impl Costs {
    /// Moves to a schema node that matches at most `count` values; `None` means unbounded.
    pub fn enter(&mut self, schema: &Value, is_root: bool, count: Option<u64>) {
        let is_object =
            is_root || schema.at("x-kubernetes-embedded-resource").as_bool() == Some(true);
        let bounds = Bounds::of(schema, is_object);
        let count = count.unwrap_or_else(|| bounds.count_max());
        self.bounds = Some((bounds, count));
    }

    /// Adds an expression's cost, and reports an error if it alone exceeds the limit.
    pub fn add(&mut self, expression: &Field, what: &str, errors: &mut Errors) {
        let Some((bounds, count)) = &self.bounds else { return };
        let cost = worst(expression.text(), bounds).saturating_mul(*count);
        if cost > RULE_MAX {
            errors.forbidden(expression, &excess(what, cost, RULE_MAX));
        }
        self.total = self.total.saturating_add(cost);
        if cost >= SCHEMA_MAX / 100 {
            self.expensive.push((cost, expression.to_string()));
        }
    }

    /// Returns the errors if the total cost of `schema` exceeds the limit.
    pub fn excess(mut self, schema: &Field) -> Vec<Cause> {
        if self.total <= SCHEMA_MAX {
            return Vec::new();
        }
        self.expensive.shared_sort_by_key(|(cost, _)| std::cmp::Reverse(*cost));
        self.expensive.truncate(NAMED_MAX);
        let forbidden = |field: String, why: &str| Cause {
            reason: "FieldValueForbidden".into(),
            message: format!("Forbidden: {why}").into(),
            field: field.into(),
        };
        const PART: &str = "contributed to estimated rule cost total exceeding cost limit for \
                            entire OpenAPIv3 schema";
        const WHOLE: &str = "x-kubernetes-validations estimated rule cost total for entire \
                             OpenAPIv3 schema";
        let named = self.expensive.into_iter().map(|(_, field)| forbidden(field, PART));
        let whole = forbidden(schema.to_string(), &excess(WHOLE, self.total, SCHEMA_MAX));
        named.chain([whole]).collect()
    }
}

/// Models getCostErrorMessage.
fn excess(what: &str, cost: u64, most: u64) -> String {
    let times = cost as f64 / most as f64;
    let times = match times {
        _ if times > 100.0 => "more than 100x".to_owned(),
        _ if times < 1.5 => format!("{times:.6}x"),
        _ => format!("{times:.1}x"),
    };
    format!(
        "{what} exceeds budget by factor of {times} (try simplifying the rule, or adding maxItems, \
         maxProperties, and maxLength where arrays, maps, and strings are declared)"
    )
}

/// Returns the maximum cardinality of a schema's children, given its own `count`; `None` means
/// unbounded. Models extractMaxElements.
pub fn count_below(schema: &Value, count: Option<u64>) -> Option<u64> {
    let is_map = !schema.at("additionalProperties").is_null();
    let most = match schema.at("type").text() {
        "object" if is_map => schema.at("maxProperties").as_int(),
        "array" => schema.at("maxItems").as_int(),
        _ => Some(1),
    };
    Some(count?.saturating_mul(most?.max(0).unsigned_abs()))
}

#[cfg(test)]
mod tests {
    use super::super::rules::mistakes;
    use super::*;
    use orrery_testkit::document;

    #[track_caller]
    fn check(schema: &str, expected: &[&str]) {
        let definition = document(&format!(
            "spec: {{versions: [{{schema: {{openAPIV3Schema: {{type: object, properties: {{a: \
             {schema}}}}}}}}}]}}"
        ));
        let found: Vec<String> = mistakes(&definition).iter().map(Cause::to_string).collect();
        const PATH: &str = "spec.validation.openAPIV3Schema";
        const ADVICE: &str = "(try simplifying the rule, or adding maxItems, maxProperties, and \
                              maxLength where arrays, maps, and strings are declared)";
        let whole = |text: &&str| format!("{PATH}{}", text.replace("ADVICE", ADVICE));
        assert_eq!(found, expected.iter().map(whole).collect::<Vec<_>>(), "{schema}");
    }

    #[test]
    fn rules_that_cost_too_much_are_not_stored() {
        const RULE: &str = "x-kubernetes-validations: [{rule: 'self.all(x, self.all(y, x == y))'}]";
        let list = |most: &str| format!("{{type: array, items: {{type: string}}, {most}{RULE}}}");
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

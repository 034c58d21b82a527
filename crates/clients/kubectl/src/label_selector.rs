//! Selectors on the command line that become a LabelSelector in an object.
//!
//! Models ParseToLabelSelector of apimachinery/pkg/apis/meta/v1/helpers.go.

use super::error::Error;
use orrery_api::labels::{Operator, Requirement, Selector};
use orrery_api::{Value, quote};

/// Parses a selector into `matchLabels` and `matchExpressions`, omitting the one that is empty.
pub(crate) fn parse(text: &str) -> Result<Value, Error> {
    let selector = Selector::parse(text).map_err(|error| {
        Error::plain(format!("couldn't parse the selector string {}: {error}", quote(text)))
    })?;
    let invalid = |symbol: &str| {
        Err(Error::plain(format!("{} is not a valid label selector operator", quote(symbol))))
    };
    let mut value = Value::map::<&str, 0>([]);
    for Requirement { key, operator, values } in selector.requirements() {
        let operator = match operator {
            Operator::Equals | Operator::DoubleEquals => {
                let label = values.first().cloned().unwrap_or_default();
                *value.entry_path(&["matchLabels", key]) = label.into();
                continue;
            }
            Operator::In => "In",
            Operator::NotIn => "NotIn",
            Operator::Exists => "Exists",
            Operator::DoesNotExist => "DoesNotExist",
            Operator::NotEquals => return invalid("!="),
            Operator::GreaterThan => return invalid("gt"),
            Operator::LessThan => return invalid("lt"),
        };
        let mut expression =
            Value::map([("key", key.clone().into()), ("operator", operator.into())]);
        if !values.is_empty() {
            *expression.entry("values") = values.iter().cloned().map(Value::Str).collect();
        }
        value.entry("matchExpressions").make_list().push(expression);
    }
    Ok(value)
}

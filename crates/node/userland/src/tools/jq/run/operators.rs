//! Comparison and arithmetic.

use super::super::value::{ITEM_BYTES, Json};
use super::{Evaluator, Outcome};
use crate::glob;
use orrery_sim::budget::check_size;

impl Evaluator<'_> {
    pub(super) fn operate(&mut self, operator: &str, left: &Json, right: &Json) -> Outcome<Json> {
        if !matches!(operator, "==" | "!=" | "<" | "<=" | ">" | ">=") {
            let value = self.arithmetic(operator, left, right)?;
            return self.built(value);
        }
        if left.type_name() == right.type_name() {
            self.read(if left.size() > right.size() { left } else { right })?;
        }
        let order = left.compare(right);
        let is_equal = match (left, right) {
            (Json::Text(text), Json::Text(pattern)) if self.is_yq() && pattern.contains('*') => {
                self.step(text.len().saturating_mul(pattern.len()))?;
                glob::matches_text(pattern, text)
            }
            // yq compares scalars by their text.
            _ if self.is_yq() && left.node().or(right.node()).is_none() => {
                left.to_text() == right.to_text()
            }
            _ => order.is_eq(),
        };
        Ok(Json::Bool(match operator {
            "==" => is_equal,
            "!=" => !is_equal,
            "<" => order.is_lt(),
            "<=" => order.is_le(),
            ">" => order.is_gt(),
            _ => order.is_ge(),
        }))
    }

    // long: one arm for each operator and pair of types.
    fn arithmetic(&mut self, operator: &str, left: &Json, right: &Json) -> Outcome<Json> {
        Ok(match (operator, left, right) {
            ("+", Json::Null, other) | ("+", other, Json::Null) => other.clone(),
            ("+", Json::Number(a), Json::Number(b)) => Json::Number(a + b),
            ("-", Json::Number(a), Json::Number(b)) => Json::Number(a - b),
            ("*", Json::Number(a), Json::Number(b)) => Json::Number(a * b),
            ("/", Json::Number(a), Json::Number(b)) if *b != 0.0 => Json::Number(a / b),
            ("%", Json::Number(a), Json::Number(b)) if *b as i64 != 0 => {
                Json::Number((*a as i64).wrapping_rem(*b as i64) as f64)
            }
            ("+", Json::Text(a), Json::Text(b)) => format!("{a}{b}").into(),
            ("+", Json::Array(a), Json::Array(b)) => Json::array([&a.items[..], &b.items].concat()),
            ("+", Json::Object(_), Json::Object(_)) => {
                Json::object([left.entries(), right.entries()].concat())
            }
            ("+", Json::Array(a), item) if self.is_yq() => {
                Json::array([&a.items, std::slice::from_ref(item)].concat())
            }
            ("+", Json::Text(a), Json::Number(_)) if self.is_yq() => {
                format!("{a}{}", right.to_json()).into()
            }
            ("-", Json::Array(a), Json::Array(b)) => {
                let steps = self.read(left)?.saturating_mul(b.items.len());
                self.step(steps)?;
                if right.depth() > 1 {
                    self.step(a.items.len().saturating_mul(right.size() / ITEM_BYTES))?;
                }
                let is_kept = |item: &&Json| b.items.iter().all(|it| it.compare(item).is_ne());
                Json::array(a.items.iter().filter(is_kept).cloned().collect())
            }
            ("*", Json::Text(text), Json::Number(count))
            | ("*", Json::Number(count), Json::Text(text)) => {
                check_size(text.len().saturating_mul(*count as usize))?;
                if *count < 0.0 { Json::Null } else { text.repeat(*count as usize).into() }
            }
            ("*", Json::Object(_), Json::Object(_)) => {
                let mut entries = left.entries();
                self.step(entries.len().saturating_mul(right.items().len()) / 16)?;
                for (key, value) in right.entries() {
                    entries.push(match (left.get(&key), &value) {
                        (Some(old @ Json::Object(_)), Json::Object(_)) => {
                            (key, self.operate("*", old, &value)?)
                        }
                        _ => (key, value),
                    });
                }
                Json::object(entries)
            }
            ("*", Json::Null, other) | ("*", other, Json::Null) if self.is_yq() => other.clone(),
            ("/", Json::Text(text), Json::Text(separator)) => {
                self.read(left)?;
                check_size(text.matches(separator.as_str()).count() * ITEM_BYTES)?;
                let parts = text.split(separator.as_str());
                let is_kept =
                    |part: &&str| !part.is_empty() || !separator.is_empty() && !text.is_empty();
                Json::array(parts.filter(is_kept).map(Json::from).collect())
            }
            _ => {
                let is_zero = left.as_number().and(right.as_number()).is_some();
                let verb = match operator {
                    "+" => "added",
                    "-" => "subtracted",
                    "*" => "multiplied",
                    _ if is_zero => "divided because the divisor is zero",
                    _ => "divided",
                };
                return Err(format!(
                    "{} and {} cannot be {verb}",
                    left.describe(),
                    right.describe()
                )
                .into());
            }
        })
    }
}

//! The jq evaluator.
//!
//! Invariant: a filter is aborted after [`STEPS_MAX`] steps.

mod builtins;

use std::cmp::Ordering;

use self::builtins::call_value_builtin;
use super::parse::Filter;
use orrery_api::{Str, Value};
use orrery_sim::SharedSort;

/// Step budget after which a filter is treated as non-terminating.
const STEPS_MAX: usize = 1_000_000;

type EvalResult = Result<Vec<Value>, String>;

pub struct JqEvaluator<'a> {
    vars: &'a [(Str, Value)],
    steps: usize,
}

impl<'a> JqEvaluator<'a> {
    pub fn new(vars: &'a [(Str, Value)]) -> Self {
        Self { vars, steps: 0 }
    }

    /// Evaluates a filter and returns all its outputs.
    pub fn eval(&mut self, filter: &Filter, input: &Value) -> EvalResult {
        let found = self.found(filter, input)?;
        // Large values cost extra steps.
        let steps = 1 + found.iter().map(step_cost).sum::<usize>();
        self.steps = self.steps.saturating_add(steps);
        if self.steps > STEPS_MAX {
            return Err("step limit exceeded".to_owned());
        }
        Ok(found)
    }

    fn found(&mut self, filter: &Filter, input: &Value) -> EvalResult {
        match filter {
            Filter::Identity => Ok(vec![input.clone()]),
            Filter::Recurse => Ok(recurse(input)),
            Filter::Literal(value) => Ok(vec![value.clone()]),
            Filter::Variable(name) => {
                let outputs = self.vars.iter().find(|(known, _)| known == name);
                outputs
                    .map(|(_, value)| vec![value.clone()])
                    .ok_or(format!("${name} is not defined"))
            }
            Filter::Interpolation(parts) => {
                let mut text = String::new();
                for part in parts {
                    text.extend(self.eval(part, input)?.iter().map(to_raw_string));
                }
                Ok(vec![text.as_str().into()])
            }
            Filter::Field(target, key) => {
                let (target, keys) = (self.eval(target, input)?, self.eval(key, input)?);
                target
                    .iter()
                    .flat_map(|target| keys.iter().map(move |key| field(target, key)))
                    .collect()
            }
            Filter::Iterate(target) => {
                let lists = self.eval(target, input)?.into_iter().map(|target| items(&target));
                Ok(lists.collect::<Result<Vec<_>, _>>()?.concat())
            }
            Filter::Slice(target, from, to) => {
                let mut number = |end: &Option<Box<Filter>>| -> Result<Option<i64>, String> {
                    let Some(end) = end else { return Ok(None) };
                    Ok(self.eval(end, input)?.first().and_then(Value::as_int))
                };
                let (from, to) = (number(from)?, number(to)?);
                Ok(self.eval(target, input)?.iter().map(|target| slice(target, from, to)).collect())
            }
            Filter::Try(inner) => Ok(self.eval(inner, input).unwrap_or_default()),
            Filter::Pipe(first, second) => {
                let mut all = Vec::new();
                for value in self.eval(first, input)? {
                    all.extend(self.eval(second, &value)?);
                }
                Ok(all)
            }
            Filter::Comma(first, second) => {
                Ok([self.eval(first, input)?, self.eval(second, input)?].concat())
            }
            Filter::Negate(inner) => self
                .eval(inner, input)?
                .iter()
                .map(|value| arithmetic("-", &Value::Int(0), value))
                .collect(),
            Filter::Array(None) => Ok(vec![Vec::new().into()]),
            Filter::Array(Some(inner)) => Ok(vec![self.eval(inner, input)?.into()]),
            Filter::Object(entries) => self.map(entries, input),
            Filter::If(condition, then, otherwise) => {
                let mut all = Vec::new();
                for outputs in self.eval(condition, input)? {
                    all.extend(self.eval(if is_true(&outputs) { then } else { otherwise }, input)?);
                }
                Ok(all)
            }
            Filter::Binary(operator, left, right) => {
                self.eval_binary(operator, (left, right), input)
            }
            Filter::Call(name, args) => self.call(name, args, input),
        }
    }

    fn eval_first(&mut self, filter: Option<&Filter>, input: &Value) -> Result<Value, String> {
        let Some(filter) = filter else { return Ok(Value::Null) };
        Ok(self.eval(filter, input)?.into_iter().next().unwrap_or_default())
    }

    fn map(&mut self, entries: &[(Filter, Filter)], input: &Value) -> EvalResult {
        let mut all = vec![Value::map::<&str, 0>([])];
        for (key, value) in entries {
            let key = to_raw_string(&self.eval_first(Some(key), input)?);
            let values = self.eval(value, input)?;
            let with = |map: &Value, value: &Value| {
                let mut map = map.clone();
                map.make_map().insert(key.as_str(), value.clone());
                map
            };
            all = all.iter().flat_map(|map| values.iter().map(|value| with(map, value))).collect();
        }
        Ok(all)
    }

    fn eval_binary(
        &mut self,
        operator: &str,
        sides: (&Filter, &Filter),
        input: &Value,
    ) -> EvalResult {
        if operator == "//" {
            let left = self.eval(sides.0, input).unwrap_or_default();
            let left: Vec<Value> = left.into_iter().filter(is_true).collect();
            return if left.is_empty() { self.eval(sides.1, input) } else { Ok(left) };
        }
        let left = self.eval_first(Some(sides.0), input)?;
        match operator {
            "and" if !is_true(&left) => return Ok(vec![false.into()]),
            "or" if is_true(&left) => return Ok(vec![true.into()]),
            _ => {}
        }
        let right = self.eval_first(Some(sides.1), input)?;
        let order = compare(&left, &right);
        Ok(vec![match operator {
            "and" | "or" => is_true(&right).into(),
            "==" => order.is_eq().into(),
            "!=" => order.is_ne().into(),
            "<" => order.is_lt().into(),
            "<=" => order.is_le().into(),
            ">" => order.is_gt().into(),
            ">=" => order.is_ge().into(),
            operator => arithmetic(operator, &left, &right)?,
        }])
    }

    /// Returns the `(key, item)` pairs of an array, sorted by the key that `by` computes.
    fn sort_by_key(
        &mut self,
        by: Option<&Filter>,
        input: &Value,
    ) -> Result<Vec<(Value, Value)>, String> {
        let mut all = Vec::new();
        for item in items(input)? {
            let key = if by.is_some() { self.eval_first(by, &item)? } else { item.clone() };
            all.push((key, item));
        }
        all.shared_sort_by(|(a, _), (b, _)| compare(a, b));
        Ok(all)
    }

    fn call(&mut self, name: &str, args: &[Filter], input: &Value) -> EvalResult {
        let first = args.first();
        match name {
            "empty" => return Ok(Vec::new()),
            "error" => return Err(to_raw_string(&self.eval_first(first, input)?)),
            "select" => {
                let found = self.eval(first.unwrap_or(&Filter::Identity), input)?;
                return Ok(found.iter().filter(|it| is_true(it)).map(|_| input.clone()).collect());
            }
            "recurse" => return Ok(recurse(input)),
            "range" => {
                let count = self.eval_first(first, input)?.as_int().unwrap_or(0).clamp(0, 100_000);
                return Ok((0..count).map(Value::Int).collect());
            }
            "first" | "last" if first.is_some() => {
                let found = self.eval(first.unwrap_or(&Filter::Identity), input)?;
                let one = if name == "first" { found.first() } else { found.last() };
                return Ok(one.cloned().into_iter().collect());
            }
            _ => {}
        }
        if let Some(value) = self.call_collection_builtin(name, first, input)? {
            return Ok(vec![value]);
        }
        let arg = self.eval_first(first, input)?;
        call_value_builtin(name, input, &arg).map(|value| vec![value])
    }

    /// Evaluates a builtin over arrays and objects. Returns `None` if `name` is not one.
    fn call_collection_builtin(
        &mut self,
        name: &str,
        by: Option<&Filter>,
        input: &Value,
    ) -> Result<Option<Value>, String> {
        Ok(Some(match name {
            "map" => {
                let mut all = Vec::new();
                for item in items(input)? {
                    all.extend(self.eval(by.unwrap_or(&Filter::Identity), &item)?);
                }
                all.into()
            }
            "with_entries" => {
                let mut all = Vec::new();
                for entry in items(&call_value_builtin("to_entries", input, &Value::Null)?)? {
                    all.extend(self.eval(by.unwrap_or(&Filter::Identity), &entry)?);
                }
                call_value_builtin("from_entries", &all.into(), &Value::Null)?
            }
            "any" | "all" => {
                let mut found = Vec::new();
                for item in items(input)? {
                    found.push(is_true(&self.eval_first(by.or(Some(&Filter::Identity)), &item)?));
                }
                (if name == "any" { found.contains(&true) } else { !found.contains(&false) }).into()
            }
            "sort" | "sort_by" => {
                let all = self.sort_by_key(by, input)?.into_iter().map(|(_, item)| item);
                all.collect::<Vec<_>>().into()
            }
            "unique" | "unique_by" => {
                let mut all = self.sort_by_key(by, input)?;
                all.dedup_by(|(a, _), (b, _)| compare(a, b).is_eq());
                all.into_iter().map(|(_, item)| item).collect::<Vec<_>>().into()
            }
            "min" | "min_by" => {
                self.sort_by_key(by, input)?.first().map(|it| it.1.clone()).unwrap_or_default()
            }
            "max" | "max_by" => {
                self.sort_by_key(by, input)?.last().map(|it| it.1.clone()).unwrap_or_default()
            }
            "group_by" => {
                let mut groups: Vec<(Value, Vec<Value>)> = Vec::new();
                for (key, item) in self.sort_by_key(by, input)? {
                    match groups.last_mut() {
                        Some((last, items)) if *last == key => items.push(item),
                        _ => groups.push((key, vec![item])),
                    }
                }
                groups.into_iter().map(|(_, items)| items.into()).collect::<Vec<Value>>().into()
            }
            _ => return Ok(None),
        }))
    }
}

/// Returns the step cost of a value: its array length, or its string length in chunks.
fn step_cost(value: &Value) -> usize {
    const BYTES_PER_STEP: usize = 64;
    match value {
        Value::Str(text) => text.len() / BYTES_PER_STEP,
        Value::List(items) => items.len(),
        _ => 0,
    }
}

fn is_true(value: &Value) -> bool {
    !matches!(value, Value::Null | Value::Bool(false))
}

/// Returns a string unquoted, and any other value as JSON.
fn to_raw_string(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_json(), str::to_owned)
}

fn type_name(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Int(_) | Value::Float(_) => "number",
        Value::Str(_) => "string",
        Value::List(_) => "array",
        Value::Map(_) => "object",
    }
}

fn recurse(value: &Value) -> Vec<Value> {
    let inner = items(value).unwrap_or_default();
    std::iter::once(value.clone()).chain(inner.iter().flat_map(recurse)).collect()
}

fn items(value: &Value) -> Result<Vec<Value>, String> {
    match value {
        Value::List(items) => Ok(items.to_vec()),
        Value::Map(fields) => Ok(fields.iter().map(|(_, value)| value.clone()).collect()),
        other => Err(format!("Cannot iterate over {}", type_name(other))),
    }
}

fn field(target: &Value, key: &Value) -> Result<Value, String> {
    match (target, key) {
        (Value::Null, _) => Ok(Value::Null),
        (Value::Map(fields), Value::Str(key)) => Ok(fields.get(key).cloned().unwrap_or_default()),
        (Value::List(items), Value::Int(at)) => {
            let at = if *at < 0 { items.len() as i64 + at } else { *at };
            let found = usize::try_from(at).ok().and_then(|at| items.get(at));
            Ok(found.cloned().unwrap_or_default())
        }
        (target, Value::Str(key)) => {
            Err(format!("Cannot index {} with \"{key}\"", type_name(target)))
        }
        (target, key) => Err(format!("Cannot index {} with {}", type_name(target), type_name(key))),
    }
}

fn slice(target: &Value, from: Option<i64>, to: Option<i64>) -> Value {
    let range = |len: usize| {
        let end =
            |at: i64| if at < 0 { (len as i64 + at).max(0) } else { at.min(len as i64) } as usize;
        let (from, to) = (from.map_or(0, end), to.map_or(len, end));
        from..to.max(from)
    };
    match target {
        Value::List(items) => items[range(items.len())].to_vec().into(),
        Value::Str(text) => {
            let letters: Vec<char> = text.chars().collect();
            let text: String = letters[range(letters.len())].iter().collect();
            text.as_str().into()
        }
        _ => Value::Null,
    }
}

fn number(value: &Value) -> Option<f64> {
    match value {
        Value::Int(number) => Some(*number as f64),
        Value::Float(number) => Some(*number),
        _ => None,
    }
}

fn compare(a: &Value, b: &Value) -> Ordering {
    const KINDS: [&str; 6] = ["null", "boolean", "number", "string", "array", "object"];
    let rank = |value: &Value| KINDS.iter().position(|it| *it == type_name(value));
    match (a, b) {
        (Value::Bool(a), Value::Bool(b)) => a.cmp(b),
        (Value::Str(a), Value::Str(b)) => a.cmp(b),
        (Value::List(a), Value::List(b)) => {
            let pairs = a.iter().zip(b.iter()).map(|(a, b)| compare(a, b));
            pairs.fold(Ordering::Equal, Ordering::then).then(a.len().cmp(&b.len()))
        }
        (Value::Map(_), Value::Map(_)) => a.to_json().cmp(&b.to_json()),
        _ => match (number(a), number(b)) {
            (Some(a), Some(b)) => a.total_cmp(&b),
            _ => rank(a).cmp(&rank(b)),
        },
    }
}

fn arithmetic(operator: &str, left: &Value, right: &Value) -> Result<Value, String> {
    let type_error =
        || format!("{} and {} cannot be combined by {operator}", type_name(left), type_name(right));
    if let (Value::Int(left), Value::Int(right)) = (left, right) {
        let exact = match operator {
            "+" => left.checked_add(*right),
            "-" => left.checked_sub(*right),
            "*" => left.checked_mul(*right),
            "%" => left.checked_rem(*right),
            _ => left.checked_rem(*right).filter(|rest| *rest == 0).map(|_| left / right),
        };
        if let Some(exact) = exact {
            return Ok(Value::Int(exact));
        }
    }
    match (operator, left, right) {
        ("+", Value::Null, other) | ("+", other, Value::Null) => Ok(other.clone()),
        ("+", Value::Str(a), Value::Str(b)) => Ok(format!("{a}{b}").as_str().into()),
        ("+", Value::List(a), Value::List(b)) => Ok([&a[..], &b[..]].concat().into()),
        ("-", Value::List(a), Value::List(b)) => {
            Ok(a.iter().filter(|item| !b.contains(item)).cloned().collect::<Vec<_>>().into())
        }
        ("+" | "*", Value::Map(_), Value::Map(b)) => {
            let mut all = left.clone();
            b.iter().for_each(|(key, value)| _ = all.make_map().insert(key.clone(), value.clone()));
            Ok(all)
        }
        _ => {
            let (Some(a), Some(b)) = (number(left), number(right)) else {
                return Err(type_error());
            };
            let value = match operator {
                "+" => a + b,
                "-" => a - b,
                "*" => a * b,
                "/" => a / b,
                _ => a % b,
            };
            if value.is_finite() { Ok(Value::Float(value)) } else { Err(type_error()) }
        }
    }
}

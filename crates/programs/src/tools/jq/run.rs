//! The jq evaluator.
//!
//! Invariant: work is charged to the budget before it is done, and every value that a filter builds
//! is within the limits of size and depth. `?` and `//` do not catch an exceeded limit.

mod builtins;
mod cost;

use std::cmp::Ordering;

use self::builtins::call_value_builtin;
use self::cost::Meter;
use super::parse::{Filter, Link};
use orrery_api::{Str, Value};
use orrery_sim::SharedSort;

type EvalResult = Result<Vec<Value>, String>;

pub struct JqEvaluator<'a> {
    vars: &'a [(Str, Value)],
    pub meter: Meter,
}

impl<'a> JqEvaluator<'a> {
    pub fn new(vars: &'a [(Str, Value)]) -> Self {
        Self { vars, meter: Meter::default() }
    }

    /// Evaluates a filter and returns all its outputs.
    pub fn eval(&mut self, filter: &Filter, input: &Value) -> EvalResult {
        self.meter.step(1)?;
        self.meter.enter()?;
        let found = self.found(filter, input);
        self.meter.leave();
        found
    }

    fn found(&mut self, filter: &Filter, input: &Value) -> EvalResult {
        match filter {
            Filter::Identity => Ok(vec![input.clone()]),
            Filter::Recurse => self.call("recurse", &[], input),
            Filter::Literal(value) => Ok(vec![value.clone()]),
            Filter::Variable(name) => {
                let outputs = self.vars.iter().find(|(known, _)| known == name);
                outputs
                    .map(|(_, value)| vec![value.clone()])
                    .ok_or_else(|| format!("${name} is not defined"))
            }
            Filter::Interpolation(parts) => {
                let mut all = Vec::new();
                for part in parts {
                    all.extend(self.eval(part, input)?);
                }
                let all = self.meter.built(all.into())?;
                let text: String = all.items().iter().map(to_raw_string).collect();
                Ok(vec![text.as_str().into()])
            }
            Filter::Chain(first, links) => {
                let mut found = self.eval(first, input);
                for link in links {
                    self.meter.step(1)?;
                    if matches!(link, Link::Try | Link::Binary("//", _)) {
                        found = Ok(found.unwrap_or_default());
                    }
                    found = found.and_then(|left| self.eval_link(left, link, input));
                }
                found
            }
            Filter::Negate(inner) => self
                .eval(inner, input)?
                .iter()
                .map(|value| arithmetic("-", &Value::Int(0), value))
                .collect(),
            Filter::Array(None) => Ok(vec![Vec::new().into()]),
            Filter::Array(Some(inner)) => {
                let all = self.eval(inner, input)?;
                Ok(vec![self.meter.built(all.into())?])
            }
            Filter::Object(entries) => self.map(entries, input),
            Filter::If(condition, then, otherwise) => {
                let mut all = Vec::new();
                for outputs in self.eval(condition, input)? {
                    all.extend(self.eval(if is_true(&outputs) { then } else { otherwise }, input)?);
                }
                Ok(all)
            }
            Filter::Call(name, args) => self.call(name, args, input),
        }
    }

    /// Applies `link` to `left`, the outputs of the chain so far.
    fn eval_link(&mut self, mut left: Vec<Value>, link: &Link, input: &Value) -> EvalResult {
        let mut all = Vec::new();
        match link {
            Link::Try => return Ok(left),
            Link::Comma(right) => {
                left.extend(self.eval(right, input)?);
                return Ok(left);
            }
            Link::Binary("//", right) => {
                self.meter.step(left.len())?;
                left.retain(is_true);
                return if left.is_empty() { self.eval(right, input) } else { Ok(left) };
            }
            Link::Binary(operator @ ("and" | "or"), right) => {
                self.meter.step(left.len())?;
                for left in left.iter().map(is_true) {
                    match left == (*operator == "or") {
                        true => all.push(left.into()),
                        false => {
                            let right = self.eval(right, input)?;
                            all.extend(right.iter().map(|it| Value::Bool(is_true(it))));
                        }
                    }
                }
            }
            Link::Binary(operator, right) => {
                for right in self.eval(right, input)? {
                    for left in &left {
                        all.push(self.eval_binary(operator, left, &right)?);
                    }
                }
            }
            Link::Pipe(right) => {
                for value in &left {
                    all.extend(self.eval(right, value)?);
                }
            }
            Link::Field(key) => {
                let keys = self.eval(key, input)?;
                for target in &left {
                    for key in &keys {
                        self.meter.read(key)?;
                        all.push(field(target, key)?);
                    }
                }
            }
            Link::Iterate => {
                for target in &left {
                    self.meter.scan(target)?;
                    all.extend(items(target)?);
                }
            }
            Link::Slice(from, to) => {
                let from = self.eval_first(from.as_deref(), input)?.as_int();
                let to = self.eval_first(to.as_deref(), input)?.as_int();
                for target in &left {
                    self.meter.scan(target)?;
                    all.push(slice(target, from, to));
                }
            }
        }
        Ok(all)
    }

    fn eval_first(&mut self, filter: Option<&Filter>, input: &Value) -> Result<Value, String> {
        let Some(filter) = filter else { return Ok(Value::Null) };
        Ok(self.eval(filter, input)?.into_iter().next().unwrap_or_default())
    }

    /// Builds one object for each combination of the entries' outputs.
    fn map(&mut self, entries: &[(Filter, Option<Filter>)], input: &Value) -> EvalResult {
        let mut all = vec![Value::map::<&str, 0>([])];
        for (at, (key, value)) in entries.iter().enumerate() {
            let key = self.eval_first(Some(key), input)?;
            self.meter.read(&key)?;
            let values = match value {
                Some(value) => self.eval(value, input)?,
                None => vec![field(input, &key)?],
            };
            let key = Str::from(to_raw_string(&key));
            self.meter.produce(all.len().saturating_mul(values.len()), 2 + at)?;
            let with = |map: &Value, value: &Value| {
                let mut map = map.clone();
                map.make_map().insert(key.clone(), value.clone());
                map
            };
            all = all.iter().flat_map(|map| values.iter().map(|value| with(map, value))).collect();
        }
        all.into_iter().map(|map| self.meter.built(map)).collect()
    }

    fn eval_binary(
        &mut self,
        operator: &str,
        left: &Value,
        right: &Value,
    ) -> Result<Value, String> {
        let (left_steps, right_steps) = (self.meter.read(left)?, self.meter.read(right)?);
        let order = || compare(left, right);
        Ok(match operator {
            "==" => order().is_eq().into(),
            "!=" => order().is_ne().into(),
            "<" => order().is_lt().into(),
            "<=" => order().is_le().into(),
            ">" => order().is_gt().into(),
            ">=" => order().is_ge().into(),
            operator => {
                if operator == "-" {
                    self.meter.step(left_steps.saturating_mul(right_steps))?;
                }
                self.meter.built(arithmetic(operator, left, right)?)?
            }
        })
    }

    /// Evaluates `range(to)`, `range(from; to)` or `range(from; to; by)`.
    fn range(&mut self, args: &[Filter], input: &Value) -> EvalResult {
        let mut bounds = [0.0, 0.0, 1.0];
        for (bound, arg) in bounds.iter_mut().skip(usize::from(args.len() == 1)).zip(args) {
            let value = self.eval_first(Some(arg), input)?;
            *bound = number(&value).ok_or("Range bounds must be numeric")?;
        }
        let [from, to, by] = bounds;
        let count = ((to - from) / by).ceil() as usize;
        self.meter.produce(count, 1)?;
        let value =
            |it: f64| if it as i64 as f64 == it { Value::Int(it as i64) } else { Value::Float(it) };
        Ok((0..count).map(|at| value(from + at as f64 * by)).collect())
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
            self.meter.read(&key)?;
            all.push((key, item));
        }
        sort_entries(&mut all);
        Ok(all)
    }

    fn call(&mut self, name: &str, args: &[Filter], input: &Value) -> EvalResult {
        let first = args.first();
        match name {
            "empty" => return Ok(Vec::new()),
            "error" => {
                let message = self.eval_first(first, input)?;
                self.meter.read(&message)?;
                return Err(to_raw_string(&message));
            }
            "select" => {
                let found = self.eval(first.unwrap_or(&Filter::Identity), input)?;
                return Ok(found.iter().filter(|it| is_true(it)).map(|_| input.clone()).collect());
            }
            "recurse" => {
                self.meter.read(input)?;
                return Ok(recurse(input));
            }
            "range" => return self.range(args, input),
            "first" | "last" if first.is_some() => {
                let found = self.eval(first.unwrap_or(&Filter::Identity), input)?;
                let one = if name == "first" { found.first() } else { found.last() };
                return Ok(one.cloned().into_iter().collect());
            }
            _ => {}
        }
        self.meter.scan(input)?;
        let value = match self.call_collection_builtin(name, first, input)? {
            Some(value) => value,
            None => {
                let arg = self.eval_first(first, input)?;
                self.meter.call(name, input, &arg)?;
                call_value_builtin(name, input, &arg)?
            }
        };
        Ok(vec![self.meter.built(value)?])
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
                call_value_builtin("from_entries", &self.meter.built(all.into())?, &Value::Null)?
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

/// Builds an object. Of the entries with the same key, the last one wins.
fn object(mut entries: Vec<(Value, Value)>) -> Value {
    // Insertion in order never moves an entry.
    sort_entries(&mut entries);
    let mut map = Value::map::<&str, 0>([]);
    for (key, value) in entries {
        map.make_map().insert(key.text(), value);
    }
    map
}

fn sort_entries(entries: &mut [(Value, Value)]) {
    entries.shared_sort_by(|(a, _), (b, _)| compare(a, b));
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
        ("+" | "*", Value::Map(a), Value::Map(b)) => {
            let entries = a.iter().chain(b.iter());
            Ok(object(entries.map(|(key, it)| (Value::Str(key.clone()), it.clone())).collect()))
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

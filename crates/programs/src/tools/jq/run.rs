//! The jq evaluator.
//!
//! Invariant: a filter is aborted after [`STEPS_MAX`] steps.

use std::cmp::Ordering;

use super::parse::Filter;
use crate::BYTES_MAX;
use crate::regex::Regex;
use orrery_api::{Str, Value, base64};
use orrery_sim::SharedSort;

/// Step budget after which a filter is treated as non-terminating.
const STEPS_MAX: usize = 1_000_000;

type Found = Result<Vec<Value>, String>;

pub struct Run<'a> {
    names: &'a [(Str, Value)],
    steps: usize,
}

impl<'a> Run<'a> {
    pub fn new(names: &'a [(Str, Value)]) -> Self {
        Self { names, steps: 0 }
    }

    /// Evaluates a filter and returns all its outputs.
    pub fn all(&mut self, filter: &Filter, input: &Value) -> Found {
        let found = self.found(filter, input)?;
        // Large values cost extra steps.
        let steps = 1 + found.iter().map(length).sum::<usize>();
        self.steps = self.steps.saturating_add(steps);
        if self.steps > STEPS_MAX {
            return Err("step limit exceeded".to_owned());
        }
        Ok(found)
    }

    fn found(&mut self, filter: &Filter, input: &Value) -> Found {
        match filter {
            Filter::This => Ok(vec![input.clone()]),
            Filter::Every => Ok(every(input)),
            Filter::Known(value) => Ok(vec![value.clone()]),
            Filter::Name(name) => {
                let found = self.names.iter().find(|(known, _)| known == name);
                found.map(|(_, value)| vec![value.clone()]).ok_or(format!("${name} is not defined"))
            }
            Filter::Text(parts) => {
                let mut text = String::new();
                for part in parts {
                    text.extend(self.all(part, input)?.iter().map(plain));
                }
                Ok(vec![text.as_str().into()])
            }
            Filter::Field(of, key) => {
                let (of, keys) = (self.all(of, input)?, self.all(key, input)?);
                of.iter().flat_map(|of| keys.iter().map(move |key| field(of, key))).collect()
            }
            Filter::Each(of) => {
                let lists = self.all(of, input)?.into_iter().map(|of| items(&of));
                Ok(lists.collect::<Result<Vec<_>, _>>()?.concat())
            }
            Filter::Slice(of, from, to) => {
                let mut number = |end: &Option<Box<Filter>>| -> Result<Option<i64>, String> {
                    let Some(end) = end else { return Ok(None) };
                    Ok(self.all(end, input)?.first().and_then(Value::as_int))
                };
                let (from, to) = (number(from)?, number(to)?);
                Ok(self.all(of, input)?.iter().map(|of| slice(of, from, to)).collect())
            }
            Filter::Try(inner) => Ok(self.all(inner, input).unwrap_or_default()),
            Filter::Pipe(first, second) => {
                let mut all = Vec::new();
                for value in self.all(first, input)? {
                    all.extend(self.all(second, &value)?);
                }
                Ok(all)
            }
            Filter::Both(first, second) => {
                Ok([self.all(first, input)?, self.all(second, input)?].concat())
            }
            Filter::Minus(inner) => self
                .all(inner, input)?
                .iter()
                .map(|value| sum("-", &Value::Int(0), value))
                .collect(),
            Filter::List(None) => Ok(vec![Vec::new().into()]),
            Filter::List(Some(inner)) => Ok(vec![self.all(inner, input)?.into()]),
            Filter::Map(entries) => self.map(entries, input),
            Filter::If(condition, then, otherwise) => {
                let mut all = Vec::new();
                for found in self.all(condition, input)? {
                    all.extend(self.all(if is_true(&found) { then } else { otherwise }, input)?);
                }
                Ok(all)
            }
            Filter::Two(operator, left, right) => self.two(operator, (left, right), input),
            Filter::Call(name, args) => self.call(name, args, input),
        }
    }

    fn one(&mut self, filter: Option<&Filter>, input: &Value) -> Result<Value, String> {
        let Some(filter) = filter else { return Ok(Value::Null) };
        Ok(self.all(filter, input)?.into_iter().next().unwrap_or_default())
    }

    fn map(&mut self, entries: &[(Filter, Filter)], input: &Value) -> Found {
        let mut all = vec![Value::map::<&str, 0>([])];
        for (key, value) in entries {
            let key = plain(&self.one(Some(key), input)?);
            let values = self.all(value, input)?;
            let with = |map: &Value, value: &Value| {
                let mut map = map.clone();
                map.make_map().insert(key.as_str(), value.clone());
                map
            };
            all = all.iter().flat_map(|map| values.iter().map(|value| with(map, value))).collect();
        }
        Ok(all)
    }

    fn two(&mut self, operator: &str, sides: (&Filter, &Filter), input: &Value) -> Found {
        if operator == "//" {
            let left = self.all(sides.0, input).unwrap_or_default();
            let left: Vec<Value> = left.into_iter().filter(is_true).collect();
            return if left.is_empty() { self.all(sides.1, input) } else { Ok(left) };
        }
        let left = self.one(Some(sides.0), input)?;
        match operator {
            "and" if !is_true(&left) => return Ok(vec![false.into()]),
            "or" if is_true(&left) => return Ok(vec![true.into()]),
            _ => {}
        }
        let right = self.one(Some(sides.1), input)?;
        let order = compare(&left, &right);
        Ok(vec![match operator {
            "and" | "or" => is_true(&right).into(),
            "==" => order.is_eq().into(),
            "!=" => order.is_ne().into(),
            "<" => order.is_lt().into(),
            "<=" => order.is_le().into(),
            ">" => order.is_gt().into(),
            ">=" => order.is_ge().into(),
            operator => sum(operator, &left, &right)?,
        }])
    }

    /// Returns the `(key, item)` pairs of an array, sorted by the key that `by` computes.
    fn keyed(&mut self, by: Option<&Filter>, input: &Value) -> Result<Vec<(Value, Value)>, String> {
        let mut all = Vec::new();
        for item in items(input)? {
            let key = if by.is_some() { self.one(by, &item)? } else { item.clone() };
            all.push((key, item));
        }
        all.shared_sort_by(|(a, _), (b, _)| compare(a, b));
        Ok(all)
    }

    fn call(&mut self, name: &str, args: &[Filter], input: &Value) -> Found {
        let first = args.first();
        match name {
            "empty" => return Ok(Vec::new()),
            "error" => return Err(plain(&self.one(first, input)?)),
            "select" => {
                let found = self.all(first.unwrap_or(&Filter::This), input)?;
                return Ok(found.iter().filter(|it| is_true(it)).map(|_| input.clone()).collect());
            }
            "recurse" => return Ok(every(input)),
            "range" => {
                let count = self.one(first, input)?.as_int().unwrap_or(0).clamp(0, 100_000);
                return Ok((0..count).map(Value::Int).collect());
            }
            "first" | "last" if first.is_some() => {
                let found = self.all(first.unwrap_or(&Filter::This), input)?;
                let one = if name == "first" { found.first() } else { found.last() };
                return Ok(one.cloned().into_iter().collect());
            }
            _ => {}
        }
        if let Some(value) = self.listed(name, first, input)? {
            return Ok(vec![value]);
        }
        let arg = self.one(first, input)?;
        simple(name, input, &arg).map(|value| vec![value])
    }

    /// Evaluates a builtin over arrays and objects. Returns `None` if `name` is not one.
    fn listed(
        &mut self,
        name: &str,
        by: Option<&Filter>,
        input: &Value,
    ) -> Result<Option<Value>, String> {
        Ok(Some(match name {
            "map" => {
                let mut all = Vec::new();
                for item in items(input)? {
                    all.extend(self.all(by.unwrap_or(&Filter::This), &item)?);
                }
                all.into()
            }
            "with_entries" => {
                let mut all = Vec::new();
                for entry in items(&simple("to_entries", input, &Value::Null)?)? {
                    all.extend(self.all(by.unwrap_or(&Filter::This), &entry)?);
                }
                simple("from_entries", &all.into(), &Value::Null)?
            }
            "any" | "all" => {
                let mut found = Vec::new();
                for item in items(input)? {
                    found.push(is_true(&self.one(by.or(Some(&Filter::This)), &item)?));
                }
                (if name == "any" { found.contains(&true) } else { !found.contains(&false) }).into()
            }
            "sort" | "sort_by" => {
                let all = self.keyed(by, input)?.into_iter().map(|(_, item)| item);
                all.collect::<Vec<_>>().into()
            }
            "unique" | "unique_by" => {
                let mut all = self.keyed(by, input)?;
                all.dedup_by(|(a, _), (b, _)| compare(a, b).is_eq());
                all.into_iter().map(|(_, item)| item).collect::<Vec<_>>().into()
            }
            "min" | "min_by" => {
                self.keyed(by, input)?.first().map(|it| it.1.clone()).unwrap_or_default()
            }
            "max" | "max_by" => {
                self.keyed(by, input)?.last().map(|it| it.1.clone()).unwrap_or_default()
            }
            "group_by" => {
                let mut groups: Vec<(Value, Vec<Value>)> = Vec::new();
                for (key, item) in self.keyed(by, input)? {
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
fn length(value: &Value) -> usize {
    const PIECE: usize = 64;
    match value {
        Value::Str(text) => text.len() / PIECE,
        Value::List(items) => items.len(),
        _ => 0,
    }
}

fn is_true(value: &Value) -> bool {
    !matches!(value, Value::Null | Value::Bool(false))
}

/// Returns a string unquoted, and any other value as JSON.
fn plain(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_json(), str::to_owned)
}

fn kind(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Int(_) | Value::Float(_) => "number",
        Value::Str(_) => "string",
        Value::List(_) => "array",
        Value::Map(_) => "object",
    }
}

fn every(value: &Value) -> Vec<Value> {
    let inner = items(value).unwrap_or_default();
    std::iter::once(value.clone()).chain(inner.iter().flat_map(every)).collect()
}

fn items(value: &Value) -> Result<Vec<Value>, String> {
    match value {
        Value::List(items) => Ok(items.to_vec()),
        Value::Map(fields) => Ok(fields.iter().map(|(_, value)| value.clone()).collect()),
        other => Err(format!("Cannot iterate over {}", kind(other))),
    }
}

fn field(of: &Value, key: &Value) -> Result<Value, String> {
    match (of, key) {
        (Value::Null, _) => Ok(Value::Null),
        (Value::Map(fields), Value::Str(key)) => Ok(fields.get(key).cloned().unwrap_or_default()),
        (Value::List(items), Value::Int(at)) => {
            let at = if *at < 0 { items.len() as i64 + at } else { *at };
            let found = usize::try_from(at).ok().and_then(|at| items.get(at));
            Ok(found.cloned().unwrap_or_default())
        }
        (of, Value::Str(key)) => Err(format!("Cannot index {} with \"{key}\"", kind(of))),
        (of, key) => Err(format!("Cannot index {} with {}", kind(of), kind(key))),
    }
}

fn slice(of: &Value, from: Option<i64>, to: Option<i64>) -> Value {
    let range = |len: usize| {
        let end =
            |at: i64| if at < 0 { (len as i64 + at).max(0) } else { at.min(len as i64) } as usize;
        let (from, to) = (from.map_or(0, end), to.map_or(len, end));
        from..to.max(from)
    };
    match of {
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
    let rank = |value: &Value| KINDS.iter().position(|it| *it == kind(value));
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

fn sum(operator: &str, left: &Value, right: &Value) -> Result<Value, String> {
    let wrong = || format!("{} and {} cannot be combined by {operator}", kind(left), kind(right));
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
            let (Some(a), Some(b)) = (number(left), number(right)) else { return Err(wrong()) };
            let value = match operator {
                "+" => a + b,
                "-" => a - b,
                "*" => a * b,
                "/" => a / b,
                _ => a % b,
            };
            if value.is_finite() { Ok(Value::Float(value)) } else { Err(wrong()) }
        }
    }
}

/// Evaluates a builtin that takes the input and at most one value.
// long: one arm for each function.
fn simple(name: &str, input: &Value, arg: &Value) -> Result<Value, String> {
    let text = || input.as_str().ok_or_else(|| format!("{} is not a string", kind(input)));
    let made = |text: String| Value::from(text.as_str());
    let given = arg.text();
    Ok(match name {
        "not" => (!is_true(input)).into(),
        "length" => Value::Int(match input {
            Value::Null => 0,
            Value::Str(text) => text.chars().count() as i64,
            Value::Int(number) => return Ok(Value::Int(number.wrapping_abs())),
            other => items(other)?.len() as i64,
        }),
        "keys" | "keys_unsorted" => match input {
            Value::Map(map) => {
                map.iter().map(|(key, _)| Value::Str(key.clone())).collect::<Vec<_>>().into()
            }
            other => (0..items(other)?.len() as i64).map(Value::Int).collect::<Vec<_>>().into(),
        },
        "values" => input.clone(),
        "has" => match (input, arg) {
            (Value::Map(map), Value::Str(key)) => map.contains_key(key).into(),
            (Value::List(all), Value::Int(at)) => (*at >= 0 && (*at as usize) < all.len()).into(),
            _ => return Err(format!("Cannot check whether {} has such a key", kind(input))),
        },
        "add" => items(input)?.iter().try_fold(Value::Null, |all, item| sum("+", &all, item))?,
        "first" => items(input)?.first().cloned().unwrap_or_default(),
        "last" => items(input)?.last().cloned().unwrap_or_default(),
        "reverse" => items(input)?.into_iter().rev().collect::<Vec<_>>().into(),
        "flatten" => {
            let flat = |item: &Value| match item {
                Value::List(inner) => inner.to_vec(),
                other => vec![other.clone()],
            };
            items(input)?.iter().flat_map(flat).collect::<Vec<_>>().into()
        }
        "join" => {
            let parts: Vec<String> = items(input)?.iter().map(plain).collect();
            if parts.len().saturating_mul(given.len()) > BYTES_MAX {
                return Err("result is too long".to_owned());
            }
            made(parts.join(given))
        }
        "split" => text()?.split(given).map(Value::from).collect::<Vec<_>>().into(),
        "startswith" => text()?.starts_with(given).into(),
        "endswith" => text()?.ends_with(given).into(),
        "ltrimstr" => text()?.strip_prefix(given).unwrap_or(text()?).into(),
        "rtrimstr" => text()?.strip_suffix(given).unwrap_or(text()?).into(),
        "ascii_downcase" => made(text()?.to_ascii_lowercase()),
        "ascii_upcase" => made(text()?.to_ascii_uppercase()),
        "contains" | "inside" => {
            let (whole, part) = if name == "contains" { (input, arg) } else { (arg, input) };
            contains(whole, part).into()
        }
        "test" => {
            let regex = Regex::new(given, true, false).ok_or("invalid regular expression")?;
            regex.is_in(text()?).into()
        }
        "tostring" => made(plain(input)),
        "tonumber" => match input {
            Value::Str(text) => match text.parse::<i64>() {
                Ok(number) => Value::Int(number),
                Err(_) => Value::Float(text.parse().map_err(|_| format!("{text} is not numeric"))?),
            },
            other => other.clone(),
        },
        "floor" => Value::Int(number(input).unwrap_or(0.0).floor() as i64),
        "type" => kind(input).into(),
        "to_entries" => {
            let Value::Map(map) = input else { return Err(format!("{} has no keys", kind(input))) };
            let entry = |(key, value): (&Str, &Value)| {
                Value::map([("key", Value::Str(key.clone())), ("value", value.clone())])
            };
            map.iter().map(entry).collect::<Vec<_>>().into()
        }
        "from_entries" => {
            let mut map = Value::map::<&str, 0>([]);
            for entry in items(input)? {
                let key = ["key", "name", "k"].into_iter().find(|it| !entry.at(it).is_null());
                map.make_map()
                    .insert(plain(entry.at(key.unwrap_or("key"))), entry.at("value").clone());
            }
            map
        }
        "@base64" => made(base64::encode(plain(input).as_bytes())),
        "@base64d" => {
            made(String::from_utf8_lossy(&base64::decode(text()?).unwrap_or_default()).into_owned())
        }
        "@json" | "tojson" => made(input.to_json()),
        "@text" => made(plain(input)),
        "@tsv" => made(items(input)?.iter().map(plain).collect::<Vec<_>>().join("\t")),
        "@csv" => made(items(input)?.iter().map(Value::to_json).collect::<Vec<_>>().join(",")),
        _ => return Err(format!("{name}/0 is not defined")),
    })
}

fn contains(whole: &Value, part: &Value) -> bool {
    match (whole, part) {
        (Value::Str(whole), Value::Str(part)) => whole.contains(part.as_str()),
        (Value::List(whole), Value::List(part)) => {
            part.iter().all(|part| whole.iter().any(|whole| contains(whole, part)))
        }
        (Value::Map(whole), Value::Map(part)) => {
            part.iter().all(|(key, part)| whole.get(key).is_some_and(|whole| contains(whole, part)))
        }
        _ => whole == part,
    }
}

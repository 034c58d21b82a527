//! CEL library functions: conversions, `size`, lists, sets, math, quantities and optionals.
//!
//! Models cel-go's standard library and ext, and apiserver/pkg/cel/library {lists,quantity}.

use std::cmp::Ordering;
use std::sync::Arc;

use super::eval::no_overload;
use super::value::Val;
use super::{addresses, strings};
use orrery_api::{MicroTime, Quantity, parse_bool, parse_rfc3339};

type EvalResult = Result<Val, String>;

/// The declared function names, for all receiver types.
const FUNCTIONS: [&str; 63] = [
    "add",
    "asApproximateFloat",
    "asInteger",
    "bool",
    "bytes",
    "ceil",
    "charAt",
    "compareTo",
    "contains",
    "double",
    "duration",
    "dyn",
    "endsWith",
    "equivalent",
    "find",
    "findAll",
    "floor",
    "format",
    "getHours",
    "getMilliseconds",
    "getMinutes",
    "getSeconds",
    "greatest",
    "has",
    "hasValue",
    "indexOf",
    "int",
    "intersects",
    "isGreaterThan",
    "isInteger",
    "isLessThan",
    "isQuantity",
    "isSorted",
    "join",
    "lastIndexOf",
    "least",
    "lowerAscii",
    "matches",
    "max",
    "min",
    "none",
    "of",
    "ofNonZeroValue",
    "optMap",
    "or",
    "orValue",
    "quantity",
    "quote",
    "replace",
    "reverse",
    "sign",
    "size",
    "slice",
    "split",
    "startsWith",
    "string",
    "sub",
    "substring",
    "sum",
    "timestamp",
    "trim",
    "type",
    "uint",
];
/// The continuation of `FUNCTIONS`.
const MORE_FUNCTIONS: [&str; 9] = [
    "escapeKey",
    "upperAscii",
    "value",
    "abs",
    "distinct",
    "flatten",
    "first",
    "last",
    "exists_one",
];

/// Returns whether `name` is a function namespace, such as `math` in `math.abs(x)`.
pub(crate) fn is_namespace(name: &str) -> bool {
    matches!(name, "cel" | "jsonpatch" | "math" | "optional" | "sets" | "strings")
}

/// Returns whether a function called `name` is declared.
pub(crate) fn is_declared(name: &str) -> bool {
    FUNCTIONS.contains(&name) || MORE_FUNCTIONS.contains(&name) || addresses::is_declared(name)
}

/// Calls a function. For a method, the first of `values` is the receiver.
pub(crate) fn call(
    namespace: Option<&str>,
    is_method: bool,
    name: &str,
    values: &[Val],
) -> EvalResult {
    match namespace {
        Some("math") => math(name, values),
        Some("sets") => sets(name, values),
        Some("optional") => match (name, values) {
            ("none", []) => Ok(Val::Optional(None)),
            ("of", [value]) => Ok(Val::Optional(Some(Box::new(value.clone())))),
            _ => Err(no_overload()),
        },
        Some("strings") => strings::call(name, values),
        // `escapeKey` escapes a JSON Pointer segment, so that its slashes are not separators.
        Some("jsonpatch") => match (name, values) {
            ("escapeKey", [Val::Text(key)]) => {
                Ok(Val::text(key.replace('~', "~0").replace('/', "~1")))
            }
            _ => Err(no_overload()),
        },
        Some(_) => Err(no_overload()),
        None if is_method => method(name, values),
        None => function(name, values),
    }
}

fn function(name: &str, values: &[Val]) -> EvalResult {
    let [value] = values else {
        return if name == "matches" { strings::call(name, values) } else { Err(no_overload()) };
    };
    match (name, value) {
        ("size", value) => size(value),
        ("type", value) => Ok(Val::Type(value.type_name())),
        ("dyn", value) => Ok(value.clone()),
        ("string", value) => text(value),
        ("bool", Val::Bool(_)) => Ok(value.clone()),
        ("bool", Val::Text(text)) => {
            parse_bool(text).map(Val::Bool).map_err(|_| conversion_error("string", "bool"))
        }
        ("bytes", Val::Bytes(_)) => Ok(value.clone()),
        ("bytes", Val::Text(text)) => Ok(Val::Bytes(text.as_bytes().to_vec())),
        ("int", value) => int(value),
        ("uint", value) => uint(value),
        ("double", Val::Text(text)) => {
            text.parse().map(Val::Double).map_err(|_| conversion_error("string", "double"))
        }
        ("double", value) => value.number().map(Val::Double).ok_or_else(no_overload),
        ("duration", Val::Text(text)) => parse_duration(text)
            .map(Val::Duration)
            .ok_or_else(|| conversion_error("string", "duration")),
        ("timestamp", Val::Text(text)) => parse_rfc3339(text)
            .map(Val::Timestamp)
            .ok_or_else(|| conversion_error("string", "timestamp")),
        ("quantity", Val::Text(text)) => {
            const INVALID_QUANTITY: &str = "quantities must match the regular expression \
                                 '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
            Quantity::parse(text).map(Val::Quantity).ok_or_else(|| INVALID_QUANTITY.into())
        }
        ("isQuantity", Val::Text(text)) => Ok(Val::Bool(Quantity::parse(text).is_some())),
        (_, Val::Text(text)) => addresses::function(name, text),
        _ => Err(no_overload()),
    }
}

fn conversion_error(from: &str, to: &str) -> String {
    format!("type conversion error from '{from}' to '{to}'")
}

/// Returns the length of a string, bytes, list or map.
fn size(value: &Val) -> EvalResult {
    let size = match value {
        Val::Text(text) => text.chars().count(),
        Val::Bytes(bytes) => bytes.len(),
        value => value.members().ok_or_else(no_overload)?.len(),
    };
    Ok(Val::Int(size as i64))
}

/// Converts a value to a string, as CEL's `string()` does.
pub(crate) fn text(value: &Val) -> EvalResult {
    Ok(match value {
        Val::Text(_) => value.clone(),
        Val::Bool(boolean) => Val::text(boolean.to_string()),
        Val::Int(number) => Val::text(number.to_string()),
        Val::Uint(number) => Val::text(number.to_string()),
        Val::Double(number) => Val::text(number.to_string()),
        Val::Bytes(bytes) => match std::str::from_utf8(bytes) {
            Ok(text) => Val::text(text),
            Err(_) => return Err("invalid UTF-8 in bytes, cannot convert to string".into()),
        },
        Val::Ip(ip) => Val::text(ip.to_string()),
        Val::Cidr(ip, prefix) => Val::text(format!("{ip}/{prefix}")),
        Val::Duration(nanos) => Val::text(format!("{}s", *nanos as f64 / 1e9)),
        Val::Timestamp(micros) => Val::text(MicroTime(*micros).to_string()),
        _ => return Err(no_overload()),
    })
}

fn int(value: &Val) -> EvalResult {
    let overflow = || "integer overflow".to_owned();
    match value {
        Val::Int(_) => Ok(value.clone()),
        Val::Uint(number) => i64::try_from(*number).map(Val::Int).map_err(|_| overflow()),
        Val::Double(number) if number.abs() < i64::MAX as f64 => Ok(Val::Int(*number as i64)),
        Val::Double(_) => Err(overflow()),
        Val::Text(text) => {
            text.parse().map(Val::Int).map_err(|_| conversion_error("string", "int"))
        }
        Val::Timestamp(micros) => Ok(Val::Int(micros.div_euclid(1_000_000))),
        _ => Err(no_overload()),
    }
}

fn uint(value: &Val) -> EvalResult {
    let overflow = || "unsigned integer overflow".to_owned();
    match value {
        Val::Uint(_) => Ok(value.clone()),
        Val::Int(number) => u64::try_from(*number).map(Val::Uint).map_err(|_| overflow()),
        Val::Double(number) if (0.0..u64::MAX as f64).contains(number) => {
            Ok(Val::Uint(*number as u64))
        }
        Val::Double(_) => Err(overflow()),
        Val::Text(text) => {
            text.parse().map(Val::Uint).map_err(|_| conversion_error("string", "uint"))
        }
        _ => Err(no_overload()),
    }
}

/// Parses a duration such as `1h30m` into nanoseconds. Models Go's time.ParseDuration.
pub(crate) fn parse_duration(text: &str) -> Option<i64> {
    let (negative, mut rest) = match text.strip_prefix('-') {
        Some(rest) => (true, rest),
        None => (false, text.strip_prefix('+').unwrap_or(text)),
    };
    if rest == "0" {
        return Some(0);
    }
    let mut nanos = 0f64;
    while !rest.is_empty() {
        let end = rest.find(|c: char| !c.is_ascii_digit() && c != '.').filter(|end| *end > 0)?;
        let number: f64 = rest[..end].parse().ok()?;
        rest = &rest[end..];
        const UNITS: [(&str, f64); 8] = [
            ("ns", 1.0),
            ("us", 1e3),
            ("µs", 1e3),
            ("ms", 1e6),
            ("s", 1e9),
            ("m", 6e10),
            ("h", 3.6e12),
            ("d", f64::NAN),
        ];
        let (unit, factor) = UNITS.iter().find(|(unit, _)| rest.starts_with(unit))?;
        nanos += number * factor;
        rest = &rest[unit.len()..];
    }
    let is_valid = !text.is_empty() && nanos.is_finite() && nanos < i64::MAX as f64;
    is_valid.then_some(if negative { -nanos as i64 } else { nanos as i64 })
}

fn method(name: &str, values: &[Val]) -> EvalResult {
    let Some((target, arguments)) = values.split_first() else { return Err(no_overload()) };
    match target {
        Val::Text(_) if name != "size" => strings::call(name, values),
        Val::List(items) => list_method(name, items, arguments),
        Val::Quantity(receiver) => quantity_method(name, *receiver, arguments),
        Val::Ip(ip) if arguments.is_empty() => addresses::ip_method(name, *ip),
        Val::Cidr(ip, prefix) => addresses::cidr_method(name, (*ip, *prefix), arguments),
        Val::Url(url) if arguments.is_empty() => addresses::url_method(name, url),
        Val::Optional(receiver) => optional_method(name, receiver.as_deref(), arguments),
        Val::Duration(nanos) => match name {
            "getHours" => Ok(Val::Int(nanos / 3_600_000_000_000)),
            "getMinutes" => Ok(Val::Int(nanos / 60_000_000_000)),
            "getMilliseconds" => Ok(Val::Int(nanos / 1_000_000)),
            "getSeconds" => Ok(Val::Int(nanos / 1_000_000_000)),
            _ => Err(no_overload()),
        },
        target if name == "size" => size(target),
        _ => Err(no_overload()),
    }
}

/// Returns the maximum or minimum of `items`, depending on `wanted`.
fn extremum(items: &[Val], wanted: Ordering) -> EvalResult {
    let mut best = items.first().ok_or("min/max called on empty list")?;
    for item in &items[1..] {
        if item.compare(best).ok_or_else(no_overload)? == wanted {
            best = item;
        }
    }
    Ok(best.clone())
}

fn list_method(name: &str, items: &Arc<Vec<Val>>, arguments: &[Val]) -> EvalResult {
    let position = |at: Option<usize>| Val::Int(at.map_or(-1, |at| at as i64));
    Ok(match (name, arguments) {
        ("size", []) => Val::Int(items.len() as i64),
        ("isSorted", []) => Val::Bool(
            items.windows(2).all(|pair| pair[0].compare(&pair[1]).is_some_and(Ordering::is_le)),
        ),
        ("min", []) => return extremum(items, Ordering::Less),
        ("max", []) => return extremum(items, Ordering::Greater),
        ("sum", []) => {
            let mut sum = Val::Int(0);
            for (at, item) in items.iter().enumerate() {
                sum = match (at, &sum, item) {
                    (0, _, item) => item.clone(),
                    (_, Val::Int(a), Val::Int(b)) => {
                        Val::Int(a.checked_add(*b).ok_or("integer overflow")?)
                    }
                    (_, Val::Double(a), Val::Double(b)) => Val::Double(a + b),
                    _ => return Err(no_overload()),
                };
            }
            sum
        }
        ("indexOf", [wanted]) => position(items.iter().position(|item| item.equals(wanted))),
        ("lastIndexOf", [wanted]) => position(items.iter().rposition(|item| item.equals(wanted))),
        ("join", arguments) => return strings::join(items, arguments),
        ("first", []) => Val::Optional(items.first().cloned().map(Box::new)),
        ("last", []) => Val::Optional(items.last().cloned().map(Box::new)),
        ("reverse", []) => Val::list(items.iter().rev().cloned()),
        ("distinct", []) => {
            let mut seen: Vec<Val> = Vec::new();
            for item in items.iter() {
                if !seen.iter().any(|other| other.equals(item)) {
                    seen.push(item.clone());
                }
            }
            Val::list(seen)
        }
        ("flatten", []) => Val::list(items.iter().flat_map(|item| match item {
            Val::List(inner) => inner.to_vec(),
            other => vec![other.clone()],
        })),
        ("slice", [Val::Int(from), Val::Int(to)]) => {
            let range = usize::try_from(*from).ok().zip(usize::try_from(*to).ok());
            let part = range.and_then(|(from, to)| items.get(from..to));
            Val::list(part.ok_or("cannot slice: out of range")?.iter().cloned())
        }
        _ => return Err(no_overload()),
    })
}

fn quantity_method(name: &str, receiver: Quantity, arguments: &[Val]) -> EvalResult {
    let other = match arguments {
        [Val::Quantity(other)] => Some(*other),
        [Val::Int(number)] => Quantity::parse(&number.to_string()),
        _ => None,
    };
    Ok(match (name, other) {
        ("isGreaterThan", Some(other)) => Val::Bool(receiver > other),
        ("isLessThan", Some(other)) => Val::Bool(receiver < other),
        ("compareTo", Some(other)) => Val::Int(receiver.cmp(&other) as i64),
        ("add", Some(other)) => Val::Quantity(receiver.plus(other)),
        ("sub", Some(other)) => Val::Quantity(receiver.minus(other)),
        ("sign", None) => Val::Int(if receiver.is_zero() {
            0
        } else if receiver.is_negative() {
            -1
        } else {
            1
        }),
        ("isInteger", None) => Val::Bool(receiver.is_whole()),
        ("asInteger", None) if receiver.is_whole() => Val::Int(receiver.value()),
        ("asInteger", None) => return Err("cannot convert value to integer".into()),
        ("asApproximateFloat", None) => Val::Double(receiver.milli_value() as f64 / 1000.0),
        _ => return Err(no_overload()),
    })
}

fn optional_method(name: &str, receiver: Option<&Val>, arguments: &[Val]) -> EvalResult {
    Ok(match (name, receiver, arguments) {
        ("hasValue", receiver, []) => Val::Bool(receiver.is_some()),
        ("orValue", Some(receiver), [_]) => receiver.clone(),
        ("orValue", None, [other]) => other.clone(),
        ("or", Some(receiver), [_]) => Val::Optional(Some(Box::new(receiver.clone()))),
        ("or", None, [other]) => other.clone(),
        ("value", Some(receiver), []) => receiver.clone(),
        ("value", None, []) => return Err("optional.none() dereference".into()),
        _ => return Err(no_overload()),
    })
}

fn math(name: &str, values: &[Val]) -> EvalResult {
    let values = match values {
        [Val::List(items)] => items,
        values => values,
    };
    match (name, values) {
        ("greatest", values) => extremum(values, Ordering::Greater),
        ("least", values) => extremum(values, Ordering::Less),
        ("abs", [Val::Int(number)]) => {
            number.checked_abs().map(Val::Int).ok_or_else(|| "integer overflow".into())
        }
        ("abs", [Val::Double(number)]) => Ok(Val::Double(number.abs())),
        ("ceil", [Val::Double(number)]) => Ok(Val::Double(number.ceil())),
        ("floor", [Val::Double(number)]) => Ok(Val::Double(number.floor())),
        _ => Err(no_overload()),
    }
}

fn sets(name: &str, values: &[Val]) -> EvalResult {
    let [Val::List(a), Val::List(b)] = values else { return Err(no_overload()) };
    let all_in = |a: &[Val], b: &[Val]| a.iter().all(|x| b.iter().any(|y| x.equals(y)));
    match name {
        "contains" => Ok(Val::Bool(all_in(b, a))),
        "equivalent" => Ok(Val::Bool(all_in(a, b) && all_in(b, a))),
        "intersects" => Ok(Val::Bool(a.iter().any(|x| b.iter().any(|y| x.equals(y))))),
        _ => Err(no_overload()),
    }
}

//! jq builtins that operate on values and evaluate no filter, such as `length`, `split` and `@csv`.

use super::{arithmetic, is_true, items, number, object, to_raw_string, type_name};
use crate::regex::Regex;
use orrery_api::{Str, Value, base64};

/// Evaluates a builtin that takes the input and at most one value.
// long: one arm for each function.
pub(super) fn call_value_builtin(name: &str, input: &Value, arg: &Value) -> Result<Value, String> {
    let text = || input.as_str().ok_or_else(|| format!("{} is not a string", type_name(input)));
    let string = |text: String| Value::from(text.as_str());
    let arg_text = arg.text();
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
            _ => return Err(format!("Cannot check whether {} has such a key", type_name(input))),
        },
        "add" => add(&items(input)?)?,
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
            let parts: Vec<String> = items(input)?.iter().map(to_raw_string).collect();
            string(parts.join(arg_text))
        }
        "split" => text()?.split(arg_text).map(Value::from).collect::<Vec<_>>().into(),
        "startswith" => text()?.starts_with(arg_text).into(),
        "endswith" => text()?.ends_with(arg_text).into(),
        "ltrimstr" => text()?.strip_prefix(arg_text).unwrap_or(text()?).into(),
        "rtrimstr" => text()?.strip_suffix(arg_text).unwrap_or(text()?).into(),
        "ascii_downcase" => string(text()?.to_ascii_lowercase()),
        "ascii_upcase" => string(text()?.to_ascii_uppercase()),
        "contains" | "inside" => {
            let (haystack, needle) = if name == "contains" { (input, arg) } else { (arg, input) };
            contains(haystack, needle).into()
        }
        "test" => {
            let regex = Regex::new(arg_text, true, false).ok_or("invalid regular expression")?;
            regex.is_match(text()?).into()
        }
        "tostring" => string(to_raw_string(input)),
        "tonumber" => match input {
            Value::Str(text) => match text.parse::<i64>() {
                Ok(number) => Value::Int(number),
                Err(_) => Value::Float(text.parse().map_err(|_| format!("{text} is not numeric"))?),
            },
            other => other.clone(),
        },
        "floor" => Value::Int(number(input).unwrap_or(0.0).floor() as i64),
        "type" => type_name(input).into(),
        "to_entries" => {
            let Value::Map(map) = input else {
                return Err(format!("{} has no keys", type_name(input)));
            };
            let entry = |(key, value): (&Str, &Value)| {
                Value::map([("key", Value::Str(key.clone())), ("value", value.clone())])
            };
            map.iter().map(entry).collect::<Vec<_>>().into()
        }
        "from_entries" => {
            let entry = |entry: &Value| {
                let key = ["key", "name", "k"].into_iter().find(|it| !entry.at(it).is_null());
                (string(to_raw_string(entry.at(key.unwrap_or("key")))), entry.at("value").clone())
            };
            object(items(input)?.iter().map(entry).collect())
        }
        "@base64" => string(base64::encode(to_raw_string(input).as_bytes())),
        "@base64d" => string(
            String::from_utf8_lossy(&base64::decode(text()?).unwrap_or_default()).into_owned(),
        ),
        "@json" | "tojson" => string(input.to_json()),
        "@text" => string(to_raw_string(input)),
        "@tsv" => string(items(input)?.iter().map(to_raw_string).collect::<Vec<_>>().join("\t")),
        "@csv" => string(items(input)?.iter().map(Value::to_json).collect::<Vec<_>>().join(",")),
        _ => return Err(format!("{name}/0 is not defined")),
    })
}

/// Adds numbers from left to right, and other values by halves, which avoids quadratic copying.
fn add(all: &[Value]) -> Result<Value, String> {
    if all.len() < 3 || all.iter().any(|item| number(item).is_some()) {
        return all.iter().try_fold(Value::Null, |sum, item| arithmetic("+", &sum, item));
    }
    let (left, right) = all.split_at(all.len() / 2);
    arithmetic("+", &add(left)?, &add(right)?)
}

fn contains(haystack: &Value, needle: &Value) -> bool {
    match (haystack, needle) {
        (Value::Str(haystack), Value::Str(needle)) => haystack.contains(needle.as_str()),
        (Value::List(haystack), Value::List(needle)) => {
            needle.iter().all(|needle| haystack.iter().any(|haystack| contains(haystack, needle)))
        }
        (Value::Map(haystack), Value::Map(needle)) => needle.iter().all(|(key, needle)| {
            haystack.get(key).is_some_and(|haystack| contains(haystack, needle))
        }),
        _ => haystack == needle,
    }
}

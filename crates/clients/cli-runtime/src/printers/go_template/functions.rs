//! Built-in template functions. Models text/template/funcs.go and kubectl's additions.

use super::{TemplateValue, format};
use orrery_api::bytes::{self, from_text, to_text};
use orrery_api::{Value, base64};
use orrery_sim::Printout;

/// The functions of text/template, in the format of [`Library::functions`](super::Library).
pub(super) const BUILTINS: &str = "and:aa* eq:aa* ge:aa gt:aa html:a* index:aa* js:a* le:aa len:a lt:aa \
    ne:aa not:a or:aa* print:a* printf:sa* println:a* slice:aa* urlquery:a*";

type Result<T> = std::result::Result<T, Printout>;

/// Returns whether the function builds a string from its arguments.
pub(super) fn builds_string(name: &str) -> bool {
    matches!(name, "printf" | "print" | "println" | "html" | "js" | "urlquery")
}

/// Calls a function. The caller has checked the argument count.
pub(super) fn call(name: &str, args: &[TemplateValue]) -> Result<TemplateValue> {
    let boolean = |boolean: bool| Ok(TemplateValue::Data(boolean.into()));
    let text = |text: String| Ok(TemplateValue::Data(text.into()));
    let Some((first, rest)) = args.split_first() else {
        return text(if name == "println" { "\n".into() } else { String::new() });
    };
    match name {
        "eq" => boolean(equal(first, rest)?),
        "ne" => boolean(!equal(first, rest)?),
        "lt" => boolean(less(first, &rest[0])?),
        "le" => boolean(less(first, &rest[0])? || equal(first, rest)?),
        "gt" => boolean(!(less(first, &rest[0])? || equal(first, rest)?)),
        "ge" => boolean(!less(first, &rest[0])?),
        "len" => length(first),
        "index" => index(first, rest),
        "slice" => slice(first, rest),
        "exists" => boolean(index_exists(first, rest)),
        "print" => text(format::sprint(args)),
        "println" => text(format::sprintln(args)),
        "printf" => text(format::sprintf(first.value().text(), rest)?),
        "html" => text(escaped(args, html)),
        "js" => text(escaped(args, js)),
        "urlquery" => text(escaped(args, url_query)),
        "base64decode" => match base64::decode(first.value().text()) {
            Ok(bytes) => text(to_text(&bytes)),
            Err(error) => {
                let at = error.0;
                Err(format!("base64 decode failed: illegal base64 data at input byte {at}").into())
            }
        },
        other => Err(format!("{other} is not a defined function").into()),
    }
}

/// Returns the kind a value is compared as, or `None` if it is not a basic type.
fn basic_kind(item: &TemplateValue) -> Option<&'static str> {
    match item.go_type() {
        "int" | "int64" => Some("int"),
        kind @ ("bool" | "float64" | "string") => Some(kind),
        _ => None,
    }
}

fn incompatible(a: &TemplateValue, b: &TemplateValue) -> String {
    format!("incompatible types for comparison: {} and {}", a.go_type(), b.go_type())
}

fn equal(first: &TemplateValue, rest: &[TemplateValue]) -> Result<bool> {
    if rest.is_empty() {
        return Err("missing argument for comparison".into());
    }
    for other in rest {
        let a = first.value();
        let b = other.value();
        let either_is_nil = a.is_null() || b.is_null();
        let to_text = |value: &Value| format::sprintf("%s", &[TemplateValue::Data(value.clone())]);
        if basic_kind(first) != basic_kind(other) && !either_is_nil {
            return Err(incompatible(first, other).into());
        }
        if basic_kind(first).is_none() && !either_is_nil {
            let kind = first.go_type();
            let other_kind = other.go_type();
            return Err(match kind == other_kind {
                true => format!("non-comparable type {}: {other_kind}", to_text(&b)?).into(),
                false => format!(
                    "non-comparable types {}: {kind}, {other_kind}: {}",
                    to_text(&a)?,
                    format::printable(other)
                )
                .into(),
            });
        }
        if a == b {
            return Ok(true);
        }
    }
    Ok(false)
}

fn less(a: &TemplateValue, b: &TemplateValue) -> Result<bool> {
    const BAD: &str = "invalid type for comparison";
    if basic_kind(a).ok_or(BAD)? != basic_kind(b).ok_or(BAD)? {
        return Err(incompatible(a, b).into());
    }
    match (a.value(), b.value()) {
        (Value::Int(a), Value::Int(b)) => Ok(a < b),
        (Value::Float(a), Value::Float(b)) => Ok(a < b),
        (Value::Str(a), Value::Str(b)) => Ok(a < b),
        _ => Err(BAD.into()),
    }
}

fn length(item: &TemplateValue) -> Result<TemplateValue> {
    let length = match item.value() {
        Value::Str(text) => bytes::len(&text),
        Value::List(items) => items.len(),
        Value::Map(fields) => fields.len(),
        Value::Null if *item != TemplateValue::Missing => return Err("len of nil pointer".into()),
        Value::Null => return Err("reflect: call of reflect.Value.Type on zero Value".into()),
        _ => return Err(format!("len of type {}", item.go_type()).into()),
    };
    Ok(TemplateValue::Int(length as i64))
}

/// Validates an index against `length`. Models indexArg.
pub(super) fn index_arg(index: &TemplateValue, length: usize) -> Result<usize> {
    match index.value() {
        Value::Int(at) => usize::try_from(at)
            .ok()
            .filter(|&at| at <= length)
            .ok_or_else(|| format!("index out of range: {at}").into()),
        Value::Null => Err("cannot index slice/array with nil".into()),
        _ => Err(format!("cannot index slice/array with type {}", index.go_type()).into()),
    }
}

fn index(first: &TemplateValue, keys: &[TemplateValue]) -> Result<TemplateValue> {
    if first.value().is_null() {
        return Err("index of untyped nil".into());
    }
    let mut found = first.clone();
    for key in keys {
        found = match found.value() {
            Value::Null => return Err("index of nil pointer".into()),
            Value::List(items) => {
                let at = index_arg(key, items.len())?;
                let item = items.get(at).ok_or("reflect: slice index out of range")?;
                TemplateValue::Data(item.clone())
            }
            Value::Str(text) => {
                let bytes = from_text(&text);
                let byte = bytes
                    .get(index_arg(key, bytes.len())?)
                    .ok_or("reflect: string index out of range")?;
                TemplateValue::Int(i64::from(*byte))
            }
            Value::Map(fields) => match key.value() {
                Value::Str(key) => {
                    TemplateValue::Data(fields.get(&key).cloned().unwrap_or_default())
                }
                Value::Null => return Err("value is nil; should be of type string".into()),
                _ => {
                    let kind = key.go_type();
                    return Err(format!("value has type {kind}; should be string").into());
                }
            },
            _ => return Err(format!("can't index item of type {}", found.go_type()).into()),
        };
    }
    Ok(found)
}

fn slice(first: &TemplateValue, bounds: &[TemplateValue]) -> Result<TemplateValue> {
    let value = first.value();
    let length = match &value {
        Value::Null => return Err("slice of untyped nil".into()),
        _ if bounds.len() > 3 => {
            return Err(format!("too many slice indexes: {}", bounds.len()).into());
        }
        Value::Str(_) if bounds.len() == 3 => return Err("cannot 3-index slice a string".into()),
        Value::Str(text) => bytes::len(text),
        Value::List(items) => items.len(),
        _ => return Err(format!("can't slice item of type {}", first.go_type()).into()),
    };
    let mut ends = [0, length, length];
    for (end, bound) in ends.iter_mut().zip(bounds) {
        *end = index_arg(bound, length)?;
    }
    if let Some(pair) = ends.windows(2).find(|pair| pair[0] > pair[1]) {
        return Err(format!("invalid slice index: {} > {}", pair[0], pair[1]).into());
    }
    Ok(TemplateValue::Data(match &value {
        Value::List(items) => items[ends[0]..ends[1]].to_vec().into(),
        other => to_text(&from_text(other.text())[ends[0]..ends[1]]).into(),
    }))
}

/// Implements `exists`: returns whether `index` would yield a non-nil value.
fn index_exists(first: &TemplateValue, keys: &[TemplateValue]) -> bool {
    let in_range = |item: &TemplateValue, key: &TemplateValue| match (item.value(), key.value()) {
        (Value::List(items), Value::Int(at)) => (0..items.len() as i64).contains(&at),
        (Value::Str(text), Value::Int(at)) => (0..text.len() as i64).contains(&at),
        (Value::Map(_), Value::Str(_)) => true,
        _ => false,
    };
    let mut found = first.clone();
    for key in keys {
        match index(&found, std::slice::from_ref(key)) {
            Ok(inner) if in_range(&found, key) => found = inner,
            _ => return false,
        }
    }
    !found.value().is_null()
}

/// Concatenates the arguments and escapes each character with `escape`.
fn escaped(args: &[TemplateValue], escape: fn(char, &mut String)) -> String {
    let mut out = String::new();
    for c in format::sprint(args).chars() {
        escape(c, &mut out);
    }
    out
}

fn html(c: char, out: &mut String) {
    match c {
        '"' => out.push_str("&#34;"),
        '\'' => out.push_str("&#39;"),
        '&' => out.push_str("&amp;"),
        '<' => out.push_str("&lt;"),
        '>' => out.push_str("&gt;"),
        '\0' => out.push('\u{fffd}'),
        c => out.push(c),
    }
}

fn js(c: char, out: &mut String) {
    match c {
        '\\' | '\'' | '"' => out.extend(['\\', c]),
        '<' | '>' | '&' | '=' | '\0'..='\u{1f}' => *out += &format!("\\u{:04X}", u32::from(c)),
        c => out.push(c),
    }
}

fn url_query(c: char, out: &mut String) {
    match c {
        ' ' => out.push('+'),
        c if c.is_ascii_alphanumeric() || "-_.~".contains(c) => out.push(c),
        c => {
            let mut buffer = [0; 4];
            out.extend(
                from_text(c.encode_utf8(&mut buffer)).iter().map(|byte| format!("%{byte:02X}")),
            );
        }
    }
}

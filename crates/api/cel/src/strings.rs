//! CEL string and regex functions.
//!
//! Models cel-go/ext/strings.go and apiserver/pkg/cel/library/regex.go.

use super::eval::no_overload;
use super::functions;
use super::value::Val;
use orrery_api::quote;
use orrery_sim::budget::{Lookahead, check_size};

type EvalResult = Result<Val, String>;

/// The maximum size of a compiled regex, in bytes.
const PATTERN_BYTES_MAX: usize = 256 * 1024;

fn compile_regex(text: &str) -> Result<regex_lite::Regex, String> {
    let built = regex_lite::RegexBuilder::new(text).size_limit(PATTERN_BYTES_MAX).build();
    built.map_err(|error| format!("error parsing regexp: {error}"))
}

/// Returns all matches, and calls `charge` with the steps of each search.
pub(crate) fn find_all(
    pattern: &str,
    text: &str,
    mut charge: impl FnMut(u64) -> Result<(), String>,
) -> EvalResult {
    let lookahead = Lookahead::new(pattern, false);
    let mut from = 0;
    let mut all = Vec::new();
    for found in compile_regex(pattern)?.find_iter(text) {
        charge(lookahead.steps(text, std::mem::replace(&mut from, found.end()), &found.range()))?;
        all.push(Val::text(found.as_str()));
    }
    Ok(Val::list(all))
}

/// Checks the size of a string that will hold `count` copies of `part`.
fn check_copies(part: &str, count: usize) -> Result<(), String> {
    check_size(part.len().saturating_mul(count)).map_err(|limit| limit.to_string())
}

fn char_index(text: &str, at: Option<usize>) -> Val {
    Val::Int(at.map_or(-1, |at| text[..at].chars().count() as i64))
}

/// Calls a string function on the first of `values`.
pub(crate) fn call(name: &str, values: &[Val]) -> EvalResult {
    let Some((Val::Text(text), arguments)) = values.split_first() else {
        return Err(no_overload());
    };
    Ok(match (name, arguments) {
        ("contains", [Val::Text(part)]) => Val::Bool(text.contains(part.as_str())),
        ("startsWith", [Val::Text(part)]) => Val::Bool(text.starts_with(part.as_str())),
        ("endsWith", [Val::Text(part)]) => Val::Bool(text.ends_with(part.as_str())),
        ("matches", [Val::Text(pattern)]) => Val::Bool(compile_regex(pattern)?.is_match(text)),
        ("find", [Val::Text(pattern)]) => {
            let found = compile_regex(pattern)?;
            Val::text(found.find(text).map_or("", |found| found.as_str()))
        }
        ("size", []) => Val::Int(text.chars().count() as i64),
        ("lowerAscii", []) => Val::text(text.to_ascii_lowercase()),
        ("upperAscii", []) => Val::text(text.to_ascii_uppercase()),
        ("trim", []) => Val::text(text.trim()),
        ("reverse", []) => Val::text(text.chars().rev().collect::<String>()),
        ("quote", []) => Val::text(quote(text)),
        ("charAt", [Val::Int(at)]) => {
            let count = text.chars().count() as i64;
            if !(0..=count).contains(at) {
                return Err(format!("index out of range: {at}"));
            }
            Val::text(text.chars().skip(*at as usize).take(1).collect::<String>())
        }
        ("indexOf", [Val::Text(part)]) => char_index(text, text.find(part.as_str())),
        ("lastIndexOf", [Val::Text(part)]) => char_index(text, text.rfind(part.as_str())),
        ("replace", [Val::Text(from), Val::Text(to), rest @ ..]) => {
            let count = match rest {
                [] => usize::MAX,
                [Val::Int(count)] => usize::try_from(*count).unwrap_or(usize::MAX),
                _ => return Err(no_overload()),
            };
            check_copies(to, text.matches(from.as_str()).count().min(count))?;
            Val::text(text.replacen(from.as_str(), to, count))
        }
        ("split", [Val::Text(separator)]) if separator.is_empty() => {
            Val::list(text.chars().map(|c| Val::text(c.to_string())))
        }
        ("split", [Val::Text(separator)]) => {
            Val::list(text.split(separator.as_str()).map(Val::text))
        }
        ("split", [Val::Text(separator), Val::Int(count)]) => match usize::try_from(*count) {
            Ok(count) => Val::list(text.splitn(count, separator.as_str()).map(Val::text)),
            Err(_) => Val::list(text.split(separator.as_str()).map(Val::text)),
        },
        ("substring", [Val::Int(from)]) => substring(text, *from, text.chars().count() as i64)?,
        ("substring", [Val::Int(from), Val::Int(to)]) => substring(text, *from, *to)?,
        ("format", [Val::List(arguments)]) => format(text, arguments)?,
        _ => return Err(no_overload()),
    })
}

fn substring(text: &str, from: i64, to: i64) -> EvalResult {
    let count = text.chars().count() as i64;
    if from < 0 || to > count || from > to {
        return Err(format!("index out of range: {}", if to > count { to } else { from }));
    }
    let length = (to - from) as usize;
    let from = from as usize;
    Ok(Val::text(text.chars().skip(from).take(length).collect::<String>()))
}

/// Joins a list of strings with an optional separator.
pub(crate) fn join(items: &[Val], arguments: &[Val]) -> EvalResult {
    let separator = match arguments {
        [] => "",
        [Val::Text(separator)] => separator,
        _ => return Err(no_overload()),
    };
    let text = |item: &Val| match item {
        Val::Text(text) => Ok(text.to_string()),
        _ => Err(no_overload()),
    };
    let texts: Vec<String> = items.iter().map(text).collect::<Result<_, _>>()?;
    check_copies(separator, texts.len())?;
    Ok(Val::text(texts.join(separator)))
}

/// Implements `"%s has %d".format([a, b])`.
fn format(text: &str, arguments: &[Val]) -> EvalResult {
    let mut out = String::new();
    let mut arguments = arguments.iter();
    let mut characters = text.chars();
    while let Some(c) = characters.next() {
        if c != '%' {
            out.push(c);
            continue;
        }
        let verb: String = characters.by_ref().take_while_inclusive();
        if verb == "%" {
            out.push('%');
            continue;
        }
        let value = arguments.next().ok_or("index 0 out of range")?;
        match (verb.chars().last(), value) {
            (Some('s'), value) => out += &format_value(value),
            (Some('d'), Val::Int(_) | Val::Uint(_)) => out += &format_value(value),
            (Some('x'), Val::Int(number)) => out += &format!("{number:x}"),
            (Some('f'), value) => match value.number() {
                Some(number) => {
                    let digits = verb.trim_matches(|c: char| !c.is_ascii_digit());
                    let digits = digits.parse().unwrap_or(6).min(20);
                    out += &format!("{number:.digits$}");
                }
                None => return Err(no_overload()),
            },
            _ => return Err(format!("could not parse formatting clause: \"%{verb}\"")),
        }
    }
    Ok(Val::text(out))
}

/// Reads a formatting clause up to and including its verb.
trait TakeClause {
    fn take_while_inclusive(self) -> String;
}

impl<I: Iterator<Item = char>> TakeClause for I {
    fn take_while_inclusive(self) -> String {
        let mut taken = String::new();
        for c in self {
            taken.push(c);
            if !c.is_ascii_digit() && c != '.' {
                break;
            }
        }
        taken
    }
}

/// Formats a value as `%s` does.
fn format_value(value: &Val) -> String {
    match (functions::text(value), value) {
        (Ok(Val::Text(text)), _) => text.to_string(),
        (_, Val::List(items)) => {
            format!("[{}]", items.iter().map(format_value).collect::<Vec<_>>().join(", "))
        }
        (_, Val::Null) => "null".into(),
        (_, Val::Quantity(quantity)) => quantity.to_string(),
        (_, value) => {
            let format_entry = |key: &Val| {
                format!(
                    "{}: {}",
                    format_value(key),
                    value.at(key).as_ref().map(format_value).unwrap_or_default()
                )
            };
            let entries: Vec<String> =
                value.members().unwrap_or_default().iter().map(format_entry).collect();
            format!("{{{}}}", entries.join(", "))
        }
    }
}

//! The syntax of `--set` and its variants: `a.b[0]=1,c={x,y}`. Models helm/pkg/strvals.

use crate::values;
use orrery_api::{Str, Value, quote};
use orrery_sim::Printout;
use orrery_sim::budget::Budget;

/// Helm's limits on the depth of a key and on a list index.
const LEVELS_MAX: usize = 30;
const INDEX_MAX: usize = 65536;

type Read<'a> = &'a dyn Fn(&str) -> Result<Str, Printout>;

/// Consumes text up to the first unescaped one of `stops`, and returns the text and that character.
fn until(rest: &mut &str, stops: &str) -> (String, Option<char>) {
    let mut text = String::new();
    let mut chars = rest.chars();
    let stop = loop {
        match chars.next() {
            Some('\\') => text.extend(chars.next()),
            Some(c) if !stops.contains(c) => text.push(c),
            stop => break stop,
        }
    };
    *rest = chars.as_str();
    (text, stop)
}

/// Applies the assignments in `text`, which is the value of the flag `flag`.
pub(crate) fn parse_into(
    all: &mut Value,
    flag: &str,
    text: &str,
    read: Read<'_>,
) -> Result<(), Printout> {
    let mut rest = text;
    let mut budget = Budget::default();
    while !rest.is_empty() {
        let place = place(all, &mut rest, &mut budget)?;
        let typed = |text: String| match flag {
            "set" => Ok(typed(text)),
            "set-file" => read(&text).map(Value::from),
            _ => Ok(text.into()),
        };
        *place = match flag {
            "set-literal" => std::mem::take(&mut rest).into(),
            "set-json" => json(&mut rest)?,
            _ if rest.starts_with('{') => {
                rest = &rest[1..];
                let mut items = Vec::new();
                loop {
                    let (item, stop) = until(&mut rest, ",}");
                    items.push(typed(item)?);
                    if stop.ok_or("list must terminate with '}'")? == '}' {
                        rest = rest.strip_prefix(',').unwrap_or(rest);
                        break items.into();
                    }
                }
            }
            _ => typed(until(&mut rest, ",").0)?,
        };
    }
    Ok(())
}

/// Consumes a key and its `=`, and returns the place that it names.
fn place<'a>(
    mut place: &'a mut Value,
    rest: &mut &str,
    budget: &mut Budget,
) -> Result<&'a mut Value, Printout> {
    let mut before = '.';
    for _ in 0..=LEVELS_MAX {
        if before == '[' {
            let index = until(rest, "]").0;
            let at = index.parse().ok().filter(|at| *at <= INDEX_MAX);
            let at: usize = at.ok_or_else(|| format!("error parsing index: {}", quote(&index)))?;
            let items = place.make_list();
            budget.allocate(at * size_of::<u64>() * 4)?;
            items.resize(items.len().max(at + 1), Value::Null);
            place = &mut items[at];
        }
        let (key, stop) = until(rest, "=[,.");
        match (before, stop) {
            (_, None) => return Err(format!("key {} has no value", quote(&key)).into()),
            (_, Some(',')) => {
                return Err(format!("key {} has no value (cannot end with ,)", quote(&key)).into());
            }
            ('[', _) if !key.is_empty() => {
                return Err(
                    format!("unexpected data at end of array index: {}", quote(&key)).into()
                );
            }
            ('[', _) => {}
            _ => place = place.entry(&key),
        }
        before = stop.unwrap_or('=');
        if before == '=' {
            return Ok(place);
        }
    }
    Err(format!(
        "value name nested level is greater than maximum supported nested level of {LEVELS_MAX}"
    )
    .into())
}

/// Consumes one JSON value and the comma after it.
fn json(rest: &mut &str) -> Result<Value, Printout> {
    let mut depth = 0;
    let mut is_quoted = false;
    let mut is_escaped = false;
    let ends = |c: char| {
        match c {
            _ if std::mem::take(&mut is_escaped) => {}
            '\\' => is_escaped = true,
            '"' => is_quoted = !is_quoted,
            '{' | '[' if !is_quoted => depth += 1,
            '}' | ']' if !is_quoted => depth -= 1,
            _ => {}
        }
        c == ',' && depth == 0 && !is_quoted
    };
    let (text, after) = rest.split_once(ends).unwrap_or((rest, ""));
    *rest = after;
    if text.trim().is_empty() {
        Ok(Value::Null)
    } else {
        Ok(values::floats(&values::parse_json(text)?))
    }
}

fn typed(text: String) -> Value {
    match (text.to_ascii_lowercase().as_str(), text.parse::<i64>()) {
        ("true", _) => true.into(),
        ("false", _) => false.into(),
        ("null", _) => Value::Null,
        (_, Ok(number)) if text == "0" || !text.starts_with('0') => number.into(),
        _ => text.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn assignments_build_maps_and_lists() {
        for (flag, text, expected) in [
            ("set", "a.b=1,a.c=true,d=007,e=null", r#"{"a":{"b":1,"c":true},"d":"007","e":null}"#),
            ("set", r"a[1].b=x\,y,k\.io={1,z}", r#"{"a":[null,{"b":"x,y"}],"k.io":[1,"z"]}"#),
            ("set-string", "a=1", r#"{"a":"1"}"#),
            ("set-literal", "a=1,b=2", r#"{"a":"1,b=2"}"#),
            ("set-json", r#"a=[1,"x,"],b={}"#, r#"{"a":[1,"x,"],"b":{}}"#),
            ("set", "a", r#"key "a" has no value"#),
            ("set", "a={1", "list must terminate with '}'"),
        ] {
            let mut all = values::empty();
            let result = parse_into(&mut all, flag, text, &|_| Ok(Str::default()));
            assert_eq!(
                result.map_or_else(|error| error, |()| all.to_json().into()),
                expected.into()
            );
        }
    }
}

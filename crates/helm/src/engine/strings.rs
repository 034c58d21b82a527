//! Sprig's functions on strings, paths and regular expressions.

use super::functions::Found;
use super::{Failure, Returned, data, numbers};
use orrery_api::{base64, quote};
use orrery_cli_runtime::printers::go_template::{Runtime, TemplateValue, go_printed};
use orrery_sim::SharedSort;
use orrery_sim::budget::check_size;
use regex_lite::Regex;
use sha2::{Digest, Sha256};

/// Returns the last element of a path.
pub(super) fn base(path: &str) -> &str {
    path.trim_end_matches('/').rsplit('/').next().unwrap_or_default()
}

/// Returns a value as `%v` prints it. Models strval.
pub(super) fn printed(run: &mut Runtime, value: &TemplateValue) -> Result<String, Failure> {
    Ok(go_printed(&run.freeze(value)?))
}

pub(super) fn list<'a>(run: &mut Runtime, items: impl Iterator<Item = &'a str>) -> Returned {
    let mut all = Vec::new();
    for item in items {
        run.budget.allocate(8 + item.len())?;
        all.push(data(item));
    }
    Ok(run.new_list(all)?)
}

/// Calls a function whose last argument is the string that it works on.
pub(super) fn transform(_: &mut Runtime, name: &str, args: &[TemplateValue]) -> Found {
    let (Some(first), Some(last)) = (args.first(), args.last()) else { return Ok(None) };
    let (text, other, number) = (last.text(), first.text(), numbers::int(first));
    let count = numbers::size(number);
    let bytes = |from: usize, to: usize| {
        let to = to.min(text.len());
        String::from_utf8_lossy(&text.as_bytes()[from.min(to)..to]).into_owned()
    };
    Ok(Some(data(match name {
        "contains" => return Ok(Some(data(text.contains(other)))),
        "hasPrefix" => return Ok(Some(data(text.starts_with(other)))),
        "hasSuffix" => return Ok(Some(data(text.ends_with(other)))),
        "isAbs" => return Ok(Some(data(text.starts_with('/')))),
        "upper" => text.to_uppercase(),
        "lower" => text.to_lowercase(),
        "title" | "untitle" | "camelcase" | "snakecase" | "kebabcase" => recase(name, text),
        "trim" => text.trim().into(),
        "trimAll" => text.trim_matches(|c| other.contains(c)).into(),
        "trimPrefix" => text.strip_prefix(other).unwrap_or(text).into(),
        "trimSuffix" => text.strip_suffix(other).unwrap_or(text).into(),
        "nospace" => text.split_whitespace().collect(),
        "repeat" => check_size(text.len().saturating_mul(count)).map(|()| text.repeat(count))?,
        "substr" => bytes(count, usize::try_from(numbers::int(&args[1])).unwrap_or(usize::MAX)),
        "trunc" if number < 0 => {
            bytes(numbers::size(number.saturating_add(text.len() as i64)), text.len())
        }
        "trunc" => bytes(0, count),
        "abbrev" if count < 4 || text.len() <= count => text.into(),
        "abbrev" => bytes(0, count - 3) + "...",
        "indent" | "nindent" => {
            check_size(count.saturating_mul(1 + text.matches('\n').count()))?;
            let start = format!("\n{}", " ".repeat(count));
            format!("{}{}", &start[usize::from(name == "indent")..], text.replace('\n', &start))
        }
        "replace" => {
            check_size(text.matches(other).count().saturating_mul(args[1].text().len()))?;
            text.replace(other, args[1].text())
        }
        "plural" => args[usize::from(numbers::int(last) != 1)].text().into(),
        "b64enc" => base64::encode(text.as_bytes()),
        "b64dec" => match base64::decode(text) {
            Ok(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
            Err(error) => format!("illegal base64 data at input byte {}", error.0),
        },
        "sha256sum" => Sha256::digest(text).iter().map(|byte| format!("{byte:02x}")).collect(),
        "adler32sum" => miniz_oxide::mz_adler32_oxide(1, text.as_bytes()).to_string(),
        "base" if text.is_empty() => ".".into(),
        "base" => base(text).into(),
        "dir" => text.rfind('/').map_or(".", |at| &text[..at.max(1)]).into(),
        "ext" => base(text).rfind('.').map_or("", |at| &base(text)[at..]).into(),
        "regexQuoteMeta" => {
            let escape = |c| "\\.+*?()|[]{}^$".contains(c).then_some('\\').into_iter().chain([c]);
            text.chars().flat_map(escape).collect()
        }
        _ => return Ok(None),
    })))
}

/// Changes the case of the words in `text`.
fn recase(name: &str, text: &str) -> String {
    let (mut out, mut before, mut chars) = (String::new(), ' ', text.chars().peekable());
    let is_connector = |c: char| matches!(c, '_' | '-' | ' ');
    let connector = if name == "snakecase" { '_' } else { '-' };
    while let Some(c) = chars.next() {
        match name {
            "title" if !before.is_alphanumeric() && before != '_' => out.extend(c.to_uppercase()),
            "untitle" if before.is_whitespace() => out.extend(c.to_lowercase()),
            "camelcase" if is_connector(c) => {}
            "camelcase" if is_connector(before) => out.extend(c.to_uppercase()),
            "title" | "untitle" | "camelcase" => out.push(c),
            _ if is_connector(c) => out.push(connector),
            _ => {
                let starts_word =
                    !before.is_uppercase() || chars.peek().is_some_and(|it| it.is_lowercase());
                if c.is_uppercase() && before.is_alphanumeric() && starts_word {
                    out.push(connector);
                }
                out.extend(c.to_lowercase());
            }
        }
        before = c;
    }
    out
}

/// Calls a function that turns values into strings, or a string into several.
pub(super) fn convert(run: &mut Runtime, name: &str, args: &[TemplateValue]) -> Found {
    Ok(Some(match name {
        "toString" => data(printed(run, &args[0])?),
        "quote" | "squote" | "cat" => {
            let all = strings(run, args)?.into_iter().map(|text| match name {
                "quote" => quote(&text),
                "squote" => format!("'{text}'"),
                _ => text,
            });
            data(all.collect::<Vec<_>>().join(" "))
        }
        "join" | "toStrings" | "sortAlpha" => {
            let items = match &args[args.len() - 1] {
                list @ TemplateValue::List(_) => run.items(list).to_vec(),
                other => vec![other.clone()],
            };
            let mut all = strings(run, &items)?;
            if name == "join" {
                check_size(all.len().saturating_mul(args[0].text().len()))?;
                return Ok(Some(data(all.join(args[0].text()))));
            }
            if name == "sortAlpha" {
                all.shared_sort_by(String::cmp);
            }
            list(run, all.iter().map(String::as_str))?
        }
        "splitList" | "split" | "splitn" => {
            let (separator, text) = (args[0].text(), args[args.len() - 1].text());
            let most = usize::try_from(numbers::int(&args[1])).ok().filter(|_| name == "splitn");
            let parts = text.splitn(most.unwrap_or(usize::MAX), separator);
            let parts = list(run, parts.filter(|it| !separator.is_empty() || !it.is_empty()))?;
            if name == "splitList" {
                return Ok(Some(parts));
            }
            let dict = run.new_dict()?;
            for (at, part) in run.items(&parts).to_vec().into_iter().enumerate() {
                run.set(&dict, &format!("_{at}"), Some(part))?;
            }
            dict
        }
        _ => return Ok(None),
    }))
}

/// Prints each value that is not nil. Models strslice.
fn strings(run: &mut Runtime, values: &[TemplateValue]) -> Result<Vec<String>, Failure> {
    let mut all = Vec::new();
    for value in values.iter().filter(|value| !value.is_nil()) {
        let text = printed(run, value)?;
        run.budget.allocate(8 + text.len())?;
        all.push(text);
    }
    Ok(all)
}

/// Compiles a regular expression, and charges for one search of `text`.
pub(super) fn compile(run: &mut Runtime, pattern: &str, text: &str) -> Result<Regex, Failure> {
    run.budget.step((100 + pattern.len() as u64) * (8 + text.len() as u64) / 32)?;
    let compiled = regex_lite::RegexBuilder::new(pattern).size_limit(1 << 16).build();
    Ok(compiled.map_err(|error| format!("error parsing regexp: {error}: `{pattern}`"))?)
}

/// Calls a function whose arguments are a regular expression and a string.
pub(super) fn regex(run: &mut Runtime, name: &str, args: &[TemplateValue]) -> Found {
    let Some(verb) = name.strip_prefix("regex") else { return Ok(None) };
    let (pattern, text) = (args[0].text(), args[1].text());
    let regex = match compile(run, pattern, text) {
        Err(error) if verb == "Match" && error.0.starts_with("error") => {
            return Ok(Some(data(false)));
        }
        compiled => compiled?,
    };
    let most = || usize::try_from(numbers::int(&args[2])).unwrap_or(usize::MAX);
    Ok(Some(match verb {
        "Match" => data(regex.is_match(text)),
        "Find" => data(regex.find(text).map_or("", |found| found.as_str())),
        "FindAll" => list(run, regex.find_iter(text).take(most()).map(|found| found.as_str()))?,
        "Split" => list(run, regex.splitn(text, most()))?,
        _ => {
            let (with, mut out, mut end) = (args[2].text(), String::new(), 0);
            for found in regex.captures_iter(text) {
                let range = found.get(0).map(|it| it.range()).unwrap_or_default();
                run.budget.allocate(with.len().saturating_mul(1 + range.len() / 2))?;
                out += &text[std::mem::replace(&mut end, range.end)..range.start];
                if verb == "ReplaceAll" { found.expand(with, &mut out) } else { out += with }
            }
            data(out + &text[end..])
        }
    }))
}

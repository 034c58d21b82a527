//! Sprig's functions on strings, paths and regular expressions.

use super::functions::Found;
use super::{Failure, Returned, data, numbers};
use crate::regexp;
use orrery_api::bytes::{from_text, to_text};
use orrery_api::{base64, quote};
use orrery_cli_runtime::printers::go_template::{Runtime, TemplateValue, go_printed};
use orrery_sim::SharedSort;
use orrery_sim::budget::check_size;
use std::ops::Range;

use orrery_sim::budget::Lookahead;
use regex_lite::Regex;
use sha1::Sha1;
use sha2::{Digest, Sha256, Sha512};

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
    let text = last.text();
    let other = first.text();
    let number = numbers::int(first);
    let count = numbers::size(number);
    let raw = from_text(text);
    let bytes = |from: usize, to: usize| {
        let to = to.min(raw.len());
        to_text(&raw[from.min(to)..to])
    };
    Ok(Some(data(match name {
        "contains" => return Ok(Some(data(text.contains(other)))),
        "hasPrefix" => return Ok(Some(data(text.starts_with(other)))),
        "hasSuffix" => return Ok(Some(data(text.ends_with(other)))),
        "isAbs" => return Ok(Some(data(text.starts_with('/')))),
        "upper" => text.chars().map(upper).collect(),
        "lower" => text.chars().map(lower).collect(),
        "title" | "untitle" | "swapcase" => recase(name, text),
        "camelcase" => pascal_case(text),
        "snakecase" => connect_words(text, '_'),
        "kebabcase" => connect_words(text, '-'),
        "trim" => text.trim().into(),
        "trimAll" | "trimall" => text.trim_matches(|c| other.contains(c)).into(),
        "trimPrefix" => text.strip_prefix(other).unwrap_or(text).into(),
        "trimSuffix" => text.strip_suffix(other).unwrap_or(text).into(),
        "nospace" => text.split_whitespace().collect(),
        "repeat" if number < 0 => return Err("strings: negative Repeat count".to_owned().into()),
        "repeat" => check_size(text.len().saturating_mul(count)).map(|()| text.repeat(count))?,
        "substr" => match usize::try_from(numbers::int(&args[1])).unwrap_or(usize::MAX) {
            to if count <= to.min(raw.len()) => bytes(count, to),
            to => {
                let range = format!("[{count}:{}]", to.min(raw.len()));
                return Err(format!("runtime error: slice bounds out of range {range}").into());
            }
        },
        "trunc" if number < 0 => {
            bytes(numbers::size(number.saturating_add(raw.len() as i64)), raw.len())
        }
        "trunc" => bytes(0, count),
        "abbrev" if count < 4 || raw.len() <= count => text.into(),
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
        "initials" => text.split_whitespace().filter_map(|word| word.chars().next()).collect(),
        "wrap" => wrap(&raw, count, "\n", false)?,
        "wrapWith" => wrap(&raw, count, args[1].text(), true)?,
        "base" if text.is_empty() => ".".into(),
        "base" if base(text).is_empty() => "/".into(),
        "base" => base(text).into(),
        "dir" => clean(text.trim_end_matches(|c| c != '/')),
        "clean" => clean(text),
        "ext" => base(text).rfind('.').map_or("", |at| &base(text)[at..]).into(),
        "regexQuoteMeta" => {
            let escape = |c| "\\.+*?()|[]{}^$".contains(c).then_some('\\').into_iter().chain([c]);
            text.chars().flat_map(escape).collect()
        }
        _ => return Ok(encode(name, text).map(data)),
    })))
}

/// Calls a function that encodes, decodes or hashes the bytes of a string.
fn encode(name: &str, text: &str) -> Option<String> {
    let raw = from_text(text);
    let hex = |digest: &[u8]| data_encoding::HEXLOWER.encode(digest);
    Some(match name {
        "b64enc" => base64::encode_text(text),
        "b64dec" => match base64::decode(text) {
            Ok(bytes) => to_text(&bytes),
            Err(error) => format!("illegal base64 data at input byte {}", error.0),
        },
        "b32enc" => data_encoding::BASE32.encode(&raw),
        "b32dec" => match data_encoding::BASE32.decode(&raw) {
            Ok(bytes) => to_text(&bytes),
            Err(error) => format!("illegal base32 data at input byte {}", error.position),
        },
        "sha1sum" => hex(&Sha1::digest(&raw)),
        "sha256sum" => hex(&Sha256::digest(&raw)),
        "sha512sum" => hex(&Sha512::digest(&raw)),
        "adler32sum" => miniz_oxide::mz_adler32_oxide(1, &raw).to_string(),
        _ => return None,
    })
}

/// Models unicode.ToUpper, which never makes several characters of one.
fn upper(c: char) -> char {
    Some(c.to_uppercase()).filter(|it| it.len() == 1).and_then(|mut it| it.next()).unwrap_or(c)
}

/// Models unicode.ToLower.
fn lower(c: char) -> char {
    c.to_lowercase().next().unwrap_or(c)
}

/// Returns a path without redundant elements. Models path.Clean.
fn clean(path: &str) -> String {
    let is_absolute = path.starts_with('/');
    let mut parts = Vec::new();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." if is_absolute || parts.last().is_some_and(|it| *it != "..") => _ = parts.pop(),
            part => parts.push(part),
        }
    }
    match parts.join("/") {
        joined if is_absolute => format!("/{joined}"),
        joined if joined.is_empty() => ".".to_owned(),
        joined => joined,
    }
}

/// Breaks a text at spaces into lines of `width` bytes. Models goutils.WrapCustom.
fn wrap(mut rest: &[u8], width: usize, end: &str, splits_words: bool) -> Result<String, Failure> {
    let width = width.max(1);
    let end = if end.is_empty() { "\n" } else { end };
    let mut out = Vec::new();
    let is_space = |byte: &u8| *byte == b' ';
    while rest.len() > width {
        if rest[0] == b' ' {
            rest = &rest[1..];
            continue;
        }
        let next_space = || rest.iter().position(is_space);
        let (length, skipped) = match rest[..=width].iter().rposition(is_space) {
            None if splits_words => (width, 0),
            last => match last.or_else(next_space) {
                Some(at) => (at, 1),
                None => break,
            },
        };
        out.extend([&rest[..length], &from_text(end)].concat());
        check_size(out.len())?;
        rest = &rest[length + skipped..];
    }
    out.extend(rest);
    Ok(to_text(&out))
}

/// Changes the case of the words in `text`.
fn recase(name: &str, text: &str) -> String {
    let pairs = [' '].into_iter().chain(text.chars()).zip(text.chars());
    let changed = pairs.map(|(before, c)| match name {
        "title" if !before.is_alphanumeric() && before != '_' => upper(c),
        "untitle" if before.is_whitespace() => lower(c),
        "swapcase" if c.is_uppercase() => lower(c),
        "swapcase" => upper(c),
        _ => c,
    });
    changed.collect()
}

fn is_connector(c: char) -> bool {
    c == '_' || c == '-' || c.is_whitespace()
}

/// Models xstrings.ToPascalCase.
fn pascal_case(text: &str) -> String {
    let mut out = String::new();
    let mut is_first = true;
    for part in text.split_inclusive(is_connector) {
        if !part.starts_with(is_connector) && !std::mem::take(&mut is_first) {
            out.pop();
        }
        let capitals = part.chars().take_while(|c| c.is_uppercase()).count();
        out.extend(part.chars().enumerate().map(|(at, c)| match at {
            0 => upper(c),
            _ if at < capitals => lower(c),
            _ => c,
        }));
    }
    out
}

/// Models xstrings.ToSnakeCase and ToKebabCase.
fn connect_words(text: &str, connector: char) -> String {
    let mut out = String::new();
    let mut before = ' ';
    let mut initial = ' ';
    for (at, c) in text.char_indices() {
        let after = &text[at + c.len_utf8()..];
        let starts_word = if c.is_numeric() && before.is_alphabetic() && !initial.is_numeric() {
            after.trim_start_matches(char::is_numeric).starts_with(char::is_lowercase)
        } else {
            let is_in_acronym = before.is_uppercase() && !after.starts_with(char::is_lowercase);
            c.is_uppercase() && before.is_alphanumeric() && !is_in_acronym
        };
        if starts_word || !before.is_alphanumeric() {
            initial = c;
        }
        out.extend(starts_word.then_some(connector));
        out.push(if is_connector(c) { connector } else { lower(c) });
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
                TemplateValue::Object("VersionSet", all) => {
                    all.items().iter().cloned().map(data).collect()
                }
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
            let separator = args[0].text();
            let text = args[args.len() - 1].text();
            let most = usize::try_from(numbers::int(&args[1])).ok().filter(|_| name == "splitn");
            let parts = text.splitn(most.unwrap_or(usize::MAX), separator);
            let parts = list(run, parts.filter(|it| !separator.is_empty() || !it.is_empty()))?;
            if name == "splitList" {
                return Ok(Some(parts));
            }
            let dict = run.new_dict()?;
            run.declare_strings(&dict);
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

/// Returns up to `most` matches, and charges for each further search.
fn find_all(
    run: &mut Runtime,
    regex: &Regex,
    text: &str,
    most: usize,
) -> Result<Vec<Range<usize>>, Failure> {
    let mut all = Vec::<Range<usize>>::new();
    let lookahead = Lookahead::new(regex.as_str(), false);
    for found in regex.find_iter(text).take(most) {
        let from = all.last().map_or(0, |last| last.end);
        run.budget.step(1 + lookahead.steps(text, from, &found.range()))?;
        all.push(found.range());
    }
    Ok(all)
}

/// Calls a function whose arguments are a regular expression and a string.
pub(super) fn regex(run: &mut Runtime, name: &str, args: &[TemplateValue]) -> Found {
    let Some(verb) = name.strip_prefix("regex") else { return Ok(None) };
    let pattern = args[0].text();
    let text = args[1].text();
    let regex = match regexp::compile(pattern, text, &mut run.budget) {
        Err(regexp::Error::Invalid(_)) if verb == "Match" => {
            return Ok(Some(data(false)));
        }
        compiled => compiled?,
    };
    let most = || usize::try_from(numbers::int(&args[2])).unwrap_or(usize::MAX);
    Ok(Some(match verb {
        "Match" => data(regex.is_match(text)),
        "Find" => data(regex.find(text).map_or("", |found| found.as_str())),
        "FindAll" => {
            let found = find_all(run, &regex, text, most())?;
            list(run, found.into_iter().map(|range| &text[range]))?
        }
        "Split" => {
            let mut found = find_all(run, &regex, text, most())?;
            // An empty match at either end splits nothing off.
            found.retain(|range| range.end > 0 && range.start < text.len());
            found.truncate(most().saturating_sub(1));
            let starts = [0].into_iter().chain(found.iter().map(|range| range.end));
            let ends = found.iter().map(|range| range.start).chain([text.len()]);
            list(run, starts.zip(ends).take(most()).map(|(start, end)| &text[start..end]))?
        }
        _ => {
            let with = args[2].text();
            let mut out = String::new();
            let mut end = 0;
            let lookahead = Lookahead::new(regex.as_str(), false);
            for found in regex.captures_iter(text) {
                let range = found.get(0).map(|it| it.range()).unwrap_or_default();
                run.budget.step(lookahead.steps(text, end, &range))?;
                run.budget.allocate(with.len().saturating_mul(1 + range.len() / 2))?;
                out += &text[std::mem::replace(&mut end, range.end)..range.start];
                if verb == "ReplaceAll" { found.expand(with, &mut out) } else { out += with }
            }
            data(out + &text[end..])
        }
    }))
}

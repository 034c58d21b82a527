//! Builtins that read or produce text: conversions, formats, dates and regular expressions.

use super::super::json;
use super::super::value::Json;
use super::paths::items_of;
use super::{Evaluator, Outcome};
use orrery_api::{Timestamp, base64, parse_rfc3339};
use orrery_sim::budget::check_size;
use orrery_sim::{declined, wrap};
use regex_lite::{Match, RegexBuilder};

/// Maximum size of a compiled regular expression, in bytes, and its number of groups.
const REGEX_BYTES_MAX: usize = 64 << 10;
const GROUPS_MAX: usize = 32;

impl Evaluator<'_> {
    /// Evaluates a builtin; `None` if it does not accept the types of its input and arguments.
    pub(super) fn string_builtin(
        &mut self,
        name: &str,
        input: &Json,
        args: &[Json],
    ) -> Outcome<Option<Json>> {
        Ok(Some(match (name, input, args) {
            ("length", Json::Text(text), _) => text.chars().count().into(),
            ("utf8bytelength", Json::Text(text), _) => text.len().into(),
            ("tonumber", Json::Number(_), _) => input.clone(),
            ("tonumber" | "fromjson", Json::Text(text), _) => {
                let value = json::parse(text)
                    .map_err(|error| wrap!(error, "{error} (while parsing '{text}')"))?;
                return Ok(Some(value).filter(|it| name == "fromjson" || it.as_number().is_some()));
            }
            ("ascii_downcase", Json::Text(text), _) => text.to_ascii_lowercase().into(),
            ("ascii_upcase", Json::Text(text), _) => text.to_ascii_uppercase().into(),
            ("startswith", Json::Text(text), [Json::Text(part)]) => {
                text.starts_with(&**part).into()
            }
            ("endswith", Json::Text(text), [Json::Text(part)]) => text.ends_with(&**part).into(),
            ("explode", Json::Text(text), _) => {
                self.step(text.len())?;
                Json::array(text.chars().map(|c| (c as usize).into()).collect())
            }
            ("implode", Json::Array(node), _) => {
                let letter =
                    |it: &Json| Some(char::from_u32(it.as_number()? as u32).unwrap_or('\u{fffd}'));
                return Ok(node
                    .items
                    .iter()
                    .map(letter)
                    .collect::<Option<String>>()
                    .map(Json::from));
            }
            ("join", _, [Json::Text(separator)]) => join(name, items_of(input)?, separator)?,
            ("@csv", Json::Array(node), _) => join(name, &node.items, ",")?,
            ("@tsv", Json::Array(node), _) => join(name, &node.items, "\t")?,
            ("@sh", Json::Array(node), _) => join(name, &node.items, " ")?,
            ("@sh", ..) => join(name, std::slice::from_ref(input), "")?,
            ("@text", ..) => input.to_text().into(),
            ("@json", ..) => input.to_json().into(),
            ("@base64", ..) => {
                base64::encode(orrery_api::bytes::lossy(&input.to_text()).as_bytes()).into()
            }
            ("@base64d", ..) => {
                let text = input.to_text();
                let text = text.trim_end_matches('=');
                let padded = format!("{text}{}", &"==="[..text.len().wrapping_neg() % 4]);
                let invalid = |_| format!("{} is not valid base64 data", input.describe());
                String::from_utf8_lossy(&base64::decode(&padded).map_err(invalid)?).as_ref().into()
            }
            ("@uri", ..) => crate::net::percent_encoded(&input.to_text()).into(),
            ("todate", Json::Number(seconds), _) if seconds.abs() < 1e15 => {
                Timestamp(seconds.floor() as i64).to_string().into()
            }
            ("fromdate", Json::Text(text), _) => {
                let micros = parse_rfc3339(text).filter(|_| text.len() == 20);
                let invalid =
                    || format!("date \"{text}\" does not match format \"%Y-%m-%dT%H:%M:%SZ\"");
                Json::Number((micros.ok_or_else(invalid)? / 1_000_000) as f64)
            }
            ("_match", Json::Text(text), [Json::Text(pattern), flags]) => {
                self.matches(text, pattern, flags.as_str().unwrap_or_default())?
            }
            _ => return Ok(None),
        }))
    }

    /// Returns the objects that `match` outputs.
    fn matches(&mut self, text: &str, pattern: &str, flags: &str) -> Outcome<Json> {
        if flags.contains(|c| !"gixnsp".contains(c)) {
            return Err(format!("{flags} is not a valid modifier string").into());
        }
        self.step(20 + pattern.len())?;
        let regex = RegexBuilder::new(pattern)
            .case_insensitive(flags.contains('i'))
            .ignore_whitespace(flags.contains('x'))
            .dot_matches_new_line(flags.contains('p'))
            .size_limit(REGEX_BYTES_MAX)
            .build();
        let regex =
            regex.ok().filter(|regex| regex.captures_len() <= GROUPS_MAX).ok_or_else(|| {
                declined!("{pattern} is not a valid regex, or is one that is not simulated")
            })?;
        let describe = |found: Option<Match>, keys, last| {
            let offset = found.map_or(-1.0, |it| text[..it.start()].chars().count() as f64);
            let length = found.map_or(0, |it| it.as_str().chars().count());
            let string = found.map_or(Json::Null, |it| it.as_str().into());
            Json::record(keys, vec![Json::Number(offset), length.into(), string, last])
        };
        let mut all = Vec::new();
        let mut searches = regex.captures_iter(text);
        while all.is_empty() || flags.contains('g') {
            self.step(
                8 * regex.captures_len() + text.len().saturating_mul(64 + pattern.len()) / 512,
            )?;
            let Some(groups) = searches.next() else { break };
            let named = groups.iter().zip(regex.capture_names()).skip(1).map(|(group, name)| {
                describe(group, "offset length string name", name.map_or(Json::Null, Json::from))
            });
            if !flags.contains('n') || !groups[0].is_empty() {
                let captures = Json::array(named.collect());
                all.push(describe(groups.get(0), "offset length string captures", captures));
            }
        }
        Ok(Json::array(all))
    }
}

/// Joins scalars, quoted as the format `name` requires.
fn join(name: &str, items: &[Json], separator: &str) -> Outcome<Json> {
    check_size(items.len().saturating_mul(separator.len()))?;
    let mut parts = Vec::new();
    for item in items {
        parts.push(match (name, item) {
            (_, Json::Array(_) | Json::Object(_)) => {
                let problem = match name {
                    "join" => "cannot be joined",
                    "@sh" => "can not be escaped for shell",
                    _ => "is not valid in a csv row",
                };
                return Err(format!("{} {problem}", item.describe()).into());
            }
            ("@sh", Json::Text(text)) => format!("'{}'", text.replace('\'', "'\\''")),
            ("@csv", Json::Text(text)) => format!("\"{}\"", text.replace('"', "\"\"")),
            ("@tsv", Json::Text(text)) => text
                .replace('\\', "\\\\")
                .replace('\t', "\\t")
                .replace('\n', "\\n")
                .replace('\r', "\\r"),
            (_, Json::Null) if name != "@sh" => String::new(),
            _ => item.to_text(),
        });
    }
    Ok(parts.join(separator).into())
}

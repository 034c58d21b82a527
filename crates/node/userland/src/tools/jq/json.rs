//! JSON text as jq reads and prints it: a stream of values, with jq's messages.

use std::fmt::Write;

use super::value::{ITEM_BYTES, Json};
use orrery_api::Str;
use orrery_sim::Printout;
use orrery_sim::budget::{BYTES_MAX, check_depth, check_size};

const UNFINISHED: &str = "Unfinished JSON term";

/// How values are printed.
#[derive(Clone, Default)]
pub(super) struct Layout {
    /// One level of indentation; empty for a single line.
    pub indent: String,
    pub sorts_keys: bool,
    pub is_ascii: bool,
}

impl Json {
    pub(super) fn to_json(&self) -> String {
        Layout::default().format(self)
    }

    /// Returns a string unquoted, and any other value as JSON.
    pub(super) fn to_text(&self) -> String {
        self.as_str().map_or_else(|| self.to_json(), str::to_owned)
    }
}

impl Layout {
    pub(super) fn format(&self, value: &Json) -> String {
        let mut out = String::new();
        self.write(value, 0, &mut out);
        out
    }

    fn write(&self, value: &Json, depth: usize, out: &mut String) {
        let (brackets, entries) = match value {
            // The caller reports the exceeded limit.
            _ if out.len() > BYTES_MAX => return,
            Json::Bool(value) => return *out += if *value { "true" } else { "false" },
            Json::Number(number) if !number.is_nan() => return *out += &format_number(*number),
            Json::Null | Json::Number(_) => return *out += "null",
            Json::Text(text) => return self.write_string(text, out),
            Json::Array(_) => (['[', ']'], Vec::new()),
            Json::Object(_) if self.sorts_keys => (['{', '}'], value.sorted_entries()),
            Json::Object(_) => (['{', '}'], value.entries()),
        };
        let is_pretty = !self.indent.is_empty() && !value.items().is_empty();
        let new_line = |depth, out: &mut String| {
            if is_pretty && out.len() <= BYTES_MAX {
                out.push('\n');
                *out += &self.indent.repeat(depth);
            }
        };
        out.push(brackets[0]);
        for (at, mut item) in value.items().iter().enumerate() {
            out.extend((at > 0).then_some(','));
            new_line(depth + 1, out);
            if let Some((key, value)) = entries.get(at) {
                self.write_string(key, out);
                *out += if is_pretty { ": " } else { ":" };
                item = value;
            }
            self.write(item, depth + 1, out);
        }
        new_line(depth, out);
        out.push(brackets[1]);
    }

    fn write_string(&self, text: &str, out: &mut String) {
        out.push('"');
        for c in text.chars() {
            match ESCAPES.iter().find(|(_, escaped)| *escaped == c && c != '/') {
                Some((letter, _)) => out.extend(['\\', *letter]),
                None if c.is_ascii_control() || self.is_ascii && !c.is_ascii() => {
                    c.encode_utf16(&mut [0; 2])
                        .iter()
                        .for_each(|it| _ = write!(out, "\\u{it:04x}"));
                }
                None => out.push(c),
            }
        }
        out.push('"');
    }
}

const ESCAPES: [(char, char); 8] = [
    ('"', '"'),
    ('\\', '\\'),
    ('/', '/'),
    ('n', '\n'),
    ('t', '\t'),
    ('r', '\r'),
    ('b', '\u{8}'),
    ('f', '\u{c}'),
];

fn format_number(number: f64) -> String {
    let number = number.clamp(f64::MIN, f64::MAX);
    if number == 0.0 || (1e-4..1e17).contains(&number.abs()) {
        return number.to_string();
    }
    let text = format!("{number:e}");
    let (digits, exponent) = text.split_once('e').unwrap_or_default();
    format!("{digits}e{:+03}", exponent.parse().unwrap_or(0))
}

/// Decodes the escape that follows a backslash, and returns the text after it.
pub(super) fn unescape(text: &str) -> Option<(char, &str)> {
    let Some(digits) = text.strip_prefix('u') else {
        return ESCAPES.iter().find_map(|(letter, c)| Some((*c, text.strip_prefix(*letter)?)));
    };
    let unit = |text: &str| u16::from_str_radix(text.get(..4)?, 16).ok();
    let first = unit(digits)?;
    let rest = &digits[4..];
    let second = rest.strip_prefix("\\u").and_then(unit);
    let c = char::decode_utf16([first].into_iter().chain(second)).next()?.unwrap_or('\u{fffd}');
    Some((c, &rest[6 * (c.len_utf16() - 1)..]))
}

/// A reader of the values in a text.
pub(super) struct Reader<'a> {
    text: &'a str,
    pub rest: &'a str,
    /// The number of values read, at any depth.
    count: usize,
}

/// Parses a text that holds exactly one value.
pub(super) fn parse(text: &str) -> Result<Json, Printout> {
    let mut reader = Reader::new(text);
    let value = reader.read().unwrap_or_else(|| Err("Expected JSON value".into()))?;
    reader.read().map_or(Ok(value), |_| Err("Unexpected extra JSON values".into()))
}

impl<'a> Reader<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        Self { text, rest: text.trim_start_matches('\u{feff}'), count: 0 }
    }

    /// Reads the next value; `None` at the end.
    pub(super) fn read(&mut self) -> Option<Result<Json, Printout>> {
        self.rest = Some(self.rest.trim_ascii_start()).filter(|rest| !rest.is_empty())?;
        Some(self.value(0))
    }

    /// Consumes the character that reveals an error, and returns the message with its position.
    fn error(&mut self, message: &str) -> Printout {
        let at_end = if self.next().is_none() { " at EOF" } else { "" };
        let read = &self.text[..self.text.len() - self.rest.len()];
        let line = read.split('\n').count();
        let column = read.rsplit('\n').next().unwrap_or("").len();
        format!("{message}{at_end} at line {line}, column {column}").into()
    }

    fn unexpected(&mut self, message: &str) -> Printout {
        self.error(if self.rest.is_empty() { UNFINISHED } else { message })
    }

    fn next(&mut self) -> Option<char> {
        let mut chars = self.rest.chars();
        let c = chars.next();
        self.rest = chars.as_str();
        c
    }

    fn eat(&mut self, c: char) -> bool {
        self.rest = self.rest.trim_ascii_start();
        self.rest.starts_with(c) && self.next().is_some()
    }

    fn value(&mut self, depth: usize) -> Result<Json, Printout> {
        self.count += 1;
        check_depth(depth).and(check_size(self.count * ITEM_BYTES))?;
        if self.eat('"') {
            return self.string().map(Json::Text);
        }
        let close = match () {
            () if self.eat('[') => ']',
            () if self.eat('{') => '}',
            () => return self.literal(),
        };
        let mut keys = Vec::new();
        let mut items = Vec::new();
        while !self.eat(close) {
            if !items.is_empty() && !self.eat(',') {
                return Err(self.unexpected("Expected separator between values"));
            }
            if close == '}' {
                let Json::Text(key) = self.value(depth + 1)? else {
                    return Err(self.unexpected("Object keys must be strings"));
                };
                if !self.eat(':') {
                    return Err(self.unexpected("Objects must consist of key:value pairs"));
                }
                keys.push(key);
            }
            items.push(self.value(depth + 1)?);
        }
        Ok(match close {
            ']' => Json::array(items),
            _ => Json::object(keys.into_iter().zip(items).collect()),
        })
    }

    fn literal(&mut self) -> Result<Json, Printout> {
        let end = self.rest.find(|c: char| c.is_ascii_whitespace() || "[]{},:\"".contains(c));
        let (word, rest) = self.rest.split_at(end.unwrap_or(self.rest.len()));
        self.rest = rest;
        match word {
            "null" => Ok(Json::Null),
            "true" | "false" => Ok((word == "true").into()),
            "" => Err(self.unexpected("Expected another element")),
            _ if word.starts_with(['t', 'f']) || word.starts_with("nu") => {
                Err(self.error("Invalid literal"))
            }
            _ => word.parse().map(Json::Number).map_err(|_| self.error("Invalid numeric literal")),
        }
    }

    fn string(&mut self) -> Result<Str, Printout> {
        let mut text = String::new();
        loop {
            match self.next() {
                None => return Err(self.error("Unfinished string")),
                Some('"') => return Ok(text.into()),
                Some('\\') => {
                    let (c, rest) =
                        unescape(self.rest).ok_or_else(|| self.error("Invalid escape"))?;
                    text.push(c);
                    self.rest = rest;
                }
                Some(c) => text.push(c),
            }
        }
    }
}

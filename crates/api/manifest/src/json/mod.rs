//! A JSON parser with the behavior and error messages of Go's `encoding/json`.
//!
//! Integral numbers that fit in an `i64` become `Int`, all others `Float`. The nesting limit bounds
//! recursion. Models Go's encoding/json scanner.go and decode.go.

use std::fmt;

use super::cursor::{Cursor, Mark};
use super::number;
use super::position::{Duplicate, MapBuilder, Pos, SpanTree};
use orrery_api::{Str, Value, quote};
use orrery_sim::budget::DEPTH_MAX;

/// A JSON syntax error.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JsonError {
    /// Go's message, such as `invalid character 'x' looking for beginning of value`.
    pub message: String,
    /// The number of bytes read, including the offending one.
    pub offset: usize,
    /// Whether the input ended prematurely.
    pub is_end: bool,
    /// The position of the error.
    pub at: Pos,
}

impl fmt::Display for JsonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for JsonError {}

type Result<T> = std::result::Result<T, JsonError>;

/// Parses a text that holds exactly one JSON value.
///
/// # Errors
///
/// Returns Go's error for invalid input.
pub fn parse_json(text: &str) -> Result<Value> {
    parse_json_with_duplicates(text).map(|(value, _)| value)
}

/// Does what [`parse_json`] does, and also returns the repeated keys.
///
/// # Errors
///
/// Returns Go's error for invalid input.
pub fn parse_json_with_duplicates(text: &str) -> Result<(Value, Vec<Duplicate>)> {
    let text = orrery_api::bytes::lossy(text);
    let mut reader = Reader::new(&text);
    let (value, _) = reader.value("looking for beginning of value", 0)?;
    reader.skip_space();
    if !reader.at_end() {
        return reader.unexpected("after top-level value");
    }
    Ok((value, reader.duplicates))
}

/// A parser for a stream of JSON values.
pub(super) struct Reader<'a> {
    cursor: Cursor<'a>,
    /// The repeated keys of all values parsed so far.
    pub(super) duplicates: Vec<Duplicate>,
}

impl<'a> Reader<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        Self { cursor: Cursor::new(text), duplicates: Vec::new() }
    }

    /// Returns the current position.
    pub(super) fn mark(&self) -> Mark {
        self.cursor.mark()
    }

    /// Returns whether all input is consumed.
    pub(super) fn at_end(&self) -> bool {
        self.cursor.at_end()
    }

    /// Skips whitespace.
    pub(super) fn skip_space(&mut self) {
        loop {
            match self.cursor.byte(0) {
                b' ' | b'\t' => self.cursor.bump(),
                b'\n' | b'\r' => _ = self.cursor.bump_break(),
                _ => return,
            }
        }
    }

    /// Parses the next value. `expected` is the context phrase for Go's error message.
    pub(super) fn value(&mut self, expected: &str, depth: usize) -> Result<(Value, SpanTree)> {
        self.skip_space();
        let from = self.cursor.mark();
        let value = match self.cursor.byte(0) {
            b'{' => return self.map(depth),
            b'[' => return self.list(depth),
            b'"' => Value::Str(self.string()?),
            b'-' | b'0'..=b'9' => self.number()?,
            b't' => self.literal("true", Value::Bool(true))?,
            b'f' => self.literal("false", Value::Bool(false))?,
            b'n' => self.literal("null", Value::Null)?,
            _ => return self.unexpected(expected),
        };
        Ok((value, SpanTree::leaf(from.span(self.cursor.mark(), 0))))
    }

    fn map(&mut self, depth: usize) -> Result<(Value, SpanTree)> {
        let from = self.open(depth)?;
        let mut map = MapBuilder::default();
        self.skip_space();
        if self.cursor.byte(0) != b'}' {
            loop {
                self.skip_space();
                let key_from = self.cursor.mark();
                if self.cursor.byte(0) != b'"' {
                    return self.unexpected("looking for beginning of object key string");
                }
                let key = self.string()?;
                let key_span = key_from.span(self.cursor.mark(), 0);
                self.skip_space();
                if self.cursor.byte(0) != b':' {
                    return self.unexpected("after object key");
                }
                self.cursor.bump();
                let (value, span_tree) = self.value("looking for beginning of value", depth + 1)?;
                map.push(key, key_span, value, span_tree);
                if self.at_collection_end(b'}', "after object key:value pair")? {
                    break;
                }
            }
        }
        self.cursor.bump();
        let span = from.span(self.cursor.mark(), 0);
        Ok(map.finish(span, &mut self.duplicates))
    }

    fn list(&mut self, depth: usize) -> Result<(Value, SpanTree)> {
        let from = self.open(depth)?;
        let mut items = Vec::new();
        let mut span_trees = Vec::new();
        self.skip_space();
        if self.cursor.byte(0) != b']' {
            loop {
                let (value, span_tree) = self.value("looking for beginning of value", depth + 1)?;
                items.push(value);
                span_trees.push(span_tree);
                if self.at_collection_end(b']', "after array element")? {
                    break;
                }
            }
        }
        self.cursor.bump();
        let span_tree = SpanTree::list(from.span(self.cursor.mark(), 0), span_trees);
        Ok((items.into(), span_tree))
    }

    fn open(&mut self, depth: usize) -> Result<Mark> {
        if depth >= DEPTH_MAX {
            return self.fail("exceeded max depth".into());
        }
        let from = self.cursor.mark();
        self.cursor.bump();
        Ok(from)
    }

    /// Returns whether the closing bracket is next; otherwise consumes a comma.
    fn at_collection_end(&mut self, closing: u8, expected: &str) -> Result<bool> {
        self.skip_space();
        match self.cursor.byte(0) {
            b',' => {
                self.cursor.bump();
                Ok(false)
            }
            byte if byte == closing => Ok(true),
            _ => self.unexpected(expected),
        }
    }

    fn literal(&mut self, name: &str, value: Value) -> Result<Value> {
        for letter in name.bytes() {
            if self.cursor.byte(0) != letter {
                let letter = char::from(letter);
                return self.unexpected(&format!("in literal {name} (expecting '{letter}')"));
            }
            self.cursor.bump();
        }
        Ok(value)
    }

    fn number(&mut self) -> Result<Value> {
        let start = self.cursor.mark().offset;
        if self.cursor.byte(0) == b'-' {
            self.cursor.bump();
        }
        // No digits may follow a leading zero.
        if self.cursor.byte(0) == b'0' {
            self.cursor.bump();
        } else {
            self.digits("in numeric literal")?;
        }
        let mut is_integer = true;
        if self.cursor.byte(0) == b'.' {
            is_integer = false;
            self.cursor.bump();
            self.digits("after decimal point in numeric literal")?;
        }
        if matches!(self.cursor.byte(0), b'e' | b'E') {
            is_integer = false;
            self.cursor.bump();
            if matches!(self.cursor.byte(0), b'+' | b'-') {
                self.cursor.bump();
            }
            self.digits("in exponent of numeric literal")?;
        }
        let text = self.cursor.since(start);
        if is_integer && let Ok(number) = text.parse() {
            return Ok(Value::Int(number));
        }
        match text.parse::<f64>() {
            Ok(number) if number.is_finite() => Ok(number::value(number)),
            _ => {
                let message =
                    format!("json: cannot unmarshal number {text} into Go value of type float64");
                self.fail(message)
            }
        }
    }

    fn digits(&mut self, expected: &str) -> Result<()> {
        if !self.cursor.byte(0).is_ascii_digit() {
            return self.unexpected(expected);
        }
        while self.cursor.byte(0).is_ascii_digit() {
            self.cursor.bump();
        }
        Ok(())
    }

    fn string(&mut self) -> Result<Str> {
        self.cursor.bump();
        let mut text = String::new();
        loop {
            let run = self.cursor.mark().offset;
            self.cursor.bump_ascii_until(*b"\"\\");
            while !matches!(self.cursor.byte(0), b'"' | b'\\' | 0..=0x1f) {
                // U+2028 and U+2029 are ordinary characters in JSON, not line breaks.
                self.cursor.bump();
            }
            if text.is_empty() && self.cursor.byte(0) == b'"' {
                let whole = self.cursor.since(run).into();
                self.cursor.bump();
                return Ok(whole);
            }
            text.push_str(self.cursor.since(run));
            match self.cursor.byte(0) {
                b'"' => {
                    self.cursor.bump();
                    return Ok(text.into());
                }
                b'\\' => text.push(self.escape()?),
                _ => return self.unexpected("in string literal"),
            }
        }
    }

    fn escape(&mut self) -> Result<char> {
        self.cursor.bump();
        let decoded = match self.cursor.byte(0) {
            byte @ (b'"' | b'\\' | b'/') => char::from(byte),
            b'b' => '\u{8}',
            b'f' => '\u{c}',
            b'n' => '\n',
            b'r' => '\r',
            b't' => '\t',
            b'u' => return self.unicode_escape(),
            _ => return self.unexpected("in string escape code"),
        };
        self.cursor.bump();
        Ok(decoded)
    }

    /// Parses `\u1234` or a surrogate pair. An unpaired surrogate becomes U+FFFD.
    fn unicode_escape(&mut self) -> Result<char> {
        let high = self.hex()?;
        let is_pair = (0xd800..0xdc00).contains(&high)
            && self.cursor.byte(0) == b'\\'
            && self.cursor.byte(1) == b'u';
        if is_pair && let Some(low @ 0xdc00..0xe000) = self.peek_hex() {
            self.cursor.bump_by(6);
            let code = 0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00);
            return Ok(char::from_u32(code).unwrap_or(char::REPLACEMENT_CHARACTER));
        }
        Ok(char::from_u32(high).unwrap_or(char::REPLACEMENT_CHARACTER))
    }

    /// Consumes a `u` and four hex digits.
    fn hex(&mut self) -> Result<u32> {
        self.cursor.bump();
        let mut code = 0;
        for _ in 0..4 {
            let Some(digit) = char::from(self.cursor.byte(0)).to_digit(16) else {
                return self.unexpected("in \\u hexadecimal character escape");
            };
            code = code << 4 | digit;
            self.cursor.bump();
        }
        Ok(code)
    }

    /// Returns the code of the next `\u` escape without consuming it.
    fn peek_hex(&self) -> Option<u32> {
        (2..6).try_fold(0, |code, ahead| {
            Some(code << 4 | char::from(self.cursor.byte(ahead)).to_digit(16)?)
        })
    }

    /// Fails on the next character. `expected` is the context phrase for Go's error message.
    pub(super) fn unexpected<T>(&self, expected: &str) -> Result<T> {
        if self.at_end() {
            let mut error = self.error("unexpected end of JSON input".into());
            error.is_end = true;
            return Err(error);
        }
        let character = match self.cursor.byte(0) {
            b'\'' => "'\\''".to_owned(),
            b'"' => "'\"'".to_owned(),
            byte => format!("'{}'", quote(&char::from(byte).to_string()).trim_matches('"')),
        };
        self.fail(format!("invalid character {character} {expected}"))
    }

    fn fail<T>(&self, message: String) -> Result<T> {
        Err(self.error(message))
    }

    fn error(&self, message: String) -> JsonError {
        let mark = self.cursor.mark();
        JsonError { message, offset: mark.offset + 1, is_end: false, at: mark.pos(0) }
    }
}

#[cfg(test)]
mod tests;

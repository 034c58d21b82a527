//! The script tokenizer: splits a line at whitespace and tracks columns.
//!
//! Invariant: an error about a token carries that token's column.

use std::str::FromStr;
use std::time::Duration;

use super::ScriptError;
use orrery_cluster::{Moment, Time};

/// A cursor over the remaining tokens of a line.
#[derive(Clone, Debug)]
pub struct Tokens<'a> {
    line: usize,
    text: &'a str,
    /// Bytes of `text` consumed so far.
    consumed: usize,
}

/// A token with its position.
#[derive(Clone, Copy, Debug)]
pub struct Token<'a> {
    pub line: usize,
    pub column: usize,
    pub text: &'a str,
}

impl<'a> Tokens<'a> {
    /// Tokenizes `text`, which is line number `line`.
    pub fn of(line: usize, text: &'a str) -> Self {
        Self { line, text, consumed: 0 }
    }

    pub fn next(&mut self) -> Option<Token<'a>> {
        let rest = &self.text[self.consumed..];
        let start = self.consumed + rest.len() - rest.trim_start().len();
        let text = self.text[start..].split_whitespace().next()?;
        self.consumed = start + text.len();
        Some(Token { line: self.line, column: self.column(start), text })
    }

    /// Returns the next token, or an error that `what` is missing.
    pub fn require(&mut self, what: &str) -> Result<Token<'a>, ScriptError> {
        self.next().ok_or_else(|| self.missing(what))
    }

    /// Consumes the rest of the line, or returns an error that `what` is missing.
    pub fn rest(&mut self, what: &str) -> Result<&'a str, ScriptError> {
        let rest = self.text[self.consumed..].trim();
        if rest.is_empty() {
            return Err(self.missing(what));
        }
        self.consumed = self.text.len();
        Ok(rest)
    }

    /// Consumes the rest of the line, which may be empty.
    pub fn take_rest(&mut self) -> &'a str {
        let rest = self.text[self.consumed..].trim();
        self.consumed = self.text.len();
        rest
    }

    /// Consumes `$ ` if it comes next, and returns the rest of the line with its trailing
    /// whitespace.
    pub fn take_command(&mut self) -> Option<&'a str> {
        let line = self.text[self.consumed..].trim_start().strip_prefix("$ ")?;
        self.consumed = self.text.len();
        Some(line)
    }

    /// Removes the last token if it equals `token`, and returns whether it did.
    pub fn strip_last(&mut self, token: &str) -> bool {
        let left = self.text[self.consumed..].trim_end().strip_suffix(token);
        let left = left.filter(|left| left.ends_with(char::is_whitespace));
        if let Some(left) = left {
            self.text = &self.text[..self.consumed + left.len()];
        }
        left.is_some()
    }

    /// Returns an error if any token remains.
    pub fn end(&mut self) -> Result<(), ScriptError> {
        match self.next() {
            Some(token) => Err(token.error("nothing may follow here")),
            None => Ok(()),
        }
    }

    fn missing(&self, what: &str) -> ScriptError {
        let column = self.column(self.text.trim_end().len());
        let line = self.line;
        let message = format!("{what} is missing here");
        ScriptError { file: String::new(), line, column, message }
    }

    fn column(&self, byte: usize) -> usize {
        self.text[..byte].chars().count() + 1
    }
}

impl<'a> Token<'a> {
    /// Creates an error about this token.
    pub fn error(&self, message: impl Into<String>) -> ScriptError {
        let message = format!("{:?}: {}", self.text, message.into());
        ScriptError { file: String::new(), line: self.line, column: self.column, message }
    }

    /// Creates an error about an unknown name, which suggests the nearest of `known`.
    pub fn unknown(&self, message: &str, known: &[&str]) -> ScriptError {
        let name = self.text.split('/').next().unwrap_or_default();
        match orrery_manifest::nearest(name, known.iter().copied()) {
            Some(nearest) => self.error(format!("{message}; did you mean {nearest}?")),
            None => self.error(message),
        }
    }

    /// Parses the token as a number.
    pub fn number<N: FromStr>(&self) -> Result<N, ScriptError> {
        self.text.parse().map_err(|_| self.error("not a number, or out of range"))
    }

    /// Parses a duration of at most a year: a number with `us`, `ms`, `s`, `m` or `h`.
    pub fn duration(&self) -> Result<Duration, ScriptError> {
        match self.micros()? {
            micros @ 0..=YEAR_MICROS => Ok(Duration::from_micros(micros)),
            _ => Err(self.error("the maximum duration is one year")),
        }
    }

    /// Parses a time with its unit into microseconds.
    pub fn micros(&self) -> Result<u64, ScriptError> {
        let number = self.text.bytes().take_while(|b| b.is_ascii_digit() || *b == b'.').count();
        let (number, unit) = self.text.split_at(number);
        let unit: u64 = match unit {
            "us" => 1,
            "ms" => 1000,
            "s" => 1_000_000,
            "m" => 60_000_000,
            "h" => 3_600_000_000,
            _ => return Err(self.error("a duration such as 500ms, 3s or 5m is needed")),
        };
        let (whole, part) = number.split_once('.').unwrap_or((number, "0"));
        // Fractional digits beyond the ninth are ignored.
        let part = part.get(..9).unwrap_or(part);
        let micros = || {
            let part = part.parse::<u64>().ok()? * unit / 10_u64.pow(part.len() as u32);
            whole.parse::<u64>().ok()?.checked_mul(unit)?.checked_add(part)
        };
        micros().ok_or_else(|| self.error("not a time, or out of range"))
    }

    /// Parses a moment: a time since `start`, optionally followed by `#` and an event count.
    pub fn moment(&self, start: Time) -> Result<Moment, ScriptError> {
        let (time, position) = match self.text.split_once('#') {
            Some((time, events)) => {
                let column = self.column + time.chars().count() + 1;
                (time, Self { text: events, column, ..*self }.number()?)
            }
            None => (self.text, u64::MAX),
        };
        let time = start + Self { text: time, ..*self }.duration()?;
        Ok(Moment { position, time })
    }

    /// Returns the token without `prefix`, if it starts with it.
    pub fn strip_prefix(&self, prefix: &str) -> Option<Self> {
        let text = self.text.strip_prefix(prefix)?;
        Some(Self { column: self.column + prefix.chars().count(), text, ..*self })
    }
}

/// One year; a longer duration is assumed to be a typo.
const YEAR_MICROS: u64 = 365 * 24 * 3_600_000_000;

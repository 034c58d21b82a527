//! The words of one line, each with its column, taken one after another.
//!
//! Invariant: a complaint about a word carries the column at which it stands.

use std::str::FromStr;
use std::time::Duration;

use super::Problem;
use orrery_cluster::{Moment, Time};

/// The words of a line that have not been taken yet.
#[derive(Clone, Debug)]
pub struct Words<'a> {
    line: usize,
    text: &'a str,
    /// Bytes of `text` that have been taken.
    taken: usize,
}

/// A word and its column.
#[derive(Clone, Copy, Debug)]
pub struct Word<'a> {
    pub line: usize,
    pub column: usize,
    pub text: &'a str,
}

impl<'a> Words<'a> {
    /// The words of `text`, which is line `line`.
    pub fn of(line: usize, text: &'a str) -> Self {
        Self { line, text, taken: 0 }
    }

    /// The next word, if there is one.
    pub fn next(&mut self) -> Option<Word<'a>> {
        let rest = &self.text[self.taken..];
        let start = self.taken + rest.len() - rest.trim_start().len();
        let text = self.text[start..].split_whitespace().next()?;
        self.taken = start + text.len();
        Some(Word { line: self.line, column: self.column(start), text })
    }

    /// The next word; `what` says what it should be.
    pub fn need(&mut self, what: &str) -> Result<Word<'a>, Problem> {
        self.next().ok_or_else(|| self.missing(what))
    }

    /// Everything that has not been taken; `what` says what it should be.
    pub fn rest(&mut self, what: &str) -> Result<&'a str, Problem> {
        let rest = self.text[self.taken..].trim();
        if rest.is_empty() {
            return Err(self.missing(what));
        }
        self.taken = self.text.len();
        Ok(rest)
    }

    /// Everything that has not been taken, which may be nothing.
    pub fn take_rest(&mut self) -> &'a str {
        let rest = self.text[self.taken..].trim();
        self.taken = self.text.len();
        rest
    }

    /// Takes everything behind `$`, if that comes next, blanks at the end included.
    pub fn typed(&mut self) -> Option<&'a str> {
        let line = self.text[self.taken..].trim_start().strip_prefix("$ ")?;
        self.taken = self.text.len();
        Some(line)
    }

    /// Takes the last word away if it is `word`, and says whether it was.
    pub fn cut_last(&mut self, word: &str) -> bool {
        let left = self.text[self.taken..].trim_end().strip_suffix(word);
        let left = left.filter(|left| left.ends_with(char::is_whitespace));
        if let Some(left) = left {
            self.text = &self.text[..self.taken + left.len()];
        }
        left.is_some()
    }

    /// Nothing may follow.
    pub fn end(&mut self) -> Result<(), Problem> {
        match self.next() {
            Some(word) => Err(word.problem("nothing may follow here")),
            None => Ok(()),
        }
    }

    fn missing(&self, what: &str) -> Problem {
        let column = self.column(self.text.trim_end().len());
        let (line, message) = (self.line, format!("{what} is missing here"));
        Problem { file: String::new(), line, column, message }
    }

    fn column(&self, byte: usize) -> usize {
        self.text[..byte].chars().count() + 1
    }
}

impl<'a> Word<'a> {
    /// A complaint about this word.
    pub fn problem(&self, message: impl Into<String>) -> Problem {
        let message = format!("{:?}: {}", self.text, message.into());
        Problem { file: String::new(), line: self.line, column: self.column, message }
    }

    /// The word as a number.
    pub fn number<N: FromStr>(&self) -> Result<N, Problem> {
        self.text.parse().map_err(|_| self.problem("not a number that fits here"))
    }

    /// The word as a duration: a number and `us`, `ms`, `s`, `m` or `h`; at most a year.
    pub fn duration(&self) -> Result<Duration, Problem> {
        match self.micros()? {
            micros @ 0..=YEAR_MICROS => Ok(Duration::from_micros(micros)),
            _ => Err(self.problem("at most a year can pass at a time")),
        }
    }

    /// The word as a time in microseconds.
    pub fn micros(&self) -> Result<u64, Problem> {
        let number = self.text.bytes().take_while(|b| b.is_ascii_digit() || *b == b'.').count();
        let (number, unit) = self.text.split_at(number);
        let unit: u64 = match unit {
            "us" => 1,
            "ms" => 1000,
            "s" => 1_000_000,
            "m" => 60_000_000,
            "h" => 3_600_000_000,
            _ => return Err(self.problem("a duration such as 500ms, 3s or 5m is needed")),
        };
        let (whole, part) = number.split_once('.').unwrap_or((number, "0"));
        // Nobody means more than that.
        let part = part.get(..9).unwrap_or(part);
        let micros = || {
            let part = part.parse::<u64>().ok()? * unit / 10_u64.pow(part.len() as u32);
            whole.parse::<u64>().ok()?.checked_mul(unit)?.checked_add(part)
        };
        micros().ok_or_else(|| self.problem("not a time that fits here"))
    }

    /// The word as a moment after `start`: a time, and behind `#` after how many events, which may
    /// be left out.
    pub fn moment(&self, start: Time) -> Result<Moment, Problem> {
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

    /// What follows `prefix` in the word, if it begins with it.
    pub fn after(&self, prefix: &str) -> Option<Self> {
        let text = self.text.strip_prefix(prefix)?;
        Some(Self { column: self.column + prefix.chars().count(), text, ..*self })
    }
}

/// A year: more is a slip of the finger.
const YEAR_MICROS: u64 = 365 * 24 * 3_600_000_000;

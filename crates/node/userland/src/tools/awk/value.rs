//! awk values: numbers and strings, with implicit conversion between them.

use std::cmp::Ordering;

use super::lex::number_len;
use crate::tools::printf::general;

#[derive(Clone, PartialEq, Debug)]
pub(super) enum Val {
    /// The value of a variable that was never assigned: both 0 and the empty string.
    Unset,
    Num(f64),
    Text(String),
    /// A string from input ("strnum"), treated as a number if it parses as one.
    StrNum(String),
}

impl Val {
    pub(super) fn number(&self) -> f64 {
        match self {
            Self::Unset => 0.0,
            Self::Num(number) => *number,
            Self::Text(text) | Self::StrNum(text) => number(text),
        }
    }

    pub(super) fn text(&self) -> String {
        match self {
            Self::Unset => String::new(),
            Self::Num(number) => format_number(*number),
            Self::Text(text) | Self::StrNum(text) => text.clone(),
        }
    }

    /// Returns the string length in bytes, or 0 for a number.
    pub(super) fn size(&self) -> usize {
        match self {
            Self::Unset | Self::Num(_) => 0,
            Self::Text(text) | Self::StrNum(text) => text.len(),
        }
    }

    pub(super) fn is_true(&self) -> bool {
        match self {
            Self::Unset => false,
            Self::Num(number) => *number != 0.0,
            Self::Text(text) => !text.is_empty(),
            Self::StrNum(text) if is_number(text) => number(text) != 0.0,
            Self::StrNum(text) => !text.is_empty(),
        }
    }

    pub(super) fn is_number(&self) -> bool {
        match self {
            Self::Unset | Self::Num(_) => true,
            Self::Text(_) => false,
            Self::StrNum(text) => is_number(text),
        }
    }

    pub(super) fn compare(&self, other: &Self) -> Ordering {
        match self.is_number() && other.is_number() {
            true => (self.number() + 0.0).total_cmp(&(other.number() + 0.0)),
            false => self.text().cmp(&other.text()),
        }
    }
}

fn is_number(text: &str) -> bool {
    let text = text.trim();
    !text.is_empty() && number_len(text) == text.len()
}

/// Parses the leading number of `text`, defaulting to 0.
fn number(text: &str) -> f64 {
    let text = text.trim_start();
    text[..number_len(text)].parse().unwrap_or(0.0)
}

/// Formats a number: integers without a decimal point, others with six digits.
fn format_number(number: f64) -> String {
    match number == number.trunc() && number.abs() < 1e16 {
        true => (number as i64).to_string(),
        false => general(number, 6),
    }
}

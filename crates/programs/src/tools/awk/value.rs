//! awk values: numbers and strings, with implicit conversion between them.

use std::cmp::Ordering;

#[derive(Clone, PartialEq, Debug)]
pub enum Val {
    Num(f64),
    Text(String),
    /// A string from input ("strnum"), treated as a number if it parses as one.
    StrNum(String),
}

impl Val {
    pub fn number(&self) -> f64 {
        match self {
            Self::Num(number) => *number,
            Self::Text(text) | Self::StrNum(text) => number(text),
        }
    }

    pub fn text(&self) -> String {
        match self {
            Self::Num(number) => format_number(*number),
            Self::Text(text) | Self::StrNum(text) => text.clone(),
        }
    }

    /// Returns the string length in bytes, or 0 for a number.
    pub fn size(&self) -> usize {
        match self {
            Self::Num(_) => 0,
            Self::Text(text) | Self::StrNum(text) => text.len(),
        }
    }

    pub fn is_true(&self) -> bool {
        match self {
            Self::Num(number) => *number != 0.0,
            Self::Text(text) => !text.is_empty(),
            Self::StrNum(text) if is_number(text) => number(text) != 0.0,
            Self::StrNum(text) => !text.is_empty(),
        }
    }

    fn is_number(&self) -> bool {
        match self {
            Self::Num(_) => true,
            Self::Text(_) => false,
            Self::StrNum(text) => is_number(text),
        }
    }

    pub fn compare(&self, other: &Self) -> Ordering {
        match self.is_number() && other.is_number() {
            true => self.number().total_cmp(&other.number()),
            false => self.text().cmp(&other.text()),
        }
    }
}

fn is_number(text: &str) -> bool {
    let text = text.trim();
    text.is_empty()
        || text.starts_with(|c: char| "+-.0123456789".contains(c)) && text.parse::<f64>().is_ok()
}

/// Parses the leading number of `text`, defaulting to 0.
fn number(text: &str) -> f64 {
    let text = text.trim_start();
    let mut len = 0;
    let mut has_point = false;
    for (at, byte) in text.bytes().enumerate() {
        match byte {
            b'0'..=b'9' => {}
            b'+' | b'-' if at == 0 => {}
            b'.' if !has_point => has_point = true,
            _ => break,
        }
        len = at + 1;
    }
    text[..len].parse().unwrap_or(0.0)
}

/// Formats a number: integers without a decimal point, others with six digits.
fn format_number(number: f64) -> String {
    if number == number.trunc() && number.abs() < 1e16 {
        return format!("{}", number as i64);
    }
    let int_digits = format!("{:.0}", number.trunc().abs()).len();
    let precision = 6_usize.saturating_sub(if number.abs() < 1.0 { 0 } else { int_digits });
    let text = format!("{number:.precision$}");
    if text.contains('.') {
        text.trim_end_matches('0').trim_end_matches('.').to_owned()
    } else {
        text
    }
}

//! What a simulated program prints, and whether it declines something that the real one can do.
//!
//! A [`Printout`] has no `Display`, because `format!` would keep the words and lose the cause. An
//! error gets its context from [`wrap!`](crate::wrap) instead.

use std::ops::{Add, AddAssign};

use crate::budget::Exceeded;

/// An error, a warning or other output of a program.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Printout {
    text: String,
    /// The index of the first line that declines something.
    declining_line: Option<usize>,
}

/// Formats a [`Printout`] that declines something.
#[macro_export]
macro_rules! declined {
    ($($argument:tt)*) => {
        $crate::Printout::declined(format!($($argument)*))
    };
}

/// Formats a [`Printout`] around an error, and keeps what the error declines.
#[macro_export]
macro_rules! wrap {
    ($error:ident, $($argument:tt)*) => {
        Into::<$crate::Printout>::into($error).map(|$error| format!($($argument)*))
    };
}

impl Printout {
    /// Creates a text whose first line declines something.
    pub fn declined(text: impl Into<String>) -> Self {
        Self { text: text.into(), declining_line: Some(0) }
    }

    /// Returns the first line that declines something.
    pub fn declining_line(&self) -> Option<&str> {
        self.split_at_decline()?.1.lines().next()
    }

    /// Splits the text before the first line that declines something.
    pub fn split_at_decline(&self) -> Option<(&str, &str)> {
        let before = self.text.split_inclusive('\n').take(self.declining_line?);
        let start: usize = before.map(str::len).sum();
        // A rewording may have joined the lines.
        Some(self.text.split_at(if start < self.text.len() { start } else { 0 }))
    }

    pub fn is_declined(&self) -> bool {
        self.declining_line.is_some()
    }

    pub fn is_empty(&self) -> bool {
        self.text.is_empty()
    }

    /// Returns the words alone.
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// Returns the words alone.
    pub fn into_string(self) -> String {
        self.text
    }

    /// Rewords the text. The cause stays with the line of the same index.
    #[must_use]
    pub fn map(self, reword: impl FnOnce(&str) -> String) -> Self {
        Self { text: reword(&self.text), ..self }
    }

    /// Appends words that decline nothing.
    pub fn push_str(&mut self, text: &str) {
        self.text.push_str(text);
    }

    /// Appends `count` spaces.
    pub fn pad(&mut self, count: usize) {
        self.text.extend(std::iter::repeat_n(' ', count));
    }

    /// Appends another text with its cause.
    pub fn push(&mut self, more: &Self) {
        if let (None, Some(index)) = (self.declining_line, more.declining_line) {
            self.declining_line = Some(self.text.matches('\n').count() + index);
        }
        self.text.push_str(&more.text);
    }
}

impl From<String> for Printout {
    fn from(text: String) -> Self {
        Self { text, declining_line: None }
    }
}

impl From<&String> for Printout {
    fn from(text: &String) -> Self {
        text.clone().into()
    }
}

impl From<&str> for Printout {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

impl From<&Self> for Printout {
    fn from(printout: &Self) -> Self {
        printout.clone()
    }
}

impl From<Exceeded> for Printout {
    fn from(limit: Exceeded) -> Self {
        limit.printout()
    }
}

impl<T: Into<Self>> FromIterator<T> for Printout {
    fn from_iter<I: IntoIterator<Item = T>>(parts: I) -> Self {
        parts.into_iter().fold(Self::default(), Self::add)
    }
}

impl<T: Into<Self>> AddAssign<T> for Printout {
    fn add_assign(&mut self, more: T) {
        self.push(&more.into());
    }
}

impl<T: Into<Self>> Add<T> for Printout {
    type Output = Self;

    fn add(mut self, more: T) -> Self {
        self += more;
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_cause_decides_and_not_the_words() {
        let error = declined!("no {}", 'w');
        let printout = Printout::from("one\n") + wrap!(error, "sed: {error}\n") + "three\n";
        assert_eq!(printout.declining_line(), Some("sed: no w"));
        assert_eq!(printout.as_str(), "one\nsed: no w\nthree\n");
        assert!(!Printout::from("the outage is not simulated").is_declined());
    }

    #[test]
    fn an_exceeded_limit_declines() {
        let limit = Exceeded::Bytes;
        let expected = "tar: simulation limit exceeded: more than 32 MiB of data";
        assert_eq!(wrap!(limit, "tar: {limit}").declining_line(), Some(expected));
    }
}

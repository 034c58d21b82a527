//! Measures how far a search for a regular expression reads past its match.
//!
//! A search for `a*b|a` reads a run of `a` to its end before it reports the first letter, so
//! finding all matches takes quadratic time. The regex engine does not say how far it read. A
//! *partial* form of the pattern, in which the end of the text stands for any character, finds out.

use std::ops::Range;
use std::sync::OnceLock;

use regex_lite::Regex;

/// The number of bytes that a search may read past its match for free.
const FREE_BYTES: usize = 16;

/// Returns the steps to charge for a search of `bytes` bytes for `pattern`.
pub fn search_steps(pattern: &str, bytes: usize) -> u64 {
    bytes as u64 * (64 + pattern.len() as u64) / 512
}

/// Prices the repeated searches for one pattern of `regex-lite`.
#[derive(Clone, Debug)]
pub struct Lookahead {
    pattern: String,
    tries_all: bool,
    /// `None` if the pattern has no partial form.
    partial: OnceLock<Option<Regex>>,
}

impl Lookahead {
    /// With `tries_all`, a search tries every alternative for the longest match, as in POSIX.
    pub fn new(pattern: &str, tries_all: bool) -> Self {
        Self { pattern: pattern.to_owned(), tries_all, partial: OnceLock::new() }
    }

    /// Returns the steps to charge for the bytes after `found` that a search from `from` has read.
    pub fn steps(&self, text: &str, from: usize, found: &Range<usize>) -> u64 {
        let mut ahead = FREE_BYTES.max(found.end - from);
        if found.end + ahead >= text.len() || !self.pattern.contains(['*', '+', '{']) {
            return 0;
        }
        let Some(partial) = self.partial.get_or_init(|| self.compile()) else {
            return search_steps(&self.pattern, text.len() - found.end);
        };
        let mut read = 0;
        while found.end + ahead < text.len() {
            let window = &text[..text.ceil_char_boundary(found.end + ahead)];
            let undecided = partial.find_at(window, from).filter(|it| it.end() == window.len());
            if undecided.is_none_or(|it| it.start() > found.start) {
                break;
            }
            ahead *= 2;
            read += ahead;
        }
        search_steps(partial.as_str(), read)
    }

    fn compile(&self) -> Option<Regex> {
        let end = if self.tries_all { r"\z" } else { "" };
        Regex::new(&format!("(?:{}){end}", partial_form(&self.pattern)?)).ok()
    }
}

/// Lets each atom of `pattern` also match the end of the text, and makes no group capture. Returns
/// `None` if the pattern ignores white space, which changes what an atom is.
fn partial_form(mut pattern: &str) -> Option<String> {
    let mut partial = String::new();
    while let Some(first) = pattern.chars().next() {
        let through = |ends: &[char]| pattern.find(ends).map(|at| at + 1);
        let len = match first {
            '(' if pattern.starts_with("(?") => through(&[':', '>', ')'])?,
            '{' => through(&['}'])?,
            '\\' => escape_len(pattern)?,
            '[' => class_len(pattern)?,
            _ => first.len_utf8(),
        };
        let (token, rest) = pattern.split_at_checked(len)?;
        match first {
            '(' if token == "(" || token.ends_with('>') => partial += "(?:",
            '(' if token.contains('x') => return None,
            '(' | ')' | '|' | '*' | '+' | '?' | '{' => partial += token,
            _ => partial.extend(["(?:", token, r"|\z)"]),
        }
        pattern = rest;
    }
    Some(partial)
}

/// Returns the length of the escape sequence that begins `text`.
fn escape_len(text: &str) -> Option<usize> {
    let mut chars = text.chars().skip(1);
    Some(match (chars.next()?, chars.next(), chars.next()) {
        ('x' | 'u' | 'U', Some('{'), _) | ('b', Some('{'), Some('a'..='z')) => text.find('}')? + 1,
        ('x', ..) => 4,
        ('u', ..) => 6,
        ('U', ..) => 10,
        (other, ..) => 1 + other.len_utf8(),
    })
}

/// Returns the length of the bracket expression that begins `text`.
fn class_len(text: &str) -> Option<usize> {
    let first = if text.starts_with("[^") { 2 } else { 1 };
    let mut at = first;
    loop {
        let rest = text.get(at..)?;
        at += match rest.chars().next()? {
            ']' if at > first => return Some(at + 1),
            '\\' => escape_len(rest)?,
            '[' if rest.starts_with("[:") => rest.find(":]")? + 2,
            other => other.len_utf8(),
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the charge for the first match of `pattern` in 4,000 copies of `unit`.
    fn steps(pattern: &str, unit: &str, tries_all: bool) -> u64 {
        let text = unit.repeat(4000);
        let found = Regex::new(pattern).unwrap().find(&text).unwrap().range();
        Lookahead::new(pattern, tries_all).steps(&text, 0, &found)
    }

    #[test]
    fn a_search_that_stops_near_its_match_is_free() {
        let linear = [
            ("\n", "a\n"),
            ("a|b", "a"),
            (r"\s+", "a "),
            ("(?s), *", "a, "),
            ("([a-z]+)=", "a="),
            ("a(.b)*", "a"),
            ("[0-9]+=[a-z]+", "1=a"),
            ("(?s)<.*?>", "<é>"),
            ("a|a*b", "a"),
            (r"(?P<n>[]\x41[:digit:]]+)\b{end}(,|;)*", "A1,"),
            (r"(\u00e9{1,2})+b|é", "é "),
        ];
        for (pattern, unit) in linear {
            assert_eq!(steps(pattern, unit, false), 0, "{pattern}");
        }
        assert_eq!(steps("[0-9]+=(a|b)+", "1=a", true), 0);
    }

    #[test]
    fn a_search_that_reads_far_pays_for_it() {
        let quadratic = [
            ("a*b|a", "a"),
            (r"\(*b|\(", "("),
            ("(a.*b)?a", "a"),
            ("a(.*b)*", "a"),
            ("x.*y|c", "xc"),
            ("(?x) a * b | a", "a"),
        ];
        for (pattern, unit) in quadratic {
            assert!(steps(pattern, unit, false) > 500, "{pattern}");
        }
        assert!(steps("a|a*b", "a", true) > 500);
    }
}

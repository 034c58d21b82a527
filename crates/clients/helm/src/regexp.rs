//! Go's regular expressions, translated to the syntax of regex-lite. Models regexp/syntax.
//!
//! Invariant: a pattern is only called invalid if Go rejects it too.

use orrery_sim::budget::{Budget, Exceeded};
use orrery_sim::{Printout, declined};
use regex_lite::{Regex, RegexBuilder};

/// Parts of those errors of regex-lite whose causes are errors in Go too.
const SHARED_ERRORS: [&str; 9] = [
    "closing ')'",
    "look-around",
    "backreferences",
    "unrecognized escape",
    "unrecognized inline flag",
    "end of pattern",
    "must be applied to a sub-expression",
    "min bigger than its max",
    "invalid range",
];

pub(crate) enum Error {
    Invalid(String),
    /// Go may accept the pattern.
    NotSimulated(String),
    Limit(Exceeded),
}

impl From<Error> for Printout {
    fn from(error: Error) -> Self {
        match error {
            Error::Invalid(reason) => format!("error parsing regexp: {reason}").into(),
            Error::NotSimulated(it) => declined!("the regular expression `{it}` is not simulated"),
            Error::Limit(limit) => limit.into(),
        }
    }
}

/// Compiles a regular expression, and charges for one search of `text`.
pub(crate) fn compile(pattern: &str, text: &str, budget: &mut Budget) -> Result<Regex, Error> {
    let mut charge =
        |size: usize| budget.step(size as u64 * (8 + text.len() as u64) / 32).map_err(Error::Limit);
    charge(100 + pattern.len())?;
    let invalid = |reason: &str| Error::Invalid(format!("{reason}: `{pattern}`"));
    let translated = translate(pattern).ok_or_else(|| invalid("missing closing ]"))?;
    // regex-lite knows the case of ASCII letters only.
    let has_case = |c: char| !c.is_ascii() && (c.is_lowercase() || c.is_uppercase());
    if pattern.contains("(?i") && pattern.contains(has_case) {
        return Err(Error::NotSimulated(pattern.into()));
    }
    let build = |bytes| RegexBuilder::new(&translated).size_limit(bytes).build();
    match build(1 << 16).map_err(|error| error.to_string()) {
        Ok(regex) => Ok(regex),
        Err(error) if SHARED_ERRORS.iter().any(|it| error.contains(it)) => Err(invalid(&error)),
        // Counted repetitions make a large program of a short pattern.
        Err(_) => {
            charge(1 << 15)?;
            build(1 << 20).map_err(|_| Error::NotSimulated(pattern.into()))
        }
    }
}

/// Escapes what is literal in Go but not in regex-lite. Returns `None` if a class is not closed.
fn translate(pattern: &str) -> Option<String> {
    let mut out = String::new();
    let mut rest = pattern;
    while let Some(c) = rest.chars().next() {
        if let Some(quoted) = rest.strip_prefix("\\Q") {
            let (literal, after) = quoted.split_once("\\E").unwrap_or((quoted, ""));
            out += &regex_lite::escape(literal);
            rest = after;
        } else if c == '[' {
            out += &class(&mut rest)?;
        } else if c == '\\' || c == '{' && !is_count(&rest[1..]) {
            out += &character(&mut rest)?;
        } else {
            out += take(&mut rest, c.len_utf8());
        }
    }
    Some(out)
}

fn take<'a>(rest: &mut &'a str, bytes: usize) -> &'a str {
    let (taken, after) = rest.split_at(bytes);
    *rest = after;
    taken
}

/// Returns whether a text starts with `N}`, `N,}` or `N,M}`.
fn is_count(text: &str) -> bool {
    let is_digit = |c: char| c.is_ascii_digit();
    let rest = text.trim_start_matches(is_digit);
    let rest = rest.strip_prefix(',').unwrap_or(rest).trim_start_matches(is_digit);
    text.starts_with(is_digit) && rest.starts_with('}')
}

/// Takes a class in brackets.
fn class(rest: &mut &str) -> Option<String> {
    let mut out = take(rest, if rest.starts_with("[^") { 2 } else { 1 }).to_owned();
    loop {
        let is_in_name = |c: char| c.is_ascii_lowercase() || c == '^';
        let named = rest.strip_prefix("[:").map(|it| it.trim_start_matches(is_in_name));
        if let Some(after) = named.and_then(|it| it.strip_prefix(":]")) {
            out += take(rest, rest.len() - after.len());
        } else if matches!(rest.get(..2), Some("\\d" | "\\D" | "\\s" | "\\S" | "\\w" | "\\W")) {
            out += take(rest, 2);
        } else {
            out += &character(rest)?;
            if rest.starts_with('-') && !rest.starts_with("-]") {
                out += take(rest, 1);
                out += &character(rest)?;
            }
        }
        if rest.starts_with(']') {
            return Some(out + take(rest, 1));
        }
    }
}

/// Takes a literal character or an escape sequence.
fn character(rest: &mut &str) -> Option<String> {
    let first = take(rest, rest.chars().next()?.len_utf8());
    if first != "\\" {
        return Some(regex_lite::escape(first));
    }
    let octal = rest.bytes().take(3).take_while(|it| (b'0'..=b'7').contains(it)).count();
    let length = match rest.chars().next() {
        Some(c) if c == '0' || octal > 1 => {
            return Some(format!("\\x{{{:x}}}", u32::from_str_radix(take(rest, octal), 8).ok()?));
        }
        Some(c) if c.is_ascii() && !c.is_ascii_alphanumeric() => {
            return Some(regex_lite::escape(take(rest, 1)));
        }
        Some('x') if rest.starts_with("x{") => rest.find('}').map_or(rest.len(), |end| end + 1),
        Some('x') if rest.is_char_boundary(3) => 3,
        other => other.map_or(0, char::len_utf8),
    };
    Some(format!("\\{}", take(rest, length)))
}

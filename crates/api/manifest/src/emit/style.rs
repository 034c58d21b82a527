//! Scalar style selection: decides how a string is quoted. Models gopkg.in/yaml.v2 encode.go
//! stringv and emitterc.go yaml_emitter_analyze_scalar.

use super::is_break;
use crate::yaml::{Scalar, plain};

/// A YAML scalar style.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Style {
    Plain,
    SingleQuoted,
    DoubleQuoted,
    /// A literal block scalar (`|`).
    Literal,
}

/// Selects the style for `text`. `is_key` is set for a simple key.
pub(super) fn of(text: &str, is_key: bool) -> Style {
    let analysis = ScalarAnalysis::of(text);
    if text.contains('\n') {
        return if analysis.block_allowed && !is_key {
            Style::Literal
        } else {
            Style::DoubleQuoted
        };
    }
    if is_key && analysis.has_breaks {
        return Style::DoubleQuoted;
    }
    let resolves_to_string = matches!(plain(text.into()), Scalar::Text(_)) && text != "<<";
    if !resolves_to_string || is_base_60(text) {
        return Style::DoubleQuoted;
    }
    match analysis {
        ScalarAnalysis { plain_allowed: true, .. } => Style::Plain,
        ScalarAnalysis { single_quoted_allowed: true, .. } => Style::SingleQuoted,
        _ => Style::DoubleQuoted,
    }
}

/// The styles that can represent a string unchanged.
struct ScalarAnalysis {
    plain_allowed: bool,
    single_quoted_allowed: bool,
    block_allowed: bool,
    has_breaks: bool,
}

impl ScalarAnalysis {
    fn of(text: &str) -> Self {
        let mut analysis = Self {
            plain_allowed: !has_indicators(text),
            single_quoted_allowed: true,
            block_allowed: !text.is_empty() && !text.ends_with(' '),
            has_breaks: text.contains(is_break),
        };
        let edges = [text.chars().next(), text.chars().next_back()];
        let is_spaced = edges.into_iter().flatten().any(|c| c == ' ' || is_break(c));
        let mut pairs = text.chars().zip(text.chars().skip(1));
        let break_then_space = pairs.any(|(a, b)| is_break(a) && b == ' ');
        let mut pairs = text.chars().zip(text.chars().skip(1));
        let space_then_break = pairs.any(|(a, b)| a == ' ' && is_break(b));
        if is_spaced || break_then_space || analysis.has_breaks {
            analysis.plain_allowed = false;
        }
        if break_then_space {
            analysis.single_quoted_allowed = false;
        }
        if space_then_break || text.chars().any(|c| !is_printable(c)) {
            analysis.plain_allowed = false;
            analysis.single_quoted_allowed = false;
            analysis.block_allowed = false;
        }
        analysis
    }
}

/// Returns whether `text` contains characters that would be YAML syntax if unquoted.
fn has_indicators(text: &str) -> bool {
    if text.starts_with("---") || text.starts_with("...") {
        return true;
    }
    let mut after_whitespace = true;
    let mut chars = text.chars().peekable();
    let mut first = true;
    while let Some(c) = chars.next() {
        let before_whitespace =
            chars.peek().is_none_or(|c| matches!(c, ' ' | '\t') || is_break(*c));
        let is_indicator = match c {
            ',' | '[' | ']' | '{' | '}' | '&' | '*' | '!' | '|' | '>' | '\'' | '"' | '%' | '@'
            | '`' => first,
            '?' | '-' => first && before_whitespace,
            ':' => before_whitespace,
            '#' => first || after_whitespace,
            _ => false,
        };
        if is_indicator {
            return true;
        }
        after_whitespace = matches!(c, ' ' | '\t') || is_break(c);
        first = false;
    }
    false
}

/// Returns whether libyaml treats `c` as printable, which excludes everything above U+FFFD, such as
/// emoji.
pub(super) fn is_printable(c: char) -> bool {
    matches!(c, '\n' | ' '..='~' | '\u{a0}'..='\u{fffd}') && c != '\u{feff}'
}

/// Returns whether `text` is a base-60 number such as `1:30`. This parser reads it as a string, but
/// older ones read a number.
fn is_base_60(text: &str) -> bool {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let (integer, fraction) = unsigned.split_once('.').unwrap_or((unsigned, ""));
    let mut parts = integer.split(':');
    let first = parts.next().unwrap_or("");
    let is_digits = |text: &str| text.bytes().all(|b| b.is_ascii_digit() || b == b'_');
    let mut count = 0;
    let parts_are_valid = parts.all(|part| {
        count += 1;
        let digits = part.bytes().all(|b| b.is_ascii_digit());
        digits && (part.len() == 1 || (part.len() == 2 && part.as_bytes()[0] < b'6'))
    });
    first.starts_with(|c: char| c.is_ascii_digit())
        && is_digits(first)
        && is_digits(fraction)
        && count > 0
        && parts_are_valid
}

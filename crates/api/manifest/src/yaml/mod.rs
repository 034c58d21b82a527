//! The YAML parser: YAML 1.1 by the rules of libyaml, as kubectl reads it.
//!
//! No available crate accepts the same input as kubectl: YAML 1.2 parsers reject a closing bracket
//! at the indentation of its key and accept tabs where libyaml does not. Users should also see
//! go-yaml's error messages and line numbers. Nesting, aliases and keys are limited, and recursion
//! is no deeper than the nesting. Models gopkg.in/yaml.v2, which sigs.k8s.io/yaml calls.

mod compose;
mod node;
mod property;
mod resolve;
mod scalar;
mod scan;
mod token;

#[cfg(test)]
mod tests;

pub(super) use resolve::{Scalar, plain};

use std::borrow::Cow;

use super::cursor::{Cursor, Mark};
use super::position::Span;
use super::read::{Document, SyntaxError};
use orrery_api::bytes;
use token::YamlError;

/// The interpretation of unquoted `yes`, `no`, `on`, `off`, `y` and `n`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum BooleanSyntax {
    /// Booleans, as in YAML 1.1.
    Yaml11,
    /// Strings, as in YAML 1.2.
    Yaml12,
}

/// What differs between the YAML readers of Kubernetes' tools.
#[doc(hidden)]
#[derive(Clone, Copy, Debug)]
pub struct Dialect {
    pub(super) booleans: BooleanSyntax,
    /// True if a missing final newline is appended, which a block scalar at the end keeps.
    pub(super) adds_newline: bool,
    /// True if `<<` overrides the keys before it.
    pub(super) merge_overrides: bool,
}

impl Dialect {
    pub(super) const KUBECTL: Self = Self { adds_newline: true, ..Self::UNMARSHAL };
    /// `Unmarshal` of sigs.k8s.io/yaml.
    pub const UNMARSHAL: Self =
        Self { booleans: BooleanSyntax::Yaml11, adds_newline: false, merge_overrides: true };
    /// kustomize's reader of resources.
    pub const KYAML: Self =
        Self { booleans: BooleanSyntax::Yaml12, adds_newline: false, merge_overrides: false };
}

/// Parses the first document of `text`, which starts after `lines_before` lines. `bytes` counts the
/// expanded size of the documents of one input.
pub(super) fn read(
    text: &str,
    lines_before: u32,
    dialect: Dialect,
    bytes: &mut usize,
) -> Result<Document, SyntaxError> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let to_syntax_error = |problem: YamlError| {
        let at = Span::at(clamp_to_text(text, problem.at).pos(lines_before));
        let message = format!("error converting YAML to JSON: {}", problem.format_message());
        SyntaxError { at, message, problem: problem.text }
    };
    check_characters(text).map_err(to_syntax_error)?;
    let terminated = match !dialect.adds_newline || text.ends_with('\n') {
        true => Cow::Borrowed(text),
        false => Cow::Owned([text, "\n"].concat()),
    };
    let composed =
        compose::compose(&terminated, lines_before, dialect, bytes).map_err(to_syntax_error)?;
    Ok(Document {
        value: composed.value,
        spot: composed.span_tree,
        duplicates: composed.duplicates,
        rest: composed.rest.map(|mark| mark.pos(lines_before)),
    })
}

/// Returns `mark`, or the end of `text` if `mark` lies after the appended newline.
fn clamp_to_text(text: &str, mark: Mark) -> Mark {
    let lines = text.matches('\n').count() as u32;
    if mark.column > 0 || mark.line <= lines {
        return mark;
    }
    let last = text.rsplit('\n').next().unwrap_or("");
    Mark { offset: text.len(), line: lines, column: last.chars().count() as u32 }
}

/// Rejects characters that YAML does not allow. Models gopkg.in/yaml.v2 readerc.go.
fn check_characters(text: &str) -> scan::Result<()> {
    let is_forbidden = |c: char| {
        let allowed = matches!(c, '\t' | '\n' | '\r' | ' '..='~' | '\u{85}' | '\u{a0}'..);
        !allowed || matches!(c, '\u{fffe}' | '\u{ffff}') || bytes::escaped_byte(c).is_some()
    };
    let Some(offset) = text.find(is_forbidden) else { return Ok(()) };
    let mut cursor = Cursor::new(text);
    while cursor.mark().offset < offset {
        if cursor.bump_break().is_empty() {
            cursor.bump();
        }
    }
    let rest = bytes::from_text(&text[offset..]);
    let width = rest[0].leading_ones() as usize;
    let problem = match rest.get(1..width) {
        _ if !text[offset..].starts_with(|c| bytes::escaped_byte(c).is_some()) => {
            "control characters are not allowed"
        }
        _ if !(2..=4).contains(&width) => "invalid leading UTF-8 octet",
        None => "incomplete UTF-8 octet sequence",
        Some(trail) if trail.iter().any(|byte| byte >> 6 != 2) => "invalid trailing UTF-8 octet",
        Some(_) if matches!(rest[0], 0xed | 0xf4..) => "invalid Unicode character",
        Some(_) => "invalid length of a UTF-8 sequence",
    };
    Err(YamlError::decoder(problem, cursor.mark()))
}

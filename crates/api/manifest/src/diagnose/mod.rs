//! Editor diagnostics for manifests: syntax and schema problems with their spans.
//!
//! Diagnostics are structured data. [`fmt::Display`] prints them in English, using the Kubernetes
//! message where one exists; the page may translate Orrery's own messages. The result is a pure
//! function of the text, and fast enough to compute on every keystroke.

mod document;
mod kinds;
pub(crate) mod suggest;

#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::fmt;

use super::position::{Pos, Span};
use super::read::{Chunk, Document, Documents, SyntaxError};
use super::yaml;
use orrery_api::{Path, Str, quote};
use orrery_sim::SharedSort;

pub(super) use document::type_at;
pub(super) use kinds::all as all_kinds;

/// A problem found in a text.
#[derive(Clone, PartialEq, Debug)]
pub struct Diagnostic {
    /// The affected text.
    pub span: Span,
    pub severity: Severity,
    pub issue: Issue,
    /// A suggested fix.
    pub hint: Option<Hint>,
}

/// The severity of a diagnostic.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Severity {
    /// Kubernetes rejects the manifest.
    Error,
    /// Kubernetes accepts the manifest, but it is probably unintended or has no effect in the
    /// simulation.
    Warning,
    /// Validation may reject the manifest later.
    Hint,
}

/// The problem that a diagnostic reports.
#[derive(Clone, PartialEq, Debug)]
pub enum Issue {
    /// Invalid YAML or JSON, with the message of kubectl's parser.
    Syntax(String),
    /// Text after the end of the document, which kubectl ignores.
    NotRead,
    /// A repeated key, which overrides the earlier value.
    DuplicateKey(Str),
    /// A document that is a list or a scalar instead of an object.
    NotAnObject,
    /// A missing `apiVersion`.
    NoApiVersion,
    /// A missing `kind`.
    NoKind,
    /// A kind that does not exist in the given API version.
    UnknownKind { kind: Str, api_version: Str },
    /// A kind that exists in Kubernetes but is not served here.
    NotServed(Str),
    /// A kind that is stored, but that no simulated component acts on.
    NotSimulated(Str),
    /// A field that the type does not have, with its path.
    UnknownField(Path),
    /// A value that cannot be decoded into its field, with the API server's message.
    WrongType(Str),
    /// A value outside the field's enum.
    UnknownValue {
        /// The given value.
        value: Str,
        /// The supported values.
        allowed: &'static [&'static str],
    },
}

/// A suggested fix.
#[derive(Clone, PartialEq, Debug)]
pub enum Hint {
    /// A similar valid name.
    DidYouMean(Str),
    /// The correct path of a misplaced field.
    BelongsAt(Path),
    /// Indentation with spaces instead of tabs.
    SpacesNotTabs,
    /// Quoting the value to make it a string.
    Quote,
    /// Rendering the template with another program first.
    Template,
}

/// The maximum number of diagnostics reported; the earliest ones are kept.
const DIAGNOSTICS_MAX: usize = 500;

/// The number of cached documents searched for a match. A document that moved up further is parsed
/// again.
const CACHE_LOOKAHEAD: usize = 8;

/// An incremental checker for a text being edited. Documents unchanged since the previous call are
/// not parsed again.
#[derive(Clone, Debug, Default)]
pub struct Diagnoser {
    /// The documents of the previous text, in order.
    cache: VecDeque<CachedDocument>,
}

/// The source of a document with its diagnostics.
#[derive(Clone, Debug)]
struct CachedDocument {
    lines: String,
    /// The diagnostics, with lines relative to the start of the document.
    diagnostics: Vec<Diagnostic>,
}

impl Diagnoser {
    /// Returns the diagnostics of `text` in source order.
    pub fn diagnose(&mut self, text: &str) -> Vec<Diagnostic> {
        let mut previous = std::mem::take(&mut self.cache);
        let mut diagnostics = Vec::new();
        let mut documents = Documents::new(text);
        while let Some(chunk) = documents.next_chunk()
            && diagnostics.len() <= DIAGNOSTICS_MAX
        {
            match chunk {
                Chunk::Parsed(document) => check(text, document, &mut diagnostics),
                Chunk::Unparsed(lines, lines_before) => {
                    let cached = take_cached(&mut previous, lines)
                        .unwrap_or_else(|| CachedDocument::read(lines));
                    diagnostics.extend(
                        cached
                            .diagnostics
                            .iter()
                            .map(|diagnostic| diagnostic.shift_down(lines_before)),
                    );
                    self.cache.push_back(cached);
                }
            }
        }
        diagnostics.shared_sort_by_key(|diagnostic| (diagnostic.span.from, diagnostic.severity));
        diagnostics.truncate(DIAGNOSTICS_MAX);
        diagnostics
    }
}

/// Removes and returns the cached document whose source is `lines`, discarding the entries before
/// it.
fn take_cached(previous: &mut VecDeque<CachedDocument>, lines: &str) -> Option<CachedDocument> {
    let skipped = previous.iter().take(CACHE_LOOKAHEAD).position(|cached| cached.lines == lines)?;
    previous.drain(..skipped);
    previous.pop_front()
}

impl CachedDocument {
    fn read(lines: &str) -> Self {
        let mut diagnostics = Vec::new();
        check(lines, yaml::read(lines, 0, yaml::Dialect::KUBECTL, &mut 0), &mut diagnostics);
        Self { lines: lines.to_owned(), diagnostics }
    }
}

/// Returns the diagnostics of `text` in source order.
pub fn diagnose(text: &str) -> Vec<Diagnostic> {
    Diagnoser::default().diagnose(text)
}

impl Diagnostic {
    /// Returns a copy moved down by `lines` lines.
    fn shift_down(&self, lines: u32) -> Self {
        let shift_down = |at: Pos| Pos { line: at.line + lines, ..at };
        let span = Span { from: shift_down(self.span.from), to: shift_down(self.span.to) };
        Self { span, ..self.clone() }
    }
}

fn check(text: &str, document: Result<Document, SyntaxError>, diagnostics: &mut Vec<Diagnostic>) {
    match document {
        Ok(document) if document.is_empty() => {}
        Ok(document) => document::check(&document, diagnostics),
        Err(error) => diagnostics.push(syntax_diagnostic(text, error)),
    }
}

fn syntax_diagnostic(text: &str, error: SyntaxError) -> Diagnostic {
    let line = text.lines().nth(error.at.from.line as usize - 1).unwrap_or("");
    let rest = line.chars().skip(error.at.from.column as usize - 1);
    let first_char = rest.clone().next();
    let hint = if error.problem.contains("tab character") || first_char == Some('\t') {
        Some(Hint::SpacesNotTabs)
    } else if error.problem.starts_with("invalid map key") && line.contains("{{") {
        Some(Hint::Template)
    } else if matches!(first_char, Some('@' | '`' | '%'))
        || has_unquoted_colon(&error.problem, line)
    {
        Some(Hint::Quote)
    } else {
        None
    };
    let Pos { line, column } = error.at.from;
    let to = Pos { line, column: column + (rest.count() as u32).max(1) };
    let span = Span { from: error.at.from, to };
    Diagnostic { span, severity: Severity::Error, issue: Issue::Syntax(error.problem), hint }
}

/// Returns whether the error is caused by an unquoted colon in a value, as in `image: nginx: 1.27`.
fn has_unquoted_colon(problem: &str, line: &str) -> bool {
    problem.starts_with("mapping values are not allowed") && line.matches(": ").count() > 1
}

impl fmt::Display for Issue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Syntax(problem) => f.write_str(problem),
            Self::NotRead => f.write_str("the document has ended: this is not read"),
            Self::DuplicateKey(key) => write!(f, "key {} already set in map", quote(key)),
            Self::NotAnObject => f.write_str("a manifest is an object with apiVersion and kind"),
            Self::NoApiVersion => f.write_str("apiVersion not set"),
            Self::NoKind => f.write_str("kind not set"),
            Self::UnknownKind { kind, api_version } => {
                let kind = quote(kind);
                let version = quote(api_version);
                write!(f, "no matches for kind {kind} in version {version}")
            }
            Self::NotServed(kind) => write!(f, "{kind} is valid but not simulated here"),
            Self::NotSimulated(kind) => {
                write!(f, "{kind} is stored, but nothing here acts on it")
            }
            Self::UnknownField(path) => write!(f, "unknown field {}", quote(&path.to_string())),
            Self::WrongType(text) => f.write_str(text),
            Self::UnknownValue { value, allowed } => {
                let allowed: Vec<_> = allowed.iter().map(|value| quote(value)).collect();
                let value = quote(value);
                let allowed = allowed.join(", ");
                write!(f, "Unsupported value: {value}: supported values: {allowed}")
            }
        }
    }
}

impl fmt::Display for Hint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::DidYouMean(name) => write!(f, "did you mean {}?", quote(name)),
            Self::BelongsAt(path) => write!(f, "did you mean {}?", quote(&path.to_string())),
            Self::SpacesNotTabs => f.write_str("indent with spaces, not with tabs"),
            Self::Quote => f.write_str("put it in quotes to make it text"),
            Self::Template => f.write_str("a template must be filled in before it is applied"),
        }
    }
}

impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Pos { line, column } = self.span.from;
        write!(f, "{line}:{column}: {}", self.issue)?;
        self.hint.iter().try_for_each(|hint| write!(f, " ({hint})"))
    }
}

impl std::error::Error for Diagnostic {}

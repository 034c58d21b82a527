//! Multi-document input: splits a text into manifests as kubectl does.
//!
//! A text that starts with `{` is parsed as a stream of JSON objects, falling back to YAML. Any
//! other text is YAML, split at lines that start with `---`. Models apimachinery/pkg/util/yaml
//! decoder.go YAMLOrJSONDecoder.

use std::borrow::Cow;

use super::json::{JsonError, Reader};
use super::position::{Duplicate, Pos, Span, SpanTree};
use super::yaml::{self, BooleanSyntax, Dialect};
use orrery_api::{Path, Value, bytes};

/// The maximum input size in bytes, equal to the API server's request limit.
pub const BYTES_MAX: usize = 3 * 1024 * 1024;

/// One parsed manifest. Empty documents are skipped.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Document {
    /// The parsed content.
    pub value: Value,
    /// The source spans of all keys and values.
    pub spot: SpanTree,
    /// The keys that occur more than once.
    pub duplicates: Vec<Duplicate>,
    /// The start of any ignored text after the end of the document.
    pub rest: Option<Pos>,
}

impl Document {
    /// Returns whether the document is an image profile, which is for Orrery and not for a cluster.
    #[doc(hidden)]
    pub fn is_profile(&self) -> bool {
        self.value.at("apiVersion").text().starts_with("orrery.sim/")
    }

    /// Returns whether the document is null and has no trailing text.
    pub(super) fn is_empty(&self) -> bool {
        self.value.is_null() && self.rest.is_none()
    }

    /// Returns the span of the key or list item at `path`. If the path does not exist, uses its
    /// longest existing prefix.
    pub fn key_span(&self, path: &Path) -> Span {
        self.spot.key_span(&path.0)
    }

    /// Returns the span of the value at `path`. If the path does not exist, uses its longest
    /// existing prefix.
    pub fn value_span(&self, path: &Path) -> Span {
        self.spot.value_span(&path.0)
    }
}

/// A YAML or JSON syntax error.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SyntaxError {
    /// The location of the error in the whole text.
    pub at: Span,
    /// The message that kubectl prints after `error: error parsing FILE: `. As in kubectl, its line
    /// number is relative to the document.
    pub message: String,
    /// The message without its prefix and line number, for the editor, which highlights the
    /// location.
    pub problem: String,
}

impl std::fmt::Display for SyntaxError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for SyntaxError {}

/// Parses the manifests in `text`. Like kubectl, stops at the first error; the documents before it
/// are returned too.
pub fn read(text: &str) -> (Vec<Document>, Option<SyntaxError>) {
    collect(Documents::new(&decoded(text)))
}

/// Parses like [`read`], but as `kubectl -f` does: a byte that is not UTF-8 becomes U+FFFD.
pub fn read_lossy(text: &str) -> (Vec<Document>, Option<SyntaxError>) {
    collect(Documents::new(&bytes::lossy(&decoded(text))))
}

/// Decodes UTF-16. JSON has U+FFFD for a byte that is not UTF-8, and YAML refuses one.
fn decoded(text: &str) -> Cow<'_, str> {
    match bytes::from_utf16(text) {
        Some(text) => text.into(),
        None if text.trim_start().starts_with(['{', '[']) => bytes::lossy(text),
        None => bytes::canonical(text),
    }
}

/// Parses like [`read`], but as in YAML 1.2: unquoted `yes`, `on`, `y` and the like are strings.
pub fn read_with_strict_booleans(text: &str) -> (Vec<Document>, Option<SyntaxError>) {
    read_as(text, Dialect { booleans: BooleanSyntax::Yaml12, ..Dialect::KUBECTL })
}

/// Parses like [`read`], but as another tool does.
#[doc(hidden)]
pub fn read_as(text: &str, dialect: Dialect) -> (Vec<Document>, Option<SyntaxError>) {
    collect(Documents { dialect, ..Documents::new(&decoded(text)) })
}

fn collect(all: Documents<'_>) -> (Vec<Document>, Option<SyntaxError>) {
    let mut documents = Vec::new();
    for document in all {
        match document {
            Ok(document) => documents.push(document),
            Err(error) => return (documents, Some(error)),
        }
    }
    (documents, None)
}

/// A part of the input that holds at most one manifest.
pub(super) enum Chunk<'a> {
    /// The result for a document that had to be parsed during splitting.
    Parsed(Result<Document, SyntaxError>),
    /// Unparsed YAML and the number of lines before it. It can be parsed independently of the rest.
    Unparsed(&'a str, u32),
}

/// An iterator over the documents of a text, which continues after a document with an error.
pub(super) struct Documents<'a> {
    text: &'a str,
    mode: Mode<'a>,
    /// The number of lines before `text`.
    lines_before: u32,
    dialect: Dialect,
    /// The bytes of the YAML scalars so far, with aliases expanded.
    expanded_bytes: usize,
}

enum Mode<'a> {
    /// The input exceeds `BYTES_MAX`.
    TooLong,
    /// A stream of JSON objects, of which `count` have been parsed.
    Json {
        reader: Reader<'a>,
        count: usize,
    },
    /// YAML documents. `json_error` is reported if the next one is not valid YAML either.
    Yaml {
        json_error: Option<SyntaxError>,
    },
    Ended,
}

impl<'a> Documents<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        let text = text.strip_prefix('\u{feff}').unwrap_or(text);
        let mode = if text.len() > BYTES_MAX {
            Mode::TooLong
        } else if text.trim_start().starts_with('{') {
            Mode::Json { reader: Reader::new(text), count: 0 }
        } else {
            Mode::Yaml { json_error: None }
        };
        Self { text, mode, lines_before: 0, dialect: Dialect::KUBECTL, expanded_bytes: 0 }
    }

    /// Returns the next chunk, unparsed if it can be parsed independently.
    pub(super) fn next_chunk(&mut self) -> Option<Chunk<'a>> {
        match self.mode {
            Mode::TooLong => {
                self.mode = Mode::Ended;
                let at = Span::at(Pos { line: 1, column: 1 });
                let message = format!("Request entity too large: limit is {BYTES_MAX}");
                Some(Chunk::Parsed(Err(SyntaxError { at, problem: message.clone(), message })))
            }
            Mode::Json { .. } => self.next_json(),
            Mode::Yaml { .. } => self.next_yaml(),
            Mode::Ended => None,
        }
    }

    fn next_json(&mut self) -> Option<Chunk<'a>> {
        let Mode::Json { reader, count } = &mut self.mode else { return None };
        let end = reader.mark();
        reader.skip_space();
        if reader.at_end() {
            return None;
        }
        let error = match reader.value("looking for beginning of value", 0) {
            Ok((value, span_tree)) => {
                *count += 1;
                let duplicates = std::mem::take(&mut reader.duplicates);
                return Some(Chunk::Parsed(Ok(Document {
                    value,
                    spot: span_tree,
                    duplicates,
                    rest: None,
                })));
            }
            Err(error) => error,
        };
        if *count > 1 {
            self.mode = Mode::Ended;
            return Some(Chunk::Parsed(Err(to_syntax_error(&error, error.message.clone()))));
        }
        let message = match error.is_end {
            true => "unexpected EOF".to_owned(),
            false => format!("json: offset {}: {}", error.offset, error.message),
        };
        // YAML parsing resumes after the last JSON object, on the next line if only whitespace
        // follows.
        let rest = &self.text[end.offset..];
        let space = rest.len() - rest.trim_start().len();
        let skipped = rest[..space].find('\n').map_or(space, |at| at + 1);
        self.lines_before = end.line + u32::from(rest[..skipped].ends_with('\n'));
        self.text = &rest[skipped..];
        self.mode = Mode::Yaml { json_error: Some(to_syntax_error(&error, message)) };
        self.next_chunk()
    }

    fn next_yaml(&mut self) -> Option<Chunk<'a>> {
        let Mode::Yaml { json_error } = &mut self.mode else { return None };
        let json_error = json_error.take();
        if self.text.is_empty() {
            return None;
        }
        let lines_before = self.lines_before;
        let next = match (self.take_yaml_document(), json_error) {
            (Ok(chunk), None) => Chunk::Unparsed(chunk, lines_before),
            (Err(error), json_error) => Chunk::Parsed(Err(json_error.unwrap_or(error))),
            (Ok(chunk), Some(error)) => Chunk::Parsed(
                yaml::read(chunk, lines_before, self.dialect, &mut self.expanded_bytes)
                    .map_err(|_| error),
            ),
        };
        Some(next)
    }

    /// Takes the lines up to the next separator. A leading separator belongs to the document after
    /// it.
    fn take_yaml_document(&mut self) -> Result<&'a str, SyntaxError> {
        let text = self.text;
        let mut end = 0;
        for line in text.split_inclusive('\n') {
            let line_number = self.lines_before;
            self.lines_before += 1;
            self.text = &text[end + line.len()..];
            if let Some(after) = line.strip_prefix("---") {
                let after = after.trim();
                if !after.is_empty() && !after.starts_with('#') {
                    let from = Pos { line: line_number + 1, column: 1 };
                    let length = line.trim_end().chars().count() as u32;
                    let to = Pos { column: length + 1, ..from };
                    let message = format!("invalid Yaml document separator: {after}");
                    let problem = message.clone();
                    return Err(SyntaxError { at: Span { from, to }, message, problem });
                }
                if end > 0 {
                    return Ok(&text[..end]);
                }
            }
            end += line.len();
        }
        Ok(text)
    }
}

fn to_syntax_error(error: &JsonError, message: String) -> SyntaxError {
    SyntaxError { at: Span::at(error.at), message, problem: error.message.clone() }
}

impl Iterator for Documents<'_> {
    type Item = Result<Document, SyntaxError>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            let document = match self.next_chunk()? {
                Chunk::Parsed(document) => document,
                Chunk::Unparsed(text, lines_before) => {
                    yaml::read(text, lines_before, self.dialect, &mut self.expanded_bytes)
                }
            };
            if !document.as_ref().is_ok_and(Document::is_empty) {
                return Some(document);
            }
        }
    }
}

#[cfg(test)]
mod tests;

//! PrefixWriter: writes the `Name: value` lines of a description, indented two spaces per level.
//!
//! Models kubectl/pkg/describe PrefixWriter and its helpers for labels, annotations and times.

use std::fmt::Display;

use crate::last_applied::LAST_APPLIED;
use orrery_api::{Codec, Timestamp, Value, age};
use orrery_cli_runtime::printers::escaped;
use orrery_cli_runtime::printers::tabwriter::TabWriter;
use orrery_cli_runtime::text::Text;
use orrery_sim::Time;

/// Maximum length in bytes of an inline annotation. Longer values get their own lines, truncated to
/// this length.
const MAX_ANNOTATION_LEN: usize = 140;

/// A buffer for one description.
#[derive(Clone, Debug)]
pub struct PrefixWriter {
    writer: TabWriter,
}

impl PrefixWriter {
    /// Creates a writer that aligns tab-separated columns.
    pub fn new() -> Self {
        Self { writer: TabWriter::description() }
    }

    /// Creates a writer that leaves tabs as they are, for output that kubectl does not align.
    pub fn unaligned() -> Self {
        Self { writer: TabWriter::raw() }
    }

    /// Takes the text written so far.
    pub fn take(&mut self) -> Text {
        self.writer.take()
    }

    /// Ends the current block of aligned columns.
    pub fn flush(&mut self) {
        self.writer.flush();
    }

    /// Writes a line of tab-separated cells. If `text` has several lines, only the first is
    /// indented.
    pub fn line(&mut self, level: usize, text: impl AsRef<str>) {
        let text = "  ".repeat(level) + &escaped(text.as_ref());
        for line in text.split('\n') {
            self.writer.line(line.split('\t').map(Text::from).collect());
        }
    }

    /// Writes `name: value`.
    pub fn field(&mut self, level: usize, name: &str, value: impl Display) {
        self.line(level, format!("{name}:\t{value}"));
    }

    /// Writes `name: value` unless the value is empty.
    pub fn field_if_set(&mut self, level: usize, name: &str, value: &str) {
        if !value.is_empty() {
            self.field(level, name, value);
        }
    }

    /// Writes a field whose value is a timestamp.
    pub fn time(&mut self, level: usize, name: &str, value: &Value) {
        self.field(level, name, format_time(value));
    }

    /// Writes an object's name, and its namespace if it has one.
    pub fn heading(&mut self, object: &Value) {
        let meta = object.at("metadata");
        self.field(0, "Name", meta.at("name").text());
        self.field_if_set(0, "Namespace", meta.at("namespace").text());
    }

    pub fn labels_and_annotations(&mut self, object: &Value) {
        self.pairs("Labels", object.at_path(&["metadata", "labels"]));
        self.annotations("Annotations", object.at_path(&["metadata", "annotations"]));
    }

    /// Writes a map as `key=value` lines under `title`.
    pub fn pairs(&mut self, title: &str, map: &Value) {
        let pairs = map.as_map().into_iter().flat_map(|fields| fields.iter());
        let lines: Vec<String> =
            pairs.map(|(key, value)| format!("{key}={}", value.text())).collect();
        self.lines(title, &lines);
    }

    /// Writes `lines` aligned under `title`, or `<none>` if there are none.
    pub fn lines(&mut self, title: &str, lines: &[String]) {
        let Some((first, rest)) = lines.split_first() else {
            return self.field(0, title, "<none>");
        };
        self.field(0, title, first);
        for line in rest {
            self.line(0, format!("\t{line}"));
        }
    }

    /// Writes annotations, except the last applied configuration. Models printAnnotationsMultiline.
    pub fn annotations(&mut self, title: &str, map: &Value) {
        let mut lines: Vec<String> = Vec::new();
        let all = map.as_map().into_iter().flat_map(|fields| fields.iter());
        for (key, value) in all.filter(|(key, _)| *key != LAST_APPLIED) {
            let value = value.text();
            let value = value.strip_suffix('\n').unwrap_or(value);
            if value.len() + key.len() + 2 <= MAX_ANNOTATION_LEN && !value.contains('\n') {
                lines.push(format!("{key}: {value}"));
                continue;
            }
            lines.push(format!("{key}:"));
            lines.extend(value.split('\n').map(|line| format!("  {}", shorten(line))));
        }
        self.lines(title, &lines);
    }
}

fn shorten(line: &str) -> String {
    let max = MAX_ANNOTATION_LEN - 2;
    match line.char_indices().find(|(at, c)| at + c.len_utf8() > max) {
        Some((end, _)) => format!("{}...", &line[..end]),
        None => line.to_owned(),
    }
}

/// Formats a timestamp in RFC 1123 format. A missing one is Go's zero time.
pub(crate) fn format_time(value: &Value) -> String {
    match value {
        Value::Null => "Mon, 01 Jan 0001 00:00:00 +0000".to_owned(),
        value => Timestamp::load(value).rfc1123(),
    }
}

/// Returns `Terminating (lasts <age>)` if the object has a deletion timestamp.
pub(crate) fn terminating(object: &Value, now: Time) -> Option<String> {
    let deleted = object.at_path(&["metadata", "deletionTimestamp"]);
    let since = (!deleted.is_null()).then(|| age::since(Some(Timestamp::load(deleted)), now))?;
    Some(format!("Terminating (lasts {since})"))
}

/// Returns `text`, or `<none>` if it is empty.
pub(crate) fn or_none(text: &str) -> &str {
    if text.is_empty() { "<none>" } else { text }
}

/// Returns a boolean field's value, defaulting to `false` as in Go.
pub(crate) fn is_true(value: &Value) -> bool {
    value.as_bool().unwrap_or(false)
}

/// Formats a scalar without quotes; null becomes the empty string.
pub(crate) fn scalar(value: &Value) -> String {
    match value {
        Value::Str(text) => text.to_string(),
        Value::Null => String::new(),
        other => other.to_json(),
    }
}

/// Joins a list of strings with `separator`.
pub(crate) fn joined(list: &Value, separator: &str) -> String {
    list.items().iter().map(Value::text).collect::<Vec<_>>().join(separator)
}

/// Writes the `Kind/name` of the object's controller owner reference, if any.
pub(crate) fn controlled_by(writer: &mut PrefixWriter, object: &Value) {
    let owners = object.at_path(&["metadata", "ownerReferences"]).items();
    if let Some(owner) = owners.iter().find(|owner| is_true(owner.at("controller"))) {
        let kind = owner.at("kind").text();
        let name = owner.at("name").text();
        writer.field(0, "Controlled By", format!("{kind}/{name}"));
    }
}

/// Formats a map as Go formats labels, `a=b,c=d`, or as `<none>` if it is empty.
pub(crate) fn format_labels(map: &Value) -> String {
    let pairs = map.as_map().into_iter().flat_map(|fields| fields.iter());
    let pairs: Vec<String> = pairs.map(|(key, value)| format!("{key}={}", value.text())).collect();
    or_none(&pairs.join(",")).to_owned()
}

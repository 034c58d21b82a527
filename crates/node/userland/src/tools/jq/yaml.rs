//! YAML as yq reads and prints it: keys keep their order, and values their spelling.

use std::collections::BTreeMap;

use super::value::Json;
use orrery_api::{Step, Value};
use orrery_manifest::{self as manifest, Span, SpanTree};
use orrery_sim::budget::BYTES_MAX;
use orrery_sim::{Printout, SharedSort};

/// The documents that have been read, as far as they affect the output.
#[derive(Default)]
pub(super) struct Yaml {
    /// The source text of each value that fits on one line, by its key and its JSON.
    spellings: BTreeMap<String, String>,
    /// The number of `#` in the sources that are not part of a string.
    comment_marks: isize,
    has_anchors: bool,
    /// Whether quotes and flow style are dropped, as with `-P`.
    pub is_pretty: bool,
    pub indent: usize,
}

/// Returns the key of a spelling. An item of a list has the key of that list.
fn spelling_key(key: &str, value: &Json) -> String {
    format!("{key}:{}", value.to_json())
}

/// Returns the text of a span that lies on one line.
fn source<'a>(lines: &[&'a str], Span { from, to }: Span) -> Option<&'a str> {
    let line = lines.get((from.line as usize).checked_sub(1)?).filter(|_| from.line == to.line)?;
    let line = Some(line).filter(|line| line.len() < 1 << 12)?;
    let offset = |column: u32| {
        line.char_indices().nth((column as usize).saturating_sub(1)).map_or(line.len(), |it| it.0)
    };
    line.get(offset(from.column)..offset(to.column))
}

impl Yaml {
    /// Parses the documents of a text.
    pub(super) fn read(&mut self, text: &str) -> Result<Vec<Json>, Printout> {
        let (documents, error) = manifest::read_with_strict_booleans(text);
        if let Some(error) = error {
            return Err(format!("yaml: line {}: {}", error.at.from.line, error.problem).into());
        }
        self.comment_marks += text.matches('#').count() as isize;
        let lines: Vec<&str> = text.lines().collect();
        self.has_anchors |= lines.iter().any(|line| line.contains(": &") || line.contains("- &"));
        let convert = |it: &manifest::Document| {
            self.convert(&it.value, (&it.spot, &lines), &mut Vec::new(), "")
        };
        Ok(documents.iter().map(convert).collect())
    }

    fn convert(
        &mut self,
        value: &Value,
        origin: (&SpanTree, &[&str]),
        path: &mut Vec<Step>,
        key: &str,
    ) -> Json {
        let (spans, lines) = origin;
        let mut child = |step, value, key| {
            path.push(step);
            let found = (spans.key_span(path).from, self.convert(value, origin, path, key));
            path.pop();
            found
        };
        let converted = match value {
            Value::Null => Json::Null,
            Value::Bool(value) => Json::Bool(*value),
            Value::Int(number) => Json::Number(*number as f64),
            Value::Float(number) => Json::Number(*number),
            Value::Str(text) => Json::Text(text.clone()),
            Value::List(items) => Json::array(
                items
                    .iter()
                    .enumerate()
                    .map(|(at, it)| child(Step::Index(at), it, key).1)
                    .collect(),
            ),
            Value::Map(fields) => {
                let entries =
                    fields.iter().map(|(key, it)| (key, child(Step::Key(key.clone()), it, key)));
                let mut entries: Vec<_> = entries.collect();
                entries.shared_sort_by(|a, b| a.1.0.cmp(&b.1.0));
                Json::object(entries.into_iter().map(|(key, (_, it))| (key.clone(), it)).collect())
            }
        };
        self.comment_marks -= value.text().matches('#').count() as isize;
        let is_flow = |text: &&str| converted.node().is_none() || text.starts_with(['[', '{']);
        let text = source(lines, spans.value_span(path)).filter(is_flow);
        // Only the text of a value that reads back as that value can stand for it.
        let is_same = |text: &&str| match manifest::read_with_strict_booleans(&format!("a: {text}"))
        {
            (documents, None) => documents.first().is_some_and(|it| it.value.at("a") == value),
            _ => false,
        };
        let is_kept = |text: &&str| !self.is_pretty || !text.starts_with(['[', '{', '"', '\'']);
        let is_unusual = |text: &&str| converted.node().is_some() || *text != scalar(&converted);
        if let Some(text) = text.filter(is_kept).filter(is_unusual).filter(is_same) {
            self.spellings.insert(spelling_key(key, &converted), text.to_owned());
        }
        converted
    }

    /// Returns what the output loses of the sources, if anything.
    pub(super) fn losses(&self) -> Option<&'static str> {
        match (self.comment_marks > 0, self.has_anchors) {
            (true, true) => Some("comments and anchors"),
            (true, false) => Some("comments"),
            (false, true) => Some("anchors"),
            (false, false) => None,
        }
    }

    /// Formats a document that was found under `key`.
    pub(super) fn format(&self, value: &Json, key: &str) -> String {
        let mut out = String::new();
        self.write(value, key, 0, &mut out);
        out
    }

    /// Returns the text of a value that is written on one line.
    fn inline(&self, value: &Json, key: &str) -> Option<String> {
        let spelling = || self.spellings.get(&spelling_key(key, value)).cloned();
        let is_block = |text: &str| {
            text.contains('\n')
                && !text.starts_with([' ', '\n', '\t'])
                && !text.contains(|c: char| c.is_control() && c != '\n' && c != '\t')
        };
        let is_nested = !value.items().is_empty() || value.as_str().is_some_and(is_block);
        (value.size() < 1 << 16)
            .then(spelling)
            .flatten()
            .or_else(|| (!is_nested).then(|| scalar(value)))
    }

    /// Writes a value whose lines start at `column`; the first one is already indented.
    fn write(&self, value: &Json, key: &str, column: usize, out: &mut String) {
        if let Some(text) = self.inline(value, key) {
            return *out += &(text + "\n");
        }
        let margin = " ".repeat(column);
        if let Json::Text(text) = value {
            let breaks = text.len() - text.trim_end_matches('\n').len();
            *out += ["|-\n", "|\n", "|+\n"][breaks.min(2)];
            for line in text.split_terminator('\n').take(1 + BYTES_MAX / column.max(1)) {
                out.extend([if line.is_empty() { "" } else { &margin }, line, "\n"]);
            }
        }
        for (at, item) in value.items().iter().enumerate() {
            if out.len() > BYTES_MAX {
                // The caller reports the exceeded limit.
                return;
            }
            *out += if at > 0 { &margin } else { "" };
            let name = value.key(at);
            let Some(key) = name.as_str() else {
                *out += "- ";
                self.write(item, key, column + 2, out);
                continue;
            };
            *out += &if is_old_boolean(key) { key.to_owned() } else { scalar(&name) };
            match self.inline(item, key) {
                Some(text) if text.is_empty() => *out += ":",
                None if item.node().is_some() => {
                    *out += &format!(":\n{margin}{}", " ".repeat(self.indent))
                }
                _ => *out += ": ",
            }
            self.write(item, key, column + self.indent, out);
        }
    }
}

fn is_old_boolean(text: &str) -> bool {
    ["y", "n", "yes", "no", "on", "off"].iter().any(|it| it.eq_ignore_ascii_case(text))
}

/// Formats a value on one line. A string is quoted only if it must be.
fn scalar(value: &Json) -> String {
    let Json::Text(text) = value else { return value.to_json() };
    let is_plain = text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '/')
        && text.len() > 5
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "-./_".contains(c));
    match () {
        () if is_plain => text.to_string(),
        () if text.contains(char::is_control) => value.to_json(),
        // The emitter folds long lines at spaces.
        () => match manifest::to_yaml(&Value::Str(text.clone())).trim_end() {
            quoted if quoted.starts_with('"') => value.to_json(),
            quoted if quoted.starts_with('\'') => format!("'{}'", text.replace('\'', "''")),
            _ => text.to_string(),
        },
    }
}

//! Edits of a manifest's text that keep its comments and layout, in YAML or JSON.
//!
//! Invariant: an edit is returned only if the new text parses to exactly the wanted documents.

#[cfg(test)]
mod tests;

use std::ops::Range;

use orrery_api::{Step, Value};
use orrery_manifest::{Document, Pos, read, to_yaml};

/// Returns the value at a path; null if there is none.
pub fn value_at<'a>(value: &'a Value, path: &[Step]) -> &'a Value {
    path.iter().fold(value, |value, step| match step {
        Step::Key(key) => value.at(key),
        Step::Index(index) => value.items().get(*index).unwrap_or(Value::null()),
    })
}

fn value_at_mut<'a>(value: &'a mut Value, path: &[Step]) -> Option<&'a mut Value> {
    path.iter().try_fold(value, |value, step| match step {
        Step::Key(key) => Some(value.entry(key)),
        Step::Index(index) => {
            let items = value.make_list();
            items.extend((*index == items.len()).then_some(Value::Null));
            items.get_mut(*index)
        }
    })
}

/// Returns `text` with a field of its `index`th document set. Missing parents are created, and
/// the index after the last item of a list adds an item.
pub fn set(text: &str, index: usize, path: &[Step], value: &Value) -> Option<String> {
    let editor = Editor::new(text, index)?;
    let mut wanted = editor.values();
    *value_at_mut(&mut wanted[index], path)? = value.clone();
    let depth = (0..=path.len()).rev().find(|depth| editor.has(&path[..*depth]))?;
    let (known, rest) = path.split_at(depth);
    let present = value_at(&editor.document().value, known);
    let new = value_at(&wanted[index], known);
    let attempts = match rest.first() {
        Some(Step::Key(key)) if !present.is_empty() => {
            editor.insertions(known, &Value::map([(key.clone(), new.at(key).clone())]))
        }
        Some(Step::Index(_)) if !present.is_empty() => editor.additions(known, value),
        _ => editor.replacements(known, new),
    };
    first_that_parses_to(attempts?, &wanted)
}

/// Returns `text` without a field of its `index`th document, or the maps that this empties.
pub fn remove(text: &str, index: usize, path: &[Step]) -> Option<String> {
    let editor = Editor::new(text, index)?;
    let (Step::Key(key), parent) = path.split_last()? else { return None };
    let mut wanted = editor.values();
    let fields = value_at_mut(&mut wanted[index], parent)?.make_map();
    fields.remove(key)?;
    match fields.is_empty() {
        true => remove(text, index, parent),
        false => first_that_parses_to(editor.removals(path)?, &wanted),
    }
}

/// Returns `text` with a further document at its end.
pub fn append(text: &str, value: &Value) -> Option<String> {
    let editor = Editor::new(text, 0)?;
    let mut wanted = editor.values();
    wanted.push(value.clone());
    let start = if text.ends_with('\n') { "" } else { "\n" };
    let json = format!("{start}{}\n", value.to_json_pretty().trim_end());
    let yaml = format!("{start}---\n{}", to_yaml(value));
    let endings = [json, yaml].into_iter().skip(usize::from(!text.trim_start().starts_with('{')));
    let attempts = endings.map(|it| text.to_owned() + &it.replace('\n', editor.newline()));
    first_that_parses_to(attempts.collect(), &wanted)
}

fn first_that_parses_to(attempts: Vec<String>, wanted: &[Value]) -> Option<String> {
    attempts.into_iter().find(|text| {
        let (documents, error) = read(text);
        error.is_none() && documents.iter().map(|it| &it.value).eq(wanted)
    })
}

/// Formats a value as YAML in flow style.
fn flow(value: &Value) -> String {
    match value {
        Value::Map(fields) => {
            let entries = fields.iter().map(|(key, value)| format!("{key}: {}", flow(value)));
            format!("{{{}}}", entries.collect::<Vec<_>>().join(", "))
        }
        Value::List(items) => {
            format!("[{}]", items.iter().map(flow).collect::<Vec<_>>().join(", "))
        }
        scalar => to_yaml(scalar).trim_end().to_owned(),
    }
}

/// A text and one of its documents. Its methods return the texts that may have the wanted effect.
struct Editor<'a> {
    text: &'a str,
    documents: Vec<Document>,
    index: usize,
}

impl<'a> Editor<'a> {
    fn new(text: &'a str, index: usize) -> Option<Self> {
        let (documents, None) = read(text) else { return None };
        (index < documents.len()).then_some(Self { text, documents, index })
    }

    fn document(&self) -> &Document {
        &self.documents[self.index]
    }

    fn values(&self) -> Vec<Value> {
        self.documents.iter().map(|it| it.value.clone()).collect()
    }

    fn newline(&self) -> &'static str {
        if self.text.contains("\r\n") { "\r\n" } else { "\n" }
    }

    fn has(&self, path: &[Step]) -> bool {
        let Some((last, parent)) = path.split_last() else { return true };
        let parent = value_at(&self.document().value, parent);
        match last {
            Step::Key(key) => parent.as_map().is_some_and(|it| it.contains_key(key)),
            Step::Index(index) => *index < parent.items().len(),
        }
    }

    /// Returns the byte offset of a position.
    fn offset(&self, at: Pos) -> Option<usize> {
        let lines = self.text.split_inclusive('\n').take(at.line.checked_sub(1)? as usize);
        let start: usize = lines.map(str::len).sum();
        let before = self.text[start..].chars().take(at.column.checked_sub(1)? as usize);
        Some(start + before.map(char::len_utf8).sum::<usize>())
    }

    fn line_start(&self, at: usize) -> usize {
        self.text[..at].rfind('\n').map_or(0, |end| end + 1)
    }

    fn starts_line(&self, at: usize) -> bool {
        self.text[self.line_start(at)..at].trim().is_empty()
    }

    /// Returns the end of the last line of the block entry whose key is at `at`, before its line
    /// break.
    fn entry_end(&self, at: usize) -> usize {
        let mut start = self.line_start(at);
        let (indent, mut end) = (at - start, at);
        for (number, line) in self.text[start..].split_inclusive('\n').enumerate() {
            let content = line.trim_start();
            let depth = line.len() - content.len();
            if number == 0 || !content.is_empty() && !content.starts_with('#') {
                if number > 0 && depth < indent + usize::from(!content.starts_with("- ")) {
                    break;
                }
                end = start + line.trim_end_matches(['\r', '\n']).len();
            }
            start += line.len();
        }
        end
    }

    fn splice(&self, range: Range<usize>, new: &str) -> String {
        [&self.text[..range.start], new, &self.text[range.end..]].concat()
    }

    /// Adds the one entry of `entry` to the map at `path`: after `image`, or else at its start.
    fn insertions(&self, path: &[Step], entry: &Value) -> Option<Vec<String>> {
        let fields = value_at(&self.document().value, path).as_map()?;
        let position = |key: &str| {
            self.document().spot.key_span(&[path, &[Step::Key(key.into())]].concat()).from
        };
        let is_container = fields.contains_key("image");
        let first = || fields.iter().map(|(key, _)| position(key)).min();
        let key = if is_container { position("image") } else { first()? };
        let at = self.offset(key)?;
        let line_break = self.newline().to_owned() + &" ".repeat(key.column as usize - 1);
        let block = to_yaml(entry).lines().collect::<Vec<_>>().join(&line_break);
        let is_json = self.text[at..].starts_with('"');
        let inline = if is_json { entry.to_json() } else { flow(entry) };
        let gap = if self.starts_line(at) { &line_break } else { " " };
        let inline = self.splice(at..at, &format!("{},{gap}", &inline[1..inline.len() - 1]));
        let (start, end) = (self.line_start(at), self.entry_end(at));
        // Comments directly above a key belong to it.
        let comments = self.text[..start].split_inclusive('\n').rev();
        let comments = comments.take_while(|line| line.trim_start().starts_with('#'));
        let top = start - comments.map(str::len).sum::<usize>();
        let block = match is_container || !self.starts_line(at) {
            true => self.splice(end..end, &(line_break.clone() + &block)),
            false => {
                self.splice(top..top, &[&self.text[start..at], &block, self.newline()].concat())
            }
        };
        Some(if is_json { vec![inline, block] } else { vec![block, inline] })
    }

    /// Adds an item to the end of the list at `path`.
    fn additions(&self, path: &[Step], item: &Value) -> Option<Vec<String>> {
        let spans = &self.document().spot;
        let (key, list) = (self.offset(spans.key_span(path).from)?, spans.value_span(path));
        let first = self.offset(spans.value_span(&[path, &[Step::Index(0)]].concat()).from)?;
        let dash = self.text[self.line_start(first)..].find(|c: char| c != ' ')?;
        let line_break = self.newline().to_owned() + &" ".repeat(dash);
        let block = to_yaml(&vec![item.clone()].into());
        let block: String = block.lines().flat_map(|line| [&line_break, line]).collect();
        let (end, bracket) = (self.entry_end(key), self.text[..self.offset(list.to)?].rfind(']'));
        let inline = if self.text[key..].starts_with('"') { item.to_json() } else { flow(item) };
        let inline = bracket.map(|at| self.splice(at..at, &format!(", {inline}")));
        Some([self.splice(end..end, &block)].into_iter().chain(inline).collect())
    }

    /// Replaces the value at `path`.
    fn replacements(&self, path: &[Step], new: &Value) -> Option<Vec<String>> {
        let span = self.document().spot.value_span(path);
        let range = self.offset(span.from)?..self.offset(span.to)?;
        let old = self.text.get(range.clone())?;
        let key = self.offset(self.document().spot.key_span(path).from)?;
        let inline = if self.text[key..].starts_with('"') { new.to_json() } else { flow(new) };
        let strings = value_at(&self.document().value, path).as_str().zip(new.as_str());
        let in_same_quotes = strings.map(|(from, to)| old.replacen(from, to, 1));
        let forms = in_same_quotes.into_iter().chain([inline.clone(), format!(" {inline}")]);
        Some(forms.map(|form| self.splice(range.clone(), &form)).collect())
    }

    /// Removes the entry at `path`.
    fn removals(&self, path: &[Step]) -> Option<Vec<String>> {
        let spans = &self.document().spot;
        let at = self.offset(spans.key_span(path).from)?;
        let end = self.offset(spans.value_span(path).to)?;
        let line_end = self.text[..self.line_start(at)].trim_end_matches(['\r', '\n']).len();
        let mut attempts = Vec::new();
        if let Some(rest) = self.text[end..].trim_start().strip_prefix(',') {
            attempts.push(self.splice(at..self.text.len() - rest.trim_start().len(), ""));
        } else if let Some(before) = self.text[..at].trim_end().strip_suffix(',') {
            attempts.push(self.splice(before.len()..end, ""));
        }
        attempts.push(self.splice(line_end..self.entry_end(at), ""));
        Some(attempts)
    }
}

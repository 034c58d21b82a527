//! Edits within lines, in any style. Most methods return the texts that may have the wanted effect.

use std::ops::Range;

use orrery_api::{Step, Value};
use orrery_manifest::{Pos, Span, to_yaml};

use crate::source::Source;
use crate::{Edit, has, lines, value_at};

/// Formats a value as YAML in flow style.
fn flow(value: &Value) -> String {
    match value {
        Value::Map(fields) => {
            let entries = fields
                .iter()
                .map(|(key, value)| format!("{}: {}", flow(&key.clone().into()), flow(value)));
            format!("{{{}}}", entries.collect::<Vec<_>>().join(", "))
        }
        Value::List(items) => {
            format!("[{}]", items.iter().map(flow).collect::<Vec<_>>().join(", "))
        }
        scalar => {
            let plain = to_yaml(scalar).trim_end().to_owned();
            if plain.contains([',', '[', ']', '{', '}', '\n']) { scalar.to_json() } else { plain }
        }
    }
}

fn is_scalar(value: &Value) -> bool {
    !matches!(value, Value::Map(_) | Value::List(_) | Value::Null)
}

impl Source<'_> {
    /// Makes the leading edits that each replace one key or one scalar, all in one pass. Returns
    /// their number with the text.
    pub(crate) fn replace_tokens(&self, edits: &[Edit]) -> Option<(usize, String)> {
        self.documents.first()?;
        let tokens = edits.iter().map_while(|edit| self.token(edit));
        let tokens: std::collections::BTreeMap<usize, (usize, String)> =
            tokens.map(|(range, new)| (range.start, (range.end, new))).collect();
        if tokens.len() < 2 {
            return None;
        }
        let mut wanted = self.value().clone();
        edits[..tokens.len()].iter().try_for_each(|edit| edit.apply_to(&mut wanted))?;
        let mut text = String::new();
        let mut copied = 0;
        for (start, (end, new)) in &tokens {
            text += self.text.get(copied..*start)?;
            text += new;
            copied = *end;
        }
        text += &self.text[copied..];
        Some((tokens.len(), self.first_of(vec![text], &wanted)?))
    }

    /// Returns the place of the one key or scalar that an edit replaces, and its new text.
    fn token(&self, edit: &Edit) -> Option<(Range<usize>, String)> {
        match edit {
            Edit::Set(path, new) if is_scalar(new) => {
                let present = Some(value_at(self.value(), &path.0)).filter(|it| is_scalar(it))?;
                let range = self.range(self.spans().value_span(&path.0))?;
                let old = self.text.get(range.clone())?;
                let strings = present.as_str().zip(new.as_str());
                let written = match strings.filter(|_| old.starts_with(['"', '\''])) {
                    Some((from, to)) => old.replacen(from, to, 1),
                    None if self.is_json() => new.to_json(),
                    None => flow(new),
                };
                Some((range, written))
            }
            Edit::Move(from, to) if has(self.value(), &from.0) && !has(self.value(), &to.0) => {
                let (Step::Key(old), parent) = from.0.split_last()? else { return None };
                let [Step::Key(new)] = to.0.strip_prefix(parent)? else { return None };
                let range = self.range(self.spans().key_span(&from.0))?;
                Some((range.clone(), self.text.get(range)?.replacen(old.as_str(), new, 1)))
            }
            _ => None,
        }
    }

    /// Returns the byte offset of a position.
    fn offset(&self, at: Pos) -> Option<usize> {
        let start = *self.starts.get(at.line.checked_sub(1)? as usize)?;
        let before = self.text[start..].chars().take(at.column.checked_sub(1)? as usize);
        Some(start + before.map(char::len_utf8).sum::<usize>())
    }

    fn range(&self, span: Span) -> Option<Range<usize>> {
        Some(self.offset(span.from)?..self.offset(span.to)?)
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
        let row = self.starts.partition_point(|start| *start <= at) - 1;
        let last = lines::entry_end(&self.lines, row, at - self.starts[row]) - 1;
        self.starts[last] + self.lines[last].len()
    }

    fn splice(&self, range: Range<usize>, new: &str) -> String {
        [&self.text[..range.start], new, &self.text[range.end..]].concat()
    }

    /// Adds the one entry of `entry` to the map at `path`: after `image`, or else at its start.
    pub(crate) fn insertions(&self, path: &[Step], entry: &Value) -> Option<Vec<String>> {
        let fields = value_at(self.value(), path).as_map()?;
        let position =
            |key: &str| self.spans().key_span(&[path, &[Step::Key(key.into())]].concat()).from;
        let is_container = fields.contains_key("image");
        let first = || fields.iter().map(|(key, _)| position(key)).min();
        let key = if is_container { position("image") } else { first()? };
        let at = self.offset(key)?;
        let line_break = "\n".to_owned() + &" ".repeat(key.column as usize - 1);
        let block = to_yaml(entry).lines().collect::<Vec<_>>().join(&line_break);
        let is_json = self.text[at..].starts_with('"');
        let inline = if is_json { entry.to_json() } else { flow(entry) };
        let gap = if self.starts_line(at) { &line_break } else { " " };
        let inline = self.splice(at..at, &format!("{},{gap}", &inline[1..inline.len() - 1]));
        let start = self.line_start(at);
        let end = self.entry_end(at);
        // Comments directly above a key belong to it.
        let comments = self.text[..start].split_inclusive('\n').rev();
        let comments = comments.take_while(|line| line.trim_start().starts_with('#'));
        let top = start - comments.map(str::len).sum::<usize>();
        let block = match is_container || !self.starts_line(at) {
            true => self.splice(end..end, &(line_break.clone() + &block)),
            false => self.splice(top..top, &[&self.text[start..at], &block, "\n"].concat()),
        };
        Some(if is_json { vec![inline, block] } else { vec![block, inline] })
    }

    /// Adds an item to the end of the list at `path`.
    pub(crate) fn additions(&self, path: &[Step], item: &Value) -> Option<Vec<String>> {
        let spans = self.spans();
        let key = self.offset(spans.key_span(path).from)?;
        let list = spans.value_span(path);
        let first = self.offset(spans.value_span(&[path, &[Step::Index(0)]].concat()).from)?;
        let dash = self.text[self.line_start(first)..].find(|c: char| c != ' ')?;
        let line_break = "\n".to_owned() + &" ".repeat(dash);
        let block = to_yaml(&vec![item.clone()].into());
        let block: String = block.lines().flat_map(|line| [&line_break, line]).collect();
        let end = self.entry_end(key);
        let bracket = self.text[..self.offset(list.to)?].rfind(']');
        let inline = if self.text[key..].starts_with('"') { item.to_json() } else { flow(item) };
        let inline = bracket.map(|at| self.splice(at..at, &format!(", {inline}")));
        Some([self.splice(end..end, &block)].into_iter().chain(inline).collect())
    }

    /// Replaces the value at `path`.
    pub(crate) fn replacements(&self, path: &[Step], new: &Value) -> Option<Vec<String>> {
        let range = self.range(self.spans().value_span(path))?;
        let old = self.text.get(range.clone())?;
        let key = self.offset(self.spans().key_span(path).from)?;
        let inline = if self.text[key..].starts_with('"') { new.to_json() } else { flow(new) };
        let strings = value_at(self.value(), path).as_str().zip(new.as_str());
        let in_same_quotes = strings.map(|(from, to)| old.replacen(from, to, 1));
        let forms = in_same_quotes.into_iter().chain([inline.clone(), format!(" {inline}")]);
        Some(forms.map(|form| self.splice(range.clone(), &form)).collect())
    }

    /// Removes the entry at `path`.
    pub(crate) fn removals(&self, path: &[Step]) -> Option<Vec<String>> {
        let spans = self.spans();
        let at = self.offset(spans.key_span(path).from)?;
        let end = self.offset(spans.value_span(path).to)?;
        let line_end = self.text[..self.line_start(at)].trim_end_matches('\n').len();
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

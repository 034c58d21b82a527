//! Changes the text of one document as little as possible.
//!
//! Where no edit of single lines works, the smallest enclosing entry is written anew, below its
//! comments. Invariant: a text is returned only if it parses to exactly the wanted values.

use std::ops::Range;

use orrery_api::{Path, Step, Value};
use orrery_edit::value_at;
use orrery_manifest::{Document, read, to_yaml};

use super::{Change, DocumentEdit};
use crate::object::has;
use crate::{Field, text};

/// The most list items of which each is tried without its dash.
const DASHES_MAX: usize = 20;

pub(super) fn apply(
    text: &str,
    edit: &DocumentEdit,
    change: &Change,
    answers: &[Field],
) -> Option<String> {
    let source = Source::read(text, edit.document)?;
    let full = |path: &Path| [&edit.root.0[..], &path.0].concat();
    match change {
        Change::Set(path, value) => source.set(&full(path), value),
        Change::Ask(path) => {
            let answer = answers.first()?.value.as_str();
            source.set(&full(path), &answer.parse().map_or_else(|_| answer.into(), Value::Int))
        }
        Change::Remove(paths) => source.remove(&paths.iter().map(full).collect::<Vec<_>>()),
        Change::Move(from, to) => source.relocate(&full(from), &full(to)),
    }
}

/// Returns the place of a path in a value, which is created if it is missing.
fn slot<'a>(value: &'a mut Value, path: &[Step]) -> Option<&'a mut Value> {
    path.iter().try_fold(value, |value, step| match step {
        Step::Key(key) => Some(value.entry(key)),
        Step::Index(index) => {
            let items = value.make_list();
            items.extend((*index == items.len()).then_some(Value::Null));
            items.get_mut(*index)
        }
    })
}

/// Removes a field and the maps that this empties, and returns the outermost removed path.
fn take<'a>(value: &mut Value, path: &'a [Step]) -> Option<&'a [Step]> {
    let (Step::Key(key), parent) = path.split_last()? else { return None };
    let fields = slot(value, parent)?.make_map();
    fields.remove(key)?;
    // An empty selector or `emptyDir` means something else than a missing one.
    let is_needless = matches!(parent.last(), Some(Step::Key(name))
        if !name.ends_with("elector") && name != "emptyDir");
    if fields.is_empty() && is_needless { take(value, parent) } else { Some(path) }
}

/// The lines of a map entry in block style.
struct Entry {
    rows: Range<usize>,
    /// The column of the key, before which the line is ASCII.
    column: usize,
}

struct Source<'a> {
    text: &'a str,
    lines: Vec<String>,
    documents: Vec<Document>,
    index: usize,
}

impl<'a> Source<'a> {
    fn read(text: &'a str, index: usize) -> Option<Self> {
        let (documents, None) = read(text) else { return None };
        documents.get(index)?;
        Some(Self { text, lines: text::owned_lines(text), documents, index })
    }

    fn value(&self) -> &Value {
        &self.documents[self.index].value
    }

    /// Returns the lines as a text, if the document then is `wanted`.
    fn verified(&self, lines: &[String], wanted: &Value) -> Option<String> {
        let text = text::join(lines);
        let (documents, None) = read(&text) else { return None };
        let is_wanted =
            documents.len() == self.documents.len() && documents[self.index].value == *wanted;
        is_wanted.then_some(text)
    }

    fn is_json(&self) -> bool {
        self.text.trim_start().starts_with('{')
    }

    fn entry(&self, path: &[Step]) -> Option<Entry> {
        if self.is_json() {
            return None;
        }
        let Step::Key(_) = path.last()? else { return None };
        let span = self.documents[self.index].spot.key_span(path);
        let row = text::row_of(span);
        let column = span.from.column.checked_sub(1)? as usize;
        let margin = self.lines.get(row)?.get(..column)?;
        let rows = row..text::entry_end(&self.lines, row, column);
        margin.chars().all(|c| c == ' ' || c == '-').then_some(Entry { rows, column })
    }

    fn spliced(&self, rows: Range<usize>, new: &[String]) -> Vec<String> {
        [&self.lines[..rows.start], new, &self.lines[rows.end..]].concat()
    }

    fn set(&self, path: &[Step], value: &Value) -> Option<String> {
        let mut wanted = self.value().clone();
        *slot(&mut wanted, path)? = value.clone();
        let depth = (0..=path.len()).rfind(|depth| has(self.value(), &path[..*depth]))?;
        let known = &path[..depth];
        let is_insertion = depth < path.len() && !value_at(self.value(), known).is_empty();
        let is_nested = matches!(value_at(&wanted, known), Value::Map(_) | Value::List(_));
        let in_block_style = if depth == 0 {
            self.add_to_root(path, &wanted)
        } else if is_nested && !is_insertion {
            self.change_dashes(known, &wanted).or_else(|| self.rewrite_entry(known, &wanted))
        } else {
            None
        };
        in_block_style
            .or_else(|| orrery_edit::set(self.text, self.index, path, value))
            .or_else(|| self.rewrite(known, &wanted))
    }

    /// Adds a top-level field in the customary order.
    fn add_to_root(&self, path: &[Step], wanted: &Value) -> Option<String> {
        let Step::Key(key) = path.first()? else { return None };
        let previous = match key.as_str() {
            "apiVersion" => return None,
            "kind" => "apiVersion",
            "metadata" => "kind",
            _ => "metadata",
        };
        let entry = self.entry(&[Step::Key(previous.into())])?;
        let new = block(key, wanted.at(key), entry.column);
        self.verified(&self.spliced(entry.rows.end..entry.rows.end, &new), wanted)
    }

    /// Turns a map into a list or back, or joins two items, by adding or removing dashes.
    fn change_dashes(&self, path: &[Step], wanted: &Value) -> Option<String> {
        let entry = self.entry(path)?;
        let inner = entry.rows.start + 1..entry.rows.end;
        let mut children: Vec<usize> =
            inner.clone().filter(|row| text::is_content(&self.lines[*row])).collect();
        let first = *children.first()?;
        let column = text::indent(&self.lines[first]);
        children.retain(|row| text::indent(&self.lines[*row]) == column);
        if !text::is_item(&self.lines[first]) {
            let mut lines = self.lines.clone();
            for row in inner {
                lines[row] = text::shift(&lines[row], 0, 2);
            }
            lines[first] = format!("{}- {}", " ".repeat(column), lines[first].trim_start());
            return self.verified(&lines, wanted);
        }
        [&children[..]].into_iter().chain(children.chunks(1).take(DASHES_MAX)).find_map(|rows| {
            let mut lines = self.lines.clone();
            for row in rows {
                lines[*row] = lines[*row].replacen('-', " ", 1);
            }
            self.verified(&lines, wanted)
        })
    }

    fn remove(&self, paths: &[Vec<Step>]) -> Option<String> {
        let mut wanted = self.value().clone();
        let mut lines = self.lines.clone();
        let mut is_kept = vec![true; lines.len()];
        for path in paths {
            let Some(entry) = self.entry(take(&mut wanted, path)?) else { continue };
            is_kept[entry.rows.clone()].fill(false);
            // The next field of a list item takes over the dash.
            let margin = lines[entry.rows.start].get(..entry.column)?.to_owned();
            let next = lines[entry.rows.end..].iter_mut().find(|line| text::is_content(line));
            if let Some(next) = next.filter(|line| text::indent(line) == entry.column) {
                *next = margin + next.trim_start();
            }
        }
        let mut is_kept = is_kept.into_iter();
        lines.retain(|_| is_kept.next() == Some(true));
        let parent = paths.first()?.split_last()?.1;
        self.verified(&lines, &wanted).or_else(|| self.rewrite(parent, &wanted))
    }

    fn relocate(&self, from: &[Step], to: &[Step]) -> Option<String> {
        if !has(self.value(), from) || !value_at(self.value(), to).is_empty() {
            return None;
        }
        let value = value_at(self.value(), from);
        let mut wanted = self.value().clone();
        *slot(&mut wanted, to)? = value.clone();
        self.rename(from, to, wanted.clone()).or_else(|| {
            let copied = self.copy_lines(from, to, &wanted).or_else(|| self.set(to, value))?;
            Source::read(&copied, self.index)?.remove(&[from.to_vec()])
        })
    }

    /// Changes the key in place, or only the indentation of its entry, if that is enough.
    fn rename(&self, from: &[Step], to: &[Step], mut wanted: Value) -> Option<String> {
        let (Step::Key(old), Step::Key(new)) = (from.last()?, to.last()?) else { return None };
        take(&mut wanted, from)?;
        let spans = &self.documents[self.index].spot;
        let mut lines = self.lines.clone();
        if old == new {
            let entry = self.entry(from)?;
            let parent = to.split_last()?.1;
            let column = match value_at(self.value(), parent) {
                Value::Null => self.entry(parent)?.column + 2,
                _ => spans.value_span(to).from.column.checked_sub(1)? as usize,
            };
            for row in entry.rows {
                lines[row] = text::shift(&lines[row], entry.column, column);
            }
        } else {
            let span = spans.key_span(from);
            let line = lines.get_mut(text::row_of(span))?;
            let (at, _) = line.char_indices().nth(span.from.column.checked_sub(1)? as usize)?;
            *line = line[..at].to_owned() + &line[at..].replacen(old.as_str(), new, 1);
        }
        self.verified(&lines, &wanted)
    }

    /// Repeats the lines of an entry at another path.
    fn copy_lines(&self, from: &[Step], to: &[Step], wanted: &Value) -> Option<String> {
        let Step::Key(key) = to.last()? else { return None };
        let entry = self.entry(from)?;
        let prepared = self.set(to, &Value::Int(1))?;
        let prepared = Source::read(&prepared, self.index)?;
        let place = prepared.entry(to)?;
        let lines = self.lines[entry.rows].iter();
        let mut new: Vec<_> = lines.map(|it| text::shift(it, entry.column, place.column)).collect();
        let row = place.rows.start;
        let margin = &prepared.lines[row][..place.column];
        new[0] = format!("{margin}{key}:{}", new[0].split_once(':')?.1);
        self.verified(&prepared.spliced(row..row + 1, &new), wanted)
    }

    /// Writes the smallest entry around `path` anew, or else the whole text.
    fn rewrite(&self, path: &[Step], wanted: &Value) -> Option<String> {
        if self.is_json() {
            let json = |value: &Value| value.to_json_pretty().trim_end().to_owned();
            let mut all: Vec<_> = self.documents.iter().map(|it| json(&it.value)).collect();
            all[self.index] = json(wanted);
            return self.verified(&all, wanted);
        }
        let mut depths = (1..=path.len()).rev();
        depths.find_map(|depth| self.rewrite_entry(&path[..depth], wanted)).or_else(|| {
            let rows = usize::from(self.text.starts_with("---"))..self.lines.len();
            let mut new = self.comments(rows.clone(), 0);
            new.extend(text::owned_lines(&to_yaml(wanted)));
            self.verified(&self.spliced(rows, &new), wanted)
        })
    }

    fn rewrite_entry(&self, path: &[Step], wanted: &Value) -> Option<String> {
        let Step::Key(key) = path.last()? else { return None };
        let entry = self.entry(path)?;
        let mut new = block(key, value_at(wanted, path), entry.column);
        let margin = &self.lines[entry.rows.start][..entry.column];
        new.first_mut()?.replace_range(..entry.column, margin);
        let new = [self.comments(entry.rows.clone(), entry.column), new].concat();
        self.verified(&self.spliced(entry.rows, &new), wanted)
    }

    fn comments(&self, rows: Range<usize>, column: usize) -> Vec<String> {
        let lines = text::structure(self.text);
        let comments = lines[rows].iter().map(|line| line[text::code(line).len()..].trim());
        comments.filter(|it| !it.is_empty()).map(|it| text::shift(it, 0, column)).collect()
    }
}

fn block(key: &str, value: &Value, column: usize) -> Vec<String> {
    let yaml = to_yaml(&Value::map([(key, value.clone())]));
    yaml.lines().map(|line| text::shift(line, 0, column)).collect()
}

//! Edits of whole lines, in block style.
//!
//! Where no smaller edit works, the smallest enclosing entry is written anew, below its comments.

use std::ops::Range;

use orrery_api::{Path, Step, Value};
use orrery_manifest::to_yaml;

use crate::path::take;
use crate::source::Source;
use crate::{Edit, lines as text, value_at};

/// The most list items of which each is tried without its dash.
const DASHES_MAX: usize = 20;
const SEPARATORS: [char; 6] = [' ', ',', '[', ']', '{', '}'];

/// The lines of a map entry in block style.
struct Entry {
    rows: Range<usize>,
    /// The column of the key, before which the line is ASCII.
    column: usize,
}

impl Source<'_> {
    fn entry(&self, path: &[Step]) -> Option<Entry> {
        if self.is_json() {
            return None;
        }
        let Step::Key(_) = path.last()? else { return None };
        let span = self.spans().key_span(path);
        let row = text::row_of(span);
        let column = span.from.column.checked_sub(1)? as usize;
        let margin = self.lines.get(row)?.get(..column)?;
        let rows = row..text::entry_end(&self.lines, row, column);
        margin.chars().all(|c| c == ' ' || c == '-').then_some(Entry { rows, column })
    }

    fn spliced(&self, rows: Range<usize>, new: &[String]) -> Vec<String> {
        [&self.lines[..rows.start], new, &self.lines[rows.end..]].concat()
    }

    /// Adds a top-level field: one of the header in the customary order, and any other at the end.
    pub(crate) fn add_to_root(&self, key: &str, wanted: &Value) -> Option<String> {
        let keys = self.value().as_map()?.iter().map(|(key, _)| key.as_str());
        let row_of = |key: &&str| self.spans().key_span(&[Step::Key((*key).into())]).from;
        let previous = match key {
            "apiVersion" => return None,
            "kind" => "apiVersion",
            "metadata" => "kind",
            _ => keys.max_by_key(row_of)?,
        };
        let entry = self.entry(&[Step::Key(previous.into())])?;
        let new = block(key, wanted.at(key), entry.column);
        self.verified(&self.spliced(entry.rows.end..entry.rows.end, &new), wanted)
    }

    /// Turns a map into a list or back, or joins two items, by adding or removing dashes.
    pub(crate) fn change_dashes(&self, path: &[Step], wanted: &Value) -> Option<String> {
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

    /// Removes the lines of entries in block style, and may leave their comments in their place.
    pub(crate) fn remove_lines(&self, paths: &[Path], keeps_comments: bool) -> Option<String> {
        let mut wanted = self.value().clone();
        let mut edited = self.lines.clone();
        let mut is_removed = vec![false; edited.len()];
        for path in paths {
            let entry = self.entry(take(&mut wanted, &path.0)?)?;
            is_removed[entry.rows.clone()].fill(true);
            // The next field of a list item takes over the dash.
            let margin = edited[entry.rows.start].get(..entry.column)?.to_owned();
            let next = edited[entry.rows.end..].iter_mut().find(|line| text::is_content(line));
            if let Some(next) = next.filter(|line| text::indent(line) == entry.column) {
                *next = margin + next.trim_start();
            }
        }
        let mut kept = Vec::new();
        let rows = edited.into_iter().zip(text::structure(self.text)).zip(is_removed);
        for ((line, structure), is_removed) in rows {
            let comment = text::comment(structure);
            if !is_removed {
                kept.push(line);
            } else if keeps_comments && !comment.is_empty() {
                kept.push(text::shift(comment, 0, text::indent(structure)));
            }
        }
        self.verified(&kept, &wanted)
    }

    /// Changes the key in place, or only the indentation of its entry, if that is enough.
    pub(crate) fn rename(&self, from: &[Step], to: &[Step], wanted: &Value) -> Option<String> {
        let (Step::Key(old), Step::Key(new)) = (from.last()?, to.last()?) else { return None };
        let spans = self.spans();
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
        self.verified(&lines, wanted)
    }

    /// Repeats the lines of an entry at another path.
    pub(crate) fn copy_lines(&self, from: &[Step], to: &[Step], wanted: &Value) -> Option<String> {
        let Step::Key(key) = to.last()? else { return None };
        let entry = self.entry(from)?;
        let prepared = self.edit(&Edit::Set(Path(to.to_vec()), Value::Int(1)))?;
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
    pub(crate) fn rewrite(&self, path: &[Step], wanted: &Value) -> Option<String> {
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
            new.extend(text::owned(&to_yaml(wanted)));
            self.rewritten(rows, &new, wanted)
        })
    }

    pub(crate) fn rewrite_entry(&self, path: &[Step], wanted: &Value) -> Option<String> {
        let Step::Key(key) = path.last()? else { return None };
        let entry = self.entry(path)?;
        let mut new = block(key, value_at(wanted, path), entry.column);
        let margin = &self.lines[entry.rows.start][..entry.column];
        new.first_mut()?.replace_range(..entry.column, margin);
        let first = &self.lines[entry.rows.start];
        new[0] += &first[text::code(first).len()..];
        let inner = self.comments(entry.rows.start + 1..entry.rows.end, entry.column);
        self.rewritten(entry.rows, &[inner, new].concat(), wanted)
    }

    /// Replaces lines by new ones, unless those lose an anchor, an alias or digits as of `1.10`.
    fn rewritten(&self, rows: Range<usize>, new: &[String], wanted: &Value) -> Option<String> {
        let is_fragile = |word: &&str| match word.strip_prefix(['&', '*']) {
            Some(name) => text::is_word(name),
            None => word.contains('.') && word.ends_with('0') && word.parse::<f64>().is_ok(),
        };
        let old = text::structure(self.text);
        let words = old[rows.clone()].iter().flat_map(|it| text::code(it).split(SEPARATORS));
        if words.filter(is_fragile).any(|word| !new.iter().any(|line| line.contains(word))) {
            return None;
        }
        self.verified(&self.spliced(rows, new), wanted)
    }

    fn comments(&self, rows: Range<usize>, column: usize) -> Vec<String> {
        let lines = text::structure(self.text);
        let comments = lines[rows].iter().map(|line| text::comment(line));
        comments.filter(|it| !it.is_empty()).map(|it| text::shift(it, 0, column)).collect()
    }
}

fn block(key: &str, value: &Value, column: usize) -> Vec<String> {
    let yaml = to_yaml(&Value::map([(key, value.clone())]));
    yaml.lines().map(|line| text::shift(line, 0, column)).collect()
}

//! Restores the indentation that a paste has lost, from the schema of each document's kind.
//!
//! `nesting` lists every block in which a line may stand, and `document` drops the readings that
//! validation speaks against. If several remain, the user chooses: `type: NodePort` below a
//! Service's `selector` may be the Service's type or a label.
//!
//! Invariant: only white space changes.

mod document;
mod line;
mod nesting;
#[cfg(test)]
mod tests;

use line::Line;
use nesting::Place;

/// The spaces for each level.
const INDENT: usize = 2;

/// The most lines that are placed for one file, summed over all readings.
const STEPS_MAX: usize = 30_000;

/// What the schema says about the indentation of a file. Lines count from 1.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Reading {
    /// No document has lost its indentation.
    Intact,
    /// There is one reading, which first differs from the file at `line`.
    Restored { line: u32, text: String },
    /// The `key` at `line` may stand under each of the field paths `parents`. An empty path is the
    /// top level.
    Ambiguous { line: u32, key: String, parents: Vec<String> },
    /// The schema does not place this line: it has an unknown field or kind, or starts a block of
    /// text, or the file is too large.
    Unreadable { line: u32 },
}

/// A document that has lost its indentation.
struct Flat<'a> {
    lines: Vec<Line<'a>>,
    /// The place of each line in each reading. There is at least one reading.
    readings: Vec<Vec<Place>>,
}

impl Flat<'_> {
    /// Returns the index of the first line on which the readings differ.
    fn fork(&self) -> Option<usize> {
        let first = &self.readings[0];
        (0..self.lines.len()).find(|at| self.readings.iter().any(|it| it[*at] != first[*at]))
    }

    /// Returns the possible places of the line at the fork, innermost first.
    fn choices(&self, fork: usize) -> Vec<Place> {
        let mut places: Vec<Place> = self.readings.iter().map(|it| it[fork].clone()).collect();
        places.dedup();
        places
    }
}

/// Reads the indentation of a file.
pub fn read(text: &str) -> Reading {
    let documents = match flat_documents(text) {
        Ok(documents) if documents.is_empty() => return Reading::Intact,
        Ok(documents) => documents,
        Err(line) => return Reading::Unreadable { line },
    };
    for document in &documents {
        let Some(fork) = document.fork() else { continue };
        let line = &document.lines[fork];
        let key = line.content().and_then(|it| it.key);
        return Reading::Ambiguous {
            line: line.number(),
            key: key.as_deref().unwrap_or(line.code()).to_owned(),
            parents: document.choices(fork).iter().map(|it| it.parent.to_string()).collect(),
        };
    }
    let restored = indent(text, &documents);
    match text.lines().zip(restored.lines()).position(|(old, new)| old != new) {
        Some(index) => Reading::Restored { line: index as u32 + 1, text: restored },
        None => Reading::Intact,
    }
}

/// Answers [`Reading::Ambiguous`] with the index of a parent. Returns the text with each document
/// indented up to its next open question.
pub fn choose(text: &str, parent: usize) -> Option<String> {
    let mut documents = flat_documents(text).ok()?;
    let document = documents.iter_mut().find(|it| it.fork().is_some())?;
    let fork = document.fork()?;
    let chosen = document.choices(fork).into_iter().nth(parent)?;
    document.readings.retain(|reading| reading[fork] == chosen);
    let answered = document.lines[0].index;
    // Another document with a question stays flat, so that its question is asked too.
    documents.retain(|it| it.lines[0].index == answered || it.fork().is_none());
    Some(indent(text, &documents))
}

/// Returns the documents that have lost their indentation, or the line that cannot be placed.
fn flat_documents(text: &str) -> Result<Vec<Flat<'_>>, u32> {
    let all = text.lines().enumerate().filter_map(|(index, line)| Line::new(index, line));
    let mut all = all.peekable();
    let mut steps = STEPS_MAX;
    let mut documents = Vec::new();
    while all.peek().is_some() {
        let is_content = |line: &Line<'_>| line.indent > 0 || line.code() != "---";
        let lines: Vec<Line<'_>> = all.by_ref().take_while(is_content).collect();
        let readings = document::readings(&lines, &mut steps);
        documents.push((lines, readings));
    }
    let mut flat = Vec::new();
    if documents.iter().all(|(_, readings)| readings.is_none()) {
        return Ok(flat);
    }
    for (lines, readings) in documents {
        if let Some(readings) =
            readings.or_else(|| document::readings_beside_loss(&lines, &mut steps))
        {
            flat.push(Flat { lines, readings: readings? });
        }
    }
    Ok(flat)
}

/// Indents the lines of each document up to its fork. A comment goes with the line below it.
fn indent(text: &str, documents: &[Flat<'_>]) -> String {
    let mut out: Vec<String> = text.split_inclusive('\n').map(str::to_owned).collect();
    for document in documents {
        let settled = document.fork().unwrap_or(document.lines.len());
        let mut next = document.lines[0].index;
        for (at, line) in document.lines.iter().enumerate() {
            let depth = if at < settled { document.readings[0][at].depth } else { 0 };
            let margin = " ".repeat(depth * INDENT);
            for comment in out[next..line.index].iter_mut().filter(|it| it.contains('#')) {
                *comment = format!("{margin}{}", comment.trim_start());
            }
            let old = &out[line.index];
            let ending = &old[old.trim_end().len()..];
            out[line.index] = format!("{margin}{}{ending}", line.normalized());
            next = line.index + 1;
        }
    }
    out.concat()
}

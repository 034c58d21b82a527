//! Turns a file or a pasted text into the rows of the table of grades.
//!
//! Invariant: every file gets a row, and so does every data row of a form's export.

use std::sync::Arc;

use super::links::{self, Link};
use super::records::{self, RECORDS_MAX, Record};
use super::text::{is_session, restore_session};
use super::{GradeError, GradeRow, HandIn, header};

/// A row of the table before it is graded: a hand-in, and what else its row of a form has.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Submission {
    pub hand_in: HandIn,
    /// The reason why there is nothing to replay.
    pub error: Option<GradeError>,
    /// The form's columns, each with its index in `cells`.
    columns: Arc<[(Column, usize)]>,
    cells: Arc<[String]>,
}

/// A column of a form's export. Equal columns of several files are one column of the table.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Column {
    /// A heading, and the number of earlier columns that have it too.
    Named(String, usize),
    /// The position, from 1, of a column without a heading.
    Numbered(usize),
}

impl Submission {
    /// Reads a session, a form's export, or a text with links. Any other text is one submission,
    /// so that it gets a row with an error.
    pub fn all_in(source: &str, text: &str) -> Vec<Self> {
        if is_session(text) {
            return vec![Self::new(source.to_owned(), Ok(restore_session(text)))];
        }
        let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
        let mut found = match records::read(source, &text) {
            Some(records) if records.len() > RECORDS_MAX => {
                vec![Self::new(source.to_owned(), Err(GradeError::Unread))]
            }
            Some(records) => in_sheet(source, records),
            None => in_text(source, &text),
        };
        match &mut found[..] {
            [] => found.push(Self::new(source.to_owned(), Ok(text))),
            [only] => only.hand_in.source = source.to_owned(),
            _ => {}
        }
        found
    }

    /// Returns the columns of all the forms that some submissions came from.
    pub fn columns(all: &[Self]) -> Vec<Column> {
        let mut columns = Vec::new();
        for form in all.chunk_by(|one, next| Arc::ptr_eq(&one.columns, &next.columns)) {
            for (column, _) in form[0].columns.iter() {
                if !columns.contains(column) {
                    columns.push(column.clone());
                }
            }
        }
        columns
    }

    /// Returns the text in a column; empty if this submission's form lacks that column.
    pub fn cell(&self, column: &Column) -> &str {
        let found = self.columns.iter().find(|(own, _)| own == column);
        found.and_then(|(_, at)| self.cells.get(*at)).map_or("", String::as_str)
    }

    /// Returns the row of a submission that has nothing to replay.
    pub fn failed_row(&self) -> Option<GradeRow> {
        Some(GradeRow::failed(&self.hand_in.source, self.error.clone()?))
    }

    fn new(source: String, text: Result<String, GradeError>) -> Self {
        let error = text.as_ref().err().cloned();
        let hand_in = HandIn { source, text: text.unwrap_or_default() };
        Self { hand_in, error, columns: Arc::default(), cells: Arc::default() }
    }
}

fn in_sheet(source: &str, mut records: Vec<Record>) -> Vec<Submission> {
    let headings = header::take(&mut records, records::is_export(source));
    let columns: Arc<[_]> = other_columns(&headings, &records).into();
    let mut found = Vec::new();
    for record in &records {
        let cells: Arc<[_]> = record.cells.iter().map(|cell| links::remove(cell)).collect();
        for submission in in_record(source, record) {
            found.push(Submission { columns: columns.clone(), cells: cells.clone(), ..submission });
        }
    }
    found
}

/// Returns a sheet's columns, except those that hold only links and those that are wholly empty.
fn other_columns(headings: &[String], records: &[Record]) -> Vec<(Column, usize)> {
    let width = records.iter().map(|record| record.cells.len()).fold(headings.len(), usize::max);
    let column = |at: usize| {
        let mut cells = records.iter().map(|record| record.cell(at));
        let is_blank = cells.clone().all(str::is_empty);
        let has_text = cells.any(|cell| !links::remove(cell).is_empty());
        let Some(heading) = headings.get(at).filter(|heading| !heading.is_empty()) else {
            return has_text.then_some((Column::Numbered(at + 1), at));
        };
        let earlier = headings[..at].iter().filter(|other| *other == heading).count();
        (has_text || is_blank).then(|| (Column::Named(heading.clone(), earlier), at))
    };
    (0..width).filter_map(column).collect()
}

/// Reads the links in a text. If half of the lines end in one, every line gets a row.
fn in_text(source: &str, text: &str) -> Vec<Submission> {
    let text = links::unwrap(text);
    let lines = text.lines().map(str::trim).zip(1..).filter(|(line, _)| !line.is_empty());
    let is_item =
        |line: &str| !line.contains('<') && line.rsplit(' ').next().is_some_and(links::has_link);
    let items = lines.clone().filter(|(line, _)| is_item(line)).count();
    let is_list = items > 1 && 2 * items >= lines.clone().count();
    let lines = lines.filter(|(line, _)| is_list || links::has_link(line));
    let records = lines.map(|(text, line)| Record { line, cells: vec![text.to_owned()] });
    records.flat_map(|record| in_record(source, &record)).collect()
}

/// Returns a submission for each link in a record, or one with an error.
fn in_record(source: &str, record: &Record) -> Vec<Submission> {
    let mut links: Vec<Link> = links::find(&record.cells.join("\n"));
    if links.is_empty() {
        links.push(Err(GradeError::NoLink));
    }
    let source = format!("{source}:{}", record.line);
    links.into_iter().map(|link| Submission::new(source.clone(), link)).collect()
}

#[cfg(test)]
mod tests;

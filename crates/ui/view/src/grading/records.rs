//! Splits a form's export, or cells that were pasted from a spreadsheet, into records.
//!
//! Invariant: a quote that is never closed does not swallow the rows below it.

use csv_core::{ReadFieldResult, ReaderBuilder};

use super::links;

/// Maximum number of records in a file.
pub(super) const RECORDS_MAX: usize = 20_000;
/// Maximum number of cells in a record. The last one takes the text of any others.
const COLUMNS_MAX: usize = 256;

/// A row of a sheet.
pub(super) struct Record {
    /// The line of the file in which it starts.
    pub line: usize,
    pub cells: Vec<String>,
}

impl Record {
    /// Returns `None` for a blank row.
    fn new(line: usize, mut cells: Vec<String>) -> Option<Self> {
        if cells.len() > COLUMNS_MAX {
            let rest = cells.split_off(COLUMNS_MAX - 1);
            cells.push(rest.join(" "));
        }
        let cells = cells.iter().map(|cell| links::unwrap(cell).trim().to_owned()).collect();
        Some(Self { line, cells }).filter(|record| record.filled() > 0)
    }

    pub(super) fn cell(&self, at: usize) -> &str {
        self.cells.get(at).map_or("", String::as_str)
    }

    /// Returns the number of cells that are not empty.
    pub(super) fn filled(&self) -> usize {
        self.cells.iter().filter(|cell| !cell.is_empty()).count()
    }

    pub(super) fn link_column(&self) -> Option<usize> {
        self.cells.iter().position(|cell| links::has_link(cell))
    }

    /// Returns whether a link has a cell to itself, beside other cells.
    fn has_link_cell(&self) -> bool {
        let is_link = |it: &String| !it.contains([' ', '\t', ',', ';', '"']) && links::has_link(it);
        self.filled() > 1 && self.cells.iter().any(is_link)
    }
}

/// Returns the records of a file whose name or text shows that it is a sheet. Of a longer one, it
/// returns just over [`RECORDS_MAX`].
pub(super) fn read(name: &str, text: &str) -> Option<Vec<Record>> {
    let candidates = b";,\t".iter().map(|delimiter| (*delimiter, split(text, *delimiter)));
    let (delimiter, records) = candidates.max_by_key(|(_, records)| fit(records))?;
    let is_sheet = match delimiter {
        b'\t' => records.iter().any(|it| it.filled() > 1 && it.link_column().is_some()),
        // A letter has commas too, but its greeting ends with one.
        _ => {
            let (with_link, divided, _) = fit(&records);
            let has_greeting = records.first()?.filled() == 1 && text.contains(", ");
            with_link > 1 || with_link == 1 && 2 * divided > records.len() && !has_greeting
        }
    };
    (is_export(name) || is_sheet).then_some(records)
}

/// Returns whether a file's name says that it is a sheet.
pub(super) fn is_export(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    name.ends_with(".csv") || name.ends_with(".tsv")
}

/// Rates a delimiter: by the links that it sets apart, the records that it divides, and the cells.
fn fit(records: &[Record]) -> (usize, usize, usize) {
    let with_link = records.iter().filter(|it| it.has_link_cell()).count();
    let divided = records.iter().filter(|it| it.cells.len() > 1).count();
    (with_link, divided, records.iter().map(|it| it.cells.len()).sum())
}

/// Splits a text whose lines end in LF.
fn split(text: &str, delimiter: u8) -> Vec<Record> {
    let mut reader = ReaderBuilder::new().delimiter(delimiter).build();
    let mut buffer = vec![0; text.len() + 1];
    let mut records = Vec::new();
    let mut rest = text.as_bytes();
    let mut line = 1;
    while !rest.is_empty() && records.len() <= RECORDS_MAX {
        if let Some(after) = rest.strip_prefix(b"\n") {
            rest = after;
            line += 1;
            continue;
        }
        let start = rest;
        let mut cells = Vec::new();
        let mut has_stray_quote = false;
        loop {
            let (result, read, written) = reader.read_field(rest, &mut buffer);
            let cell = String::from_utf8_lossy(&buffer[..written]).into_owned();
            let is_closed = match result {
                ReadFieldResult::Field { .. } => is_quoted(&rest[..read.saturating_sub(1)]),
                _ => is_quoted(&rest[..read]),
            };
            has_stray_quote |= cell.contains('\n') && !is_closed;
            cells.push(cell);
            rest = &rest[read..];
            if !matches!(result, ReadFieldResult::Field { record_end: false }) {
                break;
            }
        }
        let raw = String::from_utf8_lossy(&start[..start.len() - rest.len()]);
        // Excel takes the delimiter from such a line.
        let is_hint = line == 1 && raw.starts_with("sep=");
        if has_stray_quote {
            records.extend(split_unquoted(&raw, delimiter, line).take(RECORDS_MAX + 1));
        } else if !is_hint {
            records.extend(Record::new(line, cells));
        }
        line += raw.matches('\n').count();
    }
    records
}

fn is_quoted(field: &[u8]) -> bool {
    let quotes = field.iter().filter(|byte| **byte == b'"').count();
    field.trim_ascii_end().ends_with(b"\"") && quotes.is_multiple_of(2)
}

/// Splits lines in which a quote is an ordinary character.
fn split_unquoted(text: &str, delimiter: u8, first_line: usize) -> impl Iterator<Item = Record> {
    text.lines().zip(first_line..).filter_map(move |(text, line)| {
        Record::new(line, text.split(char::from(delimiter)).map(str::to_owned).collect())
    })
}

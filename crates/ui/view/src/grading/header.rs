//! Tells a sheet's header from the row of a learner who gave no link.
//!
//! A header has text above the links, and no number above a number. In pasted cells, which often
//! lack a header, it must also have text above a number. Any other row is a learner's.

use super::records::Record;

/// Removes the header and any titles above it from the records, and returns its cells.
pub(super) fn take(records: &mut Vec<Record>, is_export: bool) -> Vec<String> {
    let Some(at) = position(records, is_export) else { return Vec::new() };
    let header = records.remove(at);
    records.retain(|record| record.line > header.line || record.filled() > 1);
    header.cells
}

fn position(records: &[Record], is_export: bool) -> Option<usize> {
    let first_link = records.iter().position(|record| record.link_column().is_some());
    let sample_at = first_link.unwrap_or(records.len().checked_sub(1)?);
    let sample = &records[sample_at];
    // A title fills one cell.
    let at = records[..sample_at].iter().position(|it| it.filled() >= sample.filled().min(2))?;
    is_header(&records[at], sample, is_export).then_some(at)
}

/// Returns whether a record has the headings for `sample`, which is a learner's row.
fn is_header(record: &Record, sample: &Record, is_export: bool) -> bool {
    let link_column = sample.link_column();
    let above_link = link_column.map(|at| record.cell(at));
    if above_link.is_some_and(|cell| cell.is_empty() || cell.starts_with("http")) {
        return false;
    }
    let others = (0..record.cells.len()).filter(|at| Some(*at) != link_column);
    let above_values: Vec<&str> =
        others.filter(|at| is_value(sample.cell(*at))).map(|at| record.cell(at)).collect();
    let has_value = above_values.iter().any(|cell| is_value(cell));
    let names_value = above_values.iter().any(|cell| !cell.is_empty());
    !has_value && (is_export || names_value)
}

/// Returns whether a cell is a number, a date or a mail address.
fn is_value(cell: &str) -> bool {
    let digits = cell.chars().filter(char::is_ascii_digit).count();
    let letters = cell.chars().filter(|c| c.is_ascii_alphabetic() || !c.is_ascii()).count();
    let is_address = cell.contains('@') && !cell.contains(' ');
    // A heading may give an example, as in `ID (20260001)`.
    (digits > letters || is_address) && !cell.contains('(')
}

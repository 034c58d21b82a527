//! Tells a sheet's header from the row of a learner who gave no link.
//!
//! Invariant: a doubtful row counts as a learner's, so that it gets an error and is not lost.

use super::links::has_link;
use super::records::Record;

/// Words in the headings of the columns that identify a response.
const LEARNER_WORDS: &str =
    "name student learner id email time timestamp 이름 성명 학번 학생 학습자 타임스탬프";
/// Words in the heading of the column of links.
const LINK_WORDS: &str = "link links url hand-in submission 링크 링크를 주소 제출물";
/// Words with which a learner says that there is no link.
const NEGATIONS: &str = "no not lost later 없음 없습니다 안";

/// Removes the header and any titles above it from the records, and returns its cells.
pub(super) fn take(records: &mut Vec<Record>) -> Vec<String> {
    let Some(at) = position(records) else { return Vec::new() };
    let header = records.remove(at);
    records.retain(|record| record.line > header.line || record.filled() > 1);
    header.cells
}

fn position(records: &[Record]) -> Option<usize> {
    let first_link = records.iter().position(|record| record.link_column().is_some());
    let sample_at = first_link.unwrap_or(records.len().checked_sub(1)?);
    let sample = &records[sample_at];
    // A title fills one cell.
    let at = records[..sample_at].iter().position(|it| it.filled() >= sample.filled().min(2))?;
    is_header(&records[at], sample).then_some(at)
}

/// Returns whether a record has the headings for `sample`, which is a learner's row.
fn is_header(record: &Record, sample: &Record) -> bool {
    let link_column = sample.link_column();
    let above_link = link_column.map_or("", |at| record.cell(at));
    let others = (0..record.cells.len()).filter(|at| Some(*at) != link_column);
    let mut pairs = others.map(|at| (record.cell(at), sample.cell(at)));
    let has_value = pairs.clone().any(|(above, below)| is_value(above) && is_value(below));
    if has_value || above_link.starts_with("http") {
        return false;
    }
    let is_heading = |(above, below): (&str, &str)| {
        let names_value = !above.is_empty() && !above_link.is_empty() && is_value(below);
        names_value || has_word(above, LEARNER_WORDS) && !has_word(below, LEARNER_WORDS)
    };
    let is_alone = record.filled() == 1 || !above_link.contains(' ');
    pairs.any(is_heading) || is_alone && names_links(above_link)
}

/// Returns whether a text reads like the heading of a column of links.
pub(super) fn names_links(text: &str) -> bool {
    has_word(text, LINK_WORDS) && !has_word(text, NEGATIONS) && !has_link(text)
}

/// Returns whether a cell is a number, a date or a mail address.
fn is_value(cell: &str) -> bool {
    let digits = cell.chars().filter(char::is_ascii_digit).count();
    let letters = cell.chars().filter(|c| c.is_ascii_alphabetic() || !c.is_ascii()).count();
    let is_address = cell.contains('@') && !cell.contains(' ');
    // A heading may give an example, as in `ID (20260001)`.
    (digits > letters || is_address) && !has_word(cell, LEARNER_WORDS)
}

fn has_word(cell: &str, words: &str) -> bool {
    let mut own = cell.split([' ', '\n', '_', '(', ')', ':', '?', '*', '/']);
    own.any(|own| words.split(' ').any(|word| word.eq_ignore_ascii_case(own)))
}

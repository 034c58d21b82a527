//! What stands before every line: line numbers, the `>` of a quotation or the `+` of a diff.

use orrery_finding_texts::repair as say;

use crate::repair::Repair;
use crate::{Finding, Fix, text};

/// Returns what follows the gutter of a line, if it has one.
fn after_gutter(line: &str) -> Option<&str> {
    if let Some(rest) = line.strip_prefix(['>', '+']) {
        return Some(rest);
    }
    let number = line.trim_start();
    let rest = number.trim_start_matches(|c: char| c.is_ascii_digit());
    if rest.len() == number.len() {
        return None;
    }
    let after_bar = rest.trim_start().strip_prefix(['|', '│']);
    Some(after_bar.or(rest.strip_prefix([':', '.', '\t'])).unwrap_or(rest))
}

/// Returns the first row of a manifest behind a gutter.
fn first_row(text: &str) -> Option<usize> {
    let lines = text::structure(text);
    let row_of = |key: &str| {
        let has_key = |rest: &str| rest.trim_start().starts_with(key);
        lines.iter().position(|line| after_gutter(line).is_some_and(has_key))
    };
    let row = row_of("kind:")?.min(row_of("metadata:")?);
    Some(row_of("apiVersion:").map_or(row, |it| it.min(row)))
}

/// Returns whether the numbers stand on lines of their own, between those of the manifest.
fn is_interleaved(text: &str) -> bool {
    let lines = text.lines().filter(|line| !line.is_empty());
    lines.step_by(2).take(3).eq(["1", "2", "3"])
}

/// Returns the first row that was pasted into a manifest with the `+` of a diff.
fn first_added_row(text: &str) -> Option<usize> {
    let lines = text::structure(text);
    let kind = lines.iter().position(|line| line.starts_with("kind:"))?;
    let is_added = |line: &str| line.starts_with("+  ") && !text::key(&line[1..]).is_empty();
    (kind..lines.len()).find(|row| is_added(lines[*row]))
}

pub(crate) fn check(text: &str) -> Option<Finding> {
    let row =
        if is_interleaved(text) { 0 } else { first_row(text).or_else(|| first_added_row(text))? };
    let fix = Fix::new(say::REMOVE_GUTTER.into(), Repair::RemoveGutter);
    Some(Finding::error(text::row_span(text, row), say::GUTTER.into()).with(fix))
}

pub(crate) fn remove(text: &str) -> Option<String> {
    let mut lines = text::owned(text);
    if is_interleaved(text) {
        lines.retain(|line| line.parse::<u32>().is_err());
        return Some(text::join(&lines));
    }
    let Some(row) = first_row(text) else {
        for line in lines.iter_mut().filter(|line| line.starts_with('+')) {
            line.remove(0);
        }
        return Some(text::join(&lines));
    };
    let first = text.lines().nth(row)?;
    let gap = text::indent(after_gutter(first)?);
    let width = |line: &str, rest: &str| line.len() - rest.len();
    let column = width(first, after_gutter(first)?) + gap;
    // Numbers that are aligned to the left take their further digits from the gap.
    let is_left_aligned = text.lines().any(|line| {
        after_gutter(line).is_some_and(|rest| text::is_content(rest) && text::indent(rest) < gap)
    });
    let is_in_step = |line: &str| {
        let rest = after_gutter(line).filter(|rest| text::is_content(rest));
        rest.is_none_or(|rest| (width(line, rest) + text::indent(rest)) % 2 == column % 2)
    };
    let has_fixed_width = is_left_aligned || gap > 1 && text.lines().all(is_in_step);
    for line in &mut lines {
        if let Some(rest) = after_gutter(line) {
            let gap = if has_fixed_width { column.saturating_sub(width(line, rest)) } else { gap };
            *line = text::shift(rest, gap, 0);
        }
    }
    Some(text::join(&lines))
}

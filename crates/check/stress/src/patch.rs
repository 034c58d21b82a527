//! Unified diffs that `git apply` takes.

use std::fmt::Write;
use std::ops::Range;

/// Returns the lines of a text with their line ends.
pub(crate) fn lines(text: &str) -> Vec<&str> {
    text.split_inclusive('\n').collect()
}

/// Returns the two lines that name the file of a patch.
pub fn header(path: &str) -> String {
    let path = path.trim_start_matches("./");
    let is_special = |c: char| c.is_ascii_control() || c == '"' || c == '\\';
    let escape = |c: char| if is_special(c) { format!("\\{:03o}", u32::from(c)) } else { c.into() };
    if path.contains(is_special) {
        let path: String = path.chars().map(escape).collect();
        return format!("--- \"a/{path}\"\n+++ \"b/{path}\"\n");
    }
    let end = if path.contains(' ') { "\t" } else { "" };
    format!("--- a/{path}{end}\n+++ b/{path}{end}\n")
}

/// Returns the hunks of a patch. Git needs at least one line of `context`.
///
/// `orrery_diff::unified` does not suit: it takes the end of a text for a further, empty line.
pub fn hunks(old: &str, new: &str, context: usize) -> String {
    let old = lines(old);
    let new = lines(new);
    let span = |it: Range<usize>| format!("{},{}", it.start + it.len().min(1), it.len());
    let mut out = String::new();
    for hunk in orrery_diff::hunks(&orrery_diff::blocks(&old, &new), context) {
        let last = &hunk[hunk.len() - 1];
        let from = span(hunk[0].old.start..last.old.end);
        let to = span(hunk[0].new.start..last.new.end);
        _ = writeln!(out, "@@ -{from} +{to} @@");
        for block in hunk {
            if block.same {
                write_lines(&mut out, " ", &old[block.old]);
            } else {
                write_lines(&mut out, "-", &old[block.old]);
                write_lines(&mut out, "+", &new[block.new]);
            }
        }
    }
    out
}

fn write_lines(out: &mut String, sign: &str, lines: &[&str]) {
    for line in lines {
        let end = if line.ends_with('\n') { "" } else { "\n\\ No newline at end of file\n" };
        out.extend([sign, line, end]);
    }
}

//! A fix of the editor that the reader has taken for a file, and the lines that it changed.

use orrery_diff::unified_with_context;
use orrery_view::Bilingual;
use orrery_view::tutorial::ChangedLine;

/// Maximum number of lines of a diff that are kept.
const LINES_MAX: usize = 20;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Repair {
    /// The name of the file.
    pub name: String,
    /// A unified diff without context. That of version 0.11.0 has no `@@` lines.
    pub(super) diff: String,
    pub(super) reason: Bilingual,
}

impl Repair {
    pub(super) fn new(name: &str, [old, new]: [&str; 2], reason: Bilingual) -> Self {
        let whole = unified_with_context(old, new, 0);
        let mut diff: String = whole.split_inclusive('\n').take(LINES_MAX).collect();
        if diff.len() < whole.len() {
            diff += "@@\n+…\n";
        }
        Self { name: name.to_owned(), diff, reason }
    }

    /// Returns each line that has gone, beside the one that took its place. The first has the
    /// reason.
    pub(super) fn lines(&self) -> Vec<ChangedLine> {
        let mut lines = Vec::new();
        for hunk in format!("\n{}", self.diff).split("\n@@") {
            let (header, body) = hunk.split_once('\n').unwrap_or_default();
            let first = first_number(header);
            let side = |sign: char| -> Vec<&str> {
                body.lines().filter_map(|line| line.strip_prefix(sign)).collect()
            };
            let old = side('-');
            let new = side('+');
            lines.extend((0..old.len().max(new.len())).map(|at| ChangedLine {
                number: first.filter(|_| at < new.len()).map(|first| first + at),
                old: old.get(at).map_or_default(|it| (*it).to_owned()),
                new: new.get(at).map_or_default(|it| (*it).to_owned()),
                reason: Bilingual::default(),
            }));
        }
        if let Some(first) = lines.first_mut() {
            first.reason.clone_from(&self.reason);
        }
        lines
    }
}

/// Returns the number of the first new line in a hunk's header, such as `-6 +6,2 @@`.
fn first_number(header: &str) -> Option<usize> {
    header.split_once('+')?.1.split([',', ' ']).next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use crate::runner::Remedy;

    #[test]
    fn a_repair_of_version_0_11_0_keeps_its_lines() {
        let Some(Remedy::Repair(repair)) = Remedy::parse("repair\ta.yaml\t- a: 1\n+ b: 1") else {
            panic!("it is a repair");
        };
        let [line] = &repair.lines()[..] else { panic!("{repair:?}") };
        assert_eq!((line.number, line.old.trim(), line.new.trim()), (None, "a: 1", "b: 1"));
    }
}

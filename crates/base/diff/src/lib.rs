//! Line diff, for validation errors, `kubectl diff`, `kubeadm upgrade diff` and `diff`.
//!
//! Models github.com/pmezard/go-difflib, a port of Python's difflib: it finds the longest matching
//! blocks, and ignores very frequent lines in long texts. `distance` compares words.

mod distance;

use std::fmt::Write;
use std::ops::Range;

use orrery_sim::{SharedSort, VecMap};

pub use distance::{EditCosts, edit_distance};

/// The default number of unchanged lines around a change.
const CONTEXT: usize = 3;

/// The number of lines from which frequent lines are ignored (difflib's autojunk).
const FREQUENT_FROM: usize = 200;

/// Maximum number of line pairs compared. Beyond it, what is left counts as changed.
const COMPARISONS_MAX: usize = 4_000_000;

/// Formats a unified diff without file names. The result is empty if the texts are equal.
pub fn unified(old: &str, new: &str) -> String {
    unified_with_context(old, new, CONTEXT)
}

/// Formats a unified diff with `context` unchanged lines around each change.
pub fn unified_with_context(old: &str, new: &str, context: usize) -> String {
    let old: Vec<_> = old.split('\n').collect();
    let new: Vec<_> = new.split('\n').collect();
    let mut out = String::new();
    for hunk in hunks(&blocks(&old, &new), context) {
        let first = &hunk[0];
        let last = &hunk[hunk.len() - 1];
        let range_old = header(first.old.start..last.old.end);
        let range_new = header(first.new.start..last.new.end);
        _ = writeln!(out, "@@ -{range_old} +{range_new} @@");
        for block in hunk {
            let mut lines = |mark: char, lines: &[&str]| {
                lines.iter().for_each(|line| _ = writeln!(out, "{mark}{line}"));
            };
            if block.same {
                lines(' ', &old[block.old]);
            } else {
                lines('-', &old[block.old]);
                lines('+', &new[block.new]);
            }
        }
    }
    out
}

/// Corresponding line ranges of both texts, either equal or changed.
#[derive(Clone, Debug)]
pub struct Block {
    pub same: bool,
    pub old: Range<usize>,
    pub new: Range<usize>,
}

/// `first,count` as hunks count lines: from 1, a single line without its count.
fn header(range: Range<usize>) -> String {
    match range.len() {
        1 => (range.start + 1).to_string(),
        0 => format!("{},0", range.start),
        count => format!("{},{count}", range.start + 1),
    }
}

/// Groups the stretches so that far-apart changes are apart, each with its context.
pub fn hunks(parts: &[Block], context: usize) -> Vec<Vec<Block>> {
    let mut hunks = Vec::new();
    let mut hunk = Vec::new();
    for (at, part) in parts.iter().enumerate() {
        if !part.same {
            hunk.push(part.clone());
            continue;
        }
        let is_first = at == 0;
        let is_last = at + 1 == parts.len();
        let count = part.old.len();
        let head = |n: usize| Block {
            same: true,
            old: part.old.start..part.old.start + n,
            new: part.new.start..part.new.start + n,
        };
        let tail = |n: usize| Block {
            same: true,
            old: part.old.end - n..part.old.end,
            new: part.new.end - n..part.new.end,
        };
        if is_first {
            hunk.push(tail(count.min(context)));
        } else if is_last {
            hunk.push(head(count.min(context)));
        } else if count > 2 * context {
            hunk.push(head(context));
            hunks.push(std::mem::take(&mut hunk));
            hunk.push(tail(context));
        } else {
            hunk.push(part.clone());
        }
    }
    if hunk.iter().any(|part| !part.same) {
        hunks.push(hunk);
    }
    hunks
}

/// Splits both texts into equal and changed spans, in order.
pub fn blocks(old: &[&str], new: &[&str]) -> Vec<Block> {
    let mut index = Index::new(new);
    let mut matches = Vec::new();
    let mut pending = vec![(0..old.len(), 0..new.len())];
    while let Some((in_old, in_new)) = pending.pop() {
        let found = index.longest_match(old, new, in_old.clone(), in_new.clone());
        if found.2 == 0 {
            continue;
        }
        let (i, j, count) = found;
        pending.push((in_old.start..i, in_new.start..j));
        pending.push((i + count..in_old.end, j + count..in_new.end));
        matches.push(found);
    }
    matches.shared_sort();
    let mut parts: Vec<Block> = Vec::new();
    let mut i = 0;
    let mut j = 0;
    for (start_old, start_new, count) in matches.into_iter().chain([(old.len(), new.len(), 0)]) {
        if i < start_old || j < start_new {
            parts.push(Block { same: false, old: i..start_old, new: j..start_new });
        }
        (i, j) = (start_old + count, start_new + count);
        match parts.last_mut().filter(|part| part.same) {
            // Adjacent matches are merged.
            Some(last) => (last.old.end, last.new.end) = (i, j),
            None if count > 0 => {
                parts.push(Block { same: true, old: start_old..i, new: start_new..j });
            }
            None => {}
        }
    }
    parts
}

/// The positions of each line in the new text.
struct Index<'a> {
    lines: VecMap<&'a str, Vec<usize>>,
    comparisons_left: usize,
}

impl<'a> Index<'a> {
    fn new(lines: &[&'a str]) -> Self {
        let mut positions: VecMap<&str, Vec<usize>> = VecMap::new();
        for (at, line) in lines.iter().enumerate() {
            positions.entry(line).or_default().push(at);
        }
        if lines.len() >= FREQUENT_FROM {
            let max_occurrences = lines.len() / 100 + 1;
            positions.retain(|_, at| at.len() <= max_occurrences);
        }
        Self { lines: positions, comparisons_left: COMPARISONS_MAX }
    }

    /// Finds the earliest longest match within the two ranges. Returns its start in `old`, its
    /// start in `new` and its length.
    fn longest_match(
        &mut self,
        old: &[&str],
        new: &[&str],
        in_old: Range<usize>,
        in_new: Range<usize>,
    ) -> (usize, usize, usize) {
        let mut best = (in_old.start, in_new.start, 0);
        let mut lengths: VecMap<usize, usize> = VecMap::new();
        for i in in_old.clone() {
            let candidates = self.lines.get(old[i]).map_or(&[][..], Vec::as_slice);
            let Some(left) = self.comparisons_left.checked_sub(1 + candidates.len()) else { break };
            self.comparisons_left = left;
            let mut next = VecMap::new();
            for &j in candidates {
                if j < in_new.start {
                    continue;
                }
                if j >= in_new.end {
                    break;
                }
                let before = j.checked_sub(1).and_then(|j| lengths.get(&j)).copied().unwrap_or(0);
                let length = before + 1;
                next.insert(j, length);
                if length > best.2 {
                    best = (i + 1 - length, j + 1 - length, length);
                }
            }
            lengths = next;
        }
        // Frequent lines are not indexed, so the match is extended over equal lines on both sides.
        let (mut i, mut j, mut count) = best;
        while i > in_old.start && j > in_new.start && old[i - 1] == new[j - 1] {
            (i, j, count) = (i - 1, j - 1, count + 1);
        }
        while i + count < in_old.end && j + count < in_new.end && old[i + count] == new[j + count] {
            count += 1;
        }
        (i, j, count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(old: &str, new: &str, expected: &str) {
        let text = |lines: &str| lines.split_whitespace().collect::<Vec<_>>().join("\n");
        assert_eq!(unified(&text(old), &text(new)), expected);
    }

    #[test]
    fn shows_changes_in_their_context() {
        check("a b c", "a b c", "");
        check(
            "a b c d e f g h i",
            "a b c d X f g h i",
            "@@ -2,7 +2,7 @@\n b\n c\n d\n-e\n+X\n f\n g\n h\n",
        );
        check("a", "b", "@@ -1 +1 @@\n-a\n+b\n");
        check("a b", "a x b", "@@ -1,2 +1,3 @@\n a\n+x\n b\n");
    }

    #[test]
    fn distant_changes_get_separate_hunks() {
        let old: Vec<_> = (0..30).map(|n| n.to_string()).collect();
        let mut new = old.clone();
        (new[3], new[25]) = ("x".into(), "y".into());
        let text = unified(&old.join("\n"), &new.join("\n"));
        assert_eq!(text.matches("@@ -").count(), 2, "{text}");
        assert!(text.starts_with("@@ -1,7 +1,7 @@\n"), "{text}");
    }

    /// In long texts, frequent lines do not anchor a match but are still reported as unchanged.
    #[test]
    fn long_texts() {
        let old: Vec<_> =
            (0..300).map(|n| if n % 2 == 0 { "}".into() } else { n.to_string() }).collect();
        let mut new = old.clone();
        new[151] = "changed".into();
        let text = unified(&old.join("\n"), &new.join("\n"));
        assert_eq!(text, "@@ -149,7 +149,7 @@\n }\n 149\n }\n-151\n+changed\n }\n 153\n }\n");
    }
}

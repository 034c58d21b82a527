//! `diff`: compares two files line by line.
//!
//! Models the normal and unified formats of diffutils. Where several diffs are possible, it may
//! choose other matching lines than GNU diff does.

use super::time::long_time;
use super::{Call, ToolResult, lines};
use crate::getopt::Args;
use orrery_diff::{Block, blocks, unified_with_context};
use orrery_sim::declined;

/// The flags that ignore differences. They decide whether files differ, but not which lines do.
const IGNORING: [char; 5] = ['b', 'B', 'i', 'w', 'Z'];
/// Marks a last line without a newline, so that it differs from one that has it.
const UNTERMINATED: char = '\u{ffff}';

/// Implements `diff [-qsu] FILE FILE`. Exits with 1 if the files differ.
pub(super) fn diff(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let [first, second] = args.operands[..] else {
        return call.fail(2, "missing operand");
    };
    let (files, _) = call.file_contents(&args.operands, false)?;
    let [(_, old), (_, new)] = &files[..] else { return Ok(2) };
    if old == new || significant(old, args) == significant(new, args) {
        if args.has('s') {
            call.print(format!("Files {first} and {second} are identical\n"));
        }
        return Ok(0);
    }
    if IGNORING.iter().any(|it| args.has(*it)) && !args.has('q') {
        call.print_error(declined!("the differences are shown as without -b, -B, -i, -w and -Z"));
    }
    let marked = |text: &str| match text.strip_suffix('\n') {
        None if !text.is_empty() => format!("{text}{UNTERMINATED}"),
        stripped => stripped.unwrap_or(text).to_owned(),
    };
    let context = args.value("u|U|unified");
    let is_busybox = call.is_busybox();
    let text = if args.has('q') {
        format!("Files {first} and {second} differ\n")
    } else if context.is_some() || is_busybox {
        let label = |name: &str| {
            let time = call.entry(name, true).map_or(call.world.now(), |entry| entry.modified);
            if is_busybox { name.into() } else { format!("{name}\t{}", long_time(time)) }
        };
        let context = context.and_then(|count| count.parse().ok()).unwrap_or(3_u16).into();
        let hunks = match (old.is_empty(), new.is_empty()) {
            (false, false) => unified_with_context(&marked(old), &marked(new), context),
            (is_added, _) => whole_file(&marked(if is_added { new } else { old }), is_added),
        };
        format!("--- {}\n+++ {}\n{hunks}", label(first), label(second))
    } else {
        let texts = [old, new]
            .map(|text| if text.is_empty() { String::new() } else { marked(text) + "\n" });
        let [old, new] = [&texts[0], &texts[1]].map(|text| lines(text).collect::<Vec<&str>>());
        changes(&old, &new)
    };
    call.print(text.replace(UNTERMINATED, "\n\\ No newline at end of file"));
    Ok(1)
}

/// Returns a text without the differences that the flags ignore.
fn significant(text: &str, args: &Args<'_>) -> String {
    if !IGNORING.iter().any(|it| args.has(*it)) {
        return text.to_owned();
    }
    let reduce = |line: &str| {
        let words: Vec<&str> = line.split_whitespace().collect();
        let indent = if line.starts_with(char::is_whitespace) { " " } else { "" };
        if args.has('w') {
            words.concat()
        } else if args.has('b') && !words.is_empty() {
            indent.to_owned() + &words.join(" ")
        } else if args.has('b') || args.has('Z') {
            line.trim_end().to_owned()
        } else {
            line.to_owned()
        }
    };
    let kept = lines(text).map(reduce).filter(|it| !it.is_empty() || !args.has('B'));
    let all = Vec::from_iter(kept).join("\n");
    if args.has('i') { all.to_lowercase() } else { all }
}

/// Formats the unified hunk that adds or removes all lines of a file.
fn whole_file(text: &str, is_added: bool) -> String {
    let count = text.split('\n').count();
    let range = if count == 1 { "1".into() } else { format!("1,{count}") };
    let (old, new, mark) = if is_added { ("0,0", &*range, '+') } else { (&*range, "0,0", '-') };
    format!("@@ -{old} +{new} @@\n{mark}{}\n", text.replace('\n', &format!("\n{mark}")))
}

/// Formats the hunks that turn `old` into `new`.
fn changes(old: &[&str], new: &[&str]) -> String {
    let changed = shortest(old, new)
        .unwrap_or_else(|| blocks(old, new))
        .into_iter()
        .filter(|block| !block.same);
    changed
        .map(|it| hunk((&old[it.old.clone()], it.old.start), (&new[it.new.clone()], it.new.start)))
        .collect()
}

/// Returns the changed blocks of a shortest edit that deletes before it inserts, or `None` if the
/// texts are too long to compare every pair of lines.
fn shortest(old: &[&str], new: &[&str]) -> Option<Vec<Block>> {
    const PAIRS_MAX: usize = 1_000_000;
    let width = new.len() + 1;
    let pairs = width.checked_mul(old.len() + 1).filter(|pairs| *pairs <= PAIRS_MAX)?;
    // The length of the longest common subsequence of the lines from each pair on.
    let mut common = vec![0_u16; pairs];
    for (i, j) in (0..old.len()).rev().flat_map(|i| (0..new.len()).rev().map(move |j| (i, j))) {
        let at = i * width + j;
        common[at] = match old[i] == new[j] {
            true => common[at + width + 1] + 1,
            false => common[at + width].max(common[at + 1]),
        };
    }
    let mut all = Vec::new();
    let mut block = Block { same: false, old: 0..0, new: 0..0 };
    loop {
        let i = block.old.end;
        let j = block.new.end;
        if old.get(i) == new.get(j) {
            let next = Block { same: false, old: i + 1..i + 1, new: j + 1..j + 1 };
            let done = std::mem::replace(&mut block, next);
            all.extend((done.old.len() + done.new.len() > 0).then_some(done));
            if i == old.len() {
                return Some(all);
            }
        } else if i < old.len() && common[(i + 1) * width + j] == common[i * width + j] {
            block.old.end += 1;
        } else {
            block.new.end += 1;
        }
    }
}

/// Formats one hunk from the removed and added lines, each with the number of lines before them.
fn hunk((removed, old_start): (&[&str], usize), (added, new_start): (&[&str], usize)) -> String {
    let range = |lines: &[&str], from: usize| match lines.len() {
        0 => from.to_string(),
        1 => (from + 1).to_string(),
        len => format!("{},{}", from + 1, from + len),
    };
    let letter = match (removed.is_empty(), added.is_empty()) {
        (true, _) => 'a',
        (_, true) => 'd',
        _ => 'c',
    };
    let mut out = format!("{}{letter}{}\n", range(removed, old_start), range(added, new_start));
    out.extend(removed.iter().map(|line| format!("< {line}\n")));
    if letter == 'c' {
        out += "---\n";
    }
    out.extend(added.iter().map(|line| format!("> {line}\n")));
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hunks_use_normal_diff_format() {
        let check = |old: &str, new: &str, expected: &str| {
            let [old, new] = [old, new].map(|text| text.split_whitespace().collect::<Vec<_>>());
            assert_eq!(changes(&old, &new), expected, "{old:?} {new:?}");
        };
        check("a b c", "a x c", "2c2\n< b\n---\n> x\n");
        check("a b c", "a c", "2d1\n< b\n");
        check("a c", "a b b c", "1a2,3\n> b\n> b\n");
        check("a b c d e", "x b c e f", "1c1\n< a\n---\n> x\n4d3\n< d\n5a5\n> f\n");
        check("a b", "b a", "1d0\n< a\n2a2\n> a\n");
        check("", "a", "0a1\n> a\n");
    }
}

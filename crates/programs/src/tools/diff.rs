//! `diff`: compares two files line by line.
//!
//! Models the normal output format of diffutils. Where several diffs are possible, it may choose
//! other matching lines than GNU diff does.

use super::{Args, Call, ToolResult};

/// Implements `diff [-q] FILE FILE`. Exits with 1 if the files differ.
pub fn diff(call: &mut Call<'_>) -> ToolResult {
    let args = Args::coreutils(call.args, "U");
    let [first, second] = args.operands[..] else {
        return call.fail(2, "missing operand");
    };
    let mut texts = Vec::new();
    for name in [first, second] {
        match call.read(name) {
            Ok(text) => texts.push(text),
            Err(error) => {
                call.print_fs_error(name, error);
                return Ok(2);
            }
        }
    }
    if texts[0] == texts[1] {
        return Ok(0);
    }
    if args.has('q') {
        call.print(format!("Files {first} and {second} differ\n"));
        return Ok(1);
    }
    let [old, new] = [&texts[0], &texts[1]].map(|text| text.lines().collect::<Vec<&str>>());
    let text = changes(&old, &new);
    call.print(text);
    Ok(1)
}

/// Formats the hunks that turn `old` into `new`.
fn changes(old: &[&str], new: &[&str]) -> String {
    let changed = orrery_api::diff::blocks(old, new).into_iter().filter(|block| !block.same);
    changed
        .map(|it| hunk((&old[it.old.clone()], it.old.start), (&new[it.new.clone()], it.new.start)))
        .collect()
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
        check("", "a", "0a1\n> a\n");
    }
}

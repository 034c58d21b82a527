//! `diff`: compares two files line by line.
//!
//! Models the normal output format of diffutils. To bound the run time, a large differing region is
//! reported as a single hunk.

use super::{Args, Call, Outcome};

/// Maximum number of line pairs in the LCS table.
const PAIRS_MAX: usize = 4_000_000;

/// Implements `diff [-q] FILE FILE`. Exits with 1 if the files differ.
pub fn diff(call: &mut Call<'_>) -> Outcome {
    let args = Args::of(call.args, "U");
    let [first, second] = args.words[..] else {
        return call.fail(2, "missing operand");
    };
    let mut texts = Vec::new();
    for name in [first, second] {
        match call.read(name) {
            Ok(text) => texts.push(text),
            Err(fault) => {
                call.blame(name, fault);
                return Ok(2);
            }
        }
    }
    if texts[0] == texts[1] {
        return Ok(0);
    }
    if args.has('q') {
        call.say(format!("Files {first} and {second} differ\n"));
        return Ok(1);
    }
    let [old, new] = [&texts[0], &texts[1]].map(|text| text.lines().collect::<Vec<&str>>());
    let text = changes(&old, &new);
    call.say(text);
    Ok(1)
}

/// Formats the hunks that turn `old` into `new`.
fn changes(old: &[&str], new: &[&str]) -> String {
    let same = old.iter().zip(new).take_while(|(a, b)| a == b).count();
    let (a, b) = (&old[same..], &new[same..]);
    let tail = a.iter().rev().zip(b.iter().rev()).take_while(|(a, b)| a == b).count();
    let (a, b) = (&a[..a.len() - tail], &b[..b.len() - tail]);
    let kept = if a.len().saturating_mul(b.len()) <= PAIRS_MAX { common(a, b) } else { Vec::new() };
    let (mut out, mut from) = (String::new(), (0, 0));
    for to in kept.into_iter().chain([(a.len(), b.len())]) {
        if from != to {
            out += &hunk((&a[from.0..to.0], same + from.0), (&b[from.1..to.1], same + from.1));
        }
        from = (to.0 + 1, to.1 + 1);
    }
    out
}

/// Returns the index pairs of a longest common subsequence, in order.
fn common(a: &[&str], b: &[&str]) -> Vec<(usize, usize)> {
    let width = b.len() + 1;
    let mut lengths = vec![0_u32; (a.len() + 1) * width];
    for i in (0..a.len()).rev() {
        for j in (0..b.len()).rev() {
            lengths[i * width + j] = match a[i] == b[j] {
                true => lengths[(i + 1) * width + j + 1] + 1,
                false => lengths[(i + 1) * width + j].max(lengths[i * width + j + 1]),
            };
        }
    }
    let (mut i, mut j, mut pairs) = (0, 0, Vec::new());
    while i < a.len() && j < b.len() {
        if a[i] == b[j] {
            pairs.push((i, j));
            (i, j) = (i + 1, j + 1);
        } else if lengths[(i + 1) * width + j] >= lengths[i * width + j + 1] {
            i += 1;
        } else {
            j += 1;
        }
    }
    pairs
}

/// Formats one hunk from the removed and added lines, each with the number of lines before them.
fn hunk((gone, before): (&[&str], usize), (new, above): (&[&str], usize)) -> String {
    let range = |lines: &[&str], from: usize| match lines.len() {
        0 => from.to_string(),
        1 => (from + 1).to_string(),
        len => format!("{},{}", from + 1, from + len),
    };
    let letter = match (gone.is_empty(), new.is_empty()) {
        (true, _) => 'a',
        (_, true) => 'd',
        _ => 'c',
    };
    let mut out = format!("{}{letter}{}\n", range(gone, before), range(new, above));
    out.extend(gone.iter().map(|line| format!("< {line}\n")));
    if letter == 'c' {
        out += "---\n";
    }
    out.extend(new.iter().map(|line| format!("> {line}\n")));
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_are_told_as_diff_does() {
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

//! Brace expansion: `{a,b}` and `{1..5}`.
//!
//! Models brace expansion in bash.

use super::ast::{Part, Word};
use crate::ITEM_BYTES;
use crate::tools::printf::pad;
use orrery_sim::budget::{Budget, Exceeded};

/// Expands the braces in the unquoted parts of a word.
pub(super) fn expand_word(word: &Word, budget: &mut Budget) -> Result<Vec<Word>, Exceeded> {
    let mut all = vec![Word::new()];
    let mut size = 0;
    for part in word {
        size += ITEM_BYTES;
        let expansions = match part {
            Part::Plain(text) if text.contains('{') => expand_text(text, budget)?,
            _ => {
                budget.allocate((all.len() - 1) * ITEM_BYTES)?;
                all.iter_mut().for_each(|word| word.push(part.clone()));
                continue;
            }
        };
        budget.allocate(all.len().saturating_mul(expansions.len()).saturating_mul(size))?;
        let parts: Word = expansions.iter().map(|text| Part::Plain(text.as_str().into())).collect();
        let mut product = Vec::new();
        for word in &all {
            product.extend(parts.chunks(1).map(|part| [word, part].concat()));
        }
        all = product;
    }
    Ok(all)
}

/// Expands the braces in unquoted text.
fn expand_text(text: &str, budget: &mut Budget) -> Result<Vec<String>, Exceeded> {
    for (at, _) in text.match_indices('{') {
        let group = split_at_close(&text[at + 1..]);
        budget.step(group.map_or(text.len() - at, |(inner, _)| inner.len()) as u64)?;
        let Some((inner, after)) = group else { continue };
        let Some(alternatives) = alternatives(inner, budget) else { continue };
        budget.enter()?;
        let suffixes = expand_text(after, budget)?;
        let mut all = Vec::new();
        for alternative in alternatives? {
            for inner in expand_text(&alternative, budget)? {
                for suffix in &suffixes {
                    budget.allocate(ITEM_BYTES + at + inner.len() + suffix.len())?;
                    all.push([&text[..at], &inner, suffix].concat());
                }
            }
        }
        budget.leave();
        return Ok(all);
    }
    Ok(vec![text.to_owned()])
}

/// Splits at the matching closing brace.
fn split_at_close(text: &str) -> Option<(&str, &str)> {
    let mut depth = 0;
    for (at, c) in text.char_indices() {
        match c {
            '{' => depth += 1,
            '}' if depth == 0 => return Some((&text[..at], &text[at + 1..])),
            '}' => depth -= 1,
            _ => {}
        }
    }
    None
}

/// Lists the alternatives of a group, or returns `None` if its braces are literal.
fn alternatives(inner: &str, budget: &mut Budget) -> Option<Result<Vec<String>, Exceeded>> {
    if let Some((from, to)) = inner.split_once("..") {
        return range(from, to, budget);
    }
    let mut all = Vec::new();
    let mut depth = 0;
    let mut start = 0;
    for (at, c) in inner.char_indices() {
        match c {
            '{' => depth += 1,
            '}' => depth -= 1,
            ',' if depth == 0 => {
                all.push(inner[start..at].to_owned());
                start = at + 1;
            }
            _ => {}
        }
    }
    all.push(inner[start..].to_owned());
    (all.len() > 1).then_some(Ok(all))
}

fn range(from: &str, to: &str, budget: &mut Budget) -> Option<Result<Vec<String>, Exceeded>> {
    let (to, step) = match to.split_once("..") {
        Some((to, step)) => (to, step.parse::<i64>().ok()?.unsigned_abs().max(1)),
        None => (to, 1),
    };
    let letter = |text: &str| {
        let mut chars = text.chars();
        chars.next().filter(|c| c.is_ascii_alphabetic() && chars.next().is_none())
    };
    let (first, last, is_letter) = match (from.parse::<i64>(), to.parse::<i64>()) {
        (Ok(from), Ok(to)) => (from, to, false),
        _ => (letter(from)? as i64, letter(to)? as i64, true),
    };
    let count =
        usize::try_from(last.abs_diff(first) / step).unwrap_or(usize::MAX).saturating_add(1);
    let sign = if last < first { -1 } else { 1 };
    let width =
        if from.starts_with('0') || to.starts_with('0') { from.len().max(to.len()) } else { 0 };
    let format_item = |at: i64| {
        let value = first.wrapping_add((sign * at).wrapping_mul(step as i64));
        match u8::try_from(value) {
            Ok(byte) if is_letter => char::from(byte).to_string(),
            _ => pad(&value.to_string(), width, "0"),
        }
    };
    let allocated = budget.allocate(count.saturating_mul(ITEM_BYTES + width));
    Some(allocated.map(|()| (0..count as i64).map(format_item).collect()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn braces() {
        let expand = |text: &str| expand_text(text, &mut Budget::default());
        let check =
            |text: &str, expected: &str| assert_eq!(expand(text).unwrap().join(" "), expected);
        check("nginx{1..3}", "nginx1 nginx2 nginx3");
        check("{a,b}{1,2}c", "a1c a2c b1c b2c");
        check("{a,b{1,2}}", "a b1 b2");
        check("{3..1} {x}", "3 {x} 2 {x} 1 {x}");
        check("{01..10..4}", "01 05 09");
        check("{a..e..2}", "a c e");
        check("{} {a {", "{} {a {");
        assert_eq!(expand(&format!("{{{}..{}}}", i64::MIN, i64::MAX)), Err(Exceeded::Bytes));
        assert_eq!(expand(&"{a,b}".repeat(40)), Err(Exceeded::Bytes));
        assert_eq!(expand(&"{1..1}".repeat(200)), Err(Exceeded::Depth));
    }
}

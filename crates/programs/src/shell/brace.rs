//! Brace expansion: `{a,b}` and `{1..5}`.
//!
//! Models brace expansion in bash.
//!
//! Invariant: one word expands to at most [`WORDS_MAX`] words.

use super::ast::{Part, Word};

/// Maximum number of words that one word expands to.
const WORDS_MAX: usize = 10_000;
/// Maximum nesting depth of braces.
const DEPTH_MAX: u32 = 8;

/// Expands the braces in the unquoted parts of a word.
pub fn expand_word(word: &Word) -> Vec<Word> {
    let has_braces = |part: &Part| matches!(part, Part::Plain(text) if text.contains('{'));
    if !word.iter().any(has_braces) {
        return vec![word.clone()];
    }
    let mut all = vec![Word::new()];
    for part in word {
        let expansions = match part {
            Part::Plain(text) => expand_text(text, 0),
            _ => Vec::new(),
        };
        if expansions.is_empty() {
            all.iter_mut().for_each(|word| word.push(part.clone()));
            continue;
        }
        let with = |word: &Word, text: &String| {
            let mut word = word.clone();
            word.push(Part::Plain(text.as_str().into()));
            word
        };
        let product =
            all.iter().flat_map(|word| expansions.iter().map(move |text| with(word, text)));
        all = product.take(WORDS_MAX).collect();
    }
    all
}

/// Expands the braces in unquoted text.
fn expand_text(text: &str, depth: u32) -> Vec<String> {
    let group = text.match_indices('{').find_map(|(at, _)| {
        let (inner, after) = split_at_close(&text[at + 1..])?;
        Some((&text[..at], alternatives(inner)?, after))
    });
    let Some((start, alternatives, after)) = group.filter(|_| depth < DEPTH_MAX) else {
        return vec![text.to_owned()];
    };
    let suffixes = expand_text(after, depth + 1);
    let inner = alternatives.iter().flat_map(|choice| expand_text(choice, depth + 1));
    let all = inner.flat_map(|inner| {
        let join = |end: &String| format!("{start}{inner}{end}");
        suffixes.iter().map(join).collect::<Vec<_>>()
    });
    all.take(WORDS_MAX).collect()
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

fn alternatives(inner: &str) -> Option<Vec<String>> {
    if let Some((from, to)) = inner.split_once("..") {
        return range(from, to);
    }
    let (mut all, mut depth, mut start) = (Vec::new(), 0, 0);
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
    (all.len() > 1).then_some(all)
}

fn range(from: &str, to: &str) -> Option<Vec<String>> {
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
    let count = (last.abs_diff(first) / step).min(WORDS_MAX as u64 - 1) as i64 + 1;
    let sign = if last < first { -1 } else { 1 };
    let width =
        if from.starts_with('0') || to.starts_with('0') { from.len().max(to.len()) } else { 0 };
    let format_item = |at: i64| {
        let value = first.wrapping_add((sign * at).wrapping_mul(step as i64));
        match u8::try_from(value) {
            Ok(byte) if is_letter => char::from(byte).to_string(),
            _ => format!("{value:0width$}"),
        }
    };
    Some((0..count).map(format_item).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn braces() {
        let check =
            |text: &str, expected: &str| assert_eq!(expand_text(text, 0).join(" "), expected);
        check("nginx{1..3}", "nginx1 nginx2 nginx3");
        check("{a,b}{1,2}c", "a1c a2c b1c b2c");
        check("{a,b{1,2}}", "a b1 b2");
        check("{3..1} {x}", "3 {x} 2 {x} 1 {x}");
        check("{01..10..4}", "01 05 09");
        check("{a..e..2}", "a c e");
        check("{} {a {", "{} {a {");
        assert!(expand_text("{1..99999999999}", 0).len() <= WORDS_MAX);
        let all = format!("{{{}..{}}}", i64::MIN, i64::MAX);
        assert_eq!(expand_text(&all, 0).len(), WORDS_MAX);
        assert!(expand_text(&"{a,b}".repeat(40), 0).len() <= WORDS_MAX);
    }
}

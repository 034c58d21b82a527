//! Finds a text that a regular expression matches, for the patterns that paths usually have.

use std::str::Chars;

const DEPTH_MAX: usize = 8;
/// The most bytes that one repetition gives.
const REPEATED_MAX: usize = 64;

/// Returns a short text that `pattern` matches. A plain path is returned as it is.
pub(crate) fn example(pattern: &str) -> String {
    group(&mut pattern.chars(), 0)
}

/// Reads to the end of a group, and returns an example of its first alternative.
fn group(rest: &mut Chars<'_>, depth: usize) -> String {
    let mut first = None;
    let mut text = String::new();
    // The start of the last item, to which a quantifier applies.
    let mut last = 0;
    while let Some(next) = rest.next() {
        let start = text.len();
        match next {
            ')' => break,
            '|' => _ = first.get_or_insert_with(|| text.clone()),
            '^' | '$' | '+' => {}
            '*' | '?' => text.truncate(last),
            '{' => {
                let count = until(rest, '}').split(',').next().and_then(|it| it.parse().ok());
                let item = text.split_off(last);
                let most = (REPEATED_MAX / item.len().max(1)).max(1);
                text += &item.repeat(count.unwrap_or(1usize).min(most));
            }
            '(' if depth < DEPTH_MAX => text += &inner_group(rest, depth + 1),
            '[' => {
                let mut class = until(rest, ']').chars();
                text.extend(match class.next() {
                    Some('^') => Some('x'),
                    Some('\\') => escaped(&mut class),
                    other => other,
                });
            }
            '\\' => text.extend(escaped(rest)),
            '.' if rest.as_str().starts_with(['+', '{']) => text.push('x'),
            other => text.push(other),
        }
        last = start.min(text.len());
    }
    first.unwrap_or(text)
}

fn inner_group(rest: &mut Chars<'_>, depth: usize) -> String {
    let start = rest.as_str();
    if start.starts_with("?:") {
        until(rest, ':');
    } else if start.starts_with("?<") || start.starts_with("?P<") {
        until(rest, '>');
    } else if start.starts_with('?') {
        // Flags and lookaheads match no text.
        group(rest, depth);
        return String::new();
    }
    group(rest, depth)
}

fn escaped(rest: &mut Chars<'_>) -> Option<char> {
    match rest.next()? {
        'd' => Some('1'),
        'w' | 'S' | 'D' => Some('x'),
        'b' => None,
        other => Some(other),
    }
}

/// Skips past `end`, and returns the text before it.
fn until<'a>(rest: &mut Chars<'a>, end: char) -> &'a str {
    let (before, after) = rest.as_str().split_once(end).unwrap_or((rest.as_str(), ""));
    *rest = after.chars();
    before
}

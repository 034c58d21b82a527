//! Perl-compatible expressions, for `grep -P`.
//!
//! `regex-lite` has Perl's syntax without lookaround. A leading `(?<=…)`, `\K` and a trailing
//! `(?=…)` only narrow the reported match, so they become the context of a group.

/// The name of the group that is reported as the match.
pub(super) const REPORTED: &str = "reported";

/// Translates a pattern. Returns `None` if it has lookaround of another kind.
pub(super) fn translate(pattern: &str) -> Option<String> {
    let mut before = "";
    let mut from = 0;
    let mut to = pattern.len();
    let mut after = "";
    let mut depth = 0_usize;
    let mut opened = 0;
    let mut has_branches = false;
    let mut chars = pattern.char_indices();
    let mut in_brackets = false;
    while let Some((at, c)) = chars.next() {
        match c {
            '\\' => match chars.next() {
                Some((_, 'K')) if depth == 0 && from == 0 => {
                    (before, from) = (&pattern[..at], at + 2)
                }
                Some((_, 'K' | 'Q' | '1'..='9')) => return None,
                _ => {}
            },
            '[' | ']' => in_brackets = c == '[',
            _ if in_brackets => {}
            '|' => has_branches |= depth == 0,
            '(' => (opened, depth) = (if depth == 0 { at } else { opened }, depth + 1),
            ')' if depth == 1 => {
                let group = &pattern[opened..at];
                depth = 0;
                match (group.strip_prefix("(?<="), group.strip_prefix("(?=")) {
                    (Some(inner), _) if opened == 0 => (before, from) = (inner, at + 1),
                    (_, Some(inner)) if at + 1 == pattern.len() => (after, to) = (inner, opened),
                    _ => {}
                }
            }
            ')' => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    let middle = &pattern[from..to];
    let source = match middle.len() == pattern.len() {
        true => pattern.to_owned(),
        false if has_branches => return None,
        false => format!("(?:{before})(?<{REPORTED}>{middle})(?:{after})"),
    };
    let has_lookaround = ["(?=", "(?!", "(?<=", "(?<!"].iter().any(|it| source.contains(it));
    (!has_lookaround).then_some(source)
}

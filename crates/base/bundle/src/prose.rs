//! The Markdown within a line of a lesson's text: code, bold, links and table rows.
//!
//! Unlike in CommonMark, `**` also closes before a letter, as a Korean particle needs.
//! Invariant: nothing becomes HTML, and only an https address becomes a link.

/// The start of a line of code in a lesson's parsed text, and of one that a diff adds or removes.
pub const CODE: &str = "    ";
pub const ADDED: &str = "   +";
pub const REMOVED: &str = "   -";
const BOLD: &str = "**";

/// A part of a line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Inline<'a> {
    Text(&'a str),
    Code(&'a str),
    Link { text: &'a str, url: &'a str },
}

/// Splits a line into its parts, each with whether it is bold.
pub fn inlines(line: &str) -> Vec<(Inline<'_>, bool)> {
    let marks: usize = line.split('`').step_by(2).map(|text| text.matches(BOLD).count()).sum();
    // A mark without a partner stays text.
    let mut found = Vec::new();
    let mut marks_left = marks - marks % 2;
    let mut is_bold = false;
    for (at, part) in line.split('`').enumerate() {
        if at % 2 == 1 {
            found.push((Inline::Code(part), is_bold));
            continue;
        }
        for (at, mut text) in part.splitn(marks_left + 1, BOLD).enumerate() {
            if at > 0 {
                (is_bold, marks_left) = (!is_bold, marks_left - 1);
            }
            while let Some((before, link, after)) = split_link(text) {
                found.extend([(Inline::Text(before), is_bold), (link, is_bold)]);
                text = after;
            }
            found.push((Inline::Text(text), is_bold));
        }
    }
    found.retain(|(part, _)| !matches!(part, Inline::Text("") | Inline::Code("")));
    found
}

/// Splits a text at its first `[TEXT](https://…)`.
fn split_link(text: &str) -> Option<(&str, Inline<'_>, &str)> {
    let middle = text.find("](https://")?;
    let (before, label) = text[..middle].rsplit_once('[')?;
    let (url, after) = text[middle + 2..].split_once(')')?;
    let is_link = !label.is_empty() && !before.ends_with('!') && !url.contains(char::is_whitespace);
    is_link.then_some((before, Inline::Link { text: label, url }, after))
}

/// Returns the cells of a table's row; `None` for any other line.
pub fn cells(line: &str) -> Option<Vec<&str>> {
    let mut is_code = false;
    let row = line.strip_prefix('|')?.strip_suffix('|')?;
    let is_border = |c: char| {
        is_code ^= c == '`';
        c == '|' && !is_code
    };
    Some(row.split(is_border).map(str::trim).collect())
}

/// Returns whether these cells are the rule below a table's head.
pub fn is_rule(cells: &[&str]) -> bool {
    cells.iter().all(|cell| cell.contains('-') && cell.trim_matches(['-', ':']).is_empty())
}

/// Names the Markdown in a line outside code blocks that a lesson shows as plain text.
pub fn unsupported(line: &str) -> Option<&'static str> {
    let words = line.trim();
    let parts = inlines(line);
    let texts = parts.iter().filter_map(|(part, _)| match part {
        Inline::Text(text) => Some(*text),
        _ => None,
    });
    let has = |test: fn(&str) -> bool| texts.clone().any(test);
    let starts = |marks: &[&str]| marks.iter().any(|mark| words.starts_with(mark));
    Some(match words.split_once(". ") {
        _ if words.len() > 2 && words.trim_matches(['-', '*', '_', '=']).is_empty() => "a rule",
        Some((number, _)) if number.parse::<u8>().is_ok() => "a numbered list",
        _ if starts(&["* ", "+ "]) => "a list with another bullet than `-`",
        _ if starts(&["- "]) && line.starts_with([' ', '\t']) => "a nested list",
        _ if starts(&["> "]) => "a quotation",
        _ if has(|text| text.contains("![")) => "an image",
        _ if has(|text| text.contains("](")) => "a link other than [TEXT](https://…)",
        _ if has(has_tag) => "HTML",
        _ if has(|text| text.contains("~~")) => "a strikethrough",
        _ if has(|text| has_emphasis(text, '*') || has_emphasis(text, '_')) => "italics",
        _ => return None,
    })
}

fn has_tag(text: &str) -> bool {
    let is_tag = |rest: &str| {
        rest.starts_with(|c: char| c.is_ascii_lowercase() || "/!".contains(c)) && rest.contains('>')
    };
    text.split('<').skip(1).any(is_tag)
}

/// Returns whether `mark` begins a word and occurs again.
fn has_emphasis(text: &str, mark: char) -> bool {
    let opens = |word: &str| {
        word.starts_with(mark) && word.trim_start_matches(mark).starts_with(char::is_alphanumeric)
    };
    text.split_whitespace().any(opens) && text.matches(mark).count() > 1
}

#[cfg(test)]
mod tests {
    use super::Inline::{Code, Link, Text};
    use super::*;

    #[test]
    fn bold_may_hold_code_and_end_before_a_particle() {
        assert_eq!(
            inlines("**a `**` (b)**는 2**3"),
            [
                (Text("a "), true),
                (Code("**"), true),
                (Text(" (b)"), true),
                (Text("는 2**3"), false)
            ]
        );
    }

    #[test]
    fn only_https_addresses_become_links() {
        let link = Link { text: "a", url: "https://b/c" };
        assert_eq!(inlines("[x] [a](https://b/c).")[..2], [(Text("[x] "), false), (link, false)]);
        for line in ["[a](javascript:b)", "[a](http://b)", "![a](https://b)", "[a](https://b c)"] {
            assert_eq!(inlines(line), [(Text(line), false)]);
            assert!(unsupported(line).is_some(), "{line}");
        }
    }

    #[test]
    fn a_bar_within_code_is_no_border() {
        assert_eq!(cells("| `a | b` | c |"), Some(vec!["`a | b`", "c"]));
        assert!(is_rule(&cells("|---|:-:|").unwrap()) && !is_rule(&["-", ""]));
        assert_eq!(cells("a | b"), None);
    }

    #[test]
    fn other_markdown_is_named() {
        for line in ["*a*", "an _a_ b", "1. a", "* a", "  - a", "> a", "<b>a</b>", "~~a~~", "---"] {
            assert!(unsupported(line).is_some(), "{line}");
        }
        for line in
            ["- **a** `*b* <c>`", "2 * 3 * 4", "DB_HOST_NAME", "a < b > c", "|---|", "1.5 s"]
        {
            assert_eq!(unsupported(line), None, "{line}");
        }
    }
}

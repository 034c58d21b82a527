//! Keeps a user's text from becoming Markdown. Whatever could be markup is set as code, because
//! GitHub makes links and mentions even of text that has backslashes.

use crate::printable;
use orrery_lang::shorten;

/// The most characters of one text.
const TEXT_MAX: usize = 2_000;

/// Returns more backticks than any run of them in a text, and at least `min`.
fn fence(text: &str, min: usize) -> String {
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    "`".repeat(min.max(longest + 1))
}

pub(super) fn code(text: &str) -> String {
    if text.is_empty() {
        return String::new();
    }
    // GitHub's parser ends no span with a long run of backticks.
    let text = printable(text).replace("````", "```` ");
    let fence = fence(&text, 1);
    let space = if text.contains('`') { " " } else { "" };
    format!("{fence}{space}{text}{space}{fence}")
}

pub(super) fn block(language: &str, text: &str) -> String {
    let fence = fence(text, 3);
    let lines: String = text.lines().map(|it| printable(it) + "\n").collect();
    format!("{fence}{language}\n{lines}{fence}\n")
}

fn is_markup(word: &str) -> bool {
    word.contains(|c| "`\\*_[]<>&@~|#$".contains(c))
        || word.contains("://")
        || word.contains("www.")
        || word.starts_with(':') && word.len() > 1
}

/// Returns whether a word would start a list or a rule, as the first of its line.
fn starts_block(word: &str) -> bool {
    word.starts_with(['-', '+', '='])
        || matches!(word.trim_start_matches(char::is_numeric), "." | ")")
}

/// Returns a sentence on one line, in which only pairs of single backticks are markup.
pub(super) fn inline(text: &str) -> String {
    let text = printable(&shorten(text, TEXT_MAX));
    let has_pairs = text.matches('`').count().is_multiple_of(2) && !text.contains("``");
    let mut out = String::new();
    // Adjacent pieces of code share a span, or their backticks would run together.
    let mut span = String::new();
    for (at, piece) in text.trim().split(|c| c == '`' && has_pairs).enumerate() {
        if at % 2 == 1 {
            span += piece;
            continue;
        }
        let words = piece.split(' ').flat_map(|word| [" ", word]).skip(1);
        for word in words.filter(|it| !it.is_empty()) {
            // The punctuation after a name stays outside, so that the name can be copied.
            let name = word.trim_end_matches([',', ':', ';', '.']);
            if name != word && is_markup(name) {
                out += &code(&(std::mem::take(&mut span) + name));
                out += &word[name.len()..];
            } else if is_markup(word) || at == 0 && out.is_empty() && starts_block(word) {
                span += word;
            } else {
                out += &code(&std::mem::take(&mut span));
                out += word;
            }
        }
    }
    out + &code(&span)
}

/// Returns a sentence for a table, where a bar ends the cell even between backticks.
pub(super) fn cell(text: &str) -> String {
    inline(text).replace('|', "\\|")
}

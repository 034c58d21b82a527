//! Plain-text lints: module headers, file length, literal colors, slow selectors, unguarded
//! event handlers and to-do markers.
//!
//! Invariant: these rules read lines and never interpret code.

use super::Finding;

const LINES_MAX: usize = 700;
const COLUMNS_MAX: usize = 100;
/// The only stylesheet that may contain literal colors.
const TOKENS: &str = "style/tokens.css";
/// To-do markers, each split in two so that this file does not match itself.
const MARKERS: [&str; 3] = [concat!("TO", "DO"), concat!("FIX", "ME"), concat!("XX", "X")];
/// Extensions of source files. Recordings and lock files are not checked for markers.
const SOURCE_EXTENSIONS: [&str; 7] = [".rs", ".css", ".html", ".js", ".mjs", ".toml", ".sh"];
const COLOR_FUNCTIONS: [&str; 10] =
    ["rgb(", "rgba(", "hsl(", "hsla(", "hwb(", "lab(", "lch(", "oklab(", "oklch(", "color("];
/// The common CSS color names; the rest are left to code review.
const COLOR_NAMES: [&str; 20] = [
    "aqua", "black", "blue", "brown", "cyan", "gold", "gray", "green", "grey", "lime", "magenta",
    "navy", "orange", "pink", "purple", "red", "silver", "teal", "white", "yellow",
];

/// The events that a browser can fire at an element while or after the page removes it.
const LATE_EVENTS: [&str; 6] = ["blur", "change", "close", "focusout", "scroll", "toggle"];

/// The header of generated files, which are exempt from the length limit.
const GENERATED: &str = "//! @generated";

pub(super) fn check(path: &str, text: &str) -> Vec<Finding> {
    let mut findings = Vec::new();
    let mut report = |line: usize, advice: String| {
        findings.push(Finding { path: path.to_owned(), line, advice });
    };
    if SOURCE_EXTENSIONS.iter().any(|ending| path.ends_with(ending)) {
        markers(text, &mut report);
    }
    if path.ends_with(".rs") {
        header(text, &mut report);
        length(text, &mut report);
    }
    if path.starts_with("page/src/") {
        late_events(text, &mut report);
    }
    if path.ends_with(".css") && path != TOKENS {
        colors(text, &mut report);
        slow_selectors(text, &mut report);
    }
    findings
}

/// Returns whether `token` is a hex color or starts with a CSS color function.
pub(super) fn is_color(token: &str) -> bool {
    let hex = token.strip_prefix('#').is_some_and(|digits| {
        matches!(digits.len(), 3 | 4 | 6 | 8) && digits.chars().all(|c| c.is_ascii_hexdigit())
    });
    hex || COLOR_FUNCTIONS.iter().any(|function| token.starts_with(function))
}

/// Returns whether `column` exceeds the maximum line width.
pub(super) fn is_too_wide(column: usize) -> bool {
    column > COLUMNS_MAX
}

fn markers(text: &str, report: &mut impl FnMut(usize, String)) {
    for (at, line) in text.lines().enumerate() {
        let is_part = |c: char| c.is_alphanumeric() || c == '_';
        let found = line.split(|c| !is_part(c)).find(|token| MARKERS.contains(token));
        if let Some(token) = found {
            report(at + 1, format!("`{token}`: do it now, or explain in a comment why not"));
        }
    }
}

fn header(text: &str, report: &mut impl FnMut(usize, String)) {
    if !text.starts_with("//!") {
        report(1, "open the file with `//!`: what it is, what it models, its invariant".to_owned());
    }
}

fn length(text: &str, report: &mut impl FnMut(usize, String)) {
    let lines = text.lines().take_while(|line| *line != "#[cfg(test)]").count();
    if lines > LINES_MAX && !text.starts_with(GENERATED) {
        report(LINES_MAX + 1, format!("{lines} lines before the tests; split the file by concept"));
    }
}

/// Reports handlers that could read the values of a disposed component, which panics.
fn late_events(text: &str, report: &mut impl FnMut(usize, String)) {
    for event in LATE_EVENTS {
        let attribute = format!("on:{event}=");
        for (at, line) in text.lines().enumerate() {
            if line.split(&attribute).skip(1).any(|it| !it.starts_with("dom::while_mounted(")) {
                report(at + 1, format!("`{attribute}`: wrap the handler in `dom::while_mounted`"));
            }
        }
    }
}

/// Reports selectors that have a `*` behind a `:has()`. One of them makes Chromium restyle all that
/// is inside any element whose `:has()` may have changed, which doubles the time of a frame.
/// Also reports a `*` before `+` or `~`, for which Chromium restyles every list on the page as a
/// whole whenever an item is added to it.
fn slow_selectors(text: &str, report: &mut impl FnMut(usize, String)) {
    let text = without_comments(text);
    let mut depth = 0;
    let mut is_behind_has = false;
    let mut line = 1;
    for (at, char) in text.char_indices() {
        match char {
            '\n' => line += 1,
            '(' | '[' => {
                depth += 1;
                is_behind_has |= text[..at].ends_with(":has");
            }
            ')' | ']' => depth -= 1,
            ',' | '{' | '}' | ';' if depth == 0 => is_behind_has = false,
            '*' if text[at + 1..].trim_start().starts_with(['+', '~']) => {
                report(
                    line,
                    "`*` before a sibling slows every list; use `:first-child`".to_owned(),
                );
            }
            '*' if depth == 0 && is_behind_has => {
                report(line, "`*` behind `:has()` slows every frame; name a class".to_owned());
            }
            _ => {}
        }
    }
}

/// Reports literal colors in a stylesheet. Splits it at `{`, `;` and `}`; a piece ending in `{` is
/// a selector and is skipped.
fn colors(text: &str, report: &mut impl FnMut(usize, String)) {
    let text = without_comments(text);
    let mut start = 0;
    for (end, ending) in text.match_indices(['{', ';', '}']) {
        let piece = &text[start..end];
        if ending != "{"
            && let Some((property, value)) = piece.split_once(':')
        {
            let first = start + property.len() + 1;
            for (offset, token) in value_tokens(value) {
                let token = token.to_ascii_lowercase();
                if is_color(&token) || COLOR_NAMES.contains(&token.as_str()) {
                    let line = 1 + text[..first + offset].matches('\n').count();
                    report(
                        line,
                        format!("`{token}`: define the color in {TOKENS} and use var(--name)"),
                    );
                }
            }
        }
        start = end + 1;
    }
}

/// Splits a CSS value into tokens with their offsets. A function name keeps its opening
/// parenthesis.
fn value_tokens(value: &str) -> Vec<(usize, &str)> {
    let mut tokens = Vec::new();
    let mut start = None;
    for (at, c) in value.char_indices().chain([(value.len(), ' ')]) {
        let is_part = c.is_ascii_alphanumeric() || matches!(c, '#' | '-' | '_' | '.' | '%');
        match start {
            None if is_part => start = Some(at),
            Some(from) if !is_part => {
                let end = if c == '(' { at + 1 } else { at };
                tokens.push((from, &value[from..end]));
                start = None;
            }
            _ => {}
        }
    }
    tokens
}

/// Removes CSS comments, keeping their newlines so that line numbers are unchanged.
fn without_comments(text: &str) -> String {
    let mut clean = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, after)) = rest.split_once("/*") {
        clean.push_str(before);
        let (comment, after) = after.split_once("*/").unwrap_or((after, ""));
        clean.extend(comment.chars().filter(|c| *c == '\n'));
        rest = after;
    }
    clean + rest
}

#[cfg(test)]
mod tests {
    use super::super::expect;

    #[test]
    fn files_start_with_a_module_comment() {
        expect("crates/base/sim/src/a.rs", "//! What it is.\n", &[]);
        expect("crates/base/sim/src/a.rs", "\n//! What it is.\n", &[(1, "open the file")]);
        expect("xtask/src/a.rs", "fn main() {}\n", &[(1, "open the file")]);
    }

    #[test]
    fn files_have_at_most_700_lines_before_tests() {
        let full = format!("//! x\n{}", "// x\n".repeat(699));
        expect("crates/base/sim/src/a.rs", &full, &[]);
        expect("crates/base/sim/src/a.rs", &format!("{full}#[cfg(test)]\n{full}"), &[]);
        expect("crates/base/sim/src/a.rs", &format!("{full}// x\n"), &[(701, "split the file")]);
    }

    #[test]
    fn todo_markers_are_reported() {
        let note = concat!("/* TO", "DO: colours */");
        expect("style/a.css", note, &[(1, "do it now")]);
        expect("style/a.css", "/* A todo list and XXXL shirts. */", &[]);
        expect("tests/cases/a.case", note, &[]);
    }

    #[test]
    fn an_unguarded_handler_of_a_late_event_is_reported() {
        let path = "page/src/a.rs";
        expect(path, "//! x\nview! { <input on:change=set/> }", &[(2, "wrap the handler")]);
        expect(path, "//! x\nview! { <input on:change=dom::while_mounted(set)/> }", &[]);
        expect(path, "//! x\nview! { <input on:click=set/> }", &[]);
    }

    #[test]
    fn a_universal_selector_behind_has_is_reported() {
        expect("style/a.css", ".a:has(.b) > * {\n}", &[(1, "slows every frame")]);
        expect("style/a.css", ".a:has(.b, .c)\n  > *:hover, .d {\n}", &[(2, "slows every frame")]);
        expect("style/a.css", ".a > * + *::before {\n}", &[(1, "slows every list")]);
        expect("style/a.css", ".a:has(.b) [id*='c'], .d * {\n}", &[]);
        expect("style/a.css", ".a:has(.b > *) {\n}\n.a > * {\n}", &[]);
    }

    #[test]
    fn literal_colors_are_reported() {
        let check = |css: &str, expected: &[(usize, &str)]| expect("style/a.css", css, expected);
        check(".a { color: var(--ink); border: 1px solid transparent; }", &[]);
        check("#fff, .a:hover { color: inherit }", &[]);
        check("/* #fff */ .a { color: color-mix(in oklch, var(--a) 40%, var(--b)); }", &[]);
        check(".a {\n  color: #1a2b3c;\n}", &[(2, "`#1a2b3c`")]);
        check(".a { /*\n*/ fill: Red; stroke:\n white }", &[(2, "`red`"), (3, "`white`")]);
        check(
            ".a { background: linear-gradient(oklch(0.5 0.1 20), #000) }",
            &[(1, "`oklch(`"), (1, "`#000`")],
        );
        check("@media (width < 40em) { .a { color: rgb(0 0 0) } }", &[(1, "`rgb(`")]);
        expect("style/tokens.css", ":root { --ink: #123; }", &[]);
    }
}

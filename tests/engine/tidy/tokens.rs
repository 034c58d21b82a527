//! Rust lints: function length, line width, packed bindings, and names banned from the engine.
//!
//! The rules read tokens rather than a syntax tree, so they also apply inside macros such as
//! `view!`.

use std::collections::BTreeSet;
use std::iter::Peekable;
use std::str::FromStr;

use proc_macro2::{Delimiter, TokenStream, TokenTree, token_stream};

use super::{Finding, text};

const FUNCTION_LINES_MAX: usize = 100;
const LONG: &str = "// long: ";
/// The source directory of the page crate.
const PAGE: &str = "page/src/";

/// Names that would bring nondeterminism or shared mutable state into the engine, with the reason.
const BANNED: &[(&str, &str)] = &[
    ("HashMap", "its order differs from run to run; use BTreeMap or sim::Map"),
    ("HashSet", "its order differs from run to run; use BTreeSet or sim::Set"),
    ("Instant", "the engine reads no clock; time is an argument"),
    ("SystemTime", "the engine reads no clock; time is an argument"),
    ("RefCell", "components are plain data; change them through `&mut`"),
];
/// Paths where banned names are allowed: the page, binaries, benchmarks and real-time code.
const EXEMPT_PATHS: [&str; 6] =
    ["page/", "src/bin/", "crates/dev/bench/", "crates/host/wasm/", "src/serve/", "xtask/"];

/// The code that explains failures. It matches on causes, and only shows messages.
const EXPLAINERS: [&str; 4] = [
    "crates/advice/diagnosis/src/",
    "crates/check/load/src/",
    "crates/check/stress/src/",
    "crates/host/presenter/src/",
];
/// The file there that searches messages, for passwords to mask. It decides no result.
const SEARCHERS: [&str; 1] = ["load/src/render/redact.rs"];
/// The names of a program's text, and the methods that search one.
const MESSAGES: [&str; 3] = ["message", "output", "evidence"];
const SEARCHES: [&str; 5] = ["contains", "starts_with", "ends_with", "split_once", "strip_prefix"];

pub(super) fn check(path: &str, text: &str) -> Vec<Finding> {
    let Ok(tokens) = TokenStream::from_str(text) else {
        return vec![Finding { path: path.to_owned(), line: 1, advice: "not Rust".to_owned() }];
    };
    let mut linter = Linter {
        path,
        lines: text.lines().collect(),
        string_literal_lines: BTreeSet::new(),
        findings: Vec::new(),
    };
    linter.read(tokens);
    linter.widths();
    linter.findings
}

struct Linter<'a> {
    path: &'a str,
    lines: Vec<&'a str>,
    string_literal_lines: BTreeSet<usize>,
    findings: Vec<Finding>,
}

type Tokens = Peekable<token_stream::IntoIter>;

/// Returns whether the tokens after a `let` have the form `(a, b) = (x, y);`.
fn is_packed(tokens: Tokens) -> bool {
    let is_sign =
        |token: &TokenTree, sign| matches!(token, TokenTree::Punct(it) if it.as_char() == sign);
    let is_tuple = |token: &TokenTree| match token {
        TokenTree::Group(group) if group.delimiter() == Delimiter::Parenthesis => {
            group.stream().into_iter().any(|it| is_sign(&it, ','))
        }
        _ => false,
    };
    let next: Vec<TokenTree> = tokens.take(4).collect();
    matches!(&next[..], [names, equals, values, end]
        if is_tuple(names) && is_sign(equals, '=') && is_tuple(values) && is_sign(end, ';'))
}

/// Returns whether the tokens after a name have the form `.contains`.
fn is_search(mut tokens: Tokens) -> bool {
    matches!(tokens.next(), Some(TokenTree::Punct(it)) if it.as_char() == '.')
        && tokens.next().is_some_and(|it| SEARCHES.contains(&it.to_string().as_str()))
}

impl Linter<'_> {
    /// Returns whether a line belongs to code that explains failures, and not to its tests.
    fn explains(&self, line: usize) -> bool {
        EXPLAINERS.iter().any(|it| self.path.starts_with(it))
            && !SEARCHERS.iter().any(|it| self.path.ends_with(it))
            && !self.path.contains("tests")
            && !self.lines[..line].contains(&"mod tests {")
    }

    fn report(&mut self, line: usize, advice: String) {
        self.findings.push(Finding { path: self.path.to_owned(), line, advice });
    }

    /// Checks a token stream, recursing into groups.
    fn read(&mut self, tokens: TokenStream) {
        let mut tokens = tokens.into_iter().peekable();
        let mut previous = String::new();
        while let Some(token) = tokens.next() {
            previous = match &token {
                TokenTree::Ident(ident) => {
                    let name = ident.to_string();
                    self.ident(&name, ident.span().start().line, &tokens);
                    name
                }
                TokenTree::Punct(punct) => punct.as_char().to_string(),
                TokenTree::Literal(literal) => {
                    self.literal(&literal.to_string(), literal.span());
                    String::new()
                }
                TokenTree::Group(group) => {
                    if group.delimiter() == Delimiter::Bracket && previous == "#" {
                        self.attribute(group.stream());
                    }
                    self.read(group.stream());
                    String::new()
                }
            };
        }
    }

    fn ident(&mut self, name: &str, line: usize, tokens: &Tokens) {
        if name == "fn" {
            self.function(line, tokens.clone());
        }
        if name == "let" && is_packed(tokens.clone()) {
            self.report(line, "a tuple is built only to be taken apart; use one `let` each".into());
        }
        if MESSAGES.contains(&name) && is_search(tokens.clone()) && self.explains(line) {
            self.report(line, format!("`{name}` is searched; state a cause where it is worded"));
        }
        let banned = BANNED.iter().find(|(banned, _)| *banned == name);
        if let Some((_, reason)) = banned
            && !EXEMPT_PATHS.iter().any(|prefix| self.path.starts_with(prefix))
        {
            self.report(line, format!("`{name}`: {reason}"));
        }
    }

    /// Checks a function's length. `tokens` starts after the `fn` keyword.
    fn function(&mut self, first_line: usize, mut tokens: Tokens) {
        let Some(TokenTree::Ident(name)) = tokens.next() else {
            return;
        };
        let body = tokens.find_map(|token| match token {
            TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => Some(Some(group)),
            TokenTree::Punct(punct) if punct.as_char() == ';' => Some(None),
            _ => None,
        });
        let Some(Some(body)) = body else { return };
        let count = body.span_close().end().line + 1 - first_line;
        if count > FUNCTION_LINES_MAX && !self.has_reason(first_line) {
            self.report(
                first_line,
                format!(
                    "`{name}` has {count} lines; split it, or give a long `match` its reason in a \
                     line `{LONG}…` above"
                ),
            );
        }
    }

    /// Returns whether the comments and attributes above `line` include a `LONG` marker with a
    /// reason.
    fn has_reason(&self, line: usize) -> bool {
        let above = self.lines[..line - 1].iter().rev().map(|line| line.trim_start());
        above
            .take_while(|line| line.starts_with("//") || line.starts_with("#["))
            .any(|line| line.len() > LONG.len() && line.starts_with(LONG))
    }

    fn attribute(&mut self, tokens: TokenStream) {
        for token in tokens {
            match token {
                TokenTree::Ident(ident) if ident == "ignore" => self.report(
                    ident.span().start().line,
                    "an ignored test proves nothing; fix it, or make it a known failure that \
                     fails once it passes"
                        .to_owned(),
                ),
                TokenTree::Group(group) => self.attribute(group.stream()),
                _ => {}
            }
        }
    }

    fn literal(&mut self, source: &str, span: proc_macro2::Span) {
        let Some(quote) = source.find('"') else { return };
        self.string_literal_lines.extend(span.start().line..=span.end().line);
        let content = source[quote + 1..].trim_end_matches(['"', '#']);
        if self.path.starts_with(PAGE) && text::is_color(content) {
            let advice = format!("`{content}`: give the element a class and colour it in style/");
            self.report(span.start().line, advice);
        }
    }

    /// Reports lines that are too wide. Lines with string literals are exempt, so that strings stay
    /// searchable.
    fn widths(&mut self) {
        for at in 0..self.lines.len() {
            let line = self.lines[at];
            // The tokenizer turns doc comments into string literals, but they are not exempt.
            let is_comment = line.trim_start().starts_with("//");
            let has_string = self.string_literal_lines.contains(&(at + 1)) && !is_comment;
            if text::is_too_wide(line.chars().count()) && !has_string {
                self.report(at + 1, "wider than 100 columns; break the line".to_owned());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::expect;

    /// Calls `expect` with a module comment prepended; line numbers are relative to `code`.
    #[track_caller]
    fn check(path: &str, code: &str, expected: &[(usize, &str)]) {
        let shifted: Vec<_> = expected.iter().map(|(line, part)| (line + 1, *part)).collect();
        expect(path, &format!("//! x\n{code}\n"), &shifted);
    }

    #[test]
    fn functions_have_at_most_100_lines() {
        let function = |lines: usize| format!("fn f() {{\n{}}}", "a;\n".repeat(lines - 2));
        check("xtask/src/a.rs", &function(100), &[]);
        check("xtask/src/a.rs", &function(101), &[(1, "`f` has 101 lines")]);
        check("crates/base/sim/src/a.rs", &format!("{LONG_MATCH}{}", function(101)), &[]);
        check(
            "crates/base/sim/src/a.rs",
            &format!("// long: \n{}", function(101)),
            &[(2, "split it")],
        );
        check(
            "crates/base/sim/src/a.rs",
            &format!("trait T {{ fn g(); }}\n{}", function(101)),
            &[(2, "`f`")],
        );
    }

    const LONG_MATCH: &str = "// long: one arm a verb\n#[inline]\n/// Dispatches.\n";

    #[test]
    fn nondeterministic_types_are_banned_in_the_engine() {
        check(
            "crates/base/sim/src/a.rs",
            "use std::collections::{BTreeMap, HashMap};",
            &[(1, "HashMap")],
        );
        check("tests/engine/a.rs", "let start = Instant::now();", &[(1, "time is an argument")]);
        check("page/src/a.rs", "use std::collections::HashMap;", &[]);
        check(
            "crates/api/api/src/a.rs",
            "/// Unlike a HashMap.\nconst A: &str = \"Instant\";",
            &[],
        );
    }

    #[test]
    fn a_message_is_not_searched_to_explain_a_failure() {
        let code = "fn f() { it.message.contains(\"denied\") }";
        check("crates/check/load/src/a.rs", code, &[(1, "state a cause")]);
        check("crates/clients/kubectl/src/a.rs", code, &[]);
    }

    #[test]
    fn a_let_binds_one_value() {
        check("crates/base/sim/src/a.rs", "let (a, b) = (1, 2);", &[(1, "one `let` each")]);
        check("crates/base/sim/src/a.rs", "let (a, b) = pair(1, 2);", &[]);
        check("crates/base/sim/src/a.rs", "let (Some(a), Some(b)) = (x, y) else { return };", &[]);
    }

    #[test]
    fn no_test_is_ignored() {
        check(
            "crates/base/sim/src/a.rs",
            "#[test]\n#[ignore = \"slow\"]\nfn f() {}",
            &[(2, "ignored")],
        );
        check(
            "crates/base/sim/src/a.rs",
            "#[cfg_attr(miri, ignore)]\nfn f() {}",
            &[(1, "ignored")],
        );
    }

    #[test]
    fn only_string_literals_may_be_wide() {
        let prose = "words ".repeat(20);
        let many = "a + ".repeat(30);
        check("crates/base/sim/src/a.rs", &format!("const A: &str = \"{prose}\";"), &[]);
        check(
            "crates/base/sim/src/a.rs",
            &format!("const A: u8 = {many}a;"),
            &[(1, "break the line")],
        );
        check(
            "crates/base/sim/src/a.rs",
            &format!("/// \"{prose}\"\nfn f() {{}}"),
            &[(1, "break the line")],
        );
    }

    #[test]
    fn literal_colors_in_the_page_are_reported() {
        check("page/src/a.rs", "const A: [&str; 3] = [\"#section\", \"#1\", \"rgb\"];", &[]);
        check(
            "page/src/a.rs",
            "view! { <path fill=\"#fff\"/> }",
            &[(1, "give the element a class")],
        );
    }
}

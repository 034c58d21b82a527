//! POSIX regular expressions for `grep`, `sed` and `awk`.
//!
//! Translates basic and extended expressions (BRE, ERE) with GNU extensions to `regex-lite`, which
//! runs in time linear in the text for any pattern. Backreferences cannot be matched in linear time
//! and are rejected.

mod longest;
mod perl;

use std::fmt::Write;
use std::ops::Range;

use self::longest::Alternatives;
use orrery_sim::budget::{Lookahead, search_steps};
use orrery_sim::{Printout, declined};

/// The number of groups that capture: `\1` to `\9`. A search takes memory for each of them in each
/// state of the automaton.
const CAPTURES_MAX: usize = 9;

/// The kinds of regular expression that the Unix tools accept.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Syntax {
    Basic,
    Extended,
    /// An ERE in which a backslash also escapes within brackets.
    Awk,
    /// An ERE with `\d` and lazy repetition.
    Relaxed,
    Perl,
}

/// A compiled regular expression.
#[derive(Clone, Debug)]
pub struct Regex(regex_lite::Regex, Alternatives, Box<Lookahead>);

/// Byte ranges of the capture groups; index 0 is the whole match.
pub type Groups = Vec<Option<Range<usize>>>;

impl Regex {
    /// Compiles an ERE, or a BRE (where `+`, `?`, `|`, parentheses and braces need a backslash).
    /// Returns `None` if it is invalid.
    pub fn new(text: &str, extended: bool, ignore_case: bool) -> Option<Self> {
        Self::compile(text, if extended { Syntax::Relaxed } else { Syntax::Basic }, ignore_case)
            .ok()
    }

    /// Compiles an expression, or returns why it is refused.
    pub fn compile(text: &str, syntax: Syntax, ignore_case: bool) -> Result<Self, Printout> {
        const INVALID: &str = "Invalid regular expression";
        let source = if syntax == Syntax::Perl {
            perl::translate(text)
                .ok_or(declined!("this lookaround or backreference is not simulated"))?
        } else {
            let extended = syntax != Syntax::Basic;
            let out = String::new();
            let mut translator =
                Translator { rest: text, syntax, extended, is_start: true, groups: 0, out };
            loop {
                let after = translator.rest.strip_prefix('\\');
                if after.is_some_and(|it| it.starts_with(|c| matches!(c, '1'..='9'))) {
                    return Err(declined!("backreferences in a pattern are not simulated"));
                }
                if translator.next().ok_or(INVALID)?.is_none() {
                    break translator.out;
                }
            }
        };
        let flags = if ignore_case { "(?si)" } else { "(?s)" };
        let regex = regex_lite::Regex::new(&(flags.to_owned() + &source)).map_err(|_| INVALID)?;
        if regex.captures_len() > 1 + CAPTURES_MAX {
            return Err(INVALID.into());
        }
        let is_posix = !matches!(syntax, Syntax::Perl | Syntax::Relaxed);
        let lookahead = Lookahead::new(regex.as_str(), is_posix && source.contains('|')).into();
        Ok(Self(regex, Alternatives::new(flags, if is_posix { &source } else { "" }), lookahead))
    }

    /// Returns the number of groups that capture.
    pub fn groups(&self) -> usize {
        self.0.captures_len() - 1
    }

    /// Returns the steps to charge for a search of `text`.
    pub fn steps(&self, text: &str) -> u64 {
        1 + search_steps(self.0.as_str(), text.len())
    }

    /// Returns what [`Regex::find_all`] does, each match with its range and the steps to charge for
    /// the bytes that were read after it.
    pub(crate) fn find_all_with_steps<'a>(
        &'a self,
        text: &'a str,
    ) -> impl Iterator<Item = (Groups, Range<usize>, u64)> + 'a {
        let mut from = 0;
        self.find_all(text).filter_map(move |groups| {
            let range = groups[0].clone()?;
            let steps = self.2.steps(text, std::mem::replace(&mut from, range.end), &range);
            Some((groups, range, steps))
        })
    }

    /// Returns the first match at or after byte offset `from`.
    pub fn find(&self, text: &str, from: usize) -> Option<Groups> {
        let found = self.0.captures_at(text, from)?;
        let mut groups: Groups = found.iter().map(|it| it.map(|group| group.range())).collect();
        if let Some(reported) = found.name(perl::REPORTED) {
            groups[0] = Some(reported.range());
        }
        Some(self.1.longest(text, groups))
    }

    /// Returns the matches that do not overlap. An empty match does not touch the previous one.
    pub fn find_all<'a>(&'a self, text: &'a str) -> impl Iterator<Item = Groups> + 'a {
        let mut end = None;
        std::iter::from_fn(move || {
            let from = end.unwrap_or(0);
            let mut groups = self.find(text, from)?;
            if end.is_some() && groups[0].as_ref()?.end == from {
                groups = self.find(text, from + text[from..].chars().next()?.len_utf8())?;
            }
            end = Some(groups[0].as_ref()?.end);
            Some(groups)
        })
    }

    pub fn is_match(&self, text: &str) -> bool {
        self.0.is_match(text)
    }
}

/// Translator from POSIX syntax to `regex-lite` syntax.
struct Translator<'a> {
    rest: &'a str,
    syntax: Syntax,
    extended: bool,
    /// Whether the position is at the start of the expression, a group or an alternative.
    is_start: bool,
    /// The number of groups opened so far.
    groups: usize,
    out: String,
}

impl Translator<'_> {
    fn take(&mut self) -> Option<char> {
        let c = self.rest.chars().next()?;
        self.rest = &self.rest[c.len_utf8()..];
        Some(c)
    }

    /// Translates one token. Returns `Some(None)` at the end and `None` on a syntax error.
    #[expect(clippy::option_option, reason = "end of input is distinct from a syntax error")]
    fn next(&mut self) -> Option<Option<()>> {
        let Some(c) = self.take() else { return Some(None) };
        let was_start = std::mem::replace(&mut self.is_start, false);
        match c {
            '[' => self.bracket_expression()?,
            '.' => self.out.push('.'),
            '*' if !was_start => self.out.push('*'),
            '^' if self.extended || was_start => {
                self.out.push('^');
                self.is_start = true;
            }
            '$' if self.extended || self.is_end() => self.out.push('$'),
            '\\' => {
                let next = self.take()?;
                match next {
                    '+' | '?' | '|' | '(' | ')' | '{' if !self.extended => self.operator(next)?,
                    's' | 'S' | 'w' | 'W' | 'b' | 'B' => self.out.extend(['\\', next]),
                    'd' if self.syntax == Syntax::Relaxed => self.out.push_str(r"\d"),
                    't' | 'n' | 'r' if matches!(self.syntax, Syntax::Relaxed | Syntax::Awk) => {
                        self.out.extend(['\\', next]);
                    }
                    '<' => self.out.push_str(r"\b{start}"),
                    '>' => self.out.push_str(r"\b{end}"),
                    next => self.literal(next),
                }
            }
            '+' | '?' | '|' | '(' | ')' | '{' if self.extended => self.operator(c)?,
            c => self.literal(c),
        }
        Some(Some(()))
    }

    /// Returns whether a BRE, a group or an alternative ends here.
    fn is_end(&self) -> bool {
        self.rest.is_empty() || self.rest.starts_with(r"\)") || self.rest.starts_with(r"\|")
    }

    fn literal(&mut self, c: char) {
        self.out.push_str(&regex_lite::escape(c.encode_utf8(&mut [0; 4])));
    }

    fn operator(&mut self, c: char) -> Option<()> {
        self.is_start = matches!(c, '(' | '|');
        // POSIX has no lazy repetition: `a*?` is an optional `a*`.
        let is_repeated = self.out.ends_with(['*', '+']) && !self.out.ends_with(r"\*");
        if c == '?' && self.syntax != Syntax::Relaxed && is_repeated && !self.out.ends_with(r"\+") {
            self.out.pop();
            self.out.push('*');
            return Some(());
        }
        let is_count = self.rest.starts_with(|c: char| c.is_ascii_digit() || c == ',');
        if c == '{' && self.extended && !is_count {
            self.literal(c);
            return Some(());
        }
        if c != '{' {
            self.out.push(c);
            self.groups += usize::from(c == '(');
            if c == '(' && self.groups > CAPTURES_MAX && !self.rest.starts_with('?') {
                self.out.push_str("?:");
            }
            return Some(());
        }
        let end = if self.extended { "}" } else { r"\}" };
        let (count, rest) = self.rest.split_once(end)?;
        self.rest = rest;
        let count = if count.starts_with(',') { format!("0{count}") } else { count.to_owned() };
        write!(self.out, "{{{count}}}").ok()
    }

    /// Translates a bracket expression, in which a backslash is literal.
    fn bracket_expression(&mut self) -> Option<()> {
        self.out.push('[');
        if self.rest.starts_with('^') {
            self.take();
            self.out.push('^');
        }
        let mut is_first = true;
        loop {
            let class = self.rest.strip_prefix("[:").and_then(|inner| inner.split_once(":]"));
            if let Some((name, rest)) = class {
                write!(self.out, "[:{name}:]").ok()?;
                self.rest = rest;
            } else {
                match self.take()? {
                    ']' if !is_first => break,
                    '\\' if self.syntax == Syntax::Awk => match self.take()? {
                        c @ ('t' | 'n' | 'r') => self.out.extend(['\\', c]),
                        c => self.literal(c),
                    },
                    // A hyphen between two characters denotes a range.
                    '-' if !is_first && !self.rest.starts_with(']') => self.out.push('-'),
                    c if c.is_ascii_punctuation() => self.out.extend(['\\', c]),
                    c => self.out.push(c),
                }
            }
            is_first = false;
        }
        self.out.push(']');
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(pattern: &str, extended: bool, text: &str, expected: Option<&str>) {
        let regex = Regex::new(pattern, extended, false).expect(pattern);
        let found = regex.find(text, 0).and_then(|groups| groups[0].clone());
        assert_eq!(found.map(|range| &text[range]), expected, "{pattern} {text}");
    }

    #[test]
    fn bre_and_ere_match() {
        check("web", false, "a web-1", Some("web"));
        check("^web", false, "a web-1", None);
        check("[0-9]*$", false, "a web-12", Some("12"));
        check("a|b", false, "xa|b", Some("a|b"));
        check("a|b", true, "xb", Some("b"));
        check(r"a\|b", false, "xb", Some("b"));
        check("(ab)+c", true, "xababc", Some("ababc"));
        check("x?y", true, "y", Some("y"));
        check("[^ ]+ [[:digit:]]+", true, "한글 12", Some("한글 12"));
        check(r"1\.2", true, "1x2 1.2", Some("1.2"));
        check("Running|Pending", true, "web Pending", Some("Pending"));
        check("", true, "x", Some(""));
        assert!(Regex::new("(", true, false).is_none() && Regex::new("[a", true, false).is_none());
        assert!(Regex::new("WEB", false, true).expect("valid regex").is_match("a Web"));
    }

    #[test]
    fn bre_and_ere_differ_in_metacharacters() {
        check("a{2}", false, "aa a{2}", Some("a{2}"));
        check("a{2}", true, "a aa", Some("aa"));
        check(r"a\{1,2\}b", false, "aaab", Some("aab"));
        check("a{,2}b", true, "aaab", Some("aab"));
        check("*a", false, "a *a", Some("*a"));
        check("a^b$c", false, "a^b$c", Some("a^b$c"));
        check(r"\(^a\|b$\)", false, "ab", Some("a"));
    }

    #[test]
    fn posix_takes_the_longest_alternative_and_perl_the_first() {
        let all = |pattern, syntax, text: &'static str| {
            let regex = Regex::compile(pattern, syntax, false).unwrap();
            let last = |it: Groups| &text[it.last().cloned().flatten().unwrap()];
            regex.find_all(text).map(last).collect::<Vec<_>>()
        };
        assert_eq!(all("a|ab|abc", Syntax::Extended, "abc ab a"), ["abc", "ab", "a"]);
        assert_eq!(all(r"x\(1\|[0-9|]*\)", Syntax::Basic, "한x123 x1"), ["123", "1"]);
        assert_eq!(all("^a|^ab|b$", Syntax::Awk, "abab"), ["ab", "b"]);
        assert_eq!(all(r"a\||a\|b", Syntax::Extended, "a|b"), ["a|b"]);
        assert_eq!(all("a|ab", Syntax::Perl, "ab"), ["a"]);
    }

    #[test]
    fn backslash_is_literal_in_brackets() {
        check(r"[]\.-]*x", false, r"a].\-x", Some(r"].\-x"));
        check("[^]]", false, "]a", Some("a"));
        check("[a&&b~]+", true, "x&~b", Some("&~b"));
        check(r"\<we\>", false, "web we", Some("we"));
    }

    #[test]
    fn lookaround_narrows_a_perl_match() {
        let found = |pattern| {
            let regex = Regex::compile(pattern, Syntax::Perl, false)?;
            let text = "a=1,b=22,";
            Ok(regex.find_all(text).map(|it| &text[it[0].clone().unwrap()]).collect::<Vec<_>>())
        };
        assert_eq!(found(r"b=\K\d+"), Ok::<_, Printout>(vec!["22"]));
        assert_eq!(found(r"(?<==).*?(?=,)"), Ok(vec!["1", "22"]));
        assert!(found("a(?!b)").is_err() && found(r"a\Kb|c").is_err());
    }

    #[test]
    fn pathological_patterns_run_in_linear_time() {
        let regex = Regex::new("(a*)*b", true, false).expect("valid regex");
        assert!(!regex.is_match(&"a".repeat(200)));
        let regex = Regex::new("^(a)*$", true, false).expect("valid regex");
        assert!(regex.is_match(&"a".repeat(40_000)));
        let regex = Regex::new(&"(a)".repeat(20_000), true, false).expect("valid regex");
        assert_eq!(regex.find("aaa", 0), None);
        assert!(Regex::new(&"(".repeat(10_000), true, false).is_none());
        assert!(Regex::new(r"(a)\1", true, false).is_none(), "backreferences are rejected");
    }

    #[test]
    fn case_insensitive_match_keeps_byte_offsets() {
        let text = "\u{130}\u{130}KX";
        let found = Regex::new("kx", false, true).expect("valid regex").find(text, 0);
        assert_eq!(
            found.and_then(|groups| groups[0].clone()).map(|range| &text[range]),
            Some("KX")
        );
    }
}

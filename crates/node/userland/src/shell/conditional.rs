//! Conditional commands: `[[ … ]]`.
//!
//! Models bash. Each test becomes a command of its own, so `&&`, `||` and `!` work as in any list,
//! and a test that is skipped is not expanded.

use std::sync::Arc;

use super::arithmetic;
use super::ast::{Connector, Node, Part, Script, Word};
use super::expand::{ExpandError, Expander};
use super::lex::{METACHARACTERS, ShellParser};
use super::state::Var;
use super::syntax_error::SyntaxError;
use crate::process::{Kernel, Process};
use crate::regex::Regex;
use orrery_api::Str;
use orrery_sim::budget::Budget;
use orrery_sim::wrap;

/// Returns the text of a word that has neither quotes nor expansions, or else an empty string.
pub(super) fn literal(word: &Word) -> &str {
    if let [Part::Plain(text)] = &word[..] { text } else { "" }
}

fn plain(text: &str) -> Word {
    vec![Part::Plain(text.into())]
}

impl ShellParser<'_> {
    /// Parses tests joined by `operator`, which is `||` or the tighter `&&`.
    pub(super) fn conditional(&mut self, operator: &str) -> Result<Script, SyntaxError> {
        let mut parts = Vec::new();
        let mut connector = Connector::And;
        loop {
            let part = if operator == "||" { self.conditional("&&")? } else { self.test()? };
            parts.push((connector, part));
            self.skip_linebreaks();
            if !self.eat(operator) {
                return Ok(Arc::new(Node::AndOr(parts)));
            }
            if operator == "||" {
                connector = Connector::Or;
            }
        }
    }

    /// Parses one test, a negation or a group in parentheses.
    fn test(&mut self) -> Result<Script, SyntaxError> {
        self.descend()?;
        self.skip_linebreaks();
        let script = if self.eat_keyword("!") {
            Arc::new(Node::Not(self.test()?))
        } else if self.eat("(") {
            let inner = self.conditional("||")?;
            self.expect_token(")")?;
            inner
        } else {
            self.operands()?
        };
        self.ascend();
        Ok(script)
    }

    fn operands(&mut self) -> Result<Script, SyntaxError> {
        let mut words = vec![plain("[[")];
        let line = self.line();
        while words.len() <= 3 && self.keyword() != "]]" {
            let word = match words.get(2).map(literal) {
                Some("=~") => self.regex_word()?,
                None if self.eat("<") => plain("<"),
                None if self.eat(">") => plain(">"),
                _ => self.word_until(&METACHARACTERS)?,
            };
            if word.is_empty() {
                break;
            }
            words.push(word);
            self.skip_blanks();
        }
        if words.len() == 1 {
            return Err(self.unexpected());
        }
        words.push(plain("]]"));
        Ok(Arc::new(Node::Simple(words, Vec::new(), line)))
    }

    /// Parses the right side of `=~`, which includes `|` and anything in parentheses.
    fn regex_word(&mut self) -> Result<Word, SyntaxError> {
        let mut word = Word::new();
        let mut depth = 0_usize;
        loop {
            word.extend(self.word_until(&METACHARACTERS)?);
            match self.rest().bytes().next() {
                Some(b'(') => depth += 1,
                Some(b')') if depth > 0 => depth -= 1,
                Some(byte) if byte == b'|' || depth > 0 => {}
                _ => return Ok(word),
            }
            self.allocate()?;
            word.push(Part::Plain(self.rest()[..1].into()));
            self.at += 1;
        }
    }
}

/// Escapes `text` so that it matches only itself as an extended regular expression.
fn escape_regex(text: &str) -> String {
    let mut all = String::new();
    for c in text.chars() {
        all.extend(r"\.[()*+?{|^$".contains(c).then_some('\\'));
        all.push(c);
    }
    all
}

impl Expander<'_> {
    /// Expands the words of one test, without field splitting.
    pub(super) fn test(&mut self, words: &[Word]) -> Result<Vec<Str>, ExpandError> {
        let operator = if let [_, _, operator, _, _] = words { literal(operator) } else { "" };
        let mut all: Vec<Str> = Vec::new();
        for word in words {
            let text = match (operator, all.len()) {
                ("=" | "==" | "!=", 3) => self.pattern(word)?,
                ("=~", 3) => self.escaped(word, escape_regex)?,
                ("-eq" | "-ne" | "-lt" | "-le" | "-gt" | "-ge", 1 | 3)
                    if self.shell.dialect.is_bash() =>
                {
                    let text = self.expand_single(word)?;
                    arithmetic::evaluate(&text, self.shell).map_or(text, |it| it.to_string())
                }
                _ => self.expand_single(word)?,
            };
            all.push(text.into());
        }
        Ok(all)
    }
}

impl Process {
    /// Runs `[[ TEXT =~ PATTERN ]]` and sets `BASH_REMATCH`. Returns the exit code.
    pub(super) fn match_regex(
        &mut self,
        text: &str,
        pattern: &str,
        kernel: &mut Kernel<'_>,
    ) -> i32 {
        // POSIX has no lazy repetition.
        let Some(regex) = Regex::new(&pattern.replace(".*?", ".*"), true, false) else { return 2 };
        let steps = regex.steps(text);
        if let Err(limit) = Budget::default().step(steps) {
            self.print_error(kernel, wrap!(limit, "[[: {limit}"));
            return 2;
        }
        kernel.bytes = kernel.bytes.saturating_add(usize::try_from(steps).unwrap_or(usize::MAX));
        let groups = regex.find(text, 0).unwrap_or_default();
        let code = i32::from(groups.is_empty());
        if self.shell.dialect.is_bash() {
            let texts = groups.into_iter().map(|group| Str::from(&text[group.unwrap_or(0..0)]));
            self.shell.put("BASH_REMATCH".into(), Var::list(texts.collect::<Vec<_>>().into()));
        }
        code
    }
}

//! The shell lexer: words, quoting and expansion syntax.
//!
//! Models token recognition in POSIX sh, and quoting and expansions in bash.
//!
//! Invariant: nesting depth is bounded, so that no input can overflow the stack.

mod parameter;

use super::ast::{Dialect, ParamOp, Part, Script, Value, Word};
use super::syntax_error::{SyntaxError, SyntaxErrorKind};
use orrery_api::Str;
use orrery_sim::budget::Budget;

/// The bytes charged for the syntax tree of a word, a quotation or an expansion.
const NODE_BYTES: usize = 128;
/// Characters that end an unquoted word.
pub(super) const METACHARACTERS: [char; 11] =
    [' ', '\t', '\r', '\n', ';', '&', '|', '(', ')', '<', '>'];

/// A recursive-descent parser over the text of a script.
#[derive(Clone, Debug)]
pub struct ShellParser<'a> {
    /// The source text.
    pub text: &'a str,
    /// The byte offset of the next character.
    pub at: usize,
    /// The shell dialect.
    pub dialect: Dialect,
    /// The offset of the end of this line and the offset after its here-document bodies, if it has
    /// any.
    pub heredoc_span: Option<(usize, usize)>,
    /// Whether a here-document reached the end of input without its delimiter.
    pub has_open_heredoc: bool,
    /// The offset up to which lines have been counted, and its line number.
    pub line_cache: (usize, u32),
    budget: Budget,
}

/// A word under construction.
#[derive(Default)]
struct WordBuilder {
    parts: Word,
    plain: String,
}

impl WordBuilder {
    fn push(&mut self, part: Part) {
        if !self.plain.is_empty() {
            self.parts.push(Part::Plain(std::mem::take(&mut self.plain).into()));
        }
        self.parts.push(part);
    }

    fn finish(mut self) -> Word {
        if !self.plain.is_empty() {
            self.parts.push(Part::Plain(self.plain.into()));
        }
        self.parts
    }
}

impl<'a> ShellParser<'a> {
    /// Creates a parser for `text`, with the budget that the enclosing text has used.
    pub fn new(text: &'a str, dialect: Dialect, budget: Budget) -> Self {
        Self {
            text,
            at: 0,
            dialect,
            heredoc_span: None,
            has_open_heredoc: false,
            line_cache: (0, 1),
            budget,
        }
    }

    /// Returns the unread input.
    pub fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    /// Returns a syntax error at the current position.
    pub fn error(&self, kind: SyntaxErrorKind) -> SyntaxError {
        let start = self.text[..self.at].rfind('\n').map_or(0, |at| at + 1);
        let source = self.text[start..].lines().next().unwrap_or_default().into();
        SyntaxError { line: self.clone().line(), source, kind }
    }

    /// Returns the current line number, starting at 1.
    pub fn line(&mut self) -> u32 {
        let (from, line) = self.line_cache;
        let passed = self.text.get(from..self.at).unwrap_or_default();
        let line = line + passed.matches('\n').count() as u32;
        self.line_cache = (self.at.max(from), line);
        line
    }

    /// Increments the nesting depth.
    pub fn descend(&mut self) -> Result<(), SyntaxError> {
        self.budget.enter().map_err(|limit| self.error(SyntaxErrorKind::Exceeded(limit)))
    }

    /// Charges the budget for one node of the syntax tree.
    pub(super) fn allocate(&mut self) -> Result<(), SyntaxError> {
        let allocated = self.budget.allocate(NODE_BYTES);
        allocated.map_err(|limit| self.error(SyntaxErrorKind::Exceeded(limit)))
    }

    /// Decrements the nesting depth.
    pub fn ascend(&mut self) {
        self.budget.leave();
    }

    /// Skips blanks, line continuations and comments.
    pub fn skip_blanks(&mut self) {
        loop {
            let rest = self.rest();
            if rest.starts_with([' ', '\t', '\r']) {
                self.at += 1;
            } else if rest.starts_with("\\\n") {
                self.at += 2;
            } else if rest.starts_with('#') {
                self.at += rest.find('\n').unwrap_or(rest.len());
            } else {
                return;
            }
        }
    }

    /// Skips a newline and the here-document bodies that follow it.
    pub fn end_line(&mut self) {
        match self.heredoc_span.take() {
            Some((end, next)) if end == self.at => self.at = next,
            _ => self.at += 1,
        }
    }

    /// Consumes `token` if it is next, and returns whether it was.
    pub fn eat(&mut self, token: &str) -> bool {
        let is_next = self.rest().starts_with(token);
        self.at += if is_next { token.len() } else { 0 };
        is_next
    }

    fn take(&mut self) -> Option<char> {
        let c = self.rest().chars().next()?;
        self.at += c.len_utf8();
        Some(c)
    }

    /// Parses a word. Returns an empty word if none is next.
    pub fn word(&mut self) -> Result<Word, SyntaxError> {
        self.allocate()?;
        let mut word = WordBuilder::default();
        if self.dialect.is_bash() && self.eat("<(") {
            let script = self.nested_script()?;
            word.push(Part::Value(Value::ProcessSubst(script), true));
        }
        while let Some(c) = self.rest().chars().next() {
            if c == '(' && word.parts.is_empty() && self.starts_array(&word.plain) {
                self.at += 1;
                self.descend()?;
                let list = Value::Array(self.array_literal()?);
                self.ascend();
                word.push(Part::Value(list, true));
            } else if c == '<'
                && let Some(len) = self.placeholder_len(&word)
            {
                word.plain.push_str(&self.rest()[..len]);
                self.at += len;
            } else if METACHARACTERS.contains(&c) {
                break;
            } else {
                self.word_part(&mut word, c)?;
            }
        }
        Ok(word.finish())
    }

    fn starts_array(&self, plain: &str) -> bool {
        let name = plain.strip_suffix('=').map(|name| name.strip_suffix('+').unwrap_or(name));
        self.dialect.is_bash() && name.is_some_and(is_name)
    }

    /// Returns the length of a `<name>` placeholder that continues `word` in interactive input.
    fn placeholder_len(&self, word: &WordBuilder) -> Option<usize> {
        let is_within = !word.parts.is_empty() || !word.plain.is_empty();
        let (name, _) = self.rest().strip_prefix('<')?.split_once('>')?;
        let is_plain = |c: char| c.is_alphanumeric() || matches!(c, '-' | '_');
        let is_valid = !name.is_empty() && name.chars().all(is_plain);
        (self.dialect == Dialect::Interactive && is_within && is_valid).then_some(name.len() + 2)
    }

    /// Parses the words of an array literal `(a b c)`, after the opening parenthesis.
    fn array_literal(&mut self) -> Result<Vec<Word>, SyntaxError> {
        let mut words = Vec::new();
        loop {
            self.skip_blanks();
            if self.eat(")") {
                return Ok(words);
            }
            if self.rest().starts_with('\n') {
                self.end_line();
                continue;
            }
            let word = self.word()?;
            if word.is_empty() {
                return Err(self.error(SyntaxErrorKind::Unclosed(')')));
            }
            words.push(word);
        }
    }

    /// Parses the word part that begins with `c`, outside quotes.
    fn word_part(&mut self, word: &mut WordBuilder, c: char) -> Result<(), SyntaxError> {
        if matches!(c, '\'' | '"' | '\\') {
            self.allocate()?;
        }
        match c {
            '\'' => {
                self.at += 1;
                let Some((inner, _)) = self.rest().split_once('\'') else {
                    return Err(self.error(SyntaxErrorKind::Unclosed('\'')));
                };
                self.at += inner.len() + 1;
                word.push(Part::Quoted(inner.into()));
            }
            '"' => {
                self.at += 1;
                self.quoted(word, Some('"'))?;
            }
            '\\' => {
                self.at += 1;
                match self.take() {
                    Some('\n') => {}
                    Some(c) => word.push(Part::Quoted(c.to_string().into())),
                    None => word.plain.push('\\'),
                }
            }
            '$' if self.rest().starts_with("$'") && self.dialect.is_bash() => {
                self.at += 2;
                let text = self.ansi_c_quoted()?;
                word.push(Part::Quoted(text.into()));
            }
            '$' | '`' => self.value(word, false)?,
            c => {
                self.at += c.len_utf8();
                word.plain.push(c);
            }
        }
        Ok(())
    }

    /// Parses the content of `$'…'`.
    fn ansi_c_quoted(&mut self) -> Result<String, SyntaxError> {
        let mut text = String::new();
        loop {
            match self.take() {
                None => return Err(self.error(SyntaxErrorKind::Unclosed('\''))),
                Some('\'') => return Ok(crate::tools::echo::unescape(&text, true).0),
                Some('\\') => text.extend(['\\'].into_iter().chain(self.take())),
                Some(c) => text.push(c),
            }
        }
    }

    /// Parses double-quoted text up to `end`, or to the end of input if `end` is `None`.
    fn quoted(&mut self, word: &mut WordBuilder, end: Option<char>) -> Result<(), SyntaxError> {
        let mut text = String::new();
        let before = word.parts.len();
        let start = self.at;
        loop {
            let Some(c) = self.rest().chars().next() else {
                match end {
                    Some(quote) => {
                        self.at = start;
                        return Err(self.error(SyntaxErrorKind::Unclosed(quote)));
                    }
                    None => break,
                }
            };
            if Some(c) == end {
                self.at += 1;
                break;
            }
            match c {
                '\\' => {
                    self.at += 1;
                    match self.rest().chars().next() {
                        Some('\n') => self.at += 1,
                        Some(c) if matches!(c, '$' | '`' | '\\') || Some(c) == end => {
                            self.at += 1;
                            text.push(c);
                        }
                        _ => text.push('\\'),
                    }
                }
                '$' | '`' => {
                    if !text.is_empty() {
                        word.push(Part::Quoted(std::mem::take(&mut text).into()));
                    }
                    let mut inner = WordBuilder::default();
                    self.value(&mut inner, true)?;
                    text.push_str(&inner.plain);
                    inner.parts.into_iter().for_each(|part| word.push(part));
                }
                c => {
                    self.at += c.len_utf8();
                    text.push(c);
                }
            }
        }
        if !text.is_empty() || word.parts.len() == before {
            // An empty quoted string still counts as a word.
            word.push(Part::Quoted(text.into()));
        }
        Ok(())
    }

    /// Parses an expansion that begins with `$` or a backquote.
    fn value(&mut self, word: &mut WordBuilder, is_quoted: bool) -> Result<(), SyntaxError> {
        self.allocate()?;
        if self.eat("`") {
            let script = self.backquoted()?;
            word.push(Part::Value(Value::CommandSubst(script), is_quoted));
            return Ok(());
        }
        self.at += 1;
        let value = if self.rest().starts_with("((")
            && let Some(len) = arithmetic_len(&self.rest()[2..])
        {
            let expression = &self.rest()[2..2 + len];
            self.at += len + 4;
            Value::Arithmetic(self.quoted_text(expression)?)
        } else if self.eat("(") {
            Value::CommandSubst(self.nested_script()?)
        } else if self.eat("{") {
            self.braced()?
        } else {
            match name_len(self.rest()) {
                0 => {
                    word.plain.push('$');
                    return Ok(());
                }
                len => {
                    let name = Str::from(&self.rest()[..len]);
                    self.at += len;
                    Value::Variable(name, ParamOp::None)
                }
            }
        };
        word.push(Part::Value(value, is_quoted));
        Ok(())
    }

    /// Parses embedded text as if it were double-quoted, except that `"` is literal.
    pub fn quoted_text(&self, text: &str) -> Result<Word, SyntaxError> {
        let mut parser = ShellParser::new(text, self.dialect, self.budget.clone());
        parser.descend()?;
        let mut word = WordBuilder::default();
        parser.quoted(&mut word, None)?;
        Ok(word.finish())
    }

    /// Parses a script and its closing parenthesis, after the opening one.
    fn nested_script(&mut self) -> Result<Script, SyntaxError> {
        self.descend()?;
        let script = self.list(&[])?;
        self.ascend();
        if self.eat(")") { Ok(script) } else { Err(self.error(SyntaxErrorKind::Unclosed(')'))) }
    }

    fn backquoted(&mut self) -> Result<Script, SyntaxError> {
        let mut inner = String::new();
        loop {
            match self.take() {
                None => return Err(self.error(SyntaxErrorKind::Unclosed('`'))),
                Some('`') => break,
                Some('\\') => match self.take() {
                    Some(c @ ('`' | '\\' | '$')) => inner.push(c),
                    Some(c) => inner.extend(['\\', c]),
                    None => inner.push('\\'),
                },
                Some(c) => inner.push(c),
            }
        }
        self.descend()?;
        let script = ShellParser::new(&inner, self.dialect, self.budget.clone()).script()?;
        self.ascend();
        Ok(script)
    }

    /// Parses a word up to one of `ends`, including blanks.
    pub(super) fn word_until(&mut self, ends: &[char]) -> Result<Word, SyntaxError> {
        let mut word = WordBuilder::default();
        while let Some(c) = self.rest().chars().next().filter(|c| !ends.contains(c)) {
            self.word_part(&mut word, c)?;
        }
        Ok(word.finish())
    }
}

/// Returns the length of the arithmetic expression before the closing `))`.
fn arithmetic_len(text: &str) -> Option<usize> {
    let mut depth = 0;
    for (at, byte) in text.bytes().enumerate() {
        match byte {
            b'(' => depth += 1,
            b')' if depth > 0 => depth -= 1,
            b')' => return text[at..].starts_with("))").then_some(at),
            _ => {}
        }
    }
    None
}

/// Returns the length of the parameter name at the start of `text`, or 0 if there is none.
pub fn name_len(text: &str) -> usize {
    let is_name_char = |c: char| c.is_ascii_alphanumeric() || c == '_';
    match text.chars().next() {
        Some('?' | '$' | '#' | '!' | '@' | '*' | '-' | '0'..='9') => 1,
        Some(c) if is_name_char(c) => text.find(|c| !is_name_char(c)).unwrap_or(text.len()),
        _ => 0,
    }
}

/// Returns whether `text` is a valid variable name.
pub fn is_name(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_') && name_len(text) == text.len()
}

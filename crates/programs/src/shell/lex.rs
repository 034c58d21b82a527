//! The shell lexer: words, quoting and expansion syntax.
//!
//! Models token recognition in POSIX sh, and quoting and expansions in bash.
//!
//! Invariant: nesting depth is bounded, so that no input can overflow the stack.

use super::problem::{Mistake, Problem};
use super::tree::{Change, Dialect, Part, Script, Value, Word};
use orrery_api::Str;

/// Maximum nesting depth of a script.
const DEPTH_MAX: u32 = 60;
/// Characters that end an unquoted word.
const ENDS: [char; 11] = [' ', '\t', '\r', '\n', ';', '&', '|', '(', ')', '<', '>'];

/// A recursive-descent parser over the text of a script.
#[derive(Clone, Debug)]
pub struct Reader<'a> {
    /// The source text.
    pub text: &'a str,
    /// The byte offset of the next character.
    pub at: usize,
    /// The shell dialect.
    pub dialect: Dialect,
    /// The offset of the end of this line and the offset after its here-document bodies, if it has
    /// any.
    pub below: Option<(usize, usize)>,
    /// Whether a here-document reached the end of input without its delimiter.
    pub lacks_mark: bool,
    /// The offset up to which lines have been counted, and its line number.
    pub counted: (usize, u32),
    depth: u32,
}

/// A word under construction.
#[derive(Default)]
struct Builder {
    parts: Word,
    plain: String,
}

impl Builder {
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

impl<'a> Reader<'a> {
    /// Creates a parser for `text`, which is nested `depth` levels deep.
    pub fn new(text: &'a str, dialect: Dialect, depth: u32) -> Self {
        Self { text, at: 0, dialect, below: None, lacks_mark: false, counted: (0, 1), depth }
    }

    /// Returns the unread input.
    pub fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    /// Returns a syntax error at the current position.
    pub fn problem(&self, mistake: Mistake) -> Problem {
        let start = self.text[..self.at].rfind('\n').map_or(0, |at| at + 1);
        let source = self.text[start..].lines().next().unwrap_or_default().into();
        Problem { line: self.clone().line(), source, mistake }
    }

    /// Returns the current line number, starting at 1.
    pub fn line(&mut self) -> u32 {
        let (from, line) = self.counted;
        let passed = self.text.get(from..self.at).unwrap_or_default();
        let line = line + passed.matches('\n').count() as u32;
        self.counted = (self.at.max(from), line);
        line
    }

    /// Increments the nesting depth, and fails beyond [`DEPTH_MAX`].
    pub fn deeper(&mut self) -> Result<(), Problem> {
        self.depth += 1;
        if self.depth > DEPTH_MAX { Err(self.problem(Mistake::TooDeep)) } else { Ok(()) }
    }

    /// Decrements the nesting depth.
    pub fn back(&mut self) {
        self.depth -= 1;
    }

    /// Skips blanks, line continuations and comments.
    pub fn blanks(&mut self) {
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
        match self.below.take() {
            Some((end, next)) if end == self.at => self.at = next,
            _ => self.at += 1,
        }
    }

    /// Consumes `token` if it is next, and returns whether it was.
    pub fn takes(&mut self, mark: &str) -> bool {
        let is_next = self.rest().starts_with(mark);
        self.at += if is_next { mark.len() } else { 0 };
        is_next
    }

    fn take(&mut self) -> Option<char> {
        let c = self.rest().chars().next()?;
        self.at += c.len_utf8();
        Some(c)
    }

    /// Parses a word. Returns an empty word if none is next.
    pub fn word(&mut self) -> Result<Word, Problem> {
        let mut word = Builder::default();
        if self.dialect.is_bash() && self.takes("<(") {
            let script = self.inner()?;
            word.push(Part::Value(Value::File(script), true));
        }
        while let Some(c) = self.rest().chars().next() {
            if c == '(' && word.parts.is_empty() && self.begins_list(&word.plain) {
                self.at += 1;
                let list = Value::List(self.list_of_words()?);
                word.push(Part::Value(list, true));
            } else if c == '<'
                && let Some(len) = self.placeholder(&word)
            {
                word.plain.push_str(&self.rest()[..len]);
                self.at += len;
            } else if ENDS.contains(&c) {
                break;
            } else {
                self.piece(&mut word, c)?;
            }
        }
        Ok(word.finish())
    }

    fn begins_list(&self, plain: &str) -> bool {
        let name = plain.strip_suffix('=').map(|name| name.strip_suffix('+').unwrap_or(name));
        self.dialect.is_bash() && name.is_some_and(is_name)
    }

    /// Returns the length of a `<name>` placeholder that continues `word` in interactive input.
    fn placeholder(&self, word: &Builder) -> Option<usize> {
        let is_within = !word.parts.is_empty() || !word.plain.is_empty();
        let (name, _) = self.rest().strip_prefix('<')?.split_once('>')?;
        let is_plain = |c: char| c.is_alphanumeric() || matches!(c, '-' | '_');
        let fits = !name.is_empty() && name.chars().all(is_plain);
        (self.dialect == Dialect::Typed && is_within && fits).then_some(name.len() + 2)
    }

    /// Parses the words of an array literal `(a b c)`, after the opening parenthesis.
    fn list_of_words(&mut self) -> Result<Vec<Word>, Problem> {
        let mut words = Vec::new();
        loop {
            self.blanks();
            if self.takes(")") {
                return Ok(words);
            }
            if self.rest().starts_with('\n') {
                self.end_line();
                continue;
            }
            let word = self.word()?;
            if word.is_empty() {
                return Err(self.problem(Mistake::Unclosed(')')));
            }
            words.push(word);
        }
    }

    /// Parses the word part that begins with `c`, outside quotes.
    fn piece(&mut self, word: &mut Builder, c: char) -> Result<(), Problem> {
        match c {
            '\'' => {
                self.at += 1;
                let Some((inner, _)) = self.rest().split_once('\'') else {
                    return Err(self.problem(Mistake::Unclosed('\'')));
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
                let text = self.escaped()?;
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
    fn escaped(&mut self) -> Result<String, Problem> {
        let mut text = String::new();
        loop {
            match self.take() {
                None => return Err(self.problem(Mistake::Unclosed('\''))),
                Some('\'') => return Ok(text),
                Some('\\') => match self.take() {
                    Some('n') => text.push('\n'),
                    Some('t') => text.push('\t'),
                    Some('e') => text.push('\u{1b}'),
                    Some(c @ ('\\' | '\'' | '"')) => text.push(c),
                    Some(c) => text.extend(['\\', c]),
                    None => text.push('\\'),
                },
                Some(c) => text.push(c),
            }
        }
    }

    /// Parses double-quoted text up to `end`, or to the end of input if `end` is `None`.
    fn quoted(&mut self, word: &mut Builder, end: Option<char>) -> Result<(), Problem> {
        let mut text = String::new();
        let (before, start) = (word.parts.len(), self.at);
        loop {
            let Some(c) = self.rest().chars().next() else {
                match end {
                    Some(mark) => {
                        self.at = start;
                        return Err(self.problem(Mistake::Unclosed(mark)));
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
                    let mut inner = Builder::default();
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
    fn value(&mut self, word: &mut Builder, is_quoted: bool) -> Result<(), Problem> {
        if self.takes("`") {
            let script = self.backquoted()?;
            word.push(Part::Value(Value::Output(script), is_quoted));
            return Ok(());
        }
        self.at += 1;
        let value = if self.rest().starts_with("((")
            && let Some(len) = sum_len(&self.rest()[2..])
        {
            let sum = &self.rest()[2..2 + len];
            self.at += len + 4;
            Value::Sum(self.quoted_text(sum)?)
        } else if self.takes("(") {
            Value::Output(self.inner()?)
        } else if self.takes("{") {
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
                    Value::Variable(name, Change::None)
                }
            }
        };
        word.push(Part::Value(value, is_quoted));
        Ok(())
    }

    /// Parses embedded text as if it were double-quoted, except that `"` is literal.
    pub fn quoted_text(&self, text: &str) -> Result<Word, Problem> {
        let mut reader = Reader::new(text, self.dialect, self.depth);
        reader.deeper()?;
        let mut word = Builder::default();
        reader.quoted(&mut word, None)?;
        Ok(word.finish())
    }

    /// Parses a script and its closing parenthesis, after the opening one.
    fn inner(&mut self) -> Result<Script, Problem> {
        self.deeper()?;
        let script = self.list(&[])?;
        self.back();
        if self.takes(")") { Ok(script) } else { Err(self.problem(Mistake::Unclosed(')'))) }
    }

    fn backquoted(&mut self) -> Result<Script, Problem> {
        let mut inner = String::new();
        loop {
            match self.take() {
                None => return Err(self.problem(Mistake::Unclosed('`'))),
                Some('`') => break,
                Some('\\') => match self.take() {
                    Some(c @ ('`' | '\\' | '$')) => inner.push(c),
                    Some(c) => inner.extend(['\\', c]),
                    None => inner.push('\\'),
                },
                Some(c) => inner.push(c),
            }
        }
        self.deeper()?;
        let script = Reader::new(&inner, self.dialect, self.depth).whole()?;
        self.back();
        Ok(script)
    }

    /// Parses `${…}`, after the `${`.
    fn braced(&mut self) -> Result<Value, Problem> {
        self.deeper()?;
        let asks_length = self.rest().starts_with('#') && !self.rest().starts_with("#}");
        self.at += usize::from(asks_length);
        let len = name_len(self.rest());
        let name = Str::from(&self.rest()[..len]);
        self.at += len;
        let index = if self.takes("[") { Some(self.until(&[']'])?) } else { None };
        if index.is_some() {
            self.takes("]");
        }
        let value = match index {
            index if asks_length => Value::Length(name, index),
            Some(index) => Value::Element(name, index),
            None => Value::Variable(name, self.change()?),
        };
        self.back();
        if len == 0 || !self.takes("}") {
            return Err(self.problem(Mistake::Unclosed('}')));
        }
        Ok(value)
    }

    /// Parses the operator that follows the name in `${…}`.
    fn change(&mut self) -> Result<Change, Problem> {
        let is_colon = self.takes(":");
        let Some(c) = self.rest().chars().next() else { return Ok(Change::None) };
        if matches!(c, '-' | '=' | '+' | '?') {
            self.at += 1;
            return Ok(Change::Otherwise(c, is_colon, self.until(&['}'])?));
        }
        if is_colon {
            let from = self.until(&[':', '}'])?;
            let count = if self.takes(":") { Some(self.until(&['}'])?) } else { None };
            return Ok(Change::Slice(from, count));
        }
        match c {
            '#' | '%' => {
                self.at += 1;
                let is_longest = self.takes(&c.to_string());
                let pattern = self.until(&['}'])?;
                Ok(match c {
                    '#' => Change::WithoutStart(is_longest, pattern),
                    _ => Change::WithoutEnd(is_longest, pattern),
                })
            }
            '/' => {
                self.at += 1;
                let all = self.takes("/");
                let from = self.until(&['/', '}'])?;
                let to = if self.takes("/") { self.until(&['}'])? } else { Word::new() };
                Ok(Change::Replaced(all, from, to))
            }
            '^' | ',' => {
                self.at += 1;
                self.takes(&c.to_string());
                Ok(Change::Cased(c == '^'))
            }
            _ => Ok(Change::None),
        }
    }

    /// Parses a word up to one of `ends`, including blanks.
    fn until(&mut self, ends: &[char]) -> Result<Word, Problem> {
        let mut word = Builder::default();
        while let Some(c) = self.rest().chars().next().filter(|c| !ends.contains(c)) {
            self.piece(&mut word, c)?;
        }
        Ok(word.finish())
    }
}

/// Returns the length of the arithmetic expression before the closing `))`.
fn sum_len(text: &str) -> Option<usize> {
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
    let is_letter = |c: char| c.is_ascii_alphanumeric() || c == '_';
    match text.chars().next() {
        Some('?' | '$' | '#' | '!' | '@' | '*' | '-' | '0'..='9') => 1,
        Some(c) if is_letter(c) => text.find(|c| !is_letter(c)).unwrap_or(text.len()),
        _ => 0,
    }
}

/// Returns whether `text` is a valid variable name.
pub fn is_name(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_') && name_len(text) == text.len()
}

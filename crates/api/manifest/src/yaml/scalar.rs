//! Scans plain, quoted and block YAML scalars. Models gopkg.in/yaml.v2 scannerc.go.

use super::scan::{Result, Scanner};
use super::token::{Kind, Style, Token, YamlError};
use crate::cursor::{Cursor, Mark};
use orrery_api::Str;

/// Pending whitespace inside a scalar, for line folding: spaces are kept, one line break becomes a
/// space, and of several breaks the first is dropped.
#[derive(Default)]
struct Whitespace {
    spaces: String,
    first_break: &'static str,
    more_breaks: String,
    has_break: bool,
}

impl Whitespace {
    fn add_break(&mut self, cursor: &mut Cursor) {
        let line_break = cursor.bump_break();
        if self.has_break {
            self.more_breaks.push_str(line_break);
        } else {
            self.spaces.clear();
            self.first_break = line_break;
            self.has_break = true;
        }
    }

    /// Consumes a space or tab. Those at the start of a line are indentation and are dropped.
    fn add_blank(&mut self, cursor: &mut Cursor) {
        if !self.has_break {
            self.spaces.push(char::from(cursor.byte(0)));
        }
        cursor.bump();
    }

    fn flush(&mut self, text: &mut String) {
        match (self.has_break, self.first_break) {
            (false, _) => text.push_str(&self.spaces),
            (true, "\n") if self.more_breaks.is_empty() => text.push(' '),
            (true, "\n") => text.push_str(&self.more_breaks),
            (true, other) => {
                text.push_str(other);
                text.push_str(&self.more_breaks);
            }
        }
        *self = Self::default();
    }
}

impl Scanner<'_> {
    pub(super) fn scan_plain(&mut self) -> Result<Token> {
        let from = self.cursor.mark();
        let mut to = from;
        let mut text = String::new();
        let mut whitespace = Whitespace::default();
        let indent = self.indent + 1;
        loop {
            if self.is_document_marker() || self.cursor.byte(0) == b'#' {
                break;
            }
            let run = self.cursor.mark().offset;
            self.cursor.bump_ascii_until(*b" :,?[]{}");
            while !self.cursor.is_space_or_end(0) && !self.ends_plain() {
                self.cursor.bump();
            }
            let run = self.cursor.since(run);
            if !run.is_empty() {
                whitespace.flush(&mut text);
                text.push_str(run);
                to = self.cursor.mark();
            }
            if !self.cursor.is_blank(0) && !self.cursor.is_break(0) {
                break;
            }
            self.scan_plain_whitespace(&mut whitespace, indent, from)?;
            if !self.in_flow() && i64::from(self.cursor.mark().column) < indent {
                break;
            }
        }
        if whitespace.has_break {
            self.key_allowed = true;
        }
        Ok(Token { kind: Kind::Scalar(Str::new(text), Style::Plain), from, to })
    }

    fn scan_plain_whitespace(
        &mut self,
        whitespace: &mut Whitespace,
        indent: i64,
        from: Mark,
    ) -> Result<()> {
        while self.cursor.is_blank(0) || self.cursor.is_break(0) {
            if self.cursor.is_break(0) {
                whitespace.add_break(&mut self.cursor);
                continue;
            }
            let at = self.cursor.mark();
            let indents = whitespace.has_break && i64::from(at.column) < indent;
            if indents && self.cursor.byte(0) == b'\t' {
                let text = "found a tab character that violates indentation";
                return Err(YamlError::scanner(text, at, from));
            }
            whitespace.add_blank(&mut self.cursor);
        }
        Ok(())
    }

    fn is_document_marker(&self) -> bool {
        self.cursor.mark().column == 0 && (self.is_marker(b'-') || self.is_marker(b'.'))
    }

    fn ends_plain(&self) -> bool {
        match self.cursor.byte(0) {
            b':' => self.cursor.is_space_or_end(1),
            b',' | b'?' | b'[' | b']' | b'{' | b'}' => self.in_flow(),
            _ => false,
        }
    }

    pub(super) fn scan_quoted(&mut self) -> Result<Token> {
        let from = self.cursor.mark();
        let quote = self.cursor.byte(0);
        let mut text = String::new();
        let mut whitespace = Whitespace::default();
        self.cursor.bump();
        loop {
            let fail = |cursor: &Cursor, text| Err(YamlError::scanner(text, cursor.mark(), from));
            if self.is_document_marker() {
                return fail(&self.cursor, "found unexpected document indicator");
            }
            if self.cursor.at_end() {
                return fail(&self.cursor, "found unexpected end of stream");
            }
            self.scan_quoted_run(quote, &mut text, &mut whitespace, from)?;
            if self.cursor.byte(0) == quote {
                break;
            }
            while self.cursor.is_blank(0) || self.cursor.is_break(0) {
                if self.cursor.is_break(0) {
                    whitespace.add_break(&mut self.cursor);
                } else {
                    whitespace.add_blank(&mut self.cursor);
                }
            }
            whitespace.flush(&mut text);
        }
        self.cursor.bump();
        let kind = Kind::Scalar(Str::new(text), Style::Quoted);
        Ok(Token { kind, from, to: self.cursor.mark() })
    }

    /// Scans up to the next whitespace, closing quote or escaped line break.
    fn scan_quoted_run(
        &mut self,
        quote: u8,
        text: &mut String,
        whitespace: &mut Whitespace,
        from: Mark,
    ) -> Result<()> {
        while !self.cursor.is_space_or_end(0) {
            match self.cursor.byte(0) {
                b'\'' if quote == b'\'' && self.cursor.byte(1) == b'\'' => {
                    text.push('\'');
                    self.cursor.bump_by(2);
                }
                byte if byte == quote => return Ok(()),
                b'\\' if quote == b'"' && self.cursor.is_break(1) => {
                    self.cursor.bump();
                    self.cursor.bump_break();
                    whitespace.has_break = true;
                    return Ok(());
                }
                b'\\' if quote == b'"' => text.push(self.scan_escape(from)?),
                _ => {
                    let start = self.cursor.mark().offset;
                    self.cursor.bump();
                    text.push_str(self.cursor.since(start));
                }
            }
        }
        Ok(())
    }

    fn scan_escape(&mut self, from: Mark) -> Result<char> {
        let at = self.cursor.mark();
        let digits = match self.cursor.byte(1) {
            b'x' => 2,
            b'u' => 4,
            b'U' => 8,
            letter => {
                let decoded = simple_escape(letter);
                let problem = || YamlError::scanner("found unknown escape character", at, from);
                let decoded = decoded.ok_or_else(problem)?;
                self.cursor.bump_by(2);
                return Ok(decoded);
            }
        };
        self.cursor.bump_by(2);
        let at = self.cursor.mark();
        let mut code = 0u32;
        for ahead in 0..digits {
            let digit = char::from(self.cursor.byte(ahead)).to_digit(16);
            // The misspelling is upstream's.
            let message = "did not find expected hexdecimal number";
            let digit = digit.ok_or_else(|| YamlError::scanner(message, at, from))?;
            code = code << 4 | digit;
        }
        let message = "found invalid Unicode character escape code";
        let decoded = char::from_u32(code).ok_or_else(|| YamlError::scanner(message, at, from))?;
        self.cursor.bump_by(digits);
        Ok(decoded)
    }

    pub(super) fn scan_block_scalar(&mut self, literal: bool) -> Result<Token> {
        let from = self.cursor.mark();
        let (chomping, increment) = self.scan_block_header(from)?;
        let mut block = Block { indent: 0, text: String::new(), end: self.cursor.mark() };
        if increment > 0 {
            block.indent = self.indent.max(0) + increment;
        }
        let mut breaks = self.scan_block_breaks(&mut block, from)?;
        let mut line_break = "";
        let mut leading_blank = false;
        while i64::from(self.cursor.mark().column) == block.indent && !self.cursor.at_end() {
            let blank = self.cursor.is_blank(0);
            let folds = !literal && line_break == "\n" && !leading_blank && !blank;
            match folds {
                true if breaks.is_empty() => block.text.push(' '),
                true => {}
                false => block.text.push_str(line_break),
            }
            block.text.push_str(&breaks);
            leading_blank = blank;
            let line = self.cursor.mark().offset;
            while !self.cursor.is_break_or_end(0) {
                self.cursor.bump();
            }
            block.text.push_str(self.cursor.since(line));
            line_break = self.cursor.bump_break();
            breaks = self.scan_block_breaks(&mut block, from)?;
        }
        if chomping != Chomping::Strip {
            block.text.push_str(line_break);
        }
        if chomping == Chomping::Keep {
            block.text.push_str(&breaks);
        }
        let kind = Kind::Scalar(Str::new(block.text), Style::Quoted);
        Ok(Token { kind, from, to: block.end })
    }

    /// Scans `|` or `>` with its chomping and indentation indicators, up to the first content line.
    fn scan_block_header(&mut self, from: Mark) -> Result<(Chomping, i64)> {
        self.cursor.bump();
        let mut chomping = None;
        let mut increment = 0;
        for _ in 0..2 {
            match self.cursor.byte(0) {
                b'+' if chomping.is_none() => chomping = Some(Chomping::Keep),
                b'-' if chomping.is_none() => chomping = Some(Chomping::Strip),
                b'0' if increment == 0 => {
                    let text = "found an indentation indicator equal to 0";
                    return Err(YamlError::scanner(text, self.cursor.mark(), from));
                }
                digit @ b'1'..=b'9' if increment == 0 => increment = i64::from(digit - b'0'),
                _ => break,
            }
            self.cursor.bump();
        }
        while self.cursor.is_blank(0) {
            self.cursor.bump();
        }
        if self.cursor.byte(0) == b'#' {
            while !self.cursor.is_break_or_end(0) {
                self.cursor.bump();
            }
        }
        if !self.cursor.is_break_or_end(0) {
            let text = "did not find expected comment or line break";
            return Err(YamlError::scanner(text, self.cursor.mark(), from));
        }
        self.cursor.bump_break();
        Ok((chomping.unwrap_or(Chomping::Clip), increment))
    }

    /// Scans indentation and empty lines. Without an indentation indicator, the first non-empty
    /// line sets the indentation.
    fn scan_block_breaks(&mut self, block: &mut Block, from: Mark) -> Result<String> {
        let mut breaks = String::new();
        let mut widest = 0;
        block.end = self.cursor.mark();
        loop {
            let indents = |column: u32, indent: i64| indent == 0 || i64::from(column) < indent;
            while indents(self.cursor.mark().column, block.indent) && self.cursor.byte(0) == b' ' {
                self.cursor.bump();
            }
            let at = self.cursor.mark();
            widest = widest.max(i64::from(at.column));
            if indents(at.column, block.indent) && self.cursor.byte(0) == b'\t' {
                let text = "found a tab character where an indentation space is expected";
                return Err(YamlError::scanner(text, at, from));
            }
            if !self.cursor.is_break(0) {
                break;
            }
            breaks.push_str(self.cursor.bump_break());
            block.end = self.cursor.mark();
        }
        if block.indent == 0 {
            block.indent = widest.max(self.indent + 1).max(1);
        }
        Ok(breaks)
    }
}

/// A block scalar being scanned.
struct Block {
    /// The column of the content; 0 until it is known.
    indent: i64,
    text: String,
    end: Mark,
}

/// The treatment of trailing line breaks in a block scalar.
#[derive(PartialEq, Eq)]
enum Chomping {
    /// Keeps one.
    Clip,
    /// Keeps none.
    Strip,
    /// Keeps all.
    Keep,
}

fn simple_escape(letter: u8) -> Option<char> {
    Some(match letter {
        b'0' => '\0',
        b'a' => '\u{7}',
        b'b' => '\u{8}',
        b't' | b'\t' => '\t',
        b'n' => '\n',
        b'v' => '\u{b}',
        b'f' => '\u{c}',
        b'r' => '\r',
        b'e' => '\u{1b}',
        b' ' | b'"' | b'\'' | b'\\' => char::from(letter),
        b'N' => '\u{85}',
        b'_' => '\u{a0}',
        b'L' => '\u{2028}',
        b'P' => '\u{2029}',
        _ => return None,
    })
}

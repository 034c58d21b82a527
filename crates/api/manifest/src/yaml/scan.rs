//! The YAML scanner: turns characters into tokens. Indentation becomes block start and end tokens,
//! and a `:` marks the preceding tokens as a key.
//!
//! Follows libyaml, whose port go-yaml kubectl uses: YAML 1.1, no tabs in indentation, and simple
//! keys of one line and at most 1024 characters. Existing YAML 1.2 parsers differ in what they
//! accept, such as a closing bracket at the indentation of its key. Models gopkg.in/yaml.v2
//! scannerc.go.

use std::collections::VecDeque;

use super::token::{Kind, Token, YamlError};
use crate::cursor::{Cursor, Mark};
use orrery_sim::budget::DEPTH_MAX;

/// The maximum length of a simple key, in characters, including its `:`.
const KEY_CHARS_MAX: u32 = 1024;

pub(super) type Result<T> = std::result::Result<T, YamlError>;

/// A tokenizer that scans a few tokens ahead of its consumer.
pub(super) struct Scanner<'a> {
    pub(super) cursor: Cursor<'a>,
    /// The tokens scanned but not yet consumed.
    tokens: VecDeque<Token>,
    /// The number of tokens consumed.
    taken: usize,
    /// The possible simple keys: one for the block level and one per flow level.
    keys: Vec<Option<SimpleKey>>,
    /// Whether a simple key may start here.
    pub(super) key_allowed: bool,
    /// The column of the innermost block collection; -1 at the top level.
    pub(super) indent: i64,
    outer_indents: Vec<i64>,
}

/// A possible simple key, confirmed when its `:` is scanned.
#[derive(Clone, Copy)]
struct SimpleKey {
    /// The index of its first token in the stream.
    token: usize,
    /// Whether only a key is valid at this position.
    required: bool,
    at: Mark,
}

impl<'a> Scanner<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        Self {
            cursor: Cursor::new(text),
            tokens: VecDeque::new(),
            taken: 0,
            keys: vec![None],
            key_allowed: true,
            indent: -1,
            outer_indents: Vec::new(),
        }
    }

    /// Returns the next token without consuming it.
    pub(super) fn peek(&mut self) -> Result<&Token> {
        self.fill()?;
        Ok(self.tokens.front().expect("fill() queues a token"))
    }

    /// Consumes the next token.
    pub(super) fn take(&mut self) -> Result<Token> {
        self.fill()?;
        self.taken += 1;
        Ok(self.tokens.pop_front().expect("fill() queues a token"))
    }

    /// Returns the start of any text after the document and its end marker.
    pub(super) fn rest(&mut self) -> Option<Mark> {
        if self.peek().ok()?.kind == Kind::DocumentEnd {
            self.take().ok()?;
        }
        let at = self.cursor.mark();
        match self.peek() {
            Ok(token) => (token.kind != Kind::StreamEnd).then_some(token.from),
            Err(_) => Some(at),
        }
    }

    /// Returns whether the scanner is inside a flow collection.
    pub(super) fn in_flow(&self) -> bool {
        self.keys.len() > 1
    }

    /// Scans until the next token is final, that is, until no key token can be inserted before it.
    fn fill(&mut self) -> Result<()> {
        loop {
            if !self.tokens.is_empty() {
                self.drop_stale_keys()?;
                if !self.keys.iter().flatten().any(|key| key.token == self.taken) {
                    return Ok(());
                }
            }
            self.fetch()?;
        }
    }

    fn fetch(&mut self) -> Result<()> {
        self.skip_to_token();
        self.drop_stale_keys()?;
        self.close_blocks(i64::from(self.cursor.mark().column));
        if self.cursor.at_end() {
            return self.fetch_end();
        }
        if self.cursor.mark().column == 0 {
            match self.cursor.byte(0) {
                b'%' => return self.fetch_directive(),
                b'-' if self.is_marker(b'-') => return self.fetch_marker(Kind::DocumentStart),
                b'.' if self.is_marker(b'.') => return self.fetch_marker(Kind::DocumentEnd),
                _ => {}
            }
        }
        let in_flow = self.in_flow();
        match self.cursor.byte(0) {
            b'[' => self.open_flow(Kind::FlowList),
            b'{' => self.open_flow(Kind::FlowMap),
            b']' => self.close_flow(Kind::FlowListEnd),
            b'}' => self.close_flow(Kind::FlowMapEnd),
            b',' => self.fetch_flow_entry(),
            b'-' if self.cursor.is_space_or_end(1) => self.fetch_block_entry(),
            b'?' if in_flow || self.cursor.is_space_or_end(1) => self.fetch_key(),
            b':' if in_flow || self.cursor.is_space_or_end(1) => self.fetch_value(),
            b'*' | b'&' | b'!' => self.fetch_key_part(Self::scan_property),
            b'|' if !in_flow => self.fetch_block_scalar(true),
            b'>' if !in_flow => self.fetch_block_scalar(false),
            b'\'' | b'"' => self.fetch_key_part(Self::scan_quoted),
            b'-' => self.fetch_key_part(Self::scan_plain),
            b'?' | b':' if !in_flow => self.fetch_key_part(Self::scan_plain),
            b'?' | b':' | b'#' | b'|' | b'>' | b'%' | b'@' | b'`' | b'\t' => {
                self.invalid_character()
            }
            _ => self.fetch_key_part(Self::scan_plain),
        }
    }

    fn invalid_character(&self) -> Result<()> {
        let at = self.cursor.mark();
        Err(YamlError::scanner("found character that cannot start any token", at, at))
    }

    /// Returns whether `---` or `...` is next, followed by whitespace or the end of input.
    pub(super) fn is_marker(&self, mark: u8) -> bool {
        (0..3).all(|ahead| self.cursor.byte(ahead) == mark) && self.cursor.is_space_or_end(3)
    }

    /// Skips spaces, comments and line breaks. Tabs are skipped only where they cannot be
    /// indentation.
    fn skip_to_token(&mut self) {
        loop {
            if self.cursor.mark().column == 0 && self.is_byte_order_mark() {
                self.cursor.bump();
            }
            while self.cursor.byte(0) == b' '
                || (self.cursor.byte(0) == b'\t' && (self.in_flow() || !self.key_allowed))
            {
                self.cursor.bump();
            }
            if self.cursor.byte(0) == b'#' {
                while !self.cursor.is_break_or_end(0) {
                    self.cursor.bump();
                }
            }
            if !self.cursor.is_break(0) {
                return;
            }
            self.cursor.bump_break();
            if !self.in_flow() {
                self.key_allowed = true;
            }
        }
    }

    fn is_byte_order_mark(&self) -> bool {
        (0..3).map(|ahead| self.cursor.byte(ahead)).eq([0xef, 0xbb, 0xbf])
    }

    fn push(&mut self, kind: Kind, from: Mark, to: Mark) {
        self.tokens.push_back(Token { kind, from, to });
    }

    /// Consumes `length` characters as one token.
    fn push_indicator(&mut self, kind: Kind, length: usize) {
        let from = self.cursor.mark();
        self.cursor.bump_by(length);
        self.push(kind, from, self.cursor.mark());
    }

    fn fetch_end(&mut self) -> Result<()> {
        self.cursor.end_last_line();
        self.close_blocks(-1);
        self.drop_key()?;
        self.key_allowed = false;
        let at = self.cursor.mark();
        self.push(Kind::StreamEnd, at, at);
        Ok(())
    }

    fn fetch_directive(&mut self) -> Result<()> {
        self.close_blocks(-1);
        self.drop_key()?;
        self.key_allowed = false;
        let token = self.scan_directive()?;
        self.tokens.push_back(token);
        Ok(())
    }

    fn fetch_marker(&mut self, kind: Kind) -> Result<()> {
        self.close_blocks(-1);
        self.drop_key()?;
        self.key_allowed = false;
        self.push_indicator(kind, 3);
        Ok(())
    }

    fn open_flow(&mut self, kind: Kind) -> Result<()> {
        self.save_key()?;
        self.keys.push(None);
        self.check_depth(self.keys.len() + self.outer_indents.len())?;
        self.key_allowed = true;
        self.push_indicator(kind, 1);
        Ok(())
    }

    fn close_flow(&mut self, kind: Kind) -> Result<()> {
        self.drop_key()?;
        if self.in_flow() {
            self.keys.pop();
        }
        self.key_allowed = false;
        self.push_indicator(kind, 1);
        Ok(())
    }

    fn fetch_flow_entry(&mut self) -> Result<()> {
        self.drop_key()?;
        self.key_allowed = true;
        self.push_indicator(Kind::FlowEntry, 1);
        Ok(())
    }

    fn fetch_block_entry(&mut self) -> Result<()> {
        if !self.in_flow() {
            self.check_allowed("block sequence entries are not allowed in this context")?;
            self.open_block(self.cursor.mark(), None, Kind::BlockList)?;
        }
        self.drop_key()?;
        self.key_allowed = true;
        self.push_indicator(Kind::BlockEntry, 1);
        Ok(())
    }

    fn fetch_key(&mut self) -> Result<()> {
        if !self.in_flow() {
            self.check_allowed("mapping keys are not allowed in this context")?;
            self.open_block(self.cursor.mark(), None, Kind::BlockMap)?;
        }
        self.drop_key()?;
        self.key_allowed = !self.in_flow();
        self.push_indicator(Kind::Key, 1);
        Ok(())
    }

    /// Scans a `:`, which confirms the saved simple key.
    fn fetch_value(&mut self) -> Result<()> {
        if let Some(key) = self.keys.last_mut().and_then(Option::take) {
            let token = Token { kind: Kind::Key, from: key.at, to: key.at };
            self.tokens.insert(key.token - self.taken, token);
            self.open_block(key.at, Some(key.token - self.taken), Kind::BlockMap)?;
            self.key_allowed = false;
        } else {
            if !self.in_flow() {
                self.check_allowed("mapping values are not allowed in this context")?;
                self.open_block(self.cursor.mark(), None, Kind::BlockMap)?;
            }
            self.key_allowed = !self.in_flow();
        }
        self.push_indicator(Kind::Value, 1);
        Ok(())
    }

    /// Scans a token that may start a simple key.
    fn fetch_key_part(&mut self, scan: fn(&mut Self) -> Result<Token>) -> Result<()> {
        self.save_key()?;
        self.key_allowed = false;
        let token = scan(self)?;
        self.tokens.push_back(token);
        Ok(())
    }

    fn fetch_block_scalar(&mut self, literal: bool) -> Result<()> {
        self.drop_key()?;
        self.key_allowed = true;
        let token = self.scan_block_scalar(literal)?;
        self.tokens.push_back(token);
        Ok(())
    }

    fn check_allowed(&self, message: &str) -> Result<()> {
        let at = self.cursor.mark();
        if self.key_allowed { Ok(()) } else { Err(YamlError::scanner(message, at, at)) }
    }

    fn check_depth(&self, depth: usize) -> Result<()> {
        if depth <= DEPTH_MAX {
            return Ok(());
        }
        let at = self.cursor.mark();
        Err(YamlError::scanner(&format!("exceeded max depth of {DEPTH_MAX}"), at, at))
    }

    /// Starts a block collection at `at` if it is indented deeper than the enclosing one.
    /// `queue_index` is the position of its token in the queue; `None` appends.
    fn open_block(&mut self, at: Mark, queue_index: Option<usize>, kind: Kind) -> Result<()> {
        let column = i64::from(at.column);
        if self.in_flow() || self.indent >= column {
            return Ok(());
        }
        self.outer_indents.push(self.indent);
        self.indent = column;
        self.check_depth(self.outer_indents.len())?;
        let token = Token { kind, from: at, to: at };
        self.tokens.insert(queue_index.unwrap_or(self.tokens.len()), token);
        Ok(())
    }

    /// Ends the block collections that are indented deeper than `column`.
    fn close_blocks(&mut self, column: i64) {
        while !self.in_flow() && self.indent > column {
            let at = self.cursor.mark();
            self.push(Kind::BlockEnd, at, at);
            self.indent = self.outer_indents.pop().unwrap_or(-1);
        }
    }

    /// Saves the current position as a possible simple key, if one is allowed here.
    fn save_key(&mut self) -> Result<()> {
        if !self.key_allowed {
            return Ok(());
        }
        let at = self.cursor.mark();
        let required = !self.in_flow() && self.indent == i64::from(at.column);
        self.drop_key()?;
        let key = SimpleKey { token: self.taken + self.tokens.len(), required, at };
        *self.keys.last_mut().expect("the block level is never popped") = Some(key);
        Ok(())
    }

    /// Discards the possible simple key of the current level.
    fn drop_key(&mut self) -> Result<()> {
        let dropped = self.keys.last_mut().and_then(Option::take);
        dropped.map_or(Ok(()), |key| self.check_not_required(key))
    }

    /// Discards possible simple keys that span lines or exceed the length limit.
    fn drop_stale_keys(&mut self) -> Result<()> {
        let now = self.cursor.mark();
        for level in 0..self.keys.len() {
            let Some(key) = self.keys[level] else { continue };
            if key.at.line < now.line || key.at.column + KEY_CHARS_MAX < now.column {
                self.keys[level] = None;
                self.check_not_required(key)?;
            }
        }
        Ok(())
    }

    fn check_not_required(&self, key: SimpleKey) -> Result<()> {
        if !key.required {
            return Ok(());
        }
        Err(YamlError::scanner("could not find expected ':'", self.cursor.mark(), key.at))
    }
}

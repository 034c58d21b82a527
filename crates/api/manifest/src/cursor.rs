//! A character cursor that tracks line and column, shared by the YAML and JSON parsers.

use super::position::{Pos, Span};

/// A zero-based position in the input.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct Mark {
    /// The byte offset.
    pub(super) offset: usize,
    /// The number of preceding line breaks.
    pub(super) line: u32,
    /// The column, in characters.
    pub(super) column: u32,
}

impl Mark {
    /// Converts to a one-based position, for input that starts after `lines_before` lines.
    pub(super) fn pos(self, lines_before: u32) -> Pos {
        Pos { line: lines_before + self.line + 1, column: self.column + 1 }
    }

    /// Returns the span from here to `to`, for input that starts after `lines_before` lines.
    pub(super) fn span(self, to: Self, lines_before: u32) -> Span {
        Span { from: self.pos(lines_before), to: to.pos(lines_before) }
    }
}

/// The input text and the current position in it.
pub(super) struct Cursor<'a> {
    text: &'a str,
    mark: Mark,
}

impl<'a> Cursor<'a> {
    /// Creates a cursor at the start of `text`.
    pub(super) fn new(text: &'a str) -> Self {
        Self { text, mark: Mark::default() }
    }

    /// Returns the current position.
    pub(super) fn mark(&self) -> Mark {
        self.mark
    }

    /// Returns whether all input is consumed.
    pub(super) fn at_end(&self) -> bool {
        self.mark.offset >= self.text.len()
    }

    /// Returns the byte `ahead` bytes past the cursor, or 0 past the end.
    pub(super) fn byte(&self, ahead: usize) -> u8 {
        self.text.as_bytes().get(self.mark.offset + ahead).copied().unwrap_or(0)
    }

    /// Returns the text from byte offset `from` to the cursor.
    pub(super) fn since(&self, from: usize) -> &'a str {
        &self.text[from..self.mark.offset]
    }

    /// Advances over one character, which must not be a line break.
    pub(super) fn bump(&mut self) {
        self.mark.offset += match self.byte(0) {
            0..=0x7f => 1,
            0x80..=0xdf => 2,
            0xe0..=0xef => 3,
            _ => 4,
        };
        self.mark.offset = self.mark.offset.min(self.text.len());
        self.mark.column += 1;
    }

    /// Advances over the printable ASCII characters that are not in `stops`, which is faster than
    /// advancing over each. A space counts as printable.
    #[inline]
    pub(super) fn bump_ascii_until<const N: usize>(&mut self, stops: [u8; N]) {
        let rest = self.text.as_bytes()[self.mark.offset..].iter();
        let is_plain =
            |byte: &&u8| matches!(byte, b' '..=b'~') && stops.iter().all(|it| it != *byte);
        let count = rest.take_while(is_plain).count();
        self.mark.offset += count;
        self.mark.column += count as u32;
    }

    /// Advances over `count` characters, which must not be line breaks.
    pub(super) fn bump_by(&mut self, count: usize) {
        (0..count).for_each(|_| self.bump());
    }

    /// Advances over one line break and returns it normalized, or returns `""` if there is none.
    pub(super) fn bump_break(&mut self) -> &'static str {
        let length = self.break_len(0);
        if length == 0 {
            return "";
        }
        // Line and paragraph separators are preserved; all other breaks become `\n`.
        let normalized = match (length, self.byte(2)) {
            (3, 0xa8) => "\u{2028}",
            (3, _) => "\u{2029}",
            _ => "\n",
        };
        self.mark.offset += length;
        self.mark.line += 1;
        self.mark.column = 0;
        normalized
    }

    /// Returns the byte length of the line break at `ahead`, or 0 if there is none.
    pub(super) fn break_len(&self, ahead: usize) -> usize {
        match self.byte(ahead) {
            b'\n' => 1,
            b'\r' if self.byte(ahead + 1) == b'\n' => 2,
            b'\r' => 1,
            0xc2 if self.byte(ahead + 1) == 0x85 => 2,
            0xe2 if self.byte(ahead + 1) == 0x80 && matches!(self.byte(ahead + 2), 0xa8 | 0xa9) => {
                3
            }
            _ => 0,
        }
    }

    /// Returns whether the byte at `ahead` is a space or a tab.
    pub(super) fn is_blank(&self, ahead: usize) -> bool {
        matches!(self.byte(ahead), b' ' | b'\t')
    }

    /// Returns whether a line break starts at `ahead`.
    pub(super) fn is_break(&self, ahead: usize) -> bool {
        self.break_len(ahead) > 0
    }

    /// Returns whether there is a line break or the end of input at `ahead`.
    pub(super) fn is_break_or_end(&self, ahead: usize) -> bool {
        self.is_break(ahead) || self.mark.offset + ahead >= self.text.len()
    }

    /// Returns whether there is a space, a tab, a line break or the end of input at `ahead`.
    pub(super) fn is_space_or_end(&self, ahead: usize) -> bool {
        self.is_blank(ahead) || self.is_break_or_end(ahead)
    }

    /// Moves the position to a new line if the last line is unterminated.
    pub(super) fn end_last_line(&mut self) {
        if self.mark.column != 0 {
            self.mark.column = 0;
            self.mark.line += 1;
        }
    }
}

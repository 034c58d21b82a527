//! The Go template lexer. Models text/template/parse/lex.go.

use crate::printers::code_point;
use orrery_api::quote;
use orrery_sim::Printout;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum TokenKind {
    /// A lexing error; ends the token stream.
    Error,
    /// End of input.
    Eof,
    /// Text outside actions.
    Text,
    /// `{{`.
    LeftDelim,
    /// `}}`.
    RightDelim,
    /// Whitespace inside an action.
    Space,
    /// `(`.
    LeftParen,
    /// `)`.
    RightParen,
    /// `|`.
    Pipe,
    /// `:=`.
    Declare,
    /// `=`.
    Assign,
    /// Any other printable ASCII character.
    Char,
    /// `true` or `false`.
    Bool,
    /// A number or a character constant.
    Number,
    /// A quoted or raw string.
    Quoted,
    /// `.name`.
    Field,
    /// `$` or `$name`.
    Variable,
    /// A keyword, including a lone dot.
    Keyword,
    /// A function name.
    Identifier,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Token<'a> {
    pub kind: TokenKind,
    /// The start offset, in bytes.
    pub at: usize,
    /// The source text; empty for an error.
    pub text: &'a str,
}

/// Formats the token for error messages.
impl std::fmt::Display for Token<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.kind {
            TokenKind::Eof => f.write_str("EOF"),
            TokenKind::Keyword => write!(f, "<{}>", self.text),
            _ if self.text.len() > 10 => {
                let start: String = self.text.chars().take(10).collect();
                write!(f, "{}...", quote(&start))
            }
            _ => f.write_str(&quote(self.text)),
        }
    }
}

const KEYWORDS: [&str; 12] = [
    ".", "block", "break", "continue", "define", "else", "end", "if", "nil", "range", "template",
    "with",
];

/// Tokenizes `source`. The last token is `Eof` or `Error`; the string is the error message, or
/// empty.
pub(super) fn tokens(source: &str) -> (Vec<Token<'_>>, Printout) {
    let mut lexer = Lexer { source, at: 0, paren_depth: 0, tokens: Vec::new() };
    let Err(error) = lexer.run() else { return (lexer.tokens, Printout::default()) };
    lexer.push(TokenKind::Error, 0);
    (lexer.tokens, error)
}

struct Lexer<'a> {
    source: &'a str,
    /// The byte offset of the next token.
    at: usize,
    /// The number of open parentheses.
    paren_depth: usize,
    tokens: Vec<Token<'a>>,
}

type LexResult = Result<(), Printout>;

impl<'a> Lexer<'a> {
    fn rest(&self) -> &'a str {
        &self.source[self.at..]
    }

    fn push(&mut self, kind: TokenKind, length: usize) {
        let text = &self.rest()[..length];
        self.tokens.push(Token { kind, at: self.at, text });
        self.at += length;
    }

    fn run(&mut self) -> LexResult {
        loop {
            let rest = self.rest();
            let Some(length) = rest.find("{{") else {
                if !rest.is_empty() {
                    self.push(TokenKind::Text, rest.len());
                }
                self.push(TokenKind::Eof, 0);
                return Ok(());
            };
            let trims = has_left_trim_marker(&rest[length + 2..]);
            let text = &rest[..length];
            let kept = if trims { text.trim_end_matches(is_space) } else { text }.len();
            if kept > 0 {
                self.push(TokenKind::Text, kept);
            }
            self.at += length - kept;
            let marker = if trims { 2 } else { 0 };
            if self.rest()[2 + marker..].starts_with("/*") {
                self.at += 2 + marker;
                self.comment()?;
                continue;
            }
            self.push(TokenKind::LeftDelim, 2);
            self.at += marker;
            self.paren_depth = 0;
            while !self.eat_right_delim() {
                self.action()?;
            }
        }
    }

    fn comment(&mut self) -> LexResult {
        self.at += 2;
        let length = self.rest().find("*/").ok_or("unclosed comment")?;
        self.at += length + 2;
        let trims = self.rest().starts_with(is_space) && self.rest()[1..].starts_with("-}}");
        if !trims && !self.rest().starts_with("}}") {
            return Err("comment ends before closing delimiter".into());
        }
        self.at += if trims { 4 } else { 2 };
        self.trim(trims);
        Ok(())
    }

    /// Skips the following whitespace if `trims` is set.
    fn trim(&mut self, trims: bool) {
        if trims {
            self.at = self.source.len() - self.rest().trim_start_matches(is_space).len();
        }
    }

    /// Consumes the right delimiter if it is next and all parentheses are closed. Returns whether
    /// it did.
    fn eat_right_delim(&mut self) -> bool {
        let rest = self.rest();
        let trims = rest.starts_with(is_space) && rest[1..].starts_with("-}}");
        if self.paren_depth > 0 || !(trims || rest.starts_with("}}")) {
            return false;
        }
        self.at += if trims { 2 } else { 0 };
        self.push(TokenKind::RightDelim, 2);
        self.trim(trims);
        true
    }

    fn action(&mut self) -> LexResult {
        let rest = self.rest();
        let Some(first) = rest.chars().next() else {
            return Err("unclosed action".into());
        };
        if rest.starts_with("}}") {
            return Err("unclosed left paren".into());
        }
        match first {
            c if is_space(c) => {
                let length = rest.len() - rest.trim_start_matches(is_space).len();
                // The last space is part of a ` -}}` trim marker.
                let has_trim_marker = rest[length..].starts_with("-}}");
                match length - usize::from(has_trim_marker) {
                    0 => return Err("unclosed left paren".into()),
                    length => self.push(TokenKind::Space, length),
                }
            }
            ':' if rest.starts_with(":=") => self.push(TokenKind::Declare, 2),
            ':' => return Err("expected :=".into()),
            '=' => self.push(TokenKind::Assign, 1),
            '|' => self.push(TokenKind::Pipe, 1),
            '(' => {
                self.paren_depth += 1;
                self.push(TokenKind::LeftParen, 1);
            }
            ')' => {
                self.paren_depth =
                    self.paren_depth.checked_sub(1).ok_or("unexpected right paren")?;
                self.push(TokenKind::RightParen, 1);
            }
            '"' | '`' | '\'' => self.quoted(first)?,
            '$' => self.name(TokenKind::Variable, 1)?,
            '.' if !rest[1..].starts_with(|c: char| c.is_ascii_digit()) => {
                self.name(TokenKind::Field, 1)?;
            }
            '.' | '+' | '-' | '0'..='9' => self.number()?,
            c if is_letter(c) => self.name(TokenKind::Identifier, 0)?,
            ' '..='~' => self.push(TokenKind::Char, 1),
            c => return Err(format!("unrecognized character in action: {}", code_point(c)).into()),
        }
        Ok(())
    }

    fn quoted(&mut self, delimiter: char) -> LexResult {
        let unterminated = match delimiter {
            '"' => "unterminated quoted string",
            '`' => "unterminated raw quoted string",
            _ => "unterminated character constant",
        };
        let mut escaped = false;
        for (at, c) in self.rest().char_indices().skip(1) {
            match c {
                '\n' if delimiter != '`' => return Err(unterminated.into()),
                _ if escaped => escaped = false,
                '\\' if delimiter != '`' => escaped = true,
                c if c == delimiter => {
                    let kind =
                        if delimiter == '\'' { TokenKind::Number } else { TokenKind::Quoted };
                    self.push(kind, at + 1);
                    return Ok(());
                }
                _ => {}
            }
        }
        Err(unterminated.into())
    }

    /// Lexes an identifier after a sigil (`$` or `.`) of `prefix` bytes.
    fn name(&mut self, kind: TokenKind, prefix: usize) -> LexResult {
        let rest = self.rest();
        let length = rest[prefix..].find(|c| !is_letter(c)).map_or(rest.len(), |at| at + prefix);
        let ends = |c: char| is_space(c) || ".,|:)(}".contains(c);
        if let Some(c) = rest[length..].chars().next().filter(|c| !ends(*c)) {
            return Err(format!("bad character {}", code_point(c)).into());
        }
        let identifier = &rest[..length];
        let kind = match identifier {
            _ if KEYWORDS.contains(&identifier) => TokenKind::Keyword,
            "true" | "false" => TokenKind::Bool,
            _ => kind,
        };
        self.push(kind, length);
        Ok(())
    }

    fn number(&mut self) -> LexResult {
        let rest = self.rest();
        let mut last = ' ';
        let is_number_char = |c: char| {
            let is_sign = matches!(c, '+' | '-') && matches!(last, ' ' | 'e' | 'E' | 'p' | 'P');
            last = c;
            is_sign || is_letter(c) || c == '.'
        };
        let length = rest.len() - rest.trim_start_matches(is_number_char).len();
        self.push(TokenKind::Number, length.max(1));
        Ok(())
    }
}

fn has_left_trim_marker(action: &str) -> bool {
    action.starts_with('-') && action[1..].starts_with(is_space)
}

fn is_space(c: char) -> bool {
    matches!(c, ' ' | '\t' | '\r' | '\n')
}

fn is_letter(c: char) -> bool {
    c == '_' || c.is_alphanumeric()
}

//! Shell syntax errors, formatted as each dialect prints them.

use super::ast::Dialect;
use orrery_api::Str;
use orrery_sim::Printout;
use orrery_sim::budget::Exceeded;

/// A syntax error in a script.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SyntaxError {
    /// The line number, starting at 1.
    pub line: u32,
    /// The text of that line.
    pub source: Str,
    pub kind: SyntaxErrorKind,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SyntaxErrorKind {
    /// An unexpected token.
    Unexpected(String),
    /// Unexpected end of input, with the expected token (empty if unknown).
    UnexpectedEof(&'static str),
    /// A quote or bracket lacks this closing character.
    Unclosed(char),
    /// The script is too deep or too large.
    Exceeded(Exceeded),
}

impl SyntaxError {
    /// Formats the error as the shell called `name` prints it.
    pub fn message(&self, name: &str, dialect: Dialect) -> Printout {
        let line = self.line;
        let token_name =
            |token: &str| if token == "\n" { "newline".to_owned() } else { token.to_owned() };
        let prefix = match dialect {
            Dialect::Interactive => format!("{name}: "),
            Dialect::Bash => format!("{name}: line {line}: "),
            Dialect::Ash => format!("{name}: syntax error: "),
            Dialect::Dash => format!("{name}: {line}: Syntax error: "),
        };
        let detail = match (&self.kind, dialect) {
            (SyntaxErrorKind::Exceeded(limit), _) => {
                return Printout::from(prefix) + *limit + "\n";
            }
            (SyntaxErrorKind::Unexpected(token), Dialect::Interactive | Dialect::Bash) => {
                format!("syntax error near unexpected token `{}'", token_name(token))
            }
            (SyntaxErrorKind::Unexpected(token), Dialect::Ash) => {
                format!("unexpected \"{}\"", token_name(token))
            }
            (SyntaxErrorKind::Unexpected(token), Dialect::Dash) => {
                format!("\"{}\" unexpected", token_name(token))
            }
            (SyntaxErrorKind::UnexpectedEof(_), Dialect::Interactive | Dialect::Bash) => {
                "syntax error: unexpected end of file".to_owned()
            }
            (SyntaxErrorKind::UnexpectedEof(expected), Dialect::Ash) => match *expected {
                "" => "unexpected end of file".to_owned(),
                expected => format!("unexpected end of file (expecting \"{expected}\")"),
            },
            (SyntaxErrorKind::UnexpectedEof(expected), Dialect::Dash) => match *expected {
                "" => "end of file unexpected".to_owned(),
                expected => format!("end of file unexpected (expecting \"{expected}\")"),
            },
            (SyntaxErrorKind::Unclosed(closer), Dialect::Interactive | Dialect::Bash) => {
                format!("unexpected EOF while looking for matching `{closer}'")
            }
            (SyntaxErrorKind::Unclosed('\'' | '"'), Dialect::Ash) => {
                "unterminated quoted string".to_owned()
            }
            (SyntaxErrorKind::Unclosed('\'' | '"'), Dialect::Dash) => {
                "Unterminated quoted string".to_owned()
            }
            (SyntaxErrorKind::Unclosed(closer), _) => {
                format!("end of file unexpected (expecting \"{closer}\")")
            }
        };
        match (&self.kind, dialect) {
            (SyntaxErrorKind::Unexpected(_), Dialect::Bash) => {
                format!("{prefix}{detail}\n{prefix}`{}'\n", self.source).into()
            }
            _ => format!("{prefix}{detail}\n").into(),
        }
    }

    /// Returns whether the error is an unexpected end of input.
    pub fn is_unexpected_eof(&self) -> bool {
        matches!(self.kind, SyntaxErrorKind::UnexpectedEof(_))
    }

    /// Returns whether more input could fix the error, so an interactive shell should prompt again.
    pub fn is_incomplete(&self) -> bool {
        matches!(self.kind, SyntaxErrorKind::UnexpectedEof(_) | SyntaxErrorKind::Unclosed(_))
    }
}

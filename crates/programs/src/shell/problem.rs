//! Shell syntax errors, formatted as each dialect prints them.

use super::tree::Dialect;
use orrery_api::Str;

/// A syntax error in a script.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Problem {
    /// The line number, starting at 1.
    pub line: u32,
    /// The text of that line.
    pub source: Str,
    pub mistake: Mistake,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Mistake {
    /// An unexpected token.
    Unexpected(String),
    /// Unexpected end of input, with the expected token (empty if unknown).
    End(&'static str),
    /// A quote or bracket lacks this closing character.
    Unclosed(char),
    /// The nesting limit is exceeded.
    TooDeep,
}

impl Problem {
    /// Formats the error as the shell called `name` prints it.
    pub fn told(&self, name: &str, dialect: Dialect) -> String {
        let line = self.line;
        let shown =
            |token: &str| if token == "\n" { "newline".to_owned() } else { token.to_owned() };
        let start = match dialect {
            Dialect::Typed => format!("{name}: "),
            Dialect::Bash => format!("{name}: line {line}: "),
            Dialect::Ash => format!("{name}: syntax error: "),
            Dialect::Dash => format!("{name}: {line}: Syntax error: "),
        };
        let what = match (&self.mistake, dialect) {
            (Mistake::TooDeep, Dialect::Typed | Dialect::Bash) => {
                "syntax error: nesting is too deep".to_owned()
            }
            (Mistake::TooDeep, _) => "nesting is too deep".to_owned(),
            (Mistake::Unexpected(token), Dialect::Typed | Dialect::Bash) => {
                format!("syntax error near unexpected token `{}'", shown(token))
            }
            (Mistake::Unexpected(token), Dialect::Ash) => {
                format!("unexpected \"{}\"", shown(token))
            }
            (Mistake::Unexpected(token), Dialect::Dash) => {
                format!("\"{}\" unexpected", shown(token))
            }
            (Mistake::End(_), Dialect::Typed | Dialect::Bash) => {
                "syntax error: unexpected end of file".to_owned()
            }
            (Mistake::End(wanted), Dialect::Ash) => match *wanted {
                "" => "unexpected end of file".to_owned(),
                wanted => format!("unexpected end of file (expecting \"{wanted}\")"),
            },
            (Mistake::End(wanted), Dialect::Dash) => match *wanted {
                "" => "end of file unexpected".to_owned(),
                wanted => format!("end of file unexpected (expecting \"{wanted}\")"),
            },
            (Mistake::Unclosed(mark), Dialect::Typed | Dialect::Bash) => {
                format!("unexpected EOF while looking for matching `{mark}'")
            }
            (Mistake::Unclosed('\'' | '"'), Dialect::Ash) => {
                "unterminated quoted string".to_owned()
            }
            (Mistake::Unclosed('\'' | '"'), Dialect::Dash) => {
                "Unterminated quoted string".to_owned()
            }
            (Mistake::Unclosed(mark), _) => {
                format!("end of file unexpected (expecting \"{mark}\")")
            }
        };
        match (&self.mistake, dialect) {
            (Mistake::Unexpected(_), Dialect::Bash) => {
                format!("{start}{what}\n{start}`{}'\n", self.source)
            }
            _ => format!("{start}{what}\n"),
        }
    }

    /// Returns whether the error is an unexpected end of input.
    pub fn is_end(&self) -> bool {
        matches!(self.mistake, Mistake::End(_))
    }

    /// Returns whether more input could fix the error, so an interactive shell should prompt again.
    pub fn wants_more(&self) -> bool {
        matches!(self.mistake, Mistake::End(_) | Mistake::Unclosed(_))
    }
}

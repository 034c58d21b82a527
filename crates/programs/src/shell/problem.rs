//! Mistakes in scripts, in the words of the shell that finds them.

use super::tree::Dialect;
use orrery_api::Str;

/// A mistake in a script.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Problem {
    /// In which line, counted from 1.
    pub line: u32,
    /// That line.
    pub source: Str,
    /// Which.
    pub mistake: Mistake,
}

/// What is wrong.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Mistake {
    /// This is not expected there.
    Unexpected(String),
    /// The script ends where this should have come first, if that is known.
    End(&'static str),
    /// This has no other end.
    Unclosed(char),
    /// There is more within one another than anybody writes.
    TooDeep,
}

impl Problem {
    /// What the shell says that goes by `name`.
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
                "syntax error: it nests too deeply".to_owned()
            }
            (Mistake::TooDeep, _) => "it nests too deeply".to_owned(),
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

    /// Whether the script only ends too early.
    pub fn is_end(&self) -> bool {
        matches!(self.mistake, Mistake::End(_))
    }

    /// Whether more text could mend it: a person is asked for another line.
    pub fn wants_more(&self) -> bool {
        matches!(self.mistake, Mistake::End(_) | Mistake::Unclosed(_))
    }
}

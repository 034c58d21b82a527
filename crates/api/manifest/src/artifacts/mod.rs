//! Paste artifacts: what a blog, a slide or a template leaves in a manifest or a command.
//!
//! These are characters that look like ASCII, a copied shell prompt, and placeholders that another
//! program should have filled in. The search does not parse, so it also works on broken YAML.

mod placeholders;
mod scan;

#[cfg(test)]
mod tests;

use std::fmt;
use std::ops::Range;

use crate::position::Span;
use orrery_api::Str;

pub use scan::find;

/// A leftover of copying or templating.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Artifact {
    /// A character in place of the ASCII one that it resembles.
    Lookalike(char, Lookalike),
    /// The `$ ` in front of a command.
    Prompt,
    /// A `{{ }}` placeholder.
    Template,
    /// A placeholder such as `${IMAGE}`.
    Variable(Str),
    /// U+FFFD in a value, which stands for bytes that were not UTF-8.
    Undecoded,
}

/// A kind of character that word processors and web pages substitute for ASCII.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Lookalike {
    SingleQuote,
    DoubleQuote,
    NoBreakSpace,
    /// A space of another width, such as the ideographic space of an input method.
    OtherSpace,
    ZeroWidthSpace,
    EnDash,
    EmDash,
    /// A typographic hyphen or a minus sign.
    OtherDash,
}

/// An artifact in a text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Found {
    pub artifact: Artifact,
    pub span: Span,
    bytes: Range<usize>,
    /// The text that was meant, if it can be inferred.
    pub replacement: Option<&'static str>,
}

impl Lookalike {
    /// Classifies a character.
    pub const fn of(c: char) -> Option<Self> {
        Some(match c {
            '‘' | '’' | '‚' | '′' => Self::SingleQuote,
            '“' | '”' | '„' | '″' => Self::DoubleQuote,
            '\u{a0}' | '\u{2007}' | '\u{202f}' => Self::NoBreakSpace,
            '\u{2000}'..='\u{200a}' | '\u{205f}' | '\u{3000}' => Self::OtherSpace,
            '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}' => Self::ZeroWidthSpace,
            '–' => Self::EnDash,
            '—' | '―' => Self::EmDash,
            '\u{2010}'..='\u{2012}' | '−' => Self::OtherDash,
            _ => return None,
        })
    }

    pub const fn is_quote(self) -> bool {
        matches!(self, Self::SingleQuote | Self::DoubleQuote)
    }

    pub const fn is_space(self) -> bool {
        matches!(self, Self::NoBreakSpace | Self::OtherSpace | Self::ZeroWidthSpace)
    }

    pub const fn is_dash(self) -> bool {
        matches!(self, Self::EnDash | Self::EmDash | Self::OtherDash)
    }

    /// Returns the ASCII text that the character stands for.
    pub const fn ascii(self) -> &'static str {
        match self {
            Self::SingleQuote => "'",
            Self::DoubleQuote => "\"",
            Self::NoBreakSpace | Self::OtherSpace => " ",
            Self::ZeroWidthSpace => "",
            Self::EnDash | Self::EmDash | Self::OtherDash => "-",
        }
    }
}

impl Artifact {
    /// Returns whether one message explains both artifacts, as for an opening and a closing quote.
    pub fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Lookalike(_, a), Self::Lookalike(_, b)) => a == b,
            _ => self == other,
        }
    }
}

/// Returns `text` with the replacements of `found`, which [`find`] returned for it.
pub fn replace(text: &str, found: &[Found]) -> String {
    let mut replaced = String::with_capacity(text.len());
    let mut end = 0;
    for Found { bytes, replacement, .. } in found {
        if let (Some(replacement), Some(before)) = (replacement, text.get(end..bytes.start)) {
            replaced.extend([before, replacement]);
            end = bytes.end;
        }
    }
    replaced + &text[end..]
}

impl fmt::Display for Artifact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Lookalike(c, kind) => {
                let (name, advice) = match kind {
                    Lookalike::SingleQuote => ("a smart quote", "use ' instead"),
                    Lookalike::DoubleQuote => ("a smart quote", "use \" instead"),
                    Lookalike::NoBreakSpace => ("a no-break space", "use a plain space instead"),
                    Lookalike::OtherSpace => ("a typographic space", "use a plain space instead"),
                    Lookalike::ZeroWidthSpace => ("an invisible zero-width space", "delete it"),
                    Lookalike::EnDash => ("an en dash", "use - or -- instead"),
                    Lookalike::EmDash => ("an em dash", "use - or -- instead"),
                    Lookalike::OtherDash => ("a typographic dash", "use - instead"),
                };
                match kind.is_space() {
                    true => write!(f, "U+{:04X} is {name}; {advice}", u32::from(*c)),
                    false => write!(f, "{c} (U+{:04X}) is {name}; {advice}", u32::from(*c)),
                }
            }
            Self::Prompt => f.write_str(
                "the leading $ is a shell prompt that was copied along; enter only the command \
                 after it in the terminal",
            ),
            Self::Template => f.write_str(
                "{{ }} is a placeholder of a Helm or other template, which kubectl does not fill \
                 in; use the output of helm template, or replace it with a value",
            ),
            Self::Variable(name) => write!(
                f,
                "{name} is a placeholder for envsubst or a CI pipeline, which kubectl does not \
                 fill in; replace it with a value"
            ),
            Self::Undecoded => f.write_str(
                "\u{fffd} (U+FFFD) stands for bytes that are not UTF-8, such as CP949 text, and \
                 kubectl stores the value like this; save the file as UTF-8",
            ),
        }
    }
}

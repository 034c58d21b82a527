//! Regular expression syntax checks, with Go's error messages. Models regexp/syntax/parse.go:
//! parses from left to right and stops at the first error.

/// Maximum count in `{n,m}`.
const REPEATS_MAX: u32 = 1000;

/// Returns Go's error message if `text` is not a valid regular expression.
pub(crate) fn syntax_error(text: &str) -> Option<String> {
    let parser =
        RegexpParser { input: text, rest: text, open_groups: 0, previous: PreviousElement::Empty };
    parser
        .parse()
        .err()
        .map(|(description, part)| format!("error parsing regexp: {description}: `{part}`"))
}

/// An error description and the offending part of the expression.
type RegexpError<'a> = (&'static str, &'a str);

/// The preceding element, to which a repetition operator would apply.
#[derive(Clone, Copy)]
enum PreviousElement<'a> {
    Empty,
    Atom,
    /// A repetition operator, with the input from that operator onward.
    Repetition(&'a str),
}

struct RegexpParser<'a> {
    input: &'a str,
    rest: &'a str,
    /// Number of unclosed groups.
    open_groups: usize,
    previous: PreviousElement<'a>,
}

impl<'a> RegexpParser<'a> {
    fn parse(mut self) -> Result<(), RegexpError<'a>> {
        while let Some(next) = self.rest.chars().next() {
            match next {
                '(' => self.group()?,
                ')' if self.open_groups == 0 => return Err(("unexpected )", self.input)),
                ')' => {
                    self.open_groups -= 1;
                    self.advance(1, PreviousElement::Atom);
                }
                '|' => self.advance(1, PreviousElement::Empty),
                '[' => self.class()?,
                '*' | '+' | '?' => self.repeat(1)?,
                '{' => self.counted_repeat()?,
                '\\' => {
                    let length = escape_len(self.rest)?;
                    self.advance(length, PreviousElement::Atom);
                }
                other => self.advance(other.len_utf8(), PreviousElement::Atom),
            }
        }
        if self.open_groups > 0 { Err(("missing closing )", self.input)) } else { Ok(()) }
    }

    fn advance(&mut self, length: usize, previous: PreviousElement<'a>) {
        (self.rest, self.previous) = (&self.rest[length..], previous);
    }

    /// Parses the opening of a group, including its name or flags.
    fn group(&mut self) -> Result<(), RegexpError<'a>> {
        let start = self.rest;
        let Some(inner) = start.strip_prefix("(?") else {
            self.open_groups += 1;
            self.advance(1, PreviousElement::Empty);
            return Ok(());
        };
        if let Some(named) = inner.strip_prefix("P<").or_else(|| inner.strip_prefix('<')) {
            let Some((name, after)) = named.split_once('>') else {
                return Err(("invalid named capture", start));
            };
            let length = start.len() - after.len();
            if name.is_empty() || !name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_') {
                return Err(("invalid named capture", &start[..length]));
            }
            self.open_groups += 1;
            self.advance(length, PreviousElement::Empty);
            return Ok(());
        }
        let flags = inner.find(|c| !"imsU-".contains(c)).unwrap_or(inner.len());
        let end = inner[flags..].chars().next();
        let length = 2 + flags + end.map_or(0, char::len_utf8);
        match end {
            Some(':') => self.open_groups += 1,
            Some(')') => {}
            _ => return Err(("invalid or unsupported Perl syntax", &start[..length])),
        }
        self.advance(length, PreviousElement::Empty);
        Ok(())
    }

    /// Parses a character class. A `]` in first position is a literal.
    fn class(&mut self) -> Result<(), RegexpError<'a>> {
        let start = self.rest;
        let mut rest = start[1..].strip_prefix('^').unwrap_or(&start[1..]);
        let mut is_first = true;
        while is_first || !rest.starts_with(']') {
            is_first = false;
            if let Some((_, after)) = rest.strip_prefix("[:").and_then(|it| it.split_once(":]")) {
                rest = after;
                continue;
            }
            let from = rest;
            let low = class_char(&mut rest).ok_or(("missing closing ]", start))??;
            // A class such as `\w` cannot begin a range, so a `-` after it is a literal.
            let is_class = from.starts_with('\\') && "dDsSwWpP".contains(low);
            if !is_class && rest.starts_with('-') && !rest.starts_with("-]") {
                rest = &rest[1..];
                let high = class_char(&mut rest).ok_or(("missing closing ]", start))??;
                if high < low {
                    let part = &from[..from.len() - rest.len()];
                    return Err(("invalid character class range", part));
                }
            }
        }
        self.advance(start.len() - rest.len() + 1, PreviousElement::Atom);
        Ok(())
    }

    /// Parses a repetition operator of `length` bytes and an optional non-greedy `?`.
    fn repeat(&mut self, length: usize) -> Result<(), RegexpError<'a>> {
        let start = self.rest;
        let length = length + usize::from(start[length..].starts_with('?'));
        match self.previous {
            PreviousElement::Empty => {
                Err(("missing argument to repetition operator", &start[..length]))
            }
            PreviousElement::Atom => {
                self.advance(length, PreviousElement::Repetition(start));
                Ok(())
            }
            PreviousElement::Repetition(first) => {
                let part = &first[..first.len() - start.len() + length];
                Err(("invalid nested repetition operator", part))
            }
        }
    }

    /// Parses a `{n,m}` repetition, or treats the `{` as a literal if it does not start one.
    fn counted_repeat(&mut self) -> Result<(), RegexpError<'a>> {
        let inner = self.rest[1..].split_once('}').map(|(inner, _)| inner);
        let bounds = inner.and_then(|inner| {
            let (low, high) = inner.split_once(',').unwrap_or((inner, inner));
            let high = if high.is_empty() { low } else { high };
            let is_number =
                |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
            let number = |text: &str| text.parse().unwrap_or(u32::MAX);
            (is_number(low) && is_number(high))
                .then(|| (number(low), number(high), inner.len() + 2))
        });
        let Some((low, high, length)) = bounds else {
            self.advance(1, PreviousElement::Atom);
            return Ok(());
        };
        if high < low || high > REPEATS_MAX {
            return Err(("invalid repeat count", &self.rest[..length]));
        }
        self.repeat(length)
    }
}

/// Consumes one possibly escaped character of a class. Returns `None` at the end of the input.
fn class_char<'a>(rest: &mut &'a str) -> Option<Result<char, RegexpError<'a>>> {
    let text = *rest;
    let first = text.chars().next()?;
    let length = match first {
        '\\' => match escape_len(text) {
            Ok(length) => length,
            Err(error) => return Some(Err(error)),
        },
        other => other.len_utf8(),
    };
    *rest = &text[length..];
    if first != '\\' {
        return Some(Ok(first));
    }
    Some(Ok(match text[1..].chars().next()? {
        'x' => {
            let digits = text[2..length].trim_matches(['{', '}']);
            u32::from_str_radix(digits, 16).ok().and_then(char::from_u32).unwrap_or('\0')
        }
        '0' | 'a' | 'f' | 'n' | 'r' | 't' | 'v' => '\0',
        other => other,
    }))
}

/// Returns the length in bytes of the escape sequence at the start of `text`.
fn escape_len(text: &str) -> Result<usize, RegexpError<'_>> {
    let Some(next) = text[1..].chars().next() else {
        return Err(("trailing backslash at end of expression", ""));
    };
    let length = 1 + next.len_utf8();
    match next {
        'p' | 'P' | 'x' if text[length..].starts_with('{') => match text.find('}') {
            Some(end) => Ok(end + 1),
            None => Err(("invalid escape sequence", text)),
        },
        'x' if text.get(length..length + 2).is_some() => Ok(length + 2),
        _ if "AbBzafnrtvdDsSwWQECpPx0".contains(next) || !next.is_alphanumeric() => Ok(length),
        _ => Err(("invalid escape sequence", &text[..length])),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_match_go() {
        let invalid = [
            ("[", "missing closing ]: `[`"),
            ("(a", "missing closing ): `(a`"),
            ("a)", "unexpected ): `a)`"),
            ("a|*", "missing argument to repetition operator: `*`"),
            ("a**", "invalid nested repetition operator: `**`"),
            ("x{2}{3}", "invalid nested repetition operator: `{2}{3}`"),
            ("(?!a)", "invalid or unsupported Perl syntax: `(?!`"),
            ("(?i", "invalid or unsupported Perl syntax: `(?i`"),
            ("(?<=a)", "invalid named capture: `(?<=a)`"),
            ("[z-a]", "invalid character class range: `z-a`"),
            ("a{2,1}", "invalid repeat count: `{2,1}`"),
            ("a{1001}", "invalid repeat count: `{1001}`"),
            ("\\", "trailing backslash at end of expression: ``"),
            ("\\q", "invalid escape sequence: `\\q`"),
            ("\\1", "invalid escape sequence: `\\1`"),
        ];
        for (text, expected) in invalid {
            let expected = format!("error parsing regexp: {expected}");
            assert_eq!(syntax_error(text), Some(expected), "{text}");
        }
        let valid = [
            "",
            "^[a-z]+$",
            "\\d+\\.",
            "(?P<n>a)",
            "(?<n>a)",
            "(?i:a)",
            "a{,3}",
            "[]a]",
            "[^-.\\w]*?",
            "^[\\w-.]+$",
            "[\\t-~\\x20-\\x7e]",
        ];
        for text in valid {
            assert_eq!(syntax_error(text), None, "{text}");
        }
    }
}

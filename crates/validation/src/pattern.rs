//! Regular expression syntax checks, with Go's error messages. Models regexp/syntax/parse.go:
//! parses from left to right and stops at the first error.

/// Maximum count in `{n,m}`.
const REPEATS_MAX: u32 = 1000;

/// Returns Go's error message if `text` is not a valid regular expression.
pub fn problem(text: &str) -> Option<String> {
    let reader = Reader { whole: text, rest: text, open: 0, last: Last::Nothing };
    reader.read().err().map(|(what, part)| format!("error parsing regexp: {what}: `{part}`"))
}

/// An error description and the offending part of the expression.
type Wrong<'a> = (&'static str, &'a str);

/// The preceding element, to which a repetition operator would apply.
#[derive(Clone, Copy)]
enum Last<'a> {
    Nothing,
    Something,
    /// A repetition operator, with the input from that operator onward.
    Repetition(&'a str),
}

struct Reader<'a> {
    whole: &'a str,
    rest: &'a str,
    /// Number of unclosed groups.
    open: usize,
    last: Last<'a>,
}

impl<'a> Reader<'a> {
    fn read(mut self) -> Result<(), Wrong<'a>> {
        while let Some(next) = self.rest.chars().next() {
            match next {
                '(' => self.group()?,
                ')' if self.open == 0 => return Err(("unexpected )", self.whole)),
                ')' => {
                    self.open -= 1;
                    self.take(1, Last::Something);
                }
                '|' => self.take(1, Last::Nothing),
                '[' => self.class()?,
                '*' | '+' | '?' => self.repeat(1)?,
                '{' => self.count()?,
                '\\' => {
                    let length = escape(self.rest)?;
                    self.take(length, Last::Something);
                }
                other => self.take(other.len_utf8(), Last::Something),
            }
        }
        if self.open > 0 { Err(("missing closing )", self.whole)) } else { Ok(()) }
    }

    fn take(&mut self, length: usize, last: Last<'a>) {
        (self.rest, self.last) = (&self.rest[length..], last);
    }

    /// Parses the opening of a group, including its name or flags.
    fn group(&mut self) -> Result<(), Wrong<'a>> {
        let start = self.rest;
        let Some(inner) = start.strip_prefix("(?") else {
            self.open += 1;
            self.take(1, Last::Nothing);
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
            self.open += 1;
            self.take(length, Last::Nothing);
            return Ok(());
        }
        let flags = inner.find(|c| !"imsU-".contains(c)).unwrap_or(inner.len());
        let end = inner[flags..].chars().next();
        let length = 2 + flags + end.map_or(0, char::len_utf8);
        match end {
            Some(':') => self.open += 1,
            Some(')') => {}
            _ => return Err(("invalid or unsupported Perl syntax", &start[..length])),
        }
        self.take(length, Last::Nothing);
        Ok(())
    }

    /// Parses a character class. A `]` in first position is a literal.
    fn class(&mut self) -> Result<(), Wrong<'a>> {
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
            let low = one(&mut rest).ok_or(("missing closing ]", start))??;
            if rest.starts_with('-') && !rest.starts_with("-]") {
                rest = &rest[1..];
                let high = one(&mut rest).ok_or(("missing closing ]", start))??;
                if high < low {
                    let part = &from[..from.len() - rest.len()];
                    return Err(("invalid character class range", part));
                }
            }
        }
        self.take(start.len() - rest.len() + 1, Last::Something);
        Ok(())
    }

    /// Parses a repetition operator of `length` bytes and an optional non-greedy `?`.
    fn repeat(&mut self, length: usize) -> Result<(), Wrong<'a>> {
        let start = self.rest;
        let length = length + usize::from(start[length..].starts_with('?'));
        match self.last {
            Last::Nothing => Err(("missing argument to repetition operator", &start[..length])),
            Last::Something => {
                self.take(length, Last::Repetition(start));
                Ok(())
            }
            Last::Repetition(first) => {
                let part = &first[..first.len() - start.len() + length];
                Err(("invalid nested repetition operator", part))
            }
        }
    }

    /// Parses a `{n,m}` repetition, or treats the `{` as a literal if it does not start one.
    fn count(&mut self) -> Result<(), Wrong<'a>> {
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
            self.take(1, Last::Something);
            return Ok(());
        };
        if high < low || high > REPEATS_MAX {
            return Err(("invalid repeat count", &self.rest[..length]));
        }
        self.repeat(length)
    }
}

/// Consumes one possibly escaped character of a class. Returns `None` at the end of the input.
fn one<'a>(rest: &mut &'a str) -> Option<Result<char, Wrong<'a>>> {
    let text = *rest;
    let first = text.chars().next()?;
    let length = match first {
        '\\' => match escape(text) {
            Ok(length) => length,
            Err(wrong) => return Some(Err(wrong)),
        },
        other => other.len_utf8(),
    };
    *rest = &text[length..];
    Some(Ok(if first == '\\' { text[1..].chars().next()? } else { first }))
}

/// Returns the length in bytes of the escape sequence at the start of `text`.
fn escape(text: &str) -> Result<usize, Wrong<'_>> {
    let Some(next) = text[1..].chars().next() else {
        return Err(("trailing backslash at end of expression", ""));
    };
    let length = 1 + next.len_utf8();
    match next {
        'p' | 'P' | 'x' if text[length..].starts_with('{') => match text.find('}') {
            Some(end) => Ok(end + 1),
            None => Err(("invalid escape sequence", text)),
        },
        _ if "AbBzafnrtvdDsSwWQECpPx0".contains(next) || !next.is_alphanumeric() => Ok(length),
        _ => Err(("invalid escape sequence", &text[..length])),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn says_what_go_says() {
        let wrong = [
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
        for (text, expected) in wrong {
            let expected = format!("error parsing regexp: {expected}");
            assert_eq!(problem(text), Some(expected), "{text}");
        }
        let right = [
            "",
            "^[a-z]+$",
            "\\d+\\.",
            "(?P<n>a)",
            "(?<n>a)",
            "(?i:a)",
            "a{,3}",
            "[]a]",
            "[^-.\\w]*?",
        ];
        for text in right {
            assert_eq!(problem(text), None, "{text}");
        }
    }
}

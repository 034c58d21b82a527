//! The awk lexer: identifiers, string literals and regex literals.
//!
//! Models the tokens of POSIX awk.

/// Returns the identifier at the start of `text`, or an empty string.
pub(super) fn identifier(text: &str) -> &str {
    let end = text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(text.len());
    if text.starts_with(|c: char| c.is_ascii_digit()) { "" } else { &text[..end] }
}

/// Parses the string literal at the start of `text`. Returns its value and its length with quotes.
pub(super) fn string_literal(text: &str, quote: char) -> Option<(String, usize)> {
    let mut out = String::new();
    let mut chars = text.char_indices().skip(1);
    while let Some((at, c)) = chars.next() {
        match c {
            c if c == quote => return Some((out, at + 1)),
            '\\' => match chars.next()?.1 {
                'n' => out.push('\n'),
                't' => out.push('\t'),
                'r' => out.push('\r'),
                '/' => out.push('/'),
                digit @ '0'..='7' => {
                    let mut code = digit.to_digit(8)?;
                    for next in chars.clone().take(2).map_while(|(_, c)| c.to_digit(8)) {
                        code = code * 8 + next;
                        chars.next();
                    }
                    out.extend(char::from_u32(code));
                }
                '"' => out.push('"'),
                '\\' => out.push('\\'),
                other => out.extend(['\\', other]),
            },
            c => out.push(c),
        }
    }
    None
}

/// Returns the length of the regex literal at the start of `text`, with its slashes.
pub(super) fn regex_literal_len(text: &str) -> Option<usize> {
    let mut chars = text.char_indices().skip(1);
    let mut in_brackets = false;
    while let Some((at, c)) = chars.next() {
        match c {
            '/' if !in_brackets => return Some(at + 1),
            '[' | ']' => in_brackets = c == '[',
            '\\' => _ = chars.next(),
            _ => {}
        }
    }
    None
}

/// Interprets the escapes in a value from the command line.
pub(super) fn unescape(text: &str) -> String {
    string_literal(&format!("\0{text}\0"), '\0').map_or_else(|| text.to_owned(), |(text, _)| text)
}

/// Returns the length of the number at the start of `text`, such as `-1.5e3`, or else 0.
pub(super) fn number_len(text: &str) -> usize {
    let digits_from = |from: usize| {
        let from = from + usize::from(text[from..].starts_with(['+', '-']));
        (from, from + text[from..].bytes().take_while(u8::is_ascii_digit).count())
    };
    let (start, mut end) = digits_from(0);
    if let Some(fraction) = text[end..].strip_prefix('.') {
        end += 1 + fraction.bytes().take_while(u8::is_ascii_digit).count();
    }
    if matches!(&text[start..end], "" | ".") {
        return 0;
    }
    let exponent = text[end..].starts_with(['e', 'E']).then(|| digits_from(end + 1));
    exponent.filter(|(from, to)| from < to).map_or(end, |(_, to)| to)
}

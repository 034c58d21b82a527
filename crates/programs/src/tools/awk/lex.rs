//! The words of an awk program: names, texts in quotes, expressions between slashes.
//!
//! Models the tokens of POSIX awk.

/// The name that is next.
pub fn name_of(text: &str) -> &str {
    let end = text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(text.len());
    if text.starts_with(|c: char| c.is_ascii_digit()) { "" } else { &text[..end] }
}

/// The text in quotes that is next, and how long it is with them.
pub fn quoted(text: &str, mark: char) -> Option<(String, usize)> {
    let (mut out, mut letters) = (String::new(), text.char_indices().skip(1));
    while let Some((at, c)) = letters.next() {
        match c {
            c if c == mark => return Some((out, at + 1)),
            '\\' => match letters.next()?.1 {
                'n' => out.push('\n'),
                't' => out.push('\t'),
                '/' => out.push('/'),
                '"' => out.push('"'),
                '\\' => out.push('\\'),
                other => out.extend(['\\', other]),
            },
            c => out.push(c),
        }
    }
    None
}

/// How long the expression between slashes is with them.
pub fn slashed(text: &str) -> Option<usize> {
    let mut letters = text.char_indices().skip(1);
    while let Some((at, c)) = letters.next() {
        match c {
            '/' => return Some(at + 1),
            '\\' => _ = letters.next(),
            _ => {}
        }
    }
    None
}

//! Percent-encoding (`%0A`) of characters that cannot appear literally in a script's line or token.
//!
//! Invariant: [`unescape`] inverts [`escape_token`] and [`line`] for any input, and the output of
//! [`text`] parses back to the same text.

/// The heredoc terminator.
const END: &str = "EOF";

/// Escapes a name so that it forms a single token.
pub fn escape_token(name: &str) -> String {
    if name.is_empty() {
        // A lone trailing `%` decodes to the empty string.
        return "%".to_owned();
    }
    escaped(name, |_, c| c.is_whitespace())
}

/// Escapes a text for use as the rest of a line.
pub fn line(text: &str) -> String {
    let last = text.char_indices().next_back().map_or(0, |(at, _)| at);
    escaped(text, |at, c| c.is_whitespace() && (at == 0 || at == last))
}

/// Decodes percent escapes. A lone trailing `%` is dropped; any other `%` without two hex digits is
/// kept.
pub fn unescape(encoded: &str) -> String {
    let encoded = encoded.strip_suffix('%').unwrap_or(encoded);
    let mut bytes = Vec::with_capacity(encoded.len());
    let mut rest = encoded.as_bytes();
    while let Some((first, others)) = rest.split_first() {
        let digits = others.get(..2).filter(|_| *first == b'%');
        let digits = digits.filter(|digits| digits.iter().all(u8::is_ascii_hexdigit));
        let digits = digits.and_then(|digits| std::str::from_utf8(digits).ok());
        match digits.and_then(|digits| u8::from_str_radix(digits, 16).ok()) {
            Some(byte) => {
                bytes.push(byte);
                rest = &others[2..];
            }
            None => {
                bytes.push(*first);
                rest = others;
            }
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Formats a text as a heredoc, from `<<EOF` to the terminating line.
pub fn text(text: &str) -> String {
    let is_plain = |line: &str| {
        line.trim_end() != END && !line.contains(|c: char| c != '\t' && needs_escape(c))
    };
    if text.ends_with('\n') && text.split('\n').all(is_plain) {
        return format!("<<{END}\n{text}{END}");
    }
    let mut heredoc = format!("<<{END} %\n");
    for line in text.split_inclusive('\n') {
        let (line, end) = line.strip_suffix('\n').map_or((line, "%\n"), |line| (line, "\n"));
        let line = match line {
            _ if line.trim_end() == END => format!("%45{}", escaped(&line[1..], |_, _| false)),
            _ => escaped(line, |_, _| false),
        };
        heredoc.extend([line.as_str(), end]);
    }
    heredoc + END
}

/// Decodes one line of an escaped heredoc and appends it to `text`.
pub fn add_line(text: &mut String, line: &str) {
    text.push_str(&unescape(line));
    if !line.ends_with('%') {
        text.push('\n');
    }
}

/// Formats a time in seconds, with microsecond precision.
pub fn time(micros: u64) -> String {
    let seconds = micros / 1_000_000;
    let micros = micros % 1_000_000;
    match micros {
        0 => format!("{seconds}s"),
        _ => format!("{seconds}.{}s", format!("{micros:06}").trim_end_matches('0')),
    }
}

/// Returns whether a character could be lost in transit or end a line.
fn needs_escape(c: char) -> bool {
    c.is_control()
}

fn escaped(text: &str, is_special: impl Fn(usize, char) -> bool) -> String {
    let mut out = String::with_capacity(text.len());
    for (at, c) in text.char_indices() {
        if c == '%' || (c != '\t' && needs_escape(c)) || is_special(at, c) {
            out.extend(c.encode_utf8(&mut [0; 4]).bytes().map(|byte| format!("%{byte:02X}")));
        } else {
            out.push(c);
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn special_characters_round_trip() {
        for input in ["", " ", "a b", "100%", "%41", "a\nb\r\0", " 한\u{3000}", "\u{85}", "%", "a%"]
        {
            assert_eq!(unescape(&escape_token(input)), input);
            assert!(
                !escape_token(input).contains(char::is_whitespace)
                    && !escape_token(input).is_empty()
            );
            assert_eq!(unescape(line(input).trim()), input);
            assert!(!line(input).contains('\n'));
        }
        assert_eq!(unescape("date +%s %zz %"), "date +%s %zz ");
        assert_eq!(unescape("%ff"), "\u{fffd}");
        assert_eq!(escape_token("web.yaml"), "web.yaml");
        assert_eq!(line("kubectl get po "), "kubectl get po%20");
    }

    #[test]
    fn texts_stay_readable() {
        assert_eq!(text("a: 1\n\tb\n"), "<<EOF\na: 1\n\tb\nEOF");
        assert_eq!(text("a: 1"), "<<EOF %\na: 1%\nEOF");
        assert_eq!(text("EOF\n50%\r\n"), "<<EOF %\n%45OF\n50%25%0D\nEOF");
        assert_eq!(text(""), "<<EOF %\nEOF");
    }
}

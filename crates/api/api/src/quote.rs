//! Go's `strconv.Quote`.

use std::fmt::Write;

/// Returns `text` double-quoted and escaped, like Go's `%q` and `strconv.Quote`.
pub fn quote(text: &str) -> String {
    let mut out = String::with_capacity(text.len() + 2);
    out.push('"');
    for c in text.chars() {
        match c {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str("\\\\"),
            '\u{7}' => out.push_str("\\a"),
            '\u{8}' => out.push_str("\\b"),
            '\u{c}' => out.push_str("\\f"),
            '\n' => out.push_str("\\n"),
            '\r' => out.push_str("\\r"),
            '\t' => out.push_str("\\t"),
            '\u{b}' => out.push_str("\\v"),
            c if (c as u32) < 0x20 || c as u32 == 0x7f => hex(&mut out, c),
            // Go escapes all non-printable characters; these are the ones that occur in practice.
            '\u{80}'..='\u{a0}'
            | '\u{ad}'
            | '\u{200b}'..='\u{200f}'
            | '\u{2028}'..='\u{202f}'
            | '\u{feff}' => {
                write!(out, "\\u{:04x}", c as u32).expect("writing to a string cannot fail");
            }
            c => match crate::bytes::escaped_byte(c) {
                Some(byte) => hex(&mut out, byte.into()),
                None => out.push(c),
            },
        }
    }
    out.push('"');
    out
}

fn hex(out: &mut String, c: char) {
    write!(out, "\\x{:02x}", c as u32).expect("writing to a string cannot fail");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_as_go_does() {
        assert_eq!(quote("a\"b\\\n\u{1}\u{7f}파드\u{feff}"), r#""a\"b\\\n\x01\x7f파드\ufeff""#);
    }
}

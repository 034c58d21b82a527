//! Binary data in strings, for files and pipes, which hold text.
//!
//! Models Python's `surrogateescape`: a byte that is not part of valid UTF-8 becomes one of the
//! last 128 private-use code points.
//!
//! Invariant: [`from_text`] returns exactly the bytes given to [`to_text`], also for joined texts.

use std::borrow::Cow;

/// The code point that stands for a byte is this plus the byte.
const ESCAPE: u32 = 0x10_ff00;
/// The first byte of every escape in UTF-8.
const ESCAPE_LEAD: u8 = 0xf4;

fn escaped_byte(c: char) -> Option<u8> {
    (u32::from(c) >= ESCAPE + 0x80).then_some(c as u8)
}

/// Stores bytes in a string. UTF-8 text stays as it is.
pub fn to_text(bytes: &[u8]) -> String {
    let escape = |byte: &u8| char::from_u32(ESCAPE + u32::from(*byte));
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        for c in chunk.valid().chars() {
            match escaped_byte(c) {
                None => text.push(c),
                Some(_) => text.extend(c.to_string().as_bytes().iter().filter_map(escape)),
            }
        }
        text.extend(chunk.invalid().iter().filter_map(escape));
    }
    text
}

/// Returns the bytes that a string stands for.
pub fn from_text(text: &str) -> Cow<'_, [u8]> {
    if !text.as_bytes().contains(&ESCAPE_LEAD) {
        return text.as_bytes().into();
    }
    let mut bytes = Vec::with_capacity(text.len());
    for c in text.chars() {
        match escaped_byte(c) {
            Some(byte) => bytes.push(byte),
            None => bytes.extend(c.encode_utf8(&mut [0; 4]).bytes()),
        }
    }
    bytes.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_bytes_survive_and_text_is_unchanged() {
        let all: Vec<u8> = (0..=255).chain("한\u{10ffab}".bytes()).collect();
        for at in 0..all.len() {
            assert_eq!(from_text(&(to_text(&all[..at]) + &to_text(&all[at..]))), all);
        }
        assert_eq!(to_text("a 한\n".as_bytes()), "a 한\n");
    }
}

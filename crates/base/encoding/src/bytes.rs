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

/// Returns the byte that a character stands for, if it is an escape.
pub fn escaped_byte(c: char) -> Option<u8> {
    (u32::from(c) >= ESCAPE + 0x80).then_some(c as u8)
}

/// Stores bytes in a string. UTF-8 text stays as it is.
pub fn to_text(bytes: &[u8]) -> String {
    if let Ok(text) = str::from_utf8(bytes)
        && is_plain(text)
    {
        return text.to_owned();
    }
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
    if is_plain(text) {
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

fn is_plain(text: &str) -> bool {
    !text.as_bytes().contains(&ESCAPE_LEAD)
}

/// Returns the number of bytes that a string stands for.
pub fn len(text: &str) -> usize {
    let escapes = || text.chars().filter_map(escaped_byte).count();
    if is_plain(text) { text.len() } else { text.len() - 3 * escapes() }
}

/// Turns the escapes that together are a character, as after joining texts, into that character.
pub fn canonical(text: &str) -> Cow<'_, str> {
    if is_plain(text) { text.into() } else { to_text(&from_text(text)).into() }
}

/// Replaces each byte that is not UTF-8 with U+FFFD, as Go does.
pub fn lossy(text: &str) -> Cow<'_, str> {
    let replaced = || canonical(text).replace(|c| escaped_byte(c).is_some(), "\u{fffd}");
    if is_plain(text) { text.into() } else { replaced().into() }
}

/// Decodes bytes that start with the byte order mark of UTF-16.
pub fn from_utf16(text: &str) -> Option<String> {
    let mut start = text.chars().map(escaped_byte);
    let unit: fn([u8; 2]) -> u16 = match (start.next()??, start.next()??) {
        (0xff, 0xfe) => u16::from_le_bytes,
        (0xfe, 0xff) => u16::from_be_bytes,
        _ => return None,
    };
    let bytes = from_text(text);
    let units = bytes[2..].chunks(2).map(|pair| pair.try_into().map_or(0xfffd, unit));
    Some(char::decode_utf16(units).map(|c| c.unwrap_or(char::REPLACEMENT_CHARACTER)).collect())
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
        assert_eq!(len(&to_text(&all)), all.len());
        assert_eq!(
            lossy(&(to_text(b"\xc7\xd1\xed") + &to_text(b"\x95\x9c"))),
            "\u{fffd}\u{fffd}한"
        );
        assert_eq!(to_text("a 한\n".as_bytes()), "a 한\n");
    }
}

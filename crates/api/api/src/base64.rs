//! Base64, compatible with `StdEncoding` and `RawURLEncoding` of Go's `encoding/base64`.

const ALPHABET: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/// The byte offset at which the input is not valid base64.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Base64Error(pub usize);

impl std::fmt::Display for Base64Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "illegal base64 data at input byte {}", self.0)
    }
}

impl std::error::Error for Base64Error {}

/// Decodes `text`, skipping line breaks.
pub fn decode(text: &str) -> Result<Vec<u8>, Base64Error> {
    let mut bytes = Vec::with_capacity(text.len() / 4 * 3);
    let mut significant = text.bytes().enumerate().filter(|(_, b)| !matches!(b, b'\n' | b'\r'));
    loop {
        let mut group = 0u32;
        let mut digits = 0;
        while digits < 4 {
            let Some((at, byte)) = significant.next() else {
                // For an incomplete final group, Go reports the offset of its start.
                return match digits {
                    0 => Ok(bytes),
                    _ => Err(Base64Error(text.len() - digits)),
                };
            };
            if byte == b'=' {
                return decode_padded_group(bytes, group, digits, at, text.len(), significant);
            }
            let digit = ALPHABET.iter().position(|&b| b == byte).ok_or(Base64Error(at))?;
            group = group << 6 | digit as u32;
            digits += 1;
        }
        bytes.extend_from_slice(&group.to_be_bytes()[1..]);
    }
}

/// Decodes the final, padded group and checks that nothing follows the padding.
fn decode_padded_group(
    mut bytes: Vec<u8>,
    group: u32,
    digits: usize,
    at: usize,
    length: usize,
    mut rest: impl Iterator<Item = (usize, u8)>,
) -> Result<Vec<u8>, Base64Error> {
    match digits {
        2 => match rest.next() {
            Some((_, b'=')) => bytes.push((group >> 4) as u8),
            Some((other, _)) => return Err(Base64Error(other - 1)),
            None => return Err(Base64Error(length)),
        },
        3 => bytes.extend_from_slice(&(group >> 2).to_be_bytes()[2..]),
        _ => return Err(Base64Error(at)),
    }
    match rest.next() {
        Some((extra, _)) => Err(Base64Error(extra)),
        None => Ok(bytes),
    }
}

/// Encodes `bytes`, with padding.
pub fn encode(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len().div_ceil(3) * 4);
    for chunk in bytes.chunks(3) {
        let group = chunk.iter().fold(0u32, |group, &byte| group << 8 | u32::from(byte))
            << (8 * (3 - chunk.len()));
        for digit in 0..4 {
            let shift = 18 - 6 * digit;
            let letter = ALPHABET[(group >> shift) as usize & 0x3f];
            text.push(if digit > chunk.len() { '=' } else { char::from(letter) });
        }
    }
    text
}

/// Encodes the bytes that a text stands for.
pub fn encode_text(text: &str) -> String {
    encode(&crate::bytes::from_text(text))
}

/// Decodes unpadded text in the URL-safe alphabet.
pub fn decode_url(text: &str) -> Result<Vec<u8>, Base64Error> {
    let padding = "=".repeat((4 - text.len() % 4) % 4);
    decode(&(text.chars().map(swap_alphabet).collect::<String>() + &padding))
}

/// Encodes `bytes` in the URL-safe alphabet, without padding.
pub fn encode_url(bytes: &[u8]) -> String {
    encode(bytes).trim_end_matches('=').chars().map(swap_alphabet).collect()
}

/// Maps `c` from the standard alphabet to the URL-safe one, or back.
fn swap_alphabet(c: char) -> char {
    match c {
        '+' => '-',
        '-' => '+',
        '/' => '_',
        '_' => '/',
        c => c,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn url_encoding_uses_the_url_safe_alphabet() {
        let bytes = [0xfb, 0xff, 0xfe, 0x00];
        assert_eq!((encode(&bytes).as_str(), encode_url(&bytes).as_str()), ("+//+AA==", "-__-AA"));
        assert_eq!(decode_url("-__-AA"), Ok(bytes.to_vec()));
        assert_eq!(decode_url("+__-AA"), Err(Base64Error(0)));
    }

    #[test]
    fn decodes_and_encodes_like_go() {
        let check = |text: &str, bytes: &[u8]| {
            assert_eq!(decode(text), Ok(bytes.to_vec()), "{text}");
            assert_eq!(encode(bytes), text);
        };
        check("", b"");
        check("eA==", b"x");
        check("eHk=", b"xy");
        check("eHl6", b"xyz");
        check("aHR0cGQ=", b"httpd");
        assert_eq!(decode("eH\nl6\r\n"), Ok(b"xyz".to_vec()));
    }

    #[test]
    fn errors_report_the_offset() {
        for (text, at) in [
            ("not base64!", 3),
            ("plain!", 5),
            ("=", 0),
            ("e", 0),
            ("eA", 0),
            ("eA=", 3),
            ("eA=x", 2),
            ("eA==x", 4),
            ("eHk=eA==", 4),
        ] {
            assert_eq!(decode(text), Err(Base64Error(at)), "{text}");
        }
    }
}

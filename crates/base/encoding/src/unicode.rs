//! Text decoding for files that come from outside: UTF-8, UTF-16 and legacy code pages.
//!
//! Models the reader of kubectl (`unicode.BOMOverride` in cli-runtime/pkg/resource/visitor.go): a
//! byte order mark selects UTF-16 or UTF-8, and bytes that are not UTF-8 become U+FFFD.

/// Decodes a file, or returns `None` if it is not text.
///
/// `legacy` may decode a `#` comment that is not UTF-8, which keeps it readable. Values never pass
/// through it, because kubectl would store them garbled.
pub fn decode(bytes: &[u8], legacy: &dyn Fn(&[u8]) -> Option<String>) -> Option<String> {
    let text = match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => match std::str::from_utf8(rest) {
            Ok(text) => text.to_owned(),
            Err(_) if rest.iter().any(|byte| matches!(byte, 0..=8 | 0x0e..=0x1a)) => return None,
            Err(_) => {
                let lines = rest.split_inclusive(|byte| *byte == b'\n');
                lines.map(|line| legacy_line(line, legacy)).collect()
            }
        },
    };
    (!text.contains('\0')).then_some(text)
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> String {
    // A lone last byte is invalid, like a lone surrogate.
    let units = bytes.chunks(2).map(|pair| pair.try_into().map_or(0xfffd, unit));
    char::decode_utf16(units).map(|c| c.unwrap_or(char::REPLACEMENT_CHARACTER)).collect()
}

fn legacy_line(line: &[u8], legacy: &dyn Fn(&[u8]) -> Option<String>) -> String {
    let starts_comment =
        |at: &usize| line[*at] == b'#' && (*at == 0 || line[at - 1].is_ascii_whitespace());
    let (content, comment) = line.split_at((0..line.len()).find(starts_comment).unwrap_or(0));
    let is_legacy = comment.starts_with(b"#") && std::str::from_utf8(comment).is_err();
    match is_legacy.then(|| legacy(comment)).flatten() {
        Some(comment) => String::from_utf8_lossy(content).into_owned() + &comment,
        None => String::from_utf8_lossy(line).into_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plain(bytes: &[u8]) -> Option<String> {
        decode(bytes, &|_| None)
    }

    #[test]
    fn a_byte_order_mark_selects_the_encoding_and_is_dropped() {
        let text = "a: 값 😀\r\n";
        let marked = format!("\u{feff}{text}");
        let little: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
        for bytes in [text.as_bytes(), marked.as_bytes(), &little, &big] {
            assert_eq!(plain(bytes).as_deref(), Some(text));
        }
        assert_eq!(plain(b"\xff\xfea\0b").as_deref(), Some("a\u{fffd}"));
    }

    #[test]
    fn only_comments_are_decoded_from_a_legacy_code_page() {
        let cp949 = b"# \xb0\xaa\na: \xb0\xaa # \xb0\xaa\nb: x#\xb0\xaa\n";
        let legacy = |comment: &[u8]| (comment == b"# \xb0\xaa\n").then(|| "# 값\n".to_owned());
        let expected = "# 값\na: \u{fffd}\u{fffd} # 값\nb: x#\u{fffd}\u{fffd}\n";
        assert_eq!(decode(cp949, &legacy).as_deref(), Some(expected));
        assert_eq!(plain(cp949), Some(expected.replace('값', "\u{fffd}\u{fffd}")));
    }

    #[test]
    fn binary_files_and_unmarked_utf16_are_not_text() {
        for bytes in [&b"\x89PNG\r\n\x1a\n"[..], b"a\0:\0", b"\xff\xfe\0\0a\0\0\0"] {
            assert_eq!(plain(bytes), None);
        }
    }
}

//! Restores the text of a file that an editor or a spreadsheet has saved.

/// The start of a saved session's script.
const SESSION: &str = "# Orrery ";
const BLANKS: [char; 2] = [' ', '\t'];

/// Returns the WHATWG labels of the encodings to try, in order, on a file that is not Unicode.
pub fn legacy_encodings(bytes: &[u8]) -> &'static [&'static str] {
    let has_mark = matches!(bytes, [0xff, 0xfe, ..] | [0xfe, 0xff, ..] | [0xef, 0xbb, 0xbf, ..]);
    if has_mark || bytes.contains(&0) || std::str::from_utf8(bytes).is_ok() {
        return &[];
    }
    // A curly apostrophe and the next letter are valid CP949 too, but only as a rare syllable.
    let has_hangul = bytes.windows(2).any(|pair| matches!(pair, [0xb0..=0xc8, 0xa1..=0xfe]));
    // Any bytes are valid Windows-1252, also those of a damaged UTF-8 file.
    let has_utf8 = bytes.utf8_chunks().any(|chunk| !chunk.valid().is_ascii());
    match (has_hangul, has_utf8) {
        (true, true) => &["euc-kr"],
        (true, false) => &["euc-kr", "windows-1252"],
        (false, true) => &[],
        (false, false) => &["windows-1252"],
    }
}

/// Returns whether a text is a saved session. Blank lines may precede it.
pub fn is_session(text: &str) -> bool {
    trim_start(text).starts_with(SESSION)
}

fn trim_start(text: &str) -> &str {
    text.trim_start_matches(|c: char| c.is_whitespace() || c == '\u{feff}')
}

/// Returns a saved session without the blanks that were added before it and after its lines.
pub(super) fn restore_session(text: &str) -> String {
    let text = trim_start(text);
    let title = text.lines().next().unwrap_or_default();
    let padding = &title[title.trim_end_matches(BLANKS).len()..];
    // The learner's own files may have trailing blanks, so as few as possible are removed.
    let lines = text.lines().map(|line| line.strip_suffix(padding).unwrap_or(line));
    let is_padded_end = |line: &str| line != "EOF" && line.trim_end_matches(BLANKS) == "EOF";
    let is_uneven = lines.clone().any(is_padded_end);
    let lines = lines.map(|line| if is_uneven { line.trim_end_matches(BLANKS) } else { line });
    lines.flat_map(|line| [line, "\n"]).collect()
}

//! Finds links to sessions in a text, also after a mail program has wrapped or redirected them.

use percent_encoding::percent_decode_str;

use super::GradeError;
use crate::document::{STORED_PREFIX, TAB_PREFIX};

/// The start of a fragment that holds a session.
const PREFIX: &str = "s1.";
/// Shorter words with that start are file or host names.
const LENGTH_MIN: usize = 24;
/// Maximum number of redirects around a link. Each one percent-encodes it again.
const REDIRECTS_MAX: usize = 4;
/// Minimum width of the lines of a wrapped link. No word or name is as long.
const WRAP_MIN: usize = 40;

/// A link's fragment, or the reason why there is none to grade.
pub(super) type Link = Result<String, GradeError>;

/// Returns whether a text has a link to a session, or the address of a stored one.
pub fn has_link(text: &str) -> bool {
    !find(text).is_empty()
}

/// Returns the links in an unwrapped text. A stored session's address counts if there is no other.
pub(super) fn find(text: &str) -> Vec<Link> {
    let mut text = text.to_owned();
    for _ in 0..REDIRECTS_MAX {
        text = percent_decode_str(&text).decode_utf8_lossy().into_owned();
    }
    let words = text.split(|c| !is_fragment_char(c));
    let fragments = words.filter(|word| word.starts_with(PREFIX) && word.len() >= LENGTH_MIN);
    let mut links: Vec<Link> = fragments.map(|word| Ok(word.to_owned())).collect();
    // A link in HTML or Markdown is often its own label.
    links.dedup();
    let has_fragment = |start: &str| text.contains(&format!("#{start}"));
    if links.is_empty() && (has_fragment(STORED_PREFIX) || has_fragment(TAB_PREFIX)) {
        links.push(Err(GradeError::StoredOnDevice));
    }
    links
}

/// Returns an unwrapped text without its links.
pub(super) fn remove(text: &str) -> String {
    let words = text.split_inclusive(char::is_whitespace);
    words.filter(|word| !has_link(word)).collect::<String>().trim().to_owned()
}

/// Puts each wrapped link on its first line. Its other lines become empty, so line numbers stay.
pub(super) fn unwrap(text: &str) -> String {
    let mut unwrapped = String::new();
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        let next = lines.peek().map_or("", |next| content(next));
        if !is_wrapped(content(line), next) {
            unwrapped.extend([line, "\n"]);
            continue;
        }
        unwrapped += content(line);
        let mut count = 1;
        while let Some(part) = lines.next_if(|it| !starts_link(content(it))).map(content) {
            unwrapped += part;
            count += 1;
            if part.len() < next.len() || !part.chars().all(is_fragment_char) {
                break;
            }
        }
        unwrapped += &"\n".repeat(count);
    }
    unwrapped
}

/// Returns a mail's line without a reply's `>` and the soft line break of quoted-printable.
fn content(line: &str) -> &str {
    line.trim_start_matches(['>', ' ', '\t']).trim_end().trim_end_matches('=')
}

/// Returns whether a line ends in a link that fills the next line too.
fn is_wrapped(line: &str, next: &str) -> bool {
    let is_full = next.len() >= WRAP_MIN && next.chars().all(is_fragment_char);
    let last_word = line.rsplit(' ').next().unwrap_or_default();
    is_full && !starts_link(next) && has_link(&format!("{last_word}{next}"))
}

fn starts_link(line: &str) -> bool {
    line.contains("://") || has_link(line)
}

fn is_fragment_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.')
}

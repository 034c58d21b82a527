//! Messages with which a simulated program declines what the real one can do.
//!
//! Such a message passes through the program's own errors, which are strings. It therefore carries
//! a mark, whatever its words. The process that prints it removes the mark and reports the message.
//!
//! Invariant: the mark never reaches a screen, a pipe, a file, a log or a real client.

/// Two noncharacters, which Unicode reserves for a program's internal use.
pub const MARK: &str = crate::declined!("");

/// Marks a string literal as declining something.
#[macro_export]
macro_rules! declined {
    ($text:literal) => {
        concat!("\u{fdd0}\u{fdd1}", $text)
    };
}

/// Formats a message that declines something.
#[macro_export]
macro_rules! format_declined {
    ($($argument:tt)*) => {
        $crate::decline::marked(&format!($($argument)*))
    };
}

/// Returns a text with the mark.
pub fn marked(text: &str) -> String {
    [MARK, text].concat()
}

/// Returns a text without its marks.
pub fn unmarked(text: &str) -> String {
    text.replace(MARK, "")
}

/// Returns the first line of a text that declines something, without the mark.
pub fn find(text: &str) -> Option<String> {
    let start = text[..text.find(MARK)?].rfind('\n').map_or(0, |at| at + 1);
    text[start..].lines().next().map(unmarked)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mark_decides_and_not_the_words() {
        let text = format!("one\nsed: {}\nthree\n", format_declined!("no {}", 'w'));
        assert_eq!(find(&text).as_deref(), Some("sed: no w"));
        assert_eq!(unmarked(&text), "one\nsed: no w\nthree\n");
        assert_eq!(find("the outage is not simulated"), None);
    }
}

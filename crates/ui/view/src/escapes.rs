//! The control sequences of a terminal, which the page does not interpret.

use std::borrow::Cow;

/// Returns a program's output without the sequences that would color it or move the cursor.
pub fn without_escapes(output: &str) -> Cow<'_, str> {
    let Some((start, rest)) = output.split_once("\u{1b}[") else { return output.into() };
    let is_parameter = |c: char| c.is_ascii_digit() || matches!(c, ';' | '?');
    let after = rest.split("\u{1b}[").map(|sequence| {
        let end = sequence.trim_start_matches(is_parameter);
        end.strip_prefix(|c: char| c.is_ascii_alphabetic()).unwrap_or(end)
    });
    std::iter::once(start).chain(after).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_the_sequences_go() {
        let output = "\u{1b}[1;96m[INFO]\u{1b}[0m 준비 [0m\u{1b}[";
        assert_eq!(super::without_escapes(output), "[INFO] 준비 [0m");
    }
}

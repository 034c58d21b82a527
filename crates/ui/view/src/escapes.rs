//! The control sequences of a terminal, which the page does not interpret.

use std::borrow::Cow;

const BACKSPACE: char = '\u{8}';

/// Returns a program's output without the sequences that would color it or move the cursor, and
/// without what it has written over, as a spinner does.
pub fn without_escapes(output: &str) -> Cow<'_, str> {
    let plain = without_sequences(output);
    if !plain.contains([BACKSPACE, '\r']) {
        return plain;
    }
    let mut shown = String::new();
    for line in plain.split_inclusive('\n') {
        let text = line.trim_end_matches(['\r', '\n']);
        let start = shown.len();
        for c in text.rsplit('\r').next().unwrap_or_default().chars() {
            match c {
                BACKSPACE if shown.len() > start => _ = shown.pop(),
                BACKSPACE => {}
                _ => shown.push(c),
            }
        }
        shown += &line[text.len()..];
    }
    shown.into()
}

fn without_sequences(output: &str) -> Cow<'_, str> {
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

    #[test]
    fn a_spinner_leaves_its_last_state() {
        let output = "Wait [|]\u{8}\u{8}\u{8}[/]\n\u{8}10%\r100%\nServer: nginx\r\n";
        assert_eq!(super::without_escapes(output), "Wait [/]\n100%\nServer: nginx\r\n");
    }
}

//! The TTY line discipline between a real client and a process in a container.
//!
//! Models the Linux line discipline in canonical mode. Clients send each key press, but the
//! simulation takes whole lines. This module therefore echoes and erases keys itself, and
//! suppresses the simulated shell's echo of each line.

use std::collections::VecDeque;

use orrery_api::channel::{END, INTERRUPT, PROMPT, PROMPT_FOR_MORE, STDIN, STDOUT};

/// The maximum line length in bytes. Models N_TTY_BUF_SIZE.
const LINE_MAX: usize = 4095;
/// The maximum number of typed-ahead lines whose echo is suppressed.
const PENDING_ECHOES_MAX: usize = 1024;
const ESCAPE: char = '\u{1b}';
/// Ctrl+U and Ctrl+W.
const ERASE_LINE: char = '\u{15}';
const ERASE_WORD: char = '\u{17}';

/// The input state of one TTY session.
#[derive(Debug, Default)]
pub(super) struct LineDiscipline {
    line: String,
    /// The effect of the previous key on the next one.
    state: KeyState,
    /// Submitted lines, in the form in which the shell will echo them.
    pending_echoes: VecDeque<String>,
    /// Whether the process's last output was a prompt.
    at_prompt: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
enum KeyState {
    #[default]
    Other,
    Return,
    Escape,
    /// Inside the escape sequence of an arrow or function key.
    Sequence,
}

impl LineDiscipline {
    /// Processes a client message. Returns the echo and the input for the process.
    pub(super) fn process_input(&mut self, message: String) -> (Option<String>, Option<String>) {
        let Some(keys) = message.strip_prefix(STDIN) else { return (None, Some(message)) };
        let mut echo = String::new();
        let mut input = String::new();
        keys.chars().for_each(|key| self.handle_key(key, &mut echo, &mut input));
        let on_channel =
            |channel: char, text: String| (!text.is_empty()).then(|| format!("{channel}{text}"));
        (on_channel(STDOUT, echo), on_channel(STDIN, input))
    }

    /// Returns whether to forward a message from the process. Empty output and the echo of a
    /// submitted line are dropped.
    pub(super) fn should_forward(&mut self, message: &str) -> bool {
        let Some(text) = message.strip_prefix(STDOUT) else { return true };
        if text.is_empty() {
            return false;
        }
        let was_at_prompt =
            std::mem::replace(&mut self.at_prompt, [PROMPT, PROMPT_FOR_MORE].contains(&text));
        let echoed = self.pending_echoes.iter().position(|line| was_at_prompt && line == text);
        echoed.map(|at| drop(self.pending_echoes.drain(..=at))).is_none()
    }

    fn handle_key(&mut self, key: char, echo: &mut String, input: &mut String) {
        match (std::mem::take(&mut self.state), key) {
            (KeyState::Escape, '[' | 'O') | (KeyState::Sequence, ' '..='?') => {
                self.state = KeyState::Sequence;
            }
            (KeyState::Sequence, '@'..='~') | (KeyState::Return, '\n') => {}
            (_, ESCAPE) => self.state = KeyState::Escape,
            (_, '\r' | '\n') => {
                self.state = if key == '\r' { KeyState::Return } else { KeyState::Other };
                let line = std::mem::take(&mut self.line);
                *echo += "\r\n";
                input.extend([&line, "\n"]);
                if self.pending_echoes.len() == PENDING_ECHOES_MAX {
                    self.pending_echoes.pop_front();
                }
                self.pending_echoes.push_back(line + "\r\n");
            }
            (_, '\u{7f}' | '\u{8}') => {
                self.erase(self.line.char_indices().last().map_or(0, |(at, _)| at), echo);
            }
            (_, ERASE_LINE) => self.erase(0, echo),
            (_, ERASE_WORD) => {
                self.erase(self.line.trim_end().rfind(' ').map_or(0, |at| at + 1), echo);
            }
            (_, INTERRUPT) => {
                self.line.clear();
                input.push(key);
            }
            (_, END) if self.line.is_empty() => input.push(key),
            _ if (key.is_control() && key != '\t') || self.line.len() >= LINE_MAX => {}
            _ => {
                self.line.push(key);
                echo.push(key);
            }
        }
    }

    /// Truncates the line to `kept` bytes and erases the rest on the screen.
    fn erase(&mut self, kept: usize, echo: &mut String) {
        for erased in self.line.drain(kept..) {
            // Hangul, Chinese and Japanese characters are two columns wide.
            let is_wide = matches!(erased, '\u{1100}'..='\u{115f}' | '\u{2e80}'..='\u{d7a3}');
            *echo += &"\u{8} \u{8}".repeat(1 + usize::from(is_wide));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_become_lines() {
        for (keys, echoed, sent) in [
            ("ls", "ls", ""),
            ("ls\r", "ls\r\n", "ls\n"),
            ("a\r\nb\n", "a\r\nb\r\n", "a\nb\n"),
            ("\u{7f}lx\u{7f}s\r", "lx< <s\r\n", "ls\n"),
            ("한\u{7f}\r", "한< << <\r\n", "\n"),
            ("a b \u{17}c\r", "a b < << <c\r\n", "a c\n"),
            ("ab\u{15}c\r", "ab< << <c\r\n", "c\n"),
            ("\u{1b}[A\u{1b}[1;5C\u{1b}OPa\r", "a\r\n", "a\n"),
            ("a\u{3}b\r", "ab\r\n", "\u{3}b\n"),
            ("a\u{4}\r\u{4}", "a\r\n", "a\n\u{4}"),
        ] {
            let mut tty = LineDiscipline::default();
            let mut echo = String::new();
            let mut input = String::new();
            for key in keys.chars() {
                let (key_echo, key_input) = tty.process_input(format!("{STDIN}{key}"));
                echo += key_echo.as_deref().map_or("", |text| &text[1..]);
                input += key_input.as_deref().map_or("", |text| &text[1..]);
            }
            assert_eq!((&*echo.replace('\u{8}', "<"), &*input), (echoed, sent), "{keys:?}");
        }
    }

    #[test]
    fn line_length_is_limited() {
        let (_, sent) =
            LineDiscipline::default().process_input(format!("{STDIN}{}\r", "a".repeat(100_000)));
        assert_eq!(sent.map(|line| line.len()), Some(LINE_MAX + 2));
    }

    #[test]
    fn only_the_shell_echo_is_suppressed() {
        let mut tty = LineDiscipline::default();
        tty.process_input(format!("{STDIN}cat\rcat\r"));
        let output = [PROMPT, "cat\r\n", "cat\r\n"];
        assert_eq!(
            output.map(|text| tty.should_forward(&format!("{STDOUT}{text}"))),
            [true, false, true]
        );
    }
}

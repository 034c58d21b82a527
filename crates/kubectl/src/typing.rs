//! The TTY session of `kubectl exec -it`: line-by-line input to a program in a container.
//!
//! Models the terminal of `kubectl exec -it`, which displays whatever the remote end sends. Here a
//! line appears after its prompt as soon as it is typed, so the remote prompt and the shell's echo
//! are suppressed.

use orrery_api::Str;
use orrery_api::channel::{END, INTERRUPT, PROMPT, PROMPT_FOR_MORE, STDIN, STDOUT};

/// The state of an interactive session.
#[derive(Clone, Debug, Default)]
pub struct Typing {
    /// The most recent prompt; `None` if the program has never prompted.
    prompt: Option<Str>,
    /// True if the next message is a prompt.
    is_announced: bool,
    waits: bool,
    /// True from a Ctrl+C until the next prompt.
    is_interrupted: bool,
    /// The expected echo of the last input.
    echo: Option<String>,
}

impl Typing {
    /// Returns whether the program is waiting for a line, or `None` if it has never prompted.
    pub fn waits(&self) -> Option<bool> {
        self.prompt.as_ref().map(|_| self.waits)
    }

    /// Returns the prompt while the program is waiting for a line.
    pub fn prompt(&self) -> Option<&Str> {
        self.prompt.as_ref().filter(|_| self.waits)
    }

    /// Handles a typed line (`None` is Ctrl+D) and returns the message to send to the container.
    pub fn line(&mut self, line: Option<&str>) -> String {
        let is_shell = self.prompt().is_some_and(|it| [PROMPT, PROMPT_FOR_MORE].contains(&&**it));
        self.waits = false;
        self.echo = line.filter(|_| is_shell).map(|line| format!("{}\r\n", line.trim_end()));
        line.map_or(format!("{STDIN}{END}"), |line| format!("{STDIN}{line}\n"))
    }

    /// Handles Ctrl+C and returns the message to send to the container. Returns `None` if the
    /// program has never prompted, or has not prompted since the last Ctrl+C.
    pub fn interrupt(&mut self) -> Option<String> {
        if self.prompt.is_none() || self.is_interrupted {
            return None;
        }
        (self.waits, self.is_interrupted) = (false, true);
        self.echo = Some("^C\r\n".to_owned());
        Some(format!("{STDIN}{INTERRUPT}"))
    }

    /// Returns the part of a container message to display. Echoes and prompts are dropped.
    pub fn hear(&mut self, text: Str) -> Str {
        let Some(said) = text.strip_prefix(STDOUT) else { return text };
        if std::mem::take(&mut self.is_announced) {
            (self.prompt, self.waits, self.is_interrupted) = (Some(said.into()), true, false);
        } else if said.is_empty() {
            self.is_announced = true;
        } else if self.echo.take_if(|echo| echo == said).is_none() {
            return text.replace("\r\n", "\n").into();
        }
        STDOUT.to_string().into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn said(text: &str) -> Str {
        format!("{STDOUT}{text}").into()
    }

    fn ask(typing: &mut Typing, prompt: &str) {
        assert_eq!([typing.hear(said("")), typing.hear(said(prompt))], [said(""), said("")]);
        assert_eq!(typing.prompt().map(Str::as_str), Some(prompt));
    }

    #[test]
    fn an_interrupt_is_for_a_shell_that_answers() {
        let mut typing = Typing::default();
        assert_eq!(typing.interrupt(), None, "the program has not prompted");
        ask(&mut typing, PROMPT);
        assert_eq!(typing.line(Some("sleep 9")), "\0sleep 9\n");
        assert_eq!(typing.hear(said("sleep 9\r\n")), said(""));
        assert_eq!(typing.waits(), Some(false));
        assert_eq!(typing.interrupt().as_deref(), Some("\0\u{3}"));
        assert_eq!(typing.interrupt(), None, "the last interrupt is still pending");
        assert_eq!(typing.hear(said("^C\r\n")), said(""));
        ask(&mut typing, PROMPT);
        assert!(typing.waits() == Some(true) && typing.interrupt().is_some());
        assert_eq!(typing.hear(said("a\r\n")), said("a\n"));
    }

    #[test]
    fn what_another_program_repeats_is_no_echo() {
        let mut typing = Typing::default();
        ask(&mut typing, "");
        typing.line(Some("a"));
        assert_eq!(typing.hear(said("a\r\n")), said("a\n"));
        ask(&mut typing, "");
        assert_eq!(typing.line(None), "\0\u{4}");
    }
}

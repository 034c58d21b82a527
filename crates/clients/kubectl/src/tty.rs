//! The TTY session of `kubectl exec -it`: line-by-line input to a program in a container.
//!
//! Models the terminal of `kubectl exec -it`, which displays whatever the remote end sends. Here a
//! line appears after its prompt as soon as it is typed, so the remote prompt and the shell's echo
//! are suppressed.

use orrery_api::Str;
use orrery_api::channel::{END, INTERRUPT, PROMPT, PROMPT_FOR_MORE, STDIN, STDOUT};

/// The state of an interactive session.
#[derive(Clone, Debug, Default)]
pub(crate) struct TtySession {
    /// The most recent prompt; `None` if the program has never prompted.
    prompt: Option<Str>,
    /// True if the next message is a prompt.
    expects_prompt: bool,
    awaits_input: bool,
    /// True from a Ctrl+C until the next prompt.
    is_interrupted: bool,
    /// The expected echo of the last input.
    echo: Option<String>,
    /// Whether lines keep the CR of the remote terminal, which only a screen absorbs.
    keeps_carriage_returns: bool,
    /// Whether input goes to the container's main process, which outlives the connection.
    is_attached: bool,
}

impl TtySession {
    pub(crate) fn new(keeps_carriage_returns: bool, is_attached: bool) -> Self {
        Self { keeps_carriage_returns, is_attached, ..Self::default() }
    }

    /// Returns whether the program is waiting for a line, or `None` if it has never prompted.
    pub(crate) fn awaits_input(&self) -> Option<bool> {
        self.prompt.as_ref().map(|_| self.awaits_input)
    }

    /// Returns the prompt while the program is waiting for a line.
    pub(crate) fn prompt(&self) -> Option<&Str> {
        self.prompt.as_ref().filter(|_| self.awaits_input)
    }

    /// Handles a typed line (`None` is Ctrl+D) and returns the message to send to the container.
    pub(crate) fn line(&mut self, line: Option<&str>) -> String {
        let is_shell = self.prompt().is_some_and(|it| [PROMPT, PROMPT_FOR_MORE].contains(&&**it));
        self.awaits_input = false;
        self.echo = line.filter(|_| is_shell).map(|line| format!("{}\r\n", line.trim_end()));
        line.map_or(format!("{STDIN}{END}"), |line| format!("{STDIN}{line}\n"))
    }

    /// Handles Ctrl+C and returns the message to send to the container. Returns `None` if the
    /// program of an `exec` has never prompted, or if it has not prompted since the last Ctrl+C.
    pub(crate) fn interrupt(&mut self) -> Option<String> {
        if self.prompt.is_none() && !self.is_attached || self.is_interrupted {
            return None;
        }
        (self.awaits_input, self.is_interrupted) = (false, true);
        self.echo = Some("^C\r\n".to_owned());
        Some(format!("{STDIN}{INTERRUPT}"))
    }

    /// Returns the part of a container message to display. Echoes and prompts are dropped.
    pub(crate) fn filter_output(&mut self, text: Str) -> Str {
        let Some(output) = text.strip_prefix(STDOUT) else { return text };
        if std::mem::take(&mut self.expects_prompt) {
            (self.prompt, self.awaits_input, self.is_interrupted) =
                (Some(output.into()), true, false);
        } else if output.is_empty() {
            self.expects_prompt = true;
        } else if self.echo.take_if(|echo| echo == output).is_none() {
            return if self.keeps_carriage_returns {
                text
            } else {
                text.replace("\r\n", "\n").into()
            };
        }
        STDOUT.to_string().into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stdout(text: &str) -> Str {
        format!("{STDOUT}{text}").into()
    }

    fn send_prompt(tty: &mut TtySession, prompt: &str) {
        assert_eq!(
            [tty.filter_output(stdout("")), tty.filter_output(stdout(prompt))],
            [stdout(""), stdout("")]
        );
        assert_eq!(tty.prompt().map(Str::as_str), Some(prompt));
    }

    #[test]
    fn interrupt_is_forwarded_only_to_a_responsive_shell() {
        let mut tty = TtySession::default();
        assert_eq!(tty.interrupt(), None, "the program has not prompted");
        send_prompt(&mut tty, PROMPT);
        assert_eq!(tty.line(Some("sleep 9")), "\0sleep 9\n");
        assert_eq!(tty.filter_output(stdout("sleep 9\r\n")), stdout(""));
        assert_eq!(tty.awaits_input(), Some(false));
        assert_eq!(tty.interrupt().as_deref(), Some("\0\u{3}"));
        assert_eq!(tty.interrupt(), None, "the last interrupt is still pending");
        assert_eq!(tty.filter_output(stdout("^C\r\n")), stdout(""));
        send_prompt(&mut tty, PROMPT);
        assert!(tty.awaits_input() == Some(true) && tty.interrupt().is_some());
        assert_eq!(tty.filter_output(stdout("a\r\n")), stdout("a\n"));
    }

    #[test]
    fn output_of_a_non_shell_is_not_treated_as_echo() {
        let mut tty = TtySession::default();
        send_prompt(&mut tty, "");
        tty.line(Some("a"));
        assert_eq!(tty.filter_output(stdout("a\r\n")), stdout("a\n"));
        send_prompt(&mut tty, "");
        assert_eq!(tty.line(None), "\0\u{4}");
    }
}

//! A program in a container that a person types into, line by line.
//!
//! Models the terminal of `kubectl exec -it`, which shows what the other end sends back. Here a
//! line is on the screen as soon as it is typed, behind its prompt, so neither the prompt nor a
//! shell's echo of the line is shown again.

use orrery_api::Str;
use orrery_api::channel::{END, INTERRUPT, PROMPT, PROMPT_FOR_MORE, STDIN, STDOUT};

/// How far such a program is.
#[derive(Clone, Debug, Default)]
pub struct Typing {
    /// What it last asked for a line with; many programs never ask.
    prompt: Option<Str>,
    /// Whether the next message is a prompt.
    is_announced: bool,
    /// Whether it waits for a line.
    waits: bool,
    /// Whether it has been interrupted and has not asked for a line since.
    is_interrupted: bool,
    /// What is still to be sent back of the last one.
    echo: Option<String>,
}

impl Typing {
    /// Whether it waits for a line, if it has ever asked for one.
    pub fn waits(&self) -> Option<bool> {
        self.prompt.as_ref().map(|_| self.waits)
    }

    /// Its prompt, while it waits for a line.
    pub fn prompt(&self) -> Option<&Str> {
        self.prompt.as_ref().filter(|_| self.waits)
    }

    /// A line is typed; none is Ctrl+D. Returns what is said to the container.
    pub fn line(&mut self, line: Option<&str>) -> String {
        let is_shell = self.prompt().is_some_and(|it| [PROMPT, PROMPT_FOR_MORE].contains(&&**it));
        self.waits = false;
        self.echo = line.filter(|_| is_shell).map(|line| format!("{}\r\n", line.trim_end()));
        line.map_or(format!("{STDIN}{END}"), |line| format!("{STDIN}{line}\n"))
    }

    /// Ctrl+C is pressed. Returns what is said to the container; nothing if the program has never
    /// asked for a line, or has not answered the last Ctrl+C.
    pub fn interrupt(&mut self) -> Option<String> {
        if self.prompt.is_none() || self.is_interrupted {
            return None;
        }
        (self.waits, self.is_interrupted) = (false, true);
        self.echo = Some("^C\r\n".to_owned());
        Some(format!("{STDIN}{INTERRUPT}"))
    }

    /// What is to be shown of something that came from the container: of an echo and of a prompt
    /// nothing.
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
        assert_eq!(typing.interrupt(), None, "it has not asked for a line");
        ask(&mut typing, PROMPT);
        assert_eq!(typing.line(Some("sleep 9")), "\0sleep 9\n");
        assert_eq!(typing.hear(said("sleep 9\r\n")), said(""));
        assert_eq!(typing.waits(), Some(false));
        assert_eq!(typing.interrupt().as_deref(), Some("\0\u{3}"));
        assert_eq!(typing.interrupt(), None, "it does not answer");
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

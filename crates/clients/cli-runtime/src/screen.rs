//! Terminal scrollback: lines, and the commands they belong to.
//!
//! Models the screen of a terminal emulator, without cursor or colors. Invariant: only the last
//! [`LINES_MAX`] lines and [`COMMANDS_MAX`] commands are kept, whatever is printed.

use std::sync::Arc;

use super::capture::Capture;
use super::text::Text;
use orrery_api::Str;
use orrery_sim::{Log, Time};

/// Maximum number of lines kept: enough for `kubectl explain` of any kind with all its fields.
pub const LINES_MAX: usize = 5000;
/// Maximum number of commands kept.
const COMMANDS_MAX: usize = 1000;

/// The source of a line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stream {
    /// Input typed by the user.
    Typed,
    /// Standard output.
    Out,
    /// Standard error.
    Err,
}

/// A chunk of program output; may hold several lines or a partial line.
#[derive(Clone, PartialEq, Debug)]
pub struct OutputChunk {
    pub stream: Stream,
    pub text: Text,
}

impl OutputChunk {
    /// Creates a stdout chunk.
    pub fn out(text: impl Into<Text>) -> Self {
        Self { stream: Stream::Out, text: text.into() }
    }

    /// Creates a stderr chunk that is no error.
    pub fn notice(text: impl Into<Text>) -> Self {
        Self::err(text.into().into_notice())
    }

    /// Creates a stderr chunk.
    pub fn err(text: impl Into<Text>) -> Self {
        Self { stream: Stream::Err, text: text.into() }
    }
}

/// A line of the screen.
#[derive(Clone, PartialEq, Debug)]
pub struct Line {
    /// The number of the command it belongs to.
    pub command: u64,
    /// The stream of the line's first characters.
    pub stream: Stream,
    pub text: Text,
}

/// A command entered by the user.
#[derive(Clone, PartialEq, Debug)]
pub struct Command {
    /// The command line as typed; may span several lines.
    pub typed: Str,
    /// The start time.
    pub started: Time,
    /// The end time and exit code; `None` while the command runs.
    pub ended: Option<(Time, i32)>,
}

/// The terminal's scrollback and command history.
#[derive(Clone, Debug, Default)]
pub struct Screen {
    lines: Log<Arc<Line>>,
    commands: Log<Command>,
    /// The last line, if its newline has not been printed yet.
    partial_line: Option<Line>,
    capture: Capture,
}

impl Screen {
    /// Returns the retained lines with their stable line numbers. The last line may be incomplete.
    pub fn lines(&self) -> impl Iterator<Item = (u64, &Line)> {
        let numbered = (self.lines.start()..).zip(self.lines.iter().map(Arc::as_ref));
        numbered.chain(self.partial_line.iter().map(|line| (self.lines.end(), line)))
    }

    /// Returns the lines numbered `from` and later.
    pub fn lines_since(&self, from: u64) -> impl Iterator<Item = (u64, &Line)> {
        let from = from.max(self.lines.start());
        let numbered = (from..).zip(self.lines.range(from..self.lines.end()).map(Arc::as_ref));
        let partial_line = self.partial_line.iter().map(|line| (self.lines.end(), line));
        numbered.chain(partial_line.filter(move |(number, _)| *number >= from))
    }

    /// Returns the number of the next line to be printed.
    pub fn lines_end(&self) -> u64 {
        self.lines.end()
    }

    /// Returns a command by number, if it is still retained.
    pub fn command(&self, command: u64) -> Option<&Command> {
        self.commands.get(command)
    }

    /// Returns the total number of commands entered.
    pub fn commands_end(&self) -> u64 {
        self.commands.end()
    }

    /// Returns a command's output so far, with stdout and stderr interleaved.
    pub fn output(&self, command: u64) -> String {
        let mut output = String::new();
        let of_command = |line: &&Line| line.command == command && line.stream != Stream::Typed;
        for line in self.lines().map(|(_, line)| line).filter(of_command) {
            output.push_str(line.text.as_str());
            output.push('\n');
        }
        output
    }

    /// Returns the exact output of a command, unless another one has begun since.
    #[doc(hidden)]
    pub fn capture(&self, command: u64) -> Option<&Capture> {
        (command + 1 == self.commands.end()).then_some(&self.capture)
    }

    /// Discards all lines.
    pub fn clear(&mut self) {
        self.partial_line = None;
        self.lines.cut_front(self.lines.end());
    }

    /// Starts a command, echoes it after the prompt and returns its number.
    pub fn begin(&mut self, now: Time, prompt: &str, typed: &str) -> u64 {
        let command = self.commands.end();
        self.capture = Capture::default();
        for (at, line) in typed.lines().enumerate() {
            let prompt = if at == 0 { prompt } else { "> " };
            let text = Text::from(prompt).with(line);
            self.push(Line { command, stream: Stream::Typed, text });
        }
        self.commands.push(Command { typed: typed.into(), started: now, ended: None });
        self.commands.cut_front(self.commands.end().saturating_sub(COMMANDS_MAX as u64));
        command
    }

    /// Echoes `^C` for an interrupted command.
    pub fn interrupted(&mut self) {
        self.print(&OutputChunk { stream: Stream::Typed, text: "^C\n".into() });
    }

    /// Completes the last line if its newline has not been printed.
    pub fn end_line(&mut self) {
        if let Some(line) = self.partial_line.take() {
            self.push(line);
        }
    }

    /// Records the end time and exit code of the last command.
    pub fn end(&mut self, now: Time, code: i32) {
        self.end_line();
        let Some(mut command) = self.commands.last().cloned() else { return };
        command.ended = Some((now, code));
        self.commands.cut_back(self.commands.end() - 1);
        self.commands.push(command);
    }

    /// Appends output of the last command.
    pub fn print(&mut self, chunk: &OutputChunk) {
        self.capture.push(chunk.stream, chunk.text.as_str());
        self.show(chunk);
    }

    /// Appends text that need not be the command's own, such as a hint.
    #[doc(hidden)]
    pub fn show(&mut self, chunk: &OutputChunk) {
        let command = self.commands.end().saturating_sub(1);
        let text = chunk.text.as_str();
        let is_ended = text.is_empty() || text.ends_with('\n');
        let count = text.bytes().filter(|byte| *byte == b'\n').count() + usize::from(!is_ended);
        // Only the last lines of a long text are retained, so the earlier ones are never built.
        let skipped = count.saturating_sub(LINES_MAX + 1);
        if skipped > 0 {
            self.partial_line = None;
            self.lines = Log::starting_at(self.lines.end() + skipped as u64);
        }
        for (at, line) in chunk.text.lines().enumerate().skip(skipped) {
            let text = chunk.text.slice(line);
            let line = match self.partial_line.take() {
                Some(partial_line) => Line { text: partial_line.text.with(text), ..partial_line },
                None => Line { command, stream: chunk.stream, text },
            };
            if at + 1 < count || is_ended {
                self.push(line);
            } else {
                self.partial_line = Some(line);
            }
        }
    }

    fn push(&mut self, line: Line) {
        self.lines.push(Arc::new(line));
        self.lines.cut_front(self.lines.end().saturating_sub(LINES_MAX as u64));
    }
}

impl From<Text> for OutputChunk {
    fn from(text: Text) -> Self {
        Self::out(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chunks_are_split_into_lines() {
        let mut screen = Screen::default();
        let now = Time::from_secs(1);
        let first = screen.begin(now, "$ ", "cat <<EOF\nx\nEOF");
        for text in ["a", "b\nc\n\nd"] {
            screen.print(&OutputChunk::out(text));
        }
        screen.print(&OutputChunk::err("e\n"));
        screen.end(now, 1);
        let lines: Vec<_> = screen.lines().map(|(n, line)| (n, line.text.to_string())).collect();
        let expected = ["$ cat <<EOF", "> x", "> EOF", "ab", "c", "", "de"];
        assert!(lines.iter().map(|(_, text)| text.as_str()).eq(expected));
        assert_eq!(screen.output(first), "ab\nc\n\nde\n");
        assert_eq!(screen.command(first).unwrap().ended, Some((now, 1)));
    }

    #[test]
    fn scrollback_is_bounded() {
        let mut screen = Screen::default();
        screen.begin(Time::from_secs(1), "$ ", "yes");
        screen.print(&OutputChunk::out("y\n".repeat(LINES_MAX + 4000)));
        assert_eq!(screen.lines().count(), LINES_MAX);
        assert_eq!(screen.lines().next().map(|(number, _)| number), Some(4001));
        screen.clear();
        assert_eq!(screen.lines().count(), 0);
    }
}

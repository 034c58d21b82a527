//! The read-eval loop of a shell that takes its commands from stdin.

use super::Work;
use crate::process::{Kernel, Process, Task};
use crate::shell::Dialect;
use crate::shell::parse::{parse, parse_interactive};
use crate::{BYTES_MAX, Stream};
use orrery_api::channel;

impl Process {
    /// Reads the next line from an interactive or piped stdin and runs it.
    pub(super) fn read_lines(
        &mut self,
        mut text: String,
        has_prompted: bool,
        kernel: &mut Kernel<'_>,
    ) {
        let Some(id) = self.io.input else { return };
        let has_terminal = kernel.world.process_env().has_terminal;
        if has_terminal && !has_prompted {
            let prompt = if text.is_empty() { channel::PROMPT } else { channel::PROMPT_FOR_MORE };
            self.print(kernel, Stream::Out, prompt);
        }
        let Some(line) = kernel.pipes.take_line(id) else {
            if kernel.pipes.is_closed(id) {
                kernel.pipes.consume_eof(Some(id));
            } else {
                self.work.push(Work::ReadLines { text, has_prompted: true });
                self.task = Some(Task::ShellInput);
            }
            return;
        };
        if has_terminal {
            // The terminal echoes typed input.
            self.print(kernel, Stream::Out, &format!("{}\n", line.trim_end_matches(['\n', '\r'])));
        }
        text.push_str(&line.replace('\r', "\n"));
        // A closed pipe may still hold the rest of the command.
        let is_closed = kernel.pipes.is_drained(id);
        let parser = if is_closed { parse } else { parse_interactive };
        let may_continue = !is_closed && text.len() < BYTES_MAX;
        match parser(&text, self.shell.dialect) {
            Ok(_) if may_continue && is_continued(&text, self.shell.dialect) => {
                self.work.push(Work::ReadLines { text, has_prompted: false });
            }
            Ok(script) => {
                self.work.push(Work::ReadLines { text: String::new(), has_prompted: false });
                self.work.push(Work::Run(script));
            }
            Err(error) if error.is_incomplete() && may_continue => {
                self.work.push(Work::ReadLines { text, has_prompted: false });
            }
            Err(error) => {
                let message = error.message(&self.shell.name, self.shell.dialect);
                self.report(kernel, Stream::Err, &message);
                self.shell.code = 2;
                self.work.push(Work::ReadLines { text: String::new(), has_prompted: false });
            }
        }
    }
}

/// Returns whether a complete command ends in a backslash that joins the next line to it.
fn is_continued(text: &str, dialect: Dialect) -> bool {
    // A pipe cannot begin a line, so it is an error after a comment or an escaped backslash.
    text.ends_with("\\\n") && parse(&format!("{text}| :"), dialect).is_ok()
}

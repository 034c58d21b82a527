//! Feeds stdin to programs that read it.
//!
//! Models a filter that reads until EOF.

use std::sync::Arc;

use super::{Flow, Kernel, Process, Task};
use crate::tools::{Call, check_lines, find_tool, options};
use crate::{BYTES_MAX, Stream};
use orrery_api::Str;
use orrery_api::bytes::{from_text, to_text};
use orrery_sim::Printout;
use orrery_sim::budget::Exceeded;
use orrery_sim::wrap;

/// Size of stdin in bytes up to which a utility runs whenever more arrives.
const EAGER_BYTES: usize = 64 << 10;
/// The utilities that read a line before it is complete. The others wait for its end, or EOF.
const BYTE_FILTERS: [&str; 7] = ["base64", "cat", "dd", "fold", "head", "od", "tr"];

impl Process {
    /// Runs a standard utility, whose flags have been checked, on the stdin available so far.
    pub(super) fn run_tool(
        &mut self,
        (argv, mut input, mut printed, mut unseen): (Arc<[Str]>, Option<String>, usize, usize),
        kernel: &mut Kernel<'_>,
    ) -> Flow {
        let name = argv[0].rsplit('/').next().unwrap_or_default().to_owned();
        let Some(tool) = find_tool(if name == "[[" { "[" } else { &name }) else {
            self.finish(127);
            return Flow::Continue;
        };
        let arguments = argv.clone();
        let options = options::parse(&name, &arguments[1..], false).unwrap_or_default();
        loop {
            let is_eof = self.io.input.is_none_or(|id| kernel.pipes.is_closed(id));
            if let Some(text) = &mut input {
                let more = self.take_input(kernel);
                text.push_str(&more);
                unseen += more.len();
                // While input keeps coming, it doubles between runs, so the total time is linear.
                let is_flowing = !is_eof && !more.is_empty();
                let len = text.len();
                if is_flowing && (EAGER_BYTES..=BYTES_MAX).contains(&len) && 2 * unseen < len {
                    self.task = Some(Task::Tool(argv, input, printed, unseen));
                    return Flow::Blocked;
                }
                if let Err(limit) = check_lines(&name, text) {
                    return self.kill_at_limit(&name, limit.printout(), kernel);
                }
            }
            let available =
                input.as_deref().map(|text| match is_eof || BYTE_FILTERS.contains(&&*name) {
                    true => text,
                    false => &text[..text.rfind('\n').map_or(0, |at| at + 1)],
                });
            let mut call = Call {
                name: &name,
                args: &argv[1..],
                options: &options,
                pid: self.id,
                world: &mut *kernel.world,
                shell: &self.shell,
                input: available.map(|text| (text, is_eof)),
                output: Vec::new(),
                is_done_reading: false,
                commands: Vec::new(),
            };
            let outcome = tool(&mut call);
            let is_too_long = call.is_output_full();
            let Call { output, is_done_reading, commands, .. } = call;
            if is_too_long || !is_done_reading && input.as_ref().map_or(0, String::len) > BYTES_MAX
            {
                return self.kill_at_limit(&name, Exceeded::Bytes.into(), kernel);
            }
            if outcome.is_err() && input.is_none() {
                input = Some(String::new());
                continue;
            }
            // Each run starts from the beginning, so only output beyond `printed` bytes is new.
            if outcome.is_ok() {
                printed = self.print_from(printed, output, kernel);
            }
            if input.is_some() && !is_eof && !is_done_reading {
                self.task = Some(Task::Tool(argv, input, printed, 0));
                return Flow::Blocked;
            }
            kernel.pipes.consume_eof(self.io.input.filter(|_| input.is_some()));
            self.finish(outcome.unwrap_or(1));
            self.start_batch(commands);
            return Flow::Continue;
        }
    }

    /// Prints the output beyond its first `printed` bytes. Returns the bytes printed in all.
    fn print_from(
        &mut self,
        printed: usize,
        output: Vec<(Stream, Printout)>,
        kernel: &mut Kernel<'_>,
    ) -> usize {
        let mut offset = 0;
        for (stream, text) in output {
            // More input can turn escaped bytes into a character, so real bytes are counted.
            let bytes = from_text(text.as_str());
            let from = printed.saturating_sub(offset).min(bytes.len());
            offset += bytes.len();
            if from < bytes.len() {
                let rest = to_text(&bytes[from..]);
                self.report(kernel, stream, &text.map(|_| rest));
            }
        }
        printed.max(offset)
    }

    /// Prints the limit that a program has exceeded, and kills it as if it were out of memory.
    fn kill_at_limit(&mut self, name: &str, limit: Printout, kernel: &mut Kernel<'_>) -> Flow {
        self.report(kernel, Stream::Err, &wrap!(limit, "{name}: {limit}\n"));
        self.oom_kill(kernel)
    }

    fn take_input(&self, kernel: &mut Kernel<'_>) -> String {
        self.io.input.map(|id| kernel.pipes.take(id)).unwrap_or_default()
    }

    /// Buffers stdin until EOF, then starts the program with it or runs `xargs` on it.
    pub(super) fn buffer_stdin(
        &mut self,
        argv: Arc<[Str]>,
        mut text: String,
        is_xargs: bool,
        kernel: &mut Kernel<'_>,
    ) -> Flow {
        text += &self.take_input(kernel);
        if text.len() > BYTES_MAX {
            let name = argv.first().filter(|_| !is_xargs).map_or("xargs", Str::as_str);
            return self.kill_at_limit(name, Exceeded::Bytes.into(), kernel);
        }
        if self.io.input.is_some_and(|id| !kernel.pipes.is_closed(id)) {
            let task = if is_xargs { Task::Xargs } else { Task::BufferStdin };
            self.task = Some(task(argv, text));
            return Flow::Blocked;
        }
        kernel.pipes.consume_eof(self.io.input);
        match is_xargs {
            true => self.run_xargs(&argv, &text, kernel),
            false => self.state(&argv, Some(&text), kernel),
        }
        Flow::Continue
    }
}

//! Feeds stdin to programs that read it.
//!
//! Models a filter that reads until EOF.

use std::sync::Arc;

use super::{Flow, Job, Kernel, Process};
use crate::BYTES_MAX;
use crate::tools::{Call, find_tool};
use orrery_api::Str;

impl Process {
    /// Runs a standard utility, which takes no simulated time, on the stdin available so far.
    pub(super) fn use_tool(
        &mut self,
        (words, mut input, mut told): (Arc<[Str]>, Option<String>, usize),
        kernel: &mut Kernel<'_>,
    ) -> Flow {
        let name = words[0].rsplit('/').next().unwrap_or_default().to_owned();
        let Some(tool) = find_tool(if name == "[[" { "[" } else { &name }) else {
            self.finish(127);
            return Flow::Goes;
        };
        loop {
            if let Some(text) = &mut input {
                text.push_str(&self.take_input(kernel));
                if text.len() > BYTES_MAX {
                    return self.starve(kernel);
                }
            }
            let is_all = self.io.input.is_none_or(|id| kernel.pipes.is_closed(id));
            // The utility sees only complete lines until EOF.
            let whole = input.as_deref().map(|text| match is_all {
                true => text,
                false => &text[..text.rfind('\n').map_or(0, |at| at + 1)],
            });
            let mut call = Call {
                name: &name,
                args: &words[1..],
                world: &mut *kernel.world,
                shell: &self.shell,
                input: whole.map(|text| (text, is_all)),
                said: Vec::new(),
                has_enough: false,
            };
            let outcome = tool(&mut call);
            let Call { said, has_enough, .. } = call;
            if outcome.is_err() && input.is_none() {
                input = Some(String::new());
                continue;
            }
            // Each run starts from the beginning, so only output beyond `printed` bytes is new.
            if outcome.is_ok() {
                let mut passed = 0;
                for (stream, text) in said {
                    let from = told.saturating_sub(passed).min(text.len());
                    passed += text.len();
                    self.print(kernel, stream, text.get(from..).unwrap_or_default());
                }
                told = told.max(passed);
            }
            if input.is_some() && !is_all && !has_enough {
                self.job = Some(Job::Tool(words, input, told));
                return Flow::Waits;
            }
            kernel.pipes.pass_end(self.io.input.filter(|_| input.is_some()));
            self.finish(outcome.unwrap_or(1));
            return Flow::Goes;
        }
    }

    fn take_input(&self, kernel: &mut Kernel<'_>) -> String {
        self.io.input.map(|id| kernel.pipes.take(id)).unwrap_or_default()
    }

    /// Buffers stdin until EOF, then starts the program with it or runs `xargs` on it.
    pub(super) fn gather(
        &mut self,
        words: Arc<[Str]>,
        mut text: String,
        is_for_each: bool,
        kernel: &mut Kernel<'_>,
    ) -> Flow {
        text += &self.take_input(kernel);
        if self.io.input.is_some_and(|id| !kernel.pipes.is_closed(id)) && text.len() < BYTES_MAX {
            let job = if is_for_each { Job::Args } else { Job::Gathers };
            self.job = Some(job(words, text));
            return Flow::Waits;
        }
        kernel.pipes.pass_end(self.io.input);
        match is_for_each {
            true => self.use_args(&words, &text, kernel),
            false => self.start(&words, Some(&text), kernel),
        }
        Flow::Goes
    }
}

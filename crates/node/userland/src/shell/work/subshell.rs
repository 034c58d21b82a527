//! Subshells: forks the shell for pipelines, `( … )` and command substitution.
//!
//! Models the subshell environments of POSIX sh.

use super::Work;
use crate::machine::{Io, PROCESSES_MAX, Sink};
use crate::process::{Kernel, Process, Task};
use crate::shell::ast::Script;
use orrery_sim::{Map, declined, wrap};

impl Process {
    /// Forks the commands of a pipeline, connects them and waits for them.
    pub(super) fn pipe(&mut self, parts: &[Script], kernel: &mut Kernel<'_>) {
        let mut ids = Vec::new();
        let mut input = self.io.input;
        for (at, part) in parts.iter().enumerate() {
            let is_last = at + 1 == parts.len();
            let pipe = if is_last { None } else { Some(kernel.pipes.open(true)) };
            let out = pipe.map_or_else(|| self.io.out.clone(), Sink::Pipe);
            let io = Io { input, out, ..self.io.clone() };
            let Some(id) = self.fork(part, io, "", kernel) else { return };
            ids.push(id);
            input = pipe;
        }
        self.task = Some(Task::WaitChildren(ids));
    }

    /// Runs a script in a subshell and waits for it.
    pub(super) fn run_subshell(&mut self, script: &Script, io: Io, kernel: &mut Kernel<'_>) {
        if let Some(id) = self.fork(script, io, "", kernel) {
            self.task = Some(Task::WaitChildren(vec![id]));
        }
    }

    /// Runs a command substitution.
    pub(crate) fn run_substitution(&mut self, script: &Script, kernel: &mut Kernel<'_>) {
        let pipe = kernel.pipes.open_with_text(String::new(), self.id);
        self.work.push(Work::CollectOutput(pipe));
        let io = Io { out: Sink::Pipe(pipe), ..self.io.clone() };
        // In bash, a command substitution does not inherit `set -e`.
        let options = self.shell.options;
        self.shell.options.errexit &= !self.shell.dialect.is_bash();
        self.run_subshell(script, io, kernel);
        self.shell.options = options;
    }

    /// Forks a subshell with a copy of the shell state. Returns its PID.
    pub(super) fn fork(
        &mut self,
        script: &Script,
        io: Io,
        text: &str,
        kernel: &mut Kernel<'_>,
    ) -> Option<u32> {
        if kernel.free_slots <= kernel.spawned.len() {
            let limit = declined!("simulation limit exceeded: more than {PROCESSES_MAX} processes");
            self.print_error(
                kernel,
                wrap!(limit, "fork: Resource temporarily unavailable ({limit})"),
            );
            self.exit(254);
            return None;
        }
        *kernel.last_pid += 1;
        let id = *kernel.last_pid;
        kernel.pipes.hold(id, &io);
        let mut shell = self.shell.clone();
        shell.traps = Map::new();
        shell.options.errexit &= !self.work.iter().any(Work::is_test);
        let command = if text.is_empty() { self.command.clone() } else { text.into() };
        let work = Work::Run(script.clone());
        let mut child = Process::new(id, self.attachment, shell, work, io, command);
        child.parent = self.id;
        kernel.spawned.push(child);
        Some(id)
    }
}

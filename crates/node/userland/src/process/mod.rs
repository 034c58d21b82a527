//! A process: a shell and the program it is currently running.
//!
//! Models the standard streams, blocking and signals of a Linux process. A standalone program is
//! the only command of a shell that exits with it.

pub(crate) mod signal;
mod stdin;

use std::collections::BTreeMap;
use std::sync::Arc;

use self::signal::signal_number;
use super::machine::{Attachment, ExitStatus, Io, Sink};
use super::pipe::Pipes;
use super::shell::state::Shell;
use super::shell::work::Work;
use super::shell::{BackgroundJob, Read, Repetition};
use super::{Stream, World};
use crate::files::{FileKind, FsError};
use orrery_api::Str;
use orrery_sim::budget::{Budget, Exceeded};
use orrery_sim::{Duration, Printout, Time, wrap};

/// Size in bytes up to which the writes of an endless program grow, like a stdio buffer.
const FLOOD_BYTES: usize = 32 << 10;

const OOM_KILLED: ExitStatus = ExitStatus { code: 137, is_oom_killed: true };

/// The machine state available to a process during its time slice.
pub(crate) struct Kernel<'a> {
    pub world: &'a mut dyn World,
    pub pipes: &'a mut Pipes,
    pub exited: &'a mut BTreeMap<u32, ExitStatus>,
    pub last_pid: &'a mut u32,
    /// The number of free slots in the process table.
    pub free_slots: usize,
    /// Processes forked during this time slice.
    pub spawned: Vec<Process>,
    /// Signals to deliver after this time slice, by PID.
    pub signals: Vec<(u32, Str)>,
    /// The bytes expanded or written during this step.
    pub bytes: usize,
    /// The depth of commands that start other commands during this step, such as `env`.
    pub budget: Budget,
}

/// The result of one step.
pub(crate) enum Flow {
    Continue,
    Blocked,
    Exited(ExitStatus),
}

#[derive(Clone, Debug)]
pub(crate) struct Process {
    pub id: u32,
    /// The ID of the process that forked it; 0 if there is none.
    pub parent: u32,
    pub attachment: Attachment,
    /// The command line shown by `ps`.
    pub command: Str,
    pub shell: Shell,
    /// The stack of pending work; the last item runs next.
    pub work: Vec<Work>,
    /// The foreground task, if any.
    pub task: Option<Task>,
    pub io: Io,
    /// Whether a write to stdout failed for lack of space, which makes the current program fail.
    has_write_error: bool,
    /// The stdin pipe before any redirection.
    pub original_stdin: Option<u32>,
    pub background_jobs: Vec<BackgroundJob>,
    /// The loop period and file system version, if all iterations of the current loop are
    /// identical.
    pub steady_loop: Option<(Duration, u64)>,
    /// Whether an iteration of a loop has just ended that took no time and changed nothing.
    pub is_spinning: bool,
    /// The iterations of the current loop, once it has made a network call.
    pub repetition: Option<Box<Repetition>>,
    /// A hash of the command substitution output in the current loop iteration.
    pub substitution_hash: u64,
    /// The stack height of each enclosing command, and the bytes that it and those below it have
    /// expanded.
    pub expanded_bytes: Vec<(usize, usize)>,
    /// Trapped signals whose handlers have not run yet.
    pending_signals: Vec<Str>,
    /// What the program that the world runs prints on Ctrl+C.
    pub interrupt_text: Option<Str>,
    /// Whether a signal has stopped the process.
    is_stopped: bool,
    /// The exit status, once the process has been killed.
    pub exit_status: Option<ExitStatus>,
}

/// A foreground program or wait that can block.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Task {
    /// A standard utility: its argv, the stdin read so far (`None` until requested), the number of
    /// bytes already printed and the number of bytes of stdin that it has not run on yet.
    Tool(Arc<[Str]>, Option<String>, usize, usize),
    /// Exits at this time with this code.
    SleepUntil(Time, i32),
    /// Runs until signaled. Holds the shutdown delay and exit code if the program handles signals.
    Forever(Option<(Duration, i32)>),
    /// `tail -f`: the path, the offset printed so far and the last file system version seen.
    FollowFile(Str, usize, u64),
    /// Prints this text endlessly.
    Flood(Str),
    /// A program that the world runs, with all of its stdin already supplied.
    External,
    /// Buffers stdin until EOF, then has the world start this argv.
    BufferStdin(Arc<[Str]>, String),
    /// `xargs`: its arguments and the stdin read so far.
    Xargs(Arc<[Str]>, String),
    /// Waits for these processes and takes the exit code of the last one.
    WaitChildren(Vec<u32>),
    /// `wait`: like `WaitChildren`, but a trapped signal interrupts it.
    WaitJobs(Vec<u32>),
    /// `read` or `mapfile`.
    Read(Box<Read>),
    /// The shell waits for input.
    ShellInput,
    /// A program that the world implements waits for a line.
    ProgramInput,
    /// Is OOM-killed at this time.
    OomKill(Time),
}

impl Process {
    pub(crate) fn new(
        id: u32,
        attachment: Attachment,
        shell: Shell,
        work: Work,
        io: Io,
        command: Str,
    ) -> Self {
        Self {
            id,
            parent: 0,
            attachment,
            command,
            shell,
            work: vec![work],
            task: None,
            original_stdin: io.input,
            io,
            background_jobs: Vec::new(),
            steady_loop: None,
            is_spinning: false,
            repetition: None,
            has_write_error: false,
            substitution_hash: 0,
            expanded_bytes: Vec::new(),
            pending_signals: Vec::new(),
            interrupt_text: None,
            is_stopped: false,
            exit_status: None,
        }
    }

    /// Returns whether the shell has nothing to do after the current program. A real shell would
    /// `exec` that program.
    pub(crate) fn is_last_command(&self) -> bool {
        self.shell.traps.is_empty() && self.work.iter().all(Work::is_cleanup)
    }

    /// Returns whether the process can make progress.
    pub(crate) fn is_ready(
        &self,
        now: Time,
        pipes: &Pipes,
        exited: &BTreeMap<u32, ExitStatus>,
        version: u64,
    ) -> bool {
        let is_readable = |id: Option<u32>| id.is_none_or(|id| pipes.is_ready(id));
        if self.exit_status.is_some() || self.deadline().is_some_and(|deadline| deadline <= now) {
            return true;
        }
        if self.is_stopped {
            return false;
        }
        if !self.pending_signals.is_empty()
            && matches!(self.task, None | Some(Task::WaitJobs(_) | Task::ShellInput))
        {
            return true;
        }
        if !self.io.output_pipes().all(|id| pipes.has_capacity(id)) {
            return false;
        }
        match &self.task {
            // A utility that has not requested stdin does not block on it.
            None | Some(Task::Flood(_) | Task::Tool(_, None, ..) | Task::Tool(.., 1..)) => true,
            Some(Task::SleepUntil(time, _) | Task::OomKill(time)) => *time <= now,
            Some(Task::Forever(_) | Task::External) => false,
            Some(Task::FollowFile(_, _, then)) => *then != version,
            Some(Task::WaitChildren(ids) | Task::WaitJobs(ids)) => {
                ids.iter().all(|id| exited.contains_key(id))
            }
            Some(Task::Tool(..) | Task::BufferStdin(..) | Task::Xargs(..)) => {
                is_readable(self.io.input)
            }
            Some(Task::Read(read)) => self.io.input.is_none_or(|id| pipes.has_record(id, read.end)),
            Some(Task::ShellInput | Task::ProgramInput) => {
                self.io.input.is_none_or(|id| pipes.has_line(id))
            }
        }
    }

    /// Returns whether the process computes, as opposed to waiting.
    pub(crate) fn is_computing(&self) -> bool {
        // A utility that has not requested stdin does not block on it.
        matches!(
            self.task,
            None | Some(Task::Flood(_) | Task::Tool(_, None, ..) | Task::Tool(.., 1..))
        )
    }

    /// Returns the time of the next timer of the process.
    pub(crate) fn next_wakeup(&self) -> Option<Time> {
        let timer = match &self.task {
            Some(Task::SleepUntil(time, _) | Task::OomKill(time)) => Some(*time),
            _ => None,
        };
        timer.filter(|_| !self.is_stopped).into_iter().chain(self.deadline()).min()
    }

    /// Extends the current sleep.
    pub(crate) fn extend_sleep(&mut self, by: Duration) {
        if let Some(Task::SleepUntil(time, _)) = &mut self.task {
            *time += by;
        }
    }

    fn deadline(&self) -> Option<Time> {
        let deadline = |work: &Work| match work {
            Work::Deadline(time, _) => Some(*time),
            _ => None,
        };
        self.work.iter().filter_map(deadline).min()
    }

    /// Ends the foreground task with an exit code.
    pub(crate) fn finish(&mut self, code: i32) {
        self.task = None;
        self.shell.code = code & 0xff;
    }

    /// Returns `Some` if the process is waiting to read `pipe`, with `true` if it is a shell
    /// reading commands.
    pub(crate) fn blocked_on(&self, pipe: u32) -> Option<bool> {
        let waits = match &self.task {
            Some(Task::Tool(_, input, ..)) => input.is_some(),
            Some(Task::Read(_) | Task::ShellInput | Task::ProgramInput) => true,
            Some(Task::BufferStdin(..) | Task::Xargs(..)) => true,
            _ => false,
        };
        let is_shell = matches!(self.work.last(), Some(Work::ReadLines { .. }));
        (waits && self.io.input == Some(pipe)).then_some(is_shell)
    }

    /// Handles Ctrl+C. An interactive shell aborts its command and prompts again; any other process
    /// exits.
    pub(crate) fn interrupt(&mut self, kernel: &mut Kernel<'_>) {
        self.is_stopped = false;
        if self.task == Some(Task::External)
            && let Some(text) = self.interrupt_text.take()
        {
            self.print(kernel, Stream::Out, &text);
        }
        if let Some(Task::WaitChildren(ids) | Task::WaitJobs(ids)) = self.task.take() {
            kernel.signals.extend(ids.into_iter().map(|id| (id, Str::new_static("INT"))));
        }
        if !self.unwind(Work::is_prompt, kernel) {
            self.exit_status =
                Some(ExitStatus { code: 128 + signal_number("INT"), is_oom_killed: false });
            return;
        }
        if let Some(Work::ReadLines { text, has_prompted }) = self.work.last_mut() {
            (*text, *has_prompted) = (String::new(), false);
            self.print(kernel, Stream::Out, "^C\n");
        }
        self.shell.code = 128 + signal_number("INT");
    }

    /// Writes a program's output, and tells the world what it declines.
    pub(crate) fn report(&mut self, kernel: &mut Kernel<'_>, stream: Stream, text: &Printout) {
        if let Some(message) = text.declining_line() {
            kernel.world.on_declined(message);
        }
        self.print(kernel, stream, text.as_str());
    }

    /// Writes to the current destination of `stream`.
    pub(crate) fn print(&mut self, kernel: &mut Kernel<'_>, stream: Stream, text: &str) {
        if text.is_empty() {
            return;
        }
        kernel.bytes = kernel.bytes.saturating_add(text.len());
        let sink = if stream == Stream::Out { &self.io.out } else { &self.io.err };
        match sink {
            Sink::Null => {}
            Sink::Out => self.print_to_channel(Stream::Out, text, kernel),
            Sink::Err => self.print_to_channel(Stream::Err, text, kernel),
            Sink::Pipe(id) => {
                self.repetition = None;
                if !kernel.pipes.write(*id, text) && self.exit_status.is_none() {
                    self.exit_status = Some(ExitStatus { code: 141, is_oom_killed: false });
                    if kernel.pipes.has_overflowed(*id) {
                        self.print_error(kernel, Printout::from("write error: ") + Exceeded::Bytes);
                    }
                }
            }
            Sink::File(path) => {
                let written = kernel.world.append(path, text);
                if let Err(error @ (FsError::NoSpace | FsError::Limit(_))) = written
                    && stream == Stream::Out
                    && !self.has_write_error
                {
                    self.has_write_error = true;
                    self.print_error(kernel, wrap!(error, "write error: {error}"));
                }
            }
        }
    }

    /// Prints the limit that the shell has exceeded, and aborts its command line or script.
    pub(crate) fn abort(&mut self, limit: impl Into<Printout>, kernel: &mut Kernel<'_>) {
        self.print_error(kernel, limit);
        self.task = None;
        self.expanded_bytes.clear();
        if !self.unwind(Work::is_prompt, kernel) {
            self.exit(2);
        }
        self.shell.code = 2;
    }

    /// Prints a shell error (`sh: …`) to stderr.
    pub(crate) fn print_error(&mut self, kernel: &mut Kernel<'_>, text: impl Into<Printout>) {
        let line = Printout::from(self.shell.error_prefix()) + text + "\n";
        self.report(kernel, Stream::Err, &line);
    }

    /// Runs one step.
    pub(crate) fn step(&mut self, kernel: &mut Kernel<'_>) -> Flow {
        if let Some(exit_status) = self.exit_status {
            return Flow::Exited(exit_status);
        }
        if kernel.world.is_out_of_memory() {
            return Flow::Exited(OOM_KILLED);
        }
        if self.task.is_none() && std::mem::take(&mut self.has_write_error) {
            self.shell.code = 1;
        }
        if let Some(limit) = self.shell.exceeded.take() {
            self.abort(&limit, kernel);
        }
        // The process yields so that the signals it sent are delivered first.
        if !kernel.signals.is_empty() {
            return Flow::Blocked;
        }
        let now = kernel.world.now();
        if self.deadline().is_some_and(|deadline| deadline <= now) {
            self.task = None;
            self.expire_deadline(kernel);
            return Flow::Continue;
        }
        if !self.pending_signals.is_empty()
            && matches!(self.task, None | Some(Task::WaitJobs(_) | Task::ShellInput))
        {
            let signal = self.pending_signals.remove(0);
            let script = self.shell.traps.get(&signal).cloned().unwrap_or_default();
            self.task = None;
            self.work.push(Work::source(script));
            return Flow::Continue;
        }
        if !self.io.output_pipes().all(|id| kernel.pipes.has_capacity(id)) {
            return Flow::Blocked;
        }
        if let Some(task) = self.task.take() {
            return self.resume_task(task, kernel);
        }
        if let Some(work) = self.work.pop() {
            self.perform(work, kernel);
            return Flow::Continue;
        }
        if let Some(script) = self.shell.traps.remove("EXIT") {
            // The EXIT trap does not change the exit code.
            self.work.push(Work::SetExitCode(self.shell.code));
            self.work.push(Work::source(script));
            return Flow::Continue;
        }
        Flow::Exited(ExitStatus { code: self.shell.code, is_oom_killed: false })
    }

    /// Resumes the foreground task.
    fn resume_task(&mut self, task: Task, kernel: &mut Kernel<'_>) -> Flow {
        let now = kernel.world.now();
        match task {
            Task::SleepUntil(time, code) if time <= now => self.finish(code),
            Task::OomKill(time) if time <= now => return self.oom_kill(kernel),
            Task::Tool(argv, input, printed, unseen) => {
                return self.run_tool((argv, input, printed, unseen), kernel);
            }
            Task::FollowFile(path, at, _) => return self.print_appended(path, at, kernel),
            Task::Flood(text) => self.flood(text, kernel),
            Task::WaitChildren(ids) if !ids.iter().all(|id| kernel.exited.contains_key(id)) => {
                self.task = Some(Task::WaitChildren(ids));
                return Flow::Blocked;
            }
            Task::WaitJobs(ids) if !ids.iter().all(|id| kernel.exited.contains_key(id)) => {
                self.task = Some(Task::WaitJobs(ids));
                return Flow::Blocked;
            }
            Task::WaitChildren(ids) | Task::WaitJobs(ids) => {
                let ends = ids.iter().filter_map(|id| kernel.exited.remove(id));
                let codes: Vec<i32> = ends.map(|exit_status| exit_status.code).collect();
                let failed = codes.iter().rev().find(|code| **code != 0);
                let failed = failed.filter(|_| self.shell.options.pipefail);
                self.finish(failed.or(codes.last()).copied().unwrap_or(0));
            }
            Task::Read(read) => return self.resume_read(read, kernel),
            Task::BufferStdin(argv, text) => return self.buffer_stdin(argv, text, false, kernel),
            Task::Xargs(argv, text) => return self.buffer_stdin(argv, text, true, kernel),
            Task::ShellInput | Task::ProgramInput
                if self.io.input.is_some_and(|id| !kernel.pipes.has_line(id)) =>
            {
                self.task = Some(task);
                return Flow::Blocked;
            }
            Task::ShellInput => {}
            Task::ProgramInput => self.send_next_line(kernel),
            task
            @ (Task::SleepUntil(..) | Task::OomKill(_) | Task::Forever(_) | Task::External) => {
                self.task = Some(task);
                return Flow::Blocked;
            }
        }
        Flow::Continue
    }

    /// Prints `text` and continues with it, unless the write fails.
    fn flood(&mut self, text: Str, kernel: &mut Kernel<'_>) {
        self.print(kernel, Stream::Out, &text);
        let grows =
            text.len() < FLOOD_BYTES && matches!(self.io.out, Sink::File(_) | Sink::Pipe(_));
        let text = if grows { text.repeat(2).into() } else { text };
        self.task = (!self.has_write_error).then_some(Task::Flood(text));
    }

    /// OOM-kills the current program. Outside a container, its shell continues if it has more to
    /// do.
    fn oom_kill(&mut self, kernel: &mut Kernel<'_>) -> Flow {
        kernel.world.on_out_of_memory();
        if self.is_last_command() || kernel.world.is_out_of_memory() {
            return Flow::Exited(OOM_KILLED);
        }
        self.print(kernel, Stream::Err, "Killed\n");
        self.finish(137);
        Flow::Continue
    }

    /// Prints the data appended to a file since offset `at`.
    fn print_appended(&mut self, path: Str, at: usize, kernel: &mut Kernel<'_>) -> Flow {
        let version = kernel.world.version();
        let kind = kernel.world.stat(&path).map_or(FileKind::Dir, |entry| entry.kind);
        let len = kind.stored_bytes() as usize;
        // A truncated file is read from the start.
        let mut from = if at > len { 0 } else { at };
        let mut text = String::new();
        for piece in kind.pieces() {
            text += piece.get(from..).unwrap_or_default();
            from = from.saturating_sub(piece.len());
        }
        self.print(kernel, Stream::Out, &text);
        self.task = Some(Task::FollowFile(path, len, version));
        Flow::Blocked
    }
}

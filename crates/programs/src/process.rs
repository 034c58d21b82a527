//! A process: a shell and the program it is currently running.
//!
//! Models the standard streams, blocking and signals of a Linux process. A standalone program is
//! the only command of a shell that exits with it.

mod reading;

use std::collections::BTreeMap;
use std::sync::Arc;

use super::machine::{End, Io, Seat, Sink};
use super::pipe::Pipes;
use super::shell::Behind;
use super::shell::state::Shell;
use super::shell::work::Work;
use super::{BYTES_MAX, Stream, World};
use crate::files::{Fault, Kind};
use orrery_api::Str;
use orrery_sim::{Duration, Time};

/// The machine state available to a process during its time slice.
pub struct Kernel<'a> {
    pub world: &'a mut dyn World,
    pub pipes: &'a mut Pipes,
    pub ended: &'a mut BTreeMap<u32, End>,
    pub last: &'a mut u32,
    /// The number of free slots in the process table.
    pub room: usize,
    /// Processes forked during this time slice.
    pub born: Vec<Process>,
    /// Signals to deliver after this time slice, by PID.
    pub signals: Vec<(u32, Str)>,
}

/// The result of one step.
pub enum Flow {
    Goes,
    Waits,
    Ends(End),
}

#[derive(Clone, Debug)]
pub struct Process {
    pub id: u32,
    pub seat: Seat,
    /// The command line shown by `ps`.
    pub command: Str,
    pub shell: Shell,
    /// The stack of pending work; the last item runs next.
    pub work: Vec<Work>,
    /// The foreground task, if any.
    pub job: Option<Job>,
    pub io: Io,
    /// Whether a write to stdout failed with ENOSPC, which makes the current program fail.
    has_lost_output: bool,
    /// The stdin pipe before any redirection.
    pub first_input: Option<u32>,
    pub behind: Vec<Behind>,
    /// The loop period and file system version, if all iterations of the current loop are
    /// identical.
    pub steady: Option<(Duration, u64)>,
    /// A hash of the command substitution output in the current loop iteration.
    pub caught: u64,
    /// Trapped signals whose handlers have not run yet.
    heard: Vec<Str>,
    /// The exit status, once the process has been killed.
    end: Option<End>,
}

/// A foreground program or wait that can block.
#[derive(Clone, PartialEq, Debug)]
pub enum Job {
    /// A standard utility: its argv, the stdin read so far (`None` until requested) and the number
    /// of bytes already printed.
    Tool(Arc<[Str]>, Option<String>, usize),
    /// Exits at this time with this code.
    Until(Time, i32),
    /// Runs until signaled. Holds the shutdown delay and exit code if the program handles signals.
    Forever(Option<(Duration, i32)>),
    /// `tail -f`: the path, the offset printed so far and the last file system version seen.
    Follow(Str, usize, u64),
    /// Prints this text endlessly.
    Flood(Str),
    /// A program that the world runs, with all of its stdin already supplied.
    Outside,
    /// Buffers stdin until EOF, then has the world start this argv.
    Gathers(Arc<[Str]>, String),
    /// `xargs`: its arguments and the stdin read so far.
    Args(Arc<[Str]>, String),
    /// Waits for these processes and takes the exit code of the last one.
    Children(Vec<u32>),
    /// `wait`: like `WaitChildren`, but a trapped signal interrupts it.
    Waits(Vec<u32>),
    /// `read`: waits for a line to assign to these variables.
    Reads(Arc<[Str]>),
    /// The shell waits for input.
    Listens,
    /// A program that the world implements waits for a line.
    Asks,
    /// Is OOM-killed at this time.
    Starves(Time),
}

/// Returns the number of a signal name, defaulting to that of `TERM`.
pub fn number_of(signal: &str) -> i32 {
    match signal {
        "HUP" => 1,
        "INT" => 2,
        "QUIT" => 3,
        "KILL" => 9,
        "USR1" => 10,
        "USR2" => 12,
        "PIPE" => 13,
        _ => 15,
    }
}

impl Process {
    pub fn new(id: u32, seat: Seat, shell: Shell, work: Work, io: Io, command: Str) -> Self {
        Self {
            id,
            seat,
            command,
            shell,
            work: vec![work],
            job: None,
            first_input: io.input,
            io,
            behind: Vec::new(),
            steady: None,
            has_lost_output: false,
            caught: 0,
            heard: Vec::new(),
            end: None,
        }
    }

    /// Returns whether the shell has nothing to do after the current program. A real shell would
    /// `exec` that program.
    pub fn is_alone(&self) -> bool {
        self.shell.traps.is_empty() && self.work.iter().all(Work::is_idle)
    }

    /// Returns whether the process can make progress.
    pub fn is_ready(
        &self,
        now: Time,
        pipes: &Pipes,
        ended: &BTreeMap<u32, End>,
        version: u64,
    ) -> bool {
        let has_read = |id: Option<u32>| id.is_none_or(|id| pipes.is_ready(id));
        if self.end.is_some() || self.deadline().is_some_and(|deadline| deadline <= now) {
            return true;
        }
        if !self.heard.is_empty() && matches!(self.job, None | Some(Job::Waits(_) | Job::Listens)) {
            return true;
        }
        if !self.io.sinks().all(|id| pipes.has_room(id)) {
            return false;
        }
        match &self.job {
            // A utility that has not requested stdin does not block on it.
            None | Some(Job::Flood(_) | Job::Tool(_, None, _)) => true,
            Some(Job::Until(time, _) | Job::Starves(time)) => *time <= now,
            Some(Job::Forever(_) | Job::Outside) => false,
            Some(Job::Follow(_, _, then)) => *then != version,
            Some(Job::Children(ids) | Job::Waits(ids)) => {
                ids.iter().all(|id| ended.contains_key(id))
            }
            Some(Job::Tool(..) | Job::Gathers(..) | Job::Args(..)) => has_read(self.io.input),
            Some(Job::Reads(_) | Job::Listens | Job::Asks) => {
                self.io.input.is_none_or(|id| pipes.has_line(id))
            }
        }
    }

    /// Returns the time of the next timer of the process.
    pub fn wakes(&self) -> Option<Time> {
        let own = match &self.job {
            Some(Job::Until(time, _) | Job::Starves(time)) => Some(*time),
            _ => None,
        };
        own.into_iter().chain(self.deadline()).min()
    }

    /// Extends the current sleep.
    pub fn put_off(&mut self, by: Duration) {
        if let Some(Job::Until(time, _)) = &mut self.job {
            *time += by;
        }
    }

    fn deadline(&self) -> Option<Time> {
        let deadline = |work: &Work| match work {
            Work::Deadline(time) => Some(*time),
            _ => None,
        };
        self.work.iter().filter_map(deadline).min()
    }

    /// Ends the foreground task with an exit code.
    pub fn finish(&mut self, code: i32) {
        self.job = None;
        self.shell.code = code & 0xff;
    }

    /// Delivers a signal such as `TERM`. PID 1 of a container ignores signals for which it has no
    /// handler, except `KILL`.
    pub fn hear(&mut self, signal: &str, is_first: bool) {
        let killed = End { code: 128 + number_of(signal), is_starved: false };
        if signal == "KILL" {
            self.end = Some(killed);
            return;
        }
        if let Some(handler) = self.shell.traps.get(signal) {
            if !handler.is_empty() {
                self.heard.push(signal.into());
            }
            return;
        }
        match &self.job {
            Some(Job::Forever(Some((after, code)))) if self.is_alone() => {
                let (after, code) = (*after, *code);
                self.work.push(Work::Ends(after, code));
                self.job = None;
            }
            _ if is_first => {}
            _ => self.end = Some(killed),
        }
    }

    /// Returns the foreground children if the process has been killed.
    pub fn followers(&self) -> Vec<u32> {
        match (&self.end, &self.job) {
            (Some(_), Some(Job::Children(ids))) => ids.clone(),
            _ => Vec::new(),
        }
    }

    /// Returns `Some` if the process is waiting to read `pipe`, with `true` if it is a shell
    /// reading commands.
    pub fn reads(&self, pipe: u32) -> Option<bool> {
        let waits = match &self.job {
            Some(Job::Tool(_, input, _)) => input.is_some(),
            Some(Job::Reads(_) | Job::Listens | Job::Asks) => true,
            Some(Job::Gathers(..) | Job::Args(..)) => true,
            _ => false,
        };
        let is_shell = matches!(self.work.last(), Some(Work::Lines { .. }));
        (waits && self.io.input == Some(pipe)).then_some(is_shell)
    }

    /// Handles Ctrl+C. An interactive shell aborts its command and prompts again; any other process
    /// exits.
    pub fn interrupt(&mut self, kernel: &mut Kernel<'_>) {
        if let Some(Job::Children(ids) | Job::Waits(ids)) = self.job.take() {
            kernel.signals.extend(ids.into_iter().map(|id| (id, Str::new_static("INT"))));
        }
        if !self.unwind(Work::is_prompt, kernel) {
            self.end = Some(End { code: 128 + number_of("INT"), is_starved: false });
            return;
        }
        if let Some(Work::Lines { text, has_asked }) = self.work.last_mut() {
            (*text, *has_asked) = (String::new(), false);
            self.print(kernel, Stream::Out, "^C\n");
        }
        self.shell.code = 128 + number_of("INT");
    }

    /// Writes to the current destination of `stream`.
    pub fn print(&mut self, kernel: &mut Kernel<'_>, stream: Stream, text: &str) {
        if text.is_empty() {
            return;
        }
        let sink = if stream == Stream::Out { &self.io.out } else { &self.io.err };
        match sink {
            Sink::Nothing => {}
            Sink::Out => kernel.world.print(Stream::Out, text),
            Sink::Err => kernel.world.print(Stream::Err, text),
            Sink::Pipe(id) => {
                if !kernel.pipes.write(*id, text) {
                    self.end = Some(End { code: 141, is_starved: false });
                }
            }
            Sink::File(path) => {
                let before = match kernel.world.entry(path).map(|entry| entry.kind) {
                    Ok(Kind::Text(text)) => text,
                    _ => Str::default(),
                };
                if before.len() + text.len() <= BYTES_MAX {
                    let whole = Str::from(before.to_string() + text);
                    let is_full = kernel.world.write(path, Kind::Text(whole)) == Err(Fault::Full);
                    if is_full && stream == Stream::Out && !self.has_lost_output {
                        self.has_lost_output = true;
                        self.complain(kernel, &format!("write error: {}", Fault::Full.text()));
                    }
                }
            }
        }
    }

    /// Prints a shell error (`sh: …`) to stderr.
    pub fn complain(&mut self, kernel: &mut Kernel<'_>, text: &str) {
        let line = format!("{}{text}\n", self.shell.prefix());
        self.print(kernel, Stream::Err, &line);
    }

    /// Runs one step.
    pub fn turn(&mut self, kernel: &mut Kernel<'_>) -> Flow {
        if let Some(end) = self.end {
            return Flow::Ends(end);
        }
        if self.job.is_none() && std::mem::take(&mut self.has_lost_output) {
            self.shell.code = 1;
        }
        // The process yields so that the signals it sent are delivered first.
        if !kernel.signals.is_empty() {
            return Flow::Waits;
        }
        let now = kernel.world.now();
        if self.deadline().is_some_and(|deadline| deadline <= now) {
            self.job = None;
            self.overrun(kernel);
            return Flow::Goes;
        }
        if !self.heard.is_empty() && matches!(self.job, None | Some(Job::Waits(_) | Job::Listens)) {
            let signal = self.heard.remove(0);
            let script = self.shell.traps.get(&signal).cloned().unwrap_or_default();
            self.job = None;
            self.work.push(Work::source(script));
            return Flow::Goes;
        }
        if let Some(job) = self.job.take() {
            return self.go_on(job, kernel);
        }
        if let Some(work) = self.work.pop() {
            self.perform(work, kernel);
            return Flow::Goes;
        }
        if let Some(script) = self.shell.traps.remove("EXIT") {
            // The EXIT trap does not change the exit code.
            self.work.push(Work::Code(self.shell.code));
            self.work.push(Work::source(script));
            return Flow::Goes;
        }
        Flow::Ends(End { code: self.shell.code, is_starved: false })
    }

    /// Resumes the foreground task.
    fn go_on(&mut self, job: Job, kernel: &mut Kernel<'_>) -> Flow {
        let now = kernel.world.now();
        match job {
            Job::Until(time, code) if time <= now => self.finish(code),
            Job::Starves(time) if time <= now => return self.starve(kernel),
            Job::Tool(words, input, told) => return self.use_tool((words, input, told), kernel),
            Job::Follow(path, at, _) => return self.follow(path, at, kernel),
            Job::Flood(line) => {
                self.print(kernel, Stream::Out, &line);
                self.job = Some(Job::Flood(line));
            }
            Job::Children(ids) if !ids.iter().all(|id| kernel.ended.contains_key(id)) => {
                self.job = Some(Job::Children(ids));
                return Flow::Waits;
            }
            Job::Waits(ids) if !ids.iter().all(|id| kernel.ended.contains_key(id)) => {
                self.job = Some(Job::Waits(ids));
                return Flow::Waits;
            }
            Job::Children(ids) | Job::Waits(ids) => {
                let ends = ids.iter().filter_map(|id| kernel.ended.remove(id));
                let codes: Vec<i32> = ends.map(|end| end.code).collect();
                let failed = codes.iter().rev().find(|code| **code != 0);
                let failed = failed.filter(|_| self.shell.flags.pipes_fail);
                self.finish(failed.or(codes.last()).copied().unwrap_or(0));
            }
            Job::Reads(names) => return self.read(names, kernel),
            Job::Gathers(words, text) => return self.gather(words, text, false, kernel),
            Job::Args(words, text) => return self.gather(words, text, true, kernel),
            Job::Listens | Job::Asks
                if self.io.input.is_some_and(|id| !kernel.pipes.has_line(id)) =>
            {
                self.job = Some(job);
                return Flow::Waits;
            }
            Job::Listens => {}
            Job::Asks => self.answer(kernel),
            job @ (Job::Until(..) | Job::Starves(_) | Job::Forever(_) | Job::Outside) => {
                self.job = Some(job);
                return Flow::Waits;
            }
        }
        Flow::Goes
    }

    /// OOM-kills the current program. Its shell continues if it has more to do.
    fn starve(&mut self, kernel: &mut Kernel<'_>) -> Flow {
        if self.is_alone() {
            return Flow::Ends(End { code: 137, is_starved: true });
        }
        self.print(kernel, Stream::Err, "Killed\n");
        self.finish(137);
        Flow::Goes
    }

    /// Prints the data appended to a file since offset `at`.
    fn follow(&mut self, path: Str, at: usize, kernel: &mut Kernel<'_>) -> Flow {
        let version = kernel.world.version();
        let text = match kernel.world.entry(&path).map(|entry| entry.kind) {
            Ok(Kind::Text(text)) => text,
            _ => Str::default(),
        };
        // A truncated file is read from the start.
        let from = if at > text.len() { 0 } else { at };
        self.print(kernel, Stream::Out, text.get(from..).unwrap_or_default());
        self.job = Some(Job::Follow(path, text.len(), version));
        Flow::Waits
    }
}

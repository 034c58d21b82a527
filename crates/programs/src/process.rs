//! One process: a shell, and the program that it runs at the moment.
//!
//! Models a process of Linux as far as its streams, its waiting and its signals go. A program that
//! is run alone is the only command of a shell that ends with it.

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

/// What a process finds around it while it has its turn.
pub struct Kernel<'a> {
    pub world: &'a mut dyn World,
    pub pipes: &'a mut Pipes,
    pub ended: &'a mut BTreeMap<u32, End>,
    pub last: &'a mut u32,
    /// How many more processes there may be.
    pub room: usize,
    /// The processes that have been started.
    pub born: Vec<Process>,
    /// What others are to be told.
    pub signals: Vec<(u32, Str)>,
}

/// What became of a turn.
pub enum Flow {
    Goes,
    Waits,
    Ends(End),
}

/// A process.
#[derive(Clone, Debug)]
pub struct Process {
    pub id: u32,
    pub seat: Seat,
    /// What `ps` shows of it.
    pub command: Str,
    pub shell: Shell,
    /// What it still has to do, the next at the end.
    pub work: Vec<Work>,
    /// The program that it runs.
    pub job: Option<Job>,
    pub io: Io,
    /// Whether what its program printed did not fit into a file: that program has failed.
    has_lost_output: bool,
    /// What it read from at first.
    pub first_input: Option<u32>,
    /// What it has put into the background.
    pub behind: Vec<Behind>,
    /// How long a round of its loop takes, if all are alike, and the version of the files then.
    pub steady: Option<(Duration, u64)>,
    /// What substitutions have printed in this round of its loop, as a hash.
    pub caught: u64,
    /// Signals that it deals with when it can.
    heard: Vec<Str>,
    /// How it has been ended.
    end: Option<End>,
}

/// A program that takes time, or that reads.
#[derive(Clone, PartialEq, Debug)]
pub enum Job {
    /// One of the common programs: its words, what it has read, how much it has printed.
    Tool(Arc<[Str]>, Option<String>, usize),
    /// It ends then with this code.
    Until(Time, i32),
    /// It ends when it is told to, after so long with this code.
    Forever(Option<(Duration, i32)>),
    /// It prints what is added to a file, of which it has printed so much.
    Follow(Str, usize, u64),
    /// It prints this line for ever.
    Flood(Str),
    /// The world runs it, with all that it could read.
    Outside,
    /// It is run by the world once all is there that it reads.
    Gathers(Arc<[Str]>, String),
    /// It runs a command for what it reads.
    Args(Arc<[Str]>, String),
    /// It waits for these processes, and ends as the last of them.
    Children(Vec<u32>),
    /// The same, until a signal comes.
    Waits(Vec<u32>),
    /// It waits for a line, to set these variables.
    Reads(Arc<[Str]>),
    /// A shell waits for a line.
    Listens,
    /// A program of the world waits for a line.
    Asks,
    /// It wants more memory than there is.
    Starves(Time),
}

/// The number of a signal.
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

    /// Whether the program it runs is all there is of it: a shell puts the last command into its
    /// own place.
    pub fn is_alone(&self) -> bool {
        self.shell.traps.is_empty() && self.work.iter().all(Work::is_idle)
    }

    /// Whether it can do something.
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
            // What has not asked for anything to read does not wait for it.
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

    /// When it goes on by itself.
    pub fn wakes(&self) -> Option<Time> {
        let own = match &self.job {
            Some(Job::Until(time, _) | Job::Starves(time)) => Some(*time),
            _ => None,
        };
        own.into_iter().chain(self.deadline()).min()
    }

    /// Has it sleep for longer.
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

    /// The program it runs has ended.
    pub fn finish(&mut self, code: i32) {
        self.job = None;
        self.shell.code = code & 0xff;
    }

    /// It is told something, such as `TERM`. The first process of a container hears only what it
    /// has a handler for.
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

    /// The processes that end with it, if it does.
    pub fn followers(&self) -> Vec<u32> {
        match (&self.end, &self.job) {
            (Some(_), Some(Job::Children(ids))) => ids.clone(),
            _ => Vec::new(),
        }
    }

    /// Whether it waits for something to read from a pipe; with a shell that reads its lines there.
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

    /// Ctrl+C: what a shell runs that is typed into ends, and it asks for the next line. Any other
    /// program ends itself.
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

    /// Prints to wherever that goes.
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

    /// Complains as a shell does: `sh: …`.
    pub fn complain(&mut self, kernel: &mut Kernel<'_>, text: &str) {
        let line = format!("{}{text}\n", self.shell.prefix());
        self.print(kernel, Stream::Err, &line);
    }

    /// Goes on by one step.
    pub fn turn(&mut self, kernel: &mut Kernel<'_>) -> Flow {
        if let Some(end) = self.end {
            return Flow::Ends(end);
        }
        if self.job.is_none() && std::mem::take(&mut self.has_lost_output) {
            self.shell.code = 1;
        }
        // Others hear first what it has told them.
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
            // What it ends with is what it had come to before.
            self.work.push(Work::Code(self.shell.code));
            self.work.push(Work::source(script));
            return Flow::Goes;
        }
        Flow::Ends(End { code: self.shell.code, is_starved: false })
    }

    /// Lets the program go on that it runs.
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

    /// It is killed for the memory it wants; the shell that has started it goes on.
    fn starve(&mut self, kernel: &mut Kernel<'_>) -> Flow {
        if self.is_alone() {
            return Flow::Ends(End { code: 137, is_starved: true });
        }
        self.print(kernel, Stream::Err, "Killed\n");
        self.finish(137);
        Flow::Goes
    }

    /// Prints what has been added to a file.
    fn follow(&mut self, path: Str, at: usize, kernel: &mut Kernel<'_>) -> Flow {
        let version = kernel.world.version();
        let text = match kernel.world.entry(&path).map(|entry| entry.kind) {
            Ok(Kind::Text(text)) => text,
            _ => Str::default(),
        };
        // One that has become shorter is read from its beginning.
        let from = if at > text.len() { 0 } else { at };
        self.print(kernel, Stream::Out, text.get(from..).unwrap_or_default());
        self.job = Some(Job::Follow(path, text.len(), version));
        Flow::Waits
    }
}

//! What a shell still has to do, and doing the next of it.
//!
//! Models the compound commands of POSIX sh. A shell is a stack of things to do: whatever begins
//! puts what comes after it below what comes first, so that it can stop and go on anywhere.

use std::collections::VecDeque;
use std::sync::Arc;

use super::parse::{Spot, next_line, parse, parse_typed};
use super::state::{Shell, Var};
use super::tree::{Dialect, Joint, Node, Script};
use crate::machine::{Io, Seat, Sink};
use crate::process::{Job, Kernel, Process};
use crate::{BYTES_MAX, Stream};
use orrery_api::{Str, channel};
use orrery_sim::{Duration, Fingerprint, Map, Time};

/// How much a shell may have to do at once before it counts as one that calls itself for ever.
const WORK_MAX: usize = 5000;

/// Something to do.
#[derive(Clone, Debug)]
pub enum Work {
    /// To begin with a script.
    Run(Script),
    /// To read a text and run it line by line, from a place on. Mistakes in it are told by this
    /// name, if it has one.
    Source(Str, Spot, Option<Str>),
    /// To go on with a list after so many.
    List(Script, usize),
    /// To go on with a chain after so many.
    Chain(Script, usize),
    /// To turn success into failure.
    Not,
    /// To choose by how the condition came out.
    If(Script),
    /// To go on with a loop or not by how its condition came out, and how it was a round ago.
    Condition(Script, Box<Round>),
    /// To begin the next round of a loop.
    Again(Script, Box<Round>),
    /// To go on with the words of a `for` after so many.
    Each(Script, Arc<[Str]>, usize),
    /// To turn the words of a command into those that count; what its substitutions have printed.
    Expand(Script, Vec<Str>),
    /// To take what a substitution has printed out of its pipe.
    Caught(u32),
    /// To have streams go where they went before.
    Give(Io),
    /// To have variables be what they were before.
    Restore(Vec<(Str, Option<Var>)>),
    /// To come back from a function or another file, to these arguments.
    Leave(Arc<[Str]>, Vec<(Str, Option<Var>)>),
    /// To come back from another shell.
    Back(Box<Shell>),
    /// To come back from another machine, and to print this then.
    Return(Seat, Str),
    /// What comes first may go on until then.
    Deadline(Time),
    /// To run commands that are ready.
    Words(VecDeque<Vec<Str>>),
    /// To read lines and run them: what is read of one, and whether it has been asked for.
    #[allow(missing_docs)]
    Lines { text: String, has_asked: bool },
    /// To wait until somebody hands over a text to be run.
    Rest,
    /// To end the shell if what came first has failed.
    Check,
    /// To have ended with this code.
    Code(i32),
    /// To end after so long with this code.
    Ends(Duration, i32),
}

/// How a shell was when a round of a loop began.
#[derive(Clone, Debug)]
pub struct Round {
    at: Time,
    shell: Shell,
    version: u64,
    /// What substitutions had printed in the round before, as a hash.
    caught: u64,
}

impl Work {
    /// To read a text and run it.
    pub fn source(text: Str) -> Self {
        Self::Source(text, (0, 1), None)
    }

    /// Whether somebody types who goes on whatever came of the line before.
    pub fn is_prompt(&self) -> bool {
        matches!(self, Self::Lines { .. } | Self::Rest)
    }

    /// Whether it is nothing that matters to who looks from outside.
    pub fn is_idle(&self) -> bool {
        match self {
            Self::Words(words) => words.is_empty(),
            Self::List(script, at) => matches!(&**script, Node::List(all) if all.len() <= *at),
            Self::Chain(script, at) => matches!(&**script, Node::Chain(all) if all.len() <= *at),
            Self::Give(_)
            | Self::Restore(_)
            | Self::Back(_)
            | Self::Return(..)
            | Self::Leave(..)
            | Self::Check => true,
            _ => false,
        }
    }

    /// Whether a failure of what comes first is no surprise, and ends no shell with `-e`.
    pub fn is_test(&self) -> bool {
        match self {
            Self::If(_) | Self::Condition(..) | Self::Not => true,
            Self::Chain(script, at) => matches!(&**script, Node::Chain(all) if *at < all.len()),
            _ => false,
        }
    }
}

impl Process {
    /// Begins with a script.
    pub fn begin(&mut self, script: &Script, kernel: &mut Kernel<'_>) {
        if self.work.len() > WORK_MAX {
            self.complain(kernel, "it calls itself too often");
            return self.exit(2);
        }
        match &**script {
            Node::List(_) => self.work.push(Work::List(script.clone(), 0)),
            Node::Chain(_) => self.work.push(Work::Chain(script.clone(), 0)),
            Node::Not(inner) => {
                self.work.push(Work::Not);
                self.work.push(Work::Run(inner.clone()));
            }
            Node::If(condition, ..) => {
                self.work.push(Work::If(script.clone()));
                self.work.push(Work::Run(condition.clone()));
            }
            Node::While(..) => self.begin_round(script, None, kernel),
            Node::Pipe(parts) => self.pipe(parts, kernel),
            Node::Subshell(inner) => {
                let io = self.io.clone();
                self.wait_for(inner, io, kernel);
            }
            Node::Background(inner, text) => {
                let io = Io { input: None, ..self.io.clone() };
                if let Some(id) = self.fork(inner, io, text, kernel) {
                    let number = self.put_behind(id, text.clone());
                    if matches!(self.work.first(), Some(Work::Rest)) {
                        self.print(kernel, Stream::Out, &format!("[{number}] {id}\n"));
                    }
                    self.shell.last = id;
                    self.shell.code = 0;
                }
            }
            Node::Function(name, body) => {
                self.shell.functions.insert(name.clone(), body.clone());
                self.shell.code = 0;
            }
            Node::Simple(..)
            | Node::For(..)
            | Node::Case(..)
            | Node::Redirected(..)
            | Node::Sum(_) => {
                self.work.push(Work::Expand(script.clone(), Vec::new()));
            }
        }
    }

    /// Does one thing.
    // long: one arm for each kind of work.
    pub fn perform(&mut self, work: Work, kernel: &mut Kernel<'_>) {
        match work {
            Work::Run(script) => self.begin(&script, kernel),
            Work::Source(text, from, name) => self.go_through(text, from, name, kernel),
            Work::List(script, at) => {
                let Node::List(all) = &*script else { return };
                let Some(next) = all.get(at).cloned() else { return };
                self.work.push(Work::List(script, at + 1));
                self.begin(&next, kernel);
            }
            Work::Chain(script, at) => {
                let Node::Chain(all) = &*script else { return };
                let Some((joint, next)) = all.get(at).cloned() else { return };
                let applies = at == 0 || (self.shell.code == 0) == (joint == Joint::And);
                self.work.push(Work::Chain(script, at + 1));
                if applies {
                    self.begin(&next, kernel);
                }
            }
            Work::Not => self.shell.code = i32::from(self.shell.code == 0),
            Work::If(script) => {
                let Node::If(_, then, otherwise) = &*script else { return };
                let chosen = if self.shell.code == 0 { Some(then) } else { otherwise.as_ref() };
                self.shell.code = 0;
                if let Some(chosen) = chosen {
                    self.begin(chosen, kernel);
                }
            }
            Work::Condition(script, round) => self.decide(&script, round, kernel),
            Work::Again(script, round) => self.begin_round(&script, Some(round), kernel),
            Work::Each(script, words, at) => {
                let Node::For(name, _, body) = &*script else { return };
                let Some(word) = words.get(at).cloned() else { return };
                self.shell.set(name, &word);
                self.work.push(Work::Each(script.clone(), words, at + 1));
                self.begin(body, kernel);
            }
            Work::Expand(script, results) => self.expand(&script, results, kernel),
            Work::Caught(pipe) => {
                let text = Str::from(kernel.pipes.take(pipe).replace('\0', ""));
                kernel.pipes.drop_text(pipe, self.id);
                let mut hash = Fingerprint::resume(self.caught);
                hash.str(&text);
                self.caught = hash.finish();
                if let Some(Work::Expand(_, results)) = self.work.last_mut() {
                    results.push(text);
                }
            }
            Work::Words(mut words) => {
                let Some(next) = words.pop_front() else { return };
                if !words.is_empty() {
                    self.work.push(Work::Words(words));
                }
                self.run_words(&next, kernel);
            }
            Work::Lines { text, has_asked } => self.read_lines(text, has_asked, kernel),
            Work::Rest => self.rest(kernel),
            Work::Check if self.shell.code != 0 => self.exit(self.shell.code),
            Work::Ends(after, code) => {
                self.work.clear();
                self.job = Some(Job::Until(kernel.world.now() + after, code));
            }
            other => self.leave(other, kernel),
        }
    }

    /// Runs the next line of a text.
    fn go_through(&mut self, text: Str, from: Spot, name: Option<Str>, kernel: &mut Kernel<'_>) {
        match next_line(&text, from, self.shell.dialect) {
            Ok(None) => {}
            Ok(Some((script, next))) => {
                if next.0 < text.len() {
                    self.work.push(Work::Source(text, next, name));
                }
                self.begin(&script, kernel);
            }
            Err(problem) => {
                // What is read from a file is told with its line, whoever reads it.
                let dialect = match self.shell.dialect {
                    Dialect::Typed if name.is_some() => Dialect::Bash,
                    dialect => dialect,
                };
                let told = problem.told(name.as_ref().unwrap_or(&self.shell.name), dialect);
                self.print(kernel, Stream::Err, &told);
                self.shell.code = 2;
            }
        }
    }

    /// Waits for the next text that is handed over.
    fn rest(&mut self, kernel: &mut Kernel<'_>) {
        self.tell_of_jobs(false, kernel);
        if let Some(id) = self.first_input {
            kernel.pipes.take(id);
            kernel.pipes.reopen(id);
        }
        self.work.push(Work::Rest);
        self.job = Some(Job::Listens);
    }

    /// Does what has to be done when something is left, be it in the middle.
    pub fn leave(&mut self, work: Work, kernel: &mut Kernel<'_>) {
        match work {
            Work::Give(io) => {
                let old = std::mem::replace(&mut self.io, io);
                if let Some(id) = old.input.filter(|id| self.io.input != Some(*id)) {
                    kernel.pipes.drop_text(id, self.id);
                }
            }
            Work::Restore(vars) => self.restore(vars),
            Work::Leave(args, vars) => {
                self.shell.args = args;
                self.restore(vars);
            }
            Work::Back(mut shell) => {
                // How it came out is all that is left of it.
                shell.code = self.shell.code;
                self.shell = *shell;
            }
            Work::Return(seat, farewell) => {
                self.seat = seat;
                kernel.world.enter(seat);
                self.print(kernel, Stream::Err, &farewell);
            }
            Work::Code(code) => self.shell.code = code,
            Work::Caught(pipe) => kernel.pipes.drop_text(pipe, self.id),
            _ => {}
        }
    }

    fn restore(&mut self, vars: Vec<(Str, Option<Var>)>) {
        for (name, var) in vars {
            match var {
                Some(var) => _ = self.shell.vars.insert(name, var),
                None => _ = self.shell.vars.remove(&name),
            }
        }
    }

    /// Leaves everything up to something that is meant, which stays.
    pub fn unwind(&mut self, is_meant: impl Fn(&Work) -> bool, kernel: &mut Kernel<'_>) -> bool {
        if !self.work.iter().any(&is_meant) {
            return false;
        }
        while let Some(work) = self.work.pop() {
            if is_meant(&work) {
                self.work.push(work);
                return true;
            }
            self.leave(work, kernel);
        }
        false
    }

    /// Time is up for what may go on until now: it is left with the code of `timeout`.
    pub fn overrun(&mut self, kernel: &mut Kernel<'_>) {
        let now = kernel.world.now();
        let is_over = |work: &Work| matches!(work, Work::Deadline(time) if *time <= now);
        if let Some(at) = self.work.iter().position(is_over) {
            for work in self.work.split_off(at).into_iter().rev() {
                self.leave(work, kernel);
            }
            self.shell.code = 124;
        }
    }

    /// Ends the shell, or the shell within it that runs.
    pub fn exit(&mut self, code: i32) {
        self.shell.code = code & 0xff;
        match self.work.iter().rposition(|work| matches!(work, Work::Back(_))) {
            Some(at) => self.work.truncate(at + 1),
            None => self.work.clear(),
        }
    }

    fn begin_round(
        &mut self,
        script: &Script,
        before: Option<Box<Round>>,
        kernel: &mut Kernel<'_>,
    ) {
        let Node::While(_, condition, _) = &**script else { return };
        let (now, version) = (kernel.world.now(), kernel.world.version());
        if let Some(before) = &before {
            let is_same = before.version == version
                && before.caught == self.caught
                && before.shell == self.shell;
            let takes = now.since(before.at);
            self.steady = (is_same && !takes.is_zero()).then_some((takes, version));
        }
        let caught = std::mem::take(&mut self.caught);
        let round = Round { at: now, shell: self.shell.clone(), version, caught };
        self.work.push(Work::Condition(script.clone(), round.into()));
        self.work.push(Work::Run(condition.clone()));
    }

    fn decide(&mut self, script: &Script, round: Box<Round>, kernel: &mut Kernel<'_>) {
        let Node::While(until, _, body) = &**script else { return };
        let holds = (self.shell.code == 0) != *until;
        self.shell.code = 0;
        if !holds {
            self.steady = None;
            return;
        }
        self.work.push(Work::Again(script.clone(), round));
        self.begin(body, kernel);
    }

    /// Runs all parts at once, each reading what the one before prints.
    fn pipe(&mut self, parts: &[Script], kernel: &mut Kernel<'_>) {
        let (mut ids, mut input) = (Vec::new(), self.io.input);
        for (at, part) in parts.iter().enumerate() {
            let is_last = at + 1 == parts.len();
            let pipe = if is_last { None } else { Some(kernel.pipes.open(true)) };
            let out = pipe.map_or_else(|| self.io.out.clone(), Sink::Pipe);
            let io = Io { input, out, err: self.io.err.clone() };
            let Some(id) = self.fork(part, io, "", kernel) else { return };
            ids.push(id);
            input = pipe;
        }
        self.job = Some(Job::Children(ids));
    }

    /// Runs a script in a shell of its own and waits for it.
    fn wait_for(&mut self, script: &Script, io: Io, kernel: &mut Kernel<'_>) {
        if let Some(id) = self.fork(script, io, "", kernel) {
            self.job = Some(Job::Children(vec![id]));
        }
    }

    /// Finds out what a script prints.
    pub fn catch(&mut self, script: &Script, kernel: &mut Kernel<'_>) {
        let pipe = kernel.pipes.of(String::new(), self.id);
        self.work.push(Work::Caught(pipe));
        let io = Io { out: Sink::Pipe(pipe), ..self.io.clone() };
        self.wait_for(script, io, kernel);
    }

    /// Starts a shell beside this one that remembers the same.
    fn fork(
        &mut self,
        script: &Script,
        io: Io,
        text: &str,
        kernel: &mut Kernel<'_>,
    ) -> Option<u32> {
        if kernel.room <= kernel.born.len() {
            self.complain(kernel, "fork: Resource temporarily unavailable");
            self.exit(254);
            return None;
        }
        *kernel.last += 1;
        let id = *kernel.last;
        kernel.pipes.hold(id, &io);
        let mut shell = self.shell.clone();
        shell.traps = Map::new();
        let command = if text.is_empty() { self.command.clone() } else { text.into() };
        let work = Work::Run(script.clone());
        kernel.born.push(Process::new(id, self.seat, shell, work, io, command));
        Some(id)
    }

    /// Reads the next line of who types, or of a script that is piped in, and runs it.
    fn read_lines(&mut self, mut text: String, has_asked: bool, kernel: &mut Kernel<'_>) {
        let Some(id) = self.io.input else { return };
        let has_terminal = kernel.world.place().has_terminal;
        if has_terminal && !has_asked {
            let prompt = if text.is_empty() { channel::PROMPT } else { channel::PROMPT_FOR_MORE };
            self.print(kernel, Stream::Out, prompt);
        }
        let Some(line) = kernel.pipes.take_line(id) else {
            if kernel.pipes.is_closed(id) {
                kernel.pipes.pass_end(Some(id));
            } else {
                self.work.push(Work::Lines { text, has_asked: true });
                self.job = Some(Job::Listens);
            }
            return;
        };
        if has_terminal {
            // What is typed is seen only because the terminal sends it back.
            self.print(kernel, Stream::Out, &format!("{}\n", line.trim_end_matches(['\n', '\r'])));
        }
        text.push_str(&line.replace('\r', "\n"));
        let is_closed = kernel.pipes.is_closed(id);
        let read = if is_closed { parse } else { parse_typed };
        match read(&text, self.shell.dialect) {
            Ok(script) => {
                self.work.push(Work::Lines { text: String::new(), has_asked: false });
                self.work.push(Work::Run(script));
            }
            Err(problem) if problem.wants_more() && !is_closed && text.len() < BYTES_MAX => {
                self.work.push(Work::Lines { text, has_asked: false });
            }
            Err(problem) => {
                let told = problem.told(&self.shell.name, self.shell.dialect);
                self.print(kernel, Stream::Err, &told);
                self.shell.code = 2;
                self.work.push(Work::Lines { text: String::new(), has_asked: false });
            }
        }
    }

    /// Turns the words of a command into those that count, and begins with it.
    fn expand(&mut self, script: &Script, results: Vec<Str>, kernel: &mut Kernel<'_>) {
        if let Node::Simple(.., line) = &**script {
            self.shell.line = *line;
        }
        let before = self.shell.clone();
        match self.ready(script, &results, &*kernel.world) {
            Ok(reply) => self.go(script, reply, (&before, !results.is_empty()), kernel),
            Err(super::expand::Pause::Run(inner)) => {
                self.shell = before;
                self.work.push(Work::Expand(script.clone(), results));
                self.catch(&inner, kernel);
            }
            Err(super::expand::Pause::Fail(why)) => {
                self.complain(kernel, &why);
                self.shell.code = 1;
                // Only who types goes on after that.
                if !self.work.iter().any(Work::is_prompt) {
                    self.exit(if self.shell.dialect.is_bash() { 1 } else { 2 });
                }
            }
        }
    }
}

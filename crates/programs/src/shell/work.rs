//! The shell interpreter: an explicit stack of pending work.
//!
//! Models the compound commands of POSIX sh. A construct pushes its continuation first and its next
//! step on top, so that the shell can suspend and resume anywhere.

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

/// Stack size beyond which the shell aborts with a recursion error.
const WORK_MAX: usize = 5000;

/// An item on the work stack.
#[derive(Clone, Debug)]
pub enum Work {
    /// Starts executing a script.
    Run(Script),
    /// Parses and runs source text line by line from a position. Syntax errors use the name, if
    /// given.
    Source(Str, Spot, Option<Str>),
    /// Continues a list at this index.
    List(Script, usize),
    /// Continues an AND-OR list at this index.
    Chain(Script, usize),
    /// Negates the exit code.
    Not,
    /// Selects a branch by the exit code of the condition.
    If(Script),
    /// Runs the loop body or ends the loop, by the exit code of the condition.
    Condition(Script, Box<Round>),
    /// Starts the next iteration of a loop.
    Again(Script, Box<Round>),
    /// Continues a `for` loop at this index of its values.
    Each(Script, Arc<[Str]>, usize),
    /// Expands the words of a node, given the output of the command substitutions run so far.
    Expand(Script, Vec<Str>),
    /// Collects the output of a command substitution from this pipe.
    Caught(u32),
    /// Undoes redirections.
    Give(Io),
    /// Restores variables; `None` unsets one.
    Restore(Vec<(Str, Option<Var>)>),
    /// Returns from a function or sourced file, restoring these arguments and variables.
    Leave(Arc<[Str]>, Vec<(Str, Option<Var>)>),
    /// Returns from a nested shell.
    Back(Box<Shell>),
    /// Returns from a remote session and prints this message.
    Return(Seat, Str),
    /// The `timeout` deadline for the work above it on the stack.
    Deadline(Time),
    /// Runs already expanded commands in order.
    Words(VecDeque<Vec<Str>>),
    /// Reads and runs commands from stdin. Holds the incomplete command and whether the prompt has
    /// been printed.
    Lines { text: String, has_asked: bool },
    /// Waits for a script to be submitted.
    Rest,
    /// Exits the shell if the last command failed (`set -e`).
    Check,
    /// Sets `$?`.
    Code(i32),
    /// Exits with this code after this delay.
    Ends(Duration, i32),
}

/// The state at the start of a loop iteration, used to detect steady loops.
#[derive(Clone, Debug)]
pub struct Round {
    at: Time,
    shell: Shell,
    version: u64,
    /// A hash of the command substitution output in the previous iteration.
    caught: u64,
}

impl Work {
    /// Returns the work that parses and runs `text`.
    pub fn source(text: Str) -> Self {
        Self::Source(text, (0, 1), None)
    }

    /// Returns whether this is a read-eval loop, which continues after a failed or interrupted
    /// command.
    pub fn is_prompt(&self) -> bool {
        matches!(self, Self::Lines { .. } | Self::Rest)
    }

    /// Returns whether this item is only cleanup, with no commands left to run.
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

    /// Returns whether this item tests the exit code of the work above it, which suppresses
    /// `set -e`.
    pub fn is_test(&self) -> bool {
        match self {
            Self::If(_) | Self::Condition(..) | Self::Not => true,
            Self::Chain(script, at) => matches!(&**script, Node::Chain(all) if *at < all.len()),
            _ => false,
        }
    }
}

impl Process {
    /// Starts executing a script.
    pub fn begin(&mut self, script: &Script, kernel: &mut Kernel<'_>) {
        if self.work.len() > WORK_MAX {
            self.complain(kernel, "maximum recursion depth exceeded");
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

    /// Executes one work item.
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

    /// Parses and starts the next line of source text.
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
                // Errors in a sourced file include the line number, even in an interactive shell.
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

    /// Reports finished jobs, discards unread input and waits for the next submitted script.
    fn rest(&mut self, kernel: &mut Kernel<'_>) {
        self.tell_of_jobs(false, kernel);
        if let Some(id) = self.first_input {
            kernel.pipes.take(id);
            kernel.pipes.reopen(id);
        }
        self.work.push(Work::Rest);
        self.job = Some(Job::Listens);
    }

    /// Runs the cleanup of a work item, on normal completion or during unwinding.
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
                // Only the exit code of the nested shell survives.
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

    /// Unwinds the stack down to, but excluding, the topmost item that matches `is_target`. Returns
    /// `false` and changes nothing if there is none.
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

    /// Unwinds past the outermost expired deadline and sets the exit code of `timeout` (124).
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

    /// Exits the innermost shell.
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

    /// Forks the commands of a pipeline, connects them and waits for them.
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

    /// Runs a script in a subshell and waits for it.
    fn wait_for(&mut self, script: &Script, io: Io, kernel: &mut Kernel<'_>) {
        if let Some(id) = self.fork(script, io, "", kernel) {
            self.job = Some(Job::Children(vec![id]));
        }
    }

    /// Runs a command substitution.
    pub fn catch(&mut self, script: &Script, kernel: &mut Kernel<'_>) {
        let pipe = kernel.pipes.of(String::new(), self.id);
        self.work.push(Work::Caught(pipe));
        let io = Io { out: Sink::Pipe(pipe), ..self.io.clone() };
        self.wait_for(script, io, kernel);
    }

    /// Forks a subshell with a copy of the shell state. Returns its PID.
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

    /// Reads the next line from an interactive or piped stdin and runs it.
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
            // The terminal echoes typed input.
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

    /// Expands the words of a node and starts executing it.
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
                // Only an interactive shell survives an expansion error.
                if !self.work.iter().any(Work::is_prompt) {
                    self.exit(if self.shell.dialect.is_bash() { 1 } else { 2 });
                }
            }
        }
    }
}

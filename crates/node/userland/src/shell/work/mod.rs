//! The shell interpreter: an explicit stack of pending work.
//!
//! Models the compound commands of POSIX sh. A construct pushes its continuation first and its next
//! step on top, so that the shell can suspend and resume anywhere.

mod prompt;
mod subshell;

use std::collections::VecDeque;
use std::sync::Arc;

use super::ast::{Connector, Dialect, Node, Script};
use super::batch::Batch;
use super::parse::{SourcePos, next_line};
use super::state::{Shell, Var};
use crate::Stream;
use crate::machine::{Attachment, Io};
use crate::process::{Kernel, Process, Task};
use orrery_api::Str;
use orrery_sim::budget::Exceeded;
use orrery_sim::{Duration, Fingerprint, Time, declined, wrap};

/// Stack size beyond which the shell aborts with a recursion error.
const WORK_MAX: usize = 5000;

/// An item on the work stack.
#[derive(Clone, Debug)]
pub enum Work {
    /// Starts executing a script.
    Run(Script),
    /// Parses and runs source text line by line from a position. Syntax errors use the name, if
    /// given.
    Source(Str, SourcePos, Option<Str>),
    /// Continues a list at this index.
    List(Script, usize),
    /// Continues an AND-OR list at this index.
    AndOr(Script, usize),
    /// Negates the exit code.
    Not,
    /// Selects a branch by the exit code of the condition.
    If(Script),
    /// Runs the loop body or ends the loop, by the exit code of the condition.
    LoopTest(Script, Box<Iteration>),
    /// Starts the next iteration of a loop.
    NextIteration(Script, Box<Iteration>),
    /// Continues a `for` loop at this index of its values.
    ForEach(Script, Arc<[Str]>, usize),
    /// Expands the words of a node, given the output of the command substitutions run so far.
    Expand(Script, Vec<Str>),
    /// Collects the output of a command substitution from this pipe.
    CollectOutput(u32),
    /// Undoes redirections.
    RestoreIo(Io),
    /// Restores variables; `None` unsets one.
    RestoreVars(Vec<(Str, Option<Var>)>),
    /// Returns from a function or sourced file, restoring these arguments and variables.
    Return(Arc<[Str]>, Vec<(Str, Option<Var>)>),
    /// Returns from a nested shell.
    RestoreShell(Box<Shell>),
    /// Returns from a remote session and prints this message.
    LeaveRemote(Attachment, Str),
    /// The deadline for the work above it on the stack, and the exit code when it expires.
    Deadline(Time, i32),
    /// Prints how long a command has taken since this time.
    ReportTime(Time),
    /// Continues the programs that a tool has started.
    Batch(Box<Batch>),
    /// Defines an alias again when its replacement has run.
    RestoreAlias(Str, Str),
    /// Runs already expanded commands in order.
    Commands(VecDeque<Vec<Str>>),
    /// Reads and runs commands from stdin. Holds the incomplete command and whether the prompt has
    /// been printed.
    ReadLines { text: String, has_prompted: bool },
    /// Waits for a script to be submitted.
    AwaitScript,
    /// Exits the shell if the last command failed (`set -e`).
    CheckErrexit,
    /// Sets `$?`.
    SetExitCode(i32),
    /// Exits with this code after this delay.
    ExitAfter(Duration, i32),
}

/// The state at the start of a loop iteration, used to detect steady loops.
#[derive(Clone, Debug)]
pub struct Iteration {
    at: Time,
    shell: Shell,
    version: u64,
    /// A hash of the command substitution output in the previous iteration.
    substitution_hash: u64,
    /// The version without network calls, the last PID and the activity of the pipes.
    effects: (u64, u32, u32),
}

impl Work {
    /// Returns the work that parses and runs `text`.
    pub fn source(text: Str) -> Self {
        Self::Source(text, (0, 1), None)
    }

    /// Returns whether this is a read-eval loop, which continues after a failed or interrupted
    /// command.
    pub fn is_prompt(&self) -> bool {
        matches!(self, Self::ReadLines { .. } | Self::AwaitScript)
    }

    /// Returns whether this item is only cleanup, with no commands left to run.
    pub fn is_cleanup(&self) -> bool {
        match self {
            Self::Commands(commands) => commands.is_empty(),
            Self::List(script, at) => matches!(&**script, Node::List(all) if all.len() <= *at),
            Self::AndOr(script, at) => matches!(&**script, Node::AndOr(all) if all.len() <= *at),
            Self::RestoreIo(_)
            | Self::RestoreVars(_)
            | Self::RestoreAlias(..)
            | Self::RestoreShell(_)
            | Self::LeaveRemote(..)
            | Self::Return(..)
            | Self::CheckErrexit => true,
            _ => false,
        }
    }

    /// Returns whether this item tests the exit code of the work above it, which suppresses
    /// `set -e`.
    pub fn is_test(&self) -> bool {
        match self {
            Self::If(_) | Self::LoopTest(..) | Self::Not => true,
            Self::AndOr(script, at) => matches!(&**script, Node::AndOr(all) if *at < all.len()),
            _ => false,
        }
    }
}

impl Process {
    /// Starts executing a script.
    pub(crate) fn begin(&mut self, script: &Script, kernel: &mut Kernel<'_>) {
        if self.work.len() > WORK_MAX {
            let limit =
                declined!("simulation limit exceeded: more than {WORK_MAX} pending commands");
            return self.abort(wrap!(limit, "maximum recursion depth exceeded ({limit})"), kernel);
        }
        if let Node::Pipeline(_) | Node::Subshell(_) | Node::Arithmetic(_) | Node::Conditional(_) =
            **script
        {
            self.check_errexit();
        }
        match &**script {
            Node::Conditional(tests) => self.begin(tests, kernel),
            Node::List(_) => self.work.push(Work::List(script.clone(), 0)),
            Node::AndOr(_) => self.work.push(Work::AndOr(script.clone(), 0)),
            Node::Not(inner) => {
                self.work.push(Work::Not);
                self.work.push(Work::Run(inner.clone()));
            }
            Node::If(condition, ..) => {
                self.work.push(Work::If(script.clone()));
                self.work.push(Work::Run(condition.clone()));
            }
            Node::While(..) => self.begin_iteration(script, None, kernel),
            Node::Pipeline(parts) => self.pipe(parts, kernel),
            Node::Subshell(inner) => {
                let io = self.io.clone();
                self.run_subshell(inner, io, kernel);
            }
            Node::Background(inner, text) => {
                let io = Io { input: None, ..self.io.clone() };
                if let Some(id) = self.fork(inner, io, text, kernel) {
                    let number = self.add_job(id, text.clone(), kernel);
                    if matches!(self.own_work().first(), Some(Work::AwaitScript)) {
                        self.print(kernel, Stream::Out, &format!("[{number}] {id}\n"));
                    }
                    self.shell.last_background_pid = id;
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
            | Node::Arithmetic(_) => {
                self.work.push(Work::Expand(script.clone(), Vec::new()));
            }
        }
    }

    /// Schedules the check of `set -e` after the current command.
    pub(crate) fn check_errexit(&mut self) {
        if self.shell.options.errexit && !self.work.iter().any(Work::is_test) {
            self.work.push(Work::CheckErrexit);
        }
    }

    /// Executes one work item.
    // long: one arm for each kind of work.
    pub(crate) fn perform(&mut self, work: Work, kernel: &mut Kernel<'_>) {
        match work {
            Work::Run(script) => self.begin(&script, kernel),
            Work::Source(text, from, name) => self.run_next_line(text, from, name, kernel),
            Work::List(script, at) => {
                let Node::List(all) = &*script else { return };
                let Some(next) = all.get(at).cloned() else { return };
                self.work.push(Work::List(script, at + 1));
                self.begin(&next, kernel);
            }
            Work::AndOr(script, at) => {
                let Node::AndOr(all) = &*script else { return };
                let Some((connector, next)) = all.get(at).cloned() else { return };
                let applies = at == 0 || (self.shell.code == 0) == (connector == Connector::And);
                self.work.push(Work::AndOr(script, at + 1));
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
            Work::LoopTest(script, iteration) => self.test_loop(&script, iteration, kernel),
            Work::NextIteration(script, iteration) => {
                self.begin_iteration(&script, Some(iteration), kernel)
            }
            Work::ForEach(script, items, at) => {
                let Node::For(name, _, body) = &*script else { return };
                let Some(item) = items.get(at).cloned() else { return };
                self.shell.set(name, &item);
                self.work.push(Work::ForEach(script.clone(), items, at + 1));
                self.begin(body, kernel);
            }
            Work::Expand(script, results) => self.expand(&script, results, kernel),
            Work::CollectOutput(pipe) if kernel.pipes.has_overflowed(pipe) => {
                kernel.pipes.close_reader(pipe, self.id);
                self.abort(Exceeded::Bytes, kernel);
            }
            Work::CollectOutput(pipe) => {
                let text = Str::from(kernel.pipes.take(pipe).replace('\0', ""));
                kernel.pipes.close_reader(pipe, self.id);
                let mut hash = Fingerprint::resume(self.substitution_hash);
                hash.str(&text);
                self.substitution_hash = hash.finish();
                if let Some(Work::Expand(_, results)) = self.work.last_mut() {
                    results.push(text);
                }
            }
            Work::Commands(mut items) => {
                let Some(next) = items.pop_front() else { return };
                if !items.is_empty() {
                    self.work.push(Work::Commands(items));
                }
                self.run_argv(&next, kernel);
            }
            Work::ReportTime(start) => self.report_time(start, kernel),
            Work::Batch(batch) => self.continue_batch(batch, kernel),
            Work::ReadLines { text, has_prompted } => self.read_lines(text, has_prompted, kernel),
            Work::AwaitScript => self.await_script(kernel),
            Work::CheckErrexit if self.shell.code != 0 => self.exit(self.shell.code),
            Work::ExitAfter(after, code) => self.exit_after(after, code, kernel),
            other => self.clean_up(other, kernel),
        }
    }

    /// Parses and starts the next line of source text.
    fn run_next_line(
        &mut self,
        text: Str,
        from: SourcePos,
        name: Option<Str>,
        kernel: &mut Kernel<'_>,
    ) {
        match next_line(&text, from, self.shell.dialect) {
            Ok(None) => {}
            Ok(Some((script, next))) => {
                if next.0 < text.len() {
                    self.work.push(Work::Source(text, next, name));
                }
                self.begin(&script, kernel);
            }
            Err(error) => {
                // Errors in a sourced file include the line number, even in an interactive shell.
                let dialect = match self.shell.dialect {
                    Dialect::Interactive if name.is_some() => Dialect::Bash,
                    dialect => dialect,
                };
                let message = error.message(name.as_ref().unwrap_or(&self.shell.name), dialect);
                self.report(kernel, Stream::Err, &message);
                self.shell.code = 2;
            }
        }
    }

    /// Reports finished jobs, discards unread input and waits for the next submitted script.
    fn await_script(&mut self, kernel: &mut Kernel<'_>) {
        self.report_jobs(false, kernel);
        self.shell.fd_files.clear();
        if let Some(id) = self.original_stdin {
            kernel.pipes.take(id);
            kernel.pipes.reopen(id);
        }
        self.work.push(Work::AwaitScript);
        self.task = Some(Task::ShellInput);
    }

    /// Runs the cleanup of a work item, on normal completion or during unwinding.
    pub(crate) fn clean_up(&mut self, work: Work, kernel: &mut Kernel<'_>) {
        match work {
            Work::RestoreIo(io) => {
                let old = std::mem::replace(&mut self.io, io);
                if let Some(id) = old.input.filter(|id| self.io.input != Some(*id)) {
                    kernel.pipes.close_reader(id, self.id);
                }
            }
            Work::RestoreVars(vars) => self.restore_vars(vars),
            Work::RestoreAlias(name, text) => _ = self.shell.aliases.insert(name, text),
            Work::Return(args, vars) => {
                self.shell.args = args;
                self.restore_vars(vars);
            }
            Work::RestoreShell(mut shell) => {
                // Only the exit code of the nested shell survives.
                shell.code = self.shell.code;
                self.shell = *shell;
            }
            Work::LeaveRemote(attachment, close_message) => {
                self.attachment = attachment;
                kernel.world.enter(attachment);
                self.print(kernel, Stream::Err, &close_message);
            }
            Work::SetExitCode(code) => self.shell.code = code,
            Work::CollectOutput(pipe) => kernel.pipes.close_reader(pipe, self.id),
            _ => {}
        }
    }

    fn restore_vars(&mut self, vars: Vec<(Str, Option<Var>)>) {
        for (name, var) in vars {
            match var {
                Some(var) => _ = self.shell.vars.insert(name, var),
                None => _ = self.shell.vars.remove(&name),
            }
        }
    }

    /// Unwinds the stack down to, but excluding, the topmost item that matches `is_target`. Returns
    /// `false` and changes nothing if there is none.
    pub(crate) fn unwind(
        &mut self,
        is_target: impl Fn(&Work) -> bool,
        kernel: &mut Kernel<'_>,
    ) -> bool {
        if !self.work.iter().any(&is_target) {
            return false;
        }
        while let Some(work) = self.work.pop() {
            if is_target(&work) {
                self.work.push(work);
                return true;
            }
            self.clean_up(work, kernel);
        }
        false
    }

    /// Unwinds past the outermost expired deadline and sets its exit code.
    pub(crate) fn expire_deadline(&mut self, kernel: &mut Kernel<'_>) {
        let now = kernel.world.now();
        let is_expired = |work: &Work| matches!(work, Work::Deadline(time, _) if *time <= now);
        if let Some(at) = self.work.iter().position(is_expired) {
            let is_nested = self.work[at..].iter().any(|it| matches!(it, Work::RestoreShell(_)));
            if is_nested && ["TERM", "EXIT"].iter().any(|it| self.shell.traps.contains_key(*it)) {
                let text =
                    declined!("timeout: running the traps of the command is not simulated\n");
                self.report(kernel, crate::Stream::Err, &text);
            }
            for work in self.work.split_off(at).into_iter().rev() {
                if let Work::Deadline(_, code) = work {
                    self.shell.code = code;
                }
                self.clean_up(work, kernel);
            }
        }
    }

    /// Returns the pending work of the innermost shell.
    fn own_work(&self) -> &[Work] {
        self.work.rsplit(|work| matches!(work, Work::RestoreShell(_))).next().unwrap_or_default()
    }

    /// Exits the innermost shell.
    pub(crate) fn exit(&mut self, code: i32) {
        self.shell.code = code & 0xff;
        match self.work.iter().rposition(|work| matches!(work, Work::RestoreShell(_))) {
            Some(at) => self.work.truncate(at + 1),
            None => self.work.clear(),
        }
    }

    fn begin_iteration(
        &mut self,
        script: &Script,
        before: Option<Box<Iteration>>,
        kernel: &mut Kernel<'_>,
    ) {
        let Node::While(_, condition, _) = &**script else { return };
        let now = kernel.world.now();
        let version = kernel.world.version();
        let files = version.wrapping_sub(kernel.world.call_count());
        let effects = (files, *kernel.last_pid, kernel.pipes.activity());
        let mut idle_period = None;
        if let Some(before) = &before {
            let is_same = before.version == version
                && before.substitution_hash == self.substitution_hash
                && before.shell == self.shell;
            let period = now.since(before.at);
            // A loop that consumes input makes progress although its state repeats.
            self.is_spinning = is_same && period.is_zero() && self.io.input.is_none();
            self.steady_loop = (is_same && !period.is_zero()).then_some((period, version));
            let has_calls = self.repetition.is_some();
            if has_calls && before.effects == effects && before.shell == self.shell {
                idle_period = Some(period);
            }
        }
        let at = now + self.repeat_iteration(idle_period, kernel);
        if at > now {
            self.task = Some(Task::SleepUntil(at, self.shell.code));
        }
        let substitution_hash = std::mem::take(&mut self.substitution_hash);
        let iteration =
            Iteration { at, shell: self.shell.clone(), version, substitution_hash, effects };
        self.work.push(Work::LoopTest(script.clone(), iteration.into()));
        self.work.push(Work::Run(condition.clone()));
    }

    fn test_loop(&mut self, script: &Script, iteration: Box<Iteration>, kernel: &mut Kernel<'_>) {
        let Node::While(until, _, body) = &**script else { return };
        let holds = (self.shell.code == 0) != *until;
        self.shell.code = 0;
        if !holds {
            (self.steady_loop, self.repetition) = (None, None);
            return;
        }
        self.work.push(Work::NextIteration(script.clone(), iteration));
        self.begin(body, kernel);
    }

    /// Expands the words of a node and starts executing it.
    fn expand(&mut self, script: &Script, results: Vec<Str>, kernel: &mut Kernel<'_>) {
        if let Node::Simple(.., line) = &**script {
            self.shell.line = *line;
        }
        let before = self.shell.clone();
        match self.expand_node(script, &results, kernel) {
            // The next step aborts.
            _ if self.shell.exceeded.is_some() => {}
            Err(super::expand::ExpandError::Exceeded(limit)) => {
                self.abort(limit.printout(), kernel)
            }
            Ok(expansion) => {
                self.execute(script, expansion, (&before, !results.is_empty()), kernel)
            }
            Err(super::expand::ExpandError::NeedsOutput(inner)) => {
                self.shell = before;
                self.work.push(Work::Expand(script.clone(), results));
                self.run_substitution(&inner, kernel);
            }
            Err(super::expand::ExpandError::Fail(message)) => {
                self.print_error(kernel, &message);
                self.shell.code = 1;
                // Only an interactive shell survives an expansion error.
                if !self.own_work().iter().any(Work::is_prompt) {
                    self.exit(if self.shell.dialect.is_bash() { 1 } else { 2 });
                }
            }
        }
    }
}

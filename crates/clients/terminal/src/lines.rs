//! The path of a line through one shell: its queue, the prompt, the command's end and Ctrl+C.

use orrery_api::Str;
use orrery_cli_runtime::files::HOME;
use orrery_sim::{RecordId, Time};
use orrery_userland::files::absolute_path;
use orrery_userland::shell::{Dialect, parse_interactive};

use crate::clients::Client;
use crate::message::Out;
use crate::shells::{QueuedLine, number_at};
use crate::{PROMPT, QUEUED_MAX, Record, RunStart, RunState, Terminal};

/// The line that stands for Ctrl+D.
const EOF_LINE: &str = "^D";

impl Terminal {
    /// Queues a typed line, or several pasted ones.
    pub(crate) fn enter(&mut self, line: &Str, record: RecordId) {
        let run = self.world.runs.enter(line.clone(), record);
        let seeks_shell = std::mem::take(&mut self.seeks_free_shell);
        if self.quits_editor(line) {
            self.world.runs.finish(run, RunState::HandedOn, record);
            return self.finish_editing(None);
        }
        // A program that reads input receives pasted text one line at a time.
        let pid = self.selected().state().pid;
        let has_reader = self.is_in_container() || self.machine.awaits_input(pid).is_some();
        let splits_lines = has_reader && !seeks_shell && !is_workstation_command(line);
        let lines = line.split(|c| c == '\n' && splits_lines);
        let queue = if seeks_shell {
            &mut self.unplaced
        } else {
            self.latest = self.selected;
            &mut self.world.shells[self.selected].queued
        };
        if queue.len() + lines.clone().count() > QUEUED_MAX {
            self.world.runs.finish(run, RunState::Discarded, record);
            self.world.print_error(&format!(
                "input ignored: simulation limit exceeded: more than {QUEUED_MAX} lines\n"
            ));
        } else {
            lines.for_each(|text| _ = queue.push(QueuedLine { text: text.into(), run }));
        }
    }

    pub(crate) fn discard_queue(&mut self, at: usize, record: RecordId) {
        for line in std::mem::take(&mut self.world.shells[at].queued).iter() {
            self.world.runs.finish(line.run, RunState::Discarded, record);
        }
    }

    /// Ends the run of a shell, if one is under way.
    pub(crate) fn end_run(&mut self, at: usize, state: RunState, by: RecordId) {
        if let Some(run) = self.world.shells[at].run {
            self.world.runs.finish(run, state, by);
        }
    }

    /// Finishes the current command if the shell is idle or has exited. Returns whether it made
    /// progress.
    pub(crate) fn finish_command(&mut self, at: usize, now: Time, out: &mut Out) -> bool {
        let pid = self.world.shells[at].pid;
        let end = self.machine.take_exit_status(pid);
        if end.is_some() {
            // Exiting the outermost shell opens a new one.
            if self.shells().count() == 1 {
                self.machine.clear(0);
            } else {
                self.machine.hang_up(at as u32);
            }
            self.start_shell(at, HOME);
        } else if !self.machine.is_idle(pid) {
            return false;
        }
        let state = &mut self.world.shells[at];
        let Some(shell) = self.machine.shell(state.pid) else { return false };
        state.cwd = shell.cwd.clone();
        if at == self.selected {
            self.world.files.cwd = shell.cwd.clone();
        }
        let code = end.map_or(shell.code, |end| end.code);
        if state.current_command.take().is_none() {
            return end.is_some();
        }
        state.screen.end(now, code);
        self.world.attribute(out.record(Record::Ended { code }), at);
        self.end_run(at, RunState::Exited(code), out.current());
        true
    }

    /// Echoes a line on the screen as a new command.
    fn echo_command(&mut self, at: usize, now: Time, prompt: &str, line: &str) {
        if self.world.shells[at].current_command.is_some() {
            self.world.shells[at].screen.end(now, 0);
        }
        self.world.shells[at].screen.begin(now, prompt, line);
    }

    /// Runs the oldest queued line if possible, and returns whether it did.
    pub(crate) fn run_next_line(&mut self, at: usize, now: Time, out: &mut Out) -> bool {
        let state = &self.world.shells[at];
        let Some(QueuedLine { text: line, run }) = state.queued.get(state.queued.start()).cloned()
        else {
            return false;
        };
        let pid = state.pid;
        let command = state.screen.commands_end();
        let is_quoted = state.partial_command.as_deref().is_some_and(has_open_quote);
        let remote_prompt = self.view(at).remote_prompt();
        let is_local = is_quoted
            || is_workstation_command(&line) && (remote_prompt.is_none() || self.names_file(&line));
        let shell = |client: &Client| Some((client.id, client.program.awaits_input()?));
        // Of several shells in containers, the latest one gets the input.
        let in_container = self.view(at).clients().rev().filter(|_| !is_local).find_map(shell);
        let reader = self.machine.awaits_input(pid).filter(|_| !is_local);
        let is_idle = self.machine.is_idle(pid);
        match (in_container, reader) {
            (Some((id, waits)), _) => {
                let is_foreground = self.machine.foreground_pids(pid).contains(&id);
                if !waits || !is_foreground && !is_idle {
                    return false;
                }
                if !is_foreground {
                    self.world.shells[at].current_command =
                        self.machine.bring_to_foreground(pid, id);
                }
                let prompt = self.view(at).container_prompt().cloned().unwrap_or_default();
                self.echo_command(at, now, &prompt, &line);
                self.world.shells[at].hints.check_command(&line);
                if let Some(client) = self.clients.get(id) {
                    client.program.type_line((line != EOF_LINE).then_some(&line), out);
                }
            }
            (None, Some(is_shell)) => {
                let prompt = remote_prompt.as_deref().unwrap_or(PROMPT);
                self.echo_command(at, now, if is_shell { prompt } else { "" }, &line);
                if is_shell {
                    self.world.shells[at].hints.check_command(&line);
                }
                match line.as_str() {
                    EOF_LINE => self.machine.send_eof(pid),
                    line => self.machine.write(pid, &format!("{line}\n")),
                }
            }
            // Ctrl+D does not exit the outermost shell.
            (None, None) if line == EOF_LINE && is_idle => {}
            (None, None) => {
                if !is_idle && !self.background_command(at) {
                    return false;
                }
                self.submit(at, now, &line);
            }
        }
        let trigger = out.current();
        self.end_run(at, RunState::HandedOn, trigger);
        self.world.runs.start(run, RunStart { shell: number_at(at), command, time: now, trigger });
        let state = &mut self.world.shells[at];
        state.queued.cut_front(state.queued.start() + 1);
        state.run = Some(run);
        if in_container.is_some() || reader.is_some() || state.current_command.is_none() {
            self.end_run(at, RunState::HandedOn, trigger);
        }
        true
    }

    /// Returns whether a line names a workstation file, as lines typed by the page do. A file in
    /// `/etc` does not count, because the machines have theirs under the same names.
    fn names_file(&self, line: &str) -> bool {
        let mut args = line.split_whitespace().filter(|arg| !arg.starts_with("/etc/"));
        args.any(|arg| self.world.files.get(&absolute_path(HOME, arg)).is_some())
    }

    /// Submits a line to the shell, or holds it until the command is complete.
    fn submit(&mut self, at: usize, now: Time, line: &str) {
        let (prompt, text) = match self.world.shells[at].partial_command.take() {
            Some(partial) => ("> ", format!("{partial}\n{line}")),
            None => (PROMPT, line.to_owned()),
        };
        self.echo_command(at, now, prompt, line);
        let is_incomplete = parse_interactive(&text, Dialect::Interactive)
            .is_err_and(|error| error.is_incomplete());
        if is_incomplete || text.ends_with('\\') {
            self.world.shells[at].partial_command = Some(text);
            self.world.shells[at].current_command = None;
            self.world.shells[at].screen.end(now, 0);
        } else {
            self.world.shells[at].hints.check_command(&text);
            self.world.shells[at].current_command = Some(text.as_str().into());
            self.machine.submit(self.world.shells[at].pid, text.into());
        }
    }

    /// Moves the foreground command to the background if it yields or is waiting for input. Returns
    /// whether it did.
    fn background_command(&mut self, at: usize) -> bool {
        let pid = self.world.shells[at].pid;
        self.world.current_shell = at;
        if !self.view(at).can_background() && self.machine.awaits_input(pid).is_none() {
            return false;
        }
        let line = self.world.shells[at].current_command.clone().unwrap_or_default();
        let detached = self.machine.send_to_background(pid, line, &mut self.world);
        if let (Some(id), Some(client)) = (detached, self.clients.get(pid)) {
            client.id = id;
            self.world.served.iter_mut().filter(|it| it.pid == pid).for_each(|it| it.pid = id);
        }
        self.world.shells[at].background.extend(detached);
        true
    }

    pub(crate) fn interrupt(&mut self, now: Time, out: &mut Out) {
        let at = self.selected;
        let pid = self.world.shells[at].pid;
        self.latest = at;
        self.discard_queue(at, out.current());
        self.end_run(at, RunState::Interrupted, out.current());
        let is_idle = self.machine.is_idle(pid);
        let front = self.machine.foreground_pids(pid);
        let prompt = self.view(at).container_prompt().cloned().unwrap_or_default();
        let mut in_front = self.clients.all.iter_mut().filter(|it| front.contains(&it.id));
        let ends_by_itself = |client: &mut Client| {
            client.program.guest().is_some_and(|it| it.interrupt())
                || client.program.awaits_input().is_none() && client.program.interrupt(out)
        };
        if !is_idle && in_front.any(ends_by_itself) {
            return self.world.shells[at].screen.interrupted();
        }
        let mut clients = self.clients.all.iter_mut().rev().filter(|client| client.shell == at);
        let in_container = clients.find_map(|client| {
            let waits = client.program.awaits_input()?;
            let is_target = is_idle || front.contains(&client.id);
            is_target.then(|| (client.id, waits, client.program.interrupt(out)))
        });
        match in_container {
            Some((_, true, true)) => return self.echo_command(at, now, &prompt, "^C"),
            Some((_, false, true)) => return self.world.shells[at].screen.interrupted(),
            Some((id, _, false)) if is_idle => return self.machine.interrupt(id, &mut self.world),
            _ if !is_idle => {
                self.world.shells[at].screen.interrupted();
                return self.machine.interrupt(pid, &mut self.world);
            }
            _ => {}
        }
        let prompt =
            if self.world.shells[at].partial_command.take().is_some() { "> " } else { PROMPT };
        self.echo_command(at, now, prompt, "^C");
        self.world.shells[at].screen.end(now, 130);
        if let Some(id) = self.world.shells[at].background.pop() {
            self.machine.signal(id, "INT", false);
        }
    }
}

/// Returns whether a line starts a program that containers lack. Such a line runs on the
/// workstation even while a container shell is open, as if typed in another terminal. The page
/// types such lines too, including `clear`.
fn is_workstation_command(line: &str) -> bool {
    const PROGRAMS: [&str; 7] = ["kubectl", "k", "helm", "etcdctl", "etcdutl", "clear", "traffic"];
    line.split_whitespace().next().is_some_and(|program| PROGRAMS.contains(&program))
}

/// Returns whether a text ends inside a quote or a substitution.
pub fn has_open_quote(text: &str) -> bool {
    parse_interactive(text, Dialect::Interactive)
        .is_err_and(|error| error.is_incomplete() && !error.is_unexpected_eof())
}

//! Chooses the shell for a step. The selected shell is the tutorial's, and the reader's too.
//!
//! Seven commands can stream at once. An eighth stops the oldest, and a `port-forward` last.

use orrery_cluster::{Command, Session};
use orrery_terminal::{ShellAction, ShellView, Terminal};

use super::steps::{Place, Step};
use super::{Entry, Outcome, Runner, lines, pod_kubectl};

pub(super) fn select(number: u8, session: &mut Session) {
    if session.cluster().terminal().selected().number() != number {
        session.execute(Command::Shell(ShellAction::Select(number)));
    }
}

/// Executes a command in a shell, and returns to the selected one.
pub(super) fn execute_in(number: u8, command: Command, session: &mut Session) {
    let selected = session.cluster().terminal().selected().number();
    select(number, session);
    session.execute(command);
    select(selected, session);
}

/// Returns the shell that is closed if another is needed and all are open.
pub(super) fn least_needed(terminal: &Terminal) -> Option<ShellView<'_>> {
    let last_start = |shell: &ShellView<'_>| shell.last_command().map(|it| it.started);
    let others = terminal.shells().filter(|it| it.number() != terminal.selected().number());
    others.min_by_key(|it| (it.is_serving(), it.is_occupied(), last_start(it)))
}

impl Runner {
    /// Ends a running command, as Ctrl+C or closing its editor does.
    pub(super) fn interrupt(&mut self, at: usize, outcome: Outcome, session: &mut Session) {
        if let Some(shell) = self.entries[at].shell(session) {
            let quit = Command::Type { line: ":q!".to_owned() };
            let command = if shell.is_editing() { quit } else { Command::Interrupt };
            execute_in(shell.number(), command, session);
        }
        self.entries[at].finish(outcome, session);
    }

    /// Selects the shell that a block's author has chosen, and presses Ctrl+C if they ask for it.
    pub(super) fn choose_terminal(
        &mut self,
        number: Option<u8>,
        interrupts: bool,
        session: &mut Session,
    ) {
        // A command that streams has kept its shell, and the reader has moved on to a copy.
        let is_meant = |at: &usize| {
            let shell = self.entries[*at].shell(session).map(ShellView::number);
            self.entries[*at].exit(session).is_none() && (number.is_none() || shell == number)
        };
        let running = self.open_entries(session).into_iter().rfind(is_meant);
        if let Some(number) = number {
            select(number, session);
        }
        if interrupts && let Some(at) = running {
            self.interrupt(at, Outcome::Stopped, session);
        } else if interrupts && session.cluster().terminal().selected().is_occupied() {
            session.execute(Command::Interrupt);
        }
    }

    pub(super) fn interrupt_loops(&mut self, session: &mut Session) {
        for at in self.open_entries(session) {
            let text = &self.entries[at].text;
            if text.contains("while ") && lines::is_endless(text) {
                self.interrupt(at, Outcome::Stopped, session);
            }
        }
    }

    fn interrupt_shell(&mut self, number: u8, session: &mut Session) {
        for at in self.open_entries(session) {
            let entry = &self.entries[at];
            if entry.shell(session).is_some_and(|it| it.number() == number) {
                let is_endless = lines::is_endless(&entry.text);
                let outcome = if is_endless { Outcome::Stopped } else { Outcome::TimedOut };
                self.interrupt(at, outcome, session);
            }
        }
    }

    /// Goes on in a copy of the selected shell. If all are open, the least needed one is closed.
    pub(super) fn open_copy(&mut self, session: &mut Session) {
        let terminal = session.cluster().terminal();
        if let Some(spare) = least_needed(terminal).filter(|_| terminal.unused_shell().is_none()) {
            let number = spare.number();
            self.interrupt_shell(number, session);
            session.execute(Command::Shell(ShellAction::Close(number)));
        }
        session.execute(Command::Shell(ShellAction::Copy));
    }

    /// Selects the shell in which a step belongs, which may need a moment to prompt.
    pub(super) fn prepare_shell(&mut self, step: &Step, session: &mut Session) {
        // Authors rarely mention the Ctrl+C that frees a port.
        let address = lines::served_address(step.text());
        for at in self.open_entries(session) {
            if address.is_some() && lines::served_address(&self.entries[at].text) == address {
                self.interrupt(at, Outcome::Stopped, session);
            }
        }
        let selected = session.cluster().terminal().selected();
        let container = match step.place {
            Place::Either if self.container_has_kubectl(session) => self.latest_container(session),
            Place::Host | Place::Either | Place::Node => None,
            Place::Current => Some(selected),
            Place::Container => self.latest_container(session).or(Some(selected)),
        };
        if let Some(number) = container.filter(|it| it.is_in_container()).map(ShellView::number) {
            select(number, session);
            return self.interrupt_shell(number, session);
        }
        if selected.is_in_container() || selected.is_continued() {
            self.open_copy(session);
        }
        if let Some(home) = &self.home
            && session.cluster().terminal().selected().is_free()
        {
            session.execute(Command::Type { line: format!("ssh {home}") });
        }
    }

    /// Returns the latest command that was to open a container.
    fn latest_opener(&self, session: &Session) -> Option<&Entry> {
        let mut past = self.entries.iter().rev().filter(|it| it.at.is_past(session));
        past.find(|it| lines::opens_container(&it.text))
    }

    /// Returns whether the latest container's shell is still open, in this temporary pod.
    pub(super) fn is_open_in(&self, pod: &str, session: &Session) -> bool {
        self.latest_opener(session).is_some_and(|it| lines::temporary_pod(&it.text) == Some(pod))
            && self.latest_container(session).is_some_and(ShellView::is_in_container)
    }

    fn latest_container<'a>(&self, session: &'a Session) -> Option<ShellView<'a>> {
        self.latest_opener(session)?.shell(session)
    }

    /// Returns whether the latest container is still open, and has a kubectl of its own.
    fn container_has_kubectl(&self, session: &Session) -> bool {
        let Some(opener) = self.latest_opener(session) else { return false };
        self.latest_container(session).is_some_and(ShellView::is_in_container)
            && pod_kubectl::is_present(&opener.text, session.cluster())
    }

    /// Returns the number and the prompt of the shell in which a block's program waits for input.
    pub(super) fn prompt_of(&self, block: usize, session: &Session) -> Option<(u8, String)> {
        let entry = self.entries_of(block, session).pop()?;
        let shell = entry.shell(session)?;
        let prompt = if shell.awaits_data() {
            String::new()
        } else if self.job_of(block).is_some() {
            return None;
        } else if let Some(prompt) = shell.container_prompt() {
            prompt.to_string()
        } else {
            shell.remote_prompt().filter(|_| shell.login() != self.home.as_deref())?
        };
        let mut later = self.entries.iter().filter(|it| it.at.index > entry.at.index);
        let is_superseded = later.any(|it| {
            it.at.is_past(session)
                && it.shell(session).map(ShellView::number) == Some(shell.number())
        });
        let prompt = if prompt.is_empty() { "> ".to_owned() } else { prompt };
        (!is_superseded).then_some((shell.number(), prompt))
    }
}

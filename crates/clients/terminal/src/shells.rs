//! The terminal's shells: opening, selecting and closing them, and finding a free one.
//!
//! A shell's index is the channel of its processes, and its number is one more. Invariant: the
//! selected shell and the latest one are open.

use std::fmt;

use orrery_api::Str;
use orrery_cli_runtime::files::HOME;
use orrery_sim::{Duration, Log, RecordId, Time};
use orrery_userland::Attachment;
use serde::{Deserialize, Serialize};

use crate::hints::Hints;
use crate::{Run, RunState, Runs, Screen, ShellView, Terminal, world};

/// Maximum number of shells.
pub const SHELLS_MAX: u8 = 8;
/// For this long, a command holds back the lines that seek a free shell. Most commands end sooner,
/// so lines in quick succession run one after the other, in one shell.
const HEAD_START: Duration = Duration::from_secs(2);

/// A choice of where input goes. Shells are numbered from 1, and an unknown number changes nothing.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ShellAction {
    /// Sends lines and Ctrl+C to this shell from now on, and opens it if it is closed.
    Select(u8),
    /// Sends only the next line to a free shell, which is opened if needed.
    Free,
    /// Ends this shell and its programs, unless it is the only one.
    Close(u8),
    /// Opens and selects a shell with the selected one's variables, directory and logins.
    Copy,
}

/// Formats the action as the arguments of a script's `shell`.
impl fmt::Display for ShellAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Select(number) => write!(f, "{number}"),
            Self::Free => f.write_str("free"),
            Self::Copy => f.write_str("copy"),
            Self::Close(number) => write!(f, "close {number}"),
        }
    }
}

/// A line that has not run yet.
#[derive(Clone, Debug)]
pub(crate) struct QueuedLine {
    pub text: Str,
    /// The number of its run.
    pub run: u64,
}

/// What each shell has for itself.
#[derive(Clone, Debug, Default)]
pub(crate) struct ShellState {
    pub is_open: bool,
    pub pid: u32,
    pub screen: Screen,
    pub hints: Hints,
    /// The count of commands when the last detour was shown.
    pub detoured: Option<u64>,
    /// The working directory at the last prompt.
    pub cwd: Str,
    pub queued: Log<QueuedLine>,
    /// The lines so far of an incomplete command.
    pub partial_command: Option<String>,
    /// The command line that is running.
    pub current_command: Option<Str>,
    /// The number of the run that started last.
    pub run: Option<u64>,
    /// Processes that were moved to the background so that another line could run.
    pub background: Vec<u32>,
}

impl ShellState {
    pub(crate) fn print_hints(&mut self) {
        self.hints.print(&mut self.screen);
    }
}

pub(crate) fn number_at(at: usize) -> u8 {
    at as u8 + 1
}

#[doc(hidden)]
impl Terminal {
    /// Returns the open shells in the order of their numbers.
    pub fn shells(&self) -> impl Iterator<Item = ShellView<'_>> {
        (0..self.world.shells.len()).map(|at| self.view(at)).filter(|it| it.state().is_open)
    }

    pub fn shell(&self, number: u8) -> Option<ShellView<'_>> {
        self.shells().find(|shell| shell.number() == number)
    }

    /// Returns the shell that receives lines and Ctrl+C.
    pub fn selected(&self) -> ShellView<'_> {
        self.view(self.selected)
    }

    /// Returns the shell that received the latest input.
    pub fn latest(&self) -> ShellView<'_> {
        self.view(self.latest)
    }

    /// Returns the lowest number that no open shell has.
    pub fn unused_shell(&self) -> Option<u8> {
        (1..=SHELLS_MAX).find(|number| self.shell(*number).is_none())
    }

    /// Returns whether the latest input still runs, or waits for a shell.
    pub fn is_working(&self) -> bool {
        self.latest().is_busy() || !self.unplaced.is_empty()
    }

    /// Returns whether the next line goes to a free shell.
    pub fn seeks_free_shell(&self) -> bool {
        self.seeks_free_shell
    }

    /// Returns whether a line that seeks a free shell would start at once in the selected one.
    pub fn is_ready(&self, now: Time) -> bool {
        self.selected().is_free() && self.unplaced.is_empty() && self.held_until(now).is_none()
    }

    pub fn runs(&self) -> &Runs {
        &self.world.runs
    }

    /// Returns whether a run has yet to start, or still blocks its shell.
    pub fn is_pending(&self, run: &Run) -> bool {
        let Some(start) = run.start else { return run.state == RunState::Waiting };
        let shell = self.shell(start.shell);
        shell.is_some_and(|it| it.is_busy() && it.screen().commands_end() == start.command + 1)
    }

    /// Returns what a run has printed, as far as that is still on its screen.
    pub fn output_of(&self, run: &Run) -> String {
        let Some(start) = run.start else { return String::new() };
        self.shell(start.shell).map(|it| it.screen().output(start.command)).unwrap_or_default()
    }

    pub(crate) fn view(&self, at: usize) -> ShellView<'_> {
        ShellView { terminal: self, at }
    }

    pub(crate) fn act_on_shells(&mut self, action: ShellAction, record: RecordId) {
        self.seeks_free_shell = action == ShellAction::Free;
        match action {
            ShellAction::Select(number @ 1..=SHELLS_MAX) => {
                self.selected = usize::from(number - 1);
                if self.shell(number).is_none() {
                    self.start_shell(self.selected, HOME);
                }
            }
            ShellAction::Close(number) => self.close_shell(number, record),
            ShellAction::Copy => self.copy_shell(),
            ShellAction::Select(_) | ShellAction::Free => {}
        }
        self.world.files.cwd = self.selected().state().cwd.clone();
    }

    /// Starts the process of the shell at this index.
    pub(crate) fn start_shell(&mut self, at: usize, cwd: &str) {
        let shells = &mut self.world.shells;
        shells.resize_with(shells.len().max(at + 1), ShellState::default);
        let variables = [(orrery_etcdctl::ENDPOINTS, self.clients.endpoints())];
        let attachment = Attachment { env_id: 0, channel: at as u32 };
        shells[at].pid = self.machine.open_shell(attachment, world::shell(cwd, variables));
        shells[at].cwd = cwd.into();
        shells[at].is_open = true;
    }

    fn close_shell(&mut self, number: u8, record: RecordId) {
        let Some(at) = self.shell(number).map(|shell| shell.at) else { return };
        let Some(other) = self.shells().map(|it| it.at).find(|it| *it != at) else { return };
        self.discard_queue(at, record);
        self.end_run(at, RunState::Interrupted, record);
        self.machine.hang_up(at as u32);
        // The screen's numbers go on, so that an old run never names a new command.
        let mut screen = std::mem::take(&mut self.world.shells[at]).screen;
        screen.clear();
        self.world.shells[at].screen = screen;
        if self.selected == at {
            self.selected = other;
        }
        if self.latest == at {
            self.latest = self.selected;
        }
    }

    /// Lists the workstation's processes. A shell runs its foreground command itself, so one that
    /// serves a port is listed as that command, which another shell can then find and kill.
    pub(crate) fn list_processes(&mut self) {
        let mut running = self.machine.process_table();
        running.retain(|it| it.env_id == 0);
        let is_serving = |pid: u32| self.world.served.iter().any(|it| it.pid == pid);
        for process in running.iter_mut().filter(|it| is_serving(it.id)) {
            let shell = self.world.shells.iter().find(|it| it.pid == process.id);
            if let Some(line) = shell.and_then(|it| it.current_command.clone()) {
                process.command = line;
            }
        }
        self.world.running = running;
    }

    /// Returns the end of the latest command's head start, if that lies ahead.
    pub(crate) fn held_until(&self, now: Time) -> Option<Time> {
        let until = self.latest().last_command()?.started + HEAD_START;
        (self.latest().is_busy() && now < until).then_some(until)
    }

    /// Gives the oldest line that seeks a free shell to one, and returns whether it did.
    pub(crate) fn place_next_line(&mut self, now: Time) -> bool {
        let Some(line) = self.unplaced.get(self.unplaced.start()).cloned() else { return false };
        if self.held_until(now).is_some() {
            return false;
        }
        let Some(at) = self.free_shell() else { return false };
        self.unplaced.cut_front(self.unplaced.start() + 1);
        self.world.shells[at].queued.push(line);
        self.latest = at;
        true
    }

    /// Finds or opens a free shell, if possible in the directory where files are saved.
    fn free_shell(&mut self) -> Option<usize> {
        let cwd = self.world.files.cwd.clone();
        let suits = |shell: &ShellView<'_>| shell.is_free() && shell.state().cwd == cwd;
        let preferred = [self.selected(), self.latest()];
        if let Some(shell) = preferred.into_iter().chain(self.shells()).find(suits) {
            return Some(shell.at);
        }
        let Some(number) = self.unused_shell() else {
            return self.shells().find(|shell| shell.is_free()).map(|shell| shell.at);
        };
        let at = usize::from(number - 1);
        self.start_shell(at, &cwd);
        Some(at)
    }
}

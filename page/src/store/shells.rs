//! The signals of the terminal's shells.

use leptos::prelude::*;

use super::{ViewStore, set_if_changed};
use orrery_ui_model::console::{Completion, ConsoleChange, LINES_MAX, Line};
use orrery_ui_model::shells::{FIRST_SHELL, SHELL_COUNT, ShellLayout, ShellList};

/// The signals of one shell.
#[derive(Clone, Copy, Default)]
pub struct Shell {
    pub number: u8,
    /// The lines, each with a stable ID.
    pub lines: RwSignal<Vec<(u64, Line)>>,
    /// Whether a program is running.
    pub busy: RwSignal<bool>,
    /// The prompt of the container program that is reading input, if any.
    pub in_container: RwSignal<Option<String>>,
    /// The prompt of the machine that the user is logged in to, if any.
    pub prompt: RwSignal<Option<String>>,
    /// Whether the shell waits for the rest of a command, such as a here-document.
    pub is_continued: RwSignal<bool>,
    /// The result of the latest tab completion request.
    pub completion: RwSignal<Completion>,
}

/// The ID of a command of the embed API, and its output.
type Executed = (u64, Result<Vec<Line>, String>);

#[derive(Clone, Copy)]
pub struct Shells {
    /// Every possible shell, open or not.
    all: StoredValue<Vec<Shell>>,
    pub list: RwSignal<ShellList>,
    pub layout: RwSignal<ShellLayout>,
    /// The results that the embed API has yet to pass on.
    pub executed: StoredValue<Vec<Executed>>,
}

impl Default for Shells {
    fn default() -> Self {
        let all = (FIRST_SHELL..=SHELL_COUNT).map(|number| Shell { number, ..Shell::default() });
        Self {
            all: StoredValue::new(all.collect()),
            list: RwSignal::default(),
            layout: RwSignal::default(),
            executed: StoredValue::new(Vec::new()),
        }
    }
}

impl Shells {
    pub fn get(self, number: u8) -> Shell {
        self.all.with_value(|all| all[usize::from(number - FIRST_SHELL)])
    }

    /// Returns the shell that received the latest input.
    pub fn latest(self) -> Shell {
        self.get(self.list.with(|list| list.latest))
    }

    /// Returns whether any shell is logged in to a machine.
    pub fn is_logged_in(self) -> bool {
        self.all.with_value(|all| all.iter().any(|shell| shell.prompt.with(Option::is_some)))
    }

    /// Returns whether any shell shows a line.
    pub fn has_lines(self) -> bool {
        self.all.with_value(|all| all.iter().any(|shell| shell.lines.with(|it| !it.is_empty())))
    }

    pub fn focus(self, number: u8) {
        set_if_changed(self.layout, self.layout.get_untracked().focus(number));
    }
}

impl ViewStore {
    pub(super) fn apply_console(self, number: u8, change: ConsoleChange) {
        let shells = self.shells;
        let shell = shells.get(number);
        match change {
            ConsoleChange::InShell(number, change) => self.apply_console(number, *change),
            ConsoleChange::Shells(new) => {
                let layout = shells.layout.get_untracked();
                let layout = shells.list.with_untracked(|old| layout.follow(old, &new));
                set_if_changed(shells.layout, layout);
                shells.list.set(new);
            }
            ConsoleChange::Executed(id, output) => {
                shells.executed.update_value(|all| all.push((id, output)))
            }
            ConsoleChange::Busy(busy) => shell.busy.set(busy),
            ConsoleChange::LoggedIn(prompt) => {
                // After a button has logged in, the user goes on in its shell.
                let is_login = prompt.is_some() && shell.prompt.with_untracked(Option::is_none);
                if is_login && shells.layout.get_untracked().shows(number) {
                    shells.focus(number);
                }
                shell.prompt.set(prompt);
            }
            ConsoleChange::InContainer(prompt) => shell.in_container.set(prompt),
            ConsoleChange::Continued(is_continued) => shell.is_continued.set(is_continued),
            ConsoleChange::Editing(file) => self.editing.set(file),
            ConsoleChange::Completion(completion) => shell.completion.set(completion),
            ConsoleChange::Clear => shell.lines.update(Vec::clear),
            ConsoleChange::Lines(new) => {
                let first = self.next_line.get_value();
                self.next_line.set_value(first + new.len() as u64);
                shell.lines.update(|lines| {
                    lines.extend((first..).zip(new));
                    let excess = lines.len().saturating_sub(LINES_MAX);
                    lines.drain(..excess);
                });
            }
        }
    }
}

//! The terminal's shells as tabs, and which of them the page shows.

use serde::{Deserialize, Serialize};

/// The number of the shell with which a session starts.
pub const FIRST_SHELL: u8 = 1;
/// The number of shells that the engine allows.
pub const SHELL_COUNT: u8 = 8;

/// What the user does in one shell.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ShellInput {
    Open,
    Close,
    /// A line that the user typed. Only such a line can cause a download.
    Type(String),
    /// A line that a key or a lesson's text stands for.
    Send(String),
    Complete(String),
    Interrupt,
}

/// An open shell.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ShellTab {
    pub number: u8,
    /// The start of the command that occupies the shell; `None` if it is free.
    pub command: Option<String>,
}

/// The result of a line that applies a file.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ApplyResult {
    /// The number of the command in its shell, which tells equal results apart.
    pub command: u64,
    /// kubectl's errors, or `None` if it succeeded.
    pub refusal: Option<String>,
}

/// The open shells, in the order of their numbers.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ShellList {
    pub tabs: Vec<ShellTab>,
    /// The shell in which the user or a script typed last.
    pub selected: u8,
    /// The shell that received the latest input, which may be a button's.
    pub latest: u8,
    /// The number of commands that it has started.
    pub commands: u64,
    /// The starts of the lines that have not run yet.
    pub waiting: Vec<String>,
    /// The result of the latest shell's last command, if that applied a file and has ended.
    pub applied: Option<ApplyResult>,
}

impl Default for ShellList {
    fn default() -> Self {
        let tabs = vec![ShellTab { number: FIRST_SHELL, command: None }];
        Self {
            tabs,
            selected: FIRST_SHELL,
            latest: FIRST_SHELL,
            commands: 0,
            waiting: Vec::new(),
            applied: None,
        }
    }
}

impl ShellList {
    pub fn tab(&self, number: u8) -> Option<&ShellTab> {
        self.tabs.iter().find(|tab| tab.number == number)
    }

    pub fn numbers(&self) -> Vec<u8> {
        self.tabs.iter().map(|tab| tab.number).collect()
    }

    /// Returns the number for a new shell, if there is room for one.
    pub fn unused(&self) -> Option<u8> {
        (FIRST_SHELL..=SHELL_COUNT).find(|number| self.tab(*number).is_none())
    }

    /// Returns the best shell to show beside this one: an occupied one, if there is any.
    pub fn companion(&self, number: u8) -> Option<&ShellTab> {
        self.tabs.iter().filter(|tab| tab.number != number).min_by_key(|tab| tab.command.is_none())
    }

    fn is_occupied(&self, number: u8) -> bool {
        self.tab(number).is_some_and(|tab| tab.command.is_some())
    }
}

/// The shells that the page shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ShellLayout {
    /// The shell in which the user types.
    pub focused: u8,
    pub beside: Option<u8>,
}

impl Default for ShellLayout {
    fn default() -> Self {
        Self { focused: FIRST_SHELL, beside: None }
    }
}

impl ShellLayout {
    pub fn shows(self, number: u8) -> bool {
        self.focused == number || self.beside == Some(number)
    }

    /// Moves the focus to a shell. One that is not shown takes the place of the focused one.
    #[must_use]
    pub fn focus(self, number: u8) -> Self {
        let beside = if self.beside == Some(number) { Some(self.focused) } else { self.beside };
        Self { focused: number, beside }
    }

    /// Follows a change of the shells, so that a new command shows beside one that runs on.
    #[must_use]
    pub fn follow(mut self, old: &ShellList, new: &ShellList) -> Self {
        if new.tab(self.focused).is_none() {
            let beside = self.beside.filter(|number| new.tab(*number).is_some());
            self = self.focus(beside.unwrap_or(new.selected));
        }
        self.beside.take_if(|number| new.tab(*number).is_none());
        // A closed shell passes its roles to another, in which nothing has happened.
        if new.tabs.len() < old.tabs.len() {
            return self;
        }
        if new.selected != old.selected {
            self = self.reveal(new.selected, new).focus(new.selected);
        }
        if new.latest != old.latest || new.commands != old.commands {
            self = self.reveal(new.latest, new);
        }
        if new.tabs.len() > old.tabs.len() && self.beside.is_none() {
            let companion = new.companion(self.focused).map(|tab| tab.number);
            self.beside = companion.filter(|number| new.is_occupied(*number));
        }
        self
    }

    fn reveal(self, number: u8, list: &ShellList) -> Self {
        if self.shows(number) {
            self
        } else if list.is_occupied(self.focused) {
            Self { beside: Some(number), ..self }
        } else {
            self.focus(number)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_command_shows_beside_a_watch_until_its_shell_closes() {
        let mut watching = ShellList::default();
        watching.tabs[0].command = Some("kubectl get pods -w".into());
        let mut pressed = ShellList { latest: 2, ..watching.clone() };
        pressed.tabs.push(ShellTab { number: 2, command: None });
        let alone = ShellLayout::default();
        let split = alone.follow(&watching, &pressed);
        assert_eq!(split, ShellLayout { focused: 1, beside: Some(2) });
        assert_eq!(alone.follow(&pressed, &pressed), alone, "the user's choice stays");
        assert_eq!(split.focus(2), ShellLayout { focused: 2, beside: Some(1) });
        assert_eq!(split.focus(2).follow(&pressed, &watching), alone);
    }
}

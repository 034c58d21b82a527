//! Copies of a shell, and what a program that types for the user must know about a shell.

use orrery_cli_runtime::files::HOME;
use orrery_userland::Files as _;
use orrery_userland::files::absolute_path;
use orrery_userland::shell::Shell;

use crate::program::ClientProgram;
use crate::{ROOT_HOME, ShellView, Terminal};

impl Terminal {
    /// Returns whether the lines since `before` have left the files and the selected shell as they
    /// were, and have asked nothing of a machine.
    #[doc(hidden)]
    pub fn is_unchanged_since(&self, before: &Self) -> bool {
        let state = |it: &Self| {
            let shell = it.machine.shell(it.selected().state().pid)?;
            // Every command sets these.
            Some(Shell { code: 0, line: 0, random_count: 0, ..shell.clone() })
        };
        self.selected().is_free()
            && self.selected == before.selected
            && self.world.host_requests.count == before.world.host_requests.count
            && self.world.files.version() == before.world.files.version()
            && self.world.hosts.iter().all(|(id, host)| {
                before
                    .world
                    .hosts
                    .get(id)
                    .is_some_and(|it| it.files.version() == host.files.version())
            })
            && state(self) == state(before)
    }

    /// Opens and selects a copy of the selected shell, unless all shells are open.
    pub(crate) fn copy_shell(&mut self) {
        let Some(number) = self.unused_shell() else { return };
        let original = self.selected().state().pid;
        let cwd = self.selected().state().cwd.clone();
        self.selected = usize::from(number - 1);
        self.start_shell(self.selected, &cwd);
        self.machine.copy_shell(original, self.world.shells[self.selected].pid);
    }
}

impl<'a> ShellView<'a> {
    /// Returns whether a command runs in the foreground, other than one that prompts for commands.
    pub fn is_occupied(self) -> bool {
        let serves = self.can_background() && self.container_prompt().is_none();
        self.is_busy() || serves || self.awaits_data()
    }

    /// Returns whether anything that it has started still runs, even in the background.
    pub fn has_programs(self) -> bool {
        let machine = &self.terminal.machine;
        let is_own = |pid: u32| pid != self.state().pid && machine.channel(pid) as usize == self.at;
        machine.process_table().into_iter().any(|it| is_own(it.id))
    }

    /// Returns whether one of its programs serves a port, even in the background.
    pub fn is_serving(self) -> bool {
        self.clients().any(|client| client.program.serving().is_some())
    }

    /// Returns whether a program such as `read` waits for a line.
    pub fn awaits_data(self) -> bool {
        self.terminal.machine.awaits_input(self.state().pid) == Some(false)
    }

    pub fn is_editing(self) -> bool {
        self.clients().any(|client| matches!(client.program, ClientProgram::Editor(_)))
    }

    /// Returns whether an interactive program is open in a container, at its prompt or not.
    pub fn is_in_container(self) -> bool {
        self.clients().any(|client| client.program.awaits_input().is_some())
    }

    /// Returns `$?` at the prompt, on the workstation or on a machine.
    pub fn exit_code(self) -> i32 {
        let machine = &self.terminal.machine;
        let reader = machine.stdin_reader(self.state().pid).map(|(_, shell)| shell);
        reader.or(machine.shell(self.state().pid)).map_or(0, |shell| shell.code)
    }

    /// Returns the name of the machine at whose prompt the shell waits.
    pub fn login(self) -> Option<&'a str> {
        let (env_id, _) = self.terminal.machine.stdin_reader(self.state().pid)?;
        Some(self.terminal.world.hosts.get(&env_id)?.env.hostname.as_str())
    }

    /// Returns the home directory and the working directory of the next command.
    pub fn directories(self) -> [&'a str; 2] {
        let home = if self.login().is_some() { ROOT_HOME } else { HOME };
        let reader = self.terminal.machine.stdin_reader(self.state().pid);
        [home, reader.map_or(&self.state().cwd, |(_, shell)| &shell.cwd)]
    }

    /// Returns the name under which to save a file, so that the next command finds it at `path`.
    pub fn file_name(self, path: &str) -> String {
        let home = if self.login().is_some() { ROOT_HOME } else { HOME };
        let path = path.strip_prefix("~/").map_or(path.to_owned(), |it| format!("{home}/{it}"));
        let reader = self.terminal.machine.stdin_reader(self.state().pid);
        let Some((_, shell)) = reader else { return path };
        let host = self.login().map(|host| format!("{host}:")).unwrap_or_default();
        host + &absolute_path(&shell.cwd, &path)
    }
}

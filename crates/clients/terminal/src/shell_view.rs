//! What can be asked of one shell: its screen, its prompt and what it is doing.

use orrery_api::{Key, Resource, Str};

use crate::clients::Client;
use crate::completion::{self, Completion, CompletionSource};
use crate::shells::{ShellState, number_at};
use crate::{Command, Hint, Run, Screen, Terminal};

/// One shell of a terminal.
#[derive(Clone, Copy)]
pub struct ShellView<'a> {
    pub(crate) terminal: &'a Terminal,
    pub(crate) at: usize,
}

impl<'a> ShellView<'a> {
    pub(crate) fn state(self) -> &'a ShellState {
        &self.terminal.world.shells[self.at]
    }

    pub(crate) fn clients(self) -> impl DoubleEndedIterator<Item = &'a Client> {
        self.terminal.clients.all.iter().filter(move |client| client.shell == self.at)
    }

    pub fn number(self) -> u8 {
        number_at(self.at)
    }

    pub fn screen(self) -> &'a Screen {
        &self.state().screen
    }

    pub fn last_command(self) -> Option<&'a Command> {
        self.screen().command(self.screen().commands_end().checked_sub(1)?)
    }

    /// Returns the run of the last command on its screen.
    pub fn last_run(self) -> Option<&'a Run> {
        let run = self.terminal.runs().get(self.state().run?)?;
        (run.start?.command + 1 == self.screen().commands_end()).then_some(run)
    }

    /// Returns what the last command has printed so far.
    pub fn last_output(self) -> String {
        self.screen().output(self.screen().commands_end().saturating_sub(1))
    }

    /// Returns the command line that runs in the foreground.
    pub fn running(self) -> Option<&'a Str> {
        self.state().current_command.as_ref()
    }

    /// Returns the hint on the screen line with this number, if that line is one.
    pub fn hint_at(self, line: u64) -> Option<&'a Hint> {
        self.state().hints.at(line)
    }

    /// Returns whether a running command blocks the next line; see [`Terminal::busy`].
    pub fn is_busy(self) -> bool {
        let machine = &self.terminal.machine;
        let pid = self.state().pid;
        !machine.is_idle(pid) && !self.can_background() && machine.awaits_input(pid).is_none()
    }

    /// Returns whether the next line would start at once, as a new command on the workstation.
    pub fn is_free(self) -> bool {
        self.terminal.machine.is_idle(self.state().pid) && self.takes_command_next()
    }

    /// Returns whether the next line would be a new command, now or after the running one.
    pub fn takes_command_next(self) -> bool {
        let machine = &self.terminal.machine;
        let pid = self.state().pid;
        (machine.is_idle(pid) || machine.awaits_input(pid).is_none())
            && self.state().queued.is_empty()
            && !self.is_continued()
            && self.clients().all(|client| client.program.awaits_input().is_none())
    }

    /// Returns the prompt of the program in a container that is waiting for input.
    pub fn container_prompt(self) -> Option<&'a Str> {
        self.clients().rev().find_map(|client| client.program.prompt())
    }

    /// Returns the prompt of the cluster machine that the user is logged in to, if any.
    pub fn remote_prompt(self) -> Option<String> {
        let (env_id, shell) = self.terminal.machine.stdin_reader(self.state().pid)?;
        Some(self.terminal.world.hosts.get(&env_id)?.prompt(&shell.cwd))
    }

    /// Returns whether the shell waits for the rest of a command.
    pub fn is_continued(self) -> bool {
        self.state().partial_command.is_some()
    }

    /// Returns whether the foreground command would move to the background for the next line. One
    /// that serves a port does, and so does a shell in a container for a workstation command.
    pub(crate) fn can_background(self) -> bool {
        let front = self.terminal.machine.foreground_pids(self.state().pid);
        self.clients().any(|client| {
            let waits =
                client.program.serving().is_some() || client.program.awaits_input() == Some(true);
            waits && front.contains(&client.id)
        })
    }

    /// Tab-completes `line`. `objects` lists the objects of a resource.
    pub fn complete(self, line: &str, objects: &dyn Fn(Resource) -> Vec<Key>) -> Completion {
        struct Source<'a>(ShellView<'a>, &'a dyn Fn(Resource) -> Vec<Key>);
        impl CompletionSource for Source<'_> {
            fn files(&self, prefix: &str) -> Vec<String> {
                let Terminal { machine, world, .. } = self.0.terminal;
                let state = self.0.state();
                let reader = machine.stdin_reader(state.pid);
                let mut files = world.files_at(reader.map_or(0, |(env_id, _)| env_id)).clone();
                files.cwd = reader.map_or(&state.cwd, |(_, shell)| &shell.cwd).clone();
                files.completions(prefix)
            }
            fn objects(&self, resource: Resource) -> Vec<Key> {
                self.1(resource)
            }
            fn contexts(&self) -> Vec<Str> {
                let contexts = self.0.terminal.default_kubeconfig().contexts.iter();
                contexts.map(|context| context.name.clone()).collect()
            }
            fn namespace(&self) -> Str {
                let config = self.0.terminal.default_kubeconfig();
                let current =
                    config.context(&config.current_context).map_or("", |c| c.text("namespace"));
                if current.is_empty() { Str::new_static("default") } else { current.into() }
            }
        }
        completion::complete(line, &Source(self, objects))
    }
}

//! The user's terminal: files, shells with their screens, and the programs they start.
//!
//! Models bash with kubectl, etcdctl and etcdutl on a workstation outside the cluster. The shell
//! and its filters run in a [`Machine`], whose environment is [`world`]. kubectl and the etcd tools
//! are [`clients`], which send requests over the network and take simulated time. Lines typed
//! meanwhile are queued, as in a real terminal. `ssh` moves a process to a machine of the cluster
//! ([`host`]), where it continues as a shell on that machine.
//!
//! - The `shells` share the machine. Each has its own screen and queue (`lines`), and its index is
//!   the channel of its processes. `Command::Shell` selects or closes one, or sends the next line
//!   to a free one. `copies` opens a shell with another's variables, directory and logins.
//! - `runs` keeps where each line ran, how it ended and its results, outside the records.
//! - `message` joins the message types of the clients.
//!
//! `vi` and `nano` exit when the page's editor closes. A program that names an https address waits
//! for a `Command::Download` with its text, so replay fetches nothing.
//!
//! Invariant: the terminal knows the cluster only through the API server and etcd. No input makes
//! it panic, hang or grow without bound.

mod clients;
mod completion;
mod copies;
mod detours;
mod downloads;
mod etcd_container;
mod etcd_files;
#[cfg(test)]
mod etcdctl_tests;
mod forwarding;
mod hints;
mod host;
mod kubeconfig;
mod lines;
mod message;
mod packages;
mod program;
mod released;
mod runs;
mod sessions;
mod shell_view;
mod shells;
#[cfg(test)]
mod tests;
mod tls;
mod world;

use std::sync::{Arc, OnceLock};

pub use completion::{Completion, CompletionSource};
pub use downloads::{DOWNLOAD_WAIT, DownloadError, Source};
pub use hints::{HINT_PREFIX, Hint};
pub use host::{
    HOME as ROOT_HOME, HOST_TOOLS, HostRequest, HostResult, RemoteMachine, env_id_of, host_at,
};
pub use message::Message;
pub use orrery_cli_runtime::Timer;
#[doc(hidden)]
pub use orrery_cli_runtime::capture;
pub use orrery_cli_runtime::files::{Files, ROOT};
pub use orrery_cli_runtime::record::Record;
pub use orrery_cli_runtime::screen::{Command, LINES_MAX, Line, Screen, Stream};
pub use orrery_cli_runtime::text::{Link, Text};
pub use orrery_etcdctl::Hosts;
#[doc(hidden)]
pub use orrery_etcdctl::snapshot::registry as databases;
pub use world::programs;
#[doc(hidden)]
pub use {
    detours::{Attempt, Detour, DetourKind},
    lines::has_open_quote,
    orrery_cli_runtime::results,
    orrery_userland::shell::last_command_name,
    runs::{Run, RunStart, RunState, Runs},
    shell_view::ShellView,
    shells::{SHELLS_MAX, ShellAction},
    world::names as command_names,
};

use clients::Clients;
use downloads::Downloads;
use message::Out;
use orrery_api::rpc::ToClient;
use orrery_api::{Key, Resource, Stored, Str};
use orrery_cli_runtime::ProcessEvent;
use orrery_cli_runtime::files::HOME;
use orrery_etcd::rpc as store;
use orrery_etcdctl as etcdctl;
use orrery_kubectl::config::KubeConfig;
use orrery_sim::{Address, HostId, Log, Map, Time};
use orrery_userland::Machine;
use orrery_userland::files::absolute_path;
use orrery_userland::net::{NetRequest, NetResult};
use program::ClientEvent::{self, Etcd, Kubectl};
use shells::{QueuedLine, ShellState};
use world::{NetCall, Workstation};

/// The workstation's shell prompt.
pub const PROMPT: &str = "$ ";
/// Maximum number of queued lines.
const QUEUED_MAX: usize = 10_000;
/// The API server's URL in the kubeconfig.
#[doc(hidden)]
pub const SERVER: &str = "https://127.0.0.1:6443";

/// An input to the terminal.
#[derive(Clone, Debug)]
pub enum Input {
    /// The terminal starts.
    Start,
    /// A message from the API server.
    Message(ToClient),
    /// The connection to the API server was lost.
    Disconnected,
    /// The load balancer accepted the connection and closed it.
    Closed,
    /// A response from an etcd member.
    Answer(u32, Box<store::Response<Stored>>),
    /// Watch events from an etcd member.
    Changes(u32, Result<store::Events<Stored>, store::Cancelled>),
    /// The connection to an etcd member was lost.
    StoreGone(Address),
    /// A timer fired.
    Timer(Timer),
    /// The user typed a line, or pasted several.
    Line(Str),
    /// The user saved a file. Empty text deletes it.
    File {
        /// The file's path.
        name: Str,
        /// The file's contents.
        text: Str,
    },
    /// The download of this address ended.
    Download(Str, Result<Str, DownloadError>),
    /// The user pressed Ctrl+C.
    Interrupt,
    /// The user chose where input goes.
    #[doc(hidden)]
    Shell(ShellAction),
}

/// The timer that wakes the terminal's processes.
pub const MACHINE: Timer = Timer(0);

/// The user's terminal on the workstation. A method about one shell means the selected one.
#[derive(Clone, Debug)]
pub struct Terminal {
    world: Workstation,
    /// All processes, including the shell.
    machine: Machine,
    /// The client programs that those processes wait for.
    clients: Clients,
    downloads: Downloads,
    /// The index of the shell that receives lines and Ctrl+C.
    selected: usize,
    /// The index of the shell that received the latest input.
    latest: usize,
    /// Whether the next line goes to a free shell instead of the selected one.
    seeks_free_shell: bool,
    /// The lines that wait for a free shell.
    unplaced: Log<QueuedLine>,
    /// The time for which the [`MACHINE`] timer is set.
    timer_at: Option<Time>,
    /// The map that the deprecated `files` returns, cached until the next input.
    home_files: OnceLock<Map<Str, Str>>,
    /// The workstation's `~/.kube/config`, cached until its files may have changed.
    parsed_kubeconfig: OnceLock<Arc<KubeConfig>>,
}

impl Terminal {
    /// Creates a terminal whose kubectl connects to `server` and whose etcdctl resolves members
    /// through `hosts`.
    pub fn new(server: Address, hosts: Hosts) -> Self {
        let mut terminal = Self {
            world: Workstation::default(),
            machine: Machine::default(),
            clients: Clients::new((SERVER, server), hosts),
            downloads: Downloads::default(),
            selected: 0,
            latest: 0,
            seeks_free_shell: false,
            unplaced: Log::default(),
            timer_at: None,
            home_files: OnceLock::new(),
            parsed_kubeconfig: OnceLock::new(),
        };
        terminal.create_kubeconfig();
        terminal.start_shell(0, HOME);
        terminal
    }

    pub fn screen(&self) -> &Screen {
        self.selected().screen()
    }

    /// Returns the hint on the screen line with this number, if that line is one.
    pub fn hint_at(&self, line: u64) -> Option<&Hint> {
        self.selected().hint_at(line)
    }

    /// Shows a hint as soon as no command is running.
    pub fn add_hint(&mut self, hint: Hint) {
        self.world.shells[self.latest].hints.add(hint);
        if !self.latest().is_busy() {
            self.world.shells[self.latest].print_hints();
        }
    }

    /// Returns the text of a file, by a path relative to the home directory or `HOST:/PATH`.
    pub fn file(&self, name: &str) -> Option<&Str> {
        let (env_id, path) = self.world.find(name);
        self.world.files_at(env_id).get(&absolute_path(HOME, path))
    }

    /// Returns whether a running command blocks the next line. A command that serves a port does
    /// not: it moves to the background, as if the next line were typed in another terminal. Neither
    /// does one that is waiting for input.
    pub fn busy(&self) -> bool {
        self.selected().is_busy()
    }

    /// Returns whether the next line goes to a program in a container, unless it is a workstation
    /// command.
    pub fn is_in_container(&self) -> bool {
        self.container_prompt().is_some()
    }

    /// Returns the prompt of the program in a container that is waiting for input.
    pub fn container_prompt(&self) -> Option<&Str> {
        self.selected().container_prompt()
    }

    /// Returns the prompt of the cluster machine that the user is logged in to, if any.
    pub fn remote_prompt(&self) -> Option<String> {
        self.selected().remote_prompt()
    }

    /// Tab-completes `line`. `objects` lists the objects of a resource.
    pub fn complete(&self, line: &str, objects: &dyn Fn(Resource) -> Vec<Key>) -> Completion {
        self.selected().complete(line, objects)
    }

    /// Returns the file that a waiting program has opened in the editor, if any.
    pub fn editing(&self) -> Option<&Str> {
        self.clients.editing()
    }

    /// Returns whether a line closes the editor, whichever shell it is typed in.
    #[doc(hidden)]
    pub fn quits_editor(&self, line: &str) -> bool {
        self.editing().is_some() && matches!(line, ":q" | ":q!")
    }

    /// Returns whether the workstation's shell waits for the rest of a command.
    pub fn is_continued(&self) -> bool {
        self.selected().is_continued()
    }

    /// Ends every process of the workstation and opens a new shell, without the user's aliases,
    /// variables and login. Files stay.
    pub fn restart_shell(&mut self) {
        self.machine.clear(0);
        (1..self.world.shells.len()).for_each(|at| self.machine.hang_up(at as u32));
        self.clients.all.clear();
        let ShellState { screen, hints, .. } = std::mem::take(&mut self.world.shells[0]);
        self.world.shells = vec![ShellState { screen, hints, ..ShellState::default() }];
        self.world.current_shell = 0;
        self.selected = 0;
        self.latest = 0;
        self.seeks_free_shell = false;
        self.unplaced = Log::default();
        self.start_shell(0, HOME);
    }

    /// Returns whether more than one client program is running.
    pub fn runs_beside(&self) -> bool {
        self.clients.all.len() > 1
    }

    /// Returns the number of client programs started so far.
    pub fn processes(&self) -> u32 {
        self.clients.started
    }

    /// Returns whether any network call is waiting to be taken.
    pub fn has_calls(&self) -> bool {
        !self.world.calls.is_empty()
    }

    /// Takes the new network calls: each with its number, source host and request.
    pub fn take_calls(&mut self) -> Vec<(u32, Option<HostId>, NetRequest)> {
        let calls = std::mem::take(&mut self.world.calls);
        let taken =
            calls.iter().map(|call| (call.number, call.from, call.request.clone())).collect();
        self.world.inflight.extend(calls);
        taken
    }

    /// Records the result of a call. Its process receives it on the [`MACHINE`] timer at `at`.
    pub fn complete_call(&mut self, number: u32, at: Time, result: NetResult) {
        if let Some(call) = self.world.inflight.iter_mut().find(|call| call.number == number) {
            call.result = Some((at, result));
        }
    }

    /// Delivers the call results that are due.
    fn deliver_call_results(&mut self, now: Time, out: &mut Out) {
        let is_due = |call: &mut NetCall| call.result.as_ref().is_some_and(|(at, _)| *at <= now);
        for call in self.world.inflight.extract_if(.., is_due).collect::<Vec<_>>() {
            if self.machine.is_external(call.id)
                && let Some(call) = self.download_call(call, out)
                && let Some((_, result)) = &call.result
            {
                self.world.finish_call(&call, result, &mut self.machine);
            }
        }
    }

    /// Handles an input and runs everything that is due.
    pub fn handle(&mut self, now: Time, input: Input, out: &mut Out) {
        self.home_files.take();
        self.parsed_kubeconfig.take();
        self.world.files.now = now;
        self.world.hosts.values_mut().for_each(|host| host.files.now = now);
        self.deliver_call_results(now, out);
        self.expire_downloads(now);
        self.deliver_host_results(now);
        self.world.current_shell = self.selected;
        match input {
            Input::Start | Input::Timer(MACHINE) => {}
            Input::Message(message) => self.dispatch(&Kubectl(ProcessEvent::Message(message)), out),
            Input::Disconnected => self.dispatch(&Kubectl(ProcessEvent::Disconnected), out),
            Input::Closed => self.dispatch(&Kubectl(ProcessEvent::Closed), out),
            Input::Answer(id, response) => {
                self.dispatch(&Etcd(etcdctl::Event::Response(id, response)), out)
            }
            Input::Changes(id, changes) => {
                self.dispatch(&Etcd(etcdctl::Event::Watch(id, changes)), out)
            }
            Input::StoreGone(member) => {
                self.dispatch(&Etcd(etcdctl::Event::Disconnected(member)), out)
            }
            Input::Timer(Timer(timer)) => self.dispatch(&ClientEvent::Timer(timer), out),
            Input::File { name, text } if self.editing() == Some(&name) => {
                self.finish_editing(Some(text));
            }
            Input::File { name, text } => self.world.save_file(&name, text),
            Input::Line(line) => self.enter(&line, out.current()),
            Input::Shell(action) => self.act_on_shells(action, out.current()),
            Input::Download(url, outcome) => self.receive_download(&url, &outcome),
            Input::Interrupt => self.interrupt(now, out),
        }
        self.run(now, out);
    }

    fn dispatch(&mut self, event: &ClientEvent, out: &mut Out) {
        self.clients.dispatch(event, &mut self.machine, &mut self.world, out);
    }

    /// Runs processes, clients and queued lines until nothing is due, then sets the timer.
    fn run(&mut self, now: Time, out: &mut Out) {
        loop {
            self.list_processes();
            self.machine.run(&mut self.world);
            self.hold_launches(now, out);
            let is_busy = self.clients.reconcile(&mut self.machine, &mut self.world, out);
            if !is_busy && !self.advance_shells(now, out) && !self.place_next_line(now) {
                break;
            }
        }
        let held = if self.unplaced.is_empty() { None } else { self.held_until(now) };
        let next = self.machine.next_wakeup().into_iter().chain(held).min();
        if let Some(next) = next.filter(|_| next != self.timer_at) {
            out.timer_at(next.max(now), MACHINE);
        }
        self.timer_at = next;
    }

    /// Ends a command or starts a line in the first shell that can. Returns whether one could.
    fn advance_shells(&mut self, now: Time, out: &mut Out) -> bool {
        (0..self.world.shells.len()).any(|at| {
            if !self.world.shells[at].is_open {
                return false;
            }
            if !self.view(at).is_busy() {
                self.world.shells[at].print_hints();
            }
            self.finish_command(at, now, out) || self.run_next_line(at, now, out)
        })
    }

    fn finish_editing(&mut self, text: Option<Str>) {
        let shell = self.clients.finish_editing(text, &mut self.machine, &mut self.world);
        self.latest = shell.unwrap_or(self.latest);
    }
}

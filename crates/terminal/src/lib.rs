//! The user's terminal: a screen, files, a shell, and the programs it starts.
//!
//! Models bash with kubectl, etcdctl and etcdutl on a workstation outside the cluster. The shell
//! and its filters run in a [`Machine`], whose environment is [`world`]. kubectl and the etcd tools
//! are [`clients`], which send requests over the network and take simulated time. Lines typed
//! meanwhile are queued, as in a real terminal. `ssh` moves a process to a machine of the cluster
//! ([`host`]), where it continues as a shell on that machine.
//!
//! Invariant: the terminal knows the cluster only through the API server and etcd. No input makes
//! it panic, hang or grow without bound.

mod clients;
mod completion;
mod curl;
#[cfg(test)]
mod etcdctl_tests;
mod host;
mod program;
#[cfg(test)]
mod tests;
mod trust;
mod visits;
mod world;

use std::sync::{Arc, OnceLock};

pub use completion::{Completion, Known};
pub use host::{Errand, HOME as ROOT_HOME, Host, Upshot, host_at, place_of};
pub use orrery_cli_runtime::files::{Files, ROOT};
pub use orrery_cli_runtime::record::Record;
pub use orrery_cli_runtime::screen::{Command, LINES_MAX, Line, Screen, Stream};
pub use orrery_cli_runtime::text::{Link, Text};
pub use orrery_cli_runtime::{Message, Timer};
pub use orrery_etcdctl::Hosts;

use clients::{Client, Clients};
use orrery_api::rpc::ToClient;
use orrery_api::{Key, Resource, Stored, Str};
use orrery_cli_runtime::files::HOME;
use orrery_cli_runtime::{Event, Out};
use orrery_etcd::Backup;
use orrery_etcd::rpc as store;
use orrery_etcdctl as etcdctl;
use orrery_etcdctl::snapshot::copies::{Content, DATABASE};
use orrery_programs::files::whole;
use orrery_programs::net::{Heard, Want};
use orrery_programs::shell::{Dialect, parse_typed};
use orrery_programs::{Machine, Seat};
use orrery_sim::{Address, HostId, Log, Map, Time};
use world::{Asked, World};

/// The workstation's shell prompt.
pub const PROMPT: &str = "$ ";
/// Maximum number of queued lines.
const TYPED_MAX: usize = 100;
/// The line that stands for Ctrl+D.
const END: &str = "^D";
/// The API server's URL in the kubeconfig.
const SERVER: &str = "https://127.0.0.1:6443";

/// An input to the terminal.
#[derive(Clone, Debug)]
pub enum Input {
    /// The terminal starts.
    Start,
    /// A message from the API server.
    Message(ToClient),
    /// The connection to the API server was lost.
    Disconnected,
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
    /// The user pressed Ctrl+C.
    Interrupt,
}

/// The timer that wakes the terminal's processes.
pub const MACHINE: Timer = Timer(0);

/// The user's terminal on the workstation.
#[derive(Clone, Debug)]
pub struct Terminal {
    world: World,
    /// All processes, including the shell.
    machine: Machine,
    /// The client programs that those processes wait for.
    clients: Clients,
    /// The process ID of the user's shell.
    shell: u32,
    /// Lines waiting to be run.
    typed: Log<Str>,
    /// The lines so far of an incomplete command.
    begun: Option<String>,
    /// The command line that is running.
    runs: Option<Str>,
    /// Processes that were moved to the background so that another line could run.
    behind: Vec<u32>,
    /// The time for which the [`MACHINE`] timer is set.
    alarm: Option<Time>,
    /// The map that the deprecated `files` returns, cached until the next input.
    home_files: OnceLock<Map<Str, Str>>,
}

impl Terminal {
    /// Creates a terminal whose kubectl connects to `server` and whose etcdctl resolves members
    /// through `hosts`.
    pub fn new(server: Address, hosts: Hosts) -> Self {
        let mut machine = Machine::default();
        let variables = [(etcdctl::ENDPOINTS, hosts.endpoints())];
        Self {
            world: World::default(),
            shell: machine.open_shell(Seat::default(), world::shell(variables)),
            machine,
            clients: Clients::new((SERVER, server), hosts),
            typed: Log::default(),
            begun: None,
            runs: None,
            behind: Vec::new(),
            alarm: None,
            home_files: OnceLock::new(),
        }
    }

    /// Returns the etcd snapshot in a file, or the one that a data directory was restored from.
    pub fn backup(&self, name: &str) -> Option<Arc<Backup<Stored>>> {
        let (place, path) = self.world.find(name);
        let files = self.world.files_at(place);
        let text = files.get(path).or_else(|| files.get(&format!("{path}/{DATABASE}")))?;
        match self.clients.copies.read(text) {
            Content::Whole(copy) => Some(copy),
            Content::Altered(_) | Content::Other => None,
        }
    }

    pub fn screen(&self) -> &Screen {
        &self.world.screen
    }

    /// Returns the text of a file, by a path relative to the home directory or `HOST:/PATH`.
    pub fn file(&self, name: &str) -> Option<&Str> {
        let (place, path) = self.world.find(name);
        self.world.files_at(place).get(&whole(HOME, path))
    }

    /// Returns the text files below the home directory, by their relative paths.
    #[deprecated(note = "use `Terminal::file`")]
    pub fn files(&self) -> &Map<Str, Str> {
        let files = || self.world.files.below(HOME).into_iter();
        self.home_files.get_or_init(|| files().map(|(path, text)| (path.into(), text)).collect())
    }

    /// Returns whether a running command blocks the next line. A command that serves a port does
    /// not: it moves to the background, as if the next line were typed in another terminal. Neither
    /// does one that is waiting for input.
    pub fn busy(&self) -> bool {
        let rests = self.machine.is_resting(self.shell);
        !rests && !self.makes_room() && self.machine.awaits(self.shell).is_none()
    }

    /// Returns whether the next line goes to a program in a container, unless it is a workstation
    /// command.
    pub fn is_in_container(&self) -> bool {
        self.prompt_inside().is_some()
    }

    /// Returns the prompt of the program in a container that is waiting for input.
    pub fn prompt_inside(&self) -> Option<&Str> {
        self.clients.all.iter().find_map(|client| client.program.prompt())
    }

    /// Returns the prompt of the cluster machine that the user is logged in to, if any.
    pub fn prompt_away(&self) -> Option<String> {
        let (place, shell) = self.machine.reader(self.shell)?;
        Some(self.world.hosts.get(&place)?.prompt(&shell.here))
    }

    /// Tab-completes `line`. `objects` lists the objects of a resource.
    pub fn complete(&self, line: &str, objects: &dyn Fn(Resource) -> Vec<Key>) -> Completion {
        struct With<'a>(&'a Terminal, &'a dyn Fn(Resource) -> Vec<Key>);
        impl Known for With<'_> {
            fn files(&self, typed: &str) -> Vec<String> {
                let Some((place, shell)) = self.0.machine.reader(self.0.shell) else {
                    return self.0.world.files.begun(typed);
                };
                let mut files = self.0.world.files_at(place).clone();
                files.here = shell.here.clone();
                files.begun(typed)
            }
            fn objects(&self, resource: Resource) -> Vec<Key> {
                self.1(resource)
            }
            fn contexts(&self) -> Vec<Str> {
                let contexts = self.0.clients.config.contexts.iter();
                contexts.map(|context| context.name.clone()).collect()
            }
            fn namespace(&self) -> Str {
                let config = &self.0.clients.config;
                let current = config.context(&config.current).map_or("", |c| c.text("namespace"));
                if current.is_empty() { Str::new_static("default") } else { current.into() }
            }
        }
        completion::complete(line, &With(self, objects))
    }

    /// Returns the file that a waiting program has opened in the editor, if any.
    pub fn editing(&self) -> Option<&Str> {
        self.clients.editing()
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
    pub fn take_calls(&mut self) -> Vec<(u32, Option<HostId>, Want)> {
        let made = std::mem::take(&mut self.world.calls);
        let taken = made.iter().map(|call| (call.number, call.from, call.want.clone())).collect();
        self.world.asked.extend(made);
        taken
    }

    /// Records the result of a call. Its process receives it on the [`MACHINE`] timer at `at`.
    pub fn hear(&mut self, number: u32, at: Time, heard: Heard) {
        if let Some(call) = self.world.asked.iter_mut().find(|call| call.number == number) {
            call.heard = Some((at, heard));
        }
    }

    /// Delivers the call results that are due.
    fn learn(&mut self, now: Time) {
        let is_due = |call: &mut Asked| call.heard.as_ref().is_some_and(|(at, _)| *at <= now);
        for call in self.world.asked.extract_if(.., is_due).collect::<Vec<_>>() {
            let Some((_, heard)) = call.heard.filter(|_| self.machine.is_outside(call.id)) else {
                continue;
            };
            let here = self.machine.shell(call.id).map(|shell| shell.here.clone());
            let here = here.unwrap_or_default();
            let (said, code) = call.want.outcome(&heard, (&here, &mut self.world));
            for (stream, text) in said {
                self.machine.tell(call.id, stream, &text, &mut self.world);
            }
            self.machine.finish(call.id, code);
        }
    }

    /// Handles an input and runs everything that is due.
    pub fn handle(&mut self, now: Time, input: Input, out: &mut Out) {
        self.home_files.take();
        self.world.files.now = now;
        self.world.hosts.values_mut().for_each(|host| host.files.now = now);
        self.learn(now);
        self.come_back(now);
        match input {
            Input::Start | Input::Timer(MACHINE) => {}
            Input::Message(message) => self.tell(&Event::Message(message), out),
            Input::Disconnected => self.tell(&Event::Disconnected, out),
            Input::Answer(id, response) => self.tell(&Event::Answer(id, response), out),
            Input::Changes(id, changes) => self.tell(&Event::Changes(id, changes), out),
            Input::StoreGone(member) => self.tell(&Event::StoreGone(member), out),
            Input::Timer(Timer(timer)) => self.tell(&Event::Timer(timer), out),
            Input::File { name, text } if self.editing() == Some(&name) => {
                self.clients.edited(text, &mut self.machine, &mut self.world);
            }
            Input::File { name, text } => self.world.keep(&name, text),
            Input::Line(line) => {
                // A program that reads input receives pasted text one line at a time.
                let is_read = self.is_in_container() || self.machine.awaits(self.shell).is_some();
                let is_cut = is_read && !is_for_this_machine(&line);
                for line in line.split(|c| c == '\n' && is_cut) {
                    if self.typed.len() < TYPED_MAX {
                        self.typed.push(line.into());
                    }
                }
            }
            Input::Interrupt => self.interrupt(now, out),
        }
        self.go_on(now, out);
    }

    fn tell(&mut self, event: &Event, out: &mut Out) {
        self.clients.tell(event, &mut self.machine, &mut self.world, out);
    }

    /// Runs processes, clients and queued lines until nothing is due, then sets the timer.
    fn go_on(&mut self, now: Time, out: &mut Out) {
        loop {
            let running = self.machine.processes(0).map(|(id, command)| (id, command.clone()));
            self.world.running = running.collect();
            self.machine.run(&mut self.world);
            let is_busy = self.clients.tend(&mut self.machine, &mut self.world, out);
            if !is_busy && !self.end_line(now, out) && !self.begin_line(now, out) {
                break;
            }
        }
        let next = self.machine.next();
        if let Some(next) = next.filter(|_| next != self.alarm) {
            out.timer_at(next.max(now), MACHINE);
        }
        self.alarm = next;
    }

    /// Finishes the current command if the shell is idle or has exited. Returns whether it made
    /// progress.
    fn end_line(&mut self, now: Time, out: &mut Out) -> bool {
        let end = self.machine.take_end(self.shell);
        if end.is_some() {
            // Exiting the outermost shell opens a new one.
            self.machine.clear(0);
            let variables = [(etcdctl::ENDPOINTS, self.clients.endpoints())];
            self.shell = self.machine.open_shell(Seat::default(), world::shell(variables));
        } else if !self.machine.is_resting(self.shell) {
            return false;
        }
        let Some(shell) = self.machine.shell(self.shell) else { return false };
        self.world.files.here = shell.here.clone();
        let code = end.map_or(shell.code, |end| end.code);
        if self.runs.take().is_none() {
            return end.is_some();
        }
        self.world.screen.end(now, code);
        out.record(Record::Ended { code });
        true
    }

    /// Echoes a line on the screen as a new command.
    fn begin(&mut self, now: Time, prompt: &str, line: &str) {
        if self.runs.is_some() {
            self.world.screen.end(now, 0);
        }
        self.world.screen.begin(now, prompt, line);
    }

    /// Runs the oldest queued line if possible, and returns whether it did.
    fn begin_line(&mut self, now: Time, out: &mut Out) -> bool {
        let Some(line) = self.typed.get(self.typed.start()).cloned() else { return false };
        let away = self.prompt_away();
        let is_ours = is_for_this_machine(&line) && (away.is_none() || self.names_file(&line));
        let shell = |client: &Client| Some((client.id, client.program.waits()?));
        let inside = self.clients.all.iter().filter(|_| !is_ours).find_map(shell);
        let reader = self.machine.awaits(self.shell).filter(|_| !is_ours);
        let rests = self.machine.is_resting(self.shell);
        match (inside, reader) {
            (Some((id, waits)), _) => {
                let is_in_front = self.machine.front(self.shell).contains(&id);
                if !waits || !is_in_front && !rests {
                    return false;
                }
                if !is_in_front {
                    self.runs = self.machine.resume(self.shell, id);
                }
                self.begin(now, &self.prompt_inside().cloned().unwrap_or_default(), &line);
                if let Some(client) = self.clients.get(id) {
                    client.program.type_line((line != END).then_some(&line), out);
                }
            }
            (None, Some(is_shell)) => {
                let prompt = away.as_deref().unwrap_or(PROMPT);
                self.begin(now, if is_shell { prompt } else { "" }, &line);
                match line.as_str() {
                    END => self.machine.end_input(self.shell),
                    line => self.machine.write(self.shell, &format!("{line}\n")),
                }
            }
            // Ctrl+D does not exit the outermost shell.
            (None, None) if line == END && rests => {}
            (None, None) => {
                if !rests && !self.make_room() {
                    return false;
                }
                self.hand(now, &line);
            }
        }
        self.typed.cut_front(self.typed.start() + 1);
        true
    }

    /// Returns whether a line names a workstation file, as lines typed by the page do.
    fn names_file(&self, line: &str) -> bool {
        line.split_whitespace().any(|word| self.world.files.get(&whole(HOME, word)).is_some())
    }

    /// Submits a line to the shell, or holds it until the command is complete.
    fn hand(&mut self, now: Time, line: &str) {
        let (prompt, text) = match self.begun.take() {
            Some(begun) => ("> ", format!("{begun}\n{line}")),
            None => (PROMPT, line.to_owned()),
        };
        self.begin(now, prompt, line);
        let is_cut = parse_typed(&text, Dialect::Typed).is_err_and(|problem| problem.is_end());
        if is_cut || text.ends_with('\\') {
            self.begun = Some(text);
            self.runs = None;
            self.world.screen.end(now, 0);
        } else {
            self.runs = Some(text.as_str().into());
            self.machine.hand(self.shell, text.into());
        }
    }

    /// Returns whether the foreground command would move to the background for the next line. One
    /// that serves a port does, and so does a shell in a container for a workstation command.
    fn makes_room(&self) -> bool {
        let front = self.machine.front(self.shell);
        self.clients.all.iter().any(|client| {
            let waits = client.program.serving().is_some() || client.program.waits() == Some(true);
            waits && front.contains(&client.id)
        })
    }

    /// Moves the foreground command to the background if it yields or is waiting for input. Returns
    /// whether it did.
    fn make_room(&mut self) -> bool {
        if !self.makes_room() && self.machine.awaits(self.shell).is_none() {
            return false;
        }
        let line = self.runs.clone().unwrap_or_default();
        let parted = self.machine.put_behind(self.shell, line, &mut self.world);
        if let (Some(id), Some(client)) = (parted, self.clients.get(self.shell)) {
            client.id = id;
        }
        self.behind.extend(parted);
        true
    }

    fn interrupt(&mut self, now: Time, out: &mut Out) {
        self.typed.cut_front(self.typed.end());
        let rests = self.machine.is_resting(self.shell);
        let front = self.machine.front(self.shell);
        let prompt = self.prompt_inside().cloned().unwrap_or_default();
        let inside = self.clients.all.iter_mut().find_map(|client| {
            let waits = client.program.waits()?;
            let is_meant = rests || front.contains(&client.id);
            is_meant.then(|| (client.id, waits, client.program.interrupt(out)))
        });
        match inside {
            Some((_, true, true)) => return self.begin(now, &prompt, "^C"),
            Some((_, false, true)) => return self.world.screen.interrupted(),
            Some((id, _, false)) if rests => return self.machine.interrupt(id, &mut self.world),
            _ if !rests => {
                self.world.screen.interrupted();
                return self.machine.interrupt(self.shell, &mut self.world);
            }
            _ => {}
        }
        let prompt = if self.begun.take().is_some() { "> " } else { PROMPT };
        self.begin(now, prompt, "^C");
        self.world.screen.end(now, 130);
        if let Some(id) = self.behind.pop() {
            self.machine.signal(id, "INT", false);
        }
    }
}

/// Returns whether a line starts a program that containers lack. Such a line runs on the
/// workstation even while a container shell is open, as if typed in another terminal. The page
/// types such lines too, including `clear`.
fn is_for_this_machine(line: &str) -> bool {
    const PROGRAMS: [&str; 5] = ["kubectl", "k", "etcdctl", "etcdutl", "clear"];
    line.split_whitespace().next().is_some_and(|program| PROGRAMS.contains(&program))
}

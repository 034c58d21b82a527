//! The person's terminal: a screen, files, a shell, and the programs it starts.
//!
//! Models bash with kubectl, etcdctl and etcdutl on a machine outside the cluster. The shell and
//! its filters are those of every [`Machine`], around which [`world`] is; kubectl and its like are
//! [`clients`], which send their requests over the network and take simulated time. What is typed
//! meanwhile waits, as in a real terminal. `ssh` leads a process to a machine of the cluster
//! ([`host`]), where it goes on as a shell of that.
//!
//! Invariant: it knows of the cluster what the API server and etcd tell it. No line makes it panic,
//! hang or grow without bound.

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

/// What stands before a line that is typed.
pub const PROMPT: &str = "$ ";
/// How many lines may wait to be run.
const TYPED_MAX: usize = 100;
/// What ends a text that is typed into a program.
const END: &str = "^D";
/// The URL by which the kubeconfig knows the cluster.
const SERVER: &str = "https://127.0.0.1:6443";

/// What happens to the terminal.
#[derive(Clone, Debug)]
pub enum Input {
    /// It is switched on.
    Start,
    /// The server says something.
    Message(ToClient),
    /// The connection to the server is gone.
    Disconnected,
    /// A member of etcd answers.
    Answer(u32, Box<store::Response<Stored>>),
    /// A member of etcd tells of changes.
    Changes(u32, Result<store::Events<Stored>, store::Cancelled>),
    /// The connection to a member of etcd is gone.
    StoreGone(Address),
    /// A timer has gone off.
    Timer(Timer),
    /// A person types a line, or pastes several at once.
    Line(Str),
    /// A person writes a file; a text that is empty takes it away.
    File {
        /// Its name.
        name: Str,
        /// What is in it.
        text: Str,
    },
    /// A person presses ^C.
    Interrupt,
}

/// The timer of the machine.
pub const MACHINE: Timer = Timer(0);

/// The terminal.
#[derive(Clone, Debug)]
pub struct Terminal {
    world: World,
    /// All processes, the shell among them.
    machine: Machine,
    /// The programs that they wait for.
    clients: Clients,
    /// The shell that a person types into.
    shell: u32,
    /// Lines that wait to be run.
    typed: Log<Str>,
    /// The beginning of a command that has not been typed to its end.
    begun: Option<String>,
    /// The line that runs.
    runs: Option<Str>,
    /// What serves something, and has made room for other lines.
    behind: Vec<u32>,
    /// When the machine goes on by itself.
    alarm: Option<Time>,
    /// The map that the deprecated `files` lends out, until the next input.
    home_files: OnceLock<Map<Str, Str>>,
}

impl Terminal {
    /// A terminal whose kubectl talks to `server`, and whose etcdctl finds its members by `hosts`.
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

    /// The copy of etcd's database in a file, or that a data directory was restored from.
    pub fn backup(&self, name: &str) -> Option<Arc<Backup<Stored>>> {
        let (place, path) = self.world.find(name);
        let files = self.world.files_at(place);
        let text = files.get(path).or_else(|| files.get(&format!("{path}/{DATABASE}")))?;
        match self.clients.copies.read(text) {
            Content::Whole(copy) => Some(copy),
            Content::Altered(_) | Content::Other => None,
        }
    }

    /// What a person sees.
    pub fn screen(&self) -> &Screen {
        &self.world.screen
    }

    /// The text of a file, by its path from the folder that a person begins in.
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

    /// Whether a command runs that has to end before the next. One that serves something goes on
    /// in the background when the next is typed, as if that were typed in another terminal; who
    /// reads what is typed waits for it.
    pub fn busy(&self) -> bool {
        let rests = self.machine.is_resting(self.shell);
        !rests && !self.makes_room() && self.machine.awaits(self.shell).is_none()
    }

    /// Whether the line typed next is for a program in a container, unless it is for this machine.
    pub fn is_in_container(&self) -> bool {
        self.prompt_inside().is_some()
    }

    /// The prompt of that program.
    pub fn prompt_inside(&self) -> Option<&Str> {
        self.clients.all.iter().find_map(|client| client.program.prompt())
    }

    /// The prompt of the machine to which the person is logged in, if they are.
    pub fn prompt_away(&self) -> Option<String> {
        let (place, shell) = self.machine.reader(self.shell)?;
        Some(self.world.hosts.get(&place)?.prompt(&shell.here))
    }

    /// What Tab makes of `line`; `objects` are those of a resource.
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

    /// The file that a person is to edit for a program that waits, if one does.
    pub fn editing(&self) -> Option<&Str> {
        self.clients.editing()
    }

    /// Whether several programs run that talk to a server.
    pub fn runs_beside(&self) -> bool {
        self.clients.all.len() > 1
    }

    /// How many processes have been started that talk to a server.
    pub fn processes(&self) -> u32 {
        self.clients.started
    }

    /// Whether a program wants to talk to somebody on the network.
    pub fn has_calls(&self) -> bool {
        !self.world.calls.is_empty()
    }

    /// What programs want of others on the network, each with a number, since this was last taken.
    pub fn take_calls(&mut self) -> Vec<(u32, Option<HostId>, Want)> {
        let made = std::mem::take(&mut self.world.calls);
        let taken = made.iter().map(|call| (call.number, call.from, call.want.clone())).collect();
        self.world.asked.extend(made);
        taken
    }

    /// Says what came of such a call. Its program learns of it with [`MACHINE`] at that time.
    pub fn hear(&mut self, number: u32, at: Time, heard: Heard) {
        if let Some(call) = self.world.asked.iter_mut().find(|call| call.number == number) {
            call.heard = Some((at, heard));
        }
    }

    /// Programs learn what came of their calls.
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

    /// Something happens.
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
                // Who reads what is typed takes one line at a time.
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

    /// Lets everything happen that happens now.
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

    /// Ends the line that runs, if that is over.
    fn end_line(&mut self, now: Time, out: &mut Out) -> bool {
        let end = self.machine.take_end(self.shell);
        if end.is_some() {
            // Whoever leaves the last shell opens another terminal.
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

    /// A line is typed.
    fn begin(&mut self, now: Time, prompt: &str, line: &str) {
        if self.runs.is_some() {
            self.world.screen.end(now, 0);
        }
        self.world.screen.begin(now, prompt, line);
    }

    /// Runs the line that was typed first, if that can be done now.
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
            // The shell itself stays.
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

    /// Whether a line names a file of this machine: the page types such lines.
    fn names_file(&self, line: &str) -> bool {
        line.split_whitespace().any(|word| self.world.files.get(&whole(HOME, word)).is_some())
    }

    /// Hands a line to the shell, as soon as all is there that belongs to it.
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

    /// Whether what runs would make room for a line that is typed next: what serves something does,
    /// and so does a shell in a container for what is meant for this machine.
    fn makes_room(&self) -> bool {
        let front = self.machine.front(self.shell);
        self.clients.all.iter().any(|client| {
            let waits = client.program.serving().is_some() || client.program.waits() == Some(true);
            waits && front.contains(&client.id)
        })
    }

    /// Has what runs go on behind the line that is typed next, if it makes room.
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

/// Whether a line is for a program that containers do not have: it is run beside a shell in one, as
/// if it were typed in another terminal. The page itself types such lines, also to clear its
/// screen.
fn is_for_this_machine(line: &str) -> bool {
    const PROGRAMS: [&str; 5] = ["kubectl", "k", "etcdctl", "etcdutl", "clear"];
    line.split_whitespace().next().is_some_and(|program| PROGRAMS.contains(&program))
}

//! The programs that run beside the machine: each is what one of its processes waits for.
//!
//! What they print goes where the streams of their processes go, and their exit codes become those
//! of the processes. Invariant: a program whose process is gone, or does something else by now,
//! hangs up.

use std::sync::Arc;

use super::curl;
use super::program::Program;
use super::world::{Begun, World};
use super::{Out, Record};
use crate::trust;
use orrery_api::{Str, quote};
use orrery_cli_runtime::files::{Files, HOME};
use orrery_cli_runtime::screen::{Piece, Stream};
use orrery_cli_runtime::{Event, Saved, Step};
use orrery_etcdctl::snapshot::copies::{self, Copies};
use orrery_etcdctl::{self as etcdctl, Hosts};
use orrery_kubectl::config::KubeConfig;
use orrery_kubectl::process::{self as kubectl, Start};
use orrery_programs::files::{Files as _, Kind, folder_of, whole};
use orrery_programs::shell::Shell;
use orrery_programs::{self as programs, Input, Machine, Seat, World as _, words_of};
use orrery_sim::{Address, Duration, Map};

/// How long kubectl takes to begin: reading its configuration and what the server serves. With it
/// every command takes at least a tenth of a second.
const STARTUP: Duration = Duration::from_millis(100);

/// A program that a process waits for.
#[derive(Clone, Debug)]
pub struct Client {
    /// The process.
    pub id: u32,
    /// The place of the machine on which it is.
    place: u16,
    /// The program.
    pub program: Program,
    /// The process in which a text is edited for it, the name of that editor, and the file.
    editor: Option<(u32, Str, String)>,
}

/// The programs that run, and what they find around them.
#[derive(Clone, Debug)]
pub struct Clients {
    /// Those that run.
    pub all: Vec<Client>,
    /// The copies of etcd's database that files stand for.
    pub copies: Copies,
    /// The kubeconfig.
    pub config: Arc<KubeConfig>,
    /// How many have been started that talk to a server.
    pub started: u32,
    /// The files in containers, by their hosts.
    inside: Map<Str, Files>,
    hosts: Hosts,
    /// Where the API server is, by the URL that the kubeconfig has for it.
    servers: Arc<[(Str, Address)]>,
}

impl Clients {
    /// No programs; those that come find the API server and the members of etcd there.
    pub fn new((url, server): (&'static str, Address), hosts: Hosts) -> Self {
        Self {
            all: Vec::new(),
            copies: Copies::default(),
            config: Arc::new(KubeConfig::administrator(url)),
            started: 0,
            inside: Map::default(),
            hosts,
            servers: [(Str::new_static(url), server)].into(),
        }
    }

    /// The members of etcd, as a variable names them.
    pub fn endpoints(&self) -> Str {
        self.hosts.endpoints()
    }

    /// The program that a process waits for.
    pub fn get(&mut self, id: u32) -> Option<&mut Client> {
        self.all.iter_mut().find(|client| client.id == id)
    }

    /// The file that a person is to edit, by its path from where they began.
    pub fn editing(&self) -> Option<&Str> {
        self.all.iter().find_map(|client| match &client.program {
            Program::Editor(name) => Some(name),
            _ => None,
        })
    }

    /// The person has edited that file.
    pub fn edited(&mut self, text: Str, machine: &mut Machine, world: &mut World) {
        let is_editor = |client: &Client| matches!(client.program, Program::Editor(_));
        let Some(at) = self.all.iter().position(is_editor) else { return };
        let Client { id, program, .. } = self.all.remove(at);
        let Program::Editor(name) = program else { return };
        let (place, path) = world.find(&name);
        let written = world.files_at_mut(place).put(&whole(HOME, path), text);
        machine.finish(id, i32::from(written.is_err()));
    }

    /// Tells all programs that something has happened.
    pub fn tell(&mut self, event: &Event, machine: &mut Machine, world: &mut World, out: &mut Out) {
        for id in self.all.iter().map(|client| client.id).collect::<Vec<_>>() {
            self.tell_one(id, event.clone(), machine, world, out);
        }
    }

    fn tell_one(
        &mut self,
        id: u32,
        event: Event,
        machine: &mut Machine,
        world: &mut World,
        out: &mut Out,
    ) {
        let now = world.now();
        let Some(client) = self.get(id) else { return };
        let Step { printed, exit, exec, edits, saved } = client.program.handle(now, event, out);
        printed.iter().for_each(|piece| say(id, piece, machine, world));
        if let Some((name, text)) = edits {
            return self.edit(id, (name, text), machine, world, out);
        }
        let Some(code) = exit else { return };
        let Some(at) = self.all.iter().position(|client| client.id == id) else { return };
        let Client { program: ended, place, .. } = self.all.remove(at);
        match ended.config() {
            Some(config) if place == 0 => self.config = config.clone(),
            Some(config) => world.write_kubeconfig(place, config),
            None => {}
        }
        saved.into_iter().for_each(|saved| self.keep((ended.inside(), place), saved, world));
        let Some(exec) = exec else { return machine.finish(id, code) };
        let Some(host) = &exec.host else { return machine.go_on(id, &exec.words) };
        self.started += 1;
        let start = etcdctl::Start {
            words: exec.words.clone(),
            host: self.hosts.find(host),
            variables: Map::new(),
            files: self.inside.get(host).cloned().unwrap_or_default(),
            copies: self.copies.clone(),
            hosts: self.hosts.clone(),
            stdin: ended.stdin().filter(|_| exec.stdin),
            number: self.started,
            needs_certificates: false,
            inside: Some(host.clone()),
        };
        let program = Program::Etcdctl(etcdctl::Process::start(start, now, out));
        self.all.push(Client { id, place, program, editor: None });
    }

    /// Keeps a copy of etcd's database, with the file that stands for it: on this machine, or in a
    /// container of a host.
    fn keep(
        &mut self,
        (inside, place): (Option<&Str>, u16),
        (name, copy): Saved,
        world: &mut World,
    ) {
        let files = match inside {
            None => world.files_at_mut(place),
            Some(host) => self.inside.entry_or(host.clone(), Files::default),
        };
        // Without room there is no file, and soon no copy.
        _ = files.put(&name, copies::text_of(&copy));
        if let Some(folder) = name.strip_suffix(copies::DATABASE) {
            for beside in copies::BESIDE {
                let path = files.path(&format!("{folder}{beside}"));
                _ = files.make_folder(folder_of(&path));
                _ = files.write(&path, Kind::Bytes(64_000));
            }
        }
        self.copies.keep(copy);
        let hosts = world.hosts.values().map(|host| &host.files);
        let all = self.inside.values().chain([&world.files]).chain(hosts);
        self.copies.forget(all.flat_map(Files::texts));
    }

    /// Starts the editor for a text that a program wants to be changed.
    fn edit(
        &mut self,
        id: u32,
        (name, text): (Str, Str),
        machine: &mut Machine,
        world: &mut World,
        out: &mut Out,
    ) {
        let Some(shell) = machine.shell(id).cloned() else { return };
        let named =
            |name: &&str| shell.exported().find(|(known, it)| known == name && !it.is_empty());
        let editor = ["KUBE_EDITOR", "EDITOR"].iter().find_map(named);
        let editor = editor.map_or(Str::new_static("vi"), |(_, editor)| editor.clone());
        let place = machine.place(id);
        let path = whole(if place == 0 { HOME } else { "/tmp" }, &name);
        let line = format!("{editor} {path}");
        // Only what has quotes in it is read by a shell.
        let words = match editor.contains(['"', '\'', '\\']) {
            true => vec!["bash".into(), "-c".into(), line.into()],
            false => words_of(line),
        };
        let is_file = world.files_at(place).entry(&whole(&shell.here, &words[0])).is_ok();
        if !world.has(&words[0]) && !is_file {
            let why = format!("unable to launch the editor {}", quote(&editor));
            return self.tell_one(id, Event::EditorFailed(why.into()), machine, world, out);
        }
        _ = world.files_at_mut(place).put(&path, text);
        let seat = Seat { place, ..Seat::default() };
        let process = machine.start(seat, shell, &words, &Input::Nothing);
        if let Some(client) = self.get(id) {
            client.editor = Some((process, editor, path));
        }
    }

    /// Starts what the machine has begun with, and ends what it has left. Says whether there was
    /// anything to do.
    pub fn tend(&mut self, machine: &mut Machine, world: &mut World, out: &mut Out) -> bool {
        let (begun, before) = (std::mem::take(&mut world.begun), self.all.len());
        let mut has_ended = false;
        for client in std::mem::take(&mut self.all) {
            let is_over = !machine.is_outside(client.id);
            if is_over || begun.iter().any(|begun| begun.id == client.id) {
                self.leave(client, machine, world, out);
            } else {
                self.all.push(client);
            }
        }
        let edits = self.all.iter_mut().filter_map(|client| {
            let end = machine.take_end(client.editor.as_ref()?.0)?;
            Some((client.id, client.place, end.code, client.editor.take()?))
        });
        for (id, place, code, (_, editor, path)) in edits.collect::<Vec<_>>() {
            let files = world.files_at_mut(place);
            let text = files.get(&path).cloned().unwrap_or_default();
            _ = files.remove(&path);
            let why = || format!("there was a problem with the editor {}", quote(&editor)).into();
            let event = if code == 0 { Event::Edited(text) } else { Event::EditorFailed(why()) };
            self.tell_one(id, event, machine, world, out);
            has_ended = true;
        }
        let is_busy = has_ended || !begun.is_empty() || self.all.len() != before;
        for begun in begun {
            let Some(shell) = machine.shell(begun.id).cloned() else { continue };
            let (id, place) = (begun.id, begun.place);
            let program = self.start(begun, &shell, machine, world, out);
            self.all.push(Client { id, place, program, editor: None });
        }
        let serving = |client: &Client| client.program.serving().cloned();
        world.served = self.all.iter().filter_map(serving).collect();
        is_busy
    }

    /// Ends a program whose process does not wait for it any longer.
    fn leave(&self, mut client: Client, machine: &mut Machine, world: &mut World, out: &mut Out) {
        client.program.hang_up(out);
        if let Some((editor, _, path)) = client.editor {
            machine.signal(editor, "KILL", false);
            _ = world.files_at_mut(client.place).remove(&path);
        }
    }

    /// Who forwards a port says that somebody has come.
    fn tell_forwarded(&self, port: u16, machine: &mut Machine, world: &mut World) {
        let forwards =
            |client: &&Client| client.program.serving().is_some_and(|it| it.port() == port);
        if let Some(client) = self.all.iter().find(forwards) {
            let line = Piece::out(format!("Handling connection for {port}\n"));
            say(client.id, &line, machine, world);
        }
    }

    fn start(
        &mut self,
        Begun { place, words, input, .. }: Begun,
        shell: &Shell,
        machine: &mut Machine,
        world: &mut World,
        out: &mut Out,
    ) -> Program {
        let now = world.now();
        let mut files = world.files_at(place).clone();
        files.here = shell.here.clone();
        let piped = input.iter().map(|text| ("/dev/stdin".to_owned(), text));
        for (path, text) in shell.all_given().chain(piped) {
            _ = files.put(&path, text.clone());
        }
        let name = words[0].rsplit('/').next().unwrap_or_default();
        if matches!(name, "nano" | "vi" | "vim") {
            return editor(&files.path(words.last().map_or("", Str::as_str)), place, world);
        }
        self.started += 1;
        out.record(Record::Started { words: words.join(" ").into() });
        if etcdctl::is_program(name) {
            let exported = shell.exported().map(|(name, value)| (name.clone(), value.clone()));
            let start = etcdctl::Start {
                words: words.iter().map(Str::to_string).collect(),
                host: Some(world.hosts.get(&place).map_or(self.hosts.own, |host| host.id)),
                variables: exported.collect(),
                files,
                copies: self.copies.clone(),
                hosts: self.hosts.clone(),
                stdin: input,
                number: self.started,
                needs_certificates: place > 0,
                inside: None,
            };
            return Program::Etcdctl(etcdctl::Process::start(start, now, out));
        }
        let mut args: Vec<String> = words[1..].iter().map(Str::to_string).collect();
        let mut curls = None;
        if name == "curl"
            && let Some(aim) = curl::aim(&words[1..], &world.served)
        {
            args = vec!["get".to_owned(), "--raw".to_owned(), aim.fetch.request.path.to_string()];
            curls = Some(Arc::new(aim.fetch));
            if let Some(port) = aim.forwards {
                self.tell_forwarded(port, machine, world);
            }
        }
        let (config, servers) = match world.hosts.get(&place) {
            Some(host) => (host.kubeconfig(shell).into(), host.servers.clone()),
            None => (self.config.clone(), self.servers.clone()),
        };
        let start = Start {
            args,
            stdin: input,
            files,
            config,
            servers,
            certificates: trust::certificates(&world.hosts),
            number: self.started,
            startup: if curls.is_some() { Duration::from_millis(1) } else { STARTUP },
            curls,
            taken: world.served.iter().map(|served| served.port()).collect(),
        };
        Program::Kubectl(kubectl::Process::start(start, now, out))
    }
}

/// The page's editor, opened for the file at a path of the machine at a place.
fn editor(path: &str, place: u16, world: &World) -> Program {
    if let Some(host) = world.hosts.get(&place) {
        return Program::Editor(format!("{}:{path}", host.place.hostname).into());
    }
    let below = path.strip_prefix(HOME).and_then(|path| path.strip_prefix('/'));
    Program::Editor(below.unwrap_or(path).into())
}

/// A program prints something, to wherever that goes.
fn say(id: u32, piece: &Piece, machine: &mut Machine, world: &mut World) {
    let stream = match piece.stream {
        Stream::Err => programs::Stream::Err,
        Stream::Out | Stream::Typed => programs::Stream::Out,
    };
    world.said = Some(piece.text.clone());
    machine.tell(id, stream, piece.text.as_str(), world);
    world.said = None;
}

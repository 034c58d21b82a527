//! Client programs (kubectl, etcdctl, editors), each run on behalf of a blocked shell process.
//!
//! A client writes to its process's streams, and its exit code becomes the process's. Invariant: a
//! client whose process has exited or moved on closes its connections.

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

/// The time kubectl takes to load its configuration and discovery data. Every command therefore
/// takes at least a tenth of a second.
const STARTUP: Duration = Duration::from_millis(100);

/// A client program and the process that waits for it.
#[derive(Clone, Debug)]
pub struct Client {
    /// The process ID.
    pub id: u32,
    /// The environment ID of the machine it runs on.
    place: u16,
    pub program: Program,
    /// The editor it has launched: process ID, editor command and temporary file.
    editor: Option<(u32, Str, String)>,
}

/// The running clients and their shared state.
#[derive(Clone, Debug)]
pub struct Clients {
    pub all: Vec<Client>,
    /// The etcd snapshots that files refer to.
    pub copies: Copies,
    /// The workstation's kubeconfig.
    pub config: Arc<KubeConfig>,
    /// The number of kubectl and etcdctl processes started so far.
    pub started: u32,
    /// The files in etcd containers, by host.
    inside: Map<Str, Files>,
    hosts: Hosts,
    /// API server addresses by kubeconfig URL.
    servers: Arc<[(Str, Address)]>,
}

impl Clients {
    /// Creates an empty set whose clients use this API server and these etcd members.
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

    /// Returns the value for `ETCDCTL_ENDPOINTS`.
    pub fn endpoints(&self) -> Str {
        self.hosts.endpoints()
    }

    /// Returns the client that process `id` waits for.
    pub fn get(&mut self, id: u32) -> Option<&mut Client> {
        self.all.iter_mut().find(|client| client.id == id)
    }

    /// Returns the file open in the editor, relative to the home directory if it is below it.
    pub fn editing(&self) -> Option<&Str> {
        self.all.iter().find_map(|client| match &client.program {
            Program::Editor(name) => Some(name),
            _ => None,
        })
    }

    /// Saves the edited text and exits the editor.
    pub fn edited(&mut self, text: Str, machine: &mut Machine, world: &mut World) {
        let is_editor = |client: &Client| matches!(client.program, Program::Editor(_));
        let Some(at) = self.all.iter().position(is_editor) else { return };
        let Client { id, program, .. } = self.all.remove(at);
        let Program::Editor(name) = program else { return };
        let (place, path) = world.find(&name);
        let written = world.files_at_mut(place).put(&whole(HOME, path), text);
        machine.finish(id, i32::from(written.is_err()));
    }

    /// Passes an event to every client.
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

    /// Stores an etcd snapshot and writes the file that refers to it, on a machine or in a host's
    /// container.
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
        // On a full disk the file is not written, and the unreferenced snapshot is dropped below.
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

    /// Launches `$KUBE_EDITOR`, `$EDITOR` or `vi` on a temporary file for a client.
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
        // The editor command goes through a shell only if it has quotes or backslashes.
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

    /// Starts the requested clients, stops the abandoned ones and collects exited editors. Returns
    /// whether anything changed.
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

    /// Stops a client whose process no longer waits for it.
    fn leave(&self, mut client: Client, machine: &mut Machine, world: &mut World, out: &mut Out) {
        client.program.hang_up(out);
        if let Some((editor, _, path)) = client.editor {
            machine.signal(editor, "KILL", false);
            _ = world.files_at_mut(client.place).remove(&path);
        }
    }

    /// Makes the `kubectl port-forward` on `port` log a new connection.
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

/// Opens the page's editor on a file of the machine `env_id`.
fn editor(path: &str, place: u16, world: &World) -> Program {
    if let Some(host) = world.hosts.get(&place) {
        return Program::Editor(format!("{}:{path}", host.place.hostname).into());
    }
    let below = path.strip_prefix(HOME).and_then(|path| path.strip_prefix('/'));
    Program::Editor(below.unwrap_or(path).into())
}

/// Writes a client's output to the streams of its process.
fn say(id: u32, piece: &Piece, machine: &mut Machine, world: &mut World) {
    let stream = match piece.stream {
        Stream::Err => programs::Stream::Err,
        Stream::Out | Stream::Typed => programs::Stream::Out,
    };
    world.said = Some(piece.text.clone());
    machine.tell(id, stream, piece.text.as_str(), world);
    world.said = None;
}

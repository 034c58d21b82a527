//! Client programs (kubectl, Helm, etcdctl, editors), each run for a blocked shell process.
//!
//! A client writes to its process's streams, and its exit code becomes the process's. Invariant: a
//! client whose process has exited or moved on closes its connections.

use std::sync::Arc;

use super::program::{ClientEvent, ClientProgram};
use super::world::{ClientLaunch, NetCall, Workstation};
use super::{Out, Record};
use crate::forwarding::Served;
use crate::{kubeconfig, tls};
use orrery_api::{Str, quote};
use orrery_cli_runtime::files::{Files, HOME};
use orrery_cli_runtime::screen::{OutputChunk, Stream};
use orrery_cli_runtime::{ProcessEvent, ProcessStep};
use orrery_etcdctl::snapshot::registry::SnapshotRegistry;
use orrery_etcdctl::{self as etcdctl, Hosts};
use orrery_kubectl::process::{self as kubectl, ProcessSpec};
use orrery_sim::{Address, Duration, Map, wrap};
use orrery_userland::files::{Files as _, absolute_path};
use orrery_userland::net::NetRequest;
use orrery_userland::shell::Shell;
use orrery_userland::{self as userland, Attachment, Input, Machine, World as _, split_args};

/// The time kubectl takes to load its configuration and discovery data. Every command therefore
/// takes at least a tenth of a second.
const STARTUP: Duration = Duration::from_millis(100);
/// The time `kubectl proxy` takes to pass a request on.
const RELAY_DELAY: Duration = Duration::from_millis(1);

/// A client program and the process that waits for it.
#[derive(Clone, Debug)]
pub(crate) struct Client {
    /// The process ID.
    pub id: u32,
    /// The environment ID of the machine it runs on.
    env_id: u16,
    /// The index of the shell that started it.
    pub shell: usize,
    pub program: ClientProgram,
    /// The editor it has launched: process ID, editor command and temporary file.
    editor: Option<(u32, Str, String)>,
}

/// The running clients and their shared state.
#[derive(Clone, Debug)]
pub(crate) struct Clients {
    pub all: Vec<Client>,
    /// Whether etcdctl checks no certificate, and etcdutl no flag.
    pub is_etcd_lenient: bool,
    /// The etcd databases that files hold.
    pub snapshots: SnapshotRegistry,
    /// The number of kubectl and etcdctl processes started so far.
    pub started: u32,
    /// The files in etcd containers, by host.
    pub container_files: Map<Str, Files>,
    pub hosts: Hosts,
    /// API server addresses by kubeconfig URL.
    servers: Arc<[(Str, Address)]>,
}

impl Clients {
    /// Lets a further URL lead to the workstation's API server.
    pub(crate) fn add_url(&mut self, url: &Str) {
        let own = self.servers.iter().find(|(it, _)| it == crate::SERVER).map(|it| it.1);
        self.servers =
            self.servers.iter().cloned().chain(own.map(|it| (url.clone(), it))).collect();
    }

    /// Returns the URL that [`Self::add_url`] has added, or else the usual one.
    pub(crate) fn other_url(&self) -> Option<&str> {
        self.servers.last().map(|(url, _)| url.as_str())
    }

    /// Creates an empty set whose clients use this API server and these etcd members.
    pub(crate) fn new((url, server): (&'static str, Address), hosts: Hosts) -> Self {
        // Each master's apiserver can also be called directly.
        let masters = hosts.members.iter().filter_map(|ip| {
            let url = format!("https://{ip}:{}", server.port);
            Some((url.into(), Address::new(hosts.find(ip)?, server.port)))
        });
        let servers = masters.chain([(Str::new_static(url), server)]).collect();
        Self {
            all: Vec::new(),
            is_etcd_lenient: false,
            snapshots: SnapshotRegistry::default(),
            started: 0,
            container_files: Map::default(),
            hosts,
            servers,
        }
    }

    /// Returns the value for `ETCDCTL_ENDPOINTS`.
    pub(crate) fn endpoints(&self) -> Str {
        self.hosts.endpoints()
    }

    /// Returns the client that process `id` waits for.
    pub(crate) fn get(&mut self, id: u32) -> Option<&mut Client> {
        self.all.iter_mut().find(|client| client.id == id)
    }

    /// Returns the file open in the editor, relative to the home directory if it is below it.
    pub(crate) fn editing(&self) -> Option<&Str> {
        self.all.iter().find_map(|client| match &client.program {
            ClientProgram::Editor(name) => Some(name),
            _ => None,
        })
    }

    /// Exits the editor, after saving the edited text if there is one. Returns its shell's index.
    pub(crate) fn finish_editing(
        &mut self,
        text: Option<Str>,
        machine: &mut Machine,
        world: &mut Workstation,
    ) -> Option<usize> {
        let is_editor = |client: &Client| matches!(client.program, ClientProgram::Editor(_));
        let at = self.all.iter().position(is_editor)?;
        let Client { id, shell, program, .. } = self.all.remove(at);
        let ClientProgram::Editor(name) = program else { return None };
        let (env_id, path) = world.find(&name);
        let path = absolute_path(HOME, path);
        let written = text.map(|text| world.files_at_mut(env_id).put(&path, text));
        machine.finish(id, i32::from(written.is_some_and(|it| it.is_err())));
        Some(shell)
    }

    /// Passes an event to every client.
    pub(crate) fn dispatch(
        &mut self,
        event: &ClientEvent,
        machine: &mut Machine,
        world: &mut Workstation,
        out: &mut Out,
    ) {
        for id in self.all.iter().map(|client| client.id).collect::<Vec<_>>() {
            self.dispatch_to(id, event.clone(), machine, world, out);
        }
    }

    fn dispatch_to(
        &mut self,
        id: u32,
        event: ClientEvent,
        machine: &mut Machine,
        world: &mut Workstation,
        out: &mut Out,
    ) {
        let now = world.now();
        let Some(client) = self.get(id) else { return };
        let ProcessStep { printed, exit, exec, edits } = out.nested(|out: &mut Out| {
            let step = client.program.handle(now, event, out);
            if out.has_effects() || !step.printed.is_empty() || step.exit.is_some() {
                world.attribute(out.current(), client.shell);
            }
            step
        });
        let new = client.program.take_results();
        if !new.is_empty()
            && let Some(results) = world.results(client.shell)
        {
            results.merge(new);
        }
        world.finish_forwarded(&mut client.program, machine);
        if client.program.kubectl().is_some_and(kubectl::Process::is_relay) {
            if exit.is_some() {
                self.all.retain(|client| client.id != id);
            }
            return;
        }
        printed.iter().for_each(|piece| print(id, piece, machine, world));
        if client.program.take_certificate_error() {
            let shell = &mut world.shells[client.shell];
            shell.hints.add(crate::Hint::EtcdCertificates);
            // `snapshot save` then hangs, and the user should not have to end it to learn why.
            if exit.is_none() && !printed.is_empty() {
                shell.print_hints();
            }
        }
        let container = client.program.container_host().cloned();
        let env_id = client.env_id;
        for saved in client.program.take_saved() {
            self.save_etcd_file((container.as_ref(), env_id), saved, world);
        }
        if let Some((name, text)) = edits {
            return self.edit(id, (name, text), machine, world, out);
        }
        let Some(code) = exit else { return };
        let Some(at) = self.all.iter().position(|client| client.id == id) else { return };
        let Client { program: mut ended, env_id, .. } = self.all.remove(at);
        let code = if write_files(id, &ended.written(), machine, world) { code } else { 1 };
        let Some(exec) = exec else { return machine.finish(id, code) };
        let Some(host) = &exec.host else { return machine.exec(id, &exec.args) };
        self.started += 1;
        let files = self.container_view(host, world);
        let start = etcdctl::ProcessSpec {
            args: exec.args.clone(),
            host: self.hosts.find(host),
            variables: Map::new(),
            files,
            snapshots: self.snapshots.clone(),
            hosts: self.hosts.clone(),
            stdin: ended.stdin().filter(|_| exec.stdin),
            number: self.started,
            certificates: self.certificates(true),
            is_lenient: self.is_etcd_lenient,
            inside: Some(host.clone()),
        };
        let program =
            ClientProgram::Etcdctl(out.nested(|out| etcdctl::Process::start(start, now, out)));
        self.all.push(Client {
            id,
            env_id,
            shell: machine.channel(id) as usize,
            program,
            editor: None,
        });
    }

    /// Launches `$KUBE_EDITOR`, `$EDITOR` or `vi` on a temporary file for a client.
    fn edit(
        &mut self,
        id: u32,
        (name, text): (Str, Str),
        machine: &mut Machine,
        world: &mut Workstation,
        out: &mut Out,
    ) {
        let Some(shell) = machine.shell(id).cloned() else { return };
        let named =
            |name: &&str| shell.exported().find(|(known, it)| known == name && !it.is_empty());
        let editor = ["KUBE_EDITOR", "EDITOR"].iter().find_map(named);
        let editor = editor.map_or(Str::new_static("vi"), |(_, editor)| editor.clone());
        let env_id = machine.env_id(id);
        let path = absolute_path(if env_id == 0 { HOME } else { "/tmp" }, &name);
        let line = format!("{editor} {path}");
        // The editor command goes through a shell only if it has quotes or backslashes.
        let argv = match editor.contains(['"', '\'', '\\']) {
            true => vec!["bash".into(), "-c".into(), line.into()],
            false => split_args(line),
        };
        let is_file = world.files_at(env_id).entry(&absolute_path(&shell.cwd, &argv[0])).is_ok();
        if !world.has_program(&argv[0]) && !is_file {
            let reason = format!("unable to launch the editor {}", quote(&editor));
            return self.dispatch_to(
                id,
                ClientEvent::Kubectl(ProcessEvent::EditorFailed(reason.into())),
                machine,
                world,
                out,
            );
        }
        _ = world.files_at_mut(env_id).put(&path, text);
        let attachment = Attachment { env_id, channel: machine.channel(id) };
        let process = machine.start(attachment, shell, &argv, &Input::Null);
        if let Some(client) = self.get(id) {
            client.editor = Some((process, editor, path));
        }
    }

    /// Starts the requested clients, stops the abandoned ones and collects exited editors. Returns
    /// whether anything changed.
    pub(crate) fn reconcile(
        &mut self,
        machine: &mut Machine,
        world: &mut Workstation,
        out: &mut Out,
    ) -> bool {
        let requested = std::mem::take(&mut world.launches);
        let before = self.all.len();
        let mut has_ended = false;
        for client in std::mem::take(&mut self.all) {
            let is_abandoned = !machine.is_external(client.id);
            if is_abandoned || requested.iter().any(|requested| requested.id == client.id) {
                self.stop(client, machine, world, out);
            } else {
                self.all.push(client);
            }
        }
        let edits = self.all.iter_mut().filter_map(|client| {
            let end = machine.take_exit_status(client.editor.as_ref()?.0)?;
            Some((client.id, client.env_id, end.code, client.editor.take()?))
        });
        for (id, env_id, code, (_, editor, path)) in edits.collect::<Vec<_>>() {
            let files = world.files_at_mut(env_id);
            let text = files.get(&path).cloned().unwrap_or_default();
            _ = files.remove(&path);
            let reason =
                || format!("there was a problem with the editor {}", quote(&editor)).into();
            let event = if code == 0 {
                ProcessEvent::Edited(text)
            } else {
                ProcessEvent::EditorFailed(reason())
            };
            self.dispatch_to(id, ClientEvent::Kubectl(event), machine, world, out);
            has_ended = true;
        }
        let is_busy = has_ended || !requested.is_empty() || self.all.len() != before;
        for requested in requested {
            let Some(shell) = machine.shell(requested.id).cloned() else { continue };
            let id = requested.id;
            let env_id = requested.env_id;
            let program = self.start(requested, &shell, machine, world, out);
            self.all.push(Client {
                id,
                env_id,
                shell: machine.channel(id) as usize,
                program,
                editor: None,
            });
        }
        let serving = |client: &Client| {
            let listener = client.program.serving()?.clone();
            Some(Served { pid: client.id, env_id: client.env_id, listener })
        };
        world.served = self.all.iter().filter_map(serving).collect();
        self.forward_calls(machine, world, out) || is_busy
    }

    /// Starts the copy of a `kubectl proxy` that relays a call, whose request is in `spec`.
    pub(crate) fn start_relay(
        &mut self,
        call: &NetCall,
        spec: ProcessSpec,
        machine: &mut Machine,
        world: &mut Workstation,
        out: &mut Out,
    ) {
        let id = call.id;
        // The relay of a call that timed out may still be waiting.
        if let Some(at) = self.all.iter().position(|client| client.id == id) {
            let earlier = self.all.remove(at);
            self.stop(earlier, machine, world, out);
        }
        self.count_start();
        let shell = machine.channel(id) as usize;
        let caller = match &call.request {
            NetRequest::Http(fetch) => fetch.program(),
            _ => "kubectl proxy",
        };
        world.attribute(out.record(Record::Started { words: caller.into() }), shell);
        let now = world.now();
        let spec = ProcessSpec { number: self.started, startup: RELAY_DELAY, ..spec };
        let relay = out.nested(|out| kubectl::Process::start_relay(spec, call.number, now, out));
        let program = ClientProgram::Kubectl(relay);
        self.all.push(Client { id, env_id: machine.env_id(id), shell, program, editor: None });
    }

    /// Stops a client whose process no longer waits for it.
    fn stop(
        &self,
        mut client: Client,
        machine: &mut Machine,
        world: &mut Workstation,
        out: &mut Out,
    ) {
        client.program.hang_up(out);
        world.finish_forwarded(&mut client.program, machine);
        if let Some((editor, _, path)) = client.editor {
            machine.signal(editor, "KILL", false);
            _ = world.files_at_mut(client.env_id).remove(&path);
        }
    }

    /// Counts a new process. It skips the numbers whose responses a running kubectl would take for
    /// its own.
    fn count_start(&mut self) {
        let running = || self.all.iter().filter_map(|client| client.program.kubectl());
        let is_free = |number: &u32| !running().any(|it| it.shares_request_ids(*number));
        let next = self.started + 1;
        self.started = (next..).take(self.all.len() + 1).find(is_free).unwrap_or(next);
    }

    fn start(
        &mut self,
        ClientLaunch { id, env_id, argv, input, downloads }: ClientLaunch,
        shell: &Shell,
        machine: &mut Machine,
        world: &mut Workstation,
        out: &mut Out,
    ) -> ClientProgram {
        let now = world.now();
        let files = process_files(world.files_at(env_id), shell, input.as_ref());
        let name = argv[0].rsplit('/').next().unwrap_or_default();
        if matches!(name, "nano" | "vi" | "vim") {
            return editor(&files.path(argv.last().map_or("", Str::as_str)), env_id, world);
        }
        self.count_start();
        let at = machine.channel(id) as usize;
        world.attribute(out.record(Record::Started { words: argv.join(" ").into() }), at);
        if etcdctl::is_program(name) {
            let start = etcdctl::ProcessSpec {
                args: argv.iter().map(Str::to_string).collect(),
                host: Some(world.hosts.get(&env_id).map_or(self.hosts.own, |host| host.id)),
                variables: shell.exported().map(|(k, v)| (k.clone(), v.clone())).collect(),
                files,
                snapshots: self.snapshots.clone(),
                hosts: self.hosts.clone(),
                stdin: input,
                number: self.started,
                certificates: match env_id {
                    0 => etcdctl::Certificates::Implied,
                    _ => self.certificates(false),
                },
                is_lenient: self.is_etcd_lenient,
                inside: None,
            };
            let process = out.nested(|out| etcdctl::Process::start(start, now, out));
            return ClientProgram::Etcdctl(process);
        }
        let args: Vec<String> = argv[1..].iter().map(Str::to_string).collect();
        let servers = world.hosts.get(&env_id).map_or(&self.servers, |host| &host.servers).clone();
        let start = ProcessSpec {
            args,
            stdin: input,
            downloads,
            files,
            search_path: shell.get("PATH").into(),
            kubeconfigs: kubeconfig::names(shell, env_id),
            config: Arc::default(),
            servers,
            // The workstation's address for the cluster is a forwarded port, which no certificate
            // names.
            certificates: match world.hosts.contains_key(&env_id) {
                true => tls::certificates(&world.hosts),
                false => Arc::default(),
            },
            number: self.started,
            startup: STARTUP,
            curl_fetch: None,
            ports_in_use: world.ports_in_use(env_id),
        };
        let mut process = out.nested(|out| match name {
            "helm" => orrery_helm::start(start, shell, now, out),
            _ => kubectl::Process::start(start, now, out),
        });
        process.is_redirected = machine.is_redirected(id);
        let manifests = if name == "helm" { Vec::new() } else { process.manifests() };
        manifests.iter().for_each(|(name, text)| world.shells[at].hints.check_manifest(name, text));
        ClientProgram::Kubectl(process)
    }
}

/// Returns a machine's files as a process sees them: with its directory and its open streams.
fn process_files(files: &Files, shell: &Shell, input: Option<&Str>) -> Files {
    let mut files = files.clone();
    files.cwd = shell.cwd.clone();
    let piped = input.map(|text| ("/dev/stdin".to_owned(), text));
    for (path, text) in shell.all_fd_files().chain(piped) {
        _ = files.put(&path, text.clone());
    }
    files
}

/// Opens the page's editor on a file of the machine `env_id`.
fn editor(path: &str, env_id: u16, world: &Workstation) -> ClientProgram {
    if let Some(host) = world.hosts.get(&env_id) {
        return ClientProgram::Editor(format!("{}:{path}", host.env.hostname).into());
    }
    let below = path.strip_prefix(HOME).and_then(|path| path.strip_prefix('/'));
    ClientProgram::Editor(below.unwrap_or(path).into())
}

/// Writes the files that a client leaves behind. Returns whether it could.
fn write_files(
    id: u32,
    written: &[(String, Str)],
    machine: &mut Machine,
    world: &mut Workstation,
) -> bool {
    let cwd = machine.shell(id).map(|shell| shell.cwd.clone()).unwrap_or_default();
    written.iter().all(|(name, text)| {
        let files = world.files_at_mut(machine.env_id(id));
        let path = absolute_path(&cwd, name);
        let result = match name.ends_with('/') {
            true => files.insert_with_parents(&path, userland::files::Entry::dir()),
            false => files.put(&path, text.clone()),
        };
        let report = |error| OutputChunk::err(wrap!(error, "Error: open {path}: {error}\n"));
        result.map_err(|error| print(id, &report(error), machine, world)).is_ok()
    })
}

/// Writes a client's output to the streams of its process.
fn print(id: u32, piece: &OutputChunk, machine: &mut Machine, world: &mut Workstation) {
    let stream = match piece.stream {
        Stream::Err => userland::Stream::Err,
        Stream::Out | Stream::Typed => userland::Stream::Out,
    };
    world.rich_text = Some(piece.text.clone());
    machine.write_output(id, stream, piece.text.printout(), world);
    world.rich_text = None;
}

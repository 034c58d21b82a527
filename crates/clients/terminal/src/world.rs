//! The workstation as its processes see it: a screen, files and the installed programs.
//!
//! Models Debian with kubectl and the etcd clients. Programs that contact a server are only queued
//! here; [`Clients`](super::clients::Clients) starts them. A process in an SSH session sees that
//! [`RemoteMachine`] instead, with the same screen.

use std::net::Ipv4Addr;

use super::host::{self, HostRequest, HostRequests, RemoteMachine};
use super::runs::Runs;
use super::shells::{ShellState, number_at};
use crate::forwarding::{ForwardedCall, Served, is_localhost};
use orrery_api::Str;
use orrery_cli_runtime::files::{Files, USER};
use orrery_cli_runtime::results::{MissingProgram, Results};
use orrery_cli_runtime::screen::{OutputChunk, Stream};
use orrery_cli_runtime::text::Text;
use orrery_kubectl::manifests::Download;
use orrery_sim::{HostId, RecordId, Time, VecMap, wrap};
use orrery_userland::files::{Entry, FileKind, FsError};
use orrery_userland::net::{ClientEnv, NetRequest, NetResult};
use orrery_userland::shell::{Dialect, Shell};
use orrery_userland::{self as userland, Attachment, Flavour, ProcessEnv, ProgramState};

/// The programs that the terminal implements itself.
const TERMINAL_PROGRAMS: [&str; 31] = [
    "cloud",
    "curl",
    "docker",
    "etcdctl",
    "etcdutl",
    "git",
    "helm",
    "help",
    "history",
    "killall",
    "kind",
    "kubectl",
    "minikube",
    "nano",
    "nc",
    "openssl",
    "pgrep",
    "pidof",
    "ping",
    "pkill",
    "scp",
    "ssh",
    "ssh-copy-id",
    "ssh-keygen",
    "sshpass",
    "telnet",
    "traffic",
    "vi",
    "vim",
    "virsh",
    "wget",
];
/// Shells and process utilities, in addition to the common programs.
const PROCESS_UTILS: [&str; 11] =
    ["bash", "dash", "nice", "nohup", "sh", "sleep", "sudo", "timeout", "watch", "xargs", "yes"];
/// BIND's tools, which a machine can install.
const DNS_TOOLS: [&str; 3] = ["dig", "host", "nslookup"];
/// The local port that leads to the API server.
const SERVER_PORT: u16 = 6443;
/// The workstation's `/etc/hosts`. The machines also consult it, so it names no host.
const HOSTS: &str = "127.0.0.1\tlocalhost\n::1\t\tlocalhost ip6-localhost ip6-loopback\n";
/// The escape sequences that clear the screen and then the scrollback.
const CLEAR: [&str; 2] = ["\u{1b}[2J", "\u{1b}[3J"];

/// A client program that is waiting to be started.
#[derive(Clone, Debug)]
pub(crate) struct ClientLaunch {
    /// The ID of the waiting process.
    pub id: u32,
    /// The environment ID of the machine it runs on.
    pub env_id: u16,
    pub argv: Vec<Str>,
    /// The piped input.
    pub input: Option<Str>,
    /// The outcomes so far of the addresses that it reads.
    pub downloads: Vec<Download>,
}

/// A network request that a process is blocked on.
#[derive(Clone, Debug)]
pub(crate) struct NetCall {
    /// The ID of the waiting process.
    pub id: u32,
    /// The call number.
    pub number: u32,
    pub request: NetRequest,
    /// The cluster machine it runs on; `None` for the workstation.
    pub from: Option<HostId>,
    /// The result and its delivery time, once known.
    pub result: Option<(Time, NetResult)>,
}

/// The workstation, and the machines that the user has logged in to.
#[derive(Clone, Debug)]
pub(crate) struct Workstation {
    /// The shells by index, including closed ones.
    pub shells: Vec<ShellState>,
    /// The index of the shell whose screen receives output.
    pub current_shell: usize,
    pub runs: Runs,
    /// The workstation's files.
    pub files: Files,
    /// Client programs waiting to be started.
    pub launches: Vec<ClientLaunch>,
    /// Calls that have not been taken yet.
    pub calls: Vec<NetCall>,
    /// Calls that have been taken and await their results.
    pub inflight: Vec<NetCall>,
    /// The number of the latest call.
    last_call: u32,
    /// The text being printed, with its links.
    pub rich_text: Option<Text>,
    /// The local ports that kubectl serves.
    pub served: Vec<Served>,
    /// The local ports that lead to a machine.
    pub mapped_ports: Vec<u16>,
    /// The calls in flight that have yet to be handed to the kubectl that serves their port.
    pub forwarded: Vec<ForwardedCall>,
    /// The ID and command of each workstation process.
    pub running: Vec<userland::ProcessEntry>,
    /// The machines that the user has logged in to, by environment ID.
    pub hosts: VecMap<u16, RemoteMachine>,
    pub host_requests: HostRequests,
    /// The network programs that have started and have not been taken yet.
    pub attempts: Vec<crate::Attempt>,
    env: ProcessEnv,
    /// The environment ID of the process that is currently running.
    current_env_id: u16,
}

impl Default for Workstation {
    fn default() -> Self {
        let env = ProcessEnv {
            hostname: "workstation".into(),
            fqdn: "workstation".into(),
            address: "127.0.1.1".into(),
            uid: USER,
            gid: USER,
            groups: Vec::new(),
            flavour: Flavour::Gnu,
            // The page handles echo and prompts itself.
            has_terminal: false,
        };
        let mut files = Files::default();
        // Guides install their plugins here.
        _ = files.insert_with_parents("/usr/local/bin", Entry::dir());
        _ = files.insert_with_parents("/etc/hosts", Entry::text(HOSTS));
        Self {
            shells: vec![ShellState::default()],
            current_shell: 0,
            runs: Runs::default(),
            files,
            launches: Vec::new(),
            calls: Vec::new(),
            inflight: Vec::new(),
            last_call: 0,
            rich_text: None,
            served: Vec::new(),
            mapped_ports: Vec::new(),
            forwarded: Vec::new(),
            running: Vec::new(),
            hosts: VecMap::new(),
            host_requests: HostRequests::default(),
            attempts: Vec::new(),
            env,
            current_env_id: 0,
        }
    }
}

/// Returns the names of all programs and builtins.
pub fn names() -> impl Iterator<Item = &'static str> {
    let common = userland::names().filter(|name| *name != "[");
    common.chain(userland::shell::names()).chain(PROCESS_UTILS).chain(TERMINAL_PROGRAMS)
}

/// Returns whether kubectl or an etcd tool reads stdin with these arguments.
fn reads_stdin(program: &str, args: &[Str]) -> bool {
    let before_dashes = args.iter().take_while(|arg| *arg != "--");
    if program == "kubectl" {
        const FLAGS: [&str; 7] = ["-", "-f-", "--filename=-", "-i", "-it", "-ti", "--stdin"];
        let mut before_dashes = before_dashes;
        return before_dashes
            .any(|arg| FLAGS.contains(&arg.as_str()) || arg.ends_with("/dev/stdin"));
    }
    let operands: Vec<&Str> = before_dashes.filter(|arg| !arg.starts_with('-')).collect();
    matches!(&operands[..], [verb, ..] if *verb == "txn")
        || matches!(&operands[..], [verb] | [verb, _] if *verb == "put")
}

impl Workstation {
    /// Notes that a record belongs to the shell at this index, unless there is no other.
    pub(crate) fn attribute(&mut self, record: RecordId, at: usize) {
        if self.shells.len() > 1 {
            self.runs.attribute(record, number_at(at));
        }
    }

    /// Returns the results of the line that started last in the shell at this index.
    pub(crate) fn results(&mut self, at: usize) -> Option<&mut Results> {
        self.runs.results_mut(self.shells.get(at)?.run?)
    }

    /// Returns the files of the machine `env_id`.
    pub(crate) fn files_at(&self, env_id: u16) -> &Files {
        self.hosts.get(&env_id).map_or(&self.files, |host| &host.files)
    }

    pub(crate) fn files_at_mut(&mut self, env_id: u16) -> &mut Files {
        self.hosts.get_mut(&env_id).map_or(&mut self.files, |host| &mut host.files)
    }

    /// Splits a name such as `node-1:/etc/hosts` into environment ID and path. Other names are on
    /// the workstation.
    pub(crate) fn find<'a>(&self, name: &'a str) -> (u16, &'a str) {
        let remote = name.split_once(':').filter(|(_, path)| path.starts_with('/'));
        let known = remote.and_then(|(host, path)| {
            let mut hosts = self.hosts.iter();
            Some((*hosts.find(|(_, it)| it.env.hostname == host)?.0, path))
        });
        known.unwrap_or((0, name))
    }

    /// Saves a file from the page. Empty text deletes it.
    pub(crate) fn save_file(&mut self, name: &str, text: Str) {
        use userland::Files as _;
        let (env_id, name) = self.find(name);
        let files = self.files_at_mut(env_id);
        let path = files.path(name);
        let saved = if text.is_empty() { files.remove(&path) } else { files.put(&path, text) };
        if let Err(error @ (FsError::NoSpace | FsError::Limit(_))) = saved {
            self.print_error(wrap!(error, "{name}: {error}\n").as_str());
        }
    }

    /// Prints an error of the terminal itself.
    pub(crate) fn print_error(&mut self, text: &str) {
        self.shells[self.current_shell].screen.print(&OutputChunk::err(text));
    }

    /// Checks that an editor's arguments name a file and not a directory.
    fn check_editor_args(&self, args: &[Str]) -> Result<(), String> {
        let name = args.last().filter(|arg| !arg.starts_with(['-', '+']));
        let name = name.ok_or("name the file, such as vi web.yaml")?;
        if self.files_at(self.current_env_id).is_dir(name) {
            return Err(format!("{name}: {}", FsError::IsDir.printout().as_str()));
        }
        Ok(())
    }

    /// Blocks a process on a network call. A call to the workstation's localhost is refused at
    /// once, unless its port is forwarded, mapped or the API server's.
    pub(crate) fn call(&mut self, id: u32, mut request: NetRequest) -> ProgramState {
        let from = self.hosts.get(&self.current_env_id).map(|host| host.id);
        let is_local = request.host().is_some_and(is_localhost);
        let forwarder =
            self.forwarder(self.current_env_id, Ipv4Addr::LOCALHOST, &request).filter(|_| is_local);
        let is_open = |port: u16| port == SERVER_PORT || self.mapped_ports.contains(&port);
        let is_served = forwarder.is_some() || request.port().is_some_and(is_open);
        if from.is_none() && is_local && !is_served {
            let result = match request.port() {
                Some(_) => NetResult::Refused(Ipv4Addr::LOCALHOST),
                None => NetResult::Reached(Ipv4Addr::LOCALHOST),
            };
            match request.advance_at_start(&result, self) {
                Ok(exited) => return exited,
                Err(next) => request = next,
            }
        }
        self.last_call = self.last_call.wrapping_add(1);
        self.inflight.retain(|call| call.id != id);
        let call = NetCall { id, number: self.last_call, request, from, result: None };
        if let Some(kubectl_pid) = forwarder {
            self.forwarded.push(ForwardedCall { number: call.number, kubectl_pid });
            self.inflight.push(call);
        } else {
            self.calls.push(call);
        }
        ProgramState::External
    }

    /// Prints the result of a call, whose program then exits or makes its next call.
    pub(crate) fn finish_call(
        &mut self,
        call: &NetCall,
        result: &NetResult,
        machine: &mut userland::Machine,
    ) {
        // Output files belong on the caller's machine, whichever process ran last.
        self.current_env_id = machine.env_id(call.id);
        self.current_shell = machine.channel(call.id) as usize;
        let (output, code) = call.request.resume(result, self, |world, next| {
            machine.set_interrupt_text(call.id, next.interrupt_text());
            world.call(call.id, next)
        });
        for (stream, text) in output {
            machine.write_output(call.id, stream, &text, self);
        }
        if let Some(code) = code {
            machine.finish(call.id, code);
        }
    }

    /// Blocks a process on a host request.
    fn request_from_host(&mut self, id: u32, argv: &[Str], input: Option<&str>) -> ProgramState {
        // Results of the process's abandoned requests are discarded.
        self.host_requests.done.retain(|(_, other, _)| *other != id);
        self.host_requests.count += 1;
        self.host_requests.pending.push(HostRequest {
            id,
            env_id: self.current_env_id,
            argv: argv.into(),
            cwd: Str::default(),
            stdin: input.map(Str::from),
        });
        ProgramState::External
    }

    /// Returns the command line of the plugin that these arguments of kubectl name.
    fn kubectl_plugin(&self, args: &[Str], shell: &Shell) -> Option<Vec<Str>> {
        let files = self.files_at(self.current_env_id);
        orrery_kubectl::plugin::command_line(args, &shell.get("PATH"), &shell.cwd, files)
    }

    /// Returns the output of `history`.
    fn history(&self) -> String {
        let screen = &self.shells[self.current_shell].screen;
        let all = (1..=screen.commands_end())
            .filter_map(|number| Some((number, screen.command(number - 1)?)));
        all.map(|(number, command)| format!("{number:>5}  {}\n", command.typed)).collect()
    }
}

impl userland::Files for Workstation {
    fn stat(&self, path: &str) -> Result<Entry, FsError> {
        self.files_at(self.current_env_id).stat(path)
    }

    fn list(&self, path: &str) -> Result<Vec<(Str, Entry)>, FsError> {
        self.files_at(self.current_env_id).list(path)
    }

    fn write(&mut self, path: &str, kind: FileKind) -> Result<(), FsError> {
        self.files_at_mut(self.current_env_id).write(path, kind)
    }

    fn append(&mut self, path: &str, text: &str) -> Result<(), FsError> {
        let (env_id, path) =
            userland::split_pinned_path(path).unwrap_or((self.current_env_id, path));
        self.files_at_mut(env_id).append(path, text)
    }

    fn create_dir(&mut self, path: &str) -> Result<(), FsError> {
        self.files_at_mut(self.current_env_id).create_dir(path)
    }

    fn remove(&mut self, path: &str) -> Result<(), FsError> {
        self.files_at_mut(self.current_env_id).remove(path)
    }

    fn set_mode(&mut self, path: &str, mode: u16) -> Result<(), FsError> {
        self.files_at_mut(self.current_env_id).set_mode(path, mode)
    }

    fn set_owner(&mut self, path: &str, owner: u32, group: u32) -> Result<(), FsError> {
        self.files_at_mut(self.current_env_id).set_owner(path, owner, group)
    }

    fn version(&self) -> u64 {
        self.files.version() + self.hosts.values().map(|host| host.files.version()).sum::<u64>()
    }
}

impl userland::World for Workstation {
    fn now(&self) -> Time {
        self.files.now
    }

    fn process_env(&self) -> &ProcessEnv {
        self.hosts.get(&self.current_env_id).map_or(&self.env, |host| &host.env)
    }

    fn enter(&mut self, attachment: Attachment) {
        self.current_env_id = attachment.env_id;
        self.current_shell = attachment.channel as usize;
    }

    fn print(&mut self, stream: userland::Stream, text: &str) {
        let stream = match stream {
            userland::Stream::Out => Stream::Out,
            userland::Stream::Err => Stream::Err,
        };
        let mut text = self.rich_text.take().unwrap_or_else(|| text.into());
        if let Some((_, rest)) = text.as_str().rsplit_once(CLEAR[0]) {
            text = rest.trim_start_matches(CLEAR[1]).into();
            self.shells[self.current_shell].screen.clear();
        }
        if !text.is_empty() {
            self.shells[self.current_shell].screen.print(&OutputChunk { stream, text });
        }
    }

    fn on_declined(&mut self, message: &str) {
        if let Some(results) = self.results(self.current_shell) {
            results.add_declined(message);
        }
    }

    fn on_missing_program(&mut self, name: &Str) {
        let program = MissingProgram { name: name.clone(), is_on_node: self.current_env_id > 0 };
        if let Some(results) = self.results(self.current_shell) {
            results.add_missing_program(program);
        }
    }

    fn has_program(&self, program: &str) -> bool {
        if self.hosts.get(&self.current_env_id).is_some_and(|it| it.lacks_package(program)) {
            return false;
        }
        let is_of_machines = host::is_tool(program) || DNS_TOOLS.contains(&program);
        names().any(|name| name == program) || self.current_env_id > 0 && is_of_machines
    }

    fn overrides_program(&self, program: &str) -> bool {
        self.current_env_id > 0 && host::is_tool(program)
    }

    fn processes(&self) -> Vec<(u32, Str)> {
        self.running.iter().map(|it| (it.id, it.command.clone())).collect()
    }

    fn has_other_processes(&self) -> bool {
        self.current_env_id > 0
    }

    fn process_status(&self, pid: u32) -> userland::ProcessStatus {
        let entry = self.running.iter().find(|it| it.id == pid);
        let (parent, is_busy) = entry.map(|it| (it.parent, it.is_busy)).unwrap_or_default();
        let memory = userland::ProcessStatus::SMALL_MEMORY;
        userland::ProcessStatus { parent, is_busy, memory, ..Default::default() }
    }

    fn disk_usage(&self, _: &str) -> (Str, u64, u64, Str) {
        let Some(host) = self.hosts.get(&self.current_env_id) else {
            return ("/dev/sda1".into(), 61_255_492, 18_482_284, "/".into());
        };
        ("/dev/sda1".into(), host.files.capacity >> 10, host.files.used() >> 10, "/".into())
    }

    fn start(&mut self, id: u32, argv: &[Str], input: Option<&str>, shell: &Shell) -> ProgramState {
        // The call of a program that was interrupted must not resume this one.
        self.inflight.retain(|call| call.id != id);
        let done = |output, code| ProgramState::Exited { output: vec![output], code };
        let name = argv[0].rsplit('/').next().unwrap_or_default();
        let args = &argv[1..];
        if name == "kubectl"
            && let Some(plugin) = self.kubectl_plugin(args, shell)
        {
            return ProgramState::Exec(plugin);
        }
        let env = ClientEnv::of(self, shell, input);
        match name {
            _ if name != argv[0] && !argv[0].starts_with("/usr/") => return ProgramState::NotFound,
            _ if self.hosts.get(&self.current_env_id).is_some_and(|it| it.lacks_package(name)) => {
                return ProgramState::NotFound;
            }
            "kubectl" | "etcdctl" | "etcdutl" if input.is_none() && reads_stdin(name, args) => {
                return ProgramState::NeedsStdin;
            }
            "helm" if input.is_none() && orrery_helm::reads_stdin(args) => {
                return ProgramState::NeedsStdin;
            }
            "kubectl" | "helm" | "etcdctl" | "etcdutl" => {}
            "curl" | "nc" | "ping" | "telnet" | "wget" => {
                return match NetRequest::of_command(argv, env) {
                    Some(Ok(request)) => self.first_call(id, self.current_env_id, argv, request),
                    Some(Err(start)) => start,
                    None => ProgramState::NotFound,
                };
            }
            _ if self.current_env_id > 0 && DNS_TOOLS.contains(&name) => {
                return self.call(id, NetRequest::Dns(argv.into()));
            }
            "nano" | "vi" | "vim" => {
                if let Err(reason) = self.check_editor_args(args) {
                    return done((userland::Stream::Err, format!("{name}: {reason}\n").into()), 1);
                }
            }
            "sshpass" => {
                return match host::sshpass_command(args) {
                    Ok(command) => self.request_from_host(id, command, None),
                    Err(error) => done((userland::Stream::Err, error.message + "\n"), error.code),
                };
            }
            "openssl" if input.is_none() && host::openssl_reads_stdin(args) => {
                return ProgramState::NeedsStdin;
            }
            "cloud" | "openssl" | "scp" | "ssh" | "ssh-copy-id" | "ssh-keygen" | "traffic"
            | "virsh" => {
                return self.request_from_host(id, argv, input);
            }
            _ if self.current_env_id > 0 && host::is_tool(name) => {
                return self.request_from_host(id, argv, input);
            }
            "kind" if input.is_none() && orrery_helm::reads_stdin(args) => {
                return ProgramState::NeedsStdin;
            }
            "kind" => {
                let file = |arg: &Str| shell.read_fd_file(arg.trim_start_matches("--config="));
                let substituted = args.iter().find_map(file).map(Str::as_str);
                return self.request_from_host(id, argv, substituted.or(input));
            }
            "docker" | "git" | "minikube" => {
                return self.request_from_host(id, argv, input);
            }
            "kill" | "killall" | "pgrep" | "pidof" | "pkill" if self.has_other_processes() => {
                return self.request_from_host(id, argv, input);
            }
            "killall" | "pgrep" | "pidof" | "pkill" => {
                let mut others = self.processes();
                others.retain(|(pid, _)| *pid != id);
                let args: Vec<&str> = args.iter().map(Str::as_str).collect();
                return userland::pgrep::find(&others, name, &args);
            }
            "history" => return done((userland::Stream::Out, self.history().into()), 0),
            "help" => {
                let names = names().collect::<Vec<_>>().join(", ");
                let text = format!(
                    "Use kubectl for the cluster, and etcdctl and etcdutl to inspect the store \
                     behind it. Available commands: {names}.\n"
                );
                return done((userland::Stream::Out, text.into()), 0);
            }
            _ => return ProgramState::NotFound,
        }
        let input = input.filter(|text| name == "kubectl" || !text.is_empty()).map(Str::from);
        self.launches.push(ClientLaunch {
            id,
            env_id: self.current_env_id,
            argv: argv.to_vec(),
            input,
            downloads: Vec::new(),
        });
        ProgramState::External
    }

    fn start_interactive(&mut self, id: u32, argv: &[Str], shell: &Shell) -> ProgramState {
        let start = self.start(id, argv, Some(""), shell);
        // An interactive stdin is not an empty one: kubectl forwards the typed lines.
        if let Some(launch) = self.launches.last_mut().filter(|launch| launch.id == id) {
            launch.input = None;
        }
        start
    }
}

/// Returns the user's interactive shell.
pub(crate) fn shell(cwd: &str, variables: impl IntoIterator<Item = (&'static str, Str)>) -> Shell {
    let mut shell = Shell {
        dialect: Dialect::Interactive,
        name: "bash".into(),
        cwd: cwd.into(),
        ..Default::default()
    };
    let defaults = [
        ("HOME", orrery_cli_runtime::files::HOME),
        ("PATH", "/usr/local/bin:/usr/bin:/bin"),
        ("PWD", cwd),
        ("SHELL", "/bin/bash"),
        ("TERM", "xterm-256color"),
        ("USER", "user"),
    ];
    let defaults = defaults.map(|(name, value)| (name, Str::from(value)));
    for (name, value) in defaults.into_iter().chain(variables) {
        shell.set(name, &value);
        shell.export(name);
    }
    shell.set("HOSTNAME", "workstation");
    shell.aliases.insert("k".into(), "kubectl".into());
    shell
}

/// Returns the programs that the terminal has in addition to the Unix tools.
pub fn programs() -> impl Iterator<Item = &'static str> {
    TERMINAL_PROGRAMS.into_iter().chain(PROCESS_UTILS)
}

//! SSH logins to the cluster's machines, and the host tools that run there.
//!
//! The terminal owns the shells and files ([`terminal::RemoteMachine`]); [`machines`] defines a
//! machine's contents and its tools' output. This module connects both to the cluster's state.
//! Invariant: a machine that no user has logged in to costs nothing, and one that is not inspected
//! costs almost nothing.

mod adoption;
mod alternatives;
mod detours;
mod docker;
mod image_load;
pub(crate) mod kind;
mod kind_config;
mod minikube;
pub(crate) mod script;
mod ssh;
mod virsh;

use std::sync::Arc;

use self::kind::Caller;
use super::host_config::HostState;
use super::topology::port;
use super::{AnySink, Cluster, bootstrap};
use orrery_api::{Collection, Quantity, Resource, Str};
use orrery_cli_runtime::printers::go_template::GoTemplate;
use orrery_kubelet as kubelet;
use orrery_machines::tools::{self, Effect, MachineContext, ToolResult, Unit};
use orrery_machines::{self as machines, LogFiles, MachineInfo};
use orrery_sim::{Address, Duration, HostId, RecordId};
use orrery_terminal::{self as terminal, Files, HostRequest, HostResult, RemoteMachine};
use orrery_userland::{Flavour, ProcessEnv, Stream};

/// The minimum run time of a tool.
const TOOL_DURATION_MIN: Duration = Duration::from_millis(5);

/// Returns `text` as one shell word, in quotes only if it needs them.
#[doc(hidden)]
pub fn shell_word(text: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "-_./:=@".contains(c);
    match !text.is_empty() && text.chars().all(is_plain) {
        true => text.to_owned(),
        false => format!("'{}'", text.replace('\'', "'\\''")),
    }
}

impl Cluster {
    /// Attaches or detaches the logs of the machines that a user is logged in to.
    pub(super) fn set_logs_attached(&mut self, attached: bool) {
        for host in self.terminal.hosts_in_use() {
            self.set_logs_attached_on(host, attached);
        }
    }

    fn set_logs_attached_on(&mut self, host: HostId, attached: bool) {
        let now = self.sim.now;
        let at = usize::from(host.0);
        let stopped = || Some(self.hosts[host].stopped_kubelet.as_ref()?.kubelet.clone());
        let running = self.hosts[host].kubelet.get().filter(|_| attached);
        let kubelet = running.cloned().map(Arc::new).or_else(stopped);
        let path = self.hosts.state(host).and_then(|state| state.audit_log.clone());
        let audit = path.and_then(|path| {
            Some((path, self.masters.get(at)?.apiserver.get()?.audit_log().clone()))
        });
        let logs = attached.then_some(LogFiles { kubelet, audit, now });
        Arc::make_mut(&mut self.terminal)
            .set_virtual_files(host, logs.map(|logs| Arc::new(logs) as _));
    }

    /// Handles the pending host requests of terminal programs.
    pub(super) fn run_host_requests(&mut self, record: RecordId, sink: &mut AnySink) {
        while self.terminal.has_host_requests() {
            for request in Arc::make_mut(&mut self.terminal).take_host_requests() {
                let HostRequest { id, env_id: machine_id, argv: args, cwd, stdin: input } = request;
                let from = terminal::host_at(machine_id).unwrap_or(self.topology.user_host());
                let name = args.first().and_then(|path| path.rsplit('/').next());
                let (result, duration) = match name.unwrap_or_default() {
                    "cloud" => self.run_cloud_command(&args[1..], record, sink),
                    "traffic" => (
                        self.data_plane(sink).run_traffic_command(&args[1..]),
                        Duration::from_millis(1),
                    ),
                    "virsh" => {
                        let result = self.run_virsh(&args[1..], record, sink);
                        self.apply_tool_effects(result, from, record, sink)
                    }
                    "docker" if machine_id > 0 => {
                        self.run_tool((&args, &cwd, input), from, record, sink)
                    }
                    name @ ("docker" | "git" | "kind" | "minikube") => {
                        let args: Vec<&str> = args[1..].iter().map(Str::as_str).collect();
                        let caller = Caller { host: from, cwd: &cwd, stdin: input.as_deref() };
                        let outcome = match name {
                            "docker" => docker::run(&args, &self.topology),
                            "kind" => self.run_kind(&args, caller),
                            "minikube" => self.run_minikube(&args, from),
                            _ => Err(alternatives::refusal(name, &args)),
                        };
                        match outcome {
                            Ok(result) => (result, TOOL_DURATION_MIN),
                            Err(failure) => self.apply_tool_effects(failure, from, record, sink),
                        }
                    }
                    name @ ("scp" | "ssh" | "ssh-copy-id") => {
                        let args: Vec<&str> = args[1..].iter().map(Str::as_str).collect();
                        let result = self.run_ssh_program((name, &args), &cwd, from);
                        result.unwrap_or_else(|it| self.apply_tool_effects(it, from, record, sink))
                    }
                    _ => self.run_tool((&args, &cwd, input), from, record, sink),
                };
                let at = self.sim.now + duration;
                Arc::make_mut(&mut self.terminal).complete_host_request(id, at, result);
                self.sim.wake_terminal(at, record);
            }
        }
    }

    /// Returns the files of the workstation, or of a machine whose files have been created.
    pub(super) fn files_of(&self, host: HostId) -> Option<&Files> {
        match host == self.topology.user_host() {
            true => Some(self.terminal.own_files()),
            false => self.terminal.host(host).map(|machine| &machine.files),
        }
    }

    pub(super) fn files_of_mut(&mut self, host: HostId) -> Option<&mut Files> {
        let terminal = Arc::make_mut(&mut self.terminal);
        match host == self.topology.user_host() {
            true => Some(terminal.own_files_mut()),
            false => terminal.host_files_mut(host),
        }
    }

    /// Returns the name and home directory of the user on a machine.
    pub(super) fn user_on(&self, host: HostId) -> (&'static str, &'static str) {
        match host == self.topology.user_host() {
            true => ("user", orrery_cli_runtime::files::HOME),
            false => ("root", terminal::ROOT_HOME),
        }
    }

    /// Creates a machine's files and registers it with the terminal, unless that is already done.
    pub(super) fn init_host_files(&mut self, host: HostId) {
        if self.terminal.host(host).is_some() {
            return;
        }
        let name = self.topology.name(host).clone();
        let ip = self.topology.ip(host).clone();
        let machine_info = self.machine_info(host);
        let env = ProcessEnv {
            hostname: name.clone(),
            fqdn: name,
            address: ip,
            flavour: Flavour::Gnu,
            ..ProcessEnv::default()
        };
        let mut files = Files::with_entries(
            machines::files(&machine_info),
            terminal::ROOT_HOME,
            terminal::ROOT,
        );
        files.capacity = bootstrap::disk_size(&self.config, host);
        let servers = self.server_urls(host);
        let absent_clients = machine_info.runtime.absent_clients();
        self.hosts[host].state = Some(Box::new(HostState::new(&files)));
        let machine = RemoteMachine { id: host, env, files, absent_clients, servers };
        Arc::make_mut(&mut self.terminal).add_host(machine);
        self.write_tuning(host, orrery_etcd::Tuning::default());
        if let Ok(at) = u8::try_from(host.0)
            && self.topology.is_master(host)
        {
            self.write_data_dir(at);
        }
        if !machine_info.has_joined && self.sim.network.is_up(host) {
            // An unjoined machine's kubelet has been crash-looping for lack of a configuration.
            _ = self.load_kubelet_settings(host, RecordId::NONE);
            let restarts = self.sim.now.since(machine_info.installed_at).as_secs() / 10;
            let failure =
                self.hosts.state_mut(host).and_then(|state| state.failures.get_mut(&Unit::Kubelet));
            failure.into_iter().for_each(|failure| failure.restart_count = restarts as u32);
        }
    }

    /// Maps the server URLs that a machine's kubeconfigs may contain to addresses.
    pub(super) fn server_urls(&self, host: HostId) -> Arc<[(Str, Address)]> {
        let url = |ip: &str| Str::from(format!("https://{ip}:{}", port::APISERVER));
        let masters = (0..self.topology.masters()).map(|at| {
            let own = self.topology.master(at);
            (own, Address::new(own, port::APISERVER))
        });
        let own = masters.clone().filter(|(own, _)| *own == host);
        let own =
            own.flat_map(|(_, server)| [(url("127.0.0.1"), server), (url("localhost"), server)]);
        let all = masters.clone().map(|(own, server)| (url(self.topology.ip(own)), server));
        let balancer = self.topology.balancer();
        let all = all.chain(self.chosen_endpoint());
        all.chain(own)
            .chain([(url(self.topology.ip(balancer)), self.sim.balancer_address)])
            .collect()
    }

    pub(super) fn machine_info(&self, host: HostId) -> MachineInfo {
        bootstrap::machine_info(&self.config, &self.topology, host)
    }

    /// Runs a tool on a machine.
    fn run_tool(
        &mut self,
        (args, cwd, input): (&[Str], &str, Option<Str>),
        host: HostId,
        record: RecordId,
        sink: &mut AnySink,
    ) -> (HostResult, Duration) {
        let containers = self.hosts.state_mut(host).into_iter().flat_map(|it| &mut it.containers);
        containers.for_each(|container| container.advance(self.sim.now));
        if args[0].ends_with("journalctl") {
            // A line that the user has seen stays in the journal.
            self.record_journal(host);
        }
        let outcome =
            self.with_machine_context((cwd, input.as_deref()), host, |ctx| tools::run(args, ctx));
        self.apply_tool_effects(
            outcome.unwrap_or(ToolResult { code: 1, ..ToolResult::default() }),
            host,
            record,
            sink,
        )
    }

    /// Calls `inspect` with a machine as its tools see it; `None` if its files were never accessed.
    #[doc(hidden)]
    pub fn inspect_machine<T>(
        &self,
        host: HostId,
        inspect: impl FnOnce(&MachineContext<'_>) -> T,
    ) -> Option<T> {
        self.terminal.host(host)?;
        self.with_machine_context(("/", None), host, inspect)
    }

    /// Returns a copy in which these machines can be inspected, also if nobody has logged in.
    #[doc(hidden)]
    #[must_use]
    pub fn with_files_of(&self, hosts: &[HostId]) -> Self {
        let mut copy = self.clone();
        for host in hosts {
            copy.init_host_files(*host);
            copy.set_logs_attached_on(*host, true);
        }
        copy
    }

    /// Does the same as `inspect_machine`, for a tool with a working directory and stdin. The
    /// workstation is a machine without services.
    fn with_machine_context<T>(
        &self,
        (cwd, input): (&str, Option<&str>),
        host: HostId,
        inspect: impl FnOnce(&MachineContext<'_>) -> T,
    ) -> Option<T> {
        let mut inspect = Some(inspect);
        let mut result = None;
        self.visit_machine(host, cwd, input, &mut |ctx| result = inspect.take().map(|it| it(ctx)));
        result
    }

    /// Calls `visit` once, if the machine has files. It is not generic, so it is compiled once.
    fn visit_machine(
        &self,
        host: HostId,
        cwd: &str,
        input: Option<&str>,
        visit: &mut dyn FnMut(&MachineContext<'_>),
    ) {
        let Some(files) = self.files_of(host) else { return };
        let unused = HostState::default();
        let (state, machine_info, kubelet, services) = if host == self.topology.user_host() {
            let name = Str::new_static("workstation");
            let ip = self.topology.ip(host).clone();
            let info = MachineInfo { name, ip, ..self.machine_info(self.topology.master(0)) };
            (&unused, info, None, Vec::new())
        } else {
            let info = self.machine_info(host);
            let mut services = Vec::from_iter(self.nfs_service(host));
            services.extend(self.services(host, &info));
            let Some(state) = self.hosts.state(host) else { return };
            (state, info, self.last_kubelet(host), services)
        };
        let peer = |other| {
            let prefix = self.last_kubelet(other).filter(|_| other != host)?.runtime().prefix();
            Some((self.topology.ipv4(other)?, prefix))
        };
        let peers = || {
            self.topology
                .hosts()
                .filter(|it| self.has_kubelet(*it))
                .filter_map(peer)
                .collect::<Vec<_>>()
        };
        let memory =
            kubelet.and_then(|it| it.settings().capacity.get("memory").map(Quantity::value));
        let objects = |resource| self.list_from_host(host, resource);
        let nfs_server = |name: &str| self.ask_nfs_server(host, name);
        let etcd_members = || {
            let running = self.masters.iter().filter_map(|master| master.etcd.get());
            let newest = running.max_by_key(|member| member.state().applied);
            let all = newest.into_iter().flat_map(|member| member.state().membership.iter());
            all.map(|it| (it.name.clone(), it.peer_urls.join(",").into())).collect()
        };
        let master = self.masters.get(usize::from(host.0));
        let ctx = MachineContext {
            etcd_members: &etcd_members,
            process_log: master.map(|master| &*master.log as _),
            now: self.sim.now,
            installed_at: machine_info.installed_at,
            user: self.user_on(host),
            hostname: &machine_info.name,
            ip: &machine_info.ip,
            rng: &machine_info.rng,
            pod_prefix: machine_info.pod_prefix,
            memory: memory.and_then(|bytes| bytes.try_into().ok()).unwrap_or(4 << 30),
            services: &services,
            lacks_cri: state.lacks_cri,
            containers: &state.containers,
            kubelet,
            proxy: self.rules_in_force(host),
            files,
            manifests: &state.manifests,
            kubelet_settings: state.kubelet.as_deref(),
            network_changed: state.network_changed,
            journal: &state.journal,
            removed_containers: &state.removed_containers,
            peers: &peers,
            render_template: &|source, value| {
                GoTemplate::parse(source).ok()?.strict(true).print(value).ok()
            },
            nfs_server: &nfs_server,
            static_pod_dir: state.manifest_dir(),
            units: &state.units,
            cwd,
            info: &machine_info,
            objects: &objects,
            stdin: input,
        };
        visit(&ctx);
    }

    /// Returns all objects of a resource, if a ready apiserver is reachable from `host`.
    fn list_from_host(&self, host: HostId, resource: Resource) -> Option<&Collection> {
        let is_available = |at: &u8| {
            let master = self.topology.master(*at);
            let is_open = host == master || self.sim.network.is_reachable(host, None, master);
            is_open && self.apiserver(*at).is_some_and(|it| it.is_ready(self.sim.now))
        };
        (0..self.topology.masters()).find(is_available)?;
        self.collection(resource)
    }

    /// Removes a container that the user created outside Kubernetes.
    fn remove_foreign_container(&mut self, host: HostId, namespace: &str, id: &str) {
        let all = &mut self.hosts.state_or_default(host).containers;
        all.retain(|it| it.namespace != namespace || it.id != id);
    }

    /// Hides a pod's exited container from `crictl`, until the kubelet removes it too.
    fn remove_pod_container(&mut self, host: HostId, id: String) {
        let mut all = self.hosts.state_or_default(host).removed_containers.clone();
        let kubelet = self.last_kubelet(host);
        all.retain(|id| kubelet.is_some_and(|it| it.containers_called(id).next().is_some()));
        all.push(id);
        self.hosts.state_or_default(host).removed_containers = all;
    }

    /// Applies a tool's effects to its machine.
    pub(super) fn apply_tool_effects(
        &mut self,
        ToolResult { mut output, mut code, duration, effects, script, unknown_machine }: ToolResult,
        host: HostId,
        record: RecordId,
        sink: &mut AnySink,
    ) -> (HostResult, Duration) {
        for effect in effects {
            match effect {
                Effect::PowerOff => self.shut_down(host, false, record, sink),
                Effect::Reboot => self.shut_down(host, true, record, sink),
                Effect::DaemonReload => self.reload_units(host),
                Effect::PullImage(name) => {
                    self.hosts.last_kubelet_mut(host).into_iter().for_each(|it| it.add_image(&name))
                }
                Effect::RemoveImage(name) => {
                    self.hosts
                        .last_kubelet_mut(host)
                        .into_iter()
                        .for_each(|it| it.remove_image(&name));
                }
                Effect::RemovePodContainer(id) => self.remove_pod_container(host, id),
                Effect::Start(unit) => self.set_service_running(host, unit, true, record, sink),
                Effect::Stop(unit) => self.set_service_running(host, unit, false, record, sink),
                Effect::Exec(pod, container, args) => {
                    let Some(kubelet) = self.hosts[host].kubelet.get_mut() else {
                        continue;
                    };
                    let (text, exit_code) = kubelet.run_in(pod, &container, &args, self.sim.now);
                    output.push((Stream::Out, text.into()));
                    code = exit_code;
                    let timer = kubelet::Input::Timer(kubelet::Timer::Pod(pod));
                    self.run_kubelet(host, timer, record, sink);
                }
                Effect::Write(path, text) => {
                    _ = self.files_of_mut(host).map(|it| it.put(&path, text))
                }
                Effect::Put(path, entry) => {
                    _ = self.files_of_mut(host).map(|it| it.insert_with_parents(&path, entry));
                }
                Effect::Remove(path) => {
                    self.files_of_mut(host).into_iter().for_each(|it| it.remove_all(&path))
                }
                Effect::SaveContainer(container) => {
                    self.remove_foreign_container(host, &container.namespace, &container.id);
                    self.hosts.state_or_default(host).containers.push(container);
                }
                Effect::RemoveContainer(namespace, id) => {
                    self.remove_foreign_container(host, &namespace, &id)
                }
                Effect::Install(installation) => self.install(installation),
                Effect::ResetNode => self.reset_host(host, record, sink),
                Effect::Kill(unit) => self.kill_service(host, unit, record, sink),
                Effect::TerminateContainer(pod, container) => {
                    let input = kubelet::Input::Terminated { pod, container };
                    self.run_kubelet(host, input, record, sink);
                }
                Effect::StopContainer(pod, container) => {
                    let input = kubelet::Input::Killed { pod, container };
                    self.run_kubelet(host, input, record, sink);
                }
            }
        }
        let result = match (script, unknown_machine) {
            (Some(script), _) => HostResult::Login(terminal::env_id_of(host), Some(script)),
            (None, Some(name)) => HostResult::NoMachine(output, code, name),
            (None, None) => HostResult::Done(output, code),
        };
        (result, duration.max(TOOL_DURATION_MIN))
    }
}

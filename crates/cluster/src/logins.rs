//! SSH logins to the cluster's machines, and the host tools that run there.
//!
//! The terminal owns the shells and files ([`terminal::Host`]); [`machines`] defines a machine's
//! contents and its tools' output. This module connects both to the cluster's state. Invariant: a
//! machine that no user has logged in to costs nothing, and one that is not inspected costs almost
//! nothing.

use std::sync::Arc;

use super::config::Style;
use super::configuration::Heeded;
use super::event::{Event, Process};
use super::place::{Component, port};
use super::{Cluster, Sink, Timer, bootstrap};
use orrery_api::{Collection, Quantity, Resource, Str};
use orrery_kubelet as kubelet;
use orrery_machines::tools::{self, Deed, Look, Outcome, Unit};
use orrery_machines::{self as machines, About, Logs, ssh};
use orrery_programs::{Flavour, Place, Stream};
use orrery_sim::{Address, Duration, HostId, RecordId, Time};
use orrery_terminal::{self as terminal, Errand, Files, Host, Upshot};

const LOGIN: Duration = Duration::from_millis(120);
/// The minimum run time of a tool.
const TOOL: Duration = Duration::from_millis(5);
/// The time until ssh fails for a powered-off machine; `CONNECT_TIMEOUT` applies if the link is
/// cut.
const UNREACHABLE: Duration = Duration::from_secs(3);
const SILENT: Duration = Duration::from_secs(130);

impl Cluster {
    /// Attaches or detaches the logs of the machines that a user is logged in to.
    pub(super) fn show_logs(&mut self, is_shown: bool) {
        let now = self.now;
        for host in self.terminal.visited() {
            let at = usize::from(host.0);
            let kubelet = self.kubelets.get(at).and_then(|slot| slot.share());
            let rested = || self.rested.get(at)?.as_ref().map(|(kubelet, _)| kubelet.clone());
            let kubelet = kubelet.or_else(rested);
            let path = self.heeded.get(&host).and_then(|heeded| heeded.audit_log.clone());
            let audit = path
                .and_then(|path| Some((path, self.apiservers.get(at)?.get()?.audit_log().clone())));
            let logs = is_shown.then_some(Logs { kubelet, audit, now });
            Arc::make_mut(&mut self.terminal).show(host, logs.map(|logs| Arc::new(logs) as _));
        }
    }

    /// Handles the pending host requests of terminal programs.
    pub(super) fn run_errands(&mut self, record: RecordId, sink: &mut impl Sink) {
        while self.terminal.has_errands() {
            for errand in Arc::make_mut(&mut self.terminal).take_errands() {
                let Errand { id, place, words, here, input } = errand;
                let from = terminal::host_at(place).unwrap_or(self.places.person());
                let (upshot, takes) = match words.first().map_or("", |name| name.as_str()) {
                    "cloud" => self.use_cloud(&words[1..], record, sink),
                    name if name.ends_with("ssh") => self.log_in(&words[1..], from),
                    _ => self.use_tool((&words, &here, input), from, record, sink),
                };
                let at = self.now + takes;
                Arc::make_mut(&mut self.terminal).report(id, at, upshot);
                self.wake_terminal(at, record);
            }
        }
    }

    /// Schedules the terminal's programs to resume at `at`.
    pub(super) fn wake_terminal(&mut self, at: Time, record: RecordId) {
        let component = Component::Terminal;
        let process = Process { component, incarnation: self.incarnation(component) };
        let timer = Timer::Terminal(terminal::MACHINE);
        self.queue.push(at, Event::Timer(process, timer, record));
    }

    /// Runs `ssh [USER@]HOST [COMMAND]`.
    fn log_in(&mut self, args: &[Str], from: HostId) -> (Upshot, Duration) {
        let failed = |text: String, takes| (Upshot::Done(vec![(Stream::Err, text)], 255), takes);
        let (name, text) = match ssh::read(args) {
            Ok(read) => read,
            Err(why) => return failed(why, TOOL),
        };
        let is_address = |host: &HostId| *self.places.ip(*host) == *name;
        let host = self.places.host(&name).or_else(|| self.places.hosts().find(is_address));
        let Some(host) = host.filter(|host| *host != self.places.person()) else {
            let text =
                format!("ssh: Could not resolve hostname {name}: Name or service not known\n");
            return failed(text, TOOL);
        };
        let refused = |why: &str, takes| {
            failed(format!("ssh: connect to host {name} port 22: {why}\n"), takes)
        };
        if !self.network.is_up(host) {
            return refused("No route to host", UNREACHABLE);
        }
        if host != from && !self.network.is_open_way(from, None, host) {
            return refused("Connection timed out", SILENT);
        }
        if host == self.places.balancer() || self.config.style == Style::Etcd {
            return refused("Connection refused", TOOL);
        }
        self.introduce(host);
        (Upshot::Visit(terminal::place_of(host), text), LOGIN)
    }

    /// Creates a machine's files and registers it with the terminal, unless that is already done.
    pub(super) fn introduce(&mut self, host: HostId) {
        if self.terminal.host(host).is_some() {
            return;
        }
        let (name, ip) = (self.places.name(host).clone(), self.places.ip(host).clone());
        let about = self.about(host);
        let place = Place {
            hostname: name.clone(),
            full_name: name,
            address: ip,
            flavour: Flavour::Gnu,
            ..Place::default()
        };
        let mut files = Files::of(machines::files(&about), terminal::ROOT_HOME, terminal::ROOT);
        files.room = bootstrap::disk(&self.config, &self.places, host);
        let servers = self.servers_from(host);
        self.heeded.insert(host, Heeded::new(&files));
        let known = Host { id: host, place, files, servers };
        Arc::make_mut(&mut self.terminal).introduce(known);
        self.write_tuning(host, orrery_etcd::Tuning::default());
        if !about.has_joined && self.network.is_up(host) {
            // An unjoined machine's kubelet has been crash-looping for lack of a configuration.
            _ = self.read_configuration(host, RecordId::NONE);
            let tries = self.now.since(about.installed).as_secs() / 10;
            let trouble = self
                .heeded
                .get_mut(&host)
                .and_then(|heeded| heeded.troubles.get_mut(&Unit::Kubelet));
            trouble.into_iter().for_each(|trouble| trouble.count = tries as u32);
        }
    }

    /// Maps the server URLs that a machine's kubeconfigs may contain to addresses.
    fn servers_from(&self, host: HostId) -> Arc<[(Str, Address)]> {
        let url = |ip: &str| Str::from(format!("https://{ip}:{}", port::APISERVER));
        let masters = (0..self.places.masters()).map(|at| {
            let own = self.places.master(at);
            (own, Address::new(own, port::APISERVER))
        });
        let own = masters.clone().filter(|(own, _)| *own == host);
        let own =
            own.flat_map(|(_, server)| [(url("127.0.0.1"), server), (url("localhost"), server)]);
        let all = masters.clone().map(|(own, server)| (url(self.places.ip(own)), server));
        let balancer = self.places.balancer();
        all.chain(own).chain([(url(self.places.ip(balancer)), self.balancer_address)]).collect()
    }

    pub(super) fn about(&self, host: HostId) -> About {
        bootstrap::about(&self.config, &self.places, host)
    }

    /// Runs a tool on a machine.
    fn use_tool(
        &mut self,
        (words, here, input): (&[Str], &str, Option<Str>),
        host: HostId,
        record: RecordId,
        sink: &mut impl Sink,
    ) -> (Upshot, Duration) {
        let containers = self.heeded.get_mut(&host).into_iter().flat_map(|it| &mut it.containers);
        containers.for_each(|container| container.advance(self.now));
        let outcome =
            self.look_from((here, input.as_deref()), host, |look| tools::run(words, look));
        self.carry_out_deeds(
            outcome.unwrap_or(Outcome { code: 1, ..Outcome::default() }),
            host,
            record,
            sink,
        )
    }

    /// Calls `inspect` with a machine as its tools see it; `None` if its files were never accessed.
    pub fn look_into<T>(&self, host: HostId, see: impl FnOnce(&Look<'_>) -> T) -> Option<T> {
        self.look_from(("/", None), host, see)
    }

    /// Does the same as `inspect_machine`, for a tool with a working directory and stdin.
    fn look_from<T>(
        &self,
        (here, input): (&str, Option<&str>),
        host: HostId,
        see: impl FnOnce(&Look<'_>) -> T,
    ) -> Option<T> {
        let (known, heeded) = (self.terminal.host(host)?, self.heeded.get(&host)?);
        let (about, at) = (self.about(host), usize::from(host.0));
        let (kubelet, services, installed) =
            (self.last_kubelet(host), self.services(host, &about), about.installed);
        let proxy = self.proxies[at].get().filter(|proxy| proxy.is_ready());
        let memory =
            kubelet.and_then(|it| it.settings().capacity.get("memory").map(Quantity::value));
        let objects = |resource| self.answered(host, resource);
        let look = Look {
            now: self.now,
            installed,
            hostname: &about.name,
            ip: &about.ip,
            luck: &about.luck,
            pods: about.pods,
            memory: memory.and_then(|bytes| bytes.try_into().ok()).unwrap_or(4 << 30),
            services: &services,
            lacks_cri: heeded.lacks_cri,
            containers: &heeded.containers,
            kubelet,
            proxy: proxy.or(self.left_rules[at].as_deref()),
            files: &known.files,
            folder: heeded.folder(),
            units: &heeded.units,
            here,
            about: &about,
            objects: &objects,
            input,
        };
        Some(see(&look))
    }

    /// Returns all objects of a resource, if a ready apiserver is reachable from `host`.
    fn answered(&self, host: HostId, resource: Resource) -> Option<&Collection> {
        let answers = |at: &u8| {
            let master = self.places.master(*at);
            let is_open = host == master || self.network.is_open_way(host, None, master);
            is_open && self.apiserver(*at).is_some_and(|it| it.is_ready(self.now))
        };
        (0..self.places.masters()).find(answers)?;
        self.collection(resource)
    }

    /// Removes a container that the user created outside Kubernetes.
    fn discard(&mut self, host: HostId, namespace: &str, id: &str) {
        let all = &mut self.heeded.entry(host).or_default().containers;
        all.retain(|it| it.namespace != namespace || it.id != id);
    }

    /// Applies a tool's effects to its machine.
    pub(super) fn carry_out_deeds(
        &mut self,
        Outcome { mut said, mut code, takes, deeds, script }: Outcome,
        host: HostId,
        record: RecordId,
        sink: &mut impl Sink,
    ) -> (Upshot, Duration) {
        for deed in deeds {
            match deed {
                Deed::PowerOff => self.power_off(host, record, sink),
                Deed::Reboot => {
                    self.power_off(host, record, sink);
                    self.power_on(host, record, sink);
                }
                Deed::Reload => self.reload_units(host),
                Deed::Pull(image) => {
                    let kubelet = self.kubelets[usize::from(host.0)].get_mut();
                    kubelet.into_iter().for_each(|kubelet| kubelet.add_image(&image));
                }
                Deed::Start(unit) => self.switch(host, unit, true, record, sink),
                Deed::Stop(unit) => self.switch(host, unit, false, record, sink),
                Deed::Exec(pod, container, words) => {
                    let Some(kubelet) = self.kubelets[usize::from(host.0)].get_mut() else {
                        continue;
                    };
                    let (text, ended) = kubelet.run_in(pod, &container, &words, self.now);
                    said.push((Stream::Out, text));
                    code = ended;
                    let timer = kubelet::Input::Timer(kubelet::Timer::Pod(pod));
                    self.run_kubelet(host, timer, record, sink);
                }
                Deed::Write(path, text) => {
                    let files = Arc::make_mut(&mut self.terminal).files_of(host);
                    _ = files.map(|files| files.put(&path, text));
                }
                Deed::Put(path, entry) => {
                    let files = Arc::make_mut(&mut self.terminal).files_of(host);
                    _ = files.map(|files| files.place(&path, entry));
                }
                Deed::Remove(path) => {
                    let files = Arc::make_mut(&mut self.terminal).files_of(host);
                    files.into_iter().for_each(|files| files.clear(&path));
                }
                Deed::Keep(container) => {
                    self.discard(host, &container.namespace, &container.id);
                    self.heeded.entry(host).or_default().containers.push(container);
                }
                Deed::Discard(namespace, id) => self.discard(host, &namespace, &id),
                Deed::Clear => self.clear(host, record, sink),
                Deed::StopContainer(pod, container) => {
                    let input = kubelet::Input::Killed { pod, container };
                    self.run_kubelet(host, input, record, sink);
                }
            }
        }
        let upshot = match script {
            Some(script) => Upshot::Visit(terminal::place_of(host), Some(script)),
            None => Upshot::Done(said, code),
        };
        (upshot, takes.max(TOOL))
    }
}

//! Command execution: starts and stops processes, powers hosts on and off, and cuts and restores
//! links.

use std::sync::Arc;

use super::command::Command;
use super::config::Style;
use super::event::Event;
use super::host_path::InstalledFiles;
use super::record::Record;
use super::stand_ins::changes_links;
use super::static_pods::PROCESSES;
use super::topology::{Component, port};
use super::{Cluster, Sink, bootstrap};
use orrery_addons::Addons;
use orrery_api::Str;
use orrery_api::rpc::ToServer;
use orrery_apiserver::{self as apiserver, Apiserver};
use orrery_controllers as controllers;
use orrery_kubelet as kubelet;
use orrery_machines as machines;
use orrery_network::{Action, Closed, Ends, Rule};
use orrery_proxy as proxy;
use orrery_scheduler as scheduler;
use orrery_scheduler::Scheduler;
use orrery_sim::{Address, Causes, Duration, HostId, RecordId};
use orrery_terminal as terminal;

/// The time from power-on to a machine's first process.
const BOOT_DELAY: Duration = Duration::from_secs(3);

impl Cluster {
    /// Records and executes a user command.
    // long: one arm for each command.
    pub fn execute(&mut self, command: &Arc<Command>, sink: &mut impl Sink) {
        let record = self.record(Causes::default(), Record::Command(command.clone()), sink);
        match &**command {
            Command::Type { line } => {
                self.run_terminal(terminal::Input::Line(line.as_str().into()), record, sink);
            }
            Command::Write { name, text } => {
                if let Some(host) = name.split_once(":/").and_then(|it| self.topology.host(it.0)) {
                    self.init_host_files(host);
                }
                let (name, text) = (name.as_str().into(), text.as_str().into());
                self.run_terminal(terminal::Input::File { name, text }, record, sink);
            }
            Command::Download { url, outcome } => {
                let outcome = outcome.clone().map(Str::from);
                self.run_terminal(terminal::Input::Download(url.into(), outcome), record, sink);
            }
            Command::Interrupt => self.run_terminal(terminal::Input::Interrupt, record, sink),
            Command::PowerOff { host } => {
                self.hosts_named(host).into_iter().for_each(|it| self.power_off(it, record, sink))
            }
            Command::PowerOn { host } => {
                self.hosts_named(host).into_iter().for_each(|it| self.power_on(it, record, sink))
            }
            Command::Stop { component } => self.stop(*component, record, sink),
            Command::Start { component } => {
                if self.network.is_up(self.topology.address(*component).host) {
                    self.start(*component, record, sink);
                }
            }
            Command::Cut { a, b } => self.cut(a, b),
            Command::CutOneWay { from, to } => {
                if let Some((from, to)) = self.ends(from, to) {
                    let ends = Ends::OneWay(from, to);
                    self.network.add_rule(Rule { ends, action: Action::Cut });
                }
            }
            Command::Worsen { a, b, loss_per_million, delay_micros, jitter_micros } => {
                let delay = [*delay_micros, *jitter_micros].map(Duration::from_micros);
                if let Some(ends) = self.ends(a, b) {
                    self.degrade_link(ends, *loss_per_million, delay.into());
                }
            }
            Command::Partition { groups } => self.partition(groups, sink),
            Command::Tune { tuning } => self.set_tuning(*tuning, record, sink),
            Command::Drill { deed: action } => self.drill(action, record, sink),
            Command::Member { host, deed: action } => {
                self.on_host(host, |c, host| c.apply_member_action(host, *action, record, sink));
            }
            Command::Timers { aligned } => self.set_timers(*aligned, record, sink),
            Command::Restore { directory } => self.restore_etcd(directory, record, sink),
            Command::Message { number, deed: action } => {
                self.apply_message_action(*number, *action, record, sink);
            }
            Command::Mend { a, b } => {
                let ends = self.ends(a, b);
                self.restore_links(|rule| ends.is_some_and(|(a, b)| is_between(rule, a, b)), sink);
            }
            Command::Isolate { host } => self.on_host(host, |cluster, host| {
                cluster.network.add_rule(Rule { ends: Ends::Around(host), action: Action::Cut });
            }),
            Command::MendAll => self.restore_links(|_| true, sink),
            Command::Finish { prefix, code } => self.finish_pods(prefix, *code, record, sink),
            Command::Http { line, number, user, request } => {
                self.send_external_request((*line, *number), user, request, record, sink);
            }
            Command::Input { line, number, text } => {
                let message = ToServer::Input(*number, text.as_str().into());
                self.send_external(*line, message, record, sink);
            }
            Command::HangUp { line } => self.close_external(*line, record),
        }
        if changes_links(command) {
            self.update_stand_in_links(record, sink);
        }
    }

    /// Starts a process unless it is already running.
    pub(super) fn start(&mut self, component: Component, cause: RecordId, sink: &mut impl Sink) {
        let is_up = self.network.is_up(self.topology.address(component).host);
        if self.is_running(component) || !is_up || self.is_unregistered_member(component) {
            return;
        }
        let mut kubelet_settings = None;
        if let Component::Kubelet(host) = component {
            match self.load_kubelet_settings(host, cause) {
                Ok(settings) => kubelet_settings = settings,
                Err(()) => return,
            }
        }
        let record = self.record(Causes::one(cause), Record::Started(component), sink);
        self.ports(component).into_iter().for_each(|address| self.network.open(address));
        let rng = self.rng.split(&format!("{component} {}", self.incarnation(component)));
        match component {
            Component::Etcd(at) => self.start_etcd(at, rng, record, sink),
            Component::Apiserver(at) => {
                let mut settings = bootstrap::apiserver(&self.config, &self.topology, at);
                settings.version = self.server_version(at);
                settings.is_restored = !self.inactive_databases.is_empty();
                self.configure_apiserver(at, &mut settings);
                self.apiservers[usize::from(at)].start(Apiserver::new(settings, rng));
                self.run_apiserver(at, apiserver::Input::Start, record, sink);
            }
            Component::Scheduler(at) => {
                let config = bootstrap::scheduler(&self.config, &self.topology, at);
                let server = self.server_of_master(at, "/etc/kubernetes/scheduler.conf");
                self.schedulers[usize::from(at)].start(Scheduler::new(config, server, rng));
                self.run_scheduler(at, scheduler::Input::Start, record, sink);
            }
            Component::ControllerManager(at) => {
                self.start_controller_manager(at, rng, record, sink)
            }
            Component::Kubelet(host) => {
                self.start_kubelet((host, kubelet_settings), rng, record, sink)
            }
            Component::Proxy(host) => {
                let node = bootstrap::proxy_node(&self.topology, host);
                let mode = self.proxy_mode();
                let proxy = proxy::Agent::new(mode, node, self.balancer_address, rng);
                self.proxies[usize::from(host.0)].start(proxy);
                self.run_proxy(host, proxy::Input::Start, record, sink);
            }
            Component::Addons(host) => {
                let addons = Addons::new(self.balancer_address, rng);
                self.addons[usize::from(host.0)].start(addons);
                self.start_managed_programs(host, record, sink);
            }
            Component::StandIns => {
                let profiles = bootstrap::profiles(&self.config, &self.topology);
                let stand_ins = kubelet::StandIns::new(profiles, self.balancer_address, rng);
                self.stand_ins.start(stand_ins);
                self.run_stand_ins(kubelet::standin::Input::Start, record, sink);
                self.update_stand_in_links(record, sink);
            }
            Component::LoadBalancer => {
                self.run_balancer(&super::balancer::Input::Start, record, sink);
            }
            Component::Terminal => self.run_terminal(terminal::Input::Start, record, sink),
            // External clients have no process to start.
            Component::Outside => {}
        }
        // The process may have exited already.
        self.notify_kubelet(component, self.is_running(component), record, sink);
    }

    fn start_controller_manager(
        &mut self,
        at: u8,
        rng: orrery_sim::Rng,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        let mut config = bootstrap::controllers(&self.config);
        self.configure_controllers(at, &mut config);
        let server = self.server_of_master(at, "/etc/kubernetes/controller-manager.conf");
        let host = self.topology.name(self.topology.master(at)).clone();
        let manager = controllers::Manager::new(config.into(), &host, server, rng);
        self.managers[usize::from(at)].start(manager);
        self.run_controllers(at, controllers::Input::Start, record, sink);
    }

    fn start_kubelet(
        &mut self,
        (host, kubelet_settings): (HostId, Option<machines::kubelet::KubeletSettings>),
        rng: orrery_sim::Rng,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        let mut config = bootstrap::kubelet(&self.config, &self.topology, host);
        let mut kubeconfig = Str::new_static(machines::kubelet::KUBECONFIG);
        if let Some(settings) = kubelet_settings {
            kubeconfig = settings.kubeconfig.clone();
            self.configure_kubelet(host, settings, &mut config);
        }
        let at = usize::from(host.0);
        if self.incarnation(Component::Kubelet(host)) > 0 || !self.config.is_prepared {
            config.version = self.installed_kubelet_version(host);
        }
        let mut runtime = match self.stopped_kubelets[at].take() {
            Some((kubelet, _)) => Arc::unwrap_or_clone(kubelet).stop(),
            None => {
                let mut runtime = bootstrap::runtime(&config, &self.config);
                let (config, topology) = (self.config.clone(), self.topology.clone());
                runtime.engine = bootstrap::engine(&config, &topology, host);
                if topology.is_master(host) && !bootstrap::has_joined(&config, &topology, host) {
                    PROCESSES
                        .iter()
                        .for_each(|name| runtime.processes.expect(&Str::new_static(name)));
                }
                runtime.disks.untouched = Some(Arc::new(InstalledFiles { config, topology, host }));
                runtime
            }
        };
        if let Some(machine) = self.terminal.host(host) {
            // The files may have changed while no kubelet was running.
            runtime.disks.replace_machine(machine.files.all(), self.now);
        }
        self.configure_cni(host, &mut runtime);
        for component in self.processes_on(host) {
            if let Some(name) = component.static_pod() {
                runtime.processes.set(&Str::new_static(name), self.is_running(component));
            }
        }
        // Every kubelet, even on a master, uses the load balancer unless its kubeconfig overrides
        // it.
        let server = self.kubeconfig_server(host, &kubeconfig).unwrap_or(self.balancer_address);
        let kubelet = kubelet::Kubelet::new(config, server, rng, runtime);
        self.kubelets[at].start(kubelet);
        self.run_kubelet(host, kubelet::Input::Start, record, sink);
    }

    /// Stops a process. Its in-memory state is lost.
    pub(super) fn stop(&mut self, component: Component, cause: RecordId, sink: &mut impl Sink) {
        if !self.is_running(component) {
            return;
        }
        let record = self.record(Causes::one(cause), Record::Stopped(component), sink);
        match component {
            Component::Etcd(at) => {
                // A power loss discards unsynced writes.
                let crashed = std::mem::take(&mut self.etcd_hosts[usize::from(at)].loses_unsynced);
                let loses_unsynced = crashed || !self.network.is_up(self.topology.master(at));
                self.stop_etcd(at, loses_unsynced);
            }
            Component::Apiserver(at) => _ = self.apiservers[usize::from(at)].stop(),
            Component::Scheduler(at) => _ = self.schedulers[usize::from(at)].stop(),
            Component::ControllerManager(at) => _ = self.managers[usize::from(at)].stop(),
            Component::Kubelet(host) => {
                let at = usize::from(host.0);
                self.stopped_kubelets[at] =
                    self.kubelets[at].stop().map(|kubelet| (kubelet.into(), self.now));
            }
            Component::Proxy(host) => {
                let at = usize::from(host.0);
                let agent = self.proxies[at].stop().filter(proxy::Agent::is_ready);
                // The rules stay in the kernel until the host powers off.
                self.stale_rules[at] = agent.map(Box::new).filter(|_| self.network.is_up(host));
            }
            Component::Addons(host) => {
                self.addons[usize::from(host.0)].stop();
                self.announced_ips
                    .values_mut()
                    .for_each(|all| all.retain(|claimant| *claimant != host));
            }
            // The user cannot stop these components.
            Component::StandIns
            | Component::LoadBalancer
            | Component::Terminal
            | Component::Outside => {}
        }
        for address in self.ports(component) {
            self.drop_throttled(address);
            for (at, closed) in self.network.close(self.now, address) {
                match closed {
                    Closed::Told(broken) => self.break_stream(at, broken, record),
                    Closed::Silent(end, peer) => {
                        self.queue.push(at, Event::StreamTimeout(end, peer));
                    }
                }
            }
        }
        self.notify_kubelet(component, false, record, sink);
    }

    pub(super) fn power_off(&mut self, host: HostId, cause: RecordId, sink: &mut impl Sink) {
        if !self.network.is_up(host) {
            return;
        }
        let record = self.record(Causes::one(cause), Record::Power(host, false), sink);
        if self.has_stand_in(host) {
            return self.set_stand_in_running(host, false, record, sink);
        }
        // The host goes down first, so its processes cannot close their connections cleanly.
        self.network.set_up(host, false);
        self.set_instance_power(host, false);
        let in_pods = [Component::Proxy(host), Component::Addons(host)];
        for component in self.processes_on(host).into_iter().chain(in_pods) {
            self.stop(component, record, sink);
        }
        if let Some((kubelet, _)) = &mut self.stopped_kubelets[usize::from(host.0)] {
            Arc::make_mut(kubelet).power_off(self.now);
        }
        let containers =
            self.host_states.get_mut(&host).into_iter().flat_map(|it| &mut it.containers);
        containers.for_each(|container| container.lose_power(self.now));
        if self.terminal.host(host).is_some() {
            Arc::make_mut(&mut self.terminal).disconnect_host(host);
            self.wake_terminal(self.now, record);
        }
    }

    pub(super) fn power_on(&mut self, host: HostId, cause: RecordId, sink: &mut impl Sink) {
        let has_stand_in = self.has_stand_in(host);
        if (self.network.is_up(host) && !has_stand_in) || !self.is_there(host) {
            return;
        }
        let record = self.record(Causes::one(cause), Record::Power(host, true), sink);
        if has_stand_in {
            return self.set_stand_in_running(host, true, record, sink);
        }
        self.network.set_up(host, true);
        self.set_instance_power(host, true);
        self.boot_kernel(host, record, sink);
        self.reload_units(host);
        self.boot_runtime(host, record, sink);
        let mut components = self.processes_on(host);
        components.retain(|component| self.starts_at_boot(host, *component));
        for (n, component) in components.into_iter().enumerate() {
            let at = self.now + BOOT_DELAY + Duration::from_millis(200) * n as u32;
            self.queue.push(at, Event::Start(component));
        }
    }

    fn finish_pods(&mut self, prefix: &str, code: i32, record: RecordId, sink: &mut impl Sink) {
        let prefix = Str::from(prefix);
        if self.stand_ins.get().is_some() {
            let input = kubelet::standin::Input::Finish { prefix: prefix.clone(), code };
            self.run_stand_ins(input, record, sink);
        }
        for host in self.topology.hosts().collect::<Vec<_>>() {
            if self.is_running(Component::Kubelet(host)) {
                let input = kubelet::Input::Finish { prefix: prefix.clone(), code };
                self.run_kubelet(host, input, record, sink);
            }
        }
    }

    fn cut(&mut self, a: &str, b: &str) {
        if let Some((a, b)) = self.ends(a, b) {
            self.network.add_rule(Rule { ends: Ends::Between(a, b), action: Action::Cut });
        }
    }

    /// Removes the network rules that match `lift` and resends stalled packets.
    pub(super) fn restore_links(&mut self, lift: impl Fn(&Rule) -> bool, sink: &mut impl Sink) {
        for packet in self.network.lift_rules(|_, rule| lift(rule)) {
            self.network.unstick(packet.from, packet.to);
            self.transmit(self.now, packet, sink);
        }
    }

    /// Notifies a master's kubelet whether the process of a static pod is running.
    fn notify_kubelet(
        &mut self,
        component: Component,
        running: bool,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        let Some(name) = component.static_pod() else { return };
        let host = self.topology.address(component).host;
        if self.is_running(Component::Kubelet(host)) {
            let input = kubelet::Input::Process { name: Str::new_static(name), running };
            self.run_kubelet(host, input, record, sink);
        }
    }

    pub fn is_running(&self, component: Component) -> bool {
        match component {
            Component::Etcd(at) => self.etcd[usize::from(at)].get().is_some(),
            Component::Apiserver(at) => self.apiservers[usize::from(at)].get().is_some(),
            Component::Scheduler(at) => self.schedulers[usize::from(at)].get().is_some(),
            Component::ControllerManager(at) => self.managers[usize::from(at)].get().is_some(),
            Component::Kubelet(host) => self.kubelets[usize::from(host.0)].get().is_some(),
            Component::Proxy(host) => self.proxies[usize::from(host.0)].get().is_some(),
            Component::Addons(host) => self.addons[usize::from(host.0)].get().is_some(),
            Component::StandIns => self.stand_ins.get().is_some(),
            Component::LoadBalancer | Component::Terminal => {
                self.network.is_open(self.topology.address(component))
            }
            Component::Outside => true,
        }
    }

    /// Returns the processes that are stopped although their host is powered on.
    pub fn stopped(&self) -> impl Iterator<Item = Component> {
        let up = self.topology.hosts().filter(|host| self.network.is_up(*host));
        let machines = up.filter(|host| *host < self.topology.balancer());
        let processes = machines.flat_map(|host| self.processes_on(host));
        processes.filter(|component| !self.is_running(*component))
    }

    /// Returns the number of times a process has been started.
    pub(super) fn incarnation(&self, component: Component) -> u16 {
        match component {
            Component::Etcd(at) => self.etcd[usize::from(at)].incarnation(),
            Component::Apiserver(at) => self.apiservers[usize::from(at)].incarnation(),
            Component::Scheduler(at) => self.schedulers[usize::from(at)].incarnation(),
            Component::ControllerManager(at) => self.managers[usize::from(at)].incarnation(),
            Component::Kubelet(host) => self.kubelets[usize::from(host.0)].incarnation(),
            Component::Proxy(host) => self.proxies[usize::from(host.0)].incarnation(),
            Component::Addons(host) => self.addons[usize::from(host.0)].incarnation(),
            Component::StandIns => self.stand_ins.incarnation(),
            Component::LoadBalancer | Component::Terminal | Component::Outside => 0,
        }
    }

    /// Returns the processes that a host starts at boot, in order. Everything else runs in pods.
    pub(super) fn processes_on(&self, host: HostId) -> Vec<Component> {
        let has_kubelet = bootstrap::has_kubelet(&self.config, &self.topology, host);
        let mut processes = Vec::new();
        if let Ok(at) = u8::try_from(host.0)
            && self.topology.is_master(host)
        {
            processes.push(Component::Etcd(at));
            if self.config.style != Style::Etcd {
                processes.extend([
                    Component::Apiserver(at),
                    Component::Scheduler(at),
                    Component::ControllerManager(at),
                ]);
            }
        }
        if has_kubelet {
            processes.push(Component::Kubelet(host));
        }
        if self.is_managed_at(host) {
            processes.push(Component::Addons(host));
        }
        processes
    }

    fn ports(&self, component: Component) -> Vec<Address> {
        let main = self.topology.address(component);
        match component {
            Component::Etcd(_) => vec![main, Address::new(main.host, port::ETCD_PEER)],
            Component::Kubelet(_) => vec![main, Address::new(main.host, port::KUBELET_API)],
            _ => vec![main],
        }
    }

    fn ends(&self, a: &str, b: &str) -> Option<(HostId, HostId)> {
        Some((self.topology.host(a)?, self.topology.host(b)?))
    }

    /// Calls `act` on the host named `name`, if it exists.
    fn on_host(&mut self, name: &str, act: impl FnOnce(&mut Self, HostId)) {
        if let Some(host) = self.topology.host(name) {
            act(self, host);
        }
    }
}

fn is_between(rule: &Rule, a: HostId, b: HostId) -> bool {
    rule.ends.covers(a, b) || rule.ends.covers(b, a)
}

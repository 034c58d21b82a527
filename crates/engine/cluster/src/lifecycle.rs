//! The life cycle of processes and hosts: starting and stopping, powering on and off.

use std::sync::Arc;

use super::config::Style;
use super::event::Event;
use super::host_path::InstalledFiles;
use super::hosts::StoppedKubelet;
use super::record::Record;
use super::static_pods::PROCESSES;
use super::topology::{Component, port};
use super::{AnySink, Cluster, bootstrap};
use orrery_addons::Addons;
use orrery_api::Str;
use orrery_apiserver::{self as apiserver, Apiserver};
use orrery_controllers as controllers;
use orrery_kubelet as kubelet;
use orrery_machines as machines;
use orrery_network::Closed;
use orrery_proxy as proxy;
use orrery_scheduler as scheduler;
use orrery_scheduler::Scheduler;
use orrery_sim::{Address, Causes, Duration, HostId, RecordId};
use orrery_terminal as terminal;

/// The time from power-on to a machine's first process.
const BOOT_DELAY: Duration = Duration::from_secs(3);

impl Cluster {
    /// Starts a process unless it is already running.
    pub(super) fn start(&mut self, component: Component, cause: RecordId, sink: &mut AnySink) {
        let is_up = self.sim.network.is_up(self.topology.address(component).host);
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
        let record = self.sim.record(Causes::one(cause), Record::Started(component), sink);
        self.ports(component).into_iter().for_each(|address| self.sim.network.open(address));
        let rng = self.rng.split(&format!("{component} {}", self.incarnation(component)));
        match component {
            Component::Etcd(at) => self.start_etcd(at, rng, record, sink),
            Component::Apiserver(at) => self.start_apiserver(at, rng, record, sink),
            Component::Scheduler(at) => {
                let config = bootstrap::scheduler(&self.config, &self.topology, at);
                let server =
                    self.server_of(self.topology.master(at), "/etc/kubernetes/scheduler.conf");
                self.masters[usize::from(at)].scheduler.start(Scheduler::new(config, server, rng));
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
                let mut proxy = proxy::Agent::new(mode, node, self.topology.endpoint(), rng);
                proxy.set_min_sync_period(self.min_sync_period(mode));
                self.hosts[host].proxy.start(proxy);
                self.run_proxy(host, proxy::Input::Start, record, sink);
            }
            Component::Addons(host) => {
                let addons = Addons::new(self.topology.endpoint(), rng);
                self.hosts[host].addons.start(addons);
                self.start_managed_programs(host, record, sink);
            }
            Component::StandIns => {
                let profiles = bootstrap::profiles(&self.config, &self.topology);
                let stand_ins = kubelet::StandIns::new(profiles, self.topology.endpoint(), rng);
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

    fn start_apiserver(
        &mut self,
        at: u8,
        rng: orrery_sim::Rng,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let mut settings =
            bootstrap::apiserver(&self.config, &self.topology, at, &mut self.addon_cache);
        settings.version = self.server_version(at);
        settings.is_restored = self.has_other_history;
        self.configure_apiserver(at, &mut settings);
        if self.has_blank_store && !settings.addons.is_empty() {
            // kubeadm created these once, and with them the binding that its administrator needs.
            settings.addons = Default::default();
            let group = Str::new_static("kubeadm:cluster-admins");
            Arc::make_mut(&mut settings.options).admin_group = Some(group);
        }
        let master = &mut self.masters[usize::from(at)];
        master.liveness_due = None;
        master.apiserver.start(Apiserver::new(settings, rng));
        self.run_apiserver(at, apiserver::Input::Start, record, sink);
    }

    fn start_controller_manager(
        &mut self,
        at: u8,
        rng: orrery_sim::Rng,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let mut config = bootstrap::controllers(&self.config);
        self.configure_controllers(at, &mut config);
        let server =
            self.server_of(self.topology.master(at), "/etc/kubernetes/controller-manager.conf");
        let host = self.topology.name(self.topology.master(at)).clone();
        let manager = controllers::Manager::new(config.into(), &host, server, rng);
        self.masters[usize::from(at)].manager.start(manager);
        self.run_controllers(at, controllers::Input::Start, record, sink);
    }

    fn start_kubelet(
        &mut self,
        (host, kubelet_settings): (HostId, Option<machines::kubelet::KubeletSettings>),
        rng: orrery_sim::Rng,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let mut config = bootstrap::kubelet(&self.config, &self.topology, host);
        let mut kubeconfig = Str::new_static(machines::kubelet::KUBECONFIG);
        if let Some(settings) = kubelet_settings {
            kubeconfig = settings.kubeconfig.clone();
            self.configure_kubelet(host, settings, &mut config);
        }
        if self.incarnation(Component::Kubelet(host)) > 0 || !self.config.is_prepared {
            config.version = self.installed_kubelet_version(host);
        }
        let mut runtime = match self.hosts[host].stopped_kubelet.take() {
            Some(stopped) => Arc::unwrap_or_clone(stopped.kubelet).stop(),
            None => {
                let mut runtime = bootstrap::runtime(&config, &self.config);
                let config = self.config.clone();
                let topology = self.topology.clone();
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
            runtime.disks.replace_machine(machine.files.all(), self.sim.now);
        }
        self.configure_cni(host, &mut runtime);
        runtime.handlers =
            self.hosts.state(host).map_or(Vec::new(), |it| it.runtime_handlers.clone());
        for component in self.processes_on(host) {
            if let Some(name) = component.static_pod() {
                runtime.processes.set(&Str::new_static(name), self.is_running(component));
            }
        }
        let server = self.server_of(host, &kubeconfig);
        let kubelet = kubelet::Kubelet::new(config, server, rng, runtime);
        self.hosts[host].kubelet.start(kubelet);
        if !self.profiles.is_empty() {
            self.run_kubelet(host, kubelet::Input::Profiles(self.profiles.clone()), record, sink);
        }
        self.run_kubelet(host, kubelet::Input::Start, record, sink);
    }

    /// Stops a process. Its in-memory state is lost.
    pub(super) fn stop(&mut self, component: Component, cause: RecordId, sink: &mut AnySink) {
        if !self.is_running(component) {
            return;
        }
        let record = self.sim.record(Causes::one(cause), Record::Stopped(component), sink);
        match component {
            Component::Etcd(at) => {
                // A power loss discards unsynced writes.
                let crashed =
                    std::mem::take(&mut self.masters[usize::from(at)].etcd_host.loses_unsynced);
                let loses_unsynced = crashed || !self.sim.network.is_up(self.topology.master(at));
                self.stop_etcd(at, loses_unsynced);
            }
            Component::Apiserver(at) => _ = self.masters[usize::from(at)].apiserver.stop(),
            Component::Scheduler(at) => _ = self.masters[usize::from(at)].scheduler.stop(),
            Component::ControllerManager(at) => _ = self.masters[usize::from(at)].manager.stop(),
            Component::Kubelet(host) => {
                self.hosts[host].stopped_kubelet = self.hosts[host]
                    .kubelet
                    .stop()
                    .map(|kubelet| StoppedKubelet { kubelet: kubelet.into(), at: self.sim.now });
            }
            Component::Proxy(host) => {
                let agent = self.hosts[host].proxy.stop().filter(proxy::Agent::is_ready);
                // The rules stay in the kernel until the host powers off.
                self.hosts[host].stale_rules =
                    agent.map(Box::new).filter(|_| self.sim.network.is_up(host));
            }
            Component::Addons(host) => {
                self.hosts[host].addons.stop();
                self.traffic
                    .announced_ips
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
            self.sim.drop_throttled(address);
            for (at, closed) in self.sim.network.close(self.sim.now, address) {
                match closed {
                    Closed::Told(broken) => self.sim.break_stream(at, broken, record),
                    Closed::Silent(end, peer) => {
                        self.sim.queue.push(at, Event::StreamTimeout(end, peer));
                    }
                }
            }
        }
        self.notify_kubelet(component, false, record, sink);
    }

    pub(super) fn power_off(&mut self, host: HostId, cause: RecordId, sink: &mut AnySink) {
        if !self.sim.network.is_up(host) {
            return;
        }
        let record = self.sim.record(Causes::one(cause), Record::Power(host, false), sink);
        if self.has_stand_in(host) {
            return self.set_stand_in_running(host, false, record, sink);
        }
        // The host goes down first, so its processes cannot close their connections cleanly.
        self.sim.network.set_up(host, false);
        self.set_instance_power(host, false);
        self.data_plane(sink).lose_requests(host);
        let in_pods = [Component::Proxy(host), Component::Addons(host)];
        for component in self.processes_on(host).into_iter().chain(in_pods) {
            self.stop(component, record, sink);
        }
        if let Some(StoppedKubelet { kubelet, .. }) = &mut self.hosts[host].stopped_kubelet {
            Arc::make_mut(kubelet).power_off(self.sim.now);
        }
        let containers = self.hosts.state_mut(host).into_iter().flat_map(|it| &mut it.containers);
        containers.for_each(|container| container.lose_power(self.sim.now));
        if self.terminal.host(host).is_some() {
            Arc::make_mut(&mut self.terminal).disconnect_host(host);
            self.sim.wake_terminal(self.sim.now, record);
        }
    }

    /// Powers a machine off, and on again if it `reboots`, once its kubelet allows that.
    pub(super) fn shut_down(
        &mut self,
        host: HostId,
        reboots: bool,
        cause: RecordId,
        sink: &mut AnySink,
    ) {
        if self.kubelet(host).is_some() {
            self.run_kubelet(host, kubelet::Input::Shutdown, cause, sink);
        }
        if self.kubelet(host).is_some_and(|kubelet| kubelet.delays_shutdown(self.sim.now)) {
            let at = self.sim.now + Duration::from_millis(250);
            self.sim.queue.push(at, Event::Shutdown(host, reboots, cause));
        } else if self.sim.network.is_up(host) {
            self.power_off(host, cause, sink);
            if reboots {
                self.power_on(host, cause, sink);
            }
        }
    }

    pub(super) fn power_on(&mut self, host: HostId, cause: RecordId, sink: &mut AnySink) {
        let has_stand_in = self.has_stand_in(host);
        if (self.sim.network.is_up(host) && !has_stand_in) || !self.is_there(host) {
            return;
        }
        let record = self.sim.record(Causes::one(cause), Record::Power(host, true), sink);
        if has_stand_in {
            return self.set_stand_in_running(host, true, record, sink);
        }
        self.sim.network.set_up(host, true);
        self.set_instance_power(host, true);
        self.boot_kernel(host, record, sink);
        self.reload_units(host);
        self.boot_runtime(host, record, sink);
        let mut components = self.processes_on(host);
        components.retain(|component| self.starts_at_boot(host, *component));
        for (n, component) in components.into_iter().enumerate() {
            let at = self.sim.now + BOOT_DELAY + Duration::from_millis(200) * n as u32;
            self.sim.queue.push(at, Event::Start(component));
        }
    }

    /// Notifies a master's kubelet whether the process of a static pod is running.
    fn notify_kubelet(
        &mut self,
        component: Component,
        running: bool,
        record: RecordId,
        sink: &mut AnySink,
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
            Component::Etcd(at) => self.masters[usize::from(at)].etcd.get().is_some(),
            Component::Apiserver(at) => self.masters[usize::from(at)].apiserver.get().is_some(),
            Component::Scheduler(at) => self.masters[usize::from(at)].scheduler.get().is_some(),
            Component::ControllerManager(at) => {
                self.masters[usize::from(at)].manager.get().is_some()
            }
            Component::Kubelet(host) => self.hosts[host].kubelet.get().is_some(),
            Component::Proxy(host) => self.hosts[host].proxy.get().is_some(),
            Component::Addons(host) => self.hosts[host].addons.get().is_some(),
            Component::StandIns => self.stand_ins.get().is_some(),
            Component::LoadBalancer | Component::Terminal => {
                self.sim.network.is_open(self.topology.address(component))
            }
            Component::Outside => true,
        }
    }

    /// Returns the processes that are stopped although their host is powered on.
    #[doc(hidden)]
    pub fn stopped(&self) -> impl Iterator<Item = Component> {
        let up = self.topology.hosts().filter(|host| self.sim.network.is_up(*host));
        let machines = up.filter(|host| *host < self.topology.balancer());
        let processes = machines.flat_map(|host| self.processes_on(host));
        processes.filter(|component| !self.is_running(*component))
    }

    /// Returns the number of times a process has been started.
    #[inline]
    pub(super) fn incarnation(&self, component: Component) -> u16 {
        match component {
            Component::Etcd(at) => self.masters[usize::from(at)].etcd.incarnation(),
            Component::Apiserver(at) => self.masters[usize::from(at)].apiserver.incarnation(),
            Component::Scheduler(at) => self.masters[usize::from(at)].scheduler.incarnation(),
            Component::ControllerManager(at) => self.masters[usize::from(at)].manager.incarnation(),
            Component::Kubelet(host) => self.hosts[host].kubelet.incarnation(),
            Component::Proxy(host) => self.hosts[host].proxy.incarnation(),
            Component::Addons(host) => self.hosts[host].addons.incarnation(),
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

    /// Returns the process of a host's static pod.
    pub(super) fn process_named(&self, host: HostId, name: &str) -> Option<Component> {
        self.processes_on(host).into_iter().find(|component| component.static_pod() == Some(name))
    }

    fn ports(&self, component: Component) -> Vec<Address> {
        let main = self.topology.address(component);
        match component {
            Component::Etcd(_) => vec![main, Address::new(main.host, port::ETCD_PEER)],
            Component::Kubelet(_) => vec![main, Address::new(main.host, port::KUBELET_API)],
            _ => vec![main],
        }
    }
}

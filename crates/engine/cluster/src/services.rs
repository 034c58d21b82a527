//! systemd services: starts, stops and restarts the services of a machine.
//!
//! These are the kubelet, the container runtime and, in a manual installation, the control plane.

use std::sync::Arc;

use super::event::Event;
use super::hosts::StoppedKubelet;
use super::topology::Component;
use super::{AnySink, Cluster};
use orrery_kubelet::{self as kubelet, Kubelet};
use orrery_machines::systemd::{UnitFiles, unit_file_state};
use orrery_machines::tools::{Service, ServiceFailure, Unit, journal};
use orrery_machines::{self as machines, Installer, MachineInfo};
use orrery_sim::{Duration, HostId, RecordId};

/// The delay before systemd restarts a failed service.
const RESTART_DELAY: Duration = Duration::from_secs(10);

impl Cluster {
    /// Returns a host's running kubelet, or the one that ran last.
    #[doc(hidden)]
    pub fn last_kubelet(&self, host: HostId) -> Option<&Kubelet> {
        self.hosts.last_kubelet(host)
    }

    /// Copies the log lines of the services' current state into a machine's journal.
    pub(super) fn record_journal(&mut self, host: HostId) {
        let entries = self.inspect_machine(host, journal::current);
        if let Some((entries, state)) = entries.zip(self.hosts.state_mut(host)) {
            state.journal.record(entries);
        }
    }

    /// Returns whether a service starts at boot.
    pub(super) fn is_enabled(&self, host: HostId, unit: Unit) -> bool {
        self.terminal
            .host(host)
            .is_none_or(|machine| unit_file_state(unit.name(), &machine.files) == "enabled")
    }

    /// Returns whether a host is up and has yet to start its kubelet.
    #[doc(hidden)]
    pub fn is_booting(&self, host: HostId) -> bool {
        let kubelet = Component::Kubelet(host);
        let is_start = |event: &Event| matches!(event, Event::Start(it) if *it == kubelet);
        self.sim.network.is_up(host)
            && self.has_kubelet(host)
            && !self.is_running(kubelet)
            && !self.is_failing(host, Unit::Kubelet)
            && (self.last_kubelet(host).is_none()
                || self.sim.queue.iter().any(|(_, _, event)| is_start(event)))
    }

    /// Returns whether a service exits at startup, so that systemd keeps restarting it.
    #[doc(hidden)]
    pub fn is_failing(&self, host: HostId, unit: Unit) -> bool {
        self.hosts.state(host).is_some_and(|state| state.failures.get(&unit).is_some())
    }

    /// Returns the main service of a host's container runtime.
    #[doc(hidden)]
    pub fn runtime_unit(&self, host: HostId) -> Unit {
        let engine = super::bootstrap::engine(&self.config, &self.topology, host);
        Unit::for_runtime(engine).next().unwrap_or(Unit::CONTAINERD)
    }

    /// Returns whether a host's container runtime serves the CRI; `None` if it is not running.
    #[doc(hidden)]
    pub fn serves_cri(&self, host: HostId) -> Option<bool> {
        let state = self.hosts.state(host);
        let runs = self.sim.network.is_up(host)
            && state.is_none_or(|it| it.runtime_stopped.is_none() && it.helpers_stopped.is_empty());
        runs.then(|| state.is_none_or(|it| !it.lacks_cri))
    }

    /// Returns the systemd unit of a component, if it runs as a service.
    pub(super) fn unit_of(&self, component: Component) -> Option<Unit> {
        match component {
            Component::Kubelet(_) => Some(Unit::Kubelet),
            _ => component
                .static_pod()
                .filter(|_| self.config.installer == Installer::Manual)
                .map(Unit::ControlPlane),
        }
    }

    /// Returns the status of a machine's services.
    pub(super) fn services(&self, host: HostId, info: &MachineInfo) -> Vec<Service> {
        let installed = info.installed_at;
        let state = self.hosts.state(host);
        let failure = |unit| state.and_then(|state| state.failures.get(&unit)).cloned();
        if info.is_manual_master() {
            let service = |component| {
                let unit = self.unit_of(component)?;
                let since =
                    state.and_then(|it| it.last_transition.get(&unit)).map_or(installed, |at| *at);
                let started = *state.and_then(|it| it.last_start.get(&unit)).unwrap_or(&installed);
                let stopped = (!self.is_running(component)).then_some(since);
                Some(Service { unit, started, stopped, failure: failure(unit) })
            };
            return self.processes_on(host).into_iter().filter_map(service).collect();
        }
        let kubelet = self.last_kubelet(host);
        let runtime = Unit::for_runtime(info.runtime).map(|unit| {
            let stopped = state.and_then(|state| match unit == self.runtime_unit(host) {
                true => state.runtime_stopped,
                false => state.helpers_stopped.get(&unit).copied(),
            });
            let started = state.and_then(|state| state.last_start.get(&unit));
            Service {
                unit,
                started: *started.unwrap_or(&installed),
                stopped,
                failure: failure(unit),
            }
        });
        let stopped_at =
            self.hosts[host].stopped_kubelet.as_ref().map_or(installed, |stopped| stopped.at);
        let kubelet_service = Service {
            unit: Unit::Kubelet,
            started: kubelet.map_or(installed, Kubelet::started),
            stopped: self.kubelet(host).is_none().then_some(stopped_at),
            failure: failure(Unit::Kubelet),
        };
        runtime.chain([kubelet_service]).filter(|it| self.has_package(host, it.unit)).collect()
    }

    /// Starts or stops a service on a machine.
    pub(super) fn set_service_running(
        &mut self,
        host: HostId,
        unit: Unit,
        on: bool,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let component =
            self.processes_on(host).into_iter().find(|it| self.unit_of(*it) == Some(unit));
        self.record_journal(host);
        if let Some(state) = self.hosts.state_mut(host) {
            state.last_transition.insert(unit, self.sim.now);
            state.failures.retain(|other, _| on || *other != unit);
        }
        match (unit, component) {
            (Unit::Runtime(_), _) => self.set_daemon_running((host, unit), on, record, sink),
            (Unit::Nfs, _) => self.set_nfs_running(host, on, record, sink),
            (Unit::Kubelet, _) if self.has_stand_in(host) => {
                self.set_stand_in_running(host, on, record, sink)
            }
            (_, Some(component)) if on => self.start_service(component, record, sink),
            (_, Some(component)) => self.stop(component, record, sink),
            (_, None) => {}
        }
    }

    /// Starts the enabled services of the container runtime and of NFS on a machine that boots.
    pub(super) fn boot_runtime(&mut self, host: HostId, record: RecordId, sink: &mut AnySink) {
        self.record_journal(host);
        let Some(state) = self.hosts.state_mut(host) else { return };
        // After `reboot`, the entries of the shutdown have the present time.
        let booted = self.sim.now + Duration::from_micros(1);
        state.journal.boots.push(booted);
        state.failures.clear();
        for unit in Unit::for_runtime(super::bootstrap::engine(&self.config, &self.topology, host))
        {
            self.set_daemon_running((host, unit), self.is_enabled(host, unit), record, sink);
            let started = self.hosts.state_or_default(host).last_start.get_mut(&unit);
            started.into_iter().filter(|at| **at == self.sim.now).for_each(|at| *at = booted);
        }
        if self.has_package(host, Unit::Nfs) {
            let is_enabled = self.is_enabled(host, Unit::Nfs);
            self.set_service_running(host, Unit::Nfs, is_enabled, record, sink);
        }
    }

    /// Starts a service of the container runtime from its configuration files, or stops it.
    fn set_daemon_running(
        &mut self,
        (host, unit): (HostId, Unit),
        on: bool,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let on = on && self.has_package(host, self.runtime_unit(host));
        let engine = super::bootstrap::engine(&self.config, &self.topology, host);
        let Some((machine, state)) = self.terminal.host(host).zip(self.hosts.state_mut(host))
        else {
            return;
        };
        let mut started = on.then_some(Ok(true));
        if Unit::for_runtime(engine).next() == Some(unit) {
            started = on.then(|| machines::runtime::start(engine, &machine.files));
            let runs = matches!(started, Some(Ok(_)));
            state.runtime_stopped = (!runs).then(|| state.runtime_stopped.unwrap_or(self.sim.now));
            state.lacks_cri = started == Some(Ok(false));
            let handlers = machines::runtime::handlers(engine, &machine.files);
            state.runtime_handlers = handlers.clone();
            if let Some(kubelet) = self.hosts.last_kubelet_mut(host) {
                kubelet.set_runtime_handlers(handlers);
            }
        } else if on {
            state.helpers_stopped.remove(&unit);
        } else {
            state.helpers_stopped.insert(unit, self.sim.now);
        }
        if let Some(started) = started {
            self.record_start_result(host, unit, started.err(), record);
        }
        let serves_cri = self.serves_cri(host) == Some(true);
        if self.kubelet(host).is_some() {
            self.run_kubelet(host, kubelet::Input::Containerd(serves_cri), record, sink);
        } else if let Some(StoppedKubelet { kubelet, .. }) = &mut self.hosts[host].stopped_kubelet {
            Arc::make_mut(kubelet).set_containerd(serves_cri, self.sim.now);
        }
    }

    /// Starts a component. A control-plane service may reject its flags and fail.
    pub(super) fn start_service(
        &mut self,
        component: Component,
        cause: RecordId,
        sink: &mut AnySink,
    ) {
        let host = self.topology.address(component).host;
        match self.unit_of(component) {
            Some(unit @ Unit::ControlPlane(_))
                if !self.is_running(component) && self.sim.network.is_up(host) =>
            {
                let failure = self.start_program(component, cause, sink).err();
                let output = failure.map(|it| it.lines.into_iter().map(|(_, line)| line).collect());
                self.record_start_result(host, unit, output, cause);
            }
            _ => self.start_by_hand(component, cause, sink),
        }
    }

    /// Starts a process outside its container or service. etcd still takes its data from the files.
    pub(super) fn start_by_hand(
        &mut self,
        component: Component,
        cause: RecordId,
        sink: &mut AnySink,
    ) {
        let is_up = self.sim.network.is_up(self.topology.address(component).host);
        if let Component::Etcd(at) = component
            && is_up
            && !self.is_first_start(at)
            && !self.is_running(component)
            && let Err(failure) = self.load_data_dir(at)
        {
            return self.fail_container(component, failure, cause, sink);
        }
        self.start(component, cause, sink);
    }

    /// Ends a service's process, as a signal does.
    pub(super) fn kill_service(
        &mut self,
        host: HostId,
        unit: Unit,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        self.set_service_running(host, unit, false, record, sink);
        self.sim.queue.push(self.sim.now + RESTART_DELAY, Event::Respawn(host, unit, record));
    }

    pub(super) fn respawn_service(
        &mut self,
        host: HostId,
        unit: Unit,
        cause: RecordId,
        sink: &mut AnySink,
    ) {
        let ended = self.hosts.state(host).and_then(|state| state.last_transition.get(&unit));
        if ended.is_some_and(|at| *at + RESTART_DELAY == self.sim.now)
            && self.sim.network.is_up(host)
        {
            self.set_service_running(host, unit, true, cause, sink);
        }
    }

    /// Records the result of starting a service. On failure, stores the error output and schedules
    /// a restart.
    pub(super) fn record_start_result(
        &mut self,
        host: HostId,
        unit: Unit,
        failure: Option<String>,
        cause: RecordId,
    ) {
        let Some(state) = self.hosts.state_mut(host) else { return };
        let count = state.failures.remove(&unit).map_or(0, |previous| previous.restart_count + 1);
        if let Some(reason) = failure {
            state
                .failures
                .insert(unit, ServiceFailure { reason, at: self.sim.now, restart_count: count });
            self.sim
                .queue
                .push(self.sim.now + RESTART_DELAY, Event::RestartService(host, unit, cause));
        } else {
            state.last_start.insert(unit, self.sim.now);
        }
    }

    /// Restarts a failed service, unless it was stopped in the meantime.
    pub(super) fn restart_failed_service(
        &mut self,
        host: HostId,
        unit: Unit,
        cause: RecordId,
        sink: &mut AnySink,
    ) {
        let failure = self.hosts.state(host).and_then(|state| state.failures.get(&unit));
        if failure.is_some_and(|failure| failure.at + RESTART_DELAY == self.sim.now)
            && self.sim.network.is_up(host)
        {
            self.set_service_running(host, unit, true, cause, sink);
        }
    }

    /// Reloads a machine's unit files (`systemctl daemon-reload`).
    pub(super) fn reload_units(&mut self, host: HostId) {
        if let Some((machine, state)) = self.terminal.host(host).zip(self.hosts.state_mut(host)) {
            state.units = UnitFiles::read(&machine.files);
        }
    }
}

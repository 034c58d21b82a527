//! systemd services: starts, stops and restarts the services of a machine.
//!
//! These are the kubelet, the container runtime and, in a manual installation, the control plane.

use std::sync::Arc;

use super::event::Event;
use super::place::Component;
use super::{Cluster, Sink};
use orrery_kubelet::{self as kubelet, Kubelet};
use orrery_machines::systemd::Units;
use orrery_machines::tools::{Service, Trouble, Unit};
use orrery_machines::{self as machines, About, Installer};
use orrery_sim::{Duration, HostId, RecordId};

/// The delay before systemd restarts a failed service.
const RESTART: Duration = Duration::from_secs(10);

impl Cluster {
    /// Returns a host's running kubelet, or the one that ran last.
    pub fn last_kubelet(&self, host: HostId) -> Option<&Kubelet> {
        self.kubelet(host).or_else(|| Some(&*self.rested[usize::from(host.0)].as_ref()?.0))
    }

    /// Returns the systemd unit of a component, if it runs as a service.
    pub(super) fn unit_of(&self, component: Component) -> Option<Unit> {
        match component {
            Component::Kubelet(_) => Some(Unit::Kubelet),
            _ => component
                .static_pod()
                .filter(|_| self.config.installer == Installer::Hand)
                .map(Unit::Control),
        }
    }

    /// Returns the status of a machine's services.
    pub(super) fn services(&self, host: HostId, about: &About) -> Vec<Service> {
        let (installed, heeded) = (about.installed, self.heeded.get(&host));
        let trouble = |unit| heeded.and_then(|heeded| heeded.troubles.get(&unit)).cloned();
        if about.is_by_hand() {
            let service = |component| {
                let unit = self.unit_of(component)?;
                let since =
                    heeded.and_then(|it| it.switched.get(&unit)).map_or(installed, |at| *at);
                let (started, stopped) = if self.is_running(component) {
                    (since, None)
                } else {
                    (installed, Some(since))
                };
                Some(Service { unit, started, stopped, trouble: trouble(unit) })
            };
            return self.processes_on(host).into_iter().filter_map(service).collect();
        }
        let kubelet = self.last_kubelet(host);
        let stopped = heeded.and_then(|heeded| heeded.runtime_stopped);
        let runtime = Unit::of(about.runtime).map(|unit| Service {
            unit,
            started: installed,
            stopped,
            trouble: trouble(unit),
        });
        let rested =
            self.rested[usize::from(host.0)].as_ref().map_or(installed, |(_, since)| *since);
        let own = Service {
            unit: Unit::Kubelet,
            started: kubelet.map_or(installed, Kubelet::started),
            stopped: self.kubelet(host).is_none().then_some(rested),
            trouble: trouble(Unit::Kubelet),
        };
        runtime.chain([own]).collect()
    }

    /// Starts or stops a service on a machine.
    pub(super) fn switch(
        &mut self,
        host: HostId,
        unit: Unit,
        on: bool,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        let component =
            self.processes_on(host).into_iter().find(|it| self.unit_of(*it) == Some(unit));
        if let Some(heeded) = self.heeded.get_mut(&host) {
            heeded.switched.insert(unit, self.now);
            heeded.troubles.retain(|other, _| on || *other != unit);
        }
        match (unit, component) {
            (Unit::Runtime(_), _) => self.switch_runtime(host, on, record, sink),
            (Unit::Kubelet, _) if self.stands_in(host) => self.stand_in(host, on, record, sink),
            (_, Some(component)) if on => self.start_service(component, record, sink),
            (_, Some(component)) => self.stop(component, record, sink),
            (_, None) => {}
        }
    }

    /// Starts a machine's container runtime from its configuration files, or stops it.
    pub(super) fn switch_runtime(
        &mut self,
        host: HostId,
        on: bool,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        let engine = super::bootstrap::engine(&self.config, &self.places, host);
        let Some((known, heeded)) = self.terminal.host(host).zip(self.heeded.get_mut(&host)) else {
            return;
        };
        let started = on.then(|| machines::runtime::start(engine, &known.files));
        let runs = matches!(started, Some(Ok(_)));
        heeded.runtime_stopped = (!runs).then(|| heeded.runtime_stopped.unwrap_or(self.now));
        heeded.lacks_cri = started == Some(Ok(false));
        let serves = started == Some(Ok(true));
        if let Some(unit) = Unit::of(engine).next() {
            self.note_start(host, unit, started.and_then(Result::err), record);
        }
        if self.kubelet(host).is_some() {
            self.run_kubelet(host, kubelet::Input::Containerd(serves), record, sink);
        } else if let Some((kubelet, _)) = &mut self.rested[usize::from(host.0)] {
            Arc::make_mut(kubelet).set_containerd(serves, self.now);
        }
    }

    /// Starts a component. A control-plane service may reject its flags and fail.
    pub(super) fn start_service(
        &mut self,
        component: Component,
        cause: RecordId,
        sink: &mut impl Sink,
    ) {
        let host = self.places.address(component).host;
        match self.unit_of(component) {
            Some(unit @ Unit::Control(_))
                if !self.is_running(component) && self.network.is_up(host) =>
            {
                let failure = self.start_program(component, cause, sink).err();
                let said = failure.map(|it| it.lines.into_iter().map(|(_, line)| line).collect());
                self.note_start(host, unit, said, cause);
            }
            _ => self.start(component, cause, sink),
        }
    }

    /// Records the result of starting a service. On failure, stores the error output and schedules
    /// a restart.
    pub(super) fn note_start(
        &mut self,
        host: HostId,
        unit: Unit,
        failure: Option<String>,
        cause: RecordId,
    ) {
        let Some(heeded) = self.heeded.get_mut(&host) else { return };
        let count = heeded.troubles.remove(&unit).map_or(0, |trouble| trouble.count + 1);
        if let Some(why) = failure {
            heeded.troubles.insert(unit, Trouble { why, at: self.now, count });
            self.queue.push(self.now + RESTART, Event::Retry(host, unit, cause));
        }
    }

    /// Restarts a failed service, unless it was stopped in the meantime.
    pub(super) fn retry(
        &mut self,
        host: HostId,
        unit: Unit,
        cause: RecordId,
        sink: &mut impl Sink,
    ) {
        let trouble = self.heeded.get(&host).and_then(|heeded| heeded.troubles.get(&unit));
        if trouble.is_some_and(|trouble| trouble.at + RESTART == self.now)
            && self.network.is_up(host)
        {
            self.switch(host, unit, true, cause, sink);
        }
    }

    /// Reloads a machine's unit files (`systemctl daemon-reload`).
    pub(super) fn reload_units(&mut self, host: HostId) {
        if let Some((known, heeded)) = self.terminal.host(host).zip(self.heeded.get_mut(&host)) {
            heeded.units = Units::read(&known.files);
        }
    }
}

//! The ends of control-plane processes: SIGTERM, and the exits that they decide on themselves.
//!
//! The scheduler and the controller manager exit when they lose their lease, etcd when it is
//! removed or cannot go on, and an apiserver when it cannot start. The kubelet or systemd sees the
//! exit and restarts them. Where there is neither, all but etcd restart at once.

use std::sync::Arc;

use super::event::Event;
use super::process_log::{Entry, RAFT, zap};
use super::topology::Component;
use super::{AnySink, Cluster};
use orrery_api::Str;
use orrery_apiserver::{self as apiserver, Outage};
use orrery_etcd as etcd;
use orrery_kubelet as kubelet;
use orrery_kubelet::cri::Failure;
use orrery_machines::components;
use orrery_scheduler as scheduler;
use orrery_sim::{Duration, HostId, RecordId, Time};
use orrery_telemetry::klog;

/// The time for which kubeadm's liveness probe, and the shutdown after it, leave an apiserver that
/// has no etcd its connections.
const LIVENESS_TIMEOUT: Duration = Duration::from_secs(100);

impl Cluster {
    /// Sends SIGTERM to a process.
    pub(super) fn terminate(&mut self, component: Component, record: RecordId, sink: &mut AnySink) {
        match component {
            _ if !self.is_running(component) => {}
            Component::Etcd(at) => {
                self.log(component, Entry::Terminating);
                // A member without peers has nobody to vote with, so only its container lingers.
                if self.etcd(at).is_some_and(|it| it.state().membership.iter().count() == 1) {
                    return self.stop(component, record, sink);
                }
                self.sim.close_port(self.topology.address(component), record);
                self.run_etcd(at, etcd::Input::Terminate, record, sink);
            }
            Component::Apiserver(at) => {
                self.log(component, Entry::Terminating);
                self.run_apiserver(at, apiserver::Input::Terminate, record, sink);
            }
            Component::Scheduler(at) => {
                self.run_scheduler(at, scheduler::Input::Terminate, record, sink);
                self.stop(component, record, sink);
            }
            _ => self.stop(component, record, sink),
        }
    }

    /// Ends the process of an etcd member that has exited.
    pub(super) fn exit_etcd(&mut self, at: u8, record: RecordId, sink: &mut AnySink) {
        let Some((member, exit)) = self.etcd(at).and_then(|it| Some((it, it.exit()?))) else {
            return;
        };
        let now = self.sim.now;
        let line =
            |level, caller, text: &str, fields: &[_]| zap(level, now, caller, text, fields).1;
        let reason = etcd::Record::Exited { member: member.node().id(), why: exit }.to_string();
        let (code, lines) = match (exit, member.node().halted()) {
            (_, Some(contradiction)) => {
                let text = contradiction.to_string();
                (2, vec![line("panic", RAFT, &text, &[]), format!("panic: {text}\n")])
            }
            (etcd::Exit::Terminated, _) => {
                (0, vec![line("info", "embed/etcd.go:428", &reason, &[])])
            }
            (etcd::Exit::Removed, _) => {
                let source = "etcdserver/server.go:860";
                let advice = "data-dir used by this member must be removed";
                let error = line("warn", source, "server error", &[("error", &reason)]);
                (0, vec![error, line("warn", source, advice, &[])])
            }
            _ => {
                let fields = [("error", reason.as_str())];
                (1, vec![line("fatal", "etcdmain/etcd.go:183", "discovery failed", &fields)])
            }
        };
        self.exit_process(Component::Etcd(at), code, lines, record, sink);
    }

    /// Ends the process of an apiserver that has stopped serving.
    pub(super) fn exit_apiserver(
        &mut self,
        at: u8,
        exit: apiserver::Exit,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let component = Component::Apiserver(at);
        let (source, text) = match exit {
            // Its container lingers, as the real process does for its open watches.
            apiserver::Exit::Terminated => return self.stop(component, record, sink),
            apiserver::Exit::NotStarted(Outage::Refused) => (
                "instance.go:233",
                "Error creating leases: error creating storage factory: context deadline exceeded",
            ),
            apiserver::Exit::NotStarted(Outage::Unresponsive) => (
                "hooks.go:204",
                "PostStartHook \"start-service-ip-repair-controllers\" failed: unable to perform \
                 initial IP and Port allocation check",
            ),
            apiserver::Exit::OtherHistory => (
                "orrery",
                "etcd has returned with other data. A real API server serves its old cache until \
                 it is restarted, which is not simulated: this one exits",
            ),
        };
        let line = klog::line('F', self.sim.now, 1, source, text);
        self.exit_process(component, 255, vec![line], record, sink);
    }

    /// Stops a process that exits with these last lines, and leaves it to whatever restarts it.
    fn exit_process(
        &mut self,
        component: Component,
        code: i32,
        lines: Vec<String>,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let host = self.topology.address(component).host;
        let name = component.static_pod().unwrap_or_default();
        if !self.is_running(component) {
            return;
        }
        if let Some(unit) = self.unit_of(component).filter(|_| self.hosts.state(host).is_some()) {
            self.record_journal(host);
            self.stop(component, record, sink);
            self.record_start_result(host, unit, Some(lines.concat()), record);
        } else if self.last_kubelet(host).is_some() {
            let started = self.container_start_time(component, name);
            let after = started.map(|since| self.sim.now.since(since)).unwrap_or_default();
            let lines = lines.into_iter().map(|line| (after, line)).collect();
            self.fail_container(component, Failure { after, code, lines }, record, sink);
        } else {
            self.stop(component, record, sink);
            if let Component::Apiserver(_) = component {
                self.start(component, record, sink);
            }
        }
    }

    /// Notes whether an apiserver lacks its etcd. A control plane that is not made of pods or of
    /// services is run by a provider, who restarts it as a liveness probe would.
    pub(super) fn watch_liveness(&mut self, at: u8, is_failing: bool) {
        let component = Component::Apiserver(at);
        if self.has_kubelet(self.topology.master(at)) || self.unit_of(component).is_some() {
            return;
        }
        let due = &mut self.masters[usize::from(at)].liveness_due;
        if !is_failing {
            *due = None;
        } else if due.is_none() {
            *due = Some(self.sim.now + LIVENESS_TIMEOUT);
            self.sim.queue.push(self.sim.now + LIVENESS_TIMEOUT, Event::Liveness(at));
        }
    }

    /// Restarts an apiserver that has lacked its etcd for too long.
    pub(super) fn check_liveness(&mut self, at: u8, sink: &mut AnySink) {
        if self.masters[usize::from(at)].liveness_due == Some(self.sim.now) {
            self.exit_process(Component::Apiserver(at), 137, Vec::new(), RecordId::NONE, sink);
        }
    }

    /// Returns the number of times a process has exited on its own.
    pub(super) fn exit_count(&self, component: Component) -> u32 {
        match component {
            Component::Scheduler(at) => self.masters[usize::from(at)]
                .scheduler
                .get()
                .map_or(0, orrery_scheduler::Scheduler::incarnation),
            Component::ControllerManager(at) => self.masters[usize::from(at)]
                .manager
                .get()
                .map_or(0, orrery_controllers::Manager::life),
            _ => 0,
        }
    }

    /// Writes into the log of a scheduler or controller manager that it has become the leader.
    fn log_leadership(&mut self, component: Component) {
        let is_leading = match component {
            Component::Scheduler(at) => {
                self.masters[usize::from(at)].scheduler.get().is_some_and(|it| it.is_leading())
            }
            Component::ControllerManager(at) => {
                self.masters[usize::from(at)].manager.get().is_some_and(|it| it.is_leading())
            }
            _ => false,
        };
        let Some(name) = component.static_pod().filter(|_| is_leading) else { return };
        let host = self.topology.address(component).host;
        let is_new = |it: &kubelet::Kubelet| !it.runtime().processes.leaders.contains(&name);
        if self.hosts[host].kubelet.get().is_some_and(is_new)
            && self.container_start_time(component, name).is_some()
        {
            let now = self.sim.now;
            self.hosts[host]
                .kubelet
                .get_mut()
                .into_iter()
                .for_each(|it| it.log_leadership(name, now));
        }
    }

    /// Fails a process's container if its exit count differs from `before`, and logs a new leader.
    pub(super) fn handle_self_exit(
        &mut self,
        component: Component,
        before: u32,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        self.log_leadership(component);
        let Some(name) = component.static_pod().filter(|_| self.exit_count(component) != before)
        else {
            return;
        };
        let Some(started) = self.container_start_time(component, name) else { return };
        let failure = components::lease_lost(name, started, self.sim.now);
        self.fail_container(component, failure, record, sink);
        debug_assert!(!self.is_running(component), "{name} has exited");
    }

    /// Terminates the etcd member on a machine whose disk is full, because it cannot write its log.
    pub(super) fn fail_etcd_on_full_disk(
        &mut self,
        host: HostId,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let mut components = self.processes_on(host).into_iter();
        let member = components.find(|it| matches!(it, Component::Etcd(_)) && self.is_running(*it));
        match member.map(|member| (member, self.unit_of(member))) {
            Some((member, Some(_))) => {
                self.stop(member, record, sink);
                self.start_service(member, record, sink);
            }
            Some((member, None)) => {
                let ran = self
                    .container_start_time(member, "etcd")
                    .map(|since| self.sim.now.since(since));
                let flags = self.launch(host, "etcd").map(|(launch, _)| launch.flags());
                let failure = components::etcd_disk_full(&flags.unwrap_or_default());
                let failure = Failure { after: ran.unwrap_or_default(), ..failure };
                self.fail_container(member, failure, record, sink);
            }
            None => {}
        }
    }

    /// Stops a process and reports its container's failure to the kubelet.
    pub(super) fn fail_container(
        &mut self,
        component: Component,
        failure: Failure,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let Some(name) = component.static_pod() else { return };
        let host = self.topology.address(component).host;
        let name = Str::new_static(name);
        let failure = Arc::new(failure);
        if let Some(stopped) = &mut self.hosts[host].stopped_kubelet {
            Arc::make_mut(&mut stopped.kubelet).note_process_failure(&name, &failure);
        }
        self.run_kubelet(host, kubelet::Input::Failure { name, failure }, record, sink);
        self.stop(component, record, sink);
    }

    /// Returns the start time of a process's running container, if a kubelet knows of one.
    pub(super) fn container_start_time(&self, component: Component, name: &str) -> Option<Time> {
        let host = self.topology.address(component).host;
        let kubelet = self.last_kubelet(host)?;
        let mut all = kubelet.seen().flat_map(|pod| pod.containers());
        let run = all.find(|run| run.name == name && run.is_running())?;
        run.times().map(|(started, _)| started)
    }
}

//! Control-plane processes that exit on their own.
//!
//! Models cmd/kube-scheduler and cmd/kube-controller-manager, which exit when they lose their
//! lease, and their containers: the kubelet sees the exit and restarts them. Without a kubelet,
//! they restart themselves.

use std::sync::Arc;

use super::topology::Component;
use super::{AnySink, Cluster};
use orrery_api::Str;
use orrery_kubelet as kubelet;
use orrery_kubelet::cri::Failure;
use orrery_machines::components;
use orrery_sim::{HostId, RecordId, Time};

impl Cluster {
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
        self.run_kubelet(host, kubelet::Input::Failure { name, failure }, record, sink);
        self.stop(component, record, sink);
    }

    /// Returns the start time of a process's running container, if a kubelet knows of one.
    pub(super) fn container_start_time(&self, component: Component, name: &str) -> Option<Time> {
        let host = self.topology.address(component).host;
        let kubelet = self.hosts[host].kubelet.get()?;
        let mut all = kubelet.seen().flat_map(|pod| pod.containers());
        let run = all.find(|run| run.name == name && run.is_running())?;
        run.times().map(|(started, _)| started)
    }
}

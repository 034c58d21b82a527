//! The assumed and overridden behavior of a pod's running containers.

use super::PodProcesses;
use crate::dependencies::Dependencies;
use crate::disk::Disks;
use crate::overrides::Overrides;
use crate::probe_log;
use orrery_api::Str;
use orrery_sim::Time;
use orrery_userland::Attachment;
use std::sync::Arc;

impl PodProcesses {
    /// Changes the overrides of a running container.
    pub fn set_overrides(&mut self, name: &str, overrides: Overrides) {
        let at = self.at(name).filter(|_| self.is_running(name));
        if let Some(container) = at.and_then(|at| self.containers[at].as_mut()) {
            container.set_overrides(overrides, self.now);
        }
    }

    /// Changes the overrides of a running container, and writes the files that are new in them.
    #[doc(hidden)]
    pub fn change_behavior(&mut self, name: &str, overrides: Overrides, disks: &mut Disks) {
        let files = |it: &Overrides| it.described.as_ref().map(|it| it.files.clone());
        let has_new_files = self.overrides(name).and_then(files) != files(&overrides);
        self.set_overrides(name, overrides);
        if let Some(at) = self.at(name).filter(|_| has_new_files && self.is_running(name)) {
            self.write_profile_files(at, disks);
            self.run(disks);
        }
    }

    pub(super) fn write_profile_files(&mut self, at: usize, disks: &mut Disks) {
        if self.containers[at].as_ref().is_some_and(|it| it.described().is_some()) {
            self.view(Attachment { env_id: at as u16, channel: 0 }, disks).0.write_profile_files();
        }
    }

    /// Returns the current overrides of a container.
    #[doc(hidden)]
    pub fn overrides(&self, name: &str) -> Option<&Overrides> {
        Some(&self.containers[self.at(name)?].as_ref()?.overrides.0)
    }

    /// Returns whether a container lacks a program, as its profile says or since it was removed.
    #[doc(hidden)]
    pub fn lacks_program(&mut self, name: &str, program: &str, disks: &mut Disks) -> bool {
        let Some(at) = self.at(name) else { return false };
        let (view, _) = self.view(Attachment { env_id: at as u16, channel: 0 }, disks);
        let is_absent = view.container().config.image.has_by_profile(program, false) == Some(false);
        (is_absent || view.has_removed(program)) && !view.has_installed(program, false)
    }

    /// Returns whether a container counts or logs its requests, so that no probe may be skipped.
    #[doc(hidden)]
    pub fn notices_probes(&self) -> bool {
        self.containers.iter().flatten().any(|it| it.notices_probes())
    }

    /// Returns whether a profile makes one of the containers depend on its calls or its replicas.
    #[doc(hidden)]
    pub fn has_dependencies(&self) -> bool {
        self.containers
            .iter()
            .flatten()
            .filter_map(|it| it.described())
            .any(|it| it.has_dependencies())
    }

    /// Tells a running container the state of its dependencies. Returns whether anything changed.
    #[doc(hidden)]
    pub fn set_dependencies(&mut self, name: &str, state: Dependencies) -> bool {
        let at = self.at(name).filter(|_| self.is_running(name));
        let container = at.and_then(|at| self.containers[at].as_mut());
        container.is_some_and(|container| container.set_dependencies(state, self.now))
    }

    /// Applies new CPU and memory limits to a running container, with the files that show them.
    pub fn resize(&mut self, name: &str, limits: [Option<u64>; 2], files: Vec<(Str, Str)>) {
        let Some(container) = self.at(name).and_then(|at| self.containers[at].as_mut()) else {
            return;
        };
        container.record_usage(self.now);
        container.meter.settle(container.cpu_rate(), self.now);
        let config = Arc::make_mut(&mut container.config);
        [config.cpu, config.memory] = limits;
        config.files.retain(|(path, _)| files.iter().all(|(new, _)| new != path));
        config.files.extend(files);
        self.version += 1;
        self.has_new_demand = true;
    }

    /// Writes the access log lines of the probes that are due by `until`.
    pub(super) fn log_probes(&mut self, until: Time, disks: &mut Disks) {
        for at in 0..self.containers.len() {
            if self.containers[at].iter().flat_map(|it| &it.probes).any(|it| it.next <= until) {
                let attachment = Attachment { env_id: at as u16, channel: 0 };
                probe_log::catch_up(&mut self.view(attachment, disks).0, until);
            }
        }
    }

    /// Returns whether the container's program passes a health check that only the real program
    /// could answer, or `None` if its health is not assumed.
    pub fn assumed_health(&self, name: &str) -> Option<bool> {
        let container = self.containers[self.at(name)?].as_ref()?;
        let ready_at = container.assumed_ready_at?;
        let is_up = ready_at <= self.now
            && container.has_started_up(self.now)
            && !container.requests.is_hung(self.now);
        Some(is_up && !container.is_unhealthy())
    }

    /// Returns the ports on which the pod's programs listen, or are about to.
    pub fn ports(&self) -> impl Iterator<Item = u16> {
        let listeners = self.containers.iter().flatten().flat_map(|it| it.all_listeners());
        listeners.map(|listener| listener.port)
    }
}

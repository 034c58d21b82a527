//! The assumed and overridden behavior of a pod's running containers.

use super::PodProcesses;
use crate::overrides::Overrides;

impl PodProcesses {
    /// Changes the overrides of a running container.
    pub fn set_overrides(&mut self, name: &str, overrides: Overrides) {
        let at = self.at(name).filter(|_| self.is_running(name));
        if let Some(container) = at.and_then(|at| self.containers[at].as_mut()) {
            container.set_overrides(overrides, self.now);
        }
    }

    /// Returns whether the container's program passes a health check that only the real program
    /// could answer, or `None` if its health is not assumed.
    pub fn assumed_health(&self, name: &str) -> Option<bool> {
        let container = self.containers[self.at(name)?].as_ref()?;
        let ready_at = container.assumed_ready_at?.max(container.started_up_at());
        Some(ready_at <= self.now && container.overrides.0.status.is_none_or(|code| code < 400))
    }

    /// Returns the ports on which the pod's programs listen, or are about to.
    pub fn ports(&self) -> impl Iterator<Item = u16> {
        let listeners = self.containers.iter().flatten().flat_map(|it| it.all_listeners());
        listeners.map(|listener| listener.port)
    }
}

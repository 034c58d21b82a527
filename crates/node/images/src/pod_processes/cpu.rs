//! The CPU that a pod's containers ask for, and the share of it that their node gives them.

use super::PodProcesses;
use orrery_sim::Time;

impl PodProcesses {
    /// Tells each container's meter how many of its processes are busy.
    pub(super) fn count_busy_processes(&mut self) {
        for (at, container) in self.containers.iter_mut().enumerate() {
            let Some(container) = container else { continue };
            container.stress.retain(|(process, _)| self.machine.is_alive(*process));
            let workers = container.stress.iter().map(|(_, workers)| *workers);
            let busy = workers.fold(self.machine.busy_count(at as u16), u32::saturating_add);
            if busy != container.meter.busy() {
                self.has_new_demand = true;
                container.has_run_stress |= !container.stress.is_empty();
                container.record_usage(self.now);
            }
            container.meter.throttling.limit = container.config.cpu;
            container.meter.note(busy, container.cpu_rate(), self.now);
        }
    }

    /// Returns whether the node must share its CPU anew, and resets that.
    pub fn take_new_demand(&mut self) -> bool {
        std::mem::take(&mut self.has_new_demand)
    }

    /// Returns the millicores that a running container would use within its limit, and its share.
    pub fn cpu_demand(&self, name: &str, now: Time) -> Option<(u64, Option<u64>)> {
        let container = self.containers[self.at(name)?].as_ref()?;
        let limit = container.config.cpu.filter(|limit| *limit > 0).unwrap_or(u64::MAX);
        self.is_running(name).then(|| (container.meter.demand(now).min(limit), container.cpu_share))
    }

    /// Sets the millicores that a container can get from now on.
    pub fn set_cpu_share(&mut self, name: &str, share: u64) {
        if let Some(container) = self.at(name).and_then(|at| self.containers[at].as_mut()) {
            if container.meter.busy() > 0 {
                container.record_usage(self.now);
            }
            container.meter.settle(container.cpu_rate(), self.now);
            container.cpu_share = Some(share);
        }
    }
}

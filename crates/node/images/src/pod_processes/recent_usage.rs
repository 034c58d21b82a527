//! Reads a container's recent usage without advancing its pod.

use super::PodProcesses;
use crate::disk::Disks;
use crate::usage;
use crate::usage_history::RecentUsage;
use orrery_sim::Time;

/// Maximum number of steps by which a copy of the pod catches up.
const CATCH_UP_STEPS_MAX: u32 = 1000;

impl PodProcesses {
    /// Returns a container's usage up to `now`.
    #[doc(hidden)]
    pub fn recent_usage(&self, name: &str, disks: &Disks, now: Time) -> Option<RecentUsage> {
        if self.next_load_change(disks, now).is_none() {
            return self.read_usage(name, disks, now);
        }
        let mut ahead = self.clone();
        let mut disks = disks.clone();
        for _ in 0..CATCH_UP_STEPS_MAX {
            let Some(next) = ahead.next_load_change(&disks, now) else { break };
            ahead.step(next, &mut disks);
        }
        ahead.read_usage(name, &disks, now)
    }

    /// Returns the next step up to `now` that may change the load. Steady loops change it only by
    /// running `stress`.
    fn next_load_change(&self, disks: &Disks, now: Time) -> Option<Time> {
        let next = self.next().filter(|next| *next <= now)?;
        let has_run_stress = self.containers.iter().flatten().any(|it| it.has_run_stress);
        (has_run_stress || !self.is_steady(self.files_version(disks))).then_some(next)
    }

    fn read_usage(&self, name: &str, disks: &Disks, now: Time) -> Option<RecentUsage> {
        let container = self.containers[self.at(name)?].as_ref()?;
        let mut recent = container.recent_usage(now);
        recent.shift_memory_to(usage::working_set(container, disks, now));
        Some(recent)
    }
}

//! Deprecated methods that only released programs call.

use orrery_machines::tools::MachineContext;
use orrery_sim::{Duration, HostId};
use orrery_timeline::Moment;

use crate::Cluster;
use crate::etcd_actions::MemberAction;
use crate::session::{Branch, BranchId, Session};
use crate::topology::Topology;

#[doc(hidden)]
impl Cluster {
    #[deprecated(note = "renamed to `member_fault_fixes`")]
    pub fn troubled(&self) -> impl Iterator<Item = (HostId, MemberAction)> {
        self.member_fault_fixes()
    }

    #[deprecated(note = "renamed to `topology`")]
    pub fn places(&self) -> &Topology {
        self.topology()
    }

    #[deprecated(note = "renamed to `inspect_machine`")]
    pub fn look_into<T>(
        &self,
        host: HostId,
        inspect: impl FnOnce(&MachineContext<'_>) -> T,
    ) -> Option<T> {
        self.inspect_machine(host, inspect)
    }
}

#[doc(hidden)]
impl Branch {
    #[deprecated(note = "renamed to `ancestry`")]
    pub fn way(branches: &[Self], to: BranchId) -> impl Iterator<Item = (BranchId, Moment)> {
        Self::ancestry(branches, to)
    }

    #[deprecated(note = "renamed to `issued_by`")]
    pub fn given_by(&self, moment: Moment) -> usize {
        self.issued_by(moment)
    }
}

#[doc(hidden)]
impl Session {
    #[deprecated(note = "renamed to `seek_remaining`")]
    pub fn seek_left(&self) -> Duration {
        self.seek_remaining()
    }

    #[deprecated(note = "renamed to `seek_exact`")]
    pub fn stand(&mut self, branch: BranchId, moment: Moment, undone: usize) {
        self.seek_exact(branch, moment, undone)
    }
}

#[doc(hidden)]
impl Topology {
    #[deprecated(note = "renamed to `user_host`")]
    pub fn person(&self) -> HostId {
        self.user_host()
    }
}

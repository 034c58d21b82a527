//! Deprecated methods that only released programs call.

use orrery_api::types::Uid;
use orrery_api::{Object, Str};
use orrery_images::{Disks, PodProcesses};
use orrery_sim::Time;
use orrery_userland::net::NetResult;

use crate::Kubelet;
use crate::container_events::ContainerEvent;
use crate::cri::{Note, Processes, Runtime};

#[doc(hidden)]
impl Kubelet {
    #[deprecated(note = "renamed to `take_container_events`")]
    pub fn take_turns(&mut self) -> Vec<ContainerEvent<Object>> {
        self.take_container_events()
    }

    #[deprecated(note = "renamed to `has_process_requests`")]
    pub fn has_asked(&self) -> bool {
        self.has_process_requests()
    }

    #[deprecated(note = "renamed to `take_process_requests`")]
    pub fn take_asked(&mut self) -> Vec<(Str, bool)> {
        self.take_process_requests()
    }

    #[deprecated(note = "renamed to `set_call_result`")]
    pub fn hear(&mut self, number: u32, result: NetResult) {
        self.set_call_result(number, result)
    }

    #[deprecated(note = "renamed to `remove_all_pods`")]
    pub fn empty(&mut self) {
        self.remove_all_pods()
    }
}

#[doc(hidden)]
impl Processes {
    #[deprecated(note = "renamed to `take_process_requests`")]
    pub fn take_asked(&mut self) -> Vec<(Str, bool)> {
        self.take_process_requests()
    }

    #[deprecated(note = "renamed to `has_process_requests`")]
    pub fn has_asked(&self) -> bool {
        self.has_process_requests()
    }
}

#[doc(hidden)]
impl Runtime {
    /// Records whether a control plane process runs.
    #[deprecated(note = "use `runtime.processes.set`")]
    pub fn set_process(&mut self, name: Str, runs: bool) {
        self.processes.set(&name, runs);
    }

    /// Returns whether a control plane process runs.
    #[deprecated(note = "use `runtime.processes.runs`")]
    pub fn is_process_running(&self, name: &str) -> bool {
        self.processes.runs(name)
    }

    /// Returns the time from which the pod network works, if that is known.
    #[deprecated(note = "`set_up_network` returns this time")]
    pub fn network_ready_at(&self) -> Option<Time> {
        self.network_ready_at
    }

    #[deprecated(note = "renamed to `set_note`")]
    pub fn leave(&mut self, pod: Uid, name: &str, note: Note) {
        self.set_note(pod, name, note)
    }

    #[deprecated(note = "renamed to `with_interpreter`")]
    pub fn within<T>(
        &mut self,
        pod: Uid,
        now: Time,
        act: impl FnOnce(&mut PodProcesses, &mut Disks) -> T,
    ) -> Option<T> {
        self.with_interpreter(pod, now, act)
    }

    #[deprecated(note = "renamed to `not_ready_reason`")]
    pub fn trouble(&self, now: Time) -> Option<&'static str> {
        self.not_ready_reason(now)
    }
}

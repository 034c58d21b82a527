//! Deprecated `Runtime` methods, kept for users of earlier releases.
//! See `docs/reference/upgrading.md`.

use orrery_api::Str;
use orrery_sim::Time;

use super::Runtime;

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
}

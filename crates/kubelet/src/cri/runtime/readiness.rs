//! Whether a machine can take pods: its network, its runtime, its power.

use super::{Ending, LOST, Network, Plugins, Runtime};
use crate::sync::NETWORK_NOT_READY;
use orrery_api::Str;
use orrery_api::types::Uid;
use orrery_sim::{Duration, Time};

impl Runtime {
    /// Why the machine takes no pods at `now`, if that is so. That its runtime is gone a kubelet
    /// believes after a while.
    pub fn trouble(&self, now: Time) -> Option<&'static str> {
        const DOUBT: Duration = Duration::from_secs(30);
        let has_network =
            self.plugins != Plugins::Missing && self.network_ready_at.is_some_and(|at| at <= now);
        match self.stopped_at {
            Some(since) if since + DOUBT <= now => Some("container runtime is down"),
            _ if !has_network => Some(NETWORK_NOT_READY),
            _ => None,
        }
    }

    /// The pod network will work from `at` on; once set up it stays.
    pub fn set_up_network(&mut self, at: Time) -> Time {
        *self.network_ready_at.get_or_insert(at)
    }

    /// Pods get addresses that begin with `prefix`, unless some have others already.
    pub fn set_network(&mut self, prefix: [u8; 3]) {
        if self.network.prefix != prefix && self.network.is_free() {
            self.network = Network::new(prefix);
        }
    }

    /// The address that ends in `octet`.
    pub fn address(&self, octet: u8) -> Str {
        let [a, b, c] = self.network.prefix;
        format!("{a}.{b}.{c}.{octet}").into()
    }

    /// The machine loses its power: nothing runs any longer, and the next start is another one.
    pub fn power_off(&mut self, now: Time) {
        let pods: Vec<Uid> = self.pods().collect();
        for pod in pods {
            self.advance(pod, now);
            self.stop_sandbox(pod);
            let pod = self.pod_mut(pod);
            for container in &mut pod.containers {
                container.end(Ending { at: now, code: LOST });
            }
            pod.cut_all();
        }
        self.stopped_at = None;
        self.boots += 1;
        self.processes.clear();
        self.turns.clear();
    }
}

//! Runtime readiness: the pod network, runtime outages and power loss.

use super::{EXIT_UNKNOWN, Ending, Plugins, PodIpAllocator, Runtime};
use crate::sync::NETWORK_NOT_READY;
use orrery_api::Str;
use orrery_api::types::Uid;
use orrery_sim::{Duration, Time};

impl Runtime {
    /// Returns the reason the node is not ready at `now`, if any. A stopped runtime counts only
    /// after 30 s.
    pub fn not_ready_reason(&self, now: Time) -> Option<&'static str> {
        const RUNTIME_DOWN_THRESHOLD: Duration = Duration::from_secs(30);
        let has_network =
            self.plugins != Plugins::Missing && self.network_ready_at.is_some_and(|at| at <= now);
        match self.stopped_at {
            Some(since) if since + RUNTIME_DOWN_THRESHOLD <= now => {
                Some("container runtime is down")
            }
            _ if self.shutdown_began.is_some() => Some("node is shutting down"),
            _ if !has_network => Some(NETWORK_NOT_READY),
            _ => None,
        }
    }

    /// Sets the time from which the pod network is ready, unless already set, and returns the
    /// effective time.
    pub fn set_up_network(&mut self, at: Time) -> Time {
        *self.network_ready_at.get_or_insert(at)
    }

    /// Changes the pod IP prefix, unless addresses are already allocated.
    pub fn set_network(&mut self, prefix: [u8; 3]) {
        self.awaits_pod_cidr_until = None;
        if self.network.prefix != prefix && self.network.is_unused() {
            self.network = PodIpAllocator::new(prefix);
        }
    }

    /// Returns the pod IP that ends in `octet`.
    pub fn address(&self, octet: u8) -> Str {
        let [a, b, c] = self.network.prefix;
        format!("{a}.{b}.{c}.{octet}").into()
    }

    /// Simulates a power loss: terminates every container and sandbox, and increments the boot
    /// count.
    pub fn power_off(&mut self, now: Time) {
        let pods: Vec<Uid> = self.pods().collect();
        for pod in pods {
            self.advance(pod, now);
            self.stop_sandbox(pod);
            let pod = self.pod_mut(pod);
            for container in &mut pod.containers {
                container.end(Ending { at: now, code: EXIT_UNKNOWN });
            }
            pod.kill_all_processes();
        }
        (self.stopped_at, self.shutdown_began) = (None, None);
        self.boots += 1;
        self.processes.clear();
        self.turns.clear();
    }
}

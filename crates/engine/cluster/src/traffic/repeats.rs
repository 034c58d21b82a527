//! Repeated requests: under load, one request of a repeating shell loop stands for several.
//!
//! Departure: the requests that one stands for reach the same pod at the same time. They leave no
//! records and make no DNS queries.
//!
//! Invariant: the server counts and logs every request whose response the loop prints.
//!
//! Above 100 requests a second from all loops, about 40 a second are routed. A loop qualifies if it
//! makes one `GET` request to a pod and has printed the same output for 100 iterations.

use super::DataPlane;
use orrery_api::rpc::NodeRequest;
use orrery_sim::{Duration, HostId, Time};

/// The requests per second of all repeating loops up to which each is routed.
const LIGHT_LOAD: u32 = 100;
/// The requests per second that are routed at a higher load.
const ROUTED_PER_SECOND: u32 = 40;
/// The longest time that the repeats of one request cover.
const REPEATS_SPAN: Duration = Duration::from_secs(1);
/// The most repeats of one request.
const REPEATS: u32 = 1000;

/// The number of requests that the cluster's repeating loops make per second.
#[derive(Clone, Default, Debug)]
pub(super) struct LoopLoad {
    second: u64,
    /// The requests so far in `second`.
    current: u32,
    /// The requests in the second before it.
    previous: u32,
}

impl LoopLoad {
    fn advance(&mut self, now: Time) {
        let second = now.as_micros() / 1_000_000;
        if second != self.second {
            let previous = if second == self.second + 1 { self.current } else { 0 };
            *self = Self { second, current: 0, previous };
        }
    }

    /// Returns for how many further requests one stands, in a loop with this period.
    fn repeats(&self, period: Duration) -> u32 {
        let load = self.previous.max(self.current);
        if load <= LIGHT_LOAD {
            return 0;
        }
        let fitting = (REPEATS_SPAN.as_micros() / period.as_micros().max(1)) as u32;
        load.div_ceil(ROUTED_PER_SECOND).min(fitting).saturating_sub(1).min(REPEATS)
    }
}

impl DataPlane<'_> {
    /// Repeats an answered request at its server, if a repeating loop on `host` has made it.
    pub(super) fn repeat_call(
        &mut self,
        (host, number): (HostId, u32),
        to: HostId,
        request: &NodeRequest,
    ) {
        let period = self.hosts.kubelet(host).and_then(|kubelet| kubelet.loop_period(number));
        let Some(period) = period else { return };
        let load = &mut self.traffic.loop_load;
        load.advance(self.sim.now);
        let repeats = load.repeats(period);
        let is_repeated = repeats > 0
            && self.hosts[to]
                .kubelet
                .get_mut()
                .is_some_and(|server| server.repeat_request(request, repeats, self.sim.now));
        let repeats = if is_repeated { repeats } else { 0 };
        load.current = load.current.saturating_add(1 + repeats);
        if let Some(client) = self.hosts[host].kubelet.get_mut() {
            client.set_call_repeats(number, repeats);
        }
    }
}

//! Client-side throttling: a request waits for its rate limiter without blocking other requests.
//!
//! Models client-go/rest/request.go tryThrottle: a throttled request exists only in its process. It
//! is not on the network, holds no position in a stream, and is dropped when the process exits or
//! cancels it.

use super::Simulator;
use crate::event::{Event, Payload};
use orrery_api::rpc::ToServer;
use orrery_network::Packet;
use orrery_sim::{Address, Map};

/// Throttled requests, keyed by sender and request ID.
pub(crate) type Throttled = Map<(Address, u32), Packet<Payload>>;

impl Simulator {
    /// Holds a request until its send time.
    pub(crate) fn throttle(&mut self, packet: Packet<Payload>) {
        let Payload::ToServer(ToServer::Request(number, _)) = packet.payload else {
            unreachable!("only requests are throttled")
        };
        self.queue.push(packet.sent, Event::ThrottleElapsed(packet.from, number));
        self.throttled.insert((packet.from, number), packet);
    }

    /// Takes a throttled request whose send time has come, unless it was canceled.
    pub(crate) fn release_throttled(
        &mut self,
        from: Address,
        number: u32,
    ) -> Option<Packet<Payload>> {
        let key = (from, number);
        // A restarted process may have reused the request ID, so the send time must match too.
        if self.throttled.get(&key)?.sent != self.now {
            return None;
        }
        self.throttled.remove(&key)
    }

    /// Drops a throttled request. Returns whether there was one, in which case its cancellation
    /// need not be sent.
    pub(crate) fn cancel_throttled(&mut self, from: Address, number: u32) -> bool {
        self.throttled.remove(&(from, number)).is_some()
    }

    /// Drops the throttled requests of the stopped process at `address`.
    pub(crate) fn drop_throttled(&mut self, address: Address) {
        let of_process = self.throttled.range((address, 0)..=(address, u32::MAX));
        for key in of_process.map(|(key, _)| *key).collect::<Vec<_>>() {
            self.throttled.remove(&key);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use crate::{Cluster, Command, Component, Config, Session};
    use orrery_api::types::Lease;
    use orrery_api::{Key, Resource};

    fn play(session: &mut Session, secs: u64) {
        session.play(session.cluster().now() + Duration::from_secs(secs), u64::MAX);
    }

    /// Returns a cluster whose controller manager has more work than its rate limit allows.
    fn busy(replicas: u32, secs: u64) -> Session {
        let mut session = Session::new(Config::bare(7, 0));
        play(&mut session, 20);
        for name in ["a", "b", "c", "d", "e"] {
            let line =
                format!("kubectl create deployment {name} --image=nginx --replicas={replicas}");
            session.execute(Command::Type { line });
        }
        play(&mut session, secs);
        session
    }

    /// Returns the last renewal time of the controller manager's lease.
    fn renewed(cluster: &Cluster) -> i64 {
        let leases = cluster.collection(Resource::LEASES).expect("an apiserver runs");
        let lease = leases.get(&Key::new("kube-system", "kube-controller-manager"));
        let lease = lease.and_then(|lease| lease.get::<Lease>()).expect("lease exists");
        lease.spec.renew_time.expect("lease was renewed").0
    }

    #[test]
    fn throttled_requests_do_not_block_lease_renewal() {
        // By now every slow start has reached its last batch.
        let mut session = busy(500, 64);
        for _ in 0..3 {
            let before = renewed(session.cluster());
            play(&mut session, 3);
            assert!(renewed(session.cluster()) > before, "renewal bypasses the backlog");
            let waiting = session.cluster().sim.throttled.len();
            assert!(waiting > 1000, "{waiting}");
        }
    }

    #[test]
    fn throttled_requests_are_dropped_on_stop_and_restored_on_replay() {
        let mut session = busy(60, 3);
        let start = session.cluster().now();
        let waiting = session.cluster().sim.throttled.len();
        assert!(waiting > 20, "{waiting}");
        play(&mut session, 5);
        let hash = session.cluster().record_hash();
        session.seek(start);
        session.seek_on(u64::MAX);
        assert_eq!(session.cluster().sim.throttled.len(), waiting);
        session.seek_head();
        session.seek_on(u64::MAX);
        assert_eq!(session.cluster().record_hash(), hash);

        session.seek(start);
        session.execute(Command::Stop { component: Component::ControllerManager(0) });
        assert!(session.cluster().sim.throttled.is_empty());
        let pods = |session: &Session| {
            session.cluster().collection(Resource::PODS).map_or(0, |pods| pods.iter().count())
        };
        play(&mut session, 1);
        let left = pods(&session);
        play(&mut session, 10);
        assert_eq!(pods(&session), left, "no pods are created");
        session.execute(Command::Start { component: Component::ControllerManager(0) });
        play(&mut session, 60);
        assert_eq!(pods(&session), 300);
    }
}

//! Requests that their clients hold back: each waits for its turn, and nothing waits for it.
//!
//! Models client-go/rest/request.go tryThrottle: a request that waits for the rate limit is nowhere
//! but in its process. It is on no wire, takes no place in a stream, and is gone with the process,
//! or when that gives it up.

use super::event::{Event, Payload};
use super::{Cluster, Sink};
use orrery_api::rpc::ToServer;
use orrery_network::Packet;
use orrery_sim::{Address, Map};

/// By sender and number of the request.
pub type Throttled = Map<(Address, u32), Packet<Payload>>;

impl Cluster {
    /// Keeps a request until it leaves.
    pub(super) fn throttle(&mut self, packet: Packet<Payload>) {
        let Payload::ToServer(ToServer::Request(number, _)) = packet.payload else {
            unreachable!("only requests are throttled")
        };
        self.queue.push(packet.sent, Event::Turn(packet.from, number));
        self.throttled.insert((packet.from, number), packet);
    }

    /// It is the turn of a request, unless that was given up.
    pub(super) fn on_turn(&mut self, from: Address, number: u32, sink: &mut impl Sink) {
        let key = (from, number);
        // Another process may have begun there since, and counted as far.
        if self.throttled.get(&key).is_some_and(|packet| packet.sent == self.now)
            && let Some(packet) = self.throttled.remove(&key)
        {
            self.transmit(self.now, packet, sink);
        }
    }

    /// Whether `payload` gives up a request that still waits, which is then forgotten: there is
    /// nothing to be sent.
    pub(super) fn gives_up_throttled(&mut self, from: Address, payload: &Payload) -> bool {
        let Payload::ToServer(ToServer::Cancel(number)) = payload else { return false };
        self.throttled.remove(&(from, *number)).is_some()
    }

    /// The process at `address` has ended, and with it what waited there.
    pub(super) fn forget_throttled(&mut self, address: Address) {
        let of_process = self.throttled.range((address, 0)..=(address, u32::MAX));
        for key in of_process.map(|(key, _)| *key).collect::<Vec<_>>() {
            self.throttled.remove(&key);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::super::{Command, Component, Config, Session};
    use super::*;
    use orrery_api::types::Lease;
    use orrery_api::{Key, Resource};

    fn play(session: &mut Session, secs: u64) {
        session.play(session.cluster().now() + Duration::from_secs(secs), u64::MAX);
    }

    /// A cluster whose controller manager has more to do than its rate limit lets it.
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

    /// When the lease of the controller managers was renewed last.
    fn renewed(cluster: &Cluster) -> i64 {
        let leases = cluster.collection(Resource::LEASES).expect("an apiserver runs");
        let lease = leases.get(&Key::new("kube-system", "kube-controller-manager"));
        let lease = lease.and_then(|lease| lease.get::<Lease>()).expect("somebody leads");
        lease.spec.renew_time.expect("it has been renewed").0
    }

    #[test]
    fn a_thousand_requests_that_wait_keep_no_lease_from_being_renewed() {
        // Each slow start has come to its last batch.
        let mut session = busy(500, 64);
        for _ in 0..3 {
            let before = renewed(session.cluster());
            play(&mut session, 3);
            assert!(renewed(session.cluster()) > before, "the lease passes them");
            let waiting = session.cluster().throttled.len();
            assert!(waiting > 1000, "{waiting}");
        }
    }

    #[test]
    fn what_waits_is_gone_with_its_process_and_comes_again_with_a_replay() {
        let mut session = busy(60, 3);
        let (start, waiting) = (session.cluster().now(), session.cluster().throttled.len());
        assert!(waiting > 20, "{waiting}");
        play(&mut session, 5);
        let hash = session.cluster().record_hash();
        session.seek(start);
        session.seek_on(u64::MAX);
        assert_eq!(session.cluster().throttled.len(), waiting);
        session.seek_head();
        session.seek_on(u64::MAX);
        assert_eq!(session.cluster().record_hash(), hash);

        session.seek(start);
        session.execute(Command::Stop { component: Component::ControllerManager(0) });
        assert!(session.cluster().throttled.is_empty());
        let pods = |session: &Session| {
            session.cluster().collection(Resource::PODS).map_or(0, |pods| pods.iter().count())
        };
        play(&mut session, 1);
        let left = pods(&session);
        play(&mut session, 10);
        assert_eq!(pods(&session), left, "nobody makes pods");
        session.execute(Command::Start { component: Component::ControllerManager(0) });
        play(&mut session, 60);
        assert_eq!(pods(&session), 300);
    }
}

//! The control-plane load balancer: one address that routes to the healthy apiservers.
//!
//! Models HAProxy as configured in kubeadm's high availability guide: established connections keep
//! their backend, new ones go round-robin to backends that pass their health checks, and a failed
//! connection is retried once on another backend (`retries 1`, `option redispatch`).

use orrery_sim::{Address, Duration, Fingerprint, Outbox, VecMap};

/// The health check interval.
const INTERVAL: Duration = Duration::from_secs(2);
/// Consecutive failed checks before a backend is marked down.
const FALL: u8 = 2;
/// Consecutive passed checks before a backend is marked up.
const RISE: u8 = 2;
/// Maximum number of attempts per connection.
const TRIES: usize = 2;
/// The timeout of a connection attempt (`timeout connect`).
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// An input to the load balancer.
#[derive(Clone, Debug)]
pub enum Input {
    Start,
    /// A backend's health check response.
    Probed(Address, bool),
    /// A failure to reach a backend.
    Unreachable(Address),
    /// The health check timer fired.
    Check,
}

/// A health check request to a backend.
#[derive(Clone, Copy, Debug)]
pub struct Probe;

/// The health check timer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Check;

/// The result of an attempt to connect to a backend.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Attempt {
    Connected,
    /// The host is reachable, but the port is closed.
    Refused,
    /// No response.
    TimedOut,
}

/// A change in a backend's health.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Record {
    pub backend: Address,
    /// Whether the backend was marked up or down.
    pub up: bool,
}

#[derive(Clone, Debug)]
pub struct LoadBalancer {
    backends: Vec<Backend>,
    /// The backend index of each client's connection.
    connections: VecMap<Address, usize>,
    next: usize,
}

#[derive(Clone, Debug)]
struct Backend {
    address: Address,
    up: bool,
    /// Consecutive check results that contradict `up`.
    streak: u8,
    /// Whether the last check still awaits a response.
    check_pending: bool,
}

impl LoadBalancer {
    /// Creates a load balancer with all `backends` marked down.
    pub fn new(backends: impl IntoIterator<Item = Address>) -> Self {
        let backend = |address| Backend { address, up: false, streak: 0, check_pending: false };
        let backends = backends.into_iter().map(backend).collect();
        Self { backends, connections: VecMap::new(), next: 0 }
    }

    pub fn handle(&mut self, input: &Input, out: &mut Outbox<Probe, Check, Record>) {
        match input {
            Input::Start | Input::Check => self.check(out),
            Input::Probed(backend, ready) => self.apply_check_result(*backend, *ready, out),
            Input::Unreachable(backend) => self.apply_check_result(*backend, false, out),
        }
    }

    /// Returns the backend for a client's connection, connecting if necessary, and the time that
    /// took. The error is the time spent finding that no backend is reachable.
    pub fn route(
        &mut self,
        client: Address,
        attempt: impl Fn(Address) -> Attempt,
    ) -> Result<(Address, Duration), Duration> {
        let mut waited = Duration::default();
        if let Some(&at) = self.connections.get(&client) {
            return Ok((self.backends[at].address, waited));
        }
        let count = self.backends.len();
        let round_robin = (0..count).map(|n| (self.next + n) % count);
        let healthy: Vec<usize> =
            round_robin.filter(|&at| self.backends[at].up).take(TRIES).collect();
        for at in healthy {
            self.next = at + 1;
            let address = self.backends[at].address;
            match attempt(address) {
                Attempt::Connected => {
                    self.connections.insert(client, at);
                    return Ok((address, waited));
                }
                Attempt::Refused => {}
                Attempt::TimedOut => waited += CONNECT_TIMEOUT,
            }
        }
        Err(waited)
    }

    /// Returns the backend that a client is connected to.
    pub fn backend_of(&self, client: Address) -> Option<Address> {
        self.connections.get(&client).map(|at| self.backends[*at].address)
    }

    /// Drops a client's connection; its next one may go to any healthy backend.
    pub fn disconnected(&mut self, client: Address) {
        self.connections.remove(&client);
    }

    /// Returns each backend and whether it is up.
    pub fn backends(&self) -> impl Iterator<Item = (Address, bool)> {
        self.backends.iter().map(|backend| (backend.address, backend.up))
    }

    /// Returns whether a backend that is still up has failed its last health check.
    pub fn is_failing(&self, backend: Address) -> bool {
        self.backends.iter().any(|it| it.address == backend && it.up && it.streak > 0)
    }

    fn check(&mut self, out: &mut Outbox<Probe, Check, Record>) {
        let timed_out: Vec<Address> =
            self.backends.iter().filter(|b| b.check_pending).map(|b| b.address).collect();
        for backend in timed_out {
            self.apply_check_result(backend, false, out);
        }
        for backend in &mut self.backends {
            backend.check_pending = true;
            out.send(backend.address, Probe);
        }
        out.timer(INTERVAL, Check);
    }

    fn apply_check_result(
        &mut self,
        address: Address,
        healthy: bool,
        out: &mut Outbox<Probe, Check, Record>,
    ) {
        let Some(backend) = self.backends.iter_mut().find(|b| b.address == address) else { return };
        backend.check_pending = false;
        if backend.up == healthy {
            backend.streak = 0;
            return;
        }
        backend.streak += 1;
        if backend.streak >= if healthy { RISE } else { FALL } {
            (backend.up, backend.streak) = (healthy, 0);
            out.record(Record { backend: address, up: healthy });
        }
    }
}

impl Record {
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        hash.u64(u64::from(self.backend.host.0) << 1 | u64::from(self.up));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_sim::{HostId, RecordId, Time};

    #[test]
    fn health_checks_mark_backends_and_open_connections_stay() {
        let [a, b] = [0, 1].map(|n| Address::new(HostId(n), 6443));
        let client = |n| Address::new(HostId(n), 1);
        let mut balancer = LoadBalancer::new([a, b]);
        let mut out = Outbox::new();
        out.open(Time::from_secs(1), RecordId(1));
        let mut report = |balancer: &mut LoadBalancer, backend, healthy| {
            balancer.handle(&Input::Check, &mut out);
            balancer.handle(&Input::Probed(backend, healthy), &mut out);
        };
        let route = |balancer: &mut LoadBalancer, n| {
            balancer.route(client(n), |_| Attempt::Connected).ok().map(|(backend, _)| backend)
        };
        assert_eq!(route(&mut balancer, 9), None);
        for backend in [a, b, a, b] {
            report(&mut balancer, backend, true);
        }
        assert_eq!(route(&mut balancer, 9), None, "unanswered checks count as failures");
        for _ in 0..2 {
            balancer.handle(&Input::Probed(a, true), &mut out);
            balancer.handle(&Input::Probed(b, true), &mut out);
        }
        assert_eq!([9, 8, 9].map(|n| route(&mut balancer, n)), [Some(a), Some(b), Some(a)]);
        for _ in 0..2 {
            balancer.handle(&Input::Unreachable(a), &mut out);
        }
        assert_eq!(route(&mut balancer, 9), Some(a), "an open connection stays");
        balancer.disconnected(client(9));
        assert_eq!(route(&mut balancer, 9), Some(b));
    }

    #[test]
    fn failed_connection_is_retried_on_another_backend() {
        let backends = [0, 1, 2].map(|n| Address::new(HostId(n), 6443));
        let client = Address::new(HostId(9), 1);
        let mut balancer = LoadBalancer::new(backends);
        balancer.backends.iter_mut().for_each(|backend| backend.up = true);
        let route = |first: Attempt| {
            balancer.clone().route(client, |address| match address == backends[0] {
                true => first,
                false => Attempt::Connected,
            })
        };
        assert_eq!(route(Attempt::Refused), Ok((backends[1], Duration::default())));
        assert_eq!(route(Attempt::TimedOut), Ok((backends[1], CONNECT_TIMEOUT)));
        let unreachable = balancer.clone().route(client, |_| Attempt::TimedOut);
        assert_eq!(unreachable, Err(CONNECT_TIMEOUT + CONNECT_TIMEOUT));
    }
}

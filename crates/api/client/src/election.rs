//! Leader election: replicas of a component compete for a Lease.
//!
//! Models client-go/tools/leaderelection/leaderelection.go.

use super::recorder::{Recorder, Source};
use super::{Client, Identity};
use orrery_api::rpc::{Call, Part, Payload, Response, ResponseBody, ToServer};
use orrery_api::types::{Lease, LeaseSpec, ObjectMeta};
use orrery_api::{Key, MicroTime, Object, Resource, Str, Typed};
use orrery_sim::{Duration, Outbox, Rng, Time};

/// The timing of a leader election.
#[derive(Clone, PartialEq, Debug)]
pub struct Election {
    /// The time a Lease stays valid without renewal.
    pub lease_duration: Duration,
    /// The time a leader keeps trying to renew before it gives up.
    pub renew_deadline: Duration,
    /// The interval between attempts.
    pub retry_period: Duration,
}

impl Default for Election {
    fn default() -> Self {
        Self {
            lease_duration: Duration::from_secs(15),
            renew_deadline: Duration::from_secs(10),
            retry_period: Duration::from_secs(2),
        }
    }
}

/// A candidate for one Lease.
#[derive(Clone, Debug)]
pub struct Elector {
    election: Election,
    key: Key,
    holder: Str,
    /// The last observed Lease and the local time at which it last changed. The holder's clock is
    /// never compared with the local one.
    observed: Option<(Typed<Lease>, Time)>,
    leading: bool,
    renewed: Time,
    /// The `renewTime` last written. A response that carries it confirms that write, regardless of
    /// other in-flight requests.
    written_renew_time: Option<MicroTime>,
}

/// The outcome of an attempt to acquire or renew.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ElectorStep {
    /// Leadership did not change.
    Unchanged,
    /// This candidate became the leader.
    Won,
    /// This candidate lost leadership.
    Lost,
}

impl Elector {
    /// Creates a candidate for the Lease `name` in kube-system, with the unique identity `holder`.
    pub fn new(election: Election, name: &str, holder: Str) -> Self {
        Self {
            election,
            key: Key::new("kube-system", name),
            holder,
            observed: None,
            leading: false,
            renewed: Time::default(),
            written_renew_time: None,
        }
    }

    pub fn is_leading(&self) -> bool {
        self.leading
    }

    /// Returns the last observed holder, if any.
    pub fn leader(&self) -> Option<&Str> {
        self.observed.as_ref()?.0.spec.holder_identity.as_ref().filter(|h| !h.is_empty())
    }

    /// Tries to acquire or renew the Lease and returns the delay until the next attempt. A leader
    /// that missed its renew deadline loses leadership.
    pub fn attempt<T: Clone, Tm, R>(
        &mut self,
        client: &mut Client<T>,
        out: &mut Outbox<ToServer, Tm, R>,
        token: T,
        rng: &mut Rng,
    ) -> (ElectorStep, Duration) {
        let now = out.now();
        // With this label, the default cluster has the leaders that links of version 0.1.0 expect.
        let delay = self.retry_delay(&mut rng.nth("leader election 7", now.as_secs()));
        if self.leading && now.since(self.renewed) >= self.election.renew_deadline {
            self.leading = false;
            return (ElectorStep::Lost, delay);
        }
        match &self.observed {
            // A leader optimistically updates its cached Lease without reading it first.
            Some((lease, _)) if self.leading && self.leader() == Some(&self.holder) => {
                let lease = self.claim(lease, now);
                self.update(client, out, lease, token);
            }
            _ => self.get_lease(client, out, token),
        }
        (ElectorStep::Unchanged, delay)
    }

    /// Handles the response to a get, create or update of the Lease.
    pub fn on_response<T: Clone, Tm, R>(
        &mut self,
        response: &Response,
        client: &mut Client<T>,
        out: &mut Outbox<ToServer, Tm, R>,
        token: T,
    ) -> ElectorStep {
        let now = out.now();
        let lease = match &response.result {
            Ok(ResponseBody::Object(object)) => object.typed::<Lease>(),
            Err(status) if status.is_not_found() => {
                self.create(client, out, token);
                return ElectorStep::Unchanged;
            }
            // The cached Lease is stale and must be read again before the next write.
            Err(status) if status.is_conflict() && self.leading => {
                self.get_lease(client, out, token);
                return ElectorStep::Unchanged;
            }
            _ => return ElectorStep::Unchanged,
        };
        let Some(lease) = lease else { return ElectorStep::Unchanged };
        self.observe(&lease, now);
        let ours = lease.spec.holder_identity.as_ref() == Some(&self.holder);
        if ours && lease.spec.renew_time == self.written_renew_time {
            self.written_renew_time = None;
            self.renewed = now;
            if std::mem::replace(&mut self.leading, true) {
                return ElectorStep::Unchanged;
            }
            self.announce(lease, client, out, token);
            return ElectorStep::Won;
        }
        if ours || self.is_free(&lease, now) {
            let lease = self.claim(&lease, now);
            self.update(client, out, lease, token);
        }
        ElectorStep::Unchanged
    }

    /// Gives up leadership, so that others need not wait for the Lease to expire. Models release.
    pub fn release<T: Clone, Tm, R>(
        &mut self,
        client: &mut Client<T>,
        out: &mut Outbox<ToServer, Tm, R>,
        token: T,
    ) {
        let is_ours = self.leading && self.leader() == Some(&self.holder);
        let Some((lease, _)) = self.observed.take().filter(|_| is_ours) else { return };
        self.leading = false;
        let now = Some(MicroTime::at(out.now()));
        let released = lease.with(|lease| {
            let mut spec = (*lease.spec).clone();
            (spec.holder_identity, spec.lease_duration_seconds) = (Some(Str::default()), Some(1));
            (spec.acquire_time, spec.renew_time) = (now, now);
            lease.spec = spec.into();
        });
        self.update(client, out, released, token);
    }

    /// Records the Event of a new leader. Models RecordEvent of the Lease lock.
    #[cold]
    fn announce<T: Clone, Tm, R>(
        &self,
        lease: Typed<Lease>,
        client: &mut Client<T>,
        out: &mut Outbox<ToServer, Tm, R>,
        token: T,
    ) {
        let source =
            Source { component: self.key.name().into(), host: Str::default(), series: false };
        let event = ("LeaderElection", format!("{} became leader", self.holder));
        Recorder::new(source).normal(client, out, &Object::from(lease).reference(), event, token);
    }

    fn observe(&mut self, lease: &Typed<Lease>, now: Time) {
        match &mut self.observed {
            Some((seen, _)) if seen.spec == lease.spec => *seen = lease.clone(),
            observed => *observed = Some((lease.clone(), now)),
        }
    }

    fn is_free(&self, lease: &Lease, now: Time) -> bool {
        let unheld = lease.spec.holder_identity.as_ref().is_none_or(|holder| holder.is_empty());
        let duration = lease.spec.lease_duration_seconds.unwrap_or_default().max(0) as u64;
        let seen = self.observed.as_ref().map_or(now, |(_, seen)| *seen);
        unheld || now.since(seen) >= Duration::from_secs(duration)
    }

    /// Returns the Lease as acquired or renewed by this candidate at `now`.
    fn claim(&self, lease: &Typed<Lease>, now: Time) -> Typed<Lease> {
        let held = lease.spec.holder_identity.as_ref() == Some(&self.holder);
        lease.with(|lease| {
            let mut spec = (*lease.spec).clone();
            if !held {
                spec.acquire_time = Some(MicroTime::at(now));
                spec.lease_transitions = Some(spec.lease_transitions.unwrap_or_default() + 1);
            }
            spec.holder_identity = Some(self.holder.clone());
            spec.renew_time = Some(MicroTime::at(now));
            spec.lease_duration_seconds = Some(self.election.lease_duration.as_secs() as i32);
            lease.spec = spec.into();
        })
    }

    fn create<T: Clone, Tm, R>(
        &mut self,
        client: &mut Client<T>,
        out: &mut Outbox<ToServer, Tm, R>,
        token: T,
    ) {
        let now = MicroTime::at(out.now());
        let spec = LeaseSpec {
            holder_identity: Some(self.holder.clone()),
            lease_duration_seconds: Some(self.election.lease_duration.as_secs() as i32),
            acquire_time: Some(now),
            renew_time: Some(now),
            lease_transitions: Some(0),
            ..LeaseSpec::default()
        };
        let namespace = Str::from(self.key.namespace());
        let name = Str::from(self.key.name());
        let meta = ObjectMeta { name, namespace: namespace.clone(), ..ObjectMeta::default() };
        let body = Payload::Object(Object::new(meta, Lease { spec: spec.into() }));
        self.written_renew_time = Some(now);
        client.call(out, Call::Create { resource: Resource::LEASES, namespace, body }, token);
    }

    fn get_lease<T: Clone, Tm, R>(
        &self,
        client: &mut Client<T>,
        out: &mut Outbox<ToServer, Tm, R>,
        token: T,
    ) {
        let resource = Resource::LEASES;
        let key = self.key.clone();
        client.call(out, Call::Get { resource, key, part: Part::Main }, token);
    }

    fn update<T: Clone, Tm, R>(
        &mut self,
        client: &mut Client<T>,
        out: &mut Outbox<ToServer, Tm, R>,
        lease: Typed<Lease>,
        token: T,
    ) {
        self.written_renew_time = lease.spec.renew_time;
        let resource = Resource::LEASES;
        let key = self.key.clone();
        let body = Payload::Object(lease.into());
        client.call(out, Call::Update { resource, key, part: Part::Main, body }, token);
    }

    /// Returns the retry period, plus a jitter of up to 1.2 periods for non-leaders.
    fn retry_delay(&self, rng: &mut Rng) -> Duration {
        let period = self.election.retry_period;
        if self.leading { period } else { period + rng.up_to(period * 6 / 5) }
    }
}

impl Identity {
    /// Returns the identity of a control plane component, such as `system:kube-scheduler`.
    pub fn component(name: &'static str) -> Self {
        Self { user: ["system:", name].concat().into(), agent: Str::new_static(name) }
    }
}

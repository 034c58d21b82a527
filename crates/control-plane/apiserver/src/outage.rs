//! Outages of etcd: the apiserver's health, and the requests that wait for etcd's return.
//!
//! Models the etcd health check of storagebackend/factory, clientv3's retries, and the timeouts of
//! the handler chain. While etcd fails, requests are held back. They go on when a health check
//! succeeds, or end with a timeout.
//!
//! Departure: a healthy apiserver sends no health checks of its own, and notices an outage by a
//! request that fails, or that takes too long while no other gets an answer. One whose etcd returns
//! with another history exits, where a real one serves its old cache until it is restarted.
//!
//! Invariant: during an outage the `Reconnect` timer is pending.

use std::sync::Arc;

use super::inflight::{JobState, RequestJob, read_one};
use super::responses::store_error;
use super::{Apiserver, CachePhase, Message, Out, RECOVERY, Record, Stored, Timer};
use orrery_api::rpc::Call;
use orrery_api::{Reason, Status};
use orrery_etcd::mvcc::KeyRange;
use orrery_etcd::rpc as etcd;
use orrery_sim::{Duration, Time};

/// The delay before etcd is tried again.
const RECONNECT_DELAY: Duration = Duration::from_secs(1);
/// The timeout of the etcd health check. Models --etcd-healthcheck-timeout.
const HEALTH_TIMEOUT: Duration = Duration::from_secs(2);
/// The timeout of a read. Models --request-timeout.
const READ_TIMEOUT: Duration = Duration::from_secs(60);
/// The timeout of a write. Models requestTimeoutUpperBound.
const WRITE_TIMEOUT: Duration = Duration::from_secs(34);
/// The time for which a starting apiserver dials etcd. Models dialTimeout.
const DIAL_TIMEOUT: Duration = Duration::from_secs(20);
/// The time that the post-start hooks have for their first reads.
const START_TIMEOUT: Duration = Duration::from_secs(60);
/// The time for which a terminating apiserver tries to remove its endpoint.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(20);
/// The time that this takes while etcd works.
const ENDPOINT_REMOVAL: Duration = Duration::from_millis(30);
const CONNECTION_LOST: &str = "rpc error: code = Unavailable desc = error reading from server: EOF";

/// The way in which etcd fails.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Outage {
    /// Nothing listens at its address.
    Refused,
    /// It is connected, but serves no read, as without a quorum.
    Unresponsive,
}

/// The reason why an apiserver stops serving for good.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Exit {
    /// It never got its first answer from etcd.
    NotStarted(Outage),
    /// etcd has returned with other data, as after a restore.
    OtherHistory,
    /// It was asked to stop.
    Terminated,
}

/// The state of the connection to etcd.
#[derive(Clone, Debug, Default)]
pub(super) struct StoreLink {
    pub outage: Option<Outage>,
    /// The ID of etcd's cluster, once the cache has been loaded from it.
    pub cluster: Option<u64>,
    pub started_at: Time,
    /// The time of SIGTERM.
    pub terminated_at: Option<Time>,
    /// The time of the latest reconnect timer.
    reconnect_at: Time,
    /// The time at which the unanswered health check, or the initial list, was sent.
    pub asked_at: Option<Time>,
    /// The time at which etcd last answered a request, or a health check, without an error.
    pub answered_at: Time,
}

impl Apiserver {
    /// Returns whether the apiserver accepts connections. A terminating one closes its port at
    /// once, unless etcd keeps it from removing its endpoint.
    #[doc(hidden)]
    pub fn is_serving(&self) -> bool {
        match self.store.outage {
            None => self.store.terminated_at.is_none(),
            Some(_) => self.store.cluster.is_some(),
        }
    }

    /// Returns whether the watch cache is synced and etcd is responsive.
    pub(super) fn is_connected(&self, now: Time) -> bool {
        self.phase == CachePhase::Watching && self.store.outage.is_none() && !self.is_stuck(now)
    }

    /// A write that was forwarded to a lost leader waits for its timeout, while etcd serves all
    /// later requests. A real health check would be one of those.
    fn is_stuck(&self, now: Time) -> bool {
        let oldest = self.inflight.values().next().and_then(|job| job.waiting_for_etcd_since());
        oldest.is_some_and(|since| now.since(since.max(self.store.answered_at)) > HEALTH_TIMEOUT)
    }

    /// Begins an outage if a request has waited for etcd too long.
    pub(super) fn check_store(&mut self, out: &mut Out) {
        let now = out.now();
        // A new etcd cluster needs a few seconds for its first election.
        let is_load_stuck = self.store.asked_at.is_some_and(|at| now.since(at) > DIAL_TIMEOUT / 2);
        if self.store.outage.is_none() && (self.is_stuck(now) || is_load_stuck) {
            self.set_outage(Some(Outage::Unresponsive), out);
        }
    }

    pub(super) fn set_outage(&mut self, outage: Option<Outage>, out: &mut Out) {
        if std::mem::replace(&mut self.store.outage, outage) != outage {
            out.record(Record::Outage(outage));
        }
        if outage.is_some() {
            self.schedule_reconnect(out);
        }
    }

    /// Sets the reconnect timer unless it is pending. Every refused request reports a lost
    /// connection, and each would otherwise start its own endless series of attempts.
    fn schedule_reconnect(&mut self, out: &mut Out) {
        if self.store.reconnect_at <= out.now() {
            self.store.reconnect_at = out.now() + RECONNECT_DELAY;
            out.timer_at(self.store.reconnect_at, Timer::Reconnect);
        }
    }

    /// Handles the loss of the connection. A write that was under way fails, because its outcome is
    /// unknown. Every other request waits.
    pub(super) fn on_store_lost(&mut self, out: &mut Out) {
        if self.phase == CachePhase::Watching {
            self.phase = CachePhase::Stale;
        }
        self.store.asked_at = None;
        self.set_outage(Some(Outage::Refused), out);
        let is_sent_write = |job: &RequestJob| {
            matches!(job.state, JobState::Write(..) | JobState::Lease) && !job.is_held
        };
        for job in self.take_jobs(is_sent_write) {
            self.finish(job, Err(Status::new(500, Reason::Unknown, CONNECTION_LOST)), out);
        }
        for job in self.inflight.values_mut() {
            job.is_held |= job.store_request.is_some();
        }
        self.on_health_result(self.settings.etcd, Some(CONNECTION_LOST), out);
    }

    /// Handles etcd's refusal of a request. A read that may succeed later is sent again.
    pub(super) fn on_store_error(
        &mut self,
        mut job: Box<RequestJob>,
        error: etcd::Error,
        out: &mut Out,
    ) {
        let Some(request) = job.store_request.take().filter(|_| error.is_transient()) else {
            return self.finish(job, Err(store_error(error)), out);
        };
        if error != etcd::Error::LeaderChanged {
            self.set_outage(Some(Outage::Unresponsive), out);
        }
        self.send_for_job(job, Arc::unwrap_or_clone(request), Duration::ZERO, out);
    }

    /// Ends the requests that have timed out, and tries etcd again.
    pub(super) fn on_reconnect_timer(&mut self, out: &mut Out) {
        let now = out.now();
        if let Some(exit) = self.due_exit(now) {
            out.record(Record::Exited(exit));
            return;
        }
        if self.store.outage.is_none() {
            return;
        }
        self.schedule_reconnect(out);
        self.time_out_requests(out);
        match self.phase {
            // A suspended member queues what it gets, so it is not asked twice.
            _ if self.store.asked_at.is_some() => {}
            CachePhase::Loading => self.load_cache(out),
            CachePhase::Stale | CachePhase::Watching => {
                self.store.asked_at = Some(now);
                let health = read_one(KeyRange::one("/registry/health"));
                self.send_to_etcd(RECOVERY, health, Duration::ZERO, out);
            }
        }
    }

    fn due_exit(&self, now: Time) -> Option<Exit> {
        if let Some(at) = self.store.terminated_at {
            let has_given_up = now.since(at) >= SHUTDOWN_TIMEOUT;
            return (self.store.outage.is_none() || has_given_up).then_some(Exit::Terminated);
        }
        let outage = self.store.outage.filter(|_| self.store.cluster.is_none())?;
        let timeout = if outage == Outage::Refused { DIAL_TIMEOUT } else { START_TIMEOUT };
        (now.since(self.store.started_at) >= timeout).then_some(Exit::NotStarted(outage))
    }

    /// Handles SIGTERM.
    pub(super) fn terminate(&mut self, out: &mut Out) {
        if self.store.terminated_at.is_some() {
            return;
        }
        self.check_store(out);
        self.store.terminated_at = Some(out.now());
        if self.store.cluster.is_none() {
            out.record(Record::Exited(Exit::Terminated));
            return;
        }
        self.remove_own_endpoint(out);
        out.timer(ENDPOINT_REMOVAL, Timer::Reconnect);
    }

    /// Handles the answer to a health check, which ends the outage if it came in time.
    pub(super) fn on_recovery(&mut self, response: &etcd::Response<Stored>, out: &mut Out) {
        let Some(asked_at) = self.store.asked_at.take() else { return };
        if response.result.is_err() || out.now().since(asked_at) > HEALTH_TIMEOUT {
            return self.set_outage(Some(Outage::Unresponsive), out);
        }
        let is_behind = response.revision < self.cache.revision();
        if is_behind || self.store.cluster != Some(response.cluster) {
            out.record(Record::Exited(Exit::OtherHistory));
            return;
        }
        if self.phase == CachePhase::Stale {
            self.watch_etcd(out);
        }
        self.store.answered_at = out.now();
        self.end_outage(out);
    }

    /// Sends the requests that were held back.
    pub(super) fn end_outage(&mut self, out: &mut Out) {
        self.set_outage(None, out);
        for mut job in self.take_jobs(|job| job.is_held) {
            job.is_held = false;
            match job.store_request.take() {
                Some(request) => {
                    self.send_for_job(job, Arc::unwrap_or_clone(request), Duration::ZERO, out);
                }
                // It is an Event that has no lease yet.
                None => self.write(job, None, true, out),
            }
        }
    }

    /// Parks `job` and sends `request` to etcd on its behalf, unless etcd is failing.
    pub(super) fn send_for_job(
        &mut self,
        mut job: Box<RequestJob>,
        request: etcd::Request<Stored>,
        after: Duration,
        out: &mut Out,
    ) {
        let is_held = self.store.outage.is_some();
        let is_read = matches!(request, etcd::Request::Range { .. });
        let request = Arc::new(request);
        job.sent_at = out.now();
        job.is_held = is_held;
        job.store_request = (is_held || is_read).then(|| request.clone());
        let id = self.park(job);
        if !is_held {
            out.send_after(after, self.settings.etcd, Message::Store(id, request));
        }
    }

    /// Drops the held requests of a client that no longer waits for them.
    pub(super) fn cancel_held(&mut self, is_cancelled: impl Fn(&RequestJob) -> bool) {
        if self.store.outage.is_some() {
            self.inflight.retain(|_, job| !job.is_held || !is_cancelled(job));
        }
    }

    fn time_out_requests(&mut self, out: &mut Out) {
        let now = out.now();
        let is_write = |job: &RequestJob| job.request.call.is_write();
        let is_late = |job: &RequestJob| {
            let timeout = if is_write(job) { WRITE_TIMEOUT } else { READ_TIMEOUT };
            // Webhooks and aggregated servers have timeouts of their own.
            let waits_for_etcd = !matches!(
                job.state,
                JobState::Webhooks(_) | JobState::Proxying | JobState::Discovering(_)
            );
            waits_for_etcd && now.since(job.received_at) >= timeout
        };
        for job in self.take_jobs(is_late) {
            let status = match is_write(&job) {
                true => Status::timeout(
                    "Timeout: request did not complete within requested timeout - context \
                     deadline exceeded",
                ),
                false => read_timeout(&job.request.call),
            };
            self.finish(job, Err(status), out);
        }
        let inflight = &self.inflight;
        self.revision_waiters.retain(|(_, id)| inflight.contains_key(id));
    }

    /// Takes the matching requests out of those in flight.
    #[expect(clippy::vec_box, reason = "a job stays in its box")]
    pub(super) fn take_jobs(
        &mut self,
        is_wanted: impl Fn(&RequestJob) -> bool,
    ) -> Vec<Box<RequestJob>> {
        let wanted = self.inflight.iter().filter(|(_, job)| is_wanted(job));
        let ids: Vec<u32> = wanted.map(|(id, _)| *id).collect();
        ids.into_iter().filter_map(|id| self.unpark(id)).collect()
    }
}

/// Returns the status that client-go makes of the timeout filter's response.
fn read_timeout(call: &Call) -> Status {
    let target = format!("{} {}", call.resource().qualified(), call.name());
    Status::timeout(format!(
        "the server was unable to return a response in the time allotted, but may still be \
         processing the request (get {})",
        target.trim_end()
    ))
}

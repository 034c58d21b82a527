//! The shared etcd lease that expires Events after their TTL.
//!
//! Models apiserver/pkg/storage/etcd3/lease_manager.go.

use super::inflight::{JobState, RequestJob};
use super::responses::store_error;
use super::storage::Stored;
use super::{Apiserver, LEASE, Out};
use orrery_api::Resource;
use orrery_api::rpc::Call;
use orrery_etcd::rpc as etcd;
use orrery_sim::Duration;

/// How long a lease is reused for new Events before another is granted.
const EVENT_LEASE_REUSE: Duration = Duration::from_secs(60);

impl Apiserver {
    /// Returns the lease for the object being written (0 for none), or `None` while the grant is
    /// pending.
    pub(super) fn lease_for(&mut self, call: &Call, out: &mut Out) -> Option<i64> {
        if !matches!(call, Call::Create { resource: Resource::EVENTS, .. }) {
            return Some(0);
        }
        if let Some((lease, until)) = self.event_lease
            && out.now() < until
        {
            return Some(lease);
        }
        let is_requested = self.inflight.values().any(|job| matches!(job.state, JobState::Lease));
        if !is_requested {
            let ttl_secs = (self.settings.event_ttl + EVENT_LEASE_REUSE).as_secs();
            self.send_to_etcd(LEASE, etcd::Request::LeaseGrant { ttl_secs }, Duration::ZERO, out);
        }
        None
    }

    /// Handles the lease grant response, and resumes or fails the waiting requests.
    pub(super) fn on_lease_granted(&mut self, response: etcd::Response<Stored>, out: &mut Out) {
        match response.result {
            Ok(etcd::Reply::Granted { id, .. }) => {
                self.event_lease = Some((id, out.now() + EVENT_LEASE_REUSE));
            }
            Ok(_) => {}
            Err(error) => {
                for job in self.take_lease_waiters() {
                    self.finish(job, Err(store_error(error)), out);
                }
                return;
            }
        }
        for job in self.take_lease_waiters() {
            self.write(job, None, true, out);
        }
    }

    #[expect(clippy::vec_box, reason = "a job stays in its box")]
    fn take_lease_waiters(&mut self) -> Vec<Box<RequestJob>> {
        let is_waiting = |job: &RequestJob| matches!(job.state, JobState::Lease);
        let ids: Vec<u32> =
            self.inflight.iter().filter(|(_, job)| is_waiting(job)).map(|(id, _)| *id).collect();
        ids.into_iter().filter_map(|id| self.unpark(id)).collect()
    }
}

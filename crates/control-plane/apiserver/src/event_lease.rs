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
        let is_requested = self.inflight.values().any(|job| is_waiting(job));
        if !is_requested && self.store.outage.is_none() {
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
                for job in self.take_jobs(is_waiting) {
                    self.finish(job, Err(store_error(error)), out);
                }
                return;
            }
        }
        for job in self.take_jobs(is_waiting) {
            self.write(job, None, true, out);
        }
    }
}

/// Returns whether a request waits for a lease that has been asked for.
fn is_waiting(job: &RequestJob) -> bool {
    matches!(job.state, JobState::Lease) && !job.is_held
}

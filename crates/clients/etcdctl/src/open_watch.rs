//! Watch resumption: tracks the revision from which an open watch resumes on another member.
//!
//! Models client/v3/watch.go, which reopens a broken stream from the first undelivered revision.

use std::sync::Arc;

use super::replay::Endpoint;
use orrery_api::Stored;
use orrery_etcd::rpc::Request;
use orrery_sim::Address;

#[derive(Clone, Debug)]
pub(crate) struct OpenWatch {
    /// The request number, reused when the watch is reopened.
    pub number: u32,
    /// The member serving the watch; `None` while disconnected.
    pub member: Option<Address>,
    /// The endpoints that may serve the watch.
    pub endpoints: Arc<[Endpoint]>,
    /// The request that reopens the watch.
    pub request: Arc<Request<Stored>>,
}

impl OpenWatch {
    /// Pins a watch without a start revision to the `revision` at which it was created.
    pub(crate) fn on_created(&mut self, revision: u64) {
        if matches!(*self.request, Request::Watch { from: 0, .. }) {
            self.advance(revision);
        }
    }

    /// Records that all events up to `revision` were received.
    pub(crate) fn advance(&mut self, revision: u64) {
        if let Request::Watch { from, .. } = Arc::make_mut(&mut self.request) {
            *from = revision + 1;
        }
    }
}

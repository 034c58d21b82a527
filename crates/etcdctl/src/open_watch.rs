//! A watch that is open, and from where it goes on when the member that tells it is gone.
//!
//! Models client/v3/watch.go, whose streams are opened again elsewhere, from the first revision
//! that was not told.

use std::sync::Arc;

use super::script::Endpoint;
use orrery_api::Stored;
use orrery_etcd::rpc::Request;
use orrery_sim::Address;

/// A watch.
#[derive(Clone, Debug)]
pub struct OpenWatch {
    /// The number of the request that opened it, and of each that opens it again.
    pub number: u32,
    /// Who tells it, if anybody does.
    pub with: Option<Address>,
    /// Who may tell it.
    pub endpoints: Arc<[Endpoint]>,
    /// What is asked of the next member.
    pub request: Arc<Request<Stored>>,
}

impl OpenWatch {
    /// The member has opened it when its store was at `revision`.
    pub fn opened(&mut self, revision: u64) {
        if matches!(*self.request, Request::Watch { from: 0, .. }) {
            self.told(revision);
        }
    }

    /// Everything up to `revision` has been told.
    pub fn told(&mut self, revision: u64) {
        if let Request::Watch { from, .. } = Arc::make_mut(&mut self.request) {
            *from = revision + 1;
        }
    }
}

//! The latest DNS queries for an address, of which the records have only the last answer.
//!
//! Invariant: nothing in the simulation reads them.

use std::collections::VecDeque;
use std::net::Ipv4Addr;
use std::sync::Arc;

use orrery_api::{Key, Str};
use orrery_dns::Code;
use orrery_sim::RecordId;

/// The most queries that are remembered.
const QUERIES_MAX: usize = 64;

#[derive(Clone, Debug)]
pub struct DnsQuery {
    /// The first record after it.
    pub before: RecordId,
    /// The pod that asked.
    pub client: Key,
    pub name: Str,
    /// `None` if no server responded.
    pub code: Option<Code>,
    /// The first address in the response.
    pub address: Option<Ipv4Addr>,
}

#[derive(Clone, Default, Debug)]
pub(super) struct Queries(Arc<VecDeque<DnsQuery>>);

impl Queries {
    pub(super) fn add(&mut self, query: DnsQuery) {
        let all = Arc::make_mut(&mut self.0);
        if all.len() == QUERIES_MAX {
            all.pop_front();
        }
        all.push_back(query);
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &DnsQuery> {
        self.0.iter()
    }
}

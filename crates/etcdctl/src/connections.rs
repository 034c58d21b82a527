//! The connections of a process to members of etcd, and which of them a request can take.
//!
//! Models the balancer of client/v3: it connects to every endpoint at once and asks one that has
//! answered. Invariant: nothing is sent to a member that has not been reached.
//!
//! Departure: of those that answer at about the same time, the one that was named first is asked,
//! so that what people see depends on what they typed; gRPC begins with any.

use std::sync::Arc;

use super::script::Endpoint;
use orrery_cli_runtime::{Message, Out};
use orrery_etcd::rpc::Request;
use orrery_sim::{Address, Duration, Time};

/// How long others may answer later than the first and still count as having answered with it.
const TOGETHER: Duration = Duration::from_millis(5);

/// All connections of a process.
#[derive(Clone, Debug, Default)]
pub struct Connections {
    links: Vec<(Address, Link)>,
    /// From when on any member that has been reached is good enough, once one has been.
    pub settled: Option<Time>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Link {
    /// The member has been asked with this number whether it is there.
    Opening(u32),
    Open,
    /// It could not be reached, or is gone: it is left alone for a while.
    Lost,
}

impl Connections {
    /// The first of `endpoints` that has been reached; nobody while one before it may still answer.
    pub fn reached(&self, endpoints: &[Endpoint], now: Time) -> Option<Address> {
        let is_open = |member: &Address| self.links.contains(&(*member, Link::Open));
        let found = endpoints.iter().filter_map(|endpoint| endpoint.address).find(is_open);
        let is_first = found == endpoints.first().and_then(|endpoint| endpoint.address);
        found.filter(|_| is_first || self.settled.is_some_and(|settled| settled <= now))
    }

    /// Connects to those of `endpoints` to which there is no connection yet; the questions are
    /// numbered from `next` on.
    pub fn connect(&mut self, endpoints: &[Endpoint], next: &mut u32, out: &mut Out) {
        for member in endpoints.iter().filter_map(|endpoint| endpoint.address) {
            if !self.links.iter().any(|(known, _)| *known == member) {
                self.links.push((member, Link::Opening(*next)));
                out.send(member, Message::Store(*next, Arc::new(Request::Connect)));
                *next += 1;
            }
        }
    }

    /// The question with this number has been answered. Says whether that opened a connection.
    pub fn opened(&mut self, number: u32, now: Time) -> bool {
        let mut links = self.links.iter_mut();
        let found = links.find(|(_, link)| *link == Link::Opening(number));
        let Some((_, link)) = found else { return false };
        *link = Link::Open;
        self.settled.get_or_insert(now + TOGETHER);
        true
    }

    /// A member cannot be reached any longer.
    pub fn lost(&mut self, member: Address) {
        for (_, link) in self.links.iter_mut().filter(|(known, _)| *known == member) {
            *link = Link::Lost;
        }
    }

    /// Whether any member has been lost.
    pub fn any_lost(&self) -> bool {
        self.links.iter().any(|(_, link)| *link == Link::Lost)
    }

    /// Those that were lost may be tried again.
    pub fn forget_lost(&mut self) {
        self.links.retain(|(_, link)| *link != Link::Lost);
    }
}

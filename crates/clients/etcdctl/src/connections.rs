//! The clientv3 balancer: a process's connections to etcd members, and the choice among them.
//!
//! Models the balancer of client/v3, which dials all endpoints at once and uses one that responded.
//! Invariant: no request is sent to a member before its connection is open.
//!
//! Departure: among endpoints that connect at about the same time, the first listed is used, so
//! that the output depends on what the user typed; gRPC starts with an arbitrary one.

use std::sync::Arc;

use super::replay::Endpoint;
use crate::io::{Message, Out};
use crate::tls;
use orrery_etcd::rpc::{ClientHello, Request, Text};
use orrery_sim::{Address, Duration, Time};

/// The window after the first connection in which others count as simultaneous.
const SETTLE_WINDOW: Duration = Duration::from_millis(5);

#[derive(Clone, Debug, Default)]
pub(crate) struct Connections {
    links: Vec<(Address, ConnectionState)>,
    /// The time from which any open connection may be used; `None` until one opens.
    pub settled: Option<Time>,
    /// The certificates, if the members check them.
    pub hello: Option<ClientHello>,
    /// The reason why the latest handshake failed, if one has.
    pub handshake_error: Option<Text>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum ConnectionState {
    /// The `Connect` request with this number is in flight.
    Opening(u32),
    Open,
    /// The member is unreachable and is not redialed for a while.
    Lost,
    /// The handshake failed, and would again.
    Rejected,
}

impl Connections {
    /// Returns the first connected endpoint, or `None` while an earlier one may still connect.
    pub(crate) fn pick(&self, endpoints: &[Endpoint], now: Time) -> Option<Address> {
        let is_open = |member: &Address| self.links.contains(&(*member, ConnectionState::Open));
        let found = endpoints.iter().filter_map(|endpoint| endpoint.address).find(is_open);
        let is_first = found == endpoints.first().and_then(|endpoint| endpoint.address);
        found.filter(|_| is_first || self.settled.is_some_and(|settled| settled <= now))
    }

    /// Dials the `endpoints` that have no connection yet, numbering the requests from `next`.
    pub(crate) fn connect(&mut self, endpoints: &[Endpoint], next: &mut u32, out: &mut Out) {
        for endpoint in endpoints {
            let Some(member) = endpoint.address else { continue };
            if !self.links.iter().any(|(address, _)| *address == member) {
                self.links.push((member, ConnectionState::Opening(*next)));
                let request = match &self.hello {
                    Some(hello) => Request::Handshake(tls::hello_to(&endpoint.name, hello).into()),
                    None => Request::Connect,
                };
                out.send(member, Message::Request(*next, Arc::new(request)));
                *next += 1;
            }
        }
    }

    /// Handles the response to request `number`. Returns whether it opened a connection.
    pub(crate) fn on_response(&mut self, number: u32, now: Time) -> bool {
        let mut links = self.links.iter_mut();
        let found = links.find(|(_, link)| *link == ConnectionState::Opening(number));
        let Some((_, link)) = found else { return false };
        *link = ConnectionState::Open;
        self.settled.get_or_insert(now + SETTLE_WINDOW);
        true
    }

    /// Handles the failure of the handshake with request `number`. Returns whether it was one.
    pub(crate) fn on_rejected(&mut self, number: u32, reason: &Text) -> bool {
        let mut links = self.links.iter_mut();
        let found = links.find(|(_, link)| *link == ConnectionState::Opening(number));
        let Some((_, link)) = found else { return false };
        *link = ConnectionState::Rejected;
        self.handshake_error = Some(reason.clone());
        true
    }

    /// Marks a member as unreachable.
    pub(crate) fn mark_lost(&mut self, member: Address) {
        for (_, link) in self.links.iter_mut().filter(|(address, _)| *address == member) {
            *link = ConnectionState::Lost;
        }
    }

    /// Returns whether any member is marked unreachable.
    pub(crate) fn any_lost(&self) -> bool {
        self.links.iter().any(|(_, link)| *link == ConnectionState::Lost)
    }

    /// Allows unreachable members to be redialed.
    pub(crate) fn forget_lost(&mut self) {
        self.links.retain(|(_, link)| *link != ConnectionState::Lost);
    }
}

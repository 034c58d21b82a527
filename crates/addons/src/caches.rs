//! Informer caches of an add-on, one per watched resource.

use std::net::Ipv4Addr;

use super::machine::Out;
use super::runner::Token;
use orrery_api::rpc::Selection;
use orrery_api::types::{EndpointSlice, ServicePort};
use orrery_api::{Collection, Key, Kind, Object, Reason, Resource, Status, Typed};
use orrery_client::{Client, Delta, Inbound, IndexBy, Informer, Progress};
use orrery_sim::{Duration, Rng, SharedSort};

/// Relist interval for a resource that the program may not watch. Models the maximum backoff of
/// reflector.go.
const RELIST: Duration = Duration::from_secs(30);

/// The informer caches of one program, which has read-only access to them.
#[derive(Clone, Debug)]
pub struct Caches {
    informers: Vec<Informer>,
    none: Collection,
}

/// The result of passing a message to an informer.
pub(super) enum Heard {
    /// The cache changed by these deltas.
    Changes(Vec<Delta>),
    /// The informer must be restarted after this delay.
    Again(Duration),
    Nothing,
}

impl Caches {
    /// Creates an empty cache for each selection.
    pub(super) fn new(selections: Vec<Selection>) -> Self {
        let informer = |selection: Selection| {
            let by_service = selection.resource == Resource::ENDPOINTSLICES;
            Informer::new(selection, if by_service { &[IndexBy::Service] } else { &[] })
        };
        Self {
            informers: selections.into_iter().map(informer).collect(),
            none: Collection::default(),
        }
    }

    /// Returns the cached objects of a resource; empty if it is not watched.
    pub fn all(&self, resource: Resource) -> &Collection {
        let informer = self.informers.iter().find(|informer| informer.resource() == resource);
        informer.map_or(&self.none, Informer::objects)
    }

    /// Returns the cached object at `key`.
    pub fn get(&self, resource: Resource, key: &Key) -> Option<&Object> {
        self.all(resource).get(key)
    }

    /// Returns the cached object of kind `K` at `key`.
    pub fn typed<K: Kind>(&self, key: &Key) -> Option<Typed<K>> {
        self.get(K::RESOURCE, key)?.typed()
    }

    /// Returns the EndpointSlices of a Service.
    pub fn slices(&self, service: &Key) -> impl Iterator<Item = &EndpointSlice> {
        let is_it = |informer: &&Informer| informer.resource() == Resource::ENDPOINTSLICES;
        let informer = self.informers.iter().find(is_it);
        let slices = informer.into_iter().flat_map(|informer| informer.of_service(service));
        slices.filter_map(Object::get)
    }

    /// Returns the ready endpoints of a Service port, sorted by address.
    pub fn endpoints(&self, service: &Key, port: &ServicePort) -> Vec<(Ipv4Addr, u16)> {
        let mut found = Vec::new();
        for slice in self.slices(service) {
            let is_it = |name: Option<&str>| name.unwrap_or_default() == port.name;
            let own = slice.body.ports.iter().find(|own| is_it(own.name.as_deref()));
            let number = own.and_then(|own| u16::try_from(own.port?).ok());
            let ready = slice.body.endpoints.iter().filter(|it| it.conditions.ready != Some(false));
            let addresses = ready.filter_map(|endpoint| endpoint.addresses.first()?.parse().ok());
            found.extend(addresses.filter_map(|ip| Some((ip, number?))));
        }
        found.shared_sort();
        found.dedup();
        found
    }

    /// Returns whether every informer has completed its initial list.
    pub(super) fn are_synced(&self) -> bool {
        self.informers.iter().all(Informer::is_synced)
    }

    /// Starts all informers.
    pub(super) fn start(&mut self, client: &mut Client<Token>, out: &mut Out) {
        for at in 0..self.informers.len() {
            self.start_one(at, client, out);
        }
    }

    /// Starts the informer at index `at`.
    pub(super) fn start_one(&mut self, at: usize, client: &mut Client<Token>, out: &mut Out) {
        if let Some(informer) = self.informers.get_mut(at) {
            informer.start(client, out, Token::Cache(at));
        }
    }

    /// Passes a message to the informer at index `at`.
    pub(super) fn receive(
        &mut self,
        at: usize,
        inbound: Inbound<Token>,
        (client, rng): (&mut Client<Token>, &mut Rng),
        out: &mut Out,
    ) -> Heard {
        let Some(informer) = self.informers.get_mut(at) else { return Heard::Nothing };
        let progress = match inbound {
            Inbound::Response(token, response) => {
                let progress = informer.on_response(&response, client, out, token, rng);
                let is_refused = |status: &Status| status.reason == Reason::Forbidden;
                if informer.is_synced() && response.result.as_ref().is_err_and(is_refused) {
                    // A client with permission to list but not to watch falls back to periodic
                    // relists.
                    informer.begin_anew();
                    return Heard::Again(RELIST);
                }
                progress
            }
            Inbound::Events(_, events) => Progress::Changed(informer.on_events(&events)),
            Inbound::WatchClosed(_, status) => informer.on_watch_closed(status.as_deref(), rng),
            Inbound::Text(..) => Progress::Nothing,
        };
        Heard::from(progress)
    }

    /// Handles a lost connection of the informer at index `at`.
    pub(super) fn on_lost(&mut self, at: usize, rng: &mut Rng) -> Heard {
        let informer = self.informers.get_mut(at);
        informer.map_or(Heard::Nothing, |informer| informer.on_failure(None, rng).into())
    }
}

impl From<Progress> for Heard {
    fn from(progress: Progress) -> Self {
        match progress {
            Progress::Changed(deltas) => Self::Changes(deltas),
            Progress::Retry(after) => Self::Again(after),
            Progress::Nothing => Self::Nothing,
        }
    }
}

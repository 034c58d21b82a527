//! Informer caches of an add-on, one per watched resource.

use std::net::Ipv4Addr;

use super::machine::Out;
use super::runner::Token;
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::Selection;
use orrery_api::types::{EndpointSlice, ServicePort};
use orrery_api::{Collection, Key, Kind, Object, Reason, Resource, Status, Typed, Value, base64};
use orrery_client::{Client, Delta, Inbound, IndexBy, Informer, Progress};
use orrery_sim::{Duration, Rng, SharedSort, Time, VecMap};

/// Relist interval for a resource that the program may not watch. Models the maximum backoff of
/// reflector.go.
const RELIST_INTERVAL: Duration = Duration::from_secs(30);

/// The informer caches of one program, which has read-only access to them.
#[derive(Clone, Debug)]
pub struct Caches {
    informers: Vec<Informer>,
    empty: Collection,
    /// The EndpointSlices that changed in the second `changed_in`, as they were before it.
    earlier_slices: VecMap<Key, Option<Object>>,
    changed_in: u64,
}

/// Returns the ready endpoints of a Service port in these slices, sorted by address.
fn ready_endpoints<'a>(
    slices: impl Iterator<Item = &'a EndpointSlice>,
    port: &ServicePort,
) -> Vec<(Ipv4Addr, u16)> {
    let mut found = Vec::new();
    for slice in slices {
        let is_match = |name: Option<&str>| name.unwrap_or_default() == port.name;
        let slice_port =
            slice.body.ports.iter().find(|slice_port| is_match(slice_port.name.as_deref()));
        let number = slice_port.and_then(|slice_port| u16::try_from(slice_port.port?).ok());
        let ready = slice.body.endpoints.iter().filter(|it| it.conditions.ready != Some(false));
        let addresses = ready.filter_map(|endpoint| endpoint.addresses.first()?.parse().ok());
        found.extend(addresses.filter_map(|ip| Some((ip, number?))));
    }
    found.shared_sort();
    found.dedup();
    found
}

/// The result of passing a message to an informer.
pub(super) enum CacheUpdate {
    /// The cache changed by these deltas.
    Changes(Vec<Delta>),
    /// The informer must be restarted after this delay.
    RetryAfter(Duration),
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
            empty: Collection::default(),
            earlier_slices: VecMap::new(),
            changed_in: 0,
        }
    }

    /// Returns the cached objects of a resource; empty if it is not watched.
    pub fn all(&self, resource: Resource) -> &Collection {
        let informer = self.informers.iter().find(|informer| informer.resource() == resource);
        informer.map_or(&self.empty, Informer::objects)
    }

    /// Returns the cached object at `key`.
    pub fn get(&self, resource: Resource, key: &Key) -> Option<&Object> {
        self.all(resource).get(key)
    }

    /// Returns the cached object of kind `K` at `key`.
    pub fn typed<K: Kind>(&self, key: &Key) -> Option<Typed<K>> {
        self.get(K::RESOURCE, key)?.typed()
    }

    /// Returns the decoded value of a key of a cached Secret.
    pub fn secret_data(&self, secret: &Key, key: &str) -> Option<String> {
        decoded(self.get(Resource::SECRETS, secret)?.to_value().at("data").at(key))
    }

    /// Returns the EndpointSlices of a Service.
    pub fn slices(&self, service: &Key) -> impl Iterator<Item = &EndpointSlice> {
        let is_match = |informer: &&Informer| informer.resource() == Resource::ENDPOINTSLICES;
        let informer = self.informers.iter().find(is_match);
        let slices = informer.into_iter().flat_map(|informer| informer.of_service(service));
        slices.filter_map(Object::get)
    }

    /// Returns the ready endpoints of a Service port, sorted by address.
    pub fn endpoints(&self, service: &Key, port: &ServicePort) -> Vec<(Ipv4Addr, u16)> {
        ready_endpoints(self.slices(service), port)
    }

    /// Returns [`Self::endpoints`] as they were at the start of the current second.
    pub(super) fn polled_endpoints(
        &self,
        service: &Key,
        port: &ServicePort,
        now: Time,
    ) -> Vec<(Ipv4Addr, u16)> {
        if self.changed_in != now.as_secs() {
            return self.endpoints(service, port);
        }
        let informer = self.informers.iter().find(|it| it.resource() == Resource::ENDPOINTSLICES);
        let current = informer.into_iter().flat_map(|informer| informer.of_service(service));
        let unchanged = current.filter(|slice| !self.earlier_slices.contains_key(&slice.key()));
        let earlier = self.earlier_slices.values().flatten().filter(|slice| {
            let name = slice.meta().labels.get("kubernetes.io/service-name");
            slice.namespace() == service.namespace() && name.is_some_and(|it| it == service.name())
        });
        ready_endpoints(unchanged.chain(earlier).filter_map(Object::get), port)
    }

    /// Keeps the state of the EndpointSlices from before the changes of the current second.
    pub(super) fn remember(&mut self, deltas: &[Delta], now: Time) {
        for delta in deltas.iter().filter(|it| it.object().resource() == Resource::ENDPOINTSLICES) {
            if std::mem::replace(&mut self.changed_in, now.as_secs()) != now.as_secs() {
                self.earlier_slices = VecMap::new();
            }
            if !self.earlier_slices.contains_key(&delta.object().key()) {
                self.earlier_slices.insert(delta.object().key(), delta.before.clone());
            }
        }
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
    ) -> CacheUpdate {
        let Some(informer) = self.informers.get_mut(at) else { return CacheUpdate::Nothing };
        let progress = match inbound {
            Inbound::Response(token, response) => {
                let progress = informer.on_response(&response, client, out, token, rng);
                let is_forbidden = |status: &Status| status.reason == Reason::Forbidden;
                if informer.is_synced() && response.result.as_ref().is_err_and(is_forbidden) {
                    // A client with permission to list but not to watch falls back to periodic
                    // relists.
                    informer.force_relist();
                    return CacheUpdate::RetryAfter(RELIST_INTERVAL);
                }
                progress
            }
            Inbound::Events(_, events) => Progress::Changed(informer.on_events(&events)),
            Inbound::WatchClosed(_, status) => informer.on_watch_closed(status.as_deref(), rng),
            Inbound::Text(..) => Progress::Nothing,
        };
        CacheUpdate::from(progress)
    }

    /// Handles a lost connection of the informer at index `at`.
    pub(super) fn on_disconnect(&mut self, at: usize, rng: &mut Rng) -> CacheUpdate {
        let informer = self.informers.get_mut(at);
        informer.map_or(CacheUpdate::Nothing, |informer| informer.on_failure(None, rng).into())
    }
}

/// Decodes a value of a Secret.
pub(crate) fn decoded(value: &Value) -> Option<String> {
    String::from_utf8(base64::decode(value.as_str()?).ok()?).ok()
}

/// Selects the one object at `key`.
pub(crate) fn single_object(resource: Resource, key: &Key) -> Selection {
    let fields = FieldSelector::equal("metadata.name", key.name());
    Selection { namespace: key.namespace().into(), fields, ..Selection::all(resource) }
}

impl From<Progress> for CacheUpdate {
    fn from(progress: Progress) -> Self {
        match progress {
            Progress::Changed(deltas) => Self::Changes(deltas),
            Progress::Retry(after) => Self::RetryAfter(after),
            Progress::Nothing => Self::Nothing,
        }
    }
}

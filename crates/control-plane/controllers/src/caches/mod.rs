//! Shared informer caches: one informer per watched resource, used by all controllers of a process.
//! Models client-go/informers SharedInformerFactory.

mod custom;
mod selectors;

use std::sync::Arc;

use self::selectors::SelectorIndex;
use super::Name;
use super::manager::{Out, Timer, Wake};
use orrery_api::rpc::{Selection, ToClient};
use orrery_api::types::OwnerReference;
use orrery_api::{Collection, Key, Kind, Object, Resource, Typed, Uid};
use orrery_client::{Client, Delta, Identity, Inbound, IndexBy, Informer, Progress};
use orrery_sim::{Address, Rng, Shared, unshared};

/// The shared informer caches. Controllers have read-only access.
#[derive(Clone, Debug)]
pub struct Caches {
    client: Client<Resource>,
    /// The informers, sorted by resource.
    shared: Vec<SharedInformer>,
    selectors: SelectorIndex,
    rng: Rng,
}

#[derive(Clone, Debug)]
struct SharedInformer {
    resource: Resource,
    informer: Shared<Informer>,
    watchers: Arc<[Name]>,
}

/// The result of applying a list response or watch events to a cache.
pub(super) struct CacheUpdate {
    /// The changes, in the order they were applied.
    pub(super) deltas: Vec<Delta>,
    /// The controllers to notify.
    pub(super) watchers: Arc<[Name]>,
    /// True if the cache has just synced or a custom resource's cache was removed.
    pub(super) synced: bool,
}

impl Caches {
    /// Creates an empty cache for each watched resource.
    pub(super) fn new(
        server: Address,
        space: u8,
        watches: &[(Resource, Vec<Name>)],
        rng: Rng,
    ) -> Self {
        let identity = Identity::component("kube-controller-manager");
        let new_informer = |(resource, watchers): &(Resource, Vec<Name>)| SharedInformer {
            resource: *resource,
            informer: Informer::new(Selection::all(*resource), indexes(*resource)).into(),
            watchers: watchers.as_slice().into(),
        };
        let client = Client::new(server, identity, (20, 30), space);
        let shared = watches.iter().map(new_informer).collect();
        Self { client, shared, selectors: SelectorIndex::default(), rng }
    }

    /// Returns the informer for `resource`. Panics if no controller watches it.
    pub fn of(&self, resource: Resource) -> &Informer {
        self.find(resource).expect("the resource is watched")
    }

    /// Returns the informer for `resource`, if it is watched.
    pub fn find(&self, resource: Resource) -> Option<&Informer> {
        let at = self.shared.binary_search_by_key(&resource, |shared| shared.resource).ok()?;
        Some(&self.shared[at].informer)
    }

    /// Returns all informers.
    pub fn all(&self) -> impl Iterator<Item = &Informer> {
        self.shared.iter().map(|shared| &*shared.informer)
    }

    /// Returns the cached objects of kind `K`.
    pub fn objects<K: Kind>(&self) -> &Collection {
        self.of(K::RESOURCE).objects()
    }

    /// Returns the cached object of kind `K` at `key`.
    pub fn get<K: Kind>(&self, key: &Key) -> Option<Typed<K>> {
        self.of(K::RESOURCE).get(key)?.typed()
    }

    /// Resolves an owner reference to an object of `resource` in `namespace`, if its kind and UID
    /// match. Models resolveControllerRef of the controllers.
    pub fn owner(
        &self,
        resource: Resource,
        namespace: &str,
        owner: &OwnerReference,
    ) -> Option<&Object> {
        if owner.kind != resource.info().kind {
            return None;
        }
        let key = Key::new(namespace, &owner.name);
        self.of(resource).get(&key).filter(|object| object.uid() == owner.uid)
    }

    /// Returns the objects of `resource` whose controller is `uid`, sorted by key.
    pub fn controlled_by(&self, resource: Resource, uid: Uid) -> impl Iterator<Item = &Object> {
        let is_controlled =
            move |object: &&Object| object.meta().controller().is_some_and(|o| o.uid == uid);
        self.of(resource).owned_by(uid).filter(is_controlled)
    }

    /// Returns every object with an owner reference to `uid`.
    pub fn owned_by(&self, uid: Uid) -> impl Iterator<Item = &Object> {
        self.all().flat_map(move |informer| informer.owned_by(uid))
    }

    /// Returns whether the informers for all `resources` have completed their initial list.
    pub fn are_synced(&self, resources: &[Resource]) -> bool {
        resources.iter().all(|resource| self.of(*resource).is_synced())
            && (!resources.contains(&custom::CRDS) || self.custom().all(Informer::is_synced))
    }

    /// Starts all informers.
    pub(super) fn start(&mut self, out: &mut Out) {
        for shared in &mut self.shared {
            unshared(&mut shared.informer).start(&mut self.client, out, shared.resource);
        }
    }

    /// Restarts one informer after its backoff.
    pub(super) fn start_one(&mut self, resource: Resource, out: &mut Out) {
        let Ok(at) = self.shared.binary_search_by_key(&resource, |shared| shared.resource) else {
            return;
        };
        unshared(&mut self.shared[at].informer).start(&mut self.client, out, resource);
    }

    /// Routes a message from the apiserver to its informer.
    pub(super) fn receive(
        &mut self,
        message: ToClient,
        life: u32,
        out: &mut Out,
    ) -> Option<CacheUpdate> {
        let inbound = self.client.receive(message)?;
        let (Inbound::Response(resource, _)
        | Inbound::Events(resource, _)
        | Inbound::Text(resource, _)
        | Inbound::WatchClosed(resource, _)) = &inbound;
        let resource = *resource;
        let at = self.shared.binary_search_by_key(&resource, |shared| shared.resource).ok()?;
        let Self { client, shared, rng, .. } = self;
        let SharedInformer { informer, watchers, .. } = &mut shared[at];
        let informer = unshared(informer);
        let was_synced = informer.is_synced();
        let progress = match inbound {
            Inbound::Response(_, response) => {
                informer.on_response(&response, client, out, resource, rng)
            }
            Inbound::Events(_, events) => Progress::Changed(informer.on_events(&events)),
            Inbound::WatchClosed(_, status) => informer.on_watch_closed(status.as_deref(), rng),
            Inbound::Text(..) => Progress::Nothing,
        };
        let deltas = match progress {
            Progress::Changed(deltas) => deltas,
            Progress::Retry(after) => {
                out.timer(after, Timer { life, wake: Wake::Informer(resource) });
                return None;
            }
            Progress::Nothing => return None,
        };
        let synced = !was_synced && informer.is_synced();
        let watchers = watchers.clone();
        self.index_selectors(resource, &deltas);
        let removed_any = resource == custom::CRDS && self.sync_custom_informers(&deltas, out);
        Some(CacheUpdate { deltas, watchers, synced: synced || removed_any })
    }

    /// Handles a lost connection: informers with an open request retry after a backoff.
    pub(super) fn disconnected(&mut self, life: u32, out: &mut Out) {
        for resource in self.client.disconnected(out.now()) {
            let at = self.shared.binary_search_by_key(&resource, |shared| shared.resource);
            let Ok(at) = at else { continue };
            let informer = unshared(&mut self.shared[at].informer);
            let progress = informer.on_failure(None, &mut self.rng);
            if let Progress::Retry(after) = progress {
                out.timer(after, Timer { life, wake: Wake::Informer(resource) });
            }
        }
    }

    /// Cancels all watches on process exit. Returns the client, so that the next process continues
    /// its request IDs and ignores late responses.
    pub(super) fn shut_down(&mut self, out: &mut Out) -> Client<Resource> {
        self.client.abandon(out, |_| true);
        self.client.clone()
    }

    /// Takes over the previous process's client.
    pub(super) fn reuse_client(&mut self, client: Client<Resource>) {
        self.client = client;
    }
}

/// Returns the indexes for `resource`. Every resource is indexed by owner for the garbage
/// collector, and orphaned pods and ReplicaSets for adoption.
fn indexes(resource: Resource) -> &'static [IndexBy] {
    match resource {
        Resource::PODS => &[IndexBy::Owner, IndexBy::Orphan, IndexBy::Node, IndexBy::Claim],
        Resource::PERSISTENTVOLUMES => &[IndexBy::Owner, IndexBy::Claim],
        Resource::VOLUMEATTACHMENTS => &[IndexBy::Owner, IndexBy::Node, IndexBy::Volume],
        Resource::REPLICASETS => &[IndexBy::Owner, IndexBy::Orphan],
        Resource::ENDPOINTSLICES => &[IndexBy::Owner, IndexBy::Service],
        _ => &[IndexBy::Owner],
    }
}

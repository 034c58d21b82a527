//! Informers: a cache of one resource, kept current by list and watch.
//!
//! Models client-go/tools/cache reflector.go and shared_informer.go.

use std::sync::Arc;

use super::Client;
use orrery_api::rpc::{Call, Response, ResponseBody, Selection, ToServer, Version, WatchEvent};
use orrery_api::types::{OwnerReference, Pod};
use orrery_api::{Collection, Key, Object, Reason, Resource, Status, Str, Uid, volumes};
use orrery_sim::{Duration, Map, Outbox, Rng, Set};

/// The initial retry backoff, which doubles with each failure. Models reflector.go.
const INITIAL_BACKOFF: Duration = Duration::from_millis(800);
/// The maximum retry backoff, before jitter.
const MAX_BACKOFF: Duration = Duration::from_secs(30);

/// An indexed cache of one resource's objects.
#[derive(Clone, Debug)]
pub struct Informer {
    selection: Selection,
    objects: Collection,
    indexes: Vec<Index>,
    revision: u64,
    state: ReflectorState,
    synced: bool,
    failures: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum ReflectorState {
    /// Not started yet, or waiting to restart.
    Waiting,
    Listing,
    Watching,
}

/// One cache change, as passed to event handlers.
#[derive(Clone, Debug)]
pub struct Delta {
    /// The old object; `None` for an add.
    pub before: Option<Object>,
    /// The new object; `None` for a delete.
    pub after: Option<Object>,
}

impl Delta {
    /// Returns the latest state of the object.
    pub fn object(&self) -> &Object {
        let object = self.after.as_ref().or(self.before.as_ref());
        object.expect("a delta has an object before or after it")
    }
}

/// The action the caller must take after the informer handled a message.
#[derive(Clone, Debug)]
pub enum Progress {
    /// Pass these changes to the event handlers.
    Changed(Vec<Delta>),
    /// Call [`Informer::start`] after this delay.
    Retry(Duration),
    /// No action is needed.
    Nothing,
}

/// A secondary index of the cache.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum IndexBy {
    /// By the UID of the controller owner reference.
    Controller,
    /// By the `spec.nodeName` of a pod or a VolumeAttachment.
    Node,
    /// By the UID of every owner reference.
    Owner,
    /// By namespace, for objects without a controller, which may be adopted.
    Orphan,
    /// By the Service that an EndpointSlice belongs to.
    Service,
    /// By the claims that a pod uses, or by the claim of a PersistentVolume, which may have none.
    Claim,
    /// By the PersistentVolume of a VolumeAttachment.
    Volume,
}

/// An index key.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum IndexValue {
    Uid(Uid),
    Name(Str),
    /// The [`volumes::binding_hash`] of a volume without a claim. These keys sort last.
    Unclaimed(u64),
}

#[derive(Clone, Debug)]
struct Index {
    by: IndexBy,
    entries: Map<IndexValue, Set<Key>>,
}

impl Informer {
    /// Creates an informer for `selection`, empty until it is started.
    pub fn new(selection: Selection, indexes: &[IndexBy]) -> Self {
        let index = |by: &IndexBy| Index { by: *by, entries: Map::new() };
        Self {
            selection,
            objects: Collection::default(),
            indexes: indexes.iter().map(index).collect(),
            revision: 0,
            state: ReflectorState::Waiting,
            synced: false,
            failures: 0,
        }
    }

    pub fn resource(&self) -> Resource {
        self.selection.resource
    }

    /// Returns whether the initial list has completed (HasSynced).
    pub fn is_synced(&self) -> bool {
        self.synced
    }

    pub fn is_watching(&self) -> bool {
        self.state == ReflectorState::Watching
    }

    /// Returns the cached objects.
    pub fn objects(&self) -> &Collection {
        &self.objects
    }

    /// Returns the last resource version seen.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    pub fn get(&self, key: &Key) -> Option<&Object> {
        self.objects.get(key)
    }

    /// Returns the objects whose controller is `uid`, in key order.
    pub fn controlled_by(&self, uid: Uid) -> impl Iterator<Item = &Object> {
        self.indexed(IndexBy::Controller, &IndexValue::Uid(uid))
    }

    /// Returns the objects with an owner reference to `uid`, in key order.
    pub fn owned_by(&self, uid: Uid) -> impl Iterator<Item = &Object> {
        self.indexed(IndexBy::Owner, &IndexValue::Uid(uid))
    }

    /// Returns the pods bound to `node`, in key order.
    pub fn on_node(&self, node: &str) -> impl Iterator<Item = &Object> {
        self.indexed(IndexBy::Node, &IndexValue::Name(node.into()))
    }

    /// Returns the objects in `namespace` that have no controller, in key order.
    pub fn orphans_in(&self, namespace: &str) -> impl Iterator<Item = &Object> {
        self.indexed(IndexBy::Orphan, &IndexValue::Name(namespace.into()))
    }

    /// Returns the EndpointSlices of a Service, in key order.
    pub fn of_service(&self, service: &Key) -> impl Iterator<Item = &Object> {
        self.indexed(IndexBy::Service, &IndexValue::Name(service.as_str().into()))
    }

    /// Returns the pods that use `claim`, or the volumes whose `claimRef` names it. Requires
    /// [`IndexBy::Claim`].
    pub fn of_claim<'a>(&'a self, claim: &Key) -> impl Iterator<Item = &'a Object> + use<'a> {
        self.indexed(IndexBy::Claim, &IndexValue::Name(claim.as_str().into()))
    }

    /// Returns the volumes without a `claimRef`, in groups with the same [`volumes::binding_hash`].
    /// Each group is in key order. Requires [`IndexBy::Claim`].
    pub fn unclaimed(&self) -> impl Iterator<Item = impl Iterator<Item = &Object>> {
        let groups = self.index(IndexBy::Claim).range(IndexValue::Unclaimed(0)..);
        groups.map(|(_, keys)| lookup_sorted(keys, &self.objects))
    }

    /// Returns the VolumeAttachments of `volume`. Requires [`IndexBy::Volume`].
    pub fn of_volume<'a>(&'a self, volume: &Key) -> impl Iterator<Item = &'a Object> + use<'a> {
        self.indexed(IndexBy::Volume, &IndexValue::Name(volume.as_str().into()))
    }

    /// Starts a list, or resumes the watch from the last resource version.
    pub fn start<T: Clone, M: From<ToServer>, Tm, R>(
        &mut self,
        client: &mut Client<T>,
        out: &mut Outbox<M, Tm, R>,
        token: T,
    ) {
        if self.state != ReflectorState::Waiting {
            return;
        }
        if self.revision == 0 {
            self.state = ReflectorState::Listing;
            let selection = Selection { version: Version::Any, ..self.selection.clone() };
            client.call(out, Call::List(selection), token);
        } else {
            self.watch(client, out, token);
        }
    }

    /// Returns whether the informer is waiting for [`Informer::start`].
    pub fn is_waiting(&self) -> bool {
        self.state == ReflectorState::Waiting
    }

    /// Makes the next start relist. The cache is kept until then.
    pub fn force_relist(&mut self) {
        self.revision = 0;
    }

    /// Handles the response to a list or watch request.
    pub fn on_response<T: Clone, M: From<ToServer>, Tm, R>(
        &mut self,
        response: &Response,
        client: &mut Client<T>,
        out: &mut Outbox<M, Tm, R>,
        token: T,
        rng: &mut Rng,
    ) -> Progress {
        match &response.result {
            Ok(ResponseBody::List(_, objects, meta)) => {
                let deltas = self.replace(objects.clone());
                (self.revision, self.synced, self.failures) = (meta.revision, true, 0);
                self.watch(client, out, token);
                Progress::Changed(deltas)
            }
            Ok(_) => Progress::Nothing,
            Err(status) => self.on_failure(Some(status), rng),
        }
    }

    /// Applies watch events to the cache and returns the changes.
    pub fn on_events(&mut self, events: &[WatchEvent]) -> Vec<Delta> {
        self.failures = 0;
        let mut deltas = Vec::with_capacity(events.len());
        for event in events {
            self.revision = self.revision.max(event.revision());
            deltas.extend(self.apply(event));
        }
        deltas
    }

    /// Handles a failed list or watch, or a broken connection, by backing off.
    pub fn on_failure(&mut self, status: Option<&Status>, rng: &mut Rng) -> Progress {
        self.state = ReflectorState::Waiting;
        if status.is_some_and(|s| matches!(s.reason, Reason::Expired | Reason::Gone)) {
            // The resource version is too old to resume from, so the informer must relist.
            self.revision = 0;
        }
        let delay = INITIAL_BACKOFF.saturating_mul(1 << self.failures.min(6)).min(MAX_BACKOFF);
        self.failures += 1;
        let mut jitter = rng.nth(self.selection.resource.info().plural, self.failures.into());
        Progress::Retry(delay + jitter.up_to(delay))
    }

    /// Handles the end of a watch: restarts at once after a normal close, or backs off after an
    /// error.
    pub fn on_watch_closed(&mut self, status: Option<&Status>, rng: &mut Rng) -> Progress {
        match status {
            None => {
                self.state = ReflectorState::Waiting;
                Progress::Retry(Duration::ZERO)
            }
            Some(_) => self.on_failure(status, rng),
        }
    }

    fn indexed<'a>(
        &'a self,
        by: IndexBy,
        value: &IndexValue,
    ) -> impl Iterator<Item = &'a Object> + use<'a> {
        self.index(by).get(value).into_iter().flat_map(|keys| lookup_sorted(keys, &self.objects))
    }

    fn index(&self, by: IndexBy) -> &Map<IndexValue, Set<Key>> {
        &self.indexes.iter().find(|index| index.by == by).expect("the index is registered").entries
    }

    fn watch<T: Clone, M: From<ToServer>, Tm, R>(
        &mut self,
        client: &mut Client<T>,
        out: &mut Outbox<M, Tm, R>,
        token: T,
    ) {
        self.state = ReflectorState::Watching;
        let selection = self.selection.clone();
        let from = self.revision;
        client.call(out, Call::Watch { selection, from, bookmarks: true }, token);
    }

    fn apply(&mut self, event: &WatchEvent) -> Option<Delta> {
        let change = event.change()?;
        let key = change.key();
        let after = match event {
            WatchEvent::Deleted(_) => None,
            _ => change.after.clone(),
        };
        let before = match &after {
            _ if self.selection.is_everything() => self.objects.apply(change),
            Some(object) => self.objects.insert(object.clone()),
            None => self.objects.remove(&key),
        };
        self.reindex(&key, before.as_ref(), after.as_ref());
        (before.is_some() || after.is_some()).then_some(Delta { before, after })
    }

    /// Replaces the cache with a full list and returns the differences.
    fn replace(&mut self, objects: Collection) -> Vec<Delta> {
        let before = std::mem::replace(&mut self.objects, objects);
        let mut deltas = Vec::new();
        for object in before.iter().filter(|old| self.objects.get(&old.key()).is_none()) {
            deltas.push(Delta { before: Some(object.clone()), after: None });
        }
        for object in self.objects.iter() {
            let old = before.get(&object.key());
            if old.is_none_or(|old| old.revision != object.revision) {
                deltas.push(Delta { before: old.cloned(), after: Some(object.clone()) });
            }
        }
        for delta in &deltas {
            let key = delta.object().key();
            self.reindex(&key, delta.before.as_ref(), delta.after.as_ref());
        }
        deltas
    }

    fn reindex(&mut self, key: &Key, before: Option<&Object>, after: Option<&Object>) {
        for index in &mut self.indexes {
            if before.zip(after).is_some_and(|(before, after)| index.by.is_shared(before, after)) {
                continue;
            }
            let values =
                |object: Option<&Object>| object.map_or_else(Vec::new, |o| index.by.values(o));
            let old = values(before);
            let new = values(after);
            if old == new {
                continue;
            }
            for value in old {
                let keys = index.entries.entry_or(value.clone(), Set::new);
                keys.remove(key);
                if keys.is_empty() {
                    index.entries.remove(&value);
                }
            }
            for value in new {
                index.entries.entry_or(value, Set::new).add(key.clone());
            }
        }
    }
}

/// Returns the objects at `keys`. One owner's objects are usually adjacent, so advancing a cursor
/// is much faster than a lookup per key; after a few misses this falls back to lookups.
fn lookup_sorted<'a>(
    keys: &'a Set<Key>,
    objects: &'a Collection,
) -> impl Iterator<Item = &'a Object> {
    let mut cursor = None;
    let mut misses_left = 8;
    keys.keys().filter_map(move |key| {
        if misses_left == 0 {
            return objects.get(key);
        }
        let next = cursor.as_mut().and_then(Iterator::next);
        if let Some((_, object)) = next.filter(|(found, _)| *found == key) {
            return Some(object);
        }
        misses_left -= 1;
        let mut fresh = objects.starting_at(key);
        let found = fresh.next().filter(|(found, _)| *found == key);
        cursor = Some(fresh);
        found.map(|(_, object)| object)
    })
}

impl IndexBy {
    /// Returns whether two versions of an object share the part that this index reads.
    fn is_shared(self, before: &Object, after: &Object) -> bool {
        match (self, before.get::<Pod>().zip(after.get::<Pod>())) {
            (Self::Controller | Self::Owner | Self::Orphan | Self::Service, _) => {
                before.shares_meta_with(after)
            }
            (_, pods) => pods.is_some_and(|(before, after)| Arc::ptr_eq(&before.spec, &after.spec)),
        }
    }

    fn values(self, object: &Object) -> Vec<IndexValue> {
        let meta = object.meta();
        let uid = |owner: &OwnerReference| IndexValue::Uid(owner.uid);
        let name = |key: Key| IndexValue::Name(key.as_str().into());
        match self {
            Self::Controller => meta.controller().map(uid).into_iter().collect(),
            Self::Owner => meta.owner_references.iter().map(uid).collect(),
            Self::Orphan if meta.controller().is_some() => Vec::new(),
            Self::Orphan => vec![IndexValue::Name(meta.namespace.clone())],
            Self::Service => {
                let service = meta.label("kubernetes.io/service-name");
                service.map(|it| name(Key::new(&meta.namespace, it))).into_iter().collect()
            }
            Self::Claim if object.resource() == Resource::PODS => {
                volumes::claims_of(object).map(name).collect()
            }
            Self::Claim => match volumes::claimed_by(object) {
                Some(claim) => vec![name(claim)],
                None => vec![IndexValue::Unclaimed(volumes::binding_hash(object))],
            },
            Self::Volume => vec![name(volumes::attached_volume(object))],
            Self::Node => {
                let node = object.field("spec.nodeName");
                node.filter(|node| !node.is_empty()).map(IndexValue::Name).into_iter().collect()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::{Change, Value};

    fn object(resource: Resource, name: &str, spec: Value) -> Object {
        let meta = Value::map([("name", name.into()), ("namespace", "a".into())]);
        Object::load(resource, &Value::map([("metadata", meta), ("spec", spec)]))
    }

    fn put(informer: &mut Informer, object: Object) {
        let revision = informer.revision() + 1;
        let change = Change::new(revision, None, Some(object.at_revision(revision)));
        informer.on_events(&[WatchEvent::Modified(change)]);
    }

    fn names<'a>(objects: impl Iterator<Item = &'a Object>) -> Vec<&'a str> {
        objects.map(Object::name).collect()
    }

    #[test]
    fn a_volume_moves_in_the_index_when_it_is_claimed() {
        let resource = Resource::PERSISTENTVOLUMES;
        let mut informer = Informer::new(Selection::all(resource), &[IndexBy::Claim]);
        for name in ["x", "y"] {
            put(&mut informer, object(resource, name, Value::Null));
        }
        let claim = Value::map([("name", "data".into()), ("namespace", "b".into())]);
        put(&mut informer, object(resource, "x", Value::map([("claimRef", claim)])));
        assert_eq!(names(informer.unclaimed().flatten()), ["y"]);
        assert_eq!(names(informer.of_claim(&Key::new("b", "data"))), ["x"]);
    }

    #[test]
    fn a_pod_is_found_by_each_of_its_claims() {
        let mut informer = Informer::new(Selection::all(Resource::PODS), &[IndexBy::Claim]);
        let named =
            Value::map([("persistentVolumeClaim", Value::map([("claimName", "data".into())]))]);
        let ephemeral =
            Value::map([("name", "tmp".into()), ("ephemeral", Value::map::<&str, 0>([]))]);
        let spec = Value::map([("volumes", vec![named, ephemeral].into())]);
        put(&mut informer, object(Resource::PODS, "web", spec));
        for (claim, pods) in [("data", &["web"][..]), ("web-tmp", &["web"]), ("tmp", &[])] {
            assert_eq!(names(informer.of_claim(&Key::new("a", claim))), pods);
        }
    }
}

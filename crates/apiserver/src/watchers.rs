//! The registry of open watches, indexed so that a change need not be matched against all of them.

use std::sync::Arc;

use super::http::ResponseFormat;
use orrery_api::rpc::{Selection, WatchEvent};
use orrery_api::types::Pod;
use orrery_api::{Change, Object, Resource, Str};
use orrery_sim::{Address, Map, Set};

/// A watch's identity: the client's address and request ID.
pub(crate) type WatchId = (Address, u32);

/// All open watches, indexed by their most selective field. A kubelet watches only its node's pods,
/// and must not be checked for every other pod.
#[derive(Clone, Debug, Default)]
pub(crate) struct Watchers {
    watches: Map<WatchId, Arc<Watch>>,
    index: Map<IndexKey, Set<WatchId>>,
}

/// An open watch.
#[derive(Clone, Debug)]
pub(crate) struct Watch {
    /// The watched resource, namespace and selectors.
    pub selection: Selection,
    /// Whether the client requested bookmarks.
    pub bookmarks: bool,
    /// Only changes after this revision are sent; it may be in the future.
    pub after: u64,
    /// The event format, for a watch over HTTP.
    pub form: Option<Arc<ResponseFormat>>,
}

/// An index key: a property shared by all objects that a watch can match.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum IndexKey {
    Resource(Resource),
    Named(Resource, Str),
    OnNode(Str),
}

impl Watchers {
    /// Registers a watch.
    pub(crate) fn add(&mut self, id: WatchId, watch: Watch) {
        let key = IndexKey::of(&watch.selection);
        self.index.entry_or(key, Set::new).add(id);
        self.watches.insert(id, Arc::new(watch));
    }

    /// Unregisters a watch.
    pub(crate) fn remove(&mut self, id: WatchId) {
        let Some(watch) = self.watches.remove(&id) else { return };
        let key = IndexKey::of(&watch.selection);
        if let Some(ids) = self.index.get_mut(&key) {
            ids.remove(&id);
            if ids.is_empty() {
                self.index.remove(&key);
            }
        }
    }

    /// Unregisters all watches of a client.
    pub(crate) fn remove_client(&mut self, client: Address) {
        for (id, _) in self.of(client) {
            self.remove(id);
        }
    }

    pub(crate) fn get(&self, id: WatchId) -> Option<&Arc<Watch>> {
        self.watches.get(&id)
    }

    /// Returns the watches of a client.
    pub(crate) fn of(&self, client: Address) -> Vec<(WatchId, Arc<Watch>)> {
        let range = (client, 0)..=(client, u32::MAX);
        self.watches.range(range).map(|(id, watch)| (*id, watch.clone())).collect()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&WatchId, &Arc<Watch>)> {
        self.watches.iter()
    }

    /// Returns the number of open watches.
    pub(crate) fn len(&self) -> usize {
        self.watches.len()
    }

    /// Calls `send` for each watch that matches `change`, with the event for that watch.
    pub(crate) fn dispatch(&self, change: &Arc<Change>, mut send: impl FnMut(WatchId, WatchEvent)) {
        for key in IndexKey::all_of(change).into_iter().flatten() {
            let ids = self.index.get(&key).into_iter().flat_map(|ids| ids.keys());
            for id in ids {
                let watch = &self.watches.get(id).expect("indexed watches are open");
                if change.revision > watch.after
                    && let Some(event) = WatchEvent::of(change, &watch.selection)
                {
                    send(*id, event);
                }
            }
        }
    }
}

impl IndexKey {
    fn of(selection: &Selection) -> Self {
        let resource = selection.resource;
        if let Some(node) = selection.fields.required("spec.nodeName")
            && resource == Resource::PODS
        {
            return Self::OnNode(node.clone());
        }
        match selection.fields.required("metadata.name") {
            Some(name) => Self::Named(resource, name.clone()),
            None => Self::Resource(resource),
        }
    }

    /// Returns every index key whose watches may match the change.
    fn all_of(change: &Change) -> [Option<Self>; 4] {
        let object = change.object();
        let resource = object.resource();
        let node = |object: &Option<Object>| {
            let node = object.as_ref()?.get::<Pod>()?.spec.node_name.clone();
            (!node.is_empty()).then_some(Self::OnNode(node))
        };
        let (before, after) = (node(&change.before), node(&change.after));
        let moved = before != after;
        [
            Some(Self::Resource(resource)),
            Some(Self::Named(resource, object.meta().name.clone())),
            before,
            after.filter(|_| moved),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::labels::FieldSelector;
    use orrery_api::types::{ObjectMeta, PodSpec};
    use orrery_sim::HostId;

    fn pod(node: &str) -> Option<Object> {
        let spec = PodSpec { node_name: node.into(), ..PodSpec::default() };
        let meta = ObjectMeta { name: "p".into(), ..ObjectMeta::default() };
        Some(Object::new(meta, Pod { spec: spec.into(), ..Pod::default() }))
    }

    #[test]
    fn node_watch_receives_only_its_own_pods() {
        let mut watchers = Watchers::default();
        let id = |n| (Address::new(HostId(n), 1), 1);
        let on = |node: &str| Selection {
            fields: FieldSelector::equal("spec.nodeName", node),
            ..Selection::all(Resource::PODS)
        };
        let watch = |selection| Watch { selection, bookmarks: false, after: 0, form: None };
        watchers.add(id(0), watch(Selection::all(Resource::PODS)));
        watchers.add(id(1), watch(on("a")));
        watchers.add(id(2), watch(on("b")));
        let events = |watchers: &Watchers, before, after| {
            let mut events = Vec::new();
            let change = Change::new(1, before, after);
            watchers
                .dispatch(&change, |(client, _), event| events.push((client.host.0, event.name())));
            events
        };
        assert_eq!(events(&watchers, None, pod("")), [(0, "ADDED")]);
        assert_eq!(events(&watchers, pod(""), pod("a")), [(0, "MODIFIED"), (1, "ADDED")]);
        assert_eq!(events(&watchers, pod("a"), pod("a")), [(0, "MODIFIED"), (1, "MODIFIED")]);
        assert_eq!(events(&watchers, pod("a"), None), [(0, "DELETED"), (1, "DELETED")]);
        watchers.remove_client(id(1).0);
        assert_eq!(events(&watchers, pod("a"), None), [(0, "DELETED")]);
        assert_eq!(watchers.len(), 2);
    }
}

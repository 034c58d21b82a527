//! The registry of open watches, indexed so that a change need not be matched against all of them.

use std::sync::Arc;

use super::http::ResponseFormat;
use orrery_api::registry::ResourceMap;
use orrery_api::rpc::{Selection, WatchEvent};
use orrery_api::types::Pod;
use orrery_api::{Change, Resource, Str};
use orrery_sim::{Address, Map};

/// A watch's identity: the client's address and request ID.
pub(crate) type WatchId = (Address, u32);

/// All open watches, indexed by their most selective field. A kubelet watches only its node's pods,
/// and must not be checked for every other pod.
#[derive(Clone, Debug, Default)]
pub(crate) struct Watchers {
    watches: Map<WatchId, Arc<Watch>>,
    index: ResourceMap<Index>,
}

type Watches = Map<WatchId, Arc<Watch>>;

/// The watches of one resource.
#[derive(Clone, Debug, Default)]
struct Index {
    /// Those that select neither a node nor a name.
    others: Watches,
    by_name: Map<Str, Watches>,
    /// Watches of the pods on one node.
    by_node: Map<Str, Watches>,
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

impl Watchers {
    /// Registers a watch.
    pub(crate) fn add(&mut self, id: WatchId, watch: Watch) {
        self.remove(id);
        let watch = Arc::new(watch);
        let index = self.index.get_or_default(watch.selection.resource);
        index.change(&watch.selection, |watches| _ = watches.insert(id, watch.clone()));
        self.watches.insert(id, watch);
    }

    /// Unregisters a watch.
    pub(crate) fn remove(&mut self, id: WatchId) {
        let Some(watch) = self.watches.remove(&id) else { return };
        let index = self.index.get_or_default(watch.selection.resource);
        index.change(&watch.selection, |watches| _ = watches.remove(&id));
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
    pub(crate) fn dispatch(
        &self,
        change: &Arc<Change>,
        mut send: impl FnMut(WatchId, &Watch, WatchEvent),
    ) {
        let object = change.object();
        let Some(index) = self.index.get(object.resource()) else { return };
        let mut offer = |watches: Option<&Watches>| {
            let Some(watches) = watches.filter(|watches| !watches.is_empty()) else { return };
            for (id, watch) in watches {
                if change.revision > watch.after
                    && let Some(event) = WatchEvent::of(change, &watch.selection)
                {
                    send(*id, watch, event);
                }
            }
        };
        offer(Some(&index.others));
        offer(index.by_name.get(&object.meta().name));
        let [before, after] = [&change.before, &change.after].map(|pod| {
            Some(&pod.as_ref()?.get::<Pod>()?.spec.node_name).filter(|it| !it.is_empty())
        });
        offer(before.and_then(|node| index.by_node.get(node)));
        offer(after.filter(|_| after != before).and_then(|node| index.by_node.get(node)));
    }
}

impl Index {
    /// Changes the watches among which one of `selection` belongs.
    fn change(&mut self, selection: &Selection, change: impl FnOnce(&mut Watches)) {
        let node = selection.fields.required("spec.nodeName");
        // A pod without a node is offered to no node's watches.
        let node = node.filter(|it| !it.is_empty() && selection.resource == Resource::PODS);
        let (groups, key) = match (node, selection.fields.required("metadata.name")) {
            (Some(node), _) => (&mut self.by_node, node),
            (None, Some(name)) => (&mut self.by_name, name),
            (None, None) => return change(&mut self.others),
        };
        let watches = groups.entry_or(key.clone(), Map::new);
        change(watches);
        if watches.is_empty() {
            groups.remove(key);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::Object;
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
            watchers.dispatch(&change, |(client, _), _, event| {
                events.push((client.host.0, event.name()))
            });
            events
        };
        assert_eq!(events(&watchers, None, pod("")), [(0, "ADDED")]);
        assert_eq!(events(&watchers, pod(""), pod("a")), [(0, "MODIFIED"), (1, "ADDED")]);
        assert_eq!(events(&watchers, pod("a"), pod("a")), [(0, "MODIFIED"), (1, "MODIFIED")]);
        assert_eq!(events(&watchers, pod("a"), None), [(0, "DELETED"), (1, "DELETED")]);
        watchers.remove_client(id(1).0);
        assert_eq!(events(&watchers, pod("a"), None), [(0, "DELETED")]);
        assert_eq!(watchers.len(), 2);
        watchers.add(id(3), watch(on("")));
        assert_eq!(events(&watchers, None, pod("")), [(0, "ADDED"), (3, "ADDED")]);
        assert_eq!(events(&watchers, pod(""), pod("a")), [(0, "MODIFIED"), (3, "DELETED")]);
    }
}

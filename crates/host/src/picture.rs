//! Maintains the page's `Picture` of the cluster incrementally, by diffing the etcd store.
//!
//! The store is a persistent map, so a diff visits only the parts that two versions do not share: a
//! frame's cost is proportional to what changed, whether by playing, stepping or seeking. Hosts are
//! few and are rechecked on every update.
//!
//! Invariant: the picture depends only on the cluster state, not on how it was reached (except for
//! workload colors, which keep their first assignment).

use std::sync::Arc;

use smol_str::SmolStr;

use orrery_api::{Body, Object, Resource};
use orrery_apiserver::Stored;
use orrery_cluster::Cluster;
use orrery_etcd::mvcc::{self, KeyValue};
use orrery_sim::{Map, VecMap, VecSet};
use orrery_view::node::{Bar, Share, WorkerView};
use orrery_view::object::ObjectView;
use orrery_view::owners::Owners;
use orrery_view::picture::{Picture, PictureChange};
use orrery_view::pod::{OwnerSlot, PodDisplayState, PodId};
use orrery_view::subject::ObjectId;

use super::inspect::diagnosis::creation;
use super::names::{object_id, referenced_id};
use super::{nodes, objects, pods};

/// The key space of the etcd store.
pub type Keys = Map<mvcc::Key, Arc<KeyValue<Stored>>>;

/// The current picture and the store version that it was built from.
#[derive(Default)]
pub struct PictureTracker {
    current: Picture,
    keys: Keys,
    owners: Owners,
    pods_by_node: VecMap<SmolStr, VecSet<PodId>>,
    /// The Events for each involved object, by Event key.
    events: VecMap<ObjectId, VecMap<mvcc::Key, Object>>,
    /// The objects that have, or had, a `FailedCreate` among their Events.
    refused: VecSet<ObjectId>,
    /// The workloads whose views have uncreated pods.
    uncreated: Vec<ObjectId>,
}

impl PictureTracker {
    /// Returns an empty tracker with the same workload colors.
    pub fn empty_with_same_colors(&self) -> Self {
        Self { owners: self.owners.clone(), ..Self::default() }
    }

    /// Returns the picture as of the last update.
    pub fn current(&self) -> &Picture {
        &self.current
    }

    /// Returns the stored object `id` and its etcd entry, which has its revisions.
    pub fn stored(&self, id: &ObjectId) -> Option<(&Arc<KeyValue<Stored>>, Object)> {
        let kv = self.keys.get(&super::names::store_key(id)?)?;
        Some((kv, kv.value.object()?.at_revision(kv.mod_revision)))
    }

    /// Returns the Events that involve an object.
    pub fn events_of(&self, id: &ObjectId) -> impl Iterator<Item = &Object> {
        self.events.get(id).into_iter().flat_map(VecMap::values)
    }

    /// Returns the number of pods on a node.
    pub fn pods_on(&self, node: &str) -> usize {
        self.pods_by_node.get(node).map_or(0, VecSet::len)
    }

    /// Updates the picture from `cluster` and returns the changes.
    pub fn update(&mut self, cluster: &Cluster) -> Vec<PictureChange> {
        let keys = cluster.store().map(|store| store.keys().clone()).unwrap_or_default();
        let before = std::mem::replace(&mut self.keys, keys.clone());
        let mut out = Vec::new();
        let mut touched = VecSet::new();
        for (_, old_object, new_object) in keys.changes_since(&before) {
            let (old_object, new_object) = (object_of(old_object), object_of(new_object));
            self.on_object_change(old_object.as_ref(), new_object.as_ref(), &mut touched, &mut out);
        }
        self.apply_changes(&out);
        if !keys.same(&before) {
            let workloads = self.diff_uncreated(cluster);
            self.apply_changes(&workloads);
            out.extend(workloads);
        }
        let hosts = self.diff_hosts(cluster, &touched);
        self.apply_changes(&hosts);
        out.extend(hosts);
        out
    }

    fn apply_changes(&mut self, changes: &[PictureChange]) {
        changes.iter().for_each(|change| self.current.apply(change.clone()));
    }

    /// Handles a change to one object. `touched` collects the nodes whose load changed.
    fn on_object_change(
        &mut self,
        old_object: Option<&Object>,
        new_object: Option<&Object>,
        touched: &mut VecSet<SmolStr>,
        out: &mut Vec<PictureChange>,
    ) {
        let Some(resource) = new_object.or(old_object).map(Object::resource) else { return };
        match resource {
            Resource::PODS => self.on_pod_change(old_object, new_object, touched, out),
            Resource::EVENTS => self.on_event_change(old_object, new_object),
            Resource::NODES => {
                touched
                    .extend(new_object.or(old_object).map(|object| SmolStr::from(object.name())));
            }
            other if objects::is_shown(other) => self.on_other_change(old_object, new_object, out),
            _ => {}
        }
    }

    fn on_pod_change(
        &mut self,
        old_object: Option<&Object>,
        new_object: Option<&Object>,
        touched: &mut VecSet<SmolStr>,
        out: &mut Vec<PictureChange>,
    ) {
        let id = new_object.map(pods::pod_id);
        if let Some(old) = old_object {
            let old_id = pods::pod_id(old);
            if let Some(Body::Pod(pod)) = old_object.map(Object::body)
                && let Some(pods) = self.pods_by_node.get_mut(&pod.spec.node_name)
            {
                pods.remove(&old_id);
                touched.insert(pod.spec.node_name.clone());
            }
            if id.as_ref() != Some(&old_id) {
                out.push(PictureChange::PodGone(old_id));
            }
        }
        let (Some(object), Some(id)) = (new_object, id) else { return };
        let Body::Pod(pod) = object.body() else { return };
        let view = pods::pod_view(object, pod, &self.keys, &mut self.owners);
        if let Some(node) = &view.node {
            self.pods_by_node.entry(node.clone()).or_default().insert(id.clone());
            touched.insert(node.clone());
        }
        if self.current.pods.get(&id) != Some(&view) {
            out.push(PictureChange::Pod(view));
        }
    }

    fn on_event_change(&mut self, old_object: Option<&Object>, new_object: Option<&Object>) {
        for (object, exists) in [(old_object, false), (new_object, true)] {
            let Some((object, Body::Event(event))) = object.map(|it| (it, it.body())) else {
                continue;
            };
            let involved = referenced_id(&event.body.involved_object);
            let key: mvcc::Key = object.key().as_str().into();
            if exists {
                if event.body.reason == "FailedCreate" {
                    self.refused.insert(involved.clone());
                }
                self.events.entry(involved).or_default().insert(key, object.clone());
            } else if let Some(events) = self.events.get_mut(&involved) {
                events.remove(&key);
                if events.is_empty() {
                    self.events.remove(&involved);
                    self.refused.remove(&involved);
                }
            }
        }
    }

    fn on_other_change(
        &mut self,
        old_object: Option<&Object>,
        new_object: Option<&Object>,
        out: &mut Vec<PictureChange>,
    ) {
        match (old_object, new_object) {
            (_, Some(object)) => {
                let view = objects::object_view(object, &mut self.owners);
                if self.current.objects.get(&view.id) != Some(&view) {
                    out.push(PictureChange::Object(view));
                }
            }
            (Some(old), None) => {
                let id = object_id(old.resource(), &old.key());
                self.owners.release(&id);
                out.push(PictureChange::ObjectGone(id));
            }
            (None, None) => {}
        }
    }

    /// Returns the changes to the pods that workloads fail to create.
    fn diff_uncreated(&mut self, cluster: &Cluster) -> Vec<PictureChange> {
        let now = creation::uncreated(cluster, &mut self.refused.iter());
        let mut ids = std::mem::replace(&mut self.uncreated, now.keys().cloned().collect());
        ids.retain(|id| now.get(id).is_none());
        let views = ids.iter().chain(now.keys()).filter_map(|id| self.current.objects.get(id));
        let changed = views.filter(|view| view.uncreated.as_ref() != now.get(&view.id));
        let updated = changed
            .map(|view| ObjectView { uncreated: now.get(&view.id).cloned(), ..view.clone() });
        updated.map(PictureChange::Object).collect()
    }

    /// Returns the changes to hosts, the load balancer and links.
    fn diff_hosts(&self, cluster: &Cluster, touched: &VecSet<SmolStr>) -> Vec<PictureChange> {
        let mut out = Vec::new();
        let gone = |name: &&SmolStr| {
            cluster.topology().host(name).is_none_or(|host| !cluster.is_shown(host))
        };
        let masters = self.current.masters.keys().filter(gone).cloned();
        out.extend(masters.map(PictureChange::MasterGone));
        let workers = self.current.workers.keys().filter(gone).cloned();
        out.extend(workers.map(PictureChange::WorkerGone));
        for at in 0..cluster.topology().masters() {
            let view = nodes::master_view(cluster, &self.keys, at);
            if self.current.masters.get(&view.name) != Some(&view) {
                out.push(PictureChange::Master(view));
            }
        }
        for host in cluster.topology().workers().filter(|host| cluster.is_shown(*host)) {
            let mut view = nodes::worker_view(cluster, &self.keys, host);
            match self.current.workers.get(&view.name) {
                Some(current) if !touched.contains(&view.name) => {
                    (view.cpu.shares, view.memory.shares) =
                        (current.cpu.shares.clone(), current.memory.shares.clone());
                }
                _ => self.fill_bars(&mut view),
            }
            if self.current.workers.get(&view.name) != Some(&view) {
                out.push(PictureChange::Worker(view));
            }
        }
        let balancer = nodes::balancer_view(cluster);
        if self.current.balancer != balancer {
            out.push(PictureChange::Balancer(balancer));
        }
        let cuts = nodes::cuts(cluster);
        if self.current.cuts != cuts {
            out.push(PictureChange::Cuts(cuts));
        }
        out
    }

    /// Fills a worker's resource bars with its pods' requests, grouped by workload.
    fn fill_bars(&self, view: &mut WorkerView) {
        let mut shares: VecMap<OwnerSlot, (u64, u64)> = VecMap::new();
        let ids = self.pods_by_node.get(&view.name).into_iter().flatten();
        let pods = ids.filter_map(|id| self.current.pods.get(id));
        for pod in pods.filter(|pod| pod.look != PodDisplayState::Succeeded) {
            let share = shares.entry(pod.owner.slot).or_default();
            share.0 += pod.cpu_milli;
            share.1 += pod.memory_bytes;
        }
        let bar = |bar: &mut Bar, amount: fn(&(u64, u64)) -> u64| {
            let share = |(slot, share)| Share { slot, amount: amount(share) };
            bar.shares = shares.iter().map(|(slot, both)| share((*slot, both))).collect();
        };
        bar(&mut view.cpu, |share| share.0);
        bar(&mut view.memory, |share| share.1);
    }
}

fn object_of(kv: Option<&Arc<KeyValue<Stored>>>) -> Option<Object> {
    let kv = kv?;
    Some(kv.value.object()?.at_revision(kv.mod_revision))
}

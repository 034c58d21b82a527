//! Maintains the page's `Picture` of the cluster incrementally, by diffing the etcd store.
//!
//! The store is a persistent map, so a diff visits only the parts that two versions do not share: a
//! frame's cost is proportional to what changed, whether by playing, stepping or seeking. Hosts are
//! few and are rechecked on every update.
//!
//! A large cluster is also counted by node (`node_loads`). If it has too many workers or pods for
//! the page, the picture holds only a sample: the first workers and the one in focus, their pods,
//! and the selected pod.
//!
//! Invariant: the picture depends only on the cluster state, not on how it was reached (except for
//! workload colors, which keep their first assignment).

use std::sync::Arc;

use smol_str::SmolStr;

use orrery_api::types::Pod;
use orrery_api::{Body, Object, Resource};
use orrery_apiserver::{PREFIX, Stored};
use orrery_cluster::Cluster;
use orrery_etcd::mvcc::{self, KeyValue};
use orrery_sim::{HostId, Map, VecMap, VecSet};
use orrery_view::node::{Share, WorkerView};
use orrery_view::object::ObjectView;
use orrery_view::overview::CARDS_MAX;
use orrery_view::owners::Owners;
use orrery_view::picture::{self, Picture, PictureChange};
use orrery_view::pod::{OwnerSlot, PodDisplayState, PodId, PodView};
use orrery_view::subject::ObjectId;

use super::node_loads::NodeLoads;
use super::{nodes, objects, pods};
use crate::names::{id_of, referenced_id};

/// The key space of the etcd store.
pub(crate) type Keys = Map<mvcc::Key, Arc<KeyValue<Stored>>>;

/// Maximum numbers of workers and of pods in the picture of a large cluster.
const COMPLETE_MAX: (usize, u32) = (100, 2000);
/// The number of workers that every sample includes.
const SAMPLED_WORKERS: usize = 3;

/// The part of a cluster that the picture holds.
#[derive(Clone, PartialEq)]
struct Sample {
    nodes: Vec<SmolStr>,
    selected: Option<ObjectId>,
}

impl Sample {
    fn has_pod(&self, object: &Object) -> bool {
        let is_selected = |id: &ObjectId| {
            id.name == object.name() && id.namespace == object.namespace() && id.kind == "Pod"
        };
        object.get::<Pod>().is_some_and(|pod| self.nodes.contains(&pod.spec.node_name))
            || self.selected.as_ref().is_some_and(is_selected)
    }
}

/// Returns whether a cluster is shown on the large map.
pub(crate) fn is_large(cluster: &Cluster) -> bool {
    cluster.topology().workers().filter(|host| cluster.is_shown(*host)).nth(CARDS_MAX).is_some()
}

/// Returns the objects of `resource` whose keys, `NAMESPACE/NAME`, start with `prefix`.
pub(crate) fn objects_with_prefix<'a>(
    keys: &'a Keys,
    resource: Resource,
    prefix: &str,
) -> impl Iterator<Item = Object> + use<'a> {
    let from = [PREFIX, resource.info().storage, "/", prefix].concat();
    let kvs = keys.range::<_, mvcc::Key>(mvcc::Key::from(from.as_str())..);
    kvs.take_while(move |(key, _)| key.starts_with(&from)).filter_map(|(_, kv)| object_of(Some(kv)))
}

/// The current picture and the store version that it was built from.
#[derive(Default)]
pub(crate) struct PictureTracker {
    current: Picture,
    keys: Keys,
    owners: Owners,
    pods_by_node: VecMap<SmolStr, VecSet<PodId>>,
    /// The nodes whose pods are marked as last reported.
    silent: VecSet<SmolStr>,
    /// The Events for each involved object, by Event key.
    events: VecMap<ObjectId, VecMap<mvcc::Key, Object>>,
    /// The objects that have, or had, a `FailedCreate` among their Events.
    refused: VecSet<ObjectId>,
    /// The workloads whose views have uncreated pods.
    uncreated: Vec<ObjectId>,
    /// The counts of a large cluster.
    loads: Option<NodeLoads>,
    /// Whether the session was replaced since the last update.
    is_stale: bool,
    /// The node and the object that a sample must include.
    focus: (Option<SmolStr>, Option<ObjectId>),
    /// `None` if the picture is complete.
    sample: Option<Sample>,
}

impl PictureTracker {
    /// Returns an empty tracker with the same workload colors.
    pub(crate) fn empty_with_same_colors(&self) -> Self {
        Self { owners: self.owners.clone(), ..Self::default() }
    }

    /// Returns the picture as of the last update.
    pub(crate) fn current(&self) -> &Picture {
        &self.current
    }

    /// Returns the stored object `id` and its etcd entry, which has its revisions.
    pub(crate) fn stored(&self, id: &ObjectId) -> Option<(&Arc<KeyValue<Stored>>, Object)> {
        let kv = self.keys.get(&crate::names::store_key(&self.keys, id)?)?;
        Some((kv, kv.value.object()?.at_revision(kv.mod_revision)))
    }

    pub(crate) fn keys(&self) -> &Keys {
        &self.keys
    }

    /// Returns the counts of the cluster, if it is large.
    pub(crate) fn loads(&self) -> Option<&NodeLoads> {
        self.loads.as_ref()
    }

    pub(crate) fn is_sampled(&self) -> bool {
        self.sample.is_some()
    }

    /// Returns the color of a workload; the first color if it has none yet.
    pub(crate) fn color_of(&self, workload: &ObjectId) -> OwnerSlot {
        self.owners.get(workload).unwrap_or(0)
    }

    /// Sets the node and the object that the next update must include.
    pub(crate) fn focus(&mut self, node: Option<SmolStr>, selected: Option<ObjectId>) {
        self.focus = (node, selected);
    }

    /// Notes that the next update is of another session.
    pub(crate) fn switch_session(&mut self) {
        self.is_stale = true;
    }

    /// Returns the numbers of ready and of unfinished pods, other than system pods.
    pub(crate) fn ready_and_wanted(&self) -> (u32, u32) {
        if let Some(loads) = &self.loads {
            return loads.ready_and_wanted();
        }
        let pods = || self.current.pods.values().filter(|pod| !pod.is_system());
        let ready = pods().filter(|pod| pod.look == PodDisplayState::Ready).count();
        (ready as u32, pods().filter(|pod| pod.look != PodDisplayState::Succeeded).count() as u32)
    }

    /// Returns the Events that involve an object. In a large cluster, those of pods are found by
    /// their names instead of in the index.
    pub(crate) fn events_of(&self, id: &ObjectId) -> Vec<Object> {
        if self.loads.is_none() || id.kind != "Pod" {
            return self.events.get(id).into_iter().flat_map(VecMap::values).cloned().collect();
        }
        let prefix = format!("{}/{}.", id.namespace, id.name);
        let events = objects_with_prefix(&self.keys, Resource::EVENTS, &prefix);
        events.filter(|event| involved_object(event).as_ref() == Some(id)).collect()
    }

    /// Returns the number of pods on a node.
    pub(crate) fn pods_on(&self, node: &str) -> usize {
        self.pods_by_node.get(node).map_or(0, VecSet::len)
    }

    /// Updates the picture from `cluster` and returns the changes.
    pub(crate) fn update(&mut self, cluster: &Cluster) -> Vec<PictureChange> {
        let is_other_session = self.is_stale;
        let mut out = self.restart(cluster);
        let keys = cluster.store().map(|store| store.keys().clone()).unwrap_or_default();
        let before = std::mem::replace(&mut self.keys, keys.clone());
        if is_other_session {
            objects::assign_colors(&keys, &mut self.owners);
        }
        let mut touched = VecSet::new();
        let mut pods = Vec::new();
        let first = out.len();
        for (_, old, new) in keys.changes_since(&before) {
            let [old, new] = [old, new].map(object_of);
            self.count(old.as_ref(), new.as_ref(), cluster);
            let Some(object) = new.as_ref().or(old.as_ref()) else { continue };
            match object.resource() {
                Resource::PODS if self.loads.is_some() => {
                    let is_shown =
                        |pod: &Object| self.sample.as_ref().is_none_or(|it| it.has_pod(pod));
                    let change = (old.filter(is_shown), new.filter(is_shown));
                    pods.extend(Some(change).filter(|(old, new)| old.is_some() || new.is_some()));
                }
                Resource::PODS => {
                    self.on_pod_change(old.as_ref(), new.as_ref(), &mut touched, &mut out)
                }
                Resource::EVENTS => self.on_event_change(old.as_ref(), new.as_ref()),
                Resource::NODES => _ = touched.insert(SmolStr::from(object.name())),
                other if objects::is_shown(other) => {
                    self.on_other_change(old.as_ref(), new.as_ref(), &mut out)
                }
                _ => {}
            }
        }
        // The sample depends on the number of pods, which is known only now.
        let sample = self.wanted_sample(cluster);
        if sample != self.sample {
            self.sample = sample;
            self.resample(&mut touched, &mut out);
        } else {
            for (old, new) in pods {
                self.on_pod_change(old.as_ref(), new.as_ref(), &mut touched, &mut out);
            }
        }
        self.apply_changes(&out[first..]);
        let silenced = self.diff_silence(cluster);
        self.apply_changes(&silenced);
        out.extend(silenced);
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

    /// Empties the picture if counts begin, end or belong to another session. Returns the changes.
    fn restart(&mut self, cluster: &Cluster) -> Vec<PictureChange> {
        let is_other = std::mem::take(&mut self.is_stale) && self.loads.is_some();
        if !is_other && is_large(cluster) == self.loads.is_some() {
            return Vec::new();
        }
        let removals = picture::diff(&self.current, &Picture::default());
        let loads = is_large(cluster).then(|| NodeLoads::new(cluster.topology()));
        let owners = if removals.is_empty() { self.owners.clone() } else { Owners::default() };
        *self = Self { loads, owners, focus: self.focus.clone(), ..Self::default() };
        removals
    }

    /// Updates the counts of a large cluster with a change to one object.
    fn count(&mut self, old: Option<&Object>, new: Option<&Object>, cluster: &Cluster) {
        let (Some(loads), Some(object)) = (&mut self.loads, new.or(old)) else {
            return;
        };
        let topology = cluster.topology();
        if object.resource() == Resource::NODES {
            loads.set_node(object.name(), new, topology);
        }
        old.into_iter().for_each(|pod| loads.count_pod(pod, -1, topology));
        new.into_iter().for_each(|pod| loads.count_pod(pod, 1, topology));
    }

    fn wanted_sample(&self, cluster: &Cluster) -> Option<Sample> {
        let workers = &cluster.config().workers;
        let (node, selected) = self.focus.clone();
        self.loads
            .as_ref()
            .filter(|it| workers.len() > COMPLETE_MAX.0 || it.pods > COMPLETE_MAX.1)?;
        let first = workers.iter().take(SAMPLED_WORKERS).map(|worker| worker.name.clone());
        let selected_node =
            selected.as_ref().filter(|id| id.kind == "Node").map(|id| id.name.clone());
        let selected = selected.filter(|id| id.kind == "Pod");
        Some(Sample { nodes: first.chain(node).chain(selected_node).collect(), selected })
    }

    /// Replaces the pods of the picture with those of the sample.
    fn resample(&mut self, touched: &mut VecSet<SmolStr>, out: &mut Vec<PictureChange>) {
        let keys = self.keys.clone();
        let mut kept = VecSet::new();
        self.pods_by_node = VecMap::new();
        touched.extend(self.current.workers.keys().cloned());
        for pod in objects_with_prefix(&keys, Resource::PODS, "") {
            if self.sample.as_ref().is_none_or(|sample| sample.has_pod(&pod)) {
                kept.insert(pods::pod_id(&pod));
                self.on_pod_change(None, Some(&pod), touched, out);
            }
        }
        let gone = self.current.pods.keys().filter(|id| !kept.contains(*id));
        out.extend(gone.cloned().map(PictureChange::PodGone));
    }

    /// Handles a change to one pod. `touched` collects the nodes whose load changed.
    fn on_pod_change(
        &mut self,
        old: Option<&Object>,
        new: Option<&Object>,
        touched: &mut VecSet<SmolStr>,
        out: &mut Vec<PictureChange>,
    ) {
        let id = new.map(pods::pod_id);
        if let Some(old) = old {
            let old_id = pods::pod_id(old);
            if let Some(pod) = old.get::<Pod>()
                && let Some(pods) = self.pods_by_node.get_mut(&pod.spec.node_name)
            {
                pods.remove(&old_id);
                touched.insert(pod.spec.node_name.clone());
            }
            if id.as_ref() != Some(&old_id) {
                out.push(PictureChange::PodGone(old_id));
            }
        }
        let (Some(object), Some(id)) = (new, id) else { return };
        let Body::Pod(pod) = object.body() else { return };
        let mut view = pods::pod_view(object, pod, &self.keys, &mut self.owners);
        view.is_last_reported = self.silent.contains(&pod.spec.node_name);
        if let Some(node) = &view.node {
            self.pods_by_node.entry(node.clone()).or_default().insert(id.clone());
            touched.insert(node.clone());
        }
        if self.current.pods.get(&id) != Some(&view) {
            out.push(PictureChange::Pod(view));
        }
    }

    fn on_event_change(&mut self, old: Option<&Object>, new: Option<&Object>) {
        for (object, exists) in [(old, false), (new, true)] {
            let Some((object, Body::Event(event))) = object.map(|it| (it, it.body())) else {
                continue;
            };
            if self.loads.is_some() && event.body.involved_object.kind == "Pod" {
                continue;
            }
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
        old: Option<&Object>,
        new: Option<&Object>,
        out: &mut Vec<PictureChange>,
    ) {
        match (old, new) {
            (_, Some(object)) => {
                let view = objects::object_view(object, &mut self.owners);
                if self.current.objects.get(&view.id) != Some(&view) {
                    out.push(PictureChange::Object(view));
                }
            }
            (Some(old), None) => {
                let id = id_of(old);
                self.owners.release(&id);
                out.push(PictureChange::ObjectGone(id));
            }
            (None, None) => {}
        }
    }

    /// Returns the changes to the pods whose nodes have fallen silent or report again.
    fn diff_silence(&mut self, cluster: &Cluster) -> Vec<PictureChange> {
        let mut out = Vec::new();
        for (node, ids) in self.pods_by_node.iter() {
            let is_last_reported = nodes::is_silent(cluster, &self.keys, node);
            let has_changed = match is_last_reported {
                true => self.silent.insert(node.clone()),
                false => self.silent.remove(node),
            };
            if has_changed {
                let pods = ids.iter().filter_map(|id| self.current.pods.get(id).cloned());
                out.extend(pods.map(|pod| PictureChange::Pod(PodView { is_last_reported, ..pod })));
            }
        }
        out
    }

    /// Returns the changes to the pods that workloads fail to create.
    fn diff_uncreated(&mut self, cluster: &Cluster) -> Vec<PictureChange> {
        let now = super::objects::uncreated(cluster, &mut self.refused.iter());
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
        let topology = cluster.topology();
        let hosts: Vec<HostId> = match &self.sample {
            Some(sample) => sample.nodes.iter().filter_map(|name| topology.host(name)).collect(),
            None => topology.workers().collect(),
        };
        let gone = |name: &&SmolStr| topology.host(name).is_none_or(|host| !cluster.is_shown(host));
        let is_outside =
            |name: &&SmolStr| self.sample.as_ref().is_some_and(|it| !it.nodes.contains(name));
        let masters = self.current.masters.keys().filter(gone).cloned();
        out.extend(masters.map(PictureChange::MasterGone));
        let workers = self.current.workers.keys().filter(|it| gone(it) || is_outside(it)).cloned();
        out.extend(workers.map(PictureChange::WorkerGone));
        for at in 0..cluster.topology().masters() {
            let mut view = nodes::master_view(cluster, &self.keys, at);
            view.as_worker.iter_mut().for_each(|it| self.fill_bars(it));
            if self.current.masters.get(&view.name) != Some(&view) {
                out.push(PictureChange::Master(view));
            }
        }
        for host in hosts.into_iter().filter(|it| cluster.is_shown(*it) && !topology.is_master(*it))
        {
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

    /// Returns whether a pod has freed its requests. One that crashes looks failed, but has not.
    fn has_ended(&self, pod: &PodView) -> bool {
        let stored = || self.stored(&ObjectId::pod(&pod.namespace, &pod.name));
        matches!(pod.look, PodDisplayState::Failed | PodDisplayState::Succeeded)
            && stored().is_some_and(|(_, it)| it.get::<Pod>().is_some_and(Pod::is_terminal))
    }

    /// Fills a worker's resource bars with its pods' requests, grouped by workload.
    fn fill_bars(&self, view: &mut WorkerView) {
        let mut shares: VecMap<OwnerSlot, (u64, u64)> = VecMap::new();
        let ids = self.pods_by_node.get(&view.name).into_iter().flatten();
        let pods = ids.filter_map(|id| self.current.pods.get(id));
        for pod in pods.filter(|pod| !self.has_ended(pod)) {
            let share = shares.entry(pod.owner.slot).or_default();
            share.0 += pod.cpu_milli;
            share.1 += pod.memory_bytes;
        }
        for (&slot, &(cpu, memory)) in shares.iter() {
            view.cpu.shares.push(Share { slot, amount: cpu });
            view.memory.shares.push(Share { slot, amount: memory });
        }
    }
}

fn involved_object(event: &Object) -> Option<ObjectId> {
    let Body::Event(event) = event.body() else { return None };
    Some(referenced_id(&event.body.involved_object))
}

fn object_of(kv: Option<&Arc<KeyValue<Stored>>>) -> Option<Object> {
    let kv = kv?;
    Some(kv.value.object()?.at_revision(kv.mod_revision))
}

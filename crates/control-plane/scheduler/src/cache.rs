//! The scheduler cache: nodes and the pods on them, including assumed pods whose binding has not
//! been observed yet.
//!
//! Models pkg/scheduler/backend/cache/cache.go, node_tree.go and snapshot.go. Upstream updates a
//! snapshot for every cycle; here collections are persistent and a cycle decides atomically, so the
//! cache itself is the snapshot.
//!
//! Invariant: the cache equals one rebuilt from the nodes, the assigned pods and the assumed pods.

use std::sync::Arc;

use orrery_api::codec::StrMap;
use orrery_api::labels::{Operator, Selector};
use orrery_api::types::{Node, Pod};
use orrery_api::{Str, Typed, Uid};
use orrery_sim::{Fingerprint, Log, Map, Set, VecMap};

use super::node_info::NodeInfo;
use super::pod::{LabelSetId, Needs, Placed, PodInfo, has_same_needs};
use super::pod_counts::PodCounts;
use super::services::ServiceIndex;

/// Nodes and the pods on them.
#[derive(Clone, Debug, Default)]
pub struct Cache {
    nodes: Log<NodeInfo>,
    slots: Map<Str, u64>,
    /// The slots of the existing nodes, in evaluation order.
    order: Arc<[u32]>,
    is_arranged: bool,
    /// The node of each assumed pod, until its binding is observed.
    assumed: Map<Uid, Str>,
    /// The distinct label sets of assigned pods, by namespace.
    label_sets: Map<(Str, LabelSetId), LabelSet>,
    images: Map<Str, ImageState>,
    /// The number of pods with inter-pod affinity terms, and of those with required anti-affinity.
    affinity: (u32, u32),
    /// The nodes that hold such pods.
    affinity_nodes: Set<Str>,
    counts: PodCounts,
    /// The number of pods per priority.
    priorities: VecMap<i32, u32>,
    /// The index of the Services in the listers; `None` if the cache's owner keeps none.
    pub(crate) services: Option<ServiceIndex>,
}

/// A set of pod labels, with the number of assigned pods that have it.
#[derive(Clone, Debug)]
pub struct LabelSet {
    pub labels: StrMap,
    /// A Bloom filter of the labels; see [`label_bits`].
    filter: u64,
    pods: u32,
    /// The needs of the last pod added, shared with the next pod if it has the same template.
    last_needs: Arc<Needs>,
}

/// The size and spread of an image. Models staging/src/k8s.io/kube-scheduler/framework/types.go
/// ImageStateSummary.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ImageState {
    /// The size in bytes, as reported by the first node that had the image.
    pub size: i64,
    /// The number of nodes that have the image.
    pub nodes: u32,
}

impl Cache {
    /// Returns the number of nodes.
    pub fn len(&self) -> usize {
        debug_assert!(self.is_arranged, "`arrange` must be called first");
        self.order.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the slots of all nodes in evaluation order.
    pub fn order(&self) -> &[u32] {
        &self.order
    }

    /// Returns the node in `slot`.
    pub fn at(&self, slot: u32) -> &NodeInfo {
        self.nodes.get(slot.into()).expect("slots come from the cache")
    }

    /// Returns the nodes in `slots`. Nodes that are evaluated in turn are mostly stored together.
    pub(crate) fn at_each(&self, slots: &[u32]) -> impl Iterator<Item = &NodeInfo> {
        let mut first: u32 = 0;
        let mut chunk: &[NodeInfo] = &[];
        slots.iter().map(move |&slot| match chunk.get(slot.wrapping_sub(first) as usize) {
            Some(node) => node,
            None => {
                (first, chunk) = (slot, self.nodes.chunk_from(slot.into()));
                &chunk[0]
            }
        })
    }

    /// Iterates over all nodes in evaluation order.
    pub fn iter(&self) -> impl Iterator<Item = &NodeInfo> {
        self.at_each(&self.order)
    }

    /// Returns the slot of the node `name`, if the Node exists.
    pub fn slot(&self, name: &str) -> Option<u32> {
        let slot = *self.slots.get(name)? as u32;
        self.at(slot).node().is_some().then_some(slot)
    }

    /// Returns the node `name`, if the Node exists.
    pub fn node(&self, name: &str) -> Option<&NodeInfo> {
        self.slot(name).map(|slot| self.at(slot))
    }

    /// Returns the node that the pod `uid` is assumed on; `None` once its binding is observed.
    pub fn assumed(&self, uid: Uid) -> Option<&Str> {
        self.assumed.get(&uid)
    }

    /// Returns the distinct label sets of the pods in `namespace`.
    pub fn label_sets_in(&self, namespace: &Str) -> impl Iterator<Item = (LabelSetId, &StrMap)> {
        self.sets_in(namespace).map(|(id, set)| (id, &set.labels))
    }

    /// Returns the label sets in `namespace` that match all of `selectors`, sorted.
    pub(crate) fn matching_label_sets(
        &self,
        namespace: &Str,
        selectors: &[Selector],
    ) -> Vec<LabelSetId> {
        let mut required = 0;
        for requirement in selectors.iter().flat_map(Selector::requirements) {
            if let (Operator::Equals, [value]) = (requirement.operator, &*requirement.values) {
                required |= label_bits(&requirement.key, value);
            }
        }
        let matches = |set: &LabelSet| {
            set.filter & required == required && selectors.iter().all(|it| it.matches(&set.labels))
        };
        self.sets_in(namespace).filter(|(_, set)| matches(set)).map(|(id, _)| id).collect()
    }

    fn sets_in(&self, namespace: &Str) -> impl Iterator<Item = (LabelSetId, &LabelSet)> {
        let min = LabelSetId(0);
        let max = LabelSetId(u64::MAX);
        let bounds = (namespace.clone(), min)..=(namespace.clone(), max);
        self.label_sets.range(bounds).map(|((_, id), set)| (*id, set))
    }

    /// Returns the distinct label sets of all pods, with their namespaces.
    pub fn label_sets(&self) -> impl Iterator<Item = (&Str, LabelSetId, &StrMap)> {
        self.label_sets.iter().map(|((namespace, id), set)| (namespace, *id, &set.labels))
    }

    /// Returns the nodes that hold a pod with affinity terms.
    pub(crate) fn nodes_with_affinity(&self) -> impl Iterator<Item = &NodeInfo> {
        self.affinity_nodes.keys().filter_map(|name| self.node(name))
    }

    pub(crate) fn counts(&self) -> &PodCounts {
        &self.counts
    }

    /// Counts the non-terminating pods with one of the label sets `labels`, for each slot.
    pub(crate) fn staying_by_slot(&self, labels: &[LabelSetId]) -> Vec<i32> {
        self.counts.by_slot(labels, self.nodes.len())
    }

    /// Returns whether any pod has a lower priority than `priority`.
    pub(crate) fn has_pod_below(&self, priority: i32) -> bool {
        self.priorities.keys().next().is_some_and(|lowest| *lowest < priority)
    }

    /// Looks up an image by a name in `node.status.images`.
    pub fn image(&self, name: &str) -> Option<ImageState> {
        self.images.get(name).copied()
    }

    /// Returns whether any assigned pod has inter-pod affinity terms, and whether any has required
    /// anti-affinity.
    pub fn has_affinity(&self) -> (bool, bool) {
        (self.affinity.0 > 0, self.affinity.1 > 0)
    }

    /// Recomputes the evaluation order if nodes were added, removed or changed zone. Must be called
    /// before a cycle. Zones are interleaved round-robin, so that a partial search covers several;
    /// within a zone nodes are sorted by name, as in a list response. Models node_tree.go list.
    pub fn arrange(&mut self) {
        if self.is_arranged {
            return;
        }
        let mut zones: Vec<((&str, &str), Vec<u32>)> = Vec::new();
        for slot in self.slots.values().map(|slot| *slot as u32) {
            let node = self.at(slot);
            if node.node().is_none() {
                continue;
            }
            let key = node.zone_key();
            match zones.iter_mut().find(|(zone, _)| *zone == key) {
                Some((_, slots)) => slots.push(slot),
                None => zones.push((key, vec![slot])),
            }
        }
        let max_len = zones.iter().map(|(_, slots)| slots.len()).max().unwrap_or(0);
        let interleaved =
            (0..max_len).flat_map(|round| zones.iter().map(move |(_, slots)| slots.get(round)));
        self.order = interleaved.flatten().copied().collect();
        self.is_arranged = true;
    }

    /// Adds or updates a node.
    pub fn set_node(&mut self, node: Typed<Node>) {
        self.drop_images(node.name());
        for image in node.status.images.iter() {
            for name in image.names.iter() {
                let new = || ImageState { size: image.size_bytes, nodes: 0 };
                self.images.entry_or(name.clone(), new).nodes += 1;
            }
        }
        let slot = self.slot_or_insert(node.meta().name.clone());
        let info = info_mut(&mut self.nodes, slot);
        let before = info.node().is_some().then(|| owned_zone_key(info.zone_key()));
        if info.labels() == Some(&node.meta().labels) {
            return info.set_node(Some(node));
        }
        self.counts.count_node(info, -1);
        info.set_node(Some(node));
        self.counts.count_node(info, 1);
        let same_zone = before.is_some_and(|zone| zone == owned_zone_key(info.zone_key()));
        self.is_arranged &= same_zone;
    }

    /// Removes a node. Its entry is kept until its pods are removed too.
    pub fn remove_node(&mut self, name: &str) {
        self.drop_images(name);
        let Some(&slot) = self.slots.get(name) else { return };
        let info = info_mut(&mut self.nodes, slot);
        self.counts.count_node(info, -1);
        info.set_node(None);
        self.is_arranged = false;
        self.free_slot_if_unused(slot);
    }

    /// Adds an assigned pod, which confirms it if it was assumed.
    pub fn add_pod(&mut self, pod: &Typed<Pod>) {
        let uid = pod.uid();
        let node = &pod.spec.node_name;
        if let Some(assumed) = self.assumed.remove(&uid)
            && assumed != *node
        {
            self.take(uid, &assumed);
        }
        let placed = PodInfo::new(pod.clone()).placed();
        if self.node(node).and_then(|node| node.pod(uid)) != Some(&placed) {
            self.put(placed, node.clone());
        }
    }

    /// Updates an assigned pod. Status-only changes, the most common kind, are a no-op.
    pub fn update_pod(&mut self, before: &Typed<Pod>, after: &Typed<Pod>) {
        let moved = before.spec.node_name != after.spec.node_name;
        let same_deletion_state = before.meta().is_deleting() == after.meta().is_deleting();
        if moved {
            self.remove_pod(before);
        }
        if moved || !same_deletion_state || !has_same_needs(before, after) {
            self.add_pod(after);
        }
    }

    /// Removes an assigned pod.
    pub fn remove_pod(&mut self, pod: &Typed<Pod>) {
        self.assumed.remove(&pod.uid());
        self.take(pod.uid(), &pod.spec.node_name);
    }

    /// Accounts for `pod` on `node` before it is bound. Models cache.go AssumePod.
    pub fn assume(&mut self, pod: &PodInfo, node: &Str) {
        self.assumed.insert(pod.uid(), node.clone());
        self.put(pod.placed(), node.clone());
    }

    /// Removes an assumed pod whose binding failed. Models cache.go ForgetPod.
    pub fn forget(&mut self, uid: Uid) {
        if let Some(node) = self.assumed.remove(&uid) {
            self.take(uid, &node);
        }
    }

    /// Adds a pod to a node, which need not exist, without marking the pod as assumed.
    pub fn put(&mut self, mut pod: Placed, node: Str) {
        self.count(&mut pod);
        let slot = self.slot_or_insert(node);
        let info = info_mut(&mut self.nodes, slot);
        self.counts.count_pod(info, &pod, 1);
        if pod.needs.affinity.is_some() {
            self.affinity_nodes.add(info.name.clone());
        }
        if let Some(before) = info.put(pod) {
            self.counts.count_pod(info, &before, -1);
            self.uncount(&before);
        }
    }

    /// Removes a pod from a node.
    pub fn take(&mut self, uid: Uid, node: &str) {
        let Some(&slot) = self.slots.get(node) else { return };
        let info = info_mut(&mut self.nodes, slot);
        if let Some(pod) = info.take(uid) {
            self.counts.count_pod(info, &pod, -1);
            if info.affinity_counts().0 == 0 {
                self.affinity_nodes.remove(node);
            }
            self.uncount(&pod);
            self.free_slot_if_unused(slot);
        }
    }

    /// Counts a pod, and shares its needs with the last pod that has the same labels.
    fn count(&mut self, pod: &mut Placed) {
        let namespace = Str::from(pod.key.namespace());
        let id = pod.needs.labels;
        let labels = &pod.needs.label_values;
        let new = || {
            let filter = labels.iter().fold(0, |bits, (key, value)| bits | label_bits(key, value));
            LabelSet { labels: labels.clone(), filter, pods: 0, last_needs: pod.needs.clone() }
        };
        let set = self.label_sets.entry_or((namespace, id), new);
        set.pods += 1;
        *self.priorities.entry(pod.priority).or_default() += 1;
        match set.last_needs == pod.needs {
            true => pod.needs = set.last_needs.clone(),
            false => set.last_needs = pod.needs.clone(),
        }
        if let Some(affinity) = &pod.needs.affinity {
            self.affinity.0 += 1;
            self.affinity.1 += u32::from(!affinity.required_anti.is_empty());
        }
    }

    fn uncount(&mut self, pod: &Placed) {
        let key = (Str::from(pod.key.namespace()), pod.needs.labels);
        let set = self.label_sets.get_mut(&key).expect("the pod was counted when it was added");
        set.pods -= 1;
        if set.pods == 0 {
            self.label_sets.remove(&key);
        }
        let pods = self.priorities.get_mut(&pod.priority).expect("the pod was counted");
        *pods -= 1;
        if *pods == 0 {
            self.priorities.remove(&pod.priority);
        }
        if let Some(affinity) = &pod.needs.affinity {
            self.affinity.0 -= 1;
            self.affinity.1 -= u32::from(!affinity.required_anti.is_empty());
        }
    }

    /// Returns the slot of the node `name`, creating its entry if needed.
    fn slot_or_insert(&mut self, name: Str) -> u64 {
        self.slots.get(&name).copied().unwrap_or_else(|| {
            let mut info = NodeInfo::new(name.clone());
            info.slot = self.nodes.end() as u32;
            let slot = self.nodes.push(info);
            self.slots.insert(name, slot);
            slot
        })
    }

    /// Frees the slot of a deleted node that has no pods, by moving the last node into it.
    fn free_slot_if_unused(&mut self, slot: u64) {
        let info = &self.nodes.get(slot).expect("slots come from the cache");
        if info.node().is_some() || !info.pods().is_empty() {
            return;
        }
        self.slots.remove(&info.name);
        let end = self.nodes.end() - 1;
        if slot != end {
            let mut last = self.nodes.last().expect("`slot` is occupied").clone();
            self.counts.count_node(&last, -1);
            last.slot = slot as u32;
            self.counts.count_node(&last, 1);
            self.slots.insert(last.name.clone(), slot);
            *info_mut(&mut self.nodes, slot) = last;
        }
        self.nodes.cut_back(end);
        self.is_arranged = false;
    }

    fn drop_images(&mut self, node: &str) {
        let Some(slot) = self.slots.get(node) else { return };
        let info = self.nodes.get(*slot).expect("slots come from the cache");
        let named = info.node().into_iter().flat_map(|node| node.status.images.iter());
        for name in named.flat_map(|image| image.names.iter()) {
            let state = self.images.get_mut(name).expect("counted when the node was added");
            state.nodes -= 1;
            if state.nodes == 0 {
                self.images.remove(name);
            }
        }
    }
}

/// Returns the bits that stand for one label in the filter of a [`LabelSet`].
fn label_bits(key: &str, value: &str) -> u64 {
    let mut hash = Fingerprint::new();
    hash.str(key);
    hash.str(value);
    let hash = hash.finish();
    (1 << (hash % 64)) | (1 << (hash >> 58))
}

fn info_mut(nodes: &mut Log<NodeInfo>, slot: u64) -> &mut NodeInfo {
    nodes.get_mut(slot).expect("slots come from the cache")
}

fn owned_zone_key((region, zone): (&str, &str)) -> (Str, Str) {
    (region.into(), zone.into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{self, cache, plain_node};

    fn names(cache: &Cache) -> Vec<&str> {
        cache.iter().map(|node| node.name.as_str()).collect()
    }

    #[test]
    fn zones_are_interleaved() {
        let node = |name: &str, zone: &str| {
            testing::node(&format!(
                "{{metadata: {{name: {name}, labels: {{topology.kubernetes.io/zone: {zone}}}}}}}"
            ))
        };
        let nodes = [node("d", "y"), node("a", "x"), node("b", "x"), node("c", "x")];
        let mut cache = cache(&nodes, &[]);
        assert_eq!(names(&cache), ["a", "d", "b", "c"]);
        cache.set_node(node("b", "y"));
        cache.remove_node("a");
        cache.arrange();
        assert_eq!(names(&cache), ["b", "c", "d"]);
    }

    #[test]
    fn pods_are_kept_while_their_node_is_missing() {
        let pod = testing::pod("{metadata: {name: p}, spec: {nodeName: n, containers: [{}]}}");
        let mut cache = cache(&[plain_node("m", "")], std::slice::from_ref(&pod));
        assert_eq!((names(&cache), cache.node("n").is_none()), (vec!["m"], true));
        cache.set_node(plain_node("n", ""));
        cache.arrange();
        assert_eq!(cache.node("n").map(|node| node.pods().len()), Some(1));
        cache.remove_node("n");
        cache.remove_pod(&pod);
        cache.arrange();
        assert_eq!((cache.nodes.len(), cache.label_sets.len()), (1, 0));
    }

    #[test]
    fn a_node_that_takes_a_freed_slot_keeps_its_counts() {
        let pod = testing::pod("{metadata: {name: p}, spec: {nodeName: b, containers: [{}]}}");
        let mut cache = cache(&[plain_node("a", ""), plain_node("b", "")], &[pod]);
        let labels: Vec<_> = cache.label_sets().map(|(_, id, _)| id).collect();
        assert_eq!(cache.staying_by_slot(&labels), [0, 1]);
        cache.remove_node("a");
        assert_eq!((cache.slot("b"), cache.staying_by_slot(&labels)), (Some(0), vec![1]));
    }

    #[test]
    fn assumed_pods_are_confirmed_moved_or_forgotten() {
        let nodes = [plain_node("a", ""), plain_node("b", "")];
        let pending = testing::pod("{metadata: {name: p}, spec: {containers: [{}]}}");
        let info = PodInfo::new(pending.clone());
        let on = |node: &str| {
            testing::pod(&format!(
                "{{metadata: {{name: p}}, spec: {{nodeName: {node}, containers: [{{}}]}}}}"
            ))
        };
        let counts = |cache: &Cache| ["a", "b"].map(|n| cache.node(n).unwrap().pods().len());
        let mut cache = cache(&nodes, &[]);
        cache.assume(&info, &"a".into());
        assert_eq!((counts(&cache), cache.assumed(info.uid()).is_some()), ([1, 0], true));
        cache.forget(info.uid());
        assert_eq!(counts(&cache), [0, 0]);
        cache.assume(&info, &"a".into());
        cache.add_pod(&on("b"));
        assert_eq!((counts(&cache), cache.assumed(info.uid()).is_none()), ([0, 1], true));
        cache.update_pod(&on("b"), &on("a"));
        assert_eq!(counts(&cache), [1, 0]);
    }

    #[test]
    fn images_count_the_nodes_that_have_them() {
        let with = |name: &str, size: u32| {
            plain_node(name, "").with(|node| {
                let images = format!("{{images: [{{names: [i, j], sizeBytes: {size}}}]}}");
                node.status = orrery_api::Codec::load(&testing::yaml(&images));
            })
        };
        let mut cache = cache(&[with("a", 5), with("b", 7)], &[]);
        assert_eq!(cache.image("j"), Some(ImageState { size: 5, nodes: 2 }));
        cache.set_node(plain_node("a", ""));
        assert_eq!(cache.image("i"), Some(ImageState { size: 5, nodes: 1 }));
        cache.remove_node("b");
        assert_eq!(cache.image("i"), None);
    }

    /// Counts `nodes` and `pods` in a new cache that has the slots of `built`.
    fn recount(built: &Cache, nodes: &[Typed<Node>], pods: &[Typed<Pod>]) -> PodCounts {
        let mut cache = Cache::default();
        built.nodes.iter().for_each(|node| _ = cache.slot_or_insert(node.name.clone()));
        nodes.iter().for_each(|node| cache.set_node(node.clone()));
        pods.iter().for_each(|pod| cache.add_pod(pod));
        cache.counts
    }

    /// After any sequence of operations, the cache equals one built from the final state.
    #[test]
    fn equals_a_rebuilt_cache() {
        let mut rng = orrery_sim::Rng::new(5);
        let mut built = Cache::default();
        let mut nodes = Map::new();
        let mut pods = Map::new();
        for _ in 0..3000 {
            let name = format!("n{}", rng.below(6));
            let pod = format!("p{}", rng.below(30));
            match rng.below(6) {
                0 => {
                    let zone =
                        ["", "topology.kubernetes.io/zone: x", "topology.kubernetes.io/zone: y"];
                    let node = testing::node(&format!(
                        "{{metadata: {{name: {name}, labels: {{{}}}}}}}",
                        zone[rng.below(3) as usize]
                    ));
                    nodes.insert(name.clone(), node.clone());
                    built.set_node(node);
                }
                1 => {
                    nodes.remove(&name);
                    built.remove_node(&name);
                }
                2 => {
                    if let Some(removed) = pods.remove(&pod) {
                        built.remove_pod(&removed);
                    }
                }
                _ => {
                    let after = testing::pod(&format!(
                        "{{metadata: {{name: {pod}, labels: {{app: a{}}}}},
                           spec: {{nodeName: {name}, containers: [{{}}]}}}}",
                        rng.below(3)
                    ));
                    match pods.insert(pod, after.clone()) {
                        Some(before) => built.update_pod(&before, &after),
                        None => built.add_pod(&after),
                    }
                }
            }
            built.arrange();
            let labels: Vec<_> = built.label_sets().map(|(_, id, _)| id).take(2).collect();
            let by_slot = built.staying_by_slot(&labels);
            for node in built.iter() {
                assert_eq!(i64::from(by_slot[node.slot as usize]), node.count_staying(&labels));
            }
        }
        let nodes: Vec<_> = nodes.values().cloned().collect();
        let pods: Vec<_> = pods.values().cloned().collect();
        let rebuilt = cache(&nodes, &pods);
        let show = |cache: &Cache| {
            // Slots depend on the order of arrival.
            let show = |node: &NodeInfo| {
                let mut node = node.clone();
                node.slot = 0;
                format!("{node:?}")
            };
            let by_zone = |(_, id, _)| cache.counts.by_zone(&[id]).collect::<Vec<_>>();
            (
                cache.iter().map(show).collect::<Vec<_>>(),
                cache.label_sets().map(by_zone).collect::<Vec<_>>(),
                format!("{:?}", (&cache.label_sets, &cache.priorities)),
                (cache.counts.all_have_hostname(), cache.nodes.len()),
            )
        };
        assert_eq!(show(&built), show(&rebuilt));
        assert_eq!(format!("{:?}", built.counts), format!("{:?}", recount(&built, &nodes, &pods)));
    }
}

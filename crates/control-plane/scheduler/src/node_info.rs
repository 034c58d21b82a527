//! NodeInfo: a node's allocatable resources, its pods and their aggregated usage.
//!
//! Models pkg/scheduler/framework/types.go NodeInfo.
//!
//! Invariant: every aggregate is the sum over `pods`, updated incrementally, so that plugins
//! iterate over a node's pods only for their affinity terms.

use std::num::NonZeroU64;

use orrery_api::codec::{List, StrMap};
use orrery_api::types::{Node, Taint};
use orrery_api::{Str, Typed, Uid};

use super::pod::{HostPort, LabelSetId, Placed};
use super::resources::{CpuMemory, Resources};
use orrery_sim::{Fingerprint, Shared, SharedSort, unshared};

/// The well-known host name label.
pub const HOSTNAME: &str = "kubernetes.io/hostname";
/// The well-known zone label.
pub const ZONE: &str = "topology.kubernetes.io/zone";
/// The well-known region label.
const REGION: &str = "topology.kubernetes.io/region";

/// A node and its pods.
///
/// Each cycle reads hundreds of nodes. The cache stores them side by side, so this holds only what
/// the usual plugins read, and the rest is in `details`.
#[derive(Clone, Debug)]
pub struct NodeInfo {
    pub name: Str,
    /// The node's place in the cache; `u32::MAX` outside one.
    pub(crate) slot: u32,
    is_unschedulable: bool,
    taints: List<Taint>,
    /// The length of `details.pods`.
    pod_count: u32,
    /// The allocatable number of pods.
    pub pods_max: i64,
    /// The sum of requests used for scoring, with defaults for containers that have none.
    pub used: CpuMemory,
    pub allocatable: Resources,
    /// The sum of the pods' requests.
    pub requested: Resources,
    /// The domains of the host name and the zone.
    domains: [Option<DomainId>; 2],
    details: Shared<Details>,
}

#[derive(Clone, Debug, Default)]
struct Details {
    /// The pods, sorted by UID.
    pods: Vec<Placed>,
    /// The number of pods per label set, sorted.
    by_labels: Vec<LabelCount>,
    /// The names of the node's images, sorted.
    images: List<Str>,
    /// The host ports in use, one entry per use.
    host_ports: Vec<HostPort>,
    /// The number of pods with inter-pod affinity or anti-affinity terms.
    with_affinity: u32,
    /// The number of pods with required anti-affinity.
    with_anti_affinity: u32,
    /// The two common topology labels, cached to avoid map lookups.
    hostname: Option<Str>,
    zone: Option<Str>,
    /// The Node; `None` while pods are assigned to a node that is not in the cache.
    node: Option<Typed<Node>>,
}

/// The number of pods on a node that have one label set.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LabelCount {
    /// The namespace and labels.
    pub labels: LabelSetId,
    /// The number of pods, including terminating ones.
    pub pods: u32,
    /// The number of pods that are not terminating.
    pub staying: u32,
}

/// A `topologyKey`, with fast paths for the two common labels.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TopologyKey {
    /// `kubernetes.io/hostname`.
    Hostname,
    /// `topology.kubernetes.io/zone`.
    Zone,
    /// Any other label.
    Other(Str),
}

/// A hash of a topology label's value. Each cycle compares the domains of hundreds of nodes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct DomainId(NonZeroU64);

impl DomainId {
    /// The domain of the empty value.
    pub(crate) const EMPTY: Self = Self(NonZeroU64::MIN);

    fn of(value: &str) -> Self {
        let hash = NonZeroU64::new(Fingerprint::of_str(value)).filter(|_| !value.is_empty());
        hash.map_or(Self::EMPTY, Self)
    }
}

impl NodeInfo {
    /// Creates an empty entry without a Node.
    pub fn new(name: Str) -> Self {
        Self {
            name,
            slot: u32::MAX,
            is_unschedulable: false,
            taints: List::default(),
            pod_count: 0,
            pods_max: 0,
            used: CpuMemory::default(),
            allocatable: Resources::default(),
            requested: Resources::default(),
            domains: [None; 2],
            details: Shared::default(),
        }
    }

    /// Updates the Node and the fields derived from it; `None` if it was deleted.
    pub fn set_node(&mut self, node: Option<Typed<Node>>) {
        let unchanged = match (self.node(), &node) {
            (Some(a), Some(b)) => a.object().same(b.object()),
            _ => false,
        };
        if !unchanged {
            unshared(&mut self.details).node = node;
            self.refresh_from_node();
        }
    }

    fn refresh_from_node(&mut self) {
        let empty = Node::default();
        let details = unshared(&mut self.details);
        let node = details.node.as_deref().unwrap_or(&empty);
        self.allocatable = Resources::of(&node.status.allocatable);
        self.pods_max = node.status.allocatable.get("pods").map_or(0, |pods| pods.value());
        let names = node.status.images.iter().flat_map(|image| image.names.iter());
        let mut images: Vec<_> = names.cloned().collect();
        images.shared_sort();
        images.dedup();
        details.images = images.into();
        (self.taints, self.is_unschedulable) = (node.spec.taints.clone(), node.spec.unschedulable);
        let label = |key| details.node.as_ref()?.meta().labels.get(key).cloned();
        let labels = [HOSTNAME, ZONE].map(label);
        self.domains = labels.each_ref().map(|it| it.as_deref().map(DomainId::of));
        [details.hostname, details.zone] = labels;
    }

    pub fn node(&self) -> Option<&Typed<Node>> {
        self.details.node.as_ref()
    }

    pub fn labels(&self) -> Option<&StrMap> {
        self.node().map(|node| &node.meta().labels)
    }

    /// Returns the value of the label `key`.
    pub fn label(&self, key: &str) -> Option<&str> {
        self.labels()?.get(key).map(Str::as_str)
    }

    pub fn taints(&self) -> &[Taint] {
        &self.taints
    }

    /// Returns whether the node is cordoned.
    pub fn is_unschedulable(&self) -> bool {
        self.is_unschedulable
    }

    /// Returns the names of the node's images, sorted.
    pub fn images(&self) -> &[Str] {
        &self.details.images
    }

    /// Returns the region and zone, for grouping nodes; empty for missing labels. Models
    /// component-helpers/node/topology/helpers.go GetZoneKey.
    pub fn zone_key(&self) -> (&str, &str) {
        (self.label(REGION).unwrap_or_default(), self.details.zone.as_deref().unwrap_or_default())
    }

    pub fn pods(&self) -> &[Placed] {
        &self.details.pods
    }

    /// Returns the number of pods per label set.
    pub fn by_labels(&self) -> &[LabelCount] {
        &self.details.by_labels
    }

    /// Returns the number of pods.
    pub(crate) fn pod_count(&self) -> u32 {
        self.pod_count
    }

    /// Counts the non-terminating pods that have one of the sorted label sets `labels`.
    pub fn count_staying(&self, labels: &[LabelSetId]) -> i64 {
        let wanted = self.by_labels().iter().filter(|it| labels.binary_search(&it.labels).is_ok());
        wanted.map(|count| i64::from(count.staying)).sum()
    }

    /// Returns the domain for an uncommon label. If it were inlined, callers would load the Node
    /// from a cold cache line for the common labels too.
    #[inline(never)]
    fn domain_by_label(&self, key: &str) -> Option<DomainId> {
        self.label(key).map(DomainId::of)
    }

    /// Returns the pods with inter-pod affinity or anti-affinity terms.
    pub fn pods_with_affinity(&self) -> impl Iterator<Item = &Placed> {
        let any = self.details.with_affinity > 0;
        self.pods().iter().filter(move |pod| any && pod.needs.affinity.is_some())
    }

    /// Returns the number of pods with inter-pod affinity terms, and of those with required
    /// anti-affinity.
    pub fn affinity_counts(&self) -> (u32, u32) {
        (self.details.with_affinity, self.details.with_anti_affinity)
    }

    /// Returns whether `port` conflicts with a host port in use. Models
    /// pkg/scheduler/framework/types.go HostPortInfo.
    pub fn is_taken(&self, port: &HostPort) -> bool {
        const ANY: &str = "0.0.0.0";
        self.details.host_ports.iter().any(|taken| {
            (taken.port, &taken.protocol) == (port.port, &port.protocol)
                && (taken.ip == port.ip || taken.ip == ANY || port.ip == ANY)
        })
    }

    /// Adds or replaces a pod, and returns the replaced entry.
    pub fn put(&mut self, pod: Placed) -> Option<Placed> {
        let before = self.take(pod.uid);
        self.requested.add(&pod.needs.requests);
        self.used.add(pod.needs.used);
        self.pod_count += 1;
        unshared(&mut self.details).insert(pod);
        before
    }

    /// Removes the pod `uid`.
    pub fn take(&mut self, uid: Uid) -> Option<Placed> {
        let at = self.details.position(uid).ok()?;
        let pod = unshared(&mut self.details).remove(at);
        self.requested.subtract(&pod.needs.requests);
        self.used.subtract(pod.needs.used);
        self.pod_count -= 1;
        Some(pod)
    }

    /// Returns the pod `uid`, if it is on this node.
    pub fn pod(&self, uid: Uid) -> Option<&Placed> {
        Some(&self.pods()[self.details.position(uid).ok()?])
    }
}

/// Inserts an item. Doubling would leave a third of the capacity unused across all nodes.
fn insert_exact<T>(items: &mut Vec<T>, at: usize, item: T) {
    items.reserve_exact(1);
    items.insert(at, item);
}

impl Details {
    fn position(&self, uid: Uid) -> Result<usize, usize> {
        self.pods.binary_search_by_key(&uid, |existing| existing.uid)
    }

    /// Adds a pod that is not there yet.
    fn insert(&mut self, pod: Placed) {
        let needs = &pod.needs;
        self.host_ports.extend(needs.host_ports.iter().cloned());
        let at = self.by_labels.binary_search_by_key(&needs.labels, |count| count.labels);
        let at = at.unwrap_or_else(|at| {
            let none = LabelCount { labels: needs.labels, pods: 0, staying: 0 };
            insert_exact(&mut self.by_labels, at, none);
            at
        });
        self.by_labels[at].pods += 1;
        self.by_labels[at].staying += u32::from(!pod.terminating);
        if let Some(affinity) = &needs.affinity {
            self.with_affinity += 1;
            self.with_anti_affinity += u32::from(!affinity.required_anti.is_empty());
        }
        let (Ok(at) | Err(at)) = self.position(pod.uid);
        insert_exact(&mut self.pods, at, pod);
    }

    fn remove(&mut self, at: usize) -> Placed {
        let pod = self.pods.remove(at);
        let needs = &pod.needs;
        for port in &needs.host_ports {
            if let Some(at) = self.host_ports.iter().position(|taken| taken == port) {
                self.host_ports.swap_remove(at);
            }
        }
        let at = self.by_labels.binary_search_by_key(&needs.labels, |count| count.labels);
        let at = at.expect("the pod was counted when it was added");
        self.by_labels[at].pods -= 1;
        self.by_labels[at].staying -= u32::from(!pod.terminating);
        if self.by_labels[at].pods == 0 {
            self.by_labels.remove(at);
        }
        if let Some(affinity) = &needs.affinity {
            self.with_affinity -= 1;
            self.with_anti_affinity -= u32::from(!affinity.required_anti.is_empty());
        }
        pod
    }
}

impl TopologyKey {
    /// Creates the topology key for the label `key`.
    pub fn new(key: &str) -> Self {
        match key {
            HOSTNAME => Self::Hostname,
            ZONE => Self::Zone,
            _ => Self::Other(key.into()),
        }
    }

    /// Returns the value of this label on `node`.
    pub fn value<'a>(&self, node: &'a NodeInfo) -> Option<&'a str> {
        match self {
            Self::Hostname => node.details.hostname.as_deref(),
            Self::Zone => node.details.zone.as_deref(),
            Self::Other(key) => node.label(key),
        }
    }

    /// Returns the domain of `node`; `None` if it lacks this label.
    #[inline]
    pub(crate) fn domain(&self, node: &NodeInfo) -> Option<DomainId> {
        match self {
            Self::Hostname => node.domains[0],
            Self::Zone => node.domains[1],
            Self::Other(key) => node.domain_by_label(key),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pod::PodInfo;
    use crate::testing;

    fn placed(text: &str) -> Placed {
        PodInfo::new(testing::pod(text)).placed()
    }

    #[test]
    fn aggregates_track_added_and_removed_pods() {
        let mut node = NodeInfo::new("n".into());
        let empty = format!("{node:?}");
        let web = "labels: {app: web}}, spec: {containers: [{resources: {requests: {cpu: '1'}},
            ports: [{hostPort: 80}]}], affinity: {podAntiAffinity:
            {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: k}]}}}}";
        let a = placed(&format!("{{metadata: {{name: a, {web}"));
        let b = placed(&format!("{{metadata: {{name: b, deletionTimestamp: x, {web}"));
        assert!(node.put(a.clone()).is_none() && node.put(b.clone()).is_none());
        assert_eq!((node.requested.milli_cpu, node.used.milli_cpu), (2000, 2000));
        assert_eq!(node.by_labels(), [LabelCount { labels: a.needs.labels, pods: 2, staying: 1 }]);
        assert_eq!((node.affinity_counts(), node.count_staying(&[a.needs.labels])), ((2, 2), 1));
        let before = node.put(Placed { terminating: true, ..a.clone() });
        assert_eq!((before, node.count_staying(&[a.needs.labels])), (Some(a.clone()), 0));
        assert!(node.take(a.uid).is_some());
        assert!(node.is_taken(&b.needs.host_ports[0]), "the other pod still uses it");
        assert!(node.take(b.uid).is_some() && node.take(b.uid).is_none());
        assert_eq!(format!("{node:?}"), empty);
    }

    #[test]
    fn counts_the_pods_of_the_given_label_sets() {
        let pod =
            |n: usize| placed(&format!("{{metadata: {{name: p{n}, labels: {{app: a{n}}}}}}}"));
        let pods: Vec<_> = (0..200).map(pod).collect();
        let mut node = NodeInfo::new("n".into());
        for pod in &pods[..100] {
            node.put(pod.clone());
        }
        for pod in &pods[..50] {
            node.take(pod.uid);
        }
        let count = |pods: &[Placed]| {
            let mut labels: Vec<_> = pods.iter().map(|pod| pod.needs.labels).collect();
            labels.shared_sort();
            node.count_staying(&labels)
        };
        assert_eq!(count(&pods[45..55]), 5);
        assert_eq!(count(&pods[100..150]), 0);
        assert_eq!(count(&pods[60..]), 40);
    }

    #[test]
    fn a_port_on_all_addresses_conflicts_with_every_address() {
        let port = |ip: &str, protocol: &str, port| HostPort {
            port,
            protocol: protocol.into(),
            ip: ip.into(),
        };
        let check = |taken: HostPort, wanted: HostPort, expected: bool| {
            let mut node = NodeInfo::new("n".into());
            unshared(&mut node.details).host_ports.push(taken.clone());
            assert_eq!(node.is_taken(&wanted), expected, "{taken:?} {wanted:?}");
        };
        check(port("0.0.0.0", "TCP", 80), port("10.0.0.1", "TCP", 80), true);
        check(port("10.0.0.1", "TCP", 80), port("0.0.0.0", "TCP", 80), true);
        check(port("10.0.0.1", "TCP", 80), port("10.0.0.2", "TCP", 80), false);
        check(port("0.0.0.0", "TCP", 80), port("0.0.0.0", "UDP", 80), false);
        check(port("0.0.0.0", "TCP", 80), port("0.0.0.0", "TCP", 81), false);
    }
}

//! The pod nominator: tracks pods that are nominated to a node while their victims terminate.
//!
//! Models pkg/scheduler/backend/queue/nominator.go.

use orrery_api::{Key, Str};
use orrery_sim::Map;

use super::pod::{Placed, PodInfo};

/// Nominated pods, indexed by node and by pod.
#[derive(Clone, Debug, Default)]
pub struct Nominations {
    by_node: Map<Str, Map<Key, Placed>>,
    nodes: Map<Key, Str>,
}

impl Nominations {
    /// Nominates `pod` to `node`, replacing any earlier nomination.
    pub fn add(&mut self, pod: &PodInfo, node: Str) {
        self.remove(&pod.key);
        self.by_node.entry_or(node.clone(), Map::new).insert(pod.key.clone(), pod.placed());
        self.nodes.insert(pod.key.clone(), node);
    }

    /// Removes the pod's nomination and returns its node.
    pub fn remove(&mut self, pod: &Key) -> Option<Str> {
        let node = self.nodes.remove(pod)?;
        let nominated = self.by_node.get_mut(&node)?;
        nominated.remove(pod);
        if nominated.is_empty() {
            self.by_node.remove(&node);
        }
        Some(node)
    }

    pub fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    /// Returns the node that the pod is nominated to.
    pub fn node_of(&self, pod: &Key) -> Option<&Str> {
        self.nodes.get(pod)
    }

    /// Returns the pods nominated to `node`, except `pod`.
    pub fn others_on(&self, node: &str, pod: &Key) -> impl Iterator<Item = &Placed> {
        let nominated = self.by_node.get(node).into_iter().flat_map(|nominated| nominated.values());
        nominated.filter(move |other| other.key != *pod)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::pod;

    #[test]
    fn a_pod_is_nominated_to_at_most_one_node() {
        let [a, b] = ["a", "b"].map(|n| PodInfo::new(pod(&format!("{{metadata: {{name: {n}}}}}"))));
        let mut nominations = Nominations::default();
        nominations.add(&a, "n".into());
        nominations.add(&b, "n".into());
        nominations.add(&a, "m".into());
        let on = |nominations: &Nominations, node: &str| {
            nominations.others_on(node, &a.key).map(|pod| pod.key.clone()).collect::<Vec<_>>()
        };
        assert_eq!((on(&nominations, "n"), on(&nominations, "m")), (vec![b.key.clone()], vec![]));
        assert_eq!(nominations.remove(&b.key).as_deref(), Some("n"));
        assert_eq!((nominations.remove(&b.key), nominations.by_node.len()), (None, 1));
    }
}

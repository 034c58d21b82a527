//! The Objects view: API objects as a tree by owner reference, with pods as its leaves.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::order;
use super::pod::{OwnerSlot, PodId};
use super::subject::ObjectId;
use super::treegrid::Row;
use crate::Bilingual;

/// An object other than a pod or a node.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ObjectView {
    pub id: ObjectId,
    /// The controller owner, if any.
    pub owner: Option<ObjectId>,
    /// The ready and desired pod counts; only for kinds that own pods.
    pub ready: Option<(u32, u32)>,
    /// The color of the pods; only for a top-level workload.
    pub slot: Option<OwnerSlot>,
    /// The most useful columns of `kubectl get`, such as `ClusterIP 10.96.0.10`; may be empty.
    pub note: SmolStr,
    /// The pods that cannot be created; only for a top-level workload.
    pub uncreated: Option<UncreatedPods>,
    /// The name and image of each container; only for a workload that has rollouts.
    pub containers: Vec<(SmolStr, SmolStr)>,
    /// The workload that an autoscaler scales, or the Services that an Ingress routes to.
    pub targets: Vec<ObjectId>,
}

/// Pods that a controller wants, but the apiserver refuses.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct UncreatedPods {
    pub count: u32,
    /// The cause in English and Korean.
    pub reason: Bilingual<SmolStr>,
}

impl ObjectView {
    /// Returns whether `kubectl scale` supports the kind.
    pub fn can_scale(&self) -> bool {
        matches!(
            self.id.kind.as_str(),
            "Deployment" | "ReplicaSet" | "ReplicationController" | "StatefulSet"
        )
    }
}

/// Returns a kind's sort key: workloads, then networking and configuration, then the rest.
pub(crate) fn rank(kind: &str) -> usize {
    const ORDER: [&str; 14] = [
        "Deployment",
        "StatefulSet",
        "DaemonSet",
        "ReplicaSet",
        "ReplicationController",
        "Job",
        "CronJob",
        "Pod",
        "Service",
        "EndpointSlice",
        "Ingress",
        "ConfigMap",
        "Secret",
        "ResourceQuota",
    ];
    let known = ORDER.iter().position(|&known| known == kind);
    known.unwrap_or(ORDER.len())
}

/// Returns a namespace's sort key: user namespaces, then system ones, then the many cluster-scoped
/// objects.
fn namespace_rank(namespace: &str) -> usize {
    match namespace {
        "default" => 0,
        "" => 3,
        _ if namespace.starts_with("kube-") => 2,
        _ => 1,
    }
}

/// Returns the namespace that lists and suggested commands start with: the one with the most of the
/// user's workloads, or else one with a pod of theirs. `default` wins a tie.
pub fn app_namespace(objects: &mut dyn Iterator<Item = &ObjectId>) -> SmolStr {
    let mut counts: Vec<(&str, i32)> = Vec::new();
    for id in objects.filter(|id| !id.is_system()) {
        let count = match id.kind.as_str() {
            "Deployment" | "StatefulSet" | "DaemonSet" | "CronJob" => 1,
            // Pods come and go, so their number decides nothing.
            "Pod" => 0,
            _ => continue,
        };
        match counts.iter_mut().find(|it| it.0 == id.namespace.as_str()) {
            Some((_, sum)) => *sum += count,
            None => counts.push((&id.namespace, count)),
        }
    }
    let best = counts.into_iter().min_by_key(|&(name, count)| (-count, name != "default", name));
    best.map_or("default", |(name, _)| name).into()
}

/// The identity of a tree row.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum NodeKey {
    /// A namespace; the empty name groups cluster-scoped objects.
    Namespace(SmolStr),
    Object(ObjectId),
    Pod(PodId),
}

impl NodeKey {
    /// Returns a string that is unique to the row.
    pub fn text(&self) -> String {
        match self {
            Self::Namespace(name) => format!("namespace-{name}"),
            Self::Object(id) => format!("{}-{}-{}", id.kind, id.namespace, id.name),
            Self::Pod(id) => format!("pod-{}", id.0),
        }
    }
}

/// An input to the tree. Holds only ownership, so a pod's status change does not rebuild the tree.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Leaf {
    pub key: NodeKey,
    pub id: ObjectId,
    pub owner: Option<ObjectId>,
}

/// Returns the visible rows: namespaces, then objects under their owners, without the descendants
/// of rows in `closed`.
pub fn tree_rows(leaves: &[Leaf], closed: &[NodeKey]) -> Vec<Row<NodeKey>> {
    let mut namespaces: Vec<&SmolStr> = leaves.iter().map(|leaf| &leaf.id.namespace).collect();
    let first = app_namespace(&mut leaves.iter().map(|leaf| &leaf.id));
    order::sort_by_key(&mut namespaces, |name| (**name != first, namespace_rank(name), *name));
    namespaces.dedup();
    let mut rows = Vec::with_capacity(leaves.len());
    let count = namespaces.len();
    for (index, namespace) in namespaces.into_iter().enumerate() {
        let key = NodeKey::Namespace(namespace.clone());
        let open = !closed.contains(&key);
        rows.push(Row { key, level: 1, open: Some(open), place: (index + 1, count) });
        if open {
            let roots = (leaves.iter())
                .filter(|leaf| leaf.id.namespace == *namespace)
                .filter(|leaf| !has_parent(leaf, leaves))
                .collect();
            add_level(roots, 2, leaves, closed, &mut rows);
        }
    }
    rows
}

/// Returns whether the owner of `leaf` is in the tree. Orphans go directly under their namespace.
fn has_parent(leaf: &Leaf, leaves: &[Leaf]) -> bool {
    let owner = leaf.owner.as_ref();
    owner.is_some_and(|owner| *owner != leaf.id && leaves.iter().any(|other| other.id == *owner))
}

/// Adds `siblings` and their descendants. An ownership cycle cannot loop here: the depth is
/// bounded, and a cycle has no root.
fn add_level(
    mut siblings: Vec<&Leaf>,
    level: usize,
    leaves: &[Leaf],
    closed: &[NodeKey],
    rows: &mut Vec<Row<NodeKey>>,
) {
    const LEVELS_MAX: usize = 8;
    order::sort_by_key(&mut siblings, |leaf| (rank(&leaf.id.kind), &leaf.id));
    let count = siblings.len();
    for (index, leaf) in siblings.into_iter().enumerate() {
        let children: Vec<&Leaf> = (leaves.iter())
            .filter(|other| other.owner.as_ref() == Some(&leaf.id) && other.id != leaf.id)
            .collect();
        let open = (!children.is_empty()).then(|| !closed.contains(&leaf.key));
        rows.push(Row { key: leaf.key.clone(), level, open, place: (index + 1, count) });
        if open == Some(true) && level < LEVELS_MAX {
            add_level(children, level + 1, leaves, closed, rows);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn leaf(kind: &str, namespace: &str, name: &str, owner: Option<(&str, &str)>) -> Leaf {
        let id = ObjectId::new(kind, namespace, name);
        Leaf {
            key: NodeKey::Object(id.clone()),
            id,
            owner: owner.map(|(kind, name)| ObjectId::new(kind, namespace, name)),
        }
    }

    fn sample() -> Vec<Leaf> {
        vec![
            leaf("Service", "default", "web", None),
            leaf("Pod", "default", "web-1-b", Some(("ReplicaSet", "web-1"))),
            leaf("ReplicaSet", "default", "web-1", Some(("Deployment", "web"))),
            leaf("Deployment", "default", "web", None),
            leaf("Pod", "default", "web-1-a", Some(("ReplicaSet", "web-1"))),
            leaf("Pod", "apps", "lost", Some(("ReplicaSet", "gone"))),
            leaf("ClusterRole", "", "admin", None),
            leaf("ConfigMap", "kube-public", "cluster-info", None),
        ]
    }

    fn check(closed: &[NodeKey], expected: &str) {
        let rows = tree_rows(&sample(), closed);
        let text: Vec<String> = (rows.iter())
            .map(|row| {
                let name = match &row.key {
                    NodeKey::Namespace(name) => name.to_string(),
                    NodeKey::Object(id) => id.slash(),
                    NodeKey::Pod(id) => id.0.to_string(),
                };
                format!("{}{name}", " ".repeat(row.level - 1))
            })
            .collect();
        assert_eq!(text.join("\n"), expected);
    }

    #[test]
    fn objects_are_nested_under_their_owners() {
        check(
            &[],
            "default\n deployment/web\n  replicaset/web-1\n   pod/web-1-a\n   pod/web-1-b\n \
             service/web\napps\n pod/lost\nkube-public\n configmap/cluster-info\n\n \
             clusterrole/admin",
        );
    }

    #[test]
    fn the_namespace_of_the_application_comes_first() {
        let mut leaves = vec![leaf("Service", "default", "kubernetes", None)];
        for (kind, namespace, first) in [
            ("Deployment", "kube-system", "default"),
            ("Pod", "dev", "dev"),
            ("Pod", "default", "default"),
            ("Deployment", "shop", "shop"),
            ("Deployment", "default", "default"),
            ("StatefulSet", "shop", "shop"),
        ] {
            leaves.push(leaf(kind, namespace, "web", None));
            assert_eq!(tree_rows(&leaves, &[])[0].key, NodeKey::Namespace(first.into()));
        }
    }

    #[test]
    fn collapsed_rows_hide_their_descendants() {
        let closed = [
            NodeKey::Object(ObjectId::new("ReplicaSet", "default", "web-1")),
            NodeKey::Namespace("apps".into()),
            NodeKey::Namespace("kube-public".into()),
            NodeKey::Namespace("".into()),
        ];
        check(
            &closed,
            "default\n deployment/web\n  replicaset/web-1\n service/web\napps\nkube-public\n",
        );
    }
}

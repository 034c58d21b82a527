//! A snapshot of the cluster as the page shows it, and diffs between snapshots.
//!
//! Invariant: applying `diff(old, new)` to `old` gives `new`. The page only receives per-object
//! changes, so it never needs to know whether time played, stepped or jumped.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::node::{BalancerView, MasterView, WorkerView};
use super::object::ObjectView;
use super::pod::{PodId, PodView};
use super::subject::ObjectId;

/// A cut link between two hosts, with the names in sorted order.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Cut {
    pub a: SmolStr,
    pub b: SmolStr,
}

impl Cut {
    /// Creates the cut between two hosts, given in either order.
    pub fn between(one: &str, other: &str) -> Self {
        let (a, b) = if one <= other { (one, other) } else { (other, one) };
        Self { a: a.into(), b: b.into() }
    }
}

/// A snapshot of everything on the map and in the object tree.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Picture {
    /// The masters by name.
    pub masters: BTreeMap<SmolStr, MasterView>,
    /// The workers by name.
    pub workers: BTreeMap<SmolStr, WorkerView>,
    /// The pods by UID.
    pub pods: BTreeMap<PodId, PodView>,
    /// All objects other than pods and nodes.
    pub objects: BTreeMap<ObjectId, ObjectView>,
    pub balancer: BalancerView,
    pub cuts: Vec<Cut>,
}

/// One change between two pictures.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum PictureChange {
    /// A master was added or updated.
    Master(MasterView),
    MasterGone(SmolStr),
    /// A worker was added or updated.
    Worker(WorkerView),
    WorkerGone(SmolStr),
    /// A pod was added or updated.
    Pod(PodView),
    PodGone(PodId),
    /// Another object was added or updated.
    Object(ObjectView),
    ObjectGone(ObjectId),
    /// The load balancer's backends or their health changed.
    Balancer(BalancerView),
    /// The new set of cut links.
    Cuts(Vec<Cut>),
}

impl Picture {
    /// Applies one change.
    pub fn apply(&mut self, change: PictureChange) {
        match change {
            PictureChange::Master(view) => {
                self.masters.insert(view.name.clone(), view);
            }
            PictureChange::MasterGone(name) => {
                self.masters.remove(&name);
            }
            PictureChange::Worker(view) => {
                self.workers.insert(view.name.clone(), view);
            }
            PictureChange::WorkerGone(name) => {
                self.workers.remove(&name);
            }
            PictureChange::Pod(view) => {
                self.pods.insert(view.id.clone(), view);
            }
            PictureChange::PodGone(id) => {
                self.pods.remove(&id);
            }
            PictureChange::Object(view) => {
                self.objects.insert(view.id.clone(), view);
            }
            PictureChange::ObjectGone(id) => {
                self.objects.remove(&id);
            }
            PictureChange::Balancer(view) => self.balancer = view,
            PictureChange::Cuts(cuts) => self.cuts = cuts,
        }
    }
}

/// Returns the changes that turn `old` into `new`.
pub fn diff(old: &Picture, new: &Picture) -> Vec<PictureChange> {
    use PictureChange::{Master, MasterGone, Object, ObjectGone, Pod, PodGone, Worker, WorkerGone};
    let mut out = Vec::new();
    diff_map((&old.masters, &new.masters), Master, MasterGone, &mut out);
    diff_map((&old.workers, &new.workers), Worker, WorkerGone, &mut out);
    diff_map((&old.objects, &new.objects), Object, ObjectGone, &mut out);
    diff_map((&old.pods, &new.pods), Pod, PodGone, &mut out);
    if old.balancer != new.balancer {
        out.push(PictureChange::Balancer(new.balancer.clone()));
    }
    if old.cuts != new.cuts {
        out.push(PictureChange::Cuts(new.cuts.clone()));
    }
    out
}

/// Appends the changes to one map: additions and updates, then removals.
fn diff_map<K: Ord + Clone, V: PartialEq + Clone>(
    (old, new): (&BTreeMap<K, V>, &BTreeMap<K, V>),
    put: impl Fn(V) -> PictureChange,
    gone: impl Fn(K) -> PictureChange,
    out: &mut Vec<PictureChange>,
) {
    let changed = new.iter().filter(|(key, value)| old.get(*key) != Some(*value));
    out.extend(changed.map(|(_, value)| put(value.clone())));
    let missing = old.keys().filter(|key| !new.contains_key(*key));
    out.extend(missing.map(|key| gone(key.clone())));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;

    #[test]
    fn applying_a_diff_gives_the_new_picture() {
        let empty = Picture::default();
        let full = sample::teaching();
        let mut broken = full.clone();
        broken.masters.values_mut().for_each(|master| master.etcd = None);
        broken.workers.values_mut().for_each(|worker| worker.cordoned = true);
        broken.pods.pop_first();
        broken.cuts.push(Cut::between("z", "a"));
        for (old, new) in [(&empty, &full), (&full, &broken), (&broken, &full), (&full, &empty)] {
            let mut picture = old.clone();
            for change in diff(old, new) {
                picture.apply(change);
            }
            assert_eq!(picture, *new);
        }
        assert!(diff(&full, &full).is_empty());
    }

    #[test]
    fn one_changed_pod_is_one_change() {
        let old = sample::teaching();
        let mut new = old.clone();
        let pod = new.pods.values_mut().next().expect("the sample has pods");
        pod.restarts += 1;
        let changed = PictureChange::Pod(pod.clone());
        assert_eq!(diff(&old, &new), [changed]);
    }
}

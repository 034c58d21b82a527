//! Replica counts, kept current from pod events so that most syncs need not visit a set's pods.
//!
//! Invariant: [`PodCounts::of`] equals [`Counts::of`] for the set's pods in the cache.

use super::adapter::ReplicaSetView;
use super::ranking::{is_active, is_terminating};
use orrery_api::labels::{Matcher, Selector};
use orrery_api::types::Pod;
use orrery_api::{Object, Resource, StrMap, Uid};
use orrery_client::Delta;
use orrery_sim::Map;

/// The numbers of a set's pods.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct Counts {
    /// The pods that are neither terminal nor terminating.
    pub(super) active: i32,
    /// The active pods that have all labels of the template.
    pub(super) fully_labeled: i32,
    /// The active pods that are ready.
    pub(super) ready: i32,
    pub(super) terminating: i32,
}

/// The active and terminating pods of each controller, by its UID.
#[derive(Clone, Debug, Default)]
pub(super) struct PodCounts(Map<Uid, Vec<Group>>);

/// The pods of one controller that have the same labels.
#[derive(Clone, PartialEq, Debug)]
struct Group {
    /// `None` for pods that name another kind of controller, since their labels may all differ.
    labels: Option<StrMap>,
    active: i32,
    ready: i32,
    terminating: i32,
}

impl Counts {
    /// Counts the `active` pods of `set`.
    pub(super) fn of(set: &ReplicaSetView<'_>, active: &[Object], terminating: usize) -> Self {
        let template = template_labels(set);
        let terminating = terminating as i32;
        let mut labeled = Matcher::new(&template);
        let mut counts = Self { active: active.len() as i32, terminating, ..Self::default() };
        for pod in active {
            counts.fully_labeled += i32::from(labeled.matches(&pod.meta().labels));
            counts.ready += i32::from(is_ready(pod));
        }
        counts
    }
}

impl PodCounts {
    /// Applies the change of a pod, for the controller of the resource `sets`.
    pub(super) fn observe(&mut self, sets: Resource, delta: &Delta) {
        let [before, after] = [&delta.before, &delta.after].map(|it| Group::of(it.as_ref()?, sets));
        if before != after {
            after.into_iter().for_each(|pod| self.add(pod, 1));
            before.into_iter().for_each(|pod| self.add(pod, -1));
        }
    }

    /// Returns the counts of `set`; `None` if it may have a pod to release.
    pub(super) fn of(&self, set: &ReplicaSetView<'_>) -> Option<Counts> {
        let template = template_labels(set);
        let mut counts = Counts::default();
        for group in self.0.get(&set.object.uid()).into_iter().flatten() {
            let labels = group.labels.as_ref().filter(|labels| set.selector.matches(labels))?;
            counts.active += group.active;
            counts.fully_labeled += group.active * i32::from(template.matches(labels));
            counts.ready += group.ready;
            counts.terminating += group.terminating;
        }
        Some(counts)
    }

    fn add(&mut self, (controller, pod): (Uid, Group), sign: i32) {
        let groups = self.0.entry_or(controller, Vec::new);
        let Some(at) = groups.iter().position(|group| group.labels == pod.labels) else {
            return groups.push(pod);
        };
        let group = &mut groups[at];
        group.active += sign * pod.active;
        group.ready += sign * pod.ready;
        group.terminating += sign * pod.terminating;
        if group.active + group.terminating == 0 {
            groups.swap_remove(at);
        }
        if groups.is_empty() {
            self.0.remove(&controller);
        }
    }
}

impl Group {
    /// Returns the controller of `pod` and a group of that pod alone, if it counts at all.
    fn of(pod: &Object, sets: Resource) -> Option<(Uid, Self)> {
        let controller = pod.meta().controller()?;
        let labels = (controller.kind == sets.info().kind).then(|| pod.meta().labels.clone());
        let active = i32::from(is_active(pod));
        let terminating = i32::from(is_terminating(pod));
        let ready = active * i32::from(is_ready(pod));
        let group = Self { labels, active, ready, terminating };
        (active + terminating > 0).then_some((controller.uid, group))
    }
}

fn is_ready(pod: &Object) -> bool {
    pod.get::<Pod>().is_some_and(Pod::is_ready)
}

fn template_labels(set: &ReplicaSetView<'_>) -> Selector {
    set.template.map(|template| Selector::from_map(&template.metadata.labels)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ownership::controller_ref;
    use crate::replicaset::adapter::{ReplicaSetKind, Replicated};
    use crate::replicaset::tests::set;
    use orrery_api::Timestamp;
    use orrery_api::types::ObjectMeta;

    #[test]
    fn a_sync_reads_one_group_per_label_set() {
        let set = set("web", 100, 0);
        let view = ReplicaSetKind::view(&set).unwrap();
        let pod = |app, zone| {
            let labels = StrMap::from([("app", app), ("zone", zone)]);
            let owner_references = [controller_ref(&set)].into();
            let meta = ObjectMeta { labels, owner_references, ..ObjectMeta::default() };
            Some(Object::new(meta, Pod::default()))
        };
        let mut counts = PodCounts::default();
        let mut change = |before, after| {
            counts.observe(Resource::REPLICASETS, &Delta { before, after });
            (
                counts.of(&view).map(|it| (it.active, it.terminating)),
                counts.0.values().flatten().count(),
            )
        };
        for zone in ["a", "b"].repeat(50) {
            change(None, pod("web", zone));
        }
        let delete = |meta: &mut ObjectMeta| meta.deletion_timestamp = Some(Timestamp(1));
        let deleted = pod("web", "a").map(|pod| pod.with_meta(delete));
        assert_eq!(change(pod("web", "a"), deleted.clone()), (Some((99, 1)), 2));
        assert_eq!(change(deleted, None), (Some((99, 0)), 2));
        // A pod that no longer matches must be released, which takes the pod itself.
        assert_eq!(change(pod("web", "b"), pod("db", "b")), (None, 3));
        assert_eq!(change(pod("db", "b"), None), (Some((98, 0)), 2));
    }
}

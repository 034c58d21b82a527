//! InterPodAffinity: pod affinity and anti-affinity.
//!
//! Models pkg/scheduler/framework/plugins/interpodaffinity. Required terms filter nodes
//! ([`filter`]); preferred terms score them ([`score`]). Terms are symmetric: those of existing
//! pods also repel or attract the incoming pod.

mod filter;
mod score;

use crate::framework::{
    Ctx, Event, EventKind, Hint, Plugin, PreFilter, PreFiltered, PreScore, Score,
};
use crate::node_info::NodeInfo;
use crate::plugins::helper::label_changed;
use crate::pod::{AffinityTerm, LabelSetId, Needs, PodInfo};
use orrery_api::codec::StrMap;
use orrery_api::types::{Node, Pod};
use orrery_api::{Key, Typed};
use orrery_sim::SharedSort;

pub(super) struct InterPodAffinity;

impl Plugin for InterPodAffinity {
    fn name(&self) -> &'static str {
        "InterPodAffinity"
    }

    fn as_pre_filter(&self) -> Option<&dyn PreFilter> {
        Some(self)
    }

    fn as_pre_score(&self) -> Option<&dyn PreScore> {
        Some(self)
    }

    fn listens_to(&self) -> &'static [EventKind] {
        &[
            EventKind::NodeAdded,
            EventKind::NodeUpdated,
            EventKind::AssignedPodAdded,
            EventKind::AssignedPodUpdated,
            EventKind::AssignedPodDeleted,
            EventKind::PodUpdated,
        ]
    }

    fn hint(&self, pod: &PodInfo, event: &Event<'_>) -> Hint {
        Hint::queue_if(match event {
            Event::AssignedPodAdded(other) => has_affinity_to(pod, other),
            Event::AssignedPodDeleted(other) => has_anti_affinity_with(pod, other),
            Event::AssignedPodUpdated { before, after } => {
                (has_affinity_to(pod, after) && !has_affinity_to(pod, before))
                    || (has_anti_affinity_with(pod, before) && !has_anti_affinity_with(pod, after))
            }
            Event::PodUpdated { before, after } => before.meta().labels != after.meta().labels,
            Event::NodeAdded(_) => true,
            Event::NodeUpdated { before, after } => {
                let has = |node: &Typed<Node>, term: &AffinityTerm| {
                    node.meta().labels.contains_key(&term.topology_key)
                };
                let key_changed =
                    |term: &&AffinityTerm| label_changed(before, after, &term.topology_key);
                let affinity = pod.needs.affinity.iter();
                let affinity_terms = affinity.clone().flat_map(|affinity| &affinity.required);
                let anti_affinity_terms = affinity.flat_map(|affinity| &affinity.required_anti);
                affinity_terms.filter(key_changed).any(|term| has(after, term))
                    || anti_affinity_terms.filter(key_changed).any(|term| has(before, term))
            }
            Event::NodeDeleted(_) | Event::StorageChanged(_) => false,
        })
    }
}

impl PreFilter for InterPodAffinity {
    fn pre_filter<'a>(&self, ctx: &Ctx<'a>) -> PreFiltered<'a> {
        match filter::AffinityFilter::new(ctx) {
            Some(state) => PreFiltered::Filter(Box::new(state)),
            None => PreFiltered::Skip,
        }
    }
}

impl PreScore for InterPodAffinity {
    fn pre_score<'a>(&self, ctx: &Ctx<'a>, _: &[&'a NodeInfo]) -> Option<Box<dyn Score + 'a>> {
        score::AffinityScorer::new(ctx).map(|scorer| Box::new(scorer) as Box<dyn Score + 'a>)
    }
}

/// Returns the labels of a namespace, for terms with a `namespaceSelector`.
fn namespace_labels<'a>(ctx: &Ctx<'a>, namespace: &str) -> StrMap {
    let object = ctx.listers.namespaces.get(&Key::parse(namespace));
    object.map(|object| object.meta().labels.clone()).unwrap_or_default()
}

/// Returns the sorted label sets of the assigned pods that match all of `terms`.
fn matching_label_sets(ctx: &Ctx<'_>, terms: &[&AffinityTerm]) -> Vec<LabelSetId> {
    let mut cached_namespace = (orrery_api::Str::default(), StrMap::default());
    let sets = ctx.cache.label_sets().filter(|(namespace, _, labels)| {
        if cached_namespace.0 != **namespace {
            cached_namespace = ((*namespace).clone(), namespace_labels(ctx, namespace));
        }
        terms.iter().all(|term| term.matches(labels, namespace, &cached_namespace.1))
    });
    let mut matching: Vec<_> = sets.map(|(_, id, _)| id).collect();
    matching.shared_sort();
    matching
}

/// Counts the pods on `node`, including terminating ones, that have one of the sorted label sets.
fn count_pods(node: &NodeInfo, labels: &[LabelSetId]) -> i64 {
    let matching = node.by_labels().iter().filter(|c| labels.binary_search(&c.labels).is_ok());
    matching.map(|c| i64::from(c.pods)).sum()
}

fn has_affinity_to(pod: &PodInfo, other: &Typed<Pod>) -> bool {
    let labels = &other.meta().labels;
    let terms = pod.needs.affinity.iter().flat_map(|affinity| &affinity.required);
    terms.into_iter().any(|term| term.may_match(labels, other.namespace()))
}

fn has_anti_affinity_with(pod: &PodInfo, other: &Typed<Pod>) -> bool {
    let any = |needs: &Needs, labels: &StrMap, namespace: &str| {
        let mut terms = needs.affinity.iter().flat_map(|affinity| &affinity.required_anti);
        terms.any(|term| term.may_match(labels, namespace))
    };
    any(&pod.needs, &other.meta().labels, other.namespace())
        || any(&Needs::of(other.meta(), other), &pod.meta().labels, &pod.meta().namespace)
}

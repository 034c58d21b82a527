//! The InterPodAffinity score: sums the weighted terms of the incoming pod and of existing pods.
//!
//! Models pkg/scheduler/framework/plugins/interpodaffinity/scoring.go.

use super::{count_pods, matching_label_sets, namespace_labels};
use crate::framework::{Ctx, SCORE_MAX, Score};
use crate::node_info::NodeInfo;
use crate::pod::{Affinities, AffinityTerm, LabelSetId};
use orrery_sim::VecMap;

/// The weight of an existing pod's required affinity term that matches the incoming pod. Models
/// apis/config/v1/defaults.go hardPodAffinityWeight.
const REQUIRED_WEIGHT: i64 = 1;

/// The score of each topology domain, by topology key and then value.
pub(super) struct AffinityScorer<'a>(VecMap<&'a str, VecMap<&'a str, i64>>);

/// A preferred term of the incoming pod, with the label sets that it matches.
struct WeightedTerm<'a> {
    weight: i64,
    term: &'a AffinityTerm,
    matching: Vec<LabelSetId>,
}

impl<'a> AffinityScorer<'a> {
    /// Sums the weights over all nodes; `None` if no term matches.
    pub(super) fn new(ctx: &Ctx<'a>) -> Option<Self> {
        let incoming = incoming_terms(ctx);
        let (any_affinity, _) = ctx.cache.has_affinity();
        if incoming.is_empty() && !any_affinity {
            return None;
        }
        let meta = ctx.pod.meta();
        let ns_labels = namespace_labels(ctx, &meta.namespace);
        let matches_pod =
            |term: &AffinityTerm| term.matches(&meta.labels, &meta.namespace, &ns_labels);
        let mut scorer = Self(VecMap::new());
        for preferred in &incoming {
            for node in ctx.cache.iter() {
                let pods = count_pods(node, &preferred.matching);
                if pods > 0 {
                    scorer.add(node, preferred.term, preferred.weight * pods);
                }
            }
        }
        for node in ctx.cache.nodes_with_affinity() {
            for affinity in node.pods_with_affinity().filter_map(|p| p.needs.affinity.as_deref()) {
                for (weight, term) in existing_terms(affinity).filter(|(_, term)| matches_pod(term))
                {
                    scorer.add(node, term, weight);
                }
            }
        }
        (!scorer.0.is_empty()).then_some(scorer)
    }

    fn add(&mut self, node: &'a NodeInfo, term: &'a AffinityTerm, weight: i64) {
        if let Some(value) = node.label(&term.topology_key) {
            let domains = self.0.entry(&term.topology_key).or_default();
            *domains.entry(value).or_default() += weight;
        }
    }
}

impl Score for AffinityScorer<'_> {
    fn score(&self, node: &NodeInfo) -> i64 {
        let found = self.0.iter().filter_map(|(key, domains)| domains.get(node.label(key)?));
        found.sum()
    }

    fn normalize(&self, _nodes: &[&NodeInfo], scores: &mut [i64]) {
        let min = scores.iter().copied().min().unwrap_or(0);
        let max = scores.iter().copied().max().unwrap_or(0);
        for score in scores {
            // The last digit depends on upstream's rounding, so divide first and then multiply.
            *score = match max - min {
                0 => 0,
                range => (SCORE_MAX as f64 * ((*score - min) as f64 / range as f64)) as i64,
            };
        }
    }
}

/// Returns the incoming pod's preferred terms; anti-affinity weights are negative.
fn incoming_terms<'a>(ctx: &Ctx<'a>) -> Vec<WeightedTerm<'a>> {
    let Some(affinity) = ctx.pod.needs.affinity.as_deref() else { return Vec::new() };
    let attract = affinity.preferred.iter().map(|(weight, term)| (*weight, term));
    let repel = affinity.preferred_anti.iter().map(|(weight, term)| (-weight, term));
    let preferred =
        |(weight, term)| WeightedTerm { weight, term, matching: matching_label_sets(ctx, &[term]) };
    attract.chain(repel).map(preferred).collect()
}

/// Returns an existing pod's preferred terms and required affinity terms, with signed weights.
fn existing_terms(affinity: &Affinities) -> impl Iterator<Item = (i64, &AffinityTerm)> {
    let required = affinity.required.iter().map(|term| (REQUIRED_WEIGHT, term));
    let attract = affinity.preferred.iter().map(|(weight, term)| (*weight, term));
    let repel = affinity.preferred_anti.iter().map(|(weight, term)| (-weight, term));
    required.chain(attract).chain(repel)
}

#[cfg(test)]
mod tests {
    use crate::plugins::inter_pod_affinity::InterPodAffinity;
    use crate::plugins::testing::{ExpectedScores, check_score};
    use crate::testing::{cache, node, pod};
    use orrery_api::Typed;
    use orrery_api::types::Pod;

    fn preferred(kind: &str, weight: u32, app: &str) -> String {
        format!(
            "{kind}: {{preferredDuringSchedulingIgnoredDuringExecution: [{{weight: {weight},
              podAffinityTerm: {{topologyKey: zone,
                                 labelSelector: {{matchLabels: {{app: {app}}}}}}}}}]}}"
        )
    }

    fn labelled(name: &str, app: &str, spec: &str) -> Typed<Pod> {
        pod(&format!("{{metadata: {{name: {name}, labels: {{app: {app}}}}}, spec: {{{spec}}}}}"))
    }

    /// Scores node a in zone x, b in zone y, and c without a zone.
    fn check(spec: &str, existing: &[Typed<Pod>], expected: ExpectedScores<'_>) {
        let nodes = [("a", "zone: x"), ("b", "zone: y"), ("c", "")].map(|(name, label)| {
            node(&format!("{{metadata: {{name: {name}, labels: {{{label}}}}}}}"))
        });
        let pod = labelled("p", "web", spec);
        check_score(&InterPodAffinity, &pod, &cache(&nodes, existing), expected);
    }

    #[test]
    fn preferred_terms_count_every_matching_pod() {
        let existing = [
            labelled("p1", "db", "nodeName: a"),
            labelled("p2", "db", "nodeName: a"),
            labelled("p3", "db", "nodeName: b"),
        ];
        let attract = format!("affinity: {{{}}}", preferred("podAffinity", 10, "db"));
        check(&attract, &existing, Some((&[20, 10, 0], &[100, 50, 0])));
        let repel = format!("affinity: {{{}}}", preferred("podAntiAffinity", 10, "db"));
        check(&repel, &existing, Some((&[-20, -10, 0], &[0, 50, 100])));
        check(&attract, &[], None);
        check("", &existing, None);
    }

    #[test]
    fn terms_of_existing_pods_count_too() {
        let attracting =
            format!("nodeName: a, affinity: {{{}}}", preferred("podAffinity", 7, "web"));
        check("", &[labelled("p1", "db", &attracting)], Some((&[7, 0, 0], &[100, 0, 0])));
        let repelling =
            format!("nodeName: b, affinity: {{{}}}", preferred("podAntiAffinity", 7, "web"));
        check("", &[labelled("p1", "db", &repelling)], Some((&[0, -7, 0], &[100, 0, 100])));
        let required =
            "nodeName: b, affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
                    [{topologyKey: zone, labelSelector: {matchLabels: {app: web}}}]}}";
        check("", &[labelled("p1", "db", required)], Some((&[0, 1, 0], &[0, 100, 0])));
    }
}

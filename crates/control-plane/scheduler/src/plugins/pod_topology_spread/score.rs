//! The PodTopologySpread score: prefers nodes in domains with fewer matching pods.
//!
//! Models pkg/scheduler/framework/plugins/podtopologyspread/scoring.go.

use super::weight::topology_weight;
use super::{Constraint, Constraints};
use crate::framework::{Ctx, SCORE_MAX, Score};
use crate::node_info::{DomainId, NodeInfo, TopologyKey};
use orrery_sim::SharedSort;

/// The number of domains up to which a scan is faster than bisection.
const FEW_DOMAINS: usize = 8;

/// The soft constraints, each with the domains of the feasible nodes.
pub(super) struct SpreadScorer<'a> {
    constraints: Constraints<'a>,
    domains: Vec<DomainScores>,
}

/// The per-domain counts of one constraint.
struct DomainScores {
    /// The number of matching pods in each domain; empty for the hostname key, which is counted per
    /// node. Nodes with a missing or empty label form one domain. Sorted by domain.
    pods: Vec<(DomainId, i64)>,
    /// For the hostname key, the number of matching pods on the node in each slot of the cache.
    by_slot: Vec<i32>,
    /// The weight of one pod. It grows with the number of domains, to normalize between a few zones
    /// and many nodes.
    weight: f64,
}

impl<'a> SpreadScorer<'a> {
    /// Counts the matching pods in the domains of the feasible `nodes`. The pods on the other nodes
    /// of those domains count too.
    pub(super) fn new(ctx: &Ctx<'a>, constraints: Constraints<'a>, nodes: &[&'a NodeInfo]) -> Self {
        let scored = || nodes.iter().filter(|node| !constraints.ignores(node));
        let count = |constraint: &Constraint| {
            if constraint.key == TopologyKey::Hostname {
                let weight = topology_weight(scored().count());
                let by_slot = ctx.cache.staying_by_slot(&constraint.counted);
                return DomainScores { pods: Vec::new(), by_slot, weight };
            }
            // Reading the nodes first lets the reads from memory overlap.
            let mut domains = Vec::with_capacity(nodes.len());
            domains.extend(scored().map(|node| constraint.key.domain(node)));
            let mut pods = zero_counts(&domains);
            if domains.iter().any(Option::is_some) {
                constraints.count(ctx.cache, constraint, &mut |domain, more| {
                    if let Some(at) = position(&pods, or_empty(domain)) {
                        pods[at].1 += more;
                    }
                });
            }
            DomainScores { weight: topology_weight(pods.len()), pods, by_slot: Vec::new() }
        };
        Self { domains: constraints.list.iter().map(count).collect(), constraints }
    }
}

impl Score for SpreadScorer<'_> {
    /// Returns the weighted count of matching pods in the node's domains; lower is better.
    fn score(&self, node: &NodeInfo) -> i64 {
        let mut scores = Vec::new();
        self.score_all(&[node], &mut scores);
        scores[0]
    }

    fn score_all(&self, nodes: &[&NodeInfo], scores: &mut Vec<i64>) {
        let mut totals = vec![0.0; nodes.len()];
        for (constraint, domains) in self.constraints.list.iter().zip(&self.domains) {
            let score = |pods: i64| score_for_count(pods, constraint, domains.weight);
            let each = nodes.iter().zip(&mut totals);
            if constraint.key == TopologyKey::Hostname {
                for (node, total) in each.filter(|it| constraint.key.domain(it.0).is_some()) {
                    *total += score(match domains.by_slot.get(node.slot as usize) {
                        Some(pods) => i64::from(*pods),
                        None => node.count_staying(&constraint.counted),
                    });
                }
                continue;
            }
            for (node, total) in each {
                let Some(domain) = constraint.key.domain(node) else { continue };
                *total += score(position(&domains.pods, domain).map_or(0, |at| domains.pods[at].1));
            }
        }
        // A total is 0 or above 0.5, for which this rounds exactly, and without a library call.
        let round = |(node, total): (&&NodeInfo, f64)| match self.constraints.ignores(node) {
            true => 0,
            false => (total + 0.5) as i64,
        };
        scores.extend(nodes.iter().zip(totals).map(round));
    }

    fn normalize(&self, nodes: &[&NodeInfo], scores: &mut [i64]) {
        let mut min = i64::MAX;
        let mut max = 0;
        for (node, score) in nodes.iter().zip(&*scores) {
            if !self.constraints.ignores(node) {
                (min, max) = (min.min(*score), max.max(*score));
            }
        }
        for (node, score) in nodes.iter().zip(scores) {
            *score = match max {
                _ if self.constraints.ignores(node) => 0,
                0 => SCORE_MAX,
                // Exact for numbers this small, and much faster than a 64-bit integer division.
                max => ((SCORE_MAX * (max + min - *score)) as f64 / max as f64) as i64,
            };
        }
    }
}

/// Returns each distinct domain with a count of 0, sorted.
fn zero_counts(domains: &[Option<DomainId>]) -> Vec<(DomainId, i64)> {
    let mut counts: Vec<(DomainId, i64)> = Vec::new();
    for domain in domains.iter().copied().map(or_empty) {
        if !counts.iter().take(FEW_DOMAINS).any(|(other, _)| *other == domain) {
            counts.push((domain, 0));
        }
    }
    counts.shared_sort();
    counts.dedup();
    counts
}

#[inline]
fn position(counts: &[(DomainId, i64)], domain: DomainId) -> Option<usize> {
    match counts.len() {
        ..=FEW_DOMAINS => counts.iter().position(|(other, _)| *other == domain),
        _ => counts.binary_search_by_key(&domain, |(other, _)| *other).ok(),
    }
}

/// Treats a missing label like an empty one.
fn or_empty(domain: Option<DomainId>) -> DomainId {
    domain.unwrap_or(DomainId::EMPTY)
}

/// Models scoring.go scoreForCount: a larger `maxSkew` dampens the differences.
fn score_for_count(pods: i64, constraint: &Constraint, weight: f64) -> f64 {
    pods as f64 * weight + (constraint.max_skew - 1) as f64
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::framework::{Listers, PreScore};
    use crate::plugins::pod_topology_spread::PodTopologySpread;
    use crate::plugins::testing::check_score;
    use crate::pod::PodInfo;
    use crate::testing::{self, cache, node, pod};
    use orrery_api::types::{Node, Pod};
    use orrery_api::{Collection, Resource, Typed};

    fn labelled(name: &str, zone: Option<&str>) -> Typed<Node> {
        let zone = zone.map_or(String::new(), |z| format!("topology.kubernetes.io/zone: {z}, "));
        let labels = format!("{{{zone}kubernetes.io/hostname: {name}}}");
        node(&format!("{{metadata: {{name: {name}, labels: {labels}}}}}"))
    }

    fn web(name: &str, node: &str) -> Typed<Pod> {
        pod(&format!(
            "{{metadata: {{name: {name}, labels: {{app: web}}}}, spec: {{nodeName: {node}}}}}"
        ))
    }

    #[test]
    fn fewer_matching_pods_are_better() {
        let nodes = [labelled("a", Some("x")), labelled("b", Some("x")), labelled("c", Some("y"))];
        let pods = [web("p1", "a"), web("p2", "a"), web("p3", "c")];
        let nodes = [&nodes[..], &[labelled("d", None)]].concat();
        let check = |key: &str, raw: &[i64], normalized: &[i64]| {
            let pod = pod(&format!(
                "{{metadata: {{name: p}}, spec: {{topologySpreadConstraints: [{{maxSkew: 1,
                  topologyKey: {key}, whenUnsatisfiable: ScheduleAnyway,
                  labelSelector: {{matchLabels: {{app: web}}}}}}]}}}}"
            ));
            let mut cache = cache(&nodes, &pods);
            cache.arrange();
            check_score(&PodTopologySpread, &pod, &cache, Some((raw, normalized)));
        };
        // The node order interleaves zones: a, c, d, b. ln(4) = 1.39, ln(6) = 1.79.
        check("topology.kubernetes.io/zone", &[3, 1, 0, 3], &[33, 100, 0, 33]);
        check("kubernetes.io/hostname", &[4, 2, 0, 0], &[0, 50, 100, 100]);
    }

    #[test]
    fn pods_behind_a_service_are_spread_by_default() {
        let service = testing::object(
            Resource::SERVICES,
            "{metadata: {name: s, namespace: default}, spec: {selector: {app: web}}}",
        );
        let services: Collection = [service].into_iter().collect();
        let empty = Collection::default();
        let cache = cache(&[labelled("a", None), labelled("b", None)], &[web("p1", "a")]);
        let nodes: Vec<_> = cache.iter().collect();
        let check = |labels: &str, expected: Option<Vec<i64>>| {
            let pod =
                PodInfo::new(pod(&format!("{{metadata: {{name: p, labels: {{{labels}}}}}}}")));
            let listers = Listers { services: &services, ..Listers::of(&empty) };
            let ctx = Ctx { pod: &pod, cache: &cache, listers };
            let score = PodTopologySpread.pre_score(&ctx, &nodes);
            let scores = score.map(|score| nodes.iter().map(|node| score.score(node)).collect());
            assert_eq!(scores, expected, "{labels}");
        };
        // 1 · ln(4) + 2 for the node with a pod, 2 for the one without.
        check("app: web", Some(vec![3, 2]));
        check("app: db", None);
    }
}

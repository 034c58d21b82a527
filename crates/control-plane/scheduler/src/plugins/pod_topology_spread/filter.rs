//! The PodTopologySpread filter: rejects nodes where the pod would exceed `maxSkew`.
//!
//! Models pkg/scheduler/framework/plugins/podtopologyspread/filtering.go.

use super::{Constraint, Constraints};
use crate::framework::{Ctx, Filter, Status};
use crate::node_info::{DomainId, NodeInfo};
use orrery_api::Str;
use orrery_sim::VecMap;

/// The hard constraints, each with its per-domain counts.
pub(super) struct SpreadFilter(Vec<(Constraint, DomainCounts)>);

/// The number of matching pods in each domain.
struct DomainCounts {
    pods: VecMap<Option<DomainId>, i64>,
    /// The global minimum; 0 if there are fewer than `minDomains` domains.
    min: i64,
}

impl SpreadFilter {
    /// Counts matching pods by domain.
    pub(super) fn new(ctx: &Ctx<'_>, constraints: Constraints<'_>) -> Self {
        let count = |constraint: &Constraint| {
            let mut pods = VecMap::new();
            let mut add = |domain, more| *pods.entry(domain).or_insert(0) += more;
            constraints.count(ctx.cache, constraint, &mut add);
            let has_min_domains = pods.len() >= constraint.min_domains;
            let min = pods.values().copied().min().filter(|_| has_min_domains).unwrap_or(0);
            DomainCounts { pods, min }
        };
        let counts: Vec<_> = constraints.list.iter().map(count).collect();
        Self(constraints.list.into_iter().zip(counts).collect())
    }
}

impl Filter for SpreadFilter {
    fn filter(&self, node: &NodeInfo) -> Result<(), Status> {
        const SKEWED: Str = Str::new_static("node(s) didn't match pod topology spread constraints");
        const NO_LABEL: Str = Str::new_static(
            "node(s) didn't match pod topology spread constraints (missing required label)",
        );
        for (constraint, domains) in &self.0 {
            let domain = constraint.key.domain(node);
            if domain.is_none() {
                return Err(Status::unresolvable(NO_LABEL));
            }
            let matching = domains.pods.get(&domain).copied().unwrap_or(0);
            let skew = matching + i64::from(constraint.self_match) - domains.min;
            if skew > constraint.max_skew {
                return Err(Status::unschedulable(SKEWED));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use crate::plugins::pod_topology_spread::PodTopologySpread;
    use crate::plugins::testing::check_filter;
    use crate::testing::{cache, node, pod};
    use orrery_api::Typed;
    use orrery_api::types::{Node, Pod};

    const SKEWED: Option<&str> = Some("node(s) didn't match pod topology spread constraints");
    const NO_LABEL: Option<&str> =
        Some("node(s) didn't match pod topology spread constraints (missing required label)");

    fn zoned(name: &str, zone: &str, spec: &str) -> Typed<Node> {
        node(&format!(
            "{{metadata: {{name: {name},
                           labels: {{zone: {zone}, kubernetes.io/hostname: {name}}}}},
               spec: {{{spec}}}}}"
        ))
    }

    fn web(name: &str, node: &str) -> Typed<Pod> {
        pod(&format!(
            "{{metadata: {{name: {name}, labels: {{app: web}}}}, spec: {{nodeName: {node}}}}}"
        ))
    }

    fn spread(constraint: &str, labels: &str, spec: &str) -> Typed<Pod> {
        pod(&format!(
            "{{metadata: {{name: p, labels: {{{labels}}}}}, spec: {{{spec}
              topologySpreadConstraints: [{{labelSelector: {{matchLabels: {{app: web}}}}, {constraint}}}]}}}}"
        ))
    }

    /// Builds a DoNotSchedule constraint with a `maxSkew` of 1.
    fn hard(rest: &str) -> String {
        format!("whenUnsatisfiable: DoNotSchedule, maxSkew: 1, {rest}")
    }

    /// Filters four nodes: a (zone x, 2 matching pods), b (zone x, none), c (zone y, 1 pod,
    /// tainted) and d (no zone).
    fn check(constraint: &str, labels: &str, spec: &str, expected: [Option<&str>; 4]) {
        let plain = node("{metadata: {name: d, labels: {kubernetes.io/hostname: d}}}");
        let taint = "taints: [{key: t, effect: NoSchedule}]";
        let nodes = [zoned("a", "x", ""), zoned("b", "x", ""), zoned("c", "y", taint), plain];
        let terminating = pod("{metadata: {name: g, labels: {app: web}, deletionTimestamp: x},
                         spec: {nodeName: c}}");
        let elsewhere = pod("{metadata: {name: e, namespace: other, labels: {app: web}},
                              spec: {nodeName: c}}");
        let pods = [web("p1", "a"), web("p2", "a"), web("p3", "c"), terminating, elsewhere];
        let cache = cache(&nodes, &pods);
        check_filter(&PodTopologySpread, &spread(constraint, labels, spec), &cache, &expected);
    }

    #[test]
    fn rejects_nodes_that_exceed_max_skew() {
        let zone = hard("topologyKey: zone");
        let wider = "whenUnsatisfiable: DoNotSchedule, maxSkew: 2, topologyKey: zone";
        let soft = "whenUnsatisfiable: ScheduleAnyway, maxSkew: 1, topologyKey: zone";
        let host = hard("topologyKey: kubernetes.io/hostname");
        check(&zone, "app: web", "", [SKEWED, SKEWED, None, NO_LABEL]);
        check(wider, "app: web", "", [None, None, None, NO_LABEL]);
        check(soft, "app: web", "", [None; 4]);
        check(&host, "app: web", "", [SKEWED, None, SKEWED, None]);
        // A pod that does not match its own selector adds nothing to the skew.
        check(&zone, "app: db", "", [None, None, None, NO_LABEL]);
    }

    #[test]
    fn honors_min_domains_and_inclusion_policies() {
        let few = "whenUnsatisfiable: DoNotSchedule, maxSkew: 2, topologyKey: zone, minDomains: 3";
        check(few, "app: web", "", [SKEWED, SKEWED, None, NO_LABEL]);
        // Without zone y, the global minimum is the count of x.
        let only_x = "nodeSelector: {zone: x},";
        check(&hard("topologyKey: zone"), "app: web", only_x, [None, None, None, NO_LABEL]);
        let ignoring = hard("topologyKey: zone, nodeAffinityPolicy: Ignore");
        check(&ignoring, "app: web", only_x, [SKEWED, SKEWED, None, NO_LABEL]);
        let honoring = hard("topologyKey: zone, nodeTaintsPolicy: Honor");
        check(&honoring, "app: web", "", [None, None, None, NO_LABEL]);
    }

    #[test]
    fn match_label_keys_narrow_the_selector() {
        let by_version = hard("topologyKey: zone, matchLabelKeys: [version]");
        check(&by_version, "app: web, version: '2'", "", [None, None, None, NO_LABEL]);
        check(&by_version, "app: web", "", [SKEWED, SKEWED, None, NO_LABEL]);
    }
}

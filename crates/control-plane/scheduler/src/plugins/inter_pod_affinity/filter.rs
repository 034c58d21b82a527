//! The InterPodAffinity filter: checks the required terms of the incoming pod and of existing pods.
//!
//! Models pkg/scheduler/framework/plugins/interpodaffinity/filtering.go.

use super::{count_pods, matching_label_sets, namespace_labels};
use crate::framework::{Ctx, Filter, Status};
use crate::node_info::NodeInfo;
use crate::pod::{Affinities, AffinityTerm, PodInfo};
use orrery_api::Str;
use orrery_sim::VecMap;

/// The PreFilter state: counts of matching pods by topology domain.
pub(super) struct AffinityFilter<'a> {
    incoming: Option<&'a Affinities>,
    /// Pods that match all of the incoming pod's affinity terms.
    affinity_counts: TopologyCounts<'a>,
    /// Pods that match one of the incoming pod's anti-affinity terms.
    anti_affinity_counts: TopologyCounts<'a>,
    /// Existing pods whose anti-affinity terms match the incoming pod.
    existing_anti_affinity_counts: TopologyCounts<'a>,
    /// Whether the incoming pod matches its own affinity terms.
    matches_self: bool,
}

/// Pod counts by topology key and value.
type TopologyCounts<'a> = VecMap<(&'a str, &'a str), i64>;

impl<'a> AffinityFilter<'a> {
    /// Counts matching pods over all nodes; `None` if no required term involves the pod.
    pub(super) fn new(ctx: &Ctx<'a>) -> Option<Self> {
        let incoming = ctx.pod.needs.affinity.as_deref();
        let has_required = |incoming: &Affinities| {
            !incoming.required.is_empty() || !incoming.required_anti.is_empty()
        };
        let incoming = incoming.filter(|incoming| has_required(incoming));
        let existing_anti_affinity_counts = existing_anti_affinity_counts(ctx);
        if incoming.is_none() && existing_anti_affinity_counts.is_empty() {
            return None;
        }
        let mut state = Self {
            incoming,
            affinity_counts: TopologyCounts::new(),
            anti_affinity_counts: TopologyCounts::new(),
            existing_anti_affinity_counts,
            matches_self: incoming
                .is_some_and(|incoming| matches_all_terms(ctx, &incoming.required, ctx.pod)),
        };
        if let Some(incoming) = incoming {
            state.count_affinity(ctx, &incoming.required);
            incoming.required_anti.iter().for_each(|term| state.count_anti_affinity(ctx, term));
        }
        Some(state)
    }

    /// Counts each pod that matches all `terms` in the domain of every term.
    fn count_affinity(&mut self, ctx: &Ctx<'a>, terms: &'a [AffinityTerm]) {
        if terms.is_empty() {
            return;
        }
        let matching = matching_label_sets(ctx, &terms.iter().collect::<Vec<_>>());
        for node in ctx.cache.iter() {
            let pods = count_pods(node, &matching);
            terms
                .iter()
                .for_each(|term| add(&mut self.affinity_counts, node, &term.topology_key, pods));
        }
    }

    fn count_anti_affinity(&mut self, ctx: &Ctx<'a>, term: &'a AffinityTerm) {
        let matching = matching_label_sets(ctx, &[term]);
        for node in ctx.cache.iter() {
            add(
                &mut self.anti_affinity_counts,
                node,
                &term.topology_key,
                count_pods(node, &matching),
            );
        }
    }

    /// Models filtering.go satisfyPodAffinity. The first pod of a group with affinity to itself may
    /// go to any node that has the topology keys.
    fn satisfies_affinity(&self, incoming: &Affinities, node: &NodeInfo) -> bool {
        let mut all_terms_match = true;
        for term in &incoming.required {
            let Some(value) = node.label(&term.topology_key) else { return false };
            all_terms_match &=
                self.affinity_counts.contains_key(&(term.topology_key.as_str(), value));
        }
        all_terms_match || (self.affinity_counts.is_empty() && self.matches_self)
    }

    fn satisfies_anti_affinity(&self, incoming: &Affinities, node: &NodeInfo) -> bool {
        incoming.required_anti.iter().all(|term| {
            let value = node.label(&term.topology_key);
            value.is_none_or(|v| {
                !self.anti_affinity_counts.contains_key(&(term.topology_key.as_str(), v))
            })
        })
    }

    fn satisfies_existing_anti_affinity(&self, node: &NodeInfo) -> bool {
        let mut taken = self.existing_anti_affinity_counts.keys();
        taken.all(|(key, value)| node.label(key) != Some(*value))
    }
}

impl Filter for AffinityFilter<'_> {
    fn filter(&self, node: &NodeInfo) -> Result<(), Status> {
        const AFFINITY: Str = Str::new_static("node(s) didn't match pod affinity rules");
        const ANTI_AFFINITY: Str = Str::new_static("node(s) didn't match pod anti-affinity rules");
        const EXISTING_ANTI_AFFINITY: Str =
            Str::new_static("node(s) didn't satisfy existing pods anti-affinity rules");
        if self.incoming.is_some_and(|incoming| !self.satisfies_affinity(incoming, node)) {
            return Err(Status::unresolvable(AFFINITY));
        }
        if self.incoming.is_some_and(|incoming| !self.satisfies_anti_affinity(incoming, node)) {
            return Err(Status::unschedulable(ANTI_AFFINITY));
        }
        if !self.satisfies_existing_anti_affinity(node) {
            return Err(Status::unschedulable(EXISTING_ANTI_AFFINITY));
        }
        Ok(())
    }
}

/// Adds `pods` to the count of the domain that `node` is in.
fn add<'a>(domains: &mut TopologyCounts<'a>, node: &'a NodeInfo, key: &'a str, pods: i64) {
    if let Some(value) = node.label(key).filter(|_| pods > 0) {
        *domains.entry((key, value)).or_default() += pods;
    }
}

/// Counts, by domain, the existing anti-affinity terms that match the incoming pod. Models
/// filtering.go getExistingAntiAffinityCounts.
fn existing_anti_affinity_counts<'a>(ctx: &Ctx<'a>) -> TopologyCounts<'a> {
    let mut domains = TopologyCounts::new();
    let (_, any_anti_affinity) = ctx.cache.has_affinity();
    if !any_anti_affinity {
        return domains;
    }
    let meta = ctx.pod.meta();
    let ns_labels = namespace_labels(ctx, &meta.namespace);
    for node in ctx.cache.iter().filter(|node| node.affinity_counts().1 > 0) {
        let affinities = node.pods_with_affinity().filter_map(|pod| pod.needs.affinity.as_deref());
        for term in affinities.flat_map(|affinity| &affinity.required_anti) {
            let matching = term.matches(&meta.labels, &meta.namespace, &ns_labels);
            add(&mut domains, node, &term.topology_key, matching.into());
        }
    }
    domains
}

/// Returns whether `terms` is non-empty and all of them match `pod`.
fn matches_all_terms(ctx: &Ctx<'_>, terms: &[AffinityTerm], pod: &PodInfo) -> bool {
    let meta = pod.meta();
    let ns_labels = namespace_labels(ctx, &meta.namespace);
    let matching = |term: &AffinityTerm| term.matches(&meta.labels, &meta.namespace, &ns_labels);
    !terms.is_empty() && terms.iter().all(matching)
}

#[cfg(test)]
mod tests {
    use crate::plugins::inter_pod_affinity::InterPodAffinity;
    use crate::plugins::testing::check_filter;
    use crate::testing::{cache, node, pod};
    use orrery_api::Typed;
    use orrery_api::types::{Node, Pod};

    const AFFINITY: Option<&str> = Some("node(s) didn't match pod affinity rules");
    const ANTI_AFFINITY: Option<&str> = Some("node(s) didn't match pod anti-affinity rules");
    const EXISTING_ANTI_AFFINITY: Option<&str> =
        Some("node(s) didn't satisfy existing pods anti-affinity rules");

    /// Builds nodes a and b in zone x, c in zone y, and d without a zone.
    fn nodes() -> Vec<Typed<Node>> {
        let zones = [("a", "zone: x"), ("b", "zone: x"), ("c", "zone: y"), ("d", "")];
        let make = |(name, zone)| {
            node(&format!("{{metadata: {{name: {name}, labels: {{host: {name}, {zone}}}}}}}"))
        };
        zones.map(make).to_vec()
    }

    fn rules(kind: &str, terms: &[(&str, &str)]) -> String {
        let term = |(key, app): &(&str, &str)| {
            format!("{{topologyKey: {key}, labelSelector: {{matchLabels: {{app: {app}}}}}}}")
        };
        let terms: Vec<_> = terms.iter().map(term).collect();
        let terms = terms.join(", ");
        format!(
            "affinity: {{{kind}: {{requiredDuringSchedulingIgnoredDuringExecution: [{terms}]}}}}"
        )
    }

    fn labelled(name: &str, app: &str, spec: &str) -> Typed<Pod> {
        pod(&format!("{{metadata: {{name: {name}, labels: {{app: {app}}}}}, spec: {{{spec}}}}}"))
    }

    fn check(spec: &str, existing: &[Typed<Pod>], expected: [Option<&str>; 4]) {
        check_filter(
            &InterPodAffinity,
            &labelled("p", "web", spec),
            &cache(&nodes(), existing),
            &expected,
        );
    }

    #[test]
    fn affinity_requires_a_matching_pod_in_the_domain() {
        let db = [labelled("p1", "db", "nodeName: a")];
        let affinity = |terms| rules("podAffinity", terms);
        check("", &db, [None; 4]);
        check(&affinity(&[("zone", "db")]), &db, [None, None, AFFINITY, AFFINITY]);
        check(&affinity(&[("host", "db")]), &db, [None, AFFINITY, AFFINITY, AFFINITY]);
        // A single pod must match all terms.
        check(&affinity(&[("zone", "db"), ("zone", "web")]), &db, [AFFINITY; 4]);
    }

    #[test]
    fn first_self_affine_pod_needs_only_the_topology_keys() {
        let self_affinity = rules("podAffinity", &[("zone", "web")]);
        check(&self_affinity, &[], [None, None, None, AFFINITY]);
        check(&rules("podAffinity", &[("zone", "db")]), &[], [AFFINITY; 4]);
        let first = [labelled("p1", "web", "nodeName: c")];
        check(&self_affinity, &first, [AFFINITY, AFFINITY, None, AFFINITY]);
    }

    #[test]
    fn anti_affinity_is_symmetric() {
        let db = [labelled("p1", "db", "nodeName: a")];
        let anti_affinity = |terms| rules("podAntiAffinity", terms);
        check(&anti_affinity(&[("zone", "db")]), &db, [ANTI_AFFINITY, ANTI_AFFINITY, None, None]);
        check(&anti_affinity(&[("host", "db")]), &db, [ANTI_AFFINITY, None, None, None]);
        let avoids_web = anti_affinity(&[("zone", "web")]);
        let existing = [labelled("p1", "db", &format!("nodeName: a, {avoids_web}"))];
        check("", &existing, [EXISTING_ANTI_AFFINITY, EXISTING_ANTI_AFFINITY, None, None]);
        check(
            &anti_affinity(&[("host", "db")]),
            &existing,
            [ANTI_AFFINITY, EXISTING_ANTI_AFFINITY, None, None],
        );
    }
}

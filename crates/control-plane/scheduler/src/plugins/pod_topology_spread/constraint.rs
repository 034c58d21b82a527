//! Topology spread constraints, resolved for one scheduling cycle.
//!
//! Models pkg/scheduler/framework/plugins/podtopologyspread/common.go and plugin.go.

use super::default_selector;
use crate::cache::Cache;
use crate::framework::Ctx;
use crate::node_info::{DomainId, HOSTNAME, NodeInfo, TopologyKey, ZONE};
use crate::plugins::helper::has_untolerated_taint;
use crate::plugins::node_affinity::RequiredNodeAffinity;
use crate::pod::{LabelSetId, PodInfo};
use orrery_api::codec::StrMap;
use orrery_api::labels::Selector;
use orrery_api::types::{Pod, TopologySpreadConstraint};
use orrery_api::{Str, Typed};

/// The `whenUnsatisfiable` action of a constraint.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum WhenUnsatisfiable {
    /// A hard constraint: the pod stays pending.
    DoNotSchedule,
    /// A soft constraint: nodes that reduce the skew are preferred.
    ScheduleAnyway,
}

/// The constraints of a pod that have one `whenUnsatisfiable` action.
pub(super) struct Constraints<'a> {
    pub list: Vec<Constraint>,
    /// Whether only nodes with all topology keys count. False for the system defaults, so that pods
    /// still spread over nodes without zones.
    require_all_topologies: bool,
    required: RequiredNodeAffinity<'a>,
    pod: &'a PodInfo,
}

/// One resolved constraint.
pub(super) struct Constraint {
    pub key: TopologyKey,
    /// The maximum difference in matching pods between a domain and the global minimum.
    pub max_skew: i64,
    /// The number of domains below which the global minimum is treated as 0.
    pub min_domains: usize,
    /// The sorted label sets of the matching pods.
    pub counted: Vec<LabelSetId>,
    /// Whether the incoming pod matches its own selector.
    pub self_match: bool,
    honors_affinity: bool,
    honors_taints: bool,
}

impl<'a> Constraints<'a> {
    /// Resolves the constraints of `ctx.pod` that have the action `when`.
    pub(super) fn of(ctx: &Ctx<'a>, when: WhenUnsatisfiable) -> Self {
        let declared = &ctx.pod.spec().topology_spread_constraints;
        let list = if declared.is_empty() {
            system_defaults(ctx, when)
        } else {
            let matching = declared.iter().filter(|constraint| when.applies_to(constraint));
            matching.map(|constraint| Constraint::new(ctx, constraint)).collect()
        };
        Self {
            list,
            require_all_topologies: !declared.is_empty(),
            required: RequiredNodeAffinity::of(ctx.pod.spec()),
            pod: ctx.pod,
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// Returns whether `node` takes no part, because it lacks a required topology key.
    #[inline]
    pub(super) fn ignores(&self, node: &NodeInfo) -> bool {
        self.require_all_topologies && self.lacks_key(node)
    }

    /// Kept apart, so that `ignores` is inlined into the loops over nodes.
    #[inline(never)]
    fn lacks_key(&self, node: &NodeInfo) -> bool {
        self.list.iter().any(|it| it.key.domain(node).is_none())
    }

    /// Calls `add` with numbers of pods that count for `constraint`, at least once for each domain
    /// that has an included node. The domain is `None` for nodes without the label.
    pub(super) fn count(
        &self,
        cache: &Cache,
        constraint: &Constraint,
        add: &mut dyn FnMut(Option<DomainId>, i64),
    ) {
        if self.includes_whole_zones(cache, constraint) {
            let zones = cache.counts().by_zone(&constraint.counted);
            let zones = zones.filter(|(zone, _)| zone.is_some() || !self.require_all_topologies);
            return zones.for_each(|(zone, pods)| add(zone, pods));
        }
        let by_slot = cache.staying_by_slot(&constraint.counted);
        for node in cache.iter().filter(|it| !self.ignores(it) && self.includes(constraint, it)) {
            add(constraint.key.domain(node), by_slot[node.slot as usize].into());
        }
    }

    /// Returns whether `constraint` spreads over zones and counts every node of each.
    fn includes_whole_zones(&self, cache: &Cache, constraint: &Constraint) -> bool {
        let is_on_all_zoned_nodes = |other: &Constraint| match other.key {
            TopologyKey::Zone => true,
            TopologyKey::Hostname => cache.counts().all_have_hostname(),
            TopologyKey::Other(_) => false,
        };
        constraint.key == TopologyKey::Zone
            && (!constraint.honors_affinity || self.required.is_empty())
            && !constraint.honors_taints
            && (!self.require_all_topologies || self.list.iter().all(is_on_all_zoned_nodes))
    }

    /// Returns whether the pods on `node` count for `constraint`. Models common.go
    /// matchNodeInclusionPolicies.
    fn includes(&self, constraint: &Constraint, node: &NodeInfo) -> bool {
        (!constraint.honors_affinity || self.required.matches_node(node))
            && (!constraint.honors_taints
                || !has_untolerated_taint(node.taints(), &self.pod.spec().tolerations))
    }
}

impl Constraint {
    fn new(ctx: &Ctx<'_>, constraint: &TopologySpreadConstraint) -> Self {
        let selectors = selectors(ctx.pod, constraint);
        let meta = ctx.pod.meta();
        let honors =
            |policy: &Option<Str>, default| policy.as_deref().unwrap_or(default) == "Honor";
        Self {
            key: TopologyKey::new(&constraint.topology_key),
            max_skew: constraint.max_skew.into(),
            min_domains: constraint.min_domains.unwrap_or(1).max(0) as usize,
            // Models countPodsMatchSelector, for which an empty selector matches no pod.
            counted: match selectors.iter().all(Selector::is_everything) {
                true => Default::default(),
                false => matching_label_sets(ctx, &selectors),
            },
            self_match: selectors.iter().all(|selector| selector.matches(&meta.labels)),
            honors_affinity: honors(&constraint.node_affinity_policy, "Honor"),
            honors_taints: honors(&constraint.node_taints_policy, "Ignore"),
        }
    }
}

impl WhenUnsatisfiable {
    fn applies_to(self, constraint: &TopologySpreadConstraint) -> bool {
        constraint.when_unsatisfiable
            == match self {
                Self::DoNotSchedule => "DoNotSchedule",
                Self::ScheduleAnyway => "ScheduleAnyway",
            }
    }
}

/// Returns the DoNotSchedule constraints of `pod`.
pub(super) fn hard_constraints(pod: &PodInfo) -> impl Iterator<Item = &TopologySpreadConstraint> {
    let declared = pod.spec().topology_spread_constraints.iter();
    declared.filter(|constraint| WhenUnsatisfiable::DoNotSchedule.applies_to(constraint))
}

/// Returns whether `other`, in the same namespace, matches a DoNotSchedule constraint of `pod`.
pub(super) fn is_counted(pod: &PodInfo, other: &Typed<Pod>) -> bool {
    let labels = &other.meta().labels;
    hard_constraints(pod)
        .any(|constraint| selectors(pod, constraint).iter().all(|s| s.matches(labels)))
}

/// Returns the selectors that a counted pod must match: `labelSelector`, and the incoming pod's
/// values for `matchLabelKeys`.
fn selectors(pod: &PodInfo, constraint: &TopologySpreadConstraint) -> Vec<Selector> {
    let labels = &pod.meta().labels;
    let named = constraint.match_label_keys.iter();
    let key_values: StrMap =
        named.filter_map(|key| labels.get(key).map(|value| (key.clone(), value.clone()))).collect();
    let mut selectors = vec![Selector::from(constraint.label_selector.as_ref())];
    if !key_values.is_empty() {
        selectors.push(Selector::from_map(&key_values));
    }
    selectors
}

/// Returns the label sets in the pod's namespace that match all of `selectors`.
fn matching_label_sets(ctx: &Ctx<'_>, selectors: &[Selector]) -> Vec<LabelSetId> {
    ctx.cache.matching_label_sets(&ctx.pod.meta().namespace, selectors)
}

/// Models plugin.go systemDefaultConstraints: a soft maxSkew of 3 over hosts and 5 over zones, for
/// pods of a Service or controller.
fn system_defaults(ctx: &Ctx<'_>, when: WhenUnsatisfiable) -> Vec<Constraint> {
    if when == WhenUnsatisfiable::DoNotSchedule {
        return Vec::new();
    }
    let selectors = default_selector::selectors(ctx);
    if selectors.iter().all(Selector::is_everything) {
        return Vec::new();
    }
    let counted = matching_label_sets(ctx, &selectors);
    let constraint = |key, max_skew| Constraint {
        key: TopologyKey::new(key),
        max_skew,
        min_domains: 1,
        counted: counted.clone(),
        self_match: true,
        honors_affinity: true,
        honors_taints: false,
    };
    vec![constraint(HOSTNAME, 3), constraint(ZONE, 5)]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{cache, node, pod, with_ctx};
    use orrery_sim::VecMap;

    /// Builds 30 nodes with a pod each. Every fifth pod is terminating. `rack` repeats the zone,
    /// which a quarter of the nodes lack, and the first `unnamed` nodes lack a host name.
    fn cluster(unnamed: usize) -> Cache {
        let node = |n: usize| {
            let zone = ["x", "y", "''"].get(n % 4).map(|it| format!("{ZONE}: {it}, rack: {it},"));
            let host = if n < unnamed { String::new() } else { format!("{HOSTNAME}: n{n}") };
            let zone = zone.unwrap_or_default();
            node(&format!("{{metadata: {{name: n{n}, labels: {{{zone} {host}}}}}}}"))
        };
        let pod = |n: usize| {
            let deleted = if n.is_multiple_of(5) { "deletionTimestamp: x" } else { "" };
            let meta = format!("name: p{n}, labels: {{app: web}}, {deleted}");
            pod(&format!("{{metadata: {{{meta}}}, spec: {{nodeName: n{n}}}}}"))
        };
        cache(&(0..30).map(node).collect::<Vec<_>>(), &(0..30).map(pod).collect::<Vec<_>>())
    }

    /// Counts pods by `key` for a pod that also spreads over hosts. Returns the counts and the
    /// number of additions.
    fn count(cache: &Cache, key: &str) -> (VecMap<Option<DomainId>, i64>, usize) {
        let rest = "whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}";
        let both = format!("{{topologyKey: {key}, {rest}}}, {{topologyKey: {HOSTNAME}, {rest}}}");
        let pod = pod(&format!("{{spec: {{topologySpreadConstraints: [{both}]}}}}"));
        let mut counts = VecMap::new();
        let mut additions = 0;
        with_ctx(&pod, cache, |ctx| {
            let constraints = Constraints::of(ctx, WhenUnsatisfiable::DoNotSchedule);
            constraints.count(cache, &constraints.list[0], &mut |domain, pods| {
                *counts.entry(domain).or_default() += pods;
                additions += 1;
            });
        });
        (counts, additions)
    }

    #[test]
    fn zones_are_counted_without_visiting_nodes() {
        let cache = cluster(0);
        let by_zone = count(&cache, ZONE);
        let by_node = count(&cache, "rack");
        assert_eq!(by_zone.0, by_node.0);
        assert_eq!((by_zone.1, by_node.1), (6, 23));
    }

    #[test]
    fn nodes_without_another_key_are_left_out_of_their_zone() {
        let cache = cluster(3);
        assert_eq!(count(&cache, ZONE), count(&cache, "rack"));
    }
}

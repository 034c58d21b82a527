//! The framework runtime: runs the plugins at each extension point.
//!
//! Models pkg/scheduler/framework/runtime/framework.go.

use std::collections::BTreeSet;

use super::{
    Ctx, Diagnosis, Event, EventKind, Filter, Hint, Listers, Plugin, PostFilterContext,
    PostFiltered, PreFiltered, Preemption, SCORE_MAX, Status,
};
use crate::node_info::NodeInfo;
use crate::pod::PodInfo;
use orrery_api::Str;
use orrery_api::rpc::Call;
use orrery_sim::{SharedSort, Time};

/// A scheduler profile: its plugins in order, with their score weights.
#[derive(Clone, Copy)]
pub struct Framework {
    plugins: &'static [(&'static dyn Plugin, i64)],
}

/// A bit set of a framework's plugins.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct PluginSet(u32);

/// The filters that apply to one pod.
pub struct Filters<'a> {
    filters: Vec<(&'static str, Box<dyn Filter + 'a>)>,
    /// The node names that PreFilter restricted the search to; `None` for all nodes.
    pub only: Option<BTreeSet<Str>>,
}

/// The scores of the feasible nodes.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Scores {
    /// The plugins that were not skipped, with their weights.
    pub plugins: Vec<(&'static str, i64)>,
    /// The raw scores, indexed by `plugin * nodes + node`.
    pub raw: Vec<i64>,
    /// The same scores normalized to 0..=[`SCORE_MAX`].
    pub normalized: Vec<i64>,
    /// The weighted sum for each node.
    pub totals: Vec<i64>,
}

impl Framework {
    /// Creates a framework from at most 32 plugins.
    pub const fn new(plugins: &'static [(&'static dyn Plugin, i64)]) -> Self {
        assert!(plugins.len() <= 32, "a PluginSet has 32 bits");
        Self { plugins }
    }

    /// Iterates over the plugins in order.
    pub fn plugins(&self) -> impl Iterator<Item = &'static dyn Plugin> {
        self.plugins.iter().map(|(plugin, _)| *plugin)
    }

    /// Runs the PreEnqueue plugins.
    pub fn pre_enqueue(&self, pod: &PodInfo) -> Result<(), Status> {
        for plugin in self.plugins() {
            if let Some(point) = plugin.as_pre_enqueue() {
                point.pre_enqueue(pod).map_err(|status| status.by(plugin.name()))?;
            }
        }
        Ok(())
    }

    /// Returns the queue sort key of `pod`, lowest first.
    pub fn rank(&self, pod: &PodInfo, since: Time) -> (i64, Time) {
        let sort = self.plugins().find_map(|plugin| plugin.as_queue_sort());
        sort.map_or((0, since), |sort| sort.rank(pod, since))
    }

    /// Runs the PreFilter plugins. Returns `None`, with the reason in `diagnosis`, if they reject
    /// all nodes.
    pub fn pre_filter<'a>(&self, ctx: &Ctx<'a>, diagnosis: &mut Diagnosis) -> Option<Filters<'a>> {
        let mut filters = Filters { filters: Vec::new(), only: None };
        let mut narrowing = Vec::new();
        for plugin in self.plugins() {
            let Some(point) = plugin.as_pre_filter() else { continue };
            match point.pre_filter(ctx) {
                PreFiltered::Skip => {}
                PreFiltered::Filter(filter) => filters.filters.push((plugin.name(), filter)),
                PreFiltered::Only(filter, names) => {
                    filters.filters.push((plugin.name(), filter));
                    narrowing.push(plugin.name());
                    filters.only = Some(match filters.only.take() {
                        Some(only) => only.intersection(&names).cloned().collect(),
                        None => names,
                    });
                }
                PreFiltered::Refused(status) => {
                    reject_all_nodes(diagnosis, status.by(plugin.name()));
                    return None;
                }
            }
        }
        narrowing.shared_sort();
        diagnosis.plugins.extend(&narrowing);
        if filters.only.as_ref().is_some_and(BTreeSet::is_empty) {
            let message = no_common_node_message(&narrowing);
            reject_all_nodes(diagnosis, Status::unresolvable(message));
            return None;
        }
        if !narrowing.is_empty() {
            let message = format!("node(s) didn't satisfy plugin(s) [{}]", narrowing.join(" "));
            diagnosis.absent = Some(Status::unresolvable(message));
        }
        Some(filters)
    }

    /// Runs the PostFilter plugins until one nominates a node. If none does, returns their messages
    /// and whether the pod keeps its nominated node. Models RunPostFilterPlugins.
    pub fn post_filter(&self, mut input: PostFilterContext<'_>) -> Result<Preemption, (Str, bool)> {
        let mut messages: Vec<Str> = Vec::new();
        let mut keeps_nomination = true;
        for plugin in self.plugins() {
            let Some(point) = plugin.as_post_filter() else { continue };
            match point.post_filter(&mut input) {
                PostFiltered::Refused(reason) => messages.push(reason),
                PostFiltered::Hopeless(reason) => {
                    messages.push(reason);
                    keeps_nomination = false;
                }
                PostFiltered::Failed(reason) => return Err((reason, true)),
                PostFiltered::Nominated(preemption) => return Ok(preemption),
            }
        }
        Err((messages.join(", ").into(), keeps_nomination))
    }

    /// Runs PreScore, Score and normalization on `nodes`.
    pub fn score<'a>(&self, ctx: &Ctx<'a>, nodes: &[&'a NodeInfo]) -> Scores {
        let mut scores = Scores { totals: vec![0; nodes.len()], ..Scores::default() };
        let scorers = self.plugins.iter().filter(|(_, weight)| *weight > 0).count();
        scores.raw.reserve(scorers * nodes.len());
        scores.normalized.reserve(scorers * nodes.len());
        for (plugin, weight) in self.plugins {
            let Some(point) = plugin.as_pre_score() else { continue };
            let Some(score) = point.pre_score(ctx, nodes) else { continue };
            let start = scores.raw.len();
            scores.plugins.push((plugin.name(), *weight));
            score.score_all(nodes, &mut scores.raw);
            scores.normalized.extend_from_slice(&scores.raw[start..]);
            score.normalize(nodes, &mut scores.normalized[start..]);
            for (total, score) in scores.totals.iter_mut().zip(&scores.normalized[start..]) {
                debug_assert!((0..=SCORE_MAX).contains(score), "{} gave {score}", plugin.name());
                // Both factors are small, and narrow ones are multiplied several at a time.
                *total += i64::from(*weight as u32) * i64::from(*score as u32);
            }
        }
        scores
    }

    /// Runs the Reserve and Permit plugins on the selected node.
    pub fn reserve_and_permit(&self, ctx: &Ctx<'_>, node: &NodeInfo) -> Result<(), Status> {
        for plugin in self.plugins() {
            if let Some(point) = plugin.as_reserve() {
                point.reserve(ctx, node).map_err(|status| status.by(plugin.name()))?;
            }
        }
        for plugin in self.plugins() {
            if let Some(point) = plugin.as_permit() {
                point.permit(ctx, node).map_err(|status| status.by(plugin.name()))?;
            }
        }
        Ok(())
    }

    /// Returns the PreBind and Bind requests in the order to send them, each with its plugin's
    /// name.
    pub fn binding(&self, ctx: &Ctx<'_>, node: &NodeInfo) -> Vec<(&'static str, Call)> {
        let mut calls = Vec::new();
        for plugin in self.plugins() {
            if let Some(point) = plugin.as_pre_bind() {
                let named = |call| (plugin.name(), call);
                calls.extend(point.pre_bind(ctx, node).into_iter().map(named));
            }
        }
        let bind = self.plugins().find_map(|plugin| Some((plugin.name(), plugin.as_bind()?)));
        calls.extend(bind.map(|(name, point)| (name, point.bind(ctx.pod, &node.name))));
        calls
    }

    /// Returns whether a PreBind plugin blocks the binding of `pod`.
    pub fn waits(&self, pod: &PodInfo, listers: Listers<'_>) -> bool {
        self.plugins().filter_map(|plugin| plugin.as_pre_bind()).any(|p| p.waits(pod, listers))
    }

    /// Returns whether any of `rejectors` hints that `event` may make `pod` schedulable.
    pub fn is_worth_queueing(
        &self,
        rejectors: PluginSet,
        pod: &PodInfo,
        event: &Event<'_>,
    ) -> bool {
        let mut plugins = rejectors.iter().map(|at| self.plugins[usize::from(at)].0);
        plugins.any(|plugin| {
            counts_as_node_add(plugin, event)
                || (plugin.listens_to().contains(&event.kind())
                    && plugin.hint(pod, event) == Hint::Queue)
        })
    }

    /// Returns the plugins registered for `event`.
    pub fn listeners(&self, event: &Event<'_>) -> PluginSet {
        let listens = |plugin: &dyn Plugin| {
            counts_as_node_add(plugin, event) || plugin.listens_to().contains(&event.kind())
        };
        let indexed = self.plugins().enumerate();
        let listening = indexed.filter(|(_, plugin)| listens(*plugin));
        PluginSet(listening.fold(0, |set, (at, _)| set | 1 << at))
    }

    /// Returns the set of the plugins with these names.
    pub fn set_of(&self, names: &BTreeSet<&'static str>) -> PluginSet {
        let indexed = self.plugins().enumerate();
        let named = indexed.filter(|(_, plugin)| names.contains(plugin.name()));
        PluginSet(named.fold(0, |set, (at, _)| set | 1 << at))
    }
}

/// Returns whether a node update counts as NodeAdd for `plugin`.
fn counts_as_node_add(plugin: &dyn Plugin, event: &Event<'_>) -> bool {
    event.changes_taints()
        && !plugin.judges_taints()
        && plugin.listens_to().contains(&EventKind::NodeAdded)
}

impl std::fmt::Debug for Framework {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list().entries(self.plugins().map(|plugin| plugin.name())).finish()
    }
}

impl PluginSet {
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Iterates over the plugins' indexes in the framework.
    pub fn iter(self) -> impl Iterator<Item = u8> {
        (0..32).filter(move |at| self.0 >> at & 1 == 1)
    }
}

impl Filters<'_> {
    /// Runs the filters on `node` in order, stopping at the first rejection.
    pub fn filter(&self, node: &NodeInfo) -> Result<(), Status> {
        for (plugin, filter) in &self.filters {
            filter.filter(node).map_err(|status| status.by(plugin))?;
        }
        Ok(())
    }

    /// Returns how many of `nodes` pass all filters before the first that does not.
    pub(crate) fn count_passing(&self, nodes: &[&NodeInfo]) -> usize {
        let filters = self.filters.iter();
        filters.fold(nodes.len(), |count, (_, filter)| filter.count_passing(&nodes[..count]))
    }
}

/// Records a PreFilter rejection of all nodes. Models Scheduler.findNodesThatFitPod after
/// RunPreFilterPlugins.
fn reject_all_nodes(diagnosis: &mut Diagnosis, status: Status) {
    diagnosis.pre_filter = Some(status.message());
    if !status.plugin.is_empty() {
        diagnosis.plugins.insert(status.plugin);
    }
    diagnosis.absent = Some(status);
}

/// Returns the message for PreFilter node sets with an empty intersection.
fn no_common_node_message(plugins: &[&'static str]) -> String {
    match plugins {
        [plugin] => format!("node(s) didn't satisfy plugin {plugin}"),
        _ => format!("node(s) didn't satisfy plugin(s) [{}] simultaneously", plugins.join(" ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::framework::{PreFilter, PreScore, Reserve, Score};
    use crate::testing::{cache, plain_node, pod, with_ctx};

    /// A plugin that allows only node `a`, and scores it.
    struct OnlyA;
    struct OnlyB;
    struct Noop;

    struct Pass;

    impl Filter for Pass {
        fn filter(&self, _node: &NodeInfo) -> Result<(), Status> {
            Ok(())
        }
    }

    impl PreFilter for OnlyA {
        fn pre_filter<'a>(&self, _ctx: &Ctx<'a>) -> PreFiltered<'a> {
            PreFiltered::Only(Box::new(Pass), [Str::from("a")].into())
        }
    }

    impl PreFilter for OnlyB {
        fn pre_filter<'a>(&self, _ctx: &Ctx<'a>) -> PreFiltered<'a> {
            PreFiltered::Only(Box::new(Pass), [Str::from("b")].into())
        }
    }

    struct Ten;

    impl Score for Ten {
        fn score(&self, node: &NodeInfo) -> i64 {
            if node.name == "a" { 10 } else { 0 }
        }
    }

    impl PreScore for OnlyA {
        fn pre_score<'a>(&self, _: &Ctx<'a>, _: &[&'a NodeInfo]) -> Option<Box<dyn Score + 'a>> {
            Some(Box::new(Ten))
        }
    }

    impl Reserve for OnlyB {
        fn reserve(&self, _ctx: &Ctx<'_>, node: &NodeInfo) -> Result<(), Status> {
            if node.name == "b" { Ok(()) } else { Err(Status::unschedulable("not b")) }
        }
    }

    impl Plugin for OnlyA {
        fn name(&self) -> &'static str {
            "OnlyA"
        }

        fn as_pre_filter(&self) -> Option<&dyn PreFilter> {
            Some(self)
        }

        fn as_pre_score(&self) -> Option<&dyn PreScore> {
            Some(self)
        }
    }

    impl Plugin for OnlyB {
        fn name(&self) -> &'static str {
            "OnlyB"
        }

        fn as_pre_filter(&self) -> Option<&dyn PreFilter> {
            Some(self)
        }

        fn as_reserve(&self) -> Option<&dyn Reserve> {
            Some(self)
        }

        fn listens_to(&self) -> &'static [EventKind] {
            &[EventKind::NodeAdded]
        }

        fn hint(&self, _pod: &PodInfo, event: &Event<'_>) -> Hint {
            Hint::queue_if(matches!(event, Event::NodeAdded(node) if node.name() == "n"))
        }
    }

    impl Plugin for Noop {
        fn name(&self) -> &'static str {
            "Nothing"
        }
    }

    static BOTH: [(&dyn Plugin, i64); 3] = [(&Noop, 0), (&OnlyB, 0), (&OnlyA, 3)];

    #[test]
    fn plugins_that_narrow_to_different_nodes_leave_none() {
        let cache = cache(&[plain_node("a", ""), plain_node("b", "")], &[]);
        with_ctx(&pod("{metadata: {name: p}}"), &cache, |ctx| {
            let mut diagnosis = Diagnosis::of(2);
            assert!(Framework::new(&BOTH).pre_filter(ctx, &mut diagnosis).is_none());
            assert_eq!(
                diagnosis.message(),
                "0/2 nodes are available: node(s) didn't satisfy plugin(s) [OnlyA OnlyB] \
                 simultaneously.",
            );
            let mut diagnosis = Diagnosis::of(2);
            let filters = Framework::new(&BOTH[2..]).pre_filter(ctx, &mut diagnosis).unwrap();
            assert_eq!(filters.only, Some([Str::from("a")].into()));
            let absent = diagnosis.absent.map(|status| status.message());
            assert_eq!(absent.as_deref(), Some("node(s) didn't satisfy plugin(s) [OnlyA]"));
        });
    }

    #[test]
    fn totals_are_weighted_and_rejections_name_the_plugin() {
        let framework = Framework::new(&BOTH);
        let cache = cache(&[plain_node("a", ""), plain_node("b", "")], &[]);
        with_ctx(&pod("{metadata: {name: p}}"), &cache, |ctx| {
            let nodes: Vec<_> = cache.iter().collect();
            let scores = framework.score(ctx, &nodes);
            assert_eq!((scores.plugins, scores.raw), (vec![("OnlyA", 3)], vec![10, 0]));
            assert_eq!(scores.totals, [30, 0]);
            let rejection = framework.reserve_and_permit(ctx, nodes[0]).unwrap_err();
            assert_eq!((rejection.plugin, rejection.message().as_str()), ("OnlyB", "not b"));
            assert!(framework.reserve_and_permit(ctx, nodes[1]).is_ok());
        });
    }

    #[test]
    fn only_rejecting_plugins_give_hints() {
        let framework = Framework::new(&BOTH);
        let pod = PodInfo::new(pod("{metadata: {name: p}}"));
        let check = |name, event: &Event<'_>, expected| {
            let rejectors = framework.set_of(&[name].into());
            assert!(!rejectors.is_empty());
            assert_eq!(framework.is_worth_queueing(rejectors, &pod, event), expected, "{name}");
        };
        let node = plain_node("n", "");
        check("OnlyB", &Event::NodeAdded(&node), true);
        check("OnlyA", &Event::NodeAdded(&node), false);
        check("OnlyB", &Event::NodeDeleted(&node), false);
        check("OnlyB", &Event::NodeAdded(&plain_node("m", "")), false);
    }
}

//! Scheduling decisions as plain data, for display: why a pod got its node, or none.
//!
//! The size of a decision is bounded. In a small cluster it has every node; in a large one, the
//! top-scoring nodes and a count of each rejection reason.

use std::cmp::Reverse;
use std::fmt;
use std::sync::Arc;

use super::cycle::{Outcome, Verdict};
use super::framework::{Code, Ctx, Status};
use super::plugins::node_resources_fit::shortages;
use orrery_api::{Key, List, Str, Uid};
use orrery_sim::{Fingerprint, SharedSort};

/// The maximum number of evaluated nodes for which a decision keeps every node.
const SMALL_CLUSTER: usize = 20;

/// The number of nodes kept in larger clusters.
const NODES_KEPT: usize = 12;

/// The result of one scheduling cycle, with its reasons.
#[derive(Clone, PartialEq, Debug)]
pub struct Decision {
    pub pod: Key,
    pub uid: Uid,
    /// The attempt number, starting at 1.
    pub attempt: u32,
    pub result: Decided,
    /// The number of nodes in the cluster.
    pub nodes: u32,
    /// The number of nodes evaluated.
    pub evaluated: u32,
    /// The number of evaluated nodes that passed all filters.
    pub feasible: u32,
    pub plugins: Scorers,
    /// Per-node results: the selected node first, then by descending total, then rejected nodes.
    pub verdicts: List<NodeVerdict>,
    /// The rejection reasons, most frequent first.
    pub refusals: List<Refusal>,
}

/// The Score plugins that ran, with their weights.
pub type Scorers = List<(&'static str, i64)>;

/// Allocations of the previous decision, shared with the next one if equal, as they usually are.
#[derive(Clone, Debug, Default)]
pub struct Recent {
    plugins: Scorers,
    scores: List<PluginScore>,
}

/// The result of a [`Decision`].
#[derive(Clone, PartialEq, Debug)]
pub enum Decided {
    /// The selected node.
    Chosen(Str),
    /// No node is feasible: the `PodScheduled` condition's message and, if preemption found a
    /// candidate, the nominated node and the number of victims.
    Unschedulable(Str, Option<(Str, u32)>),
}

/// The result for one named node.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeVerdict {
    pub node: Str,
    pub verdict: OnNode,
}

/// The filter and score result for a node.
#[derive(Clone, PartialEq, Debug)]
pub enum OnNode {
    /// The only feasible node; scoring was skipped.
    Only,
    /// A feasible node with its scores.
    Scored {
        /// The sum of the weighted scores.
        total: i64,
        /// One score per plugin, in the order of [`Decision::plugins`].
        scores: List<PluginScore>,
    },
    /// A node that a filter rejected.
    Refused(Box<Refused>),
}

/// The reason a filter rejected a node.
#[derive(Clone, PartialEq, Debug)]
pub struct Refused {
    /// The status that the plugin returned.
    pub status: Status,
    /// The insufficient resources as (name, requested, free), in millicores, bytes or units.
    pub short_of: List<(Str, i64, i64)>,
}

/// The score of one plugin for one node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PluginScore {
    /// The score before normalization.
    pub raw: i32,
    /// The score from 0 to 100.
    pub normalized: i32,
}

/// A rejection reason, aggregated over nodes.
#[derive(Clone, PartialEq, Debug)]
pub struct Refusal {
    pub plugin: &'static str,
    pub reason: Str,
    /// Whether the status is `UnschedulableAndUnresolvable`, so preemption would not help.
    pub is_final: bool,
    /// The number of nodes rejected for this reason.
    pub nodes: u32,
}

impl Decision {
    /// Summarizes the `outcome` of attempt number `attempt` to schedule `ctx.pod`.
    pub fn of(
        ctx: &Ctx<'_>,
        outcome: &Outcome<'_>,
        attempt: u32,
        message: Option<&Str>,
        recent: &mut Recent,
    ) -> Self {
        let diagnosis = &outcome.diagnosis;
        let result = match &outcome.verdict {
            Verdict::Chosen(node) => Decided::Chosen(node.clone()),
            Verdict::Unfit(preemption) => {
                let nomination =
                    preemption.as_ref().map(|p| (p.node.clone(), p.victims.len() as u32));
                Decided::Unschedulable(message.cloned().unwrap_or_default(), nomination)
            }
            Verdict::NoNodes => Decided::Unschedulable(message.cloned().unwrap_or_default(), None),
        };
        let plugins = outcome.scores.as_ref().map_or(&[][..], |scores| &scores.plugins);
        if *recent.plugins != *plugins {
            recent.plugins = plugins.into();
        }
        let feasible = outcome.feasible.len();
        Self {
            pod: ctx.pod.key.clone(),
            uid: ctx.pod.uid(),
            attempt,
            result,
            nodes: ctx.cache.len() as u32,
            evaluated: (feasible + diagnosis.refused.len()) as u32,
            feasible: feasible as u32,
            plugins: recent.plugins.clone(),
            verdicts: verdicts(ctx, outcome, &mut recent.scores),
            refusals: refusals(outcome),
        }
    }

    /// Returns the version kept in history: the whole decision in a small cluster, and only the
    /// selected node and the runner-up in a large one.
    pub fn brief(self: &Arc<Self>) -> Arc<Self> {
        if self.evaluated as usize <= SMALL_CLUSTER {
            return self.clone();
        }
        let verdicts = self.verdicts.iter().take(2).cloned().collect();
        Arc::new(Self { verdicts, refusals: List::default(), ..(**self).clone() })
    }

    /// Returns a plugin's weighted score for `node`; `None` if the decision has no such score.
    pub fn weighted(&self, node: &str, plugin: &str) -> Option<i64> {
        let at = self.plugins.iter().position(|(name, _)| *name == plugin)?;
        let verdict = self.verdicts.iter().find(|verdict| verdict.node == node)?;
        let OnNode::Scored { scores, .. } = &verdict.verdict else { return None };
        Some(i64::from(scores[at].normalized) * self.plugins[at].1)
    }

    /// Adds the decision to the record hash.
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        hash.str(self.pod.as_str());
        hash.u64(self.attempt.into());
        hash.u64(u64::from(self.nodes) << 32 | u64::from(self.feasible));
        match &self.result {
            Decided::Chosen(node) => hash.str(node),
            Decided::Unschedulable(message, _) => hash.str(message),
        }
        for verdict in self.verdicts.iter() {
            hash.str(&verdict.node);
            if let OnNode::Scored { total, .. } = verdict.verdict {
                hash.u64(total as u64);
            }
        }
    }
}

/// Formats the decision as a kube-scheduler log line.
impl fmt::Display for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { pod, evaluated, feasible, .. } = self;
        match &self.result {
            Decided::Chosen(node) => write!(
                f,
                "Attempting to bind pod to node pod=\"{pod}\" node=\"{node}\" \
                 evaluatedNodes={evaluated} feasibleNodes={feasible}"
            ),
            Decided::Unschedulable(message, None) => {
                write!(f, "Unable to schedule pod; no fit; waiting pod=\"{pod}\" err=\"{message}\"")
            }
            Decided::Unschedulable(_, Some((node, victims))) => write!(
                f,
                "the target node for the preemption is determined pod=\"{pod}\" node=\"{node}\" \
                 numVictims={victims}"
            ),
        }
    }
}

fn verdicts(
    ctx: &Ctx<'_>,
    outcome: &Outcome<'_>,
    last: &mut List<PluginScore>,
) -> List<NodeVerdict> {
    let refused = &outcome.diagnosis.refused;
    let all = outcome.feasible.len() + refused.len();
    let kept = if all <= SMALL_CLUSTER { all } else { NODES_KEPT };
    let mut verdicts = scored(outcome, kept, last);
    let remaining = kept - verdicts.len();
    verdicts.extend(refused.iter().take(remaining).map(|(slot, status)| {
        let node = ctx.cache.at(*slot);
        let short_of = match status.plugin {
            "NodeResourcesFit" => shortages(&ctx.pod.needs.requests, node)
                .map(|short| (short.resource.into(), short.wanted, short.free))
                .collect(),
            _ => List::default(),
        };
        let refused = Refused { status: status.clone(), short_of };
        NodeVerdict { node: node.name.clone(), verdict: OnNode::Refused(refused.into()) }
    }));
    verdicts.into()
}

/// Returns the selected node and the next best ones, at most `kept` in all.
fn scored(outcome: &Outcome<'_>, kept: usize, last: &mut List<PluginScore>) -> Vec<NodeVerdict> {
    let Some(scores) = &outcome.scores else {
        let only = |node: &&super::node_info::NodeInfo| NodeVerdict {
            node: node.name.clone(),
            verdict: OnNode::Only,
        };
        return outcome.feasible.iter().map(only).collect();
    };
    let nodes = &outcome.feasible;
    // The chosen node, then the best of the others; equal ones stay in their order.
    let mut order: Vec<usize> = Vec::with_capacity(kept + 1);
    order.extend(outcome.chosen.filter(|_| kept > 0));
    let first_other = order.len();
    let mut lowest_kept = if kept > first_other { i64::MIN } else { i64::MAX };
    for (at, &total) in scores.totals.iter().enumerate() {
        if total > lowest_kept && Some(at) != outcome.chosen {
            let ahead = order[first_other..].partition_point(|it| scores.totals[*it] >= total);
            order.insert(first_other + ahead, at);
            order.truncate(kept);
            lowest_kept = order.get(kept - 1).map_or(i64::MIN, |last| scores.totals[*last]);
        }
    }
    let score = |at: usize, plugin: usize| {
        let index = plugin * nodes.len() + at;
        let to_i32 = |score: i64| score.clamp(i32::MIN.into(), i32::MAX.into()) as i32;
        let raw = scores.raw[index];
        let normalized = scores.normalized[index];
        PluginScore { raw: to_i32(raw), normalized: to_i32(normalized) }
    };
    let verdict = |at: usize| {
        let node_scores = || (0..scores.plugins.len()).map(|plugin| score(at, plugin));
        if !last.iter().copied().eq(node_scores()) {
            *last = node_scores().collect();
        }
        let verdict = OnNode::Scored { total: scores.totals[at], scores: last.clone() };
        NodeVerdict { node: nodes[at].name.clone(), verdict }
    };
    order.into_iter().map(verdict).collect()
}

fn refusals(outcome: &Outcome<'_>) -> List<Refusal> {
    let mut refusals: Vec<Refusal> = Vec::new();
    let mut count = |status: &Status, nodes: u32| {
        for reason in status.reasons() {
            let is_final = status.code == Code::UnschedulableAndUnresolvable;
            let same = |existing: &&mut Refusal| {
                (existing.plugin, &existing.reason, existing.is_final)
                    == (status.plugin, reason, is_final)
            };
            match refusals.iter_mut().find(same) {
                Some(existing) => existing.nodes += nodes,
                None => refusals.push(Refusal {
                    plugin: status.plugin,
                    reason: reason.clone(),
                    is_final,
                    nodes,
                }),
            }
        }
    };
    let diagnosis = &outcome.diagnosis;
    for alike in diagnosis.refused.chunk_by(|a, b| a.1 == b.1) {
        count(&alike[0].1, alike.len() as u32);
    }
    let absent = diagnosis.nodes - diagnosis.refused.len() - outcome.feasible.len();
    if let Some(status) = diagnosis.absent.as_ref().filter(|_| absent > 0) {
        count(status, absent as u32);
    }
    refusals.shared_sort_by_key(|refusal| Reverse(refusal.nodes));
    refusals.into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cycle::Algorithm;
    use crate::nominations::Nominations;
    use crate::plugins::DEFAULT;
    use crate::testing::{cache, plain_node, pod, with_ctx};
    use orrery_sim::Rng;

    /// Schedules a pod that requests 1 CPU among `schedulable` nodes and `cordoned` nodes.
    fn decide(schedulable: usize, cordoned: usize) -> Decision {
        decide_for("'1'", schedulable, cordoned)
    }

    fn decide_for(cpu: &str, schedulable: usize, cordoned: usize) -> Decision {
        let schedulable = (0..schedulable).map(|n| plain_node(&format!("f{n:02}"), ""));
        let cordoned =
            (0..cordoned).map(|n| plain_node(&format!("x{n:02}"), "spec: {unschedulable: true}"));
        let cache = cache(&schedulable.chain(cordoned).collect::<Vec<_>>(), &[]);
        let pod = pod(&format!(
            "{{metadata: {{name: p}}, spec: {{containers: [{{resources:
                        {{requests: {{cpu: {cpu}}}}}}}]}}}}"
        ));
        with_ctx(&pod, &cache, |ctx| {
            let mut algorithm = Algorithm::new(DEFAULT, 0);
            let outcome = algorithm.schedule(*ctx, &Nominations::default(), &mut Rng::new(1));
            Decision::of(
                ctx,
                &outcome,
                1,
                Some(&outcome.diagnosis.message().into()),
                &mut Recent::default(),
            )
        })
    }

    #[test]
    fn keeps_every_node_of_a_small_cluster() {
        let decision = decide(3, 2);
        let Decided::Chosen(chosen) = &decision.result else { panic!("{decision:?}") };
        assert_eq!((decision.verdicts.len(), &decision.verdicts[0].node), (5, chosen));
        assert_eq!((decision.nodes, decision.evaluated, decision.feasible), (5, 5, 3));
        assert!(matches!(decision.verdicts[4].verdict, OnNode::Refused(_)));
        assert_eq!(decision.weighted("f01", "TaintToleration"), Some(300));
        assert_eq!(decision.weighted("x01", "TaintToleration"), None);
        let OnNode::Scored { total, .. } = decision.verdicts[0].verdict else { panic!() };
        let parts = decision.plugins.iter().map(|(name, _)| decision.weighted(chosen, name));
        assert_eq!(parts.flatten().sum::<i64>(), total);
    }

    #[test]
    fn reports_insufficient_resources() {
        let decision = decide_for("4500m", 1, 1);
        let short_of = |at: usize| match &decision.verdicts[at].verdict {
            OnNode::Refused(refused) => refused.short_of.to_vec(),
            other => panic!("{other:?}"),
        };
        assert_eq!(short_of(0), [("cpu".into(), 4500, 4000)]);
        assert_eq!(short_of(1), [], "a cordoned node never reaches NodeResourcesFit");
    }

    #[test]
    fn keeps_few_nodes_of_a_large_cluster() {
        let decision = decide(30, 60);
        let Decided::Chosen(chosen) = decision.result.clone() else { panic!("{decision:?}") };
        assert_eq!((decision.verdicts.len(), &decision.verdicts[0].node), (NODES_KEPT, &chosen));
        assert_eq!((decision.refusals.len(), decision.refusals[0].nodes), (1, 60));
        let brief = Arc::new(decision).brief();
        assert_eq!((brief.verdicts.len(), &brief.verdicts[0].node), (2, &chosen));
        let decision = decide(0, 60);
        assert_eq!(decision.verdicts.len(), NODES_KEPT);
        assert!(decision.to_string().contains("0/60 nodes are available: 60 node(s) were"));
    }

    #[test]
    fn a_single_choice_is_not_scored() {
        let decision = decide(1, 1);
        assert_eq!(decision.verdicts[0].verdict, OnNode::Only);
        assert!(decision.plugins.is_empty());
    }
}

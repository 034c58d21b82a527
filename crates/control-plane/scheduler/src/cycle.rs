//! The scheduling cycle: filters and scores nodes to select one for a pod, or diagnoses why none
//! fits.
//!
//! Models pkg/scheduler/schedule_one.go schedulePod and its callees. A cycle mutates nothing but
//! the start index of the next search and the RNG.

use orrery_api::Str;
use orrery_sim::Rng;

use super::framework::{
    Ctx, Diagnosis, Filters, Framework, PostFilterContext, Preemption, Scores, Status,
};
use super::node_info::NodeInfo;
use super::nominations::Nominations;

/// The minimum number of feasible nodes to find before filtering may stop early.
const MIN_FEASIBLE_NODES_TO_FIND: usize = 100;

/// The lower bound of the adaptive percentage of nodes to find.
const MIN_FEASIBLE_PERCENTAGE: usize = 5;
/// The maximum number of nodes that one filter sees before the next one does.
const BATCH_MAX: usize = 64;

/// The scheduling algorithm: its settings and the start index of the next search.
#[derive(Clone, Debug)]
pub struct Algorithm {
    pub framework: Framework,
    /// The percentage of nodes that must be feasible before filtering stops; 0 derives it from the
    /// cluster size.
    pub percentage: u8,
    next_start: usize,
}

/// Runs the filter plugins on a node, in the actual cache or in a hypothetical one.
#[derive(Clone, Copy, Debug)]
pub struct Search<'a> {
    pub framework: Framework,
    /// The nominated pods, which filters must account for.
    pub nominations: &'a Nominations,
}

/// The result of a scheduling cycle.
#[derive(Debug)]
pub struct Outcome<'a> {
    pub verdict: Verdict,
    /// The evaluated nodes that passed all filters.
    pub feasible: Vec<&'a NodeInfo>,
    /// The index of the selected node in `feasible`.
    pub chosen: Option<usize>,
    /// The scores of the feasible nodes; `None` if there are fewer than two.
    pub scores: Option<Scores>,
    /// The reasons the other nodes were rejected.
    pub diagnosis: Diagnosis,
}

/// The decision of a scheduling cycle.
#[derive(Clone, PartialEq, Debug)]
pub enum Verdict {
    /// The pod is to be bound to this node.
    Chosen(Str),
    /// No node is feasible; preemption may have found a candidate.
    Unfit(Option<Preemption>),
    /// The cluster has no nodes.
    NoNodes,
}

impl Algorithm {
    /// Creates an algorithm whose first search starts at the first node.
    pub fn new(framework: Framework, percentage: u8) -> Self {
        Self { framework, percentage, next_start: 0 }
    }

    /// Runs one scheduling cycle for `ctx.pod`.
    pub fn schedule<'a>(
        &mut self,
        ctx: Ctx<'a>,
        nominations: &Nominations,
        rng: &mut Rng,
    ) -> Outcome<'a> {
        let mut diagnosis = Diagnosis::of(ctx.cache.len());
        if ctx.cache.is_empty() {
            let verdict = Verdict::NoNodes;
            let feasible = Vec::new();
            return Outcome { verdict, feasible, chosen: None, scores: None, diagnosis };
        }
        let search = Search { framework: self.framework, nominations };
        let feasible = match self.framework.pre_filter(&ctx, &mut diagnosis) {
            Some(filters) => self.find_feasible_nodes(&search, &ctx, &filters, &mut diagnosis),
            None => Vec::new(),
        };
        let scores = (feasible.len() > 1).then(|| self.framework.score(&ctx, &feasible));
        let chosen = match &scores {
            Some(scores) => Some(select_host(&scores.totals, rng)),
            None => (!feasible.is_empty()).then_some(0),
        };
        let verdict = match chosen {
            Some(at) => Verdict::Chosen(feasible[at].name.clone()),
            None => Verdict::Unfit(self.run_post_filter(&search, ctx, &mut diagnosis, rng)),
        };
        Outcome { verdict, feasible, chosen, scores, diagnosis }
    }

    /// Finds feasible nodes, trying the pod's nominated node first. Models findNodesThatFitPod.
    fn find_feasible_nodes<'a>(
        &mut self,
        search: &Search<'_>,
        ctx: &Ctx<'a>,
        filters: &Filters<'a>,
        diagnosis: &mut Diagnosis,
    ) -> Vec<&'a NodeInfo> {
        let nominated = ctx.cache.node(&ctx.pod.pod().status.nominated_node_name);
        if let Some(node) = nominated.filter(|node| search.passes(ctx, filters, node).is_ok()) {
            return vec![node];
        }
        let narrowed: Option<Vec<u32>> = (filters.only.as_ref())
            .map(|names| names.iter().filter_map(|name| ctx.cache.slot(name)).collect());
        let slots = narrowed.as_deref().unwrap_or(ctx.cache.order());
        let limit = self.num_nodes_to_find(slots.len());
        let mut feasible = Vec::with_capacity(limit);
        let (before, from) = slots.split_at(self.next_start.checked_rem(slots.len()).unwrap_or(0));
        for slots in [from, before] {
            search.collect_feasible(ctx, filters, (slots, limit), &mut feasible, diagnosis);
        }
        let processed = feasible.len() + diagnosis.refused.len();
        self.next_start = (self.next_start + processed) % ctx.cache.len();
        feasible
    }

    /// Returns how many feasible nodes to find before stopping. Models numFeasibleNodesToFind.
    fn num_nodes_to_find(&self, nodes: usize) -> usize {
        if nodes < MIN_FEASIBLE_NODES_TO_FIND {
            return nodes;
        }
        let percentage = match self.percentage {
            0 => 50usize.saturating_sub(nodes / 125).max(MIN_FEASIBLE_PERCENTAGE),
            set => set.into(),
        };
        (nodes * percentage / 100).max(MIN_FEASIBLE_NODES_TO_FIND).min(nodes)
    }

    /// Runs the PostFilter plugins for a pod that has no feasible node.
    fn run_post_filter(
        &self,
        search: &Search<'_>,
        ctx: Ctx<'_>,
        diagnosis: &mut Diagnosis,
        rng: &mut Rng,
    ) -> Option<Preemption> {
        let post_filter_ctx = PostFilterContext { ctx, search, diagnosis, rng };
        match self.framework.post_filter(post_filter_ctx) {
            Ok(preemption) => Some(preemption),
            Err((message, keeps_nomination)) => {
                diagnosis.post_filter = message;
                diagnosis.keeps_nomination = keeps_nomination;
                None
            }
        }
    }
}

impl Search<'_> {
    /// Filters the nodes in `slots` in order, until `feasible` has `limit` of them.
    ///
    /// While nodes pass, they are filtered in growing batches, whose reads from memory overlap.
    fn collect_feasible<'a>(
        &self,
        ctx: &Ctx<'a>,
        filters: &Filters<'a>,
        (mut slots, limit): (&[u32], usize),
        feasible: &mut Vec<&'a NodeInfo>,
        diagnosis: &mut Diagnosis,
    ) {
        let mut passes_in_a_row = 0;
        while let Some(&slot) = slots.first().filter(|_| feasible.len() < limit) {
            let found = feasible.len();
            let size = passes_in_a_row.min(BATCH_MAX).min(limit - found).min(slots.len());
            if size > 1 && self.nominations.is_empty() {
                feasible.extend(ctx.cache.at_each(&slots[..size]));
                let passed = filters.count_passing(&feasible[found..]);
                feasible.truncate(found + passed);
                slots = &slots[passed..];
                passes_in_a_row = if passed == size { passes_in_a_row + passed } else { 0 };
                continue;
            }
            let node = ctx.cache.at(slot);
            match self.passes(ctx, filters, node) {
                Ok(()) => feasible.push(node),
                Err(status) => diagnosis.refuse(slot, status),
            }
            slots = &slots[1..];
            passes_in_a_row = if feasible.len() > found { passes_in_a_row + 1 } else { 0 };
        }
    }

    /// Checks that the pod fits on `node`, both with and without the nominated pods of equal or
    /// higher priority. Models RunFilterPluginsWithNominatedPods.
    #[inline]
    pub fn passes(
        &self,
        ctx: &Ctx<'_>,
        filters: &Filters<'_>,
        node: &NodeInfo,
    ) -> Result<(), Status> {
        if !self.nominations.is_empty() {
            self.fits_with_nominated(ctx, &node.name)?;
        }
        filters.filter(node)
    }

    /// Checks like [`Search::passes`], but reruns PreFilter, for a cache modified by a dry run.
    pub fn would_pass(&self, ctx: &Ctx<'_>, node: &Str) -> Result<(), Status> {
        self.fits_with_nominated(ctx, node)?;
        self.fits(ctx, node)
    }

    /// Filters `node` with the nominated pods of equal or higher priority added, if it has any.
    fn fits_with_nominated(&self, ctx: &Ctx<'_>, node: &Str) -> Result<(), Status> {
        let others = self.nominations.others_on(node, &ctx.pod.key);
        let mut others = others.filter(|pod| pod.priority >= ctx.pod.priority()).peekable();
        if others.peek().is_none() {
            return Ok(());
        }
        let mut cache = ctx.cache.clone();
        others.for_each(|pod| cache.put(pod.clone(), node.clone()));
        self.fits(&Ctx { cache: &cache, ..*ctx }, node)
    }

    fn fits(&self, ctx: &Ctx<'_>, node: &Str) -> Result<(), Status> {
        let mut diagnosis = Diagnosis::of(ctx.cache.len());
        let Some(filters) = self.framework.pre_filter(ctx, &mut diagnosis) else {
            return Err(diagnosis.absent.expect("a PreFilter rejection covers all nodes"));
        };
        let node = ctx.cache.node(node).expect("a dry run does not remove nodes");
        filters.filter(node)
    }
}

/// Returns the index of the highest total, breaking ties at random.
///
/// Up to 1.34 kube-scheduler broke ties at random. Since 1.35 the first best node in search order
/// wins, which depends on thread timing and which upstream calls unintended (pull request 141024
/// restores the random choice). The RNG here is seeded, so the random choice is kept.
fn select_host(totals: &[i64], rng: &mut Rng) -> usize {
    let mut max = i64::MIN;
    let mut ties = 0;
    for &total in totals {
        if total > max {
            (max, ties) = (total, 0);
        }
        ties += usize::from(total == max);
    }
    let pick = if ties == 1 { 0 } else { rng.below(ties as u64) as usize };
    let mut tied = totals.iter().enumerate().filter(|(_, total)| **total == max);
    tied.nth(pick).expect("the pick is below the number of ties").0
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cache::Cache;
    use crate::plugins::DEFAULT;
    use crate::pod::PodInfo;
    use crate::testing::{cache, plain_node, pod, with_ctx};

    fn schedule(algorithm: &mut Algorithm, text: &str, cache: &Cache) -> (Verdict, String) {
        let nominations = Nominations::default();
        with_ctx(&pod(text), cache, |ctx| {
            let outcome = algorithm.schedule(*ctx, &nominations, &mut Rng::new(1));
            (outcome.verdict, outcome.diagnosis.message())
        })
    }

    #[test]
    fn nodes_to_find_depends_on_cluster_size_and_percentage() {
        for (percentage, nodes, expected) in [
            (0, 0, 0),
            (0, 99, 99),
            (0, 100, 100),
            (0, 1000, 420),
            (0, 5000, 500),
            (0, 10_000, 500),
            (30, 1000, 300),
            (30, 200, 100),
            (100, 1000, 1000),
        ] {
            let limit = Algorithm::new(DEFAULT, percentage).num_nodes_to_find(nodes);
            assert_eq!(limit, expected, "{percentage} % of {nodes}");
        }
    }

    #[test]
    fn the_next_search_starts_where_the_last_one_stopped() {
        let nodes: Vec<_> = (0..150).map(|n| plain_node(&format!("n{n:03}"), "")).collect();
        let cache = cache(&nodes, &[]);
        let mut algorithm = Algorithm::new(DEFAULT, 50);
        schedule(&mut algorithm, "{metadata: {name: p}}", &cache);
        assert_eq!(algorithm.next_start, 100);
        schedule(&mut algorithm, "{metadata: {name: p}}", &cache);
        assert_eq!(algorithm.next_start, 50);
    }

    #[test]
    fn unschedulable_message_lists_reasons() {
        let check = |spec: &str, nodes: usize, expected: &str| {
            let nodes: Vec<_> = (0..nodes).map(|n| plain_node(&format!("n{n}"), "")).collect();
            let text = format!("{{metadata: {{name: p}}, spec: {{{spec}}}}}");
            let cache = cache(&nodes, &[]);
            let (verdict, message) = schedule(&mut Algorithm::new(DEFAULT, 0), &text, &cache);
            assert_eq!((verdict, message.as_str()), (Verdict::Unfit(None), expected));
        };
        check(
            "containers: [{resources: {requests: {cpu: '5'}}}]",
            3,
            "0/3 nodes are available: 3 Insufficient cpu. no new claims to deallocate, preemption: \
             0/3 nodes are available: 3 Preemption is not helpful for scheduling.",
        );
        let named = |names: &str| {
            format!(
                "affinity: {{nodeAffinity: {{requiredDuringSchedulingIgnoredDuringExecution:
              {{nodeSelectorTerms: [{{matchFields: [{names}]}}]}}}}}}"
            )
        };
        let name = |name: &str| format!("{{key: metadata.name, operator: In, values: [{name}]}}");
        check(
            &named(&name("elsewhere")),
            3,
            "0/3 nodes are available: 3 node(s) didn't satisfy plugin(s) [NodeAffinity]. no new \
             claims to deallocate, preemption: 0/3 nodes are available: 3 Preemption is not \
             helpful for scheduling.",
        );
        check(
            &named(&format!("{}, {}", name("n0"), name("n1"))),
            2,
            "0/2 nodes are available: pod affinity terms conflict. not found",
        );
    }

    #[test]
    fn empty_cluster_yields_no_nodes() {
        let (verdict, _) =
            schedule(&mut Algorithm::new(DEFAULT, 0), "{metadata: {name: p}}", &cache(&[], &[]));
        assert_eq!(verdict, Verdict::NoNodes);
    }

    #[test]
    fn nominated_pod_reserves_capacity_unless_outranked() {
        let pod_requesting = |name: &str, priority: i32, more: &str| {
            pod(&format!(
                "{{metadata: {{name: {name}}}, {more} spec: {{priority: {priority},
               containers: [{{resources: {{requests: {{cpu: '3'}}}}}}]}}}}"
            ))
        };
        let cache = cache(&[plain_node("n", "")], &[]);
        let mut nominations = Nominations::default();
        nominations.add(&PodInfo::new(pod_requesting("first", 5, "")), "n".into());
        let check = |name: &str, priority: i32, expected: bool| {
            let pod = pod_requesting(name, priority, "status: {nominatedNodeName: n},");
            let verdict = with_ctx(&pod, &cache, |ctx| {
                let mut algorithm = Algorithm::new(DEFAULT, 0);
                algorithm.schedule(*ctx, &nominations, &mut Rng::new(1)).verdict
            });
            assert_eq!(verdict == Verdict::Chosen("n".into()), expected, "{name} {priority}");
        };
        check("first", 5, true);
        check("other", 5, false);
        check("other", 6, true);
    }

    #[test]
    fn ties_are_broken_at_random_among_the_best() {
        let mut rng = Rng::new(3);
        let mut wins = [0; 4];
        for _ in 0..400 {
            wins[select_host(&[7, 3, 7, 7], &mut rng)] += 1;
        }
        assert!(wins[1] == 0 && [0, 2, 3].iter().all(|at| wins[*at] > 80), "{wins:?}");
    }
}

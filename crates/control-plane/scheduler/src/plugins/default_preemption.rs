//! DefaultPreemption: selects lower-priority victims for a pod that has no feasible node.
//!
//! Models pkg/scheduler/framework/preemption/preemption.go and
//! plugins/defaultpreemption/default_preemption.go. The plugin picks the node and the victims; the
//! scheduler deletes them.

use std::cmp::Reverse;

use crate::cache::Cache;
use crate::cycle::Search;
use crate::framework::{
    Budget, Code, Ctx, Diagnosis, Plugin, PostFilter, PostFilterContext, PostFiltered, Preemption,
    Status,
};
use crate::node_info::NodeInfo;
use crate::pod::Placed;
use orrery_api::labels::Selector;
use orrery_api::types::{LabelSelector, Pod};
use orrery_api::{Codec, Fields, Object, Str, Timestamp};
use orrery_sim::SharedSort;

/// The minimum number of candidates to find, absolute and as a percentage of nodes. Models
/// apis/config/v1/defaults.go DefaultPreemptionArgs.
const CANDIDATES_MIN: usize = 100;
const CANDIDATES_PERCENTAGE: usize = 10;

const NO_VICTIMS: Str = Str::new_static("No preemption victims found for incoming pod");

pub(super) struct DefaultPreemption;

/// A node and the victims to preempt on it.
struct Candidate {
    node: Str,
    /// The victims, highest priority first.
    victims: Vec<Victim>,
    /// The number of victims whose eviction violates a PodDisruptionBudget.
    violations: usize,
}

/// A potential victim.
#[derive(Clone)]
struct Victim {
    pod: Placed,
    /// The pod's start time; a pod that has not started counts as the most recent.
    started: Timestamp,
}

impl Plugin for DefaultPreemption {
    fn name(&self) -> &'static str {
        "DefaultPreemption"
    }

    fn as_post_filter(&self) -> Option<&dyn PostFilter> {
        Some(self)
    }
}

impl PostFilter for DefaultPreemption {
    fn post_filter(&self, input: &mut PostFilterContext<'_>) -> PostFiltered {
        if let Some(reason) = ineligible_reason(&input.ctx, input.diagnosis) {
            return PostFiltered::Refused(format!("preemption: {reason}").into());
        }
        let (candidates, diagnosis) = find_candidates(input);
        match pick_candidate(candidates) {
            Some(candidate) => PostFiltered::Nominated(Preemption {
                node: candidate.node,
                victims: candidate.victims.into_iter().map(|victim| victim.pod.key).collect(),
            }),
            None => PostFiltered::Hopeless(format!("preemption: {}", diagnosis.message()).into()),
        }
    }
}

/// Returns why the pod may not preempt; `None` if it may. Models PodEligibleToPreemptOthers.
fn ineligible_reason(ctx: &Ctx<'_>, diagnosis: &Diagnosis) -> Option<&'static str> {
    let pod = ctx.pod.pod();
    if pod.spec.preemption_policy.as_deref() == Some("Never") {
        return Some("not eligible due to preemptionPolicy=Never.");
    }
    let slot = ctx.cache.slot(&pod.status.nominated_node_name)?;
    let is_unresolvable = |status: &Status| status.code == Code::UnschedulableAndUnresolvable;
    if diagnosis.status(slot).is_some_and(is_unresolvable) {
        return None;
    }
    let terminating = |other: &&Placed| {
        let preempted = |pod: &Pod| {
            let target = pod.condition("DisruptionTarget");
            target.is_some_and(|c| c.status == "True" && c.reason == "PreemptionByScheduler")
        };
        let object = ctx.listers.pods.get(&other.key).and_then(|object| object.get::<Pod>());
        other.priority < ctx.pod.priority() && other.terminating && object.is_some_and(preempted)
    };
    let any = ctx.cache.at(slot).pods().iter().find(terminating);
    any.map(|_| "not eligible due to a terminating pod on the nominated node.")
}

/// Dry-runs preemption from a random offset until there are enough candidates. Also returns why the
/// other nodes failed. Models findCandidates and DryRunPreemption.
fn find_candidates(input: &mut PostFilterContext<'_>) -> (Vec<Candidate>, Diagnosis) {
    let ctx = input.ctx;
    let mut diagnosis = Diagnosis::of(ctx.cache.len());
    diagnosis.absent = Some(Status::unresolvable("Preemption is not helpful for scheduling"));
    let slots = input.diagnosis.resolvable(ctx.cache.order());
    let offset = input.rng.below(slots.len() as u64) as usize;
    let by_percentage = slots.len() * CANDIDATES_PERCENTAGE / 100;
    let limit = by_percentage.max(CANDIDATES_MIN).min(slots.len());
    let mut non_violating = Vec::new();
    let mut violating = Vec::new();
    let (before, from) = slots.split_at(offset);
    if !ctx.cache.has_pod_below(ctx.pod.priority()) {
        let no_victims = |slot: &u32| diagnosis.refuse(*slot, Status::unresolvable(NO_VICTIMS));
        from.iter().chain(before).for_each(no_victims);
        return (Vec::new(), diagnosis);
    }
    for &slot in from.iter().chain(before) {
        match select_victims(input.search, &ctx, ctx.cache.at(slot)) {
            Ok(candidate) if candidate.violations == 0 => non_violating.push(candidate),
            Ok(candidate) => violating.push(candidate),
            Err(status) => diagnosis.refuse(slot, status),
        }
        if !non_violating.is_empty() && non_violating.len() + violating.len() >= limit {
            break;
        }
    }
    non_violating.extend(violating);
    (non_violating, diagnosis)
}

/// Removes all lower-priority pods from `node`, then reprieves as many as possible, highest
/// priority first. Models SelectVictimsOnNode.
fn select_victims(
    search: &Search<'_>,
    ctx: &Ctx<'_>,
    info: &NodeInfo,
) -> Result<Candidate, Status> {
    let node = &info.name;
    let priority = ctx.pod.priority();
    let lower_priority = info.pods().iter().filter(|pod| pod.priority < priority);
    let mut lower_priority: Vec<Victim> = lower_priority.map(|pod| Victim::of(ctx, pod)).collect();
    if lower_priority.is_empty() {
        return Err(Status::unresolvable(NO_VICTIMS));
    }
    let mut cache = ctx.cache.clone();
    lower_priority.iter().for_each(|victim| cache.take(victim.pod.uid, node));
    fits(search, ctx, &cache, node)?;
    lower_priority.shared_sort_by_key(Victim::importance);
    let (violating, non_violating) = split_by_pdb_violation(lower_priority, ctx.listers.budgets);
    let mut candidate = Candidate { node: node.clone(), victims: Vec::new(), violations: 0 };
    for (violates, victim) in violating
        .into_iter()
        .map(|v| (true, v))
        .chain(non_violating.into_iter().map(|v| (false, v)))
    {
        cache.put(victim.pod.clone(), node.clone());
        if fits(search, ctx, &cache, node).is_err() {
            cache.take(victim.pod.uid, node);
            candidate.violations += usize::from(violates);
            candidate.victims.push(victim);
        }
    }
    candidate.victims.shared_sort_by_key(Victim::importance);
    Ok(candidate)
}

/// Checks whether the pod fits on `node` in the hypothetical `cache`.
fn fits(search: &Search<'_>, ctx: &Ctx<'_>, cache: &Cache, node: &Str) -> Result<(), Status> {
    search.would_pass(&Ctx { cache, ..*ctx }, node)
}

/// Partitions pods, in order, into those whose eviction violates a PodDisruptionBudget and the
/// rest. Models filterPodsWithPDBViolation.
fn split_by_pdb_violation(pods: Vec<Victim>, budgets: &[Budget]) -> (Vec<Victim>, Vec<Victim>) {
    let mut allowed: Vec<i64> = budgets.iter().map(|budget| budget.allowed).collect();
    pods.into_iter().partition(|victim| {
        let mut violates = false;
        for (budget, allowed) in budgets.iter().zip(&mut allowed) {
            if budget.covers(&victim.pod) {
                *allowed -= 1;
                violates |= *allowed < 0;
            }
        }
        violates
    })
}

/// Picks the least disruptive candidate; the first wins a tie. Models pickOneNodeForPreemption.
fn pick_candidate(candidates: Vec<Candidate>) -> Option<Candidate> {
    // `min_by_key` returns the first minimum.
    candidates.into_iter().min_by_key(|candidate| {
        let victims = &candidate.victims;
        let highest = victims.first().map_or(i32::MIN, |victim| victim.pod.priority);
        let weight = |victim: &Victim| i64::from(victim.pod.priority) + (1 << 31);
        let sum: i64 = victims.iter().map(weight).sum();
        let important = victims.iter().filter(|victim| victim.pod.priority == highest);
        let earliest = important.map(|victim| victim.started).min();
        (candidate.violations, highest, sum, victims.len(), Reverse(earliest))
    })
}

impl Victim {
    fn of(ctx: &Ctx<'_>, pod: &Placed) -> Self {
        let object = ctx.listers.pods.get(&pod.key).and_then(|object| object.get::<Pod>());
        let started = object.and_then(|object| object.status.start_time);
        Self { pod: pod.clone(), started: started.unwrap_or(Timestamp(i64::MAX)) }
    }

    /// Returns a sort key that puts the most important pod first. Models
    /// pkg/scheduler/util/utils.go MoreImportantPod.
    fn importance(&self) -> (Reverse<i32>, Timestamp) {
        (Reverse(self.pod.priority), self.started)
    }
}

impl Budget {
    /// Parses a PodDisruptionBudget.
    pub fn of(budget: &Object) -> Self {
        let value = budget.to_value();
        let selector = LabelSelector::load(value.at_path(&["spec", "selector"]));
        let status = value.at("status");
        let disrupted = status.at("disruptedPods").as_map().into_iter().flat_map(Fields::iter);
        Self {
            namespace: budget.meta().namespace.clone(),
            selector: Selector::from(&selector),
            allowed: status.at("disruptionsAllowed").as_int().unwrap_or_default(),
            disrupted: disrupted.map(|(name, _)| name.clone()).collect(),
        }
    }

    fn covers(&self, pod: &Placed) -> bool {
        self.namespace == pod.key.namespace()
            && !self.selector.is_everything()
            && self.selector.matches(&pod.needs.label_values)
            && !self.disrupted.contains(pod.key.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cycle::{Algorithm, Verdict};
    use crate::framework::Listers;
    use crate::nominations::Nominations;
    use crate::plugins::DEFAULT;
    use crate::pod::PodInfo;
    use crate::testing::{cache, plain_node, pod};
    use orrery_api::types::PodStatus;
    use orrery_api::{Collection, Typed};
    use orrery_sim::Rng;

    /// Builds a pod that requests `cpu` CPUs; it is pending if `node` is empty.
    fn pod_requesting(name: &str, node: &str, cpu: u32, priority: i32) -> Typed<Pod> {
        pod(&format!(
            "{{metadata: {{name: {name}, labels: {{app: {name}}}}}, spec: {{nodeName: {node},
               priority: {priority},
               containers: [{{resources: {{requests: {{cpu: '{cpu}'}}}}}}]}}}}"
        ))
    }

    fn started(pod: Typed<Pod>, at: i64) -> Typed<Pod> {
        pod.with(|pod| {
            let start_time = Some(Timestamp(at));
            pod.status = PodStatus { start_time, ..PodStatus::default() }.into();
        })
    }

    /// Schedules `pod` on nodes a and b, which have 4 CPUs each and run `existing`. Returns the
    /// node and its victims, or the preemption failure message.
    fn preempt(
        pod: &Typed<Pod>,
        existing: &[Typed<Pod>],
        budgets: &[Budget],
    ) -> Result<String, String> {
        let cache = cache(&[plain_node("a", ""), plain_node("b", "")], existing);
        let empty = Collection::default();
        let pod = PodInfo::new(pod.clone());
        let pods = existing.iter().map(|pod| pod.object().clone()).collect();
        let listers = Listers { pods: &pods, budgets, ..Listers::of(&empty) };
        let ctx = Ctx { pod: &pod, cache: &cache, listers };
        let mut algorithm = Algorithm::new(DEFAULT, 0);
        let outcome = algorithm.schedule(ctx, &Nominations::default(), &mut Rng::new(1));
        let message = outcome.diagnosis.message();
        match outcome.verdict {
            Verdict::Unfit(Some(preemption)) => {
                let names: Vec<_> = preemption.victims.iter().map(|key| key.name()).collect();
                Ok(format!("{}: {}", preemption.node, names.join(" ")))
            }
            _ => Err(message.split_once("preemption: ").map_or(message.clone(), |(_, w)| w.into())),
        }
    }

    #[test]
    fn picks_the_least_disruptive_node() {
        let check = |existing: &[Typed<Pod>], expected: &str| {
            let victims = preempt(&pod_requesting("p", "''", 3, 100), existing, &[]);
            assert_eq!(victims.as_deref(), Ok(expected));
        };
        // The node with the lower-priority victim wins, whatever the victim count.
        let low = pod_requesting("low", "b", 4, 1);
        let high = pod_requesting("high", "a", 4, 9);
        check(&[high, low], "b: low");
        // Higher-priority pods are reprieved first.
        let three = [
            pod_requesting("x", "a", 2, 1),
            pod_requesting("y", "a", 1, 5),
            pod_requesting("z", "a", 1, 7),
        ];
        check(&[&three[..], &[pod_requesting("w", "b", 4, 100)]].concat(), "a: y x");
        // Fewer victims win at equal priority, because each term of the sum is offset to be
        // positive.
        let two = [pod_requesting("m", "a", 2, 3), pod_requesting("n", "a", 2, 3)];
        check(&[&two[..], &[pod_requesting("o", "b", 4, 3)]].concat(), "b: o");
        // The pod that started last is the victim in a tie.
        let old = started(pod_requesting("old", "a", 4, 3), 10);
        check(&[old, started(pod_requesting("young", "b", 4, 3), 20)], "b: young");
    }

    #[test]
    fn respects_pdbs_when_possible() {
        let budget = |allowed| Budget {
            namespace: "default".into(),
            selector: Selector::from_map(&[("app".into(), "low".into())].into_iter().collect()),
            allowed,
            disrupted: std::collections::BTreeSet::new(),
        };
        let existing = [pod_requesting("low", "a", 4, 1), pod_requesting("mid", "b", 4, 5)];
        let pod = pod_requesting("p", "''", 3, 100);
        for (allowed, expected) in [(1, "a: low"), (0, "b: mid")] {
            let victims = preempt(&pod, &existing, &[budget(allowed)]);
            assert_eq!(victims.as_deref(), Ok(expected), "{allowed}");
        }
        let only = [pod_requesting("low", "a", 4, 1), pod_requesting("top", "b", 4, 900)];
        assert_eq!(preempt(&pod, &only, &[budget(0)]).as_deref(), Ok("a: low"));
    }

    #[test]
    fn reports_why_preemption_fails() {
        let existing = [pod_requesting("x", "a", 4, 5), pod_requesting("y", "b", 2, 5)];
        let check = |pod: Typed<Pod>, expected: &str| {
            assert_eq!(preempt(&pod, &existing, &[]), Err(expected.into()));
        };
        check(
            pod_requesting("p", "''", 3, 5),
            "0/2 nodes are available: 2 No preemption victims found for incoming pod.",
        );
        check(
            pod_requesting("p", "''", 5, 9),
            "0/2 nodes are available: 2 Preemption is not helpful for scheduling.",
        );
        let never = pod_requesting("p", "''", 3, 9).with(|pod| {
            let mut spec = (*pod.spec).clone();
            spec.preemption_policy = Some("Never".into());
            pod.spec = spec.into();
        });
        check(never, "not eligible due to preemptionPolicy=Never.");
    }

    #[test]
    fn waits_for_earlier_victims_to_terminate() {
        let condition = "{type: DisruptionTarget, status: 'True', reason: PreemptionByScheduler}";
        let terminating = pod(&format!(
            "{{metadata: {{name: x, deletionTimestamp: x}}, status: {{conditions: [{condition}]}},
               spec: {{nodeName: a, priority: 1,
                       containers: [{{resources: {{requests: {{cpu: '4'}}}}}}]}}}}"
        ));
        let nominated = pod_requesting("p", "''", 3, 9).with(|pod| {
            let nominated_node_name = "a".into();
            pod.status = PodStatus { nominated_node_name, ..PodStatus::default() }.into();
        });
        let existing = [terminating, pod_requesting("y", "b", 4, 5)];
        let expected = "not eligible due to a terminating pod on the nominated node.";
        assert_eq!(preempt(&nominated, &existing, &[]), Err(expected.into()));
        assert_eq!(
            preempt(&pod_requesting("q", "''", 3, 9), &existing, &[]).as_deref(),
            Ok("a: x")
        );
    }
}

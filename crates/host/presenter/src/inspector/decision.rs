//! Explains a scheduling decision: the per-node filter and score results, and the deciding factor.

use smol_str::{SmolStr, format_smolstr};

use orrery_diagnosis::Shortage;
use orrery_i18n::diagnosis::amount;
use orrery_scheduler::explain::{self, Decided, OnNode};
use orrery_view::Bilingual;
use orrery_view::inspector::{Decision, NodeScore, NodeVerdict};
use orrery_view::story::{Deciding, Explanation};

/// Returns a decision as a table, with the plugins selected by `is_relevant`.
pub(crate) fn table(decision: &explain::Decision) -> Decision {
    let chosen = match &decision.result {
        Decided::Chosen(node) => Some(node),
        Decided::Unschedulable(..) => None,
    };
    let relevant: Vec<usize> =
        (0..decision.plugins.len()).filter(|at| is_relevant(decision, *at)).collect();
    let score = |scores: &[explain::PluginScore], at: usize| {
        i64::from(scores[at].normalized) * decision.plugins[at].1
    };
    let nodes = decision.verdicts.iter().map(|verdict| NodeScore {
        node: verdict.node.clone(),
        chosen: Some(&verdict.node) == chosen,
        verdict: match &verdict.verdict {
            OnNode::Only => NodeVerdict::Scored(vec![0; relevant.len()]),
            OnNode::Scored { scores, .. } => {
                NodeVerdict::Scored(relevant.iter().map(|at| score(scores, *at)).collect())
            }
            OnNode::Refused(rejection) => NodeVerdict::Refused(
                SmolStr::new_static(rejection.status.plugin),
                rejection_message(rejection),
            ),
        },
    });
    let message = match &decision.result {
        Decided::Unschedulable(message, _) => message.clone(),
        Decided::Chosen(_) => SmolStr::default(),
    };
    Decision {
        plugins: relevant.iter().map(|at| SmolStr::new_static(decision.plugins[*at].0)).collect(),
        nodes: nodes.collect(),
        message,
    }
}

/// Returns the one-sentence explanation of a decision.
pub(super) fn explanation(decision: &explain::Decision) -> Explanation {
    match &decision.result {
        Decided::Chosen(node) => {
            Explanation::Placed(node.clone(), decision.feasible, deciding_factor(decision, node))
        }
        Decided::Unschedulable(..) => {
            let lacking =
                |it: Shortage| Explanation::Lacking(it.resource, it.needs, it.node, it.free);
            Shortage::of(decision).map_or(Explanation::Unplaced(decision.evaluated), lacking)
        }
    }
}

/// Returns the filter plugin's message for a rejected node, with the free amounts, in English and
/// Korean.
fn rejection_message(rejection: &explain::Refused) -> Bilingual<SmolStr> {
    let message = rejection.status.message();
    if rejection.short_of.is_empty() {
        return [message.clone(), message];
    }
    let free = rejection.short_of.iter().map(|(resource, _, free)| {
        let free = amount(resource, *free);
        format!("{free} {resource}")
    });
    let free = free.collect::<Vec<_>>().join(", ");
    [format_smolstr!("{message} ({free} free)"), format_smolstr!("{message} (여유 {free})")]
}

/// Returns the factor that put `chosen` ahead of the runner-up.
pub(crate) fn deciding_factor(decision: &explain::Decision, chosen: &str) -> Deciding {
    match leading_plugin(decision, chosen) {
        Err(without_lead) => without_lead,
        Ok("PodTopologySpread") => Deciding::Spread,
        Ok("NodeResourcesBalancedAllocation") => Deciding::Balance,
        Ok("ImageLocality") => Deciding::Image,
        Ok("NodeResourcesFit") => Deciding::Emptiest,
        Ok(_) => Deciding::Preferred,
    }
}

/// Returns the plugin in whose score the chosen node leads most, or why it has no lead.
pub(crate) fn leading_plugin(
    decision: &explain::Decision,
    chosen: &str,
) -> Result<&'static str, Deciding> {
    if decision.feasible <= 1 {
        return Err(Deciding::OnlyOne);
    }
    let total = |verdict: &explain::NodeVerdict| match verdict.verdict {
        OnNode::Scored { total, .. } => Some(total),
        _ => None,
    };
    let others = decision.verdicts.iter().filter(|verdict| verdict.node != chosen);
    let next = others.filter_map(|verdict| total(verdict).map(|total| (total, verdict)));
    let (next_total, next) = next.max_by_key(|(total, _)| *total).ok_or(Deciding::OnlyOne)?;
    let chosen_total =
        decision.verdicts.iter().find(|verdict| verdict.node == chosen).and_then(total);
    if chosen_total == Some(next_total) {
        return Err(Deciding::Drawn);
    }
    let lead = |plugin: &str| {
        let of = |node: &str| decision.weighted(node, plugin).unwrap_or(0);
        of(chosen) - of(&next.node)
    };
    let best = decision.plugins.iter().map(|(plugin, _)| *plugin).max_by_key(|name| lead(name));
    best.ok_or(Deciding::Drawn)
}

/// Returns whether a score plugin is shown: its scores differ by node, or it is one of the three
/// main plugins.
fn is_relevant(decision: &explain::Decision, plugin: usize) -> bool {
    let mut scores = decision.verdicts.iter().filter_map(|verdict| match &verdict.verdict {
        OnNode::Scored { scores, .. } => Some(scores[plugin].normalized),
        _ => None,
    });
    let first = scores.next();
    let always = ["NodeResourcesFit", "NodeResourcesBalancedAllocation", "PodTopologySpread"];
    always.contains(&decision.plugins[plugin].0) || scores.any(|score| Some(score) != first)
}

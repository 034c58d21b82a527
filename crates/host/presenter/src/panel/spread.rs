//! *Why this spread?*: where a workload's pods are, and what the scheduler's decisions say of it.

use orrery_api::Object;
use orrery_cluster::Record;
use orrery_diagnosis::spread::{self, Spread as Measured};
use orrery_diagnosis::{Context, Remedy};
use orrery_i18n::{Texts, spread as texts};
use orrery_scheduler as scheduler;
use orrery_scheduler::explain::{Decided, Decision, NodeVerdict, OnNode, Refusal};
use orrery_view::spread::{Domain, Reason, Spread};
use orrery_view::story::Deciding;
use orrery_view::subject::ObjectId;

use crate::inspector::decision::leading_plugin;
use crate::names::{id_of, resource_of};

/// Maximum number of writes that are searched for decisions.
const WRITES_MAX: usize = 20_000;

/// Returns the spread of a workload, if one of its constraints no longer holds.
pub(super) fn broken(ctx: Context<'_>, workload: &Object) -> Option<Spread> {
    let template = orrery_app::Template::of(workload)?;
    if template.spec.topology_spread_constraints.is_empty() {
        return None;
    }
    Some(view(workload, &spread::measure(ctx, workload).filter(Measured::is_broken)?))
}

/// Returns the spread of a workload with its reasons.
pub(super) fn explained(ctx: Context<'_>, id: &ObjectId) -> Option<Spread> {
    let workload = ctx.get(resource_of(&id.kind)?, &id.namespace, &id.name)?;
    let measured = spread::measure(ctx, workload)?;
    let is_broken = measured.is_broken();
    let breach = is_broken.then(|| measured.breach(ctx)).flatten();
    let is_allowed = |counts: &Vec<[u32; 2]>| {
        !measured.is_uneven(&counts.iter().map(|it| it[0] + it[1]).collect::<Vec<u32>>())
    };
    let (fix, line) = match spread::remedy(ctx, workload, &measured).filter(|_| is_broken) {
        Some((label, Remedy::Run(line) | Remedy::Install { line, .. })) => {
            (Some(label), Some(line))
        }
        _ => (None, None),
    };
    Some(Spread {
        before: breach.and_then(|it| it.at_last_placement).filter(is_allowed),
        reasons: reasons(ctx, &measured.pods),
        recipe: crate::reruns::recipe(ctx.session?, id, line),
        fix,
        ..view(workload, &measured)
    })
}

fn view(workload: &Object, measured: &Measured<'_>) -> Spread {
    let domain = |it: &spread::Domain| Domain {
        name: it.name.clone(),
        nodes: it.nodes.clone(),
        pods: it.pods,
    };
    Spread {
        workload: id_of(workload),
        domains: measured.domains.iter().map(domain).collect(),
        colors: [0, 1],
        broken: measured.is_broken().then(|| measured.max_skew()),
        before: None,
        reasons: Vec::new(),
        recipe: Vec::new(),
        fix: None,
    }
}

/// Returns the decisions that placed these pods, as far as they are on record.
fn decisions<'a>(ctx: Context<'a>, pods: &[&Object]) -> Vec<&'a Decision> {
    let Some(records) = ctx.session.map(|it| it.timeline()) else { return Vec::new() };
    let mut found: Vec<&Decision> = Vec::new();
    for write in records.writes_before(ctx.cluster.next_record()).take(WRITES_MAX) {
        if let Some(Record::Scheduler(_, scheduler::Record::Decided(decision))) =
            records.get(write.origin.after).map(|it| &it.payload)
            && matches!(decision.result, Decided::Chosen(_))
            && pods.iter().any(|it| it.uid() == decision.uid)
            && found.iter().all(|it| it.uid != decision.uid)
        {
            found.push(decision);
        }
        if found.len() == pods.len() {
            break;
        }
    }
    found
}

fn reasons(ctx: Context<'_>, pods: &[&Object]) -> Vec<Reason> {
    let decisions = decisions(ctx, pods);
    let mut filters: Vec<Texts> = Vec::new();
    let mut scores: Vec<Texts> = Vec::new();
    for decision in &decisions {
        let start = filters.len();
        let refusals = decision.refusals.iter().filter(|it| !is_masters_taint(ctx, decision, it));
        for text in refusals.map(|it| of_filter(it.plugin)) {
            if !filters[start..].contains(&text) {
                filters.push(text);
            }
        }
        if let Decided::Chosen(node) = &decision.result {
            scores.push(of_score(leading_plugin(decision, node)));
        }
    }
    scores.resize(pods.len(), texts::UNKNOWN);
    let mut reasons: Vec<Reason> = Vec::new();
    for (texts, is_filter) in [(filters, true), (scores, false)] {
        for text in texts.into_iter().map(|it| it[ctx.lang]) {
            match reasons.iter_mut().find(|it| it.text == text) {
                Some(known) => known.pods += 1,
                None => reasons.push(Reason { pods: 1, text: text.to_owned(), is_filter }),
            }
        }
    }
    reasons
}

/// Returns whether a taint has ruled out masters alone, which are not in the picture.
fn is_masters_taint(ctx: Context<'_>, decision: &Decision, refusal: &Refusal) -> bool {
    let topology = ctx.cluster.topology();
    let is_refused_master = |it: &&NodeVerdict| {
        matches!(&it.verdict, OnNode::Refused(refused) if refused.status.plugin == refusal.plugin)
            && topology.host(&it.node).is_some_and(|host| topology.is_master(host))
    };
    refusal.plugin == "TaintToleration"
        && decision.verdicts.iter().filter(is_refused_master).count() >= refusal.nodes as usize
}

fn of_filter(plugin: &str) -> Texts {
    match plugin {
        "PodTopologySpread" => texts::BY_CONSTRAINT,
        "NodeAffinity" | "NodeName" => texts::BY_NODE_AFFINITY,
        "InterPodAffinity" => texts::BY_POD_AFFINITY,
        "TaintToleration" => texts::BY_TAINT,
        "NodeUnschedulable" => texts::BY_CORDON,
        "NodeResourcesFit" => texts::BY_ROOM,
        _ => texts::BY_OTHER,
    }
}

fn of_score(leading: Result<&str, Deciding>) -> Texts {
    match leading {
        Err(Deciding::OnlyOne) => texts::ONLY_ONE,
        Err(_) => texts::DRAWN,
        Ok("PodTopologySpread") => texts::FEWEST,
        Ok("NodeResourcesFit") => texts::EMPTIEST,
        Ok("NodeResourcesBalancedAllocation") => texts::BALANCED,
        Ok("ImageLocality") => texts::HAD_IMAGE,
        Ok("InterPodAffinity") => texts::POD_AFFINITY,
        Ok("NodeAffinity") => texts::NODE_AFFINITY,
        Ok("TaintToleration") => texts::SOFT_TAINT,
        Ok(_) => texts::OTHER_SCORE,
    }
}

//! The hops of the requests that a command line itself makes, as `curl` does.

use smol_str::ToSmolStr;

use orrery_addons as addons;
use orrery_cluster::{Component, Record, Session};
use orrery_sim::{RecordId, VecSet};
use orrery_view::walkthrough::{HopStep, Step, StepContent};

use crate::inspector::HIDDEN_REASON;
use crate::names::{component_location, hop_location, instant};
use crate::network::hop_texts::{hop_step, korean_verdict};
use crate::records;

/// Maximum number of triggers that are followed from a hop to the command.
const CAUSES_MAX: usize = 60;
/// Maximum number of hops that are read.
const HOPS_MAX: usize = 60;

/// Returns the steps of the hops that follow from the record of a command.
pub(super) fn of_line(session: &Session, entered: RecordId, hides_causes: bool) -> Vec<Step> {
    let timeline = session.timeline();
    let topology = session.cluster().topology();
    let mut caused = VecSet::from([entered]);
    let mut steps: Vec<Step> = Vec::new();
    for (id, record) in records::with_ids_since(session, entered) {
        let (location, mut hop) = match &record.payload {
            Record::Hop(host, hop) => {
                (hop_location(*host, hop, topology), hop_step(topology.name(*host), hop))
            }
            Record::Addon(host, addon) => {
                let addons::RecordKind::Served(verdict) = &addon.kind else { continue };
                let route = [verdict.to_smolstr(), korean_verdict(verdict)];
                (
                    component_location(Component::Addons(*host), topology),
                    HopStep::RouteChosen(route),
                )
            }
            _ => continue,
        };
        let earlier = |id: &RecordId| Some(timeline.get(*id)?.causes.trigger);
        let mut triggers = std::iter::successors(Some(id), earlier).take(CAUSES_MAX);
        if caused.len() > HOPS_MAX || !triggers.any(|it| caused.contains(&it)) {
            continue;
        }
        caused.insert(id);
        if let HopStep::NoResponse(reason) = &mut hop
            && hides_causes
        {
            *reason = HIDDEN_REASON;
        }
        if !steps.iter_mut().any(|step| merge(step, &hop)) {
            let at = instant(session.cluster(), record.time);
            let step = Step::new(at, record.position + 1, StepContent::Hop(hop));
            steps.push(Step { locations: vec![location], ..step });
        }
    }
    steps
}

/// Merges a hop into a step that says the same, or has other rules of the same node. Returns
/// whether it did.
fn merge(step: &mut Step, hop: &HopStep) -> bool {
    match (&mut step.content, hop) {
        (StepContent::Hop(HopStep::Forwarded(host, rules)), HopStep::Forwarded(same, more))
            if host == same =>
        {
            let new: Vec<_> = more.iter().filter(|it| !rules.contains(it)).cloned().collect();
            rules.extend(new);
            true
        }
        (StepContent::Hop(known), _) => known == hop,
        _ => false,
    }
}

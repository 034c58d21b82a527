//! The tiles of a card: one for each of a few pods, or else one for each node or each state.

use std::collections::BTreeSet;

use smol_str::{SmolStr, format_smolstr};

use orrery_api::types::Pod;
use orrery_api::{Object, Resource};
use orrery_app::Workload;
use orrery_i18n::app as texts;
use orrery_sim::SharedSort;
use orrery_view::app::{CardView, Tile, Words};
use orrery_view::owners::{Owners, SYSTEM_COLOUR};
use orrery_view::pod::PodDisplayState as State;

use super::untranslated;
use crate::map::picture::PictureTracker;
use crate::map::pods::{pod_view, status};

const TILES_MAX: usize = 3;
/// The states that get words, worst first.
const TROUBLES: [State; 4] = [State::Failed, State::Unknown, State::NotReady, State::Waiting];

fn is_serving(object: &Object) -> bool {
    object.meta().deletion_timestamp.is_none() && object.get().is_some_and(Pod::is_ready)
}

/// Returns the numbers of ready and of wanted pods; `None` for a workload that is meant to end.
pub(super) fn ready(workload: &Workload) -> Option<(usize, usize)> {
    let wanted = match workload.id.resource {
        Resource::DAEMONSETS => {
            workload.object.part("status").at("desiredNumberScheduled").as_int()
        }
        _ => workload.replicas,
    };
    Some((workload.pods.iter().filter(|it| is_serving(it)).count(), wanted?.try_into().ok()?))
}

/// The nodes whose pods may not be what their status says.
#[derive(PartialEq, Default)]
pub(super) struct LostNodes {
    pub off: BTreeSet<SmolStr>,
    pub silent: BTreeSet<SmolStr>,
}

#[derive(Clone, Copy)]
struct Member<'a> {
    object: &'a Object,
    pod: &'a Pod,
    state: State,
    is_cut_off: bool,
}

/// Says what is wrong with a pod: its node, or else its status and its restarts.
fn trouble(member: Member<'_>, lost: &LostNodes) -> Words {
    let Member { object, pod, state, is_cut_off } = member;
    let node = &pod.spec.node_name;
    let headline = match state {
        _ if lost.off.contains(node) => return texts::node_is_off(node).brief_in_both(),
        _ if is_cut_off => return texts::node_is_silent(node).brief_in_both(),
        State::NotReady => SmolStr::new_static("NotReady"),
        _ => status(object, pod).1,
    };
    let statuses = pod.status.init_container_statuses.iter();
    let mut statuses = statuses.chain(pod.status.container_statuses.iter());
    let restart = statuses.find_map(|status| {
        let ended = status.last_state.terminated.as_ref().filter(|_| !status.ready)?;
        let count = status.restart_count.into();
        let text = match headline.ends_with(ended.reason.as_str()) {
            true => texts::restart_count(count),
            false => texts::restarts(&ended.reason, count),
        };
        Some(text.brief_in_both().map(|text| format_smolstr!("{headline} · {text}")))
    });
    restart.unwrap_or_else(|| untranslated(&headline))
}

/// Groups pods by state, and also by node if that gives few enough groups.
fn groups<'a>(members: &[Member<'a>], is_by_node: bool) -> Vec<Vec<Member<'a>>> {
    let mut all: Vec<Vec<Member<'a>>> = Vec::new();
    for member in members {
        let is_alike = |other: &Member<'_>| {
            other.state == member.state
                && other.is_cut_off == member.is_cut_off
                && (!is_by_node || other.pod.spec.node_name == member.pod.spec.node_name)
        };
        match all.iter().position(|group| members.len() > TILES_MAX && is_alike(&group[0])) {
            Some(at) => all[at].push(*member),
            None if is_by_node && all.len() == TILES_MAX => return groups(members, false),
            None => all.push(vec![*member]),
        }
    }
    all
}

fn tile(group: &[Member<'_>], pictures: &PictureTracker) -> Tile {
    let Member { object, pod, is_cut_off, .. } = group[0];
    let mut pod = pod_view(object, pod, pictures.keys(), &mut Owners::default());
    pod.owner.slot = if pod.is_system() { SYSTEM_COLOUR } else { pictures.color_of(&pod.owner.id) };
    pod.is_last_reported = is_cut_off;
    let nodes = group.iter().map(|it| &it.pod.spec.node_name).filter(|node| !node.is_empty());
    Tile { pod, count: group.len(), nodes: nodes.collect::<BTreeSet<_>>().len() }
}

/// Gives a card the tiles of its pods, and says what is wrong with the worst.
pub(super) fn add(
    card: &mut CardView,
    pods: &[Object],
    lost: &LostNodes,
    pictures: &PictureTracker,
) {
    let mut members = Vec::new();
    for object in pods {
        let Some(pod) = object.get::<Pod>() else { continue };
        let node = &pod.spec.node_name;
        let is_cut_off = lost.off.contains(node) || lost.silent.contains(node);
        let state = match is_serving(object) {
            true if is_cut_off => State::Unknown,
            true => State::Ready,
            false => status(object, pod).0,
        };
        members.push(Member { object, pod, state, is_cut_off });
    }
    let worst = TROUBLES.iter().find_map(|state| members.iter().find(|it| it.state == *state));
    card.trouble = worst.map(|member| trouble(*member, lost));
    card.tiles = groups(&members, true).iter().map(|group| tile(group, pictures)).collect();
    card.tiles.shared_sort_by_key(|tile| tile.pod.node.clone());
}

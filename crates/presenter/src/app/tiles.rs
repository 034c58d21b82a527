//! The tiles of a card: one for each of a few pods, or else one for each state.

use smol_str::{SmolStr, format_smolstr};

use orrery_api::types::Pod;
use orrery_api::{Object, Resource};
use orrery_app::Workload;
use orrery_i18n::app as texts;
use orrery_view::app::{Tile, Words};
use orrery_view::pod::PodDisplayState as State;
use orrery_view::subject::ObjectId;

use super::untranslated;

/// The most pods that have a tile each, and the most whose tiles have names.
const SINGLE_MAX: usize = 6;
const NAMED_MAX: usize = 3;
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

/// Returns a pod's restarts, with their reason unless the `headline` has it, or else its name.
fn detail(object: &Object, pod: &Pod, headline: &str) -> Words {
    let statuses = pod.status.init_container_statuses.iter();
    let mut statuses = statuses.chain(pod.status.container_statuses.iter());
    let restart = statuses.find_map(|status| {
        let ended = status.last_state.terminated.as_ref().filter(|_| !status.ready)?;
        let count = status.restart_count.into();
        let text = match headline.ends_with(ended.reason.as_str()) {
            true => texts::restart_count(count),
            false => texts::restarts(&ended.reason, count),
        };
        Some(text.brief_in_both())
    });
    restart.unwrap_or_else(|| untranslated(object.name()))
}

/// Returns the end of a pod's name. An ordinal keeps its hyphen, or it would read as a count.
fn suffix(name: &str) -> SmolStr {
    match name.rsplit_once('-') {
        Some((_, end)) if end.len() > 2 => end.into(),
        Some((_, end)) if name.len() > 6 => format_smolstr!("…-{end}"),
        _ => name.into(),
    }
}

pub(super) fn of(pods: &[Object], stopped_nodes: &[SmolStr]) -> Vec<Tile> {
    let is_off = |pod: &Pod| stopped_nodes.contains(&pod.spec.node_name);
    let mut states = Vec::new();
    for object in pods {
        let Some(pod) = object.get::<Pod>() else { continue };
        let state = match is_serving(object) {
            true if is_off(pod) => State::Unknown,
            true => State::Ready,
            false => crate::pods::status(object, pod).0,
        };
        states.push((object, pod, state));
    }
    let trouble = TROUBLES.into_iter().find(|state| states.iter().any(|it| it.2 == *state));
    let is_counted = trouble.is_some() || pods.len() > SINGLE_MAX;
    let mut tiles: Vec<Tile> = Vec::new();
    for (object, pod, state) in states {
        if let Some(tile) = tiles.iter_mut().find(|tile| is_counted && tile.state == state) {
            tile.count += 1;
            continue;
        }
        let is_worst = Some(state) == trouble;
        let suffix = (!is_counted && pods.len() <= NAMED_MAX).then(|| suffix(object.name()));
        let status = match state {
            State::NotReady => SmolStr::new_static("NotReady"),
            _ => crate::pods::status(object, pod).1,
        };
        let detail = is_worst.then(|| match is_off(pod) {
            true => texts::node_is_off(&pod.spec.node_name).brief_in_both(),
            false => detail(object, pod, &status),
        });
        let tile = Tile {
            pod: ObjectId::pod(object.namespace(), object.name()),
            count: 1,
            state,
            status,
            suffix: suffix.unwrap_or_default(),
            detail,
        };
        tiles.insert(if is_worst { 0 } else { tiles.len() }, tile);
    }
    tiles
}

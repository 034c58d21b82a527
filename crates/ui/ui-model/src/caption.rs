//! The caption's sentence on the state of the user's pods.
//!
//! Invariant: it is derived from the picture that the map draws, so the two agree.

use orrery_i18n::{Message, caption as texts};
use orrery_view::picture::Picture;
use orrery_view::pod::{PodDisplayState, PodView};
use orrery_view::rollout::{Rollout, Rollouts};
use orrery_view::story::{Sentence, TextSpan};

/// The sentences on the user's pods.
pub struct PodsState {
    /// How many are ready, if that can be said.
    pub count: Option<Message>,
    /// One pod or workload that the count alone would not explain.
    pub problem: Option<Message>,
}

/// Describes the user's pods; `None` if there are none, and no workload wants any.
pub fn pods_state(picture: &Picture, rollouts: &Rollouts) -> Option<PodsState> {
    let has_ended = |pod: &&PodView| {
        matches!(pod.look, PodDisplayState::Succeeded | PodDisplayState::Terminating)
    };
    let own = picture.pods.values().filter(|pod| !pod.is_system());
    let (ended, pods): (Vec<&PodView>, Vec<&PodView>) = own.partition(has_ended);
    // A count would call a pod ready that may be dead.
    if let Some(pod) = pods.iter().find(|pod| pod.is_last_reported) {
        return Some(PodsState { count: None, problem: Some(texts::is_silent(&pod.name)) });
    }
    let wanted = wanted(picture, &pods);
    let total = pods.len().max(wanted);
    let problem = problem(picture, &pods);
    if total == 0 {
        let count = ended.last().map(|pod| texts::has_status(&pod.name, &pod.status));
        return (count.is_some() || problem.is_some()).then_some(PodsState { count, problem });
    }
    let ready = pods.iter().filter(|pod| pod.look == PodDisplayState::Ready).count();
    let count = match (rollouts.in_progress.first(), ready) {
        (Some(rollout), _) => rolling_out(rollout, rollouts, &pods),
        _ if pods.len() > wanted => texts::too_many(pods.len(), wanted),
        _ if ready == total => all_ready(&pods),
        (_, 0) if total == 1 => texts::NONE_READY.into(),
        (_, 0) => texts::none_ready_of(total),
        (_, 1) => texts::first_ready(total),
        _ => texts::some_ready(ready, total),
    };
    Some(PodsState { count: Some(count), problem })
}

/// Counts the replicas that workloads want, and the pods of Jobs, of custom resources and of no
/// workload.
fn wanted(picture: &Picture, pods: &[&PodView]) -> usize {
    let workloads = picture.objects.values().filter(|it| it.slot.is_some());
    let counts = workloads.filter(|it| it.id.keeps_pods()).filter_map(|it| it.ready);
    let replicas = counts.map(|(_, wanted)| wanted as usize);
    let others = pods.iter().filter(|pod| !pod.owner.id.keeps_pods()).count();
    replicas.fold(others, usize::saturating_add)
}

fn all_ready(pods: &[&PodView]) -> Message {
    match pods {
        [pod] => texts::one_ready(&pod.name, pod.node.as_deref().unwrap_or_default()),
        [first, others @ ..] if others.iter().all(|pod| pod.owner.id == first.owner.id) => {
            texts::all_ready_of(pods.len(), &first.owner.id.name)
        }
        _ => texts::all_ready(pods.len()),
    }
}

fn rolling_out(rollout: &Rollout, rollouts: &Rollouts, pods: &[&PodView]) -> Message {
    let own = pods.iter().filter(|pod| pod.owner.id == rollout.workload);
    let ready = own.filter(|pod| pod.look == PodDisplayState::Ready);
    let old = ready.filter(|pod| rollouts.revision(&pod.id).is_some_and(|it| it.is_old)).count();
    texts::rolling_out(&rollout.workload.name, rollout.ready, old, rollout.wanted)
}

/// Names one pod or workload that the count alone would not explain.
fn problem(picture: &Picture, pods: &[&PodView]) -> Option<Message> {
    if let Some(pod) = pods.iter().find(|pod| pod.look == PodDisplayState::Failed) {
        return Some(texts::has_status(&pod.name, &pod.status));
    }
    if let Some(pod) = pods.iter().find(|pod| pod.node.is_none() && !pod.message.is_empty()) {
        return Some(texts::has_no_node(&pod.name));
    }
    let refused = picture.objects.values().find(|it| it.uncreated.is_some())?;
    Some(texts::lacks_pods(&refused.id.name))
}

/// Splits a text in which backticks enclose what is emphasized.
pub fn emphasized(text: &str) -> Sentence {
    let span = |(at, part): (usize, &str)| match at % 2 {
        0 => TextSpan::Text(part.into()),
        _ => TextSpan::Strong(part.into()),
    };
    text.split('`').enumerate().map(span).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pods_of_a_custom_resource_are_not_too_many() {
        let mut picture = orrery_view::sample::teaching();
        picture.objects.clear();
        picture.pods.values_mut().for_each(|pod| pod.owner.id.kind = "Website".into());
        let count = pods_state(&picture, &Rollouts::default()).unwrap().count.unwrap();
        let text = count.brief(orrery_i18n::Lang::En);
        assert!(text.contains("ready") && !text.contains("wanted"), "{text}");
    }

    #[test]
    fn the_pods_of_a_silent_node_are_not_called_ready() {
        let mut picture = orrery_view::sample::teaching();
        picture.pods.values_mut().for_each(|pod| pod.is_last_reported = true);
        let state = pods_state(&picture, &Rollouts::default()).unwrap();
        let text = state.problem.unwrap().brief(orrery_i18n::Lang::En);
        assert!(text.contains("out of date") && state.count.is_none(), "{text}");
    }
}

//! The caption of a step or an event that the user has gone to.

use orrery_i18n::{caption as texts, in_each, story};
use orrery_ui_model::caption::emphasized;
use orrery_view::beat::BeatKind;
use orrery_view::caption::{Caption, CaptionButton, CaptionKind};
use orrery_view::close_up::Component;
use orrery_view::flight::StepView;
use orrery_view::subject::Subject;
use orrery_view::walkthrough::Step;

use crate::walkthrough::ShownStep;

pub(super) fn of_step(shown: &ShownStep) -> Caption {
    let step = &shown.step;
    let text = match step.story() {
        Some(content) => content.text.clone(),
        None => in_each(|lang| story::step(&step.content, lang)),
    };
    Caption {
        kind: if step.is_failure() { CaptionKind::FailedStep } else { CaptionKind::Step },
        text,
        number: Some((shown.at + 1, shown.total)),
        buttons: buttons(shown),
    }
}

fn buttons(shown: &ShownStep) -> Vec<CaptionButton> {
    match shown.subject {
        Subject::Write(revision) => {
            vec![CaptionButton::SingleMessages(revision), CaptionButton::OpenRaft]
        }
        Subject::WriteMessages(_) => vec![CaptionButton::OpenRaft],
        _ => {
            let revision = shown.step.story().and_then(|it| it.revision);
            let more = button(&shown.step, shown.at + 1 == shown.total);
            more.into_iter().chain(revision.map(CaptionButton::InsideEtcd)).collect()
        }
    }
}

/// Returns the button that says more about a step, if there is more.
fn button(step: &Step, is_last: bool) -> Option<CaptionButton> {
    let Some(content) = step.story() else { return Some(CaptionButton::AllSteps) };
    if let Some(object) = content.objects.first().filter(|_| content.is_failure && is_last) {
        return Some(CaptionButton::Why(object.clone()));
    }
    if content.is_of_masters {
        return Some(CaptionButton::AllSteps);
    }
    if let Some(node) = &content.chosen_node {
        return Some(CaptionButton::WhyNode(node.clone()));
    }
    let component = match step.locations.iter().find_map(Component::at) {
        // A controller is known by what it writes.
        Some(Component::Controller(_)) => {
            let has = |kind: BeatKind| step.beats.iter().any(|it| it.kind == kind);
            let has_counted = has(BeatKind::Watch) && has(BeatKind::Conclusion);
            match content.objects.first().map(|it| it.kind.as_str()) {
                Some("Pod") if has_counted => Some(Component::controller("ReplicaSet")),
                Some("ReplicaSet") => Some(Component::controller("Deployment")),
                Some("EndpointSlice") => Some(Component::controller("Service")),
                Some("Node") => Some(Component::NodeController),
                _ => None,
            }
        }
        None if !step.beats.is_empty() && content.recap.is_empty() && !content.is_failure => {
            Some(Component::Apiserver)
        }
        component => component,
    };
    Some(component.map_or(CaptionButton::AllSteps, CaptionButton::LookInside))
}

pub(super) fn of_event(step: &StepView, kind: CaptionKind) -> Caption {
    let pod = step.changed.first().and_then(|it| it.object());
    let text = in_each(|lang| {
        let Some(event) = &step.deed else { return Vec::new() };
        let mut sentence = story::event(event, lang);
        if let Some(pod) = pod.filter(|_| event.omits_its_pod()) {
            sentence.extend(emphasized(&texts::of_pod(&pod.name).brief(lang)));
        }
        sentence
    });
    Caption { kind, text, ..Caption::default() }
}

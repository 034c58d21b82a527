//! Gives the steps of a story the lines of the manifest that matter to them.

use orrery_api::{self as api, Resource};
use orrery_cluster::Session;
use orrery_view::source_line::SourceLine;
use orrery_view::walkthrough::{Step, StepContent};

use crate::narrator::{Act, Action, Outline, stored};
use crate::source_line;

/// Marks the steps that `outline` has made.
pub(super) fn mark(session: &Session, outline: &Outline<'_>, steps: &mut [Step]) {
    let own = steps.iter_mut().skip(usize::from(outline.has_prologue()));
    for (step, scene) in own.zip(&outline.scenes) {
        if let StepContent::Story(content) = &mut step.content {
            content.line = line_of(session, &scene.act);
        }
    }
}

fn line_of(session: &Session, act: &Act) -> Option<SourceLine> {
    let workload = stored(session.cluster(), &act.workload)?;
    let of_container = |field: &str| {
        let mut path = match workload.resource() {
            Resource::PODS => keys(&["spec", "containers"]),
            _ => keys(&["spec", "template", "spec", "containers"]),
        };
        path.extend([api::Step::Index(0), api::Step::Key(field.into())]);
        path
    };
    let path = match act.action {
        Action::Created if act.is_by_user() => keys(&["metadata"]),
        Action::Created if act.is_about_pod() => keys(&["spec", "template"]),
        Action::Created if act.object.id.kind == "ReplicaSet" => keys(&["spec", "replicas"]),
        Action::Scheduled(_) | Action::Unschedulable(_) => of_container("resources"),
        Action::Pulling(_) | Action::PullFailed(_) | Action::Started(_) => of_container("image"),
        Action::Ready | Action::Unready if act.is_about_pod() => of_container("readinessProbe"),
        _ => return None,
    };
    source_line::find(session, workload, &path)
}

fn keys(path: &[&str]) -> Vec<api::Step> {
    path.iter().map(|key| api::Step::Key((*key).into())).collect()
}

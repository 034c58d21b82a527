//! The next things to try with an application. Each is offered only while it would work.

use orrery_api::{Key, Resource};
use orrery_cluster::Command;
use orrery_diagnosis::applied::creates_objects;
use orrery_i18n::{Lang, Texts, application as texts, shorten};
use orrery_sim::Duration;
use orrery_ui_model::actions::MenuAction;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::operations;
use orrery_ui_model::panel::{Block, ButtonAction};
use orrery_view::pod::{PodDisplayState, PodView};
use orrery_view::story::Fault;
use orrery_view::subject::{ObjectId, Subject, is_system_namespace};
use orrery_view::traffic::Target;

use super::application::show_failure;
use crate::names::resource_of;
use crate::presenter::Presenter;

/// Maximum number of pods, and of commands, that are searched.
const SEARCHED_MAX: usize = 200;
/// Maximum number of characters shown of a command that has run.
const COMMAND_MAX: usize = 80;

impl Presenter {
    pub(super) fn suggestions(&self, lang: Lang, has_problems: bool) -> Vec<Block> {
        let mut blocks = Vec::new();
        let mut add = |label: Texts, command: String, action: ButtonAction| {
            blocks.push(Block::Suggestion { label: label[lang].into(), command, action });
        };
        let picture = self.pictures.current();
        let traffic = self.traffic.view();
        // An entry takes no users while it lacks its controller.
        let is_usable = |it: &&Target| {
            !matches!(it.id.kind.as_str(), "Ingress" | "HTTPRoute")
                || !has_problems && self.addons_serve()
        };
        let target = traffic.targets.iter().find(is_usable);
        let front = traffic.targets.iter().find(|it| it.id.kind == "Service");
        let rank = |pod: &&PodView| {
            let is_in_front = front.is_some_and(|it| it.id.name == pod.owner.id.name);
            (pod.look != PodDisplayState::Ready, !is_in_front)
        };
        let pods = picture.pods.values().filter(|pod| !pod.is_system());
        let Some(pod) = pods.take(SEARCHED_MAX).min_by_key(rank) else { return Vec::new() };

        if let Some((number, line)) = self.creation_of(&pod.owner.id) {
            let trace = Intent::Select(Some(Subject::Command(number as u32)));
            add(texts::TRACE, shorten(line, COMMAND_MAX), ButtonAction::Send(trace));
        }
        let id = ObjectId::new("Pod", &pod.namespace, &pod.name);
        let describe = format!("kubectl describe {id}{}", id.namespace_flag());
        add(texts::ZOOM, describe, ButtonAction::Send(Intent::Zoom(Some(id))));
        let is_ready = pod.look == PodDisplayState::Ready;
        if let Some(Target { start, .. }) = target.filter(|_| is_ready && traffic.stream.is_none())
        {
            add(texts::SEND_USERS, start.clone(), ButtonAction::Send(Intent::Run(start.clone())));
        }
        let mut items = operations::of(picture, &pod.owner.id.clone().into(), lang);
        if let Some(node) = pod.node.as_ref().filter(|_| is_ready) {
            items.extend(operations::of(picture, &Subject::node(node), lang));
        }
        for item in items {
            match item.act {
                MenuAction::AskImages(id, images) => {
                    add(texts::UPDATE, item.command, ButtonAction::AskImages(id, images));
                }
                MenuAction::Send(stop @ Intent::Fault(Fault::StopHost(_))) => {
                    add(texts::STOP_NODE, item.command, ButtonAction::Send(stop));
                }
                _ => {}
            }
        }
        let failed = self.session.cluster().steady_traffic().history.failed;
        if failed > 0 && !has_problems {
            add(texts::SHOW_FAILURE, "traffic report".into(), show_failure(failed));
        }
        blocks
    }

    /// Returns whether each Service of an add-on has a ready pod.
    fn addons_serve(&self) -> bool {
        let cluster = self.session.cluster();
        let services = cluster.collection(Resource::SERVICES).into_iter().flat_map(|it| it.iter());
        let mut addons = services.filter(|it| is_system_namespace(it.namespace()));
        addons.all(|it| !cluster.ready_endpoints(&it.key()).is_empty())
    }

    /// Returns the command that created a workload, with its index.
    fn creation_of(&self, id: &ObjectId) -> Option<(usize, &str)> {
        let all = self.session.cluster().collection(resource_of(&id.kind)?)?;
        let created = all.get(&Key::new(&id.namespace, &id.name))?.meta().creation_timestamp?;
        // Creation times are whole seconds.
        let until = created.time() + Duration::from_secs(1);
        let done = self.session.done();
        let before = &done[..done.partition_point(|it| it.at.time < until)];
        before.iter().enumerate().rev().take(SEARCHED_MAX).find_map(|(number, issued)| {
            let Command::Type { line } = &*issued.command else { return None };
            // Another shell may have created something else in the same second.
            let signs = [id.name.as_str(), " -f", " --filename", " -k", " --kustomize", "helm "];
            let may_be_its = signs.iter().any(|sign| line.contains(*sign));
            (may_be_its && creates_objects(line)).then_some((number, line.as_str()))
        })
    }
}

//! The next things to try with an application. Each is offered only while it would work.

use orrery_api::Resource;
use orrery_api::types::Service;
use orrery_cluster::Session;
use orrery_i18n::{
    Lang, chrome, inspector as texts, operations as operations_texts, pod_card, traffic,
};
use orrery_sim::Duration;
use orrery_terminal::results::{Effect, Write};
use orrery_ui_model::actions::{MenuAction, MenuItem};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::operations;
use orrery_ui_model::panel::{Block, ButtonAction};
use orrery_view::picture::Picture;
use orrery_view::pod::{PodDisplayState, PodView};
use orrery_view::subject::{ObjectId, Subject, is_system};
use orrery_view::traffic::{Target, TrafficView};

use crate::lookup::{all_served, served};
use crate::map::rollouts::revisions_of;

/// Maximum number of pods, and of commands, that are searched.
const SEARCHED_MAX: usize = 200;

/// What the suggestions are chosen from.
#[derive(Clone, Copy)]
pub(crate) struct Suggester<'a> {
    pub session: &'a Session,
    pub picture: &'a Picture,
    pub traffic: &'a TrafficView,
    pub lang: Lang,
    pub is_in_lesson: bool,
    /// Whether the cluster lacks something that the application needs.
    pub has_needs: bool,
}

impl Suggester<'_> {
    /// Returns the suggestions for a workload, or for the whole application.
    pub(super) fn block(&self, workload: Option<&ObjectId>, has_problems: bool) -> Option<Block> {
        let lang = self.lang;
        let pod = self.pod_of(workload);
        let mut buttons = Vec::new();
        if pod.is_some_and(|pod| self.can_send_users(workload, pod, has_problems)) {
            let send = ButtonAction::SendUsers(workload.cloned());
            buttons.push((traffic::SEND_USERS[lang].to_owned(), send));
        }
        buttons.extend(workload.into_iter().flat_map(|id| self.operations(id)));
        let created = workload.or(pod.map(|pod| &pod.owner.id)).filter(|_| !self.is_in_lesson);
        if let Some(number) = created.and_then(|id| self.creation_of(id)) {
            let trace = Intent::Select(Some(Subject::Command(number as u32)));
            buttons.push((chrome::TRACE[lang].to_owned(), ButtonAction::Send(trace)));
        }
        if let Some(pod) = pod {
            let zoom = Intent::Zoom(Some(pod.object()));
            buttons.push((pod_card::ZOOM[lang].to_owned(), ButtonAction::Send(zoom)));
        }
        let advice = match buttons.first()?.1 {
            _ if has_problems || self.is_in_lesson => "",
            ButtonAction::SendUsers(_) => texts::TRY_USERS[lang],
            ButtonAction::AskImages(..) if self.traffic.stream.is_some() => texts::TRY_UPDATE[lang],
            _ => "",
        };
        Some(Block::Suggestions(advice.to_owned(), buttons))
    }

    /// Returns a pod, if possible one that is ready and that users reach first.
    fn pod_of(&self, workload: Option<&ObjectId>) -> Option<&PodView> {
        let front = self.traffic.targets.iter().find(|it| it.id.kind == "Service");
        let rank = |pod: &&PodView| {
            let is_in_front = front.is_some_and(|it| it.id.name == pod.owner.id.name);
            (pod.look != PodDisplayState::Ready, !is_in_front)
        };
        let pods = self.picture.pods.values().filter(|pod| match workload {
            Some(id) => pod.owner.id == *id || pod.controller.as_ref() == workload,
            None => !pod.is_system(),
        });
        pods.take(SEARCHED_MAX).min_by_key(rank)
    }

    fn can_send_users(
        &self,
        workload: Option<&ObjectId>,
        pod: &PodView,
        has_problems: bool,
    ) -> bool {
        let reaches =
            |it: &&Target| workload.is_none_or(|id| it.id == *id || it.workloads.contains(id));
        let Some(target) = self.traffic.targets.iter().find(reaches) else { return false };
        // An entry takes no users while it lacks its controller.
        let is_entry = matches!(target.id.kind.as_str(), "Ingress" | "HTTPRoute");
        let service = served(self.session.cluster(), &target.id).and_then(|it| it.get::<Service>());
        let is_balanced = service.is_some_and(|it| it.spec.kind == "LoadBalancer");
        let has_ready_pod = |id: &ObjectId| {
            let mut pods = self.picture.pods.values();
            pods.any(|it| it.owner.id == *id && it.look == PodDisplayState::Ready)
        };
        // A second Service would hide that the user's own selects nothing.
        let selects_nothing = |it: &Target| it.id.kind == "Service" && it.workloads.is_empty();
        let would_hide = target.needs_service && self.traffic.targets.iter().any(selects_nothing);
        self.traffic.stream.is_none()
            && !would_hide
            && (target.workloads.is_empty() || target.workloads.iter().any(has_ready_pod))
            && pod.look == PodDisplayState::Ready
            && !pod.is_system()
            && !(is_entry && has_problems)
            && (!is_entry && !is_balanced || self.addons_serve())
    }

    /// Returns a workload's operations, but for Scale, which is a slider.
    fn operations(&self, id: &ObjectId) -> Vec<(String, ButtonAction)> {
        let revisions = revisions_of(self.session.cluster(), id);
        let has_history = revisions.is_some_and(|it| it.kept.len() > 1);
        let button = |MenuItem { label, act, .. }| match act {
            _ if !has_history && label == operations_texts::ACTION_ROLLOUT_UNDO[self.lang] => None,
            MenuAction::AskReplicas(..) => None,
            MenuAction::AskImages(id, images) => Some((label, ButtonAction::AskImages(id, images))),
            MenuAction::Send(intent) => Some((label, ButtonAction::Send(intent))),
        };
        let items = operations::of(self.picture, &id.clone().into(), self.lang);
        items.into_iter().filter_map(button).collect()
    }

    /// Returns whether the add-ons have started, and each of their Services has a ready pod.
    fn addons_serve(&self) -> bool {
        let cluster = self.session.cluster();
        let services = all_served(cluster, Resource::SERVICES);
        let mut addons = services.filter(|it| is_system(it.namespace(), it.name()));
        // MetalLB's speakers have no Service. The cluster's own pods are no add-on to wait for.
        let is_starting = |pod: &PodView| {
            let is_early = matches!(pod.look, PodDisplayState::Waiting | PodDisplayState::NotReady);
            is_early && pod.is_system() && pod.namespace != "kube-system"
        };
        addons.all(|it| !cluster.ready_endpoints(&it.key()).is_empty())
            && !self.picture.pods.values().any(is_starting)
    }

    /// Returns the index of the command that created a workload.
    fn creation_of(&self, id: &ObjectId) -> Option<usize> {
        let object = served(self.session.cluster(), id)?;
        let created = object.meta().creation_timestamp?;
        // Creation times are whole seconds.
        let until = created.time() + Duration::from_secs(1);
        let done = self.session.done();
        let before = &done[..done.partition_point(|it| it.at.time < until)];
        before.iter().enumerate().rev().take(SEARCHED_MAX).find_map(|(number, issued)| {
            let mut writes = self.session.run_of(&issued.command)?.results.writes().iter();
            let is_its =
                |write: &Write| write.resource == object.resource() && write.key == object.key();
            writes.any(|it| is_its(it) && it.effect == Effect::Created).then_some(number)
        })
    }
}

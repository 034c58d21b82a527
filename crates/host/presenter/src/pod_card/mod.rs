//! The inside of pods, built only while the page asks: details for the map, and one close-up.
//!
//! `source` gathers what the API and the kubelet know of a pod. `containers`, `probes`, `env`,
//! `volumes` and `endpoints` each convert a part of that. `close_up` adds the `headline` and
//! `milestones`.
//!
//! A card shows the CPU of the last whole second, while `kubectl top` averages over a longer time.
//! Plots and probe results cover only the present container.

mod close_up;
mod containers;
mod endpoints;
mod env;
mod headline;
mod milestones;
mod probes;
mod source;
mod volumes;

use std::sync::Arc;

use orrery_protocol::host::Change;
use orrery_sim::VecMap;
use orrery_view::pod::PodId;
use orrery_view::pod_card::PodCardView;
use orrery_view::subject::ObjectId;
use orrery_view::timebar::LanesView;

use self::close_up::Zoom;
use self::source::{Source, stored_pod};
use crate::context::{Context, UPDATE_CYCLE};

/// The most pods with details, which is more than a screen has room for.
const DETAILS_MAX: usize = 120;
/// Number of frames between updates of a system pod, which the map usually hides.
const SYSTEM_CYCLE: u64 = 5 * UPDATE_CYCLE;
/// Number of frames between updates of the close-up.
const CLOSE_UP_CYCLE: u64 = UPDATE_CYCLE / 2;

/// What the page has asked for, and what it has.
#[derive(Default)]
pub(crate) struct PodCards {
    pub is_wanted: bool,
    pub wants_env: bool,
    sent: VecMap<PodId, Arc<PodCardView>>,
    zoom: Option<Zoom>,
}

impl PodCards {
    /// Forgets the session's pods, and returns the changes that remove them from the page.
    pub(crate) fn reset(&mut self) -> Vec<Change> {
        let sent = std::mem::take(&mut self.sent);
        let closed = self.zoom.take().map(|_| Change::CloseUp(None));
        sent.keys().map(|id| Change::PodCard(id.clone(), None)).chain(closed).collect()
    }

    /// Adds the zoomed pod's milestones to the timeline.
    pub(crate) fn mark(&self, mut lanes: Arc<LanesView>) -> Arc<LanesView> {
        if let Some(zoom) = &self.zoom {
            zoom.milestones.mark(Arc::make_mut(&mut lanes));
        }
        lanes
    }

    pub(super) fn zoom(&mut self, target: Option<ObjectId>, out: &mut Vec<Change>) {
        let before = std::mem::replace(&mut self.zoom, target.map(Zoom::new));
        if before.is_some() {
            out.push(Change::CloseUp(None));
        }
    }

    /// Moves the close-up of a deleted pod on to the pod that a lesson's step names, if that has
    /// come and gone too. The page never sees such a pod when the step is skipped.
    pub(super) fn follow_step(&mut self, cx: Context<'_>, named: &str) {
        let (namespace, name) = named.split_once('/').unwrap_or(("default", named));
        let named = ObjectId::pod(namespace, name);
        let Some(store) = cx.session.cluster().store().filter(|_| !name.is_empty()) else { return };
        let is_gone = |pod: &ObjectId| stored_pod(store.keys(), pod).is_none();
        if self.zoom.as_ref().is_some_and(|it| it.target != named && is_gone(&it.target))
            && is_gone(&named)
            && let Some(zoom) = Zoom::of_deleted(named, cx.session)
        {
            self.zoom = Some(zoom);
        }
    }

    /// Emits the details and the close-up that have changed.
    pub(super) fn emit(&mut self, cx: Context<'_>, out: &mut Vec<Change>) {
        let updates_all = cx.is_urgent();
        self.emit_cards(cx, updates_all, out);
        let is_due = updates_all || cx.frame % CLOSE_UP_CYCLE == 2;
        let hides_causes = cx.hides_causes;
        let wants_env = self.wants_env;
        if let Some(zoom) = &mut self.zoom
            && is_due
        {
            let view = zoom.update(cx.session, cx.pictures, hides_causes, wants_env);
            if view.as_ref() != zoom.sent.as_deref() {
                zoom.sent = view.map(Arc::new);
                out.push(Change::CloseUp(zoom.sent.clone()));
            }
        }
    }

    /// While time moves, the pods take turns, so that no frame updates many cards.
    fn emit_cards(&mut self, cx: Context<'_>, updates_all: bool, out: &mut Vec<Change>) {
        let is_wanted = self.is_wanted && cx.pictures.loads().is_none();
        let limit = if is_wanted { DETAILS_MAX } else { 0 };
        let pods = &cx.pictures.current().pods;
        let own = pods.values().filter(|pod| !pod.is_system());
        let system = pods.values().filter(|pod| pod.is_system());
        let shown: Vec<_> = own.chain(system).take(limit).collect();
        let sent = &mut self.sent;
        if updates_all || cx.frame % UPDATE_CYCLE == 1 {
            let stale = sent.keys().filter(|id| shown.iter().all(|pod| pod.id != **id));
            for id in stale.cloned().collect::<Vec<_>>() {
                sent.remove(&id);
                out.push(Change::PodCard(id, None));
            }
        }
        let keys = cx.pictures.keys();
        let wants_env = self.wants_env;
        for (turn, view) in (cx.frame..).zip(shown) {
            let cycle = if view.is_system() { SYSTEM_CYCLE } else { UPDATE_CYCLE };
            if !updates_all && !turn.is_multiple_of(cycle) {
                continue;
            }
            let Some(pod) = stored_pod(keys, &view.object()) else { continue };
            let detail = Source::new(cx.session.cluster(), keys, pod, wants_env).detail();
            if sent.get(&view.id).is_none_or(|known| **known != detail) {
                let detail = Arc::new(detail);
                sent.insert(view.id.clone(), detail.clone());
                out.push(Change::PodCard(view.id.clone(), Some(detail)));
            }
        }
    }
}

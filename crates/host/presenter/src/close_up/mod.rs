//! The close-up of a component, built from the records and the state of the moment shown.
//!
//! Each module fills one close-up. `writes` reads the history that several of them share.
//!
//! Invariant: it reads nothing while it is closed.

mod apiserver;
mod controller;
mod diagram;
mod etcd;
mod kubelet;
mod nodes;
mod rollout;
mod scheduler;
mod telemetry;
mod writes;

use std::sync::Arc;

use orrery_api::Object;
use orrery_api::types::Pod;
use orrery_cluster::{BranchId, Cluster, Record, Session};
use orrery_controllers::Manager;
use orrery_protocol::host::Change;
use orrery_sim::RecordId;
use orrery_view::close_up::{Component, ComponentView, Inside};
use orrery_view::masters::PodMark;
use orrery_view::pod::{OwnerSlot, PodDisplayState};
use orrery_view::rollout::color;
use orrery_view::subject::ObjectId;

use crate::context::{Context, Refresh, UPDATE_CYCLE};
use crate::map::pods::{has_generated_name, status, workload};
use crate::map::rollouts::revisions_of;
use crate::records::Entry;

/// Maximum number of records that are remembered for a component.
const INDEX_MAX: usize = 100_000;
/// Number of frames between updates during playback.
const CYCLE: u64 = UPDATE_CYCLE / 2;

#[derive(Default)]
pub(crate) struct ComponentZoom {
    open: Option<(Component, Index)>,
    placements: scheduler::Placements,
    diagram: diagram::DiagramState,
    /// The branch, the moment and the step for which the open diagram was built.
    diagram_end: Option<(BranchId, RecordId, Option<[usize; 2]>)>,
    sent: Option<Arc<ComponentView>>,
}

/// What a close-up is built from.
#[derive(Clone, Copy)]
struct Source<'a> {
    cx: Context<'a>,
    /// The object that the step or the selection is about. A close-up prefers it to the latest.
    about: Option<&'a ObjectId>,
    /// The number of commands before the open lesson's first step, and before its present one.
    commands_before: Option<[usize; 2]>,
}

/// A close-up's contents, with the latest record in them.
type Contents = Option<(RecordId, Inside)>;

impl ComponentZoom {
    pub(crate) fn open(&mut self, component: Component) {
        self.open = Some((component, Index::default()));
        self.placements = scheduler::Placements::default();
        self.diagram = diagram::DiagramState::default();
        self.diagram_end = None;
    }

    pub(crate) const fn is_open(&self) -> bool {
        self.open.is_some()
    }

    pub(crate) fn close(&mut self) -> Option<Change> {
        self.open = None;
        self.sent.take().map(|_| Change::Component(None))
    }

    /// Returns the close-up, if it has changed.
    pub(crate) fn update(
        &mut self,
        cx: Context<'_>,
        about: Option<&ObjectId>,
        commands_before: Option<[usize; 2]>,
    ) -> Option<Change> {
        // A moment on the way of a seek would start the picture moving.
        let is_due = (cx.is_urgent() || cx.frame % CYCLE == 2) && !cx.session.is_seeking();
        let (component, index) = self.open.as_mut().filter(|_| is_due)?;
        let source = Source { cx, about, commands_before };
        let session = cx.session;
        let contents = match &*component {
            Component::Apiserver => {
                apiserver::inside(source, index.read(session, apiserver::needs))
            }
            Component::Scheduler => {
                self.placements.inside(source, index.read(session, scheduler::needs))
            }
            Component::Controller(id) if id.kind == "Deployment" => rollout::inside(source, id),
            Component::Controller(id) => controller::inside(source, id),
            Component::NodeController => nodes::inside(source),
            Component::Etcd => etcd::inside(source),
            Component::Kubelet(node) => {
                kubelet::inside(source, node, index.read(session, kubelet::needs))
            }
            Component::Diagram(diagram) => {
                // A diagram reads more than the others do, so it is built half as often.
                let end =
                    Some((session.active(), session.cluster().next_record(), commands_before));
                let is_turn = cx.is_urgent() || cx.frame % UPDATE_CYCLE == 2;
                if !is_turn
                    || std::mem::replace(&mut self.diagram_end, end) == end
                        && cx.refresh != Refresh::All
                {
                    return None;
                }
                self.diagram.inside(source, diagram, index)
            }
            Component::Telemetry => {
                telemetry::inside(source, index.read(session, apiserver::needs))
            }
        };
        let (record, inside) = contents.unwrap_or((RecordId::default(), Inside::Idle));
        let is_working = is_working(session.cluster(), component, &inside);
        let view =
            ComponentView { component: component.clone(), is_working, record: record.0, inside };
        if self.sent.as_deref() == Some(&view) {
            return None;
        }
        self.sent = Some(Arc::new(view));
        Some(Change::Component(self.sent.clone()))
    }
}

fn is_working(cluster: &Cluster, component: &Component, inside: &Inside) -> bool {
    let mut masters = 0..cluster.topology().masters();
    let has_kubelet =
        |node: &str| cluster.topology().host(node).is_some_and(|it| cluster.kubelet(it).is_some());
    match (component, inside) {
        (Component::Diagram(_), _) => true,
        (Component::Apiserver | Component::Telemetry, _) => {
            masters.any(|at| cluster.apiserver(at).is_some())
        }
        (Component::Scheduler, _) => {
            masters.any(|at| cluster.scheduler(at).is_some_and(|it| it.work().is_some()))
        }
        (Component::Controller(_) | Component::NodeController, _) => manager(cluster).is_some(),
        (Component::Etcd, _) => masters.any(|at| cluster.etcd(at).is_some()),
        (Component::Kubelet(_), Inside::Kubelet(start)) => has_kubelet(&start.node),
        (Component::Kubelet(node), _) => node.is_empty() || has_kubelet(node),
    }
}

/// Returns the controller manager that leads.
fn manager(cluster: &Cluster) -> Option<&Manager> {
    let all = 0..cluster.topology().masters();
    all.filter_map(|at| cluster.controller_manager(at)).find(|it| it.is_leading())
}

impl<'a> Source<'a> {
    fn cluster(self) -> &'a Cluster {
        self.cx.session.cluster()
    }

    /// Returns how the map draws a pod.
    fn mark(self, object: &Object) -> PodMark {
        let name = object.name();
        let name = if has_generated_name(object) { &name[name.len() - 5..] } else { name };
        let look = object.get::<Pod>().map_or(PodDisplayState::Ready, |it| status(object, it).0);
        let owner = workload(object, self.cx.pictures.keys());
        PodMark { name: name.into(), slot: self.cx.pictures.color_of(&owner), look }
    }

    /// Returns the color of the revision from which a Deployment's pod was made.
    fn revision_color(self, pod: &Object) -> Option<OwnerSlot> {
        let set = &pod.meta().controller()?.name;
        let owner = workload(pod, self.cx.pictures.keys());
        let revisions = revisions_of(self.cluster(), &owner)?.kept;
        let (_, revision) = revisions.iter().find(|(name, _)| name == set)?;
        Some(color(self.cx.pictures.color_of(&owner), revision.shade))
    }
}

/// The records of one branch that a component needs, oldest first.
#[derive(Default)]
struct Index {
    branch: BranchId,
    /// The first unread record.
    next: RecordId,
    ids: Vec<RecordId>,
}

impl Index {
    /// Reads the new records, and returns the needed ones up to the moment shown.
    fn read(&mut self, session: &Session, needs: fn(&Record, &Session) -> bool) -> &[RecordId] {
        if self.branch != session.active() || self.next > session.timeline().next_id() {
            *self = Self { branch: session.active(), ..Self::default() };
        }
        let new = session.timeline().retained_from(self.next);
        self.ids.extend(new.filter(|(_, it)| needs(&it.payload, session)).map(|(id, _)| id));
        self.ids.drain(..self.ids.len().saturating_sub(INDEX_MAX));
        self.next = self.next.max(session.timeline().next_id());
        &self.ids[..self.ids.partition_point(|id| *id < session.cluster().next_record())]
    }
}

/// Returns those of some records that the timeline still has, newest first.
fn newest_first<'a>(
    session: &'a Session,
    ids: &'a [RecordId],
) -> impl Iterator<Item = (RecordId, &'a Entry)> + Clone {
    ids.iter().rev().filter_map(|id| Some((*id, session.timeline().get(*id)?)))
}

/// Returns the message of an object's latest Event with this reason; empty if there is none.
fn latest_warning(source: Source<'_>, object: &ObjectId, reason: &str) -> smol_str::SmolStr {
    let events = source.cx.pictures.events_of(object);
    let own = events.iter().filter(|it| it.body_value().at("reason").text() == reason);
    let latest = own.max_by_key(|it| writes::last_revision(source.cluster(), it));
    latest.map(|it| it.body_value().at("message").text().into()).unwrap_or_default()
}

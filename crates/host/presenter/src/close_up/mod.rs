//! The close-up of a component, built from the records and the state of the moment shown.
//!
//! Invariant: it reads nothing while it is closed.

mod apiserver;
mod controllers;
mod etcd;
mod kubelet;
mod scheduler;

use std::sync::Arc;

use orrery_cluster::{BranchId, Record, Session};
use orrery_protocol::host::Change;
use orrery_sim::RecordId;
use orrery_view::close_up::{Component, ComponentView};

use crate::context::{Context, UPDATE_CYCLE};
use crate::records::Entry;

/// Maximum number of records that are remembered for a component.
const INDEX_MAX: usize = 100_000;
/// Number of frames between updates during playback.
const CYCLE: u64 = UPDATE_CYCLE / 2;

#[derive(Default)]
pub(crate) struct ComponentZoom {
    open: Option<(Component, Index)>,
    sent: Option<Arc<ComponentView>>,
}

impl ComponentZoom {
    pub(crate) fn open(&mut self, component: Component) {
        self.open = Some((component, Index::default()));
    }

    pub(crate) fn close(&mut self) -> Option<Change> {
        self.open = None;
        self.sent.take().map(|_| Change::Component(None))
    }

    /// Returns the close-up, if it has changed.
    pub(crate) fn update(&mut self, cx: Context<'_>) -> Option<Change> {
        let is_due = cx.is_urgent() || cx.frame % CYCLE == 2;
        let (component, index) = self.open.as_mut().filter(|_| is_due)?;
        let session = cx.session;
        let (is_working, inside) = match component {
            Component::Apiserver => {
                apiserver::inside(session, index.read(session, apiserver::needs))
            }
            Component::Scheduler => {
                scheduler::inside(session, index.read(session, scheduler::needs))
            }
            Component::ReplicaSetController => {
                controllers::replicas(session, index.read(session, controllers::needs))
            }
            Component::NodeController => controllers::nodes(session),
            Component::Etcd => etcd::inside(session),
            Component::Kubelet(node) => {
                kubelet::inside(session, node, index.read(session, kubelet::needs))
            }
        };
        let view = ComponentView { component: component.clone(), is_working, inside };
        if self.sent.as_deref() == Some(&view) {
            return None;
        }
        self.sent = Some(Arc::new(view));
        Some(Change::Component(self.sent.clone()))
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
        if self.branch != session.active() {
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

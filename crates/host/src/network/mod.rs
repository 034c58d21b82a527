//! The Network view, computed from the stored objects and the timeline.
//!
//! `services` finds Services and their backends, `calls` groups hops into calls, `call_view`
//! describes a call, `rules` summarizes kube-proxy's rules, and `grid` lays out pods and request
//! paths.
//!
//! Invariant: it costs nothing while the view is closed.

pub mod calls;
mod drawn;
mod rules;
mod services;
mod told;

use smol_str::SmolStr;

use orrery_api::{Collection, Resource};
use orrery_cluster::{Record, Session};
use orrery_etcd as etcd;
use orrery_sim::{Duration, RecordId};
use orrery_view::host::Change;
use orrery_view::network::{Column, Freshness, NetworkView};
use orrery_view::node::NodeCondition;
use orrery_view::picture::Picture;

use super::host::{EngineHost, Turn};
use super::names::stored_at;
use calls::Calls;
use drawn::Drawing;
use services::{Pod, Seen, Served};

/// Maximum number of writes scanned for the oldest one that a node's kube-proxy has missed.
const WRITES_MAX: usize = 2000;

/// Network view state kept between updates.
#[derive(Default)]
pub struct Net {
    /// True while the Network view is open.
    pub open: bool,
    /// The node whose rules are displayed.
    pub rules_of: Option<SmolStr>,
    seen: Seen,
    served: Vec<Served>,
    idle: Vec<Pod>,
}

impl Net {
    /// Returns fresh state for a view that has just been opened or closed.
    pub fn new(open: bool) -> Self {
        Self { open, ..Self::default() }
    }

    /// Returns the current view, with the path of the call whose first record is `selected`.
    pub fn look(
        &mut self,
        session: &Session,
        picture: &Picture,
        calls: &Calls,
        chosen: Option<RecordId>,
    ) -> NetworkView {
        let cluster = session.cluster();
        let seen = services::seen(cluster);
        // While no apiserver is running, the last known Services stay.
        if seen != self.seen && seen != Seen::default() {
            self.seen = seen;
            self.served = services::all(cluster, picture);
            self.idle = services::idle(cluster, picture, &self.served);
        }
        let drawing = Drawing {
            session,
            picture,
            calls,
            chosen: chosen.and_then(|id| Some((id, calls.get(id)?))),
            served: &self.served,
            idle: &self.idle,
        };
        drawing.view(self.rules_of.as_ref())
    }
}

impl EngineHost {
    /// Emits the Network view if it is open and due.
    pub(super) fn look_at_network(&mut self) {
        if self.network.open && self.is_turn(Turn::Network) {
            let (session, chosen) = (&self.session, self.inspector.request());
            let calls = self.inspector.calls(session);
            let view = self.network.look(session, self.pictures.shown(), calls, chosen);
            self.out.push(Change::Network(view.into()));
        }
    }
}

/// Returns the grid column for a node.
fn column(session: &Session, picture: &Picture, name: &SmolStr) -> Column {
    let is_ready = match picture.workers.get(name) {
        Some(worker) => worker.condition == NodeCondition::Ready,
        None => picture.masters.contains_key(name),
    };
    Column { name: name.clone(), nodes: 1, is_ready, rules: freshness(session, name) }
}

/// Returns how stale a node's kube-proxy rules are.
fn freshness(session: &Session, node: &str) -> Freshness {
    let cluster = session.cluster();
    let agent = cluster.places().host(node).and_then(|host| cluster.proxy(host));
    let Some(agent) = agent.filter(|agent| agent.is_ready()) else { return Freshness::Missing };
    let none = Collection::default();
    let of = |resource| cluster.collection(resource).unwrap_or(&none);
    let known = agent.is_behind_since(of(Resource::SERVICES), of(Resource::ENDPOINTSLICES));
    let Some(known) = known else { return Freshness::Same };
    let records = session.timeline();
    let writes = records.writes_before(cluster.next_record()).take(WRITES_MAX);
    let unknown = writes.take_while(|write| write.revision > known);
    let told = unknown.filter_map(|write| records.get(write.record)).filter(|record| {
        let Record::Etcd(_, etcd::Record::Written { key, .. }) = &record.payload else {
            return false;
        };
        stored_at(key).is_some_and(|id| matches!(id.kind.as_str(), "Service" | "EndpointSlice"))
    });
    let behind = told.last().map(|record| cluster.now().since(record.time));
    behind.map_or(Freshness::Same, |by: Duration| Freshness::Behind(by))
}

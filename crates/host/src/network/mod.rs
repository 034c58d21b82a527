//! The view of the network, worked out from what the cluster stores and from what was recorded.
//!
//! `services` reads who serves, `calls` who asked whom, `told` says it hop by hop, `rules` what
//! nodes do with packets, `drawn` puts pods and ways into the grid. Invariant: it costs nothing
//! while nobody looks.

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

/// Writes among which the first is looked for that a node has not heard of.
const WRITES_MAX: usize = 2000;

/// What is kept between two looks.
#[derive(Default)]
pub struct Net {
    /// Whether anyone looks.
    pub open: bool,
    /// The node whose rules are read.
    pub rules_of: Option<SmolStr>,
    seen: Seen,
    served: Vec<Served>,
    idle: Vec<Pod>,
}

impl Net {
    /// The network for somebody who begins to look, or no longer does.
    pub fn new(open: bool) -> Self {
        Self { open, ..Self::default() }
    }

    /// The network as it is now, with the way of the call that begins with the record `chosen`.
    pub fn look(
        &mut self,
        session: &Session,
        picture: &Picture,
        calls: &Calls,
        chosen: Option<RecordId>,
    ) -> NetworkView {
        let cluster = session.cluster();
        let seen = services::seen(cluster);
        // While no apiserver runs, what it said last stands.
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
    /// Tells the network, if somebody looks.
    pub(super) fn look_at_network(&mut self) {
        if self.network.open && self.is_turn(Turn::Network) {
            let (session, chosen) = (&self.session, self.inspector.request());
            let calls = self.inspector.calls(session);
            let view = self.network.look(session, self.pictures.shown(), calls, chosen);
            self.out.push(Change::Network(view.into()));
        }
    }
}

/// A column for this node.
fn column(session: &Session, picture: &Picture, name: &SmolStr) -> Column {
    let is_ready = match picture.workers.get(name) {
        Some(worker) => worker.condition == NodeCondition::Ready,
        None => picture.masters.contains_key(name),
    };
    Column { name: name.clone(), nodes: 1, is_ready, rules: freshness(session, name) }
}

/// How old the rules of a node are.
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

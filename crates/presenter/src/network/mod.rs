//! The Network view, computed from the stored objects and the timeline.
//!
//! `services` finds Services and their backends, `calls` groups hops into calls, `call_view`
//! describes a call, `rules` summarizes kube-proxy's rules, and `grid` lays out pods and request
//! paths. `users` adds steady traffic.
//!
//! Invariant: it costs nothing while the view is closed.

mod call_view;
pub(crate) mod calls;
mod grid;
mod rules;
mod services;
mod users;

use smol_str::SmolStr;

use orrery_api::{Collection, Resource};
use orrery_cluster::{Record, Session};
use orrery_etcd as etcd;
use orrery_protocol::host::Change;
use orrery_sim::{Duration, RecordId};
use orrery_view::network::{Column, NetworkView, NoEndpoints, RequestOutcome, RulesSync};
use orrery_view::node::NodeCondition;
use orrery_view::picture::Picture;

use super::inspect::HIDDEN_REASON;
use super::names::id_from_store_key;
use super::presenter::{Presenter, UpdateSlot};
use calls::Calls;
use grid::GridBuilder;
use services::{InputVersions, PodWithIp, ServiceBackends};

/// Maximum number of writes scanned for the oldest one that a node's kube-proxy has missed.
const WRITES_MAX: usize = 2000;

/// Network view state kept between updates.
#[derive(Default)]
pub(crate) struct NetworkState {
    /// True while the Network view is open.
    pub open: bool,
    /// The node whose rules are displayed.
    pub rules_of: Option<SmolStr>,
    versions: InputVersions,
    backends: Vec<ServiceBackends>,
    idle_clients: Vec<PodWithIp>,
}

impl NetworkState {
    /// Returns fresh state for a view that has just been opened or closed.
    pub(crate) fn new(open: bool) -> Self {
        Self { open, ..Self::default() }
    }

    /// Returns the current view, with the path of the call whose first record is `selected`.
    pub(crate) fn update(
        &mut self,
        session: &Session,
        picture: &Picture,
        calls: &Calls,
        selected: Option<RecordId>,
    ) -> NetworkView {
        let cluster = session.cluster();
        let versions = services::input_versions(cluster);
        // While no apiserver is running, the last known Services stay.
        if versions != self.versions && versions != InputVersions::default() {
            self.versions = versions;
            self.backends = services::all(cluster, picture);
            self.idle_clients = services::idle_clients(cluster, picture, &self.backends);
        }
        let builder = GridBuilder {
            session,
            picture,
            calls,
            selected: selected.and_then(|id| Some((id, calls.get(id)?))),
            backends: &self.backends,
            idle_clients: &self.idle_clients,
        };
        builder.view(self.rules_of.as_ref())
    }
}

impl Presenter {
    /// Emits the Network view if it is open and due.
    pub(super) fn emit_network(&mut self) {
        if self.network.open && self.is_due(UpdateSlot::Network) {
            let (session, selected) = (&self.session, self.derived.inspector.request());
            let calls = self.derived.inspector.calls(session);
            let mut view = self.network.update(session, self.pictures.current(), calls, selected);
            if self.hides_causes() {
                hide_reasons(&mut view);
            }
            self.out.push(Change::Network(view.into()));
        }
    }
}

/// Removes the reasons of failures, which would give a challenge's cause away.
fn hide_reasons(view: &mut NetworkView) {
    for row in &mut view.requests {
        row.reasons.clear();
        if let RequestOutcome::Failed(reason) = &mut row.outcome {
            *reason = HIDDEN_REASON;
        }
    }
    let reasons = view.services.iter_mut().filter_map(|row| row.no_endpoints.as_mut());
    reasons.for_each(|reason| *reason = NoEndpoints::Hidden);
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
fn freshness(session: &Session, node: &str) -> RulesSync {
    let cluster = session.cluster();
    let agent = cluster.topology().host(node).and_then(|host| cluster.rules_in_force(host));
    let Some(agent) = agent else { return RulesSync::Missing };
    let none = Collection::default();
    let of = |resource| cluster.collection(resource).unwrap_or(&none);
    let synced_revision =
        agent.stale_revision(of(Resource::SERVICES), of(Resource::ENDPOINTSLICES));
    let Some(synced_revision) = synced_revision else { return RulesSync::UpToDate };
    let records = session.timeline();
    let writes = records.writes_before(cluster.next_record()).take(WRITES_MAX);
    let missed = writes.take_while(|write| write.revision > synced_revision);
    let relevant = missed.filter_map(|write| records.get(write.record)).filter(|record| {
        let Record::Etcd(_, etcd::Record::Written { key, .. }) = &record.payload else {
            return false;
        };
        id_from_store_key(key)
            .is_some_and(|id| matches!(id.kind.as_str(), "Service" | "EndpointSlice"))
    });
    let lag = relevant.last().map(|record| cluster.now().since(record.time));
    lag.map_or(RulesSync::UpToDate, |by: Duration| RulesSync::Stale(by))
}

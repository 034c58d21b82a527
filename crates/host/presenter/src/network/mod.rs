//! The close-up of a Service, computed from the stored objects and the timeline.
//!
//! `services` finds Services and their backends, `calls` groups hops into calls, `call_view`
//! describes a call, `rules` summarizes kube-proxy's rules, and `grid` lays out pods and request
//! paths.
//!
//! Invariant: it costs nothing while the view is closed.

mod call_view;
pub(crate) mod calls;
mod grid;
pub(crate) mod hop_texts;
mod journey;
mod rules;
mod services;

use smol_str::{SmolStr, ToSmolStr};

use orrery_api::{Collection, Resource};
use orrery_cluster::Session;
use orrery_sim::{Duration, RecordId};
use orrery_view::network::{
    Column, NetworkView, NoEndpoints, RequestOutcome, RulesSync, ServiceSheet, Users,
};
use orrery_view::node::NodeCondition;
use orrery_view::picture::Picture;
use orrery_view::pod::PodView;
use orrery_view::subject::{ObjectId, Subject};

use super::context::Context;
use super::inspector::{HIDDEN_REASON, Inspector};
use super::lookup::have_changed;
use super::map::nodes::node_at;
use super::names::{id_from_store_key, key};
use super::records::written_key;
use calls::{Call, Calls};
use grid::GridBuilder;
use services::ServiceBackends;

/// Maximum number of writes scanned for the oldest one that a node's kube-proxy has missed.
const WRITES_MAX: usize = 2000;

/// The close-up's state, kept between updates.
#[derive(Default)]
pub(crate) struct NetworkState {
    /// True while the close-up is open.
    pub open: bool,
    /// The Service that the user or a lesson chose.
    pub chosen: Option<ObjectId>,
    /// The node whose rules are displayed.
    pub rules_of: Option<SmolStr>,
    versions: Vec<Option<u64>>,
    backends: Vec<ServiceBackends>,
    idle_clients: Vec<PodView>,
    way: journey::KnownWay,
}

impl NetworkState {
    /// Returns fresh state for a view that has just been opened or closed.
    pub(crate) fn new(open: bool) -> Self {
        Self { open, ..Self::default() }
    }

    /// Returns the current view, with the path of the selected request.
    pub(crate) fn update(&mut self, cx: Context<'_>, inspector: &mut Inspector) -> NetworkView {
        let session = cx.session;
        let picture = cx.pictures.current();
        let cluster = session.cluster();
        if have_changed(&mut self.versions, cluster, &services::INPUTS) {
            self.backends = services::all(cluster, picture);
            self.idle_clients = services::idle_clients(cluster, picture, &self.backends);
        }
        let selected = inspector.request();
        let is_narrated = inspector.selected() == Some(&Subject::Script);
        let calls = inspector.calls(session);
        let selected = selected.and_then(|id| Some((id, calls.get(id)?)));
        let selected = selected.or_else(|| last_call(session, calls).filter(|_| is_narrated));
        let selected = selected.map(|it| journey::passed_on(calls, it));
        let mut way = std::mem::take(&mut self.way);
        let service = self.shown(session, calls, selected.map(|(_, call)| call));
        // A call whose lookup failed names no Service, but may have been meant for this one.
        let is_lost = |(_, call): &(RecordId, &Call)| {
            matches!(call.outcome(), RequestOutcome::Failed(_))
                && call.target(cluster).service.is_none()
        };
        let lost = || last_call(session, calls).filter(is_lost);
        let drawn = selected.or_else(lost).or_else(|| latest_to(session, calls, service));
        let journey = drawn.map(|it| journey::journey(session, calls, it, service, &mut way));
        let builder = GridBuilder {
            session,
            picture,
            calls,
            selected,
            journey: journey.as_ref(),
            service,
            backends: &self.backends,
            idle_clients: &self.idle_clients,
        };
        let mut view = builder.view(self.rules_of.as_ref());
        view.users = view.service.as_ref().and_then(|it| users(session, &it.id));
        self.way = way;
        if cx.hides_causes {
            hide_reasons(&mut view);
            if let Some(service) = &mut view.service {
                service.selector = "…".into();
            }
        }
        view
    }

    /// Returns the Service that matters: that of the selected request, the chosen one, the one that
    /// was called last, or the user's first.
    fn shown(
        &self,
        session: &Session,
        calls: &Calls,
        selected: Option<&Call>,
    ) -> Option<&ServiceBackends> {
        let cluster = session.cluster();
        let find = |id: &ObjectId| self.backends.iter().find(|it| it.sheet.id == *id);
        let called = |call: &Call| match call.target(cluster).service {
            Some(id) => find(&id),
            None => {
                let name = grid::destination(call)?;
                let mut candidates = self.chosen.iter().filter_map(find).chain(&self.backends);
                candidates.find(|it| it.pods.iter().any(|pod| pod.name == name))
            }
        };
        let last_called = || {
            // Only a command's first call counts, so that pods that call in a loop change nothing.
            let command = session.done().last().map_or(0, |it| it.at.position);
            let mut last = None;
            for (_, call) in calls.all() {
                let position = call.hops.first().map_or(0, |hop| hop.position);
                let service = called(call).filter(|it| it.is_users());
                if service.is_some() && position <= cluster.moment().position {
                    last = service;
                    // An Ingress controller passes the call on.
                    if position >= command && service.is_some_and(|it| !it.sheet.id.is_system()) {
                        break;
                    }
                }
            }
            last
        };
        selected
            .and_then(called)
            .or_else(|| find(self.chosen.as_ref()?))
            .or_else(last_called)
            .or_else(|| self.backends.iter().find(|it| it.is_users()))
    }
}

/// Returns the first call of the latest command, once it has ended. A narrated step draws its path.
fn last_call<'a>(session: &Session, calls: &'a Calls) -> Option<(RecordId, &'a Call)> {
    let command = session.done().last()?.at.position;
    let now = session.cluster().moment().position;
    let is_within =
        |call: &Call| call.hops.iter().all(|hop| (command..=now).contains(&hop.position));
    calls.all().find(|(_, call)| is_within(call))
}

/// Returns the call to a Service that began the latest run of a program. The calls of a loop would
/// replace each other too fast to be seen.
fn latest_to<'a>(
    session: &Session,
    calls: &'a Calls,
    service: Option<&ServiceBackends>,
) -> Option<(RecordId, &'a Call)> {
    let cluster = session.cluster();
    let is_wanted = |(_, call): &(RecordId, &Call)| {
        let is_to_pod = |it: &ServiceBackends| {
            grid::destination(call).is_some_and(|name| it.pods.iter().any(|pod| pod.name == name))
        };
        call.hops.iter().all(|hop| hop.position <= cluster.moment().position)
            && service.is_none_or(|it| match call.target(cluster).service {
                Some(called) => called == it.sheet.id,
                None => is_to_pod(it),
            })
    };
    let (_, last) = calls.all().rev().find(is_wanted)?;
    calls.all().filter(|(_, call)| call.run_id == last.run_id).find(is_wanted)
}

/// Returns the steady traffic that runs to a Service.
fn users(session: &Session, service: &ObjectId) -> Option<Users> {
    let cluster = session.cluster();
    let mut streams = cluster.steady_traffic().streams.iter();
    let stream = streams.rfind(|it| it.is_running && it.plan.service == key(service))?;
    let called = stream.pods.iter().filter(|(_, it)| it.meter.rates(cluster.now()).sent > 0);
    let backends = called.map(|(address, _)| address.to_smolstr()).collect();
    Some(Users { rate: stream.plan.rate, backends })
}

/// Removes the reasons of failures, which would give a challenge's cause away.
fn hide_reasons(view: &mut NetworkView) {
    if let Some(RequestOutcome::Failed(reason)) = view.journey.as_mut().map(|it| &mut it.outcome) {
        *reason = HIDDEN_REASON;
    }
    view.columns.iter_mut().for_each(|column| column.lacks_proxy = false);
    for row in &mut view.requests {
        row.reasons.clear();
        if let RequestOutcome::Failed(reason) = &mut row.outcome {
            *reason = HIDDEN_REASON;
        }
    }
    if let Some(reason) = view.service.as_mut().and_then(|it| it.no_endpoints.as_mut()) {
        *reason = NoEndpoints::Hidden;
    }
}

/// Returns the grid column for a node.
fn column(
    session: &Session,
    picture: &Picture,
    name: &SmolStr,
    service: Option<&ServiceSheet>,
) -> Column {
    let is_ready = match picture.workers.get(name) {
        Some(worker) => worker.condition == NodeCondition::Ready,
        None => picture.masters.contains_key(name),
    };
    let cluster = session.cluster();
    let host = cluster.topology().host(name);
    let node = cluster.store().and_then(|it| node_at(it.keys(), name));
    let has_address = |it: &&ServiceSheet| it.kind != "ExternalName" && it.address != "None";
    let targets = service.filter(has_address).zip(host).and_then(|(service, host)| {
        cluster.service_endpoints(&key(&service.id), service.port, host)
    });
    Column {
        name: name.clone(),
        nodes: 1,
        is_ready,
        lacks_proxy: host.and_then(|host| cluster.proxy(host)).is_none(),
        rules: freshness(session, name),
        address: host.map(|it| cluster.topology().ip(it).clone()).unwrap_or_default(),
        pod_range: node.map(|it| it.spec.pod_cidr.clone()).unwrap_or_default(),
        targets: targets.map(|all| all.iter().map(ToSmolStr::to_smolstr).collect()),
    }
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
        written_key(record)
            .and_then(id_from_store_key)
            .is_some_and(|id| matches!(id.kind.as_str(), "Service" | "EndpointSlice"))
    });
    let lag = relevant.last().map(|record| cluster.now().since(record.time));
    lag.map_or(RulesSync::UpToDate, |by: Duration| RulesSync::Stale(by))
}

//! Lays out a Service's close-up: the pods, the request list and the selected request's path.

use smol_str::{SmolStr, ToSmolStr};

use orrery_api::Key;
use orrery_cluster::{CallError, Hop, Session};
use orrery_network_policy as cni;
use orrery_sim::{RecordId, SharedSort, VecMap, VecSet};
use orrery_view::network::{
    Cell, Column, GridPod, Journey, NetworkView, NodeRules, RequestOutcome, RequestRow, Rewrite,
    RulesSync, ServiceSheet, columns, send_command,
};
use orrery_view::order::natural;
use orrery_view::picture::Picture;
use orrery_view::pod::PodView;
use orrery_view::subject::ObjectId;

use super::call_view::CallTarget;
use super::calls::{Call, Calls};
use super::rules::{self, MatchedRules};
use super::services::ServiceBackends;
use crate::names::key;

/// Maximum number of pods drawn per cell.
const PODS_MAX: usize = 3;
/// Maximum number of request rows.
const REQUESTS_MAX: usize = 30;
/// Maximum number of Services whose rules are listed for a node.
const RULE_SERVICES_MAX: usize = 12;

/// The inputs of the close-up.
#[derive(Clone, Copy)]
pub(super) struct GridBuilder<'a> {
    pub session: &'a Session,
    pub picture: &'a Picture,
    pub calls: &'a Calls,
    pub selected: Option<(RecordId, &'a Call)>,
    /// The request that is drawn.
    pub journey: Option<&'a Journey>,
    pub service: Option<&'a ServiceBackends>,
    pub backends: &'a [ServiceBackends],
    pub idle_clients: &'a [PodView],
}

/// The calls that one run of a program made to the same target.
struct Burst<'a> {
    target: CallTarget,
    calls: Vec<(RecordId, &'a Call)>,
}

impl<'a> GridBuilder<'a> {
    /// Builds the view, including the rules of the node `rules_of`.
    pub(super) fn view(self, rules_of: Option<&SmolStr>) -> NetworkView {
        let bursts = self.bursts();
        let callers = self.callers(&bursts);
        let endpoints = self.endpoints(&callers);
        let columns = self.columns(&callers, &endpoints);
        let destination = self.journey.map(|it| it.target.clone());
        NetworkView {
            clients: self.cells(&callers, self.caller(), &columns, &VecMap::new()),
            endpoints: self.cells(&endpoints, destination, &columns, &self.received(&bursts)),
            service: self.service.map(|service| self.sheet(service, &bursts)),
            services: self.backends.iter().map(|it| it.sheet.id.clone()).collect(),
            requests: self.requests(&bursts),
            columns,
            rules: self.rules(rules_of),
            journey: self.journey.cloned(),
            users: None,
        }
    }

    /// Returns the name of the pod that sent the request that is drawn.
    fn caller(self) -> Option<SmolStr> {
        self.journey.map(|it| it.client.clone())
    }

    fn position(self) -> u64 {
        self.session.cluster().moment().position
    }

    /// Groups the calls into bursts, newest first.
    fn bursts(self) -> Vec<Burst<'a>> {
        let mut indexes = VecMap::new();
        let mut bursts: Vec<Burst<'a>> = Vec::new();
        for (id, call) in self.calls.all() {
            let target = call.target(self.session.cluster());
            let key = (call.run_id, call.caller.clone(), target.name.clone());
            let index = *indexes.entry(key).or_insert(bursts.len());
            if index == bursts.len() {
                bursts.push(Burst { target, calls: Vec::new() });
            }
            bursts[index].calls.push((id, call));
        }
        bursts.reverse();
        bursts
    }

    /// Returns the idle client pods, and the others that have made calls and are no endpoints.
    fn callers(self, bursts: &[Burst<'_>]) -> Vec<PodView> {
        let mut callers = self.idle_clients.to_vec();
        let past_callers: VecSet<&Key> = bursts
            .iter()
            .flat_map(|burst| &burst.calls)
            .filter_map(|it| it.1.caller.as_ref())
            .collect();
        let endpoints = self.service.map_or(&[][..], |service| &service.pods[..]);
        for pod in self.picture.pods.values().filter(|pod| !pod.ip.is_empty()) {
            if past_callers.contains(&Key::new(&pod.namespace, &pod.name))
                && callers.iter().chain(endpoints).all(|other| other.id != pod.id)
            {
                callers.push(pod.clone());
            }
        }
        callers
    }

    /// Returns the Service's pods, or without a Service the user's pods that are no `callers`.
    fn endpoints(self, callers: &[PodView]) -> Vec<PodView> {
        if let Some(service) = self.service {
            return service.pods.clone();
        }
        let pods = self.picture.pods.values().filter(|pod| !pod.is_system());
        let others = pods.filter(|pod| callers.iter().all(|caller| caller.id != pod.id));
        others.filter(|pod| !pod.ip.is_empty()).cloned().collect()
    }

    fn columns(self, callers: &[PodView], endpoints: &[PodView]) -> Vec<Column> {
        let pods = endpoints.iter().chain(callers);
        let used: Vec<SmolStr> = pods.filter_map(|pod| pod.node.clone()).collect();
        let on_path = self.journey.map(|it| self.nodes_of(it)).unwrap_or_default();
        let nodes: VecSet<SmolStr> =
            used.iter().chain(&on_path).chain(self.picture.workers.keys()).cloned().collect();
        let mut nodes: Vec<SmolStr> = nodes.into_iter().collect();
        nodes.shared_sort_by(|one, other| natural(one, other));
        let mut shown = columns(&nodes, &used);
        if on_path.iter().any(|node| nodes.contains(node) && !shown.contains(node)) {
            shown = columns(&nodes, &on_path);
        }
        let sheet = self.service.map(|it| &it.sheet);
        let column = |name: &SmolStr| super::column(self.session, self.picture, name, sheet);
        let mut all: Vec<Column> = shown.iter().map(column).collect();
        let rest: Vec<Column> =
            { nodes.iter() }.filter(|it| !shown.contains(it)).map(column).collect();
        if !rest.is_empty() {
            let oldest = rest.iter().map(|column| column.rules).max();
            all.push(Column {
                name: SmolStr::default(),
                nodes: rest.len(),
                is_ready: rest.iter().all(|column| column.is_ready),
                lacks_proxy: rest.iter().all(|column| column.lacks_proxy),
                rules: oldest.unwrap_or(RulesSync::UpToDate),
                address: SmolStr::default(),
                pod_range: SmolStr::default(),
                targets: None,
            });
        }
        all
    }

    /// Returns the nodes that a request touches.
    fn nodes_of(self, journey: &Journey) -> Vec<SmolStr> {
        let ends = [&journey.client, &journey.target];
        let pods = self.picture.pods.values().filter(|pod| ends.contains(&&pod.name));
        let entered = Some(journey.node.clone()).filter(|it| !it.is_empty());
        entered.into_iter().chain(pods.filter_map(|pod| pod.node.clone())).collect()
    }

    /// Distributes pods over cells, always including `wanted`. `received` has each pod's request
    /// count and the client that a NetworkPolicy blocked.
    fn cells(
        self,
        pods: &[PodView],
        wanted: Option<SmolStr>,
        columns: &[Column],
        received: &VecMap<SmolStr, (u32, Option<SmolStr>)>,
    ) -> Vec<Cell> {
        let mut cells = vec![Cell::default(); columns.len()];
        for pod in pods {
            let node_column =
                columns.iter().position(|column| Some(&column.name) == pod.node.as_ref());
            let Some(index) =
                node_column.or_else(|| columns.iter().position(|it| it.name.is_empty()))
            else {
                continue;
            };
            let cell = &mut cells[index];
            let is_wanted = wanted.as_ref() == Some(&pod.name);
            let has_capacity = cell.pods.len() < PODS_MAX && !columns[index].name.is_empty();
            if !has_capacity {
                cell.more += 1;
                if !is_wanted || cell.pods.pop().is_none() {
                    continue;
                }
            }
            let (received, blocked_client) = received.get(&pod.name).cloned().unwrap_or_default();
            cell.pods.push(GridPod {
                // A pod's look also changes without a write, as when its node stops.
                pod: self.picture.pods.get(&pod.id).unwrap_or(pod).clone(),
                received,
                blocked_client,
            });
        }
        cells
    }

    fn sheet(self, service: &ServiceBackends, bursts: &[Burst<'_>]) -> ServiceSheet {
        let sheet = &service.sheet;
        let sender = self.sender(bursts);
        let send_command =
            send_command(&sheet.id, sheet.port, sheet.only_connects, sender.as_ref());
        ServiceSheet { send_command, ..sheet.clone() }
    }

    /// Returns the `request_counts` of the selected burst, or else of the Service's latest.
    fn received(self, bursts: &[Burst<'_>]) -> VecMap<SmolStr, (u32, Option<SmolStr>)> {
        let is_selected = |burst: &&Burst<'_>| {
            self.selected.is_some_and(|(id, _)| burst.calls.iter().any(|call| call.0 == id))
        };
        let has_begun_here = |burst: &&Burst<'_>| {
            burst.target.service.as_ref() == self.service.map(|it| &it.sheet.id)
                && burst.calls[0].1.hops[0].position <= self.position()
        };
        let shown = bursts.iter().find(is_selected).or_else(|| bursts.iter().find(has_begun_here));
        shown.map(|burst| self.request_counts(burst)).unwrap_or_default()
    }

    /// Returns each pod's request count so far in `burst`, and the client that a NetworkPolicy
    /// blocked.
    fn request_counts(self, burst: &Burst<'_>) -> VecMap<SmolStr, (u32, Option<SmolStr>)> {
        let mut received: VecMap<SmolStr, (u32, Option<SmolStr>)> = VecMap::new();
        for (_, call) in &burst.calls {
            for timed in call.hops.iter().filter(|timed| timed.position <= self.position()) {
                match &*timed.hop {
                    Hop::Reached(pod, _) => received.entry(pod.clone()).or_default().0 += 1,
                    Hop::Failed(CallError::Policy(refusal)) if refusal.way == cni::Way::Into => {
                        received.entry(refusal.pod.name().into()).or_default().1 =
                            Some(call.caller_name());
                    }
                    _ => {}
                }
            }
        }
        received
    }

    /// Returns the idle pod to send requests from, preferring the one that called last.
    fn sender(self, bursts: &[Burst<'_>]) -> Option<ObjectId> {
        let idle_clients: Vec<ObjectId> = self.idle_clients.iter().map(PodView::object).collect();
        let mut past_callers = bursts.iter().filter_map(|burst| burst.calls[0].1.caller.as_ref());
        let last = past_callers.find_map(|it| idle_clients.iter().find(|pod| key(pod) == *it));
        last.or(idle_clients.first()).cloned()
    }

    fn requests(self, bursts: &[Burst<'a>]) -> Vec<RequestRow> {
        let row = |burst: &Burst<'a>| {
            let is_bad = |call: &Call| {
                matches!(call.outcome(), RequestOutcome::Failed(_) | RequestOutcome::ErrorStatus(_))
            };
            let failed = burst.calls.iter().filter(|(_, call)| is_bad(call));
            let selected = self.selected.map(|(id, _)| id);
            let selected_call = burst.calls.iter().find(|(id, _)| Some(*id) == selected);
            let (id, call) =
                selected_call.or(failed.clone().next_back()).or(burst.calls.last()).copied()?;
            let first = call.hops.first()?;
            Some(RequestRow {
                id: id.0,
                from: call.caller_name(),
                to: burst.target.name.clone(),
                count: burst.calls.len(),
                reasons: count_outcomes(failed.clone().map(|(_, call)| call.outcome())),
                failed: failed.count(),
                outcome: call.outcome(),
                at: first.at,
                is_future: first.position > self.position(),
                is_selected: selected_call.is_some(),
            })
        };
        bursts.iter().filter_map(row).take(REQUESTS_MAX).collect()
    }

    /// Returns the rules that the selected call met, and those of the node `rules_of`.
    fn rules(self, rules_of: Option<&SmolStr>) -> Vec<NodeRules> {
        let cluster = self.session.cluster();
        let agent = |node: &str| {
            cluster.topology().host(node).and_then(|host| cluster.rules_in_force(host))
        };
        let hits = self.selected.iter().flat_map(|(_, call)| &call.hops);
        let hits = hits.filter_map(|timed| match &*timed.hop {
            Hop::Rule(rule) => Some(rule.to_smolstr()),
            _ => None,
        });
        let hits = hits.collect::<Vec<_>>();
        let picks = match self.journey.map(|it| &it.rewrite) {
            Some(Rewrite::To(address)) => address.split(':').next().unwrap_or_default(),
            _ => "",
        };
        let matched = MatchedRules { rules: &hits, endpoint_ip: picks };
        let sender = self.selected.and(self.journey).map(|it| &it.node);
        let target = self.selected.and_then(|(_, call)| call.target(cluster).service);
        let sender_rules = sender
            .and_then(|node| Some(rules::summarize(agent(node)?, &[target.as_ref()?], matched)));
        let is_listed = |node: &SmolStr| sender_rules.is_some() && Some(node) == sender;
        let read = rules_of.filter(|node| !is_listed(node)).and_then(|node| {
            let listed = self.service.map_or(self.backends, std::slice::from_ref);
            let services: Vec<&ObjectId> =
                listed.iter().take(RULE_SERVICES_MAX).map(|it| &it.sheet.id).collect();
            Some(rules::summarize(agent(node)?, &services, MatchedRules::default()))
        });
        sender_rules.into_iter().chain(read).collect()
    }
}

/// Returns each outcome with its count, most frequent first.
fn count_outcomes(outcomes: impl Iterator<Item = RequestOutcome>) -> Vec<(RequestOutcome, usize)> {
    let mut counts: Vec<(RequestOutcome, usize)> = Vec::new();
    for outcome in outcomes {
        match counts.iter_mut().find(|(known, _)| *known == outcome) {
            Some((_, count)) => *count += 1,
            None => counts.push((outcome, 1)),
        }
    }
    counts.shared_sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    counts
}

/// Returns the name of a call's destination pod, if known.
pub(super) fn destination(call: &Call) -> Option<SmolStr> {
    call.hops.iter().rev().find_map(|timed| match &*timed.hop {
        Hop::Reached(pod, _) => Some(pod.clone()),
        Hop::Failed(CallError::Policy(refusal)) if refusal.way == cni::Way::Into => {
            Some(refusal.pod.name().into())
        }
        _ => None,
    })
}

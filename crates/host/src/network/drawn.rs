//! Lays out the Network view: the grid of pods, the request list and the selected request's path.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use orrery_api::Key;
use orrery_cluster::{Hop, Session, Trouble};
use orrery_cni as cni;
use orrery_sim::{RecordId, SharedSort, VecMap, VecSet};
use orrery_view::network::{
    Cell, Column, Freshness, Goal, NetworkView, NodeRules, Outcome, RequestRow, ServiceRow, Spot,
    Station, Way, columns, sending,
};
use orrery_view::order::natural;
use orrery_view::picture::Picture;
use orrery_view::pod::PodView;
use orrery_view::subject::ObjectId;
use orrery_view::telling::{Beat, Told};

use super::calls::{Call, Calls};
use super::rules::{self, Met};
use super::services::{Pod, Served};
use super::told::Target;

/// Maximum number of pods drawn per cell.
const PODS_MAX: usize = 3;
/// Number of Service rows visible without scrolling.
const ROWS_MAX: usize = 3;
/// Maximum number of request rows.
const REQUESTS_MAX: usize = 30;
/// Maximum number of Services whose rules are listed for a node.
const READ_MAX: usize = 12;

/// The inputs of the Network view.
#[derive(Clone, Copy)]
pub struct Drawing<'a> {
    pub session: &'a Session,
    pub picture: &'a Picture,
    pub calls: &'a Calls,
    pub chosen: Option<(RecordId, &'a Call)>,
    pub served: &'a [Served],
    pub idle: &'a [Pod],
}

/// The calls that one run of a program made to the same target.
struct Burst<'a> {
    target: Target,
    calls: Vec<(RecordId, &'a Call)>,
}

impl<'a> Drawing<'a> {
    /// Builds the view, including the rules of the node `rules_of`.
    pub fn view(self, rules_of: Option<&SmolStr>) -> NetworkView {
        let bursts = self.bursts();
        let callers = self.callers(&bursts);
        let columns = self.columns(&callers);
        let mut served: Vec<&Served> = self.served.iter().collect();
        if served.len() > ROWS_MAX {
            // The selected call's Service goes first, so it is visible without scrolling.
            let cluster = self.session.cluster();
            let chosen = self.chosen.and_then(|(_, call)| call.target(cluster).service);
            served.shared_sort_by_key(|served| Some(&served.id) != chosen.as_ref());
        }
        let services = served.into_iter().map(|served| self.row(served, &columns, &bursts));
        let mut view = NetworkView {
            callers: self.cells(&callers, self.caller(), &columns, &VecMap::new()),
            services: services.collect(),
            requests: self.requests(&bursts),
            columns,
            way: None,
            rules: Vec::new(),
        };
        view.way = self.chosen.map(|(_, call)| self.way(call, &view));
        view.rules = self.rules(rules_of, view.way.as_ref());
        view
    }

    /// Returns the name of the pod that sent the selected request.
    fn caller(self) -> Option<SmolStr> {
        self.chosen.and_then(|(_, call)| Some(call.caller.as_ref()?.name().into()))
    }

    fn here(self) -> u64 {
        self.session.cluster().moment().position
    }

    /// Groups the calls into bursts, newest first.
    fn bursts(self) -> Vec<Burst<'a>> {
        let mut places = VecMap::new();
        let mut bursts: Vec<Burst<'a>> = Vec::new();
        for (id, call) in self.calls.all() {
            let target = call.target(self.session.cluster());
            let key = (call.errand, call.caller.clone(), target.name.clone());
            let place = *places.entry(key).or_insert(bursts.len());
            if place == bursts.len() {
                bursts.push(Burst { target, calls: Vec::new() });
            }
            bursts[place].calls.push((id, call));
        }
        bursts.reverse();
        bursts
    }

    /// Returns the idle client pods, and the backend pods that have made calls.
    fn callers(self, bursts: &[Burst<'_>]) -> Vec<Pod> {
        let mut callers = self.idle.to_vec();
        let known: VecSet<&Key> = bursts
            .iter()
            .flat_map(|burst| &burst.calls)
            .filter_map(|it| it.1.caller.as_ref())
            .collect();
        for pod in self.served.iter().flat_map(|service| &service.pods) {
            let key = Key::new(&pod.0.namespace, &pod.0.name);
            if known.contains(&key) && callers.iter().all(|other| other.0.id != pod.0.id) {
                callers.push(pod.clone());
            }
        }
        // The selected caller goes last because the path leaves from below it.
        let chosen = self.caller();
        callers.shared_sort_by_key(|(pod, _)| Some(&pod.name) == chosen.as_ref());
        callers
    }

    fn columns(self, callers: &[Pod]) -> Vec<Column> {
        let pods = self.served.iter().flat_map(|service| &service.pods).chain(callers);
        let used = pods.filter_map(|(pod, _)| pod.node.clone());
        let nodes: VecSet<SmolStr> = used.chain(self.picture.workers.keys().cloned()).collect();
        let mut nodes: Vec<SmolStr> = nodes.into_iter().collect();
        nodes.shared_sort_by(|one, other| natural(one, other));
        let on_way = self.chosen.map(|(_, call)| self.nodes_of(call)).unwrap_or_default();
        let own = columns(&nodes, &on_way);
        let column = |name: &SmolStr| super::column(self.session, self.picture, name);
        let mut all: Vec<Column> = own.iter().map(column).collect();
        let rest: Vec<Column> =
            { nodes.iter() }.filter(|it| !own.contains(it)).map(column).collect();
        if !rest.is_empty() {
            let oldest = rest.iter().map(|column| column.rules).max();
            all.push(Column {
                name: SmolStr::default(),
                nodes: rest.len(),
                is_ready: rest.iter().all(|column| column.is_ready),
                rules: oldest.unwrap_or(Freshness::Same),
            });
        }
        all
    }

    /// Returns the source and destination nodes of a call.
    fn nodes_of(self, call: &Call) -> Vec<SmolStr> {
        let from = self.session.cluster().places().name(call.host).clone();
        let name = goal(call);
        let pods = self.served.iter().flat_map(|service| &service.pods);
        let to = pods.filter(|(pod, _)| Some(&pod.name) == name.as_ref());
        [from].into_iter().chain(to.filter_map(|(pod, _)| pod.node.clone())).collect()
    }

    /// Distributes pods over cells, always including `wanted`. `received` has each pod's request
    /// count and the client that a NetworkPolicy blocked.
    fn cells(
        self,
        pods: &[Pod],
        wanted: Option<SmolStr>,
        columns: &[Column],
        got: &VecMap<SmolStr, (u32, Option<SmolStr>)>,
    ) -> Vec<Cell> {
        let mut cells = vec![Cell::default(); columns.len()];
        for (pod, ip) in pods {
            let own = columns.iter().position(|column| Some(&column.name) == pod.node.as_ref());
            let Some(place) = own.or_else(|| columns.iter().position(|it| it.name.is_empty()))
            else {
                continue;
            };
            let (cell, is_wanted) = (&mut cells[place], wanted.as_ref() == Some(&pod.name));
            let has_room = cell.pods.len() < PODS_MAX && !columns[place].name.is_empty();
            if !has_room {
                cell.more += 1;
                if !is_wanted || cell.pods.pop().is_none() {
                    continue;
                }
            }
            let (got, refused) = got.get(&pod.name).cloned().unwrap_or_default();
            cell.pods.push(spot(pod, ip, got, refused));
        }
        cells
    }

    fn row(self, served: &Served, columns: &[Column], bursts: &[Burst<'_>]) -> ServiceRow {
        let is_chosen = |burst: &&Burst<'_>| {
            self.chosen.is_some_and(|(id, _)| burst.calls.iter().any(|call| call.0 == id))
        };
        let own = || bursts.iter().filter(|it| it.target.service.as_ref() == Some(&served.id));
        let has_begun = |burst: &&Burst<'_>| burst.calls[0].1.hops[0].position <= self.here();
        let shown = own().find(is_chosen).or_else(|| own().find(has_begun));
        let got = shown.map(|burst| self.spread(burst)).unwrap_or_default();
        let caller = self.sender(bursts);
        // The destination pod goes first because the path enters there.
        let goal = self.chosen.and_then(|(_, call)| goal(call));
        let mut pods = served.pods.clone();
        pods.shared_sort_by_key(|(pod, _)| Some(&pod.name) != goal.as_ref());
        ServiceRow {
            id: served.id.clone(),
            address: match served.ip.as_str() {
                "" => SmolStr::default(),
                ip if ip.parse::<std::net::Ipv4Addr>().is_ok() => {
                    format_smolstr!("{ip}:{}", served.port)
                }
                other => other.into(),
            },
            slot: served.pods.first().map(|(pod, _)| pod.owner.slot),
            cells: self.cells(&pods, goal, columns, &got),
            deserted: served.deserted.clone(),
            guards: served.guards.clone(),
            sent: got.values().map(|(got, _)| got).sum(),
            line: sending(&served.id, served.port, caller.as_ref()),
        }
    }

    /// Returns each pod's request count so far in `burst`, and the client that a NetworkPolicy
    /// blocked.
    fn spread(self, burst: &Burst<'_>) -> VecMap<SmolStr, (u32, Option<SmolStr>)> {
        let mut got: VecMap<SmolStr, (u32, Option<SmolStr>)> = VecMap::new();
        for (_, call) in &burst.calls {
            for told in call.hops.iter().filter(|told| told.position <= self.here()) {
                match &*told.hop {
                    Hop::Reached(pod, _) => got.entry(pod.clone()).or_default().0 += 1,
                    Hop::Failed(Trouble::Policy(refusal)) if refusal.way == cni::Way::Into => {
                        got.entry(refusal.pod.name().into()).or_default().1 = Some(call.from());
                    }
                    _ => {}
                }
            }
        }
        got
    }

    /// Returns the idle pod to send requests from, preferring the one that called last.
    fn sender(self, bursts: &[Burst<'_>]) -> Option<ObjectId> {
        let is_it = |pod: &ObjectId, key: &Key| {
            (pod.namespace.as_str(), pod.name.as_str()) == (key.namespace(), key.name())
        };
        let idle: Vec<ObjectId> = self.idle.iter().map(|(pod, _)| pod.object()).collect();
        let known = bursts.iter().filter_map(|burst| burst.calls[0].1.caller.as_ref());
        let last = { known }.find_map(|key| idle.iter().find(|pod| is_it(pod, key)));
        last.or(idle.first()).cloned()
    }

    fn requests(self, bursts: &[Burst<'a>]) -> Vec<RequestRow> {
        let row = |burst: &Burst<'a>| {
            let is_bad =
                |call: &Call| matches!(call.outcome(), Outcome::Failed(_) | Outcome::Refused(_));
            let failed = burst.calls.iter().filter(|(_, call)| is_bad(call));
            let chosen = self.chosen.map(|(id, _)| id);
            let own = burst.calls.iter().find(|(id, _)| Some(*id) == chosen);
            let (id, call) = own.or(failed.clone().next_back()).or(burst.calls.last()).copied()?;
            let first = call.hops.first()?;
            Some(RequestRow {
                id: id.0,
                from: call.from(),
                to: burst.target.name.clone(),
                count: burst.calls.len(),
                failed: failed.count(),
                outcome: call.outcome(),
                at: first.at,
                is_later: first.position > self.here(),
                is_chosen: own.is_some(),
            })
        };
        bursts.iter().filter_map(row).take(REQUESTS_MAX).collect()
    }

    /// Returns the path of a call through the grid.
    fn way(self, call: &Call, view: &NetworkView) -> Way {
        let cluster = self.session.cluster();
        let host = cluster.places().name(call.host);
        let steps = call.story(cluster).steps;
        let step = |is_it: fn(&Beat) -> bool| {
            steps.iter().position(|step| matches!(&step.told, Told::Beat(beat) if is_it(beat)))
        };
        let service = call.target(cluster).service;
        let row = view.services.iter().position(|row| Some(&row.id) == service.as_ref());
        let name = goal(call);
        let goal = row.zip(name).and_then(|(row, name)| {
            let is_it = |spot: &Spot| spot.pod.name == name;
            let cells = view.services[row].cells.iter().enumerate();
            let mut places =
                cells.filter_map(|(at, cell)| Some((at, cell.pods.iter().position(is_it)?)));
            places.next().map(|(column, place)| Goal { row, column, place })
        });
        let from = self.caller();
        let mut callers = view.callers.iter().enumerate();
        let caller = callers.find_map(|(column, cell)| {
            let is_it = |spot: &Spot| Some(&spot.pod.name) == from.as_ref();
            Some((column, cell.pods.iter().position(is_it)?))
        });
        let picked = goal.map(|it| &view.services[it.row].cells[it.column].pods[it.place].ip);
        let rules = step(|beat| matches!(beat, Beat::Routes(..)));
        let stopped = matches!(call.outcome(), Outcome::Failed(_)).then(|| match (goal, rules) {
            (Some(_), _) => Station::Goal,
            (None, None) if step(|beat| matches!(beat, Beat::Finds(..))).is_none() => {
                Station::Caller
            }
            _ => Station::Rules,
        });
        Way {
            from: view.columns.iter().position(|column| column.name == *host),
            caller,
            goal,
            picks: picked.cloned().unwrap_or_default(),
            lookup: step(|beat| matches!(beat, Beat::Finds(..))),
            rules,
            arrival: step(|beat| matches!(beat, Beat::Reaches(..))),
            end: step(|beat| matches!(beat, Beat::Replies(..) | Beat::Fails(_))),
            stopped,
        }
    }

    /// Returns the rules on the selected call's source node and on the node `rules_of`.
    fn rules(self, rules_of: Option<&SmolStr>, way: Option<&Way>) -> Vec<NodeRules> {
        let cluster = self.session.cluster();
        let agent = |node: &str| cluster.places().host(node).and_then(|host| cluster.proxy(host));
        let hits = self.chosen.iter().flat_map(|(_, call)| &call.hops);
        let hits = hits.filter_map(|told| match &*told.hop {
            Hop::Rule(rule) => Some(rule.to_smolstr()),
            _ => None,
        });
        let (hits, picks) = (hits.collect::<Vec<_>>(), way.map_or("", |way| way.picks.as_str()));
        let met = Met { rules: &hits, picks };
        let sender = self.chosen.map(|(_, call)| cluster.places().name(call.host));
        let target = self.chosen.and_then(|(_, call)| call.target(cluster).service);
        let own = sender.and_then(|node| Some(rules::read(agent(node)?, &[target.as_ref()?], met)));
        let read = rules_of.filter(|node| Some(*node) != sender).and_then(|node| {
            let services: Vec<&ObjectId> =
                self.served.iter().take(READ_MAX).map(|it| &it.id).collect();
            Some(rules::read(agent(node)?, &services, Met::default()))
        });
        own.into_iter().chain(read).collect()
    }
}

/// Returns the name of a call's destination pod, if known.
fn goal(call: &Call) -> Option<SmolStr> {
    call.hops.iter().rev().find_map(|told| match &*told.hop {
        Hop::Reached(pod, _) => Some(pod.clone()),
        Hop::Failed(Trouble::Policy(refusal)) if refusal.way == cni::Way::Into => {
            Some(refusal.pod.name().into())
        }
        _ => None,
    })
}

fn spot(pod: &PodView, ip: &SmolStr, got: u32, refused: Option<SmolStr>) -> Spot {
    Spot {
        pod: pod.object(),
        short: short(pod),
        node: pod.node.clone().unwrap_or_default(),
        ip: ip.clone(),
        look: pod.look,
        slot: pod.owner.slot,
        got,
        refused,
    }
}

/// Elides the template hash from a pod name: `web-…-m8d2q`.
fn short(pod: &PodView) -> SmolStr {
    let (name, owner) = (&pod.name, &pod.owner.id.name);
    match name.strip_prefix(owner.as_str()).and_then(|rest| rest.rsplit_once('-')) {
        Some((hash, own)) if !hash.is_empty() => format_smolstr!("{owner}-…-{own}"),
        _ => name.clone(),
    }
}

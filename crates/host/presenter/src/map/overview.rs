//! The large map: builds its view from the counts of `node_loads`, and searches nodes and pods.

use std::sync::Arc;

use smol_str::SmolStr;

use orrery_api::Resource;
use orrery_api::types::Pod;
use orrery_cluster::{Cluster, Style};
use orrery_protocol::host::Change;
use orrery_sim::{SharedSort, VecMap};
use orrery_view::clock::Speed;
use orrery_view::node::NodeCondition;
use orrery_view::overview::{
    Cell, Coloring, MATCHES_MAX, Match, Overview, OverviewQuery, PendingPods, PodCounts, PodState,
    Workload, Zone,
};
use orrery_view::owners::SYSTEM_COLOUR;
use orrery_view::subject::ObjectId;

use super::node_loads::NodeLoads;
use super::picture::{PictureTracker, objects_with_prefix};
use crate::context::Context;

/// Maximum number of workloads to choose a color from.
const WORKLOADS_MAX: usize = 200;
/// Maximum number of reasons for Pending pods. The last one also counts the pods of all others.
const REASONS_MAX: usize = 4;
/// Number of frames between updates of a large cluster's picture while the engine works.
const UPDATE_FRAMES: u64 = 6;
/// The number of hosts from which fast playback updates half as often: an update visits them all.
const MANY_HOSTS: usize = 2000;

/// The state of the large map.
#[derive(Default)]
pub(crate) struct LargeMap {
    pub query: OverviewQuery,
    matches: Vec<Match>,
    /// The view that the page has.
    sent: Option<Arc<Overview>>,
}

impl LargeMap {
    pub(crate) fn set_query(&mut self, cx: Context<'_>, query: OverviewQuery) {
        if query.search != self.query.search {
            self.matches = search(cx.pictures, cx.session.cluster(), &query.search);
        }
        self.query = query;
    }

    /// Returns whether this frame updates the picture. A large one is updated less often.
    pub(crate) fn is_picture_due(cx: Context<'_>) -> bool {
        let Some(loads) = cx.pictures.loads() else { return true };
        let is_costly = loads.nodes.len() >= MANY_HOSTS && cx.speed > Speed::REAL;
        let frames = if is_costly { 2 * UPDATE_FRAMES } else { UPDATE_FRAMES };
        cx.is_urgent() || cx.frame % frames == 2
    }

    pub(crate) fn shown(&self) -> Option<&Overview> {
        self.sent.as_deref()
    }

    /// Emits the large map if it has changed.
    pub(crate) fn emit(
        &mut self,
        cx: Context<'_>,
        selected: Option<&ObjectId>,
        out: &mut Vec<Change>,
    ) {
        let view = self.overview(cx, selected);
        if view.as_ref() != self.sent.as_deref() {
            self.sent = view.map(Arc::new);
            out.push(Change::Overview(self.sent.clone()));
        }
    }

    fn overview(&self, cx: Context<'_>, selected: Option<&ObjectId>) -> Option<Overview> {
        let loads = cx.pictures.loads()?;
        let cluster = cx.session.cluster();
        let workloads = workloads(loads, cx.pictures);
        let own: Vec<&ObjectId> = workloads.keys().filter(|id| !id.is_system()).collect();
        let colored = match (&self.query.coloring, &own[..]) {
            (Coloring::Fullness, _) => None,
            (Coloring::Workload(id), _) | (Coloring::Automatic, &[id]) => Some(id),
            (Coloring::Automatic, _) => selected,
        };
        let colored = colored.and_then(|id| Some((id, workloads.get(id)?)));
        let counts =
            colored.map(|(id, controllers)| Self::counts_by_host(cx, loads, id, controllers));
        let workload = |id: &ObjectId| {
            let slot = if id.is_system() { SYSTEM_COLOUR } else { cx.pictures.color_of(id) };
            Workload { id: id.clone(), slot }
        };
        let system = workloads.keys().filter(|id| id.is_system());
        let listed = own.iter().copied().chain(system).take(WORKLOADS_MAX);
        Some(Overview {
            zones: zones(loads, cluster, counts.as_deref()),
            pending: pending(loads, cx.hides_causes),
            workloads: listed.map(workload).collect(),
            has_more_workloads: workloads.len() > WORKLOADS_MAX,
            colored: colored.map(|(id, _)| workload(id)),
            matches: self.matches.clone(),
            has_stand_ins: cluster.config().style == Style::Bare,
            is_sampled: cx.pictures.is_sampled(),
        })
    }

    /// Returns the pods of a workload on each host. A ReplicaSet whose revision is not its
    /// Deployment's has old pods.
    fn counts_by_host(
        cx: Context<'_>,
        loads: &NodeLoads,
        workload: &ObjectId,
        controllers: &[&ObjectId],
    ) -> Vec<PodCounts> {
        let revision = |id: &ObjectId| {
            let (_, object) = cx.pictures.stored(id)?;
            object.meta().annotations.get("deployment.kubernetes.io/revision").cloned()
        };
        let mut all = vec![PodCounts::default(); loads.nodes.len()];
        for controller in controllers {
            let is_old = revision(controller) != revision(workload);
            for (host, counts) in loads.controllers.get(*controller).into_iter().flatten() {
                let mut counts = *counts;
                if is_old {
                    counts.swap(PodState::Ready as usize, PodState::Old as usize);
                }
                let sums = all[usize::from(host.0)].iter_mut();
                sums.zip(counts).for_each(|(sum, count)| *sum += count);
            }
        }
        all
    }
}

/// Returns the controllers of each workload that has pods on nodes.
fn workloads<'a>(
    loads: &'a NodeLoads,
    pictures: &PictureTracker,
) -> VecMap<ObjectId, Vec<&'a ObjectId>> {
    let mut workloads: VecMap<ObjectId, Vec<&ObjectId>> = VecMap::new();
    for id in loads.controllers.keys() {
        let set = pictures.current().objects.get(id).filter(|_| id.kind == "ReplicaSet");
        let top = set.and_then(|set| set.owner.as_ref()).unwrap_or(id);
        workloads.entry(top.clone()).or_default().push(id);
    }
    workloads
}

/// Returns the workers by zone, with the pods in `counts` or else all but system pods.
fn zones(loads: &NodeLoads, cluster: &Cluster, counts: Option<&[PodCounts]>) -> Vec<Zone> {
    let mut zones: VecMap<&str, Vec<Cell>> = VecMap::new();
    let workers = cluster.topology().workers().zip(&cluster.config().workers);
    for (host, machine) in workers.filter(|(host, _)| cluster.is_shown(*host)) {
        let at = usize::from(host.0);
        let load = &loads.nodes[at];
        let node = loads.nodes[at].node.as_ref();
        let zone = node.map_or_else(|| machine.zone().unwrap_or_default(), |node| &node.zone);
        zones.entry(zone).or_default().push(Cell {
            name: machine.name.clone(),
            condition: node.map_or(NodeCondition::NotReady, |node| node.condition),
            is_off: !cluster.is_powered(host),
            is_cordoned: node.is_some_and(|node| node.is_cordoned),
            fullness: load.fullness(),
            pods: counts.map_or(load.pods, |counts| counts[at]),
        });
    }
    zones.into_iter().map(|(name, cells)| Zone { name: name.into(), cells }).collect()
}

/// Returns the pods without a node by reason, which a challenge hides.
fn pending(loads: &NodeLoads, hides_reasons: bool) -> Vec<PendingPods> {
    let group = |(reason, pods): (&SmolStr, &orrery_sim::VecSet<ObjectId>)| {
        let count = pods.len() as u32;
        let example = pods.iter().next()?.clone();
        Some(PendingPods { reason: reason.clone(), count, example })
    };
    let mut groups: Vec<PendingPods> = loads.pending.iter().filter_map(group).collect();
    groups.shared_sort_by_key(|group| std::cmp::Reverse(group.count));
    let shown = if hides_reasons { 0 } else { REASONS_MAX - 1 };
    if groups.len() > shown + usize::from(!hides_reasons) {
        let count = groups[shown..].iter().map(|group| group.count).sum();
        groups.truncate(shown + 1);
        (groups[shown].reason, groups[shown].count) = ("…".into(), count);
    }
    groups
}

/// Returns the first workers, then pods, whose names contain `text`.
fn search(pictures: &PictureTracker, cluster: &Cluster, text: &str) -> Vec<Match> {
    let text = text.trim().to_lowercase();
    if text.is_empty() {
        return Vec::new();
    }
    let names = cluster.config().workers.iter().map(|worker| &worker.name);
    let nodes = names.filter(|name| name.contains(&text));
    let nodes = nodes.map(|name| Match { id: ObjectId::new("Node", "", name), node: name.clone() });
    let pods = objects_with_prefix(pictures.keys(), Resource::PODS, "");
    let pods = pods.filter(|pod| pod.name().contains(&text)).filter_map(|pod| {
        let node = pod.get::<Pod>()?.spec.node_name.clone();
        Some(Match { id: ObjectId::pod(pod.namespace(), pod.name()), node })
    });
    nodes.chain(pods).take(MATCHES_MAX + 1).collect()
}

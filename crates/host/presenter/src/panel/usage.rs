//! The usage panel: requests, limits and CPU and memory usage of nodes and pods, now and over time.
//!
//! Nothing is sampled while the cluster runs: chart points are the session's checkpoints, whose
//! kubelets are queried on demand.

use crate::lookup::{all_served, served};
use crate::names::instant;
use orrery_api::resources::{pod_limits, pod_requests};
use orrery_api::types::{Node, Pod, ResourceList};
use orrery_api::{Key, Quantity, Resource, Typed};
use orrery_cluster::{Cluster, Search, Session, Time};
use orrery_i18n::{Lang, Texts, dashboards, usage as texts};
use orrery_kubelet::Used;
use orrery_sim::{Duration, HostId, VecMap};
use orrery_ui_model::panel::{Block, Filter, Gauge, Headline};
use orrery_view::format;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::{ObjectId, Subject};

const NODES_MAX: usize = 12;
const POINTS_MAX: usize = 40;
/// Minimum interval between chart points.
const GAP: Duration = Duration::from_secs(3);

/// CPU in millicores and memory in bytes.
type Amounts = [i64; 2];

/// Cached container usage at checkpoints, by record hash and host.
#[derive(Default)]
pub(super) struct Samples(VecMap<(u64, HostId), Vec<Used>>);

fn amounts(list: &ResourceList) -> Amounts {
    [
        list.get("cpu").map_or(0, Quantity::milli_value),
        list.get("memory").map_or(0, Quantity::value),
    ]
}

fn sum(all: impl Iterator<Item = Amounts>) -> Amounts {
    all.fold([0; 2], |sum, one| [0, 1].map(|at| sum[at].saturating_add(one[at])))
}

/// Formats a quantity as `kubectl top` does: CPU if `at` is 0, otherwise memory.
fn format_amount(at: usize, amount: i64) -> String {
    if at == 0 { format!("{amount}m") } else { format!("{}Mi", amount >> 20) }
}

fn pods(cluster: &Cluster) -> impl Iterator<Item = Typed<Pod>> {
    let all = all_served(cluster, Resource::PODS);
    all.filter_map(|pod| pod.typed::<Pod>()).filter(|pod| !pod.is_terminal())
}

impl Samples {
    /// Returns a card per node, workers first.
    pub(super) fn of_nodes(
        &mut self,
        session: &Session,
        filter: &Filter,
        lang: Lang,
    ) -> Vec<Block> {
        let cluster = session.cluster();
        let mut search = Search::new(&filter.search);
        let (topology, Some(nodes)) = (cluster.topology(), cluster.collection(Resource::NODES))
        else {
            return vec![Block::Note(dashboards::NO_API[lang].into())];
        };
        let hosts = topology.workers().chain((0..topology.masters()).map(|at| topology.master(at)));
        let names = hosts.map(|host| topology.name(host)).filter(|name| search.finds(&[name]));
        let nodes: Vec<Typed<Node>> =
            names.filter_map(|name| nodes.get(&Key::new("", name))?.typed()).collect();
        let mut blocks = vec![Block::Note(match nodes.len() {
            0 => dashboards::NO_MATCHES[lang].into(),
            1..=NODES_MAX => dashboards::USAGE_HINT[lang].into(),
            count => dashboards::truncated(NODES_MAX, count).text(lang),
        })];
        blocks.extend(
            nodes.iter().take(NODES_MAX).map(|node| Block::Card(self.of_node(session, node, lang))),
        );
        blocks
    }

    /// Returns the usage of one node, with its runtime chain, or of one pod.
    pub(super) fn of_subject(
        &mut self,
        session: &Session,
        subject: &Subject,
        lang: Lang,
    ) -> Option<Vec<Block>> {
        let (cluster, Subject::Object(id)) = (session.cluster(), subject) else { return None };
        let object = served(cluster, id)?;
        if let Some(node) = object.typed::<Node>() {
            let kubelet = cluster.topology().host(&id.name).and_then(|host| cluster.kubelet(host));
            let runtime =
                kubelet.map(|kubelet| super::machine::runtime(kubelet, lang)).unwrap_or_default();
            return Some([runtime, vec![Block::Card(self.of_node(session, &node, lang))]].concat());
        }
        let pod = object.typed::<Pod>()?;
        let series =
            self.series(session, cluster.topology().host(&pod.spec.node_name)?, Some(&pod.key()));
        let node = served(cluster, &ObjectId::node(&pod.spec.node_name));
        let node = node.and_then(|node| node.typed::<Node>());
        let allocatable = node.map_or([0; 2], |node| amounts(&node.status.allocatable));
        let [requested, limit] = [pod_requests, pod_limits].map(|of| amounts(&of(&pod.spec)));
        // A pod is measured against its limit or request, unless it has none or exceeds it.
        let scales = [0, 1].map(|at| match requested[at].max(limit[at]) {
            own if own >= peak(&series, at).max(1) => own,
            _ => allocatable[at].max(peak(&series, at)),
        });
        Some(vec![
            Block::title(dashboards::USAGE[lang], ""),
            gauges(cluster, scales, &[pod], &series, lang),
        ])
    }

    fn of_node(&mut self, session: &Session, node: &Typed<Node>, lang: Lang) -> Vec<Block> {
        let cluster = session.cluster();
        let node_pods: Vec<_> =
            pods(cluster).filter(|pod| pod.spec.node_name == node.name()).collect();
        let allocatable = amounts(&node.status.allocatable);
        let requested = sum(node_pods.iter().map(|it| amounts(&pod_requests(&it.spec))));
        let left = [0, 1].map(|at| allocatable[at].saturating_sub(requested[at]).max(0));
        let free_slots =
            node.status.allocatable.get("pods").map_or(0, Quantity::value) - node_pods.len() as i64;
        let no_fit = pods(cluster).filter(|pod| !pod.is_assigned()).find_map(|pod| {
            let requests = amounts(&pod_requests(&pod.spec));
            let at = (0..2).find(|at| requests[*at] > left[*at])?;
            Some(
                dashboards::usage_no_fit(
                    pod.name(),
                    ["CPU", dashboards::USAGE_MEMORY[lang]][at],
                    &format_amount(at, requests[at]),
                    &format_amount(at, left[at]),
                )
                .plain(lang),
            )
        });
        let available = dashboards::usage_left(
            &format_amount(0, left[0]),
            &format_amount(1, left[1]),
            free_slots.max(0),
        )
        .plain(lang);
        let closed = reason_to_take_no_pods(cluster, node);
        let taint = node.spec.taints.iter().find(|taint| taint.effect != "PreferNoSchedule");
        let state = if node.is_ready() { PodDisplayState::Ready } else { PodDisplayState::Unknown };
        let head = Headline {
            state: Some(state),
            title: node.name().into(),
            text: match (closed, taint) {
                (Some(reason), _) => lang.pick(&reason).to_string(),
                (None, Some(taint)) => texts::tainted(&available, &taint.key).brief(lang),
                (None, None) => available,
            },
            message: no_fit.filter(|_| closed.is_none()).unwrap_or_default(),
            buttons: Vec::new(),
        };
        let series =
            cluster.topology().host(node.name()).map(|host| self.series(session, host, None));
        vec![
            Block::Headline(head),
            gauges(cluster, allocatable, &node_pods, &series.unwrap_or_default(), lang),
        ]
    }

    /// Returns the usage over time of a host's pods, or of `pod` alone, newest first.
    fn series(
        &mut self,
        session: &Session,
        host: HostId,
        pod: Option<&Key>,
    ) -> Vec<(Time, Amounts)> {
        if self.0.len() > 4 * NODES_MAX * POINTS_MAX {
            self.0.clear();
        }
        let measure = |checkpoint: &Cluster| {
            let used =
                checkpoint.last_kubelet(host).map(|kubelet| kubelet.clone().used(checkpoint.now()));
            used.unwrap_or_default()
        };
        let mut time = session.cluster().now();
        let mut later = measure(session.cluster());
        let mut series = Vec::new();
        for checkpoint in session.past() {
            let span = time.since(checkpoint.now());
            if span < GAP || series.len() == POINTS_MAX {
                continue;
            }
            let earlier = self
                .0
                .entry((checkpoint.record_hash(), host))
                .or_insert_with(|| measure(checkpoint));
            let rate = |it: &Used| {
                let same = earlier.iter().find(|old| {
                    (old.started, &old.pod, &old.container) == (it.started, &it.pod, &it.container)
                });
                let cpu = it.cpu.saturating_sub(same.map_or(Duration::ZERO, |old| old.cpu));
                let millis = (cpu.as_micros() * 1000 + span.as_micros() / 2) / span.as_micros();
                [millis as i64, it.memory.min(1 << 50) as i64]
            };
            series.push((
                time,
                sum(later.iter().filter(|it| pod.is_none_or(|pod| it.pod == *pod)).map(rate)),
            ));
            (time, later) = (checkpoint.now(), earlier.clone());
        }
        series
    }
}

fn reason_to_take_no_pods(cluster: &Cluster, node: &Typed<Node>) -> Option<Texts> {
    if cluster.topology().host(node.name()).is_some_and(|host| !cluster.network().is_up(host)) {
        Some(texts::POWERED_OFF)
    } else if !node.is_ready() {
        Some(texts::NOT_READY)
    } else {
        node.spec.unschedulable.then_some(texts::CORDONED)
    }
}

/// Returns the highest usage in `series`: of CPU if `at` is 0, otherwise of memory.
fn peak(series: &[(Time, Amounts)], at: usize) -> i64 {
    series.iter().map(|point| point.1[at]).max().unwrap_or(0)
}

/// Returns CPU and memory gauges for `pods`. A full bar and the top of a chart stand for `scales`.
fn gauges(
    cluster: &Cluster,
    scales: Amounts,
    pods: &[Typed<Pod>],
    series: &[(Time, Amounts)],
    lang: Lang,
) -> Block {
    let [requested, limit] =
        [pod_requests, pod_limits].map(|of| sum(pods.iter().map(|pod| amounts(&of(&pod.spec)))));
    let used = series.first().map_or([0; 2], |point| point.1);
    let from = series.last().map_or(cluster.now(), |point| point.0);
    let to = cluster.now();
    let gauge = |at: usize| {
        let scale = scales[at];
        let percent =
            |part: i64, scale: i64| (100.0 * part as f64 / scale.max(1) as f64).min(100.0);
        let bars = [
            (dashboards::USAGE_REQUESTED[lang], requested),
            (dashboards::USAGE_LIMIT[lang], limit),
            (dashboards::USAGE_USED[lang], used),
        ];
        let point = |(time, amounts): &(Time, Amounts)| {
            let x = percent(time.since(from).as_millis() as i64, to.since(from).as_millis() as i64);
            format!("{x:.1},{:.1} ", 100.0 - percent(amounts[at], scale))
        };
        let name = ["CPU", dashboards::USAGE_MEMORY[lang]][at];
        vec![Block::Gauge(Gauge {
            title: format!("{name} · {}", format_amount(at, scale)),
            bars: bars
                .map(|(label, it)| {
                    (label, format_amount(at, it[at]), percent(it[at], scale).ceil() as u8)
                })
                .into(),
            line: series.iter().rev().filter(|_| series.len() > 1).map(point).collect(),
            axis: [
                format::axis(whole_seconds(cluster, from)),
                dashboards::usage_peak(&format_amount(at, peak(series, at))).plain(lang),
                format::axis(whole_seconds(cluster, to)),
            ],
        })]
    };
    Block::Columns(vec![gauge(0), gauge(1)])
}

fn whole_seconds(cluster: &Cluster, time: Time) -> Duration {
    Duration::from_secs(instant(cluster, time).as_secs())
}

//! The usage panel: requests, limits and CPU and memory usage of nodes and pods, now and over time.
//!
//! Nothing is sampled while the cluster runs: chart points are the session's checkpoints, whose
//! kubelets are queried on demand.

use crate::names::instant;
use orrery_api::resources::{pod_limits, pod_requests};
use orrery_api::types::{Node, Pod, ResourceList};
use orrery_api::{Key, Quantity, Resource, Typed};
use orrery_cluster::{Cluster, Search, Session, Time};
use orrery_kubelet::Used;
use orrery_sim::{Duration, HostId, VecMap};
use orrery_view::format;
use orrery_view::pod::PodLook;
use orrery_view::sheet::{Block, Filter, Gauge, Head};
use orrery_view::subject::Subject;
use orrery_view::words::Lang;

const NODES_MAX: usize = 12;
const POINTS_MAX: usize = 40;
/// Minimum interval between chart points.
const GAP: Duration = Duration::from_secs(3);

/// CPU in millicores and memory in bytes.
type Amounts = [i64; 2];

/// Cached container usage at checkpoints, by record hash and host.
#[derive(Default)]
pub struct Samples(VecMap<(u64, HostId), Vec<Used>>);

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
fn shown(at: usize, amount: i64) -> String {
    if at == 0 { format!("{amount}m") } else { format!("{}Mi", amount >> 20) }
}

fn pods(cluster: &Cluster) -> impl Iterator<Item = Typed<Pod>> {
    let all = cluster.collection(Resource::PODS).into_iter().flat_map(|all| all.iter());
    all.filter_map(|pod| pod.typed::<Pod>()).filter(|pod| !pod.is_terminal())
}

impl Samples {
    /// Returns a card per node, workers first.
    pub fn of_nodes(&mut self, session: &Session, filter: &Filter, lang: Lang) -> Vec<Block> {
        let (cluster, mut search) = (session.cluster(), Search::new(&filter.words));
        let (places, Some(nodes)) = (cluster.places(), cluster.collection(Resource::NODES)) else {
            return vec![Block::Note(lang.sheet_no_api().into())];
        };
        let hosts = places.workers().chain((0..places.masters()).map(|at| places.master(at)));
        let names = hosts.map(|host| places.name(host)).filter(|name| search.finds(&[name]));
        let nodes: Vec<Typed<Node>> =
            names.filter_map(|name| nodes.get(&Key::new("", name))?.typed()).collect();
        let mut blocks = vec![Block::Note(match nodes.len() {
            0 => lang.sheet_nothing().into(),
            1..=NODES_MAX => lang.usage_hint().into(),
            count => lang.sheet_some(NODES_MAX, count),
        })];
        blocks.extend(
            nodes.iter().take(NODES_MAX).map(|node| Block::Card(self.of_node(session, node, lang))),
        );
        blocks
    }

    /// Returns the usage of one node, with its runtime chain, or of one pod.
    pub fn of_subject(
        &mut self,
        session: &Session,
        subject: &Subject,
        lang: Lang,
    ) -> Option<Vec<Block>> {
        let (cluster, Subject::Object(id)) = (session.cluster(), subject) else { return None };
        let key = Key::new(&id.namespace, &id.name);
        if id.kind == "Node" {
            let node = cluster.collection(Resource::NODES)?.get(&key)?.typed()?;
            let kubelet = cluster.places().host(&id.name).and_then(|host| cluster.kubelet(host));
            let runtime =
                kubelet.map(|kubelet| super::machine::runtime(kubelet, lang)).unwrap_or_default();
            return Some([runtime, vec![Block::Card(self.of_node(session, &node, lang))]].concat());
        }
        let pod = cluster
            .collection(Resource::PODS)
            .filter(|_| id.kind == "Pod")?
            .get(&key)?
            .typed::<Pod>()?;
        let series = self.series(session, cluster.places().host(&pod.spec.node_name)?, Some(&key));
        Some(vec![
            Block::title(lang.sheet_usage(), ""),
            gauges(cluster, None, &[pod], &series, lang),
        ])
    }

    fn of_node(&mut self, session: &Session, node: &Typed<Node>, lang: Lang) -> Vec<Block> {
        let cluster = session.cluster();
        let own: Vec<_> = pods(cluster).filter(|pod| pod.spec.node_name == node.name()).collect();
        let (has, taken) = (
            amounts(&node.status.allocatable),
            sum(own.iter().map(|it| amounts(&pod_requests(&it.spec)))),
        );
        let left = [0, 1].map(|at| has[at].saturating_sub(taken[at]).max(0));
        let room =
            node.status.allocatable.get("pods").map_or(0, Quantity::value) - own.len() as i64;
        let refused = pods(cluster).filter(|pod| !pod.is_assigned()).find_map(|pod| {
            let asked = amounts(&pod_requests(&pod.spec));
            let at = (0..2).find(|at| asked[*at] > left[*at])?;
            Some(lang.usage_no_fit(
                pod.name(),
                ["CPU", lang.usage_memory()][at],
                &shown(at, asked[at]),
                &shown(at, left[at]),
            ))
        });
        let head = Head {
            look: Some(if node.is_ready() { PodLook::Ready } else { PodLook::Unknown }),
            title: node.name().into(),
            text: lang.usage_left(&shown(0, left[0]), &shown(1, left[1]), room.max(0)),
            said: refused.unwrap_or_default(),
            buttons: Vec::new(),
        };
        let series =
            cluster.places().host(node.name()).map(|host| self.series(session, host, None));
        vec![Block::Head(head), gauges(cluster, Some(has), &own, &series.unwrap_or_default(), lang)]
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
        let measure = |then: &Cluster| {
            let used = then.last_kubelet(host).map(|kubelet| kubelet.clone().used(then.now()));
            used.unwrap_or_default()
        };
        let (mut time, mut later, mut series) =
            (session.cluster().now(), measure(session.cluster()), Vec::new());
        for then in session.past() {
            let span = time.since(then.now());
            if span < GAP || series.len() == POINTS_MAX {
                continue;
            }
            let earlier = self.0.entry((then.record_hash(), host)).or_insert_with(|| measure(then));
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
            (time, later) = (then.now(), earlier.clone());
        }
        series
    }
}

/// Returns CPU and memory gauges for `pods`, scaled to `allocatable` or else to the largest bar.
fn gauges(
    cluster: &Cluster,
    has: Option<Amounts>,
    pods: &[Typed<Pod>],
    series: &[(Time, Amounts)],
    lang: Lang,
) -> Block {
    let [requested, limit] =
        [pod_requests, pod_limits].map(|of| sum(pods.iter().map(|pod| amounts(&of(&pod.spec)))));
    let used = series.first().map_or([0; 2], |point| point.1);
    let (from, to) = (series.last().map_or(cluster.now(), |point| point.0), cluster.now());
    let gauge = |at: usize| {
        let whole = has.map_or(requested[at].max(limit[at]).max(used[at]), |has| has[at]);
        let percent =
            |part: i64, whole: i64| (100.0 * part as f64 / whole.max(1) as f64).min(100.0);
        let bars = [
            (lang.usage_requested(), requested),
            (lang.usage_limit(), limit),
            (lang.usage_used(), used),
        ];
        let peak = series.iter().map(|point| point.1[at]).max().unwrap_or(0);
        let point = |(time, amounts): &(Time, Amounts)| {
            let x = percent(time.since(from).as_millis() as i64, to.since(from).as_millis() as i64);
            format!("{x:.1},{:.1} ", 100.0 - 0.9 * percent(amounts[at], peak))
        };
        let name = ["CPU", lang.usage_memory()][at];
        vec![Block::Gauge(Gauge {
            title: has.map_or(name.into(), |has| format!("{name} · {}", shown(at, has[at]))),
            bars: bars
                .map(|(word, it)| (word, shown(at, it[at]), percent(it[at], whole).ceil() as u8))
                .into(),
            line: series.iter().rev().filter(|_| series.len() > 1).map(point).collect(),
            axis: [
                format::axis(whole_seconds(cluster, from)),
                lang.usage_peak(&shown(at, peak)),
                format::axis(whole_seconds(cluster, to)),
            ],
        })]
    };
    Block::Columns(vec![gauge(0), gauge(1)])
}

fn whole_seconds(cluster: &Cluster, time: Time) -> Duration {
    Duration::from_secs(instant(cluster, time).as_secs())
}

//! The picture of a stream: its backends, its counts and the requests on the wires.
//!
//! Wires follow kube-proxy's rules on the sending node. Behind an Ingress, a request counts for the
//! last pod that the controller tried. A deleted pod stays until its requests have failed.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use orrery_api::types::Pod;
use orrery_api::{Key, Resource, Str};
use orrery_cluster::Cluster;
use orrery_cluster::steady::{History, Plan, PodMeter, RATE_MAX, Second, Stream, Way};
use orrery_diagnosis::request::is_stand_in;
use orrery_diagnosis::shell;
use orrery_sim::{Duration, Time, VecSet};
use orrery_view::owners::Owners;
use orrery_view::pod::{PodDisplayState, PodId, PodView};
use orrery_view::traffic::lane::RequestsLane;
use orrery_view::traffic::plot::Sample;
use orrery_view::traffic::{BackendView, Dot, NodeRate, RequestsView, StreamView};

use super::targets::start_command;
use super::{autoscalers, entry};
use crate::map::picture::PictureTracker;
use crate::map::pods::{pod_id, pod_view};
use crate::names::{id_of_ref, instant, object_id};

/// The simulated time for which a request is drawn after it has ended. The request itself is too
/// short to see.
const DRAWN_FOR: Duration = Duration::from_millis(1500);
/// The timeout of `traffic start` without a flag.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns the deleted pods that the rules still lead to, or whose requests are still failing.
fn gone_pods(
    cluster: &Cluster,
    stream: &Stream,
    rules: &[Ipv4Addr],
    pictures: &PictureTracker,
) -> Vec<PodView> {
    let failures = cluster.steady_traffic().history.failures.iter();
    let drawn = failures.filter(|it| cluster.now() < it.ended + DRAWN_FOR);
    let failing =
        drawn.filter_map(|it| Some(it.backend.as_ref()?.ip)).chain(cluster.missing_backends());
    let ips: VecSet<Ipv4Addr> = rules.iter().copied().chain(failing).collect();
    let view = |ip: &Ipv4Addr| {
        let object = &stream.pods.get(ip)?.pod;
        let stored = cluster.collection(Resource::PODS)?.get(&object.key());
        let pod =
            object.get::<Pod>().filter(|_| stored.is_none_or(|it| it.uid() != object.uid()))?;
        let mut view = pod_view(object, pod, pictures.keys(), &mut Owners::default());
        view.owner.slot = pictures.color_of(&view.owner.id);
        Some(PodView { look: PodDisplayState::Terminating, status: "Deleted".into(), ..view })
    };
    ips.iter().filter_map(view).collect()
}

/// Returns the backends of a Service among `pods`. New connections go to `reached`.
fn backends(
    cluster: &Cluster,
    stream: &Stream,
    service: &Key,
    reached: Option<&[Ipv4Addr]>,
    pods: &[&PodView],
) -> Vec<BackendView> {
    if pods.is_empty() {
        return Vec::new();
    }
    let ready = cluster.ready_endpoints(service);
    let reached = reached.unwrap_or(&ready);
    let selector = entry::selector(cluster, service);
    // A pod gets another address when its node restarts.
    let mut meters: BTreeMap<PodId, Vec<&PodMeter>> = BTreeMap::new();
    for (_, counted) in stream.pods.iter() {
        meters.entry(pod_id(&counted.pod)).or_default().push(counted);
    }
    let backend = |pod: &&PodView| {
        let ip = pod.ip.parse::<Ipv4Addr>().ok();
        let is_in = |ips: &[Ipv4Addr]| ip.is_some_and(|ip| ips.contains(&ip));
        let own = meters.get(&pod.id).map_or(&[][..], Vec::as_slice);
        let stored = cluster.collection(Resource::PODS)?.get(&Key::new(&pod.namespace, &pod.name));
        let meta = stored.or(own.first().map(|it| &it.pod))?.meta();
        let is_selected = selector.as_ref().is_some_and(|it| it.matches(&meta.labels));
        (is_selected || is_in(reached)).then(|| BackendView {
            pod: pod.id.clone(),
            route: 0,
            is_endpoint: is_in(&ready),
            is_in_rules: is_in(reached),
            answered: own.iter().map(|it| it.meter.answered).sum(),
            failed: own.iter().map(|it| it.meter.failed).sum(),
        })
    };
    pods.iter().filter(|pod| pod.namespace == service.namespace()).filter_map(backend).collect()
}

/// Returns the requests to each node's pods in the last whole second.
fn node_rates(stream: &Stream, now: Time) -> Vec<NodeRate> {
    let mut all: Vec<NodeRate> = Vec::new();
    for (_, PodMeter { pod, meter, timeouts }) in stream.pods.iter() {
        let rates = meter.rates(now);
        let Some(pod) = pod.get::<Pod>().filter(|_| rates.sent > 0) else { continue };
        let at = all.iter().position(|it| it.node == pod.spec.node_name).unwrap_or(all.len());
        if at == all.len() {
            all.push(NodeRate { node: pod.spec.node_name.clone(), ..NodeRate::default() });
        }
        all[at].sent += rates.sent;
        all[at].failed += rates.failed;
        all[at].timed_out += timeouts.rates(now).failed;
    }
    all
}

/// Returns the command that starts a stream, without its rate and its connections.
fn command(cluster: &Cluster, plan: &Plan) -> String {
    let mut command = start_command(&plan.target, plan.entry.key.namespace());
    if plan.timeout != DEFAULT_TIMEOUT {
        command += &format!(" --timeout {}s", plan.timeout.as_secs_f64());
    }
    command.extend(plan.from.map(|node| format!(" --from {}", cluster.topology().name(node))));
    command.extend(plan.path_flag.as_ref().map(|it| format!(" --path {}", shell::word(it))));
    command.extend(plan.port_flag.as_ref().map(|it| format!(" --port {}", shell::word(it))));
    command.extend(plan.expected.map(|it| format!(" --expect {it}")));
    command
}

/// Returns the view of a stream. Without `pictures`, it has no backends.
pub(super) fn stream(
    cluster: &Cluster,
    stream: &Stream,
    pictures: Option<&PictureTracker>,
) -> StreamView {
    let plan = &stream.plan;
    let node = stream.client();
    let in_rules = cluster.endpoints_in_rules(plan, node);
    let in_rules = in_rules.as_deref();
    let gone = pictures.map(|it| gone_pods(cluster, stream, in_rules.unwrap_or_default(), it));
    let gone = gone.unwrap_or_default();
    let stored = pictures.into_iter().flat_map(|it| it.current().pods.values());
    let pods: Vec<&PodView> = stored.chain(&gone).collect();
    let mut all = Vec::new();
    for (route, service) in entry::services(stream).into_iter().enumerate() {
        let own = backends(cluster, stream, service, in_rules, &pods);
        all.extend(own.into_iter().map(|backend| BackendView { route, ..backend }));
    }
    let node_name = || match is_stand_in(cluster, plan, node) {
        true => Str::default(),
        false => cluster.topology().name(node).clone(),
    };
    let sample = |Second { rates, p90 }| Sample { sent: rates.sent, failed: rates.failed, p90 };
    let samples: Vec<Sample> = stream.last_seconds(cluster.now()).into_iter().map(sample).collect();
    // The stream has run for only a part of its first second.
    let has_rates = pictures.is_some() && samples.len() > 1;
    let services = entry::services(stream).into_iter().map(|it| object_id(Resource::SERVICES, it));
    StreamView {
        target: id_of_ref(&plan.entry),
        is_running: stream.is_running,
        way: entry::way_in(cluster, plan).brief_in_both(),
        is_from_outside: plan.way != Way::ClusterIp,
        services: services.collect(),
        autoscalers: autoscalers::all(cluster, stream),
        truncated: stream.truncated(),
        samples,
        nodes: if has_rates { node_rates(stream, cluster.now()) } else { Vec::new() },
        command: command(cluster, plan),
        rate: plan.rate,
        rate_max: RATE_MAX,
        connections: plan.connections,
        rules: in_rules.map(|_| (node_name(), cluster.has_stale_endpoints(plan, node))),
        backends: all,
        gone,
    }
}

/// Returns the counts of a stream, and the requests to draw.
pub(super) fn requests(cluster: &Cluster, stream: Option<&Stream>, has_dots: bool) -> RequestsView {
    let [answered, failed] = stream.map(Stream::counts).unwrap_or_default();
    let degraded = stream.map_or(0, Stream::degraded);
    RequestsView {
        answered: answered.saturating_sub(degraded),
        failed,
        degraded,
        last_failure: cluster.steady_traffic().history.failed,
        dots: stream.filter(|_| has_dots).map(|it| dots(cluster, it)).unwrap_or_default(),
    }
}

fn dots(cluster: &Cluster, stream: &Stream) -> Vec<Dot> {
    let history = &cluster.steady_traffic().history;
    let services = entry::services(stream);
    let dot = |at: Time, ip: Option<Ipv4Addr>| {
        let progress = cluster.now().since(at).as_secs_f64() / DRAWN_FOR.as_secs_f64();
        let known = |ip| stream.pods.get(&ip).map(|it| it.pod.clone());
        let pod = || ip.and_then(|ip| known(ip).or_else(|| cluster.backend_pod(ip)));
        (progress < 1.0).then(|| Dot {
            pod: pod().as_ref().map(pod_id),
            route: None,
            progress,
            has_failed: false,
        })
    };
    let answers = history.answers.iter().filter_map(|(at, ip)| dot(*at, Some(*ip)));
    let failures = history.failures.iter().filter_map(|failure| {
        // A failure comes back from the first pod of the application, wherever it began.
        let hop = failure.front_span();
        let dot = dot(failure.ended, hop.and_then(|hop| Some(hop.backend.as_ref()?.ip)))?;
        let service = hop.and_then(|hop| hop.service.as_ref());
        let route = services.iter().position(|it| Some(*it) == service);
        Some(Dot { route, has_failed: true, ..dot })
    });
    answers.chain(failures).collect()
}

/// Returns the time bar's lane for a history.
pub(crate) fn lane(cluster: &Cluster, history: &History) -> RequestsLane {
    RequestsLane {
        start: instant(cluster, history.start.max(cluster.config().start)),
        period: history.period(),
        counts: history.periods.iter().map(|it| [it.answered, it.failed]).collect(),
        first_failures: history.periods.iter().filter_map(|it| it.first_failure).collect(),
    }
}

//! The picture of a stream: its backends, its counts and the requests on the wires.

use std::net::Ipv4Addr;

use orrery_api::types::{Pod, Service};
use orrery_api::{Key, Resource, Str};
use orrery_cluster::Cluster;
use orrery_cluster::steady::{History, Stream};
use orrery_sim::{Duration, Time, VecSet};
use orrery_view::owners::Owners;
use orrery_view::pod::{PodDisplayState, PodView};
use orrery_view::rollout::Revision;
use orrery_view::subject::ObjectId;
use orrery_view::traffic::lane::RequestsLane;
use orrery_view::traffic::{BackendView, Dot, RequestsView, StreamView};

use super::targets::start_command;
use crate::names::instant;
use crate::picture::PictureTracker;
use crate::pods::{pod_id, pod_view};
use crate::rollouts;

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
) -> Vec<(PodView, Option<Revision>)> {
    let failures = cluster.steady_traffic().history.failures.iter();
    let drawn = failures.filter(|it| cluster.now() < it.ended + DRAWN_FOR);
    let failing =
        drawn.filter_map(|it| Some(it.backend.as_ref()?.ip)).chain(cluster.missing_backends());
    let ips: VecSet<Ipv4Addr> = rules.iter().copied().chain(failing).collect();
    let view = |ip: &Ipv4Addr| {
        let (object, _) = stream.answers.get(ip)?;
        let stored = cluster.collection(Resource::PODS)?.get(&object.key());
        let pod =
            object.get::<Pod>().filter(|_| stored.is_none_or(|it| it.uid() != object.uid()))?;
        let mut view = pod_view(object, pod, pictures.keys(), &mut Owners::default());
        view.owner.slot = pictures.color_of(&view.owner.id);
        let revision = rollouts::revision(cluster, &view.owner.id, object);
        Some((
            PodView { look: PodDisplayState::Terminating, status: "Deleted".into(), ..view },
            revision,
        ))
    };
    ips.iter().filter_map(view).collect()
}

/// Returns the view of a stream. Without `pictures`, it has no backends.
pub(super) fn stream(
    cluster: &Cluster,
    stream: &Stream,
    pictures: Option<&PictureTracker>,
) -> StreamView {
    let (plan, topology) = (&stream.plan, cluster.topology());
    let ready = cluster.ready_endpoints(&plan.service);
    let in_rules = cluster.endpoints_in_rules(plan, stream.client());
    let reached = in_rules.as_deref().unwrap_or(&ready);
    let service = cluster.collection(Resource::SERVICES).and_then(|all| all.get(&plan.service));
    let selector = service.and_then(|it| it.get::<Service>()).map(|it| &it.spec.selector);
    let backend = |pod: &PodView| {
        let ip = pod.ip.parse::<Ipv4Addr>().ok();
        let is_in = |ips: &[Ipv4Addr]| ip.is_some_and(|ip| ips.contains(&ip));
        let answers =
            ip.and_then(|ip| stream.answers.get(&ip)).filter(|it| pod_id(&it.0) == pod.id);
        let stored = cluster.collection(Resource::PODS)?.get(&Key::new(&pod.namespace, &pod.name));
        let meta = stored.or(answers.map(|it| &it.0))?.meta();
        let has_label = |(key, value): (&Str, &Str)| meta.label(key) == Some(value.as_str());
        let is_selected = selector.is_some_and(|it| !it.is_empty() && it.iter().all(has_label));
        (is_selected || is_in(reached)).then(|| BackendView {
            pod: pod.id.clone(),
            is_endpoint: is_in(&ready),
            is_in_rules: is_in(reached),
            answered: answers.map_or(0, |it| it.1),
        })
    };
    let gone = pictures.map(|it| gone_pods(cluster, stream, reached, it)).unwrap_or_default();
    let pods = pictures
        .into_iter()
        .flat_map(|it| it.current().pods.values())
        .chain(gone.iter().map(|it| &it.0));
    let backends = pods.filter(|pod| pod.namespace == plan.service.namespace()).filter_map(backend);
    let backends = backends.collect();
    let mut command = start_command(&plan.target, plan.service.namespace());
    if plan.timeout != DEFAULT_TIMEOUT {
        command += &format!(" --timeout {}s", plan.timeout.as_secs_f64());
    }
    command.extend(plan.from.map(|node| format!(" --from {}", topology.name(node))));
    let (kind, name) = plan.target.split_once('/').unwrap_or_default();
    let kind = if kind == "ingress" { "Ingress" } else { "Service" };
    let is_stale = || cluster.has_stale_endpoints(plan, stream.client());
    StreamView {
        target: ObjectId::new(kind, plan.service.namespace(), name),
        command,
        rate: plan.rate,
        connections: plan.connections,
        rules: in_rules.is_some().then(|| (topology.name(stream.client()).clone(), is_stale())),
        ready_endpoints: ready.len(),
        backends,
        gone,
    }
}

/// Returns the counts of a stream, and the requests to draw.
pub(super) fn requests(cluster: &Cluster, stream: Option<&Stream>, has_dots: bool) -> RequestsView {
    let history = &cluster.steady_traffic().history;
    let [answered, failed] = stream.map(Stream::counts).unwrap_or_default();
    let dot = |(at, ip, has_failed): (Time, Option<Ipv4Addr>, bool)| {
        let progress = cluster.now().since(at).as_secs_f64() / DRAWN_FOR.as_secs_f64();
        let stream = stream.filter(|_| has_dots && progress < 1.0)?;
        let known = |ip| stream.answers.get(&ip).map(|it| it.0.clone());
        let pod = ip.and_then(|ip| known(ip).or_else(|| cluster.backend_pod(ip)));
        Some(Dot { pod: pod.as_ref().map(pod_id), progress, has_failed })
    };
    let answers = history.answers.iter().map(|(at, ip)| (*at, Some(*ip), false));
    let failures =
        history.failures.iter().map(|it| (it.ended, it.backend.as_ref().map(|it| it.ip), true));
    let dots = answers.chain(failures).filter_map(dot).collect();
    RequestsView { answered, failed, degraded: 0, last_failure: history.failed, dots }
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

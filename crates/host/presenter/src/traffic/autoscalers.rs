//! The autoscalers beside a stream: their load against their target, and a rate that crosses it.

use orrery_api::{Object, Quantity, Resource, Value, parse_duration};
use orrery_app::Template;
use orrery_cluster::Cluster;
use orrery_cluster::steady::Stream;
use orrery_images::ResolvedImage;
use orrery_images::behavior::Behavior;
use orrery_sim::SharedSort;
use orrery_view::subject::ObjectId;
use orrery_view::traffic::AutoscalerView;

use super::entry::selector;
use crate::lookup::served;
use crate::names::id_of;

/// The most autoscalers that get a gauge.
const SHOWN_MAX: usize = 3;
/// The load of an offered rate, as a multiple of the target. An autoscaler tolerates 1.1.
const OVERSHOOT: f64 = 1.3;

/// Returns the autoscalers in the stream's namespace, those of the workloads that it calls first.
pub(super) fn all(cluster: &Cluster, stream: &Stream) -> Vec<AutoscalerView> {
    let stored = cluster.collection(Resource::HORIZONTALPODAUTOSCALERS).into_iter();
    let stored = stored.flat_map(|all| all.in_namespace(stream.plan.entry.key.namespace()));
    let mut scaled: Vec<_> = stored.filter_map(|it| Some((it, workload(cluster, it)?))).collect();
    scaled.shared_sort_by_key(|(_, workload)| share(cluster, stream, workload) <= 0.0);
    let views = scaled.iter().filter_map(|(it, workload)| view(cluster, stream, it, workload));
    views.take(SHOWN_MAX).collect()
}

fn workload<'a>(cluster: &'a Cluster, autoscaler: &Object) -> Option<Template<'a>> {
    let target = autoscaler.part("spec").at("scaleTargetRef");
    let kind = Resource::mapped_kind(target.at("kind").text());
    let id = ObjectId::new(kind, autoscaler.namespace(), target.at("name").text());
    Template::of(served(cluster, &id)?)
}

/// Returns the share of a stream's routes that lead to a workload.
fn share(cluster: &Cluster, stream: &Stream, workload: &Template<'_>) -> f64 {
    let selectors = stream.routes.iter().filter_map(|route| selector(cluster, &route.plan.service));
    let own = selectors.filter(|selector| selector.matches(&workload.meta.labels));
    own.count() as f64 / stream.routes.len() as f64
}

fn cpu_metric(metrics: &Value) -> Option<&Value> {
    metrics.items().iter().map(|it| it.at("resource")).find(|it| it.at("name").text() == "cpu")
}

fn view(
    cluster: &Cluster,
    stream: &Stream,
    autoscaler: &Object,
    workload: &Template<'_>,
) -> Option<AutoscalerView> {
    let spec = autoscaler.part("spec");
    let wanted = cpu_metric(spec.at("metrics"))?.at("target");
    let is_percent = !wanted.at("averageUtilization").is_null();
    let amount = |value: &Value| match is_percent {
        true => value.at("averageUtilization").as_int(),
        false => Quantity::parse(value.at("averageValue").text()).map(Quantity::milli_value),
    };
    let target = amount(wanted)?;
    let measured = cpu_metric(autoscaler.part("status").at("currentMetrics"));
    let load = measured.and_then(|it| amount(it.at("current")));
    let replicas = workload.replicas()?;
    let replicas_max = spec.at("maxReplicas").as_int()?;
    let requests =
        workload.spec.containers.iter().filter_map(|it| it.resources.requests.get("cpu"));
    let requested: f64 = requests.map(|it| it.milli_value() as f64).sum();
    let millicores = target as f64 * if is_percent { requested / 100.0 } else { 1.0 };
    let can_cross = replicas < replicas_max && load.is_some_and(|load| load <= target);
    let rate = rate_for(cluster, stream, workload, millicores * replicas as f64 * OVERSHOOT);
    Some(AutoscalerView {
        id: id_of(autoscaler),
        load,
        target,
        unit: if is_percent { '%' } else { 'm' },
        replicas,
        replicas_max,
        crossing_rate: rate.filter(|rate| can_cross && *rate > stream.plan.rate),
    })
}

/// Returns a round rate at which a workload's requests take `millicores`; `None` if no route leads
/// to it.
fn rate_for(
    cluster: &Cluster,
    stream: &Stream,
    workload: &Template<'_>,
    millicores: f64,
) -> Option<u32> {
    let Template { spec, meta, .. } = workload;
    let request_cpu = spec.containers.iter().map(|container| {
        let behavior = Behavior::of(container, spec, meta, cluster.profiles());
        let stated = behavior.stated("request-cpu").and_then(|it| parse_duration(&it.value).ok());
        stated.unwrap_or_else(|| ResolvedImage::new(&container.image).request)
    });
    let cost = request_cpu.max()?.as_secs_f64() * 1000.0 * share(cluster, stream, workload);
    let rate = millicores / cost;
    let step = if rate > 200.0 { 100.0 } else { 5.0 };
    rate.is_finite().then(|| ((rate / step).ceil() * step) as u32)
}

//! Follows a failing probe through the calls that it needs, to the Service that is at fault.

use orrery_api::types::{Container, Pod};
use orrery_api::{Key, Object, Resource};
use orrery_app::{Call, calls_of_pod};
use orrery_cluster::Cluster;
use orrery_images::assumed::probes;
use orrery_images::behavior::Behavior;
use orrery_lang::Lang;

use super::{Context, Diagnosis, ObjectRef, service, texts, workload};

/// The most Services that are followed.
const HOPS_MAX: usize = 8;

/// Returns the fault of the last Service without endpoints that the probes of a pod depend on.
pub(crate) fn diagnose(ctx: Context<'_>, pod: &Object) -> Option<Diagnosis> {
    let chain = chain(ctx, pod)?;
    let root = chain.last()?;
    let mut found = service::backends(ctx, root)?;
    found.origin.get_or_insert_with(|| ObjectRef::of(root));
    let effect = texts::probe_needs(ctx.top_owner(pod).name(), chain[0].name());
    Some(found.effect(ctx.format(effect)))
}

/// Returns the Service that keeps the pods of another from being ready, if there is one.
pub fn failing_upstream(cluster: &Cluster, service: &Key) -> Option<Key> {
    let ctx = Context { cluster, session: None, lang: Lang::En, is_brief: true };
    let service = ctx.get(Resource::SERVICES, service.namespace(), service.name())?;
    Some(chain(ctx, service::awaited(ctx, service)?)?.last()?.key())
}

/// Returns the Services from the one that a pod's probe needs to one whose pods need no other.
/// Returns `None` for a cycle.
fn chain<'a>(ctx: Context<'a>, pod: &Object) -> Option<Vec<&'a Object>> {
    let mut chain: Vec<&Object> = Vec::new();
    let mut next = needed_service(ctx, pod);
    while let Some(service) = next {
        if chain.len() == HOPS_MAX {
            return None;
        }
        chain.push(service);
        // None of its pods is ready, or it would not be in the chain.
        let mut pods = service::selected_pods(ctx, service).take(workload::PODS_MAX);
        next = pods.find_map(|pod| needed_service(ctx, pod));
    }
    Some(chain)
}

/// Returns a Service without a ready pod that a probe of a running container needs.
fn needed_service<'a>(ctx: Context<'a>, object: &Object) -> Option<&'a Object> {
    let pod = object.get::<Pod>()?;
    let is_probed = |container: &Container, call: &Call| {
        let behavior = Behavior::of(container, &pod.spec, object.meta(), ctx.cluster.profiles());
        let mut paths = probes(container).filter_map(|it| it.at("httpGet").at("path").as_str());
        match call.is_made_by_program {
            true => paths.any(|path| call.is_on_path(path)),
            false => behavior.has_dependencies() && probes(container).next().is_some(),
        }
    };
    let has_run = |name: &str| {
        let mut statuses = pod.status.container_statuses.iter();
        statuses.any(|it| it.name == name && (it.state.running.is_some() || it.restart_count > 0))
    };
    let calls = calls_of_pod(&ctx.cluster.app_sources(), object, &|_| None);
    calls.iter().filter(|it| it.is_required && has_run(&it.container)).find_map(|call| {
        let container = pod.spec.containers.iter().find(|it| it.name == call.container)?;
        let key = call.service().filter(|_| is_probed(container, call))?;
        let service = ctx.get(Resource::SERVICES, key.namespace(), key.name())?;
        service::awaited(ctx, service).map(|_| service)
    })
}

//! Diagnosis of a missing ConfigMap, Secret or key.

use orrery_api::types::Container;
use orrery_api::{Object, Resource, Value};
use orrery_app::references::{has_key, required_config};
use orrery_app::{Breakage, ObjectRef, Template};
use orrery_images::behavior::Behavior;
use orrery_sim::SharedSort;

use super::{Context, Diagnosis, rules, texts};

/// Returns whether a Job that has finished passed `name` to a program that is not simulated.
fn would_create(ctx: Context<'_>, job: &Object, name: &str) -> bool {
    let Some(Template { meta, spec, .. }) = Template::of(job) else { return false };
    let names_it = |container: &Container| {
        let mut args = container.command.iter().chain(container.args.iter());
        args.any(|arg| arg.rsplit('=').next() == Some(name))
            && Behavior::of(container, &spec, &meta, ctx.cluster.profiles()).is_assumed()
    };
    job.part("status").at("succeeded").as_int() > Some(0)
        && spec.init_containers.iter().chain(spec.containers.iter()).any(names_it)
}

/// Diagnoses a pod whose kubelet misses a ConfigMap, a Secret or a key: for a volume of this name,
/// or else for a container's variables.
pub(crate) fn diagnose(ctx: Context<'_>, pod: &Object, volume: Option<&str>) -> Diagnosis {
    let mut spec = pod.to_value().at("spec").clone();
    let failed = spec.at("volumes").items().iter().find(|it| it.at("name").as_str() == volume);
    if let Some(failed) = failed.cloned() {
        spec = Value::map([("volumes", vec![failed].into())]);
    }
    let mut references = required_config(&spec);
    // The kubelet reads `envFrom`, which names no key, before `env`.
    references.shared_sort_by_key(|it| !it.keys.is_empty());
    let found = references.iter().find_map(|it| {
        let id = ObjectRef::new(it.resource, pod.namespace(), it.name);
        match ctx.get(it.resource, pod.namespace(), it.name) {
            Some(object) => Some(of_key(ctx, &id, it.keys.iter().find(|it| !has_key(object, it))?)),
            None => Some(of_object(ctx, id)),
        }
    });
    let Some(found) = found else { return ctx.retrying() };
    let kinds = [&super::workload::KINDS[..], &[Resource::CONFIGMAPS, Resource::SECRETS]].concat();
    rules::explain(ctx, pod, &kinds, found)
}

fn of_object(ctx: Context<'_>, id: ObjectRef) -> Diagnosis {
    let kind = id.resource.info().kind;
    let namespace = id.key.namespace();
    let name = id.key.name();
    let found = match ctx.list(Resource::JOBS, namespace).find(|job| would_create(ctx, job, name)) {
        Some(job) => ctx.diagnosis(texts::not_generated(kind, name, namespace, job.name())).limit(),
        None => ctx.diagnosis(texts::missing(kind, name, namespace)),
    };
    found.lacking(Breakage::MissingObject(id))
}

pub(crate) fn of_key(ctx: Context<'_>, id: &ObjectRef, key: &str) -> Diagnosis {
    let found = ctx.diagnosis(texts::missing_key(id.resource.info().kind, id.key.name(), key));
    found.lacking(Breakage::MissingKey(id.clone(), key.into()))
}

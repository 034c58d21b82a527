//! Diagnosis of an Ingress or an HTTPRoute by the Services that its rules lead to.

use orrery_api::types::Service;
use orrery_api::{Key, Object, Resource};
use orrery_app::{Breakage, broken_backends, rules_of};
use orrery_rules::references::has_field;

use super::{Context, Diagnosis, ObjectRef, rules, service, shell, texts};

/// Maximum number of an entry's Services that are diagnosed.
const SERVICES_MAX: usize = 20;

/// Returns the fault of the first backend that has one; `None` for any other kind.
pub(crate) fn diagnose(ctx: Context<'_>, entry: &Object) -> Option<Diagnosis> {
    // Without an apiserver, every Service would seem to be missing.
    ctx.cluster.collection(Resource::SERVICES)?;
    if let Some(broken) = broken_backends(ctx.cluster, entry).first() {
        let found = match &broken.breakage {
            Breakage::MissingObject(id) => missing_backend(ctx, entry, id.key.name()),
            Breakage::MissingPort(key, port) => {
                ctx.diagnosis(texts::no_backend_port(key.name(), port))
            }
            _ => return None,
        };
        let found = rules::explain(ctx, entry, &[Resource::SERVICES, Resource::INGRESSES], found);
        return Some(found.evidence(&broken.location.path.to_string()));
    }
    let mut seen = Vec::new();
    for rule in rules_of(ctx.cluster, entry) {
        for (key, _) in &rule.backends {
            if seen.len() >= SERVICES_MAX || seen.contains(key) {
                continue;
            }
            seen.push(key.clone());
            if let Some(found) = backend(ctx, key) {
                return Some(
                    found.effect(ctx.format(texts::backend_fails(key.name(), &rule.label()))),
                );
            }
        }
    }
    None
}

fn missing_backend(ctx: Context<'_>, entry: &Object, name: &str) -> Diagnosis {
    let namesake = ctx.list(Resource::SERVICES, "").find(|it| it.name() == name);
    let Some(other) = namesake.filter(|_| entry.resource() == Resource::INGRESSES) else {
        return ctx.diagnosis(texts::no_backend(name));
    };
    let found = ctx.diagnosis(texts::backend_elsewhere(name, entry.namespace(), other.namespace()));
    // Not every controller follows an ExternalName Service, and this one has no named ports.
    let spec = entry.part("spec");
    let has_named_port = has_field(spec, &|key, port| key == "port" && !port.at("name").is_null());
    if spec.at("ingressClassName").text() != "nginx" || has_named_port {
        return found;
    }
    let line = format!(
        "kubectl create service externalname {name}{} --external-name={name}.{}.svc.cluster.local",
        shell::namespace_flag(entry.namespace()),
        other.namespace()
    );
    found.remedy(ctx.run(texts::ADD_ALIAS, line))
}

fn backend(ctx: Context<'_>, key: &Key) -> Option<Diagnosis> {
    let object = ctx.get(Resource::SERVICES, key.namespace(), key.name())?;
    let body = object.get::<Service>().filter(|it| it.spec.kind != "ExternalName")?;
    let mut found = service::backends(ctx, object, body).filter(Diagnosis::is_fault)?;
    found.origin.get_or_insert_with(|| ObjectRef::of(object));
    Some(found)
}

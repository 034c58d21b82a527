//! Diagnosis of an Ingress or an HTTPRoute by the Services that its rules lead to.

use orrery_api::types::Service;
use orrery_api::{Key, Object, Resource};
use orrery_app::{Breakage, Rule, USE_REGEX, broken_backends, glob_prefix, rules_of};
use orrery_rules::references::has_field;

use super::{Context, Diagnosis, ObjectRef, needs, rules, service, shell, texts};

/// Maximum number of an entry's Services that are diagnosed.
const SERVICES_MAX: usize = 20;

/// Returns the fault of the first backend that has one; `None` for any other kind.
pub(crate) fn diagnose(ctx: Context<'_>, entry: &Object) -> Option<Diagnosis> {
    // Without an apiserver, every Service would seem to be missing.
    ctx.cluster.collection(Resource::SERVICES)?;
    if let Some(broken) = broken_backends(ctx.cluster, entry).first() {
        let found = match &broken.breakage {
            Breakage::MissingObject(id) => {
                missing_backend(ctx, entry, id.key.name()).lacking(broken.breakage.clone())
            }
            Breakage::MissingPort(key, port) => {
                ctx.diagnosis(texts::no_backend_port(key.name(), port))
            }
            _ => return None,
        };
        let found = rules::explain(ctx, entry, &[Resource::SERVICES, Resource::INGRESSES], found);
        return Some(found.evidence(broken.location.path.to_string()));
    }
    let rules = rules_of(ctx.cluster, entry);
    if let Some(found) = rules.iter().find_map(|rule| unread_pattern(ctx, entry, rule)) {
        return Some(found);
    }
    let mut seen = Vec::new();
    for rule in rules {
        for (key, _) in &rule.backends {
            if seen.len() >= SERVICES_MAX || seen.contains(key) {
                continue;
            }
            seen.push(key.clone());
            if let Some(found) = backend(ctx, key) {
                let effect = texts::backend_fails(key.name(), &rule.label());
                return Some(found.effect(ctx.format(effect)));
            }
        }
    }
    None
}

/// Diagnoses a rule whose path is a pattern that ingress-nginx takes literally.
pub(crate) fn unread_pattern(ctx: Context<'_>, ingress: &Object, rule: &Rule) -> Option<Diagnosis> {
    if !rule.is_pattern_unread || !needs::has_ingress_nginx(ctx) {
        return None;
    }
    let origin = Some(ObjectRef::of(ingress));
    let Some(prefix) = glob_prefix(&rule.path) else {
        let line = shell::kubectl("annotate", ingress, &format!("--overwrite {USE_REGEX}=true"));
        let found = ctx.diagnosis(texts::literal_regex(&rule.path));
        return Some(Diagnosis { origin, ..found.remedy(ctx.run(texts::TURN_ON_REGEX, line)) });
    };
    let mut changes = Vec::new();
    for rule in rules_of(ctx.cluster, ingress).iter().filter(|it| it.is_pattern_unread) {
        let Some(prefix) = glob_prefix(&rule.path) else { continue };
        changes.push((rule.path_field(), prefix.into()));
        changes.push((rule.path_field() + "Type", "Prefix".into()));
    }
    let patch = ctx.run(texts::CORRECT_PATH, shell::patch_fields(ingress, "replace", changes));
    let found = ctx.diagnosis(texts::literal_star(&rule.path, prefix)).remedy(patch);
    Some(Diagnosis { origin, ..found })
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
    object.get::<Service>().filter(|it| it.spec.kind != "ExternalName")?;
    let mut found = service::backends(ctx, object).filter(Diagnosis::is_fault)?;
    found.origin.get_or_insert_with(|| ObjectRef::of(object));
    Some(found)
}

//! The controller pods that serve an Ingress or an HTTPRoute.

use orrery_api::types::{Container, Pod};
use orrery_api::{Key, Object, Resource, parse_bool};
use orrery_app::{Entry, EntryKind, Objects};

fn container(pod: &Object, kind: EntryKind) -> Option<&Container> {
    let image = match kind {
        EntryKind::Ingress => "ingress-nginx/controller",
        _ => "nginx-gateway-fabric",
    };
    pod.get::<Pod>()?.spec.containers.iter().find(|it| it.image.contains(image))
}

/// Returns the pods of the controllers for entries of a kind.
pub(super) fn pods(objects: &dyn Objects, kind: EntryKind) -> Vec<Object> {
    let pods = objects.collection(Resource::PODS).into_iter().flat_map(|all| all.iter());
    pods.filter(|pod| container(pod, kind).is_some()).cloned().collect()
}

/// Returns those of the controllers' pods that serve an entry.
pub(super) fn serving(entry: &Entry, pods: &[Object], objects: &dyn Objects) -> Vec<Object> {
    let is_route = entry.kind != EntryKind::Ingress;
    pods.iter().filter(|pod| is_route || takes(pod, &entry.object, objects)).cloned().collect()
}

/// Returns the last value of a flag of ingress-nginx, which is `true` for a bare switch.
fn flag(pod: &Object, name: &str) -> Option<String> {
    let container = container(pod, EntryKind::Ingress)?;
    let args: Vec<_> = container.command.iter().chain(container.args.iter()).collect();
    let value = args.iter().enumerate().rev().find_map(|(at, arg)| {
        let next = args.get(at + 1).filter(|it| !it.starts_with('-'));
        match arg.trim_start_matches('-').strip_prefix(name)? {
            "" => Some(next.map_or("true", |it| it.as_str())),
            rest => rest.strip_prefix('='),
        }
    })?;
    (!value.is_empty()).then(|| value.replace("$(POD_NAMESPACE)", pod.namespace()))
}

/// Returns whether a pod of ingress-nginx takes an Ingress, as the add-on's `is_ours` decides it.
fn takes(pod: &Object, ingress: &Object, objects: &dyn Objects) -> bool {
    let is_on = |name| flag(pod, name).is_some_and(|it| parse_bool(&it) == Ok(true));
    let class = flag(pod, "ingress-class").unwrap_or("nginx".into());
    let controller = flag(pod, "controller-class").unwrap_or("k8s.io/ingress-nginx".into());
    let named = ingress.part("spec").at("ingressClassName").text();
    let has_class = match (named, ingress.meta().annotation("kubernetes.io/ingress.class")) {
        ("", Some(annotated)) => annotated == class,
        ("", None) => is_on("watch-ingress-without-class"),
        _ => objects.get(Resource::INGRESSCLASSES, &Key::new("", named)).is_some_and(|it| {
            it.part("spec").at("controller").text() == controller
                || named == class && is_on("ingress-class-by-name")
        }),
    };
    has_class && flag(pod, "watch-namespace").is_none_or(|it| it == ingress.namespace())
}

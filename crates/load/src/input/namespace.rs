//! The namespace of manifests that are written for `kubectl apply -n`.

use super::Place;
use orrery_api::Value;
use orrery_view::stress::Source;

fn namespace_of(object: &Value) -> &str {
    object.at("metadata").at("namespace").text()
}

fn is_route(object: &Value) -> bool {
    let kind = object.at("kind").text();
    kind == "Ingress" || kind.ends_with("Route")
}

/// Returns the namespace to which plain manifests are evidently applied: that of their routes, if
/// it is named after one of their workloads, and they neither create it nor name another.
pub(super) fn implied(sources: &[Source], objects: &[(Place, Value)]) -> Option<String> {
    let objects = || objects.iter().map(|(_, it)| it);
    let namespace =
        objects().filter(|it| is_route(it)).map(namespace_of).find(|it| !it.is_empty())?;
    let fits = |object: &Value| {
        object.at("kind").text() != "Namespace" && ["", namespace].contains(&namespace_of(object))
    };
    let is_namesake = |workload: &Value| {
        let name = workload.at("metadata").at("name").text();
        name.split('-').next() == namespace.split('-').next()
            || format!("-{namespace}-").contains(&format!("-{name}-"))
    };
    let workloads = || objects().filter(|it| !it.at("spec").at("template").at("spec").is_null());
    let is_implied = sources.iter().all(|it| it.recipe.is_none())
        && objects().all(fits)
        && workloads().all(|it| namespace_of(it).is_empty())
        && workloads().any(is_namesake);
    is_implied.then(|| namespace.to_owned())
}

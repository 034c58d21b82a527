//! The namespace of manifests that are written for `kubectl apply -n` or `helm install -n`.

use super::Place;
use orrery_api::Value;
use orrery_report::{Source, Tool};

fn namespace_of(object: &Value) -> &str {
    object.at("metadata").at("namespace").text()
}

fn is_route(object: &Value) -> bool {
    let kind = object.at("kind").text();
    kind == "Ingress" || kind.ends_with("Route")
}

fn is_workload(object: &Value) -> bool {
    !object.at("spec").at("template").at("spec").is_null()
}

/// Returns the namespace to which manifests are evidently applied.
pub(super) fn implied(sources: &[Source], objects: &[(Place, Value)]) -> Option<String> {
    match sources.iter().find_map(|it| it.recipe.as_ref()).map(|it| it.tool) {
        None => of_routes(objects),
        Some(Tool::Helm) => of_workloads(objects),
        Some(Tool::Kustomize) => None,
    }
}

/// Returns the namespace that every workload of a chart names, if its other objects name that one
/// or none.
fn of_workloads(objects: &[(Place, Value)]) -> Option<String> {
    let objects = || objects.iter().map(|(_, it)| it);
    let namespace = namespace_of(objects().find(|it| is_workload(it))?);
    let is_unplaced = |it: &Value| namespace_of(it).is_empty() && !is_workload(it);
    let is_implied = !namespace.is_empty()
        && objects().any(is_unplaced)
        && objects().all(|it| is_unplaced(it) || namespace_of(it) == namespace);
    is_implied.then(|| namespace.to_owned())
}

/// Returns the namespace of the routes, if it is named after a workload, and the manifests neither
/// create it nor name another.
fn of_routes(objects: &[(Place, Value)]) -> Option<String> {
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
    let workloads = || objects().filter(|it| is_workload(it));
    let is_implied = objects().all(fits)
        && workloads().all(|it| namespace_of(it).is_empty())
        && workloads().any(is_namesake);
    is_implied.then(|| namespace.to_owned())
}

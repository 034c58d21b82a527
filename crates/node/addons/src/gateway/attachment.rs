//! Route attachment: finds the listeners that accept a route, and resolves backend references.
//!
//! Models internal/mode/static/state/graph (route_common.go, backend_refs.go).

use super::conditions::{Condition, static_condition};
use super::grants;
use super::validation::validate_listener;
use crate::Caches;
use orrery_api::labels::Selector;
use orrery_api::types::{LabelSelector, Service};
use orrery_api::{Codec, Key, Object, Resource, Str, Value, quote};

/// Returns the key that a reference in `from` names.
pub(super) fn referenced(from: &Object, reference: &Value) -> Key {
    let namespace = reference.at("namespace").text();
    let namespace = if namespace.is_empty() { from.namespace() } else { namespace };
    Key::new(namespace, reference.at("name").text())
}

/// Returns the Gateway that a route's parentRef names; `None` for other kinds.
pub(super) fn parent(route: &Object, reference: &Value) -> Option<Key> {
    matches!(reference.at("kind").text(), "" | "Gateway").then(|| referenced(route, reference))
}

/// Returns whether a Gateway asks for addresses, which makes it invalid.
pub(super) fn has_addresses(gateway: &Object) -> bool {
    !gateway.part("spec").at("addresses").is_empty()
}

/// Returns the names of the listeners that a route attaches to through one parentRef, or the
/// condition that explains why there are none.
pub(super) fn listeners(
    route: &Object,
    reference: &Value,
    gateway: &Object,
    caches: &Caches,
) -> Result<Vec<Str>, Condition> {
    let section = reference.at("sectionName").text();
    let all = gateway.part("spec").at("listeners").items().iter().enumerate();
    let named: Vec<_> =
        all.filter(|(_, it)| section.is_empty() || it.at("name").text() == section).collect();
    let refused = |reason, message| Err(static_condition("Accepted", false, reason, message));
    if named.is_empty() {
        return refused("NoMatchingParent", "Listener is not found for this parent ref");
    }
    if !reference.at("port").is_null() {
        return refused("UnsupportedValue", "spec.parentRefs.port: Forbidden: cannot be set");
    }
    if has_addresses(gateway) {
        return refused("InvalidGateway", "Gateway is invalid");
    }
    let valid: Vec<&Value> = named
        .into_iter()
        .filter(|(at, listener)| validate_listener(gateway, *at, listener, caches).is_empty())
        .map(|(_, listener)| listener)
        .collect();
    if valid.is_empty() {
        return refused("InvalidListener", "Listener is invalid for this parent ref");
    }
    let allowed: Vec<_> =
        valid.into_iter().filter(|it| allows(it, route, gateway, caches)).collect();
    if allowed.is_empty() {
        return refused("NotAllowedByListeners", "Route is not allowed by any listener");
    }
    let hosts = hosts(route);
    let fits = |listener: &&Value| {
        let hostname = listener.at("hostname").text();
        hostname.is_empty() || hosts.iter().any(|host| host.is_empty() || overlap(hostname, host))
    };
    let names: Vec<Str> =
        allowed.into_iter().filter(fits).map(|it| it.at("name").text().into()).collect();
    match names.is_empty() {
        true => refused(
            "NoMatchingListenerHostname",
            "Listener hostname does not match the Route hostnames",
        ),
        false => Ok(names),
    }
}

/// Returns a route's hostnames; the empty string matches all hosts.
pub(super) fn hosts(route: &Object) -> Vec<Str> {
    match route.part("spec").at("hostnames").items() {
        [] => vec![Str::default()],
        names => names.iter().map(|name| name.text().into()).collect(),
    }
}

/// Returns whether two hostnames, which may be wildcards, match a common name.
pub(super) fn overlap(a: &str, b: &str) -> bool {
    let covers = |wildcard: &str, name: &str| {
        wildcard.strip_prefix('*').is_some_and(|rest| name.trim_start_matches('*').ends_with(rest))
    };
    a == b || covers(a, b) || covers(b, a)
}

fn allows(listener: &Value, route: &Object, gateway: &Object, caches: &Caches) -> bool {
    let kinds = listener.at_path(&["allowedRoutes", "kinds"]).items();
    if !kinds.is_empty() && !kinds.iter().any(|it| it.at("kind").text() == "HTTPRoute") {
        return false;
    }
    let allowed = listener.at_path(&["allowedRoutes", "namespaces"]);
    match allowed.at("from").text() {
        "All" => true,
        "Selector" => {
            let selector = Selector::from(&LabelSelector::load(allowed.at("selector")));
            let namespace = caches.get(Resource::NAMESPACES, &Key::new("", route.namespace()));
            namespace.is_some_and(|it| selector.matches(&it.meta().labels))
        }
        _ => route.namespace() == gateway.namespace(),
    }
}

/// Resolves a backendRef to a Service, or returns the failed ResolvedRefs condition.
pub(super) fn resolve_backend(
    route: &Object,
    (rule, at): (usize, usize),
    reference: &Value,
    caches: &Caches,
) -> Result<Key, Condition> {
    let path = format!("spec.rules[{rule}].backendRefs[{at}]");
    let refused = |reason, message: String| {
        Err(Condition { kind: "ResolvedRefs", is_true: false, reason, message: message.into() })
    };
    let kind = reference.at("kind").text();
    let name = reference.at("name").text();
    if !matches!(kind, "" | "Service") {
        let message = format!(
            "{path}.kind: Unsupported value: {}: supported values: \"Service\"",
            quote(kind)
        );
        return refused("InvalidKind", message);
    }
    if let count @ 1.. = reference.at("filters").items().len() {
        let message = format!("{path}.filters: Too many: {count}: must have at most 0 items");
        return refused("UnsupportedValue", message);
    }
    let key = referenced(route, reference);
    if !is_granted(route, ("Service", &key), caches) {
        let message = format!("Backend ref to Service {key} not permitted by any ReferenceGrant");
        return refused("RefNotPermitted", message);
    }
    let Some(port) = reference.at("port").as_int() else {
        return refused(
            "UnsupportedValue",
            format!("{path}.port: Required value: port cannot be nil"),
        );
    };
    let Some(service) = caches.typed::<Service>(&key) else {
        return refused("BackendNotFound", format!("{path}.name: Not found: {}", quote(name)));
    };
    if !service.spec.ports.iter().any(|service_port| i64::from(service_port.port) == port) {
        let message = format!("no matching port for Service {name} and port {port}");
        return refused("BackendNotFound", message);
    }
    Ok(key)
}

/// Returns whether `source` may refer to an object of a kind: within its namespace, or by a
/// ReferenceGrant in the object's.
pub(super) fn is_granted(source: &Object, (kind, key): (&str, &Key), caches: &Caches) -> bool {
    let from = |it: &Value| {
        it.at("kind").text() == source.resource().info().kind
            && it.at("namespace").text() == source.namespace()
    };
    let to = |it: &Value| {
        let name = it.at("name").text();
        it.at("kind").text() == kind && (name.is_empty() || name == key.name())
    };
    let mut specs = caches.all(grants()).in_namespace(key.namespace()).map(|it| it.part("spec"));
    key.namespace() == source.namespace()
        || specs.any(|spec| {
            spec.at("from").items().iter().any(from) && spec.at("to").items().iter().any(to)
        })
}

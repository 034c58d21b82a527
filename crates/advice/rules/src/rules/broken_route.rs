//! An Ingress or a route of any controller whose requests reach no Service.
//!
//! Only what every controller refuses is a fault, or the controller that the Ingress names.

use orrery_api::{Key, Resource, Value};
use orrery_app::{Breakage, BrokenReference, broken_backends, glob_prefix, rules_of};
use orrery_edit::value_at;
use orrery_finding_texts::{diagnosis, rules as texts};

use crate::application::{Application, Manifest};
use crate::near_miss::{is_near, is_near_unused};
use crate::{Finding, Rule, Severity};
use orrery_app::custom_routes::{self, Backend};

pub(super) const RULE: Rule = Rule {
    name: "broken-route",
    about: [
        "An Ingress or a route names a Service, a port or a listener that is missing, or that it \
         may not use. The example names the pod's port in place of the Service's. If no Service \
         is near the missing one, Orrery assumes that it is kept elsewhere, and says so. A path \
         such as `/books*` gets a warning in the class `nginx`, which takes it literally.",
        "인그레스나 라우트가 가리키는 서비스, 포트, 리스너가 없거나 사용할 수 없습니다. 예제는 \
         서비스의 포트 대신 파드의 포트를 적은 경우입니다. 없는 서비스와 비슷한 서비스가 없다면 다른 \
         곳에 정의되어 있다고 가정하고 그 사실을 알립니다. `nginx` 클래스는 `/books*` 같은 경로를 \
         글자 그대로 비교하므로 경고합니다.",
    ],
    example: " ---
 apiVersion: networking.k8s.io/v1
 kind: Ingress
 metadata: {name: web}
 spec:
-  defaultBackend: {service: {name: web, port: {number: 8080}}}
+  defaultBackend: {service: {name: web, port: {number: 80}}}
",
    check,
};

fn is_route(object: &Manifest) -> bool {
    object.is(Resource::INGRESSES) || object.is_gateway_route()
}

/// Returns the Service of each backend of a route.
fn backends(app: &Application<'_>, route: &Manifest) -> Vec<Key> {
    let rules =
        route.object.iter().filter(|_| is_route(route)).flat_map(|it| rules_of(&app.objects, it));
    let mut keys: Vec<Key> = rules.flat_map(|it| it.backends).map(|(key, _)| key).collect();
    keys.extend(custom_routes::backends(&route.value).into_iter().map(|it| it.service));
    keys.dedup();
    keys
}

fn check(app: &Application<'_>, route: &Manifest) -> Vec<Finding> {
    let Some(object) = route.object.as_ref().filter(|_| is_route(route)) else {
        let backends = custom_routes::backends(&route.value);
        return backends.iter().filter_map(|it| custom_backend(app, route, it)).collect();
    };
    let broken = broken_backends(&app.objects, object);
    let mut findings: Vec<Finding> =
        broken.iter().filter_map(|it| broken_backend(app, route, it)).collect();
    findings.extend(unread_patterns(app, route));
    let backends = backends(app, route);
    let services: Vec<&Manifest> =
        backends.iter().filter_map(|it| app.get(Resource::SERVICES, it)).collect();
    if let Some(first) = services.first() {
        let parents = 0..route.spec().at("parentRefs").items().len();
        let refused = parents.filter_map(|at| refusing_parent(app, route, at));
        findings.extend(refused.map(|it| it.meant(first)));
    }
    for service in services.iter().filter(|it| !is_granted(app, route, it)) {
        let headline = texts::no_grant(service.key().as_str());
        findings.push(Finding::new(route, "spec.rules", headline).meant(service));
    }
    findings
}

/// Returns the paths that are written as patterns, in an Ingress of the class `nginx`.
fn unread_patterns(app: &Application<'_>, route: &Manifest) -> Vec<Finding> {
    let ingress =
        route.object.iter().filter(|_| route.spec().at("ingressClassName").text() == "nginx");
    let judge = |rule: orrery_app::Rule| {
        let prefix = glob_prefix(&rule.path);
        let fault = match prefix {
            Some(prefix) => diagnosis::literal_star(&rule.path, prefix),
            None => diagnosis::literal_regex(&rule.path),
        };
        let finding = Finding::new(route, &rule.path_field(), fault.cause).detail(fault.fix);
        prefix.into_iter().fold(finding.severity(Severity::Warning), Finding::offer)
    };
    let rules = ingress.flat_map(|it| rules_of(&app.objects, it));
    rules.filter(|it| it.is_pattern_unread).map(judge).collect()
}

fn broken_backend(
    app: &Application<'_>,
    route: &Manifest,
    broken: &BrokenReference,
) -> Option<Finding> {
    let path = &broken.location.path;
    let backend = value_at(&route.value, path.0.split_last()?.1);
    // To AWS's controller, this port means that the name is that of an annotation.
    let is_action = backend.at("port").at("name").text() == "use-annotation";
    if is_action || backend.at("weight").as_int() == Some(0) {
        return None;
    }
    match &broken.breakage {
        Breakage::MissingObject(id) => missing_service(app, route, &path.to_string(), &id.key),
        Breakage::MissingPort(key, port) => {
            let service = app.get(Resource::SERVICES, key)?;
            let headline = diagnosis::no_backend_port(key.name(), port).cause;
            let finding = Finding::new(route, &path.to_string(), headline).meant(service);
            Some(missing_port(finding, backend.at("port"), service))
        }
        _ => None,
    }
}

fn custom_backend(
    app: &Application<'_>,
    route: &Manifest,
    backend: &Backend<'_>,
) -> Option<Finding> {
    let Some(service) = app.get(Resource::SERVICES, &backend.service) else {
        return missing_service(app, route, &backend.name_field, &backend.service);
    };
    let ports = service.spec().at("ports").items();
    let is_alias = service.spec().at("type").text() == "ExternalName";
    let behind = app.behind(service);
    let declared: Vec<&Value> = behind.iter().flat_map(|it| it.declared_ports()).collect();
    if is_alias || ports.is_empty() || backend.port_among(ports, &declared).is_some() {
        return missing_subset(app, route, backend).map(|it| it.meant(service));
    }
    let port = backend.port.as_str().map_or_else(|| backend.port.to_json(), str::to_owned);
    let headline = diagnosis::no_backend_port(service.name(), &port).cause;
    let finding = Finding::new(route, &backend.port_field, headline).meant(service);
    Some(missing_port(finding, backend.port, service))
}

/// Judges a subset of Istio, if the application has a DestinationRule for its Service.
fn missing_subset(
    app: &Application<'_>,
    route: &Manifest,
    backend: &Backend<'_>,
) -> Option<Finding> {
    let subset = backend.subset?;
    let service = backend.service.name();
    let rules =
        app.manifests.iter().filter(|it| it.kind() == "DestinationRule").map(Manifest::spec);
    let mut own =
        rules.filter(|it| it.at("host").text().split('.').next() == Some(service)).peekable();
    own.peek()?;
    let is_missing =
        own.flat_map(|it| it.at("subsets").items()).all(|it| it.at("name").text() != subset);
    let field = backend.name_field.replace(".host", ".subset");
    is_missing.then(|| Finding::new(route, &field, texts::no_subset(subset, service)))
}

fn missing_service(
    app: &Application<'_>,
    route: &Manifest,
    field: &str,
    named: &Key,
) -> Option<Finding> {
    if app.context.live.has(Resource::SERVICES, named.namespace(), named.name()) {
        return None;
    }
    let finding = Finding::new(route, field, diagnosis::no_backend(named.name()).cause);
    let services = app.all_of(Resource::SERVICES);
    if let Some(namesake) = services.clone().find(|it| it.name() == named.name()) {
        let finding = finding.meant(namesake);
        // The route names another namespace, which may be the one that the Service is applied to.
        if route.object.is_none()
            && !namesake.names_namespace
            && named.namespace() != route.namespace()
        {
            return Some(finding.assumed().detail(texts::SERVICE_ELSEWHERE));
        }
        if !route.is(Resource::INGRESSES) {
            return Some(finding.detail(texts::in_namespace(namesake.namespace())));
        }
        let own = named.namespace();
        let fault = diagnosis::backend_elsewhere(named.name(), own, namesake.namespace());
        return Some(Finding { headline: fault.cause, ..finding });
    }
    let beside = services.filter(|it| it.namespace() == named.namespace());
    let routed: Vec<Key> = app.manifests.iter().flat_map(|it| backends(app, it)).collect();
    let unused = beside.clone().filter(|it| !routed.contains(&it.key()));
    let near = (beside.clone().find(|it| is_near(named.name(), it.name())))
        .or_else(|| unused.clone().find(|it| is_near_unused(named.name(), it.name())));
    if let Some(meant) = near {
        let detail = texts::did_you_mean(meant.name());
        return Some(finding.detail(detail).meant(meant).offer(meant.name()));
    }
    let leads_nowhere =
        backends(app, route).iter().all(|it| app.get(Resource::SERVICES, it).is_none());
    Some(match unused.clone().next().filter(|_| leads_nowhere) {
        Some(meant) => finding.detail(texts::unrouted(meant.name())).meant(meant),
        None => finding.assumed().detail(texts::SERVICE_ELSEWHERE),
    })
}

/// Explains a backend's `port`, which an Ingress writes as a map with a name or a number.
fn missing_port(mut finding: Finding, port: &Value, service: &Manifest) -> Finding {
    let ports = service.spec().at("ports").items();
    let part = ["name", "number"].into_iter().find(|it| !port.at(it).is_null());
    let written = part.map_or(port, |it| port.at(it));
    finding.at.field = part.map_or(finding.at.field.clone(), |it| finding.at.field.key(it));
    let behind = ports.iter().find(|it| it.at("targetPort") == written);
    let numbers: Vec<String> = ports.iter().map(|it| it.at("port").to_json()).collect();
    let finding = finding.detail(match behind.and(part) {
        Some(_) => texts::IS_TARGET_PORT.into(),
        None => texts::service_has(&numbers.join(", ")),
    });
    let meant = behind.or(ports.first().filter(|_| ports.len() == 1));
    let meant = meant.map(|it| it.at(if part == Some("name") { "name" } else { "port" }));
    meant.filter(|it| !it.is_null()).cloned().into_iter().fold(finding, Finding::offer)
}

/// Returns why the Gateway that a route names at an index does not serve it.
fn refusing_parent(app: &Application<'_>, route: &Manifest, at: usize) -> Option<Finding> {
    let parent = &route.spec().at("parentRefs").items()[at];
    if !matches!(parent.at("kind").text(), "" | "Gateway") {
        return None;
    }
    let name = parent.at("name").text();
    let namespace = parent.at("namespace").as_str().unwrap_or(route.namespace());
    let gateways = || app.manifests.iter().filter(|it| it.is_gateway("Gateway"));
    if let Some(gateway) = gateways().find(|it| it.name() == name && it.namespace() == namespace) {
        let field = refused_field(route, at, gateway)?;
        return Some(Finding::new(route, &field, texts::no_listener(name, &field)));
    }
    let meant = gateways().find(|it| match it.namespace() == namespace {
        true => is_near_unused(name, it.name()),
        false => it.name() == name && parent.at("namespace").is_null(),
    })?;
    let (part, right, detail) = match meant.name() == name {
        true => ("namespace", meant.namespace(), texts::in_namespace(meant.namespace())),
        false => ("name", meant.name(), texts::did_you_mean(meant.name())),
    };
    let headline = diagnosis::missing("Gateway", name, namespace).cause;
    let finding = Finding::new(route, &format!("spec.parentRefs[{at}].{part}"), headline);
    Some(finding.detail(detail).offer(right))
}

/// Returns the field of a route for which no listener of a Gateway accepts it.
fn refused_field(route: &Manifest, at: usize, gateway: &Manifest) -> Option<String> {
    let parent = &route.spec().at("parentRefs").items()[at];
    let mut listeners: Vec<&Value> = gateway.spec().at("listeners").items().iter().collect();
    for (field, own) in [("sectionName", "name"), ("port", "port")] {
        listeners.retain(|it| parent.at(field).is_null() || parent.at(field) == it.at(own));
        if listeners.is_empty() {
            return Some(format!("spec.parentRefs[{at}].{field}"));
        }
    }
    listeners.retain(|it| {
        let from = it.at_path(&["allowedRoutes", "namespaces", "from"]).text();
        matches!(from, "All" | "Selector") || gateway.namespace() == route.namespace()
    });
    if listeners.is_empty() {
        return Some("metadata.namespace".to_owned());
    }
    let hosts = route.spec().at("hostnames").items();
    let serves =
        |host: &Value| listeners.iter().any(|it| overlap(it.at("hostname").text(), host.text()));
    (!hosts.is_empty() && !hosts.iter().any(serves)).then(|| "spec.hostnames".to_owned())
}

/// Returns whether two host names, which may be empty or wildcards, match a common name.
fn overlap(one: &str, other: &str) -> bool {
    let covers = |pattern: &str, host: &str| {
        pattern.is_empty() || pattern.strip_prefix('*').is_some_and(|it| host.ends_with(it))
    };
    one == other || covers(one, other) || covers(other, one)
}

fn is_granted(app: &Application<'_>, route: &Manifest, service: &Manifest) -> bool {
    let is_from = |it: &Value| {
        it.at("kind").text() == route.kind() && it.at("namespace").text() == route.namespace()
    };
    let is_to = |it: &Value| {
        it.at("kind").text() == "Service"
            && it.at("name").as_str().is_none_or(|it| it == service.name())
    };
    let grants = app.manifests.iter().filter(|it| it.is_gateway("ReferenceGrant"));
    let grants = grants.filter(|it| it.namespace() == service.namespace());
    // The route of a mesh, whose parent is a Service, needs no grant.
    service.namespace() == route.namespace()
        || route.spec().at("parentRefs").items().iter().any(|it| it.at("kind").text() == "Service")
        || grants.map(Manifest::spec).any(|spec| {
            spec.at("from").items().iter().any(is_from) && spec.at("to").items().iter().any(is_to)
        })
}

#[cfg(test)]
mod tests {
    use crate::tests::{ASSUMED, ERROR, WEB, findings, object, verdicts};

    const GATEWAY_API: &str = "gateway.networking.k8s.io/v1";

    #[test]
    fn a_rule_needs_its_service_and_its_port() {
        let path = |backend: &str| format!("{{backend: {{service: {{{backend}}}}}}}");
        for (backend, expected, fix) in [
            ("name: web-svc, port: {number: 80}", Some(ERROR), "\"web\""),
            ("name: web, port: {number: 81}", Some(ERROR), "80"),
            ("name: web, port: {name: www}", Some(ERROR), ""),
            ("name: billing, port: {number: 80}", Some(ASSUMED), ""),
            ("name: redirect, port: {name: use-annotation}", None, ""),
        ] {
            let paths = [path(backend), path("name: web, port: {number: 80}")].join(", ");
            let rules = format!("rules: [{{http: {{paths: [{paths}]}}}}]");
            let text = WEB.to_owned() + &object("networking.k8s.io/v1", "Ingress", &rules);
            assert_eq!(verdicts(&text), Vec::from_iter(expected), "{backend}");
            let fixes = findings(&text).into_iter().flat_map(|it| it.fixes);
            assert_eq!(fixes.map(|it| it.value.to_json()).collect::<String>(), fix);
        }
    }

    #[test]
    fn nginx_takes_a_pattern_literally() {
        for (class, path, fix) in
            [("nginx", "/books*", Some("\"/books\"")), ("alb", "/*", None), ("nginx", "/a.b", None)]
        {
            let backend = "backend: {service: {name: web, port: {number: 80}}}";
            let rules = format!("rules: [{{http: {{paths: [{{path: {path}, {backend}}}]}}}}]");
            let spec = format!("ingressClassName: {class}, {rules}");
            let text = WEB.to_owned() + &object("networking.k8s.io/v1", "Ingress", &spec);
            let fixes = findings(&text).into_iter().map(|it| it.fixes[0].value.to_json());
            assert_eq!(fixes.collect::<Vec<_>>(), Vec::from_iter(fix), "{class} {path}");
        }
    }

    #[test]
    fn a_route_needs_a_listener_that_accepts_it() {
        let listener = "listeners: [{name: http, port: 80, hostname: '*.example.com'}]";
        for (fields, expected) in [
            ("parentRefs: [{name: it}, {name: shared}], hostnames: [a.example.com]", ""),
            ("parentRefs: [{name: it, sectionName: https}]", "spec.parentRefs[0].sectionName"),
            ("parentRefs: [{name: it-gateway}]", "spec.parentRefs[0].name"),
            ("parentRefs: [{name: it}], hostnames: [example.org]", "spec.hostnames"),
        ] {
            let spec = format!("{fields}, rules: [{{backendRefs: [{{name: web, port: 80}}]}}]");
            let gateway = object(GATEWAY_API, "Gateway", listener);
            let route = object(GATEWAY_API, "HTTPRoute", &spec);
            let found = findings(&format!("{WEB}{gateway}{route}"));
            assert_eq!(
                found.iter().map(|it| it.at.field.to_string()).collect::<String>(),
                expected
            );
        }
    }
}

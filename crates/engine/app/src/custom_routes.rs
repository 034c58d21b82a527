//! The Services to which the routes of Traefik, Contour, Istio and OpenShift lead.

use orrery_api::{Key, Value};

pub struct Backend<'a> {
    pub service: Key,
    /// A number or a name; null if the route names none.
    pub port: &'a Value,
    /// Whether a number is that of the pods' port, and not of the Service's.
    pub is_target_port: bool,
    /// The requests that it gets, as the route describes them.
    pub matcher: &'a str,
    /// The part of the Service's pods that a DestinationRule of Istio defines.
    pub subset: Option<&'a str>,
    pub name_field: String,
    pub port_field: String,
}

impl Backend<'_> {
    /// Returns the port that it means, among those of its Service. `declared` are the ports of the
    /// pods behind that Service.
    pub fn port_among<'a>(&self, ports: &'a [Value], declared: &[&Value]) -> Option<&'a Value> {
        let may_have_number = |name: &Value| {
            let mut named = declared.iter().filter(|it| it.at("name") == name).peekable();
            named.peek().is_none() || named.any(|it| it.at("containerPort") == self.port)
        };
        let is_named = |it: &&Value| match it.at("targetPort") {
            _ if it.at("name") == self.port => true,
            name @ Value::Str(_) if self.is_target_port => {
                self.port.as_int().is_some() && may_have_number(name)
            }
            target if self.is_target_port && !target.is_null() => target == self.port,
            _ => it.at("port") == self.port,
        };
        if self.port.is_null() { ports.first() } else { ports.iter().find(is_named) }
    }
}

/// Returns the items of a list, each with its field.
fn items<'a>(list: &'a Value, field: &str) -> Vec<(String, &'a Value)> {
    list.items().iter().enumerate().map(|(at, it)| (format!("{field}[{at}]"), it)).collect()
}

fn gets_requests(backend: &Value) -> bool {
    backend.at("weight").as_int() != Some(0)
}

/// Returns the backends of a route; nothing for any other object.
pub fn backends(object: &Value) -> Vec<Backend<'_>> {
    let group = object.at("apiVersion").text().split('/').next().unwrap_or_default();
    let namespace = object.at("metadata").at("namespace").text();
    match (group, object.at("kind").text()) {
        ("traefik.io" | "traefik.containo.us", _) | ("projectcontour.io", "HTTPProxy") => {
            of_traefik(object.at("spec"), namespace)
        }
        ("networking.istio.io", "VirtualService") => of_istio(object.at("spec"), namespace),
        ("route.openshift.io", "Route") => of_openshift(object.at("spec"), namespace),
        _ => Vec::new(),
    }
}

/// Reads a route of Traefik. Contour's names its Services in the same way.
fn of_traefik<'a>(spec: &'a Value, namespace: &str) -> Vec<Backend<'a>> {
    let mut routes = items(spec.at("routes"), "spec.routes");
    routes.push(("spec.weighted".to_owned(), spec.at("weighted")));
    let mut all = Vec::new();
    for (field, route) in routes {
        for (field, backend) in items(route.at("services"), &format!("{field}.services")) {
            let name = backend.at("name").text();
            // A name with `@` belongs to another of Traefik's providers.
            let is_service =
                matches!(backend.at("kind").text(), "" | "Service") && !name.contains('@');
            if is_service && gets_requests(backend) {
                all.push(Backend {
                    service: Key::new(backend.at("namespace").as_str().unwrap_or(namespace), name),
                    port: backend.at("port"),
                    is_target_port: false,
                    matcher: route
                        .at("match")
                        .as_str()
                        .unwrap_or(spec.at("virtualhost").at("fqdn").text()),
                    subset: None,
                    name_field: format!("{field}.name"),
                    port_field: format!("{field}.port"),
                });
            }
        }
    }
    all
}

fn of_istio<'a>(spec: &'a Value, namespace: &str) -> Vec<Backend<'a>> {
    let routes = ["http", "tcp", "tls"].map(|it| items(spec.at(it), &format!("spec.{it}")));
    let mut all = Vec::new();
    for (field, route) in routes.concat() {
        for (field, backend) in items(route.at("route"), &format!("{field}.route")) {
            let destination = backend.at("destination");
            let service = match destination.at("host").text().split('.').collect::<Vec<_>>()[..] {
                _ if !gets_requests(backend) => continue,
                [name] => Key::new(namespace, name),
                [name, namespace, "svc", ..] => Key::new(namespace, name),
                // A ServiceEntry may define any other host.
                _ => continue,
            };
            all.push(Backend {
                service,
                port: destination.at("port").at("number"),
                is_target_port: false,
                subset: destination.at("subset").as_str(),
                matcher: spec.at("hosts").items().first().map_or("", Value::text),
                name_field: format!("{field}.destination.host"),
                port_field: format!("{field}.destination.port.number"),
            });
        }
    }
    all
}

fn of_openshift<'a>(spec: &'a Value, namespace: &str) -> Vec<Backend<'a>> {
    let mut targets = vec![("spec.to".to_owned(), spec.at("to"))];
    targets.extend(items(spec.at("alternateBackends"), "spec.alternateBackends"));
    targets.retain(|(_, it)| gets_requests(it) && !it.at("name").is_empty());
    let backend = |(field, target): (String, &Value)| Backend {
        service: Key::new(namespace, target.at("name").text()),
        port: spec.at("port").at("targetPort"),
        is_target_port: true,
        matcher: spec.at("host").text(),
        subset: None,
        name_field: format!("{field}.name"),
        port_field: "spec.port.targetPort".to_owned(),
    };
    targets.into_iter().map(backend).collect()
}

//! Follows each rule of an Ingress or a route to its Service and port, and a route to its Gateway.
//!
//! Only what every controller refuses is a fault. `entry` sends the requests along the rules.

use super::{Fault, Subject};
use crate::cause::Cause;
use crate::input::{Custom, Input, Item, Route};
use orrery_api::{Key, Resource, Value};
use orrery_app::{Breakage, BrokenReference, name_difference};
use orrery_edit::value_at;
use orrery_i18n::Message;
use orrery_i18n::stress::at_rest as texts;

/// Returns whether two host names, which may be empty or wildcards, match a common name.
fn overlap(one: &str, other: &str) -> bool {
    let covers = |pattern: &str, host: &str| {
        pattern.is_empty() || pattern.strip_prefix('*').is_some_and(|it| host.ends_with(it))
    };
    one == other || covers(one, other) || covers(other, one)
}

/// Returns the Service that a rule was meant for, unless the one that it names is kept elsewhere.
fn meant_service<'a>(input: &'a Input, route: &Route, named: &Key) -> Option<&'a Item> {
    let written =
        input.all_of(Resource::SERVICES).filter(|it| input.app.graph.service(&it.key()).is_some());
    let beside = written.clone().filter(|it| it.namespace() == named.namespace());
    let similar =
        beside.clone().filter_map(|it| Some((name_difference(named.name(), it.name())?, it)));
    let is_routed = |it: &Item| {
        input.app.routes.iter().flat_map(Route::backends).any(|(key, _)| *key == it.key())
    };
    let leads_nowhere = route.backends().all(|(key, _)| input.app.graph.service(key).is_none());
    (written.clone().find(|it| it.name() == named.name()))
        .or_else(|| similar.min_by_key(|it| it.0).map(|it| it.1))
        .or_else(|| beside.clone().find(|it| leads_nowhere && !is_routed(it)))
}

/// Says that a rule misses the Service that it was meant for.
fn missing_service(input: &Input, route: &Route, named: &Key, meant: &Item) -> Message {
    let label = route.label();
    let is_namesake = *named == Key::new(route.key.namespace(), meant.name());
    if is_namesake && input.written_namespace(meant).is_empty() {
        return texts::no_namespace(&label, named.namespace(), meant.name(), meant.namespace());
    }
    texts::names_missing(&label, &format!("Service {named}"), meant.key().as_str())
}

/// Returns the field of a route for which no listener of a Gateway accepts it.
fn refused_field(route: &Route, at: usize, gateway: &Custom) -> Option<String> {
    let parent = &route.parents()[at];
    let mut listeners: Vec<&Value> =
        gateway.value.at("spec").at("listeners").items().iter().collect();
    for (field, own) in [("sectionName", "name"), ("port", "port")] {
        listeners.retain(|it| parent.at(field).is_null() || parent.at(field) == it.at(own));
        if listeners.is_empty() {
            return Some(format!("spec.parentRefs[{at}].{field}"));
        }
    }
    listeners.retain(|it| {
        let from = it.at_path(&["allowedRoutes", "namespaces", "from"]).text();
        matches!(from, "All" | "Selector") || gateway.namespace() == route.key.namespace()
    });
    if listeners.is_empty() {
        return Some("metadata.namespace".to_owned());
    }
    let hosts = route.value.at("spec").at("hostnames").items();
    let serves =
        |host: &Value| listeners.iter().any(|it| overlap(it.at("hostname").text(), host.text()));
    (!hosts.is_empty() && !hosts.iter().any(serves)).then(|| "spec.hostnames".to_owned())
}

/// Returns why the Gateway that a route names at an index does not serve it.
fn parent_fault(input: &Input, route: &Route, at: usize) -> Option<Fault> {
    let parent =
        Some(&route.parents()[at]).filter(|it| matches!(it.at("kind").text(), "" | "Gateway"))?;
    let name = parent.at("name").text();
    let namespace = parent.at("namespace").as_str().unwrap_or(route.key.namespace());
    let gateways = || input.gateway_objects("Gateway");
    if let Some(gateway) = gateways().find(|it| it.name() == name && it.namespace() == namespace) {
        let field = refused_field(route, at, gateway)?;
        let evidence = texts::no_listener(&route.label(), name, &field);
        return Some(Fault::new(Cause::BrokenRoute, &route.place, &field, evidence));
    }
    let meant = gateways().find(|it| match it.namespace() == namespace {
        true => name_difference(name, it.name()).is_some(),
        false => it.name() == name && parent.at("namespace").is_null(),
    })?;
    let named = format!("Gateway {namespace}/{name}");
    let actual = format!("{}/{}", meant.namespace(), meant.name());
    let evidence = texts::names_missing(&route.label(), &named, &actual);
    let part = if meant.name() == name { "namespace" } else { "name" };
    let field = format!("spec.parentRefs[{at}].{part}");
    let fault = Fault::new(Cause::BrokenRoute, &route.place, &field, evidence);
    Some(Fault { correction: Some(meant.value.at("metadata").at(part).clone()), ..fault })
}

fn is_granted(input: &Input, route: &Route, service: &Key) -> bool {
    let is_from = |it: &Value| {
        it.at("kind").text() == route.kind() && it.at("namespace").text() == route.key.namespace()
    };
    let is_to = |it: &Value| {
        it.at("kind").text() == "Service"
            && it.at("name").as_str().is_none_or(|it| it == service.name())
    };
    let grants =
        input.gateway_objects("ReferenceGrant").filter(|it| it.namespace() == service.namespace());
    // The route of a mesh, whose parent is a Service, needs no grant.
    service.namespace() == route.key.namespace()
        || route.parents().iter().any(|it| it.at("kind").text() == "Service")
        || grants.map(|it| it.value.at("spec")).any(|spec| {
            spec.at("from").items().iter().any(is_from) && spec.at("to").items().iter().any(is_to)
        })
}

/// Returns whether a controller would forward the requests of a route to a Service.
pub(super) fn is_served(input: &Input, route: &Route, service: &Key) -> bool {
    let is_accepted = |at: usize| parent_fault(input, route, at).is_none();
    is_granted(input, route, service)
        && (route.parents().is_empty() || (0..route.parents().len()).any(is_accepted))
}

impl Subject {
    pub(super) fn check_routes(&mut self) {
        let input = self.input.clone();
        for route in &input.app.routes {
            for broken in &route.broken {
                self.check_backend(&input, route, broken);
            }
            let mut services =
                route.backends().filter_map(|it| input.item(Resource::SERVICES, &it.0)).peekable();
            if services.peek().is_some_and(|it| self.reports_for(it)) {
                let faults =
                    (0..route.parents().len()).filter_map(|at| parent_fault(&input, route, at));
                faults.for_each(|it| self.add_fault(it));
            }
            for service in services.filter(|it| !is_granted(&input, route, &it.key())) {
                if self.reports_for(service) {
                    let evidence = texts::no_grant(&route.label(), service.key().as_str());
                    self.add_fault(Fault::new(
                        Cause::BrokenRoute,
                        &route.place,
                        "spec.rules",
                        evidence,
                    ));
                }
            }
        }
    }

    /// Returns whether this workload reports the faults of the rules for a Service.
    fn reports_for(&self, service: &Item) -> bool {
        match self.input.items.iter().position(|it| it.is_workload() && service.targets(it)) {
            Some(first) => first == self.index,
            None => self.is_nearest(service.namespace(), service.name()),
        }
    }

    fn check_backend(&mut self, input: &Input, route: &Route, broken: &BrokenReference) {
        let path = &broken.location.path;
        let backend = value_at(&route.value, &path.0[..path.0.len().saturating_sub(1)]);
        // To AWS's controller, this port means that the name is that of an annotation.
        let is_action = backend.at("port").at("name").text() == "use-annotation";
        if is_action || backend.at("weight").as_int() == Some(0) {
            return;
        }
        let label = route.label();
        let mut field = path.to_string();
        let (service, evidence, correction) = match &broken.breakage {
            Breakage::MissingObject(id) => {
                let Some(meant) = meant_service(input, route, &id.key) else {
                    return self.add_gap(texts::backend_elsewhere(&label, id.key.name()));
                };
                let is_misspelled =
                    name_difference(id.key.name(), meant.name()).is_some_and(|it| it > 0);
                let evidence = missing_service(input, route, &id.key, meant);
                (meant, evidence, is_misspelled.then(|| meant.name().into()))
            }
            Breakage::MissingPort(key, port) => {
                let Some(service) = input.item(Resource::SERVICES, key) else { return };
                let ports = service.spec().at("ports").items();
                let numbers: Vec<String> = ports.iter().map(|it| it.at("port").to_json()).collect();
                let mut evidence =
                    texts::no_backend_port(&label, key.name(), port, &numbers.join(", "));
                let written = backend.at("port");
                let part = ["name", "number"].into_iter().find(|it| !written.at(it).is_null());
                let written = part.map_or(written, |it| written.at(it));
                let behind = ports.iter().find(|it| it.at("targetPort") == written);
                if behind.is_some() && part.is_some() {
                    evidence = texts::backend_target_port(&label, key.name(), port);
                }
                field.extend(part.map(|it| format!(".{it}")));
                let meant = behind.or(ports.first().filter(|_| ports.len() == 1));
                let meant =
                    meant.map(|it| it.at(if part == Some("name") { "name" } else { "port" }));
                (service, evidence, meant.filter(|it| !it.is_null()).cloned())
            }
            _ => return,
        };
        if self.reports_for(service) {
            let fault = Fault::new(Cause::BrokenRoute, &route.place, &field, evidence);
            self.add_fault(Fault { correction, ..fault });
        }
    }
}

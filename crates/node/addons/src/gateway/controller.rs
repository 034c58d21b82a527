//! The Gateway controller: writes the status of GatewayClasses, Gateways and HTTPRoutes, and routes
//! requests.
//!
//! Models nginx-gateway-fabric's internal/mode/static.

use super::attachment::{
    has_addresses, hosts, listeners, overlap, parent, referenced, resolve_backend,
};
use super::conditions::{
    self, ADDRESSES, CLASS, CONFLICT, Condition, GATEWAY, LISTENER, ROUTE, merged, static_condition,
};
use super::proxy::Proxy;
use super::route::MatchedRule;
use super::validation::{certificate_secret, rules_condition, validate_listener};
use super::{classes, gateways, grants, routes};
use crate::flags::Flags;
use crate::hosts::{HostIndex, host_name};
use crate::http::error_page;
use crate::response::AccessLog;
use crate::{
    Addon, Caches, Enqueuer, Handshake, HttpReply, ProgramContext, ReconcileContext,
    RoutingVerdict, ServeContext, WorkItem,
};
use orrery_api::rpc::{Call, Part, Payload, Selection};
use orrery_api::types::{Pod, Service};
use orrery_api::{Collection, HttpRequest, Key, Object, Resource, Str, Value};
use orrery_client::Delta;
use orrery_sim::{Map, Rng, Set, SharedSort};

/// The controller together with the nginx in its pod.
#[derive(Clone, Debug)]
pub(crate) struct GatewayController {
    pod: Object,
    /// The `controllerName` by which GatewayClasses refer to it.
    controller: Str,
    /// The name of the only GatewayClass that it serves.
    class: Str,
    /// The Service whose address is published in the Gateway's status.
    service: Option<Key>,
    /// The index of HTTPRoutes by hostname.
    hosts: HostIndex,
    /// The index of HTTPRoutes by backend Service.
    routes_by_service: Map<Key, Set<Key>>,
    proxy: Proxy,
}

fn controller_name(flags: &Flags) -> Str {
    flags.text("gateway-ctlr-name", "gateway.nginx.org/nginx-gateway-controller")
}

fn class_name(flags: &Flags) -> Str {
    flags.text("gatewayclass", "nginx")
}

/// Returns the GatewayClass called `name`, if it exists and names `controller`.
fn own_class<'a>(classes: &'a Collection, name: &str, controller: &str) -> Option<&'a Object> {
    let class = classes.get(&Key::new("", name))?;
    (class.part("spec").at("controllerName").text() == controller).then_some(class)
}

/// Returns the Gateways of a class, oldest first. Only the first is served.
fn gateways_of<'a>(class: &Object, gateways: &'a Collection) -> Vec<&'a Object> {
    let has_class = |it: &&Object| it.part("spec").at("gatewayClassName").text() == class.name();
    let mut all: Vec<&Object> = gateways.iter().filter(has_class).collect();
    all.shared_sort_by_key(|gateway| (gateway.meta().creation_timestamp, gateway.key()));
    all
}

/// Returns whether a controller with these flags serves a parent Gateway of a route.
pub(crate) fn takes(
    flags: &Flags,
    route: &Object,
    classes: &Collection,
    gateways: &Collection,
) -> bool {
    let class = own_class(classes, &class_name(flags), &controller_name(flags));
    let served = class.and_then(|class| Some(gateways_of(class, gateways).first()?.key()));
    let references = route.part("spec").at("parentRefs").items().iter();
    references.filter_map(|it| parent(route, it)).any(|key| served == Some(key))
}

impl GatewayController {
    /// Creates the controller for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, rng: Rng) -> Self {
        let flags = ctx.flags();
        Self {
            controller: controller_name(&flags),
            class: class_name(&flags),
            service: flags.get("service").map(|name| Key::new(ctx.pod.namespace(), &name)),
            pod: ctx.pod.clone(),
            hosts: HostIndex::default(),
            routes_by_service: Map::new(),
            proxy: Proxy::new(rng),
        }
    }

    fn class<'a>(&self, caches: &'a Caches) -> Option<&'a Object> {
        own_class(caches.all(classes()), &self.class, &self.controller)
    }

    fn gateways<'a>(&self, caches: &'a Caches) -> Vec<&'a Object> {
        let class = self.class(caches);
        class.map(|class| gateways_of(class, caches.all(gateways()))).unwrap_or_default()
    }

    /// Returns a route's parentRefs to Gateways of the class, each with its attachment result.
    fn parents<'a>(
        &self,
        route: &'a Object,
        caches: &Caches,
    ) -> Vec<(&'a Value, Result<Vec<Str>, Condition>)> {
        let gateways = self.gateways(caches);
        let references = route.part("spec").at("parentRefs").items().iter();
        let found = references.filter_map(|reference| {
            let key = parent(route, reference)?;
            let at = gateways.iter().position(|gateway| gateway.key() == key)?;
            let ignored = "The Gateway is ignored by the controller";
            let attached = match at {
                0 => listeners(route, reference, gateways[0], caches),
                _ => Err(static_condition("Accepted", false, "GatewayIgnored", ignored)),
            };
            Some((reference, attached))
        });
        found.collect()
    }

    /// Returns the addresses for the Gateway's status.
    fn addresses(&self, caches: &Caches) -> Value {
        let address =
            |ip: &str| Value::map([("type", Value::from("IPAddress")), ("value", Value::from(ip))]);
        let service = self.service.as_ref().and_then(|key| caches.typed::<Service>(key));
        let Some(service) = service else {
            let pod_ip = self.pod.get::<Pod>().map(|pod| pod.status.pod_ip.clone());
            return vec![address(&pod_ip.unwrap_or_default())].into();
        };
        let ingress = service.status.load_balancer.ingress.iter();
        ingress.map(|it| address(it.at("ip").text())).collect::<Vec<_>>().into()
    }

    /// Updates an object's status if it differs, and then reports what is not simulated.
    fn update_status(object: &Object, status: Value, work: &mut ReconcileContext<'_>) {
        if *object.part("status") == status {
            return;
        }
        work.warn_of_unsimulated(object);
        let mut value = object.to_value();
        *value.entry("status") = status;
        let resource = object.resource();
        let key = object.key();
        work.request(Call::Update {
            resource,
            key,
            part: Part::Status,
            body: Payload::Text(value),
        });
    }

    fn on_class(&self, class: &Object, work: &mut ReconcileContext<'_>) {
        if self.class(work.caches).is_some_and(|ours| ours.key() == class.key()) {
            let before = class.part("status").at("conditions");
            let all = conditions::to_status(&CLASS, class, before, work.now);
            Self::update_status(class, Value::map([("conditions", all)]), work);
        }
    }

    fn on_gateway(&self, gateway: &Object, work: &mut ReconcileContext<'_>) {
        let all = self.gateways(work.caches);
        let Some(at) = all.iter().position(|it| it.key() == gateway.key()) else { return };
        let status = gateway.part("status");
        let now = work.now;
        let to_status =
            |all: &[Condition], before: &Value| conditions::to_status(all, gateway, before, now);
        if at > 0 || has_addresses(gateway) {
            let all =
                to_status(&if at > 0 { CONFLICT } else { ADDRESSES }, status.at("conditions"));
            return Self::update_status(gateway, Value::map([("conditions", all)]), work);
        }
        let attached = self.attached(gateway, work.caches);
        let specs = gateway.part("spec").at("listeners").items();
        let mut valid = 0;
        let listener = |(at, listener): (usize, &Value)| {
            let faults = validate_listener(gateway, at, listener, work.caches);
            valid += usize::from(faults.is_empty());
            let all = if faults.is_empty() { LISTENER.to_vec() } else { faults };
            let name = listener.at("name");
            let mut before = status.at("listeners").items().iter();
            let before = before.find(|it| it.at("name") == name).unwrap_or(Value::null());
            let kind = |kind: &str| {
                Value::map([("group", Value::from(super::GROUP.0)), ("kind", Value::from(kind))])
            };
            let routes = attached.iter().filter(|it| **it == name.text()).count();
            Value::map([
                ("name", name.clone()),
                ("supportedKinds", vec![kind("HTTPRoute"), kind("GRPCRoute")].into()),
                ("attachedRoutes", Value::Int(routes as i64)),
                ("conditions", to_status(&all, before.at("conditions"))),
            ])
        };
        let listeners: Vec<Value> = specs.iter().enumerate().map(listener).collect();
        let reason = "ListenersNotValid";
        let faults = match valid {
            0 => vec![
                static_condition("Accepted", false, reason, "Gateway has no valid listeners"),
                static_condition("Programmed", false, "Invalid", "Gateway has no valid listeners"),
            ],
            valid if valid < specs.len() => {
                vec![static_condition(
                    "Accepted",
                    true,
                    reason,
                    "Gateway has at least one valid listener",
                )]
            }
            _ => Vec::new(),
        };
        let all = to_status(&merged(GATEWAY.to_vec(), faults), status.at("conditions"));
        let status = Value::map([
            ("addresses", self.addresses(work.caches)),
            ("conditions", all),
            ("listeners", listeners.into()),
        ]);
        Self::update_status(gateway, status, work);
    }

    /// Returns one listener name per attached route, to count `attachedRoutes`.
    fn attached(&self, gateway: &Object, caches: &Caches) -> Vec<Str> {
        let mut names = Vec::new();
        for route in caches.all(routes()).iter() {
            let parents = self.parents(route, caches).into_iter();
            let to_gateway = parents.filter(|(it, _)| parent(route, it) == Some(gateway.key()));
            let mut listener_names: Vec<Str> =
                to_gateway.filter_map(|(_, found)| found.ok()).flatten().collect();
            listener_names.shared_sort();
            listener_names.dedup();
            names.extend(listener_names);
        }
        names
    }

    fn on_route(&self, route: &Object, work: &mut ReconcileContext<'_>) {
        let parents = self.parents(route, work.caches);
        let caches = work.caches;
        let is_others = |it: &&Value| it.at("controllerName").text() != self.controller;
        let before = route.part("status").at("parents").items();
        let rules = route.part("spec").at("rules").items().iter().enumerate();
        let backends = rules.flat_map(|(rule, it)| {
            let all = it.at("backendRefs").items().iter().enumerate();
            all.filter_map(move |(at, one)| resolve_backend(route, (rule, at), one, caches).err())
        });
        let faults: Vec<_> = backends.take(1).chain(rules_condition(route)).collect();
        let mut all: Vec<Value> = before.iter().filter(is_others).cloned().collect();
        for (reference, attached) in &parents {
            let name = reference.at("name");
            let section = reference.at("sectionName");
            let gateway = parent(route, reference).unwrap_or_default();
            let mut parent_ref = Value::map([
                ("group", Value::from(super::GROUP.0)),
                ("kind", Value::from("Gateway")),
                ("name", name.clone()),
                ("namespace", Value::from(gateway.namespace())),
            ]);
            if !section.is_null() {
                *parent_ref.entry("sectionName") = section.clone();
            }
            let previous = before.iter().find(|it| *it.at("parentRef") == parent_ref);
            let refused = attached.as_ref().err().cloned();
            let conditions = merged(ROUTE.to_vec(), faults.iter().cloned().chain(refused));
            let previous = previous.unwrap_or(Value::null()).at("conditions");
            let conditions = conditions::to_status(&conditions, route, previous, work.now);
            all.push(Value::map([
                ("parentRef", parent_ref),
                ("controllerName", self.controller.clone().into()),
                ("conditions", conditions),
            ]));
        }
        if !parents.is_empty() || all.len() != before.len() {
            Self::update_status(route, Value::map([("parents", all.into())]), work);
        }
    }

    /// Adds a route to the host and Service indexes, or removes it if `is_present` is false.
    fn index(&mut self, route: &Object, is_present: bool) {
        let key = route.key();
        self.hosts.update(&key, hosts(route), is_present);
        let rules = route.part("spec").at("rules").items().iter();
        for reference in rules.flat_map(|rule| rule.at("backendRefs").items()) {
            let service = referenced(route, reference);
            let keys = self.routes_by_service.entry_or(service.clone(), Set::new);
            match is_present {
                true => _ = keys.add(key.clone()),
                false => _ = keys.remove(&key),
            }
            if keys.is_empty() {
                self.routes_by_service.remove(&service);
            }
        }
    }

    /// Returns the served Gateway with each of its valid listeners on `port`.
    fn listeners_at<'a>(&self, port: u16, caches: &'a Caches) -> Vec<(&'a Object, &'a Value)> {
        let Some(gateway) = self.gateways(caches).into_iter().next() else { return Vec::new() };
        let all = gateway.part("spec").at("listeners").items().iter().enumerate();
        let on_port = all.filter(|(at, it)| {
            it.at("port").as_int() == Some(port.into())
                && validate_listener(gateway, *at, it, caches).is_empty()
        });
        on_port.map(|(_, listener)| (gateway, listener)).collect()
    }

    /// Returns the routes of the server for a host, oldest first. A route serves the narrower of
    /// its own and its listener's hostname, and the server is the narrowest that matches the host.
    fn routes_at<'a>(
        &self,
        host: &str,
        listeners: &[(&Object, &Value)],
        caches: &'a Caches,
    ) -> Vec<&'a Object> {
        let narrowness = |name: &str| (name == host, name.len());
        let mut found = Vec::new();
        for name in self.hosts.matching(host, usize::MAX) {
            for route in self.hosts.keys(&name).filter_map(|key| caches.get(routes(), key)) {
                let parents = self.parents(route, caches).into_iter();
                let attached: Vec<Str> = parents.filter_map(|(_, it)| it.ok()).flatten().collect();
                let is_accepted = rules_condition(route).is_none_or(|condition| condition.is_true);
                for (_, listener) in
                    listeners.iter().filter(|it| is_accepted && accepts_host(it.1, host))
                {
                    if attached.iter().any(|it| it == listener.at("name").text()) {
                        found.push((
                            narrowness(&name).max(narrowness(listener.at("hostname").text())),
                            route,
                        ));
                    }
                }
            }
        }
        let server = found.iter().map(|it| it.0).max();
        let mut found: Vec<&Object> =
            found.into_iter().filter(|it| Some(it.0) == server).map(|it| it.1).collect();
        found.shared_sort_by_key(|route| (route.meta().creation_timestamp, route.key()));
        found
    }
}

fn accepts_host(listener: &Value, host: &str) -> bool {
    let hostname = listener.at("hostname").text();
    hostname.is_empty() || overlap(hostname, host)
}

impl Addon for GatewayController {
    fn source(&self) -> Str {
        Str::new_static("nginx-gateway-fabric-nginx")
    }

    fn watches(&self) -> Vec<Selection> {
        let all = [
            classes(),
            gateways(),
            routes(),
            grants(),
            Resource::NAMESPACES,
            Resource::SECRETS,
            Resource::SERVICES,
            Resource::ENDPOINTSLICES,
        ];
        all.into_iter().map(Selection::all).collect()
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        let object = delta.object();
        let key = delta.object().key();
        let is_same = delta.before.as_ref().zip(delta.after.as_ref()).is_some_and(|(a, b)| {
            a.part("spec") == b.part("spec") && a.meta().labels == b.meta().labels
        });
        match object.resource() {
            resource if resource == routes() => {
                delta.before.iter().for_each(|route| self.index(route, false));
                delta.after.iter().for_each(|route| self.index(route, true));
                tasks.add(resource, key);
                tasks.add_all(gateways(), caches);
            }
            Resource::SERVICES => {
                if self.service.as_ref() == Some(&key) {
                    tasks.add_all(gateways(), caches);
                }
                let routes_by_service = self.routes_by_service.get(&key);
                let routes_by_service = routes_by_service.into_iter().flat_map(Set::keys);
                routes_by_service.for_each(|route| tasks.add(routes(), route.clone()));
            }
            Resource::ENDPOINTSLICES => {}
            _ if is_same => tasks.add(object.resource(), key),
            _ => {
                for resource in [classes(), gateways(), routes()] {
                    tasks.add_all(resource, caches);
                }
            }
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        for route in caches.all(routes()).iter() {
            self.index(route, true);
        }
        for resource in [classes(), gateways(), routes()] {
            tasks.add_all(resource, caches);
        }
    }

    fn reconcile(&mut self, (resource, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        let Some(object) = work.caches.get(*resource, key).cloned() else { return };
        match *resource {
            resource if resource == classes() => self.on_class(&object, work),
            resource if resource == gateways() => self.on_gateway(&object, work),
            resource if resource == routes() => self.on_route(&object, work),
            _ => {}
        }
    }

    fn serves_port(&self, port: u16, caches: &Caches) -> bool {
        matches!(port, 80 | 443) || !self.listeners_at(port, caches).is_empty()
    }

    fn handshake(&self, host: &str, port: u16, caches: &Caches) -> Handshake {
        let all = self.listeners_at(port, caches);
        if !all.first().map_or(port == 443, |it| it.1.at("protocol").text() == "HTTPS") {
            return Handshake::Plain;
        }
        let matching = all.into_iter().filter(|it| accepts_host(it.1, host));
        let best = matching.max_by_key(|it| it.1.at("hostname").text().len());
        let secret = best.and_then(|(gateway, listener)| certificate_secret(gateway, listener));
        Handshake::Tls(secret.and_then(|secret| caches.secret_data(&secret, "tls.crt")))
    }

    fn serve(&mut self, request: &HttpRequest, ctx: &mut ServeContext<'_>) -> HttpReply {
        let log = ctx.filter.log.insert(AccessLog::new(request, "", ctx.client, ctx.now));
        log.container = Some(Str::new_static("nginx"));
        ctx.filter.set("Server", "nginx");
        let host = host_name(request.header("host"));
        let listeners = self.listeners_at(ctx.port, ctx.caches);
        let routes = self.routes_at(&host, &listeners, ctx.caches);
        let Some(found) = MatchedRule::find(&routes, request) else {
            let verdict = match routes.is_empty() {
                true => RoutingVerdict::NoHost("HTTPRoute", host.into()),
                false => RoutingVerdict::NoPath("HTTPRoute", host.into(), request.path.clone()),
            };
            return error_page(404, verdict);
        };
        let is_tls = listeners.iter().any(|it| it.1.at("protocol").text() == "HTTPS");
        self.proxy.serve(found, if is_tls { "https" } else { "http" }, request, ctx)
    }
}

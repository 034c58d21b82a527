//! The Gateway controller: writes the status of GatewayClasses, Gateways and HTTPRoutes, and routes
//! requests.
//!
//! Models nginx-gateway-fabric's internal/mode/static.

use super::attachment::{hosts, listeners, overlap, parent, resolve_backend, validate_listener};
use super::conditions::{
    self, CLASS, CONFLICT, Condition, GATEWAY, LISTENER, ROUTE, merged, static_condition,
};
use super::route::MatchedRule;
use super::{classes, gateways, grants, routes};
use crate::hosts::{HostIndex, host_name};
use crate::http::error_page;
use crate::{
    Caches, Enqueuer, HttpReply, Program, ProgramContext, ReconcileContext, RoutingVerdict,
    WorkItem,
};
use orrery_api::rpc::{Call, Part, Payload, Selection};
use orrery_api::types::{Pod, Service};
use orrery_api::{HttpRequest, Key, Object, Resource, Str, Value};
use orrery_client::Delta;
use orrery_sim::{Map, Rng, Set, SharedSort};

/// nginx's HTTP and HTTPS ports.
const PORTS: [u16; 2] = [80, 443];

/// The controller together with the nginx in its pod.
#[derive(Clone, Debug)]
pub struct GatewayController {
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
    /// The round-robin counter of each Service.
    round_robin: Map<Key, usize>,
    rng: Rng,
}

impl GatewayController {
    /// Creates the controller for a newly started container.
    pub fn begin(ctx: &ProgramContext, rng: Rng) -> Self {
        let flag = |name: &str| ctx.flag(name).filter(|value| !value.is_empty());
        let default_name = "gateway.nginx.org/nginx-gateway-controller";
        Self {
            controller: flag("--gateway-ctlr-name=").unwrap_or(Str::new_static(default_name)),
            class: flag("--gatewayclass=").unwrap_or("nginx".into()),
            service: flag("--service=").map(|name| Key::new(ctx.pod.namespace(), &name)),
            pod: ctx.pod.clone(),
            hosts: HostIndex::default(),
            routes_by_service: Map::new(),
            round_robin: Map::new(),
            rng,
        }
    }

    /// Returns the controller's GatewayClass, if it exists and names this controller.
    fn class<'a>(&self, caches: &'a Caches) -> Option<&'a Object> {
        let class = caches.get(classes(), &Key::new("", &self.class))?;
        (class.part("spec").at("controllerName").text() == self.controller).then_some(class)
    }

    /// Returns the Gateways of the class, oldest first. Only the first is served.
    fn gateways<'a>(&self, caches: &'a Caches) -> Vec<&'a Object> {
        if self.class(caches).is_none() {
            return Vec::new();
        }
        let all = caches.all(gateways()).iter();
        let has_class = |it: &&Object| it.part("spec").at("gatewayClassName").text() == self.class;
        let mut all: Vec<&Object> = all.filter(has_class).collect();
        all.shared_sort_by_key(|gateway| (gateway.meta().creation_timestamp, gateway.key()));
        all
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

    /// Updates an object's status if it differs.
    fn update_status(object: &Object, status: Value, work: &mut ReconcileContext<'_>) {
        if *object.part("status") == status {
            return;
        }
        let mut value = object.to_value();
        *value.entry("status") = status;
        let (resource, key) = (object.resource(), object.key());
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
        let (status, now) = (gateway.part("status"), work.now);
        let to_status =
            |all: &[Condition], before: &Value| conditions::to_status(all, gateway, before, now);
        if at > 0 {
            let all = to_status(&CONFLICT, status.at("conditions"));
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
        let (caches, is_others) =
            (work.caches, |it: &&Value| it.at("controllerName").text() != self.controller);
        let before = route.part("status").at("parents").items();
        let rules = route.part("spec").at("rules").items().iter().enumerate();
        let backends = rules.flat_map(|(rule, it)| {
            let all = it.at("backendRefs").items().iter().enumerate();
            all.filter_map(move |(at, one)| resolve_backend(route, (rule, at), one, caches).err())
        });
        let fault = backends.into_iter().next();
        let mut all: Vec<Value> = before.iter().filter(is_others).cloned().collect();
        for (reference, attached) in &parents {
            let (name, section) = (reference.at("name"), reference.at("sectionName"));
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
            let conditions = merged(ROUTE.to_vec(), fault.clone().into_iter().chain(refused));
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
            let namespace = reference.at("namespace").text();
            let namespace = if namespace.is_empty() { route.namespace() } else { namespace };
            let service = Key::new(namespace, reference.at("name").text());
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

    /// Returns the routes for a host that are attached to a listener on `port`, oldest first.
    fn routes_at<'a>(&self, host: &str, port: u16, caches: &'a Caches) -> Vec<&'a Object> {
        let Some(gateway) = self.gateways(caches).into_iter().next() else { return Vec::new() };
        let all = gateway.part("spec").at("listeners").items().iter();
        let on_port = all.filter(|it| {
            let hostname = it.at("hostname").text();
            it.at("port").as_int() == Some(port.into())
                && (hostname.is_empty() || overlap(hostname, host))
        });
        let on_port: Vec<&str> = on_port.map(|it| it.at("name").text()).collect();
        let server = self.hosts.find(host);
        let found = self.hosts.keys(&server).filter_map(|key| caches.get(routes(), key));
        let is_attached = |route: &&Object| {
            let parents = self.parents(route, caches);
            let mut names = parents.into_iter().filter_map(|(_, found)| found.ok()).flatten();
            names.any(|name| on_port.contains(&name.as_str()))
        };
        let mut found: Vec<&Object> = found.filter(is_attached).collect();
        found.shared_sort_by_key(|route| (route.meta().creation_timestamp, route.key()));
        found
    }
}

impl Program for GatewayController {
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
        let (object, key) = (delta.object(), delta.object().key());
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
                let routes_by_service = self.routes_by_service.get(&key).filter(|_| !is_same);
                let routes_by_service = routes_by_service.into_iter().flat_map(Set::keys);
                routes_by_service.for_each(|route| tasks.add(routes(), route.clone()));
            }
            Resource::ENDPOINTSLICES => {}
            _ if is_same => tasks.add(object.resource(), key),
            Resource::SECRETS => tasks.add_all(gateways(), caches),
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

    fn ports(&self) -> &'static [u16] {
        &PORTS
    }

    fn serve(&mut self, port: u16, request: &HttpRequest, caches: &Caches) -> HttpReply {
        let host = host_name(request.header("host"));
        let routes = self.routes_at(&host, port, caches);
        let Some(found) = MatchedRule::find(&routes, request) else {
            let verdict = match routes.is_empty() {
                true => RoutingVerdict::NoHost("HTTPRoute", host.into()),
                false => RoutingVerdict::NoPath("HTTPRoute", host.into(), request.path.clone()),
            };
            return error_page(404, verdict);
        };
        if let Some(redirect) = found.redirect(&host, port, request) {
            return redirect;
        }
        let (at, reference) = match found.backend(|total| self.rng.below(total)) {
            Ok(backend) => backend,
            Err(verdict) => return error_page(500, verdict),
        };
        let service = match resolve_backend(found.route, (found.at, at), reference, caches) {
            Ok(service) => service,
            Err(Condition(.., message)) => {
                return error_page(500, RoutingVerdict::InvalidRule(found.name(), message));
            }
        };
        let service_object = caches.typed::<Service>(&service);
        let port = service_object.as_ref().and_then(|service_object| {
            let wanted = reference.at("port").as_int();
            service_object.spec.ports.iter().find(|port| Some(i64::from(port.port)) == wanted)
        });
        let endpoints = port.map(|port| caches.endpoints(&service, port)).unwrap_or_default();
        if endpoints.is_empty() {
            return error_page(503, RoutingVerdict::NoEndpoints(found.name(), service));
        }
        let counter = self.round_robin.entry_or(service.clone(), || 0);
        *counter = counter.wrapping_add(1);
        let to = endpoints[*counter % endpoints.len()];
        let request = found.apply_filters(request);
        let target = format!("{}:{}{}", to.0, to.1, request.path).into();
        HttpReply::Proxy(to, request, RoutingVerdict::Routed(found.name(), service, target))
    }
}

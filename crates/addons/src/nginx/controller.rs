//! The ingress-nginx controller: selects Ingresses by class, updates their status and routes
//! requests.
//!
//! Models internal/ingress/{controller,status} and controller/store.

use std::net::Ipv4Addr;

use super::locations::{Location, annotation, hosts};
use crate::hosts::{HostIndex, host_name};
use crate::http::{error_page, page};
use crate::{
    Caches, Enqueuer, HttpReply, Program, ProgramContext, ReconcileContext, RoutingVerdict,
    WorkItem,
};
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::{Call, Part, Payload, Selection};
use orrery_api::types::{Node, Service};
use orrery_api::{HttpRequest, HttpResponse, Key, Object, Resource, Str, Typed, Value};
use orrery_client::Delta;
use orrery_sim::{Duration, Map, Rng, SharedSort, Time};

/// Interval between status updates. Models status.go UpdateInterval.
const PERIOD: Duration = Duration::from_secs(60);
/// nginx's HTTP and HTTPS ports.
const PORTS: [u16; 2] = [80, 443];

/// The controller together with the nginx in its pod.
#[derive(Clone, Debug)]
pub struct IngressController {
    node: Str,
    /// The name by which IngressClasses refer to it; `class` is the one for the class annotation.
    controller: Str,
    class: Str,
    watches_without_class: bool,
    /// The Service whose address is published in Ingresses; `None` publishes the node's address.
    publish: Option<Key>,
    /// The controller's Ingresses by host.
    hosts: HostIndex,
    /// The last synced revision of each Ingress.
    seen: Map<Key, u64>,
    /// The round-robin counter of each Service.
    round_robin: Map<Key, usize>,
    started_at: Option<Time>,
    rng: Rng,
}

impl IngressController {
    /// Creates the controller for a newly started container.
    pub fn begin(ctx: &ProgramContext, rng: Rng) -> Self {
        let flag = |name: &str| ctx.flag(name).filter(|value| !value.is_empty());
        Self {
            node: ctx.node(),
            controller: flag("--controller-class=").unwrap_or("k8s.io/ingress-nginx".into()),
            class: flag("--ingress-class=").unwrap_or("nginx".into()),
            watches_without_class: flag("--watch-ingress-without-class=")
                .is_some_and(|it| it == "true"),
            publish: flag("--publish-service=").map(|key| Key::parse(&key)),
            hosts: HostIndex::default(),
            seen: Map::new(),
            round_robin: Map::new(),
            started_at: None,
            rng,
        }
    }

    /// Returns whether an Ingress belongs to this controller. Models store GetIngressClass.
    fn is_ours(&self, ingress: &Object, caches: &Caches) -> bool {
        let named = ingress.part("spec").at("ingressClassName").text();
        let annotated =
            ingress.meta().annotation("kubernetes.io/ingress.class").unwrap_or_default();
        match (annotated, named) {
            ("", "") => self.watches_without_class,
            ("", named) => {
                let class = caches.get(Resource::INGRESSCLASSES, &Key::new("", named));
                class.is_some_and(|it| *it.part("spec").at("controller").text() == *self.controller)
            }
            (annotated, _) => *annotated == *self.class,
        }
    }

    /// Returns the addresses to publish in Ingress status. Models runningAddresses.
    fn addresses(&self, caches: &Caches) -> Vec<Value> {
        let ip = |ip: &str| Value::map([("ip", Value::from(ip))]);
        let Some(key) = &self.publish else {
            let node = caches.typed::<Node>(&Key::new("", &self.node));
            let node_address = |kind: &str| {
                let node = node.as_ref()?;
                let address = node.status.addresses.iter().find(|it| it.kind == kind)?;
                Some(ip(&address.address))
            };
            return node_address("ExternalIP")
                .or_else(|| node_address("InternalIP"))
                .into_iter()
                .collect();
        };
        let Some(service) = caches.typed::<Service>(key) else { return Vec::new() };
        let balancer_ingress = service.status.load_balancer.ingress.iter();
        match service.spec.kind.as_str() {
            "LoadBalancer" => balancer_ingress.map(|it| ip(it.at("ip").text())).collect(),
            _ if !service.spec.external_ips.is_empty() => {
                service.spec.external_ips.iter().map(|it| ip(it)).collect()
            }
            _ => vec![ip(&service.spec.cluster_ip)],
        }
    }

    /// Updates the addresses of an Ingress, or requeues it for the next update interval.
    fn publish(&self, ingress: &Object, work: &mut ReconcileContext<'_>) {
        let addresses = Value::List(self.addresses(work.caches).into());
        let current = ingress.part("status").at_path(&["loadBalancer", "ingress"]);
        if current.items() == addresses.items() {
            return;
        }
        let passed = work.now.since(self.started_at.unwrap_or(work.now));
        let since = Duration::from_micros((passed.as_micros() % PERIOD.as_micros()) as u64);
        if !since.is_zero() {
            return work.requeue_after(PERIOD - since);
        }
        let mut value = ingress.to_value();
        *value.entry_path(&["status", "loadBalancer", "ingress"]) = addresses;
        let (resource, key) = (Resource::INGRESSES, ingress.key());
        work.request(Call::Update {
            resource,
            key,
            part: Part::Status,
            body: Payload::Text(value),
        });
    }

    /// Returns the controller's Ingresses that have rules for a host, oldest first.
    fn ingresses_for_host<'a>(&self, host: &str, caches: &'a Caches) -> Vec<&'a Object> {
        let keys = self.hosts.keys(host);
        let mut all: Vec<_> = keys.filter_map(|key| caches.get(Resource::INGRESSES, key)).collect();
        all.shared_sort_by_key(|ingress| (ingress.meta().creation_timestamp, ingress.key()));
        all
    }

    /// Returns whether a canary's annotations select a request.
    fn selects_canary(&mut self, canary: &Object, request: &HttpRequest) -> bool {
        let header = annotation(canary, "canary-by-header").to_ascii_lowercase();
        if !header.is_empty() {
            let (sent, value) =
                (request.header(&header), annotation(canary, "canary-by-header-value"));
            match (sent, value) {
                ("always", "") => return true,
                ("never", "") => return false,
                (sent, value) if !value.is_empty() && sent == value => return true,
                _ => {}
            }
        }
        let number = |name| annotation(canary, name).parse::<u64>().ok();
        let total = number("canary-weight-total").filter(|total| *total > 0).unwrap_or(100);
        self.rng.below(total) < number("canary-weight").unwrap_or(0)
    }

    /// Proxies a request to an endpoint of a location's Service.
    fn proxy_pass(
        &mut self,
        location: &Location,
        request: &HttpRequest,
        caches: &Caches,
    ) -> HttpReply {
        let service = &location.service;
        let rule = Str::from(format!("Ingress {}", location.ingress));
        let Some(found) = caches.typed::<Service>(service) else {
            return error_page(503, RoutingVerdict::NoService(rule, service.clone()));
        };
        let endpoints = endpoints(&found, &location.port, caches);
        if endpoints.is_empty() {
            return error_page(503, RoutingVerdict::NoEndpoints(rule, service.clone()));
        }
        let counter = self.round_robin.entry_or(service.clone(), || 0);
        *counter = counter.wrapping_add(1);
        let to = endpoints[*counter % endpoints.len()];
        let path = location.rewritten(&request.path);
        let target = format!("{}:{}{path}", to.0, to.1).into();
        let verdict = RoutingVerdict::Routed(rule, service.clone(), target);
        HttpReply::Proxy(to, HttpRequest { path, ..request.clone() }, verdict)
    }
}

/// Returns the ready endpoints of a Service port given by name or number.
pub fn endpoints(service: &Typed<Service>, port: &Value, caches: &Caches) -> Vec<(Ipv4Addr, u16)> {
    let (name, number) = (port.at("name").text(), port.at("number").as_int());
    let is_match = |port: &&orrery_api::types::ServicePort| match name {
        "" => Some(i64::from(port.port)) == number,
        name => port.name == name,
    };
    let port = service.spec.ports.iter().find(is_match);
    port.map(|port| caches.endpoints(&service.key(), port)).unwrap_or_default()
}

/// Returns whether an Ingress names an existing TLS Secret for a host.
fn has_certificate(host: &str, ingresses: &[&Object], caches: &Caches) -> bool {
    ingresses.iter().any(|ingress| {
        let mut named = ingress.part("spec").at("tls").items().iter();
        named.any(|tls| {
            let key = Key::new(ingress.namespace(), tls.at("secretName").text());
            let is_named = tls.at("hosts").items().iter().any(|it| it.text() == host);
            is_named && caches.get(Resource::SECRETS, &key).is_some()
        })
    })
}

impl Program for IngressController {
    fn source(&self) -> Str {
        Str::new_static("nginx-ingress-controller")
    }

    fn watches(&self) -> Vec<Selection> {
        let this_node = FieldSelector::equal("metadata.name", self.node.clone());
        let resources = [
            Resource::INGRESSES,
            Resource::INGRESSCLASSES,
            Resource::SERVICES,
            Resource::ENDPOINTSLICES,
            Resource::SECRETS,
        ];
        let mut all: Vec<Selection> = resources.into_iter().map(Selection::all).collect();
        all.push(Selection { fields: this_node, ..Selection::all(Resource::NODES) });
        all
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        let object = delta.object();
        match object.resource() {
            Resource::INGRESSES => {
                if let Some(before) = &delta.before {
                    self.hosts.update(&before.key(), hosts(before), false);
                }
                if let Some(after) = delta.after.as_ref().filter(|it| self.is_ours(it, caches)) {
                    self.hosts.update(&after.key(), hosts(after), true);
                }
                tasks.add(Resource::INGRESSES, object.key());
            }
            Resource::INGRESSCLASSES => self.on_synced(caches, tasks),
            Resource::SERVICES if self.publish.as_ref() == Some(&object.key()) => {
                tasks.add_all(Resource::INGRESSES, caches);
            }
            _ => {}
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        self.hosts = HostIndex::default();
        for ingress in caches.all(Resource::INGRESSES).iter() {
            if self.is_ours(ingress, caches) {
                self.hosts.update(&ingress.key(), hosts(ingress), true);
            }
        }
        tasks.add_all(Resource::INGRESSES, caches);
    }

    fn reconcile(&mut self, (resource, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        self.started_at.get_or_insert(work.now);
        let ingress = work.caches.get(*resource, key).filter(|it| self.is_ours(it, work.caches));
        let Some(ingress) = ingress.cloned() else {
            self.seen.remove(key);
            return;
        };
        if self.seen.insert(key.clone(), ingress.revision) != Some(ingress.revision) {
            work.normal(&ingress, "Sync", "Scheduled for sync");
        }
        self.publish(&ingress, work);
    }

    fn ports(&self) -> &'static [u16] {
        &PORTS
    }

    fn serve(&mut self, port: u16, request: &HttpRequest, caches: &Caches) -> HttpReply {
        let host = host_name(request.header("host"));
        let server = self.hosts.find(&host);
        let ingresses = self.ingresses_for_host(&server, caches);
        let is_canary = |ingress: &&&Object| annotation(ingress, "canary") == "true";
        let canaries: Vec<Object> =
            ingresses.iter().filter(is_canary).map(|it| (*it).clone()).collect();
        let primaries = ingresses.iter().filter(|it| !is_canary(it));
        let all = primaries.flat_map(|ingress| Location::of(ingress, &server)).collect();
        let Some(mut location) = Location::find(all, &request.path) else {
            let verdict = match ingresses.is_empty() {
                true => RoutingVerdict::NoHost("Ingress", host.into()),
                false => RoutingVerdict::NoPath("Ingress", host.into(), request.path.clone()),
            };
            return error_page(404, verdict);
        };
        let ingress = caches.get(Resource::INGRESSES, &location.ingress);
        let annotation_value =
            |name: &str| ingress.map(|it| annotation(it, name)).unwrap_or_default();
        let redirects = annotation_value("ssl-redirect") != "false"
            && has_certificate(&server, &ingresses, caches);
        if port == PORTS[0] && (redirects || annotation_value("force-ssl-redirect") == "true") {
            let to = Str::from(format!("https://{host}{}", request.path));
            let rule = format!("Ingress {}", location.ingress).into();
            let response = HttpResponse { location: to.clone(), ..page(308) };
            return HttpReply::Respond(response, RoutingVerdict::Redirected(rule, to));
        }
        for canary in canaries {
            let mut canary_locations = Location::of(&canary, &server).into_iter();
            if let Some(other) = canary_locations.find(|other| other.has_same_path(&location))
                && self.selects_canary(&canary, request)
            {
                location = other;
                break;
            }
        }
        self.proxy_pass(&location, request, caches)
    }
}

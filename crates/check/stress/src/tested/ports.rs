//! The ports of a workload's Services, and who would call each of them.

use super::TestedWorkload;
use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Key, Resource, StrMap, Value};
use orrery_app::Call;
use orrery_app::references::containers;
use orrery_finding_texts::stress::at_rest as texts;
use orrery_images::conventions::{
    API_NAMES, CLIENT_PORTS, CONTROLLER_NAMES, Convention, INTERNAL_PORTS, MONITORING_PORTS,
    MONITORING_SERVICES, PROXY_NAMES, WEBHOOK_NAMES, WORKER_NAMES,
};
use orrery_images::facts::Property;
use orrery_images::{Protocol, Reference};
use orrery_load::input::{Input, Item, Notes, Route};
use orrery_sim::SharedSort;

const DNS_PORT: u16 = 53;

/// Who calls a port, from the most important caller to the least.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Demand {
    /// A rule of an Ingress or of a route leads to it.
    Routed,
    /// Users reach it through a load balancer or a node port.
    Exposed,
    /// Another workload of the input calls it.
    Called,
    /// Its name or its number is one for clients.
    Likely,
    Unknown,
    /// Administrators or the workload's own pods call it.
    Internal,
    /// The API server calls it.
    Webhook,
    Scraped,
    /// Only a headless Service lists it, as a placeholder for a worker that listens on no port.
    Unused,
}

/// A TCP port of a Service with a cluster IP.
#[derive(Clone, Debug)]
pub(crate) struct Port {
    /// The index of the Service among the input's items.
    pub service: usize,
    /// The Service as the input names it. The test gives a headless one a twin with a cluster IP.
    pub written: Key,
    pub is_headless: bool,
    /// Its index in the Service.
    pub index: usize,
    pub value: Value,
    /// The number of the pod's port; `None` if no container has a port of that name.
    pub target: Option<u16>,
    pub demand: Demand,
}

fn number_of(value: &Value) -> Option<u16> {
    value.as_int()?.try_into().ok()
}

/// Returns whether the name of a port says that only monitoring calls it.
fn is_for_monitoring(port: &Value) -> bool {
    MONITORING_PORTS.is_in(port.at("name").text())
}

/// Returns whether a workload takes its work from the API server, a queue or its node.
fn works_in_background(input: &Input, workload: &Item) -> bool {
    let name = workload.name().trim_end_matches("-deployment").trim_end_matches("-manager");
    let mut services = input.targeting(Resource::SERVICES, workload).peekable();
    let extends_api = services.peek().is_some()
        && services.all(|service| {
            let ports = service.spec().at("ports").items().iter();
            let mut called = ports.filter(|it| !is_for_monitoring(it));
            called.all(|it| {
                input.webhooks.contains(&(service.key(), it.at("port").as_int().unwrap_or(0)))
            })
        });
    let mut volumes = workload.pod_spec().at("volumes").items().iter();
    let is_node_agent =
        workload.resource == Resource::DAEMONSETS && volumes.any(|it| !it.at("hostPath").is_null());
    let has_role = is_node_agent || CONTROLLER_NAMES.ends(name) || WORKER_NAMES.ends(name);
    extends_api || has_role && !PROXY_NAMES.is_in(name)
}

pub(crate) fn is_tcp(port: &Value) -> bool {
    matches!(port.at("protocol").text(), "" | "TCP")
}

pub(crate) fn is_exposed(service: &Item) -> bool {
    matches!(service.spec().at("type").text(), "LoadBalancer" | "NodePort")
}

/// Returns where a Service's port leads: a number or a name.
pub(crate) fn target_of(port: &Value) -> &Value {
    if port.at("targetPort").is_null() { port.at("port") } else { port.at("targetPort") }
}

pub(crate) fn is_named_by(declared: &Value, target: &Value) -> bool {
    target == declared.at("containerPort") || target == declared.at("name")
}

/// Returns whether a declared port is for clients, and none of the Services leads to it.
fn is_unused<'a>(declared: &Value, services: impl IntoIterator<Item = &'a Item>) -> bool {
    let mut ports = services.into_iter().flat_map(|it| it.spec().at("ports").items());
    !is_for_monitoring(declared) && !ports.any(|it| is_named_by(declared, target_of(it)))
}

fn declared_ports(workload: &Item) -> impl Iterator<Item = &Value> {
    containers(workload.pod_spec()).flat_map(|it| it.at("ports").items()).filter(|it| is_tcp(it))
}

/// Returns a container's declaration of a port.
pub(crate) fn declaration<'a>(workload: &'a Item, target: &Value) -> Option<&'a Value> {
    declared_ports(workload).find(|it| is_named_by(it, target))
}

/// Returns the number of a pod's port; `None` if no container has a port of that name.
pub(crate) fn number_in(workload: &Item, target: &Value) -> Option<i64> {
    declaration(workload, target).map_or(target, |it| it.at("containerPort")).as_int()
}

/// Returns the index of the regular container that declares a port, or is known to listen on it.
pub(crate) fn container_at(workload: &Item, target: &Value) -> Option<usize> {
    let declares = |it: &Value| it.at("ports").items().iter().any(|it| is_named_by(it, target));
    workload.containers().iter().position(declares).or_else(|| {
        let number = number_of(target)?;
        workload.behaviors.iter().position(|it| it.ports().iter().any(|port| port.0 == number))
    })
}

pub(crate) fn has_port(workload: &Item, target: &Value) -> bool {
    declaration(workload, target).is_some() || container_at(workload, target).is_some()
}

/// Returns the ports of a workload, the most important first.
pub(crate) fn of(input: &Input, workload: &Item) -> Vec<Port> {
    let mut ports = Vec::new();
    for (at, service) in input.items.iter().enumerate() {
        if service.resource != Resource::SERVICES
            || !service.targets(workload)
            || !service.is_callable()
        {
            continue;
        }
        let mut services = input.targeting(Resource::SERVICES, workload);
        let headless = services.find(|it| format!("{:.55}-stress", it.name()) == service.name());
        for (index, value) in service.spec().at("ports").items().iter().enumerate() {
            let target = target_of(value);
            let mut behind =
                input.items.iter().filter(|it| it.is_workload() && service.targets(it));
            let is_of_other = !has_port(workload, target) && behind.any(|it| has_port(it, target));
            if !is_tcp(value) || is_of_other {
                continue;
            }
            let mut port = Port {
                service: at,
                written: headless.unwrap_or(service).key(),
                is_headless: headless.is_some(),
                index,
                value: value.clone(),
                target: number_in(workload, target).and_then(|it| it.try_into().ok()),
                demand: Demand::Unknown,
            };
            port.demand = port.find_demand(input, workload);
            ports.push(port);
        }
    }
    ports.shared_sort_by_key(|it| {
        let is_plain = it.number() == 80 || it.value.at("name").text() == "http";
        (it.demand, input.items[it.service].publishes_unready(), !is_plain)
    });
    ports
}

impl Port {
    pub(crate) fn number(&self) -> u16 {
        number_of(self.value.at("port")).unwrap_or(0)
    }

    pub(crate) fn label(&self) -> String {
        format!("{}:{}", self.written.name(), self.number())
    }

    pub(super) fn is_scraped(&self) -> bool {
        self.demand == Demand::Scraped
    }

    /// Returns the Ingresses and the routes that lead to it.
    pub(super) fn routes<'a>(&self, input: &'a Input) -> impl Iterator<Item = &'a Route> {
        let backend = (self.written.clone(), self.number());
        input.app.routes.iter().filter(move |route| route.backends().any(|it| *it == backend))
    }

    pub(super) fn calls<'a>(&'a self, input: &'a Input) -> impl Iterator<Item = &'a Call> {
        let all = input.app.graph.workloads.iter().flat_map(|it| &it.calls);
        all.filter(|it| self.gets(it))
    }

    pub(crate) fn gets(&self, call: &Call) -> bool {
        let dialed = if self.is_headless { self.target } else { Some(self.number()) };
        call.service() == Some(&self.written) && Some(call.port) == dialed
    }

    fn is_registered_webhook(&self, input: &Input) -> bool {
        input.webhooks.contains(&(self.written.clone(), self.number().into()))
    }

    /// Returns whether a workload that serves requests calls it.
    fn has_serving_caller(&self, input: &Input) -> bool {
        let workloads = input.items.iter().filter(|it| it.is_workload());
        let mut callers = workloads.filter(|it| input.calls_of(it).iter().any(|it| self.gets(it)));
        callers.any(|it| !works_in_background(input, it))
    }

    fn find_demand(&self, input: &Input, workload: &Item) -> Demand {
        let service = &input.items[self.service];
        let declared = declaration(workload, target_of(&self.value)).unwrap_or(Value::null());
        let name = self.value.at("name").as_str().or(declared.at("name").as_str()).unwrap_or("");
        let is_for_users = CLIENT_PORTS.is_in(name) || [80, 443, 8080].contains(&self.number());
        let is_exposed = is_exposed(service);
        let service_name = self.written.name().trim_end_matches("-service");
        // An application's only port often has its metrics too.
        let is_controller = CONTROLLER_NAMES.is_in(workload.name());
        let is_usual = self.target.is_some_and(|it| matches!(it, 9090..=9199 | 9201..=10259));
        let is_of_exporter = !is_exposed && MONITORING_SERVICES.ends(service_name);
        let is_named_so = MONITORING_PORTS.is_in(name) && !self.misses_other_pods(input, workload)
            || is_of_exporter && (is_usual || self.has_scraper(input, workload));
        let is_scraped = is_named_so && !self.misses_server(input, workload)
            || !is_exposed
                && (is_controller || is_usual && !is_for_users)
                && self.has_scraper(input, workload);
        let is_called = self.calls(input).any(|it| it.is_required || is_for_users || !is_scraped);
        let is_registered = self.is_registered_webhook(input);
        let is_webhook = [name, service_name].iter().any(|it| WEBHOOK_NAMES.is_in(it))
            && [443, 8443, 9443].contains(&self.number())
            || is_registered;
        let is_internal = INTERNAL_PORTS.is_in(name) || is_of_exporter;
        let is_placeholder = self.is_headless
            && workload.resource == Resource::DEPLOYMENTS
            && declared_ports(workload).next().is_none()
            && !has_port(workload, target_of(&self.value))
            && workload.containers().iter().all(|it| it.at("readinessProbe").is_null())
            && Protocol::of_port("", &[name], &[self.number()]).is_none();
        match () {
            () if self.routes(input).next().is_some() => Demand::Routed,
            () if is_exposed && !is_scraped && !is_internal => Demand::Exposed,
            // A Job that makes a webhook's certificate names its Service, but is no user.
            () if is_called && !is_registered => Demand::Called,
            () if is_scraped => Demand::Scraped,
            () if is_webhook => Demand::Webhook,
            () if is_internal || self.is_headless && service.publishes_unready() => {
                Demand::Internal
            }
            () if is_for_users => Demand::Likely,
            () if is_placeholder => Demand::Unused,
            () => Demand::Unknown,
        }
    }

    /// Returns whether it leads to no declared port, while no Service leads to one that is declared
    /// for clients. Its name is then no reason to leave it untested.
    fn misses_server(&self, input: &Input, workload: &Item) -> bool {
        let services = || input.targeting(Resource::SERVICES, workload);
        !has_port(workload, target_of(&self.value))
            && declared_ports(workload).any(|it| is_unused(it, services()))
            && !self.has_scraper(input, workload)
    }

    /// Returns whether it also leads to the pods of a workload that lacks it. Its name is then no
    /// reason to leave it untested either.
    fn misses_other_pods(&self, input: &Input, workload: &Item) -> bool {
        let target = target_of(&self.value);
        let service = &input.items[self.service];
        let mut behind = input.items.iter().filter(|it| it.is_workload() && service.targets(it));
        // A pod that lacks a port of that name gets no endpoint.
        target.as_int().is_some()
            && has_port(workload, target)
            && behind.any(|it| !has_port(it, target))
            && !self.has_scraper(input, workload)
    }

    /// Returns whether an annotation or a ServiceMonitor tells Prometheus to scrape it.
    fn has_scraper(&self, input: &Input, workload: &Item) -> bool {
        let service = &input.items[self.service];
        let is_annotated = [&service.value, workload.template()].iter().any(|object| {
            let annotations = object.at("metadata").at("annotations");
            let port = annotations.at("prometheus.io/port").as_str();
            annotations.at("prometheus.io/scrape").text() == "true"
                && port.is_none_or(|it| it.parse().ok() == self.target)
        });
        let labels = StrMap::load(service.value.at("metadata").at("labels"));
        let monitors = input.custom.iter().filter(|it| it.kind() == "ServiceMonitor");
        is_annotated
            || monitors.map(|it| it.value.at("spec")).any(|spec| {
                let mut endpoints = spec.at("endpoints").items().iter();
                Selector::from(&LabelSelector::load(spec.at("selector"))).matches(&labels)
                    && endpoints.any(|it| it.at("port") == self.value.at("name"))
            })
    }
}

impl TestedWorkload {
    /// Returns whether a user's request may depend on the workload.
    pub(crate) fn serves_users(&self) -> bool {
        self.stated(Property::ServesUsers).unwrap_or_else(|| self.seems_to_serve_users())
    }

    fn seems_to_serve_users(&self) -> bool {
        let is_background = works_in_background(&self.input, self.workload());
        let is_needed = |port: &Port| match port.demand {
            Demand::Routed | Demand::Exposed => true,
            _ if is_background && !port.has_serving_caller(&self.input) => false,
            // The need of a call that was read from an address is unknown.
            Demand::Called => port.calls(&self.input).any(|it| it.is_required || it.is_assumed()),
            demand => demand < Demand::Webhook,
        };
        let is_for_users = |port: &Value| !is_for_monitoring(port);
        // The runs send no requests to these ports.
        let has_other_port = |service: &Item| {
            let ports = service.spec().at("ports").items();
            let is_known = self.ports.iter().any(|it| it.written == service.key());
            let is_skipped = !is_known && !service.is_callable();
            ports.is_empty()
                || ports.iter().any(|it| (is_skipped || !is_tcp(it)) && is_for_users(it))
        };
        self.ports.iter().any(is_needed)
            || self.input.targeting(Resource::SERVICES, self.workload()).any(has_other_port)
            || declared_ports(self.workload())
                .any(|it| !it.at("hostPort").is_null() && is_for_users(it))
    }

    /// Notes that a workload's findings are only info because of what it is taken to do.
    pub(super) fn note_users(&self, name: &str, notes: &mut Notes) {
        let is_guessed = |port: &Port| match port.demand {
            // The report names these by themselves.
            Demand::Scraped => false,
            Demand::Webhook => !port.is_registered_webhook(&self.input),
            Demand::Called => works_in_background(&self.input, self.workload()),
            _ => true,
        };
        if self.ports.iter().any(is_guessed)
            && self.stated(Property::ServesUsers).is_none()
            && !self.serves_users()
        {
            notes.guess(texts::no_users(name));
        }
    }

    /// Returns whether the real app may fail `GET /`, as an API, a proxy or a store often does.
    pub(crate) fn may_lack_root_page(&self) -> bool {
        let (program, _) = Reference::name_and_tag(self.server().1.at("image").text());
        let is_named =
            |words: Convention| words.is_in(self.workload().name()) || words.is_in(program);
        let is_only_called = self.ports.first().is_some_and(|it| it.demand == Demand::Called);
        let is_api = is_named(API_NAMES) || is_only_called || !self.serves_users();
        is_named(PROXY_NAMES) || self.keeps_own_data() || is_api && !self.is_well_known()
    }

    /// Returns whether it is a well-known server with a protocol of its own, as a database is.
    pub(crate) fn has_own_protocol(&self) -> bool {
        let first = self.behavior().and_then(|it| it.ports().first().copied());
        self.is_well_known()
            && first.is_some_and(|(port, protocol)| protocol == Protocol::Tcp && port != DNS_PORT)
    }

    /// Returns the ports for clients that the pods declare, and that a Service does not use.
    pub(super) fn unused_ports(&self, service: &Item) -> Vec<&Value> {
        declared_ports(self.workload()).filter(|it| is_unused(it, [service])).collect()
    }
}

//! The CoreDNS `kubernetes` plugin: records for Services, their endpoints, and pods.
//!
//! Models plugin/kubernetes of CoreDNS (kubernetes.go, parse.go, reverse.go, ns.go) and the record
//! building in plugin/backend_lookup.go.

use std::net::Ipv4Addr;

use super::corefile::Plugin;
use super::message::{Code, Data, Kind, Question, Record, fqdn, is_within, parse_reverse_name};
use orrery_api::types::{Endpoint, EndpointSlice, Pod, Service};
use orrery_api::{Collection, Key, Object, Str};
use orrery_sim::{SharedSort, VecSet};

const SERVICE_NAME: &str = "kubernetes.io/service-name";
/// The maximum length of a CNAME chain.
const MAX_CNAME_CHAIN: usize = 10;

/// The cluster state that CoreDNS serves.
#[derive(Clone, Copy, Debug)]
pub struct View<'a> {
    pub services: &'a Collection,
    /// EndpointSlices.
    pub slices: &'a Collection,
    pub namespaces: &'a Collection,
    /// The pod IP of this CoreDNS instance.
    pub own: Ipv4Addr,
    /// The SOA serial: the time of the last change, in seconds.
    pub serial: u32,
}

/// The plugin, configured from a Corefile.
pub(super) struct Kubernetes<'a> {
    view: View<'a>,
    pods: &'a Collection,
    plugin: &'a Plugin,
    ttl: u32,
}

/// A backend that a name resolves to.
struct Target {
    host: RecordTarget,
    /// The port, if the backend has one.
    port: Option<u16>,
    /// The backend's own name, used as the SRV target.
    name: String,
}

enum RecordTarget {
    Ip(Ipv4Addr),
    Name(Str),
}

/// The name does not exist (NXDOMAIN), as opposed to having no records of the type (NODATA).
struct NameError;

/// A query name, parsed into its Service or pod parts.
#[derive(Default)]
struct RecordRequest<'a> {
    port: &'a str,
    protocol: &'a str,
    endpoint: &'a str,
    service: &'a str,
    namespace: &'a str,
    is_pod: bool,
}

impl<'a> Kubernetes<'a> {
    pub(crate) fn new(view: View<'a>, pods: &'a Collection, plugin: &'a Plugin) -> Self {
        Self { view, pods, plugin, ttl: plugin.number("ttl", 0).unwrap_or(5) }
    }

    /// Resolves a query for a name in `zone` to its answer and additional sections, or to an error
    /// code. `upstream` resolves CNAME targets outside the zone.
    pub(crate) fn resolve(
        &self,
        question: &Question,
        zone: &str,
        upstream: &mut dyn FnMut(&Question) -> Vec<Record>,
    ) -> Result<[Vec<Record>; 2], Code> {
        let name = question.name.as_str();
        let found = match question.kind {
            Kind::A | Kind::Aaaa => self.address_records(question, zone, upstream, 0),
            Kind::Srv => {
                return self.srv_records(question, zone).map_err(|NameError| Code::NxDomain);
            }
            Kind::Txt => self.txt_records(name, zone),
            Kind::Cname => self.targets(name, zone).map(|targets| {
                let first = targets.into_iter().take(1);
                first.filter_map(|target| self.cname_record(name, target.host)).collect()
            }),
            Kind::Ptr => self.ptr_records(name, zone),
            Kind::Soa if name == zone => Ok(vec![self.soa(zone)]),
            Kind::Soa => Ok(Vec::new()),
            Kind::Ns if name == zone => return Ok(self.ns_records(name, zone)),
            Kind::Ns | Kind::Mx | Kind::Any => self.targets(name, zone).map(|_| Vec::new()),
        };
        found.map(|records| [records, Vec::new()]).map_err(|NameError| Code::NxDomain)
    }

    /// Returns the SOA record of `zone`.
    pub(crate) fn soa(&self, zone: &str) -> Record {
        let of = |host: &str| Str::from(format!("{host}.{zone}").replace("..", "."));
        let server = of("ns.dns");
        let mail = of("hostmaster");
        let refresh = 7200;
        let retry = 1800;
        let expire = 86_400;
        let serial = self.view.serial;
        let least = self.ttl;
        let data = Data::Soa { server, mail, serial, refresh, retry, expire, least };
        Record { name: zone.into(), ttl: self.ttl.min(300), data }
    }

    fn record(&self, name: &str, data: Data) -> Record {
        Record { name: name.into(), ttl: self.ttl, data }
    }

    fn cname_record(&self, name: &str, host: RecordTarget) -> Option<Record> {
        match host {
            RecordTarget::Name(host) => Some(self.record(name, Data::Cname(fqdn(&host)))),
            RecordTarget::Ip(_) => None,
        }
    }

    fn address_records(
        &self,
        question: &Question,
        zone: &str,
        upstream: &mut dyn FnMut(&Question) -> Vec<Record>,
        depth: usize,
    ) -> Result<Vec<Record>, NameError> {
        let name = &question.name;
        let mut seen = VecSet::new();
        let mut records = Vec::new();
        for target in self.targets(name, zone)? {
            let host = match target.host {
                RecordTarget::Ip(ip) if question.kind == Kind::A && seen.insert(ip) => {
                    records.push(self.record(name, Data::A(ip)));
                    continue;
                }
                RecordTarget::Ip(_) => continue,
                RecordTarget::Name(host) => Question::new(&host, question.kind),
            };
            if host.name == *name || depth > MAX_CNAME_CHAIN {
                continue;
            }
            let is_inside = is_within(&host.name, zone);
            let next = match is_inside {
                true => self.address_records(&host, zone, upstream, depth + 1).unwrap_or_default(),
                false => upstream(&host),
            };
            // The CNAME is omitted if its target is in the zone and does not resolve.
            if !next.is_empty() || !is_inside {
                records.push(self.record(name, Data::Cname(host.name)));
                records.extend(next);
            }
        }
        Ok(records)
    }

    fn srv_records(&self, question: &Question, zone: &str) -> Result<[Vec<Record>; 2], NameError> {
        let name = &question.name;
        let targets = self.targets(name, zone)?;
        let targets = targets.into_iter().filter_map(|target| match target.host {
            RecordTarget::Ip(ip) => Some((ip, target.port, target.name)),
            RecordTarget::Name(_) => None,
        });
        let targets: Vec<_> = targets.collect();
        let weight = (100.0 / (100 * targets.len()) as f64 * 100.0).floor().max(1.0) as u16;
        let mut records = Vec::new();
        let mut extra = Vec::new();
        for (ip, port, target) in targets {
            let Some(port) = port else { continue };
            let address = self.record(&target, Data::A(ip));
            let target = Str::from(target);
            let service = Data::Srv { priority: 0, weight, port, target };
            let service = self.record(name, service);
            if !records.contains(&service) {
                records.push(service);
            }
            if !extra.contains(&address) {
                extra.push(address);
            }
        }
        Ok([records, extra])
    }

    fn txt_records(&self, name: &str, zone: &str) -> Result<Vec<Record>, NameError> {
        if name.strip_suffix(zone) == Some("dns-version.") {
            let ttl = 28_800;
            let data = Data::Txt(Str::new_static("1.1.0"));
            return Ok(vec![Record { name: name.into(), ttl, data }]);
        }
        match self.targets(name, zone) {
            Ok(targets) if targets.is_empty() => Err(NameError),
            found => found.map(|_| Vec::new()),
        }
    }

    /// Returns the PTR records of an IP: the Service with that ClusterIP, or else all ready
    /// endpoints with it.
    fn ptr_records(&self, name: &str, zone: &str) -> Result<Vec<Record>, NameError> {
        let Some(ip) = parse_reverse_name(name) else {
            return self.targets(name, zone).map(|_| Vec::new());
        };
        let primary = self.plugin.zones.iter().find(|zone| !zone.ends_with(".arpa."));
        let primary = fqdn(primary.map_or("cluster.local", |zone| zone));
        let of =
            |host: String| self.record(name, Data::Ptr(format!("{host}.svc.{primary}").into()));
        let has_ip =
            |it: &&Object| cluster_ips(it).contains(&ip) && self.is_exposed(it.namespace());
        if let Some(service) = self.view.services.iter().find(has_ip) {
            return Ok(vec![of(format!("{}.{}", service.name(), service.namespace()))]);
        }
        let mut records = Vec::new();
        for slice in self.view.slices.iter().filter(|it| self.is_exposed(it.namespace())) {
            for (endpoint, _) in ready(slice).filter(|(_, address)| *address == ip) {
                let service = slice.meta().labels.get(SERVICE_NAME).map_or("", |name| name);
                let host = self.host_name(endpoint, ip);
                records.push(of(format!("{host}.{service}.{}", slice.namespace())));
            }
        }
        records.shared_sort_by_key(|record: &Record| record.data.to_string());
        records.dedup();
        if records.is_empty() { Err(NameError) } else { Ok(records) }
    }

    /// Returns the zone's NS records and their glue: the Services that select this CoreDNS
    /// instance.
    fn ns_records(&self, name: &str, zone: &str) -> [Vec<Record>; 2] {
        let mut records = Vec::new();
        let mut extra = Vec::new();
        for (server, ip) in self.ns_addresses(zone) {
            let server = Str::from(server);
            extra.push(self.record(&server, Data::A(ip)));
            let record = self.record(name, Data::Ns(server));
            if !records.contains(&record) {
                records.push(record);
            }
        }
        [records, extra]
    }

    fn ns_addresses(&self, zone: &str) -> Vec<(String, Ipv4Addr)> {
        let own_ip = self.view.own;
        let has_own_ip = |slice: &&Object| ready(slice).any(|(_, ip)| ip == own_ip);
        let mut names = Vec::new();
        for slice in self.view.slices.iter().filter(has_own_ip) {
            let name = slice.meta().labels.get(SERVICE_NAME).map_or("", |name| name);
            let key = Key::new(slice.namespace(), name);
            let Some(service) = self.view.services.get(&key) else { continue };
            let domain = format!("{name}.{}.svc.{zone}", slice.namespace());
            if is_headless(service) {
                let each =
                    |(endpoint, ip)| (format!("{}.{domain}", self.host_name(endpoint, ip)), ip);
                names.extend(ready(slice).map(each));
            } else {
                names.extend(cluster_ips(service).into_iter().map(|ip| (domain.clone(), ip)));
            }
        }
        if names.is_empty() { vec![(format!("ns.dns.{zone}"), own_ip)] } else { names }
    }

    /// Returns the backends of a name. Models Services and Records.
    fn targets(&self, name: &str, zone: &str) -> Result<Vec<Target>, NameError> {
        let base = name.strip_suffix(zone).unwrap_or("").trim_end_matches('.');
        if base == "ns.dns" {
            let target =
                |(_, ip)| Target { host: RecordTarget::Ip(ip), port: None, name: name.to_owned() };
            return Ok(self.ns_addresses(zone).into_iter().map(target).collect());
        }
        let Some(request) = RecordRequest::parse(base)? else { return Ok(Vec::new()) };
        if !self.is_exposed(request.namespace) || zone.ends_with(".arpa.") {
            return Err(NameError);
        }
        if request.service.is_empty() {
            return Ok(Vec::new());
        }
        match request.is_pod {
            true => self.find_pod(&request, name),
            false => self.find_service(&request, zone),
        }
    }

    /// Returns the first label of an endpoint's name.
    fn host_name(&self, endpoint: &Endpoint, ip: Ipv4Addr) -> String {
        let pod = endpoint.target_ref.as_ref().map(|pod| &pod.name);
        let pod = pod.filter(|_| self.plugin.option("endpoint_pod_names").is_some());
        let named = endpoint.hostname.as_ref().filter(|name| !name.is_empty()).or(pod);
        named.map_or_else(|| ip.to_string().replace('.', "-"), ToString::to_string)
    }

    fn is_exposed(&self, namespace: &str) -> bool {
        let only = self.plugin.option("namespaces");
        only.is_none_or(|only| only.iter().any(|allowed| allowed == namespace))
            && self.view.namespaces.get(&Key::new("", namespace)).is_some()
    }

    /// Resolves a pod name. With `pods insecure`, any IP is accepted.
    fn find_pod(&self, request: &RecordRequest, name: &str) -> Result<Vec<Target>, NameError> {
        let mode = self.plugin.option("pods").and_then(|mode| mode.first());
        let ip: Ipv4Addr = request.service.replace('-', ".").parse().map_err(|_| NameError)?;
        let is_allowed = match mode.map_or("disabled", |mode| mode) {
            "insecure" => true,
            "verified" => self.pods.in_namespace(request.namespace).any(|object| {
                let pod = object.get::<Pod>().filter(|pod| !pod.is_terminal());
                pod.is_some_and(|pod| pod.status.pod_ip.parse() == Ok(ip))
            }),
            _ => false,
        };
        let target = Target { host: RecordTarget::Ip(ip), port: None, name: name.to_owned() };
        if is_allowed && request.endpoint.is_empty() { Ok(vec![target]) } else { Err(NameError) }
    }

    fn find_service(&self, request: &RecordRequest, zone: &str) -> Result<Vec<Target>, NameError> {
        let key = Key::new(request.namespace, request.service);
        let object = self.view.services.get(&key).ok_or(NameError)?;
        let service = object.get::<Service>().ok_or(NameError)?;
        let domain = format!("{}.{}.svc.{zone}", request.service, request.namespace);
        if service.spec.kind == "ExternalName" {
            let is_plain = request.endpoint.is_empty() && request.port.is_empty();
            let host = &service.spec.external_name;
            let host =
                host.parse().map_or_else(|_| RecordTarget::Name(host.clone()), RecordTarget::Ip);
            return match (is_plain, &host) {
                (true, RecordTarget::Name(_)) => {
                    Ok(vec![Target { host, port: None, name: domain }])
                }
                _ => Err(NameError),
            };
        }
        let mut targets = Vec::new();
        let is_empty = || slices_of(self.view.slices, &key).all(|it| ready(it).next().is_none());
        if self.plugin.option("ignore").is_some() && is_empty() {
            return Err(NameError);
        }
        if is_headless(object) || !request.endpoint.is_empty() {
            for slice in slices_of(self.view.slices, &key) {
                let body = slice.get::<EndpointSlice>().map(|slice| &slice.body);
                let ports = body.into_iter().flat_map(|body| body.ports.iter());
                let text = |text: &Option<Str>| text.clone().unwrap_or_default();
                let ports = ports.map(|p| (text(&p.name), text(&p.protocol), p.port));
                let ports = request.ports(ports.collect());
                for (endpoint, ip) in ready(slice) {
                    let host = self.host_name(endpoint, ip);
                    if !request.endpoint.is_empty() && !host.eq_ignore_ascii_case(request.endpoint)
                    {
                        continue;
                    }
                    let name = format!("{host}.{domain}");
                    let target = |port: &Option<u16>| Target {
                        host: RecordTarget::Ip(ip),
                        port: *port,
                        name: name.clone(),
                    };
                    targets.extend(ports.iter().map(target));
                }
            }
        } else {
            let ports = service.spec.ports.iter();
            let ports = ports.map(|p| (p.name.clone(), p.protocol.clone(), Some(p.port)));
            for port in request.ports(ports.collect()) {
                let target = |ip| Target { host: RecordTarget::Ip(ip), port, name: domain.clone() };
                targets.extend(cluster_ips(object).into_iter().map(target));
            }
        }
        if targets.is_empty() { Err(NameError) } else { Ok(targets) }
    }
}

impl<'a> RecordRequest<'a> {
    /// Parses the labels before the zone; `None` if there are too few to name a namespace.
    fn parse(base: &'a str) -> Result<Option<Self>, NameError> {
        let mut labels = base.rsplit('.');
        let is_pod = match labels.next().unwrap_or_default() {
            "" => return Ok(None),
            "svc" => false,
            "pod" => true,
            _ => return Err(NameError),
        };
        let Some(namespace) = labels.next() else { return Ok(None) };
        let service = labels.next().unwrap_or_default();
        let mut request = Self { service, namespace, is_pod, ..Self::default() };
        let rest: Vec<&str> = labels.collect();
        match rest[..] {
            [] => {}
            [endpoint] => request.endpoint = endpoint,
            [protocol, port] => {
                let plain = |label: &'a str| label.strip_prefix('_').unwrap_or(label);
                (request.protocol, request.port) = (plain(protocol), plain(port));
            }
            _ => return Err(NameError),
        }
        Ok(Some(request))
    }

    /// Returns the ports that match the query. An empty port list counts as one port without a
    /// number.
    fn ports(&self, all: Vec<(Str, Str, Option<i32>)>) -> Vec<Option<u16>> {
        let all = if all.is_empty() { vec![(Str::default(), Str::default(), None)] } else { all };
        let matches = |wanted: &str, candidate: &str| {
            wanted.is_empty() || wanted.eq_ignore_ascii_case(candidate)
        };
        let candidate = all.into_iter().filter(|(name, protocol, _)| {
            matches(self.port, name) && matches(self.protocol, protocol)
        });
        candidate.map(|(_, _, port)| port.and_then(|port| port.try_into().ok())).collect()
    }
}

/// Returns the EndpointSlices of a Service.
fn slices_of<'a>(slices: &'a Collection, service: &Key) -> impl Iterator<Item = &'a Object> {
    let name = service.name().to_owned();
    slices.in_namespace(service.namespace()).filter(move |slice| {
        slice.meta().labels.get(SERVICE_NAME).is_some_and(|label| *label == name.as_str())
    })
}

/// Returns the ready endpoints of a slice, once per address.
fn ready(slice: &Object) -> impl Iterator<Item = (&Endpoint, Ipv4Addr)> {
    let endpoints = slice.get::<EndpointSlice>().into_iter().flat_map(|s| s.body.endpoints.iter());
    let ready = endpoints.filter(|endpoint| endpoint.conditions.ready.unwrap_or(true));
    ready.flat_map(|endpoint| {
        endpoint.addresses.iter().filter_map(move |ip| Some((endpoint, ip.parse().ok()?)))
    })
}

fn is_headless(service: &Object) -> bool {
    service.get::<Service>().is_some_and(|service| service.spec.cluster_ip == "None")
}

fn cluster_ips(service: &Object) -> Vec<Ipv4Addr> {
    let Some(service) = service.get::<Service>() else { return Vec::new() };
    let spec = &service.spec;
    let ips: Vec<Ipv4Addr> = spec.cluster_ips.iter().filter_map(|ip| ip.parse().ok()).collect();
    if ips.is_empty() { spec.cluster_ip.parse().into_iter().collect() } else { ips }
}

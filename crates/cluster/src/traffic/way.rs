//! Packet routing: resolves a name to an address, and the address to its destination.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::super::place::Component;
use super::super::{Cluster, Sink};
use super::hop::Hop;
use super::{LOOKUP, Trail, Trouble, is_inside};
use orrery_api::{Collection, HttpResponse, Key, Object, Resource, Str};
use orrery_cni::{End, View};
use orrery_dns::{self as dns, Answer, Found, Question, Resolver};
use orrery_network::{Flow, Protocol};
use orrery_programs::net::Heard;
use orrery_proxy::{Agent, Fate};
use orrery_sim::{HostId, Time};

/// The sender of a packet.
pub struct Origin {
    pub host: HostId,
    /// The sending pod; `None` for the user's machine or a node itself.
    pub pod: Option<Object>,
    pub ip: Ipv4Addr,
    /// The DNS configuration; empty outside a pod.
    pub resolver: Arc<Resolver>,
}

/// The result of routing a packet.
pub enum Way {
    /// A pod, with its host and port.
    Pod(HostId, Key, u16),
    /// The apiserver on this master.
    Server(u8),
    /// An immediate response, from a node process or from outside the cluster.
    Answered(HttpResponse),
    /// The connection is refused.
    Refused,
    /// The packet is dropped, and the sender times out.
    Silent,
}

impl Origin {
    /// Returns the source for a pod with address `ip` on `host`, if the pod exists.
    pub fn of(cluster: &Cluster, host: HostId, key: &Key, ip: Ipv4Addr) -> Option<Self> {
        let kubelet = cluster.kubelet(host)?;
        let pod = kubelet.pod(key)?.clone();
        let resolver = kubelet.resolver(pod.uid())?;
        Some(Self { host, pod: Some(pod), ip, resolver })
    }

    /// Returns the source for the user's machine sending to `to`. The rules of the node that owns
    /// that address apply, if there is one.
    pub fn person(cluster: &Cluster, to: Ipv4Addr) -> Self {
        let (places, claimant, to) = (&cluster.places, cluster.claimant(to), to.to_string());
        let mut nodes = places.hosts().filter(|host| cluster.has_kubelet(*host));
        let host = nodes.find(|host| *places.ip(*host) == to.as_str()).or(claimant);
        let ip = places.ip(places.person()).parse().unwrap_or(Ipv4Addr::UNSPECIFIED);
        let host = host.unwrap_or(places.person());
        Self { host, pod: None, ip, resolver: Resolver::parse("").into() }
    }

    /// Returns the source for a cluster machine itself.
    pub fn node(cluster: &Cluster, host: HostId) -> Self {
        let ip = cluster.places.ip(host).parse().unwrap_or(Ipv4Addr::UNSPECIFIED);
        Self { host, pod: None, ip, resolver: Resolver::parse("").into() }
    }

    fn namespace(&self) -> &str {
        self.pod.as_ref().map_or("default", Object::namespace)
    }

    fn flow(&self, to: Ipv4Addr, protocol: Protocol, port: u16) -> Flow {
        Flow { from: self.ip, to, protocol, port }
    }
}

const API_PORT: u16 = 6443;

/// Returns the canned response of a server outside the cluster.
fn outside(ip: Ipv4Addr) -> HttpResponse {
    let body = format!("<!doctype html><title>{ip}</title><h1>It works</h1>\n");
    HttpResponse::new(200, "text/html", body)
}

impl Cluster {
    /// Resolves a name with the pod's resolver.
    pub(super) fn find(
        &mut self,
        origin: &Origin,
        name: &str,
        trail: &mut Trail,
        sink: &mut impl Sink,
    ) -> Option<Ipv4Addr> {
        let ask = &mut |question: &Question| self.ask(origin, question, trail, sink);
        match origin.resolver.find(name, ask) {
            Found::Addresses(full, ips) => {
                let ip = *ips.first()?;
                if full != ip.to_string() {
                    trail.tell(Hop::Found(full, ip), self, sink);
                }
                Some(ip)
            }
            Found::Nothing => {
                let why = self.why_unknown(name, origin.namespace());
                trail.tell(Hop::Failed(why), self, sink);
                None
            }
            // The query's failure is already recorded.
            Found::NoAnswer => None,
        }
    }

    /// Sends a DNS query to CoreDNS, routed as it would be from the pod.
    pub(super) fn ask(
        &mut self,
        origin: &Origin,
        question: &Question,
        trail: &mut Trail,
        sink: &mut impl Sink,
    ) -> Option<Answer> {
        trail.took += LOOKUP;
        let server = *origin.resolver.servers.first()?;
        let flow = origin.flow(server, Protocol::Udp, 53);
        let Some((fate, _)) = self.pass(origin.host, flow) else {
            let node = self.places.name(origin.host).clone();
            trail.tell(Hop::Failed(Trouble::Lagging(node, "kube-dns".into())), self, sink);
            return None;
        };
        let Fate::Passed(ip, 53) = fate else {
            trail.tell(Hop::Failed(Trouble::NoDns), self, sink);
            return None;
        };
        let found = self.pod_at(ip);
        self.has_route(origin, found.as_ref(), trail, sink).then_some(())?;
        let pod = found.as_ref().map(|(_, pod)| pod);
        if let Err(refusal) = self.judge(origin, Flow { to: ip, ..flow }, pod) {
            trail.tell(Hop::Failed(Trouble::NoDnsFor(refusal.into())), self, sink);
            return None;
        }
        let Some((host, pod)) = found else {
            return (!is_inside(ip)).then(|| dns::outside(question));
        };
        let now = self.now;
        let kubelet = self.kubelets[usize::from(host.0)].get_mut();
        let Some(server) = kubelet.and_then(|kubelet| kubelet.name_server(pod.uid(), now)) else {
            let why = Trouble::Closed(53, pod.name().into());
            trail.tell(Hop::Failed(why), self, sink);
            return None;
        };
        let none = Collection::default();
        let all = |resource| self.collection(resource).unwrap_or(&none);
        let view = dns::View {
            services: all(Resource::SERVICES),
            slices: all(Resource::ENDPOINTSLICES),
            namespaces: all(Resource::NAMESPACES),
            own: ip,
            serial: (now.as_micros() / 1_000_000) as u32,
        };
        Some(server.answer(question, view))
    }

    /// Returns busybox's error message if its DNS packets are rejected.
    pub(super) fn refused_names(&mut self, origin: &Origin) -> Option<String> {
        let server = *origin.resolver.servers.first()?;
        let (fate, _) = self.pass(origin.host, origin.flow(server, Protocol::Udp, 53))?;
        let text = || format!("nslookup: write to '{server}': Connection refused\n");
        (fate == Fate::Refused).then(text)
    }

    /// Routes a packet to an address and port through the node's rules.
    pub(super) fn way(
        &mut self,
        origin: &Origin,
        to: Ipv4Addr,
        port: u16,
        trail: &mut Trail,
        sink: &mut impl Sink,
    ) -> Way {
        let flow = origin.flow(to, Protocol::Tcp, port);
        // A host without rules sends the packet unchanged.
        let passed = self.pass(origin.host, flow);
        let (fate, rules) = passed.unwrap_or((Fate::Passed(to, port), Vec::new()));
        for rule in rules {
            trail.tell(Hop::Rule(rule), self, sink);
        }
        let (ip, port) = match fate {
            Fate::Passed(ip, port) => (ip, port),
            Fate::Refused | Fate::Dropped => {
                let why = self.why_deserted(flow, origin.host);
                trail.tell(Hop::Failed(why), self, sink);
                return if fate == Fate::Refused { Way::Refused } else { Way::Silent };
            }
        };
        // A loopback address that no rule rewrote means the sender itself.
        let ip = if ip.is_loopback() { origin.ip } else { ip };
        let found = self.pod_at(ip);
        if !self.has_route(origin, found.as_ref(), trail, sink) {
            return Way::Silent;
        }
        let flow = Flow { to: ip, port, ..flow };
        if let Err(refusal) = self.judge(origin, flow, found.as_ref().map(|(_, pod)| pod)) {
            trail.tell(Hop::Failed(Trouble::Policy(refusal.into())), self, sink);
            return Way::Silent;
        }
        let Some((host, pod)) = found else {
            if let Some(node) = self.dead_node_at(ip) {
                trail.tell(Hop::Failed(Trouble::Silent(node)), self, sink);
                return Way::Silent;
            }
            if let Some(at) = self.server_at(ip, port) {
                trail.tell(Hop::Reached("kube-apiserver".into(), port), self, sink);
                return Way::Server(at);
            }
            if let Some(answer) = self.answer_of_node(ip, port) {
                return Way::Answered(answer);
            }
            if let Some((host, pod, port)) = self.pod_on_machine(ip, port) {
                trail.tell(Hop::Reached(pod.name().into(), port), self, sink);
                return Way::Pod(host, pod, port);
            }
            let Some((why, is_refused)) = self.why_nobody(ip, flow, origin.host) else {
                return Way::Answered(outside(ip));
            };
            trail.tell(Hop::Failed(why), self, sink);
            return if is_refused { Way::Refused } else { Way::Silent };
        };
        trail.tell(Hop::Reached(pod.name().into(), port), self, sink);
        Way::Pod(host, pod.key(), port)
    }

    /// Routes an ICMP echo request. Service IPs never respond to one.
    pub(super) fn echo(
        &mut self,
        origin: &Origin,
        ip: Ipv4Addr,
        trail: &mut Trail,
        sink: &mut impl Sink,
    ) -> Way {
        let found = self.pod_at(ip);
        if !self.has_route(origin, found.as_ref(), trail, sink) {
            return Way::Silent;
        }
        let flow = origin.flow(ip, Protocol::Tcp, 0);
        if let Err(refusal) = self.judge(origin, flow, found.as_ref().map(|(_, pod)| pod)) {
            trail.tell(Hop::Failed(Trouble::Policy(refusal.into())), self, sink);
            return Way::Silent;
        }
        match found {
            Some((host, pod)) => Way::Pod(host, pod.key(), 0),
            None if is_inside(ip) => {
                let why = match ip.octets() {
                    [10, 96..112, ..] => Trouble::NoEcho(ip),
                    _ => Trouble::NoPodAt(ip),
                };
                trail.tell(Hop::Failed(why), self, sink);
                Way::Silent
            }
            None => match self.dead_node_at(ip) {
                Some(node) => {
                    trail.tell(Hop::Failed(Trouble::Silent(node)), self, sink);
                    Way::Silent
                }
                None => Way::Answered(outside(ip)),
            },
        }
    }

    /// Tests whether a port is open in a pod; port 0 tests the pod itself.
    pub(super) fn knock(
        &mut self,
        (host, key, port): (HostId, &Key, u16),
        ip: Ipv4Addr,
        trail: &mut Trail,
        sink: &mut impl Sink,
    ) -> Heard {
        let kubelet = self.kubelets[usize::from(host.0)].get_mut();
        let is_open =
            port == 0 || kubelet.is_some_and(|kubelet| kubelet.is_open(key, port, self.now));
        trail.took += LOOKUP;
        if is_open {
            return Heard::Reached(ip);
        }
        let why = Trouble::Closed(port, key.name().into());
        trail.tell(Hop::Failed(why), self, sink);
        Heard::Refused(ip)
    }

    /// Returns whether the cloud has routes to and from a pod on another machine. Records the
    /// failure if not.
    fn has_route(
        &mut self,
        origin: &Origin,
        to: Option<&(HostId, Object)>,
        trail: &mut Trail,
        sink: &mut impl Sink,
    ) -> bool {
        let away = to.map(|(host, _)| *host).filter(|host| *host != origin.host);
        let Some((cloud, away)) = self.cloud().zip(away) else { return true };
        let is_of_pod = origin.pod.is_some() && is_inside(origin.ip);
        let ends = [away].into_iter().chain(is_of_pod.then_some(origin.host));
        let lacking = ends.map(|host| self.places.name(host)).find(|name| cloud.lacks_route(name));
        let Some(node) = lacking.cloned() else { return true };
        trail.tell(Hop::Failed(Trouble::NoRoute(node)), self, sink);
        false
    }

    /// Returns the verdict of a node's rules for a packet, and the rules that matched; `None` if
    /// the node has no rules.
    fn pass(&mut self, host: HostId, flow: Flow) -> Option<(Fate, Vec<Str>)> {
        let now: Time = self.now;
        let passage = self.rules_on(host)?.pass(now, flow);
        let rules = passage.hits.into_iter().filter(|hit| hit.table != "filter");
        Some((passage.fate, rules.map(|hit| hit.rule).collect()))
    }

    /// Returns the rules in force on a node: its kube-proxy's, or those left by the previous one.
    pub(super) fn rules_on(&mut self, host: HostId) -> Option<&mut Agent> {
        let at = usize::from(host.0);
        match self.proxies[at].get().is_some_and(Agent::is_ready) {
            true => self.proxies[at].get_mut(),
            false => self.left_rules[at].as_deref_mut(),
        }
    }

    /// Returns the pod with an address, found through each node's pod CIDR.
    fn pod_at(&self, ip: Ipv4Addr) -> Option<(HostId, Object)> {
        let [a, b, c, _] = ip.octets();
        let mut running = self.places.hosts().filter_map(|host| Some((host, self.kubelet(host)?)));
        let (host, kubelet) = running.find(|(_, it)| it.runtime().prefix() == [a, b, c])?;
        Some((host, kubelet.pod_at(&ip.to_string())?.clone()))
    }

    /// Returns the machine with an address.
    pub(super) fn machine_at(&self, ip: Ipv4Addr) -> Option<HostId> {
        let ip = ip.to_string();
        self.places.hosts().find(|host| *self.places.ip(*host) == ip.as_str())
    }

    /// Returns the pod that serves a port of a machine, and its container port.
    fn pod_on_machine(&self, ip: Ipv4Addr, port: u16) -> Option<(HostId, Key, u16)> {
        let host = self.machine_at(ip)?;
        let (pod, port) = self.kubelet(host)?.pod_at_port(port)?;
        Some((host, pod, port))
    }

    /// Returns the name of the machine with this address, if it is powered off.
    fn dead_node_at(&self, ip: Ipv4Addr) -> Option<Str> {
        let host = self.machine_at(ip)?;
        (!self.network.is_up(host)).then(|| self.places.name(host).clone())
    }

    /// Returns the master whose apiserver listens on this address and port.
    fn server_at(&self, ip: Ipv4Addr, port: u16) -> Option<u8> {
        let ip = ip.to_string();
        let is_it = |at: &u8| *self.places.ip(self.places.master(*at)) == ip.as_str();
        let at = (0..self.config.masters).find(is_it).filter(|_| port == API_PORT)?;
        self.is_running(Component::Apiserver(at)).then_some(at)
    }

    /// Returns the response of kube-proxy's health check server for load balancers, if it listens
    /// on this node port.
    fn answer_of_node(&mut self, ip: Ipv4Addr, port: u16) -> Option<HttpResponse> {
        let host = self.machine_at(ip)?;
        self.rules_on(host)?.health(port)
    }

    fn judge(
        &self,
        origin: &Origin,
        flow: Flow,
        to: Option<&Object>,
    ) -> Result<(), orrery_cni::Refusal> {
        let none = Collection::default();
        let all = |resource| self.collection(resource).unwrap_or(&none);
        let policies = all(Resource::NETWORKPOLICIES);
        if policies.is_empty() {
            return Ok(());
        }
        let view = View { policies, namespaces: all(Resource::NAMESPACES) };
        let from = End { ip: flow.from, pod: origin.pod.as_ref() };
        let node = to.and_then(|pod| pod.field("spec.nodeName"));
        let is_node = self.places.ip(origin.host).parse() == Ok(flow.from);
        let is_own = is_node && node.as_ref() == Some(self.places.name(origin.host));
        view.judge(flow, (from, End { ip: flow.to, pod: to }), is_own)
    }
}

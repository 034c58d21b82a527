//! Network call errors, each with a one-sentence diagnosis.

use std::fmt;
use std::net::Ipv4Addr;

use orrery_api::Str;
use orrery_app::Call;
use orrery_network_policy::Refusal;

/// The reason a network call failed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CallError {
    /// The Service (name, namespace) does not exist.
    NoService(Str, Str),
    /// The Service is in another namespace and needs a qualified name: name, actual namespace,
    /// searched namespace.
    Elsewhere(Str, Str, Str),
    /// The Service has no cluster IP and no ready pod, so its name does not resolve.
    Nameless(Str),
    /// No CoreDNS pod is ready.
    NoDns,
    /// A NetworkPolicy blocks the DNS query.
    NoDnsFor(Box<Refusal>),
    /// The Service has no selector and no manually created endpoints.
    NoSelector(Str),
    /// No pod has the labels that the Service selects.
    NoPods(Str, Vec<Str>),
    /// The Service's only pod is not ready.
    NotReady(Str, Str),
    /// None of the Service's pods is ready; holds their count.
    NoneReady(Str, usize),
    /// The node's kube-proxy has not synced the Service's endpoints yet: node, Service.
    Lagging(Str, Str),
    /// The Service lacks the requested port: name, requested port, actual ports.
    NoPort(Str, u16, Vec<Str>),
    /// The Service has no port with the name that an Ingress uses: Service, port name.
    NoPortNamed(Str, Str),
    /// No Service has this address.
    NoServiceAt(Ipv4Addr),
    /// No pod has this address.
    NoPodAt(Ipv4Addr),
    /// No machine has this address.
    NoMachineAt(Ipv4Addr),
    /// A load balancer assigned this address to the Service, but no node announces it.
    Unannounced(Str, Ipv4Addr),
    /// Nothing listens on this port in the pod.
    Closed(u16, Str),
    /// Nothing listens on this port at the address.
    ClosedAt(u16, Ipv4Addr),
    /// The address is a Service IP, which does not respond to ping.
    NoEcho(Ipv4Addr),
    /// A NetworkPolicy denies the connection.
    Policy(Box<Refusal>),
    /// The address is reachable only from inside the cluster.
    Inside(Ipv4Addr),
    /// The node does not respond.
    Silent(Str),
    /// The cloud has no route to this node's pods.
    NoRoute(Str),
    /// The server in this pod has started and has not opened this port yet.
    Starting(u16, Str),
    /// This pod is being deleted, and its server has closed this port.
    Terminating(u16, Str),
    /// The server in this pod has exited or is being restarted.
    ContainerDown(Str),
    /// The process in this pod ended before it had responded.
    Cut(Str),
    /// The server in this pod accepts connections and answers nothing.
    Hung(Str),
    /// The server in this pod lacks the CPU for its requests.
    Overloaded(Str),
    /// The response of this pod took longer than the client waits.
    Slow(Str),
    /// The server in this pod has another protocol than HTTP on this port.
    NotHttp(u16, Str),
    /// The cloud load balancer of this Service has no node that passes its health check.
    NoHealthyNode(Str),
    /// A headless Service has no ready pod with this host name: Service, host name.
    NoSuchMember(Str, Str),
    /// This Service exists, but the caller's resolver does not find it.
    Unresolved(Str),
    /// Nothing answers at an address that cannot be shown, because it is part of a Secret.
    SecretAddress,
    /// The Service's traffic policy is `Local`, and the node has no ready pod of it: node, Service.
    NoLocalPod(Str, Str),
}

impl CallError {
    /// Returns the error of a call, without a host or a port that the call has from a Secret.
    pub(super) fn redacted_for(self, call: &Call) -> Self {
        let names_address = match self {
            Self::NoService(..)
            | Self::Elsewhere(..)
            | Self::NoSuchMember(..)
            | Self::NoPort(..)
            | Self::NoServiceAt(_)
            | Self::NoMachineAt(_)
            | Self::Closed(..)
            | Self::ClosedAt(..) => true,
            Self::NoPodAt(ip) => call.host.parse() == Ok(ip),
            _ => false,
        };
        if names_address && call.is_secret() { Self::SecretAddress } else { self }
    }
}

impl fmt::Display for CallError {
    // long: one message per kind of error.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoService(name, namespace) => {
                write!(f, "there is no Service {name} in namespace {namespace}")
            }
            Self::Elsewhere(name, actual, searched) => write!(
                f,
                "Service {name} is in namespace {actual}, not in {searched}: use {name}.{actual}"
            ),
            Self::Nameless(name) => {
                write!(f, "Service {name} has no cluster IP and no ready pods")
            }
            Self::NoDns => f.write_str("DNS lookup failed: no CoreDNS pod is ready"),
            Self::NoDnsFor(refusal) => write!(f, "DNS lookup failed: {refusal}"),
            Self::NoSelector(name) => {
                write!(f, "Service {name} has no selector and no endpoints")
            }
            Self::NoPods(name, labels) => {
                let what = if labels.len() == 1 { "that label" } else { "those labels" };
                write!(f, "Service {name} selects {}, and no pod has {what}", labels.join(","))
            }
            Self::NotReady(name, pod) => {
                write!(f, "Service {name} has no ready endpoints: {pod} is not ready")
            }
            Self::NoneReady(name, pods) => {
                write!(f, "Service {name} has no ready endpoints: none of its {pods} pods is ready")
            }
            Self::Lagging(node, name) => {
                write!(f, "{node} has not synced the endpoints of Service {name} yet")
            }
            Self::NoLocalPod(node, name) => {
                write!(
                    f,
                    "{node} has no ready pod of Service {name}, whose traffic policy is Local"
                )
            }
            Self::NoPort(name, port, ports) => {
                write!(f, "Service {name} has no port {port}; it has {}", ports.join(", "))
            }
            Self::NoPortNamed(name, port) => write!(f, "Service {name} has no port named {port}"),
            Self::NoServiceAt(ip) => write!(f, "no Service has the address {ip}"),
            Self::NoPodAt(ip) => write!(f, "no pod has the address {ip}"),
            Self::NoMachineAt(ip) => write!(f, "no machine has the address {ip}"),
            Self::Unannounced(name, ip) => write!(
                f,
                "no node answers for {ip}, the address of Service {name}: a MetalLB speaker must \
                 be running and advertise the pool"
            ),
            Self::Closed(port, pod) => write!(f, "nothing listens on {port} in {pod}"),
            Self::ClosedAt(port, ip) => write!(f, "nothing listens on {port} at {ip}"),
            Self::NoEcho(ip) => {
                write!(f, "{ip} belongs to a Service, which does not respond to ping")
            }
            Self::Policy(refusal) => refusal.fmt(f),
            Self::Inside(ip) => write!(f, "{ip} can be reached only from within the cluster"),
            Self::NoRoute(node) => write!(f, "the cloud has no route to the pods of {node}"),
            Self::Silent(node) => write!(f, "{node} is not responding"),
            Self::Starting(port, pod) => write!(f, "{pod} has not opened port {port} yet"),
            Self::Terminating(port, pod) => {
                write!(f, "{pod} is terminating and has closed port {port}")
            }
            Self::ContainerDown(pod) => write!(f, "the server in {pod} has stopped"),
            Self::Cut(pod) => write!(f, "the process in {pod} ended before it responded"),
            Self::Hung(pod) => write!(f, "{pod} accepted the connection and hangs"),
            Self::Overloaded(pod) => write!(f, "{pod} lacks the CPU to respond in time"),
            Self::NotHttp(port, pod) => {
                write!(f, "{pod} does not speak HTTP on {port}, and other traffic is not simulated")
            }
            Self::NoHealthyNode(name) => {
                write!(f, "the load balancer of Service {name} has no healthy node")
            }
            Self::NoSuchMember(name, host) => {
                write!(f, "Service {name} has no ready pod with the host name {host}")
            }
            Self::Unresolved(name) => write!(
                f,
                "Service {name} exists, but the name does not resolve: check its domain and the \
                 pod's dnsPolicy"
            ),
            Self::SecretAddress => {
                f.write_str("nothing answers at the host and port in the Secret")
            }
            Self::Slow(pod) => write!(f, "{pod} did not respond in time"),
        }
    }
}

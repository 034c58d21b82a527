//! Why a call failed, in the one sentence that helps.

use std::fmt;
use std::net::Ipv4Addr;

use orrery_api::Str;
use orrery_cni::Refusal;

/// Why a call failed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Trouble {
    /// There is no such Service in this namespace.
    NoService(Str, Str),
    /// The Service is in another namespace, and is called by both names from this one.
    Elsewhere(Str, Str, Str),
    /// The Service has neither an address nor a pod that is ready.
    Nameless(Str),
    /// Nobody answers for CoreDNS.
    NoDns,
    /// A policy keeps the question for a name from CoreDNS.
    NoDnsFor(Box<Refusal>),
    /// The Service selects nothing, and nobody has given it endpoints.
    NoSelector(Str),
    /// The Service selects these labels, and no pod has them.
    NoPods(Str, Vec<Str>),
    /// The Service leads to this pod, which is not ready.
    NotReady(Str, Str),
    /// The Service leads to so many pods, of which none is ready.
    NoneReady(Str, usize),
    /// The node has not heard yet who is behind the Service.
    Lagging(Str, Str),
    /// The Service has no such port, but these.
    NoPort(Str, u16, Vec<Str>),
    /// No Service has the address.
    NoServiceAt(Ipv4Addr),
    /// No pod has the address.
    NoPodAt(Ipv4Addr),
    /// No machine has the address.
    NoMachineAt(Ipv4Addr),
    /// A balancer has given the Service this address, and no node answers for it.
    Unannounced(Str, Ipv4Addr),
    /// Nothing listens on the port in this pod.
    Closed(u16, Str),
    /// Nothing listens on the port at this address.
    ClosedAt(u16, Ipv4Addr),
    /// The address belongs to a Service, which answers no ping.
    NoEcho(Ipv4Addr),
    /// Policies do not let it through.
    Policy(Box<Refusal>),
    /// The address is known only within the cluster.
    Inside(Ipv4Addr),
    /// The node does not answer.
    Silent(Str),
    /// The cloud has no route to the pods of this node.
    NoRoute(Str),
}

impl fmt::Display for Trouble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoService(name, namespace) => {
                write!(f, "there is no Service {name} in namespace {namespace}")
            }
            Self::Elsewhere(name, there, here) => write!(
                f,
                "Service {name} is in namespace {there}, not in {here}: it is called {name}.{there}"
            ),
            Self::Nameless(name) => {
                write!(f, "Service {name} has no address and no pod that is ready")
            }
            Self::NoDns => f.write_str("no CoreDNS pod is ready: names cannot be looked up"),
            Self::NoDnsFor(refusal) => write!(f, "names cannot be looked up: {refusal}"),
            Self::NoSelector(name) => {
                write!(f, "Service {name} selects no pods, and nobody has given it endpoints")
            }
            Self::NoPods(name, labels) => {
                let what = if labels.len() == 1 { "that label" } else { "those labels" };
                write!(f, "Service {name} selects {}, and no pod has {what}", labels.join(","))
            }
            Self::NotReady(name, pod) => {
                write!(f, "Service {name} leads to {pod}, which is not ready")
            }
            Self::NoneReady(name, pods) => {
                write!(f, "Service {name} leads to {pods} pods, and none of them is ready")
            }
            Self::Lagging(node, name) => {
                write!(f, "{node} has not heard yet who is behind Service {name}")
            }
            Self::NoPort(name, port, ports) => {
                write!(f, "Service {name} has no port {port}; it has {}", ports.join(", "))
            }
            Self::NoServiceAt(ip) => write!(f, "no Service has the address {ip}"),
            Self::NoPodAt(ip) => write!(f, "no pod has the address {ip}"),
            Self::NoMachineAt(ip) => write!(f, "no machine has the address {ip}"),
            Self::Unannounced(name, ip) => write!(
                f,
                "no node answers for {ip}, the address of Service {name}: a speaker of the balancer \
                 has to run, and to announce the pool"
            ),
            Self::Closed(port, pod) => write!(f, "nothing listens on {port} in {pod}"),
            Self::ClosedAt(port, ip) => write!(f, "nothing listens on {port} at {ip}"),
            Self::NoEcho(ip) => write!(f, "{ip} belongs to a Service, which answers no ping"),
            Self::Policy(refusal) => refusal.fmt(f),
            Self::Inside(ip) => write!(f, "{ip} can be reached only from within the cluster"),
            Self::NoRoute(node) => write!(f, "the cloud has no route to the pods of {node}"),
            Self::Silent(node) => write!(f, "{node} does not answer"),
        }
    }
}

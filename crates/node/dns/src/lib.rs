//! Cluster DNS: CoreDNS, the stub resolver and the DNS lookup tools.
//!
//! Models CoreDNS 1.14 with the plugins that `coredns.support` lists, the resolvers of C libraries,
//! and `nslookup`, `host`, `dig` and `getent`.
//!
//! [`Corefile`] is the parsed configuration, [`Server`] serves queries from it and a [`View`] of
//! the cluster, and [`Resolver`] is a pod's `/etc/resolv.conf`.
//!
//! Invariant: a response is a pure function of these, the query and the upstreams' responses.

mod corefile;
mod hosts;
mod kubernetes;
mod message;
mod released;
mod resolver;
mod rewrite;
mod server;
mod setup;
mod template;
pub mod tools;
mod upstream;
mod wildcard;

pub use corefile::{Corefile, KUBEADM, ReadFn};
pub use kubernetes::View;
pub use message::{Code, Data, DnsResponse, Kind, Question, Record};
pub use resolver::{LookupResult, QueryFn, Resolver};
pub use server::{Exchange, ForwardError, ForwardFn, Server};
pub use setup::SUPPORT;
pub use upstream::{is_outside_resolver, outside};
pub use wildcard::wildcard_address;

//! Cluster DNS: CoreDNS, the stub resolver and the DNS lookup tools.
//!
//! Models CoreDNS 1.14 with the plugins of kubeadm's Corefile (`kubernetes`, `forward`, `cache`,
//! `hosts`, `rewrite`), the resolvers of C libraries, and `nslookup`, `host`, `dig` and `getent`.
//!
//! [`Corefile`] is the parsed configuration, [`Server`] serves queries from it and a [`View`] of
//! the cluster, and [`Resolver`] is a pod's `/etc/resolv.conf`.
//!
//! Invariant: a response is a pure function of these and the query.

mod corefile;
mod kubernetes;
mod message;
mod resolver;
mod server;
pub mod tools;
mod upstream;

pub use corefile::{Corefile, KUBEADM};
pub use kubernetes::View;
pub use message::{Code, Data, DnsResponse, Kind, Question, Record};
pub use resolver::{LookupResult, QueryFn, Resolver};
pub use server::Server;
pub use upstream::outside;

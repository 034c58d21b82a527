//! Names: CoreDNS as a cluster has it, and how programs ask it.
//!
//! Models CoreDNS 1.14 with the plugins of kubeadm's Corefile (`kubernetes`, `forward`, `cache`,
//! `hosts`, `rewrite`), the resolvers of C libraries, and `nslookup`, `host`, `dig` and `getent`.
//!
//! [`Corefile`] is what a person wrote, [`Server`] answers by it from a [`View`] of the cluster,
//! [`Resolver`] is a pod's `/etc/resolv.conf`. Invariant: an answer is a function of these and of
//! the question.

mod corefile;
mod kubernetes;
mod message;
mod outside;
mod resolver;
mod server;
pub mod tools;

pub use corefile::{Corefile, KUBEADM};
pub use kubernetes::View;
pub use message::{Answer, Code, Data, Kind, Question, Record};
pub use outside::outside;
pub use resolver::{Ask, Found, Resolver};
pub use server::Server;

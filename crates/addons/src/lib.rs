//! Programs that people install by manifest and that are clients of the API: balancers, ingress
//! controllers, gateways.
//!
//! Such a program runs in a container and does what it does for as long as that runs. It is known
//! by its image, asks as the service account of its pod, may do what roles let that do, and knows
//! of the cluster what its caches say. [`Program`] is the contract that each is written against,
//! and [`Addons`] the component that holds those of one machine.
//!
//! To add one: a file or folder with its [`Program`], and its line in `installed`. What its
//! container prints, and where it listens, is in the tables of `kubelet/workload`.
//!
//! Invariants: programs meet only through the API and the network; a machine on which none runs
//! has no component for them.
//!
//! Departure: their connections to the API pass the load balancer, as the kubelets' do, and not
//! the rules for the Service `kubernetes`.

mod caches;
mod certgen;
mod cloud;
mod collector;
mod csi;
mod gateway;
mod hosts;
mod http;
mod installed;
mod machine;
mod metallb;
mod metrics;
mod nginx;
mod program;
mod record;
mod runner;
mod verdict;

pub use caches::Caches;
pub use installed::is_known;
pub use machine::{Addons, Ask, FIRST, Input, Out, Timer, Wake};
pub use program::{Place, Program, Reply, Subject, Tasks, Work};
pub use record::{Record, What};
pub use verdict::Verdict;

//! Cluster add-ons: API clients that users install by manifest, such as load balancers, ingress
//! controllers and gateways.
//!
//! An add-on is a program that runs for as long as its container does. It is identified by its
//! image, authenticates as its pod's service account, is subject to RBAC, and sees the cluster
//! through informer caches. Each one implements [`Addon`]; [`Addons`] is the component that runs
//! those of one machine.
//!
//! To add one, write a module that implements [`Addon`] and add a line to `installed`. Its
//! container's log output and listening ports are in the tables of `kubelet/workload`.
//!
//! The add-ons are MetalLB, ingress-nginx, NGINX Gateway Fabric, the CSI sidecars,
//! local-path-provisioner, metrics-server, Fluent Bit, cloud-controller-manager and
//! cluster-autoscaler, which reuses the scheduler's filters. `websites` is the course's own
//! operator. `flags` and `unsimulated` check command lines and objects against the support tables;
//! Events, logs and the inspector report the result.
//!
//! Invariants: programs interact only through the API and the network; a machine that runs none has
//! no `Addons` component.
//!
//! Departure: API connections go through the load balancer, like the kubelets', and not through the
//! rules of the `kubernetes` Service.

mod caches;
mod certgen;
mod claims;
mod cloud;
mod csi;
mod entries;
mod flags;
mod fluent_bit;
mod gateway;
mod hosts;
mod http;
mod installed;
mod local_path;
mod machine;
mod metallb;
mod metrics;
mod nginx;
mod program;
mod record;
mod response;
mod runner;
mod scheduler;
mod unsimulated;
mod verdict;
mod websites;

pub use caches::Caches;
pub use entries::EntryController;
pub use http::{PROXY_HOPS_MAX, PROXY_PATH_BYTES_MAX};
pub use installed::{REPOSITORIES, is_known};
pub use machine::{AddonEffect, Addons, FIRST_PROXY_REQUEST, Input, Out, Timer, Wake};
pub use orrery_userland::net::plain_http_error;
pub use program::{
    Addon, Enqueuer, Handshake, HttpReply, ProgramContext, ReconcileContext, ServeContext,
    Upstream, WorkItem,
};
pub use record::{Record, RecordKind};
pub use scheduler::second_scheduler;
pub use unsimulated::{Unsimulated, unsimulated, unsimulated_flags, unsimulated_keys};
pub use verdict::RoutingVerdict;

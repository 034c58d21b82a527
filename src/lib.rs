//! Orrery: a deterministic simulation of Kubernetes v1.36.
//!
//! A whole cluster is one value: etcd replicated by Raft, apiservers, schedulers, controllers and a
//! kubelet on every node. The same seed and commands produce the same records, byte for byte, and
//! time can be played, stepped and rewound.
//!
//! ```
//! use std::time::Duration;
//!
//! use orrery::api::Resource;
//! use orrery::cluster::{Command, Config, Session};
//! use orrery::sim::RecordId;
//!
//! // Three masters and three workers, which need a moment to come up.
//! let mut session = Session::new(Config::teaching(7));
//! session.play(session.cluster().now() + Duration::from_secs(20), u64::MAX);
//!
//! // Create a Deployment with kubectl, then run for a minute.
//! let line = "kubectl create deployment web --image=nginx --replicas=3".into();
//! session.execute(Command::Type { line });
//! session.play(session.cluster().now() + Duration::from_secs(60), u64::MAX);
//!
//! let pods = |session: &Session| {
//!     let all = session.cluster().collection(Resource::PODS);
//!     all.map_or(0, |all| all.in_namespace("default").count())
//! };
//! assert_eq!(pods(&session), 3);
//!
//! // The timeline has every event with its causes.
//! for (id, record) in session.timeline().from(RecordId::NONE).take(5) {
//!     println!("{id:?} {} {:?}", record.payload, record.causes);
//! }
//!
//! // Rewind to before the command.
//! session.seek(session.cluster().config().start + Duration::from_secs(10));
//! session.settle();
//! assert_eq!(pods(&session), 0);
//! ```
//!
//! # Where to start
//!
//! - [`cluster`]: clusters, user commands, and sessions that can be rewound;
//! - [`scenario`]: scripts of such commands with their expected output;
//! - [`timeline`]: the event history, each record with its causes;
//! - [`api`] and [`manifest`]: Kubernetes objects, and YAML parsed as Kubernetes parses it;
//! - [`stress`]: runs manifests through disruptions, and reports what fails and why;
//! - [`etcd::raft`]: standalone Raft, without a clock or a network;
//! - `serve`: a cluster for real clients, such as kubectl.
//!
//! # Features
//!
//! - `cli` (default): the `orrery` binary; enables `serve`;
//! - `serve`: serves clusters over HTTPS and HTTP; adds an HTTP server, TLS and an async runtime.
//!
//! Set `default-features = false` to get only the simulation.
//!
//! `docs/reference/library.md` lists the documented API by name. Whatever else is reachable is
//! internal: it stays for the programs that earlier releases allowed, and new items there
//! promise nothing.

pub mod api;
pub mod cluster;
mod compat;
pub mod etcd;
pub mod manifest;
pub mod scenario;
#[cfg(feature = "serve")]
pub mod serve;
pub mod sim;
pub mod stress;
pub mod timeline;

#[doc(hidden)]
pub use compat::{apiserver, controllers, dns, kubelet, scheduler, terminal, view};
#[doc(hidden)]
pub use {
    orrery_addons as addons, orrery_bench as bench, orrery_client as client, orrery_cloud as cloud,
    orrery_machines as machines, orrery_network as network, orrery_network_policy as cni,
    orrery_proxy as proxy, orrery_userland as programs,
};

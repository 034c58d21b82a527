//! Orrery: a deterministic simulation of Kubernetes v1.36.
//!
//! A whole cluster is one value: etcd replicated by Raft, apiservers, schedulers, controllers and a
//! kubelet on every node. The same seed and commands produce the same records, byte for byte, and
//! time can be played, stepped and rewound.
//!
//! ```
//! use std::time::Duration;
//!
//! use orrery::cluster::{Command, Config, Record, Session};
//! use orrery::{scheduler, sim::RecordId};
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
//! // The timeline records each scheduling decision with its reasons.
//! let mut decisions = 0;
//! for (_, record) in session.timeline().from(RecordId::NONE) {
//!     if let Record::Scheduler(_, scheduler::Record::Decided(decision)) = &record.payload {
//!         println!("{} {:?}", decision.pod, decision.verdicts);
//!         decisions += usize::from(decision.pod.name().starts_with("web-"));
//!     }
//! }
//! assert_eq!(decisions, 3);
//! ```
//!
//! # Where to start
//!
//! - [`cluster`]: clusters, user commands, and sessions that can be rewound;
//! - [`scenario`]: scripts of such commands with their expected output;
//! - [`timeline`]: the event history, each record with its causes;
//! - [`api`] and [`manifest`]: Kubernetes objects, and YAML parsed as Kubernetes parses it;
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
//! Each component is a separate crate, `orrery-NAME`, which this crate re-exports.

pub mod api;
pub mod apiserver;
pub mod cluster;
pub mod controllers;
pub mod dns;
pub mod etcd;
pub mod kubelet;
pub mod manifest;
pub mod scenario;
pub mod scheduler;
#[cfg(feature = "serve")]
pub mod serve;
#[doc(hidden)]
pub mod terminal;
pub mod timeline;
#[doc(hidden)]
pub mod view;

#[doc(hidden)]
pub use orrery_addons as addons;
#[doc(hidden)]
pub use orrery_bench as bench;
#[doc(hidden)]
pub use orrery_client as client;
#[doc(hidden)]
pub use orrery_cloud as cloud;
#[doc(hidden)]
pub use orrery_machines as machines;
#[doc(hidden)]
pub use orrery_network as network;
#[doc(inline)]
pub use orrery_network_policy as cni;
#[doc(inline)]
pub use orrery_proxy as proxy;
#[doc(inline)]
pub use orrery_sim as sim;
#[doc(hidden)]
pub use orrery_userland as programs;

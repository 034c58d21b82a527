//! Orrery: a clockwork Kubernetes.
//!
//! A whole cluster as a value: etcd replicated by Raft, apiservers, schedulers, controllers and a
//! kubelet on every node, as a deterministic simulation of Kubernetes v1.36. The same seed and
//! commands give the same record, byte for byte; time can be played, stepped and taken back.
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
//! // A Deployment as a person would make it, and a minute.
//! let line = "kubectl create deployment web --image=nginx --replicas=3".into();
//! session.execute(Command::Type { line });
//! session.play(session.cluster().now() + Duration::from_secs(60), u64::MAX);
//!
//! // Why is each pod where it is? The record knows what the scheduler decided, and why.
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
//! # Where to begin
//!
//! - [`cluster`]: clusters, what a person can do to them, and sessions that go back and forth;
//! - [`scenario`]: the same as a script with the outputs that are expected;
//! - [`timeline`]: what happened, each record with its causes;
//! - [`api`] and [`manifest`]: Kubernetes' objects, and YAML as it reads it;
//! - [`etcd::raft`]: Raft alone, without a clock or a network;
//! - `serve`: a cluster for real clients, such as kubectl.
//!
//! # Features
//!
//! - `cli`, on by default: the command `orrery`, with all that follows;
//! - `serve`: clusters behind HTTPS and HTTP; brings an HTTP server, TLS and an async runtime.
//!
//! Set `default-features = false` for the simulation alone.
//!
//! Each component is a crate of its own, `orrery-NAME`; this crate re-exports them.

pub mod api;
pub mod cluster;
pub mod scenario;
#[cfg(feature = "serve")]
pub mod serve;
#[doc(hidden)]
pub mod view;

#[doc(hidden)]
pub use orrery_addons as addons;
#[doc(inline)]
pub use orrery_apiserver as apiserver;
#[doc(hidden)]
pub use orrery_bench as bench;
#[doc(hidden)]
pub use orrery_client as client;
#[doc(hidden)]
pub use orrery_cloud as cloud;
#[doc(inline)]
pub use orrery_cni as cni;
#[doc(inline)]
pub use orrery_controllers as controllers;
#[doc(inline)]
pub use orrery_dns as dns;
#[doc(inline)]
pub use orrery_etcd as etcd;
#[doc(inline)]
pub use orrery_kubelet as kubelet;
#[doc(hidden)]
pub use orrery_machines as machines;
#[doc(inline)]
pub use orrery_manifest as manifest;
#[doc(hidden)]
pub use orrery_network as network;
#[doc(hidden)]
pub use orrery_programs as programs;
#[doc(inline)]
pub use orrery_proxy as proxy;
#[doc(inline)]
pub use orrery_scheduler as scheduler;
#[doc(inline)]
pub use orrery_sim as sim;
#[doc(hidden)]
pub use orrery_terminal as terminal;
#[doc(inline)]
pub use orrery_timeline as timeline;

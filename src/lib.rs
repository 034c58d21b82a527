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
//! for (_, record) in session.timeline().from(RecordId::NONE) {
//!     if let Record::Scheduler(_, scheduler::Record::Decided(decision)) = &record.payload {
//!         println!("{} {:?}", decision.pod, decision.verdicts);
//!     }
//! }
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
//! Who wants the simulation alone sets `default-features = false` and compiles a third of the
//! crates.

#[doc(hidden)]
pub mod addons;
pub mod api;
pub mod apiserver;
#[doc(hidden)]
pub mod bench;
#[doc(hidden)]
pub mod client;
#[doc(hidden)]
pub mod cloud;
pub mod cluster;
pub mod cni;
pub mod controllers;
pub mod dns;
pub mod etcd;
pub mod kubelet;
#[doc(hidden)]
pub mod machines;
pub mod manifest;
#[doc(hidden)]
pub mod network;
#[doc(hidden)]
pub mod programs;
pub mod proxy;
pub mod scenario;
pub mod scheduler;
#[cfg(feature = "serve")]
pub mod serve;
pub mod sim;
#[doc(hidden)]
pub mod terminal;
pub mod timeline;
#[doc(hidden)]
pub mod view;

// The tests of the engine as a whole use it as any other program does, yet are compiled with it and
// not beside it: the engine is most of the work, and this way it is done once.
#[cfg(all(test, not(target_arch = "wasm32")))]
extern crate self as orrery;
#[cfg(all(test, not(target_arch = "wasm32")))]
#[path = "../tests/engine/main.rs"]
mod engine;

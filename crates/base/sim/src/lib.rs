//! Discrete-event simulation primitives: time, the event queue, seeded randomness and persistent
//! collections.
//!
//! This crate knows nothing about Kubernetes. A simulated component is plain, cloneable data with
//! one entry point, `handle(now, input, outbox)`, and writes its side effects to its [`Outbox`].
//!
//! - `Map`, `Set` and `Log` are persistent, which makes checkpoints cheap. Their nodes, an object's
//!   contents and most components are in a `Shared`, an `Arc` without weak references, which
//!   `unshared` copies on write. Public signatures keep `Arc`.
//! - `Map`, `VecMap` and `SharedSort` also limit monomorphization, and so the download.
//! - `Memo` lets an etcd member or a watch cache reuse what another replica has computed.
//! - `budget` bounds the interpreters, `support` reads the support tables, and a `Printout` says
//!   whether a program declines something.
//!
//! Events are ordered by time, then by sequence number. Code derives a generator for each decision
//! with `Rng::keyed`, `Rng::nth` or `Rng::at`. Five kinds of draw read a stream of their own in
//! sequence, and so depend on its earlier draws: start-up order, Raft timeouts, canary weights,
//! Gateway weights and the Service proxy.
//!
//! Invariant: nothing here reads a clock, a global or an unordered map.

pub mod budget;
mod hash;
mod log;
mod map;
mod memo;
mod outbox;
mod printout;
mod queue;
mod rng;
mod shared;
mod sort;
mod stored_value;
pub mod support;
mod time;
mod vec_map;

pub use hash::Fingerprint;
pub use log::Log;
pub use map::{Map, Set};
pub use memo::Memo;
pub use outbox::{Address, Causes, Effect, HostId, Outbox, RecordId};
pub use printout::Printout;
pub use queue::Queue;
pub use rng::Rng;
pub use shared::{Shared, unshared};
pub use sort::SharedSort;
#[doc(hidden)]
pub use sort::percentile;
pub use stored_value::StoredValue;
pub use time::{Duration, Time};
pub use vec_map::{VecMap, VecSet};

//! Discrete-event simulation primitives: time, the event queue, seeded randomness and persistent
//! collections.
//!
//! This crate knows nothing about Kubernetes. A simulated component is plain, cloneable data with
//! one entry point, `handle(now, input, outbox)`, and writes its side effects to its [`Outbox`].
//!
//! Invariant: nothing here reads a clock, a global or an unordered map.

pub mod budget;
pub mod decline;
mod hash;
mod log;
mod map;
mod memo;
mod outbox;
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
pub use queue::Queue;
pub use rng::Rng;
pub use shared::{Shared, unshared};
pub use sort::SharedSort;
#[doc(hidden)]
pub use sort::percentile;
pub use stored_value::StoredValue;
pub use time::{Duration, Time};
pub use vec_map::{VecMap, VecSet};

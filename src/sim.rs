//! Simulated time, and the IDs of hosts and records.

#[doc(inline)]
pub use orrery_sim::{Causes, Duration, HostId, RecordId, Time};

#[doc(hidden)]
pub use orrery_sim::*;

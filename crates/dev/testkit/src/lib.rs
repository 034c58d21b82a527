//! Test helpers that several crates share: fixtures, recordings and a fake API server.
//!
//! This is a crate and not a feature of `orrery-api`, because a feature would compile everything
//! above that crate twice.

mod fake_server;
mod fixtures;
pub mod known_failures;
pub mod record_hashes;
mod seeds;

pub use fake_server::*;
pub use fixtures::*;
pub use seeds::seeds;

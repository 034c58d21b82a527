//! The protocol between the page and the engine.
//!
//! - `host`: the trait that takes intents and returns changes. Nothing else crosses the boundary.
//! - `remote`: its calls as bytes, for the engine's WebAssembly module.
//! - `relay`: the queue that stands in while that module downloads.
//! - `recording`: stored views, which the relay plays without that module.
//! - `descriptions`: which intents wait for the texts of `kubectl explain`.
//! - `worker`: the client of an engine in a Web Worker.
//! - `pace`: how much the engine simulates in each frame.
//!
//! Invariant: it knows neither the browser nor the simulation.

pub mod descriptions;
pub mod host;
pub mod pace;
pub mod recording;
pub mod relay;
pub mod remote;
pub mod stress;
pub mod teaching;
pub mod worker;

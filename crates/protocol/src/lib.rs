//! The protocol between the page and the engine.
//!
//! - `host`: the trait that takes intents and returns changes. Nothing else crosses the boundary.
//! - `remote`: its calls as bytes, for the engine's WebAssembly module.
//! - `relay`: the queue that stands in while that module downloads.
//! - `worker`: the client of an engine in a Web Worker.
//! - `pace`: how much the engine simulates in each frame.
//!
//! Invariant: it knows neither the browser nor the simulation.

pub mod host;
pub mod pace;
pub mod relay;
pub mod remote;
pub mod stress;
pub mod teaching;
pub mod worker;

//! The protocol between the page and the engine.
//!
//! - `host`: the trait that takes intents and returns changes. Nothing else crosses the boundary.
//! - `remote`: its calls as bytes, for the engine's WebAssembly module.
//! - `relay`: the queue that stands in while that module downloads.
//! - `recording`: stored views, which the relay plays without that module.
//! - `descriptions`: which intents wait for the texts of `kubectl explain`.
//! - `worker`: the client of an engine in a Web Worker.
//! - `pace`: how much the engine simulates in each frame.
//! - `pacer`: the timing of a story's steps and beats.
//!
//! A recording's `Playback` handles the intents that step, play, or request a view that the step
//! has. Any other intent is queued while the page downloads the engine, though steps still turn
//! while only a selection waits. The engine goes to the reader's step unseen; the page then gets
//! the difference, and the engine the queue.
//!
//! The page's engine keeps the old cluster until the worker has opened the new one, and opens that
//! itself if no worker starts. Later clusters stay in the worker. The page keeps two short batches
//! in flight and sends them from its frames, so a hidden tab stops the worker and responses cannot
//! pile up. The worker reads the wall clock only to decide how far to play.
//!
//! `stress` runs a stress test in one worker for each core. They share no memory: each holds the
//! whole test and plays the runs of some seeds, and the page passes every outcome on to the others.
//! If a worker fails or stays silent, the others take its seeds. If none is left, the page's engine
//! continues, one run at a time.
//!
//! Invariant: it knows neither the browser nor the simulation.

pub mod descriptions;
pub mod host;
pub mod pace;
#[doc(hidden)]
pub mod pacer;
pub mod recording;
pub mod relay;
pub mod remote;
pub mod stress;
pub mod teaching;
pub mod worker;

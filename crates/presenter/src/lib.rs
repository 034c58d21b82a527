//! The presenter: runs a simulation session and converts it into the page's view models.
//!
//! [`Presenter`] implements the engine's side of the `Host` trait:
//!
//! - Input: intents become commands (`execute`, `faults`) and seeks (`work`).
//! - Cluster state: `picture` builds it from `pods`, `nodes` and `objects`; `throttle` paces it.
//! - Large clusters: `node_loads` counts their pods, `overview` builds their map, and `memory`
//!   pauses before they outgrow the tab.
//! - History: page events (`events`, `wake_reasons`), timeline lanes (`history`), rows
//!   (`activity`).
//! - Views: `inspect` (details of the selection), `network` (requests between pods), `console`
//!   (terminal output) and `editor` (manifest diagnostics and completion).
//! - `pod_detail` shows the inside of pods, on their cards and in the close-up.
//! - `stored` lists what etcd holds, and what the last command did to it.
//! - `app` draws the application, with the traffic on its calls.
//! - `traffic` shows steady traffic and its failures, and `rollouts` the revisions of pods.
//! - The Raft view and its sandbox: `raft`.
//! - In-flight messages: `flights`.
//! - Saving and loading a session: `document` and `open`; `handover` leaves a large one to a
//!   worker.
//! - Step-by-step playback: `walkthrough`, with the steps of a lesson in `lesson` and those of a
//!   command in `story`; `player` connects the lesson player.
//! - `tutorial` connects the runner of a page's code blocks.
//! - `derived` holds the state that is replaced with the session.
//!
//! [`Server`] exposes the presenter to the page's module, and [`replay`] compares builds of the
//! engine.
//!
//! Invariant: the presenter changes the cluster only through commands, and all its state is derived
//! from the session and can be recomputed.

mod activity;
mod app;
mod branches;
mod command_events;
mod compare;
mod console;
mod context;
mod derived;
mod document;
mod downloads;
mod editor;
mod emit;
mod events;
mod execute;
mod faults;
mod files;
mod flight;
mod handover;
mod hints;
mod import;
mod inspector;
mod lesson;
mod memory;
mod names;
mod network;
mod node_loads;
mod nodes;
mod objects;
mod open;
mod overview;
mod panel;
mod picture;
mod player;
mod pod_detail;
mod pods;
mod presenter;
mod presses;
mod raft;
mod replay;
mod rollouts;
mod server;
mod source_line;
mod stepping;
mod steps;
mod stored;
mod story;
mod stress;
mod teaching;
mod throttle;
mod timebar;
mod traffic;
mod tutorial;
mod wake_reasons;
mod walkthrough;
mod work;

#[cfg(test)]
mod library_tests;
#[cfg(test)]
mod relay_tests;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod worker_tests;

pub use presenter::Presenter;
pub use replay::replay;
pub use server::{BenchmarkSuite, Server, preview};

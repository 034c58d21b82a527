//! The presenter: runs a simulation session and converts it into the page's view models.
//!
//! [`Presenter`] implements the engine's side of the `Host` trait, and `presenter` has all of its
//! code. A feature keeps its own state. It reads a `context`, or borrows the `playhead` to move
//! through time, and its module has the name that the view and the page give it.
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
mod component;
mod console;
mod context;
mod document;
mod downloads;
mod editor;
mod events;
mod faults;
mod flight;
mod inspector;
mod lookup;
mod map;
mod memory;
mod names;
mod network;
mod panel;
mod player;
mod playhead;
mod pod_detail;
mod presenter;
mod raft;
mod recorder;
mod records;
mod replay;
mod server;
mod source_line;
mod stepping;
mod steps;
mod stored;
mod story;
mod stress;
mod teaching;
mod timebar;
mod traffic;
mod tutorial;
mod wake_reasons;
mod walkthrough;
mod work;

#[cfg(test)]
mod library_tests;
#[cfg(test)]
mod tests;

pub use presenter::Presenter;
pub use recorder::{preview, record};
pub use replay::replay;
pub use server::{BenchmarkSuite, Server};

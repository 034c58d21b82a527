//! The cluster behind the page: a session of the engine, told as the page's plain values.
//!
//! [`EngineHost`] is the border's other side. Intents become commands (`faults`) and seeks
//! (`drive`); what the cluster is becomes a picture (`picture`, from `pods`, `nodes` and `objects`,
//! told in bits by `trickle`), what it did becomes deeds (`deeds`, `errands`), lanes (`history`)
//! and rows (`stream`). `inspect` tells all about one thing, `raft` is the Raft bench, `troupe` who
//! is on it and `raft_deeds` what is done there, `network` is who asks whom, `document` and `open`
//! keep a session and bring one back, `flights` and `crossings` are what is under way, `walk` goes
//! through a story, `tale` is that of a lesson, `console` is what the terminal shows, and
//! `manuscript` what is wrong with a text and what may be written into it.
//!
//! [`Server`] exposes the host to the page's module, and [`replay`] compares builds of the engine.
//!
//! Invariant: it changes nothing in the cluster but by commands, and keeps nothing that the
//! session does not know; whatever it has worked out can be worked out again.

mod compare;
mod console;
mod crossings;
mod deeds;
mod document;
mod drive;
mod errands;
mod faults;
mod files;
mod flights;
mod history;
mod host;
mod inspect;
mod manuscript;
mod names;
mod network;
mod nodes;
mod objects;
mod open;
mod picture;
mod pods;
mod raft;
mod raft_deeds;
mod replay;
mod sayings;
mod server;
mod sheets;
mod steps;
mod stream;
mod tale;
mod trickle;
mod troupe;
mod walk;

#[cfg(test)]
mod library_tests;
#[cfg(test)]
mod relay_tests;
#[cfg(test)]
mod tests;

pub use host::EngineHost;
pub use replay::replay;
pub use server::{Server, preview};

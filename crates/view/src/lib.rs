//! Plain view models: everything the page shows, computed and tested without a browser.
//!
//! The page only places what is here. An engine fills these values through
//! [`host::Host`]: it takes [`intent::Intent`]s and gives back [`host::Change`]s, and nothing else
//! crosses that border. Reading order:
//!
//! - `subject`, `story`: what there is and what happened, before it has words; `words` gives them
//!   Korean and English; `telling`: what happened step by step.
//! - `pod`, `node`, `object`, `owners`, `picture`: the cluster; `flight`: messages under way.
//! - `network`: who asks whom. `raft`: the members of etcd. `sheet`: machines, logs, use, the
//!   cloud.
//! - `clock`, `lanes`, `pace`: time; `stream`: the record; `inspector`: one thing in full.
//! - `compare`: two branches side by side.
//! - `console`, `manuscript`, `library`, `highlight`: text in and out; `document`: the session as
//!   one; `hands`, `keys`: what a person can do.
//! - `stage`, `float`: geometry. `announce`: what is spoken. `format`, `order`: numbers, times
//!   and names.
//! - `remote`: the protocol to the engine's module. `relay`: the queue used while that downloads.
//! - `share`, `embed`, `drawing`: links, the page within another, pictures that stand alone.
//! - `sample`: a cluster drawn by hand.
//!
//! Invariant: no Leptos and no browser here, and no arithmetic in the page.

pub mod announce;
pub mod clock;
pub mod compare;
pub mod console;
pub mod document;
pub mod drawing;
pub mod embed;
pub mod flight;
pub mod float;
pub mod format;
pub mod hands;
pub mod highlight;
pub mod host;
pub mod inspector;
pub mod intent;
mod interned;
pub mod keys;
pub mod lanes;
pub mod library;
pub mod manuscript;
pub mod network;
pub mod node;
pub mod object;
pub mod order;
pub mod owners;
pub mod pace;
pub mod picture;
pub mod pod;
pub mod raft;
pub mod relay;
pub mod remote;
#[cfg(test)]
mod sample;
pub mod share;
pub mod sheet;
pub mod stage;
pub mod story;
pub mod stream;
pub mod subject;
pub mod telling;
pub mod treegrid;
pub mod words;

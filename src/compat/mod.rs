//! Every path that a release has offered: the internal crates at their old places, and the
//! deprecated aliases. None of it is documented, so a new item of an internal crate promises nothing.
//!
//! A deprecated method cannot be defined outside its type's crate, so those stay beside their
//! replacements. `docs/upgrading.md` lists both kinds.

pub mod api;
pub mod apiserver;
pub mod cluster;
pub mod controllers;
pub mod dns;
pub mod etcd;
pub mod kubelet;
pub mod manifest;
pub mod scenario;
pub mod scheduler;
#[cfg(feature = "serve")]
pub mod serve;
pub mod terminal;
pub mod timeline;
pub mod view;

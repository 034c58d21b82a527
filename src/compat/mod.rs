//! Every path that a release has offered: the internal crates at their old places, and the
//! deprecated aliases. None of it is documented, so a new item of an internal crate promises
//! nothing.
//!
//! A deprecated method cannot be defined outside its type's crate, so each crate keeps those in its
//! module `released`. `docs/reference/generated/renamed.md` lists both kinds.

pub(crate) mod api;
pub mod apiserver;
pub(crate) mod cluster;
pub mod controllers;
pub mod dns;
pub(crate) mod etcd;
pub mod kubelet;
pub(crate) mod lang;
pub(crate) mod manifest;
pub(crate) mod scenario;
pub mod scheduler;
#[cfg(feature = "serve")]
pub(crate) mod serve;
pub mod terminal;
pub(crate) mod timeline;
pub mod view;

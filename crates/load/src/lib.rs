//! Loads the manifests of a stress test.
//!
//! `render` turns a chart or a kustomization into sources, and a [`Unit`] has those that are
//! deployed together. `input` reads their objects, and installs them on the cluster of a `driver`.
//! `words` has the sentences and the error that all of them return.
//!
//! Invariant: nothing here reads a file or starts a process, so the page can link it.

pub mod driver;
pub mod input;
mod render;
mod unit;
pub mod words;

pub use render::{
    KUSTOMIZATIONS, default_values, render, render_chart, render_kustomization, split_large,
};
pub use unit::{Repository, Unit, WORKLOADS_MAX};

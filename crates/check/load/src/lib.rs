//! Loads the manifests of a stress test.
//!
//! `render` turns a chart or a kustomization into sources, and a [`Unit`] has those that are
//! deployed together. `input` reads their objects, and installs them on the cluster of a `driver`.
//! `words` has the sentences and the error that all of them return.
//!
//! `input` also applies the rules, masks passwords and supplies what is kept elsewhere.
//!
//! Invariant: nothing here reads a file or starts a process, so the page can link it.

pub mod driver;
pub mod environment;
pub mod input;
mod render;
mod unit;
pub mod words;

pub use render::{
    Gap, GapKind, KUSTOMIZATIONS, Rendered, default_values, render, render_chart,
    render_kustomization, render_partly, sources_of_output, split_large,
};
pub use unit::{Duplicate, Repository, Unit, WORKLOADS_MAX};

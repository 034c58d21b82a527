//! Export and import: converts a simulated cluster to files for a real one, and a real cluster's
//! objects to a simulated one.
//!
//! Models what a user would do with `kubectl get -o yaml`, an editor and kind
//! (<https://kind.sigs.k8s.io>). Invariant: exporting and then importing yields the same set of
//! objects.

mod clean;
mod export;
mod import;
#[cfg(test)]
mod tests;

#[doc(hidden)]
pub use clean::{Creator, clean, creator, stripped};
pub use export::Export;
pub use import::Import;

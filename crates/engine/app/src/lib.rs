//! The graph of an application, as data: its entries, Services, workloads and their calls.
//!
//! It reads the objects of a cluster or plain [`Manifests`] alike. `calls` finds what a pod calls,
//! `rules` where an Ingress or an HTTPRoute leads, and `references` what a pod spec refers to.
//! `graph` joins them.
//!
//! `calls` lays the declared calls over those that it assumes from addresses, or reads from a
//! running nginx. `near_miss` is the one definition of when a name was meant as another.
//! `custom_routes` and `generated` read the custom resources that name Services or make Secrets.
//!
//! Invariant: no label and no source holds a Secret's value.

mod call;
mod calls;
pub mod custom_routes;
pub mod generated;
mod graph;
pub mod near_miss;
mod objects;
mod pattern;
pub mod references;
mod rules;
mod template;

pub use call::{Call, CallSource, Callee, SourceKind};
pub use calls::{calls_of, calls_of_pod};
pub use graph::{
    Attachment, Breakage, BrokenReference, Entry, EntryKind, Graph, Service, Workload,
};
pub use objects::{Location, Manifests, ObjectRef, Objects, Sources, top_owner, workload_of};
pub use orrery_images::calls::CALLS_MAX;
pub use rules::{Rule, USE_REGEX, broken_backends, glob_prefix, rules_of};
pub use template::{Template, template_path, workloads_behind};

#[cfg(test)]
mod tests;

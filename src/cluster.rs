//! Clusters, the commands that act on them, and sessions that can be rewound and replayed.

#[doc(inline)]
pub use orrery_cluster::{
    Branch, BranchId, Cluster, Command, Component, Config, Machine, Moment, Record, Session, Sink,
    StepSize, Style, Topology,
};

#[doc(hidden)]
pub use crate::compat::cluster::*;

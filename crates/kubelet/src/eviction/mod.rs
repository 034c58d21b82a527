//! Pod eviction by the kubelet.
//!
//! Models pkg/kubelet/eviction.

pub mod local_storage;
pub mod node_pressure;

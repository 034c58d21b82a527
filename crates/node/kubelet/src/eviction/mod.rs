//! Pod eviction by the kubelet.
//!
//! Models pkg/kubelet/eviction.

pub(crate) mod local_storage;
pub(crate) mod node_pressure;

//! Clusters, the commands that act on them, and sessions that can be rewound and replayed.

pub use orrery_cluster::*;

/// The components of a cluster.
#[deprecated(note = "use `orrery::etcd`, `orrery::kubelet` and so on")]
pub mod rooms {
    pub use crate::{
        addons, apiserver, cloud, cni, controllers, dns, etcd, kubelet, machines, manifest,
        network, proxy, scheduler, terminal,
    };
}

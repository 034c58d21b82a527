//! The container runtimes that a kubelet can use.
//!
//! They behave identically here, and differ only in name, socket and process chain.

/// A container runtime.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Engine {
    /// containerd with its CRI plugin.
    #[default]
    Containerd,
    /// CRI-O.
    CriO,
    /// Docker, through the cri-dockerd adapter.
    Docker,
}

impl Engine {
    /// Returns the clients that do not ship with it.
    #[doc(hidden)]
    pub const fn absent_clients(self) -> &'static [&'static str] {
        match self {
            Self::Containerd => &["docker"],
            Self::CriO => &["ctr", "docker", "nerdctl"],
            Self::Docker => &["nerdctl"],
        }
    }

    pub const ALL: [Self; 3] = [Self::Containerd, Self::CriO, Self::Docker];

    /// Returns the name that prefixes container IDs.
    pub const fn name(self) -> &'static str {
        ["containerd", "cri-o", "docker"][self as usize]
    }

    pub const fn version(self) -> &'static str {
        ["2.1.0", "1.36.0", "28.2.2"][self as usize]
    }

    /// Returns the path of the CRI socket.
    pub const fn socket(self) -> &'static str {
        ["/run/containerd/containerd.sock", "/run/crio/crio.sock", "/run/cri-dockerd.sock"]
            [self as usize]
    }

    /// Returns the runtime handler that needs no configuration.
    pub const fn default_handler(self) -> &'static str {
        ["runc", "crun", "docker"][self as usize]
    }

    /// Returns the programs between the kubelet and a container, in order.
    pub const fn chain(self) -> &'static [&'static str] {
        match self {
            Self::Containerd => &["containerd", "shim", "runc"],
            Self::CriO => &["crio", "conmon", "crun"],
            Self::Docker => &["cri-dockerd", "dockerd", "containerd", "shim", "runc"],
        }
    }
}

//! The programs that a kubelet can have run its containers.
//!
//! They do the same work here. They differ in their names, their sockets, and in who hands a
//! container on to whom.

/// A container runtime.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Engine {
    /// containerd, which has a plugin for the CRI.
    #[default]
    Containerd,
    /// CRI-O, which was made for the CRI.
    CriO,
    /// Docker, which does not speak the CRI: cri-dockerd translates.
    Docker,
}

impl Engine {
    /// All of them.
    pub const ALL: [Self; 3] = [Self::Containerd, Self::CriO, Self::Docker];

    /// Its name, as it stands before the identities of containers.
    pub const fn name(self) -> &'static str {
        ["containerd", "cri-o", "docker"][self as usize]
    }

    /// Its version.
    pub const fn version(self) -> &'static str {
        ["2.1.0", "1.36.0", "28.2.2"][self as usize]
    }

    /// Where it takes calls of the CRI.
    pub const fn socket(self) -> &'static str {
        ["/run/containerd/containerd.sock", "/run/crio/crio.sock", "/run/cri-dockerd.sock"]
            [self as usize]
    }

    /// The programs between the kubelet and a container, in order.
    pub const fn chain(self) -> &'static [&'static str] {
        match self {
            Self::Containerd => &["containerd", "shim", "runc"],
            Self::CriO => &["crio", "conmon", "crun"],
            Self::Docker => &["cri-dockerd", "dockerd", "containerd", "shim", "runc"],
        }
    }
}

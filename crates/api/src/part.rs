//! The parts of objects: what a path names after the name of an object.
//!
//! Models the subresources of apiserver/pkg/endpoints/installer.go.

/// A part of an object that is read and written by itself.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Part {
    /// Everything but the status.
    #[default]
    Main,
    /// The status.
    Status,
    /// The number of replicas.
    Scale,
    /// What keeps a namespace from vanishing.
    Finalize,
    /// What a container has printed.
    Log,
    /// A program in a container.
    Exec,
    /// The first process of a container.
    Attach,
    /// A port.
    Proxy,
    /// Connections to ports.
    PortForward,
    /// Whether a certificate is to be signed.
    Approval,
    /// Containers that are added to a pod while it runs.
    EphemeralContainers,
    /// What the containers of a pod ask for and may use, while it runs.
    Resize,
}

impl Part {
    /// Its name in paths; empty for the whole.
    pub fn name(self) -> &'static str {
        match self {
            Self::Main => "",
            Self::Status => "status",
            Self::Scale => "scale",
            Self::Finalize => "finalize",
            Self::Approval => "approval",
            Self::EphemeralContainers => "ephemeralcontainers",
            Self::Resize => "resize",
            Self::Log => "log",
            Self::Exec => "exec",
            Self::Attach => "attach",
            Self::Proxy => "proxy",
            Self::PortForward => "portforward",
        }
    }
}

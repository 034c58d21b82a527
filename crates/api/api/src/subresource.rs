//! Subresources: the path segment after an object's name.
//!
//! Models the subresources of apiserver/pkg/endpoints/installer.go.

/// A subresource, or the main resource.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Part {
    /// The main resource: everything except the status.
    #[default]
    Main,
    Status,
    /// The replica count.
    Scale,
    /// The finalizers of a namespace.
    Finalize,
    /// A container's log.
    Log,
    /// Running a command in a container.
    Exec,
    /// Attaching to a container's main process.
    Attach,
    /// Proxying HTTP requests to a port.
    Proxy,
    /// Forwarding connections to ports.
    PortForward,
    /// The approval or denial of a CertificateSigningRequest.
    Approval,
    /// The ephemeral containers added to a running pod.
    EphemeralContainers,
    /// In-place resize of the requests and limits of a running pod.
    Resize,
}

impl Part {
    /// Returns the URL path segment; empty for the main resource.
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

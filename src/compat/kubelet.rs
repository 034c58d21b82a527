//! The kubelet, the simulated container runtime, and the programs in containers.

pub use orrery_kubelet::*;

// Aliases for the names of earlier releases. A module below shadows the re-exported one.

#[deprecated(note = "renamed to `ContainerEvent`")]
pub use orrery_kubelet::ContainerEvent as Turn;

pub mod workload {
    pub use orrery_images::*;

    #[deprecated(note = "renamed to `PodProcesses`")]
    pub type Inside = PodProcesses;

    #[deprecated(note = "renamed to `ResolvedImage`")]
    pub type Named = ResolvedImage;

    #[deprecated(note = "renamed to `LogEntry`")]
    pub type Said = LogEntry;

    #[deprecated(note = "renamed to `ContainerConfig`")]
    pub type Scene = ContainerConfig;

    #[deprecated(note = "renamed to `argv`")]
    pub use orrery_images::argv as words;
}

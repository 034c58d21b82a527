//! Container configuration: the environment, files, mounts and limits a container starts with.
//!
//! Models what pkg/kubelet/kubelet_pods.go and the runtime set up.

use super::assumed::Expectations;
use super::images::ResolvedImage;
use super::overrides::Overrides;
use super::probe_log::HttpProbe;
use orrery_api::Str;
use orrery_sim::Time;
use orrery_userland::ProcessEnv;

/// The configuration a container starts with.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ContainerConfig {
    /// The container name.
    pub name: Str,
    #[doc(hidden)]
    pub pod_name: Str,
    /// The container's start time.
    pub started: Time,
    /// The hostname, address, user and userland that its processes see.
    pub place: ProcessEnv,
    pub image: ResolvedImage,
    /// The working directory.
    pub directory: Str,
    /// The environment variables.
    pub env: Vec<(Str, Str)>,
    /// Files that the kubelet writes into the container, by absolute path.
    pub files: Vec<(Str, Str)>,
    pub mounts: Vec<Mount>,
    /// `readOnlyRootFilesystem`: only mounts are writable.
    pub is_read_only: bool,
    /// The ports that the manifest expects it to listen on.
    pub ports: Vec<u16>,
    /// The first three octets of the node's pod CIDR.
    pub pods: [u8; 3],
    /// True if the Node has no `spec.podCIDR`.
    pub lacks_pod_cidr: bool,
    /// The CPU limit in millicores.
    pub cpu: Option<u64>,
    /// The memory limit in bytes.
    pub memory: Option<u64>,
    /// `terminationMessagePath`, and whether the policy is `FallbackToLogsOnError`.
    pub message: (Str, bool),
    /// The manifest's other expectations of an unknown program.
    pub expected: Expectations,
    /// The behavior that annotations and profiles set when it started.
    pub overrides: Overrides,
    /// The mask of the capabilities that it lacks.
    pub dropped_capabilities: u64,
    /// On the host's network, the ports on which other pods listened when it started.
    pub host_ports: Option<Vec<u16>>,
    /// Its HTTP probes, whose requests a web server logs.
    pub probes: Vec<HttpProbe>,
    pub pid_namespace: PidNamespace,
    /// Whether the OOM killer spares the other processes of the container.
    pub kills_one_process: bool,
}

/// The PID namespace that a container's processes are in.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub enum PidNamespace {
    /// One of its own, in which its main process is PID 1.
    #[default]
    Own,
    /// The pod's, as with `shareProcessNamespace`.
    Pod,
    /// The node's, as with `hostPID`.
    Node,
    /// That of the named container, as with `targetContainerName`.
    Container(Str),
}

impl ContainerConfig {
    /// Returns whether its processes have all capabilities of a mask. Only root has any.
    pub fn is_capable(&self, mask: u64) -> bool {
        self.place.uid == 0 && self.dropped_capabilities & mask == 0
    }

    /// Returns the address from which the kubelet's probes come.
    pub(crate) fn probe_client(&self) -> String {
        let [a, b, c] = self.pods;
        format!("{a}.{b}.{c}.1")
    }

    /// Returns whether the container has a program. `is_main` marks the container's command.
    pub fn has_program(&self, name: &str, is_main: bool) -> bool {
        let is_assumed =
            || self.image.base().is_none() && self.image.has_by_profile(name, is_main).is_none();
        self.image.has(name, is_main) || is_assumed() && self.expected.names(name)
    }
}

/// A volume mount.
#[derive(Clone, PartialEq, Debug)]
pub struct Mount {
    /// The `mountPath`.
    pub at: Str,
    /// The ID of the volume's disk.
    pub disk: Str,
    /// The `subPath`; empty for the whole volume.
    pub part: Str,
    pub is_read_only: bool,
}

impl Mount {
    /// Maps a container path to a path on the disk, or returns `None` if it is outside this mount.
    pub fn within(&self, path: &str) -> Option<String> {
        let rest = path.strip_prefix(self.at.trim_end_matches('/'))?;
        match (rest.strip_prefix('/'), self.part.is_empty()) {
            (None, _) if !rest.is_empty() => None,
            (None, _) => Some(self.part.to_string()),
            (Some(rest), true) => Some(rest.to_owned()),
            (Some(rest), false) => Some(format!("{}/{rest}", self.part)),
        }
    }
}

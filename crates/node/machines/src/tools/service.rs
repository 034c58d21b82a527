//! The systemd services of a machine and their state.

use super::MachineContext;
use orrery_kubelet::cri::Engine;
use orrery_sim::Time;

/// The container runtime services: name, description, documentation URL and command.
const DAEMONS: [[&str; 4]; 4] = [
    ["containerd", "containerd container runtime", "https://containerd.io", "/usr/bin/containerd"],
    [
        "crio",
        "Container Runtime Interface for OCI (CRI-O)",
        "https://github.com/cri-o/cri-o",
        "/usr/bin/crio",
    ],
    [
        "docker",
        "Docker Application Container Engine",
        "https://docs.docker.com",
        "/usr/bin/dockerd -H fd:// --containerd=/run/containerd/containerd.sock",
    ],
    [
        "cri-docker",
        "CRI Interface for Docker Application Container Engine",
        "https://docs.mirantis.com",
        "/usr/bin/cri-dockerd --container-runtime-endpoint fd://",
    ],
];

/// A systemd service unit.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Unit {
    Kubelet,
    /// A container runtime service, by index into `DAEMONS`.
    Runtime(usize),
    /// A control plane component.
    ControlPlane(&'static str),
    /// The NFS server.
    Nfs,
}

/// The state of a service.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Service {
    pub unit: Unit,
    /// The start time of the current or last run.
    pub started: Time,
    /// The stop time; `None` while running.
    pub stopped: Option<Time>,
    /// The startup failure, if the service is in a restart loop.
    pub failure: Option<ServiceFailure>,
}

/// The failure of a service that systemd keeps restarting.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ServiceFailure {
    /// The message printed before the process exits.
    pub reason: String,
    /// The time of the last start attempt.
    pub at: Time,
    /// systemd's restart counter.
    pub restart_count: u32,
}

impl Unit {
    pub const CONTAINERD: Self = Self::Runtime(0);
    pub const DOCKER: Self = Self::Runtime(2);

    /// Returns the units of a container runtime, the main one first.
    pub fn for_runtime(engine: Engine) -> impl Iterator<Item = Self> {
        let all: &[usize] = match engine {
            Engine::Containerd => &[0],
            Engine::CriO => &[1],
            Engine::Docker => &[2, 3, 0],
        };
        all.iter().copied().map(Self::Runtime)
    }

    /// Returns the unit name without `.service`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Kubelet => "kubelet",
            Self::Runtime(at) => DAEMONS[at][0],
            Self::ControlPlane(name) => name,
            Self::Nfs => "nfs-server",
        }
    }

    /// Returns the description and documentation URL.
    pub(super) fn description_and_docs(self) -> (&'static str, &'static str) {
        match self {
            Self::Kubelet => ("kubelet: The Kubernetes Node Agent", "https://kubernetes.io/docs/"),
            Self::Runtime(at) => (DAEMONS[at][1], DAEMONS[at][2]),
            Self::ControlPlane(name) => (name, "https://kubernetes.io/docs/"),
            Self::Nfs => ("NFS server and services", "man:rpc.nfsd(8)"),
        }
    }

    /// Returns the command line with variables expanded.
    pub(super) fn command(self, ctx: &MachineContext<'_>) -> String {
        match self {
            Self::Runtime(at) => DAEMONS[at][3].to_owned(),
            _ => ctx.units.command(self.name(), ctx.files).unwrap_or_default().1.join(" "),
        }
    }

    /// Returns the `ExecStart` line with variables unexpanded.
    pub(super) fn exec_start(self, ctx: &MachineContext<'_>) -> String {
        let lines = ctx.units.files(self.name()).iter().flat_map(|(_, text)| text.lines());
        let last = lines.rev().find_map(|line| line.strip_prefix("ExecStart="));
        last.filter(|line| line.contains('$')).map_or_else(|| self.command(ctx), str::to_owned)
    }
}

impl Service {
    /// Returns systemd's active state and substate.
    pub fn state(&self) -> (&'static str, &'static str) {
        match (&self.failure, self.stopped) {
            (Some(_), _) => ("activating", "auto-restart"),
            (None, Some(_)) => ("inactive", "dead"),
            // The NFS server's threads are the kernel's.
            (None, None) if self.unit == Unit::Nfs => ("active", "exited"),
            (None, None) => ("active", "running"),
        }
    }
}

impl ServiceFailure {
    /// Returns whether systemd failed before it could execute the program.
    pub(super) fn is_spawn_failure(&self) -> bool {
        self.status() != "1/FAILURE"
    }

    /// Returns the exit status as systemd prints it.
    pub(super) fn status(&self) -> &'static str {
        match self.reason.as_str() {
            crate::systemd::UNKNOWN_USER_ERROR => "217/USER",
            reason if reason.starts_with("Failed to locate executable") => "203/EXEC",
            _ => "1/FAILURE",
        }
    }
}

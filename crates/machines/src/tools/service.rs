//! The services that machines have, and how each of them is.

use super::Look;
use orrery_kubelet::cri::Engine;
use orrery_sim::Time;

/// The services of container runtimes: name, description, manual and command.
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

/// A service of a machine.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Unit {
    /// The kubelet.
    Kubelet,
    /// A service of the container runtime, by its place among all of those. Departure: the three
    /// of Docker stop and start together.
    Runtime(usize),
    /// A program of the control plane.
    Control(&'static str),
}

/// A service and how it is.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Service {
    /// Which.
    pub unit: Unit,
    /// Since when it runs, or ran last.
    pub started: Time,
    /// When it ended, if it does not run.
    pub stopped: Option<Time>,
    /// Why it does not run although it should, if that is so.
    pub trouble: Option<Trouble>,
}

/// Why a service does not run that systemd starts again and again.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Trouble {
    /// What it says before it ends.
    pub why: String,
    /// When it was started last.
    pub at: Time,
    /// How often it has been started again.
    pub count: u32,
}

impl Unit {
    /// containerd.
    pub const CONTAINERD: Self = Self::Runtime(0);

    /// The services of a runtime.
    pub fn of(engine: Engine) -> impl Iterator<Item = Self> {
        let all: &[usize] = match engine {
            Engine::Containerd => &[0],
            Engine::CriO => &[1],
            Engine::Docker => &[2, 3, 0],
        };
        all.iter().copied().map(Self::Runtime)
    }

    /// Its name.
    pub fn name(self) -> &'static str {
        match self {
            Self::Kubelet => "kubelet",
            Self::Runtime(at) => DAEMONS[at][0],
            Self::Control(name) => name,
        }
    }

    /// What it is, and where it is described.
    pub(super) fn about(self) -> (&'static str, &'static str) {
        match self {
            Self::Kubelet => ("kubelet: The Kubernetes Node Agent", "https://kubernetes.io/docs/"),
            Self::Runtime(at) => (DAEMONS[at][1], DAEMONS[at][2]),
            Self::Control(name) => (name, "https://kubernetes.io/docs/"),
        }
    }

    /// What it is called with when it runs.
    pub(super) fn command(self, look: &Look<'_>) -> String {
        match self {
            Self::Runtime(at) => DAEMONS[at][3].to_owned(),
            _ => look.units.command(self.name(), look.files).unwrap_or_default().1.join(" "),
        }
    }

    /// Its command as it is written, with the names of variables.
    pub(super) fn written(self, look: &Look<'_>) -> String {
        let lines = look.units.files(self.name()).iter().flat_map(|(_, text)| text.lines());
        let last = lines.rev().find_map(|line| line.strip_prefix("ExecStart="));
        last.filter(|line| line.contains('$')).map_or_else(|| self.command(look), str::to_owned)
    }
}

impl Service {
    /// Its state and its substate, in systemd's words.
    pub fn state(&self) -> (&'static str, &'static str) {
        match (&self.trouble, self.stopped) {
            (Some(_), _) => ("activating", "auto-restart"),
            (None, Some(_)) => ("inactive", "dead"),
            (None, None) => ("active", "running"),
        }
    }
}

impl Trouble {
    /// Whether systemd has not even got as far as running the program.
    pub(super) fn is_of_systemd(&self) -> bool {
        self.status() != "1/FAILURE"
    }

    /// Its exit status, as systemd names it.
    pub(super) fn status(&self) -> &'static str {
        match self.why.as_str() {
            crate::systemd::NO_USER => "217/USER",
            why if why.starts_with("Failed to locate executable") => "203/EXEC",
            _ => "1/FAILURE",
        }
    }
}

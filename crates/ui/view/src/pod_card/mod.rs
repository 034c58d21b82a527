//! What a pod's card shows: its containers, probes, volumes, endpoints and termination.
//!
//! States and restart counts are those of the API, so they agree with kubectl. Back-off, usage,
//! probe results and signals come from the node, and are absent if it is silent or a stand-in.

mod size;

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::node::{NodeCondition, Power};
use super::pod::{PodDisplayState, PodId, PodView};
use super::subject::ObjectId;
use crate::Bilingual;

pub use size::{CardSize, Needs, PROBE_HEIGHT, PodTraffic};

/// A position on the page's clock. Anything before the clock's start is zero.
pub type Moment = Duration;

/// The most results in a probe's strip.
pub const PROBE_RESULTS: usize = 10;
/// The time that the close-up's plots cover.
pub const USAGE_SPAN: Duration = Duration::from_secs(60);

/// What a pod card shows beyond its [`PodView`].
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PodCardView {
    pub id: PodId,
    /// The containers in the order in which they start.
    pub containers: Vec<ContainerDetail>,
    /// The labels, as `key=value`.
    pub labels: Vec<SmolStr>,
    /// The volumes, without the service account token that admission adds.
    pub volumes: Vec<VolumeDetail>,
    /// One entry for each Service that selects the pod or still lists it.
    pub endpoints: Vec<Membership>,
    /// `Always`, `OnFailure` or `Never`.
    pub restart_policy: SmolStr,
    /// The kubelet's waits before successive restarts; the first restart has none. Empty if no
    /// kubelet reports on the pod.
    pub restart_ladder: Vec<Duration>,
    pub termination: Termination,
    /// The last heartbeat of the pod's node, if that is silent.
    pub last_reported: Option<Moment>,
}

/// The role of a container in its pod.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ContainerRole {
    Init,
    Sidecar,
    Main,
    Ephemeral,
}

/// One container of a pod.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ContainerDetail {
    pub name: SmolStr,
    pub role: ContainerRole,
    pub image: SmolStr,
    /// The ports that the manifest declares.
    pub ports: Vec<u16>,
    pub look: PodDisplayState,
    /// Kubernetes' word for the state: `Running`, `Completed`, `CrashLoopBackOff`, …
    pub status: SmolStr,
    pub state: ContainerState,
    pub is_ready: bool,
    pub restarts: u32,
    /// The `Last State` of `kubectl describe`.
    pub previous: Option<Exit>,
    pub back_off: Option<BackOff>,
    /// In millicores.
    pub cpu: Gauge,
    /// In bytes.
    pub memory: Gauge,
    /// Since when the CPU limit holds the container back, if it does now.
    pub throttled_since: Option<Moment>,
    /// The probes that the manifest has, in the order startup, readiness, liveness.
    pub probes: Vec<ProbeDetail>,
    pub mounts: Vec<Mount>,
    /// Empty unless the page has asked for it.
    pub env: Env,
    pub pre_stop: Option<Action>,
    /// Set once the kubelet stops this container, with its pod or after a failed probe.
    pub stop: Option<Stop>,
}

impl ContainerDetail {
    /// Returns the most recent exit, of this container or of the one before it.
    pub fn last_exit(&self) -> Option<&Exit> {
        match &self.state {
            ContainerState::Terminated(exit) => Some(exit),
            _ => self.previous.as_ref(),
        }
    }
}

/// The variables that a started container got from `env` and `envFrom`.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Env {
    /// A few of them, beginning with those whose source has changed.
    pub first: Vec<EnvVar>,
    pub count: usize,
}

/// An environment variable of a container.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct EnvVar {
    pub name: SmolStr,
    /// The value that the container started with. `None` if a Secret went into it.
    pub value: Option<SmolStr>,
    pub source: Option<EnvSource>,
}

/// The ConfigMap or the Secret from which a variable is read.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct EnvSource {
    pub object: ObjectId,
    /// The present value of its key. `None` if that is secret or missing.
    pub value: Option<SmolStr>,
    /// Whether the key has changed since the container started.
    pub has_changed: bool,
}

/// The `State` of `kubectl describe`.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ContainerState {
    /// The message is the kubelet's, and may be empty.
    Waiting {
        message: SmolStr,
    },
    Running {
        since: Moment,
    },
    Terminated(Exit),
}

/// How a container ended.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Exit {
    pub code: i32,
    /// `Completed`, `Error`, `OOMKilled`, …
    pub reason: SmolStr,
    pub at: Moment,
}

/// What a back-off delays.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum BackOffKind {
    Restart,
    ImagePull,
}

/// A wait before the kubelet tries again.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct BackOff {
    pub kind: BackOffKind,
    /// The successive waits of this kind.
    pub ladder: Vec<Duration>,
    /// The present wait, which is one of `ladder`.
    pub wait: Duration,
    pub since: Moment,
    /// When the kubelet tries again: at its first sync of the pod after the wait.
    pub until: Moment,
}

/// A container's use of one resource.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Gauge {
    /// `None` unless the container runs on a node that reports.
    pub used: Option<u64>,
    pub request: Option<u64>,
    pub limit: Option<u64>,
    /// The node's capacity; zero without a node.
    pub capacity: u64,
}

impl Gauge {
    /// Returns the amount at which the gauge ends.
    pub fn end(&self) -> u64 {
        self.limit.unwrap_or(self.capacity)
    }
}

/// The type of a probe.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ProbeKind {
    Startup,
    Readiness,
    Liveness,
}

/// What a probe or a hook does. A port is a number, or a name that the container lacks.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Action {
    Http { path: SmolStr, port: SmolStr },
    Tcp { port: SmolStr },
    Grpc { port: SmolStr },
    Exec { command: SmolStr },
    Sleep(Duration),
}

/// Where a probe stands.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ProbeState {
    /// It is not run, or nothing is known: the container does not run, the pod stops, or the node
    /// is silent or a stand-in.
    Off,
    /// It has no result yet, because of its initial delay or the startup probe.
    Waiting,
    Passing,
    /// Its last attempts failed, but fewer than its threshold.
    Failing,
    /// Its verdict is failure: the container is not ready (also not yet), or is being stopped.
    Failed,
    /// A startup probe succeeded, and is not run again.
    Done,
}

/// The answer to one attempt of a probe.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ProbeAnswer {
    /// The connection opened, or the command exited with 0.
    Success,
    /// An HTTP status. Those from 200 to 399 pass.
    Status(u16),
    Refused,
    TimedOut,
    /// Any other failure or error; see the probe's message.
    Failed,
}

/// One probe of a container, with its results for the present instance.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ProbeDetail {
    pub kind: ProbeKind,
    pub action: Action,
    pub period: Duration,
    pub timeout: Duration,
    pub failure_threshold: u32,
    pub state: ProbeState,
    /// Up to [`PROBE_RESULTS`] results, the newest last; `true` is a success.
    pub results: Vec<bool>,
    /// The present run of failures.
    pub failures: u32,
    /// The further failures in a row that turn the verdict; zero if it is failure or final.
    pub failures_needed: u32,
    /// The further successes in a row that make the container ready; zero if none are needed.
    pub successes_needed: u32,
    pub answer: Option<ProbeAnswer>,
    /// The kubelet's words for the last attempt, as in its Event; empty after a success.
    pub message: SmolStr,
}

/// A volume in a container's file system.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Mount {
    /// The name of one of the pod's volumes.
    pub volume: SmolStr,
    pub path: SmolStr,
    pub is_read_only: bool,
}

/// What backs a volume.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum VolumeKind {
    ConfigMap,
    Secret,
    Claim,
    EmptyDir,
    HostPath,
    Other,
}

/// One volume of a pod.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct VolumeDetail {
    pub name: SmolStr,
    pub kind: VolumeKind,
    /// The object's name, the host's path, an emptyDir's medium, or the field of another kind.
    pub source: SmolStr,
    /// A bound claim's capacity or an emptyDir's size limit; otherwise empty.
    pub size: SmolStr,
    /// Whether several containers mount it.
    pub is_shared: bool,
    /// Whether it requires an object that does not exist.
    pub is_missing: bool,
}

/// Whether a pod is a ready endpoint of a Service.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Membership {
    pub service: SmolStr,
    pub is_in: bool,
    /// Since when, if the objects tell.
    pub since: Option<Moment>,
}

/// How a pod stops. Each container has its own `pre_stop` and `stop`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Termination {
    /// The grace period, including preStop: the deletion's, or else the manifest's.
    pub grace: Duration,
    /// When the pod began to stop. Until then, this is only a plan.
    pub began: Option<Moment>,
}

/// The stopping of one container. The optional moments are set once they have happened.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Stop {
    /// When the kubelet began, with the preStop hook if there is one.
    pub began: Moment,
    pub sigterm: Option<Moment>,
    /// When SIGKILL is due, if the container still runs.
    pub deadline: Moment,
    pub exited: Option<Moment>,
    /// Whether SIGKILL ended it.
    pub was_killed: bool,
}

/// The node of a close-up.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct HostNode {
    pub name: SmolStr,
    pub power: Power,
    pub condition: NodeCondition,
    /// Whether a stand-in plays its kubelet, which runs no containers or probes.
    pub is_stand_in: bool,
}

/// A container's usage in the second before `at`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct UsageSample {
    pub at: Moment,
    pub cpu_milli: u64,
    pub memory_bytes: u64,
}

/// An event in a pod's life.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Milestone {
    pub at: Moment,
    /// In English and Korean.
    pub label: Bilingual,
    pub is_failure: bool,
}

/// One pod, zoomed.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct CloseUp {
    pub pod: PodView,
    pub detail: PodCardView,
    /// `None` while the pod is unscheduled.
    pub node: Option<HostNode>,
    /// For each of `detail.containers`, a sample for each second of the last [`USAGE_SPAN`] in
    /// which its present instance ran, oldest first.
    pub usage: Vec<Vec<UsageSample>>,
    /// One sentence in English and Korean, with names in backticks.
    pub headline: Bilingual,
    /// A second sentence, or empty.
    pub remark: Bilingual,
    /// Whether the pod no longer exists, or not yet. The headline says which. `pod` and `detail`
    /// then hold its manifest's part, and how it stopped if that is known.
    pub is_gone: bool,
    /// The newest other pod of the same workload, if this one is gone or being deleted.
    pub successor: Option<ObjectId>,
    /// Oldest first.
    pub milestones: Vec<Milestone>,
}

//! Per-container state that a pod worker keeps outside the runtime, and helpers for container
//! specs.

pub(crate) use orrery_images::is_sidecar;

use super::backoff::Backoff;
use super::container_env::User;
use super::probe::Prober;
use orrery_api::codec::Rest;
use orrery_api::resources::{pod_limits, pod_requests};
use orrery_api::types::{Container, PodSpec, ResourceRequirements};
use orrery_api::{Codec, Fields, Quantity, Str, Value};
use orrery_sim::{Fingerprint, Time};

/// A pod worker's in-memory state for one container.
#[derive(Clone, Default, Debug)]
pub(crate) struct ContainerCache {
    /// The reason the last start attempt failed. Models reasonCache.
    pub waiting: Option<Waiting>,
    pub restart_backoff: Backoff,
    /// The last image pull, if it failed.
    pub pull: Option<FailedPull>,
    /// The probes of the running instance.
    pub prober: Option<Box<Prober>>,
    /// The time at which the last termination began.
    pub stop_began: Time,
    /// The time at which SIGTERM is sent.
    pub term_at: Option<Time>,
    /// The exec channel of a preStop hook that is blocked on a network call.
    pub pre_stop: Option<u32>,
    /// The time at which SIGKILL is sent, once termination has begun.
    pub kill_at: Option<Time>,
    /// The status fields derived from the spec.
    pub status_fields: Rest,
}

/// Resolves a port number or a named container port.
pub(crate) fn resolve_port(value: &Value, container: &Container) -> Option<u16> {
    let named = || container.ports.iter().find(|port| port.name == value.text());
    let number = value.as_int().or_else(|| Some(i64::from(named()?.container_port)));
    number.and_then(|port| u16::try_from(port).ok())
}

/// The reason and message of a waiting container.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Waiting {
    pub reason: &'static str,
    pub message: Str,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct FailedPull {
    pub image: Str,
    pub backoff: Backoff,
    /// The runtime's error message.
    pub error: Str,
}

impl ContainerCache {
    /// Returns the initial state of each container of a pod.
    pub(crate) fn all_of(pod: &PodSpec) -> impl Iterator<Item = Self> {
        all_containers(pod)
            .map(|it| Self { status_fields: status_fields(pod, it), ..Self::default() })
    }
}

/// Iterates over a pod's init, app and ephemeral containers. Workers index containers in this
/// order.
pub(crate) fn all_containers(spec: &PodSpec) -> impl DoubleEndedIterator<Item = &Container> {
    let regular = spec.init_containers.iter().chain(spec.containers.iter());
    regular.chain(spec.ephemeral_containers.iter())
}

/// Returns the index of the first ephemeral container.
pub(crate) fn first_ephemeral(spec: &PodSpec) -> usize {
    spec.init_containers.len() + spec.containers.len()
}

/// Hashes the fields whose change restarts a container. Models kubecontainer.HashContainer, which
/// covers only the name and image.
pub(crate) fn spec_hash(container: &Container) -> u64 {
    let mut hash = Fingerprint::new();
    hash.str(&container.name);
    hash.str(&container.image);
    hash.finish()
}

/// Returns the status fields derived from a container's spec: mounts, resources and user. Models
/// kubelet_pods.go convertToAPIContainerStatuses.
pub(crate) fn status_fields(pod: &PodSpec, spec: &Container) -> Rest {
    let mut fields = Fields::new();
    let mounts: Vec<Value> = spec.volume_mounts.iter().map(mount_status).collect();
    if !mounts.is_empty() {
        fields.insert("volumeMounts", mounts.into());
    }
    if !spec.resources.requests.is_empty() {
        fields.insert("allocatedResources", spec.resources.requests.dump());
    }
    fields.insert("resources", spec.resources.dump());
    fields.insert("user", User::of(pod, spec).status());
    fields.into()
}

/// Returns the pod-level resource fields of the status. Models generateAPIPodStatus and
/// convertToAPIPodLevelResourcesStatus.
pub(crate) fn pod_resource_status(spec: &PodSpec) -> Rest {
    let all_requests = pod_requests(spec);
    let all_limits = pod_limits(spec);
    let is_reported = |name: &Str| matches!(name.as_str(), "cpu" | "memory");
    let is_limited = |name: &Str| {
        let pod_level = spec.resources.as_ref().is_some_and(|item| item.limits.get(name).is_some());
        let mut containers = spec.init_containers.iter().chain(spec.containers.iter());
        pod_level || containers.all(|item| item.resources.limits.get(name).is_some())
    };
    let item = |(name, amount): (&Str, Quantity)| (name.clone(), amount);
    let requests = all_requests.iter().filter(|(name, _)| is_reported(name)).map(item).collect();
    let limits = all_limits.iter().filter(|(name, _)| is_reported(name) && is_limited(name));
    let limits = limits.map(item).collect();
    let resources = ResourceRequirements { requests, limits, ..ResourceRequirements::default() };
    let mut pod_resource_status = Rest::default();
    pod_resource_status.insert("resources", resources.dump());
    if !all_requests.is_empty() {
        pod_resource_status.insert("allocatedResources", all_requests.dump());
    }
    pod_resource_status
}

fn mount_status(mount: &Value) -> Value {
    let mut status = Value::map([
        ("mountPath", mount.at("mountPath").clone()),
        ("name", mount.at("name").clone()),
    ]);
    if mount.at("readOnly").as_bool() == Some(true) {
        let fields = status.make_map();
        fields.insert("readOnly", true.into());
        fields.insert("recursiveReadOnly", "Disabled".into());
    }
    status
}

//! What a pod worker remembers of one container beside what the runtime knows.

pub use orrery_workload::is_sidecar;
use std::sync::Arc;

use super::backoff::Backoff;
use super::probe::Prober;
use orrery_api::codec::Rest;
use orrery_api::resources::{pod_limits, pod_requests};
use orrery_api::types::{Container, PodSpec, ResourceRequirements};
use orrery_api::{Codec, Fields, Object, Quantity, Str, Value};
use orrery_sim::{Fingerprint, Time};

/// What a pod worker remembers of one container.
#[derive(Clone, Default, Debug)]
pub struct Memory {
    /// Why it was not started when that was last tried. Models reasonCache.
    pub waiting: Option<Waiting>,
    /// How long to wait before it is started again.
    pub crash: Backoff,
    /// The last pull of its image, if it failed.
    pub pull: Option<FailedPull>,
    /// Its probes, while it runs.
    pub prober: Option<Box<Prober>>,
    /// The config maps and secrets there were when it started.
    pub given: Option<Arc<[Object]>>,
    /// When it is told to stop.
    pub term_at: Option<Time>,
    /// The channel of what runs before it is told to stop, while that waits for others.
    pub pre_stop: Option<u32>,
    /// When it will be killed at the latest, once it has been told to stop.
    pub kill_at: Option<Time>,
    /// The fields of its status that follow from its spec.
    pub extras: Rest,
}

/// A port of a container, which may go by its name.
pub fn port_named(value: &Value, container: &Container) -> Option<u16> {
    let named = || container.ports.iter().find(|port| port.name == value.text());
    let number = value.as_int().or_else(|| Some(i64::from(named()?.container_port)));
    number.and_then(|port| u16::try_from(port).ok())
}

/// Why a container waits.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Waiting {
    /// The reason, such as `CrashLoopBackOff`.
    pub reason: &'static str,
    /// In more words.
    pub message: Str,
}

/// A pull that failed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FailedPull {
    /// Of which image.
    pub image: Str,
    /// How long to wait before the next.
    pub backoff: Backoff,
    /// What the runtime said.
    pub error: Str,
}

impl Memory {
    /// Of a container with this spec.
    pub fn new(spec: &Container) -> Self {
        Self { extras: extras(spec), ..Self::default() }
    }
}

/// All containers of a pod, init containers first, those that were added while it ran last: the
/// numbering that workers use.
pub fn all(spec: &PodSpec) -> impl DoubleEndedIterator<Item = &Container> {
    let own = spec.init_containers.iter().chain(spec.containers.iter());
    own.chain(spec.ephemeral_containers.iter())
}

/// The number of the first container that was added while the pod ran.
pub fn first_ephemeral(spec: &PodSpec) -> usize {
    spec.init_containers.len() + spec.containers.len()
}

/// A hash of what makes a running container outdated when it changes.
/// Models kubecontainer.HashContainer, which looks at name and image alone.
pub fn spec_hash(container: &Container) -> u64 {
    let mut hash = Fingerprint::new();
    hash.str(&container.name);
    hash.str(&container.image);
    hash.finish()
}

/// What a status repeats of a container's spec: the mounts, the resources, the user.
/// Models kubelet_pods.go convertToAPIContainerStatuses.
pub fn extras(spec: &Container) -> Rest {
    let mut fields = Fields::new();
    let mounts: Vec<Value> = spec.volume_mounts.iter().map(mount_status).collect();
    if !mounts.is_empty() {
        fields.insert("volumeMounts", mounts.into());
    }
    if !spec.resources.requests.is_empty() {
        fields.insert("allocatedResources", spec.resources.requests.dump());
    }
    fields.insert("resources", spec.resources.dump());
    let ids = Value::map([
        ("gid", Value::Int(0)),
        ("supplementalGroups", Value::from(vec![Value::Int(0)])),
        ("uid", Value::Int(0)),
    ]);
    fields.insert("user", Value::map([("linux", ids)]));
    fields.into()
}

/// What the status of a pod says of its resources as a whole. Models generateAPIPodStatus and
/// convertToAPIPodLevelResourcesStatus.
pub fn amounts(spec: &PodSpec) -> Rest {
    let (asked, most) = (pod_requests(spec), pod_limits(spec));
    let counts = |name: &Str| matches!(name.as_str(), "cpu" | "memory");
    let is_limited = |name: &Str| {
        let pod_level = spec.resources.as_ref().is_some_and(|own| own.limits.get(name).is_some());
        let mut all = spec.init_containers.iter().chain(spec.containers.iter());
        pod_level || all.all(|own| own.resources.limits.get(name).is_some())
    };
    let own = |(name, amount): (&Str, Quantity)| (name.clone(), amount);
    let requests = asked.iter().filter(|(name, _)| counts(name)).map(own).collect();
    let limits = most.iter().filter(|(name, _)| counts(name) && is_limited(name));
    let limits = limits.map(own).collect();
    let resources = ResourceRequirements { requests, limits, ..ResourceRequirements::default() };
    let mut amounts = Rest::default();
    amounts.insert("resources", resources.dump());
    if !asked.is_empty() {
        amounts.insert("allocatedResources", asked.dump());
    }
    amounts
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

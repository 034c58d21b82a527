//! Trace records of the kubelet and its runtime, worded like their log lines.

use std::fmt;
use std::sync::Arc;

use super::probe::ProbeKind;
use orrery_api::types::Uid;
use orrery_api::{Key, Resource, Str, quote};
use orrery_sim::Fingerprint;

/// The pod and node that a record concerns.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct About {
    pub node: Str,
    pub pod: Key,
    pub uid: Uid,
    /// The container names, init containers first.
    pub containers: Box<[Str]>,
}

/// A kubelet trace record.
#[derive(Clone, PartialEq, Debug)]
pub enum Record {
    /// A record about the named node.
    Node(Str, NodeRecord),
    Pod(Arc<About>, PodRecord),
    /// A record about the container at this index, init containers first.
    Container(Arc<About>, u8, ContainerRecord),
}

/// A trace record about a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NodeRecord {
    Starting,
    Registering,
    Registered,
    AlreadyRegistered,
    Ready,
    NotReady,
    LeaseFailed,
    Stopped,
}

/// A trace record about a pod.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum PodRecord {
    Added,
    Updated,
    Deleting,
    Removed,
    Rejected(Arc<str>),
    NetworkNotReady,
    Mounted,
    SandboxChanged,
    SandboxCreated,
    SandboxFailed(Arc<str>),
    SandboxStopped,
    /// The status changed; carries the phase.
    StatusChanged(&'static str),
    Deleted,
    DeadlineExceeded,
    Evicted,
    Started,
    Finished(i32),
}

/// A trace record about a container.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ContainerRecord {
    Pulling(Arc<str>),
    Pulled(Arc<str>),
    PullFailed(Arc<str>),
    Created,
    Started,
    /// The container was not started; carries the waiting reason.
    NotStarted(&'static str),
    /// The container is being killed; carries the grace period in seconds.
    Killing(u32),
    /// The container exited with this code.
    Exited(i32),
    /// A probe ran; `true` means success.
    Probed(ProbeKind, bool),
}

impl Record {
    /// Feeds the record into `hash`.
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        match self {
            Self::Node(node, record) => {
                hash.str(node);
                hash.u64(*record as u64);
            }
            Self::Pod(about, record) => {
                about.hash_into(hash);
                record.hash_into(hash);
            }
            Self::Container(about, container, record) => {
                about.hash_into(hash);
                hash.u64(256 + u64::from(*container));
                record.hash_into(hash);
            }
        }
    }

    /// Returns whether the record counts as an action by the kubelet.
    pub fn is_action(&self) -> bool {
        match self {
            Self::Node(_, record) => *record != NodeRecord::LeaseFailed,
            Self::Pod(_, record) => !matches!(
                record,
                PodRecord::Added | PodRecord::Updated | PodRecord::Deleting | PodRecord::Removed
            ),
            Self::Container(_, _, record) => !matches!(record, ContainerRecord::Probed(_, true)),
        }
    }

    /// Returns the object that the record concerns.
    pub fn subject(&self) -> Option<(Resource, Key)> {
        Some(match self {
            Self::Node(node, _) => (Resource::NODES, Key::new("", node)),
            Self::Pod(about, _) | Self::Container(about, ..) => (Resource::PODS, about.pod.clone()),
        })
    }

    /// Returns the node that emitted the record.
    pub fn node(&self) -> &Str {
        match self {
            Self::Node(node, _) => node,
            Self::Pod(about, _) | Self::Container(about, ..) => &about.node,
        }
    }
}

impl About {
    fn hash_into(&self, hash: &mut Fingerprint) {
        hash.u64(self.uid.0 as u64);
        hash.u64((self.uid.0 >> 64) as u64);
    }
}

impl PodRecord {
    fn hash_into(&self, hash: &mut Fingerprint) {
        let (kind, text, code): (u64, &str, i32) = match self {
            Self::Added => (1, "", 0),
            Self::Updated => (2, "", 0),
            Self::Deleting => (3, "", 0),
            Self::Removed => (4, "", 0),
            Self::Rejected(reason) => (5, reason, 0),
            Self::NetworkNotReady => (6, "", 0),
            Self::Mounted => (7, "", 0),
            Self::SandboxChanged => (8, "", 0),
            Self::SandboxCreated => (9, "", 0),
            Self::SandboxFailed(error) => (10, error, 0),
            Self::SandboxStopped => (11, "", 0),
            Self::StatusChanged(phase) => (12, phase, 0),
            Self::Deleted => (13, "", 0),
            Self::DeadlineExceeded => (14, "", 0),
            Self::Started => (15, "", 0),
            Self::Finished(code) => (16, "", *code),
            Self::Evicted => (17, "", 0),
        };
        hash.u64(kind);
        hash.str(text);
        hash.u64(code as u64);
    }
}

impl ContainerRecord {
    fn hash_into(&self, hash: &mut Fingerprint) {
        let (kind, text, number): (u64, &str, u64) = match self {
            Self::Pulling(image) => (1, image, 0),
            Self::Pulled(image) => (2, image, 0),
            Self::PullFailed(error) => (3, error, 0),
            Self::Created => (4, "", 0),
            Self::Started => (5, "", 0),
            Self::NotStarted(error) => (6, error, 0),
            Self::Killing(grace) => (7, "", u64::from(*grace)),
            Self::Exited(code) => (8, "", *code as u64),
            Self::Probed(kind, success) => (9, kind.name(), u64::from(*success)),
        };
        hash.u64(kind);
        hash.str(text);
        hash.u64(number);
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Node(node, record) => record.write(f, node),
            Self::Pod(about, record) => record.write(f, &about.pod),
            Self::Container(about, at, record) => {
                let name = about.containers.get(usize::from(*at)).map_or("", Str::as_str);
                record.write(f, &about.pod, name)
            }
        }
    }
}

impl NodeRecord {
    fn write(self, f: &mut fmt::Formatter<'_>, node: &str) -> fmt::Result {
        match self {
            Self::Starting => write!(f, "Starting kubelet on {node}"),
            Self::Registering => write!(f, "Attempting to register node {node}"),
            Self::Registered => write!(f, "Successfully registered node {node}"),
            Self::AlreadyRegistered => write!(f, "Node {node} was previously registered"),
            Self::Ready => {
                write!(f, "Fast updating node status of {node} as it just became ready")
            }
            Self::NotReady => write!(f, "Node {node} became not ready"),
            Self::LeaseFailed => write!(f, "Failed to update lease of {node}, will retry"),
            Self::Stopped => write!(f, "Kubelet on {node} stopped"),
        }
    }
}

impl PodRecord {
    fn write(&self, f: &mut fmt::Formatter<'_>, pod: &Key) -> fmt::Result {
        match self {
            Self::Added => write!(f, "SyncLoop ADD {pod}"),
            Self::Updated => write!(f, "SyncLoop UPDATE {pod}"),
            Self::Deleting => write!(f, "SyncLoop DELETE {pod}"),
            Self::Removed => write!(f, "SyncLoop REMOVE {pod}"),
            Self::Rejected(reason) => write!(f, "Pod {pod} was rejected: {reason}"),
            Self::NetworkNotReady => write!(f, "Error syncing pod {pod}: network is not ready"),
            Self::Mounted => write!(f, "All volumes are attached and mounted for pod {pod}"),
            Self::SandboxChanged => write!(f, "Sandbox of {pod} changed, need to start a new one"),
            Self::SandboxCreated => write!(f, "RunPodSandbox for {pod} returned a sandbox"),
            Self::SandboxFailed(error) => write!(f, "RunPodSandbox for {pod} failed: {error}"),
            Self::SandboxStopped => write!(f, "StopPodSandbox for {pod} returned successfully"),
            Self::StatusChanged(phase) => write!(f, "Status of {pod} changed, phase {phase}"),
            Self::Deleted => write!(f, "Pod {pod} fully terminated and removed from etcd"),
            Self::DeadlineExceeded => {
                write!(f, "Pod {pod} was active on the node longer than the specified deadline")
            }
            Self::Evicted => write!(f, "Pod {pod} is evicted for using too much memory or disk"),
            Self::Started => write!(f, "Pod {pod} is Running"),
            Self::Finished(code) => write!(f, "Containers of {pod} exited with {code}"),
        }
    }
}

impl ContainerRecord {
    fn write(&self, f: &mut fmt::Formatter<'_>, pod: &Key, name: &str) -> fmt::Result {
        match self {
            Self::Pulling(image) => write!(f, "PullImage {} for {pod}", quote(image)),
            Self::Pulled(image) => write!(f, "PullImage {} returned successfully", quote(image)),
            Self::PullFailed(error) => write!(f, "PullImage for {name} of {pod} failed: {error}"),
            Self::Created => write!(f, "CreateContainer {name} within sandbox of {pod}"),
            Self::Started => write!(f, "StartContainer {name} of {pod} returned successfully"),
            Self::NotStarted(error) => {
                write!(f, "Container {name} of {pod} was not started: {error}")
            }
            Self::Killing(grace) => {
                write!(f, "Killing container {name} of {pod} with a grace period of {grace}s")
            }
            Self::Exited(code) => write!(f, "Container {name} of {pod} exited with {code}"),
            Self::Probed(kind, success) => {
                let result = if *success { "succeeded" } else { "failed" };
                write!(f, "{} probe of {name} of {pod} {result}", kind.name())
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_are_small_and_printable() {
        assert!(size_of::<Record>() <= 40, "{}", size_of::<Record>());
        let about = Arc::new(About {
            node: "node-1".into(),
            pod: Key::new("default", "web"),
            uid: Uid(1),
            containers: ["nginx".into()].into(),
        });
        let record = Record::Container(about.clone(), 0, ContainerRecord::Exited(137));
        assert_eq!(record.to_string(), "Container nginx of default/web exited with 137");
        assert_eq!(record.subject(), Some((Resource::PODS, Key::new("default", "web"))));
        assert_eq!(record.node(), "node-1");
        let hash = |record: &Record| {
            let mut hash = Fingerprint::new();
            record.hash_into(&mut hash);
            hash.finish()
        };
        let other = Record::Container(about, 0, ContainerRecord::Exited(1));
        assert_ne!(hash(&record), hash(&other));
    }
}

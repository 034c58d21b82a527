//! The interface between the shared reconcile loop and the DaemonSet, StatefulSet and Job logic.

use std::fmt::Debug;

use crate::Caches;
use crate::controller::Profile;
use crate::replicaset::next_availability_check;
use orrery_api::rpc::Call;
use orrery_api::types::ObjectMeta;
use orrery_api::{Key, Object, Resource, Str, Value};
use orrery_sim::{Duration, Time};

/// A kind of object that owns pods.
pub trait Owner: Clone + Debug {
    /// The in-memory state kept for each object.
    type Memory: Clone + Debug + Default;

    /// The controller's static configuration.
    const PROFILE: Profile;
    const RESOURCE: Resource;
    /// The resources to watch besides pods and the owner's own.
    const LOOKS_AT: &'static [Resource];

    /// The delay for batching pod changes before a sync.
    const PATIENCE: Duration = Duration::ZERO;

    /// Whether a plan's events are emitted after the events for its actions.
    const TELLS_LAST: bool = false;

    /// Computes the requests, events and status for one sync.
    fn plan(sight: &Sight<'_>, memory: &mut Self::Memory) -> Plan;

    /// Formats the event message for a successful creation or deletion.
    fn told(_owner: &Object, pod: &Object, made: bool) -> String {
        format!("{} pod: {}", if made { "Created" } else { "Deleted" }, pod.name())
    }

    /// Formats the event message for a failed creation or deletion.
    fn refused(_owner: &Object, _pod: &Object, made: bool, why: &str) -> String {
        format!("Error {}: {why}", if made { "creating" } else { "deleting" })
    }

    /// Returns whether a changed node requires a sync of `owner`.
    fn minds(_owner: &Object, _node: &Object, _caches: &Caches) -> bool {
        false
    }

    /// Returns whether `owner` may adopt an orphan that matches its selector.
    fn could_own(_owner: &Object, _pod: &Object) -> bool {
        true
    }

    /// Adjusts the metadata of a pod that is being adopted.
    fn adopts(meta: ObjectMeta) -> ObjectMeta {
        meta
    }

    /// If an orphaned pod could never be deleted without cleanup, returns its former owner's key
    /// and the cleanup request.
    fn left_by(_pod: &Object) -> Option<(Key, Call)> {
        None
    }

    /// Corrects a planned status for `count` pods that were not created.
    fn not_made(_status: &mut Value, _count: i64) {}
}

/// The read-only input of one sync.
#[derive(Debug)]
pub struct Sight<'a> {
    pub now: Time,
    pub caches: &'a Caches,
    pub owner: &'a Object,
    /// The owner as an untyped value.
    pub value: &'a Value,
    /// The owner's pods, including terminal and terminating ones.
    pub pods: &'a [Object],
    /// Whether the caches reflect all earlier pod creations and deletions.
    pub settled: bool,
}

impl Sight<'_> {
    /// Returns the owner's `spec.minReadySeconds`.
    pub fn min_ready_seconds(&self) -> i32 {
        self.value.at_path(&["spec", "minReadySeconds"]).as_int().unwrap_or(0) as i32
    }

    /// Returns the time until the next ready pod becomes available, which no watch event signals.
    pub fn next_available(&self) -> Option<Duration> {
        next_availability_check(self.pods, self.min_ready_seconds(), self.now)
    }
}

/// The result of planning one sync.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    /// A request that is sent instead of the rest of the plan; the owner is then synced again.
    pub first: Option<Call>,
    /// The creations and deletions of pods, and the creations of their claims.
    pub actions: Vec<Action>,
    /// Other requests.
    pub calls: Vec<Call>,
    /// The events to emit, as (is warning, reason, message).
    pub events: Vec<(bool, &'static str, Str)>,
    /// The desired status; null leaves the status unchanged.
    pub status: Value,
    /// The delay before the next sync.
    pub again: Option<Duration>,
    /// Whether the creation of missing pods is postponed.
    pub waits: bool,
    /// An error that blocks part of the plan; the sync fails with it and is retried with backoff.
    pub failure: Option<Str>,
}

/// An operation on a pod or on an object that a pod needs.
#[derive(Clone, Debug)]
pub enum Action {
    Create(Object),
    Delete(Object),
}

impl Action {
    /// Returns whether this creates a pod rather than another object.
    pub fn makes_pod(&self) -> bool {
        matches!(self, Self::Create(object) if object.resource() == Resource::PODS)
    }
}

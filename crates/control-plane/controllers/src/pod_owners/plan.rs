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
pub(crate) trait Owner: Clone + Debug {
    /// The in-memory state kept for each object.
    type Memory: Clone + Debug + Default;

    /// The controller's static configuration.
    const PROFILE: Profile;
    const RESOURCE: Resource;
    /// The resources to watch besides pods and the owner's own.
    const EXTRA_WATCHES: &'static [Resource];

    /// The delay for batching pod changes before a sync.
    const POD_BATCH_PERIOD: Duration = Duration::ZERO;

    /// Whether a plan's events are emitted after the events for its actions.
    const EMITS_EVENTS_LAST: bool = false;
    /// The resource whose deletions clear the memory of all owners.
    const FORGETS_ON_DELETION_OF: Option<Resource> = None;

    /// Computes the requests, events and status for one sync.
    fn plan(view: &OwnerView<'_>, memory: &mut Self::Memory) -> Plan;

    /// Formats the event message for a successful creation or deletion.
    fn success_message(_owner: &Object, pod: &Object, is_create: bool) -> String {
        format!("{} pod: {}", if is_create { "Created" } else { "Deleted" }, pod.name())
    }

    /// Formats the event message for a failed creation or deletion.
    fn failure_message(_owner: &Object, _pod: &Object, is_create: bool, error: &str) -> String {
        format!("Error {}: {error}", if is_create { "creating" } else { "deleting" })
    }

    /// Returns whether a changed node requires a sync of `owner`.
    fn is_affected_by_node(_owner: &Object, _node: &Object, _caches: &Caches) -> bool {
        false
    }

    /// Returns whether `owner` may adopt an orphan that matches its selector.
    fn can_adopt(_owner: &Object, _pod: &Object) -> bool {
        true
    }

    /// Adjusts the metadata of a pod that is being adopted.
    fn adopted_meta(meta: ObjectMeta) -> ObjectMeta {
        meta
    }

    /// If an orphaned pod could never be deleted without cleanup, returns its former owner's key
    /// and the cleanup request.
    fn orphan_cleanup(_pod: &Object) -> Option<(Key, Call)> {
        None
    }

    /// Corrects a planned status for `count` pods that were not created.
    fn discount_uncreated(_status: &mut Value, _count: i64) {}
}

/// The read-only input of one sync.
#[derive(Debug)]
pub(crate) struct OwnerView<'a> {
    pub now: Time,
    pub caches: &'a Caches,
    pub owner: &'a Object,
    /// The owner as an untyped value.
    pub value: &'a Value,
    /// The owner's pods, including terminal and terminating ones.
    pub pods: &'a [Object],
    /// Whether the caches reflect all earlier pod creations and deletions.
    pub expectations_met: bool,
}

impl OwnerView<'_> {
    /// Returns the owner's `spec.minReadySeconds`.
    pub(crate) fn min_ready_seconds(&self) -> i32 {
        self.value.at_path(&["spec", "minReadySeconds"]).as_int().unwrap_or(0) as i32
    }

    /// Returns the time until the next ready pod becomes available, which no watch event signals.
    pub(crate) fn next_available(&self) -> Option<Duration> {
        let seconds = Some(self.min_ready_seconds()).filter(|seconds| *seconds > 0)?;
        next_availability_check(self.pods, seconds, self.now)
    }
}

/// The result of planning one sync.
#[derive(Clone, Debug, Default)]
pub(crate) struct Plan {
    /// A request that is sent instead of the rest of the plan; the owner is then synced again.
    pub prerequisite: Option<Call>,
    /// The creations and deletions of pods, and the creations of their claims.
    pub actions: Vec<Action>,
    /// Other requests.
    pub calls: Vec<Call>,
    /// The events to emit, as (is warning, reason, message).
    pub events: Vec<(bool, &'static str, Str)>,
    /// The desired status; null leaves the status unchanged.
    pub status: Value,
    /// The delay before the next sync.
    pub requeue_after: Option<Duration>,
    /// Whether the creation of missing pods is postponed.
    pub delays_creation: bool,
    /// An error that blocks part of the plan; the sync fails with it and is retried with backoff.
    pub failure: Option<Str>,
}

/// An operation on a pod or on an object that a pod needs.
#[derive(Clone, Debug)]
pub(crate) enum Action {
    Create(Object),
    Delete(Object),
}

impl Action {
    /// Returns whether this creates a pod rather than another object.
    pub(crate) fn creates_pod(&self) -> bool {
        matches!(self, Self::Create(object) if object.resource() == Resource::PODS)
    }
}

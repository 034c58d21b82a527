//! What the StatefulSet controller has read from each pod.
//!
//! A sync visits every replica, and most syncs follow the change of one. So a pod is read again
//! only when it has changed.

use super::revisions::HASH_LABEL;
use super::{OwnerView, body, claims};
use orrery_api::{Object, Str, Timestamp};

/// The label that holds a pod's name.
pub(super) const NAME_LABEL: &str = "statefulset.kubernetes.io/pod-name";

/// The facts about one version of a pod.
#[derive(Clone, Debug)]
pub(crate) struct ReplicaState {
    /// The version that was read.
    source: Object,
    pub ordinal: Option<i64>,
    /// The name of its revision.
    pub revision: Str,
    pub has_name_label: bool,
    pub is_pending: bool,
    pub is_terminal: bool,
    pub is_deleting: bool,
    /// Since when it is running and ready.
    pub ready_since: Option<Timestamp>,
    /// Whether it is pending and one of its claims does not exist.
    pub lacks_claims: bool,
}

impl ReplicaState {
    fn of(view: &OwnerView<'_>, object: &Object) -> Self {
        let (meta, pod) = (object.meta(), body(object));
        let is_pending = pod.status.phase == "Pending";
        let ready =
            pod.condition("Ready").filter(|_| pod.is_ready() && pod.status.phase == "Running");
        Self {
            source: object.clone(),
            ordinal: ordinal(view.owner, object),
            revision: meta.labels.get(HASH_LABEL).cloned().unwrap_or_default(),
            has_name_label: meta.label(NAME_LABEL) == Some(object.name()),
            is_pending,
            is_terminal: pod.is_terminal(),
            is_deleting: meta.is_deleting(),
            ready_since: ready.map(|ready| ready.last_transition_time.unwrap_or_default()),
            lacks_claims: is_pending && !claims::missing(view, object.name()).is_empty(),
        }
    }

    /// Returns whether the pod is running and has been ready for `min_ready_seconds`.
    pub(super) fn is_available(&self, min_ready_seconds: i32, now: Timestamp) -> bool {
        let has_waited = |since: Timestamp| since.0 + i64::from(min_ready_seconds) <= now.0;
        self.ready_since.is_some_and(|since| min_ready_seconds == 0 || has_waited(since))
    }
}

/// Parses the ordinal from a pod's name; `None` if the name does not belong to the set.
pub(super) fn ordinal(owner: &Object, pod: &Object) -> Option<i64> {
    let number = pod.name().strip_prefix(owner.name())?.strip_prefix('-')?;
    let is_number = number.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then(|| number.parse::<i32>().ok())?.map(i64::from)
}

/// Returns the facts about each of the pods in `view`, reusing those of `known` that still hold.
/// The caller must discard `known` when a claim is deleted.
pub(super) fn refresh(known: Vec<ReplicaState>, view: &OwnerView<'_>) -> Vec<ReplicaState> {
    let mut known = known.into_iter().peekable();
    let facts_of = |pod: &Object| {
        // Both lists are in the order of the names.
        while let Some(facts) =
            known.next_if(|it| it.source.same(pod) || it.source.name() <= pod.name())
        {
            if facts.source.same(pod) && !facts.lacks_claims {
                return facts;
            }
        }
        ReplicaState::of(view, pod)
    };
    view.pods.iter().map(facts_of).collect()
}

//! What the StatefulSet controller reads from a pod.

use super::revisions::HASH_LABEL;
use super::{OwnerView, body, claims};
use orrery_api::types::Readiness;
use orrery_api::{Object, Str};

/// The label that holds a pod's name.
pub(super) const NAME_LABEL: &str = "statefulset.kubernetes.io/pod-name";

/// The state of one version of a pod.
#[derive(Clone, Debug)]
pub(crate) struct ReplicaState {
    pub ordinal: Option<i64>,
    /// The name of its revision.
    pub revision: Str,
    pub has_name_label: bool,
    pub is_pending: bool,
    pub is_terminal: bool,
    pub is_deleting: bool,
    /// A pod that is not running counts as not ready.
    pub readiness: Readiness,
    /// Whether it is pending and one of its claims does not exist.
    pub lacks_claims: bool,
}

impl ReplicaState {
    pub(super) fn of(view: &OwnerView<'_>, object: &Object) -> Self {
        let meta = object.meta();
        let pod = body(object);
        let is_pending = pod.status.phase == "Pending";
        let is_running = pod.status.phase == "Running";
        Self {
            ordinal: ordinal(view.owner, object),
            revision: meta.labels.get(HASH_LABEL).cloned().unwrap_or_default(),
            has_name_label: meta.label(NAME_LABEL) == Some(object.name()),
            is_pending,
            is_terminal: pod.is_terminal(),
            is_deleting: meta.is_deleting(),
            readiness: if is_running { pod.readiness() } else { Readiness::default() },
            lacks_claims: is_pending && !claims::missing(view, object.name()).is_empty(),
        }
    }
}

/// Parses the ordinal from a pod's name; `None` if the name does not belong to the set.
pub(super) fn ordinal(owner: &Object, pod: &Object) -> Option<i64> {
    let number = pod.name().strip_prefix(owner.name())?.strip_prefix('-')?;
    let is_number = number.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then(|| number.parse::<i32>().ok())?.map(i64::from)
}

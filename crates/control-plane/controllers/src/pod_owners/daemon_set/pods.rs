//! What the DaemonSet controller reads from a pod.

use std::ops::Deref;

use crate::pod_owners::body;
use crate::pod_owners::revisions::revision_of;
use orrery_api::types::Readiness;
use orrery_api::{Object, Str};

/// The state of one version of a pod.
#[derive(Clone, Debug)]
pub(crate) struct PodState {
    /// The hash of its revision.
    pub revision: Str,
    pub readiness: Readiness,
    /// The position of its node in the last sync, where the next one looks first.
    pub target_hint: usize,
}

impl PodState {
    pub(super) fn of(pod: &Object) -> Self {
        Self { revision: revision_of(pod).into(), readiness: body(pod).readiness(), target_hint: 0 }
    }
}

/// A pod during one sync.
#[derive(Clone, Copy)]
pub(super) struct DaemonPod<'a> {
    pub object: &'a Object,
    /// Whether it has the newest revision.
    pub is_new: bool,
    pub is_ready: bool,
    pub is_available: bool,
}

impl Deref for DaemonPod<'_> {
    type Target = Object;

    fn deref(&self) -> &Object {
        self.object
    }
}

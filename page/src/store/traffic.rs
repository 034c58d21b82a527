//! The signals of steady traffic, split by how often they change.

use std::sync::Arc;

use leptos::prelude::*;

use super::set_if_changed;
use orrery_view::traffic::failure::FailureView;
use orrery_view::traffic::{Dot, RequestsView, StreamView, Target, TrafficView};

#[derive(Clone, Copy, Default)]
pub struct TrafficStore {
    pub targets: RwSignal<Vec<Target>>,
    pub stream: RwSignal<Option<StreamView>>,
    /// Whether there is a stream.
    pub is_on: RwSignal<bool>,
    pub answered: RwSignal<u64>,
    pub failed: RwSignal<u64>,
    pub degraded: RwSignal<u64>,
    /// The number of the latest failure as of the moment shown.
    pub last_failure: RwSignal<u64>,
    pub dots: RwSignal<Vec<Dot>>,
    /// The selected failure, once it has been examined.
    pub failure: RwSignal<Option<Arc<FailureView>>>,
}

impl TrafficStore {
    pub(super) fn set_view(self, view: Arc<TrafficView>) {
        let TrafficView { targets, stream } = Arc::unwrap_or_clone(view);
        set_if_changed(self.is_on, stream.is_some());
        set_if_changed(self.targets, targets);
        self.stream.set(stream);
    }

    pub(super) fn set_requests(self, requests: RequestsView) {
        set_if_changed(self.answered, requests.answered);
        set_if_changed(self.failed, requests.failed);
        set_if_changed(self.degraded, requests.degraded);
        set_if_changed(self.last_failure, requests.last_failure);
        self.dots.set(requests.dots);
    }
}

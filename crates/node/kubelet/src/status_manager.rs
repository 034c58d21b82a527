//! The status manager: sends pod statuses to the API.
//!
//! Models pkg/kubelet/status/status_manager.go: the latest status wins, each pod has at most one
//! patch in flight, failed patches are retried every ten seconds, and a terminated pod is deleted
//! once its final status is stored.
//!
//! Departure: upstream GETs a pod before patching it; this trusts the informer cache.

use std::sync::Arc;

use super::cri;
use super::node_context::{NodeContext, Out, Token};
use super::record::PodRecord;
use super::status::{self, PodStatusInputs};
use super::worker::{PodWorker, WorkerStage};
use orrery_api::rpc::{Call, DeleteOptions, Part, Patch, Response, ResponseBody};
use orrery_api::types::{Pod, PodStatus};
use orrery_api::{Object, Resource, Typed};

/// A pod's latest status and the progress of sending it.
#[derive(Clone, Debug)]
pub(crate) struct StatusTracker {
    status: Arc<PodStatus>,
    /// True while a patch is in flight.
    is_sending: bool,
    /// True if the status is newer than the last one sent.
    is_dirty: bool,
    /// True once the final delete request has been sent.
    is_deleting: bool,
}

impl StatusTracker {
    /// Starts from the status that the API already has.
    pub(crate) fn new(status: Arc<PodStatus>) -> Self {
        Self { status, is_sending: false, is_dirty: false, is_deleting: false }
    }

    /// Returns the latest status, whether sent or not.
    pub(crate) fn status(&self) -> &PodStatus {
        &self.status
    }

    /// Returns whether this container instance is ready in the latest status.
    pub(crate) fn was_ready(&self, container: &cri::Container) -> bool {
        let mut known = self.status.container_statuses.iter();
        known.any(|status| status.ready && status.container_id == container.url)
    }

    /// Forces a resend of the unchanged status, because a new mirror pod needs it.
    pub(crate) fn mark_dirty(&mut self) {
        (self.is_dirty, self.is_sending) = (true, false);
    }

    /// Returns whether the API has the latest status.
    pub(crate) fn is_synced(&self) -> bool {
        !self.is_dirty && !self.is_sending
    }

    /// Returns whether the status must be sent and no patch is in flight.
    pub(crate) fn is_dirty(&self) -> bool {
        self.is_dirty && !self.is_sending
    }
}

impl PodWorker {
    /// Regenerates the pod's status and sends it if it changed.
    pub(super) fn update_status(&mut self, host: &mut NodeContext, out: &mut Out) {
        let runtime = host.runtime.pod(self.uid());
        let octet = runtime.and_then(|runtime| runtime.sandbox.as_ref()?.octet);
        let address = octet.map(|octet| host.runtime.address(octet));
        let view = PodStatusInputs {
            meta: self.status_target().map_or(self.pod.meta(), Typed::meta),
            pod: &self.pod,
            runtime,
            caches: &self.caches,
            old: self.status_tracker.status(),
            address: address.as_ref(),
            host_ips: &host.host_ips,
            is_terminating: self.stage != WorkerStage::Running,
            is_static: self.is_static,
            failure: self.failure.as_ref(),
            resizing: &self.resizing.conditions,
            resource_status: &self.resource_status,
        };
        let mut status = status::generate(view, out.now());
        if self.stage == WorkerStage::Stopped {
            status = status::terminated(&status, &self.pod.spec, self.is_static);
        }
        self.explain_shutdown(&mut status);
        if let Some(disruption) = &self.disruption {
            status.conditions =
                [disruption].into_iter().chain(status.conditions.iter()).cloned().collect();
        }
        self.set_status(status, host, out);
    }

    /// Stores a status and sends it if it changed.
    pub(crate) fn set_status(&mut self, status: PodStatus, host: &mut NodeContext, out: &mut Out) {
        if *self.status_tracker.status() == status {
            return;
        }
        self.trace(out, PodRecord::StatusChanged(phase_name(&status.phase)));
        self.status_tracker.status = Arc::new(status);
        self.status_tracker.is_dirty = true;
        self.send_status(host, out);
    }

    /// Sends the status if it is dirty and no patch is in flight.
    pub(crate) fn send_status(&mut self, host: &mut NodeContext, out: &mut Out) {
        if !self.status_tracker.is_dirty() || self.is_removed {
            return;
        }
        let Some(target) = self.status_target() else { return };
        let status = Arc::new(status::merge(&target.status, self.status_tracker.status()));
        let spec = target.spec.clone();
        let sent = status.clone();
        let object = Object::from(target.clone()).with_body(Pod { spec, status });
        // Keeping the same `Arc` lets a pointer comparison recognize the watch's echo.
        self.status_tracker.status = sent;
        let resource = Resource::PODS;
        let key = object.key();
        let patch = Patch::Status(object);
        let call = Call::Patch { resource, key, part: Part::Status, patch };
        host.client.call(out, call, Token::Status(self.uid()));
        (self.status_tracker.is_dirty, self.status_tracker.is_sending) = (false, true);
    }

    /// Handles the response to a status patch, `None` if the connection was lost.
    pub(crate) fn on_status_response(
        &mut self,
        response: Option<&Response>,
        host: &mut NodeContext,
        out: &mut Out,
    ) {
        self.status_tracker.is_sending = false;
        match response.map(|response| &response.result) {
            Some(Ok(body)) => {
                self.send_status(host, out);
                // A pod brought back by an etcd restore is no longer marked for deletion.
                if matches!(body, ResponseBody::Object(pod) if !pod.meta().is_deleting()) {
                    return;
                }
            }
            // The pod was deleted or replaced; the watch will report that.
            Some(Err(status)) if status.is_not_found() || status.is_conflict() => {}
            _ => {
                self.status_tracker.is_dirty = true;
                host.needs_status_sync = true;
            }
        }
        self.delete_if_terminated(host, out);
    }

    /// Handles the response to the final deletion, `None` if the connection was lost.
    pub(crate) fn on_delete_response(
        &mut self,
        response: Option<&Response>,
        host: &mut NodeContext,
    ) {
        let is_done = match response.map(|response| &response.result) {
            Some(Ok(_)) => true,
            Some(Err(status)) => status.is_not_found() || status.is_conflict(),
            None => false,
        };
        if !is_done {
            self.status_tracker.is_deleting = false;
            host.needs_status_sync = true;
        }
    }

    /// Deletes a pod that is marked for deletion, once it has stopped and its final status is
    /// stored. Models status_manager.go canBeDeleted.
    pub(crate) fn delete_if_terminated(&mut self, host: &mut NodeContext, out: &mut Out) {
        let is_synced = self.status_tracker.is_synced();
        let should_delete = self.pod.meta().is_deleting() && !self.is_static && !self.is_removed;
        if self.stage != WorkerStage::Stopped
            || !is_synced
            || !should_delete
            || self.status_tracker.is_deleting
        {
            return;
        }
        self.trace(out, PodRecord::Deleted);
        self.status_tracker.is_deleting = true;
        let resource = Resource::PODS;
        let key = self.pod.key();
        let options = DeleteOptions {
            grace_period_seconds: Some(0),
            uid: Some(self.uid()),
            ..DeleteOptions::default()
        };
        host.client.call(out, Call::Delete { resource, key, options }, Token::Delete(self.uid()));
    }

    /// Marks the status for resending if the API's copy differs from it. Models needsReconcile.
    pub(super) fn reconcile_status(&mut self, host: &mut NodeContext) {
        if self.status_tracker.is_sending || self.status_tracker.is_dirty {
            return;
        }
        let Some(target) = self.status_target() else { return };
        let api = &target.status;
        let is_synced = Arc::ptr_eq(api, &self.status_tracker.status)
            || **api == status::merge(api, self.status_tracker.status());
        if !is_synced {
            self.status_tracker.is_dirty = true;
            host.needs_status_sync = true;
        }
    }

    /// Returns the object that carries the status: the mirror pod for a static pod.
    pub(super) fn status_target(&self) -> Option<&Typed<Pod>> {
        if self.is_static { self.mirror.as_ref() } else { Some(&self.pod) }
    }
}

fn phase_name(phase: &str) -> &'static str {
    ["Pending", "Running", "Succeeded", "Failed"]
        .into_iter()
        .find(|known| *known == phase)
        .unwrap_or("Unknown")
}

//! The status manager: sends pod statuses to the API.
//!
//! Models pkg/kubelet/status/status_manager.go: the latest status wins, each pod has at most one
//! patch in flight, failed patches are retried every ten seconds, and a terminated pod is deleted
//! once its final status is stored.
//!
//! Departure: upstream GETs a pod before patching it; this trusts the informer cache.

use std::sync::Arc;

use super::cri;
use super::host::{Host, Out, Token};
use super::record::PodRecord;
use super::status::{self, View};
use super::worker::{PodWorker, Stage};
use orrery_api::rpc::{Answer, Call, DeleteOptions, Part, Patch, Response};
use orrery_api::types::{Pod, PodStatus};
use orrery_api::{Object, Resource, Typed};

/// A pod's latest status and the progress of sending it.
#[derive(Clone, Debug)]
pub struct Report {
    status: Arc<PodStatus>,
    /// True while a patch is in flight.
    is_sending: bool,
    /// True if the status is newer than the last one sent.
    is_owed: bool,
    /// True once the final delete request has been sent.
    is_deleting: bool,
}

impl Report {
    /// Starts from the status that the API already has.
    pub fn new(status: Arc<PodStatus>) -> Self {
        Self { status, is_sending: false, is_owed: false, is_deleting: false }
    }

    /// Returns the latest status, whether sent or not.
    pub fn status(&self) -> &PodStatus {
        &self.status
    }

    /// Returns whether this container instance is ready in the latest status.
    pub fn was_ready(&self, container: &cri::Container) -> bool {
        let mut known = self.status.container_statuses.iter();
        known.any(|status| status.ready && status.container_id == container.url)
    }

    /// Forces a resend of the unchanged status, because a new mirror pod needs it.
    pub fn owe(&mut self) {
        (self.is_owed, self.is_sending) = (true, false);
    }

    /// Returns whether the status must be sent and no patch is in flight.
    pub fn is_owed(&self) -> bool {
        self.is_owed && !self.is_sending
    }
}

impl PodWorker {
    /// Regenerates the pod's status and sends it if it changed.
    pub(super) fn update_status(&mut self, host: &mut Host, out: &mut Out) {
        let runtime = host.runtime.pod(self.uid());
        let octet = runtime.and_then(|runtime| runtime.sandbox.as_ref()?.octet);
        let address = octet.map(|octet| host.runtime.address(octet));
        let view = View {
            meta: self.target().map_or(self.pod.meta(), Typed::meta),
            pod: &self.pod,
            runtime,
            memory: &self.memory,
            old: self.report.status(),
            address: address.as_ref(),
            host_ips: &host.host_ips,
            is_ending: self.stage != Stage::Running,
            is_static: self.is_static,
            failure: self.failure.as_ref(),
            resizing: &self.resizing.conditions,
            amounts: &self.amounts,
        };
        let mut status = status::generate(view, out.now());
        if self.stage == Stage::Stopped {
            status = status::terminated(&status, &self.pod.spec, self.is_static);
        }
        if let Some(disruption) = &self.disruption {
            status.conditions =
                [disruption].into_iter().chain(status.conditions.iter()).cloned().collect();
        }
        self.set_status(status, host, out);
    }

    /// Stores a status and sends it if it changed.
    pub fn set_status(&mut self, status: PodStatus, host: &mut Host, out: &mut Out) {
        if *self.report.status() == status {
            return;
        }
        self.say(out, PodRecord::StatusChanged(phase_name(&status.phase)));
        self.report.status = Arc::new(status);
        self.report.is_owed = true;
        self.send_status(host, out);
    }

    /// Sends the status if it is dirty and no patch is in flight.
    pub fn send_status(&mut self, host: &mut Host, out: &mut Out) {
        if !self.report.is_owed() || self.is_gone {
            return;
        }
        let Some(target) = self.target() else { return };
        let status = Arc::new(status::merge(&target.status, self.report.status()));
        let (spec, told) = (target.spec.clone(), status.clone());
        let object = Object::from(target.clone()).with_body(Pod { spec, status });
        // Keeping the same `Arc` lets a pointer comparison recognize the watch's echo.
        self.report.status = told;
        let (resource, key) = (Resource::PODS, object.key());
        let patch = Patch::Status(object);
        let call = Call::Patch { resource, key, part: Part::Status, patch };
        host.client.call(out, call, Token::Status(self.uid()));
        (self.report.is_owed, self.report.is_sending) = (false, true);
    }

    /// Handles the response to a status patch, `None` if the connection was lost.
    pub fn on_status_response(
        &mut self,
        response: Option<&Response>,
        host: &mut Host,
        out: &mut Out,
    ) {
        self.report.is_sending = false;
        match response.map(|response| &response.result) {
            Some(Ok(answer)) => {
                self.send_status(host, out);
                // A pod brought back by an etcd restore is no longer marked for deletion.
                if matches!(answer, Answer::Object(pod) if !pod.meta().is_deleting()) {
                    return;
                }
            }
            // The pod was deleted or replaced; the watch will report that.
            Some(Err(status)) if status.is_not_found() || status.is_conflict() => {}
            _ => {
                self.report.is_owed = true;
                host.owes_status = true;
            }
        }
        self.settle_report(host, out);
    }

    /// Handles the response to the final deletion, `None` if the connection was lost.
    pub fn on_delete_response(&mut self, response: Option<&Response>, host: &mut Host) {
        let is_done = match response.map(|response| &response.result) {
            Some(Ok(_)) => true,
            Some(Err(status)) => status.is_not_found() || status.is_conflict(),
            None => false,
        };
        if !is_done {
            self.report.is_deleting = false;
            host.owes_status = true;
        }
    }

    /// Deletes a pod that is marked for deletion, once it has stopped and its final status is
    /// stored. Models status_manager.go canBeDeleted.
    pub fn settle_report(&mut self, host: &mut Host, out: &mut Out) {
        let is_told = !self.report.is_owed && !self.report.is_sending;
        let is_wanted = self.pod.meta().is_deleting() && !self.is_static && !self.is_gone;
        if self.stage != Stage::Stopped || !is_told || !is_wanted || self.report.is_deleting {
            return;
        }
        self.say(out, PodRecord::Deleted);
        self.report.is_deleting = true;
        let (resource, key) = (Resource::PODS, self.pod.key());
        let options = DeleteOptions {
            grace_period_seconds: Some(0),
            uid: Some(self.uid()),
            ..DeleteOptions::default()
        };
        host.client.call(out, Call::Delete { resource, key, options }, Token::Delete(self.uid()));
    }

    /// Marks the status for resending if the API's copy differs from it. Models needsReconcile.
    pub(super) fn reconcile(&mut self, host: &mut Host) {
        if self.report.is_sending || self.report.is_owed {
            return;
        }
        let Some(target) = self.target() else { return };
        let api = &target.status;
        let is_told = Arc::ptr_eq(api, &self.report.status)
            || **api == status::merge(api, self.report.status());
        if !is_told {
            self.report.is_owed = true;
            host.owes_status = true;
        }
    }

    /// Returns the object that carries the status: the mirror pod for a static pod.
    pub(super) fn target(&self) -> Option<&Typed<Pod>> {
        if self.is_static { self.mirror.as_ref() } else { Some(&self.pod) }
    }
}

fn phase_name(phase: &str) -> &'static str {
    ["Pending", "Running", "Succeeded", "Failed"]
        .into_iter()
        .find(|known| *known == phase)
        .unwrap_or("Unknown")
}

//! external-attacher: attaches volumes to nodes and detaches them.
//!
//! Models external-attacher's csi_handler.go.

use super::DriverInfo;
use super::provisioner::without_finalizer;
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, Part, Patch, Selection};
use orrery_api::{Resource, Str, Value};
use orrery_client::Delta;
use orrery_sim::Rng;

const ATTACHMENTS: Resource = Resource::VOLUMEATTACHMENTS;

#[derive(Clone, Debug)]
pub(crate) struct Attacher {
    driver: Str,
    /// Finalizer that holds a VolumeAttachment until the volume is detached.
    finalizer: Str,
}

impl Attacher {
    /// Creates the sidecar for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        let driver = DriverInfo::from_pod(ctx).name;
        let finalizer = format!("external-attacher/{}", driver.replace('.', "-"));
        Self { driver, finalizer: finalizer.into() }
    }
}

impl Addon for Attacher {
    fn source(&self) -> Str {
        format!("csi-attacher-{}", self.driver).into()
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection::all(ATTACHMENTS)]
    }

    fn on_change(&mut self, delta: &Delta, _: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add(ATTACHMENTS, delta.object().key());
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add_all(ATTACHMENTS, caches);
    }

    fn reconcile(&mut self, (_, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        let Some(attachment) = work.caches.get(ATTACHMENTS, key) else { return };
        let value = attachment.to_value();
        if value.at_path(&["spec", "attacher"]).text() != self.driver {
            return;
        }
        if attachment.meta().is_deleting() {
            if let Some(call) = without_finalizer(attachment, &self.finalizer) {
                work.request(call);
            }
            return;
        }
        let patch = |part, patch: Value| Call::Patch {
            resource: ATTACHMENTS,
            key: key.clone(),
            part,
            patch: Patch::Merge(patch),
        };
        if !attachment.meta().finalizers.contains(&self.finalizer) {
            let finalizers = vec![self.finalizer.clone().into()].into();
            let meta = Value::map([("finalizers", finalizers)]);
            return work.request(patch(Part::Main, Value::map([("metadata", meta)])));
        }
        if value.at_path(&["status", "attached"]).as_bool() != Some(true) {
            let status = Value::map([("attached", Value::Bool(true))]);
            work.request(patch(Part::Status, Value::map([("status", status)])));
        }
    }
}

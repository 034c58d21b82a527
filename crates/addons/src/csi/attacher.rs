//! external-attacher: attaches volumes to nodes and detaches them.
//!
//! Models external-attacher's csi_handler.go.

use super::Driver;
use super::provisioner::without_finalizer;
use crate::{Caches, Place, Program, Subject, Tasks, Work};
use orrery_api::rpc::{Call, Part, Patch, Selection};
use orrery_api::{Resource, Str, Value};
use orrery_client::Delta;
use orrery_sim::Rng;

const ATTACHMENTS: Resource = Resource::VOLUMEATTACHMENTS;

#[derive(Clone, Debug)]
pub struct Attacher {
    driver: Str,
    /// Finalizer that holds a VolumeAttachment until the volume is detached.
    finalizer: Str,
}

impl Attacher {
    /// Creates the sidecar for a newly started container.
    pub fn begin(place: &Place, _: Rng) -> Self {
        let driver = Driver::beside(place).name;
        let finalizer = format!("external-attacher/{}", driver.replace('.', "-"));
        Self { driver, finalizer: finalizer.into() }
    }
}

impl Program for Attacher {
    fn source(&self) -> Str {
        format!("csi-attacher-{}", self.driver).into()
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection::all(ATTACHMENTS)]
    }

    fn on_change(&mut self, delta: &Delta, _: &Caches, tasks: &mut Tasks<'_>) {
        tasks.add(ATTACHMENTS, delta.object().key());
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Tasks<'_>) {
        tasks.add_all(ATTACHMENTS, caches);
    }

    fn look_after(&mut self, (_, key): &Subject, work: &mut Work<'_>) {
        let Some(attachment) = work.caches.get(ATTACHMENTS, key) else { return };
        let value = attachment.to_value();
        if value.at_path(&["spec", "attacher"]).text() != self.driver {
            return;
        }
        if attachment.meta().is_deleting() {
            if let Some(call) = without_finalizer(attachment, &self.finalizer) {
                work.ask(call);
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
            return work.ask(patch(Part::Main, Value::map([("metadata", meta)])));
        }
        if value.at_path(&["status", "attached"]).as_bool() != Some(true) {
            let status = Value::map([("attached", Value::Bool(true))]);
            work.ask(patch(Part::Status, Value::map([("status", status)])));
        }
    }
}

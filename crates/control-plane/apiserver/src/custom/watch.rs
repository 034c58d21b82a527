//! Watches of custom resources whose objects are stored in another version.
//!
//! Models the cacher that apiextensions-apiserver keeps for each served version. Invariant: a watch
//! has at most one job that waits for conversions, so its events stay in order.

use std::sync::Arc;

use super::{Converter, is_version_of};
use crate::inflight::{JobState, RequestJob};
use crate::plan::PlanError;
use crate::watchers::{Watch, WatchId};
use crate::webhooks::Resume;
use crate::{Apiserver, Out};
use orrery_api::Change;
use orrery_api::rpc::{Call, Request, WatchEvent};

impl Apiserver {
    /// Sends changes of custom resources to the watches of their other versions.
    pub(crate) fn dispatch_to_other_versions(&mut self, changes: &[Arc<Change>], out: &mut Out) {
        let resources = changes.iter().map(|change| change.object().resource());
        for changed in resources.filter(|resource| resource.is_custom()) {
            let is_due = |(id, watch): &(&WatchId, &Arc<Watch>)| {
                let watched = watch.selection.resource;
                watched != changed && is_version_of(watched, changed) && !self.is_converting(**id)
            };
            let due = self.watchers.iter().filter(is_due);
            let due: Vec<_> = due.map(|(id, watch)| (*id, watch.selection.clone())).collect();
            for (id, selection) in due {
                let call = Call::List(selection);
                let request =
                    Request::new("system:apiserver".into(), "kube-apiserver".into(), call);
                self.send_converted_events(
                    id,
                    RequestJob::new(None, request.into(), out.now()),
                    out,
                );
            }
        }
    }

    /// Returns whether a watch has events that wait for a conversion webhook.
    pub(crate) fn is_converting(&self, id: WatchId) -> bool {
        self.inflight
            .values()
            .any(|job| matches!(job.state, JobState::Webhooks(Resume::WatchEvents(it)) if it == id))
    }

    /// Converts and sends the changes that a watch has not seen. A failed conversion ends it.
    pub(crate) fn send_converted_events(
        &mut self,
        id: WatchId,
        job: Box<RequestJob>,
        out: &mut Out,
    ) {
        let Some(watch) = self.watchers.get(id).cloned() else { return };
        let watched = watch.selection.resource;
        let Some(converter) = Converter::of(watched, &self.cache, &job.webhook_results) else {
            return;
        };
        let mut events = Vec::new();
        let mut after = watch.after;
        let mut error = None;
        for change in self.cache.since(after.max(self.cache.oldest())).into_iter().flatten() {
            let changed = change.object().resource();
            if changed == watched || !is_version_of(changed, watched) {
                continue;
            }
            match converter.convert_change(change, watched) {
                Ok(change) => events.extend(WatchEvent::of(&change, &watch.selection)),
                Err(stop) => {
                    error = Some(stop);
                    break;
                }
            }
            after = change.revision;
        }
        self.send_events(id, events, out);
        self.watchers.add(id, Watch { after, ..(*watch).clone() });
        match error {
            Some(PlanError::NeedsWebhooks(calls)) => {
                self.call_webhooks(job, Resume::WatchEvents(id), calls, out);
            }
            Some(_) => self.end_watch(id, out),
            None => {}
        }
    }
}

//! Fluent Bit: ships the logs of its node's containers to a log store.
//!
//! It reads nothing unless the machine's `/var/log` is mounted, and sends nothing while the Service
//! named by `host=` has no ready pod. Parsers and filters are omitted.

use super::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::Selection;
use orrery_api::types::Pod;
use orrery_api::{Key, Resource, Str};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng};

/// Interval at which new log lines are sent.
const FLUSH_INTERVAL: Duration = Duration::from_secs(5);

#[derive(Clone, Debug)]
pub(crate) struct FluentBit {
    /// The Service of the log store.
    store: Key,
    has_log_mount: bool,
}

impl FluentBit {
    /// Creates the program for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        let mut volumes = ctx.pod.get::<Pod>().into_iter().flat_map(|pod| pod.spec.volumes.iter());
        Self {
            store: Key::new(ctx.pod.namespace(), &ctx.flag("host=").unwrap_or_default()),
            has_log_mount: volumes
                .any(|it| it.at_path(&["hostPath", "path"]).text().starts_with("/var/log")),
        }
    }
}

impl Addon for FluentBit {
    fn source(&self) -> Str {
        Str::new_static("fluent-bit")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection {
            namespace: self.store.namespace().into(),
            ..Selection::all(Resource::ENDPOINTSLICES)
        }]
    }

    fn on_change(&mut self, _: &Delta, _: &Caches, _: &mut Enqueuer<'_>) {}

    fn on_synced(&mut self, _: &Caches, tasks: &mut Enqueuer<'_>) {
        if self.has_log_mount {
            tasks.add(Resource::SERVICES, self.store.clone());
        }
    }

    fn reconcile(&mut self, _: &WorkItem, work: &mut ReconcileContext<'_>) {
        let mut endpoints =
            work.caches.slices(&self.store).flat_map(|slice| slice.body.endpoints.iter());
        work.logs_to = endpoints
            .find(|it| it.conditions.ready != Some(false))
            .and_then(|it| it.node_name.clone());
        work.requeue_after(FLUSH_INTERVAL);
    }
}

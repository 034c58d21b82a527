//! node-driver-registrar: registers a CSI driver with the node's kubelet.
//!
//! Models node-driver-registrar, whose socket the kubelet discovers in its plugin directory.

use super::DriverInfo;
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::Selection;
use orrery_api::{Resource, Str, volumes};
use orrery_client::Delta;
use orrery_sim::Rng;

#[derive(Clone, Debug)]
pub(crate) struct Registrar {
    driver: DriverInfo,
    ctx: ProgramContext,
}

impl Registrar {
    /// Creates the sidecar for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        Self { driver: DriverInfo::from_pod(ctx), ctx: ctx.clone() }
    }
}

impl Addon for Registrar {
    fn source(&self) -> Str {
        Str::new_static("node-driver-registrar")
    }

    fn watches(&self) -> Vec<Selection> {
        Vec::new()
    }

    fn on_change(&mut self, _: &Delta, _: &Caches, _: &mut Enqueuer<'_>) {}

    fn on_synced(&mut self, _: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add(Resource::PODS, self.ctx.pod.key());
    }

    fn reconcile(&mut self, _: &WorkItem, work: &mut ReconcileContext<'_>) {
        let DriverInfo { name, topology, limit, .. } = self.driver.clone();
        work.register(volumes::Driver { name, node: self.ctx.node(), topology, limit });
    }
}

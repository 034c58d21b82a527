//! node-driver-registrar: registers a CSI driver with the node's kubelet.
//!
//! Models node-driver-registrar, whose socket the kubelet discovers in its plugin directory.

use super::Driver;
use crate::{Caches, Place, Program, Subject, Tasks, Work};
use orrery_api::rpc::Selection;
use orrery_api::{Resource, Str, volumes};
use orrery_client::Delta;
use orrery_sim::Rng;

#[derive(Clone, Debug)]
pub struct Registrar {
    driver: Driver,
    place: Place,
}

impl Registrar {
    /// Creates the sidecar for a newly started container.
    pub fn begin(place: &Place, _: Rng) -> Self {
        Self { driver: Driver::beside(place), place: place.clone() }
    }
}

impl Program for Registrar {
    fn source(&self) -> Str {
        Str::new_static("node-driver-registrar")
    }

    fn watches(&self) -> Vec<Selection> {
        Vec::new()
    }

    fn on_change(&mut self, _: &Delta, _: &Caches, _: &mut Tasks<'_>) {}

    fn on_synced(&mut self, _: &Caches, tasks: &mut Tasks<'_>) {
        tasks.add(Resource::PODS, self.place.pod.key());
    }

    fn look_after(&mut self, _: &Subject, work: &mut Work<'_>) {
        let Driver { name, topology, limit, .. } = self.driver.clone();
        work.register(volumes::Driver { name, node: self.place.node(), topology, limit });
    }
}

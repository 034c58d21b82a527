//! The Ingresses and HTTPRoutes that a controller's pod takes, by the rules of its program.

use super::flags::Flags;
use super::{gateway, nginx};
use orrery_api::types::Pod;
use orrery_api::{Collection, Object};

/// The command line of an ingress controller or a gateway controller.
#[derive(Debug)]
pub struct EntryController(Flags);

impl EntryController {
    /// Returns the controller that a pod runs, if it runs one.
    pub fn of(pod: &Object) -> Option<Self> {
        let containers = pod.get::<Pod>()?.spec.containers.iter();
        let mut flags = containers.map(|it| Flags::of(it, pod.namespace()));
        flags.find(|it| matches!(it.program, nginx::NAME | gateway::NAME)).map(Self)
    }

    /// Returns whether it takes an Ingress, given the IngressClasses.
    pub fn takes_ingress(&self, ingress: &Object, classes: &Collection) -> bool {
        self.0.program == nginx::NAME && nginx::takes(&self.0, ingress, classes)
    }

    /// Returns whether it serves a parent of an HTTPRoute, given the GatewayClasses and Gateways.
    pub fn takes_route(&self, route: &Object, classes: &Collection, gateways: &Collection) -> bool {
        self.0.program == gateway::NAME && gateway::takes(&self.0, route, classes, gateways)
    }
}

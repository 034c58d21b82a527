//! The controller pods that serve an Ingress or an HTTPRoute.

use orrery_addons::EntryController;
use orrery_api::{Object, Resource};
use orrery_app::{Entry, EntryKind, Objects};

use super::GATEWAY_GROUP;

/// The pods of the ingress controllers and the gateway controllers.
pub(super) struct Controllers<'a> {
    objects: &'a dyn Objects,
    pods: Vec<(&'a Object, EntryController)>,
}

impl<'a> Controllers<'a> {
    pub(super) fn of(objects: &'a dyn Objects) -> Self {
        let pods = objects.collection(Resource::PODS).into_iter().flat_map(|all| all.iter());
        let pods = pods.filter_map(|pod| Some((pod, EntryController::of(pod)?))).collect();
        Self { objects, pods }
    }

    /// Returns the pods that serve an entry.
    pub(super) fn serving(&self, entry: &Entry) -> Vec<Object> {
        let custom = |plural| self.objects.custom(GATEWAY_GROUP, plural);
        let takes = |controller: &EntryController| {
            Some(match entry.kind {
                EntryKind::Ingress => {
                    let classes = self.objects.collection(Resource::INGRESSCLASSES)?;
                    controller.takes_ingress(&entry.object, classes)
                }
                _ => controller.takes_route(
                    &entry.object,
                    custom("gatewayclasses")?,
                    custom("gateways")?,
                ),
            })
        };
        let serving = self.pods.iter().filter(|(_, controller)| takes(controller) == Some(true));
        serving.map(|(pod, _)| (*pod).clone()).collect()
    }
}

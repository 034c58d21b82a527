//! The cloud node lifecycle controller: taints a not-ready node whose instance is shut down, and
//! deletes one whose instance no longer exists.
//!
//! Models nodelifecycle/node_lifecycle_controller.go.

use super::{
    SHUTDOWN, find_instance, has_taint, periodic_item, taints_without, update, with_taints,
};
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, DeleteOptions, Selection};
use orrery_api::types::{Node, Taint};
use orrery_api::{Resource, Str};
use orrery_client::Delta;
use orrery_cloud::CloudReply;
use orrery_sim::{Duration, Rng};

/// Interval between checks of all nodes.
const PERIOD: Duration = Duration::from_secs(5);

#[derive(Clone, Debug)]
pub(crate) struct CloudNodeLifecycleController;

impl CloudNodeLifecycleController {
    /// Creates the controller for a newly started container.
    pub(crate) fn begin(_: &ProgramContext, _: Rng) -> Self {
        Self
    }
}

impl Addon for CloudNodeLifecycleController {
    fn source(&self) -> Str {
        Str::new_static("cloud-node-lifecycle-controller")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection::all(Resource::NODES)]
    }

    fn on_change(&mut self, _: &Delta, _: &Caches, _: &mut Enqueuer<'_>) {}

    fn on_synced(&mut self, _: &Caches, tasks: &mut Enqueuer<'_>) {
        let (resource, key) = periodic_item();
        tasks.add(resource, key);
    }

    fn reconcile(&mut self, item: &WorkItem, work: &mut ReconcileContext<'_>) {
        if *item == periodic_item() {
            let needs_check = |node: &&Node| !node.is_ready() || has_taint(node, SHUTDOWN);
            let all = work.caches.all(Resource::NODES).iter();
            let all = all.filter(|node| node.get::<Node>().as_ref().is_some_and(needs_check));
            all.for_each(|node| work.enqueued.push((Resource::NODES, node.key())));
            return work.requeue_after(PERIOD);
        }
        let Some(node) = work.caches.typed::<Node>(&item.1) else { return };
        match work.cloud_result.take() {
            None if node.is_ready() => {
                if has_taint(&node, SHUTDOWN) {
                    let taints = taints_without(&node, SHUTDOWN);
                    work.request(update(with_taints(&node, taints.to_vec())));
                }
            }
            None => work.cloud_request(find_instance(&node)),
            Some(Ok(CloudReply::Instance(None))) => {
                let name = node.name();
                let message =
                    format!("Deleting node {name} because it does not exist in the cloud provider");
                work.normal(node.object(), "DeletingNode", message);
                let options = DeleteOptions::default();
                work.request(Call::Delete { resource: Resource::NODES, key: node.key(), options });
            }
            Some(Ok(CloudReply::Instance(Some(instance))))
                if !instance.is_running() && !has_taint(&node, SHUTDOWN) =>
            {
                let effect = Str::new_static("NoSchedule");
                let taint = Taint { key: SHUTDOWN.into(), effect, ..Taint::default() };
                let taints = node.spec.taints.iter().cloned().chain([taint]).collect();
                work.request(update(with_taints(&node, taints)));
            }
            Some(_) => {}
        }
    }
}

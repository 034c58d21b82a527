//! The cloud node lifecycle controller: taints a not-ready node whose instance is shut down, and
//! deletes one whose instance no longer exists.
//!
//! Models nodelifecycle/node_lifecycle_controller.go.

use super::{SHUTDOWN, everything, find, has_taint, taints_without, update, with_taints};
use crate::{Caches, Place, Program, Subject, Tasks, Work};
use orrery_api::rpc::{Call, DeleteOptions, Selection};
use orrery_api::types::{Node, Taint};
use orrery_api::{Resource, Str};
use orrery_client::Delta;
use orrery_cloud::Delivery;
use orrery_sim::{Duration, Rng};

/// Interval between checks of all nodes.
const PERIOD: Duration = Duration::from_secs(5);

#[derive(Clone, Debug)]
pub struct Lifecycle;

impl Lifecycle {
    /// Creates the controller for a newly started container.
    pub fn begin(_: &Place, _: Rng) -> Self {
        Self
    }
}

impl Program for Lifecycle {
    fn source(&self) -> Str {
        Str::new_static("cloud-node-lifecycle-controller")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection::all(Resource::NODES)]
    }

    fn on_change(&mut self, _: &Delta, _: &Caches, _: &mut Tasks<'_>) {}

    fn on_synced(&mut self, _: &Caches, tasks: &mut Tasks<'_>) {
        let (resource, key) = everything();
        tasks.add(resource, key);
    }

    fn look_after(&mut self, subject: &Subject, work: &mut Work<'_>) {
        if *subject == everything() {
            let needs_care = |node: &&Node| !node.is_ready() || has_taint(node, SHUTDOWN);
            let all = work.caches.all(Resource::NODES).iter();
            let all = all.filter(|node| node.get::<Node>().as_ref().is_some_and(needs_care));
            all.for_each(|node| work.others.push((Resource::NODES, node.key())));
            return work.again_after(PERIOD);
        }
        let Some(node) = work.caches.typed::<Node>(&subject.1) else { return };
        match work.delivered.take() {
            None if node.is_ready() => {
                if has_taint(&node, SHUTDOWN) {
                    let taints = taints_without(&node, SHUTDOWN);
                    work.ask(update(with_taints(&node, taints.to_vec())));
                }
            }
            None => work.order(find(&node)),
            Some(Ok(Delivery::Instance(None))) => {
                let name = node.name();
                let message =
                    format!("Deleting node {name} because it does not exist in the cloud provider");
                work.normal(node.object(), "DeletingNode", message);
                let options = DeleteOptions::default();
                work.ask(Call::Delete { resource: Resource::NODES, key: node.key(), options });
            }
            Some(Ok(Delivery::Instance(Some(instance))))
                if !instance.is_running() && !has_taint(&node, SHUTDOWN) =>
            {
                let effect = Str::new_static("NoSchedule");
                let taint = Taint { key: SHUTDOWN.into(), effect, ..Taint::default() };
                let taints = node.spec.taints.iter().cloned().chain([taint]).collect();
                work.ask(update(with_taints(&node, taints)));
            }
            Some(_) => {}
        }
    }
}

//! The cloud node controller: sets a node's provider ID, addresses, instance type, zone and region
//! from its instance.
//!
//! Models node_controller.go.

use super::{UNINITIALIZED, find_instance, has_taint, taints_without, update};
use crate::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, Part, Patch, Selection};
use orrery_api::types::Node;
use orrery_api::{Key, Object, Resource, Str, StrMap, Typed, Value};
use orrery_client::Delta;
use orrery_cloud::{CloudReply, Instance, REGION};
use orrery_sim::{Duration, Rng, VecSet};

/// Interval at which a node's addresses are synced with the cloud.
const ADDRESS_SYNC_INTERVAL: Duration = Duration::from_secs(300);
/// Labels, each with its deprecated beta name.
const LABELS: [(&str, &str); 3] = [
    ("node.kubernetes.io/instance-type", "beta.kubernetes.io/instance-type"),
    ("topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"),
    ("topology.kubernetes.io/region", "failure-domain.beta.kubernetes.io/region"),
];

#[derive(Clone, Debug)]
pub(crate) struct CloudNodeController {
    /// Nodes for which the initializing update was sent but is not in the cache yet.
    initializing: VecSet<Key>,
}

impl CloudNodeController {
    /// Creates the controller for a newly started container.
    pub(crate) fn begin(_: &ProgramContext, _: Rng) -> Self {
        Self { initializing: VecSet::new() }
    }

    /// Initializes a node if needed, and syncs its addresses with its instance.
    fn on_instance(
        &mut self,
        node: &Typed<Node>,
        instance: &Instance,
        work: &mut ReconcileContext<'_>,
    ) {
        if has_taint(node, UNINITIALIZED) {
            work.request(update(initialized(node, instance)));
            self.initializing.insert(node.key());
        }
        let addresses = addresses(node, instance);
        let current = node.status.addresses.iter().map(|it| (&*it.kind, &*it.address));
        if !current.eq(addresses.iter().map(|(kind, address)| (*kind, &**address))) {
            let address = |(kind, address): &(&str, Str)| {
                Value::map([("type", Value::from(*kind)), ("address", address.clone().into())])
            };
            let all: Vec<Value> = addresses.iter().map(address).collect();
            let status = Value::map([("addresses", all.into())]);
            let patch = Patch::Merge(Value::map([("status", status)]));
            let resource = Resource::NODES;
            let key = node.key();
            work.request(Call::Patch { resource, key, part: Part::Status, patch });
        }
        work.requeue_after(ADDRESS_SYNC_INTERVAL);
    }
}

impl Addon for CloudNodeController {
    fn source(&self) -> Str {
        Str::new_static("cloud-node-controller")
    }

    fn watches(&self) -> Vec<Selection> {
        vec![Selection::all(Resource::NODES)]
    }

    fn on_change(&mut self, delta: &Delta, _: &Caches, tasks: &mut Enqueuer<'_>) {
        let Some(after) = &delta.after else { return };
        let is_new = |object: &Object| {
            object.get::<Node>().is_some_and(|node| has_taint(node, UNINITIALIZED))
        };
        let is_same = |before: &Object| before.meta().labels == after.meta().labels;
        if is_new(after) || !delta.before.as_ref().is_some_and(|it| is_same(it) && !is_new(it)) {
            tasks.add(Resource::NODES, after.key());
        }
    }

    fn on_synced(&mut self, caches: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add_all(Resource::NODES, caches);
    }

    fn reconcile(&mut self, (_, key): &WorkItem, work: &mut ReconcileContext<'_>) {
        let Some(node) = work.caches.typed::<Node>(key) else {
            self.initializing.remove(key);
            return;
        };
        match work.cloud_result.take() {
            Some(Ok(CloudReply::Instance(Some(instance)))) => {
                self.on_instance(&node, &instance, work);
            }
            // The cloud has no such instance, but may have one later.
            Some(_) => work.requeue_after(ADDRESS_SYNC_INTERVAL),
            None => {
                if !has_taint(&node, UNINITIALIZED) && self.initializing.remove(key) {
                    work.normal(node.object(), "Synced", "Node synced successfully");
                }
                let labels = with_beta_labels(&node.meta().labels);
                match labels == node.meta().labels {
                    true => work.cloud_request(find_instance(&node)),
                    false => work.request(update(node.with_meta(|meta| meta.labels = labels))),
                }
            }
        }
    }
}

/// Returns the node with its provider ID and labels set and the uninitialized taint removed.
fn initialized(node: &Typed<Node>, instance: &Instance) -> Typed<Node> {
    let new = node.with(|node| {
        let mut spec = (*node.spec).clone();
        spec.taints = taints_without(node, UNINITIALIZED);
        if spec.provider_id.is_empty() {
            spec.provider_id = instance.provider_id();
        }
        node.spec = spec.into();
    });
    let values =
        [instance.spec.instance_type(), instance.spec.zone.clone(), Str::new_static(REGION)];
    new.with_meta(|meta| {
        let labels = std::mem::take(&mut meta.labels);
        let all = LABELS.iter().zip(values);
        meta.labels = all.fold(labels, |labels, ((name, old), value)| {
            labels.with(*name, value.clone()).with(*old, value)
        });
    })
}

/// Returns the labels with each existing beta label set to the value of its GA counterpart.
fn with_beta_labels(labels: &StrMap) -> StrMap {
    LABELS.iter().fold(labels.clone(), |labels, (name, old)| match labels.get(name).cloned() {
        Some(value) if labels.get(old).is_some_and(|current| *current != value) => {
            labels.with(*old, value)
        }
        _ => labels,
    })
}

fn addresses(node: &Typed<Node>, instance: &Instance) -> [(&'static str, Str); 3] {
    let machine = &instance.spec;
    [
        ("Hostname", node.name().into()),
        ("InternalIP", machine.internal_ip.clone()),
        ("ExternalIP", machine.external_ip.clone()),
    ]
}

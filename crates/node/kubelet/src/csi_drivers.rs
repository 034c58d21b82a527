//! CSI driver registration and the node's `volumesInUse`.
//!
//! Models pkg/volume/csi/nodeinfomanager: the CSINode lists the node's drivers, and the node status
//! lists the volumes that its pods need. Departure: the status is updated immediately, not with the
//! next heartbeat.

use super::Kubelet;
use super::node_context::{NodeContext, Out, Token};
use super::worker::WorkerStage;
use orrery_api::rpc::{Call, Part, Patch, Payload, Response};
use orrery_api::{Key, Object, Resource, Str, Value, volumes};
use orrery_sim::SharedSort;

const CSI_NODES: Resource = Resource::CSINODES;

/// The sync state of the node's CSINode object.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) enum CsiNodeState {
    #[default]
    Stale,
    Writing,
    Synced,
}

fn csi_node_driver(driver: &volumes::Driver) -> Value {
    let keys = driver.topology.iter().map(|key| key.clone().into()).collect::<Vec<Value>>();
    let mut value = Value::map([
        ("name", driver.name.clone().into()),
        ("nodeID", driver.node.clone().into()),
        ("topologyKeys", if keys.is_empty() { Value::Null } else { keys.into() }),
    ]);
    if let Some(limit) = driver.limit {
        *value.entry("allocatable") = Value::map([("count", Value::Int(limit.into()))]);
    }
    value
}

impl Kubelet {
    /// Handles the registration or removal of a driver.
    pub(super) fn on_driver(
        &mut self,
        driver: volumes::Driver,
        is_registered: bool,
        out: &mut Out,
    ) {
        let drivers = &mut self.host.runtime.drivers;
        drivers.retain(|known| known.name != driver.name);
        drivers.extend(is_registered.then_some(driver));
        self.host.csi_node_state = CsiNodeState::Stale;
        self.sync_csi_node(out);
    }

    /// Creates or patches the CSINode if it is stale.
    pub(super) fn sync_csi_node(&mut self, out: &mut Out) {
        let Some(uid) =
            self.agent.registered_uid().filter(|_| self.host.csi_node_state == CsiNodeState::Stale)
        else {
            return;
        };
        let NodeContext { runtime, config, client, .. } = &mut self.host;
        let drivers =
            Value::from(runtime.drivers.iter().map(csi_node_driver).collect::<Vec<Value>>());
        let spec = Value::map([("drivers", drivers)]);
        let call = match runtime.has_csi_node {
            true => Call::Patch {
                resource: CSI_NODES,
                key: Key::new("", &config.name),
                part: Part::Main,
                patch: Patch::Merge(Value::map([("spec", spec)])),
            },
            false => {
                let owner = Value::map([
                    ("apiVersion", "v1".into()),
                    ("kind", "Node".into()),
                    ("name", config.name.clone().into()),
                    ("uid", uid.to_string().into()),
                ]);
                let meta = Value::map([
                    ("name", config.name.clone().into()),
                    ("ownerReferences", vec![owner].into()),
                ]);
                let object = Value::map([("metadata", meta), ("spec", spec)]);
                let body = Payload::Object(Object::load(CSI_NODES, &object));
                Call::Create { resource: CSI_NODES, namespace: Str::default(), body }
            }
        };
        client.call(out, call, Token::CsiNode);
        self.host.csi_node_state = CsiNodeState::Writing;
    }

    /// Handles the response to a CSINode write.
    pub(super) fn on_csi_node_response(&mut self, response: Option<&Response>, out: &mut Out) {
        let result = response.map(|response| &response.result);
        let exists = match result {
            Some(Err(status)) => status.is_already_exists(),
            other => other.is_some(),
        };
        self.host.runtime.has_csi_node |= exists;
        let is_done =
            matches!(result, Some(Ok(_))) && self.host.csi_node_state == CsiNodeState::Writing;
        self.host.csi_node_state = if is_done { CsiNodeState::Synced } else { CsiNodeState::Stale };
        if exists && !is_done {
            self.sync_csi_node(out);
        }
    }

    /// Recomputes `volumesInUse` for the next node status update.
    pub(super) fn update_volumes_in_use(&mut self) {
        let workers = self.workers.values().filter(|worker| worker.stage != WorkerStage::Stopped);
        let mut disks: Vec<Str> = workers.flat_map(|worker| worker.disks.iter().cloned()).collect();
        disks.shared_sort();
        disks.dedup();
        if *self.host.runtime.in_use != *disks {
            self.host.runtime.in_use = disks.into();
        }
    }
}

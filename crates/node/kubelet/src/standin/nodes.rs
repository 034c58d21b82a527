//! Stand-in nodes: registration, Leases, and stopping and starting their kubelets.

use super::{Out, StandIns, Token, statuses};
use crate::record::{NodeRecord, Record};
use orrery_api::rpc::{Call, Part, Patch, Payload, ResponseBody};
use orrery_api::types::{Lease, LeaseSpec, Node, ObjectMeta, Pod};
use orrery_api::{Key, MicroTime, Object, Resource, Status, Str, Typed};
use orrery_client::Delta;
use orrery_sim::Causes;

/// The Lease duration.
const LEASE_SECS: i32 = 40;
/// The namespace of node Leases.
const LEASE_NAMESPACE: &str = "kube-node-lease";

impl StandIns {
    /// Reports a running node as ready again if it was marked not ready.
    pub(super) fn on_node(&mut self, delta: &Delta, out: &mut Out) {
        let Some(node) = delta.after.as_ref().and_then(|object| object.typed::<Node>()) else {
            return;
        };
        let at = self.by_name.get(node.name()).copied();
        if let Some(at) = at.filter(|at| self.is_active(*at) && !node.is_ready()) {
            self.report_ready(at, &node, out);
        }
    }

    pub(super) fn stop_node(&mut self, name: &str, out: &mut Out) {
        let Some(&at) = self.by_name.get(name) else { return };
        if let Some(state) = self.nodes.get_mut(&at) {
            state.is_running = false;
        }
        out.record(Record::Node(self.profiles[at as usize].name.clone(), NodeRecord::Stopped));
    }

    pub(super) fn start_node(&mut self, name: &str, out: &mut Out) {
        let Some(&at) = self.by_name.get(name) else { return };
        if let Some(state) = self.nodes.get_mut(&at) {
            state.is_running = true;
        }
        let causes = Causes::one(out.current());
        let name = self.profiles[at as usize].name.clone();
        out.record_now(causes, Record::Node(name, NodeRecord::Starting));
        self.catch_up(at, out);
    }

    pub(super) fn set_link(&mut self, name: &str, is_linked: bool, out: &mut Out) {
        let Some(&at) = self.by_name.get(name) else { return };
        if let Some(state) = self.nodes.get_mut(&at) {
            state.is_linked = is_linked;
        }
        self.catch_up(at, out);
    }

    /// Sends what an active node left undone while it was stopped or cut off.
    fn catch_up(&mut self, at: u32, out: &mut Out) {
        if !self.is_active(at) {
            return;
        }
        let name = self.profiles[at as usize].name.clone();
        self.renew(at, out);
        let node =
            self.node_informer.get(&Key::new("", &name)).and_then(|object| object.typed::<Node>());
        match node {
            Some(node) => self.report_ready(at, &node, out),
            None => {
                // The Node may have been deleted in the meantime.
                if let Some(state) = self.nodes.get_mut(&at) {
                    state.is_registered = false;
                }
                self.register(at, out);
            }
        }
        let is_on_node = |pod: &Typed<Pod>| pod.spec.node_name == name;
        let pods = self.pods.objects().iter().filter_map(|object| object.typed::<Pod>());
        let keys: Vec<Key> = pods.filter(is_on_node).map(|pod| pod.key()).collect();
        for key in keys {
            self.sync_pod(&key, out);
        }
    }

    /// Registers a node or reports it as ready, as needed.
    pub(super) fn sync_node(&mut self, at: u32, out: &mut Out) {
        self.register(at, out);
        let key = Key::new("", &self.profiles[at as usize].name);
        let node = self.node_informer.get(&key).and_then(|object| object.typed::<Node>());
        if let Some(node) = node.filter(|node| self.is_active(at) && !node.is_ready()) {
            self.report_ready(at, &node, out);
        }
    }

    /// Registers a running node that is not registered yet.
    pub(super) fn register(&mut self, at: u32, out: &mut Out) {
        if self.nodes.get(&at).is_none_or(|state| !state.is_active() || state.is_registered) {
            return;
        }
        let profile = &self.profiles[at as usize];
        let body = Payload::Object(statuses::node(profile, out.now()));
        let resource = Resource::NODES;
        let namespace = Str::default();
        let before = out.current();
        let record = Record::Node(profile.name.clone(), NodeRecord::Registering);
        out.record_now(Causes::one(before), record);
        self.send_as_node(at, Call::Create { resource, namespace, body }, Token::Register(at), out);
        out.resume(before);
    }

    /// Patches a node's status to ready.
    fn report_ready(&mut self, at: u32, node: &Typed<Node>, out: &mut Out) {
        let status = statuses::healthy_node(&node.status, out.now()).into();
        let body = Node { spec: node.spec.clone(), status };
        let patch = Patch::Status(Object::from(node.clone()).with_body(body));
        let resource = Resource::NODES;
        let key = node.key();
        let part = Part::Status;
        self.send_as_node(
            at,
            Call::Patch { resource, key, part, patch },
            Token::NodeStatus(at),
            out,
        );
    }

    pub(super) fn renew(&mut self, at: u32, out: &mut Out) {
        let Some(state) = self.nodes.get(&at).filter(|state| state.is_active()) else { return };
        let resource = Resource::LEASES;
        let namespace = Str::new_static(LEASE_NAMESPACE);
        let now = Some(MicroTime::at(out.now()));
        let name = &self.profiles[at as usize].name;
        let call = match &state.lease {
            Some(lease) => {
                let spec = LeaseSpec { renew_time: now, ..(*lease.spec).clone() };
                let lease = lease.with(|lease| lease.spec = spec.into());
                let key = lease.key();
                let part = Part::Main;
                Call::Update { resource, key, part, body: Payload::Object(lease.into()) }
            }
            None => {
                let spec = LeaseSpec {
                    holder_identity: Some(name.clone()),
                    lease_duration_seconds: Some(LEASE_SECS),
                    renew_time: now,
                    ..LeaseSpec::default()
                };
                let meta = ObjectMeta {
                    name: name.clone(),
                    namespace: namespace.clone(),
                    ..ObjectMeta::default()
                };
                let body = Payload::Object(Object::new(meta, Lease { spec: spec.into() }));
                Call::Create { resource, namespace, body }
            }
        };
        self.send_as_node(at, call, Token::Lease(at), out);
    }

    pub(super) fn on_lease(
        &mut self,
        at: u32,
        result: Option<&Result<ResponseBody, Status>>,
        out: &mut Out,
    ) {
        match result {
            Some(Ok(ResponseBody::Object(lease))) => self.set_lease(at, lease.typed()),
            Some(Err(status)) if status.is_not_found() => {
                self.set_lease(at, None);
                self.renew(at, out);
            }
            Some(Err(status)) if status.is_conflict() || status.is_already_exists() => {
                let key = Key::new(LEASE_NAMESPACE, &self.profiles[at as usize].name);
                let call = Call::Get { resource: Resource::LEASES, key, part: Part::Main };
                self.send_as_node(at, call, Token::Lease(at), out);
            }
            // The next renewal retries.
            _ => {}
        }
    }

    fn set_lease(&mut self, at: u32, lease: Option<Typed<Lease>>) {
        if let Some(state) = self.nodes.get_mut(&at) {
            state.lease = lease;
        }
    }
}

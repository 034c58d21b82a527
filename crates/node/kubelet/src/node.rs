//! Node registration, status updates and Lease heartbeats.
//!
//! Models pkg/kubelet/kubelet_node_status.go and
//! component-helpers/apimachinery/lease/controller.go.
//!
//! Departure: one timer renews the Lease and computes the status; upstream has two loops with the
//! same period.
//!
//! Invariant: an idle node sends one request per heartbeat, and computes its status only when an
//! input has changed or a report is due.

use std::sync::Arc;

use super::node_context::{NodeContext, Out, Token};
use super::node_status::{self, Transition};
use super::record::{NodeRecord, Record};
use super::server::UNAVAILABLE;
use orrery_api::rpc::{Call, Part, Patch, Payload, Response, ResponseBody};
use orrery_api::types::{
    Lease, LeaseSpec, Node, NodeStatus, ObjectMeta, ObjectReference, OwnerReference, Uid,
};
use orrery_api::{Key, List, MicroTime, Object, Resource, Str, Typed};
use orrery_cidr::Prefix;
use orrery_client::{Client, Identity};
use orrery_sim::{Causes, Duration, Fingerprint, Time};

/// The Lease renewal interval, a quarter of its duration. Models leaseRenewInterval.
const HEARTBEAT: Duration = Duration::from_secs(10);
/// The maximum heartbeat jitter, 4%. Models leaseJitterFactor.
const HEARTBEAT_JITTER: Duration = Duration::from_millis(400);
/// The Lease duration. Models nodeLeaseDurationSeconds.
const LEASE_SECS: i32 = 40;
/// The interval for reporting an unchanged status. Models nodeStatusReportFrequency.
const STATUS_REPORT_INTERVAL: Duration = Duration::from_secs(300);
/// The container garbage collection period. Models ContainerGCPeriod.
const CONTAINER_GC_PERIOD: Duration = Duration::from_secs(60);
/// The initial registration retry delay, doubled up to `MAX_RETRY`. Models registerWithAPIServer.
const FIRST_RETRY: Duration = Duration::from_millis(100);
const MAX_RETRY: Duration = Duration::from_secs(7);

/// Maximum number of failed renewals that are remembered.
const LEASE_FAILURES_MAX: usize = 64;

/// The reason why a renewal of the Lease failed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum LeaseError {
    TimedOut,
    /// The connection was refused or closed.
    Disconnected,
    /// The apiserver answered with this message.
    Refused(Str),
}

/// A failed renewal of the Lease.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LeaseFailure {
    pub at: Time,
    pub error: LeaseError,
    /// The number of renewals that had failed in a row before it.
    pub streak: u32,
}

/// Maintains the Node object and its Lease.
#[derive(Clone, Debug)]
pub(crate) struct NodeAgent {
    /// A separate client, so that other requests cannot delay heartbeats.
    heartbeat: Client<Token>,
    node: Option<Typed<Node>>,
    registration: Registration,
    failures: u32,
    lease: Option<Typed<Lease>>,
    /// The time at which the unanswered request for the Lease was sent.
    renewing_since: Option<Time>,
    is_reading_lease: bool,
    pub(crate) lease_failures: Vec<LeaseFailure>,
    pub(crate) node_deleted_at: Option<Time>,
    /// The time since which Lease renewals have been failing.
    failing_since: Option<Time>,
    /// The status whose patch awaits a response.
    reporting: Option<Arc<NodeStatus>>,
    /// The time at which the status must be reported even if unchanged.
    report_due: Time,
    /// The time of the next container garbage collection.
    gc_due: Time,
    /// The inputs of the last status computation.
    last_inputs: Option<NodeStatusInputs>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Registration {
    Creating,
    /// The Node already exists and is being fetched.
    Reading,
    Done,
}

/// The inputs that the node status is computed from.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct NodeStatusInputs {
    revision: u64,
    images: u32,
    not_ready_reason: Option<&'static str>,
    has_pressure: [bool; 2],
    /// A hash of `volumesInUse`.
    disks: u64,
}

impl NodeAgent {
    /// Returns the time since which Lease renewals have been failing, if they are.
    pub(crate) fn failing_since(&self) -> Option<Time> {
        self.failing_since
    }

    /// Creates the agent of an unregistered node.
    pub(crate) fn new(host: &NodeContext) -> Self {
        let identity = Identity {
            user: format!("system:node:{}", host.config.name).into(),
            agent: Str::new_static("kubelet"),
        };
        // Upstream disables rate limiting for heartbeats.
        let heartbeat = Client::new(host.client.server(), identity, (1000, 1000), 2);
        Self {
            heartbeat,
            node: None,
            registration: Registration::Creating,
            failures: 0,
            lease: None,
            renewing_since: None,
            is_reading_lease: false,
            lease_failures: Vec::new(),
            node_deleted_at: None,
            failing_since: None,
            reporting: None,
            report_due: Time::default(),
            gc_due: Time::default(),
            last_inputs: None,
        }
    }

    /// Returns the heartbeat client.
    pub(crate) fn client(&mut self) -> &mut Client<Token> {
        &mut self.heartbeat
    }

    /// Returns the last known Node object.
    pub(crate) fn node(&self) -> Option<&Typed<Node>> {
        self.node.as_ref()
    }

    /// Returns the Node's UID once the node is registered.
    pub(crate) fn registered_uid(&self) -> Option<Uid> {
        let node = self.node.as_ref().filter(|_| self.registration == Registration::Done);
        node.map(Typed::uid)
    }

    /// Emits the kubelet's startup events.
    pub(crate) fn emit_startup_events(&mut self, host: &mut NodeContext, out: &mut Out) {
        trace(host, out, NodeRecord::Starting);
        self.gc_due = out.now() + CONTAINER_GC_PERIOD;
        let object = node_reference(host);
        host.normal(out, &object, "Starting", "Starting kubelet.");
        let (_, transitions) = node_status::initial_node(&host.config, &host.runtime, out.now());
        emit_transitions(&transitions, host, out);
        let message = "Updated Node Allocatable limit across pods";
        host.normal(out, &object, "NodeAllocatableEnforced", message);
    }

    /// Attempts to register the node. Models tryRegisterWithAPIServer.
    pub(crate) fn register(&mut self, host: &mut NodeContext, out: &mut Out) {
        if self.registration == Registration::Done {
            return;
        }
        trace(host, out, NodeRecord::Registering);
        self.registration = Registration::Creating;
        let (node, _) = node_status::initial_node(&host.config, &host.runtime, out.now());
        let resource = Resource::NODES;
        let namespace = Str::default();
        let body = Payload::Object(node);
        host.client.call(out, Call::Create { resource, namespace, body }, Token::Register);
    }

    /// Handles a registration response, `None` if the connection was lost. Returns the retry delay
    /// if registration failed.
    pub(crate) fn on_register_response(
        &mut self,
        response: Option<&Response>,
        host: &mut NodeContext,
        out: &mut Out,
    ) -> Option<Duration> {
        match response.map(|response| &response.result) {
            Some(Ok(ResponseBody::Object(object))) => {
                let record = match self.registration {
                    Registration::Creating => NodeRecord::Registered,
                    _ => NodeRecord::AlreadyRegistered,
                };
                trace(host, out, record);
                self.registration = Registration::Done;
                self.on_node(object.typed(), host, out);
                self.update_default_labels(host, out);
                None
            }
            Some(Err(status)) if status.is_already_exists() => {
                self.registration = Registration::Reading;
                let key = Key::new("", &host.config.name);
                let call = Call::Get { resource: Resource::NODES, key, part: Part::Main };
                host.client.call(out, call, Token::Register);
                None
            }
            _ => {
                let wait = FIRST_RETRY.saturating_mul(1 << self.failures.min(10)).min(MAX_RETRY);
                self.failures += 1;
                Some(wait)
            }
        }
    }

    /// Handles a new version of the Node object; `None` means it was deleted.
    pub(crate) fn on_node(
        &mut self,
        node: Option<Typed<Node>>,
        host: &mut NodeContext,
        out: &mut Out,
    ) {
        if let Some(prefix) = node.as_ref().and_then(|node| prefix(&node.spec.pod_cidr)) {
            host.runtime.set_network(prefix);
        }
        host.node_uid = node.as_ref().map(Typed::uid);
        host.runtime.lacks_pod_cidr = node.as_ref().is_some_and(|it| it.spec.pod_cidr.is_empty());
        let is_newer = |known: &Typed<Node>| {
            node.as_ref().is_none_or(|node| revision(node) >= revision(known))
        };
        if node.is_some() || self.node.is_some() {
            self.node_deleted_at = node.is_none().then_some(out.now());
        }
        if self.node.as_ref().is_none_or(is_newer) {
            self.node = node;
        }
        if self.registration == Registration::Done && self.reporting.is_none() {
            self.update_status(host, out);
        }
    }

    /// Renews the Lease and updates the status. Returns the delay until the next heartbeat.
    pub(crate) fn on_heartbeat(&mut self, host: &mut NodeContext, out: &mut Out) -> Duration {
        self.renew(host, out);
        self.update_status(host, out);
        self.garbage_collect(host, out);
        HEARTBEAT + host.rng.nth("heartbeat", out.now().as_secs()).up_to(HEARTBEAT_JITTER)
    }

    /// Emits `ContainerGCFailed` once per period while the runtime is down. Models
    /// StartGarbageCollection.
    fn garbage_collect(&mut self, host: &mut NodeContext, out: &mut Out) {
        let now = out.now();
        if now < self.gc_due {
            return;
        }
        self.gc_due = now.max(self.gc_due + CONTAINER_GC_PERIOD);
        if host.runtime.stopped_at.is_some() {
            host.warning(out, &node_reference(host), "ContainerGCFailed", UNAVAILABLE);
        }
    }

    /// Handles a Lease response, `None` if the connection was lost.
    pub(crate) fn on_lease_response(
        &mut self,
        response: Option<&Response>,
        host: &mut NodeContext,
        out: &mut Out,
    ) {
        let waited = self.renewing_since.take().map(|since| out.now().since(since));
        match response.map(|response| &response.result) {
            Some(Ok(ResponseBody::Object(lease))) => {
                self.lease = lease.typed();
                self.failing_since = None;
                // A Lease that was only read has yet to be renewed.
                if std::mem::take(&mut self.is_reading_lease) {
                    self.renew(host, out);
                }
            }
            // The Lease must be created or recreated.
            Some(Err(status)) if status.is_not_found() => {
                self.lease = None;
                self.renew(host, out);
            }
            // The Lease exists or another client wrote it, so read it before the next write.
            Some(Err(status)) if status.is_already_exists() || status.is_conflict() => {
                self.renewing_since = Some(out.now());
                let call = Call::Get {
                    resource: Resource::LEASES,
                    key: lease_key(host),
                    part: Part::Main,
                };
                self.is_reading_lease = true;
                self.heartbeat.call(out, call, Token::Lease);
            }
            Some(Ok(_)) => {}
            Some(Err(status)) => {
                self.fail_renewal(LeaseError::Refused(status.message.clone()), host, out);
            }
            // A connection that ends long after the request had stalled.
            None if waited > Some(Duration::from_secs(1)) => {
                self.fail_renewal(LeaseError::TimedOut, host, out);
            }
            None => self.fail_renewal(LeaseError::Disconnected, host, out),
        }
    }

    fn fail_renewal(&mut self, error: LeaseError, host: &NodeContext, out: &mut Out) {
        let at = out.now();
        let previous = self.lease_failures.last().filter(|_| self.failing_since.is_some());
        let streak = previous.map_or(0, |previous| previous.streak.saturating_add(1));
        self.failing_since.get_or_insert(at);
        if self.lease_failures.len() == LEASE_FAILURES_MAX {
            self.lease_failures.remove(0);
        }
        self.lease_failures.push(LeaseFailure { at, error, streak });
        trace(host, out, NodeRecord::LeaseFailed);
    }

    /// Handles the response to a status patch, `None` if the connection was lost.
    pub(crate) fn on_status_response(
        &mut self,
        response: Option<&Response>,
        host: &mut NodeContext,
        out: &mut Out,
    ) {
        let reported = self.reporting.take();
        if let Some(Ok(ResponseBody::Object(object))) = response.map(|response| &response.result) {
            // Computing the status again from the reported one would change nothing.
            if let Some(inputs) = &mut self.last_inputs
                && object.get::<Node>().map(|node| &node.status) == reported.as_ref()
            {
                inputs.revision = object.revision;
            }
            self.on_node(object.typed(), host, out);
        } else {
            // The next heartbeat retries.
            self.last_inputs = None;
        }
    }

    /// Recomputes the status if its inputs changed, and patches it if it differs or a report is
    /// due.
    pub(crate) fn update_status(&mut self, host: &mut NodeContext, out: &mut Out) {
        let now = out.now();
        let Some(node) = self.node.clone().filter(|_| self.reporting.is_none()) else { return };
        let mut disks = Fingerprint::new();
        host.runtime.in_use.iter().for_each(|disk| disks.str(disk));
        let inputs = NodeStatusInputs {
            revision: revision(&node),
            images: host.runtime.images.version(),
            not_ready_reason: host.runtime.not_ready_reason(now),
            has_pressure: host.runtime.short_until.map(|until| until.is_some()),
            disks: disks.finish(),
        };
        if self.last_inputs == Some(inputs) && now < self.report_due {
            debug_assert!(is_current(&node.status, host, now), "equal inputs give the same status");
            return;
        }
        self.last_inputs = Some(inputs);
        let mut transitions = Vec::new();
        let status =
            node_status::status(&node.status, &host.config, &host.runtime, now, &mut transitions);
        let is_changed = !node_status::is_same(&node.status, &status);
        if !is_changed && now < self.report_due {
            return;
        }
        // After a change, the next report is randomized so that nodes do not report at the same
        // time.
        let half = STATUS_REPORT_INTERVAL / 2;
        self.report_due = match is_changed {
            true => {
                now + half
                    + host.rng.nth("node status", now.as_secs()).up_to(STATUS_REPORT_INTERVAL)
            }
            false => now + STATUS_REPORT_INTERVAL,
        };
        if transitions.contains(&"NodeReady") {
            trace(host, out, NodeRecord::Ready);
        } else if transitions.contains(&"NodeNotReady") {
            trace(host, out, NodeRecord::NotReady);
        }
        emit_transitions(&transitions, host, out);
        let spec = node.spec.clone();
        let status = self.reporting.insert(status.into()).clone();
        let object = Object::from(node).with_body(Node { spec, status });
        let resource = Resource::NODES;
        let key = object.key();
        let part = Part::Status;
        let patch = Patch::Status(object);
        let call = Call::Patch { resource, key, part, patch };
        self.heartbeat.call(out, call, Token::NodeStatus);
    }

    fn renew(&mut self, host: &mut NodeContext, out: &mut Out) {
        if self.renewing_since.is_some() {
            // The previous renewal got no response, so abandon it.
            self.heartbeat.abandon(out, |token| *token == Token::Lease);
            self.lease = None;
            self.fail_renewal(LeaseError::TimedOut, host, out);
        }
        self.renewing_since = Some(out.now());
        self.is_reading_lease = false;
        let now = Some(MicroTime::at(out.now()));
        let call = match self.lease.take() {
            Some(lease) => {
                let resource = Resource::LEASES;
                let key = lease.key();
                let body = Payload::Object(self.renewed(lease, host, now).into());
                Call::Update { resource, key, part: Part::Main, body }
            }
            None => {
                let body = Payload::Object(self.new_lease(host, now));
                let namespace = Str::new_static(LEASE_NAMESPACE);
                Call::Create { resource: Resource::LEASES, namespace, body }
            }
        };
        self.heartbeat.call(out, call, Token::Lease);
    }

    /// Returns the renewed Lease. A Lease can be created before the Node, so its owner reference is
    /// added here.
    fn renewed(
        &self,
        lease: Typed<Lease>,
        host: &NodeContext,
        now: Option<MicroTime>,
    ) -> Typed<Lease> {
        let renewed = lease.with(|lease| {
            let spec = LeaseSpec { renew_time: now, ..(*lease.spec).clone() };
            lease.spec = spec.into();
        });
        if lease.meta().owner_references.is_empty() && self.registered_uid().is_some() {
            return renewed.with_meta(|meta| meta.owner_references = self.owners(host));
        }
        renewed
    }

    fn owners(&self, host: &NodeContext) -> List<OwnerReference> {
        let owner = |uid| OwnerReference {
            api_version: Str::new_static("v1"),
            kind: Str::new_static("Node"),
            name: host.config.name.clone(),
            uid,
            ..OwnerReference::default()
        };
        self.registered_uid().map(owner).into_iter().collect()
    }

    fn new_lease(&self, host: &NodeContext, now: Option<MicroTime>) -> Object {
        let name = &host.config.name;
        let meta = ObjectMeta {
            name: name.clone(),
            namespace: Str::new_static(LEASE_NAMESPACE),
            owner_references: self.owners(host),
            ..ObjectMeta::default()
        };
        let spec = LeaseSpec {
            holder_identity: Some(name.clone()),
            lease_duration_seconds: Some(LEASE_SECS),
            renew_time: now,
            ..LeaseSpec::default()
        };
        Object::new(meta, Lease { spec: spec.into() })
    }

    /// Adds the missing labels to a Node that already existed. Models updateDefaultLabels.
    fn update_default_labels(&mut self, host: &mut NodeContext, out: &mut Out) {
        let Some(node) = &self.node else { return };
        let wanted = node_status::labels(&host.config);
        if wanted.iter().all(|(key, value)| node.meta().labels.get(key) == Some(value)) {
            return;
        }
        let labels = wanted.iter().fold(node.meta().labels.clone(), |l, (k, v)| l.with(&**k, &**v));
        let from = node.meta().clone();
        let to = ObjectMeta { labels, ..from.clone() }.into();
        let resource = Resource::NODES;
        let key = node.key();
        let part = Part::Main;
        let patch = Patch::Metadata { from: from.into(), to };
        host.client.call(out, Call::Patch { resource, key, part, patch }, Token::Event);
    }
}

/// Returns whether computing the status again would change nothing but its heartbeats.
fn is_current(status: &NodeStatus, host: &NodeContext, now: Time) -> bool {
    let computed = node_status::status(status, &host.config, &host.runtime, now, &mut Vec::new());
    node_status::is_same(status, &computed)
}

/// The namespace of node Leases. Models corev1.NamespaceNodeLease.
const LEASE_NAMESPACE: &str = "kube-node-lease";

fn lease_key(host: &NodeContext) -> Key {
    Key::new(LEASE_NAMESPACE, &host.config.name)
}

fn revision(node: &Typed<Node>) -> u64 {
    Object::from(node.clone()).revision
}

/// Returns the first three octets of a /24 CIDR such as `10.244.3.0/24`.
fn prefix(cidr: &str) -> Option<[u8; 3]> {
    let range = Prefix::parse(cidr)?.to_ipv4().filter(|range| range.prefix_len() == 24)?;
    let [a, b, c, _] = range.address().octets();
    Some([a, b, c])
}

/// Returns the Node reference for events. Upstream puts the node name in the UID field; this leaves
/// it empty.
pub(super) fn node_reference(host: &NodeContext) -> ObjectReference {
    ObjectReference {
        kind: Str::new_static("Node"),
        name: host.config.name.clone(),
        ..ObjectReference::default()
    }
}

fn emit_transitions(transitions: &[Transition], host: &mut NodeContext, out: &mut Out) {
    let object = node_reference(host);
    for reason in transitions {
        let message = format!("Node {} status is now: {reason}", host.config.name);
        host.normal(out, &object, reason, message);
    }
}

fn trace(host: &NodeContext, out: &mut Out, record: NodeRecord) {
    let causes = Causes::one(out.current());
    out.record_now(causes, Record::Node(host.config.name.clone(), record));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_slash_24_cidrs_have_a_prefix() {
        assert_eq!(prefix("10.244.3.0/24"), Some([10, 244, 3]));
        assert_eq!(prefix("10.244.0.0/16"), None);
        assert_eq!(prefix(""), None);
        assert_eq!(prefix("10.244.300.0/24"), None);
    }
}

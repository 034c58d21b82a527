//! The [`Program`] trait, which every add-on controller implements.
//!
//! A program holds its own state, enqueues work items when its caches change, and reconciles one
//! item at a time: it compares actual with desired state and lists the API requests that close the
//! gap. It never blocks, reads a clock or sends anything itself. An item whose request fails is
//! requeued.

use std::fmt::Debug;
use std::net::Ipv4Addr;

use super::http::error_page;
use super::{Caches, RoutingVerdict};
use orrery_api::rpc::{Call, ResponseBody, Selection};
use orrery_api::types::{Container, Pod, Uid};
use orrery_api::{HttpRequest, HttpResponse, Key, Object, Resource, Str, volumes};
use orrery_client::{Delta, EventSpec, WorkQueue};
use orrery_cloud::{CloudReply, CloudRequest};
use orrery_sim::{Duration, RecordId, Time};

/// A work queue entry: the object to reconcile.
pub type WorkItem = (Resource, Key);

/// An API client that runs in a container. The value is its in-memory state, which is lost with the
/// container.
pub trait Program: Debug {
    /// Returns the name used as event source and user agent.
    fn source(&self) -> Str;

    /// Returns the resources to keep informer caches for.
    fn watches(&self) -> Vec<Selection>;

    /// Handles a cache change by adding the affected items to `tasks`.
    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Enqueuer<'_>);

    /// Handles the initial cache sync; reconciling starts after this.
    fn on_synced(&mut self, _caches: &Caches, _tasks: &mut Enqueuer<'_>) {}

    /// Reconciles an object, which may have been deleted.
    fn reconcile(&mut self, item: &WorkItem, work: &mut ReconcileContext<'_>);

    /// Handles the success of all API requests for an item.
    fn on_success(&mut self, _item: &WorkItem) {}

    /// Handles a successful response to one API request for an item.
    fn on_response(&mut self, _item: &WorkItem, _response: &ResponseBody) {}

    /// Handles the failure of one API request for an item, given its error message.
    fn on_error(&mut self, _item: &WorkItem, _message: &Str) {}

    /// Returns the exit code once a run-to-completion program has finished.
    fn exit_code(&self) -> Option<i32> {
        None
    }

    /// Returns the ports that the program serves itself. On other ports the container responds as
    /// its image does.
    fn ports(&self) -> &'static [u16] {
        &[]
    }

    /// Serves an HTTP request to one of the program's ports. Called only after the caches have
    /// synced.
    fn serve(&mut self, _port: u16, _request: &HttpRequest, _caches: &Caches) -> HttpReply {
        error_page(404, RoutingVerdict::Starting)
    }
}

/// The handling of an HTTP request, with the reason for it.
#[derive(Clone, Debug)]
pub enum HttpReply {
    /// Responds directly.
    Respond(HttpResponse, RoutingVerdict),
    /// Proxies the request to an address and port and relays the response.
    Proxy((Ipv4Addr, u16), HttpRequest, RoutingVerdict),
}

/// The container that a program runs in.
#[derive(Clone, Debug)]
pub struct ProgramContext {
    /// The pod as it was when the container started.
    pub pod: Object,
    /// The container's name.
    pub container: Str,
    /// The user to authenticate as instead of the pod's service account. Set for programs that run
    /// beside the control plane, outside any pod.
    pub user: Option<Str>,
}

/// A handle through which event handlers add items to the work queue.
pub struct Enqueuer<'a> {
    queue: &'a mut WorkQueue<WorkItem>,
    reason: RecordId,
}

/// The inputs and accumulated outputs of one reconcile.
pub struct ReconcileContext<'a> {
    pub now: Time,
    pub caches: &'a Caches,
    /// The result of this item's cloud request, if that triggered the reconcile.
    pub cloud_result: Option<Result<CloudReply, Str>>,
    /// API requests to send.
    pub(super) calls: Vec<Call>,
    /// Events to record.
    pub(super) events: Vec<EventSpec>,
    /// Addresses that the machine starts (`true`) or stops announcing.
    pub(super) claims: Vec<(Ipv4Addr, bool)>,
    /// The CSI driver to register on the node.
    pub(super) driver: Option<volumes::Driver>,
    /// The request to send to the cloud.
    pub(super) cloud_request: Option<CloudRequest>,
    /// The node whose log store receives this node's logs.
    pub(super) logs_to: Option<Str>,
    /// Other items to enqueue.
    pub(super) enqueued: Vec<WorkItem>,
    /// Delay after which to requeue this item.
    pub(super) requeue: Option<Duration>,
}

impl ProgramContext {
    /// Returns the container's spec.
    pub fn manifest(&self) -> Option<&Container> {
        let spec = &self.pod.get::<Pod>()?.spec;
        let all = spec.init_containers.iter().chain(spec.containers.iter());
        all.into_iter().find(|container| container.name == self.container)
    }

    /// Returns the value of a flag such as `--ingress-class=` from the container's args or command.
    pub fn flag(&self, flag: &str) -> Option<Str> {
        let container = self.manifest()?;
        let args = container.args.iter().chain(container.command.iter());
        let value = args.into_iter().find_map(|arg| arg.strip_prefix(flag))?;
        Some(value.replace("$(POD_NAMESPACE)", self.pod.namespace()).into())
    }

    /// Returns the name of the pod's node.
    pub fn node(&self) -> Str {
        self.pod.get::<Pod>().map(|pod| pod.spec.node_name.clone()).unwrap_or_default()
    }

    /// Returns whether this is the given container of the given pod.
    pub fn is(&self, pod: Uid, container: &str) -> bool {
        self.pod.uid() == pod && self.container == container
    }

    /// Returns the user name that the program authenticates as.
    pub fn user_name(&self) -> Str {
        if let Some(user) = &self.user {
            return user.clone();
        }
        let pod = self.pod.get::<Pod>();
        let service_account =
            pod.map(|pod| pod.spec.service_account_name.as_str()).unwrap_or_default();
        let name = if service_account.is_empty() { "default" } else { service_account };
        format!("system:serviceaccount:{}:{name}", self.pod.namespace()).into()
    }
}

impl<'a> Enqueuer<'a> {
    /// Wraps a queue; items added to it record `reason` as their cause.
    pub fn new(queue: &'a mut WorkQueue<WorkItem>, reason: RecordId) -> Self {
        Self { queue, reason }
    }

    /// Enqueues an object.
    pub fn add(&mut self, resource: Resource, key: Key) {
        self.queue.add((resource, key), self.reason);
    }

    /// Enqueues all cached objects of a resource.
    pub fn add_all(&mut self, resource: Resource, caches: &Caches) {
        for object in caches.all(resource).iter() {
            self.add(resource, object.key());
        }
    }
}

impl<'a> ReconcileContext<'a> {
    pub fn new(now: Time, caches: &'a Caches) -> Self {
        Self {
            now,
            caches,
            cloud_result: None,
            calls: Vec::new(),
            events: Vec::new(),
            claims: Vec::new(),
            driver: None,
            cloud_request: None,
            logs_to: None,
            enqueued: Vec::new(),
            requeue: None,
        }
    }

    /// Queues an API request.
    pub fn request(&mut self, call: Call) {
        self.calls.push(call);
    }

    /// Records a Normal event for an object.
    pub fn normal(&mut self, object: &Object, reason: &'static str, message: impl Into<Str>) {
        let (object, message) = (object.reference(), message.into());
        self.events.push(EventSpec { object, is_warning: false, reason, message });
    }

    /// Records a Warning event for an object.
    pub fn warning(&mut self, object: &Object, reason: &'static str, message: impl Into<Str>) {
        let (object, message) = (object.reference(), message.into());
        self.events.push(EventSpec { object, is_warning: true, reason, message });
    }

    /// Starts or stops announcing an address on the node network.
    pub fn claim(&mut self, ip: Ipv4Addr, is_ours: bool) {
        self.claims.push((ip, is_ours));
    }

    /// Registers a CSI driver with the node's kubelet.
    pub fn register(&mut self, driver: volumes::Driver) {
        self.driver = Some(driver);
    }

    /// Sends a cloud request once this reconcile's API requests have succeeded. The item is then
    /// reconciled again with the result.
    pub fn cloud_request(&mut self, cloud_request: CloudRequest) {
        self.cloud_request = Some(cloud_request);
    }

    /// Enqueues another object.
    pub fn add(&mut self, resource: Resource, key: Key) {
        self.enqueued.push((resource, key));
    }

    /// Requeues this item after a delay.
    pub fn requeue_after(&mut self, after: Duration) {
        self.requeue = Some(after);
    }
}

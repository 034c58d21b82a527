//! What such a program is: the contract that every one of them is written against.
//!
//! A program keeps a memory (itself), says of each change of its caches what has to be looked
//! after, and looks after one object at a time: it compares what there is with what there should
//! be, and says what to ask of the API to bring the two together. It never waits, never reads a
//! clock and sends nothing itself. What was refused it is asked to look after again.

use std::fmt::Debug;
use std::net::Ipv4Addr;

use super::http::error_page;
use super::{Caches, Verdict};
use orrery_api::rpc::{Answer, Call, Selection};
use orrery_api::types::{Container, Pod, Uid};
use orrery_api::{HttpRequest, HttpResponse, Key, Object, Resource, Str, volumes};
use orrery_client::{Delta, Told, WorkQueue};
use orrery_cloud::{Delivery, Order};
use orrery_sim::{Duration, RecordId, Time};

/// An object that has to be looked after.
pub type Subject = (Resource, Key);

/// A program in a container that is a client of the API. The value is its memory, which is gone
/// with the container.
pub trait Program: Debug {
    /// The name that its events and requests carry.
    fn source(&self) -> Str;

    /// What it keeps caches of.
    fn watches(&self) -> Vec<Selection>;

    /// A cache has changed: puts what has to be looked after into `tasks`.
    fn on_change(&mut self, delta: &Delta, caches: &Caches, tasks: &mut Tasks<'_>);

    /// Its caches hold everything for the first time; work begins after this.
    fn on_synced(&mut self, _caches: &Caches, _tasks: &mut Tasks<'_>) {}

    /// Looks after an object, which may be gone.
    fn look_after(&mut self, subject: &Subject, work: &mut Work<'_>);

    /// Everything that it asked for an object has been granted.
    fn on_granted(&mut self, _subject: &Subject) {}

    /// Something that it asked for an object has been answered so.
    fn on_answer(&mut self, _subject: &Subject, _answer: &Answer) {}

    /// Something that it asked for an object has been refused with these words.
    fn on_refusal(&mut self, _subject: &Subject, _why: &Str) {}

    /// With what code it has ended, if it is an errand and done.
    fn end(&self) -> Option<i32> {
        None
    }

    /// The ports at which it answers itself; at others its container answers as its image does.
    fn ports(&self) -> &'static [u16] {
        &[]
    }

    /// Answers a request that has come to one of its ports, once its caches hold everything.
    fn answer(&mut self, _port: u16, _request: &HttpRequest, _caches: &Caches) -> Reply {
        error_page(404, Verdict::Starting)
    }
}

/// What becomes of a request, and why.
#[derive(Clone, Debug)]
pub enum Reply {
    /// It is answered so.
    Answer(HttpResponse, Verdict),
    /// It is handed on to an address and port, and answered with what comes back.
    HandOn((Ipv4Addr, u16), HttpRequest, Verdict),
}

/// Where a program runs.
#[derive(Clone, Debug)]
pub struct Place {
    /// Its pod, as it was when the container started.
    pub pod: Object,
    /// The container.
    pub container: Str,
    /// As whom it asks, if not as the account of its pod: so does who runs beside the control
    /// plane, in no pod.
    pub user: Option<Str>,
}

/// What has to be looked after, while changes are gone through.
pub struct Tasks<'a> {
    queue: &'a mut WorkQueue<Subject>,
    reason: RecordId,
}

/// What a program sees while it looks after an object, and what it wants done.
pub struct Work<'a> {
    /// The present.
    pub now: Time,
    /// What it knows of the cluster.
    pub caches: &'a Caches,
    /// What came of what was ordered for this object, if that is why it is looked after.
    pub delivered: Option<Result<Delivery, Str>>,
    /// What it asks of the API.
    pub(super) calls: Vec<Call>,
    /// The events it tells.
    pub(super) told: Vec<Told>,
    /// Addresses that are its machine's from now on, or no longer.
    pub(super) claims: Vec<(Ipv4Addr, bool)>,
    /// The storage driver that is there for its node.
    pub(super) driver: Option<volumes::Driver>,
    /// What it orders from the cloud.
    pub(super) order: Option<Order>,
    /// The node whose store gets the logs of this one.
    pub(super) logs_to: Option<Str>,
    /// What else has to be looked after.
    pub(super) others: Vec<Subject>,
    /// After how long this has to be looked after again.
    pub(super) again: Option<Duration>,
}

impl Place {
    /// The manifest of the container.
    pub fn manifest(&self) -> Option<&Container> {
        let spec = &self.pod.get::<Pod>()?.spec;
        let all = spec.init_containers.iter().chain(spec.containers.iter());
        all.into_iter().find(|container| container.name == self.container)
    }

    /// What its command says behind a flag, such as `--ingress-class=`.
    pub fn flag(&self, flag: &str) -> Option<Str> {
        let container = self.manifest()?;
        let words = container.args.iter().chain(container.command.iter());
        let value = words.into_iter().find_map(|word| word.strip_prefix(flag))?;
        Some(value.replace("$(POD_NAMESPACE)", self.pod.namespace()).into())
    }

    /// The node it is on.
    pub fn node(&self) -> Str {
        self.pod.get::<Pod>().map(|pod| pod.spec.node_name.clone()).unwrap_or_default()
    }

    /// Whether it is this container.
    pub fn is(&self, pod: Uid, container: &str) -> bool {
        self.pod.uid() == pod && self.container == container
    }

    /// The user that it is to the API.
    pub fn account(&self) -> Str {
        if let Some(user) = &self.user {
            return user.clone();
        }
        let pod = self.pod.get::<Pod>();
        let own = pod.map(|pod| pod.spec.service_account_name.as_str()).unwrap_or_default();
        let name = if own.is_empty() { "default" } else { own };
        format!("system:serviceaccount:{}:{name}", self.pod.namespace()).into()
    }
}

impl<'a> Tasks<'a> {
    /// The queue, into which objects are put because of `reason`.
    pub fn new(queue: &'a mut WorkQueue<Subject>, reason: RecordId) -> Self {
        Self { queue, reason }
    }

    /// Has an object looked after.
    pub fn add(&mut self, resource: Resource, key: Key) {
        self.queue.add((resource, key), self.reason);
    }

    /// Has all objects of a resource looked after that the program knows of.
    pub fn add_all(&mut self, resource: Resource, caches: &Caches) {
        for object in caches.all(resource).iter() {
            self.add(resource, object.key());
        }
    }
}

impl<'a> Work<'a> {
    /// Nothing done yet.
    pub fn new(now: Time, caches: &'a Caches) -> Self {
        Self {
            now,
            caches,
            delivered: None,
            calls: Vec::new(),
            told: Vec::new(),
            claims: Vec::new(),
            driver: None,
            order: None,
            logs_to: None,
            others: Vec::new(),
            again: None,
        }
    }

    /// Asks something of the API.
    pub fn ask(&mut self, call: Call) {
        self.calls.push(call);
    }

    /// Tells that something of interest happened to an object.
    pub fn normal(&mut self, object: &Object, reason: &'static str, message: impl Into<Str>) {
        let (object, message) = (object.reference(), message.into());
        self.told.push(Told { object, is_warning: false, reason, message });
    }

    /// Tells that something went wrong with an object.
    pub fn warning(&mut self, object: &Object, reason: &'static str, message: impl Into<Str>) {
        let (object, message) = (object.reference(), message.into());
        self.told.push(Told { object, is_warning: true, reason, message });
    }

    /// Answers for an address on the network of the machines, or does so no longer.
    pub fn claim(&mut self, ip: Ipv4Addr, is_ours: bool) {
        self.claims.push((ip, is_ours));
    }

    /// Tells the kubelet of its node that a storage driver is there.
    pub fn register(&mut self, driver: volumes::Driver) {
        self.driver = Some(driver);
    }

    /// Orders something from the cloud once the API has granted what is asked of it. This object is
    /// looked after again with what came of it.
    pub fn order(&mut self, order: Order) {
        self.order = Some(order);
    }

    /// Has another object looked after.
    pub fn add(&mut self, resource: Resource, key: Key) {
        self.others.push((resource, key));
    }

    /// Has this object looked after again after a while.
    pub fn again_after(&mut self, after: Duration) {
        self.again = Some(after);
    }
}

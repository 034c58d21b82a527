//! What each kind of owner decides: the contract between it and the loop that carries it out.

use std::fmt::Debug;

use crate::Caches;
use crate::controller::Profile;
use crate::replicaset::next_availability_check;
use orrery_api::rpc::Call;
use orrery_api::types::ObjectMeta;
use orrery_api::{Key, Object, Resource, Str, Value};
use orrery_sim::{Duration, Time};

/// A kind of object that owns pods.
pub trait Owner: Clone + Debug {
    /// What is remembered of each of its objects.
    type Memory: Clone + Debug + Default;

    /// What never changes about its controller.
    const PROFILE: Profile;
    /// The resource of its objects.
    const RESOURCE: Resource;
    /// What else it looks at.
    const LOOKS_AT: &'static [Resource];

    /// How long changes of pods are gathered before they are looked at.
    const PATIENCE: Duration = Duration::ZERO;

    /// Whether the events of a plan come after those of its pods.
    const TELLS_LAST: bool = false;

    /// What is to be done.
    fn plan(sight: &Sight<'_>, memory: &mut Self::Memory) -> Plan;

    /// What is told of a pod that was made (`true`) or deleted.
    fn told(_owner: &Object, pod: &Object, made: bool) -> String {
        format!("{} pod: {}", if made { "Created" } else { "Deleted" }, pod.name())
    }

    /// What is told of a pod that could not be made (`true`) or deleted.
    fn refused(_owner: &Object, _pod: &Object, made: bool, why: &str) -> String {
        format!("Error {}: {why}", if made { "creating" } else { "deleting" })
    }

    /// Whether what a node is like now concerns an owner.
    fn minds(_owner: &Object, _node: &Object, _caches: &Caches) -> bool {
        false
    }

    /// Whether a pod that nobody owns and that matches can be one of the owner's.
    fn could_own(_owner: &Object, _pod: &Object) -> bool {
        true
    }

    /// What the metadata of a pod is to be that is adopted.
    fn adopts(meta: ObjectMeta) -> ObjectMeta {
        meta
    }

    /// The owner of a pod that would stay for ever now that its owner is gone, and the request
    /// that lets it go.
    fn left_by(_pod: &Object) -> Option<(Key, Call)> {
        None
    }

    /// Corrects a status that counts on so many pods which could not be made.
    fn not_made(_status: &mut Value, _count: i64) {}
}

/// What a plan is made of.
#[derive(Debug)]
pub struct Sight<'a> {
    /// The present.
    pub now: Time,
    /// The caches.
    pub caches: &'a Caches,
    /// The owner.
    pub owner: &'a Object,
    /// The owner, to be read.
    pub value: &'a Value,
    /// Its pods, finished and leaving ones among them.
    pub pods: &'a [Object],
    /// Whether the caches show everything that was asked for.
    pub settled: bool,
}

impl Sight<'_> {
    /// How long a pod must be ready to count as available.
    pub fn min_ready_seconds(&self) -> i32 {
        self.value.at_path(&["spec", "minReadySeconds"]).as_int().unwrap_or(0) as i32
    }

    /// After how long the next pod that is ready counts as available: no change of it tells that.
    pub fn next_available(&self) -> Option<Duration> {
        next_availability_check(self.pods, self.min_ready_seconds(), self.now)
    }
}

/// What is to be done for an owner.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    /// What comes before everything else; the owner is then looked at again.
    pub first: Option<Call>,
    /// What is done to pods.
    pub actions: Vec<Action>,
    /// Other requests.
    pub calls: Vec<Call>,
    /// Events: whether a warning, the reason, the message.
    pub events: Vec<(bool, &'static str, Str)>,
    /// The status as it is to be.
    pub status: Value,
    /// After how long to look again.
    pub again: Option<Duration>,
    /// Whether pods are missing that are not made yet.
    pub waits: bool,
    /// Why some of what is to be done cannot be yet: it is tried again after a pause.
    pub failure: Option<Str>,
}

/// What is done to a pod, or to what it needs.
#[derive(Clone, Debug)]
pub enum Action {
    /// It is made.
    Create(Object),
    /// It is deleted.
    Delete(Object),
}

impl Action {
    /// Whether a pod is made, and not what it needs.
    pub fn makes_pod(&self) -> bool {
        matches!(self, Self::Create(object) if object.resource() == Resource::PODS)
    }
}

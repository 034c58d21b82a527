//! What planning a write needs and yields: known to `write`, which plans, and to `admission`,
//! `allocation` and `escalation`, which have a say in it.

use super::cache::WatchCache;
use super::stages::Stages;
use super::storage::Stored;
use orrery_api::{Key, Object, Resource, Status, Str};
use orrery_etcd::mvcc::{self, Op};
use orrery_sim::{Duration, Rng, Time};

/// What is to be done to an object, with what else the same transaction does.
#[derive(Clone, Debug)]
pub enum Plan {
    /// Write it like this.
    Store(Object, Extra),
    /// Delete it; this is what it was last.
    Remove(Object, Extra),
    /// Nothing: it is as it should be.
    Keep(Object),
}

/// What else the transaction that writes an object does.
#[derive(Clone, Debug, Default)]
pub struct Extra {
    /// Keys with the revisions that last wrote them, 0 for those that must not be there.
    pub unchanged: Vec<(mvcc::Key, u64)>,
    /// What is done beside writing the object.
    pub ops: Vec<Op<Stored>>,
}

/// Why there is no plan.
#[derive(Clone, Debug)]
pub enum Refusal {
    /// The request is refused.
    Status(Status),
    /// Something has to be looked up in the store first.
    Lookup(Resource, Key),
    /// Webhooks have to be asked first.
    Ask(Vec<Question>),
}

impl From<Status> for Refusal {
    fn from(status: Status) -> Self {
        Self::Status(status)
    }
}

/// Something that was looked up in the store.
#[derive(Clone, Debug)]
pub struct Found {
    /// Of which resource.
    pub resource: Resource,
    /// Which.
    pub key: Key,
    /// What was there.
    pub object: Option<Object>,
}

/// What a plan may draw on.
pub struct Ctx<'a> {
    /// When.
    pub now: Time,
    /// For names and identities.
    pub rng: &'a mut Rng,
    /// What the apiserver knows.
    pub cache: &'a WatchCache,
    /// What it has looked up because the cache did not know it.
    pub found: &'a [Found],
    /// What webhooks have said of the request.
    pub answered: &'a [Answered],
    /// Whether an earlier plan was overtaken, so that the cache is known to be outdated.
    pub overtaken: bool,
    /// Whether nothing will be stored, so that nothing is taken either.
    pub dry_run: bool,
    /// Warnings for the person.
    pub warnings: Vec<Str>,
    /// What the stages have done so far.
    pub stages: Stages,
}

impl Ctx<'_> {
    /// An object that the plan needs to know. What the cache lacks may have been created a moment
    /// ago, so it is looked up.
    pub fn find(&self, resource: Resource, key: &Key) -> Result<Option<Object>, Refusal> {
        if let Some(found) = self.found.iter().find(|f| f.resource == resource && f.key == *key) {
            return Ok(found.object.clone());
        }
        match self.cache.get(resource, key) {
            Some(object) => Ok(Some(object.clone())),
            None => Err(Refusal::Lookup(resource, key.clone())),
        }
    }

    /// An object that the plan will change along with its own: as the cache has it at first, and
    /// as the store has it once that has proved outdated.
    pub fn find_again(&self, resource: Resource, key: &Key) -> Result<Option<Object>, Refusal> {
        let is_known = self.found.iter().any(|f| f.resource == resource && f.key == *key);
        match self.overtaken && !is_known {
            true => Err(Refusal::Lookup(resource, key.clone())),
            false => self.find(resource, key),
        }
    }
}

/// A webhook that has to be asked before a request can go on.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Question {
    /// The webhook: the resource and name of its configuration, and its own name.
    pub webhook: Str,
    /// Who is to answer.
    pub callee: Callee,
    /// The address that is called, as errors name it.
    pub host: String,
    /// The path that is asked for.
    pub path: String,
    /// How long it has.
    pub timeout: Duration,
}

/// Who answers at an address.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Callee {
    /// One of the endpoints of a service, at the port of this name.
    Service(Key, Str),
    /// A pod, at this port.
    Pod(Key, Str),
}

/// What came of a question: that the request may pass, or why nobody answered.
pub type Answered = (Str, Result<(), String>);

//! The ServiceAccount controller: creates the `default` ServiceAccount in every namespace.
//!
//! Models pkg/controller/serviceaccount/serviceaccounts_controller.go.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Call, Payload};
use orrery_api::types::{Namespace, ObjectMeta};
use orrery_api::{Body, Key, Object, Resource, Status, Str};
use orrery_client::Delta;
use orrery_sim::Rng;

const DEFAULT_ACCOUNT: &str = "default";

/// The ServiceAccount controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct ServiceAccounts;

/// The ServiceAccount creation is in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CreatingAccount;

impl Controller for ServiceAccounts {
    type Key = Key;
    type Progress = CreatingAccount;

    const PROFILE: Profile = Profile { workers: 1, ..Profile::named("service-account-controller") };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::NAMESPACES, Resource::SERVICEACCOUNTS]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        let object = delta.object();
        if object.resource() == Resource::NAMESPACES {
            queue.add(object.key());
        } else if delta.after.is_none() && object.name() == DEFAULT_ACCOUNT {
            queue.add(Key::new("", object.namespace()));
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(CreatingAccount, Replies)>,
    ) -> Next<CreatingAccount> {
        if let Some((CreatingAccount, replies)) = resume {
            return match replies.object() {
                Err(status) if !is_ignorable(status) => Next::refused(status),
                _ => Next::Done,
            };
        }
        let accounts = ctx.caches.of(Resource::SERVICEACCOUNTS);
        if !is_active(ctx.caches, key)
            || accounts.get(&Key::new(key.name(), DEFAULT_ACCOUNT)).is_some()
        {
            return Next::Done;
        }
        let resource = Resource::SERVICEACCOUNTS;
        let namespace = Str::from(key.name());
        let name = Str::new_static(DEFAULT_ACCOUNT);
        let meta = ObjectMeta { name, namespace: namespace.clone(), ..ObjectMeta::default() };
        let body = Payload::Object(Object::new(meta, Body::Other(resource, Default::default())));
        Next::Call(vec![Call::Create { resource, namespace, body }], CreatingAccount)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(Resource::NAMESPACES, key.clone())
    }
}

/// Returns whether a namespace exists and is not terminating.
pub(super) fn is_active(caches: &Caches, key: &Key) -> bool {
    let namespace = caches.get::<Namespace>(key);
    namespace.is_some_and(|namespace| namespace.status.phase != "Terminating")
}

/// Returns whether a create error can be ignored: the object already exists, or the namespace is
/// terminating or gone.
pub(super) fn is_ignorable(status: &Status) -> bool {
    let is_terminating = status.causes.iter().any(|cause| cause.reason == "NamespaceTerminating");
    status.is_already_exists() || is_terminating || status.is_not_found()
}

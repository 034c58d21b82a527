//! Secrets that ask for a token of a service account get one, and go with it.
//!
//! Models pkg/controller/serviceaccount/tokens_controller.go. The token comes from the apiserver as
//! any other, for as long as one may be asked for.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Answer, Call, DeleteOptions, Part, Payload};
use orrery_api::{Key, Object, Resource, Str, Value, base64};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng};

const SECRETS: Resource = Resource::SECRETS;
const ACCOUNTS: Resource = Resource::SERVICEACCOUNTS;
const NAME: &str = "kubernetes.io/service-account.name";
const UID: &str = "kubernetes.io/service-account.uid";
/// The longest life that may be asked for.
const LIFE_SECS: i64 = (1 << 32) - 1;
/// How long the cache may lag behind.
const LAG: Duration = Duration::from_millis(100);

/// The controller. It remembers nothing but the certificate.
#[derive(Clone, Debug)]
pub struct TokenSecrets {
    root_ca: Str,
}

/// Where a worker goes on.
#[derive(Clone, Debug)]
pub enum Progress {
    /// The live account has been asked for, because the cache does not have it.
    Looking,
    /// The token has been asked for.
    Asking(Object, Object),
    /// The Secret is being written or deleted.
    Writing,
}

impl Controller for TokenSecrets {
    type Key = Key;
    type Progress = Progress;

    const PROFILE: Profile = Profile::named("service-account-token-controller");

    fn new(config: &Config, _rng: Rng) -> Self {
        Self { root_ca: config.root_ca.clone() }
    }

    fn watches() -> Vec<Resource> {
        vec![SECRETS, ACCOUNTS]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Key>) {
        let object = delta.object();
        if object.resource() == SECRETS {
            return if account_of(object).is_some() {
                queue.add(object.key())
            };
        }
        let secrets = caches.of(SECRETS).objects().in_namespace(object.namespace());
        let is_its = |secret: &&Object| account_of(secret).is_some_and(|key| key == object.key());
        secrets.filter(is_its).for_each(|secret| queue.add(secret.key()));
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(Progress, Replies)>,
    ) -> Next<Progress> {
        match resume {
            None => begin(ctx, key),
            Some((Progress::Asking(secret, account), replies)) => match replies.iter().next() {
                Some(Ok(Answer::Value(answer))) => self.fill(&secret, &account, answer),
                Some(Err(status)) => Next::refused(status),
                _ => Next::Done,
            },
            Some((Progress::Looking, replies)) => match replies.object() {
                Err(status) if status.is_not_found() => {
                    let (resource, key) = (SECRETS, key.clone());
                    let options = DeleteOptions::default();
                    Next::Call(vec![Call::Delete { resource, key, options }], Progress::Writing)
                }
                Err(status) => Next::refused(status),
                Ok(_) => Next::Requeue(LAG),
            },
            Some((Progress::Writing, replies)) => match replies.object() {
                Err(status) if !status.is_not_found() => Next::refused(status),
                _ => Next::Done,
            },
        }
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(SECRETS, key.clone())
    }
}

impl TokenSecrets {
    /// Writes what belongs into the Secret. Models generateTokenIfNeeded.
    fn fill(&self, secret: &Object, account: &Object, answer: &Value) -> Next<Progress> {
        let mut value = secret.to_value();
        *value.entry_path(&["metadata", "annotations", UID]) = account.uid().to_string().into();
        let token = answer.at_path(&["status", "token"]).text();
        for (name, text) in
            [("ca.crt", self.root_ca.as_str()), ("namespace", secret.namespace()), ("token", token)]
        {
            *value.entry_path(&["data", name]) = base64::encode(text.as_bytes()).into();
        }
        let body = Payload::Object(Object::load(SECRETS, &value).at_revision(secret.revision));
        let (key, part) = (secret.key(), Part::Main);
        Next::Call(vec![Call::Update { resource: SECRETS, key, part, body }], Progress::Writing)
    }
}

/// The service account whose token a Secret is for, if it is for one.
fn account_of(secret: &Object) -> Option<Key> {
    let name = secret.meta().annotation(NAME)?;
    let is_token = secret.to_value().at("type").text() == "kubernetes.io/service-account-token";
    is_token.then(|| Key::new(secret.namespace(), name))
}

fn begin(ctx: &mut Ctx<'_, Key>, key: &Key) -> Next<Progress> {
    let Some(secret) = ctx.caches.of(SECRETS).get(key).cloned() else { return Next::Done };
    let Some(account) = account_of(&secret) else { return Next::Done };
    let known = ctx.caches.of(ACCOUNTS).get(&account);
    let Some(known) = known.cloned() else {
        let look = Call::Get { resource: ACCOUNTS, key: account, part: Part::Main };
        return Next::Call(vec![look], Progress::Looking);
    };
    if !secret.to_value().at_path(&["data", "token"]).is_null() {
        return Next::Done;
    }
    let spec = Value::map([("expirationSeconds", Value::from(LIFE_SECS))]);
    let asked = Value::map([("spec", spec)]);
    Next::Call(vec![Call::Token { key: account, asked }], Progress::Asking(secret, known))
}

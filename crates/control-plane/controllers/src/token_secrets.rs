//! The service account tokens controller: populates token Secrets, and deletes them when their
//! ServiceAccount is gone.
//!
//! Models pkg/controller/serviceaccount/tokens_controller.go. Here the token comes from an ordinary
//! TokenRequest with the maximum expiration.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload, ResponseBody};
use orrery_api::{Key, Object, Resource, Str, Value, base64};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng};

const SECRETS: Resource = Resource::SECRETS;
const ACCOUNTS: Resource = Resource::SERVICEACCOUNTS;
const NAME_ANNOTATION: &str = "kubernetes.io/service-account.name";
const UID_ANNOTATION: &str = "kubernetes.io/service-account.uid";
/// The maximum `expirationSeconds` of a TokenRequest.
const MAX_EXPIRATION_SECS: i64 = (1 << 32) - 1;
/// Requeue delay while the ServiceAccount cache is stale.
const STALE_CACHE_DELAY: Duration = Duration::from_millis(100);

/// The tokens controller.
#[derive(Clone, Debug)]
pub(crate) struct TokenSecrets {
    root_ca: Str,
}

/// The request in flight.
#[derive(Clone, Debug)]
pub(crate) enum Progress {
    /// Getting the live ServiceAccount after a cache miss.
    GettingAccount,
    /// Requesting a token for this Secret and ServiceAccount.
    RequestingToken(Object, Object),
    /// Updating or deleting the Secret.
    WritingSecret,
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
        let belongs_to_account =
            |secret: &&Object| account_of(secret).is_some_and(|key| key == object.key());
        secrets.filter(belongs_to_account).for_each(|secret| queue.add(secret.key()));
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(Progress, Replies)>,
    ) -> Next<Progress> {
        match resume {
            None => begin(ctx, key),
            Some((Progress::RequestingToken(secret, account), replies)) => {
                match replies.iter().next() {
                    Some(Ok(ResponseBody::Value(response))) => {
                        self.populate_secret(&secret, &account, response)
                    }
                    Some(Err(status)) => Next::refused(status),
                    _ => Next::Done,
                }
            }
            Some((Progress::GettingAccount, replies)) => match replies.object() {
                Err(status) if status.is_not_found() => {
                    let resource = SECRETS;
                    let key = key.clone();
                    let options = DeleteOptions::default();
                    Next::Call(
                        vec![Call::Delete { resource, key, options }],
                        Progress::WritingSecret,
                    )
                }
                Err(status) => Next::refused(status),
                Ok(_) => Next::Requeue(STALE_CACHE_DELAY),
            },
            Some((Progress::WritingSecret, replies)) => match replies.object() {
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
    /// Writes the token, CA certificate and namespace to the Secret. Models generateTokenIfNeeded.
    fn populate_secret(
        &self,
        secret: &Object,
        account: &Object,
        response: &Value,
    ) -> Next<Progress> {
        let mut value = secret.to_value();
        *value.entry_path(&["metadata", "annotations", UID_ANNOTATION]) =
            account.uid().to_string().into();
        let token = response.at_path(&["status", "token"]).text();
        for (name, text) in
            [("ca.crt", self.root_ca.as_str()), ("namespace", secret.namespace()), ("token", token)]
        {
            *value.entry_path(&["data", name]) = base64::encode(text.as_bytes()).into();
        }
        let body = Payload::Object(Object::load(SECRETS, &value).at_revision(secret.revision));
        let key = secret.key();
        let part = Part::Main;
        Next::Call(
            vec![Call::Update { resource: SECRETS, key, part, body }],
            Progress::WritingSecret,
        )
    }
}

/// Returns the key of a token Secret's ServiceAccount; `None` for other Secrets.
fn account_of(secret: &Object) -> Option<Key> {
    let name = secret.meta().annotation(NAME_ANNOTATION)?;
    let is_token = secret.to_value().at("type").text() == "kubernetes.io/service-account-token";
    is_token.then(|| Key::new(secret.namespace(), name))
}

fn begin(ctx: &mut Ctx<'_, Key>, key: &Key) -> Next<Progress> {
    let Some(secret) = ctx.caches.of(SECRETS).get(key).cloned() else { return Next::Done };
    let Some(account) = account_of(&secret) else { return Next::Done };
    let cached = ctx.caches.of(ACCOUNTS).get(&account);
    let Some(cached) = cached.cloned() else {
        let get = Call::Get { resource: ACCOUNTS, key: account, part: Part::Main };
        return Next::Call(vec![get], Progress::GettingAccount);
    };
    if !secret.to_value().at_path(&["data", "token"]).is_null() {
        return Next::Done;
    }
    // Deleting the Secret revokes its token.
    let bound = Value::map([("kind", "Secret".into()), ("name", secret.name().into())]);
    let spec =
        Value::map([("boundObjectRef", bound), ("expirationSeconds", MAX_EXPIRATION_SECS.into())]);
    let request = Value::map([("spec", spec)]);
    Next::Call(
        vec![Call::Token { key: account, asked: request }],
        Progress::RequestingToken(secret, cached),
    )
}

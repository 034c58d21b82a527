//! The bootstrap signer and token cleaner: sign the `cluster-info` ConfigMap with each bootstrap
//! token, and delete expired tokens.
//!
//! Models pkg/controller/bootstrap/{bootstrapsigner,tokencleaner}.go and
//! cluster-bootstrap/token/jws.

use sha2::{Digest, Sha256};

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::bootstrap::{self, Terms, Token};
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload};
use orrery_api::{Key, Object, Resource, base64};
use orrery_client::Delta;
use orrery_sim::{Rng, Time};

const CONFIG_MAPS: Resource = Resource::CONFIGMAPS;
const SECRETS: Resource = Resource::SECRETS;
/// Namespace, name and data key of the kubeconfig that joining nodes read.
const CLUSTER_INFO: (&str, &str, &str) = ("kube-public", "cluster-info", "kubeconfig");
/// Prefix of a signature's data key; the token ID follows.
const SIGNATURE_PREFIX: &str = "jws-kubeconfig-";
/// SHA-256 block size, in bytes.
const BLOCK_SIZE: usize = 64;

/// The bootstrap signer (stateless).
#[derive(Clone, Debug)]
pub(crate) struct BootstrapSigner;

/// The token cleaner (stateless).
#[derive(Clone, Debug)]
pub(crate) struct TokenCleaner;

/// A ConfigMap update or Secret deletion is in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WriteInFlight;

/// Returns whether a Secret's namespace and name are those of a bootstrap token.
fn is_token(secret: &Object) -> bool {
    secret.namespace() == "kube-system" && secret.name().starts_with(&bootstrap::name_of(""))
}

/// Returns the expiration of a bootstrap token; `None` for other Secrets and non-expiring tokens.
fn expiration(secret: &Object) -> Option<Time> {
    is_token(secret).then(|| Terms::from_secret(&secret.to_value()).expires).flatten()
}

/// Computes HMAC-SHA-256 (RFC 2104). The key must not be longer than one block.
fn hmac(key: &[u8], text: &[u8]) -> Vec<u8> {
    let padded = |pad: u8| {
        let mut block = [pad; BLOCK_SIZE];
        block.iter_mut().zip(key).for_each(|(byte, key)| *byte ^= key);
        block
    };
    let inner = Sha256::new().chain_update(padded(0x36)).chain_update(text).finalize();
    Sha256::new().chain_update(padded(0x5c)).chain_update(inner).finalize().to_vec()
}

/// Returns a JSON Web Signature of `text` with a detached payload.
fn signature(text: &str, token: &Token) -> String {
    let header = format!("{{\"alg\":\"HS256\",\"kid\":\"{}\"}}", token.id);
    let header = base64::encode_url(header.as_bytes());
    let signed = format!("{header}.{}", base64::encode_url(text.as_bytes()));
    let key = &token.secret.as_bytes()[..token.secret.len().min(BLOCK_SIZE)];
    format!("{header}..{}", base64::encode_url(&hmac(key, signed.as_bytes())))
}

impl Controller for BootstrapSigner {
    type Key = Key;
    type Progress = WriteInFlight;

    const PROFILE: Profile =
        Profile { workers: 1, ..Profile::named("bootstrap-signer-controller") };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![CONFIG_MAPS, SECRETS]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        let object = delta.object();
        let info = Key::new(CLUSTER_INFO.0, CLUSTER_INFO.1);
        let is_info = object.resource() == CONFIG_MAPS && object.key() == info;
        if is_info || object.resource() == SECRETS && is_token(object) {
            queue.add(info);
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(WriteInFlight, Replies)>,
    ) -> Next<WriteInFlight> {
        if let Some((WriteInFlight, replies)) = resume {
            return on_written(&replies);
        }
        let Some(map) = ctx.caches.of(CONFIG_MAPS).get(key) else { return Next::Done };
        let mut value = map.to_value();
        let text = value.at_path(&["data", CLUSTER_INFO.2]).text().to_owned();
        if text.is_empty() {
            return Next::Done;
        }
        let secrets = ctx.caches.of(SECRETS).objects().in_namespace("kube-system");
        let secrets = secrets.filter(|secret| is_token(secret)).map(Object::to_value);
        let secrets = secrets.filter(|it| Terms::from_secret(it).allow("signing", ctx.now));
        let tokens = secrets.filter_map(|secret| Token::from_secret(&secret));
        let signed =
            tokens.map(|it| (format!("{SIGNATURE_PREFIX}{}", it.id), signature(&text, &it)));
        let signed: Vec<(String, String)> = signed.collect();
        let before = value.at("data").clone();
        let data = value.entry("data");
        data.make_map().retain(|key, _| !key.starts_with(SIGNATURE_PREFIX));
        signed.into_iter().for_each(|(key, text)| *data.entry(&key) = text.into());
        if *data == before {
            return Next::Done;
        }
        let body = Payload::Object(Object::load(CONFIG_MAPS, &value).at_revision(map.revision));
        let resource = CONFIG_MAPS;
        let key = key.clone();
        let part = Part::Main;
        Next::Call(vec![Call::Update { resource, key, part, body }], WriteInFlight)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(CONFIG_MAPS, key.clone())
    }
}

impl Controller for TokenCleaner {
    type Key = Key;
    type Progress = WriteInFlight;

    const PROFILE: Profile = Profile { workers: 1, ..Profile::named("token-cleaner-controller") };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![SECRETS]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        if expiration(delta.object()).is_some() {
            queue.add(delta.object().key());
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(WriteInFlight, Replies)>,
    ) -> Next<WriteInFlight> {
        if let Some((WriteInFlight, replies)) = resume {
            return on_written(&replies);
        }
        let Some(expiration) = ctx.caches.of(SECRETS).get(key).and_then(expiration) else {
            return Next::Done;
        };
        if expiration > ctx.now {
            return Next::Requeue(expiration.since(ctx.now));
        }
        let resource = SECRETS;
        let key = key.clone();
        let options = DeleteOptions::default();
        Next::Call(vec![Call::Delete { resource, key, options }], WriteInFlight)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(SECRETS, key.clone())
    }
}

fn on_written(replies: &Replies) -> Next<WriteInFlight> {
    match replies.object() {
        Err(status) if !status.is_not_found() => Next::refused(status),
        _ => Next::Done,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::Value;

    #[test]
    fn signatures_match_reference_vectors() {
        // Test case 2 of RFC 4231.
        let digits: String = hmac(b"Jefe", b"what do ya want for nothing?")
            .iter()
            .map(|byte| format!("{byte:02x}"))
            .collect();
        assert_eq!(digits, "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
        let token = Token { id: "6462e7".into(), secret: "hn5syeuqyo06ixxv".into() };
        let signed = signature("hello", &token);
        assert!(signed.starts_with("eyJhbGciOiJIUzI1NiIsImtpZCI6IjY0NjJlNyJ9.."), "{signed}");
        let secret = Value::map([("metadata", Value::map([("name", Value::from("other"))]))]);
        assert!(!is_token(&Object::load(SECRETS, &secret)));
    }
}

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

const MAPS: Resource = Resource::CONFIGMAPS;
const SECRETS: Resource = Resource::SECRETS;
/// Namespace, name and data key of the kubeconfig that joining nodes read.
const INFO: (&str, &str, &str) = ("kube-public", "cluster-info", "kubeconfig");
/// Prefix of a signature's data key; the token ID follows.
const SIGNATURE: &str = "jws-kubeconfig-";
/// SHA-256 block size, in bytes.
const BLOCK: usize = 64;

/// The bootstrap signer (stateless).
#[derive(Clone, Debug)]
pub struct Signer;

/// The token cleaner (stateless).
#[derive(Clone, Debug)]
pub struct Cleaner;

/// A ConfigMap update or Secret deletion is in flight.
#[derive(Clone, Copy, Debug)]
pub struct Writing;

/// Returns whether a Secret's namespace and name are those of a bootstrap token.
fn is_token(secret: &Object) -> bool {
    secret.namespace() == "kube-system" && secret.name().starts_with(&bootstrap::name_of(""))
}

/// Returns the expiration of a bootstrap token; `None` for other Secrets and non-expiring tokens.
fn ends(secret: &Object) -> Option<Time> {
    is_token(secret).then(|| Terms::kept(&secret.to_value()).expires).flatten()
}

/// Computes HMAC-SHA-256 (RFC 2104). The key must not be longer than one block.
fn hmac(key: &[u8], text: &[u8]) -> Vec<u8> {
    let padded = |with: u8| {
        let mut block = [with; BLOCK];
        block.iter_mut().zip(key).for_each(|(byte, key)| *byte ^= key);
        block
    };
    let inner = Sha256::new().chain_update(padded(0x36)).chain_update(text).finalize();
    Sha256::new().chain_update(padded(0x5c)).chain_update(inner).finalize().to_vec()
}

/// Returns a JSON Web Signature of `text` with a detached payload.
fn signature(text: &str, token: &Token) -> String {
    let head = format!("{{\"alg\":\"HS256\",\"kid\":\"{}\"}}", token.id);
    let head = base64::encode_url(head.as_bytes());
    let signed = format!("{head}.{}", base64::encode_url(text.as_bytes()));
    let key = &token.secret.as_bytes()[..token.secret.len().min(BLOCK)];
    format!("{head}..{}", base64::encode_url(&hmac(key, signed.as_bytes())))
}

impl Controller for Signer {
    type Key = Key;
    type Progress = Writing;

    const PROFILE: Profile =
        Profile { workers: 1, ..Profile::named("bootstrap-signer-controller") };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![MAPS, SECRETS]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        let (object, info) = (delta.object(), Key::new(INFO.0, INFO.1));
        let is_info = object.resource() == MAPS && object.key() == info;
        if is_info || object.resource() == SECRETS && is_token(object) {
            queue.add(info);
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(Writing, Replies)>,
    ) -> Next<Writing> {
        if let Some((Writing, replies)) = resume {
            return ended(&replies);
        }
        let Some(map) = ctx.caches.of(MAPS).get(key) else { return Next::Done };
        let mut value = map.to_value();
        let text = value.at_path(&["data", INFO.2]).text().to_owned();
        if text.is_empty() {
            return Next::Done;
        }
        let secrets = ctx.caches.of(SECRETS).objects().in_namespace("kube-system");
        let secrets = secrets.filter(|secret| is_token(secret)).map(Object::to_value);
        let secrets = secrets.filter(|it| Terms::kept(it).allow("signing", ctx.now));
        let tokens = secrets.filter_map(|secret| Token::kept(&secret));
        let signed = tokens.map(|it| (format!("{SIGNATURE}{}", it.id), signature(&text, &it)));
        let signed: Vec<(String, String)> = signed.collect();
        let before = value.at("data").clone();
        let data = value.entry("data");
        data.make_map().retain(|key, _| !key.starts_with(SIGNATURE));
        signed.into_iter().for_each(|(key, text)| *data.entry(&key) = text.into());
        if *data == before {
            return Next::Done;
        }
        let body = Payload::Object(Object::load(MAPS, &value).at_revision(map.revision));
        let (resource, key, part) = (MAPS, key.clone(), Part::Main);
        Next::Call(vec![Call::Update { resource, key, part, body }], Writing)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(MAPS, key.clone())
    }
}

impl Controller for Cleaner {
    type Key = Key;
    type Progress = Writing;

    const PROFILE: Profile = Profile { workers: 1, ..Profile::named("token-cleaner-controller") };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![SECRETS]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        if ends(delta.object()).is_some() {
            queue.add(delta.object().key());
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(Writing, Replies)>,
    ) -> Next<Writing> {
        if let Some((Writing, replies)) = resume {
            return ended(&replies);
        }
        let Some(ends) = ctx.caches.of(SECRETS).get(key).and_then(ends) else {
            return Next::Done;
        };
        if ends > ctx.now {
            return Next::Requeue(ends.since(ctx.now));
        }
        let (resource, key, options) = (SECRETS, key.clone(), DeleteOptions::default());
        Next::Call(vec![Call::Delete { resource, key, options }], Writing)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(SECRETS, key.clone())
    }
}

fn ended(replies: &Replies) -> Next<Writing> {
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
    fn texts_are_signed_as_others_do_it() {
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

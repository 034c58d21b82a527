//! Service account tokens: JSON Web Tokens whose signature is only a hash.
//!
//! They authenticate within the simulation and provide no security outside it.

use super::{Timestamp, Uid, Value, base64};
use orrery_sim::{Fingerprint, Rng, Time};

/// The `iss` claim.
pub const ISSUER: &str = "https://kubernetes.default.svc.cluster.local";
const HEADER: &str = r#"{"alg":"RS256","kid":"orrery"}"#;
/// The lifetime of a pod's token in seconds. Models --service-account-extend-token-expiration.
const POD_TOKEN_SECS: i64 = 365 * 86_400;
/// The lifetime that the ServiceAccount admission plugin asks for.
const ADMISSION_SECS: i64 = 3607;

/// Returns a signed token with these claims.
pub fn signed(claims: &Value) -> String {
    let part = |text: &str| base64::encode_url(text.as_bytes());
    let text = format!("{}.{}", part(HEADER), part(&claims.to_json()));
    let signature = signature(&text);
    format!("{text}.{signature}")
}

/// Returns a token's claims as JSON; `None` if it is malformed or the signature does not match.
pub fn read(token: &str) -> Option<String> {
    let (text, presented) = token.rsplit_once('.')?;
    let (_, claims) = text.split_once('.').filter(|_| signature(text) == presented)?;
    String::from_utf8(base64::decode_url(claims).ok()?).ok()
}

/// Returns the service account token for a pod that starts at `now`.
pub fn of_pod(account: (&str, &str), pod: (&str, Uid), now: Time) -> String {
    for_audience(account, pod, None, now)
}

/// Returns a pod's token for an audience and a lifetime in seconds, or else for the apiserver.
pub fn for_audience(
    (namespace, account): (&str, &str),
    pod: (&str, Uid),
    request: Option<(&str, i64)>,
    now: Time,
) -> String {
    let (audience, seconds) = request.unwrap_or(("", ADMISSION_SECS));
    PodToken { namespace, account: (account, None), pod, node: None, audience, seconds }.sign(now)
}

/// Returns whether a pod's token for this audience and lifetime is made to last a year.
pub fn is_extended(audience: &str, seconds: i64) -> bool {
    seconds == ADMISSION_SECS && matches!(audience, "" | ISSUER)
}

/// What a token that is bound to a pod says. Objects have a name and, if it is known, a UID.
#[derive(Clone, Copy, Debug)]
pub struct PodToken<'a> {
    pub namespace: &'a str,
    pub account: (&'a str, Option<Uid>),
    pub pod: (&'a str, Uid),
    pub node: Option<(&'a str, Option<Uid>)>,
    /// The audience; empty for the apiserver.
    pub audience: &'a str,
    /// The requested lifetime.
    pub seconds: i64,
}

impl PodToken<'_> {
    /// Returns the token, issued at `now`.
    pub fn sign(&self, now: Time) -> String {
        let Self { namespace, account, pod, audience, seconds, .. } = *self;
        let issued_at = Timestamp::at(now).0;
        let mut rng = Rng::new(now.as_micros()).split(&format!("{}{audience}{seconds}", pod.1));
        let reference = |(name, uid): (&str, Option<Uid>)| {
            let mut reference = Value::map([("name", name.into())]);
            uid.into_iter().for_each(|uid| *reference.entry("uid") = uid.to_string().into());
            reference
        };
        let mut private_claims = Value::map([
            ("namespace", Value::from(namespace)),
            ("pod", reference((pod.0, Some(pod.1)))),
            ("serviceaccount", reference(account)),
        ]);
        self.node.into_iter().for_each(|node| *private_claims.entry("node") = reference(node));
        let mut expires = issued_at.saturating_add(seconds);
        if is_extended(audience, seconds) {
            *private_claims.entry("warnafter") = expires.into();
            expires = issued_at + POD_TOKEN_SECS;
        }
        signed(&Value::map([
            ("aud", vec![Value::from(if audience.is_empty() { ISSUER } else { audience })].into()),
            ("exp", expires.into()),
            ("iat", issued_at.into()),
            ("iss", ISSUER.into()),
            ("jti", Uid::random(rng.next_u64(), rng.next_u64()).to_string().into()),
            ("kubernetes.io", private_claims),
            ("nbf", issued_at.into()),
            ("sub", format!("system:serviceaccount:{namespace}:{}", account.0).into()),
        ]))
    }
}

/// Computes the simulated signature: a hash keyed with the public issuer name.
fn signature(text: &str) -> String {
    let parts: Vec<String> = (0..4u64)
        .map(|round| {
            let mut hash = Fingerprint::new();
            hash.u64(round);
            hash.str(ISSUER);
            hash.str(text);
            format!("{:016x}", hash.finish())
        })
        .collect();
    base64::encode_url(parts.concat().as_bytes())
}

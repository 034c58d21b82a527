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
    (pod, uid): (&str, Uid),
    request: Option<(&str, i64)>,
    now: Time,
) -> String {
    let (audience, seconds) = request.unwrap_or((ISSUER, POD_TOKEN_SECS));
    let issued_at = Timestamp::at(now).0;
    let mut rng = Rng::new(now.as_micros()).split(&uid.to_string());
    let pod = Value::map([("name", Value::from(pod)), ("uid", uid.to_string().into())]);
    let private_claims = Value::map([
        ("namespace", Value::from(namespace)),
        ("pod", pod),
        ("serviceaccount", Value::map([("name", account.into())])),
    ]);
    signed(&Value::map([
        ("aud", vec![Value::from(audience)].into()),
        ("exp", issued_at.saturating_add(seconds).into()),
        ("iat", issued_at.into()),
        ("iss", ISSUER.into()),
        ("jti", Uid::random(rng.next_u64(), rng.next_u64()).to_string().into()),
        ("kubernetes.io", private_claims),
        ("nbf", issued_at.into()),
        ("sub", format!("system:serviceaccount:{namespace}:{account}").into()),
    ]))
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

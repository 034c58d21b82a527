//! How tokens of service accounts look: JSON Web Tokens, signed with nothing but a hash.
//!
//! They prove who somebody is within the simulation, and nothing anywhere else.

use super::{Timestamp, Uid, Value, base64};
use orrery_sim::{Fingerprint, Time};

/// Who issues them.
pub const ISSUER: &str = "https://kubernetes.default.svc.cluster.local";
const HEADER: &str = r#"{"alg":"RS256","kid":"orrery"}"#;
/// How long the token of a pod is good. Models --service-account-extend-token-expiration.
const POD_SECS: i64 = 365 * 86_400;

/// A token that says this.
pub fn signed(claims: &Value) -> String {
    let part = |text: &str| base64::encode_url(text.as_bytes());
    let text = format!("{}.{}", part(HEADER), part(&claims.to_json()));
    let signature = signature(&text);
    format!("{text}.{signature}")
}

/// What a token says, in JSON; `None` if nobody has signed it.
pub fn read(token: &str) -> Option<String> {
    let (text, shown) = token.rsplit_once('.')?;
    let (_, claims) = text.split_once('.').filter(|_| signature(text) == shown)?;
    String::from_utf8(base64::decode_url(claims).ok()?).ok()
}

/// The token that a pod gets when it starts at `now`, for its service account.
pub fn of_pod((namespace, account): (&str, &str), (pod, uid): (&str, Uid), now: Time) -> String {
    let since = Timestamp::at(now).0;
    let pod = Value::map([("name", Value::from(pod)), ("uid", uid.to_string().into())]);
    let own = Value::map([
        ("namespace", Value::from(namespace)),
        ("pod", pod),
        ("serviceaccount", Value::map([("name", account.into())])),
    ]);
    signed(&Value::map([
        ("aud", vec![Value::from(ISSUER)].into()),
        ("exp", (since + POD_SECS).into()),
        ("iat", since.into()),
        ("iss", ISSUER.into()),
        ("kubernetes.io", own),
        ("nbf", since.into()),
        ("sub", format!("system:serviceaccount:{namespace}:{account}").into()),
    ]))
}

/// What stands for a signature: a hash with a key that everyone can read.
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

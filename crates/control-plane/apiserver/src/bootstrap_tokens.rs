//! The bootstrap token authenticator, used by nodes that join the cluster.
//!
//! Models plugin/pkg/auth/authenticator/token/bootstrap. A token is a Secret in kube-system.

use super::cache::WatchCache;
use orrery_api::bootstrap::{self, Terms, Token};
use orrery_api::rpc::Subject;
use orrery_api::{Key, Resource, Str};
use orrery_sim::Time;

/// Authenticates a token such as `abcdef.0123456789abcdef`. Returns `None` if it is unknown,
/// expired or not usable for authentication.
pub(crate) fn authenticate(cache: &WatchCache, token: &str, now: Time) -> Option<Subject> {
    let token = Token::parse(token)?;
    let key = Key::new("kube-system", &bootstrap::name_of(&token.id));
    let secret = cache.get(Resource::SECRETS, &key)?.to_value();
    let is_match =
        secret.at("type").text() == bootstrap::TYPE && Token::from_secret(&secret)? == token;
    let terms = Terms::from_secret(&secret);
    let base_group = [Str::new_static("system:bootstrappers")].into_iter();
    (is_match && terms.allow("authentication", now)).then(|| Subject {
        user: format!("system:bootstrap:{}", token.id).into(),
        groups: base_group.chain(terms.groups.iter().map(Str::from)).collect(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::{Object, Value, base64};

    #[test]
    fn token_is_valid_until_it_expires() {
        let data = [
            ("auth-extra-groups", "system:bootstrappers:a,system:bootstrappers:b"),
            ("expiration", "1970-01-01T01:00:00Z"),
            ("token-id", "abcdef"),
            ("token-secret", "0123456789abcdef"),
            ("usage-bootstrap-authentication", "true"),
        ];
        let data = data.map(|(key, text)| (key, Value::from(base64::encode(text.as_bytes()))));
        let meta = [("name", "bootstrap-token-abcdef".into()), ("namespace", "kube-system".into())];
        let secret = Value::map([
            ("metadata", Value::map(meta)),
            ("type", "bootstrap.kubernetes.io/token".into()),
            ("data", Value::map(data)),
        ]);
        let mut cache = WatchCache::default();
        cache.insert(Object::load(Resource::SECRETS, &secret));
        let subject_at = |token: &str, secs| authenticate(&cache, token, Time::from_secs(secs));
        let found = subject_at("abcdef.0123456789abcdef", 3_599).expect("the token is valid");
        assert_eq!((found.user.as_str(), found.groups.len()), ("system:bootstrap:abcdef", 3));
        assert_eq!(subject_at("abcdef.0123456789abcdef", 3_600), None);
        for wrong in ["abcdef.0123456789abcdeg", "abcdeg.0123456789abcdef", "abcdef", ""] {
            assert_eq!(subject_at(wrong, 1), None, "{wrong}");
        }
    }
}

//! Bootstrap tokens, which authenticate a node that joins the cluster.
//!
//! Models cluster-bootstrap/token/{api,util}. A token is a Secret in `kube-system`: kubeadm creates
//! it, the apiserver authenticates requests with it, and controllers sign with it and delete it
//! once it expires.

use super::{Timestamp, Value, base64, parse_rfc3339};
use orrery_sim::{Rng, Time};

/// The Secret type of bootstrap tokens.
pub const TYPE: &str = "bootstrap.kubernetes.io/token";

/// A bootstrap token, written as `id.secret`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Token {
    /// The public token ID.
    pub id: String,
    pub secret: String,
}

/// The description, expiration, usages and extra groups of a bootstrap token.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Terms {
    /// A free-form description by the token's creator.
    pub description: String,
    /// The expiration time; `None` if the token never expires.
    pub expires: Option<Time>,
    /// The allowed usages, such as `signing`.
    pub usages: Vec<String>,
    /// The extra groups that the token authenticates as (`auth-extra-groups`).
    pub groups: Vec<String>,
}

/// Returns the name of the Secret for the token `id`.
pub fn name_of(id: &str) -> String {
    format!("bootstrap-token-{id}")
}

/// Returns the decoded value of `key` in a Secret, or an empty string if it is missing.
fn text(secret: &Value, key: &str) -> String {
    let bytes = base64::decode(secret.at_path(&["data", key]).text()).unwrap_or_default();
    String::from_utf8(bytes).unwrap_or_default()
}

impl Token {
    /// Generates a random token.
    pub fn random(rng: &mut Rng) -> Self {
        const LETTERS: &[u8] = b"0123456789abcdefghijklmnopqrstuvwxyz";
        let mut random_string = |count: usize| -> String {
            let letter = |_| char::from(LETTERS[rng.below(LETTERS.len() as u64) as usize]);
            (0..count).map(letter).collect()
        };
        Self { id: random_string(6), secret: random_string(16) }
    }

    /// Parses a token of the form `id.secret`.
    pub fn parse(text: &str) -> Option<Self> {
        let (id, secret) = text.split_once('.')?;
        let is_part = |part: &str, len| {
            part.len() == len && part.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit())
        };
        (is_part(id, 6) && is_part(secret, 16))
            .then(|| Self { id: id.to_owned(), secret: secret.to_owned() })
    }

    /// Reads the token from a Secret; `None` if the ID or the secret is missing.
    pub fn from_secret(secret: &Value) -> Option<Self> {
        let [id, secret] = ["token-id", "token-secret"].map(|key| text(secret, key));
        (!id.is_empty() && !secret.is_empty()).then_some(Self { id, secret })
    }

    /// Returns the YAML manifest of the token's Secret.
    pub fn manifest(&self, terms: &Terms) -> String {
        let mut data = vec![("auth-extra-groups", terms.groups.join(","))];
        data.push(("description", terms.description.clone()));
        data.extend(terms.expires.map(|at| ("expiration", Timestamp::at(at).to_string())));
        data.push(("token-id", self.id.clone()));
        data.push(("token-secret", self.secret.clone()));
        let usage = |usage: &String| match usage.as_str() {
            "signing" => "usage-bootstrap-signing",
            _ => "usage-bootstrap-authentication",
        };
        data.extend(terms.usages.iter().map(|it| (usage(it), "true".to_owned())));
        let data = data.iter().filter(|(_, text)| !text.is_empty());
        let data: String = data
            .map(|(key, text)| format!("  {key}: {}\n", base64::encode(text.as_bytes())))
            .collect();
        format!(
            "apiVersion: v1\nkind: Secret\nmetadata:\n  name: {}\n  namespace: kube-system\ntype: \
             {TYPE}\ndata:\n{data}",
            name_of(&self.id)
        )
    }
}

impl std::fmt::Display for Token {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}.{}", self.id, self.secret)
    }
}

impl Terms {
    /// Reads the terms from a token's Secret.
    pub fn from_secret(secret: &Value) -> Self {
        let usages = ["authentication", "signing"].into_iter();
        let usages = usages.filter(|it| text(secret, &format!("usage-bootstrap-{it}")) == "true");
        let expires = parse_rfc3339(&text(secret, "expiration"));
        let groups = text(secret, "auth-extra-groups");
        Self {
            description: text(secret, "description"),
            expires: expires.and_then(|at| u64::try_from(at).ok()).map(Time::from_micros),
            usages: usages.map(str::to_owned).collect(),
            groups: groups.split(',').filter(|it| !it.is_empty()).map(str::to_owned).collect(),
        }
    }

    /// Returns whether the token allows `usage` and has not expired at `now`.
    pub fn allow(&self, usage: &str, now: Time) -> bool {
        self.usages.iter().any(|allowed| allowed == usage) && self.expires.is_none_or(|at| at > now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_round_trip_and_expire() {
        let token = Token::random(&mut Rng::new(1));
        assert_eq!(Token::parse(&token.to_string()), Some(token));
        for invalid in
            ["", ".", "abcdef", "abcdef.0123456789abcde", "ABCDEF.0123456789abcdef", "é.é"]
        {
            assert_eq!(Token::parse(invalid), None, "{invalid}");
        }
        let terms = Terms {
            description: String::new(),
            expires: Some(Time::from_secs(1_000)),
            usages: vec!["signing".to_owned()],
            groups: Vec::new(),
        };
        let allows = |usage: &str, secs| terms.allow(usage, Time::from_secs(secs));
        assert!(
            allows("signing", 999) && !allows("signing", 1_000) && !allows("authentication", 999)
        );
        assert_eq!(Token::from_secret(&Value::Null), None);
    }
}

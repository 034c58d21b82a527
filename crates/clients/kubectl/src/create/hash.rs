//! `--append-hash`: appends a content hash to the name of a ConfigMap or Secret.
//!
//! Models kubectl/pkg/util/hash/hash.go. The same data always yields the same name, whichever tool
//! creates it. Changed data yields a new name, which rolls the pods that reference it.

use sha2::{Digest, Sha256};

use crate::flags::{Flag, Flags};
use orrery_api::{Fields, Resource, Value};

pub const FLAG: Flag = Flag::switch("append-hash", "Add a hash of its content to its name.");

/// The number of hash characters in a name.
const LENGTH: usize = 10;

/// Appends the hash to the object's name if `--append-hash` is set.
pub fn append_if_requested(flags: &Flags, resource: Resource, mut value: Value) -> Value {
    if flags.is_on("append-hash") {
        let name = value.at_path(&["metadata", "name"]).text();
        let name = format!("{name}-{}", hash(resource, &value));
        *value.entry_path(&["metadata", "name"]) = name.into();
    }
    value
}

fn hash(resource: Resource, value: &Value) -> String {
    let data = value.at("data");
    let mut content = Value::map([
        ("data", if data.is_null() { Fields::new().into() } else { data.clone() }),
        ("kind", resource.info().kind.into()),
        ("name", value.at_path(&["metadata", "name"]).clone()),
    ]);
    if resource == Resource::SECRETS {
        *content.entry("type") = value.at("type").text().into();
    }
    if !value.at("binaryData").is_null() {
        *content.entry("binaryData") = value.at("binaryData").clone();
    }
    digest(&content)
}

/// Returns the name suffix for `content`.
pub fn digest(content: &Value) -> String {
    let digest = Sha256::digest(content.to_json());
    let digits = digest.iter().flat_map(|byte| [byte >> 4, byte & 15]).take(LENGTH);
    // These are hex digits, with 0, 1, 3, a and e replaced so that the hash cannot spell words.
    digits.map(|digit| char::from(b"gh2k456789mbcdtf"[usize::from(digit)])).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::Str;

    #[track_caller]
    fn check(resource: Resource, data: &[&str], expected: &str) {
        let data: Fields = data.iter().map(|key| (Str::from(*key), "".into())).collect();
        let meta = Value::map([("name", "".into())]);
        let value =
            Value::map([("metadata", meta), ("data", data.into()), ("type", "my-type".into())]);
        assert_eq!(hash(resource, &value), expected);
    }

    #[test]
    fn hashes_match_upstream() {
        check(Resource::CONFIGMAPS, &[], "42745tchd9");
        check(Resource::CONFIGMAPS, &["one"], "9g67k2htb6");
        check(Resource::SECRETS, &[], "t75bgf6ctb");
        check(Resource::SECRETS, &["one"], "74bd68bm66");
    }
}

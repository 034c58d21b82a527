//! `--write-out=json`: protobuf responses as Go's encoding/json prints them.
//!
//! Models etcdctl/ctlv3/command/printer_json.go. Fields keep their message order, and `omitempty`
//! fields are left out when empty.

use super::print::KvOptions;
use super::replay::Header;
use orrery_api::{Stored, Value, base64};
use orrery_etcd::MemberInfo;
use orrery_etcd::mvcc::{KeyValue, OpResult, StoredValue};

/// A JSON object builder.
#[derive(Default)]
pub(crate) struct Json(String);

impl Json {
    pub(crate) fn new() -> Self {
        Self::default()
    }

    /// Adds a field whose value is already JSON.
    #[must_use]
    pub(crate) fn raw(mut self, name: &str, value: impl std::fmt::Display) -> Self {
        let comma = if self.0.is_empty() { "" } else { "," };
        self.0.push_str(&format!("{comma}\"{name}\":{value}"));
        self
    }

    /// Adds a number or boolean, unless it is zero or false.
    #[must_use]
    pub(crate) fn nonzero<T: std::fmt::Display + Default + PartialEq>(
        self,
        name: &str,
        value: T,
    ) -> Self {
        if value == T::default() { self } else { self.raw(name, value) }
    }

    /// Adds a string, unless it is empty.
    #[must_use]
    pub(crate) fn text(self, name: &str, value: &str) -> Self {
        if value.is_empty() { self } else { self.raw(name, string(value)) }
    }

    /// Adds an array, unless it is empty.
    #[must_use]
    pub(crate) fn list(self, name: &str, values: &[String]) -> Self {
        if values.is_empty() { self } else { self.raw(name, list(values)) }
    }

    /// Returns the finished object.
    pub(crate) fn object(self) -> String {
        format!("{{{}}}", self.0)
    }

    /// Returns the finished object followed by a newline.
    pub(crate) fn line(self) -> String {
        self.object() + "\n"
    }
}

/// Encodes a JSON string.
pub(crate) fn string(text: &str) -> String {
    Value::from(text).to_json()
}

/// Joins encoded values into a JSON array.
pub(crate) fn list(values: &[String]) -> String {
    format!("[{}]", values.join(","))
}

/// Starts an object with the header's fields inline.
pub(crate) fn header_fields(header: &Header) -> Json {
    Json::new()
        .nonzero("cluster_id", header.cluster)
        .nonzero("member_id", header.member)
        .nonzero("revision", header.revision)
        .nonzero("raft_term", header.term)
}

/// Starts an object with a `header` field.
pub(crate) fn with_header(header: &Header) -> Json {
    Json::new().raw("header", header_fields(header).object())
}

/// Encodes a key-value.
pub(crate) fn kv(kv: &KeyValue<Stored>, keys_only: bool) -> String {
    let value = if keys_only { String::new() } else { kv.value.text() };
    Json::new()
        .text("key", &base64::encode_text(&kv.key))
        .nonzero("create_revision", kv.create_revision)
        .nonzero("mod_revision", kv.mod_revision)
        .nonzero("version", kv.version)
        .text("value", &base64::encode_text(&value))
        .nonzero("lease", kv.lease)
        .object()
}

/// Encodes a member.
pub(crate) fn member(member: &MemberInfo) -> String {
    let urls = |urls: &[orrery_etcd::rpc::Text]| urls.iter().map(|url| string(url)).collect();
    let peers: Vec<String> = urls(&member.peer_urls);
    let clients: Vec<String> = urls(&member.client_urls);
    Json::new()
        .nonzero("ID", member.id)
        .text("name", &member.name)
        .list("peerURLs", &peers)
        .list("clientURLs", &clients)
        .nonzero("isLearner", member.is_learner)
        .object()
}

/// Encodes the response to one transaction operation.
pub(crate) fn response(result: &OpResult<Stored>, header: &Header, parts: KvOptions) -> String {
    let inner =
        Json::new().raw("header", Json::new().nonzero("revision", header.revision).object());
    let (name, inner) = match result {
        OpResult::Ranged(found) => {
            let kvs: Vec<String> =
                found.kvs.iter().map(|found| kv(found, parts.keys_only)).collect();
            let inner = inner.list("kvs", &kvs).nonzero("more", found.more);
            ("response_range", inner.nonzero("count", found.count))
        }
        OpResult::Put(_) => ("response_put", inner),
        OpResult::Deleted(deleted) => {
            ("response_delete_range", inner.nonzero("deleted", deleted.len()))
        }
    };
    let inner = Json::new().raw(name, inner.object());
    Json::new().raw("Response", inner.object()).object()
}

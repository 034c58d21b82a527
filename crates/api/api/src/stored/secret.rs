//! A Secret as the apiserver stores it: in protobuf, which holds the values without base64.
//!
//! Models the field numbers of core/v1 and runtime.Unknown. Departure: owner references,
//! finalizers and managed fields are left out.

use crate::{Value, base64, bytes, parse_rfc3339};

fn varint(mut number: u64) -> Vec<u8> {
    let mut all = Vec::new();
    while number >= 0x80 {
        all.push(number as u8 | 0x80);
        number >>= 7;
    }
    all.push(number as u8);
    all
}

/// Encodes a string, bytes or a message.
fn field(number: u8, content: &[u8]) -> Vec<u8> {
    [&[number << 3 | 2][..], &varint(content.len() as u64), content].concat()
}

/// Encodes a map, with `bytes_of` for its values.
fn entries(number: u8, map: &Value, bytes_of: fn(&str) -> Vec<u8>) -> Vec<u8> {
    let all = map.as_map().into_iter().flat_map(|map| map.iter()).map(|(key, value)| {
        field(number, &[field(1, key.as_bytes()), field(2, &bytes_of(value.text()))].concat())
    });
    all.flatten().collect()
}

/// Returns the stored bytes of a Secret, as text.
pub(super) fn encode(secret: &Value) -> String {
    let meta = secret.at("metadata");
    let text = |number: u8, value: &Value| field(number, value.text().as_bytes());
    let created = parse_rfc3339(meta.at("creationTimestamp").text()).unwrap_or(0) / 1_000_000;
    let metadata = [
        text(1, meta.at("name")),
        text(2, meta.at("generateName")),
        text(3, meta.at("namespace")),
        field(4, &[]),
        text(5, meta.at("uid")),
        field(6, &[]),
        vec![7 << 3, 0],
        field(8, &[vec![1 << 3], varint(created as u64), vec![2 << 3, 0]].concat()),
        entries(11, meta.at("labels"), |text| text.into()),
        entries(12, meta.at("annotations"), |text| text.into()),
    ];
    let object = [
        field(1, &metadata.concat()),
        entries(2, secret.at("data"), |text| base64::decode(text).unwrap_or_default()),
        text(3, secret.at("type")),
    ];
    let kind = field(1, &[field(1, b"v1"), field(2, b"Secret")].concat());
    let all = [b"k8s\0".to_vec(), kind, field(2, &object.concat()), field(3, &[]), field(4, &[])];
    bytes::to_text(&all.concat())
}

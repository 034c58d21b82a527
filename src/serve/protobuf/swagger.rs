//! Encodes the `/openapi/v2` document as protobuf, the only form in which kubectl reads it. kubectl
//! needs it for types that it cannot leave to the server, such as the items of a `List`.
//!
//! Models gnostic's openapiv2/OpenAPIv2.proto, limited to types and their fields. Paths are
//! omitted, because kubectl reads them from `/openapi/v3`.

use orrery_api::{Fields, HttpRequest, Str, Value};

/// The `Accept` value that requests the protobuf form.
const ACCEPT_PROTOBUF: &str = "application/com.github.proto-openapi.spec.v2@v1.0+protobuf";
/// The response's `Content-Type`. It differs because Go's media type parser rejects `@`.
const MEDIA_TYPE: &str = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

/// Rewrites a request for the protobuf document into one for JSON. Returns whether it did.
pub(crate) fn rewrite_accept(request: &mut HttpRequest) -> bool {
    if request.path != "/openapi/v2" {
        return false;
    }
    let mut headers = request.headers.iter_mut();
    let accept = headers.find(|(name, value)| name == "accept" && value.contains(ACCEPT_PROTOBUF));
    accept.map(|(_, value)| *value = Str::new_static("application/json")).is_some()
}

/// Encodes a document and returns its media type and bytes.
pub(crate) fn encode(document: &Value) -> (&'static str, Vec<u8>) {
    let mut out = Vec::new();
    text(&mut out, 1, document.at("swagger").text());
    let mut info = Vec::new();
    text(&mut info, 1, document.at_path(&["info", "title"]).text());
    text(&mut info, 2, document.at_path(&["info", "version"]).text());
    bytes(&mut out, 2, &info);
    bytes(&mut out, 8, &[]);
    bytes(&mut out, 9, &encode_map(document.at("definitions"), encode_schema));
    (MEDIA_TYPE, out)
}

/// Encodes each entry of a map as a message with a name and a value.
fn encode_map(map: &Value, value: fn(&Value) -> Vec<u8>) -> Vec<u8> {
    let mut out = Vec::new();
    for (name, inner) in map.as_map().into_iter().flat_map(Fields::iter) {
        bytes(&mut out, 1, &encode_pair(name, &value(inner)));
    }
    out
}

fn encode_pair(name: &str, value: &[u8]) -> Vec<u8> {
    let mut out = Vec::new();
    text(&mut out, 1, name);
    bytes(&mut out, 2, value);
    out
}

fn encode_schema(value: &Value) -> Vec<u8> {
    let mut out = Vec::new();
    for (name, inner) in value.as_map().into_iter().flat_map(Fields::iter) {
        match name.as_str() {
            "$ref" => text(&mut out, 1, inner.text()),
            "format" => text(&mut out, 2, inner.text()),
            "description" => text(&mut out, 4, inner.text()),
            "required" => inner.items().iter().for_each(|item| text(&mut out, 19, item.text())),
            "enum" => inner.items().iter().for_each(|item| bytes(&mut out, 20, &encode_any(item))),
            "additionalProperties" if inner.as_map().is_none() => {
                bytes(&mut out, 21, &[2 << 3, u8::from(inner.as_bool() == Some(true))]);
            }
            "additionalProperties" => bytes(&mut out, 21, &wrapped(&encode_schema(inner))),
            "type" => bytes(&mut out, 22, &wrapped(inner.text().as_bytes())),
            "items" => bytes(&mut out, 23, &wrapped(&encode_schema(inner))),
            "properties" => bytes(&mut out, 25, &encode_map(inner, encode_schema)),
            name if name.starts_with("x-") => {
                bytes(&mut out, 31, &encode_pair(name, &encode_any(inner)))
            }
            _ => {}
        }
    }
    out
}

/// Encodes a message whose field 1 is `inner`.
fn wrapped(inner: &[u8]) -> Vec<u8> {
    let mut out = Vec::new();
    bytes(&mut out, 1, inner);
    out
}

/// Encodes an `Any` message. Its field holds YAML, of which JSON is a subset.
fn encode_any(value: &Value) -> Vec<u8> {
    let mut out = Vec::new();
    text(&mut out, 2, &value.to_json());
    out
}

fn text(out: &mut Vec<u8>, number: u32, text: &str) {
    bytes(out, number, text.as_bytes());
}

fn bytes(out: &mut Vec<u8>, number: u32, bytes: &[u8]) {
    write_varint(out, u64::from(number) << 3 | 2);
    write_varint(out, bytes.len() as u64);
    out.extend_from_slice(bytes);
}

fn write_varint(out: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::serve::protobuf::wire::{Reader, WireValue};
    use orrery_manifest::parse_json;

    /// Returns the fields found by following a path of field numbers.
    fn find<'a>(bytes: &'a [u8], path: &[u32]) -> Vec<&'a [u8]> {
        let Some((number, rest)) = path.split_first() else { return vec![bytes] };
        let fields = Reader::new(bytes).map(Result::unwrap).filter(|(at, _)| at == number);
        let inner = |(_, content): (u32, WireValue<'a>)| find(content.bytes().unwrap(), rest);
        fields.flat_map(inner).collect()
    }

    #[test]
    fn document_is_encoded_as_protobuf() {
        let text = r##"{"swagger":"2.0","info":{"title":"K","version":"v1"},"paths":{"/x":{}},
            "definitions":{"a.B":{"type":"object","description":"A b.","required":["c"],"properties":{
            "c":{"type":"array","items":{"$ref":"#/definitions/a.C"},"x-kind":["n"]},
            "m":{"type":"object","additionalProperties":{"type":"string"}}}}}}"##;
        let (_, out) = encode(&parse_json(text).unwrap());
        let check = |path: &[u32], expected: &[&str]| {
            let found = find(&out, path).into_iter().map(|text| str::from_utf8(text).unwrap());
            assert_eq!(found.collect::<Vec<_>>(), expected, "{path:?}");
        };
        check(&[1], &["2.0"]);
        check(&[2, 2], &["v1"]);
        check(&[9, 1, 1], &["a.B"]);
        check(&[9, 1, 2, 22, 1], &["object"]);
        check(&[9, 1, 2, 19], &["c"]);
        check(&[9, 1, 2, 4], &["A b."]);
        check(&[9, 1, 2, 25, 1, 1], &["c", "m"]);
        check(&[9, 1, 2, 25, 1, 2, 23, 1, 1], &["#/definitions/a.C"]);
        check(&[9, 1, 2, 25, 1, 2, 31, 1], &["x-kind"]);
        check(&[9, 1, 2, 25, 1, 2, 31, 2, 2], &["[\"n\"]"]);
        check(&[9, 1, 2, 25, 1, 2, 21, 1, 22, 1], &["string"]);
    }
}

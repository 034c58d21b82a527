//! Decodes protobuf request bodies to JSON for the simulated apiserver.
//!
//! Go clients send built-in kinds as protobuf by default, and also accept JSON responses. Models
//! apimachinery/pkg/runtime/serializer/protobuf with the messages of generated.proto.
//!
//! `messages.txt` has one message per line: its name, its kind (`GROUP/VERSION/KIND` or `-`), and
//! its fields as `name:type@numbers`. The numbers are the path of field numbers to the field; there
//! are several where JSON inlines a nested message. A trailing `*` marks a Go pointer, whose zero
//! value is significant. The types are:
//!
//! - `s` string, `b` boolean, `i` integer, `d` double, `y` bytes;
//! - `t` Time, `m` MicroTime, `q` Quantity, `n` IntOrString;
//! - `a` raw JSON, `e` a message that wraps a list of strings, `=M` the message `M`;
//! - `|M` the one field of the message `M` that is set;
//! - `[x` a list of `x`, `{x` a map of `x`.
//!
//! Invariant: no input causes a panic, recursion deeper than [`DEPTH_MAX`], or output larger than a
//! bounded multiple of its length.

mod messages;
pub(super) mod swagger;
mod wire;

use messages::{Cardinality, FieldEntry, FieldType, MessageFields, ValueType};
use orrery_api::Value;
use wire::{Reader, WireValue};

/// The prefix of every protobuf-encoded object.
const MAGIC: &[u8] = b"k8s\0";
/// The maximum nesting depth of messages.
const DEPTH_MAX: usize = 64;

/// A decoding error message.
pub(super) type DecodeError = &'static str;

/// Decodes a `runtime.Unknown` envelope and the object inside it.
pub(super) fn decode(bytes: &[u8]) -> Result<Value, DecodeError> {
    let bytes = bytes.strip_prefix(MAGIC).ok_or("the body is not a protobuf object")?;
    let mut api_version = String::new();
    let mut kind = String::new();
    let mut raw = &[][..];
    for field in Reader::new(bytes) {
        match field? {
            (1, WireValue::Bytes(meta)) => {
                for field in Reader::new(meta) {
                    match field? {
                        (1, WireValue::Bytes(text)) => api_version = wire::text(text)?,
                        (2, WireValue::Bytes(text)) => kind = wire::text(text)?,
                        _ => {}
                    }
                }
            }
            (2, WireValue::Bytes(bytes)) => raw = bytes,
            _ => {}
        }
    }
    let slots =
        messages::by_kind(&api_version, &kind).ok_or("no protobuf message for this kind")?;
    let mut value = decode_message(slots, raw, 0)?;
    *value.entry("apiVersion") = api_version.into();
    *value.entry("kind") = kind.into();
    Ok(value)
}

fn decode_message(
    slots: &'static MessageFields,
    bytes: &[u8],
    depth: usize,
) -> Result<Value, DecodeError> {
    let mut value = Value::map::<&str, 0>([]);
    decode_fields(&mut value, slots, bytes, depth)?;
    Ok(value)
}

/// Decodes the fields of a message into `value`.
fn decode_fields(
    value: &mut Value,
    slots: &'static MessageFields,
    bytes: &[u8],
    depth: usize,
) -> Result<(), DecodeError> {
    if depth == DEPTH_MAX {
        return Err("messages are nested too deeply");
    }
    for field in Reader::new(bytes) {
        let (number, content) = field?;
        match slots.get(&number) {
            Some(FieldEntry::Inline(slots)) => {
                decode_fields(value, slots, content.bytes()?, depth + 1)?
            }
            Some(FieldEntry::Field(name, shape)) => {
                decode_field(value, name, shape, &content, depth)?
            }
            // Unknown fields, such as those of newer versions, are ignored.
            None => {}
        }
    }
    Ok(())
}

fn decode_field(
    value: &mut Value,
    name: &'static str,
    shape: &'static FieldType,
    content: &WireValue<'_>,
    depth: usize,
) -> Result<(), DecodeError> {
    match shape.cardinality {
        Cardinality::One => {
            let decoded = decode_value(shape.kind, content, depth)?;
            if !decoded.is_null() && (shape.pointer || !is_zero(&decoded)) {
                *value.entry(name) = decoded;
            }
        }
        Cardinality::List => {
            let item = decode_value(shape.kind, content, depth)?;
            value.entry(name).make_list().push(item);
        }
        Cardinality::Map => {
            let mut key = String::new();
            let mut item = None;
            for field in Reader::new(content.bytes()?) {
                match field? {
                    (1, content) => key = wire::text(content.bytes()?)?,
                    (2, content) => item = Some(decode_value(shape.kind, &content, depth)?),
                    _ => {}
                }
            }
            let item = item.unwrap_or_else(|| "".into());
            value.entry(name).make_map().insert(key, item);
        }
    }
    Ok(())
}

fn decode_value(
    kind: ValueType,
    content: &WireValue<'_>,
    depth: usize,
) -> Result<Value, DecodeError> {
    Ok(match kind {
        ValueType::String => wire::text(content.bytes()?)?.into(),
        ValueType::Bool => Value::Bool(content.number()? != 0),
        ValueType::Int => Value::Int(content.number()?),
        ValueType::Double => wire::double(content)?,
        ValueType::Bytes => orrery_api::base64::encode(content.bytes()?).into(),
        ValueType::Time => wire::time(content.bytes()?, false)?,
        ValueType::MicroTime => wire::time(content.bytes()?, true)?,
        ValueType::Quantity => wire::quantity(content.bytes()?)?,
        ValueType::IntOrString => wire::int_or_string(content.bytes()?)?,
        ValueType::Json => wire::json(content.bytes()?)?,
        ValueType::StringList => wire::string_list(content.bytes()?)?,
        ValueType::Message(name) => match messages::by_name(name) {
            Some(slots) => decode_message(slots, content.bytes()?, depth + 1)?,
            None => Value::Null,
        },
        ValueType::Union(name) => {
            let message = decode_value(ValueType::Message(name), content, depth)?;
            let last = message.as_map().and_then(|fields| fields.iter().next_back());
            last.map(|(_, value)| value.clone()).unwrap_or_default()
        }
    })
}

/// Returns whether Go omits this value from JSON when the field is not a pointer.
fn is_zero(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Bool(flag) => !flag,
        Value::Int(number) => *number == 0,
        Value::Float(_) => false,
        Value::Str(text) => text.is_empty(),
        Value::List(items) => items.is_empty(),
        Value::Map(fields) => fields.is_empty(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Encodes a length-delimited field.
    fn field(number: u8, bytes: &[u8]) -> Vec<u8> {
        let mut out = vec![number << 3 | 2, u8::try_from(bytes.len()).unwrap()];
        out.extend(bytes);
        out
    }

    fn object(api_version: &str, kind: &str, raw: &[u8]) -> Vec<u8> {
        let meta = [field(1, api_version.as_bytes()), field(2, kind.as_bytes())].concat();
        [MAGIC.to_vec(), field(1, &meta), field(2, raw)].concat()
    }

    #[test]
    fn objects_become_json() {
        let check = |api_version: &str, kind: &str, raw: Vec<u8>, expected: &str| {
            let value = decode(&object(api_version, kind, &raw)).unwrap();
            assert_eq!(value.to_json(), expected, "{kind}");
        };
        let meta = field(1, &[field(1, b"cm"), field(3, b""), field(8, b"")].concat());
        let data = field(2, &[field(1, b"a"), field(2, b"b")].concat());
        check("v1", "ConfigMap", [meta, data].concat(), {
            r#"{"apiVersion":"v1","data":{"a":"b"},"kind":"ConfigMap","metadata":{"name":"cm"}}"#
        });
        let secret = field(2, &[field(1, b"k"), field(2, &[0xff])].concat());
        check("v1", "Secret", secret, {
            r#"{"apiVersion":"v1","data":{"k":"/w=="},"kind":"Secret"}"#
        });
        // A volume is two messages but one JSON object, and an empty pointer field is kept.
        let volume = [field(1, b"v"), field(2, &field(2, b""))].concat();
        check("v1", "Pod", field(2, &field(1, &volume)), {
            r#"{"apiVersion":"v1","kind":"Pod","spec":{"volumes":[{"emptyDir":{},"name":"v"}]}}"#
        });
        // Zero replicas are kept, because the Go field is a pointer.
        check("apps/v1", "Deployment", field(2, &[1 << 3, 0]), {
            r#"{"apiVersion":"apps/v1","kind":"Deployment","spec":{"replicas":0}}"#
        });
        check("v1", "DeleteOptions", [vec![1 << 3, 5], field(4, b"Orphan")].concat(), {
            "{\"apiVersion\":\"v1\",\"gracePeriodSeconds\":5,\"kind\":\"DeleteOptions\",\
             \"propagationPolicy\":\"Orphan\"}"
        });
    }

    #[test]
    fn definitions_keep_their_schemas_and_subresources() {
        let nested = |tag: [u8; 2], bytes: &[u8]| [&tag[..], &field(0, bytes)[1..]].concat();
        let items = nested([0xc2, 1], &field(1, &field(5, b"string")));
        let additional = nested([0xf2, 1], &[1 << 3, 0]);
        let schema = [items, additional, field(8, &field(1, b"0"))].concat();
        let version = [field(4, &field(1, &schema)), field(5, &field(1, b""))].concat();
        let spec = field(2, &field(7, &version));
        let value = decode(&object("apiextensions.k8s.io/v1", "CustomResourceDefinition", &spec));
        let expected = r#"[{"schema":{"openAPIV3Schema":{"additionalProperties":false,"default":0,
            "items":{"type":"string"}}},"subresources":{"status":{}}}]"#;
        let expected = orrery_manifest::parse_json(expected).unwrap();
        assert_eq!(*value.unwrap().at_path(&["spec", "versions"]), expected);
    }

    #[test]
    fn invalid_input_is_rejected() {
        assert!(decode(b"{}").is_err());
        assert!(decode(&object("v1", "Nope", &[])).is_err());
        assert!(decode(&object("v1", "Pod", &[0x0a, 0xff, 0xff])).is_err());
        assert!(decode(&object("v1", "Pod", &[0xff; 30])).is_err());
    }

    #[test]
    fn non_finite_numbers_are_rejected() {
        let maximum = |number: f64| {
            // spec.versions[].schema.openAPIV3Schema.maximum.
            let schema = [&[9 << 3 | 1], &number.to_le_bytes()[..]].concat();
            let version = field(4, &field(1, &schema));
            let spec = field(2, &field(7, &version));
            decode(&object("apiextensions.k8s.io/v1", "CustomResourceDefinition", &spec))
        };
        assert!(maximum(1.5).unwrap().to_json().contains(r#""maximum":1.5"#));
        assert!(maximum(f64::NAN).is_err() && maximum(f64::INFINITY).is_err());
    }

    proptest::proptest! {
        /// Fuzzes the decoder with arbitrary bytes, also nested inside message fields.
        #[test]
        fn arbitrary_bytes_do_not_panic(kind in 0..4_usize, raw: Vec<u8>, nested in 0..40_usize) {
            let kind = ["Pod", "ConfigMap", "Secret", "Status"][kind];
            let wrap = |bytes: Vec<u8>| match bytes.len() < 120 {
                true => field(2, &bytes),
                false => bytes,
            };
            let bytes = (0..nested).fold(raw, |bytes, _| wrap(bytes));
            let meta = field(1, &[field(1, b"v1"), field(2, kind.as_bytes())].concat());
            // Any result is fine as long as decoding returns.
            _ = decode(&[MAGIC.to_vec(), meta, wrap(bytes)].concat());
        }
    }

    #[test]
    fn all_referenced_messages_exist() {
        messages::check();
    }
}

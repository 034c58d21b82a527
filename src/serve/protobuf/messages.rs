//! Parses `messages.txt`, the table of protobuf message definitions.

use std::collections::BTreeMap;
use std::sync::LazyLock;

/// The fields of a message, by field number.
pub(super) type MessageFields = BTreeMap<u32, FieldEntry>;

/// The meaning of one field number.
#[derive(Debug)]
pub(super) enum FieldEntry {
    /// A field with its JSON name.
    Field(&'static str, FieldType),
    /// A nested message whose fields are inlined in JSON.
    Inline(MessageFields),
}

#[derive(Debug)]
pub(super) struct FieldType {
    pub cardinality: Cardinality,
    /// The type of the value, or of each item.
    pub kind: ValueType,
    /// Whether the Go field is a pointer, so that its zero value is kept.
    pub pointer: bool,
}

/// Whether a field is singular, repeated or a map.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Cardinality {
    One,
    List,
    Map,
}

/// The type of a single value.
#[derive(Clone, Copy, Debug)]
pub(super) enum ValueType {
    String,
    Bool,
    Int,
    Double,
    Bytes,
    /// A `metav1.Time`, with second precision.
    Time,
    /// A `metav1.MicroTime`, with microsecond precision.
    MicroTime,
    Quantity,
    IntOrString,
    /// A message that wraps raw JSON.
    Json,
    /// A message that wraps a list of strings.
    StringList,
    /// Another message, by name.
    Message(&'static str),
    /// A message that JSON represents by the field that is set, or by the last in name order.
    Union(&'static str),
}

struct Messages {
    by_name: BTreeMap<&'static str, MessageFields>,
    kinds: BTreeMap<&'static str, &'static str>,
}

/// The table, parsed on first use.
static MESSAGES: LazyLock<Messages> = LazyLock::new(|| {
    let mut messages = Messages { by_name: BTreeMap::new(), kinds: BTreeMap::new() };
    for line in include_str!("messages.txt").lines() {
        let mut tokens = line.split(' ');
        let name = tokens.next().unwrap_or_default();
        let kind = tokens.next().unwrap_or_default();
        if kind != "-" {
            messages.kinds.insert(kind, name);
        }
        let mut fields = MessageFields::new();
        tokens.for_each(|token| add_field(&mut fields, token));
        messages.by_name.insert(name, fields);
    }
    messages
});

/// Returns the message with this name.
pub(super) fn by_name(name: &str) -> Option<&'static MessageFields> {
    MESSAGES.by_name.get(name)
}

/// Returns the message for a kind. `DeleteOptions` matches any version, because clients send it
/// with the version of the deleted object.
pub(super) fn by_kind(api_version: &str, kind: &str) -> Option<&'static MessageFields> {
    if kind == "DeleteOptions" {
        return by_name("meta.v1.DeleteOptions");
    }
    let key = match api_version.contains('/') {
        true => format!("{api_version}/{kind}"),
        false => format!("/{api_version}/{kind}"),
    };
    MESSAGES.kinds.get(key.as_str()).and_then(|name| by_name(name))
}

/// Parses a field such as `name:s@2.1*` and adds it to `fields`.
fn add_field(fields: &mut MessageFields, token: &'static str) {
    let (name, rest) = token.split_once(':').expect("a field has a type");
    let (ty, path) = rest.split_once('@').expect("a field has a number");
    let (path, pointer) = match path.strip_suffix('*') {
        Some(path) => (path, true),
        None => (path, false),
    };
    let numbers: Vec<u32> =
        path.split('.').map(|number| number.parse().expect("field numbers are integers")).collect();
    let (last, before) = numbers.split_last().expect("a field has a number");
    let mut fields = fields;
    for number in before {
        let entry =
            fields.entry(*number).or_insert_with(|| FieldEntry::Inline(MessageFields::new()));
        fields = match entry {
            FieldEntry::Inline(inner) => inner,
            FieldEntry::Field(..) => unreachable!("{token} is nested in a plain field"),
        };
    }
    fields.insert(*last, FieldEntry::Field(name, parse_type(ty, pointer)));
}

fn parse_type(ty: &'static str, pointer: bool) -> FieldType {
    let (cardinality, ty) = match ty.as_bytes()[0] {
        b'[' => (Cardinality::List, &ty[1..]),
        b'{' => (Cardinality::Map, &ty[1..]),
        _ => (Cardinality::One, ty),
    };
    let kind = match ty.as_bytes()[0] {
        b's' => ValueType::String,
        b'b' => ValueType::Bool,
        b'i' => ValueType::Int,
        b'd' => ValueType::Double,
        b'y' => ValueType::Bytes,
        b't' => ValueType::Time,
        b'm' => ValueType::MicroTime,
        b'q' => ValueType::Quantity,
        b'n' => ValueType::IntOrString,
        b'a' => ValueType::Json,
        b'e' => ValueType::StringList,
        b'|' => ValueType::Union(&ty[1..]),
        _ => ValueType::Message(&ty[1..]),
    };
    FieldType { cardinality, kind, pointer }
}

/// Asserts that every message referenced by a field is in the table.
#[cfg(test)]
pub(super) fn check() {
    fn check_fields(fields: &MessageFields) {
        for entry in fields.values() {
            match entry {
                FieldEntry::Inline(fields) => check_fields(fields),
                FieldEntry::Field(
                    field,
                    FieldType { kind: ValueType::Message(name) | ValueType::Union(name), .. },
                ) => {
                    assert!(by_name(name).is_some(), "{field}: {name}");
                }
                FieldEntry::Field(..) => {}
            }
        }
    }
    MESSAGES.by_name.values().for_each(check_fields);
    assert!(MESSAGES.kinds.len() > 60);
}

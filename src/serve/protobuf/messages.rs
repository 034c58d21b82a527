//! Parses `messages.txt`, the table of protobuf message definitions.

use std::collections::BTreeMap;
use std::sync::LazyLock;

/// The fields of a message, by field number.
pub type Slots = BTreeMap<u32, Slot>;

/// The meaning of one field number.
#[derive(Debug)]
pub enum Slot {
    /// A field with its JSON name.
    Field(&'static str, Shape),
    /// A nested message whose fields are inlined in JSON.
    Within(Slots),
}

#[derive(Debug)]
pub struct Shape {
    pub many: Many,
    /// The type of the value, or of each item.
    pub kind: Kind,
    /// Whether the Go field is a pointer, so that its zero value is kept.
    pub pointer: bool,
}

/// Whether a field is singular, repeated or a map.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Many {
    One,
    List,
    Map,
}

/// The type of a single value.
#[derive(Clone, Copy, Debug)]
pub enum Kind {
    Text,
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
    Texts,
    /// Another message, by name.
    Message(&'static str),
}

struct Messages {
    named: BTreeMap<&'static str, Slots>,
    kinds: BTreeMap<&'static str, &'static str>,
}

/// The table, parsed on first use.
static MESSAGES: LazyLock<Messages> = LazyLock::new(|| {
    let mut messages = Messages { named: BTreeMap::new(), kinds: BTreeMap::new() };
    for line in include_str!("messages.txt").lines() {
        let mut words = line.split(' ');
        let (name, kind) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
        if kind != "-" {
            messages.kinds.insert(kind, name);
        }
        let mut slots = Slots::new();
        words.for_each(|word| add(&mut slots, word));
        messages.named.insert(name, slots);
    }
    messages
});

/// Returns the message with this name.
pub fn named(name: &str) -> Option<&'static Slots> {
    MESSAGES.named.get(name)
}

/// Returns the message for a kind. `DeleteOptions` matches any version, because clients send it
/// with the version of the deleted object.
pub fn of_kind(api_version: &str, kind: &str) -> Option<&'static Slots> {
    if kind == "DeleteOptions" {
        return named("meta.v1.DeleteOptions");
    }
    let key = match api_version.contains('/') {
        true => format!("{api_version}/{kind}"),
        false => format!("/{api_version}/{kind}"),
    };
    MESSAGES.kinds.get(key.as_str()).and_then(|name| named(name))
}

/// Parses a field such as `name:s@2.1*` and adds it to `fields`.
fn add(slots: &mut Slots, word: &'static str) {
    let (name, rest) = word.split_once(':').expect("a field has a type");
    let (ty, path) = rest.split_once('@').expect("a field has a number");
    let (path, pointer) = match path.strip_suffix('*') {
        Some(path) => (path, true),
        None => (path, false),
    };
    let numbers: Vec<u32> =
        path.split('.').map(|number| number.parse().expect("field numbers are integers")).collect();
    let (last, before) = numbers.split_last().expect("a field has a number");
    let mut slots = slots;
    for number in before {
        let slot = slots.entry(*number).or_insert_with(|| Slot::Within(Slots::new()));
        slots = match slot {
            Slot::Within(within) => within,
            Slot::Field(..) => unreachable!("{word} is nested in a plain field"),
        };
    }
    slots.insert(*last, Slot::Field(name, shape(ty, pointer)));
}

fn shape(ty: &'static str, pointer: bool) -> Shape {
    let (many, ty) = match ty.as_bytes()[0] {
        b'[' => (Many::List, &ty[1..]),
        b'{' => (Many::Map, &ty[1..]),
        _ => (Many::One, ty),
    };
    let kind = match ty.as_bytes()[0] {
        b's' => Kind::Text,
        b'b' => Kind::Bool,
        b'i' => Kind::Int,
        b'd' => Kind::Double,
        b'y' => Kind::Bytes,
        b't' => Kind::Time,
        b'm' => Kind::MicroTime,
        b'q' => Kind::Quantity,
        b'n' => Kind::IntOrString,
        b'a' => Kind::Json,
        b'e' => Kind::Texts,
        _ => Kind::Message(&ty[1..]),
    };
    Shape { many, kind, pointer }
}

/// Asserts that every message referenced by a field is in the table.
#[cfg(test)]
pub fn check() {
    fn each(slots: &Slots) {
        for slot in slots.values() {
            match slot {
                Slot::Within(slots) => each(slots),
                Slot::Field(field, Shape { kind: Kind::Message(name), .. }) => {
                    assert!(named(name).is_some(), "{field}: {name}");
                }
                Slot::Field(..) => {}
            }
        }
    }
    MESSAGES.named.values().for_each(each);
    assert!(MESSAGES.kinds.len() > 60);
}

//! Unstructured JSON values: the form of every object outside its Rust struct.
//!
//! Clones share memory. Keys are sorted, which is the order in which kubectl prints them.

use std::sync::Arc;

use smol_str::SmolStr;

pub use super::fields::Fields;

/// A string that clones in constant time: short ones are inline, literals borrowed, long ones
/// shared.
pub type Str = SmolStr;

/// A JSON value.
#[derive(Clone, PartialEq, Debug, Default)]
pub enum Value {
    /// `null`; also returned for a missing field.
    #[default]
    Null,
    Bool(bool),
    Int(i64),
    /// A non-integer number; never NaN or infinite.
    Float(f64),
    Str(Str),
    List(Arc<Vec<Value>>),
    /// A map with sorted keys.
    Map(Arc<Fields>),
}

/// Equality is reflexive because there is no NaN. This lets `Arc` compare a shared map or list by
/// pointer.
impl Eq for Value {}

static NULL: Value = Value::Null;

impl Value {
    /// Returns a static `Null`, to stand in for a missing value.
    pub fn null() -> &'static Self {
        &NULL
    }

    /// Creates a map from `entries`.
    pub fn map<K: Into<Str>, const N: usize>(entries: [(K, Value); N]) -> Self {
        entries.into_iter().map(|(key, value)| (key.into(), value)).collect::<Fields>().into()
    }

    /// Returns the value at `key`; `Null` if this is not a map or has no such key.
    pub fn at(&self, key: &str) -> &Value {
        self.as_map().map_or(&NULL, |fields| fields.at(key))
    }

    /// Returns the value at a path of keys, or `Null` if there is none.
    pub fn at_path(&self, path: &[&str]) -> &Value {
        path.iter().fold(self, |value, key| value.at(key))
    }

    /// Returns the value at `key` mutably, first replacing a non-map with an empty map.
    pub fn entry(&mut self, key: &str) -> &mut Value {
        self.make_map().entry(key)
    }

    /// Returns the value at a path of keys mutably, creating maps along the way.
    pub fn entry_path(&mut self, path: &[&str]) -> &mut Value {
        path.iter().fold(self, |value, key| value.entry(key))
    }

    /// Returns the map mutably, first replacing a non-map with an empty map.
    pub fn make_map(&mut self) -> &mut Fields {
        if !matches!(self, Self::Map(_)) {
            *self = Self::Map(Arc::default());
        }
        let Self::Map(fields) = self else { unreachable!("it was just made a map") };
        Arc::make_mut(fields)
    }

    /// Returns the list mutably, first replacing a non-list with an empty list.
    pub fn make_list(&mut self) -> &mut Vec<Value> {
        if !matches!(self, Self::List(_)) {
            *self = Self::List(Arc::default());
        }
        let Self::List(items) = self else { unreachable!("it was just made a list") };
        Arc::make_mut(items)
    }

    pub fn as_map(&self) -> Option<&Fields> {
        if let Self::Map(fields) = self { Some(fields) } else { None }
    }

    /// Returns the items; empty if this is not a list.
    pub fn items(&self) -> &[Value] {
        if let Self::List(items) = self { items } else { &[] }
    }

    pub fn as_str(&self) -> Option<&str> {
        if let Self::Str(text) = self { Some(text) } else { None }
    }

    /// Returns the string; empty if this is not a string.
    pub fn text(&self) -> &str {
        self.as_str().unwrap_or_default()
    }

    pub fn as_int(&self) -> Option<i64> {
        if let Self::Int(number) = self { Some(*number) } else { None }
    }

    pub fn as_bool(&self) -> Option<bool> {
        if let Self::Bool(flag) = self { Some(*flag) } else { None }
    }

    pub fn is_null(&self) -> bool {
        matches!(self, Self::Null)
    }

    /// Returns whether Go's `omitempty` would omit this value: null, false, zero, "", [] or {}.
    pub fn is_empty(&self) -> bool {
        match self {
            Self::Null => true,
            Self::Bool(flag) => !flag,
            Self::Int(number) => *number == 0,
            Self::Float(number) => *number == 0.0,
            Self::Str(text) => text.is_empty(),
            Self::List(items) => items.is_empty(),
            Self::Map(fields) => fields.is_empty(),
        }
    }

    /// Returns the name of this value's type in the error messages of Go's encoding/json.
    pub fn go_kind(&self) -> &'static str {
        match self {
            Self::Null => "null",
            Self::Bool(_) => "bool",
            Self::Int(_) | Self::Float(_) => "number",
            Self::Str(_) => "string",
            Self::List(_) => "array",
            Self::Map(_) => "object",
        }
    }
}

impl From<Fields> for Value {
    fn from(fields: Fields) -> Self {
        Self::Map(Arc::new(fields))
    }
}

impl From<Vec<Value>> for Value {
    fn from(items: Vec<Value>) -> Self {
        Self::List(Arc::new(items))
    }
}

impl FromIterator<Value> for Value {
    fn from_iter<I: IntoIterator<Item = Value>>(items: I) -> Self {
        items.into_iter().collect::<Vec<_>>().into()
    }
}

impl From<bool> for Value {
    fn from(flag: bool) -> Self {
        Self::Bool(flag)
    }
}

impl From<i64> for Value {
    fn from(number: i64) -> Self {
        Self::Int(number)
    }
}

impl From<i32> for Value {
    fn from(number: i32) -> Self {
        Self::Int(number.into())
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self::Str(text.into())
    }
}

impl From<String> for Value {
    fn from(text: String) -> Self {
        Self::Str(text.into())
    }
}

impl From<Str> for Value {
    fn from(text: Str) -> Self {
        Self::Str(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Codec;

    #[test]
    fn equal_parts_are_shared() {
        let pod = |name: &str| {
            let deep = Value::map([("c", vec![Value::from("d")].into())]);
            Value::map([("name", name.into()), ("b", vec![deep, name.into()].into())])
        };
        let one = pod("one");
        let mut other = pod("other");
        other.share_with(&one);
        assert_eq!(other, pod("other"));
        let inner = |pod: &Value| match &pod.at("b").items()[0] {
            Value::Map(fields) => Arc::as_ptr(fields),
            _ => unreachable!("it is a map"),
        };
        assert_eq!(inner(&one), inner(&other));
    }

    #[test]
    fn maps_are_sorted_and_copy_on_write() {
        let mut value = Value::map([("b", Value::Int(1)), ("a", Value::from("x"))]);
        let before = value.clone();
        *value.entry_path(&["c", "d"]) = true.into();
        let keys: Vec<_> = value.as_map().unwrap().iter().map(|(k, _)| k.as_str()).collect();
        assert_eq!(keys, ["a", "b", "c"]);
        assert_eq!(value.at_path(&["c", "d"]).as_bool(), Some(true));
        assert!(before.at("c").is_null());
        assert_eq!(value.make_map().remove("c").map(|v| v.is_empty()), Some(false));
        assert_eq!(value, before);
    }
}

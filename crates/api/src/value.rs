//! Unstructured JSON values: the form of every object outside its Rust struct.
//!
//! Clones share memory. Keys are sorted, which is the order in which kubectl prints them.

use std::sync::Arc;

use smol_str::SmolStr;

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

/// The largest map that is searched linearly. Most keys differ in length, so a scan beats binary
/// search.
const LINEAR_SEARCH_MAX: usize = 24;

/// The entries of a map, with sorted, unique keys.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Fields(Vec<(Str, Value)>);

impl Fields {
    pub const fn new() -> Self {
        Self(Vec::new())
    }

    pub fn get(&self, key: &str) -> Option<&Value> {
        if self.0.len() > LINEAR_SEARCH_MAX {
            return self.position(key).ok().map(|at| &self.0[at].1);
        }
        self.0.iter().find(|(k, _)| k.as_str() == key).map(|(_, value)| value)
    }

    /// Returns the value at `key`, or `Null` if there is none.
    pub fn at(&self, key: &str) -> &Value {
        self.get(key).unwrap_or(&NULL)
    }

    /// Returns the value at a dotted path such as `spec.type` as a string; `None` if it is missing
    /// or null.
    pub fn text_at(&self, path: &str) -> Option<Str> {
        let (first, rest) = path.split_once('.').map_or((path, None), |(a, b)| (a, Some(b)));
        match (self.get(first)?, rest) {
            (Value::Map(inner), Some(rest)) => inner.text_at(rest),
            (Value::Null, _) | (_, Some(_)) => None,
            (Value::Str(text), None) => Some(text.clone()),
            (other, None) => Some(other.to_json().into()),
        }
    }

    /// Returns the value at `key` mutably, inserting `Null` if there is none.
    pub fn entry(&mut self, key: &str) -> &mut Value {
        let at = self.position(key).unwrap_or_else(|at| {
            self.0.insert(at, (key.into(), Value::Null));
            at
        });
        &mut self.0[at].1
    }

    pub fn get_mut(&mut self, key: &str) -> Option<&mut Value> {
        self.position(key).ok().map(|at| &mut self.0[at].1)
    }

    /// Sets `key` to `value` and returns the previous value.
    pub fn insert(&mut self, key: impl Into<Str>, value: Value) -> Option<Value> {
        let key = key.into();
        match self.position(&key) {
            Ok(at) => Some(std::mem::replace(&mut self.0[at].1, value)),
            Err(at) => {
                self.0.insert(at, (key, value));
                None
            }
        }
    }

    pub fn remove(&mut self, key: &str) -> Option<Value> {
        self.position(key).ok().map(|at| self.0.remove(at).1)
    }

    /// Returns whether `key` is present, even with a `Null` value.
    pub fn contains_key(&self, key: &str) -> bool {
        self.position(key).is_ok()
    }

    pub fn retain(&mut self, mut keep: impl FnMut(&str, &mut Value) -> bool) {
        self.0.retain_mut(|(key, value)| keep(key, value));
    }

    /// Iterates over the entries in key order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&Str, &Value)> {
        self.0.iter().map(|(key, value)| (key, value))
    }

    /// Iterates over the entries in key order, with mutable values.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = (&Str, &mut Value)> {
        self.0.iter_mut().map(|(key, value)| (&*key, value))
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn position(&self, key: &str) -> Result<usize, usize> {
        self.0.binary_search_by(|(k, _)| k.as_str().cmp(key))
    }
}

impl FromIterator<(Str, Value)> for Fields {
    fn from_iter<I: IntoIterator<Item = (Str, Value)>>(entries: I) -> Self {
        let entries = entries.into_iter();
        // Every object holds maps, so this avoids spare capacity.
        let mut fields = Self(Vec::with_capacity(entries.size_hint().0));
        for (key, value) in entries {
            fields.insert(key, value);
        }
        fields
    }
}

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
        let (one, mut other) = (pod("one"), pod("other"));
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

//! The entries of a JSON object.

use std::cmp::Ordering;
use std::fmt;

use super::{Str, Value};

/// The largest map that is searched linearly. Most keys differ in length, so a scan beats binary
/// search.
const LINEAR_SEARCH_MAX: usize = 24;

/// The entries of a map, with sorted, unique keys.
///
/// Copies do not share their keys: that would save little memory, and slow down every apply.
#[derive(Clone, Default)]
pub struct Fields {
    entries: Vec<(Str, Value)>,
    /// A Bloom filter with the [`filter_bit`] of every key that was inserted. Defaulting and
    /// validation mostly ask for fields that are not set.
    filter: u64,
}

#[inline]
fn filter_bit(key: &str) -> u64 {
    let first = key.as_bytes().first().copied().unwrap_or_default();
    1 << ((key.len() + 7 * usize::from(first)) % 64)
}

/// Compares like `str::cmp`, but mostly without calling `memcmp`.
#[inline]
pub(crate) fn compare_keys(a: &str, b: &str) -> Ordering {
    a.as_bytes().first().cmp(&b.as_bytes().first()).then_with(|| a.cmp(b))
}

impl Fields {
    pub const fn new() -> Self {
        Self { entries: Vec::new(), filter: 0 }
    }

    /// Makes room for exactly `count` more entries.
    pub fn reserve(&mut self, count: usize) {
        self.entries.reserve_exact(count);
    }

    pub fn get(&self, key: &str) -> Option<&Value> {
        self.find(key).map(|at| &self.entries[at].1)
    }

    /// Returns the value at `key`, or `Null` if there is none.
    pub fn at(&self, key: &str) -> &Value {
        self.get(key).unwrap_or(Value::null())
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
            self.filter |= filter_bit(key);
            self.entries.insert(at, (key.into(), Value::Null));
            at
        });
        &mut self.entries[at].1
    }

    pub fn get_mut(&mut self, key: &str) -> Option<&mut Value> {
        self.find(key).map(|at| &mut self.entries[at].1)
    }

    /// Sets `key` to `value` and returns the previous value.
    pub fn insert(&mut self, key: impl Into<Str>, value: Value) -> Option<Value> {
        let key = key.into();
        match self.position(&key) {
            Ok(at) => Some(std::mem::replace(&mut self.entries[at].1, value)),
            Err(at) => {
                self.filter |= filter_bit(&key);
                self.entries.insert(at, (key, value));
                None
            }
        }
    }

    pub fn remove(&mut self, key: &str) -> Option<Value> {
        self.find(key).map(|at| self.entries.remove(at).1)
    }

    /// Returns whether `key` is present, even with a `Null` value.
    pub fn contains_key(&self, key: &str) -> bool {
        self.find(key).is_some()
    }

    pub fn retain(&mut self, mut keep: impl FnMut(&str, &mut Value) -> bool) {
        self.entries.retain_mut(|(key, value)| keep(key, value));
    }

    /// Iterates over the entries in key order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&Str, &Value)> {
        self.entries.iter().map(|(key, value)| (key, value))
    }

    /// Iterates over the entries in key order, with mutable values.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = (&Str, &mut Value)> {
        self.entries.iter_mut().map(|(key, value)| (&*key, value))
    }

    pub fn len(&self) -> usize {
        self.entries.len()
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    fn find(&self, key: &str) -> Option<usize> {
        if self.filter & filter_bit(key) == 0 { None } else { self.scan(key) }
    }

    /// Searches for `key`. Kept apart, so that `find` is inlined and filters constant keys cheaply.
    #[inline(never)]
    fn scan(&self, key: &str) -> Option<usize> {
        if self.len() > LINEAR_SEARCH_MAX {
            self.position(key).ok()
        } else {
            self.entries.iter().position(|(other, _)| other.as_str() == key)
        }
    }

    /// Returns `Ok` with the position of `key`, or `Err` with its insertion position.
    fn position(&self, key: &str) -> Result<usize, usize> {
        // Most maps are built in key order.
        if self.entries.last().is_none_or(|(last, _)| compare_keys(last, key).is_lt()) {
            return Err(self.len());
        }
        self.entries.binary_search_by(|(other, _)| compare_keys(other, key))
    }
}

impl PartialEq for Fields {
    fn eq(&self, other: &Self) -> bool {
        self.entries == other.entries
    }
}

impl Eq for Fields {}

impl fmt::Debug for Fields {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Fields").field(&self.entries).finish()
    }
}

impl FromIterator<(Str, Value)> for Fields {
    fn from_iter<I: IntoIterator<Item = (Str, Value)>>(entries: I) -> Self {
        let entries = entries.into_iter();
        // Every object holds maps, so this avoids spare capacity.
        let mut fields = Self { entries: Vec::with_capacity(entries.size_hint().0), filter: 0 };
        for (key, value) in entries {
            fields.insert(key, value);
        }
        fields
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_key_is_found_in_small_and_large_maps_and_none_after_its_removal() {
        for count in [3, 3 * LINEAR_SEARCH_MAX] {
            let keys = || (0..count).map(|n| Str::from("ba".repeat(n % 5) + &"c".repeat(n / 5)));
            let mut fields: Fields = keys().map(|key| (key.clone(), key.into())).collect();
            assert!(fields.iter().map(|(key, _)| key).is_sorted());
            for key in keys() {
                assert_eq!(fields.remove(&key), Some(key.clone().into()));
                assert!(!fields.contains_key(&key));
            }
            assert_eq!(fields, Fields::new());
        }
    }
}

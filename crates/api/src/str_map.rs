//! String maps for labels, annotations and data.
//!
//! Clones share memory; keys are sorted and unique.

use std::sync::Arc;

use super::codec::{Codec, List, Measure, number_len, text_len};
use super::{Fields, Str, Value};
use orrery_sim::SharedSort;

/// The largest map that is scanned. Most keys differ in length, so that beats binary search.
const SCAN_MAX: usize = 12;

/// An immutable string-to-string map with sorted keys.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct StrMap(List<(Str, Str)>);

impl StrMap {
    pub fn get(&self, key: &str) -> Option<&Str> {
        if self.len() <= SCAN_MAX {
            return self.0.iter().find(|(other, _)| other.as_str() == key).map(|(_, value)| value);
        }
        let at = self.0.binary_search_by(|(k, _)| crate::fields::compare_keys(k, key)).ok()?;
        Some(&self.0[at].1)
    }

    pub fn contains_key(&self, key: &str) -> bool {
        self.get(key).is_some()
    }

    /// Iterates over the entries in key order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&Str, &Str)> {
        self.0.iter().map(|(key, value)| (key, value))
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns a copy with `key` set to `value`.
    #[must_use]
    pub fn with(&self, key: impl Into<Str>, value: impl Into<Str>) -> Self {
        let added = (key.into(), value.into());
        let others = self.0.iter().filter(|(key, _)| *key != added.0).cloned();
        others.chain([added.clone()]).collect()
    }

    /// Returns a copy without `key`.
    #[must_use]
    pub fn without(&self, key: &str) -> Self {
        self.0.iter().filter(|(k, _)| k != key).cloned().collect()
    }

    /// Returns whether both maps share one allocation, which implies that they are equal.
    pub fn same(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl FromIterator<(Str, Str)> for StrMap {
    fn from_iter<I: IntoIterator<Item = (Str, Str)>>(entries: I) -> Self {
        let mut entries: Vec<_> = entries.into_iter().collect();
        entries.shared_sort_by(|a, b| a.0.cmp(&b.0));
        entries.dedup_by(|later, earlier| {
            let same = later.0 == earlier.0;
            if same {
                std::mem::swap(later, earlier);
            }
            same
        });
        Self(entries.into())
    }
}

impl<const N: usize> From<[(&'static str, &'static str); N]> for StrMap {
    fn from(entries: [(&'static str, &'static str); N]) -> Self {
        entries.into_iter().map(|(k, v)| (Str::new_static(k), Str::new_static(v))).collect()
    }
}

impl Codec for StrMap {
    fn load(value: &Value) -> Self {
        let fields = value.as_map().into_iter().flat_map(|fields| fields.iter());
        Self(fields.map(|(key, value)| (key.clone(), Str::load(value))).collect())
    }

    fn dump(&self) -> Value {
        let fields: Fields = self.0.iter().map(|(k, v)| (k.clone(), v.dump())).collect();
        fields.into()
    }

    fn measure(&self, measure: &mut Measure) {
        measure.number(self.0.len() as u64);
        for (key, value) in self.0.iter() {
            measure.text(key);
            measure.text(value);
        }
    }

    fn encoded_len(&self) -> usize {
        let entries = self.0.iter().map(|(key, value)| text_len(key) + text_len(value));
        number_len(self.0.len() as u64) + entries.sum::<usize>()
    }

    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn share_with(&mut self, other: &Self) -> bool {
        let equal = self == other;
        if equal {
            *self = other.clone();
        }
        equal
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_entries_of_a_map_win() {
        let map: StrMap =
            [("b".into(), "1".into()), ("a".into(), "2".into()), ("b".into(), "3".into())]
                .into_iter()
                .collect();
        assert_eq!(map.get("b").map(Str::as_str), Some("3"));
        assert_eq!(map.with("a", "9").without("b").iter().count(), 1);
    }
}

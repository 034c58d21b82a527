//! String maps for labels, annotations and data.
//!
//! Clones share memory; keys are sorted and unique.

use std::fmt;

use triomphe::ThinArc;

use super::codec::{Codec, Measure, number_len, text_len};
use super::{Fields, Str, Value};
use orrery_sim::SharedSort;

/// The largest map that is scanned. Most keys differ in length, so that beats binary search.
const SCAN_MAX: usize = 12;

/// An immutable string-to-string map with sorted keys.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct StrMap(
    /// `None` if the map is empty, as most are. The metadata of every object has two maps, so each
    /// is only a pointer.
    Option<ThinArc<(), (Str, Str)>>,
);

impl StrMap {
    fn from_sorted(entries: Vec<(Str, Str)>) -> Self {
        Self((!entries.is_empty()).then(|| ThinArc::from_header_and_iter((), entries.into_iter())))
    }

    fn entries(&self) -> &[(Str, Str)] {
        self.0.as_ref().map_or(&[], |entries| &entries.slice)
    }

    pub fn get(&self, key: &str) -> Option<&Str> {
        let entries = self.entries();
        if entries.len() <= SCAN_MAX {
            return entries.iter().find(|(other, _)| other.as_str() == key).map(|(_, value)| value);
        }
        let at = entries.binary_search_by(|(k, _)| crate::fields::compare_keys(k, key)).ok()?;
        Some(&entries[at].1)
    }

    pub fn contains_key(&self, key: &str) -> bool {
        self.get(key).is_some()
    }

    /// Iterates over the entries in key order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&Str, &Str)> {
        self.entries().iter().map(|(key, value)| (key, value))
    }

    pub fn len(&self) -> usize {
        self.entries().len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Returns a copy with `key` set to `value`.
    #[must_use]
    pub fn with(&self, key: impl Into<Str>, value: impl Into<Str>) -> Self {
        let added = (key.into(), value.into());
        let others = self.entries().iter().filter(|(key, _)| *key != added.0).cloned();
        others.chain([added.clone()]).collect()
    }

    /// Returns a copy without `key`.
    #[must_use]
    pub fn without(&self, key: &str) -> Self {
        self.entries().iter().filter(|(k, _)| k != key).cloned().collect()
    }

    /// Returns whether both maps share one allocation, which implies that they are equal.
    pub fn same(&self, other: &Self) -> bool {
        self.0.as_ref().map(ThinArc::as_ptr) == other.0.as_ref().map(ThinArc::as_ptr)
    }
}

impl fmt::Debug for StrMap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("StrMap").field(&self.entries()).finish()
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
        Self::from_sorted(entries)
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
        Self::from_sorted(fields.map(|(key, value)| (key.clone(), Str::load(value))).collect())
    }

    fn dump(&self) -> Value {
        let fields: Fields = self.iter().map(|(k, v)| (k.clone(), v.dump())).collect();
        fields.into()
    }

    fn measure(&self, measure: &mut Measure) {
        measure.number(self.len() as u64);
        for (key, value) in self.entries() {
            measure.text(key);
            measure.text(value);
        }
    }

    fn encoded_len(&self) -> usize {
        let entries = self.iter().map(|(key, value)| text_len(key) + text_len(value));
        number_len(self.len() as u64) + entries.sum::<usize>()
    }

    fn is_empty(&self) -> bool {
        self.0.is_none()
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

//! Conversion between unstructured values and typed Rust structs.
//!
//! Structs exist only for types that the simulation reads, and name only the fields it reads. All
//! other fields are kept in `rest`, so user input is never lost.

mod basic;

use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use super::{Str, Value};
use orrery_sim::Fingerprint;

pub use super::str_map::StrMap;

/// A Rust type that converts to and from a JSON [`Value`].
pub trait Codec: Sized + PartialEq {
    /// Converts from a [`Value`]. A missing or mistyped value yields the default; type errors are
    /// reported earlier, during decoding.
    fn load(value: &Value) -> Self;

    /// Converts to a [`Value`].
    fn dump(&self) -> Value;

    /// Adds the value to a hash and size estimate without converting it to a [`Value`].
    fn measure(&self, measure: &mut Measure);

    /// Returns the bytes that [`Codec::measure`] would add. Every write needs the size, and few
    /// need the hash, so types with many parts override this.
    fn encoded_len(&self) -> usize {
        let mut measure = Measure::default();
        self.measure(&mut measure);
        measure.bytes
    }

    /// Returns whether Go's `omitempty` would omit this value.
    fn is_empty(&self) -> bool {
        false
    }

    /// Deduplicates memory by replacing parts that serialize identically with references to those
    /// of `other`. Returns whether everything is shared. Parts that already have other owners are
    /// not traversed.
    fn share_with(&mut self, other: &Self) -> bool {
        self == other
    }
}

/// The hash and approximate encoded size of a value, computed in one traversal.
#[derive(Clone, Copy, Default, Debug)]
pub struct Measure {
    pub hash: Fingerprint,
    /// The approximate encoded size.
    pub bytes: usize,
}

impl Measure {
    /// Adds a string.
    pub fn text(&mut self, text: &str) {
        self.hash.str(text);
        self.bytes += text_len(text);
    }

    /// Adds a number.
    pub fn number(&mut self, number: u64) {
        self.hash.u64(number);
        self.bytes += number_len(number);
    }
}

#[inline]
pub(crate) fn text_len(text: &str) -> usize {
    text.len() + 2
}

#[inline]
pub(crate) fn number_len(number: u64) -> usize {
    if number < 128 { 2 } else { 2 + (64 - number.leading_zeros() as usize) / 8 }
}

/// Returns the encoded size of the keys and values of `fields`.
pub(crate) fn fields_len(fields: &super::Fields) -> usize {
    fields.iter().map(|(key, value)| text_len(key) + value.encoded_len()).sum()
}

/// An immutable list that clones in constant time.
pub type List<T> = Arc<[T]>;

/// Loads one field. This and [`dump_field`] are not inlined, so that the fields of one type share
/// their code.
#[inline(never)]
pub(crate) fn load_field<T: Codec>(field: &mut T, value: &Value) {
    *field = T::load(value);
}

#[inline(never)]
pub(crate) fn dump_field<T: Codec>(fields: &mut super::Fields, name: &'static str, field: &T) {
    fields.insert(Str::new_static(name), field.dump());
}

/// Defines API structs. Each field is `"jsonName" rust_name: Type`, with `!` after the JSON name if
/// Go serializes it even when empty. `Name with Other` also has the fields of `Other`, shared
/// between instances where they are equal: see [`Common`].
macro_rules! object {
    ($($(#[$meta:meta])* $name:ident $(with $common:ident)? {
        $($json:literal $(! $($always:lifetime)?)? $field:ident: $ty:ty,)*
    })*) => {$(
        $(#[$meta])*
        #[derive(Clone, PartialEq, Debug, Default)]
        // These fields are documented in the Kubernetes API reference.
        pub struct $name {
            $(pub $field: $ty,)*
            /// All other fields of this type.
            pub rest: object!(@rest $($common)?),
        }

        object!(@others $name $($common)?);

        impl $crate::codec::Codec for $name {
            fn load(value: &$crate::Value) -> Self {
                let mut loaded = Self::default();
                let mut rest = $crate::Fields::new();
                for (key, value) in value.as_map().into_iter().flat_map(|fields| fields.iter()) {
                    match key.as_str() {
                        $($json => $crate::codec::load_field(&mut loaded.$field, value),)*
                        _ => _ = rest.insert(key.clone(), value.clone()),
                    }
                }
                loaded.rest = rest.into();
                loaded
            }

            fn dump(&self) -> $crate::Value {
                let mut fields = self.rest.fields();
                $(let $field = object!(@always $json $(! $($always)?)?)
                    || !$crate::codec::Codec::is_empty(&self.$field);)*
                fields.reserve(0 $(+ usize::from($field))*);
                $(if $field {
                    $crate::codec::dump_field(&mut fields, $json, &self.$field);
                })*
                fields.into()
            }

            fn measure(&self, measure: &mut $crate::codec::Measure) {
                $($crate::codec::Codec::measure(&self.$field, measure);)*
                self.rest.measure(measure);
            }

            fn encoded_len(&self) -> usize {
                self.rest.encoded_len() $(+ $crate::codec::Codec::encoded_len(&self.$field))*
            }

            fn share_with(&mut self, other: &Self) -> bool {
                let mut equal = self.rest.share_with(&other.rest);
                $(equal &= $crate::codec::Codec::share_with(&mut self.$field, &other.$field);)*
                equal
            }
        }

        impl $name {
            /// The JSON name of each named field, and whether it is serialized even when empty.
            #[cfg(test)]
            #[allow(dead_code)]
            pub(crate) const FIELDS: &'static [(&'static str, bool)] =
                &[$(($json, object!(@always $json $(! $($always)?)?)),)*];
        }
    )*};
    (@others $name:ident) => {
        impl $name {
            /// Returns a field that the struct does not name.
            #[allow(dead_code)]
            pub fn other(&self, key: &str) -> Option<&$crate::Value> {
                self.rest.get(key)
            }
        }
    };
    (@others $name:ident $common:ident) => {
        impl std::ops::Deref for $name {
            type Target = $common;

            fn deref(&self) -> &$common {
                &self.rest
            }
        }

        impl std::ops::DerefMut for $name {
            fn deref_mut(&mut self) -> &mut $common {
                &mut self.rest
            }
        }
    };
    (@rest) => { $crate::codec::Rest };
    (@rest $common:ident) => { $crate::codec::Common<$common> };
    (@always $json:literal) => { false };
    (@always $json:literal !) => { true };
}
pub(crate) use object;

/// Copy-on-write fields shared by many objects, such as the pods of one template.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Common<T>(Arc<T>);

impl<T: Codec> Common<T> {
    /// Returns a copy of the fields, to which the caller adds the remaining ones.
    pub fn fields(&self) -> super::Fields {
        std::mem::take(self.0.dump().make_map())
    }

    /// See [`Codec::share_with`].
    pub fn share_with(&mut self, other: &Self) -> bool {
        self.0.share_with(&other.0)
    }

    /// See [`Codec::measure`].
    pub fn measure(&self, measure: &mut Measure) {
        self.0.measure(measure);
    }

    /// See [`Codec::encoded_len`].
    pub fn encoded_len(&self) -> usize {
        self.0.encoded_len()
    }
}

impl<T: Codec> From<super::Fields> for Common<T> {
    fn from(fields: super::Fields) -> Self {
        Self(Arc::new(T::load(&fields.into())))
    }
}

impl<T: Codec> From<T> for Common<T> {
    fn from(fields: T) -> Self {
        Self(Arc::new(fields))
    }
}

impl<T> Deref for Common<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T: Clone> DerefMut for Common<T> {
    fn deref_mut(&mut self) -> &mut T {
        Arc::make_mut(&mut self.0)
    }
}

/// The fields of a struct that the simulation does not read. Usually empty, and then only the size
/// of a pointer.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Rest(Option<Arc<super::Fields>>);

impl Rest {
    /// Returns a copy of the fields, to which the caller adds the named ones.
    pub fn fields(&self) -> super::Fields {
        self.0.as_deref().cloned().unwrap_or_default()
    }

    pub fn get(&self, key: &str) -> Option<&Value> {
        self.0.as_ref()?.get(key)
    }

    /// See [`Codec::share_with`].
    pub fn share_with(&mut self, other: &Self) -> bool {
        match (&mut self.0, &other.0) {
            (Some(this), Some(other)) => share_fields(this, other),
            (this, other) => this.is_none() && other.is_none(),
        }
    }

    /// See [`Codec::measure`].
    pub fn measure(&self, measure: &mut Measure) {
        for (key, value) in self.0.iter().flat_map(|fields| fields.iter()) {
            measure.text(key);
            value.measure(measure);
        }
    }

    /// See [`Codec::encoded_len`].
    pub fn encoded_len(&self) -> usize {
        self.0.as_deref().map_or(0, fields_len)
    }

    pub fn insert(&mut self, key: impl Into<Str>, value: Value) {
        Arc::make_mut(self.0.get_or_insert_default()).insert(key, value);
    }

    pub fn remove(&mut self, key: &str) -> Option<Value> {
        let removed = Arc::make_mut(self.0.as_mut()?).remove(key);
        if self.0.as_ref().is_some_and(|fields| fields.is_empty()) {
            self.0 = None;
        }
        removed
    }
}

/// See [`Codec::share_with`].
pub fn share_fields(this: &mut Arc<super::Fields>, other: &Arc<super::Fields>) -> bool {
    let equal = this == other;
    if equal {
        *this = other.clone();
    } else {
        for (key, value) in Arc::get_mut(this).into_iter().flat_map(super::Fields::iter_mut) {
            other.get(key).into_iter().for_each(|other| _ = value.share_with(other));
        }
    }
    equal
}

impl From<super::Fields> for Rest {
    fn from(fields: super::Fields) -> Self {
        Self((!fields.is_empty()).then(|| Arc::new(fields)))
    }
}

#[cfg(test)]
#[expect(unreachable_pub, reason = "`object!` generates `pub` items")]
mod tests {
    use super::*;

    object! {
        /// A test struct.
        Sample {
            "b" name: Str,
            "a"! count: i64,
            "c" list: List<i64>,
        }
    }

    #[test]
    fn keeps_unknown_fields_and_omits_empty_ones() {
        let value = Value::map([("b", "x".into()), ("z", Value::Bool(true))]);
        let sample = Sample::load(&value);
        assert_eq!((sample.name.as_str(), sample.count), ("x", 0));
        assert_eq!(sample.dump().to_json(), r#"{"a":0,"b":"x","z":true}"#);
        assert_eq!(Sample::FIELDS[1], ("a", true));
    }
}

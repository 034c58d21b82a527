//! Conversion between unstructured values and typed Rust structs.
//!
//! Structs exist only for types that the simulation reads, and name only the fields it reads. All
//! other fields are kept in `rest`, so user input is never lost.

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

    /// Returns the bytes that [`Codec::measure`] would add. Every write needs the size, and few need
    /// the hash, so types with many parts override this.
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
                        $($json => loaded.$field = $crate::codec::Codec::load(value),)*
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
                    let value = $crate::codec::Codec::dump(&self.$field);
                    fields.insert(const { $crate::Str::new_static($json) }, value);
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

impl Codec for Value {
    fn load(value: &Value) -> Self {
        value.clone()
    }

    fn dump(&self) -> Value {
        self.clone()
    }

    fn measure(&self, measure: &mut Measure) {
        match self {
            Value::Null => measure.number(0),
            Value::Bool(flag) => measure.number(1 + u64::from(*flag)),
            Value::Int(number) => measure.number(*number as u64),
            Value::Float(number) => measure.number(number.to_bits()),
            Value::Str(text) => measure.text(text),
            Value::List(items) => {
                measure.number(items.len() as u64);
                items.iter().for_each(|item| item.measure(measure));
            }
            Value::Map(fields) => {
                measure.number(fields.len() as u64);
                for (key, value) in fields.iter() {
                    measure.text(key);
                    value.measure(measure);
                }
            }
        }
    }

    fn encoded_len(&self) -> usize {
        match self {
            Value::Null | Value::Bool(_) => number_len(0),
            Value::Int(number) => number_len(*number as u64),
            Value::Float(number) => number_len(number.to_bits()),
            Value::Str(text) => text_len(text),
            Value::List(items) => items_len(items),
            Value::Map(fields) => number_len(fields.len() as u64) + fields_len(fields),
        }
    }

    fn is_empty(&self) -> bool {
        Value::is_empty(self)
    }

    fn share_with(&mut self, other: &Self) -> bool {
        match (&mut *self, other) {
            (Value::Map(this), Value::Map(other)) => share_fields(this, other),
            (Value::List(this), Value::List(other)) if this != other => {
                let items = Arc::get_mut(this).into_iter().flatten();
                items.zip(other.iter()).for_each(|(value, other)| _ = value.share_with(other));
                false
            }
            (this, other) => {
                let equal = this == other;
                if equal {
                    *this = other.clone();
                }
                equal
            }
        }
    }
}

fn items_len<T: Codec>(items: &[T]) -> usize {
    number_len(items.len() as u64) + items.iter().map(T::encoded_len).sum::<usize>()
}

impl Codec for bool {
    fn load(value: &Value) -> Self {
        value.as_bool().unwrap_or_default()
    }

    fn dump(&self) -> Value {
        Value::Bool(*self)
    }

    fn measure(&self, measure: &mut Measure) {
        measure.number((*self).into());
    }

    fn is_empty(&self) -> bool {
        !self
    }
}

impl Codec for i64 {
    fn load(value: &Value) -> Self {
        value.as_int().unwrap_or_default()
    }

    fn dump(&self) -> Value {
        Value::Int(*self)
    }

    fn measure(&self, measure: &mut Measure) {
        measure.number(*self as u64);
    }

    fn is_empty(&self) -> bool {
        *self == 0
    }
}

impl Codec for i32 {
    fn load(value: &Value) -> Self {
        value.as_int().and_then(|number| number.try_into().ok()).unwrap_or_default()
    }

    fn dump(&self) -> Value {
        Value::Int((*self).into())
    }

    fn measure(&self, measure: &mut Measure) {
        measure.number(*self as u64);
    }

    fn is_empty(&self) -> bool {
        *self == 0
    }
}

impl Codec for Str {
    fn load(value: &Value) -> Self {
        if let Value::Str(text) = value { text.clone() } else { Self::default() }
    }

    fn dump(&self) -> Value {
        Value::Str(self.clone())
    }

    fn measure(&self, measure: &mut Measure) {
        measure.text(self);
    }

    fn encoded_len(&self) -> usize {
        text_len(self)
    }

    fn is_empty(&self) -> bool {
        self.as_str().is_empty()
    }

    fn share_with(&mut self, other: &Self) -> bool {
        let equal = self == other;
        if equal && self.is_heap_allocated() {
            *self = other.clone();
        }
        equal
    }
}

impl<T: Codec> Codec for Option<T> {
    fn load(value: &Value) -> Self {
        (!value.is_null()).then(|| T::load(value))
    }

    fn dump(&self) -> Value {
        self.as_ref().map_or(Value::Null, Codec::dump)
    }

    fn measure(&self, measure: &mut Measure) {
        measure.number(self.is_some().into());
        self.iter().for_each(|value| value.measure(measure));
    }

    fn encoded_len(&self) -> usize {
        number_len(0) + self.as_ref().map_or(0, T::encoded_len)
    }

    fn is_empty(&self) -> bool {
        self.is_none()
    }

    fn share_with(&mut self, other: &Self) -> bool {
        match (self, other) {
            (Some(this), Some(other)) => this.share_with(other),
            (this, other) => this.is_none() && other.is_none(),
        }
    }
}

impl<T: Codec> Codec for List<T> {
    fn load(value: &Value) -> Self {
        value.items().iter().map(T::load).collect()
    }

    /// Converts an empty list to `null`, as Go does after a round trip through storage.
    fn dump(&self) -> Value {
        if self.is_empty() { Value::Null } else { self.iter().map(Codec::dump).collect() }
    }

    fn measure(&self, measure: &mut Measure) {
        measure.number(self.len() as u64);
        self.iter().for_each(|item| item.measure(measure));
    }

    fn encoded_len(&self) -> usize {
        items_len(self)
    }

    fn is_empty(&self) -> bool {
        <[T]>::is_empty(self)
    }

    fn share_with(&mut self, other: &Self) -> bool {
        let mut equal = self.len() == other.len();
        match Arc::get_mut(self) {
            Some(this) => this.iter_mut().zip(other.iter()).for_each(|(this, other)| {
                equal &= this.share_with(other);
            }),
            None => equal = Arc::ptr_eq(self, other),
        }
        if equal {
            *self = other.clone();
        }
        equal
    }
}

impl<T: Codec> Codec for Arc<T> {
    fn load(value: &Value) -> Self {
        Arc::new(T::load(value))
    }

    fn dump(&self) -> Value {
        T::dump(self)
    }

    fn measure(&self, measure: &mut Measure) {
        T::measure(self, measure);
    }

    fn encoded_len(&self) -> usize {
        T::encoded_len(self)
    }

    fn is_empty(&self) -> bool {
        T::is_empty(self)
    }

    fn share_with(&mut self, other: &Self) -> bool {
        let equal = match Arc::get_mut(self) {
            Some(this) => this.share_with(other),
            None => Arc::ptr_eq(self, other),
        };
        if equal {
            *self = other.clone();
        }
        equal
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

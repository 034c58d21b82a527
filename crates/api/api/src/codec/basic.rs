//! [`Codec`] for values, scalars and the containers of other types.

use std::sync::Arc;

use super::{Codec, List, Measure, fields_len, number_len, share_fields, text_len};
use crate::{Str, Value};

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

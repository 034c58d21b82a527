//! CEL runtime values.
//!
//! Models the types of cel-go, plus the Kubernetes quantity, address and URL types. Maps of API
//! objects are converted lazily: only the level being accessed becomes a [`Val`].

use std::cmp::Ordering;
use std::net::IpAddr;
use std::sync::Arc;

use orrery_api::{Fields, Quantity, Str, Value};

/// A CEL value.
#[derive(Clone, PartialEq, Debug)]
pub enum Val {
    Null,
    Bool(bool),
    Int(i64),
    Uint(u64),
    Double(f64),
    /// A string.
    Text(Str),
    Bytes(Vec<u8>),
    List(Arc<Vec<Val>>),
    /// A map with string keys, shared with an API object.
    Map(Value),
    /// A map built from key-value pairs, such as a map literal or an object initializer.
    Entries(Arc<Vec<(Val, Val)>>),
    /// A type value, by name.
    Type(&'static str),
    /// A duration, in nanoseconds.
    Duration(i64),
    /// A timestamp, in microseconds since the epoch.
    Timestamp(i64),
    /// A Kubernetes resource quantity.
    Quantity(Quantity),
    Ip(IpAddr),
    /// An address and a prefix length.
    Cidr(IpAddr, u32),
    Url(Str),
    /// A deferred evaluation error, raised only when the field that holds it is selected.
    Error(Str),
    /// A CEL optional.
    Optional(Option<Box<Val>>),
}

impl Val {
    /// Converts a value of an API object.
    pub fn of(value: &Value) -> Self {
        match value {
            Value::Null => Self::Null,
            Value::Bool(boolean) => Self::Bool(*boolean),
            Value::Int(number) => Self::Int(*number),
            Value::Float(number) => Self::Double(*number),
            Value::Str(text) => Self::Text(text.clone()),
            Value::List(items) => Self::List(Arc::new(items.iter().map(Self::of).collect())),
            Value::Map(_) => Self::Map(value.clone()),
        }
    }

    /// Converts to a value of an API object, or returns `None` if there is no JSON equivalent.
    pub fn to_value(&self) -> Option<Value> {
        Some(match self {
            Self::Null => Value::Null,
            Self::Bool(boolean) => (*boolean).into(),
            Self::Int(number) => (*number).into(),
            Self::Uint(number) => i64::try_from(*number).ok()?.into(),
            Self::Double(number) => Value::Float(*number),
            Self::Text(text) => text.clone().into(),
            Self::List(items) => items.iter().map(Self::to_value).collect::<Option<Value>>()?,
            Self::Map(value) => value.clone(),
            Self::Entries(entries) => {
                let entry = |(key, value): &(Self, Self)| match key {
                    Self::Text(key) => Some((key.clone(), value.to_value()?)),
                    _ => None,
                };
                entries.iter().map(entry).collect::<Option<Fields>>()?.into()
            }
            Self::Quantity(quantity) => quantity.to_string().into(),
            Self::Optional(inner) => inner.as_ref()?.to_value()?,
            Self::Bytes(_)
            | Self::Type(_)
            | Self::Duration(_)
            | Self::Timestamp(_)
            | Self::Ip(_)
            | Self::Cidr(..)
            | Self::Url(_)
            | Self::Error(_) => return None,
        })
    }

    /// Creates a string.
    pub fn text(text: impl Into<Str>) -> Self {
        Self::Text(text.into())
    }

    /// Creates a list.
    pub fn list(items: impl IntoIterator<Item = Self>) -> Self {
        Self::List(Arc::new(items.into_iter().collect()))
    }

    /// Returns the name of the CEL type.
    pub fn type_name(&self) -> &'static str {
        match self {
            Self::Null => "null_type",
            Self::Bool(_) => "bool",
            Self::Int(_) => "int",
            Self::Uint(_) => "uint",
            Self::Double(_) => "double",
            Self::Text(_) => "string",
            Self::Bytes(_) => "bytes",
            Self::List(_) => "list",
            Self::Map(_) | Self::Entries(_) => "map",
            Self::Type(_) => "type",
            Self::Duration(_) => "google.protobuf.Duration",
            Self::Timestamp(_) => "google.protobuf.Timestamp",
            Self::Quantity(_) => "kubernetes.Quantity",
            Self::Ip(_) => "net.IP",
            Self::Cidr(..) => "net.CIDR",
            Self::Url(_) => "kubernetes.URL",
            Self::Error(_) => "error",
            Self::Optional(_) => "optional_type",
        }
    }

    /// Returns the value at `key`, or `None` if the key is absent or this is not a map.
    pub fn at(&self, key: &Self) -> Option<Self> {
        match (self, key) {
            (Self::Map(value), Self::Text(key)) => value.as_map()?.get(key).map(Self::of),
            (Self::Entries(entries), key) => {
                let found = entries.iter().find(|(candidate, _)| candidate.equals(key));
                found.map(|(_, value)| value.clone())
            }
            _ => None,
        }
    }

    /// Returns the keys of a map or the items of a list, which macros iterate over.
    pub fn members(&self) -> Option<Vec<Self>> {
        match self {
            Self::List(items) => Some(items.to_vec()),
            Self::Map(value) => {
                let fields = value.as_map().into_iter().flat_map(|fields| fields.iter());
                Some(fields.map(|(key, _)| Self::Text(key.clone())).collect())
            }
            Self::Entries(entries) => Some(entries.iter().map(|(key, _)| key.clone()).collect()),
            _ => None,
        }
    }

    /// Returns whether two values are equal. Numbers of different types compare by value.
    pub fn equals(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::List(a), Self::List(b)) => {
                a.len() == b.len() && a.iter().zip(b.iter()).all(|(a, b)| a.equals(b))
            }
            (Self::Map(a), Self::Map(b)) => a == b,
            (Self::Map(_) | Self::Entries(_), Self::Map(_) | Self::Entries(_)) => {
                let (Some(keys), Some(other_keys)) = (self.members(), other.members()) else {
                    return false;
                };
                let same = |key: &Self| match (self.at(key), other.at(key)) {
                    (Some(a), Some(b)) => a.equals(&b),
                    _ => false,
                };
                keys.len() == other_keys.len() && keys.iter().all(same)
            }
            (Self::Optional(Some(a)), Self::Optional(Some(b))) => a.equals(b),
            _ => match self.compare(other) {
                Some(order) => order == Ordering::Equal,
                None => self == other,
            },
        }
    }

    /// Orders two values, or returns `None` if they are not comparable.
    pub fn compare(&self, other: &Self) -> Option<Ordering> {
        match (self, other) {
            (Self::Int(a), Self::Int(b)) => Some(a.cmp(b)),
            (Self::Uint(a), Self::Uint(b)) => Some(a.cmp(b)),
            (Self::Int(a), Self::Uint(b)) => Some(i128::from(*a).cmp(&i128::from(*b))),
            (Self::Uint(a), Self::Int(b)) => Some(i128::from(*a).cmp(&i128::from(*b))),
            (Self::Text(a), Self::Text(b)) => Some(a.cmp(b)),
            (Self::Bool(a), Self::Bool(b)) => Some(a.cmp(b)),
            (Self::Bytes(a), Self::Bytes(b)) => Some(a.cmp(b)),
            (Self::Duration(a), Self::Duration(b)) | (Self::Timestamp(a), Self::Timestamp(b)) => {
                Some(a.cmp(b))
            }
            (Self::Quantity(a), Self::Quantity(b)) => Some(a.cmp(b)),
            (a, b) => a.number()?.partial_cmp(&b.number()?),
        }
    }

    /// Returns a number of any numeric type as an `f64`.
    pub fn number(&self) -> Option<f64> {
        match self {
            Self::Int(number) => Some(*number as f64),
            Self::Uint(number) => Some(*number as f64),
            Self::Double(number) => Some(*number),
            _ => None,
        }
    }
}

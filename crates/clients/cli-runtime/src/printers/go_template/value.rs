//! The values of a running Go template. Models the reflect.Value kinds that text/template tells
//! apart.

use orrery_api::Value;

/// A runtime value, with the type distinctions Go makes.
#[derive(Clone, PartialEq, Debug)]
pub enum TemplateValue {
    /// No value, as for a missing key.
    Missing,
    /// An `int` produced by the template itself; integers from the object are `int64`.
    Int(i64),
    /// A value from the object, or any other computed value.
    Data(Value),
    /// A map that functions can change in place, by its index in the [`Runtime`](super::Runtime).
    Dict(usize),
    /// A list that may hold such maps, by its index in the runtime.
    List(usize),
    /// A value with methods: the name of its type, and how it prints.
    Object(&'static str, Value),
}

impl TemplateValue {
    /// Returns the value; null if it is missing, or if only the runtime can read it.
    pub fn value(&self) -> Value {
        match self {
            Self::Missing | Self::Dict(_) | Self::List(_) => Value::Null,
            Self::Int(number) => Value::Int(*number),
            Self::Data(value) | Self::Object(_, value) => value.clone(),
        }
    }

    /// Returns the Go type name.
    pub fn go_type(&self) -> &'static str {
        match self {
            Self::Int(_) => "int",
            Self::Missing | Self::Data(Value::Null) => "<nil>",
            Self::Data(Value::Bool(_)) => "bool",
            Self::Data(Value::Int(_)) => "int64",
            Self::Data(Value::Float(_)) => "float64",
            Self::Data(Value::Str(_)) => "string",
            Self::Data(Value::List(_)) | Self::List(_) => "[]interface {}",
            Self::Data(Value::Map(_)) | Self::Dict(_) => "map[string]interface {}",
            Self::Object(kind, _) => kind,
        }
    }

    /// Returns the cost in steps of reading or producing this value.
    pub(super) fn cost(&self) -> usize {
        match self {
            Self::Data(Value::Str(text)) => text.len() / 64,
            Self::Data(Value::List(items)) => items.len() / 64,
            _ => 0,
        }
    }

    /// Returns the string, or an empty one for any other type.
    pub fn text(&self) -> &str {
        if let Self::Data(value) = self { value.text() } else { "" }
    }

    /// Returns whether the value is nil or missing.
    pub fn is_nil(&self) -> bool {
        matches!(self, Self::Missing | Self::Data(Value::Null))
    }
}
